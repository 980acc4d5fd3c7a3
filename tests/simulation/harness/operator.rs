//! An operator who causes faults and mends them, often before the cluster has recovered from the last one.

use std::collections::BTreeMap;
use std::sync::Arc;

use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use support::random::Random;

use crate::checker;
use crate::harness::boxes::{BALANCER, Boxes};
use crate::harness::decisions::{Change, Decisions};
use crate::harness::device::{Habit, Plant, Stage};
use crate::harness::features::Feature;
use crate::harness::history::{Incident, Seconds};
use crate::harness::isolation::setting;
use crate::harness::journal::Journal;
use crate::harness::nodes::Nodes;
use crate::harness::wiring::{LINKED_WITHIN, Wiring};
use crate::harness::world::{Contention, Contents, EPOCH_MS, HostId, Line, Millis, Starvation};

/// The longest time until no session moves, before the first fault.
const MOVES_END_WITHIN: Millis = 60_000;
/// The most members of a cluster.
const MEMBERS_MAX: usize = 5;
/// The longest time that a stop, a start or a drain may take.
const PATIENCE: Millis = 300_000;
/// A network link that is long, thin and lossy.
const POOR: Line = Line { delay: 40, loss: 0.1, rate: 100 };
/// The event `stutter`: a virtual machine that hardly gets its processor. Computation takes no time here, so the
/// 30 ms of a real turn become a few, which end in the middle of an exchange with other nodes.
pub const STUTTER: Starvation = Starvation { runs: 1..8, rests: 1_000..2_000 };
/// A node that answers everything, but late.
const SLOW_NODE: Starvation = Starvation { runs: 5..20, rests: 50..300 };
/// The delays of the tasks of any real machine, and of one that is starved.
const BUSY: Contention = Contention { share: 0.02, longest: 30 };
const STARVED: Contention = Contention { share: 0.3, longest: 8 };
/// Each node has a replica after so many times [`History::notice`](crate::harness::history::History::notice) without faults.
const NOTICES_UNTIL_REPLICATED: Millis = 6;
/// The number of the step that ends a node before the calm phase.
const DEATH_STEP: u64 = 999;
/// How far ahead a clock is that is far ahead.
pub const MONTH: i64 = 30 * 24 * 3_600_000;
/// The errors of clocks, from seconds to years.
const CLOCK_ERRORS: [i64; 8] =
    [-120 * MONTH, -28_800_000, -300_000, -2_000, 20_000, 300_000, 28_800_000, 24 * MONTH];

/// A fault of a node, which lasts for some time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Fault {
    /// It gets SIGTERM.
    Stop,
    /// It gets SIGKILL.
    Kill,
    /// Its machine loses its power.
    PowerOff,
    /// Its machine loses its power, and comes back with an empty disk.
    LoseDisk,
    /// Its machine is lost for good, and the operator says `forget`.
    Forget,
    /// It gets SIGTERM, and comes back with an earlier snapshot of its data directory.
    OldDisk,
    /// It gets SIGTERM, and comes back with a flipped bit in its stored state.
    Damage,
    /// It gets SIGSTOP. If its number is even, its machine sleeps instead.
    Pause,
    /// The node is suspended again and again, and [runs only for a moment](STUTTER) in between.
    Stutter,
    /// The node is [steadily slow](SLOW_NODE).
    SlowNode,
    /// No write to its disk returns.
    HangingDisk,
    /// It gets SIGTERM and is started at once. When it is ready, the next node follows.
    RollingRestart,
    /// It is drained and leaves.
    Drain,
    /// It leaves without a drain.
    Leave,
    /// It is a new member.
    Add,
    /// It reaches no other node.
    Cut,
    /// It reaches no other node and no device.
    Unplug,
    /// Its site reaches no other one.
    CutSite,
    /// It does not reach this node.
    CutFrom(HostId),
    /// Its network links to other nodes are [poor](POOR).
    PoorLines,
    SlowDisk,
    FullDisk,
    /// Its wall clock is ahead by so many milliseconds.
    ClockJump(i64),
    /// It and this node reach each other, and no further node.
    Split(HostId),
    /// It gets SIGKILL just after it has acknowledged a publish.
    BusyKill,
    /// So do all nodes with it.
    AllKilled,
    /// Its site reaches no other one for a minute or two. With `true`, another node is drained meanwhile.
    Outage(bool),
    /// The next two reads of its disk fail.
    FailingReads,
    /// The next two syncs of its disk fail.
    FailingSyncs,
    /// It gets SIGTERM, and starts with a wall clock that is ahead by so many milliseconds. The clock is set right when it is ready.
    WrongStart(i64),
    /// Its machine and that of its keeper are lost at once. With `true`, it is forgotten, and otherwise comes back empty.
    LoseBoth(bool),
    /// It reaches no other node, and loses its disk before it does again.
    LoseIsolated,
    /// It gets another address.
    Readdress,
    /// The operator changes something through its API.
    Decide(Change),
    /// The [wiring](crate::harness::wiring) of all nodes changes. They stay connected.
    Rewire,
}

impl Fault {
    /// Returns the name of the fault, without its parameter.
    pub fn name(self) -> String {
        format!("{self:?}").split('(').next().expect("a name").to_owned()
    }
}

/// One action of the operator.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Step {
    pub number: u64,
    /// The time since the step before. A scenario has its own.
    #[serde(skip)]
    pub after: Millis,
    pub fault: Fault,
    /// Chooses the node among the members.
    pub choice: usize,
    pub lasts: Millis,
}

impl Step {
    /// Returns a step at random. It does not depend on the steps before, so that these can be left out.
    pub fn random(seed: u64, number: u64) -> Step {
        use Fault::*;
        let mut random = Random::of(seed, 1000 + number);
        let (other, ahead) = (random.below(MEMBERS_MAX), *random.one_of(&CLOCK_ERRORS));
        let faults = [
            Stop,
            Stop,
            Stop,
            Kill,
            Kill,
            PowerOff,
            LoseDisk,
            LoseDisk,
            OldDisk,
            Pause,
            RollingRestart,
            Drain,
            Leave,
            Add,
            Cut,
            Cut,
            Unplug,
            CutFrom(other),
            PoorLines,
            SlowDisk,
            FullDisk,
            ClockJump(ahead),
            Forget,
            Damage,
        ];
        Step {
            number,
            after: *random.one_of(&[300, 2_000, 6_000, 10_000, 20_000, 45_000, 90_000])
                + random.number() % 1000,
            fault: *random.one_of(&faults),
            choice: random.below(60),
            lasts: *random.one_of(&[0, 0, 2_000, 5_000, 30_000, 30_000, 90_000]),
        }
    }

    /// Returns this step with a fifth of its times.
    pub fn hastened(self) -> Step {
        Step { after: self.after / 5, lasts: self.lasts / 5, ..self }
    }

    /// Returns this step, or in half of the cases one with a fault of a starved, broken or clockless machine.
    pub fn on_real_machine(self, seed: u64) -> Step {
        use Fault::*;
        let mut random = Random::of(seed, u64::MAX / 2 - self.number);
        let start_in_1970 = WrongStart(-EPOCH_MS.cast_signed());
        match (random.below(2), *random.one_of(&[Stutter, Stutter, SlowNode, HangingDisk, start_in_1970])) {
            (0, _) => self,
            (_, fault @ WrongStart(_)) => Step { fault, ..self },
            (_, fault) => Step { fault, lasts: self.lasts.max(*random.one_of(&[5_000, 20_000])), ..self },
        }
    }

    /// Like [`Step::random`], but a third of the steps have one of the faults that it never has.
    pub fn rare(seed: u64, number: u64, has_sites: bool) -> Step {
        use Fault::*;
        let (step, mut random) = (Step::random(seed, number), Random::of(seed, u64::MAX - number));
        let apart = if has_sites { Outage(random.below(2) == 0) } else { Split(0) };
        let faults = [
            Split(0),
            apart,
            apart,
            BusyKill,
            AllKilled,
            AllKilled,
            FailingReads,
            FailingSyncs,
            WrongStart(MONTH),
            WrongStart(*random.one_of(&CLOCK_ERRORS)),
            LoseBoth(random.below(2) == 0),
            LoseIsolated,
        ];
        match (random.below(3), *random.one_of(&faults)) {
            (0, fault @ (FailingReads | FailingSyncs)) => {
                Step { fault, lasts: step.lasts.max(5_000), ..step }
            }
            (0, fault) => Step { fault, ..step },
            _ => step,
        }
    }
}

pub struct Operator {
    pub nodes: Nodes,
    pub boxes: Boxes,
    pub decisions: Decisions,
    plant: Arc<Mutex<Plant>>,
    /// The faults that are not over, by their node.
    open: BTreeMap<HostId, OpenFault>,
    holders: checker::HolderWatch,
    /// With `STOP=0`, a run goes on after a breach, and so shows what follows from it.
    stops_at_breach: bool,
    /// The nodes that a rolling restart has still to reach, and the step that has begun it.
    rolling: (Vec<HostId>, u64),
    /// The steps that follow from earlier ones, with their times.
    later: Vec<(Millis, Step)>,
    /// A snapshot of each data directory.
    snapshots: BTreeMap<HostId, Contents>,
    last_node: HostId,
    /// The graph of the nodes, unless each reaches all others.
    wiring: Option<Wiring>,
}

struct OpenFault {
    /// Its index in the history.
    incident: usize,
    fault: Fault,
    mend_at: Millis,
    is_mended: bool,
    /// The fault that begins at the moment at which this one ends.
    then: Option<(u64, Fault)>,
}

impl Operator {
    /// Starts a cluster with this many nodes.
    pub fn new(mut nodes: Nodes, count: usize, plant: Arc<Mutex<Plant>>, seed: u64) -> Operator {
        let mut wiring = nodes.features.contains(&Feature::Mesh).then(|| Wiring::new(seed, nodes.layout));
        for node in 1..=count {
            let members = nodes.members();
            wiring.iter_mut().for_each(|it| it.attach(&mut nodes.world.network(), node, &members, &members));
            nodes.start(node);
            assert!(nodes.run_until(PATIENCE, |nodes| nodes.is_ready(node)), "n{node} does not start");
        }
        plant.lock().nodes = nodes.members();
        let boxed = plant.lock().history.devices_with(Habit::Boxed);
        let boxes = Boxes::start(&mut nodes, &boxed, plant.clone(), seed);
        let (decisions, open, rolling, later, snapshots) = Default::default();
        Operator {
            nodes,
            boxes,
            decisions,
            plant,
            open,
            holders: checker::HolderWatch::default(),
            stops_at_breach: setting("STOP") != Some(0),
            rolling,
            later,
            snapshots,
            last_node: count,
            wiring,
        }
    }

    pub fn now(&self) -> Millis {
        self.nodes.world.now()
    }

    /// Begins or ends the delays that the tasks of real machines have, if the scenario has these.
    pub fn set_machines_busy(&mut self, are_busy: bool) {
        if !self.nodes.features.contains(&Feature::RealMachines) {
            return;
        }
        for node in self.nodes.members() {
            self.nodes.world.set_contention(node, are_busy.then_some(BUSY));
        }
    }

    /// Returns whether the history has a breach. Then no more time passes, and no further step is taken.
    pub fn has_stopped(&self) -> bool {
        self.plant.lock().history.is_stopped
    }

    /// Judges the history so far, if a device or a node has just seen something that needs an excuse.
    fn look_for_breach(&mut self) {
        if !self.stops_at_breach {
            return;
        }
        let (now, Plant { history, is_suspect, .. }) = (self.now(), &mut *self.plant.lock());
        Journal::with(|journal| std::mem::swap(journal, &mut history.journal));
        let is_known_fault = std::mem::take(&mut history.journal.is_suspect) && history.seeks_known_faults;
        if self.holders.poll(history, now) | std::mem::take(is_suspect) | is_known_fault {
            self.open.values().for_each(|open| history.incidents[open.incident].time.end = now);
            history.is_stopped = true;
            history.is_stopped = !checker::findings(history).is_empty();
        }
        Journal::with(|journal| std::mem::swap(journal, &mut history.journal));
    }

    /// Lets time pass, and mends the faults whose time is over.
    pub fn wait(&mut self, time: Millis) {
        let end = self.now() + time;
        while self.now() < end && !self.has_stopped() {
            let is_busy = !self.open.is_empty() || !self.rolling.0.is_empty();
            self.nodes.world.run((end - self.now()).min(if is_busy { 50 } else { 1000 }));
            self.look_for_breach();
            if self.has_stopped() {
                return;
            }
            self.boxes.review(&mut self.nodes);
            self.review_wiring();
            let now = self.now();
            for (_, step) in self.later.extract_if(.., |(at, _)| *at <= now).collect::<Vec<_>>() {
                self.take(step);
            }
            for node in self.open.keys().copied().collect::<Vec<_>>() {
                self.review(node);
            }
            if !self.open.values().any(|open| open.fault == Fault::RollingRestart)
                && let Some(node) = self.rolling.0.pop()
            {
                self.cause(self.rolling.1, Fault::RollingRestart, node, 0);
            }
        }
    }

    /// Changes the wiring if it is time, while the devices work.
    fn review_wiring(&mut self) {
        if self.wiring.is_none() || !self.boxes.is_troubled {
            return;
        }
        let (members, sound, now) = (self.nodes.members(), self.sound_members(), self.now());
        if self.wiring.as_mut().is_some_and(|it| it.review(&mut self.nodes.world.network(), &members, &sound))
        {
            let (fault, others, has_disk) = (Fault::Rewire, Vec::new(), self.nodes.have_disks);
            let incident = Incident {
                step: 0,
                fault,
                node: 0,
                time: now..now,
                others,
                ended: None,
                has_disk,
                had_replica: true,
                is_relay: false,
            };
            self.plant.lock().history.incidents.push(incident);
        }
    }

    /// Returns the share of packets that the worst cable loses, if the nodes are wired.
    pub fn loss_of_wiring(&self) -> Option<f64> {
        self.wiring.as_ref().map(Wiring::loss)
    }

    /// Returns the members that have had the time to link to their neighbours since their last fault.
    fn sound_members(&self) -> Vec<HostId> {
        let (incidents, now) = (&self.plant.lock().history.incidents, self.now());
        let is_recent = |node| {
            incidents
                .iter()
                .any(|it| it.node == node && it.fault.parts() && now < it.time.end + LINKED_WITHIN)
        };
        let is_open = |node| self.open.get(&node).is_some_and(|open| open.fault.parts());
        self.nodes.members().into_iter().filter(|node| !is_open(*node) && !is_recent(*node)).collect()
    }

    /// Waits until all faults are over, and has all former members forgotten.
    pub fn finish(&mut self) {
        self.boxes.is_troubled = false;
        let began = self.now();
        while !self.open.is_empty() || !self.rolling.0.is_empty() || !self.later.is_empty() {
            // A drain has no deadline while the devices fill the network.
            if self.now() > began + PATIENCE {
                let stage = &mut self.plant.lock().stage;
                *stage = Stage::Settling.max(*stage);
            }
            let open = Vec::from_iter(self.open.iter().map(|(node, it)| (node, it.fault)));
            assert!(self.now() < began + 2 * PATIENCE, "nodes do not get over their faults: {open:?}");
            self.wait(1000);
            if self.has_stopped() {
                return;
            }
        }
        // A request ends with the node that has got it, and a node that waits for its keeper stops in place of leaving.
        let members = self.nodes.members();
        for node in (1..=self.last_node).filter(|node| !members.contains(node)) {
            self.nodes.forget(node);
        }
    }

    /// Takes the power from a node, unless the others need it. No device tries it again, and it is forgotten after this time.
    pub fn lose_for_good(&mut self, choice: usize, lasts: Millis) {
        self.take(Step { number: DEATH_STEP, after: 0, fault: Fault::Forget, choice, lasts });
        self.plant.lock().nodes.retain(|node| self.nodes.world.is_running(*node));
    }

    /// Takes a snapshot of each data directory, and a backup.
    pub fn take_snapshots(&mut self) {
        if self.nodes.features.contains(&Feature::Decisions) {
            // An export waits for a moving session on its own thread, and no simulated time passes meanwhile.
            self.nodes.run_until(MOVES_END_WITHIN, |_| !Journal::with(|journal| journal.has_open_move()));
            self.decisions.export(&mut self.nodes);
        }
        self.plant.lock().history.snapshots_taken = self.now();
        for node in self.nodes.members() {
            self.snapshots.insert(node, self.nodes.world.disk(node).snapshot());
        }
    }

    /// Does a step, unless it makes no sense now.
    pub fn take(&mut self, step: Step) {
        if self.has_stopped() {
            return;
        }
        let members = self.nodes.members();
        let node = members[step.choice % members.len()];
        match step.fault {
            Fault::Add if members.len() < MEMBERS_MAX + self.further_members() && self.may_part(None) => {
                self.last_node += 1;
                let sound = self.sound_members();
                if let Some(wiring) = &mut self.wiring {
                    wiring.attach(&mut self.nodes.world.network(), self.last_node, &sound, &members);
                }
                self.cause(step.number, Fault::Add, self.last_node, 0);
            }
            Fault::RollingRestart if self.rolling.0.is_empty() => self.rolling = (members, step.number),
            Fault::CutFrom(other) if members[other % members.len()] != node => {
                self.cause(step.number, Fault::CutFrom(members[other % members.len()]), node, step.lasts);
            }
            Fault::Split(_) => {
                let partner = members[(step.choice + 1) % members.len()];
                if members.len() > 2 && !self.open.contains_key(&node) && !self.open.contains_key(&partner) {
                    self.cause(step.number, Fault::Split(partner), node, step.lasts);
                    self.cause(step.number, Fault::Split(node), partner, step.lasts);
                }
            }
            Fault::LoseBoth(is_forgotten) => {
                let keeper = self.nodes.keeper_of(node);
                self.cause(
                    step.number,
                    if is_forgotten { Fault::Forget } else { Fault::LoseDisk },
                    node,
                    step.lasts,
                );
                keeper
                    .into_iter()
                    .for_each(|keeper| self.cause(step.number, Fault::LoseDisk, keeper, step.lasts));
            }
            Fault::LoseIsolated => {
                self.cause(step.number, Fault::Cut, node, step.lasts.max(5_000));
                let cut = self.open.get_mut(&node).filter(|open| open.fault == Fault::Cut);
                cut.into_iter().for_each(|open| open.then = Some((step.number, Fault::LoseDisk)));
            }
            Fault::Decide(change) => {
                if self.open.get(&node).is_none_or(|it| !it.fault.ends_process())
                    && self.nodes.ask(node, |_| ()).is_some()
                {
                    println!("decision: {} n{node} {change:?}", Seconds(self.now()));
                    let imported = (change == Change::Import).then(|| self.now());
                    self.plant.lock().history.imports.extend(imported);
                    self.decisions.make(change, &mut self.nodes, node);
                }
            }
            Fault::BusyKill => {
                self.await_acknowledgement(node);
                self.cause(step.number, Fault::Kill, node, step.lasts);
            }
            Fault::AllKilled if self.nodes.have_disks => {
                self.await_acknowledgement(node);
                let whole: Vec<_> = members.into_iter().filter(|it| !self.open.contains_key(it)).collect();
                whole.into_iter().for_each(|node| self.begin(step.number, Fault::Kill, node, step.lasts));
            }
            Fault::Outage(drains) => {
                self.cause(step.number, Fault::CutSite, node, 60_000 + step.lasts / 2);
                let drain = Step { fault: Fault::Drain, choice: step.choice + 1, lasts: 0, ..step };
                self.later.extend(drains.then_some((self.now() + 45_000, drain)));
            }
            Fault::Add | Fault::RollingRestart | Fault::CutFrom(_) | Fault::AllKilled => {}
            fault => self.cause(step.number, fault, node, step.lasts),
        }
    }

    fn further_members(&self) -> usize {
        self.nodes.layout.map_or(2 * usize::from(self.wiring.is_some()), |layout| layout.sites)
    }

    /// Returns whether the wiring keeps all other nodes connected without this one.
    fn may_part(&self, node: Option<HostId>) -> bool {
        self.wiring.as_ref().is_none_or(|wiring| {
            let sound: Vec<_> = self.sound_members().into_iter().filter(|it| Some(*it) != node).collect();
            wiring.connects(&self.nodes.members(), &sound)
        })
    }

    /// Lets time pass until a device has got an acknowledgement from a node, for two seconds at most.
    fn await_acknowledgement(&mut self, node: HostId) {
        self.plant.lock().busy.clear();
        let end = self.now() + 2_000;
        while self.now() < end && !self.plant.lock().busy.contains(&node) {
            self.nodes.world.run(5);
        }
    }

    /// Returns whether a node's sessions must have a replica: no fault is recent, and its site has another node. Sooner than that,
    /// the node is held to its word. So its metric can end an excuse, but never gives one.
    fn has_copy(&mut self, node: HostId) -> bool {
        let says_so = self.nodes.metric(node, "session_copies") == Some(2.0);
        let (history, members) = (&self.plant.lock().history, self.nodes.members());
        let replicated = |it: &Incident| match it.fault {
            Fault::ClockJump(_) => 0,
            Fault::Rewire => it.time.end + history.notice,
            _ => it.time.end + NOTICES_UNTIL_REPLICATED * history.notice,
        };
        let is_calm = self.open.is_empty() && history.incidents.iter().all(|it| replicated(it) < self.now());
        says_so
            || is_calm
                && members.iter().any(|it| *it != node && history.site_of(*it) == history.site_of(node))
    }

    /// Returns whether a fault can happen to a node. One node always runs, and two stay members.
    fn is_possible(&self, fault: Fault, node: HostId) -> bool {
        let others: Vec<_> = self.nodes.members().into_iter().filter(|other| *other != node).collect();
        let has = |other: &HostId, is: fn(Fault) -> bool| self.open.get(other).is_some_and(|it| is(it.fault));
        let is_needed = others.iter().all(|other| has(other, Fault::ends_process));
        let staying = others
            .iter()
            .filter(|other| !has(other, |it| matches!(it, Fault::Drain | Fault::Leave | Fault::Forget)));
        !self.open.contains_key(&node)
            && (fault == Fault::Add || self.nodes.members().contains(&node))
            && !(fault.ends_process() && is_needed)
            && (!self.is_relay(fault, node) || self.may_fail_relay(fault))
            && match fault {
                // A named network decides all ways between the nodes.
                Fault::PoorLines => Feature::network(&self.nodes.features).is_none(),
                // The last node of a site stays, because other sites may be reached only through it.
                Fault::Drain | Fault::Leave | Fault::Forget if let Some(layout) = self.nodes.layout => {
                    staying.clone().any(|other| layout.site_of(*other) == layout.site_of(node))
                }
                Fault::Drain | Fault::Leave | Fault::Forget => staying.count() >= 2,
                Fault::OldDisk => self.nodes.have_disks && self.snapshots.contains_key(&node),
                Fault::SlowDisk
                | Fault::HangingDisk
                | Fault::FullDisk
                | Fault::Damage
                | Fault::FailingReads
                | Fault::FailingSyncs => self.nodes.have_disks,
                _ => true,
            }
    }

    /// Returns whether a fault of a node would keep other nodes from reaching each other. The first node is outside each NAT.
    fn is_relay(&self, fault: Fault, node: HostId) -> bool {
        let has_nat = Feature::network(&self.nodes.features).is_some_and(|it| it.behind_nat > 1);
        fault.parts() && (has_nat && node == 1 || !self.may_part(Some(node)))
    }

    fn may_fail_relay(&self, fault: Fault) -> bool {
        let is_for_good = matches!(fault, Fault::Drain | Fault::Leave | Fault::Forget);
        !is_for_good && (self.wiring.is_none() || self.nodes.features.contains(&Feature::FailedRelays))
    }

    fn cause(&mut self, step: u64, fault: Fault, node: HostId, lasts: Millis) {
        if self.is_possible(fault, node) {
            self.begin(step, fault, node, lasts);
        }
    }

    fn begin(&mut self, step: u64, fault: Fault, node: HostId, lasts: Millis) {
        let now = self.now();
        let had_replica = self.has_copy(node) || fault == Fault::Add;
        let others = self.nodes.members().into_iter().filter(|other| *other != node).collect();
        let incident = Incident {
            step,
            fault,
            node,
            time: now..now,
            others,
            ended: None,
            has_disk: self.nodes.have_disks,
            had_replica,
            is_relay: self.is_relay(fault, node),
        };
        match fault {
            Fault::Stop | Fault::OldDisk | Fault::Damage | Fault::RollingRestart | Fault::WrongStart(_) => {
                self.nodes.terminate(node)
            }
            Fault::Kill => self.nodes.world.kill(node),
            Fault::PowerOff | Fault::LoseDisk | Fault::Forget => self.nodes.world.power_off(node),
            Fault::Drain | Fault::Leave if !self.nodes.leave(node, fault == Fault::Drain) => return,
            fault => self.switch(fault, node, true),
        }
        let incidents = &mut self.plant.lock().history.incidents;
        let open = OpenFault {
            incident: incidents.len(),
            fault,
            mend_at: now + lasts,
            is_mended: false,
            then: None,
        };
        self.open.insert(node, open);
        incidents.push(incident);
    }

    /// Begins or ends a fault that leaves the process alone.
    fn switch(&mut self, fault: Fault, node: HostId, is_on: bool) {
        let (world, layout) = (&mut self.nodes.world, self.nodes.layout);
        if let (Fault::CutSite, Some(layout)) = (fault, layout) {
            let (cut_sites, site) = (&mut self.plant.lock().cut_sites, layout.site_of(node));
            match cut_sites.iter().position(|it| *it == site).filter(|_| !is_on) {
                Some(at) => _ = cut_sites.remove(at),
                None => cut_sites.push(site),
            }
            let (inside, outside): (Vec<_>, Vec<_>) =
                (1..30).partition(|it| layout.site_of(*it) == layout.site_of(node));
            let ways = inside
                .iter()
                .flat_map(|one| outside.iter().flat_map(|other| [(*one, *other), (*other, *one)]));
            return ways.for_each(|way| world.network().cut(way, is_on));
        }
        let others = match fault {
            Fault::CutFrom(other) => other..other + 1,
            Fault::Unplug => 0..usize::from(u8::MAX),
            _ => 1..BALANCER,
        };
        let ways = others
            .filter(|other| *other != node && fault != Fault::Split(*other))
            .flat_map(|other| [(node, other), (other, node)]);
        match (fault, is_on) {
            (Fault::Pause, true) => world.pause(node),
            (Fault::Pause, false) if node.is_multiple_of(2) => world.wake(node),
            (Fault::Pause, false) => world.resume(node),
            (Fault::Stutter | Fault::SlowNode, true) => {
                world.starve(node, Some(if fault == Fault::Stutter { STUTTER } else { SLOW_NODE }));
                world.set_contention(node, Some(STARVED));
                self.plant.lock().starved.insert(node);
            }
            (Fault::Stutter | Fault::SlowNode, false) => {
                world.starve(node, None);
                world.set_contention(node, Some(BUSY));
                self.plant.lock().starved.remove(&node);
            }
            (Fault::HangingDisk, _) => world.disk(node).hangs = is_on,
            (Fault::Cut | Fault::Unplug | Fault::CutFrom(_) | Fault::Split(_), _) => {
                ways.for_each(|way| world.network().cut(way, is_on))
            }
            (Fault::PoorLines, true) => world.network().lines.extend(ways.map(|way| (way, POOR))),
            (Fault::PoorLines, false) => {
                world.network().lines.retain(|(from, to), _| ![from, to].contains(&&node));
                layout.inspect(|it| it.lay(&mut world.network(), node, 1..=self.last_node));
            }
            (Fault::Readdress, true) => self.nodes.lease(node),
            (Fault::SlowDisk, _) => world.disk(node).slowness = if is_on { 700 } else { 0 },
            (Fault::FullDisk, _) => world.disk(node).is_full = is_on,
            (Fault::FailingReads, _) => world.disk(node).failing_reads = if is_on { 2 } else { 0 },
            (Fault::FailingSyncs, _) => world.disk(node).failing_syncs = if is_on { 2 } else { 0 },
            (Fault::ClockJump(ahead), _) => world.set_clock(node, if is_on { ahead } else { 0 }),
            _ => {}
        }
    }

    /// Mends a fault if its time is over, and notes when the node is ready again.
    fn review(&mut self, node: HostId) {
        let (now, is_running) = (self.now(), self.nodes.world.is_running(node));
        let OpenFault { incident, fault, mend_at, is_mended, then } = self.open[&node];
        if !is_mended {
            if !is_running {
                self.plant.lock().history.incidents[incident].ended.get_or_insert(now);
            }
            if now < mend_at || fault.ends_process() && is_running {
                return;
            }
            if fault == Fault::Forget && !self.nodes.forget(node) {
                return;
            }
            self.repair(fault, node);
            self.open.entry(node).and_modify(|open| open.is_mended = true);
        }
        // An empty node waits for all its seeds if no other node has the cluster's state. So the operator corrects its list.
        if self.nodes.members().contains(&node)
            && !self.nodes.is_ready(node)
            && self.nodes.has_former_member_as_seed(node)
            && now > mend_at + PATIENCE / 10
        {
            self.nodes.world.kill(node);
            self.nodes.start(node);
        }
        if !self.nodes.members().contains(&node) || self.nodes.is_ready(node) {
            self.open.remove(&node);
            if matches!(fault, Fault::WrongStart(_)) {
                self.nodes.world.set_clock(node, 0);
            }
            let mut plant = self.plant.lock();
            plant.history.incidents[incident].time.end = now;
            plant.nodes = self.nodes.members();
            drop(plant);
            then.into_iter().for_each(|(step, fault)| self.cause(step, fault, node, 2_000));
        }
    }

    fn repair(&mut self, fault: Fault, node: HostId) {
        match fault {
            // A node that has reached no other one has stopped instead, and is started again.
            Fault::Drain | Fault::Leave if self.nodes.has_stopped(node) => {}
            Fault::Drain | Fault::Leave | Fault::Forget => return self.nodes.remove(node),
            Fault::LoseDisk => self.nodes.world.disk(node).restore(Contents::new()),
            Fault::Damage => {
                let mut random = Random::of(self.now(), node as u64);
                self.nodes.world.disk(node).flip_bit(&mut random);
            }
            Fault::WrongStart(ahead) => self.nodes.world.set_clock(node, ahead),
            Fault::OldDisk => self.nodes.world.disk(node).restore(self.snapshots[&node].clone()),
            fault => self.switch(fault, node, false),
        }
        if !self.nodes.world.is_running(node) {
            self.nodes.start(node);
        }
    }
}

impl Fault {
    /// Returns whether the node may pass nothing on for others.
    pub fn parts(self) -> bool {
        use Fault::*;
        self.ends_process()
            || matches!(self, Add | Pause | Stutter | Cut | Unplug | CutFrom(_) | Split(_) | PoorLines)
    }

    /// Returns whether the node's process stands still for seconds.
    pub fn suspends(self) -> bool {
        matches!(self, Fault::Pause | Fault::Stutter)
    }

    /// Returns whether the node's process ends.
    pub fn ends_process(self) -> bool {
        use Fault::*;
        matches!(
            self,
            Stop | Kill
                | PowerOff
                | LoseDisk
                | OldDisk
                | Damage
                | RollingRestart
                | Drain
                | Leave
                | Forget
                | WrongStart(_)
        )
    }
}
