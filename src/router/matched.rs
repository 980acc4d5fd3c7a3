//! The result of a match: each local subscriber once, and the peers.

use std::num::NonZeroU32;
use std::sync::Arc;

use rumormq_mqtt::codec::packet::QoS;
use rumormq_rules::SqlRule;
use rumormq_storage::history::History;
use smallvec::SmallVec;

use super::filter_trie::FilterEntry;
use super::peer::PeerSet;
use super::share::{GroupMemberCount, PeerGroupMembers, ShareGroup};
use super::stamp::CacheStamp;
use super::subscribers::SubscriberMap;
use super::{MatchOptions, SubscriberKey};

/// All receivers of a publish to a topic.
#[derive(Clone, Debug)]
pub struct MatchedReceivers<S> {
    /// Local subscribers, each once, in no order.
    pub locals: Box<[MatchedLocalSubscriber<S>]>,
    /// The peers with at least one matching route.
    pub peers: PeerSet,
    /// The groups of matching shared subscriptions, in no order. Each group gets one copy.
    pub groups: Box<[Arc<ShareGroup<S>>]>,
    /// The rules that run on the topic.
    pub rules: Box<[Arc<SqlRule>]>,
    /// The histories that record the topic.
    pub histories: Box<[Arc<History>]>,
    /// Whether No Local withholds the message from a subscription of its publisher.
    pub is_withheld: bool,
    pub(super) stamp: CacheStamp,
}

impl<S> MatchedReceivers<S> {
    /// Returns whether the topic has no subscriber on any node, no rule and no history.
    #[inline]
    pub fn is_empty(&self) -> bool {
        self.locals.is_empty()
            && self.peers.is_empty()
            && self.groups.is_empty()
            && self.rules.is_empty()
            && self.histories.is_empty()
    }
}

/// A local subscriber with the combined options of its matching subscriptions. It gets one copy (3.3.4).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MatchedLocalSubscriber<S> {
    /// The subscriber.
    pub subscriber: S,
    /// The highest QoS of its subscriptions [MQTT-3.3.4-2].
    pub qos: QoS,
    /// Whether any of its subscriptions has Retain As Published.
    pub retain_as_published: bool,
    /// Whether all of its subscriptions are restricted. Then it may not be allowed to read the topic.
    pub restricted: bool,
    /// The identifiers of its subscriptions, in no order. An identifier that several subscriptions have is repeated
    /// [MQTT-3.3.4-4].
    pub identifiers: SmallVec<NonZeroU32, 4>,
}

/// A filter that matches a topic, with the number of its subscribers and its peers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MatchingFilter {
    /// The filter as text.
    pub filter: String,
    /// Number of local subscribers.
    pub locals: usize,
    /// The peers with this route.
    pub peers: PeerSet,
}

/// A shared subscription that matches a topic, with its members on each node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MatchingShare {
    /// The filter with its `$share/` prefix, as in a SUBSCRIBE.
    pub share: String,
    /// The members of this node.
    pub members: GroupMemberCount,
    /// The members of other nodes.
    pub peers: Vec<PeerGroupMembers>,
}

impl MatchingShare {
    pub(super) fn new<S>(group: &ShareGroup<S>) -> Self {
        MatchingShare {
            share: group.share.to_string(),
            members: group.members(),
            peers: group.peers().to_vec(),
        }
    }
}

impl MatchingFilter {
    pub(super) fn new<S: SubscriberKey>(filter: String, entry: &FilterEntry<S>) -> Self {
        MatchingFilter {
            filter,
            locals: entry.locals.iter().len(),
            peers: entry.peers.iter().copied().collect(),
        }
    }
}

impl<S> MatchedReceivers<S> {
    /// Returns the memory of this match in bytes, without the data that subscribers refer to.
    pub(super) fn bytes(&self) -> usize {
        let spilled = |local: &MatchedLocalSubscriber<S>| {
            if local.identifiers.spilled() { local.identifiers.len() * 4 } else { 0 }
        };
        let lists = size_of_val(&*self.locals)
            + size_of_val(&*self.groups)
            + size_of_val(&*self.rules)
            + size_of_val(&*self.histories)
            + self.peers.len() * size_of::<super::PeerIndex>();
        size_of::<Self>() + lists + self.locals.iter().map(spilled).sum::<usize>()
    }
}

/// Combines the matching entries into a [`MatchedReceivers`].
pub(super) struct MatchCollector<'a, S> {
    publisher: Option<&'a S>,
    locals: SubscriberMap<S, CombinedSubscriptionOptions>,
    peers: PeerSet,
    groups: Vec<Arc<ShareGroup<S>>>,
    histories: Vec<Arc<History>>,
    is_withheld: bool,
}

/// The combined options of one subscriber's subscriptions.
pub struct CombinedSubscriptionOptions {
    /// The highest QoS of the subscriptions.
    pub qos: QoS,
    /// Whether any of them keeps the retain flag.
    pub retain_as_published: bool,
    /// Whether the access rules have to be checked for each message.
    pub restricted: bool,
    /// The Subscription Identifiers of all of them.
    pub identifiers: SmallVec<NonZeroU32, 4>,
}

impl<'a, S: SubscriberKey> MatchCollector<'a, S> {
    pub(super) fn new(publisher: Option<&'a S>) -> Self {
        MatchCollector {
            publisher,
            locals: SubscriberMap::default(),
            peers: PeerSet::default(),
            groups: Vec::new(),
            histories: Vec::new(),
            is_withheld: false,
        }
    }

    pub(super) fn add(&mut self, entry: &FilterEntry<S>) {
        self.peers.extend(entry.peers.iter().copied());
        if let Some(groups) = &entry.groups {
            self.groups.extend(groups.iter().filter(|group| group.share.queue().is_none()).cloned());
        }
        // Subscribers are distinct within an entry, so the first entry needs no search.
        let first = self.locals.is_empty();
        for (subscriber, subscription) in entry.locals.iter() {
            if subscription.no_local && self.publisher == Some(subscriber) {
                self.is_withheld = true;
                continue;
            }
            match if first { None } else { self.locals.value_mut(subscriber) } {
                Some(options) => options.add(subscription),
                None => self.locals.push(subscriber.clone(), CombinedSubscriptionOptions::of(subscription)),
            }
        }
    }

    pub(super) fn add_queues(&mut self, queues: impl Iterator<Item = Arc<ShareGroup<S>>>) {
        self.groups.extend(queues);
    }

    pub(super) fn add_histories(&mut self, histories: impl Iterator<Item = Arc<History>>) {
        self.histories.extend(histories);
    }

    pub(super) fn finish(self, rules: Box<[Arc<SqlRule>]>, stamp: CacheStamp) -> MatchedReceivers<S> {
        let locals =
            self.locals.into_list().into_iter().map(|(subscriber, options)| MatchedLocalSubscriber {
                subscriber,
                qos: options.qos,
                retain_as_published: options.retain_as_published,
                restricted: options.restricted,
                identifiers: options.identifiers,
            });
        MatchedReceivers {
            locals: locals.collect(),
            peers: self.peers,
            groups: self.groups.into(),
            rules,
            histories: self.histories.into(),
            is_withheld: self.is_withheld,
            stamp,
        }
    }
}

impl CombinedSubscriptionOptions {
    /// Combines these subscriptions, if there are any.
    pub fn of_all<'a>(mut subscriptions: impl Iterator<Item = &'a MatchOptions>) -> Option<Self> {
        let mut combined = Self::of(subscriptions.next()?);
        subscriptions.for_each(|subscription| combined.add(subscription));
        Some(combined)
    }

    fn of(subscription: &MatchOptions) -> Self {
        CombinedSubscriptionOptions {
            qos: subscription.qos,
            retain_as_published: subscription.retain_as_published,
            restricted: subscription.restricted,
            identifiers: subscription.identifier.into_iter().collect(),
        }
    }

    fn add(&mut self, subscription: &MatchOptions) {
        self.qos = self.qos.max(subscription.qos);
        self.retain_as_published |= subscription.retain_as_published;
        self.restricted &= subscription.restricted;
        self.identifiers.extend(subscription.identifier);
    }
}
