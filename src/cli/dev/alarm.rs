//! Shows an urgent message that overtakes a backlog. When a node is cut off, a machine there publishes many log lines and then
//! an alarm, for an office on another node. The office reports the order in which they arrive after `heal`.

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::io;
use std::net::SocketAddr;
use std::time::Instant;

use rumormq_machine::spawn_in;
use rumormq_mqtt::codec::packet::PacketId;
use tokio::task::JoinSet;

use super::ports::DevClusterPorts;
use super::report;
use super::traffic::{connect, encode_publish, receive, reconnect_forever};

/// The log lines before an alarm: enough to fill `radio` while the alarm overtakes them.
const LOG_LINES: u16 = 400;
/// The random bytes of a log line, which no link can compress.
const LOG_LINE_RANDOM_BYTES: usize = 150;

/// The configuration of the nodes: alarms are urgent.
pub(super) const DEMO_ALARM_CONFIG: &str = r#"
[broker]
urgent = ["office/+/+/alarm"]
"#;

/// The clients of the demonstration. They end when this is dropped.
pub(super) struct AlarmDemo {
    ports: DevClusterPorts,
    _offices: JoinSet<Infallible>,
    machines: JoinSet<io::Result<()>>,
}

impl AlarmDemo {
    /// Connects an office to each of the first two nodes, so that one is beyond the partition, whichever node is cut off.
    pub fn start(ports: DevClusterPorts) -> AlarmDemo {
        let mut offices = JoinSet::new();
        for index in 0..2 {
            spawn_in(&mut offices, reconnect_forever(move || run_office(ports.mqtt(index), index + 1)));
        }
        AlarmDemo { ports, _offices: offices, machines: JoinSet::new() }
    }

    /// Publishes the log lines and the alarm on a node that was just cut off.
    pub fn publish_on(&mut self, index: u16) {
        while self.machines.try_join_next().is_some() {}
        spawn_in(&mut self.machines, run_machine(self.ports.mqtt(index), index + 1));
    }
}

async fn run_machine(address: SocketAddr, node: u16) -> io::Result<()> {
    let (mut stream, office) =
        (connect(address, &format!("machine-{node}"), true).await?, if node == 1 { 2 } else { 1 });
    // It does not wait for each PUBACK, which would take a round trip after `heal`.
    for packet_id in (1..=LOG_LINES + 1).filter_map(PacketId::new) {
        let mut random = [0; LOG_LINE_RANDOM_BYTES];
        getrandom::fill(&mut random).map_err(|error| io::Error::other(error.to_string()))?;
        let (kind, payload) = match packet_id.get() {
            line @ ..=LOG_LINES => ("log", format!("{line} {}", hex::encode(random))),
            _ => ("alarm", "fire".to_owned()),
        };
        stream.output.extend(encode_publish(
            &format!("office/{office}/node{node}/{kind}"),
            &payload,
            packet_id,
            false,
        ));
    }
    for _ in 0..=LOG_LINES {
        stream.ask(&[]).await?;
    }
    report(&format!(
        "node{node} has taken {LOG_LINES} log lines and then an urgent alarm, all for a client of node{office}"
    ));
    Ok(())
}

async fn run_office(address: SocketAddr, node: u16) -> io::Result<Infallible> {
    let stream = connect(address, &format!("office-{node}"), true).await?;
    // For each machine: the number of its last log line, and when its alarm has overtaken the rest.
    let mut machines = BTreeMap::<String, (u16, Option<Instant>)>::new();
    receive(stream, &format!("office/{node}/+/+"), |message| {
        let topic = message.topic.map_or("", |it| it.as_str());
        let [_, _, from, kind] = topic.split('/').collect::<Vec<_>>()[..] else { return };
        let (line, overtaken) = machines.entry(from.to_owned()).or_default();
        if kind == "alarm" {
            let behind = LOG_LINES.saturating_sub(*line);
            report(&format!(
                "the alarm from {from} has arrived, ahead of {behind} of its {LOG_LINES} log lines"
            ));
            (*line, *overtaken) = if behind > 0 { (*line, Some(Instant::now())) } else { (0, None) };
            return;
        }
        let number =
            String::from_utf8_lossy(message.payload).split(' ').next().and_then(|it| it.parse().ok());
        *line = number.unwrap_or(*line);
        if let Some(at) = overtaken.take_if(|_| *line == LOG_LINES) {
            report(&format!(
                "the last log line from {from} has arrived, {:.1} s after the alarm",
                at.elapsed().as_secs_f64()
            ));
            *line = 0;
        }
    })
    .await
}
