//! Clients that make some traffic in a development cluster: sensors on each node, and a subscriber that has all readings.

use std::convert::Infallible;
use std::io;
use std::net::SocketAddr;
use std::time::Duration;

use rumormq::emulation::NetworkProfile;
use rumormq::net::packet_stream::PacketStream;
use rumormq_machine::spawn_in;
use rumormq_mqtt::codec;
use rumormq_mqtt::codec::packet::{
    Ack, Connect, Packet, PacketId, Properties, ProtocolVersion, Publish, QoS, ReasonCode, RetainHandling,
    Subscribe, SubscriptionOptions,
};
use rumormq_mqtt::topic::Topic;
use tokio::net::TcpStream;
use tokio::sync::watch;
use tokio::task::JoinSet;

use super::network::EmulatedNetwork;
use super::ports::DevClusterPorts;

const VERSION: ProtocolVersion = ProtocolVersion::V311;
const DEMO_SENSOR_ROOMS: [&str; 4] = ["barn", "dairy", "greenhouse", "silo"];
/// The least time between two readings of a sensor, and the time between two attempts to connect.
const DEMO_CLIENT_PAUSE: Duration = Duration::from_millis(500);
/// The bytes of a thin network that are allowed for one reading to one node. Most of them stay free.
const BYTES_PER_SENSOR_READING: usize = 1500;

/// The configuration of the nodes: a history of the readings.
pub(super) const DEMO_HISTORY_CONFIG: &str = r#"
[[history]]
name = "farm"
filter = "farm/#"
max_bytes = "16MiB"
"#;

/// Starts the clients. They end when the result is dropped.
pub(super) fn start_demo_clients(
    ports: DevClusterPorts,
    nodes: u16,
    network: &EmulatedNetwork,
) -> JoinSet<Infallible> {
    let mut clients = JoinSet::new();
    for node in 1..=nodes {
        let address = ports.mqtt(node - 1);
        for (index, room) in (0..).zip(DEMO_SENSOR_ROOMS) {
            let turns = SensorTurns { network: network.profiles(), nodes, place: index * nodes + node - 1 };
            spawn_in(
                &mut clients,
                reconnect_forever(move || run_demo_sensor(address, node, room, turns.clone())),
            );
        }
        spawn_in(&mut clients, reconnect_forever(move || run_demo_dashboard(address, node)));
    }
    clients
}

/// The times at which a sensor publishes. They follow the network's rate.
#[derive(Clone)]
struct SensorTurns {
    network: watch::Receiver<NetworkProfile>,
    nodes: u16,
    /// The sensor's place among all sensors. They take turns, because a thin network drops a burst.
    place: u16,
}

impl SensorTurns {
    /// Waits for the sensor's next turn, or for its first one.
    async fn wait(&mut self, mut is_first: bool) {
        loop {
            let sensors = DEMO_SENSOR_ROOMS.len() as u32 * u32::from(self.nodes);
            let round = BYTES_PER_SENSOR_READING * sensors as usize * usize::from(self.nodes - 1);
            let pause = DEMO_CLIENT_PAUSE.max(self.network.borrow_and_update().time_for(round));
            let time =
                if is_first { (pause - DEMO_CLIENT_PAUSE) * u32::from(self.place) / sensors } else { pause };
            match tokio::time::timeout(time, self.network.changed()).await {
                Ok(Ok(())) => is_first = true,
                Ok(Err(_)) | Err(_) => return,
            }
        }
    }
}

pub(super) async fn reconnect_forever<F: Future<Output = io::Result<Infallible>>>(
    client: impl Fn() -> F,
) -> Infallible {
    loop {
        let _ = client().await;
        tokio::time::sleep(DEMO_CLIENT_PAUSE).await;
    }
}

async fn run_demo_sensor(
    address: SocketAddr,
    node: u16,
    room: &str,
    mut turns: SensorTurns,
) -> io::Result<Infallible> {
    turns.wait(true).await;
    let mut stream = connect(address, &format!("sensor-{node}-{room}"), true).await?;
    let mut step = f64::from(node) * 40.0 + room.len() as f64 * 13.0;
    loop {
        step += 1.0;
        let (topic, payload) = reading(node, room, step);
        stream.ask(&encode_publish(&topic, &payload, PacketId::MIN, true)).await?;
        turns.wait(false).await;
    }
}

/// Returns the topic and the payload of a reading. The examples of the manual are written for them.
fn reading(node: u16, room: &str, step: f64) -> (String, String) {
    let number = if node == 1 { String::new() } else { node.to_string() };
    let (t, humidity) = (18.0 + 6.0 * (step / 50.0).sin(), 55.0 + 20.0 * (step / 170.0).cos());
    (format!("farm/{room}{number}/air"), format!(r#"{{"t": {t:.1}, "humidity": {humidity:.0}}}"#))
}

async fn run_demo_dashboard(address: SocketAddr, node: u16) -> io::Result<Infallible> {
    receive(connect(address, &format!("dashboard-{node}"), false).await?, "farm/+/air", |_| ()).await
}

/// Returns a PUBLISH with QoS 1.
pub(super) fn encode_publish(topic: &str, payload: &str, packet_id: PacketId, retain: bool) -> Vec<u8> {
    let publish = Publish {
        dup: false,
        qos: QoS::AtLeastOnce,
        retain,
        topic: Topic::new(topic).ok(),
        packet_id: Some(packet_id),
        properties: Properties::NONE,
        payload: payload.as_bytes(),
    };
    codec::encode_or_empty(&Packet::Publish(publish), VERSION)
}

/// Subscribes with QoS 1, and gives each message to `take`.
pub(super) async fn receive(
    mut stream: PacketStream,
    filter: &str,
    mut take: impl FnMut(&Publish<'_>),
) -> io::Result<Infallible> {
    let options = SubscriptionOptions {
        qos: QoS::AtLeastOnce,
        no_local: false,
        retain_as_published: false,
        retain_handling: RetainHandling::Send,
    };
    let subscribe = Subscribe {
        packet_id: PacketId::MIN,
        filters: vec![(filter, options)],
        properties: Properties::NONE,
    };
    let mut answer = codec::encode_or_empty(&Packet::Subscribe(subscribe), VERSION);
    loop {
        let frame = stream.ask(&std::mem::take(&mut answer)).await?;
        if let Ok(Packet::Publish(message @ Publish { packet_id: Some(packet_id), .. })) =
            codec::decode(&frame, VERSION)
        {
            take(&message);
            let ack = Ack { packet_id, reason: ReasonCode::Success, properties: Properties::NONE };
            answer = codec::encode_or_empty(&Packet::PubAck(ack), VERSION);
        }
    }
}

pub(super) async fn connect(
    address: SocketAddr,
    client_id: &str,
    clean_start: bool,
) -> io::Result<PacketStream> {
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
    stream.ask(&codec::encode_or_empty(&Packet::Connect(Box::new(connect)), VERSION)).await?;
    Ok(stream)
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use regex_lite::Regex;
    use rumormq_mqtt::topic::TopicFilter;
    use rumormq_rules::{TrialMessage, Value};

    use super::*;

    /// The files whose examples a newcomer tries beside `dev --traffic`.
    const PAGES: [&str; 9] = [
        "README.md",
        "docs/reference/cluster-configuration.md",
        "docs/reference/rules.md",
        "docs/reference/sinks.md",
        "examples/postgres/README.md",
        "examples/postgres/rumormq.toml",
        "src/admin/console/app/rules/editor.tsx",
        "src/admin/console/app/rules/keys.ts",
        "src/admin/console/app/settings/config.tsx",
    ];

    /// Returns the first group of each match in the pages, with its page.
    fn examples(pattern: &str) -> Vec<(&'static str, String)> {
        let (pattern, mut found) = (Regex::new(pattern).unwrap(), Vec::new());
        for page in PAGES {
            let text = std::fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join(page)).unwrap();
            found.extend(pattern.captures_iter(&text).map(|groups| (page, groups[1].to_owned())));
        }
        assert!(!found.is_empty(), "no example has {pattern}");
        found
    }

    #[test]
    fn the_statements_of_the_manual_make_whole_rows_of_a_reading() {
        let (topic, payload) = reading(1, DEMO_SENSOR_ROOMS[0], 0.0);
        let message = TrialMessage { topic, client: Some("sensor".to_owned()), ..TrialMessage::default() };
        let patterns = ["(?s)sql = '''(.*?)'''", "--sql '([^']*)'", "(?:FIRST|EXAMPLE) = `(SELECT[^`]*)`"];
        for (page, sql) in patterns.into_iter().flat_map(examples) {
            let rows = message.run(&sql, payload.as_bytes(), 0).unwrap().unwrap_or_default();
            let rows: Vec<_> = rows.into_iter().map(|row| Value::from(row).to_shown()).collect();
            let row = rows.first().and_then(|row| row.as_object()).unwrap_or_else(|| panic!("{page}: {sql}"));
            assert!(row.values().all(|value| !value.is_null()), "{page}: {sql}: {row:?}");
            for key in Regex::new(r"payload\.(\w+)").unwrap().captures_iter(&sql) {
                assert!(payload.contains(&format!("\"{}\":", &key[1])), "{page}: {sql}");
            }
        }
    }

    #[test]
    fn the_filters_of_the_manual_match_a_reading() {
        let (topic, _) = reading(1, DEMO_SENSOR_ROOMS[0], 0.0);
        let patterns = [r#"topics = \["([^"]*)""#, r"--topic ([^ `]+)", r"(?:pattern|topic) readwrite (\S+)"];
        // The console's example of access rules must not lock the sensors out. Those of the manual are for other clients.
        let is_meant = |page: &str, pattern: &str| !pattern.contains("readwrite") || page.starts_with("src");
        for pattern in patterns {
            for (page, filter) in examples(pattern).into_iter().filter(|(page, _)| is_meant(page, pattern)) {
                assert!(
                    TopicFilter::parse(&filter).unwrap().matches(Topic::new(&topic).unwrap()),
                    "{page}: {filter}"
                );
            }
        }
    }
}
