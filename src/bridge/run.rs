//! The task of a bridge. It opens both connections, relays packets between them, and starts again when one breaks.

use std::convert::Infallible;
use std::io;
use std::num::{NonZeroU16, NonZeroU32};
use std::time::{Duration, Instant};

use super::Node;
use super::config::{BridgeConfig, BridgeTopic};
use super::greeting::{Accepted, RECEIVE_MAXIMUM, encode, mark, subscribe};
use super::relay::{Here, LOCAL_VERSION, Relay, RelayError};
use super::remote::{Remote, RemoteError};
use super::topics::Topics;
use crate::broker::{BRIDGE_CLIENTS, BRIDGE_MARK, Capabilities};
use crate::codec;
use crate::codec::packet::{
    Connect, Disconnect, Packet, Properties, PropertySet, ProtocolVersion, QoS, ReasonCode,
};
use crate::net::packet_stream::{PacketStream, Progress};
use crate::net::pipe;
use crate::text_file;

/// Longest time for the other broker to accept the connection and to answer CONNECT.
const CONNECT_MAX: Duration = Duration::from_secs(10);
/// Longest time for the other broker to answer whether it is a RumorMQ.
const QUESTION_MAX: Duration = Duration::from_secs(3);
/// The pause after the first failure. It doubles after each further one.
const RETRY_MIN: Duration = Duration::from_millis(250);
/// The longest pause.
const RETRY_MAX: Duration = Duration::from_secs(30);
/// Most bytes that wait for one side. Above it the other side is not read.
const BACKLOG_MAX: usize = 256 << 10;
/// How long the other broker keeps the session of the bridge, in seconds.
const SESSION_SECS: u32 = 7 * 24 * 3600;

/// A bridge of this node.
pub struct Bridge {
    config: BridgeConfig,
    node: Node,
    remote: Remote,
    password: Option<Vec<u8>>,
    /// The client identifier at the other broker.
    client_id: String,
    /// The client identifier on this node.
    local_id: String,
    /// The mark of messages if both clusters have the same name.
    own_mark: String,
    outward: Vec<(String, QoS)>,
    inward: Vec<(String, QoS)>,
    /// Whether the other broker accepts the bridge bit, as far as is known.
    bridge_bit: bool,
    /// Whether the bridge has been connected before.
    begun: bool,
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
    #[error("the other broker does not know the bridge bit of 3.1.1")]
    NoBridgeBit,
    #[error("the other broker did not answer CONNECT with CONNACK")]
    NoConnAck,
    #[error(
        "both brokers are of a cluster called {0:?}: give one of them another --cluster-name, or messages that come back \
         cannot be told from new ones"
    )]
    SameCluster(String),
    #[error("this node refuses the bridge: {0:?}")]
    RefusedHere(ReasonCode),
    #[error("the connection to {0} is lost: {1}")]
    Lost(&'static str, io::Error),
    #[error(transparent)]
    Relay(#[from] RelayError),
}

fn lost(error: io::Error) -> RunError {
    RunError::Lost("the other broker", error)
}

fn lost_here(error: io::Error) -> RunError {
    RunError::Lost("this node", error)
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

impl Bridge {
    /// Creates a bridge that is not connected yet.
    pub fn new(config: BridgeConfig, node: Node) -> Result<Bridge, RemoteError> {
        let plain = |name: &str| name.replace(|c: char| !c.is_ascii_alphanumeric() && !"-.".contains(c), "-");
        let default_id = || format!("bridge-{}-{}", config.name, plain(&node.name));
        let pick = |goes: fn(&BridgeTopic) -> bool, name: fn(&BridgeTopic) -> String| {
            let topics = config.topics.iter().filter(|topic| goes(topic));
            topics.map(|topic| (name(topic), topic.qos)).collect()
        };
        Ok(Bridge {
            remote: Remote::new(&config)?,
            password: password(&config)?,
            client_id: config.client_id.clone().unwrap_or_else(default_id),
            local_id: format!("{BRIDGE_CLIENTS}{}/{}", config.name, node.name),
            own_mark: format!("{}/{:016x}", node.cluster, getrandom::u64().unwrap_or_default()),
            outward: pick(|topic| topic.out, BridgeTopic::local),
            inward: pick(|topic| topic.into, BridgeTopic::remote),
            bridge_bit: config.version == ProtocolVersion::V311,
            begun: false,
            config,
            node,
        })
    }

    /// Runs the bridge until the task is aborted.
    pub async fn run(mut self) {
        let name = self.config.name.clone();
        if let Err(error) = self.open_session().await {
            tracing::error!(bridge = name, "{error}: raise the limit in this message, and restart the node");
        }
        let mut wait = RETRY_MIN;
        loop {
            let began = Instant::now();
            let Err(error) = self.connect_and_relay().await;
            self.node.metrics.up.with_label_values(&[&name]).set(0);
            if matches!(error, RunError::NoBridgeBit) {
                self.bridge_bit = false;
                continue;
            }
            if began.elapsed() > RETRY_MAX {
                wait = RETRY_MIN;
            }
            tracing::warn!(bridge = name, retry_in = ?wait, "{error}; the bridge tries again: check [[bridge]] and the other broker");
            tokio::time::sleep(wait).await;
            wait = RETRY_MAX.min(wait * 2);
        }
    }

    /// Creates the bridge's session on this node. From here on it keeps messages for the other broker, whether or not
    /// that can be reached.
    async fn open_session(&self) -> Result<(), RunError> {
        if self.outward.is_empty() {
            return Ok(());
        }
        let mut local = self.connect_local(RECEIVE_MAXIMUM, QoS::ExactlyOnce).await?;
        loop {
            let frame = local.ask(&[]).await.map_err(lost_here)?;
            if matches!(codec::decode(&frame, LOCAL_VERSION), Ok(Packet::SubAck(_))) {
                return Ok(());
            }
        }
    }

    async fn connect_and_relay(&mut self) -> Result<Infallible, RunError> {
        let opening = tokio::time::timeout(CONNECT_MAX, self.connect_remote());
        let (mut remote, accepted) = opening.await.unwrap_or(Err(RunError::Silent))?;
        self.begun = true;
        let local = self.connect_local(accepted.receive_maximum, accepted.maximum_qos).await?;
        // If this node refuses a message, it closes the local connection, and the message would come again on the next
        // one.
        let limits = self.node.broker.context.limits();
        let Capabilities { max_qos, retain_available, .. } = limits.capabilities;
        let here = Here { max_packet_size: limits.max_packet_size, retain: retain_available };
        let subscribe = subscribe(&self.inward, max_qos, accepted.peer.version);
        remote.output.extend_from_slice(&subscribe.unwrap_or_default());
        self.node.metrics.up.with_label_values(&[&self.config.name]).set(1);
        tracing::info!(bridge = self.config.name, address = self.config.address, "bridge connected");
        let (outward, inward) = (Topics::outward(&self.config.topics), Topics::inward(&self.config.topics));
        let mut peer = accepted.peer;
        let cluster = match peer.cluster.as_ref() == Some(&self.node.cluster) {
            true => {
                peer.cluster = None;
                self.own_mark.clone()
            }
            false => self.node.cluster.clone(),
        };
        let relay = Relay::new(outward, inward, cluster, peer, here);
        self.relay(relay, remote, local, accepted.keep_alive).await
    }

    /// Opens the connection to the other broker, up to CONNACK.
    async fn connect_remote(&self) -> Result<(PacketStream, Accepted), RunError> {
        let limits = self.node.broker.context.limits();
        let version = self.version().await.map_err(RunError::Unreachable)?;
        let stream = self.remote.connect().await.map_err(RunError::Unreachable)?;
        let mut remote = PacketStream::new(stream, limits.max_packet_size);
        let connect = Connect {
            version,
            // After a restart the node does not know which messages are unacknowledged there, and would mistake their
            // packet identifiers for those of new messages. But messages that wait there for the bridge must not be
            // lost.
            clean_start: !self.begun && self.inward.is_empty(),
            keep_alive_secs: u16::try_from(self.config.keep_alive.as_secs()).unwrap_or(u16::MAX),
            client_id: &self.client_id,
            will: None,
            username: self.config.username.as_deref(),
            password: self.password.as_deref(),
            properties: PropertySet {
                session_expiry_interval_secs: Some(SESSION_SECS),
                receive_maximum: Some(limits.session.receive_maximum),
                maximum_packet_size: NonZeroU32::new(limits.max_packet_size),
                user_properties: vec![(BRIDGE_MARK, &self.node.cluster)],
                ..PropertySet::EMPTY
            }
            .into(),
        };
        let mut frame = encode(&Packet::Connect(Box::new(connect)), version);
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
        let accepted = Accepted::of(&connack, version, self.config.keep_alive);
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
            let remote = PacketStream::new(self.remote.connect().await?, max_packet_size);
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
        let answer = remote.ask(&encode(&Packet::Connect(Box::new(connect)), version)).await?;
        let goodbye = Disconnect { reason: ReasonCode::Success, properties: Properties::NONE };
        remote.output.extend_from_slice(&encode(&Packet::Disconnect(goodbye), version));
        // A broker without 5.0 may answer anything. That means no.
        let says_so =
            |packet: Packet<'_>| matches!(packet, Packet::ConnAck(connack) if mark(&connack).is_some());
        let is_rumormq = codec::decode(&answer, version).is_ok_and(says_so);
        remote.progress(false).await?;
        Ok(is_rumormq)
    }

    /// Opens the connection to this node, up to CONNACK. Its output has the SUBSCRIBE.
    async fn connect_local(
        &self,
        receive_maximum: NonZeroU16,
        maximum_qos: QoS,
    ) -> Result<PacketStream, RunError> {
        let mut local = PacketStream::new(Box::new(pipe::connect(&self.node.broker)), u32::MAX);
        let connect = Connect {
            version: LOCAL_VERSION,
            clean_start: false,
            keep_alive_secs: 0,
            client_id: &self.local_id,
            will: None,
            username: None,
            password: None,
            properties: PropertySet {
                session_expiry_interval_secs: Some(u32::MAX),
                receive_maximum: Some(receive_maximum),
                ..PropertySet::EMPTY
            }
            .into(),
        };
        let connect = encode(&Packet::Connect(Box::new(connect)), LOCAL_VERSION);
        let answer = local.ask(&connect).await.map_err(lost_here)?;
        match codec::decode(&answer, LOCAL_VERSION) {
            Ok(Packet::ConnAck(connack)) if connack.reason == ReasonCode::Success => {}
            Ok(Packet::ConnAck(connack)) => return Err(RunError::RefusedHere(connack.reason)),
            _ => return Err(RunError::RefusedHere(ReasonCode::ProtocolError)),
        }
        let subscribe = subscribe(&self.outward, maximum_qos, LOCAL_VERSION);
        local.output.extend_from_slice(&subscribe.unwrap_or_default());
        Ok(local)
    }

    /// Passes packets on until a connection breaks.
    async fn relay(
        &self,
        mut relay: Relay,
        mut remote: PacketStream,
        mut local: PacketStream,
        keep_alive: Duration,
    ) -> Result<Infallible, RunError> {
        let mut heard = Instant::now();
        let mut pings = tokio::time::interval(keep_alive);
        pings.tick().await;
        loop {
            let held_until = relay.poll_held(Instant::now());
            remote.output.extend_from_slice(&std::mem::take(&mut relay.to_remote));
            local.output.extend_from_slice(&std::mem::take(&mut relay.to_local));
            self.node.metrics.count(&self.config.name, std::mem::take(&mut relay.counts));
            let (read_remote, read_local) =
                (local.output.len() < BACKLOG_MAX, remote.output.len() < BACKLOG_MAX);
            tokio::select! {
                progress = remote.progress(read_remote) => if progress.map_err(lost)? == Progress::Read {
                    heard = Instant::now();
                    while let Some(frame) = remote.next_frame().map_err(lost)? {
                        relay.handle_remote(&frame, Instant::now())?;
                    }
                },
                progress = local.progress(read_local) => if progress.map_err(lost_here)? == Progress::Read {
                    while let Some(frame) = local.next_frame().map_err(lost_here)? {
                        relay.handle_local(&frame, Instant::now())?;
                    }
                },
                // Messages that were held back may be passed on now.
                () = tokio::time::sleep_until(held_until.unwrap_or(heard).into()), if held_until.is_some() => {}
                _ = pings.tick() => {
                    if heard.elapsed() > keep_alive * 3 / 2 {
                        return Err(RunError::Silent);
                    }
                    relay.ping();
                }
            }
        }
    }
}
