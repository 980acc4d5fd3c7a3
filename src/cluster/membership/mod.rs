//! The other nodes: which exist, where they are, and what this node holds for each.
//!
//! A [`Peer`] stands for a name, and outlives the links and incarnations of that node. The folder opens no connection.

mod announced;
mod introductions;
mod known_peers;
mod members;
mod peer;
mod peers;

pub(super) use announced::{
    AWAITED, COPIED, DECLINED, DRAINING, FORMER_KEEPER, FOUNDED, FULL, HEIR_OF, KEEPER, KNOWS_ALL,
    LAST_FOUND, PROCESS, PROTOCOL, RESUMED, RETURNING, STATUS, WILLS_KEEPER, WORK_LEFT, ZONE, head_key,
    write_origins,
};
pub(super) use introductions::{Introduced, Introduction};
pub(super) use known_peers::KnownPeers;
pub(super) use members::{Members, Observations, run};
pub use peer::Peer;
pub(super) use peer::{Carried, FarWay, Link, PeerOrigin};
pub(super) use peers::Peers;
