//! Asks all nodes for the records that one reader wants, round by round.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::{Duration, Instant};

use rumormq_custody::Verdict;
use rumormq_custody::event::NodeEvent;
use rumormq_gossip::NodeName;
use rumormq_machine::{clock, event, spawn_blocking};
use rumormq_mqtt::topic::TopicFilter;
use rumormq_storage::history::{
    HistoryAnswerMerge, HistoryConfig, HistoryPosition, HistoryScanAnswer, HistoryScanQuery, RecordSelection,
};

use super::{HistoryReadService, HistoryReply};
use crate::admin::view::Missing;
use crate::cluster::requests::NoResponseReason;

/// The fewest and the most bytes that a node is asked for.
const HISTORY_ANSWER_BYTES_RANGE: (usize, usize) = (8 << 10, 512 << 10);
/// The bytes of answers that all readers of a node share.
const HISTORY_READ_BUFFER_BYTES: usize = 32 << 20;
/// A reader that need not [wait for a verdict](HistoryPull::awaits_verdict) goes on without a node that has not answered for
/// this long. It asks again after the same time.
const HISTORY_NODE_ANSWER_TIMEOUT: Duration = Duration::from_secs(4);
/// A replay waits this long for a node that has announced its stop.
const REPLAY_NODE_RESTART_TIMEOUT: Duration = Duration::from_secs(30);
/// The shortest pause between two rounds that find little, and the longest one.
const HISTORY_POLL_PAUSE_RANGE: (Duration, Duration) = (Duration::from_millis(5), Duration::from_millis(100));
/// The questions that the readers of a node ask in the longest pause. With more readers or nodes, that grows.
const HISTORY_QUERIES_PER_PAUSE: usize = 200;

/// The reading of one subscription or request.
pub(super) struct HistoryPull {
    reading: Arc<HistoryReadService>,
    query: HistoryScanQuery,
    pub merge: HistoryAnswerMerge,
    /// The nodes whose last question has failed.
    failing: BTreeMap<String, HistoryPullRetryState>,
    /// The nodes that were left out at any time, each with the reason.
    missing: BTreeMap<String, String>,
    /// The number of nodes.
    nodes: usize,
    /// The pause before the next round.
    pause: Duration,
    /// Whether it waits for nodes that restart. That ends when it has caught up.
    pub is_replay: bool,
    /// Whether it reads for a subscriber, which cannot be told of nodes that were left out.
    pub is_subscription: bool,
}

struct HistoryPullRetryState {
    since: Instant,
    /// It is not asked before this.
    again: Instant,
}

/// The reason why a node gives no records.
enum HistoryFetchError {
    Unanswered(NoResponseReason),
    Starting,
    /// It has still to get a block from another node.
    Fetching,
}

impl HistoryPull {
    /// Begins to read the records of a history up to the stamp `through`.
    pub fn new(
        reading: &Arc<HistoryReadService>,
        history: &HistoryConfig,
        filter: TopicFilter,
        (keep, through): (RecordSelection, u64),
    ) -> HistoryPull {
        reading.pulls.fetch_add(1, Relaxed);
        let (name, max_age, position) =
            (history.name.clone(), reading.broker.histories.max_age_us(history), HistoryPosition::default());
        let query = HistoryScanQuery {
            history: name,
            filter,
            position,
            through,
            max_age,
            keep,
            bytes: 8 * HISTORY_ANSWER_BYTES_RANGE.0,
            rest: None,
        };
        let (merge, failing, missing) = Default::default();
        HistoryPull {
            reading: reading.clone(),
            query,
            merge,
            failing,
            missing,
            nodes: 1,
            pause: Duration::ZERO,
            is_replay: false,
            is_subscription: false,
        }
    }

    /// Follows a change of the history's `max_age`.
    pub fn follow(&mut self, history: &HistoryConfig) {
        self.query.max_age = self.reading.broker.histories.max_age_us(history);
    }

    /// Returns the nodes that were left out.
    pub fn missing(&self) -> impl Iterator<Item = Missing> {
        self.missing.iter().map(|(node, reason)| Missing { node: node.clone(), reason: reason.clone() })
    }

    /// Returns whether all nodes have answered their last question in full.
    pub fn is_complete(&self) -> bool {
        self.failing.is_empty()
    }

    /// Lets the next round begin at once.
    pub fn hurry(&mut self) {
        self.pause = Duration::ZERO;
    }

    /// Asks the nodes whose answers are used up for records beyond a position. It pauses first if the last round found little.
    pub async fn fetch(&mut self, position: HistoryPosition) {
        if !self.pause.is_zero() {
            tokio::time::sleep(self.pause).await;
        }
        let reading = self.reading.clone();
        let (_round, began) = (reading.rounds.acquire().await, clock::now());
        self.query.position = position;
        self.merge.begin_round();
        let (me, members) =
            (reading.cluster.context.name_of_node().to_string(), parking_lot::Mutex::new(Vec::new()));
        let is_asked =
            |node: &str| self.merge.is_due(node) && self.failing.get(node).is_none_or(|it| it.again <= began);
        let own = async { if is_asked(&me) { Some(reading.ask_self(&self.query).await) } else { None } };
        let others = reading.ask_members(&self.query, |node| {
            members.lock().push(node.to_owned());
            is_asked(node)
        });
        let (own, others) = tokio::join!(own, others);
        let members = members.into_inner();
        self.merge.retain(|node| node == me || members.iter().any(|member| member == node));
        self.failing.retain(|node, _| *node == me || members.contains(node));
        self.nodes = members.len() + 1;
        let (mut is_late, mut has_more, mut has_found) = (false, false, false);
        for (node, answer) in own.map(|own| (me, own)).into_iter().chain(others) {
            match self.fetch_record_rest(&node, answer).await {
                Ok(answer)
                    if answer.is_partial
                        && self.handle_failure(node.clone(), &HistoryFetchError::Fetching, began) => {}
                Ok(answer) => {
                    reading.restarting.lock().remove(&node);
                    (has_more, has_found) = (has_more || answer.has_more(), has_found || !answer.is_empty());
                    if !answer.is_partial {
                        self.failing.remove(&node);
                    }
                    self.merge.handle_answer(&node, answer);
                }
                Err(reason) => {
                    is_late |= matches!(reason, HistoryFetchError::Unanswered(NoResponseReason::Late));
                    self.handle_failure(node, &reason, began);
                }
            }
        }
        self.is_replay &= has_more || !self.failing.is_empty();
        let questions = reading.pulls.load(Relaxed).max(1) * self.nodes;
        // A thin WAN link does not carry a large answer in time.
        let bytes = if is_late { self.query.bytes / 4 } else { self.query.bytes << u8::from(has_more) };
        self.query.bytes = bytes
            .min(HISTORY_READ_BUFFER_BYTES / questions)
            .clamp(HISTORY_ANSWER_BYTES_RANGE.0, HISTORY_ANSWER_BYTES_RANGE.1);
        let crowd = questions.div_ceil(HISTORY_QUERIES_PER_PAUSE) as u32;
        self.pause = match (has_more, has_found) {
            (true, _) => Duration::ZERO,
            (false, true) => HISTORY_POLL_PAUSE_RANGE.0 * crowd,
            (false, false) => (2 * self.pause).clamp(
                HISTORY_POLL_PAUSE_RANGE.0,
                HISTORY_POLL_PAUSE_RANGE.1 * crowd + 4 * clock::since(began).min(HISTORY_POLL_PAUSE_RANGE.1),
            ),
        };
    }

    /// Fetches the rest of a record that is too long for one answer.
    async fn fetch_record_rest(
        &self,
        node: &str,
        answer: Result<HistoryScanAnswer, HistoryFetchError>,
    ) -> Result<HistoryScanAnswer, HistoryFetchError> {
        let (mut answer, reading) = (answer?, &self.reading);
        while let Some(query) = answer.query_for_record_rest(&self.query) {
            let rest = match node == reading.cluster.context.name_of_node().as_str() {
                true => Some(reading.ask_self(&query).await),
                false => reading.ask_members(&query, |name| name == node).await.pop().map(|(_, rest)| rest),
            };
            if !rest.transpose()?.is_some_and(|rest| answer.append_record_rest(&rest)) {
                return Err(HistoryFetchError::Unanswered(NoResponseReason::Busy));
            }
        }
        Ok(answer)
    }

    /// Returns whether a subscriber waits for a node without a time limit, because its later records would otherwise
    /// overtake those of that node. Other sites and slow nodes must not hold up a LAN.
    fn awaits_verdict(&self, node: &str, reason: &HistoryFetchError) -> bool {
        let (context, Ok(name)) = (&self.reading.cluster.context, NodeName::parse(node)) else {
            return false;
        };
        let will_answer = match reason {
            HistoryFetchError::Unanswered(NoResponseReason::Stopped | NoResponseReason::Malformed) => false,
            // The block may be only on a node that is down.
            HistoryFetchError::Fetching => context.reaches_all(),
            HistoryFetchError::Unanswered(_) | HistoryFetchError::Starting => true,
        };
        let start = (name == *context.name_of_node())
            .then(|| context.me())
            .or_else(|| context.roster().last_start(&name));
        let is_awaited = || match start.map_or(Verdict::Dead, |it| context.verdict(&it)) {
            Verdict::Alive => !context.is_slow_beside_lan(&name),
            Verdict::Unknown => true,
            Verdict::Dead => false,
        };
        self.is_subscription && will_answer && !context.is_far(&name) && is_awaited()
    }

    /// Returns whether the node is waited for.
    fn handle_failure(&mut self, node: String, reason: &HistoryFetchError, asked: Instant) -> bool {
        let mut restarting = self.reading.restarting.lock();
        if matches!(
            reason,
            HistoryFetchError::Unanswered(NoResponseReason::Stopped) | HistoryFetchError::Starting
        ) {
            restarting.entry(node.clone()).or_insert(asked);
        }
        let is_back_soon = self.is_replay
            && restarting.get(&node).is_some_and(|since| asked < *since + REPLAY_NODE_RESTART_TIMEOUT);
        drop(restarting);
        let is_away = matches!(
            reason,
            HistoryFetchError::Unanswered(
                NoResponseReason::Dead | NoResponseReason::Stopped | NoResponseReason::NoWay
            )
        );
        let awaits_verdict = self.awaits_verdict(&node, reason);
        let failure =
            self.failing.entry(node.clone()).or_insert(HistoryPullRetryState { since: asked, again: asked });
        // This node's own pause counts against no other node.
        let was_suspended = self.reading.cluster.context.was_suspended();
        if was_suspended {
            failure.since = clock::now();
        }
        if is_back_soon
            || awaits_verdict
            || was_suspended
            || !is_away && clock::since(failure.since) < HISTORY_NODE_ANSWER_TIMEOUT
        {
            self.merge.wait_for(&node);
            return true;
        }
        self.is_replay &= !matches!(
            reason,
            HistoryFetchError::Unanswered(NoResponseReason::Dead | NoResponseReason::Stopped)
        );
        // Each further question to a node that is silent would hold the reader up again.
        if matches!(reason, HistoryFetchError::Unanswered(NoResponseReason::Late)) {
            failure.again = clock::now() + HISTORY_NODE_ANSWER_TIMEOUT;
        }
        event::emit_frequent(|| NodeEvent::ReadWithout { node: node.clone() });
        self.merge.leave_out(&node);
        let reason = match reason {
            HistoryFetchError::Unanswered(reason) => reason.to_string(),
            HistoryFetchError::Fetching => "it is still fetching some of its records".to_owned(),
            HistoryFetchError::Starting => "it is starting".to_owned(),
        };
        self.missing.insert(node, reason);
        false
    }
}

impl Drop for HistoryPull {
    fn drop(&mut self) {
        self.reading.pulls.fetch_sub(1, Relaxed);
    }
}

impl HistoryReadService {
    async fn ask_self(
        self: &Arc<Self>,
        query: &HistoryScanQuery,
    ) -> Result<HistoryScanAnswer, HistoryFetchError> {
        let (reading, query) = (self.clone(), query.clone());
        let reply = spawn_blocking(move || reading.records(&query, false)).await;
        scan_answer_from_reply(reply.map_err(|_| NoResponseReason::Busy))
    }

    async fn ask_members(
        &self,
        query: &HistoryScanQuery,
        is_asked: impl Fn(&str) -> bool + Sync,
    ) -> Vec<(String, Result<HistoryScanAnswer, HistoryFetchError>)> {
        let request =
            super::GetHistoryRecords(query.clone(), self.cluster.context.name_of_node().to_string());
        let replies = self.cluster.requests.ask(&request, &|name| is_asked(name.as_str())).await;
        replies.into_iter().map(|(node, reply)| (node.to_string(), scan_answer_from_reply(reply))).collect()
    }
}

fn scan_answer_from_reply(
    reply: Result<HistoryReply, NoResponseReason>,
) -> Result<HistoryScanAnswer, HistoryFetchError> {
    match reply.map_err(HistoryFetchError::Unanswered)? {
        HistoryReply::Records(answer) => Ok(answer),
        HistoryReply::Starting => Err(HistoryFetchError::Starting),
        HistoryReply::Reserved => Err(HistoryFetchError::Unanswered(NoResponseReason::Malformed)),
    }
}
