//! A node with a data directory, whose bridge reaches a Mosquitto over a [`Line`].

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use rumormq::codec::packet::{Packet, Publish, QoS};
use support::client::{Client, Q0, Q1, ack, options, publish, subscribe};
use support::describe::describe;
use support::processes::{Launch, Process, awaits};

use crate::bridge::line::Line;
use crate::bridge::mosquitto::Mosquitto;
use crate::bridge::scenarios::{File, client};

/// Longest time for a bridge, which pauses between its connections.
pub const LONG: Duration = Duration::from_secs(90);

pub struct Site {
    pub node: Process,
    pub line: Line,
    pub mosquitto: Mosquitto,
    pub dir: Directory,
    file: File,
    version: u8,
}

pub struct Directory(pub PathBuf);

impl Drop for Directory {
    fn drop(&mut self) {
        let _ = std::fs::remove_dir_all(&self.0);
    }
}

/// A filter, its direction and its QoS.
pub type Topics<'a> = &'a [(&'a str, &'a str, u8)];

/// Returns the configuration of a bridge, or none if there are no topics.
pub fn table(address: SocketAddr, version: u8, topics: Topics<'_>) -> String {
    let entry = |(filter, direction, qos): &(&str, &str, u8)| {
        format!("{{ filter = \"{filter}\", direction = \"{direction}\", qos = {qos} }}")
    };
    match topics.iter().map(entry).collect::<Vec<_>>().join(", ") {
        topics if topics.is_empty() => topics,
        topics => format!(
            "[[bridge]]\nname = \"b\"\naddress = \"{address}\"\nversion = {version}\ntopics = [{topics}]"
        ),
    }
}

/// Runs a test with both versions of MQTT. `lines` are for Mosquitto's configuration.
pub fn with_both_versions(name: &str, lines: &str, topics: Topics<'_>, test: impl Fn(&mut Site) + Sync) {
    std::thread::scope(|scope| {
        for version in [4, 5] {
            let (name, test) = (format!("{name}-{version}"), &test);
            let thread = std::thread::Builder::new().name(name.clone());
            let run = move || Site::start(&name, version, lines, topics).as_mut().map(test);
            thread.spawn_scoped(scope, run).expect("a thread");
        }
    });
}

impl Site {
    fn start(name: &str, version: u8, lines: &str, topics: Topics<'_>) -> Option<Site> {
        let mosquitto = Mosquitto::start(name, lines)?;
        let line = Line::to(mosquitto.address());
        let file = File::new(name, &table(line.address, version, topics));
        let dir = Directory(PathBuf::from(file.path()).with_extension("data"));
        let launch =
            Launch::new("n1").flag("--config", &file.path()).flag("--data-dir", &dir.0.display().to_string());
        let site = Site { node: launch.start(), line, mosquitto, dir, file, version };
        site.await_up(true);
        Some(site)
    }

    pub fn near(&self) -> SocketAddr {
        self.node.mqtt_addr()
    }

    pub fn far(&self) -> SocketAddr {
        self.mosquitto.address()
    }

    pub fn await_up(&self, is_up: bool) {
        awaits("the bridge's state", LONG, || (self.node.metric("bridge_up", &[]) == 1.0) == is_up);
    }

    pub fn cut(&self) {
        self.line.cut();
        self.await_up(false);
    }

    pub fn stop(&mut self) {
        self.node.terminate();
        self.node.wait();
    }

    pub fn start_with(&mut self, topics: Topics<'_>) {
        self.start_with_keys(topics, "");
    }

    /// Like [`Site::start_with`], with further lines in the bridge's table.
    pub fn start_with_keys(&mut self, topics: Topics<'_>, keys: &str) {
        std::fs::write(self.file.path(), table(self.line.address, self.version, topics) + "\n" + keys)
            .expect("a file");
        self.node.restart();
    }

    pub fn dropped(&self, reason: &str) -> f64 {
        self.node.metric("bridge_dropped_total", &[&format!("reason=\"{reason}\"")])
    }

    #[track_caller]
    pub fn await_lost(&self, messages: u32) {
        let lost = || self.node.metric("messages_lost_total", &["reason=\"bridge\""]);
        awaits("the loss is announced", LONG / 3, || lost() == f64::from(messages));
    }

    /// Waits until the other broker has handled all that the bridge has sent, and the bridge has the answers. The
    /// bridge must carry `sync/out` and `sync/in`.
    pub fn sync(&self) {
        // After a cut, the last marker of the previous call may come again.
        static MARKERS: AtomicU64 = AtomicU64::new(0);
        let [mut near, mut far] =
            [(self.near(), "sync/in"), (self.far(), "sync/out")].map(|(broker, topic)| {
                let mut watcher = client(broker, "");
                watcher.stream().set_read_timeout(Some(LONG)).expect("a timeout above zero");
                subscribe_amid_messages(&mut watcher, topic, Q1);
                watcher
            });
        // The second time follows a PINGREQ that had to wait for an earlier one.
        for _ in 0..2 {
            let marker = MARKERS.fetch_add(1, Ordering::Relaxed).to_string();
            send(self.near(), Q1, "sync/out", &marker);
            until(&mut far, &marker);
            send(self.far(), Q1, "sync/in", &marker);
            until(&mut near, &marker);
        }
    }
}

pub const SYNC: [(&str, &str, u8); 2] = [("sync/in", "in", 1), ("sync/out", "out", 1)];

pub fn send(broker: SocketAddr, qos: QoS, topic: &str, payload: &str) {
    client(broker, "").publishes(publish(1, qos, topic, payload));
}

pub fn retain(broker: SocketAddr, qos: QoS, topic: &str, payload: &str) {
    client(broker, "").publishes(Publish { retain: true, ..publish(1, qos, topic, payload) });
}

/// Returns a client that has subscribed with QoS 1.
pub fn watcher(broker: SocketAddr, filter: &str) -> Client {
    let mut watcher = client(broker, "");
    watcher.stream().set_read_timeout(Some(LONG)).expect("a timeout above zero");
    watcher.subscribes(&[(filter, options(Q1))], "0x01");
    watcher
}

/// Returns the payloads that a client gets before this one.
#[track_caller]
pub fn until(watcher: &mut Client, last: &str) -> Vec<String> {
    let mut payloads = Vec::new();
    loop {
        let frame = watcher.frame().expect("open");
        let Packet::Publish(publish) = frame.packet() else { continue };
        if let Some(id) = publish.packet_id {
            watcher.sends(Packet::PubAck(ack(id.get())));
        }
        match String::from_utf8_lossy(publish.payload) {
            payload if payload == last => return payloads,
            payload => payloads.push(payload.into_owned()),
        }
    }
}

/// Subscribes, and expects this QoS to be granted. Skips the messages that come before SUBACK (MQTT 5.0, 3.8.4).
fn subscribe_amid_messages(client: &mut Client, filter: &str, qos: QoS) {
    client.sends(Packet::Subscribe(subscribe(1, &[(filter, options(qos))])));
    let answer = std::iter::from_fn(|| client.frame()).find(|it| !matches!(it.packet(), Packet::Publish(_)));
    assert_eq!(describe(&answer.expect("open").packet()), format!("SUBACK 1 {:#04x}", qos as u8));
}

/// Returns the retained messages below `r/`.
pub fn retained(broker: SocketAddr) -> BTreeMap<String, String> {
    let mut reader = client(broker, "");
    subscribe_amid_messages(&mut reader, "r/#", Q0);
    reader.sends(Packet::PingReq);
    let mut found = BTreeMap::new();
    while let Packet::Publish(publish) = reader.frame().expect("open").packet() {
        let topic = publish.topic.filter(|_| publish.retain).map(|topic| topic.as_str().to_owned());
        found.extend(topic.map(|topic| (topic, String::from_utf8_lossy(publish.payload).into_owned())));
    }
    found
}

/// Waits until a broker has exactly these retained messages below `r/`.
#[track_caller]
pub fn await_retained(broker: SocketAddr, expected: &[(&str, &str)]) {
    let expected: BTreeMap<_, _> =
        expected.iter().map(|&(topic, value)| (topic.to_owned(), value.to_owned())).collect();
    let deadline = Instant::now() + LONG / 3;
    loop {
        let found = retained(broker);
        if found == expected {
            return;
        }
        assert!(Instant::now() < deadline, "retained {found:?} instead of {expected:?}");
        std::thread::sleep(Duration::from_millis(50));
    }
}
