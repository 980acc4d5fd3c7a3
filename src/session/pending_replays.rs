//! Tracks which origins still owe publishes to a session that has moved.
//!
//! A session takes along everything that was published for it, as far as nodes can reach each other. An origin that
//! cannot be reached at that moment continues to send to the former owner. The session remembers this as a
//! [`SessionPart`]: the publishes that the former owner would have got after a position in the origin's stream. As soon
//! as the current owner reaches the origin, it asks for a replay of them. The origin *covers* the session when it has
//! replayed all of them.
//!
//! Until then the session keeps the publishes that the origin replays, and those that it sends directly, apart from its
//! queue. So a request can be repeated, the publishes stay in order, and a publish that arrives both ways counts once.
//!
//! A stale session may also turn up on a node that could not be reached. It may have publishes that the newer session
//! has had, so that one notes these. If the stale session has notes, too, they tell which publishes the client has got
//! from it. These are not sent again. The stale session has also sent publishes under packet identifiers of its own. The
//! client still holds the identifiers of those with QoS 2. Until they are released, it would take a new publish under
//! such an identifier for the old one.

use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::time::{Duration, Instant};

use serde::{Deserialize, Serialize};

use super::seen_publishes::SeenPublishes;
use super::{Delivered, Delivery, Frames, Session};
use crate::backlog::{PublishSet, Run, UNLIMITED};
use crate::codec::packet::{PacketId, QoS, ReasonCode};
use crate::message::{PublishId, QueuedMessage};

/// The most publishes of one origin that a session notes while it waits for that origin.
const SEEN_MAX: usize = 1 << 16;
/// The most messages that wait apart from a queue without a limit. They are in memory.
const APART_MAX: usize = 4096;
/// The most bytes of those.
const APART_BYTES: usize = 16 << 20;
/// The maximum number of parts of one session. If there are more, the oldest is dropped.
const PARTS_MAX: usize = 64;
/// How long direct publishes of an origin wait for its replay. Then they are delivered out of order.
const WAIT_MAX: Duration = Duration::from_secs(10);

/// The publishes that a former owner of a session would still have got for it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SessionPart {
    /// The former owner's name.
    pub former: String,
    /// The stamp of the claim with which it had the session.
    pub claim: u64,
    /// The filters of the session's subscriptions there, without shared ones.
    pub filters: Vec<String>,
    /// The position in the stream of each origin that the session has reached. The key is [`PublishId::origin`].
    pub after: BTreeMap<u64, StreamPosition>,
}

/// The part of an origin's stream to a former owner that a session has had.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StreamPosition {
    /// The session has had everything up to this position in the stream.
    pub sequence: u64,
    /// It has also had all publishes with lower numbers than this one, wherever they are in the stream.
    pub from: u64,
}

/// The publishes that are still to come, and how they arrive.
#[derive(Debug, Default)]
pub(super) struct PendingReplays {
    parts: Vec<SessionPart>,
    /// The origins that do not cover the session.
    uncovered: BTreeMap<u64, Uncovered>,
    /// The publishes that the session has had. They are noted while a stale session may turn up.
    seen: Option<SeenPublishes>,
    /// The identifiers under which a stale session has sent QoS 2 publishes. PUBREL is sent, and PUBCOMP is awaited.
    unreleased: BTreeSet<PacketId>,
}

/// An origin that does not cover the session.
#[derive(Debug, Default)]
struct Uncovered {
    /// The last request for a replay. Answers to earlier requests do not count.
    request: u64,
    replayed: Vec<QueuedMessage>,
    /// The messages that the origin has sent directly, while they wait for the replay.
    direct: Vec<QueuedMessage>,
    /// The size of these and of the replayed ones.
    bytes: usize,
    waits: bool,
    waits_since: Option<Instant>,
    /// Direct publishes with lower numbers than this one are ignored. The session has had them, or gets them by a
    /// replay.
    from: u64,
    /// The numbers of the origin's publishes that the session has had.
    seen: BTreeSet<u64>,
}

/// The part of the pending replays that moves with a session.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PendingReplaysState {
    parts: Vec<SessionPart>,
    /// See [`Uncovered::from`].
    from: Vec<(u64, u64)>,
    /// The numbers of publishes that the session has had, by origin.
    seen: Vec<(u64, Vec<u64>)>,
    /// See [`Session::avoid_ids`].
    avoids_ids: bool,
}

/// The way by which a message arrives.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MessageSource {
    /// The stream of its origin to this node, or a publisher on this node.
    Route,
    /// Its origin, which replays it to answer this request.
    Replay(u64),
    /// A stale session.
    StaleSession,
    /// A node that has the streams of an origin which is away or has ended.
    Heir,
}

/// The publishes that an origin is asked to replay.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Wanted {
    /// The origin, as in [`PublishId::origin`].
    pub origin: u64,
    /// The streams that the origin searches.
    pub streams: Vec<ReplayStream>,
}

/// The part of an origin's stream to a former owner that may have publishes for a session.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReplayStream {
    /// The former owner's name.
    pub former: String,
    /// The position up to which the session has had the stream.
    pub position: StreamPosition,
    /// The filters of the session's subscriptions.
    pub filters: Vec<String>,
}

/// A part that the session no longer needs from one origin.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NotNeeded {
    /// The former owner's name.
    pub former: String,
    /// The stamp of the claim with which it had the session.
    pub claim: u64,
    /// The origin, as in [`PublishId::origin`].
    pub origin: u64,
}

impl SessionPart {
    /// Returns the part of an owner that reaches all origins.
    pub fn none() -> SessionPart {
        SessionPart { former: String::new(), claim: 0, filters: Vec::new(), after: BTreeMap::new() }
    }
}

impl Uncovered {
    fn had(&self, number: u64) -> bool {
        self.seen.contains(&number)
    }

    fn note(&mut self, number: u64) {
        if self.seen.len() < SEEN_MAX {
            self.seen.insert(number);
        }
    }

    /// Ends the wait, and returns the direct messages.
    fn end_wait(&mut self) -> Vec<QueuedMessage> {
        (self.waits, self.waits_since) = (false, None);
        let direct = std::mem::take(&mut self.direct);
        self.count_bytes();
        direct
    }

    fn count_bytes(&mut self) {
        self.bytes = self.messages().map(QueuedMessage::size).sum();
    }

    fn messages(&self) -> impl Iterator<Item = &QueuedMessage> {
        self.replayed.iter().chain(&self.direct)
    }
}

impl PendingReplays {
    fn is_over(&self) -> bool {
        self.seen.is_none()
            && self.parts.is_empty()
            && self.uncovered.is_empty()
            && self.unreleased.is_empty()
    }

    fn is_waited_for(&self, origin: u64) -> bool {
        self.parts.iter().any(|part| part.after.contains_key(&origin))
    }
}

impl Session {
    // A stale session.

    /// Notes that a node that cannot be reached may have a stale session. From now on, the session notes the names of
    /// the publishes that it has and gets, because the stale session may have them, too. If there is no room for all,
    /// the first ones are noted.
    pub fn note_publishes(&mut self) {
        if self.replays.as_ref().is_none_or(|replays| replays.seen.is_none()) {
            self.set_seen(self.publishes());
        }
    }

    /// Notes that there is no stale session.
    pub fn forget_publishes(&mut self) {
        if let Some(replays) = &mut self.replays {
            replays.seen = None;
        }
        self.end_pending_replays();
    }

    /// Notes publishes that the client has got from a stale session. They are not sent again.
    pub fn note_delivered(&mut self, publishes: &PublishSet) {
        if publishes.is_empty() {
            return;
        }
        let is_delivered =
            |publish: Option<PublishId>| publish.is_some_and(|publish| publishes.contains(publish));
        // A message for a shared subscription came to this session alone.
        self.take_queued_if(|queued| queued.token.is_none() && is_delivered(queued.message.publish));
        if let Some(queue) = self.queue.if_allocated() {
            queue.backlog.retain_stubs(|_| true, |stub| !is_delivered(stub.publish));
        }
        let Some(replays) = &mut self.replays else { return };
        replays.seen.iter_mut().for_each(|seen| seen.add(publishes));
        for (origin, uncovered) in &mut replays.uncovered {
            publishes.newest_of(*origin).take(SEEN_MAX).for_each(|number| uncovered.note(number));
        }
    }

    /// Returns whether there may be a stale session.
    pub fn expects_stale_session(&self) -> bool {
        self.seen().is_some()
    }

    /// Returns the noted names if a stale session may turn up.
    pub(super) fn seen(&self) -> Option<&PublishSet> {
        self.replays.as_ref()?.seen.as_ref().map(SeenPublishes::names)
    }

    /// Notes the names that came with the session.
    pub(super) fn set_seen(&mut self, names: PublishSet) {
        self.replays.get_or_insert_default().seen.insert(SeenPublishes::default()).add(&names);
    }

    /// Releases identifiers under which a stale session has sent QoS 2 publishes, because the client may hold them.
    /// Identifiers that this session uses already are its own, and stay.
    pub fn release_elsewhere(&mut self, ids: Vec<PacketId>) {
        for id in ids {
            if self.window.get(id).is_none() {
                self.replays.get_or_insert_default().unreleased.insert(id);
                self.send_pubrel(id, ReasonCode::Success);
            }
        }
    }

    /// Avoids the packet identifiers that another node may have used since this session was there, because that node
    /// cannot be asked.
    pub fn avoid_ids(&mut self) {
        self.window.leap();
    }

    /// Lets the identifiers that follow the avoided ones depend on `random`, because another holding may avoid the same.
    pub fn spread_ids(&mut self, random: u64) {
        self.window.spread_leap(random);
    }

    pub(super) fn unreleased_elsewhere(&self) -> impl Iterator<Item = PacketId> {
        self.replays.iter().flat_map(|replays| &replays.unreleased).copied()
    }

    /// Releases the identifiers of other copies again, because a connection has opened.
    pub(super) fn release_again(&mut self) {
        let ids: Vec<PacketId> = self.unreleased_elsewhere().collect();
        ids.into_iter().for_each(|id| self.send_pubrel(id, ReasonCode::Success));
    }

    /// Forgets an identifier of a stale session. The client has released it, or this session sends its next message
    /// under it.
    pub(super) fn forget_elsewhere(&mut self, id: PacketId) {
        if let Some(replays) = &mut self.replays
            && replays.unreleased.remove(&id)
        {
            self.end_pending_replays();
        }
    }

    // Messages.

    /// Notes that the session has had a publish.
    pub(super) fn note(&mut self, publish: Option<PublishId>) {
        let (Some(replays), Some(publish)) = (&mut self.replays, publish) else { return };
        if let Some(seen) = &mut replays.seen {
            seen.insert(publish);
        }
        self.note_number(publish);
    }

    /// Notes a publish that a replay would repeat.
    fn note_number(&mut self, publish: PublishId) {
        let uncovered = self.replays.as_mut().and_then(|it| it.uncovered.get_mut(&publish.origin));
        if let Some(uncovered) = uncovered {
            uncovered.note(publish.number);
        }
    }

    /// Handles a message that the session has had already or that has to wait. Returns `None` if the session gets it
    /// now.
    #[cold]
    pub(super) fn intercept(
        &mut self,
        source: MessageSource,
        frames: &mut Frames<'_>,
        qos: QoS,
        delivery: &Delivery<'_>,
    ) -> Option<Delivered> {
        // A message for a group came to this session alone, so the session cannot have had it through another
        // subscription.
        if frames.application().qos == QoS::AtMostOnce || delivery.token.is_some() {
            return None;
        }
        let publish = frames.publish()?;
        if self.has_had(publish) || source == MessageSource::Route && self.is_late(publish) {
            return Some(Delivered::Known);
        }
        if qos == QoS::AtMostOnce {
            // A QoS 0 message is not sent again, so it need not wait either. The client may not get it at all.
            self.note_number(publish);
            return None;
        }
        let is_kept_apart = match (source, self.uncovered(publish.origin)) {
            (MessageSource::Replay(request), Some(uncovered)) if uncovered.request == request => true,
            (MessageSource::Replay(_), _) | (MessageSource::Heir, None) => return Some(Delivered::Known),
            (MessageSource::Route, Some(uncovered)) => uncovered.waits,
            _ => false,
        };
        if !is_kept_apart {
            return None;
        }
        let queued = QueuedMessage::new(frames.message().clone(), qos, delivery.retain, delivery.identifiers);
        self.keep_apart(source, publish.origin, queued, frames.now()).ok().map(|()| Delivered::Queued)
    }

    fn uncovered(&self, origin: u64) -> Option<&Uncovered> {
        self.replays.as_ref()?.uncovered.get(&origin)
    }

    pub(super) fn has_had(&self, publish: PublishId) -> bool {
        let Some(replays) = &self.replays else { return false };
        replays.seen.as_ref().is_some_and(|seen| seen.names().contains(publish))
            || replays.uncovered.get(&publish.origin).is_some_and(|uncovered| uncovered.had(publish.number))
    }

    /// Returns whether a publish that its origin has sent directly has arrived another way, or will.
    fn is_late(&self, publish: PublishId) -> bool {
        self.uncovered(publish.origin).is_some_and(|uncovered| publish.number < uncovered.from)
    }

    /// Keeps a message apart until its origin covers the session. If there is no room, the direct messages stop
    /// waiting, and this message is returned to the caller. Delivering it matters more than its order.
    fn keep_apart(
        &mut self,
        source: MessageSource,
        origin: u64,
        queued: QueuedMessage,
        now: Instant,
    ) -> Result<(), QueuedMessage> {
        if !self.has_room_apart(queued.size()) {
            self.queue_replayed(origin, now);
        }
        if !self.has_room_apart(queued.size()) {
            self.end_wait(origin, now);
            return Err(queued);
        }
        let uncovered = self.replays.as_mut().and_then(|replays| replays.uncovered.get_mut(&origin));
        let Some(uncovered) = uncovered else { return Err(queued) };
        uncovered.bytes += queued.size();
        match source {
            MessageSource::Replay(_) => uncovered.replayed.push(queued),
            _ => {
                uncovered.waits_since.get_or_insert(now);
                uncovered.direct.push(queued);
            }
        }
        Ok(())
    }

    fn has_room_apart(&self, size: usize) -> bool {
        let (held, limits) = (self.held(), &self.limits);
        let bytes =
            self.replays.as_ref().map_or(0, |replays| replays.uncovered.values().map(|it| it.bytes).sum());
        let (max, max_bytes) = match limits.max_queued_messages {
            UNLIMITED.. => (APART_MAX, APART_BYTES),
            _ => (usize::MAX, usize::MAX),
        };
        held < max.min(limits.max_queued_messages.saturating_sub(self.queue.len()))
            && bytes + size <= max_bytes.min(limits.max_queued_bytes.saturating_sub(self.queue.bytes()))
    }

    /// Queues the older half of a long replay before its end. A repeated request goes on after that half. The publishes
    /// of an origin are nearly in order in its streams, so none with a lower number is still to come.
    fn queue_replayed(&mut self, origin: u64, now: Instant) {
        let Some(PendingReplays { parts, uncovered, .. }) = self.replays.as_deref_mut() else { return };
        let Some(uncovered) = uncovered.get_mut(&origin) else { return };
        let number = |queued: &QueuedMessage| queued.message.publish.map_or(0, |publish| publish.number);
        uncovered.replayed.sort_by_key(number);
        let Some(from) = uncovered.replayed.get(uncovered.replayed.len() / 2).map(number) else { return };
        let mut older: Vec<QueuedMessage> =
            uncovered.replayed.extract_if(.., |it| number(it) < from).collect();
        older.extend(uncovered.direct.extract_if(.., |it| number(it) < from));
        older.sort_by_key(number);
        older.dedup_by_key(|queued| number(queued));
        uncovered.count_bytes();
        for position in parts.iter_mut().filter_map(|part| part.after.get_mut(&origin)) {
            position.from = position.from.max(from);
        }
        older.retain(|queued| !queued.message.publish.is_some_and(|publish| self.has_had(publish)));
        older.into_iter().for_each(|queued| self.push_seen(queued));
        if let Some(uncovered) = self.replays.as_mut().and_then(|replays| replays.uncovered.get_mut(&origin))
        {
            uncovered.from = uncovered.from.max(from);
            uncovered.seen = uncovered.seen.split_off(&from);
        }
        self.pump(now);
    }

    /// Returns the number of messages that wait for origins.
    pub fn held(&self) -> usize {
        let uncovered = self.replays.iter().flat_map(|replays| replays.uncovered.values());
        uncovered.map(|uncovered| uncovered.replayed.len() + uncovered.direct.len()).sum()
    }

    /// Returns the waiting messages that will not be replayed, because their origins have sent them directly.
    pub(super) fn held_directly(&self) -> impl Iterator<Item = &QueuedMessage> {
        let uncovered = self.replays.iter().flat_map(|replays| replays.uncovered.values());
        uncovered.flat_map(|uncovered| &uncovered.direct)
    }

    /// Adds the messages that arrived here while the session was moving, and that it does not have. They are in the
    /// queue of `other`. The queue may then have up to twice the messages and bytes that the limits allow.
    pub fn absorb(&mut self, mut other: Session, now: Instant) {
        let known = self.publishes();
        for queued in other.take_queued_if(|_| true) {
            // A message for a shared subscription went to this session only, even if its other subscriptions match it
            // as well.
            let publish = queued.message.publish.filter(|_| queued.token.is_none());
            if publish.is_none_or(|publish| !known.contains(publish)) {
                self.absorb_one(queued, now);
            }
        }
    }

    /// Returns the identifiers of the messages that the session has, without those of shared subscriptions.
    fn publishes(&self) -> PublishSet {
        let plain = self.kept().filter(|queued| queued.token.is_none());
        let mut publishes: PublishSet = plain.filter_map(|queued| queued.message.publish).collect();
        let sealed = self.queue.unloaded_from(0).flat_map(Run::publishes);
        sealed.for_each(|(_, origin, numbers)| publishes.insert_range(origin, numbers));
        publishes
    }

    /// Queues a message that has waited, and notes that the session has had it.
    pub(super) fn push_seen(&mut self, queued: QueuedMessage) {
        self.note(queued.message.publish);
        self.queue.allocate().push(queued);
    }

    pub(super) fn absorb_one(&mut self, queued: QueuedMessage, now: Instant) {
        let named = queued.message.publish.filter(|_| queued.token.is_none());
        if named.is_some_and(|publish| self.has_had(publish) || self.is_late(publish)) {
            return;
        }
        let waiting = named.filter(|publish| self.uncovered(publish.origin).is_some_and(|from| from.waits));
        let kept = match waiting {
            Some(publish) => self.keep_apart(MessageSource::Route, publish.origin, queued, now),
            None => Err(queued),
        };
        if let Err(queued) = kept {
            self.note(named);
            // Until now the message belonged to another session, so its number on disk does not count.
            self.queue.allocate().push(queued.saved_as(0));
        }
    }

    // Origins.

    /// Returns whether all origins cover the session.
    pub fn is_covered(&self) -> bool {
        self.replays.as_ref().is_none_or(|replays| replays.uncovered.is_empty())
    }

    /// Completes the session's arrival. The session has [absorbed](Session::absorb) everything that the origins had
    /// sent here, except those in `missing`. Messages that are still on their way from these may have reached the
    /// session elsewhere.
    pub fn finish_arrival(&mut self, missing: &[u64]) {
        let kept = if missing.is_empty() { PublishSet::default() } else { self.publishes() };
        for &origin in missing {
            let uncovered = self.replays.get_or_insert_default().uncovered.entry(origin).or_default();
            kept.newest_of(origin).take(SEEN_MAX / 2).for_each(|number| uncovered.note(number));
        }
        if let Some(replays) = &mut self.replays {
            let PendingReplays { parts, uncovered, .. } = &mut **replays;
            let is_waited_for = |origin: &u64| parts.iter().any(|part| part.after.contains_key(origin));
            uncovered.retain(|origin, _| missing.contains(origin) || is_waited_for(origin));
        }
        self.end_pending_replays();
    }

    /// Returns whether the session still needs the publishes that the origin has for this former owner.
    pub fn needs(&self, former: &str, claim: u64, origin: u64) -> bool {
        let mut parts = self.replays.iter().flat_map(|replays| &replays.parts);
        parts.any(|part| part.former == former && part.claim == claim && part.after.contains_key(&origin))
    }

    /// Notes an origin that the former owners did not know. If it has started where they could not be reached, it has
    /// sent them publishes for the session, as the origins have that the session waits for.
    pub fn await_origin(&mut self, origin: u64) {
        let Some(replays) = self.replays.as_mut().filter(|it| !it.parts.is_empty()) else { return };
        for part in &mut replays.parts {
            part.after.entry(origin).or_default();
        }
        replays.uncovered.entry(origin).or_insert_with(|| Uncovered { waits: true, ..Uncovered::default() });
    }

    /// Like [`Session::await_origin`], for those of these origins of which the session's last owner has said nothing. Call
    /// this before [`Session::finish_arrival`].
    pub fn await_unknown_origins(&mut self, origins: &[u64]) {
        for &origin in origins {
            if self.uncovered(origin).is_none() {
                self.await_origin(origin);
            }
        }
    }

    /// Returns the origins that have publishes for this former owner which the session still needs.
    pub fn needed_origins(&self, former: &str) -> Vec<u64> {
        let parts = self.replays.iter().flat_map(|replays| &replays.parts);
        parts.filter(|part| part.former == former).flat_map(|part| part.after.keys().copied()).collect()
    }

    /// Returns the publishes that origins have to replay. Messages that have waited for too long stop waiting.
    pub fn poll_pending_replays(&mut self, now: Instant) -> Vec<Wanted> {
        let Some(replays) = &self.replays else { return Vec::new() };
        let has_waited_long = |uncovered: &Uncovered| {
            uncovered.waits_since.is_some_and(|since| now.saturating_duration_since(since) >= WAIT_MAX)
        };
        let late = replays.uncovered.iter().filter(|(_, uncovered)| has_waited_long(uncovered));
        let late: Vec<u64> = late.map(|(origin, _)| *origin).collect();
        let wanted = replays.uncovered.keys().map(|&origin| {
            let of_part = |part: &SessionPart| {
                let position = *part.after.get(&origin)?;
                Some(ReplayStream { former: part.former.clone(), position, filters: part.filters.clone() })
            };
            Wanted { origin, streams: replays.parts.iter().filter_map(of_part).collect() }
        });
        let wanted = wanted.collect();
        late.into_iter().for_each(|origin| self.end_wait(origin, now));
        wanted
    }

    /// Notes that the origin is asked for a replay. Answers to earlier requests do not count any more.
    pub fn begin_replay(&mut self, origin: u64, request: u64) {
        let uncovered = self.replays.as_mut().and_then(|replays| replays.uncovered.get_mut(&origin));
        if let Some(uncovered) = uncovered {
            uncovered.request = request;
            uncovered.replayed.clear();
            uncovered.count_bytes();
        }
    }

    /// Notes that the origin has replayed everything that `request` asked for. Without a request, the origin has
    /// nothing to replay. Returns the parts that are no longer needed, or `None` if the answer does not count.
    pub fn cover(&mut self, origin: u64, request: Option<u64>, now: Instant) -> Option<Vec<NotNeeded>> {
        let replays = self.replays.as_mut()?;
        let answers = |uncovered: &Uncovered| request.is_none_or(|request| request == uncovered.request);
        let mut uncovered = match replays.uncovered.get(&origin).is_some_and(answers) {
            true => replays.uncovered.remove(&origin)?,
            false => return None,
        };
        let mut not_needed = Vec::new();
        for part in &mut replays.parts {
            if part.after.remove(&origin).is_some() {
                not_needed.push(NotNeeded { former: part.former.clone(), claim: part.claim, origin });
            }
        }
        replays.parts.retain(|part| !part.after.is_empty());
        let mut had: HashSet<u64> = HashSet::new();
        let mut messages = std::mem::take(&mut uncovered.replayed);
        messages.extend(uncovered.end_wait());
        // The origin does not replay what it has sent here directly and need not keep.
        messages.sort_by_key(|queued| queued.message.publish.map(|publish| publish.number));
        for queued in messages {
            let is_new = queued.message.publish.is_none_or(|publish| {
                !uncovered.had(publish.number) && !self.has_had(publish) && had.insert(publish.number)
            });
            if is_new {
                self.push_seen(queued);
            }
        }
        self.end_pending_replays();
        self.pump(now);
        Some(not_needed)
    }

    /// Delivers the direct messages of an origin, which wait no longer.
    fn end_wait(&mut self, origin: u64, now: Instant) {
        let uncovered = self.replays.as_mut().and_then(|replays| replays.uncovered.get_mut(&origin));
        for queued in uncovered.map(Uncovered::end_wait).unwrap_or_default() {
            if !queued.message.publish.is_some_and(|publish| self.has_had(publish)) {
                self.push_seen(queued);
            }
        }
        self.pump(now);
    }

    /// Forgets a filter, because the client has unsubscribed. Its publishes are not replayed.
    pub fn forget_filter(&mut self, filter: &str) {
        for part in self.replays.iter_mut().flat_map(|replays| &mut replays.parts) {
            part.filters.retain(|other| other != filter);
        }
    }

    fn end_pending_replays(&mut self) {
        if self.replays.as_ref().is_some_and(|replays| replays.is_over()) {
            self.replays = None;
        }
    }

    // Moving.

    /// Returns the pending replays for the next owner. `own` is the part of this owner: the origins that it cannot reach, with
    /// its positions in their streams. If there are many parts, origins that a former one has are removed from it. The other
    /// origins are in `reached`, each with the number below which this owner has received everything.
    pub fn export_pending_replays(
        &self,
        own: &mut SessionPart,
        reached: &[(u64, u64)],
    ) -> PendingReplaysState {
        let nothing = PendingReplays::default();
        let replays = self.replays.as_deref().unwrap_or(&nothing);
        // An origin that was asked for its replay may know this owner's routes, and have dropped those of the former.
        let was_asked = |origin: &u64| replays.uncovered.get(origin).is_some_and(|it| it.request > 0);
        // So may one that only a merged holding has waited for.
        let has_room = replays.parts.len() < PARTS_MAX / 2;
        own.after.retain(|origin, _| has_room || !replays.is_waited_for(*origin) || was_asked(origin));
        let mut from: BTreeMap<u64, u64> =
            replays.uncovered.iter().map(|(origin, uncovered)| (*origin, uncovered.from)).collect();
        for (origin, position) in &mut own.after {
            // The session may have had a part of this owner's stream before it came here.
            let had = from.entry(*origin).or_default();
            // The numbers of publishes are noted while the session waits for a former owner's.
            let is_noted = replays.is_waited_for(*origin);
            (position.from, *had) = (*had, if is_noted { *had } else { position.from.max(*had) });
        }
        let reached = reached.iter().filter(|(origin, _)| !replays.is_waited_for(*origin));
        from.extend(reached.copied());
        let mut parts = replays.parts.clone();
        parts.extend((!own.after.is_empty()).then(|| own.clone()));
        let seen = replays.uncovered.iter();
        let seen = seen.map(|(origin, uncovered)| (*origin, uncovered.seen.iter().copied().collect()));
        let (from, seen) = (from.into_iter().collect(), seen.collect());
        PendingReplaysState { parts, from, seen, avoids_ids: self.window.leaps() }
    }

    /// Returns the pending replays that this owner needs after a restart. Returns `None` if it needs nothing.
    pub(super) fn saved_pending_replays(&self) -> Option<PendingReplaysState> {
        let is_needed = |replays: &&PendingReplays| !replays.uncovered.is_empty();
        self.replays
            .as_deref()
            .filter(is_needed)
            .map(|_| self.export_pending_replays(&mut SessionPart::none(), &[]))
    }

    /// Notes that the session continues from the copy of a lost node. `own` is the part of that node. It may have used
    /// packet identifiers that the copy does not know.
    pub fn continue_from_copy(&mut self, own: &mut SessionPart) {
        self.avoid_ids();
        let replays = self.export_pending_replays(own, &[]);
        self.inherit(replays, false);
    }

    /// Adds the pending replays that came with the session, or with a stale session if `is_stale` is set. Then
    /// direct messages need not wait, because there is no order between the two sessions.
    pub fn inherit(&mut self, state: PendingReplaysState, is_stale: bool) {
        let PendingReplaysState { parts, from, seen, avoids_ids } = state;
        if avoids_ids && !is_stale {
            self.avoid_ids();
        }
        let uncovered = &mut self.replays.get_or_insert_default().uncovered;
        if !is_stale {
            for (origin, from) in from {
                uncovered.entry(origin).or_default().from = from;
            }
            for (origin, numbers) in seen {
                uncovered.entry(origin).or_default().seen.extend(numbers.into_iter().take(SEEN_MAX));
            }
        }
        for origin in parts.iter().flat_map(|part| part.after.keys()) {
            uncovered.entry(*origin).or_default().waits |= !is_stale;
        }
        parts.into_iter().for_each(|part| self.add_part(part));
        self.end_pending_replays();
    }

    /// Adds a part. If two copies have a part of the same former owner, the higher position counts.
    fn add_part(&mut self, part: SessionPart) {
        let parts = &mut self.replays.get_or_insert_default().parts;
        match parts.iter_mut().find(|own| (&own.former, own.claim) == (&part.former, part.claim)) {
            Some(own) => {
                for (origin, position) in part.after {
                    let own = own.after.entry(origin).or_insert(position);
                    own.sequence = own.sequence.max(position.sequence);
                }
            }
            None => parts.push(part),
        }
        if parts.len() > PARTS_MAX {
            parts.remove(0);
        }
    }
}
