//! The one function that is told of each removal of acknowledged messages. It reports losses, and emits an event for each removal.

use std::fmt;

use rumormq_machine::event;
use rumormq_mqtt::topic::SubscriptionFilter;
use strum::IntoStaticStr;

use super::{BlockStore, CountedPublishIds, LossReason, MessageEvent};

/// The reason why acknowledged messages are removed from a backlog or buffer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BacklogRemovalReason {
    /// The receiver, or the node that holds the messages next, has confirmed them.
    Receipt,
    /// The receiver no longer wants the messages, or cannot have them. This is not a loss.
    End(NoLongerOwedReason),
    /// The messages will never arrive.
    Loss(LossReason),
    /// This node will not deliver the messages. It cannot know whether any receiver needed them, or got them elsewhere.
    PossibleLoss(LossReason),
}

/// The reason why messages are not owed to a receiver any more.
#[derive(Clone, Copy, Debug, PartialEq, Eq, IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
pub enum NoLongerOwedReason {
    /// The Message Expiry Interval has passed.
    Expired,
    /// The session has ended: by a clean start, with its connection, or after its expiry interval.
    SessionEnded,
    /// The client no longer has a subscription for the messages, or may not read them.
    Unwanted,
    /// The messages are larger than the client accepts.
    TooLarge,
    /// An operator has discarded the messages.
    Discarded,
}

/// The receiver for which messages were kept.
#[derive(Clone, Copy, Debug)]
pub enum BacklogReceiver<'a> {
    /// The session with this client identifier.
    Client(&'a str),
    /// A shared subscription, or the backlog of a sink.
    Group(&'a SubscriptionFilter),
    /// The readers of the history with this name.
    History(&'a str),
    /// A backlog on another node, under the name that the other node gave it.
    Announced(&'a str),
    /// The subscribers on the node with this name.
    Node(&'a str),
    /// The other broker of the bridge with this name.
    Bridge(&'a str),
    /// The receivers are unknown, because the stored entries cannot be read.
    Unknown,
}

impl BlockStore {
    /// Notes that this node has removed messages that it kept for a receiver. A loss is counted and reported. For other
    /// exits, `publishes` is called only if the log level is trace. The caller may hold any lock.
    #[inline(always)]
    pub fn note_messages_removed(
        &self,
        exit: BacklogRemovalReason,
        receiver: BacklogReceiver<'_>,
        publishes: impl FnOnce() -> CountedPublishIds,
    ) {
        let removed = |publishes| MessageEvent::Removed { why: exit, receiver: receiver.into(), publishes };
        let (BacklogRemovalReason::Loss(reason) | BacklogRemovalReason::PossibleLoss(reason)) = exit else {
            return event::emit_frequent(|| removed(publishes()));
        };
        std::hint::cold_path();
        let publishes = publishes();
        if publishes.count() > 0 {
            self.losses.add(
                (reason, exit == BacklogRemovalReason::Loss(reason)),
                receiver.to_string(),
                &publishes,
            );
            event::emit(|| removed(publishes));
        }
    }
}

impl BacklogRemovalReason {
    /// Returns whether the removal is reported, as a certain or a possible loss.
    pub fn is_loss(self) -> bool {
        matches!(self, BacklogRemovalReason::Loss(_) | BacklogRemovalReason::PossibleLoss(_))
    }

    /// Returns the words for the kind of removal and for its reason.
    pub fn labels(self) -> (&'static str, Option<&'static str>) {
        match self {
            BacklogRemovalReason::Receipt => ("receipt", None),
            BacklogRemovalReason::End(reason) => ("end", Some(reason.into())),
            BacklogRemovalReason::Loss(reason) | BacklogRemovalReason::PossibleLoss(reason) => {
                ("loss", Some(reason.label()))
            }
        }
    }
}

impl BacklogReceiver<'_> {
    pub(super) fn kind(self) -> &'static str {
        match self {
            BacklogReceiver::Client(_) => "client",
            BacklogReceiver::Group(share) if share.share.is_some() => "group",
            BacklogReceiver::Group(_) => "sink",
            BacklogReceiver::History(_) => "history",
            BacklogReceiver::Announced(_) => "backlog",
            BacklogReceiver::Node(_) => "node",
            BacklogReceiver::Bridge(_) => "bridge",
            BacklogReceiver::Unknown => "unknown",
        }
    }
}

impl fmt::Display for BacklogReceiver<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            BacklogReceiver::Client(name)
            | BacklogReceiver::Node(name)
            | BacklogReceiver::Announced(name) => f.write_str(name),
            BacklogReceiver::Group(share) => share.fmt(f),
            BacklogReceiver::History(name) => write!(f, "history {name}"),
            BacklogReceiver::Bridge(name) => write!(f, "bridge {name}"),
            BacklogReceiver::Unknown => f.write_str("the data directory"),
        }
    }
}

#[cfg(test)]
mod tests {
    use rumormq_mqtt::message::PublishId;

    use super::*;

    #[test]
    fn only_a_loss_is_announced_and_it_names_its_receiver_and_publishes() {
        let blocks = BlockStore::default();
        let of = |numbers: &[u64]| -> CountedPublishIds {
            numbers.iter().map(|&number| Some(PublishId { origin: 10, number })).collect()
        };
        let (lost, client) = (BacklogRemovalReason::Loss(LossReason::Budget), BacklogReceiver::Client("c"));
        blocks.note_messages_removed(BacklogRemovalReason::Receipt, client, || of(&[1]));
        blocks.note_messages_removed(BacklogRemovalReason::End(NoLongerOwedReason::Expired), client, || {
            of(&[2])
        });
        blocks.note_messages_removed(lost, BacklogReceiver::Node("n"), CountedPublishIds::default);
        assert_eq!((blocks.losses.take_unreported().len(), blocks.losses.unshared().unseen.messages), (0, 0));
        blocks.note_messages_removed(lost, client, || of(&[3, 4]));
        blocks.note_messages_removed(lost, client, || of(&[5, 9]));
        let [loss] = &blocks.losses.take_unreported()[..] else { panic!("one receiver has one loss") };
        assert_eq!((loss.receiver.as_deref(), &*loss.publishes.to_string()), (Some("c"), "a:3-5 a:9"));
        assert_eq!(blocks.losses.unshared().unseen.messages, 4);
    }
}
