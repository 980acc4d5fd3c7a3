//! Streams a trace of a client or a topic as server-sent events.
//!
//! The broker puts events into a bounded queue, from which this module reads as fast as the client does. So a slow
//! client delays nothing else. Other nodes are asked repeatedly for the events in their queues. A trace that is no
//! longer read ends by itself on all nodes.

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::future::pending;
use std::sync::Arc;
use std::time::Duration;

use axum::body::Body;
use axum::extract::State;
use axum::http::StatusCode;
use axum::response::Response;
use futures_util::stream;
use rumormq_machine::text_file::without_rust_type;
use rumormq_router::observation::trace::TraceSelector;
use tokio::time::{Instant, sleep_until, timeout};

use super::stream::{EVENT_STREAM_DURATION_MAX, append, event_stream, message};
use crate::admin::authorization::Requester;
use crate::admin::body::read_whole_body;
use crate::admin::parameters::{Scope, ScopeParameter};
use crate::admin::question::{NodeReplies, ask, read_answers};
use crate::admin::refusal::ApiError;
use crate::admin::shared::ApiView;
use crate::admin::trace_question::{
    TRACE_DURATION_SECS_MAX, TRACE_PAYLOAD_BYTES_MAX, TraceQuestion, TraceReply,
};
use crate::admin::view::{Missing, MissingView, TraceEvent, TraceRequest, TraceView, TracedView};
use crate::admin::{Answers, Later, NodeView};
use crate::cluster::requests::encode_request;

/// Default duration of a trace, in seconds.
const TRACE_DEFAULT_SECS: u64 = 600;
/// Time between two reads of the node's own queue.
const LOCAL_TRACE_POLL_EVERY: Duration = Duration::from_millis(100);
/// Time between two requests to the other nodes.
const REMOTE_TRACE_POLL_EVERY: Duration = Duration::from_millis(300);
/// Time for other nodes to begin the trace before its reader is answered.
const REMOTE_TRACE_START_TIMEOUT: Duration = Duration::from_secs(1);
/// Time for other nodes to answer with the last events. They get it twice.
const REMOTE_TRACE_FINISH_TIMEOUT: Duration = Duration::from_secs(2);
/// Time between two messages if nothing happens. They show whether the reader is still there.
const TRACE_HEARTBEAT_EVERY: Duration = Duration::from_secs(5);
/// Most bytes of events that are read from a queue at once. As JSON they are several times longer.
const TRACE_BATCH_BYTES_MAX: usize = 128 << 10;

impl TraceRequest {
    fn question(self) -> Result<TraceQuestion, ApiError> {
        let TraceRequest { client, topic, payload, seconds, trace } = self;
        TraceSelector::new(client.as_deref(), topic.as_deref())
            .map_err(|error| ApiError::bad_request(error.to_string()))?;
        if payload > TRACE_PAYLOAD_BYTES_MAX {
            return Err(ApiError::bad_request(format!(
                "payload is from 0 to {TRACE_PAYLOAD_BYTES_MAX} bytes"
            )));
        }
        let seconds = seconds.unwrap_or(TRACE_DEFAULT_SECS);
        if !(1..=TRACE_DURATION_SECS_MAX).contains(&seconds) {
            return Err(ApiError::bad_request(format!("seconds is from 1 to {TRACE_DURATION_SECS_MAX}")));
        }
        let is_name = |trace: &String| (1..=64).contains(&trace.len());
        if trace.as_ref().is_some_and(|trace| !is_name(trace)) {
            return Err(ApiError::bad_request("trace is not one that an earlier stream has named"));
        }
        let random = || {
            let half = || getrandom::u64().unwrap_or_default();
            format!("{:016x}{:016x}", half(), half())
        };
        let (trace, after) = (trace.unwrap_or_else(random), BTreeMap::new());
        Ok(TraceQuestion { trace, client, topic, payload, seconds, after, bytes: TRACE_BATCH_BYTES_MAX })
    }
}

pub(in crate::admin) async fn trace(
    State(shared): ApiView,
    requester: Requester,
    given: ScopeParameter,
    body: Body,
) -> Result<Response, ApiError> {
    let request: TraceRequest = serde_json::from_slice(&read_whole_body(body).await?)
        .map_err(|error| ApiError::bad_request(without_rust_type(error)))?;
    let question = request.question()?;
    let traced = [("client", &question.client), ("topic", &question.topic)];
    let traced = traced.iter().filter_map(|(what, name)| Some(format!("{what} {}", name.as_ref()?)));
    requester.begins(format_args!(
        "{}, {} bytes of payloads",
        traced.collect::<Vec<_>>().join(", "),
        question.payload
    ));
    let Some((_, first)) = ask(&shared.view, question.clone(), Scope::Node).await.replies.pop() else {
        return Err(ApiError(StatusCode::SERVICE_UNAVAILABLE, "the node does not trace now".to_owned()));
    };
    if let Some(why) = first.refused {
        return Err(ApiError(StatusCode::SERVICE_UNAVAILABLE, why));
    }
    let now = Instant::now();
    let mut text = String::new();
    let (node, trace) = (shared.view.name(), question.trace.clone());
    message(&mut text, "trace", &TraceView { trace, node: node.clone(), seconds: question.seconds });
    let mut watcher = TraceWatcher {
        view: shared.view,
        others: matches!(given.scope, Scope::Cluster),
        ends: now + Duration::from_secs(question.seconds),
        leaves: now + EVENT_STREAM_DURATION_MAX,
        question,
        node,
        look: now,
        ask: now,
        beat: now + TRACE_HEARTBEAT_EVERY,
        asking: None,
        missing: Vec::new(),
        over: false,
        text,
    };
    watcher.append_trace_events(None, first.events);
    watcher.begin_on_others().await;
    let body = Body::from_stream(stream::unfold(watcher, TraceWatcher::next_trace_message));
    Ok(event_stream(body))
}

/// Returns whether there are probably more events than these.
fn is_full_trace_batch(events: &[TraceEvent]) -> bool {
    events.iter().map(TraceEvent::size).sum::<usize>() > TRACE_BATCH_BYTES_MAX / 2
}

/// A client that reads a trace.
struct TraceWatcher {
    view: Arc<dyn NodeView>,
    node: String,
    question: TraceQuestion,
    /// Whether other nodes are asked as well.
    others: bool,
    /// The end of the trace.
    ends: Instant,
    /// The time at which the client must reconnect.
    leaves: Instant,
    /// The time of the next read of the node's own queue.
    look: Instant,
    /// The time of the next request to the other nodes.
    ask: Instant,
    beat: Instant,
    asking: Option<Later<Answers>>,
    missing: Vec<Missing>,
    over: bool,
    /// The text that is sent next.
    text: String,
}

impl TraceWatcher {
    /// Waits for the next text. Returns `None` at the end.
    async fn next_trace_message(mut self) -> Option<(Result<String, Infallible>, TraceWatcher)> {
        while self.text.is_empty() && !self.over {
            let now = Instant::now();
            if now >= self.ends {
                if self.others {
                    self.collect_final_remote_events().await;
                }
                self.question.bytes = usize::MAX; // The waiting events are limited.
                self.read_local_events();
                message(&mut self.text, "end", &serde_json::json!({"reason": "its time is over"}));
                self.over = true;
            } else if now >= self.leaves {
                self.over = true;
            } else {
                self.wait().await;
            }
        }
        self.beat = Instant::now() + TRACE_HEARTBEAT_EVERY;
        let text = std::mem::take(&mut self.text);
        (!text.is_empty()).then_some((Ok(text), self))
    }

    fn ask_others(&self, at: Instant) -> Later<Answers> {
        let view = self.view.clone();
        let question = encode_request(&self.question);
        Box::pin(async move {
            sleep_until(at).await;
            view.ask_members(question).await
        })
    }

    /// Waits until the trace has begun on the other nodes, so that it has everything that happens once its reader knows
    /// of it. Nodes that do not answer at once begin later.
    async fn begin_on_others(&mut self) {
        if !self.others {
            return;
        }
        let mut asking = self.ask_others(Instant::now());
        match timeout(REMOTE_TRACE_START_TIMEOUT, &mut asking).await {
            Ok(answers) => self.handle_answers(answers),
            Err(_) => self.asking = Some(asking),
        }
    }

    /// Collects the last events of other nodes, if they answer at once.
    async fn collect_final_remote_events(&mut self) {
        let begun = self.asking.take();
        let last = |watcher: &TraceWatcher| watcher.ask_others(Instant::now());
        for asking in [begun, None] {
            let asking = asking.unwrap_or_else(|| last(self));
            if let Ok(answers) = timeout(REMOTE_TRACE_FINISH_TIMEOUT, asking).await {
                self.handle_answers(answers);
            }
        }
    }

    async fn wait(&mut self) {
        if self.others && self.asking.is_none() {
            self.asking = Some(self.ask_others(self.ask));
        }
        let answers = async {
            match &mut self.asking {
                Some(asking) => asking.await,
                None => pending().await,
            }
        };
        tokio::select! {
            answers = answers => self.handle_answers(answers),
            () = sleep_until(self.look.min(self.ends)) => self.read_local_events(),
            () = sleep_until(self.beat) => append(&mut self.text, format_args!(":\n\n")),
        }
    }

    /// Reads the node's own queue. This is short, because the trace has begun.
    fn read_local_events(&mut self) {
        let reply = self.question.events(&*self.view);
        let pause = if is_full_trace_batch(&reply.events) { Duration::ZERO } else { LOCAL_TRACE_POLL_EVERY };
        self.append_trace_events(None, reply.events);
        self.look = Instant::now() + pause;
    }

    fn handle_answers(&mut self, answers: Answers) {
        self.asking = None;
        let (NodeReplies { replies, mut missing }, mut more) =
            (read_answers::<TraceQuestion>(answers), false);
        for (node, TraceReply { events, refused }) in replies {
            more |= is_full_trace_batch(&events);
            match refused {
                None => self.append_trace_events(Some(&node), events),
                Some(reason) => missing.push(Missing { node, reason }),
            }
        }
        self.ask = Instant::now() + if more { Duration::ZERO } else { REMOTE_TRACE_POLL_EVERY };
        missing.sort();
        if missing != self.missing {
            message(&mut self.text, "missing", &MissingView { missing: missing.clone() });
            self.missing = missing;
        }
    }

    /// Adds events of this node, or of another one.
    fn append_trace_events(&mut self, node: Option<&str>, events: Vec<TraceEvent>) {
        let node = node.unwrap_or(&self.node).to_owned();
        // A node that was asked once must report where its trace begins again. No event has such a low number.
        let last = events.last().map_or(1, |event| event.number);
        let after = self.question.after.entry(node.clone()).or_default();
        *after = last.max(*after);
        for event in events {
            message(&mut self.text, "event", &TracedView { node: node.clone(), event });
        }
    }
}
