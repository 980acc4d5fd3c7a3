//! Continues what a copy has, and tells its node what was taken.

use std::collections::BTreeMap;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use rumormq_gossip::{ReplicaId, Stamp};

use super::wire::{CustodyMessage, TakenNotice};
use super::{Copied, Copies, CopyId, KeptCopy, Outdated};
use crate::cluster::{Cluster, ClusterContext, origin_of};
use crate::custody::StreamPosition;
use crate::machine::clock;
use crate::rules::SinkKeys;

/// The maximum number of sessions that are taken in one round.
const TAKE_MAX: usize = 2000;
/// The maximum time for taking sessions in one round. Other periodic work waits meanwhile, and a node that is late with
/// it is considered dead.
const TAKE_TIME: Duration = Duration::from_millis(20);
/// The most wills in one notice.
const WILLS_MAX: usize = 1000;

impl ClusterContext {
    /// Returns the newest copy of a client's session whose node does not answer, nor any keeper that has passed it on.
    pub(in crate::cluster) fn copy_of_lost(&self, client: &str) -> Option<Copied> {
        let is_lost = |node: &ReplicaId| !self.answers(node) && *node != self.config.replica;
        let copies = self.host.copied(client).into_iter().filter(|copied| copied.nodes.iter().all(is_lost));
        copies.max_by_key(|copied| {
            (copied.connected, copied.claim, copied.nodes.first().map(|of| of.incarnation), copied.series)
        })
    }
}

impl Copies {
    /// Continues a session with this claim. Returns whether it is here now.
    fn continue_session(&self, copied: &Copied, claim: Stamp, client: &str) -> bool {
        self.context.host.revive(copied, claim, client).unwrap_or_else(|_| {
            tracing::warn!(client, "the session is lost, for its copy cannot be used; report it");
            false
        })
    }

    /// Notes that a copy's node has got a notice with these wills. `is_whole` says whether it has told of a takeover.
    pub(super) fn handle_told(&self, copy: CopyId, wills: &[u64], is_whole: bool) {
        self.context.host.forget_published(copy, wills);
        if is_whole {
            self.context.host.change_copy(copy, |head| head.is_untold = false);
        }
    }
}

impl Cluster {
    /// Continues a session from its copy if its node cannot be reached, or merges the copy into the session here.
    pub(in crate::cluster) fn revive(&self, client: &str) {
        if let Some(copied) = self.context.copy_of_lost(client)
            && self.sets.discards_below(client) <= copied.claim
        {
            self.copies.continue_session(&copied, copied.claim, client);
        }
    }

    /// Returns whether the copy of a client's session may turn out to be obsolete: its node has started again, and has not
    /// said yet what its disk has. A session from such a copy would take messages that the client has had.
    pub(in crate::cluster) fn may_be_obsolete(&self, client: &str) -> bool {
        let Some(Copied { copy, nodes, .. }) = self.context.copy_of_lost(client) else { return false };
        let is_later = |it: &ReplicaId| nodes.first().is_some_and(|of| of.name == it.name && of < it);
        let is_judged = self.copies.watches.lock().copies.get(&copy).is_some_and(|it| it.outdates.is_some());
        !is_judged && self.sets.node().replicas().any(is_later)
    }

    /// Returns the positions of a node's sessions in the streams of all origins, including this one. `positions` has
    /// those that the node had named. For other origins, the position is zero.
    pub fn origins_after(
        &self,
        positions: &BTreeMap<ReplicaId, StreamPosition>,
        of: &ReplicaId,
    ) -> BTreeMap<u64, StreamPosition> {
        // A node that has just started may not know yet which of the named origins have heirs.
        let named = positions.keys().map(|replica| (origin_of(replica), replica.clone()));
        let others =
            self.sets.present_replicas().into_iter().chain(named).filter(|(_, replica)| replica != of);
        let all = others.chain([(self.streams.number(), self.sets.me())]);
        all.map(|(origin, replica)| (origin, positions.get(&replica).copied().unwrap_or_default())).collect()
    }

    /// Takes over the sessions of a copy, a few at a time, and then the rest of it. Returns whether its time has run out.
    pub(super) fn take_over(&self, copy: &KeptCopy, now: Instant) -> bool {
        if self.awaits_announcements(now) {
            return false;
        }
        let (host, began) = (&self.context.host, clock::now());
        for client in host.copied_clients(copy.id, TAKE_MAX) {
            if clock::since(began) > TAKE_TIME {
                return true;
            }
            let Some(copied) = host.copied(&client).into_iter().find(|it| it.copy == copy.id) else {
                continue;
            };
            if self.sets.discards_below(&client) > copied.claim {
                host.forget_copied(copy.id, &client);
                continue;
            }
            // A node that has the session with this claim or a later one is offered the copy.
            let is_claimed = self.sets.session_owner(&client).is_some_and(|claim| {
                claim.stamp > copied.claim || claim.stamp == copied.claim && claim.owner != copy.head.of
            });
            if self.copies.continue_session(&copied, copied.claim, &client) {
                if !is_claimed {
                    let connected =
                        host.connection(&client).map_or(copied.connected, |(connected, _)| connected);
                    let own =
                        host.session_claim(&client).filter(|own| own.0 < u64::MAX).unwrap_or(copied.claim);
                    host.set_claim(&client, self.reclaim(&client, own.max(copied.claim), connected, now));
                }
                self.offer_to_owner(&client, host.session_claim(&client).unwrap_or(copied.claim));
            }
        }
        if host.copied_clients(copy.id, 1).is_empty() {
            tracing::debug!(of = %copy.head.of, "the copy is taken over");
            host.take_rest(copy.id);
            self.review_heirs();
        }
        false
    }

    /// Tells the present incarnation of a copy's node what was taken from the copy. Returns whether there is anything.
    pub(super) fn tell_taken(&self, to: &ReplicaId, copy: &KeptCopy, outdates: Outdated) -> bool {
        if !copy.has_published && !copy.head.is_untold {
            return false;
        }
        let notice = TakenNotice {
            copy: copy.id,
            of: copy.head.of.clone(),
            wills: self.context.host.published_wills(copy.id, WILLS_MAX),
            whole: copy.head.is_untold.then_some((copy.head.delayed_through, outdates)),
            positions: self.context.host.copied_positions(copy.id),
            shares: copy.head.taken_shares.clone(),
        };
        if to.name != *self.context.name_of_node() {
            self.context.tell(to, &CustodyMessage::Taken(notice));
            return true;
        }
        let numbers: Vec<u64> = notice.wills.iter().map(|(number, ..)| *number).collect();
        self.handle_taken(notice);
        self.copies.handle_told(copy.id, &numbers, true);
        true
    }

    /// Drops what a keeper has taken from its copy of this node. Returns the answer.
    pub(super) fn handle_taken(
        &self,
        TakenNotice { copy, of, wills, whole, positions, shares }: TakenNotice,
    ) -> CustodyMessage {
        let host = &self.context.host;
        wills.iter().for_each(|(_, client, claim)| host.end_will(client, *claim));
        self.copies.taken_starts.lock().extend(whole.map(|_| of.clone()));
        let is_own = self.copies.own.lock().incarnations.contains(&of);
        // This process still has its publishers, whose next rows must not overtake those that the keeper has.
        self.shared.with_backlogs(|it| it.remove_places(&shares, |key| is_own && SinkKeys::is_of_rows(key)));
        // An old disk may still have the streams of an origin that has ended. They must not count a second time.
        for (origin, position) in positions.iter().filter(|(origin, _)| !self.context.is_reachable(origin)) {
            self.streams.inbound().stream(origin).lock().skip(position.sequence.min(u64::MAX / 2));
        }
        match whole {
            Some((through, _)) if is_own => host.drop_delayed(through, false),
            Some((_, outdated)) if outdated > Outdated::Nothing => {
                host.drop_restored_wills();
                if outdated >= Outdated::Delayed {
                    host.drop_delayed(u64::MAX, true);
                }
                self.copies.is_outdated.fetch_or(outdated == Outdated::Sessions, Ordering::Relaxed);
            }
            Some((through, _)) if host.restored_batches().iter().any(|(start, _)| *start == of) => {
                host.drop_delayed(through, true);
            }
            _ => {}
        }
        CustodyMessage::TakenAck(copy, wills.iter().map(|(number, ..)| *number).collect(), whole.is_some())
    }
}
