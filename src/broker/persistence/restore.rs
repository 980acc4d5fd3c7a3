//! Restores the state that an earlier start of the node has left on disk.

use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Instant;

use rumormq_gossip::Stamp;

use super::entries::{for_each, for_each_raw, read_both, read_number};
use super::sessions::RUNS;
use super::sessions::{MESSAGES, PROGRESS, QUEUED, SESSIONS, read_progress, read_queued, read_queued_key};
use super::shares::RestoredShare;
use super::{ACCESS, Clocks, DELAYED, SavedDelayed, SavedMessage};
use crate::backlog::Run;
use crate::broker::Broker;
use crate::broker::handover::{ImageSource, SessionHead, SessionImage};
use crate::broker::sessions::{Ancestry, ForkNotes};
use crate::cluster::host::MalformedSession;
use crate::message::{Message, QueuedMessage};
use crate::session::image::{MessageImage, MessageProgress};
use crate::session::saved::SavedMessages;
use crate::session::version::Version;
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
    /// [`Broker::join`] and before the node communicates with others. `configure` is called as soon as the cluster's
    /// configuration is back, because its rules and limits decide what is kept of the rest.
    ///
    /// # Errors
    /// The file cannot be read.
    pub fn restore(&self, state: &Arc<StateFile>, configure: impl FnOnce()) -> Result<Restored, StoreError> {
        self.context.blocks.restore(state);
        let (clocks, mut restored) = (Clocks::read(), Restored::default());
        self.restore_access(state, &mut restored, clocks)?;
        configure();
        self.storage.restore_retained(state, &mut restored, clocks.now)?;
        for_each(state, DELAYED, &mut restored.unreadable, |number, saved: SavedDelayed| {
            let due = clocks.to_instant(clocks.wall_ms.saturating_add(saved.left_ms(clocks)));
            self.delayed.restore(read_number(number)?, due, saved.message.into_message(clocks)?);
            restored.delayed += 1;
            Some(())
        })?;
        self.storage.unsaved.has_disk.store(true, Ordering::Relaxed);
        self.note_unsaved();
        self.storage.restore_positions(state, &mut restored.unreadable)?;
        self.storage.restore_groups(state, &mut restored.unreadable)?;
        self.storage.restore_floors(state, &mut restored.unreadable)?;
        self.restore_sessions(state, &mut restored, clocks)?;
        self.storage.copies.restore(state, &mut restored.unreadable)?;
        self.storage.restore_clock_steps(state, &mut restored.unreadable)?;
        self.storage.restore_losses(state, &mut restored.unreadable)?;
        self.context.blocks.finish_restore();
        Ok(restored)
    }

    fn restore_access(
        &self,
        state: &StateFile,
        restored: &mut Restored,
        clocks: Clocks,
    ) -> Result<(), StoreError> {
        let access = entries(state, ACCESS, &mut restored.unreadable)?;
        if let Some(cluster) = self.context.cluster.get() {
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
        let mut shares: HashMap<u64, Vec<(u64, u64)>> = HashMap::new();
        for_each_raw(state, QUEUED, unreadable, |key, value| {
            let ((session, number), (message, how, origin)) = (read_queued_key(key)?, read_queued(value)?);
            origin.into_iter().for_each(|origin| shares.entry(session).or_default().push((number, origin)));
            if let Some(message) = messages.get(&message) {
                let message = how.into_queued(number, message.clone())?;
                queued.entry(session).or_default().insert(number, message);
            }
            Some(())
        })?;
        let mut runs: HashMap<u64, Vec<Run>> = HashMap::new();
        for_each_raw(state, RUNS, unreadable, |key, value| {
            runs.entry(read_queued_key(key)?.0).or_default().push(self.storage.read_run(value)?);
            Some(())
        })?;
        let last_start = self.storage.unsaved.batches.restore(state, unreadable)?;
        self.storage.restore_forwards(state, last_start.as_ref(), &messages, unreadable)?;
        self.storage.restore_shares(state, &messages, unreadable, clocks)?;
        drop(messages);
        let mut progress: HashMap<u64, (MessageProgress, Version, bool)> = HashMap::new();
        for_each_raw(state, PROGRESS, unreadable, |number, saved| {
            progress.insert(read_number(number)?, read_progress(saved)?);
            Some(())
        })?;
        let mut sessions = Vec::new();
        for_each_raw(state, SESSIONS, unreadable, |number, saved| {
            sessions.push((read_number(number)?, read_both::<SessionHead, ForkNotes>(saved)?));
            Some(())
        })?;
        let last_will = self.sessions.restore_wills(state, unreadable)?;
        unsaved.skip_to(sessions.last().map_or(0, |(number, _)| *number).max(last_will), last);
        // The newest session comes first. If two sessions belong to one client, the older one was about to end.
        for (number, (head, notes)) in sessions.into_iter().rev() {
            let messages = queued.remove(&number).unwrap_or_default();
            let progress =
                progress.remove(&number).filter(|_| !self.sessions.registry.contains(&head.client));
            let shares = shares
                .remove(&number)
                .map(|messages| RestoredShare { client: head.client.clone(), messages });
            self.storage.unsaved.restored_shares.lock().extend(shares);
            let reserves_ids = matches!(progress, Some((.., true)));
            let image = progress.map(|(progress, version, _)| {
                let version = if state.damage().is_empty() { version } else { version.damaged() };
                let ancestry = Ancestry { version, notes, ..Ancestry::default() };
                SessionImage {
                    head,
                    body: MessageImage::new(progress, messages)
                        .with_runs(runs.remove(&number).unwrap_or_default()),
                    ancestry,
                }
            });
            match image.map(|image| self.restore_session(number, image, reserves_ids, clocks.now)) {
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
        reserves_ids: bool,
        now: Instant,
    ) -> Result<(), MalformedSession> {
        let SessionHead { claim, discard_below, .. } = image.head;
        let connected = Stamp(image.rank().connected);
        let (client, source) =
            (image.head.client.clone(), ImageSource::Disk(number, Box::new(SavedMessages::of(&image.body))));
        self.create_from_image(image, Stamp(claim), source)?;
        if let Some(client) = self.sessions.registry.find(&client).filter(|_| reserves_ids) {
            client.lock().session.avoid_ids();
        }
        if let Some(cluster) = self.context.cluster.get() {
            cluster.restore_claim(&client, Stamp(claim), connected, Stamp(discard_below), now);
            // The session may be behind.
            cluster.readers.watch(&client);
        }
        Ok(())
    }
}

fn borrow((key, value, stamp): &SavedEntry) -> (&[u8], &[u8], Stamp) {
    (key, value, *stamp)
}

/// Returns the entries of a replicated set from a table.
pub(super) fn entries(
    state: &StateFile,
    table: Table,
    unreadable: &mut usize,
) -> Result<Vec<SavedEntry>, StoreError> {
    let mut entries = Vec::new();
    state.for_each(table, |key, bytes| match bytes.split_first_chunk() {
        Some((stamp, value)) => {
            entries.push((key.to_vec(), value.to_vec(), Stamp(u64::from_le_bytes(*stamp))));
        }
        None => *unreadable += 1,
    })?;
    Ok(entries)
}
