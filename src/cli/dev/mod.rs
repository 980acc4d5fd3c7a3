//! `rumormq dev`: runs a cluster of node processes on this machine. The network cables between them can be cut.

mod cables;
mod console;
mod data;
mod edges;
mod lines;
mod network;
mod owner;
mod ports;
mod shape;
mod traffic;

use std::collections::BTreeMap;
use std::io::{self, Write};
use std::process::{ExitStatus, Stdio};
use std::time::Duration;

use clap::Args;
use clap::builder::{PossibleValue, PossibleValuesParser, TypedValueParser};
use rustix::process::{Pid, Signal, kill_process};
use tokio::io::{AsyncBufReadExt, AsyncRead, BufReader};
use tokio::process::{Child, Command};
use tokio::sync::{mpsc, oneshot};
use tokio::task::JoinSet;

use self::cables::DevClusterLinkProxy;
use self::console::DevConsoleCommand;
use self::data::TempDataDirs;
use self::lines::WanLinkQuality as SiteWanLinks;
use self::ports::DevClusterPorts;
use self::shape::CableLayout;
use super::failure::CommandFailure;
use super::run::{StopSignals, runtime_with};
use crate::emulation::NetworkProfile;
use crate::machine::{spawn, spawn_blocking, spawn_in};
use std::sync::atomic::Ordering;

/// Arguments of `rumormq dev`.
#[derive(Debug, Args)]
pub(super) struct DevArgs {
    /// Number of nodes; each joins the previous one [default: 3, or the usual number on the --network]
    #[arg(long = "nodes", value_name = "N", value_parser = clap::value_parser!(u16).range(1..=i64::from(DevClusterPorts::MAX_NODES)))]
    nodes_in_site: Option<u16>,
    /// The number of nodes in all sites.
    #[arg(skip)]
    nodes: u16,
    /// The network that is emulated between the nodes; clients are not on it
    #[arg(long, value_name = "NAME", default_value = "lan", value_parser = network_parser(), conflicts_with = "sites")]
    network: NetworkProfile,
    /// The network topology: which nodes reach each other directly
    #[arg(long, value_enum, default_value = "full", conflicts_with = "sites")]
    shape: CableLayout,
    /// Number of sites, each with --nodes nodes and a WAN link of 150 ms to the other sites
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = clap::value_parser!(u16).range(1..=8))]
    sites: u16,
    /// Number of edge nodes, which connect to the cluster as their hub
    #[arg(long, value_name = "N", default_value_t = 0, value_parser = clap::value_parser!(u16).range(0..=20))]
    edges: u16,
    /// MQTT port of the first node; the others follow, with cluster ports 6000 above, WebSocket ports 6200 above and HTTP ports 16200 above
    #[arg(long, value_name = "PORT", default_value_t = 1883, value_parser = clap::value_parser!(u16).range(1..=i64::from(DevClusterPorts::MAX_BASE)))]
    base_port: u16,
    /// Connect some sensors and subscribers to each node and record their readings, so that there is something to see
    #[arg(long)]
    traffic: bool,
}

/// Longest time for a node to start. It waits at most `join_grace` for its peers.
const NODE_START_TIMEOUT: Duration = Duration::from_secs(30);
/// The file with the configuration of all nodes that are not edges.
const CONFIG_FILE: &str = "rumormq.toml";
/// Longest time for the nodes to stop.
const NODE_STOP_TIMEOUT: Duration = Duration::from_secs(15);

impl DevArgs {
    pub(super) fn execute(mut self) -> Result<(), CommandFailure> {
        self.nodes = self.nodes_in_site.unwrap_or(self.network.nodes) * self.sites;
        if self.nodes + self.edges > DevClusterPorts::MAX_NODES {
            return Err(CommandFailure::Children(format!(
                "all sites and edges together may have {} nodes",
                DevClusterPorts::MAX_NODES
            )));
        }
        let ports = DevClusterPorts::new(self.base_port);
        if let Some((what, address, error)) = ports.first_port_in_use(self.nodes + self.edges) {
            return Err(CommandFailure::Children(format!(
                "cannot use {address} for {what}: {error}; stop what uses it, or give another --base-port (MQTT ports count \
                 from it, cluster ports from 6000 above, HTTP ports from 16200 above)"
            )));
        }
        runtime_with(None)?.block_on(self.run_dev_cluster(ports))
    }

    async fn run_dev_cluster(&self, ports: DevClusterPorts) -> Result<(), CommandFailure> {
        let mut stop = StopSignals::new(false)?;
        let data = TempDataDirs::create()
            .map_err(|error| CommandFailure::System("cannot make a directory for the nodes' data", error))?;
        let hub = if self.edges > 0 { edges::DEV_HUB_CONFIG } else { "" };
        // A node changes to QUIC when its kernel counts lost segments, and the kernel sees no emulated loss.
        let transport =
            if self.network.loss_percent > 0.0 { "[cluster]\ncluster_transport = \"quic\"\n" } else { "" };
        let config = [transport, hub, if self.traffic { traffic::DEMO_HISTORY_CONFIG } else { "" }].concat();
        if !config.is_empty() {
            std::fs::write(data.file(CONFIG_FILE), &config).map_err(|error| {
                CommandFailure::System("cannot write the configuration of the nodes", error)
            })?;
        }
        let mut nodes = NodeProcesses {
            first_edge: (self.edges > 0).then_some(self.nodes),
            ports,
            data,
            has_sites: self.sites > 1,
            has_config: !config.is_empty(),
            running: BTreeMap::new(),
            processes: JoinSet::new(),
        };
        let result = tokio::select! {
            result = self.start_and_watch(&mut nodes) => result,
            () = stop.wait() => Ok(()),
        };
        nodes.stop().await;
        result
    }

    /// Returns when all nodes have ended, or when one does not start.
    async fn start_and_watch(&self, nodes: &mut NodeProcesses) -> Result<(), CommandFailure> {
        let ports = nodes.ports;
        let cables = DevClusterLinkProxy::lay(
            (0..self.nodes).map(|index| ports.cluster(index)),
            self.shape,
            SiteWanLinks::new(self.nodes / self.sites),
            self.network,
        )
        .await;
        let cables = cables.map_err(|error| CommandFailure::System("cannot connect the nodes", error))?;
        for index in 0..self.nodes {
            nodes.start(index, &cables).await?;
        }
        for index in self.nodes..self.nodes + self.edges {
            let (name, hub) = (nodes.short_name(index), self.nodes);
            let file = nodes.data.file(&name);
            let added =
                spawn_blocking(move || edges::add_edge_and_write_token(&name, ports, hub, &file)).await;
            added.map_err(|error| CommandFailure::Children(error.to_string()))??;
            nodes.start(index, &cables).await?;
        }
        let _traffic =
            self.traffic.then(|| traffic::start_demo_clients(ports, self.nodes + self.edges, self.network));
        let mut lines = console::lines();
        self.print_how_to_use(ports, lines.is_some());
        loop {
            tokio::select! {
                Some((name, status)) = nodes.next_exit() => {
                    print_prefixed_line(&name, &format!("the node's process ended: {status}"));
                }
                Some(line) = next_stdin_line(&mut lines) => self.run_typed_command(&line, nodes, &cables).await,
                // No node runs, and no console input can start one.
                else => return Err(CommandFailure::Children("no node is left".to_owned())),
            }
        }
    }

    async fn run_typed_command(&self, line: &str, nodes: &mut NodeProcesses, cables: &DevClusterLinkProxy) {
        let done = match DevConsoleCommand::parse(line, self.nodes + self.edges) {
            None => return,
            Some(Err(mistake)) => mistake,
            Some(Ok(
                DevConsoleCommand::CutOff(node)
                | DevConsoleCommand::Cut(node, _)
                | DevConsoleCommand::Cut(_, node),
            )) if node >= self.nodes => "an edge has no cable: kill it, or its hub".to_owned(),
            Some(Ok(DevConsoleCommand::CutOff(node))) => {
                cables.cut_off(node);
                format!("node{} is partitioned from all others; its clients still reach it", node + 1)
            }
            Some(Ok(DevConsoleCommand::Cut(one, other))) => {
                cables.cut(one, other);
                format!("node{} and node{} do not reach each other any more", one + 1, other + 1)
            }
            Some(Ok(
                DevConsoleCommand::CutWanLink | DevConsoleCommand::Slow(_) | DevConsoleCommand::Thin(_),
            )) if self.sites == 1 => "there is no WAN link: start with --sites 2".to_owned(),
            Some(Ok(DevConsoleCommand::CutWanLink)) => {
                cables.cut_wan_links();
                "the sites do not reach each other any more".to_owned()
            }
            Some(Ok(DevConsoleCommand::Slow(time))) => {
                cables.lines.round_trip_ms.store(time, Ordering::Relaxed);
                format!("a round trip between sites takes {time} ms")
            }
            Some(Ok(DevConsoleCommand::Thin(rate))) => {
                cables.lines.rate.store(rate, Ordering::Relaxed);
                if rate == 0 {
                    "WAN links have no rate limit".to_owned()
                } else {
                    format!("WAN links carry {rate} kbit/s")
                }
            }
            Some(Ok(DevConsoleCommand::Lose(percent))) => {
                cables.network.set_loss(percent.into());
                format!("the cables lose {percent} % of the packets")
            }
            Some(Ok(DevConsoleCommand::Heal)) => {
                cables.repair();
                "all links work again".to_owned()
            }
            Some(Ok(DevConsoleCommand::Kill(node))) => match nodes.kill(node) {
                true => format!("node{} is killed; start {0} brings it back with its data", node + 1),
                false => format!("node{} does not run", node + 1),
            },
            Some(Ok(DevConsoleCommand::Start(node))) if nodes.running.contains_key(&node) => {
                format!("node{} runs", node + 1)
            }
            Some(Ok(DevConsoleCommand::Start(node))) => match nodes.start(node, cables).await {
                Ok(()) => format!("node{} is back", node + 1),
                Err(error) => error.to_string(),
            },
        };
        print(&format!("dev   | {done}\n"));
    }

    fn print_how_to_use(&self, ports: DevClusterPorts, listens: bool) {
        let last = self.nodes - 1;
        let mut text = String::from("\nThe cluster is up:\n");
        for index in 0..self.nodes {
            let (mqtt, http) = (ports.mqtt(index), ports.http(index));
            text += &format!("  {}  mqtt {mqtt}  console http://{http}/\n", full_node_name(index));
        }
        for (edge, number) in (1..=self.edges).zip(self.nodes + 1..) {
            let mqtt = ports.mqtt(number - 1);
            text += &format!(
                "  edge{edge} (node {number})  mqtt {mqtt}  its farm/# is farms/edge{edge}/farm/# at the hub, and in $jobs/readings/#\n"
            );
        }
        if self.network.bits_per_second.is_some() {
            text += &format!("  network  {}\n", describe(self.network));
        }
        text += &format!(
            "\nSubscribe on one node, publish on another:\n  \
             mosquitto_sub -h 127.0.0.1 -p {} -q 1 -t 'hello/#' -v\n  \
             mosquitto_pub -h 127.0.0.1 -p {} -q 1 -t hello/world -m hi\n\
             See how it is, beside the console:\n  \
             {command} status --http {http}\n  \
             {command} top --http {http}\n",
            ports.mqtt(last).port(),
            ports.mqtt(0).port(),
            command = command(),
            http = ports.http(0),
        );
        if self.traffic {
            text += &format!(
                "Read what a sensor has published in the last minute, and then live:\n  \
                 mosquitto_sub -h 127.0.0.1 -p {} -t '$replay/farm/60s/farm/barn/air' -v\n",
                ports.mqtt(last).port()
            );
        }
        if listens && self.nodes > 1 {
            text += &format!(
                "Type here to partition the network and kill nodes, and see how the others react:\n  \
                 cut {}          disconnects node {0} from all others\n  \
                 cut 1 2        disconnects nodes 1 and 2 from each other\n  \
                 lose 20        drops 20 % of the packets between nodes; lose 0 ends that\n  \
                 heal           repairs all links\n  \
                 kill 1         stops node 1 like a power failure; its clients' sessions are on its disk\n  \
                 start 1        restarts node 1 with those sessions\n",
                self.nodes
            );
        }
        if listens && self.sites > 1 {
            text += "  cut line       disconnects all sites from each other\n  \
                     slow 600       gives the WAN link a round trip of 600 ms\n  \
                     thin 64        limits it to 64 kbit/s; thin 0 ends that\n";
        }
        text += "Ctrl-C ends it.\n\n";
        print(&text);
    }
}

/// The node processes.
struct NodeProcesses {
    ports: DevClusterPorts,
    data: TempDataDirs,
    has_sites: bool,
    has_config: bool,
    /// The nodes from this index on are edges.
    first_edge: Option<u16>,
    running: BTreeMap<u16, RunningProcess>,
    /// The tasks that each wait for one process. Dropping a task kills its process.
    processes: JoinSet<(u16, io::Result<ExitStatus>)>,
}

/// A running process.
struct RunningProcess {
    id: Option<u32>,
    /// The node's standard input. The node stops when it ends, even if this process is killed.
    _input: Option<tokio::process::ChildStdin>,
}

impl NodeProcesses {
    fn is_edge(&self, index: u16) -> bool {
        self.first_edge.is_some_and(|first| index >= first)
    }

    fn short_name(&self, index: u16) -> String {
        match self.first_edge.and_then(|first| index.checked_sub(first)) {
            Some(edge) => format!("edge{}", edge + 1),
            None => format!("node{}", index + 1),
        }
    }

    /// Starts a node, and waits until it listens.
    async fn start(&mut self, index: u16, cables: &DevClusterLinkProxy) -> Result<(), CommandFailure> {
        let name = format!("{}@127.0.0.1", self.short_name(index));
        let mut child = start_process(&name, index, self, cables)
            .map_err(|error| CommandFailure::System("cannot start a process for a node", error))?;
        if !self.is_edge(index) {
            cables.set_node_process_id(index, child.id());
        }
        self.running.insert(index, RunningProcess { id: child.id(), _input: child.stdin.take() });
        let ready = spawn_output_printers(&name, &mut child);
        let exit = spawn_in(&mut self.processes, async move { (index, child.wait().await) });
        match tokio::time::timeout(NODE_START_TIMEOUT, ready).await {
            Ok(Ok(())) => Ok(()),
            Ok(Err(_)) => Err(CommandFailure::Children(format!("{name} did not start; its output is above"))),
            Err(_) => {
                exit.abort();
                Err(CommandFailure::Children(format!(
                    "{name} was not ready within {} s",
                    NODE_START_TIMEOUT.as_secs()
                )))
            }
        }
    }

    /// Returns the next node whose process ends, or `None` if all have ended.
    async fn next_exit(&mut self) -> Option<(String, String)> {
        let (index, status) = self.processes.join_next().await?.ok()?;
        self.running.remove(&index);
        Some((
            self.short_name(index),
            status.map_or_else(|error| error.to_string(), |status| status.to_string()),
        ))
    }

    /// Kills a node's process. Returns false if it does not run.
    fn kill(&self, index: u16) -> bool {
        let id = self.running.get(&index).and_then(|running| Pid::from_raw(running.id?.cast_signed()));
        id.is_some_and(|id| kill_process(id, Signal::KILL).is_ok())
    }

    /// Asks all nodes to stop, and kills those that do not.
    async fn stop(mut self) {
        self.running.clear();
        let all = async { while self.processes.join_next().await.is_some() {} };
        if tokio::time::timeout(NODE_STOP_TIMEOUT, all).await.is_err() {
            print("some nodes did not stop in time and are killed\n");
        }
    }
}

/// Returns the parser of a network's name.
fn network_parser() -> impl TypedValueParser<Value = NetworkProfile> {
    let named = |name: &str| NetworkProfile::named(name).expect("a name from the table");
    let help = |network: NetworkProfile| format!("{} nodes, {}", network.nodes, describe(network));
    let values = NetworkProfile::names().map(|name| PossibleValue::new(name).help(help(named(name))));
    PossibleValuesParser::new(values).map(move |name| named(&name))
}

fn describe(network: NetworkProfile) -> String {
    let NetworkProfile {
        bits_per_second,
        shared,
        round_trip_ms,
        jitter_ms,
        loss_percent,
        behind_nat,
        mtu,
        ..
    } = network;
    let users = if shared { "all nodes together" } else { "each node" };
    let parts = [
        Some(
            bits_per_second
                .map_or("no rate limit".to_owned(), |rate| format!("{} kbit/s for {users}", rate / 1000)),
        ),
        (round_trip_ms > 0).then(|| format!("round trip {round_trip_ms} ms")),
        (jitter_ms > 0).then(|| format!("jitter {jitter_ms} ms")),
        (loss_percent > 0.0).then(|| format!("{loss_percent} % loss")),
        (behind_nat > 0).then(|| format!("{behind_nat} nodes behind NAT")),
        mtu.map(|mtu| format!("packets over {mtu} bytes vanish")),
    ];
    Vec::from_iter(parts.into_iter().flatten()).join(", ")
}

/// Returns the name by which this program was called.
fn command() -> String {
    std::env::args().next().unwrap_or_else(|| "rumormq".to_owned())
}

fn full_node_name(index: u16) -> String {
    format!("node{}@127.0.0.1", index + 1)
}

fn start_process(
    name: &str,
    index: u16,
    nodes: &NodeProcesses,
    cables: &DevClusterLinkProxy,
) -> io::Result<Child> {
    let NodeProcesses { ports, data, has_sites, has_config, .. } = nodes;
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
        // The first node is never behind NAT.
        let former =
            index.checked_sub(1).map(|former| if cables.network.profile.behind_nat > 0 { 0 } else { former });
        command.args(former.map(|former| format!("--join={}", cables.proxy_address_of(former))));
        if *has_config {
            command.arg("--config").arg(data.file(CONFIG_FILE));
        }
    }
    // Ctrl-C goes only to this process, which then stops the nodes itself.
    command.process_group(0);
    command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).kill_on_drop(true).spawn()
}

/// Returns the next line that the user types, or `None` if there is no more input.
async fn next_stdin_line(lines: &mut Option<mpsc::Receiver<String>>) -> Option<String> {
    let line = lines.as_mut()?.recv().await;
    if line.is_none() {
        *lines = None;
    }
    line
}

/// Prints the output of a node, with the node's name before each line. The receiver gets a value when the node reports
/// that it is ready, and an error if its output ends before.
fn spawn_output_printers(name: &str, child: &mut Child) -> oneshot::Receiver<()> {
    let (ready, is_ready) = oneshot::channel();
    if let Some(output) = child.stderr.take() {
        spawn(print_node_output(name.to_owned(), output, None));
    }
    if let Some(output) = child.stdout.take() {
        spawn(print_node_output(name.to_owned(), output, Some(ready)));
    }
    is_ready
}

async fn print_node_output(
    name: String,
    output: impl AsyncRead + Unpin,
    mut ready: Option<oneshot::Sender<()>>,
) {
    let mut lines = BufReader::new(output).lines();
    while let Ok(Some(line)) = lines.next_line().await {
        print_prefixed_line(&name, &line);
        if line.starts_with("ready ")
            && let Some(ready) = ready.take()
        {
            let _ = ready.send(());
        }
    }
}

fn print_prefixed_line(name: &str, line: &str) {
    print(&format!("{} | {line}\n", name.split('@').next().unwrap_or(name)));
}

/// Prints each line with a single write, so that the output of nodes is not mixed up. Errors are ignored, because the
/// nodes do not depend on a reader.
fn print(text: &str) {
    let _ = io::stdout().lock().write_all(text.as_bytes());
}
