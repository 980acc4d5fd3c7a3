//! Makes the retained messages at the target of a topic equal to those at its source. This module is pure.
//!
//! Sessions carry all changes with QoS 1. This finds the rest: changes with QoS 0 during an outage, messages from before a
//! grant, and what one end has lost. Each end is the source of some filters, and the target of the others. All output goes
//! through the link's session, behind the messages that wait there. So a late round may repeat a message, but never
//! brings back an older one.
//!
//! `handle_*` takes input, and `poll` fills `output`.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::{Duration, Instant};

use rumormq_access::edge::EdgeTopics;
use rumormq_access::lane::{EdgePriorityLane, PriorityLaneTopics};
use rumormq_mqtt::topic::{Topic, TopicFilter};
use rumormq_rules::sparkplug::{SPARKPLUG_CERTIFICATE_PREFIX, birth_topic_of_certificate};

use super::EdgeControlMessage;

/// The time from a connect to the first round, in which backlogs show, and the time between two rounds.
const RETAINED_SYNC_ROUND_DELAYS: (Duration, Duration) =
    (Duration::from_millis(500), Duration::from_secs(600));
/// The shortest time between two answers on one connection. Each reads all retained messages of the grant.
const RETAINED_SYNC_ANSWER_PAUSE_MIN: Duration = Duration::from_secs(10);
/// The most bytes of an inventory, of which each topic takes [`INVENTORY_ENTRY_OVERHEAD_BYTES`] beside its name.
const RETAINED_INVENTORY_BYTES_MAX: usize = 32 << 20;
const INVENTORY_ENTRY_OVERHEAD_BYTES: usize = 64;
/// The bytes after which a part of an inventory ends.
const RETAINED_INVENTORY_PART_BYTES: usize = 64 << 10;

type MirrorDigest = [u8; 8];

/// The retained messages of this end.
pub(super) trait RetainedMirrorStore {
    /// Calls `visit` with the topic and the payload of each one that a filter matches, and with the number of its change.
    fn for_each(&self, filter: &TopicFilter, visit: &mut dyn FnMut(Topic<'_>, &[u8], u64));
    /// Returns the number of the last change.
    fn last_change(&self) -> u64;
}

/// Something to give to the link's session.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum RetainedMirrorOutput {
    Control(EdgeControlMessage),
    /// The present message of this topic, or one that clears it.
    Value(String),
}

/// The comparisons of one connection.
pub(super) struct EdgeRetainedMirror {
    /// The filters of which this end is the source and the target.
    sent: Vec<MirroredFilter>,
    received: Vec<MirroredFilter>,
    round: Option<RetainedMirrorRound>,
    next_round: Instant,
    last_round: u32,
    /// The other end's last round that has no answer yet.
    question: Option<(u32, Vec<(String, MirrorDigest)>)>,
    next_answer: Instant,
    /// The digests of both ends at the last answer. If they are the same again, another answer would not help.
    answered: Vec<(MirrorDigest, MirrorDigest)>,
    pub output: VecDeque<RetainedMirrorOutput>,
}

/// The topics of one filter that take the connection's lane.
#[derive(Clone)]
struct MirroredFilter {
    /// The levels before them at both ends: [`SPARKPLUG_CERTIFICATE_PREFIX`], or none.
    root: &'static str,
    /// The levels that follow at this end.
    prefix: String,
    filter: TopicFilter,
    lane: PriorityLaneTopics,
}

/// A round of this end that waits for an answer. There is none if no digest differs.
struct RetainedMirrorRound {
    /// Later changes have reached the other end as live messages, or will.
    last_change: u64,
    inventory: BTreeMap<String, MirrorDigest>,
    bytes: usize,
    is_ended: Option<(Vec<String>, bool)>,
}

impl EdgeRetainedMirror {
    /// Creates the mirror of the hub's end or of the edge's. `seed` tells its rounds from those of other connections.
    pub fn new(
        topics: &EdgeTopics,
        lane: EdgePriorityLane,
        is_hub: bool,
        seed: u32,
        now: Instant,
    ) -> EdgeRetainedMirror {
        let own = |(prefix, filter): (&str, &TopicFilter)| {
            let urgent = topics.urgent.iter().filter(|urgent| urgent.overlaps(filter)).cloned().collect();
            let prefix = if is_hub { prefix } else { "" }.to_owned();
            MirroredFilter {
                root: "",
                prefix,
                filter: filter.clone(),
                lane: PriorityLaneTopics { lane, urgent },
            }
        };
        let (up, down) =
            (topics.filters_to_hub().map(own).collect(), topics.filters_to_edge().map(own).collect());
        let (sent, received) = if is_hub { (down, up) } else { (up, down) };
        EdgeRetainedMirror {
            sent,
            received,
            round: None,
            next_round: now + RETAINED_SYNC_ROUND_DELAYS.0,
            last_round: seed,
            question: None,
            next_answer: now,
            answered: Vec::new(),
            output: VecDeque::new(),
        }
    }

    /// Also compares the certificates of the Sparkplug births that go up. An end that does not, ignores their digests.
    pub fn include_sparkplug_births(&mut self, is_hub: bool) {
        let up = if is_hub { &mut self.received } else { &mut self.sent };
        up.extend(
            up.clone().into_iter().map(|way| MirroredFilter { root: SPARKPLUG_CERTIFICATE_PREFIX, ..way }),
        );
    }

    pub fn handle_control(&mut self, control: EdgeControlMessage, now: Instant) {
        match (control, &mut self.round) {
            (EdgeControlMessage::Digests { round, digests }, _) => self.question = Some((round, digests)),
            (EdgeControlMessage::Inventory { round, digests }, Some(own)) if round == self.last_round => {
                own.bytes += digests
                    .iter()
                    .map(|(topic, _)| topic.len() + INVENTORY_ENTRY_OVERHEAD_BYTES)
                    .sum::<usize>();
                own.inventory.extend(digests);
                // On a thin WAN link, an inventory may take longer than the time between two rounds.
                self.next_round = now + RETAINED_SYNC_ROUND_DELAYS.1;
                self.round.take_if(|own| own.bytes > 2 * RETAINED_INVENTORY_BYTES_MAX);
            }
            (EdgeControlMessage::End { round, filters, count, is_full }, Some(own))
                if round == self.last_round && count == own.inventory.len() =>
            {
                own.is_ended = Some((filters, is_full));
            }
            _ => {}
        }
    }

    /// Does the work that is due. Call it only while no message waits in the link's session. `is_full` says whether
    /// this end retains no further topics, and is called only for an answer.
    pub fn poll(&mut self, store: &dyn RetainedMirrorStore, is_full: impl FnOnce() -> bool, now: Instant) {
        if !self.output.is_empty() {
            return;
        }
        if let Some(round) = self.round.take_if(|round| round.is_ended.is_some()) {
            self.send_differences(round, store);
        } else if now >= self.next_round && !self.sent.is_empty() {
            (self.last_round, self.next_round) =
                (self.last_round.wrapping_add(1), now + RETAINED_SYNC_ROUND_DELAYS.1);
            let (last_change, inventory) = (store.last_change(), BTreeMap::new());
            self.round = Some(RetainedMirrorRound { last_change, inventory, bytes: 0, is_ended: None });
            let digests =
                self.sent.iter().map(|way| (way.filter_on_edge(), digest_of_all(way, store))).collect();
            self.output.push_back(RetainedMirrorOutput::Control(EdgeControlMessage::Digests {
                round: self.last_round,
                digests,
            }));
        }
        if let Some((round, digests)) = self.question.take_if(|_| now >= self.next_answer) {
            self.next_answer = now + RETAINED_SYNC_ANSWER_PAUSE_MIN;
            self.answer_digests(round, &digests, store, is_full());
        }
    }

    /// Returns when [`EdgeRetainedMirror::poll`] has work, or `output` is waiting.
    pub fn due(&self, now: Instant) -> Option<Instant> {
        let is_busy = !self.output.is_empty() || self.round.as_ref().is_some_and(|it| it.is_ended.is_some());
        let round = (!self.sent.is_empty()).then_some(self.next_round);
        [is_busy.then_some(now), round, self.question.as_ref().map(|_| self.next_answer)]
            .into_iter()
            .flatten()
            .min()
    }

    fn answer_digests(
        &mut self,
        round: u32,
        digests: &[(String, MirrorDigest)],
        store: &dyn RetainedMirrorStore,
        is_full: bool,
    ) {
        let (mut filters, mut inventory, mut pairs) = (Vec::new(), BTreeMap::new(), Vec::new());
        for way in &self.received {
            let Some((filter, theirs)) = digests.iter().find(|(filter, _)| *filter == way.filter_on_edge())
            else {
                continue;
            };
            let own = digest_of_all(way, store);
            if own != *theirs {
                for_each_retained_digest(way, store, &mut |topic, digest, _| {
                    _ = inventory.insert(topic.to_owned(), digest)
                });
                filters.push(filter.clone());
                pairs.push((own, *theirs));
            }
        }
        if std::mem::replace(&mut self.answered, pairs) == self.answered || filters.is_empty() {
            return;
        }
        if inventory.keys().map(|topic| topic.len() + INVENTORY_ENTRY_OVERHEAD_BYTES).sum::<usize>()
            > RETAINED_INVENTORY_BYTES_MAX
        {
            return tracing::warn!(
                ?filters,
                "the link of an edge has too many retained messages to compare: give it fewer"
            );
        }
        let (count, mut entries) = (inventory.len(), inventory.into_iter().peekable());
        while entries.peek().is_some() {
            let (mut digests, mut bytes) = (Vec::new(), 0);
            while let Some(entry) = entries.next_if(|_| bytes < RETAINED_INVENTORY_PART_BYTES) {
                bytes += entry.0.len() + INVENTORY_ENTRY_OVERHEAD_BYTES;
                digests.push(entry);
            }
            self.output
                .push_back(RetainedMirrorOutput::Control(EdgeControlMessage::Inventory { round, digests }));
        }
        self.output.push_back(RetainedMirrorOutput::Control(EdgeControlMessage::End {
            round,
            filters,
            count,
            is_full,
        }));
    }

    fn send_differences(
        &mut self,
        RetainedMirrorRound { last_change, inventory, is_ended, .. }: RetainedMirrorRound,
        store: &dyn RetainedMirrorStore,
    ) {
        let Some((filters, is_full)) = is_ended else { return };
        let mut topics = BTreeSet::new();
        // The other end is not trusted: only topics of the filters of this end are sent.
        for way in self.sent.iter().filter(|way| filters.iter().any(|filter| *filter == way.filter_on_edge()))
        {
            let is_of_way = |topic: &&String| way.matches_edge_topic(topic);
            let mut cleared: BTreeSet<&str> =
                inventory.keys().filter(is_of_way).map(String::as_str).collect();
            for_each_retained_digest(way, store, &mut |topic, digest, change| {
                cleared.remove(topic);
                if inventory.get(topic).map_or(!is_full, |theirs| *theirs != digest) && change <= last_change
                {
                    topics.insert(way.local_topic_for(topic));
                }
            });
            topics.extend(cleared.into_iter().map(|topic| way.local_topic_for(topic)));
        }
        self.output.extend(topics.into_iter().map(RetainedMirrorOutput::Value));
    }
}

impl MirroredFilter {
    /// Returns whether it has the topic with this name on the edge.
    fn matches_edge_topic(&self, name: &str) -> bool {
        let rest = if self.root.is_empty() { Some(name) } else { birth_topic_of_certificate(name) };
        rest.and_then(|rest| Topic::new(rest).ok())
            .is_some_and(|topic| self.filter.matches(topic) && self.lane.has(topic))
    }

    /// Returns the whole filter on the edge, by which both ends know it.
    fn filter_on_edge(&self) -> String {
        format!("{}{}", self.root, self.filter)
    }

    /// Returns the name at this end for one on the edge.
    fn local_topic_for(&self, name: &str) -> String {
        format!("{}{}{}", self.root, self.prefix, name.strip_prefix(self.root).unwrap_or(name))
    }
}

/// Calls `visit` with the name on the edge, the digest and the number of the change of each message of a filter.
fn for_each_retained_digest(
    way: &MirroredFilter,
    store: &dyn RetainedMirrorStore,
    visit: &mut dyn FnMut(&str, MirrorDigest, u64),
) {
    let Ok(whole) = TopicFilter::parse(&way.local_topic_for(&way.filter_on_edge())) else { return };
    let before = way.local_topic_for(way.root);
    store.for_each(&whole, &mut |topic, payload, change| {
        let name = topic.as_str().strip_prefix(&before).map(|rest| format!("{}{rest}", way.root));
        let Some(name) = name.filter(|name| way.matches_edge_topic(name)) else { return };
        let mut hash = ring::digest::Context::new(&ring::digest::SHA256);
        [name.as_bytes(), &[0], payload].into_iter().for_each(|part| hash.update(part));
        visit(&name, *hash.finish().as_ref().first_chunk().expect("it has 32 bytes"), change);
    });
}

/// Returns a digest of all messages of a filter, whatever their order is.
fn digest_of_all(way: &MirroredFilter, store: &dyn RetainedMirrorStore) -> MirrorDigest {
    let mut sum = 0u64;
    for_each_retained_digest(way, store, &mut |_, digest, _| {
        sum = sum.wrapping_add(u64::from_le_bytes(digest))
    });
    sum.to_le_bytes()
}

#[cfg(any(test, fuzzing))]
impl RetainedMirrorStore for BTreeMap<String, String> {
    fn for_each(&self, filter: &TopicFilter, visit: &mut dyn FnMut(Topic<'_>, &[u8], u64)) {
        let all = self.iter().filter_map(|(topic, payload)| Some((Topic::new(topic).ok()?, payload)));
        all.filter(|(topic, _)| filter.matches(*topic))
            .for_each(|(topic, payload)| visit(topic, payload.as_bytes(), 0));
    }

    fn last_change(&self) -> u64 {
        0
    }
}

/// Gives a hub's mirror any messages. It must send only topics of the grant.
#[cfg(any(test, fuzzing))]
pub(super) fn fuzz(mut data: &[u8]) {
    let [up, down, common] =
        ["u/#", "d/#", "c/+"].map(|filter| vec![TopicFilter::parse(filter).expect("a filter")]);
    let (topics, now) = (
        EdgeTopics { prefix: "e/1/".to_owned(), up, down, common, urgent: Vec::new() },
        rumormq_machine::clock::now(),
    );
    let store = BTreeMap::from(
        ["e/1/u", "e/1/d/a", "e/2/d/a", "c/a"].map(|topic| (topic.to_owned(), "x".to_owned())),
    );
    let mut mirror = EdgeRetainedMirror::new(&topics, EdgePriorityLane::Ordinary, true, 0, now);
    loop {
        mirror.poll(&store, || false, now + RETAINED_SYNC_ROUND_DELAYS.0);
        for output in mirror.output.drain(..) {
            if let RetainedMirrorOutput::Value(topic) = output {
                assert!(Topic::new(&topic).ok().is_none_or(|topic| topics.edge_may_read(topic)), "{topic}");
            }
        }
        let Ok((control, rest)) = postcard::take_from_bytes(data) else { return };
        mirror.handle_control(control, now);
        data = rest;
    }
}
