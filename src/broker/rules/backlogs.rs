//! The backlogs of sinks. A row stays in its backlog until its target has it.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use rumormq_custody::NodePhase;
use rumormq_machine::clock::{self, InstantWallConverter};
use rumormq_mqtt::message::{Message, PublishId};
use rumormq_mqtt::topic::SubscriptionFilter;
use rumormq_rules::{Row, SinkBacklogKeys};
use rumormq_storage::backlog::{
    BacklogReceiver, BacklogRemovalReason, BacklogSize, CountedPublishIds, LossReason, MESSAGE_RUN_BYTES,
};

use super::RuleRunner;
use crate::cluster::host::SharedMessage;

/// The longest reason of a dead letter, in bytes.
const DEAD_LETTER_REASON_BYTES_MAX: usize = 500;

/// An encoded [`Row`] with its sequence number in its sink's backlog.
pub type StoredRow = (u64, Bytes);

impl RuleRunner {
    /// Appends an encoded row to a sink's backlog. Returns the identifier under which a loss of the row is reported.
    pub fn append_sink_row(&self, key: &Arc<SubscriptionFilter>, row: Bytes) -> Option<PublishId> {
        let cluster = self.context.cluster()?;
        let message = Arc::new(Message::from_sink_row(row, clock::now()));
        let kept = cluster.shared.keep(SharedMessage::new(message, key.clone(), 0), None);
        if kept.is_first {
            self.begun.send_replace(());
        }
        kept.name
    }

    /// Appends a row to the dead letters of a sink.
    pub fn append_dead_letter(&self, keys: &SinkBacklogKeys, row: Row, reason: &str) {
        let reason = Some(reason[..reason.floor_char_boundary(DEAD_LETTER_REASON_BYTES_MAX)].to_owned());
        match (Row { reason, ..row }).encode() {
            Ok(letter) => _ = self.append_sink_row(&keys.dead, letter.into()),
            Err(_) => self.context.blocks.note_messages_removed(
                BacklogRemovalReason::Loss(LossReason::Limit),
                BacklogReceiver::Group(&keys.dead),
                || CountedPublishIds::unnamed(1),
            ),
        }
    }

    /// Returns the oldest rows of a backlog without removing them: at most `count`, and about `bytes`. Only one task
    /// may read a backlog, and it must not cancel this future.
    pub async fn first_rows(
        &self,
        key: &Arc<SubscriptionFilter>,
        count: usize,
        bytes: usize,
    ) -> Vec<StoredRow> {
        self.rows_from(key, 0, count, bytes).await
    }

    /// Like [`RuleRunner::first_rows`], beginning at the sequence number `from`.
    pub async fn rows_from(
        &self,
        key: &Arc<SubscriptionFilter>,
        from: u64,
        count: usize,
        bytes: usize,
    ) -> Vec<StoredRow> {
        // Return no rows until the node is serving: after a restart, its keeper may have taken the backlog over.
        let Some(cluster) = self.context.cluster().filter(|_| self.context.phase() >= NodePhase::Serving)
        else {
            return Vec::new();
        };
        // A small budget has smaller runs, and so gives smaller batches.
        let (blocks, runs) = (&self.context.blocks, (bytes / MESSAGE_RUN_BYTES).max(3));
        let window = runs * blocks.budget().bytes_per_message_run();
        let next_run = |backlog: &mut rumormq_storage::backlog::Backlog<_>| {
            if from > 0 {
                backlog.unload(|run| run.last() < from);
            }
            backlog.poll_load(from, window)
        };
        let wanted = || cluster.shared.with_backlogs(|it| it.change(key, next_run));
        let mut loaded = 0;
        while loaded < window
            && let Some(run) = wanted()
        {
            loaded += run.bytes().max(1);
            self.context.handle_group_loaded(key, &blocks.load(run).await);
        }
        let mut taken = 0;
        cluster.shared.with_backlogs(|waiting| {
            let entries =
                waiting.backlog(key).into_iter().flat_map(|backlog| backlog.loaded_from(from)).take(count);
            let rows = entries.map(|entry| (entry.place, entry.message.payload().clone()));
            let has_room = |(_, row): &StoredRow| {
                taken += row.len();
                taken <= bytes || taken == row.len()
            };
            let rows = Vec::from_iter(rows.take_while(has_room));
            // The budget may drop a row while it is on its way to the target.
            rows.last().inspect(|(place, _)| waiting.note_maybe_delivered(key, *place));
            rows
        })
    }

    /// Returns the sequence number of a backlog's newest row, or 0 if the backlog is empty.
    pub fn newest_row_sequence(&self, key: &SubscriptionFilter) -> u64 {
        self.context.with_groups(|waiting| {
            let Some(backlog) = waiting.backlog(key) else { return 0 };
            let (loose, run) = (backlog.loose().back(), backlog.runs().next_back());
            loose.map_or(0, |entry| entry.place).max(run.map_or(0, |run| run.last()))
        })
    }

    /// Removes the rows of a backlog with sequence numbers up to `through`. Returns how many were removed.
    pub fn remove_rows(
        &self,
        key: &Arc<SubscriptionFilter>,
        through: u64,
        exit: BacklogRemovalReason,
    ) -> usize {
        let remove = |backlog: &mut rumormq_storage::backlog::Backlog<_>| {
            let before = backlog.len();
            self.context
                .blocks
                .note_messages_removed(exit, BacklogReceiver::Group(key), || backlog.publishes(0..=through));
            backlog.remove_through(through.min(u64::MAX - 1), drop);
            before - backlog.len()
        };
        self.context.with_groups(|it| it.change(key, remove))
    }

    /// Returns the size of a backlog.
    pub fn waiting_rows(&self, key: &SubscriptionFilter) -> BacklogSize {
        self.context.with_groups(|waiting| {
            let Some(backlog) = waiting.backlog(key) else { return BacklogSize::default() };
            // The time in a row's identifier outlives restarts and takeovers.
            let first = backlog.loaded_from(0).next().and_then(|it| Row::decode_id(it.message.payload()));
            let age =
                Duration::from_nanos(first.map_or(0, |id| clock::cluster_ns().saturating_sub(id.at_ns)));
            let size = backlog.size(InstantWallConverter::read());
            BacklogSize { oldest: size.oldest.max(age), ..size }
        })
    }

    /// Returns the names of the sinks for which rows or dead letters wait on this node.
    pub fn sinks_with_backlogs(&self) -> BTreeSet<String> {
        self.context.with_groups(|it| {
            it.backlogs().filter_map(|(key, _)| SinkBacklogKeys::sink_of(key)).map(Into::into).collect()
        })
    }
}
