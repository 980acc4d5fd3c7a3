//! The progress of work that takes time for each session.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use strum::IntoStaticStr;

/// How long work must have run before operators see its progress. Its pace is known by then.
const SHOW_WORK_PROGRESS_AFTER: Duration = Duration::from_secs(2);

/// A kind of long work on many sessions, whose progress operators can see.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
pub enum LongWorkKind {
    /// A new keeper gets this node's sessions.
    #[strum(serialize = "copy")]
    Replica,
    /// This node takes over the sessions in another node's replica.
    Takeover,
    /// Sessions that have moved here fetch the messages that were sent to their former node.
    CatchUp,
    /// This node spreads sessions that it has taken over among the other nodes.
    Spread,
    /// This node moves all its sessions to other nodes.
    Drain,
}

/// The work that is under way. No other lock is taken under this one.
#[derive(Debug, Default)]
pub struct LongWork(Mutex<BTreeMap<LongWorkKind, WorkProgress>>);

/// The progress of one kind of work.
#[derive(Clone, Copy, Debug)]
pub struct WorkProgress {
    /// The sessions that are done.
    pub done: usize,
    /// The sessions that are still to do.
    pub left: usize,
    began: Instant,
}

impl LongWork {
    /// Notes how many sessions are still to do. With none, the work is over.
    pub fn note(&self, work: LongWorkKind, left: usize, now: Instant) {
        let mut all = self.0.lock();
        if left == 0 {
            all.remove(&work);
            return;
        }
        let progress = all.entry(work).or_insert(WorkProgress { done: 0, left, began: now });
        progress.done += std::mem::replace(&mut progress.left, left).saturating_sub(left);
    }

    /// Returns how many sessions are still to be replicated, and to be taken over, in thousands. Nodes that start or
    /// stop wait for this work.
    pub fn awaited(&self) -> [u64; 2] {
        [LongWorkKind::Replica, LongWorkKind::Takeover]
            .map(|work| self.0.lock().get(&work).map_or(0, |it| it.left as u64 / 1000))
    }

    /// Returns the work that has lasted for a while.
    pub fn shown(&self, now: Instant) -> Vec<(LongWorkKind, WorkProgress)> {
        self.0
            .lock()
            .clone()
            .into_iter()
            .filter(|(_, it)| now >= it.began + SHOW_WORK_PROGRESS_AFTER)
            .collect()
    }
}

impl LongWorkKind {
    /// Returns the name of this kind of work in the HTTP API.
    pub fn label(self) -> &'static str {
        self.into()
    }
}

impl WorkProgress {
    /// Returns the seconds that the rest takes at the pace so far, unless nothing is done yet.
    pub fn seconds_left(&self, now: Instant) -> Option<u64> {
        let seconds = now.saturating_duration_since(self.began).as_secs_f64();
        estimate_seconds_left(self.done as u64, self.left as u64, seconds).map(|seconds| seconds as u64)
    }
}

/// Returns the whole seconds that `left` items take if `done` have taken `seconds`, unless none is done.
pub fn estimate_seconds_left(done: u64, left: u64, seconds: f64) -> Option<f64> {
    (done > 0).then(|| (seconds * left as f64 / done as f64).ceil())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn work_is_shown_after_a_while_with_the_time_left() {
        let (all, began) = (LongWork::default(), Instant::now());
        let shown = [(0, 1000), (5, 1000), (10, 750), (20, 0)].map(|(seconds, left)| {
            let now = began + Duration::from_secs(seconds);
            all.note(LongWorkKind::Replica, left, now);
            all.shown(now).pop().map(|(_, it)| (it.done, it.seconds_left(now)))
        });
        assert_eq!(shown, [None, Some((0, None)), Some((250, Some(30))), None]);
    }
}
