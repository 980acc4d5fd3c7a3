//! Restores the state that an earlier start of the node has left on disk.

use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Instant;

use rumormq_gossip::{NodeName, Stamp};

use super::entries::{for_each, read_number};
use super::sessions::{MESSAGES, PROGRESS, QUEUED, SESSIONS, read_queued_key};
use super::{ACCESS, BUFFERED, Clocks, DELAYED, RETAINED, SLOTS, SavedBuffered, SavedDelayed, SavedMessage};
use crate::broker::handover::{ImageSource, SessionHead, SessionImage};
use crate::broker::{Broker, Storage};
use crate::cluster::forward::SavedForward;
use crate::cluster::host::MalformedSession;
use crate::message::{Message, QueuedMessage};
use crate::session::image::{MessageImage, MessageProgress};
use crate::session::saved::{SavedMessages, SavedQueued};
use crate::store::{StateFile, StoreError, Table};

/// The number of restored entries.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Restored {
    /// Sessions.
    pub sessions: usize,
    /// Retained messages.
    pub retained: usize,
    /// Delayed messages.
    pub delayed: usize,
    /// Entries that cannot be decoded. They are left out.
    pub unreadable: usize,
}

/// The key, value and stamp of an entry in a replicated set.
type SavedEntry = (Vec<u8>, Vec<u8>, Stamp);

/// The messages of a session, by their numbers in it.
type Messages = BTreeMap<u64, QueuedMessage>;

impl Broker {
    /// Restores the state that an earlier start has left, and notes changes from then on. Call this after
    /// [`Broker::join`] and before the node communicates with others.
    ///
    /// # Errors
    /// The file cannot be read.
    pub fn restore(&self, state: &StateFile) -> Result<Restored, StoreError> {
        let (clocks, mut restored) = (Clocks::read(), Restored::default());
        self.restore_replicated(state, &mut restored, clocks)?;
        for_each(state, DELAYED, &mut restored.unreadable, |number, saved: SavedDelayed| {
            let message = saved.message.into_message(clocks)?;
            self.delayed.restore(read_number(number)?, clocks.to_instant(saved.due_ms), message);
            restored.delayed += 1;
            Some(())
        })?;
        self.storage.unsaved.has_disk.store(true, Ordering::Relaxed);
        self.note_unsaved();
        self.storage.restore_positions(state, &mut restored.unreadable)?;
        self.storage.restore_pins(state, &mut restored.unreadable)?;
        self.restore_sessions(state, &mut restored, clocks)?;
        Ok(restored)
    }

    fn restore_replicated(
        &self,
        state: &StateFile,
        restored: &mut Restored,
        clocks: Clocks,
    ) -> Result<(), StoreError> {
        let retained = entries(state, RETAINED, &mut restored.unreadable)?;
        let access = entries(state, ACCESS, &mut restored.unreadable)?;
        restored.retained = retained.len();
        if let Some(cluster) = self.context.cluster.get() {
            cluster.restore_retained(retained.iter().map(borrow), clocks.now);
            cluster.restore_access(access.iter().map(borrow), clocks.now);
        }
        Ok(())
    }

    fn restore_sessions(
        &self,
        state: &StateFile,
        restored: &mut Restored,
        clocks: Clocks,
    ) -> Result<(), StoreError> {
        let unsaved = &self.storage.unsaved.sessions;
        let unreadable = &mut restored.unreadable;
        let mut messages: HashMap<u64, Arc<Message>> = HashMap::new();
        let mut last = 0;
        for_each(state, MESSAGES, unreadable, |number, saved: SavedMessage| {
            last = read_number(number)?;
            let message = saved.into_message(clocks)?;
            // A message that no session has is removed from the disk when it is dropped here.
            message.on_disk.set(last, unsaved.unneeded());
            messages.insert(last, Arc::new(message));
            Some(())
        })?;
        let mut queued: HashMap<u64, Messages> = HashMap::new();
        for_each(state, QUEUED, unreadable, |key, (message, how): (u64, SavedQueued)| {
            let (session, number) = read_queued_key(key)?;
            if let Some(message) = messages.get(&message) {
                let message = how.into_queued(number, message.clone())?;
                queued.entry(session).or_default().insert(number, message);
            }
            Some(())
        })?;
        self.storage.restore_buffered(state, &messages, unreadable, clocks)?;
        self.storage.restore_shares(state, &messages, unreadable, clocks)?;
        drop(messages);
        let mut progress: HashMap<u64, MessageProgress> = HashMap::new();
        for_each(state, PROGRESS, unreadable, |number, saved| {
            progress.insert(read_number(number)?, saved);
            Some(())
        })?;
        let mut sessions = Vec::new();
        for_each(state, SESSIONS, unreadable, |number, saved: SessionHead| {
            sessions.push((read_number(number)?, saved));
            Some(())
        })?;
        let last_will = self.sessions.restore_wills(state, unreadable)?;
        unsaved.skip_to(sessions.last().map_or(0, |(number, _)| *number).max(last_will), last);
        // The newest session comes first. If two sessions belong to one client, the older one was about to end.
        for (number, head) in sessions.into_iter().rev() {
            let messages = queued.remove(&number).unwrap_or_default();
            let body = progress.remove(&number).map(|progress| MessageImage::new(progress, messages));
            let body = body.filter(|_| !self.sessions.registry.contains(&head.client));
            match body.map(|body| self.restore_session(number, SessionImage { head, body }, clocks.now)) {
                Some(Ok(())) => restored.sessions += 1,
                _ => restored.unreadable += 1,
            }
        }
        Ok(())
    }

    fn restore_session(
        &self,
        number: u64,
        image: SessionImage,
        now: Instant,
    ) -> Result<(), MalformedSession> {
        let SessionHead { claim, discard_below, .. } = image.head;
        let (client, source) =
            (image.head.client.clone(), ImageSource::Disk(number, SavedMessages::of(&image.body)));
        self.create_from_image(image, Stamp(claim), source)?;
        if let Some(cluster) = self.context.cluster.get() {
            cluster.restore_claim(&client, Stamp(claim), Stamp(discard_below), now);
            // Origins may still have messages for the session.
            cluster.handovers.await_replays(&client);
        }
        Ok(())
    }
}

impl Storage {
    fn restore_pins(&self, state: &StateFile, unreadable: &mut usize) -> Result<(), StoreError> {
        let Some(cluster) = self.context.cluster.get() else { return Ok(()) };
        let mut slots = Vec::new();
        state.for_each(SLOTS, |client, slot| match std::str::from_utf8(client) {
            Ok(client) => slots.push((client.into(), slot.to_vec())),
            Err(_) => *unreadable += 1,
        })?;
        *unreadable += cluster.restore_pins(slots.into_iter());
        Ok(())
    }

    /// Restores the messages that wait for other nodes.
    fn restore_buffered(
        &self,
        state: &StateFile,
        messages: &HashMap<u64, Arc<Message>>,
        unreadable: &mut usize,
        clocks: Clocks,
    ) -> Result<(), StoreError> {
        let Some(cluster) = self.context.cluster.get() else { return Ok(()) };
        let mut buffered = Vec::new();
        for_each(state, BUFFERED, unreadable, |key, saved: SavedBuffered| {
            let (node, sequence) = key.split_last_chunk()?;
            let node = NodeName::parse(std::str::from_utf8(node).ok()?).ok()?;
            // A message is deleted before the entry, so it may be missing.
            let forward = messages.get(&saved.message).map(|message| SavedForward {
                retained: saved.retained.map(Stamp),
                message: message.clone(),
                since: clocks.to_past_instant(saved.since_ms),
            });
            buffered.push((node, u64::from_be_bytes(*sequence), forward));
            Some(())
        })?;
        cluster.streams.restore_forwards(buffered.into_iter());
        Ok(())
    }
}

fn borrow((key, value, stamp): &SavedEntry) -> (&[u8], &[u8], Stamp) {
    (key, value, *stamp)
}

/// Returns the entries of a replicated set from a table.
fn entries(state: &StateFile, table: Table, unreadable: &mut usize) -> Result<Vec<SavedEntry>, StoreError> {
    let mut entries = Vec::new();
    state.for_each(table, |key, bytes| match bytes.split_first_chunk() {
        Some((stamp, value)) => {
            entries.push((key.to_vec(), value.to_vec(), Stamp(u64::from_le_bytes(*stamp))));
        }
        None => *unreadable += 1,
    })?;
    Ok(entries)
}
