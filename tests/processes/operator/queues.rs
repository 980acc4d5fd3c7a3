//! Queues that wait for their workers.

use rumormq::codec::packet::{Ack, Connect, Packet, PropertySet, Publish, ReasonCode};
use support::client::{Client, Q0, Q1, Q2, ack, connect, lasting, options, publish};
use support::directory::Directory;
use support::processes::{Launch, PATIENCE, Process, await_converged, awaits};

use crate::operator::confirmed::asks;
use crate::operator::edges::{next, reader};

const QUEUE: &str = "[[queue]]\nname = 'q'\nfilter = 'jobs/#'\n";

fn apply(files: &Directory, node: &Process, text: &str) {
    asks(node, &format!("apply {}", files.write("cluster.toml", text)));
}

fn worker(node: &Process, connect: Connect<'_>, filter: &str) -> Client {
    let mut client = Client::connect(node.mqtt_addr(), connect);
    client.subscribes(&[(filter, options(Q1))], "0x01");
    client
}

fn takes_without_answer(client: &mut Client) {
    while !matches!(client.frame().expect("a message").packet(), Packet::Publish(_)) {}
}

fn post(node: &Process, jobs: &[&str]) {
    let mut client = Client::connect(node.mqtt_addr(), connect(""));
    jobs.iter().for_each(|job| client.publishes(publish(1, Q1, "jobs/1", job)));
}

fn waiting(node: &Process) -> Option<u64> {
    node.call("GET", "/api/v1/queues", "").1["queues"][0]["waiting"].as_u64()
}

#[test]
#[ignore = "slow"]
fn a_queue_collects_without_a_member_and_takes_back_what_is_not_acknowledged() {
    let files = Directory::new("queues-collect");
    let launch = |name| Launch::new(name).flag("--data-dir", &files.path(name));
    let mut first = launch("n1").start();
    let second = launch("n2").join(first.cluster_addr()).start();
    await_converged(&[&first, &second]);
    apply(&files, &second, QUEUE);
    Client::connect(first.mqtt_addr(), connect("sensor")).publishes(publish(1, Q0, "jobs/1", "a"));
    post(&first, &["b"]);
    first.kill();
    first.restart();
    let mut absent = reader(&second, lasting("absent", 1000), "$queue/q");
    takes_without_answer(&mut absent);
    absent.vanishes();
    post(&second, &["c"]);
    let mut present = reader(&first, connect("present"), "$queue/q");
    let mut jobs = [(); 3].map(|()| next(&mut present));
    jobs.sort();
    assert_eq!(jobs, ["jobs/1 a", "jobs/1 b", "jobs/1 c"]);
    awaits("it is empty", PATIENCE, || waiting(&second) == Some(0));
}

#[test]
fn a_name_that_no_queue_has_is_a_shared_subscription() {
    let node = Launch::new("n1").start();
    let mut workers = ["a", "b"].map(|id| worker(&node, connect(id), "$queue/jobs/#"));
    post(&node, &["1", "2"]);
    let mut jobs = workers.each_mut().map(next);
    jobs.sort();
    assert_eq!(jobs, ["jobs/1 1", "jobs/1 2"]);
}

#[test]
fn a_worker_that_may_read_only_a_part_is_refused_also_after_a_change() {
    let files = Directory::new("queues-part");
    let whole = "topic readwrite #\n";
    let node = Launch::new("n1").flag("--acl-file", &files.write("acl", whole)).start();
    apply(&files, &node, QUEUE);
    let mut first = worker(&node, connect("first"), "$queue/q");
    files.write("acl", &format!("topic deny jobs/secret\n{whole}"));
    node.hang_up();
    first.gets("DISCONNECT 0x87");
    Client::connect(node.mqtt_addr(), connect("second")).subscribes(&[("$queue/q", options(Q1))], "0x87");
    post(&node, &["a"]);
    assert_eq!(waiting(&node), Some(1));
}

#[test]
#[ignore = "slow"]
fn a_queue_that_is_left_out_can_be_read_until_it_is_purged() {
    let files = Directory::new("queues-left-out");
    let mut node = Launch::new("n1").flag("--data-dir", &files.path("n1")).start();
    apply(&files, &node, QUEUE);
    post(&node, &["a", "b"]);
    apply(&files, &node, "");
    post(&node, &["late"]);
    node.kill();
    node.restart();
    assert_eq!(waiting(&node), Some(2));
    let mut reader = reader(&node, connect("reader"), "$queue/q");
    assert_eq!(next(&mut reader), "jobs/1 a");
    takes_without_answer(&mut reader);
    reader.vanishes();
    awaits("the other one is back", PATIENCE, || waiting(&node) == Some(1));
    assert!(asks(&node, "queues --purge q").0.contains("1 "));
    assert_eq!(waiting(&node), None);
}

#[test]
fn a_backup_has_the_messages_of_a_queue() {
    let files = Directory::new("queues-backup");
    let [old, new] = ["old", "new"].map(|name| Launch::new(name).start());
    apply(&files, &old, QUEUE);
    apply(&files, &new, QUEUE);
    post(&old, &["a", "b"]);
    asks(&old, &format!("export {}", files.path("backup")));
    (0..2).for_each(|_| drop(asks(&new, &format!("import backup {}", files.path("backup")))));
    assert_eq!(waiting(&new), Some(2));
}

#[test]
#[ignore = "slow"]
fn a_forgotten_queue_meets_its_own_limit_first() {
    let files = Directory::new("queues-limit");
    let node = Launch::new("n1").flag("--data-dir", &files.path("n1")).start();
    apply(&files, &node, &format!("{QUEUE}max_bytes = 100000\n"));
    post(&node, &[&*"x".repeat(10_000); 100]);
    awaits("each one waits or is announced", PATIENCE, || {
        let (lost, waiting) =
            (node.metric("messages_lost_total", &["limit"]) as u64, waiting(&node).expect("a queue"));
        waiting <= 10 && lost + waiting == 100
    });
}

#[test]
fn the_last_node_does_not_leave_while_messages_wait_and_another_user_ends_none() {
    let files = Directory::new("queues-last");
    let users = files.users(&[("alice", "secret"), ("bob", "secret")]);
    let node = Launch::new("n1").flag("--password-file", &users).flag("--allow-anonymous", "true").start();
    let of = |user| Connect { username: Some(user), password: Some(b"secret"), ..lasting("gauge", 1000) };
    worker(&node, of("alice"), "jobs/#").disconnects();
    post(&node, &["a"]);
    assert_eq!(node.post("/api/v1/leave"), 409);
    Client::start(node.mqtt_addr(), of("bob")).gets("CONNACK 0x85");
    assert_eq!(node.post("/api/v1/leave"), 409);
}

#[test]
fn a_queue_is_read_by_its_name_and_filter_and_grants_qos_1() {
    let (files, node) = (Directory::new("queues-emqx"), Launch::new("n1").start());
    apply(&files, &node, &format!("{QUEUE}max_age = '7d'\nmax_bytes = '1GiB'\n"));
    let mut worker = Client::connect(node.mqtt_addr(), connect("worker"));
    worker.subscribes(&[("$queue/q/jobs/#", options(Q2))], "0x01");
    post(&node, &["a"]);
    assert_eq!(next(&mut worker), "jobs/1 a");
    worker.unsubscribes("$queue/q", "0x00");
}

#[test]
#[ignore = "slow"]
fn dead_letters_are_shown_backed_up_retried_and_discarded() {
    let files = Directory::new("queues-dead");
    let [old, new] = ["old", "new"].map(|name| Launch::new(name).start());
    [&old, &new].into_iter().for_each(|node| apply(&files, node, &format!("{QUEUE}max_deliveries = 1\n")));
    let properties = PropertySet { maximum_packet_size: 200.try_into().ok(), ..PropertySet::EMPTY }.into();
    let mut worker = worker(&old, Connect { properties, ..connect("worker") }, "$queue/q");
    post(&old, &["refused", "held", &"large".repeat(50)]);
    takes_without_answer(&mut worker);
    worker.sends(Packet::PubAck(Ack { reason: ReasonCode::UnspecifiedError, ..ack(1) }));
    awaits("the finding", PATIENCE, || asks(&old, "status").0.contains("The queue q has 2 dead letters"));
    asks(&old, &format!("export {}", files.path("backup")));
    assert!(asks(&old, "queues --discard q").0.contains("2 dead letters are dropped"));
    asks(&new, &format!("import backup {}", files.path("backup")));
    let shown = asks(&new, "queues --show q").0;
    assert!(shown.contains("reason code 0x80") && shown.contains("Maximum Packet Size"), "{shown}");
    assert!(asks(&new, "queues --peek q").0.contains(r#""payload":"held""#));
    assert!(asks(&new, "queues --retry q").0.contains("2 dead letters are tried again"));
    assert_eq!((waiting(&new), new.metric("queue_dead_letters", &["q"])), (Some(3), 0.0));
}

#[test]
fn a_publisher_cannot_set_the_attempts_of_its_job() {
    let (files, node) = (Directory::new("queues-forged"), Launch::new("n1").start());
    apply(&files, &node, QUEUE);
    let user_properties = vec![("rumormq-attempts", r#"{"deliveries":19,"alone":19}"#)];
    let properties = PropertySet { user_properties, ..PropertySet::EMPTY }.into();
    Client::connect(node.mqtt_addr(), connect(""))
        .publishes(Publish { properties, ..publish(1, Q1, "jobs/1", "a") });
    assert!(asks(&node, "queues --peek q").0.contains(r#""deliveries":0"#));
}

#[test]
fn a_dead_letter_does_not_expire() {
    let (files, node) = (Directory::new("queues-expiry"), Launch::new("n1").start());
    apply(&files, &node, &format!("{QUEUE}max_deliveries = 1\n"));
    let mut worker = worker(&node, connect("worker"), "$queue/q");
    let properties = PropertySet { message_expiry_interval_secs: Some(600), ..PropertySet::EMPTY }.into();
    Client::connect(node.mqtt_addr(), connect(""))
        .publishes(Publish { properties, ..publish(1, Q1, "jobs/1", "a") });
    takes_without_answer(&mut worker);
    worker.sends(Packet::PubAck(Ack { reason: ReasonCode::UnspecifiedError, ..ack(1) }));
    awaits("it is retried", PATIENCE, || asks(&node, "queues --retry q").0.starts_with("1 "));
    let frame = worker.frame().expect("the job");
    assert!(
        matches!(frame.packet(), Packet::Publish(job) if job.properties.message_expiry_interval_secs.is_none())
    );
}

#[test]
fn a_worker_with_no_local_is_refused() {
    let (files, node) = (Directory::new("queues-no-local"), Launch::new("n1").start());
    apply(&files, &node, QUEUE);
    let no_local = rumormq::codec::packet::SubscriptionOptions { no_local: true, ..options(Q1) };
    let mut client = Client::connect(node.mqtt_addr(), connect("worker"));
    client.sends(Packet::Subscribe(support::client::subscribe(1, &[("$jobs/q/#", no_local)])));
    let frame = client.frame().expect("a SUBACK");
    let Packet::SubAck(answer) = frame.packet() else { panic!("no SUBACK") };
    assert_eq!(answer.reasons[..], [ReasonCode::TopicFilterInvalid]);
    assert!(answer.properties.reason_string.is_some_and(|it| it.contains("No Local")), "{answer:?}");
}

#[test]
fn a_worker_with_qos_0_is_refused_and_the_jobs_stay() {
    let (files, node) = (Directory::new("queues-qos-0"), Launch::new("n1").start());
    apply(&files, &node, QUEUE);
    post(&node, &["a", "b"]);
    let mut client = Client::connect(node.mqtt_addr(), connect("curious"));
    for filter in ["$jobs/q/#", "$queue/q"] {
        client.sends(Packet::Subscribe(support::client::subscribe(1, &[(filter, options(Q0))])));
        let frame = client.frame().expect("a SUBACK");
        let Packet::SubAck(answer) = frame.packet() else { panic!("no SUBACK") };
        assert_eq!(answer.reasons[..], [ReasonCode::ImplementationSpecificError]);
        assert!(answer.properties.reason_string.is_some_and(|it| it.contains("with QoS 1")), "{answer:?}");
    }
    client.waits();
    node.logs(&["subscription refused", "curious", "with QoS 1"]);
    assert_eq!(waiting(&node), Some(2));
}
