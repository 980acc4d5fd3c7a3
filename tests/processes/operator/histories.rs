//! Histories, as subscribers and operators read them.

use rumormq::codec::packet::{Connect, Packet, PropertySet, Subscribe};
use serde_json::{Value, json};
use support::client::{Client, Q0, Q1, Q2, V311, ack, connect, lasting, options, publish, subscribe};
use support::directory::Directory;
use support::processes::{Launch, PATIENCE, Process, awaits, start_cluster_with};

use crate::operator::team::{apply, says};

const FARM: &str = "[[history]]\nname = 'farm'\nfilter = 'farm/#'\n";

fn start(directory: &Directory, count: usize, text: &str) -> Vec<Process> {
    let nodes = start_cluster_with(count, |launch| {
        let data = directory.path(launch.name());
        launch.flag("--data-dir", &data)
    });
    apply(&nodes[0], text);
    nodes
}

fn send(node: &Process, messages: &[(&str, &str)]) {
    let mut client = Client::connect(node.mqtt_addr(), connect("sensor"));
    messages.iter().for_each(|(topic, payload)| client.publishes(publish(1, Q1, topic, payload)));
    client.disconnects();
}

fn reader(node: &Process, connect: Connect<'_>, filter: &str) -> Client {
    let mut client = Client::connect(node.mqtt_addr(), connect);
    client.subscribes(&[(filter, options(Q1))], "0x01");
    client
}

/// Acknowledges the next messages, and returns the topic and the payload of each.
#[track_caller]
fn take(client: &mut Client, count: usize) -> Vec<String> {
    let mut next = || {
        let frame = client.frame().expect("a message");
        let Packet::Publish(it) = frame.packet() else { panic!("no message: {:?}", frame.packet()) };
        it.packet_id.into_iter().for_each(|id| client.sends(Packet::PubAck(ack(id.get()))));
        format!("{} {}", it.topic.expect("a topic"), String::from_utf8_lossy(it.payload))
    };
    (0..count).map(|_| next()).collect()
}

fn payloads(node: &Process, flags: &[&str]) -> Vec<String> {
    let said = says(node, &[&["history", "farm", "--json"], flags].concat());
    let messages = said.lines().filter_map(|line| serde_json::from_str::<Value>(line).ok());
    messages.map(|it| it["payload"].as_str().expect("a text").to_owned()).collect()
}

fn bytes(node: &Process) -> f64 {
    node.metric("history_bytes", &["history=\"farm\""])
}

#[test]
#[ignore = "slow"]
fn a_reader_gets_the_past_of_all_nodes_and_then_live_messages() {
    let directory = Directory::new("history-past");
    let nodes = start(&directory, 2, FARM);
    send(&nodes[0], &[("farm/1/t", "1"), ("farm/1/h", "no"), ("town/1/t", "no")]);
    let mut sensor = Client::connect(nodes[1].mqtt_addr(), connect("other"));
    sensor.publishes(publish(1, Q0, "farm/2/t", "2"));
    sensor.publishes(publish(1, Q2, "farm/1/t", "3"));
    let mut all = reader(&nodes[0], connect("all"), "$history/farm/-1h/farm/+/t");
    let mut last = reader(&nodes[1], connect("last"), "$history/farm/last/farm/+/t");
    let mut latest = reader(&nodes[1], connect("latest"), "$history/farm/latest/farm/+/t");
    let mut old = Client::connect(nodes[1].mqtt_addr(), Connect { version: V311, ..connect("old") });
    old.subscribes(&[("$history/farm/earliest/farm/2/t", options(Q0))], "0x00");
    assert_eq!(take(&mut all, 3), ["farm/1/t 1", "farm/2/t 2", "farm/1/t 3"]);
    assert_eq!(take(&mut last, 2), ["farm/2/t 2", "farm/1/t 3"]);
    assert_eq!(take(&mut old, 1), ["farm/2/t 2"]);
    send(&nodes[0], &[("farm/2/t", "4")]);
    for client in [&mut all, &mut last, &mut latest, &mut old] {
        assert_eq!(take(client, 1), ["farm/2/t 4"]);
    }
    assert!(says(&nodes[0], &["match", "farm/1"]).contains("the history farm records it"));
}

#[test]
fn a_stream_begins_at_an_offset_and_a_mistake_has_a_reason() {
    let directory = Directory::new("history-stream");
    let nodes = start(&directory, 1, FARM);
    send(&nodes[0], &[("farm/a", "1"), ("farm/a", "2")]);
    let second = nodes[0].call("GET", "/api/v1/histories/farm/messages?last=1", "").1["messages"][0]["at_us"]
        .to_string();
    let mut client = Client::connect(nodes[0].mqtt_addr(), connect("c"));
    let ask = |client: &mut Client, filter, offset| {
        let properties =
            PropertySet { user_properties: vec![("stream-offset", offset)], ..PropertySet::EMPTY }.into();
        client.sends(Packet::Subscribe(Subscribe { properties, ..subscribe(1, &[(filter, options(Q2))]) }));
        let frame = client.frame().expect("a SUBACK");
        let Packet::SubAck(answer) = frame.packet() else { panic!("no SUBACK") };
        format!("{:#04x} {}", answer.reasons[0] as u8, answer.properties.reason_string.unwrap_or_default())
    };
    for (filter, offset, reason) in [
        ("$stream/farm", "soon", "stream-offset is"),
        ("$history/farm/farm/#", "", "FROM is"),
        ("$history/farm/-1h/town/#", "", "the history records no topic"),
    ] {
        assert!(ask(&mut client, filter, offset).starts_with(&format!("0x8f {reason}")), "{filter}");
    }
    assert!(ask(&mut client, "$stream/barn", "earliest").starts_with("0x02 it names no history"));
    assert_eq!(ask(&mut client, "$stream/farm", &second), "0x01 ");
    client.gets(&format!("PUBLISH 1 q1 farm/a 2 ts:{second}"));
    client.sends(Packet::Publish(publish(7, Q1, "$stream/farm", "forged")));
    client.gets("PUBACK 7 0x87");
}

#[test]
#[ignore = "slow"]
fn a_session_goes_on_where_it_stopped_on_any_node_and_after_a_restart() {
    let directory = Directory::new("history-position");
    let (mut nodes, filter) = (start(&directory, 2, FARM), "$history/farm/earliest/#");
    send(&nodes[0], &[("farm/a", "1")]);
    let mut client = reader(&nodes[0], lasting("r", 600), filter);
    assert_eq!(take(&mut client, 1), ["farm/a 1"]);
    client.disconnects();
    send(&nodes[1], &[("farm/a", "2")]);
    let again = |node: &Process| {
        let mut client = Client::start(node.mqtt_addr(), Connect { clean_start: false, ..lasting("r", 600) });
        assert!(
            matches!(client.frame().expect("a CONNACK").packet(), Packet::ConnAck(it) if it.session_present)
        );
        client
    };
    let mut client = again(&nodes[1]);
    assert_eq!(take(&mut client, 1), ["farm/a 2"]);
    client.subscribes(&[(filter, options(Q1))], "0x01");
    client.disconnects();
    send(&nodes[0], &[("farm/a", "3")]);
    nodes[1].terminate();
    assert!(nodes[1].wait().success());
    assert!(says(&nodes[0], &["history", "farm"]).contains("may be missing"));
    nodes[1].restart();
    assert_eq!(take(&mut again(&nodes[1]), 1), ["farm/a 3"]);
    assert_eq!(payloads(&nodes[0], &[]), ["1", "2", "3"]);
}

#[test]
fn access_rules_and_mountpoints_count_when_a_record_is_read() {
    let directory = Directory::new("history-access");
    let config = directory
        .write("config", "[[listener]]\nname = 'barn'\nprotocol = 'mqtt'\naddress = '127.0.0.1:0'\nmountpoint = 'farm/barn/'\n");
    let node = Launch::new("n1").flag("--config", &config).start();
    apply(&node, FARM);
    send(&node, &[("farm/house/a", "1"), ("farm/barn/secret", "2"), ("farm/barn/a", "3")]);
    apply(
        &node,
        &format!("{FARM}[access]\nacl = '''\ntopic readwrite farm/#\ntopic deny farm/barn/secret\n'''"),
    );
    assert_eq!(
        take(&mut reader(&node, connect("all"), "$stream/farm"), 2),
        ["farm/house/a 1", "farm/barn/a 3"]
    );
    let mut tenant = Client::connect(node.listener("barn"), connect("tenant"));
    tenant.subscribes(&[("$stream/farm", options(Q1))], "0x01");
    assert_eq!(take(&mut tenant, 1), ["a 3"]);
}

#[test]
#[ignore = "slow"]
fn the_command_prints_pages_the_newest_and_csv() {
    let directory = Directory::new("history-command");
    let nodes = start(&directory, 2, FARM);
    let (mut sensor, numbers) =
        (Client::connect(nodes[1].mqtt_addr(), connect("s")), (0..2500).map(|it| it.to_string()));
    let numbers: Vec<_> = numbers.collect();
    sensor.sends_together(numbers.iter().map(|it| Packet::Publish(publish(0, Q0, "farm/n", it))));
    let long = "x".repeat(700_000);
    sensor.publishes(publish(1, Q1, "farm/long", &long));
    sensor.publishes(publish(1, Q1, "farm/formula", "=1+1"));
    assert_eq!(payloads(&nodes[0], &["--topic", "farm/n", "--since", "1h"]), numbers);
    assert_eq!(payloads(&nodes[0], &["--topic", "farm/n", "--last", "2"]), numbers[2498..]);
    assert!(payloads(&nodes[0], &["--topic", "farm/long"]) == [long]);
    assert_eq!(payloads(&nodes[0], &["--until", "1h"]), [""; 0]);
    let csv = says(&nodes[0], &["history", "farm", "--last", "1", "--csv"]);
    assert!(csv.ends_with("Z\",\"farm/formula\",\"s\",\"'=1+1\",\"\"\n"), "{csv}");
    assert!(says(&nodes[0], &["history"]).contains("farm/#"));
    assert_eq!(nodes[0].call("GET", "/api/v1/histories/barn/messages", "").0, 404);
}

#[test]
#[ignore = "slow"]
fn records_end_by_age_and_by_size_and_that_is_no_loss() {
    let directory = Directory::new("history-ends");
    let nodes = start(&directory, 1, &format!("{FARM}max_bytes = '64KiB'"));
    let client = reader(&nodes[0], lasting("r", 600), "$history/farm/earliest/#");
    let readers = || nodes[0].metric("history_readers", &[]);
    awaits("it reads", PATIENCE, || readers() == 1.0);
    client.disconnects();
    awaits("a session that is offline is no reader", PATIENCE, || readers() == 0.0);
    let payload = "x".repeat(1000);
    send(&nodes[0], &[("farm/a", &*payload); 200]);
    awaits("the history has its size", PATIENCE, || bytes(&nodes[0]) <= 65536.0);
    assert!(bytes(&nodes[0]) > 40_000.0);
    let mut client = Client::start(nodes[0].mqtt_addr(), Connect { clean_start: false, ..lasting("r", 600) });
    client.frame();
    let got = take(&mut client, 2);
    assert!(got[0].starts_with("$history/farm/gap {") && got[1].starts_with("farm/a x"), "{got:?}");
    assert!(!nodes[0].has_logged(&["are lost"]));

    // A limit that is made tighter would apply only after an hour.
    let directory = Directory::new("history-ages");
    let nodes = start(&directory, 1, &format!("{FARM}max_age = '1s'"));
    send(&nodes[0], &[("farm/a", &*payload); 200]);
    awaits("all records have ended", PATIENCE, || bytes(&nodes[0]) == 0.0);
    assert_eq!(nodes[0].call("GET", "/api/v1/backlogs", "").1["backlogs"], json!([]));
    assert!(!nodes[0].has_logged(&["are lost"]));
}

#[test]
#[ignore = "slow"]
fn records_give_way_to_messages_that_are_owed() {
    let directory = Directory::new("history-budget");
    let node =
        Launch::new("n1").flag("--data-dir", &directory.path("data")).flag("--backlog-disk", "16MiB").start();
    apply(&node, FARM);
    let mut away = Client::connect(node.mqtt_addr(), lasting("away", 600));
    away.subscribes(&[("town/#", options(Q1))], "0x01");
    away.disconnects();
    let payload = "x".repeat(100_000);
    let mut sensor = Client::connect(node.mqtt_addr(), connect("s"));
    for topic in [["farm/a"; 110], ["town/a"; 110], ["farm/a"; 110]].as_flattened() {
        sensor.publishes(publish(1, Q1, topic, &payload));
    }
    awaits("the records have given way", PATIENCE, || bytes(&node) < 4e6);
    assert!(says(&node, &["history"]).contains("end early"));
    let mut away = Client::start(node.mqtt_addr(), Connect { clean_start: false, ..lasting("away", 600) });
    away.frame();
    assert_eq!(take(&mut away, 110).len(), 110);
    assert!(!node.has_logged(&["are lost"]));
}

#[test]
#[ignore = "slow"]
fn a_backup_has_the_records_if_it_is_asked_to() {
    let (directory, other) = (Directory::new("history-backup"), Directory::new("history-restored"));
    let nodes = start(&directory, 2, FARM);
    send(&nodes[0], &[("farm/a", "1")]);
    send(&nodes[1], &[("farm/a", "2")]);
    let (without, with) = (directory.path("without"), directory.path("with"));
    says(&nodes[0], &["export", &without]);
    says(&nodes[0], &["export", "--histories", &with]);
    let fresh = Launch::new("fresh").flag("--data-dir", &other.path("data")).start();
    says(&fresh, &["import", "backup", &without]);
    assert_eq!(payloads(&fresh, &[]), [""; 0]);
    for node in [&fresh, &fresh, &nodes[0]] {
        says(node, &["import", "backup", &with]);
        assert_eq!(payloads(node, &[]), ["1", "2"]);
    }
}

#[test]
#[ignore = "slow"]
fn the_commands_name_what_they_delete_or_leave_out() {
    let directory = Directory::new("history-purge");
    let nodes = start(&directory, 2, FARM);
    nodes.iter().for_each(|node| send(node, &[("farm/1", "old")]));
    let has = |arguments: &[&str], words| {
        let said = says(&nodes[0], arguments);
        assert!(said.contains(words), "{said}");
    };
    has(&["export", &directory.path("backup")], "leaves out the records of the history farm");
    has(
        &["apply", &directory.write("short.toml", &format!("{FARM}max_age = '1h'"))],
        "this deletes the records of the history farm that are older than 1h, in an hour",
    );
    has(&["history", "--purge", "farm"], "2 records are deleted");
    send(&nodes[1], &[("farm/1", "new")]);
    has(&["history", "farm"], "gap: records between");
    assert_eq!(payloads(&nodes[0], &[]), ["new"]);
}

#[test]
fn a_publishers_own_ts_does_not_hide_the_time_of_the_record() {
    let directory = Directory::new("history-ts");
    let nodes = start(&directory, 1, FARM);
    let properties = PropertySet { user_properties: vec![("ts", "noon")], ..PropertySet::EMPTY }.into();
    let message = rumormq::codec::packet::Publish { properties, ..publish(1, Q1, "farm/a", "1") };
    Client::connect(nodes[0].mqtt_addr(), connect("sensor")).publishes(message);
    let at = &nodes[0].call("GET", "/api/v1/histories/farm/messages?last=1", "").1["messages"][0]["at_us"];
    let mut client = reader(&nodes[0], connect("reader"), "$history/farm/earliest/#");
    client.gets(&format!("PUBLISH 1 q1 farm/a 1 publisher-ts:noon ts:{at}"));
}

#[test]
#[ignore = "slow"]
fn records_are_read_under_a_former_filter_also_after_a_restart() {
    let directory = Directory::new("history-former-filter");
    let mut node = start(&directory, 1, FARM).remove(0);
    send(&node, &[("farm/a", "old")]);
    apply(&node, &FARM.replace("farm/#", "ranch/#"));
    let reads =
        |node: &Process| take(&mut reader(node, connect("reader"), "$history/farm/earliest/farm/#"), 1);
    assert_eq!(reads(&node), ["farm/a old"]);
    node.kill();
    node.restart();
    assert_eq!(reads(&node), ["farm/a old"]);
}

#[test]
fn a_history_that_was_removed_for_a_while_has_a_gap() {
    let directory = Directory::new("history-removed-gap");
    let node = start(&directory, 1, FARM).remove(0);
    send(&node, &[("farm/a", "before")]);
    apply(&node, "");
    send(&node, &[("farm/a", "unrecorded")]);
    apply(&node, FARM);
    send(&node, &[("farm/a", "after")]);
    let got = take(&mut reader(&node, connect("reader"), "$history/farm/earliest/#"), 3);
    assert!(
        got[0] == "farm/a before" && got[1].starts_with("$history/farm/gap ") && got[2] == "farm/a after",
        "{got:?}"
    );
    assert_eq!(payloads(&node, &[]), ["before", "after"]);
}
