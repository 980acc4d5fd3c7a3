//! The deliveries of one turn to stored sessions, while their publisher waits.
//!
//! The publisher gets its confirmation when all these sessions have acknowledged their messages, or when a batch has
//! them, whichever is first. In the first case no message is ever encoded.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering};
use std::time::Instant;

use parking_lot::Mutex;

use super::Client;
use super::attachment::Close;
use super::gated_output::DurabilityGate;
use crate::cluster::host::{Confirm, Receipt};
use crate::machine::clock;
use crate::session::ack_ring::Slot;

/// The kind of a turn's waiter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WaiterKind {
    /// A publisher on this node. It waits until the batch is safe.
    Publisher,
    /// The node of the publishers. It keeps its own copy, so it waits only until the batch is written.
    Origin,
}

/// The one that waits for a turn. Later publishes of the turn are acknowledged after the first, so they wait, too.
#[derive(Debug)]
pub enum Waiter {
    /// A publisher, with its first publish that a stored session got.
    Publisher(Arc<Client>, Slot),
    /// Another node, with its first such forward.
    Origin(Receipt),
}

/// The part of a turn that its subscribers and the saver share.
#[derive(Debug)]
pub struct UnsavedTurn {
    /// The kind of the waiter.
    pub kind: WaiterKind,
    /// The number of sessions that have still to acknowledge. The running turn counts as one.
    open: AtomicU32,
    is_over: AtomicBool,
    waiter: Mutex<Option<Waiter>>,
}

/// A turn that is still delivering. Drop it when no client and no stream is locked.
#[derive(Debug)]
pub struct RunningTurn {
    /// The shared part.
    pub shared: Arc<UnsavedTurn>,
    /// The number of deliveries that wait for their acknowledgement.
    pub deliveries: u32,
    /// Whether there was a delivery for which no acknowledgement will come soon.
    pub needs_batch: bool,
    /// Whether a queue has got a job.
    pub has_jobs: bool,
    has_waiter: bool,
    since: Instant,
    gate: Arc<DurabilityGate>,
}

impl UnsavedTurn {
    /// Notes that a further session has to acknowledge.
    pub fn open_one(&self) {
        self.open.fetch_add(1, Ordering::Relaxed);
    }

    /// Notes that a session has acknowledged. Returns whether it was the last, so that the caller has to confirm.
    pub fn close_one(&self) -> bool {
        let before = self.open.fetch_sub(1, Ordering::AcqRel);
        assert!(before > 0, "a turn is acknowledged too often");
        before == 1
    }

    /// Returns whether the waiter has its answer.
    #[inline]
    pub fn is_over(&self) -> bool {
        self.is_over.load(Ordering::Acquire)
    }

    /// Tells the waiter that the messages are safe. No client and no stream may be locked.
    pub fn confirm(&self, now: Instant) {
        match self.take_waiter() {
            Some(Waiter::Publisher(client, slot)) => {
                client.confirm(&[Receipt { to: client.clone(), slot: slot.0 }], now);
            }
            Some(Waiter::Origin(receipt)) => receipt.to.confirm(std::slice::from_ref(&receipt), now),
            None => {}
        }
    }

    /// Disconnects the publisher without its acknowledgements, because the disk has failed.
    pub fn give_up(&self) {
        if let Some(Waiter::Publisher(client, slot)) = self.take_waiter() {
            let mut state = client.lock();
            state.attachment.iter().for_each(|attachment| attachment.signal.close(Close::DiskFailed));
            state.session.withdraw_acknowledgements();
            state.session.confirm(slot);
        }
    }

    fn take_waiter(&self) -> Option<Waiter> {
        self.is_over.store(true, Ordering::Release);
        self.waiter.lock().take()
    }
}

impl RunningTurn {
    /// Begins a turn without deliveries.
    pub fn new(kind: WaiterKind, gate: Arc<DurabilityGate>, since: Instant) -> RunningTurn {
        let shared =
            Arc::new(UnsavedTurn { kind, open: 1.into(), is_over: false.into(), waiter: None.into() });
        RunningTurn {
            shared,
            deliveries: 0,
            needs_batch: false,
            has_jobs: false,
            has_waiter: false,
            since,
            gate,
        }
    }

    /// Returns whether the waiter is known.
    #[inline]
    pub fn has_waiter(&self) -> bool {
        self.has_waiter
    }

    /// Sets the waiter.
    pub fn set_waiter(&mut self, waiter: Waiter) {
        assert!(!std::mem::replace(&mut self.has_waiter, true), "a turn has two waiters");
        *self.shared.waiter.lock() = Some(waiter);
    }
}

impl Drop for RunningTurn {
    fn drop(&mut self) {
        if !self.needs_batch && self.shared.close_one() {
            return self.shared.confirm(clock::now());
        }
        self.gate.add_turn(self.shared.clone(), self.deliveries, self.has_jobs, self.since);
        if self.needs_batch {
            self.gate.want_messages();
            self.gate.wake_writer();
        }
    }
}

/// Confirms publishes of a client when they are safe on other nodes.
impl Confirm for Client {
    fn confirm(&self, receipts: &[Receipt], now: Instant) {
        let mut state = self.lock();
        for receipt in receipts {
            state.session.confirm(Slot(receipt.slot));
        }
        state.note_confirmed();
        drop(state);
        self.flush_uncounted(now);
        self.unthrottle();
    }
}
