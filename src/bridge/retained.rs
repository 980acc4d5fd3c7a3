//! Brings the retained messages of both sides up to date after an outage. It is pure: `now` is an argument.
//!
//! No session keeps messages with QoS 0, or those beyond its queue. So the [`BridgeRetainedDigests`] has, for each topic, a digest of
//! the value that each side had when the bridge last saw it. After a connect, [`RetainedCatchUp`] compares:
//!
//! | finding | result |
//! |---|---|
//! | the other broker sends the value that the ledger has | it is not passed on again |
//! | the other broker sends another value | it is passed on, also if this side has changed |
//! | the idle other broker sends none, even for a *probe* (a subscription to that one topic) | it is cleared here |
//! | this side has another value than the ledger, or none | that is sent, after the messages that have waited |

use std::collections::{HashMap, HashSet};
use std::time::{Duration, Instant};

use rumormq_mqtt::codec::packet::QoS;
use rumormq_mqtt::topic::Topic;
use serde::{Deserialize, Serialize};

use super::gate::OutboundPacketSummary;
use super::subscriptions::RemoteSubscriptions;
use super::topics::BridgedTopics;

/// Most topics whose retained values a bridge remembers. The values of further topics are sent after each connect, and
/// a deletion during an outage goes unnoticed.
const BRIDGE_RETAINED_TOPICS_MAX: usize = 1_000_000;
/// MQTT does not mark the last retained message of a subscription. This long a pause counts as the end.
const RETAINED_END_SILENCE: Duration = Duration::from_secs(1);
/// For this long after connecting, any incoming message extends the wait for the other broker's retained messages.
/// Later, only an expected retained message extends it.
const RETAINED_WAIT_WHILE_BUSY_MAX: Duration = Duration::from_secs(10);
/// Most topics that are subscribed to singly at a time, to check whether their retained messages were deleted.
const RETAINED_DELETION_CHECKS_MAX: usize = 32;
/// How often a subscription to one topic must bring no retained message before that message counts as deleted, if the
/// other broker sends other messages meanwhile.
const BUSY_CHECKS_TO_PROVE_DELETION: u32 = 3;
/// The longest delay of the single-topic subscriptions that check for deletions, after disconnects during such checks.
const DELETION_CHECK_PAUSE_MAX: Duration = Duration::from_secs(3600);
/// Most topics that one call of `poll_local_changes` compares.
const RETAINED_COMPARES_PER_POLL: usize = 256;

/// The hash of a retained payload. It is stored on disk, so the algorithm must not change between releases.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PayloadDigest(u64);

/// The digest of a topic without a retained message.
pub const NO_RETAINED_DIGEST: PayloadDigest = PayloadDigest(0);

/// Returns the digest of a payload.
pub fn digest(payload: &[u8]) -> PayloadDigest {
    if payload.is_empty() {
        return NO_RETAINED_DIGEST;
    }
    let hash = ring::digest::digest(&ring::digest::SHA256, payload);
    PayloadDigest(hash.as_ref().first_chunk().map_or(1, |bytes| u64::from_le_bytes(*bytes).max(1)))
}

/// Direct access to this node's retained messages and to the bridge's local session, outside the MQTT connection.
pub trait LocalRetained {
    /// Returns the digest of this node's retained message on `topic`, or `NO_RETAINED_DIGEST`.
    fn value(&self, topic: Topic<'_>) -> PayloadDigest;
    /// Queues the retained message of `topic`, or its deletion, in the bridge's session. Returns `false` if the session
    /// has no room now.
    fn offer(&self, topic: Topic<'_>, qos: QoS) -> bool;
    /// Returns the number of messages in the bridge's session.
    fn backlog(&self) -> usize;
}

/// The digests of the retained messages that the bridge last saw on both sides. They are kept across reconnects.
#[derive(Default)]
pub struct BridgeRetainedDigests {
    /// The digests of both sides' retained messages, by the topic's name at the other broker.
    pub entries: HashMap<String, RetainedDigestPair>,
    /// Whether the entries have changed since they were last saved.
    pub has_changed: bool,
    /// The delay from a connect to the single-topic subscriptions that check for deleted retained messages. It grows
    /// after disconnects, because some brokers disconnect on a subscription that their policy does not name.
    probe_pause: Duration,
}

/// The last known digests of one topic's retained message: on this node (`near`) and at the other broker (`far`).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RetainedDigestPair {
    near: PayloadDigest,
    far: PayloadDigest,
    state: RetainedSyncState,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
enum RetainedSyncState {
    #[default]
    Settled,
    /// This node's retained message is being sent, and the other broker has not confirmed it.
    Sending,
    /// This node's retained message must be sent to the other broker, even if it has not changed.
    Owed,
    /// The other broker has lost the bridge's session, and perhaps its retained messages.
    Unknown,
}

/// A message with the retain flag from the other broker.
#[derive(Clone, Copy)]
pub struct IncomingRetained<'a> {
    /// The topic at the other broker.
    pub topic: Topic<'a>,
    /// The digest of the payload.
    pub value: PayloadDigest,
    pub qos: QoS,
    /// Whether the message comes for a subscription of this connection or of an earlier one.
    pub source: RetainedSourceConnection,
}

/// The connection whose subscription has made the other broker send a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RetainedSourceConnection {
    /// A subscription of an earlier connection: the message was queued in the session.
    Earlier,
    /// A subscription that was made on this connection.
    Current,
    /// The subscription is unknown, because the other broker has no Subscription Identifiers.
    Either,
}

/// The bridge's handling of a retained message from the other broker.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum IncomingRetainedOutcome {
    /// The bridge has published the other broker's retained message on this node.
    Passed,
    /// The message was dropped, because it came from this side or is a [repetition](RetainedCatchUp::is_resent_on_subscribe).
    Known,
    /// The message was dropped, because it is too large or its topic is not bridged.
    Unfit,
}

/// Whether the other broker may still have a backlog for the bridge, when it answers a PINGREQ after a silence.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RemoteBacklogStatus {
    /// The other broker has no backlog: it had all acknowledgements, yet has sent no QoS 1 or 2 message.
    Drained,
    /// The other broker may have a backlog, and requested retained messages may wait behind it.
    Busy,
}

/// Compares the retained messages of both sides after a connect, and repairs the changes missed during the outage.
pub struct RetainedCatchUp {
    outward: BridgedTopics,
    inward: BridgedTopics,
    /// The topics whose retained message the other broker has yet to send, with the digest that it last had.
    awaited: HashMap<String, PayloadDigest>,
    /// Topics whose retained message was forwarded to this node, and may not be stored yet. They move to `storing` when
    /// a PINGREQ is sent to this node, whose PINGRESP confirms them.
    arrived: HashSet<String>,
    storing: HashSet<String>,
    /// Local topics whose retained message may have to be sent. Topics that are also bridged inward wait in
    /// `later_candidates` until the other broker has sent its retained messages.
    candidates: Vec<String>,
    later_candidates: Vec<String>,
    /// Topics that were added to the comparison because the session had queued a retained message that is now deleted.
    outdated: HashSet<String>,
    /// Topics whose expected retained message the other broker has not sent. They move to `probes` while the bridge
    /// subscribes to them singly, to check for a deletion.
    missing: Vec<String>,
    probes: Vec<String>,
    /// How many rounds of single-topic subscriptions in a row have brought no retained message. `has_traffic` says
    /// whether any message has arrived in the current round.
    silent_probes: u32,
    has_traffic: bool,
    /// Whether the other broker had no backlog when it last fell silent. `has_backlog` says whether a message that was
    /// queued before this connection has arrived since.
    is_drained: bool,
    has_backlog: bool,
    /// Whether the other broker has sent the retained messages of the subscriptions.
    is_settled: bool,
    began: Instant,
    quiet_since: Instant,
    /// Topics whose retained message the other broker has deleted, by their names there. The caller deletes them here.
    pub cleared: Vec<String>,
}

impl RetainedCatchUp {
    /// Begins the comparison. `topics` are the local topics that have a retained message and are bridged outward.
    pub fn new(
        ledger: &mut BridgeRetainedDigests,
        (outward, inward): (BridgedTopics, BridgedTopics),
        topics: Vec<String>,
        session_present: bool,
        now: Instant,
    ) -> RetainedCatchUp {
        let mut awaited = HashMap::new();
        let mut topics: HashSet<String> = topics.into_iter().collect();
        for (name, entry) in &mut ledger.entries {
            let Ok(topic) = Topic::new(name) else { continue };
            let comes_in = inward.rename(topic);
            entry.state = match entry.state {
                RetainedSyncState::Sending => RetainedSyncState::Owed,
                RetainedSyncState::Settled if !session_present && comes_in.is_some() => {
                    RetainedSyncState::Unknown
                }
                RetainedSyncState::Settled if !session_present => RetainedSyncState::Owed,
                state => state,
            };
            // Remembered topics are compared too, to find local deletions. A topic that comes in under a different
            // local name is skipped, because this node must not delete its retained message at the other broker.
            let source =
                outward.source(topic).filter(|source| comes_in.as_ref().is_none_or(|it| it == source));
            topics.extend(source);
            if comes_in.is_some() {
                awaited.insert(name.clone(), entry.far);
            }
        }
        ledger.has_changed |= !session_present && !ledger.entries.is_empty();
        let comes_back = |name: &String| Topic::new(name).is_ok_and(|topic| inward.source(topic).is_some());
        let (later_candidates, candidates) = topics.into_iter().partition(comes_back);
        RetainedCatchUp {
            outward,
            inward,
            awaited,
            arrived: HashSet::new(),
            storing: HashSet::new(),
            candidates,
            later_candidates,
            outdated: HashSet::new(),
            missing: Vec::new(),
            probes: Vec::new(),
            silent_probes: 0,
            has_traffic: false,
            is_drained: false,
            has_backlog: false,
            is_settled: false,
            began: now,
            quiet_since: now,
            cleared: Vec::new(),
        }
    }

    /// Notes that the other broker has sent a message.
    pub fn handle_traffic(&mut self, source: RetainedSourceConnection, now: Instant) {
        self.has_backlog |= source == RetainedSourceConnection::Earlier;
        self.has_traffic = true;
        if now < self.began + RETAINED_WAIT_WHILE_BUSY_MAX && !self.is_settled {
            self.quiet_since = now;
        }
    }

    /// Restarts the wait for the other broker to fall silent, because retained messages may still be coming.
    pub fn handle_delay(&mut self, now: Instant) {
        self.quiet_since = now;
    }

    /// Returns whether the other broker sends a known retained message only because the bridge has subscribed again. In
    /// doubt the result is `false`, unless the message would replace a newer local value.
    pub fn is_resent_on_subscribe(
        &self,
        ledger: &BridgeRetainedDigests,
        message: IncomingRetained<'_>,
        near: &impl LocalRetained,
    ) -> bool {
        let IncomingRetained { topic, value, qos, source } = message;
        let Some(here) =
            self.local_digest(ledger, topic, near).filter(|_| source != RetainedSourceConnection::Earlier)
        else {
            return false;
        };
        let Some((awaited, entry)) = self.awaited.get(topic.as_str()).zip(ledger.entries.get(topic.as_str()))
        else {
            return !self.is_settled
                && qos == QoS::AtMostOnce
                && value == here
                && value != NO_RETAINED_DIGEST;
        };
        let was_known = value != NO_RETAINED_DIGEST && (value == *awaited || value == entry.far);
        if value == here {
            // Whether this is the echo of a value that the bridge has sent on this connection. The echo could overwrite
            // a newer value that this node has not stored yet.
            let is_own = value == entry.far && value != *awaited && self.is_bidirectional(topic);
            return was_known
                && (is_own || qos == QoS::AtMostOnce || source == RetainedSourceConnection::Current);
        }
        // The message may be the echo of one of several unconfirmed values that the bridge has sent.
        let may_be_own = qos == QoS::AtMostOnce
            && matches!(entry.state, RetainedSyncState::Sending | RetainedSyncState::Owed);
        (was_known || may_be_own) && self.is_bidirectional(topic)
    }

    /// Handles a message with the retain flag from the other broker.
    pub fn handle_incoming(
        &mut self,
        ledger: &mut BridgeRetainedDigests,
        message: IncomingRetained<'_>,
        fate: IncomingRetainedOutcome,
        near: &impl LocalRetained,
        now: Instant,
    ) {
        let IncomingRetained { topic, value, source, .. } = message;
        let Some(here) = self.local_digest(ledger, topic, near) else { return };
        let name = topic.as_str();
        let awaited = self.awaited.remove(name);
        if awaited.is_some() {
            self.handle_delay(now);
        }
        let mut entry = ledger.entries.get(name).copied().unwrap_or_default();
        let has_crossed =
            entry.state == RetainedSyncState::Sending || awaited.is_some_and(|far| far != entry.far);
        // Record the other broker's value, unless it is an old one that a value from this node has replaced meanwhile.
        if fate != IncomingRetainedOutcome::Known || !has_crossed {
            entry.far = value;
        }
        match fate {
            // Both sides have sent a value at once, and would end up swapped. The incoming value is sent back, so that
            // both keep it.
            IncomingRetainedOutcome::Passed if has_crossed && !self.is_settled => {
                (entry.near, entry.state) = (value, RetainedSyncState::Owed);
                self.later_candidates.extend(self.inward.rename(topic));
            }
            IncomingRetainedOutcome::Passed => {
                (entry.near, entry.state) = (value, RetainedSyncState::Settled)
            }
            IncomingRetainedOutcome::Known if value != here || has_crossed => {}
            IncomingRetainedOutcome::Known | IncomingRetainedOutcome::Unfit => entry.near = here,
        }
        if entry.state == RetainedSyncState::Unknown {
            entry.state = RetainedSyncState::Settled;
        }
        ledger.set(name, entry);
        if fate == IncomingRetainedOutcome::Passed {
            self.arrived.insert(name.to_owned());
        }
        if !self.is_settled
            && source == RetainedSourceConnection::Earlier
            && ledger.entries.contains_key(name)
        {
            self.awaited.insert(name.to_owned(), value);
        }
    }

    /// Returns whether to send this node a PINGREQ, whose answer shows that it has handled the forwarded retained
    /// messages.
    pub fn poll_local_ping(&mut self) -> bool {
        let is_due = self.storing.is_empty() && !self.arrived.is_empty();
        if is_due {
            self.storing = std::mem::take(&mut self.arrived);
        }
        is_due
    }

    /// Handles this node's PINGRESP: records what the node has really stored for the forwarded retained messages. A
    /// message that it has refused, renamed or had no room for must not look like a local change later.
    pub fn handle_stored(&mut self, ledger: &mut BridgeRetainedDigests, near: &impl LocalRetained) {
        for name in std::mem::take(&mut self.storing) {
            let here = Topic::new(&name).ok().and_then(|topic| self.local_digest(ledger, topic, near));
            if let Some((entry, here)) = ledger.entries.get(&name).copied().zip(here) {
                ledger.set(&name, RetainedDigestPair { near: here, ..entry });
            }
        }
    }

    /// Handles a retained message from the local session's backlog, and compares its topic again if it is deleted by
    /// now. The deletion may have overtaken it with QoS 0 or been dropped, and then no other record names the topic.
    pub fn handle_queued_retained(&mut self, topic: Topic<'_>, near: &impl LocalRetained) {
        let name = topic.as_str();
        if near.value(topic) == NO_RETAINED_DIGEST
            && self.outdated.len() < BRIDGE_RETAINED_TOPICS_MAX
            && self.outdated.insert(name.to_owned())
        {
            let is_later = !self.is_settled && self.inward.source(topic).is_some();
            if is_later { &mut self.later_candidates } else { &mut self.candidates }.push(name.to_owned());
        }
    }

    /// Notes that a retained message with the digest `value` is about to be sent to `topic` at the other broker.
    pub fn handle_sending(&mut self, ledger: &mut BridgeRetainedDigests, topic: &str, value: PayloadDigest) {
        self.arrived.remove(topic);
        self.storing.remove(topic);
        let entry = ledger.entries.get(topic).copied().unwrap_or_default();
        ledger.set(topic, RetainedDigestPair { near: value, state: RetainedSyncState::Sending, ..entry });
    }

    /// Records in `ledger` whether the other broker has accepted a retained message of the bridge.
    pub fn handle_sent(
        &mut self,
        ledger: &mut BridgeRetainedDigests,
        subject: &OutboundPacketSummary,
        is_accepted: bool,
    ) {
        let (topic, Some(value)) = (subject.name.as_str(), subject.retained) else { return };
        let is_retained = is_accepted && !subject.is_stripped;
        let mut entry = ledger.entries.get(topic).copied().unwrap_or_default();
        if is_retained {
            entry.far = value;
        }
        match entry.state {
            RetainedSyncState::Sending if entry.near == value => entry.state = RetainedSyncState::Settled,
            // A postponed message has overwritten a newer value at the other broker, so the newer value is sent again.
            RetainedSyncState::Settled if is_retained && entry.near != value && subject.was_held => {
                entry.state = RetainedSyncState::Owed;
                self.candidates.extend(Topic::new(topic).ok().and_then(|topic| self.outward.source(topic)));
            }
            RetainedSyncState::Settled if is_retained && entry.near != value => {
                entry.state = RetainedSyncState::Sending
            }
            _ => {}
        }
        ledger.set(topic, entry);
    }

    /// Stops expecting the retained message of `topic`, because the other broker has refused the subscription. `None`
    /// stands for all topics.
    pub fn handle_refused(&mut self, topic: Option<&str>) {
        match topic {
            Some(topic) => drop(self.awaited.remove(topic)),
            None => self.awaited.clear(),
        }
    }

    /// Handles the end of the connections, after this node has handled all that was passed to it.
    pub fn handle_break(&mut self, ledger: &mut BridgeRetainedDigests, near: &impl LocalRetained) {
        self.storing.extend(self.arrived.drain());
        self.handle_stored(ledger, near);
        if !self.probes.is_empty() {
            ledger.probe_pause =
                (ledger.probe_pause * 4).clamp(RETAINED_END_SILENCE, DELETION_CHECK_PAUSE_MAX);
        }
    }

    /// Returns whether retained messages are awaited and the other broker has sent none for `RETAINED_END_SILENCE`. The caller then
    /// pings that broker, to check that it is not just slow.
    pub fn is_quiet(&self, now: Instant) -> bool {
        !(self.is_settled && self.probes.is_empty() && self.missing.is_empty())
            && now >= self.quiet_since + RETAINED_END_SILENCE
    }

    /// Looks for retained messages that the other broker has deleted. `lull` is set when that broker has answered a
    /// ping after a silence, which ends the wait for the requested messages.
    pub fn poll_remote_deletions(
        &mut self,
        ledger: &mut BridgeRetainedDigests,
        subscriptions: &mut RemoteSubscriptions,
        near: &impl LocalRetained,
        lull: Option<RemoteBacklogStatus>,
        now: Instant,
    ) {
        let has_ended = lull.is_some();
        if has_ended {
            self.is_drained =
                !std::mem::take(&mut self.has_backlog) && lull == Some(RemoteBacklogStatus::Drained);
            self.quiet_since = now;
        }
        if has_ended && !self.is_settled {
            self.end_wait_for_retained(ledger);
        }
        let are_found = self.probes.iter().all(|topic| !self.awaited.contains_key(topic));
        if !self.probes.is_empty() && (has_ended || are_found) {
            ledger.probe_pause = Duration::ZERO;
            self.end_deletion_checks(ledger, subscriptions, near);
        }
        if !self.probes.is_empty() || !self.is_drained || now < self.began + ledger.probe_pause {
            return;
        }
        while self.probes.len() < RETAINED_DELETION_CHECKS_MAX
            && let Some(name) = self.missing.pop()
        {
            match Topic::new(&name).ok().and_then(|topic| self.inward.qos(topic)) {
                Some(qos) if self.is_missing_at_remote(ledger, &name, near) => {
                    subscriptions.subscribe_for_retained(&name, qos);
                    self.probes.push(name);
                    (self.quiet_since, self.has_traffic) = (now, false);
                }
                _ => drop(self.awaited.remove(&name)),
            }
        }
    }

    /// Queues a batch of locally changed retained messages for the other broker. Call this only after the session's
    /// backlog was sent. Returns whether to call again at once.
    pub fn poll_local_changes(
        &mut self,
        ledger: &BridgeRetainedDigests,
        near: &impl LocalRetained,
        maximum_qos: QoS,
    ) -> bool {
        for _ in 0..RETAINED_COMPARES_PER_POLL {
            let Some(name) = self.candidates.pop() else { return false };
            if let Ok(topic) = Topic::new(&name)
                && let Some(qos) = self.outward.qos(topic)
                && self.has_local_change(ledger, topic, near)
                && !near.offer(topic, qos.min(maximum_qos))
            {
                self.candidates.push(name);
                return false;
            }
        }
        true
    }

    /// Returns whether there is work left.
    pub fn is_busy(&self) -> bool {
        !(self.is_settled && self.candidates.is_empty() && self.missing.is_empty() && self.probes.is_empty())
    }

    /// Ends the current single-topic subscriptions, and decides whether their missing retained messages were deleted.
    ///
    /// A broker drops a retained message if its queue for the bridge is full, even of other retained messages. So the
    /// topics are checked again unless none of them brought a message and the other broker has no backlog.
    fn end_deletion_checks(
        &mut self,
        ledger: &mut BridgeRetainedDigests,
        subscriptions: &mut RemoteSubscriptions,
        near: &impl LocalRetained,
    ) {
        let is_silent = self.probes.iter().all(|topic| self.awaited.contains_key(topic));
        self.silent_probes = if is_silent { self.silent_probes + u32::from(self.is_drained) } else { 0 };
        let is_certain = is_silent
            && self.is_drained
            && (!self.has_traffic || self.silent_probes >= BUSY_CHECKS_TO_PROVE_DELETION);
        for name in std::mem::take(&mut self.probes) {
            subscriptions.end_retained_subscription(&name);
            if self.is_missing_at_remote(ledger, &name, near) {
                if !is_certain {
                    self.missing.push(name);
                    continue;
                }
                ledger.set(&name, RetainedDigestPair::default());
                self.cleared.push(name.clone());
            }
            self.awaited.remove(&name);
        }
        if is_certain {
            self.silent_probes = 0;
        }
    }

    fn end_wait_for_retained(&mut self, ledger: &mut BridgeRetainedDigests) {
        self.is_settled = true;
        self.candidates.append(&mut self.later_candidates);
        for (name, far) in std::mem::take(&mut self.awaited) {
            let Some(entry) = ledger.entries.get(&name).copied() else { continue };
            match entry.state {
                RetainedSyncState::Unknown
                    if Topic::new(&name).is_ok_and(|topic| self.is_bidirectional(topic)) =>
                {
                    ledger.set(&name, RetainedDigestPair { state: RetainedSyncState::Owed, ..entry });
                }
                RetainedSyncState::Unknown => ledger.set(&name, RetainedDigestPair::default()),
                RetainedSyncState::Settled if far != NO_RETAINED_DIGEST && entry.far == far => {
                    self.missing.push(name.clone());
                    self.awaited.insert(name, far);
                }
                _ => {}
            }
        }
    }

    /// Returns whether the other broker has not sent again the retained message of `name`, which this node still has
    /// unchanged from the last connection.
    fn is_missing_at_remote(
        &self,
        ledger: &BridgeRetainedDigests,
        name: &str,
        near: &impl LocalRetained,
    ) -> bool {
        let here = Topic::new(name).ok().and_then(|topic| self.local_digest(ledger, topic, near));
        self.awaited.get(name).zip(ledger.entries.get(name)).is_some_and(|(awaited, entry)| {
            entry.state == RetainedSyncState::Settled && entry.far == *awaited && here == Some(entry.far)
        })
    }

    /// Returns whether the local retained message of `topic`, or its deletion, must be sent to the other broker.
    fn has_local_change(
        &self,
        ledger: &BridgeRetainedDigests,
        topic: Topic<'_>,
        near: &impl LocalRetained,
    ) -> bool {
        let Some(name) = self.outward.rename(topic) else { return false };
        let (entry, here) = (ledger.entries.get(&name).copied().unwrap_or_default(), near.value(topic));
        // A message that the bridge has brought in never goes out through it.
        let came_from = self.inward.source(topic).filter(|source| *source != name);
        if came_from.and_then(|source| ledger.entries.get(&source)).is_some_and(|entry| entry.far == here) {
            return false;
        }
        entry.state == RetainedSyncState::Owed || entry.near != here
    }

    /// Returns the digest of the local retained message for a topic of the other broker, or `None` if the topic is not
    /// bridged inward.
    fn local_digest(
        &self,
        ledger: &BridgeRetainedDigests,
        topic: Topic<'_>,
        near: &impl LocalRetained,
    ) -> Option<PayloadDigest> {
        let name = self.inward.rename(topic)?;
        match self.arrived.contains(topic.as_str()) || self.storing.contains(topic.as_str()) {
            true => Some(ledger.entries.get(topic.as_str()).map_or(NO_RETAINED_DIGEST, |entry| entry.near)),
            false => Some(near.value(Topic::new(&name).ok()?)),
        }
    }

    /// Returns whether a topic of the other broker is bridged in both directions.
    fn is_bidirectional(&self, topic: Topic<'_>) -> bool {
        self.inward.rename(topic).is_some_and(|name| self.outward.source(topic) == Some(name))
    }
}

impl BridgeRetainedDigests {
    /// Creates a ledger with the entries that an earlier incarnation has saved.
    pub fn with(entries: HashMap<String, RetainedDigestPair>) -> BridgeRetainedDigests {
        BridgeRetainedDigests { entries, ..BridgeRetainedDigests::default() }
    }

    fn set(&mut self, topic: &str, entry: RetainedDigestPair) {
        let has_room = self.entries.len() < BRIDGE_RETAINED_TOPICS_MAX;
        match self.entries.get_mut(topic) {
            Some(known) if *known == entry => return,
            Some(_) if entry == RetainedDigestPair::default() => drop(self.entries.remove(topic)),
            Some(known) => *known = entry,
            None if entry == RetainedDigestPair::default() || !has_room => return,
            None => drop(self.entries.insert(topic.to_owned(), entry)),
        }
        self.has_changed = true;
    }
}

#[cfg(test)]
mod tests {
    use std::cell::RefCell;

    use rumormq_mqtt::topic::TopicFilter;

    use super::*;
    use crate::bridge::config::BridgeTopic;

    /// A node without retained messages, and the topics that were offered to it.
    #[derive(Default)]
    struct Cleared(RefCell<Vec<String>>);

    impl LocalRetained for Cleared {
        fn value(&self, _: Topic<'_>) -> PayloadDigest {
            NO_RETAINED_DIGEST
        }

        fn offer(&self, topic: Topic<'_>, _: QoS) -> bool {
            self.0.borrow_mut().push(topic.as_str().to_owned());
            true
        }

        fn backlog(&self) -> usize {
            0
        }
    }

    #[test]
    fn a_value_that_has_waited_and_is_cleared_here_is_cleared_there_afterwards() {
        let topics = [(&BridgeTopic {
            filter: TopicFilter::parse("t/#").unwrap(),
            out: true,
            into: false,
            qos: QoS::AtLeastOnce,
            local_prefix: String::new(),
            remote_prefix: "r/".to_owned(),
        })
            .into()];
        let ways = (BridgedTopics::outward(&topics), BridgedTopics::inward(&topics));
        let (mut ledger, near) = (BridgeRetainedDigests::default(), Cleared::default());
        let mut catch_up = RetainedCatchUp::new(&mut ledger, ways, Vec::new(), true, Instant::now());
        for value in [b"old", b"mid"] {
            catch_up.handle_queued_retained(Topic::new("t/b").unwrap(), &near);
            catch_up.handle_sending(&mut ledger, "r/t/b", digest(value));
        }
        catch_up.poll_local_changes(&ledger, &near, QoS::ExactlyOnce);
        assert_eq!(near.0.into_inner(), ["t/b"]);
    }
}
