//! The edge's end of its link: the box's secret, the grant that it last had, and the connection up to CONNACK.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use rumormq_access::edge::{EdgeTopics, edge_session_client_id};
use rumormq_access::lane::EdgePriorityLane;
use rumormq_access::token_text::new_secret;
use rumormq_machine::spawn_blocking;
use rumormq_mqtt::codec::encode_or_empty;
use rumormq_mqtt::codec::packet::{
    ConnAck, Connect, Packet, Properties, PropertySet, ProtocolVersion, Publish, QoS,
};
use rumormq_mqtt::topic::Topic;
use rumormq_storage::store::DataDir;
use serde::{Deserialize, Serialize};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::sync::watch;

use super::dialer::HubDialer;
use super::token::EdgeToken;
use super::{EdgeControlMessage, EdgeSelfReport};
use crate::broker::{
    BRIDGE_KEEP_ORDER_PROPERTY, EDGE_COMPRESSION_PROPERTY, EDGE_CONTROL_TOPIC, EDGE_GRANT_PROPERTY,
    EDGE_URGENT_SESSION_PROPERTY, Limits,
};
use crate::net::compression::{COMPRESSED_STREAM_FIRST_BYTE, CompressibleStream};
use crate::net::packet_stream::PacketStream;

/// The time between two pings. Proxies such as nginx close a connection that is silent for a minute.
pub const UPLINK_KEEP_ALIVE: Duration = Duration::from_secs(30);
const EDGE_STATE_FILE_NAME: &str = "edge.json";

/// The edge's end of the link.
pub struct Uplink {
    token: EdgeToken,
    dialer: HubDialer,
    dir: Arc<DataDir>,
    saved: EdgeStateFile,
    topics: watch::Sender<EdgeTopics>,
    report: EdgeSelfReport,
}

/// The content of the file `edge.json`. A later version adds fields, which this one ignores.
#[derive(Clone, Serialize, Deserialize)]
struct EdgeStateFile {
    /// The secret of the token with which the box enrols. Another token makes it a new box.
    token: String,
    secret: String,
    starts: u64,
    topics: EdgeTopics,
}

impl Uplink {
    /// Reads the box's secret, or makes one. That is on disk before the hub can hear of it, so an enrolment whose answer is
    /// lost can be repeated. Returns `None` for a node that is no edge. It blocks.
    pub fn open(token: Option<EdgeToken>, dir: Arc<DataDir>) -> Result<Option<Uplink>, String> {
        let path = dir.path().join(EDGE_STATE_FILE_NAME);
        let former = match dir.files().read(EDGE_STATE_FILE_NAME) {
            Ok(content) => Some(serde_json::from_slice::<EdgeStateFile>(&content).map_err(|_| {
                format!("{} is damaged: remove it, and give the edge node a new enrolment token with `rumormq edges add --replace`", path.display())
            })?),
            Err(error) if error.kind() == io::ErrorKind::NotFound => None,
            Err(error) => return Err(format!("cannot read {}: {error}", path.display())),
        };
        let Some(token) = token else {
            // It would acknowledge messages for its hub, and never send them.
            let advice = || {
                format!(
                    "this node is an edge: give --edge-token-file, or remove {} to end that",
                    path.display()
                )
            };
            return former.map_or(Ok(None), |_| Err(advice()));
        };
        let saved = match former.filter(|former| former.token == token.secret) {
            Some(former) => EdgeStateFile { starts: former.starts + 1, ..former },
            None => EdgeStateFile {
                token: token.secret.clone(),
                secret: new_secret()?,
                starts: 0,
                topics: token.topics.clone(),
            },
        };
        saved.write(&dir)?;
        let start = (saved.starts, getrandom::u32().unwrap_or_default());
        let report = EdgeSelfReport { version: env!("CARGO_PKG_VERSION").to_owned(), start, waiting: 0 };
        let (dialer, topics) = (HubDialer::new(&token)?, watch::Sender::new(saved.topics.clone()));
        Ok(Some(Uplink { token, dialer, dir, saved, topics, report }))
    }

    /// Returns the topics of the last grant, and of later ones.
    pub fn topics(&self) -> watch::Receiver<EdgeTopics> {
        self.topics.subscribe()
    }

    /// Returns the address of the last attempt.
    pub fn address(&self) -> String {
        self.dialer.address().clone().into()
    }

    /// Has the next attempt take another address, because the node at this one does not answer.
    pub fn leave_address(&mut self) {
        self.dialer.leave_address();
    }

    /// Returns whether the next attempt takes the address of the last one.
    pub fn repeats_address(&self) -> bool {
        self.dialer.repeats_address()
    }

    /// Connects to an address of the hub. Returns the connection, and the answer to CONNECT. `diverts` says that the urgent
    /// session there has the subscriptions of the last grant.
    pub async fn connect(
        &mut self,
        lane: EdgePriorityLane,
        diverts: bool,
        limits: &Limits,
    ) -> io::Result<(PacketStream, Bytes)> {
        let id = edge_session_client_id(&self.token.name, lane);
        let checksum = self.saved.topics.urgent_checksum();
        let urgent = diverts.then_some((EDGE_URGENT_SESSION_PROPERTY, &*checksum));
        let password = format!("{}.{}", self.saved.secret, self.token.secret);
        let connect = Connect {
            version: ProtocolVersion::V500,
            clean_start: false,
            keep_alive_secs: UPLINK_KEEP_ALIVE.as_secs() as u16,
            client_id: &id,
            will: None,
            username: Some(&id),
            password: Some(password.as_bytes()),
            properties: PropertySet {
                receive_maximum: Some(limits.session.receive_maximum),
                user_properties: [BRIDGE_KEEP_ORDER_PROPERTY, EDGE_COMPRESSION_PROPERTY]
                    .into_iter()
                    .chain(urgent)
                    .collect(),
                ..PropertySet::EMPTY
            }
            .into(),
        };
        let mut stream = CompressibleStream::new(self.dialer.connect().await?);
        stream
            .write_all(&encode_or_empty(&Packet::Connect(Box::new(connect)), ProtocolVersion::V500))
            .await?;
        stream.flush().await?;
        let mut received = &[stream.read_u8().await?][..];
        if received == [COMPRESSED_STREAM_FIRST_BYTE] {
            stream.enable_compression(std::mem::take(&mut received))?;
        }
        let mut stream = PacketStream::new(Box::new(stream), limits.max_packet_size).after(received);
        let answer = stream.ask(&[]).await?;
        Ok((stream, answer))
    }

    /// Takes over the grant in a CONNACK. Returns whether it differs from the last one.
    pub async fn adopt(&mut self, connack: &ConnAck<'_>) -> io::Result<bool> {
        let granted =
            connack.properties.user_properties.iter().find(|(name, _)| *name == EDGE_GRANT_PROPERTY);
        let topics: Option<EdgeTopics> = granted.and_then(|(_, topics)| serde_json::from_str(topics).ok());
        let topics =
            topics.ok_or_else(|| io::Error::other("the broker there is no hub: it gives no grant"))?;
        topics.check().map_err(|reason| io::Error::other(format!("its grant is not valid: {reason}")))?;
        self.dialer.keep_address();
        if topics == self.saved.topics {
            return Ok(false);
        }
        // A restart with the former grant would drop the messages of new topics.
        let (saved, dir) = (EdgeStateFile { topics, ..self.saved.clone() }, self.dir.clone());
        self.saved =
            spawn_blocking(move || saved.write(&dir).map(|()| saved)).await?.map_err(io::Error::other)?;
        self.topics.send_replace(self.saved.topics.clone());
        Ok(true)
    }

    /// Returns a PUBLISH with the box's report. Unless the connection `is_new`, it is empty if nothing has changed.
    pub fn report(&mut self, waiting: usize, is_new: bool) -> Vec<u8> {
        if std::mem::replace(&mut self.report.waiting, waiting as u64) == waiting as u64 && !is_new {
            return Vec::new();
        }
        let publish = Publish {
            dup: false,
            qos: QoS::AtMostOnce,
            retain: false,
            topic: Topic::new(EDGE_CONTROL_TOPIC).ok(),
            packet_id: None,
            properties: Properties::NONE,
            payload: &EdgeControlMessage::Report(self.report.clone()).encode(),
        };
        encode_or_empty(&Packet::Publish(publish), ProtocolVersion::V500)
    }
}

impl EdgeStateFile {
    fn write(&self, dir: &DataDir) -> Result<(), String> {
        dir.replace(EDGE_STATE_FILE_NAME, &serde_json::to_vec(self).expect("texts are JSON"))
            .map_err(|error| error.to_string())
    }
}
