//! The groups of shared subscriptions: which members are connected, how one is chosen, and the messages that wait.

use std::sync::Arc;
use std::time::Instant;

use rumormq_gossip::IncarnationId;
use rumormq_machine::clock;
use rumormq_mqtt::message::QueuedMessage;
use rumormq_mqtt::topic::SubscriptionFilter;
use rumormq_router::{GroupMemberSelector, PeerGroupMembers, ShareGroup, Strategy};

use super::ShareGroups;
use crate::broker::client::{Client, ClientGuard, Subscriber};
use crate::cluster::delivery::shared::SharedMessageKeepResult;
use crate::cluster::host::SharedMessage;

impl ShareGroups {
    /// Returns the group of a shared subscription, if it has a member on any node.
    pub(crate) fn group(&self, share: &SubscriptionFilter) -> Option<Arc<ShareGroup<Subscriber>>> {
        self.router.group(share.share.as_ref()?, &share.filter)
    }

    /// Sets the members that a group has on a peer. If one of them is connected, the messages that are queued for
    /// offline members on this node will be reassigned.
    pub(crate) fn set_peer_members(&self, share: &SubscriptionFilter, members: PeerGroupMembers) {
        let Some(name) = &share.share else { return };
        self.router.set_peer_members(name, &share.filter, members);
        if members.members.connected > 0 && self.group(share).is_some_and(|group| !group.offline.is_empty()) {
            self.held.note(share, clock::now());
        }
    }

    /// Tells the client's groups that its connection has opened or closed. Returns the client's shared subscriptions.
    pub(crate) fn note_presence(&self, client: &Arc<Client>, now: Instant) -> Vec<SubscriptionFilter> {
        let _changing = client.lock_subscription_changes();
        let state = client.lock();
        let connected = state.attachment.is_some();
        let shared = state.record.subscriptions.keys().filter(|filter| filter.share.is_some());
        let shared: Vec<SubscriptionFilter> = shared.cloned().collect();
        drop(state);
        if shared.is_empty() {
            return shared;
        }
        let (subscriber, now_ms) = (Subscriber(client.clone()), clock::cluster_ms());
        for SubscriptionFilter { share, filter } in &shared {
            if let Some(name) = share {
                self.router.set_connected(name, filter, &subscriber, connected, now_ms);
            }
        }
        if let Some(cluster) = self.context.cluster() {
            cluster.sets.refresh_groups(&shared, now);
        }
        shared
    }

    /// Takes the shared messages out of a session that ends, so that others can get them. `state` is its client's
    /// locked state.
    pub(crate) fn take_shared(&self, state: &mut ClientGuard<'_>) -> Vec<QueuedMessage> {
        let shares = state.session.shares();
        let taken = if shares.is_empty() { Vec::new() } else { state.session.take_shared(&shares) };
        state.session.settle_inflight_messages();
        taken
    }

    /// Keeps a message that is sent to the node `holder`, in case it comes back undelivered. Without a holder, adds the
    /// message to its group's backlog.
    pub(super) fn keep(
        &self,
        kept: SharedMessage,
        holder: Option<&IncarnationId>,
    ) -> SharedMessageKeepResult {
        let kept =
            self.context.cluster().map(|cluster| cluster.shared.keep(kept, holder)).unwrap_or_default();
        if kept.dropped > 0 {
            self.context
                .metrics
                .messages_dropped
                .with_label_values(&["shared_buffer_full"])
                .inc_by(kept.dropped);
        }
        kept
    }

    /// Returns whether messages wait on this node for the group.
    pub(crate) fn has_backlog(&self, share: &SubscriptionFilter) -> bool {
        self.context.cluster().is_some_and(|cluster| cluster.shared.has_backlog(share))
    }

    /// Returns whether the group has a connected member on any node.
    pub(crate) fn has_any_connected_member(&self, share: &SubscriptionFilter) -> bool {
        self.group(share)
            .is_some_and(|group| !group.connected.is_empty() || self.is_connected_elsewhere(&group))
    }

    pub(super) fn is_connected_elsewhere(&self, group: &ShareGroup<Subscriber>) -> bool {
        let Some(cluster) = self.context.cluster() else { return false };
        group.peers().iter().any(|peer| peer.members.connected > 0 && cluster.context.reaches(peer.peer))
    }

    pub(super) fn choice(&self, key: u64) -> GroupMemberSelector {
        let me = self.context.cluster().map_or(0, |cluster| cluster.context.identity());
        GroupMemberSelector { strategy: self.strategy, key, me }
    }

    pub(super) fn member_selection_hash(&self, topic: &str, from: Option<&Client>) -> u64 {
        match self.strategy {
            Strategy::HashClient => GroupMemberSelector::affinity_key_of(from.map_or("", Client::id)),
            Strategy::HashTopic => GroupMemberSelector::affinity_key_of(topic),
            Strategy::Random | Strategy::RoundRobin | Strategy::LocalFirst | Strategy::Sticky => 0,
        }
    }
}
