//! A loss that takes two faults is reported, and the report outlives a third.

use rumormq::config::Config;

use crate::harness::isolation::isolated;
use crate::harness::script::{SOON, Script};
use crate::harness::world::{Contents, HostId};
use crate::scenarios::histories::{self, GAP, declare, start_reader};
use crate::scenarios::laws::{leave_session, notices, publish, status, stop};

fn with_queue(config: &mut Config) {
    config.queue.push(toml::from_str("name = 'jobs'\nfilter = 'jobs'").expect("a queue"));
}

/// Returns the lines of the reports that the running nodes show.
pub fn reports(script: &mut Script) -> Vec<String> {
    let all = script
        .nodes
        .members()
        .into_iter()
        .filter_map(|node| script.nodes.ask(node, |view| view.backlogs(0).losses));
    all.flatten()
        .map(|it| {
            format!("{} {} {}", it.messages, it.receiver.split('@').next().unwrap_or_default(), it.reason)
        })
        .collect()
}

fn forget(script: &mut Script, nodes: &[HostId]) {
    script.nodes.world.run(SOON);
    nodes.iter().for_each(|node| assert!(script.nodes.forget(*node)));
    nodes.iter().for_each(|node| script.nodes.remove(*node));
    script.nodes.world.run(4 * SOON);
}

fn start_empty(script: &mut Script, node: HostId) {
    script.nodes.world.disk(node).restore(Contents::new());
    script.start(node);
    script.nodes.world.run(2 * SOON);
}

#[test]
#[ignore = "slow"]
fn jobs_that_are_destroyed_with_their_replica_are_counted_and_the_report_outlives_its_node() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 4, with_queue);
        publish(script, 1, "jobs", 0..100);
        script.nodes.world.run(3 * SOON);
        let both = [1, script.keeper_of(1)];
        both.into_iter().for_each(|node| script.nodes.world.kill(node));
        forget(script, &both);
        let made = reports(script);
        assert!(made.iter().any(|it| it == "100 $share/$queued/jobs session"), "{made:?}");

        let [reporter, last] = script.nodes.members()[..] else { panic!("two are left") };
        script.nodes.world.kill(reporter);
        forget(script, &[reporter]);
        stop(script, last);
        script.start(last);
        assert_eq!(
            (reports(script), status(script, last, "losses").len()),
            (made, 3),
            "and a notice for each of the two"
        );
        script.nodes.ask(last, |view| view.note_losses_seen());
        assert_eq!(status(script, last, "losses"), [""; 0]);
    });
}

#[test]
#[ignore = "slow"]
fn a_node_that_is_destroyed_behind_a_partition_is_reported() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, with_queue);
        script.separate(&[1], &[2, 3], true);
        script.nodes.world.run(SOON);
        publish(script, 1, "jobs", 0..5);
        script.nodes.world.power_off(1);
        script.separate(&[1], &[2, 3], false);
        start_empty(script, 1);
        assert_eq!((reports(script), notices(script)), (vec![], vec!["n1 isolated".to_owned()]));
    });
}

/// The keeper finds a closed link when it resumes, as after a crash.
#[test]
#[ignore = "slow"]
fn a_node_that_is_destroyed_while_its_keeper_is_suspended_is_reported() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, with_queue);
        script.nodes.world.run(SOON);
        script.nodes.world.pause(2);
        script.nodes.world.run(6 * SOON);
        publish(script, 1, "jobs", 0..5);
        script.nodes.world.kill(1);
        script.nodes.world.disk(1).restore(Contents::new());
        script.nodes.start(1);
        script.nodes.world.run(2_000);
        script.nodes.world.resume(2);
        script.nodes.world.run(6 * SOON);
        assert_eq!(notices(script), ["n1 isolated"]);
    });
}

/// No running node knows the last keeper of the replaced node, so that waits for the absent one.
#[test]
#[ignore = "slow"]
fn a_node_that_is_destroyed_behind_a_partition_is_reported_even_if_all_crash_before_that() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 4, with_queue);
        let absent = if script.keeper_of(1) == 4 { 3 } else { 4 };
        let others = [2, 7 - absent];
        script.nodes.world.kill(absent);
        script.separate(&[1], &others, true);
        script.nodes.world.run(SOON);
        publish(script, 1, "jobs", 0..5);
        script.nodes.world.power_off(1);
        script.separate(&[1], &others, false);
        others.into_iter().for_each(|node| script.nodes.world.kill(node));
        others.into_iter().for_each(|node| script.nodes.start(node));
        script.nodes.world.run(3 * SOON);
        script.nodes.world.disk(1).restore(Contents::new());
        script.nodes.start(1);
        script.nodes.world.run(1_000);
        assert_eq!(notices(script), [""; 0], "the end is not judged yet");

        let running = [1, others[0], others[1]];
        running.into_iter().for_each(|node| script.nodes.world.kill(node));
        running.into_iter().chain([absent]).for_each(|node| script.nodes.start(node));
        script.nodes.world.run(12 * SOON);
        assert_eq!(notices(script), ["n1 isolated"]);
    });
}

#[test]
#[ignore = "slow"]
fn a_crash_with_a_current_replica_is_no_loss_even_if_all_restart_before_the_node_is_replaced() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, with_queue);
        publish(script, 1, "jobs", 0..5);
        script.nodes.world.kill(1);
        script.nodes.world.run(70_000);
        script.nodes.world.skip(2 * 3_600_000);
        script.nodes.world.run(SOON);
        stop(script, 2);
        script.start(2);
        start_empty(script, 1);
        assert_eq!((reports(script), notices(script)), (vec![], vec![]));
    });
}

#[test]
#[ignore = "slow"]
fn a_power_cut_is_reported_only_if_it_hits_the_keeper_too() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, |_| {});
        leave_session(script, 1, "c", "a");
        for (nodes, expected) in [(&[1][..], &[][..]), (&[1, 2], &["n1 power"])] {
            publish(script, 1, "a", 0..1);
            script.nodes.world.run(SOON);
            nodes.iter().for_each(|node| script.nodes.world.power_off(*node));
            nodes.iter().for_each(|node| script.nodes.start(*node));
            script.nodes.world.run(4 * SOON);
            assert_eq!(notices(script), expected);
            assert_eq!(reports(script), [""; 0]);
        }
    });
}

#[test]
#[ignore = "slow"]
fn readers_are_told_of_the_records_of_a_node_without_a_replica() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, |config| {
            declare(config, "");
            config.session_copies = 1;
        });
        histories::publish(script, 1, 0..20);
        script.nodes.world.run(3 * SOON);
        script.nodes.world.kill(1);
        start_empty(script, 1);
        assert_eq!(reports(script), ["20 history farm session"]);
        assert_eq!(notices(script), ["n1 session"]);
        let reader = start_reader(script, 2, "reader");
        assert_eq!((script.payloads(&reader).len(), reader.topics()), (1, vec![GAP.to_owned()]));
    });
}

#[test]
#[ignore = "slow"]
fn readers_are_told_of_records_that_may_have_ended_behind_a_partition() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |config| declare(config, ""));
        script.separate(&[1], &[2, 3], true);
        script.nodes.world.run(SOON);
        histories::publish(script, 1, 0..20);
        script.nodes.world.power_off(1);
        script.separate(&[1], &[2, 3], false);
        start_empty(script, 1);
        let reader = start_reader(script, 2, "reader");
        let told = script.payloads(&reader);
        assert!(matches!(&told[..], [gap] if gap.contains(r#""possible":true"#)), "{told:?}");
    });
}
