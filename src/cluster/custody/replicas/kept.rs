//! Drives the [`Keeper`](rumormq_custody::Keeper) state machine: reports the replicas on this node to it, and carries
//! out its steps.

use std::time::Instant;

use rumormq_custody::{
    KeeperDuty, KeeperObservation, KeeperStep, NodePhase, ReplicaNumber, ReplicaSummary,
    ReplicaTakeoverStage, StateOnDisk, SupersededDiskData,
};
use rumormq_gossip::{Incarnation, IncarnationId};
use rumormq_machine::clock;
use rumormq_machine::wakeups::{BUSY_JOB_TICK_EVERY, earliest, next_busy_tick, next_waiting_tick};
use rumormq_wire::custody::CustodyMessage;

use super::Replicas;
use super::own::ReplicaScope;
use super::separation::PUBLISHED_WILLS_NOTICE_WITHIN;
use crate::cluster::observe::LongWorkKind;

impl Replicas {
    /// Notes that a restarted node has recovered the sessions of its earlier incarnations. Returns whether the routes
    /// of those incarnations may be removed now.
    pub(in crate::cluster) fn note_peer_recovered(&self, start: &IncarnationId) -> bool {
        let replicas = self.context.host.replicas();
        self.keeper.lock().handle_settled(start, &replicas)
    }

    /// Returns whether a client, last heard at `heard`, has fallen silent together with most other nodes. Then this
    /// node has probably lost its network, and this node's keeper publishes the client's will.
    pub fn is_cut_off_from(&self, heard: Instant, now: Instant) -> bool {
        self.separation.lock().is_cut_off_after(heard, now)
    }

    /// Returns whether a replica was compared with the state that its node has found on disk after a restart.
    pub(in crate::cluster) fn is_judged(&self, replica: ReplicaNumber) -> bool {
        self.keeper.lock().is_judged(replica)
    }

    /// Does the periodic work for the replicas on this node: passes them on, publishes their wills, takes them over or
    /// drops them.
    pub(in crate::cluster) fn handle_tick(&self, now: Instant) {
        let replicas = self.context.host.replicas();
        self.disconnect_if_will_published(now);
        self.announce_declined_blocks(&replicas);
        let is_any_down = replicas.iter().any(|replica| !self.context.answers(&replica.head.of));
        let is_minority = (is_any_down || !self.context.reaches_all()) && self.is_minority(now);
        let mut mates = self
            .context
            .peers
            .all()
            .into_iter()
            .filter(|it| !it.is_far() && it.name() != self.context.name_of_node());
        if mates.any(|mate| !mate.is_reachable()) {
            self.separation.lock().handle_member_unreachable(now);
        }
        let is_cut_off =
            self.separation.lock().handle_minority(is_minority, self.context.config.minority_wait, now);
        let (mut untaken, mut is_cut_short) = (0, false);
        for replica in &replicas {
            self.pass_on_if_sender_unreachable(replica);
            let seen = self.keeper_observation(replica, is_cut_off);
            let steps = self.keeper.lock().handle_sighting(replica, &seen, now);
            self.context.activity.note_if(|| !steps.is_empty());
            untaken += if steps.contains(&KeeperStep::TakeOver) { replica.sessions } else { 0 };
            steps.into_iter().for_each(|step| is_cut_short |= self.run_keeper_step(replica, step, now));
        }
        let left = self.context.host.replicas();
        let settled = self.keeper.lock().handle_current_replicas(&left);
        for start in &settled {
            self.sets.with_replication(now, |it| it.node.handle_settled(start, now));
        }
        self.context.work.note(LongWorkKind::Takeover, untaken, now);
        self.incoming.retain(|from| {
            replicas.iter().any(|replica| replica.head.of == *from) || self.context.has_way_to(from)
        });
        let wants_replica = self.own.lock().scope == Some(ReplicaScope::Sessions);
        let is_single = wants_replica
            && self.keeper_with_complete_replica().is_none()
            && (self.has_peers_in_site() || self.context.site().copies_across);
        if let Some(since) = std::mem::replace(&mut *self.single_at.lock(), is_single.then_some(now)) {
            self.context
                .counters
                .single_replica_seconds
                .inc_by(now.saturating_duration_since(since).as_secs_f64());
        }
        // A takeover that has used up its time resumes after a short pause, so that other tasks can run.
        *self.resumes_at.lock() = is_cut_short.then(|| clock::now() + BUSY_JOB_TICK_EVERY / 20);
    }

    /// Returns when to call [`Replicas::handle_tick`], unless there is activity before.
    pub(in crate::cluster) fn poll_timeout(&self, now: Instant) -> Option<Instant> {
        let (context, resumes_at) = (&self.context, *self.resumes_at.lock());
        let mut replicas = context.host.replicas();
        replicas.retain(|replica| {
            !context.answers(&replica.head.of)
                || replica.has_news()
                || replica.head.stage > ReplicaTakeoverStage::Intact
        });
        let stands_in = replicas.iter().any(|replica| replica.is_untaken() || replica.has_wills);
        let is_single = self.single_at.lock().is_some();
        let waits =
            is_single || self.wills.lock().is_reuniting() || !replicas.is_empty() || !context.reaches_all();
        earliest([resumes_at, stands_in.then(|| next_busy_tick(now)), waits.then(|| next_waiting_tick(now))])
    }

    /// Returns whether a keeper may be about to say that it has taken over this node's state. That happens after a
    /// restart or a long partition.
    pub fn awaits_takeover_notice(&self, now: Instant) -> bool {
        let was_apart = self.separation.lock().may_have_caused_takeover(now);
        let is_back =
            || self.context.roster().last_return().is_some_and(|at| now < at + PUBLISHED_WILLS_NOTICE_WITHIN);
        self.context.phase() == NodePhase::Restored
            || was_apart && (self.context.expects_member_changes() || is_back())
    }

    /// Returns whether this node sees fewer than half of the members of its site. Those that have announced a stop do not count.
    pub fn is_minority(&self, now: Instant) -> bool {
        let mut others = self.context.members_to_ask(now);
        others.retain(|name, _| !self.context.is_far(name));
        let seen =
            others.values().flatten().filter(|incarnation_id| self.context.answers(incarnation_id)).count();
        2 * (seen + 1) < others.len() + 1
    }

    /// Returns whether this node is the responsible keeper of another node's replica. It is, unless the replica is
    /// still arriving, or an earlier keeper that passed it on is still reachable. A stopping keeper counts as
    /// unreachable.
    pub(super) fn is_responsible_keeper(&self, replica: &ReplicaSummary) -> bool {
        let me = self.context.me();
        let is_unreachable = |node: &IncarnationId| {
            *node != me && !(self.context.answers(node) && self.context.is_reachable(node))
        };
        !replica.head.is_arriving && replica.head.of != me && replica.nodes.iter().skip(1).all(is_unreachable)
    }

    /// Compares a replica with the state that its node has found on disk after restarting as `start`, and acts on the
    /// result.
    pub(super) fn handle_disk(
        &self,
        replica: &ReplicaSummary,
        start: Incarnation,
        disk: &StateOnDisk,
        now: Instant,
    ) {
        let steps = self.keeper.lock().handle_disk(replica, start, disk);
        steps.into_iter().for_each(|step| _ = self.run_keeper_step(replica, step, now));
    }

    /// Passes a replica on to this node's own keeper while the node that sent it is unreachable, so that two nodes have
    /// it.
    fn pass_on_if_sender_unreachable(&self, replica: &ReplicaSummary) {
        let is_alone = !replica.head.is_arriving
            && replica.nodes.last().is_some_and(|node| !self.context.is_reachable(node));
        // A stopping keeper refuses further changes and closes its links, so it cannot conclude that the other node is
        // silent.
        if !self.is_stopping() {
            self.context.host.note_silent(replica.id, is_alone);
        }
        self.context.host.pass_on(replica.id, is_alone);
    }

    fn keeper_observation(&self, replica: &ReplicaSummary, is_cut_off: bool) -> KeeperObservation {
        let (context, of, me) = (&self.context, &replica.head.of, self.context.me());
        let duty = match () {
            () if replica.head.parent.is_none() && *of == me => KeeperDuty::Owns,
            () if !self.is_responsible_keeper(replica) || self.is_stopping() => KeeperDuty::Stores,
            // The silence of another site is no sign that its nodes are lost.
            () if is_cut_off || context.is_far(&of.name) => KeeperDuty::Waits,
            () => KeeperDuty::Answers,
        };
        let has_left = self.sets.node().has_left(of);
        KeeperObservation {
            duty,
            present: if of.name == me.name { Some(me) } else { context.peers.destination(of.name.as_str()) },
            answers: context.answers(of),
            has_left,
            whole: context.members.published_by(of).replicated,
            round_trip: context.round_trip_to(of),
        }
    }

    /// Carries out one step of the keeper for a replica. Returns `true` if the step is a takeover that has run out of
    /// time.
    fn run_keeper_step(&self, replica: &ReplicaSummary, step: KeeperStep, now: Instant) -> bool {
        let (context, host, id) = (&self.context, &self.context.host, replica.id);
        match step {
            KeeperStep::NoteWhole => host.update_replica_head(id, |head| head.is_complete = true),
            KeeperStep::Retire => host.drop_replica_contents(id),
            KeeperStep::Forget => host.forget_replica(id),
            KeeperStep::Refuse => {
                context.tell(&replica.head.of, &CustodyMessage::Refused(replica.head.series))
            }
            KeeperStep::AskDisk(start) if start.name == *context.name_of_node() => {
                self.handle_disk(replica, start.incarnation, &self.disk_state(), now);
            }
            KeeperStep::AskDisk(start) => context.tell(&start, &CustodyMessage::AskReturned),
            KeeperStep::SkipUnchanged(batch) => host.skip_unchanged(id, batch),
            KeeperStep::Compare(with) => {
                let outdates = host.outdates(id, with.last.as_ref()).unwrap_or(SupersededDiskData::Nothing);
                tracing::debug!(of = %replica.head.of, copy = ?replica.batch, ?with, "the node that a replica belongs to is back");
                self.keeper.lock().handle_disk_compared(id, &with, outdates);
            }
            KeeperStep::Tell(start, outdates) => self.send_takeover_notice(&start, replica, outdates),
            KeeperStep::InheritStreams => host.inherit_streams(id),
            KeeperStep::PublishWills(delay) => {
                let next = host.publish_wills(id, delay).unwrap_or_default();
                self.keeper.lock().handle_next_will_delay(id, next);
            }
            KeeperStep::TakeOver => return self.take_over(replica, now),
        }
        false
    }
}
