//! The broker's own topics, below `$SYS`.
//!
//! `$SYS/broker/...` has Mosquitto's names and the values of this node. Only subscribers of this node get them.
//! `$SYS/brokers/NODE/...` has EMQX's names, which contain the node's name. These topics are published like any other
//! message, so that subscribers get those of every node. None of them is a retained message: the values for a new
//! subscriber are looked up when it subscribes.
//!
//! `$SYS/sites/NAME/state` has this node's view of another site, for its own subscribers.
//!
//! Clients may publish to only one of these topics, `$SYS/broker/connection/NAME/state`: see [`is_own_bridge_state`].

mod counts;
mod events;
mod load;
mod sites;
mod values;

use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;

use crate::broker::Broker;
use crate::broker::batch::Batch;
use crate::broker::client::Client;
use crate::broker::publish::{Occasion, Source, deliver_copy};
use crate::codec::packet::QoS;
use crate::machine::clock;
use crate::message::ApplicationMessage;
use crate::session::frames::Frames;
use crate::topic::{SubscriptionFilter, Topic, TopicFilter};
use load::Loads;
use values::Values;

pub(in crate::broker) use events::protocol;

/// The first level of the broker's own topics.
pub const ROOT: &str = "$SYS";

/// The values below `$SYS`, and when they were looked up.
pub struct SystemTopics {
    /// Time between two updates. If it is zero, there are none.
    interval: Duration,
    started: Instant,
    /// No other lock is held when this one is taken. It stays held while the values are looked up, so that clients that
    /// subscribe meanwhile wait for them.
    state: Mutex<State>,
}

/// The topic of another site, and its value.
type SiteState = (String, &'static str);

struct State {
    /// When to publish the values next.
    next: Instant,
    loads: Loads,
    clients_maximum: usize,
    /// The topics of the other sites with the values that were last published.
    sites: Vec<SiteState>,
    /// The latest values, and when they were looked up.
    values: Option<(Instant, Arc<Values>)>,
}

impl SystemTopics {
    /// Creates the topics. Their values are published every `interval`; if it is zero, there are none.
    pub fn new(interval: Duration) -> SystemTopics {
        let started = clock::now();
        let state = State {
            next: started + interval,
            loads: Loads::default(),
            clients_maximum: 0,
            sites: Vec::new(),
            values: None,
        };
        SystemTopics { interval, started, state: Mutex::new(state) }
    }
}

/// Returns whether a filter matches only topics of the broker.
pub fn is_system(filter: &TopicFilter) -> bool {
    filter.literal_prefix().next() == Some(ROOT)
}

/// Returns whether this is the topic on which a Mosquitto bridge with this client identifier reports its state: `1` in
/// a publish and `0` in its will, both retained. Bridges of 3.1.1, with and without the bridge bit, and of 5.0 all do
/// so. Therefore this topic identifies a client as a bridge. No ACL rule is needed for it, because it only concerns the
/// client itself.
pub fn is_own_bridge_state(topic: &str, client_id: &str) -> bool {
    let name = topic.strip_prefix("$SYS/broker/connection/").and_then(|rest| rest.strip_suffix("/state"));
    name == Some(client_id) && !client_id.is_empty() && !client_id.contains('/')
}

impl Broker {
    /// Publishes the values if it is time.
    pub(crate) fn publish_system(&self, batch: &mut Batch) {
        self.publish_site_states(batch);
        let system = &self.system;
        let mut state = system.state.lock();
        if system.interval.is_zero() || state.next > batch.now {
            return;
        }
        state.next = batch.now + system.interval;
        let counts = self.sessions.counts();
        state.loads.handle_counts(&counts, batch.now);
        state.clients_maximum = state.clients_maximum.max(counts.clients);
        if !self.router.has_system_filters() {
            return;
        }
        let values = self.look_up_values(&mut state, counts, batch.now);
        drop(state);
        for message in values.of_node().filter_map(message) {
            self.deliver(&message, None, &self.router.matches(message.topic, None), batch);
        }
        values.of_cluster().for_each(|value| self.submit_system(value, batch));
    }

    /// Publishes a topic and its value for subscribers on all nodes.
    fn submit_system(&self, value: (&str, &str), batch: &mut Batch) {
        // Messages of the broker are never refused.
        let _ = message(value).map(|message| self.submit(Source::System, message, batch));
    }

    /// Sends the matching values to a new subscription, like retained messages [MQTT-3.3.1-9].
    pub(crate) fn send_system(
        &self,
        client: &Arc<Client>,
        epoch: u64,
        filter: &TopicFilter,
        batch: &mut Batch,
    ) {
        let (values, sites) = self.present_values(batch.now);
        let key = SubscriptionFilter { share: None, filter: filter.clone() };
        let values = values.iter().flat_map(|values| values.of_node().chain(values.of_cluster()));
        let messages = values.filter_map(message).chain(sites.iter().filter_map(sites::message));
        for message in messages.filter(|message| filter.matches(message.topic)) {
            let state = client.lock();
            let subscription = state.record.subscriptions.get(&key).copied();
            let Some(subscription) = subscription.filter(|_| state.epoch == epoch) else { return };
            let frames = &mut Frames::new(&message, batch.now);
            let _ = deliver_copy(
                &self.permissions,
                client,
                state,
                &subscription,
                Occasion::Retained,
                frames,
                batch,
            );
        }
    }

    /// Returns this node's topics with their values, as its own subscribers get them, or those of other nodes.
    pub(crate) fn system_topics(&self, is_for_own_subscribers: bool, now: Instant) -> Vec<(String, String)> {
        let (values, sites) = self.present_values(now);
        let sites = sites.iter().map(|(topic, state)| (topic.as_str(), *state));
        let own = values.iter().flat_map(|values| values.of_node()).chain(sites);
        let all = own.filter(|_| is_for_own_subscribers).chain(values.iter().flat_map(|it| it.of_cluster()));
        all.map(|(topic, value)| (topic.to_owned(), value.to_owned())).collect()
    }

    /// Returns values that are younger than the interval, unless there are none, and the states of the other sites.
    fn present_values(&self, now: Instant) -> (Option<Arc<Values>>, Vec<SiteState>) {
        let mut state = self.system.state.lock();
        let fresh = |at: Instant| now.saturating_duration_since(at) < self.system.interval;
        let values = match &state.values {
            _ if self.system.interval.is_zero() => None,
            Some((at, values)) if fresh(*at) => Some(values.clone()),
            _ => {
                let counts = self.sessions.counts();
                Some(self.look_up_values(&mut state, counts, now))
            }
        };
        (values, state.sites.clone())
    }

    fn look_up_values(&self, state: &mut State, counts: counts::SystemCounts, now: Instant) -> Arc<Values> {
        state.clients_maximum = state.clients_maximum.max(counts.clients);
        let uptime = now.saturating_duration_since(self.system.started);
        let values = Arc::new(self.values(&counts, state.clients_maximum, &state.loads, uptime));
        state.values = Some((now, values.clone()));
        values
    }
}

/// Returns the message for a topic and its value, or `None` if the topic is not valid.
fn message<'a>((topic, value): (&'a str, &'a str)) -> Option<ApplicationMessage<'a>> {
    Some(ApplicationMessage::plain(Topic::new(topic).ok()?, value.as_bytes(), QoS::AtMostOnce))
}
