//! Connects the replicated sets with the cluster: local changes go to the peers, and changes from peers go to the
//! broker.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::Ordering;
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use rumormq_custody::event::NodeEvent;
use rumormq_gossip::{
    Digest, Event, Head, Incarnation, IncarnationId, MemberState, MemberStatus, Node, RestartReason, SetId,
};
use rumormq_machine::clock;
use rumormq_mqtt::topic::{SubscriptionFilter, TopicFilter};
use rumormq_network::setup::WaitFor;
use rumormq_network::{LockedSets, Peer, Peers};
use rumormq_stream::{Receipt, confirm_all};
use rumormq_wire::forward::append_small_frame;
use rumormq_wire::gossip::{
    ACCESS_CONTROL_SET, EXCLUSIVE_CLAIMS_SET, LINK_STATE_SET, REPLICATED_SET_SPECS, RETAINED_SET, ROUTES_SET,
    SESSION_CLAIMS_SET, SITE_DIRECTORY_SET, SITE_LOCAL_RETAINED_SET, SITE_LOCAL_ROUTES_SET,
};
use rumormq_wire::kind;
use tokio::sync::watch;

use super::held_acks::{HeldAck, HeldAcks};
use super::interest::{LocalSubscriberCounts, SITE_LOCAL_SEQUENCE_BIT};
use super::retained_waiters::RetainedPublishWaiters;
use super::route_changes::apply_to_routes;
use super::{ReplicatedSets, SetWatcher};
use crate::cluster::config::ClusterConfig;
use crate::cluster::context::ClusterContext;
use crate::cluster::host::{Host, RetainedSource};
use crate::cluster::observe::{EventSubject, NewClusterEvent};

/// Called when the wait for other nodes to have a change is over. The argument is the number of those that lack it.
pub type WhenSettled = Box<dyn FnOnce(usize) + Send>;

/// The replicated sets, and the data that changes together with them.
pub struct SetReplication {
    /// The sets, the membership and the link graph.
    pub node: Node,
    pub(super) interest: LocalSubscriberCounts,
    /// The awaited starts whose routes for non-persistent sessions are out of the trie.
    pub(super) parked: BTreeSet<IncarnationId>,
    pub(super) user_connections: super::user_connections::UserConnections,
    /// Publishers that wait until other nodes have their retained messages: all nodes, and those of this site.
    pub(super) retained_waiters: [RetainedPublishWaiters; 2],
    /// Whether the set of retained messages that stay within the site has ever been used.
    pub(super) has_local_retained: bool,
    /// The incarnations whose entries in the set of sites have changed since the last review of the sites.
    changed_entries: BTreeSet<IncarnationId>,
    /// The members whose links have changed.
    changed_links: BTreeSet<IncarnationId>,
    /// The callbacks that wait until other nodes have this node's changes, each with whether it sends a SUBACK.
    waiting: BTreeMap<(SetId, u64), Vec<(WhenSettled, bool)>>,
    pub(super) held_acks: HeldAcks,
    /// The members whose latest routes this node lacks. It learns of them from a peer's HELLO when a link opens.
    missing_routes: BTreeMap<IncarnationId, MissingRoutes>,
    /// When the task for periodic work will run next.
    planned: Option<Instant>,
    /// The former incarnation, if this node has just begun a new one.
    restarted: Option<IncarnationId>,
    /// Since when all known changes have been applied. It is checked once a round.
    converged_since: Option<Instant>,
}

/// The missing routes of a peer.
struct MissingRoutes {
    /// The sequence numbers up to which the peer's [`ROUTES_SET`] and [`SITE_LOCAL_ROUTES_SET`] have to arrive.
    written: [u64; 2],
    /// Until when publishes wait for the routes.
    patience: Instant,
}

/// If publishes have waited for a peer's routes without success, they do not wait for this peer again within this time,
/// even if its link opens again.
const ROUTE_WAIT_COOLDOWN: Duration = Duration::from_secs(10);

/// The routes and claims of a node's earlier incarnation stay for at most this time plus `forget_after` after the next
/// incarnation is known. They go sooner if the new incarnation says that it no longer needs them.
const OLD_INCARNATION_EXTRA_HOLD_MAX: Duration = Duration::from_secs(120);

/// Work to do after the lock is released.
#[derive(Default)]
struct EffectsAfterUnlock {
    routed: Vec<(WhenSettled, usize)>,
    confirmed: Vec<Receipt>,
    gone: Vec<IncarnationId>,
    /// Nodes of which no incarnation is known any more.
    abandoned: Vec<Arc<Peer>>,
    restarted: Option<IncarnationId>,
    /// Whether a member's state, its links or its entry in the set of sites has changed.
    changes_topology: bool,
    news: Vec<NewClusterEvent>,
}

impl LockedSets for SetReplication {
    fn node(&mut self) -> &mut Node {
        &mut self.node
    }

    fn changed_links(&mut self) -> &mut BTreeSet<IncarnationId> {
        &mut self.changed_links
    }

    fn changed_entries(&mut self) -> &mut BTreeSet<IncarnationId> {
        &mut self.changed_entries
    }

    fn handle_link_up(
        &mut self,
        peer: &IncarnationId,
        hello: Digest,
        patience: Instant,
        now: Instant,
    ) -> bool {
        let of_routes = |heads: &[(SetId, Head)]| {
            [ROUTES_SET, SITE_LOCAL_ROUTES_SET]
                .map(|of| heads.iter().find(|(set, _)| *set == of).map_or(0, |(_, head)| head.seq))
        };
        let written: Vec<_> = hello
            .applied
            .iter()
            .map(|(incarnation_id, heads)| (incarnation_id.clone(), of_routes(heads)))
            .collect();
        if !self.node.handle_quiet_link_up(peer.clone(), hello, now) {
            return false;
        }
        // Wait for the routes of all members that the peer knows. A session may have moved from the peer to a third
        // node, whose route must arrive before the peer's is removed.
        for (incarnation_id, written) in
            written.into_iter().filter(|(it, _)| self.node.is_member(it) && it != self.node.me())
        {
            self.missing_routes
                .entry(incarnation_id)
                .or_insert(MissingRoutes { written, patience })
                .written = written;
        }
        true
    }

    fn begin_incarnation_after(&mut self, last: Incarnation, now: Instant) {
        self.restarted.get_or_insert_with(|| self.node.me().clone());
        self.node.restart_lane(Incarnation(clock::cluster_ms().max(last.0.saturating_add(1))), now);
    }
}

impl SetReplication {
    /// Creates empty sets.
    pub fn new(config: &ClusterConfig, now: Instant) -> SetReplication {
        let mut node =
            Node::new(config.gossip.clone(), config.incarnation_id.clone(), &REPLICATED_SET_SPECS, now);
        node.restore_left(&config.remembered.departed);
        node.limit_lead(rumormq_network::MEMBER_CLOCK_LEAD_MAX);
        node.handle_wall_clock(clock::cluster_ms());
        node.hold_earlier_starts(config.gossip.forget_after.saturating_add(OLD_INCARNATION_EXTRA_HOLD_MAX));
        node.leave_forgetting_to_caller();
        node.work_in_turns();
        node.let_departures_follow(vec![ROUTES_SET, SITE_LOCAL_ROUTES_SET, SESSION_CLAIMS_SET]);
        node.set_link_set(LINK_STATE_SET);
        // `SITE_DIRECTORY_SET` comes last, so that another site has a member's routes and claims before it learns the member's
        // state.
        node.set_line_sets(rumormq_gossip::LineSets {
            urgent: vec![ROUTES_SET, SESSION_CLAIMS_SET, EXCLUSIVE_CLAIMS_SET, SITE_DIRECTORY_SET],
            bulk: vec![ACCESS_CONTROL_SET, RETAINED_SET],
        });
        if config.site.wait_for == WaitFor::Cluster {
            node.wait_for_far_members();
        }
        SetReplication {
            node,
            parked: BTreeSet::new(),
            interest: LocalSubscriberCounts::new(config.site.local_topics.clone()),
            user_connections: Default::default(),
            retained_waiters: Default::default(),
            has_local_retained: !config.site.local_topics.is_empty(),
            changed_entries: BTreeSet::new(),
            changed_links: BTreeSet::new(),
            waiting: BTreeMap::new(),
            held_acks: HeldAcks::default(),
            missing_routes: BTreeMap::new(),
            planned: None,
            restarted: None,
            converged_since: None,
        }
    }

    /// Keeps a request from being repeated while its answer may be on its way. Call this before a tick.
    pub fn defer_queued_repairs(&mut self, peers: &Peers, now: Instant) {
        let full =
            self.node.overdue_repair_sources(now).filter_map(|peer| peers.end_of_full_link(&peer.name, now));
        for peer in Vec::from_iter(full) {
            self.node.handle_full_link(&peer, now);
        }
    }

    /// Checks whether all known changes have been applied. Returns since when that has been the case.
    pub fn note_convergence(&mut self, now: Instant) -> Option<Instant> {
        self.converged_since = match self.node.converged() {
            true => self.converged_since.or(Some(now)),
            false => None,
        };
        self.converged_since
    }

    /// Updates the members of a group. Members have joined, left, connected or disconnected.
    pub(super) fn refresh_group(&mut self, share: &SubscriptionFilter, host: &dyn Host, now: Instant) {
        self.interest.set_members(&mut self.node, share, host.local_group_members(share), now);
    }

    /// Calls `then` when other nodes have the change `sequence` of a set. If `sequence` has the [`SITE_LOCAL_SEQUENCE_BIT`] bit, they
    /// must also have all of this node's site-local routes. Their time is limited, unless `then` [sends a SUBACK](HeldAcks).
    pub fn when_change_replicated(
        &mut self,
        set: SetId,
        sequence: u64,
        now: Instant,
        (mut then, is_suback): (WhenSettled, bool),
    ) {
        if sequence & SITE_LOCAL_SEQUENCE_BIT != 0 {
            let last = self.node.applied(SITE_LOCAL_ROUTES_SET, self.node.me()).map_or(0, |head| head.seq);
            let first;
            (first, then) = split_callback_awaiting_both(then);
            self.when_change_replicated(SITE_LOCAL_ROUTES_SET, last, now, (first, is_suback));
        }
        let sequence = sequence & !SITE_LOCAL_SEQUENCE_BIT;
        self.waiting.entry((set, sequence)).or_default().push((then, is_suback));
        self.node.await_settled(set, sequence, now);
    }

    /// Returns whether another member of this site may have routes that this node lacks.
    pub fn may_lack_routes_of_site(&self) -> bool {
        let mut dead = self.node.members_in(|state| state == MemberState::Dead);
        dead.any(|it| !self.node.is_far(it)) || !self.node.has_caught_up(ROUTES_SET)
    }

    /// Returns whether this node has the routes of `owner` up to `sequence`, and its site-local routes as far as a
    /// HELLO has named them. Also returns `true` if `owner` is no member.
    pub(super) fn knows_routes(&self, owner: &IncarnationId, sequence: u64) -> bool {
        let applied = |set| self.node.applied(set, owner).map_or(0, |head| head.seq);
        let local = self.missing_routes.get(owner).map_or(0, |routes| routes.written[1]);
        !self.node.is_member(owner)
            || applied(ROUTES_SET) >= sequence && applied(SITE_LOCAL_ROUTES_SET) >= local
    }

    /// Returns whether publishes have to wait for missing routes.
    pub fn lacks_routes(&mut self, now: Instant) -> bool {
        let node = &self.node;
        self.missing_routes.retain(|peer, routes| {
            let lacks = |(set, written)| node.applied(set, peer).map_or(0, |head| head.seq) < written;
            let missing = [ROUTES_SET, SITE_LOCAL_ROUTES_SET].into_iter().zip(routes.written).any(lacks);
            missing && now < routes.patience + ROUTE_WAIT_COOLDOWN
        });
        self.missing_routes.values().any(|routes| now < routes.patience)
    }

    /// Returns when to do the next periodic work, at the latest at `latest`.
    pub fn plan(&mut self, latest: Instant) -> Instant {
        let due = self.node.poll_needed_timeout().map_or(latest, |timeout| timeout.min(latest));
        self.planned = Some(due);
        due
    }

    /// Returns whether work is due before the planned time.
    fn is_due_earlier(&mut self) -> bool {
        let earlier = match (self.planned, self.node.poll_needed_timeout()) {
            (Some(planned), Some(timeout)) => timeout < planned,
            _ => false,
        };
        if earlier {
            self.planned = None;
        }
        earlier
    }

    /// Sends pending messages of the sets, and turns their events into routes and effects.
    fn drain(
        &mut self,
        context: &ClusterContext,
        watcher: &Weak<dyn SetWatcher>,
        now: Instant,
    ) -> EffectsAfterUnlock {
        let peers = &context.peers;
        let mut effects = EffectsAfterUnlock::default();
        loop {
            if self.node.poll_member_change() {
                let starts = self.node.replicas().map(|it| (it.clone(), self.node.member_state(it)));
                context.update_roster(|roster| roster.handle_starts(starts, self.node.left(), now));
                effects.changes_topology = true;
            }
            // A peer is told that this node has its routes only after they are in the trie.
            while let Some(event) = self.node.poll_event() {
                self.handle_event(event, context, watcher, &mut effects, now);
                context.activity.note();
            }
            let Some((to, message)) = self.node.poll_transmit() else { break };
            context.send_gossip(&to, message);
        }
        while let Some((to, message)) = self.node.poll_far_message() {
            peers
                .find(&to.name)
                .inspect(|peer| peer.send(&to, |out| append_small_frame(out, kind::FAR_GOSSIP, &message)));
        }
        if context.has_sites() {
            self.node.lines_with_work(now).for_each(|to| context.wake_wan_link(to));
        }
        // Only now, with their routes out of the trie, may the indexes of the ended incarnations be released for reuse.
        for incarnation_id in &effects.gone {
            self.missing_routes.remove(incarnation_id);
            self.parked.remove(incarnation_id);
            effects.abandoned.extend(self.handle_gone(incarnation_id, context, &mut effects.confirmed, now));
        }
        self.held_acks.release(&self.node, context, |ack, missing| match ack {
            HeldAck::Route(then) => effects.routed.push((then, missing)),
            HeldAck::Retained(receipt) => {
                context.counters.retained_unconfirmed.inc_by(u64::from(missing > 0));
                effects.confirmed.push(receipt);
            }
        });
        effects.restarted = std::mem::take(&mut self.restarted);
        effects
    }

    fn handle_event(
        &mut self,
        event: Event,
        context: &ClusterContext,
        watcher: &Weak<dyn SetWatcher>,
        effects: &mut EffectsAfterUnlock,
        now: Instant,
    ) {
        let (peers, host, counters) = (&context.peers, &*context.host, &context.counters);
        effects.changes_topology |= matches!(
            event,
            Event::Member { .. } | Event::Changed { set: SITE_DIRECTORY_SET | LINK_STATE_SET, .. }
        );
        match event {
            Event::Changed { set: SITE_DIRECTORY_SET, replica: incarnation_id, .. } => {
                peers.note_cluster_has_sites();
                self.changed_entries.insert(incarnation_id);
            }
            Event::Changed { set: LINK_STATE_SET, replica: incarnation_id, .. } => {
                peers.note_site_if_new(&incarnation_id.name, None);
                self.changed_links.insert(incarnation_id);
            }
            Event::Changed { set, replica: incarnation_id, change } => {
                if set == SITE_LOCAL_ROUTES_SET {
                    peers.note_site_if_new(&incarnation_id.name, None);
                }
                let Some(index) = peers.index_of(&incarnation_id) else {
                    tracing::warn!(replica = %incarnation_id, "too many replicas have routes, so those of this one are ignored: give nodes data directories and fixed names, so that they return as the same replica");
                    return;
                };
                tracing::trace!(replica = %incarnation_id, added = change.added.len(), removed = change.removed.len(), "routes change");
                apply_to_routes(&change, &incarnation_id, index, host);
            }
            Event::Settled { set, seq, missed } => {
                if let RETAINED_SET | SITE_LOCAL_RETAINED_SET = set {
                    let receipt = self.retained_waiters[usize::from(set != RETAINED_SET)].settle(seq);
                    receipt.into_iter().for_each(|it| self.held_acks.hold(set, seq, HeldAck::Retained(it)));
                }
                for (then, is_suback) in self.waiting.remove(&(set, seq)).into_iter().flatten() {
                    match is_suback {
                        true => self.held_acks.hold(set, seq, HeldAck::Route(then)),
                        false => effects.routed.push((then, missed.len())),
                    }
                }
            }
            Event::Member { replica: incarnation_id, from, to } => {
                rumormq_machine::event::emit(|| NodeEvent::Verdict {
                    member: incarnation_id.clone(),
                    state: to,
                });
                counters.member_transitions.with_label_values(&[state_label(to)]).inc();
                let is_later = |other: &IncarnationId| {
                    other.name == incarnation_id.name && other.incarnation > incarnation_id.incarnation
                };
                let text = match from {
                    _ if to.is_none()
                        && self.node.members_in(|_| true).chain([self.node.me()]).any(is_later) =>
                    {
                        "has restarted".to_owned()
                    }
                    Some(_) => format!("is {}, was {}", state_label(to), state_label(from)),
                    None => format!("is {}", state_label(to)),
                };
                if to == Some(MemberState::Dead) && from.is_some_and(MemberState::is_live) {
                    tracing::warn!(member = %incarnation_id, "the member {text}: check its machine and the network");
                } else {
                    tracing::info!(member = %incarnation_id, "the member {text}");
                }
                // Displays have one word for a member that cannot be reached. The log keeps that of the metrics.
                let (node, text) = (Some(incarnation_id.name.clone()), text.replace("dead", "unreachable"));
                effects.news.push(NewClusterEvent { subject: EventSubject::Member, node, text });
                match to {
                    Some(MemberState::Left) | None => effects.gone.push(incarnation_id),
                    Some(state) => {
                        if state.is_live() {
                            self.unpark_routes(&incarnation_id, context);
                        }
                        if let Some(peer) = peers.find(&incarnation_id.name)
                            && peer.destination().is_none_or(|present| present == incarnation_id)
                        {
                            peer.handle_liveness(state.is_live(), now, &mut effects.confirmed);
                        }
                    }
                }
            }
            Event::Diverged { set, replica: incarnation_id } => {
                let set = REPLICATED_SET_SPECS[usize::from(set.0)].name;
                tracing::error!(replica = %incarnation_id, set, "this node's copy of the replica's changes was wrong and is fetched again: you need not do anything, but please report this");
            }
            Event::Conflict { older, newer } => {
                tracing::error!(%older, %newer, "two nodes have one name: stop one of them, and start it under another --node");
            }
            Event::RestartLane { reason, after } => {
                let node = self.node.me();
                match reason {
                    RestartReason::Forgotten => self.report_loss_while_forgotten(true, context),
                    // Other nodes have ended this very incarnation, because the operator has had it forgotten.
                    RestartReason::Outdone if after == node.incarnation => {
                        self.report_loss_while_forgotten(false, context)
                    }
                    RestartReason::Outdone => tracing::warn!(
                        %node,
                        after = after.0,
                        "other nodes know a later start of this node, so it begins a new incarnation: check its clock, or run it without --in-memory"
                    ),
                    RestartReason::IncarnationReused => {
                        tracing::error!(%node, "this incarnation was used before, so a new one begins: check the clock, and make sure that the data directory is not a copy");
                    }
                }
                self.begin_incarnation_after(after, now);
            }
            Event::Propagated { set: ROUTES_SET, elapsed } => {
                counters.propagation_seconds.observe(elapsed.as_secs_f64())
            }
            Event::Won { set: set @ (RETAINED_SET | SITE_LOCAL_RETAINED_SET), winner: changed, .. }
            | Event::Cleared { set: set @ (RETAINED_SET | SITE_LOCAL_RETAINED_SET), replaced: changed }
                if self.has_local_retained || set == SITE_LOCAL_RETAINED_SET =>
            {
                self.has_local_retained = true;
                match self.latest_retained(changed.entry.key()).map(|latest| latest.entry) {
                    Some(entry) if entry.value().is_some() => {
                        host.show_retained(&entry, RetainedSource::Learned, self.hybrid_time(now))
                    }
                    cleared => {
                        host.handle_retained_removed(changed.entry.key(), cleared.map(|entry| entry.stamp()))
                    }
                }
            }
            Event::Won { set: RETAINED_SET, winner, .. } => {
                host.show_retained(&winner.entry, RetainedSource::Learned, self.hybrid_time(now));
            }
            Event::Cleared { set: RETAINED_SET, replaced } => {
                let key = replaced.entry.key();
                host.handle_retained_removed(
                    key,
                    self.node.latest(RETAINED_SET, key).map(|latest| latest.entry.stamp()),
                );
            }
            Event::Won { set: SESSION_CLAIMS_SET, winner, .. } if winner.replica != *self.node.me() => {
                watcher.upgrade().inspect(|it| it.handle_claim(&winner));
            }
            Event::Cleared { set: SESSION_CLAIMS_SET, replaced } => {
                if let Some(latest) = self.node.latest(SESSION_CLAIMS_SET, replaced.entry.key()) {
                    watcher.upgrade().inspect(|it| it.handle_claim_ended(&latest));
                }
            }
            Event::Won { set: ACCESS_CONTROL_SET, winner, .. } => host.handle_access_entry(&winner.entry),
            Event::Cleared { set: ACCESS_CONTROL_SET, replaced } => {
                host.handle_access_removed(replaced.entry.key())
            }
            Event::Won { set: EXCLUSIVE_CLAIMS_SET, winner, replaced } => {
                self.user_connections.handle_claim(winner.entry.key(), Some(&winner.replica));
                let is_lost = replaced.is_some_and(|it| {
                    it.replica == *self.node.me() && winner.entry.value() != it.entry.value()
                });
                let filter = std::str::from_utf8(winner.entry.key()).ok().filter(|_| is_lost);
                if let Some(filter) = filter.and_then(|filter| TopicFilter::parse(filter).ok()) {
                    host.handle_exclusive_lost(filter);
                }
            }
            Event::Cleared { set: EXCLUSIVE_CLAIMS_SET, replaced } => {
                self.user_connections.handle_claim(replaced.entry.key(), None)
            }
            Event::Propagated { .. } | Event::Won { .. } | Event::Cleared { .. } => {}
        }
    }
}

impl ReplicatedSets {
    /// Returns a channel that is closed when the reachable nodes have a change of a set, or have missed their time.
    pub(crate) fn settled(&self, set: SetId, sequence: u64, now: Instant) -> watch::Receiver<()> {
        let (waiting, settled) = watch::channel(());
        let then: WhenSettled = Box::new(move |_| drop(waiting));
        self.with_replication(now, |replication| {
            replication.when_change_replicated(set, sequence, now, (then, false))
        });
        settled
    }

    /// Changes the replicated sets. Then sends their messages, and handles the effects of the change.
    pub(crate) fn with_replication<R>(
        &self,
        now: Instant,
        change: impl FnOnce(&mut SetReplication) -> R,
    ) -> R {
        let mut replication = self.replication.lock();
        let result = change(&mut replication);
        let effects = replication.drain(&self.context, &self.watcher, now);
        if effects.restarted.is_some() {
            self.context.set_me(replication.node.me().clone());
        }
        if replication.is_due_earlier() {
            self.due_earlier.notify_one();
        }
        let lacks_routes = replication.lacks_routes(now);
        let lacked_routes = self.lacks_routes.swap(lacks_routes, Ordering::AcqRel);
        drop(replication);
        if lacked_routes && !lacks_routes {
            self.context.host.handle_route_wait_ended();
        }
        effects.run(self, now);
        self.changed.notify();
        result
    }

    /// Resolves when every live node that can be reached has all that this node has written to a set so far, or has
    /// not confirmed them in time.
    pub(crate) async fn await_own_changes_replicated(&self, set: SetId) {
        let last = self.last_change(set);
        if last > 0 {
            let _ = self.settled(set, last, clock::now()).changed().await;
        }
    }
}

impl EffectsAfterUnlock {
    /// Does the work. No lock of the cluster is held.
    pub fn run(self, sets: &ReplicatedSets, now: Instant) {
        if !self.news.is_empty() {
            sets.context.events.note_all(self.news);
        }
        for (then, missed) in self.routed {
            then(missed);
        }
        confirm_all(self.confirmed, now);
        for peer in self.abandoned {
            sets.streams.end_stream_to(&peer, now);
        }
        for incarnation_id in self.gone {
            sets.context.members.forget(&incarnation_id);
            sets.origins.note_ended(incarnation_id);
            sets.transport.note_identity_file_outdated();
        }
        if let Some(former) = self.restarted {
            sets.streams.inherit_own(&former, now);
            sets.streams.begin_incarnation(&sets.context.me());
            sets.streams.pause_behind_inherited_streams(&sets.context.me(), now);
            sets.context.close_links();
            sets.watcher.upgrade().inspect(|it| it.handle_own_new_incarnation());
            sets.restarted.notify_one();
            sets.context.changes.note();
        }
        if self.changes_topology {
            sets.context.changes.note();
        }
    }
}

impl SetReplication {
    /// Handles an incarnation that will not come back, and releases its trie index. If no other incarnation of its node
    /// is known, the peer is removed and returned. The caller must drop the peer's buffer while it holds no lock.
    fn handle_gone(
        &self,
        incarnation_id: &IncarnationId,
        context: &ClusterContext,
        confirmed: &mut Vec<Receipt>,
        now: Instant,
    ) -> Option<Arc<Peer>> {
        let peers = &context.peers;
        peers.release_index(incarnation_id);
        let with_name = |other: &MemberStatus| {
            other.replica.name == incarnation_id.name
                && other.replica != *incarnation_id
                && other.state != Some(MemberState::Left)
        };
        // This node's own entry among the peers stays: it may hold publishes for the sessions of earlier incarnations.
        let is_kept = incarnation_id.name == self.node.me().name;
        let has_rejoined = self.node.has_left(incarnation_id)
            && context.roster().last_start(&incarnation_id.name).as_ref() > Some(incarnation_id);
        let others: Vec<_> = self.node.members(now).into_iter().filter(with_name).collect();
        if is_kept || has_rejoined || !others.is_empty() {
            // End a relayed path that still leads to the ended incarnation, or publishers would wait for it.
            if let Some(peer) = peers
                .find(&incarnation_id.name)
                .filter(|it| it.has_way_to(incarnation_id) && it.link_id().is_none())
            {
                peer.end_relay_path();
                peer.handle_liveness(false, now, confirmed);
                peer.handle_liveness(
                    others.iter().any(|it| it.state.is_some_and(MemberState::is_live)),
                    now,
                    confirmed,
                );
            }
            return None;
        }
        let peer = peers.remove(&incarnation_id.name)?;
        peer.end_relay_path();
        peer.handle_liveness(false, now, confirmed);
        // Close the link. If the node still runs, the next HELLO tells it that it was forgotten.
        peer.close_link();
        Some(peer)
    }
}

/// Returns two callbacks. `then` is called after both have been.
fn split_callback_awaiting_both(then: WhenSettled) -> (WhenSettled, WhenSettled) {
    let shared = Arc::new(parking_lot::Mutex::new((0, then)));
    let half = |shared: Arc<parking_lot::Mutex<(usize, WhenSettled)>>| -> WhenSettled {
        Box::new(move |missed| {
            shared.lock().0 += missed;
            if let Some((missed, then)) = Arc::into_inner(shared).map(parking_lot::Mutex::into_inner) {
                then(missed);
            }
        })
    };
    (half(shared.clone()), half(shared))
}

/// Returns the value of a metric's `state` or `to` label.
pub fn state_label(state: Option<MemberState>) -> &'static str {
    match state {
        Some(MemberState::Alive) => "alive",
        Some(MemberState::Suspect) => "suspect",
        Some(MemberState::Dead) => "dead",
        Some(MemberState::Stopped) => "stopped",
        Some(MemberState::Left) => "left",
        None => "forgotten",
    }
}
