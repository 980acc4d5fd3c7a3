//! Decides whether another address of a member leads over a better network than its link does.
//!
//! For example, a vehicle has a radio and a cable. Its link began on the radio, with a round trip of 40 ms. At the dock, a
//! connection to its other address opens within 1 ms, so that connection replaces the link.

use std::net::SocketAddr;
use std::time::Duration;

use ipnet::IpNet;

/// The most addresses that are tried for one link at a time.
const TRIED_ADDRESSES_MAX: usize = 8;
/// Round trips that differ by less than this count as equal.
const ROUND_TRIP_MARGIN: Duration = Duration::from_millis(5);

/// The setting `preferred_networks`, the best network first.
#[derive(Clone, Debug, Default)]
pub struct NetworkRanks(pub Vec<IpNet>);

/// The network that a link uses now.
#[derive(Clone, Copy, Debug)]
pub struct PresentNetwork {
    /// The address that this node has dialled.
    pub address: SocketAddr,
    pub is_slow: bool,
    /// Whether the link gets no answers. Any network that works is better then.
    pub is_silent: bool,
    /// The round trip without queues.
    pub shortest: Duration,
    /// The time that packets wait in queues.
    pub queueing: Duration,
}

impl NetworkRanks {
    /// Sorts addresses, the preferred ones first.
    pub fn sort(&self, addresses: &mut [SocketAddr]) {
        addresses.sort_by_key(|address| self.rank(*address));
    }

    /// Returns those of a member's `addresses` that may be better than the link's. With `has_moved`, an interface has changed,
    /// so the link's own address may have another route now.
    pub(crate) fn worth_trying(
        &self,
        link: PresentNetwork,
        mut addresses: Vec<SocketAddr>,
        has_moved: bool,
    ) -> Vec<SocketAddr> {
        let present = self.rank(link.address);
        addresses.retain(|it| {
            self.rank(*it) < present
                || link.is_silent && *it != link.address
                || link.is_slow && self.rank(*it) == present && (has_moved || *it != link.address)
        });
        self.sort(&mut addresses);
        addresses.truncate(TRIED_ADDRESSES_MAX);
        addresses
    }

    /// Returns whether a connection to `address`, which `took` this long to open, is better than the link.
    pub(crate) fn is_better(&self, link: PresentNetwork, address: SocketAddr, took: Duration) -> bool {
        let is_shorter = 2 * took + ROUND_TRIP_MARGIN < link.shortest;
        // A connection on the link's own network waits in the same queue.
        let is_emptier =
            took <= link.shortest + ROUND_TRIP_MARGIN && 8 * (took + ROUND_TRIP_MARGIN) < link.queueing;
        let (rank, present) = (self.rank(address), self.rank(link.address));
        link.is_silent || rank < present || rank == present && (is_shorter || is_emptier)
    }

    fn rank(&self, address: SocketAddr) -> usize {
        self.0.iter().position(|network| network.contains(&address.ip().to_canonical())).unwrap_or(usize::MAX)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(network: u8) -> SocketAddr {
        ([10, network, 0, 2], 7883).into()
    }

    fn radio(queueing_ms: u64) -> PresentNetwork {
        let ms = Duration::from_millis;
        PresentNetwork {
            address: at(1),
            is_slow: true,
            is_silent: false,
            shortest: ms(40),
            queueing: ms(queueing_ms),
        }
    }

    #[test]
    fn a_link_changes_only_to_a_clearly_shorter_or_emptier_network() {
        let cases = [(0, 1, true), (0, 30, false), (900, 30, true), (900, 600, false), (100, 41, false)];
        for (queueing, took, is_better) in cases {
            let verdict =
                NetworkRanks::default().is_better(radio(queueing), at(2), Duration::from_millis(took));
            assert_eq!(verdict, is_better, "{took} ms beside a queue of {queueing} ms");
        }
    }

    #[test]
    fn the_rank_of_a_network_counts_before_its_speed() {
        let ranks = NetworkRanks(["10.3.0.0/16", "10.1.0.0/16"].map(|it| it.parse().unwrap()).to_vec());
        assert_eq!(ranks.worth_trying(radio(0), vec![at(1), at(2), at(3)], true), [at(3), at(1)]);
        assert!(ranks.is_better(radio(0), at(3), Duration::from_secs(1)));
        assert!(!ranks.is_better(radio(900), at(2), Duration::ZERO));
    }

    #[test]
    fn a_silent_link_gives_way_to_any_other_network() {
        let ranks = NetworkRanks(vec!["10.1.0.0/16".parse().unwrap()]);
        let cable = PresentNetwork { is_slow: false, is_silent: true, shortest: Duration::ZERO, ..radio(0) };
        assert_eq!(ranks.worth_trying(cable, vec![at(1), at(2)], false), [at(2)]);
        assert!(ranks.is_better(cable, at(2), Duration::from_secs(1)));
        assert!(!ranks.is_better(PresentNetwork { is_silent: false, ..cable }, at(2), Duration::ZERO));
    }

    #[test]
    fn a_link_on_a_lan_tries_no_address_of_equal_rank() {
        let lan = PresentNetwork { is_slow: false, ..radio(0) };
        assert!(NetworkRanks::default().worth_trying(lan, vec![at(1), at(2)], true).is_empty());
        assert_eq!(NetworkRanks::default().worth_trying(radio(0), vec![at(1), at(2)], false), [at(2)]);
    }
}
