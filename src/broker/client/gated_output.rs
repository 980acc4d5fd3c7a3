//! A client's output while it waits until the changes behind it are stored: on the disk, and on the node that has a
//! copy.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use parking_lot::Mutex;
use tokio::sync::Notify;

use super::{Client, ClientState};
use crate::session::outbox::Outbox;

/// Clients whose output waits until a change is stored.
#[derive(Debug, Default)]
pub struct DurabilityGate {
    clients: Mutex<Vec<Arc<Client>>>,
    /// Whether output waits for the disk.
    for_disk: AtomicBool,
    /// Whether output waits for a copy on another node.
    for_copy: AtomicBool,
    /// Whether output waits because the disk is behind.
    for_room: AtomicBool,
    /// Whether the node has rules and a disk. Output then waits for the disk while it waits for no copy.
    for_rows: AtomicBool,
    /// Whether output waits now: any of these is set, and the disk works.
    is_on: AtomicBool,
    /// Wakes the writer.
    wake: Notify,
}

/// The output of a client while part of it waits. Newer output is in its session's outbox.
#[derive(Default)]
pub struct GatedOutput {
    /// Output that may be written to the socket.
    open: Outbox,
    /// Output that is sent when the current batch is stored.
    covered: Outbox,
    /// Whether the session's outbox waits for the next batch. Then the client is in [`DurabilityGate`]'s list.
    is_listed: bool,
    /// Whether CONNACK is part of it. Nothing else may be sent before CONNACK [MQTT-3.2.0-1].
    has_connack: bool,
}

impl DurabilityGate {
    /// Holds output back until the changes behind it are on disk.
    pub fn wait_for_disk(&self) {
        self.for_disk.store(true, Ordering::Relaxed);
        self.resume();
    }

    /// Sets whether output is held back until another node has a copy of the changes behind it.
    pub fn wait_for_copy(&self, waits: bool) {
        self.for_copy.store(waits, Ordering::Relaxed);
        self.resume();
    }

    /// Sets whether output is held back because the disk is behind. Returns whether that is a change, which counts from
    /// the next [`DurabilityGate::resume`].
    pub fn note_congestion(&self, is_congested: bool) -> bool {
        self.for_room.swap(is_congested, Ordering::Relaxed) != is_congested
    }

    /// Sets whether the disk stands in for a missing keeper. That counts from the next [`DurabilityGate::resume`].
    pub fn cover_rows(&self, covers: bool) {
        self.for_rows.store(covers, Ordering::Relaxed);
    }

    /// Returns whether output waits for the disk in place of a keeper.
    pub fn disk_stands_in(&self) -> bool {
        self.for_rows.load(Ordering::Relaxed) && !self.for_copy.load(Ordering::Relaxed)
    }

    /// Returns whether output waits for the disk when the disk works.
    pub fn waits_for_disk(&self) -> bool {
        self.for_disk.load(Ordering::Relaxed)
    }

    /// Returns whether output waits now.
    pub fn is_on(&self) -> bool {
        self.is_on.load(Ordering::Acquire)
    }

    /// Holds output back again, if there is anything to wait for.
    pub fn resume(&self) {
        let is_on = self.waits_for_disk()
            || self.for_copy.load(Ordering::Relaxed)
            || self.for_room.load(Ordering::Relaxed)
            || self.for_rows.load(Ordering::Relaxed);
        self.is_on.store(is_on, Ordering::Release);
    }

    /// Holds nothing back until [`DurabilityGate::resume`].
    pub fn pause(&self) {
        self.is_on.store(false, Ordering::Release);
    }

    /// Returns the clients that wait for the next batch. They are in the list no longer.
    pub fn take_clients(&self) -> Vec<Arc<Client>> {
        std::mem::take(&mut *self.clients.lock())
    }

    /// Asks for a batch, because a client waits for it.
    pub fn wake_writer(&self) {
        self.wake.notify_one();
    }

    /// Resolves when a client waits for the next batch.
    pub async fn batch_wanted(&self) {
        self.wake.notified().await;
    }
}

impl ClientState {
    /// Holds back the output of `client`, whose lock this is, until the next batch is stored.
    pub fn withhold(&mut self, client: &Arc<Client>, gate: &DurabilityGate) {
        if !gate.is_on() {
            return;
        }
        let output = self.gated.get_or_insert_default();
        if !std::mem::replace(&mut output.is_listed, true) {
            gate.clients.lock().push(client.clone());
            gate.wake.notify_one();
        }
    }

    /// Returns the output that may be written to the socket.
    pub fn output(&mut self) -> &mut Outbox {
        match &mut self.gated {
            None => self.session.outbox(),
            Some(gated) => &mut gated.open,
        }
    }

    /// Adds CONNACK in front of all other output. It waits for the disk, but not for a copy on another node: if this
    /// node is lost, the claim on the session tells what has become of earlier ones, and a session that has just moved
    /// here is still on its former node.
    pub fn send_connack(&mut self, connack: Outbox, how: &DurabilityGate) {
        match &mut self.gated {
            Some(gated) if !how.waits_for_disk() => gated.open = connack,
            gated => {
                if let Some(gated) = gated {
                    gated.has_connack = true;
                }
                self.session.outbox().put_back(connack);
            }
        }
    }

    /// Returns whether the client has not been told yet that it is connected.
    pub fn is_connack_gated(&self) -> bool {
        self.gated.as_ref().is_some_and(|gated| gated.has_connack)
    }

    /// Sets aside the output that is sent after the next batch.
    pub fn cover_output(&mut self) {
        let Some(gated) = &mut self.gated else { return };
        gated.is_listed = false;
        // If the previous batch failed, its output is still there.
        let mut output = self.session.outbox().take();
        output.put_back(gated.covered.take());
        gated.covered = output;
    }

    /// Releases the output that was set aside.
    pub fn release_output(&mut self) {
        let Some(gated) = &mut self.gated else { return };
        let mut output = gated.covered.take();
        gated.has_connack &= output.is_empty();
        output.put_back(gated.open.take());
        match gated.is_listed {
            true => gated.open = output,
            false => {
                self.gated = None;
                self.session.outbox().put_back(output);
            }
        }
    }
}
