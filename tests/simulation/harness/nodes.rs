//! The nodes of a simulated cluster, as an operator handles them. They have default settings.

use std::collections::BTreeMap;
use std::sync::{Arc, Weak};

use parking_lot::Mutex;
use rumormq::admin::{ForgetRefused, Inspection, Later, LeaveRequest, NodeView};
use rumormq::cluster::Cluster;
use rumormq::config::{Config, EdgeToken};
use rumormq::node::Node;
use rumormq_gossip::NodeName;
use tokio::sync::Notify;

use crate::harness::features::Feature;
use crate::harness::layout::Layout;
use crate::harness::world::{self, HostId, Millis, World, address_of};

pub const MQTT_PORT: u16 = 1883;
const CLUSTER_PORT: u16 = 7883;
const HTTP_PORT: u16 = 8080;
/// The machine of the broker on the other side of the bridge.
pub const FAR_BROKER: HostId = 250;

pub struct Nodes {
    pub world: World,
    /// Whether the nodes have data directories.
    pub have_disks: bool,
    /// Changes the default settings of each node that starts.
    pub configure: fn(&mut Config),
    pub features: Vec<Feature>,
    pub layout: Option<Layout>,
    /// Whether a node is told to join only the member before it.
    pub joins_neighbour: bool,
    /// The nodes that belong to the cluster, whether they run or not.
    members: BTreeMap<HostId, Arc<Process>>,
}

/// The last process of a node.
#[derive(Default)]
struct Process {
    /// Set once the node is ready for clients.
    view: Mutex<Option<Arc<dyn NodeView>>>,
    cluster: Mutex<Weak<Cluster>>,
    terminate: Notify,
    seeds: Vec<HostId>,
}

impl Nodes {
    pub fn new(seed: u64, have_disks: bool) -> Nodes {
        Nodes {
            world: World::new(seed),
            have_disks,
            configure: |_| {},
            features: Vec::new(),
            layout: None,
            joins_neighbour: false,
            members: BTreeMap::new(),
        }
    }

    pub fn members(&self) -> Vec<HostId> {
        self.members.keys().copied().collect()
    }

    /// Starts a node, which joins all other members.
    pub fn start(&mut self, node: HostId) {
        let mut seeds = self.members();
        seeds.retain(|other| *other != node && (!self.joins_neighbour || *other + 1 == node));
        self.start_with_seeds(node, &seeds);
    }

    /// Returns whether a node was told to join one that is no member any more.
    pub fn has_former_member_as_seed(&self, node: HostId) -> bool {
        self.members[&node].seeds.iter().any(|seed| !self.members.contains_key(seed))
    }

    /// Starts a node, which joins these nodes.
    pub fn start_with_seeds(&mut self, node: HostId, seeds: &[HostId]) {
        let mut config = Config {
            join: seeds.iter().map(|other| address_of(*other, CLUSTER_PORT).into()).collect(),
            data_dir: self.have_disks.then(|| "/data".into()),
            ..config_of(node)
        };
        if let Some(layout) = self.layout {
            config.site = layout.name_of(node);
            layout.lay(&mut self.world.network(), node, self.members.keys().copied());
            config.join.truncate(layout.seeds);
        }
        if self.features.contains(&Feature::Leases) {
            if !self.world.network().leases.contains_key(&node) {
                self.lease(node);
            }
            crate::scenarios::addresses::invited(&mut config);
            let leases = &self.world.network().leases;
            let others = self.members.keys().filter(|other| **other != node);
            config.join =
                others.map(|other| std::net::SocketAddr::new(leases[other], CLUSTER_PORT).into()).collect();
        }
        (self.configure)(&mut config);
        self.features.iter().for_each(|feature| feature.configure(&mut config, self.layout.is_some()));
        let process = Arc::new(Process { seeds: seeds.to_vec(), ..Process::default() });
        self.members.insert(node, process.clone());
        self.world.network().nodes.insert(node);
        self.world.start(node, run(config, process));
    }

    /// Gives a machine the lowest address that none has. Another machine may have had it before.
    pub fn lease(&mut self, node: HostId) {
        let leases = &mut self.world.network().leases;
        let free = (1..)
            .map(crate::scenarios::addresses::v4)
            .find(|address| leases.values().all(|it| it != address));
        leases.insert(node, free.expect("an address"));
    }

    /// Returns the node that has the replica of this one.
    pub fn keeper_of(&mut self, node: HostId) -> Option<HostId> {
        let members = self.ask(node, |view| view.cluster().members)?;
        let keeper = members.into_iter().rfind(|it| it.name == name_of(node).as_str())?.copy?;
        self.members().into_iter().find(|it| name_of(*it).as_str() == keeper)
    }

    /// Starts the only node of an edge. It is no member.
    pub fn start_box(&mut self, host: HostId, token: EdgeToken) {
        let config = Config { data_dir: Some("/data".into()), edge_token: Some(token), ..config_of(host) };
        self.world.start(host, run(config, Arc::default()));
    }

    /// Starts another broker, and gives the cluster a bridge to it.
    pub fn start_bridge(&mut self) {
        let config = Config { cluster_name: "far".to_owned(), ..config_of(FAR_BROKER) };
        self.world.start(FAR_BROKER, run(config, Arc::default()));
        let (address, topics) =
            (address_of(FAR_BROKER, MQTT_PORT), "[{filter = 'out', direction = 'out', qos = 1}]");
        let table = format!("\n[[bridge]]\nname = 'b'\naddress = '{address}'\ntopics = {topics}\n");
        assert!(crate::harness::decisions::revise(self, 1, |text| text + &table), "the bridge is refused");
    }

    /// Sends a node SIGTERM.
    pub fn terminate(&mut self, node: HostId) {
        self.members[&node].terminate.notify_one();
    }

    /// Asks a node to leave for good. Returns whether it will.
    pub fn leave(&mut self, node: HostId, drain: bool) -> bool {
        self.ask(node, |view| view.leave(&LeaveRequest { drain, ..LeaveRequest::default() }).is_ok())
            == Some(true)
    }

    /// Asks another node to have this one forgotten. Returns whether none objects.
    pub fn forget(&mut self, node: HostId) -> bool {
        let name = name_of(node);
        let mut answers = self
            .members()
            .into_iter()
            .filter_map(|other| self.ask(other, |view| view.forget(name.as_str()).err()));
        answers
            .find(|refused| *refused != Some(ForgetRefused::Unknown))
            .is_none_or(|refused| refused.is_none())
    }

    /// Returns whether the last process of a node has stopped instead of leaving.
    pub fn has_stopped(&self, node: HostId) -> bool {
        let view = self.members[&node].view.lock();
        view.iter()
            .flat_map(|view| view.events(0))
            .any(|event| event.text.starts_with(rumormq::admin::view::UNMET_LEAVE_EVENT))
    }

    /// Notes that a node has left.
    pub fn remove(&mut self, node: HostId) {
        self.members.remove(&node);
    }

    pub fn is_ready(&self, node: HostId) -> bool {
        self.world.is_running(node) && self.members[&node].view.lock().is_some()
    }

    pub fn cluster(&self, node: HostId) -> Arc<Cluster> {
        self.members[&node].cluster.lock().upgrade().expect("the node runs")
    }

    /// Calls `ask` with the data of a node's HTTP API, if the node answers.
    pub fn ask<T>(&mut self, node: HostId, ask: impl FnOnce(&dyn NodeView) -> T) -> Option<T> {
        let view = self.members.get(&node)?.view.lock().clone()?;
        self.world.within(node, || ask(&*view))
    }

    /// Returns the answer to a question that a node asks all nodes.
    pub fn inspect<T: Send + 'static>(
        &mut self,
        node: HostId,
        ask: impl FnOnce(Arc<dyn Inspection>) -> Later<T>,
    ) -> T {
        let asking = self.ask(node, |view| tokio::spawn(ask(view.inspection().expect("a whole node"))));
        let asking = asking.expect("the node answers");
        assert!(self.run_until(30_000, |_| asking.is_finished()), "no answer");
        let runtime = tokio::runtime::Builder::new_current_thread().build().expect("a runtime");
        runtime.block_on(asking).expect("no panic")
    }

    /// Returns the unknown losses that a node shows.
    pub fn unknown_losses(&mut self, node: HostId) -> Vec<rumormq::admin::view::UnknownLossView> {
        self.ask(node, |view| view.backlogs(0).unknown_losses).expect("the node answers")
    }

    /// Returns a metric of a node, without the prefix `rumormq_`. It is the sum over all labels.
    pub fn metric(&mut self, node: HostId, name: &str) -> Option<f64> {
        self.labelled(node, name, "")
    }

    /// Returns the sum of a metric over the labels that contain this text.
    pub fn labelled(&mut self, node: HostId, name: &str, label: &str) -> Option<f64> {
        let page = self.ask(node, |view| view.metrics())?;
        let values = page.lines().filter_map(|line| {
            let (labels, value) = line.strip_prefix("rumormq_")?.strip_prefix(name)?.rsplit_once(' ')?;
            let is_meant = (labels.is_empty() || labels.starts_with('{')) && labels.contains(label);
            value.parse::<f64>().ok().filter(|_| is_meant)
        });
        values.reduce(|sum, value| sum + value)
    }

    /// Lets time pass until a condition holds, for at most `limit`. Returns whether it does.
    pub fn run_until(&mut self, limit: Millis, mut holds: impl FnMut(&mut Nodes) -> bool) -> bool {
        let end = self.world.now() + limit;
        while !holds(self) {
            if self.world.now() >= end {
                return false;
            }
            self.world.run(100);
        }
        true
    }
}

pub fn name_of(node: HostId) -> NodeName {
    NodeName::parse(&format!("n{node}@{}", address_of(node, CLUSTER_PORT).ip())).expect("a name")
}

fn config_of(node: HostId) -> Config {
    let [cluster, mqtt, http] = [CLUSTER_PORT, MQTT_PORT, HTTP_PORT].map(|port| address_of(node, port));
    Config { node: Some(name_of(node)), cluster, mqtt, http, in_memory: true, ..Config::default() }
}

/// Does what the command `rumormq run` does.
async fn run(config: Config, process: Arc<Process>) {
    let node = tokio::select! {
        node = Node::start(config) => node,
        () = process.terminate.notified() => return,
    };
    let node =
        node.unwrap_or_else(|error| panic!("a node does not start at {:?}: {error}", world::running()));
    *process.view.lock() = Some(node.view());
    *process.cluster.lock() = Arc::downgrade(node.cluster());
    tokio::select! {
        () = process.terminate.notified() => node.stop().await,
        () = node.asked_to_leave() => node.leave().await,
    }
}
