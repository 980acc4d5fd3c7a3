//! The urgent lane, when an operator replaces or revokes a box. The simulation has the tests with a WAN link.

use support::processes::{PATIENCE, awaits};

use super::boxes::{gets_numbers, publish_numbers};
use super::{GRANT, Hub, subscriber};
use crate::operator::confirmed::asks;

pub const URGENT: &str = "urgent = ['+/alarm']\n";

/// Returns a hub at which three urgent messages wait for a box that is gone.
fn hub_with_alarms(test: &str) -> Hub {
    let hub = Hub::start(test, 1, URGENT);
    drop(hub.connected(hub.add("a")));
    hub.awaits("a", "state", "away");
    let before = hub.edge("a")["waiting_down"].as_u64().expect("a number");
    publish_numbers(&hub.nodes[0], "shops/a/cmd/alarm", 0..3);
    assert_eq!(hub.edge("a")["waiting_down"], before + 3);
    hub
}

#[test]
#[ignore = "slow"]
fn a_new_box_gets_the_urgent_messages_of_a_former_grant() {
    let hub = hub_with_alarms("urgent-replaced");
    hub.apply(GRANT);
    std::fs::remove_dir_all(hub.files.path("a")).expect("the box had a disk");
    let launch = hub.add_at("a", &format!("mqtt://{} --replace", hub.nodes[0].mqtt_addr()));
    hub.nodes[0].freeze();
    let shop = launch.start();
    let mut till = subscriber(&shop, "cmd/#");
    hub.nodes[0].thaw();
    gets_numbers(&mut till, "cmd/alarm", 3);
}

#[test]
fn a_revocation_ends_both_sessions() {
    let hub = hub_with_alarms("urgent-revoked");
    asks(&hub.nodes[0], "edges revoke a");
    awaits("no route is left", PATIENCE, || hub.nodes[0].matches("shops/a/cmd/alarm").is_empty());
}
