//! Changes of the configuration while clients are connected: limits, users and rules.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Instant;

use parking_lot::MutexGuard;

use crate::access::AccessConfig;
use crate::broker::batch::Batch;
use crate::broker::client::{Client, Close};
use crate::broker::publish::{Names, Subscriber};
use crate::broker::{Broker, BrokerContext, Limits, Permissions, Routing};
use crate::pki::revocation::Revoked;
use crate::router::MatchOptions;
use crate::topic::SubscriptionFilter;

impl Broker {
    /// Sets the limits for clients that connect from now on. Two things that are set up at the start stay as they are:
    /// the memory for clients that connect, and the strategy of shared subscriptions.
    pub fn replace_limits(&self, limits: Limits) {
        self.context.slow.set_threshold(limits.slow_subscriber_threshold);
        *self.context.limits.write() = Arc::new(limits);
    }

    /// Disconnects the clients whose certificates are revoked. Returns their number. It looks at every session, so it
    /// takes some time.
    pub fn replace_revoked(&self, revoked: Arc<Revoked>) -> usize {
        // A client that connects meanwhile is either found here, or sees the new list.
        *self.permissions.revoked.write() = revoked.clone();
        if revoked.is_empty() {
            return 0;
        }
        let clients = self.sessions.registry.clients();
        clients
            .filter(|client| client.lock().attachment.as_ref().is_some_and(|it| it.end_if_revoked(&revoked)))
            .count()
    }

    /// Applies the current rules to all existing subscriptions. Messages that clients may not read any more are not
    /// delivered, even if they are queued already. If wide subscriptions are refused, such subscriptions end, and their
    /// clients are disconnected, because there is no other way to tell them. Returns the number of ended subscriptions.
    /// It looks at every session, so it takes some time.
    pub fn apply_rules(&self) -> usize {
        let mut batch = Batch::new(Instant::now());
        let ended = self.sessions.registry.clients().map(|client| {
            let refuses = self.permissions.access().refuses_wide_subscriptions();
            let ended = self.apply_rules_to(&client, refuses, &mut batch);
            batch.flush();
            ended
        });
        let ended = ended.sum();
        batch.report(&self.context.metrics);
        ended
    }

    /// Applies the current rules to the client's subscriptions. `refuses` says whether those end that are wider than
    /// the rules. Returns the number of ended subscriptions.
    pub(crate) fn apply_rules_to(&self, client: &Arc<Client>, refuses: bool, batch: &mut Batch) -> usize {
        // A client that subscribes meanwhile has either finished with the former rules, or will be checked with the
        // current ones.
        let changing = client.change_subscriptions();
        self.permissions.identity_for_rules(client);
        let subscriptions = client.lock().record.subscriptions.clone();
        let (mut forbidden, mut changed, mut is_restricted) = (Vec::new(), Vec::new(), false);
        for (filter, subscription) in subscriptions {
            let restricted = self.restriction(client, &filter, subscription.qos).is_some();
            is_restricted |= restricted;
            if restricted && refuses {
                forbidden.push(filter);
            } else if restricted != subscription.restricted {
                changed.push((filter, MatchOptions { restricted, ..subscription }));
            }
        }
        self.routing.change_restrictions(client, changed, batch.now);
        let ended = self.end_forbidden(client, forbidden, changing, batch.now);
        if is_restricted {
            self.withhold_queued(client, batch);
        }
        ended
    }

    /// Ends these subscriptions, and disconnects their client.
    fn end_forbidden(
        &self,
        client: &Arc<Client>,
        forbidden: Vec<SubscriptionFilter>,
        changing: MutexGuard<'_, ()>,
        now: Instant,
    ) -> usize {
        if forbidden.is_empty() {
            return 0;
        }
        let subscriber = Subscriber(client.clone());
        for filter in &forbidden {
            let mut state = client.lock();
            if filter.share.is_none() {
                state.record.owed_retained.forget(&filter.filter);
            }
            state.record.subscriptions.remove(filter);
            drop(state);
            self.routing.unroute(filter, &subscriber);
            self.routing.release_exclusive(filter, client, now);
        }
        self.routing.remove_interest(&forbidden, now);
        drop(changing);
        if let Some(attachment) = &client.lock().attachment {
            attachment.signal.close(Close::Forbidden);
        }
        self.announce_subscriptions(client, &forbidden, now);
        forbidden.len()
    }
}

impl BrokerContext {
    /// Sets the limits for clients that connect to these listeners from now on. The other listeners have those of the
    /// node.
    pub fn replace_listener_limits(&self, limits: HashMap<Arc<str>, Arc<Limits>>) {
        *self.listener_limits.write() = limits;
    }
}

impl Permissions {
    /// Replaces the users and rules. They apply to clients that connect, and to new publishes and subscriptions of all
    /// clients. Call [`Broker::apply_rules`] for existing subscriptions.
    pub fn replace_access(&self, config: AccessConfig) {
        let mut access = self.access.write();
        *access = Arc::new(access.successor(config));
        drop(access);
        self.rules.fetch_add(1, Ordering::Release);
    }
}

impl Routing {
    /// Updates whether these subscriptions of the client are restricted.
    fn change_restrictions(
        &self,
        client: &Arc<Client>,
        changed: Vec<(SubscriptionFilter, MatchOptions)>,
        now: Instant,
    ) {
        let mut groups = Vec::new();
        for (filter, subscription) in changed {
            let mut state = client.lock();
            let Some(known) = state.record.subscriptions.get_mut(&filter) else { continue };
            *known = subscription;
            state.note_record_unsaved();
            let is_connected = state.attachment.is_some();
            drop(state);
            self.route(&filter, Subscriber(client.clone()), subscription, is_connected);
            groups.extend(Some(filter).filter(|filter| filter.share.is_some()));
        }
        if let Some(cluster) = self.context.cluster.get().filter(|_| !groups.is_empty()) {
            cluster.refresh_groups(&groups, now);
        }
    }

    /// Returns the automatic subscriptions of the client, which do not depend on the rules.
    pub(super) fn given_filters(&self, client: &Client) -> HashSet<SubscriptionFilter> {
        if self.auto_subscribe.is_empty() {
            return HashSet::new();
        }
        let identity = client.lock().record.identity.clone();
        let names = Names { client_id: client.own_id(), user_name: identity.username() };
        let filters = self.auto_subscribe.iter().filter_map(|each| each.filter(names));
        filters.filter_map(|text| Some(self.requested_filter(client, &text).ok()?.0)).collect()
    }
}
