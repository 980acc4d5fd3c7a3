//! Spreads suspicions and refutations. They go from neighbour to neighbour, so they need no working path.

use std::collections::BTreeSet;
use std::time::Instant;

use super::check::LivenessCheckStage;
use super::detector::{DetectorEvent, FailureDetector, ProbeFirstHop};
use super::member::{MemberConnectionKind, MemberLiveness, ProbedMember};
use super::packet::{LivenessRumour, MemberId, ProbePacketBody};

/// The neighbours that get a rumour, besides the watched ones: where all nodes reach each other, and elsewhere.
const RUMOUR_FAN_OUT: (usize, usize) = (3, 8);
/// The most rumours in one packet, which then fits into one datagram.
const RUMOURS_PER_PACKET_MAX: usize = 64;

impl FailureDetector {
    /// Spreads the suspicion that a member is dead.
    pub(super) fn spread_suspicion(&mut self, id: MemberId, now: Instant) {
        let Some(member) = self.members.get_mut(&id) else { return };
        member.accused = Some(now);
        self.rumours.insert(id, LivenessRumour { about: id, epoch: member.epoch, is_alive: false });
        self.events.push_back(DetectorEvent::Doubt(id));
    }

    /// Handles a suspicion of this node.
    pub(super) fn refute(&mut self, epoch: u64) {
        if epoch >= self.epoch {
            self.epoch = epoch.saturating_add(1);
            self.rumours
                .insert(self.me, LivenessRumour { about: self.me, epoch: self.epoch, is_alive: true });
        }
    }

    /// Handles the rumours of a neighbour. It is told of refutations that it has missed.
    pub(super) fn handle_rumours(&mut self, from: MemberId, rumours: &[LivenessRumour], now: Instant) {
        let mut missed = Vec::new();
        for LivenessRumour { about, epoch, is_alive } in rumours.iter().copied().take(RUMOURS_PER_PACKET_MAX)
        {
            let known = match is_alive {
                true => self.handle_refutation(about, epoch, now).and(None),
                false if about == self.me => {
                    self.refute(epoch);
                    Some(self.epoch)
                }
                false => self.handle_suspicion(about, epoch, now),
            };
            missed.extend(known.map(|epoch| LivenessRumour { about, epoch, is_alive: true }));
        }
        if !missed.is_empty() {
            self.send(ProbeFirstHop::Back, from, None, ProbePacketBody::Rumours(missed), now);
        }
    }

    /// Handles a suspicion of another member. Returns its epoch if it has refuted this suspicion already.
    fn handle_suspicion(&mut self, id: MemberId, epoch: u64, now: Instant) -> Option<u64> {
        let patience = self.patience(self.members.get(&id)?);
        let member = self.members.get_mut(&id)?;
        if epoch < member.epoch {
            return (member.health == MemberLiveness::Alive && member.check.is_none())
                .then_some(member.epoch);
        }
        let is_newer = std::mem::replace(&mut member.epoch, epoch) < epoch;
        if member.health.is_live() && (is_newer || member.accused.is_none_or(|at| now >= at + patience / 2)) {
            // The sender has waited for a third of the time, unless this node knows better.
            let since = now.checked_sub(patience / 3).max(member.heard).unwrap_or(now);
            let check = member.begin_check(now);
            if check.stage == LivenessCheckStage::Probing {
                (check.stage, check.since) = (LivenessCheckStage::Suspicion, check.since.min(since));
                self.spread_suspicion(id, now);
            }
        }
        None
    }

    fn handle_refutation(&mut self, id: MemberId, epoch: u64, now: Instant) -> Option<()> {
        let member = self.members.get_mut(&id).filter(|member| epoch > member.epoch)?;
        (member.epoch, member.accused) = (epoch, None);
        self.rumours.insert(id, LivenessRumour { about: id, epoch, is_alive: true });
        // The rumour may have waited in a link since before the death, unless it answers this node's own suspicion.
        match member.health.is_live()
            || member.check.is_some_and(|it| it.witness.is_some() && it.stage > LivenessCheckStage::Probing)
        {
            true => self.set_health(id, MemberLiveness::Alive, now),
            false => _ = member.begin_check(now),
        }
        Some(())
    }

    /// Checks the members on whose life a neighbour disagrees.
    pub(super) fn handle_live_member_list(&mut self, from: MemberId, living: &[MemberId], now: Instant) {
        let living: BTreeSet<_> = living.iter().chain([&from]).collect();
        for (id, member) in
            self.members.iter_mut().filter(|(id, it)| living.contains(id) != it.health.is_live())
        {
            member.begin_check(now).witness = (living.contains(id) && *id != from).then_some(from);
        }
    }

    /// Tells a member which others this node takes for alive, because their [summaries](super::StateHashes) differ.
    pub fn compare_with(&mut self, id: MemberId, now: Instant) {
        let living = self.members.iter().filter(|(_, member)| member.health.is_live()).map(|(id, _)| *id);
        self.send(self.hop_to(id), id, None, ProbePacketBody::Living(living.collect()), now);
    }

    /// Sends the rumours that have been collected.
    pub(super) fn spread_rumours(&mut self, now: Instant) {
        let rumours = Vec::from_iter(std::mem::take(&mut self.rumours).into_values());
        let is_sparse = self
            .members
            .values()
            .any(|it| it.has_connection_of_kind(MemberConnectionKind::Path) && !it.is_neighbour());
        let some =
            self.some_neighbours(if is_sparse { RUMOUR_FAN_OUT.1 } else { RUMOUR_FAN_OUT.0 }, self.me, now);
        for id in BTreeSet::from_iter(some.into_iter().chain(self.watched())) {
            let Some(member) = self.members.get(&id) else { continue };
            // In a sparse network no other node may make up for a lost datagram.
            let hop = if is_sparse && member.has_connection_of_kind(MemberConnectionKind::Link) {
                ProbeFirstHop::Way(id)
            } else {
                self.hop_to(id)
            };
            for rumours in rumours.chunks(RUMOURS_PER_PACKET_MAX) {
                self.send(hop, id, None, ProbePacketBody::Rumours(rumours.to_vec()), now);
            }
        }
    }

    /// Returns neighbours other than `except`, and other ones each time. Those under suspicion come last.
    pub(super) fn some_neighbours(&self, count: usize, except: MemberId, now: Instant) -> Vec<MemberId> {
        let salt = self.me.hash_with(self.stamp(now));
        let is_suspected = |member: &ProbedMember| {
            member.check.is_some_and(|check| check.stage > LivenessCheckStage::Probing)
        };
        let neighbours = self.members.iter().filter(|(id, member)| **id != except && member.is_neighbour());
        let ranked =
            BTreeSet::from_iter(neighbours.map(|(id, it)| (is_suspected(it), id.hash_with(salt), *id)));
        ranked.into_iter().take(count).map(|(.., id)| id).collect()
    }
}
