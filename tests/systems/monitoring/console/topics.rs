//! The console shows all topics and whole payloads, or says what it leaves out.

use serde_json::json;
use support::client::{Client, Q1, connect, publish};
use support::needs::has_program;
use support::processes::{self, Launch, Process};

use super::subscriber;
use crate::monitoring::browser::Browser;

fn publisher(node: &Process) -> impl FnMut(&str, &str, bool) + use<> {
    let mut client = Client::connect(node.mqtt_addr(), connect("publisher"));
    move |topic, payload, retain| {
        let mut message = publish(1, Q1, topic, payload);
        message.retain = retain;
        client.publishes(message);
    }
}

#[test]
#[ignore = "needs chromium"]
fn a_search_finds_the_topics_beyond_the_first_thousand() {
    if !has_program("chromium") {
        return;
    }
    let node = Launch::new("n1").start();
    let mut send = publisher(&node);
    (0..1001).for_each(|number| send(&format!("a/{number}"), "1", true));
    send("z/Kühlraum", "the last one", true);
    let found = node.call("GET", "/api/v1/retained/topics?filter=%23&text=K%C3%9CHL", "").1;
    assert_eq!(found, json!({"topics": ["z/Kühlraum"], "total": 1}));
    assert_eq!(node.call("GET", "/api/v1/retained/messages?filter=a&limit=1000&payload=65536", "").0, 400);

    let mut browser = Browser::on("search", &node);
    browser.click("Topics");
    browser.shows("Of 1,002 retained topics, these are the first 1,000.");
    browser.fill("search", "kühl");
    browser.shows("the last one");
    browser.shows("1 topic found");

    let _client = subscriber(&node, "cook", "z/#");
    browser.click("Clients");
    browser.click("cook");
    browser.shows("too many topics to compare its filters with all");
    assert_eq!(browser.complaints, [""; 0]);
}

#[test]
#[ignore = "needs chromium"]
fn values_are_shown_and_plotted_and_a_cut_is_named() {
    if !has_program("chromium") {
        return;
    }
    let nodes = processes::start_cluster(2);
    let mut send = publisher(&nodes[0]);
    let long = |bytes| format!(r#"{{"padding": "{}", "t": -7.25}}"#, "x".repeat(bytes));
    send("long", &long(5000), true);
    send("huge", &long(70_000), true);
    let mut browser = Browser::on("values", &nodes[0]);
    browser.click("Topics");
    browser.fill("topic", "long");
    browser.shows("These are the first 1,000 bytes of 5.03 kB.");
    browser.click("Get more of it");
    browser.shows("\"t\": -7.25");

    browser.fill("topic", "frost");
    processes::awaits("the plot", super::PATIENCE, || {
        send("frost", r#"{"air": {"t": -3.5}}"#, false);
        browser.evaluate("document.querySelector('.chart:has(canvas)')?.textContent") == "payload.air.t-3.5 "
    });
    browser.is_accessible();

    browser.click("Show $SYS/#");
    for (text, value) in
        [("broker/version", "rumormq version"), (&format!("{}/sysdescr", nodes[1].name()), "RumorMQ")]
    {
        browser.fill("search", text);
        browser.awaits(&format!("document.querySelector('.tree code')?.textContent.startsWith('{value}')"));
    }

    browser.click("Rules");
    browser.fill("statement", "SELECT payload.t AS t FROM \"long\", \"huge\", \"live\"");
    browser.shows("t: -7.25");
    browser.shows("Not tried: the console gets only the first 65,536 bytes of its 70 kB.");
    processes::awaits("the row of a live message", super::PATIENCE, || {
        send("live", &long(5000).replace("-7.25", "99"), false);
        browser.evaluate("document.body.textContent.includes('t: 99')") == true
    });
    assert_eq!(browser.complaints, [""; 0]);
}
