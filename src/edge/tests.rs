use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use rumormq_access::edge::EdgeTopics;
use rumormq_access::lane::EdgePriorityLane;
use rumormq_mqtt::topic::TopicFilter;

use super::mirror::{EdgeRetainedMirror, RetainedMirrorOutput};
use super::token::HubAddress;
use super::{EdgeControlMessage, EdgeToken};

type Values = BTreeMap<String, String>;

fn topics() -> EdgeTopics {
    let [up, down, common] = ["u/#", "d/#", "c/#"].map(|filter| vec![TopicFilter::parse(filter).unwrap()]);
    EdgeTopics { prefix: "e/1/".to_owned(), up, down, common, urgent: Vec::new() }
}

fn values(pairs: &[(&str, &str)]) -> Values {
    pairs.iter().map(|(topic, payload)| (topic.to_string(), payload.to_string())).collect()
}

/// Runs a round of both ends, and loses the messages that `is_lost` accepts. Returns the number of messages, and the
/// topics that the hub and the edge send.
fn compare(stores: [&Values; 2], is_lost: impl Fn(&EdgeControlMessage) -> bool) -> (usize, [Vec<String>; 2]) {
    let (now, mut count, mut sent) = (Instant::now(), 0, [Vec::new(), Vec::new()]);
    let mut ends = [true, false]
        .map(|is_hub| EdgeRetainedMirror::new(&topics(), EdgePriorityLane::Ordinary, is_hub, 7, now));
    for end in [0, 1].repeat(4) {
        ends[end].poll(stores[end], || false, now + Duration::from_secs(1));
        for output in std::mem::take(&mut ends[end].output) {
            match output {
                RetainedMirrorOutput::Control(control) if is_lost(&control) => {}
                RetainedMirrorOutput::Control(control) => {
                    count += 1;
                    ends[1 - end].handle_control(postcard::from_bytes(&control.encode()).unwrap(), now);
                }
                RetainedMirrorOutput::Value(topic) => sent[end].push(topic),
            }
        }
    }
    (count, sent)
}

#[test]
fn equal_retained_messages_cost_one_message_each_way() {
    let hub = values(&[("e/1/u/a", "1"), ("e/1/d/a", "2"), ("c/a", "3"), ("e/2/d/a", "of another edge")]);
    let edge = values(&[("u/a", "1"), ("d/a", "2"), ("c/a", "3"), ("local", "4")]);
    assert_eq!(compare([&hub, &edge], |_| false), (2, Default::default()));
}

#[test]
fn only_differences_are_sent_and_only_after_a_whole_inventory() {
    let hub = values(&[("e/1/u/same", "1"), ("e/1/u/gone", "1"), ("e/1/d/new", "1"), ("c/changed", "2")]);
    let edge = values(&[("u/same", "1"), ("u/new", "1"), ("d/gone", "1"), ("c/changed", "1")]);
    let (_, [of_hub, of_edge]) = compare([&hub, &edge], |_| false);
    assert_eq!(of_hub, ["c/changed", "e/1/d/gone", "e/1/d/new"]);
    assert_eq!(of_edge, ["u/gone", "u/new"]);
    let nothing: [Vec<String>; 2] = Default::default();
    assert_eq!(compare([&hub, &edge], |it| matches!(it, EdgeControlMessage::End { .. })).1, nothing);
    assert_eq!(compare([&hub, &edge], |it| matches!(it, EdgeControlMessage::Inventory { .. })).1, nothing);
}

#[test]
fn an_inventory_with_foreign_topics_brings_none_of_them() {
    let digests = ["../2/d/a", "e/2/d/a", "$SYS/x", "u/a"].map(|topic| (topic.to_owned(), [0; 8])).into();
    let filters = ["#", "d/#", "c/#", "u/#"].map(String::from).into();
    let end = EdgeControlMessage::End { round: 1, filters, count: 4, is_full: false };
    super::mirror::fuzz(
        &[EdgeControlMessage::Inventory { round: 1, digests }.encode(), end.encode()].concat(),
    );
}

#[test]
fn a_token_is_read_in_any_layout_and_refused_if_it_is_changed() {
    let token =
        EdgeToken::new("a", &["wss://hub.example.org/mqtt".to_owned()], &[[0; 0]; 0], topics()).unwrap();
    let text = token.to_text();
    assert_eq!(EdgeToken::parse(&format!(" {}\r\n{}\r\n", &text[..60], &text[60..])), Ok(token.clone()));
    for broken in [&text[..text.len() - 1], &text.replacen("ey", "ez", 1), &text[1..], ""] {
        assert!(EdgeToken::parse(broken).is_err(), "{broken}");
    }
    assert!(!format!("{token:?}").contains(&token.secret));
}

#[test]
fn only_loopback_goes_without_tls() {
    for (text, port) in [
        ("wss://hub.example.org", Some(443)),
        ("MQTTS://[::1]", Some(8883)),
        ("ws://127.0.0.1:8083/mqtt", Some(8083)),
        ("mqtt://localhost", Some(1883)),
        ("ws://hub.example.org", None),
        ("ws://localhost@hub.example.org", None),
        ("wss://hub.example.org:70000", None),
        ("https://hub.example.org", None),
        ("hub.example.org:8883", None),
    ] {
        assert_eq!(HubAddress::try_from(text.to_owned()).ok().map(|it| it.port), port, "{text}");
    }
}
