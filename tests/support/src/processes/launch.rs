//! Starts nodes.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::Arc;
use std::time::{Duration, Instant};

use super::netns::Namespace;
use super::ports::KeptPort;
use super::{PATIENCE, Process};

/// The library that changes a process's clock. The dynamic linker finds it.
pub const LIBFAKETIME: &str = "/usr/$LIB/faketime/libfaketimeMT.so.1";

/// Returns whether nodes can have their own clocks on this machine. If not, prints the reason.
///
/// # Panics
/// If that is not possible and `RUMORMQ_REQUIRE_CLIENTS=1` is set.
pub fn can_set_clocks() -> bool {
    // If a library cannot be loaded, the only sign is a line on standard error.
    let tried = Command::new("true").env("LD_PRELOAD", LIBFAKETIME).output();
    crate::needs::has("faketime", tried.is_ok_and(|output| output.stderr.is_empty()))
}

/// The command line of a node.
#[derive(Clone, Debug)]
pub struct Launch {
    name: String,
    mqtt: SocketAddr,
    cluster: SocketAddr,
    http: SocketAddr,
    /// The ports of these addresses, unless the test has chosen them.
    kept_ports: Vec<Arc<KeptPort>>,
    arguments: Vec<String>,
    environment: Vec<(String, String)>,
    log_level: Option<&'static str>,
    pub(super) reads_log: bool,
    binary: String,
    pub(super) log_file: Option<PathBuf>,
    pub(super) namespace: Option<Arc<Namespace>>,
}

impl Launch {
    /// Prepares the node `NAME@127.0.0.1` on free ports of loopback.
    pub fn new(name: &str) -> Launch {
        Launch::on(IpAddr::V4(Ipv4Addr::LOCALHOST), name)
    }

    /// Prepares a node without `--node`, on free ports of loopback.
    pub fn unnamed() -> Launch {
        Launch { name: String::new(), ..Launch::new("") }
    }

    /// Prepares the node `NAME@::1` on free ports of loopback.
    pub fn ipv6(name: &str) -> Launch {
        Launch::on(IpAddr::V6(Ipv6Addr::LOCALHOST), name)
    }

    /// Prepares a node in a network namespace, at its address. It needs a cookie.
    pub fn within(namespace: &Arc<Namespace>, name: &str) -> Launch {
        Launch::within_at(namespace, namespace.address(), name)
    }

    /// Prepares a node in a network namespace, at another of its addresses. A test is a guest there, and may read.
    pub fn within_at(namespace: &Arc<Namespace>, address: IpAddr, name: &str) -> Launch {
        let launch =
            Launch::on(address, name).flag("--allow-anonymous", "true").flag("--http-guests", "read");
        Launch { namespace: Some(namespace.clone()), ..launch }
    }

    fn on(ip: IpAddr, name: &str) -> Launch {
        let any_port = SocketAddr::new(ip, 0);
        Launch {
            name: format!("{name}@{ip}"),
            mqtt: any_port,
            cluster: any_port,
            http: any_port,
            kept_ports: Vec::new(),
            arguments: Vec::new(),
            environment: Vec::new(),
            log_level: Some("--log-level=debug"),
            reads_log: true,
            binary: crate::target::command(),
            log_file: None,
            namespace: None,
        }
    }

    /// Joins the cluster of the node at this address.
    #[must_use]
    pub fn join(mut self, seed: SocketAddr) -> Launch {
        self.arguments.push(format!("--join={seed}"));
        self
    }

    /// Gives the node another name. Others reach it where it listens for them.
    #[must_use]
    pub fn called(mut self, name: &str) -> Launch {
        self.arguments.push(format!("--advertise-cluster={}", self.cluster));
        Launch { name: name.to_owned(), ..self }
    }

    /// Gives the node another name, and no address to advertise.
    #[must_use]
    pub fn named(self, name: &str) -> Launch {
        Launch { name: name.to_owned(), ..self }
    }

    /// Removes all seeds that were given before.
    #[must_use]
    pub fn without_seeds(self) -> Launch {
        self.without_flag("--join")
    }

    /// Removes a flag that was given before.
    #[must_use]
    pub fn without_flag(mut self, name: &str) -> Launch {
        self.arguments.retain(|argument| argument.split('=').next() != Some(name));
        self
    }

    /// Sets one of the command's flags.
    #[must_use]
    pub fn flag(mut self, name: &str, value: &str) -> Launch {
        self.arguments.push(format!("{name}={value}"));
        self
    }

    /// Sets an environment variable.
    #[must_use]
    pub fn environment(mut self, name: &str, value: &str) -> Launch {
        self.environment.push((name.to_owned(), value.to_owned()));
        self
    }

    /// Gives the node this cookie.
    #[must_use]
    pub fn cookie(mut self, cookie: &str) -> Launch {
        self.environment.push(("RUMORMQ_COOKIE".to_owned(), cookie.to_owned()));
        self
    }

    /// Sets the node's wall clock by this file, and changes it when the file changes. The file has the seconds to add,
    /// such as `-3600`. The monotonic clock is not affected. This needs libfaketime.
    #[must_use]
    pub fn clock(mut self, file: &Path) -> Launch {
        let settings = [
            ("LD_PRELOAD", LIBFAKETIME),
            ("FAKETIME_TIMESTAMP_FILE", file.to_str().expect("a path of this test's")),
            ("FAKETIME_NO_CACHE", "1"),
            ("DONT_FAKE_MONOTONIC", "1"),
            ("NO_FAKE_STAT", "1"),
        ];
        self.environment.extend(settings.map(|(name, value)| (name.to_owned(), value.to_owned())));
        self
    }

    /// Uses the default log level.
    #[must_use]
    pub fn without_log_level(self) -> Launch {
        Launch { log_level: None, ..self }
    }

    /// Never reads what the node logs.
    #[must_use]
    pub fn with_unread_log(self) -> Launch {
        Launch { reads_log: false, ..self }
    }

    /// Sets the environment variable of a setting.
    #[must_use]
    pub fn variable(mut self, name: &str, value: &str) -> Launch {
        self.environment.push((name.to_owned(), value.to_owned()));
        self
    }

    /// Appends the log to this file, for all starts of the node.
    #[must_use]
    pub fn log_file(mut self, file: PathBuf) -> Launch {
        self.log_file = Some(file);
        self
    }

    /// Runs another build of the command.
    #[must_use]
    pub fn command(mut self, path: &str) -> Launch {
        path.clone_into(&mut self.binary);
        self
    }

    /// Runs the command that was built with these tests again.
    #[must_use]
    pub fn present_command(self) -> Launch {
        self.command(&crate::target::command())
    }

    /// Listens for clients at this address.
    #[must_use]
    pub fn mqtt_addr(mut self, address: SocketAddr) -> Launch {
        self.mqtt = address;
        self
    }

    /// Serves HTTP at this address.
    #[must_use]
    pub fn http_addr(mut self, address: SocketAddr) -> Launch {
        self.http = address;
        self
    }

    /// Listens for other nodes at this address.
    #[must_use]
    pub fn cluster_addr(mut self, address: SocketAddr) -> Launch {
        self.cluster = address;
        self
    }

    /// Starts the node, and waits until it is ready.
    #[track_caller]
    pub fn start(self) -> Process {
        Process::start(self)
    }

    /// Starts a named node that may have to wait for its cluster. Returns when its HTTP address accepts connections.
    #[track_caller]
    pub fn start_waiting(self) -> Process {
        Process::start_waiting(self)
    }

    /// Returns the addresses for clients, for nodes and for HTTP.
    pub(super) fn addresses(&self) -> [SocketAddr; 3] {
        [self.mqtt, self.cluster, self.http]
    }

    /// Runs a node that is expected to end by itself. Returns its exit code and its standard error.
    pub fn fails(self) -> (Option<i32>, String) {
        let mut child = self.to_command().spawn().expect("the command starts");
        let began = Instant::now();
        while child.try_wait().expect("a child of this process").is_none() && began.elapsed() < PATIENCE {
            std::thread::sleep(Duration::from_millis(10));
        }
        // If it has not failed, it stops now.
        drop(child.stdin.take());
        let output = child.wait_with_output().expect("it ends");
        (output.status.code(), String::from_utf8_lossy(&output.stderr).into_owned())
    }

    /// Returns the node's name.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Takes ports for the addresses that have none yet. The node has them at all its starts.
    pub(super) fn with_ports(mut self) -> Launch {
        for address in [&mut self.mqtt, &mut self.cluster, &mut self.http] {
            if address.port() == 0 {
                let take = || KeptPort::new(address.ip());
                let port = self.namespace.as_ref().map_or_else(take, |namespace| namespace.enter(take));
                *address = port.address();
                self.kept_ports.push(Arc::new(port));
            }
        }
        self
    }

    /// Returns whether the test has given the node a data directory, or a place for its default one.
    fn names_place_for_state(&self) -> bool {
        let in_file = |path: &str| {
            Path::new(path).is_file()
                && std::fs::read_to_string(path)
                    .is_ok_and(|it| it.lines().any(|it| it.starts_with("data_dir")))
        };
        let in_flag =
            |it: &String| it.starts_with("--data-dir=") || it.strip_prefix("--config=").is_some_and(in_file);
        let variables = ["RUMORMQ_DATA_DIR", "STATE_DIRECTORY", "XDG_STATE_HOME"];
        self.arguments.iter().any(in_flag)
            || self.environment.iter().any(|(name, _)| variables.contains(&&**name))
    }

    pub(super) fn to_command(&self) -> Command {
        let binary = &self.binary;
        let mut command = match &self.namespace {
            Some(namespace) => namespace.command(binary),
            None => Command::new(binary),
        };
        command
            .args(["run", "--until-stdin-ends"])
            .args(self.log_level)
            .args((!self.name.is_empty()).then(|| format!("--node={}", self.name)))
            .arg(format!("--mqtt={}", self.mqtt))
            .arg(format!("--cluster={}", self.cluster))
            .arg(format!("--http={}", self.http))
            .args(&self.arguments)
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped());
        for (name, _) in std::env::vars().filter(|(name, _)| name.starts_with("RUMORMQ_")) {
            command.env_remove(name);
        }
        // Earlier releases lack the flag, and ignore the variable.
        command.envs((!self.names_place_for_state()).then_some(("RUMORMQ_IN_MEMORY", "true")));
        command.envs(self.environment.iter().map(|(name, value)| (name, value)));
        command
    }
}
