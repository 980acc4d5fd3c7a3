//! The keeper's end of replication: assembles the pieces that other nodes send into batches of changes.

use std::collections::BTreeMap;

use parking_lot::Mutex;
use rumormq_custody::MOVING_SESSION_BYTES_MAX;
use rumormq_gossip::IncarnationId;
use rumormq_wire::custody::{CustodyMessage, ReplicaBatchPiece, ReplicaMessage};

use super::Replicas;

/// The progress of the replicas that nodes send here.
#[derive(Default)]
pub(super) struct IncomingReplicas(Mutex<BTreeMap<IncarnationId, IncomingReplica>>);

#[derive(Debug, Default)]
struct IncomingReplica {
    series: u64,
    /// The number of pieces that have arrived.
    pieces: u64,
    batches: u64,
    /// The pieces of the current batch.
    batch: Vec<u8>,
    is_refused: bool,
}

impl IncomingReplicas {
    /// Forgets the progress of the nodes that `stays` does not accept.
    pub fn retain(&self, stays: impl Fn(&IncarnationId) -> bool) {
        self.0.lock().retain(|from, _| stays(from));
    }
}

impl Replicas {
    /// Handles a piece of a replica from its node.
    pub(super) fn handle_piece(
        &self,
        from: &IncarnationId,
        ReplicaBatchPiece { series, number, bytes, is_last }: ReplicaBatchPiece<'_>,
    ) {
        let mut replicas = self.incoming.0.lock();
        let replica = replicas.entry(from.clone()).or_default();
        if series > replica.series {
            *replica = IncomingReplica { series, is_refused: number > 0, ..IncomingReplica::default() };
        }
        if series < replica.series {
            return;
        }
        // A stopping keeper refuses further pieces, because all that it has confirmed must be in its own last save.
        replica.is_refused |=
            self.is_stopping() || replica.batch.len() + bytes.len() > MOVING_SESSION_BYTES_MAX;
        if number == replica.pieces && !replica.is_refused {
            replica.pieces += 1;
            replica.batch.extend_from_slice(bytes);
            if is_last {
                let taken = self.context.host.store_replica_batch(
                    from,
                    series,
                    replica.batches == 0,
                    &std::mem::take(&mut replica.batch),
                );
                if taken.is_err() {
                    tracing::warn!(node = %from, "the replica of this node's sessions cannot be decoded and is ignored: upgrade all nodes to one version");
                }
                (replica.batches, replica.is_refused) = (replica.batches + 1, taken != Ok(true));
            }
        }
        let (pieces, is_refused) = (replica.pieces, replica.is_refused);
        replica.batch.truncate(if is_refused { 0 } else { usize::MAX });
        drop(replicas);
        match is_refused {
            true => self.context.tell(from, &CustodyMessage::Refused(series)),
            // Acknowledges only the pieces that arrived without a gap. If one was lost, the sender repeats the batch.
            false => self.context.send_replica_message_once(
                from,
                &ReplicaMessage::Ack(series, pieces, self.context.host.lacks_blocks(from, series)),
            ),
        }
    }
}
