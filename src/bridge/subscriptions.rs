//! Keeps the subscriptions of the bridge's session at the other broker equal to the configuration. It is pure.
//!
//! MQTT cannot list the subscriptions of a session, and a new session would lose the messages that wait in the old
//! one. So the bridge remembers its filters, and unsubscribes from those that it no longer has. If a message comes that
//! no configured filter matches, the bridge unsubscribes from the filters that can match its topic.
//!
//! Each filter has its own packet, because some brokers hang up on a packet with many.

use std::collections::{BTreeSet, HashMap, HashSet};
use std::num::NonZeroU32;
use std::time::{Duration, Instant};

use rumormq_mqtt::codec::encode_or_empty;
use rumormq_mqtt::codec::packet::{
    Packet, PacketId, Properties, ProtocolVersion, QoS, ReasonCode, RetainHandling, Unsubscribe,
};
use rumormq_mqtt::topic::{Topic, TopicFilter};

use super::greeting::subscribe;

/// Most filters that the bridge guesses and unsubscribes from, to stop one unwanted topic. This covers all filters that
/// match a topic of up to six levels.
const GUESSED_FILTERS_PER_TOPIC_MAX: usize = 256;
/// Most guessed filters that the bridge unsubscribes from within [`FILTER_GUESS_LIMIT_PERIOD`].
const GUESSED_FILTERS_PER_PERIOD_MAX: usize = 4096;
const FILTER_GUESS_LIMIT_PERIOD: Duration = Duration::from_secs(600);
/// Most unwanted topics that wait for the bridge to unsubscribe from the filters that could match them.
const PENDING_UNWANTED_TOPICS_MAX: usize = 64;

/// The subscriptions at the other broker. They outlast the connections.
pub struct RemoteSubscriptions {
    configured: Vec<(String, QoS)>,
    /// The filters to which the bridge's session at the other broker may be subscribed.
    pub known: BTreeSet<String>,
    /// Whether to stay subscribed to filters that are no longer configured, because the bridge's other session (urgent
    /// or ordinary) may not have taken them over yet.
    pub keeps_former: bool,
    has_refusal: bool,
    /// Topics of messages that no configured filter matches.
    unmatched: BTreeSet<String>,
    /// The filters that were unsubscribed from since `guessed_since`.
    guessed: HashSet<String>,
    guessed_since: Option<Instant>,
    options: BridgeSubscribeOptions,
    pending: HashMap<PacketId, SubscriptionRequestPurpose>,
    last_id: u16,
    /// Packets for the other broker.
    pub to_remote: Vec<u8>,
}

/// The options for the SUBSCRIBE packets on one connection.
#[derive(Clone, Copy)]
pub struct BridgeSubscribeOptions {
    pub version: ProtocolVersion,
    /// Highest QoS.
    pub maximum_qos: QoS,
    /// Whether retained messages are requested for subscriptions that exist already.
    pub retain_handling: RetainHandling,
    /// The Subscription Identifier, if the other broker has them.
    pub identifier: Option<NonZeroU32>,
}

/// The purpose of a SUBSCRIBE or UNSUBSCRIBE that the bridge sends to the other broker.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SubscriptionRequestPurpose {
    /// Subscribes to a configured filter.
    Configured,
    /// Subscribes to one topic for a moment, to get its retained message.
    Probe,
    /// Unsubscribes.
    Removal,
}

impl RemoteSubscriptions {
    /// Creates the subscriptions of a bridge. `known` has the filters of earlier incarnations of the node.
    pub fn new(configured: Vec<(String, QoS)>, mut known: BTreeSet<String>) -> RemoteSubscriptions {
        known.extend(configured.iter().map(|(filter, _)| filter.clone()));
        RemoteSubscriptions {
            configured,
            known,
            keeps_former: false,
            has_refusal: false,
            unmatched: BTreeSet::new(),
            guessed: HashSet::new(),
            guessed_since: None,
            options: BridgeSubscribeOptions {
                version: ProtocolVersion::V500,
                maximum_qos: QoS::ExactlyOnce,
                retain_handling: RetainHandling::Send,
                identifier: None,
            },
            pending: HashMap::new(),
            last_id: 0,
            to_remote: Vec::new(),
        }
    }

    /// Handles a new connection. It subscribes before it unsubscribes, so that a filter which replaces another leaves
    /// no gap.
    pub fn handle_connected(&mut self, options: BridgeSubscribeOptions, session_present: bool) {
        (self.options, self.last_id, self.has_refusal) = (options, 0, false);
        self.pending.clear();
        self.to_remote.clear();
        for (filter, qos) in self.configured.clone() {
            self.subscribe(&filter, qos, SubscriptionRequestPurpose::Configured);
        }
        if !session_present {
            self.known = self.configured.iter().map(|(filter, _)| filter.clone()).collect();
        }
        if !self.keeps_former {
            self.unsubscribe_former();
        }
    }

    /// Unsubscribes from the filters that are no longer configured.
    pub fn unsubscribe_former(&mut self) {
        let former: Vec<_> =
            self.known.iter().filter(|filter| !self.is_configured(filter)).cloned().collect();
        former.iter().for_each(|filter| self.unsubscribe(filter));
    }

    /// Returns whether the other broker has granted all configured filters, or `None` until it has answered.
    pub fn are_granted(&self) -> Option<bool> {
        self.pending
            .values()
            .all(|request| *request != SubscriptionRequestPurpose::Configured)
            .then_some(!self.has_refusal)
    }

    /// Notes a topic that no configured filter matches, so that `poll` unsubscribes from the filters that could match
    /// it.
    pub fn handle_unmatched(&mut self, topic: Topic<'_>) {
        if self.unmatched.len() < PENDING_UNWANTED_TOPICS_MAX && !self.guessed.contains(topic.as_str()) {
            self.unmatched.insert(topic.as_str().to_owned());
        }
    }

    /// Handles the outcome of a SUBSCRIBE or UNSUBSCRIBE, and returns its purpose. `reason` is `None` if the other
    /// broker disconnects on the packet.
    pub fn handle_outcome(
        &mut self,
        id: PacketId,
        filter: &str,
        reason: Option<ReasonCode>,
    ) -> Option<SubscriptionRequestPurpose> {
        let request = self.pending.remove(&id)?;
        self.has_refusal |=
            request == SubscriptionRequestPurpose::Configured && reason.is_none_or(ReasonCode::is_error);
        if request == SubscriptionRequestPurpose::Probe {
            // A late UNSUBACK for an earlier subscription to this topic may have removed the filter from `known`.
            self.known.insert(filter.to_owned());
        }
        if request == SubscriptionRequestPurpose::Removal && reason.is_some_and(|reason| !reason.is_error()) {
            // The UNSUBACK of 3.1.1 does not say whether there was a subscription.
            let has_said =
                self.options.version == ProtocolVersion::V500 && reason == Some(ReasonCode::Success);
            if (self.known.remove(filter) || has_said)
                && let Ok(filter) = TopicFilter::parse(filter)
            {
                self.unmatched.retain(|topic| !Topic::new(topic).is_ok_and(|topic| filter.matches(topic)));
            }
        }
        Some(request)
    }

    /// Asks for the retained message of a topic.
    pub fn subscribe_for_retained(&mut self, topic: &str, qos: QoS) {
        let configured = self.configured.iter().rev().find(|(filter, _)| filter == topic);
        self.subscribe(topic, configured.map_or(qos, |(_, qos)| *qos), SubscriptionRequestPurpose::Probe);
    }

    /// Ends the temporary subscription that `subscribe_for_retained` has made, unless `topic` is also a configured filter.
    pub fn end_retained_subscription(&mut self, topic: &str) {
        if !self.is_configured(topic) {
            self.unsubscribe(topic);
        }
    }

    /// Returns whether no SUBSCRIBE or UNSUBSCRIBE awaits its answer.
    pub fn is_answered(&self) -> bool {
        self.pending.is_empty()
    }

    /// Unsubscribes from the filters of the next unmatched topic, once the earlier requests have ended.
    pub fn poll(&mut self, now: Instant) {
        if self.guessed_since.is_some_and(|since| now >= since + FILTER_GUESS_LIMIT_PERIOD) {
            (self.guessed, self.guessed_since) = (HashSet::new(), None);
        }
        while self.is_answered()
            && self.guessed.len() < GUESSED_FILTERS_PER_PERIOD_MAX
            && let Some(topic) = self.unmatched.pop_first()
        {
            tracing::info!(
                topic,
                "the other broker sends a topic that is not bridged; the bridge unsubscribes from it"
            );
            self.guessed_since.get_or_insert(now);
            for filter in matching_filters(&topic) {
                if self.guessed.insert(filter.clone()) && !self.is_configured(&filter) {
                    self.unsubscribe(&filter);
                }
            }
        }
    }

    fn is_configured(&self, filter: &str) -> bool {
        self.configured.iter().any(|(configured, _)| configured == filter)
    }

    fn subscribe(&mut self, filter: &str, qos: QoS, request: SubscriptionRequestPurpose) {
        self.known.insert(filter.to_owned());
        let packet_id = self.register_request(request);
        self.to_remote.extend(subscribe(packet_id, filter, qos, self.options));
    }

    fn unsubscribe(&mut self, filter: &str) {
        let packet_id = self.register_request(SubscriptionRequestPurpose::Removal);
        let packet = Unsubscribe { packet_id, filters: vec![filter], properties: Properties::NONE };
        self.to_remote.extend(encode_or_empty(&Packet::Unsubscribe(packet), self.options.version));
    }

    /// Registers a request, and returns its packet identifier. These count down, to avoid those of messages, which
    /// count up.
    fn register_request(&mut self, request: SubscriptionRequestPurpose) -> PacketId {
        let packet_id = PacketId::new(self.last_id.wrapping_sub(1)).unwrap_or(PacketId::MAX);
        self.last_id = packet_id.get();
        self.pending.insert(packet_id, request);
        packet_id
    }
}

/// Returns filters that match a topic, those with few `+` first.
fn matching_filters(topic: &str) -> Vec<String> {
    let levels: Vec<&str> = topic.split('/').collect();
    // Each filter is paired with the index of its first level that may still become `+`, so that none is made twice.
    let mut filters = vec![(levels.clone(), 0)];
    let prefixes = (0..=levels.len()).take(GUESSED_FILTERS_PER_TOPIC_MAX - 1);
    filters.extend(prefixes.map(|len| ([&levels[..len], &["#"]].concat(), 0)));
    let mut next = 0;
    while let Some((filter, first)) = filters.get(next).cloned() {
        let room = GUESSED_FILTERS_PER_TOPIC_MAX - filters.len();
        for at in (first..filter.len()).filter(|at| filter[*at] != "#").take(room) {
            let mut wider = filter.clone();
            wider[at] = "+";
            filters.push((wider, at + 1));
        }
        next += 1;
    }
    filters.into_iter().map(|(filter, _)| filter.join("/")).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn all_filters_of_a_topic_are_found() {
        let mut filters = matching_filters("a/b");
        filters.sort();
        let all = ["#", "+/#", "+/+", "+/+/#", "+/b", "+/b/#", "a/#", "a/+", "a/+/#", "a/b", "a/b/#"];
        assert_eq!(filters, all);
        assert_eq!(matching_filters("1/2/3/4/5/6").into_iter().collect::<HashSet<_>>().len(), 64 + 127);
    }

    #[test]
    fn a_deep_topic_gets_the_plainest_filters() {
        let filters = matching_filters("1/2/3/4/5/6/7/8/9/10");
        assert_eq!(filters.len(), GUESSED_FILTERS_PER_TOPIC_MAX);
        for filter in ["1/2/3/4/5/6/7/8/9/#", "1/+/3/#", "1/+/3/4/5/6/7/+/9/10"] {
            assert!(filters.iter().any(|found| found == filter), "{filter}");
        }
        assert_eq!(matching_filters(&"/".repeat(1000)).len(), GUESSED_FILTERS_PER_TOPIC_MAX);
    }
}
