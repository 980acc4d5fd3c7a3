//! The interface through which the cluster calls the broker. The broker implements it, and the cluster knows nothing
//! else about the broker.
//!
//! For example, when client `dash` on node B subscribes to `plant/#`, the cluster on node A calls `insert_routes`. When
//! A then forwards a publish on `plant/temp`, the cluster on B calls `deliver`.

mod readers;
mod replicas;
mod shared_message;

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Instant;

pub use readers::{CatchUpHost, CatchUpReply};
pub use replicas::{ReplicaHost, ReplicatedSession, RevivalReason};
use rumormq_access::SessionUser;
use rumormq_custody::SessionCatchUpRange;
pub use rumormq_custody::{ClaimPurpose, ClientSessionAwareness, MergedSessionPart, SessionPortion};
use rumormq_gossip::{Entry, IncarnationId, Stamp};
use rumormq_machine::clock;
use rumormq_mqtt::message::{
    ApplicationMessage, DeliveryTokenOrigin, JobLeaseId, PublishId, SharedDeliveryOutcome,
};
use rumormq_mqtt::topic::{SubscriptionFilter, TopicFilter};
use rumormq_router::{GroupMemberCount, PeerGroupMembers, PeerIndex};
use rumormq_stream::Receipt;
use rumormq_wire::GroupRebalanceMessage;
use rumormq_wire::forward::ForwardRecipients;
pub(crate) use shared_message::DiskEntryHandle;
pub use shared_message::{GroupBacklogEntry, SharedMessage};
use tokio::sync::oneshot;

/// The broker as the cluster sees it, with one trait for each subject.
pub trait Host:
    RouteHost + ReplicatedDataHost + ForwardHost + SessionHost + CatchUpHost + ReplicaHost + Send + Sync + 'static
{
}

impl<T> Host for T where
    T: RouteHost
        + ReplicatedDataHost
        + ForwardHost
        + SessionHost
        + CatchUpHost
        + ReplicaHost
        + Send
        + Sync
        + 'static
{
}

/// The routes to other nodes, and the groups of shared subscriptions.
pub trait RouteHost {
    /// Adds routes: the peer has subscribers for these filters.
    fn insert_routes(&self, filters: &[TopicFilter], peer: PeerIndex);

    /// Removes a route: the peer has no subscribers for this filter any more.
    fn remove_route(&self, filter: &TopicFilter, peer: PeerIndex);

    /// Sets how many members the group of a shared subscription has on a peer.
    fn set_peer_members(&self, share: &SubscriptionFilter, members: PeerGroupMembers);

    /// Notes that the group has no members on the peer any more.
    fn remove_peer_members(&self, share: &SubscriptionFilter, peer: PeerIndex);

    /// Returns whether a peer has a route that matches a topic.
    fn is_routed(&self, topic: &str, peer: PeerIndex) -> bool;

    /// Returns the members that the group has on this node.
    fn local_group_members(&self, share: &SubscriptionFilter) -> GroupMemberCount;
}

/// Receives changes of the replicated data other than routes: retained messages, access decisions and exclusive
/// subscriptions.
pub trait ReplicatedDataHost {
    /// Sets the current state of a topic with a retained message: a message, or none.
    fn show_retained(&self, entry: &Entry, source: RetainedSource, time: HybridTime);

    /// Notes that a topic has no retained message any more. `stamp` is the stamp of the removal, if it is known.
    fn handle_retained_removed(&self, key: &[u8], stamp: Option<Stamp>);

    /// Notes the current value of a key in the set of operators' decisions about clients. Called while the replicated
    /// sets are locked, and so is [`ReplicatedDataHost::handle_access_removed`].
    fn handle_access_entry(&self, entry: &Entry);

    /// Notes that a key of the set of operators' decisions has no value any more.
    fn handle_access_removed(&self, key: &[u8]);

    /// Notes that a client of another node has taken over an exclusive subscription of a client here. Called while the
    /// replicated sets are locked.
    fn handle_exclusive_lost(&self, filter: TopicFilter);
}

/// Publishes from other nodes, and those that wait for other nodes.
pub trait ForwardHost {
    /// Creates the handler for the forwards of one link. `origin` is told what happens to messages for groups.
    fn open_inbound(&self, origin: Arc<dyn DeliveryTokenOrigin>) -> Box<dyn InboundForwardHandler>;

    /// Chooses new members for messages of shared subscriptions. Their members were lost or could not be reached.
    /// `except` was tried just before.
    fn share_again(&self, kept: Vec<SharedMessage>, except: Option<&IncarnationId>, now: Instant);

    /// Handles another node's reports on the queue jobs that this node has sent to its workers. The caller may hold any
    /// lock.
    fn handle_lease_reports(&self, from: &IncarnationId, reports: Vec<(JobLeaseId, SharedDeliveryOutcome)>);

    /// Handles another node's message about the load of its members of a group, which serves to move messages to idle
    /// members.
    fn handle_rebalance(&self, from: &IncarnationId, rebalance: GroupRebalanceMessage, now: Instant);

    /// Wakes publishers that waited for missing routes. The routes have arrived, or the wait has timed out.
    fn handle_route_wait_ended(&self);

    /// Returns the number of QoS 1 and 2 publishes that clients have sent since the start.
    fn received_publishes(&self) -> u64;
}

/// Sessions that move between nodes. See [`handover`](crate::cluster::custody::handover).
pub trait SessionHost {
    /// Returns the claim with which this node has a client's session, if it has the session. Called while locks of the
    /// cluster are held, so it must not take a lock under which the cluster is called.
    fn session_claim(&self, id: &str) -> Option<Stamp>;

    /// Returns the claim with which the client has last connected to its session here, and whether it is connected.
    fn connection(&self, id: &str) -> Option<(Stamp, bool)>;

    /// Returns whether a client has a session here that outlasts its connection.
    fn is_persistent(&self, id: &str) -> bool;

    /// Returns the user of a client's session here, if other users may not end it.
    fn session_user(&self, id: &str) -> Option<SessionUser>;

    /// Notes that this node has claimed a session again.
    fn set_claim(&self, id: &str, claim: Stamp);

    /// Asks the client's connection to handle all packets that it has received. The receiver resolves when that is done
    /// or the connection has ended. Returns `None` if the client has no connection here.
    fn finish_received(&self, id: &str) -> Option<oneshot::Receiver<()>>;

    /// Gives up a session for another node's claim `to`. The client's connection ends. Nothing happens if this node has
    /// a later claim, or is making one. Returns `None` if there is nothing to hand over: there is no session, or it
    /// ends with its connection or because of the claim.
    fn release(&self, id: &str, to: Stamp, purpose: ClaimPurpose) -> Option<Box<dyn DepartingSessionHandle>>;

    /// Prepares for a session that is moving here. It is subscribed as `record` says, and messages for it are held.
    fn admit(&self, id: &str, record: &[u8]) -> Result<Box<dyn ArrivingSessionHandle>, MalformedSession>;

    /// Returns whether the client knows of its session on this node.
    fn client_awareness(&self, id: &str) -> ClientSessionAwareness;

    /// Returns whether the session on this node has begun after this claim, and no other one was merged into it.
    fn is_unmerged_and_newer_than(&self, id: &str, claim: Stamp) -> bool;

    /// Adds the messages of a stale session that the client may not have to the session here. If the stale session has
    /// further subscriptions, these are added first.
    fn merge(&self, id: &str, state: &[u8]) -> Result<MergedSessionPart, MalformedSession>;

    /// Returns the clients whose sessions are fully in memory, and keep information for a merge with an older session.
    fn sessions_with_merge_state(&self) -> Vec<Box<str>>;

    /// Notes that no other node has a stale session of the client. Nothing will be merged any more.
    fn expects_no_stale_session(&self, id: &str);

    /// Calls `then` when all sessions are stored as they are now: on disk, and on another node if that has a replica.
    fn when_stored(&self, then: WhenStored);
}

/// A call that waits until something is stored.
pub type WhenStored = Box<dyn FnOnce() + Send>;

/// The source of a retained message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RetainedSource {
    /// A publish on any node, which subscribers of this node get as well.
    Published,
    /// Replication of the retained messages, without a publish that subscribers of this node get.
    Learned,
}

/// A time on two clocks, for comparison with stamps.
#[derive(Clone, Copy, Debug)]
pub struct HybridTime {
    /// The time on the clock of this process.
    pub now: Instant,
    /// The time on the clock for stamps, in milliseconds.
    pub stamp_ms: u64,
}

/// A session that is kept until another node has it.
pub trait DepartingSessionHandle: Send + Sync {
    /// Returns the session's encoded subscriptions, which the new owner needs before the snapshot.
    fn record(&self) -> Vec<u8>;

    /// Returns the filters of the session's subscriptions, without shared ones.
    fn filters(&self) -> Vec<TopicFilter>;

    /// Returns the origins from which the session has yet to fetch missed messages.
    fn behind(&self) -> BTreeSet<u64>;

    /// Returns a channel that is closed when none of the client's publishes waits for other nodes any more.
    fn publishes_confirmed(&self) -> oneshot::Receiver<()>;

    /// Returns the stamp of the claim with which this node has the session.
    fn claim(&self) -> u64;

    /// Moves the queued messages into blocks if they have more than `bytes`. The snapshot then only lists them.
    fn page_out_beyond(&self, bytes: usize);

    /// Returns the session's encoded snapshot, or `None` if the session has ended or is in use again. `is_far` says
    /// whether the new owner is in another site. See [`SessionPositions::export`](rumormq_custody::SessionCatchUpPositions::export).
    fn state(
        &self,
        own: &mut SessionCatchUpRange,
        reached: &[(u64, u64)],
        portion: SessionPortion,
        is_far: bool,
    ) -> Option<Vec<u8>>;

    /// Keeps the session here, because the new owner has not got it. New messages are queued on this node again.
    fn keep(&self);

    /// Deletes the session here, because the new owner has it. A session that is in use again stays.
    fn forget(&self);
}

/// A session that is moving to this node. If this is dropped, the session is not expected any more.
pub trait ArrivingSessionHandle: Send {
    /// Returns the sequence number of the last route change that the session's subscriptions have caused.
    fn last_route_sequence(&self) -> u64;

    /// Returns whether the client may not know of the session. The client has not subscribed in it either, so it
    /// accepts any other session as its own.
    fn is_unknown(&self) -> bool;

    /// Completes the move. The session continues with `state`, followed by the messages that were held. Messages from
    /// the origins in `missing` may still arrive, although the state has them already.
    fn finish(
        self: Box<Self>,
        state: &[u8],
        claim: Stamp,
        missing: &[u64],
    ) -> Result<FinishArrival, MalformedSession>;
}

/// A callback that tells a moved session that the publishes in flight during its move have arrived, except those of the
/// given origins. It does nothing if the session has moved on, even if the client is here again.
pub type FinishArrival = Box<dyn FnOnce(&[u64]) + Send>;

/// The error for a malformed session from a peer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the peer sent a malformed session")]
pub struct MalformedSession;

/// Which copy of a forward has arrived.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ForwardCopy {
    /// The forward itself, of which no early copy has come.
    Only,
    /// The early copy of an urgent forward. Only plain subscriptions get it.
    Ahead,
    /// The forward itself, after its early copy.
    Again,
}

/// Handles the forwards of one link.
pub trait InboundForwardHandler: Send {
    /// Begins a turn: a series of deliveries from the link, which `finish` ends.
    fn begin(&mut self, now: Instant);

    /// Delivers a message to the sessions of this node, but not to other nodes. `retained` is the stamp from the
    /// publisher's node if the message was retained. Returns `false` if it goes back to its origin for a group.
    fn deliver(
        &mut self,
        publish: PublishId,
        application: &ApplicationMessage<'_>,
        retained: Option<Stamp>,
        addressees: (ForwardRecipients<'_>, ForwardCopy),
    ) -> bool;

    /// Notes that the origin waits until persistent sessions have acknowledged their messages, or these are written.
    /// From now on, call [`InboundForwardHandler::hold_receipt`] after each message.
    fn defer_receipts(&mut self);

    /// Calls `receipt` if the last delivered message is the first since `begin` for which the origin has to wait. The
    /// receipt is confirmed when that message and the others up to `finish` are acknowledged or written.
    fn hold_receipt(&mut self, receipt: &mut dyn FnMut() -> Receipt);

    /// Writes the messages that were delivered since `begin` to the clients' sockets.
    fn finish(&mut self);

    /// Begins to track the clients that cannot take their messages at once. Called when the messages up to `finish` are
    /// a burst of delayed forwards.
    fn begin_delayed_burst(&mut self);

    /// Returns how many messages wait for the clients that could not keep up with a burst of delayed forwards. A client
    /// is no longer tracked once no message waits for it.
    fn queued_after_burst(&mut self) -> usize;
}

/// Identifies a retained message that was written to the replicated set of retained messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RetainedWrite {
    /// The number to wait for with [`ReplicatedSets::confirm_when_retained_replicated`](crate::cluster::sets::ReplicatedSets::confirm_when_retained_replicated).
    pub sequence: u64,
    /// Distinguishes the message from earlier and later ones of its topic, on all nodes.
    pub stamp: Stamp,
}

impl HybridTime {
    /// Returns the current time, with `stamp_ms` raised to `stamp` if that comes from a clock that is ahead.
    pub fn now_at_least(stamp: Stamp, now: Instant) -> HybridTime {
        HybridTime { now, stamp_ms: clock::cluster_ms().max(stamp.ms()) }
    }
}
