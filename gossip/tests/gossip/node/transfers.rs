//! Long deltas that take their time on a quiet link.

use std::time::Duration;

use rumormq_gossip::{Node, Status};

use crate::node::script::{RETAINED, ROUTES, Script, incarnation_id};

/// Returns nodes of which `a` has missed a route of `b`, and has not asked for it yet.
fn script() -> Script {
    let mut script = Script::new(&["a", "b", "c"]);
    for (one, other) in [("a", "b"), ("a", "c"), ("b", "c")] {
        for (at, from) in [(one, other), (other, one)] {
            let (peer, hello, now) = (script.me(from), script.nodes[from].hello(script.now), script.now);
            assert!(script.node(at).handle_quiet_link_up(peer, hello, now));
        }
        script.links.push((one, other));
    }
    script.observe_all_alive();
    script.pass(Duration::from_secs(10), &[]);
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
