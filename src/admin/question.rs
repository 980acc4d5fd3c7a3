//! Requests that concern one node or all of them. The same question goes to this node and to the others, and their
//! answers are joined.

use std::sync::Arc;

use rumormq_machine::spawn_blocking;
use serde::{Deserialize, Serialize};

use super::cursor::PageCursor;
use super::page::{ClientsQuery, SlowQuery, SubscriptionsQuery};
use super::parameters::Scope;
use super::topic_count::TopicCountReply;
use super::trace_question::{TraceQuestion, TraceReply};
use super::view::{
    ClientView, ClientsPage, DeniedPublishView, DiagnosisView, MessageView, Missing, NodeStats, Sample,
    SlowSubscriberView, SlowSubscribersPage, StatsView, SubscriptionView, SubscriptionsPage,
};
use super::{Answers, Kick, NodeView};
use crate::cluster::AccessWatermark;
use crate::cluster::requests::{
    InterNodeRequest, NoResponseReason, PeerRequestDispatcher, RequestFormat, decode_response, encode_request,
};

/// A request that every node answers from its view.
pub(super) trait NodeViewQuestion: InterNodeRequest {
    /// Returns the answer, or `None` if the node has no such function. It may take a while.
    fn answer(&self, view: &dyn NodeView) -> Option<Self::Response>;
}

/// Declares each question: its fields, its keys in JSON, its response with its key, the field to halve if that is too long, and
/// the answer.
macro_rules! questions {
    ($($(#[$about:meta])* $name:ident $({ $($field:ident: $type:ty),* })? as $keys:expr => $response:ty as $key:literal,
        $(halves $($size:ident).+,)? |$it:pat_param, $view:pat_param| $answer:expr;)*) => {
        $(
            $(
                #[derive(Clone, Serialize, Deserialize)]
                pub(super) struct $name { $(pub $field: $type),* }
            )?

            $(#[$about])*
            impl InterNodeRequest for $name {
                type Response = $response;
                const FORMAT: RequestFormat = RequestFormat::Json(&$keys);
                const RESPONSE_FORMAT: RequestFormat = RequestFormat::Json(&[$key]);
                $(
                    fn shrink(&mut self) -> bool {
                        self.$($size).+ /= 2;
                        self.$($size).+ > 0
                    }
                )?
            }

            impl NodeViewQuestion for $name {
                fn answer(&self, $view: &dyn NodeView) -> Option<$response> {
                    let $it = self;
                    Some($answer)
                }
            }
        )*

        /// Has a view answer the questions of other nodes.
        pub(crate) fn serve_questions(dispatcher: &PeerRequestDispatcher, view: &Arc<dyn NodeView>) {
            $(dispatcher.serve(view, |it: &$name, view| NodeViewQuestion::answer(it, view));)*
        }
    };
}

questions! {
    ClientsQuery as ["clients"] => ClientsPage as "clients", halves part.limit,
        |it, view| view.clients(it);
    FindClient { id: String } as ["client"] => Option<ClientView> as "client",
        |it, view| view.client(&it.id);
    KickClient { id: String, kick: Kick } as ["kick"] => bool as "kicked",
        |it, view| view.kick(&it.id, it.kick);
    SubscriptionsQuery as ["subscriptions"] => SubscriptionsPage as "subscriptions", halves part.limit,
        |it, view| view.subscriptions(it);
    SlowQuery as ["slow"] => SlowSubscribersPage as "slow", halves part.limit,
        |it, view| view.slow_subscribers(it);
    GetStats {} as ["stats"] => NodeStats as "stats",
        |_, view| view.stats();
    /// The response is the reason why the node does not count.
    CountTopics { count: String, seconds: u64 } as ["count_topics"] => Option<String> as "counting",
        |it, view| view.count_topics(&it.count, it.seconds).err().map(|full| full.to_string());
    GetTopTopics { count: String } as ["top_topics"] => Option<TopicCountReply> as "top_topics",
        |it, view| view.counted_topics(&it.count).map(Into::into);
    TraceQuestion as ["trace"] => TraceReply as "trace", halves bytes,
        |it, view| it.events(view);
    /// The response says whether the users and bans up to the watermark are in force.
    AccessWatermark as ["enforce_access"] => bool as "enforced",
        |it, view| view.enforce_access(it);
    /// The response is the number of lost messages that count as seen now.
    SeeLosses {} as ["see_losses"] => u64 as "count",
        |_, view| view.note_losses_seen();
    GetSamples { after: u64 } as ["inspect", "history"] => Vec<Sample> as "history",
        |it, view| view.inspection()?.history(it.after);
    SearchClients { text: String, limit: usize } as ["inspect", "search"] => ClientsPage as "clients", halves limit,
        |it, view| view.inspection()?.search(&it.text, it.limit);
    Diagnose { id: String, topic: Option<String> } as ["inspect", "diagnose"] => DiagnosisView as "diagnosis",
        |it, view| view.inspection()?.diagnose(&it.id, it.topic.as_deref());
    GetMessages { id: String } as ["inspect", "messages"] => Vec<MessageView> as "messages",
        |it, view| view.inspection()?.waiting_messages(&it.id);
    /// The response has the reasons why the node would not run with the configuration.
    CheckConfig { text: String, site: String } as ["inspect", "check_config"] => Vec<String> as "faults",
        |it, view| view.inspection()?.check_config(&it.text, &it.site);
    GetSystemTopics { asker: String } as ["inspect", "system_topics"] => Vec<(String, String)> as "system_topics",
        |it, view| view.inspection()?.system_topics(&it.asker);
    /// Every node confirms this, so it finds the nodes that do not answer.
    RollCall {} as ["inspect", "has_team"] => bool as "enforced",
        |_, _| true;
    GetDenied { filters: Vec<String> } as ["inspect", "denied_publishes"] => Vec<DeniedPublishView> as "denied_publishes",
        |it, view| view.inspection()?.denied_publishes(&it.filters);
    CountSessions { beginnings: Vec<(String, Option<u64>)> } as ["inspect", "count_sessions"] => usize as "count",
        |it, view| view.inspection()?.count_sessions(&it.beginnings);
}

/// The answers to a question, of this node and of others.
pub(super) struct NodeReplies<T> {
    /// The answers with the names of the nodes, this one's first.
    pub(super) replies: Vec<(String, T)>,
    /// The nodes that have not answered, sorted.
    pub(super) missing: Vec<Missing>,
}

/// Asks the nodes in the scope.
pub(super) async fn ask<Q: NodeViewQuestion>(
    view: &Arc<dyn NodeView>,
    question: Q,
    scope: Scope,
) -> NodeReplies<Q::Response> {
    let (others, own) =
        ((scope == Scope::Cluster).then(|| view.ask_members(encode_request(&question))), view.clone());
    let own = spawn_blocking(move || question.answer(&*own));
    let mut all = read_answers::<Q>(if let Some(others) = others { others.await } else { Vec::new() });
    match own.await {
        Ok(Some(reply)) => all.replies.insert(0, (view.name(), reply)),
        _ => all.missing.push(Missing { node: view.name(), reason: NoResponseReason::Busy.to_string() }),
    }
    all.missing.sort();
    all
}

/// Decodes the answers of other nodes.
pub(super) fn read_answers<Q: NodeViewQuestion>(answers: Answers) -> NodeReplies<Q::Response> {
    let mut all = NodeReplies { replies: Vec::new(), missing: Vec::new() };
    for (node, answer) in answers {
        match answer.and_then(|bytes| decode_response::<Q>(&bytes).map_err(|why| why.to_string())) {
            Ok(reply) => all.replies.push((node, reply)),
            Err(reason) => all.missing.push(Missing { node, reason }),
        }
    }
    all
}

impl NodeReplies<NodeStats> {
    /// Returns the statistics of all nodes.
    pub(super) fn into_stats(self) -> StatsView {
        let mut nodes: Vec<NodeStats> = self.replies.into_iter().map(|(_, stats)| stats).collect();
        nodes.sort_by(|a, b| a.node.cmp(&b.node));
        StatsView { nodes, missing: self.missing }
    }
}

impl NodeReplies<ClientsPage> {
    /// Returns the clients of all nodes: the first `limit`, and those with the same identifier as the last one.
    pub(super) fn into_clients(self, limit: usize) -> ClientsPage {
        let pages = self.replies.into_iter().map(|(_, page)| (page.clients, page.next));
        let (clients, next) = merge_node_pages(pages, limit, |client| client.client.clone());
        ClientsPage { clients, next, missing: self.missing }
    }
}

impl NodeReplies<SubscriptionsPage> {
    /// Returns the first `limit` subscriptions of all nodes.
    pub(super) fn into_subscriptions(self, limit: usize) -> SubscriptionsPage {
        let pages = self.replies.into_iter().map(|(_, page)| (page.subscriptions, page.next));
        let key = |it: &SubscriptionView| SubscriptionsQuery::key(&it.client, &it.filter);
        let (subscriptions, next) = merge_node_pages(pages, limit, key);
        SubscriptionsPage { subscriptions, next, missing: self.missing }
    }
}

impl NodeReplies<SlowSubscribersPage> {
    /// Returns the first `limit` slow subscribers of all nodes.
    pub(super) fn into_slow(self, limit: usize) -> SlowSubscribersPage {
        let pages = self.replies.into_iter().map(|(_, page)| (page.slow_subscribers, page.next));
        let (slow_subscribers, next) = merge_node_pages(pages, limit, SlowSubscriberView::key);
        SlowSubscribersPage { slow_subscribers, next, missing: self.missing }
    }
}

impl NodeReplies<Option<ClientView>> {
    /// Returns a client from the node where it is connected, or was last.
    pub(super) fn into_client(self) -> (Option<ClientView>, Vec<Missing>) {
        let clients = self.replies.into_iter().filter_map(|(_, client)| client);
        (
            clients.max_by_key(|client| (client.connected, client.connected_ms, client.disconnected_ms)),
            self.missing,
        )
    }
}

impl NodeReplies<bool> {
    /// Returns the nodes where a client was kicked, sorted.
    pub(super) fn into_kicked(self) -> (Vec<String>, Vec<Missing>) {
        let mut nodes: Vec<String> =
            self.replies.into_iter().filter_map(|(node, kicked)| kicked.then_some(node)).collect();
        nodes.sort();
        (nodes, self.missing)
    }
}

/// Joins the pages of all nodes into one. If a node has more entries than are on its page, the result ends before the
/// first of those could follow. Entries with the same key stay together, so that none is lost between two pages.
fn merge_node_pages<T>(
    pages: impl Iterator<Item = (Vec<T>, Option<String>)>,
    limit: usize,
    key: impl Fn(&T) -> String,
) -> (Vec<T>, Option<String>) {
    let mut end: Option<String> = None;
    let mut all: Vec<(String, T)> = Vec::new();
    for (entries, next) in pages {
        if let Some(last) = next.and_then(|next| PageCursor::decode(&next)) {
            end = Some(end.map_or(last.0.clone(), |end| end.min(last.0)));
        }
        all.extend(entries.into_iter().map(|entry| (key(&entry), entry)));
    }
    all.sort_by(|(a, _), (b, _)| a.cmp(b));
    let had = all.len();
    all.retain(|(key, _)| end.as_ref().is_none_or(|end| key <= end));
    if let Some(last) = all.get(limit.saturating_sub(1)).map(|(key, _)| key.clone()) {
        all.retain(|(key, _)| *key <= last);
    }
    let more = end.is_some() || all.len() < had;
    let next = all.last().filter(|_| more).map(|(last, _)| PageCursor(last.clone()).encode());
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
                let (entries, next) = merge_node_pages(pages, limit, |(key, _): &(String, usize)| key.clone());
                prop_assert!(entries.len() < limit + nodes.len());
                prop_assert!(!entries.is_empty() || next.is_none());
                got.extend(entries);
                match next {
                    None => break,
                    Some(next) => after = PageCursor::decode(&next).map(|cursor| cursor.0),
                }
            }
            got.sort_by(|(a, _), (b, _)| a.cmp(b));
            prop_assert_eq!(got, expected);
        }
    }
}
