//! The routes of ended sessions. Removing 100,000 subscriptions takes a third of a second, in which no other client
//! should have to wait. So most of them are removed later, a few at a time.

use std::sync::Arc;
use std::time::Instant;

use parking_lot::Mutex;
use tokio::sync::Notify;

use super::Routing;
use super::client::Client;
use super::subscriber::Subscriber;
use crate::topic::SubscriptionFilter;

/// How many routes are removed at a time.
const AT_ONCE: usize = 64;

/// Subscriptions of ended sessions that are still routed. Their clients get nothing any more.
#[derive(Debug, Default)]
pub(super) struct LeftoverRoutes {
    routes: Mutex<Vec<(Subscriber, Vec<SubscriptionFilter>)>>,
    are_there: Notify,
}

impl Routing {
    /// Removes the subscriptions of an ended session. If it has many, some are left for
    /// [`Routing::remove_leftovers`].
    pub(super) fn unroute_all(
        &self,
        client: &Arc<Client>,
        filters: impl Iterator<Item = SubscriptionFilter>,
        now: Instant,
    ) {
        // The client must not be chosen as a member, or keep others from an exclusive subscription.
        let (mut first, mut rest): (Vec<_>, Vec<_>) = filters.partition(|filter| filter.share.is_some());
        rest.iter().for_each(|filter| self.release_exclusive(filter, client, now));
        first.extend(rest.drain(rest.len().saturating_sub(AT_ONCE)..));
        let subscriber = Subscriber(client.clone());
        self.unroute_some(&subscriber, &first, now);
        if !rest.is_empty() {
            self.leftover_routes.routes.lock().push((subscriber, rest));
            self.leftover_routes.are_there.notify_one();
        }
    }

    /// Removes the routes that ended sessions have left, for as long as the node runs.
    pub async fn remove_leftovers(&self) {
        loop {
            self.leftover_routes.are_there.notified().await;
            while self.remove_some_leftovers(Instant::now()) {
                tokio::task::yield_now().await;
            }
        }
    }

    /// Returns whether there are more.
    fn remove_some_leftovers(&self, now: Instant) -> bool {
        let (subscriber, filters) = {
            let mut routes = self.leftover_routes.routes.lock();
            let Some((subscriber, rest)) = routes.last_mut() else { return false };
            let next = (subscriber.clone(), rest.split_off(rest.len().saturating_sub(AT_ONCE)));
            if rest.is_empty() {
                routes.pop();
            }
            next
        };
        self.unroute_some(&subscriber, &filters, now);
        true
    }

    fn unroute_some(&self, subscriber: &Subscriber, filters: &[SubscriptionFilter], now: Instant) {
        filters.iter().for_each(|filter| self.unroute(filter, subscriber));
        self.remove_interest(filters, now);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::broker::tests::{broker, connect_with};
    use crate::codec::packet::{PropertySet, QoS};
    use crate::router::tests::plain;

    #[test]
    fn an_ended_session_is_unrouted_step_by_step() {
        let (broker, now) = (broker(), Instant::now());
        let client = connect_with(&broker, true, PropertySet::EMPTY).client;
        let filters = |count: usize| {
            let texts = (0..count).map(|number| format!("t/{number}")).chain(["$share/g/t".into()]);
            texts.map(|text| SubscriptionFilter::parse(&text).expect("a filter"))
        };
        for filter in filters(3 * AT_ONCE) {
            broker.routing.route(&filter, Subscriber(client.clone()), plain(QoS::AtMostOnce), true);
        }
        let count = || broker.routing.filter_count();
        assert_eq!(count(), 3 * AT_ONCE + 1);
        broker.routing.unroute_all(&client, filters(3 * AT_ONCE), now);
        assert_eq!(count(), 2 * AT_ONCE);
        assert!(broker.routing.remove_some_leftovers(now));
        assert_eq!(count(), AT_ONCE);
        assert!(broker.routing.remove_some_leftovers(now) && !broker.routing.remove_some_leftovers(now));
        assert_eq!(count(), 0);
    }
}
