use std::num::NonZeroU16;

use rumormq_mqtt::topic::TopicFilter;

use super::*;
use crate::bridge::config::BridgeTopic;

const V311: ProtocolVersion = ProtocolVersion::V311;
const V500: ProtocolVersion = ProtocolVersion::V500;

const HERE: LocalLimits = LocalLimits { max_packet_size: 300, retain: true, maximum_qos: QoS::ExactlyOnce };

impl BridgeRelay {
    fn local(&mut self, frame: &[u8], now: Instant) -> Result<(), BridgeRelayError> {
        self.handle_local(&self.decode_local(frame)?, now)
    }

    fn remote(&mut self, frame: &[u8], now: Instant) -> Result<(), BridgeRelayError> {
        self.handle_remote(&self.decode_remote(frame)?, now)
    }
}

fn relay(version: ProtocolVersion, cluster: Option<&str>) -> BridgeRelay {
    relay_to(HERE, version, cluster)
}

fn relay_to(here: LocalLimits, version: ProtocolVersion, cluster: Option<&str>) -> BridgeRelay {
    let topics = [(&BridgeTopic {
        filter: TopicFilter::parse("t/#").unwrap(),
        out: true,
        into: true,
        qos: QoS::ExactlyOnce,
        local_prefix: String::new(),
        remote_prefix: "r/".to_owned(),
    })
        .into()];
    let (is_rumormq, cluster) = (cluster.is_some(), cluster.map(ToOwned::to_owned));
    let peer = RemoteBroker {
        version,
        max_packet_size: 200,
        maximum_qos: QoS::ExactlyOnce,
        window: 20,
        retain: true,
        is_rumormq,
        cluster,
        is_hub: false,
    };
    BridgeRelay::new(
        BridgedTopics::outward(&topics),
        BridgedTopics::inward(&topics),
        "here".to_owned(),
        peer,
        here,
    )
}

fn bytes(packet: &Packet<'_>, version: ProtocolVersion) -> Vec<u8> {
    let mut bytes = Vec::new();
    codec::encode(packet, version, u32::MAX, &mut bytes).unwrap();
    bytes
}

fn publish<'a>(qos: QoS, topic: &'a str, users: &[(&'a str, &'a str)]) -> Publish<'a> {
    let set = PropertySet { user_properties: users.to_vec(), ..PropertySet::EMPTY };
    Publish {
        dup: false,
        qos,
        retain: true,
        topic: Some(Topic::new(topic).unwrap()),
        packet_id: (qos != QoS::AtMostOnce).then(|| NonZeroU16::new(7).unwrap()),
        properties: set.into(),
        payload: b"x",
    }
}

fn ack(reason: ReasonCode) -> Ack<'static> {
    Ack { packet_id: NonZeroU16::new(7).unwrap(), reason, properties: Properties::NONE }
}

#[test]
fn a_message_is_renamed_and_keeps_its_identifier() {
    let mut relay = relay(V500, None);
    let message = publish(QoS::ExactlyOnce, "t/1", &[("k", "v")]);
    relay.local(&bytes(&Packet::Publish(message.clone()), V500), Instant::now()).unwrap();
    let renamed = publish(QoS::ExactlyOnce, "r/t/1", &[("k", "v"), (BRIDGE_CLUSTER_PROPERTY, "here")]);
    assert_eq!(relay.to_remote, bytes(&Packet::Publish(renamed), V500));
    relay.remote(&bytes(&Packet::PubRec(ack(ReasonCode::Success)), V500), Instant::now()).unwrap();
    assert_eq!(relay.to_local, bytes(&Packet::PubRec(ack(ReasonCode::Success)), V500));
}

#[test]
fn a_message_from_the_other_broker_is_renamed_too() {
    let mut relay = relay(V311, None);
    let message = publish(QoS::AtLeastOnce, "r/t/1", &[]);
    relay.remote(&bytes(&Packet::Publish(message), V311), Instant::now()).unwrap();
    let marked = publish(QoS::AtLeastOnce, "t/1", &[(BRIDGE_CLUSTER_PROPERTY, ">here")]);
    assert_eq!(relay.to_local, bytes(&Packet::Publish(marked), V500));
    relay
        .local(&bytes(&Packet::PubAck(ack(ReasonCode::NoMatchingSubscribers)), V500), Instant::now())
        .unwrap();
    assert_eq!(relay.to_remote, bytes(&Packet::PubAck(ack(ReasonCode::Success)), V311));
}

#[test]
fn a_message_does_not_return_to_a_cluster() {
    let cases: [(BridgeSide, &str, &[&str]); 5] = [
        (BridgeSide::Local, "t/1", &["here"]),
        (BridgeSide::Local, "t/1", &["there", ">elsewhere"]),
        (BridgeSide::Local, "t/1", &[">there"]),
        (BridgeSide::Remote, "r/t/1", &["here", ">there"]),
        (BridgeSide::Remote, "r/t/1", &[">here"]),
    ];
    for (from, topic, marks) in cases {
        let mut relay = relay(V500, Some("there"));
        let users: Vec<_> = marks.iter().map(|mark| (BRIDGE_CLUSTER_PROPERTY, *mark)).collect();
        let frame = bytes(&Packet::Publish(publish(QoS::AtLeastOnce, topic, &users)), V500);
        relay.handle(from, &decode(from, &frame, V500).unwrap(), Instant::now()).unwrap();
        assert_eq!(relay.counts, BridgeMessageCounts { loops: 1, ..BridgeMessageCounts::default() });
        let (answered, other) = match from {
            BridgeSide::Local => (&relay.to_local, &relay.to_remote),
            BridgeSide::Remote => (&relay.to_remote, &relay.to_local),
        };
        assert_eq!(
            *answered,
            bytes(&Packet::PubAck(ack(ReasonCode::Success)), V500),
            "or it would come again"
        );
        assert!(other.is_empty());
    }
}

#[test]
fn a_message_is_marked_with_the_clusters_it_has_passed() {
    let mark = |cluster| (BRIDGE_CLUSTER_PROPERTY, cluster);
    let mut into = relay(V500, Some("there"));
    let message = publish(QoS::AtMostOnce, "r/t", &[mark("x")]);
    into.remote(&bytes(&Packet::Publish(message), V500), Instant::now()).unwrap();
    let mut users = vec![mark("x"), mark("there"), mark(">here")];
    assert_eq!(into.to_local, bytes(&Packet::Publish(publish(QoS::AtMostOnce, "t", &users)), V500));
    // The message continues from here.
    let mut onward = relay(V500, Some("third"));
    onward
        .local(&bytes(&Packet::Publish(publish(QoS::AtMostOnce, "t", &users)), V500), Instant::now())
        .unwrap();
    users.push(mark("here"));
    assert_eq!(onward.to_remote, bytes(&Packet::Publish(publish(QoS::AtMostOnce, "r/t", &users)), V500));
}

#[test]
fn a_message_that_cannot_be_passed_on_is_acknowledged() {
    let mut relay = relay(V500, None);
    let large = Publish { payload: &[0; 250], ..publish(QoS::ExactlyOnce, "t/1", &[]) };
    relay.local(&bytes(&Packet::Publish(large.clone()), V500), Instant::now()).unwrap();
    let refusal = bytes(&Packet::PubRec(ack(ReasonCode::ImplementationSpecificError)), V500);
    assert_eq!((&relay.to_local, relay.to_remote.len()), (&refusal, 0));
    assert_eq!(relay.counts, BridgeMessageCounts { too_large: 1, lost: 1, ..BridgeMessageCounts::default() });
    relay
        .remote(&bytes(&Packet::Publish(publish(QoS::AtLeastOnce, "s", &[])), V500), Instant::now())
        .unwrap();
    assert_eq!(relay.to_remote, bytes(&Packet::PubAck(ack(ReasonCode::Success)), V500));
    assert_eq!(relay.counts.unmatched, 1);
}

#[test]
fn a_message_counts_once_when_it_is_accepted_or_sent_with_qos_0() {
    let (mut relay, now) = (relay(V500, Some("there")), Instant::now());
    for dup in [false, true, true] {
        let message = Publish { dup, ..publish(QoS::AtLeastOnce, "t/1", &[]) };
        relay.local(&bytes(&Packet::Publish(message), V500), now).unwrap();
    }
    assert_eq!(relay.counts, BridgeMessageCounts::default());
    relay.remote(&bytes(&Packet::PubAck(ack(ReasonCode::Success)), V500), now).unwrap();
    relay.remote(&bytes(&Packet::Publish(publish(QoS::AtMostOnce, "r/t/1", &[])), V500), now).unwrap();
    assert_eq!(relay.counts, BridgeMessageCounts { outward: 1, inward: 1, ..BridgeMessageCounts::default() });
}

#[test]
fn refusals_are_counted_and_passed_on() {
    let mut relay = relay(V500, None);
    relay.remote(&bytes(&Packet::PubAck(ack(ReasonCode::NotAuthorized)), V500), Instant::now()).unwrap();
    assert_eq!(relay.to_local, bytes(&Packet::PubAck(ack(ReasonCode::NotAuthorized)), V500));
    assert_eq!(relay.counts, BridgeMessageCounts { refused: 1, lost: 1, ..BridgeMessageCounts::default() });
}

#[test]
fn a_disconnect_or_malformed_packet_ends_the_relay() {
    let disconnect = rumormq_mqtt::codec::packet::Disconnect {
        reason: ReasonCode::SessionTakenOver,
        properties: Properties::NONE,
    };
    let frame = bytes(&Packet::Disconnect(disconnect), V500);
    assert!(matches!(
        relay(V500, None).remote(&frame, Instant::now()),
        Err(BridgeRelayError::Disconnected { .. })
    ));
    assert!(matches!(
        relay(V500, None).remote(&[0x00, 0], Instant::now()),
        Err(BridgeRelayError::Undecodable { .. })
    ));
}

#[test]
fn a_message_is_only_retained_if_the_broker_supports_it() {
    let mut relay = relay_to(LocalLimits { retain: false, ..HERE }, V311, None);
    let message = publish(QoS::AtMostOnce, "r/t/1", &[]);
    relay.remote(&bytes(&Packet::Publish(message), V311), Instant::now()).unwrap();
    let here =
        Publish { retain: false, ..publish(QoS::AtMostOnce, "t/1", &[(BRIDGE_CLUSTER_PROPERTY, ">here")]) };
    assert_eq!(relay.to_local, bytes(&Packet::Publish(here), V500));
}

/// 3.1.1 has no marks. A loop is detected because the message comes back.
#[test]
fn a_loop_without_marks_ends() {
    let (mut relay, mut now) = (relay(V311, None), Instant::now());
    let message = |topic| bytes(&Packet::Publish(publish(QoS::AtMostOnce, topic, &[])), V500);
    for round in 0.. {
        assert!(round < 1000, "it goes on");
        relay.local(&message("t/1"), now).unwrap();
        if relay.counts.loops > 0 {
            break;
        }
        while let Some(until) = relay.poll_held(now) {
            now = until;
        }
        assert!(!std::mem::take(&mut relay.to_remote).is_empty());
        now += std::time::Duration::from_millis(1);
    }
    relay.local(&message("t/2"), now).unwrap();
    assert!(!relay.to_remote.is_empty());
    assert_eq!(relay.counts.loops, 1);
}

/// The session sends a message for each acknowledgement, so its copies come only after the others were passed on.
#[test]
fn a_message_that_recurs_in_a_backlog_is_no_loop() {
    let (mut relay, mut now) = (relay(V311, None), Instant::now());
    for round in 0..1000 {
        for number in 0..relay.peer.window {
            let payload = if number == 0 { "alive".to_owned() } else { format!("{round} {number}") };
            let message = Publish { payload: payload.as_bytes(), ..publish(QoS::AtLeastOnce, "t/1", &[]) };
            relay.local(&bytes(&Packet::Publish(message), V500), now).unwrap();
        }
        while let Some(until) = relay.poll_held(now) {
            now = until;
        }
        now += std::time::Duration::from_millis(20);
    }
    assert_eq!(relay.counts, BridgeMessageCounts::default(), "nothing is dropped");
}

#[test]
fn a_message_above_the_highest_qos_is_lowered() {
    let message = bytes(&Packet::Publish(publish(QoS::ExactlyOnce, "t/1", &[])), V500);
    let ended = bytes(&Packet::PubRec(ack(ReasonCode::ImplementationSpecificError)), V500);
    for qos in [QoS::AtLeastOnce, QoS::AtMostOnce] {
        let mut relay = relay(V500, None);
        relay.peer.maximum_qos = qos;
        relay.local(&message, Instant::now()).unwrap();
        assert_eq!(
            relay.to_remote,
            bytes(&Packet::Publish(publish(qos, "r/t/1", &[(BRIDGE_CLUSTER_PROPERTY, "here")])), V500)
        );
        if qos == QoS::AtLeastOnce {
            assert!(relay.to_local.is_empty());
            relay.remote(&bytes(&Packet::PubAck(ack(ReasonCode::Success)), V500), Instant::now()).unwrap();
        }
        assert_eq!(relay.to_local, ended);
    }
}

#[test]
fn an_unreadable_message_is_acknowledged_by_its_beginning() {
    let mut relay = relay(V311, None);
    let large = Publish { payload: &[0; 400], ..publish(QoS::AtLeastOnce, "r/t", &[]) };
    let frame = bytes(&Packet::Publish(large), V311);
    assert!((0..10).all(|len| !relay.skip_unreadable(&frame[..len], frame.len())));
    assert!(relay.skip_unreadable(&frame[..10], frame.len()));
    assert_eq!(relay.to_remote, bytes(&Packet::PubAck(ack(ReasonCode::Success)), V311));
    assert_eq!(relay.counts, BridgeMessageCounts { too_large: 1, lost: 1, ..BridgeMessageCounts::default() });
}
