//! Streams events to watchers as server-sent events (HTML Living Standard, 9.2).
//!
//! A watcher gets a message only when it has taken the previous one. So a slow reader gets the newest state later, and
//! no queue grows. There are at most [`EVENT_WATCHERS_MAX`].

use std::convert::Infallible;
use std::fmt::Write;
use std::sync::Arc;
use std::time::Duration;

use axum::Json;
use axum::body::Body;
use axum::extract::State;
use axum::http::{HeaderMap, StatusCode};
use axum::response::{IntoResponse, Response};
use futures_util::stream;
use serde::Serialize;
use tokio::sync::{OwnedSemaphorePermit, watch};
use tokio::time::{Instant, sleep_until};

use crate::admin::NodeView;
use crate::admin::parameters::EventsParameters;
use crate::admin::refusal::ApiError;
use crate::admin::shared::{ApiView, EVENT_WATCHERS_MAX};
use crate::admin::view::EventsView;
use crate::cluster::observe::Newest;

/// How long a watcher is served before it must reconnect. This is less than the limit of a connection.
pub(in crate::admin) const EVENT_STREAM_DURATION_MAX: Duration = Duration::from_secs(240);
/// Time between two messages if nothing has happened. They also show that the node is still there.
const EVENT_STREAM_HEARTBEAT_EVERY: Duration = Duration::from_secs(1);
/// Additional time for each member, because large answers are sent less often.
const SSE_HEARTBEAT_DELAY_PER_MEMBER: Duration = Duration::from_millis(10);
/// Least time between two messages.
const EVENT_STREAM_MESSAGE_GAP_MIN: Duration = Duration::from_millis(100);
/// Time after which a watcher reconnects when its connection has ended.
const EVENT_STREAM_RECONNECT_MS: u64 = 2000;

pub(in crate::admin) async fn events(
    State(shared): ApiView,
    given: EventsParameters,
) -> Result<Json<EventsView>, ApiError> {
    let events = shared.view.events(given.after.unwrap_or(0));
    Ok(Json(EventsView { node: shared.view.name(), events }))
}

pub(in crate::admin) async fn watch(
    State(shared): ApiView,
    headers: HeaderMap,
    given: EventsParameters,
) -> Result<Response, ApiError> {
    let full = |_| {
        let why = format!("there are {EVENT_WATCHERS_MAX} watchers already");
        ApiError(StatusCode::SERVICE_UNAVAILABLE, why)
    };
    let permit = shared.watchers.enter().map_err(full)?;
    // A browser that reconnects by itself sends the last event that it has.
    let last = headers.get("last-event-id").and_then(|value| value.to_str().ok()?.parse().ok());
    let now = Instant::now();
    let watcher = EventWatcher {
        newest: shared.view.watch_events(),
        view: shared.view,
        after: last.or(given.after).unwrap_or(0),
        next: NextStreamItem::Greeting,
        not_before: now,
        beat: now,
        ends: now + EVENT_STREAM_DURATION_MAX,
        _permit: permit,
    };
    let body = Body::from_stream(stream::unfold(watcher, EventWatcher::next_event_message));
    Ok(event_stream(body))
}

/// Returns an answer with server-sent events. It asks proxies to pass each one on at once.
pub(in crate::admin) fn event_stream(body: Body) -> Response {
    let headers =
        [("content-type", "text/event-stream"), ("cache-control", "no-store"), ("x-accel-buffering", "no")];
    (headers, body).into_response()
}

/// A client that watches events.
struct EventWatcher {
    view: Arc<dyn NodeView>,
    newest: watch::Receiver<Newest>,
    /// The number of the last event that was sent.
    after: u64,
    next: NextStreamItem,
    /// The end of the pause after the last message.
    not_before: Instant,
    /// The time of the next message if nothing happens.
    beat: Instant,
    ends: Instant,
    _permit: OwnedSemaphorePermit,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum NextStreamItem {
    Greeting,
    News,
    Nothing,
}

impl EventWatcher {
    /// Waits for the next message. Returns `None` at the end.
    async fn next_event_message(mut self) -> Option<(Result<String, Infallible>, EventWatcher)> {
        if self.next == NextStreamItem::Nothing || Instant::now() >= self.ends {
            return None;
        }
        let mut text = String::new();
        if self.next == NextStreamItem::Greeting {
            append(&mut text, format_args!("retry: {EVENT_STREAM_RECONNECT_MS}\n"));
            self.next = NextStreamItem::News;
        } else {
            sleep_until(self.not_before).await;
            tokio::select! {
                changed = self.newest.changed() => changed.ok()?,
                () = sleep_until(self.beat) => {}
            }
        }
        let newest = *self.newest.borrow_and_update();
        for event in self.view.events(self.after) {
            self.after = event.number;
            append(&mut text, format_args!("id: {}\n", event.number));
            message(&mut text, "event", &event);
        }
        let cluster = self.view.cluster();
        message(&mut text, "cluster", &cluster);
        if newest == Newest::End {
            message(&mut text, "end", &serde_json::json!({}));
            self.next = NextStreamItem::Nothing;
        }
        let members = u32::try_from(cluster.members.len()).unwrap_or(u32::MAX);
        let now = Instant::now();
        self.not_before = now + EVENT_STREAM_MESSAGE_GAP_MIN;
        self.beat =
            now + EVENT_STREAM_HEARTBEAT_EVERY + SSE_HEARTBEAT_DELAY_PER_MEMBER.saturating_mul(members);
        Some((Ok(text), self))
    }
}

pub(in crate::admin) fn message(text: &mut String, name: &str, data: &impl Serialize) {
    // Plain data can always be converted to JSON, on one line.
    let data = serde_json::to_string(data).unwrap_or_default();
    append(text, format_args!("event: {name}\ndata: {data}\n\n"));
}

pub(in crate::admin) fn append(text: &mut String, what: std::fmt::Arguments<'_>) {
    // Writing to a string does not fail.
    let _ = text.write_fmt(what);
}
