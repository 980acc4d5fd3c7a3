//! Carries messages between nodes about leases (attempts to have a queue's job done) and about idle members of groups.
//! The broker makes all decisions.

use rumormq_gossip::IncarnationId;
use rumormq_mqtt::message::{JobLeaseId, SharedDeliveryOutcome};
use rumormq_mqtt::topic::SubscriptionFilter;
use rumormq_router::PeerGroupMembers;
use rumormq_wire::forward::append_small_frame;
use rumormq_wire::{GroupMemberLoad, GroupRebalanceMessage, kind};

use super::SharedMessageStore;

impl SharedMessageStore {
    /// Passes those outcomes to the broker that concern queue jobs sent to workers. Other outcomes are ignored.
    pub(super) fn report_leases(
        &self,
        from: &IncarnationId,
        outcomes: impl IntoIterator<Item = (u64, SharedDeliveryOutcome)>,
    ) {
        let of_lease = |(copy, outcome)| Some((JobLeaseId::of_copy(copy)?, outcome));
        let reports: Vec<_> = outcomes.into_iter().filter_map(of_lease).collect();
        if !reports.is_empty() {
            self.context.host.handle_lease_reports(from, reports);
        }
    }

    /// Tells the broker that queue jobs have come back, because they were dropped from the streams to their workers'
    /// nodes.
    pub(super) fn report_lost_leases(&self) {
        let lost: Vec<u64> =
            self.context.peers.all().iter().flat_map(|it| it.stream().take_lost_leases()).collect();
        self.report_leases(
            &self.context.me(),
            lost.into_iter().map(|copy| (copy, SharedDeliveryOutcome::Returned)),
        );
    }

    /// Removes the queue jobs with these leases from the stream to `node`. `leases` must be sorted.
    pub fn revoke_leases(&self, node: &IncarnationId, leases: &[JobLeaseId]) {
        if let Some(peer) = self.context.peers.find(&node.name) {
            peer.stream()
                .revoke(|copy| JobLeaseId::of_copy(copy).is_some_and(|it| leases.binary_search(&it).is_ok()));
        }
    }

    /// Returns whether a node of this name is a member, reachable or not.
    pub fn knows(&self, node: &IncarnationId) -> bool {
        self.context.peers.find(&node.name).is_some()
    }

    /// Tells the other nodes with connected members of a group that its messages wait here. Other sites are told only
    /// if the members here are stalled.
    pub fn announce_group_backlog(
        &self,
        share: &SubscriptionFilter,
        peers: &[PeerGroupMembers],
        load: GroupMemberLoad,
    ) {
        let with_members = peers.iter().filter(|it| it.members.connected > 0);
        for (node, peer) in with_members.filter_map(|it| self.context.reached(it.peer)) {
            if load == GroupMemberLoad::Stalled || !self.context.has_sites() || peer.is_near() {
                self.send_group_member_load(&node, share, load);
            }
        }
    }

    /// Tells a node the load of the members that a group has on this one.
    pub fn send_group_member_load(
        &self,
        to: &IncarnationId,
        share: &SubscriptionFilter,
        members: GroupMemberLoad,
    ) {
        if let Some(peer) = self.context.peers.find(&to.name) {
            peer.send(to, |out| {
                append_small_frame(
                    out,
                    kind::REBALANCE,
                    &GroupRebalanceMessage { share: share.clone(), members },
                )
            });
        }
    }
}
