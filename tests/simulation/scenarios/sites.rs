//! Sites: what crosses a WAN link, who waits for it, and what happens without it.

use std::ops::Range;
use std::time::Duration;

use rumormq::admin::view::MemberState;
use rumormq::config::{Config, TopicFilter, WaitFor};

use crate::harness::isolation::isolated;
use crate::harness::layout::Layout;
use crate::harness::mqtt::Login;
use crate::harness::script::{Client, SOON, Script};
use crate::harness::world::{HostId, Line, Millis};
use crate::scenarios::laws::{leave_session, stop};
use crate::scenarios::rules::lasting;

const HOUR: Millis = 3_600_000;

/// Starts two sites: the odd nodes, and the even ones.
pub fn two_sites(seed: u64, count: usize, configure: fn(&mut Config)) -> Script {
    let mut script = Script::with_layout(seed, count, Some(Layout::TWO), configure);
    script.nodes.world.run(10_000);
    script
}

fn readings(numbers: Range<usize>) -> Vec<String> {
    let noise = |number: usize| (number as u64).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    numbers.map(|it| format!("{it} {:x}{:x}{:x}", noise(it), noise(it << 20), noise(it << 40))).collect()
}

fn publish(script: &mut Script, node: HostId, topic: &str, numbers: Range<usize>) {
    let publisher = script.client(node, "p");
    readings(numbers).iter().for_each(|payload| script.publish(&publisher, topic, payload, false));
}

#[track_caller]
pub fn gets(script: &mut Script, client: &Client, expected: &[String], limit: Millis) {
    let (mut got, end) = (Vec::new(), script.nodes.world.now() + limit);
    while got.len() < expected.len() && script.nodes.world.now() < end {
        got.extend(script.payloads(client));
    }
    got.extend(script.payloads(client));
    assert!(
        got == expected,
        "{} of {}: {:?}",
        got.len(),
        expected.len(),
        got.iter().zip(expected).find(|it| it.0 != it.1)
    );
}

/// Returns the bytes that cross the WAN links of a site meanwhile, in both directions.
pub fn crossing(script: &mut Script, site: usize, work: impl FnOnce(&mut Script)) -> u64 {
    let (layout, last) = (script.nodes.layout.expect("sites"), script.nodes.members().len());
    script.nodes.world.network().carried.clear();
    work(script);
    let is_inside = |node: HostId| (1..=last).contains(&node).then(|| layout.site_of(node) == site);
    let crosses =
        |(from, to): &(HostId, HostId)| is_inside(*from).zip(is_inside(*to)).is_some_and(|it| it.0 != it.1);
    script.nodes.world.network().carried.iter().filter(|(way, _)| crosses(way)).map(|(_, bytes)| bytes).sum()
}

fn idle_rate(script: &mut Script, site: usize) -> u64 {
    crossing(script, site, |script| script.nodes.world.run(40_000)) / 40
}

fn time_of(script: &mut Script, work: impl FnOnce(&mut Script)) -> Millis {
    let began = script.nodes.world.now();
    work(script);
    script.nodes.world.now() - began
}

fn holder(script: &mut Script, nodes: &[HostId]) -> HostId {
    let received = |script: &mut Script| -> Vec<_> {
        nodes.iter().map(|it| script.nodes.metric(*it, "line_received_bytes_total")).collect()
    };
    let before = received(script);
    script.nodes.world.run(9_000);
    let holders: Vec<_> = nodes
        .iter()
        .zip(before)
        .zip(received(script))
        .filter(|((_, before), after)| before != after)
        .collect();
    assert_eq!(holders.len(), 1, "one node holds the line");
    *holders[0].0.0
}

#[test]
#[ignore = "slow"]
fn an_idle_line_has_only_its_ping_and_a_message_crosses_once() {
    isolated(|seed| {
        let script = &mut two_sites(seed, 6, |_| {});
        let first = script.subscriber(2, "a", "t");
        script.nodes.world.run(12_000);
        let idle = idle_rate(script, 1);
        assert!(idle <= 100, "{idle} bytes a second");
        let cost = |script: &mut Script, numbers: Range<usize>, clients: &[&Client]| {
            crossing(script, 1, |script| {
                publish(script, 1, "t", numbers.clone());
                clients.iter().for_each(|client| gets(script, client, &readings(numbers.clone()), SOON));
            })
        };
        let once = cost(script, 0..200, &[&first]);
        let (second, third) = (script.subscriber(4, "b", "t"), script.subscriber(6, "c", "t"));
        script.nodes.world.run(1000);
        let thrice = cost(script, 200..400, &[&first, &second, &third]);
        assert!(thrice < once * 3 / 2, "{thrice} bytes for three nodes, {once} for one");
    });
}

#[test]
#[ignore = "slow"]
fn clients_wait_for_the_line_only_if_the_operator_says_so() {
    isolated(|seed| {
        let times = |configure| {
            let script = &mut two_sites(seed, 4, configure);
            let (far, near) = (script.subscriber(2, "far", "t"), script.client(1, "near"));
            script.nodes.world.run(1000);
            let times = [
                time_of(script, |script| drop(script.connect(1, lasting("new")))),
                time_of(script, |script| script.subscribe(&near, "u")),
                time_of(script, |script| script.publish(&near, "t", "1", false)),
                time_of(script, |script| script.publish(&near, "r", "2", true)),
            ];
            assert_eq!(script.payloads(&far), ["1"]);
            times.map(|time| time >= 150)
        };
        assert_eq!(times(|_| {}), [false; 4]);
        assert_eq!(times(|config| config.wait_for = WaitFor::Cluster)[1..], [true; 3]);
    });
}

#[test]
#[ignore = "slow"]
fn a_reply_finds_the_subscription_that_was_made_before_the_request() {
    isolated(|seed| {
        let script = &mut two_sites(seed, 4, |_| {});
        let servers = [script.subscriber(2, "s2", "ask/2"), script.subscriber(4, "s4", "ask/4")];
        script.nodes.world.run(1000);
        for (node, id, reply) in [(1, "a", "reply/a"), (3, "b", "reply/b")] {
            for (server, ask) in servers.iter().zip(["ask/2", "ask/4"]) {
                let client = script.subscriber(node, id, reply);
                script.publish(&client, ask, "?", false);
                script.awaits("the request", SOON, |_| server.messages() > 0);
                script.publish(server, reply, "!", false);
                assert_eq!([script.payloads(&client), script.payloads(server)], [["!"], ["?"]]);
                script.nodes.world.kill(client.host);
                script.nodes.world.run(1000);
            }
        }
    });
}

#[test]
#[ignore = "slow"]
fn another_node_takes_the_line_and_nothing_is_lost_or_doubled() {
    isolated(|seed| {
        let script = &mut two_sites(seed, 6, |_| {});
        let (near, far) = (holder(script, &[1, 3, 5]), holder(script, &[2, 4, 6]));
        let (from, to) = ((near + 1) % 6 + 1, far % 6 + 2);
        let client = script.subscriber(to, "c", "t");
        script.nodes.world.run(1000);
        publish(script, from, "t", 0..20);
        script.nodes.world.kill(near);
        publish(script, from, "t", 20..40);
        gets(script, &client, &readings(0..40), 10_000);
        script.nodes.world.power_off(far);
        publish(script, from, "t", 40..60);
        gets(script, &client, &readings(40..60), 20_000);
    });
}

#[test]
#[ignore = "slow"]
fn no_client_notices_a_line_that_is_away_and_what_is_owed_outlives_its_machine() {
    isolated(|seed| {
        let script = &mut two_sites(seed, 4, |_| {});
        let device = script.connect(2, Login { will: Some(("status/0", "offline", None)), ..lasting("0") });
        script.subscribe(&device, "t");
        let (wills, states) =
            (script.subscriber(3, "w", "status/#"), script.subscriber(3, "s", "$SYS/sites/s1/state"));
        script.nodes.world.run(1000);
        script.separate(&[1, 3], &[2, 4], true);
        publish(script, 1, "t", 0..30);
        script.nodes.world.power_off(1);
        script.nodes.world.run(90_000);
        script.separate(&[1, 3], &[2, 4], false);
        gets(script, &device, &readings(0..30), 20_000);
        assert_eq!(
            (script.payloads(&wills).len(), script.payloads(&states)),
            (0, ["1", "0", "1"].map(String::from).into())
        );
    });
}

#[test]
#[ignore = "slow"]
fn a_site_is_awaited_for_three_days_with_all_its_routes() {
    isolated(|seed| {
        // chitchat makes up for every round that a jump of the clock skips. These nodes have nobody to gossip with.
        let script = &mut two_sites(seed, 2, |config| config.gossip_interval = Duration::from_secs(10));
        let watcher = script.connect(2, Login { lasts: false, ..lasting("dashboard") });
        script.subscribe(&watcher, "t");
        script.nodes.world.run(1000);
        script.separate(&[1], &[2], true);
        script.nodes.world.run(20_000);
        for day in 0..3 {
            script.nodes.world.skip(24 * HOUR);
            script.nodes.world.run(3000);
            publish(script, 1, "t", day..day + 1);
        }
        assert_eq!(
            (script.state(1, 2), script.nodes.metric(1, "site_backlog_messages").map(|it| it >= 2.0)),
            (Some(MemberState::Dead), Some(true))
        );
        let client = script.subscriber(2, "again", "t");
        script.separate(&[1], &[2], false);
        gets(script, &client, &readings(0..3), 20_000);
        script.await_converged(SOON);
        assert_eq!(script.nodes.metric(1, "unseen_losses"), Some(0.0));
    });
}

#[test]
#[ignore = "slow"]
fn a_session_follows_its_client_through_a_third_site() {
    isolated(|seed| {
        let layout = Layout { sites: 3, nat_from: 1, ..Layout::TWO };
        let script = &mut Script::with_layout(seed, 3, Some(layout), |_| {});
        let mut client = script.connect(2, lasting("c"));
        script.subscribe(&client, "t");
        for (round, node) in [3, 1, 2].into_iter().enumerate() {
            script.nodes.world.run(1000);
            script.nodes.world.kill(client.host);
            publish(script, 3, "t", 5 * round..5 * round + 5);
            client = script.connect(node, lasting("c"));
            assert!(client.had_session);
            gets(script, &client, &readings(5 * round..5 * round + 5), SOON);
        }
        script.nodes.world.run(20_000);
        let idle = idle_rate(script, 2);
        assert!(idle <= 100, "{idle} bytes a second");
    });
}

#[test]
fn local_topics_stay_in_their_site_and_groups_prefer_it() {
    isolated(|seed| {
        let script = &mut two_sites(seed, 3, |config| {
            config.local_topics = vec![TopicFilter::parse("own/#").expect("a filter")]
        });
        let (near, far) = (script.subscriber(3, "near", "own/+"), script.subscriber(2, "far", "#"));
        let members =
            [script.subscriber(3, "m3", "$share/g/jobs"), script.subscriber(2, "m2", "$share/g/jobs")];
        let publisher = script.client(1, "p");
        script.nodes.world.run(1000);
        script.publish(&publisher, "own/a", "secret", true);
        (0..4).for_each(|_| script.publish(&publisher, "jobs", "job", false));
        assert_eq!([&near, &far, &members[0], &members[1]].map(|it| script.payloads(it).len()), [1, 4, 4, 0]);
        let late = [script.subscriber(3, "late3", "own/#"), script.subscriber(2, "late2", "own/#")];
        assert_eq!(late.map(|it| script.payloads(&it).len()), [1, 0]);
        assert_eq!(script.nodes.labelled(2, "routes", "n3@"), Some(1.0));
        script.nodes.world.kill(members[0].host);
        script.nodes.world.run(1000);
        script.publish(&publisher, "jobs", "far", false);
        assert_eq!(script.payloads(&members[1]), ["far"]);
    });
}

#[test]
#[ignore = "slow"]
fn a_thin_and_lossy_line_carries_a_backlog_and_stays_up() {
    isolated(|seed| {
        let layout = Layout { line: Line { delay: 300, loss: 0.02, rate: 8 }, ..Layout::TWO };
        let script = &mut Script::with_layout(seed, 4, Some(layout), |_| {});
        let clients = [script.subscriber(2, "a", "t"), script.subscriber(4, "b", "t")];
        script.nodes.world.run(15_000);
        let opened = |script: &mut Script| {
            [1, 3]
                .map(|node| script.nodes.metric(node, "line_opened_total").expect("a metric"))
                .iter()
                .sum::<f64>()
        };
        let deaths = |script: &mut Script| {
            [1, 2].map(|node| {
                script.nodes.ask(node, |view| {
                    view.events(0).iter().filter(|it| it.text.contains("unreachable")).count()
                })
            })
        };
        let (before, deaths_before) = (opened(script), deaths(script));
        publish(script, 1, "t", 0..600);
        clients.iter().for_each(|client| gets(script, client, &readings(0..600), 30_000));
        assert!(opened(script) <= before + 1.0, "the line changes only to QUIC");
        assert_eq!(deaths(script), deaths_before);
    });
}

#[test]
#[ignore = "slow"]
fn the_only_node_of_a_site_may_have_its_copy_in_another() {
    isolated(|seed| {
        let script = &mut two_sites(seed, 2, |config| config.copy_across_line = true);
        let device = script.connect(2, Login { will: Some(("status/0", "offline", None)), ..lasting("0") });
        assert!(time_of(script, |script| script.subscribe(&device, "t")) < 150);
        let wills = script.subscriber(1, "w", "status/#");
        script.nodes.world.run(3000);
        script.nodes.world.power_off(2);
        publish(script, 1, "t", 0..3);
        script.nodes.world.run(90_000);
        assert_eq!(script.payloads(&wills).len(), 0);
        assert!(script.nodes.forget(2));
        gets(script, &wills, &["offline".to_owned()], 30_000);
        let device = script.connect(1, lasting("0"));
        gets(script, &device, &readings(0..3), SOON);
    });
}

#[test]
#[ignore = "slow"]
fn a_node_that_has_joined_without_the_line_waits_for_the_other_site_after_a_restart() {
    isolated(|seed| {
        let script = &mut two_sites(seed, 2, |_| {});
        let far = script.subscriber(1, "far", "t");
        script.nodes.world.run(1000);
        script.separate(&[1], &[2, 4], true);
        script.nodes.world.run(30_000);
        script.nodes.layout = Some(Layout { seeds: 2, ..Layout::TWO });
        script.start(4);
        script.nodes.world.run(5000);
        [2, 4].into_iter().for_each(|node| script.nodes.world.kill(node));
        script.start(4);
        publish(script, 4, "t", 0..3);
        script.start(2);
        script.separate(&[1], &[2, 4], false);
        gets(script, &far, &readings(0..3), 60_000);
    });
}

#[test]
#[ignore = "slow"]
fn the_last_node_of_a_site_leaves_only_when_another_site_has_its_sessions() {
    isolated(|seed| {
        let script = &mut two_sites(seed, 2, |_| {});
        let device = script.connect(2, lasting("0"));
        script.subscribe(&device, "t");
        script.nodes.world.kill(device.host);
        publish(script, 2, "t", 0..3);

        // At first the node does not know that the WAN link is gone.
        script.separate(&[1], &[2], true);
        assert!(script.nodes.leave(2, false));
        script.awaits("it stops", 90_000, |script| !script.nodes.world.is_running(2));
        assert!(script.nodes.has_stopped(2));
        script.start(2);
        assert!(!script.nodes.leave(2, false));

        script.separate(&[1], &[2], false);
        script.await_converged(60_000);
        script.awaits("it may leave", SOON, |script| script.nodes.leave(2, false));
        script.awaits("it leaves", 60_000, |script| !script.nodes.world.is_running(2));
        assert_eq!(script.state(1, 2).filter(|state| *state != MemberState::Left), None);
        let device = script.connect(1, lasting("0"));
        gets(script, &device, &readings(0..3), SOON);
    });
}

#[test]
#[ignore = "slow"]
fn a_drain_to_another_site_goes_on_after_a_cut() {
    isolated(|seed| {
        let script = &mut two_sites(seed, 2, |config| config.extras.max_delayed_messages = 10);
        let device = script.connect(2, lasting("0"));
        script.subscribe(&device, "t");
        script.nodes.world.kill(device.host);
        publish(script, 2, "t", 0..3);
        publish(script, 2, "$delayed/90/t", 3..4);
        assert!(script.nodes.leave(2, true));
        // The grace is over then, and the other site has claimed the session.
        script.nodes.world.run(10_400);
        script.separate(&[1], &[2], true);
        script.nodes.world.run(40_000);
        assert!(script.nodes.metric(1, "takeovers_total") > Some(0.0));
        script.separate(&[1], &[2], false);
        script.awaits("it leaves", 60_000, |script| !script.nodes.world.is_running(2));
        let device = script.connect(1, lasting("0"));
        gets(script, &device, &readings(0..4), 60_000);
    });
}

#[test]
#[ignore = "slow"]
fn a_running_cluster_gets_its_sites_node_by_node() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 4, |config| config.forget_after = Duration::from_secs(600));
        let client = script.connect(2, lasting("c"));
        script.subscribe(&client, "t");
        script.nodes.world.kill(client.host);
        script.nodes.layout = Some(Layout::TWO);
        for node in 1..=4 {
            script.nodes.terminate(node);
            script.awaits("the node ends", 10 * SOON, |script| !script.nodes.world.is_running(node));
            publish(script, node % 4 + 1, "t", node - 1..node);
            script.start(node);
            script.await_converged(6 * SOON);
        }
        let client = script.connect(3, lasting("c"));
        let mut got = Vec::new();
        (0..5).for_each(|_| got.extend(script.payloads(&client)));
        got.sort();
        assert_eq!((got, script.keeper_of(1), script.keeper_of(2)), (readings(0..4), 3, 4));
    });
}

/// `HUB_SITES` is the number of sites, each of three nodes.
#[test]
#[ignore = "long"]
fn long_the_idle_line_of_a_site_carries_no_more_with_many_sites_around_a_hub() {
    isolated(|seed| {
        let [few, many] =
            [2, crate::harness::isolation::setting("HUB_SITES").unwrap_or(16) as usize].map(|sites| {
                let layout = Layout { sites, nat_from: 1, ..Layout::TWO };
                let script = &mut Script::with_layout(seed, 3 * sites, Some(layout), |_| {});
                // Each site tries the addresses of all others once.
                script.nodes.world.run(60_000);
                idle_rate(script, 1)
            });
        println!("idle bytes a second: {few} with two sites, {many} with many");
        assert!(many <= few + few / 10);
    });
}

#[test]
#[ignore = "slow"]
fn a_session_moves_across_a_line_that_is_busy_with_long_messages() {
    isolated(|seed| {
        let script = &mut two_sites(seed, 2, |config| config.line_rate = 16_000);
        let (client, _busy) = (script.connect(1, lasting("c")), script.subscriber(2, "busy", "long"));
        script.subscribe(&client, "t");
        script.nodes.world.kill(client.host);
        publish(script, 1, "t", 0..5);
        script.nodes.world.run(1000);
        let publisher = script.client(1, "long");
        script.publish(&publisher, "long", &readings(0..15_000).concat(), false);
        script.nodes.world.run(2000);
        let client = script.connect(2, lasting("c"));
        assert!(client.had_session);
        gets(script, &client, &readings(0..5), SOON);
    });
}

#[test]
#[ignore = "slow"]
fn messages_of_a_group_wait_for_the_line_and_not_for_an_absent_member() {
    isolated(|seed| {
        let script = &mut two_sites(seed, 2, |_| {});
        let (absent, far) = (script.connect(1, lasting("absent")), script.subscriber(2, "far", "$share/g/t"));
        script.subscribe(&absent, "$share/g/t");
        script.nodes.world.kill(absent.host);
        script.nodes.world.run(1000);
        script.separate(&[1], &[2], true);
        script.nodes.world.run(15_000);
        publish(script, 1, "t", 0..10);
        script.separate(&[1], &[2], false);
        gets(script, &far, &readings(0..10), 20_000);
    });
}

#[test]
#[ignore = "slow"]
fn a_session_moves_to_another_site_at_once_while_its_node_restarts() {
    isolated(|seed| {
        let script = &mut two_sites(seed, 3, |_| {});
        let node = if holder(script, &[1, 3]) == 1 { 3 } else { 1 };
        for (id, delay) in [("a", 0), ("b", 100), ("c", 200), ("d", 300)] {
            leave_session(script, node, id, "t");
            stop(script, node);
            script.nodes.start(node);
            script.nodes.world.run(delay);
            assert!(script.connect(2, lasting(id)).had_session);
            script.awaits("the node is ready", SOON, |script| script.nodes.is_ready(node));
        }
    });
}
