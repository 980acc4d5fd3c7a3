//! A disk becomes full while the node serves, and then has room again.

use std::fs::{self, File};
use std::io::Write;
use std::os::unix::fs::PermissionsExt;

use rumormq::codec::packet::{Connect, Packet, ReasonCode};
use support::client::{Client, Q0, Q1, V311, ack, connect, lasting, options, publish};
use support::needs::may_mount;
use support::processes::{Launch, PATIENCE, Process, awaits};

use super::DataDir;

#[test]
#[ignore = "needs root"]
fn publishes_that_need_the_disk_are_refused_while_it_is_full() {
    for fsync in ["always", "interval"] {
        let dir = DataDir::new(&format!("full-{fsync}"));
        let Some((node, mount)) = start_on_small_disk(&dir, fsync) else { return };
        let address = node.mqtt_addr();
        Client::connect(address, lasting("s", 3600)).subscribes(&[("stored", options(Q1))], "0x01");
        let mut live = Client::connect(address, connect("live"));
        live.subscribes(&[("live", options(Q1))], "0x01");
        assert_eq!(publish_one(&node, 0), Some(ReasonCode::Success));
        let mut accepted = vec![0];
        let filler = node.path(&format!("{mount}/filler"));
        // Fill the last pages, too.
        let mut file = File::create(&filler).expect("a file on the disk");
        while file.write_all(&[0; 4096]).is_ok() {}
        drop(file);
        let (mut number, mut refused) = (0, Vec::new());
        let mut publish_next = || {
            number += 1;
            let answer = publish_one(&node, number);
            match answer {
                Some(ReasonCode::Success) => accepted.push(number),
                Some(_) => refused.push(number),
                None => {} // The publish may have been accepted.
            }
            answer
        };
        let is_refused = |answer| answer == Some(ReasonCode::QuotaExceeded);
        awaits("publishes are refused", PATIENCE, || is_refused(publish_next()));
        // The last page of a segment may take the first write.
        let warnings = [["No space left on device", "refuses"], ["nearly full", "refused"]];
        awaits("the log says so", PATIENCE, || warnings.iter().any(|words| node.has_logged(words)));
        assert!(node.metric("messages_dropped_total", &["reason=\"disk_full\""]) >= 1.0);

        // Publishes that do not need the disk still work.
        let mut publisher = Client::connect(address, connect("p"));
        publisher.publishes(publish(1, Q1, "live", "served"));
        live.gets("PUBLISH 1 q1 live served");
        live.sends(Packet::PubAck(ack(1)));
        publisher.sends(Packet::Publish(publish(0, Q0, "stored", "at most once")));
        publisher.waits();
        let mut old = Client::connect(address, Connect { version: V311, ..connect("old") });
        old.sends(Packet::Publish(publish(1, Q1, "stored", "3.1.1 cannot refuse")));
        old.is_closed();

        fs::remove_file(&filler).expect("it is there");
        let is_accepted = |answer| answer == Some(ReasonCode::Success);
        awaits("publishes are accepted again", PATIENCE, || is_accepted(publish_next()));
        awaits("the log says so", PATIENCE, || node.has_logged(&["has room again"]));
        awaits("everything is on disk", PATIENCE, || node.metric("unsaved_changes", &[]) == 0.0);

        // The mounted directory disappears with the process.
        let copy = dir.0.join("copy");
        fs::create_dir_all(&copy).expect("a directory");
        for file in fs::read_dir(node.path(&mount)).expect("a directory").flatten() {
            if file.file_name().to_string_lossy().starts_with("state") {
                fs::copy(file.path(), copy.join(file.file_name())).expect("a copy");
            }
        }
        drop(node);
        let node = Launch::new("n1").flag("--data-dir", copy.to_str().expect("text")).start();
        let mut subscriber = Client::start(node.mqtt_addr(), lasting("s", 3600));
        subscriber.gets("CONNACK 0x00 present");
        while !accepted.is_empty() {
            let frame = subscriber.frame().expect("an accepted message");
            let Packet::Publish(publish) = frame.packet() else { panic!("not a message") };
            let text = std::str::from_utf8(publish.payload).expect("text");
            let number = text.trim_start().parse().expect("a number");
            assert!(!refused.contains(&number), "{number} was refused");
            accepted.retain(|other| *other != number);
        }
    }
}

/// Publishes a number in 10 kB for the persistent session. Returns `None` if the connection ends before the answer.
fn publish_one(node: &Process, number: u32) -> Option<ReasonCode> {
    let mut client = Client::connect(node.mqtt_addr(), connect("publisher"));
    client.try_sends(Packet::Publish(publish(1, Q1, "stored", &format!("{number:>10000}")))).ok()?;
    match client.frame()?.packet() {
        Packet::PubAck(ack) => Some(ack.reason),
        other => panic!("not an answer: {other:?}"),
    }
}

/// Starts a node whose data directory is a separate file system in the process's own mount namespace. Returns `None` if
/// that is not permitted.
fn start_on_small_disk(dir: &DataDir, fsync: &str) -> Option<(Process, String)> {
    let mount = dir.0.join("mounted");
    fs::create_dir_all(&mount).expect("a directory");
    let mount = mount.to_str().expect("text").to_owned();
    let make = format!("mount -t tmpfs -o size=8m tmpfs {mount}");
    if !may_mount(&make) {
        return None;
    }
    let script = dir.0.join("on-small-disk");
    let command = env!("CARGO_BIN_EXE_rumormq");
    let text = format!(
        "#!/bin/sh\n[ \"$MOUNTED\" ] || MOUNTED=1 exec unshare -m \"$0\" \"$@\"\n{make}\nexec {command} \"$@\"\n"
    );
    fs::write(&script, text).expect("a script");
    fs::set_permissions(&script, fs::Permissions::from_mode(0o755)).expect("the owner may");
    let launch = Launch::new("n1").without_log_level().command(script.to_str().expect("text"));
    Some((launch.flag("--data-dir", &mount).flag("--fsync", fsync).start(), mount))
}
