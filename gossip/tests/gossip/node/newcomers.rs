//! A node that knows a member only from their link.

use std::time::Duration;

use rumormq_gossip::MemberState;

use super::script::Script;

/// The seed's queue is full of answers to other newcomers, so neither pongs nor the membership's datagrams arrive.
#[test]
fn a_seed_that_falls_silent_before_the_first_verdict_is_only_suspect() {
    let mut script = Script::new(&["a", "seed"]);
    let (now, seed) = (script.now, script.me("seed"));
    let hello = script.nodes["seed"].hello(now);
    assert!(script.node("a").handle_quiet_link_up(seed.clone(), hello, now));
    script.node("a").handle_pong(&seed, Duration::from_millis(500), now);
    script.node("a").handle_silence(&seed, now);
    script.pass(Duration::from_secs(10), &["seed"]);
    assert_eq!(script.node("a").member_state(&seed), Some(MemberState::Suspect));
    script.pass(Duration::from_secs(10), &["seed"]);
    assert_eq!(script.node("a").member_state(&seed), Some(MemberState::Dead));
}
