//! Sites: parts of one cluster between which there is a single line.
//!
//! Probes, links and copies stay within a site. Each node writes what other sites need of it to a replicated set. From
//! that, every node works out the same topology. Streams and handovers stay between their two nodes, whichever sites
//! these are in: their frames are routed from hop to hop, and no hop answers for them.
//!
//! | file | job |
//! |---|---|
//! | `directory` | the entry of a node in the set: its site, its announcements, its lines, the members that it sees |
//! | `topology` | works out which members of other sites can be reached, and through which line |
//! | `dialing` | decides which node dials which site, and when |
//! | `convoy` | keeps the streams to one site side by side, so that the line carries each message once |

mod config;
mod convoy;
mod dialing;
mod directory;
#[cfg(test)]
mod tests;
pub(super) mod topology;

pub use config::{DEFAULT_SITE, MEMBERS_MAX, SiteConfig, SiteGreeting, SiteName, WaitFor};
pub use convoy::Convoy;
pub use dialing::{DialTarget, SiteDialer};
pub use directory::{Directory, LineEntry, NodeEntry, Placement, Seen};
pub use topology::{FarMember, Route};
