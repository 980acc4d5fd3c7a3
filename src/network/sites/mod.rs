//! Sites: parts of one cluster between which there is a single WAN link.
//!
//! For example, a client on node `a` in the site `paris` publishes to `news`, which has subscribers on `x` and `y` in
//! `tokyo`. The message crosses the WAN link once, and is passed to both nodes there.
//!
//! Probes, links and replicas stay within a site. Each node writes what other sites need of it to a replicated set.
//! From that, every node works out the same topology. Streams and handovers stay between their two nodes, whichever
//! sites these are in: their frames are routed from hop to hop, and only their origin resends lost ones.
//!
//! | file | job |
//! |---|---|
//! | `directory` | a node's entry in the set: its site, its announcements, its WAN links, the members that it sees |
//! | `topology` | works out which members of other sites can be reached, and through which WAN link |
//! | `dialing` | decides which node dials which site, and when |
//! | `convoy` | keeps the streams to one site in step, so that the WAN link carries each message once |

mod config;
mod convoy;
mod dialing;
mod directory;
#[cfg(test)]
mod tests;
pub(crate) mod topology;

pub use config::{
    DEFAULT_SITE, MULTI_SITE_MEMBERS_MAX, SiteConfig, SiteHandshakeSettings, SiteName, WaitFor,
};
pub use convoy::SiteStreamPacer;
pub use dialing::{SiteDialTarget, SiteDialer};
pub use directory::{
    NodeSiteAndAddress, SiteDirectory, SiteDirectoryNodeEntry, SiteMemberState, WanLinkEntry,
};
pub use topology::{RemoteSiteMember, SitePath};
