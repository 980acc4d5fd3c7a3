//! Resolves the filters that clients write (prefixes, mountpoint, rewrite rules), and adds and removes their routes.

use std::borrow::Cow;
use std::collections::HashSet;
use std::sync::Arc;
use std::time::Instant;

use rumormq_access::acl::AclRefusal;
use rumormq_access::edge::edge_name;
use rumormq_access::lane::EdgePriorityLane;
use rumormq_machine::clock;
use rumormq_mqtt::codec::packet::{QoS, ReasonCode, RetainHandling, SubscriptionOptions};
use rumormq_mqtt::topic::{ShareName, SubscriptionFilter, TopicFilter};
use rumormq_router::MatchOptions;
use rumormq_storage::history::{ReplayRequest, history_named_in};

use super::Routing;
use crate::broker::auth::AclOperation;
use crate::broker::client::{Client, Subscriber};
use crate::broker::naming::{ClientIdAndUsername, JOBS_TOPIC_PREFIX, RewrittenTopic, is_sys_topic_filter};

/// The beginning of a subscription to a queue.
pub(super) const QUEUE_SUBSCRIPTION_PREFIX: &str = "$queue/";

/// The options of an edge's subscriptions. Subscribing sends no retained messages: edge node and hub compare theirs.
pub(crate) const EDGE_OPTIONS: SubscriptionOptions = SubscriptionOptions {
    qos: QoS::AtLeastOnce,
    no_local: false,
    retain_as_published: true,
    retain_handling: RetainHandling::DoNotSend,
};

impl Routing {
    /// Parses a filter as the client wrote it, and applies the mountpoint and the rewrite rules. Also returns whether
    /// the subscription is exclusive.
    pub(crate) fn resolve_requested_filter(
        &self,
        client: &Client,
        text: &str,
    ) -> Result<(SubscriptionFilter, bool), ReasonCode> {
        let invalid = |_| ReasonCode::TopicFilterInvalid;
        let (text, exclusive) = self.exclusive.split(text);
        let mut requested = match text.strip_prefix(QUEUE_SUBSCRIPTION_PREFIX) {
            Some(rest) if let Some(name) = self.queue_name(client, rest) => {
                SubscriptionFilter::of_queue(name)
            }
            // If no queue has this name, `$queue/FILTER` is a shared subscription, as in EMQX 5.
            Some(filter) => SubscriptionFilter::parse(&format!("$share/{QUEUE_SUBSCRIPTION_PREFIX}{filter}")),
            None if let Some(name) = self.queue_name_in_jobs_filter(client, text)? => {
                SubscriptionFilter::of_queue(name)
            }
            None => SubscriptionFilter::parse(text),
        }
        .map_err(invalid)?;
        if exclusive && requested.share.is_some()
            || requested.share.is_some()
                && self.queue_name_in_jobs_filter(client, requested.filter.as_str()) != Ok(None)
        {
            return Err(ReasonCode::TopicFilterInvalid);
        }
        if self.reads_history(client, requested.filter.as_str()) {
            (requested.share.is_none() && !exclusive).then_some(()).ok_or(ReasonCode::TopicFilterInvalid)?;
            return Ok((self.rewrite_replay_filter(client, requested.filter)?.into(), false));
        }
        if requested.queue().is_some() {
            return Ok((requested, false));
        }
        requested.filter = self.mount_and_rewrite_filter(client, requested.filter)?;
        Ok((requested, exclusive))
    }

    /// Puts the client's mountpoint in front of a filter, and applies the `[[rewrite]]` rules.
    fn mount_and_rewrite_filter(
        &self,
        client: &Client,
        filter: TopicFilter,
    ) -> Result<TopicFilter, ReasonCode> {
        let identity = client.lock().record.identity.clone();
        let filter = mounted_filter(identity.mountpoint(), filter)?;
        if !self.rewrite.concerns_subscriptions() || edge_name(client.id()).is_some() {
            return Ok(filter);
        }
        match self.rewrite.filter(
            &filter,
            ClientIdAndUsername { client_id: client.own_id(), user_name: identity.username() },
        ) {
            RewrittenTopic::Same => Ok(filter),
            RewrittenTopic::To(text) => TopicFilter::parse(&text).map_err(|_| ReasonCode::TopicFilterInvalid),
            RewrittenTopic::Unfit => Err(ReasonCode::TopicFilterInvalid),
        }
    }

    /// Applies the `[[rewrite]]` rules to the FILTER of a subscription to a history. The result has to stay within the mountpoint.
    fn rewrite_replay_filter(&self, client: &Client, replay: TopicFilter) -> Result<TopicFilter, ReasonCode> {
        let Some(written) =
            ReplayRequest::parse(replay.as_str()).and_then(|it| TopicFilter::parse(it.filter?).ok())
        else {
            return Ok(replay);
        };
        let (head, whole) = (
            &replay.as_str()[..replay.as_str().len() - written.as_str().len()],
            self.mount_and_rewrite_filter(client, written)?,
        );
        let own = whole.as_str().strip_prefix(client.lock().record.identity.mountpoint());
        own.and_then(|own| TopicFilter::parse(&format!("{head}{own}")).ok())
            .ok_or(ReasonCode::TopicFilterInvalid)
    }

    /// Returns the name in `$jobs/NAME/#`, if the client has such a queue. A worker cannot choose among the jobs, so any other filter
    /// than that of the queue is an error.
    pub(super) fn queue_name_in_jobs_filter<'a>(
        &self,
        client: &Client,
        text: &'a str,
    ) -> Result<Option<&'a str>, ReasonCode> {
        let Some(rest) = text.strip_prefix(JOBS_TOPIC_PREFIX) else { return Ok(None) };
        let (name, filter) = rest.split_once('/').unwrap_or((rest, ""));
        let is_whole = filter == "#" || !filter.is_empty() && self.queue_name(client, rest).is_some();
        self.queue_filter(client, name)
            .map(|_| is_whole.then_some(name).ok_or(ReasonCode::TopicFilterInvalid))
            .transpose()
    }

    /// Returns the topic filter to ask the authorization service (`acl_url`) about, without prefixes such as `$share/`.
    pub(crate) fn filter_for_authz_service<'a>(&self, client: &Client, text: &'a str) -> Cow<'a, str> {
        let (text, _) = self.exclusive.split(text);
        if let Some(written) = self.replayed_topic_filter(client, text) {
            // Records are checked by the rewritten FILTER. An answer about the written one could admit a reader that gets nothing.
            let rewritten =
                TopicFilter::parse(text).ok().and_then(|it| self.rewrite_replay_filter(client, it).ok());
            let read =
                rewritten.and_then(|it| self.replayed_topic_filter(client, it.as_str())).unwrap_or(written);
            let mountpoint = client.lock().record.identity.mountpoint().len();
            return read.as_str()[mountpoint..].to_owned().into();
        }
        let shared = text.strip_prefix("$share/").and_then(|shared| shared.split_once('/'));
        let (group, filter) = match text.strip_prefix(QUEUE_SUBSCRIPTION_PREFIX) {
            Some(rest) => (ShareName::OF_QUEUES, self.queue_name(client, rest).unwrap_or(rest)),
            None if let Ok(Some(name)) = self.queue_name_in_jobs_filter(client, text) => {
                (ShareName::OF_QUEUES, name)
            }
            None => shared.unwrap_or(("", text)),
        };
        let of_queue = (group == ShareName::OF_QUEUES).then(|| self.queue_filter(client, filter)).flatten();
        of_queue.map_or(filter.into(), |filter| filter.to_string().into())
    }

    /// Returns the filter, with the mountpoint, of the topics that a subscription replays. `None` if it reads no
    /// history.
    fn replayed_topic_filter(&self, client: &Client, text: &str) -> Option<TopicFilter> {
        let request = ReplayRequest::parse(text).filter(|_| self.reads_history(client, text))?;
        let identity = client.lock().record.identity.clone();
        let recorded = self.router.history(request.history).map(|it| it.config.filter.clone());
        let all =
            recorded.filter(|it| request.filter.is_none() && it.as_str().starts_with(identity.mountpoint()));
        all.or_else(|| request.whole_filter(identity.mountpoint()))
    }

    /// Returns the name of the queue that the text after `$queue/` stands for: `NAME`, or `NAME/FILTER` as in EMQX 6.
    pub(super) fn queue_name<'a>(&self, client: &Client, text: &'a str) -> Option<&'a str> {
        let (name, written) =
            text.split_once('/').map_or((text, None), |(name, filter)| (name, Some(filter)));
        let whole = self.queue_filter(client, name)?;
        let seen = whole.as_str().strip_prefix(client.lock().record.identity.mountpoint());
        (written.is_none() || written == seen).then_some(name)
    }

    /// Returns the filter of the queue with this name, if there is one within the client's mountpoint.
    fn queue_filter(&self, client: &Client, name: &str) -> Option<TopicFilter> {
        let filter = self.permissions.tables.queue(name)?.filter;
        let is_within = filter.as_str().starts_with(client.lock().record.identity.mountpoint());
        is_within.then_some(filter)
    }

    /// Adds a subscription to the router.
    pub(crate) fn route(
        &self,
        filter: &SubscriptionFilter,
        subscriber: Subscriber,
        subscription: MatchOptions,
        connected: bool,
    ) {
        match &filter.share {
            None => {
                // A subscription to a history was authorized only for the recorded topics. If the history is removed,
                // the filter matches plain topics, so each message has to be checked.
                let restricted =
                    subscription.restricted || history_named_in(filter.filter.as_str()).is_some();
                self.router.subscribe(&filter.filter, subscriber, MatchOptions { restricted, ..subscription })
            }
            Some(name) => {
                let now_ms = clock::cluster_ms();
                self.router.join(name, &filter.filter, subscriber, subscription, connected, now_ms)
            }
        };
    }

    /// Removes a subscription from the router.
    pub(crate) fn unroute(&self, filter: &SubscriptionFilter, subscriber: &Subscriber) {
        match &filter.share {
            None => self.router.unsubscribe(&filter.filter, subscriber),
            Some(name) => self.router.leave(name, &filter.filter, subscriber),
        };
    }

    /// Replaces the options of these subscriptions, such as `restricted`, in the session and the router.
    pub(crate) fn replace_subscription_options(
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
        if let Some(cluster) = self.context.cluster().filter(|_| !groups.is_empty()) {
            cluster.sets.refresh_groups(&groups, now);
        }
    }

    /// Removes a subscription from the session and the router. Records the removal, so that a merge with an older state
    /// of the session does not bring the subscription back.
    pub(crate) fn unsubscribe_and_log_for_merge(
        &self,
        client: &Arc<Client>,
        filter: &SubscriptionFilter,
        now: Instant,
    ) -> Result<(), ReasonCode> {
        client.lock().record.lineage.note_subscription_changed(filter, false);
        self.drop_subscription(client, filter, now)
    }

    /// Removes a subscription from the session and the router.
    pub(crate) fn drop_subscription(
        &self,
        client: &Arc<Client>,
        filter: &SubscriptionFilter,
        now: Instant,
    ) -> Result<(), ReasonCode> {
        let mut state = client.lock();
        if filter.share.is_none() {
            state.record.owed_retained.forget(&filter.filter);
            state.record.readings.if_allocated().and_then(|all| all.remove(&filter.filter));
            state.session.with_positions(|positions| positions.forget_filter(&filter.filter));
        }
        let former = state.record.subscriptions.remove(filter);
        state.note_record_unsaved();
        drop(state);
        former.ok_or(ReasonCode::NoSubscriptionExisted)?;
        self.unroute(filter, &Subscriber(client.clone()));
        self.release_exclusive(filter, client, now);
        Ok(())
    }

    /// Tells the cluster that local subscribers of these filters are gone.
    pub(crate) fn remove_interest<'a>(
        &self,
        filters: impl IntoIterator<Item = &'a SubscriptionFilter>,
        now: Instant,
    ) {
        if let Some(cluster) = self.context.cluster() {
            cluster.sets.remove_interest(filters, now);
        }
    }

    /// Returns the reason why the client may not read everything that a subscription matches. `None` if it may, or if
    /// it is an automatic subscription.
    pub(crate) fn read_restriction_reason(
        &self,
        client: &Client,
        filter: &SubscriptionFilter,
        qos: QoS,
    ) -> Option<AclRefusal> {
        let identity = self.permissions.identity_for_rules(client);
        let check = |filter: &TopicFilter| {
            self.permissions.check(&identity, client.own_id(), AclOperation::Subscribe(filter, qos))
        };
        let refusal = match filter.queue().map(|name| self.queue_filter(client, name)) {
            Some(Some(of_queue)) => check(&of_queue).err().map(|_| AclRefusal::PartOfQueue),
            Some(None) => Some(AclRefusal::PartOfQueue),
            None => check(
                self.replayed_topic_filter(client, filter.filter.as_str()).as_ref().unwrap_or(&filter.filter),
            )
            .err(),
        }?;
        (!self.automatic_filters(client).contains(filter)).then_some(refusal)
    }

    /// Returns the subscriptions that the broker makes for a client: an edge's grant, or else `auto_subscribe`. A
    /// template is skipped if the client's identifier or user name cannot be filled into it.
    pub(crate) fn automatic_subscriptions(&self, client: &Client) -> Vec<(String, SubscriptionOptions)> {
        if let Some(name) = edge_name(client.id()) {
            let rights = self
                .permissions
                .tables
                .edge_rights(name)
                .filter(|_| EdgePriorityLane::of_session(client.id()).0 == EdgePriorityLane::Ordinary);
            let Some(rights) = rights else { return Vec::new() };
            return rights
                .topics
                .filters_to_edge()
                .map(|(prefix, filter)| (format!("{prefix}{filter}"), EDGE_OPTIONS))
                .collect();
        }
        if self.auto_subscribe.is_empty() {
            return Vec::new();
        }
        let identity = client.lock().record.identity.clone();
        let names = ClientIdAndUsername { client_id: client.own_id(), user_name: identity.username() };
        self.auto_subscribe
            .iter()
            .filter_map(|each| Some((each.topic.fill(names, None)?, each.options)))
            .collect()
    }

    /// Returns the resolved filters of the client's automatic subscriptions, to which access rules do not apply.
    pub(crate) fn automatic_filters(&self, client: &Client) -> HashSet<SubscriptionFilter> {
        let texts = self.automatic_subscriptions(client).into_iter();
        texts.filter_map(|(text, _)| Some(self.resolve_requested_filter(client, &text).ok()?.0)).collect()
    }
}

/// Puts the mountpoint in front of a filter, unless the filter is below `$SYS`.
fn mounted_filter(mountpoint: &str, filter: TopicFilter) -> Result<TopicFilter, ReasonCode> {
    match mountpoint.is_empty() || is_sys_topic_filter(&filter) {
        true => Ok(filter),
        false => {
            TopicFilter::parse(&format!("{mountpoint}{filter}")).map_err(|_| ReasonCode::TopicFilterInvalid)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mountpoint_goes_in_front_of_all_filters_but_those_below_sys() {
        for (filter, whole) in [("#", "t/#"), ("+/a", "t/+/a"), ("$SYS/#", "$SYS/#")] {
            let filter = mounted_filter("t/", TopicFilter::parse(filter).expect("a filter"));
            assert_eq!(filter.expect("a filter").as_str(), whole);
        }
    }
}
