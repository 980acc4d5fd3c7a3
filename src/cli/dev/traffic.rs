//! Clients that make some traffic in a development cluster: sensors on each node, and a subscriber that has all readings.

use std::convert::Infallible;
use std::io;
use std::net::SocketAddr;
use std::time::Duration;

use tokio::net::TcpStream;
use tokio::task::JoinSet;

use super::ports::Ports;
use crate::codec;
use crate::codec::packet::{
    Ack, Connect, Packet, PacketId, Properties, ProtocolVersion, Publish, QoS, ReasonCode, RetainHandling,
    Subscribe, SubscriptionOptions,
};
use crate::net::packet_stream::PacketStream;
use crate::topic::Topic;

const VERSION: ProtocolVersion = ProtocolVersion::V311;
const ROOMS: [&str; 4] = ["barn", "dairy", "greenhouse", "silo"];
/// The time between two readings of a sensor, and between two attempts to connect.
const PAUSE: Duration = Duration::from_millis(500);

/// Starts the clients. They end when the result is dropped.
pub(super) fn start(ports: Ports, nodes: u16) -> JoinSet<Infallible> {
    let mut clients = JoinSet::new();
    for node in 1..=nodes {
        let address = ports.mqtt(node - 1);
        for room in ROOMS {
            clients.spawn(again(move || sensor(address, node, room)));
        }
        clients.spawn(again(move || dashboard(address, node)));
    }
    clients
}

async fn again<F: Future<Output = io::Result<Infallible>>>(client: impl Fn() -> F) -> Infallible {
    loop {
        let _ = client().await;
        tokio::time::sleep(PAUSE).await;
    }
}

async fn sensor(address: SocketAddr, node: u16, room: &str) -> io::Result<Infallible> {
    let mut stream = connect(address, &format!("sensor-{node}-{room}"), true).await?;
    let (topic, mut step) =
        (format!("farm{node}/{room}/air"), f64::from(node) * 40.0 + room.len() as f64 * 13.0);
    loop {
        step += 1.0;
        let (t, humidity) = (18.0 + 6.0 * (step / 50.0).sin(), 55.0 + 20.0 * (step / 170.0).cos());
        let payload = format!(r#"{{"t": {t:.1}, "humidity": {humidity:.0}}}"#);
        let publish = Publish {
            dup: false,
            qos: QoS::AtLeastOnce,
            retain: true,
            topic: Topic::new(&topic).ok(),
            packet_id: Some(PacketId::MIN),
            properties: Properties::NONE,
            payload: payload.as_bytes(),
        };
        stream.ask(&codec::encoded(&Packet::Publish(publish), VERSION)).await?;
        tokio::time::sleep(PAUSE).await;
    }
}

async fn dashboard(address: SocketAddr, node: u16) -> io::Result<Infallible> {
    let mut stream = connect(address, &format!("dashboard-{node}"), false).await?;
    let options = SubscriptionOptions {
        qos: QoS::AtLeastOnce,
        no_local: false,
        retain_as_published: false,
        retain_handling: RetainHandling::Send,
    };
    let subscribe = Subscribe {
        packet_id: PacketId::MIN,
        filters: vec![("+/+/air", options)],
        properties: Properties::NONE,
    };
    let mut answer = codec::encoded(&Packet::Subscribe(subscribe), VERSION);
    loop {
        let frame = stream.ask(&std::mem::take(&mut answer)).await?;
        if let Ok(Packet::Publish(Publish { packet_id: Some(packet_id), .. })) =
            codec::decode(&frame, VERSION)
        {
            let ack = Ack { packet_id, reason: ReasonCode::Success, properties: Properties::NONE };
            answer = codec::encoded(&Packet::PubAck(ack), VERSION);
        }
    }
}

async fn connect(address: SocketAddr, client_id: &str, clean_start: bool) -> io::Result<PacketStream> {
    let mut stream = PacketStream::new(Box::new(TcpStream::connect(address).await?), u32::MAX);
    let connect = Connect {
        version: VERSION,
        clean_start,
        keep_alive_secs: 0,
        client_id,
        will: None,
        username: None,
        password: None,
        properties: Properties::NONE,
    };
    stream.ask(&codec::encoded(&Packet::Connect(Box::new(connect)), VERSION)).await?;
    Ok(stream)
}
