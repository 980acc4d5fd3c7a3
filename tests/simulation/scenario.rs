//! Runs devices and an operator, lets the cluster settle, and returns the history.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use rumormq::codec::Packet;
use rumormq::codec::packet::{PacketId, ProtocolVersion, QoS};
use tokio::time::timeout;

use crate::device::{Device, Habit, Plant, Stage};
use crate::history::History;
use crate::layout::Layout;
use crate::mqtt::{self, Connection, Login};
use crate::nodes::Nodes;
use crate::operator::Fault;
use crate::operator::{Operator, Step};
use crate::random::Random;
use crate::world::{HostId, Millis};

/// The machine of all devices, and that of the client which reads the retained messages.
const DEVICES: HostId = 0;
const INSPECTOR: HostId = 255;
/// The time after the last fault in which everything has to arrive.
const SETTLE: Millis = 90_000;
const HABITS: [Habit; 11] = {
    use Habit::*;
    [Steady, Steady, Steady, Slow, Moving, Moving, Sleeping, Sleeping, Sleeping, Transient, Transient]
};

/// The budgets of the nodes for backlogs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Room {
    /// The defaults. All that devices publish stays in memory.
    #[default]
    Default,
    /// They are never used up, but a few messages already make a run.
    Small,
    /// They are used up again and again.
    Tight,
}

pub struct Scenario {
    pub seed: u64,
    pub nodes: usize,
    pub have_disks: bool,
    pub room: Room,
    pub layout: Option<Layout>,
    /// The operator's steps. Those without a fault only take their time.
    pub steps: Vec<(Millis, Option<Step>)>,
}

impl Scenario {
    /// Returns a scenario in which the operator works at random for about this time.
    pub fn random(seed: u64, time: Millis) -> Scenario {
        let mut random = Random::of(seed, 3);
        let mut passed = 0;
        let steps = (0..).map(|number| Step::random(seed, number)).take_while(|step| {
            passed += step.after;
            passed <= time
        });
        let steps = steps.map(|step| (step.after, Some(step))).collect();
        let (nodes, have_disks) = (*random.one_of(&[3, 3, 3, 4]), random.below(3) > 0);
        let room = *random.one_of(&[
            Room::Default,
            Room::Default,
            Room::Small,
            Room::Small,
            Room::Small,
            Room::Tight,
        ]);
        Scenario { seed, nodes, have_disks, room, layout: None, steps }
    }

    /// Moves the scenario to three sites of two nodes, one or two of them behind NAT. Some cuts then hit a whole site.
    pub fn with_sites(mut self) -> Scenario {
        for step in self.steps.iter_mut().filter_map(|(_, step)| step.as_mut()) {
            if matches!(step.fault, Fault::Cut | Fault::CutFrom(_) | Fault::SlowDisk) && step.choice % 4 > 0 {
                step.fault = Fault::CutSite;
            }
        }
        let layout =
            Layout { sites: 3, nat_from: 1 + self.seed as usize % 2, seeds: usize::MAX, ..Layout::TWO };
        Scenario { nodes: 6, have_disks: true, layout: Some(layout), ..self }
    }

    /// Returns the history, and a hash of all traffic.
    pub fn run(&self) -> (History, u64) {
        let history =
            History { devices: HABITS.to_vec(), room: self.room, layout: self.layout, ..History::default() };
        let plant = Arc::new(Mutex::new(Plant { history, ..Plant::default() }));
        let mut nodes = Nodes::new(self.seed, self.have_disks);
        nodes.layout = self.layout;
        nodes.configure = match self.room {
            Room::Default => |_| {},
            Room::Small => |config| config.backlog_memory = 200 << 10,
            Room::Tight => |config| (config.backlog_memory, config.backlog_disk) = (24 << 10, 3 << 10),
        };
        let mut operator = Operator::new(nodes, self.nodes, plant.clone());
        let devices: Vec<_> = (0..HABITS.len()).map(|id| Device::new(id, plant.clone(), self.seed)).collect();
        operator.nodes.world.start(DEVICES, async move {
            devices.into_iter().for_each(|device| drop(tokio::spawn(device.live())));
            std::future::pending().await
        });
        operator.wait(3_000);
        plant.lock().stage = Stage::Working;
        operator.wait(15_000);
        operator.take_snapshots();
        for (after, step) in &self.steps {
            operator.wait(*after);
            step.iter().for_each(|step| operator.take(*step));
        }
        operator.finish();
        operator.wait(20_000);
        plant.lock().stage = Stage::Settling;
        operator.wait(SETTLE - 20_000);
        plant.lock().stage = Stage::Probing;
        operator.wait(5_000);
        let nodes = &mut operator.nodes;
        for node in nodes.members() {
            nodes.world.start(INSPECTOR, read_retained(node, plant.clone()));
            nodes.run_until(20_000, |nodes| !nodes.world.is_running(INSPECTOR));
            let copies = nodes.metric(node, "session_copies").expect("the node answers");
            let is_alone = self.layout.is_some() && nodes.metric(node, "site_members") == Some(1.0);
            plant.lock().history.copies.extend((!is_alone).then_some((node, copies as u64)));
        }
        let history = plant.lock().history.clone();
        (history, nodes.world.network().traffic())
    }
}

async fn read_retained(node: HostId, plant: Arc<Mutex<Plant>>) {
    let login = Login { id: "inspector", version: ProtocolVersion::V500, lasts: false, will: None };
    let (mut connection, _) = Connection::open(node, login).await.expect("the node lets clients in");
    let subscribe = mqtt::subscribe(&["status/+", "reading/+"], QoS::AtMostOnce, PacketId::MIN);
    connection.send(subscribe).await.expect("the connection is open");
    let mut retained = BTreeMap::new();
    while let Ok(Ok(frame)) = timeout(Duration::from_millis(500), connection.receive()).await {
        if let Packet::Publish(publish) = connection.decode(&frame) {
            let topic = publish.topic.expect("no aliases").as_str().to_owned();
            retained.insert(topic, String::from_utf8_lossy(publish.payload).into_owned());
        }
    }
    plant.lock().history.retained.insert(node, retained);
}
