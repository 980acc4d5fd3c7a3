//! Makes clusters with `--new-cluster` and invitations, and changes their cookie. All nodes stay on loopback.

use std::fs;
use std::io::{Read, Write};
use std::net::TcpListener;
use std::os::unix::fs::PermissionsExt;
use std::process::Command;

use rumormq::codec::packet::{Connect, Publish};
use rumormq_access::token_text;
use rumormq_network::protocol::{LinkSecurityPreamble, NOISE_HANDSHAKE_MESSAGE_LEN};
use support::client::{Client, Q1, connect, lasting, options, publish, tcp};
use support::directory::Directory;
use support::processes::{Launch, PATIENCE, Process, await_converged, awaits, released};

use crate::operator::confirmed::asks;

fn launch(files: &Directory, dir: &str) -> Launch {
    Launch::unnamed().flag("--data-dir", &files.path(dir))
}

fn first(files: &Directory, dir: &str) -> Process {
    launch(files, dir).flag("--new-cluster", "true").start()
}

fn invited(files: &Directory, dir: &str, invitation: &str) -> Launch {
    launch(files, dir).flag("--invite-file", &files.write(&format!("{dir}.invitation"), invitation))
}

fn cookie(files: &Directory, dir: &str) -> String {
    fs::read_to_string(files.path(&format!("{dir}/cluster-cookie"))).expect("a cookie")
}

#[track_caller]
fn is_refused(launch: Launch, words: &str) {
    let (code, said) = launch.fails();
    assert!(code == Some(2) && said.contains(words), "{code:?}: {said}");
}

/// Returns all output of a command.
fn says(arguments: &[&str], variables: &[(&str, &str)]) -> String {
    let mut command = Command::new(env!("CARGO_BIN_EXE_rumormq"));
    let output = command.args(arguments).envs(variables.iter().copied()).output().expect("it runs");
    String::from_utf8([output.stdout, output.stderr].concat()).expect("text")
}

fn alice(id: &str) -> Connect<'_> {
    Connect { username: Some("alice"), password: Some(b"secret"), ..lasting(id, 600) }
}

#[test]
#[ignore = "slow"]
fn four_commands_make_a_closed_cluster_and_may_be_repeated() {
    let files = Directory::new("invite-cluster");
    let mut a = first(&files, "a");
    Client::start(a.mqtt_addr(), alice("early")).gets("CONNACK 0x86");
    let invitation = asks(&a, "invite").0;
    let second = invited(&files, "b", "");
    let wrapped = format!("\u{feff}{}\r\n {}", &invitation[..60], &invitation[60..]);
    let utf16 = Vec::from_iter(wrapped.encode_utf16().flat_map(u16::to_le_bytes));
    fs::write(files.path("b.invitation"), utf16).unwrap();
    let mut b = second.start();
    await_converged(&[&a, &b]);
    Client::start(b.mqtt_addr(), connect("anonymous")).gets("CONNACK 0x87");
    asks(&a, "users add alice");
    let mut reader = Client::connect(b.mqtt_addr(), alice("reader"));
    reader.subscribes(&[("t", options(Q1))], "0x01");
    Client::connect(a.mqtt_addr(), alice("writer")).publishes(publish(1, Q1, "t", "hi"));
    reader.gets("PUBLISH 1 q1 t hi");
    assert!(asks(&a, "invite list").0.contains(b.name()));
    assert_eq!(fs::metadata(files.path("b/cluster-cookie")).unwrap().permissions().mode() & 0o777, 0o600);
    let (secret, name) = (cookie(&files, "a"), b.name().to_owned());
    for node in [&a, &b] {
        assert!(asks(node, "reload --json").0.contains(r#""changes":[]"#));
        let log = node.log();
        assert!(
            !log.contains(secret.trim())
                && !log.contains(invitation.trim())
                && !log.contains("password file")
        );
    }

    a.stop();
    a.restart();
    b.stop();
    b.restart();
    b.stop();
    fs::remove_file(files.path("b.invitation")).unwrap();
    b.restart();
    b.stop();
    let b = launch(&files, "b").cluster_addr(b.cluster_addr()).start();
    await_converged(&[&a, &b]);
    assert_eq!((b.name(), cookie(&files, "a")), (&*name, secret));
    Client::start(b.mqtt_addr(), connect("anonymous")).gets("CONNACK 0x87");
    let checked = says(&["check", "--all", "--data-dir", &files.path("b")], &[]);
    assert!(
        [&*name, "[::]:1883", "[::]:7883", "127.0.0.1:18083"].iter().all(|it| checked.contains(it)),
        "{checked}"
    );
}

#[test]
#[ignore = "slow"]
fn a_refusal_names_its_reason() {
    let files = Directory::new("invite-refusals");
    let a = first(&files, "a");
    let expiring = asks(&a, "invite --for 1s").0;
    let (revoked, note) = asks(&a, "invite");
    asks(&a, &format!("invite revoke {}", note.split(' ').nth(1).unwrap()));
    is_refused(invited(&files, "b", &revoked), "is revoked");
    is_refused(invited(&files, "b", &revoked[..70]), "truncated");
    is_refused(invited(&files, "b", ""), "not an invitation");
    let wrong = format!(r#"{{"cluster_name":"rumormq","addresses":["{}"],"secret":"x"}}"#, a.cluster_addr());
    is_refused(
        invited(&files, "b", &token_text::encode("rumormq-invitation-1.", wrong.as_bytes())),
        "is unknown",
    );
    awaits("it expires", PATIENCE, || asks(&a, "invite list").0.contains("expired"));
    is_refused(invited(&files, "b", &expiring), "has expired");
    is_refused(Launch::unnamed().flag("--new-cluster", "true"), "give --data-dir");

    let (valid, mut other) = (asks(&a, "invite").0, first(&files, "other"));
    let member = invited(&files, "other-member", &asks(&other, "invite").0).start();
    await_converged(&[&other, &member]);
    other.stop();
    is_refused(invited(&files, "other", &valid), "belongs to another cluster");
    assert_ne!(cookie(&files, "other"), cookie(&files, "a"));
    let _b = invited(&files, "b", &valid).start();
    is_refused(invited(&files, "c", &valid), "used already");
}

/// Leaves a persistent session with a message, and a retained message, on a node that has the user alice.
fn leave_messages(node: &Process) {
    let mut reader = Client::connect(node.mqtt_addr(), alice("reader"));
    reader.subscribes(&[("t", options(Q1))], "0x01");
    reader.disconnects();
    let mut writer = Client::connect(node.mqtt_addr(), alice("writer"));
    writer.publishes(publish(1, Q1, "t", "waits"));
    writer.publishes(Publish { retain: true, ..publish(2, Q1, "r", "stays") });
}

#[track_caller]
fn has_messages(node: &Process) {
    let mut reader = Client::connect(node.mqtt_addr(), alice("reader"));
    assert!(reader.frame().expect("a message").bytes().ends_with(b"waits"));
    let mut late = Client::connect(node.mqtt_addr(), alice("late"));
    late.subscribes(&[("r", options(Q1))], "0x01");
    assert!(late.frame().expect("a message").bytes().ends_with(b"stays"));
}

#[test]
fn a_node_that_has_run_alone_joins_with_its_messages_and_without_its_users() {
    let files = Directory::new("invite-alone");
    let no_users = files.write("passwords", "");
    for (dir, flag, value) in [("plain", "--password-file", &*no_users), ("founder", "--new-cluster", "true")]
    {
        let mut alone = launch(&files, dir).flag(flag, value).start();
        for command in ["users add alice", "users add mallory", "users add bob", "users remove bob"] {
            asks(&alone, command);
        }
        asks(&alone, &format!("apply {}", files.write("own.toml", "[limits]\nmax_inflight = 7\n")));
        leave_messages(&alone);
        alone.stop();

        // The cluster is the younger of the two.
        let a = first(&files, &format!("{dir}-cluster"));
        asks(&a, "users add alice");
        asks(&a, "users add bob");
        Client::connect(a.mqtt_addr(), alice("early")).publishes(publish(1, Q1, "other", "x"));
        let mut b = invited(&files, dir, &asks(&a, "invite").0).start();
        await_converged(&[&a, &b]);
        assert!(!b.name().starts_with("rumormq@"), "{}", b.name());
        b.stop();
        b.restart();
        await_converged(&[&a, &b]);
        has_messages(&a);
        let users = asks(&a, "users list").0;
        assert!(users.contains("bob") && !users.contains("mallory"), "{users}");
        assert!(!a.page("/api/v1/config").contains("max_inflight = 7"));
        assert!([&a, &b].iter().all(|node| !asks(node, "backlogs --json").0.contains("unjoined")));
        assert!(
            fs::read_to_string(files.path(&format!("{dir}/before-joining.toml")))
                .unwrap()
                .contains("max_inflight = 7")
        );
        asks(&a, &format!("import backup {}", files.path(&format!("{dir}/before-joining.backup"))));
        Client::connect(a.mqtt_addr(), Connect { username: Some("mallory"), ..alice("m") });
    }
}

#[test]
fn a_node_that_has_run_alone_makes_a_cluster_under_a_name_of_its_own() {
    let files = Directory::new("invite-founder");
    let mut alone = launch(&files, "a").flag("--password-file", &files.write("passwords", "")).start();
    assert_eq!(alone.name(), "rumormq@127.0.0.1");
    asks(&alone, "users add alice");
    leave_messages(&alone);
    alone.stop();
    let a = first(&files, "a");
    assert!(!a.name().starts_with("rumormq@"), "{}", a.name());
    let b = invited(&files, "b", &asks(&a, "invite").0).start();
    await_converged(&[&a, &b]);
    has_messages(&b);

    // The displays show a generated name by its host, which both nodes have here.
    let (http, host) = (a.http_addr().to_string(), b.name().split_once('@').unwrap().1);
    assert!(says(&["forget", host, "--http", &http], &[]).contains("give the whole name"));
}

#[test]
fn nodes_of_one_machine_that_have_run_alone_join_without_names() {
    let files = Directory::new("join-unnamed");
    let a = launch(&files, "a").start();
    let mut b = launch(&files, "b").start();
    b.stop();
    b.restart_with(|launch| launch.join(a.cluster_addr()));
    await_converged(&[&a, &b]);
}

#[test]
#[ignore = "slow"]
fn a_join_that_was_not_stored_can_be_repeated() {
    let files = Directory::new("invite-repeat");
    let a = first(&files, "a");
    let silent = TcpListener::bind("127.0.0.1:0").unwrap();
    let invitation =
        asks(&a, &format!("invite --address {},{}", silent.local_addr().unwrap(), a.cluster_addr())).0;
    let obstacle = files.path("b/cluster-cookie.new");
    fs::create_dir_all(&obstacle).unwrap();
    assert!(invited(&files, "b", &invitation).fails().1.contains("cannot write"));
    assert!(asks(&a, "invite list").0.contains("1 of 1"));
    fs::remove_dir(obstacle).unwrap();
    await_converged(&[&a, &invited(&files, "b", &invitation).start()]);
}

#[test]
#[ignore = "slow"]
fn any_member_honours_an_invitation_and_only_one_of_two_racing_nodes_gets_it() {
    let files = Directory::new("invite-race");
    let mut a = first(&files, "a");
    let b = invited(&files, "b", &asks(&a, "invite").0).start();
    await_converged(&[&a, &b]);
    for round in 0..3 {
        let content = token_text::decode("rumormq-invitation-1.", &asks(&a, "invite").0).unwrap();
        let mut content: serde_json::Value = serde_json::from_slice(&content).unwrap();
        let racers = [&a, &b].map(|member| {
            content["addresses"] = serde_json::json!([member.cluster_addr()]);
            let text = token_text::encode("rumormq-invitation-1.", content.to_string().as_bytes());
            // With a port that is taken, the winner ends as soon as it has the cookie.
            let racer = invited(&files, &format!("{round}{}", member.name()), &text).mqtt_addr(a.mqtt_addr());
            std::thread::spawn(|| racer.fails().1)
        });
        let said = racers.map(|racer| racer.join().unwrap()).concat();
        assert!(said.contains("used already") && said.contains("cannot listen"), "{said}");
    }
    let invitation = asks(&a, "invite").0;
    a.stop();
    await_converged(&[&b, &invited(&files, "c", &invitation).start()]);
}

#[test]
fn an_address_with_many_wrong_invitations_has_to_pause() {
    let files = Directory::new("invite-guesses");
    let a = first(&files, "a");
    let verdicts = [(); 12].map(|()| {
        let (mut stream, mut answer) = (tcp(a.cluster_addr()), Vec::new());
        stream
            .write_all(
                &[&LinkSecurityPreamble::INVITATION[..], &[b'0'; 12 + NOISE_HANDSHAKE_MESSAGE_LEN]].concat(),
            )
            .unwrap();
        stream.read_to_end(&mut answer).unwrap();
        answer.split_off(LinkSecurityPreamble::LEN)
    });
    assert_eq!(verdicts.concat(), [1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 2, 2]);
}

#[test]
#[ignore = "slow"]
fn a_node_that_has_missed_a_new_cookie_returns_with_an_invitation() {
    let files = Directory::new("invite-rotation");
    let a = first(&files, "a");
    let invitation = asks(&a, "invite --nodes 3").0;
    let [mut b, mut c] = ["b", "c"].map(|dir| invited(&files, dir, &invitation).start());
    await_converged(&[&a, &b, &c]);
    asks(&a, "users add alice");
    let mut reader = Client::connect(c.mqtt_addr(), alice("reader"));
    reader.subscribes(&[("t", options(Q1))], "0x01");
    reader.disconnects();
    c.stop();
    await_converged(&[&a, &b]);
    let (said, name) = (asks(&b, "rotate-cookie").0, c.name().to_owned());
    assert!(said.contains("on 2 nodes") && said.contains(&format!("{name} is locked out")), "{said}");
    assert_eq!(cookie(&files, "a"), cookie(&files, "b"));
    assert!(!cookie(&files, "a").contains(&cookie(&files, "c")));
    is_refused(invited(&files, "d", &invitation), "is revoked");
    asks(&a, "reload");
    b.stop();
    b.restart();
    Client::connect(a.mqtt_addr(), alice("writer")).publishes(publish(1, Q1, "t", "waits"));

    files.write("c.invitation", &asks(&a, "invite").0);
    c.restart();
    await_converged(&[&a, &b, &c]);
    assert_eq!(c.name(), name);
    let frame = Client::connect(c.mqtt_addr(), alice("reader")).frame().expect("a message");
    assert!(frame.bytes().ends_with(b"waits"));
}

#[test]
#[ignore = "slow"]
fn a_node_with_a_cookie_file_invites_and_holds_up_a_new_cookie() {
    let files = Directory::new("invite-cookie-file");
    let file = files.write("cookie", "# ours\n0123456789abcdef\n");
    let by_hand = Launch::new("a").flag("--data-dir", &files.path("a")).flag("--cluster-name", "plant");
    let mut a = by_hand.clone().flag("--cookie-file", &file).start();
    let b = invited(&files, "b", &asks(&a, "invite").0).start();
    await_converged(&[&a, &b]);
    let said = says(&["rotate-cookie", "--data-dir", &files.path("b")], &[]);
    assert!(
        said.contains("nothing has changed") && said.contains("a@127.0.0.1: its cookie comes from"),
        "{said}"
    );
    assert!(asks(&b, "rotate-cookie --force").0.contains("a@127.0.0.1 is locked out"));
    a.stop();
    is_refused(by_hand.clone().flag("--new-cluster", "true"), "belongs to a cluster");
    let a = by_hand.flag("--invite-file", &files.write("again", &asks(&b, "invite").0)).start();
    await_converged(&[&a, &b]);
}

#[test]
#[ignore = "needs the last release"]
fn the_last_release_joins_with_the_stored_cookie() {
    let Some(command) = released() else { return };
    let files = Directory::new("invite-released");
    let a = first(&files, "a");
    let old =
        Launch::new("old").command(&command).cookie(&cookie(&files, "a")).join(a.cluster_addr()).start();
    let b = invited(&files, "b", &asks(&a, "invite").0).start();
    awaits("they meet", PATIENCE, || old.state_of(b.name()).is_some());
    let said = says(&["rotate-cookie", "--data-dir", &files.path("a")], &[]);
    assert!(said.contains("old@127.0.0.1: "), "{said}");
}

#[test]
#[ignore = "slow"]
fn commands_find_the_local_node() {
    let files = Directory::new("invite-local");
    let mut a = first(&files, "a");
    let (dir, http) = (files.path("a"), a.http_addr().to_string());
    let by_dir = files.write("dir.toml", &format!("data_dir = {dir:?}"));
    let by_port = files.write("port.toml", &format!("[listen]\nhttp = \"0.0.0.0:{}\"", a.http_addr().port()));
    for (flag, variable, value) in [
        ("--data-dir", "RUMORMQ_DATA_DIR", &dir),
        ("--config", "RUMORMQ_CONFIG", &by_dir),
        ("--config", "RUMORMQ_CONFIG", &by_port),
        ("--http", "RUMORMQ_HTTP", &http),
    ] {
        assert!(says(&["nodes", flag, value], &[]).contains(a.name()), "{flag} {value}");
        assert!(says(&["nodes"], &[(variable, value)]).contains(a.name()), "{variable} {value}");
    }
    a.stop();
    assert!(says(&["nodes", "--data-dir", &dir], &[]).contains("is a node running"));
}

#[test]
#[ignore = "slow"]
fn an_unfinished_join_goes_on_with_a_quoted_invitation_and_a_new_address_and_leaving_ends_it() {
    let files = Directory::new("invite-unfinished");
    let a = first(&files, "a");
    let (revoked, note) = asks(&a, "invite");
    asks(&a, &format!("invite revoke {}", note.split(' ').nth(1).unwrap()));
    is_refused(invited(&files, "b", &revoked), "is revoked");
    is_refused(launch(&files, "b"), "has not finished joining");
    let silent = TcpListener::bind("127.0.0.1:0").unwrap();
    let text = asks(&a, &format!("invite --address {}", silent.local_addr().unwrap())).0;
    let mail = format!("Hello.\n> {}\n> {}\nBest regards.", &text[..60], &text[60..]);
    let mut b = invited(&files, "b", &mail).flag("--join", &a.cluster_addr().to_string()).start();
    await_converged(&[&a, &b]);
    asks(&b, "leave");
    assert!(b.wait().success());
    let _alone = first(&files, "b");
    assert_ne!(cookie(&files, "a"), cookie(&files, "b"));
}

#[test]
#[ignore = "slow"]
fn a_member_that_starts_before_its_inviter_gets_the_new_cookie_later() {
    let files = Directory::new("invite-later");
    let mut a = first(&files, "a");
    let mut b = invited(&files, "b", &asks(&a, "invite").0).start();
    await_converged(&[&a, &b]);
    b.stop();
    asks(&a, "rotate-cookie");
    let invitation = asks(&a, "invite").0;
    a.stop();
    let b = invited(&files, "b", &invitation).flag("--join-grace", "1s").start();
    a.restart();
    awaits("it has the cookie", PATIENCE, || cookie(&files, "a") == cookie(&files, "b"));
    await_converged(&[&a, &b]);
}
