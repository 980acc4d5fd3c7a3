//! The page of a topic lists and plots the messages that a history has recorded.

use serde_json::{Value, json};
use support::client::{Client, Q1, connect, publish};
use support::needs::has_program;
use support::processes::{self, Launch};

use super::{MARKUP, PATIENCE, apply};
use crate::monitoring::browser::Browser;

#[test]
#[ignore = "needs chromium"]
fn recorded_messages_are_listed_as_text_and_plotted() {
    if !has_program("chromium") {
        return;
    }
    let node = Launch::new("n1").start();
    apply(&node, "[[history]]\nname = 'farm'\nfilter = 'farm/#'");
    processes::awaits("the history records", PATIENCE, || {
        node.call("GET", "/api/v1/match?topic=farm/air", "").1["histories"][0]["name"] == "farm"
    });
    // Nothing is retained and the page is not open yet, so only the history has these messages.
    let mut sensor = Client::connect(node.mqtt_addr(), connect("sensor"));
    let mut send = |topic: &str, payload: &str| {
        sensor.publishes(publish(1, Q1, topic, payload));
    };
    send("farm/air", r#"{"t": 99}"#);
    (0..12).for_each(|t| send("farm/air", &format!(r#"{{"t": {t}}}"#)));
    send("farm/air", MARKUP);
    send("farm/soil", r#"{"t": 500}"#);

    let mut browser = Browser::on("histories", &node);
    browser.click("Topics");
    browser
        .awaits("document.querySelector('.tree')?.textContent.includes('soil{\"t\": 500}recorded') === true");
    browser.fill("topic", "farm/air");
    for text in ["the history farm", "sensor", r#"{"t": 11}"#, MARKUP] {
        browser.shows(text);
    }
    assert_eq!(browser.evaluate("document.querySelector('#taken, main img')"), Value::Null);
    // The plot has the first value, which is too old for the list, and no value of the other topic.
    let is_plotted =
        "document.querySelector('.chart [role=img]:has(canvas)')?.ariaLabel === 'payload.t at most 99'";
    browser.awaits(is_plotted);
    assert_eq!(browser.evaluate(r#"document.querySelector('main').textContent.includes('"t": 99')"#), false);
    browser.is_accessible();

    let area = browser.evaluate("{ const it = document.querySelector('.u-over'); it.scrollIntoView(); it.getBoundingClientRect().toJSON() }");
    let [x, y] = ["x", "y"].map(|it| area[it].as_f64().expect("a plot") + 20.0);
    for (kind, x) in
        [("mouseMoved", x), ("mousePressed", x), ("mouseMoved", x + 50.0), ("mouseReleased", x + 50.0)]
    {
        browser.call(
            "Input.dispatchMouseEvent",
            json!({"type": kind, "x": x, "y": y, "button": "left", "clickCount": 1}),
        );
    }
    browser.click("Show the whole span");

    browser.fill("time-span", "10080");
    browser.awaits(is_plotted);
    browser.fill("topic", "farm/silent");
    browser.shows("None was recorded in this time.");
    browser.evaluate("location.hash = '#/help/a-client-cannot-connect'");
    browser.shows("Two devices share a client identifier.");
    browser.is_accessible();
    assert_eq!(browser.complaints, [""; 0]);
}
