//! Runs rules, and puts their rows into the backlogs of their sinks.

use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;

use bytes::Bytes;
use rumormq_access::edge::edge_name;
use rumormq_machine::clock;
use rumormq_mqtt::message::ApplicationMessage;
use rumormq_router::MatchedReceivers;
use rumormq_router::observation::trace::{self, Happening};
use rumormq_rules::sparkplug::SparkplugBirth;
use rumormq_rules::{
    Births, EDGE_CLIENT_USER_PROPERTY, EDGE_TIME_USER_PROPERTY, PublishFields, Row, RowId, RowOrigin,
    RuleEvent, RuleFailure, RuleInput, RulePublishProperties, SqlRule, Value,
};
use rumormq_storage::backlog::MessageEvent;
use smallvec::SmallVec;

use super::RuleRunner;
use super::births::SparkplugBirthsAtTime;
use super::events::SqlRuleClientFields;
use crate::broker::client::{Client, Subscriber};
use crate::broker::context::{FlushAndMetricsBatch, TracedPublish};

/// The most rows of one rule for one message, and their bytes.
const RULE_OUTPUT_ROWS_AND_BYTES_MAX: (usize, usize) = (100_000, 64 << 20);

/// The number of rows that a rule has made, or the reason why it has made none.
type RuleRunResult = Result<usize, RuleFailure>;

impl RuleRunner {
    /// Runs the SQL rules that match a new message, or the rules for dropped messages if it has no receiver. If a sink
    /// republishes a row, `cause` names the rules behind it. The publisher's acknowledgement waits until the rows are
    /// saved.
    #[inline(never)]
    pub(in crate::broker) fn run_rules(
        &self,
        message: &ApplicationMessage<'_>,
        matches: &MatchedReceivers<Subscriber>,
        (from, cause): (Option<&Client>, Option<&RowOrigin>),
        traced: Option<&mut TracedPublish>,
        batch: &mut FlushAndMetricsBatch,
    ) {
        let set;
        let (event, rules) = if matches.is_empty() && !message.topic.as_str().starts_with("$SYS/") {
            set = self.set();
            (RuleEvent::MessageDropped, set.of_event(RuleEvent::MessageDropped))
        } else {
            (RuleEvent::Publish, &*matches.rules)
        };
        let edge = || edge_name(from?.id());
        let claim = |property| {
            let mut all = message.properties.user_properties.iter();
            edge().and(all.find(|(name, _)| *name == property)).map(|(_, value)| *value)
        };
        let field = |name: &str| match name {
            "reason" => "no_subscribers".into(),
            "edge" => edge().into(),
            "edge_clientid" => claim(EDGE_CLIENT_USER_PROPERTY).into(),
            "edge_timestamp" => {
                claim(EDGE_TIME_USER_PROPERTY).and_then(|time| time.parse::<u64>().ok()).into()
            }
            _ => PublishFields(message).get(name).unwrap_or_else(|| self.node_or_client_field(from, name)),
        };
        let input = RuleInput::new(event, message.payload, &field, clock::cluster_ns())
            .with_births(&self.certificates);
        let verdicts = self.run_all(rules, &input, cause);
        if verdicts.iter().any(|verdict| *verdict != Ok(0)) {
            batch.note_change(&self.storage.gate, true);
        }
        let summary = || {
            let describe = |(rule, verdict): (&Arc<SqlRule>, &RuleRunResult)| match verdict {
                Ok(1) => format!("{}: 1 row", rule.name),
                Ok(rows) => format!("{}: {rows} rows", rule.name),
                Err(failure) => format!("{}: failed, {failure}", rule.name),
            };
            rules.iter().zip(&verdicts).map(describe).collect::<Vec<_>>().join("; ")
        };
        if let Some(client) = from.filter(|_| !rules.is_empty()) {
            client.tell(|_| {
                trace::message(Happening::Routed, Some(client.id()), message, 0).with("rules", summary())
            });
        }
        traced.filter(|_| !rules.is_empty()).into_iter().for_each(|traced| traced.rules = Some(summary()));
    }

    /// Returns the last birth of the Sparkplug device in a topic.
    pub(crate) fn last_sparkplug_birth(&self, topic: &str) -> Option<Arc<SparkplugBirth>> {
        self.certificates.birth_for(topic, None)
    }

    /// Retries a dead letter: runs the current version of the failed SQL rule on the saved input, for this sink only.
    /// Returns `false` if the sink no longer has that rule.
    pub fn rerun_rule_for_dead_letter(&self, letter: &Row, sink: &str) -> bool {
        let set = self.set();
        let rule = set.all().iter().find(|rule| rule.name == letter.rule());
        let Some((rule, event)) = rule.zip(letter.origin.failed_on) else { return false };
        let sinks = rule.sinks.iter().filter(|keys| keys.sink() == sink).cloned().collect();
        let rule = SqlRule {
            name: rule.name.clone(),
            statement: rule.statement.clone(),
            sinks,
            keeps_properties: rule.keeps_properties,
            counts: rule.counts.clone(),
        };
        let field = |name: &str| letter.fields.get(name).cloned().unwrap_or_default();
        let (payload, origin) = (field("payload"), RowOrigin { failed_on: None, ..letter.origin.clone() });
        let births = SparkplugBirthsAtTime(&self.certificates, letter.id.at_ns / 1_000_000);
        let input = RuleInput::new(event, payload.as_bytes().unwrap_or_default(), &field, letter.id.at_ns)
            .with_births(&births);
        let mut ids = letter.id.retry_row_ids();
        let _ = self.run_one(&rule, &input, origin, || ids.next().unwrap_or_default());
        !rule.sinks.is_empty()
    }

    /// Runs SQL rules on an input. Skips the rules that have caused this input, so that republishing cannot loop.
    pub(super) fn run_all(
        &self,
        rules: &[Arc<SqlRule>],
        input: &RuleInput<'_>,
        cause: Option<&RowOrigin>,
    ) -> SmallVec<RuleRunResult, 4> {
        let client = if let Value::Text(id) = input.field("clientid") { id } else { Default::default() };
        let run = |rule: &Arc<SqlRule>| {
            let mut origin = cause
                .cloned()
                .unwrap_or_else(|| RowOrigin { client: client.clone(), ..RowOrigin::default() });
            if origin.rules.contains(&rule.name) {
                rule.counts.circles.fetch_add(1, Relaxed);
                return Err("it has caused this message itself".into());
            }
            origin.rules.push(rule.name.clone());
            (origin.is_of_event, origin.failed_on) =
                (origin.is_of_event || input.event != RuleEvent::Publish, None);
            self.run_one(rule, input, origin, || self.ids.lock().next(input.now_ns))
        };
        rules.iter().map(run).collect()
    }

    /// Runs one SQL rule, and appends its rows to its sinks' backlogs. If the rule fails, each sink gets a dead letter
    /// with the input instead.
    fn run_one(
        &self,
        rule: &SqlRule,
        input: &RuleInput<'_>,
        origin: RowOrigin,
        mut next_id: impl FnMut() -> RowId,
    ) -> RuleRunResult {
        rule.counts.matched.fetch_add(1, Relaxed);
        let (mut rows, mut bytes) = (SmallVec::<Bytes, 1>::new(), 0);
        let origin = RowOrigin {
            properties: rule.keeps_properties.then(|| RulePublishProperties::of(input).into()),
            ..origin
        };
        let mut row = Row { id: Default::default(), origin, fields: Default::default(), reason: None };
        let result = rule.statement.run(input, &mut next_id, &mut |id, fields| {
            (row.id, row.fields) = (id, fields);
            let encoded = row.encode()?;
            bytes += encoded.len();
            rows.push(Bytes::copy_from_slice(&encoded));
            match rows.len() > RULE_OUTPUT_ROWS_AND_BYTES_MAX.0 || bytes > RULE_OUTPUT_ROWS_AND_BYTES_MAX.1 {
                true => Err(RuleFailure(format!(
                    "it makes more than {} rows or {} MiB",
                    RULE_OUTPUT_ROWS_AND_BYTES_MAX.0,
                    RULE_OUTPUT_ROWS_AND_BYTES_MAX.1 >> 20
                ))),
                false => Ok(()),
            }
        });
        if let Err(failure) = result {
            rule.counts.failed.fetch_add(1, Relaxed);
            (row.id, row.fields, row.origin.failed_on) = (next_id(), input.fields(), Some(input.event));
            rule.sinks.iter().for_each(|keys| self.append_dead_letter(keys, row.clone(), &failure.0));
            return Err(failure);
        }
        rule.counts.rows.fetch_add(rows.len() as u64, Relaxed);
        for keys in &rule.sinks {
            for name in rows.iter().filter_map(|row| self.append_sink_row(&keys.rows, row.clone())) {
                MessageEvent::named(name, keys.rows.filter.as_str(), input.payload);
            }
        }
        Ok(rows.len())
    }

    /// Returns the value of an SQL field that describes the node or the client, such as `node` or `clientid`.
    pub(super) fn node_or_client_field(&self, client: Option<&Client>, name: &str) -> Value {
        match client {
            _ if name == "node" => self.context.node_name().into(),
            Some(client) if name == "clientid" => Some(client.own_id()).filter(|id| !id.is_empty()).into(),
            Some(client) => {
                let record = &client.lock().record;
                SqlRuleClientFields(client.id(), &record.identity, record.connection.as_deref()).get(name)
            }
            None => Value::Null,
        }
    }
}
