//! Members and groups that have come while this node was down, and of which nobody could tell it at its start.
//!
//! Until its earlier starts are settled, such a node keeps all its publishes in its own stream. A newcomer
//! gets them from there, as if the node had known it all along. Between sites, a subscription counts when it has crossed the
//! line, so a member of another site is no newcomer.

use std::collections::BTreeSet;
use std::sync::Arc;

use parking_lot::Mutex;
use rumormq_gossip::NodeName;

use super::peer::{Destinations, Peer};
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
    pub(crate) fn add_to(&self, to: &mut Destinations) -> impl Sized + use<'_> {
        let expected = self.0.lock();
        for peer in expected.iter().flat_map(|it| &it.unrouted) {
            if to.iter().all(|(other, _)| !Arc::ptr_eq(other, peer)) {
                to.push((peer.clone(), None));
            }
        }
        expected
    }

    /// Notes a group. If it is a newcomer, returns whether this node has served without it.
    pub fn handle_group(&self, group: &SubscriptionFilter) -> Option<bool> {
        self.0.lock().as_mut().and_then(|it| it.groups.insert(group.clone()).then_some(it.own.is_some()))
    }

    /// Returns whether [`Newcomers::poll`] would return a member.
    pub fn has_any(&self) -> bool {
        self.0.lock().as_ref().is_some_and(|it| !it.unserved.is_empty() || !it.unrouted.is_empty())
    }

    /// Returns the members that have come since the last call, and all newcomers that still get every publish.
    pub fn poll(&self) -> Option<(Vec<NodeName>, Vec<Arc<Peer>>)> {
        self.0.lock().as_mut().map(|it| (std::mem::take(&mut it.unserved), it.unrouted.clone()))
    }

    /// Notes that a newcomer gets publishes by its routes from now on.
    pub fn note_routed(&self, name: &NodeName) {
        self.0.lock().iter_mut().for_each(|it| it.unrouted.retain(|other| other.name() != name));
    }
}
