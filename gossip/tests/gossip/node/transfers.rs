//! Long deltas that take their time on a quiet link.

use std::collections::VecDeque;
use std::time::Duration;

use rumormq_gossip::{Message, Node, Status};

use crate::node::script::{RETAINED, ROUTES, Script, incarnation_id};

const FULL_MESH: &[(&str, &str)] = &[("a", "b"), ("a", "c"), ("b", "c")];

fn link_quietly(script: &mut Script, one: &'static str, other: &'static str) {
    for (at, from) in [(one, other), (other, one)] {
        let (peer, hello, now) = (script.me(from), script.nodes[from].hello(script.now), script.now);
        assert!(script.node(at).handle_quiet_link_up(peer, hello, now));
    }
    script.links.push((one, other));
}

/// Returns the messages that a node has for a peer, and discards its others.
fn take_sent(script: &mut Script, from: &str, to: &str) -> Vec<Message> {
    let peer = script.me(to);
    let all = std::iter::from_fn(|| script.node(from).poll_transmit());
    all.filter_map(|(to, message)| (to == peer).then_some(message)).collect()
}

fn deliver(script: &mut Script, from: &str, to: &str) {
    let (sender, now) = (script.me(from), script.now);
    for message in take_sent(script, from, to) {
        script.node(to).handle_message(&sender, message, now).unwrap();
    }
}

fn quietly_linked(links: &[(&'static str, &'static str)]) -> Script {
    let mut script = Script::new(&["a", "b", "c"]);
    links.iter().for_each(|(one, other)| link_quietly(&mut script, one, other));
    script.observe_all_alive();
    script.pass(Duration::from_secs(10), &[]);
    script
}

/// Returns nodes of which `a` has missed a route of `b`, and has not asked for it yet.
fn script() -> Script {
    let mut script = quietly_linked(FULL_MESH);
    script.insert("b", "route");
    script.pump_except(&["a"]);
    script.observe("a", &incarnation_id("b", 1), true, Status::Running);
    script
}

#[test]
fn a_lane_is_not_requested_while_its_delta_arrives() {
    let b = incarnation_id("b", 1);
    let endings: [&dyn Fn(&mut Node, _); 3] = [
        &|node, _| node.handle_arriving_delta(&b, &[RETAINED]),
        &|node, now| node.handle_silence(&b, now),
        &|node, now| node.handle_link_down(&b, now),
    ];
    for (ending, silent) in endings.into_iter().zip([&[][..], &["b"], &["b"]]) {
        let mut script = script();
        script.node("a").handle_arriving_delta(&b, &[ROUTES]);
        script.pass(Duration::from_secs(60), &[]);
        assert_eq!(script.node("a").counters().pulls_sent, 0);
        let now = script.now;
        ending(script.node("a"), now);
        script.pass(Duration::from_secs(5), silent);
        assert_eq!(script.keys("a"), ["route"]);
    }
}

#[test]
fn pushes_that_wait_in_front_of_an_answer_cause_no_further_request() {
    let (mut script, mut to_a, b) = (quietly_linked(FULL_MESH), VecDeque::new(), incarnation_id("b", 1));
    for number in 0..6 {
        script.now += Duration::from_millis(10);
        script.insert("b", &format!("route/{number}"));
        to_a.extend(take_sent(&mut script, "b", "a"));
    }
    assert_eq!(count_deltas(&to_a), 6);
    script.observe("a", &b, true, Status::Running);
    // The link carries one message in each step, which is longer than `a` waits for a push.
    while let Some(message) = to_a.pop_front() {
        script.now += Duration::from_millis(150);
        let now = script.now;
        script.node("a").handle_tick(now);
        deliver(&mut script, "a", "b");
        to_a.extend(take_sent(&mut script, "b", "a"));
        script.node("a").handle_message(&b, message, now).unwrap();
    }
    assert_eq!((script.keys("a").len(), script.node("a").counters().pulls_sent), (6, 1));
}

#[test]
fn a_relay_does_not_push_the_changes_that_it_has_just_sent_as_an_answer() {
    let mut script = quietly_linked(&[("b", "c")]);
    script.insert("c", "first");
    script.pump();
    link_quietly(&mut script, "a", "b");
    script.now += Duration::from_millis(200);
    let (b, now) = (script.me("b"), script.now);
    script.node("a").handle_tick(now);
    deliver(&mut script, "a", "b");
    let mut to_a = take_sent(&mut script, "b", "a");
    assert_eq!(count_deltas(&to_a), 1);
    script.insert("c", "second");
    deliver(&mut script, "c", "b");
    to_a.extend(take_sent(&mut script, "b", "a"));
    assert_eq!(count_deltas(&to_a), 1);
    to_a.into_iter().for_each(|message| script.node("a").handle_message(&b, message, now).unwrap());
    script.pump();
    assert_eq!(script.keys("a"), ["first", "second"]);
}

fn count_deltas<'a>(messages: impl IntoIterator<Item = &'a Message>) -> usize {
    messages.into_iter().filter(|it| matches!(it, Message::Delta(_))).count()
}
