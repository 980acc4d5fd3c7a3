//! The process of a node.

use std::fs::File;
use std::io::{BufRead, BufReader, Write};
use std::net::{SocketAddr, TcpStream};
use std::path::PathBuf;
use std::process::{Child, ExitStatus};
use std::sync::mpsc::{self, Receiver};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use rumormq::admin::view::{ClusterView, MatchView, MemberState, MemberView, RoutesPage};
use rustix::process::{Pid, Signal, kill_process};

use super::http::{Answer, Http};
use super::netns::Namespace;
use super::{Launch, PATIENCE, awaits};

/// A node. It runs, unless the test has stopped it.
pub struct Process {
    launch: Launch,
    name: String,
    child: Child,
    mqtt: SocketAddr,
    cluster: SocketAddr,
    /// The other listeners, by the names of their settings.
    others: Vec<(String, SocketAddr)>,
    http: Http,
    ready_at: Instant,
    log: Arc<Mutex<Vec<String>>>,
}

/// Longest time until a node is ready. It is longer than the default of `--join-grace`.
const READY_MAX: Duration = Duration::from_secs(30);
/// Number of lines that a failing test shows of each node's log.
const LINES_SHOWN: usize = 60;

impl Process {
    /// Starts the process, and collects its log.
    fn spawn(launch: &Launch) -> (Child, Arc<Mutex<Vec<String>>>) {
        let mut child = launch.to_command().spawn().expect("the command starts");
        let log = Arc::new(Mutex::new(Vec::new()));
        let stderr = BufReader::new(child.stderr.take().expect("piped"));
        let lines = log.clone();
        let mut file = launch
            .log_file
            .as_ref()
            .map(|path| File::options().create(true).append(true).open(path).expect("a place for the log"));
        let reads_log = launch.reads_log;
        std::thread::spawn(move || {
            if !reads_log {
                loop {
                    std::thread::park(); // The pipe stays open.
                }
            }
            for line in stderr.lines().map_while(Result::ok) {
                if let Some(file) = &mut file {
                    let _ = writeln!(file, "{line}");
                }
                lines.lock().unwrap_or_else(PoisonError::into_inner).push(line);
            }
        });
        (child, log)
    }

    #[track_caller]
    pub(super) fn start_waiting(launch: Launch) -> Process {
        let launch = launch.with_ports();
        let ((child, log), [mqtt, cluster, http]) = (Process::spawn(&launch), launch.addresses());
        let (name, api) = (launch.name().to_owned(), Http::new(http, launch.namespace.clone()));
        let node = Process {
            launch,
            name,
            child,
            mqtt,
            cluster,
            others: Vec::new(),
            http: api,
            ready_at: Instant::now(),
            log,
        };
        awaits("the node listens", READY_MAX, || node.beside(|| TcpStream::connect(http).is_ok()));
        node
    }

    /// Waits until the node reports that it is ready.
    #[track_caller]
    pub fn await_ready(&self) {
        awaits("the node is ready", READY_MAX, || self.call("GET", "/readyz", "").0 == 200);
    }

    #[track_caller]
    pub(super) fn start(launch: Launch) -> Process {
        let launch = launch.with_ports();
        let (mut child, log) = Process::spawn(&launch);
        let first_line = first_line(&mut child);
        let ready = match first_line.recv_timeout(READY_MAX) {
            Ok(line) => Ready::parse(&line).unwrap_or_else(|| panic!("no ready line: {line:?}")),
            Err(_) => {
                let _ = child.kill();
                let status = child.wait();
                show(&launch, &log);
                panic!("{} does not become ready: {status:?}", launch.name());
            }
        };
        assert!(launch.name().is_empty() || ready.node == launch.name(), "the node knows its name");
        let http = Http::new(ready.http, launch.namespace.clone());
        let Ready { node: name, mqtt, cluster, others, .. } = ready;
        Process { launch, name, child, mqtt, cluster, others, http, ready_at: Instant::now(), log }
    }

    /// Returns the name, `NAME@HOST`.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Returns the address for clients.
    pub fn mqtt_addr(&self) -> SocketAddr {
        self.mqtt
    }

    /// Returns the address for clients of the listener with this setting.
    #[track_caller]
    pub fn listener(&self, name: &str) -> SocketAddr {
        self.others.iter().find(|(other, _)| other == name).expect("a listener that is on").1
    }

    /// Returns the address for other nodes.
    pub fn cluster_addr(&self) -> SocketAddr {
        self.cluster
    }

    /// Returns the HTTP address.
    pub fn http_addr(&self) -> SocketAddr {
        self.http.address()
    }

    /// Returns the host of the node, if that is a namespace.
    pub fn host(&self) -> Option<Arc<Namespace>> {
        self.launch.namespace.clone()
    }

    /// Runs `action` in the node's network namespace, if it has one.
    pub fn beside<R: Send>(&self, action: impl FnOnce() -> R + Send) -> R {
        match &self.launch.namespace {
            Some(namespace) => namespace.enter(action),
            None => action(),
        }
    }

    /// Returns when the ready line was read.
    pub fn ready_at(&self) -> Instant {
        self.ready_at
    }

    /// Returns the complete log.
    pub fn log(&self) -> String {
        self.log.lock().unwrap_or_else(PoisonError::into_inner).join("\n")
    }

    /// Returns whether a line of the log has all of these words.
    pub fn has_logged(&self, words: &[&str]) -> bool {
        let log = self.log.lock().unwrap_or_else(PoisonError::into_inner);
        log.iter().any(|line| words.iter().all(|word| line.contains(word)))
    }

    /// Waits until the log has a line with all these words. A line arrives a moment after the node has written it.
    #[track_caller]
    pub fn logs(&self, words: &[&str]) {
        awaits(&format!("the log has {words:?}"), PATIENCE, || self.has_logged(words));
    }

    // Actions.

    /// Sends SIGKILL. Returns when the process has ended and its sockets are closed.
    pub fn kill(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }

    /// Returns whether the process is still running.
    pub fn is_running(&mut self) -> bool {
        self.child.try_wait().is_ok_and(|status| status.is_none())
    }

    /// Returns this path as the process sees it, which may have its own mounts.
    pub fn path(&self, path: &str) -> PathBuf {
        PathBuf::from(format!("/proc/{}/root{path}", self.child.id()))
    }

    /// Returns the memory in use, in bytes.
    #[track_caller]
    pub fn resident_bytes(&self) -> u64 {
        let status =
            std::fs::read_to_string(format!("/proc/{}/status", self.child.id())).expect("the node runs");
        let line =
            status.lines().find_map(|line| line.strip_prefix("VmRSS:")).expect("a process with memory");
        let kibibytes: u64 = line.trim().trim_end_matches(" kB").parse().expect("a number");
        kibibytes * 1024
    }

    /// Sends SIGTERM.
    pub fn terminate(&self) {
        self.signal(Signal::TERM);
    }

    /// Sends SIGTERM, and checks that the process ends with success.
    #[track_caller]
    pub fn stop(&mut self) {
        self.terminate();
        assert_eq!(self.wait().code(), Some(0));
    }

    /// Sends SIGHUP.
    pub fn hang_up(&self) {
        self.signal(Signal::HUP);
    }

    /// Waits until the process ends.
    #[track_caller]
    pub fn wait(&mut self) -> ExitStatus {
        self.wait_at_most(PATIENCE)
    }

    /// Like [`Process::wait`], with another limit.
    #[track_caller]
    pub fn wait_at_most(&mut self, limit: Duration) -> ExitStatus {
        let mut status = None;
        awaits("the node ends", limit, || {
            status = self.child.try_wait().expect("a child of this process");
            status.is_some()
        });
        status.expect("it has ended")
    }

    /// Sends SIGSTOP. The process keeps its sockets and sends nothing.
    pub fn freeze(&self) {
        self.signal(Signal::STOP);
        awaits("the node stands still", PATIENCE, || self.state() == Some('T'));
    }

    /// Sends SIGCONT.
    pub fn thaw(&self) {
        self.signal(Signal::CONT);
    }

    /// Starts the node again on the same addresses, after it has ended.
    #[track_caller]
    pub fn restart(&mut self) {
        self.restart_with(|launch| launch);
    }

    /// Starts the node again with other settings.
    #[track_caller]
    pub fn restart_with(&mut self, change: impl FnOnce(Launch) -> Launch) {
        assert!(self.child.try_wait().is_ok_and(|status| status.is_some()), "it still runs");
        self.check_log();
        *self = Process::start(change(self.launch.clone()));
    }

    /// Starts the node again after it has ended, like [`Launch::start_waiting`].
    #[track_caller]
    pub fn restart_waiting(&mut self) {
        *self = Process::start_waiting(self.launch.clone());
    }

    fn signal(&self, signal: Signal) {
        kill_process(Pid::from_child(&self.child), signal).expect("the node runs");
    }

    /// Returns the state in the system's table of processes.
    fn state(&self) -> Option<char> {
        let stat = std::fs::read_to_string(format!("/proc/{}/stat", self.child.id())).ok()?;
        stat.rsplit_once(") ")?.1.chars().next()
    }

    // Queries.

    /// Returns the answer to a GET of this path.
    #[track_caller]
    pub fn page(&self, path: &str) -> String {
        self.http.get(path)
    }

    /// Returns the status of the answer to a DELETE of this path.
    #[track_caller]
    pub fn delete(&self, path: &str) -> u16 {
        self.http.delete(path)
    }

    /// Returns the status of the answer to a POST to this path.
    #[track_caller]
    pub fn post(&self, path: &str) -> u16 {
        self.http.post(path)
    }

    /// Sends a request like a program on the node's machine. Returns the status and the body.
    #[track_caller]
    pub fn call(&self, method: &str, path: &str, body: &str) -> (u16, serde_json::Value) {
        let answer = self.request(method, path, &[], body);
        (answer.status, answer.body)
    }

    /// Sends a request with further headers.
    #[track_caller]
    pub fn request(&self, method: &str, path: &str, headers: &[(&str, &str)], body: &str) -> Answer {
        self.http.call(method, path, headers, body)
    }

    /// Returns the node's view of the cluster, or `None` if it does not answer.
    pub fn try_cluster(&self) -> Option<ClusterView> {
        self.http.try_get("/api/v1/cluster").and_then(|body| serde_json::from_str(&body).ok())
    }

    /// Returns the node's view of the cluster.
    #[track_caller]
    pub fn cluster(&self) -> ClusterView {
        self.try_cluster().unwrap_or_else(|| panic!("{} does not answer", self.name()))
    }

    /// Returns the node's entry for itself.
    pub fn own_head(&self) -> Option<MemberView> {
        let ClusterView { node, incarnation, members, .. } = self.try_cluster()?;
        members.into_iter().find(|member| member.name == node && member.incarnation == incarnation)
    }

    /// Returns the incarnation of the node.
    #[track_caller]
    pub fn incarnation(&self) -> u64 {
        self.cluster().incarnation
    }

    /// Returns the state of a member as this node sees it, for the newest incarnation. `None` if it is unknown.
    pub fn state_of(&self, name: &str) -> Option<MemberState> {
        let view = self.try_cluster()?;
        view.members.iter().rfind(|member| member.name == name).map(|member| member.state)
    }

    /// Returns the whole route table: each filter with its nodes.
    #[track_caller]
    pub fn routes(&self) -> Vec<(String, Vec<String>)> {
        let (mut routes, mut cursor) = (Vec::new(), String::new());
        loop {
            let page = self.page(&format!("/api/v1/routes?limit=1000{cursor}"));
            let page: RoutesPage = serde_json::from_str(&page).expect("a page of routes");
            routes.extend(page.routes.into_iter().map(|route| (route.filter, route.nodes)));
            match page.next {
                Some(next) => cursor = format!("&cursor={next}"),
                None => return routes,
            }
        }
    }

    /// Returns the filters that match a topic, with their nodes.
    #[track_caller]
    pub fn matches(&self, topic: &str) -> Vec<(String, Vec<String>)> {
        let body = self.page(&format!("/api/v1/match?topic={}", topic.replace('#', "%23")));
        let view: MatchView = serde_json::from_str(&body).expect("a match");
        view.matches.into_iter().map(|route| (route.filter, route.nodes)).collect()
    }

    /// Returns the sum of a metric over all label sets that contain `labels`. They are written as on the metrics page.
    /// Returns zero if there is none.
    #[track_caller]
    pub fn metric(&self, name: &str, labels: &[&str]) -> f64 {
        let page = self.page("/metrics");
        let values = page.lines().filter_map(|line| {
            let (series, value) = line.rsplit_once(' ')?;
            let (found, found_labels) = series.split_once('{').unwrap_or((series, ""));
            let fits =
                found == format!("rumormq_{name}") && labels.iter().all(|label| found_labels.contains(label));
            fits.then(|| value.parse::<f64>().ok()).flatten()
        });
        values.sum()
    }

    /// Returns the number of peers and datagrams that were refused for this reason.
    #[track_caller]
    pub fn rejected(&self, reason: &str) -> f64 {
        self.metric("gossip_rejected_total", &[&format!("reason=\"{reason}\"")])
    }

    /// Checks that the node has not panicked. No input from outside may cause that.
    fn check_log(&self) {
        let log = self.log();
        assert!(!log.contains("panicked"), "{} has panicked:\n{log}", self.name());
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        self.kill();
        match std::thread::panicking() {
            true => show(&self.launch, &self.log),
            false => self.check_log(),
        }
    }
}

fn show(launch: &Launch, log: &Mutex<Vec<String>>) {
    let log = log.lock().unwrap_or_else(PoisonError::into_inner);
    eprintln!("---- the end of what {} logged", launch.name());
    for line in log.iter().skip(log.len().saturating_sub(LINES_SHOWN)) {
        eprintln!("{line}");
    }
}

/// Returns the first line of standard output. Later output is read and dropped, so that the node never waits for a
/// reader.
fn first_line(child: &mut Child) -> Receiver<String> {
    let stdout = BufReader::new(child.stdout.take().expect("piped"));
    let (sender, receiver) = mpsc::channel();
    std::thread::spawn(move || {
        for line in stdout.lines().map_while(Result::ok) {
            let _ = sender.send(line);
        }
    });
    receiver
}

/// The addresses in the ready line of `run`.
struct Ready {
    node: String,
    mqtt: SocketAddr,
    cluster: SocketAddr,
    http: SocketAddr,
    others: Vec<(String, SocketAddr)>,
}

impl Ready {
    fn parse(line: &str) -> Option<Ready> {
        let words = line.strip_prefix("ready ")?;
        let value = |key: &str| words.split(' ').find_map(|word| word.strip_prefix(key)?.strip_prefix('='));
        let others = words.split(' ').filter_map(|word| {
            let (name, address) = word.split_once('=')?;
            let is_other = !["node", "mqtt", "cluster", "http"].contains(&name);
            Some((name.to_owned(), address.parse().ok().filter(|_| is_other)?))
        });
        Some(Ready {
            others: others.collect(),
            node: value("node")?.to_owned(),
            mqtt: value("mqtt")?.parse().ok()?,
            cluster: value("cluster")?.parse().ok()?,
            http: value("http")?.parse().ok()?,
        })
    }
}
