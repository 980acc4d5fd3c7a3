//! Selects the clients or topics of a trace.

use rumormq_access::client_id::split_mounted_client_id;
use rumormq_mqtt::topic::{FilterError, Topic, TopicFilter};

/// The subject of a trace.
#[derive(Clone, Debug, PartialEq)]
pub enum TraceSelector {
    /// All events of clients whose identifiers match.
    Client(ClientPattern),
    /// All publishes to topics that the filter matches.
    Topic(TopicFilter),
}

/// The reason why a selector is not valid.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum TraceSelectorError {
    /// Neither a client nor a topic is given, or both are.
    #[error("give either a client or a topic to trace, and not both")]
    NotOne,
    /// No client can have such an identifier.
    #[error("client: a client identifier has 1 to {} bytes", ClientPattern::LEN_MAX)]
    Client,
    /// The topic filter is not valid.
    #[error("topic: {0}")]
    Topic(#[from] FilterError),
}

impl TraceSelector {
    /// Creates the selector for a client pattern or a topic filter.
    pub fn new(client: Option<&str>, topic: Option<&str>) -> Result<TraceSelector, TraceSelectorError> {
        match (client, topic) {
            (Some(pattern), None) => ClientPattern::new(pattern).map(TraceSelector::Client),
            (None, Some(filter)) => Ok(TraceSelector::Topic(TopicFilter::parse(filter)?)),
            (Some(_), Some(_)) | (None, None) => Err(TraceSelectorError::NotOne),
        }
    }

    /// Returns whether the trace includes this client.
    pub fn is_of_client(&self, id: &str) -> bool {
        matches!(self, TraceSelector::Client(pattern) if pattern.matches(id) || split_mounted_client_id(id).is_some_and(|(_, own_id)| pattern.matches(own_id)))
    }

    /// Returns whether the trace includes publishes to this topic.
    pub fn is_of_topic(&self, topic: Topic<'_>) -> bool {
        matches!(self, TraceSelector::Topic(filter) if filter.matches(topic))
    }
}

/// A client identifier in which `*` stands for any number of characters.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClientPattern(Box<str>);

impl ClientPattern {
    /// Length of the longest pattern in bytes.
    pub const LEN_MAX: usize = 65_535;

    /// Creates a pattern.
    pub fn new(pattern: &str) -> Result<ClientPattern, TraceSelectorError> {
        match pattern.len() {
            1..=ClientPattern::LEN_MAX => Ok(ClientPattern(pattern.into())),
            _ => Err(TraceSelectorError::Client),
        }
    }

    /// Returns the identifier, if the pattern has no `*`.
    pub fn exact(&self) -> Option<&str> {
        (!self.0.contains('*')).then_some(&self.0)
    }

    /// Returns whether the pattern matches this identifier. The time grows with the sum of both lengths, not with their
    /// product.
    pub fn matches(&self, id: &str) -> bool {
        let Some((first, rest)) = self.0.split_once('*') else { return *self.0 == *id };
        let Some(mut id) = id.strip_prefix(first) else { return false };
        let Some((middle, last)) = rest.rsplit_once('*') else { return id.ends_with(rest) };
        for part in middle.split('*') {
            // The first match of a part leaves the most characters for the parts after it.
            let Some(at) = id.find(part) else { return false };
            id = &id[at + part.len()..];
        }
        id.ends_with(last)
    }
}
