//! A service that decides what clients may publish and subscribe to.

use std::sync::Mutex;
use std::sync::mpsc::channel;

use rumormq::codec::packet::{Connect, Packet, Properties, QoS, Will};
use rumormq::topic::Topic;
use serde_json::{Value, json};
use support::client::{Client, Q1, ack, connect, options, publish};
use support::directory::Directory;
use support::processes::Launch;
use support::service::{Service, ok};

/// Forbids topics and filters with `no` in them.
fn decide(question: &str) -> String {
    let question: Value = serde_json::from_str(question).expect("JSON");
    let is_forbidden = question["topic"].as_str().expect("a topic").contains("no");
    ok(&json!({"result": if is_forbidden { "deny" } else { "allow" }}).to_string())
}

fn with_will<'a>(client_id: &'a str, topic: &'a str) -> Connect<'a> {
    let topic = Topic::new(topic).expect("a topic");
    let will =
        Will { topic, payload: b"gone", qos: QoS::AtLeastOnce, retain: false, properties: Properties::NONE };
    Connect { will: Some(will), ..connect(client_id) }
}

#[test]
fn a_service_forbids_publishes_subscriptions_and_wills() {
    let service = Service::start(decide);
    let node = Launch::new("n1").flag("--acl-url", &service.url).start();
    let mut client = Client::connect(node.mqtt_addr(), connect("c"));
    let filters = [("t/#", options(Q1)), ("no/#", options(Q1)), ("$share/no/x", options(Q1))];
    client.subscribes(&filters, "0x01 0x87 0x01");

    let mut publisher = Client::connect(node.mqtt_addr(), with_will("p", "t/will"));
    for number in 1..=20 {
        // Some topics are new, and for others the service has just decided.
        let topic = if number % 5 == 0 { "no/t".to_owned() } else { format!("t/{}", number % 7) };
        publisher.sends(Packet::Publish(publish(number, Q1, &topic, &number.to_string())));
    }
    for number in 1..=20 {
        publisher.gets(&format!("PUBACK {number}{}", if number % 5 == 0 { " 0x87" } else { "" }));
    }
    let allowed = (1..=20).filter(|number| number % 5 != 0);
    for (id, number) in (1..).zip(allowed) {
        client.gets(&format!("PUBLISH {id} q1 t/{} {number}", number % 7));
        client.sends(Packet::PubAck(ack(id)));
    }
    node.logs(&["denied by the ACL", "the service at acl_url denies it"]);
    Client::start(node.mqtt_addr(), with_will("w", "no/will")).gets("CONNACK 0x87");
    Client::start(node.mqtt_addr(), with_will("", "no/will")).gets("CONNACK 0x87");
}

/// As with an ACL, a bridge needs no permission to report its own state.
#[test]
fn a_bridge_reports_its_state_whatever_the_service_decides() {
    let service = Service::start(decide);
    let node = Launch::new("n1").flag("--acl-url", &service.url).start();
    let state = "$SYS/broker/connection/no/state";
    let mut bridge = Client::connect(node.mqtt_addr(), with_will("no", state));
    bridge.sends(Packet::Publish(publish(1, Q1, state, "1")));
    bridge.gets("PUBACK 1 0x10");
    let mut other = Client::connect(node.mqtt_addr(), connect("other"));
    other.sends(Packet::Publish(publish(1, Q1, state, "1")));
    other.gets("PUBACK 1 0x87");
}

#[test]
fn only_the_client_itself_waits_for_a_slow_service() {
    let (release, released) = channel::<()>();
    let released = Mutex::new(released);
    let service = Service::start(move |question| {
        if question.contains("slow") {
            released.lock().expect("the test waits").recv().expect("the test releases it");
        }
        decide(question)
    });
    let node = Launch::new("n1").flag("--acl-url", &service.url).flag("--auth-timeout", "10m").start();
    let mut waiting = Client::connect(node.mqtt_addr(), connect("a"));
    for (number, topic) in [(1, "slow"), (2, "fast"), (3, "slow")] {
        waiting.sends(Packet::Publish(publish(number, Q1, topic, "x")));
    }
    let mut other = Client::connect(node.mqtt_addr(), connect("b"));
    other.subscribes(&[("#", options(Q1))], "0x01");
    other.sends(Packet::Publish(publish(1, Q1, "other", "first")));
    other.gets_all_of(&["PUBACK 1", "PUBLISH 1 q1 other first"]);
    release.send(()).expect("the service waits");
    for (number, topic) in [(1, "slow"), (2, "fast"), (3, "slow")] {
        waiting.gets(&format!("PUBACK {number}"));
        other.gets(&format!("PUBLISH {} q1 {topic} x", number + 1));
    }
}

#[test]
fn the_last_answers_count_while_the_service_is_away() {
    let is_not_kept = "\r\nCache-Control: max-age=0\r\n";
    let service = Service::start(move |question| decide(question).replacen("\r\n", is_not_kept, 1));
    let node = Launch::new("n1").flag("--acl-url", &service.url).start();
    let mut client = Client::connect(node.mqtt_addr(), connect("c"));
    let mut publishes = |number, topic: &str, reason: &str| {
        client.sends(Packet::Publish(publish(number, Q1, topic, "x")));
        client.gets(&format!("PUBACK {number} {reason}"));
    };
    publishes(1, "a", "0x10");
    publishes(2, "no", "0x87");
    service.answers(|_| "nonsense".to_owned());
    publishes(3, "a", "0x10");
    publishes(4, "no", "0x87");
    publishes(5, "b", "0x87");
    Client::start(node.mqtt_addr(), with_will("w", "a")).is_closed();
    service.answers(decide);
    publishes(6, "b", "0x10");
}

#[test]
fn what_the_service_leaves_open_is_decided_by_the_rules() {
    let service = Service::start(|question| {
        let question: Value = serde_json::from_str(question).expect("JSON");
        match question["topic"].as_str().and_then(|topic| topic.split('/').nth(1)).expect("a topic") {
            "allow" => ok("result=allow").replacen(
                "\r\n",
                "\r\nContent-Type: application/x-www-form-urlencoded\r\n",
                1,
            ),
            "ignore" => ok(r#"{"result": "ignore"}"#),
            "empty" => ok("{}"),
            _ => ok("").replace("200 OK", "404 Not Found"),
        }
    });
    let files = Directory::new("left-open");
    let rules = files.write("acl", "topic write open/#");
    let launch = || Launch::new("n1").flag("--acl-url", &service.url);
    for (launch, allowed) in [
        (launch(), &["open/allow", "open/ignore", "shut/ignore"][..]),
        (launch().flag("--deny-ignored-actions", "true"), &["open/allow"]),
        (launch().flag("--acl-file", &rules), &["open/allow", "open/ignore", "open/empty", "open/404"]),
    ] {
        let node = launch.start();
        let mut client = Client::connect(node.mqtt_addr(), connect("c"));
        for topic in ["open/allow", "open/ignore", "open/empty", "open/404", "shut/ignore", "shut/404"] {
            client.sends(Packet::Publish(publish(1, Q1, topic, "x")));
            client.gets(if allowed.contains(&topic) { "PUBACK 1 0x10" } else { "PUBACK 1 0x87" });
        }
    }
}
