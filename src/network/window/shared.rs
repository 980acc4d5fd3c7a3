//! Drives a window that the writers of several links share.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use tokio::sync::Notify;

use super::turns::{SendClass, SendDemand, SendGrant, SendWindow, SentPiece};

/// A send window, with the signals that wake the writers of its links. No other lock is taken while its own is held.
#[derive(Debug)]
pub struct SharedSendWindow(Mutex<WindowAndWriters>);

#[derive(Debug)]
struct WindowAndWriters {
    window: SendWindow,
    writers: BTreeMap<u64, Arc<Notify>>,
}

impl SharedSendWindow {
    /// Creates a window without links.
    pub(crate) fn new(now: Instant) -> SharedSendWindow {
        SharedSendWindow(Mutex::new(WindowAndWriters {
            window: SendWindow::new(now),
            writers: BTreeMap::new(),
        }))
    }

    /// Returns the grant of a link. Without one, the writer has to ask again when `wake` is notified, and at the returned time.
    pub(crate) fn request(
        &self,
        link: u64,
        wake: &Arc<Notify>,
        demand: SendDemand,
        now: Instant,
    ) -> Result<SendGrant, Option<Instant>> {
        let shared = &mut *self.0.lock();
        shared.writers.entry(link).or_insert_with(|| wake.clone());
        shared.window.handle_time(now);
        shared.window.poll_grant(link, demand, now).ok_or_else(|| {
            shared.wake_writers(Some(link), now);
            shared.window.poll_timeout(now).filter(|_| demand.classes.contains(&true))
        })
    }

    /// Handles a dial for which the sender `id` has a grant. The sender has to [request](SharedSendWindow::request) again afterwards.
    pub(super) fn handle_dial(&self, id: u64, class: SendClass, now: Instant) {
        self.0.lock().window.handle_dial(id, class, now);
    }

    /// Returns whether a write of this length has to end with a ping.
    pub(crate) fn needs_ping(&self, bytes: usize, is_question: bool) -> bool {
        self.0.lock().window.needs_ping(bytes, is_question)
    }

    /// Handles a write that is more than an answer. The writer has to [request](SharedSendWindow::request) again afterwards.
    pub(crate) fn handle_written(&self, link: u64, piece: SentPiece, now: Instant) {
        let shared = &mut *self.0.lock();
        shared.window.handle_written(link, piece, now);
        shared.wake_writers(Some(link), now);
    }

    /// Handles the answer to a ping that has left at `asked`. `took` is its time in the network.
    pub(crate) fn handle_answer(&self, link: u64, asked: Instant, took: Duration, now: Instant) {
        let shared = &mut *self.0.lock();
        if shared.writers.contains_key(&link) {
            shared.window.handle_time(now);
            shared.window.handle_answer(link, asked, took, now);
            shared.wake_writers(None, now);
        }
    }

    /// Frees the room of a link that has ended, or needs no window any more.
    pub(crate) fn handle_link_gone(&self, link: u64, now: Instant) {
        let shared = &mut *self.0.lock();
        if shared.writers.remove(&link).is_some() {
            shared.window.handle_time(now);
            shared.window.handle_link_gone(link);
            shared.wake_writers(None, now);
        }
    }

    /// Returns whether traffic of a class waits for room, on a link that answers.
    pub(crate) fn is_waiting(&self, class: SendClass) -> bool {
        self.0.lock().window.demands().any(|(_, waiting, _)| waiting == class)
    }

    /// Returns whether messages for a link wait for room.
    pub(crate) fn holds_messages(&self, link: u64, now: Instant) -> bool {
        let window = &self.0.lock().window;
        window.demands().any(|(id, class, since)| id == link && class == SendClass::Messages && since <= now)
    }

    /// Returns the limit on unanswered bytes.
    pub fn size(&self) -> usize {
        self.0.lock().window.size.bytes
    }

    /// Returns the time for which each class has waited for room, since the node's start.
    pub fn waits(&self) -> impl Iterator<Item = (SendClass, Duration)> + use<> {
        SendClass::ALL.into_iter().zip(self.0.lock().window.waited)
    }
}

impl WindowAndWriters {
    fn wake_writers(&self, caller: Option<u64>, now: Instant) {
        let others = self.window.poll_links_to_wake(now).filter(|link| Some(*link) != caller);
        others.filter_map(|link| self.writers.get(&link)).for_each(|writer| writer.notify_one());
    }
}
