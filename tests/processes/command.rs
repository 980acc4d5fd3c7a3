//! Tests of the command as users see it: real processes, their output, signals and exit codes.

use std::io::{BufRead, BufReader, Write};
use std::net::{Ipv4Addr, SocketAddr, TcpListener, TcpStream};
use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::process::{Child, ChildStdout, Command, Output, Stdio};
use std::time::{Duration, Instant};

const RUMORMQ: &str = env!("CARGO_BIN_EXE_rumormq");
/// Longest time for any step.
const PATIENCE: Duration = Duration::from_secs(30);

/// A command that runs until the test ends it.
struct Running {
    process: Child,
    lines: std::io::Lines<BufReader<ChildStdout>>,
}

impl Running {
    fn start(arguments: &[&str]) -> Running {
        let mut command = command(arguments);
        let mut process =
            command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::null()).spawn().unwrap();
        let lines = BufReader::new(process.stdout.take().unwrap()).lines();
        Running { process, lines }
    }

    /// Returns the next line that contains `words`.
    fn line_with(&mut self, words: &str) -> String {
        self.lines
            .by_ref()
            .map(Result::unwrap)
            .find(|line| line.contains(words))
            .expect("a line with these words")
    }

    fn types(&mut self, line: &str) {
        writeln!(self.process.stdin.as_mut().unwrap(), "{line}").unwrap();
    }

    fn signal(&self, name: &str) {
        signal(name, self.process.id());
    }

    fn exit_code(&mut self) -> Option<i32> {
        let begun = Instant::now();
        while begun.elapsed() < PATIENCE {
            if let Some(status) = self.process.try_wait().unwrap() {
                return status.code();
            }
            std::thread::sleep(Duration::from_millis(10));
        }
        panic!("the command did not end");
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

fn command(arguments: &[&str]) -> Command {
    let mut command = Command::new(RUMORMQ);
    command.args(arguments);
    for (name, _) in std::env::vars().filter(|(name, _)| name.starts_with("RUMORMQ_")) {
        command.env_remove(name);
    }
    // No command may use the state of the person who runs the tests.
    command.env("STATE_DIRECTORY", concat!(env!("CARGO_TARGET_TMPDIR"), "/no-state"));
    command.envs((arguments.first() == Some(&"run")).then_some(("RUMORMQ_IN_MEMORY", "true")));
    command
}

fn output(arguments: &[&str]) -> (Option<i32>, String, String) {
    let Output { status, stdout, stderr } = command(arguments).output().unwrap();
    (status.code(), String::from_utf8(stdout).unwrap(), String::from_utf8(stderr).unwrap())
}

fn signal(name: &str, process: u32) {
    assert!(Command::new("kill").args(["-s", name, &process.to_string()]).status().unwrap().success());
}

/// Starts a node on free ports. Returns it with its ready line.
fn node() -> (Running, String) {
    let any = ["--mqtt=127.0.0.1:0", "--cluster=127.0.0.1:0", "--http=127.0.0.1:0", "--node=n1@127.0.0.1"];
    let mut node = Running::start(&[&["run"], &any[..]].concat());
    let ready = node.line_with("ready ");
    (node, ready)
}

/// Returns the address after `name=` in a line.
fn address(line: &str, name: &str) -> SocketAddr {
    let word = line.split(' ').find_map(|word| word.strip_prefix(name)?.strip_prefix('='));
    word.expect("an address").parse().unwrap()
}

fn wait_until(what: &str, done: impl Fn() -> bool) {
    let begun = Instant::now();
    while !done() {
        assert!(begun.elapsed() < PATIENCE, "waited in vain until {what}");
        std::thread::sleep(Duration::from_millis(10));
    }
}

fn is_free(port: u16) -> bool {
    TcpListener::bind((Ipv4Addr::LOCALHOST, port)).is_ok()
}

/// Returns a base whose ports are free for a few nodes. Each test uses its own range.
fn free_base(range: u16) -> u16 {
    let first = 10_000 + range * 1000 + (std::process::id() % 100) as u16 * 8;
    let free = |base: &u16| (0..5).flat_map(|i| [base + i, base + 6000 + i, base + 16_200 + i]).all(is_free);
    (first..first + 200).step_by(8).find(free).expect("free ports")
}

#[test]
fn run_reports_when_it_is_ready_and_stops_at_a_signal() {
    for name in ["TERM", "INT"] {
        let (mut node, ready) = node();
        let [mqtt, cluster, http] = ["mqtt", "cluster", "http"].map(|listener| address(&ready, listener));
        assert_eq!(ready, format!("ready node=n1@127.0.0.1 mqtt={mqtt} cluster={cluster} http={http}"));
        TcpStream::connect(mqtt).unwrap();
        node.signal(name);
        assert_eq!(node.exit_code(), Some(0), "SIG{name}");
    }
}

#[test]
fn a_node_that_waits_for_its_peers_stops_at_once() {
    let nobody = ["--join=127.0.0.1:1", "--join-grace=1h"];
    let any = ["run", "--mqtt=127.0.0.1:0", "--cluster=127.0.0.1:0"];
    let http = format!("--http=127.0.0.1:{}", free_base(2));
    let mut asked = Running::start(&[&any[..], &[&http], &nobody].concat());
    wait_until("the HTTP API answers", || output(&["status", &http]).0 == Some(0));
    asked.signal("TERM");
    assert_eq!(asked.exit_code(), Some(0));
}

#[test]
fn run_can_end_with_its_standard_input() {
    let mut node = Running::start(&[
        "run",
        "--until-stdin-ends",
        "--mqtt=127.0.0.1:0",
        "--cluster=127.0.0.1:0",
        "--http=127.0.0.1:0",
    ]);
    node.line_with("ready ");
    drop(node.process.stdin.take());
    assert_eq!(node.exit_code(), Some(0));
}

#[test]
fn exit_codes_distinguish_usage_errors_from_failures() {
    for (arguments, code, words) in [
        (&["run", "--no-such-flag"][..], 2, "unexpected argument '--no-such-flag'"),
        (&["walk"], 2, "unrecognized subcommand 'walk'"),
        (&["run", "--phi=high"], 2, "--phi: \"high\" is not a number"),
        (&["run", "--config=/does/not/exist"], 2, "cannot read the configuration file /does/not/exist"),
        (&["run", "--mqtt=0.0.0.0:0"], 2, "--allow-anonymous"),
        (&["run", "--cluster=0.0.0.0:0"], 2, "there is no cookie"),
        (&["status", "--http=127.0.0.1:1"], 1, "no answer from http://127.0.0.1:1"),
        (&["--version"], 0, ""),
    ] {
        let (got, _, error) = output(arguments);
        assert_eq!(got, Some(code), "{arguments:?}: {error}");
        assert!(error.contains(words), "{arguments:?}: {error}");
    }
    let taken = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
    let address = taken.local_addr().unwrap();
    let (code, _, error) =
        output(&["run", &format!("--mqtt={address}"), "--cluster=127.0.0.1:0", "--http=127.0.0.1:0"]);
    assert_eq!(code, Some(1), "{error}");
    assert!(error.contains(&format!("cannot listen on {address}")), "{error}");
}

#[test]
fn the_version_names_formats_and_link_protocols_in_one_line() {
    let rest = "(formats: identity 1, state 2 to 3, backup 2 to 4; link protocols: 9 to 10)";
    assert_eq!(output(&["--version"]).1, format!("rumormq {} {rest}\n", env!("CARGO_PKG_VERSION")));
}

#[test]
#[ignore = "slow"]
fn answers_are_printed_as_tables_or_json() {
    let (_node, ready) = node();
    let http = address(&ready, "http").to_string();
    let ask = |arguments: &[&str]| {
        let (code, answer, error) = output(&[arguments, &["--http", &http]].concat());
        assert_eq!(code, Some(0), "{error}");
        answer
    };
    assert!(ask(&["status"]).starts_with("node       n1@127.0.0.1\nmembers    1 alive\nconverged  yes\n"));
    assert!(ask(&["nodes"]).contains("\nn1@127.0.0.1  alive  self"));
    assert_eq!(ask(&["routes"]), "FILTER  NODES\n");
    assert_eq!(ask(&["match", "a/b"]), "FILTER  NODES\n");
    assert_eq!(ask(&["routes", "--json"]), "{\"routes\":[],\"next\":null}\n");
    assert_eq!(ask(&["match", "a/b", "--json"]), "{\"topic\":\"a/b\",\"matches\":[]}\n");
    let cluster: serde_json::Value = serde_json::from_str(&ask(&["nodes", "--json"])).unwrap();
    assert_eq!(cluster["members"][0]["name"], "n1@127.0.0.1");
    let (code, _, error) = output(&["match", "a/+", "--http", &http]);
    assert_eq!((code, error.contains("a topic name contains no wildcard")), (Some(1), true), "{error}");
}

#[test]
#[ignore = "slow"]
fn clients_are_listed_and_kicked() {
    let (_node, ready) = node();
    let http = address(&ready, "http").to_string();
    let ask = |arguments: &[&str]| output(&[arguments, &["--http", &http]].concat());
    // A CONNECT of 3.1.1 with a persistent session, and a SUBSCRIBE to `a/#` with QoS 1.
    let mut client = TcpStream::connect(address(&ready, "mqtt")).unwrap();
    client.write_all(b"\x10\x0f\0\x04MQTT\x04\0\0\0\0\x03x/1\x82\x08\0\x01\0\x03a/#\x01").unwrap();
    wait_until("it is subscribed", || ask(&["subscriptions"]).1.contains("a/#"));
    let (code, table, _) = ask(&["clients"]);
    assert_eq!(code, Some(0));
    let row: Vec<&str> = table.lines().nth(1).unwrap().split_whitespace().collect();
    assert_eq!(
        (row[0], row[1], row[2], row[3], row[5], row[6]),
        ("x/1", "n1@127.0.0.1", "-", "connected", "3.1.1", "1")
    );
    let subscriptions = ask(&["subscriptions", "--client=x/1", "--scope=cluster"]).1;
    assert_eq!(
        subscriptions,
        "CLIENT  FILTER  NODE          QOS  OPTIONS\nx/1     a/#     n1@127.0.0.1  1    -\n"
    );
    assert_eq!(ask(&["clients", "--connected=false"]).1.lines().count(), 1);
    assert_eq!(
        ask(&["clients", "--prefix=y", "--json"]).1,
        "{\"clients\":[],\"next\":null,\"missing\":[]}\n"
    );

    let (code, words, _) = ask(&["kick", "x/1", "--keep-session"]);
    assert_eq!((code, words.as_str()), (Some(0), "x/1 is disconnected from n1@127.0.0.1\n"));
    wait_until("it is away", || ask(&["clients"]).1.contains("away"));
    let (code, json, _) = ask(&["kick", "x/1", "--json"]);
    assert_eq!(
        (code, json.as_str()),
        (Some(0), "{\"client\":\"x/1\",\"nodes\":[\"n1@127.0.0.1\"],\"missing\":[]}\n")
    );
    let (code, words, _) = ask(&["ban", "--client", "x/1", "--for", "10m", "--reason", "stolen"]);
    assert_eq!((code, words.as_str()), (Some(0), "client x/1 is banned on all nodes\n"));
    assert!(ask(&["bans"]).1.contains("client  x/1     in 10 min  stolen\n"), "{:?}", ask(&["bans"]));
    assert_eq!(ask(&["unban", "--client", "x/1"]).1, "client x/1 may connect again on all nodes\n");
    let (code, _, error) = ask(&["unban", "--client", "x/1"]);
    assert!(code == Some(1) && error.contains("there is no ban of client/x/1"), "{error}");
    assert_eq!(ask(&["ban"]).0, Some(2));
    let (code, _, error) = ask(&["kick", "x/1"]);
    assert_eq!((code, error.contains("client \"x/1\" has no session")), (Some(1), true), "{error}");
    let (code, _, error) = ask(&["clients", "--scope=world"]);
    assert_eq!((code, error.contains("invalid value 'world'")), (Some(2), true), "{error}");
    let (code, _, error) = ask(&["top"]);
    assert_eq!((code, error.contains("top is for a terminal")), (Some(2), true), "{error}");
}

#[test]
fn users_are_for_nodes_that_ask_for_passwords() {
    let (_node, ready) = node();
    let http = address(&ready, "http").to_string();
    assert_eq!(output(&["users", "list", "--http", &http]).1, "USER  PASSWORD  SCRAM\n");
    let mut add = command(&["users", "add", "alice", "--http", &http]);
    let add = add.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut process = add.spawn().unwrap();
    process.stdin.take().unwrap().write_all(b"secret\n").unwrap();
    let said = process.wait_with_output().unwrap();
    let error = String::from_utf8_lossy(&said.stderr).into_owned();
    assert!(
        said.status.code() == Some(1) && error.contains("start all nodes with --password-file"),
        "{error}"
    );
}

#[test]
fn a_closed_output_is_no_error() {
    for arguments in [&["check"][..], &["check", "--json"], &["check", "--print-default"], &["cookie"]] {
        let mut process = command(arguments).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
        drop(process.stdout.take());
        let said = process.wait_with_output().unwrap();
        assert_eq!((said.status.code(), said.stderr.as_slice()), (Some(0), &b""[..]), "{arguments:?}");
    }
}

#[test]
fn shells_complete_the_commands() {
    for shell in ["bash", "zsh", "fish", "elvish", "powershell"] {
        let (code, script, _) = output(&["completions", shell]);
        assert_eq!(code, Some(0), "{shell}");
        assert!(script.contains("subscriptions") && script.contains("keep-session"), "{shell}");
    }
    assert_eq!(output(&["completions", "none"]).0, Some(2));
    // A shell accepts the script, if there is one.
    let mut bash = Command::new("bash");
    bash.args(["-c", "source /dev/stdin && complete -p rumormq"]);
    let Ok(mut bash) = bash.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn() else { return };
    bash.stdin.take().unwrap().write_all(output(&["completions", "bash"]).1.as_bytes()).unwrap();
    let said = bash.wait_with_output().unwrap();
    assert!(String::from_utf8_lossy(&said.stdout).contains("-F _rumormq"), "{said:?}");
}

#[test]
#[ignore = "slow"]
fn dev_runs_a_cluster_and_stops_it() {
    let base = free_base(0);
    let mut dev = Running::start(&["dev", "--nodes=3", &format!("--base-port={base}")]);
    dev.line_with("The cluster is up:");
    let publish = dev.line_with("mosquitto_pub");
    assert!(publish.contains(&format!("-p {base} ")), "{publish}");
    let http = format!("127.0.0.1:{}", base + 16_200);
    wait_until("all nodes know each other", || output(&["status", "--http", &http]).1.contains("3 alive"));

    // A second cluster finds the ports in use, and starts nothing.
    let (code, _, error) = output(&["dev", &format!("--base-port={}", base + 2)]);
    assert_eq!(code, Some(1), "{error}");
    assert!(error.contains(&format!("cannot use 127.0.0.1:{} for MQTT", base + 2)), "{error}");

    // Both ends notice when a cable is cut, and when it is mended.
    let of_last = format!("127.0.0.1:{}", base + 16_202);
    let sees = |http: &str, words: &str| output(&["status", "--http", http]).1.contains(words);
    dev.types("cut 9");
    dev.line_with("there is no node 9");
    dev.types("cut 3");
    dev.line_with("node3 is partitioned");
    wait_until("its side sees the others go", || sees(&of_last, "1 alive, 2 dead"));
    wait_until("the others see it go", || {
        sees(&http, "2 alive, 1 dead\nconverged  no\nstate      partitioned for")
    });
    assert!(sees(&http, "node3@127.0.0.1  dead   none"), "nobody is linked to the dead");
    dev.types("heal");
    wait_until("all are back", || sees(&http, "3 alive") && sees(&of_last, "3 alive"));
    dev.types("cut 1 2");
    let nodes = || output(&["nodes", "--http", &http]).1;
    wait_until("the third passes on between two", || nodes().contains("via node3@127.0.0.1"));

    // A node that dies is reported.
    let children = std::fs::read_to_string(format!("/proc/{0}/task/{0}/children", dev.process.id()));
    let last = |children: String| children.split_whitespace().last().and_then(|id| id.parse().ok());
    if let Some(node) = children.ok().and_then(last) {
        signal("KILL", node);
        assert!(dev.line_with("the node's process ended").contains("signal: 9"));
    }

    // A node can be started again, killed or not, and knows the others.
    dev.types("kill 1");
    dev.line_with("node1 is killed");
    wait_until("the others see it go", || {
        sees(&format!("127.0.0.1:{}", base + 16_201), "node1@127.0.0.1  dead")
    });
    dev.types("start 1");
    dev.line_with("node1 is back");
    dev.types("start 3");
    dev.line_with("node3 is back");
    wait_until("all are back", || sees(&http, "3 alive"));

    dev.signal("INT");
    assert_eq!(dev.exit_code(), Some(0));
    assert!((0..3).all(|index| is_free(base + index)));
}

#[test]
#[ignore = "slow"]
fn dev_lays_a_chain_that_loses_packets_and_keeps_its_shape() {
    let base = free_base(3);
    let mut dev = Running::start(&["dev", "--nodes=3", "--shape=chain", &format!("--base-port={base}")]);
    dev.line_with("The cluster is up:");
    let nodes = || output(&["nodes", "--http", &format!("127.0.0.1:{}", base + 16_200)]).1;
    wait_until("the second passes on between the ends", || nodes().contains("via node2@127.0.0.1"));
    dev.types("lose 20");
    dev.line_with("the network loses 20 % of the packets");
    dev.types("cut 2 3");
    wait_until("the third is gone", || nodes().contains("dead"));
    dev.types("heal");
    wait_until("the chain is back", || nodes().contains("via node2@127.0.0.1"));
}

#[test]
#[ignore = "slow"]
fn dev_emulates_a_named_network() {
    let base = free_base(2);
    let mut dev = Running::start(&["dev", "--network=wifi", "--nodes=2", &format!("--base-port={base}")]);
    dev.line_with("network  1000 kbit/s for all nodes together, round trip 20 ms, 10 % loss");
    let status = || output(&["status", "--http", &format!("127.0.0.1:{}", base + 16_200)]).1;
    wait_until("both are alive", || status().contains("2 alive"));
    dev.types("lose 100");
    wait_until("the second is gone", || status().contains("dead"));
    dev.types("heal");
    wait_until("the second is back", || status().contains("2 alive"));
}

#[test]
#[ignore = "slow"]
fn dev_shows_loss_and_an_alarm_that_overtakes_a_backlog() {
    let base = free_base(4);
    let mut dev = Running::start(&["dev", "--nodes=2", "--traffic", &format!("--base-port={base}")]);
    dev.line_with("The cluster is up:");
    let http = format!("127.0.0.1:{}", base + 16_200);
    wait_until("the office has subscribed", || output(&["routes", "--http", &http]).1.contains("office/1/"));
    dev.types("lose 20");
    wait_until("the loss shows", || {
        let nodes = output(&["nodes", "--http", &http]).1;
        nodes.lines().any(|line| line.contains(" quic ") && !line.contains(" 0 %"))
    });
    dev.types("network radio");
    dev.line_with("the network has 150 kbit/s");
    dev.types("cut 2");
    dev.line_with("node2 has taken 400 log lines and then an urgent alarm");
    dev.types("heal");
    let alarm = dev.line_with("the alarm from node2 has arrived");
    assert!(!alarm.contains("ahead of 0 "), "{alarm}");
}

#[test]
fn nodes_do_not_outlive_a_dev_that_is_killed() {
    let base = free_base(1);
    let mut dev = Running::start(&["dev", "--nodes=1", &format!("--base-port={base}")]);
    dev.line_with("The cluster is up:");
    assert!(!is_free(base));
    dev.signal("KILL");
    assert_eq!(dev.exit_code(), None);
    wait_until("the node is gone", || is_free(base));
}

/// A directory that is deleted when the test ends.
struct TempDir(std::path::PathBuf);

impl TempDir {
    fn new(name: &str) -> TempDir {
        let path = std::env::temp_dir().join(format!("rumormq-command-{name}-{}", std::process::id()));
        let _ = std::fs::remove_dir_all(&path);
        std::fs::create_dir_all(&path).unwrap();
        TempDir(path)
    }

    /// Writes a file and returns its path.
    fn file(&self, name: &str, content: &str) -> String {
        let path = self.0.join(name);
        std::fs::write(&path, content).unwrap();
        path.to_str().unwrap().to_owned()
    }
}

impl Drop for TempDir {
    fn drop(&mut self) {
        let _ = std::fs::remove_dir_all(&self.0);
    }
}

#[test]
fn check_prints_every_setting_with_its_source_and_no_secret() {
    let dir = TempDir::new("check");
    let cookie = dir.file("cookie", "a-secret-of-the-cluster\n");
    let file = dir.file(
        "rumormq.toml",
        &format!(
            "[listen]\nmqtt = \"127.0.0.1:1884\"\n[cluster]\ncookie_file = \"{cookie}\"\n\
             [[auto_subscribe]]\ntopic = \"a\"\n"
        ),
    );
    let arguments = ["check", "--all", "--config", &file, "--max-qos=1"];
    let (code, table, error) = output(&arguments);
    assert_eq!((code, error.as_str()), (Some(0), ""), "{table}");
    let row = |name: &str| {
        let line = table.lines().find(|line| line.starts_with(name)).expect("a row");
        line[name.len()..].split_whitespace().collect::<Vec<_>>().join(" ")
    };
    assert_eq!(row("node "), "rumormq@127.0.0.1 default");
    assert_eq!(row("[listen] mqtt "), format!("127.0.0.1:1884 {file}:2:8"));
    assert_eq!(row("[listen] ws "), "- default");
    assert_eq!(row("[cluster] cookie_file "), format!("{cookie} {file}:4:15"));
    assert_eq!(row("[broker] max_qos "), "1 flag --max-qos");
    assert_eq!(row("[[auto_subscribe]] "), format!("as the file says {file}:5:1"));
    assert!(!table.contains("a-secret"), "{table}");

    let (_, json, _) = output(&[&arguments[..], &["--json"]].concat());
    let report: serde_json::Value = serde_json::from_str(&json).unwrap();
    assert_eq!(report["valid"], true);
    let settings = report["settings"].as_array().unwrap();
    let mqtt = settings.iter().find(|row| row["setting"] == "[listen] mqtt").unwrap();
    assert_eq!(mqtt["from"], format!("{file}:2:8"));

    let mut with_secret = command(&["check"]);
    let shown = with_secret.env("RUMORMQ_COOKIE", "another-secret-of-the-cluster").output().unwrap();
    let shown = String::from_utf8(shown.stdout).unwrap();
    assert!(shown.contains("environment RUMORMQ_COOKIE") && !shown.contains("another-secret"), "{shown}");
}

#[test]
fn check_lists_the_given_settings_and_ends_with_a_verdict() {
    let dir = TempDir::new("verdict");
    let acl = dir.file("acl", "topic deny ku\u{308}che/#\ntopic readwrite #\n");
    let (code, table, warning) = output(&["check", "--acl-file", &acl]);
    let [_, _data_dir, given, verdict] = table.lines().collect::<Vec<_>>()[..] else { panic!("{table}") };
    assert!(code == Some(0) && given.contains("acl_file"), "{table}");
    assert!(verdict.starts_with("The configuration is valid, with 1 warning."), "{table}");
    assert!(warning.contains("line 1 of the access rules has decomposed Unicode"), "{warning}");
}

#[test]
fn passwd_warns_of_decomposed_unicode() {
    let dir = TempDir::new("decomposed");
    let file = dir.file("passwords", "");
    assert_eq!(passwd(&[&file, "j\u{f6}rg"], "gr\u{fc}n\n"), (Some(0), String::new()));
    let (code, said) = passwd(&[&file, "jo\u{308}rg"], "gru\u{308}n\n");
    let warns = |what: &str| said.contains(&format!("{what} has decomposed Unicode"));
    assert!(code == Some(0) && warns("the name") && warns("the password"), "{said}");
    assert!(output(&["check", "--password-file", &file]).2.contains("in the password file has decomposed"));
}

#[test]
fn a_local_time_is_refused_if_the_machine_lacks_its_zone() {
    let refuses = |zone: &str, time: &str| {
        let mut audit = command(&["audit", "--since", time, "--http", "127.0.0.1:0"]);
        audit.env("TZ", zone);
        said_by(audit).1.contains("lacks the time zone")
    };
    assert!(refuses("Europe/Atlantis", "2027-01-01 08:00") && refuses("Europe/Atlantis", "today"));
    assert!(!refuses("Europe/Atlantis", "2027-01-01T08:00Z") && !refuses("Europe/Atlantis", "1h"));
    assert!(!refuses("CET-1", "2027-01-01 08:00") && !refuses("UTC", "today"));
}

#[test]
fn the_default_configuration_is_printed_and_accepted() {
    let (code, file, _) = output(&["check", "--print-default"]);
    assert_eq!((code, file.as_str()), (Some(0), include_str!("../../examples/rumormq.toml")));
    let example = concat!(env!("CARGO_MANIFEST_DIR"), "/examples/rumormq.toml");
    let (code, table, error) = output(&["check", "--config", example]);
    assert_eq!(code, Some(0), "{error}");
    let [_, data_dir, verdict] = table.lines().collect::<Vec<_>>()[..] else { panic!("{table}") };
    assert!(data_dir.contains("/no-state/cluster-7883") && data_dir.ends_with("default"), "{table}");
    assert_eq!(verdict, "The configuration is valid. --all also lists the defaults.");
}

#[test]
fn check_explains_which_access_rule_decides() {
    let dir = TempDir::new("check-topic");
    let acl = dir.file("acl", "user ann\ntopic home/#\ntopic deny home/safe\npattern write up/%c\n");
    let rule = |line: usize, text: &str| format!(" {acl}:{line}: {text}");
    let (home, safe, up) =
        (rule(2, "topic home/#"), rule(3, "topic deny home/safe"), rule(4, "pattern write up/%c"));
    for (asked, expected) in [
        (
            &["--topic", "home/x", "--as", "ann"][..],
            format!(
                "publish yes line 2 of the ACL file allows it{home}; receive yes line 2 of the ACL file allows it{home}; \
                 subscribe yes line 2 of the ACL file allows it{home}"
            ),
        ),
        (
            &["--topic", "home/#", "--as", "ann"],
            format!(
                "subscribe yes only what it may receive is delivered, for line 3 of the ACL file denies it{safe}"
            ),
        ),
        (
            &["--topic", "home/#", "--as", "ann", "--refuse-wide-subscriptions"],
            format!("subscribe no line 3 of the ACL file denies it{safe}"),
        ),
        (
            &["--topic", "up/gauge", "--client", "gauge", "--refuse-wide-subscriptions"],
            format!(
                "publish yes line 4 of the ACL file allows it{up}; receive no no rule of the ACL file allows it -; \
                 subscribe no no rule of the ACL file allows it -"
            ),
        ),
    ] {
        let (code, table, error) = output(&[&["check", "--acl-file", &acl], asked].concat());
        assert_eq!((code, error.as_str()), (Some(0), ""), "{table}");
        let rows = table.lines().skip(1).map(|row| row.split_whitespace().collect::<Vec<_>>().join(" "));
        assert_eq!(rows.collect::<Vec<_>>().join("; "), expected, "{asked:?}");
    }
    let (code, _, error) = output(&["check", "--topic", "a#"]);
    assert!(code == Some(2) && error.contains("--topic"), "{error}");
}

#[test]
fn check_explains_the_access_rules_of_a_listener() {
    let dir = TempDir::new("check-listener");
    let (node, own) = (dir.file("node.acl", "topic home/#\n"), dir.file("own.acl", "topic plant/#\n"));
    let settings = format!(
        "[access]\nacl_file = '{node}'\nacl_url = 'http://127.0.0.1:9/'\n\
         [[listener]]\nname = 'plant'\nprotocol = 'mqtt'\naddress = '127.0.0.1:2883'\nacl_file = '{own}'\n"
    );
    let config = dir.file("rumormq.toml", &settings);
    let ask = |listener: &[&str], action: &str| {
        let asked = ["check", "--config", &config, "--topic", "plant/1", "--action", action];
        output(&[&asked, listener].concat())
    };
    let (code, table, _) = ask(&["--listener", "plant"], "publish");
    let reason = "line 1 of the ACL file allows it; the service at acl_url may deny it";
    assert!(code == Some(0) && table.contains(reason) && table.contains(&own), "{table}");
    let (code, table, _) = ask(&["--listener", "plant"], "receive");
    assert!(code == Some(0) && !table.contains("service"), "{table}");
    for listener in [&[][..], &["--listener", "mqtt"]] {
        let (code, table, _) = ask(listener, "publish");
        assert!(code == Some(1) && table.contains("no rule of the ACL file allows it"), "{table}");
    }
    let (code, _, error) = ask(&["--listener", "plnt"], "publish");
    assert!(code == Some(2) && error.contains("there is no \"plnt\", but mqtt, plant"), "{error}");
}

#[test]
fn check_answers_a_question_about_one_action_with_its_exit_code() {
    let dir = TempDir::new("check-action");
    let acl = dir.file(
        "acl",
        "user ann\ntopic from 10.0.0.0/8 readwrite plant/#\ntopic qos 1 retained write state\n\
         topic certificate gateway read up/#\npattern disconnect trap\nsuperuser root\n",
    );
    let file = dir.file("rumormq.toml", &format!("[access]\nacl_file = \"{acl}\"\n"));
    let none = "no rule of the ACL file allows it";
    for (user, asked, code, line, reason) in [
        ("ann", "publish --topic plant/a --address 10.1.2.3", 0, 2, "line 2 of the ACL file allows it"),
        (
            "ann",
            "publish --topic plant/a",
            1,
            0,
            &*format!("{none}; line 2 would, if its conditions were met"),
        ),
        ("ann", "publish --topic state --qos 1 --retain", 0, 3, "line 3 of the ACL file allows it"),
        (
            "ann",
            "publish --topic state --qos 1",
            1,
            0,
            &*format!("{none}; line 3 would, if its conditions were met"),
        ),
        ("ann", "receive --topic up/a --certificate gateway", 0, 4, "line 4 of the ACL file allows it"),
        (
            "ann",
            "subscribe --topic trap",
            1,
            5,
            "line 5 of the ACL file denies it and disconnects the client",
        ),
        ("root", "publish --topic trap", 0, 6, "line 6 of the ACL file allows it"),
        ("bob", "publish --topic plant/a --address 10.1.2.3", 1, 0, none),
    ] {
        let mut arguments = vec!["check", "--config", &file, "--json", "--as", user, "--action"];
        arguments.extend(asked.split(' '));
        let (exit, json, error) = output(&arguments);
        assert_eq!((exit, error.as_str()), (Some(code), ""), "{asked}");
        let answer: serde_json::Value = serde_json::from_str(&json).unwrap();
        assert_eq!(
            (answer[0]["allowed"] == true, answer[0]["reason"].as_str()),
            (code == 0, Some(reason)),
            "{asked}"
        );
        assert_eq!(answer[0]["rule"]["line"].as_u64().unwrap_or(0), line, "{asked}");
        assert!(line == 0 || answer[0]["rule"]["file"] == acl, "{json}");
    }
}

#[test]
fn check_reports_all_mistakes_at_once() {
    let dir = TempDir::new("check-mistakes");
    let file = dir.file("rumormq.toml", "[limits]\nmax_paket_size = 1\nmax_qos = 1\nmax_inflight = 0\n");
    let (code, table, errors) = output(&["check", "--config", &file, "--mqtts=127.0.0.1:0"]);
    assert_eq!((code, table.as_str()), (Some(2), ""), "{errors}");
    let expected = [
        format!(
            "rumormq: {file}:2:1: [limits] max_paket_size is not a setting; did you mean [limits] max_packet_size?"
        ),
        format!("rumormq: {file}:3:1: [limits] max_qos belongs in section [broker]"),
        format!("rumormq: {file}:4:16: [limits] max_inflight: 0 is not between 1 and 65535"),
        "rumormq: mqtts needs a certificate and its key: give --tls-certificate-file FILE".to_owned(),
    ];
    assert_eq!(errors.lines().collect::<Vec<_>>(), expected);
    // Mistakes in files that it names are reported as well.
    let key = dir.file("key.pem", "nothing");
    let tls = [format!("--tls-certificate-file={key}"), format!("--tls-key-file={key}")];
    let (code, json, _) = output(&["check", "--json", "--mqtts=127.0.0.1:0", &tls[0], &tls[1]]);
    let report: serde_json::Value = serde_json::from_str(&json).unwrap();
    assert_eq!((code, &report["valid"]), (Some(2), &serde_json::Value::Bool(false)));
    let error = report["errors"][0].as_str().unwrap();
    assert!(
        error.contains("no certificate in PEM form; give the right file with --tls-certificate-file"),
        "{error}"
    );
}

/// Runs `rumormq passwd` with this standard input.
fn passwd(arguments: &[&str], input: &str) -> (Option<i32>, String) {
    let mut command = command(&[&["passwd"], arguments].concat());
    let mut child = command.stdin(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    // The command may end without reading.
    let _ = child.stdin.take().unwrap().write_all(input.as_bytes());
    let output = child.wait_with_output().unwrap();
    (output.status.code(), String::from_utf8_lossy(&output.stderr).into_owned())
}

#[test]
fn a_cookie_file_is_created_once_and_only_its_owner_can_read_it() {
    let made = || {
        let (code, cookie, _) = output(&["cookie"]);
        assert_eq!((code, cookie.lines().count()), (Some(0), 1));
        cookie
    };
    assert_ne!(made(), made());
    let directory = TempDir::new("cookie");
    let path = directory.0.join("cookie");
    let file = path.to_str().unwrap();
    assert_eq!(output(&["cookie", file]).0, Some(0));
    assert_eq!(path.metadata().unwrap().permissions().mode() & 0o777, 0o600);
    let cookie = std::fs::read_to_string(&path).unwrap();
    let (code, _, error) = output(&["cookie", file]);
    assert_eq!((code, error.contains("exists already")), (Some(2), true), "{error}");
    assert_eq!(std::fs::read_to_string(&path).unwrap(), cookie, "it is as it was");
    // A node accepts the file.
    let (code, checked, error) = output(&["check", "--cookie-file", file]);
    assert_eq!(code, Some(0), "{error}");
    assert!(!checked.contains(cookie.trim()), "a secret is shown");
}

#[test]
#[ignore = "slow"]
fn passwd_edits_a_password_file() {
    let file = std::env::temp_dir().join(format!("rumormq-passwd-{}", std::process::id()));
    let _ = std::fs::remove_file(&file);
    let path = file.to_str().unwrap();
    let content = || std::fs::read_to_string(&file).unwrap();
    assert_eq!(passwd(&[path, "alice"], "secret\n").0, Some(0));
    assert!(content().starts_with("alice:$argon2id$v=19$m=19456,t=2,p=1$") && content().lines().count() == 1);
    assert_eq!(std::fs::metadata(&file).unwrap().permissions().mode() & 0o777, 0o600);
    std::fs::set_permissions(&file, std::fs::Permissions::from_mode(0o640)).unwrap();
    assert_eq!(passwd(&[path, "bob", "--scram"], "secret").0, Some(0));
    let alice = content().lines().next().unwrap().to_owned();
    assert_eq!(content().lines().filter(|line| line.starts_with("bob:")).count(), 2);
    assert!(content().contains("\nbob:SCRAM-SHA-256$16384:"));
    assert_eq!(passwd(&[path, "bob"], "another\n").0, Some(0));
    assert_eq!(content().lines().filter(|line| line.starts_with("bob:$argon2id$")).count(), 1);
    assert!(content().starts_with(&alice), "alice is as she was");
    assert_eq!(passwd(&[path, "bob", "--delete"], "").0, Some(0));
    assert_eq!(content(), format!("{alice}\n"));
    assert_eq!(std::fs::metadata(&file).unwrap().permissions().mode() & 0o777, 0o640);
    for (arguments, input, words) in [
        (&[path, "bob", "--delete"][..], "", "there is no user \"bob\""),
        (&[path, "b:b"], "secret\n", "is no user name"),
        (&[path, "bob"], "\n", "an empty password protects nothing"),
    ] {
        let (code, error) = passwd(arguments, input);
        assert_eq!(code, Some(2), "{arguments:?}: {error}");
        assert!(error.contains(words), "{arguments:?}: {error}");
    }
    assert_eq!(content(), format!("{alice}\n"));
    std::fs::write(&file, "something else\n").unwrap();
    let (code, error) = passwd(&[path, "bob"], "secret\n");
    assert_eq!(code, Some(2), "{error}");
    assert!(error.contains("line 1: a line is NAME:VERIFIER"), "{error}");
    assert_eq!(content(), "something else\n");
    std::fs::remove_file(&file).unwrap();
}

/// A file from `mosquitto_passwd`, with lines that people add.
const MOSQUITTO_USERS: &str = "# people
alice:$7$101$XQcVnSyPVs2i6HRM$DVpuj9CYzFN0UEluM8LuEMLWFAUi2TiToLn49bHZt5NnGuOwcCQff2K24IZC5OdpWY+TBNT6FLcypg3eoBrzvw==

# devices
bob:$7$101$BuvsdYYgTmeFDSLf$eQfYkl3JGlgVBYMvJLx2kcYb1XGim9s3qK35PGtV49gS1IDxGdA69bxrmgHn5sg/aEk3RMedwgtE+ICoMPYlJw==
carl:$6$H+IrSJUP8I4znMhL$QWp2rUA3YMhEm/6+1MP0nJ0WvdF+AHfHhjic1z1npsk22GjtjGcVGnpDiti038YGhNbMSW1d+JnL8R1+3nUCUw==
";

#[test]
fn passwd_edits_the_file_of_mosquitto_and_changes_nothing_else() {
    let dir = TempDir::new("passwd-mosquitto");
    let path = dir.file("users", MOSQUITTO_USERS);
    // Only root can give files away.
    let owned = std::os::unix::fs::chown(&path, Some(1234), Some(1234)).is_ok();
    std::fs::set_permissions(&path, std::fs::Permissions::from_mode(0o640)).unwrap();
    let link = dir.0.join("link");
    std::os::unix::fs::symlink(&path, &link).unwrap();
    let lines = || std::fs::read_to_string(&path).unwrap().lines().map(str::to_owned).collect::<Vec<_>>();
    let before = lines();
    assert_eq!(passwd(&[link.to_str().unwrap(), "bob"], "another\n"), (Some(0), String::new()));
    let changed = lines();
    assert!(changed[4].starts_with("bob:$argon2id$"), "{}", changed[4]);
    assert_eq!((&changed[..4], &changed[5..]), (&before[..4], &before[5..]));
    assert_eq!(passwd(&[&path, "alice", "--delete"], ""), (Some(0), String::new()));
    assert_eq!(lines(), [&changed[..1], &changed[2..]].concat());
    let metadata = std::fs::metadata(&path).unwrap();
    assert_eq!(metadata.permissions().mode() & 0o777, 0o640);
    assert!(!owned || (metadata.uid(), metadata.gid()) == (1234, 1234));
    assert!(std::fs::symlink_metadata(&link).unwrap().is_symlink());
}

/// Before `mosquitto_passwd -U`, a file may have plain passwords.
#[test]
fn passwords_in_clear_are_named_and_can_be_replaced() {
    let dir = TempDir::new("passwd-clear");
    let path = dir.file("users", "alice:wonderland\nbob:builder\n");
    let (code, _, error) = output(&["check", "--password-file", &path]);
    assert_eq!(code, Some(2));
    assert!(error.contains("line 1: user \"alice\": what follows the name is no hash"), "{error}");
    assert!(!error.contains("wonderland"), "{error}");
    let (code, error) = passwd(&[&path, "alice"], "wonderland\n");
    assert_eq!(code, Some(0), "{error}");
    assert!(error.contains("line 2: user \"bob\""), "{error}");
    assert_eq!(passwd(&[&path, "bob"], "builder\n"), (Some(0), String::new()));
    assert_eq!(output(&["check", "--password-file", &path]).0, Some(0));
}

#[test]
fn import_converts_files_of_emqx_for_a_node() {
    let dir = TempDir::new("import");
    let users = dir.file(
        "users.csv",
        "\u{FEFF}user_id,password_hash,salt,is_superuser\n\
         alice,0120b0fe293d8694b633bc4bcd2b5120c4f13b1e8e12d88e93be6656157e98db,9f2c1d7ab4e05583,true\n\
         bob,5d41402abc4b2a76b9719d911017c592,,false\n",
    );
    let rules = dir.file(
        "acl.conf",
        "\u{FEFF}{allow, {user, {re, \"^a\"}}, all, [\"$SYS/#\"]}.\n\
         {allow, {ipaddr, \"127.0.0.1\"}, {publish, [{qos, 1}]}, [\"$SYS/#\"]}.\n{allow, all}.\n",
    );
    let [passwords, acl] =
        ["made-users", "made-acl"].map(|name| dir.0.join(name).to_str().unwrap().to_owned());
    let import = ["import", "emqx", &rules, &users, "--password-file", &passwords, "--acl-file", &acl];
    let (code, notes, error) = output(&import);
    assert_eq!((code, error.as_str()), (Some(0), ""));
    for words in
        ["users.csv: line 3: user \"bob\" is left out", "acl.conf: line 1: $SYS/# is no longer allowed"]
    {
        assert!(notes.contains(words), "{notes}");
    }
    let made = std::fs::read_to_string(&passwords).unwrap();
    assert!(made.starts_with("alice:$sha256$") && made.lines().count() == 1, "{made}");
    let rules = std::fs::read_to_string(&acl).unwrap();
    for line in ["superuser alice", "pattern from 127.0.0.1/32 qos 1 write $SYS/#", "pattern readwrite #"] {
        assert!(rules.lines().any(|written| written == line), "{line}: {rules}");
    }
    let (code, _, error) = output(&["check", "--password-file", &passwords, "--acl-file", &acl]);
    assert_eq!(code, Some(0), "{error}");
    let (code, _, error) = output(&import);
    assert_eq!((code, error.contains("made-users exists already")), (Some(2), true), "{error}");
    std::fs::remove_file(&passwords).unwrap();
    assert_eq!(output(&import).0, Some(2), "the ACL file is there still");
    assert!(!std::path::Path::new(&passwords).exists(), "all or nothing");
    let (code, _, error) = output(&["import", "emqx", &dir.file("emqx.conf", "node {\n  name = \"a\"\n}\n")]);
    assert_eq!((code, error.contains("emqx.conf: this is neither acl.conf nor")), (Some(2), true), "{error}");
}

/// Another user with write access to the directory must not choose which file is written.
#[test]
fn passwd_follows_no_link_that_was_prepared() {
    let dir = TempDir::new("passwd-link");
    let victim = dir.file("victim", "precious\n");
    let users = dir.0.join("users");
    std::os::unix::fs::symlink(&victim, dir.0.join("users.new")).unwrap();
    assert_eq!(passwd(&[users.to_str().unwrap(), "alice"], "secret\n").0, Some(0));
    assert_eq!(std::fs::read_to_string(&victim).unwrap(), "precious\n");
    assert!(std::fs::symlink_metadata(&users).unwrap().is_file());
    let mut left: Vec<_> =
        std::fs::read_dir(&dir.0).unwrap().map(|entry| entry.unwrap().file_name()).collect();
    left.sort();
    assert_eq!(left, ["users", "users.new", "victim"]);
}

/// Runs `rumormq bench` with these arguments against a broker. Returns the exit code, the result and the standard
/// error.
fn bench(at: SocketAddr, words: &str) -> (Option<i32>, serde_json::Value, String) {
    let at = format!("--at={at}");
    let arguments = [&["bench", &at, "--json"], &words.split(' ').collect::<Vec<_>>()[..]].concat();
    let (code, json, error) = output(&arguments);
    (code, serde_json::from_str(&json).unwrap_or_default(), error)
}

#[test]
#[ignore = "slow"]
fn bench_loses_nothing_on_a_node_and_measures_times() {
    let (_node, ready) = node();
    let mqtt = address(&ready, "mqtt");
    for (words, deliveries) in [
        ("pairs --clients=3 --count=3000", 3000),
        ("pairs --clients=3 --count=3001 --qos=1", 3001),
        ("pairs --clients=2 --count=1000 --qos=2 --protocol=3.1.1 --size=24", 1000),
        ("fan-out --publishers=2 --subscribers=5 --count=1000 --qos=1", 5000),
        ("fan-out --subscribers=4 --count=100 --rate=1000 --size=5000 --threads=2", 400),
        ("share --publishers=3 --subscribers=4 --count=1000 --qos=1", 1000),
        ("pairs --clients=2 --topics=7 --other-filters=1500 --count=1000", 1000),
    ] {
        let (code, report, error) = bench(mqtt, &format!("{words} --duration=30s"));
        assert_eq!((code, error.as_str()), (Some(0), ""), "{words}: {report}");
        for (what, count) in
            [("received", deliveries), ("expected", deliveries), ("lost", 0), ("duplicates", 0)]
        {
            assert_eq!(report[what], count, "{words}: {what}");
        }
        let latency = &report["latency_us"];
        assert!(latency["p50"].as_u64() <= latency["p99"].as_u64(), "{words}: {latency}");
        assert!(latency["p999"].as_u64() <= latency["max"].as_u64(), "{words}: {latency}");
        assert!(report["received_per_second"].as_f64().unwrap() > 1.0 && latency["p50"].is_u64());
    }
    let (code, report, _) = bench(mqtt, "idle --clients=20 --duration=100ms");
    assert_eq!((code, &report["connections"], &report["published"]), (Some(0), &20.into(), &0.into()));
    let (code, report, _) = bench(mqtt, "publish --clients=2 --count=500 --qos=1 --duration=30s");
    assert_eq!((code, &report["acknowledged"]), (Some(0), &500.into()));
    assert!(report["acknowledged_us"]["p99"].is_u64());
}

#[test]
#[ignore = "slow"]
fn bench_checks_that_a_fleet_gets_what_has_waited() {
    let (_node, ready) = node();
    let fleet = |words: &str| bench(address(&ready, "mqtt"), &format!("fleet --clients=30 {words}"));
    for words in ["--broadcasts=2", "--protocol=3.1.1 --topic=old --broadcasts=2 --window=7"] {
        let (code, steps, error) = fleet(words);
        assert_eq!((code, error.as_str()), (Some(0), ""), "{words}");
        let counts: Vec<_> = steps.as_array().expect("a list").iter().map(|step| &step["count"]).collect();
        assert_eq!(counts, [30, 90, 2, 30]);
    }
    let (code, steps, error) = fleet("--steps=return --patience=100ms");
    assert_eq!((code, &steps[0]["lost"]), (Some(1), &90.into()));
    assert!(error.contains("90 messages did not arrive"), "{error}");
}

#[test]
fn bench_counts_messages_of_another_run() {
    let (_node, ready) = node();
    let mqtt = address(&ready, "mqtt");
    let at = format!("--at={mqtt}");
    let subscribe = ["bench", "subscribe", &at, "--clients=2", "--topic=there/#", "--duration=2m", "--json"];
    let mut listening = Running::start(&subscribe);
    let http = format!("--http={}", address(&ready, "http"));
    wait_until("both have subscribed", || {
        let (_, nodes, _) = output(&["match", "there/0", &http, "--json"]);
        nodes.contains("there/#")
    });
    let (code, report, _) =
        bench(mqtt, "publish --clients=3 --topic=there --count=3000 --qos=1 --duration=30s");
    assert_eq!((code, &report["acknowledged"]), (Some(0), &3000.into()));
    listening.signal("INT");
    let report: String = listening.lines.by_ref().map(Result::unwrap).collect();
    let report: serde_json::Value = serde_json::from_str(&report).unwrap();
    // The second run may have begun a moment after the first.
    let received = report["received"].as_u64().unwrap();
    assert!((3000..=6000).contains(&received), "{report}");
    assert_eq!((&report["out_of_order"], &report["lost"]), (&0.into(), &0.into()));
    assert_eq!(listening.exit_code(), Some(0));
}

#[test]
fn bench_distinguishes_lost_repeated_and_reordered_messages() {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
    let at = listener.local_addr().unwrap();
    let broker = std::thread::spawn(move || crooked_broker(&listener));
    let words =
        "pairs --clients=1 --count=100 --window=100 --qos=1 --protocol=3.1.1 --duration=30s --patience=1s";
    let (code, report, error) = bench(at, words);
    assert_eq!(code, Some(1));
    for (what, count) in [
        ("published", 100),
        ("acknowledged", 100),
        ("received", 90),
        ("lost", 10),
        ("lost_unacknowledged", 0),
        ("duplicates", 10),
        ("out_of_order", 10),
    ] {
        assert_eq!(report[what], count, "{what}: {report}");
    }
    assert!(error.contains("10 messages were acknowledged and did not arrive"), "{error}");
    assert!(error.contains("10 messages arrived after a later one"), "{error}");
    broker.join().unwrap();
}

/// Plays a 3.1.1 broker for one subscriber and one publisher. Of ten messages, it acknowledges all, loses one, delivers
/// one twice, and delivers one after the next.
fn crooked_broker(listener: &TcpListener) {
    let accept = |answers: &[&[u8]]| {
        let mut stream = listener.accept().unwrap().0;
        for answer in answers {
            packet(&mut stream).expect("a request");
            stream.write_all(answer).unwrap();
        }
        stream
    };
    let connack = &[0x20, 2, 0, 0][..];
    let mut subscriber = accept(&[connack, &[0x90, 3, 0, 1, 1]]);
    let mut publisher = accept(&[connack]);
    let mut held = Vec::new();
    let mut number = 0;
    while let Some(packet) = packet(&mut publisher) {
        if packet[0] >> 4 != 3 {
            break;
        }
        let topic_len = usize::from(u16::from_be_bytes([packet[2], packet[3]]));
        publisher.write_all(&[0x40, 2, packet[4 + topic_len], packet[5 + topic_len]]).unwrap();
        match number % 10 {
            3 => {}
            5 => subscriber.write_all(&[&packet[..], &packet].concat()).unwrap(),
            7 => held = packet,
            8 => subscriber.write_all(&[packet, std::mem::take(&mut held)].concat()).unwrap(),
            _ => subscriber.write_all(&packet).unwrap(),
        }
        number += 1;
    }
    // Read until the subscriber disconnects.
    while packet(&mut subscriber).is_some_and(|packet| packet[0] >> 4 != 14) {}
}

/// Reads the next packet, which must be short.
fn packet(stream: &mut TcpStream) -> Option<Vec<u8>> {
    use std::io::Read;
    let mut head = [0; 2];
    stream.read_exact(&mut head).ok()?;
    let mut packet = [&head[..], &vec![0; usize::from(head[1])]].concat();
    assert!(head[1] < 128, "a longer one has more bytes of length");
    stream.read_exact(&mut packet[2..]).ok()?;
    Some(packet)
}

#[test]
fn bench_explains_mistakes() {
    let nobody = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap().local_addr().unwrap();
    let (code, _, error) = bench(nobody, "pairs --clients=1");
    assert!(code == Some(1) && error.contains("is a broker listening there?"), "{error}");
    for (words, hint) in [
        ("pairs --size=10", "at least 24 bytes"),
        ("pairs --duration=10", "give a time such as"),
        ("pairs --rate=0", "above 0"),
        ("pairs --topic=a/#", "no wildcard"),
        ("subscribe", "--topic"),
        ("pairs --tls-ca-file=/nonexistent", "--tls-ca-file"),
    ] {
        let (code, _, error) = bench(nobody, words);
        assert!(code == Some(2) && error.contains(hint), "{words}: {error}");
    }
}

/// Runs a command that sends no requests, with this standard output. Returns the exit code and the standard error.
fn said_by(mut command: Command) -> (Option<i32>, String) {
    let Output { status, stderr, .. } = command.env("RUST_BACKTRACE", "1").output().unwrap();
    (status.code(), String::from_utf8(stderr).unwrap())
}

#[test]
#[ignore = "slow"]
fn no_arguments_make_the_command_panic() {
    let nobody = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap().local_addr().unwrap().to_string();
    let long = "ü".repeat(11_000);
    let path = "a".repeat(70_000);
    for (arguments, code, words) in [
        (&["match", &long, "--http", &nobody][..], 2, "this is too long to ask for"),
        (&["routes", "--filter", &long, "--http", &nobody], 2, "this is too long to ask for"),
        (&["kick", &long, "--http", &nobody], 2, "cannot be asked for this"),
        (&["status", "--http", "x y"], 2, "cannot be asked for this"),
        (&["check", "--data-dir", &path], 0, ""),
    ] {
        let (ended_with, said) = said_by(command(arguments));
        assert!(ended_with == Some(code) && said.contains(words), "{:?}: {said}", arguments[0]);
        assert!(!said.contains("panicked"), "{said}");
    }
}

#[test]
fn a_full_disk_behind_the_output_is_an_error_and_no_panic() {
    let full = || std::fs::OpenOptions::new().write(true).open("/dev/full").unwrap();
    let mut to_nowhere = command(&["check"]);
    let Output { status, stderr, .. } = to_nowhere.stdout(full()).output().unwrap();
    let said = String::from_utf8(stderr).unwrap();
    assert!(status.code() == Some(1) && said.starts_with("rumormq: cannot print: No space left"), "{said}");
    // The exit code is the same if the error cannot be printed either.
    assert_eq!(command(&["check"]).stdout(full()).stderr(full()).status().unwrap().code(), Some(1));
}
