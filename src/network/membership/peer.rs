//! Another node, by name: the path to it, if there is one, and the messages that wait for it. A *forward* is a publish
//! that is sent to the peer. Those with QoS 1 and 2 are numbered, and kept in the peer's *stream*.
//!
//! | question | the node is reachable if |
//! |---|---|
//! | [`Peer::has_way_to`] | there is a link or a relayed path to this incarnation of it |
//! | [`Peer::answers`] | there is a path to this incarnation, and no link on it is silent |
//! | [`Peer::is_reachable`] | there is a path to any incarnation, and the node counts as alive |
//! | [`Peer::is_reachable_as`] | there is a path to this incarnation, and the node counts as alive |
//! | [`Peer::was_just_reachable`] | `is_reachable` held a moment ago; this takes no lock |

mod far;
mod letters;
mod link;
mod progress;
mod route;

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::{Duration, Instant};

use parking_lot::{MappedMutexGuard, Mutex, MutexGuard};
use rumormq_gossip::{IncarnationId, NodeName};
use rumormq_machine::activity::PeriodicWorkSignal;
use rumormq_machine::clock;
use rumormq_machine::wakeups::{AsyncCondvar, earliest, next_busy_tick, next_waiting_tick};
use rumormq_mqtt::message::{
    ApplicationMessage, DeliveryTokenOrigin, Message, SharedDeliveryOutcome, is_urgent_number,
};
use rumormq_storage::backlog::{BacklogSize, LossReason, MessageEvent, MessageRun};
use rumormq_stream::{
    Forward, ForwardBudget, ForwardLimits, ForwardStream, OutgoingForward, OutgoingStreamFrame, Receipt,
    StreamPause, UnroutedForwardFilter, confirm_all,
};
use rumormq_wire::forward::{
    self, ForwardAck, ForwardPosition, ForwardSkip, ForwardTargetGroups, PublishNumberAndStamp,
    append_small_frame,
};
use rumormq_wire::{
    ReliableFrameReceiver, ReliableFrameSender, SharedDeliveryReportAck, SharedDeliveryReportOutbox, frame,
    kind,
};
use smallvec::SmallVec;

use crate::counters::ForwardCounters;
use crate::link_state::LinkQualityGauge;
use crate::sites::WaitFor;
pub(crate) use link::{Link, RelayedPeers};
pub use progress::ForwardStallReason;
use route::ActiveRelayPath;
pub use route::RelayPath;

/// Most bytes of frames that wait for a link's writer. Beyond that, QoS 0 messages to this peer are dropped.
const PEER_QUEUE_BYTES_MAX: usize = 8 << 20;
/// The longest time for which a publisher waits for a stream that is [blocked](ForwardStream::is_blocked).
const BLOCKED_STREAM_PUBLISH_WAIT_MAX: Duration = Duration::from_millis(100);
/// Frames of QoS 1 and 2 enter the queue only while it is shorter than this. The others stay in the stream of forwards.
const QUEUED_FORWARD_BYTES_MAX: usize = 1 << 20;

/// The peers that get a publish, with the shared subscriptions for which each is to choose a member.
pub type Destinations = SmallVec<(Arc<Peer>, Option<Box<ForwardTargetGroups>>), 4>;

/// Another node. It outlives its links and incarnations, because streams of forwards are addressed to names.
#[derive(Debug)]
pub struct Peer {
    name: NodeName,
    /// Counters of the forwards to this peer.
    pub counters: ForwardCounters,
    /// The incarnation that can be reached at the moment, or 0 if none can. It mirrors `state`, for reads without the
    /// lock.
    reached: AtomicU64,
    /// Whether the peer is known to be in another site. If neither this nor `is_near` is set, its site is unknown.
    is_far: AtomicBool,
    is_near: AtomicBool,
    /// Whether publishers wait for the peer's acknowledgement even if the peer is in another site.
    is_awaited_afar: bool,
    /// Whether publishers wait for storage instead, because the peer [lags](Peer::lags).
    is_bypassed: AtomicBool,
    activity: Arc<PeriodicWorkSignal>,
    /// Notified when frames of the peer were handled, when its queue was taken, and when it comes or goes.
    pub progress: AsyncCondvar,
    state: Mutex<PeerState>,
    /// Measures the quality of the links to the peer. No other lock of the cluster is taken while this is held.
    pub(crate) gauge: Mutex<LinkQualityGauge>,
}

/// The state of a peer, behind its lock. The lock is held while frames are appended, but not while they are written.
#[derive(Debug)]
struct PeerState {
    link: Option<Arc<Link>>,
    /// Frames for the link's writer.
    queue: Vec<u8>,
    /// The path through relays, if the peer is not reached over a direct link.
    routed: Option<ActiveRelayPath>,
    /// When the current path was chosen, or an acknowledgement last arrived.
    progress: Instant,
    /// When the peer was last sent outcomes of its messages for shared subscriptions.
    told_at: Instant,
    last_token: u64,
    stream: ForwardStream,
    /// The outcomes to report to the peer, for messages of shared subscriptions that it keeps as their origin.
    share_reports: SharedDeliveryReportOutbox,
    letters: ReliableFrameSender,
    letters_in: ReliableFrameReceiver,
    /// Whether the peer counts as alive in the cluster.
    alive: bool,
    /// When something last arrived from it.
    heard: Instant,
    /// When it has last acknowledged a forward.
    acknowledged: Instant,
}

impl Peer {
    /// Creates a peer without a link.
    pub(crate) fn new(
        name: NodeName,
        limits: ForwardLimits,
        budget: Arc<ForwardBudget>,
        wait_for: WaitFor,
        activity: Arc<PeriodicWorkSignal>,
    ) -> Peer {
        let (stream, now) = (ForwardStream::new(limits, budget), clock::now());
        let state = PeerState {
            link: None,
            queue: Vec::new(),
            routed: None,
            progress: now,
            told_at: now,
            last_token: 0,
            stream,
            share_reports: SharedDeliveryReportOutbox::default(),
            letters: ReliableFrameSender::default(),
            letters_in: ReliableFrameReceiver::default(),
            alive: false,
            heard: now,
            acknowledged: now,
        };
        Peer {
            name,
            counters: ForwardCounters::default(),
            reached: AtomicU64::new(0),
            is_far: AtomicBool::new(false),
            is_near: AtomicBool::new(false),
            is_awaited_afar: wait_for == WaitFor::Cluster,
            is_bypassed: AtomicBool::new(false),
            activity,
            progress: AsyncCondvar::default(),
            state: Mutex::new(state),
            gauge: Mutex::default(),
        }
    }

    /// Returns the peer's name.
    pub fn name(&self) -> &NodeName {
        &self.name
    }

    /// Returns the link, if one is up.
    pub(crate) fn link(&self) -> Option<Arc<Link>> {
        self.state.lock().link.clone()
    }

    /// Returns the identifier of the link, if one is up.
    pub fn link_id(&self) -> Option<u64> {
        self.state.lock().link.as_ref().map(|link| link.id)
    }

    /// Returns the identifier of the link, if it is the path to the peer, and whether only its incoming direction may work.
    pub fn direct_link(&self) -> Option<(u64, bool)> {
        let link = self.destination_and_first_relay().is_none().then(|| self.link())??;
        Some((link.id, link.pings.lock().may_be_one_way(clock::now())))
    }

    /// Checks that the link works, if it is the path to the peer.
    pub fn test_direct_link(&self, now: Instant) {
        self.link().filter(|_| self.destination_and_first_relay().is_none()).inspect(|link| link.test(now));
    }

    /// Closes the link, if one is up.
    pub fn close_link(&self) {
        self.link().inspect(|link| link.closed.notify_one());
    }

    /// Returns whether a link or a relayed path leads to this incarnation of the peer.
    pub fn has_way_to(&self, incarnation_id: &IncarnationId) -> bool {
        self.state.lock().destination() == Some(incarnation_id)
    }

    /// Returns whether there is a path to this incarnation of the peer, and all its links answer pings. An open link is
    /// not enough: a machine that has lost its power closes none.
    pub fn answers(&self, incarnation_id: &IncarnationId) -> bool {
        let state = self.state.lock();
        let has_answered = match (&state.routed, &state.link) {
            (Some(routed), _) => routed.route.is_sound,
            (None, Some(link)) => !link.is_silent(),
            (None, None) => false,
        };
        has_answered && state.destination() == Some(incarnation_id)
    }

    /// Returns the protocol version of the link to the peer.
    pub fn protocol(&self) -> Option<u16> {
        let state = self.state.lock();
        state.link.as_ref().map(|link| link.protocol)
    }

    /// Returns the incarnation of the peer to which the current link or relayed path leads.
    pub fn destination(&self) -> Option<IncarnationId> {
        self.state.lock().destination().cloned()
    }

    /// Returns whether there is a path to this incarnation of the peer, and the peer counts as alive.
    #[inline]
    pub fn is_reachable_as(&self, incarnation_id: &IncarnationId) -> bool {
        self.reached.load(Ordering::Acquire) == incarnation_id.incarnation.0
    }

    /// Returns whether any incarnation of the peer could be reached just now.
    #[inline]
    pub fn was_just_reachable(&self) -> bool {
        self.reached.load(Ordering::Relaxed) != 0
    }

    /// Sends a QoS 0 message, or drops it.
    pub fn forward_at_most_once(
        &self,
        publication: PublishNumberAndStamp,
        application: &ApplicationMessage<'_>,
        shares: Option<&ForwardTargetGroups>,
        now: Instant,
    ) {
        let mut state = self.state.lock();
        if !state.is_reachable() {
            return self.counters.dropped_no_link.inc();
        }
        let PeerState { routed, queue, link, .. } = &mut *state;
        // A slow link takes the frames into its own queue, in which others can overtake them.
        let slow = link.as_ref().filter(|link| routed.is_none() && link.has_unsent.load(Ordering::Relaxed));
        let slow = slow.filter(|_| !is_urgent_number(publication.number));
        let waiting = slow.map_or(0, |link| link.passing.lock().direct_at_most_once_bytes());
        let queue = routed.as_mut().map_or(queue, |routed| &mut routed.at_most_once);
        let place = ForwardPosition { sequence: 0, publication };
        if queue.len() + waiting > PEER_QUEUE_BYTES_MAX
            || forward::append_forward_frame(queue, place, application, shares, now).is_err()
        {
            return self.counters.dropped_link_full.inc();
        }
        if routed.is_some() {
            self.counters.relayed.inc();
        }
        state.wake_path_writer();
        self.counters.sent.inc();
    }

    /// Appends a QoS 1 or 2 message to the stream to the peer. `receipt` stands for the publisher's pending
    /// acknowledgement. If the peer is unreachable or is not waited for, the receipt is returned in `done` at once,
    /// unless publishers wait until the message is stored.
    pub fn forward(
        &self,
        publication: PublishNumberAndStamp,
        message: Arc<Message>,
        shares: Option<Box<ForwardTargetGroups>>,
        receipt: Option<Receipt>,
        now: Instant,
        done: &mut Vec<Receipt>,
    ) {
        let mut state = self.state.lock();
        // A route may outlive its peer for a moment. Nothing would store this forward, or answer its publisher.
        if state.stream.has_ended {
            return done.extend(receipt);
        }
        let reachable = state.is_reachable();
        state.stream.push(publication, message, shares, receipt, now);
        MessageEvent::forwarded(self.name.as_str(), || {
            state.stream.publishes(state.stream.last()..=u64::MAX)
        });
        self.activity.note();
        if !reachable || !self.holds_publishers() {
            state.stream.unblock_last_publisher(done);
        }
        // While the peer is reachable, publishers are slowed down before messages for it are dropped.
        if let dropped @ 1.. = state.stream.trim(reachable, done) {
            self.counters.dropped_overflow.inc_by(dropped);
            state.stream.report_dropped_as_lost(LossReason::Limit, self.name.as_str());
        }
        if !reachable {
            state.stream.page(false, now);
        }
        self.fill(&mut state, now);
    }

    /// Appends frames that only make sense on the current link, such as answers to frames that arrived on it. Does
    /// nothing if the link has been replaced.
    pub(crate) fn send_on_link(&self, incarnation_id: &IncarnationId, append: impl FnOnce(&mut Vec<u8>)) {
        let mut state = self.state.lock();
        if state.link.as_ref().is_none_or(|link| link.incarnation_id != *incarnation_id) {
            return;
        }
        if state.queue.len() > 2 * PEER_QUEUE_BYTES_MAX {
            // The peer does not read. Frames that are lost here are requested or sent again.
            self.counters.dropped_link_full.inc();
            return;
        }
        append(&mut state.queue);
        state.wake_link();
    }

    /// Queues a control frame on the current path to the peer. Does nothing if that leads to another incarnation.
    pub fn send(&self, incarnation_id: &IncarnationId, append: impl FnOnce(&mut Vec<u8>)) {
        let mut state = self.state.lock();
        if state.destination() != Some(incarnation_id) {
            return;
        }
        let PeerState { routed, queue, .. } = &mut *state;
        let queue = routed.as_mut().map_or(queue, |routed| &mut routed.queue);
        if queue.len() > 2 * PEER_QUEUE_BYTES_MAX {
            return self.counters.dropped_link_full.inc();
        }
        append(queue);
        state.wake_path_writer();
    }

    /// Queues an acknowledgement of forwards on both the direct link and the relayed path, as far as they exist.
    ///
    /// The peer may send on the link while this node still uses a relay, which can drop the acknowledgement. A sender on a
    /// link never asks for it again, so a full window would stay full.
    pub fn send_forward_ack(&self, origin: &IncarnationId, ack: ForwardAck) {
        self.send_on_link(origin, |out| ack.append(out));
        if self.state.lock().routed.is_some() {
            self.send(origin, |out| ack.append(out));
        }
    }

    /// Takes the waiting frames for the writer of `link`, and leaves an empty buffer. Returns `false` if the link has
    /// been replaced.
    pub(crate) fn take_queue(&self, link: u64, buffer: &mut Vec<u8>, now: Instant) -> bool {
        let mut state = self.state.lock();
        if state.link.as_ref().is_none_or(|current| current.id != link) {
            return false;
        }
        self.fill(&mut state, now);
        std::mem::swap(&mut state.queue, buffer);
        self.progress.notify();
        true
    }

    /// Handles a new link, which replaces the one before. The other end has received the stream of forwards up to
    /// `received`.
    pub(crate) fn handle_link_up(
        &self,
        link: Arc<Link>,
        received: u64,
        now: Instant,
        done: &mut Vec<Receipt>,
    ) {
        let mut state = self.state.lock();
        let has_route =
            |it: &ActiveRelayPath| it.route.head.to == link.incarnation_id && it.answered_in.is_some();
        let stays_routed = state.routed.as_ref().is_some_and(has_route);
        (state.link, state.queue, state.heard) = (Some(link), Vec::new(), now);
        // The relayed path may still be better than the new link. The next review of the paths decides.
        if stays_routed {
            return;
        }
        state.leave_relay_path(now);
        state.stream.handle_link_up(received, now, done);
        state.alive = true;
        self.update_reachable_incarnation(&state);
        if let Some(link) = &state.link {
            let incarnation_id = link.incarnation_id.clone();
            state.share_reports.handle_link_up(&incarnation_id);
        }
        self.fill(&mut state, now);
    }

    /// Handles the end of a link. Returns `true` if it was the current one. In this case, [review the
    /// route](Peer::update_relay_path), and if there is none, [answer the waiting publishers](Peer::confirm_publishes_if_unreachable).
    pub(crate) fn handle_link_down(&self, link: u64) -> bool {
        let mut state = self.state.lock();
        if state.link.as_ref().is_none_or(|current| current.id != link) {
            return false;
        }
        state.link = None;
        self.update_reachable_incarnation(&state);
        state.queue = Vec::new();
        true
    }

    /// Answers the waiting publishers if the peer cannot be reached. The messages in the buffer are safe on this node.
    pub(crate) fn confirm_publishes_if_unreachable(&self, now: Instant) {
        let (mut state, mut done) = (self.state.lock(), Vec::new());
        if !state.is_reachable() {
            state.stream.confirm_overdue_receipts(now, Duration::ZERO, &mut done);
        }
        drop(state);
        confirm_all(done, now);
    }

    /// Handles that the peer now counts as alive, or no longer does.
    pub fn handle_liveness(&self, alive: bool, now: Instant, done: &mut Vec<Receipt>) {
        let mut state = self.state.lock();
        state.alive = alive;
        self.update_reachable_incarnation(&state);
        if !alive {
            state.stream.confirm_overdue_receipts(now, Duration::ZERO, done);
        }
    }

    /// Notes that something arrived from the peer.
    pub fn note_heard(&self, now: Instant) {
        self.state.lock().heard = now;
    }

    /// Handles an acknowledgement of forwards by this incarnation of the peer.
    pub fn handle_ack(&self, from: &IncarnationId, ack: ForwardAck, now: Instant) {
        let mut done = Vec::new();
        let mut state = self.state.lock();
        // A late acknowledgement of an earlier incarnation says nothing about the messages that this one has.
        if state.destination() != Some(from) {
            return;
        }
        if ack.is_pinned {
            state.stream.handle_received_not_durable(ack.sequence, &mut done);
        }
        MessageEvent::released(self.name.as_str(), || state.stream.publishes(0..=ack.released));
        let acked = state.stream.handle_ack(ack.sequence, ack.released, now, &mut done);
        if acked > 0 {
            (state.progress, state.acknowledged) = (now, now);
        }
        self.fill(&mut state, now);
        drop(state);
        self.counters.acked.inc_by(acked);
        confirm_all(done, now);
    }

    /// Handles that this incarnation of the peer has had all urgent publishes up to a number.
    pub fn handle_ahead_ack(&self, from: &IncarnationId, publish: u64, now: Instant) {
        let mut state = self.state.lock();
        if state.destination() == Some(from) {
            state.stream.handle_ahead_ack(publish);
            self.fill(&mut state, now);
        }
    }

    /// Returns when [`Peer::handle_round`] has work, unless the peer gets or acknowledges a message before.
    pub fn poll_timeout(&self, now: Instant) -> Option<Instant> {
        let state = self.state.lock();
        let keeps_any = state.stream.newest_kept_position() > 0 || state.letters.waiting_since().is_some();
        earliest([
            state.stream.is_busy(state.is_reachable()).then(|| next_busy_tick(now)),
            keeps_any.then(|| next_waiting_tick(now)),
            state.next_position_query().map(|(due, _)| due),
        ])
    }

    /// Does periodic work. Publishers wait at most `patience` for a silent peer, or for one that is still receiving its
    /// backlog: the messages in the buffer are safe on this node. If the buffer of a live peer is full, they do wait
    /// longer, because this keeps the buffer bounded. Messages for peers that cannot be reached are dropped after
    /// [`ForwardLimits::age`].
    ///
    /// With `is_bypassed`, publishers wait only for storage until the next round, unless the buffer is full.
    pub fn handle_round(&self, now: Instant, patience: Duration, is_bypassed: bool) {
        let mut done = Vec::new();
        let mut state = self.state.lock();
        let is_bypassed = is_bypassed && !state.stream.is_full();
        self.is_bypassed.store(is_bypassed, Ordering::Relaxed);
        if is_bypassed {
            state.stream.confirm_overdue_receipts(now, Duration::ZERO, &mut done);
        }
        let patience = patience + 2 * state.stream.delay().total();
        state.letters.expire(now);
        state.send_reliable_frames();
        if state.routed.is_some() {
            state.query_position_if_silent(now);
            // The stream may have been held back to keep in step with the other streams to the peer's site.
            self.fill(&mut state, now);
        }
        let late = now >= state.answered() + patience || state.stream.is_late();
        let is_blocked = state.stream.is_blocked();
        if (late || is_blocked) && !state.stream.is_full() {
            let patience = if is_blocked { patience.min(BLOCKED_STREAM_PUBLISH_WAIT_MAX) } else { patience };
            state.stream.confirm_overdue_receipts(now, patience, &mut done);
        }
        let reachable = state.is_reachable();
        let aged = state.stream.tidy(reachable, now, &mut done);
        state.stream.mark_accepted_to_save_if_due(reachable, now);
        state.stream.page(reachable, now);
        state.stream.report_dropped_as_lost(LossReason::Abandoned, self.name.as_str());
        let expired = state.stream.take_expired();
        drop(state);
        self.counters.dropped_age.inc_by(aged);
        self.counters.dropped_expired.inc_by(expired);
        confirm_all(done, now);
    }

    /// Puts messages that were loaded from storage (`run`) back into the stream, and goes on sending. Returns `false`
    /// if the stream no longer needs them.
    pub fn handle_loaded(&self, run: &MessageRun, forwards: Vec<Forward>, now: Instant) -> bool {
        let mut state = self.state.lock();
        let is_needed = state.stream.handle_loaded(run, forwards);
        self.fill(&mut state, now);
        is_needed
    }

    /// Pauses or resumes the stream to the peer. It pauses while messages of this node's earlier incarnations go first.
    pub fn pause_stream(&self, pause: Option<StreamPause>, now: Instant) {
        let mut state = self.state.lock();
        state.stream.pause = pause;
        self.fill(&mut state, now);
    }

    /// Sets the filter that decides which messages of the stream are sent to the peer.
    pub fn set_forward_filter(&self, sieve: UnroutedForwardFilter, now: Instant) {
        let mut state = self.state.lock();
        state.stream.sieve = sieve;
        self.fill(&mut state, now);
    }

    /// Returns whether the peer cannot be reached and its buffer is full.
    pub fn is_unreachable_and_full(&self) -> bool {
        let state = self.state.lock();
        !state.is_reachable() && state.stream.is_full()
    }

    /// Locks the stream of forwards, for work that sends nothing: saving, replaying and dropping.
    pub fn stream(&self) -> MappedMutexGuard<'_, ForwardStream> {
        MutexGuard::map(self.state.lock(), |state| &mut state.stream)
    }

    /// Queues the outcome of a shared subscription's message, which this incarnation of the peer keeps as number
    /// `copy`.
    pub fn report(&self, incarnation_id: &IncarnationId, copy: u64, outcome: SharedDeliveryOutcome) {
        let mut state = self.state.lock();
        self.counters.dropped_overflow.inc_by(state.share_reports.push(incarnation_id, copy, outcome));
        self.activity.note();
        state.wake_path_writer();
    }

    /// Handles that the peer has received reports on shared messages.
    pub fn handle_share_report_ack(&self, ack: SharedDeliveryReportAck, now: Instant) {
        let mut state = self.state.lock();
        state.share_reports.handle_ack(ack);
        state.progress = now;
        self.fill(&mut state, now);
    }

    fn update_reachable_incarnation(&self, state: &PeerState) {
        let incarnation_id = state.destination().filter(|_| state.is_reachable());
        let reached = incarnation_id.map_or(0, |incarnation_id| incarnation_id.incarnation.0);
        if self.reached.swap(reached, Ordering::AcqRel) != reached {
            self.activity.note();
            self.progress.notify();
        }
    }

    /// Returns whether there is a path to the peer, and the peer counts as alive.
    pub fn is_reachable(&self) -> bool {
        self.state.lock().is_reachable()
    }

    /// Returns the number of bytes that wait to be written on the way to the peer.
    pub(crate) fn queue_len(&self) -> usize {
        let state = self.state.lock();
        state.routed.as_ref().map_or(state.queue.len(), |routed| routed.queue.len())
    }

    /// Returns the number of forwards to the peer so far, including those that found no link.
    pub fn forwards(&self) -> u64 {
        self.counters.sent.get() + self.counters.dropped_no_link.get() + self.last_forward_sequence()
    }

    /// Returns the round trip of the path to the peer, including the time for retransmissions.
    pub fn round_trip(&self) -> Duration {
        self.state.lock().stream.delay().total()
    }

    /// Returns the number of the last forward in the stream.
    pub fn last_forward_sequence(&self) -> u64 {
        self.state.lock().stream.last()
    }

    /// Returns whether everything for the peer is written and acknowledged.
    pub fn is_all_sent_and_acked(&self) -> bool {
        let state = self.state.lock();
        let is_written = state.routed.as_ref().is_none_or(|routed| routed.queue.is_empty());
        let is_passed = state.link.as_ref().is_none_or(|link| {
            link.passing.lock().direct_bytes() == 0 && !link.has_unsent.load(Ordering::Relaxed)
        });
        is_written && is_passed && state.queue.is_empty() && state.stream.is_empty()
    }

    /// Returns the forwards that the peer has not acknowledged.
    pub fn backlog(&self, now: Instant) -> BacklogSize {
        self.state.lock().stream.backlog(now)
    }

    /// Moves waiting messages and reports into the write queue of the current path, up to the queue's limit.
    fn fill(&self, state: &mut PeerState, now: Instant) {
        let (is_relayed, mut horizon) = (state.routed.is_some(), u64::MAX);
        if is_relayed {
            state.query_position_if_needed(now);
            horizon = state.keep_in_step(now);
        }
        if state.letters.has_unsent() {
            state.send_reliable_frames();
        }
        let is_closed = state.stream.sieve.is_closed_for(state.destination());
        let queue = match (&mut state.routed, &state.link) {
            (Some(routed), _) if routed.answered_in.is_some() => &mut routed.queue,
            (None, Some(_)) => &mut state.queue,
            _ => return,
        };
        let before = queue.len();
        while queue.len() < QUEUED_FORWARD_BYTES_MAX
            && let Some(report) = state.share_reports.poll_send(is_relayed)
        {
            append_small_frame(queue, kind::SHARE_REPORT, &report);
            state.told_at = now;
        }
        while state.stream.may_send_ahead()
            && !is_closed
            && let Some((after, OutgoingForward { place, message, shares, late, .. })) =
                state.stream.poll_ahead(now)
        {
            let start = queue.len();
            let _ = message
                .with_application(|it| forward::append_ahead_frame(queue, (after, place), it, shares, now));
            if late {
                frame::mark_forward_delayed(&mut queue[start..]);
            }
        }
        while queue.len() < QUEUED_FORWARD_BYTES_MAX
            && !is_closed
            && (horizon == u64::MAX || state.stream.peek().is_none_or(|next| next.0 <= horizon))
        {
            let after = state.stream.sent();
            match state.stream.poll_send(now) {
                None => break,
                Some(OutgoingStreamFrame::Skip(to)) => {
                    append_small_frame(queue, kind::FORWARD_SKIP, &ForwardSkip { to, after });
                }
                Some(OutgoingStreamFrame::Forward(forwarding)) => {
                    let OutgoingForward { place, message, shares, again, late } = forwarding;
                    let start = queue.len();
                    // A message within the packet limit fits a frame.
                    let _ = message
                        .with_application(|it| forward::append_forward_frame(queue, place, it, shares, now));
                    if late {
                        frame::mark_forward_delayed(&mut queue[start..]);
                    }
                    self.counters.sent.inc();
                    if again {
                        self.counters.resent.inc();
                    }
                    if is_relayed {
                        self.counters.relayed.inc();
                    }
                }
            }
        }
        if queue.len() > before {
            state.wake_path_writer();
            state.keep_in_step(now);
        }
        state.stream.ask_for_run();
    }
}

/// An incarnation of a peer, as the origin of shared messages that members on this node get.
pub struct SharedMessageOrigin {
    /// The peer.
    pub peer: Arc<Peer>,
    /// The incarnation.
    pub incarnation_id: IncarnationId,
}

impl DeliveryTokenOrigin for SharedMessageOrigin {
    fn report(&self, copy: u64, outcome: SharedDeliveryOutcome) {
        self.peer.report(&self.incarnation_id, copy, outcome);
    }

    fn incarnation_id(&self) -> &IncarnationId {
        &self.incarnation_id
    }
}

impl PeerState {
    /// Returns when the peer last showed that it receives this node's frames. Hearing from the peer is not enough,
    /// because a link may be blocked in one direction.
    fn answered(&self) -> Instant {
        let link = self.link.as_ref().filter(|_| self.routed.is_none());
        // While a long message occupies the link, only acknowledgements count, so that other publishers stop waiting.
        if link.is_some_and(|link| link.has_long_frame.load(Ordering::Relaxed)) && self.stream.unsent() > 0 {
            return self.acknowledged;
        }
        let unanswered_since = link.and_then(|link| link.pings.lock().unanswered_since);
        unanswered_since.map_or(self.heard, |since| self.heard.min(since.max(self.acknowledged)))
    }

    /// Returns the incarnation to which the current path leads.
    fn destination(&self) -> Option<&IncarnationId> {
        match (&self.routed, &self.link) {
            (Some(routed), _) => Some(&routed.route.head.to),
            (None, link) => link.as_ref().map(|link| &link.incarnation_id),
        }
    }

    fn is_reachable(&self) -> bool {
        self.alive && (self.link.is_some() || self.routed.is_some())
    }

    /// Wakes the writer of the first link on the current path.
    fn wake_path_writer(&self) {
        match &self.routed {
            Some(routed) => routed.route.via.wake.notify_one(),
            None => self.wake_link(),
        }
    }

    fn wake_link(&self) {
        if let Some(link) = &self.link {
            link.wake.notify_one();
        }
    }
}

const _: () = assert!(QUEUED_FORWARD_BYTES_MAX < frame::MAX_BODY_LEN);

#[cfg(test)]
mod tests;
