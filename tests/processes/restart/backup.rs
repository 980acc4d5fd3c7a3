//! Backups that `rumormq export` makes of a running cluster, and another cluster takes over.

use std::io::Write;
use std::process::{Command, Output, Stdio};

use rumormq::admin::view::{BackupPage, Encoded, MemberState, RetainedBackup};
use rumormq::broker::retained_backup;
use rumormq::codec::packet::Packet;
use rumormq::topic::Topic;
use rumormq_mqtt::message::Message;
use support::client::{Client, Q0, Q1, Q2, ack, connect, lasting, options, publish};
use support::processes::{Launch, PATIENCE, Process, await_converged, awaits, free_address};

use super::DataDir;

const RUMORMQ: &str = env!("CARGO_BIN_EXE_rumormq");

pub fn rumormq(node: &Process, arguments: &[&str]) -> Output {
    let http = format!("http://{}", node.http_addr());
    Command::new(RUMORMQ).args(arguments).args(["--http", &http]).output().expect("a result")
}

#[track_caller]
pub fn succeeds(output: &Output, words: &[&str]) {
    let text =
        format!("{}{}", String::from_utf8_lossy(&output.stdout), String::from_utf8_lossy(&output.stderr));
    assert!(output.status.success() && words.iter().all(|word| text.contains(word)), "{text}");
}

#[track_caller]
fn fails(output: &Output, words: &[&str]) {
    let text = String::from_utf8_lossy(&output.stderr);
    assert!(!output.status.success() && words.iter().all(|word| text.contains(word)), "{text}");
}

/// Exports two retained messages and a ban, which are the lines 2 and 3 of the file. Returns its path and its lines.
fn small_backup(dir: &DataDir) -> (String, Vec<String>) {
    std::fs::create_dir_all(&dir.0).expect("a directory");
    let file = dir.0.join("backup").to_str().expect("a path").to_owned();
    let node = Launch::new("n1").start();
    let mut publisher = Client::connect(node.mqtt_addr(), connect("p"));
    for (id, topic) in [(1, "r/1"), (2, "r/2")] {
        publisher.publishes(rumormq::codec::packet::Publish { retain: true, ..publish(id, Q1, topic, "x") });
    }
    succeeds(&rumormq(&node, &["ban", "--client", "banned"]), &[]);
    succeeds(&rumormq(&node, &["export", &file]), &["2 retained"]);
    let text = std::fs::read_to_string(&file).expect("a backup");
    (file, text.split_inclusive('\n').map(str::to_owned).collect())
}

#[test]
#[ignore = "slow"]
fn an_interrupted_export_changes_nothing_or_says_what_it_changed() {
    let dir = DataDir::new("interrupted-backup");
    let (file, lines) = small_backup(&dir);
    let node = Launch::new("n1").start();
    succeeds(&rumormq(&node, &["import", "backup", "--check", &file]), &["has 0 sessions, 2 retained"]);
    std::fs::write(&file, lines[..2].concat()).expect("a file");
    let incomplete = "the backup is incomplete: its end mark is missing after line 2";
    fails(&rumormq(&node, &["import", "backup", "--check", &file]), &[&file, incomplete]);
    fails(&rumormq(&node, &["import", "backup", &file]), &[&file, incomplete, "Nothing is imported"]);
    // Both messages are new to the node, so the commands above have changed nothing.
    let partial = rumormq(&node, &["import", "backup", "--partial", &file]);
    fails(&partial, &[incomplete, "back: 0 sessions, 2 retained messages, 0 users and bans"]);

    let mut command = Command::new(RUMORMQ);
    command.args(["import", "backup", "/dev/stdin", "--http", &node.http_addr().to_string()]);
    let mut piped = command.stdin(Stdio::piped()).stderr(Stdio::piped()).spawn().expect("a process");
    piped.stdin.take().expect("a pipe").write_all(lines[..3].concat().as_bytes()).expect("written");
    let words = ["missing after line 3", "back: 0 sessions, 0 retained messages, 1 users and bans"];
    fails(&piped.wait_with_output().expect("a result"), &words);
}

#[test]
fn a_backup_of_format_1_is_imported_with_a_note() {
    let dir = DataDir::new("backup-1");
    let (file, lines) = small_backup(&dir);
    let header = "{\"rumormq_backup\":1,\"exported_ms\":1}\n";
    std::fs::write(&file, header.to_owned() + &lines[1..3].concat()).expect("a file");
    let node = Launch::new("n1").start();
    let words = ["it cannot be checked", "back: 0 sessions, 2 retained messages, 1 users and bans"];
    succeeds(&rumormq(&node, &["import", "backup", &file]), &words);
}

#[test]
fn a_node_that_refuses_a_page_says_what_it_took() {
    let dir = DataDir::new("refused-backup");
    let (file, _) = small_backup(&dir);
    let node = Launch::new("n1").flag("--max-retained-messages", "1").start();
    let words = [&format!("{file}: line 2: "), "no room", "of this page, 0 sessions, 1 retained"];
    fails(&rumormq(&node, &["import", "backup", &file]), &words);
}

#[test]
#[ignore = "slow"]
fn a_backup_names_the_nodes_that_are_missing_from_it() {
    let dir = DataDir::new("missing-backup");
    std::fs::create_dir_all(&dir.0).expect("a directory");
    let first = Launch::new("n1").start();
    let mut second = Launch::new("n2").join(first.cluster_addr()).start();
    await_converged(&[&first, &second]);
    let names_second = |name: &str, scope: &str, ends: fn(&Output, &[&str])| {
        let (file, note) = (dir.0.join(name), ["the sessions of n2@127.0.0.1 are not in the backup"]);
        let file = file.to_str().expect("a path");
        ends(&rumormq(&first, &["export", file, "--scope", scope]), &note);
        succeeds(&rumormq(&first, &["import", "backup", file]), &note);
    };
    names_second("one", "node", succeeds);
    second.kill();
    awaits("n2 is dead", PATIENCE, || first.state_of(second.name()) == Some(MemberState::Dead));
    names_second("all", "cluster", fails);
}

#[test]
#[ignore = "slow"]
fn a_backup_of_a_running_cluster_moves_to_another_one() {
    let dir = DataDir::new("backup");
    std::fs::create_dir_all(&dir.0).expect("a directory");
    let file = dir.0.join("backup");
    let file = file.to_str().expect("a path");
    let passwords = dir.0.join("passwords");
    std::fs::write(&passwords, "").expect("a file");
    let launch = |name| {
        let passwords = passwords.to_str().expect("a path");
        Launch::new(name).flag("--password-file", passwords).flag("--allow-anonymous", "true")
    };
    let first = launch("n1").start();
    let second = launch("n2").join(first.cluster_addr()).start();
    await_converged(&[&first, &second]);
    let ban = &["ban", "--client", "banned"];
    succeeds(&rumormq(&first, ban), &[]);
    let user = r#"{"name": "ann", "password": "secret"}"#;
    assert_eq!(first.call("POST", "/api/v1/users", user).0, 200);
    let mut publisher = Client::connect(first.mqtt_addr(), connect("p"));
    let subscribers = [("a", &first), ("b", &second)].map(|(id, node)| {
        let mut subscriber = Client::connect(node.mqtt_addr(), lasting(id, 3600));
        subscriber.subscribes(&[("t/#", options(Q2))], "0x02");
        subscriber
    });
    publisher.publishes(publish(1, Q2, "t/1", "in flight"));
    for mut subscriber in subscribers {
        subscriber.gets("PUBLISH 1 q2 t/1 in flight");
        subscriber.vanishes();
    }
    publisher.publishes(publish(2, Q1, "t/2", "queued"));
    publisher.publishes(rumormq::codec::packet::Publish { retain: true, ..publish(3, Q1, "r", "retained") });
    succeeds(
        &rumormq(&second, &["export", file]),
        &["2 sessions of 2 nodes", "1 retained", "2 users and bans"],
    );
    assert!(!rumormq(&second, &["export", file]).status.success(), "a backup is not overwritten");
    drop((first, second));

    let first = launch("n1").start();
    let second = launch("n2").join(first.cluster_addr()).start();
    await_converged(&[&first, &second]);
    let import = ["import", "backup", file];
    succeeds(
        &rumormq(&first, &import),
        &["back: 2 sessions, 1 retained messages, 2 users and bans", "expired: 0, 0 and 0"],
    );
    succeeds(&rumormq(&second, &import), &["back: 0 sessions, 0 retained", "expired: 2, 1 and 2"]);
    succeeds(&rumormq(&second, &["bans"]), &["banned"]);
    succeeds(&rumormq(&second, &["users", "list"]), &["ann"]);
    for (id, node) in [("a", &second), ("b", &first)] {
        let mut subscriber = Client::start(node.mqtt_addr(), lasting(id, 3600));
        subscriber.gets("CONNACK 0x00 present");
        subscriber.gets("PUBLISH 1 q2 t/1 in flight dup");
        subscriber.sends(Packet::PubRec(ack(1)));
        subscriber.gets("PUBREL 1");
        subscriber.sends(Packet::PubComp(ack(1)));
        // The former cluster may have used the next identifiers since the export.
        subscriber.gets_after_skip("q1 t/2 queued");
        subscriber.subscribes(&[("r", options(Q1))], "0x01");
        subscriber.gets_after_skip("q1 r retained retain");
    }
}

#[test]
fn a_file_that_is_no_backup_is_refused() {
    let dir = DataDir::new("no-backup");
    std::fs::create_dir_all(&dir.0).expect("a directory");
    let node = Launch::new("n1").start();
    let header = "{\"rumormq_backup\":1,\"exported_ms\":1}\n";
    let damaged = format!("{header}{{\"sessions\":[{{\"client\":\"a\",\"session\":\"AAAA\"}}]}}\n");
    for (name, content, reason) in [
        ("empty", String::new(), "is not a backup"),
        ("other", "user:$7$".to_owned(), "is not a backup"),
        ("newer", header.replace(":1,", ":5,"), "newer version"),
        ("damaged", damaged, "cannot be read"),
        ("cut", format!("{header}{{\"sessions\":["), "line 2 breaks off"),
    ] {
        let file = dir.0.join(name);
        std::fs::write(&file, content).expect("a file");
        let output = rumormq(&node, &["import", "backup", file.to_str().expect("a path")]);
        let text = String::from_utf8_lossy(&output.stderr);
        assert!(!output.status.success() && text.contains(reason), "{name}: {text}");
    }
}

#[test]
#[ignore = "slow"]
fn a_node_that_is_away_is_named_also_after_a_restart_of_the_others() {
    let dir = DataDir::new("backup-away-restart");
    let mut first = dir.launch("n1").flag("--join-grace", "1s").start();
    let mut second = Launch::new("n2").join(first.cluster_addr()).start();
    let away = second.name().to_owned();
    awaits("the node is a member", PATIENCE, || first.state_of(&away) == Some(MemberState::Alive));
    second.kill();
    first.terminate();
    first.wait();
    first.restart();
    let file = dir.0.join("backup").to_str().expect("a path").to_owned();
    fails(&rumormq(&first, &["export", &file]), &[&format!("the sessions of {away} are not in the backup")]);
    succeeds(&rumormq(&first, &["ban", "--user", "x"]), &[&format!("on all nodes but {away}")]);
}

#[test]
#[ignore = "slow"]
fn a_backup_has_each_session_once_while_sessions_move() {
    let dir = DataDir::new("moving-backup");
    std::fs::create_dir_all(&dir.0).expect("a directory");
    let first = Launch::new("n1").start();
    let second = Launch::new("n2").join(first.cluster_addr()).start();
    await_converged(&[&first, &second]);
    let at = format!("{},{}", first.mqtt_addr(), second.mqtt_addr());
    let fleet = |step| {
        let arguments =
            ["bench", "fleet", "--clients", "400", "--commands", "0", "--connecting", "8", "--at", &at];
        Command::new(RUMORMQ)
            .args(arguments)
            .args(["--steps", step])
            .stdout(Stdio::null())
            .spawn()
            .expect("a process")
    };
    assert!(fleet("enroll").wait().expect("a status").success());
    let mut moving = fleet("return");
    for number in 0.. {
        let file = dir.0.join(number.to_string());
        succeeds(&rumormq(&first, &["export", file.to_str().expect("a path")]), &["has 400 sessions"]);
        if moving.try_wait().expect("a status").is_some() {
            break;
        }
    }
    assert!(moving.wait().expect("a status").success());
}

/// Each node advertises an HTTP address at which it does not listen.
#[test]
#[ignore = "slow"]
fn an_export_needs_the_http_port_of_one_node_only() {
    let dir = DataDir::new("backup-through");
    std::fs::create_dir_all(&dir.0).expect("a directory");
    let path = |name: &str| dir.0.join(name).to_str().expect("a path").to_owned();
    let (file, token) = (path("backup"), path("token"));
    std::fs::write(&token, "a-token-for-tests-only").expect("a file");
    let closed = free_address().to_string();
    let launch =
        |name| Launch::new(name).flag("--advertise-http", &closed).flag("--max-packet-size", "4000000");
    let first = launch("n1").start();
    let second = launch("n2")
        .flag("--http-token-file", &token)
        .flag("--http-guests", "read")
        .join(first.cluster_addr())
        .start();
    await_converged(&[&first, &second]);
    let mut subscriber = Client::connect(second.mqtt_addr(), lasting("a", 3600));
    subscriber.subscribes(&[("t", options(Q1))], "0x01");
    subscriber.disconnects();
    let large: String = (0..400_000).map(|number| format!("{number} ")).collect();
    Client::connect(second.mqtt_addr(), connect("p")).publishes(publish(1, Q1, "t", &large));

    fails(&rumormq(&first, &["export", &file]), &["403", "n2@127.0.0.1 gives no backup", "admin token"]);
    std::fs::write(path("wrong"), "another-token-for-tests").expect("a file");
    fails(
        &rumormq(&first, &["export", &file, "--http-token-file", &path("wrong")]),
        &["not the admin token"],
    );
    succeeds(&rumormq(&first, &["export", &file, "--http-token-file", &token]), &["1 sessions of 2 nodes"]);
    assert_eq!(first.call("POST", "/api/v1/backup/nodes/n9", r#"{"list": "sessions"}"#).0, 503);
    drop((first, second));

    let node = launch("n1").start();
    succeeds(&rumormq(&node, &["import", "backup", &file]), &["back: 1 sessions"]);
    let mut subscriber = Client::start(node.mqtt_addr(), lasting("a", 3600));
    subscriber.gets("CONNACK 0x00 present");
    let frame = subscriber.frame().expect("a message");
    assert!(matches!(frame.packet(), Packet::Publish(it) if it.payload == large.as_bytes()));
}

#[test]
fn an_import_names_a_removed_user_and_adds_it_again_on_request() {
    let dir = DataDir::new("removed-user");
    std::fs::create_dir_all(&dir.0).expect("a directory");
    let [file, passwords] = ["backup", "passwords"].map(|name| dir.0.join(name).display().to_string());
    std::fs::write(&passwords, "").expect("a file");
    let node = Launch::new("n1").flag("--password-file", &passwords).start();
    for name in ["ann", "bob", "cat"] {
        let user =
            format!(r#"{{"name": "{name}", "password": "secret", "roles": ["crew"], "max_connections": 2}}"#);
        assert_eq!(node.call("POST", "/api/v1/users", &user).0, 200);
    }
    let users = || node.call("GET", "/api/v1/users", "").1["users"].as_array().cloned().expect("a list");
    let before = users();
    succeeds(&rumormq(&node, &["export", &file]), &[]);
    ["ann", "bob"].iter().for_each(|name| succeeds(&rumormq(&node, &["users", "remove", name]), &[]));

    succeeds(
        &rumormq(&node, &["import", "backup", &file]),
        &[r#"stay removed: "ann", "bob"; --restore-user"#],
    );
    assert_eq!(users(), before[2..]);
    fails(&rumormq(&node, &["import", "backup", &file, "--restore-user=dan"]), &["no user \"dan\""]);
    let restored = rumormq(&node, &["import", "backup", &file, "--restore-user=ann"]);
    succeeds(&restored, &["ann is added again", r#"stay removed: "bob";"#]);
    assert_eq!(users(), [before[0].clone(), before[2].clone()]);
    let latest = node.call("GET", "/api/v1/audit?limit=1", "").1.to_string();
    assert!(latest.contains("ann") && latest.contains("a new password"), "{latest}");
}

#[test]
#[ignore = "slow"]
fn an_imported_message_that_no_link_carries_is_left_out_and_blocks_no_other() {
    let dir = DataDir::new("huge-backup");
    std::fs::create_dir_all(&dir.0).expect("a directory");
    let retained = [("a", 17_000_000), ("b", 1)].map(|(topic, len)| {
        let message = Message::new(Topic::new(topic).expect("a topic"), vec![b'x'; len]);
        RetainedBackup {
            topic: topic.to_owned(),
            message: Encoded(retained_backup(&message).expect("valid")),
        }
    });
    let page = serde_json::to_string(&BackupPage { retained: retained.into(), ..BackupPage::default() });
    let file = dir.0.join("backup").display().to_string();
    let header = "{\"rumormq_backup\":1,\"exported_ms\":1}";
    std::fs::write(&file, format!("{header}\n{}\n", page.expect("JSON"))).expect("a file");
    let first = Launch::new("n1").start();
    fails(&rumormq(&first, &["import", "backup", &file]), &["1 messages are not imported", "15 MiB"]);
    first.logs(&["is not imported", "topic=\"a\""]);
    let second = Launch::new("n2").join(first.cluster_addr()).start();
    await_converged(&[&first, &second]);
    let mut reader = Client::connect(second.mqtt_addr(), connect("reader"));
    reader.subscribes(&[("+", options(Q0))], "0x00");
    reader.gets("PUBLISH q0 b x retain");
    reader.waits();
}
