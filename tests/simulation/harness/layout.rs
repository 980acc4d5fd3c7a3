//! The sites of a simulated cluster, and the network between them.

use serde::{Deserialize, Serialize};

use crate::harness::world::{HostId, Line, Network};

/// The nodes go to the sites in turn: node 1 to site 0, which is the hub.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct Layout {
    pub sites: usize,
    /// The way between two sites.
    pub line: Line,
    /// The sites from this one on are behind NAT.
    pub nat_from: usize,
    /// How many of the first members a node is told to join.
    pub seeds: usize,
}

impl Layout {
    /// Two open sites, 150 ms and 10 Mbit/s apart.
    pub const TWO: Layout =
        Layout { sites: 2, line: Line { delay: 75, loss: 0.0, rate: 1250 }, nat_from: 2, seeds: 1 };

    pub fn site_of(&self, node: HostId) -> usize {
        (node - 1) % self.sites
    }

    pub fn name_of(&self, node: HostId) -> String {
        format!("s{}", self.site_of(node))
    }

    /// Connects a node to those of the other sites.
    pub fn lay(&self, network: &mut Network, node: HostId, others: impl Iterator<Item = HostId>) {
        let far = others.filter(|other| self.site_of(*other) != self.site_of(node));
        for (from, to) in far.flat_map(|other| [(node, other), (other, node)]) {
            network.lines.entry((from, to)).or_insert(self.line);
            network.walls.extend((self.site_of(to) >= self.nat_from).then_some((from, to)));
        }
    }
}
