//! Runs devices and an operator, and returns the history.
//!
//! | phase | ends |
//! |---|---|
//! | the devices work, and the operator causes faults | when all faults are over |
//! | the cluster settles | when nothing waits, or nothing has moved for [`STUCK`] |
//! | the devices work without new faults, in some seeds beside a dead node | after a fixed time |
//! | the cluster settles again | like the first time |

use std::fmt;
use std::sync::Arc;

use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use support::random::Random;

use crate::checker::{self, NEW_LINE};
use crate::harness::decisions::Change;
use crate::harness::device::{Device, FLAWED, Habit, Plant, READERS, Stage};
use crate::harness::features::Feature;
use crate::harness::history::{Calm, DeviceId, History};
use crate::harness::inspection::inspect;
use crate::harness::journal::Journal;
use crate::harness::layout::Layout;
use crate::harness::nodes::Nodes;
use crate::harness::operator::{Fault, Operator, Step};
use crate::harness::world::{HostId, Line, Millis};

/// The machine of all devices.
const DEVICES: HostId = 0;
/// The time in which all nodes of a LAN notice a fault or its end, and have links again.
const NOTICE_ON_LAN: Millis = 5_000;
/// The time without progress after which all that is still missing is a finding. It is above all timers of a node.
const STUCK: Millis = 180_000;
/// The longest time to settle, for a cluster that never comes to rest.
const SETTLE_MAX: Millis = 3_600_000;
/// A WAN link of 64 kbit/s with a round trip of 600 ms.
const THIN: Line = Line { delay: 300, loss: 0.0, rate: 8 };
/// The devices that each scenario has, unless they are [absent](Scenario::absent).
pub const HABITS: [Habit; 11] = {
    use Habit::*;
    [Steady, Steady, Steady, Slow, Moving, Moving, Sleeping, Sleeping, Sleeping, Transient, Transient]
};

/// The budgets of the nodes for backlogs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Room {
    /// The defaults. All that devices publish stays in memory.
    #[default]
    Default,
    /// A few messages already make a run. Only nodes without a disk use them up.
    Small,
    /// They are used up again and again.
    Tight,
}

/// The inputs that decide a history. As text it is JSON, with a line for each field and each step.
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields, bound(deserialize = "'de: 'static"))]
pub struct Scenario {
    /// The kind of finding, or the place of the panic, that a known fault causes.
    pub expected_failure: Option<String>,
    /// The fault that the scenario shows, in words.
    pub cause: Option<String>,
    pub seed: u64,
    pub nodes: usize,
    pub have_disks: bool,
    pub room: Room,
    pub layout: Option<Layout>,
    pub features: Vec<Feature>,
    /// The devices that never connect.
    pub absent: Vec<DeviceId>,
    /// Whether it has only three nodes, and all its phases are short.
    pub is_small: bool,
    /// Whether a node is dead in the calm phase, and never returns.
    pub loses_node: bool,
    /// Whether the [known faults](checker::Broken::is_known) are findings.
    pub seeks_known_faults: bool,
    /// The operator's steps. Those without a fault only take their time.
    pub steps: Vec<(Millis, Option<Step>)>,
}

impl fmt::Display for Scenario {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Ok(serde_json::Value::Object(mut fields)) = serde_json::to_value(self) else {
            return Err(fmt::Error);
        };
        fields.retain(|name, value| name != "steps" && !value.is_null());
        writeln!(f, "{{")?;
        fields.iter().try_for_each(|(name, value)| writeln!(f, "  \"{name}\": {value},"))?;
        let steps = self.steps.iter().map(|step| format!("\n    {}", serde_json::json!(step)));
        write!(f, "  \"steps\": [{}\n  ]\n}}", Vec::from_iter(steps).join(","))
    }
}

impl Scenario {
    /// Reads the text of a scenario. The text stays in memory, because the name of a network is a part of it.
    pub fn parse(text: String) -> Scenario {
        let text = text.leak().trim_start_matches('\u{feff}');
        let scenario: Scenario = serde_json::from_str(text)
            .unwrap_or_else(|error| panic!("this is not the JSON of a scenario: {error}"));
        assert!(scenario.nodes > 0, "a scenario needs `nodes`");
        assert!(
            scenario.absent.iter().all(|it| *it < HABITS.len()),
            "`absent` names devices below {}",
            HABITS.len()
        );
        let networks = scenario.features.iter().filter_map(|it| Feature::network(&[*it]));
        assert!(networks.count() <= 1, "a scenario has at most one network");
        scenario
    }

    /// Returns a scenario in which the operator works at random for about this time.
    pub fn random(seed: u64, time: Millis) -> Scenario {
        Scenario::of_steps(seed, time, (0..).map(|number| Step::random(seed, number)))
    }

    /// Returns a scenario with three nodes and a minute of dense faults.
    pub fn small(seed: u64) -> Scenario {
        let steps = (0..).map(|number| Step::random(seed, number).hastened());
        Scenario { nodes: 3, is_small: true, ..Scenario::of_steps(seed, 60_000, steps) }
    }

    fn of_steps(seed: u64, time: Millis, steps: impl Iterator<Item = Step>) -> Scenario {
        let (mut random, mut passed) = (Random::of(seed, 3), 0);
        let steps = steps.take_while(|step| {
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
        Scenario {
            seed,
            nodes,
            have_disks,
            room,
            steps,
            loses_node: random.below(3) == 0,
            ..Scenario::default()
        }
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
        // Sites have a NAT of their own, and six nodes are too many for the thinnest network.
        features.retain(|feature| {
            !has_sites || !matches!(feature, Feature::Network("narrow" | "mobile" | "lan"))
        });
        // A named network decides all ways between the nodes.
        let (is_named, has_lone_nodes) =
            (Feature::network(&features).is_some(), features.contains(&Feature::LoneNodes));
        features.retain(|feature| !is_named || *feature != Feature::ThinLines);
        features.retain(|feature| !(is_named || has_lone_nodes) || *feature != Feature::Mesh);
        let has_mesh = features.contains(&Feature::Mesh);
        features.retain(|feature| has_mesh || *feature != Feature::FailedRelays);
        // A hub without disks forgets its edges and bridges when all its nodes end.
        features.retain(|feature| self.have_disks || !matches!(feature, Feature::Edges | Feature::Bridge));
        // Addresses are leased on one LAN.
        let is_direct =
            !has_sites && !has_mesh && Feature::network(&features).is_none_or(|it| it.behind_nat == 0);
        features.retain(|feature| is_direct || *feature != Feature::Leases);
        let has = |feature| features.contains(&feature);
        for step in self.steps.iter_mut().filter_map(|(_, step)| step.as_mut()) {
            let rare = Step::rare(self.seed, step.number, has_sites);
            if has(Feature::RareFaults) && rare.fault != Step::random(self.seed, step.number).fault {
                *step = if self.is_small { rare.hastened() } else { rare };
            }
            if has(Feature::RealMachines) {
                *step = step.on_real_machine(self.seed);
            }
            if has(Feature::Leases) && step.number % 4 == 1 {
                (step.fault, step.lasts) = (Fault::Readdress, crate::scenarios::addresses::RELINKED);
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
        if let Some(layout) = self.layout.as_mut().filter(|_| has(Feature::ThinLines)) {
            layout.line = THIN;
            // Bulk would not fit.
            self.room = if self.room == Room::Tight { Room::Small } else { self.room };
        }
        self.nodes = if has(Feature::LoneNodes) { 4 } else { self.nodes };
        match &mut self.layout {
            _ if !has(Feature::Mesh) || self.is_small => {}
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
            Feature::Bridge => &[Habit::Bridged],
            _ => &[],
        });
        let own = HABITS
            .iter()
            .enumerate()
            .map(|(id, it)| if self.absent.contains(&id) { &Habit::Absent } else { it });
        own.chain(guests).copied().collect()
    }

    /// Returns the history, and a hash of all traffic.
    pub fn run(&self) -> (History, u64) {
        Journal::begin();
        let (devices, features) = (self.devices(), self.features.clone());
        let (count, is_thin) = (devices.len(), features.contains(&Feature::ThinLines));
        let (room, layout, notice) = (self.room, self.layout, self.notice());
        let history = History {
            devices,
            features,
            room,
            layout,
            notice,
            seeks_known_faults: self.seeks_known_faults,
            ..History::default()
        };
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
        if self.features.contains(&Feature::Bridge) {
            operator.nodes.start_bridge();
        }
        let devices: Vec<_> = (0..count)
            .filter(|id| !self.absent.contains(id))
            .map(|id| Device::new(id, plant.clone(), self.seed))
            .collect();
        operator.nodes.world.start(DEVICES, async move {
            devices.into_iter().for_each(|device| drop(tokio::spawn(device.live())));
            std::future::pending().await
        });
        let is_slow =
            is_thin || self.features.iter().any(|it| matches!(it, Feature::Edges | Feature::Bridge));
        operator.wait(if is_slow { 20_000 } else { 3_000 } + 3 * (notice - NOTICE_ON_LAN));
        operator.boxes.is_troubled = true;
        operator.set_machines_busy(true);
        plant.lock().stage = Stage::Working;
        operator.wait(if self.is_small { 3_000 } else { 15_000 });
        operator.take_snapshots();
        for (after, step) in &self.steps {
            operator.wait(*after);
            step.iter().for_each(|step| operator.take(*step));
        }
        operator.finish();
        operator.set_machines_busy(false);
        operator.wait(if self.is_small { 3_000 } else { 20_000 });
        plant.lock().stage = Stage::Settling;
        let mut history = settle(&mut operator, &plant);
        // Later events would hide a wrong end state, and waiting messages would slow the answers.
        if checker::findings(&history).iter().all(|it| it.broken.is_known()) {
            self.run_calm_phase(&mut operator, &plant);
            history = settle(&mut operator, &plant);
        }
        Journal::end();
        (history, operator.nodes.world.network().traffic())
    }

    /// Returns [`History::notice`], as docs/reference/delivery.md gives it. A slow network has a queue, too.
    fn notice(&self) -> Millis {
        let slow = Feature::network(&self.features).filter(|it| it.round_trip_ms > 0);
        NOTICE_ON_LAN + slow.map_or(0, |it| 2_000 + 15 * (it.round_trip_ms + 100))
    }

    fn run_calm_phase(&self, operator: &mut Operator, plant: &Arc<Mutex<Plant>>) {
        let lasts = if self.is_small { 12_000 } else { 60_000 };
        if self.loses_node {
            // The dead node's devices notice it by their Keep Alive, and connect to other nodes.
            let noticed = NEW_LINE + 2 * self.notice();
            operator.lose_for_good(self.seed as usize / 3, noticed + lasts + self.notice());
            operator.wait(noticed);
        }
        let (time, nodes) = (operator.now()..operator.now() + lasts, operator.nodes.members().len() as u64);
        let mut calm =
            Calm { time, round_trip: 2 * Line::LAN.delay, loss: 0.0, bits_per_second: None, hops: 1 };
        if let Some(Layout { line, .. }) = self.layout {
            // Two WAN links lead through the hub, with a link in each site.
            calm = Calm {
                round_trip: 2 * line.delay,
                loss: line.loss,
                bits_per_second: Some(8_000 * line.rate),
                hops: 2,
                ..calm
            };
        }
        if let Some(it) = Feature::network(&self.features) {
            let hops = if self.layout.is_some() { 5 } else { 1 + u64::from(it.behind_nat > 1) };
            let (round_trip, loss) =
                (2 * Line::LAN.delay + it.round_trip_ms + it.jitter_ms, it.loss_percent / 100.0);
            calm = Calm { round_trip, loss, bits_per_second: it.bits_per_second, hops, ..calm };
        }
        if let Some(loss) = operator.loss_of_wiring() {
            calm = Calm { loss, hops: calm.hops.max(nodes - 1), ..calm };
        }
        plant.lock().history.calm = Some(calm);
        plant.lock().stage = Stage::Calm;
        operator.wait(lasts);
        plant.lock().stage = Stage::Probing;
        operator.finish();
    }
}

/// Lets time pass until the devices get nothing new and the checker misses nothing, or until the cluster is stuck.
fn settle(operator: &mut Operator, plant: &Arc<Mutex<Plant>>) -> History {
    let events = || {
        let history = &plant.lock().history;
        history
            .messages
            .iter()
            .map(|it| it.delivered.len() + usize::from(it.answered.is_some()))
            .sum::<usize>()
    };
    let (began, notice) = (operator.now(), plant.lock().history.notice);
    let (mut moved, mut fewest_findings, mut has_diverged) = (began, usize::MAX, false);
    loop {
        let before = events();
        // Inspections take time, so they become rarer while nothing moves.
        operator.wait(notice + (operator.now() - moved) / 2);
        if operator.has_stopped() {
            return History { journal: Journal::so_far(), ..plant.lock().history.clone() };
        }
        let is_over = operator.now() > began + SETTLE_MAX;
        if events() != before && !is_over {
            moved = operator.now();
            continue;
        }
        let history = inspect(operator, plant);
        let findings = checker::findings(&history).iter().filter(|it| !it.broken.is_known()).count();
        if findings < fewest_findings {
            (moved, fewest_findings) = (operator.now(), findings);
        }
        // One inspection can meet a change on its way, so tables have to differ twice in a row.
        let is_diverged = !history.end.diverged.is_empty();
        let needs_second_look = !std::mem::replace(&mut has_diverged, is_diverged) && is_diverged;
        if findings == 0 || !needs_second_look && (is_over || operator.now() > moved + STUCK) {
            return history;
        }
    }
}
