//! Changes that nothing waits for.

use std::time::Duration;

use super::script::{ROUTES, SESSIONS, Script};

const GATHERING: Duration = Duration::from_secs(3);

/// Returns two nodes on a quiet link. The first gathers, and has just added two routes lazily.
fn gathering() -> Script {
    let mut script = Script::new(&["a", "b"]);
    let (now, ids) = (script.now, [script.me("a"), script.me("b")]);
    let [from_a, from_b] = ["a", "b"].map(|name| script.nodes[name].hello(now));
    assert!(script.node("a").handle_quiet_link_up(ids[1].clone(), from_b, now));
    assert!(script.node("b").handle_quiet_link_up(ids[0].clone(), from_a, now));
    script.links.push(("a", "b"));
    script.observe_all_alive();
    script.pass(Duration::from_secs(1), &[]);
    script.node("a").gather_for(GATHERING);
    script.sent.clear();
    for key in [b"x", b"y"] {
        let now = script.now;
        script.node("a").lazily(|node| node.insert(ROUTES, key, b"1", now));
        script.pass(GATHERING / 3, &[]);
    }
    assert_eq!(script.sent, []);
    script
}

#[test]
fn lazy_changes_leave_together_when_the_time_of_the_first_is_over() {
    let mut script = gathering();
    let former = script.node("a").counters().delta_sent;
    script.pass(GATHERING / 3, &[]);
    assert_eq!(script.keys("b"), ["x", "y"]);
    assert_eq!(script.node("a").counters().delta_sent, former + 1);
}

#[test]
fn lazy_changes_leave_with_any_other_message_and_when_they_are_awaited() {
    let causes: [fn(&mut Script); 4] = [
        |script| _ = script.insert("a", "z"),
        |script| {
            let now = script.now;
            script.node("a").write(SESSIONS, b"client", b"1", 0, now);
        },
        |script| {
            let now = script.now;
            script.node("a").await_settled(ROUTES, 1, now);
        },
        |script| script.node("a").release_gathered(ROUTES),
    ];
    for cause in causes {
        let mut script = gathering();
        cause(&mut script);
        script.pump();
        assert_eq!(script.keys("b")[..2], ["x", "y"]);
    }
}

#[test]
fn a_peer_does_not_wait_for_the_lazy_changes_that_an_acknowledgement_names() {
    let mut script = gathering();
    let (seq, now) = (script.insert("b", "z"), script.now);
    script.node("b").await_settled(ROUTES, seq, now);
    script.pump();
    assert_eq!(script.settled("b"), [(seq, vec![])]);
    assert_eq!(script.keys("b"), ["x", "y", "z"]);
}
