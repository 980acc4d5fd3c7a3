//! A node replaces a Mosquitto with a password file, an ACL and two bridges, and gets the same files. Clients take the
//! same steps with each of them, and must see the same.

use std::net::SocketAddr;
use std::process::Command;

use rumormq::codec::packet::{Connect, Packet, ProtocolVersion, Publish, QoS};
use support::client::{Client, Q0, Q1, Q2, V311, V500, ack, connect, options, publish, subscribe};
use support::describe::describe;
use support::needs::has_program;
use support::processes::{Launch, PATIENCE, awaits, free_address};

use crate::bridge::mosquitto::Mosquitto;
use crate::bridge::scenarios::{File, client};

const USERS: [(&str, &str); 4] =
    [("admin", "over all"), ("alice", "wonder land"), ("bob", "builder"), ("south", "pole")];

const RULES: &str = "\
# Who gives no name may do this, but nobody is let in without one.
topic read public/#

user admin
topic readwrite #
topic read $SYS/#

user alice
topic readwrite home/#
topic deny home/safe/#
topic read news/#
topic write mail/out

user south
topic readwrite south/#
topic read main/#
topic write $SYS/broker/connection/south.main/state

pattern write devices/%c/up
pattern read devices/%c/down
pattern readwrite users/%u/#
";

/// The messages, each with its publisher.
const PUBLISHED: [(&str, &str, QoS); 14] = [
    ("admin", "home/lamp", Q0),
    ("admin", "home/safe/code", Q1),
    ("admin", "home/safe", Q1),
    ("admin", "news/today", Q2),
    ("admin", "other/topic", Q1),
    ("admin", "devices/watcher/down", Q1),
    ("admin", "devices/other/down", Q1),
    ("admin", "users/alice/inbox", Q1),
    ("alice", "home/door", Q1),
    ("alice", "home/safe/code", Q1),
    ("alice", "news/today", Q2),
    ("alice", "mail/out", Q0),
    ("bob", "home/lamp", Q1),
    ("bob", "users/bob/x", Q1),
];

/// The brokers around the one that is replaced.
struct Neighbours {
    /// The replaced broker has a bridge to this one.
    north: Mosquitto,
    /// This broker has a bridge to the replaced one.
    south: Mosquitto,
}

#[test]
#[ignore = "needs mosquitto"]
fn clients_do_not_notice_that_mosquitto_is_replaced() {
    if !has_program("mosquitto") {
        return;
    }
    let port = free_address().port();
    let address = SocketAddr::from(([127, 0, 0, 1], port));
    let (users, rules) = (File::new("replaced-users", ""), File::new("replaced-rules", RULES));
    for (name, password) in USERS {
        let written = Command::new("mosquitto_passwd").args(["-b", &users.path(), name, password]).status();
        assert!(written.expect("it comes with mosquitto").success());
    }
    let north = Mosquitto::start("north", "").expect("installed");
    let to_main = format!(
        "connection main\naddress {address}\nremote_clientid south.main\nremote_username south\nremote_password pole\n\
         restart_timeout 1\ntopic south/# out 2\ntopic main/# in 2\n"
    );
    let neighbours = Neighbours { south: Mosquitto::start("south", &to_main).expect("installed"), north };
    let north = neighbours.north.address();
    client(north, "p").publishes(Publish { retain: true, ..publish(1, Q1, "orders/kept", "from before") });

    let to_north = format!(
        "allow_anonymous false\npassword_file {}\nacl_file {}\nconnection north\naddress {north}\nrestart_timeout 1\n\
         topic orders/# in 2\ntopic reports/# out 2\ntopic talk/# both 2\n",
        users.path(),
        rules.path()
    );
    let mosquitto = Mosquitto::start_at(port, "main", &to_north);
    let expected = steps(address, &neighbours);
    drop(mosquitto);

    let settings = format!(
        "[access]\npassword_file = \"{}\"\nacl_file = \"{}\"\n[[bridge]]\nname = \"north\"\naddress = \"{north}\"\nversion = 4\n\
         topics = [\n{{ filter = \"orders/#\", direction = \"in\", qos = 2 }},\n\
         {{ filter = \"reports/#\", direction = \"out\", qos = 2 }},\n\
         {{ filter = \"talk/#\", direction = \"both\", qos = 2 }},\n]\n",
        users.path(),
        rules.path()
    );
    let settings = File::new("replaced", &settings);
    let _node = Launch::new("n1").flag("--config", &settings.path()).mqtt_addr(address).start();
    let seen = steps(address, &neighbours);
    let differences: Vec<_> =
        expected.iter().zip(&seen).filter(|(expected, seen)| expected != seen).collect();
    assert!(differences.is_empty() && expected.len() == seen.len(), "{differences:#?}");
}

/// Performs all steps of the clients. Returns a line for each thing that they see.
fn steps(main: SocketAddr, neighbours: &Neighbours) -> Vec<String> {
    let mut seen = Vec::new();
    for version in [V311, V500] {
        let mut note = |step: &str, lines: Vec<String>| {
            seen.extend(lines.into_iter().map(|line| format!("{version:?} {step}: {line}")));
        };
        for (user, password) in
            [("alice", "wonder land"), ("alice", "wonderland"), ("alice", ""), ("carol", "x"), ("", "")]
        {
            let mut asking = Client::start(main, login(version, "c", user, password));
            // Mosquitto does not say that the password is wrong.
            let answer = answer(&mut asking).replace("0x86", "0x87");
            note(&format!("{user:?} {password:?}"), vec![answer]);
        }
        note("rules", follow_rules(main, version));
        note("retained", find_retained(main, version));
    }
    seen.extend(use_bridges(main, neighbours));
    seen
}

fn login<'a>(version: ProtocolVersion, id: &'a str, user: &'a str, password: &'a str) -> Connect<'a> {
    let username = (!user.is_empty()).then_some(user);
    Connect { version, username, password: username.map(|_| password.as_bytes()), ..connect(id) }
}

fn user<'a>(main: SocketAddr, version: ProtocolVersion, id: &'a str, name: &'a str) -> Client {
    let (_, password) = USERS.iter().find(|(user, _)| *user == name).expect("a user");
    Client::connect(main, login(version, id, name, password))
}

fn answer(client: &mut Client) -> String {
    client.frame().map_or("closed".to_owned(), |frame| describe(&frame.packet()))
}

/// Alice subscribes to more than she may read, and gets only permitted messages. None of them matches two of her
/// filters, because Mosquitto then sends 5.0 clients one copy for each, and a node one copy with both identifiers.
fn follow_rules(main: SocketAddr, version: ProtocolVersion) -> Vec<String> {
    let mut watcher = user(main, version, "watcher", "alice");
    let mut seen = Vec::new();
    for filter in ["#", "home/safe/#", "other/topic", "other/+"] {
        watcher.sends(Packet::Subscribe(subscribe(1, &[(filter, options(Q2))])));
        seen.push(format!("{filter} {}", answer(&mut watcher)));
    }
    for (name, topic, qos) in PUBLISHED {
        let mut publisher = user(main, version, "publisher", name);
        publisher.sends(Packet::Publish(publish(1, qos, topic, name)));
        if qos != Q0 {
            seen.push(format!("{name} {topic} {}", answer(&mut publisher)));
        }
        if qos == Q2 {
            publisher.sends(Packet::PubRel(ack(1)));
            answer(&mut publisher);
        }
        publisher.waits();
    }
    seen.extend(everything(&mut watcher, || user(main, version, "publisher", "admin"), "home/end"));
    seen
}

/// Retained messages, some of them from a client that may not publish them.
const RETAINED: [(&str, &str); 6] = [
    ("admin", "home/kept"),
    ("admin", "home/safe/kept"),
    ("admin", "news/kept"),
    ("admin", "other/kept"),
    ("alice", "home/hers"),
    ("alice", "news/hers"),
];

/// A client that subscribes later gets the retained messages that it may read.
fn find_retained(main: SocketAddr, version: ProtocolVersion) -> Vec<String> {
    let retain = |payload: Option<&str>| {
        for (name, topic) in RETAINED {
            let mut publisher = user(main, version, "publisher", name);
            let message = publish(1, Q0, topic, payload.unwrap_or(name));
            publisher.sends(Packet::Publish(Publish { retain: true, ..message }));
            publisher.waits();
        }
    };
    retain(None);
    let mut later = user(main, version, "later", "alice");
    later.sends(Packet::Subscribe(subscribe(1, &[("#", options(Q1))])));
    // One of her own retained messages, and two of the admin's.
    let seen = with_retained(&mut later, 3, || user(main, version, "publisher", "admin"), "home/end");
    retain(Some(""));
    seen
}

/// Like [`everything`], for a client that has subscribed to this many retained messages. They arrive in any order, and
/// a message that is published meanwhile may overtake them.
#[track_caller]
fn with_retained(
    client: &mut Client,
    count: usize,
    publisher: impl FnOnce() -> Client,
    last: &str,
) -> Vec<String> {
    let mut seen = Vec::new();
    while seen.len() <= count {
        seen.push(next(client));
    }
    seen.extend(everything(client, publisher, last));
    seen.sort_unstable();
    seen
}

/// The payload of the last message for a client.
const LAST: &str = "the last one";

/// Returns the messages that a client gets until the last one arrives. That one is published to this topic, which the
/// client may read.
#[track_caller]
fn everything(client: &mut Client, publisher: impl FnOnce() -> Client, last: &str) -> Vec<String> {
    let mut publisher = publisher();
    publisher.sends(Packet::Publish(publish(1, Q0, last, LAST)));
    std::iter::repeat_with(|| next(client)).take_while(|line| !line.contains(LAST)).collect()
}

/// Receives and acknowledges the next packet. Describes it without its identifier, which the broker chooses.
#[track_caller]
fn next(client: &mut Client) -> String {
    loop {
        let frame = client.frame().expect("open");
        match frame.packet() {
            Packet::Publish(publish) => {
                match (publish.qos, publish.packet_id) {
                    (Q1, Some(id)) => client.sends(Packet::PubAck(ack(id.get()))),
                    (Q2, Some(id)) => client.sends(Packet::PubRec(ack(id.get()))),
                    _ => {}
                }
                return describe(&Packet::Publish(Publish { packet_id: None, ..publish }));
            }
            Packet::PubRel(released) => client.sends(Packet::PubComp(ack(released.packet_id.get()))),
            other => return describe(&other),
        }
    }
}

/// The broker where a message is published, its topic, and the broker where it must arrive.
const WAYS: [(Broker, &str, Broker); 6] = [
    (Broker::North, "orders/1", Broker::Main),
    (Broker::Main, "reports/1", Broker::North),
    (Broker::North, "talk/1", Broker::Main),
    (Broker::Main, "talk/2", Broker::North),
    (Broker::South, "south/1", Broker::Main),
    (Broker::Main, "main/1", Broker::South),
];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Broker {
    Main,
    North,
    South,
}

/// Sends messages to both neighbours and from them. Each arrives once.
fn use_bridges(main: SocketAddr, neighbours: &Neighbours) -> Vec<String> {
    // Use 3.1.1, because a node adds a user property for 5.0 clients to messages from its bridge.
    let at = |broker: Broker, id: &str| match broker {
        Broker::Main => user(main, V311, id, "admin"),
        Broker::North => client(neighbours.north.address(), id),
        Broker::South => client(neighbours.south.address(), id),
    };
    let watch = |broker: Broker, id: &str, filter: &str| {
        let mut watcher = at(broker, id);
        watcher.subscribes(&[(filter, options(Q2))], "0x02");
        watcher
    };
    for (from, topic, to) in WAYS {
        let (mut publisher, mut watcher) = (at(from, "p"), watch(to, "arrival", topic));
        awaits(&format!("{topic} is bridged"), PATIENCE, || {
            publisher.publishes(publish(1, Q0, topic, "probe"));
            watcher.sends(Packet::PingReq);
            answer(&mut watcher) != "PINGRESP"
        });
        // Publish this after all other messages.
        publisher.publishes(publish(1, Q1, topic, "settled"));
        while !answer(&mut watcher).contains("settled") {}
    }
    let mut later = at(Broker::Main, "later");
    let (state, kept) = ("$SYS/broker/connection/south.main/state", "orders/kept");
    later.sends(Packet::Subscribe(subscribe(1, &[(state, options(Q0)), (kept, options(Q1))])));
    let mut seen = with_retained(&mut later, 2, || at(Broker::Main, "p"), kept);
    let mut watchers =
        [Broker::Main, Broker::North, Broker::South].map(|broker| (broker, watch(broker, "watcher", "+/+")));
    for (number, (from, topic, to)) in WAYS.into_iter().cycle().take(2 * WAYS.len()).enumerate() {
        let payload = format!("message {}", number / WAYS.len());
        let mut arrival = watch(to, "arrival", topic);
        at(from, "p").publishes(publish(1, Q2, topic, &payload));
        while !answer(&mut arrival).contains(&payload) {}
        for (broker, watcher) in &mut watchers {
            let lines = everything(watcher, || at(*broker, "p"), "the/end");
            seen.extend(lines.into_iter().map(|line| format!("{broker:?}: {line}")));
        }
    }
    seen
}
