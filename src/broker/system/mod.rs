//! Publishes the broker's own topics, below `$SYS`. For example, the client `monitor` on node A subscribes to
//! `$SYS/broker/clients/connected`, and periodically gets the number of A's clients.
//!
//! `$SYS/broker/...` has Mosquitto's names and the values of this node. Only subscribers of this node get them.
//! `$SYS/brokers/NODE/...` has EMQX's names, which contain the node's name. These topics are published like any other
//! message, so that subscribers get those of every node. None of them is a retained message: the values for a new
//! subscriber are looked up when it subscribes.
//!
//! `$SYS/sites/NAME/state` has this node's view of another site, for its own subscribers.
//!
//! Clients may publish to only one of these topics, `$SYS/broker/connection/NAME/state`: see
//! `naming::is_own_bridge_state`.

mod census;
mod counts;
mod events;
mod load;
mod sites;
mod values;

use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_machine::clock;
use rumormq_mqtt::codec::packet::QoS;
use rumormq_mqtt::message::ApplicationMessage;
use rumormq_mqtt::topic::{SubscriptionFilter, Topic, TopicFilter};
use rumormq_router::Router;
use rumormq_session::frames::PublishFrames;

use crate::broker::client::{Client, Subscriber};
use crate::broker::context::{BrokerContext, FlushAndMetricsBatch};
use crate::broker::delivery::{Deliverer, DeliveryCause, PublishArrivalPath};
use crate::broker::publish::{PublishPipeline, PublishSource};
use crate::broker::rules::RuleRunner;
use crate::broker::sessions::Sessions;
pub use census::{BrokerGaugeCollector, BrokerGauges};
use load::SysLoadAverages;
use values::SysTopicValues;

/// The values below `$SYS`, and when they were looked up.
pub struct SystemTopics {
    context: Arc<BrokerContext>,
    router: Arc<Router<Subscriber>>,
    sessions: Arc<Sessions>,
    rules: Arc<RuleRunner>,
    delivery: Arc<Deliverer>,
    publishing: Arc<PublishPipeline>,
    census: Arc<BrokerGaugeCollector>,
    /// Time between two updates. If it is zero, there are none.
    interval: Duration,
    started: Instant,
    /// No other lock is held when this one is taken. It stays held while the values are looked up, so that clients that
    /// subscribe meanwhile wait for them.
    state: Mutex<SystemTopicsState>,
}

/// The topic `$SYS/sites/NAME/state` of another site, and its payload.
type SiteState = (String, &'static str);

struct SystemTopicsState {
    /// When to publish the values next.
    next: Instant,
    loads: SysLoadAverages,
    clients_maximum: usize,
    /// The topics of the other sites with the values that were last published.
    sites: Vec<SiteState>,
    /// The latest values, and when they were looked up.
    values: Option<(Instant, Arc<SysTopicValues>)>,
}

impl SystemTopics {
    /// Creates the topics. Their values are published every `interval`; if it is zero, there are none.
    #[expect(clippy::too_many_arguments, reason = "these are the parts that it uses")]
    pub(super) fn new(
        context: Arc<BrokerContext>,
        router: Arc<Router<Subscriber>>,
        sessions: Arc<Sessions>,
        rules: Arc<RuleRunner>,
        delivery: Arc<Deliverer>,
        publishing: Arc<PublishPipeline>,
        census: Arc<BrokerGaugeCollector>,
        interval: Duration,
    ) -> SystemTopics {
        let started = clock::now();
        let state = SystemTopicsState {
            next: started + interval,
            loads: SysLoadAverages::default(),
            clients_maximum: 0,
            sites: Vec::new(),
            values: None,
        };
        SystemTopics {
            context,
            router,
            sessions,
            rules,
            delivery,
            publishing,
            census,
            interval,
            started,
            state: Mutex::new(state),
        }
    }

    /// Returns whether the `$SYS` values have to be published by this time.
    pub(crate) fn is_due(&self, at: Instant) -> bool {
        !self.interval.is_zero() && self.state.lock().next <= at
    }

    /// Publishes changed site states, and the `$SYS` values if their interval has passed.
    pub(crate) fn publish_due_sys_values(&self, batch: &mut FlushAndMetricsBatch) {
        self.publish_site_states(batch);
        let mut state = self.state.lock();
        if self.interval.is_zero() || state.next > batch.now {
            return;
        }
        state.next = batch.now + self.interval;
        let counts = self.counts();
        state.loads.handle_counts(&counts, batch.now);
        state.clients_maximum = state.clients_maximum.max(counts.clients);
        if !self.router.has_system_filters() {
            return;
        }
        let values = self.look_up_values(&mut state, counts, batch.now);
        drop(state);
        for message in values.of_node().filter_map(message) {
            self.delivery.deliver(
                &message,
                (None, PublishArrivalPath::Local),
                &self.router.matches(message.topic, None),
                batch,
            );
        }
        values.of_cluster().for_each(|value| self.publish_value_cluster_wide(value, batch));
    }

    /// Publishes a topic and its value for subscribers on all nodes.
    fn publish_value_cluster_wide(&self, value: (&str, &str), batch: &mut FlushAndMetricsBatch) {
        // Messages of the broker are never refused.
        let _ = message(value).map(|message| self.publishing.submit(PublishSource::System, message, batch));
    }

    /// Sends the matching values to a new subscription, like retained messages [MQTT-3.3.1-9].
    pub(crate) fn send_to_new_subscription(
        &self,
        client: &Arc<Client>,
        epoch: u64,
        filter: &TopicFilter,
        batch: &mut FlushAndMetricsBatch,
    ) {
        let (values, sites) = self.present_values(batch.now);
        let key = SubscriptionFilter { share: None, filter: filter.clone() };
        let values = values.iter().flat_map(|values| values.of_node().chain(values.of_cluster()));
        let messages = values.filter_map(message).chain(sites.iter().filter_map(sites::message));
        for message in messages.filter(|message| filter.matches(message.topic)) {
            let state = client.lock();
            let subscription = state.record.subscriptions.get(&key).copied();
            let Some(subscription) = subscription.filter(|_| state.epoch == epoch) else { return };
            let frames = &mut PublishFrames::new(&message, batch.now);
            let _ = self.delivery.deliver_copy(
                client,
                state,
                &subscription,
                DeliveryCause::Retained,
                frames,
                batch,
            );
        }
    }

    /// Returns this node's `$SYS` topics with their values: all of them if `is_for_own_subscribers`, and otherwise
    /// those that subscribers on other nodes get.
    pub(crate) fn system_topics(&self, is_for_own_subscribers: bool, now: Instant) -> Vec<(String, String)> {
        let (values, sites) = self.present_values(now);
        let sites = sites.iter().map(|(topic, state)| (topic.as_str(), *state));
        let own = values.iter().flat_map(|values| values.of_node()).chain(sites);
        let all = own.filter(|_| is_for_own_subscribers).chain(values.iter().flat_map(|it| it.of_cluster()));
        all.map(|(topic, value)| (topic.to_owned(), value.to_owned())).collect()
    }

    /// Returns the `$SYS` values, refreshed if older than the interval or `None` if disabled, and the states of other
    /// sites.
    fn present_values(&self, now: Instant) -> (Option<Arc<SysTopicValues>>, Vec<SiteState>) {
        let mut state = self.state.lock();
        let fresh = |at: Instant| now.saturating_duration_since(at) < self.interval;
        let values = match &state.values {
            _ if self.interval.is_zero() => None,
            Some((at, values)) if fresh(*at) => Some(values.clone()),
            _ => {
                let counts = self.counts();
                Some(self.look_up_values(&mut state, counts, now))
            }
        };
        (values, state.sites.clone())
    }

    fn look_up_values(
        &self,
        state: &mut SystemTopicsState,
        counts: counts::SystemCounts,
        now: Instant,
    ) -> Arc<SysTopicValues> {
        state.clients_maximum = state.clients_maximum.max(counts.clients);
        let uptime = now.saturating_duration_since(self.started);
        let values = Arc::new(self.values(&counts, state.clients_maximum, &state.loads, uptime));
        state.values = Some((now, values.clone()));
        values
    }
}

/// Returns the message for a topic and its value, or `None` if the topic is not valid.
fn message<'a>((topic, value): (&'a str, &'a str)) -> Option<ApplicationMessage<'a>> {
    Some(ApplicationMessage::plain(Topic::new(topic).ok()?, value.as_bytes(), QoS::AtMostOnce))
}
