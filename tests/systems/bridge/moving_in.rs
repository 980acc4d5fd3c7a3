//! A real Mosquitto is stopped, imported and replaced.

use std::fs;
use std::net::{SocketAddr, TcpStream};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};

use rumormq::codec::packet::{Connect, Packet, PropertySet, Publish, ReasonCode};
use rustix::process::{Pid, Signal, kill_process};
use support::certificates::{Authority, Identity};
use support::client::{Client, Q0, Q1, Q2, V311, ack, connect, lasting, options, publish, subscribe};
use support::describe::describe;
use support::needs::has_program;
use support::processes::{PATIENCE, awaits, free_address};

use crate::bridge::mosquitto::Mosquitto;

/// The folder of the former broker, and the broker that runs in it.
struct Home {
    dir: PathBuf,
    plain: SocketAddr,
    running: Option<Child>,
}

impl Home {
    fn new(name: &str) -> Home {
        let dir =
            Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("moving-{name}-{}", std::process::id()));
        fs::create_dir_all(dir.join("conf.d")).expect("a writable directory");
        Home { dir, plain: free_address(), running: None }
    }

    fn write(&self, name: &str, text: &str) {
        fs::write(self.dir.join(name), text).expect("a writable directory");
    }

    /// Writes a configuration with persistence, whose last listener is the plain one.
    fn configure(&self, rest: &str) {
        let (dir, port) = (self.dir.display(), self.plain.port());
        self.write(
            "mosquitto.conf",
            &format!(
                "user root\npersistence true\npersistence_location {dir}/\nlistener {port} 127.0.0.1\n{rest}"
            ),
        );
    }

    fn command(&self, program: &str, arguments: &str) -> Command {
        let mut command =
            Command::new(if program == "rumormq" { env!("CARGO_BIN_EXE_rumormq") } else { program });
        command.args(arguments.split(' ')).current_dir(&self.dir).stdin(Stdio::null());
        command
    }

    /// Returns whether a command has succeeded, and what it has said.
    fn tries(&self, program: &str, arguments: &str) -> (bool, String) {
        let output = self.command(program, arguments).output().expect("it is installed");
        (
            output.status.success(),
            String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned(),
        )
    }

    #[track_caller]
    fn runs(&self, program: &str, arguments: &str) -> String {
        let (has_succeeded, said) = self.tries(program, arguments);
        assert!(has_succeeded, "{arguments}: {said}");
        said
    }

    fn start(&mut self, program: &str, arguments: &str) {
        let log = fs::File::create(self.dir.join(format!("{program}.log"))).expect("a writable directory");
        self.running = Some(
            self.command(program, arguments).stdout(Stdio::null()).stderr(log).spawn().expect("it starts"),
        );
        awaits("it listens", 3 * PATIENCE, || TcpStream::connect(self.plain).is_ok());
    }

    fn stop(&mut self) {
        if let Some(mut child) = self.running.take() {
            let _ = kill_process(Pid::from_child(&child), Signal::TERM);
            let _ = child.wait();
        }
    }

    /// Replaces Mosquitto by a node, and returns the notes of the import.
    fn move_in(&mut self) -> String {
        self.stop();
        let former = fs::read(self.dir.join("mosquitto.db")).expect("it is written");
        let notes = self.runs("rumormq", IMPORT);
        assert!(fs::read(self.dir.join("mosquitto.db")).expect("it is there") == former);
        self.start("rumormq", "run --config new/rumormq.toml --cluster 127.0.0.1:0 --http 127.0.0.1:0");
        notes
    }

    fn client(&self, user: &str, connect: Connect<'_>) -> Client {
        Client::start(self.plain, Connect { username: Some(user), password: Some(b"secret"), ..connect })
    }

    fn accepted(&self, user: &str, connect: Connect<'_>) -> Client {
        let mut client = self.client(user, connect);
        assert!(next(&mut client).starts_with("CONNACK 0x00"), "{user}");
        client
    }
}

impl Drop for Home {
    fn drop(&mut self) {
        self.stop();
        let _ = fs::remove_dir_all(&self.dir);
    }
}

const IMPORT: &str = "import mosquitto mosquitto.conf --to new";

fn next(client: &mut Client) -> String {
    client.frame().map_or("closed".to_owned(), |frame| describe(&frame.packet()))
}

/// Acknowledges so many messages with QoS 1, and returns their payloads.
fn payloads(client: &mut Client, count: usize) -> Vec<String> {
    let take = || {
        let frame = client.frame().expect("it is open");
        let Packet::Publish(publish) = frame.packet() else { return None };
        publish.packet_id.into_iter().for_each(|id| client.sends(Packet::PubAck(ack(id.get()))));
        Some(String::from_utf8_lossy(publish.payload).into_owned())
    };
    std::iter::repeat_with(take).flatten().take(count).collect()
}

fn numbers(count: usize) -> Vec<String> {
    (0..count).map(|number| number.to_string()).collect()
}

#[test]
#[ignore = "slow"]
fn its_clients_go_on_unchanged_and_get_all_that_waited() {
    let Some(mut far) = Mosquitto::start("moving-far", "") else { return };
    let (mut home, authority, secure) = (Home::new("all"), Authority::new(), free_address().port());
    let (identity, dir) = (authority.server(), home.dir.display().to_string());
    home.configure(&format!(
        "password_file {dir}/users\nacl_file {dir}/acl\nlog_dest stderr\ninclude_dir {dir}/conf.d\n"
    ));
    let tls = format!("certfile {}\nkeyfile {}", identity.certificate.display(), identity.key.display());
    home.write("conf.d/a.conf", &format!("listener {secure} 127.0.0.1\n{tls}\nmount_point t/\n"));
    let topics = "topic up/# out 1 \"\" home/\ntopic down/# in 1";
    home.write("conf.d/b.conf", &format!("connection far\naddress {}\n{topics}\n", far.address()));
    home.write("acl", "user ann\ntopic readwrite #\nuser bob\ntopic read kept/#\ntopic read t/#\n");
    home.write("users", "ann:secret\nbob:secret\n");
    home.runs("mosquitto_passwd", "-U users");
    let mut watcher = Client::connect(far.address(), lasting("watcher", 10_000));
    watcher.subscribes(&[("home/up/#", options(Q1))], "0x01");
    home.start("mosquitto", "-c mosquitto.conf");

    let mut ann = home.accepted("ann", connect("ann"));
    ann.publishes(Publish { retain: true, ..publish(1, Q1, "up/first", "first") });
    assert_eq!(payloads(&mut watcher, 1), ["first"]);
    watcher.disconnects();
    far.stop();
    let old = |id| Connect { version: V311, clean_start: false, ..connect(id) };
    let names: Vec<_> = (0..50).map(|number| format!("sleeper{number}")).collect();
    for name in &names {
        let mut sleeper = home.accepted("ann", old(name));
        sleeper.subscribes(&[("cmd", options(Q1)), ("down/#", options(Q1))], "0x01 0x01");
        sleeper.disconnects();
    }
    let by_tls = format!(
        "-h localhost -p {secure} --cafile {} -u bob -P secret -i tls -c -q 1 -t x",
        authority.certificate().display()
    );
    home.runs("mosquitto_sub", &format!("{by_tls} -E"));
    ann.publishes(publish(1, Q1, "t/x", "mounted"));
    for number in numbers(30) {
        ["cmd", "up/n"].into_iter().for_each(|topic| ann.publishes(publish(1, Q1, topic, &number)));
    }
    let properties = PropertySet { content_type: Some("text"), ..PropertySet::EMPTY };
    for number in numbers(10_000) {
        let topic = format!("kept/{number}");
        let kept = publish(1, Q0, &topic, &number);
        ann.sends(Packet::Publish(Publish { retain: true, properties: properties.clone().into(), ..kept }));
    }
    // One exchange with QoS 2 has begun in each direction.
    let mut halfway = home.accepted("ann", old("halfway"));
    halfway.subscribes(&[("two/#", options(Q2))], "0x02");
    ann.publishes(publish(1, Q2, "two/sent", "a"));
    halfway.gets("PUBLISH 1 q2 two/sent a");
    halfway.sends(Packet::Publish(publish(7, Q2, "two/received", "b")));
    halfway.gets("PUBREC 7");

    let notes = home.move_in();
    assert!(
        notes.contains("mosquitto.conf:7: log_dest: no counterpart")
            && notes.contains("Imported: 10001 retained"),
        "{notes}"
    );
    far.start_again();
    let mut watcher = Client::connect(far.address(), lasting("watcher", 10_000));
    watcher.stream().set_read_timeout(Some(4 * PATIENCE)).expect("above zero");
    // A bridge sends its retained messages again at its first start.
    let mut arrived = payloads(&mut watcher, 31);
    arrived.retain(|payload| payload != "first");
    assert_eq!(arrived[..30], numbers(30), "what waited for the bridge");
    for name in &names {
        let mut sleeper = home.client("ann", old(name));
        sleeper.gets("CONNACK 0x00 present");
        assert_eq!(payloads(&mut sleeper, 30), numbers(30));
    }
    assert_eq!(home.runs("mosquitto_sub", &format!("{by_tls} -v -C 1 -W 10")), "x mounted\n");
    let mut halfway = home.accepted("ann", old("halfway"));
    halfway.gets("PUBLISH 1 q2 two/sent a dup");
    halfway.sends(Packet::PubRec(ack(1)));
    halfway.gets("PUBREL 1");
    halfway.sends(Packet::PubComp(ack(1)));
    halfway.gets_after_skip("q2 two/received b");
    halfway.sends(Packet::PubRel(ack(7)));
    halfway.gets("PUBCOMP 7");

    let mut bob = home.accepted("bob", connect("bob"));
    bob.sends(Packet::Publish(publish(1, Q1, "kept/1", "forged")));
    bob.gets("PUBACK 1 0x87");
    bob.subscribes(&[("kept/7", options(Q1))], "0x01");
    bob.gets("PUBLISH q0 kept/7 7 retain type=text");
    bob.sends(Packet::Subscribe(subscribe(1, &[("kept/#", options(Q1))])));
    assert_eq!(
        payloads(&mut bob, 10_000).into_iter().collect::<std::collections::BTreeSet<_>>().len(),
        10_000
    );
    Client::start(home.plain, connect("stranger")).gets("CONNACK 0x87");
}

/// Returns for each user and topic whether it may publish, and whether it gets a message.
fn rights(home: &Home) -> Vec<String> {
    let mut found = Vec::new();
    for (user, topic) in ["ann", "bob"]
        .into_iter()
        .flat_map(|user| ["a/1", "a/secret", "a/mute", "b/1", "c"].map(|it| (user, it)))
    {
        let (mut client, mut root) =
            (home.accepted(user, connect("c")), home.accepted("root", connect("root")));
        client.sends(Packet::Publish(publish(1, Q1, topic, "x")));
        let may_write = next(&mut client) != "PUBACK 1 0x87";
        client.sends(Packet::Subscribe(subscribe(1, &[(topic, options(Q1))])));
        client.frame();
        root.publishes(publish(1, Q1, topic, "x"));
        client.sends(Packet::PingReq);
        found.push(format!("{user} {topic} {may_write} {}", next(&mut client) != "PINGRESP"));
    }
    found
}

#[test]
#[ignore = "needs mosquitto"]
fn users_of_dynamic_security_have_the_same_rights() {
    if !has_program("mosquitto") {
        return;
    }
    let mut home = Home::new("dynamic");
    let folders = fs::read_dir("/usr/lib").expect("it is there").flatten();
    let mut plugins = folders.map(|folder| folder.path().join("mosquitto_dynamic_security.so"));
    let plugin = plugins.find(|it| it.exists()).expect("it comes with Debian's mosquitto");
    home.configure(&format!(
        "plugin {}\nplugin_opt_config_file {}/roles.json\n",
        plugin.display(),
        home.dir.display()
    ));
    home.runs("mosquitto_ctrl", "dynsec init roles.json root secret");
    home.start("mosquitto", "-c mosquitto.conf");
    for words in [
        "addRoleACL admin publishClientSend # allow",
        "createClient ann -p secret",
        "createClient bob -p secret",
        "createClient off -p secret",
        "disableClient off",
        "createRole own",
        "addRoleACL own subscribePattern a/secret deny 5",
        "addRoleACL own subscribePattern a/# allow 1",
        "addRoleACL own publishClientReceive +/mute deny",
        "addRoleACL own publishClientSend b/1 deny",
        "addClientRole ann own",
        "createRole all",
        "addRoleACL all publishClientSend b/# allow",
        "addRoleACL all subscribeLiteral c allow",
        "createGroup staff",
        "addGroupRole staff all",
        "addGroupClient staff ann",
        "addGroupClient staff bob",
    ] {
        home.runs(
            "mosquitto_ctrl",
            &format!("-h 127.0.0.1 -p {} -u root -P secret dynsec {words}", home.plain.port()),
        );
    }
    let before = rights(&home);
    assert!(
        ["ann a/1 false true", "ann a/mute false false", "bob b/1 true false"]
            .iter()
            .all(|it| before.contains(&it.to_string())),
        "{before:?}"
    );
    assert!(home.move_in().contains("user \"off\" is left out"));
    assert_eq!(rights(&home), before);
    assert_ne!(next(&mut home.client("off", connect("off"))), "CONNACK 0x00");
}

#[test]
#[ignore = "needs mosquitto"]
fn named_anonymous_and_certified_clients_keep_their_sessions_also_after_a_restart_of_mosquitto() {
    if !has_program("mosquitto") {
        return;
    }
    let (mut home, authority, secure) = (Home::new("mixed"), Authority::new(), free_address().port());
    let (server, gauge, stolen) = (authority.server(), authority.client("gauge"), authority.client("stolen"));
    let (ca, revoked) = (authority.certificate(), authority.revoke(&[&stolen]));
    let files =
        [("certfile", &server.certificate), ("keyfile", &server.key), ("cafile", &ca), ("crlfile", &revoked)];
    let files: String = files.iter().map(|(key, path)| format!("{key} {}\n", path.display())).collect();
    let tls = format!(
        "listener {secure} 127.0.0.1\n{files}require_certificate true\nuse_identity_as_username true\nmount_point m/"
    );
    home.configure(&format!("allow_anonymous true\npassword_file {}/users\n{tls}\n", home.dir.display()));
    home.write("users", "ann:secret\n");
    home.runs("mosquitto_passwd", "-U users");
    home.start("mosquitto", "-c mosquitto.conf");
    let by_tls = |it: &Identity| {
        format!(
            "-h localhost -p {secure} --cafile {} --cert {} --key {}",
            ca.display(),
            it.certificate.display(),
            it.key.display()
        )
    };
    let plain = format!("-h 127.0.0.1 -p {}", home.plain.port());
    let clients = ["named -u ann -P secret", "first", "second"].map(|it| format!("{plain} -t m/x -i {it}"));
    let clients = clients.into_iter().chain([format!("{} -i tls -t x", by_tls(&gauge))]);
    let clients: Vec<_> = clients.map(|it| format!("{it} -c -q 1")).collect();
    home.runs("mosquitto_sub", &format!("{} -E", clients[3]));
    home.stop();
    home.start("mosquitto", "-c mosquitto.conf");
    clients[..3].iter().for_each(|client| drop(home.runs("mosquitto_sub", &format!("{client} -E"))));
    home.runs("mosquitto_pub", &format!("{plain} -t m/x -m waited -q 1"));
    assert!(home.move_in().contains("\"second\" is taken to be anonymous"));
    for client in &clients {
        assert_eq!(home.runs("mosquitto_sub", &format!("{client} -C 1 -W 10")), "waited\n", "{client}");
    }
    assert!(!home.tries("mosquitto_pub", &format!("{} -t x -m x -q 1", by_tls(&stolen))).0);
}

#[test]
#[ignore = "needs mosquitto"]
fn a_damaged_database_leaves_nothing_behind() {
    if !has_program("mosquitto") {
        return;
    }
    let mut home = Home::new("damaged");
    home.configure("allow_anonymous true\n");
    home.start("mosquitto", "-c mosquitto.conf");
    Client::connect(home.plain, connect("c")).publishes(Publish { retain: true, ..publish(1, Q1, "t", "x") });
    home.stop();
    let (path, whole) =
        (home.dir.join("mosquitto.db"), fs::read(home.dir.join("mosquitto.db")).expect("it is written"));
    for (bytes, length, expected) in [
        (&whole[..whole.len() - 1], None, "truncated"),
        (&whole[1..], None, "not a database"),
        (&whole[..], Some(1 << 20), "damaged at byte"),
        (&whole[..], Some(3 << 30), "more than 2 GiB"),
    ] {
        fs::write(&path, bytes).expect("a writable directory");
        length.into_iter().for_each(|length| {
            fs::File::options().write(true).open(&path).and_then(|it| it.set_len(length)).expect("it grows")
        });
        let (has_succeeded, said) = home.tries("rumormq", IMPORT);
        assert!(!has_succeeded && said.contains(expected) && !home.dir.join("new").exists(), "{said}");
    }
    fs::write(&path, whole).expect("a writable directory");
    home.configure("allow_anonymous true\ncertfile missing.pem\nkeyfile missing.key\n");
    let (has_succeeded, said) = home.tries("rumormq", IMPORT);
    assert!(!has_succeeded && said.contains("missing.pem") && !home.dir.join("new").exists(), "{said}");
}

#[test]
fn a_listener_whose_guard_has_no_counterpart_stays_closed() {
    let (mut home, guarded) = (Home::new("closed"), free_address());
    let port = home.plain.port();
    let guards = format!(
        "per_listener_settings true\nlistener {} 127.0.0.1\nallow_anonymous true\nplugin auth.so\n",
        guarded.port()
    );
    home.write(
        "mosquitto.conf",
        &format!("{guards}listener {port} 127.0.0.1\nprotocol websockets\nallow_anonymous true\n"),
    );
    assert!(home.runs("rumormq", IMPORT).contains("mosquitto.conf:4: plugin: a listener is left out"));
    let config = home.dir.join("new/rumormq.toml");
    let text = fs::read_to_string(&config).expect("it is written");
    // The listener that every node has gets a port that the test knows.
    assert!(!text.contains(&guarded.to_string()));
    fs::write(config, text.replace("127.0.0.1:0", &guarded.to_string())).expect("it is writable");
    home.start("rumormq", "run --config new/rumormq.toml --cluster 127.0.0.1:0 --http 127.0.0.1:0");
    let frame =
        Client::start(guarded, Connect { username: Some("ann"), ..connect("c") }).frame().expect("an answer");
    assert!(matches!(frame.packet(), Packet::ConnAck(it) if it.reason == ReasonCode::NotAuthorized));
}

impl Home {
    /// Imports a configuration with further arguments. Returns the notes and the new configuration, which is empty after a refusal.
    fn import(&self, text: &str, arguments: &str) -> (String, String) {
        let _ = fs::remove_dir_all(self.dir.join("new"));
        self.write("conf.d/mosquitto.conf", text);
        let (_, said) = self.tries(
            "rumormq",
            format!("import mosquitto conf.d/mosquitto.conf --to new {arguments}").trim_end(),
        );
        (said, fs::read_to_string(self.dir.join("new/rumormq.toml")).unwrap_or_default())
    }
}

/// A line of a password file.
const ANN: &str = "ann:$6$c2FsdHNhbHRzYWx0$AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA==\n";

#[test]
#[ignore = "slow"]
fn lines_mean_what_they_do_in_mosquitto() {
    let home = Home::new("lines");
    home.write("conf.d/passwd", ANN);
    home.write("conf.d/acl", "topic read a\n");
    home.write("conf.d/broken", "topic read a\nsubject b\n");
    let open = "allow_anonymous true\nlistener 1 127.0.0.1\n";
    let plugins = "plugin_load p /usr/lib/mosquitto_password_file.so\nplugin_opt_password_file passwd\n\
                   plugin_load a /usr/lib/mosquitto_acl_file.so\nplugin_opt_acl_file acl\n";
    for (text, arguments, note, setting) in [
        (format!("{open}protocol websockets # browsers"), "", "", "protocol = \"ws\""),
        (
            format!("{open}password_file passwd\nlistener_allow_anonymous false"),
            "",
            "",
            "[\"password\"]\nallow_anonymous = false",
        ),
        (
            format!("{plugins}{open}plugin_use p\nplugin_use a"),
            "",
            "",
            "[\"password\"]\nallow_anonymous = true\nacl_file",
        ),
        (format!("{plugins}{open}"), "", ":1: plugin_load: it is left out", "authenticators = []"),
        (
            format!("{open}listener 2\nprotocol http_api"),
            "",
            ":4: protocol: a listener is left out",
            "127.0.0.1:1",
        ),
        (format!("{open}persistent_client_expiration 90s # short"), "", "", "max_session_expiry = \"90s\""),
        (
            format!("{open}max_queued_bytes 10M"),
            "",
            ":3: max_queued_bytes: it is read as 10,",
            "max_queued_bytes = 10\n",
        ),
        (
            format!("{open}require_certificat true"),
            "",
            ":3: require_certificat: Mosquitto 1.6 to 2.1 has no such key",
            "",
        ),
        (format!("{open}protocol mqttsn"), "", ":3: protocol: it needs one of", ""),
        (format!("{open}acl_file broken"), "", "conf.d/broken: line 2", ""),
        (format!("{open}connection c\naddress h\ntopic a/#/b"), "", ":5: topic: filter", ""),
        (format!("{open}global_plugin mosquitto_persist_sqlite.so"), "", "give --without-data", ""),
        (
            format!("{open}global_plugin mosquitto_persist_sqlite.so"),
            "--without-data",
            "are not imported",
            "127.0.0.1:1",
        ),
        ("persistence false".to_owned(), "", "give --before-2", "127.0.0.1:1883"),
        (
            "persistence false".to_owned(),
            "--before-2",
            "",
            "[::]:1883\"\nauthenticators = []\nallow_anonymous = true",
        ),
        (
            "port 1".to_owned(),
            "",
            ":1: port: no client can connect until",
            "[\"password\"]\nallow_anonymous = false",
        ),
    ] {
        let (said, config) = home.import(&text, arguments);
        assert!(said.contains(note) && config.contains(setting), "{text}\n{said}\n{config}");
        assert!(config.is_empty() == setting.is_empty() && !said.contains("unfinished"), "{text}\n{said}");
        assert!(!config.contains(":2\""), "{config}");
    }
}

#[test]
fn the_files_of_a_container_are_found_or_asked_for() {
    let home = Home::new("container");
    let text = "listener 1883\npassword_file /mosquitto/config/passwd\npersistence true\npersistence_location /mosquitto/data/\n";
    let (said, _) = home.import(text, "--without-data");
    assert!(
        said.contains("mosquitto.conf:2: password_file: /mosquitto/config/passwd is missing")
            && said.contains("--map /mosquitto="),
        "{said}"
    );
    home.write("conf.d/passwd", &format!("{ANN}bare\n{ANN}"));
    let (said, config) = home.import(text, "");
    assert!(config.is_empty() && said.contains("/mosquitto/data/mosquitto.db is missing"), "{said}");
    fs::create_dir(home.dir.join("data")).expect("a writable directory");
    let (said, _) = home.import(text, "");
    for note in [
        "passwd is taken for /mosquitto/config/passwd",
        "passwd:1: user \"ann\" is on line 3, too",
        "passwd:2: ",
        "NO sessions",
    ] {
        assert!(said.contains(note), "{note}: {said}");
    }
    home.write("elsewhere", &ANN.replace("ann", "bob"));
    home.import(text, "--map /mosquitto=. --map /mosquitto/config/passwd=elsewhere");
    assert!(fs::read_to_string(home.dir.join("new/users")).expect("it is imported").starts_with("bob:"));
}

#[test]
#[ignore = "needs mosquitto"]
fn data_and_bridges_move_without_the_plug_in_that_has_the_users() {
    if !has_program("mosquitto") {
        return;
    }
    let (mut home, http) = (Home::new("add-on"), free_address());
    home.configure(&format!("password_file {}/users\n", home.dir.display()));
    home.write("users", "ann:secret\n");
    home.runs("mosquitto_passwd", "-U users");
    home.start("mosquitto", "-c mosquitto.conf");
    let mut ann = home.accepted("ann", lasting("ann", 1000));
    for topic in ["t".to_owned(), "deep/".repeat(150)] {
        ann.publishes(Publish { retain: true, ..publish(1, Q1, &topic, "kept") });
    }
    ann.disconnects();
    home.stop();
    let bridge = format!("connection far\naddress {}\ntopic up/# out 1\n", free_address());
    home.configure(&format!("allow_anonymous true\nauth_plugin /usr/share/mosquitto/go-auth.so\nauth_opt_backends files,http\n{bridge}"));
    assert!(home.runs("rumormq", IMPORT).contains("auth_plugin: no client can connect until"));
    assert!(
        fs::read_to_string(home.dir.join("new/rumormq.toml")).expect("it is written").contains("[[bridge]]")
    );
    home.start("rumormq", &format!("run --config new/rumormq.toml --cluster 127.0.0.1:0 --http {http}"));
    Client::start(home.plain, connect("stranger")).gets("CONNACK 0x87");
    assert_ne!(next(&mut home.client("ann", connect("c"))), "CONNACK 0x00");
    let mut add =
        home.command("rumormq", &format!("users add ann --http {http} --http-token-file new/token"));
    home.write("password", "secret\n");
    assert!(
        add.stdin(fs::File::open(home.dir.join("password")).expect("written"))
            .output()
            .expect("it runs")
            .status
            .success()
    );
    let mut ann = home.client("ann", lasting("ann", 1000));
    ann.gets("CONNACK 0x00 present");
    ann.subscribes(&[("t", options(Q0))], "0x00");
    ann.gets("PUBLISH q0 t kept retain");
}
