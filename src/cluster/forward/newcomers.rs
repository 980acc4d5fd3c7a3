//! Gives [newcomers](crate::cluster::membership::Newcomers) the publishes from this node's own stream.

use std::sync::Arc;
use std::time::Instant;

use rumormq_gossip::NodeName;

use super::inherited::StreamName;
use super::streams::Streams;
use crate::cluster::host::SharedMessage;
use crate::cluster::stream::{Scan, grace_period};
use crate::cluster::wire::origin_of;
use crate::custody::{ReadStream, StreamPosition};
use crate::machine::{clock, spawn};
use crate::topic::SubscriptionFilter;

impl Streams {
    /// Handles the members of a group on another node.
    pub fn meet_group(self: &Arc<Self>, group: &SubscriptionFilter) {
        if let Some(has_served) = self.context.peers.newcomers.handle_group(group) {
            spawn(self.clone().share_kept(Arc::new(group.clone()), has_served));
        }
    }

    /// Gives a group its messages in the own streams of earlier starts, and with `has_served` in that of this one.
    async fn share_kept(self: Arc<Self>, group: Arc<SubscriptionFilter>, has_served: bool) {
        grace_period::wait().await;
        let me = self.context.me();
        let wanted = ReadStream {
            to: me.name.to_string(),
            position: StreamPosition::default(),
            filters: [group.filter.clone()].into(),
        };
        let earlier = self.inherited_origins().into_iter().filter(|it| it.name == me.name && *it != me);
        let starts = earlier.chain(has_served.then(|| me.clone()));
        for kept in
            starts.map(|start| self.forwards_after(origin_of(&start), &me.name, 0)).collect::<Vec<_>>()
        {
            let mut scan = Scan::new(me.name.clone(), &[]);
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

    /// Gives newcomers the own streams of earlier starts, and leaves those with routes to the trie. Called periodically, and before
    /// [`Newcomers::end`].
    pub fn review_newcomers(&self, has_routes: impl Fn(&NodeName) -> bool, now: Instant) {
        let (peers, me) = (&self.context.peers, self.context.me());
        let Some((unserved, unrouted)) = peers.newcomers.poll() else { return };
        for to in unserved {
            for origin in self.inherited_origins().into_iter().filter(|it| it.name == me.name && *it != me) {
                let (kept, name) = (
                    self.forwards_after(origin_of(&origin), &me.name, 0),
                    StreamName { origin, to: to.clone() },
                );
                kept.into_iter().for_each(|forwards| self.inherit_all(&name, forwards));
            }
            self.keep_order(&me, now);
        }
        for peer in unrouted {
            let name = peer.name();
            if has_routes(name) || peers.find(name).is_none() {
                peers.newcomers.note_routed(name);
            }
        }
    }
}
