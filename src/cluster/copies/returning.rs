//! The start of a node: it learns what other nodes hold of its earlier starts, before anything of these is dropped.
//!
//! Its disk may be empty, old, or some milliseconds behind its copy. Until the keepers have compared their copies with
//! it, all nodes keep the routes of its last start, and origins keep what they send to it. So a session that is only in
//! a copy misses nothing.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use rumormq_gossip::{NodeName, ReplicaId};
use tokio::sync::oneshot;

use super::questions::pause;
use super::wire::{CustodyMessage, CustodyQuestion, DiskState};
use crate::cluster::membership::RETURNING;
use crate::cluster::{Cluster, wakeups};
use crate::machine::clock;

/// How long a node waits for a member that may have its copy and cannot be reached.
const UNHEARD_MAX: Duration = Duration::from_secs(30);
/// The longest time for which origins keep all their forwards.
const HOLD_MAX: Duration = Duration::from_secs(100);
/// The time in which a keeper with link protocol 4 has taken over the copy of a node that is back without its sessions.
const PROTOCOL_4_TAKES: Duration = Duration::from_secs(3);
/// The time between two checks whether a node that is alone has met another one.
const CHECK_EVERY: Duration = Duration::from_millis(500);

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
        self.route_to_unknown_members(clock::now());
        self.copies.is_returning.store(false, Ordering::Relaxed);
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

    /// Returns whether a member that may have a copy of this node has not answered. `keepers` are those that its
    /// earlier starts have announced, if any node knows such a start.
    fn has_unheard(&self, heard: &BTreeSet<NodeName>, keepers: Option<&[String]>, now: Instant) -> bool {
        let is_restored = self.copies.is_restored.load(Ordering::Relaxed);
        let may_have_copy =
            |name: &NodeName| keepers.map_or(is_restored, |it| it.iter().any(|it| it == name.as_str()));
        let mut members = self.transport.recent_members(now);
        members.extend(self.sets.node().replicas().map(|replica| replica.name.clone()));
        let reachable = self.reachable();
        members.retain(|name| reachable.iter().all(|replica| replica.name != *name));
        members.iter().any(|name| may_have_copy(name) && !heard.contains(name))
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
    cluster.copies.is_settling.store(true, Ordering::Relaxed);
    let (began, mut ready) = (clock::now(), Some(ready));
    let (mut heard, mut quiet) = (BTreeSet::new(), 0);
    loop {
        // The keeper had offered all its sessions before this round of questions.
        let is_outdated = cluster.copies.is_outdated.load(Ordering::Relaxed);
        let answers = cluster.ask_all(&CustodyQuestion::Returned(cluster.disk_state())).await;
        let (now, reachable) = (clock::now(), cluster.reachable());
        heard.extend(answers.from);
        let is_moving = ready.is_some() && cluster.has_moves(None);
        let has_protocol_4 = reachable.iter().any(|it| cluster.context.protocol_of(it) == Some(4));
        let is_early = has_protocol_4
            && !cluster.copies.is_restored.load(Ordering::Relaxed)
            && now < began + PROTOCOL_4_TAKES;
        // A session that moves during one round of questions may be missed.
        quiet = if answers.is_quiet && !is_moving && !is_early { quiet + 1 } else { 0 };
        let is_overdue = now >= began + HOLD_MAX;
        if quiet >= 2 && is_outdated {
            cluster.copies.is_outdated.store(false, Ordering::Relaxed);
            cluster.context.host.end_restored_sessions();
        }
        if quiet >= 2 && cluster.copies.is_returning() {
            cluster.context.host.drop_restored_shares(&cluster.context.live_origins());
            cluster.copies.is_returning.store(false, Ordering::Relaxed);
        }
        let has_delivered = || reachable.iter().all(|to| !cluster.streams.is_paused(&to.name));
        if let Some(ready) =
            ready.take_if(|it| it.is_closed() || quiet >= 2 && answers.held.is_whole && has_delivered())
        {
            let _ = ready.send(());
        }
        let waits =
            now < began + UNHEARD_MAX && cluster.has_unheard(&heard, answers.held.keepers.as_deref(), now);
        if quiet >= 2 && !waits || is_overdue {
            if !cluster.copies.has_settled.swap(true, Ordering::Relaxed) {
                cluster.copies.is_settling.store(false, Ordering::Relaxed);
                tracing::debug!("the earlier starts of this node are settled");
                cluster.context.tell_all(&CustodyMessage::Settled);
                cluster.transport.announce(RETURNING, String::new());
            }
            if (is_overdue || !cluster.has_stranded_sessions()) && !answers.held.is_busy {
                cluster.streams.inbound().release(&answers.held.needs);
                if answers.held.needs.is_empty() && ready.is_none() {
                    return;
                }
            }
        }
        pause(began).await;
    }
}
