//! Exclusive subscriptions, `$exclusive/FILTER`, which only one client in the whole cluster may have at a time.
//!
//! The client that has a subscription is in a replicated set, by filter. If two nodes grant it to two clients, at the
//! same time or on the two sides of a partition, the later claim stays. The other client loses the subscription, and
//! its connection is closed with 0x97, because there is no other way to tell it. When it subscribes again, it is told
//! that another client has the subscription.

use std::collections::HashMap;
use std::collections::hash_map::Entry;
use std::sync::Arc;
use std::time::Instant;

use parking_lot::Mutex;
use rumormq_gossip::Stamp;
use rumormq_mqtt::topic::{SubscriptionFilter, TopicFilter};

use super::Routing;
use crate::broker::client::Client;

const EXCLUSIVE_SUBSCRIPTION_PREFIX: &str = "$exclusive/";

/// The exclusive subscriptions of clients on this node.
#[derive(Debug, Default)]
pub struct ExclusiveSubscriptions {
    /// Whether exclusive subscriptions are enabled.
    on: bool,
    /// The client that has each filter. The lock is held for one access at a time, and no other lock is taken while it
    /// is held.
    holders: Mutex<HashMap<TopicFilter, Arc<Client>>>,
    /// Filters that a client of another node has claimed later than one here. The next tick ends the subscriptions
    /// here.
    lost: Mutex<Vec<TopicFilter>>,
}

/// Another client has the subscription.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ExclusiveSubscriptionTaken;

impl ExclusiveSubscriptions {
    pub fn new(on: bool) -> ExclusiveSubscriptions {
        ExclusiveSubscriptions { on, ..ExclusiveSubscriptions::default() }
    }

    /// Returns the topic filter in the text of a SUBSCRIBE, and whether the subscription is exclusive.
    pub fn split<'a>(&self, text: &'a str) -> (&'a str, bool) {
        match text.strip_prefix(EXCLUSIVE_SUBSCRIPTION_PREFIX).filter(|_| self.on) {
            Some(filter) => (filter, true),
            None => (text, false),
        }
    }

    /// Reserves the filter among the clients of this node. Returns whether the client did not have it yet.
    fn reserve(
        &self,
        filter: &TopicFilter,
        client: &Arc<Client>,
    ) -> Result<bool, ExclusiveSubscriptionTaken> {
        match self.holders.lock().entry(filter.clone()) {
            Entry::Occupied(holder) if Arc::ptr_eq(holder.get(), client) => Ok(false),
            Entry::Occupied(_) => Err(ExclusiveSubscriptionTaken),
            Entry::Vacant(place) => {
                place.insert(client.clone());
                Ok(true)
            }
        }
    }

    /// Ends a reservation of the client. Returns whether there was one.
    fn remove(&self, filter: &TopicFilter, client: &Arc<Client>) -> bool {
        let mut holders = self.holders.lock();
        let is_holder = holders.get(filter).is_some_and(|holder| Arc::ptr_eq(holder, client));
        if is_holder {
            holders.remove(filter);
        }
        is_holder
    }
}

impl Routing {
    /// Handles that a client of another node has claimed a filter that a client of this node had.
    pub(crate) fn handle_exclusive_lost(&self, filter: TopicFilter) {
        self.exclusive.lost.lock().push(filter);
    }

    /// Claims an exclusive subscription for a client, if no other client of a live node has the filter.
    pub(crate) fn claim_exclusive(
        &self,
        filter: &TopicFilter,
        client: &Arc<Client>,
        now: Instant,
    ) -> Result<(), ExclusiveSubscriptionTaken> {
        let new = self.exclusive.reserve(filter, client)?;
        let claimed = self
            .context
            .cluster()
            .is_none_or(|cluster| cluster.sets.claim_exclusive(filter, client.id(), now));
        if !claimed && new {
            self.exclusive.remove(filter, client);
        }
        if claimed { Ok(()) } else { Err(ExclusiveSubscriptionTaken) }
    }

    /// Frees the filter of an ended subscription for other clients, if this client had it exclusively.
    pub(crate) fn release_exclusive(&self, filter: &SubscriptionFilter, client: &Arc<Client>, now: Instant) {
        if self.exclusive.on
            && filter.share.is_none()
            && self.exclusive.remove(&filter.filter, client)
            && let Some(cluster) = self.context.cluster()
        {
            cluster.sets.release_exclusive(&filter.filter, now);
        }
    }

    /// Takes over the exclusive subscriptions of a client whose session has arrived from another node.
    pub(crate) fn take_over_exclusive_subscriptions(&self, client: &Arc<Client>, now: Instant) {
        let Some(cluster) = self.context.cluster().filter(|_| self.exclusive.on) else { return };
        for filter in non_shared_filters(client) {
            if cluster.sets.take_over_exclusive_claim(&filter, client.id(), now) {
                self.exclusive.holders.lock().insert(filter, client.clone());
            }
        }
    }

    /// Returns the exclusive subscriptions of the client.
    pub(crate) fn exclusive_of(&self, client: &Arc<Client>) -> Vec<TopicFilter> {
        if !self.exclusive.on {
            return Vec::new();
        }
        let filters = non_shared_filters(client);
        let holders = self.exclusive.holders.lock();
        let is_held =
            |filter: &TopicFilter| holders.get(filter).is_some_and(|holder| Arc::ptr_eq(holder, client));
        filters.into_iter().filter(is_held).collect()
    }

    /// Restores the exclusive subscriptions that the client had before the node was restarted. Its session had the
    /// claim `stamp`.
    pub(crate) fn restore_exclusive(
        &self,
        client: &Arc<Client>,
        filters: Vec<TopicFilter>,
        stamp: Stamp,
        now: Instant,
    ) {
        for filter in filters.into_iter().filter(|_| self.exclusive.on) {
            if let Some(cluster) = self.context.cluster() {
                cluster.sets.restore_exclusive(&filter, client.id(), stamp, now);
            }
            self.exclusive.holders.lock().insert(filter, client.clone());
        }
    }

    /// Forgets the exclusive subscriptions of a session that moves to another node. They stay claimed in the cluster,
    /// because that node has them now.
    pub(crate) fn hand_over_exclusive(&self, client: &Arc<Client>) {
        if self.exclusive.on {
            for filter in non_shared_filters(client) {
                self.exclusive.remove(&filter, client);
            }
        }
    }

    /// Removes and returns the subscriptions that clients of other nodes have won, each with its client here.
    pub(crate) fn take_lost_exclusive(&self) -> Vec<(TopicFilter, Arc<Client>)> {
        let lost = std::mem::take(&mut *self.exclusive.lost.lock());
        lost.iter().filter_map(|filter| self.exclusive.holders.lock().remove_entry(filter)).collect()
    }
}

/// Returns the client's subscriptions that are not shared. Only these can be exclusive.
fn non_shared_filters(client: &Client) -> Vec<TopicFilter> {
    let state = client.lock();
    let plain = state.record.subscriptions.keys().filter(|filter| filter.share.is_none());
    plain.map(|filter| filter.filter.clone()).collect()
}

#[cfg(test)]
mod tests {
    use rumormq_session::Session;

    use super::*;
    use crate::broker::record::SessionRecord;

    #[test]
    fn the_prefix_counts_only_if_exclusive_subscriptions_are_enabled() {
        assert_eq!(ExclusiveSubscriptions::new(true).split("$exclusive/a/b"), ("a/b", true));
        assert_eq!(ExclusiveSubscriptions::new(true).split("$exclusive"), ("$exclusive", false));
        assert_eq!(ExclusiveSubscriptions::new(false).split("$exclusive/a"), ("$exclusive/a", false));
    }

    #[test]
    fn one_client_at_a_time() {
        let client = |id| Arc::new(Client::new(id, Session::new(Arc::default()), SessionRecord::default()));
        let (exclusive, a, b) = (ExclusiveSubscriptions::new(true), client("a"), client("b"));
        let filter = TopicFilter::parse("x").unwrap();
        assert_eq!(exclusive.reserve(&filter, &a), Ok(true));
        assert_eq!(exclusive.reserve(&filter, &a), Ok(false));
        assert_eq!(exclusive.reserve(&filter, &b), Err(ExclusiveSubscriptionTaken));
        assert!(!exclusive.remove(&filter, &b));
        assert!(exclusive.remove(&filter, &a));
        assert_eq!(exclusive.reserve(&filter, &b), Ok(true));
    }
}
