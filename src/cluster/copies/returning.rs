//! The start of a node: it learns what other nodes hold of its earlier starts, before anything of these is dropped.
//!
//! Its disk may be empty, old, or some milliseconds behind its copy. Until the keepers have compared their copies with
//! it, all nodes keep the routes of its last start, and origins keep what they send to it. The node keeps its own
//! publishes, too. So a session that is only in a copy misses nothing.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use rumormq_gossip::{NodeName, ReplicaId};
use tokio::sync::oneshot;

use super::questions::pause;
use super::wire::{CustodyMessage, CustodyQuestion, DiskState};
use crate::cluster::membership::RETURNING;
use crate::cluster::{Cluster, origin_of, wakeups};
use crate::machine::clock;

/// The longest time for which origins keep all their forwards while no member is away that may have a copy.
const HOLD_MAX: Duration = Duration::from_secs(100);
/// The time in which a node has a way to all nodes that its peers reach.
const MET_WITHIN: Duration = Duration::from_secs(10);
/// The time between two checks whether a node that is alone has met another one.
const CHECK_EVERY: Duration = Duration::from_millis(500);

/// How far a node is with accounting for its earlier starts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Settlement {
    /// It has reached no other node yet.
    Alone,
    /// It asks its peers about them.
    Asking,
    /// It needs their routes and claims no longer.
    Done,
}

impl Cluster {
    /// Waits until the sessions of this node's earlier starts are accounted for, and all copies are whole again, at most
    /// for `join_grace`. After that, another node can be stopped. Call this when the node has the state of its peers.
    pub async fn await_return(self: &Arc<Self>) {
        let (ready, is_ready) = oneshot::channel();
        let is_alone = self.reachable().is_empty();
        self.transport.spawn(run(self.clone(), ready));
        if !is_alone && tokio::time::timeout(self.context.config.join_grace, is_ready).await.is_err() {
            tracing::warn!(
                "clients are let in before all sessions have a copy again: check that session_copies is 2 on all nodes before you stop another one"
            );
        }
        let now = clock::now();
        self.route_to_unknown(&self.unknown_members(now), now);
        let settlement = self.copies.settlement.lock();
        if *settlement != Settlement::Done && !self.context.peers.all().is_empty() {
            self.route_to_earlier_starts();
        }
        drop(settlement);
        self.copies.is_returning.store(false, Ordering::Relaxed);
    }

    /// Returns whether the node belongs to a cluster, and has reached no member of it since its start.
    pub fn awaits_first_peer(&self) -> bool {
        self.copies.settlement() == Settlement::Alone
            && !self.context.has_links()
            && !self.transport.is_cluster_of_one()
    }

    /// Returns what this node has of its earlier starts.
    pub(super) fn disk_state(&self) -> DiskState {
        let (me, mut batches) = (self.sets.me(), self.context.host.restored_batches());
        let earlier = self.copies.own.lock().incarnations.clone().into_iter().filter(|it| *it != me);
        batches.extend(earlier.map(|earlier| (earlier, u64::MAX)));
        DiskState { is_restored: self.copies.is_restored.load(Ordering::Relaxed), batches }
    }

    /// Tells a keeper that asks for it what this node has of its earlier starts.
    pub(super) fn tell_returned(&self, keeper: &ReplicaId) {
        if self.transport.is_ready() {
            self.context.tell(keeper, &CustodyMessage::Ask(0, CustodyQuestion::Returned(self.disk_state())));
        }
    }

    /// Returns the members that are away, may have a copy of this node, and have not said that they are done with it.
    /// `keepers` are those that its earlier starts have announced, if any node knows such a start.
    fn unheard_keepers(
        &self,
        busy: &BTreeMap<NodeName, bool>,
        keepers: Option<&BTreeSet<NodeName>>,
        now: Instant,
    ) -> BTreeSet<NodeName> {
        let is_restored = self.copies.is_restored.load(Ordering::Relaxed);
        let may_have_copy = |name: &NodeName| {
            keepers.map_or(
                is_restored && (self.context.site().copies_across || !self.context.is_far(name)),
                |it| it.contains(name),
            )
        };
        let mut members = self.member_names(now);
        // Gossip may not have told of the keeper yet.
        members
            .extend(keepers.into_iter().flatten().filter(|it| *it != self.context.name_of_node()).cloned());
        let reachable = self.reachable();
        members.retain(|name| {
            !self.sets.has_left(name) && reachable.iter().all(|replica| replica.name != *name)
        });
        members.retain(|name| may_have_copy(name) && busy.get(name) != Some(&false));
        members
    }

    /// Returns the members that are not among these, by their numbers in the names of publishes.
    fn away_origins(&self, reachable: &[ReplicaId]) -> BTreeSet<u64> {
        let node = self.sets.node();
        node.replicas().filter(|it| *it != node.me() && !reachable.contains(it)).map(origin_of).collect()
    }

    /// Returns whether a session here belongs to a node that does not answer. It may be one from the disk.
    fn has_stranded_sessions(&self) -> bool {
        let is_stranded =
            |id: &str| self.sets.owner_elsewhere(id).is_some_and(|it| !self.context.answers(&it.owner));
        self.handovers.departing().iter().any(|id| is_stranded(id))
    }
}

async fn run(cluster: Arc<Cluster>, ready: oneshot::Sender<()>) {
    while cluster.reachable().is_empty() {
        wakeups::sleep(CHECK_EVERY).await;
    }
    *cluster.copies.settlement.lock() = Settlement::Asking;
    let (began, mut ready) = (clock::now(), Some(ready));
    let (mut busy, mut quiet, mut whole, mut deadline) = (BTreeMap::new(), 0, 0, began + HOLD_MAX);
    let (mut needs, mut keepers, mut met) = (BTreeSet::new(), None::<BTreeSet<NodeName>>, 0);
    loop {
        // The keeper had offered all its sessions before this round of questions.
        let is_outdated = cluster.copies.is_outdated.load(Ordering::Relaxed);
        let answers = cluster.ask_all(&CustodyQuestion::Returned(cluster.disk_state())).await;
        let (now, reachable) = (clock::now(), cluster.reachable());
        busy.extend(answers.from);
        // A session that moves, or whose node restarts, is in no answer. Its need ends only when the origin is back.
        let away = cluster.away_origins(&reachable);
        needs.retain(|origin| away.contains(origin));
        needs.extend(answers.held.needs);
        cluster.sets.note_former_groups(answers.held.groups);
        cluster.route_to_unknown(&answers.held.unknown, now);
        let is_moving = ready.is_some() && cluster.has_moves(None);
        // A session that moves during one round of questions may be missed.
        let has_met_more = reachable.len() > std::mem::replace(&mut met, reachable.len());
        quiet = if answers.is_quiet && !is_moving { if has_met_more { 1 } else { quiet + 1 } } else { 0 };
        // The only node that knows the keepers may fail.
        if now >= began + cluster.context.config.gossip.forget_after {
            keepers.iter_mut().for_each(BTreeSet::clear);
        }
        if let Some(told) = answers.held.keepers {
            keepers.get_or_insert_default().extend(told.iter().filter_map(|name| NodeName::parse(name).ok()));
        }
        let unheard = cluster.unheard_keepers(&busy, keepers.as_ref(), now);
        let waits = !unheard.is_empty();
        if waits && cluster.copies.settlement() == Settlement::Asking {
            deadline = now + HOLD_MAX;
            if answers.held.has_awaited || !cluster.copies.is_restored.load(Ordering::Relaxed) {
                cluster.await_keepers(unheard);
            }
            if answers.held.has_awaited {
                cluster.ask_for_all_topics();
            }
        }
        let is_overdue = now >= deadline;
        if quiet >= 2 && is_outdated {
            cluster.copies.is_outdated.store(false, Ordering::Relaxed);
            cluster.context.host.end_restored_sessions();
        }
        if quiet >= 2 && cluster.copies.is_returning() {
            cluster.context.host.drop_restored_shares(&cluster.context.live_origins());
            cluster.copies.is_returning.store(false, Ordering::Relaxed);
        }
        // The keeper may be among the nodes that only a peer has met so far.
        let has_met_all = reachable.len() >= answers.held.reaches || now >= began + MET_WITHIN;
        let is_settled = quiet >= 2 && !waits && has_met_all || is_overdue;
        if is_settled && cluster.copies.settlement() == Settlement::Asking {
            *cluster.copies.settlement.lock() = Settlement::Done;
            tracing::debug!("the earlier starts of this node are settled");
            cluster.end_wait_for_keepers(now);
            cluster
                .streams
                .inbound()
                .note_settled(&cluster.sets.me(), reachable.iter().map(origin_of).collect());
            cluster.context.tell_all(&CustodyMessage::Settled);
            cluster.transport.announce(RETURNING, String::new());
        }
        // The entries that a peer has adopted before one answer are here with the next.
        whole = if answers.held.is_whole { whole + 1 } else { 0 };
        let has_delivered = || {
            reachable
                .iter()
                .all(|to| !cluster.streams.is_paused(&to.name) || !cluster.context.is_awaited(&to.name))
        };
        if let Some(ready) = ready.take_if(|it| it.is_closed() || quiet >= 2 && whole >= 2 && has_delivered())
        {
            let _ = ready.send(());
        }
        if is_settled && (is_overdue || !cluster.has_stranded_sessions()) && !answers.held.is_busy {
            cluster.streams.inbound().release(&needs);
            if !needs.contains(&cluster.streams.number()) {
                cluster.unroute_earlier_starts();
            }
            if needs.is_empty() && ready.is_none() {
                return;
            }
        }
        pause(began).await;
    }
}
