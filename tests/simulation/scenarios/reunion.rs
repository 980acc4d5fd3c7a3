//! Members meet again after a partition of any length, and show the truth until then.

use rumormq::admin::view::MemberState;
use rumormq::codec::packet::QoS;
use rumormq::config::Config;
use rumormq_machine::sensitive::RedactionAudience;

use crate::harness::isolation::isolated;
use crate::harness::layout::Layout;
use crate::harness::mqtt::Login;
use crate::harness::nodes::name_of;
use crate::harness::script::{SOON, Script};
use crate::harness::world::{HostId, Millis};
use crate::scenarios::laws::{gets, publish, stop};
use crate::scenarios::rules::lasting;

const HOUR: Millis = 3_600_000;

/// Lets a long time pass, in which the nodes run now and then.
fn pass(script: &mut Script, time: Millis) {
    for _ in 0..8 {
        script.nodes.world.run(15_000);
        script.nodes.world.skip(time / 8);
    }
    script.nodes.world.run(15_000);
}

fn summary(script: &mut Script, node: HostId) -> String {
    script.nodes.inspect(node, |it| it.overview(None, RedactionAudience::Admin)).summary
}

/// Starts a cluster whose nodes know each other only from their data directories, as invited nodes do after a restart.
fn without_seeds(seed: u64, count: usize, layout: Option<Layout>) -> Script {
    let mut script = Script::with_layout(seed, count, layout, |_| {});
    script.nodes.configure = |config: &mut Config| config.join.clear();
    for node in 1..=count {
        stop(&mut script, node);
        script.start(node);
        script.await_converged(6 * SOON);
    }
    script
}

#[test]
#[ignore = "slow"]
fn both_sides_meet_after_an_hour_a_day_and_eight_days() {
    isolated(|seed| {
        for (hours, layout) in [(1, None), (25, None), (8 * 24, None), (8 * 24, Some(Layout::TWO))] {
            let script = &mut without_seeds(seed, 4, layout);
            let sensor = script.client(1, "sensor");
            script.publish(&sensor, "cleared", "old", true);
            script.nodes.world.run(2_000);
            script.separate(&[1, 3], &[2, 4], true);
            script.publish(&sensor, "cleared", "", true);
            pass(script, hours * HOUR);
            for (node, missing) in [(1, 2), (4, 3)] {
                assert_eq!(script.state(node, missing), Some(MemberState::Dead), "after {hours} h");
                assert!(summary(script, node).contains("unreachable"), "after {hours} h");
            }
            let (sensor, display) = (script.client(1, "sensor"), script.subscriber(2, "display", "+"));
            sensor.retain("lamp", "OFF", QoS::AtMostOnce);
            script.separate(&[1, 3], &[2, 4], false);
            script.await_converged(12 * SOON);
            script.nodes.world.run(2 * SOON);
            let mut payloads = script.payloads(&display);
            payloads.sort();
            assert_eq!(payloads, ["", "OFF", "old"], "after {hours} h, {layout:?}");
            publish(script, 3, "t", 0..20);
            gets(script, &display, 0..20, SOON);
        }
    });
}

#[test]
#[ignore = "slow"]
fn a_missing_member_outlasts_restarts_until_it_is_forgotten() {
    isolated(|seed| {
        let script = &mut without_seeds(seed, 3, None);
        script.nodes.world.power_off(3);
        pass(script, 72 * HOUR);
        stop(script, 1);
        script.start(1);
        assert!(summary(script, 1).starts_with(name_of(3).as_str()));
        assert!(script.nodes.forget(3));
        script.nodes.remove(3);
        script.awaits("only the report of its disk is left", 4 * SOON, |script| {
            [1, 2].iter().all(|node| {
                let findings =
                    script.nodes.inspect(*node, |it| it.overview(None, RedactionAudience::Admin)).findings;
                Vec::from_iter(findings.iter().map(|it| it.subject.to_string())) == ["losses"]
            })
        });
    });
}

#[test]
#[ignore = "slow"]
fn a_member_without_a_data_directory_is_not_missed_for_ever() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, |config| config.data_dir = None);
        script.nodes.world.run(2_000);
        script.nodes.world.power_off(2);
        pass(script, 2 * HOUR);
        assert_eq!(script.state(1, 2), None);
    });
}

#[test]
#[ignore = "slow"]
fn a_keeper_lets_no_session_expire_whose_client_may_be_connected() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, |_| {});
        let display = script.connect_for(2, lasting("display"), 20);
        script.subscribe(&display, "t");
        script.separate(&[1], &[2], true);
        for minute in 0..65 {
            publish(script, 1, "t", minute..minute + 1);
            script.nodes.world.run(60_000);
        }
        script.separate(&[1], &[2], false);
        gets(script, &display, 0..65, 12 * SOON);
        script.nodes.world.kill(display.host);
        script.nodes.world.run(22_000);
        assert!(!script.connect(1, lasting("display")).had_session);
    });
}

#[test]
#[ignore = "slow"]
fn status_names_only_the_lost_node_and_is_well_soon_after_its_return() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        let (sensor, _display) = (script.client(1, "sensor"), script.subscriber(3, "display", "t"));
        script.separate(&[1, 2], &[3], true);
        for _ in 0..10 {
            script.nodes.world.run(500);
            let findings = script.nodes.inspect(1, |it| it.overview(None, RedactionAudience::Admin)).findings;
            assert!(findings.iter().all(|it| !it.text.contains("link is broken")), "{findings:?}");
        }
        sensor.retain("t", "dropped", QoS::AtMostOnce);
        script.nodes.world.run(500);
        script.separate(&[1, 2], &[3], false);
        script.await_converged(2 * SOON);
        assert_eq!(script.nodes.labelled(1, "forward_dropped_total", "no_link"), Some(1.0));
        script.nodes.world.run(SOON);
        assert!(summary(script, 1).starts_with("All is well"));
    });
}

#[test]
#[ignore = "slow"]
fn a_client_is_disconnected_although_its_keeper_has_restarted_since_it_published_the_will() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, |_| {});
        let login = |id, will| Login { lasts: false, will, ..lasting(id) };
        let (device, other) = (
            script.connect(2, login("device", Some(("t", "offline", None)))),
            script.connect(2, login("other", None)),
        );
        script.nodes.world.run(2_000);
        script.separate(&[1], &[2], true);
        script.nodes.world.run(HOUR + 300_000);
        script.nodes.world.kill(1);
        script.start(1);
        assert!(device.is_connected());
        script.separate(&[1], &[2], false);
        script.awaits("its connection ends", 12 * SOON, |_| !device.is_connected());
        assert!(other.is_connected());
    });
}
