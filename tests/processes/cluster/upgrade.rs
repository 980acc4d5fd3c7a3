//! A cluster of the release before is upgraded node by node. See [`mixed_versions`](crate::cluster::mixed_versions) for that build.

use std::collections::BTreeSet;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpListener;
use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{Receiver, channel};
use std::time::Duration;

use rumormq::admin::view::MemberState;
use rumormq::codec::Packet;
use serde_json::Value;
use support::client::{Client, Q1, ack, lasting, options, subscribe};
use support::processes::netns::{Namespace, Network};
use support::processes::{Launch, Process, awaits};

use crate::cluster::clients::{connect, message, time_of_puback};
use crate::cluster::leave::{http, rumormq};
use crate::cluster::mixed_versions::released;
use crate::cluster::takeover::open;

/// The longest time for anything that waits for a WAN link or a sink to be tried again.
const RETRIED: Duration = Duration::from_secs(120);

/// A publisher's name, and the number of one of its messages.
type Name = (String, u32);

/// Publishes messages of 1 kB one by one while `goes_on` accepts their numbers. Returns their names.
fn publish(client: &mut Client, publisher: &str, goes_on: impl Fn(u32) -> bool) -> Vec<Name> {
    let publish = |number| {
        time_of_puback(client, "t", &format!("{publisher} {number} {}", "x".repeat(1000)));
        (publisher.to_owned(), number)
    };
    (0..).take_while(|number| goes_on(*number)).map(publish).collect()
}

fn name(payload: &str) -> Name {
    let mut words = payload.split(' ');
    let (publisher, number) = words.next().zip(words.next()).expect("a name");
    (publisher.to_owned(), number.parse().expect("a number"))
}

/// Takes payloads until all these messages have come. Each may come again, and none before an earlier one of its publisher.
#[track_caller]
fn all_come(all: &[Name], is_ordered: bool, mut next: impl FnMut() -> String) {
    let mut missing: BTreeSet<&Name> = all.iter().collect();
    while !missing.is_empty() {
        let (publisher, number) = name(&next());
        let before = number.checked_sub(1).map(|number| (publisher.clone(), number));
        assert!(
            !is_ordered || before.is_none_or(|it| !missing.contains(&it)),
            "{publisher} {number} is early"
        );
        missing.remove(&(publisher, number));
    }
}

/// Starts the sink's target. Returns the payloads of the rows that it gets.
fn start_target(host: &Namespace) -> Receiver<String> {
    let listener = host.enter(|| TcpListener::bind((host.address(), 8000))).expect("a port");
    let (rows, received) = channel();
    std::thread::spawn(move || {
        for mut stream in listener.incoming().flatten().map(BufReader::new) {
            let head = (&mut stream).lines().map_while(Result::ok).take_while(|line| !line.is_empty());
            let length = head.filter_map(|line| line.strip_prefix("content-length: ")?.parse().ok()).last();
            let mut body = vec![0; length.expect("a length")];
            stream.read_exact(&mut body).expect("a body");
            for row in serde_json::from_slice::<Vec<Value>>(&body).expect("rows") {
                let _ = rows.send(row["text"].as_str().expect("a text").to_owned());
            }
            let _ = stream.get_mut().write_all(b"HTTP/1.1 204 \r\nConnection: close\r\n\r\n");
        }
    });
    received
}

fn is_upgrading(node: &Process) -> bool {
    node.beside(|| rumormq(&["status", "--http", &http(node)])).1.contains("An upgrade is under way")
}

/// Upgrades a node as the manual says, while a client publishes on another one. Returns the names of its messages.
fn upgrade(node: &mut Process, other: &Process) -> Vec<Name> {
    let (is_done, mut client, publisher) =
        (AtomicBool::new(false), connect(other, "p"), node.name().to_owned());
    let goes_on = |number| {
        std::thread::sleep(Duration::from_millis(10));
        number < 3000 && !is_done.load(Ordering::Relaxed)
    };
    std::thread::scope(|scope| {
        let traffic = scope.spawn(|| publish(&mut client, &publisher, goes_on));
        node.terminate();
        awaits("the node stops", RETRIED, || !node.is_running());
        node.restart_with(Launch::present_command);
        is_done.store(true, Ordering::Relaxed);
        traffic.join().expect("each publish is acknowledged")
    })
}

#[test]
#[ignore = "needs the last release"]
fn an_upgrade_with_backlogs_a_sink_and_a_site_that_is_away_loses_nothing() {
    let Some((command, network)) = released().and_then(|command| Some((command, Network::new()?))) else {
        return;
    };
    let directory = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("upgrade-{}", std::process::id()));
    std::fs::create_dir_all(&directory).expect("a directory");
    let (target, settings) = (network.host(), directory.join("rumormq.toml"));
    let rule = "[[rule]]\nname = 'r'\nsql = \"SELECT payload AS text FROM 't'\"\nto = ['s']";
    let sink = format!("[[sink]]\nname = 's'\nhttp = 'http://{}:8000/'\nsite = 'cloud'", target.address());
    std::fs::write(&settings, format!("{rule}\n{sink}\n")).expect("written");
    let mut nodes: Vec<Process> = Vec::new();
    for (name, site) in [("c1", "cloud"), ("c2", "cloud"), ("c3", "cloud"), ("s1", "shop")] {
        let launch = Launch::within(&network.host(), name)
            .command(&command)
            .cookie("a secret for tests only")
            .flag("--site", site)
            .flag("--config", &settings.to_string_lossy())
            .flag("--data-dir", &directory.join(name).to_string_lossy());
        nodes.push(
            nodes.first().iter().fold(launch, |launch, first| launch.join(first.cluster_addr())).start(),
        );
    }
    let sleepers =
        [(0, "in the cloud", "t"), (1, "worker", "$share/g/t"), (2, "moves", "t"), (3, "in the shop", "t")];
    for (node, id, filter) in sleepers {
        let mut client = open(&nodes[node], lasting(id, 10_000), false);
        client.subscribes(&[(filter, options(Q1))], "0x01");
        client.disconnects();
    }
    let has_all_routes =
        |node: &Process| node.matches("t").iter().map(|(_, nodes)| nodes.len()).sum::<usize>() == 4;
    awaits("the routes have crossed", RETRIED, || nodes.iter().all(has_all_routes));
    let shop = nodes[3].host().expect("a namespace");
    shop.isolate();
    let mut all = Vec::new();
    for node in [0, 3] {
        all.extend(publish(&mut connect(&nodes[node], "p"), &format!("before-{node}"), |number| {
            number < 700
        }));
    }

    for node in 0..3 {
        let [node, other] = nodes.get_disjoint_mut([node, (node + 1) % 3]).expect("two nodes");
        all.extend(upgrade(node, other));
        awaits("the status says so", RETRIED, || is_upgrading(node) || node.name().starts_with("c3"));
        // The session moves to the new version, or from it, and takes its backlog along.
        open(other, lasting("moves", 10_000), true).disappears();
    }
    shop.heal();
    awaits("the shop is back", RETRIED, || nodes[0].state_of(nodes[3].name()) == Some(MemberState::Alive));
    let [node, other] = nodes.get_disjoint_mut([3, 0]).expect("two nodes");
    all.extend(upgrade(node, other));
    awaits("the upgrade is over", RETRIED, || !nodes.iter().any(is_upgrading));

    for (node, id, filter) in sleepers {
        let mut client = open(&nodes[node], lasting(id, 10_000), true);
        client.stream().set_read_timeout(Some(RETRIED)).expect("a timeout above zero");
        all_come(&all, filter == "t", || message(&mut client));
    }
    let rows = start_target(&target);
    all_come(&all, false, || rows.recv_timeout(RETRIED).expect("a row"));
    for node in &nodes {
        assert_eq!(node.metric("messages_lost_total", &[]), 0.0, "on {}", node.name());
    }
    drop(nodes);
    std::fs::remove_dir_all(&directory).expect("removed");
}

#[test]
#[ignore = "needs the last release"]
fn a_queue_works_in_both_directions_during_an_upgrade() {
    let Some(command) = released() else { return };
    let directory =
        Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("upgrade-queue-{}", std::process::id()));
    std::fs::create_dir_all(&directory).expect("a directory");
    let settings = directory.join("rumormq.toml");
    std::fs::write(&settings, "[[queue]]\nname = 'q'\nfilter = 't'\n").expect("written");
    let launch = |name| {
        let launch = Launch::new(name).command(&command).flag("--config", &settings.to_string_lossy());
        launch.flag("--data-dir", &directory.join(name).to_string_lossy())
    };
    let mut first = launch("n1").start();
    let mut second = launch("n2").join(first.cluster_addr()).start();
    let worker = |node: &Process, id| {
        let mut client = Client::connect(node.mqtt_addr(), lasting(id, 600));
        client.sends(Packet::Subscribe(subscribe(1, &[("$queue/q", options(Q1))])));
        client
    };
    let work = |mut client: Client, all: &[Name]| {
        all_come(all, false, || {
            loop {
                if let Packet::Publish(job) = client.frame().expect("a job").packet() {
                    client.sends(Packet::PubAck(ack(job.packet_id.expect("QoS 1").get())));
                    break String::from_utf8_lossy(job.payload).into_owned();
                }
            }
        });
    };
    let post = |node: &Process, publisher| publish(&mut connect(node, "p"), publisher, |number| number < 100);
    // This worker has jobs when its node is upgraded.
    let _stuck = worker(&first, "stuck");
    let all = [post(&first, "a"), post(&second, "b"), upgrade(&mut first, &second)].concat();
    work(worker(&first, "on new"), &all);
    work(worker(&second, "on old"), &post(&first, "c"));
    let _stuck = worker(&second, "stuck on old");
    let all = [post(&first, "d"), upgrade(&mut second, &first)].concat();
    work(worker(&second, "last"), &all);
    drop((first, second));
    std::fs::remove_dir_all(directory).expect("removed");
}
