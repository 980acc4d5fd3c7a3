//! Tracks which runs (groups of messages whose bodies are in blocks) of a backlog are saved, so only changes are
//! written.

use std::collections::BTreeMap;

use super::{Backlog, BacklogEntry, MessageRun};

/// The runs (groups of messages) of a backlog as last saved, by first message number. Each keeps its blocks of message
/// bodies alive until it is removed here.
#[derive(Debug, Default)]
pub struct SavedMessageRuns {
    runs: BTreeMap<u64, MessageRun>,
    /// The revision of the backlog at the last comparison.
    revision: Option<u64>,
}

/// The changes that bring the stored runs up to date. The removals come first.
#[derive(Debug, Default)]
pub struct MessageRunChanges {
    /// The runs to remove.
    pub removed: Vec<MessageRun>,
    /// The runs to write.
    pub added: Vec<MessageRun>,
}

impl SavedMessageRuns {
    /// Describes runs that were read from the disk.
    pub fn of<'a>(runs: impl IntoIterator<Item = &'a MessageRun>) -> SavedMessageRuns {
        SavedMessageRuns {
            runs: runs.into_iter().map(|run| (run.first(), run.clone())).collect(),
            revision: None,
        }
    }

    /// Returns the stored runs.
    pub fn iter(&self) -> impl Iterator<Item = &MessageRun> {
        self.runs.values()
    }

    /// Notes a further run that is stored.
    pub fn insert(&mut self, run: MessageRun) {
        self.runs.insert(run.first(), run);
        self.begin_anew();
    }

    /// Forgets the backlog's revision, so that the next update compares all runs. Call this when the backlog is
    /// replaced.
    pub fn begin_anew(&mut self) {
        self.revision = None;
    }

    /// Returns whether the runs of a backlog may differ from the stored ones.
    pub fn is_behind<T: BacklogEntry>(&self, backlog: &Backlog<T>) -> bool {
        self.revision.map_or(backlog.has_messages_in_blocks() || !self.runs.is_empty(), |it| {
            it != backlog.run_list_revision()
        })
    }

    /// Compares a backlog with the stored runs. Returns the difference, and treats it as written.
    pub fn update<T: BacklogEntry>(&mut self, backlog: &Backlog<T>) -> MessageRunChanges {
        let steps = self
            .revision
            .replace(backlog.run_list_revision())
            .map(|it| backlog.run_list_revision().wrapping_sub(it));
        if steps == Some(0) {
            return MessageRunChanges::default();
        }
        // Each revision has added or removed one run. If the changes at both ends explain all revisions, the rest is
        // unchanged.
        let mut changes = self.compare_ends(backlog);
        if steps != Some((changes.removed.len() + changes.added.len()) as u64) {
            changes = self.compare_all(backlog);
        }
        changes.removed.iter().for_each(|run| drop(self.runs.remove(&run.first())));
        self.runs.extend(changes.added.iter().map(|run| (run.first(), run.clone())));
        changes
    }

    /// Returns the stored runs before the backlog's first one, and the backlog's runs after the last stored one.
    fn compare_ends<T: BacklogEntry>(&self, backlog: &Backlog<T>) -> MessageRunChanges {
        let (first, last) =
            (backlog.runs().next().map_or(u64::MAX, MessageRun::first), self.runs.keys().next_back());
        let mut added: Vec<_> =
            backlog.runs().rev().take_while(|run| Some(&run.first()) > last).cloned().collect();
        added.reverse();
        MessageRunChanges { removed: self.runs.range(..first).map(|(_, run)| run.clone()).collect(), added }
    }

    fn compare_all<T: BacklogEntry>(&self, backlog: &Backlog<T>) -> MessageRunChanges {
        let mut changes = MessageRunChanges::default();
        let mut saved = self.runs.values().peekable();
        for run in backlog.runs() {
            while let Some(gone) = saved.next_if(|it| it.first() <= run.first() && !it.is(run)) {
                changes.removed.push(gone.clone());
            }
            if saved.next_if(|it| it.is(run)).is_none() {
                changes.added.push(run.clone());
            }
        }
        changes.removed.extend(saved.cloned());
        changes
    }
}
