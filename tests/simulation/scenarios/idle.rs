//! A node without work sleeps, and its sweep finds nothing to do.

use crate::harness::isolation::{isolate, isolated, run_if_isolated, text, this_test};
use crate::harness::script::Script;

/// Returns how many rounds of activity a node has begun.
fn rounds(script: &mut Script, node: usize) -> u64 {
    script.nodes.cluster(node).context.activity.rounds()
}

#[test]
fn nodes_with_silent_clients_sleep_until_a_publish() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        let (subscriber, publisher) =
            (script.subscriber(1, "subscriber", "a"), script.client(2, "publisher"));
        script.publish(&publisher, "a", "first", true);
        // The links get their grades in this time.
        script.nodes.world.run(30_000);
        let before = [1, 2, 3].map(|node| rounds(script, node));
        script.nodes.world.run(10_000);
        assert_eq!([1, 2, 3].map(|node| rounds(script, node)), before);
        script.publish(&publisher, "a", "second", false);
        assert_eq!(script.payloads(&subscriber), ["first", "second"]);
        assert!(rounds(script, 1) > before[0]);
    });
}

#[test]
fn a_history_fails_if_a_sweep_finds_work() {
    let history = |seed| {
        let script = &mut Script::new(seed, 1, |_| {});
        script.nodes.world.run(20_500);
        let cluster = script.nodes.cluster(1);
        script.nodes.world.within(1, || {
            let now = rumormq_machine::clock::now();
            cluster.context.work.note(rumormq::cluster::observe::LongWorkKind::Takeover, 5000, now);
        });
        script.nodes.world.run(5000);
    };
    if !run_if_isolated(history) {
        let output = isolate(&this_test(), 1);
        assert!(
            !output.status.success() && text(&output).contains("a sweep has found work"),
            "{}",
            text(&output)
        );
    }
}
