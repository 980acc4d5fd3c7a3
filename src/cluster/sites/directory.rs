//! A node's entry in the replicated set of sites. Each fact is an element of its own, so only a change crosses a line.

use std::collections::BTreeMap;
use std::net::SocketAddr;

use rumormq_gossip::ReplicaId;
use serde::{Deserialize, Serialize};

use super::config::{SiteGreeting, SiteName};
use crate::thin::ThinCollect;

/// The entries of all nodes that have written one.
pub type Directory = BTreeMap<ReplicaId, NodeEntry>;

/// The facts that other sites know of a node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeEntry {
    pub placement: Placement,
    /// The values that it announces by gossip within its site, without the heads of its lanes.
    pub announced: BTreeMap<String, String>,
    /// The lines that it holds, by their other ends.
    pub lines: BTreeMap<ReplicaId, LineEntry>,
    /// The other members of its site, if it holds a line.
    pub sees: BTreeMap<ReplicaId, Seen>,
}

/// A node's site and address.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Placement {
    pub site: SiteName,
    /// Its address for other nodes, as `HOST:PORT` and resolved.
    pub host: String,
    pub address: SocketAddr,
    /// The sets of which other sites need nothing before they drop the node's earlier starts.
    pub empty_sets: Vec<u8>,
}

/// A line, as one of its ends reports it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LineEntry {
    /// It is the same at both ends, and higher for a later line.
    pub id: u64,
    /// The round trip, with the time for which frames are gathered.
    pub round_trip_ms: u32,
}

/// The state of a member within its site.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Seen {
    Live,
    /// It has announced its end, and still has its links.
    Ending,
    Stopped,
    Dead,
}

#[derive(Serialize, Deserialize)]
enum Key {
    Placement,
    Announced(String),
    Line(ReplicaId),
    Sees(ReplicaId),
}

impl Seen {
    /// Returns whether frames reach such a member.
    pub fn is_there(self) -> bool {
        matches!(self, Seen::Live | Seen::Ending)
    }
}

impl NodeEntry {
    /// Creates the entry of a node that holds no line.
    pub fn new(placement: Placement) -> NodeEntry {
        NodeEntry { placement, announced: BTreeMap::new(), lines: BTreeMap::new(), sees: BTreeMap::new() }
    }

    /// Reads the elements of a lane. Those of later versions are skipped. Returns `None` without a valid placement.
    pub fn read<'a>(elements: impl Iterator<Item = (&'a [u8], &'a [u8])>) -> Option<NodeEntry> {
        let (mut placement, mut announced, mut lines, mut sees) =
            <(Option<Placement>, BTreeMap<_, _>, BTreeMap<_, _>, BTreeMap<_, _>)>::default();
        for (key, value) in elements {
            match postcard::from_bytes(key) {
                Ok(Key::Placement) => placement = postcard::from_bytes(value).ok(),
                Ok(Key::Announced(key)) => {
                    announced.extend(postcard::from_bytes(value).ok().map(|it| (key, it)))
                }
                Ok(Key::Line(end)) => {
                    lines.extend(postcard::from_bytes::<LineEntry>(value).ok().map(|it| (end, it)))
                }
                Ok(Key::Sees(member)) => {
                    sees.extend(postcard::from_bytes::<Seen>(value).ok().map(|it| (member, it)))
                }
                Err(_) => {}
            }
        }
        let placement = placement.filter(|it| SiteGreeting::is_name(&it.site))?;
        Some(NodeEntry { placement, announced, lines, sees })
    }

    /// Returns the keys and values of its elements.
    pub fn elements(&self) -> BTreeMap<Vec<u8>, Vec<u8>> {
        let announced = self.announced.iter().map(|(key, value)| element(Key::Announced(key.clone()), value));
        let lines = self.lines.iter().map(|(end, line)| element(Key::Line(end.clone()), line));
        let sees = self.sees.iter().map(|(member, seen)| element(Key::Sees(member.clone()), seen));
        announced.chain(lines).chain(sees).chain([element(Key::Placement, &self.placement)]).collect_map()
    }
}

/// Encodes an element. Writing to memory what serde can express does not fail.
fn element(key: Key, value: &impl Serialize) -> (Vec<u8>, Vec<u8>) {
    (postcard::to_stdvec(&key).unwrap_or_default(), postcard::to_stdvec(value).unwrap_or_default())
}
