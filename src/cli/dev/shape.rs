//! The shapes of a development cluster's network.

/// The cables that a development cluster has.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub(super) enum CableLayout {
    /// Every node reaches every other node
    Full,
    /// Each node reaches only the node before it and the node after it
    Chain,
    /// A chain in which the last node also reaches the first
    Ring,
}

impl CableLayout {
    /// Returns the pairs of `nodes` nodes that have no cable, each with the lower index first.
    pub fn absent_cables(self, nodes: u16) -> impl Iterator<Item = (u16, u16)> {
        let pairs = (0..nodes).flat_map(move |one| (one + 2..nodes).map(move |other| (one, other)));
        pairs.filter(move |pair| match self {
            CableLayout::Full => false,
            CableLayout::Chain => true,
            CableLayout::Ring => *pair != (0, nodes - 1),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_neighbours_have_cables_in_a_chain_and_a_ring() {
        let absent = |shape: CableLayout| shape.absent_cables(4).collect::<Vec<_>>();
        assert_eq!(absent(CableLayout::Full), []);
        assert_eq!(absent(CableLayout::Chain), [(0, 2), (0, 3), (1, 3)]);
        assert_eq!(absent(CableLayout::Ring), [(0, 2), (1, 3)]);
    }
}
