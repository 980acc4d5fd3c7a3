//! Large lanes that come and go in turns.

use std::time::Duration;

use rumormq_gossip::{Config, Event, Message, Node, Stamp, Status};

use crate::node::script::{RETAINED, ROUTES, SESSIONS, SETS, Script, incarnation_id};

const KEYS: usize = 300;

/// Starts `b` with a route and a claim for each key.
fn start_b(script: &mut Script, incarnation: u64) {
    let mut node = Node::new(config(), incarnation_id("b", incarnation), &SETS, script.now);
    for key in (0..KEYS).map(|it| it.to_string()) {
        node.insert(ROUTES, key.as_bytes(), b"1", script.now);
        node.restore(SESSIONS, key.as_bytes(), Some(b"1"), Stamp(1), script.now);
    }
    script.nodes.insert("b", node);
}

fn config() -> Config {
    Config { max_delta_bytes: 1024, ..Config::default() }
}

fn script() -> Script {
    let mut script = Script::with_config(&["a"], config());
    script.node("a").work_in_turns();
    start_b(&mut script, 1);
    script
}

/// Returns how many routes each new event of `a` adds and removes.
fn changes(script: &mut Script) -> (Vec<usize>, Vec<usize>) {
    let sizes = |event| match event {
        Event::Changed { change, .. } => Some((change.added.len(), change.removed.len())),
        _ => None,
    };
    script.take_events("a").into_iter().filter_map(sizes).unzip()
}

#[test]
fn a_restart_replaces_large_lanes_in_small_steps() {
    let mut script = script();
    script.link("a", "b");
    script.observe_all_alive();
    script.unlink("a", "b");
    script.observe("a", &incarnation_id("b", 1), false, Status::Stopped);
    script.take_events("a");

    start_b(&mut script, 2);
    script.link("a", "b");
    script.observe_all_alive();
    script.pass(Duration::from_secs(10), &[]);
    assert!(!script.events["a"].iter().any(|event| matches!(event, Event::Cleared { .. })));
    for sizes in <[_; 2]>::from(changes(&mut script)) {
        assert_eq!(sizes.iter().sum::<usize>(), KEYS);
        assert!(sizes.iter().all(|size| *size < KEYS / 4), "{sizes:?}");
    }
    assert!(!script.node("a").is_member(&incarnation_id("b", 1)));
    assert_eq!(
        script.node("a").winners(SESSIONS).filter(|it| it.replica == incarnation_id("b", 2)).count(),
        KEYS
    );
}

#[test]
fn a_lost_node_goes_in_small_steps_unless_another_one_is_away() {
    for is_another_away in [false, true] {
        let (mut script, b) = (script(), incarnation_id("b", 1));
        script.link("a", "b");
        script.observe_all_alive();
        script.unlink("a", "b");
        script.observe("a", &b, false, Status::Stopped);
        if is_another_away {
            script.observe("a", &incarnation_id("c", 1), true, Status::Running);
            script.observe("a", &incarnation_id("c", 1), false, Status::Running);
        }
        script.take_events("a");

        script.observe("a", &b, false, Status::Left);
        assert_eq!(script.node("a").withdraws(&b.name), !is_another_away);
        script.pass(Duration::from_secs(10), &[]);
        let (_, removed) = changes(&mut script);
        assert_eq!(removed.iter().sum::<usize>(), KEYS);
        assert_eq!(removed.iter().all(|size| *size < KEYS / 4), !is_another_away, "{removed:?}");
        assert!(script.node("a").has_left(&b) && !script.node("a").is_member(&b));
        assert_eq!(script.node("a").winner_count(SESSIONS), 0);
    }
}

#[test]
fn the_pieces_of_a_failed_transfer_are_taken_back() {
    let mut script = script();
    let (now, a, b) = (script.now, script.me("a"), script.me("b"));
    let [from_a, from_b] = ["a", "b"].map(|name| script.nodes[name].hello(now));
    assert!(script.node("a").handle_link_up(b.clone(), from_b, now));
    assert!(script.node("b").handle_link_up(a, from_a, now));
    while let Some((_, message)) = script.node("b").poll_transmit() {
        script.node("a").handle_message(&b, message, now).unwrap();
    }
    assert!(script.node("a").winner_count(SESSIONS) > 0);
    assert_eq!(script.node("a").applied(ROUTES, &b).unwrap().seq, 0);

    script.unlink("a", "b");
    script.pass(Duration::from_secs(3), &[]);
    let (added, removed) = changes(&mut script);
    assert!(added[0] > 0);
    assert_eq!(removed, [0, added[0]]);
    assert_eq!(script.node("a").winner_count(SESSIONS), 0);
}

/// Gives `a` the first piece of the retained messages of `b`. One of them beats a value of `a`.
fn with_first_retained_piece() -> Script {
    let (mut script, [a, b]) = (script(), ["a", "b"].map(|name| incarnation_id(name, 1)));
    let now = script.now;
    script.node("a").restore(RETAINED, b"0", Some(b"old"), Stamp(1), now);
    for key in 0..KEYS {
        script.node("b").restore(RETAINED, key.to_string().as_bytes(), Some(b"new"), Stamp(2), now);
    }
    for (at, peer, hello) in
        [("a", &b, script.nodes["b"].hello(now)), ("b", &a, script.nodes["a"].hello(now))]
    {
        assert!(script.node(at).handle_quiet_link_up(peer.clone(), hello, now));
    }
    while let Some((_, message)) = script.node("b").poll_transmit() {
        if matches!(&message, Message::Delta(delta) if delta.set == RETAINED) {
            script.node("a").handle_message(&b, message, now).unwrap();
        }
    }
    script.node("b").handle_link_down(&a, now);
    script
}

fn first_retained_value(script: &mut Script) -> Vec<u8> {
    script.node("a").winner(RETAINED, b"0").unwrap().entry.value().unwrap().to_vec()
}

#[test]
fn retained_messages_count_as_they_arrive_and_beaten_ones_go_with_the_last() {
    let mut script = with_first_retained_piece();
    assert!((2..KEYS as u64 / 4).contains(&script.node("a").winner_count(RETAINED)));
    assert_eq!(first_retained_value(&mut script), b"new");
    script.link("a", "b");
    script.observe_all_alive();
    script.pass(Duration::from_secs(10), &[]);
    assert_eq!(script.node("a").winner_count(RETAINED), KEYS as u64);
    assert_eq!(script.node("a").elements_of(RETAINED, &incarnation_id("a", 1)).count(), 0);
}

#[test]
fn a_transfer_goes_on_after_a_break_without_any_source() {
    let (mut script, [a, b]) = (script(), ["a", "b"].map(|name| incarnation_id(name, 1)));
    let mut arrived = 0;
    // Each contact carries one request and its answer.
    for _ in 0..3 {
        let now = script.now;
        let [from_a, from_b] = ["a", "b"].map(|name| script.nodes[name].hello(now));
        assert!(script.node("a").handle_quiet_link_up(b.clone(), from_b, now));
        assert!(script.node("b").handle_quiet_link_up(a.clone(), from_a, now));
        script.now += Duration::from_secs(1);
        let now = script.now;
        script.node("a").handle_tick(now);
        for (from, sender, to) in [("a", &a, "b"), ("b", &b, "a")] {
            while let Some((_, message)) = script.node(from).poll_transmit() {
                script.node(to).handle_message(sender, message, now).unwrap();
            }
        }
        let before = std::mem::replace(&mut arrived, script.node("a").staged(SESSIONS, &b).unwrap());
        assert!(arrived > before, "{arrived} after {before}");
        assert_eq!(script.node("a").winner_count(SESSIONS), arrived);
        script.unlink("a", "b");
        script.pass(Duration::from_secs(100), &[]);
        assert_eq!(script.node("a").winner_count(SESSIONS), 0);
    }
}

#[test]
fn retained_messages_of_an_unfinished_transfer_stay_when_their_owner_is_gone() {
    let (mut script, b) = (with_first_retained_piece(), incarnation_id("b", 1));
    let (arrived, now) = (script.node("a").winner_count(RETAINED), script.now);
    script.node("a").handle_link_down(&b, now);
    script.observe("a", &b, false, Status::Running);
    for time in [Duration::from_secs(100), config().forget_after] {
        script.pass(time, &[]);
        assert_eq!(script.node("a").winner_count(RETAINED), arrived);
        assert_eq!(first_retained_value(&mut script), b"new");
    }
    assert_eq!(script.node("a").elements_of(RETAINED, &incarnation_id("a", 1)).count() as u64, arrived);
}

#[test]
fn a_retained_message_that_an_unfinished_transfer_beats_is_not_lost() {
    let mut script = with_first_retained_piece();
    let now = script.now;
    script.node("a").handle_link_down(&incarnation_id("b", 1), now);
    script.pass(Duration::from_secs(10), &[]);
    assert_eq!(script.node("a").elements_of(RETAINED, &incarnation_id("a", 1)).count(), 1);
}
