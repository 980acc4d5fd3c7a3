//! Lets the membership use the links and paths of the cluster.

use std::sync::atomic::{AtomicU32, Ordering};
use std::sync::{Arc, Weak};
use std::time::Instant;

use rumormq_gossip::IncarnationId;
use rumormq_gossip::chitchat::{ApplicationLinks, LinkNews};
use rumormq_gossip::probe::MemberConnection;
use rumormq_machine::{clock, spawn};
use rumormq_wire::{frame, kind};

use crate::local_node::LocalNode;
use crate::membership::Link;

/// Gives the membership protocol access to the cluster's links and paths. No method waits for the lock of the
/// replicated sets, which a large merge holds for long.
pub struct MembershipLinks {
    local: Weak<dyn LocalNode>,
    /// The last hash of the replicated sets that could be read. It is used while the sets are locked.
    summary: AtomicU32,
}

impl MembershipLinks {
    pub fn of(local: &Arc<dyn LocalNode>) -> Arc<dyn ApplicationLinks> {
        Arc::new(MembershipLinks { local: Arc::downgrade(local), summary: AtomicU32::new(0) })
    }

    fn link(&self, to: &IncarnationId) -> Option<Arc<Link>> {
        self.local.upgrade()?.context.peers.link_to(&to.name).filter(|link| link.incarnation_id == *to)
    }
}

impl ApplicationLinks for MembershipLinks {
    fn ways(&self) -> Vec<(IncarnationId, MemberConnection)> {
        self.local.upgrade().map(|local| local.paths.ways()).unwrap_or_default()
    }

    fn send(&self, to: &IncarnationId, message: &[u8]) {
        if let Some(peer) = self.local.upgrade().and_then(|local| local.context.peers.find(&to.name)) {
            // Appending cannot fail: a membership message has at most 64 KiB, which fits a frame.
            peer.send(to, |out| {
                _ = frame::append(out, kind::MEMBERSHIP, true, |out| out.extend_from_slice(message))
            });
        }
    }

    fn heard(&self, from: &IncarnationId) -> Option<Instant> {
        Some(self.link(from)?.heard())
    }

    fn summary(&self) -> u32 {
        if let Some(summary) = self.local.upgrade().and_then(|local| local.try_hash_of_sets()) {
            self.summary.store(summary, Ordering::Relaxed);
        }
        self.summary.load(Ordering::Relaxed)
    }

    fn handle_news(&self, of: &IncarnationId, news: LinkNews) {
        let Some(local) = self.local.upgrade() else { return };
        match (news, self.link(of)) {
            (LinkNews::Reached, link) if link.as_ref().is_none_or(|link| link.is_silent()) => {
                local.transport.wake_topology_task()
            }
            (LinkNews::Doubt, Some(link)) => link.test(clock::now()),
            (LinkNews::Dead, Some(link)) => link.give_up(clock::now()),
            (LinkNews::Differs, Some(link)) => {
                spawn(async move {
                    let now = clock::now();
                    local.with_sets(now, |it| it.node().compare_with(&link.incarnation_id, now));
                });
            }
            _ => {}
        }
    }
}
