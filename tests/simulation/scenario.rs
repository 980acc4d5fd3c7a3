//! Runs devices and an operator, lets the cluster settle, and returns the history.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use rumormq::admin::view::{MemberState, QueueAction};
use rumormq::codec::Packet;
use rumormq::codec::packet::{PacketId, ProtocolVersion, QoS};
use support::random::Random;
use tokio::time::timeout;

use crate::decisions::Change;
use crate::device::{Device, FLAWED, Habit, Plant, READERS, Stage};
use crate::features::Feature;
use crate::history::{BULK_BYTES, History, Kind, Message};
use crate::journal::Journal;
use crate::layout::Layout;
use crate::mqtt::{self, Connection, Login};
use crate::nodes::{Nodes, name_of};
use crate::operator::Fault;
use crate::operator::{Operator, Step};
use crate::world::{HostId, Line, Millis};

/// The machine of all devices, and that of the client which reads the retained messages.
const DEVICES: HostId = 0;
const INSPECTOR: HostId = 255;
/// The time after the last fault in which everything has to arrive.
const SETTLE: Millis = 90_000;
/// A WAN link of 64 kbit/s with a round trip of 600 ms.
const THIN: Line = Line { delay: 300, loss: 0.0, rate: 8 };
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

#[derive(Default)]
pub struct Scenario {
    pub seed: u64,
    pub nodes: usize,
    pub have_disks: bool,
    pub room: Room,
    pub layout: Option<Layout>,
    pub features: Vec<Feature>,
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
        Scenario { seed, nodes, have_disks, room, steps, ..Scenario::default() }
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

    /// Adds those of the features that suit the scenario. Call this after [`Scenario::with_sites`].
    pub fn with_features(mut self, mut features: Vec<Feature>) -> Scenario {
        let has_sites = self.layout.is_some();
        features.retain(|feature| has_sites || !feature.needs_sites());
        // A named network decides all ways between the nodes.
        features.retain(|feature| !has_sites || !matches!(feature, Feature::Network(_)));
        let has_lone_nodes = features.contains(&Feature::LoneNodes);
        let is_named = Feature::network(&features).is_some();
        features.retain(|feature| !(is_named || has_lone_nodes) || *feature != Feature::Mesh);
        // A hub without disks forgets its edges when all its nodes end.
        features.retain(|feature| self.have_disks || *feature != Feature::Edges);
        // Addresses are leased on one LAN.
        let is_direct = !has_sites && !features.contains(&Feature::Mesh);
        features.retain(|feature| is_direct || *feature != Feature::Leases);
        let has = |feature| features.contains(&feature);
        for step in self.steps.iter_mut().filter_map(|(_, step)| step.as_mut()) {
            let rare = Step::rare(self.seed, step.number, has_sites);
            if has(Feature::RareFaults) && rare.fault != Step::random(self.seed, step.number).fault {
                *step = rare;
            }
            if has(Feature::Leases) && step.number % 4 == 1 {
                (step.fault, step.lasts) = (Fault::Readdress, crate::addresses::RELINKED);
            }
            if has(Feature::ThinLines) && step.number == 0 {
                step.fault = Fault::Outage(step.choice % 4 < 2);
            }
        }
        if has(Feature::Decisions) {
            self.add_decisions();
        }
        if has(Feature::Forgotten) && self.room == Room::Small {
            self.room = Room::Tight;
        }
        // Records would end early.
        if has(Feature::Histories) && self.room == Room::Tight {
            self.room = Room::Small;
        }
        if let Some(layout) = self.layout.as_mut().filter(|_| has(Feature::ThinLines)) {
            layout.line = THIN;
            // Bulk would not fit.
            self.room = if self.room == Room::Tight { Room::Small } else { self.room };
        }
        self.nodes = if has(Feature::LoneNodes) { 4 } else { self.nodes };
        match &mut self.layout {
            _ if !has(Feature::Mesh) => {}
            Some(layout) => layout.sites = 2,
            None => self.nodes += 2,
        }
        Scenario { features, ..self }
    }

    /// Lets two changes follow each fault: one on its node, and one on the next.
    fn add_decisions(&mut self) {
        use Change::*;
        let mut random = Random::of(self.seed, 21);
        for (after, step) in std::mem::take(&mut self.steps) {
            self.steps.push((after, step));
            let changes = *random.one_of(&[
                [AddTable; 2],
                [Mistake(true), Mistake(false)],
                [User; 2],
                [AddTable, Import],
            ]);
            for (next, change) in changes.into_iter().enumerate() {
                self.steps.push((
                    700,
                    step.map(|it| Step { fault: Fault::Decide(change), choice: it.choice + next, ..it }),
                ));
            }
        }
    }

    fn devices(&self) -> Vec<Habit> {
        let guests = self.features.iter().flat_map(|feature| match feature {
            Feature::Forgotten => &[Habit::Forgotten][..],
            Feature::CleanWorker => &[Habit::Worker],
            Feature::Twins => &[Habit::Twin; 2],
            Feature::Edges => &[Habit::Boxed, Habit::Boxed, Habit::QueueWorker],
            Feature::FlawedWorkers => &FLAWED,
            Feature::Histories => &READERS,
            _ => &[],
        });
        HABITS.iter().chain(guests).copied().collect()
    }

    /// Returns the history, and a hash of all traffic.
    pub fn run(&self) -> (History, u64) {
        Journal::begin();
        let (devices, features) = (self.devices(), self.features.clone());
        let (count, is_thin) = (devices.len(), features.contains(&Feature::ThinLines));
        let history =
            History { devices, features, room: self.room, layout: self.layout, ..History::default() };
        let plant = Arc::new(Mutex::new(Plant { history, ..Plant::default() }));
        let mut nodes = Nodes::new(self.seed, self.have_disks);
        (nodes.layout, nodes.features) = (self.layout, self.features.clone());
        let network = Feature::network(&self.features);
        network.iter().for_each(|network| nodes.world.network().emulate(*network));
        nodes.configure = match self.room {
            Room::Default => |_| {},
            // The windows of bulky messages have to fit.
            Room::Small if is_thin => |config| config.backlog_memory = 2 << 20,
            Room::Small => |config| config.backlog_memory = 200 << 10,
            Room::Tight => |config| (config.backlog_memory, config.backlog_disk) = (24 << 10, 3 << 10),
        };
        let mut operator = Operator::new(nodes, self.nodes, plant.clone(), self.seed);
        let devices: Vec<_> = (0..count).map(|id| Device::new(id, plant.clone(), self.seed)).collect();
        operator.nodes.world.start(DEVICES, async move {
            devices.into_iter().for_each(|device| drop(tokio::spawn(device.live())));
            std::future::pending().await
        });
        let is_slow = is_thin || network.is_some() || self.features.contains(&Feature::Edges);
        operator.wait(if is_slow { 20_000 } else { 3_000 });
        operator.boxes.is_troubled = true;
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
        // Bulk has twice the time that the WAN link needs for it.
        let end = operator.now() + 2 * (plant.lock().bulky * BULK_BYTES) as Millis / THIN.rate;
        while operator.now() < end && awaits_bulk(&plant.lock().history) {
            operator.wait(5_000);
        }
        operator.wait(SETTLE - 20_000);
        plant.lock().stage = Stage::Probing;
        operator.wait(5_000);
        let nodes = &mut operator.nodes;
        for node in nodes.members() {
            nodes.world.start(INSPECTOR, read_retained(node, plant.clone()));
            nodes.run_until(20_000, |nodes| !nodes.world.is_running(INSPECTOR));
            let copies = nodes.metric(node, "session_copies").expect("the node answers");
            let is_alone = self.layout.is_some() && nodes.metric(node, "site_members") == Some(1.0);
            let shown = nodes.metric(node, "unseen_losses").expect("the node answers");
            let unknown = nodes.unknown_losses(node).into_iter().map(|it| it.node).collect();
            let members = nodes.ask(node, |view| view.cluster().members).expect("the node answers");
            let names = members.iter().filter(|it| it.state != MemberState::Left).map(|it| &it.name);
            let is_unsettled = names.clone().count() > names.collect::<BTreeSet<_>>().len();
            let history = &mut plant.lock().history;
            let expected = BTreeSet::from_iter(nodes.members().into_iter().map(|it| name_of(it).to_string()));
            let is_live =
                |name: &String| members.iter().any(|it| it.name == *name && it.state < MemberState::Dead);
            let shown_names = members.iter().filter(|it| it.state != MemberState::Left).map(|it| &it.name);
            history
                .apart
                .extend(shown_names.chain(&expected).filter(|it| !is_live(it)).map(|it| (node, it.clone())));
            history.undone.extend(operator.decisions.undone(nodes, node).into_iter().map(|it| (node, it)));
            history.unsettled.extend(is_unsettled.then_some(node));
            history.copies.extend((!is_alone).then_some((node, copies as u64)));
            history.shown_unknown.insert(node, unknown);
            history.shown_losses.insert(node, (nodes.world.now(), shown as u64));
        }
        let leaks = |nodes: &mut Nodes| {
            let views = nodes
                .members()
                .into_iter()
                .filter_map(|node| Some((node, nodes.ask(node, |view| view.backlogs(1))?)));
            let views: Vec<_> = views.collect();
            let is_idle = views.iter().all(|(_, view)| view.backlogs.is_empty());
            // A history without any record still has a page for each gap.
            let gaps = |node| {
                nodes
                    .cluster(node)
                    .shared
                    .with_backlogs(|it| it.parts().map(|(_, pages)| pages.loose_bytes() as u64).sum())
            };
            Vec::from_iter(
                views
                    .iter()
                    .filter(|(node, view)| is_idle && view.memory.used > gaps(*node))
                    .map(|(node, _)| *node),
            )
        };
        // Records stay, and count towards the budget of backlogs.
        if !self.features.contains(&Feature::Histories) {
            nodes.run_until(20_000, |nodes| leaks(nodes).is_empty());
            plant.lock().history.leaks = leaks(nodes);
        }
        if self.features.contains(&Feature::FlawedWorkers) {
            let shown = nodes
                .inspect(nodes.members()[0], |it| it.act_on_queue("orders".to_owned(), QueueAction::Show));
            let letters = shown.expect("a queue").jobs.into_iter();
            plant.lock().history.dead_letters =
                letters.map(|it| it.message.payload.parse().expect("a message")).collect();
        }
        let history = History { journal: Journal::end(), ..plant.lock().history.clone() };
        (history, nodes.world.network().traffic())
    }
}

/// Returns whether a bulky message for a persistent session is acknowledged and has not arrived.
fn awaits_bulk(history: &History) -> bool {
    let is_awaited = |it: &Message| matches!(it.kind, Kind::Direct(to) if history.devices[to].lasts() && history.arrivals(it, to).is_empty());
    history.messages.iter().any(|it| it.is_bulky && it.acknowledged.is_some() && is_awaited(it))
}

async fn read_retained(node: HostId, plant: Arc<Mutex<Plant>>) {
    let login = Login { id: "inspector", version: ProtocolVersion::V500, lasts: false, will: None };
    let (mut connection, _) = Connection::open(node, login).await.expect("the node lets clients in");
    let subscribe = mqtt::subscribe(&["status/+", "reading/+"], QoS::AtMostOnce, PacketId::MIN);
    connection.send(subscribe).await.expect("the connection is open");
    // The first packet is the SUBACK, which waits for the other nodes.
    let (mut retained, mut patience) = (BTreeMap::new(), Duration::from_secs(10));
    while let Ok(Ok(frame)) = timeout(patience, connection.receive()).await {
        patience = Duration::from_millis(500);
        if let Packet::Publish(publish) = frame.packet() {
            let topic = publish.topic.expect("no aliases").as_str().to_owned();
            retained.insert(topic, String::from_utf8_lossy(publish.payload).into_owned());
        }
    }
    plant.lock().history.retained.insert(node, retained);
}
