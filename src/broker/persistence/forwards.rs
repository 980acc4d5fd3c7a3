//! Saves and restores the messages that wait to be forwarded to other nodes, and may exist nowhere else.

use std::collections::HashMap;
use std::sync::Arc;

use rumormq_gossip::{IncarnationId, NodeName, Stamp};
use rumormq_machine::clock::InstantWallConverter;
use rumormq_mqtt::message::Message;
use rumormq_storage::store::{StateFile, StoreChanges, StoreError, StoreTable};
use rumormq_stream::SavedForward;
use rumormq_wire::forward::PublishNumberAndStamp;
use serde::{Deserialize, Serialize};

use super::BrokerStorage;
use super::entries::{decode_pair_or_default, for_each_raw, write};
use crate::cluster::delivery::forward::{ForwardStreamId, StoredForwardChange, StoredForwardStreamKey};

/// The table of messages that this node has to forward: a [`PendingForwardEntry`] by the destination's name and the position
/// in the stream.
pub(super) const PENDING_FORWARDS_TABLE: StoreTable = StoreTable("buffered");
/// The table of messages that this node forwards on behalf of an unreachable or ended origin: a [`PendingForwardEntry`] by
/// the [`ForwardStreamId`] and the position in the stream.
pub(super) const INHERITED_FORWARDS_TABLE: StoreTable = StoreTable("inherited");

/// The table of the paged-out parts (runs) of this node's streams to other nodes, with keys like those of [`PENDING_FORWARDS_TABLE`].
pub(super) const PAGED_FORWARDS_TABLE: StoreTable = StoreTable("buffered_runs");
/// The table of the paged-out parts (runs) of streams taken over from other origins, with keys like those of
/// [`INHERITED_FORWARDS_TABLE`].
pub(super) const PAGED_INHERITED_FORWARDS_TABLE: StoreTable = StoreTable("inherited_runs");

/// The saved entry of a message that waits to be forwarded to another node.
#[derive(Serialize, Deserialize)]
pub(super) struct PendingForwardEntry {
    /// The number of the message in [`MESSAGES`](super::sessions::SESSION_MESSAGES_TABLE).
    pub message: u64,
    /// The stamp of the message if it was retained.
    retained: Option<u64>,
    since_ms: u64,
    /// The origin's number for the publish. It is encoded separately after the other fields, because state format 1
    /// does not have it.
    #[serde(skip)]
    number: Option<u64>,
}

impl PendingForwardEntry {
    pub fn read(bytes: &[u8]) -> Option<PendingForwardEntry> {
        decode_pair_or_default(bytes).map(|(saved, number)| PendingForwardEntry { number, ..saved })
    }

    pub fn into_forward(self, message: Arc<Message>, clocks: InstantWallConverter) -> SavedForward {
        let publication = PublishNumberAndStamp {
            number: self.number.unwrap_or_default(),
            retained: self.retained.map(Stamp),
        };
        SavedForward { publication, message, since: clocks.to_past_instant(self.since_ms) }
    }
}

impl BrokerStorage {
    /// Adds a change of a stream to `changes`.
    pub(super) fn put_stream_change(
        &self,
        changes: &mut StoreChanges,
        stream: StoredForwardStreamKey<'_>,
        change: StoredForwardChange,
        clocks: InstantWallConverter,
    ) {
        let name = || match stream {
            StoredForwardStreamKey::Own(to) => {
                (PENDING_FORWARDS_TABLE, PAGED_FORWARDS_TABLE, to.as_str().as_bytes().to_vec())
            }
            StoredForwardStreamKey::Inherited(name) => {
                (INHERITED_FORWARDS_TABLE, PAGED_INHERITED_FORWARDS_TABLE, write(name))
            }
        };
        let (sequence, forward) = match change {
            StoredForwardChange::Single(sequence, forward) => (sequence, forward),
            StoredForwardChange::Runs(runs) if runs.added.is_empty() && runs.removed.is_empty() => return,
            StoredForwardChange::Runs(runs) => {
                let (_, table, name) = name();
                self.unsaved.count_as_being_written(1);
                return self.put_paged_run_changes(changes, (table, &name), runs);
            }
        };
        self.unsaved.count_as_being_written(1);
        let saved = forward.map(|SavedForward { publication, message, since }| PendingForwardEntry {
            message: self.unsaved.sessions.put_message(changes, &message, clocks),
            retained: publication.retained.map(|stamp| stamp.0),
            since_ms: clocks.to_past_wall_ms(since),
            number: Some(publication.number),
        });
        let (table, _, name) = name();
        let key = [&name[..], &sequence.to_be_bytes()].concat();
        changes.set(table, &key, saved.map(|saved| write(&(&saved, saved.number))));
    }

    /// Restores the messages that wait to be forwarded to other nodes. Messages published on this node get
    /// `last_start`, the previous incarnation, as their origin.
    pub(super) fn restore_forwards(
        &self,
        state: &StateFile,
        last_start: Option<&IncarnationId>,
        messages: &HashMap<u64, Arc<Message>>,
        unreadable: &mut usize,
    ) -> Result<(), StoreError> {
        let (Some(cluster), clocks) = (self.context.cluster(), InstantWallConverter::read()) else {
            return Ok(());
        };
        // A message is deleted from the disk before the entries that refer to it, so it may be missing.
        let forward = |saved: PendingForwardEntry| {
            Some(messages.get(&saved.message)?.clone()).map(|it| saved.into_forward(it, clocks))
        };
        for_each_raw(state, PENDING_FORWARDS_TABLE, unreadable, |key, value| {
            let ((to, sequence), saved) =
                (decode_pending_forward_key(key)?, PendingForwardEntry::read(value)?);
            cluster.streams.restore_forward(
                last_start.filter(|_| saved.number.is_some()),
                to,
                sequence,
                forward(saved),
            );
            Some(())
        })?;
        for_each_raw(state, PAGED_INHERITED_FORWARDS_TABLE, unreadable, |key, value| {
            cluster.streams.inherit_paged_out_range(
                &decode_inherited_forward_key(key)?.0,
                self.decode_paged_run(value)?,
                true,
            );
            Some(())
        })?;
        for_each_raw(state, PAGED_FORWARDS_TABLE, unreadable, |key, value| {
            cluster.streams.restore_paged_out_range(
                last_start?,
                decode_pending_forward_key(key)?.0,
                self.decode_paged_run(value)?,
            );
            Some(())
        })?;
        for_each_raw(state, INHERITED_FORWARDS_TABLE, unreadable, |key, value| {
            let (name, sequence) = decode_inherited_forward_key(key)?;
            cluster.streams.inherit(&name, sequence, forward(PendingForwardEntry::read(value)?), true);
            Some(())
        })
    }
}

/// Returns the destination and the position of a key in [`PENDING_FORWARDS_TABLE`].
pub(super) fn decode_pending_forward_key(key: &[u8]) -> Option<(NodeName, u64)> {
    let (node, sequence) = key.split_last_chunk()?;
    Some((NodeName::parse(std::str::from_utf8(node).ok()?).ok()?, u64::from_be_bytes(*sequence)))
}

/// Returns the stream and the position of a key in [`INHERITED_FORWARDS_TABLE`].
pub(super) fn decode_inherited_forward_key(key: &[u8]) -> Option<(ForwardStreamId, u64)> {
    let (name, sequence) = key.split_last_chunk()?;
    Some((postcard::from_bytes(name).ok()?, u64::from_be_bytes(*sequence)))
}
