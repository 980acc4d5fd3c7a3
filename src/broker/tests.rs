//! Tests of the broker without sockets, so that the packets of two connections can be put in any order.

mod instructions;
mod operator;
mod other_node;
mod sleepers;
mod unsaved;

use std::sync::Arc;
use std::time::{Duration, Instant};

use rumormq_custody::SessionCatchUpRange;
use rumormq_gossip::{Entry, Stamp};
use rumormq_mqtt::codec;
use rumormq_mqtt::codec::packet::{
    Ack, Connect, Packet, PacketId, Properties, PropertySet, ProtocolVersion, Publish, QoS, ReasonCode,
    RetainHandling, Subscribe, SubscriptionOptions, Unsubscribe, Will,
};
use rumormq_mqtt::message::{ApplicationMessage, PortableMessage, PublishId};
use rumormq_mqtt::topic::Topic;
use rumormq_storage::store::StoreChanges;
use rumormq_wire::forward::ForwardRecipients;

use super::Broker;
use super::client::{AttachedConnection, Client, ConnectionSignal, OutputSourceConnection};
use super::connect::{ConnectProgress, ConnectRequest, ConnectionEnding};
use super::connection::ClientConnection;
use super::context::FlushAndMetricsBatch;
use super::persistence::ReplicaFullSync;
use super::retained::value;
use super::settings::Limits;
use crate::cluster::host::{
    ClaimPurpose, DepartingSessionHandle, ForwardCopy, HybridTime, RetainedSource, SessionPortion,
};
pub(super) use other_node::OtherNode;

const VERSION: ProtocolVersion = ProtocolVersion::V500;

pub fn broker() -> Arc<Broker> {
    Arc::new(Broker::new(Limits::default()))
}

pub fn batch() -> FlushAndMetricsBatch {
    FlushAndMetricsBatch::new(Instant::now())
}

/// Connects with a session that expires after this time.
fn connect(broker: &Broker, clean_start: bool, expiry_secs: u32) -> ClientConnection {
    let set = PropertySet { session_expiry_interval_secs: Some(expiry_secs), ..PropertySet::EMPTY };
    connect_with(broker, clean_start, set)
}

pub fn connect_with(broker: &Broker, clean_start: bool, set: PropertySet<'_>) -> ClientConnection {
    connect_as(broker, "c", clean_start, set)
}

fn connect_as(broker: &Broker, id: &str, clean_start: bool, set: PropertySet<'_>) -> ClientConnection {
    connect_by(broker, connect_packet(id, clean_start, set))
}

fn connect_packet<'a>(id: &'a str, clean_start: bool, set: PropertySet<'a>) -> Connect<'a> {
    Connect {
        version: VERSION,
        clean_start,
        keep_alive_secs: 0,
        client_id: id,
        will: None,
        username: None,
        password: None,
        properties: set.into(),
    }
}

fn connect_by(broker: &Broker, connect: Connect<'_>) -> ClientConnection {
    let ConnectProgress::Open(connected) = request_connect(broker, &connect, &[]) else {
        panic!("nothing to wait for")
    };
    ClientConnection::new(connected.client, connected.epoch, connected.limits)
}

/// Only a connect that has to wait needs its `frame`.
fn request_connect(broker: &Broker, connect: &Connect<'_>, frame: &[u8]) -> ConnectProgress {
    // Without a direct writer, all packets stay in the outbox, where the test looks for them.
    let attachment = AttachedConnection {
        direct: None,
        signal: Arc::new(ConnectionSignal::default()),
        peer: None,
        listener: None,
        port: None,
        certificate: None,
        waits_since: None,
    };
    let request =
        ConnectRequest { connect, frame, attachment, certificate: None, internal: false, is_local: true };
    broker.connector.connect(request, &mut batch()).expect("accepted")
}

pub(super) fn handle(broker: &Arc<Broker>, connection: &mut ClientConnection, packet: Packet<'_>) {
    connection.handle_packet(broker, &packet, None, &mut batch()).expect("no violation");
}

/// Returns the names of the packets in the client's outbox, and empties it.
fn written(client: &Client) -> Vec<&'static str> {
    let mut state = client.lock();
    let bytes = state.output().buffer().clone();
    state.output().recycle();
    let mut rest = &bytes[..];
    let mut names = Vec::new();
    while let Some(length) = codec::frame_len(rest, u32::MAX).expect("frames") {
        names.push(match codec::decode(&rest[..length], VERSION).expect("a packet") {
            Packet::ConnAck(connack) if connack.session_present => "CONNACK present",
            Packet::ConnAck(_) => "CONNACK",
            Packet::Publish(_) => "PUBLISH",
            Packet::PubAck(_) => "PUBACK",
            Packet::PubRec(_) => "PUBREC",
            Packet::SubAck(_) => "SUBACK",
            Packet::UnsubAck(_) => "UNSUBACK",
            Packet::PingResp => "PINGRESP",
            other => panic!("unexpected {other:?}"),
        });
        rest = &rest[length..];
    }
    names
}

fn publish(qos: QoS) -> Packet<'static> {
    Packet::Publish(Publish {
        dup: false,
        qos,
        retain: false,
        topic: Some(Topic::new("t").expect("a topic")),
        packet_id: Some(PacketId::MIN),
        properties: Properties::NONE,
        payload: b"x",
    })
}

fn subscribe() -> Packet<'static> {
    subscribe_to("t")
}

pub(super) fn subscribe_to(filter: &str) -> Packet<'_> {
    let options = SubscriptionOptions {
        qos: QoS::ExactlyOnce,
        no_local: false,
        retain_as_published: false,
        retain_handling: RetainHandling::Send,
    };
    let filters = vec![(filter, options)];
    Packet::Subscribe(Subscribe { packet_id: PacketId::MIN, filters, properties: Properties::NONE })
}

fn unsubscribe() -> Packet<'static> {
    Packet::Unsubscribe(Unsubscribe {
        packet_id: PacketId::MIN,
        filters: vec!["t"],
        properties: Properties::NONE,
    })
}

fn subscribers(broker: &Broker) -> usize {
    broker.router.matches(Topic::new("t").expect("a topic"), None).locals.len()
}

#[test]
fn payloads_in_flight_are_kept_if_they_may_be_sent_again() {
    let kept = |clean_start, expiry_secs, filter| {
        let broker = broker();
        let mut subscriber = connect(&broker, clean_start, expiry_secs);
        handle(&broker, &mut subscriber, subscribe_to(filter));
        let mut publisher = connect_as(&broker, "p", true, PropertySet::EMPTY);
        handle(&broker, &mut publisher, publish(QoS::AtLeastOnce));
        assert_eq!(written(&subscriber.client), ["CONNACK", "SUBACK", "PUBLISH"]);
        let lag = subscriber.client.lag(Instant::now()).expect("connected");
        assert_eq!(
            (lag.inflight, lag.topic.as_deref()),
            (1, Some("t")),
            "a slow subscriber shows in any case"
        );
        let state = subscriber.client.lock();
        !state.session.oldest().expect("in flight").payload().is_empty()
    };
    assert!(!kept(true, 0, "t"));
    assert!(kept(true, 60, "t"), "the client may return");
    assert!(kept(false, 0, "t"), "the session may be joined with an older one");
    assert!(kept(true, 0, "$share/g/t"), "another member may get the message");
}

/// Packets that were read before the takeover was noticed, in every case where the answer would go to the wrong
/// connection.
#[test]
fn a_former_connection_changes_nothing_for_its_successor() {
    let broker = broker();
    let mut former = connect(&broker, false, 100);
    handle(&broker, &mut former, subscribe());
    handle(&broker, &mut former, publish(QoS::AtLeastOnce));
    let client = former.client.clone();
    assert_eq!(written(&client), ["CONNACK", "SUBACK", "PUBLISH", "PUBACK"]);
    let present = connect(&broker, false, 100);
    assert!(Arc::ptr_eq(&client, &present.client));
    assert_eq!(written(&client), ["CONNACK present", "PUBLISH"]);
    let ack = Ack { packet_id: PacketId::MIN, reason: ReasonCode::Success, properties: Properties::NONE };
    let late = [
        Packet::PingReq,
        subscribe(),
        unsubscribe(),
        publish(QoS::AtLeastOnce),
        publish(QoS::ExactlyOnce),
        Packet::PubRel(ack.clone()),
        Packet::PubAck(ack),
    ];
    for packet in late {
        handle(&broker, &mut former, packet);
        assert_eq!(written(&client), [""; 0]);
    }
    assert_eq!(subscribers(&broker), 1);
    assert_eq!(client.lock().session.inflight(), 1);
    assert_eq!(former.before_read(&broker, &mut batch()), None);
}

/// The output of the connection is lost with its session. Its publish is not acknowledged, so the client sends it
/// again.
#[test]
fn a_former_connection_of_an_ended_session_leaves_no_subscription() {
    let broker = broker();
    let mut former = connect(&broker, false, 100);
    handle(&broker, &mut former, subscribe());
    let present = connect(&broker, true, 100);
    assert!(!Arc::ptr_eq(&former.client, &present.client));
    assert_eq!(subscribers(&broker), 0);
    handle(&broker, &mut former, subscribe());
    handle(&broker, &mut former, publish(QoS::ExactlyOnce));
    assert_eq!(subscribers(&broker), 0);
    let ending = ConnectionEnding { publish_will: true, expiry_secs: None, cause: "test" };
    broker.connector.disconnect(&former.client, former.epoch, ending, &mut batch());
    assert_eq!(written(&present.client), ["CONNACK"]);
}

/// The client continues the session after its timer has become due, but before the timer is handled.
#[test]
fn a_resumed_session_does_not_end() {
    let broker = broker();
    let ending = ConnectionEnding { publish_will: true, expiry_secs: None, cause: "test" };
    let mut first = connect(&broker, false, 100);
    handle(&broker, &mut first, subscribe());
    broker.connector.disconnect(&first.client, first.epoch, ending, &mut batch());
    let second = connect(&broker, false, 100);
    assert!(Arc::ptr_eq(&first.client, &second.client));
    broker.handle_tick(Instant::now() + Duration::from_secs(1000));
    assert_eq!(subscribers(&broker), 1);
    broker.connector.disconnect(&second.client, second.epoch, ending, &mut batch());
    broker.handle_tick(Instant::now() + Duration::from_secs(1000));
    assert_eq!(subscribers(&broker), 0);
    let third = connect(&broker, false, 100);
    assert_eq!(written(&third.client), ["CONNACK"]);
}

/// Four threads connect and disconnect in any order. There must be at most one session, and no subscription without
/// one.
#[test]
fn concurrent_connections_leave_no_subscriptions_behind() {
    let broker = broker();
    std::thread::scope(|scope| {
        for racer in 0..4 {
            let broker = &broker;
            scope.spawn(move || {
                for round in 0..500 {
                    let mut connection = connect(broker, (racer + round) % 3 == 0, (round % 2) as u32);
                    handle(broker, &mut connection, subscribe());
                    if round % 5 == 0 {
                        handle(broker, &mut connection, unsubscribe());
                    }
                    let ending = ConnectionEnding { publish_will: false, expiry_secs: None, cause: "test" };
                    broker.connector.disconnect(&connection.client, connection.epoch, ending, &mut batch());
                }
            });
        }
    });
    assert!(broker.sessions.clients().count() <= 1);
    assert!(subscribers(&broker) <= 1);
    broker.handle_tick(Instant::now() + Duration::from_secs(10));
    assert_eq!(broker.sessions.clients().count(), 0);
    assert_eq!(subscribers(&broker), 0);
    assert_eq!(broker.context.metrics.connections.get(), 0);
}

/// Returns a session with this subscription, as its node hands it over.
fn departing(filter: &str) -> Box<dyn DepartingSessionHandle> {
    let broker = broker();
    let mut connection = connect(&broker, false, 100);
    handle(&broker, &mut connection, subscribe_to(filter));
    // The reference that keeps the session must neither need its node nor keep it alive.
    broker.departures.release("c", Stamp(1), ClaimPurpose::Resume).expect("it outlives its connection")
}

/// A client asks for its session, and then for a new one while the first is on its way.
#[test]
fn a_session_that_arrives_does_not_undo_a_clean_start() {
    let (broker, departing) = (broker(), departing("t"));
    let state = departing
        .state(&mut SessionCatchUpRange::default(), &[], SessionPortion::Whole, false)
        .expect("it is not over");
    let expect = || broker.installer.admit("c", &departing.record()).expect("a record");
    let arriving = expect();
    let present = connect(&broker, true, 100);
    assert!(arriving.finish(&state, Stamp(7), &[]).is_err(), "it has no claim yet");
    let arriving = expect();
    present.client.set_claim(Stamp(9));
    assert!(arriving.finish(&state, Stamp(7), &[]).is_err());
    assert!(Arc::ptr_eq(&broker.sessions.find("c").expect("it stays"), &present.client));
    assert_eq!((present.before_read(&broker, &mut batch()), subscribers(&broker)), (None, 0));
    drop(expect().finish(&state, Stamp(11), &[]).expect("a stale session gives way"));
    assert!(!Arc::ptr_eq(&broker.sessions.find("c").expect("it has come"), &present.client));
    assert_eq!(subscribers(&broker), 1);
}

/// A client returns from a node with a newer session, before the rest of the older one could go there.
#[test]
fn a_newer_session_takes_the_messages_of_an_older_one() {
    for was_sent in [false, true] {
        let (broker, newer) = (broker(), departing("t"));
        let mut older = connect(&broker, false, 100);
        older.client.set_claim(Stamp(3));
        handle(&broker, &mut older, subscribe());
        let waiting = broker
            .departures
            .release("c", Stamp(5), ClaimPurpose::Resume)
            .expect("it outlives its connection");
        let mut publisher = connect_as(&broker, "p", true, PropertySet::EMPTY);
        handle(&broker, &mut publisher, publish(QoS::AtLeastOnce));
        if was_sent {
            waiting
                .state(&mut SessionCatchUpRange::default(), &[], SessionPortion::StaleSession, false)
                .expect("it is not over");
        }
        waiting.keep();
        let state = newer
            .state(&mut SessionCatchUpRange::default(), &[], SessionPortion::Whole, false)
            .expect("it is not over");
        let arriving = broker.installer.admit("c", &newer.record()).expect("a record");
        drop(arriving.finish(&state, Stamp(7), &[]).expect("the older one gives way"));
        let present = broker.sessions.find("c").expect("it has come");
        assert!(!Arc::ptr_eq(&present, &older.client));
        // Messages that the newer session may have had already are not delivered again.
        assert_eq!(present.lock().session.queued(), if was_sent { 0 } else { 1 }, "sent: {was_sent}");
    }
}

/// The client lost its connection before it could acknowledge a message, and went on with another session elsewhere. It
/// may not have the message, and gets it again: a duplicate is better than a loss.
#[test]
fn a_newer_session_sends_again_what_was_not_acknowledged_in_an_older_one() {
    for qos in [QoS::AtLeastOnce, QoS::ExactlyOnce] {
        let (broker, newer) = (broker(), departing("t"));
        let mut older = connect(&broker, false, 100);
        older.client.set_claim(Stamp(3));
        handle(&broker, &mut older, subscribe());
        let mut publisher = connect_as(&broker, "p", true, PropertySet::EMPTY);
        handle(&broker, &mut publisher, publish(qos));
        assert_eq!(written(&older.client), ["CONNACK", "SUBACK", "PUBLISH"]);
        broker
            .departures
            .release("c", Stamp(5), ClaimPurpose::Resume)
            .expect("it outlives its connection")
            .keep();
        let state = newer
            .state(&mut SessionCatchUpRange::default(), &[], SessionPortion::Whole, false)
            .expect("it is not over");
        let arriving = broker.installer.admit("c", &newer.record()).expect("a record");
        drop(arriving.finish(&state, Stamp(7), &[]).expect("the older one gives way"));
        let present = broker.sessions.find("c").expect("it has come");
        assert_eq!(present.lock().session.queued(), 1, "{qos:?}");
    }
}

/// A client has vanished, and another node claims its session.
#[test]
fn a_delayed_will_moves_with_its_session_unless_its_client_connects() {
    struct Watched {
        broker: Arc<Broker>,
        watcher: ClientConnection,
    }
    impl Watched {
        fn new() -> Watched {
            let broker = broker();
            let mut watcher = connect_as(&broker, "w", true, PropertySet::EMPTY);
            handle(&broker, &mut watcher, subscribe());
            written(&watcher.client);
            Watched { broker, watcher }
        }

        /// Returns whether the will is published when its time has come.
        fn is_told(&self) -> bool {
            self.broker.handle_tick(Instant::now() + Duration::from_secs(6));
            !written(&self.watcher.client).is_empty()
        }
    }
    let vanished = |purpose| {
        let node = Watched::new();
        let properties = PropertySet { will_delay_interval_secs: Some(5), ..PropertySet::EMPTY }.into();
        let topic = Topic::new("t").expect("a topic");
        let will = Will { topic, payload: b"gone", qos: QoS::AtMostOnce, retain: false, properties };
        let set = PropertySet { session_expiry_interval_secs: Some(100), ..PropertySet::EMPTY };
        let connect = Connect { will: Some(will), ..connect_packet("c", false, set) };
        let client = connect_by(&node.broker, connect);
        let ending = ConnectionEnding { publish_will: true, expiry_secs: None, cause: "test" };
        node.broker.connector.disconnect(&client.client, client.epoch, ending, &mut batch());
        let kept =
            node.broker.departures.release("c", Stamp(1), purpose).expect("it outlives its connection");
        (node, kept)
    };

    let (node, _kept) = vanished(ClaimPurpose::Keep);
    assert!(node.is_told() && !node.is_told(), "it has not gone yet");

    for has_gone in [true, false] {
        let (node, kept) = vanished(ClaimPurpose::Keep);
        let (state, other) = (
            kept.state(&mut SessionCatchUpRange::default(), &[], SessionPortion::Whole, false)
                .expect("it is not over"),
            Watched::new(),
        );
        assert!(!node.is_told(), "it is on its way");
        if has_gone {
            let arriving = other.broker.installer.admit("c", &kept.record()).expect("a record");
            drop(arriving.finish(&state, Stamp(1), &[]).expect("a session"));
            kept.forget();
        } else {
            kept.keep();
        }
        assert_eq!((node.is_told(), other.is_told()), (!has_gone, has_gone));
    }

    let (node, kept) = vanished(ClaimPurpose::Keep);
    kept.state(&mut SessionCatchUpRange::default(), &[], SessionPortion::StaleSession, false)
        .expect("it is not over");
    kept.forget();
    assert!(!node.is_told(), "its client has another one");

    let (node, kept) = vanished(ClaimPurpose::Resume);
    kept.keep();
    assert!(!node.is_told(), "its client has connected elsewhere");
}

/// It would end on its way to a client that has returned in time.
#[test]
fn a_session_does_not_expire_while_it_is_handed_over() {
    let broker = broker();
    connect(&broker, false, 100);
    let kept =
        broker.departures.release("c", Stamp(1), ClaimPurpose::Resume).expect("it outlives its connection");
    let later = Instant::now() + Duration::from_secs(200);
    broker.handle_tick(later);
    assert!(broker.sessions.find("c").is_some());
    kept.keep();
    broker.departures.release("c", Stamp(1), ClaimPurpose::Resume).expect("it is still there").keep();
    broker.handle_tick(later + 2 * super::endings::HANDOVER_EXPIRY_RECHECK_EVERY);
    assert!(broker.sessions.find("c").is_none(), "however often it is offered");
}

/// If the member that gets the message were forgotten now, it would never be flushed again.
#[test]
fn messages_held_for_a_session_that_does_not_arrive_reach_other_members() {
    let (broker, departing) = (broker(), departing("$share/g/t"));
    let arriving = broker.installer.admit("c", &departing.record()).expect("a record");
    let mut publisher = connect_as(&broker, "p", true, PropertySet::EMPTY);
    handle(&broker, &mut publisher, publish(QoS::AtLeastOnce));
    let mut member = connect_as(&broker, "m", true, PropertySet::EMPTY);
    handle(&broker, &mut member, subscribe_to("$share/g/t"));
    assert_eq!(written(&member.client), ["CONNACK", "SUBACK"]);
    member.client.flush(Instant::now(), false, OutputSourceConnection::NONE); // As its own connection would.
    drop(arriving);
    assert_eq!(written(&member.client), ["PUBLISH"]);
    assert!(member.client.lock().touch(), "nobody still promises to flush it");
}

/// The publishes of other nodes that a session has had are noted until they cannot arrive again. Here the client goes
/// to another node and returns within that time.
#[test]
fn a_session_that_returns_still_notes_what_it_has_had() {
    let forward = |broker: &Arc<Broker>| {
        let mut inbound = broker.cluster_host().open_inbound(OtherNode::new());
        inbound.begin(Instant::now());
        let none = PropertySet::EMPTY;
        let topic = Topic::new("t").expect("a topic");
        let application = ApplicationMessage {
            topic,
            payload: b"x",
            backing: None,
            qos: QoS::AtLeastOnce,
            retain: false,
            properties: &none,
            expires_at: None,
        };
        let to = ForwardRecipients::plain(1);
        inbound.deliver(PublishId { origin: 1, number: 5 }, &application, None, (to, ForwardCopy::Only));
        inbound.finish();
    };
    let (former, broker) = (broker(), broker());
    let mut client = connect(&former, false, 100);
    handle(&former, &mut client, subscribe());
    let ending = ConnectionEnding { publish_will: false, expiry_secs: None, cause: "test" };
    former.connector.disconnect(&client.client, client.epoch, ending, &mut batch());
    forward(&former);
    let departing =
        former.departures.release("c", Stamp(1), ClaimPurpose::Resume).expect("it outlives its connection");
    let state = departing
        .state(&mut SessionCatchUpRange::default(), &[], SessionPortion::Whole, false)
        .expect("it is not over");
    let arrive = |claim| {
        let arriving = broker.installer.admit("c", &departing.record()).expect("a record");
        arriving.finish(&state, claim, &[1]).expect("a session")
    };
    let queued = || broker.sessions.find("c").expect("it is here").lock().session.queued();

    let (finish_first, finish_second) = (arrive(Stamp(7)), arrive(Stamp(9)));
    assert_eq!(queued(), 1);
    finish_first(&[]);
    forward(&broker);
    assert_eq!(queued(), 1, "it has had this one");
    finish_second(&[]);
    broker.sessions.expects_no_stale_session("c");
    forward(&broker);
    assert_eq!(queued(), 2, "nothing is noted any more");
}

#[test]
fn a_late_receipt_leaves_the_newer_messages_of_a_group_to_other_members() {
    let broker = broker();
    let persistent = || PropertySet { session_expiry_interval_secs: Some(100), ..PropertySet::EMPTY };
    let absent_member = |id| {
        let mut member = connect_as(&broker, id, false, persistent());
        handle(&broker, &mut member, subscribe_to("$share/g/t"));
        let ending = ConnectionEnding { publish_will: false, expiry_secs: None, cause: "test" };
        broker.connector.disconnect(&member.client, member.epoch, ending, &mut batch());
        move || member.client.summary().map(|session| session.queued)
    };
    let (staying, moving) = (absent_member("stays"), absent_member("c"));
    let mut publisher = connect_as(&broker, "p", true, PropertySet::EMPTY);
    handle(&broker, &mut publisher, publish(QoS::AtLeastOnce));
    let leaving =
        broker.departures.release("c", Stamp(9), ClaimPurpose::Resume).expect("it has no connection");
    leaving
        .state(&mut SessionCatchUpRange::default(), &[], SessionPortion::StaleSession, false)
        .expect("it is not over");
    leaving.keep();
    handle(&broker, &mut publisher, publish(QoS::AtLeastOnce));
    assert_eq!((staying(), moving()), (Some(0), Some(2)));
    leaving.forget();
    assert_eq!(staying(), Some(1));
}

/// A session lacks publishes of another node. It was sent to a third one, which has not taken it.
#[test]
fn a_session_that_stays_after_all_keeps_its_positions() {
    let (broker, departing) = (broker(), departing("t"));
    let state = departing
        .state(&mut SessionCatchUpRange::default(), &[], SessionPortion::Whole, false)
        .expect("it is not over");
    let arriving = broker.installer.admit("c", &departing.record()).expect("a record");
    drop(arriving.finish(&state, Stamp(7), &[1]).expect("a session"));
    let host = broker.cluster_host();
    let awaited = || host.origins("c").map(|(origins, _)| origins);
    assert_eq!(awaited(), Some(vec![1]));
    let leaving =
        broker.departures.release("c", Stamp(9), ClaimPurpose::Resume).expect("it has no connection");
    leaving
        .state(&mut SessionCatchUpRange::default(), &[], SessionPortion::Whole, false)
        .expect("it is not over");
    assert_eq!(awaited(), None);
    leaving.keep();
    assert_eq!(awaited(), Some(vec![1]));
    leaving.forget();
    assert_eq!(awaited(), Some(vec![]));
}

/// The first release accepted control characters in topics. Such a retained or queued message can outlive the upgrades
/// of its cluster, and reaches no client.
#[test]
fn topics_that_only_the_first_release_accepted_reach_no_client() {
    let (broker, now) = (broker(), Instant::now());
    let host = broker.cluster_host();
    let none = PropertySet::EMPTY;
    let application = |topic: &'static str| ApplicationMessage {
        topic: Topic::new(topic).expect("a topic for the link"),
        payload: b"x",
        backing: None,
        qos: QoS::AtLeastOnce,
        retain: true,
        properties: &none,
        expires_at: None,
    };
    let topic = "b\u{1}";
    let entry = Entry::new(
        topic.as_bytes(),
        Some(&value::encode_retained_message(&application(topic), now)),
        Stamp(1),
    );
    host.show_retained(&entry, RetainedSource::Learned, HybridTime { now, stamp_ms: 0 });
    let mut late = connect_as(&broker, "l", true, PropertySet::EMPTY);
    handle(&broker, &mut late, subscribe_to("+"));
    late.before_read(&broker, &mut batch());
    assert_eq!(written(&late.client), ["CONNACK", "SUBACK"]);
    assert!(
        broker.retained.clear(Topic::new(topic).expect("a topic for the link"), now),
        "it can be cleared"
    );

    let queued = |topic| PortableMessage::of(&application(topic).to_message(), now).into_message(now);
    assert!(queued(topic).is_none() && queued("b").is_some());
}

/// Output for clients waits for the disk if it follows from state that must be saved, and other output does not wait.
/// While the disk fails, no output waits, and nothing is promised.
#[test]
fn output_waits_for_the_disk() {
    let broker = broker();
    broker.storage.note_unsaved();
    broker.storage.gate.require_disk_sync();
    let save = |succeeds| {
        let saving =
            broker.storage.take_unsaved(&mut ReplicaFullSync::default(), &mut StoreChanges::default());
        broker.storage.note_disk(succeeds);
        match succeeds {
            true => broker.storage.release_waiting(saving.waiting),
            false => broker.storage.disconnect_batch_waiters(saving.waiting),
        }
    };
    let persistent = PropertySet { session_expiry_interval_secs: Some(100), ..PropertySet::EMPTY };
    let mut keeper = connect_as(&broker, "keeper", false, persistent);
    let mut publisher = connect_as(&broker, "publisher", true, PropertySet::EMPTY);
    handle(&broker, &mut publisher, publish(QoS::AtLeastOnce));
    assert_eq!(written(&publisher.client), ["CONNACK", "PUBACK"], "it concerns no session on disk");
    assert!(written(&keeper.client).is_empty());
    save(true);
    assert_eq!(written(&keeper.client), ["CONNACK"]);
    handle(&broker, &mut keeper, subscribe());
    assert!(written(&keeper.client).is_empty());
    save(true);
    assert_eq!(written(&keeper.client), ["SUBACK"]);
    handle(&broker, &mut publisher, publish(QoS::AtLeastOnce));
    assert!(written(&publisher.client).is_empty() && written(&keeper.client).is_empty());
    save(true);
    assert_eq!((written(&publisher.client), written(&keeper.client)), (vec!["PUBACK"], vec!["PUBLISH"]));

    handle(&broker, &mut publisher, publish(QoS::AtLeastOnce));
    save(false);
    let is_closed = |client: &Client| {
        client.lock().attachment.as_ref().is_some_and(|attachment| attachment.signal.closing().is_some())
    };
    assert!(is_closed(&publisher.client), "it publishes again, and hears then");
    let refused = || broker.context.metrics.messages_dropped.with_label_values(&["disk_full"]).get();
    let mut publisher = connect_as(&broker, "another", true, PropertySet::EMPTY);
    assert_eq!(refused(), 0);
    handle(&broker, &mut publisher, publish(QoS::AtLeastOnce));
    assert_eq!((written(&publisher.client), refused()), (vec!["CONNACK", "PUBACK"], 1));
    save(true);
    handle(&broker, &mut publisher, publish(QoS::AtLeastOnce));
    assert_eq!((written(&publisher.client), refused()), (vec![], 1), "it waits again");
}

/// Returns the options of a subscription that has only a QoS.
pub(super) fn plain(qos: QoS) -> rumormq_router::MatchOptions {
    let (no_local, retain_as_published, identifier, restricted, is_prefixed, corrected_after) =
        Default::default();
    rumormq_router::MatchOptions {
        qos,
        no_local,
        retain_as_published,
        identifier,
        restricted,
        is_prefixed,
        corrected_after,
    }
}
