//! Brings the retained messages of both sides up to date after an outage. It is pure: `now` is an argument.
//!
//! No session keeps messages with QoS 0, or those beyond its queue. So the [`Ledger`] has, for each topic, a digest of
//! the value that each side had when the bridge last saw it. After a connect, [`CatchUp`] compares:
//!
//! | finding | result |
//! |---|---|
//! | the other broker sends the value that the ledger has | it is not passed on again |
//! | the other broker sends another value | it is passed on, also if this side has changed |
//! | the other broker sends none, not even for a subscription to the topic alone while it has no backlog | it is cleared here |
//! | this side has another value than the ledger, or none | that is sent, after the messages that have waited |

use std::collections::{HashMap, HashSet};
use std::time::{Duration, Instant};

use serde::{Deserialize, Serialize};

use super::gate::GateSubject;
use super::subscriptions::Subscriptions;
use super::topics::BridgedTopics;
use crate::codec::packet::QoS;
use crate::topic::Topic;

/// Most topics in a ledger. Further ones are sent after each connect, and their clearing is not noticed.
const ENTRIES_MAX: usize = 1_000_000;
/// MQTT does not mark the last retained message of a subscription. This long a pause counts as the end.
const QUIET: Duration = Duration::from_secs(1);
/// For this time after the connect, any message ends a pause. Later only those that are a part of the catch-up do.
const BUSY_MAX: Duration = Duration::from_secs(10);
/// Most topics that are probed at a time.
const PROBES_MAX: usize = 32;
/// How often probes stay without an answer before that counts, if other messages come meanwhile.
const BUSY_PROBES: u32 = 3;
/// The longest pause of probes after connections that ended during them.
const PROBE_PAUSE_MAX: Duration = Duration::from_secs(3600);
/// Most topics that are compared in one turn.
const TURN: usize = 256;

/// The digest of a payload. It is stored, so it is the same in all versions.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Digest(u64);

/// The digest of a topic without a retained message.
pub const NONE: Digest = Digest(0);

/// Returns the digest of a payload.
pub fn digest(payload: &[u8]) -> Digest {
    if payload.is_empty() {
        return NONE;
    }
    let hash = ring::digest::digest(&ring::digest::SHA256, payload);
    Digest(hash.as_ref().first_chunk().map_or(1, |bytes| u64::from_le_bytes(*bytes).max(1)))
}

/// This node, as far as the bridge's connection does not show it.
pub trait Near {
    /// Returns the value of a topic.
    fn value(&self, topic: Topic<'_>) -> Digest;
    /// Gives the value of a topic to the bridge's session. Returns `false` if that has no room now.
    fn offer(&self, topic: Topic<'_>, qos: QoS) -> bool;
    /// Returns the number of messages in the bridge's session.
    fn backlog(&self) -> usize;
}

/// The values that the bridge has seen. It outlasts the connections.
#[derive(Default)]
pub struct Ledger {
    /// By the topic at the other broker.
    pub entries: HashMap<String, RetainedEntry>,
    /// Whether the entries have changed since this was reset.
    pub has_changed: bool,
    /// The pause before probes. Some brokers hang up on a subscription that their policy does not name.
    probe_pause: Duration,
}

/// The values of one topic.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RetainedEntry {
    near: Digest,
    far: Digest,
    state: State,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
enum State {
    #[default]
    Settled,
    /// `near` is on its way to the other broker.
    Sending,
    /// The value of this side has to be sent, whatever it is.
    Owed,
    /// The other broker has lost the bridge's session, and perhaps its retained messages.
    Unknown,
}

/// A message with the retain flag from the other broker.
#[derive(Clone, Copy)]
pub struct IncomingRetained<'a> {
    /// The topic at the other broker.
    pub topic: Topic<'a>,
    /// The payload.
    pub value: Digest,
    /// The QoS.
    pub qos: QoS,
    /// How it relates to the subscriptions of this connection.
    pub source: RetainedOrigin,
}

/// The subscription for which a message comes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RetainedOrigin {
    /// One of an earlier connection: the message has waited in the session.
    Earlier,
    /// One of this connection.
    Current,
    /// It cannot be told without Subscription Identifiers.
    Either,
}

/// The outcome of an incoming message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fate {
    /// It is passed on.
    Passed,
    /// It has come from here, or is a [repetition](CatchUp::is_repetition).
    Known,
    /// It cannot be passed on.
    Unfit,
}

/// The state of the other broker when it answers a PINGREQ after a pause.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Lull {
    /// It had all acknowledgements and has sent no message with QoS 1 or 2, so none waits there.
    Drained,
    /// Messages may wait there, and the answers to probes behind them.
    Busy,
}

/// The comparison on one connection.
pub struct CatchUp {
    outward: BridgedTopics,
    inward: BridgedTopics,
    /// The topics whose message the other broker has yet to send, with their last known values there.
    awaited: HashMap<String, Digest>,
    /// Topics whose value was passed to this node, which may not have stored it yet: those after the PINGREQ to this
    /// node, and those before it.
    arrived: HashSet<String>,
    storing: HashSet<String>,
    /// Topics of this side to compare: those that only go out, and those that wait for the other broker's value.
    candidates: Vec<String>,
    later_candidates: Vec<String>,
    /// Those that were added because a value has waited in the session, and is cleared by now.
    outdated: HashSet<String>,
    /// Topics to probe, and those of the current probes.
    missing: Vec<String>,
    probes: Vec<String>,
    /// How often the current probes have had no answer, and whether messages have come since they were last sent.
    silent_probes: u32,
    has_traffic: bool,
    /// Whether the other broker had no backlog at the last lull, and whether a message that has waited has come since.
    is_drained: bool,
    has_backlog: bool,
    /// Whether the other broker has sent the retained messages of the subscriptions.
    is_settled: bool,
    began: Instant,
    quiet_since: Instant,
    /// Topics at the other broker whose messages have to be cleared here.
    pub cleared: Vec<String>,
}

impl CatchUp {
    /// Begins the comparison. `topics` are those of this side that have a retained message and go out.
    pub fn new(
        ledger: &mut Ledger,
        (outward, inward): (BridgedTopics, BridgedTopics),
        topics: Vec<String>,
        session_present: bool,
        now: Instant,
    ) -> CatchUp {
        let mut awaited = HashMap::new();
        let mut topics: HashSet<String> = topics.into_iter().collect();
        for (name, entry) in &mut ledger.entries {
            let Ok(topic) = Topic::new(name) else { continue };
            let comes_in = inward.rename(topic);
            entry.state = match entry.state {
                State::Sending => State::Owed,
                State::Settled if !session_present && comes_in.is_some() => State::Unknown,
                State::Settled if !session_present => State::Owed,
                state => state,
            };
            // If the topic comes in under another name, its value is not one that this side has to clear.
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
        CatchUp {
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
    pub fn handle_traffic(&mut self, source: RetainedOrigin, now: Instant) {
        self.has_backlog |= source == RetainedOrigin::Earlier;
        self.has_traffic = true;
        if now < self.began + BUSY_MAX && !self.is_settled {
            self.quiet_since = now;
        }
    }

    /// Notes that retained messages may still be on their way.
    pub fn handle_delay(&mut self, now: Instant) {
        self.quiet_since = now;
    }

    /// Returns whether a message is only the answer to a subscription, and tells this side nothing new. In doubt it is
    /// not, unless it would replace a newer value.
    pub fn is_repetition(&self, ledger: &Ledger, message: IncomingRetained<'_>, near: &impl Near) -> bool {
        let IncomingRetained { topic, value, qos, source } = message;
        let Some(here) = self.near_value(ledger, topic, near).filter(|_| source != RetainedOrigin::Earlier)
        else {
            return false;
        };
        let Some((awaited, entry)) = self.awaited.get(topic.as_str()).zip(ledger.entries.get(topic.as_str()))
        else {
            return !self.is_settled && qos == QoS::AtMostOnce && value == here && value != NONE;
        };
        let was_known = value != NONE && (value == *awaited || value == entry.far);
        if value == here {
            // The bridge has sent this value on this connection. One that has crossed it may not be stored here yet.
            let is_own = value == entry.far && value != *awaited && self.goes_back(topic);
            return was_known && (is_own || qos == QoS::AtMostOnce || source == RetainedOrigin::Current);
        }
        // The value may be one of several that this side has sent without a confirmation.
        let may_be_own = qos == QoS::AtMostOnce && matches!(entry.state, State::Sending | State::Owed);
        (was_known || may_be_own) && self.goes_back(topic)
    }

    /// Handles a message with the retain flag from the other broker.
    pub fn handle_incoming(
        &mut self,
        ledger: &mut Ledger,
        message: IncomingRetained<'_>,
        fate: Fate,
        near: &impl Near,
        now: Instant,
    ) {
        let IncomingRetained { topic, value, source, .. } = message;
        let Some(here) = self.near_value(ledger, topic, near) else { return };
        let name = topic.as_str();
        let awaited = self.awaited.remove(name);
        if awaited.is_some() {
            self.handle_delay(now);
        }
        let mut entry = ledger.entries.get(name).copied().unwrap_or_default();
        let has_crossed = entry.state == State::Sending || awaited.is_some_and(|far| far != entry.far);
        // A value that was sent and accepted meanwhile has replaced this one there.
        if fate != Fate::Known || !has_crossed {
            entry.far = value;
        }
        match fate {
            // The other broker ends with the value that has crossed this one, unless it gets this one back.
            Fate::Passed if has_crossed && !self.is_settled => {
                (entry.near, entry.state) = (value, State::Owed);
                self.later_candidates.extend(self.inward.rename(topic));
            }
            Fate::Passed => (entry.near, entry.state) = (value, State::Settled),
            Fate::Known if value != here || has_crossed => {}
            Fate::Known | Fate::Unfit => entry.near = here,
        }
        if entry.state == State::Unknown {
            entry.state = State::Settled;
        }
        ledger.set(name, entry);
        if fate == Fate::Passed {
            self.arrived.insert(name.to_owned());
        }
        if !self.is_settled && source == RetainedOrigin::Earlier && ledger.entries.contains_key(name) {
            self.awaited.insert(name.to_owned(), value);
        }
    }

    /// Returns whether a PINGREQ has to be sent to this node, behind the messages that were passed to it.
    pub fn poll_ping(&mut self) -> bool {
        let is_due = self.storing.is_empty() && !self.arrived.is_empty();
        if is_due {
            self.storing = std::mem::take(&mut self.arrived);
        }
        is_due
    }

    /// Handles the PINGRESP of this node. A value that it has refused, renamed or had no room for must not count as
    /// changed here later.
    pub fn handle_stored(&mut self, ledger: &mut Ledger, near: &impl Near) {
        for name in std::mem::take(&mut self.storing) {
            let here = Topic::new(&name).ok().and_then(|topic| self.near_value(ledger, topic, near));
            if let Some((entry, here)) = ledger.entries.get(&name).copied().zip(here) {
                ledger.set(&name, RetainedEntry { near: here, ..entry });
            }
        }
    }

    /// Handles a value of this side's topic that has waited in the session. Its clearing may have gone ahead with QoS 0
    /// or been dropped, and then neither the store nor the ledger names the topic.
    pub fn handle_waited(&mut self, topic: Topic<'_>, near: &impl Near) {
        let name = topic.as_str();
        if near.value(topic) == NONE
            && self.outdated.len() < ENTRIES_MAX
            && self.outdated.insert(name.to_owned())
        {
            let is_later = !self.is_settled && self.inward.source(topic).is_some();
            if is_later { &mut self.later_candidates } else { &mut self.candidates }.push(name.to_owned());
        }
    }

    /// Handles a value that is about to be sent to this topic of the other broker.
    pub fn handle_sending(&mut self, ledger: &mut Ledger, topic: &str, value: Digest) {
        self.arrived.remove(topic);
        self.storing.remove(topic);
        let entry = ledger.entries.get(topic).copied().unwrap_or_default();
        ledger.set(topic, RetainedEntry { near: value, state: State::Sending, ..entry });
    }

    /// Handles the end of a value's way to the other broker.
    pub fn handle_sent(&mut self, ledger: &mut Ledger, subject: &GateSubject, is_accepted: bool) {
        let (topic, Some(value)) = (subject.name.as_str(), subject.retained) else { return };
        let is_retained = is_accepted && !subject.is_stripped;
        let mut entry = ledger.entries.get(topic).copied().unwrap_or_default();
        if is_retained {
            entry.far = value;
        }
        match entry.state {
            State::Sending if entry.near == value => entry.state = State::Settled,
            // A message that was held back has replaced a newer value.
            State::Settled if is_retained && entry.near != value && subject.was_held => {
                entry.state = State::Owed;
                self.candidates.extend(Topic::new(topic).ok().and_then(|topic| self.outward.source(topic)));
            }
            State::Settled if is_retained && entry.near != value => entry.state = State::Sending,
            _ => {}
        }
        ledger.set(topic, entry);
    }

    /// Handles a subscription that the other broker refuses, so that nothing is known of its topics. `None` stands for
    /// all topics.
    pub fn handle_refused(&mut self, topic: Option<&str>) {
        match topic {
            Some(topic) => drop(self.awaited.remove(topic)),
            None => self.awaited.clear(),
        }
    }

    /// Handles the end of the connections, after this node has handled all that was passed to it.
    pub fn handle_break(&mut self, ledger: &mut Ledger, near: &impl Near) {
        self.storing.extend(self.arrived.drain());
        self.handle_stored(ledger, near);
        if !self.probes.is_empty() {
            ledger.probe_pause = (ledger.probe_pause * 4).clamp(QUIET, PROBE_PAUSE_MAX);
        }
    }

    /// Returns whether the other broker has been quiet for long enough. A PINGRESP then shows that it is not just slow.
    pub fn is_quiet(&self, now: Instant) -> bool {
        !(self.is_settled && self.probes.is_empty() && self.missing.is_empty())
            && now >= self.quiet_since + QUIET
    }

    /// Looks for messages that the other broker has cleared. A `lull` ends the wait for requested messages.
    pub fn poll_inward(
        &mut self,
        ledger: &mut Ledger,
        subscriptions: &mut Subscriptions,
        near: &impl Near,
        lull: Option<Lull>,
        now: Instant,
    ) {
        let has_ended = lull.is_some();
        if has_ended {
            self.is_drained = !std::mem::take(&mut self.has_backlog) && lull == Some(Lull::Drained);
            self.quiet_since = now;
        }
        if has_ended && !self.is_settled {
            self.settle(ledger);
        }
        let are_found = self.probes.iter().all(|topic| !self.awaited.contains_key(topic));
        if !self.probes.is_empty() && (has_ended || are_found) {
            ledger.probe_pause = Duration::ZERO;
            self.end_probes(ledger, subscriptions, near);
        }
        if !self.probes.is_empty() || !self.is_drained || now < self.began + ledger.probe_pause {
            return;
        }
        while self.probes.len() < PROBES_MAX
            && let Some(name) = self.missing.pop()
        {
            match Topic::new(&name).ok().and_then(|topic| self.inward.qos(topic)) {
                Some(qos) if self.is_missing(ledger, &name, near) => {
                    subscriptions.begin_probe(&name, qos);
                    self.probes.push(name);
                    (self.quiet_since, self.has_traffic) = (now, false);
                }
                _ => drop(self.awaited.remove(&name)),
            }
        }
    }

    /// Offers some of the values that this side has changed. Call this only after the messages that have waited in the
    /// session. Returns whether more can be done at once.
    pub fn poll_outward(&mut self, ledger: &Ledger, near: &impl Near, maximum_qos: QoS) -> bool {
        for _ in 0..TURN {
            let Some(name) = self.candidates.pop() else { return false };
            if let Ok(topic) = Topic::new(&name)
                && let Some(qos) = self.outward.qos(topic)
                && self.has_changed(ledger, topic, near)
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

    /// A broker drops the answer to a probe if its queue for the bridge is full, be it with other answers. So a topic
    /// is probed again unless none of the probes was answered. Silence proves nothing while answers may still wait there.
    fn end_probes(&mut self, ledger: &mut Ledger, subscriptions: &mut Subscriptions, near: &impl Near) {
        let is_silent = self.probes.iter().all(|topic| self.awaited.contains_key(topic));
        self.silent_probes = if is_silent { self.silent_probes + u32::from(self.is_drained) } else { 0 };
        let is_certain =
            is_silent && self.is_drained && (!self.has_traffic || self.silent_probes >= BUSY_PROBES);
        for name in std::mem::take(&mut self.probes) {
            subscriptions.end_probe(&name);
            if self.is_missing(ledger, &name, near) {
                if !is_certain {
                    self.missing.push(name);
                    continue;
                }
                ledger.set(&name, RetainedEntry::default());
                self.cleared.push(name.clone());
            }
            self.awaited.remove(&name);
        }
        if is_certain {
            self.silent_probes = 0;
        }
    }

    fn settle(&mut self, ledger: &mut Ledger) {
        self.is_settled = true;
        self.candidates.append(&mut self.later_candidates);
        for (name, far) in std::mem::take(&mut self.awaited) {
            let Some(entry) = ledger.entries.get(&name).copied() else { continue };
            match entry.state {
                State::Unknown if Topic::new(&name).is_ok_and(|topic| self.goes_back(topic)) => {
                    ledger.set(&name, RetainedEntry { state: State::Owed, ..entry });
                }
                State::Unknown => ledger.set(&name, RetainedEntry::default()),
                State::Settled if far != NONE && entry.far == far => {
                    self.missing.push(name.clone());
                    self.awaited.insert(name, far);
                }
                _ => {}
            }
        }
    }

    /// Returns whether the other broker has not sent a value that this side still has from the last connection.
    fn is_missing(&self, ledger: &Ledger, name: &str, near: &impl Near) -> bool {
        let here = Topic::new(name).ok().and_then(|topic| self.near_value(ledger, topic, near));
        self.awaited.get(name).zip(ledger.entries.get(name)).is_some_and(|(awaited, entry)| {
            entry.state == State::Settled && entry.far == *awaited && here == Some(entry.far)
        })
    }

    /// Returns whether the other broker has to get the value of this side's topic.
    fn has_changed(&self, ledger: &Ledger, topic: Topic<'_>, near: &impl Near) -> bool {
        let Some(name) = self.outward.rename(topic) else { return false };
        let (entry, here) = (ledger.entries.get(&name).copied().unwrap_or_default(), near.value(topic));
        // A message that the bridge has brought in never goes out through it.
        let came_from = self.inward.source(topic).filter(|source| *source != name);
        if came_from.and_then(|source| ledger.entries.get(&source)).is_some_and(|entry| entry.far == here) {
            return false;
        }
        entry.state == State::Owed || entry.near != here
    }

    /// Returns this side's value for a topic of the other broker, or `None` if the topic does not come in.
    fn near_value(&self, ledger: &Ledger, topic: Topic<'_>, near: &impl Near) -> Option<Digest> {
        let name = self.inward.rename(topic)?;
        match self.arrived.contains(topic.as_str()) || self.storing.contains(topic.as_str()) {
            true => Some(ledger.entries.get(topic.as_str()).map_or(NONE, |entry| entry.near)),
            false => Some(near.value(Topic::new(&name).ok()?)),
        }
    }

    /// Returns whether a topic of the other broker is bridged in both directions.
    fn goes_back(&self, topic: Topic<'_>) -> bool {
        self.inward.rename(topic).is_some_and(|name| self.outward.source(topic) == Some(name))
    }
}

impl Ledger {
    /// Creates a ledger with the entries of an earlier start.
    pub fn with(entries: HashMap<String, RetainedEntry>) -> Ledger {
        Ledger { entries, ..Ledger::default() }
    }

    fn set(&mut self, topic: &str, entry: RetainedEntry) {
        let has_room = self.entries.len() < ENTRIES_MAX;
        match self.entries.get_mut(topic) {
            Some(known) if *known == entry => return,
            Some(_) if entry == RetainedEntry::default() => drop(self.entries.remove(topic)),
            Some(known) => *known = entry,
            None if entry == RetainedEntry::default() || !has_room => return,
            None => drop(self.entries.insert(topic.to_owned(), entry)),
        }
        self.has_changed = true;
    }
}

#[cfg(test)]
mod tests {
    use std::cell::RefCell;

    use super::*;
    use crate::bridge::config::BridgeTopic;
    use crate::topic::TopicFilter;

    /// A node without retained messages, and the topics that were offered to it.
    #[derive(Default)]
    struct Cleared(RefCell<Vec<String>>);

    impl Near for Cleared {
        fn value(&self, _: Topic<'_>) -> Digest {
            NONE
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
        let (mut ledger, near) = (Ledger::default(), Cleared::default());
        let mut catch_up = CatchUp::new(&mut ledger, ways, Vec::new(), true, Instant::now());
        for value in [b"old", b"mid"] {
            catch_up.handle_waited(Topic::new("t/b").unwrap(), &near);
            catch_up.handle_sending(&mut ledger, "r/t/b", digest(value));
        }
        catch_up.poll_outward(&ledger, &near, QoS::ExactlyOnce);
        assert_eq!(near.0.into_inner(), ["t/b"]);
    }
}
