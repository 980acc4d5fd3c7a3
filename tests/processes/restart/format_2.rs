//! Files with state format 2 and backup format 2 have to open.
//!
//! The folder `format_2` has the data directory of the stopped node `n1@127.0.0.1`, and a backup of it. Both have a ban, a
//! retained message, and a persistent session of MQTT 3.1.1 with a queued message. The session expires after 100 years.

use std::process::Command;

use support::client::{Client, Q1, connect, lasting, options, publish};
use support::processes::{Launch, Process};

use super::DataDir;
use super::backup::{rumormq, succeeds};

const FILES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/processes/restart/format_2");

/// `gets_first` expects the queued message, and returns its packet identifier.
fn has_everything(node: &Process, gets_first: fn(&mut Client) -> u16) {
    succeeds(&rumormq(node, &["bans"]), &["banned"]);
    let mut sleeper = Client::start(node.mqtt_addr(), lasting("sleeper", 3600));
    sleeper.gets("CONNACK 0x00 present");
    let first = gets_first(&mut sleeper);
    Client::connect(node.mqtt_addr(), connect("p")).publishes(publish(1, Q1, "t/2", "new"));
    sleeper.gets(&format!("PUBLISH {} q1 t/2 new", first + 1));
    sleeper.subscribes(&[("r", options(Q1))], "0x01");
    sleeper.gets(&format!("PUBLISH {} q1 r retained retain", first + 2));
}

#[test]
fn its_data_directory_opens() {
    let dir = DataDir::new("format_2");
    std::fs::create_dir_all(&dir.0).expect("a directory");
    let copied = Command::new("cp").arg("-r").arg(format!("{FILES}/data")).arg(dir.0.join("n1")).status();
    assert!(copied.expect("cp").success());
    has_everything(&dir.launch("n1").flag("--max-session-expiry", "36500d").start(), |sleeper| {
        sleeper.gets("PUBLISH 1 q1 t/1 queued");
        1
    });
}

#[test]
fn its_backup_is_imported() {
    let node = Launch::new("n1").start();
    let import = ["import", "backup", &format!("{FILES}/backup")];
    succeeds(&rumormq(&node, &import), &["back: 1 sessions, 1 retained messages, 1 users and bans"]);
    has_everything(&node, |sleeper| sleeper.gets_after_skip("q1 t/1 queued"));
}
