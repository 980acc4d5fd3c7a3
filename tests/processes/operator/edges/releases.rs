//! Boxes and hubs of the last release with those of this one. `RUMORMQ_RELEASED` is the command of that release.

use support::processes::{Launch, PATIENCE, Process, awaits, released};

use super::boxes::{gets_numbers, publish_numbers};
use super::urgent::URGENT;
use super::{GRANT, Hub, client, retained, retained_at, subscriber};

/// Checks that messages of all kinds cross in both directions.
fn exchange(node: &Process, shop: &Process) {
    for level in ["plain", "alarm"] {
        let (up, down) = (format!("sales/{level}"), format!("cmd/{level}"));
        for (from, sent, to, got) in
            [(shop, &up, node, &format!("shops/a/{up}")), (node, &format!("shops/a/{down}"), shop, &down)]
        {
            let mut receiver = subscriber(to, got);
            publish_numbers(from, sent, 0..5);
            gets_numbers(&mut receiver, got, 5);
        }
    }
    assert_eq!([node, shop].map(|it| it.metric("messages_lost_total", &[])), [0.0; 2]);
}

#[test]
#[ignore = "needs the last release"]
fn a_released_box_gets_all_of_a_grant_with_urgent_topics_and_can_be_upgraded() {
    let Some(command) = released() else { return };
    let hub = Hub::start("released-box", 1, URGENT);
    client(&hub.nodes[0]).publishes(retained("prices/alarm", "1"));
    let mut shop = hub.connected(hub.add("a").command(&command));
    exchange(&hub.nodes[0], &shop);
    awaits("the retained one has come", PATIENCE, || retained_at(&shop, "prices/#") == ["prices/alarm 1"]);
    awaits("all are acknowledged", PATIENCE, || hub.edge("a")["waiting_down"] == 0);
    shop.terminate();
    shop.wait();
    shop.restart_with(Launch::present_command);
    hub.awaits("a", "version", env!("CARGO_PKG_VERSION"));
    exchange(&hub.nodes[0], &shop);
}

#[test]
#[ignore = "needs the last release"]
fn a_box_works_with_a_released_hub_and_after_its_upgrade() {
    let Some(command) = released() else { return };
    let mut hub = Hub::start_with("released-hub", 1, "", |launch| launch.command(&command));
    let shop = hub.connected(hub.add("a"));
    exchange(&hub.nodes[0], &shop);
    awaits("all are acknowledged", PATIENCE, || hub.edge("a")["waiting_down"] == 0);
    hub.nodes[0].terminate();
    hub.nodes[0].wait();
    hub.nodes[0].restart_with(Launch::present_command);
    hub.apply(&format!("{GRANT}{URGENT}"));
    hub.awaits("a", "state", "connected");
    shop.logs(&["has changed the grant"]);
    exchange(&hub.nodes[0], &shop);
}
