//! A queue is declared, and its dead letter is shown and retried.

use rumormq::codec::packet::{Ack, Packet, ReasonCode};
use support::client::{Client, Q1, ack, connect, publish};
use support::needs::has_program;
use support::processes::Launch;

use super::{MARKUP, apply, subscriber};
use crate::monitoring::browser::Browser;

#[test]
#[ignore = "needs chromium"]
fn a_queue_is_declared_and_its_dead_letter_is_retried() {
    if !has_program("chromium") {
        return;
    }
    let node = Launch::new("n1").start();
    apply(&node, "[limits]\nmax_bans = 5 # enough");
    let mut browser = Browser::on("queues", &node);
    browser.click("Queues");
    for (field, text) in [("name", "billing"), ("topic-filter", "sales/#"), ("most-deliveries", "1")] {
        browser.fill(field, text);
    }
    ["Check on all nodes", "Apply"].into_iter().for_each(|text| browser.click(text));
    browser.shows("Queue billing");
    assert!(node.call("GET", "/api/v1/config", "").1.to_string().contains("# enough"));
    let mut worker = subscriber(&node, "worker", "$queue/billing");
    Client::connect(node.mqtt_addr(), connect("")).publishes(publish(1, Q1, "sales/1", MARKUP));
    worker.frame().expect("the job");
    worker.sends(Packet::PubAck(Ack { reason: ReasonCode::UnspecifiedError, ..ack(1) }));
    worker.disconnects();
    browser.click("Show dead letters");
    [MARKUP, "reason code 0x80", "has 1 dead letter"].into_iter().for_each(|text| browser.shows(text));
    assert_eq!(browser.evaluate("document.getElementById('taken') === null"), true);
    browser.is_accessible();
    browser.click("Retry them");
    browser.shows("no worker");
    browser.click("Peek at the oldest jobs");
    browser.shows(MARKUP);
}
