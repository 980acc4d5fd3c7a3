//! The filters of one shard as a trie. Wildcards have their own links, so a node costs at most one hash look-up in each
//! match.

use std::sync::Arc;

use rumormq_mqtt::topic::{Level, ShareName, SubscriptionFilter, Topic, TopicFilter};
use rumormq_mqtt::topic_tree::level_hash::LevelHasher;
use rumormq_mqtt::topic_tree::level_tree::{NodeId, TREE_ROOT_NODE, TopicLevelTree};
use slab::Slab;
use smallvec::SmallVec;

use super::peer::PeerIndex;
use super::share::ShareGroup;
use super::subscribers::SubscriberMap;
use super::{MatchOptions, SubscriberKey};

/// The trie. Branches that lead to no entry are removed.
pub(super) struct FilterTrie<S> {
    tree: TopicLevelTree<FilterNode>,
    entries: Slab<FilterEntry<S>>,
    filters: usize,
    groups: usize,
}

struct FilterNode {
    /// The children for the wildcards; [`TREE_ROOT_NODE`] if there is none.
    single_level: NodeId,
    multi_level: NodeId,
    receivers: FilterReceivers,
}

/// The receivers of the filter that ends at a node.
#[derive(Clone, Copy, PartialEq, Eq)]
enum FilterReceivers {
    None,
    /// Only this peer. In a large cluster most filters belong to one device on another node, and need no entry.
    Peer(PeerIndex),
    /// The index of the filter's entry.
    Entry(u32),
}

/// The subscribers and peers of one filter. An entry in the trie is never empty.
pub(super) struct FilterEntry<S> {
    pub(super) locals: SubscriberMap<S, MatchOptions>,
    /// Ascending. Eight fit without an allocation. No cluster has so many peers that inserting in the middle is
    /// expensive.
    pub(super) peers: SmallVec<PeerIndex, 8>,
    /// The groups of shared subscriptions. Few filters have any.
    pub(super) groups: Option<Box<FilterGroups<S>>>,
}

/// The groups of one filter. In the trie it is never empty.
pub(super) struct FilterGroups<S>(Vec<Arc<ShareGroup<S>>>);

impl<S> Default for FilterTrie<S> {
    fn default() -> Self {
        FilterTrie { tree: TopicLevelTree::default(), entries: Slab::new(), filters: 0, groups: 0 }
    }
}

impl Default for FilterNode {
    fn default() -> Self {
        FilterNode {
            single_level: TREE_ROOT_NODE,
            multi_level: TREE_ROOT_NODE,
            receivers: FilterReceivers::None,
        }
    }
}

impl<S> Default for FilterGroups<S> {
    fn default() -> Self {
        FilterGroups(Vec::new())
    }
}

impl<S> FilterGroups<S> {
    pub(super) fn iter(&self) -> impl Iterator<Item = &Arc<ShareGroup<S>>> {
        self.0.iter()
    }

    fn position(&self, name: &ShareName) -> Option<usize> {
        self.0.iter().position(|group| group.share.share.as_ref() == Some(name))
    }
}

impl<S> Default for FilterEntry<S> {
    fn default() -> Self {
        FilterEntry { locals: SubscriberMap::default(), peers: SmallVec::new(), groups: None }
    }
}

impl<S: SubscriberKey> FilterEntry<S> {
    fn of_peer(peer: PeerIndex) -> Self {
        FilterEntry { peers: SmallVec::from([peer]), ..FilterEntry::default() }
    }

    /// Returns the receivers in a form that needs no entry, if they have one.
    fn compact_receivers(&self) -> Option<FilterReceivers> {
        match self.peers[..] {
            _ if !self.locals.is_empty() || self.groups.is_some() => None,
            [] => Some(FilterReceivers::None),
            [peer] => Some(FilterReceivers::Peer(peer)),
            _ => None,
        }
    }

    /// Returns whether the filter has subscribers or peers in addition to the members of groups.
    pub(super) fn has_non_shared_receivers(&self) -> bool {
        !self.locals.is_empty() || !self.peers.is_empty()
    }
}

impl<S: SubscriberKey> FilterTrie<S> {
    pub(super) fn filter_count(&self) -> usize {
        self.filters
    }

    pub(super) fn group_count(&self) -> usize {
        self.groups
    }

    #[cfg(test)]
    pub(super) fn node_count(&self) -> usize {
        self.tree.node_count()
    }

    /// Adds a subscription and returns the one it replaces.
    pub(super) fn subscribe(
        &mut self,
        hasher: &LevelHasher,
        filter: &TopicFilter,
        subscriber: S,
        subscription: MatchOptions,
    ) -> Option<MatchOptions> {
        let id = self.node_or_new(hasher, filter);
        self.change_entry(hasher, id, |entry| entry.locals.insert(subscriber, subscription))
    }

    pub(super) fn unsubscribe(&mut self, hasher: &LevelHasher, filter: &TopicFilter, subscriber: &S) -> bool {
        self.take_from_entry(hasher, filter, |entry| entry.locals.remove(subscriber).is_some())
    }

    pub(super) fn insert_route(
        &mut self,
        hasher: &LevelHasher,
        filter: &TopicFilter,
        peer: PeerIndex,
    ) -> bool {
        let id = self.node_or_new(hasher, filter);
        self.change_entry(hasher, id, |entry| match entry.peers.binary_search(&peer) {
            Ok(_) => false,
            Err(position) => {
                entry.peers.insert(position, peer);
                true
            }
        })
    }

    pub(super) fn remove_route(
        &mut self,
        hasher: &LevelHasher,
        filter: &TopicFilter,
        peer: PeerIndex,
    ) -> bool {
        self.take_from_entry(hasher, filter, |entry| {
            let position = entry.peers.binary_search(&peer);
            position.is_ok_and(|position| entry.peers.remove(position) == peer)
        })
    }

    /// Passes the group to `change`. Creates the group if it does not exist.
    pub(super) fn change_group<R>(
        &mut self,
        hasher: &LevelHasher,
        name: &ShareName,
        filter: &TopicFilter,
        change: impl FnOnce(&mut ShareGroup<S>) -> R,
    ) -> R {
        let id = self.node_or_new(hasher, filter);
        let (result, is_new) = self.change_entry(hasher, id, |entry| {
            let groups = entry.groups.get_or_insert_default();
            let position = groups.position(name);
            let at = position.unwrap_or_else(|| {
                let share = SubscriptionFilter { share: Some(name.clone()), filter: filter.clone() };
                groups.0.push(Arc::new(ShareGroup::new(share)));
                groups.0.len() - 1
            });
            (change(Arc::make_mut(&mut groups.0[at])), position.is_none())
        });
        self.groups += usize::from(is_new);
        result
    }

    /// Passes the group to `take`, which removes a member, and removes the group if it is empty afterwards.
    pub(super) fn take_from_group(
        &mut self,
        hasher: &LevelHasher,
        name: &ShareName,
        filter: &TopicFilter,
        take: impl FnOnce(&mut ShareGroup<S>) -> bool,
    ) -> bool {
        let mut emptied = false;
        let taken = self.take_from_entry(hasher, filter, |entry| {
            let Some(groups) = &mut entry.groups else { return false };
            let Some(at) = groups.position(name) else { return false };
            let taken = take(Arc::make_mut(&mut groups.0[at]));
            emptied = groups.0[at].is_empty();
            if emptied {
                groups.0.swap_remove(at);
            }
            if groups.0.is_empty() {
                entry.groups = None;
            }
            taken
        });
        self.groups -= usize::from(emptied);
        taken
    }

    pub(super) fn group(
        &self,
        hasher: &LevelHasher,
        name: &ShareName,
        filter: &TopicFilter,
    ) -> Option<&Arc<ShareGroup<S>>> {
        let FilterReceivers::Entry(index) = self.tree[self.node(hasher, filter)?].receivers else {
            return None;
        };
        let groups = self.entries[index as usize].groups.as_ref()?;
        groups.position(name).map(|at| &groups.0[at])
    }

    /// Returns the filter of a node as text.
    pub(super) fn filter(&self, node: NodeId) -> String {
        self.tree.path(node)
    }

    /// Visits the node and the entry of every filter that matches the topic. It goes level by level, with all nodes
    /// that match the levels so far. Each node has one path, so no node is visited twice, and the number of existing
    /// filters limits the work.
    pub(super) fn visit_matching(
        &self,
        hasher: &LevelHasher,
        topic: Topic<'_>,
        mut visit: impl FnMut(NodeId, &FilterEntry<S>),
    ) {
        // A leading wildcard does not match topics that begin with $ [MQTT-4.7.2-1].
        let mut wildcards = !topic.is_system();
        let mut reached: SmallVec<NodeId, 16> = SmallVec::from([TREE_ROOT_NODE]);
        let mut next: SmallVec<NodeId, 16> = SmallVec::new();
        for level in topic.levels() {
            let hash = hasher.level(level);
            for &id in &reached {
                let node = &self.tree[id];
                if wildcards && node.multi_level != TREE_ROOT_NODE {
                    self.visit_entry(node.multi_level, &mut visit);
                }
                if wildcards && node.single_level != TREE_ROOT_NODE {
                    next.push(node.single_level);
                }
                next.extend(self.tree.child(id, level, hash));
            }
            if next.is_empty() {
                return;
            }
            std::mem::swap(&mut reached, &mut next);
            next.clear();
            wildcards = true;
        }
        for id in reached {
            self.visit_entry(id, &mut visit);
            // The multi-level wildcard also matches its parent level (4.7.1.2).
            if self.tree[id].multi_level != TREE_ROOT_NODE {
                self.visit_entry(self.tree[id].multi_level, &mut visit);
            }
        }
    }

    fn visit_entry(&self, id: NodeId, visit: &mut impl FnMut(NodeId, &FilterEntry<S>)) {
        match self.tree[id].receivers {
            FilterReceivers::None => {}
            FilterReceivers::Peer(peer) => visit(id, &FilterEntry::of_peer(peer)),
            FilterReceivers::Entry(index) => visit(id, &self.entries[index as usize]),
        }
    }

    /// Passes the filter's entry to `take`, which removes something. Returns the result of `take`.
    fn take_from_entry(
        &mut self,
        hasher: &LevelHasher,
        filter: &TopicFilter,
        take: impl FnOnce(&mut FilterEntry<S>) -> bool,
    ) -> bool {
        self.node(hasher, filter).is_some_and(|id| self.change_entry(hasher, id, take))
    }

    /// Passes the receivers of a node to `change` as an entry. Afterwards, stores them in their smallest form, and
    /// removes the branch if it is empty.
    fn change_entry<R>(
        &mut self,
        hasher: &LevelHasher,
        id: NodeId,
        change: impl FnOnce(&mut FilterEntry<S>) -> R,
    ) -> R {
        let before = self.tree[id].receivers;
        let mut entry = match before {
            FilterReceivers::None => FilterEntry::default(),
            FilterReceivers::Peer(peer) => FilterEntry::of_peer(peer),
            FilterReceivers::Entry(index) => self.entries.remove(index as usize),
        };
        let result = change(&mut entry);
        // There are no more entries than nodes, whose index has the same size.
        let after = entry
            .compact_receivers()
            .unwrap_or_else(|| FilterReceivers::Entry(self.entries.insert(entry) as u32));
        self.tree[id].receivers = after;
        self.filters += usize::from(after != FilterReceivers::None);
        self.filters -= usize::from(before != FilterReceivers::None);
        self.prune(hasher, id);
        result
    }

    fn node(&self, hasher: &LevelHasher, filter: &TopicFilter) -> Option<NodeId> {
        filter.levels().try_fold(TREE_ROOT_NODE, |id, level| self.child(hasher, id, level))
    }

    fn node_or_new(&mut self, hasher: &LevelHasher, filter: &TopicFilter) -> NodeId {
        filter.levels().fold(TREE_ROOT_NODE, |id, level| {
            self.child(hasher, id, level).unwrap_or_else(|| self.add_child(hasher, id, level))
        })
    }

    fn child(&self, hasher: &LevelHasher, id: NodeId, level: Level<'_>) -> Option<NodeId> {
        let node = &self.tree[id];
        match level {
            Level::Literal(text) => self.tree.child(id, text, hasher.level(text)),
            Level::SingleLevel => Some(node.single_level).filter(|&child| child != TREE_ROOT_NODE),
            Level::MultiLevel => Some(node.multi_level).filter(|&child| child != TREE_ROOT_NODE),
        }
    }

    fn add_child(&mut self, hasher: &LevelHasher, id: NodeId, level: Level<'_>) -> NodeId {
        match level {
            Level::Literal(text) => self.tree.add_child(id, text, hasher.level(text)),
            Level::SingleLevel => {
                let child = self.tree.add_unlinked(id, "+");
                self.tree[id].single_level = child;
                child
            }
            Level::MultiLevel => {
                let child = self.tree.add_unlinked(id, "#");
                self.tree[id].multi_level = child;
                child
            }
        }
    }

    /// Removes a node without content or children, and then its ancestors that are left without any.
    fn prune(&mut self, hasher: &LevelHasher, mut id: NodeId) {
        while id != TREE_ROOT_NODE && !self.tree.has_edges(id) && self.tree[id].is_empty() {
            let parent_id = self.tree.parent(id);
            let parent = &mut self.tree[parent_id];
            if parent.single_level == id {
                parent.single_level = TREE_ROOT_NODE;
            } else if parent.multi_level == id {
                parent.multi_level = TREE_ROOT_NODE;
            }
            self.tree.remove(hasher, id);
            id = parent_id;
        }
    }
}

impl FilterNode {
    fn is_empty(&self) -> bool {
        self.receivers == FilterReceivers::None
            && self.single_level == TREE_ROOT_NODE
            && self.multi_level == TREE_ROOT_NODE
    }
}
