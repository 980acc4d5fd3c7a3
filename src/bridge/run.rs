//! One lane of a bridge: a connection to this node and one to the other broker, with the loop that forwards packets
//! between them. A bridge has an ordinary lane, and may have a second one for urgent topics. `lanes` runs both.

mod dialing;
mod hub;
mod lanes;

use std::io;
use std::num::NonZeroU32;
use std::sync::Arc;
use std::time::Duration;

use tokio::sync::watch;
use tracing::Instrument;

use self::hub::WriteBatcher;
pub use self::lanes::BridgeTask;
use rumormq_access::lane::{EdgePriorityLane, PriorityLaneTopics};
use rumormq_machine::{clock, spawn_blocking};
use rumormq_mqtt::codec::packet::{QoS, ReasonCode, RetainHandling};
use rumormq_mqtt::codec::{self, DecodeError};
use rumormq_storage::store::DataDir;

use self::lanes::{BridgeConnectProgress, BridgeLaneSubscriptions};
use super::config::{BridgeConfig, BridgeOptions};
use super::exchange::{BridgeProtocolState, BridgeStateAcrossReconnects};
use super::gate::{BridgeInFlightLimits, BridgeOutboundGate};
use super::greeting::ConnAckLimits;
use super::local::{self, BridgeLocalSession, BridgeLocalSessionError};
use super::memory::{BridgeStateFile, SavedBridgeState};
use super::relay::{BridgeMessageCounts, BridgeRelay, BridgeRelayError, LocalLimits};
use super::remote::{BridgeSetupError, RemoteBrokerEndpoint};
use super::retained::{BridgeRetainedDigests, LocalRetained, RetainedCatchUp};
use super::send_window::BridgeSendWindow;
use super::subscriptions::{BridgeSubscribeOptions, RemoteSubscriptions};
use super::suspects::{DisconnectCause, DisconnectSuspectPackets};
use super::topics::{BridgedTopics, TopicMapping};
use super::watchdog::HubSilenceWatchdog;
use super::{BridgeContext, state_topic};
use crate::broker::Capabilities;
use crate::edge::Uplink;
use crate::net::packet_stream::{PacketStream, StreamProgress};

/// Most bytes that wait to be written to one side of the bridge. Above this limit, the opposite side is not read.
const BRIDGE_UNWRITTEN_BYTES_MAX: usize = 256 << 10;
/// Most bytes of messages that this node has not accepted yet. Above it the other broker is not read.
const UNACCEPTED_INBOUND_BYTES_MAX: usize = 32 << 20;

/// A bridge's pair of connections for either its urgent or its ordinary topics. It forwards messages on all bridged
/// topics, because they may have been queued before the list of urgent topics changed.
struct BridgeConnectionPair {
    config: BridgeConfig,
    options: BridgeOptions,
    /// All bridged topics.
    mappings: Vec<TopicMapping>,
    /// The topics, urgent or ordinary, whose new messages take this pair of connections.
    topics: PriorityLaneTopics,
    node: BridgeContext,
    remote: RemoteBrokerEndpoint,
    /// The client identifier at the other broker.
    client_id: String,
    local: BridgeLocalSession,
    /// A random name that replaces the cluster name in the properties that prevent loops, if both clusters have the
    /// same name.
    own_mark: String,
    /// Whether the last attempt has connected without the bit in a 3.1.1 CONNECT that identifies a bridge.
    lacks_bridge_bit: bool,
    /// Whether the session on this node is new, and has not been used with the other broker.
    is_new: bool,
    /// Whether the other broker was signalling overload when the last connection ended.
    was_overloaded: bool,
    /// Whether to reconnect soon, to go on looking for a packet that makes the other broker disconnect.
    retries_soon: bool,
    bridge_state: BridgeStateAcrossReconnects,
    memory: Option<BridgeStateFile>,
    watchdog: HubSilenceWatchdog,
    /// Whether the last attempt has reached the hub.
    was_connected: bool,
}

/// The reason why the connections of a bridge end.
#[derive(Debug, thiserror::Error)]
enum BridgeConnectionError {
    #[error("the other broker cannot be reached: {0}")]
    Unreachable(io::Error),
    #[error("the other broker does not answer")]
    Silent,
    #[error("the other broker refuses the bridge: {0:?}")]
    Refused(ReasonCode),
    #[error(
        "the hub refuses this edge node: its edge is revoked or has no grant, or another edge node has used its enrolment token"
    )]
    NoEdge,
    #[error("the other broker does not know the bridge bit of 3.1.1")]
    NoBridgeBit {
        /// Whether the other broker has refused the protocol version in a CONNACK, and not just failed to answer.
        is_certain: bool,
    },
    #[error("the other broker did not answer CONNECT with CONNACK")]
    NoConnAck,
    #[error(
        "both brokers are of a cluster called {0:?}: give one of them another --cluster-name, or messages that come back \
         cannot be told from new ones"
    )]
    SameCluster(String),
    #[error("the hub has changed the grant of this edge")]
    OtherGrant,
    #[error("the hub has a session with urgent messages for this edge")]
    UrgentSession,
    #[error("the connection of the other lane has ended")]
    OtherLane,
    #[error(transparent)]
    Local(#[from] BridgeLocalSessionError),
    #[error("the connection to the other broker is lost: {0}")]
    Lost(io::Error),
    #[error(transparent)]
    Relay(#[from] BridgeRelayError),
}

impl BridgeConnectionError {
    /// Classifies the error by whether the other broker has closed the connection.
    fn cause(&self) -> DisconnectCause {
        use io::ErrorKind::{BrokenPipe, ConnectionAborted, ConnectionReset, UnexpectedEof};
        match self {
            BridgeConnectionError::Lost(error)
                if matches!(
                    error.kind(),
                    BrokenPipe | ConnectionAborted | ConnectionReset | UnexpectedEof
                ) =>
            {
                DisconnectCause::HangUp(None)
            }
            BridgeConnectionError::Relay(error) if error.is_remote() => match error {
                BridgeRelayError::Disconnected { reason, .. } => DisconnectCause::HangUp(Some(*reason)),
                // Some brokers refuse a message with a reason code that its acknowledgement cannot have.
                BridgeRelayError::Undecodable { .. } => DisconnectCause::HangUp(None),
            },
            _ => DisconnectCause::Other,
        }
    }
}

impl BridgeConnectionPair {
    /// Creates the lane (pair of connections) for a bridge's non-urgent topics. It reads the password and TLS files.
    fn ordinary(
        config: BridgeConfig,
        options: BridgeOptions,
        node: BridgeContext,
    ) -> Result<BridgeConnectionPair, BridgeSetupError> {
        let remote = RemoteBrokerEndpoint::new(&config, &options, node.file_check.as_ref())?;
        Ok(BridgeConnectionPair::new(EdgePriorityLane::Ordinary, config, options, node, remote))
    }

    /// Creates the second lane (pair of connections), for urgent topics. It has no state topics: the ordinary lane
    /// publishes the bridge's state, because it connects last.
    fn urgent(&self) -> BridgeConnectionPair {
        let (config, node) = (self.config.clone(), self.node.clone());
        let options =
            BridgeOptions { local_state_topic: None, remote_state_topic: None, ..self.options.clone() };
        let lane =
            BridgeConnectionPair::new(EdgePriorityLane::Urgent, config, options, node, self.remote.clone());
        BridgeConnectionPair {
            client_id: format!("{}-urgent", self.client_id),
            own_mark: self.own_mark.clone(),
            ..lane
        }
    }

    fn new(
        lane: EdgePriorityLane,
        config: BridgeConfig,
        options: BridgeOptions,
        node: BridgeContext,
        remote: RemoteBrokerEndpoint,
    ) -> BridgeConnectionPair {
        let mut local = BridgeLocalSession::new(node.broker.clone(), &config.name, &node.name, lane);
        local.state_topic.clone_from(&options.local_state_topic);
        let plain = |name: &str| name.replace(|c: char| !c.is_ascii_alphanumeric() && !"-.".contains(c), "-");
        let default_id = || format!("bridge-{}-{}", config.name, plain(&node.name));
        BridgeConnectionPair {
            topics: PriorityLaneTopics { lane, urgent: Vec::new() },
            mappings: Vec::new(),
            remote,
            client_id: config.client_id.clone().unwrap_or_else(default_id),
            local,
            own_mark: format!("{}/{:016x}", node.cluster, random()),
            lacks_bridge_bit: false,
            is_new: true,
            was_overloaded: false,
            retries_soon: false,
            bridge_state: BridgeStateAcrossReconnects {
                subscriptions: RemoteSubscriptions::new(Vec::new(), Default::default()),
                ledger: BridgeRetainedDigests::default(),
                suspects: DisconnectSuspectPackets::default(),
            },
            memory: None,
            watchdog: HubSilenceWatchdog::default(),
            was_connected: false,
            config,
            options,
            node,
        }
    }

    /// Returns this bridge's local session for its urgent or its ordinary topics.
    fn session(&self, lane: EdgePriorityLane) -> BridgeLocalSession {
        BridgeLocalSession::new(self.node.broker.clone(), &self.config.name, &self.node.name, lane)
    }

    /// Subscribes the local session and loads the state file, dropping what no longer fits the configuration. `own` has
    /// the filters of this lane (urgent or ordinary), and `other` those of the other lane.
    async fn prepare(
        &mut self,
        own: &BridgeLaneSubscriptions,
        other: &BridgeLaneSubscriptions,
        dir: Option<Arc<DataDir>>,
    ) {
        self.local.filters.clone_from(&own.outward);
        let (name, outward) = (&self.config.name, BridgedTopics::outward(&self.mappings));
        let prepared = self.local.prepare(|topic| outward.qos(topic).is_some()).await;
        let (was_present, dropped) = prepared.unwrap_or_else(|error| {
            tracing::error!(bridge = name, "{error}: raise the limit in this message, and restart the node");
            (false, 0)
        });
        self.is_new = !was_present;
        self.clear_session_if_transient().await;
        if dropped > 0 {
            let dropped = dropped as u64;
            self.node.count(
                name,
                BridgeMessageCounts { unmatched: dropped, lost: dropped, ..BridgeMessageCounts::default() },
            );
            tracing::warn!(
                bridge = name,
                messages = dropped,
                "messages that waited for the other broker are dropped, because their topics no longer go out: check \
                 [[bridge]] if that is not intended"
            );
        }
        let mut saved = SavedBridgeState::default();
        if let Some(dir) = dir {
            let (memory, content) =
                BridgeStateFile::open(dir, &self.config, &self.mappings, &self.topics, &self.client_id).await;
            (self.memory, saved) = (Some(memory), content);
        }
        // A node that has lost the session may have lost its retained messages, too. The saved digests are then
        // discarded, or the bridge would delete those messages at the other broker.
        self.bridge_state.ledger =
            BridgeRetainedDigests::with(if was_present { saved.retained } else { Default::default() });
        self.bridge_state.ledger.has_changed = !was_present;
        // Without a state file, it is unknown whether the urgent or the ordinary session had a filter before. So each
        // session unsubscribes from the filters of the other.
        saved.filters.extend(other.inward.iter().map(|(filter, _)| filter.clone()));
        self.bridge_state.subscriptions = RemoteSubscriptions::new(own.inward.clone(), saved.filters);
        self.flush().await;
    }

    /// Empties the session on this node, if it is to keep nothing while the bridge is down.
    async fn clear_session_if_transient(&self) {
        if self.options.local_clean_session
            && let Err(error) = self.local.begin_anew().await
        {
            tracing::warn!(
                bridge = self.config.name,
                "{error}; messages wait for the bridge despite local_clean_session: check this node's limits"
            );
        }
    }

    async fn flush(&mut self) {
        if let Some(memory) = &mut self.memory {
            memory.flush(&mut self.bridge_state).await;
        }
    }

    /// Opens the connection to the other broker, which is a hub if there is an `uplink`.
    async fn connect(
        &mut self,
        uplink: Option<&mut Uplink>,
        states: BridgeConnectProgress,
    ) -> Result<(PacketStream, ConnAckLimits), BridgeConnectionError> {
        match uplink {
            Some(uplink) => self.connect_hub(uplink, states).await,
            None => self.connect_remote().await,
        }
    }

    /// Connects to this node, and forwards packets until a connection ends or this lane (pair of connections) is no
    /// longer needed. With an `uplink`, it also sends the edge node's status reports to the hub.
    async fn serve(
        &mut self,
        (mut remote, accepted): (PacketStream, ConnAckLimits),
        uplink: Option<&mut Uplink>,
        states: &watch::Sender<BridgeConnectProgress>,
    ) -> Result<(), BridgeConnectionError> {
        self.bridge_state.subscriptions.keeps_former = !states.borrow().may_unsubscribe(self.topics.lane);
        self.is_new = false;
        let (mut local, _) = self.local.connect(accepted.receive_maximum).await?;
        if !accepted.session_present {
            self.local.forget_received();
        }
        self.local.subscribe(&mut local, accepted.peer.maximum_qos);
        self.local.publish_connected_state(&mut local);
        let (topic, peer) = (self.options.remote_state_topic.as_deref(), &accepted.peer);
        remote.output.extend_from_slice(&state_topic::connected(topic, peer.retain, peer.version));
        let keep_alive = accepted.keep_alive;
        let mut exchange = self.begin_exchange(accepted).await;
        // The connection for ordinary topics opens after the one for urgent topics, so the whole bridge is up now.
        if self.topics.lane == EdgePriorityLane::Ordinary {
            self.node.metrics.up.with_label_values(&[&self.config.name]).set(1);
            tracing::info!(bridge = self.config.name, address = self.config.address, "bridge connected");
        }
        // The span adds the bridge's name to the log entries of the state machines, which do not know it.
        let span = tracing::error_span!("bridge", name = self.config.name);
        let result = self
            .relay(&mut exchange, &mut remote, &mut local, keep_alive, uplink, states)
            .instrument(span)
            .await;
        drop(remote);
        let (ended, cause) = (
            clock::now(),
            result.as_ref().err().map_or(DisconnectCause::Other, BridgeConnectionError::cause),
        );
        self.node.count(&self.config.name, exchange.relay.counts);
        self.was_overloaded = cause.is_overload() || exchange.outward.is_throttled(ended);
        local.output.extend_from_slice(&exchange.take_for_local(ended));
        local::close(local).await;
        if exchange.relay.peer().is_hub {
            self.bridge_state.ledger = BridgeRetainedDigests::default();
        } else {
            self.retries_soon = exchange.handle_break(cause, &mut self.bridge_state, &self.local, ended);
        }
        self.clear_session_if_transient().await;
        result
    }

    async fn begin_exchange(&mut self, accepted: ConnAckLimits) -> BridgeProtocolState {
        let ConnAckLimits { mut peer, session_present, has_identifiers, .. } = accepted;
        // The bridge applies this node's limits itself. Otherwise the node would close the local connection on a
        // message, and that message would come again after each reconnect.
        let limits = self.node.broker.context.limits();
        let Capabilities { max_qos: maximum_qos, retain_available: retain, .. } = limits.capabilities;
        let here = LocalLimits { max_packet_size: limits.max_packet_size, retain, maximum_qos };
        // A random Subscription Identifier for this connection. 28 bits fit a Variable Byte Integer.
        let identifier =
            NonZeroU32::new(getrandom::u32().unwrap_or_default() >> 4).filter(|_| has_identifiers);
        let retain_handling = if retain { RetainHandling::Send } else { RetainHandling::SendIfNew };
        let options =
            BridgeSubscribeOptions { version: peer.version, maximum_qos, retain_handling, identifier };
        self.bridge_state.subscriptions.handle_connected(options, session_present);

        let (outward, inward) =
            (BridgedTopics::outward(&self.mappings), BridgedTopics::inward(&self.mappings));
        let (backlog, local) = (self.local.backlog(), self.local.clone());
        let topics = match peer.is_hub {
            true => Vec::new(),
            false => spawn_blocking(move || local.retained_topics()).await.unwrap_or_default(),
        };
        let if_retained = |topics: &BridgedTopics, retains: bool| {
            if retains && !peer.is_hub { topics.clone() } else { BridgedTopics::default() }
        };
        let own = (outward.of_lane(&self.topics), inward.of_lane(&self.topics));
        let ways = (if_retained(&own.0, retain && peer.retain), if_retained(&own.1, retain));
        let catch_up =
            RetainedCatchUp::new(&mut self.bridge_state.ledger, ways, topics, session_present, clock::now());

        let mut to_remote = BridgeSendWindow::new(peer.window, random(), clock::now());
        if self.was_overloaded {
            to_remote.throttle(clock::now());
        }
        let to_local =
            BridgeSendWindow::new(limits.session.receive_maximum.get().into(), random(), clock::now());
        let gate = BridgeOutboundGate::new(
            peer.version,
            BridgeInFlightLimits { messages: peer.window, bytes: limits.session.max_inflight_bytes() },
            clock::now(),
        );
        let cluster = match peer.cluster.take_if(|name| *name == self.node.cluster) {
            Some(_) => self.own_mark.clone(),
            None => self.node.cluster.clone(),
        };
        BridgeProtocolState::new(
            BridgeRelay::new(outward, inward, cluster, peer, here),
            (to_remote, to_local),
            gate,
            catch_up,
            own,
            identifier,
            backlog,
        )
    }

    /// Forwards packets until a connection breaks. Returns `Ok` when the connections for urgent topics are no longer
    /// needed.
    async fn relay(
        &mut self,
        exchange: &mut BridgeProtocolState,
        remote: &mut PacketStream,
        local: &mut PacketStream,
        keep_alive: Duration,
        mut uplink: Option<&mut Uplink>,
        states: &watch::Sender<BridgeConnectProgress>,
    ) -> Result<(), BridgeConnectionError> {
        let (mut changes, mut was_unused) = (states.subscribe(), false);
        let mut heard = clock::now();
        let mut pings = tokio::time::interval(keep_alive);
        pings.tick().await;
        let mut batcher = exchange.relay.peer().is_hub.then(|| WriteBatcher::new(heard));
        let waiting_max =
            if batcher.is_some() { hub::HUB_QUEUED_BYTES_MAX } else { BRIDGE_UNWRITTEN_BYTES_MAX };
        if let Some(uplink) = &mut uplink {
            remote.output.extend_from_slice(&uplink.report(self.waiting_message_count(), true));
        }
        if batcher.is_some() {
            // The PINGRESP lets the watchdog measure the round trip to the hub.
            exchange.gate.ping();
        }
        // Messages that the other broker had queued may have come together with CONNACK.
        self.read_remote(exchange, remote)?;
        loop {
            self.sync_with_other_lane(states)?;
            while let Some(frame) = local.next_frame().map_err(BridgeLocalSessionError::Lost)? {
                exchange.handle_local(&frame, &mut self.bridge_state, &self.local, clock::now())?;
            }
            if batcher.is_some() {
                exchange.gate.room = WriteBatcher::room(remote.output.len());
            }
            let due = exchange.poll(&mut self.bridge_state, &self.local, clock::now());
            let write_due =
                self.memory.as_mut().and_then(|memory| memory.poll(&mut self.bridge_state, clock::now()));
            let held_until = batcher.as_mut().and_then(|batcher| batcher.hold(&exchange.gate, clock::now()));
            let unanswered = exchange.gate.oldest_unanswered_bytes().filter(|_| batcher.is_some());
            let deadline = self.watchdog.poll(unanswered, clock::now());
            if deadline.is_some_and(|deadline| deadline <= clock::now()) {
                self.watchdog.handle_verdict(clock::now());
                return Err(BridgeConnectionError::Silent);
            }
            let due = due.into_iter().chain(deadline).chain(write_due).chain(held_until).min();
            if held_until.is_none() {
                remote.output.extend_from_slice(&std::mem::take(&mut exchange.gate.to_remote));
            }
            local.output.extend_from_slice(&exchange.take_for_local(clock::now()));
            was_unused &= exchange.relay.counts == BridgeMessageCounts::default();
            self.node.count(&self.config.name, std::mem::take(&mut exchange.relay.counts));
            let read_remote = local.output.len() < BRIDGE_UNWRITTEN_BYTES_MAX
                && exchange.inward.bytes() < UNACCEPTED_INBOUND_BYTES_MAX;
            let read_local = remote.output.len() + exchange.gate.waiting_bytes() < waiting_max;
            let heard_before = heard;
            tokio::select! {
                progress = remote.progress(read_remote) => if progress.map_err(BridgeConnectionError::Lost)? == StreamProgress::Read {
                    heard = clock::now();
                    self.read_remote(exchange, remote)?;
                } else if batcher.is_some() && remote.output.len() > WriteBatcher::room(0) {
                    // Progress in writing counts as a sign of life: a large message may take minutes, and the kernel
                    // accepts more bytes only as earlier ones reach the hub.
                    heard = clock::now();
                },
                progress = local.progress(read_local) => drop(progress.map_err(BridgeLocalSessionError::Lost)?),
                () = tokio::time::sleep_until(clock::timer(due.unwrap_or(heard))), if due.is_some() => {}
                _ = changes.changed() => {}
                _ = pings.tick() => {
                    if read_remote && clock::since(heard) > keep_alive * 3 / 2 {
                        return Err(BridgeConnectionError::Silent);
                    }
                    let is_unused = self.is_unneeded_urgent_lane(exchange);
                    if std::mem::replace(&mut was_unused, is_unused) && is_unused {
                        return Ok(());
                    }
                    if batcher.is_some() && !self.bridge_state.subscriptions.keeps_former {
                        // Retried, because a hub refuses to unsubscribe while other nodes replay messages for the
                        // session.
                        self.bridge_state.subscriptions.unsubscribe_former();
                    }
                    exchange.gate.ping();
                    self.watchdog.handle_tick();
                    if let Some(uplink) = &mut uplink {
                        exchange.gate.to_remote.extend(uplink.report(self.waiting_message_count(), false));
                    }
                }
            }
            if !read_remote {
                heard = clock::now();
                exchange.handle_delay(clock::now());
            }
            if heard > heard_before {
                self.watchdog.handle_progress(heard);
            }
        }
    }

    /// Coordinates the bridge's urgent and ordinary connections (lanes). Publishes whether this lane has subscribed,
    /// and ends its former subscriptions once the other lane has. Fails if the other lane has ended.
    fn sync_with_other_lane(
        &mut self,
        states: &watch::Sender<BridgeConnectProgress>,
    ) -> Result<(), BridgeConnectionError> {
        let (lane, subscriptions) = (self.topics.lane, &mut self.bridge_state.subscriptions);
        states.send_if_modified(|states| states.note_granted(lane, subscriptions.are_granted()));
        let states = *states.borrow();
        if states.may_unsubscribe(lane) && std::mem::take(&mut subscriptions.keeps_former) {
            subscriptions.unsubscribe_former();
        }
        if states.has_ended { Err(BridgeConnectionError::OtherLane) } else { Ok(()) }
    }

    /// Returns whether these connections are for urgent topics, no topic is urgent any more, and no message is known to
    /// wait on either side.
    fn is_unneeded_urgent_lane(&self, exchange: &BridgeProtocolState) -> bool {
        self.topics.lane == EdgePriorityLane::Urgent
            && self.topics.urgent.is_empty()
            && self.bridge_state.subscriptions.known.is_empty()
            && exchange.gate.is_ping_answered()
            && exchange.inward.bytes() == 0
            && self.local.is_unused()
    }

    /// Returns the number of messages in the bridge's urgent and ordinary sessions on this node.
    fn waiting_message_count(&self) -> usize {
        EdgePriorityLane::BOTH.into_iter().map(|lane| self.session(lane).backlog()).sum()
    }

    /// Handles the packets that have come from the other broker. A message that cannot be read is skipped, because it
    /// would come again on each connection.
    fn read_remote(
        &mut self,
        exchange: &mut BridgeProtocolState,
        remote: &mut PacketStream,
    ) -> Result<(), BridgeConnectionError> {
        loop {
            match remote.next_frame() {
                Ok(None) => return Ok(()),
                Ok(Some(frame)) => {
                    let handled =
                        exchange.handle_remote(&frame, &mut self.bridge_state, &self.local, clock::now());
                    if handled.is_err()
                        && codec::is_publish(&frame)
                        && exchange.relay.skip_unreadable(&frame, frame.len())
                    {
                        continue;
                    }
                    handled?;
                }
                Err(error) => match codec::frame_len(remote.unread(), 0) {
                    Err(DecodeError::PacketTooLarge { len, .. }) if is_publish_start(remote.unread()) => {
                        if !exchange.relay.skip_unreadable(remote.unread(), len) {
                            return Ok(());
                        }
                        remote.skip(len);
                    }
                    _ => return Err(BridgeConnectionError::Lost(error)),
                },
            }
        }
    }
}

fn random() -> u64 {
    getrandom::u64().unwrap_or_default()
}

/// Returns whether these bytes begin a PUBLISH with a valid QoS.
fn is_publish_start(bytes: &[u8]) -> bool {
    codec::is_publish(bytes) && QoS::from_bits(bytes[0] >> 1 & 0b11).is_some()
}
