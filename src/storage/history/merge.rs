//! Merges the answers of all nodes by time.
//!
//! A record is given out when no node can have an earlier one that is wanted. A node that has no further record vouches for
//! its own time. It also vouches for all records that the reader had before it asked: a publish that precedes one of those was
//! recorded by then. So a clock that is behind holds nobody up.

use std::collections::{BTreeMap, VecDeque};

use bytes::Bytes;

use super::HistoryScanAnswer;
use super::scan::{HistoryScanItem, HistoryScanItemKind};

/// The answers that a reader has not used up.
#[derive(Debug, Default)]
pub struct HistoryAnswerMerge {
    sources: BTreeMap<String, MergeSource>,
    /// The highest stamp in any answer, and that at the beginning of the present round of questions.
    newest: u64,
    newest_before: u64,
}

#[derive(Debug, Default)]
struct MergeSource {
    found: VecDeque<FoundHistorySpan>,
    until: u64,
    is_exhausted: bool,
}

/// A span of a track. Only its last record may be wanted.
#[derive(Debug)]
pub struct FoundHistorySpan {
    /// The track.
    pub track: u64,
    /// The stamp before the span.
    pub after: u64,
    /// The stamp of its last record.
    pub stamp: u64,
    /// That record.
    pub content: SpanContent,
}

/// The end of a span.
#[derive(Debug, PartialEq, Eq)]
pub enum SpanContent {
    /// A record that is not wanted.
    Nothing,
    /// The body of a [`Record`](super::HistoryRecord).
    Record(Bytes),
    /// Records that have ended at this time.
    Gap(u64),
}

impl HistoryAnswerMerge {
    /// Begins a round of questions to all nodes that are [due](HistoryAnswerMerge::is_due).
    pub fn begin_round(&mut self) {
        self.newest_before = self.newest;
    }

    /// Goes on without the nodes that are due and no members any more.
    pub fn retain(&mut self, is_member: impl Fn(&str) -> bool) {
        self.sources.retain(|node, source| !source.found.is_empty() || is_member(node));
    }

    /// Returns whether a node's last answer is used up.
    pub fn is_due(&self, node: &str) -> bool {
        self.sources.get(node).is_none_or(|source| source.found.is_empty())
    }

    /// Takes the answer of a node.
    pub fn handle_answer(&mut self, node: &str, answer: HistoryScanAnswer) {
        let mut bodies = Bytes::from(answer.bodies);
        let found = |HistoryScanItem { track, after, stamp, kind }| {
            let content = match kind {
                HistoryScanItemKind::Nothing => SpanContent::Nothing,
                HistoryScanItemKind::Record(length) => {
                    SpanContent::Record(bodies.split_to(length.min(bodies.len())))
                }
                HistoryScanItemKind::Gap(ended) => SpanContent::Gap(ended),
            };
            FoundHistorySpan { track, after, stamp, content }
        };
        let found: VecDeque<FoundHistorySpan> = answer.items.into_iter().map(found).collect();
        let last = found.iter().map(|it| it.stamp).max().unwrap_or_default();
        let until =
            if answer.is_exhausted { answer.until.max(self.newest_before).max(last) } else { answer.until };
        self.newest = self.newest.max(last);
        self.sources.insert(node.to_owned(), MergeSource { found, until, is_exhausted: answer.is_exhausted });
    }

    /// Notes that a node has not answered, and is waited for.
    pub fn wait_for(&mut self, node: &str) {
        self.sources.entry(node.to_owned()).or_default().is_exhausted = false;
    }

    /// Goes on without a node, until it answers again.
    pub fn leave_out(&mut self, node: &str) {
        self.sources.remove(node);
    }

    /// Returns the stamp up to which all wanted records are given out.
    pub fn horizon(&self) -> u64 {
        let of_source =
            |it: &MergeSource| it.found.front().map_or(it.until, |next| next.stamp.saturating_sub(1));
        self.sources.values().map(of_source).min().unwrap_or(u64::MAX)
    }

    /// Returns whether no node has had a further record when it was last asked.
    pub fn is_exhausted(&self) -> bool {
        self.sources.values().all(|source| source.is_exhausted && source.found.is_empty())
    }

    /// Takes the next span, unless a node has to be asked first.
    pub fn take(&mut self) -> Option<FoundHistorySpan> {
        let rank = |it: &MergeSource| it.found.front().map_or((it.until, true), |next| (next.stamp, false));
        self.sources.values_mut().min_by_key(|source| rank(source))?.found.pop_front()
    }
}
