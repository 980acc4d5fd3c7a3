//! Runs a session with any sequence of inputs.

use std::num::NonZeroU16;
use std::sync::Arc;
use std::time::{Duration, Instant};

use rumormq_mqtt::codec::packet::{Ack, PacketId, PropertySet, ProtocolVersion, QoS, ReasonCode};
use rumormq_mqtt::message::{ApplicationMessage, PublishId};
use rumormq_mqtt::topic::Topic;

use super::ack_ring::{AckSlot, OwedAck};
use super::frames::PublishFrames;
use super::image::LocalMessageAcceptor;
use super::saved::SavedSessionState;
use super::{DeliveryOptions, IncomingPublishAction, NegotiatedParameters, Session, SessionLimits};

/// A function with its name. The folder `fuzz/corpus` has one of this name.
pub type FuzzTarget = (&'static str, fn(&[u8]));

/// All functions.
pub const TARGETS: &[FuzzTarget] = &[("session", fuzz)];

const QUEUED_MAX: usize = 8;
const IN_FLIGHT_MAX: u16 = 4;

/// Two bytes are one input: its kind and its value.
fn fuzz(data: &[u8]) {
    let four = NonZeroU16::new(IN_FLIGHT_MAX).expect("not zero");
    let limits = Arc::new(SessionLimits {
        max_inflight: four,
        receive_maximum: four,
        max_queued_messages: QUEUED_MAX,
        max_queued_bytes: 4096,
        max_outbox_bytes: 1024,
    });
    let (mut session, mut saved) = (Session::new(limits.clone()), SavedSessionState::default());
    let (mut now, mut slots, mut published) = (Instant::now(), Vec::<AckSlot>::new(), 0);
    for &[kind, value] in data.as_chunks().0 {
        let id = PacketId::new(u16::from(value % 8) + 1).expect("not zero");
        let qos = if value & 16 == 0 { QoS::AtLeastOnce } else { QoS::ExactlyOnce };
        let reason = if value & 32 == 0 { ReasonCode::Success } else { ReasonCode::UnspecifiedError };
        let ack = Ack { packet_id: id, reason, properties: Default::default() };
        let is_connected = session.negotiated().is_some();
        match kind % 16 {
            0 => {
                let is_old = value & 1 == 0;
                session.handle_connected(NegotiatedParameters {
                    version: if is_old { ProtocolVersion::V311 } else { ProtocolVersion::V500 },
                    max_packet_size: if value & 2 == 0 { u32::MAX } else { 20 },
                    receive_maximum: u16::from(value >> 6) + 1,
                    announced_receive_maximum: (!is_old).then_some(IN_FLIGHT_MAX),
                    topic_alias_maximum: u16::from(value >> 4 & 3),
                    problem_information: true,
                });
                session.resume(now);
            }
            1 => session.handle_disconnected(),
            2 if is_connected
                && session.handle_publish(qos, id, value & 64 != 0) == IncomingPublishAction::New =>
            {
                let owed = OwedAck { packet_id: id, qos, reason };
                slots.extend(session.acknowledge(owed, u32::from(value >> 7)));
            }
            3 if is_connected => session.handle_puback(&ack, now),
            4 if is_connected => session.handle_pubrec(&ack, now),
            5 if is_connected => session.handle_pubrel(&ack),
            6 if is_connected => session.handle_pubcomp(&ack, now),
            7 => slots.pop().into_iter().for_each(|slot| session.confirm(slot)),
            8..=11 => {
                published += 1;
                let payload = vec![0; usize::from(value)];
                let application = ApplicationMessage {
                    topic: Topic::new(if value & 1 == 0 { "t" } else { "other" }).expect("a topic"),
                    payload: &payload,
                    backing: None,
                    qos,
                    retain: false,
                    properties: &PropertySet::EMPTY,
                    expires_at: (value & 8 == 0).then(|| now + Duration::from_secs(2)),
                };
                let granted = if kind & 4 == 0 { QoS::ExactlyOnce } else { QoS::AtMostOnce };
                let delivery = DeliveryOptions { qos: granted, retain: false, identifiers: &[], token: None };
                let publish = PublishId { origin: 1, number: published };
                let mut frames = PublishFrames::new(&application, now);
                frames.set_publish_id(publish);
                session.deliver(&mut frames, delivery);
            }
            12 => {
                let length = session.outbox().len();
                session.outbox().advance(length);
                session.handle_outbox_written(now);
            }
            13 => now += Duration::from_secs(1),
            14 => {
                session.handle_disconnected();
                let image = session.image().into_portable(now).accept(&LocalMessageAcceptor, now);
                session = Session::from_image(image, limits.clone(), now).expect("it is a session's image");
                (saved, slots) = (SavedSessionState::default(), Vec::new());
            }
            15 => drop(session.save(&mut saved)),
            _ => {}
        }
        assert!(session.inflight() <= usize::from(IN_FLIGHT_MAX), "{} in flight", session.inflight());
        assert!(session.queued() <= QUEUED_MAX, "{} queued", session.queued());
    }
}

#[cfg(test)]
#[path = "../../fuzz/replay.rs"]
mod replay;
