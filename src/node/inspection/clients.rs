//! Finds clients, and looks into their sessions.

use std::time::Instant;

use rumormq_machine::clock::{self, InstantWallConverter};
use rumormq_mqtt::codec::packet::QoS;
use rumormq_mqtt::message::{Message, QueuedMessage};
use rumormq_mqtt::topic::Topic;
use rumormq_router::observation::trace::truncate_event_text;

use crate::admin::view::{
    CheckedSubscription, ClientsPage, DiagnosisView, IncidentView, MessageView, RetainedMessagesView,
};
use crate::admin::{FirstEntries, MAX_LIMIT, PageRange, RetainedTextSearch};
use crate::broker::Broker;
use crate::broker::client::Client;
use crate::cluster::Cluster;
use crate::node::clients::find;

/// The most subscriptions and waiting messages of a client that are shown, and the most bytes of a payload.
const SHOWN_SUBSCRIPTIONS_MAX: usize = 200;
const SHOWN_WAITING_MESSAGES_MAX: usize = 20;
const SHOWN_PAYLOAD_BYTES_MAX: usize = 2048;

/// Returns the first clients that match a text. It reads each session briefly.
pub(super) fn search(broker: &Broker, node: &str, text: &str, limit: usize) -> ClientsPage {
    let mut first = FirstEntries::of(&PageRange { after: None, limit: limit.min(MAX_LIMIT) });
    let matches = client_search_predicate(text);
    for client in broker.sessions.clients() {
        if first.admits(client.id()) && matches(&client) {
            first.insert(client.id().to_owned(), client);
        }
    }
    let (clients, next) = first.into_page();
    ClientsPage {
        clients: clients.iter().filter_map(|client| find(broker, node, client.id())).collect(),
        next,
        missing: Vec::new(),
    }
}

/// Returns the test whether the identifier or the user name has the text in any letter case, the address or a filter begins with it, or a
/// filter matches it as a topic. A text without a slash is taken for a name, so that it does not find all subscribers of `#`.
fn client_search_predicate(text: &str) -> impl Fn(&Client) -> bool {
    let has = move |name: &str| {
        text.is_empty()
            || name.as_bytes().windows(text.len()).any(|part| part.eq_ignore_ascii_case(text.as_bytes()))
    };
    let topic = Topic::new(text).ok().filter(|_| text.contains('/'));
    let address = text.contains(['.', ':']).then(|| text.trim_start_matches('['));
    move |client| {
        has(client.id())
            || client.has_any(
                has,
                |peer| address.is_some_and(|it| peer.to_string().trim_start_matches('[').starts_with(it)),
                |filter| filter.as_str().starts_with(text) || topic.is_some_and(|it| filter.matches(it)),
            )
    }
}

pub(super) fn diagnose(broker: &Broker, cluster: &Cluster, id: &str, topic: Option<&str>) -> DiagnosisView {
    let node = cluster.context.name_of_node();
    let incident = |(at_ms, kind, reason): crate::broker::Incident| IncidentView {
        at_ms,
        node: node.to_string(),
        kind,
        reason: reason.into(),
    };
    let is_away = |owner: &_| owner != node && !cluster.context.roster().live_names().contains(owner);
    let mut view = DiagnosisView {
        client: find(broker, node.as_str(), id),
        away: cluster.sets.session_node(id).filter(is_away).map(|owner| owner.to_string()),
        incidents: broker.context.incidents.of(id).into_iter().map(incident).collect(),
        ..DiagnosisView::default()
    };
    let (Some(client), Some(shown)) = (broker.sessions.find(id), &mut view.client) else { return view };
    shown.copy =
        cluster.replicas.replica_holder_of(&cluster.context.me()).filter(|_| shown.session_expiry_secs > 0);
    let mut first = FirstEntries::of(&PageRange { after: None, limit: SHOWN_SUBSCRIPTIONS_MAX });
    client.for_each_subscription(|filter, options| {
        first.insert(filter.to_string(), (filter.clone(), options.qos))
    });
    for (filter, qos) in first.into_page().0 {
        let denied =
            broker.routing.read_restriction_reason(&client, &filter, qos).map(|refusal| refusal.to_string());
        view.subscriptions.push(CheckedSubscription {
            filter: truncate_event_text(&filter.to_string()),
            qos: qos as u8,
            denied,
            doubt: broker.routing.mistyped_filter_hint(&client, &filter).map(str::to_owned),
        });
    }
    let (state, clocks) = (client.lock(), InstantWallConverter::read());
    let refusal = topic.and_then(|topic| {
        broker.permissions.check_read(&state.record, client.own_id(), Topic::new(topic).ok()?).err()
    });
    view.topic_denied = refusal.map(|refusal| refusal.to_string());
    let sent = state.session.oldest().and_then(|message| age_ms(message.taken_at, clocks.now));
    view.oldest_ms = sent.unwrap_or(0).max(state.session.backlog().size(clocks).oldest.as_millis() as u64);
    view
}

/// Returns the oldest messages of a session. It may read from the disk.
pub(super) fn waiting_messages(broker: &Broker, id: &str) -> Vec<MessageView> {
    let Some(client) = broker.sessions.find(id) else { return Vec::new() };
    let (state, clocks) = (client.lock(), InstantWallConverter::read());
    let backlog = state.session.backlog();
    let mut messages: Vec<QueuedMessage> = state
        .session
        .sent()
        .chain(backlog.loaded_from(0))
        .take(SHOWN_WAITING_MESSAGES_MAX)
        .cloned()
        .collect();
    let run =
        backlog.unloaded_from(0).next().filter(|_| messages.len() < SHOWN_WAITING_MESSAGES_MAX).cloned();
    drop(state);
    messages.extend(
        run.and_then(|run| broker.context.blocks.load_blocking(&run))
            .into_iter()
            .flat_map(|run| run.entries::<QueuedMessage>(clocks).0),
    );
    let view = |it: &QueuedMessage| waiting_message_view(&it.message, it.qos, clocks.now);
    messages.iter().take(SHOWN_WAITING_MESSAGES_MAX).map(view).collect()
}

pub(super) fn retained_messages(broker: &Broker, search: &RetainedTextSearch) -> RetainedMessagesView {
    let (mut first, now) = (FirstEntries::of(&PageRange { after: None, limit: search.limit }), clock::now());
    let (text, mut total) = (search.text.to_lowercase(), 0);
    broker.retained.for_each(Some(&search.filter), now, |message, _| {
        let topic = message.topic.as_str();
        if !text.is_empty() && !topic.to_lowercase().contains(&text) {
            return;
        }
        total += 1;
        if first.admits(topic) {
            first.insert(
                topic.to_owned(),
                (
                    topic.to_owned(),
                    message.qos as u8,
                    clock::cluster_ms().saturating_sub(message.published_ms),
                ),
            );
        }
    });
    let view = |(topic, qos, age_ms): (String, u8, u64)| {
        broker.retained.with_payload(Topic::new(&topic).ok()?, now, |payload| {
            message(&topic, qos, payload, search.payload_max, Some(age_ms))
        })
    };
    RetainedMessagesView { messages: first.into_page().0.into_iter().filter_map(view).collect(), total }
}

/// Returns the view of a message that waits for a delivery with this QoS.
pub(super) fn waiting_message_view(kept: &Message, qos: QoS, now: Instant) -> MessageView {
    message(kept.topic(), qos as u8, kept.payload(), SHOWN_PAYLOAD_BYTES_MAX, age_ms(kept.taken_at, now))
}

fn age_ms(taken_at: Option<Instant>, now: Instant) -> Option<u64> {
    taken_at.map(|at| now.saturating_duration_since(at).as_millis() as u64)
}

fn message(topic: &str, qos: u8, payload: &[u8], payload_max: usize, age_ms: Option<u64>) -> MessageView {
    let beginning = String::from_utf8_lossy(&payload[..payload.len().min(payload_max)]).into_owned();
    let sparkplug = rumormq_rules::sparkplug::sparkplug_json_for_display(topic, payload, payload_max);
    MessageView {
        topic: truncate_event_text(topic),
        qos,
        payload_size: payload.len(),
        payload: beginning,
        sparkplug,
        age_ms,
    }
}
