//! One lane of a bridge. It opens both connections, and relays packets between them. `lanes` runs the lanes of a bridge.

mod hub;
mod lanes;

use std::io;
use std::num::NonZeroU32;
use std::sync::Arc;
use std::time::Duration;

use tokio::sync::watch;
use tracing::Instrument;

use self::hub::Batcher;
pub use self::lanes::Bridge;
use self::lanes::{LaneShare, LaneStates};
use super::Node;
use super::config::BridgeConfig;
use super::exchange::{BridgeExchange, Lasting};
use super::gate::{Gate, GateWindow};
use super::greeting::{Accepted, mark};
use super::local::{self, LocalError, LocalSession};
use super::memory::{Memory, Saved};
use super::relay::{BridgeRelay, Here, RelayCounts, RelayError};
use super::remote::{Remote, RemoteError};
use super::retained::{CatchUp, Ledger, Near};
use super::send_window::SendWindow;
use super::subscriptions::{Options, Subscriptions};
use super::suspects::{Cause, Suspects};
use super::topics::BridgedTopics;
use super::watchdog::Watchdog;
use crate::access::lane::{Lane, LaneTopics};
use crate::broker::{BRIDGE_MARK, Capabilities, KEEP_ORDER};
use crate::codec::encoded;
use crate::codec::packet::{
    Connect, Disconnect, Packet, Properties, PropertySet, ProtocolVersion, QoS, ReasonCode, RetainHandling,
};
use crate::codec::{self, DecodeError};
use crate::edge::Uplink;
use crate::machine::{clock, spawn_blocking};
use crate::net::packet_stream::{PacketStream, StreamProgress};
use crate::store::DataDir;
use crate::text_file;

/// Longest time for the other broker to accept the connection and to answer CONNECT.
const CONNECT_MAX: Duration = Duration::from_secs(10);
/// Longest time for the other broker to answer whether it is a RumorMQ.
const QUESTION_MAX: Duration = Duration::from_secs(3);
/// Most bytes that wait for one side. Above it the other side is not read.
const BACKLOG_MAX: usize = 256 << 10;
/// Most bytes of messages that this node has not accepted yet. Above it the other broker is not read.
const UNACCEPTED_MAX: usize = 32 << 20;
/// How long the other broker keeps the session of the bridge, in seconds.
const SESSION_SECS: u32 = 7 * 24 * 3600;

/// One lane of a bridge. It passes on messages of all bridged topics, because they may have waited since before a change.
struct BridgeLane {
    config: BridgeConfig,
    /// The topics for which it gets new messages.
    topics: LaneTopics,
    node: Node,
    remote: Remote,
    password: Option<Vec<u8>>,
    /// The client identifier at the other broker.
    client_id: String,
    local: LocalSession,
    /// The mark of messages if both clusters have the same name.
    own_mark: String,
    /// Whether the other broker accepts the bridge bit, as far as is known.
    bridge_bit: bool,
    /// Whether the session on this node is new, and has not been used with the other broker.
    is_new: bool,
    /// Whether the other broker had too much when the last connection ended.
    was_overloaded: bool,
    /// Whether the next connection should follow soon, because it tests a suspect.
    retries_soon: bool,
    lasting: Lasting,
    memory: Option<Memory>,
    watchdog: Watchdog,
    /// Whether the last attempt has reached the hub.
    was_connected: bool,
}

/// The reason why the connections of a bridge end.
#[derive(Debug, thiserror::Error)]
enum RunError {
    #[error("the other broker cannot be reached: {0}")]
    Unreachable(io::Error),
    #[error("the other broker does not answer")]
    Silent,
    #[error("the other broker refuses the bridge: {0:?}")]
    Refused(ReasonCode),
    #[error(
        "the hub does not take this box: its edge is revoked or has no grant, or another box has used its token"
    )]
    NoEdge,
    #[error("the other broker does not know the bridge bit of 3.1.1")]
    NoBridgeBit,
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
    Local(#[from] LocalError),
    #[error("the connection to the other broker is lost: {0}")]
    Lost(io::Error),
    #[error(transparent)]
    Relay(#[from] RelayError),
}

impl RunError {
    /// Returns whether the other side has ended the connection.
    fn cause(&self) -> Cause {
        use io::ErrorKind::{BrokenPipe, ConnectionAborted, ConnectionReset, UnexpectedEof};
        match self {
            RunError::Lost(error)
                if matches!(
                    error.kind(),
                    BrokenPipe | ConnectionAborted | ConnectionReset | UnexpectedEof
                ) =>
            {
                Cause::HangUp(None)
            }
            RunError::Relay(error) if error.is_remote() => match error {
                RelayError::Disconnected { reason, .. } => Cause::HangUp(Some(*reason)),
                // Some brokers refuse a message with a reason code that its acknowledgement cannot have.
                RelayError::Undecodable { .. } => Cause::HangUp(None),
            },
            _ => Cause::Other,
        }
    }
}

/// Returns the password from the bridge's file, if it has one.
pub(super) fn password(config: &BridgeConfig) -> Result<Option<Vec<u8>>, RemoteError> {
    let Some(path) = &config.password_file else { return Ok(None) };
    let password = text_file::read_first_line(path).map_err(|error| {
        let (bridge, path) = (config.name.clone(), path.clone());
        RemoteError::Password { bridge, path, error }
    })?;
    Ok(Some(password))
}

impl BridgeLane {
    /// Creates the ordinary lane of a bridge. It reads files.
    fn ordinary(config: BridgeConfig, node: Node) -> Result<BridgeLane, RemoteError> {
        let (remote, password) = (Remote::new(&config)?, password(&config)?);
        Ok(BridgeLane::new(Lane::Ordinary, config, node, remote, password))
    }

    /// Creates the urgent lane beside this one.
    fn urgent(&self) -> BridgeLane {
        let (config, node) = (self.config.clone(), self.node.clone());
        let lane = BridgeLane::new(Lane::Urgent, config, node, self.remote.clone(), self.password.clone());
        BridgeLane {
            client_id: format!("{}-urgent", self.client_id),
            own_mark: self.own_mark.clone(),
            ..lane
        }
    }

    fn new(
        lane: Lane,
        config: BridgeConfig,
        node: Node,
        remote: Remote,
        password: Option<Vec<u8>>,
    ) -> BridgeLane {
        let plain = |name: &str| name.replace(|c: char| !c.is_ascii_alphanumeric() && !"-.".contains(c), "-");
        let default_id = || format!("bridge-{}-{}", config.name, plain(&node.name));
        BridgeLane {
            topics: LaneTopics { lane, urgent: Vec::new() },
            remote,
            password,
            client_id: config.client_id.clone().unwrap_or_else(default_id),
            local: LocalSession::new(node.broker.clone(), &config.name, &node.name, lane),
            own_mark: format!("{}/{:016x}", node.cluster, random()),
            bridge_bit: config.version == ProtocolVersion::V311,
            is_new: true,
            was_overloaded: false,
            retries_soon: false,
            lasting: Lasting {
                subscriptions: Subscriptions::new(Vec::new(), Default::default()),
                ledger: Ledger::default(),
                suspects: Suspects::default(),
            },
            memory: None,
            watchdog: Watchdog::default(),
            was_connected: false,
            config,
            node,
        }
    }

    /// Returns the session of a lane of this bridge on this node.
    fn session(&self, lane: Lane) -> LocalSession {
        LocalSession::new(self.node.broker.clone(), &self.config.name, &self.node.name, lane)
    }

    /// Takes over what an earlier start has left, as far as it agrees with the configuration.
    async fn prepare(&mut self, own: &LaneShare, other: &LaneShare, dir: Option<Arc<DataDir>>) {
        self.local.filters.clone_from(&own.outward);
        let (name, outward) = (&self.config.name, BridgedTopics::outward(&self.config.topics));
        let prepared = self.local.prepare(|topic| outward.qos(topic).is_some()).await;
        let (was_present, dropped) = prepared.unwrap_or_else(|error| {
            tracing::error!(bridge = name, "{error}: raise the limit in this message, and restart the node");
            (false, 0)
        });
        self.is_new = !was_present;
        if dropped > 0 {
            let dropped = dropped as u64;
            self.node
                .count(name, RelayCounts { unmatched: dropped, lost: dropped, ..RelayCounts::default() });
            tracing::warn!(
                bridge = name,
                messages = dropped,
                "messages that waited for the other broker are dropped, because their topics no longer go out: check \
                 [[bridge]] if that is not intended"
            );
        }
        let mut saved = Saved::default();
        if let Some(dir) = dir {
            let (memory, content) = Memory::open(dir, &self.config, &self.topics, &self.client_id).await;
            (self.memory, saved) = (Some(memory), content);
        }
        // A node that has lost the session may have lost its retained messages, too. That must not clear them there.
        self.lasting.ledger = Ledger::with(if was_present { saved.retained } else { Default::default() });
        self.lasting.ledger.has_changed = !was_present;
        // A bridge without a file does not know which lane has had a filter before.
        saved.filters.extend(other.inward.iter().map(|(filter, _)| filter.clone()));
        self.lasting.subscriptions = Subscriptions::new(own.inward.clone(), saved.filters);
        self.flush().await;
    }

    async fn flush(&mut self) {
        if let Some(memory) = &mut self.memory {
            memory.flush(&mut self.lasting).await;
        }
    }

    /// Opens the connection to the other broker, which is a hub if there is an `uplink`.
    async fn connect(
        &mut self,
        uplink: Option<&mut Uplink>,
        states: LaneStates,
    ) -> Result<(PacketStream, Accepted), RunError> {
        if let Some(uplink) = uplink {
            return self.connect_hub(uplink, states).await;
        }
        loop {
            match tokio::time::timeout(CONNECT_MAX, self.connect_remote()).await {
                Ok(Err(RunError::NoBridgeBit)) => self.bridge_bit = false,
                opened => return opened.unwrap_or(Err(RunError::Silent)),
            }
        }
    }

    /// Uses a connection until it ends, or until the lane is no longer needed. It sends the reports of an `uplink`.
    async fn serve(
        &mut self,
        (mut remote, accepted): (PacketStream, Accepted),
        uplink: Option<&mut Uplink>,
        states: &watch::Sender<LaneStates>,
    ) -> Result<(), RunError> {
        self.lasting.subscriptions.keeps_former = !states.borrow().may_unsubscribe(self.topics.lane);
        self.is_new = false;
        let (mut local, _) = self.local.connect(accepted.receive_maximum).await?;
        self.local.subscribe(&mut local, accepted.peer.maximum_qos);
        let keep_alive = accepted.keep_alive;
        let mut exchange = self.begin_exchange(accepted).await;
        // The ordinary lane connects last.
        if self.topics.lane == Lane::Ordinary {
            self.node.metrics.up.with_label_values(&[&self.config.name]).set(1);
            tracing::info!(bridge = self.config.name, address = self.config.address, "bridge connected");
        }
        // The pure parts do not know the bridge's name, which their lines in the log need.
        let span = tracing::error_span!("bridge", name = self.config.name);
        let result = self
            .relay(&mut exchange, &mut remote, &mut local, keep_alive, uplink, states)
            .instrument(span)
            .await;
        drop(remote);
        let (ended, cause) = (clock::now(), result.as_ref().err().map_or(Cause::Other, RunError::cause));
        self.node.count(&self.config.name, exchange.relay.counts);
        self.was_overloaded = cause.is_overload() || exchange.outward.is_throttled(ended);
        local.output.extend_from_slice(&exchange.take_for_local(ended));
        local::close(local).await;
        if exchange.relay.peer().is_hub {
            self.lasting.ledger = Ledger::default();
        } else {
            self.retries_soon = exchange.handle_break(cause, &mut self.lasting, &self.local, ended);
        }
        result
    }

    async fn begin_exchange(&mut self, accepted: Accepted) -> BridgeExchange {
        let Accepted { mut peer, session_present, has_identifiers, .. } = accepted;
        // If this node refuses a message, it closes the local connection, and the message would come again on the next
        // one.
        let limits = self.node.broker.context.limits();
        let Capabilities { max_qos: maximum_qos, retain_available: retain, .. } = limits.capabilities;
        let here = Here { max_packet_size: limits.max_packet_size, retain, maximum_qos };
        // An identifier of at most four bytes on the wire.
        let identifier =
            NonZeroU32::new(getrandom::u32().unwrap_or_default() >> 4).filter(|_| has_identifiers);
        let retain_handling = if retain { RetainHandling::Send } else { RetainHandling::SendIfNew };
        let options = Options { version: peer.version, maximum_qos, retain_handling, identifier };
        self.lasting.subscriptions.handle_connected(options, session_present);

        let (outward, inward) =
            (BridgedTopics::outward(&self.config.topics), BridgedTopics::inward(&self.config.topics));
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
        let catch_up = CatchUp::new(&mut self.lasting.ledger, ways, topics, session_present, clock::now());

        let mut to_remote = SendWindow::new(peer.window, random(), clock::now());
        if self.was_overloaded {
            to_remote.throttle(clock::now());
        }
        let to_local = SendWindow::new(limits.session.receive_maximum.get().into(), random(), clock::now());
        let gate = Gate::new(
            peer.version,
            GateWindow { messages: peer.window, bytes: limits.session.max_inflight_bytes() },
            clock::now(),
        );
        let cluster = match peer.cluster.take_if(|name| *name == self.node.cluster) {
            Some(_) => self.own_mark.clone(),
            None => self.node.cluster.clone(),
        };
        BridgeExchange::new(
            BridgeRelay::new(outward, inward, cluster, peer, here),
            (to_remote, to_local),
            gate,
            catch_up,
            own,
            identifier,
            backlog,
        )
    }

    /// Opens the connection to the other broker, up to CONNACK.
    async fn connect_remote(&self) -> Result<(PacketStream, Accepted), RunError> {
        let limits = self.node.broker.context.limits();
        let version = self.version().await.map_err(RunError::Unreachable)?;
        let stream =
            self.remote.connect(!self.topics.urgent.is_empty()).await.map_err(RunError::Unreachable)?;
        let mut remote = PacketStream::new(stream, limits.max_packet_size);
        let connect = Connect {
            version,
            // The other broker may have packet identifiers of a session that is gone, and would take new messages for
            // repetitions. But messages that wait there for the bridge must not be lost.
            clean_start: self.is_new && !self.config.topics.iter().any(|topic| topic.into),
            keep_alive_secs: u16::try_from(self.config.keep_alive.as_secs()).unwrap_or(u16::MAX),
            client_id: &self.client_id,
            will: None,
            username: self.config.username.as_deref(),
            password: self.password.as_deref(),
            properties: PropertySet {
                session_expiry_interval_secs: Some(SESSION_SECS),
                receive_maximum: Some(limits.session.receive_maximum),
                // No Maximum Packet Size: the other broker would drop larger messages without a word [MQTT-3.1.2-25].
                user_properties: vec![(BRIDGE_MARK, &self.node.cluster), KEEP_ORDER],
                ..PropertySet::EMPTY
            }
            .into(),
        };
        let mut frame = encoded(&Packet::Connect(Box::new(connect)), version);
        let has_bit = self.bridge_bit && version != ProtocolVersion::V500;
        if has_bit {
            codec::set_bridge_bit(&mut frame);
        }
        // Some brokers refuse the bit, others close the connection.
        let or_bit = |error| if has_bit { RunError::NoBridgeBit } else { error };
        let answer = remote.ask(&frame).await.map_err(|error| or_bit(RunError::Unreachable(error)))?;
        let Ok(Packet::ConnAck(connack)) = codec::decode(&answer, version) else {
            return Err(or_bit(RunError::NoConnAck));
        };
        match connack.reason {
            ReasonCode::Success => {}
            reason @ ReasonCode::UnsupportedProtocolVersion => return Err(or_bit(RunError::Refused(reason))),
            reason => return Err(RunError::Refused(reason)),
        }
        let mut accepted =
            Accepted::of(&connack, version, self.config.keep_alive, limits.session.max_inflight);
        if self.config.topics.iter().any(|topic| topic.out && topic.qos == QoS::ExactlyOnce) {
            accepted.expect_exactly_once();
        }
        // If 3.1.1 is configured, both clusters may have the same name.
        let must_differ = self.config.version == ProtocolVersion::V500;
        match accepted.peer.cluster.as_ref().filter(|name| must_differ && **name == self.node.cluster) {
            Some(name) => Err(RunError::SameCluster(name.clone())),
            None => Ok((remote, accepted)),
        }
    }

    /// Returns the protocol version for the other broker. Another RumorMQ gets 5.0 even if 3.1.1 is configured, because
    /// only 5.0 messages carry the marks that end loops.
    ///
    /// It is an error if the broker cannot be reached: it may be a RumorMQ that listens a moment later.
    async fn version(&self) -> io::Result<ProtocolVersion> {
        if self.config.version == ProtocolVersion::V500 {
            return Ok(ProtocolVersion::V500);
        }
        let question = async {
            let max_packet_size = self.node.broker.context.limits().max_packet_size;
            let remote = PacketStream::new(self.remote.connect(false).await?, max_packet_size);
            // A broker without 5.0 may close the connection.
            io::Result::Ok(self.is_rumormq(remote).await.unwrap_or(false))
        };
        let is_rumormq = tokio::time::timeout(QUESTION_MAX, question).await.unwrap_or(Ok(false))?;
        Ok(if is_rumormq { ProtocolVersion::V500 } else { self.config.version })
    }

    /// Asks the other broker whether it is a RumorMQ. This uses 5.0 on a separate connection without a session.
    async fn is_rumormq(&self, mut remote: PacketStream) -> io::Result<bool> {
        let version = ProtocolVersion::V500;
        let users = vec![(BRIDGE_MARK, self.node.cluster.as_str())];
        let connect = Connect {
            version,
            clean_start: true,
            keep_alive_secs: 0,
            client_id: "",
            will: None,
            username: self.config.username.as_deref(),
            password: self.password.as_deref(),
            properties: PropertySet { user_properties: users, ..PropertySet::EMPTY }.into(),
        };
        let answer = remote.ask(&encoded(&Packet::Connect(Box::new(connect)), version)).await?;
        let goodbye = Disconnect { reason: ReasonCode::Success, properties: Properties::NONE };
        remote.output.extend_from_slice(&encoded(&Packet::Disconnect(goodbye), version));
        // A broker without 5.0 may answer anything. That means no.
        let says_so =
            |packet: Packet<'_>| matches!(packet, Packet::ConnAck(connack) if mark(&connack).is_some());
        let is_rumormq = codec::decode(&answer, version).is_ok_and(says_so);
        remote.progress(false).await?;
        Ok(is_rumormq)
    }

    /// Passes packets on until a connection breaks, or until the lane is no longer needed.
    async fn relay(
        &mut self,
        exchange: &mut BridgeExchange,
        remote: &mut PacketStream,
        local: &mut PacketStream,
        keep_alive: Duration,
        mut uplink: Option<&mut Uplink>,
        states: &watch::Sender<LaneStates>,
    ) -> Result<(), RunError> {
        let (mut changes, mut was_unused) = (states.subscribe(), false);
        let mut heard = clock::now();
        let mut pings = tokio::time::interval(keep_alive);
        pings.tick().await;
        let mut batcher = exchange.relay.peer().is_hub.then(|| Batcher::new(heard));
        let waiting_max = if batcher.is_some() { hub::WAITING_MAX } else { BACKLOG_MAX };
        if let Some(uplink) = &mut uplink {
            remote.output.extend_from_slice(&uplink.report(self.waiting(), true));
        }
        if batcher.is_some() {
            // Its answer shows the round trip.
            exchange.gate.ping();
        }
        // Messages that have waited there may have come together with CONNACK.
        self.read_remote(exchange, remote)?;
        loop {
            self.keep_in_step(states)?;
            while let Some(frame) = local.next_frame().map_err(LocalError::Lost)? {
                exchange.handle_local(&frame, &mut self.lasting, &self.local, clock::now())?;
            }
            if batcher.is_some() {
                exchange.gate.room = Batcher::room(remote.output.len());
            }
            let due = exchange.poll(&mut self.lasting, &self.local, clock::now());
            let write_due =
                self.memory.as_mut().and_then(|memory| memory.poll(&mut self.lasting, clock::now()));
            let held_until = batcher.as_mut().and_then(|batcher| batcher.hold(&exchange.gate, clock::now()));
            let unanswered = exchange.gate.oldest_unanswered().filter(|_| batcher.is_some());
            let deadline = self.watchdog.poll(unanswered, clock::now());
            if deadline.is_some_and(|deadline| deadline <= clock::now()) {
                self.watchdog.handle_verdict(clock::now());
                return Err(RunError::Silent);
            }
            let due = due.into_iter().chain(deadline).chain(write_due).chain(held_until).min();
            if held_until.is_none() {
                remote.output.extend_from_slice(&std::mem::take(&mut exchange.gate.to_remote));
            }
            local.output.extend_from_slice(&exchange.take_for_local(clock::now()));
            was_unused &= exchange.relay.counts == RelayCounts::default();
            self.node.count(&self.config.name, std::mem::take(&mut exchange.relay.counts));
            let read_remote = local.output.len() < BACKLOG_MAX && exchange.inward.bytes() < UNACCEPTED_MAX;
            let read_local = remote.output.len() + exchange.gate.waiting_bytes() < waiting_max;
            let heard_before = heard;
            tokio::select! {
                progress = remote.progress(read_remote) => if progress.map_err(RunError::Lost)? == StreamProgress::Read {
                    heard = clock::now();
                    self.read_remote(exchange, remote)?;
                } else if batcher.is_some() && remote.output.len() > Batcher::room(0) {
                    // A large message may take minutes, and the system takes its bytes only as they arrive.
                    heard = clock::now();
                },
                progress = local.progress(read_local) => drop(progress.map_err(LocalError::Lost)?),
                () = tokio::time::sleep_until(due.unwrap_or(heard).into()), if due.is_some() => {}
                _ = changes.changed() => {}
                _ = pings.tick() => {
                    if read_remote && clock::since(heard) > keep_alive * 3 / 2 {
                        return Err(RunError::Silent);
                    }
                    let is_unused = self.is_unused(exchange);
                    if std::mem::replace(&mut was_unused, is_unused) && is_unused {
                        return Ok(());
                    }
                    if batcher.is_some() && !self.lasting.subscriptions.keeps_former {
                        // A hub refuses this while other nodes replay messages for the session.
                        self.lasting.subscriptions.unsubscribe_former();
                    }
                    exchange.gate.ping();
                    self.watchdog.handle_tick();
                    if let Some(uplink) = &mut uplink {
                        exchange.gate.to_remote.extend(uplink.report(self.waiting(), false));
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

    /// Tells the other lane when this one has subscribed, and follows that one.
    fn keep_in_step(&mut self, states: &watch::Sender<LaneStates>) -> Result<(), RunError> {
        let (lane, subscriptions) = (self.topics.lane, &mut self.lasting.subscriptions);
        states.send_if_modified(|states| states.note_granted(lane, subscriptions.are_granted()));
        let states = *states.borrow();
        if states.may_unsubscribe(lane) && std::mem::take(&mut subscriptions.keeps_former) {
            subscriptions.unsubscribe_former();
        }
        if states.has_ended { Err(RunError::OtherLane) } else { Ok(()) }
    }

    /// Returns whether this is an urgent lane without topics, in which no message is known to wait on either side.
    fn is_unused(&self, exchange: &BridgeExchange) -> bool {
        self.topics.lane == Lane::Urgent
            && self.topics.urgent.is_empty()
            && self.lasting.subscriptions.known.is_empty()
            && exchange.gate.is_ping_answered()
            && exchange.inward.bytes() == 0
            && self.local.is_unused()
    }

    /// Returns the number of messages that wait on this node in both lanes.
    fn waiting(&self) -> usize {
        Lane::BOTH.into_iter().map(|lane| self.session(lane).backlog()).sum()
    }

    /// Handles the packets that have come from the other broker. A message that cannot be read is skipped, because it
    /// would come again on each connection.
    fn read_remote(
        &mut self,
        exchange: &mut BridgeExchange,
        remote: &mut PacketStream,
    ) -> Result<(), RunError> {
        loop {
            match remote.next_frame() {
                Ok(None) => return Ok(()),
                Ok(Some(frame)) => {
                    let handled =
                        exchange.handle_remote(&frame, &mut self.lasting, &self.local, clock::now());
                    if handled.is_err()
                        && codec::is_publish(&frame)
                        && exchange.relay.skip_unreadable(&frame, frame.len())
                    {
                        continue;
                    }
                    handled?;
                }
                Err(error) => match codec::frame_len(remote.unread(), 0) {
                    Err(DecodeError::PacketTooLarge { len, .. }) if is_message(remote.unread()) => {
                        if !exchange.relay.skip_unreadable(remote.unread(), len) {
                            return Ok(());
                        }
                        remote.skip(len);
                    }
                    _ => return Err(RunError::Lost(error)),
                },
            }
        }
    }
}

fn random() -> u64 {
    getrandom::u64().unwrap_or_default()
}

/// Returns whether these bytes begin a PUBLISH with a valid QoS.
fn is_message(bytes: &[u8]) -> bool {
    codec::is_publish(bytes) && QoS::from_bits(bytes[0] >> 1 & 0b11).is_some()
}
