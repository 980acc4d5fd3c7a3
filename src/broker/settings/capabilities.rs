//! The optional features of MQTT. A server may do without them, and announces in CONNACK which ones it has.

use std::fmt;
use std::str::FromStr;
use std::time::Duration;

use rumormq_access::Identity;
use rumormq_mqtt::codec::packet::{Connect, PropertySet, Publish, QoS, ReasonCode, Subscribe, Will};
use rumormq_mqtt::topic::{SubscriptionFilter, Topic};
use strum::{IntoStaticStr, VariantArray};

use crate::broker::naming::{ClientIdAndUsername, TopicTemplate};

/// The optional features of MQTT that clients may use. By default, all of them.
#[derive(Clone, Debug)]
pub struct Capabilities {
    /// Highest QoS of a publish. Subscriptions are granted no higher one either. MQTT 3.1.1 cannot tell clients this limit: a
    /// client that publishes with a higher QoS is disconnected.
    pub max_qos: QoS,
    /// Whether messages may be retained. If not, a 3.1.1 client that publishes one is disconnected.
    pub retain_available: bool,
    /// Whether a client that connects with an empty client identifier gets one. If not, it is refused.
    pub assign_client_ids: bool,
    /// Whether topic filters may have wildcards.
    pub wildcard_subscriptions: bool,
    /// Whether subscriptions may have identifiers.
    pub subscription_identifiers: bool,
    /// The copies of a message that matches several subscriptions of a client. `once` sends one copy with all Subscription
    /// Identifiers. `each` sends a copy for each identifier, which Node-RED needs with MQTT 5.0.
    pub overlapping_subscriptions: OverlappingSubscriptions,
    /// Longest Keep Alive, in whole seconds. Clients that ask for a longer one, or for none, get this one. It limits how long
    /// the node does not notice that a client has vanished. Clients of 3.1.1 cannot be told, and keep the one that they ask
    /// for. Zero: no limit.
    pub max_keep_alive: Duration,
    /// The Response Information for clients that ask for it. It is a topic for the responses to their requests, such as
    /// `reply/%c`. None: clients get none.
    pub response_topic: Option<ResponseTopic>,
    /// The servers to which this node redirects clients. Write them as `HOST[:PORT]`, separated by spaces. Clients that this
    /// node cannot accept, or disconnects because it stops, are told to connect to them, with reason code 0x9C. None: these
    /// clients get another reason code.
    pub server_reference: Option<ServerReference>,
}

/// The copies of a message that matches several subscriptions of one client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, IntoStaticStr, VariantArray)]
#[non_exhaustive]
#[strum(serialize_all = "snake_case")]
pub enum OverlappingSubscriptions {
    /// One copy, with all Subscription Identifiers.
    Once,
    /// A copy for each Subscription Identifier.
    Each,
}

impl OverlappingSubscriptions {
    pub(crate) const ALL: [Self; Self::VARIANTS.len()] = *Self::VARIANTS.as_array().unwrap();

    pub(crate) fn name(self) -> &'static str {
        self.into()
    }
}

impl Default for Capabilities {
    fn default() -> Self {
        Capabilities {
            max_qos: QoS::ExactlyOnce,
            retain_available: true,
            assign_client_ids: true,
            overlapping_subscriptions: OverlappingSubscriptions::Once,
            wildcard_subscriptions: true,
            subscription_identifiers: true,
            max_keep_alive: Duration::ZERO,
            response_topic: None,
            server_reference: None,
        }
    }
}

impl Capabilities {
    /// Returns the Keep Alive for a client in seconds; 0 means none. `can_be_told` says whether its CONNACK can
    /// announce another value than `asked`.
    pub fn keep_alive_secs(&self, asked: u16, can_be_told: bool) -> u16 {
        let max = u16::try_from(self.max_keep_alive.as_secs()).unwrap_or(u16::MAX);
        match can_be_told && max > 0 && (asked == 0 || asked > max) {
            true => max,
            false => asked,
        }
    }

    /// Adds the properties to CONNACK that differ from their defaults.
    pub(crate) fn announce(&self, keep_alive_secs: u16, connect: &Connect<'_>, set: &mut PropertySet<'_>) {
        let missing = |available: bool| (!available).then_some(false);
        set.maximum_qos = (self.max_qos < QoS::ExactlyOnce).then_some(self.max_qos); // [MQTT-3.2.2-9]
        set.retain_available = missing(self.retain_available);
        set.wildcard_subscription_available = missing(self.wildcard_subscriptions);
        set.subscription_identifiers_available = missing(self.subscription_identifiers);
        // [MQTT-3.2.2-21]
        set.server_keep_alive_secs = (keep_alive_secs != connect.keep_alive_secs).then_some(keep_alive_secs);
    }

    /// Returns the Response Information for a client that asks for it [MQTT-3.1.2-28].
    pub(crate) fn response_information(
        &self,
        connect: &Connect<'_>,
        client_id: &str,
        identity: &Identity,
    ) -> Option<String> {
        let asked = connect.properties.request_response_information == Some(true);
        let template = &self.response_topic.as_ref().filter(|_| asked)?.template;
        template.fill(ClientIdAndUsername { client_id, user_name: identity.username() }, None)
    }

    /// Checks that a client's will could be published [MQTT-3.2.2-12, MQTT-3.2.2-13].
    pub(crate) fn check_will(&self, will: &Will<'_>) -> Result<(), ReasonCode> {
        if will.qos > self.max_qos {
            return Err(ReasonCode::QoSNotSupported);
        }
        if will.retain && !self.retain_available {
            return Err(ReasonCode::RetainNotSupported);
        }
        Ok(())
    }

    /// Checks that a publish respects what CONNACK announced (3.2.2.3.4, 3.2.2.3.5).
    #[inline]
    pub(crate) fn check_publish(&self, publish: &Publish<'_>) -> Result<(), ReasonCode> {
        if (publish.qos > self.max_qos) | (publish.retain & !self.retain_available) {
            let reason = match publish.qos > self.max_qos {
                true => ReasonCode::QoSNotSupported,
                false => ReasonCode::RetainNotSupported,
            };
            return Err(reason);
        }
        Ok(())
    }

    /// Checks that a SUBSCRIBE respects what CONNACK announced (3.2.2.3.11, 3.2.2.3.12).
    pub(crate) fn check_subscribe(&self, subscribe: &Subscribe<'_>) -> Result<(), ReasonCode> {
        if !self.subscription_identifiers && !subscribe.properties.subscription_identifiers.is_empty() {
            return Err(ReasonCode::SubscriptionIdentifiersNotSupported);
        }
        let is_wildcard =
            |text: &str| SubscriptionFilter::parse(text).is_ok_and(|it| it.filter.has_wildcards());
        if !self.wildcard_subscriptions && subscribe.filters.iter().any(|(text, _)| is_wildcard(text)) {
            return Err(ReasonCode::WildcardSubscriptionsNotSupported);
        }
        Ok(())
    }

    /// Returns the reason code for a client that should connect to another server for now, or `otherwise` if no other
    /// server is set.
    pub fn reason_to_go(&self, otherwise: ReasonCode) -> ReasonCode {
        match self.server_reference {
            Some(_) => ReasonCode::UseAnotherServer,
            None => otherwise,
        }
    }

    /// Returns the reason code for a client that should use another server from now on, or `otherwise` if no other
    /// server is set.
    pub fn reason_to_move(&self, otherwise: ReasonCode) -> ReasonCode {
        match self.server_reference {
            Some(_) => ReasonCode::ServerMoved,
            None => otherwise,
        }
    }
}

/// A topic in which `%c` stands for the client identifier and `%u` for the user name.
#[derive(Clone, PartialEq, Eq)]
pub struct ResponseTopic {
    text: String,
    template: TopicTemplate,
}

/// The text is not a [`ResponseTopic`].
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("not a topic without wildcards, such as reply/%c")]
pub struct InvalidResponseTopic;

impl FromStr for ResponseTopic {
    type Err = InvalidResponseTopic;

    fn from_str(text: &str) -> Result<ResponseTopic, InvalidResponseTopic> {
        Topic::new(text).map_err(|_| InvalidResponseTopic)?;
        let template = TopicTemplate::parse(text, 0).map_err(|_| InvalidResponseTopic)?;
        Ok(ResponseTopic { text: text.to_owned(), template })
    }
}

impl fmt::Display for ResponseTopic {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

impl fmt::Debug for ResponseTopic {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(&self.text, f)
    }
}

/// One or more other servers, for clients that cannot stay on this one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ServerReference(Box<str>);

/// The text is not a [`ServerReference`].
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("not 1 to 1024 printable characters, such as mqtt2.example.org:1883")]
pub struct InvalidServerReference;

impl FromStr for ServerReference {
    type Err = InvalidServerReference;

    fn from_str(text: &str) -> Result<ServerReference, InvalidServerReference> {
        let fits = (1..=1024).contains(&text.len()) && !text.chars().any(char::is_control);
        if fits { Ok(ServerReference(text.into())) } else { Err(InvalidServerReference) }
    }
}

impl fmt::Display for ServerReference {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}
