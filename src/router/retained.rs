//! Retained messages by topic. They are found by filter.
//!
//! The store is a tree of topic levels, with two ordered lists of its nodes for wildcards. A search follows only the
//! branches that its filter leads to. It can pause after any number of steps and continue after the store has changed:
//! it remembers positions, and an ordered list can be continued after any position.

mod search;
#[cfg(test)]
mod tests;

use std::collections::BTreeSet;

use rumormq_mqtt::topic::Topic;
use rumormq_mqtt::topic_tree::level_hash::LevelHasher;
use rumormq_mqtt::topic_tree::level_tree::{NodeId, TREE_ROOT_NODE, TopicLevelTree};
pub use search::RetainedTreeSearch;

/// The retained messages, at most one for each topic.
pub struct RetainedTrie<M> {
    hasher: LevelHasher,
    tree: TopicLevelTree<TopicNode<M>>,
    /// (parent, child): the list that `+` and `#` go through.
    children: BTreeSet<(NodeId, NodeId)>,
    /// (grandparent, hash of the level, grandchild): the list for a `+` that is followed by a literal level. Of a
    /// million children, few may have that level below them, and a search looks only at these.
    grandchildren: BTreeSet<(NodeId, u32, NodeId)>,
    /// Number of nodes created so far.
    born: u64,
    len: usize,
}

struct TopicNode<M> {
    /// The number of the node, counting all nodes ever created. It tells this node from a later one at the same index.
    born: u64,
    message: Option<M>,
}

impl<M> Default for TopicNode<M> {
    fn default() -> Self {
        TopicNode { born: 0, message: None }
    }
}

/// The position of a topic's message. It is valid for as long as the topic has one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct RetainedSlot {
    node: NodeId,
    born: u64,
}

impl<M> Default for RetainedTrie<M> {
    fn default() -> Self {
        RetainedTrie {
            hasher: LevelHasher::default(),
            tree: TopicLevelTree::default(),
            children: BTreeSet::new(),
            grandchildren: BTreeSet::new(),
            born: 0,
            len: 0,
        }
    }
}

impl<M> RetainedTrie<M> {
    /// Sets the topic's message. Returns its position, and the previous message.
    pub fn insert(&mut self, topic: Topic<'_>, message: M) -> (RetainedSlot, Option<M>) {
        let mut node = TREE_ROOT_NODE;
        for level in topic.levels() {
            let hash = self.hasher.level(level);
            node = match self.tree.child(node, level, hash) {
                Some(child) => child,
                None => self.add_child(node, level, hash),
            };
        }
        let old = self.tree[node].message.replace(message);
        self.len += usize::from(old.is_none());
        (self.place_of(node), old)
    }

    /// Removes the topic's message and returns it.
    pub fn remove(&mut self, topic: Topic<'_>) -> Option<M> {
        self.remove_at(self.place(topic)?)
    }

    /// Removes the message at this position and returns it.
    pub fn remove_at(&mut self, place: RetainedSlot) -> Option<M> {
        if !self.is_slot_valid(place) {
            return None;
        }
        let message = self.tree[place.node].message.take()?;
        self.len -= 1;
        self.prune(place.node);
        Some(message)
    }

    /// Returns the position of the topic's message, if it has one.
    pub fn place(&self, topic: Topic<'_>) -> Option<RetainedSlot> {
        let child = |node, level: &str| self.tree.child(node, level, self.hasher.level(level));
        let node = topic.levels().try_fold(TREE_ROOT_NODE, child)?;
        self.tree[node].message.as_ref().map(|_| self.place_of(node))
    }

    /// Returns the message at this position, if it is still there.
    pub fn at(&self, place: RetainedSlot) -> Option<&M> {
        self.tree[place.node].message.as_ref().filter(|_| self.is_slot_valid(place))
    }

    /// Like [`at`](RetainedTrie::at), for changing the message.
    pub fn at_mut(&mut self, place: RetainedSlot) -> Option<&mut M> {
        if self.is_slot_valid(place) { self.tree[place.node].message.as_mut() } else { None }
    }

    /// Returns the topic's message.
    pub fn message(&self, topic: Topic<'_>) -> Option<&M> {
        self.at(self.place(topic)?)
    }

    /// Returns the number of messages.
    pub fn len(&self) -> usize {
        self.len
    }

    /// Returns whether there are no messages.
    pub fn is_empty(&self) -> bool {
        self.len == 0
    }

    fn place_of(&self, node: NodeId) -> RetainedSlot {
        RetainedSlot { node, born: self.tree[node].born }
    }

    fn is_slot_valid(&self, place: RetainedSlot) -> bool {
        self.tree[place.node].born == place.born
    }

    fn add_child(&mut self, parent: NodeId, level: &str, hash: u64) -> NodeId {
        let child = self.tree.add_child(parent, level, hash);
        self.born += 1;
        self.tree[child].born = self.born;
        self.children.insert((parent, child));
        if parent != TREE_ROOT_NODE {
            self.grandchildren.insert((self.tree.parent(parent), hash as u32, child));
        }
        child
    }

    /// Removes a node without a message or children, and then its ancestors that are left without any.
    fn prune(&mut self, mut node: NodeId) {
        while node != TREE_ROOT_NODE && self.tree[node].message.is_none() && !self.tree.has_edges(node) {
            let parent = self.tree.parent(node);
            self.children.remove(&(parent, node));
            if parent != TREE_ROOT_NODE {
                let hash = self.hasher.level(self.tree.level(node)) as u32;
                self.grandchildren.remove(&(self.tree.parent(parent), hash, node));
            }
            self.tree.remove(&self.hasher, node);
            node = parent;
        }
    }
}
