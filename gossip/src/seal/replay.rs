//! The memory of seen datagrams: a sliding window of counters for each start of a sender, and a bounded number of
//! windows.

use std::collections::HashMap;

/// Size of the window. Counters that are further behind the highest one seen count as replays.
pub(super) const REPLAY_WINDOW_SIZE: u64 = 1024;
/// Most senders that are remembered. A full cluster has 500 members; the rest is room for restarts.
pub(super) const REPLAY_GUARD_SENDERS_MAX: usize = 1024;

/// The random bytes that a sender draws at each start.
pub(super) type Boot = [u8; 16];

/// The windows of the senders heard lately. If there is no room for a new sender, the one that was idle longest is
/// forgotten. Its old datagrams would then open once more, which gossip tolerates, because its versions and heartbeats
/// only grow.
#[derive(Default)]
pub(super) struct ReplayGuard {
    senders: HashMap<Boot, SenderReplayState>,
    clock: u64,
}

struct SenderReplayState {
    window: ReplayWindow,
    last_heard: u64,
}

impl ReplayGuard {
    /// Returns whether the counter is new. It marks nothing, so that it can be called before the datagram is known to
    /// be authentic.
    pub(super) fn is_fresh(&self, boot: &Boot, counter: u64) -> bool {
        self.senders.get(boot).is_none_or(|sender| sender.window.is_fresh(counter))
    }

    /// Marks the counter of an authentic datagram as seen.
    pub(super) fn mark(&mut self, boot: Boot, counter: u64) {
        self.clock += 1;
        let clock = self.clock;
        if let Some(sender) = self.senders.get_mut(&boot) {
            sender.window.mark(counter);
            sender.last_heard = clock;
            return;
        }
        if self.senders.len() >= REPLAY_GUARD_SENDERS_MAX {
            let idle = self.senders.iter().min_by_key(|(_, sender)| sender.last_heard).map(|(boot, _)| *boot);
            idle.and_then(|boot| self.senders.remove(&boot));
        }
        self.senders.insert(
            boot,
            SenderReplayState { window: ReplayWindow::starting_at(counter), last_heard: clock },
        );
    }

    #[cfg(test)]
    pub(super) fn senders(&self) -> usize {
        self.senders.len()
    }
}

/// Bit `c % REPLAY_WINDOW_SIZE` says whether counter `c` was seen, for `highest - REPLAY_WINDOW_SIZE < c <= highest`.
struct ReplayWindow {
    highest: u64,
    seen: [u64; (REPLAY_WINDOW_SIZE / 64) as usize],
}

impl ReplayWindow {
    fn starting_at(counter: u64) -> ReplayWindow {
        let mut window = ReplayWindow { highest: counter, seen: [0; (REPLAY_WINDOW_SIZE / 64) as usize] };
        window.set(counter, true);
        window
    }

    fn is_fresh(&self, counter: u64) -> bool {
        counter > self.highest || (self.highest - counter < REPLAY_WINDOW_SIZE && !self.is_set(counter))
    }

    fn mark(&mut self, counter: u64) {
        if counter > self.highest {
            if counter - self.highest >= REPLAY_WINDOW_SIZE {
                self.seen = [0; (REPLAY_WINDOW_SIZE / 64) as usize];
            } else {
                (self.highest + 1..counter).for_each(|skipped| self.set(skipped, false));
            }
            self.highest = counter;
        }
        self.set(counter, true);
    }

    fn is_set(&self, counter: u64) -> bool {
        let (word, bit) = ReplayWindow::position(counter);
        self.seen[word] & bit != 0
    }

    fn set(&mut self, counter: u64, seen: bool) {
        let (word, bit) = ReplayWindow::position(counter);
        if seen {
            self.seen[word] |= bit;
        } else {
            self.seen[word] &= !bit;
        }
    }

    fn position(counter: u64) -> (usize, u64) {
        let index = counter % REPLAY_WINDOW_SIZE;
        ((index / 64) as usize, 1 << (index % 64))
    }
}
