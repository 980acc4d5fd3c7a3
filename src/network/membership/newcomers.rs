//! Newcomers: members and groups that appeared while this node was down, and of which no peer could tell it at its
//! start.
//!
//! Until the sessions of its earlier incarnations are accounted for, such a node keeps all its publishes in a stream to
//! itself. A newcomer gets them from there, as if the node had known it all along. Between sites, a subscription counts
//! only when it has crossed the WAN link, so a member of another site is no newcomer.

use std::collections::BTreeSet;
use std::sync::Arc;

use parking_lot::Mutex;
use rumormq_gossip::NodeName;
use rumormq_mqtt::topic::SubscriptionFilter;
use rumormq_storage::backlog::MessageEvent;

use super::peer::{Destinations, Peer};

/// Tracks the members and groups that appeared while this node was down, so that they get the publishes since its
/// start. It is `None` once the node has caught up. The locks of peers are taken under this one.
#[derive(Debug)]
pub struct NewMembersAndGroups(Mutex<Option<NewMembersAndGroupsState>>);

#[derive(Debug, Default)]
struct NewMembersAndGroupsState {
    /// This node as its own peer, whose stream keeps all publishes. Set once the node serves without a member's routes.
    own: Option<Arc<Peer>>,
    /// The members and the groups that were known at the start, or have been handled since.
    members: BTreeSet<NodeName>,
    groups: BTreeSet<SubscriptionFilter>,
    /// The newly discovered members that get all publishes, because their routes have not arrived yet.
    unrouted: Vec<Arc<Peer>>,
    /// The newly discovered members that have still to get the publishes which this node's earlier incarnations kept.
    unserved: Vec<NodeName>,
}

impl NewMembersAndGroups {
    /// Creates the state of a node that starts, and knows these members.
    pub(crate) fn new(members: impl Iterator<Item = NodeName>) -> NewMembersAndGroups {
        NewMembersAndGroups(Mutex::new(Some(NewMembersAndGroupsState {
            members: members.collect(),
            ..NewMembersAndGroupsState::default()
        })))
    }

    /// Notes groups that the node has known before its start, or that have members here.
    pub fn note_known_groups<'a>(&self, groups: impl IntoIterator<Item = &'a SubscriptionFilter>) {
        if let Some(expected) = &mut *self.0.lock() {
            expected.groups.extend(groups.into_iter().cloned());
        }
    }

    /// Notes that this node serves clients without a member's routes, and keeps all publishes in the stream of `own`.
    pub fn begin(&self, own: &Arc<Peer>) {
        self.0.lock().iter_mut().for_each(|expected| expected.own = Some(own.clone()));
    }

    /// Notes that the node has caught up with its cluster.
    pub fn end(&self) {
        *self.0.lock() = None;
    }

    /// Handles a new peer of this site, whose stream is empty. If this node did not know the peer at its start, the
    /// peer gets the publishes that were kept since.
    pub fn handle_peer(&self, peer: &Arc<Peer>) {
        let Some(expected) = &mut *self.0.lock() else { return };
        if expected.members.insert(peer.name().clone()) {
            expected.unserved.push(peer.name().clone());

            if let Some(kept) = expected.own.as_ref().map(|own| own.stream().forwards_after(0)) {
                peer.stream().append(kept);
                MessageEvent::forwarded(peer.name().as_str(), || peer.stream().publishes(0..=u64::MAX));
                expected.unrouted.push(peer.clone());
            }
        }
    }

    /// Adds the newly discovered members whose routes are missing to a publish's destinations. Returns a lock guard,
    /// which keeps further such members from being registered meanwhile.
    #[cold]
    pub fn add_to(&self, to: &mut Destinations) -> impl Sized + use<'_> {
        let expected = self.0.lock();
        for peer in expected.iter().flat_map(|it| &it.unrouted) {
            if to.iter().all(|(other, _)| !Arc::ptr_eq(other, peer)) {
                to.push((peer.clone(), None));
            }
        }
        expected
    }

    /// Notes a group. If this node is still catching up and did not know the group, returns whether the node has
    /// already served clients without it. Returns `None` otherwise.
    pub fn handle_group(&self, group: &SubscriptionFilter) -> Option<bool> {
        self.0.lock().as_mut().and_then(|it| it.groups.insert(group.clone()).then_some(it.own.is_some()))
    }

    /// Returns whether [`NewMembersAndGroups::poll`] would return a member.
    pub fn has_any(&self) -> bool {
        self.0.lock().as_ref().is_some_and(|it| !it.unserved.is_empty() || !it.unrouted.is_empty())
    }

    /// Returns the members discovered since the last call, and those that get every publish for lack of their routes.
    /// Returns `None` once this node has caught up.
    pub fn poll(&self) -> Option<(Vec<NodeName>, Vec<Arc<Peer>>)> {
        self.0.lock().as_mut().map(|it| (std::mem::take(&mut it.unserved), it.unrouted.clone()))
    }

    /// Notes that a newly discovered member's routes have arrived, so that it gets only matching publishes from now on.
    pub fn note_routes_arrived(&self, name: &NodeName) {
        self.0.lock().iter_mut().for_each(|it| it.unrouted.retain(|other| other.name() != name));
    }
}
