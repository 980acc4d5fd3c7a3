//! Opens connections, and decides what happens to the client's earlier session.

use std::sync::Arc;
use std::time::Duration;

use rumormq_access::edge::{edge_name, edge_session_client_id};
use rumormq_access::lane::EdgePriorityLane;
use rumormq_access::{ConnectDenial, Identity};
use rumormq_custody::event::{SessionChange, SessionEvent};
use rumormq_machine::clock;
use rumormq_mqtt::codec;
use rumormq_mqtt::codec::packet::{
    ConnAck, Connect, Packet, Properties, PropertySet, ProtocolVersion, ReasonCode,
};
use rumormq_session::outbox::Outbox;
use rumormq_session::{NegotiatedParameters, Session, SessionLimits};
use rumormq_storage::backlog::{BacklogReceiver, BacklogRemovalReason, LossReason, NoLongerOwedReason};

use super::ClientConnector;
use super::session_user::other_user;
use crate::broker::auth::{ConnectRefused, ProvedIdentity};
use crate::broker::client::{AttachedConnection, Client, ClientGuard, ClientState};
use crate::broker::context::FlushAndMetricsBatch;
use crate::broker::naming::is_own_bridge_state;
use crate::broker::record::{ConnectionRecord, SessionRecord};
use crate::broker::settings::Limits;
use crate::broker::tables::EdgeRights;
use crate::cluster::sets::RequestedSessionKind;

/// An accepted connection. Its CONNACK is in the session's outbox.
#[derive(Debug)]
pub struct AcceptedConnection {
    /// The client.
    pub client: Arc<Client>,
    /// The number that distinguishes the client's connections.
    pub epoch: u64,
    /// Longest silence of the client, which is one and a half times its Keep Alive [MQTT-3.1.2-22]. `None` if the Keep
    /// Alive is 0.
    pub silence_max: Option<Duration>,
    /// The Authentication Method that the client has used, and may use again.
    pub method: Option<Box<str>>,
    /// The limits that apply to this connection, as of its CONNACK.
    pub limits: Arc<Limits>,
    /// Whether the client is a bridge of 3.1 or 3.1.1, according to the bridge bit or its will.
    pub is_bridge: bool,
    /// Whether the client is a bridge that has sent [`BRIDGE_KEEP_ORDER_PROPERTY`]: none of its publishes may overtake a refused one.
    pub keeps_order: bool,
    /// The grant and the topics of the client, if it is an edge node.
    pub edge: Option<Box<EdgeRights>>,
    /// Whether the client is an edge node whose second session, for urgent topics, has the filters of its grant,
    /// according to [`EDGE_URGENT_SESSION_PROPERTY`].
    pub has_urgent_lane: bool,
    /// Whether the client is an edge node that has asked for [`EDGE_COMPRESSION_PROPERTY`].
    pub is_compressed: bool,
}

impl AcceptedConnection {
    /// Reads the bridge bit from the raw CONNECT, because the decoded packet does not have it.
    pub(super) fn with_bridge_bit_from(self, frame: &[u8]) -> AcceptedConnection {
        AcceptedConnection { is_bridge: self.is_bridge || codec::has_bridge_bit(frame), ..self }
    }
}

/// The parameters of a new connection.
struct NewConnection<'a> {
    connect: &'a Connect<'a>,
    /// The encoded CONNACK.
    connack: Outbox,
    /// Whether CONNACK says that the session is present.
    is_present: bool,
    keep_alive_secs: u16,
    identity: Identity,
    negotiated: NegotiatedParameters,
    attachment: AttachedConnection,
}

impl ClientConnector {
    /// Opens a connection with the session that the client asks for.
    pub(super) fn open(
        &self,
        connect: &Connect<'_>,
        proof: ProvedIdentity,
        attachment: AttachedConnection,
        batch: &mut FlushAndMetricsBatch,
    ) -> Result<AcceptedConnection, ConnectRefused> {
        let ProvedIdentity { identity, said } = proof;
        let rules = self.permissions.generation();
        let mut limits = self.context.limits_on(attachment.listener.as_deref());
        let assigned = match connect.client_id {
            "" if !limits.capabilities.assign_client_ids => {
                return Err(ConnectRefused(ReasonCode::ClientIdentifierNotValid));
            }
            "" if connect.version < ProtocolVersion::V500 && !connect.clean_start => {
                return Err(ConnectRefused(ReasonCode::ClientIdentifierNotValid)); // [MQTT-3.1.3-8] of 3.1.1
            }
            "" => Some(self.sessions.assign_client_id()),
            _ => None,
        };
        let id = assigned.as_deref().unwrap_or(connect.client_id);
        let identity = self.permissions.scoped(&identity, id, connect, &attachment)?;
        let whole_id = self.permissions.whole_id(&identity, id)?;
        let _claim = self.permissions.claim_connection(connect, &whole_id, &identity, attachment.peer)?;
        self.subscriptions.apply_access_rules_on_reconnect(&whole_id, &identity, batch);
        if assigned.is_some() {
            self.check_will(connect, id, &identity, &attachment)?;
        }
        // Check an edge node again: it may have been revoked while its session was moving to this node.
        let admit = |_| self.permissions.tables.admit_edge(connect).map(Box::new).ok_or(ConnectDenial::Edge);
        let edge = edge_name(id)
            .map(admit)
            .transpose()
            .map_err(|it| self.permissions.deny(it, connect, attachment.peer))?;
        let granted = edge.as_ref().map(|edge| self.edge_connack_properties(edge)).unwrap_or_default();
        let has_urgent_lane = edge.as_ref().is_some_and(|edge| {
            connect
                .properties
                .user_properties
                .contains(&(EDGE_URGENT_SESSION_PROPERTY, &edge.topics.urgent_checksum()))
        });
        if let Some(EdgeRights { grant, .. }) = edge.as_deref() {
            let rates = &mut Arc::make_mut(&mut limits).rates;
            (rates.max_message_rate, rates.max_byte_rate) = (grant.max_message_rate, grant.max_byte_rate);
        }
        let capabilities = &limits.capabilities;
        let response = capabilities.response_information(connect, id, &identity);
        // A client inside this node needs no Keep Alive, because its connection cannot break unnoticed.
        let told = connect.version == ProtocolVersion::V500 && !identity.is_internal_client();
        let keep_alive_secs = capabilities.keep_alive_secs(connect.keep_alive_secs, told);
        // An unreachable node may have served the client more recently than this node, and have used further packet
        // identifiers.
        let may_have_moved = !connect.clean_start
            && self.context.cluster().is_some_and(|cluster| !cluster.context.reaches_all());
        loop {
            let make =
                || Client::new(&whole_id, Session::new(limits.session.clone()), SessionRecord::default());
            let client =
                self.sessions.registry().find_or_insert(&whole_id, limits.max_sessions, make).map_err(
                    |_| {
                        let address = attachment.peer.map(tracing::field::display);
                        tracing::info!(
                            client = &*whole_id,
                            remote_address = address,
                            "client refused: there are as many sessions as there may be; raise max_sessions"
                        );
                        ConnectRefused(self.intake.reason_to_go(ReasonCode::QuotaExceeded))
                    },
                )?;
            // The lock stays held from this check on, because other connections may ask for the same session now.
            let mut state = client.lock();
            let has_other_identity = state.epoch > 0 && state.record.identity != identity;
            // A new edge with the name of a revoked one never gets that one's session.
            let is_new_edge = has_other_identity && edge.is_some();
            if state.record.ended {
                drop(state);
                self.sessions.registry().remove(&client);
            } else if attachment.waits_since.is_some_and(|since| state.record.asked_at > Some(since)) {
                // The client has sent another CONNECT while this one waited.
                return Err(ConnectRefused(ReasonCode::ServerBusy));
            } else if let Some(user) = other_user(&whole_id, &state, &identity) {
                drop(state);
                let refused = self.refuse_other_user(&whole_id, &user, &identity, attachment.peer);
                self.correct_claim(&client, &user);
                return Err(refused);
            } else if state.epoch > 0 && (connect.clean_start || state.record.expiry.is_zero() || is_new_edge)
            {
                // A session without expiry ends with its connection, whatever ends that [MQTT-3.1.2-6 of 3.1.1].
                state.take_over();
                if is_new_edge && !state.record.expiry.is_zero() {
                    let (exit, receiver) = (
                        BacklogRemovalReason::Loss(LossReason::OtherUser),
                        BacklogReceiver::Client(client.id()),
                    );
                    self.context.blocks.note_messages_removed(exit, receiver, || state.session.owed());
                }
                self.endings.note_session_end(&client, &state, NoLongerOwedReason::SessionEnded);
                self.endings.end_session(&client, state, batch); // [MQTT-3.1.2-4]
            } else {
                let mut set = PropertySet {
                    assigned_client_identifier: assigned.as_deref(),
                    authentication_method: said.as_ref().and(connect.properties.authentication_method), // [MQTT-4.12.0-5]
                    authentication_data: said.as_deref().filter(|said| !said.is_empty()),
                    response_information: response.as_deref(),
                    user_properties: granted.iter().map(|(name, value)| (*name, &**value)).collect(),
                    ..PropertySet::EMPTY
                };
                capabilities.announce(keep_alive_secs, connect, &mut set);
                let is_present = state.epoch > 0 && !state.record.is_new_session_unconfirmed();
                if is_present && may_have_moved {
                    state.session.skip_possibly_used_packet_ids();
                    // That node may have skipped from the same identifier, at another time.
                    state.session.randomize_packet_id_skip(clock::cluster_ms());
                }
                let answer = self.connack(connect, &limits, set, is_present);
                let mut negotiated = negotiate(connect, &limits.session);
                if identity.is_internal_client() {
                    // Lift the Receive Maximum for this node's own bridges. A remote broker may send its whole backlog
                    // before any PUBREL, so a bridge cannot wait for those.
                    negotiated.announced_receive_maximum =
                        negotiated.announced_receive_maximum.and(Some(u16::MAX));
                }
                // Nothing may be sent before CONNACK [MQTT-3.2.0-1]. If the client does not accept a packet of its
                // size, it cannot be served.
                let mut connack = Outbox::default();
                let max_packet_size = negotiated.max_packet_size;
                if codec::encode(&answer, connect.version, max_packet_size, connack.buffer()).is_err() {
                    if state.epoch == 0 {
                        self.endings.end_session(&client, state, batch);
                    }
                    return Err(ConnectRefused(ReasonCode::PacketTooLarge));
                }
                let opening = NewConnection {
                    connect,
                    connack,
                    is_present,
                    keep_alive_secs,
                    identity,
                    negotiated,
                    attachment,
                };
                let is_node = opening.identity.is_internal_client();
                let epoch = self.attach(&client, state, opening, batch);
                if self.permissions.generation() != rules || has_other_identity {
                    self.subscriptions.enforce_access_rules_on(&client, false, batch);
                }
                if !is_node {
                    self.permissions.note_connected(client.id(), batch.now);
                }
                self.system.announce_connected(&client, epoch, connect, batch);
                let keep_alive = u64::from(keep_alive_secs);
                let silence_max = (keep_alive > 0).then(|| Duration::from_millis(keep_alive * 1500));
                let method = said.and(connect.properties.authentication_method).map(Into::into);
                let will = connect.will.as_ref().filter(|_| connect.version < ProtocolVersion::V500);
                let is_bridge = will.is_some_and(|will| is_own_bridge_state(will.topic.as_str(), id));
                let limits = limits.clone();
                let keeps_order = connect.properties.user_properties.contains(&BRIDGE_KEEP_ORDER_PROPERTY);
                let is_compressed = asks_for_compression(connect);
                return Ok(AcceptedConnection {
                    client,
                    epoch,
                    silence_max,
                    method,
                    limits,
                    is_bridge,
                    keeps_order,
                    edge,
                    has_urgent_lane,
                    is_compressed,
                });
            }
        }
    }

    /// Opens the connection with this session, and ends the session's earlier connection. `state` is the client's
    /// locked state.
    fn attach(
        &self,
        client: &Arc<Client>,
        mut state: ClientGuard<'_>,
        opening: NewConnection<'_>,
        batch: &mut FlushAndMetricsBatch,
    ) -> u64 {
        let NewConnection { connect, connack, is_present, keep_alive_secs, identity, negotiated, attachment } =
            opening;
        let (is_new, wanted) = (state.epoch == 0, self.wanted(connect, &identity));
        let authenticates = self.permissions.access_of(&identity).is_configured();
        let connection = ConnectionRecord {
            peer: attachment.peer,
            listener: attachment.listener.clone(),
            port: attachment.port,
            version: connect.version,
            clean_start: connect.clean_start,
            keep_alive_secs,
            since_ms: clock::cluster_ms(),
            number: 0,
            epoch: 0,
        };
        let (will, former_claim) = (state.record.will.take(), client.claim());
        self.sessions.cancel_timers(&mut state);
        let former = state.record.connection.replace(Box::new(connection));
        if let Some(former) = former.filter(|_| state.attachment.is_some()) {
            state.record.former_connections.allocate().push(*former);
        }
        state.take_over();
        let mounted = self.will(connect, &identity);
        state.session.set_mountpoint(identity.mountpoint());
        let was_transient = state.record.expiry.is_zero();
        state.record.handle_connect(identity, mounted, self.session_expiry(connect));
        self.sessions.set_token_timer(client, &mut state);
        state.record.asked_at = attachment.waits_since.or(Some(batch.now));
        let epoch = state.attach(attachment);
        state.record.connection.iter_mut().for_each(|connection| connection.epoch = epoch);
        if let Some(attachment) = state.attachment.as_ref().filter(|it| it.certificate.is_some()) {
            // The client's certificate may have been revoked since the TLS handshake.
            attachment.end_if_revoked(&self.permissions.revoked());
        }
        // A ban may have begun since CONNECT.
        self.permissions.end_if_banned(client.id(), &state);
        let cluster = self.context.cluster();
        if cluster.is_some() {
            client.begin_claim();
        }
        (state.record.shipped, state.record.was_shipped, state.record.departs) = (false, false, false);
        state.record.is_from_replica = false;
        state.session.handle_connected(negotiated);
        if connect.clean_start && state.record.expiry.is_zero() {
            state.session.make_transient();
        }
        SessionEvent::emit(client.id(), || SessionChange::Opened { is_present });
        self.context.trace_opened(client, &mut state, is_present);
        self.context.metrics.packets_out.connack.inc();
        self.delivery.note_retained_in_queue(client, &state.session, batch.now);
        state.session.resume(batch.now);
        self.storage.track_for_saving(client, &mut state);
        state.note_opened();
        state.send_connack(connack, &self.storage.gate);
        let is_subscribed = !state.record.subscriptions.is_empty();
        let begins_to_last = is_subscribed && was_transient && !state.record.expiry.is_zero();
        let persistent: Vec<_> =
            state.record.subscriptions.keys().take_while(|_| begins_to_last).cloned().collect();
        drop(state);
        cluster
            .filter(|_| begins_to_last)
            .inspect(|cluster| cluster.sets.make_routes_persistent(&persistent, batch.now));
        let will = will.filter(|_| !self.context.has_reconnected_elsewhere(client.id(), former_claim));
        if is_subscribed {
            let shared = self.shares.note_presence(client, batch.now);
            self.shares.reassign_from_offline_members(&shared, batch);
        }
        if let Some(cluster) = cluster {
            // The session is visible here before it is claimed. So a node that claims it later finds it.
            let claimed =
                cluster.handovers.claim_session(client.id(), wanted, client.last_claim(), batch.now);
            client.end_claim(claimed.stamp);
            cluster.handovers.offer_to_owner(client.id(), claimed.stamp);
            // A node that cannot be reached may have another session of this client. It may not have been noticed yet
            // that the node is gone.
            let expects_stale_session = !connect.clean_start;
            if expects_stale_session {
                cluster.handovers.note_possible_stale_session(client.id(), batch.now);
            }
            let may_lack_claims = !connect.clean_start && cluster.replicas.may_lack_sessions(batch.now);
            let mut state = client.lock();
            let ClientState { record, session, .. } = &mut *state;
            record
                .connection_of(epoch)
                .into_iter()
                .for_each(|connection| connection.number = claimed.stamp.0);
            if expects_stale_session {
                record.lineage.start_merge_log(session);
            }
            if !record.expiry.is_zero() || !is_new || expects_stale_session {
                record.lineage.note_connected(claimed.stamp.0);
            }
            if let Some(ancestry) = record.lineage.ancestry.if_allocated().filter(|_| !is_present) {
                // CONNACK says that no session is present, so a later merge must not bring back earlier subscriptions.
                ancestry.notes.since = ancestry.notes.since.and(Some(ancestry.version.rank));
            }
            if !is_present {
                state.record.lineage.began = Some(claimed.stamp.0);
                state.record.lineage.unconfirmed =
                    claimed.expects_stale_session || !is_new || may_lack_claims;
            }
            state.note_opened();
            let has_ended = state.record.ended;
            drop(state);
            if has_ended {
                // The session ended before it was claimed.
                cluster.sets.retire_session(client.id(), claimed.stamp, None, batch.now);
            }
        }
        batch.touch(client);
        self.context.metrics.connections.inc();
        if authenticates {
            self.context.metrics.authentications.with_label_values(&["accepted"]).inc();
        }
        self.context.metrics.connects.with_label_values(&["accepted"]).inc();
        // The former connection ended without a DISCONNECT. Only a delayed will is cancelled by the new connection
        // [MQTT-3.1.3-9].
        if let Some(will) = will.filter(|will| will.delay.is_zero()) {
            self.publishing.publish_will(client, *will, batch);
        }
        epoch
    }

    /// Returns the kind of session for which a client connects.
    pub(super) fn wanted(&self, connect: &Connect<'_>, identity: &Identity) -> RequestedSessionKind {
        let is_transient = self.session_expiry(connect).is_zero();
        let user = Some(identity.session_user());
        RequestedSessionKind { discard: connect.clean_start, is_transient, user }
    }

    /// Returns the user properties of the CONNACK for an edge node.
    fn edge_connack_properties(&self, edge: &EdgeRights) -> Vec<(&'static str, String)> {
        let mut properties =
            vec![(EDGE_GRANT_PROPERTY, serde_json::to_string(&edge.topics).expect("texts are JSON"))];
        properties.push((EDGE_SPARKPLUG_BIRTHS_PROPERTY, String::new()));
        let urgent = edge_session_client_id(&edge.name, EdgePriorityLane::Urgent);
        properties
            .extend(self.sessions.exists(&urgent).then(|| (EDGE_URGENT_SESSION_PROPERTY, String::new())));
        properties.extend(
            self.sessions
                .filters_of(&urgent)
                .into_iter()
                .map(|filter| (EDGE_URGENT_SESSION_PROPERTY, filter)),
        );
        properties
    }

    fn session_expiry(&self, connect: &Connect<'_>) -> Duration {
        let asked = match (connect.version, connect.properties.session_expiry_interval_secs) {
            (ProtocolVersion::V500, secs) => Duration::from_secs(secs.unwrap_or(0).into()),
            (_, _) if connect.clean_start => Duration::ZERO,
            (_, _) => Duration::MAX,
        };
        match edge_name(connect.client_id).and_then(|name| self.permissions.tables.edge_rights(name)) {
            Some(rights) => rights.grant.max_away,
            None => asked.min(self.context.max_expiry(connect.client_id)),
        }
    }

    fn connack<'a>(
        &'a self,
        connect: &Connect<'_>,
        limits: &Limits,
        set: PropertySet<'a>,
        session_present: bool,
    ) -> Packet<'a> {
        let expiry = self.session_expiry(connect);
        let asked = u64::from(connect.properties.session_expiry_interval_secs.unwrap_or(0));
        let changed = (asked != expiry.as_secs()).then_some(expiry.as_secs() as u32);
        // CONNACK names this cluster only to bridges, which ask by sending the name of their own cluster.
        let asked_for_name =
            connect.properties.user_properties.iter().any(|(name, _)| *name == BRIDGE_CLUSTER_PROPERTY);
        let name =
            asked_for_name.then(|| self.context.cluster().map_or("", |cluster| cluster.context.name()));
        let properties = Properties::from(PropertySet {
            user_properties: set
                .user_properties
                .iter()
                .copied()
                .chain(name.map(|name| (BRIDGE_CLUSTER_PROPERTY, name)))
                .collect(),
            session_expiry_interval_secs: changed,
            receive_maximum: Some(limits.session.receive_maximum),
            maximum_packet_size: std::num::NonZeroU32::new(limits.max_packet_size),
            topic_alias_maximum: Some(limits.topic_alias_maximum),
            ..set
        });
        Packet::ConnAck(ConnAck { session_present, reason: ReasonCode::Success, properties })
    }
}

fn negotiate(connect: &Connect<'_>, limits: &SessionLimits) -> NegotiatedParameters {
    let asked = connect.properties.receive_maximum.map_or(u16::MAX, |maximum| maximum.get());
    NegotiatedParameters {
        version: connect.version,
        max_packet_size: connect.properties.maximum_packet_size.map_or(u32::MAX, |size| size.get()),
        receive_maximum: asked.min(limits.max_inflight.get()),
        announced_receive_maximum: (connect.version == ProtocolVersion::V500)
            .then_some(limits.receive_maximum.get()),
        topic_alias_maximum: connect.properties.topic_alias_maximum.unwrap_or(0),
        problem_information: connect.properties.request_problem_information != Some(false),
    }
}

/// The user property with which bridges name clusters: in CONNECT their own, in CONNACK the one that they have reached,
/// and in messages those that the message has passed.
pub const BRIDGE_CLUSTER_PROPERTY: &str = "rumormq-bridge";

/// The user property of CONNECT with which a bridge promises to repeat a publish that is refused with 0x97. Until it
/// does, the node refuses its later QoS 1 and 2 publishes as well, so that none of them overtakes.
pub const BRIDGE_KEEP_ORDER_PROPERTY: (&str, &str) = ("rumormq-keep-order", "1");

/// The user property of CONNACK that tells an edge node its granted topics, in JSON.
pub const EDGE_GRANT_PROPERTY: &str = "rumormq-grant";

/// The user property of CONNACK with which a hub says that it accepts Sparkplug birth certificates from an edge node.
/// An edge node of 0.1.4 sends none without it.
const EDGE_SPARKPLUG_BIRTHS_PROPERTY: &str = "rumormq-certificates";

/// The user property about an edge node's second session, which carries urgent topics. In the CONNECT of the ordinary
/// session, it has the checksum of the urgent session's filters. In CONNACK, an empty value says that the urgent
/// session exists, and further values list its filters.
pub const EDGE_URGENT_SESSION_PROPERTY: &str = "rumormq-urgent";

/// The user property of CONNECT with which an edge node asks for compression. Compression begins with the CONNACK that
/// accepts the edge node.
pub const EDGE_COMPRESSION_PROPERTY: (&str, &str) = ("rumormq-compression", "zstd");

/// Returns whether a CONNECT comes from an edge node and asks for [`EDGE_COMPRESSION_PROPERTY`].
pub fn asks_for_compression(connect: &Connect<'_>) -> bool {
    edge_name(connect.client_id).is_some()
        && connect.properties.user_properties.contains(&EDGE_COMPRESSION_PROPERTY)
}
