//! A gate between a session and a simulated broker, on a connection that may break.

use std::collections::BTreeMap;

use rumormq_mqtt::codec::encode_or_empty;
use rumormq_mqtt::codec::packet::{Ack, Properties, Publish};
use rumormq_mqtt::topic::Topic;

use super::*;
use crate::bridge::suspects::DisconnectCause;

const VERSION: ProtocolVersion = ProtocolVersion::V311;
const ROUND_TRIP: Duration = Duration::from_millis(20);

struct World {
    /// The unacknowledged messages of the session, by packet identifier.
    session: BTreeMap<u16, (String, bool)>,
    suspects: DisconnectSuspectPackets,
    now: Instant,
    /// The payloads that the broker has accepted, with their retain flags.
    arrived: Vec<(String, bool)>,
    set_aside: Vec<String>,
}

/// The bytes and the time after which a connection breaks.
type Lifetime = (usize, Duration);
const STEADY: Lifetime = (usize::MAX, Duration::from_secs(5));

impl World {
    fn with(payloads: &[&str], retain: bool) -> World {
        let session = (1..).zip(payloads.iter().map(|payload| ((*payload).to_owned(), retain))).collect();
        let (suspects, now) = (DisconnectSuspectPackets::default(), Instant::now());
        World { session, suspects, now, arrived: Vec::new(), set_aside: Vec::new() }
    }

    /// Runs one connection. A broker that hangs up loses the answers that it has not sent yet.
    fn connect(
        &mut self,
        (mut bytes, time): Lifetime,
        cause: DisconnectCause,
        refuses: impl Fn(&Publish<'_>) -> bool,
    ) {
        let mut gate =
            BridgeOutboundGate::new(VERSION, BridgeInFlightLimits { messages: 20, bytes: 1 << 20 }, self.now);
        for (id, (payload, retain)) in &self.session {
            let publish = Publish {
                dup: false,
                qos: QoS::AtLeastOnce,
                retain: *retain,
                topic: Topic::new(&payload[..1]).ok(),
                packet_id: PacketId::new(*id),
                properties: Properties::NONE,
                payload: payload.as_bytes(),
            };
            gate.handle_output(&encode_or_empty(&Packet::Publish(publish), VERSION), |_| ());
        }
        let end = self.now + time;
        'connection: while self.now < end && !self.session.is_empty() {
            gate.poll(&mut self.suspects, self.now);
            self.take_events(&mut gate);
            self.now += ROUND_TRIP;
            let sent = std::mem::take(&mut gate.to_remote);
            let (mut rest, mut answers) = (&sent[..], Vec::new());
            while let Some(len) = codec::frame_len(rest, u32::MAX).unwrap() {
                let Some(left) = bytes.checked_sub(len).filter(|_| self.now < end) else { break 'connection };
                answers.push(match codec::decode(&rest[..len], VERSION).unwrap() {
                    Packet::Publish(publish) if refuses(&publish) => break 'connection,
                    Packet::Publish(publish) => {
                        let message = (String::from_utf8_lossy(publish.payload).into_owned(), publish.retain);
                        if !self.arrived.contains(&message) {
                            self.arrived.push(message);
                        }
                        let (packet_id, reason) = (publish.packet_id.unwrap(), ReasonCode::Success);
                        Packet::PubAck(Ack { packet_id, reason, properties: Properties::NONE })
                    }
                    _ => Packet::PingResp,
                });
                (bytes, rest) = (left, &rest[len..]);
            }
            answers.iter().for_each(|answer| gate.handle_remote(answer, &mut self.suspects, self.now));
            self.take_events(&mut gate);
        }
        self.suspects.handle_break(gate.state_at_disconnect(self.now), cause, self.now);
    }

    fn take_events(&mut self, gate: &mut BridgeOutboundGate) {
        for (subject, outcome) in
            gate.events.drain(..).filter(|(_, outcome)| *outcome != OutboundPacketOutcome::Held)
        {
            let (payload, _) = self.session.remove(&subject.packet_id.unwrap().get()).unwrap();
            self.set_aside.extend((outcome == OutboundPacketOutcome::SetAside).then_some(payload));
        }
    }

    /// Connects until the session is empty. Returns the number of connections.
    fn drain(&mut self, cause: DisconnectCause, refuses: impl Fn(&Publish<'_>) -> bool) -> usize {
        let drained = (1..500).find(|_| {
            self.connect(STEADY, cause, &refuses);
            self.session.is_empty()
        });
        drained.expect("the bridge is blocked")
    }

    fn payloads(&self) -> Vec<&str> {
        self.arrived.iter().map(|(payload, _)| payload.as_str()).collect()
    }
}

const CLOSED: DisconnectCause = DisconnectCause::HangUp(None);

fn is_bad(publish: &Publish<'_>) -> bool {
    publish.payload.starts_with(b"bad")
}

#[test]
fn only_the_messages_that_the_broker_hangs_up_on_are_set_aside() {
    let mut world = World::with(&["1", "2", "bad 1", "bad 2", "3", "bad 3", "4"], false);
    world.drain(CLOSED, is_bad);
    assert_eq!(world.payloads(), ["1", "2", "3", "4"]);
    assert_eq!(world.set_aside, ["bad 1", "bad 2", "bad 3"]);
}

#[test]
fn many_bad_messages_in_a_row_block_nothing() {
    let bad: Vec<String> = (0..12).map(|n| format!("bad {n}")).collect();
    let mut world = World::with(&bad.iter().map(String::as_str).chain(["good"]).collect::<Vec<_>>(), false);
    world.drain(CLOSED, is_bad);
    assert_eq!((world.payloads(), world.set_aside.len()), (vec!["good"], 12));
}

#[test]
fn a_reason_code_that_blames_the_message_is_believed() {
    let mut world = World::with(&["bad", "1"], false);
    assert_eq!(world.drain(DisconnectCause::HangUp(Some(ReasonCode::PacketTooLarge)), is_bad), 4);
    assert_eq!((world.payloads(), world.set_aside.len()), (vec!["1"], 1));
}

#[test]
fn messages_go_without_a_retain_flag_that_the_broker_hangs_up_on() {
    let mut world = World::with(&["a", "b", "c", "d", "e"], true);
    assert!(world.drain(CLOSED, |publish| publish.retain) < 25, "not each topic is tried");
    assert_eq!(world.payloads(), ["a", "b", "c", "d", "e"]);
}

#[test]
fn a_broker_that_takes_no_message_for_a_while_loses_none() {
    for cause in [CLOSED, DisconnectCause::Other, DisconnectCause::HangUp(Some(ReasonCode::QuotaExceeded))] {
        let mut world = World::with(&["1", "2", "3"], false);
        (0..200).for_each(|_| world.connect(STEADY, cause, |_| true));
        world.now += Duration::from_secs(600);
        world.drain(cause, |_| false);
        assert_eq!(world.payloads(), ["1", "2", "3"]);
    }
}

/// A full broker of 3.1.1 can only hang up.
#[test]
fn a_broker_that_hangs_up_on_a_whole_window_loses_none() {
    let payloads: Vec<String> = (0..20).map(|n| n.to_string()).collect();
    let mut world = World::with(&payloads.iter().map(String::as_str).collect::<Vec<_>>(), false);
    (0..400).for_each(|_| world.connect(STEADY, CLOSED, |_| true));
    world.drain(CLOSED, |_| false);
    assert_eq!((world.arrived.len(), world.set_aside.len()), (20, 0));
}

/// Each connection breaks after a random number of bytes or a random time. Some never carry the large message.
#[test]
fn a_line_that_breaks_often_sets_nothing_aside() {
    let large = "x".repeat(300);
    for seed in 1..=600u64 {
        let mut state = seed.wrapping_mul(0x9E37_79B9_7F4A_7C15);
        let mut below = |bound: u64| {
            state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
            (state >> 33) % bound
        };
        let mut world = World::with(&["1", &large, "2", "3"], seed % 5 == 0);
        let (bytes, ms) = (50 + below(1000), 10 + below(150));
        for _ in 0..100 {
            let lifetime = match seed % 3 {
                0 => (below(bytes) as usize, STEADY.1),
                1 => (bytes as usize, STEADY.1),
                _ => (usize::MAX, Duration::from_millis(below(ms))),
            };
            world.connect(lifetime, CLOSED, |_| false);
        }
        world.drain(CLOSED, |_| false);
        assert_eq!(world.payloads(), ["1", &large, "2", "3"], "seed {seed}");
        assert!(world.arrived.iter().all(|(_, retain)| *retain == (seed % 5 == 0)), "seed {seed}");
    }
}
