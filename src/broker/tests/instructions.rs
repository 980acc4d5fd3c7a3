//! Counts the instructions of the paths that run most, so that a change that makes them longer shows. Valgrind counts
//! them, and they hardly differ from run to run. The tests are not optimised, so a node needs far fewer.

use std::process::Command;

use base64::prelude::{BASE64_STANDARD, Engine};
use rumormq_access::acl::Acl;
use rumormq_access::{AccessConfig, AccessControl};
use rumormq_gossip::{
    Delta, Frontier, Incarnation, IncarnationId, LaneLimits, NodeName, Outcome, ReplicatedSet, SetId,
};
use rumormq_mqtt::topic::TopicFilter;
use rumormq_router::Router;
use rumormq_rules::RuleConfig;

use crate::broker::{Extras, Limits, UserEdit};

use super::*;

/// The name of a path, its beginning, and the instructions that one round usually takes.
type Path = (&'static str, fn() -> Round, u64);

const BESIDE_RULES: &str = "QoS 0 beside 1,000 rules for other topics";

const ONE_USER: &str = "a connect of the only user, which has a role";
const MANY_USERS: &str = "a connect of one of 100,000 users with roles";

const PATHS: [Path; 9] = [
    ("QoS 0", || pass_on(broker(), QoS::AtMostOnce, 0), 19_200),
    (BESIDE_RULES, beside_rules, 19_200),
    ("QoS 1", || pass_on(broker(), QoS::AtLeastOnce, 0), 29_500),
    ("QoS 1 for a session that is kept", || pass_on(broker(), QoS::AtLeastOnce, 60), 29_700),
    ("QoS 2", || pass_on(broker(), QoS::ExactlyOnce, 0), 44_800),
    ("a message for 100 subscribers", fan_out, 374_000),
    ("a message from another node", receive_forward, 10_400),
    ("a match among 10,000 filters", find_match, 35_100),
    ("a change of the routes, on two nodes", replicate, 49_300),
];
/// How much more than that is a regression. Two runs differ by less than a hundredth.
const TOLERANCE_PERCENT: u64 = 5;
/// The rounds that fill caches and buffers, and those that are counted after them.
const ROUNDS: (u64, u64) = (50, 200);

type Round = Box<dyn FnMut()>;

/// The next test runs this with one path at a time.
#[test]
fn paths_work() {
    let chosen = std::env::var("HOT_PATH").ok();
    let (first, counted) = if chosen.is_some() { ROUNDS } else { (0, 1) };
    // The many users take seconds to add.
    let connects: [Path; 2] = [(ONE_USER, || connect_user(1), 0), (MANY_USERS, || connect_user(100_000), 0)];
    for (_, begin, _) in PATHS
        .into_iter()
        .chain(connects.into_iter().filter(|_| chosen.is_some()))
        .filter(|(name, ..)| chosen.as_ref().is_none_or(|chosen| chosen == name))
    {
        let mut round = begin();
        (0..first).for_each(|_| round());
        counted_rounds(&mut round, counted);
    }
}

/// Valgrind counts only in this function. The beginning of a path differs between runs, with the keys of hash maps.
#[inline(never)]
fn counted_rounds(round: &mut Round, count: u64) {
    for _ in 0..count {
        round();
    }
}

#[test]
#[ignore = "needs valgrind"]
fn hot_paths_get_no_longer() {
    if !cfg!(target_arch = "x86_64") {
        return eprintln!("SKIPPED: the counts are those of x86-64");
    }
    if Command::new("valgrind").arg("--version").output().is_err() {
        let required = std::env::var("RUMORMQ_REQUIRE_CLIENTS").is_ok_and(|value| value == "1");
        assert!(!required, "valgrind is required");
        return eprintln!("SKIPPED: no valgrind");
    }
    let (without, beside) = (count(PATHS[0].0), count(BESIDE_RULES));
    assert!(beside * 100 <= without * 103, "{beside} instructions beside rules, {without} without");
    let mut longer = Vec::new();
    for (name, _, usual) in PATHS {
        let is_longer = |counted: u64| counted * 100 > usual * (100 + TOLERANCE_PERCENT);
        // Unlucky keys of hash maps make a run longer. So the best of three decides.
        let counted =
            (0..2).fold(count(name), |best, _| if is_longer(best) { best.min(count(name)) } else { best });
        println!("{name}: {counted} instructions");
        if is_longer(counted) {
            longer.push(format!("{name}: {counted} instructions instead of {usual}"));
        }
    }
    assert!(longer.is_empty(), "if this is worth it, write the new figures above: {longer:#?}");
}

#[test]
#[ignore = "long: it takes minutes to add the users under valgrind"]
fn long_a_connect_costs_the_same_among_many_users() {
    let (one, many) = (count(ONE_USER), count(MANY_USERS));
    println!("{one} instructions for one user, {many} among 100,000");
    assert!(many * 100 <= one * 110);
}

/// Returns the instructions of one round of a path.
fn count(name: &str) -> u64 {
    let this = std::env::current_exe().expect("a path");
    let output = Command::new("valgrind")
        .args(["--tool=callgrind", "--callgrind-out-file=/dev/null", "--toggle-collect=*::counted_rounds*"])
        .arg(&this)
        .args(["--exact", "broker::tests::instructions::paths_work", "--test-threads=1"])
        .env("HOT_PATH", name)
        .output()
        .expect("valgrind starts");
    let said = String::from_utf8_lossy(&output.stderr).into_owned();
    assert!(output.status.success(), "{said}");
    let total = said.lines().find_map(|line| line.split_once("Collected : ")?.1.trim().parse::<u64>().ok());
    total.filter(|total| *total > 0).unwrap_or_else(|| panic!("no count: {said}")) / ROUNDS.1
}

/// A user that connects with a password that the node has seen before, subscribes, publishes, and leaves.
fn connect_user(users: usize) -> Round {
    let acl = Acl::parse("role device\ntopic readwrite t\ntopic write devices/%u/#").expect("rules");
    let config =
        AccessConfig { passwords: Some(Arc::default()), acl: Some(Arc::new(acl)), ..AccessConfig::default() };
    let broker =
        Arc::new(Broker::with_access(Limits::default(), Extras::default(), AccessControl::new(config)));
    let hash = format!(
        "$sha256$${}",
        BASE64_STANDARD.encode(ring::digest::digest(&ring::digest::SHA256, b"secret"))
    );
    let edit = |number| UserEdit {
        name: format!("user-{number}"),
        verifiers: vec![hash.clone()],
        roles: Some(vec!["device".to_owned()]),
        ..UserEdit::default()
    };
    assert_eq!(broker.tables.change_users((0..users).map(edit).collect()), Ok(()));
    broker.permissions.apply_users();
    let packet = || Connect {
        username: Some("user-0"),
        password: Some(b"secret"),
        ..connect_packet("c", true, PropertySet::EMPTY)
    };
    let runtime = tokio::runtime::Builder::new_current_thread().build().expect("a runtime");
    let mut frame = Vec::new();
    codec::encode(&Packet::Connect(packet().into()), VERSION, u32::MAX, &mut frame).expect("it fits");
    let ConnectProgress::Pending(mut pending) = request_connect(&broker, &packet(), &frame) else {
        panic!("the first password is hashed")
    };
    let first = runtime
        .block_on(std::future::poll_fn(|cx| broker.connector.poll_connect(&mut pending, cx, &mut batch())))
        .expect("accepted");
    let ending = || ConnectionEnding { publish_will: false, expiry_secs: None, cause: "test" };
    broker.connector.disconnect(&first.client, first.epoch, ending(), &mut batch());
    Box::new(move || {
        let mut connection = connect_by(&broker, packet());
        handle(&broker, &mut connection, subscribe());
        handle(&broker, &mut connection, publish(QoS::AtLeastOnce));
        assert_eq!(written(&connection.client), ["CONNACK", "SUBACK", "PUBLISH", "PUBACK"]);
        broker.connector.disconnect(&connection.client, connection.epoch, ending(), &mut batch());
    })
}

/// A publisher and its subscriber, with all acknowledgements.
fn pass_on(broker: Arc<Broker>, qos: QoS, session_expiry_secs: u32) -> Round {
    let mut publisher = connect_as(&broker, "p", true, PropertySet::EMPTY);
    let mut subscriber = connect(&broker, true, session_expiry_secs);
    handle(&broker, &mut subscriber, subscribe());
    let mut frame = Vec::new();
    codec::encode(&publish(qos), VERSION, u32::MAX, &mut frame).expect("it fits");
    Box::new(move || {
        let packet = codec::decode(&frame, VERSION).expect("a packet");
        handle(&broker, &mut publisher, packet);
        // Both answer until nothing is left to say.
        while answer(&broker, &mut subscriber) | answer(&broker, &mut publisher) {}
    })
}

/// Answers what a client has been sent. Returns whether there was anything.
fn answer(broker: &Arc<Broker>, connection: &mut ClientConnection) -> bool {
    let sent = {
        let mut state = connection.client.lock();
        let sent = state.output().buffer().clone();
        state.output().recycle();
        sent
    };
    let mut rest = &sent[..];
    while let Some(length) = codec::frame_len(rest, u32::MAX).expect("frames") {
        let ack = |packet_id| Ack { packet_id, reason: ReasonCode::Success, properties: Properties::NONE };
        let answer = match codec::decode(&rest[..length], VERSION).expect("a packet") {
            Packet::Publish(Publish { qos: QoS::AtLeastOnce, packet_id: Some(id), .. }) => {
                Some(Packet::PubAck(ack(id)))
            }
            Packet::Publish(Publish { packet_id: Some(id), .. }) => Some(Packet::PubRec(ack(id))),
            Packet::PubRec(received) => Some(Packet::PubRel(ack(received.packet_id))),
            Packet::PubRel(released) => Some(Packet::PubComp(ack(released.packet_id))),
            _ => None,
        };
        if let Some(answer) = answer {
            handle(broker, connection, answer);
        }
        rest = &rest[length..];
    }
    !sent.is_empty()
}

fn beside_rules() -> Round {
    let rule =
        |number| RuleConfig::new(&format!("r{number}"), &format!("SELECT * FROM 'site/{number}/#'"), &["s"]);
    let broker = broker();
    broker.rules.replace_rules((0..1000).map(|number| rule(number).expect("a rule")), &[]);
    pass_on(broker, QoS::AtMostOnce, 0)
}

fn fan_out() -> Round {
    let broker = broker();
    let mut publisher = connect_as(&broker, "p", true, PropertySet::EMPTY);
    let mut subscribers: Vec<_> =
        (0..100).map(|number| connect_as(&broker, &number.to_string(), true, PropertySet::EMPTY)).collect();
    subscribers.iter_mut().for_each(|subscriber| handle(&broker, subscriber, subscribe()));
    Box::new(move || {
        handle(&broker, &mut publisher, publish(QoS::AtMostOnce));
        subscribers.iter().for_each(|subscriber| subscriber.client.lock().output().recycle());
    })
}

fn receive_forward() -> Round {
    let broker = broker();
    let mut subscriber = connect_as(&broker, "s", true, PropertySet::EMPTY);
    handle(&broker, &mut subscriber, subscribe());
    let mut inbound = broker.cluster_host().open_inbound(OtherNode::new());
    let mut number = 0;
    Box::new(move || {
        let _alive = &broker;
        number += 1;
        let application = ApplicationMessage {
            topic: Topic::new("t").expect("a topic"),
            payload: b"x",
            backing: None,
            qos: QoS::AtMostOnce,
            retain: false,
            properties: &PropertySet::EMPTY,
            expires_at: None,
        };
        inbound.begin(Instant::now());
        let to = ForwardRecipients::plain(1);
        inbound.deliver(PublishId { origin: 1, number }, &application, None, (to, ForwardCopy::Only));
        inbound.finish();
        subscriber.client.lock().output().recycle();
    })
}

fn find_match() -> Round {
    let router = Router::<u32>::new();
    for number in 0..10_000 {
        let filter = TopicFilter::parse(&format!("site/{}/+/{number}", number % 100)).expect("a filter");
        router.subscribe(&filter, number, plain(QoS::AtMostOnce));
    }
    let mut number = 0;
    Box::new(move || {
        // The hashes differ from run to run, so several topics are looked up.
        number += 37;
        let topic = format!("site/{}/lamp/{number}", number % 100);
        let found = router.matches(Topic::new(&topic).expect("a topic"), None);
        assert_eq!(found.locals.len(), 1);
    })
}

fn replicate() -> Round {
    let incarnation_id =
        |name| IncarnationId { name: NodeName::parse(name).expect("a name"), incarnation: Incarnation(1) };
    let set = |name| ReplicatedSet::new(SetId(0), "routes", incarnation_id(name), LaneLimits::default());
    let (mut writer, mut other) = (set("a@h"), set("b@h"));
    let mut number = 0_u32;
    Box::new(move || {
        number += 1;
        writer.insert(format!("site/{number}/+").as_bytes(), &[1]);
        let (at, held) =
            other.lane(&incarnation_id("a@h")).map_or((Frontier::START, 0), |lane| lane.wanted_from());
        let interval = writer.own().interval(at, held, 1 << 20).expect("a change");
        let merged = other.merge_delta(&Delta { set: SetId(0), replica: incarnation_id("a@h"), interval });
        assert!(matches!(merged, Outcome::Applied(_)));
    })
}
