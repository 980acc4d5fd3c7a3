//! A node whose machine is gone for good, with its sessions: another node has a replica of them.

use std::time::{Duration, Instant};

use rumormq::codec::packet::{Connect, Packet, PropertySet, Publish, Will};
use rumormq::topic::Topic;
use support::client::{Client, Q0, Q1, Q2, ack, connect, lasting, options, publish};
use support::processes::{Launch, PATIENCE, Process, await_converged, awaits};

use super::DataDir;

/// A client that ends its session with its connection, and has a will.
fn mortal<'a>(id: &'a str, topic: &'a str) -> Connect<'a> {
    let properties = PropertySet::EMPTY.into();
    let will = Will {
        topic: Topic::new(topic).expect("a topic"),
        payload: b"gone",
        qos: Q1,
        retain: false,
        properties,
    };
    Connect { will: Some(will), ..connect(id) }
}

/// Each will is published by the node that still has it, unless its client has connected again.
#[test]
#[ignore = "slow"]
fn wills_outlive_the_machine_and_the_process() {
    let dir = DataDir::new("mortal");
    let witness = Launch::new("n2").start();
    let mut restarted = dir.launch("n3").join(witness.cluster_addr()).start();
    let mut lost = Launch::new("n1").join(witness.cluster_addr()).start();
    await_converged(&[&witness, &restarted, &lost]);
    for node in [&witness, &restarted, &lost] {
        await_copied(node);
    }
    let mut listener = Client::connect(witness.mqtt_addr(), connect("listener"));
    listener.subscribes(&[("will/#", options(Q0))], "0x00");
    let mut clients = Vec::new();
    for (node, name) in [(&lost, "lost"), (&restarted, "restarted")] {
        for fate in ["gone", "back"] {
            let (id, topic) = (format!("{fate}-{name}"), format!("will/{fate}/{name}"));
            clients.push(Client::connect(node.mqtt_addr(), mortal(&id, &topic)));
        }
    }
    awaits("everything is kept", PATIENCE, || restarted.metric("unsaved_changes", &[]) == 0.0);
    std::thread::sleep(Duration::from_secs(1)); // Nobody waits for the replica of a will.
    lost.kill();
    restarted.kill();
    restarted.restart();
    let _back = ["back-lost", "back-restarted"].map(|id| Client::connect(witness.mqtt_addr(), connect(id)));
    assert_eq!(topics(&mut listener, 2), ["will/gone/lost", "will/gone/restarted"]);
    std::thread::sleep(Duration::from_secs(2));
    listener.waits();
}

/// Returns the topics of the next `count` messages.
fn topics(listener: &mut Client, count: usize) -> Vec<String> {
    let (began, mut heard) = (Instant::now(), Vec::new());
    while heard.len() < count && began.elapsed() < 3 * PATIENCE {
        listener.sends(Packet::PingReq);
        let frame = listener.frame().expect("an answer");
        match frame.packet() {
            Packet::Publish(publish) => heard.push(publish.topic.expect("a topic").as_str().to_owned()),
            _ => std::thread::sleep(Duration::from_millis(100)),
        }
    }
    heard.sort();
    heard
}

/// Without replicas of sessions, another node still has the wills. When the node is back with its sessions, it does not
/// publish them again.
#[test]
#[ignore = "slow"]
fn wills_are_published_once_without_copies_of_sessions() {
    let dir = DataDir::new("wills-only");
    let launch = |name| dir.launch(name).flag("--session-copies", "1");
    let witness = launch("n2").start();
    let mut lost = launch("n1").join(witness.cluster_addr()).start();
    await_converged(&[&witness, &lost]);
    let mut listener = Client::connect(witness.mqtt_addr(), connect("listener"));
    listener.subscribes(&[("will/#", options(Q0))], "0x00");
    let lasts = |id, topic| Connect { properties: lasting(id, 3600).properties, ..mortal(id, topic) };
    let _clients = [
        mortal("ends", "will/ends"),
        lasts("lasts", "will/lasts"),
        mortal("returns", "will/returns"),
        lasts("returns-too", "will/returns-too"),
    ]
    .map(|client| Client::connect(lost.mqtt_addr(), client));
    let mut leaves = Client::connect(lost.mqtt_addr(), lasts("leaves", "will/leaves"));
    leaves.sends(Packet::PingReq);
    leaves.gets("PINGRESP");
    leaves.disconnects();
    std::thread::sleep(Duration::from_secs(2)); // Nobody waits for the replica of a will.
    lost.kill();
    let _back = ["returns", "returns-too"]
        .map(|id| Client::connect(witness.mqtt_addr(), Connect { clean_start: true, ..connect(id) }));
    assert_eq!(topics(&mut listener, 2), ["will/ends", "will/lasts"]);
    lost.restart();
    awaits("its wills are not needed", PATIENCE, || lost.metric("unsaved_changes", &[]) == 0.0);
    std::thread::sleep(Duration::from_secs(11)); // It would publish them after ten seconds.
    listener.waits();
}

/// Three nodes, of which the first has sessions.
fn cluster() -> [Process; 3] {
    let first = Launch::new("n1").start();
    let others = ["n2", "n3"].map(|name| Launch::new(name).join(first.cluster_addr()).start());
    let [second, third] = others;
    await_converged(&[&first, &second, &third]);
    [first, second, third]
}

#[track_caller]
fn await_copied(node: &Process) {
    awaits("another node has a copy", PATIENCE, || node.metric("session_copies", &[]) == 2.0);
}

/// The machine loses its power, so its links stay open. The client comes to another node at once.
#[test]
#[ignore = "slow"]
fn a_session_outlives_a_power_cut() {
    for at in [0, 1] {
        let [lost, second, third] = cluster();
        awaits("the others know who has the copy", PATIENCE, || {
            [&second, &third].iter().all(|node| {
                let members = node.cluster().members;
                members.iter().any(|member| member.name == lost.name() && member.copy.is_some())
            })
        });
        let mut subscriber = Client::connect(lost.mqtt_addr(), lasting("s", 3600));
        subscriber.subscribes(&[("t", options(Q1))], "0x01");
        subscriber.vanishes();
        Client::connect(second.mqtt_addr(), connect("p")).publishes(publish(1, Q1, "t", "queued"));
        lost.freeze();
        let mut subscriber = Client::start([&second, &third][at].mqtt_addr(), lasting("s", 3600));
        subscriber.gets("CONNACK 0x00 present");
        // The lost node may have used the first identifiers.
        let frame = subscriber.frame().expect("its message");
        let Packet::Publish(queued) = frame.packet() else { panic!("{:?}", frame.packet()) };
        assert_eq!(queued.payload, b"queued");
        assert!(queued.packet_id.is_some_and(|id| (16_000..=50_067).contains(&id.get())), "{queued:?}");
    }
}

/// Sessions are moving to a node when that is lost. Each of them is at a different point of its move.
#[test]
#[ignore = "slow"]
fn sessions_outlive_the_node_that_they_move_to() {
    const SESSIONS: usize = 100;
    let [former, mut lost, third] = cluster();
    await_copied(&lost);
    let session = |number: usize| format!("s{number}");
    for number in 0..SESSIONS {
        let mut subscriber = Client::connect(former.mqtt_addr(), lasting(&session(number), 3600));
        subscriber.subscribes(&[(&format!("t/{number}"), options(Q1))], "0x01");
        subscriber.vanishes();
    }
    let mut publisher = Client::connect(former.mqtt_addr(), connect("p"));
    assert_eq!(publish_to(&mut publisher, 0..SESSIONS, "queued").len(), SESSIONS);
    let connect = |number| Client::start(lost.mqtt_addr(), lasting(&session(number), 3600));
    let mut moving: Vec<Client> = (0..SESSIONS).map(connect).collect();
    moving[SESSIONS / 2].gets("CONNACK 0x00 present");
    lost.kill();
    drop(moving);
    for number in 0..SESSIONS {
        let mut subscriber = Client::start(third.mqtt_addr(), lasting(&session(number), 3600));
        subscriber.gets("CONNACK 0x00 present");
        let frame = subscriber.frame().expect("its message");
        assert!(
            matches!(frame.packet(), Packet::Publish(publish) if publish.payload == b"queued"),
            "{number}"
        );
    }
}

/// The machine is lost before the others have heard who has the replica.
#[test]
#[ignore = "slow"]
fn a_session_is_found_without_knowing_who_has_its_copy() {
    for at in [0, 1] {
        let slow = |name| Launch::new(name).flag("--gossip-interval", "1s");
        let mut lost = slow("n1").start();
        let second = slow("n2").join(lost.cluster_addr()).start();
        let third = slow("n3").join(lost.cluster_addr()).start();
        await_converged(&[&lost, &second, &third]);
        await_copied(&lost);
        let mut subscriber = Client::connect(lost.mqtt_addr(), lasting("s", 3600));
        subscriber.subscribes(&[("t", options(Q1))], "0x01");
        subscriber.vanishes();
        lost.kill();
        let next = [&second, &third][at];
        Client::start(next.mqtt_addr(), lasting("s", 3600)).gets("CONNACK 0x00 present");
    }
}

/// The client gets messages that were queued or in flight, and those that were published before and after other nodes
/// noticed the loss.
#[test]
fn a_session_outlives_its_machine() {
    for (at, has_power) in [(0, true), (1, true), (0, false), (1, false)] {
        println!("the client comes to n{}, the machine has power: {has_power}", at + 2);
        let [mut lost, second, third] = cluster();
        await_copied(&lost);
        let mut subscriber = Client::connect(lost.mqtt_addr(), lasting("s", 3600));
        subscriber.subscribes(&[("t/#", options(Q2))], "0x02");
        let mut publishers = [(&lost, "p1"), (&second, "p2"), (&third, "p3")]
            .map(|(node, id)| Client::connect(node.mqtt_addr(), connect(id)));
        publishers[0].publishes(publish(1, Q2, "t/0", "in flight"));
        subscriber.gets("PUBLISH 1 q2 t/0 in flight");
        subscriber.vanishes();
        for (id, publisher) in publishers.iter_mut().enumerate() {
            publisher.publishes(publish(7, Q1, &format!("t/{id}"), "queued"));
        }
        match has_power {
            true => lost.kill(),
            false => lost.freeze(), // Its links stay open.
        }
        for publisher in &mut publishers[1..] {
            publisher.publishes(publish(8, Q2, "t/late", "nobody has noticed"));
        }
        let mut subscriber = Client::start([&second, &third][at].mqtt_addr(), lasting("s", 3600));
        subscriber.gets("CONNACK 0x00 present");
        for publisher in &mut publishers[1..] {
            publisher.publishes(publish(9, Q1, "t/later", "it is known"));
        }
        let mut received = Vec::new();
        while received.len() < 8 {
            let frame = subscriber.frame().expect("a message is missing");
            match frame.packet() {
                Packet::Publish(Publish { packet_id: Some(id), topic, payload, qos, .. }) => {
                    let topic = topic.expect("a topic").as_str().to_owned();
                    received.push((topic, String::from_utf8_lossy(payload).into_owned()));
                    let answer = ack(id.get());
                    subscriber.sends(if qos == Q1 { Packet::PubAck(answer) } else { Packet::PubRec(answer) });
                }
                Packet::PubRel(release) => subscriber.sends(Packet::PubComp(ack(release.packet_id.get()))),
                other => panic!("not for a subscriber: {other:?}"),
            }
        }
        received.sort();
        let expected = [
            ("t/0", "in flight"),
            ("t/0", "queued"),
            ("t/1", "queued"),
            ("t/2", "queued"),
            ("t/late", "nobody has noticed"),
            ("t/late", "nobody has noticed"),
            ("t/later", "it is known"),
            ("t/later", "it is known"),
        ];
        assert_eq!(received, expected.map(|(topic, payload)| (topic.to_owned(), payload.to_owned())));
    }
}

#[test]
#[ignore = "slow"]
fn sessions_outlive_their_machine_under_load() {
    lose_machine(300);
}

#[test]
#[ignore = "long: takes minutes"]
fn long_ten_thousand_sessions_outlive_their_machine_under_load() {
    lose_machine(10_000);
}

/// Publishes a message to each of these sessions, and returns those that were acknowledged.
fn publish_to(publisher: &mut Client, sessions: std::ops::Range<usize>, payload: &str) -> Vec<usize> {
    let topics: Vec<_> = sessions.clone().map(|session| format!("t/{session}")).collect();
    for (id, topic) in (1..).zip(&topics) {
        if publisher.try_sends(Packet::Publish(publish(id, Q1, topic, payload))).is_err() {
            break;
        }
    }
    let mut acknowledged = Vec::new();
    while acknowledged.len() < sessions.len()
        && let Some(frame) = publisher.frame()
    {
        let Packet::PubAck(ack) = frame.packet() else { panic!("not for a publisher") };
        acknowledged.push(sessions.start + usize::from(ack.packet_id.get()) - 1);
    }
    acknowledged
}

/// One of three nodes is lost with its sessions while messages are published for them, on that node and on another one.
fn lose_machine(sessions: usize) {
    const BATCH: usize = 50;
    let [mut lost, second, third] = cluster();
    await_copied(&lost);
    for session in 0..sessions {
        let (id, topic) = (format!("s{session}"), format!("t/{session}"));
        let mut client = Client::connect(lost.mqtt_addr(), lasting(&id, 3600));
        client.subscribes(&[(&topic, options(Q1))], "0x01");
        client.vanishes();
    }
    let mut witness = Client::connect(third.mqtt_addr(), connect("witness"));
    witness.subscribes(&[("will/#", options(Q0))], "0x00");
    let wills: Vec<_> = (0..100).map(|it| (format!("mortal{it}"), format!("will/{it}"))).collect();
    let mortals: Vec<_> =
        wills.iter().map(|(id, topic)| Client::connect(lost.mqtt_addr(), mortal(id, topic))).collect();

    // The messages that each session has to get.
    let mut owed: Vec<Vec<&str>> = vec![Vec::new(); sessions];
    let (batches, half) = (|| (0..sessions).step_by(BATCH), sessions / 2);
    let mut local = Client::connect(lost.mqtt_addr(), connect("local"));
    let mut remote = Client::connect(second.mqtt_addr(), connect("remote"));
    for begin in batches() {
        let batch = begin..sessions.min(begin + BATCH);
        if (half..half + BATCH).contains(&begin) {
            println!("the machine is lost");
            lost.kill();
        }
        publish_to(&mut remote, batch.clone(), "remote").into_iter().for_each(|it| owed[it].push("remote"));
        if begin < half {
            publish_to(&mut local, batch, "local").into_iter().for_each(|it| owed[it].push("local"));
        }
    }
    assert!(owed.iter().all(|owed| owed.contains(&"remote")), "each was acknowledged");
    println!("the clients come back");
    let (mut received, mut twice) = (0, 0);
    for (session, mut owed) in owed.into_iter().enumerate() {
        let id = format!("s{session}");
        let mut client = Client::start([&second, &third][session % 2].mqtt_addr(), lasting(&id, 3600));
        client.gets("CONNACK 0x00 present");
        while !owed.is_empty() {
            let frame = client.frame().unwrap_or_else(|| panic!("{id} misses {owed:?}"));
            let Packet::Publish(Publish { packet_id: Some(packet_id), payload, .. }) = frame.packet() else {
                panic!("{id} misses {owed:?}")
            };
            received += 1;
            match owed.iter().position(|owed| owed.as_bytes() == payload) {
                Some(place) => drop(owed.swap_remove(place)),
                None => twice += 1,
            }
            client.sends(Packet::PubAck(ack(packet_id.get())));
        }
    }
    println!("{received} messages arrived, {twice} of them twice");
    let mut heard: Vec<String> = Vec::new();
    let began = Instant::now();
    while heard.len() < wills.len() && began.elapsed() < 3 * PATIENCE {
        witness.sends(Packet::PingReq);
        while let Packet::Publish(publish) = witness.frame().expect("an answer").packet() {
            heard.push(publish.topic.expect("a topic").as_str().to_owned());
        }
        std::thread::sleep(Duration::from_millis(100));
    }
    heard.sort();
    let mut expected: Vec<_> = wills.into_iter().map(|(_, topic)| topic).collect();
    expected.sort();
    assert_eq!(heard, expected, "each will once");
    drop(mortals);
}

/// A node that is stopped or leaves, and has no data directory.
#[test]
#[ignore = "slow"]
fn a_session_outlives_the_end_of_its_node() {
    for leaves in [false, true] {
        println!("the node leaves: {leaves}");
        let [mut gone, second, third] = cluster();
        await_copied(&gone);
        let mut subscriber = Client::connect(gone.mqtt_addr(), lasting("s", 3600));
        subscriber.subscribes(&[("t", options(Q1))], "0x01");
        subscriber.vanishes();
        let mut publisher = Client::connect(second.mqtt_addr(), connect("p"));
        publisher.publishes(publish(1, Q1, "t", "before"));
        match leaves {
            true => assert_eq!(gone.post("/api/v1/leave"), 202),
            false => gone.terminate(),
        }
        gone.wait();
        if leaves {
            // Nobody keeps messages for a node that has left, so its keeper takes the sessions at once.
            awaits("the session is elsewhere", PATIENCE, || {
                [&second, &third].iter().any(|node| node.metric("sessions", &[]) > 0.0)
            });
        }
        publisher.publishes(publish(2, Q1, "t", "after"));
        let mut subscriber = Client::start(third.mqtt_addr(), lasting("s", 3600));
        subscriber.gets("CONNACK 0x00 present");
        // A node that has not handed the session over may have used the first identifiers.
        for expected in ["before", "after"] {
            let frame = subscriber.frame().expect("a message");
            assert!(
                matches!(frame.packet(), Packet::Publish(it) if it.payload == expected.as_bytes()),
                "{expected}"
            );
        }
    }
}
