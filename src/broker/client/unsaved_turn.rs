//! Tracks a *turn*, the deliveries that a task makes before it yields, while the publisher waits for its
//! acknowledgements.
//!
//! The publisher is acknowledged when all persistent sessions have acknowledged their messages, or when a batch has
//! saved the messages, whichever is first. In the first case no message is ever encoded for the store.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering};
use std::time::Instant;

use parking_lot::Mutex;
use rumormq_machine::clock;
use rumormq_session::ack_ring::AckSlot;
use rumormq_stream::{Receipt, WaitingPublisher};

use super::Client;
use super::attachment::BrokerCloseReason;
use super::gated_output::DurabilityGate;

/// The kind of sender that waits until its messages to persistent sessions are acknowledged or saved.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WaitingSenderKind {
    /// A publisher on this node. It waits until its messages are written and on the keeper.
    Publisher,
    /// Another node that has forwarded the messages. It still holds them, so it waits only until they are written here,
    /// and not for the keeper.
    Origin,
}

/// The sender that waits until a burst of its publishes is acknowledged by subscribers or saved. Only the first publish
/// is tracked, because later ones are acknowledged after it.
#[derive(Debug)]
pub enum SenderAwaitingAck {
    /// A publisher on this node, with the acknowledgement slot of its first publish that went to a persistent session.
    Publisher(Arc<Client>, AckSlot),
    /// Another node, with the receipt for its first forwarded message that went to a persistent session.
    Origin(Receipt),
}

/// A burst of deliveries to persistent sessions (a turn) whose sender waits. The subscribers and the saver task share
/// it, because either can confirm it.
#[derive(Debug)]
pub struct UnsavedDeliveryBurst {
    /// Whether a local publisher or another node waits for the deliveries.
    pub kind: WaitingSenderKind,
    /// The number of sessions that have still to acknowledge, plus one while the publisher's task is still delivering.
    open: AtomicU32,
    is_over: AtomicBool,
    waiter: Mutex<Option<SenderAwaitingAck>>,
}

/// A burst of deliveries (a turn) that a task is still adding to. Dropping it may acknowledge the publisher, so drop it
/// when no client and no stream is locked.
#[derive(Debug)]
pub struct OpenDeliveryBurst {
    /// The state through which subscribers or the saver task confirm the deliveries to the publisher.
    pub shared: Arc<UnsavedDeliveryBurst>,
    /// The number of deliveries that wait for their acknowledgement.
    pub deliveries: u32,
    /// Whether the messages have to be saved at once, because some subscriber will not acknowledge soon.
    pub needs_batch: bool,
    /// Whether a queue has got a job.
    pub has_jobs: bool,
    has_waiter: bool,
    since: Instant,
    gate: Arc<DurabilityGate>,
}

impl UnsavedDeliveryBurst {
    /// Notes that a further session has to acknowledge.
    pub fn expect_session_ack(&self) {
        self.open.fetch_add(1, Ordering::Relaxed);
    }

    /// Notes that a session has acknowledged. Returns whether it was the last, so that the caller has to confirm.
    pub fn note_session_ack(&self) -> bool {
        let before = self.open.fetch_sub(1, Ordering::AcqRel);
        assert!(before > 0, "a turn is acknowledged too often");
        before == 1
    }

    /// Returns whether the publisher or origin no longer waits, because it was acknowledged or given up.
    #[inline]
    pub fn is_over(&self) -> bool {
        self.is_over.load(Ordering::Acquire)
    }

    /// Acknowledges the messages to the waiting publisher or origin. The caller must hold no lock of a client or a
    /// stream.
    pub fn confirm(&self, now: Instant) {
        match self.take_waiter() {
            Some(SenderAwaitingAck::Publisher(client, slot)) => {
                client.confirm(&[Receipt { to: client.clone(), slot: slot.0 }], now);
            }
            Some(SenderAwaitingAck::Origin(receipt)) => {
                receipt.to.confirm(std::slice::from_ref(&receipt), now)
            }
            None => {}
        }
    }

    /// Disconnects the publisher without its acknowledgements, because the disk has failed.
    pub fn give_up(&self) {
        if let Some(SenderAwaitingAck::Publisher(client, slot)) = self.take_waiter() {
            let mut state = client.lock();
            state
                .attachment
                .iter()
                .for_each(|attachment| attachment.signal.close(BrokerCloseReason::DiskFailed));
            state.session.withdraw_acknowledgements();
            state.session.confirm(slot);
        }
    }

    fn take_waiter(&self) -> Option<SenderAwaitingAck> {
        self.is_over.store(true, Ordering::Release);
        self.waiter.lock().take()
    }
}

impl OpenDeliveryBurst {
    /// Starts to track a burst of deliveries, with none so far.
    pub fn new(kind: WaitingSenderKind, gate: Arc<DurabilityGate>, since: Instant) -> OpenDeliveryBurst {
        let shared = Arc::new(UnsavedDeliveryBurst {
            kind,
            open: 1.into(),
            is_over: false.into(),
            waiter: None.into(),
        });
        OpenDeliveryBurst {
            shared,
            deliveries: 0,
            needs_batch: false,
            has_jobs: false,
            has_waiter: false,
            since,
            gate,
        }
    }

    /// Returns whether the publisher or origin to acknowledge has been set.
    #[inline]
    pub fn has_waiter(&self) -> bool {
        self.has_waiter
    }

    /// Sets the publisher or origin to acknowledge. Panics if one is set already.
    pub fn set_waiter(&mut self, waiter: SenderAwaitingAck) {
        assert!(!std::mem::replace(&mut self.has_waiter, true), "a turn has two waiters");
        *self.shared.waiter.lock() = Some(waiter);
    }
}

impl Drop for OpenDeliveryBurst {
    fn drop(&mut self) {
        if !self.needs_batch && self.shared.note_session_ack() {
            return self.shared.confirm(clock::now());
        }
        self.gate.add_unsaved_burst(self.shared.clone(), self.deliveries, self.has_jobs, self.since);
        if self.needs_batch {
            self.gate.request_message_save();
            self.gate.request_save_now();
        }
    }
}

/// Confirms publishes of a client when they are safe on other nodes.
impl WaitingPublisher for Client {
    fn confirm(&self, receipts: &[Receipt], now: Instant) {
        let mut state = self.lock();
        for receipt in receipts {
            state.session.confirm(AckSlot(receipt.slot));
        }
        if state.confirmation_watcher.is_some() && state.session.owed_ack_count() == 0 {
            state.confirmation_watcher = None;
        }
        state.hold_pubrec_until_saved();
        drop(state);
        self.flush_uncounted(now);
        self.unthrottle();
    }
}
