//! Writes the routes of this node's subscribers.

use std::time::Instant;

use rumormq_mqtt::topic::SubscriptionFilter;
use rumormq_wire::gossip::ROUTES_SET;

use super::ReplicatedSets;
use super::interest::SITE_LOCAL_SEQUENCE_BIT;
use super::replication::WhenSettled;

impl ReplicatedSets {
    /// Adds a local subscriber to the routes of the filters in `new`. `is_persistent` says whether its session is persistent.
    /// Returns the sequence number with which [`ReplicatedSets::when_route_replicated`] waits for the routes of all filters in `granted`.
    pub fn add_subscriber_routes(
        &self,
        new: &[SubscriptionFilter],
        granted: &[SubscriptionFilter],
        is_persistent: bool,
        now: Instant,
    ) -> u64 {
        self.with_replication(now, |replication| {
            for filter in new {
                match filter.share {
                    None => {
                        replication.interest.add(&mut replication.node, &filter.filter, is_persistent, now)
                    }
                    Some(_) => {
                        self.context.peers.newcomers.note_known_groups([filter]);
                        replication.refresh_group(filter, &*self.context.host, now);
                    }
                }
            }
            let routes =
                granted.iter().filter_map(|filter| replication.interest.route(&replication.node, filter));
            routes.fold(0, |all, one| {
                (all & !SITE_LOCAL_SEQUENCE_BIT).max(one & !SITE_LOCAL_SEQUENCE_BIT)
                    | (all | one) & SITE_LOCAL_SEQUENCE_BIT
            })
        })
    }

    /// Notes that the session of a subscriber with these filters outlives its connection from now on.
    pub fn make_routes_persistent(&self, filters: &[SubscriptionFilter], now: Instant) {
        self.add_subscriber_routes(filters, &[], true, now);
        self.remove_interest(filters, now);
    }

    /// Removes a subscriber of these filters.
    pub fn remove_interest<'a>(
        &self,
        filters: impl IntoIterator<Item = &'a SubscriptionFilter>,
        now: Instant,
    ) {
        self.with_replication(now, |replication| {
            for filter in filters {
                match filter.share {
                    None => {
                        replication.node.lazily(|node| replication.interest.remove(node, &filter.filter, now))
                    }
                    Some(_) => replication.refresh_group(filter, &*self.context.host, now),
                }
            }
        });
    }

    /// Updates these shared subscriptions, because members have connected or disconnected.
    pub fn refresh_groups(&self, shares: &[SubscriptionFilter], now: Instant) {
        self.with_replication(now, |replication| {
            for share in shares {
                replication.refresh_group(share, &*self.context.host, now);
            }
        });
    }

    /// Calls `then` when a SUBACK for the route `sequence` is [true](super::held_acks). The argument is the number of slow or
    /// distant members that lack the route.
    pub fn when_route_replicated(&self, sequence: u64, now: Instant, then: WhenSettled) {
        self.with_replication(now, |replication| {
            replication.when_change_replicated(ROUTES_SET, sequence, now, (then, true))
        });
    }
}
