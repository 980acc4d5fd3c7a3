//! Applies access rules and tokens to sessions: when they begin, and when the rules change.

use std::sync::Arc;
use std::time::Instant;

use rumormq_access::Identity;
use rumormq_machine::clock;
use rumormq_mqtt::topic::Topic;
use rumormq_router::MatchOptions;
use rumormq_storage::backlog::BacklogReceiver;

use super::SubscriptionManager;
use crate::broker::client::{BrokerCloseReason, Client, ClientState};
use crate::broker::context::FlushAndMetricsBatch;
use crate::broker::delivery::removal_reason_when_denied;

impl SubscriptionManager {
    /// Applies the current access rules to all subscriptions, and removes queued messages that clients may no longer
    /// read. If the node refuses subscriptions that match more than the client may read, those end, and their clients
    /// are disconnected, because there is no other way to tell them. Returns the number of ended subscriptions. It
    /// looks at every session, so it takes some time.
    pub fn enforce_access_rules(&self) -> usize {
        let mut batch = FlushAndMetricsBatch::new(clock::now());
        let ended = self.sessions.clients().map(|client| {
            let refuses = self.permissions.access().refuses_wide_subscriptions();
            let ended = self.enforce_access_rules_on(&client, refuses, &mut batch);
            self.drop_forbidden_will(&client);
            batch.flush();
            ended
        });
        let ended = ended.sum();
        batch.report(&self.context.metrics);
        ended
    }

    /// Applies changed user rights to the sessions of those users. Scans all sessions, but unpacks only affected ones.
    pub fn apply_user_rights(&self) {
        // A caller that finds no change must not return while another one is still applying it.
        let _applying = self.applying_rights.lock();
        let users = self.permissions.tables.take_changed_rights();
        if users.is_empty() {
            return;
        }
        self.permissions.apply_users();
        let (mut batch, refuses) =
            (FlushAndMetricsBatch::new(clock::now()), self.permissions.access().refuses_wide_subscriptions());
        for client in
            self.sessions.clients().filter(|it| it.has_any(|user| users.contains(user), |_| false, |_| false))
        {
            self.permissions.end_if_banned(client.id(), &client.lock());
            self.permissions.update_user_connection_count(client.id());
            self.enforce_access_rules_on(&client, refuses, &mut batch);
            self.drop_forbidden_will(&client);
            batch.flush();
        }
        batch.report(&self.context.metrics);
    }

    /// Applies the current access rules to the client's subscriptions. With `refuses`, a subscription ends if it
    /// matches topics that the client may not read. Returns the number of ended subscriptions.
    pub(crate) fn enforce_access_rules_on(
        &self,
        client: &Arc<Client>,
        refuses: bool,
        batch: &mut FlushAndMetricsBatch,
    ) -> usize {
        // A client that subscribes meanwhile has either finished with the former rules, or will be checked with the
        // current ones.
        let changing = client.lock_subscription_changes();
        let identity = self.permissions.identity_for_rules(client);
        let subscriptions = client.lock().record.subscriptions.clone();
        let (mut forbidden, mut changed, mut is_restricted) = (Vec::new(), Vec::new(), false);
        for (filter, subscription) in subscriptions {
            let refusal = self.routing.read_restriction_reason(client, &filter, subscription.qos);
            let restricted = refusal.is_some();
            is_restricted |= restricted;
            if refusal.is_some_and(|refusal| refuses || refusal.ends_subscription()) {
                forbidden.push(filter);
            } else if restricted != subscription.restricted {
                changed.push((filter, MatchOptions { restricted, ..subscription }));
            }
        }
        self.routing.replace_subscription_options(client, changed, batch.now);
        let ended = self
            .end_subscriptions(client, forbidden, changing, Some(BrokerCloseReason::Forbidden), batch.now)
            .len();
        // A queued message may have come through a subscription that the client has ended since.
        let has_rules =
            || identity.rules().is_some() || self.permissions.access_of(&identity).acl().is_some();
        if is_restricted || client.lock().session.queued() > 0 && has_rules() {
            self.remove_unauthorized_messages(client, batch);
        }
        ended
    }

    /// Gives the session of an edge the subscriptions of its grant, and no others.
    pub fn apply_grant(self: &Arc<Self>, client: &Arc<Client>) {
        let (mut batch, epoch) = (FlushAndMetricsBatch::new(clock::now()), client.lock().epoch);
        self.auto_subscribe(client, epoch, &mut batch);
        self.enforce_access_rules_on(client, false, &mut batch);
        batch.finish(&self.context.metrics);
    }

    /// Removes messages from the client's queue that it may not read any more. Other members of a shared subscription
    /// may get them.
    fn remove_unauthorized_messages(&self, client: &Client, batch: &mut FlushAndMetricsBatch) {
        let automatic = self.routing.automatic_filters(client);
        let mut state = client.lock();
        let ClientState { record, session, .. } = &mut *state;
        let taken = session.take_queued(|queued| {
            let Ok(topic) = Topic::new(queued.message.topic()) else { return false };
            self.permissions.check_read(record, client.own_id(), topic).is_err()
                && !automatic.iter().any(|automatic| automatic.filter.matches(topic))
        });
        session.recheck_runs_on_load();
        state.note_unsaved();
        // Wake the client's connection, so that it loads the next part of the backlog again.
        state.attachment.iter().for_each(|attachment| attachment.signal.waker.wake());
        drop(state);
        let own = || taken.iter().filter(|it| it.token.is_none()).map(|it| it.message.publish).collect();
        self.context.blocks.note_messages_removed(
            removal_reason_when_denied(client),
            BacklogReceiver::Client(client.id()),
            own,
        );
        self.shares.pass_on(taken, batch);
    }

    /// Removes the queued messages that the client may not read from a session that has just moved here. This node's
    /// access rules may differ from those of the node that queued them.
    pub(crate) fn remove_unauthorized_after_move(&self, client: &Client, now: Instant) {
        if client.lock().record.subscriptions.values().any(|subscription| subscription.restricted) {
            let mut batch = FlushAndMetricsBatch::new(now);
            self.remove_unauthorized_messages(client, &mut batch);
            batch.finish(&self.context.metrics);
        }
    }

    /// Applies the access rules of a reconnecting client, from its JWT and its connection, to its session before queued
    /// messages are sent. Subscriptions that match more than the rules allow stay, even where a new one would be
    /// refused: the client could not be told.
    pub(crate) fn apply_access_rules_on_reconnect(
        &self,
        client_id: &str,
        identity: &Identity,
        batch: &mut FlushAndMetricsBatch,
    ) {
        let Some(client) = self.sessions.find(client_id) else { return };
        let mut state = client.lock();
        let former = &state.record.identity;
        if state.record.ended || former != identity {
            return; // The client gets a new session.
        }
        let has_own = identity.has_connection_specific_rules() || former.has_connection_specific_rules();
        if !has_own && former.scope() == identity.scope() {
            return; // The rules are the same.
        }
        state.record.identity = identity.clone();
        drop(state);
        self.enforce_access_rules_on(&client, false, batch);
    }

    /// Replaces the token of a client that has authenticated again. Returns `false` if `epoch` is not its connection
    /// any more.
    pub(crate) fn renew_token(&self, client: &Arc<Client>, epoch: u64, identity: Identity) -> bool {
        let mut state = client.lock();
        if state.epoch != epoch {
            return false;
        }
        let has_rules =
            identity.has_connection_specific_rules() || state.record.identity.has_connection_specific_rules();
        state.record.identity = identity;
        self.sessions.cancel_timer(state.record.timers.allocate().token.take());
        self.sessions.set_token_timer(client, &mut state);
        drop(state);
        if has_rules {
            let mut batch = FlushAndMetricsBatch::new(clock::now());
            let refuses = self.permissions.access().refuses_wide_subscriptions();
            self.enforce_access_rules_on(client, refuses, &mut batch);
            batch.finish(&self.context.metrics);
        }
        true
    }
}
