//! A node stops or is suspended while publishes of its clients are under way.

use std::ops::Range;

use rumormq::codec::Packet;
use rumormq::codec::packet::{PacketId, Publish, QoS};
use tokio::sync::mpsc;

use crate::harness::isolation::isolated;
use crate::harness::mqtt::{self, Connection, Login};
use crate::harness::script::{SOON, Script};
use crate::harness::world::{HostId, Line};
use crate::scenarios::laws::{leave_session, stop};
use crate::scenarios::rules::lasting;

/// A connection of the client `p`. It sends retained QoS 2 publishes, and completes none.
struct Publisher(mpsc::UnboundedSender<(Range<u16>, bool)>);

impl Publisher {
    fn connect(script: &mut Script, host: HostId, node: HostId) -> Publisher {
        let (orders, mut ordered) = mpsc::unbounded_channel::<(Range<u16>, bool)>();
        script.nodes.world.start(host, async move {
            let (mut connection, _) = Connection::open(node, lasting("p")).await.expect("the node is ready");
            while let Some((numbers, dup)) = ordered.recv().await {
                for id in numbers.filter_map(PacketId::new) {
                    let payload = id.to_string();
                    let publish =
                        Publish { dup, retain: true, ..mqtt::publish("t", &payload, QoS::ExactlyOnce, id) };
                    connection.send(Packet::Publish(publish)).await.expect("the connection is open");
                }
            }
        });
        script.nodes.world.run(SOON);
        Publisher(orders)
    }

    /// Publishes these numbers, each with itself as its packet identifier.
    fn send(&self, script: &mut Script, numbers: Range<u16>, dup: bool) {
        self.0.send((numbers, dup)).expect("the client runs");
        script.nodes.world.run(30);
    }
}

#[test]
#[ignore = "slow"]
fn a_stop_beside_a_slow_peer_repeats_no_retained_publish() {
    isolated(|seed| {
        for (delay, next) in [(50, 1), (300, 2), (800, 1)] {
            let script = &mut Script::new(seed, 2, |_| {});
            let subscriber = script.subscriber(2, "s", "t");
            let publisher = Publisher::connect(script, 90, 1);
            script.nodes.world.network().lines.insert((2, 1), Line { delay, ..Line::LAN });
            publisher.send(script, 1..4, false);
            stop(script, 1);
            script.nodes.world.network().lines.clear();
            if next == 1 {
                script.start(1);
            }
            Publisher::connect(script, 91, next).send(script, 1..5, true);
            assert_eq!(script.payloads(&subscriber), ["1", "2", "3", "4"], "with a delay of {delay} ms");
        }
    });
}

#[test]
#[ignore = "slow"]
fn a_node_that_wakes_up_publishes_nothing_of_a_client_that_has_moved() {
    isolated(|seed| {
        for rest in [0, 7_000, 70_000] {
            let script = &mut Script::new(seed, 3, |_| {});
            let subscriber = script.subscriber(2, "s", "t");
            let former = Publisher::connect(script, 90, 1);
            script.nodes.world.pause(1);
            former.send(script, 1..2, false);
            let present = Publisher::connect(script, 91, 3);
            present.send(script, 1..3, true);
            script.nodes.world.run(rest);
            script.nodes.world.resume(1);
            script.await_converged(2 * SOON);
            assert_eq!(script.payloads(&subscriber), ["1", "2"]);
            let late = script.subscriber(1, "late", "t");
            assert_eq!(script.payloads(&late), ["2"]);
        }
    });
}

#[test]
fn a_node_that_wakes_up_serves_the_clients_that_have_stayed_even_if_its_peers_are_gone() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, |_| {});
        let subscriber = script.subscriber(1, "s", "t");
        let publisher = Publisher::connect(script, 90, 1);
        script.nodes.world.pause(1);
        script.nodes.world.power_off(2);
        publisher.send(script, 1..3, false);
        script.nodes.world.run(12_000);
        script.nodes.world.resume(1);
        script.nodes.world.run(SOON);
        assert_eq!(script.payloads(&subscriber), ["1", "2"]);
    });
}

#[test]
#[ignore = "slow"]
fn a_client_that_waits_at_a_suspended_node_gets_its_session() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        leave_session(script, 2, "d", "t");
        script.nodes.world.run(1000);
        script.nodes.world.pause(1);
        script.nodes.world.run(12_000);
        let (answer, mut answered) = mpsc::unbounded_channel();
        script.nodes.world.start(90, async move {
            let (_, is_present) = Connection::open(1, lasting("d")).await.expect("a CONNACK");
            answer.send(is_present).expect("the test waits");
        });
        script.nodes.world.run(1000);
        // The links take their time, as on a busy machine.
        script.separate(&[1], &[2, 3], true);
        script.nodes.world.resume(1);
        script.nodes.world.run(2500);
        script.separate(&[1], &[2, 3], false);
        script.nodes.world.run(SOON);
        assert_eq!(answered.try_recv(), Ok(true));
    });
}

#[test]
#[ignore = "slow"]
fn a_connect_that_was_given_up_at_a_suspended_node_takes_no_session() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        script.nodes.world.pause(1);
        script.nodes.world.start(90, async { assert!(Connection::open(1, lasting("d")).await.is_err()) });
        script.nodes.world.run(12_000);
        let client = script.connect(2, lasting("d"));
        script.nodes.world.resume(1);
        script.nodes.world.run(2 * SOON);
        assert!(script.nodes.world.is_running(client.host), "the client is disconnected");
    });
}

#[test]
#[ignore = "slow"]
fn a_connect_that_has_waited_at_a_suspended_node_ends_no_later_session() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        script.nodes.world.pause(1);
        script.nodes.world.run(9000);
        // A proxy keeps this connection open, although its client has given up.
        let (answer, mut answered) = mpsc::unbounded_channel();
        script.nodes.world.start(90, async move {
            let refusal = Connection::open(1, Login { lasts: false, ..lasting("d") }).await.err();
            answer.send(refusal.map(|error| error.kind())).expect("the test waits");
        });
        script.nodes.world.run(1000);
        let client = script.connect(2, lasting("d"));
        script.nodes.world.resume(1);
        script.nodes.world.run(2 * SOON);
        assert_eq!(
            answered.try_recv(),
            Ok(Some(std::io::ErrorKind::UnexpectedEof)),
            "closed without a CONNACK"
        );
        assert!(script.nodes.world.is_running(client.host), "the client is disconnected");
        script.connect(1, lasting("d"));
    });
}
