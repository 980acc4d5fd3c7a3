//! Requests that concern one node or all of them. The same question goes to this node and to the others, and their
//! answers are joined.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::cursor::Cursor;
use super::inspection::InspectionQuestion;
use super::page::{ClientsQuery, SlowQuery, SubscriptionsQuery};
use super::parameters::Scope;
use super::topic_count::CountedReply;
use super::trace_question::{TraceQuestion, TraceReply};
use super::view::{
    ClientView, ClientsPage, DeniedPublishView, DiagnosisView, MessageView, Missing, NodeStats, Sample,
    SlowSubscriberView, SlowSubscribersPage, StatsView, SubscriptionView, SubscriptionsPage,
};
use super::{Kick, NodeView};
use crate::cluster::AccessWatermark;
use crate::machine::spawn_blocking;
use crate::thin::ThinSort;

/// A question that every node answers for itself. Nodes of other versions may not know it, or may know more fields.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Question {
    Clients(ClientsQuery),
    Client { id: String },
    Kick { id: String, kick: Kick },
    Subscriptions(SubscriptionsQuery),
    Slow(SlowQuery),
    Stats {},
    CountTopics { count: String, seconds: u64 },
    TopTopics { count: String },
    Trace(TraceQuestion),
    EnforceAccess(AccessWatermark),
    Inspect(InspectionQuestion),
}

/// The answer to a question.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Reply {
    Clients(ClientsPage),
    Client(Option<Box<ClientView>>),
    Kicked(bool),
    Subscriptions(SubscriptionsPage),
    Slow(SlowSubscribersPage),
    Stats(Box<NodeStats>),
    /// The reason why the node does not count, or `None` if it does.
    Counting(Option<String>),
    TopTopics(Option<Box<CountedReply>>),
    Trace(TraceReply),
    /// Whether the users and bans up to the watermark are in force.
    Enforced(bool),
    History(Vec<Sample>),
    Diagnosis(Box<DiagnosisView>),
    Messages(Vec<MessageView>),
    /// The reasons why the node would not run with a configuration.
    Faults(Vec<String>),
    /// Topics below `$SYS` with their values.
    SystemTopics(Vec<(String, String)>),
    DeniedPublishes(Vec<DeniedPublishView>),
    Count(usize),
    /// The node does not know the question.
    Unknown,
}

/// The answers to a question, of this node and of others.
pub(super) struct Replies {
    /// The answers with the names of the nodes, this one's first.
    pub(super) replies: Vec<(String, Reply)>,
    /// The nodes that have not answered, sorted.
    pub(super) missing: Vec<Missing>,
}

impl Question {
    fn answer(&self, view: &dyn NodeView) -> Reply {
        match self {
            Question::Clients(query) => Reply::Clients(view.clients(query)),
            Question::Client { id } => Reply::Client(view.client(id).map(Box::new)),
            Question::Kick { id, kick } => Reply::Kicked(view.kick(id, *kick)),
            Question::Subscriptions(query) => Reply::Subscriptions(view.subscriptions(query)),
            Question::Slow(query) => Reply::Slow(view.slow_subscribers(query)),
            Question::Stats {} => Reply::Stats(Box::new(view.stats())),
            Question::CountTopics { count, seconds } => {
                Reply::Counting(view.count_topics(count, *seconds).err().map(|full| full.to_string()))
            }
            Question::TopTopics { count } => {
                Reply::TopTopics(view.counted_topics(count).map(|counted| Box::new(counted.into())))
            }
            Question::Trace(question) => Reply::Trace(question.answer(view)),
            Question::EnforceAccess(watermark) => Reply::Enforced(view.enforce_access(watermark)),
            Question::Inspect(question) => {
                view.inspection().map_or(Reply::Unknown, |node| question.answer(&*node))
            }
        }
    }

    /// Halves the requested page. Returns false if the question has no page, or if the page cannot be smaller.
    fn ask_for_less(&mut self) -> bool {
        let part = match self {
            Question::Clients(query) => &mut query.part,
            Question::Subscriptions(query) => &mut query.part,
            Question::Slow(query) => &mut query.part,
            Question::Trace(question) => return question.ask_for_less(),
            Question::Inspect(InspectionQuestion::Search { limit, .. }) => {
                *limit /= 2;
                return *limit > 0;
            }
            Question::Inspect(_)
            | Question::Client { .. }
            | Question::Kick { .. }
            | Question::EnforceAccess(_)
            | Question::Stats {}
            | Question::CountTopics { .. }
            | Question::TopTopics { .. } => return false,
        };
        part.limit /= 2;
        part.limit > 0
    }

    /// Asks this node.
    pub(super) async fn ask_node(self, view: &Arc<dyn NodeView>) -> Reply {
        let view = view.clone();
        let answer = spawn_blocking(move || self.answer(&*view)).await;
        // The task does not panic. If it did, there would be no answer.
        answer.unwrap_or(Reply::Unknown)
    }

    /// Asks the nodes in the scope.
    pub(super) async fn ask(self, view: &Arc<dyn NodeView>, scope: Scope) -> Replies {
        match scope {
            Scope::Node => {
                let reply = self.ask_node(view).await;
                Replies { replies: vec![(view.name(), reply)], missing: Vec::new() }
            }
            Scope::Cluster => self.ask_cluster(view).await,
        }
    }

    /// Asks this node and all others.
    pub(super) async fn ask_cluster(self, view: &Arc<dyn NodeView>) -> Replies {
        // Plain data can always be converted to JSON.
        let text = serde_json::to_vec(&self).unwrap_or_default();
        let (own, others) = tokio::join!(self.ask_node(view), view.ask_members(text));
        let mut replies = vec![(view.name(), own)];
        let mut missing = Vec::new();
        for (node, answer) in others {
            let reply = answer.map(|text| serde_json::from_slice(&text).unwrap_or(Reply::Unknown));
            match reply {
                Ok(Reply::Unknown) => missing.push(Missing { node, reason: UNKNOWN.to_owned() }),
                Ok(reply) => replies.push((node, reply)),
                Err(reason) => missing.push(Missing { node, reason }),
            }
        }
        missing.thin_sort();
        Replies { replies, missing }
    }
}

pub(super) const UNKNOWN: &str = "its version answers no such question";

/// Answers a question of another node, in at most `max` bytes. If a page would be longer, it has fewer entries than
/// requested.
pub fn answer(view: &dyn NodeView, question: &[u8], max: usize) -> Vec<u8> {
    let question: Result<Question, _> = serde_json::from_slice(question);
    let Ok(mut question) = question else { return Reply::Unknown.to_text() };
    loop {
        let text = question.answer(view).to_text();
        if text.len() <= max || !question.ask_for_less() {
            return text;
        }
    }
}

impl Reply {
    fn to_text(&self) -> Vec<u8> {
        // Plain data can always be converted to JSON.
        serde_json::to_vec(self).unwrap_or_default()
    }
}

impl Replies {
    /// Returns the statistics of all nodes.
    pub(super) fn into_stats(self) -> StatsView {
        let stats = self.replies.into_iter().filter_map(|(_, reply)| match reply {
            Reply::Stats(stats) => Some(*stats),
            _ => None,
        });
        let mut nodes: Vec<NodeStats> = stats.collect();
        nodes.thin_sort_by(|a, b| a.node.cmp(&b.node));
        StatsView { nodes, missing: self.missing }
    }

    /// Returns the clients of all nodes: the first `limit`, and those with the same identifier as the last one.
    pub(super) fn into_clients(self, limit: usize) -> ClientsPage {
        let pages = self.replies.into_iter().filter_map(|(_, reply)| match reply {
            Reply::Clients(page) => Some((page.clients, page.next)),
            _ => None,
        });
        let (clients, next) = join(pages, limit, |client| client.client.clone());
        ClientsPage { clients, next, missing: self.missing }
    }

    /// Returns the subscriptions of all nodes, limited in the same way.
    pub(super) fn into_subscriptions(self, limit: usize) -> SubscriptionsPage {
        let pages = self.replies.into_iter().filter_map(|(_, reply)| match reply {
            Reply::Subscriptions(page) => Some((page.subscriptions, page.next)),
            _ => None,
        });
        let key = |it: &SubscriptionView| SubscriptionsQuery::key(&it.client, &it.filter);
        let (subscriptions, next) = join(pages, limit, key);
        SubscriptionsPage { subscriptions, next, missing: self.missing }
    }

    /// Returns the slow subscribers of all nodes, limited in the same way.
    pub(super) fn into_slow(self, limit: usize) -> SlowSubscribersPage {
        let pages = self.replies.into_iter().filter_map(|(_, reply)| match reply {
            Reply::Slow(page) => Some((page.slow_subscribers, page.next)),
            _ => None,
        });
        let (slow_subscribers, next) = join(pages, limit, SlowSubscriberView::key);
        SlowSubscribersPage { slow_subscribers, next, missing: self.missing }
    }

    /// Returns a client from the node where it is connected, or was last.
    pub(super) fn into_client(self) -> (Option<ClientView>, Vec<Missing>) {
        let clients = self.replies.into_iter().filter_map(|(_, reply)| match reply {
            Reply::Client(client) => client,
            _ => None,
        });
        let newest =
            clients.max_by_key(|client| (client.connected, client.connected_ms, client.disconnected_ms));
        (newest.map(|client| *client), self.missing)
    }

    /// Returns the nodes where a client was kicked, sorted.
    pub(super) fn into_kicked(self) -> (Vec<String>, Vec<Missing>) {
        let kicked = self.replies.into_iter().filter(|(_, reply)| matches!(reply, Reply::Kicked(true)));
        let mut nodes: Vec<String> = kicked.map(|(node, _)| node).collect();
        nodes.thin_sort();
        (nodes, self.missing)
    }
}

/// Joins the pages of all nodes into one. If a node has more entries than are on its page, the result ends before the
/// first of those could follow. Entries with the same key stay together, so that none is lost between two pages.
fn join<T>(
    pages: impl Iterator<Item = (Vec<T>, Option<String>)>,
    limit: usize,
    key: impl Fn(&T) -> String,
) -> (Vec<T>, Option<String>) {
    let mut end: Option<String> = None;
    let mut all: Vec<(String, T)> = Vec::new();
    for (entries, next) in pages {
        if let Some(last) = next.and_then(|next| Cursor::decode(&next)) {
            end = Some(end.map_or(last.0.clone(), |end| end.min(last.0)));
        }
        all.extend(entries.into_iter().map(|entry| (key(&entry), entry)));
    }
    all.thin_sort_by(|(a, _), (b, _)| a.cmp(b));
    let had = all.len();
    all.retain(|(key, _)| end.as_ref().is_none_or(|end| key <= end));
    if let Some(last) = all.get(limit.saturating_sub(1)).map(|(key, _)| key.clone()) {
        all.retain(|(key, _)| *key <= last);
    }
    let more = end.is_some() || all.len() < had;
    let next = all.last().filter(|_| more).map(|(last, _)| Cursor(last.clone()).encode());
    (all.into_iter().map(|(_, entry)| entry).collect(), next)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::admin::page::{FirstEntries, PageRange};

    proptest! {
        /// Each entry is returned once and in order, whatever entries the nodes have and however many fit on a page.
        #[test]
        fn pages_of_all_nodes_are_the_sorted_list_in_pieces(
            nodes in prop::collection::vec(prop::collection::btree_set("[a-c]{1,3}", 0..20), 1..5),
            limit in 1_usize..8,
            cut in prop::collection::vec(1_usize..8, 5),
        ) {
            let mut expected: Vec<(String, usize)> =
                nodes.iter().enumerate().flat_map(|(node, keys)| keys.iter().map(move |key| (key.clone(), node))).collect();
            expected.sort();
            let (mut after, mut got) = (None, Vec::new());
            loop {
                let pages = nodes.iter().enumerate().map(|(node, keys)| {
                    let mut first = FirstEntries::of(&PageRange { after: after.clone(), limit: limit.min(cut[node]) });
                    keys.iter().for_each(|key| first.insert(key.clone(), (key.clone(), node)));
                    first.into_page()
                });
                let (entries, next) = join(pages, limit, |(key, _): &(String, usize)| key.clone());
                prop_assert!(entries.len() < limit + nodes.len());
                prop_assert!(!entries.is_empty() || next.is_none());
                got.extend(entries);
                match next {
                    None => break,
                    Some(next) => after = Cursor::decode(&next).map(|cursor| cursor.0),
                }
            }
            got.sort_by(|(a, _), (b, _)| a.cmp(b));
            prop_assert_eq!(got, expected);
        }
    }
}
