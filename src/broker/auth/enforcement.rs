//! Applies rules, tokens, bans and revoked certificates to sessions: when they begin, and when any of these changes.

use std::sync::Arc;
use std::time::Instant;

use super::acl_cache::Operation;
use crate::access::Identity;
use crate::access::acl::Refusal;
use crate::access::actions::Actions;
use crate::access::bans::BanTarget;
use crate::access::rules::Rules;
use crate::broker::Broker;
use crate::broker::batch::Batch;
use crate::broker::client::{Client, ClientState, Close};
use crate::broker::publish::{Names, Rewritten};
use crate::codec::packet::QoS;
use crate::machine::clock;
use crate::pki::revocation::Revoked;
use crate::router::MatchOptions;
use crate::topic::{SubscriptionFilter, Topic};

impl Broker {
    /// Disconnects the clients whose certificates are revoked. Returns their number. It looks at every session, so it
    /// takes some time.
    pub fn replace_revoked(&self, revoked: Arc<Revoked>) -> usize {
        // A client that connects meanwhile is either found here, or sees the new list.
        *self.permissions.revoked.write() = revoked.clone();
        if revoked.is_empty() {
            return 0;
        }
        let clients = self.sessions.registry.awake();
        clients
            .filter(|client| client.lock().attachment.as_ref().is_some_and(|it| it.end_if_revoked(&revoked)))
            .count()
    }

    /// Applies the current rules to all existing subscriptions. Messages that clients may not read any more are not
    /// delivered, even if they are queued already. If wide subscriptions are refused, such subscriptions end, and their
    /// clients are disconnected, because there is no other way to tell them. Returns the number of ended subscriptions.
    /// It looks at every session, so it takes some time.
    pub fn apply_rules(&self) -> usize {
        let mut batch = Batch::new(clock::now());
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
        let ended =
            self.end_subscriptions(client, forbidden, changing, Some(Close::Forbidden), batch.now).len();
        if is_restricted {
            self.remove_unreadable(client, batch);
        }
        ended
    }

    /// Returns the reason why the client may not read everything that a subscription matches. `None` if it may, or if
    /// it is an automatic subscription.
    pub(crate) fn restriction(
        &self,
        client: &Client,
        filter: &SubscriptionFilter,
        qos: QoS,
    ) -> Option<Refusal> {
        let identity = self.permissions.identity_for_rules(client);
        let subscribe = Operation::Subscribe(&filter.filter, qos);
        let refusal = self.permissions.check(&identity, client.own_id(), subscribe).err()?;
        (!self.routing.automatic_filters(client).contains(filter)).then_some(refusal)
    }

    /// Removes messages from the client's queue that it may not read any more. Other members of a shared subscription
    /// may get them.
    fn remove_unreadable(&self, client: &Client, batch: &mut Batch) {
        let automatic = self.routing.automatic_filters(client);
        let mut state = client.lock();
        let ClientState { record, session, .. } = &mut *state;
        let taken = session.take_queued(|queued| {
            let Ok(topic) = Topic::new(queued.message.topic()) else { return false };
            self.permissions.check_read(record, client.own_id(), topic).is_err()
                && !automatic.iter().any(|automatic| automatic.filter.matches(topic))
        });
        session.doubt_runs();
        state.note_unsaved();
        // Its connection asks for the next run again.
        state.attachment.iter().for_each(|attachment| attachment.signal.waker.wake());
        drop(state);
        self.pass_on(taken, batch);
    }

    /// Does the same for a session that has arrived with its queue, because the rules of this node may differ from
    /// those where the messages were queued.
    pub(crate) fn remove_unreadable_after_move(&self, client: &Client, now: Instant) {
        if client.lock().record.subscriptions.values().any(|subscription| subscription.restricted) {
            let mut batch = Batch::new(now);
            self.remove_unreadable(client, &mut batch);
            batch.finish(&self.context.metrics);
        }
    }

    /// Checks that a client may have a will with this topic, published in this way. It is called when the client
    /// connects. Rules that rename topics are applied first. The error is [`Refusal::NotAllowed`] if no valid topic
    /// results.
    pub(crate) fn check_will_topic(
        &self,
        identity: &Identity,
        client_id: &str,
        topic: Topic<'_>,
        publish: Actions,
    ) -> Result<(), Refusal> {
        let check = |topic| self.permissions.check(identity, client_id, Operation::Publish(topic, publish));
        let access = self.permissions.access_of(identity);
        if Rules::of(access.acl().map(Arc::as_ref), identity).is_none() {
            return Ok(());
        }
        let (topic, renamed) =
            self.topics.rename_will(topic, Names { client_id, user_name: identity.username() });
        match &renamed {
            Rewritten::Same => check(topic),
            Rewritten::To(text) => check(Topic::new(text).map_err(|_| Refusal::NotAllowed)?),
            Rewritten::Unfit => Err(Refusal::NotAllowed),
        }
    }

    /// Applies the rules in a client's token, and those that depend on its connection, to its session, before it gets
    /// the queued messages. Subscriptions that are wider than the rules stay, also where a new one would be refused:
    /// the client could not be told.
    pub(crate) fn adopt_rules(&self, client_id: &str, identity: &Identity, batch: &mut Batch) {
        let Some(client) = self.sessions.registry.find(client_id) else { return };
        let mut state = client.lock();
        let former = &state.record.identity;
        if state.record.ended || former != identity {
            return; // The client gets a new session.
        }
        let has_own = identity.has_own_rules() || former.has_own_rules();
        if !has_own && former.scope() == identity.scope() {
            return; // The rules are the same.
        }
        state.record.identity = identity.clone();
        drop(state);
        self.apply_rules_to(&client, false, batch);
    }

    /// Replaces the token of a client that has authenticated again. Returns `false` if `epoch` is not its connection
    /// any more.
    pub(crate) fn renew_token(&self, client: &Arc<Client>, epoch: u64, identity: Identity) -> bool {
        let mut state = client.lock();
        if state.epoch != epoch {
            return false;
        }
        let has_rules = identity.has_own_rules() || state.record.identity.has_own_rules();
        state.record.identity = identity;
        self.sessions.cancel_timer(state.record.timers.allocate().token.take());
        self.sessions.set_token_timer(client, &mut state);
        drop(state);
        if has_rules {
            let mut batch = Batch::new(clock::now());
            let refuses = self.permissions.access().refuses_wide_subscriptions();
            self.apply_rules_to(client, refuses, &mut batch);
            batch.finish(&self.context.metrics);
        }
        true
    }

    /// Disconnects the clients of new bans, and returns their number. For a user, an address, or an identifier that
    /// several mountpoints may have, it looks at every session, so it takes some time.
    pub fn enforce_bans(&self) -> usize {
        let new = self.permissions.replicated.take_new_bans();
        let ids = new.iter().map(|target| match target {
            BanTarget::Client(id) => self.sessions.registry.is_unambiguous(id).then_some(id),
            BanTarget::User(_) | BanTarget::Address(_) => None,
        });
        let end = |client: &Arc<Client>| self.permissions.end_if_banned(client.id(), &client.lock());
        match ids.collect::<Option<Vec<_>>>() {
            Some(ids) => ids.into_iter().filter_map(|id| self.sessions.registry.find(id)).filter(end).count(),
            None => self.sessions.registry.awake().filter(end).count(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::access::acl::Acl;
    use crate::access::{Access, AccessConfig};
    use crate::broker::{Extras, Limits};

    #[test]
    fn a_will_is_checked_by_its_final_topic() {
        let rule = "action = 'publish'\nsource = 'old/#'\nregex = '^old/(.+)$'\ndestination = 'new/$1'\n";
        let rewrite = vec![toml::from_str(rule).expect("a rule")];
        let extras = Extras { rewrite, max_delayed_messages: 1, ..Extras::default() };
        let acl = Some(Arc::new(Acl::parse("pattern write new/#\npattern deny new/shut").expect("rules")));
        let access = Access::new(AccessConfig { acl, ..AccessConfig::default() });
        let broker = Broker::with_extras(Limits::default(), extras).with_access(access);
        for (topic, expected) in [
            ("new/a", true),
            ("old/a", true),
            ("old/shut", false),
            ("$delayed/5/old/a", true),
            ("$delayed/5/new/shut", false),
            ("other", false),
        ] {
            let topic = Topic::new(topic).expect("a topic");
            assert_eq!(
                broker.check_will_topic(&Identity::ANONYMOUS, "c", topic, Actions::PUBLISH).is_ok(),
                expected,
                "{topic:?}"
            );
        }
    }
}
