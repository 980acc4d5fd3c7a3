//! `rumormq dev`: runs a cluster of node processes on this machine. The network cables between them can be cut.

mod alarm;
mod cables;
mod console;
mod data;
mod edges;
mod lines;
mod network;
mod owner;
mod ports;
mod processes;
mod shape;
mod traffic;

use std::io::{self, Write};
use std::sync::atomic::Ordering;

use clap::Args;
use clap::builder::{PossibleValue, PossibleValuesParser, TypedValueParser};
use rumormq::emulation::NetworkProfile;
use rumormq_machine::spawn_blocking;
use tokio::sync::mpsc;

use self::alarm::AlarmDemo;
use self::cables::DevClusterLinkProxy;
use self::console::DevConsoleCommand;
use self::data::TempDataDirs;
use self::lines::WanLinkQuality as SiteWanLinks;
use self::ports::DevClusterPorts;
use self::processes::{NodeLayout, NodeProcesses};
use self::shape::CableLayout;
use super::failure::CommandFailure;
use super::run::{StopSignals, runtime_with};

/// Arguments of `rumormq dev`.
#[derive(Debug, Args)]
pub(super) struct DevArgs {
    /// Number of nodes [default: 3, or the usual number on the --network]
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
    /// Print the logs of the nodes; otherwise only their errors are printed
    #[arg(long)]
    log: bool,
}

/// The file with the configuration of all nodes that are not edges.
const CONFIG_FILE: &str = "rumormq.toml";
/// Real links switch to QUIC when their kernel counts lost segments, and the kernel sees no emulated loss. On a shared channel
/// they mostly stay on TCP, so there this is left out.
const TRANSPORT_CONFIG: &str = "[cluster]\ncluster_transport = \"quic\"\n";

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
        let transport = if self.network.shared { "" } else { TRANSPORT_CONFIG };
        let demos =
            if self.traffic { [alarm::DEMO_ALARM_CONFIG, traffic::DEMO_HISTORY_CONFIG] } else { [""; 2] };
        std::fs::write(data.file(CONFIG_FILE), [transport, hub, demos[0], demos[1]].concat())
            .map_err(|error| CommandFailure::System("cannot write the configuration of the nodes", error))?;
        let layout = NodeLayout {
            shape: self.shape,
            has_sites: self.sites > 1,
            first_edge: self.nodes,
            shows_log: self.log,
        };
        let mut nodes = NodeProcesses::new(ports, data, layout);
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
        report(&format!(
            "starting {} nodes, which log to {}",
            self.nodes + self.edges,
            nodes.log_file().display()
        ));
        // The first node founds the cluster, and waits for no other.
        nodes.start([0], &cables).await?;
        nodes.start(1..self.nodes, &cables).await?;
        for index in self.nodes..self.nodes + self.edges {
            let (name, hub) = (nodes.short_name(index), self.nodes);
            let file = nodes.data.file(&name);
            let added =
                spawn_blocking(move || edges::add_edge_and_write_token(&name, ports, hub, &file)).await;
            added.map_err(|error| CommandFailure::Children(error.to_string()))??;
        }
        nodes.start(self.nodes..self.nodes + self.edges, &cables).await?;
        let _traffic = self
            .traffic
            .then(|| traffic::start_demo_clients(ports, self.nodes + self.edges, &cables.network));
        let mut alarm = (self.traffic && self.nodes > 1).then(|| AlarmDemo::start(ports));
        let mut lines = console::lines();
        self.print_how_to_use(ports, lines.is_some());
        loop {
            tokio::select! {
                Some((name, status)) = nodes.next_exit() => {
                    print_prefixed_line(&name, &format!("the node's process ended: {status}"));
                }
                Some(line) = next_stdin_line(&mut lines) => self.run_typed_command(&line, nodes, &cables, alarm.as_mut()).await,
                // No node runs, and no console input can start one.
                else => return Err(CommandFailure::Children("no node is left".to_owned())),
            }
        }
    }

    async fn run_typed_command(
        &self,
        line: &str,
        nodes: &mut NodeProcesses,
        cables: &DevClusterLinkProxy,
        alarm: Option<&mut AlarmDemo>,
    ) {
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
                alarm.into_iter().for_each(|demo| demo.publish_on(node));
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
                format!("the network loses {percent} % of the packets")
            }
            Some(Ok(DevConsoleCommand::Network(_))) if self.sites > 1 => {
                "sites have WAN links: use slow, thin and lose".to_owned()
            }
            Some(Ok(DevConsoleCommand::Network(profile))) => {
                cables.network.set_profile(profile);
                format!("the network has {}", describe(profile))
            }
            Some(Ok(DevConsoleCommand::Heal)) => {
                cables.repair();
                "all links work again".to_owned()
            }
            Some(Ok(DevConsoleCommand::Kill(node))) => match nodes.kill(node) {
                true => format!("node{} is killed; start {0} brings it back with its data", node + 1),
                false => format!("node{} does not run", node + 1),
            },
            Some(Ok(DevConsoleCommand::Start(node))) if nodes.is_running(node) => {
                format!("node{} is running already", node + 1)
            }
            Some(Ok(DevConsoleCommand::Start(node))) => match nodes.start([node], cables).await {
                Ok(()) => format!("node{} is back", node + 1),
                Err(error) => error.to_string(),
            },
        };
        report(&done);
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
        if listens && self.nodes > 1 && self.sites == 1 {
            text += "  network radio  puts the nodes on one slow and lossy channel; network lan ends that\n";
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

/// Returns the next line that the user types, or `None` if there is no more input.
async fn next_stdin_line(lines: &mut Option<mpsc::Receiver<String>>) -> Option<String> {
    let line = lines.as_mut()?.recv().await;
    if line.is_none() {
        *lines = None;
    }
    line
}

/// Prints a line of this command, as opposed to one of a node.
fn report(line: &str) {
    print_prefixed_line("dev  ", line);
}

fn print_prefixed_line(name: &str, line: &str) {
    print(&format!("{name} | {line}\n"));
}

/// Prints each line with a single write, so that the output of nodes is not mixed up. Errors are ignored, because the
/// nodes do not depend on a reader.
fn print(text: &str) {
    let _ = io::stdout().lock().write_all(text.as_bytes());
}
