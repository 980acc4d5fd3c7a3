//! Messages that wait for a node that cannot be reached. They outlive a restart of the nodes that know of them.

use std::time::Duration;

use rumormq::admin::view::MemberState;
use rumormq::codec::packet::Packet;
use support::client::{Client, Q1, ack, connect, lasting, options, publish};
use support::processes::netns::Network;
use support::processes::{Launch, PATIENCE, Process, await_converged, awaits};

use super::{DataDir, restart};

#[test]
#[ignore = "needs root"]
fn a_restarted_node_still_knows_what_moved_sessions_wait_for() {
    let Some(network) = Network::new() else { return };
    let dir = DataDir::new("late");
    let hosts = [(); 3].map(|()| network.host());
    let start = |at: usize, name: &str, seed: Option<&Process>| {
        let launch = Launch::within(&hosts[at], name);
        let launch = launch.flag("--data-dir", dir.0.join(name).to_str().expect("text"));
        let launch = launch.cookie("the cookie of this cluster");
        // A replica on a third node would have the messages, too.
        let launch = launch.flag("--session-copies", "1");
        seed.iter().fold(launch, |launch, seed| launch.join(seed.cluster_addr())).start()
    };
    let mut former = start(0, "n1", None);
    let next = start(1, "n2", Some(&former));
    let publishing = start(2, "n3", Some(&former));
    await_converged(&[&former, &next, &publishing]);
    let mut subscriber = former.beside(|| Client::connect(former.mqtt_addr(), lasting("s", 3600)));
    subscriber.subscribes(&[("t", options(Q1))], "0x01");
    subscriber.vanishes();

    hosts[2].isolate();
    let mut publisher = publishing.beside(|| Client::connect(publishing.mqtt_addr(), connect("p")));
    publisher.publishes(publish(1, Q1, "t", "late"));
    let is_dead = || next.state_of(publishing.name()) == Some(MemberState::Dead);
    awaits("the publisher's node counts as dead", PATIENCE, is_dead);
    let mut subscriber = next.beside(|| Client::start(next.mqtt_addr(), lasting("s", 3600)));
    subscriber.gets("CONNACK 0x00 present");
    awaits("the session has moved", PATIENCE, || former.metric("sessions", &[]) == 0.0);
    restart(&mut former);

    // The former node gets the message first, and must not let it be forgotten.
    next.freeze();
    hosts[2].heal();
    let unconfirmed = || publishing.metric("forward_unacked", &["peer=\"n1@"]);
    awaits("the former node has the message", PATIENCE, || unconfirmed() == 0.0);
    // With the next change that is stored, the node would let the message be forgotten.
    former.beside(|| Client::connect(former.mqtt_addr(), lasting("other", 3600))).disconnects();
    std::thread::sleep(Duration::from_secs(1));
    next.thaw();
    // The dead node may have used the first identifiers.
    let id = subscriber.gets_after_skip("q1 t late");
    subscriber.sends(Packet::PubAck(ack(id)));
    subscriber.waits();
}

#[test]
#[ignore = "needs root"]
fn messages_for_a_node_out_of_reach_outlive_a_restart() {
    for fsync in ["always", "interval"] {
        let Some(network) = Network::new() else { return };
        let dir = DataDir::new(&format!("buffered-{fsync}"));
        let hosts = [(); 2].map(|()| network.host());
        let start = |at: usize, name: &str, seed: Option<&Process>| {
            // No other node answers when it is started again.
            let launch =
                Launch::within(&hosts[at], name).flag("--fsync", fsync).flag("--join-grace", "100ms");
            let launch = launch.flag("--data-dir", dir.0.join(name).to_str().expect("text"));
            let launch = launch.cookie("the cookie of this cluster");
            seed.iter().fold(launch, |launch, seed| launch.join(seed.cluster_addr())).start()
        };
        let mut publishing = start(0, "n1", None);
        let subscribed = start(1, "n2", Some(&publishing));
        await_converged(&[&publishing, &subscribed]);
        let mut subscriber = subscribed.beside(|| Client::connect(subscribed.mqtt_addr(), connect("s")));
        subscriber.subscribes(&[("t/#", options(Q1))], "0x01");
        let mut member = subscribed.beside(|| Client::connect(subscribed.mqtt_addr(), connect("m")));
        member.subscribes(&[("$share/g/t/#", options(Q1))], "0x01");

        hosts[1].isolate();
        // Before that, the first message would be under way, and would arrive although its node is killed.
        let is_dead = || publishing.state_of(subscribed.name()) == Some(MemberState::Dead);
        awaits("the other node counts as dead", PATIENCE, is_dead);
        let mut publisher = publishing.beside(|| Client::connect(publishing.mqtt_addr(), connect("p")));
        for number in 1..=50 {
            publisher.publishes(publish(number, Q1, "t/a", &number.to_string()));
        }
        match fsync {
            // Each acknowledged message is on disk.
            "always" => {
                publishing.kill();
                publishing.restart();
            }
            _ => restart(&mut publishing),
        }
        // The messages are on disk under other numbers now.
        restart(&mut publishing);
        hosts[1].heal();
        for client in [&mut subscriber, &mut member] {
            for number in 1..=50 {
                client.gets(&format!("PUBLISH {number} q1 t/a {number}"));
                client.sends(Packet::PubAck(ack(number)));
            }
            client.waits();
        }
        awaits("the messages are deleted", PATIENCE, || publishing.metric("forward_unacked", &[]) == 0.0);
        restart(&mut publishing);
        await_converged(&[&publishing, &subscribed]);
        subscriber.waits();
        member.waits();
    }
}
