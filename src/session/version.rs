//! The version of a holding: one node's state of a session, in memory, on a disk or in a replica.
//!
//! A session numbers its messages. A *line* is a run of these numbers that one holding after the other has given. A
//! holding that may have a twin, because it comes from a disk or a replica, begins a new line. So a line and a number
//! name a message in all holdings, and two holdings merge like an OR-set: a message that a holding has had and does not
//! have any more is acknowledged.

use serde::{Deserialize, Serialize};

/// The most lines of a holding, and the most that it notes of others. Beyond them, the oldest are forgotten, and their
/// messages may come twice from a holding that is as old.
const SESSION_VERSION_SERIES_MAX: usize = 16;
/// The most moves that a holding notes. Each takes room in every write of its progress.
const REMEMBERED_SESSION_MOVES_MAX: usize = 8;

/// How recent a holding's knowledge of its client is. The holding with the highest rank has the packet identifiers
/// that the client knows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct SessionRecencyRank {
    /// The stamp of the claim with which the client has last connected.
    pub connected: u64,
    /// Counts what the client has changed on that connection.
    pub changes: u64,
}

/// The messages that a holding has had, and its rank.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SessionVersion {
    /// The rank.
    pub rank: SessionRecencyRank,
    /// The lines of its own messages, oldest first.
    all_series: Vec<NumberSeries>,
    /// Whether further messages continue the last line.
    is_open: bool,
    /// The lines of holdings that were merged into it.
    merged: Vec<SessionMessageId>,
    /// The claims of the last owners that have handed it over, oldest first.
    moved_from: Vec<u64>,
    /// Own messages up to this number may be missing because of damage, so they do not count as had.
    damaged_through: u64,
}

/// The name of a message in all holdings of its session.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct SessionMessageId {
    series: u64,
    number: u64,
}

/// A line is known by its last message.
type NumberSeries = SessionMessageId;

impl SessionVersion {
    /// The version of a holding that has had nothing.
    pub const NONE: SessionVersion = SessionVersion {
        rank: SessionRecencyRank { connected: 0, changes: 0 },
        all_series: Vec::new(),
        is_open: false,
        merged: Vec::new(),
        moved_from: Vec::new(),
        damaged_through: 0,
    };

    /// Returns the version of this holding if it may lack messages that its client has not got. Any twin outranks it.
    pub fn damaged(self) -> SessionVersion {
        SessionVersion {
            rank: SessionRecencyRank { changes: 0, ..self.rank },
            merged: Vec::new(),
            // Messages after the last one of a stored version count, too, until the holding forks.
            damaged_through: u64::MAX,
            ..self
        }
    }

    /// Returns whether the holding has a version. Those in state format 1 have none.
    pub fn is_known(&self) -> bool {
        self.rank.connected > 0
    }

    /// Returns whether another holding was merged into this one.
    pub fn has_merged(&self) -> bool {
        !self.merged.is_empty()
    }

    /// Returns the number of the last message.
    pub fn last(&self) -> u64 {
        self.all_series.last().map_or(0, |series| series.number)
    }

    /// Notes that messages are numbered up to `last`. Returns whether they begin a line, which `name` then names.
    pub fn advance(&mut self, last: u64, name: impl FnOnce() -> u64) -> bool {
        if last <= self.last() {
            return false;
        }
        if let Some(series) = self.all_series.last_mut().filter(|_| self.is_open) {
            series.number = last;
            return false;
        }
        self.all_series.push(NumberSeries { series: name(), number: last });
        self.all_series.drain(..self.all_series.len().saturating_sub(SESSION_VERSION_SERIES_MAX));
        self.is_open = true;
        true
    }

    /// Notes that the owner with this claim has handed the holding over.
    pub fn note_move(&mut self, claim: u64) {
        self.moved_from.push(claim);
        self.moved_from.drain(..self.moved_from.len().saturating_sub(REMEMBERED_SESSION_MOVES_MAX));
    }

    /// Returns whether any owner has handed the holding over.
    pub fn has_moved(&self) -> bool {
        !self.moved_from.is_empty()
    }

    /// Returns whether the owner with this claim has handed the holding over. If that owner has ended without the
    /// receipt, its disk and its replica have a remnant of the session, with nothing that this holding has not got.
    pub fn has_moved_from(&self, claim: u64) -> bool {
        self.moved_from.contains(&claim)
    }

    /// Ends the last line, because another holding may continue it.
    pub fn fork(&mut self) {
        self.is_open = false;
        self.damaged_through = self.damaged_through.min(self.last());
    }

    /// Returns the name of the message with this number.
    pub fn dot(&self, number: u64) -> Option<SessionMessageId> {
        let series = self.all_series.iter().find(|series| series.number >= number).filter(|_| number > 0)?;
        Some(SessionMessageId { number, ..*series })
    }

    /// Returns whether the holding has had a message.
    pub fn has_had(&self, dot: SessionMessageId) -> bool {
        let all_series = self.all_series.iter().filter(|_| dot.number > self.damaged_through);
        all_series.chain(&self.merged).any(|own| own.series == dot.series && own.number >= dot.number)
    }

    /// Returns whether the holding has had all messages that `other` has numbered from `first` to `last`.
    pub fn has_had_all(&self, other: &SessionVersion, first: u64, last: u64) -> bool {
        other
            .dot(first)
            .zip(other.dot(last))
            .is_some_and(|(first, last)| first.series == last.series && self.has_had(last))
    }

    /// Returns whether the holding has had all that `other` had when its last message had this number.
    pub fn includes(&self, other: &SessionVersion, last: u64) -> bool {
        other.dot(last).iter().chain(&other.merged).all(|dot| self.has_had(*dot))
    }

    /// Notes that the holding has had all that `other` has had.
    pub fn merge(&mut self, other: &SessionVersion) {
        for series in other.merged.iter().chain(&other.all_series) {
            if !self.has_had(*series) {
                self.merged.retain(|own| own.series != series.series);
                self.merged.push(*series);
            }
        }
        self.merged.drain(..self.merged.len().saturating_sub(SESSION_VERSION_SERIES_MAX));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn continued(from: &SessionVersion, series: u64, last: u64) -> SessionVersion {
        let mut version = from.clone();
        version.fork();
        version.advance(last, || series);
        version
    }

    #[test]
    fn twins_have_had_only_what_came_before_their_fork() {
        let copy = continued(&SessionVersion::NONE, 1, 3);
        let (mut owner, mut twin) = (copy.clone(), continued(&copy, 2, 6));
        assert!(!owner.advance(5, || 9), "the owner continues its line");
        let had = |by: &SessionVersion, of: &SessionVersion| -> Vec<u64> {
            (1..=of.last()).filter(|number| by.has_had(of.dot(*number).expect("a dot"))).collect()
        };
        assert_eq!((had(&twin, &owner), had(&owner, &twin)), (vec![1, 2, 3], vec![1, 2, 3]));
        assert!(owner.includes(&twin, 3) && !owner.includes(&twin, 4) && !twin.includes(&owner, 5));
        twin.merge(&owner);
        assert_eq!(had(&twin, &owner), [1, 2, 3, 4, 5]);
        assert!(!owner.includes(&twin, 6) && twin.includes(&owner, 5));
    }

    #[test]
    fn a_restart_without_new_messages_adds_no_line_and_old_lines_are_forgotten() {
        let first = continued(&SessionVersion::NONE, 1, 1);
        assert_eq!(continued(&first, 2, 1).all_series, first.all_series);
        let last = (2..=SESSION_VERSION_SERIES_MAX as u64)
            .fold(first.clone(), |last, series| continued(&last, series, series));
        assert!(last.includes(&first, 1));
        assert!(!continued(&last, 99, 99).includes(&first, 1));
    }

    #[test]
    fn a_damaged_holding_has_not_had_what_was_stored_after_its_version() {
        let (mut copy, mut stored) = (SessionVersion::NONE, SessionVersion::NONE);
        copy.advance(9, || 1);
        stored.advance(2, || 1);
        let mut damaged = stored.damaged();
        damaged.advance(9, || 2);
        damaged.fork();
        damaged.advance(10, || 3);
        assert!(!damaged.has_had(copy.dot(5).unwrap()) && damaged.has_had(damaged.dot(10).unwrap()));
    }
}
