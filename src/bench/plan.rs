//! The settings of a run.

use std::sync::Arc;
use std::time::Duration;

use rumormq_machine::pki::tls_cryptography;
use rumormq_mqtt::codec::packet::{ProtocolVersion, QoS};
use rumormq_mqtt::topic::Topic;
use tokio_rustls::TlsConnector;

use super::stamp::PayloadStamp;

/// The senders and receivers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum BenchTopology {
    /// Each publisher sends to its own subscriber
    Pairs,
    /// Each publisher sends to all subscribers
    FanOut,
    /// The subscribers share the messages of all publishers
    Share,
    /// Only publishers
    Publish,
    /// Only subscribers; start another run for the publishers
    Subscribe,
    /// Idle connections
    Idle,
    /// Devices with persistent sessions, which are offline while their commands are sent
    Fleet,
}

/// The settings of one run.
#[derive(Clone)]
pub struct BenchPlan {
    /// The senders and receivers.
    pub shape: BenchTopology,
    /// The addresses for publishers and idle connections, in turn.
    pub publish_at: Vec<String>,
    /// The addresses for subscribers, in turn.
    pub subscribe_at: Vec<String>,
    /// Number of publishers, idle connections or devices.
    pub publishers: usize,
    /// Number of subscribers. [`BenchTopology::Pairs`] has as many as publishers instead.
    pub subscribers: usize,
    /// QoS of messages and subscriptions.
    pub qos: QoS,
    /// Number of topics to which each publisher sends in turn.
    pub topics: usize,
    /// Number of further filters of each subscriber, which match no message.
    pub other_filters: usize,
    /// Size of a payload in bytes, at least [`PayloadStamp::LEN`].
    pub size: usize,
    /// Messages a second from all publishers together. With `None`, as many as `window` allows.
    pub rate: Option<f64>,
    /// Most unacknowledged messages of a publisher. Without a rate, this also limits undelivered ones.
    pub window: usize,
    /// Number of messages from all publishers together, after which they stop. `None` for no limit.
    pub count: Option<u64>,
    /// How long to publish, or to hold idle connections.
    pub duration: Duration,
    /// After this time without any message, missing ones count as lost.
    pub patience: Duration,
    /// The protocol version.
    pub version: ProtocolVersion,
    /// How long the broker keeps the clients' sessions, if at all.
    pub session_expiry: Option<Duration>,
    /// Each publisher has its own topic below this one. [`BenchTopology::Subscribe`] uses it as the filter.
    pub topic: String,
    /// The queue that the subscribers of [`BenchTopology::Share`] read, instead of a shared subscription.
    pub queue: Option<String>,
    /// The number of the run, which is part of its messages and client identifiers.
    pub run: u32,
    /// The user name.
    pub username: Option<String>,
    /// The password.
    pub password: Option<Vec<u8>>,
    /// The TLS settings, or `None` for plain TCP.
    pub tls: Option<TlsConnector>,
    /// Connections that are opened at the same time.
    pub connecting: usize,
}

impl BenchPlan {
    /// Checks the settings.
    ///
    /// # Errors
    /// Describes the first mistake for the user.
    pub fn check(&self) -> Result<(), String> {
        let publishes = !matches!(self.shape, BenchTopology::Subscribe | BenchTopology::Idle);
        if publishes && self.size < PayloadStamp::LEN {
            return Err(format!(
                "--size: a payload has at least {} bytes, because it begins with its publisher, number and time",
                PayloadStamp::LEN
            ));
        }
        if publishes && let Err(error) = Topic::new(&self.topic_of(0, 0)) {
            return Err(format!("--topic {:?}: {error}", self.topic));
        }
        if self.publish_at.is_empty() || self.subscribe_at.is_empty() {
            return Err("--at: there is no address to connect to".to_owned());
        }
        if self.queue.is_some() && !matches!(self.shape, BenchTopology::Share) {
            return Err("--queue: only `rumormq bench share` has workers".to_owned());
        }
        if self.rate.is_some_and(|rate| !rate.is_finite() || rate <= 0.0) {
            return Err("--rate: give a number of messages a second above 0".to_owned());
        }
        if self.session_expiry.is_some() && self.version == ProtocolVersion::V311 {
            return Err("--session-expiry: MQTT 3.1.1 has no such time; use --protocol 5.0".to_owned());
        }
        Ok(())
    }

    /// Returns the number of subscribers that get each message.
    pub fn receivers(&self) -> usize {
        match self.shape {
            BenchTopology::Pairs | BenchTopology::Share | BenchTopology::Fleet => 1,
            BenchTopology::FanOut => self.subscribers,
            BenchTopology::Publish | BenchTopology::Subscribe | BenchTopology::Idle => 0,
        }
    }

    /// Returns a topic of a publisher, which sends the message with this number to it.
    pub fn topic_of(&self, publisher: usize, number: usize) -> String {
        match self.topics {
            0 | 1 => format!("{}/{publisher}", self.topic),
            topics => format!("{}/{publisher}/{}", self.topic, number % topics),
        }
    }

    /// Returns the filters of a subscriber. Only the first one matches messages.
    pub fn filters_of(&self, subscriber: usize) -> Vec<String> {
        let topic = &self.topic;
        let below = if self.topics > 1 { "/+" } else { "" };
        let filter = match self.shape {
            BenchTopology::Pairs | BenchTopology::Fleet => format!("{topic}/{subscriber}{below}"),
            BenchTopology::Subscribe => topic.clone(),
            BenchTopology::Share if let Some(queue) = &self.queue => format!("$queue/{queue}"),
            BenchTopology::Share => format!("$share/bench/{topic}/+{below}"),
            BenchTopology::FanOut | BenchTopology::Publish | BenchTopology::Idle => {
                format!("{topic}/+{below}")
            }
        };
        // No publisher has topics with so many levels.
        let other = |number| format!("{topic}/{subscriber}/other/{number}/+/state");
        std::iter::once(filter).chain((0..self.other_filters).map(other)).collect()
    }

    /// Returns the number of messages of a publisher, if it is limited.
    pub fn message_limit_of(&self, publisher: usize) -> Option<u64> {
        let (publishers, publisher) = (self.publishers as u64, publisher as u64);
        self.count.map(|count| count / publishers + u64::from(publisher < count % publishers))
    }

    /// Returns the client identifier for this role and number.
    pub fn client_id(&self, role: &str, number: usize) -> String {
        format!("bench-{:08x}-{role}-{number}", self.run)
    }
}

/// Returns TLS settings that trust these authorities.
///
/// # Errors
/// The library refuses the settings.
pub fn tls(
    authorities: tokio_rustls::rustls::RootCertStore,
) -> Result<TlsConnector, tokio_rustls::rustls::Error> {
    use tokio_rustls::rustls::ClientConfig;

    let config = ClientConfig::builder_with_provider(tls_cryptography())
        .with_safe_default_protocol_versions()?
        .with_root_certificates(authorities)
        .with_no_client_auth();
    Ok(TlsConnector::from(Arc::new(config)))
}
