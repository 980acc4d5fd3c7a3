//! Messages of shared subscriptions between nodes: to which node each was sent, which nodes have them, and which have
//! to go to another member.

use std::sync::Arc;
use std::time::Instant;

use parking_lot::Mutex;
use rumormq_gossip::ReplicaId;

use super::SharedMessage;
use super::share_reports::ShareReport;
use super::unacknowledged_shares::UnacknowledgedShares;
use crate::backlog::LossReason;
use crate::cluster::membership::{Peer, PeerOrigin};
use crate::cluster::{Cluster, ClusterContext};
use crate::message::{DeliveryToken, PortableToken, ShareOutcome, TokenOrigin};
use crate::router::{Choice, PeerIndex};
use crate::topic::SubscriptionFilter;

/// Most messages of one shared subscription that stop waiting in one round.
const RETRIES: usize = 1000;

impl ClusterContext {
    /// Returns the number that stands for this node's name, as
    /// [`PeerMembers::identity`](crate::router::PeerMembers::identity) does for other nodes.
    pub fn identity(&self) -> u64 {
        self.identity
    }

    /// Returns the replica that an index in a match stands for, with its peer, if it can be reached now.
    pub fn reached(&self, index: PeerIndex) -> Option<(ReplicaId, Arc<Peer>)> {
        self.peers.entry(index).filter(|(replica, peer)| peer.is_reachable_as(replica))
    }

    /// Returns whether [`ClusterContext::reached`] would return a replica.
    pub fn reaches(&self, index: PeerIndex) -> bool {
        self.peers.reaches(index)
    }
}

/// Copies of messages that members of shared subscriptions have on other nodes, and messages that wait for a member.
pub struct SharedCopies {
    pub(super) context: Arc<ClusterContext>,
    /// No other lock is taken while this is held.
    pub(super) table: Mutex<UnacknowledgedShares>,
}

impl SharedCopies {
    pub(crate) fn new(context: Arc<ClusterContext>) -> SharedCopies {
        SharedCopies {
            table: Mutex::new(UnacknowledgedShares::new(context.config.max_shared_bytes)),
            context,
        }
    }

    /// Keeps a copy of a message that `holder` gets for one of its members, or that waits for a node with a member.
    /// Returns the number of the copy, and how many older copies were dropped because there was no room.
    pub fn keep(&self, kept: SharedMessage, holder: Option<&ReplicaId>) -> (u64, u64) {
        let (mut table, blocks) = (self.table.lock(), self.context.blocks());
        table.limit_to(blocks.budget().memory);
        let waiting = table.waiting.count() + usize::from(holder.is_none());
        let kept = table.keep(kept, holder);
        blocks.losses.note(
            LossReason::Limit,
            "shared subscriptions",
            waiting.saturating_sub(table.waiting.count()) as u64,
        );
        kept
    }

    /// Returns the number of shared messages that no member has acknowledged, as far as this node keeps copies of them.
    pub fn unacknowledged_shares(&self) -> usize {
        self.table.lock().count()
    }

    /// Handles a report of another node on the messages that it got for its members.
    pub(crate) fn handle_share_report(&self, from: &ReplicaId, report: &ShareReport, now: Instant) {
        let mut returned = Vec::new();
        let mut table = self.table.lock();
        for &(copy, outcome) in &report.outcomes {
            returned.extend(table.handle_report(from, copy, outcome));
        }
        drop(table);
        if !returned.is_empty() {
            self.context.host.share_again(returned, Some(from), now);
        }
    }
}

impl Cluster {
    /// Accepts the delivery token of a message that has arrived from another node with its session. The origin of the
    /// message is told that this node has it now.
    pub fn accept_token(&self, portable: PortableToken) -> DeliveryToken {
        let share = Arc::new(portable.share);
        let Some((replica, copy)) = portable.copy else { return DeliveryToken::local(share) };
        if replica == self.sets.me() {
            // The message came from this node, and the session that has arrived contains it. No copy is needed.
            self.shared.table.lock().forget(copy);
            return DeliveryToken::local(share);
        }
        match self.context.peers.find(&replica.name) {
            Some(peer) => {
                let origin = PeerOrigin { peer, replica };
                origin.report(copy, ShareOutcome::Moved);
                DeliveryToken::of_copy(share, Arc::new(origin), copy)
            }
            None => DeliveryToken::local(share),
        }
    }

    /// Chooses other members for messages whose node is gone, and tries again to find members for those that wait.
    pub(crate) fn share_again(&self, now: Instant) {
        let (holders, waiting): (Vec<ReplicaId>, Vec<Arc<SubscriptionFilter>>) = {
            let table = self.shared.table.lock();
            let waiting = table.waiting.shares().cloned().collect();
            (table.holders().cloned().collect(), waiting)
        };
        for holder in holders {
            let kept = match self.sets.is_gone(&holder) {
                true => {
                    let held = self.shared.table.lock().take_held(&holder);
                    if let Some(peer) = self.context.peers.find(&holder.name) {
                        peer.stream().revoke(|copy| held.contains_key(&copy));
                    }
                    held.into_values().collect()
                }
                false => match self.context.peers.find(&holder.name).map(|peer| peer.stream().take_lost()) {
                    Some(lost) if !lost.is_empty() => self.shared.table.lock().take_copies(&holder, &lost),
                    _ => continue,
                },
            };
            if !kept.is_empty() {
                tracing::info!(%holder, messages = kept.len(), "shared messages go to other members");
                self.context.host.share_again(kept, Some(&holder), now);
            }
        }
        for share in waiting {
            // As long as the oldest message finds no member, the others need not try.
            let take = |count| self.shared.table.lock().take_waiting(&share, count);
            let oldest = take(1);
            let place = oldest.first().and_then(|message| message.waits_as);
            self.context.host.share_again(oldest, None, now);
            if self.shared.table.lock().waiting.first_for(&share) != place {
                self.context.host.share_again(take(RETRIES - 1), None, now);
            }
        }
    }
}

/// Returns the number that stands for a node's name in [`Choice`]s.
pub fn identity_of(name: &str) -> u64 {
    Choice::key_of(name)
}
