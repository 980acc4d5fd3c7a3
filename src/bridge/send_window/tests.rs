use rumormq_mqtt::codec::encode_or_empty;
use rumormq_mqtt::codec::packet::ReasonCode::{QuotaExceeded, Success, UnspecifiedError};
use rumormq_mqtt::codec::packet::{Packet, Properties, ProtocolVersion, Publish};
use rumormq_mqtt::topic::Topic;

use super::*;

const VERSION: ProtocolVersion = ProtocolVersion::V500;
const KEPT: fn(&AckVerdict) -> bool = |verdict| matches!(verdict, AckVerdict::Kept { .. });

struct World {
    window: BridgeSendWindow,
    now: Instant,
}

fn ack(id: u16, reason: ReasonCode) -> Ack<'static> {
    Ack { packet_id: PacketId::new(id).unwrap(), reason, properties: Properties::NONE }
}

/// Returns a retained message. The identifier 0 is for QoS 0.
fn message(id: u16, qos: QoS) -> Publish<'static> {
    let (topic, packet_id) = (Topic::new("t").ok(), PacketId::new(id));
    Publish { dup: false, qos, retain: true, topic, packet_id, properties: Properties::NONE, payload: b"x" }
}

impl World {
    /// Creates a window that has sent the messages 1 to `count`.
    fn with(capacity: usize, qos: QoS, count: u16) -> World {
        let now = Instant::now();
        let mut world = World { window: BridgeSendWindow::new(capacity, 1, now), now };
        (1..=count).for_each(|id| world.gets(Packet::Publish(message(id, qos))));
        assert_eq!(world.sent().len(), usize::from(count));
        world
    }

    fn gets(&mut self, packet: Packet<'_>) {
        self.window.handle_output(&encode_or_empty(&packet, VERSION), self.now);
    }

    fn answer(&mut self, id: u16, reason: ReasonCode) -> AckVerdict {
        self.window.handle_answer(&ack(id, reason), self.now)
    }

    /// Waits for the end of a pause. Returns the identifiers and retain flags of the messages since the last call.
    fn sent(&mut self) -> Vec<(u16, bool)> {
        while let Some(until) = self.window.poll(self.now) {
            self.now = until;
        }
        let (output, mut sent) = (std::mem::take(&mut self.window.output), Vec::new());
        let mut rest = &output[..];
        while let Some(len) = codec::frame_len(rest, u32::MAX).unwrap() {
            if let Packet::Publish(publish) = codec::decode(&rest[..len], VERSION).unwrap() {
                sent.push((publish.packet_id.map_or(0, PacketId::get), publish.retain));
            }
            rest = &rest[len..];
        }
        sent
    }
}

#[test]
fn refused_messages_go_again_one_at_a_time_until_the_target_is_calm() {
    let mut world = World::with(20, QoS::ExactlyOnce, 3);
    assert!(KEPT(&world.answer(1, QuotaExceeded)));
    world.gets(Packet::Publish(message(4, QoS::ExactlyOnce)));
    assert_eq!(world.sent(), [], "answers are outstanding");
    assert!(KEPT(&world.answer(2, QuotaExceeded)) && KEPT(&world.answer(3, QuotaExceeded)));
    for _ in 0..100 {
        assert_eq!(world.sent(), [(1, true)]);
        assert_eq!(world.answer(1, QuotaExceeded), AckVerdict::Kept { is_news: false });
    }
    assert_eq!(world.sent(), [(1, true)]);
    assert_eq!(world.answer(1, Success), AckVerdict::Accepted);
    assert_eq!(world.sent(), [(2, true)]);
    world.now += THROTTLE_AFTER_OVERLOAD_FOR;
    assert_eq!(world.sent(), [(3, true), (4, true)]);
    (2..=4).for_each(|id| assert_eq!(world.answer(id, Success), AckVerdict::Accepted));
    assert_eq!(world.window.bytes(), 0);
}

#[test]
fn a_refused_value_does_not_replace_a_newer_one() {
    let mut world = World::with(20, QoS::ExactlyOnce, 2);
    world.answer(1, QuotaExceeded);
    assert_eq!(world.answer(2, Success), AckVerdict::Accepted);
    assert_eq!(world.sent(), [(1, false)]);

    let mut world = World::with(20, QoS::AtLeastOnce, 1);
    world.gets(Packet::Publish(message(0, QoS::AtMostOnce)));
    world.answer(1, QuotaExceeded);
    assert_eq!(world.sent(), [(0, true), (1, false)]);
}

#[test]
fn messages_that_all_fail_without_a_cause_wait() {
    let mut world = World::with(20, QoS::AtLeastOnce, 2);
    for _ in 0..100 {
        assert!(KEPT(&world.answer(1, UnspecifiedError)) && KEPT(&world.answer(2, UnspecifiedError)));
        assert_eq!(world.sent(), [(1, true), (2, true)]);
    }
}

#[test]
fn a_message_that_fails_without_a_cause_does_not_block_a_small_window() {
    let mut world = World::with(1, QoS::AtLeastOnce, 1);
    for _ in 0..MESSAGE_REFUSALS_MAX {
        assert!(KEPT(&world.answer(1, UnspecifiedError)));
        assert_eq!(world.sent(), [(1, true)]);
    }
    assert_eq!(world.answer(1, UnspecifiedError), AckVerdict::Lost { topic: Some("t".to_owned()) });
}

#[test]
fn a_message_that_its_source_repeats_arrives_once() {
    let mut world = World::with(20, QoS::ExactlyOnce, 1);
    let repetition = || Packet::Publish(Publish { dup: true, ..message(1, QoS::ExactlyOnce) });
    world.answer(1, QuotaExceeded);
    world.gets(repetition());
    world.gets(Packet::Publish(message(2, QoS::ExactlyOnce)));
    assert_eq!(world.sent(), [(1, true)]);
    world.answer(1, Success);
    assert_eq!(world.sent(), [(2, true)]);
    world.gets(repetition());
    world.gets(Packet::PubRel(ack(1, Success)));
    world.answer(2, Success);
    assert_eq!(world.sent(), []);
}

#[test]
fn no_message_waits_for_one_that_the_gate_holds_back() {
    let mut world = World::with(20, QoS::AtLeastOnce, 2);
    world.window.handle_postponed(PacketId::MIN);
    world.answer(2, QuotaExceeded);
    assert_eq!(world.sent(), [(2, true)]);
}
