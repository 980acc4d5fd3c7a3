//! A node leaves, and another one has taken over its elements.

use std::sync::Arc;
use std::time::Duration;

use rumormq_gossip::{Digest, Message, Status};

use super::script::{ROUTES, Script};

/// Lets `a` hand its route to `b` and leave, while `c` is cut off. Then `b` tells `c` of that, ahead of its route.
fn with_early_news() -> Script {
    let mut script = Script::new(&["a", "b", "c"]);
    script.nodes.values_mut().for_each(|node| node.let_departures_follow(vec![ROUTES]));
    script.link("a", "b");
    script.link("b", "c");
    script.link("a", "c");
    script.observe_all_alive();
    script.insert("a", "t");
    script.pump();
    script.unlink("a", "c");
    script.unlink("b", "c");
    script.insert("b", "t");
    script.pump();
    script.node("a").announce_left();
    script.pump();
    let (a, b, now) = (script.me("a"), script.me("b"), script.now);
    assert!(script.node("b").has_left(&a));
    let hello = script.node("b").hello(now);
    assert!(script.node("c").handle_link_up(b, hello, now));
    script
}

#[test]
fn a_departure_counts_when_the_routes_of_the_teller_have_arrived() {
    let mut script = with_early_news();
    let (a, now) = (script.me("a"), script.now);
    script.pass(Duration::from_secs(20), &[]);
    assert!(script.node("c").is_member(&a) && script.node("c").hello(now).left.is_empty());
    assert_eq!(script.keys("c"), ["t"]);
    script.link("b", "c");
    script.pass(Duration::from_secs(3), &[]);
    assert!(script.node("c").has_left(&a));
    assert_eq!(script.keys("c"), ["t"]);
}

#[test]
fn a_departure_does_not_wait_for_a_node_that_has_left_too() {
    let mut script = with_early_news();
    let (a, b, now) = (script.me("a"), script.me("b"), script.now);
    let farewell = Digest { left: vec![b.clone()], ..Digest::default() };
    script.node("c").handle_message(&b, Message::Digest(Arc::new(farewell)), now).expect("is well formed");
    script.pass(Duration::from_secs(1), &[]);
    assert!(script.node("c").has_left(&a) && script.node("c").has_left(&b));
}

#[test]
fn an_observed_departure_counts_at_once() {
    let mut script = with_early_news();
    let a = script.me("a");
    script.observe("c", &a, false, Status::Left);
    assert!(script.node("c").has_left(&a));
}
