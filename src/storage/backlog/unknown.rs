//! Losses of which no node knows whether they have happened. They have no number, and are never counted as lost.
//!
//! For example, node `c` falls silent at 10:00, and its machine is replaced at 10:30. Clients may have published to it
//! until then.

use std::collections::{BTreeMap, BTreeSet};

use parking_lot::Mutex;
use rumormq_gossip::IncarnationId;
use rumormq_machine::event;
use serde::{Deserialize, Serialize};
use time::OffsetDateTime;
use time::format_description::well_known::Rfc3339;

use super::{BacklogReceiver, LossReason, MessageEvent};

/// The most clients that a notice names, and the most bytes of each identifier.
const NAMED_SESSIONS_MAX: (usize, usize) = (16, 128);
/// The most notices about one node. Further ones join the last.
const NOTICES_PER_NODE_MAX: usize = 16;

/// A notice that acknowledged messages may be gone with a start of a node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct UnknownLoss {
    /// The node.
    pub node: String,
    /// The start whose return makes the notice void, if there is one.
    pub start: Option<u64>,
    /// The [label](LossReason::label) of the reason.
    pub reason: String,
    /// The beginning of the time in which the messages were acknowledged, in milliseconds since 1970.
    pub since_ms: u64,
    /// The end of that time.
    pub until_ms: u64,
    /// The first clients whose persistent sessions are gone.
    pub sessions: BTreeSet<String>,
}

/// The notices of the cluster that no operator has cleared. No other lock is taken while its lock is held.
#[derive(Debug, Default)]
pub struct UnknownLosses(Mutex<Notices>);

/// Notices by their keys in the replicated set.
#[derive(Debug, Default)]
struct Notices {
    shown: BTreeMap<String, UnknownLoss>,
    unshared: BTreeMap<String, UnknownLoss>,
}

impl UnknownLoss {
    /// The beginning of the keys of notices in the replicated set.
    pub const PREFIX: &str = "unknown-loss/";

    /// Joins another notice about the same node.
    pub fn join(&mut self, other: UnknownLoss) {
        self.start.take_if(|start| other.start != Some(*start) || self.reason != other.reason);
        (self.since_ms, self.until_ms) =
            (self.since_ms.min(other.since_ms), self.until_ms.max(other.until_ms));
        let room = NAMED_SESSIONS_MAX.0.saturating_sub(self.sessions.len());
        self.sessions.extend(other.sessions.into_iter().take(room));
    }

    /// Returns the notice as sentences for operators.
    pub fn text(&self) -> String {
        let time = |ms: u64| {
            OffsetDateTime::from_unix_timestamp((ms / 1000) as i64)
                .ok()
                .and_then(|it| it.format(&Rfc3339).ok())
                .unwrap_or_default()
        };
        let (node, span) =
            (&self.node, format!("between {} and {}", time(self.since_ms), time(self.until_ms)));
        let is = |reason: LossReason| self.reason == reason.label();
        let text = match () {
            () if is(LossReason::Abandoned) => {
                format!("The cluster had forgotten {node}, so its clients may have missed messages {span}.")
            }
            () if is(LossReason::Unjoined) => {
                format!(
                    "{node} ran apart from its cluster, and may have acknowledged messages {span} that missed subscribers."
                )
            }
            () => {
                let end = match () {
                    () if is(LossReason::Isolated) => "ended out of sight",
                    () if is(LossReason::Power) => "lost its power without a running replica",
                    () => "ended without a current replica",
                };
                format!("{node} {end}, and may have acknowledged messages {span} that no other node has.")
            }
        };
        match Vec::from_iter(self.sessions.iter().map(|it| format!("{it:?}"))).join(", ") {
            sessions if sessions.is_empty() => text,
            sessions => format!("{text} Persistent sessions are gone, among them {sessions}."),
        }
    }
}

impl UnknownLosses {
    /// Notes that messages which `start` has acknowledged in this time may be gone, and with them the session of `client`.
    /// Unless `may_return`, the notice stays also if that start's disk is back.
    pub fn note(
        &self,
        (start, may_return): (&IncarnationId, bool),
        reason: LossReason,
        (since_ms, until_ms): (u64, u64),
        client: Option<&str>,
    ) {
        let (node, label) = (start.name.as_str(), reason.label());
        let receiver = client.map_or(BacklogReceiver::Node(node), BacklogReceiver::Client);
        let sessions = client.map(|it| it[..it.floor_char_boundary(NAMED_SESSIONS_MAX.1)].to_owned());
        let notice = UnknownLoss {
            node: node.to_owned(),
            start: (may_return && !matches!(reason, LossReason::Abandoned | LossReason::Unjoined))
                .then_some(start.incarnation.0),
            reason: label.to_owned(),
            since_ms: since_ms.min(until_ms),
            until_ms,
            sessions: sessions.into_iter().collect(),
        };
        let Notices { shown, unshared } = &mut *self.0.lock();
        let own = format!("{}{start}/{label}", UnknownLoss::PREFIX);
        let last = shown.iter().filter(|(_, it)| it.node == node).nth(NOTICES_PER_NODE_MAX - 1);
        let key = last.filter(|_| !shown.contains_key(&own)).map_or(own, |(key, _)| key.clone());
        event::emit(|| MessageEvent::MayBeLost {
            why: reason,
            receiver: receiver.into(),
            notice: key.clone(),
        });
        shown.entry(key.clone()).or_insert_with(|| notice.clone()).join(notice);
        unshared.insert(key.clone(), shown[&key].clone());
    }

    /// Takes the notices that are not in the replicated set yet, with their keys.
    pub fn take_unshared(&self) -> BTreeMap<String, UnknownLoss> {
        std::mem::take(&mut self.0.lock().unshared)
    }

    /// Updates a notice from an entry of the replicated set. An empty value removes the notice.
    pub fn show(&self, key: &str, value: &[u8]) {
        let Notices { shown, unshared } = &mut *self.0.lock();
        if !unshared.contains_key(key) {
            shown.remove(key);
            shown.extend(serde_json::from_slice(value).ok().map(|notice| (key.to_owned(), notice)));
        }
    }

    /// Returns the keys of the notices that `is_wanted` accepts.
    pub fn keys(&self, is_wanted: impl Fn(&UnknownLoss) -> bool) -> Vec<String> {
        self.0.lock().shown.iter().filter(|(_, it)| is_wanted(it)).map(|(key, _)| key.clone()).collect()
    }

    /// Returns one notice for each node, by name.
    pub fn by_node(&self) -> Vec<UnknownLoss> {
        let mut all = BTreeMap::<String, UnknownLoss>::new();
        // A notice with the reason `isolated` says the least, so another reason leads.
        let mut shown = Vec::from_iter(self.0.lock().shown.values().cloned());
        shown.sort_by_key(|it| it.reason == LossReason::Isolated.label());
        for notice in shown {
            all.entry(notice.node.clone()).or_insert_with(|| notice.clone()).join(notice);
        }
        all.into_values().collect()
    }
}

#[cfg(test)]
mod tests {
    use rumormq_gossip::{Incarnation, NodeName};

    use super::*;

    #[test]
    fn a_node_has_one_notice_however_often_it_ends() {
        let losses = UnknownLosses::default();
        let start = |number| IncarnationId {
            name: NodeName::parse("c@h").unwrap(),
            incarnation: Incarnation(number),
        };
        for number in 1..100 {
            losses.note(
                (&start(number), true),
                LossReason::Isolated,
                (number * 1000, number * 1000 + 500),
                None,
            );
        }
        losses.note((&start(1), true), LossReason::Session, (1000, 1000), Some("pump"));
        assert_eq!(losses.keys(|_| true).len(), NOTICES_PER_NODE_MAX);
        assert_eq!(
            losses.keys(|it| it.start.is_none()).len(),
            1,
            "no single start makes the joined ones void"
        );
        let [notice] = &losses.by_node()[..] else { panic!("one node") };
        assert_eq!((notice.since_ms, notice.until_ms), (1000, 99_500));
        assert!(
            notice.text().ends_with("Persistent sessions are gone, among them \"pump\"."),
            "{}",
            notice.text()
        );
    }
}
