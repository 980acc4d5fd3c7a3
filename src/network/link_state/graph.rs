//! The links that the nodes of a site have published, and the cheapest paths through them.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BinaryHeap};
use std::sync::Arc;

use rumormq_gossip::NodeName;
use rumormq_stream::PathDelay;

use super::entry::{LinkEntries, LinkGrade, PublishedLinkQuality};

/// The published links. Nodes are known by their [numbers](rumormq_wire::origin_id_of), so each incarnation counts
/// as another node.
#[derive(Debug, Default)]
pub struct LinkStateGraph(BTreeMap<u64, (NodeName, LinkEntries)>);

/// The cheapest path to a node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Path {
    /// The node at the end of the first link.
    pub first: u64,
    /// The relays between this node and the destination.
    pub through: Arc<[NodeName]>,
    /// A hash that changes when any link on the path is replaced.
    pub id: u64,
    /// The time that a request and its response take on the path.
    pub delay: PathDelay,
    /// Whether all links of the path answer their pings.
    pub is_sound: bool,
}

impl LinkStateGraph {
    /// Replaces the links of a node.
    pub fn set(&mut self, node: u64, name: NodeName, links: LinkEntries) {
        match links.is_empty() {
            true => self.0.remove(&node),
            false => self.0.insert(node, (name, links)),
        };
    }

    /// Returns whether all nodes have direct links to each other, and prefer them to any detour. Then paths are the
    /// same with this node's `published` links as with its current ones (`own`), so no update is needed.
    pub fn are_all_paths_direct(&self, own: &LinkEntries, published: &LinkEntries, is_slow: bool) -> bool {
        let others = Vec::from_iter(own.keys().filter_map(|end| Some(&self.0.get(end)?.1)));
        let costs = || {
            others
                .iter()
                .chain([&own, &published])
                .flat_map(|links| links.values())
                .map(PublishedLinkQuality::cost)
        };
        others.iter().all(|links| links.len() == own.len())
            && (is_slow && own.values().chain(published.values()).all(|link| link.grade <= LinkGrade::Lossy)
                || costs().max() < costs().min().map(|least| 2 * least))
            && own
                .keys()
                .all(|end| others.iter().filter(|links| links.contains_key(end)).count() + 1 == own.len())
    }

    /// Returns a direct path for each of this node's `own` links that is good enough for a slow network. These may
    /// replace cheaper detours, because a frame that goes straight to its destination cannot loop.
    pub fn direct_paths(
        &self,
        me: u64,
        own: &LinkEntries,
        is_thin: bool,
    ) -> impl Iterator<Item = (u64, Path)> {
        own.iter().filter_map(move |(end, link)| {
            let link =
                self.0.get(end).and_then(|(_, links)| links.get(&me)).map_or(*link, |back| link.with(back));
            (link.grade <= LinkGrade::Lossy
                || is_thin && matches!(link.grade, LinkGrade::Poor | LinkGrade::Shaky))
            .then(|| (*end, Path::direct(*end, &link)))
        })
    }

    /// Returns the paths from the node `me`, whose links are `own`, to all nodes that it reaches (Dijkstra).
    ///
    /// A link counts if both ends publish it, so the entry of a dead node leads nowhere. A node knows its own links
    /// better than the set does, and these count at once.
    pub fn paths(&self, me: u64, own: &LinkEntries) -> BTreeMap<u64, Path> {
        let mut paths = BTreeMap::<u64, Path>::new();
        // For each node: the least cost so far, the previous node on that path, and the link between the two.
        let mut best = BTreeMap::<u64, (u128, u64, PublishedLinkQuality)>::new();
        let mut next = BinaryHeap::from([Reverse((0, me))]);
        while let Some(Reverse((cost, node))) = next.pop() {
            if let Some((least, before, link)) = best.get(&node) {
                if cost > *least {
                    continue;
                }
                let path = match paths.get(before).zip(self.0.get(before)) {
                    Some((path, (name, _))) => path.extended(name, node, link),
                    None => Path::direct(node, link),
                };
                paths.insert(node, path);
            }
            let links = if node == me { Some(own) } else { self.0.get(&node).map(|(_, links)| links) };
            for (end, link) in
                links.into_iter().flatten().filter(|(end, _)| **end != me && !paths.contains_key(end))
            {
                let link = match self.0.get(end).and_then(|(_, links)| links.get(&node)) {
                    Some(back) => link.with(back),
                    None if node == me => *link,
                    None => continue,
                };
                // All nodes break ties in the same way, and in both directions.
                let cost =
                    cost + (u128::from(link.cost()) << 40) + u128::from(mix(mix(node) ^ mix(*end)) >> 36);
                if best.get(end).is_none_or(|(least, ..)| cost < *least) {
                    best.insert(*end, (cost, node, link));
                    next.push(Reverse((cost, *end)));
                }
            }
        }
        paths
    }
}

impl Path {
    fn direct(end: u64, link: &PublishedLinkQuality) -> Path {
        let (id, is_sound) = (mix(end ^ u64::from(link.id)), link.grade != LinkGrade::Silent);
        Path { first: end, through: Arc::default(), id, delay: link.delay(), is_sound }
    }

    /// Returns this path, which ends at the node called `last`, with a further link to `end`.
    fn extended(&self, last: &NodeName, end: u64, link: &PublishedLinkQuality) -> Path {
        let further = Path::direct(end, link);
        Path {
            first: self.first,
            through: self.through.iter().chain([last]).cloned().collect(),
            id: mix(self.id) ^ further.id,
            delay: self.delay + further.delay,
            is_sound: self.is_sound && further.is_sound,
        }
    }
}

/// Mixes the bits of a number (the finisher of SplitMix64).
fn mix(number: u64) -> u64 {
    let number = (number ^ (number >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    let number = (number ^ (number >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    number ^ (number >> 31)
}
