//! A disk that hangs is a failing disk, and holds up no other node. Without a keeper, acknowledgements wait for a slow one.

use rumormq::admin::Readiness;
use rumormq::config::Fsync;

use crate::harness::isolation::isolated;
use crate::harness::script::{SOON, Script};
use crate::harness::world::{HostId, Millis};
use crate::scenarios::laws::{leave_session, lost, notices, status, stop};
use crate::scenarios::rules::lasting;

fn is_ready(script: &mut Script, node: HostId) -> bool {
    script.nodes.ask(node, |view| view.readiness()) == Some(Readiness::Ready)
}

/// Publishes once a second on each of these nodes. Returns the payloads, and the longest wait for a PUBACK.
fn publish_for(script: &mut Script, nodes: &[HostId], time: Millis) -> (Vec<String>, Millis) {
    let publishers =
        Vec::from_iter(nodes.iter().map(|node| script.client(*node, ["p1", "p2", "p3"][node - 1])));
    let (end, mut sent, mut longest) = (script.nodes.world.now() + time, Vec::new(), 0);
    while script.nodes.world.now() < end {
        for publisher in &publishers {
            let began = script.nodes.world.now();
            sent.push(began.to_string());
            assert!(script.try_publish(publisher, "t", &began.to_string()));
            longest = longest.max(script.nodes.world.now() - began);
        }
        script.nodes.world.run(1000);
    }
    (sent, longest)
}

#[test]
#[ignore = "slow"]
fn a_disk_that_hangs_for_five_minutes_delays_no_other_node_and_loses_nothing() {
    isolated(|seed| {
        for loses_power in [false, true] {
            let script = &mut Script::new(seed, 3, |_| {});
            let hanging = script.keeper_of(1);
            let others = Vec::from_iter((1..=3).filter(|node| *node != hanging));
            let ids = ["a", "b", "c"];
            (1..=3).zip(ids).for_each(|(node, id)| leave_session(script, node, id, "t"));
            script.nodes.world.disk(hanging).hangs = true;
            let (mut sent, first) = publish_for(script, &others, 12_000);
            let findings = status(script, 1, "");
            assert!(matches!(&findings[..], [it] if it.contains("fails or hangs")), "{findings:?}");
            assert_eq!(
                (is_ready(script, hanging), script.nodes.metric(hanging, "data_dir_failing")),
                (false, Some(1.0))
            );
            let (more, later) = publish_for(script, &others, 288_000);
            sent.extend(more);
            println!("the longest wait for a PUBACK: {first} ms at first, then {later} ms");
            assert!(first.max(later) <= 5_000);
            others.iter().for_each(|node| assert_ne!(script.keeper_of(*node), hanging));

            if loses_power {
                script.nodes.world.power_off(hanging);
            }
            script.nodes.world.disk(hanging).hangs = false;
            if loses_power {
                script.start(hanging);
            }
            script.nodes.world.run(4 * SOON);
            for id in ids {
                let client = script.connect(hanging, lasting(id));
                script.nodes.world.run(SOON);
                let mut got = script.payloads(&client);
                got.sort_by_key(|it| it.parse::<Millis>().ok());
                assert!(got == sent, "{id} has got {} of {}", got.len(), sent.len());
            }
            assert_eq!((lost(script, ""), notices(script), status(script, 1, "")), (0, vec![], vec![]));
            assert!(is_ready(script, hanging));
        }
    });
}

#[test]
#[ignore = "slow"]
fn bursts_of_slow_writes_are_no_failure_and_a_slower_disk_does_not_flap() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        leave_session(script, 1, "a", "t");
        for slowness in [5_000, 0, 3_000, 0, 6_000] {
            script.nodes.world.disk(1).slowness = slowness;
            assert!(publish_for(script, &[2], 20_000).1 <= 5_000);
        }
        assert_eq!(script.nodes.metric(1, "data_dir_errors_total"), Some(0.0));
        for slowness in [9_000, 5_000, 9_000, 6_000] {
            script.nodes.world.disk(1).slowness = slowness;
            publish_for(script, &[2], 30_000);
            assert!(!is_ready(script, 1));
        }
        script.nodes.world.disk(1).slowness = 0;
        script.awaits("the disk works", 3 * SOON, |script| is_ready(script, 1));
        assert_eq!(script.nodes.metric(1, "data_dir_errors_total"), Some(1.0));
    });
}

#[test]
fn a_node_that_is_alone_acknowledges_after_the_sync_and_loses_nothing_in_a_power_cut() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 1, |_| {});
        leave_session(script, 1, "a", "t");
        assert_waits_for_each_sync(script);
        assert_eq!((lost(script, ""), notices(script)), (0, vec![]));
    });
}

#[test]
fn a_node_whose_keeper_is_gone_acknowledges_after_the_sync() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, |_| {});
        leave_session(script, 1, "a", "t");
        publish_for(script, &[1], 2000);
        let reader = script.connect(1, lasting("a"));
        assert_eq!(script.payloads(&reader).len(), 2);
        script.nodes.world.kill(reader.host);
        stop(script, 2);
        script.nodes.world.run(SOON);
        assert_waits_for_each_sync(script);
        assert_eq!((lost(script, ""), notices(script)), (0, vec![]));
    });
}

/// Publishes for the offline session `a` of node 1, while each sync takes 0.7 s. Cuts the power right after the last PUBACK.
fn assert_waits_for_each_sync(script: &mut Script) {
    let (publisher, sent) = (script.client(1, "p"), ["1", "2", "3", "4", "5"]);
    script.nodes.world.disk(1).slowness = 700;
    for payload in sent {
        let began = script.nodes.world.now();
        script.publish(&publisher, "t", payload, false);
        assert!(script.nodes.world.now() - began >= 700, "message {payload} is acknowledged before its sync");
    }
    script.nodes.world.power_off(1);
    script.nodes.world.disk(1).slowness = 0;
    script.start(1);
    let reader = script.connect(1, lasting("a"));
    assert_eq!(script.payloads(&reader), sent);
}

#[test]
fn an_explicit_interval_acknowledges_before_the_sync() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 1, |config| config.fsync = Fsync::Interval);
        leave_session(script, 1, "a", "t");
        publish_for(script, &[1], 2000);
        script.nodes.world.disk(1).slowness = 700;
        assert!(publish_for(script, &[1], 5000).1 < 700);
    });
}
