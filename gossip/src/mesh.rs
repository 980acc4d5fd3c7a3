//! The nodes that link to each other. A small cluster is a full mesh. A large one is a grid: with 500 members, a node
//! has about as many links there as it has in a full mesh of 64.
//!
//! The hash of a node's name gives its row and its column. A node links to all nodes in its row and in its column (a
//! rook's graph). Two nodes that share neither row nor column have two common crossings: where the row of the one meets
//! the column of the other. A node at such a crossing is linked to both. On average two nodes are at a crossing; where
//! both crossings are empty, the two nodes link directly. So for any set of live names:
//!
//! - *Every node is at most two links from every other.* That is the reason for the number of links, which grows with
//!   the root of the number of members (about `2.8 * sqrt(n)`), and not with its logarithm as in overlays that route
//!   over many hops. In exchange everything that needs one node in between works: evidence that a peer is alive,
//!   acknowledgements ("SUBACK means routed"), relayed publishes.
//! - *Both ends compute the same links* from the names alone, without exchanging a message.
//! - *A join or a death changes few links*: those of that node, and on average about as many between others. Jump
//!   consistent hashing (Lamping and Veach, 2014) finds rows and columns, so that an additional row or column takes its
//!   share from all others and leaves the remaining nodes where they are.
//!
//! Nodes that see different members for a while disagree on few links. A link is made if one of its ends wants it.

use std::collections::BTreeSet;
use std::hash::Hasher;

use siphasher::sip128::{Hasher128, SipHasher13};

use crate::incarnation_id::NodeName;

/// Average number of nodes at the crossing of a row and a column. A higher number makes more links; a lower one leaves
/// more pairs without a node in between, which then link directly.
const NODES_PER_MESH_GRID_CELL: usize = 2;

/// The nodes that one node is to be linked to.
#[derive(Clone, Debug)]
pub struct Mesh {
    full_up_to: usize,
    neighbours: Option<BTreeSet<NodeName>>,
}

impl Mesh {
    /// Creates a mesh that is full up to `full_up_to` nodes, this one included, and a grid above. It becomes full again
    /// only at an eighth less, so that a node that comes and goes does not rebuild all links.
    pub fn new(full_up_to: usize) -> Mesh {
        Mesh { full_up_to, neighbours: None }
    }

    /// Handles a change of the live members.
    pub fn handle_members<'a>(&mut self, me: &NodeName, others: impl Iterator<Item = &'a NodeName>) {
        let names: BTreeSet<&NodeName> = others.filter(|name| *name != me).collect();
        let most = match self.is_full() {
            true => self.full_up_to,
            false => self.full_up_to - self.full_up_to / 8,
        };
        self.neighbours = (names.len() + 1 > most).then(|| neighbours(me, &names));
    }

    /// Returns whether every node links to every other.
    pub fn is_full(&self) -> bool {
        self.neighbours.is_none()
    }

    /// Returns the other nodes to link to in a grid, or `None` in a full mesh.
    pub fn neighbours(&self) -> Option<&BTreeSet<NodeName>> {
        self.neighbours.as_ref()
    }

    /// Returns whether this node is to have a link to the node called `name`.
    pub fn wants(&self, name: &NodeName) -> bool {
        self.neighbours.as_ref().is_none_or(|neighbours| neighbours.contains(name))
    }
}

/// Returns the nodes that `me` links to in the grid of itself and `others`.
pub fn neighbours(me: &NodeName, others: &BTreeSet<&NodeName>) -> BTreeSet<NodeName> {
    let grid = MeshGridSize::for_node_count(others.len() + 1);
    let mine = grid.position(me);
    let mut taken = vec![false; grid.rows as usize * grid.columns as usize];
    let mut is_taken = |position: MeshGridPosition, take: bool| {
        let crossing = &mut taken[(position.row * grid.columns + position.column) as usize];
        *crossing |= take;
        *crossing
    };
    let positions: Vec<(&NodeName, MeshGridPosition)> =
        others.iter().map(|name| (*name, grid.position(name))).collect();
    for (_, position) in &positions {
        is_taken(*position, true);
    }
    let linked = positions.into_iter().filter(|(_, theirs)| {
        let crossings = [
            MeshGridPosition { row: mine.row, column: theirs.column },
            MeshGridPosition { row: theirs.row, column: mine.column },
        ];
        mine.row == theirs.row
            || mine.column == theirs.column
            || !crossings.into_iter().any(|crossing| is_taken(crossing, false))
    });
    linked.map(|(name, _)| name.clone()).collect()
}

/// The size of the grid. Rows and columns only grow with the number of nodes.
#[derive(Clone, Copy, Debug, PartialEq)]
struct MeshGridSize {
    rows: u32,
    columns: u32,
}

#[derive(Clone, Copy, Debug, PartialEq)]
struct MeshGridPosition {
    row: u32,
    column: u32,
}

impl MeshGridSize {
    fn for_node_count(nodes: usize) -> MeshGridSize {
        let crossings = (nodes / NODES_PER_MESH_GRID_CELL).max(1) as u32;
        let rows = crossings.isqrt();
        MeshGridSize { rows, columns: if crossings >= rows * (rows + 1) { rows + 1 } else { rows } }
    }

    fn position(self, name: &NodeName) -> MeshGridPosition {
        // Both hashes are fixed by their papers, so nodes on different machines and versions agree.
        let mut hasher = SipHasher13::new();
        hasher.write(name.as_str().as_bytes());
        let hash = hasher.finish128();
        MeshGridPosition {
            row: jump_hash_bucket(hash.h1, self.rows),
            column: jump_hash_bucket(hash.h2, self.columns),
        }
    }
}

/// Jump consistent hashing: an additional bucket takes its share from all others, and moves nothing between them.
fn jump_hash_bucket(mut hash: u64, buckets: u32) -> u32 {
    let (mut jump_hash_bucket, mut next) = (0, 0);
    while next < u64::from(buckets) {
        jump_hash_bucket = next;
        hash = hash.wrapping_mul(2_862_933_555_777_941_757).wrapping_add(1);
        next = ((jump_hash_bucket + 1) << 31) / ((hash >> 33) + 1);
    }
    jump_hash_bucket as u32
}

#[cfg(test)]
mod tests;
