//! Records are deleted only when they must be, and every hole is told.

use rumormq::admin::RecordsSearch;
use rumormq::admin::view::RecordsPage;
use rumormq::config::Config;
use rumormq::topic::TopicFilter;

use crate::harness::decisions::{configuration, revise};
use crate::harness::isolation::isolated;
use crate::harness::script::{SOON, Script};
use crate::harness::world::{HostId, Millis};
use crate::scenarios::histories::{GAP, declare, expect, publish, start_reader};
use crate::scenarios::laws::{lost, status, stop};
use crate::scenarios::rules::lasting;
use crate::scenarios::two_faults::reports;

const MIB: u64 = 1 << 20;
const DAY: Millis = 24 * 3_600_000;

fn table(name: &str, keys: &str) -> String {
    format!("[[history]]\nname = '{name}'\nfilter = '{name}/#'\n{keys}\n")
}

fn with_camera(config: &mut Config) {
    declare(config, "");
    config.history.push(toml::from_str("name = 'camera'\nfilter = 'camera/#'").expect("a history"));
}

/// Starts nodes on volumes of so many mebibytes.
fn on_volumes(seed: u64, sizes: &[u64]) -> Script {
    let mut script = Script::new(seed, 0, with_camera);
    for (node, size) in (1..).zip(sizes) {
        script.nodes.world.disk(node).capacity = Some(size * MIB);
        script.start(node);
    }
    script
}

/// Records so many mebibytes on each of these nodes. No publish may be refused.
fn film(script: &mut Script, nodes: &[HostId], mebibytes: usize) {
    let cameras =
        Vec::from_iter(nodes.iter().zip(["a", "b", "c"]).map(|(node, id)| script.client(*node, id)));
    for _ in 0..8 * mebibytes {
        cameras.iter().for_each(|camera| script.publish(camera, "camera/1", &"x".repeat(128 << 10), false));
        script.nodes.world.run(20);
    }
    script.nodes.world.run(SOON);
}

fn records(script: &mut Script, history: &str) -> RecordsPage {
    let (history, filter) = (history.to_owned(), TopicFilter::parse("#").expect("a filter"));
    let search = RecordsSearch {
        is_by_topic: false,
        history,
        filter,
        floor: 0,
        through: u64::MAX,
        last: None,
        limit: 10_000,
        payload_max: 0,
    };
    script.nodes.inspect(1, |it| it.records(search)).ok().expect("a history")
}

fn apply(script: &mut Script, node: HostId, text: String) {
    assert!(revise(&mut script.nodes, node, |_| text));
    script.nodes.world.run(3_000);
}

#[test]
#[ignore = "slow"]
fn a_removed_or_shortened_history_can_be_rolled_back_within_an_hour() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 1, |_| {});
        let year = table("farm", "max_age = '365d'");
        apply(script, 1, year.clone());
        publish(script, 1, 0..10);
        script.nodes.world.skip(8 * DAY);
        for (mistake, deletion) in
            [(String::new(), ", in 7 days"), (table("farm", ""), " that are older than 7d, in an hour")]
        {
            let named =
                script.nodes.ask(1, |view| view.inspection().expect("a whole node").deletions(&mistake));
            assert_eq!(named, Some(vec![format!("the records of the history farm{deletion}")]));
            apply(script, 1, mistake);
            stop(script, 1);
            script.start(1);
            script.nodes.world.run(3_000);
            apply(script, 1, year.clone());
            assert_eq!(records(script, "farm").messages.len(), 10);
        }
        apply(script, 1, table("farm", ""));
        script.nodes.world.skip(DAY / 24);
        script.nodes.world.run(3_000);
        apply(script, 1, year);
        assert_eq!(records(script, "farm").messages.len(), 0);
    });
}

#[test]
#[ignore = "slow"]
fn tables_from_both_sides_of_a_partition_survive() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        apply(script, 1, table("old", ""));
        script.separate(&[1], &[2, 3], true);
        apply(script, 1, table("farm", ""));
        apply(script, 2, table("old", "") + &table("camera", ""));
        script.separate(&[1], &[2, 3], false);
        publish(script, 1, 0..500);
        script.nodes.world.run(3 * SOON);
        for node in 1..=3 {
            let text = configuration(&mut script.nodes, node);
            assert_eq!(
                ["old", "farm", "camera"].map(|name| text.contains(name)),
                [false, true, true],
                "{text}"
            );
        }
        assert_eq!((records(script, "farm").messages.len(), status(script, 1, "config")), (500, vec![]));
    });
}

#[test]
#[ignore = "slow"]
fn the_largest_history_gives_way_to_its_own_records_and_to_another_program() {
    isolated(|seed| {
        let script = &mut on_volumes(seed, &[200]);
        publish(script, 1, 0..100);
        film(script, &[1], 100);
        let used = script.nodes.world.disk(1).used();
        script.nodes.world.disk(1).capacity = Some(used + 15 * MIB);
        film(script, &[1], 20);
        assert!(script.nodes.world.disk(1).used() < used - 10 * MIB);
        let (farm, camera) = (records(script, "farm"), records(script, "camera"));
        assert_eq!((farm.messages.len(), farm.gaps.len(), lost(script, "")), (100, 0, 0));
        assert!(
            camera.messages.len() > 100 && matches!(camera.gaps[..], [gap] if !gap.lost),
            "{:?}",
            camera.gaps
        );
    });
}

#[test]
#[ignore = "slow"]
fn each_node_has_a_replica_when_the_budgets_are_reached() {
    isolated(|seed| {
        let script = &mut on_volumes(seed, &[120, 120, 80]);
        film(script, &[1, 2, 3], 50);
        assert_eq!(status(script, 1, "copies"), [""; 0]);
        assert_eq!([1, 2, 3].map(|node| script.nodes.metric(node, "session_copies")), [Some(2.0); 3]);
        assert!(records(script, "camera").messages.len() > 8 * 25);
    });
}

#[test]
#[ignore = "slow"]
fn a_restart_does_not_raise_the_budget() {
    isolated(|seed| {
        let script = &mut on_volumes(seed, &[120]);
        for _ in 0..4 {
            film(script, &[1], 50);
            stop(script, 1);
            script.start(1);
            assert!(script.nodes.labelled(1, "backlog_budget_bytes", "disk") <= Some((60 * MIB) as f64));
        }
    });
}

#[test]
#[ignore = "slow"]
fn a_damaged_block_is_counted_in_records_and_is_a_gap_until_a_purge() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 1, with_camera);
        let publisher = script.client(1, "publisher");
        (0..600).for_each(|_| script.publish(&publisher, "farm/a", &"x".repeat(1000), false));
        stop(script, 1);
        let mut files = script.nodes.world.disk(1).snapshot();
        files.iter_mut().find(|(name, _)| name.ends_with(".blocks")).expect("blocks").1[100] ^= 1;
        script.nodes.world.disk(1).restore(files);
        script.start(1);
        let (page, reader) = (records(script, "farm"), start_reader(script, 1, "reader"));
        script.nodes.world.run(SOON);
        assert!(page.messages.len() < 500 && matches!(page.gaps[..], [gap] if gap.lost), "{:?}", page.gaps);
        assert_eq!(reports(script), [format!("{} history farm damage", 600 - page.messages.len())]);
        assert_eq!(reader.topics(), [GAP, "farm/a"]);

        assert_eq!(script.nodes.inspect(1, |it| it.purge_history("farm".to_owned())).count, 600);
        publish(script, 1, 0..3);
        let reader = start_reader(script, 1, "later");
        expect(script, &reader, 0..3);
    });
}

#[test]
#[ignore = "slow"]
fn last_ends_on_the_last_value_and_a_replay_waits_for_a_restart() {
    isolated(|seed| {
        for is_announced in [true, false] {
            let script = &mut Script::new(seed, 2, with_camera);
            publish(script, 1, 0..2);
            publish(script, 2, 2..4);
            if is_announced {
                stop(script, 2)
            } else {
                script.nodes.world.kill(2)
            }
            script.nodes.world.run(SOON);
            let (last, replay) = (
                script.subscriber(1, "last", "$history/farm/last/farm/#"),
                start_reader(script, 1, "replay"),
            );
            script.nodes.world.run(2 * SOON);
            assert_eq!(replay.messages(), if is_announced { 0 } else { 2 });
            script.start(2);
            expect(script, &replay, 0..4);
            assert_eq!(script.payloads(&last), if is_announced { &["3"][..] } else { &["1", "3"] });
        }
    });
}

#[test]
#[ignore = "slow"]
fn six_hundred_persistent_readings_are_served_after_a_restart() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 1, with_camera);
        for id in ["a", "b"] {
            let reader = script.connect(1, lasting(id));
            (0..300).for_each(|number| {
                script.subscribe(&reader, format!("$history/farm/-{}s/farm/#", number + 1).leak())
            });
            script.nodes.world.kill(reader.host);
            script.nodes.world.run(SOON);
        }
        stop(script, 1);
        script.start(1);
        let readers = ["a", "b"].map(|id| script.connect(1, lasting(id)));
        publish(script, 1, 0..1);
        script.awaits("all are served", SOON, |_| readers.iter().all(|it| it.messages() == 300));
    });
}
