//! A client's connection, which reads and writes packets.

use std::io;
use std::num::NonZeroU16;
use std::time::Duration;

use bytes::{Buf, BytesMut};
use rumormq::net::packet_stream::Stream;
use rumormq_machine::socket;
use rumormq_mqtt::codec::packet::{
    Connect, Disconnect, Packet, PacketId, Properties, PropertySet, ProtocolVersion, Publish, QoS,
    ReasonCode, RetainHandling, Subscribe, SubscriptionOptions,
};
use rumormq_mqtt::codec::{self, DecodeError, EncodeError};
use tokio::io::{AsyncReadExt, AsyncWriteExt, ReadHalf, WriteHalf, split};
use tokio::time::{Interval, MissedTickBehavior, interval, timeout};
use tokio_rustls::rustls::pki_types::ServerName;

use super::plan::BenchPlan;

/// Buffer space for one read.
const READ_BUFFER_BYTES: usize = 64 * 1024;
/// Buffer space for one read on an idle connection.
const IDLE_READ_BUFFER_BYTES: usize = 512;
/// The largest packet that a broker may send.
const INCOMING_PACKET_BYTES_MAX: u32 = 268_435_460;
/// Longest time for connecting, and for an answer.
const BROKER_RESPONSE_TIMEOUT: Duration = Duration::from_secs(30);
/// The longest Keep Alive, so that pings add no load. Some brokers refuse clients that have none.
const KEEP_ALIVE_SECS: u16 = u16::MAX;

/// Why a client stopped early.
#[derive(Debug, thiserror::Error)]
pub enum BenchClientError {
    /// The client cannot connect.
    #[error("cannot connect to {0}: {1}; is a broker listening there?")]
    Connect(String, io::Error),
    /// The broker refused the client.
    #[error("{0} refuses the connection: {1:?}")]
    Refused(String, ReasonCode),
    /// The broker refused the subscription.
    #[error("the subscription to {0:?} is refused: {1:?}")]
    NotSubscribed(String, ReasonCode),
    /// The connection was lost.
    #[error("the connection was lost: {0}")]
    Lost(#[from] io::Error),
    /// The broker ended the connection and gave a reason.
    #[error("the broker ended the connection: {0:?}")]
    Disconnected(ReasonCode),
    /// The broker sent a malformed packet.
    #[error("the broker broke the protocol: {0}")]
    Malformed(#[from] DecodeError),
    /// The broker sent a packet that it must not send.
    #[error("the broker broke the protocol: {0}")]
    Protocol(&'static str),
    /// A packet cannot be encoded.
    #[error("a packet cannot be sent: {0}")]
    Unsendable(#[from] EncodeError),
    /// The broker did not answer.
    #[error("no answer from {0} within 30 s")]
    Silent(String),
}

/// A connection that the broker has accepted.
pub struct BenchConnection {
    read: ReadHalf<Box<dyn Stream>>,
    write: WriteHalf<Box<dyn Stream>>,
    input: BytesMut,
    /// Bytes to be written.
    pub output: Vec<u8>,
    /// Number of bytes in `output` that are written already.
    written: usize,
    /// Whether the transport may still have written bytes in its buffer.
    unflushed: bool,
    read_size: usize,
    pings: Option<Interval>,
    version: ProtocolVersion,
    address: String,
    /// Most unacknowledged messages that the broker accepts.
    pub receive_maximum: u16,
    /// Session Present of its CONNACK.
    pub had_session: bool,
}

impl BenchConnection {
    /// Connects a client to the broker at this address.
    ///
    /// # Errors
    /// The client cannot connect, or the broker refuses it or does not answer.
    pub async fn open(
        plan: &BenchPlan,
        address: &str,
        client_id: &str,
        idle: bool,
    ) -> Result<BenchConnection, BenchClientError> {
        BenchConnection::open_session(plan, address, client_id, idle, true).await
    }

    /// Like [`BenchConnection::open`]. Without `clean_start`, the client goes on with its session.
    pub(super) async fn open_session(
        plan: &BenchPlan,
        address: &str,
        client_id: &str,
        idle: bool,
        clean_start: bool,
    ) -> Result<BenchConnection, BenchClientError> {
        let failed = |error| BenchClientError::Connect(address.to_owned(), error);
        let opening = async {
            let stream = socket::connect_by_name(address).await?;
            let stream: Box<dyn Stream> = match &plan.tls {
                None => Box::new(stream),
                Some(connector) => Box::new(connector.connect(server_name(address)?, stream).await?),
            };
            Ok(stream)
        };
        let stream = timeout(BROKER_RESPONSE_TIMEOUT, opening)
            .await
            .map_err(|_| BenchClientError::Silent(address.to_owned()))?;
        let (read, write) = split(stream.map_err(failed)?);
        let mut connection = BenchConnection {
            read,
            write,
            input: BytesMut::new(),
            output: Vec::new(),
            written: 0,
            unflushed: false,
            read_size: if idle { IDLE_READ_BUFFER_BYTES } else { READ_BUFFER_BYTES },
            pings: None,
            version: plan.version,
            address: address.to_owned(),
            receive_maximum: u16::MAX,
            had_session: false,
        };
        connection.mqtt_handshake(plan, client_id, clean_start).await?;
        Ok(connection)
    }

    async fn mqtt_handshake(
        &mut self,
        plan: &BenchPlan,
        client_id: &str,
        clean_start: bool,
    ) -> Result<(), BenchClientError> {
        let connect = Connect {
            version: plan.version,
            clean_start,
            keep_alive_secs: KEEP_ALIVE_SECS,
            client_id,
            will: None,
            username: plan.username.as_deref(),
            password: plan.password.as_deref(),
            properties: PropertySet {
                receive_maximum: NonZeroU16::new(u16::MAX),
                session_expiry_interval_secs: plan
                    .session_expiry
                    .map(|time| u32::try_from(time.as_secs().max(1)).unwrap_or(u32::MAX)),
                ..PropertySet::EMPTY
            }
            .into(),
        };
        self.append(&Packet::Connect(Box::new(connect)))?;
        let mut accepted = None;
        let address = self.address.clone();
        self.answer(|packet| {
            let Packet::ConnAck(connack) = packet else {
                return Err(BenchClientError::Protocol("its first packet is not a CONNACK"));
            };
            if connack.reason.is_error() {
                return Err(BenchClientError::Refused(address.clone(), connack.reason));
            }
            let properties = &connack.properties;
            accepted = Some((
                properties.receive_maximum,
                properties.server_keep_alive_secs,
                connack.session_present,
            ));
            Ok(true)
        })
        .await?;
        if let Some((receive_maximum, keep_alive, had_session)) = accepted {
            self.had_session = had_session;
            self.receive_maximum = receive_maximum.map_or(u16::MAX, NonZeroU16::get);
            self.pings = keep_alive.or(Some(KEEP_ALIVE_SECS)).filter(|secs| *secs > 0).map(|secs| {
                let mut pings = interval(Duration::from_secs(u64::from(secs)) / 2);
                pings.set_missed_tick_behavior(MissedTickBehavior::Delay);
                pings.reset();
                pings
            });
        }
        Ok(())
    }

    /// Subscribes to these filters, and waits for SUBACK.
    ///
    /// # Errors
    /// The broker refuses the subscription or does not answer.
    pub async fn subscribe(&mut self, filters: &[String], qos: QoS) -> Result<(), BenchClientError> {
        let options = SubscriptionOptions {
            qos,
            no_local: false,
            retain_as_published: false,
            retain_handling: RetainHandling::DoNotSend,
        };
        let subscribe = Subscribe {
            packet_id: PacketId::MIN,
            filters: filters.iter().map(|filter| (filter.as_str(), options)).collect(),
            properties: Properties::NONE,
        };
        self.append(&Packet::Subscribe(subscribe))?;
        self.answer(|packet| match packet {
            Packet::SubAck(suback) => match filters.iter().zip(&suback.reasons).find(|it| it.1.is_error()) {
                Some((filter, reason)) => Err(BenchClientError::NotSubscribed(filter.clone(), *reason)),
                None => Ok(true),
            },
            // Messages may arrive before SUBACK. They are not counted.
            _ => Ok(false),
        })
        .await
    }

    /// Waits for the packet for which `is_answer` returns `true`. Later packets stay in the input.
    pub(super) async fn answer(
        &mut self,
        mut is_answer: impl FnMut(&Packet<'_>) -> Result<bool, BenchClientError>,
    ) -> Result<(), BenchClientError> {
        let waiting = async {
            while !self.handle_until(|packet, _| is_answer(packet))? {
                self.progress().await?;
            }
            Ok(())
        };
        let answered = timeout(BROKER_RESPONSE_TIMEOUT, waiting).await;
        answered.unwrap_or_else(|_| Err(BenchClientError::Silent(self.address.clone())))
    }

    /// Reads or writes, whichever is possible first. Returns whether it has read. No data is lost if the future is
    /// dropped.
    ///
    /// # Errors
    /// The connection has ended.
    pub async fn progress(&mut self) -> Result<bool, BenchClientError> {
        let BenchConnection { read, write, input, output, written, unflushed, pings, .. } = self;
        let (writes, flushes) = (!output.is_empty(), *unflushed);
        let writing = async {
            match writes {
                true => write.write(&output[*written..]).await,
                false => write.flush().await.map(|()| 0),
            }
        };
        let ping = async {
            match pings {
                Some(pings) => pings.tick().await,
                None => std::future::pending().await,
            }
        };
        input.reserve(self.read_size);
        tokio::select! {
            count = read.read_buf(input) => match count? {
                0 => Err(BenchClientError::Lost(io::ErrorKind::UnexpectedEof.into())),
                _ => Ok(true),
            },
            count = writing, if writes || flushes => {
                *unflushed = writes;
                *written += count?;
                if *written >= output.len() {
                    output.clear();
                    *written = 0;
                }
                Ok(false)
            }
            _ = ping => {
                codec::encode(&Packet::PingReq, self.version, INCOMING_PACKET_BYTES_MAX, output)?;
                Ok(false)
            }
        }
    }

    /// Returns whether nothing is left to write.
    pub fn is_written(&self) -> bool {
        self.output.is_empty() && !self.unflushed
    }

    /// Passes each complete packet to `handle`, with the buffer for answers.
    ///
    /// # Errors
    /// The first error. DISCONNECT from the broker is one.
    pub fn handle_input(
        &mut self,
        mut handle: impl FnMut(&Packet<'_>, &mut Vec<u8>) -> Result<(), BenchClientError>,
    ) -> Result<(), BenchClientError> {
        self.handle_until(|packet, output| handle(packet, output).map(|()| false)).map(drop)
    }

    /// Like [`BenchConnection::handle_input`], until `handle` returns `true`. Returns whether it has.
    fn handle_until(
        &mut self,
        mut handle: impl FnMut(&Packet<'_>, &mut Vec<u8>) -> Result<bool, BenchClientError>,
    ) -> Result<bool, BenchClientError> {
        let (mut at, mut is_done) = (0, false);
        while !is_done && let Some(length) = codec::frame_len(&self.input[at..], INCOMING_PACKET_BYTES_MAX)? {
            let Some(frame) = self.input.get(at..at + length) else { break };
            match codec::decode(frame, self.version)? {
                Packet::PingResp => {}
                Packet::Disconnect(disconnect) => {
                    return Err(BenchClientError::Disconnected(disconnect.reason));
                }
                packet => is_done = handle(&packet, &mut self.output)?,
            }
            at += length;
        }
        self.input.advance(at);
        Ok(is_done)
    }

    /// Appends a packet to the output.
    ///
    /// # Errors
    /// The packet cannot be encoded.
    pub fn append(&mut self, packet: &Packet<'_>) -> Result<(), BenchClientError> {
        Ok(codec::encode(packet, self.version, INCOMING_PACKET_BYTES_MAX, &mut self.output)?)
    }

    /// Sends DISCONNECT, and waits until the broker has closed the connection, which frees this side's port at once. Passes
    /// the messages that still arrive to `late`.
    pub(super) async fn leave(mut self, mut late: impl FnMut(&Publish<'_>)) -> Result<(), BenchClientError> {
        self.append(&Packet::Disconnect(Disconnect {
            reason: ReasonCode::Success,
            properties: Properties::NONE,
        }))?;
        let closed = self.answer(|packet| {
            if let Packet::Publish(publish) = packet {
                late(publish);
            }
            Ok(false)
        });
        match closed.await {
            Err(BenchClientError::Lost(_)) if self.output.is_empty() => Ok(()),
            other => other,
        }
    }

    /// Sends DISCONNECT, if that is possible within a second.
    pub async fn close(mut self) {
        let goodbye = Disconnect { reason: ReasonCode::Success, properties: Properties::NONE };
        if self.append(&Packet::Disconnect(goodbye)).is_err() {
            return;
        }
        let writing = async {
            while !self.is_written() && self.progress().await.is_ok() {
                self.input.clear();
            }
        };
        let _ = timeout(Duration::from_secs(1), writing).await;
    }
}

fn server_name(address: &str) -> io::Result<ServerName<'static>> {
    let host = address.rsplit_once(':').map_or(address, |(host, _)| host);
    let host = host.trim_start_matches('[').trim_end_matches(']').to_owned();
    ServerName::try_from(host).map_err(|error| io::Error::new(io::ErrorKind::InvalidInput, error))
}
