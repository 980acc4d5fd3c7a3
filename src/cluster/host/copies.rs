//! The interface to the broker, which has the contents of the copies on this node.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use rumormq_gossip::{ReplicaId, Stamp};

use super::MalformedSession;
use crate::cluster::activity::Activity;
use crate::cluster::wire::custody::PublishedWill;
use crate::custody::{CopyHead, CopyId, KeptCopy, Outdated, StreamPosition};

/// A session in a copy.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Copied {
    /// The copy.
    pub copy: CopyId,
    /// See [`KeptCopy::nodes`].
    pub nodes: Vec<ReplicaId>,
    /// The claim with which the copy's node had the session.
    pub claim: Stamp,
    /// The claim with which the client had last connected.
    pub connected: Stamp,
    /// The copy's series.
    pub series: u64,
}

/// The contents of the copies on this node, and this node's own stored state.
pub trait CopyHost {
    /// Stores a batch of a node's changes. The first batch of a series begins a copy.
    ///
    /// # Errors
    /// The changes are malformed. `Ok(false)` says that the copy is not intact any more.
    fn take_copy(
        &self,
        of: &ReplicaId,
        series: u64,
        is_first: bool,
        changes: &[u8],
    ) -> Result<bool, MalformedSession>;

    /// Returns whether a block of a node's copy with this number has still to come.
    fn lacks_blocks(&self, of: &ReplicaId, series: u64) -> bool;

    /// Returns the copies, each after the one that it came with.
    fn copies(&self) -> Vec<KeptCopy>;

    /// Changes the head of a copy.
    fn change_copy(&self, copy: CopyId, change: fn(&mut CopyHead));

    /// Notes that the node of a copy has fallen silent while this process stood still.
    fn note_unfollowed(&self, copy: CopyId);

    /// Notes whether the node of a copy is silent. See [`KeptCopy::has_followed`].
    fn note_silent(&self, copy: CopyId, is_silent: bool);

    /// Sets whether a copy is a part of the state that this node's own keeper gets.
    fn pass_on(&self, copy: CopyId, is_passed_on: bool);

    /// Returns the copies that have a session of this client. It takes no lock but that of the copies.
    fn copied(&self, client: &str) -> Vec<Copied>;

    /// Returns at most `max` clients whose sessions a copy has.
    fn copied_clients(&self, copy: CopyId, max: usize) -> Vec<Box<str>>;

    /// Continues a client's session here with this claim, as if its node had handed it over, or merges it into the
    /// session here. Returns `false` if it stays in the copy, because the session here is on its way to another node.
    ///
    /// # Errors
    /// The session cannot be read. It is dropped from the copy.
    fn revive(&self, copied: &Copied, claim: Stamp, client: &str) -> Result<bool, MalformedSession>;

    /// Returns how far the sessions of a copy were in the streams of other nodes.
    fn copied_positions(&self, copy: CopyId) -> BTreeMap<ReplicaId, StreamPosition>;
    /// Drops a client's session from a copy.
    fn forget_copied(&self, copy: CopyId, client: &str);

    /// Returns how much a copy outdates of a disk whose last batch is this one of this start.
    fn outdates(&self, copy: CopyId, last: Option<&(ReplicaId, u64)>) -> Option<Outdated>;

    /// Ends the sessions that this node has found on its disk, unless another holding or a client has turned up for them.
    fn end_restored_sessions(&self);

    /// Leaves out the sessions of a copy that have not changed after this batch, unless any has ended since.
    fn skip_unchanged(&self, copy: CopyId, batch: u64);

    /// Publishes the wills of a copy whose delays are over after this time, unless their clients have connected since.
    /// These are the wills without a session. Returns the shortest delay that is left.
    fn publish_wills(&self, copy: CopyId, after: Duration) -> Option<Duration>;

    /// Returns at most `max` published wills of which the copy's node does not know.
    fn published_wills(&self, copy: CopyId, max: usize) -> Vec<PublishedWill>;

    /// Notes that the copy's node knows of these published wills.
    fn forget_published(&self, copy: CopyId, numbers: &[u64]);

    /// Becomes the heir of the streams in a copy.
    fn inherit_streams(&self, copy: CopyId);

    /// Takes over all of a copy but its sessions and wills: delayed messages, messages for shared subscriptions,
    /// streams, and the copies that came with it.
    fn take_rest(&self, copy: CopyId);

    /// Drops the contents of a copy, and the copies that came with it.
    fn retire_copy(&self, copy: CopyId);

    /// Drops a copy, and those that came with it.
    fn forget_copy(&self, copy: CopyId);

    /// Returns the last batch that this node's disk had of each of its earlier starts.
    fn restored_batches(&self) -> Vec<(ReplicaId, u64)>;

    /// Returns the signal that the broker and the cluster share.
    fn activity(&self) -> Arc<Activity>;

    /// Asks for a batch of this node's changes, which also lets it look for a keeper.
    fn want_batch(&self);

    /// Drops the will of a client's connection, because another node has published it. See
    /// [`late_wills`](crate::cluster::handover).
    fn end_will(&self, client: &str, claim: Stamp);

    /// Like [`CopyHost::end_will`], for all connections up to this claim whose wills have at most this delay. Those with persistent
    /// sessions count only with `of_persistent`.
    fn end_wills(&self, claim: Stamp, delay: Duration, of_persistent: bool);

    /// Like [`CopyHost::end_will`], for each connection whose will has since become the retained message of its topic.
    fn end_retained_wills(&self, now: std::time::Instant);

    /// Drops the wills without a session that this node has found on its disk, because another node publishes them.
    fn drop_restored_wills(&self);

    /// Drops the delayed messages up to this number, because another node has taken them. With `only_restored`, the
    /// numbers are those of an earlier start.
    fn drop_delayed(&self, through: u64, only_restored: bool);

    /// Drops the messages for shared subscriptions that this node has found on its disk, as far as these live origins
    /// have given them to other members.
    fn drop_restored_shares(&self, origins: &[u64]);
}
