//! MQTT behaviour that must be the same over every transport.

use std::sync::Arc;
use std::time::Duration;

use rumormq::broker::Limits;
use rumormq::broker::client::BrokerCloseReason;
use rumormq::codec::packet::{Connect, Disconnect, Packet, Properties, QoS, ReasonCode, Will};
use rumormq::topic::Topic;
use rumormq_session::SessionLimits;
use support::client::{Client, Q0, Q1, Q2, V500, ack, connect, options, publish};

use crate::listeners::transport::{AnyClient, Listening, TRANSPORTS, Transport};

/// Expects the message that `line` describes, and acknowledges it according to its QoS.
#[track_caller]
fn receives(client: &mut AnyClient, id: u16, qos: QoS, line: &str) {
    client.gets(line);
    match qos {
        QoS::AtMostOnce => {}
        QoS::AtLeastOnce => client.sends(Packet::PubAck(ack(id))),
        QoS::ExactlyOnce => {
            client.sends(Packet::PubRec(ack(id)));
            client.gets(&format!("PUBREL {id}"));
            client.sends(Packet::PubComp(ack(id)));
        }
    }
}

pub fn bytes_of(packets: &[Packet<'_>]) -> Vec<u8> {
    let mut bytes = Vec::new();
    for packet in packets {
        rumormq::codec::encode(packet, V500, u32::MAX, &mut bytes).expect("packets of 5.0");
    }
    bytes
}

pub fn with_will(client_id: &str) -> Connect<'_> {
    let topic = Topic::new("wills/w").expect("a topic name");
    let will = Will { qos: Q1, retain: false, topic, payload: b"gone", properties: Properties::NONE };
    Connect { will: Some(will), ..connect(client_id) }
}

#[test]
fn every_qos_between_any_two() {
    let listening = Listening::start();
    for to in TRANSPORTS {
        let mut subscriber = listening.connect(to, connect("subscriber"));
        subscriber.subscribes(&[("t", options(Q2))], "0x02");
        let mut id = 0;
        for from in TRANSPORTS {
            let mut publisher = listening.connect(from, connect("publisher"));
            for qos in [Q0, Q1, Q2] {
                publisher.publishes(publish(1, qos, "t", "payload"));
                let expected = match qos {
                    QoS::AtMostOnce => "PUBLISH q0 t payload".to_owned(),
                    _ => {
                        id += 1;
                        format!("PUBLISH {id} q{} t payload", qos as u8)
                    }
                };
                receives(&mut subscriber, id, qos, &expected);
            }
            publisher.disconnects();
        }
        subscriber.disconnects();
    }
}

#[test]
fn large_payloads_arrive_whole() {
    let listening = Listening::start();
    let payload: String = (0..900 << 10).map(|n: u32| char::from(b'a' + (n % 25) as u8)).collect();
    for transport in TRANSPORTS {
        let mut client = listening.connect(transport, connect("both"));
        client.subscribes(&[("t", options(Q1))], "0x01");
        client.sends(Packet::Publish(publish(1, Q1, "t", &payload)));
        let frames = [client.frame(), client.frame()].map(|frame| frame.expect("a packet"));
        let got = frames.iter().find_map(|frame| match frame.packet() {
            Packet::Publish(publish) => Some(publish.payload.to_vec()),
            _ => None,
        });
        assert!(got.as_deref() == Some(payload.as_bytes()), "{transport:?}");
        client.disappears();
    }
}

/// The size of a read depends on the packets before it, and a turn may end within it.
#[test]
fn a_burst_of_changing_sizes_arrives_whole_and_in_order() {
    let runs =
        [(20, 8 << 10), (1000, 8), (2, 40 << 10), (9, 31 << 10), (1, 300 << 10), (10, 5 << 10), (500, 8)];
    let sizes = runs.into_iter().flat_map(|(count, size)| std::iter::repeat_n(size, count));
    let payloads: Vec<_> =
        sizes.enumerate().map(|(number, size)| format!("{number:>8}").repeat(size / 8)).collect();
    let packets: Vec<_> =
        payloads.iter().map(|payload| Packet::Publish(publish(0, Q0, "t", payload))).collect();
    let burst = bytes_of(&packets);
    assert!(burst.len() < SessionLimits::default().max_outbox_bytes, "nothing may be dropped");
    let listening = Listening::start();
    let mut subscriber = listening.connect(Transport::Tcp, connect("subscriber"));
    subscriber.subscribes(&[("t", options(Q0))], "0x00");
    for transport in TRANSPORTS {
        let mut publisher = listening.connect(transport, connect("publisher"));
        publisher.sends_bytes(&burst);
        for (number, sent) in packets.iter().enumerate() {
            assert!(subscriber.frame().expect("a message").packet() == *sent, "{transport:?}: {number}");
        }
        publisher.disconnects();
    }
}

#[test]
fn packets_may_come_in_any_pieces() {
    let listening = Listening::start();
    for transport in TRANSPORTS {
        let mut client = listening.connect(transport, connect("trickle"));
        client.subscribes(&[("t", options(Q0))], "0x00");
        let payloads: Vec<String> = (0..20).map(|number| number.to_string()).collect();
        let packets: Vec<_> =
            payloads.iter().map(|payload| Packet::Publish(publish(0, Q0, "t", payload))).collect();
        let bytes = bytes_of(&packets);
        for byte in &bytes {
            client.sends_bytes(&[*byte]);
        }
        client.sends_bytes(&bytes);
        for number in (0..20).chain(0..20) {
            client.gets(&format!("PUBLISH q0 t {number}"));
        }
        client.disconnects();
    }
}

#[test]
fn a_reader_that_pauses_loses_qos_0_and_continues() {
    let session = SessionLimits { max_outbox_bytes: 64 << 10, ..SessionLimits::default() };
    let limits = Limits { session: Arc::new(session), ..Limits::default() };
    for transport in TRANSPORTS {
        let listening = Listening::with(limits.clone());
        let mut slow = listening.connect(transport, connect("slow"));
        slow.subscribes(&[("t", options(Q0)), ("last", options(Q1))], "0x00 0x01");
        let mut publisher = listening.connect(Transport::Tcp, connect("fast"));
        let dropped = || {
            let reasons = &listening.node.broker.context.metrics.messages_dropped;
            reasons.with_label_values(&["slow_consumer"]).get()
        };
        let padding = "x".repeat(8 << 10);
        let mut sent = 0;
        while dropped() == 0 {
            for _ in 0..64 {
                publisher.sends(Packet::Publish(publish(0, Q0, "t", &format!("{sent:>8}{padding}"))));
                sent += 1;
            }
            publisher.waits();
            assert!(sent < 100_000, "{transport:?} takes everything");
        }
        publisher.publishes(publish(1, Q1, "last", "last"));
        let mut before = None;
        loop {
            let frame = slow.frame().expect("a message");
            let Packet::Publish(publish) = frame.packet() else { panic!("{transport:?}: not a message") };
            if publish.payload == b"last" {
                break;
            }
            let number: u32 = std::str::from_utf8(&publish.payload[..8]).unwrap().trim().parse().unwrap();
            assert!(before < Some(number), "{transport:?}: {number} after {before:?}");
            before = Some(number);
        }
        slow.sends(Packet::PubAck(ack(1)));
        slow.waits();
    }
}

#[test]
fn a_lost_connection_leaves_a_will() {
    let listening = Listening::start();
    let mut mourner = listening.connect(Transport::Tcp, connect("mourner"));
    mourner.subscribes(&[("wills/#", options(Q0))], "0x00");
    for transport in TRANSPORTS {
        listening.connect(transport, with_will("abrupt")).disappears();
        mourner.gets("PUBLISH q0 wills/w gone");
        // Closing TLS or the WebSocket is no DISCONNECT.
        listening.connect(transport, with_will("half polite")).vanishes();
        mourner.gets("PUBLISH q0 wills/w gone");
        listening.connect(transport, with_will("polite")).disconnects();
        mourner.waits();
    }
}

#[test]
fn a_disconnect_arrives_before_the_connection_closes() {
    let listening = Listening::start();
    for transport in TRANSPORTS {
        let mut first = listening.connect(transport, connect("taken over"));
        let mut second = listening.connect(transport, connect("taken over"));
        first.gets("DISCONNECT 0x8e");
        first.is_closed();
        // Sends a second CONNECT together with a PINGREQ, which is answered.
        second.sends_bytes(&bytes_of(&[Packet::PingReq, Packet::Connect(Box::new(connect("again")))]));
        second.gets("PINGRESP");
        second.gets("DISCONNECT 0x82");
        second.is_closed();
        let mut third = Client::over(listening.open(transport), V500);
        let connects = ["third", "third"].map(|id| Packet::Connect(Box::new(connect(id))));
        third.sends_bytes(&bytes_of(&connects));
        third.gets("CONNACK 0x00");
        third.gets("DISCONNECT 0x82");
        third.is_closed();
    }
    let mut left =
        TRANSPORTS.map(|transport| listening.connect(transport, connect(&format!("{transport:?}"))));
    listening.node.broker.sessions.close_all(BrokerCloseReason::ShuttingDown);
    for client in &mut left {
        client.gets("DISCONNECT 0x8b");
        client.is_closed();
    }
}

#[test]
fn silence_is_noticed() {
    let listening =
        Listening::with(Limits { connect_timeout: Duration::from_millis(500), ..Limits::default() });
    let silent = TRANSPORTS.map(|transport| Client::over(listening.open(transport), V500));
    let short = TRANSPORTS.map(|transport| {
        let id = format!("{transport:?}");
        listening.connect(transport, Connect { keep_alive_secs: 1, ..connect(&id) })
    });
    for mut client in silent {
        client.is_closed();
    }
    for mut client in short {
        client.gets("DISCONNECT 0x8d");
        client.is_closed();
    }
}

/// A socket that is closed with unread input resets its connection. So the broker's writes fail before it has read the
/// client's last packets [MQTT-3.14.4-3].
#[test]
fn the_last_packets_count_although_the_client_reads_no_more() {
    let listening = Listening::start();
    let mut watcher = listening.connect(Transport::Tcp, connect("watcher"));
    watcher.subscribes(&[("wills/#", options(Q0)), ("last", options(Q0))], "0x00 0x00");
    let noise = "n".repeat(1000);
    for transport in TRANSPORTS {
        for _ in 0..25 {
            let mut client = listening.connect(transport, with_will("leaver"));
            client.subscribes(&[("noise", options(Q0))], "0x00");
            watcher.publishes(publish(0, Q0, "noise", &noise));
            watcher.sends_together((0..50).map(|_| Packet::Publish(publish(0, Q0, "noise", &noise))));
            let goodbye = Disconnect { reason: ReasonCode::Success, properties: Properties::NONE };
            client.sends_together([
                Packet::Publish(publish(0, Q0, "last", "word")),
                Packet::Disconnect(goodbye),
            ]);
            client.disappears();
            watcher.gets("PUBLISH q0 last word");
        }
    }
    // A will would come before the answer to this.
    listening.connect(Transport::Tcp, connect("leaver")).disconnects();
    watcher.waits();
}

#[test]
fn a_client_that_only_closes_with_unread_messages_has_its_will_published() {
    let listening = Listening::start();
    let mut watcher = listening.connect(Transport::Tcp, connect("watcher"));
    watcher.subscribes(&[("wills/#", options(Q0))], "0x00");
    for transport in TRANSPORTS {
        let mut client = listening.connect(transport, with_will("leaver"));
        client.subscribes(&[("noise", options(Q0))], "0x00");
        watcher.publishes(publish(0, Q0, "noise", "n"));
        watcher.sends_together((0..50).map(|_| Packet::Publish(publish(0, Q0, "noise", "n"))));
        client.disappears();
        watcher.gets("PUBLISH q0 wills/w gone");
    }
}
