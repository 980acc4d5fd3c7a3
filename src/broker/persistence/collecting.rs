//! Collects the changes for the next batch.

use std::sync::atomic::Ordering;

use rumormq_machine::clock::InstantWallConverter;
use rumormq_storage::store::StoreChanges;

use super::durability_gate::SaveBatchWaiters;
use super::entries::write;
use super::full_sync::ReplicaFullSync;
use super::replicas::{encode_changes_for_keeper, touches_replicated_table};
use super::saved_message::{SavedDelayedMessage, SavedMessage};
use super::{AfterSaveActions, BrokerStorage, CollectedSaveBatch, DELAYED_MESSAGES_TABLE};
use crate::broker::client::WaitingSenderKind;
use crate::cluster::SavedForwardPositions;
use crate::cluster::custody::replicas::ReplicaScope;
use crate::cluster::delivery::forward::StoredForwardStreamKey;

impl BrokerStorage {
    /// Returns how many changes of sessions, retained messages and delayed messages are not on disk yet.
    pub fn unsaved(&self) -> usize {
        self.unsaved_by_part().map(|(_, count)| count).sum()
    }

    /// Like [`BrokerStorage::unsaved`], for each part that has such changes.
    pub fn unsaved_by_part(&self) -> impl Iterator<Item = (&'static str, usize)> {
        let (unsaved, cluster) = (&self.unsaved, self.context.cluster());
        let parts = [
            ("saver of retained messages", unsaved.retained.len()),
            ("saver of access entries", unsaved.access.lock().len()),
            ("saver of pins", cluster.map_or(0, |it| it.streams.lock_retention_pins().unsaved())),
            ("saver of forwards", cluster.map_or(0, |it| it.streams.unsaved_forwards())),
            ("saver of groups", cluster.map_or(0, |it| it.shared.with_backlogs(|it| it.unsaved()))),
            ("saver of delayed messages", self.delayed.unsaved()),
            ("saver of sessions", unsaved.sessions.len()),
        ];
        // Read `under_way` last: a change is counted there before it leaves its list of unsaved changes, so none is
        // missed.
        let under_way = ("saver of a batch", unsaved.under_way.load(Ordering::Acquire));
        parts.into_iter().chain([under_way]).filter(|(_, count)| *count > 0)
    }

    /// Adds to `changes` what has changed since the last call, and the next part of `full_sync`.
    pub fn take_unsaved(
        &self,
        full_sync: &mut ReplicaFullSync,
        changes: &mut StoreChanges,
    ) -> CollectedSaveBatch {
        let number = self.unsaved.batch.fetch_add(1, Ordering::Relaxed) + 1;
        let awaited = std::mem::take(&mut *self.unsaved.awaited.lock());
        if !awaited.is_empty() || full_sync.sessions() > 0 {
            self.gate.request_message_save();
        }
        let job_turns = self.gate.take_bursts_with_jobs();
        let clients = self.assign_held_output_to_batch(number);
        let clocks = InstantWallConverter::read();
        self.sweep_tombstones(clocks.now);
        self.context.blocks.take_removed(changes);
        // Collect the replicas first. Anything taken over from a replica by now is in this node's own state, which is
        // collected next.
        let (kept, mut passed_on, is_passing) = self.replicas.take_unsaved(full_sync.passes_on());
        let atomic = self.unsaved.atomic.write();
        self.collect_retained_changes(changes, clocks.now);
        self.unsaved.collect_access_changes(changes);
        self.delayed.take_unsaved(|number, message| {
            self.unsaved.count_as_being_written(1);
            let saved = message.map(|(due, message)| SavedDelayedMessage {
                due_ms: clocks.to_future_wall_ms(due),
                message: SavedMessage::of(message, clocks),
            });
            changes.set(DELAYED_MESSAGES_TABLE, &number.to_be_bytes(), saved.map(|saved| write(&saved)));
        });
        let mut streams = SavedForwardPositions::default();
        if let Some(cluster) = self.context.cluster() {
            self.collect_stream_pin_changes(cluster, changes);
            let mut put = |stream: StoredForwardStreamKey<'_>, change| {
                self.put_stream_change(changes, stream, change, clocks)
            };
            streams = cluster.streams.save_forwards(&mut put);
            full_sync.resend_forwards(|| cluster.streams.resend(&mut put));
            cluster.shared.store_copies(&streams.copies);
            self.collect_group_backlog_changes(cluster, job_turns.is_some(), changes, clocks);
        }
        let mut sleepers = StoreChanges::default();
        let (positions, turns) =
            self.take_unsaved_sessions(number, full_sync, (changes, &mut sleepers), clocks, atomic);
        passed_on.extend(encode_changes_for_keeper(&sleepers, ReplicaScope::Sessions));
        if !changes.is_empty() || !sleepers.is_empty() {
            self.unsaved.positions.take(&positions, changes);
        }
        if let Some(me) = self.context.cluster().map(|it| it.context.me()).filter(|me| {
            touches_replicated_table(changes) || !passed_on.is_empty() || self.unsaved.batches.is_due(me)
        }) {
            self.unsaved.batches.number(&me, changes);
        }
        changes.append(kept);
        self.collect_remote_group_changes(changes);
        self.collect_loss_report_changes(changes);
        self.collect_clock_step_changes(changes);
        self.context.blocks.take_unsaved(changes);
        let count = self.unsaved.collected.swap(0, Ordering::Relaxed);
        let (of_origins, turns) = turns
            .into_iter()
            .chain(job_turns.into_iter().flatten())
            .partition(|turn| turn.kind == WaitingSenderKind::Origin);
        CollectedSaveBatch {
            number,
            origins: SaveBatchWaiters { turns: of_origins, ..SaveBatchWaiters::default() },
            waiting: SaveBatchWaiters { batch: number, clients, turns, streams },
            stored: AfterSaveActions { positions, count, awaited },
            passed_on,
            is_passing,
            blocks: std::mem::take(&mut *self.unsaved.for_keeper.lock()),
        }
    }
}
