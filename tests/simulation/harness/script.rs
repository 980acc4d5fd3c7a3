//! A cluster and clients for tests that say each step. Each call lets simulated time pass until it is done.

use std::collections::BTreeSet;
use std::io;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use rumormq::admin::view::{ClusterView, MemberState};
use rumormq::codec::Packet;
use rumormq::codec::packet::{
    PacketId, Properties, PropertySet, ProtocolVersion, Publish, QoS, SubscriptionOptions, Unsubscribe,
};
use rumormq::config::Config;
use rumormq::emulation::NetworkProfile;
use tokio::sync::mpsc;

use crate::harness::layout::Layout;
use crate::harness::mqtt::{self, Connection, EXPIRY_SECS, KEEP_ALIVE_SECS, Login};
use crate::harness::nodes::{Nodes, name_of};
use crate::harness::world::{HostId, Millis};

/// The longest time for anything that needs no timer.
pub const SOON: Millis = 5_000;

pub struct Script {
    pub nodes: Nodes,
    /// The longest time for a CONNACK.
    pub connect_within: Millis,
    last_client: HostId,
}

/// A client on a machine of its own. It acknowledges all that it gets.
pub struct Client {
    pub host: HostId,
    /// Session Present of its CONNACK.
    pub had_session: bool,
    orders: mpsc::UnboundedSender<Order>,
    seen: Arc<Mutex<Seen>>,
}

enum Order {
    Subscribe { filter: &'static str, no_local: bool },
    Unsubscribe(&'static str),
    Send(Packet<'static>),
    Publish { topic: String, payload: String, retain: bool },
}

#[derive(Default)]
struct Seen {
    /// The number of CONNACKs, SUBACKs, UNSUBACKs and PUBACKs.
    answers: usize,
    /// The number of PUBACKs with an error.
    refusals: usize,
    /// The number of messages with the retain flag.
    flagged: usize,
    had_session: bool,
    payloads: Vec<String>,
    topics: BTreeSet<String>,
    packet_ids: Vec<PacketId>,
}

impl Script {
    /// Starts this many nodes with data directories, numbered from 1, and waits until they have converged.
    pub fn new(seed: u64, count: usize, configure: fn(&mut Config)) -> Script {
        Script::with_layout(seed, count, None, configure)
    }

    /// Like [`Script::new`], with sites.
    pub fn with_layout(
        seed: u64,
        count: usize,
        layout: Option<Layout>,
        configure: fn(&mut Config),
    ) -> Script {
        let mut script =
            Script { nodes: Nodes::new(seed, true), connect_within: SOON, last_client: count.max(100) };
        (script.nodes.configure, script.nodes.layout) = (configure, layout);
        for node in 1..=count {
            match node {
                ..=10 => script.start(node),
                _ => script.nodes.start(node),
            }
        }
        script
            .awaits("all are ready", 6 * SOON, |script| (1..=count).all(|node| script.nodes.is_ready(node)));
        script.await_converged(if layout.is_some() { 4 * SOON } else { SOON });
        script
    }

    /// Like [`Script::new`], with default settings. Only the pairs that `is_wired` accepts reach each other, the lower number
    /// first. Each node joins the one before it.
    pub fn wired(seed: u64, count: usize, is_wired: impl Fn(HostId, HostId) -> bool) -> Script {
        let mut script = Script { nodes: Nodes::new(seed, true), connect_within: SOON, last_client: 100 };
        script.nodes.joins_neighbour = true;
        for node in 1..=count {
            let unwired: Vec<_> = (1..node).filter(|other| !is_wired(*other, node)).collect();
            script.separate(&[node], &unwired, true);
            script.start(node);
        }
        script.await_converged(SOON);
        script
    }

    /// Starts this many nodes at once on a named network, with default settings. Waits until they have converged, for at most `limit`.
    pub fn on_network(seed: u64, count: usize, network: NetworkProfile, limit: Millis) -> Script {
        Script::configured_on(seed, count, network, limit, |_| {})
    }

    /// Like [`Script::on_network`], with other settings.
    pub fn configured_on(
        seed: u64,
        count: usize,
        network: NetworkProfile,
        limit: Millis,
        configure: fn(&mut Config),
    ) -> Script {
        let mut nodes = Nodes::new(seed, true);
        nodes.configure = configure;
        nodes.world.network().emulate(network);
        Script::with_nodes(nodes, count, limit)
    }

    /// Like [`Script::on_network`], for nodes whose world is prepared.
    pub fn with_nodes(nodes: Nodes, count: usize, limit: Millis) -> Script {
        let mut script = Script { nodes, connect_within: 2 * SOON, last_client: 100 };
        (1..=count).for_each(|node| script.nodes.start(node));
        script.awaits("all are ready", limit, |script| (1..=count).all(|node| script.nodes.is_ready(node)));
        script.await_converged(limit.saturating_sub(script.nodes.world.now()));
        script
    }

    pub fn start(&mut self, node: HostId) {
        self.nodes.start(node);
        self.awaits("a node is ready", 3 * SOON, |script| script.nodes.is_ready(node));
    }

    /// Starts nodes in turn, each with only the earlier ones as seeds. So empty nodes serve clients apart from their cluster.
    pub fn start_apart(&mut self, nodes: &[HostId]) {
        for (at, &node) in nodes.iter().enumerate() {
            self.nodes.start_with_seeds(node, &nodes[..at]);
            self.awaits("a node is ready", 3 * SOON, |script| script.nodes.is_ready(node));
        }
    }

    #[track_caller]
    pub fn awaits(&mut self, what: &str, limit: Millis, mut holds: impl FnMut(&mut Script) -> bool) {
        let end = self.nodes.world.now() + limit;
        while !holds(self) {
            assert!(self.nodes.world.now() < end, "not within {limit} ms: {what}");
            self.nodes.world.run((limit / 500).max(5));
        }
    }

    pub fn view(&mut self, node: HostId) -> ClusterView {
        self.nodes.ask(node, |view| view.cluster()).expect("the node answers")
    }

    /// Returns the state of a member as a node sees it.
    pub fn state(&mut self, node: HostId, of: HostId) -> Option<MemberState> {
        self.view(node).members.iter().rfind(|it| it.name == name_of(of).as_str()).map(|it| it.state)
    }

    /// Returns the node that has the replica of this one.
    pub fn keeper_of(&mut self, node: HostId) -> HostId {
        self.nodes.keeper_of(node).expect("the node has a keeper")
    }

    /// Waits until each node has converged, and knows each member once and as alive.
    #[track_caller]
    pub fn await_converged(&mut self, limit: Millis) {
        let members = self.nodes.members();
        let is_whole = |view: ClusterView| {
            view.converged
                && view.members.len() == members.len()
                && view.members.iter().all(|member| member.state == MemberState::Alive)
        };
        self.awaits("all converge", limit, |script| members.iter().all(|node| is_whole(script.view(*node))));
    }

    /// Cuts or heals all network links between two groups of nodes.
    pub fn separate(&mut self, one: &[HostId], other: &[HostId], is_cut: bool) {
        for (one, other) in one.iter().flat_map(|one| other.iter().map(move |other| (*one, *other))) {
            [(one, other), (other, one)]
                .into_iter()
                .for_each(|way| self.nodes.world.network().cut(way, is_cut));
        }
    }

    pub fn connect(&mut self, node: HostId, login: Login<'static>) -> Client {
        self.connect_for(node, login, EXPIRY_SECS)
    }

    /// Like [`Script::connect`]. A persistent session has this expiry interval.
    pub fn connect_for(&mut self, node: HostId, login: Login<'static>, expiry_secs: u32) -> Client {
        let client = self.begin_connect(node, login, expiry_secs);
        self.awaits("CONNACK", self.connect_within, |_| client.answers() > 0);
        let had_session = client.seen.lock().had_session;
        Client { had_session, ..client }
    }

    /// Like [`Script::connect_for`], but does not wait for the CONNACK.
    pub fn begin_connect(&mut self, node: HostId, login: Login<'static>, expiry_secs: u32) -> Client {
        self.last_client += 1;
        let (orders, ordered) = mpsc::unbounded_channel();
        let client = Client { host: self.last_client, had_session: false, orders, seen: Arc::default() };
        let seen = client.seen.clone();
        self.nodes
            .world
            .start(client.host, async move { drop(serve(node, (login, expiry_secs), ordered, seen).await) });
        client
    }

    /// Connects a client whose session ends with its connection.
    pub fn client(&mut self, node: HostId, id: &'static str) -> Client {
        self.connect(node, Login { id, version: ProtocolVersion::V500, lasts: false, will: None })
    }

    pub fn subscriber(&mut self, node: HostId, id: &'static str, filter: &'static str) -> Client {
        let client = self.client(node, id);
        self.subscribe(&client, filter);
        client
    }

    pub fn subscribe(&mut self, client: &Client, filter: &'static str) {
        self.order(client, Order::Subscribe { filter, no_local: false });
    }

    pub fn subscribe_no_local(&mut self, client: &Client, filter: &'static str) {
        self.order(client, Order::Subscribe { filter, no_local: true });
    }

    pub fn subscribe_with(&mut self, client: &Client, filter: &'static str, options: SubscriptionOptions) {
        self.order(
            client,
            Order::Send(Packet::Subscribe(support::packets::subscribe(1, &[(filter, options)]))),
        );
    }

    pub fn unsubscribe(&mut self, client: &Client, filter: &'static str) {
        self.order(client, Order::Unsubscribe(filter));
    }

    /// Publishes with QoS 1, and waits for the acknowledgement.
    pub fn publish(&mut self, client: &Client, topic: &str, payload: &str, retain: bool) {
        self.order(client, Order::Publish { topic: topic.to_owned(), payload: payload.to_owned(), retain });
        assert_eq!(client.seen.lock().refusals, 0, "a publish is refused");
    }

    /// Like [`Script::publish`]. Returns whether the message is accepted.
    pub fn try_publish(&mut self, client: &Client, topic: &str, payload: &str) -> bool {
        self.order(
            client,
            Order::Publish { topic: topic.to_owned(), payload: payload.to_owned(), retain: false },
        );
        std::mem::take(&mut client.seen.lock().refusals) == 0
    }

    fn order(&mut self, client: &Client, order: Order) {
        let answers = client.seen.lock().answers;
        assert!(client.orders.send(order).is_ok(), "the client is disconnected");
        self.awaits("an acknowledgement", 2 * SOON, |_| client.seen.lock().answers > answers);
    }

    /// Returns the payloads that a client has got since the last call, and gets in the next second.
    pub fn payloads(&mut self, client: &Client) -> Vec<String> {
        self.nodes.world.run(1000);
        client.take_payloads()
    }
}

impl Client {
    /// Publishes a retained message, and does not wait.
    pub fn retain(&self, topic: &'static str, payload: &'static str, qos: QoS) {
        let publish = Publish { retain: true, ..mqtt::publish(topic, payload, qos, PacketId::MIN) };
        assert!(
            self.orders.send(Order::Send(Packet::Publish(publish))).is_ok(),
            "the client is disconnected"
        );
    }

    /// Like [`Client::retain`], for any bytes and with QoS 0.
    pub fn retain_bytes(&self, topic: &'static str, payload: &'static [u8]) {
        let empty = mqtt::publish(topic, "", QoS::AtMostOnce, PacketId::MIN);
        let order = Order::Send(Packet::Publish(Publish { retain: true, payload, ..empty }));
        assert!(self.orders.send(order).is_ok(), "the client is disconnected");
    }

    /// Subscribes, and does not wait.
    pub fn add_filter(&self, filter: &'static str) {
        let order = Order::Subscribe { filter, no_local: false };
        assert!(self.orders.send(order).is_ok(), "the client is disconnected");
    }

    /// Returns the number of messages that the client has got with the retain flag.
    pub fn flagged(&self) -> usize {
        self.seen.lock().flagged
    }

    pub fn is_connected(&self) -> bool {
        !self.orders.is_closed()
    }

    /// Publishes with QoS 1, and does not wait.
    pub fn send(&self, topic: &str, payload: &str) {
        let order = Order::Publish { topic: topic.to_owned(), payload: payload.to_owned(), retain: false };
        assert!(self.orders.send(order).is_ok(), "the client is disconnected");
    }

    /// Like [`Client::send`], for a retained message.
    pub fn send_retained(&self, topic: &str, payload: &str) {
        let order = Order::Publish { topic: topic.to_owned(), payload: payload.to_owned(), retain: true };
        assert!(self.orders.send(order).is_ok(), "the client is disconnected");
    }

    /// Like [`Client::send`], with a Message Expiry Interval.
    pub fn send_expiring(&self, topic: &'static str, payload: &'static str, secs: u32) {
        self.send_with_expiry(topic, payload, secs, false);
    }

    pub fn retain_expiring(&self, topic: &'static str, payload: &'static str, secs: u32) {
        self.send_with_expiry(topic, payload, secs, true);
    }

    fn send_with_expiry(&self, topic: &'static str, payload: &'static str, secs: u32, retain: bool) {
        let properties =
            PropertySet { message_expiry_interval_secs: Some(secs), ..PropertySet::EMPTY }.into();
        let publish =
            Publish { properties, retain, ..mqtt::publish(topic, payload, QoS::AtLeastOnce, PacketId::MIN) };
        assert!(
            self.orders.send(Order::Send(Packet::Publish(publish))).is_ok(),
            "the client is disconnected"
        );
    }

    /// Returns the number of the client's CONNACKs, SUBACKs, UNSUBACKs and PUBACKs.
    pub fn answers(&self) -> usize {
        self.seen.lock().answers
    }

    /// Returns the number of messages that wait for [`Script::payloads`].
    pub fn messages(&self) -> usize {
        self.seen.lock().payloads.len()
    }

    /// Returns whether a message that waits for [`Script::payloads`] has this payload.
    pub fn has_got(&self, payload: &str) -> bool {
        self.seen.lock().payloads.iter().any(|it| it == payload)
    }

    /// Like [`Script::payloads`], but no time passes.
    pub fn take_payloads(&self) -> Vec<String> {
        std::mem::take(&mut self.seen.lock().payloads)
    }

    /// Returns the packet identifiers of all messages that the client has got.
    pub fn packet_ids(&self) -> Vec<PacketId> {
        self.seen.lock().packet_ids.clone()
    }

    /// Returns the topics of all messages that the client has got, sorted and each once.
    pub fn topics(&self) -> Vec<String> {
        self.seen.lock().topics.iter().cloned().collect()
    }
}

async fn serve(
    node: HostId,
    (login, expiry_secs): (Login<'static>, u32),
    mut orders: mpsc::UnboundedReceiver<Order>,
    seen: Arc<Mutex<Seen>>,
) -> io::Result<()> {
    let (mut connection, had_session) = Connection::open_for(node, login, expiry_secs).await?;
    *seen.lock() = Seen { answers: 1, had_session, ..Seen::default() };
    let mut pings = tokio::time::interval(Duration::from_secs(KEEP_ALIVE_SECS.into()));
    let (qos, id) = (QoS::AtLeastOnce, PacketId::MIN);
    loop {
        tokio::select! {
            _ = pings.tick() => connection.send(Packet::PingReq).await?,
            Some(order) = orders.recv() => match order {
                Order::Subscribe { filter, no_local } => {
                    let mut packet = mqtt::subscribe(&[filter], qos, id);
                    if let Packet::Subscribe(subscribe) = &mut packet {
                        subscribe.filters[0].1.no_local = no_local;
                    }
                    connection.send(packet).await?;
                }
                Order::Send(packet) => connection.send(packet).await?,
                Order::Unsubscribe(filter) => {
                    let packet = Unsubscribe { packet_id: id, filters: vec![filter], properties: Properties::NONE };
                    connection.send(Packet::Unsubscribe(packet)).await?;
                }
                Order::Publish { topic, payload, retain } => {
                    let publish = Publish { retain, ..mqtt::publish(&topic, &payload, qos, id) };
                    connection.send(Packet::Publish(publish)).await?;
                }
            },
            frame = connection.receive() => match frame?.packet() {
                Packet::Publish(publish) => {
                    seen.lock().topics.extend(publish.topic.as_ref().map(|topic| topic.as_str().to_owned()));
                    seen.lock().payloads.push(String::from_utf8_lossy(publish.payload).into_owned());
                    seen.lock().packet_ids.extend(publish.packet_id);
                    seen.lock().flagged += usize::from(publish.retain);
                    let answer = if publish.qos == QoS::ExactlyOnce { Packet::PubRec } else { Packet::PubAck };
                    if let Some(id) = publish.packet_id {
                        connection.send(answer(mqtt::ack(id))).await?;
                    }
                }
                Packet::PubRec(ack) => connection.send(Packet::PubRel(mqtt::ack(ack.packet_id))).await?,
                Packet::PubRel(ack) => connection.send(Packet::PubComp(mqtt::ack(ack.packet_id))).await?,
                Packet::PubAck(ack) if ack.reason.is_error() => {
                    let mut seen = seen.lock();
                    (seen.answers, seen.refusals) = (seen.answers + 1, seen.refusals + 1);
                }
                Packet::PubAck(_) | Packet::SubAck(_) | Packet::UnsubAck(_) => seen.lock().answers += 1,
                _ => {}
            },
        }
    }
}
