//! Wills that are published while their clients may be connected to a node that cannot be reached.
//!
//! Such a will must not have the last word. If it is retained, it gives way to what the client has retained elsewhere.
//! And a connection that began before the will is closed once it is known, so that its client announces itself again.

use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_gossip::{NodeName, Stamp};
use rumormq_machine::clock;
use rumormq_machine::expiring_map::{ExpiringMap, WhenFull};
use rumormq_network::Peer;
use rumormq_wire::custody::CustodyMessage;

use super::Handovers;
use crate::cluster::sets::{Claim, RetainedWriteOrder};

/// The most wills that are remembered. If there are more, the oldest is forgotten.
const REMEMBERED_WILLS_MAX: usize = 100_000;
/// A node that claims a session waits for the end of its former connection for at most this many `takeover_timeout`s.
const TAKEOVER_TIMEOUT_MULTIPLIER: u32 = 3;

/// When a will was published, and the nodes that were silent then.
type LateWill = (Stamp, Arc<[NodeName]>);

/// The wills by client identifier.
pub(super) struct LateWills(Mutex<ExpiringMap<Box<str>, LateWill>>);

impl Default for LateWills {
    fn default() -> LateWills {
        LateWills(Mutex::new(ExpiringMap::new(REMEMBERED_WILLS_MAX, WhenFull::ReplaceEarliest)))
    }
}

impl Handovers {
    /// Returns how a retained will is ordered against other retained messages of its topic. `connected` is the claim of
    /// the will's connection. Returns `None` if the will must not be published, because its client has long been
    /// connected to another node.
    pub fn will_retain_order(&self, id: &str, connected: Stamp, now: Instant) -> Option<RetainedWriteOrder> {
        if let Some(later) =
            self.sets.owner_elsewhere(id).map(|it| it.connected()).filter(|it| *it > connected)
        {
            let age = Duration::from_millis(clock::cluster_ms().saturating_sub(later.ms()));
            return (age < TAKEOVER_TIMEOUT_MULTIPLIER * self.context.session_move_timeout())
                .then_some(RetainedWriteOrder::Before(later));
        }
        // Only a peer with a direct link counts as answering. A relayed path may rest on news from before this node was
        // suspended.
        let is_silent = |peer: &&Arc<Peer>| {
            !peer.is_far()
                && peer
                    .link_id()
                    .and(peer.destination())
                    .is_none_or(|incarnation_id| !peer.answers(&incarnation_id))
        };
        let silent: Arc<[NodeName]> =
            self.context.peers.all().iter().filter(is_silent).map(|peer| peer.name().clone()).collect();
        // With other sites, the client may always be connected elsewhere unnoticed, because their claims arrive late.
        if silent.is_empty() && self.context.sites.statuses().is_empty() {
            // A node that is back may not have told yet where the client has connected meanwhile. And no node hurries to tell
            // of a client whose last connection ended with an earlier start of this node, because that claim is gone.
            let is_restored = connected.ms() < self.context.config.incarnation_id.incarnation.0;
            return Some(if is_restored || self.context.expects_member_changes() {
                RetainedWriteOrder::Next(connected)
            } else {
                RetainedWriteOrder::Now
            });
        }
        let until = now + self.context.config.gossip.forget_after;
        self.late_wills.0.lock().insert(id.into(), (Stamp::at(clock::cluster_time()), silent), until, now);
        Some(RetainedWriteOrder::Next(connected))
    }

    /// Tells a session's new owner if this node has published the client's will after the client had connected there.
    pub(super) fn tell_late_will(&self, id: &str, claim: &Claim) {
        let Some((at, silent)) = self.late_wills.0.lock().remove(id) else { return };
        if claim.connected() < at
            && (silent.contains(&claim.owner.name) || self.context.is_far(&claim.owner.name))
        {
            self.context.tell(&claim.owner, &CustodyMessage::WillPublished(id.into(), claim.connected()));
        }
    }
}
