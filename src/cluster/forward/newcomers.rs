//! Members and groups that have come while this node was down, and of which nobody could tell it at its start.
//!
//! Until its earlier starts are settled, such a node keeps all its publishes in [its own stream](super::own_stream). A newcomer
//! gets them from there, as if the node had known it all along. Between sites, a subscription counts when it has crossed the
//! line, so a member of another site is no newcomer.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Instant;

use parking_lot::Mutex;
use rumormq_gossip::NodeName;

use super::{Destinations, Scan, StreamName, origin_of};
use crate::cluster::Cluster;
use crate::cluster::membership::Peer;
use crate::cluster::shared::SharedMessage;
use crate::custody::{ReadStream, StreamPosition};
use crate::machine::clock;

use crate::topic::SubscriptionFilter;

/// The newcomers of a node, until it needs its own stream no longer. The locks of peers are taken under this one.
#[derive(Debug)]
pub struct Newcomers(Mutex<Option<Expected>>);

#[derive(Debug, Default)]
struct Expected {
    /// The own stream, once the node serves without the routes of a member.
    own: Option<Arc<Peer>>,
    /// The members and the groups that are no newcomers, or have been served.
    members: BTreeSet<NodeName>,
    groups: BTreeSet<SubscriptionFilter>,
    /// The newcomers that get all publishes, because their routes are not here yet.
    unrouted: Vec<Arc<Peer>>,
    /// The newcomers that lack the own streams of earlier starts.
    unserved: Vec<NodeName>,
}

impl Newcomers {
    /// Creates the state of a node that starts, and knows these members.
    pub fn new(members: impl Iterator<Item = NodeName>) -> Newcomers {
        Newcomers(Mutex::new(Some(Expected { members: members.collect(), ..Expected::default() })))
    }

    /// Notes groups that the node has known before its start, or that have members here.
    pub fn note_groups<'a>(&self, groups: impl IntoIterator<Item = &'a SubscriptionFilter>) {
        if let Some(expected) = &mut *self.0.lock() {
            expected.groups.extend(groups.into_iter().cloned());
        }
    }

    /// Notes that the node serves without the routes of a member, and keeps all publishes for `own`.
    pub fn begin(&self, own: &Arc<Peer>) {
        self.0.lock().iter_mut().for_each(|expected| expected.own = Some(own.clone()));
    }

    /// Notes that the node has caught up with its cluster.
    pub fn end(&self) {
        *self.0.lock() = None;
    }

    /// Handles a peer of this site whose stream is new and empty.
    pub fn handle_peer(&self, peer: &Arc<Peer>) {
        let Some(expected) = &mut *self.0.lock() else { return };
        if expected.members.insert(peer.name().clone()) {
            expected.unserved.push(peer.name().clone());

            if let Some(kept) = expected.own.as_ref().map(|own| own.stream().forwards_after(0)) {
                peer.stream().append(kept);
                expected.unrouted.push(peer.clone());
            }
        }
    }

    /// Adds the newcomers to the destinations of a publish for the own stream. No further one comes until the result is dropped.
    #[cold]
    pub(super) fn add_to(&self, to: &mut Destinations) -> impl Sized + use<'_> {
        let expected = self.0.lock();
        for peer in expected.iter().flat_map(|it| &it.unrouted) {
            if to.iter().all(|(other, _)| !Arc::ptr_eq(other, peer)) {
                to.push((peer.clone(), None));
            }
        }
        expected
    }
}

/// Handles the members of a group on another node.
pub fn meet_group(cluster: &Arc<Cluster>, group: &SubscriptionFilter) {
    let Some(expected) = &mut *cluster.context.peers.newcomers.0.lock() else { return };
    if expected.groups.insert(group.clone()) {
        tokio::spawn(share_kept(cluster.clone(), Arc::new(group.clone()), expected.own.is_some()));
    }
}

/// Gives a group its messages in the own streams of earlier starts, and with `has_served` in that of this one.
async fn share_kept(cluster: Arc<Cluster>, group: Arc<SubscriptionFilter>, has_served: bool) {
    super::wait().await;
    let (streams, me) = (&cluster.streams, cluster.sets.me());
    let wanted = ReadStream {
        to: me.name.to_string(),
        position: StreamPosition::default(),
        filters: [group.filter.clone()].into(),
    };
    let earlier = streams.inherited_origins().into_iter().filter(|it| it.name == me.name && *it != me);
    let starts = earlier.chain(has_served.then(|| me.clone()));
    for kept in starts.map(|start| streams.forwards_after(origin_of(&start), &me.name, 0)).collect::<Vec<_>>()
    {
        let mut scan = Scan::new(me.name.clone(), &[]);
        scan.add(&wanted, kept);
        while let Some(entry) = scan.next(cluster.context.blocks()).await {
            cluster.context.host.share_again(
                vec![SharedMessage::new(entry.message, group.clone(), 0)],
                None,
                clock::now(),
            );
        }
    }
}

/// Gives newcomers the own streams of earlier starts, and leaves those with routes to the trie. Called periodically, and before
/// [`Newcomers::end`].
pub fn tick(cluster: &Cluster, now: Instant) {
    let (streams, peers, me) = (&cluster.streams, &cluster.context.peers, cluster.sets.me());
    let take = |it: &mut Expected| (std::mem::take(&mut it.unserved), it.unrouted.clone());
    let Some((unserved, unrouted)) = peers.newcomers.0.lock().as_mut().map(take) else { return };
    for to in unserved {
        for origin in streams.inherited_origins().into_iter().filter(|it| it.name == me.name && *it != me) {
            let (kept, name) = (
                streams.forwards_after(origin_of(&origin), &me.name, 0),
                StreamName { origin, to: to.clone() },
            );
            kept.into_iter().for_each(|forwards| streams.inherit_all(&name, forwards));
        }
        streams.keep_order(&me, now);
    }
    for peer in unrouted {
        let name = peer.name();
        if cluster.sets.is_unknown(name)
            || cluster.sets.knows_routes_of(name, now)
            || peers.find(name).is_none()
        {
            peers
                .newcomers
                .0
                .lock()
                .iter_mut()
                .for_each(|it| it.unrouted.retain(|other| other.name() != name));
        }
    }
}
