//! The filter of a stream whose destination had unknown routes.

use std::sync::Arc;

use rumormq_gossip::ReplicaId;

use crate::cluster::host::Host;
use crate::router::PeerIndex;

/// The forwards that a stream may send.
#[derive(Clone, Default)]
pub enum Sieve {
    /// All forwards.
    #[default]
    Off,
    /// No forward.
    Closed,
    /// The forwards that match the routes of this incarnation.
    Open(ReplicaId, PeerIndex, Arc<dyn Host>),
}

impl Sieve {
    /// Returns whether nothing may be sent to this incarnation.
    #[inline]
    pub fn is_closed_for(&self, to: Option<&ReplicaId>) -> bool {
        match self {
            Sieve::Off => false,
            Sieve::Closed => true,
            Sieve::Open(replica, ..) => to != Some(replica),
        }
    }

    /// Returns whether a message with this topic is left out.
    #[inline]
    pub fn drops(&self, topic: &str) -> bool {
        matches!(self, Sieve::Open(_, index, host) if !host.is_routed(topic, *index))
    }
}

impl std::fmt::Debug for Sieve {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(match self {
            Sieve::Off => "off",
            Sieve::Closed => "closed",
            Sieve::Open(..) => "open",
        })
    }
}
