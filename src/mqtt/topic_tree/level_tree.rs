//! A tree whose edges are topic levels. The nodes are in a slab and all edges in one hash table. Its functions use
//! loops and no recursion, because peers choose the depth.

use std::ops::{Index, IndexMut};

use hashbrown::HashTable;
use smallvec::SmallVec;
use smol_str::SmolStr;

use super::level_hash::{LevelHasher, mix};

/// The index of a node in the slab. [`TREE_ROOT_NODE`] is no node's child, so 0 can stand for a missing child.
pub type NodeId = u32;

/// The root of every tree.
pub const TREE_ROOT_NODE: NodeId = 0;

/// The tree. `N` is the content of a node.
pub struct TopicLevelTree<N> {
    nodes: Vec<TopicLevelNode<N>>,
    /// Maps a parent and a level to the child. The keys are read from the child itself.
    edges: HashTable<TopicTreeEdge>,
    /// Freed nodes, linked by `parent`; [`TREE_ROOT_NODE`] ends the list.
    free: NodeId,
    free_count: usize,
}

struct TopicLevelNode<N> {
    parent: NodeId,
    /// Number of edges to children.
    edges: u32,
    level: SmolStr,
    content: N,
}

/// The hash is kept so that growing the table touches no node.
struct TopicTreeEdge {
    hash: TopicTreeEdgeHash,
    child: NodeId,
}

impl<N: Default> Default for TopicLevelTree<N> {
    fn default() -> Self {
        let root = TopicLevelNode {
            parent: TREE_ROOT_NODE,
            edges: 0,
            level: SmolStr::default(),
            content: N::default(),
        };
        TopicLevelTree { nodes: vec![root], edges: HashTable::new(), free: TREE_ROOT_NODE, free_count: 0 }
    }
}

impl<N: Default> TopicLevelTree<N> {
    /// Returns the number of nodes without the root.
    pub fn node_count(&self) -> usize {
        self.nodes.len() - 1 - self.free_count
    }

    /// Returns the parent of a node.
    pub fn parent(&self, node: NodeId) -> NodeId {
        self.nodes[node as usize].parent
    }

    /// Returns the level on the edge that leads to the node.
    pub fn level(&self, node: NodeId) -> &str {
        &self.nodes[node as usize].level
    }

    /// Returns the levels that lead to the node, joined by `/`.
    pub fn path(&self, node: NodeId) -> String {
        let up = std::iter::successors(Some(node), |&node| Some(self.parent(node)));
        let mut levels: SmallVec<&str, 16> =
            up.take_while(|&node| node != TREE_ROOT_NODE).map(|node| self.level(node)).collect();
        levels.reverse();
        levels.join("/")
    }

    /// Returns whether the node has edges to children.
    pub fn has_edges(&self, node: NodeId) -> bool {
        self.nodes[node as usize].edges > 0
    }

    /// Follows an edge. `hash` is the hash of the level.
    pub fn child(&self, parent: NodeId, level: &str, hash: u64) -> Option<NodeId> {
        if !self.has_edges(parent) {
            return None;
        }
        let hash = TopicTreeEdgeHash::of(parent, hash);
        let is_it = |edge: &TopicTreeEdge| {
            let node = &self.nodes[edge.child as usize];
            edge.hash == hash && node.parent == parent && node.level == level
        };
        self.edges.find(hash.hash_for_table(), is_it).map(|edge| edge.child)
    }

    /// Adds a node and the edge to it, which must not exist yet. `hash` is the hash of the level.
    pub fn add_child(&mut self, parent: NodeId, level: &str, hash: u64) -> NodeId {
        let child = self.add_unlinked(parent, level);
        self.nodes[parent as usize].edges += 1;
        let hash = TopicTreeEdgeHash::of(parent, hash);
        self.edges.insert_unique(hash.hash_for_table(), TopicTreeEdge { hash, child }, |edge| {
            edge.hash.hash_for_table()
        });
        child
    }

    /// Adds a node without an edge. The content of its parent must refer to it. `level` appears in its path.
    pub fn add_unlinked(&mut self, parent: NodeId, level: &str) -> NodeId {
        let node = TopicLevelNode { parent, edges: 0, level: level.into(), content: N::default() };
        if self.free == TREE_ROOT_NODE {
            self.nodes.push(node);
            return (self.nodes.len() - 1) as NodeId;
        }
        let id = self.free;
        self.free = self.nodes[id as usize].parent;
        self.free_count -= 1;
        self.nodes[id as usize] = node;
        id
    }

    /// Removes a node and the edge to it, if there is one. The node must have no children.
    pub fn remove(&mut self, hasher: &LevelHasher, id: NodeId) {
        let node = &self.nodes[id as usize];
        let (parent, hash) = (node.parent, TopicTreeEdgeHash::of(node.parent, hasher.level(&node.level)));
        if let Ok(edge) = self.edges.find_entry(hash.hash_for_table(), |other| other.child == id) {
            edge.remove();
            self.nodes[parent as usize].edges -= 1;
        }
        self.nodes[id as usize] =
            TopicLevelNode { parent: self.free, edges: 0, level: SmolStr::default(), content: N::default() };
        self.free = id;
        self.free_count += 1;
    }
}

impl<N> Index<NodeId> for TopicLevelTree<N> {
    type Output = N;

    fn index(&self, node: NodeId) -> &N {
        &self.nodes[node as usize].content
    }
}

impl<N> IndexMut<NodeId> for TopicLevelTree<N> {
    fn index_mut(&mut self, node: NodeId) -> &mut N {
        &mut self.nodes[node as usize].content
    }
}

/// The hash of a parent and a level.
#[derive(Clone, Copy, PartialEq, Eq)]
struct TopicTreeEdgeHash(u32);

impl TopicTreeEdgeHash {
    /// The factor of the parent is odd, so that it is never another parent's factor times a power of two.
    fn of(parent: NodeId, level: u64) -> TopicTreeEdgeHash {
        let hash = mix(level, u64::from(parent).wrapping_mul(2).wrapping_add(0xA076_1D64_78BD_642F));
        TopicTreeEdgeHash((hash >> 32) as u32)
    }

    /// Returns the hash with the bits that the table uses: the lowest and the highest ones.
    fn hash_for_table(self) -> u64 {
        u64::from(self.0).wrapping_mul(0x9E37_79B9_7F4A_7C15)
    }
}
