//! Serves newcomers, the members and groups that appeared while this node was
//! down. They get the publishes that this node has kept in its stream to itself.

use std::sync::Arc;
use std::time::Instant;

use rumormq_custody::{CatchUpStreamSelection, SessionStreamPosition};
use rumormq_gossip::NodeName;
use rumormq_machine::{clock, spawn};
use rumormq_mqtt::topic::SubscriptionFilter;
use rumormq_stream::{MissedPublishScan, grace_period};
use rumormq_wire::origin_id_of;

use super::inherited::ForwardStreamId;
use super::streams::ForwardStreams;
use crate::cluster::host::SharedMessage;

impl ForwardStreams {
    /// Notes that a group has members on another node. If the group appeared while this node was down, it is given the
    /// matching publishes that this node has kept.
    pub fn note_remote_shared_group(self: &Arc<Self>, group: &SubscriptionFilter) {
        if let Some(has_served) = self.context.peers.newcomers.handle_group(group) {
            spawn(self.clone().replay_kept_publishes_to_group(Arc::new(group.clone()), has_served));
        }
    }

    /// Gives a group the matching publishes that this node's earlier incarnations have kept in their streams to
    /// themselves. With `has_served`, the stream of the current incarnation is searched, too.
    async fn replay_kept_publishes_to_group(
        self: Arc<Self>,
        group: Arc<SubscriptionFilter>,
        has_served: bool,
    ) {
        grace_period::wait_for_publishes_being_routed().await;
        let me = self.context.me();
        let wanted = CatchUpStreamSelection {
            to: me.name.to_string(),
            position: SessionStreamPosition::default(),
            filters: [group.filter.clone()].into(),
        };
        let earlier = self.inherited_origins().into_iter().filter(|it| it.name == me.name && *it != me);
        let starts = earlier.chain(has_served.then(|| me.clone()));
        for kept in
            starts.map(|start| self.forwards_after(origin_id_of(&start), &me.name, 0)).collect::<Vec<_>>()
        {
            let mut scan = MissedPublishScan::new(me.name.clone(), &[]);
            scan.add(&wanted, kept);
            while let Some(entry) = scan.next(self.context.blocks()).await {
                self.context.host.share_again(
                    vec![SharedMessage::new(entry.message, group.clone(), 0)],
                    None,
                    clock::now(),
                );
            }
        }
    }

    /// Gives members that joined while this node was down the publishes kept by its earlier incarnations. Members whose
    /// routes have arrived are switched to normal routing. Called periodically, and before [`NewMembersAndGroups::end`](rumormq_network::NewMembersAndGroups::end).
    pub fn review_newcomers(&self, has_routes: impl Fn(&NodeName) -> bool, now: Instant) {
        let (peers, me) = (&self.context.peers, self.context.me());
        let Some((unserved, unrouted)) = peers.newcomers.poll() else { return };
        for to in unserved {
            for origin in self.inherited_origins().into_iter().filter(|it| it.name == me.name && *it != me) {
                let (kept, name) = (
                    self.forwards_after(origin_id_of(&origin), &me.name, 0),
                    ForwardStreamId { origin, to: to.clone() },
                );
                kept.into_iter().for_each(|forwards| self.inherit_all(&name, forwards));
            }
            self.pause_behind_inherited_streams(&me, now);
        }
        for peer in unrouted {
            let name = peer.name();
            if has_routes(name) || peers.find(name).is_none() {
                peers.newcomers.note_routes_arrived(name);
            }
        }
    }
}
