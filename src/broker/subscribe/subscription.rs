//! Handles SUBSCRIBE.

use std::num::NonZeroU32;
use std::sync::Arc;
use std::time::Instant;

use rumormq_access::acl::AclRefusal;
use rumormq_access::edge::edge_name;
use rumormq_access::lane::EdgePriorityLane;
use rumormq_machine::clock;
use rumormq_mqtt::codec::packet::{
    Packet, PacketId, Properties, PropertySet, QoS, ReasonCode, ReasonCodes, RetainHandling,
    SubscriptionOptions,
};
use rumormq_mqtt::topic::{ShareName, SubscriptionFilter, TopicFilter, discouraged_character};
use rumormq_router::MatchOptions;

use super::SubscriptionManager;
use super::declared::reads_queue_by_other_prefix;
use crate::broker::client::{BrokerCloseReason, Client, Subscriber};
use crate::broker::context::{FlushAndMetricsBatch, IncidentKind};
use crate::broker::naming::{JOBS_TOPIC_PREFIX, is_sys_topic_filter, priority_lane_of_client};
use crate::broker::record::ReplayProgress;
use crate::broker::routing::{EDGE_OPTIONS, ExclusiveSubscriptionTaken};
use crate::broker::settings::Limits;

/// A filter of a SUBSCRIBE.
pub(crate) struct RequestedFilter<Text> {
    pub(super) text: Text,
    pub(super) options: SubscriptionOptions,
    /// Whether the authorization service (`acl_url`) forbids the filter.
    pub(super) is_forbidden: bool,
}

/// The results of a SUBSCRIBE's filters so far. SUBACK waits until other nodes have the routes. For a persistent
/// session, SUBACK also waits until the change is saved, like all output.
pub(crate) struct SubscribeProgress {
    pub(super) client: Arc<Client>,
    pub(super) epoch: u64,
    /// `None` for automatic subscriptions, which get no SUBACK.
    pub(super) packet_id: Option<PacketId>,
    pub(super) identifier: Option<NonZeroU32>,
    /// The value of the SUBSCRIBE's user property that says where the replay of a history starts.
    pub(super) offset: Option<Box<str>>,
    pub(super) reasons: Vec<ReasonCode>,
    /// The Reason String for SUBACK that explains why a filter does not read a queue or a history.
    pub(super) problem: Option<String>,
    /// Filters that the client had not subscribed to before, until the cluster is told of them.
    pub(super) new: Vec<SubscriptionFilter>,
    /// All granted filters, new or not.
    pub(super) granted: Vec<SubscriptionFilter>,
    /// Filters for which retained messages are sent after SUBACK.
    pub(super) retained: Vec<TopicFilter>,
    /// Number of filters that were refused because of `max_subscriptions`.
    pub(super) too_many: u64,
    /// Number of filters beyond `max_filters_per_subscribe`.
    pub(super) surplus: usize,
}

impl SubscribeProgress {
    pub(super) fn new(client: &Arc<Client>, epoch: u64, packet_id: Option<PacketId>) -> SubscribeProgress {
        SubscribeProgress {
            client: client.clone(),
            epoch,
            packet_id,
            identifier: None,
            offset: None,
            reasons: Vec::new(),
            problem: None,
            new: Vec::new(),
            granted: Vec::new(),
            retained: Vec::new(),
            too_many: 0,
            surplus: 0,
        }
    }
}

impl SubscriptionManager {
    /// Adds the automatic subscriptions of a client that has just connected. Bridges get none: they would not pass the
    /// messages on, and as members of a group they would take them from others.
    pub(crate) fn auto_subscribe(
        self: &Arc<Self>,
        client: &Arc<Client>,
        epoch: u64,
        batch: &mut FlushAndMetricsBatch,
    ) {
        let automatic = self.routing.automatic_subscriptions(client);
        if automatic.is_empty() || client.lock().record.identity.is_internal_client() {
            return;
        }
        let mut filters = automatic.into_iter().map(|(text, options)| RequestedFilter {
            text,
            options,
            is_forbidden: false,
        });
        self.add_subscriptions(SubscribeProgress::new(client, epoch, None), &mut filters, usize::MAX, batch);
    }

    /// Handles up to `at_most` of the `filters`. Returns `subscribed` if some are left, and schedules SUBACK otherwise.
    pub(super) fn add_subscriptions(
        self: &Arc<Self>,
        mut subscribed: SubscribeProgress,
        filters: &mut impl ExactSizeIterator<Item = RequestedFilter<impl AsRef<str>>>,
        at_most: usize,
        batch: &mut FlushAndMetricsBatch,
    ) -> Option<SubscribeProgress> {
        let (client, now) = (subscribed.client.clone(), batch.now);
        let changing = client.lock_subscription_changes();
        let limits = self.context.limits();
        let announced = subscribed.granted.len();
        for RequestedFilter { text, options, is_forbidden } in filters.take(at_most) {
            batch.count_change();
            let granted = if is_forbidden {
                self.permissions.report_denied(&client, "subscribe", text.as_ref(), AclRefusal::Service);
                Err(ReasonCode::NotAuthorized)
            } else {
                self.subscribe_one(&mut subscribed, &limits, text.as_ref(), options, now)
            };
            subscribed.reasons.push(granted.unwrap_or_else(|reason| reason));
        }
        let is_complete = filters.len() == 0;
        // Look up the routes to wait for only after the last filter: a new incarnation of this node renumbers them.
        let awaited = if is_complete { &subscribed.granted[..] } else { &[] };
        let cluster = self.context.cluster().filter(|_| !subscribed.granted.is_empty());
        let sequence = cluster.map(|cluster| {
            let is_persistent = !client.lock().record.expiry.is_zero();
            cluster.sets.add_subscriber_routes(&subscribed.new, awaited, is_persistent, now)
        });
        drop(changing);
        self.routing.remove_some_leftovers(subscribed.new.len(), now);
        subscribed.new.clear();
        self.system.announce_subscriptions(&client, &subscribed.granted[announced..], now);
        if !is_complete {
            return Some(subscribed);
        }
        self.send_suback_when_routed(subscribed, sequence, now);
        None
    }

    /// Sends SUBACK when other nodes have the route with this sequence number, or at once if there is none.
    fn send_suback_when_routed(
        self: &Arc<Self>,
        mut subscribed: SubscribeProgress,
        sequence: Option<u64>,
        now: Instant,
    ) {
        debug_assert!(subscribed.new.is_empty(), "the cluster was not told of a new filter");
        let client = &subscribed.client;
        if subscribed.too_many > 0 {
            self.report_subscription_limit(client, "max_subscriptions", subscribed.too_many);
        }
        if subscribed.surplus > 0 {
            self.report_subscription_limit(client, "max_filters_per_subscribe", 1);
            subscribed.reasons.extend(std::iter::repeat_n(ReasonCode::QuotaExceeded, subscribed.surplus));
        }
        let Some((cluster, sequence)) = self.context.cluster().zip(sequence) else {
            return self.finish_subscribe(subscribed, 0, now);
        };
        client.lock().pending_subscribes += 1;
        let subscriptions = self.clone();
        let then = move |missed| {
            subscribed.client.lock().pending_subscribes -= 1;
            subscribed.client.unthrottle();
            subscriptions.finish_subscribe(subscribed, missed, clock::now());
        };
        cluster.sets.when_route_replicated(sequence, now, Box::new(then));
    }

    fn subscribe_one(
        &self,
        subscribed: &mut SubscribeProgress,
        limits: &Limits,
        text: &str,
        mut options: SubscriptionOptions,
        now: Instant,
    ) -> Result<ReasonCode, ReasonCode> {
        if text.len() > limits.max_filter_len {
            return Err(ReasonCode::TopicFilterInvalid);
        }
        // The hub subscribes an edge node to its grant. The edge node itself may only subscribe to its urgent filters.
        let lane = priority_lane_of_client(subscribed.client.id());
        if let Some(name) = edge_name(subscribed.client.id()).filter(|_| subscribed.packet_id.is_some()) {
            let rights =
                self.permissions.tables.edge_rights(name).filter(|_| lane == Some(EdgePriorityLane::Urgent));
            if !rights
                .is_some_and(|it| it.topics.urgent_filters_to_edge().iter().any(|urgent| urgent == text))
            {
                self.permissions.report_denied(&subscribed.client, "subscribe", text, AclRefusal::NotGranted);
                return Err(ReasonCode::NotAuthorized);
            }
            (options, subscribed.identifier) = (EDGE_OPTIONS, None);
        }
        let (filter, exclusive) =
            self.routing.resolve_requested_filter(&subscribed.client, text).inspect_err(|_| {
                let problem = match () {
                    () if text.starts_with(JOBS_TOPIC_PREFIX) => {
                        "a worker takes all jobs of its queue: write $jobs/NAME/#"
                    }
                    () if text.contains("/$jobs/") || text.contains("/$replay/") => {
                        "a queue or a history is read without $share/ and $exclusive/"
                    }
                    () => return,
                };
                self.explain_refusal(subscribed, text, problem.to_owned());
            })?;
        // Refuse a switch from `$jobs/NAME/#` to `$queue/NAME`. Jobs would lose their topic prefix, so the client would
        // acknowledge them without calling its handler for `$jobs/NAME/#`.
        if !text.starts_with(JOBS_TOPIC_PREFIX)
            && reads_queue_by_other_prefix(&subscribed.client, &filter, text)
        {
            self.explain_refusal(
                subscribed,
                text,
                "the client reads this queue as $jobs/NAME/#: unsubscribe from that first".to_owned(),
            );
            return Err(ReasonCode::TopicFilterInvalid);
        }
        // A job goes to one worker, whichever client has published it. [MQTT-3.8.3-4] says the same of `$share/`.
        if options.no_local && filter.queue().is_some() && subscribed.packet_id.is_some() {
            self.explain_refusal(subscribed, text, "a queue is read without No Local".to_owned());
            return Err(ReasonCode::TopicFilterInvalid);
        }
        if filter.filter.levels().count() > limits.max_filter_levels {
            return Err(ReasonCode::TopicFilterInvalid);
        }
        let share = filter.share.as_ref().map_or("", ShareName::as_str);
        if let Some(character) = [filter.filter.as_str(), share].into_iter().find_map(discouraged_character) {
            tracing::info!(
                client = subscribed.client.id(),
                filter = ?text,
                "subscription refused: the topic filter contains {character:?}"
            );
            return Err(ReasonCode::TopicFilterInvalid);
        }
        let capabilities = &limits.capabilities;
        if !capabilities.wildcard_subscriptions && filter.filter.has_wildcards() {
            return Err(ReasonCode::WildcardSubscriptionsNotSupported);
        }
        let start = self.routing.reads_history(&subscribed.client, filter.filter.as_str()).then(|| {
            let checked = self.histories.check_subscription(
                &subscribed.client,
                &filter.filter,
                subscribed.offset.as_deref(),
            );
            checked.map_err(|(reason, problem)| {
                self.explain_refusal(subscribed, text, problem);
                reason
            })
        });
        let start = start.transpose()?;
        // Queues and histories grant at most QoS 1. A job sent with QoS 2 could go to no other worker [MQTT-4.8.2-5],
        // and a history's record may come twice.
        let highest =
            if filter.queue().is_some() || start.is_some() { QoS::AtLeastOnce } else { QoS::ExactlyOnce };
        let qos = options.qos.min(highest).min(capabilities.max_qos); // [MQTT-3.2.2-10]
        if qos == QoS::AtMostOnce && filter.queue().is_some() {
            let problem =
                "a worker with QoS 0 acknowledges nothing, and would empty the queue: subscribe with QoS 1";
            self.explain_refusal(subscribed, text, problem.to_owned());
            return Err(ReasonCode::ImplementationSpecificError);
        }
        let restriction = self.routing.read_restriction_reason(&subscribed.client, &filter, qos);
        // A restricted exclusive subscription is refused: it would keep others from topics that this client cannot
        // read.
        let disconnects = matches!(restriction, Some(AclRefusal::Disconnected(_)));
        if let Some(refusal) = restriction
            && (exclusive
                || refusal.refuses_subscription()
                || self.permissions.access().refuses_wide_subscriptions())
        {
            self.permissions.report_denied(&subscribed.client, "subscribe", text, refusal);
            let state = subscribed.client.lock();
            if let Some(attachment) = &state.attachment
                && disconnects
                && state.epoch == subscribed.epoch
            {
                attachment.signal.close(BrokerCloseReason::Forbidden);
            }
            return Err(ReasonCode::NotAuthorized);
        }
        if exclusive {
            let claimed = self.routing.claim_exclusive(&filter.filter, &subscribed.client, now);
            claimed.map_err(|ExclusiveSubscriptionTaken| ReasonCode::QuotaExceeded)?;
        }
        let mut subscription = MatchOptions {
            qos,
            no_local: options.no_local,
            retain_as_published: options.retain_as_published,
            identifier: subscribed.identifier,
            restricted: restriction.is_some(),
            is_prefixed: filter.queue().is_some() && text.starts_with(JOBS_TOPIC_PREFIX),
            // A client that wants no retained messages gets no corrections (retained values sent after a missed
            // publish). Bridges and edges do: they compare retained messages themselves, and pass corrections on.
            corrected_after: match options.retain_handling {
                RetainHandling::DoNotSend if lane.is_none() => MatchOptions::UNCORRECTED,
                _ => self.retained.missed_updates().last_change(),
            },
        };
        let mut state = subscribed.client.lock();
        let subscriptions = &state.record.subscriptions;
        let new = !subscriptions.contains_key(&filter);
        if lane.is_some()
            && let Some(former) = subscriptions.get(&filter)
        {
            // Keep the identifier that leaves this filter to the urgent session of the bridge or edge.
            subscription.identifier = former.identifier;
        }
        if let Some(former) =
            subscriptions.get(&filter).filter(|_| subscription.corrected_after < MatchOptions::UNCORRECTED)
        {
            subscription.corrected_after = subscription.corrected_after.min(former.corrected_after);
        }
        let refused = if state.epoch != subscribed.epoch {
            // Another connection has the session now, or it has ended. This answer is not sent.
            Some(ReasonCode::UnspecifiedError)
        } else if new && subscriptions.len() >= limits.max_subscriptions {
            Some(ReasonCode::QuotaExceeded)
        } else {
            None
        };
        if let Some(reason) = refused {
            drop(state);
            if new {
                self.routing.release_exclusive(&filter, &subscribed.client, now);
            }
            subscribed.too_many += u64::from(reason == ReasonCode::QuotaExceeded);
            return Err(reason);
        }
        state.record.subscriptions.insert(filter.clone(), subscription);
        if let Some(start) = start
            && state.record.readings.get(&filter.filter).is_none_or(|former| former.start != start)
        {
            state
                .record
                .readings
                .allocate()
                .insert(filter.filter.clone(), ReplayProgress::new(start, self.histories.now()));
        }
        state.record.lineage.unconfirmed &= subscribed.packet_id.is_none();
        state.record.lineage.note_subscription_changed(&filter, true);
        state.note_record_unsaved();
        let connected = state.attachment.is_some();
        drop(state);
        self.routing.route(&filter, Subscriber(subscribed.client.clone()), subscription, connected);
        if let Some(advice) = self.routing.mistyped_filter_hint(&subscribed.client, &filter) {
            tracing::warn!(client = subscribed.client.id(), filter = ?text, "a subscription may be mistyped: {advice}");
            subscribed.problem = Some(advice.to_owned());
        }
        let send_retained = match options.retain_handling {
            RetainHandling::Send => true,
            RetainHandling::SendIfNew => new,
            RetainHandling::DoNotSend => false,
        };
        // A shared subscription gets no retained messages: it is not defined which member would get them (4.8.2).
        if send_retained && filter.share.is_none() && start.is_none() {
            subscribed.retained.push(filter.filter.clone());
        }
        if new {
            subscribed.new.push(filter.clone());
        }
        subscribed.granted.push(filter);
        Ok(granted(subscription.qos))
    }

    /// Tells the client, the log and the client's diagnosis why a subscription to a queue or a history is refused.
    fn explain_refusal(&self, subscribed: &mut SubscribeProgress, text: &str, problem: String) {
        tracing::info!(client = subscribed.client.id(), filter = ?text, "subscription refused: {problem}");
        self.context.incidents.note(
            subscribed.client.id(),
            IncidentKind::Denied,
            format!("{text}: {problem}"),
        );
        subscribed.problem = Some(problem);
    }

    /// Counts and logs that a client asks for more subscriptions than the setting `limit` allows.
    fn report_subscription_limit(&self, client: &Client, limit: &'static str, times: u64) {
        self.context.metrics.limits_reached.with_label_values(&[limit]).inc_by(times);
        tracing::info!(
            client = client.id(),
            "subscription refused: the client asks for too many; raise {limit} if it needs more"
        );
    }

    /// Sends SUBACK. `missed` is the number of slow or distant nodes that have not confirmed the routes in time.
    fn finish_subscribe(&self, subscribed: SubscribeProgress, missed: usize, now: Instant) {
        let SubscribeProgress { client, epoch, packet_id, reasons, retained, granted, problem, .. } =
            subscribed;
        let shared: Vec<_> = granted.into_iter().filter(|filter| filter.share.is_some()).collect();
        let reason = (missed > 0).then(|| {
            self.context.metrics.suback_timeouts.inc();
            format!("{missed} nodes of the cluster have not confirmed the route yet")
        });
        let reason = problem.or(reason);
        let mut batch = FlushAndMetricsBatch::new(now);
        let mut state = client.lock();
        if state.epoch != epoch {
            return;
        }
        let properties = match &reason {
            Some(reason) if state.session.negotiated().is_some_and(|with| with.problem_information) => {
                PropertySet { reason_string: Some(reason), ..PropertySet::EMPTY }.into()
            }
            _ => Properties::NONE,
        };
        if let Some(packet_id) = packet_id
            && state.session.send(&Packet::SubAck(ReasonCodes { packet_id, reasons, properties }))
        {
            self.context.metrics.packets_out.suback.inc();
        }
        let system: Vec<_> = retained.iter().filter(|filter| is_sys_topic_filter(filter)).cloned().collect();
        // Leave the search for retained messages to the client's own task. There may be many, and this code may be
        // running on the task of a link between nodes.
        if self.retained.len() > 0 {
            state.schedule_retained_delivery(retained);
        }
        state.wake_for_history_replay();
        drop(state);
        batch.touch(&client);
        self.shares.reassign_from_offline_members(&shared, &mut batch);
        for filter in system {
            self.system.send_to_new_subscription(&client, epoch, &filter, &mut batch);
        }
        batch.finish(&self.context.metrics);
    }
}

/// Returns the reason code for a subscription with this QoS. Every QoS can be granted.
pub fn granted(requested: QoS) -> ReasonCode {
    match requested {
        QoS::AtMostOnce => ReasonCode::Success,
        QoS::AtLeastOnce => ReasonCode::GrantedQoS1,
        QoS::ExactlyOnce => ReasonCode::GrantedQoS2,
    }
}

#[cfg(test)]
mod tests {
    use rumormq_mqtt::codec;
    use rumormq_mqtt::codec::packet::{ProtocolVersion, Subscribe};

    use super::*;
    use crate::broker::Broker;
    use crate::broker::connection::ClientConnection;
    use crate::broker::context::STATE_CHANGES_BEFORE_YIELD;
    use crate::broker::settings::Limits;
    use crate::broker::tests::connect_with;

    fn connect(broker: &Broker, problem_information: Option<bool>) -> ClientConnection {
        let set = PropertySet { request_problem_information: problem_information, ..PropertySet::EMPTY };
        let connection = connect_with(broker, true, set);
        connection.client.lock().session.outbox().recycle();
        connection
    }

    /// [MQTT-3.1.2-29].
    #[test]
    fn a_client_without_problem_information_gets_no_reason_string() {
        for (asked, told) in [(None, true), (Some(true), true), (Some(false), false)] {
            let broker = Broker::new(Limits::default());
            let ClientConnection { client, epoch, .. } = connect(&broker, asked);
            let subscribed = SubscribeProgress {
                reasons: vec![ReasonCode::Success],
                ..SubscribeProgress::new(&client, epoch, Some(PacketId::MIN))
            };
            broker.subscriptions.finish_subscribe(subscribed, 2, Instant::now());
            let mut state = client.lock();
            let outbox = state.session.outbox().take();
            let packet = codec::decode(outbox.first().0, ProtocolVersion::V500).expect("a packet");
            let Packet::SubAck(suback) = packet else { panic!("not a SUBACK") };
            assert_eq!(suback.properties.reason_string.is_some(), told, "{asked:?}");
        }
    }

    /// The task that finishes the SUBACK must not do this work.
    #[test]
    fn finishing_a_subscribe_looks_for_no_retained_messages() {
        let (broker, now) = (Broker::new(Limits::default()), Instant::now());
        let set = PropertySet::EMPTY;
        let topic = rumormq_mqtt::topic::Topic::new("a").expect("a topic name");
        let application = rumormq_mqtt::message::ApplicationMessage {
            topic,
            payload: b"x",
            backing: None,
            qos: rumormq_mqtt::codec::packet::QoS::AtMostOnce,
            retain: true,
            properties: &set,
            expires_at: None,
        };
        let (at, when_full) =
            (crate::cluster::RetainedWriteOrder::Now, crate::broker::retained::WhenRetainedFull::Refuse);
        broker.retained.retain(&application, None, at, when_full, now).expect("it fits");
        let broker = Arc::new(broker);
        let ClientConnection { client, epoch, .. } = connect(&broker, None);
        let options = SubscriptionOptions {
            qos: rumormq_mqtt::codec::packet::QoS::AtMostOnce,
            no_local: false,
            retain_as_published: false,
            retain_handling: RetainHandling::Send,
        };
        let subscribe = Subscribe {
            packet_id: PacketId::MIN,
            filters: vec![("#", options); STATE_CHANGES_BEFORE_YIELD],
            properties: Properties::NONE,
        };
        assert!(
            broker
                .subscriptions
                .subscribe(&client, epoch, &subscribe, &mut |_| false, &mut FlushAndMetricsBatch::new(now))
                .is_none()
        );
        let taken = client.lock().session.outbox().len();
        let mut batch = FlushAndMetricsBatch::new(now);
        assert!(client.lock().owes_retained);
        broker.delivery.send_retained(&client, epoch, &mut batch);
        let mut state = client.lock();
        assert!(!state.owes_retained, "once, however often the filter was named");
        assert!((1..20).contains(&(state.session.outbox().len() - taken)), "one message");
    }

    #[test]
    fn an_ended_session_gets_no_retained_messages() {
        let broker = Broker::new(Limits::default());
        let ClientConnection { client, .. } = connect(&broker, None);
        client.lock().schedule_retained_delivery(vec![TopicFilter::parse("#").expect("a filter")]);
        let mut batch = FlushAndMetricsBatch::new(Instant::now());
        broker.endings.end_session(&client, client.lock(), &mut batch);
        let state = client.lock();
        assert!(!state.owes_retained && state.record.owed_retained.is_empty());
    }
}
