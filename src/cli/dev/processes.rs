//! The node processes of a development cluster, and their output.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, Write};
use std::path::PathBuf;
use std::process::{ExitStatus, Stdio};
use std::time::Duration;

use futures_util::StreamExt;
use futures_util::stream::FuturesUnordered;
use rumormq_machine::{spawn, spawn_in};
use rustix::process::{Pid, Signal, kill_process};
use tokio::io::{AsyncBufReadExt, BufReader};
use tokio::process::{Child, ChildStderr, ChildStdout, Command};
use tokio::sync::oneshot;
use tokio::task::JoinSet;

use super::cables::DevClusterLinkProxy;
use super::data::TempDataDirs;
use super::ports::DevClusterPorts;
use super::shape::CableLayout;
use super::{CONFIG_FILE, print, print_prefixed_line};
use crate::cli::failure::CommandFailure;

/// Longest time in which no further node becomes ready. A node waits at most `join_grace` for peers that do not answer.
const NODE_START_TIMEOUT: Duration = Duration::from_secs(60);
/// Longest time for the nodes to stop.
const NODE_STOP_TIMEOUT: Duration = Duration::from_secs(15);

/// The node processes.
pub(super) struct NodeProcesses {
    pub ports: DevClusterPorts,
    pub data: TempDataDirs,
    layout: NodeLayout,
    running: BTreeMap<u16, RunningProcess>,
    /// The tasks that each wait for one process. Dropping a task kills its process.
    processes: JoinSet<(u16, io::Result<ExitStatus>)>,
}

/// The options that decide how nodes are started.
pub(super) struct NodeLayout {
    pub shape: CableLayout,
    pub has_sites: bool,
    /// The nodes from this index on are edges.
    pub first_edge: u16,
    /// Whether the nodes' logs are printed.
    pub shows_log: bool,
}

/// A running process.
struct RunningProcess {
    id: Option<u32>,
    /// The node's standard input. The node stops when it ends, even if this process is killed.
    _input: Option<tokio::process::ChildStdin>,
}

impl NodeProcesses {
    pub fn new(ports: DevClusterPorts, data: TempDataDirs, layout: NodeLayout) -> NodeProcesses {
        NodeProcesses { ports, data, layout, running: BTreeMap::new(), processes: JoinSet::new() }
    }

    /// Returns the file with the logs of all nodes.
    pub fn log_file(&self) -> PathBuf {
        self.data.file("nodes.log")
    }

    pub fn is_running(&self, index: u16) -> bool {
        self.running.contains_key(&index)
    }

    fn is_edge(&self, index: u16) -> bool {
        index >= self.layout.first_edge
    }

    pub fn short_name(&self, index: u16) -> String {
        match index.checked_sub(self.layout.first_edge) {
            Some(edge) => format!("edge{}", edge + 1),
            None => format!("node{}", index + 1),
        }
    }

    /// Starts nodes at the same time, and waits until all listen. Each prints a line when it does.
    pub async fn start(
        &mut self,
        indexes: impl IntoIterator<Item = u16>,
        cables: &DevClusterLinkProxy,
    ) -> Result<(), CommandFailure> {
        let mut starting = FuturesUnordered::new();
        for index in indexes {
            let ready = self.launch(index, cables);
            let ready =
                ready.map_err(|error| CommandFailure::System("cannot start a process for a node", error))?;
            starting.push(async move { ready.await.map_err(|_| index) });
        }
        loop {
            let problem = match tokio::time::timeout(NODE_START_TIMEOUT, starting.next()).await {
                Ok(None) => return Ok(()),
                Ok(Some(Ok(()))) => continue,
                Ok(Some(Err(index))) => {
                    format!("{} did not start; its output is above", self.short_name(index))
                }
                Err(_) => format!(
                    "no further node was ready within {} s; --log shows what the nodes wait for",
                    NODE_START_TIMEOUT.as_secs()
                ),
            };
            return Err(CommandFailure::Children(problem));
        }
    }

    /// Starts a node's process. The receiver gets a value when the node is ready, and an error if it ends before.
    fn launch(&mut self, index: u16, cables: &DevClusterLinkProxy) -> io::Result<oneshot::Receiver<()>> {
        let (name, file) =
            (self.short_name(index), File::options().create(true).append(true).open(self.log_file())?);
        let mut child = start_process(&format!("{name}@127.0.0.1"), index, self, cables)?;
        if !self.is_edge(index) {
            cables.set_node_process_id(index, child.id());
        }
        self.running.insert(index, RunningProcess { id: child.id(), _input: child.stdin.take() });
        let (ready, is_ready) = oneshot::channel();
        if let Some((output, log)) = child.stdout.take().zip(child.stderr.take()) {
            spawn(record_log(name.clone(), log, file, self.layout.shows_log));
            spawn(print_output(name, output, ready));
        }
        spawn_in(&mut self.processes, async move { (index, child.wait().await) });
        Ok(is_ready)
    }

    /// Returns the next node whose process ends, or `None` if all have ended.
    pub async fn next_exit(&mut self) -> Option<(String, String)> {
        let (index, status) = self.processes.join_next().await?.ok()?;
        self.running.remove(&index);
        Some((
            self.short_name(index),
            status.map_or_else(|error| error.to_string(), |status| status.to_string()),
        ))
    }

    /// Kills a node's process. Returns false if it does not run.
    pub fn kill(&self, index: u16) -> bool {
        let id = self.running.get(&index).and_then(|running| Pid::from_raw(running.id?.cast_signed()));
        id.is_some_and(|id| kill_process(id, Signal::KILL).is_ok())
    }

    /// Asks all nodes to stop, and kills those that do not.
    pub async fn stop(mut self) {
        self.running.clear();
        let all = async { while self.processes.join_next().await.is_some() {} };
        if tokio::time::timeout(NODE_STOP_TIMEOUT, all).await.is_err() {
            print("some nodes did not stop in time and are killed\n");
        }
    }
}

fn start_process(
    name: &str,
    index: u16,
    nodes: &NodeProcesses,
    cables: &DevClusterLinkProxy,
) -> io::Result<Child> {
    let NodeProcesses { ports, data, layout: NodeLayout { shape, has_sites, .. }, .. } = nodes;
    let mut command = Command::new(std::env::current_exe()?);
    command.args(["run", "--until-stdin-ends", "--node", name]);
    command.arg(format!("--mqtt={}", ports.mqtt(index)));
    command.arg(format!("--ws={}", ports.websocket(index)));
    command.arg(format!("--cluster={}", ports.cluster(index)));
    command.arg(format!("--http={}", ports.http(index)));
    command.arg("--data-dir").arg(data.of(index));
    if nodes.is_edge(index) {
        command.arg("--edge-token-file").arg(data.file(&nodes.short_name(index)));
    } else {
        command.arg(format!("--advertise-cluster={}", cables.proxy_address_of(index)));
        command.args(has_sites.then(|| format!("--site=site{}", cables.lines.site_of(index) + 1)));
        // The first node is never behind NAT, and knows the others soonest.
        let reaches_first =
            *shape == CableLayout::Full && !has_sites || cables.network.profile().behind_nat > 0;
        let seed = index.checked_sub(1).map(|former| if reaches_first { 0 } else { former });
        command.args(seed.map(|seed| format!("--join={}", cables.proxy_address_of(seed))));
        command.arg("--config").arg(data.file(CONFIG_FILE));
    }
    // Ctrl-C goes only to this process, which then stops the nodes itself.
    command.process_group(0);
    command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).kill_on_drop(true).spawn()
}

/// Prints a node's standard output. `ready` gets a value when the node reports that it is ready.
async fn print_output(name: String, output: ChildStdout, ready: oneshot::Sender<()>) {
    let (mut lines, mut ready) = (BufReader::new(output).lines(), Some(ready));
    while let Ok(Some(line)) = lines.next_line().await {
        print_prefixed_line(&name, &line);
        if let Some(ready) = ready.take_if(|_| line.starts_with("ready ")) {
            let _ = ready.send(());
        }
    }
}

/// Appends a node's log to the file of all nodes. Prints its errors, or with `shows_all` every line.
async fn record_log(name: String, log: ChildStderr, mut file: File, shows_all: bool) {
    let mut lines = BufReader::new(log).lines();
    while let Ok(Some(line)) = lines.next_line().await {
        let is_stored = file.write_all(format!("{name} | {line}\n").as_bytes()).is_ok();
        let level = line.split_whitespace().nth(1);
        if shows_all || !is_stored || !matches!(level, Some("TRACE" | "DEBUG" | "INFO" | "WARN")) {
            print_prefixed_line(&name, &line);
        }
    }
}
