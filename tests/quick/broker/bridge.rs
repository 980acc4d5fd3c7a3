//! Bridges between brokers in this process.

use std::net::SocketAddr;

use rumormq::bridge::{BridgeConfig, Bridges};
use rumormq::broker::{Capabilities, Extras, Limits};
use rumormq::codec::packet::{Packet, PropertySet, Publish};
use support::client::{Q0, Q1, Q2, ack, lasting, options, publish};
use support::node::{Node, runtime};

/// Creates a bridge from `node` to the broker at `address`.
fn bridge(node: &Node, cluster: &str, address: SocketAddr, rest: &str) -> Bridges {
    let text = format!("name = \"b\"\naddress = \"{address}\"\n{rest}");
    let config: BridgeConfig = toml::from_str(&text).expect("a bridge");
    let _guard = runtime().enter();
    let (mut bridges, ..) =
        Bridges::new(&node.broker, &[config], &Default::default(), "n@h", cluster).expect("no files");
    bridges.start();
    bridges
}

const OUT: &str = "topics = [{ filter = \"t/#\", direction = \"out\", qos = 2, remote_prefix = \"r/\" }]";
const IN: &str = "topics = [{ filter = \"t/#\", direction = \"in\", qos = 2, remote_prefix = \"r/\" }]";
const BOTH: &str = "topics = [{ filter = \"t/#\", direction = \"both\", qos = 2 }]";

fn is_up(node: &Node) -> bool {
    metric(node, "rumormq_bridge_up", "b") == 1.0
}

fn metric(node: &Node, name: &str, label: &str) -> f64 {
    let families = node.broker.context.metrics.registry.gather();
    let metrics =
        families.iter().filter(|family| family.name() == name).flat_map(|family| family.get_metric());
    let wanted = metrics.filter(|metric| metric.get_label().iter().any(|pair| pair.value() == label));
    wanted.map(|metric| metric.get_counter().get_value() + metric.get_gauge().get_value()).sum()
}

#[test]
fn messages_go_out_with_their_properties() {
    let (here, there) = (Node::start(), Node::start());
    let mut far = there.connect("far");
    far.subscribes(&[("r/#", options(Q2))], "0x02");
    let _bridge = bridge(&here, "here", there.address, OUT);
    here.awaits("the bridge", || is_up(&here));
    let mut near = here.connect("near");
    near.publishes(publish(1, Q0, "t/0", "zero"));
    far.gets("PUBLISH q0 r/t/0 zero rumormq-bridge:here");
    let set = PropertySet {
        content_type: Some("text"),
        response_topic: Some(rumormq::topic::Topic::new("answer").expect("a topic")),
        user_properties: vec![("k", "v")],
        ..PropertySet::EMPTY
    };
    near.publishes(Publish { properties: set.into(), ..publish(1, Q1, "t/1", "one") });
    far.gets("PUBLISH 1 q1 r/t/1 one type=text response=answer k:v rumormq-bridge:here");
    near.publishes(publish(1, Q2, "t/2", "two"));
    far.gets("PUBLISH 2 q2 r/t/2 two rumormq-bridge:here");
    near.publishes(publish(1, Q1, "other", "x"));
    near.publishes(Publish { retain: true, ..publish(1, Q1, "t/3", "kept") });
    far.gets("PUBLISH 3 q1 r/t/3 kept rumormq-bridge:here");
    let mut later = there.connect("later");
    later.subscribes(&[("r/t/3", options(Q0))], "0x00");
    later.gets("PUBLISH q0 r/t/3 kept retain rumormq-bridge:here");
    far.waits();
}

#[test]
fn messages_come_in() {
    for version in [4, 5] {
        let (here, there) = (Node::start(), Node::start());
        let mut near = here.connect("near");
        near.subscribes(&[("#", options(Q2))], "0x02");
        let _bridge = bridge(&here, "here", there.address, &format!("version = {version}\n{IN}"));
        here.awaits("the bridge", || there.broker.census.take().subscriptions == 1);
        let mut far = there.connect("far");
        far.publishes(publish(1, Q1, "r/t/1", "one"));
        near.gets("PUBLISH 1 q1 t/1 one rumormq-bridge:>here");
        far.publishes(publish(1, Q2, "r/t/2", "two"));
        near.gets("PUBLISH 2 q2 t/2 two rumormq-bridge:>here");
        far.publishes(publish(1, Q0, "t/3", "not bridged"));
        near.waits();
    }
}

/// If this node refused a message, the bridge's connection would end each time it comes.
#[test]
fn incoming_messages_respect_the_limits_of_this_node() {
    let capabilities = Capabilities { max_qos: Q1, retain_available: false, ..Capabilities::default() };
    let (here, there) = (Node::with(Limits { capabilities, ..Limits::default() }), Node::start());
    let mut near = here.connect("near");
    near.subscribes(&[("#", options(Q2))], "0x01");
    let _bridge = bridge(&here, "here", there.address, IN);
    here.awaits("the bridge", || there.broker.census.take().subscriptions == 1);
    let mut far = there.connect("far");
    far.publishes(Publish { retain: true, ..publish(1, Q2, "r/t/1", "one") });
    near.gets("PUBLISH 1 q1 t/1 one rumormq-bridge:>here");
}

/// A bridge would take messages from other members of a group, and not pass them on.
#[test]
fn a_bridge_gets_no_subscriptions_that_all_clients_get() {
    let auto_subscribe = vec![toml::from_str("topic = \"$share/g/jobs\"").expect("a subscription")];
    let here = Node::with_extras(Limits::default(), Extras { auto_subscribe, ..Extras::default() });
    let there = Node::start();
    let _bridge = bridge(&here, "here", there.address, OUT);
    here.awaits("the bridge", || is_up(&here));
    assert_eq!(here.broker.census.take().subscriptions, 1);
}

/// A message that was acknowledged here before the other broker could be reached arrives there exactly once.
#[test]
fn messages_wait_for_a_broker_that_is_away() {
    let (here, there) = (Node::start(), Node::start());
    let mut far = there.connect_with(lasting("far", 1000));
    far.subscribes(&[("r/#", options(Q2))], "0x02");
    // No broker listens there yet.
    let gate = std::net::TcpListener::bind("127.0.0.1:0").expect("a port");
    let address = gate.local_addr().expect("bound");
    drop(gate);
    let _bridge = bridge(&here, "here", address, OUT);
    here.awaits("its session", || here.broker.census.take().subscriptions == 1);
    let mut near = here.connect("near");
    for (id, qos) in [(1, Q1), (2, Q2), (3, Q1)] {
        near.sends(Packet::Publish(publish(id, qos, "t", &id.to_string())));
        near.gets(&match qos {
            Q2 => format!("PUBREC {id}"),
            _ => format!("PUBACK {id}"),
        });
    }
    let forwarder = Forwarder::start(address, there.address);
    far.gets("PUBLISH 1 q1 r/t 1 rumormq-bridge:here");
    far.gets("PUBLISH 2 q2 r/t 2 rumormq-bridge:here");
    far.gets("PUBLISH 3 q1 r/t 3 rumormq-bridge:here");
    here.awaits("acknowledged", || here.broker.census.take().inflight == 0);
    drop(forwarder);
}

/// The connection between both breaks again and again while messages go in both directions. QoS 2 messages arrive once
/// and in order.
#[test]
fn connections_that_break_lose_and_repeat_nothing() {
    const MESSAGES: u16 = 300;
    let (here, there) = (Node::start(), Node::start());
    let gate = std::net::TcpListener::bind("127.0.0.1:0").expect("a port");
    let address = gate.local_addr().expect("bound");
    drop(gate);
    let forwarder = Forwarder::start(address, there.address);
    let topics = "topics = [{ filter = \"out\", direction = \"out\", qos = 2 }, { filter = \"in\", direction = \"in\", qos = 2 }]";
    let _bridge = bridge(&here, "here", address, topics);
    here.awaits("the bridge", || is_up(&here) && there.broker.census.take().subscriptions == 1);
    let mut far = there.connect("far");
    far.subscribes(&[("out", options(Q2))], "0x02");
    let mut near = here.connect("near");
    near.subscribes(&[("in", options(Q2))], "0x02");
    std::thread::scope(|scope| {
        for (node, topic) in [(&here, "out"), (&there, "in")] {
            scope.spawn(move || {
                let mut publisher = node.connect("p");
                for n in 1..=MESSAGES {
                    publisher.publishes(publish(n, Q2, topic, &n.to_string()));
                }
            });
        }
        for client in [&mut far, &mut near] {
            let forwarder = &forwarder;
            scope.spawn(move || {
                let (mut next, mut open) = (1, 0);
                while next <= MESSAGES || open > 0 {
                    let frame = client.frame().expect("open");
                    match frame.packet() {
                        Packet::Publish(publish) => {
                            assert_eq!(publish.payload, next.to_string().as_bytes());
                            client.sends(Packet::PubRec(ack(publish.packet_id.expect("QoS 2").get())));
                            next += 1;
                            open += 1;
                            if next % 60 == 0 {
                                forwarder.cut();
                            }
                        }
                        Packet::PubRel(released) => {
                            client.sends(Packet::PubComp(ack(released.packet_id.get())));
                            open -= 1;
                        }
                        other => panic!("{other:?}"),
                    }
                }
            });
        }
    });
    far.waits();
    near.waits();
}

/// Waits until the bridges of these nodes pass on no more messages. Returns how many they have passed on.
fn await_silence(nodes: &[&Node]) -> f64 {
    let total = |node: &&Node| metric(node, "rumormq_bridge_messages_total", "b");
    let quiet = std::cell::Cell::new((0, 0.0));
    nodes[0].awaits("silence", || {
        let (looks, last) = quiet.get();
        let now = nodes.iter().map(total).sum();
        let unacknowledged: usize = nodes.iter().map(|node| node.broker.census.take().inflight).sum();
        quiet.set((if now == last && unacknowledged == 0 { looks + 1 } else { 0 }, now));
        looks > 20
    });
    quiet.get().1
}

/// Each node has a bridge to the next for the same topics, in different versions, and with different cluster names.
#[test]
fn messages_do_not_loop_between_bridges() {
    for (version, names) in [(5, &["a", "b"][..]), (4, &["a", "b"]), (4, &["a", "a"]), (4, &["a", "b", "c"])]
    {
        let nodes: Vec<Node> = names.iter().map(|_| Node::start()).collect();
        let to_next = |index: usize| {
            let next = nodes[(index + 1) % nodes.len()].address;
            bridge(&nodes[index], names[index], next, &format!("version = {version}\n{BOTH}"))
        };
        let _bridges: Vec<Bridges> = (0..nodes.len()).map(to_next).collect();
        let is_bridged = |node: &Node| is_up(node) && node.broker.census.take().subscriptions == 2;
        nodes[0].awaits("the bridges", || nodes.iter().all(is_bridged));
        let mut far = nodes[1].connect("far");
        far.subscribes(&[("t/1", options(Q1))], "0x01");
        let mut near = nodes[0].connect("near");
        // A repeated publish is a second message.
        near.publishes(publish(1, Q1, "t/1", "x"));
        near.publishes(publish(2, Q1, "t/1", "x"));
        for _ in 0..2 {
            let frame = far.frame().expect("open");
            let Packet::Publish(publish) = frame.packet() else { panic!("{:?}", frame.packet()) };
            far.sends(Packet::PubAck(ack(publish.packet_id.expect("QoS 1").get())));
        }
        drop(far);
        let passed = await_silence(&nodes.iter().collect::<Vec<_>>());
        assert!(passed < 24.0, "{version} {names:?}: {passed}");
    }
}

#[test]
fn the_session_of_a_bridge_is_its_own() {
    let node = Node::start();
    let mut thief = node.start_connect(support::client::connect("$bridge/b/n@h"));
    thief.gets("CONNACK 0x85");
}

/// Passes bytes on, until it is told to close all connections.
struct Forwarder {
    cuts: std::sync::Arc<tokio::sync::Notify>,
    task: tokio::task::JoinHandle<()>,
}

impl Forwarder {
    fn start(from: SocketAddr, to: SocketAddr) -> Forwarder {
        let cuts = std::sync::Arc::new(tokio::sync::Notify::new());
        let cut = cuts.clone();
        let task = runtime().spawn(async move {
            let listener = tokio::net::TcpListener::bind(from).await.expect("the port is free still");
            loop {
                let (mut near, _) = listener.accept().await.expect("a connection");
                let cut = cut.clone();
                tokio::spawn(async move {
                    let mut far = tokio::net::TcpStream::connect(to).await.expect("the broker listens");
                    tokio::select! {
                        _ = tokio::io::copy_bidirectional(&mut near, &mut far) => {}
                        () = cut.notified() => {}
                    }
                });
            }
        });
        Forwarder { cuts, task }
    }

    fn cut(&self) {
        self.cuts.notify_waiters();
    }
}

impl Drop for Forwarder {
    fn drop(&mut self) {
        self.task.abort();
    }
}
