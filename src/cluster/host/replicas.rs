//! The interface to the broker, which has the contents of the replicas on this node.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use rumormq_access::SessionUser;
use rumormq_custody::{
    ReplicaMetadata, ReplicaNumber, ReplicaSummary, SessionStreamPosition, SupersededDiskData,
};
use rumormq_gossip::{IncarnationId, Stamp};
use rumormq_machine::activity::PeriodicWorkSignal;
use rumormq_wire::custody::PublishedWill;

use super::MalformedSession;

/// Describes a client's session that is in a replica on this node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReplicatedSession {
    /// The replica that has the session.
    pub replica: ReplicaNumber,
    /// The replica's own node, followed by the keepers that have passed it on. See [`ReplicaSummary::nodes`].
    pub nodes: Vec<IncarnationId>,
    /// The claim with which the replica's node had the session.
    pub claim: Stamp,
    /// The claim with which the client had last connected.
    pub connected: Stamp,
    /// The number of the replica among those of its node. Later replicas have higher numbers.
    pub series: u64,
}

/// The contents of the replicas on this node, and this node's own stored state.
pub trait ReplicaHost {
    /// Stores a batch of a node's changes. The first batch of a series begins a replica.
    ///
    /// # Errors
    /// The changes are malformed. `Ok(false)` says that the replica is not intact any more.
    fn store_replica_batch(
        &self,
        of: &IncarnationId,
        series: u64,
        is_first: bool,
        changes: &[u8],
    ) -> Result<bool, MalformedSession>;

    /// Returns whether this keeper has yet to fetch a block of message bodies for replica number `series` of the node
    /// `of`.
    fn lacks_blocks(&self, of: &IncarnationId, series: u64) -> bool;

    /// Returns all replicas on this node. A replica that another keeper has passed on follows that keeper's own
    /// replica.
    fn replicas(&self) -> Vec<ReplicaSummary>;

    /// Applies `change` to the metadata of a replica.
    fn update_replica_head(&self, replica: ReplicaNumber, change: fn(&mut ReplicaMetadata));

    /// Notes that a replica's node has fallen silent while this process was suspended, so the replica may lack its last
    /// changes.
    fn note_unfollowed(&self, replica: ReplicaNumber);

    /// Notes whether the node of a replica is silent. See [`ReplicaSummary::has_followed`].
    fn note_silent(&self, replica: ReplicaNumber, is_silent: bool);

    /// Sets whether a replica is a part of the state that this node's own keeper gets.
    fn pass_on(&self, replica: ReplicaNumber, is_passed_on: bool);

    /// Returns the replicas that have a session of this client. It takes no lock but that of the replicas.
    fn replicated(&self, client: &str) -> Vec<ReplicatedSession>;

    /// Returns the user of a client's session in a replica, if other users may not end it. It takes no lock but that of
    /// the replicas.
    fn replicated_user(&self, replica: ReplicaNumber, client: &str) -> Option<SessionUser>;

    /// Returns at most `max` clients whose sessions a replica has.
    fn replicated_clients(&self, replica: ReplicaNumber, max: usize) -> Vec<Box<str>>;

    /// Continues a client's session here, as if its node had handed it over, or merges it into the
    /// session here. Returns `false` if it stays in the replica, because the session here is on its way to another
    /// node.
    ///
    /// # Errors
    /// The session cannot be read. It is dropped from the replica.
    fn revive(
        &self,
        replicated: &ReplicatedSession,
        reason: RevivalReason,
        client: &str,
    ) -> Result<bool, MalformedSession>;

    /// Returns how far the sessions of a replica were in the streams of other nodes.
    fn replicated_positions(&self, replica: ReplicaNumber) -> BTreeMap<IncarnationId, SessionStreamPosition>;
    /// Drops a client's session from a replica.
    fn drop_replicated_session(&self, replica: ReplicaNumber, client: &str);

    /// Returns which state on a restarted node's disk is outdated by a replica. `last` is the incarnation and the
    /// number of the last batch on that disk.
    fn outdates(
        &self,
        replica: ReplicaNumber,
        last: Option<&(IncarnationId, u64)>,
    ) -> Option<SupersededDiskData>;

    /// Ends the sessions that this node has restored from its disk, except those for which the client, or another
    /// node's version of the session, has turned up.
    fn end_restored_sessions(&self);

    /// Excludes from a takeover the replica's sessions that have not changed after `batch`, unless any session has
    /// ended since.
    fn skip_unchanged(&self, replica: ReplicaNumber, batch: u64);

    /// Publishes a replica's wills that have no session and a delay of at most `after`, unless their clients have
    /// reconnected. Returns the shortest delay among the remaining wills.
    fn publish_wills(&self, replica: ReplicaNumber, after: Duration) -> Option<Duration>;

    /// Returns at most `max` published wills of which the replica's node does not know.
    fn published_wills(&self, replica: ReplicaNumber, max: usize) -> Vec<PublishedWill>;

    /// Notes that the replica's node knows of these published wills.
    fn forget_published(&self, replica: ReplicaNumber, numbers: &[u64]);

    /// Takes over the undelivered forwards in a replica, to deliver them in place of the replica's node.
    fn inherit_streams(&self, replica: ReplicaNumber);

    /// Takes over all of a replica but its sessions and wills: delayed messages, messages for shared subscriptions,
    /// streams, and the replicas that came with it.
    fn take_rest(&self, replica: ReplicaNumber);

    /// Drops the contents of a replica, and the replicas that were passed on with it. What the replica's node has yet
    /// to be told, such as published wills, is kept.
    fn drop_replica_contents(&self, replica: ReplicaNumber);

    /// Drops a replica entirely, and the replicas that were passed on with it.
    fn forget_replica(&self, replica: ReplicaNumber);

    /// Returns the last batch that this node's disk had of each of its earlier incarnations.
    fn restored_batches(&self) -> Vec<(IncarnationId, u64)>;

    /// Returns the signal with which the broker and the cluster wake their periodic work.
    fn activity_signal(&self) -> Arc<PeriodicWorkSignal>;

    /// Asks the saver to save this node's changes soon. Saving also makes the node look for a keeper.
    fn request_save(&self);

    /// Drops the wills that another node has published, and closes their connections.
    fn give_up_wills(&self, news: rumormq_custody::WillNews<'_>);

    /// Drops the delayed messages up to this number, because another node has taken them. With `only_restored`, the
    /// numbers are those of an earlier incarnation.
    fn drop_delayed_messages(&self, through: u64, only_restored: bool);

    /// Drops the messages for shared subscriptions that this node has found on its disk, as far as these live origins
    /// have given them to other members.
    fn drop_restored_shares(&self, origins: &[u64]);
}

/// The reason why a session continues from a replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RevivalReason {
    /// A node has claimed the session, usually for its client.
    Claim,
    /// The keeper takes over all sessions of the replica.
    Takeover,
}
