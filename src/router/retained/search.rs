//! The search for all topics that a filter matches.

use std::collections::btree_set::Range;

use rumormq_mqtt::topic::{Level, TopicFilter};
use rumormq_mqtt::topic_tree::level_tree::{NodeId, TREE_ROOT_NODE};
use smallvec::SmallVec;

use super::{RetainedSlot, RetainedTrie};

/// The progress of a search for the topics that a filter matches. It holds no messages and no lock. A message that is
/// there from the beginning to the end of the search is found exactly once. A message that is added or removed
/// meanwhile may be found.
#[derive(Debug, Default)]
pub struct RetainedTreeSearch {
    /// The lists that are partly searched, the outermost first. `None` before the search begins.
    rests: Option<Vec<DescendantSearchCursor>>,
    /// Whether a leading wildcard also matches topics that begin with $.
    unhidden: bool,
}

/// A list of descendants of `node` that was searched up to `last`.
#[derive(Debug)]
struct DescendantSearchCursor {
    node: RetainedSlot,
    list: DescendantList,
    /// The last node that was visited. At the beginning this is the root, which is in no list and comes before all
    /// other nodes.
    last: NodeId,
    /// The number of filter levels that lead to the nodes of the list.
    depth: usize,
}

#[derive(Clone, Copy, Debug)]
enum DescendantList {
    Children,
    /// Grandchildren, by the hash of their level.
    Grandchildren(u32),
}

/// A search while it runs and the store does not change.
struct RetainedTrieWalk<'a, M> {
    store: &'a RetainedTrie<M>,
    levels: SmallVec<Level<'a>, 16>,
    lists: SmallVec<(DescendantSearchCursor, DescendantRange<'a>), 4>,
    unhidden: bool,
}

enum DescendantRange<'a> {
    Children(Range<'a, (NodeId, NodeId)>),
    Grandchildren(Range<'a, (NodeId, u32, NodeId)>),
}

impl RetainedTreeSearch {
    /// Creates a search in which a leading wildcard also matches topics that begin with $, for operators.
    pub fn including_dollar_topics() -> RetainedTreeSearch {
        RetainedTreeSearch { rests: None, unhidden: true }
    }

    /// Returns whether the search is complete.
    pub fn is_over(&self) -> bool {
        self.rests.as_ref().is_some_and(Vec::is_empty)
    }
}

impl<M> RetainedTrie<M> {
    /// Continues the search for topics that `filter` matches. The filter must be the same in all calls. It stops after
    /// `limit` messages or after `steps` nodes, and returns the number of steps that are left.
    ///
    /// A `+` before a literal level costs a step for each node that the two match together. Any other `+` costs a step
    /// for each child, and a `#` for each descendant. So the time of `a/+/c` depends on the number of topics it finds,
    /// and the time of `a/+/+/c` on the number of children of `a`.
    pub fn search_on(
        &self,
        filter: &TopicFilter,
        search: &mut RetainedTreeSearch,
        found: &mut impl Extend<RetainedSlot>,
        mut limit: usize,
        mut steps: usize,
    ) -> usize {
        let (levels, unhidden) = (filter.levels().collect(), search.unhidden);
        let mut walk = RetainedTrieWalk { store: self, levels, lists: SmallVec::new(), unhidden };
        let first = match search.rests.take() {
            None => walk.visit(TREE_ROOT_NODE, 0),
            Some(rests) => {
                rests.into_iter().for_each(|rest| walk.resume_list(rest));
                None
            }
        };
        limit -= first.iter().len().min(limit);
        found.extend(first);
        while steps > 0 && limit > 0 && !walk.lists.is_empty() {
            steps -= 1;
            if let Some(place) = walk.step() {
                limit -= 1;
                found.extend([place]);
            }
        }
        search.rests = Some(walk.lists.into_iter().map(|(rest, _)| rest).collect());
        steps
    }
}

impl<'a, M> RetainedTrieWalk<'a, M> {
    /// Visits the next node of the innermost list.
    fn step(&mut self) -> Option<RetainedSlot> {
        let (rest, members) = self.lists.last_mut()?;
        let next = match members {
            DescendantRange::Children(range) => range.next().map(|(_, node)| *node),
            DescendantRange::Grandchildren(range) => range.next().map(|(_, _, node)| *node),
        };
        let Some(node) = next else {
            self.lists.pop();
            return None;
        };
        rest.last = node;
        let (depth, from_root) = (rest.depth, rest.node.node == TREE_ROOT_NODE);
        let tree = &self.store.tree;
        let first_level = match rest.list {
            DescendantList::Children => node,
            DescendantList::Grandchildren(_) => tree.parent(node),
        };
        // A leading wildcard does not match topics that begin with $ [MQTT-4.7.2-1].
        let hidden = from_root && !self.unhidden && tree.level(first_level).starts_with('$');
        let is_other = match (rest.list, self.levels.get(depth.wrapping_sub(1))) {
            (DescendantList::Grandchildren(_), Some(Level::Literal(level))) => tree.level(node) != *level,
            _ => false,
        };
        if hidden || is_other { None } else { self.visit(node, depth) }
    }

    /// Follows the filter from `node`, to which `depth` of its levels lead, up to the next wildcard, and then enters
    /// that wildcard's list. Returns the position of the message that was reached, if any.
    fn visit(&mut self, mut node: NodeId, mut depth: usize) -> Option<RetainedSlot> {
        loop {
            match self.levels.get(depth) {
                None => return self.message(node),
                Some(Level::Literal(level)) => {
                    node = self.store.tree.child(node, level, self.store.hasher.level(level))?;
                    depth += 1;
                }
                Some(Level::SingleLevel) => {
                    let (list, depth) = match self.levels.get(depth + 1) {
                        Some(Level::Literal(level)) => {
                            (DescendantList::Grandchildren(self.store.hasher.level(level) as u32), depth + 2)
                        }
                        _ => (DescendantList::Children, depth + 1),
                    };
                    self.enter(node, list, depth);
                    return None;
                }
                Some(Level::MultiLevel) => {
                    // The same `#` applies to each child, so the list covers all descendants.
                    self.enter(node, DescendantList::Children, depth);
                    return self.message(node);
                }
            }
        }
    }

    fn message(&self, node: NodeId) -> Option<RetainedSlot> {
        self.store.tree[node].message.as_ref().map(|_| self.store.place_of(node))
    }

    fn enter(&mut self, node: NodeId, list: DescendantList, depth: usize) {
        if self.store.tree.has_edges(node) {
            self.resume_list(DescendantSearchCursor {
                node: self.store.place_of(node),
                list,
                last: TREE_ROOT_NODE,
                depth,
            });
        }
    }

    /// Continues in a list, unless its node was removed, and all of its descendants with it.
    fn resume_list(&mut self, rest: DescendantSearchCursor) {
        if !self.store.is_slot_valid(rest.node) {
            return;
        }
        let (node, next) = (rest.node.node, rest.last + 1);
        let members = match rest.list {
            DescendantList::Children => {
                DescendantRange::Children(self.store.children.range((node, next)..=(node, NodeId::MAX)))
            }
            DescendantList::Grandchildren(hash) => DescendantRange::Grandchildren(
                self.store.grandchildren.range((node, hash, next)..=(node, hash, NodeId::MAX)),
            ),
        };
        self.lists.push((rest, members));
    }
}
