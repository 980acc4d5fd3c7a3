//! The [events](rumormq_machine::event) in the life of an acknowledged message.

use rumormq_machine::event::{self, Event, TARGET};
use rumormq_mqtt::message::PublishId;

use super::{BacklogReceiver, BacklogRemovalReason, CountedPublishIds, LossReason};

/// A change in the custody of messages.
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "each variant describes its fields")]
pub enum MessageEvent {
    /// A message gets its publish identifier, by which later events name it. The checksum is that of its payload.
    Named { publish: PublishId, topic: String, crc32: u32 },
    /// A session has taken a message, to send it now or later.
    Added { publish: PublishId, receiver: NamedReceiver, from: MessageWay },
    /// Messages enter the stream to the node `to`.
    Forwarded { publishes: CountedPublishIds, to: String },
    /// The node `to` has let this one delete messages from a stream to it.
    Released { publishes: CountedPublishIds, to: String },
    /// A backlog drops a message that is not owed any more. The origin 0 stands for this node.
    Obsolete { publish: PublishId, why: Obsolescence },
    /// Messages that were kept for a receiver leave this node.
    Removed { why: BacklogRemovalReason, receiver: NamedReceiver, publishes: CountedPublishIds },
    /// A loss is [unknown](super::UnknownLoss). Its notice has the key `notice`.
    MayBeLost { why: LossReason, receiver: NamedReceiver, notice: String },
    /// The notice of an unknown loss has turned out to be void.
    NoticeWithdrawn { notice: String },
}

/// The way on which a message has come to a session.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MessageWay {
    /// From a publisher on this node, or in the stream of its origin.
    Route,
    /// As the early copy of an urgent publish.
    Ahead,
    /// From the table of retained messages.
    Retained,
    /// As the choice of a shared subscription.
    Shared,
    /// From its origin, after the session has moved or was continued from a replica.
    CatchUp,
    /// From another copy of the session.
    Merge,
}

/// The reason why a backlog drops a message without a report.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Obsolescence {
    /// Its Message Expiry Interval has passed.
    Expired,
    /// A newer message of its `latest_only` topic waits.
    Replaced,
}

/// A [`BacklogReceiver`] as text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NamedReceiver {
    /// The kind, such as `client`, `group`, `sink` or `node`.
    pub kind: &'static str,
    /// The client identifier, or the name of any other receiver.
    pub name: String,
}

impl From<BacklogReceiver<'_>> for NamedReceiver {
    fn from(receiver: BacklogReceiver<'_>) -> NamedReceiver {
        NamedReceiver { kind: receiver.kind(), name: receiver.to_string() }
    }
}

impl MessageEvent {
    /// Emits [`MessageEvent::Named`].
    #[inline(always)]
    pub fn named(publish: PublishId, topic: &str, payload: &[u8]) {
        event::emit_frequent(|| MessageEvent::Named {
            publish,
            topic: topic.to_owned(),
            crc32: crc32fast::hash(payload),
        });
    }

    /// Emits [`MessageEvent::Added`], if the message has a publish identifier.
    #[inline(always)]
    pub fn added(receiver: BacklogReceiver<'_>, publish: impl FnOnce() -> Option<(PublishId, MessageWay)>) {
        event::emit_all_frequent(|| {
            publish().map(|(publish, from)| MessageEvent::Added { publish, receiver: receiver.into(), from })
        });
    }

    /// Emits [`MessageEvent::Forwarded`].
    #[inline(always)]
    pub fn forwarded(to: &str, publishes: impl FnOnce() -> CountedPublishIds) {
        event::emit_frequent(|| MessageEvent::Forwarded { publishes: publishes(), to: to.to_owned() });
    }

    /// Emits [`MessageEvent::Released`], unless there are no messages.
    #[inline(always)]
    pub fn released(to: &str, publishes: impl FnOnce() -> CountedPublishIds) {
        event::emit_all_frequent(|| {
            let publishes = publishes();
            (publishes.count() > 0).then(|| MessageEvent::Released { publishes, to: to.to_owned() })
        });
    }

    /// Emits [`MessageEvent::Obsolete`], if the message has a publish identifier.
    #[inline(always)]
    pub fn obsolete(why: Obsolescence, publish: impl FnOnce() -> Option<PublishId>) {
        event::emit_all_frequent(|| publish().map(|publish| MessageEvent::Obsolete { publish, why }));
    }
}

impl Event for MessageEvent {
    fn log(&self) {
        let one = |publish: &PublishId| CountedPublishIds::one(Some(*publish));
        match self {
            MessageEvent::Named { publish, topic, crc32 } => {
                tracing::trace!(target: TARGET, publish = %one(publish), topic, crc32, "a publish has its number")
            }
            MessageEvent::Added { publish, receiver: NamedReceiver { kind, name: receiver }, from } => {
                tracing::trace!(target: TARGET, kind, %receiver, publish = %one(publish), ?from, "a session takes a message")
            }
            MessageEvent::Forwarded { publishes, to } => {
                tracing::trace!(target: TARGET, to, %publishes, "a stream takes messages")
            }
            MessageEvent::Released { publishes, to } => {
                tracing::trace!(target: TARGET, to, %publishes, "a stream releases messages")
            }
            MessageEvent::Obsolete { publish, why } => {
                tracing::trace!(target: TARGET, publish = %one(publish), ?why, "a message is obsolete")
            }
            MessageEvent::Removed { publishes, .. } if publishes.count() == 0 => {}
            MessageEvent::Removed { why, receiver: NamedReceiver { kind, name: receiver }, publishes } => {
                let ((exit, reason), messages) = (why.labels(), publishes.count());
                if why.is_loss() {
                    let certain = matches!(why, BacklogRemovalReason::Loss(_));
                    tracing::debug!(target: TARGET, exit, reason, certain, kind, %receiver, messages, %publishes, "messages are lost")
                } else {
                    tracing::trace!(target: TARGET, exit, reason, kind, %receiver, messages, %publishes, "messages leave their place")
                }
            }
            MessageEvent::MayBeLost { why, receiver: NamedReceiver { kind, name: receiver }, notice } => {
                let reason = why.label();
                tracing::debug!(target: TARGET, exit = "unknown", reason, kind, receiver, notice, "messages may be lost")
            }
            MessageEvent::NoticeWithdrawn { notice } => {
                tracing::debug!(target: TARGET, withdrawn = notice, "a notice of a loss is withdrawn")
            }
        }
    }
}
