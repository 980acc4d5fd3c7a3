//! The dead letters of a sink. They wait until an operator has them tried again or dropped, and subscribers get copies. Only a
//! topic that the operator has named takes them for good.

use std::sync::Arc;

use rumormq_mqtt::codec::packet::QoS;
use rumormq_mqtt::topic::Topic;
use rumormq_rules::{Row, Value};
use rumormq_storage::backlog::{
    BacklogReceiver, BacklogRemovalReason, CountedPublishIds, LossReason, NoLongerOwedReason,
};
use serde::{Deserialize, Serialize};
use tokio::sync::{mpsc, oneshot};

use super::SINK_BACKLOG_SCAN_EVERY;
use super::delivery::{SINK_BATCH_BYTES_MAX, Sink};
use super::targets::republish::message;
use crate::broker::StoredRow;

/// The first level of the default topic. The name of the sink follows.
const DEAD_LETTER_TOPIC_ROOT: &str = "$dead_letters";
/// The most letters that are handled at a time, and that are shown.
const DEAD_LETTER_BATCH_MAX: usize = 256;
const SHOWN_DEAD_LETTER_LIMITS: (usize, usize) = (20, 256 << 10);

/// An operator's order for the dead letters of a sink, or for its rows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum SinkAction {
    /// Returns the oldest ones, which stay.
    Show,
    /// Gives them to the sink again. A message on which an SQL rule has failed goes through the current rule of that name.
    Retry,
    /// Drops them.
    Discard,
    /// Drops the rows that wait for a sink that is no longer configured. Its dead letters stay.
    DiscardRows,
}

/// The result of an order on one node.
#[derive(Debug, Default)]
pub struct SinkCommandResult {
    /// The number of letters or rows that it concerns.
    pub count: u64,
    /// The letters that are shown.
    pub letters: Vec<Value>,
}

pub(super) type DeadLetterCommand = (SinkAction, oneshot::Sender<SinkCommandResult>);

/// Publishes the dead letters of a sink, and carries out the orders for them, for ever.
pub(super) async fn run(sink: Arc<Sink>, mut orders: mpsc::Receiver<DeadLetterCommand>) {
    let mut unpublished = 0;
    loop {
        let pause = if sink.publish_dead_letters(&mut unpublished).await {
            Default::default()
        } else {
            SINK_BACKLOG_SCAN_EVERY
        };
        let Ok(Some((action, done))) = tokio::time::timeout(pause, orders.recv()).await else { continue };
        let (dead, rows) = (&sink.keys.dead, &sink.keys.rows);
        let mut acted = SinkCommandResult {
            count: sink.broker.rules.waiting_rows(dead).messages as u64,
            letters: Vec::new(),
        };
        let discard = |key| {
            let reason = BacklogRemovalReason::End(NoLongerOwedReason::Discarded);
            sink.broker.rules.remove_rows(key, u64::MAX, reason) as u64
        };
        match action {
            SinkAction::Show => {
                let stored = sink
                    .broker
                    .rules
                    .first_rows(dead, SHOWN_DEAD_LETTER_LIMITS.0, SHOWN_DEAD_LETTER_LIMITS.1)
                    .await;
                acted.letters = sink
                    .decode(dead, &stored)
                    .iter()
                    .map(|row| sink.render_dead_letter(row, SHOWN_DEAD_LETTER_LIMITS.1))
                    .collect();
            }
            SinkAction::Discard => acted.count = discard(dead),
            SinkAction::DiscardRows if sink.config.borrow().is_some() => acted.count = 0,
            SinkAction::DiscardRows => acted.count = discard(rows),
            SinkAction::Retry => {}
        }
        let count = acted.count as usize;
        let _ = done.send(acted);
        if action == SinkAction::Retry {
            sink.retry_dead_letters(count).await;
        }
        if matches!(action, SinkAction::Retry | SinkAction::Discard) {
            unpublished = 0;
        }
    }
}

impl Sink {
    pub async fn act(&self, action: SinkAction) -> Option<SinkCommandResult> {
        let (done, acted) = oneshot::channel();
        self.orders.send((action, done)).await.ok()?;
        acted.await.ok()
    }

    /// Publishes letters from the place `unpublished` on, if they have a receiver. Returns whether there may be more to do at once.
    async fn publish_dead_letters(&self, unpublished: &mut u64) -> bool {
        if self.broker.rules.waiting_rows(&self.keys.dead).messages == 0 {
            *unpublished = 0;
            return false;
        }
        let configured = self.config.borrow().as_ref().and_then(|config| config.dead_letters.clone());
        let hands_over = configured.is_some();
        let from = if hands_over { 0 } else { *unpublished };
        let topic = configured.unwrap_or_else(|| format!("{DEAD_LETTER_TOPIC_ROOT}/{}", self.keys.sink()));
        let Ok(topic) = Topic::new(&topic) else { return false };
        let matches = self.broker.router.matches(topic, None);
        if matches.is_empty() {
            return false;
        }
        let mut locals = matches.locals.iter();
        let is_wanted = locals
            .any(|it| it.qos > QoS::AtMostOnce || it.subscriber.summary().is_some_and(|it| it.connected))
            || !(matches.peers.is_empty() && matches.groups.is_empty());
        let has_receiver =
            |row: &Row| is_wanted || matches.rules.iter().any(|rule| !row.origin.rules.contains(&rule.name));
        let stored = self
            .broker
            .rules
            .rows_from(&self.keys.dead, from, DEAD_LETTER_BATCH_MAX, SINK_BATCH_BYTES_MAX)
            .await;
        let publishable = |row: Row| {
            let payload = self.render_dead_letter(&row, usize::MAX).to_json().or_else(|_| {
                if hands_over {
                    let (exit, receiver) = (
                        BacklogRemovalReason::Loss(LossReason::Limit),
                        BacklogReceiver::Group(&self.keys.dead),
                    );
                    self.broker
                        .context
                        .blocks
                        .note_messages_removed(exit, receiver, || CountedPublishIds::unnamed(1));
                }
                self.render_dead_letter(&row, 0).to_json()
            });
            (
                message(topic, &payload.unwrap_or_default(), QoS::AtLeastOnce, &Default::default(), &row),
                row.origin,
            )
        };
        // A letter that cannot be read is removed with those before it.
        let rows = match from {
            0 => self.decode(&self.keys.dead, &stored),
            _ => stored.iter().map_while(|(_, bytes)| Row::decode(bytes)).collect(),
        };
        let messages: Vec<_> = rows.into_iter().take_while(has_receiver).map(publishable).collect();
        let published =
            self.broker.publishing.publish_sink_messages(messages.iter().collect()).await.unwrap_or(0);
        match stored[..published].last() {
            Some((place, _)) if !hands_over => *unpublished = place + 1,
            _ => self.remove_dead_letters(&stored[..published]),
        }
        published > 0
    }

    /// Gives so many of the oldest letters to the sink again.
    async fn retry_dead_letters(&self, mut count: usize) {
        while count > 0 {
            let stored = self
                .broker
                .rules
                .first_rows(&self.keys.dead, count.min(DEAD_LETTER_BATCH_MAX), SINK_BATCH_BYTES_MAX)
                .await;
            let letters = self.decode(&self.keys.dead, &stored);
            for (letter, (_, bytes)) in letters.iter().zip(&stored) {
                match letter.origin.failed_on {
                    None => _ = self.broker.rules.append_sink_row(&self.keys.rows, bytes.clone()),
                    Some(_) if self.broker.rules.rerun_rule_for_dead_letter(letter, self.keys.sink()) => {}
                    Some(_) => _ = self.broker.rules.append_sink_row(&self.keys.dead, bytes.clone()),
                }
            }
            self.remove_dead_letters(&stored[..letters.len()]);
            count = if stored.is_empty() { 0 } else { count - letters.len() };
            tokio::task::yield_now().await;
        }
    }

    fn remove_dead_letters(&self, stored: &[StoredRow]) {
        stored.last().inspect(|(place, _)| {
            _ = self.broker.rules.remove_rows(&self.keys.dead, *place, BacklogRemovalReason::Receipt)
        });
    }

    /// Returns a letter as its receivers get it. Its content is left out if that has more than `bytes_max` bytes.
    fn render_dead_letter(&self, row: &Row, bytes_max: usize) -> Value {
        let content = Value::from(row.fields.clone());
        let fits = bytes_max == usize::MAX || content.to_json().is_ok_and(|json| json.len() <= bytes_max);
        Value::object([
            ("sink", self.keys.sink().into()),
            ("rule", row.rule().into()),
            ("id", row.id.to_string().into()),
            ("timestamp", (row.id.at_ns / 1_000_000).into()),
            ("reason", row.reason.as_deref().into()),
            (if row.origin.failed_on.is_some() { "message" } else { "row" }, fits.then_some(content).into()),
        ])
    }
}
