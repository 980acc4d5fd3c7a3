//! A bridge of the cluster, to a node of another cluster.

use std::ops::Range;

use rumormq::config::Config;
use rumormq::topic::Topic;
use support::random::Random;

use crate::harness::isolation::{run_if_isolated, setting};
use crate::harness::nodes::{MQTT_PORT, name_of};
use crate::harness::script::{Client, SOON, Script};
use crate::harness::world::{HostId, address_of};
use crate::scenarios::rules::lasting;
use crate::scenarios::search::run_seeds;

/// The other broker.
const FAR: HostId = 9;

fn keep_apart(config: &mut Config) {
    if config.node == Some(name_of(FAR)) {
        (config.cluster_name, config.join) = ("far".to_owned(), Vec::new());
    }
    // The first node of a cluster has no seed.
    config.join.truncate(if config.node == Some(name_of(1)) { 0 } else { 1 });
}

pub fn apply(script: &mut Script, node: HostId, text: &str) {
    let applying = script.nodes.ask(node, |view| {
        let draft = rumormq::broker::ClusterConfigRevision { text: text.to_owned(), ..Default::default() };
        tokio::spawn(view.inspection().expect("a whole node").revise(draft))
    });
    script.awaits("it is in force", 3 * SOON, |_| applying.as_ref().is_some_and(|it| it.is_finished()));
}

fn publish(script: &mut Script, publisher: &Client, numbers: Range<usize>) {
    numbers.for_each(|number| script.publish(publisher, "up/n", &number.to_string(), false));
}

fn connected_bridges(script: &mut Script) -> f64 {
    (1..=3).filter_map(|node| script.nodes.metric(node, "bridge_up")).sum()
}

/// The seed chooses the pauses between the steps, and how slow the disks are.
fn move_and_remove(seed: u64) {
    let (script, mut random) = (&mut Script::new(seed, 3, keep_apart), Random::of(seed, 0));
    let mut pause = |script: &mut Script| {
        (1..=3).for_each(|node| script.nodes.world.disk(node).slowness = *random.one_of(&[0, 0, 30, 300]));
        let longest = *random.one_of(&[1, 20, 200, 2000]);
        script.nodes.world.run(random.below(longest) as u64);
    };
    script.start(FAR);
    let reader = script.connect(FAR, lasting("reader"));
    script.subscribe(&reader, "up/#");
    script.separate(&[1, 2, 3], &[FAR], true);
    let (address, topics) = (address_of(FAR, MQTT_PORT), "[{filter = 'up/#', direction = 'out', qos = 1}]");
    pause(script);
    apply(script, 1, &format!("[[bridge]]\nname = 'b'\naddress = '{address}'\ntopics = {topics}"));
    let publisher = script.client(2, "p");
    publish(script, &publisher, 0..10);
    pause(script);
    script.nodes.world.kill(1);
    publish(script, &publisher, 10..20);
    script.separate(&[1, 2, 3], &[FAR], false);
    script.awaits("another node runs the bridge", 2 * SOON, |script| connected_bridges(script) > 0.0);
    pause(script);
    script.start(1);
    publish(script, &publisher, 20..30);
    script.awaits("all arrive", SOON, |_| reader.messages() >= 30);
    assert_eq!(connected_bridges(script), 1.0);

    pause(script);
    apply(script, 1, "");
    let topic = Topic::new("up/n").expect("a topic");
    script.awaits("its route is gone", SOON, |script| {
        (1..=3)
            .all(|node| script.nodes.ask(node, |view| view.matches(topic).matches.is_empty()) == Some(true))
    });
    assert_eq!(script.payloads(&reader), (0..30).map(|number| number.to_string()).collect::<Vec<_>>());
}

/// `SEEDS` is the number of seeds.
#[test]
#[ignore = "slow"]
fn a_bridge_moves_with_its_messages_and_leaves_no_route_when_it_is_removed() {
    if !run_if_isolated(move_and_remove) {
        run_seeds(setting("SEED").map_or(1..=setting("SEEDS").unwrap_or(8), |seed| seed..=seed));
    }
}
