//! Clients for tests of clusters.

use std::time::{Duration, Instant};

use rumormq::codec::packet::{Packet, PacketId, Publish, QoS};
use support::client::{self, Client, ack, options, publish};
use support::processes::Process;

/// Connects a 5.0 client to this node, with a session that ends with the connection. The same name on another node is a
/// different client.
#[track_caller]
pub fn connect(node: &Process, name: &str) -> Client {
    let client_id = format!("{name} of {}", node.name());
    node.beside(|| Client::connect(node.mqtt_addr(), client::connect(&client_id)))
}

/// Connects a client that subscribes to these filters.
#[track_caller]
pub fn subscriber(node: &Process, name: &str, filters: &[&str], qos: QoS) -> Client {
    let mut client = connect(node, name);
    let wanted: Vec<_> = filters.iter().map(|filter| (*filter, options(qos))).collect();
    let reasons = vec![format!("{:#04x}", qos as u8); filters.len()].join(" ");
    client.subscribes(&wanted, &reasons);
    client
}

/// Publishes the numbers of `range` in order, with at most `window` unacknowledged messages. QoS 0 messages are sent at
/// once.
pub fn publish_numbers(client: &mut Client, topic: &str, qos: QoS, range: std::ops::Range<u32>, window: u32) {
    let mut unacknowledged = 0;
    for number in range {
        let payload = number.to_string();
        let id = (number % 60_000 + 1) as u16;
        client.sends(Packet::Publish(publish(id, qos, topic, &payload)));
        if qos == QoS::AtMostOnce {
            continue;
        }
        unacknowledged += 1;
        if unacknowledged == window {
            await_acknowledged(client, unacknowledged);
            unacknowledged = 0;
        }
    }
    await_acknowledged(client, unacknowledged);
    client.waits();
}

/// Completes acknowledgements until this many publishes are done.
fn await_acknowledged(client: &mut Client, count: u32) {
    let mut done = 0;
    while done < count {
        let frame = client.frame().expect("an acknowledgement");
        match frame.packet() {
            Packet::PubAck(_) | Packet::PubComp(_) => done += 1,
            Packet::PubRec(received) => client.sends(Packet::PubRel(ack(received.packet_id.get()))),
            other => panic!("not an acknowledgement: {other:?}"),
        }
    }
}

/// Publishes a QoS 1 message. Returns the time until PUBACK.
#[track_caller]
pub fn time_of_puback(client: &mut Client, topic: &str, payload: &str) -> Duration {
    let began = Instant::now();
    client.publishes(publish(1, QoS::AtLeastOnce, topic, payload));
    began.elapsed()
}

/// Returns the payload of the next message as text, and sends the answers of its QoS, up to PUBREL.
#[track_caller]
pub fn message(client: &mut Client) -> String {
    topic_and_message(client).1
}

/// Returns the topic and the payload of the next message, as [`message`] does.
#[track_caller]
pub fn topic_and_message(client: &mut Client) -> (String, String) {
    loop {
        let frame = client.frame().expect("a message");
        match frame.packet() {
            Packet::Publish(publish) => {
                let payload = String::from_utf8(publish.payload.to_vec()).expect("text");
                let topic = publish.topic.map(|topic| topic.as_str().to_owned()).unwrap_or_default();
                answer(client, &publish);
                return (topic, payload);
            }
            Packet::PubRel(release) => client.sends(Packet::PubComp(ack(release.packet_id.get()))),
            other => panic!("not a message: {other:?}"),
        }
    }
}

/// Returns the messages before the one with the payload `last`.
#[track_caller]
pub fn messages_until(client: &mut Client, last: &str) -> Vec<String> {
    let mut messages = Vec::new();
    loop {
        match message(client) {
            message if message == last => return messages,
            message => messages.push(message),
        }
    }
}

fn answer(client: &mut Client, publish: &Publish<'_>) {
    let id = publish.packet_id.map_or(0, PacketId::get);
    match publish.qos {
        QoS::AtMostOnce => {}
        QoS::AtLeastOnce => client.sends(Packet::PubAck(ack(id))),
        QoS::ExactlyOnce => client.sends(Packet::PubRec(ack(id))),
    }
}

/// Returns the numbers of `range` as payloads.
pub fn numbers(range: std::ops::Range<u32>) -> Vec<String> {
    range.map(|number| number.to_string()).collect()
}
