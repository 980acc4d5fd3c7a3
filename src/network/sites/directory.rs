//! A node's entry in the replicated set of sites. Each fact is an element of its own, so only a change crosses a WAN
//! link.

use std::collections::BTreeMap;
use std::net::SocketAddr;

use rumormq_gossip::IncarnationId;
use serde::{Deserialize, Serialize};

use super::config::{SiteHandshakeSettings, SiteName};

/// The facts that each incarnation has published for other sites: its site, its WAN links and the members that it sees.
pub type SiteDirectory = BTreeMap<IncarnationId, SiteDirectoryNodeEntry>;

/// The facts that other sites know of a node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SiteDirectoryNodeEntry {
    pub placement: NodeSiteAndAddress,
    /// The keys and values that the node gossips within its site, except for its progress in the replicated sets.
    pub announced: BTreeMap<String, String>,
    /// The node's WAN links, by the node at the other end.
    pub wan_links: BTreeMap<IncarnationId, WanLinkEntry>,
    /// The states of the other members of the node's site. Only a node with a WAN link lists them.
    pub sees: BTreeMap<IncarnationId, SiteMemberState>,
}

/// A node's site and address.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeSiteAndAddress {
    pub site: SiteName,
    /// The node's cluster address as `HOST:PORT`. `address` is the resolved form.
    pub host: String,
    pub address: SocketAddr,
    /// The replicated sets in which other sites need not wait for this incarnation's changes, before they drop the
    /// elements of the node's earlier incarnations.
    pub empty_sets: Vec<u8>,
}

/// A WAN link, as one of its ends reports it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WanLinkEntry {
    /// The identifier of the WAN link. It is the same at both ends, and higher for a later link.
    pub id: u64,
    /// The round trip, including the time for which frames are batched before a write.
    pub round_trip_ms: u32,
}

/// The state of a member within its site.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum SiteMemberState {
    Live,
    /// The member has announced that it stops, but still has its links.
    Ending,
    Stopped,
    Dead,
}

#[derive(Serialize, Deserialize)]
enum SiteEntryKey {
    Placement,
    Announced(String),
    WanLink(IncarnationId),
    Sees(IncarnationId),
}

impl SiteMemberState {
    /// Returns whether frames reach such a member.
    pub fn is_there(self) -> bool {
        matches!(self, SiteMemberState::Live | SiteMemberState::Ending)
    }
}

impl SiteDirectoryNodeEntry {
    /// Creates the entry of a node that holds no WAN link.
    pub fn new(placement: NodeSiteAndAddress) -> SiteDirectoryNodeEntry {
        SiteDirectoryNodeEntry {
            placement,
            announced: BTreeMap::new(),
            wan_links: BTreeMap::new(),
            sees: BTreeMap::new(),
        }
    }

    /// Decodes the elements that one node has written to the replicated set of sites, and skips those of later
    /// releases. Returns `None` without a valid site and address.
    pub fn read<'a>(elements: impl Iterator<Item = (&'a [u8], &'a [u8])>) -> Option<SiteDirectoryNodeEntry> {
        let (mut placement, mut announced, mut wan_links, mut sees) =
            <(Option<NodeSiteAndAddress>, BTreeMap<_, _>, BTreeMap<_, _>, BTreeMap<_, _>)>::default();
        for (key, value) in elements {
            match postcard::from_bytes(key) {
                Ok(SiteEntryKey::Placement) => placement = postcard::from_bytes(value).ok(),
                Ok(SiteEntryKey::Announced(key)) => {
                    announced.extend(postcard::from_bytes(value).ok().map(|it| (key, it)))
                }
                Ok(SiteEntryKey::WanLink(end)) => {
                    wan_links.extend(postcard::from_bytes::<WanLinkEntry>(value).ok().map(|it| (end, it)))
                }
                Ok(SiteEntryKey::Sees(member)) => {
                    sees.extend(postcard::from_bytes::<SiteMemberState>(value).ok().map(|it| (member, it)))
                }
                Err(_) => {}
            }
        }
        let placement = placement.filter(|it| SiteHandshakeSettings::is_name(&it.site))?;
        Some(SiteDirectoryNodeEntry { placement, announced, wan_links, sees })
    }

    /// Encodes this entry as keys and values for the replicated set of sites.
    pub fn elements(&self) -> BTreeMap<Vec<u8>, Vec<u8>> {
        let announced =
            self.announced.iter().map(|(key, value)| element(SiteEntryKey::Announced(key.clone()), value));
        let wan_links = self
            .wan_links
            .iter()
            .map(|(end, wan_link)| element(SiteEntryKey::WanLink(end.clone()), wan_link));
        let sees = self.sees.iter().map(|(member, seen)| element(SiteEntryKey::Sees(member.clone()), seen));
        announced
            .chain(wan_links)
            .chain(sees)
            .chain([element(SiteEntryKey::Placement, &self.placement)])
            .collect::<BTreeMap<_, _>>()
    }
}

/// Encodes a key and a value with postcard. That cannot fail for the types used here.
fn element(key: SiteEntryKey, value: &impl Serialize) -> (Vec<u8>, Vec<u8>) {
    (postcard::to_vec(&key).unwrap_or_default(), postcard::to_vec(value).unwrap_or_default())
}
