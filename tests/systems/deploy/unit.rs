//! A node under the restrictions of the unit for systemd, which are read from the unit itself.
//!
//! The node gets the unit's view of `/proc`, and no privileges. `strace` records all its system calls, and the test
//! compares them with the other restrictions. That also finds a refusal which the node would pass over in silence.

use std::collections::BTreeSet;
use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::process::Command;

use support::client::{Client, Q1, lasting, options, publish};
use support::needs::{has_program, may_mount};
use support::processes::{Launch, PATIENCE, Process, awaits};

const UNIT: &str = include_str!("../../../examples/deploy/systemd/rumormq.service");
/// The keys that do not restrict a running node.
const OF_MANAGER: [&str; 18] = [
    "Type",
    "User",
    "Group",
    "Environment",
    "ExecStart",
    "ExecReload",
    "TimeoutStartSec",
    "TimeoutStopSec",
    "WatchdogSec",
    "Restart",
    "RestartSec",
    "RestartPreventExitStatus",
    "LimitNOFILE",
    "StateDirectory",
    "StateDirectoryMode",
    "ConfigurationDirectory",
    "ConfigurationDirectoryMode",
    "RemoveIPC",
];
/// The calls that change the file of their path.
const CHANGING: [&str; 8] = ["mkdir", "rename", "unlink", "rmdir", "link", "symlink", "chmod", "truncate"];

/// A line of `strace`.
struct Call<'a> {
    name: &'a str,
    arguments: &'a str,
}

/// Returns the keys and values of the section `[Service]`.
fn directives() -> impl Iterator<Item = (&'static str, &'static str)> {
    let lines = UNIT
        .lines()
        .skip_while(|line| *line != "[Service]")
        .skip(1)
        .take_while(|line| !line.starts_with('['));
    lines.filter(|line| !line.starts_with('#')).filter_map(|line| line.split_once('='))
}

/// Returns a script that runs the command with the unit's mounts and privileges.
fn launcher(trace: &Path) -> String {
    let (mut proc, mut mask, mut wrappers) = (vec!["rw".to_owned()], "022", [""; 4]);
    for (key, value) in directives() {
        match (key, value) {
            ("ProcSubset", _) => proc.push(format!("subset={value}")),
            ("ProtectProc", _) => proc.push(format!("hidepid={value}")),
            ("UMask", _) => mask = value,
            ("PrivateUsers", "yes") => wrappers[0] = "unshare --user --map-current-user",
            ("AmbientCapabilities", "") => wrappers[1] = "setpriv --ambient-caps=-all",
            ("CapabilityBoundingSet", "") => wrappers[2] = "setpriv --inh-caps=-all --bounding-set=-all",
            ("NoNewPrivileges", "yes") => wrappers[3] = "setpriv --no-new-privs",
            _ => {}
        }
    }
    let (proc, wrappers, command) = (proc.join(","), wrappers.join(" "), env!("CARGO_BIN_EXE_rumormq"));
    format!(
        "#!/bin/sh\nunset LD_LIBRARY_PATH\numask {mask}\nexec unshare --mount sh -c 'mount -t proc -o {proc} proc /proc && \
         exec {wrappers} strace -D -f -q -o {} {command} \"$@\"' - \"$@\"\n",
        trace.display()
    )
}

/// Returns the system calls of a list such as `@privileged mount`.
fn calls_of(list: &str) -> BTreeSet<String> {
    let expand = |name: &str| match name.starts_with('@') {
        true => {
            let output =
                Command::new("systemd-analyze").args(["syscall-filter", name]).output().expect("it runs");
            let text = String::from_utf8(output.stdout).expect("text");
            let members = text.lines().skip(1).map(str::trim).filter(|line| !line.starts_with('#'));
            calls_of(&members.collect::<Vec<_>>().join(" "))
        }
        false => BTreeSet::from([name.to_owned()]),
    };
    list.split_whitespace().flat_map(expand).collect()
}

/// Returns the test for the calls that a directive forbids.
fn forbidden<'a>(key: &str, value: &'a str, state: &'a str) -> Box<dyn Fn(&Call<'_>) -> bool + 'a> {
    let named = |list: &str, is_listed: bool| -> Box<dyn Fn(&Call<'_>) -> bool> {
        let names = calls_of(list);
        Box::new(move |call| names.contains(call.name) == is_listed)
    };
    let own = [state, env!("CARGO_BIN_EXE_rumormq")];
    let below = move |roots: &'static [&str], but: &'static [&str]| -> Box<dyn Fn(&Call<'_>) -> bool + 'a> {
        Box::new(move |call| {
            let is_in =
                |roots: &[&str]| call.path().is_some_and(|path| roots.iter().any(|it| path.starts_with(it)));
            is_in(roots) && !is_in(but) && !is_in(&own)
        })
    };
    match (key, value) {
        ("SystemCallFilter", _) => named(value.trim_start_matches('~'), value.starts_with('~')),
        ("RestrictAddressFamilies", _) => Box::new(move |call| {
            call.name == "socket"
                && !value.split(' ').any(|family| call.arguments.starts_with(&format!("{family},")))
        }),
        ("ProtectSystem", "strict") | ("ProtectControlGroups" | "ProtectKernelTunables", "yes") => {
            Box::new(move |call| call.changes() && call.path().is_some_and(|path| !path.starts_with(state)))
        }
        ("ProtectHome", "yes") => below(&["/home/", "/root/", "/run/user/"], &[]),
        ("PrivateTmp", "yes") => below(&["/tmp/", "/var/tmp/"], &[]),
        ("PrivateDevices", "yes") => {
            below(&["/dev/"], &["/dev/null", "/dev/zero", "/dev/random", "/dev/urandom"])
        }
        ("MemoryDenyWriteExecute", "yes") => Box::new(|call| {
            call.name == "mmap" && call.arguments.contains("PROT_WRITE|PROT_EXEC")
                || call.name.ends_with("mprotect") && call.arguments.contains("PROT_EXEC")
        }),
        ("RestrictNamespaces", "yes") => {
            Box::new(|call| call.name == "setns" || call.arguments.contains("CLONE_NEW"))
        }
        ("RestrictSUIDSGID", "yes") => named("chmod fchmod fchmodat openat2", true),
        ("RestrictRealtime", "yes") => named("sched_setscheduler sched_setattr", true),
        ("ProtectClock", "yes") => named("@clock", true),
        ("ProtectHostname", "yes") => named("sethostname setdomainname", true),
        ("ProtectKernelLogs", "yes") => named("syslog", true),
        ("ProtectKernelModules", "yes") => named("@module", true),
        ("LockPersonality", "yes") => named("personality", true),
        // The launcher has these, or they only say how other restrictions act.
        ("ProcSubset" | "ProtectProc" | "UMask" | "SystemCallErrorNumber", _)
        | ("PrivateUsers" | "PrivateMounts" | "NoNewPrivileges", "yes")
        | ("AmbientCapabilities" | "CapabilityBoundingSet", "")
        | ("SystemCallArchitectures", "native") => Box::new(|_| false),
        _ => panic!("the unit has {key}={value}: add what that forbids to this test"),
    }
}

impl Call<'_> {
    fn parse(line: &str) -> Option<Call<'_>> {
        let (name, arguments) = line.split_once(' ')?.1.trim_start().split_once('(')?;
        name.chars().all(|it| it.is_ascii_alphanumeric() || it == '_').then_some(Call { name, arguments })
    }

    /// Returns the first argument that is a path.
    fn path(&self) -> Option<&str> {
        self.arguments.trim_start_matches("AT_FDCWD, ").strip_prefix('"')?.split('"').next()
    }

    fn changes(&self) -> bool {
        CHANGING.iter().any(|name| self.name.trim_start_matches('f').starts_with(name))
            || ["O_WRONLY", "O_RDWR", "O_CREAT"].iter().any(|flag| self.arguments.contains(flag))
    }
}

/// Returns the directives that forbid a call of a trace, each with the first such call.
fn violations(trace: &str, state: &str) -> Vec<String> {
    let first = |(key, value)| {
        let is_forbidden = forbidden(key, value, state);
        let call = trace.lines().filter_map(Call::parse).find(|call| is_forbidden(call))?;
        Some(format!("{key}: {}({}", call.name, call.arguments))
    };
    directives().filter(|(key, _)| !OF_MANAGER.contains(key)).filter_map(first).collect()
}

fn memory_budget(node: &Process) -> u64 {
    node.call("GET", "/api/v1/backlogs", "").1["memory"]["budget"].as_u64().expect("a number")
}

#[test]
#[ignore = "needs strace"]
fn a_node_does_all_its_work_within_the_unit() {
    if !has_program("strace") || !has_program("systemd-analyze") || !may_mount("unshare --user true") {
        return;
    }
    let directory = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("unit-{}", std::process::id()));
    let [script, trace, state] = ["launcher", "trace", "state"].map(|name| directory.join(name));
    fs::create_dir_all(&directory).expect("a directory");
    fs::write(&script, launcher(&trace)).expect("written");
    fs::set_permissions(&script, fs::Permissions::from_mode(0o755)).expect("a file of the test");
    let state = state.to_string_lossy();

    let free = Launch::new("free").flag("--site", "far").start();
    let launch = Launch::new("unit").command(&script.to_string_lossy()).flag("--data-dir", &state);
    // By default, a node without a keeper in its site syncs first, and need not know its machine's boot.
    let launch = launch.flag("--fsync", "interval");
    let mut node = launch.flag("--join", &format!("localhost:{}", free.cluster_addr().port())).start();
    assert_eq!(memory_budget(&node), memory_budget(&free));
    let metrics = node.page("/metrics");
    for name in ["process_start_time_seconds", "process_resident_memory_bytes", "process_max_fds"] {
        assert!(
            metrics.contains(&format!("\n{name} ")) && !metrics.contains(&format!("\n{name} 0\n")),
            "{name}"
        );
    }
    let text = format!("[[sink]]\nname = 's'\ntopics = ['t']\nhttp = 'http://{}/none'", free.http_addr());
    assert_eq!(node.call("POST", "/api/v1/config", &serde_json::json!({"text": text}).to_string()).0, 200);
    let mut client = Client::connect(node.mqtt_addr(), lasting("c", 600));
    client.subscribes(&[("other", options(Q1))], "0x01");
    client.publishes(publish(1, Q1, "t", "p"));
    awaits("the sink has an answer", PATIENCE, || node.page("/api/v1/sinks").contains("status 404"));
    let packets = || node.call("GET", "/api/v1/sites", "").1["sites"][0]["packets"].as_u64();
    awaits("the line counts packets", 3 * PATIENCE, || packets() > Some(0));
    let boot = fs::read_to_string("/proc/sys/kernel/random/boot_id").expect("a Linux system");
    let has_boot =
        || fs::read_to_string(format!("{state}/identity")).is_ok_and(|it| it.contains(boot.trim()));
    awaits("the next start can tell a power cut", PATIENCE, has_boot);
    node.hang_up();
    node.logs(&["have been read again"]);
    node.terminate();
    assert!(node.wait().success());

    let read = || fs::read_to_string(&trace).expect("a trace");
    awaits("the trace is whole", PATIENCE, || read().contains("exit_group(0"));
    assert_eq!(violations(&read(), &state), [""; 0]);
    let control = "1 socket(AF_PACKET, SOCK_RAW, 0) = 3\n1 setpriority(PRIO_PROCESS, 0, 1) = 0\n1 mkdir(\"/a\", 0777) = 0";
    let found = violations(control, &state).join("\n");
    assert!(["AF_PACKET", "setpriority", "mkdir"].iter().all(|call| found.contains(call)), "{found}");
    fs::remove_dir_all(&directory).expect("it is there");
}
