//! The node above the network: it receives frames, and has the replicated sets.

use std::collections::BTreeSet;
use std::ops::Deref;
use std::sync::Arc;
use std::time::Instant;

use parking_lot::MappedMutexGuard;
use rumormq_gossip::chitchat::Observation;
use rumormq_gossip::{Digest, Incarnation, IncarnationId, Node};
use rumormq_storage::backlog::BacklogSize;
use rumormq_stream::{InboundStreams, Received};
use rumormq_wire::frame::LinkFrame;
use tokio::sync::Notify;

use crate::Network;
use crate::link::LinkError;
use crate::membership::Peer;

/// The node whose frames the network carries. The tasks of the network hold it, and call it.
pub trait LocalNode: Send + Sync + 'static {
    /// Returns the node's network.
    fn network(&self) -> &Network;

    /// Returns the receiver for the frames of one incarnation of a peer. `received` is the position in its stream.
    fn open_receiver(
        self: Arc<Self>,
        peer: Arc<Peer>,
        from: IncarnationId,
        received: Received,
        is_relayed: bool,
    ) -> Box<dyn FrameReceiver>;

    /// Returns the node's positions in the streams of other nodes.
    fn inbound_streams(&self) -> &InboundStreams;

    /// Returns the number of the node's incarnation as an origin of publishes, without a lock.
    fn origin_number(&self) -> u64;

    /// Returns the messages that wait on this node for a peer.
    fn backlog_for(&self, peer: &Peer, now: Instant) -> BacklogSize;

    /// Locks the replicated sets, for work that causes no events.
    fn lock_sets(&self) -> MappedMutexGuard<'_, Node>;

    /// Calls `change` once, under the lock of the replicated sets. Then handles the events that it has caused.
    fn change_sets(&self, now: Instant, change: &mut dyn FnMut(&mut dyn LockedSets));

    /// Returns the hash of the replicated sets, unless they are locked.
    fn try_hash_of_sets(&self) -> Option<u32>;

    /// Returns whether the node has learnt which rights were withdrawn while it was down.
    fn has_learnt_withdrawals(&self) -> bool;

    /// Returns the signal that the node has begun a new incarnation.
    fn new_incarnation(&self) -> &Notify;

    /// Returns the keys about streams and replicas that the node announces when the membership protocol starts.
    fn published_keys(&self) -> Vec<(String, String)>;

    /// Handles news of a member: from membership gossip, or for another site from the set of sites.
    fn handle_observed(&self, observation: Observation, now: Instant);

    /// Sets the cluster's time from the clocks that have been read.
    fn settle_time(&self);

    /// Tells operators that a site has become reachable or unreachable.
    fn report_site(&self, text: String);

    /// Returns whether the node stops, and so wants no new WAN link.
    fn is_stopping(&self) -> bool;

    /// Returns whether the process has just been suspended, so that what it reads may be old.
    fn is_waking(&self) -> bool;

    /// Returns whether a transfer is under way that a change of transport would break off.
    fn has_transfers(&self) -> bool;
}

/// The receiver of the frames that one incarnation of a peer sends over one link or relayed path. For each batch of
/// frames, the network calls `begin`, then `handle_frame` for each, then `finish`.
pub trait FrameReceiver: Send {
    /// Returns whether this receiver tracks its stream position in `received`, and not in a record that was replaced.
    fn tracks_position_in(&self, received: &Received) -> bool;

    /// Begins a batch of frames.
    fn begin(&mut self, now: Instant);

    /// Handles a frame, if it is of a type that can also come through a relay. Returns `false` if not.
    fn handle_frame(&mut self, frame: LinkFrame<'_>, now: Instant) -> Result<bool, LinkError>;

    /// Ends the batch. Returns the frames to send back on the path by which it came.
    fn finish(&mut self, now: Instant) -> Vec<u8>;

    /// Notes how many hops the following relayed frames have left.
    fn note_hops(&mut self, hops: u8);

    /// Returns whether an acknowledgement is held back.
    fn is_held(&self) -> bool;

    /// Returns the acknowledgement that was held back, if it is time to send it.
    fn poll_delayed_ack(&mut self, now: Instant) -> Option<Vec<u8>>;
}

/// The replicated sets, under their lock.
pub trait LockedSets {
    /// Returns the state machine of the sets.
    fn node(&mut self) -> &mut Node;

    /// Returns the incarnations whose published links have changed since they were last taken.
    fn changed_links(&mut self) -> &mut BTreeSet<IncarnationId>;

    /// Returns the incarnations whose entries in the set of sites have changed since they were last taken.
    fn changed_entries(&mut self) -> &mut BTreeSet<IncarnationId>;

    /// Notes that a link has opened. Publishes wait until `patience` for the routes that its peer knows. Returns
    /// `false` if the peer is not admitted.
    fn handle_link_up(
        &mut self,
        peer: &IncarnationId,
        hello: Digest,
        patience: Instant,
        now: Instant,
    ) -> bool;

    /// Begins a new incarnation of this node, higher than `last`.
    fn begin_incarnation_after(&mut self, last: Incarnation, now: Instant);
}

impl dyn LocalNode {
    /// Like [`LocalNode::change_sets`], with a result.
    pub(crate) fn with_sets<R>(&self, now: Instant, change: impl FnOnce(&mut dyn LockedSets) -> R) -> R {
        let (mut change, mut result) = (Some(change), None);
        self.change_sets(now, &mut |sets| result = change.take().map(|change| change(sets)));
        result.expect("the node calls the change once")
    }
}

impl Deref for dyn LocalNode {
    type Target = Network;

    fn deref(&self) -> &Network {
        self.network()
    }
}
