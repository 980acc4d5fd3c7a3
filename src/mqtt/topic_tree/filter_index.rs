//! Values by topic filter, such as the permissions in the rules of an ACL. The values that concern a topic are found
//! level by level, without looking at the others.

#[cfg(any(test, debug_assertions))]
use std::sync::atomic::{AtomicUsize, Ordering};

use smallvec::SmallVec;
use smol_str::SmolStr;

use super::level_hash::LevelHasher;
use super::level_tree::{NodeId, TREE_ROOT_NODE, TopicLevelTree};
use crate::topic::{Level, TopicFilter};

/// An index from filters to values. It only grows. Filters are stored under roots, so that several lists of rules share
/// one index.
///
/// A level may be variable, as `%c` is in the patterns of an ACL. The caller of a search says what it stands for. The
/// search tries each variable level, so its time grows with the number of different ones at the same position.
pub struct FilterIndex<V> {
    hasher: LevelHasher,
    tree: TopicLevelTree<FilterIndexNode<V>>,
    #[cfg(any(test, debug_assertions))]
    looks: AtomicUsize,
}

/// The data of a filter's beginning. [`TREE_ROOT_NODE`] stands for no node.
#[derive(Default)]
struct FilterIndexNode<V> {
    /// The children whose level is a wildcard.
    single_level: NodeId,
    multi_level: NodeId,
    first_literal: NodeId,
    first_variable: NodeId,
    /// The next child of the parent that is of the same kind.
    next: NodeId,
    value: V,
}

/// Returns the text that a variable level stands for, or `None` if it matches nothing.
pub(crate) type Fill<'a> = &'a dyn Fn(&str) -> Option<SmolStr>;

/// A search was given up because it had to look at too many nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FilterSearchLimitExceeded;

/// A remaining part of a search, with the index of the level that is to match there.
#[derive(Clone, Copy)]
enum FilterSearchStep {
    /// The children of a node.
    Below(NodeId, usize),
    /// A child and its next siblings.
    Children(NodeId, usize),
}

impl<V: Default> Default for FilterIndex<V> {
    fn default() -> Self {
        FilterIndex {
            hasher: LevelHasher::default(),
            tree: TopicLevelTree::default(),
            #[cfg(any(test, debug_assertions))]
            looks: AtomicUsize::new(0),
        }
    }
}

impl<V: Default> FilterIndex<V> {
    /// Adds a root for filters that are searched together.
    pub fn add_root(&mut self) -> NodeId {
        self.tree.add_unlinked(TREE_ROOT_NODE, "")
    }

    /// Returns the value of a filter for changing. A new filter has the default value.
    pub fn value_mut(
        &mut self,
        root: NodeId,
        filter: &TopicFilter,
        is_variable: impl Fn(&str) -> bool,
    ) -> &mut V {
        let mut id = root;
        for level in filter.levels() {
            id = match level {
                Level::Literal(text) if is_variable(text) => self.get_or_add_variable_child(id, text),
                Level::Literal(text) => self.get_or_add_literal_child(id, text),
                Level::SingleLevel if self.tree[id].single_level != TREE_ROOT_NODE => {
                    self.tree[id].single_level
                }
                Level::SingleLevel => {
                    let child = self.tree.add_unlinked(id, "+");
                    self.tree[id].single_level = child;
                    child
                }
                Level::MultiLevel if self.tree[id].multi_level != TREE_ROOT_NODE => self.tree[id].multi_level,
                Level::MultiLevel => {
                    let child = self.tree.add_unlinked(id, "#");
                    self.tree[id].multi_level = child;
                    child
                }
            };
        }
        &mut self.tree[id].value
    }

    fn get_or_add_literal_child(&mut self, parent: NodeId, text: &str) -> NodeId {
        let hash = self.hasher.level(text);
        self.tree.child(parent, text, hash).unwrap_or_else(|| {
            let child = self.tree.add_child(parent, text, hash);
            self.tree[child].next = std::mem::replace(&mut self.tree[parent].first_literal, child);
            child
        })
    }

    /// No level contains a `/`, so a `/` before the text tells a variable level from an equal literal one.
    fn get_or_add_variable_child(&mut self, parent: NodeId, text: &str) -> NodeId {
        let key = format!("/{text}");
        let hash = self.hasher.level(&key);
        self.tree.child(parent, &key, hash).unwrap_or_else(|| {
            let child = self.tree.add_child(parent, &key, hash);
            self.tree[child].next = std::mem::replace(&mut self.tree[parent].first_variable, child);
            child
        })
    }

    /// Passes the values of filters that cover a filter with these `levels` to `accept`, until it returns a result. A
    /// filter covers another one if it matches every topic that the other matches. Default values are passed, too. To
    /// find the filters that match a topic, pass the levels of the topic.
    pub fn find_covering<'l, R>(
        &self,
        roots: &[NodeId],
        levels: impl Iterator<Item = Level<'l>>,
        fill: Fill<'_>,
        mut accept: impl FnMut(&V) -> Option<R>,
    ) -> Option<R> {
        let mut reached: SmallVec<NodeId, 16> = SmallVec::from(roots);
        let mut next: SmallVec<NodeId, 16> = SmallVec::new();
        for (depth, level) in levels.enumerate() {
            let is_first = depth == 0;
            // A leading wildcard does not match topics that begin with $ [MQTT-4.7.2-1].
            let wildcards = !(is_first && is_system(level));
            let hash = if let Level::Literal(text) = level { self.hasher.level(text) } else { 0 };
            for &id in &reached {
                self.count_node_visit();
                let node = &self.tree[id];
                if wildcards && let Some(found) = accept(&self.tree[node.multi_level].value) {
                    return Some(found);
                }
                if wildcards && level != Level::MultiLevel && node.single_level != TREE_ROOT_NODE {
                    next.push(node.single_level);
                }
                match level {
                    Level::Literal(text) => {
                        next.extend(self.tree.child(id, text, hash));
                        next.extend(self.matching_variable_children(id, text, is_first, fill));
                    }
                    // A topic has at least one level, so +/# matches all topics that # matches.
                    Level::MultiLevel if is_first => {
                        let below = self.tree[node.single_level].multi_level;
                        if let Some(found) = accept(&self.tree[below].value) {
                            return Some(found);
                        }
                    }
                    Level::SingleLevel | Level::MultiLevel => {}
                }
            }
            if next.is_empty() {
                return None;
            }
            std::mem::swap(&mut reached, &mut next);
            next.clear();
        }
        reached.into_iter().find_map(|id| self.accept_filters_ending_at(id, &mut accept))
    }

    /// Passes the values of filters that match any topic of a filter with these `levels` to `accept`, until it returns
    /// a result. Default values are passed, too. At a wildcard among the `levels`, the search follows all literal
    /// levels; it is given up after `looks_max` nodes.
    pub fn find_overlapping<'l, R>(
        &self,
        roots: &[NodeId],
        levels: impl Iterator<Item = Level<'l>>,
        fill: Fill<'_>,
        looks_max: usize,
        mut accept: impl FnMut(&V) -> Option<R>,
    ) -> Result<Option<R>, FilterSearchLimitExceeded> {
        let levels: SmallVec<Level<'_>, 16> = levels.collect();
        let mut steps: SmallVec<FilterSearchStep, 16> =
            roots.iter().map(|&root| FilterSearchStep::Below(root, 0)).collect();
        let mut looks = 0;
        while let Some(step) = steps.pop() {
            self.count_node_visit();
            looks += 1;
            if looks > looks_max {
                return Err(FilterSearchLimitExceeded);
            }
            let (id, depth) = match step {
                FilterSearchStep::Below(id, depth) => (id, depth),
                FilterSearchStep::Children(id, depth) => {
                    push_children(&mut steps, self.tree[id].next, depth);
                    let is_first = roots.contains(&self.tree.parent(id));
                    if !self.is_matched_by_wildcard(id, is_first, fill) {
                        continue;
                    }
                    (id, depth)
                }
            };
            let node = &self.tree[id];
            let Some(&level) = levels.get(depth) else {
                match self.accept_filters_ending_at(id, &mut accept) {
                    Some(found) => return Ok(Some(found)),
                    None => continue,
                }
            };
            let is_first = roots.contains(&id);
            let wildcards = !(is_first && is_system(level));
            if wildcards && let Some(found) = accept(&self.tree[node.multi_level].value) {
                return Ok(Some(found));
            }
            let mut below = depth + 1;
            match level {
                Level::Literal(text) => {
                    let hash = self.hasher.level(text);
                    let children = self.tree.child(id, text, hash).into_iter();
                    let children = children.chain(self.matching_variable_children(id, text, is_first, fill));
                    steps.extend(children.map(|child| FilterSearchStep::Below(child, below)));
                }
                Level::SingleLevel | Level::MultiLevel => {
                    if level == Level::MultiLevel {
                        // The wildcard also matches its parent level (4.7.1.2), and continues to match below.
                        if let Some(found) = accept(&node.value) {
                            return Ok(Some(found));
                        }
                        below = depth;
                    }
                    push_children(&mut steps, node.first_literal, below);
                    push_children(&mut steps, node.first_variable, below);
                }
            }
            if wildcards && node.single_level != TREE_ROOT_NODE {
                steps.push(FilterSearchStep::Below(node.single_level, below));
            }
        }
        Ok(None)
    }

    /// Returns the number of nodes that searches have looked at so far.
    #[cfg(any(test, debug_assertions))]
    pub fn looks(&self) -> usize {
        self.looks.load(Ordering::Relaxed)
    }

    #[inline]
    fn count_node_visit(&self) {
        #[cfg(any(test, debug_assertions))]
        self.looks.fetch_add(1, Ordering::Relaxed);
    }

    /// Handles the end of the levels: the filter that ends at this node matches, and so does the one that continues
    /// with `#`.
    fn accept_filters_ending_at<R>(&self, id: NodeId, accept: &mut impl FnMut(&V) -> Option<R>) -> Option<R> {
        let node = &self.tree[id];
        accept(&node.value).or_else(|| accept(&self.tree[node.multi_level].value))
    }

    /// Returns the variable children of a node that stand for this text.
    fn matching_variable_children(
        &self,
        parent: NodeId,
        text: &str,
        is_first: bool,
        fill: Fill<'_>,
    ) -> impl Iterator<Item = NodeId> {
        let first = Some(self.tree[parent].first_variable).filter(|&id| id != TREE_ROOT_NODE);
        let all =
            std::iter::successors(first, |&id| Some(self.tree[id].next).filter(|&id| id != TREE_ROOT_NODE));
        all.filter(move |&id| {
            self.expand_variable_level(id, is_first, fill).is_some_and(|filled| filled == text)
        })
    }

    /// Returns the text that a variable child stands for. A name cannot add a `$` at the beginning of a topic.
    fn expand_variable_level(&self, id: NodeId, is_first: bool, fill: Fill<'_>) -> Option<SmolStr> {
        let text = self.tree.level(id).strip_prefix('/')?;
        fill(text).filter(|filled| !(is_first && filled.starts_with('$') && !text.starts_with('$')))
    }

    fn is_matched_by_wildcard(&self, id: NodeId, is_first: bool, fill: Fill<'_>) -> bool {
        let text = self.tree.level(id);
        match text.starts_with('/') {
            true => self
                .expand_variable_level(id, is_first, fill)
                .is_some_and(|text| !(is_first && text.starts_with('$'))),
            false => !(is_first && text.starts_with('$')),
        }
    }
}

fn push_children(steps: &mut SmallVec<FilterSearchStep, 16>, first: NodeId, depth: usize) {
    if first != TREE_ROOT_NODE {
        steps.push(FilterSearchStep::Children(first, depth));
    }
}

fn is_system(level: Level<'_>) -> bool {
    matches!(level, Level::Literal(text) if text.starts_with('$'))
}
