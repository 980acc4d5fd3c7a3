//! The broker's record of a session, in addition to the protocol state. It is boxed, because it is used when a client
//! connects, subscribes or disconnects, but not for each message.

use std::collections::HashMap;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use rumormq_access::edge::edge_name;
use rumormq_access::{Identity, SessionUser};
use rumormq_custody::NodePhase;
use rumormq_machine::clock;
use rumormq_machine::log_throttle::LogThrottle;
use rumormq_machine::sparse::{BoxOnWrite, ConstDefault};
use rumormq_mqtt::codec::packet::{ProtocolVersion, Will};
use rumormq_mqtt::message::{ApplicationMessage, Message};
use rumormq_mqtt::topic::{SubscriptionFilter, TopicFilter};
use rumormq_router::MatchOptions;
use rumormq_storage::backlog::{BacklogRemovalReason, LossReason};

use super::lineage::SessionLineage;
use super::owed_retained::PendingRetainedDeliveries;
use super::readings::SessionReplays;
use super::timers::TimerKey;

/// The subscriptions, will and lifetime of a session.
#[derive(Debug, Default)]
pub struct SessionRecord {
    /// The identity of the client that opened the current connection, or the last one.
    pub identity: Identity,
    /// The options of each subscription, by topic filter and, if it is shared, share name.
    pub subscriptions: HashMap<SubscriptionFilter, MatchOptions>,
    /// Retained messages still to be sent to new subscriptions.
    pub owed_retained: PendingRetainedDeliveries,
    /// The progress of those subscriptions that read a history.
    pub readings: BoxOnWrite<SessionReplays>,
    /// Limits how often dropped messages of this client are logged. `None` until the first drop.
    pub(crate) loss_log: Option<Box<LogThrottle<60>>>,
    /// The will, which is published if the connection is lost.
    pub will: Option<Box<PendingWill>>,
    /// When the CONNECT arrived that opened the current connection, or the last one.
    pub asked_at: Option<Instant>,
    /// The details that operators see of the current connection, or of the last one.
    pub connection: Option<Box<ConnectionRecord>>,
    /// Connections that were taken over and have not ended yet.
    pub former_connections: BoxOnWrite<Vec<ConnectionRecord>>,
    /// How long the session outlives its connection.
    pub expiry: Duration,
    /// The timers that are set.
    pub timers: BoxOnWrite<SessionTimers>,
    /// Whether the session is being handed over to another node.
    pub departs: bool,
    /// Whether the session's state has been sent to its next owner. New messages for a shared subscription must not go
    /// to this session any more, because they would be left behind.
    pub shipped: bool,
    /// Whether the session's messages were sent to another node, which may have them.
    pub was_shipped: bool,
    /// Whether the session was continued from a replica, and its client has not connected since. The client may have had its messages.
    pub is_from_replica: bool,
    /// Whether the session has ended. Tasks that still have a reference must not use it.
    pub ended: bool,
    /// How the session relates to other sessions of this client, such as one across a partition, for merging them.
    pub lineage: SessionLineage,
}

/// The timers of a session.
#[derive(Debug, Default)]
pub struct SessionTimers {
    /// The timer that ends the session.
    pub expiry: Option<TimerKey>,
    /// The timer that ends the connection when the client's token expires.
    pub token: Option<TimerKey>,
    /// The timer that publishes the will.
    pub will: Option<TimerKey>,
    /// When to publish the will if the session stays on this node. Another node may have got the session and its will
    /// by now.
    pub will_due: Option<Instant>,
}

impl ConstDefault for SessionTimers {
    const EMPTY: &'static SessionTimers =
        &SessionTimers { expiry: None, token: None, will: None, will_due: None };
}

/// A connection as operators see it.
#[derive(Clone, Debug)]
pub struct ConnectionRecord {
    /// The client's address. `None` for clients inside the node.
    pub peer: Option<SocketAddr>,
    /// The name of the listener.
    pub listener: Option<Arc<str>>,
    /// The port of that listener.
    pub port: Option<u16>,
    /// The protocol version.
    pub version: ProtocolVersion,
    /// Whether the client asked for a new session.
    pub clean_start: bool,
    /// The Keep Alive that was granted; 0 means none.
    pub keep_alive_secs: u16,
    /// When the connection opened, or if it has ended, when it ended, in milliseconds since 1970.
    pub since_ms: u64,
    /// The timestamp of the connection's claim on the session. A later connection of the client has a higher one, on
    /// any node.
    pub number: u64,
    /// The value of the session's connection counter (`ClientState::epoch`) that identifies this connection.
    pub epoch: u64,
}

/// A will that may be published later.
#[derive(Debug)]
pub struct PendingWill {
    /// The will message, whose expiry time is not set yet.
    pub message: Message,
    /// The Message Expiry Interval, which begins when the will is published.
    pub expiry_secs: Option<u32>,
    /// The Will Delay Interval.
    pub delay: Duration,
}

impl PendingWill {
    /// Creates the pending will of a CONNECT.
    pub fn of(will: &Will<'_>) -> PendingWill {
        let application = ApplicationMessage {
            topic: will.topic,
            payload: will.payload,
            backing: None,
            qos: will.qos,
            retain: will.retain,
            properties: &will.properties,
            expires_at: None,
        };
        PendingWill {
            message: application.to_message(),
            expiry_secs: will.properties.message_expiry_interval_secs,
            delay: Duration::from_secs(will.properties.will_delay_interval_secs.unwrap_or(0).into()),
        }
    }

    /// Returns the message to publish at `now`. Its expiry interval begins at this time.
    pub fn into_message(self, now: Instant) -> Message {
        let mut message = self.message;
        message.expires_at = self.expiry_secs.map(|secs| now + Duration::from_secs(secs.into()));
        message
    }
}

impl SessionRecord {
    /// Returns whether the session is here: it has not ended, and it is not on its way to another node.
    pub fn is_here(&self) -> bool {
        !self.ended && !self.shipped
    }

    /// Returns the session's user if other users may neither continue nor end it: it is persistent, and other clients
    /// can have its identifier `id`. Those of edges and of the node's own parts are reserved.
    pub fn protected_user(&self, id: &str) -> Option<SessionUser> {
        let is_reserved = edge_name(id).is_some() || self.identity.is_internal_client();
        (!self.ended && !self.expiry.is_zero() && !is_reserved).then(|| self.identity.session_user())
    }

    /// Classifies messages that the session drops as lost, or only possibly lost. A replica may be outdated. Another node may
    /// have them too while the session moves, while a former owner may still offer its copy, and until this starting node
    /// (see `phase`) has learned which of its sessions were continued elsewhere.
    pub fn loss(&self, reason: LossReason, phase: NodePhase) -> BacklogRemovalReason {
        let ancestry = &self.lineage.ancestry;
        let is_moving = self.departs
            || self.was_shipped
            || ancestry.version.has_moved() && ancestry.notes.since.is_some();
        match is_moving || self.is_from_replica || phase < NodePhase::Serving {
            true => BacklogRemovalReason::PossibleLoss(reason),
            false => BacklogRemovalReason::Loss(reason),
        }
    }

    /// Returns whether the next CONNACK may again say that no session is present. The client may have missed the first
    /// such CONNACK, and loses nothing by a second one.
    pub fn is_new_session_unconfirmed(&self) -> bool {
        self.lineage.unconfirmed
    }

    /// Returns the filters of the subscriptions that are not shared.
    pub fn unshared_filters(&self) -> Vec<TopicFilter> {
        let unshared = self.subscriptions.keys().filter(|filter| filter.share.is_none());
        unshared.map(|filter| filter.filter.clone()).collect()
    }

    /// Returns the record of the connection with this epoch: the last one, or a former one that has not ended.
    pub fn connection_of(&mut self, epoch: u64) -> Option<&mut ConnectionRecord> {
        let former = self.former_connections.if_allocated().into_iter().flatten();
        self.connection.as_deref_mut().into_iter().chain(former).find(|it| it.epoch == epoch)
    }

    /// Returns the record of the ending connection with this epoch. If that connection was taken over, also removes its
    /// record.
    pub fn end_of(&mut self, epoch: u64) -> Option<ConnectionRecord> {
        let record = self.connection_of(epoch).cloned();
        self.former_connections.if_allocated().into_iter().for_each(|all| all.retain(|it| it.epoch != epoch));
        record
    }

    /// Updates the record for a CONNECT that opens the session.
    pub fn handle_connect(&mut self, identity: Identity, will: Option<Box<PendingWill>>, expiry: Duration) {
        self.identity = identity;
        self.will = will;
        self.expiry = expiry;
    }

    /// Returns how long the current connection has been open. Only this time counts when a client is judged as slow.
    pub(crate) fn connected_for(&self) -> Duration {
        let since_ms = self.connection.as_ref().map_or(0, |connection| connection.since_ms);
        Duration::from_millis(clock::cluster_ms().saturating_sub(since_ms))
    }
}

/// Returns the name and the level of a protocol version.
pub(in crate::broker) fn protocol(version: ProtocolVersion) -> (&'static str, u8) {
    let name = if version == ProtocolVersion::V310 { "MQIsdp" } else { "MQTT" };
    (name, version as u8)
}
