//! Stores the forwarded messages that no other node may have, so that they outlive this node.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Instant;

use parking_lot::Mutex;
use rumormq_gossip::{IncarnationId, NodeName};
use rumormq_machine::clock;
use rumormq_network::Peer;
use rumormq_storage::backlog::{MessageRun, MessageRunChanges};
use rumormq_stream::{SavedForward, confirm_all};
use rumormq_wire::forward::PublishNumberAndStamp;

use super::inherited::ForwardStreamId;
use super::streams::ForwardStreams;

/// The position up to which one batch of changes stores each stream to another node.
#[derive(Default)]
pub struct SavedForwardPositions {
    positions: Vec<(Arc<Peer>, u64)>,
    /// The numbers of the kept copies of shared-subscription messages that the batch must store in place of their
    /// forwards.
    pub copies: Vec<u64>,
}

/// The stream that a stored forward belongs to.
#[derive(Clone, Copy)]
pub enum StoredForwardStreamKey<'a> {
    /// This node's own stream to this destination.
    Own(&'a NodeName),
    /// A stream that this node delivers in place of an ended or unreachable origin.
    Inherited(&'a ForwardStreamId),
}

/// A change of the stored part of a stream.
pub enum StoredForwardChange {
    /// Writes the forward at this position, or deletes the stored entry if the forward is `None`.
    Single(u64, Option<SavedForward>),
    /// Deletes and writes runs, which are ranges of messages whose bodies are in blocks.
    Runs(MessageRunChanges),
}

/// Whether and which forwards are stored.
#[derive(Default)]
pub(super) struct ForwardPersistenceState {
    is_on: AtomicBool,
    /// Nodes that will not come back, and whose messages are still stored.
    abandoned: Mutex<Vec<Arc<Peer>>>,
}

impl ForwardPersistenceState {
    pub fn is_on(&self) -> bool {
        self.is_on.load(Ordering::Relaxed)
    }

    /// Notes that a node will not come back. Its stored messages are deleted with the next batch.
    pub fn abandon(&self, peer: &Arc<Peer>) {
        if peer.stream().unsaved() > 0 && self.is_on() {
            self.abandoned.lock().push(peer.clone());
        }
    }
}

impl ForwardStreams {
    /// Saves forwards from now on.
    pub fn begin_saving(&self) {
        self.saved_forwards.is_on.store(true, Ordering::Relaxed);
    }

    /// Calls `save` with the stream and the number of each forward that has changed since the last call, and with the
    /// forward if it is to be written. Otherwise it is to be deleted. The changes of each stream's runs follow.
    pub fn save_forwards(
        &self,
        mut save: impl FnMut(StoredForwardStreamKey<'_>, StoredForwardChange),
    ) -> SavedForwardPositions {
        if !self.saved_forwards.is_on() {
            return SavedForwardPositions::default();
        }
        // Abandoned streams are saved first. A forgotten node may be back under the same name, and the entries of its
        // new stream must not be deleted.
        let abandoned = std::mem::take(&mut *self.saved_forwards.abandoned.lock());
        let mut copies = Vec::new();
        let mut save_own = |peer: Arc<Peer>| {
            let (mut stream, key) = (peer.stream(), StoredForwardStreamKey::Own(peer.name()));
            let before = stream.saved_position();
            let saved =
                stream.save(|number, forward| save(key, StoredForwardChange::Single(number, forward)));
            save(key, StoredForwardChange::Runs(stream.stored().take_run_changes()));
            copies.extend(stream.shared_copies_saved_after(before));
            drop(stream);
            (peer, saved)
        };
        abandoned.into_iter().for_each(|peer| drop(save_own(peer)));
        let positions = self.context.peers.all().into_iter().map(save_own).collect();
        for (name, stream) in self.inherited.lock().iter_mut() {
            stream.save(|number, forward| {
                save(StoredForwardStreamKey::Inherited(name), StoredForwardChange::Single(number, forward))
            });
            save(
                StoredForwardStreamKey::Inherited(name),
                StoredForwardChange::Runs(stream.log.take_run_changes()),
            );
        }
        SavedForwardPositions { positions, copies }
    }

    /// Makes the next batch store the current forwards to `peer`, unless the peer accepts them first.
    pub fn store_unaccepted(&self, peer: &Peer) {
        peer.stream().store_unaccepted();
    }

    /// Notes that a new keeper has none of the stored forwards.
    pub fn begin_resend(&self) {
        self.context.peers.all().iter().for_each(|peer| peer.stream().stored().begin_resend());
        self.inherited.lock().values_mut().for_each(|stream| stream.log.begin_resend());
    }

    /// Like [`ForwardStreams::save_forwards`], for the next forwards that a new keeper lacks. Returns whether there are more.
    pub fn resend(&self, mut save: impl FnMut(StoredForwardStreamKey<'_>, StoredForwardChange)) -> bool {
        let mut has_more = false;
        for peer in self.context.peers.all() {
            has_more |= peer.stream().stored().resend(|number, forward| {
                save(StoredForwardStreamKey::Own(peer.name()), StoredForwardChange::Single(number, forward))
            });
        }
        for (name, stream) in self.inherited.lock().iter_mut() {
            has_more |= stream.log.resend(|number, forward| {
                save(StoredForwardStreamKey::Inherited(name), StoredForwardChange::Single(number, forward))
            });
        }
        has_more
    }

    /// Makes the next batch store even the forwards that destinations have accepted but may still need, because this
    /// node stops.
    pub(crate) fn save_all(&self) {
        self.context
            .peers
            .all()
            .iter()
            .for_each(|peer| peer.stream().mark_accepted_to_save_if_due(false, clock::now()));
    }

    /// Returns how many forwards [`ForwardStreams::save_forwards`] would report.
    pub fn unsaved_forwards(&self) -> usize {
        if !self.saved_forwards.is_on() {
            return 0;
        }
        let mut peers = self.context.peers.all();
        peers.extend(self.saved_forwards.abandoned.lock().iter().cloned());
        let own: usize = peers.iter().map(|peer| peer.stream().unsaved()).sum();
        own + self.inherited.lock().values().map(|stream| stream.unsaved()).sum::<usize>()
    }

    /// Confirms the publishes that have waited for a batch of forwards, which is stored now.
    pub fn handle_forwards_stored(&self, streams: &SavedForwardPositions, now: Instant) {
        let mut done = Vec::new();
        for (peer, saved) in &streams.positions {
            peer.stream().confirm_stored(*saved, &mut done);
        }
        confirm_all(done, now);
    }

    /// Sets whether publishers wait until their messages for unreachable nodes are stored.
    pub fn wait_for_storage(&self, waits: bool) {
        self.context.peers.budget().wait_for_storage(waits);
    }

    /// Restores from disk a run (a range of paged-out forwards) of `origin`, this node's last incarnation, for the node
    /// `to`.
    pub fn restore_paged_out_range(&self, origin: &IncarnationId, to: NodeName, run: MessageRun) {
        self.context.peers.find_or_insert(&to).stream().stored().note_stored_run(run.clone());
        self.inherit_paged_out_range(&ForwardStreamId { origin: origin.clone(), to }, run, false);
    }

    /// Restores a forward of this node's last incarnation, which was `origin`. State format 1 has no origin,
    /// and its forwards become publishes of this incarnation. Call this for the oldest forward first.
    pub fn restore_forward(
        &self,
        origin: Option<&IncarnationId>,
        to: NodeName,
        number: u64,
        forward: Option<SavedForward>,
    ) {
        let peer = self.context.peers.find_or_insert(&to);
        peer.stream().stored().note_stored(number, true);
        match (origin, forward) {
            (_, None) => {}
            (Some(origin), forward) => {
                self.inherit(&ForwardStreamId { origin: origin.clone(), to }, number, forward, false)
            }
            (None, Some(SavedForward { publication, message, since })) => {
                let publication =
                    PublishNumberAndStamp { number: self.next_publication(None, None).number, ..publication };
                peer.stream().push(publication, message, None, None, since);
            }
        }
    }
}
