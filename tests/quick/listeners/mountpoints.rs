//! Clients of a listener with a mountpoint do not see it, and everybody else does.

use std::num::NonZeroU16;
use std::sync::Arc;

use rumormq::broker::Limits;
use rumormq::codec::packet::{Connect, Packet, PropertySet, Publish, SubscriptionOptions};
use rumormq::net::tls::ClientCertificates;
use rumormq::topic::Topic;
use rumormq_access::AccessConfig;
use rumormq_access::acl::Acl;
use support::client::{Client, Q0, Q1, V311, V500, ack, connect, lasting, options, publish};
use support::node::Node;

use crate::listeners::every_transport::with_will;
use crate::listeners::transport::{AnyClient, Listening, Transport};

const MOUNTED: [Transport; 3] = [Transport::Tls, Transport::Ws, Transport::Wss];

/// Opens all listeners of a broker. All but the one for plain TCP have this mountpoint and these rules.
fn mounted(mountpoint: &str, rules: Option<&str>) -> Listening {
    let acl = rules.map(|rules| Arc::new(Acl::parse(rules).expect("rules")));
    let mountpoint = Some(mountpoint.parse().expect("a mountpoint"));
    let own = AccessConfig { mountpoint, acl, ..AccessConfig::default() };
    let listeners = ["mqtts", "ws", "wss"].map(|name| (name.into(), own.clone())).into();
    let access = AccessConfig { listeners, ..AccessConfig::default() };
    Listening::over(Node::with_access(Limits::default(), access), None, ClientCertificates::Required)
}

/// Connects a client that sees everything but its own publishes.
fn observer(listening: &Listening) -> AnyClient {
    let mut observer = listening.connect(Transport::Tcp, connect("observer"));
    observer.subscribes(&[("#", SubscriptionOptions { no_local: true, ..options(Q0) })], "0x00");
    observer
}

#[test]
fn topics_and_filters_have_the_mountpoint() {
    let listening = mounted("t/", None);
    let mut observer = observer(&listening);
    for (transport, version) in MOUNTED.into_iter().flat_map(|it| [(it, V311), (it, V500)]) {
        let mut client = listening.connect(transport, Connect { version, ..connect("c") });
        client.subscribes(&[("a/+", options(Q1)), ("$share/g/s", options(Q1))], "0x01 0x01");
        client.sends(Packet::Publish(publish(7, Q1, "a/1", "own")));
        client.gets_all_of(&["PUBACK 7", "PUBLISH 1 q1 a/1 own"]);
        client.sends(Packet::PubAck(ack(1)));
        observer.gets("PUBLISH q0 t/a/1 own");
        observer.publishes(publish(1, Q1, "t/s", "shared"));
        client.gets("PUBLISH 2 q1 s shared");
        client.sends(Packet::PubAck(ack(2)));
        observer.publishes(publish(1, Q1, "a/1", "elsewhere"));
        client.waits();
        client.unsubscribes("a/+", if version == V500 { "0x00" } else { "" });
        observer.publishes(publish(1, Q1, "t/a/1", "too late"));
        client.disconnects();
    }
}

/// `t/#` also matches `t`, for which the clients have no name.
#[test]
fn a_client_sees_only_what_is_below_its_mountpoint() {
    let listening = mounted("t/", None);
    let mut client = listening.connect(Transport::Ws, connect("c"));
    client.subscribes(&[("#", options(Q1)), ("$SYS/broker/version", options(Q0))], "0x01 0x00");
    let version = client.frame().expect("a value");
    let Packet::Publish(value) = version.packet() else { panic!("{:?}", version.packet()) };
    assert_eq!(value.topic.map(|topic| topic.to_string()).as_deref(), Some("$SYS/broker/version"));
    let mut other = listening.connect(Transport::Tcp, connect("other"));
    for topic in ["t", "t/", "tt", "x", "t/x"] {
        other.publishes(publish(1, Q1, topic, "m"));
    }
    client.gets("PUBLISH 3 q1 x m");
    client.waits();
}

#[test]
fn retained_messages_and_wills_have_the_mountpoint() {
    let listening = mounted("t/", None);
    let mut observer = observer(&listening);
    for (transport, version) in MOUNTED.into_iter().flat_map(|it| [(it, V311), (it, V500)]) {
        let mut client = listening.connect(transport, Connect { version, ..with_will("c") });
        client.publishes(Publish { retain: true, ..publish(1, Q1, "r", "kept") });
        observer.gets("PUBLISH q0 t/r kept");
        client.subscribes(&[("r", options(Q0))], "0x00");
        client.gets("PUBLISH q0 r kept retain");
        let mut whole = listening.connect(Transport::Tcp, connect("whole"));
        whole.subscribes(&[("t/r", options(Q0))], "0x00");
        whole.gets("PUBLISH q0 t/r kept retain");
        client.vanishes();
        observer.gets("PUBLISH q0 t/wills/w gone");
    }
}

#[test]
fn response_topics_and_topic_aliases_have_the_mountpoint() {
    let listening = mounted("t/", None);
    let mut observer = observer(&listening);
    let accepts = PropertySet { topic_alias_maximum: Some(1), ..PropertySet::EMPTY };
    let mut client = listening.connect(Transport::Ws, Connect { properties: accepts.into(), ..connect("c") });
    client.subscribes(&[("questions", options(Q0))], "0x00");
    let with = |topic: Option<&'static str>, response: &'static str, alias: Option<u16>| {
        let set = PropertySet {
            response_topic: Some(Topic::new(response).expect("a topic")),
            topic_alias: alias.and_then(NonZeroU16::new),
            ..PropertySet::EMPTY
        };
        let topic = topic.map(|topic| Topic::new(topic).expect("a topic"));
        Packet::Publish(Publish { topic, properties: set.into(), ..publish(0, Q0, "unused", "m") })
    };
    client.sends(with(Some("news"), "answers", Some(1)));
    client.sends(with(None, "answers", Some(1)));
    for _ in 0..2 {
        observer.gets("PUBLISH q0 t/news m response=t/answers");
    }
    observer.sends(with(Some("t/questions"), "t/answers", None));
    observer.sends(with(Some("t/questions"), "elsewhere", None));
    client.gets("PUBLISH q0 questions m alias=1 response=answers");
    client.gets("PUBLISH q0  m alias=1");
}

/// Otherwise the client would get topics that it did not subscribe to, by names that mean others.
#[test]
fn a_session_belongs_to_its_mountpoint() {
    let listening = mounted("t/", None);
    let mut client = listening.connect(Transport::Ws, lasting("c", 1000));
    client.subscribes(&[("x", options(Q1))], "0x01");
    client.disconnects();
    let answer = |transport: Transport| {
        let mut client = Client::over(listening.open(transport), V500);
        client.sends(Packet::Connect(Box::new(lasting("c", 1000))));
        client
    };
    let mut same = answer(Transport::Wss);
    same.gets("CONNACK 0x00 present");
    let mut other = answer(Transport::Tcp);
    other.gets("CONNACK 0x85");
    let mut publisher = listening.connect(Transport::Tcp, connect("publisher"));
    publisher.publishes(publish(1, Q1, "t/x", "m"));
    same.gets("PUBLISH 1 q1 x m");
}

#[test]
fn names_and_rules_apply_to_whole_topics() {
    let listening = mounted("t/%c/", Some("pattern readwrite t/%c/open\n"));
    let mut observer = observer(&listening);
    let mut client = listening.connect(Transport::Ws, connect("c1"));
    client.publishes(publish(1, Q1, "open", "m"));
    observer.gets("PUBLISH q0 t/c1/open m");
    client.sends(Packet::Publish(publish(1, Q1, "shut", "m")));
    client.gets("PUBACK 1 0x87");
    let mut unfit = Client::over(listening.open(Transport::Ws), V500);
    unfit.sends(Packet::Connect(Box::new(connect("c1/open"))));
    unfit.gets("CONNACK 0x87");
}
