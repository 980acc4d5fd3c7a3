//! The nodes of the model, their drivers, and the laws. Gossip takes no time here, and no keeper passes a replica on.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use rumormq_gossip::{Incarnation, IncarnationId, NodeName};

use super::node::{Disk, Node, Process, Replica};
use crate::{
    DepartedNodeTakeover, KeeperDuty, KeeperNames, KeeperObservation, KeeperStep, LifecycleStep, NodePhase,
    QuestionPath, QuestionRoundStep, RecoveredIncarnations, RecoveryAnswer, RecoveryStage, RecoveryView,
    ReplicaSummary, ReplicaTakeoverStage, RoundAnswers, SupersededDiskData, TakeoverAnswer,
};

pub struct World {
    now: Instant,
    nodes: Vec<Node>,
    cut_off: BTreeSet<usize>,
    /// The incarnations whose routes count, with the keepers that they have named.
    routed: BTreeMap<IncarnationId, KeeperNames>,
    /// The last complete replica of each incarnation.
    whole: BTreeMap<IncarnationId, u64>,
    /// The incarnations whose replicas were taken over, and those that were recovered or reported lost.
    taken: BTreeSet<IncarnationId>,
    accounted: BTreeSet<IncarnationId>,
    /// The acknowledged messages, without those whose only place was destroyed.
    owed: BTreeSet<u32>,
    has_lost_disk: bool,
    /// The node that is being forgotten, and the incarnation that was told so.
    forgetting: Option<(usize, IncarnationId, DepartedNodeTakeover)>,
    numbers: u32,
}

#[derive(Clone, Copy, Debug)]
pub enum Task {
    Serve,
    Ask,
    Keep,
}

#[derive(Clone, Copy, Debug)]
pub enum Fault {
    /// The node begins to stop, or the others learn of that.
    Stop,
    Kill,
    Restart,
    /// The node is cut off, or is back.
    Cut,
    LoseDisk,
    /// The node loses its disk, and strays until its next fault.
    Stray,
    Forget,
}

impl Task {
    pub const ALL: [Task; 3] = [Task::Serve, Task::Ask, Task::Keep];
}

impl Fault {
    pub const ALL: [Fault; 12] = {
        use Fault::*;
        [Stop, Stop, Kill, Restart, Restart, Restart, Restart, Cut, Cut, LoseDisk, Stray, Forget]
    };
}

impl World {
    pub fn new(count: usize) -> World {
        let now = Instant::now();
        let nodes = (0..count)
            .map(|at| Node::start(incarnation_id(&format!("n{at}@h")), Disk::default(), now))
            .collect();
        let (cut_off, routed, whole, taken, accounted, owed) = Default::default();
        let mut world = World {
            now,
            nodes,
            cut_off,
            routed,
            whole,
            taken,
            accounted,
            owed,
            has_lost_disk: false,
            forgetting: None,
            numbers: 0,
        };
        (0..count).for_each(|at| world.join(at));
        world.heal();
        world
    }

    pub fn suffer(&mut self, at: usize, fault: Fault) {
        let node = &mut self.nodes[at];
        match (node.process, fault) {
            (Process::Forgotten, _) => {}
            (Process::Strays, _) => self.meet_cluster(at),
            (Process::Runs, Fault::Stop) if node.life.phase() == NodePhase::Stopping => {
                node.process = Process::Stops
            }
            (_, Fault::Stop) => node.life.handle_stop(),
            (_, Fault::Kill) => node.process = Process::Down,
            (_, Fault::Restart) => self.restart(at, Process::Runs),
            (_, Fault::Cut) => _ = self.cut_off.insert(at) || self.cut_off.remove(&at),
            _ if self.has_lost_disk => {}
            (_, Fault::LoseDisk | Fault::Stray) => {
                self.destroy_disk(at);
                self.restart(at, if matches!(fault, Fault::Stray) { Process::Strays } else { Process::Runs });
            }
            (_, Fault::Forget) => {
                node.process = Process::Forgotten;
                self.forgetting = Some((at, node.me.clone(), DepartedNodeTakeover::default()));
                self.destroy_disk(at);
            }
        }
        self.check();
    }

    pub fn work(&mut self, at: usize, task: Task, pause: Duration) {
        self.now += pause;
        match (self.nodes[at].process, task) {
            (Process::Down | Process::Forgotten, _) => return,
            (_, Task::Serve) => self.serve(at),
            (_, Task::Ask) => {
                self.ask(at);
                self.forget(at);
            }
            (_, Task::Keep) => self.keep(at),
        }
        self.check();
    }

    /// Ends all faults. Then all nodes have to settle, and each message has to be in the state of one.
    pub fn heal(&mut self) {
        self.cut_off.clear();
        let members = Vec::from_iter(self.all().filter(|at| self.nodes[*at].process != Process::Forgotten));
        for &at in &members {
            if self.nodes[at].process != Process::Runs || self.nodes[at].life.phase() == NodePhase::Stopping {
                self.suffer(at, Fault::Restart);
            }
        }
        let is_calm = (0..20).any(|_| {
            for task in Task::ALL {
                members.iter().for_each(|at| self.work(*at, task, Duration::from_millis(200)));
            }
            let is_calm = |Node { life, .. }: &Node| {
                (life.phase(), life.settlement()) == (NodePhase::Serving, RecoveryStage::Done)
            };
            members.iter().all(|at| is_calm(&self.nodes[*at]))
                && self.routed.len() == members.len()
                && self.replicas().count() == members.len()
        });
        assert!(is_calm, "a start does not settle, or a copy stays");
        assert!(
            self.owed.iter().all(|it| self.nodes.iter().any(|node| node.has(*it))),
            "a message stays in a copy"
        );
    }

    fn check(&self) {
        let is_kept = |message: &u32| {
            self.nodes.iter().any(|node| node.has(*message))
                || self.replicas().any(|replica| replica.state.messages.contains(message))
        };
        assert!(self.owed.iter().all(is_kept), "the last place of a message has dropped it");
        for of in self.needed_replicas().map(|replica| &replica.kept.head.of) {
            assert!(self.routed.contains_key(of), "the routes of {of} are gone, and its copy is untaken");
            let node = &self.nodes[self.index(&of.name)];
            let serves =
                node.me != *of && node.process == Process::Runs && node.life.phase() == NodePhase::Serving;
            assert!(
                !serves || node.keeps_publishes,
                "the sessions of {of} miss the publishes of {}",
                node.me
            );
        }
    }

    // The network.

    fn all(&self) -> std::ops::Range<usize> {
        0..self.nodes.len()
    }

    fn index(&self, name: &NodeName) -> usize {
        self.nodes.iter().position(|node| node.me.name == *name).expect("a node of the world")
    }

    fn hears(&self, one: usize, other: usize) -> bool {
        let is_there = |at: usize| {
            matches!(self.nodes[at].process, Process::Runs | Process::Stops) && !self.cut_off.contains(&at)
        };
        one != other && is_there(one) && is_there(other)
    }

    /// Returns the nodes that this one asks, beginning with the next.
    fn reachable(&self, at: usize) -> Vec<usize> {
        let others = self.all().map(|step| (at + step) % self.nodes.len());
        others.filter(|other| self.hears(at, *other) && self.nodes[*other].process == Process::Runs).collect()
    }

    fn members(&self) -> BTreeSet<NodeName> {
        self.routed.keys().map(|start| start.name.clone()).collect()
    }

    fn replicas(&self) -> impl Iterator<Item = &Replica> {
        self.nodes.iter().flat_map(|node| node.disk.replicas.values())
    }

    /// Returns the last replica of each incarnation, unless it is taken over.
    fn needed_replicas(&self) -> impl Iterator<Item = &Replica> {
        self.replicas()
            .filter(|Replica { kept, .. }| kept.is_untaken() && self.whole[&kept.head.of] == kept.head.series)
    }

    fn earlier_starts(&self, of: &IncarnationId) -> Vec<IncarnationId> {
        self.routed.keys().filter(|start| start.name == of.name && *start != of).cloned().collect()
    }

    // Faults.

    fn restart(&mut self, at: usize, process: Process) {
        let Node { me, disk, .. } = &mut self.nodes[at];
        let me = IncarnationId { incarnation: Incarnation(me.incarnation.0 + 1), ..me.clone() };
        self.nodes[at] = Node { process, ..Node::start(me, std::mem::take(disk), self.now) };
        self.join(at);
    }

    fn join(&mut self, at: usize) {
        let reaches_any = self.nodes[at].process == Process::Strays || !self.reachable(at).is_empty();
        self.nodes[at].life.handle_synced(reaches_any, self.now);
        self.routed.insert(self.nodes[at].me.clone(), KeeperNames::default());
        self.save(at);
    }

    fn meet_cluster(&mut self, at: usize) {
        self.nodes[at].process = Process::Runs;
        let me = self.nodes[at].me.clone();
        for node in &mut self.nodes {
            let replicas = node.replicas();
            let has_earlier =
                replicas.iter().any(|replica| replica.is_untaken() && replica.head.of.name == me.name);
            assert_eq!(
                node.keeper.handle_settled(&me, &replicas),
                !has_earlier,
                "a keeper lets routes go that its copy needs"
            );
        }
        let steps = self.nodes[at].life.handle_late_join(self.now);
        self.live(at, steps);
    }

    fn destroy_disk(&mut self, at: usize) {
        (self.nodes[at].disk, self.has_lost_disk) = (Disk::default(), true);
        let replicas =
            self.needed_replicas().filter(|replica| replica.kept.head.of.name == self.nodes[at].me.name);
        let states =
            replicas.map(|replica| &replica.state).chain(self.nodes.iter().map(|node| &node.disk.state));
        self.owed = states.flat_map(|state| &state.messages).copied().collect();
    }

    // A node's own state.

    fn serve(&mut self, at: usize) {
        let (reaches_any, life) = (!self.reachable(at).is_empty(), &mut self.nodes[at].life);
        if reaches_any {
            life.handle_peer(self.now);
        }
        let steps = [
            life.handle_replication_work_left(Vec::new(), self.now),
            life.handle_announcements(false, true, self.now),
        ]
        .concat();
        self.live(at, steps);
        if self.nodes[at].life.phase() == NodePhase::Serving {
            self.numbers += 1;
            self.nodes[at].disk.state.messages.insert(self.numbers);
            self.owed.insert(self.numbers);
        }
        self.save(at);
    }

    /// Writes a batch, and gives it to the keeper, or all to a new one.
    fn save(&mut self, at: usize) {
        let me = self.nodes[at].me.clone();
        *self.nodes[at].disk.state.batches.entry(me.clone()).or_default() += 1;
        let mut able = self.reachable(at);
        able.retain(|other| self.nodes[*other].life.phase() != NodePhase::Stopping);
        let working = self.nodes[at].own_replica.take().and_then(|(keeper, id)| {
            let keeper = *able.iter().find(|other| self.nodes[**other].me == keeper)?;
            self.nodes[keeper].disk.replicas.get(&id)?.kept.is_untaken().then_some((keeper, id))
        });
        let names = self.routed.get_mut(&me).expect("a start that runs has routes");
        names.former = names.present.take().or(names.former.take());
        self.numbers += 1;
        let Some((keeper, id)) = working.or(able.first().map(|keeper| (*keeper, self.numbers.into()))) else {
            return;
        };
        names.present = Some(self.nodes[keeper].me.name.to_string());
        let replica = Replica::new(id, &me, self.nodes[at].disk.state.clone());
        self.nodes[keeper].disk.replicas.insert(id, replica);
        self.nodes[at].own_replica = Some((self.nodes[keeper].me.clone(), id));
        self.whole.insert(me, id);
    }

    fn ask(&mut self, at: usize) {
        let (now, node) = (self.now, &mut self.nodes[at]);
        if node.rounds.poll_pause(now).is_some() || !node.life.poll_recovery_round() {
            return;
        }
        let (mut given, mut absent) = (BTreeMap::new(), self.members());
        for other in self.reachable(at) {
            given.insert(self.nodes[other].me.clone(), self.answer_return(other, at));
        }
        if self.nodes[at].process == Process::Strays {
            given.insert(
                incarnation_id("stranger@h"),
                RecoveryAnswer { is_whole: true, ..RecoveryAnswer::default() },
            );
            absent.clear();
        }
        let node = &mut self.nodes[at];
        absent.retain(|name| *name != node.me.name && given.keys().all(|from| from.name != *name));
        let outlook = RecoveryView {
            reached: given.len(),
            absent: absent.into_iter().map(|name| (name, true)).collect(),
            stored: node.found.batches.last().map(|(start, _)| start.clone()),
            replicates_sessions: true,
            ..RecoveryView::default()
        };
        node.rounds.handle_asked(
            given.keys().map(|to| (to.clone(), QuestionPath::Indirect)).collect(),
            Duration::ZERO,
            now,
        );
        given.into_iter().for_each(|(from, answer)| node.rounds.handle_answer(from, answer));
        let QuestionRoundStep::Done(answers) = node.rounds.poll_question(|_| QuestionPath::Indirect, now)
        else {
            panic!("all have answered")
        };
        let steps = node.life.handle_round(&answers, outlook, now);
        self.live(at, steps);
    }

    fn live(&mut self, at: usize, steps: Vec<LifecycleStep>) {
        let me = self.nodes[at].me.clone();
        for step in steps {
            match step {
                LifecycleStep::KeepForEarlier => self.nodes[at].keeps_publishes = true,
                LifecycleStep::Release(_) => self.nodes[at].keeps_publishes = false,
                _ if self.nodes[at].process == Process::Strays => {}
                LifecycleStep::AwaitKeepers(names, _) => {
                    self.routed.entry(me.clone()).or_default().awaited =
                        names.iter().map(NodeName::to_string).collect();
                }
                LifecycleStep::Account(found, _) => self.account(at, &found),
                LifecycleStep::Settle => {
                    for start in self.earlier_starts(&me) {
                        assert!(self.accounted.contains(&start), "{start} ends neither found nor announced");
                        self.routed.remove(&start);
                    }
                }
                _ => {}
            }
        }
    }

    fn account(&mut self, at: usize, found: &RecoveredIncarnations) {
        let Node { me, found: disk, .. } = &self.nodes[at];
        for start in self.earlier_starts(me) {
            let (is_on_disk, is_announced) = (
                disk.last_batch_of(&start).is_some(),
                found.lacks(&start) || found.has_skipped_incarnation(&start, disk),
            );
            assert!(!(is_on_disk && is_announced), "{start} is found and announced");
            self.accounted
                .extend((is_on_disk || is_announced || self.taken.contains(&start)).then_some(start));
        }
    }

    /// Asks a round about the node that is being forgotten. The operator tells each incarnation of the last other node.
    fn forget(&mut self, at: usize) {
        let (me, last) =
            (self.nodes[at].me.clone(), self.all().rfind(|at| self.nodes[*at].process != Process::Forgotten));
        let Some((gone, told, takeover)) = self.forgetting.take_if(|_| last == Some(at)) else { return };
        let (name, mut takeover) = (
            self.nodes[gone].me.name.clone(),
            if told == me { takeover } else { DepartedNodeTakeover::default() },
        );
        let (reachable, mut keepers) = (self.reachable(at), self.members());
        let mut answer = |other: usize| {
            let node = &mut self.nodes[other];
            let replicas = node.replicas().into_iter().filter(|replica| replica.head.of.name == name);
            let awaited = replicas.filter(|replica| {
                node.keeper.handle_takeover_request(replica, &me, node.life.phase() == NodePhase::Stopping)
            });
            let is_busy = awaited.count() > 0;
            (node.me.clone(), TakeoverAnswer { is_busy, needs: BTreeSet::new() })
        };
        let (own, others) = (Some(answer(at).1), BTreeMap::from_iter(reachable.into_iter().map(answer)));
        keepers.retain(|keeper| *keeper != name && *keeper != me.name);
        takeover.handle_round(
            &RoundAnswers { asked: others.keys().cloned().collect(), others, own },
            &BTreeSet::new(),
            &keepers,
        );
        match takeover.is_over() {
            true => self.routed.retain(|start, _| start.name != name),
            false => self.forgetting = Some((gone, me, takeover)),
        }
    }

    // A node as a keeper.

    fn answer_return(&mut self, at: usize, asker: usize) -> RecoveryAnswer {
        let (start, mut answer) =
            (self.nodes[asker].me.clone(), RecoveryAnswer { is_whole: true, ..RecoveryAnswer::default() });
        for replica in
            self.nodes[at].replicas().iter().filter(|it| it.head.of.name == start.name && it.head.of != start)
        {
            self.carry_out(at, replica, KeeperStep::AskDisk(start.clone()));
            answer.holdings.is_busy |= replica.is_untaken() || replica.has_news();
        }
        self.earlier_starts(&start)
            .iter()
            .for_each(|start| answer.add_incarnation_keepers(self.routed[start].clone()));
        answer
    }

    fn keep(&mut self, at: usize) {
        for replica in self.nodes[at].replicas() {
            let (of, owner) = (&replica.head.of, self.index(&replica.head.of.name));
            let present = self.hears(at, owner).then(|| self.nodes[owner].me.clone());
            let seen = KeeperObservation {
                round_trip: Default::default(),
                duty: if self.nodes[at].life.phase() == NodePhase::Stopping {
                    KeeperDuty::Stores
                } else {
                    KeeperDuty::Answers
                },
                answers: present.as_ref() == Some(of),
                present,
                has_left: self.nodes[owner].process == Process::Forgotten && self.forgetting.is_none(),
                whole: self.whole.get(of).copied(),
            };
            for step in self.nodes[at].keeper.handle_sighting(&replica, &seen, self.now) {
                self.carry_out(at, &replica, step);
            }
        }
    }

    fn carry_out(&mut self, at: usize, kept: &ReplicaSummary, step: KeeperStep) {
        let owner = self.index(&kept.head.of.name);
        let [node, of] = self.nodes.get_disjoint_mut([at, owner]).expect("no node is its own keeper");
        let Some(replica) = node.disk.replicas.get_mut(&kept.id) else { return };
        match step {
            KeeperStep::Retire if replica.kept.has_news() => {
                replica.kept.head.stage = ReplicaTakeoverStage::Retired
            }
            KeeperStep::Retire | KeeperStep::Forget => _ = node.disk.replicas.remove(&kept.id),
            KeeperStep::AskDisk(start) => {
                for step in node.keeper.handle_disk(kept, start.incarnation, &of.found) {
                    self.carry_out(at, kept, step);
                }
            }
            KeeperStep::Compare(with) => {
                node.keeper.handle_disk_compared(kept.id, &with, replica.outdates(with.last.as_ref()))
            }
            KeeperStep::TakeOver => {
                (replica.kept.head.stage, replica.kept.head.has_to_report) =
                    (ReplicaTakeoverStage::Taken, true);
                node.restored = &node.restored - &replica.state.messages;
                node.disk.state.messages.append(&mut replica.state.messages);
                self.taken.insert(kept.head.of.clone());
                self.save(at);
            }
            KeeperStep::Tell(_, outdates) => {
                replica.kept.head.has_to_report = false;
                of.life.handle_taken(kept.head.of.clone(), outdates);
                if outdates >= SupersededDiskData::Delayed {
                    of.disk.state.messages = &of.disk.state.messages - &of.restored;
                    self.save(owner);
                }
            }
            _ => {}
        }
    }
}

fn incarnation_id(name: &str) -> IncarnationId {
    IncarnationId { name: NodeName::parse(name).expect("a name"), incarnation: Incarnation(1) }
}
