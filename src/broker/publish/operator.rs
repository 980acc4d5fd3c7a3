//! Publishes of an operator. They are like those of a client, but the ACL does not apply.

use std::future::poll_fn;
use std::sync::Arc;
use std::task::Poll;
use std::time::Duration;

use rumormq_access::Identity;
use rumormq_machine::clock;
use rumormq_mqtt::codec;
use rumormq_mqtt::codec::packet::{PacketId, ProtocolVersion, Publish, QoS, ReasonCode};
use rumormq_mqtt::message::Message;
use rumormq_rules::RowOrigin;
use rumormq_session::Session;

use super::PublishPipeline;
use super::distribution::PublisherAwaitingAck;
use super::submit::{PublishRejection, PublishSource};
use crate::broker::client::{AttachedConnection, Client, ConnectionSignal};
use crate::broker::context::FlushAndMetricsBatch;
use crate::broker::record::SessionRecord;

/// Longest time to wait for the acknowledgement.
const OPERATOR_PUBLISH_ACK_TIMEOUT: Duration = Duration::from_secs(10);

/// The result of an operator's publish.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Published {
    /// Whether there is a subscriber, on this node or another.
    pub matched: bool,
    /// Whether a client would have got its acknowledgement by now. For QoS 0, always true.
    pub acknowledged: bool,
}

/// The reason why a message was not published.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Unpublished {
    /// The QoS is higher than the node allows.
    #[error("the node accepts no QoS above {0} (max_qos)")]
    QoS(u8),
    /// The node does not allow retained messages.
    #[error("the node accepts no retained messages (retain_available)")]
    Retain,
    /// The payload is marked as text, but is not valid UTF-8.
    #[error("the payload is not UTF-8, and payload_format_indicator says that it is")]
    PayloadFormat,
    /// The packet would be too large for any client to send.
    #[error("the packet would have more than {0} bytes, which is the node's limit (max_packet_size)")]
    TooLarge(u32),
    /// Nobody may publish to the topic, or a rule cannot rename it.
    #[error("this topic cannot be published to")]
    Topic,
    /// The topic belongs to the broker.
    #[error("topics below $SYS are reserved for the broker")]
    SystemTopic,
    /// There is no room for another delayed message.
    #[error(
        "there are as many delayed messages as the limits allow (max_delayed_messages, max_delayed_bytes)"
    )]
    DelayedFull,
    /// The node cannot keep the message: its disk fails, a node with a subscriber cannot be reached and its buffer is
    /// full, or no further retained message fits. The metric `messages_dropped_total` counts it as `disk_full`,
    /// `forward_full` or `retained_full`.
    #[error(
        "the node cannot keep it: its disk fails, or it has no room for retained messages or for a node that cannot be reached"
    )]
    ForwardFull,
}

/// Like [`Unpublished`], but distinguishes the causes of [`Unpublished::ForwardFull`]. `Unpublished` is released
/// API that programs match exhaustively, so it cannot get another variant.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum DetailedPublishError {
    /// Any other reason.
    #[error(transparent)]
    Other(#[from] Unpublished),
    /// The message is retained, delayed or for a persistent session, and the disk fails.
    #[error("the node's disk is full or fails, and the message would have to be stored")]
    DiskFull,
    /// A node with a subscriber cannot be reached.
    #[error(
        "a node that wants it cannot be reached, and its buffer here is full (forward_overflow = \"refuse\")"
    )]
    ForwardFull,
    /// The message is to be retained, and does not fit.
    #[error("there is no room to retain it (max_retained_messages, max_retained_bytes)")]
    RetainedFull,
}

impl From<DetailedPublishError> for Unpublished {
    fn from(error: DetailedPublishError) -> Unpublished {
        if let DetailedPublishError::Other(other) = error { other } else { Unpublished::ForwardFull }
    }
}

impl PublishPipeline {
    /// Publishes a message for an operator. Waits until a client would get its acknowledgement.
    pub async fn publish_for_operator(&self, message: Message) -> Result<Published, DetailedPublishError> {
        self.check_message(&message)?;
        self.publish_all(&[(&message, None)]).await.map(|(_, published)| published)
    }

    /// Publishes the messages of a sink, up to the first that is refused. Each comes with the client and the SQL rules
    /// that caused it. Returns the number published, or 0 unless all of those were acknowledged.
    pub async fn publish_sink_messages(
        &self,
        messages: Vec<&(Message, RowOrigin)>,
    ) -> Result<usize, DetailedPublishError> {
        let messages: Vec<_> = messages.into_iter().map(|(message, cause)| (message, Some(cause))).collect();
        self.publish_all(&messages)
            .await
            .map(|(count, published)| if published.acknowledged { count } else { 0 })
    }

    /// Publishes messages up to the first that is refused, and waits for their acknowledgements. Returns their number.
    async fn publish_all(
        &self,
        messages: &[(&Message, Option<&RowOrigin>)],
    ) -> Result<(usize, Published), DetailedPublishError> {
        // This client belongs to no connection, and is not in the registry.
        let record = SessionRecord { identity: Identity::NODE, ..SessionRecord::default() };
        let client = Arc::new(Client::new("", Session::new(self.context.limits().session.clone()), record));
        let signal = Arc::new(ConnectionSignal::default());
        let epoch = client
            .lock()
            .attach(AttachedConnection { signal: signal.clone(), ..AttachedConnection::default() });
        let deadline = tokio::time::Instant::now() + OPERATOR_PUBLISH_ACK_TIMEOUT;
        if messages.iter().any(|(message, _)| message.qos > QoS::AtMostOnce) {
            let caught_up = poll_fn(|cx| {
                signal.waker.register(cx.waker());
                if self.route_barrier.wait_until_caught_up(&signal) { Poll::Pending } else { Poll::Ready(()) }
            });
            // Wait for missing routes of peers, but no longer than a client's publish would.
            let _ = tokio::time::timeout_at(deadline, caught_up).await;
        }
        let (mut batch, mut count, mut matched) = (FlushAndMetricsBatch::new(clock::now()), 0, false);
        let submitted = messages.iter().try_for_each(|(message, cause)| {
            matched |= self.submit_as(&client, epoch, message, *cause, &mut batch)?;
            count += 1;
            Ok(())
        });
        batch.finish(&self.context.metrics);
        drop(batch);
        submitted.or_else(|error: DetailedPublishError| if count > 0 { Ok(()) } else { Err(error) })?;
        let acknowledged = poll_fn(|cx| {
            signal.waker.register(cx.waker());
            let mut state = client.lock();
            // With this flag, the task that confirms or stores the publish wakes this one.
            state.throttled = true;
            match state.session.owed_ack_count() == 0 && state.gated.is_none() {
                // A write has failed. A client would be disconnected without its acknowledgement.
                _ if signal.closing().is_some() => Poll::Ready(false),
                true => Poll::Ready(true),
                false => Poll::Pending,
            }
        });
        let acknowledged = tokio::time::timeout_at(deadline, acknowledged).await.unwrap_or(false);
        Ok((count, Published { matched, acknowledged }))
    }

    /// Checks an operator's message against the node's limits for QoS, the retain flag and the packet size.
    pub fn check_message(&self, message: &Message) -> Result<(), Unpublished> {
        let limits = self.context.limits();
        let capabilities = &limits.capabilities;
        if message.qos > capabilities.max_qos {
            return Err(Unpublished::QoS(capabilities.max_qos as u8));
        }
        if message.retain && !capabilities.retain_available {
            return Err(Unpublished::Retain);
        }
        let max_packet_size = limits.max_packet_size;
        let packet = Publish {
            dup: false,
            qos: message.qos,
            retain: message.retain,
            topic: rumormq_mqtt::topic::Topic::new(message.topic()).ok(),
            packet_id: None,
            properties: message.properties(),
            payload: message.payload(),
        };
        let head = codec::encode_publish_head(&packet, ProtocolVersion::V500, &mut Vec::new());
        match head.is_ok_and(|head| head.frame_len <= max_packet_size as usize) {
            true => Ok(()),
            false => Err(Unpublished::TooLarge(max_packet_size)),
        }
    }

    /// Submits the message. Returns whether there is a subscriber.
    fn submit_as(
        &self,
        client: &Arc<Client>,
        epoch: u64,
        message: &Message,
        cause: Option<&RowOrigin>,
        batch: &mut FlushAndMetricsBatch,
    ) -> Result<bool, DetailedPublishError> {
        let publisher = PublisherAwaitingAck { client, epoch, packet_id: PacketId::MIN };
        let publisher = (message.qos > QoS::AtMostOnce).then_some(&publisher);
        let source = PublishSource::Operator { client, publisher, cause };
        let result = message.with_application(|application| self.submit(source, *application, batch));
        result.ok_or(Unpublished::Topic)?.map_err(|rejection| match rejection {
            PublishRejection::DiskFull => DetailedPublishError::DiskFull,
            PublishRejection::ForwardFull => DetailedPublishError::ForwardFull,
            PublishRejection::RetainedFull => DetailedPublishError::RetainedFull,
            PublishRejection::Refused(ReasonCode::NotAuthorized) => Unpublished::SystemTopic.into(),
            PublishRejection::Refused(ReasonCode::PayloadFormatInvalid) => Unpublished::PayloadFormat.into(),
            PublishRejection::Refused(ReasonCode::QuotaExceeded) => Unpublished::DelayedFull.into(),
            PublishRejection::Refused(_) | PublishRejection::Forbidden => Unpublished::Topic.into(),
        })
    }
}
