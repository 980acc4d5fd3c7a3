//! A sensor on each node, which publishes with QoS 1 to a persistent subscriber on the first node. Each sensor has a will.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use rumormq::codec::Packet;
use rumormq::codec::packet::{PacketId, ProtocolVersion, QoS};
use support::random::Random;
use tokio::time::{interval, sleep};

use crate::harness::mqtt::{self, Connection, KEEP_ALIVE_SECS, Login};
use crate::harness::script::Script;
use crate::harness::world::{self, HostId, Millis};

/// The machine of all these clients.
const CLIENTS: HostId = 0;
/// Most publishes of a sensor that wait for their acknowledgement.
const IN_FLIGHT_MAX: usize = 20;
const PING_EVERY: Duration = Duration::from_secs(KEEP_ALIVE_SECS as u64);

/// The readings of each sensor.
#[derive(Clone, Copy)]
pub struct Load {
    pub bytes: usize,
    pub every: Millis,
    pub lasts: Millis,
}

/// A reading: the node of its sensor, and the time at which it was due.
type ReadingId = (HostId, Millis);

/// The observations of the clients.
#[derive(Default)]
pub struct Readings {
    pub acknowledged: BTreeSet<ReadingId>,
    /// The delay of each reading that has arrived.
    pub delays: BTreeMap<ReadingId, Millis>,
    /// The node of each sensor whose will has arrived.
    pub wills: Vec<HostId>,
    /// The time by which the last reading is due.
    pub ends: Millis,
    /// The node that is out of range at times. It may disconnect its sensor, whose will another node has published.
    pub ferry: Option<HostId>,
    /// The number of sensors that have connected, and of those that have an answer to each of their publishes.
    connected: usize,
    finished: usize,
    has_subscriber: bool,
    has_begun: bool,
}

impl Readings {
    /// Connects the clients one after the other. The sensors begin when the last one has connected.
    pub fn start(script: &mut Script, load: Load) -> Arc<Mutex<Readings>> {
        let readings = Arc::new(Mutex::new(Readings::default()));
        script.nodes.world.start(CLIENTS, std::future::pending());
        let subscriber = subscribe(readings.clone());
        script.nodes.world.within(CLIENTS, || {
            tokio::spawn(async { subscriber.await.expect("the subscriber stays connected") })
        });
        script.awaits("SUBACK", 30_000, |_| readings.lock().has_subscriber);
        for (earlier, node) in script.nodes.members().into_iter().enumerate() {
            let sensor = publish(node, load, readings.clone());
            script
                .nodes
                .world
                .within(CLIENTS, || tokio::spawn(async { sensor.await.expect("a sensor stays connected") }));
            script.awaits("CONNACK", 30_000, |_| readings.lock().connected > earlier);
        }
        // A sensor notices the beginning within a second.
        readings.lock().ends = script.nodes.world.now() + 1000 + load.every + load.lasts;
        readings.lock().has_begun = true;
        readings
    }

    /// Returns whether the sensors have finished, and each acknowledged reading has arrived.
    pub fn is_complete(&self) -> bool {
        self.finished == self.connected && self.acknowledged.iter().all(|id| self.delays.contains_key(id))
    }
}

fn now() -> Millis {
    world::running().expect("a client runs on a machine").1
}

async fn subscribe(readings: Arc<Mutex<Readings>>) -> io::Result<()> {
    let login = Login { id: "subscriber", version: ProtocolVersion::V500, lasts: true, will: None };
    let (mut connection, _) = Connection::open(1, login).await?;
    connection.send(mqtt::subscribe(&["readings/+", "wills"], QoS::AtLeastOnce, PacketId::MIN)).await?;
    let mut pings = interval(PING_EVERY);
    loop {
        tokio::select! {
            _ = pings.tick() => connection.send(Packet::PingReq).await?,
            frame = connection.receive() => match frame?.packet() {
                Packet::SubAck(_) => readings.lock().has_subscriber = true,
                Packet::Publish(publish) => {
                    match serde_json::from_slice::<(HostId, Millis, &str)>(publish.payload) {
                        Ok((node, due, _)) => _ = readings.lock().delays.entry((node, due)).or_insert(now() - due),
                        Err(_) => readings.lock().wills.push(serde_json::from_slice(publish.payload)?),
                    }
                    connection.send(Packet::PubAck(mqtt::ack(publish.packet_id.expect("QoS 1")))).await?;
                }
                _ => {}
            },
        }
    }
}

/// Publishes all readings of one sensor. Readings wait while too many are unacknowledged, which counts as their delay.
async fn publish(node: HostId, load: Load, readings: Arc<Mutex<Readings>>) -> io::Result<()> {
    let (id, topic, will) = (format!("sensor{node}"), format!("readings/{node}"), node.to_string());
    let login =
        Login { id: &id, version: ProtocolVersion::V500, lasts: false, will: Some(("wills", &will, None)) };
    let (mut connection, _) = Connection::open(node, login).await?;
    readings.lock().connected += 1;
    let (mut pings, mut random) = (interval(PING_EVERY), Random::of(now(), node as u64));
    while !readings.lock().has_begun {
        connection.send(Packet::PingReq).await?;
        sleep(Duration::from_secs(1)).await;
    }
    let (first, count) = (now() + random.number() % load.every, load.lasts / load.every);
    let (mut sent, mut in_flight) = (0, BTreeMap::new());
    loop {
        let (due, may_send) = (first + sent * load.every, sent < count && in_flight.len() < IN_FLIGHT_MAX);
        tokio::select! {
            _ = pings.tick() => connection.send(Packet::PingReq).await?,
            () = sleep(Duration::from_millis(due.saturating_sub(now()))), if may_send => {
                let packet_id = PacketId::MIN.saturating_add(sent as u16);
                sent += 1;
                in_flight.insert(packet_id, due);
                let values: String = (0..load.bytes - 16).map(|_| char::from(b'#' + random.below(57) as u8)).collect();
                let payload = format!("[{node:2},{due:8},\"{values}\"]");
                connection.send(Packet::Publish(mqtt::publish(&topic, &payload, QoS::AtLeastOnce, packet_id))).await?;
            }
            frame = connection.receive() => if frame.is_err() && readings.lock().ferry == Some(node) {
                connection = Connection::open(node, login).await?.0;
                sent -= std::mem::take(&mut in_flight).len() as u64;
            } else if let Packet::PubAck(ack) = frame?.packet() {
                let (due, mut readings) = (in_flight.remove(&ack.packet_id).expect("a publish"), readings.lock());
                readings.acknowledged.extend((!ack.reason.is_error()).then_some((node, due)));
                readings.finished += usize::from(sent == count && in_flight.is_empty());
            },
        }
    }
}
