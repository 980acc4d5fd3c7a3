//! The routes of ended sessions. Removing 100,000 subscriptions takes a third of a second, in which no other client
//! should have to wait. So most of them are removed later, a few at a time. Each new subscription removes one, too.
//! So they cannot pile up, however fast clients subscribe and leave.

use std::sync::Arc;
use std::time::Instant;

use parking_lot::Mutex;
use rumormq_machine::clock;
use rumormq_mqtt::topic::SubscriptionFilter;
use tokio::sync::Notify;

use super::Routing;
use crate::broker::client::{Client, Subscriber};

/// How many routes are removed when a session ends.
const ROUTES_REMOVED_INLINE_MAX: usize = 64;
/// How many leftover routes of ended sessions the background task removes before it yields.
const LEFTOVER_ROUTES_PER_YIELD: usize = 16;

/// Subscriptions of ended sessions that are still routed. Their clients get nothing any more.
#[derive(Debug, Default)]
pub(crate) struct EndedSessionRoutes {
    routes: Mutex<Vec<(Subscriber, Vec<SubscriptionFilter>)>>,
    are_there: Notify,
}

impl Routing {
    /// Removes the subscriptions of an ended session. If it has many, some are left for
    /// [`Routing::run_leftover_route_cleanup`].
    pub(crate) fn unroute_all(
        &self,
        client: &Arc<Client>,
        filters: impl Iterator<Item = SubscriptionFilter>,
        now: Instant,
    ) {
        // Shared and exclusive subscriptions end at once: the ended session must not be chosen as a group's member, or
        // block an exclusive filter.
        let (mut first, mut rest): (Vec<_>, Vec<_>) = filters.partition(|filter| filter.share.is_some());
        rest.iter().for_each(|filter| self.release_exclusive(filter, client, now));
        first.extend(rest.drain(rest.len().saturating_sub(ROUTES_REMOVED_INLINE_MAX)..));
        let subscriber = Subscriber(client.clone());
        self.unroute_some(&subscriber, &first, now);
        if !rest.is_empty() {
            self.leftover_routes.routes.lock().push((subscriber, rest));
            self.leftover_routes.are_there.notify_one();
        }
    }

    /// Removes the routes that ended sessions have left, for as long as the node runs.
    pub async fn run_leftover_route_cleanup(&self) {
        loop {
            self.leftover_routes.are_there.notified().await;
            while self.remove_some_leftovers(LEFTOVER_ROUTES_PER_YIELD, clock::now()) {
                tokio::task::yield_now().await;
            }
        }
    }

    /// Removes `count` of the routes that ended sessions have left. Returns `false` if there were fewer.
    pub(crate) fn remove_some_leftovers(&self, mut count: usize, now: Instant) -> bool {
        while count > 0 {
            let mut routes = self.leftover_routes.routes.lock();
            let Some((subscriber, rest)) = routes.last_mut() else { return false };
            let (subscriber, filters) =
                (subscriber.clone(), rest.split_off(rest.len().saturating_sub(count)));
            routes.pop_if(|(_, rest)| rest.is_empty());
            drop(routes);
            self.unroute_some(&subscriber, &filters, now);
            debug_assert!(!filters.is_empty(), "a session without leftover routes is still listed");
            count -= filters.len();
        }
        true
    }

    fn unroute_some(&self, subscriber: &Subscriber, filters: &[SubscriptionFilter], now: Instant) {
        filters.iter().for_each(|filter| self.unroute(filter, subscriber));
        self.remove_interest(filters, now);
    }
}

#[cfg(test)]
mod tests {
    use rumormq_mqtt::codec::packet::{PropertySet, QoS};

    use super::*;
    use crate::broker::tests::{broker, connect_with, handle, plain, subscribe_to};

    #[test]
    fn an_ended_session_is_unrouted_step_by_step() {
        let (broker, now) = (broker(), Instant::now());
        let client = connect_with(&broker, true, PropertySet::EMPTY).client;
        let filters = |count: usize| {
            let texts = (0..count).map(|number| format!("t/{number}")).chain(["$share/g/t".into()]);
            texts.map(|text| SubscriptionFilter::parse(&text).expect("a filter"))
        };
        for filter in filters(3 * ROUTES_REMOVED_INLINE_MAX) {
            broker.routing.route(&filter, Subscriber(client.clone()), plain(QoS::AtMostOnce), true);
        }
        let count = || broker.router.filter_count();
        assert_eq!(count(), 3 * ROUTES_REMOVED_INLINE_MAX + 1);
        broker.routing.unroute_all(&client, filters(3 * ROUTES_REMOVED_INLINE_MAX), now);
        assert_eq!(count(), 2 * ROUTES_REMOVED_INLINE_MAX);
        assert!(broker.routing.remove_some_leftovers(ROUTES_REMOVED_INLINE_MAX, now));
        assert_eq!(count(), ROUTES_REMOVED_INLINE_MAX);
        handle(&broker, &mut connect_with(&broker, true, PropertySet::EMPTY), subscribe_to("new"));
        assert_eq!(count(), ROUTES_REMOVED_INLINE_MAX, "a new route takes the place of an old one");
        assert!(!broker.routing.remove_some_leftovers(ROUTES_REMOVED_INLINE_MAX, now));
        assert_eq!(count(), 1);
    }
}
