//! The core of a node. It owns the sets, decides which message goes to which peer, and knows the members.
//!
//! It has no socket, clock, task or randomness. Its methods are of these kinds:
//!
//! - commands (`insert`, `remove`, `write`, `clear`, `retire`, `restore`, `await_settled`, `restart_lane`,
//!   `announce_left`): requests of the application;
//! - `handle_*`: input, with the time at which it happened;
//! - `poll_*`: output; call them until they return `None`, after every command and `handle_*`;
//! - queries (`head`, `winner`, `members`, `converged`, ...), which change nothing.
//!
//! Changes spread in three ways. The owner of a lane pushes them to linked peers (`push`). A node that is behind
//! requests what is missing (`repair`). Periodic digests show which nodes are behind (`digest`, and `beat` in large
//! clusters); links that lose nothing do without them (`quiet`).
//! Only `repair` repeats anything, so a lost message costs time and nothing else. `merge` handles what
//! arrives, and `pieces` limits how much travels at once.
//!
//! The other files: `members`, `leaving`, `departed` and `status` know the incarnations; `settlement` and `pending_acks` follow a
//! change until it has reached all members; `neighbours` decides which links are needed; `registers` has the stamped
//! sets; `paths` reaches members beyond two links, and `wan_links` and `far` other sites; `turns` spreads the work for large lanes;
//! `slot` gives numbers to incarnations, so that data of every link and lane fits into tables.

mod beat;
mod departed;
mod digest;
mod far;
mod gathering;
mod lags;
mod leaving;
mod members;
mod merge;
mod neighbours;
mod paths;
mod pending_acks;
mod pieces;
mod push;
mod quiet;
mod registers;
mod repair;
mod settlement;
mod slot;
mod status;
mod turns;
mod wan_links;

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;
use std::time::{Duration, Instant};

use crate::config::Config;
use crate::counters::Counters;
use crate::delta::{Frontier, SetId};
use crate::event::{Event, RestartReason};
use crate::head::Head;
use crate::incarnation_id::{Incarnation, IncarnationId};
use crate::lane::Lane;
use crate::link_graph::LinkGraph;
use crate::mesh::Mesh;
use crate::message::{Digest, Hello, Message, MessageError};
use crate::registers::{Orphans, StampedSetIndex};
use crate::set::ReplicatedSet;
use crate::stamp::HybridClock;
use beat::BeatState;
use departed::{DepartedIncarnations, RevokedIncarnations};
pub use far::FarMessage;
pub use lags::LaneLag;
use members::MemberRecord;
use push::LanePushes;
pub use registers::Written;
use repair::{EarlyDeltas, LaneRepair};
use settlement::SetChangeAckTracker;
use slot::{MemberSlot, MemberSlots, PeerAppliedSequences};
pub use status::{LaneStatus, LinkState, MemberStatus};
pub use wan_links::LineSets;

/// The event queue keeps room for this many events. Memory above that, which a large lane took on arrival, is released.
const EVENT_QUEUE_KEPT_CAPACITY: usize = 4096;
/// If a tick comes this much later than it was due, the process did not run. Timers are late by less.
const TICK_STALL_THRESHOLD: Duration = Duration::from_millis(200);

/// One node's replicated sets, and what it knows of the other nodes. The documentation of `node.rs` says how to drive
/// it.
pub struct Node {
    config: Config,
    me: IncarnationId,
    /// The time at which this incarnation began.
    started: Instant,
    /// See [`Node::hold_earlier_starts`].
    hold: Duration,
    /// See [`Node::leave_forgetting_to_caller`].
    forgets: bool,
    /// See [`Node::hold_tombstones`].
    tombstones_until: Option<Instant>,
    /// See [`Node::limit_delta_bytes`].
    delta_bytes: usize,
    /// `None` without [`Node::work_in_turns`].
    withdrawals: Option<turns::Withdrawals>,
    waiting_departures: leaving::WaitingDepartures,
    sets: Vec<ReplicatedSet>,
    /// The winners of stamped sets, by set; `None` for plain sets.
    registers: Vec<Option<StampedSetIndex>>,
    clock: HybridClock,
    members: BTreeMap<IncarnationId, MemberRecord>,
    slots: MemberSlots,
    departed: DepartedIncarnations,
    revoked: RevokedIncarnations,
    /// Whether the application was asked to restart the lane, so that it is asked once.
    restart_asked: bool,
    links: BTreeMap<IncarnationId, LinkSync>,
    wan_links: BTreeMap<IncarnationId, wan_links::WanLinkSync>,
    wan_link_sets: LineSets,
    /// See [`Node::set_line_holders`].
    wan_link_holders: BTreeSet<crate::NodeName>,
    /// See [`Node::wait_for_far_members`].
    waits_for_far: bool,
    far_outbox: VecDeque<(IncarnationId, FarMessage)>,
    far_asked: Instant,
    graph: LinkGraph,
    paths: paths::ReachableMembers,
    mesh: Mesh,
    /// Whether the live members have changed since the mesh was told.
    mesh_stale: bool,
    /// Whether a member has come, gone or changed its state since [`Node::poll_member_change`].
    has_member_change: bool,
    /// When the last tick was, and when the next one is due.
    last_tick: (Instant, Instant),
    /// The link reports that peers have got, and the order in which peers get digests.
    beat_state: BeatState,
    repairs: BTreeMap<(SetId, IncarnationId), LaneRepair>,
    early_deltas: EarlyDeltas,
    settlement: Vec<SetChangeAckTracker>,
    outbox: VecDeque<(IncarnationId, PendingMessage)>,
    events: VecDeque<Event>,
    counters: Counters,
    /// The earliest time at which collected changes may be sent.
    next_flush: Option<Instant>,
    next_digest: Instant,
    next_review: Instant,
    digest_round: u64,
    /// Whether any link is not quiet.
    has_periodic_links: bool,
    /// The time of the last change.
    stirred: Instant,
    /// See [`Node::handle_network`].
    round_trip: Duration,
    pause: Duration,
    gathering: gathering::Gathering,
}

/// A replicated set, as declared at construction. It must be the same on all nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SetSpec {
    /// Its name.
    pub name: &'static str,
    /// The way in which it is written and read.
    pub kind: SetKind,
}

/// The way in which a set is written and read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SetKind {
    /// The union of the elements of all incarnations: [`Node::insert`], [`Node::remove`], [`Event::Changed`].
    Plain,
    /// Registers that several incarnations write and whose last write counts: [`Node::write`], [`Node::clear`],
    /// [`Node::retire`], [`Event::Won`], [`Event::Cleared`].
    Stamped(Orphans),
}

impl SetSpec {
    /// Declares a plain set.
    pub const fn plain(name: &'static str) -> SetSpec {
        SetSpec { name, kind: SetKind::Plain }
    }

    /// Declares a stamped set.
    pub const fn stamped(name: &'static str, orphans: Orphans) -> SetSpec {
        SetSpec { name, kind: SetKind::Stamped(orphans) }
    }
}

/// The state of the link to a peer.
struct LinkSync {
    /// The state that the peer has applied.
    applied: PeerAppliedSequences,
    /// Lanes that this node pushes to the peer.
    pushes: BTreeMap<MemberSlot, LanePushes>,
    /// Requests of the peer that are not answered yet, the newest of each lane.
    asked: BTreeMap<(SetId, IncarnationId), (Frontier, u64)>,
    /// Lanes whose acknowledgement is to be sent.
    acks: BTreeSet<(SetId, IncarnationId)>,
    /// The exchange of digests and beats.
    exchange: beat::BeatExchange,
    /// Whether the link is needed.
    need: neighbours::LinkNeed,
    /// Set if the link is quiet.
    told: Option<quiet::LastSentState>,
}

/// A message that is made from the state at the time when the link takes it.
enum PendingMessage {
    Push(SetId, IncarnationId),
    Answer(SetId, IncarnationId),
    Ack(SetId, IncarnationId),
    Message(Message),
}

impl Node {
    /// Creates a node without peers. `sets` declares the replicated sets. The index of a set is its [`SetId`], so the
    /// order must be the same on all nodes.
    ///
    /// A restarted node must insert its former elements before the first greeting. Other nodes take the first interval
    /// of the new lane for the whole of it, and then drop the old lane.
    ///
    /// # Panics
    /// If there are more than 256 sets, or if [`tombstone_ttl`](Config::tombstone_ttl) does not exceed
    /// [`forget_after`](Config::forget_after).
    pub fn new(config: Config, me: IncarnationId, sets: &[SetSpec], now: Instant) -> Node {
        assert!(config.outlives_absence(), "tombstone_ttl must exceed forget_after");
        let make_set = |(index, spec): (usize, &SetSpec)| {
            let id = SetId(u8::try_from(index).expect("at most 256 sets"));
            match spec.kind {
                SetKind::Plain => (ReplicatedSet::new(id, spec.name, me.clone(), config.lane), None),
                SetKind::Stamped(orphans) => {
                    let set = ReplicatedSet::unindexed(id, spec.name, me.clone(), config.lane);
                    let registers = StampedSetIndex::new(&set, orphans);
                    (set, Some(registers))
                }
            }
        };
        let (sets, registers): (Vec<_>, Vec<_>) = sets.iter().enumerate().map(make_set).unzip();
        Node {
            registers,
            clock: HybridClock::default(),
            settlement: sets.iter().map(|_| SetChangeAckTracker::default()).collect(),
            sets,
            members: BTreeMap::new(),
            slots: MemberSlots::default(),
            departed: DepartedIncarnations::new(config.max_departed),
            revoked: RevokedIncarnations::default(),
            restart_asked: false,
            links: BTreeMap::new(),
            wan_links: BTreeMap::new(),
            wan_link_sets: LineSets::default(),
            wan_link_holders: BTreeSet::new(),
            waits_for_far: false,
            far_outbox: VecDeque::new(),
            far_asked: now,
            graph: Node::new_graph(&config, &me),
            paths: paths::ReachableMembers::default(),
            mesh: Mesh::new(config.full_mesh_up_to),
            mesh_stale: false,
            has_member_change: false,
            last_tick: (now, now),
            beat_state: BeatState::default(),
            repairs: BTreeMap::new(),
            delta_bytes: config.max_delta_bytes,
            early_deltas: EarlyDeltas::new(config.max_waiting_bytes),
            outbox: VecDeque::new(),
            events: VecDeque::new(),
            counters: Counters::default(),
            next_flush: None,
            next_digest: now + config.digest_interval,
            next_review: now + config.digest_interval / 2,
            digest_round: 0,
            has_periodic_links: false,
            stirred: now,
            round_trip: Duration::ZERO,
            pause: Duration::ZERO,
            gathering: Default::default(),
            config,
            me,
            started: now,
            hold: Duration::ZERO,
            forgets: true,
            tombstones_until: None,
            withdrawals: None,
            waiting_departures: Default::default(),
        }
    }

    fn new_graph(config: &Config, me: &IncarnationId) -> LinkGraph {
        LinkGraph::new(me.clone(), config.evidence_window, config.digest_interval * 3 / 2)
    }

    // ---- Commands ----

    /// Adds an element to this node's lane of a plain set. It supersedes a live element with the same key. Returns the
    /// sequence number, which is the element's dot. If the set is stamped, this does nothing and returns 0.
    ///
    /// # Panics
    /// If there is no such set.
    pub fn insert(&mut self, set: SetId, key: &[u8], value: &[u8], now: Instant) -> u64 {
        let seq = self.sets[usize::from(set.0)].insert(key, value);
        self.handle_local_write(set, seq, now);
        seq
    }

    /// Removes an element from this node's lane. Returns the sequence number of the remove, or `None` if this node has
    /// no such element.
    ///
    /// # Panics
    /// If there is no such set.
    pub fn remove(&mut self, set: SetId, key: &[u8], now: Instant) -> Option<u64> {
        let seq = self.sets[usize::from(set.0)].remove(key)?;
        self.handle_local_write(set, seq, now);
        Some(seq)
    }

    fn handle_local_write(&mut self, set: SetId, seq: u64, now: Instant) {
        if !self.links.is_empty() && self.paths.is_awaited(set) && self.gathering.until(now).is_none() {
            self.settlement[usize::from(set.0)].sample(seq, now);
        }
        self.push_own_change(set, seq.saturating_sub(1), now);
    }

    /// Requests an [`Event::Settled`]. It comes once every live member that can be reached has applied `seq` of this
    /// node's lane, or has missed its time.
    ///
    /// # Panics
    /// If there is no such set.
    pub fn await_settled(&mut self, set: SetId, seq: u64, now: Instant) {
        self.release_gathered(set);
        self.begin_awaiting(set, seq, now, now);
    }

    /// Awaits a change that leaves this node at `since`.
    fn begin_awaiting(&mut self, set: SetId, seq: u64, since: Instant, now: Instant) {
        if self.waits_for_other_sites(set) {
            self.request_cross_site_acks(set, seq, false);
        }
        if self.settlement[usize::from(set.0)].await_settled(seq, since) {
            self.settle(set, now);
        }
    }

    /// Begins a new lane under a new incarnation, with all elements of the old one. [`Event::RestartLane`] asks for
    /// this. Afterwards there are no links: close the connections, and greet the peers again as [`me`](Node::me).
    /// Changes that were awaited count as missed by all live members. This node's writes to stamped sets now belong to
    /// the new incarnation and keep their stamps; no events report that.
    pub fn restart_lane(&mut self, incarnation: Incarnation, now: Instant) {
        let live: Vec<IncarnationId> =
            self.live_members().map(|(incarnation_id, _)| incarnation_id.clone()).collect();
        for (set, settlement) in self.settlement.iter_mut().enumerate() {
            let set = SetId(set as u8);
            for seq in std::mem::take(settlement).awaited() {
                self.events.push_back(Event::Settled { set, seq, missed: live.clone() });
            }
        }
        for peer in self.links.keys().cloned().collect::<Vec<_>>() {
            self.handle_link_down(&peer, now);
        }
        for peer in self.wan_links.keys().cloned().collect::<Vec<_>>() {
            self.handle_line_down(&peer, now);
        }
        let new = IncarnationId { name: self.me.name.clone(), incarnation };
        let old = std::mem::replace(&mut self.me, new);
        for (set, registers) in self.sets.iter_mut().zip(&mut self.registers) {
            match registers {
                Some(registers) => registers.restart(set, self.me.clone()),
                None => {
                    set.restart(self.me.clone());
                }
            }
        }
        for member in self.members.values_mut() {
            member.begin_new_lane();
        }
        self.revoked.remove_name(&old.name);
        self.restart_asked = false;
        self.started = now;
        self.resume_periodic_reviews(now);
        self.graph = Node::new_graph(&self.config, &self.me);
        self.beat_state = BeatState::default();
        self.outbox.clear();
    }

    /// Tells the linked peers that this node leaves for good. They drop its lanes and tell the others. Anything
    /// that this node writes afterwards is lost, so call this last.
    pub fn announce_left(&mut self) {
        // The news may come back. A new lane would be a member that never leaves.
        self.restart_asked = true;
        let applied = self.heads_before_departures().map(|(it, heads)| (it.clone(), heads));
        let own = (self.me.clone(), self.heads_of(&self.me, true));
        let applied = [own].into_iter().chain(applied).collect();
        let digest = Arc::new(Digest { applied, left: vec![self.me.clone()], ..Digest::default() });
        for peer in self.links.keys().chain(self.wan_links.keys()) {
            self.outbox.push_back((peer.clone(), PendingMessage::Message(Message::Digest(digest.clone()))));
        }
    }

    // ---- Input ----

    /// Handles a new link to `peer`, over which both greetings have been exchanged. Returns false if the peer is not
    /// admitted, because its greeting is too large or there are [`Config::max_members`] members already. Then nothing
    /// is kept of the peer, and the caller must close the link.
    pub fn handle_link_up(&mut self, peer: IncarnationId, hello: Hello, now: Instant) -> bool {
        self.open_link(peer, hello, None, now)
    }

    fn open_link(
        &mut self,
        peer: IncarnationId,
        hello: Hello,
        told: Option<quiet::LastSentState>,
        now: Instant,
    ) -> bool {
        if self.check_digest(&hello).is_err() {
            self.handle_link_down(&peer, now);
            self.counters.messages_invalid += 1;
            return false;
        }
        // One link replaces another here, so no member becomes unreachable in between.
        self.cut_link(&peer, now);
        self.resume_periodic_reviews(now);
        match told {
            Some(_) => self.graph.handle_quiet_link(&peer),
            None => {
                self.has_periodic_links = true;
                self.next_digest = self.next_digest.min(now + self.round());
            }
        }
        let link = LinkSync {
            told,
            applied: PeerAppliedSequences::new(self.sets.len(), &self.slots),
            pushes: BTreeMap::new(),
            asked: BTreeMap::new(),
            acks: BTreeSet::new(),
            exchange: beat::BeatExchange::new(self.digest_round),
            need: neighbours::LinkNeed::default(),
        };
        self.links.insert(peer.clone(), link);
        // The exchange of greetings counts as an answer.
        self.graph.handle_pong(&peer, now);
        // A peer that has left or was forgotten stays linked: it must be told so over this link.
        if !self.admit(&peer, now) && !self.departed.contains(&peer) {
            self.handle_link_down(&peer, now);
            return false;
        }
        self.review_member(&peer, now);
        self.graph.handle_report(&peer, &hello.links, now);
        self.merge_digest(&peer, &hello, now);
        self.begin_pushes(&peer, &hello, now);
        match self.is_quiet(&peer) {
            true => self.greet_on_quiet_link(&peer, now),
            false => self.greet(&peer, now),
        }
        self.request_lanes_not_in_hello(&peer, &hello);
        true
    }

    /// Handles the end of the link to `peer`. Everything that was on its way is lost.
    pub fn handle_link_down(&mut self, peer: &IncarnationId, now: Instant) {
        if self.cut_link(peer, now) {
            self.review_member(peer, now);
            self.settle_all(now);
        }
    }

    /// Removes a link without reviewing the members. Returns false if there is no such link.
    fn cut_link(&mut self, peer: &IncarnationId, now: Instant) -> bool {
        if self.links.remove(peer).is_none() {
            return false;
        }
        self.outbox.retain(|(to, _)| to != peer);
        self.graph.handle_link_down(peer);
        self.has_periodic_links = self.links.values().any(|link| link.told.is_none());
        self.resume_periodic_reviews(now);
        if let Some(member) = self.members.get_mut(peer) {
            member.unlinked_at = Some(now);
        }
        for repair in self.repairs.values_mut() {
            repair.forget_asked(peer, now);
        }
        true
    }

    /// Handles a message from the link to `from`. An error means that the peer broke the protocol: close the link.
    pub fn handle_message(
        &mut self,
        from: &IncarnationId,
        message: Message,
        now: Instant,
    ) -> Result<(), MessageError> {
        self.resume_periodic_reviews(now);
        let handled = match message {
            _ if !self.links.contains_key(from) => Err(MessageError::NotLinked(from.clone())),
            Message::Delta(delta) => self.handle_delta(from, delta, now),
            Message::Ack(ack) => {
                self.handle_ack(from, ack, now);
                Ok(())
            }
            Message::Pull(pull) => self.handle_pull(from, pull, now),
            Message::Digest(digest) => self.handle_digest(from, &digest, now),
            Message::Beat(beat) => self.handle_beat(from, &beat, now),
            Message::Ask(ask) => {
                self.handle_ask(from, &ask, now);
                Ok(())
            }
        };
        self.counters.messages_invalid += u64::from(handled.is_err());
        handled
    }

    /// Handles a peer's answer to a ping, which came `rtt` after the ping.
    pub fn handle_pong(&mut self, peer: &IncarnationId, rtt: Duration, now: Instant) {
        if !self.links.contains_key(peer) {
            return;
        }
        if !self.graph.answers(peer, now) {
            self.resume_periodic_reviews(now);
        }
        self.graph.handle_pong(peer, now);
        self.note_silent(peer, false);
        if let Some(member) = self.members.get_mut(peer) {
            member.rtt = Some(rtt);
        }
        self.review_member(peer, now);
    }

    /// Does periodic work. Call it when [`poll_timeout`](Node::poll_timeout) says so; earlier or later calls do no
    /// harm.
    pub fn handle_tick(&mut self, now: Instant) {
        self.handle_process_stall(now);
        if self.next_flush.is_some_and(|at| at <= now) {
            self.flush(now);
        }
        if self.next_review <= now {
            self.next_review = now + self.round() / 2;
            self.review(now);
            self.review_links(now);
            self.review_wan_links();
            self.request_tombstone_acks(now);
            self.review_paths(now);
        }
        if self.next_digest <= now {
            self.next_digest = now + self.round();
            self.send_digests(now);
        }
        self.upkeep(now);
        self.complete_departures(now);
        self.take_turns(now);
        self.run_repairs(now);
        self.settle_all(now);
        self.last_tick = (now, self.poll_timeout().unwrap_or(now));
    }

    /// Handles a pause in which this process did not run, as on an overloaded machine. Messages of other nodes wait in
    /// its sockets meanwhile. Until they have been read, silence does not mean that a node is dead.
    fn handle_process_stall(&mut self, now: Instant) {
        let (ran, due) = self.last_tick;
        let pause = now.saturating_duration_since(ran.max(due));
        if pause > TICK_STALL_THRESHOLD {
            self.graph.handle_pause(pause, now);
            self.last_tick = (now, now);
        }
    }

    // ---- Output ----

    /// Returns when to call [`handle_tick`](Node::handle_tick) next, unless other input comes first.
    pub fn poll_timeout(&self) -> Option<Instant> {
        self.next_deadline().into_iter().chain([self.next_digest, self.next_review]).min()
    }

    /// Like [`poll_timeout`](Node::poll_timeout), for a caller that ticks about once a second anyway. While the node knows
    /// no other one, its periodic work waits for those ticks.
    pub fn poll_urgent_timeout(&self) -> Option<Instant> {
        if self.members.is_empty() && self.links.is_empty() && self.wan_links.is_empty() {
            self.next_deadline()
        } else {
            self.poll_timeout()
        }
    }

    /// Returns when the next work is due that is not periodic.
    fn next_deadline(&self) -> Option<Instant> {
        let settling = self.settlement.iter().filter_map(SetChangeAckTracker::next_check);
        let repairs = self.repairs.values().map(|repair| repair.due);
        let other =
            self.next_flush.into_iter().chain(self.next_upkeep()).chain(self.next_withdrawal_step_at());
        settling.chain(repairs).chain(other).min()
    }

    /// Returns the next message for a linked peer. A link that is full may drop it: the loss is made up for within
    /// [`Config::pull_timeout`] or two [`Config::digest_interval`]s.
    pub fn poll_transmit(&mut self) -> Option<(IncarnationId, Message)> {
        if !self.far_outbox.is_empty() {
            // Members without a link get this node's changes from its peers.
            self.set_ids().for_each(|set| self.release_gathered(set));
        }
        while let Some((peer, outgoing)) = self.outbox.pop_front() {
            let message = match outgoing {
                PendingMessage::Push(set, incarnation_id) => self.make_push(&peer, set, incarnation_id),
                PendingMessage::Answer(set, incarnation_id) => {
                    self.make_pull_answer(&peer, set, incarnation_id)
                }
                PendingMessage::Ack(set, incarnation_id) => self.make_ack(&peer, set, incarnation_id),
                PendingMessage::Message(message) => Some(message),
            };
            if let Some(message) = message {
                self.note_lane_progress_sent(&peer, &message);
                self.release_gathered_for(&peer);
                self.counters.delta_sent += u64::from(matches!(message, Message::Delta(_)));
                return Some((peer, message));
            }
        }
        None
    }

    /// Returns the next event for the application.
    pub fn poll_event(&mut self) -> Option<Event> {
        let event = self.events.pop_front();
        if event.is_none() && self.events.capacity() > EVENT_QUEUE_KEPT_CAPACITY {
            self.events = VecDeque::new();
        }
        event
    }

    /// Asks the application to begin a new lane, once. Other nodes accept neither this incarnation any more nor any up
    /// to `after`.
    fn request_new_incarnation(&mut self, reason: RestartReason, after: Incarnation) {
        if !std::mem::replace(&mut self.restart_asked, true) {
            let known = self.incarnations(&self.me.name).last().map(|(newest, _)| newest.incarnation);
            let after = known.max(Some(after)).unwrap_or(after).max(self.me.incarnation);
            self.events.push_back(Event::RestartLane { reason, after });
        }
    }

    fn lane(&self, set: SetId, incarnation_id: &IncarnationId) -> Option<&Lane> {
        self.sets.get(usize::from(set.0))?.lane(incarnation_id)
    }

    /// Returns the slot of a member or of this node itself.
    fn slot(&self, incarnation_id: &IncarnationId) -> Option<MemberSlot> {
        if *incarnation_id == self.me {
            Some(MemberSlot::OWN)
        } else {
            Some(self.members.get(incarnation_id)?.slot)
        }
    }

    fn set_ids(&self) -> impl Iterator<Item = SetId> + use<> {
        (0..self.sets.len()).map(|index| SetId(index as u8))
    }

    // ---- Queries ----

    /// Returns the current incarnation of this node.
    pub fn me(&self) -> &IncarnationId {
        &self.me
    }

    /// Returns the live dot of `key` in this node's lane.
    ///
    /// # Panics
    /// If there is no such set.
    pub fn dot(&self, set: SetId, key: &[u8]) -> Option<u64> {
        self.sets[usize::from(set.0)].dot(key)
    }

    /// Returns the head of this node's lane.
    ///
    /// # Panics
    /// If there is no such set.
    pub fn head(&self, set: SetId) -> Head {
        self.sets[usize::from(set.0)].head()
    }

    /// Returns the heads of this node's lanes in all sets but the [link set](Node::set_link_set).
    pub fn heads(&self) -> Vec<(SetId, Head)> {
        self.awaited_sets().map(|set| (set, self.head(set))).collect()
    }

    /// Returns what is known about which nodes can reach each other.
    pub fn link_graph(&self) -> &LinkGraph {
        &self.graph
    }

    /// Returns the counters since the start.
    pub fn counters(&self) -> &Counters {
        &self.counters
    }
}
