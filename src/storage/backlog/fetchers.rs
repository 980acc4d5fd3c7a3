//! The clients that fetch their backlogs from the disk at one time. They share the memory that this takes.
//!
//! Each save stores the messages in flight one by one. With a full window for each client, a node would write most of a
//! backlog again for each of them.

use std::sync::Arc;

/// Up to this many clients can load backlogs from disk with a full window each. More clients get smaller windows.
const FULL_WINDOW_LOADERS_MAX: usize = 2;
/// The largest divisor of a client's window, however many clients load their backlogs from disk at once.
const LOAD_WINDOW_DIVISOR_MAX: usize = 8;

/// Counts the clients of a node that are loading their backlogs from disk.
#[derive(Debug, Default)]
pub struct BacklogLoaderCount(Arc<()>);

/// A guard that counts one client as loading its backlog from disk, until it is dropped.
#[derive(Debug)]
pub struct BacklogLoadShare(Arc<()>);

impl BacklogLoaderCount {
    /// Counts one more client as loading its backlog from disk, until the returned guard is dropped.
    pub fn join(&self) -> BacklogLoadShare {
        BacklogLoadShare(self.0.clone())
    }
}

impl BacklogLoadShare {
    /// Returns this client's share of `window` (bytes or messages). It shrinks as more clients load backlogs from disk.
    pub fn share_of_window(&self, window: usize) -> usize {
        let fetchers = Arc::strong_count(&self.0) - 1;
        window.div_ceil(fetchers.div_ceil(FULL_WINDOW_LOADERS_MAX).clamp(1, LOAD_WINDOW_DIVISOR_MAX))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_window_shrinks_while_others_fetch_and_never_closes() {
        let fetchers = BacklogLoaderCount::default();
        let first = fetchers.join();
        let with_others = |others, window| {
            let _others = Vec::from_iter((0..others).map(|_| fetchers.join()));
            first.share_of_window(window)
        };
        assert_eq!([1, 3, 1000, 0].map(|others| with_others(others, 1024)), [1024, 512, 128, 1024]);
        assert_eq!(with_others(1000, 1), 1);
    }
}
