//! The forwarded messages of one stream that its destination may still need, and the record of which of them are
//! stored.

use std::collections::BTreeSet;
use std::ops::{Deref, Range};
use std::sync::Arc;
use std::time::{Duration, Instant};

use rumormq_gossip::Stamp;
use rumormq_machine::clock::InstantWallConverter;
use rumormq_mqtt::message::{Message, PublishId, is_urgent_number};
use rumormq_storage::backlog::{
    Backlog, BacklogEntry, BlockStore, EncodedDelivery, MessageRun, MessageRunChanges, MessageStub,
    SavedMessageRuns,
};
use rumormq_wire::forward::{ForwardTargetGroups, PublishNumberAndStamp};

use crate::Receipt;

/// How many bytes of one stream's individually stored forwards a new keeper gets with one batch.
const NEW_KEEPER_FORWARD_BATCH_BYTES: usize = 2 << 20;

/// A QoS 1 or 2 message in the stream to another node.
#[derive(Debug)]
pub struct Forward {
    /// The forward's position in the stream.
    pub sequence: u64,
    /// The number of the publish, and its stamp if it was retained.
    pub publication: PublishNumberAndStamp,
    /// The published message.
    pub message: Arc<Message>,
    /// The shared subscriptions for which the destination is to choose a member.
    pub shares: Option<Box<ForwardTargetGroups>>,
    /// The receipt of the publisher, while it waits for the destination's acknowledgement.
    pub receipt: Option<Receipt>,
    /// When the forward was appended to the stream.
    pub since: Instant,
    size: u32,
    is_loaded: bool,
}

/// A forwarded message as it is stored: without its shared subscriptions and its waiting publisher.
#[derive(Clone, Debug)]
pub struct SavedForward {
    /// The number of the publish, and its stamp if it was retained.
    pub publication: PublishNumberAndStamp,
    /// The message.
    pub message: Arc<Message>,
    /// When the forward was appended to its stream.
    pub since: Instant,
}

/// A snapshot of a stream's forwards for non-shared subscriptions.
#[derive(Debug, Default)]
pub struct ForwardStreamSnapshot {
    /// The forwards that are held individually in memory, with their positions.
    pub loose: Vec<(u64, SavedForward)>,
    /// The ranges of forwards whose bodies are in blocks.
    pub runs: Vec<MessageRun>,
}

/// The forwards of a stream by their positions, which may have gaps.
#[derive(Debug, Default)]
pub struct ForwardLog {
    /// The forwards, in memory and in blocks.
    pub backlog: Backlog<Forward>,
    /// The positions of the forwards that are stored as individual entries.
    singles: BTreeSet<u64>,
    /// The positions of stored entries that the next save deletes.
    obsolete: Vec<u64>,
    runs: SavedMessageRuns,
    /// Since when this process has seen paged-out forwards in the log.
    has_runs_since: Option<Instant>,
    /// The first individually stored forward that a new keeper has yet to get, and whether it lacks the paged-out runs.
    resend: (Option<u64>, bool),
}

impl Forward {
    /// Creates a forward for non-shared subscriptions, for which no publisher waits.
    #[inline]
    pub fn new(sequence: u64, SavedForward { publication, message, since }: SavedForward) -> Forward {
        let size = message.size() as u32;
        Forward { sequence, publication, message, shares: None, receipt: None, since, size, is_loaded: false }
    }

    /// Returns whether the forward is for non-shared subscriptions, and not only for groups.
    pub fn is_plain(&self) -> bool {
        self.shares.as_ref().is_none_or(|shares| !shares.only)
    }

    /// Returns the form that is stored.
    pub fn saved(&self) -> SavedForward {
        SavedForward { publication: self.publication, message: self.message.clone(), since: self.since }
    }
}

impl BacklogEntry for Forward {
    const IDLE_CAPACITY: usize = 16 << 10;

    #[inline]
    fn number(&self) -> u64 {
        self.sequence
    }

    #[inline]
    fn size(&self) -> usize {
        self.size as usize
    }

    fn is_loaded(&self) -> bool {
        self.is_loaded
    }

    #[inline]
    fn is_urgent(&self) -> bool {
        is_urgent_number(self.publication.number)
    }

    fn message_for_block(&self) -> Option<&Arc<Message>> {
        let has_shares = self.shares.as_ref().is_some_and(|shares| shares.only || !shares.list.is_empty());
        (self.receipt.is_none() && !has_shares).then_some(&self.message)
    }

    /// Returns the forward's publish ID, retained stamp and time. The ID's origin is 0 if the message carries none.
    fn describe(&self) -> (Option<PublishId>, EncodedDelivery, Option<Instant>) {
        let how = self.publication.retained.map(|stamp| EncodedDelivery::from(stamp.0.to_le_bytes()));
        (
            Some(PublishId {
                origin: self.message.publish.map_or(0, |it| it.origin),
                number: self.publication.number,
            }),
            how.unwrap_or_default(),
            Some(self.since),
        )
    }

    fn load(stub: &MessageStub, message: Message, clocks: InstantWallConverter) -> Option<Forward> {
        let retained = stub.how.first_chunk().map(|stamp| Stamp(u64::from_le_bytes(*stamp)));
        let publication = PublishNumberAndStamp { number: stub.publish?.number, retained };
        let since = clocks.to_past_instant(stub.times.newest_ms);
        let forward =
            Forward::new(stub.number, SavedForward { publication, message: Arc::new(message), since });
        Some(Forward { is_loaded: true, ..forward })
    }
}

impl Deref for ForwardLog {
    type Target = Backlog<Forward>;

    #[inline]
    fn deref(&self) -> &Backlog<Forward> {
        &self.backlog
    }
}

impl ForwardLog {
    /// Returns the forwards for non-shared subscriptions after `position`. The first paged-out run may include earlier
    /// ones.
    pub fn after(&self, position: u64) -> ForwardStreamSnapshot {
        let loose = self.loose().range(self.index_of(position.saturating_add(1))..);
        ForwardStreamSnapshot {
            loose: loose
                .filter(|it| it.is_plain() && !it.is_loaded)
                .map(|it| (it.sequence, it.saved()))
                .collect(),
            runs: self.runs().filter(|run| run.last() > position).cloned().collect(),
        }
    }

    /// Returns the last position, or 0.
    pub fn last_number(&self) -> u64 {
        let sealed = self.runs().next_back().map_or(0, MessageRun::last);
        self.loose().back().map_or(sealed, |last| last.sequence.max(sealed))
    }

    /// Returns how long the first forward from this position on has waited.
    pub fn age_from(&self, position: u64, now: Instant) -> Duration {
        let of_run = |run: &MessageRun| {
            Duration::from_millis(InstantWallConverter::read().wall_ms.saturating_sub(run.times().oldest_ms))
        };
        let loose =
            self.loaded_from(position).next().map(|oldest| now.saturating_duration_since(oldest.since));
        loose.or_else(|| self.unloaded_from(position).next().map(of_run)).unwrap_or_default()
    }

    /// Returns the position up to which the forwards from `position` on have waited for at least `age`, if any have.
    /// One call checks only a few thousand entries, so that the stream is not locked for long.
    pub fn last_older_than(&mut self, position: u64, age: Duration, now: Instant) -> Option<u64> {
        const MAX: usize = 4096;
        self.has_runs_since = self.has_messages_in_blocks().then(|| self.has_runs_since.unwrap_or(now));
        let is_old = |forward: &&Forward| now.saturating_duration_since(forward.since) >= age;
        if self.loaded_from(position).next().is_some() {
            return self.loaded_from(position).take(MAX).take_while(is_old).last().map(|it| it.sequence);
        }
        // Paged-out forwards are dated by the wall clock, which may have jumped. So they count as old only after this
        // process has seen paged-out forwards for `age`.
        if now.saturating_duration_since(*self.has_runs_since.as_ref()?) < age {
            return None;
        }
        let is_old = |run: &&MessageRun| {
            InstantWallConverter::read().wall_ms.saturating_sub(run.times().newest_ms)
                >= age.as_millis() as u64
        };
        self.unloaded_from(position).take(MAX).take_while(is_old).last().map(MessageRun::last)
    }

    /// Returns the position at which the forwards from `position` on add up to `bytes`, or the last position if they
    /// never do.
    pub fn position_after_bytes(&self, mut position: u64, bytes: usize) -> Option<u64> {
        let (mut sum, mut last) = (0, None);
        while let Some(next) = self.next_number(position).filter(|_| sum < bytes) {
            let loose = self.loose().get(self.index_of(next)).filter(|it| it.sequence == next);
            let run = || self.unloaded_from(next).next().map(|run| (run.last(), run.bytes()));
            let (through, size) = loose.map(|it| (next, it.size())).or_else(run)?;
            (sum, last, position) = (sum + size, Some(through), through + 1);
        }
        last
    }

    /// Removes the forwards in memory for which `take` returns `true`.
    pub fn take_if(&mut self, take: impl FnMut(&Forward) -> bool) -> Vec<Forward> {
        let taken = self.backlog.take_if(take);
        self.mark_for_deletion(&taken);
        taken
    }

    /// See [`Backlog::remove`].
    pub fn remove(&mut self, sequence: u64) -> Option<Option<Forward>> {
        self.backlog.remove(sequence).inspect(|removed| self.mark_for_deletion(removed))
    }

    /// Moves forwards out of memory into blocks. `window` is a position, and the bytes from there on that stay in
    /// memory.
    pub fn seal(&mut self, window: (u64, usize), blocks: &BlockStore) {
        let sealed = self.backlog.seal(window, blocks, true, InstantWallConverter::read());
        self.mark_for_deletion(&sealed);
    }

    /// Marks the individually stored entries of these forwards for deletion.
    pub fn mark_for_deletion<'a>(&mut self, forwards: impl IntoIterator<Item = &'a Forward>) {
        self.obsolete.extend(forwards.into_iter().map(|it| it.sequence).filter(|it| self.singles.remove(it)));
    }

    /// Notes that the forward at this position is stored, or with `is_obsolete`, an entry that has to be deleted.
    pub fn note_stored(&mut self, sequence: u64, is_obsolete: bool) {
        match is_obsolete {
            true => self.obsolete.push(sequence),
            false => _ = self.singles.insert(sequence),
        }
    }

    /// Notes that a run of paged-out forwards is stored. The next save deletes the run unless it is in the log.
    pub fn note_stored_run(&mut self, run: MessageRun) {
        self.runs.insert(run);
    }

    /// Calls `save` with the position of each forward to delete, and then with those within `positions` that are not
    /// stored yet.
    pub fn save(&mut self, positions: Range<u64>, mut save: impl FnMut(u64, Option<SavedForward>)) {
        let kept = self.singles.split_off(&self.backlog.first_number().unwrap_or(u64::MAX));
        let gone = std::mem::replace(&mut self.singles, kept);
        std::mem::take(&mut self.obsolete).into_iter().chain(gone).for_each(|sequence| save(sequence, None));
        let forwards = self.backlog.loose().range(self.backlog.index_of(positions.start)..);
        for forward in forwards.take_while(|it| it.sequence < positions.end) {
            // Forwards that are only for shared subscriptions are not stored here, because their messages would go to
            // other members.
            if forward.is_plain() && !forward.is_loaded && self.singles.insert(forward.sequence) {
                save(forward.sequence, Some(forward.saved()));
            }
        }
    }

    /// Returns which runs of paged-out forwards to write and delete since the last call. A new keeper gets all runs.
    pub fn take_run_changes(&mut self) -> MessageRunChanges {
        let mut changes = self.runs.update(&self.backlog);
        if std::mem::take(&mut self.resend.1) {
            changes.added = self.runs.iter().cloned().collect();
        }
        changes
    }

    /// Estimates the unsaved changes: the entries to delete, plus one if the runs of paged-out forwards have changed.
    pub fn unsaved(&self) -> usize {
        let gone = self.singles.range(..self.first_number().unwrap_or(u64::MAX)).count();
        gone + self.obsolete.len() + usize::from(self.runs.is_behind(&self.backlog))
    }

    /// Notes that a new keeper has none of the stored forwards.
    pub fn begin_resend(&mut self) {
        self.resend = (Some(0), true);
    }

    /// Calls `save` with the next individually stored forwards that a new keeper lacks. Returns whether there are more.
    pub fn resend(&mut self, mut save: impl FnMut(u64, Option<SavedForward>)) -> bool {
        let (Some(from), mut bytes) = (self.resend.0, 0) else { return false };
        let mut stored =
            self.loose().range(self.index_of(from)..).filter(|it| self.singles.contains(&it.sequence));
        let last = stored.find(|forward| {
            bytes += forward.size();
            save(forward.sequence, Some(forward.saved()));
            bytes >= NEW_KEEPER_FORWARD_BATCH_BYTES
        });
        self.resend.0 = last.map(|last| last.sequence + 1);
        self.resend.0.is_some()
    }
}
