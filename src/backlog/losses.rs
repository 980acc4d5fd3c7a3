//! Acknowledged messages that will never arrive. Each such loss is announced.

use std::collections::BTreeMap;

use parking_lot::Mutex;
use serde::{Deserialize, Deserializer, Serialize};

use super::Publishes;
use crate::machine::clock::Clocks;

/// The most receivers that are named at a time. The losses of others are counted without a name.
const NAMED_MAX: usize = 16;

/// The reason why acknowledged messages are lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum LossReason {
    /// A budget of the node was used up.
    Budget,
    /// The limit that the operator has set for one queue or buffer was reached.
    Limit,
    /// They had waited for a node or a client for longer than the operator allows.
    Abandoned,
    /// Their block is damaged on all nodes, or was only on a node that is lost.
    Damage,
    /// A bridge could not pass them on.
    Bridge,
    /// The last member of their shared subscription has gone.
    NoMember,
    /// They or their session have expired while the node was down, as far as its clock tells.
    Downtime,
    /// They belong to `local_topics`, and their session has gone to another site.
    Site,
    /// Their session is lost with all its places.
    Session,
    /// A new or emptied node took them before it knew the subscriptions of its cluster.
    Unjoined,
    /// Another user has connected with the client identifier of their session.
    OtherUser,
    /// The grant of their edge no longer has their topics, or its time is over.
    Grant,
}

/// The messages that one receiver has lost for one reason.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Loss {
    /// The reason.
    pub reason: LossReason,
    /// Whether the loss is more than [possible](super::Exit::PossibleLoss).
    pub is_certain: bool,
    /// The client or the node. `None` stands for several.
    pub receiver: Option<String>,
    /// The messages.
    pub publishes: Publishes,
}

/// The losses that no operator has confirmed to have seen.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct UnseenLosses {
    /// The number of messages.
    pub messages: u64,
    /// The time of the last loss, in milliseconds since 1970.
    pub last_ms: u64,
    /// The number of those messages that are only possibly lost. A record that 0.1.1 has stored ends before this field.
    #[serde(deserialize_with = "zero_at_end")]
    pub possible: u64,
}

fn zero_at_end<'de, D: Deserializer<'de>>(from: D) -> Result<u64, D::Error> {
    Ok(u64::deserialize(from).unwrap_or(0))
}

/// The losses of a node. No other lock is taken under its own.
#[derive(Debug, Default)]
pub struct Losses(Mutex<Ledger>);

#[derive(Debug, Default)]
struct Ledger {
    new: BTreeMap<((LossReason, bool), Option<String>), Publishes>,
    unseen: UnseenLosses,
    is_unsaved: bool,
}

impl LossReason {
    /// All reasons.
    pub const ALL: [LossReason; 12] = [
        LossReason::Budget,
        LossReason::Limit,
        LossReason::Abandoned,
        LossReason::Damage,
        LossReason::Bridge,
        LossReason::NoMember,
        LossReason::Downtime,
        LossReason::Site,
        LossReason::Session,
        LossReason::Unjoined,
        LossReason::OtherUser,
        LossReason::Grant,
    ];

    /// Returns the value of the `reason` label in metrics.
    pub fn label(self) -> &'static str {
        match self {
            LossReason::Budget => "budget",
            LossReason::Limit => "limit",
            LossReason::Abandoned => "abandoned",
            LossReason::Damage => "damage",
            LossReason::Bridge => "bridge",
            LossReason::NoMember => "no_member",
            LossReason::Downtime => "downtime",
            LossReason::Site => "site",
            LossReason::Session => "session",
            LossReason::Unjoined => "unjoined",
            LossReason::OtherUser => "other_user",
            LossReason::Grant => "grant",
        }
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
    /// Counts a loss, with whether it is certain. Only [`Blocks::note_exit`](super::Blocks::note_exit) calls this.
    pub(super) fn add(
        &self,
        reason @ (_, is_certain): (LossReason, bool),
        receiver: String,
        publishes: &Publishes,
    ) {
        // The batch that stores the loss also stores that it is unseen.
        let Ledger { new, unseen, is_unsaved } = &mut *self.0.lock();
        unseen.messages = unseen.messages.saturating_add(publishes.count());
        unseen.possible = unseen.possible.saturating_add(if is_certain { 0 } else { publishes.count() });
        unseen.last_ms = Clocks::read().wall_ms;
        *is_unsaved = true;
        let named = (reason, Some(receiver));
        let key = if new.len() < NAMED_MAX || new.contains_key(&named) { named } else { (reason, None) };
        new.entry(key).or_default().add(publishes);
    }

    /// Takes the losses that are still to be announced.
    pub fn take_new(&self) -> Vec<Loss> {
        let loss =
            |(((reason, is_certain), receiver), publishes)| Loss { reason, is_certain, receiver, publishes };
        std::mem::take(&mut self.0.lock().new).into_iter().map(loss).collect()
    }

    /// Returns the losses that no operator has seen.
    pub fn unseen(&self) -> UnseenLosses {
        self.0.lock().unseen
    }

    /// Replaces the losses that no operator has seen.
    pub fn set_unseen(&self, unseen: UnseenLosses) {
        let mut ledger = self.0.lock();
        (ledger.unseen, ledger.is_unsaved) = (unseen, true);
    }

    /// Adds the unseen losses of a node that leaves. That node has announced them.
    pub fn inherit(&self, other: UnseenLosses) {
        let Ledger { unseen, is_unsaved, .. } = &mut *self.0.lock();
        unseen.messages = unseen.messages.saturating_add(other.messages);
        unseen.possible = unseen.possible.saturating_add(other.possible.min(other.messages));
        unseen.last_ms = unseen.last_ms.max(other.last_ms);
        *is_unsaved = true;
    }

    /// Returns the unseen losses if they have changed since the last call.
    pub fn take_unsaved(&self) -> Option<UnseenLosses> {
        let mut ledger = self.0.lock();
        std::mem::take(&mut ledger.is_unsaved).then_some(ledger.unseen)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unseen_losses_are_read_from_and_by_the_release_before() {
        assert_eq!(postcard::from_bytes(&[5, 9]), Ok(UnseenLosses { messages: 5, last_ms: 9, possible: 0 }));
        let written = postcard::to_stdvec(&UnseenLosses { messages: 5, last_ms: 9, possible: 2 }).unwrap();
        assert_eq!(postcard::from_bytes(&written), Ok((5_u64, 9_u64)));
    }
}
