//! Wakes a node's periodic tasks when the node has work. On an idle node, these tasks sleep.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use tokio::sync::Notify;
use tokio::time::{sleep_until, timeout_at};

use crate::event::{self, PartEvent};
use crate::{clock, wakeups};

/// A signal that periodic tasks may have work: a publish, a frame of a peer, a change that is to be saved.
#[derive(Debug, Default)]
pub struct PeriodicWorkSignal {
    /// A counter that a note of activity makes odd, and that the next task to begin a round makes even again. Notes
    /// leave an odd value alone, so a busy node writes it only a few times in a round.
    epoch: AtomicU64,
    noted: Notify,
}

/// One task's view of the [`PeriodicWorkSignal`].
#[derive(Debug)]
pub struct PeriodicWorkWatch {
    activity: Arc<PeriodicWorkSignal>,
    seen: u64,
    lingers: bool,
}

impl PeriodicWorkSignal {
    /// Signals activity, which wakes the sleeping periodic tasks. On a busy node, this costs one atomic load.
    #[inline(always)]
    pub fn note(&self) {
        self.note_if(|| true);
    }

    /// Like [`PeriodicWorkSignal::note`], if `has_work` returns `true`. `has_work` is not called while a signal is pending.
    #[inline(always)]
    pub fn note_if(&self, has_work: impl FnOnce() -> bool) {
        // `Relaxed` is enough: the data that the woken tasks read is behind locks.
        if self.epoch.load(Ordering::Relaxed) & 1 == 0 && has_work() {
            self.wake();
        }
    }

    /// Returns how often activity has woken the periodic tasks. The count stands still while the node is idle.
    pub fn rounds(&self) -> u64 {
        self.epoch.load(Ordering::Relaxed).div_ceil(2)
    }

    /// Returns a watch for one periodic task. It starts out active, so that the task runs at least once.
    pub fn watch(self: &Arc<Self>) -> PeriodicWorkWatch {
        PeriodicWorkWatch { activity: self.clone(), seen: 0, lingers: true }
    }

    #[cold]
    fn wake(&self) {
        self.epoch.fetch_or(1, Ordering::SeqCst);
        self.noted.notify_waiters();
    }
}

impl PeriodicWorkWatch {
    /// Returns whether the periodic task has to run. A signal causes two runs, so a caller may signal just before it
    /// makes its change.
    pub fn is_active(&self) -> bool {
        self.lingers || self.activity.epoch.load(Ordering::SeqCst) != self.seen
    }

    /// Takes the pending signal at the start of a run of the task. Returns whether activity has caused this run.
    pub fn begin_round(&mut self) -> bool {
        let even = |epoch: u64| epoch.next_multiple_of(2);
        let epoch = self.activity.epoch.update(Ordering::SeqCst, Ordering::SeqCst, even);
        let is_new = std::mem::replace(&mut self.seen, even(epoch)) != self.seen;
        std::mem::replace(&mut self.lingers, is_new) || is_new
    }

    /// Waits until there is activity for which the periodic task has to run.
    pub async fn wait_until_active(&self) {
        let noted = self.activity.noted.notified();
        if !self.is_active() {
            noted.await;
        }
    }

    /// Waits for the next round and begins it. Rounds are `busy` apart on an active node, and `idle` apart otherwise.
    /// Returns when the round should have begun.
    pub async fn pause(&mut self, busy: Duration, idle: Duration) -> Instant {
        let mut due = wakeups::next_aligned_tick(clock::now(), idle);
        if timeout_at(clock::timer(due), self.wait_until_active()).await.is_ok() {
            due = due.min(wakeups::next_aligned_tick(clock::now(), busy));
            sleep_until(clock::timer(due)).await;
        }
        self.begin_round();
        due
    }
}

/// Emits [`PartEvent::MissedWakeup`].
pub fn report_missed_wakeup(part: &'static str) {
    event::emit_frequent(|| PartEvent::MissedWakeup(part));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_watch_makes_two_rounds_for_a_note() {
        let activity = Arc::<PeriodicWorkSignal>::default();
        let mut watches = [activity.watch(), activity.watch()];
        let rounds = |watch: &mut PeriodicWorkWatch| (0..5).filter(|_| watch.begin_round()).count();
        assert_eq!(watches.each_mut().map(rounds), [1, 1]);
        activity.note();
        activity.note();
        assert_eq!(watches.each_mut().map(rounds), [2, 2]);
        activity.note_if(|| false);
        assert_eq!(watches.each_mut().map(rounds), [0, 0]);
    }

    #[tokio::test(start_paused = true)]
    async fn a_note_ends_a_long_pause() {
        let (busy, idle) = (Duration::from_millis(100), Duration::from_millis(500));
        let activity = Arc::<PeriodicWorkSignal>::default();
        let mut watch = activity.watch();
        watch.begin_round();
        let first = watch.pause(busy, idle).await;
        assert_eq!(watch.pause(busy, idle).await, first + idle);
        let note = async {
            tokio::time::sleep(busy / 2).await;
            activity.note();
        };
        assert_eq!(tokio::join!(watch.pause(busy, idle), note).0, first + idle + busy);
    }
}
