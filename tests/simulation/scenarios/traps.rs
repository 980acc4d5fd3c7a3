//! Histories in which a reader would miss messages, or get them out of order, if floors and positions were taken naively.

use crate::harness::isolation::isolated;
use crate::harness::layout::Layout;
use crate::harness::script::{SOON, Script};
use crate::harness::world::{Contents, HostId};
use crate::scenarios::readers::{SHOP, assert_nothing_is_kept, drain, heal_thinly, payloads, publish};
use crate::scenarios::rules::lasting;
use crate::scenarios::sites::{crossing, gets, two_sites};

/// The nodes of the cloud, with the one that may join.
const CLOUD: [HostId; 3] = [1, 3, 5];

/// Leaves a session on node 1, and cuts the WAN link.
fn begin_outage(script: &mut Script) {
    let device = script.connect(1, lasting("device"));
    script.subscribe(&device, "t");
    script.nodes.world.kill(device.host);
    script.nodes.world.run(SOON);
    script.separate(&CLOUD, &[2, 4], true);
}

fn publish_in(script: &mut Script, node: HostId, numbers: std::ops::Range<u64>) {
    let publisher = script.client(node, "p");
    publish(script, &publisher, "t", numbers);
}

fn heal(script: &mut Script) {
    heal_thinly(script);
    script.separate(&CLOUD, &[4], false);
    script.separate(&[5], &[SHOP], false);
}

fn stop(script: &mut Script, node: HostId) {
    script.nodes.terminate(node);
    script.awaits("it stops", 60_000, |script| !script.nodes.world.is_running(node));
}

#[test]
#[ignore = "slow"]
fn a_stream_waits_for_a_successor_that_its_origin_has_never_met() {
    isolated(|seed| {
        let script = &mut two_sites(seed, 3, |_| {});
        begin_outage(script);
        publish_in(script, SHOP, 0..30);
        script.start(5);
        let device = script.connect(5, lasting("device"));
        script.nodes.world.kill(device.host);
        drain(script, 1);
        script.nodes.world.run(SOON);
        stop(script, 5);
        heal(script);
        script.nodes.world.run(120_000);
        script.start(5);
        let device = script.connect(5, lasting("device"));
        gets(script, &device, &payloads(0..30), 60_000);
        assert_nothing_is_kept(script);
    });
}

#[test]
#[ignore = "slow"]
fn a_stale_session_reads_a_start_of_which_only_its_new_owner_has_heard() {
    isolated(|seed| {
        let script = &mut two_sites(seed, 3, |_| {});
        let visit = |script: &mut Script, node| {
            let device = script.connect(node, lasting("device"));
            script.subscribe(&device, "t");
            script.nodes.world.kill(device.host);
            script.nodes.world.run(SOON);
        };
        visit(script, SHOP);
        script.separate(&CLOUD, &[SHOP], true);
        script.start(5);
        publish_in(script, 5, 0..30);
        script.nodes.world.run(SOON);
        visit(script, 1);
        CLOUD.into_iter().for_each(|node| script.nodes.world.kill(node));
        script.start(1);
        script.separate(&CLOUD, &[SHOP], false);
        script.nodes.world.run(30_000);
        [3, 5].into_iter().for_each(|node| script.start(node));
        let device = script.connect(1, lasting("device"));
        gets(script, &device, &payloads(0..30), 60_000);
    });
}

#[test]
#[ignore = "slow"]
fn a_node_that_starts_empty_releases_nothing_before_its_keeper_has_answered() {
    isolated(|seed| {
        let script = &mut two_sites(seed, 3, |_| {});
        begin_outage(script);
        publish_in(script, SHOP, 0..30);
        stop(script, 3);
        script.nodes.world.power_off(1);
        script.nodes.world.disk(1).restore(Contents::new());
        heal(script);
        script.nodes.start(1);
        script.nodes.world.run(300_000);
        publish_in(script, SHOP, 30..40);
        script.start(3);
        let device = script.connect(3, lasting("device"));
        gets(script, &device, &payloads(0..40), 60_000);
    });
}

#[test]
#[ignore = "slow"]
fn a_node_that_has_started_empty_releases_nothing_that_a_silent_member_needs() {
    isolated(|seed| {
        let script = &mut two_sites(seed, 3, |_| {});
        begin_outage(script);
        publish_in(script, SHOP, 0..30);
        script.nodes.world.power_off(1);
        script.nodes.world.disk(1).restore(Contents::new());
        let device = script.connect(3, lasting("device"));
        script.nodes.world.kill(device.host);
        script.start(1);
        script.nodes.world.run(20_000);
        script.nodes.world.power_off(3);
        script.nodes.world.kill(SHOP);
        script.start(SHOP);
        publish_in(script, SHOP, 30..40);
        script.separate(&CLOUD, &[SHOP], false);
        script.nodes.world.run(40_000);
        script.start(3);
        let device = script.connect(3, lasting("device"));
        gets(script, &device, &payloads(0..40), 60_000);
    });
}

#[test]
#[ignore = "slow"]
fn the_routes_of_a_session_that_has_left_outlive_a_restart_of_its_former_node() {
    isolated(|seed| {
        let script = &mut Script::with_layout(seed, 3, Some(Layout { sites: 3, ..Layout::TWO }), |_| {});
        let device = script.connect(1, lasting("device"));
        script.subscribe(&device, "t");
        script.subscriber(2, "other", "other");
        script.nodes.world.run(10_000);
        script.separate(&[3], &[1, 2], true);
        script.nodes.world.run(20_000);
        let device = script.connect(2, lasting("device"));
        script.nodes.world.run(SOON);
        script.separate(&[2], &[1], true);
        script.nodes.world.kill(1);
        script.start(1);
        script.separate(&[3], &[1], false);
        script.nodes.world.run(30_000);
        publish_in(script, 3, 0..10);
        publish_in(script, 1, 10..20);
        script.separate(&[2], &[1, 3], false);
        script.nodes.world.run(30_000);
        let (mut got, mut expected) = (script.payloads(&device), payloads(0..20));
        [&mut got, &mut expected].into_iter().for_each(|it| it.sort());
        assert!(got == expected, "{} of 20", got.len());
        assert_nothing_is_kept(script);
    });
}

#[test]
#[ignore = "slow"]
fn a_stream_ends_where_its_keeper_has_it_and_not_where_an_old_disk_does() {
    isolated(|seed| {
        let script = &mut two_sites(seed, 4, |_| {});
        begin_outage(script);
        publish_in(script, SHOP, 0..20);
        script.nodes.world.run(SOON);
        let old = script.nodes.world.disk(SHOP).snapshot();
        publish_in(script, SHOP, 20..30);
        let device = script.connect(3, lasting("device"));
        script.nodes.world.power_off(SHOP);
        script.nodes.world.disk(SHOP).restore(old);
        stop(script, 4);
        script.nodes.start(SHOP);
        heal(script);
        gets(script, &device, &payloads(0..20), 90_000);
        script.nodes.world.run(200_000);
        script.start(4);
        gets(script, &device, &payloads(20..30), 60_000);
    });
}

#[test]
#[ignore = "slow"]
fn a_session_reads_the_streams_of_starts_that_it_has_never_heard_of_in_their_order() {
    isolated(|seed| {
        let script = &mut two_sites(seed, 3, |_| {});
        begin_outage(script);
        publish_in(script, SHOP, 0..40);
        for numbers in [40..50, 50..60] {
            script.nodes.world.kill(SHOP);
            script.start(SHOP);
            publish_in(script, SHOP, numbers);
        }
        let device = script.connect(3, lasting("device"));
        heal(script);
        publish_in(script, SHOP, 60..70);
        gets(script, &device, &payloads(0..70), 90_000);
        assert_nothing_is_kept(script);
    });
}

#[test]
#[ignore = "slow"]
fn one_pass_serves_many_sessions() {
    isolated(|seed| {
        let script = &mut two_sites(seed, 3, |_| {});
        let ids: Vec<&str> = (0..40).map(|number| &*format!("device {number}").leak()).collect();
        for id in &ids {
            let device = script.connect(1, lasting(id));
            script.subscribe(&device, "t");
            script.nodes.world.kill(device.host);
        }
        begin_outage(script);
        publish_in(script, SHOP, 0..50);
        drain(script, 1);
        let crossed = crossing(script, 1, |script| {
            heal(script);
            script.nodes.world.run(60_000);
        });
        assert!(crossed < 1_200_000, "{crossed}");
        for id in ids {
            let device = script.connect(3, lasting(id));
            gets(script, &device, &payloads(0..50), SOON);
        }
    });
}

#[test]
#[ignore = "slow"]
fn a_subscription_reads_nothing_that_was_kept_before_it_began() {
    isolated(|seed| {
        let script = &mut two_sites(seed, 3, |_| {});
        let other = script.connect(1, lasting("other"));
        script.subscribe(&other, "u");
        begin_outage(script);
        let publisher = script.client(SHOP, "p");
        publish(script, &publisher, "u", 100..110);
        publish(script, &publisher, "t", 0..10);
        let device = script.connect(3, lasting("device"));
        script.subscribe(&device, "u");
        heal(script);
        gets(script, &device, &payloads(0..10), 60_000);
        gets(script, &other, &payloads(100..110), SOON);
    });
}

#[test]
fn no_local_holds_for_what_a_client_has_published_beyond_a_cut() {
    isolated(|seed| {
        let script = &mut two_sites(seed, 3, |_| {});
        let device = script.connect(1, lasting("device"));
        script.subscribe_no_local(&device, "t");
        script.nodes.world.kill(device.host);
        script.nodes.world.run(SOON);
        script.separate(&CLOUD, &[2, 4], true);
        publish_in(script, SHOP, 0..5);
        script.nodes.world.run(30_000);
        let device = script.connect(SHOP, lasting("device"));
        script.subscribe_no_local(&device, "t");
        publish(script, &device, "t", 100..105);
        heal(script);
        gets(script, &device, &payloads(0..5), 60_000);
        script.nodes.world.run(30_000);
        assert_eq!(script.payloads(&device).len(), 0);
    });
}
