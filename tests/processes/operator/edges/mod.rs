//! A hub with edges: real boxes, and plain clients that have a box's secret.

mod boxes;
mod releases;
mod sparkplug;
mod thief;
mod urgent;

use std::fs;

use rumormq::codec::packet::{Connect, Packet, Publish};
use serde_json::Value;
use support::client::{Client, Q1, ack, connect, options, publish, subscribe};
use support::directory::Directory;
use support::processes::{Launch, PATIENCE, Process, await_converged, awaits};

use crate::operator::confirmed::asks;

const GRANT: &str = "[[grant]]\nname = 'shop'\nprefix = 'shops/${edge}/'\nup = ['sales/#']\ndown = ['cmd/#']\n\
                     common = ['prices/#']\n";

struct Hub {
    nodes: Vec<Process>,
    files: Directory,
}

impl Hub {
    /// Starts this many nodes with data directories, and applies the grant with these further lines.
    fn start(test: &str, count: usize, rest: &str) -> Hub {
        Hub::start_with(test, count, rest, |launch| launch)
    }

    fn start_with(test: &str, count: usize, rest: &str, change: impl Fn(Launch) -> Launch) -> Hub {
        let (files, mut nodes) = (Directory::new(&format!("edges-{test}")), Vec::<Process>::new());
        for name in (1..=count).map(|number| format!("n{number}")) {
            let launch = change(Launch::new(&name).flag("--data-dir", &files.path(&name)));
            nodes.push(nodes.iter().map(Process::cluster_addr).fold(launch, Launch::join).start());
        }
        await_converged(&nodes.iter().collect::<Vec<_>>());
        let hub = Hub { nodes, files };
        hub.apply(&format!("{GRANT}{rest}"));
        hub
    }

    fn apply(&self, text: &str) {
        asks(&self.nodes[0], &format!("apply {}", self.files.write("cluster.toml", text)));
    }

    /// Adds an edge that reaches the hub at this address, and returns the launch of its box.
    fn add_at(&self, name: &str, address: &str) -> Launch {
        let (token, _) = asks(&self.nodes[0], &format!("edges add {name} --grant shop --address {address}"));
        self.launch(name, &self.files.write(&format!("{name}.token"), &token))
    }

    fn add(&self, name: &str) -> Launch {
        let addresses: Vec<_> =
            self.nodes.iter().map(|node| format!("mqtt://{}", node.mqtt_addr())).collect();
        self.add_at(name, &addresses.join(","))
    }

    fn launch(&self, name: &str, token: &str) -> Launch {
        Launch::new(name).flag("--edge-token-file", token).flag("--data-dir", &self.files.path(name))
    }

    /// Starts a box, and waits until it is connected.
    fn connected(&self, launch: Launch) -> Process {
        let (name, process) = (launch.name().split('@').next().expect("a name").to_owned(), launch.start());
        self.awaits(&name, "state", "connected");
        process
    }

    fn edge(&self, name: &str) -> Value {
        let (_, all) = self.nodes[0].call("GET", "/api/v1/edges", "");
        all["edges"]
            .as_array()
            .expect("a list")
            .iter()
            .find(|it| it["name"] == name)
            .cloned()
            .unwrap_or_default()
    }

    #[track_caller]
    fn awaits(&self, name: &str, key: &str, value: &str) {
        awaits(&format!("{key} of {name} is {value}"), 3 * PATIENCE, || self.edge(name)[key] == value);
    }

    /// Returns the secrets in the data directory of a box: its own, and that of its token.
    fn secrets(&self, name: &str) -> [String; 2] {
        let saved = fs::read(self.files.path(&format!("{name}/edge.json"))).expect("the box has started");
        let saved: Value = serde_json::from_slice(&saved).expect("JSON");
        ["secret", "token"].map(|key| saved[key].as_str().expect("a text").to_owned())
    }
}

fn client(node: &Process) -> Client {
    Client::connect(node.mqtt_addr(), connect(""))
}

fn subscriber(node: &Process, filter: &str) -> Client {
    let mut client = client(node);
    client.subscribes(&[(filter, options(Q1))], "0x01");
    client
}

fn retained<'a>(topic: &'a str, payload: &'a str) -> Publish<'a> {
    Publish { retain: true, ..publish(1, Q1, topic, payload) }
}

/// Acknowledges the next message, and returns its topic and its payload.
#[track_caller]
pub fn next(client: &mut Client) -> String {
    let frame = client.frame().expect("a message");
    let publish = match frame.packet() {
        Packet::Publish(publish) => publish,
        Packet::SubAck(_) => return next(client),
        other => panic!("{other:?}"),
    };
    publish.packet_id.into_iter().for_each(|id| client.sends(Packet::PubAck(ack(id.get()))));
    format!("{} {}", publish.topic.expect("no alias"), String::from_utf8_lossy(publish.payload))
}

/// Returns the retained messages of a node, sorted.
fn retained_at(node: &Process, filter: &str) -> Vec<String> {
    let (_, found) = node.call(
        "GET",
        &format!("/api/v1/retained/messages?limit=1000&filter={}", filter.replace('#', "%23")),
        "",
    );
    let describe = |it: &Value| ["topic", "payload"].map(|key| it[key].as_str().expect("a text")).join(" ");
    found["messages"].as_array().unwrap_or_else(|| panic!("{found}")).iter().map(describe).collect()
}

/// Subscribes without waiting for SUBACK, which messages that wait may overtake.
pub fn reader(node: &Process, connect: Connect<'_>, filter: &str) -> Client {
    let mut client = Client::connect(node.mqtt_addr(), connect);
    client.sends(Packet::Subscribe(subscribe(1, &[(filter, options(Q1))])));
    client
}
