//! Links that are needed for publishes. In a large cluster, not every node has a link to every other
//! ([`rumormq_gossip::mesh`]). A node that sends publishes to another one regularly gets a link to it for that time.
//! Until the link is up, and if there are too many of them, publishes go through relays.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_gossip::{Node, NodeName};

use super::ClusterTransport;

/// A link that is only needed for publishes is kept for this long after the last one.
const ON_DEMAND_LINK_IDLE_TIMEOUT: Duration = Duration::from_secs(60);
/// Most links at a time that are only needed for publishes.
const ON_DEMAND_LINKS_MAX: usize = 64;

/// Tracks which peers have lately been sent publishes, and so need a direct link. Limited by the number of peers.
#[derive(Debug, Default)]
pub struct DirectLinkDemand {
    uses: Mutex<BTreeMap<NodeName, PeerForwardActivity>>,
}

#[derive(Debug)]
struct PeerForwardActivity {
    /// The number of publishes forwarded to the node so far, directly or through relays.
    forwards: u64,
    /// When `forwards` was last seen to change. `None` if the node's traffic does not warrant a link.
    last: Option<Instant>,
}

impl DirectLinkDemand {
    /// Notes the total number of publishes forwarded to each node, and marks the most recently used nodes as needing a
    /// link.
    fn note_forward_totals(&self, forwards: impl Iterator<Item = (NodeName, u64)>, now: Instant) {
        let mut uses = self.uses.lock();
        let mut before = std::mem::take(&mut *uses);
        for (name, forwards) in forwards {
            let known = before.remove(&name);
            let last = known.and_then(|known| match known.forwards == forwards {
                true => known
                    .last
                    .filter(|last| now.saturating_duration_since(*last) < ON_DEMAND_LINK_IDLE_TIMEOUT),
                false => Some(now),
            });
            uses.insert(name, PeerForwardActivity { forwards, last });
        }
        let mut used: Vec<(Instant, NodeName)> =
            uses.iter().filter_map(|(name, known)| Some((known.last?, name.clone()))).collect();
        if used.len() > ON_DEMAND_LINKS_MAX {
            used.sort_unstable();
            for (_, name) in &used[..used.len() - ON_DEMAND_LINKS_MAX] {
                uses.entry(name.clone()).and_modify(|known| known.last = None);
            }
        }
    }

    /// Returns whether the node `name` needs a link, because it has lately been sent publishes.
    pub fn is_for(&self, name: &NodeName) -> bool {
        self.uses.lock().get(name).is_some_and(|known| known.last.is_some())
    }
}

impl ClusterTransport {
    /// Finds out which links are needed for publishes, and closes those that are not needed at all.
    pub(crate) fn review_links(&self, node: &mut Node, now: Instant) {
        node.review_links(now);
        if node.is_full_mesh() {
            return;
        }
        // The links to this node's assigned neighbours are always kept, so their traffic need not be counted.
        let mut others = self.context.peers.all();
        others.retain(|peer| !node.wants_link(peer.name()));
        self.demand
            .note_forward_totals(others.iter().map(|peer| (peer.name().clone(), peer.forwards())), now);
        for peer in others {
            let Some(link) = peer.link() else { continue };
            let in_use = self.demand.is_for(peer.name());
            node.use_link(&link.incarnation_id, in_use);
            if !in_use && peer.is_all_sent_and_acked() && node.is_spare(&link.incarnation_id, now) {
                tracing::debug!(peer = %link.incarnation_id, "link closed because it is not needed");
                link.closed.notify_one();
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn name(number: usize) -> NodeName {
        NodeName::parse(&format!("n{number}@host")).unwrap()
    }

    #[test]
    fn a_node_is_in_demand_for_a_while_after_a_forward() {
        let (demand, start) = (DirectLinkDemand::default(), Instant::now());
        let note = |forwards, secs| {
            demand.note_forward_totals([(name(1), forwards)].into_iter(), start + Duration::from_secs(secs));
            demand.is_for(&name(1))
        };
        assert!(!note(5, 0), "of those before nothing is known");
        assert!(note(6, 1));
        assert!(note(6, 60));
        assert!(!note(6, 61));
        assert!(note(7, 62));
        demand.note_forward_totals(std::iter::empty(), start + Duration::from_secs(62));
        assert!(!demand.is_for(&name(1)), "it is gone");
    }

    #[test]
    fn the_longest_unused_peer_is_replaced() {
        let (demand, start) = (DirectLinkDemand::default(), Instant::now());
        let count = |moved: usize| {
            (0..ON_DEMAND_LINKS_MAX + 2).map(move |number| (name(number), u64::from(number < moved)))
        };
        demand.note_forward_totals(count(0), start);
        demand.note_forward_totals(count(2), start + Duration::from_secs(1));
        assert!(demand.is_for(&name(0)) && demand.is_for(&name(1)));
        demand.note_forward_totals(count(ON_DEMAND_LINKS_MAX + 2), start + Duration::from_secs(2));
        assert!(!demand.is_for(&name(0)) && !demand.is_for(&name(1)));
        assert!((2..ON_DEMAND_LINKS_MAX + 2).all(|number| demand.is_for(&name(number))));
    }
}
