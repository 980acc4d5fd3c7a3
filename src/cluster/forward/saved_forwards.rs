//! With a data directory, the messages for nodes that cannot be reached are on disk. So they outlive a restart of this
//! node.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Instant;

use parking_lot::Mutex;
use rumormq_gossip::NodeName;

use super::stream::SavedForward;
use super::wire::Publication;
use crate::cluster::Streams;
use crate::cluster::host::confirm_all;
use crate::cluster::membership::Peer;

/// How far the streams to other nodes are on disk when a batch is stored.
#[derive(Default)]
pub struct SavedStreams(Vec<(Arc<Peer>, u64)>);

/// Whether and which forwards are on disk.
#[derive(Default)]
pub(super) struct SavedForwards {
    is_on: AtomicBool,
    /// Nodes that will not come back, and whose messages are still on disk.
    abandoned: Mutex<Vec<Arc<Peer>>>,
}

impl SavedForwards {
    fn is_on(&self) -> bool {
        self.is_on.load(Ordering::Relaxed)
    }

    /// Notes that a node will not come back. Its messages on disk are deleted with the next batch.
    pub fn abandon(&self, peer: &Arc<Peer>) {
        if peer.stream().unsaved() > 0 && self.is_on() {
            self.abandoned.lock().push(peer.clone());
        }
    }
}

impl Streams {
    /// Calls `save` with the node and the number of each forward that has changed since the last call, and with the
    /// forward if it is to be written. Otherwise it is to be deleted.
    pub fn save_forwards(&self, mut save: impl FnMut(&NodeName, u64, Option<SavedForward>)) -> SavedStreams {
        if !self.saved_forwards.is_on() {
            return SavedStreams::default();
        }
        // A node that was forgotten may be back under the same name. Its new stream counts, so it comes last.
        for peer in std::mem::take(&mut *self.saved_forwards.abandoned.lock()) {
            peer.stream().save(|sequence, forward| save(peer.name(), sequence, forward));
        }
        let save = |peer: Arc<Peer>| {
            let saved = peer.stream().save(|sequence, forward| save(peer.name(), sequence, forward));
            (peer, saved)
        };
        SavedStreams(self.context.peers.all().into_iter().map(save).collect())
    }

    /// Returns how many forwards [`Streams::save_forwards`] would report.
    pub fn unsaved_forwards(&self) -> usize {
        match self.saved_forwards.is_on() {
            true => self
                .context
                .peers
                .all()
                .iter()
                .chain(&*self.saved_forwards.abandoned.lock())
                .map(|peer| peer.stream().unsaved())
                .sum(),
            false => 0,
        }
    }

    /// Handles a stored batch. Publishers that have waited for it are told.
    pub fn handle_forwards_stored(&self, SavedStreams(streams): &SavedStreams, now: Instant) {
        let mut done = Vec::new();
        for (peer, saved) in streams {
            peer.stream().handle_saved(*saved, &mut done);
        }
        confirm_all(done, now);
    }

    /// Sets whether publishers wait until their messages for unreachable nodes are on disk.
    pub fn wait_for_disk(&self, waits: bool) {
        self.context.peers.budget().wait_for_disk(waits);
    }

    /// Restores the forwards from before a restart, oldest first for each node. Each comes with the node and its former
    /// number. From now on, forwards are saved.
    pub fn restore_forwards(&self, forwards: impl Iterator<Item = (NodeName, u64, Option<SavedForward>)>) {
        self.saved_forwards.is_on.store(true, Ordering::Relaxed);
        for (node, sequence, forward) in forwards {
            let number = |forward: SavedForward| {
                let number = self.next_publication(None).number;
                (Publication { number, retained: forward.retained }, forward)
            };
            self.context.peers.find_or_insert(&node).stream().restore(sequence, forward.map(number));
        }
    }
}
