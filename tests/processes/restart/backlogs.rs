//! Backlogs that are larger than what a node keeps in memory, with default settings.

use std::io::{BufRead, BufReader};
use std::process::{Command, Stdio};

use rumormq::codec::packet::Packet;
use support::client::{Client, Q1, ack, connect, lasting, options, publish};
use support::processes::{PATIENCE, Process, awaits};

use super::backup::{rumormq, succeeds};
use super::{DataDir, restart};

/// The messages of a backlog of 12 MB.
const COUNT: usize = 1200;

fn fill(node: &Process) {
    fill_through(node, "a");
}

fn fill_through(node: &Process, filter: &str) {
    let mut consumer = Client::connect(node.mqtt_addr(), lasting("c", 3600));
    consumer.subscribes(&[(filter, options(Q1))], "0x01");
    consumer.disconnects();
    let mut publisher = Client::connect(node.mqtt_addr(), connect("p"));
    (0..COUNT).for_each(|number| publisher.publishes(publish(1, Q1, "a", &format!("{number:>10000}"))));
}

fn gets_all(node: &Process) {
    let mut consumer = Client::start(node.mqtt_addr(), lasting("c", 3600));
    consumer.gets("CONNACK 0x00 present");
    for number in 0..COUNT {
        let frame = consumer.frame().expect("a message");
        let Packet::Publish(publish) = frame.packet() else { panic!("not a message") };
        assert_eq!(std::str::from_utf8(publish.payload).expect("text").trim(), number.to_string());
        consumer.sends(Packet::PubAck(ack(publish.packet_id.expect("QoS 1").get())));
    }
    consumer.waits();
}

#[test]
#[ignore = "slow"]
fn a_backlog_is_on_disk_and_follows_its_client() {
    let dir = DataDir::new("backlog");
    let mut first = dir.launch("n1").start();
    fill(&first);
    restart(&mut first);
    assert!(first.metric("backlog_bytes", &["place=\"memory\""]) < 1e6);
    succeeds(&rumormq(&first, &["backlogs"]), &["1200"]);
    let second = dir.launch("n2").join(first.cluster_addr()).start();
    gets_all(&second);
    awaits("the space is back", PATIENCE, || {
        [&first, &second].iter().all(|it| it.metric("backlog_bytes", &[]) == 0.0)
    });
}

#[test]
#[ignore = "slow"]
fn a_backlog_is_exported_and_imported_in_parts() {
    exports_and_imports("backlog-backup", "a");
}

#[test]
#[ignore = "slow"]
fn the_backlog_of_a_group_is_exported_and_imported() {
    exports_and_imports("group-backup", "$share/g/a");
}

fn exports_and_imports(name: &str, filter: &str) {
    let dir = DataDir::new(name);
    let (first, second) = (dir.launch("n1").start(), dir.launch("n2").start());
    fill_through(&first, filter);
    let file = dir.0.join("backup").to_str().expect("a path").to_owned();
    succeeds(&rumormq(&first, &["export", &file]), &["1 session"]);
    assert!(std::fs::read_to_string(&file).expect("a backup").lines().all(|page| page.len() < 8 << 20));
    // The second import adds nothing.
    (0..2).for_each(|_| succeeds(&rumormq(&second, &["import", "backup", &file]), &[]));
    gets_all(&second);
}

#[test]
#[ignore = "slow"]
fn max_memory_lets_in_the_consumer_of_a_backlog() {
    let dir = DataDir::new("backlog-memory");
    let mut node = dir.launch("n1").start();
    fill(&node);
    node.terminate();
    node.wait();
    node.restart_with(|launch| launch.flag("--max-memory", "8MiB"));
    awaits("the node is not ready", PATIENCE, || node.call("GET", "/readyz", "").0 == 503);
    Client::start(node.mqtt_addr(), connect("other")).is_closed();
    gets_all(&node);
}

#[test]
#[ignore = "slow"]
fn check_finds_damage() {
    let dir = DataDir::new("backlog-damage");
    let mut node = dir.launch("n1").start();
    fill(&node);
    node.terminate();
    node.wait();
    let path = dir.0.join("n1");
    let check = || {
        Command::new(env!("CARGO_BIN_EXE_rumormq"))
            .arg("check")
            .arg("--data-dir")
            .arg(&path)
            .stdin(Stdio::null())
            .output()
    };
    succeeds(&check().expect("a result"), &[]);
    let mut files = std::fs::read_dir(&path).expect("a directory").flatten().map(|file| file.path());
    let blocks = files.find(|file| file.extension().is_some_and(|it| it == "blocks")).expect("a segment");
    let mut bytes = std::fs::read(&blocks).expect("a segment");
    bytes[100_000] ^= 1;
    std::fs::write(&blocks, bytes).expect("a segment");
    let found = check().expect("a result");
    let text = String::from_utf8_lossy(&[found.stdout, found.stderr].concat()).into_owned();
    assert!(!found.status.success() && text.contains(blocks.to_str().expect("text")), "{text}");
}

#[test]
fn a_directory_gives_its_node_the_default_name() {
    let dir = DataDir::new("backlog-name");
    let mut node = dir.launch("n1").start();
    node.terminate();
    node.wait();
    let mut command = Command::new(env!("CARGO_BIN_EXE_rumormq"));
    command.args([
        "run",
        "--until-stdin-ends",
        "--mqtt=127.0.0.1:0",
        "--http=127.0.0.1:0",
        "--cluster=127.0.0.1:0",
    ]);
    let mut child = command
        .arg("--data-dir")
        .arg(dir.0.join("n1"))
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .expect("a process");
    let ready = BufReader::new(child.stdout.take().expect("a pipe")).lines().next();
    drop(child.stdin.take());
    child.wait().expect("it ends");
    assert!(ready.is_some_and(|line| line.is_ok_and(|line| line.contains(node.name()))));
}
