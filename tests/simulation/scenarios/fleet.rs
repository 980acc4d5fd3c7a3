//! Sleeping devices whose short queues share blocks. The budget is small, so that a few devices are enough for that.

use rumormq::codec::packet::{PacketId, QoS};

use crate::harness::isolation::isolated;
use crate::harness::mqtt::{self, Connection};
use crate::harness::script::{SOON, Script};
use crate::scenarios::kills::{kill, sleeper};
use crate::scenarios::rules::lasting;

#[test]
#[ignore = "slow"]
fn sleepers_get_their_commands_once_and_in_order_after_a_kill_a_lost_disk_and_a_drain() {
    isolated(|seed| {
        let mut script = Script::new(seed, 3, |config| config.backlog_memory = 1 << 20);
        let ids: Vec<&str> = (0..60).map(|number| &*format!("d{number}").leak()).collect();
        ids.iter().zip((1..=3).cycle()).for_each(|(id, node)| sleeper(&mut script, node, id, id));
        let command = |id: &str, number: usize| format!("{id} {number:0>80}");
        let send = |script: &mut Script, numbers: std::ops::Range<usize>| {
            let publisher = script.client(1, "p");
            numbers.for_each(|number| {
                ids.iter().for_each(|id| script.publish(&publisher, id, &command(id, number), false))
            });
        };
        send(&mut script, 0..4);
        kill(&mut script, &[1, 2, 3]);
        send(&mut script, 4..6);
        script.nodes.world.power_off(2);
        script.nodes.world.disk(2).restore(Default::default());
        script.start(2);
        send(&mut script, 6..8);
        assert!(script.nodes.leave(3, true));
        script.awaits("it is drained", 12 * SOON, |script| !script.nodes.world.is_running(3));

        let queued =
            [1, 2].map(|node| script.nodes.metric(node, "queued_messages").expect("the node answers"));
        assert_eq!(queued[0] + queued[1], 480.0);
        for id in ids.iter().copied() {
            let device = script.connect(2, lasting(id));
            assert_eq!(script.payloads(&device), Vec::from_iter((0..8).map(|number| command(id, number))));
        }
    });
}

/// Each fault comes right after a PUBACK, at times that differ, so that some find the publish still in a bundle.
#[test]
#[ignore = "slow"]
fn a_publish_to_all_sleepers_outlives_a_kill_of_all_nodes_and_a_lost_disk() {
    isolated(|seed| {
        let mut script = Script::new(seed, 2, |_| {});
        let ids: Vec<&str> = (0..10).map(|number| &*format!("d{number}").leak()).collect();
        ids.iter().for_each(|id| sleeper(&mut script, 2, id, "all"));
        for number in 0..4 {
            script.nodes.world.run(3 * SOON + 13 * number);
            let publisher = script.client(2, "p");
            script.publish(&publisher, "all", &number.to_string(), false);
            if number < 3 {
                kill(&mut script, &[1, 2]);
            }
        }
        script.nodes.world.power_off(2);
        script.nodes.world.disk(2).restore(Default::default());
        script.start(2);
        for id in ids {
            let device = script.connect(1, lasting(id));
            assert_eq!(script.payloads(&device), ["0", "1", "2", "3"]);
        }
    });
}

#[test]
#[ignore = "long"]
fn long_a_keeper_that_restarts_after_a_takeover_still_spreads_the_sessions() {
    const DEVICES: usize = 2100;
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        for host in 200..221 {
            script.nodes.world.start(host, async move {
                for number in 0..DEVICES / 21 {
                    let id = format!("d{host}-{number}").leak();
                    let (mut device, _) = Connection::open(1, lasting(id)).await.expect("CONNACK");
                    let subscribe = mqtt::subscribe(&["a"], QoS::AtLeastOnce, PacketId::MIN);
                    device.send(subscribe).await.expect("connected");
                    device.receive().await.expect("SUBACK");
                }
            });
        }
        let has = |script: &mut Script, node, sessions: usize| {
            script.nodes.labelled(node, "sessions", "disconnected") == Some(sessions as f64)
        };
        script.awaits("all sleep", 12 * SOON, |script| has(script, 1, DEVICES));
        let keeper = script.keeper_of(1);
        script.nodes.world.run(SOON);
        script.nodes.world.power_off(1);
        script.awaits("the takeover", 24 * SOON, |script| has(script, keeper, DEVICES));
        script.nodes.world.run(SOON);
        script.nodes.world.kill(keeper);
        script.start(keeper);
        assert!(script.nodes.forget(1));
        script.awaits("each node has half", 24 * SOON, |script| {
            [2, 3].into_iter().all(|node| has(script, node, DEVICES / 2))
        });
    });
}
