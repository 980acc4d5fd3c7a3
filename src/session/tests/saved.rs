//! A session can be restored from its entries on disk.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use proptest::prelude::*;
use rumormq_custody::SessionCatchUpRange;
use rumormq_mqtt::codec::packet::{Ack, PacketId, Properties, PropertySet, ProtocolVersion, QoS, ReasonCode};
use rumormq_mqtt::message::{ApplicationMessage, DeliveryToken, Message};
use rumormq_mqtt::topic::{SubscriptionFilter, Topic};

use super::super::ack_ring::OwedAck;
use super::super::frames::PublishFrames;
use super::super::image::{SessionDeliveryProgress, SessionProtocolSnapshot};
use super::super::saved::{SavedQueueEntry, SavedSessionState, SessionDiff};
use super::super::{DeliveryOptions, IncomingPublishAction, NegotiatedParameters, Session, SessionLimits};
use super::script::take_bytes;

/// The entries of one session on a disk.
#[derive(Default)]
struct Disk {
    progress: Option<SessionDeliveryProgress>,
    messages: BTreeMap<u64, (SavedQueueEntry, Arc<Message>)>,
}

impl Disk {
    fn apply(&mut self, difference: SessionDiff) {
        for number in difference.removed {
            self.messages.remove(&number);
        }
        for (number, queued) in difference.added {
            let former = self.messages.insert(number, (SavedQueueEntry::of(&queued), queued.message));
            assert!(former.is_none(), "{number} is used twice");
        }
        self.progress = difference.progress.or(self.progress.take());
    }

    fn restore(&self, now: Instant) -> (Session, SavedSessionState) {
        let messages = self.messages.iter().map(|(number, (how, message))| {
            (*number, how.clone().into_queued(*number, message.clone()).expect("as it was"))
        });
        let progress = self.progress.clone().expect("written");
        let image = SessionProtocolSnapshot::new(progress, messages.collect());
        let saved = SavedSessionState::of(&image);
        let mut session = Session::from_image(image, limits(), now).expect("a session");
        session.mark_pubrels_possibly_missed();
        (session, saved)
    }
}

fn limits() -> Arc<SessionLimits> {
    Arc::new(SessionLimits { max_queued_messages: 8, ..SessionLimits::default() })
}

#[derive(Clone, Debug)]
enum Step {
    /// A message for the client; some expire soon, some come by way of a group.
    Deliver {
        qos: QoS,
        expires: bool,
        shared: bool,
    },
    /// The client answers for one of its first packet identifiers.
    Answer {
        id: u16,
        kind: u8,
    },
    /// The client publishes.
    Publish {
        id: u16,
    },
    Connect {
        receive_maximum: u16,
    },
    Lose,
    /// The members of the group that are connected get what this one has.
    TakeShared,
    Wait,
    Save,
    /// The node is killed, and started again.
    Restart,
}

fn steps() -> impl Strategy<Value = Vec<Step>> {
    let qos = prop_oneof![Just(QoS::AtLeastOnce), Just(QoS::ExactlyOnce)];
    let step = prop_oneof![
        8 => (qos, any::<bool>(), any::<bool>())
            .prop_map(|(qos, expires, shared)| Step::Deliver { qos, expires, shared }),
        8 => (1..20u16, 0..3u8).prop_map(|(id, kind)| Step::Answer { id, kind }),
        2 => (1..5u16).prop_map(|id| Step::Publish { id }),
        2 => (1..6u16).prop_map(|receive_maximum| Step::Connect { receive_maximum }),
        1 => Just(Step::Lose),
        1 => Just(Step::TakeShared),
        1 => Just(Step::Wait),
        6 => Just(Step::Save),
        1 => Just(Step::Restart),
    ];
    prop::collection::vec(step, 0..120)
}

fn deliver(session: &mut Session, number: usize, step: &Step, share: &Arc<SubscriptionFilter>, now: Instant) {
    let Step::Deliver { qos, expires, shared } = *step else { return };
    let application = ApplicationMessage {
        topic: Topic::new("t").expect("a topic"),
        payload: &number.to_le_bytes(),
        backing: None,
        qos,
        retain: false,
        properties: &PropertySet::EMPTY,
        expires_at: expires.then_some(now + Duration::from_secs(5)),
    };
    let token = shared.then(|| Arc::new(DeliveryToken::local(share.clone())));
    let delivery = DeliveryOptions { qos, retain: false, identifiers: &[], token: token.as_ref() };
    session.deliver(&mut PublishFrames::new(&application, now), delivery);
}

proptest! {
    #[test]
    fn a_session_goes_on_from_what_was_written(steps in steps()) {
        let mut now = Instant::now();
        let share = Arc::new(SubscriptionFilter::parse("$share/g/t").expect("a filter"));
        let (mut session, mut saved, mut disk) = (Session::new(limits()), SavedSessionState::default(), Disk::default());
        for (number, step) in steps.iter().enumerate() {
            match *step {
                Step::Deliver { .. } => deliver(&mut session, number, step, &share, now),
                Step::Answer { id, kind } => {
                    let packet_id = PacketId::new(id).expect("not zero");
                    let ack = Ack { packet_id, reason: ReasonCode::Success, properties: Properties::NONE };
                    match kind {
                        0 => session.handle_puback(&ack, now),
                        1 => session.handle_pubrec(&ack, now),
                        _ => session.handle_pubcomp(&ack, now),
                    }
                }
                Step::Publish { id } => {
                    let owed = OwedAck {
                        packet_id: PacketId::new(id).expect("not zero"),
                        qos: QoS::ExactlyOnce,
                        reason: ReasonCode::Success,
                    };
                    if session.handle_publish(owed.qos, owed.packet_id, false) == IncomingPublishAction::New {
                        session.acknowledge(owed, 0);
                    }
                }
                Step::Connect { receive_maximum } => {
                    session.handle_connected(NegotiatedParameters {
                        version: ProtocolVersion::V500,
                        max_packet_size: u32::MAX,
                        receive_maximum,
                        announced_receive_maximum: None,
                        topic_alias_maximum: 0,
                        problem_information: true,
                    });
                    session.resume(now);
                }
                Step::Lose => session.handle_disconnected(),
                Step::TakeShared => drop(session.take_shared(&session.shares())),
                Step::Wait => now += Duration::from_secs(10),
                Step::Save => {
                    disk.apply(session.save(&mut saved));
                    let (restored, _) = disk.restore(now);
                    let export = |it: &Session| it.export(&mut SessionCatchUpRange::default(), &[]).into_portable(now);
                    prop_assert_eq!(export(&restored), export(&session));
                    let kept = session.inflight() + session.queued();
                    prop_assert!(disk.messages.len() <= kept, "{} of {kept} messages", disk.messages.len());
                }
                Step::Restart if disk.progress.is_some() => (session, saved) = disk.restore(now),
                Step::Restart => {}
            }
            if session.negotiated().is_some() {
                take_bytes(&mut session);
                session.handle_outbox_written(now);
            }
        }
        saved.numbers().for_each(|number| drop(disk.messages.remove(&number)));
        prop_assert!(disk.messages.is_empty(), "left behind: {:?}", disk.messages.keys());
    }
}

/// A message that comes and goes between two writes is never written.
#[test]
fn a_client_that_keeps_up_costs_no_writes() {
    let (now, mut saved) = (Instant::now(), SavedSessionState::default());
    let mut session = Session::new(limits());
    let share = Arc::new(SubscriptionFilter::parse("$share/g/t").expect("a filter"));
    session.save(&mut saved);
    session.handle_connected(NegotiatedParameters {
        version: ProtocolVersion::V311,
        max_packet_size: u32::MAX,
        receive_maximum: 10,
        announced_receive_maximum: None,
        topic_alias_maximum: 0,
        problem_information: false,
    });
    for id in 1..100 {
        let step = Step::Deliver { qos: QoS::AtLeastOnce, expires: false, shared: false };
        deliver(&mut session, 0, &step, &share, now);
        let packet_id = PacketId::new(id).expect("not zero");
        session.handle_puback(
            &Ack { packet_id, reason: ReasonCode::Success, properties: Properties::NONE },
            now,
        );
    }
    let SessionDiff { added, removed, .. } = session.save(&mut saved);
    assert!(added.is_empty() && removed.is_empty(), "{added:?} {removed:?}");
}
