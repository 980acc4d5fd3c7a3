//! Acknowledged messages that will never arrive. Each such loss is reported.

use std::collections::BTreeMap;

use parking_lot::Mutex;
use rumormq_machine::clock::InstantWallConverter;
use serde::{Deserialize, Deserializer, Serialize};
use strum::{IntoStaticStr, VariantArray};

use super::CountedPublishIds;

/// The most receivers that are named at a time. The losses of others are counted without a name.
const LOSS_NAMED_RECEIVERS_MAX: usize = 16;
/// The most bytes of a receiver's name in a report.
const LOSS_RECEIVER_NAME_LEN_MAX: usize = 128;

/// The reason why acknowledged messages are lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "snake_case")]
pub enum LossReason {
    /// A budget of the node was used up.
    Budget,
    /// The limit that the operator has set for one queue or buffer was reached.
    Limit,
    /// The messages had waited for a node or a client for longer than the operator allows.
    Abandoned,
    /// The block with the message bodies is damaged on all nodes, or was only on a node that is lost.
    Damage,
    /// A bridge could not pass the messages on.
    Bridge,
    /// The last member has left the shared subscription for which the messages waited.
    NoMember,
    /// The messages or their session expired while the node was down, according to the node's clock.
    Downtime,
    /// The messages match `local_topics`, so they could not follow their session to another site.
    Site,
    /// The messages' session is lost: no disk and no replica has it.
    Session,
    /// A new or emptied node accepted the messages before it knew the subscriptions of its cluster.
    Unjoined,
    /// Two users had sessions with one client identifier, as on the sides of a partition. The older session held the messages.
    OtherUser,
    /// The messages waited for an edge node whose grant no longer covers their topics, or for longer than the grant
    /// allows.
    Grant,
    /// A node fell silent, and has not come back with its disk. It may have accepted messages behind a partition.
    Isolated,
    /// A node lost power before it had synced or replicated the messages.
    Power,
}

/// The messages that one receiver has lost for one reason.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReceiverLoss {
    /// The cause of the loss.
    pub reason: LossReason,
    /// Whether the messages are certainly lost, and not only [possibly](super::BacklogRemovalReason::PossibleLoss).
    pub is_certain: bool,
    /// The client or node that the messages were for. `None` sums up the receivers that are too many to list.
    pub receiver: Option<String>,
    /// The messages that are lost.
    pub publishes: CountedPublishIds,
}

/// The losses that no operator has confirmed to have seen.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct UnclearedLosses {
    /// The number of messages.
    pub messages: u64,
    /// The time of the last loss, in milliseconds since 1970.
    pub last_ms: u64,
    /// How many of `messages` are only possibly lost. A record stored by release 0.1.1 lacks this field.
    #[serde(deserialize_with = "trailing_field_or_default")]
    pub possible: u64,
}

/// The message losses of one incarnation. All nodes have the report until an operator clears it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LossReport {
    /// The node that has made the report.
    pub node: String,
    /// The total of lost messages, and the time of the last loss.
    pub unseen: UnclearedLosses,
    /// The losses by receiver and reason, for the first `LOSS_NAMED_RECEIVERS_MAX` of them.
    pub named: Vec<LossReportEntry>,
}

/// The part of a report about one receiver and one reason.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LossReportEntry {
    /// The [label](LossReason::label) of the reason.
    pub reason: String,
    /// The beginning of the receiver's name.
    pub receiver: String,
    /// The number of messages.
    pub messages: u64,
}

impl LossReport {
    /// The beginning of the keys of reports in the replicated set.
    pub const PREFIX: &str = "loss/";

    /// Adds further losses.
    pub fn add(&mut self, other: LossReport) {
        let (own, more) = (&mut self.unseen, other.unseen);
        own.messages = own.messages.saturating_add(more.messages);
        own.possible = own.possible.saturating_add(more.possible.min(more.messages));
        own.last_ms = own.last_ms.max(more.last_ms);
        for loss in other.named {
            match self
                .named
                .iter_mut()
                .find(|it| (&it.reason, &it.receiver) == (&loss.reason, &loss.receiver))
            {
                Some(known) => known.messages = known.messages.saturating_add(loss.messages),
                None => self.named.push(loss),
            }
        }
        self.named.truncate(LOSS_NAMED_RECEIVERS_MAX);
    }
}

/// Reads a last field that an earlier format does not have.
pub(super) fn trailing_field_or_default<'de, D: Deserializer<'de>, T: Deserialize<'de> + Default>(
    from: D,
) -> Result<T, D::Error> {
    Ok(T::deserialize(from).unwrap_or_default())
}

/// Collects a node's message losses, and the loss reports of the cluster. No other lock is taken while its lock is
/// held.
#[derive(Debug, Default)]
pub struct Losses {
    ledger: Mutex<LossLedger>,
    /// The losses that may or may not have happened.
    pub unknown: super::UnknownLosses,
}

#[derive(Debug, Default)]
struct LossLedger {
    new: BTreeMap<((LossReason, bool), Option<String>), CountedPublishIds>,
    /// The losses that are not in the replicated set yet, and whether their sums have still to be stored.
    unshared: LossReport,
    is_unsaved: bool,
    /// The reports in the replicated set, by their keys.
    shared: BTreeMap<String, LossReport>,
    /// Set when a node has ended with a possible loss of messages. The flag says whether its replica is lost, too.
    lost_node: Option<(bool, u64)>,
}

impl LossReason {
    /// All reasons.
    pub const ALL: [Self; Self::VARIANTS.len()] = *Self::VARIANTS.as_array().unwrap();

    /// Returns the value of the `reason` label in metrics.
    pub fn label(self) -> &'static str {
        self.into()
    }

    /// Returns whether a possible loss with the reason of this label has at most the reported number of messages.
    pub fn is_bounded(label: &str) -> bool {
        ![LossReason::Damage, LossReason::Grant].iter().any(|it| it.label() == label)
    }

    /// Returns what an operator can do.
    pub fn advice(self) -> &'static str {
        match self {
            LossReason::Budget => "see `rumormq backlogs`, and raise backlog_disk or backlog_memory",
            LossReason::Limit => {
                "raise or remove the limits max_queued_*, forward_* and shared_buffer_bytes, or those of its [[queue]] or [[grant]]"
            }
            LossReason::Abandoned => {
                "bring nodes and clients back sooner, or raise forward_buffer_age, forget_after or max_session_expiry"
            }
            LossReason::Damage => {
                "check the disk with `rumormq check --data-dir`; if a node was lost, raise its keeper's backlog_disk"
            }
            LossReason::Bridge => "check [[bridge]], and the limits and permissions of both brokers",
            LossReason::Isolated => {
                "check whether clients could still publish to that node after it fell silent; if not, nothing is lost"
            }
            LossReason::Power => "set fsync to always, or give a node and its keeper separate power supplies",
            LossReason::NoMember => "give a member of the group a persistent session",
            LossReason::Downtime => "check the clock of this node (NTP), and start nodes again sooner",
            LossReason::Site => "check that no two sites have clients with the same identifier",
            LossReason::OtherUser => "check that no two users have clients with the same identifier",
            LossReason::Grant => {
                "raise max_away of its [[grant]], and take topics out of one only when nothing waits"
            }
            LossReason::Unjoined => {
                "let a new or emptied node reach its cluster before clients publish to it"
            }
            LossReason::Session => {
                "give each node a data directory, and each site a second node or copy_across_line"
            }
        }
    }
}

impl Losses {
    /// Counts a loss, with whether it is certain. Only [`BlockStore::note_messages_removed`](super::BlockStore::note_messages_removed) calls this.
    pub(super) fn add(
        &self,
        reason @ (_, is_certain): (LossReason, bool),
        receiver: String,
        publishes: &CountedPublishIds,
    ) {
        let (LossLedger { new, unshared, is_unsaved, .. }, messages) =
            (&mut *self.ledger.lock(), publishes.count());
        let name = receiver[..receiver.floor_char_boundary(LOSS_RECEIVER_NAME_LEN_MAX)].to_owned();
        unshared.add(LossReport {
            unseen: UnclearedLosses {
                messages,
                last_ms: InstantWallConverter::read().wall_ms,
                possible: if is_certain { 0 } else { messages },
            },
            named: vec![LossReportEntry { reason: reason.0.label().to_owned(), receiver: name, messages }],
            ..LossReport::default()
        });
        // The count of lost messages is saved in the same batch that deletes the messages.
        *is_unsaved = true;
        let named = (reason, Some(receiver));
        let key = if new.len() < LOSS_NAMED_RECEIVERS_MAX || new.contains_key(&named) {
            named
        } else {
            (reason, None)
        };
        new.entry(key).or_default().add(publishes);
    }

    /// Takes the losses that have not been reported yet.
    pub fn take_unreported(&self) -> Vec<ReceiverLoss> {
        let loss = |(((reason, is_certain), receiver), publishes)| ReceiverLoss {
            reason,
            is_certain,
            receiver,
            publishes,
        };
        std::mem::take(&mut self.ledger.lock().new).into_iter().map(loss).collect()
    }

    /// Returns the losses that are not in the replicated set yet.
    pub fn unshared(&self) -> LossReport {
        self.ledger.lock().unshared.clone()
    }

    /// Takes the losses that are not in the replicated set yet, to write them there or because an operator has cleared
    /// them.
    pub fn take_unreplicated(&self) -> LossReport {
        let mut ledger = self.ledger.lock();
        ledger.is_unsaved |= ledger.unshared.unseen.messages > 0;
        std::mem::take(&mut ledger.unshared)
    }

    /// Adds losses that were reported by an earlier incarnation.
    pub fn inherit(&self, unseen: UnclearedLosses) {
        let mut ledger = self.ledger.lock();
        ledger.unshared.add(LossReport { unseen, ..LossReport::default() });
        ledger.is_unsaved = true;
    }

    /// Updates a loss report from an entry of the replicated set. An empty value removes the report.
    pub fn show(&self, key: &[u8], value: &[u8]) {
        let Some(key) = str::from_utf8(key).ok().filter(|key| key.starts_with(LossReport::PREFIX)) else {
            return;
        };
        match serde_json::from_slice(value) {
            Ok(report) => self.ledger.lock().shared.insert(key.to_owned(), report),
            Err(_) => self.ledger.lock().shared.remove(key),
        };
    }

    /// Returns the reports of all nodes, by their keys.
    pub fn shared(&self) -> BTreeMap<String, LossReport> {
        self.ledger.lock().shared.clone()
    }

    /// Notes that a node has ended with a possible loss since `since_ms`, and whether its replica is lost, too.
    pub fn note_lost_node(&self, lacks_replica: bool, since_ms: u64) {
        let mut ledger = self.ledger.lock();
        let former = ledger.lost_node.unwrap_or((false, u64::MAX));
        ledger.lost_node = Some((former.0 || lacks_replica, former.1.min(since_ms)));
    }

    /// Returns the [lost nodes](Losses::note_lost_node) since the last call: whether any lacks a replica, and the
    /// earliest time.
    pub fn take_lost_node(&self) -> Option<(bool, u64)> {
        self.ledger.lock().lost_node.take()
    }

    /// Returns the sums of the [unshared](Losses::unshared) losses if they have changed since the last call.
    pub fn take_unsaved(&self) -> Option<UnclearedLosses> {
        let mut ledger = self.ledger.lock();
        std::mem::take(&mut ledger.is_unsaved).then_some(ledger.unshared.unseen)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unseen_losses_are_read_from_and_by_the_release_before() {
        assert_eq!(
            postcard::from_bytes(&[5, 9]),
            Ok(UnclearedLosses { messages: 5, last_ms: 9, possible: 0 })
        );
        let written = postcard::to_vec(&UnclearedLosses { messages: 5, last_ms: 9, possible: 2 }).unwrap();
        assert_eq!(postcard::from_bytes(&written), Ok((5_u64, 9_u64)));
    }
}
