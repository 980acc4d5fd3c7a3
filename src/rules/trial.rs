//! Runs a statement on a message that a person has made up.

use rumormq_mqtt::codec::packet::QoS;
use rumormq_mqtt::message::ApplicationMessage;
use rumormq_mqtt::topic::Topic;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{
    ObjectFields, PublishFields, RowIdGenerator, RuleEvent, RuleInput, SqlStatementError, Statement, Value,
};

/// The most rows of a trial, and their bytes.
const TRIAL_ROWS_AND_BYTES_MAX: (usize, usize) = (100_000, 16 << 20);

/// A message for trying a statement. A statement that has only events gets the first of them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct TrialMessage {
    /// The topic.
    pub topic: String,
    /// The identifier of the client.
    pub client: Option<String>,
    /// Its user name.
    pub username: Option<String>,
    /// The QoS.
    pub qos: u8,
}

/// The reason why a trial gives no result.
#[derive(Debug, thiserror::Error)]
pub enum RuleTrialError {
    /// The statement has a mistake.
    #[error(transparent)]
    Sql(#[from] SqlStatementError),
    /// The message cannot exist.
    #[error("{0}")]
    Message(String),
    /// The statement fails on the message.
    #[error("the rule fails on this message: {0}")]
    Failed(#[from] super::RuleFailure),
}

impl TrialMessage {
    /// Returns the rows of a statement, or `None` if no filter of its FROM matches the topic.
    pub fn run(
        &self,
        sql: &str,
        payload: &[u8],
        now_ns: u64,
    ) -> Result<Option<Vec<ObjectFields>>, RuleTrialError> {
        let statement = Statement::parse_and_check_satisfiable(sql)?;
        let event = statement.first_event();
        let topic =
            Topic::new(if self.topic.is_empty() && event != RuleEvent::Publish { "t" } else { &self.topic });
        let topic =
            topic.map_err(|error| RuleTrialError::Message(format!("the topic is not valid: {error}")))?;
        let qos = QoS::from_bits(self.qos)
            .ok_or_else(|| RuleTrialError::Message("the QoS is 0, 1 or 2".to_owned()))?;
        if event == RuleEvent::Publish && !statement.filters.iter().any(|filter| filter.matches(topic)) {
            return Ok(None);
        }
        let message = ApplicationMessage::plain(topic, payload, qos);
        let field = |name: &str| match name {
            "clientid" => self.client.as_deref().into(),
            "username" => self.username.as_deref().into(),
            "node" => "rumormq@127.0.0.1".into(),
            "peerhost" => "127.0.0.1".into(),
            _ => PublishFields(&message).get(name).unwrap_or_default(),
        };
        let (mut ids, mut rows, mut bytes) = (RowIdGenerator::new(0), Vec::new(), 0);
        statement.run(
            &RuleInput::new(event, payload, &field, now_ns),
            &mut || ids.next(now_ns),
            &mut |_, fields| {
                bytes += Value::from(fields.clone()).to_json()?.len();
                rows.push(fields);
                (rows.len() <= TRIAL_ROWS_AND_BYTES_MAX.0 && bytes <= TRIAL_ROWS_AND_BYTES_MAX.1)
                    .then_some(())
                    .ok_or("it makes too many rows to show".into())
            },
        )?;
        Ok(Some(rows))
    }
}
