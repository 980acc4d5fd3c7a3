//! Finds the receivers of a publish, in a trie of topic filters with this node's subscribers and the peers that want
//! each filter.
//!
//! Invariants: a filter is in the trie exactly while it has a subscriber or a peer. A [`MatchedReceivers`] is stamped before it is
//! made, so a match that [`Router::is_current`] accepts equals a new one. No lock is held while another one is taken.
//! All functions are synchronous. The crate knows no sockets, clocks or tasks.
//!
//! [`observation`] shows operators the publishes that pass.

#![cfg_attr(not(test), warn(clippy::disallowed_methods))]

mod cache;
mod filter_trie;
#[cfg(any(test, fuzzing))]
pub mod fuzz;
mod matched;
pub mod observation;
mod peer;
mod retained;
mod share;
mod stamp;
mod subscribers;
#[cfg(test)]
pub(crate) mod tests;

use std::hash::Hash;
use std::num::NonZeroU32;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

use parking_lot::RwLock;
use prefetch_index::prefetch_index;

pub use cache::MatchCache;
pub use matched::{
    CombinedSubscriptionOptions, MatchedLocalSubscriber, MatchedReceivers, MatchingFilter, MatchingShare,
};
pub use peer::{PeerIndex, PeerSet};
pub use retained::{RetainedSlot, RetainedTreeSearch, RetainedTrie};
pub use share::{
    GroupMemberCount, GroupMemberSelector, PeerGroupMembers, ShareGroup, ShareMember, ShareTarget, Strategy,
};

use filter_trie::{FilterEntry, FilterTrie};
use matched::MatchCollector;
use rumormq_mqtt::codec::packet::QoS;
use rumormq_mqtt::topic::{ShareName, SubscriptionFilter, Topic, TopicFilter};
use rumormq_mqtt::topic_tree::level_hash::{LevelHasher, Prefixes};
use rumormq_mqtt::topic_tree::level_tree::NodeId;
use rumormq_rules::SqlRuleSet;
use rumormq_storage::history::History;
use stamp::Stamps;

/// A handle on a local subscriber that is cheap to clone and compare: a pointer, not a session. It is cloned, compared
/// and hashed under a shard's lock, so these operations must not call the router.
pub trait SubscriberKey: Clone + Eq + Hash + Send + Sync {}

impl<S: Clone + Eq + Hash + Send + Sync> SubscriberKey for S {}

/// The options of a subscription that matter for matching.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct MatchOptions {
    /// Maximum QoS.
    pub qos: QoS,
    /// Whether the subscriber does not get its own publishes [MQTT-3.8.3-3].
    pub no_local: bool,
    /// Whether the subscriber gets the retain flag as it was published [MQTT-3.3.1-13].
    pub retain_as_published: bool,
    /// The identifier that is sent with every message of this subscription.
    pub identifier: Option<NonZeroU32>,
    /// Whether the subscriber may not read all topics that the filter matches. Then each message needs a check. Each
    /// node checks its own rules, so other nodes are not told.
    #[serde(skip)]
    pub restricted: bool,
    /// The subscriber gets corrections of retained messages for the changes after this one. Each node numbers its own changes.
    #[serde(skip)]
    pub corrected_after: u64,
    /// Whether a worker gets each job with `$jobs/NAME/` in front of its topic.
    #[serde(skip)]
    pub is_prefixed: bool,
}

impl MatchOptions {
    /// The value of `corrected_after` for Retain Handling 2.
    pub const UNCORRECTED: u64 = u64::MAX;

    /// Notes that the subscriber needs no corrections for the changes up to this one.
    pub fn skip_corrections_through(&mut self, through: u64) {
        self.corrected_after = self.corrected_after.max(through);
    }
}

/// The topic trie with the subscribers and peers of each filter. Methods that change it block the readers of one shard
/// only, and only during the change.
pub struct Router<S> {
    hasher: LevelHasher,
    stamps: Stamps,
    /// The shards. The first two literal levels of a filter choose its shard. Shard 0 has the filters that begin with a
    /// wildcard.
    shards: Box<[RouterShard<S>]>,
    /// Number of filters that begin with `$`.
    system_filters: AtomicUsize,
    rules: RwLock<Arc<SqlRuleSet>>,
    /// The number of the rules' filters, and of those that begin with `$`. They are written like a shard's number.
    rule_filters: (AtomicUsize, AtomicUsize),
    /// The filter and the group of each declared queue. The trie has these groups under the names of their queues.
    queues: RwLock<Arc<[(TopicFilter, SubscriptionFilter)]>>,
    has_queues: AtomicBool,
    histories: RwLock<Arc<[Arc<History>]>>,
    has_histories: AtomicBool,
}

/// A part of the trie. Readers write to its lock word, so it has its own cache lines.
#[repr(align(128))]
struct RouterShard<S> {
    /// The number of filters in the trie, which is written under its lock. Readers check it without the lock, so that
    /// they need not lock an empty shard.
    filters: AtomicUsize,
    trie: RwLock<FilterTrie<S>>,
}

/// The shard of a filter, and the hash of its literal prefix.
#[derive(Clone, Copy)]
struct FilterShardLocation {
    shard: usize,
    prefix: u64,
}

/// Number of shards without the one for wildcards. A power of two.
const LITERAL_PREFIX_SHARD_COUNT: usize = 64;

/// The number of literal levels that choose the shard. With one level, all topics of a deployment may begin alike and
/// share one lock. Each additional level costs one more lock in every uncached match.
const SHARD_KEY_TOPIC_LEVELS: usize = 2;

impl<S> Default for Router<S> {
    fn default() -> Self {
        Router {
            hasher: LevelHasher::default(),
            stamps: Stamps::default(),
            shards: (0..=LITERAL_PREFIX_SHARD_COUNT).map(|_| RouterShard::default()).collect(),
            system_filters: AtomicUsize::new(0),
            rules: RwLock::default(),
            rule_filters: Default::default(),
            queues: RwLock::default(),
            has_queues: AtomicBool::new(false),
            histories: RwLock::default(),
            has_histories: AtomicBool::new(false),
        }
    }
}

impl<S> Default for RouterShard<S> {
    fn default() -> Self {
        RouterShard { filters: AtomicUsize::new(0), trie: RwLock::default() }
    }
}

impl<S: SubscriberKey> Router<S> {
    /// Creates an empty router.
    pub fn new() -> Self {
        Self::default()
    }

    /// Adds a subscription, or replaces the subscriber's subscription to an equal filter [MQTT-3.8.4-3]. Returns
    /// whether it is new. Each level that no other filter shares takes about 50 bytes, so the caller must limit the
    /// number of levels.
    pub fn subscribe(&self, filter: &TopicFilter, subscriber: S, subscription: MatchOptions) -> bool {
        self.change(filter, |trie, hasher| {
            let old = trie.subscribe(hasher, filter, subscriber, subscription);
            (old != Some(subscription), old.is_none())
        })
    }

    /// Removes a subscription. Returns whether it existed.
    pub fn unsubscribe(&self, filter: &TopicFilter, subscriber: &S) -> bool {
        self.change(filter, |trie, hasher| {
            let existed = trie.unsubscribe(hasher, filter, subscriber);
            (existed, existed)
        })
    }

    /// Adds a route: the peer wants the messages that match the filter. Returns whether it is new.
    pub fn insert_route(&self, filter: &TopicFilter, peer: PeerIndex) -> bool {
        self.insert_route_at(self.locate(filter), filter, peer)
    }

    /// Adds many routes of a peer. Those of one shard are added one after the other, so that its trie stays in the
    /// processor's cache. Readers wait for one route at most.
    pub fn insert_routes(&self, filters: &[TopicFilter], peer: PeerIndex) {
        let mut routes: Vec<_> = filters.iter().map(|filter| (self.locate(filter), filter)).collect();
        routes.sort_unstable_by_key(|(location, _)| location.shard);
        for (at, &(location, filter)) in routes.iter().enumerate() {
            // In this order, the texts are scattered over the memory.
            if let Some((_, next)) = routes.get(at + 1) {
                prefetch_index(next.as_str().as_bytes(), 0);
            }
            self.insert_route_at(location, filter, peer);
        }
    }

    fn insert_route_at(&self, location: FilterShardLocation, filter: &TopicFilter, peer: PeerIndex) -> bool {
        self.change_at(location, filter, |trie, hasher| {
            let inserted = trie.insert_route(hasher, filter, peer);
            (inserted, inserted)
        })
    }

    /// Removes a route. Returns whether it existed.
    pub fn remove_route(&self, filter: &TopicFilter, peer: PeerIndex) -> bool {
        self.change(filter, |trie, hasher| {
            let removed = trie.remove_route(hasher, filter, peer);
            (removed, removed)
        })
    }

    /// Adds a member to the group of a shared subscription, or replaces its options. Returns whether the member is new.
    /// `now_ms` is the wall clock.
    pub fn join(
        &self,
        name: &ShareName,
        filter: &TopicFilter,
        subscriber: S,
        subscription: MatchOptions,
        connected: bool,
        now_ms: u64,
    ) -> bool {
        self.change_group(name, filter, |trie, hasher| {
            let join = |group: &mut ShareGroup<S>| group.join(subscriber, subscription, connected, now_ms);
            let old = trie.change_group(hasher, name, filter, join);
            (old != Some(subscription), old.is_none())
        })
    }

    /// Removes a member from its group. Returns whether it existed.
    pub fn leave(&self, name: &ShareName, filter: &TopicFilter, subscriber: &S) -> bool {
        self.take_from_group(name, filter, |group| group.leave(subscriber))
    }

    /// Notes whether a member's connection is open. Returns whether that has changed.
    pub fn set_connected(
        &self,
        name: &ShareName,
        filter: &TopicFilter,
        subscriber: &S,
        connected: bool,
        now_ms: u64,
    ) -> bool {
        self.take_from_group(name, filter, |group| group.set_connected(subscriber, connected, now_ms))
    }

    /// Sets the members that a group has on a peer. Returns whether they have changed.
    pub fn set_peer_members(
        &self,
        name: &ShareName,
        filter: &TopicFilter,
        members: PeerGroupMembers,
    ) -> bool {
        self.change_group(name, filter, |trie, hasher| {
            let altered = trie.change_group(hasher, name, filter, |group| group.set_peer(members));
            (altered, altered)
        })
    }

    /// Removes the members that a group has on a peer. Returns whether it had any.
    pub fn remove_peer_members(&self, name: &ShareName, filter: &TopicFilter, peer: PeerIndex) -> bool {
        self.take_from_group(name, filter, |group| group.remove_peer(peer))
    }

    /// Returns the group of a shared subscription, if it has members. That of a queue also exists without them.
    pub fn group(&self, name: &ShareName, filter: &TopicFilter) -> Option<Arc<ShareGroup<S>>> {
        let group =
            self.shards[self.locate(filter).shard].trie.read().group(&self.hasher, name, filter).cloned();
        let empty =
            || ShareGroup::new(SubscriptionFilter { share: Some(name.clone()), filter: filter.clone() });
        group.or_else(|| name.is_of_queues().then(|| Arc::new(empty())))
    }

    /// Returns the number of groups that have members.
    pub fn group_count(&self) -> usize {
        let occupied = self.shards.iter().filter(|shard| shard.filters.load(Ordering::Relaxed) > 0);
        occupied.map(|shard| shard.trie.read().group_count()).sum()
    }

    fn take_from_group(
        &self,
        name: &ShareName,
        filter: &TopicFilter,
        take: impl FnOnce(&mut ShareGroup<S>) -> bool,
    ) -> bool {
        self.change_group(name, filter, |trie, hasher| {
            let taken = trie.take_from_group(hasher, name, filter, take);
            (taken, taken)
        })
    }

    /// Returns all receivers of a publish to this topic, each once. `publisher` is the subscriber that published it, if
    /// it is one of this node's: its subscriptions with No Local are left out.
    pub fn matches(&self, topic: Topic<'_>, publisher: Option<&S>) -> MatchedReceivers<S> {
        let prefixes = Prefixes::of_topic(&self.hasher, topic);
        let stamp = self.stamps.stamp(&prefixes);
        let mut collector = MatchCollector::new(publisher);
        self.visit_matching(topic, &prefixes, |_, _, entry| collector.add(entry));
        if self.has_queues.load(Ordering::Acquire) {
            let queues = self.queues.read().clone();
            let matching = queues.iter().filter(|(filter, _)| filter.matches(topic));
            collector.add_queues(
                matching.filter_map(|(_, queue)| self.group(queue.share.as_ref()?, &queue.filter)),
            );
        }
        if self.has_histories.load(Ordering::Acquire) {
            let histories = self.histories();
            collector.add_histories(histories.iter().filter(|it| it.config.filter.matches(topic)).cloned());
        }
        let has_rules = self.rule_filters.0.load(Ordering::Acquire) > 0;
        collector.finish(if has_rules { self.rules.read().of_topic(topic) } else { Box::default() }, stamp)
    }

    /// Replaces the rules that matches name.
    pub fn replace_rules(&self, set: Arc<SqlRuleSet>) {
        let mut rules = self.rules.write();
        let filters = || set.all().iter().flat_map(|rule| &rule.statement.filters);
        self.rule_filters.0.store(filters().count(), Ordering::Release);
        self.rule_filters
            .1
            .store(filters().filter(|it| it.as_str().starts_with('$')).count(), Ordering::Release);
        *rules = set;
        self.invalidate_cached_matches();
    }

    /// Replaces the queues that matches name, each given by its filter and its group.
    pub fn replace_queues(&self, queues: Vec<(TopicFilter, SubscriptionFilter)>) {
        self.has_queues.store(!queues.is_empty(), Ordering::Release);
        *self.queues.write() = queues.into();
        self.invalidate_cached_matches();
    }

    /// Replaces the histories that matches name.
    pub fn replace_histories(&self, histories: Arc<[Arc<History>]>) {
        self.has_histories.store(!histories.is_empty(), Ordering::Release);
        *self.histories.write() = histories;
        self.invalidate_cached_matches();
    }

    /// Returns the declared histories.
    pub fn histories(&self) -> Arc<[Arc<History>]> {
        self.histories.read().clone()
    }

    /// Returns the declared history with this name.
    pub fn history(&self, name: &str) -> Option<Arc<History>> {
        self.histories.read().iter().find(|it| it.config.name == name).cloned()
    }

    fn invalidate_cached_matches(&self) {
        self.stamps.raise(self.locate(&TopicFilter::everything()).prefix);
    }

    /// Like [`Router::change`], for a group. That of a queue may be in the match of any topic.
    fn change_group(
        &self,
        name: &ShareName,
        filter: &TopicFilter,
        change: impl FnOnce(&mut FilterTrie<S>, &LevelHasher) -> (bool, bool),
    ) -> bool {
        let answer = self.change(filter, change);
        if name.is_of_queues() {
            self.invalidate_cached_matches();
        }
        answer
    }

    /// Returns the filters that match this topic, with their subscribers and peers, in no order.
    pub fn matching_filters(&self, topic: Topic<'_>) -> Vec<MatchingFilter> {
        let prefixes = Prefixes::of_topic(&self.hasher, topic);
        let mut matching = Vec::new();
        self.visit_matching(topic, &prefixes, |trie, node, entry| {
            if entry.has_non_shared_receivers() {
                matching.push(MatchingFilter::new(trie.filter(node), entry));
            }
        });
        matching
    }

    /// Returns the shared subscriptions that match this topic, with their members, in no order.
    pub fn matching_shares(&self, topic: Topic<'_>) -> Vec<MatchingShare> {
        self.matches(topic, None).groups.iter().map(|group| MatchingShare::new(group)).collect()
    }

    /// Returns whether a new match of the same topic would give the same result. The answer may be false for a match
    /// that is still correct. It is never true for a match that a finished change has made wrong.
    pub fn is_current(&self, matched: &MatchedReceivers<S>) -> bool {
        self.stamps.is_current(&matched.stamp)
    }

    /// Returns the number of distinct filters.
    pub fn filter_count(&self) -> usize {
        self.shards.iter().map(|shard| shard.filters.load(Ordering::Relaxed)).sum()
    }

    /// Returns whether a subscriber, a peer or a rule wants topics that begin with `$`. This reads only two counters.
    #[inline]
    pub fn has_system_filters(&self) -> bool {
        self.system_filters.load(Ordering::Acquire) > 0 || self.rule_filters.1.load(Ordering::Acquire) > 0
    }

    /// Visits the trie, the node and the entry of every filter that matches.
    fn visit_matching(
        &self,
        topic: Topic<'_>,
        prefixes: &Prefixes,
        mut visit: impl FnMut(&FilterTrie<S>, NodeId, &FilterEntry<S>),
    ) {
        for shard in shards_of_topic(prefixes).map(|shard| &self.shards[shard]) {
            if shard.filters.load(Ordering::Acquire) > 0 {
                let trie = shard.trie.read();
                trie.visit_matching(&self.hasher, topic, |node, entry| visit(&trie, node, entry));
            }
        }
    }

    fn locate(&self, filter: &TopicFilter) -> FilterShardLocation {
        let prefixes = Prefixes::of_filter(&self.hasher, filter);
        FilterShardLocation { shard: shard_of_filter(&prefixes), prefix: prefixes.longest() }
    }

    /// Runs a change. It returns whether it changed the result of any match, and the value to return.
    fn change(
        &self,
        filter: &TopicFilter,
        change: impl FnOnce(&mut FilterTrie<S>, &LevelHasher) -> (bool, bool),
    ) -> bool {
        self.change_at(self.locate(filter), filter, change)
    }

    /// Like [`Router::change`], for a filter whose location is known. The proof in [`stamp`] depends on the order of the
    /// steps after the change.
    fn change_at(
        &self,
        location: FilterShardLocation,
        filter: &TopicFilter,
        change: impl FnOnce(&mut FilterTrie<S>, &LevelHasher) -> (bool, bool),
    ) -> bool {
        let shard = &self.shards[location.shard];
        let mut trie = shard.trie.write();
        let before = trie.filter_count();
        let (altered, answer) = change(&mut trie, &self.hasher);
        if altered {
            shard.filters.store(trie.filter_count(), Ordering::Release);
            self.stamps.raise(location.prefix);
            if filter.as_str().starts_with('$') {
                // A decrease wraps around, and the sum is still correct.
                let change = trie.filter_count().wrapping_sub(before);
                self.system_filters.fetch_add(change, Ordering::Release);
            }
        }
        answer
    }
}

fn shard_of_prefix(prefixes: &Prefixes, levels: usize) -> usize {
    if levels == 0 { 0 } else { 1 + prefixes.hashes()[levels] as usize % LITERAL_PREFIX_SHARD_COUNT }
}

fn shard_of_filter(prefixes: &Prefixes) -> usize {
    shard_of_prefix(prefixes, prefixes.levels().min(SHARD_KEY_TOPIC_LEVELS))
}

/// Returns the shards that can have a matching filter, each once. The literal prefix of a matching filter is also a
/// prefix of the topic.
fn shards_of_topic(prefixes: &Prefixes) -> impl Iterator<Item = usize> {
    let shards: [usize; SHARD_KEY_TOPIC_LEVELS + 1] =
        std::array::from_fn(|levels| shard_of_prefix(prefixes, prefixes.levels().min(levels)));
    (0..shards.len()).filter(move |&i| !shards[..i].contains(&shards[i])).map(move |i| shards[i])
}
