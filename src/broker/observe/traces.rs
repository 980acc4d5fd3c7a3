//! Reports events to the traces of clients and topics. Clients that are not traced cost almost nothing.

use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use crate::broker::batch::Batch;
use crate::broker::client::{Client, ClientState};
use crate::broker::publish::Subscriber;
use crate::broker::{BrokerContext, Sessions};
use crate::cluster::wall_clock_ms;
use crate::codec::packet::{Connect, Packet, ReasonCode};
use crate::machine::clock;
use crate::message::ApplicationMessage;
use crate::observation::trace::{
    Happening, Order, Part, Selector, Tap, Trace, TraceEvent, TracerFull, cut, message, packet,
};
use crate::router::Match;
use crate::session::Delivered;
use crate::session::frames::Frames;
use crate::session::outbox::Outbox;
use crate::topic::Topic;

/// Most subscribers that are named for one message.
const NAMES_MAX: usize = 20;

/// A publish with a traced topic, while it is being routed.
pub(crate) struct TracedPublish {
    traces: Vec<Arc<Trace>>,
    /// Number of copies that the turn had delivered and dropped before.
    before: (u64, u64),
    /// The results of the rules, if any has run.
    pub rules: Option<String>,
}

impl Sessions {
    /// Begins a trace, or continues the one with this identifier. Returns the events after number `after`, with at most
    /// `bytes_max` bytes. Beginning a trace may take a while, because the clients that match are looked up.
    pub fn trace(&self, order: Order, after: u64, bytes_max: usize) -> Result<Part, TracerFull> {
        let now = clock::now();
        let (trace, begun) = self.context.tracer.begin(order, after, now, wall_clock_ms())?;
        if begun && let Selector::Client(pattern) = trace.selector() {
            match pattern.exact().filter(|id| self.registry.is_unambiguous(id)) {
                Some(id) => self.registry.find(id).iter().for_each(|client| client.trace(&trace)),
                None => {
                    let meant =
                        self.registry.clients().filter(|client| trace.selector().is_of_client(client.id()));
                    meant.for_each(|client| client.trace(&trace));
                }
            }
        }
        Ok(trace.read(after, bytes_max, now, wall_clock_ms()))
    }
}

impl BrokerContext {
    /// Reports a CONNECT.
    pub fn trace_connect(&self, connect: &Connect<'_>, peer: Option<SocketAddr>) {
        if self.tracer.is_on_clients() {
            self.tell_of_client(connect.client_id, |payload_max| {
                let connect = Packet::Connect(Box::new(connect.clone()));
                packet(Happening::Received, connect_id(&connect), &connect, payload_max)
                    .with_some("address", peer)
            });
        }
    }

    /// Reports an AUTH packet that belongs to a CONNECT without an answer yet.
    pub(crate) fn trace_auth(&self, event: Happening, id: &str, auth: &Packet<'_>) {
        if self.tracer.is_on_clients() {
            self.tell_of_client(id, |payload_max| packet(event, id, auth, payload_max));
        }
    }

    /// Reports why a client is refused, or is denied a permission.
    pub(crate) fn trace_denied(&self, id: &str, why: impl ToString) {
        if self.tracer.is_on_clients() {
            let why = why.to_string();
            self.tell_of_client(id, |_| TraceEvent::of(Happening::Denied, id).with("why", &why));
        }
    }

    /// Reports that a CONNECT is refused.
    pub fn trace_refused(&self, id: &str, reason: ReasonCode, peer: Option<SocketAddr>) {
        if self.tracer.is_on_clients() {
            self.tell_of_client(id, |_| {
                TraceEvent::of(Happening::Refused, id).because(reason).with_some("address", peer)
            });
        }
    }

    /// Reports that the ACL denies a client something with this topic or filter.
    pub(crate) fn trace_acl_denied(&self, client: &Client, topic: &str, why: impl Fn() -> String) {
        let made = || {
            let told = TraceEvent::of(Happening::Denied, client.id());
            TraceEvent { topic: Some(cut(topic)), ..told }.with("why", why())
        };
        client.tell(|_| made());
        if self.tracer.is_on_topics()
            && let Ok(topic) = Topic::new(topic)
        {
            let at_ms = wall_clock_ms();
            self.tracer.of_topic(topic).iter().for_each(|trace| trace.push(at_ms, |_| made()));
        }
    }

    /// Reports that a connection of the client has opened. Nothing was sent on it yet. `state` is the client's locked
    /// state.
    pub(crate) fn trace_opened(&self, client: &Client, state: &mut ClientState, resumed: bool) {
        state.tap = None;
        client.traced.store(false, Ordering::Relaxed);
        if !self.tracer.is_on_clients() {
            return;
        }
        let traces = self.tracer.of_client(client.id());
        if traces.is_empty() {
            return;
        }
        let tap = Tap::new(client.id(), traces);
        tap.tell(wall_clock_ms(), |_| {
            let session = if resumed { "resumed" } else { "new" };
            state.describe(TraceEvent::of(Happening::Connected, client.id()).with("session", session))
        });
        state.tap = Some(Box::new(tap));
        client.traced.store(true, Ordering::Relaxed);
    }

    /// Reports that a session has arrived from another node.
    pub(crate) fn trace_arrived(&self, client: &Client) {
        if !self.tracer.is_on_clients() {
            return;
        }
        let traces = self.tracer.of_client(client.id());
        // The client's lock must be taken before those of traces.
        let mut state = client.lock();
        let told = state.describe(TraceEvent::of(Happening::SessionArrives, client.id()));
        let at_ms = wall_clock_ms();
        for trace in &traces {
            trace.push(at_ms, |_| told.clone());
            client.tap(&mut state, trace);
        }
    }

    /// Counts and traces a publish before it is routed. `from` is its client, if it has one.
    #[cold]
    pub(crate) fn watch_published(
        &self,
        application: &ApplicationMessage<'_>,
        from: Option<&Client>,
        batch: &Batch,
    ) -> Option<TracedPublish> {
        if self.top_topics.is_on() {
            self.top_topics.add(application.topic.as_str(), application.payload.len());
        }
        let client = from.map(Client::id).filter(|id| !id.is_empty());
        let told = |payload_max| message(Happening::Published, client, application, payload_max);
        self.tracer.is_on_topics().then(|| self.begin_traced(application.topic, told, batch))
    }

    /// Reports a publish from another node before it is routed on this one.
    #[cold]
    pub(crate) fn trace_forwarded(
        &self,
        application: &ApplicationMessage<'_>,
        node: &str,
        batch: &Batch,
    ) -> TracedPublish {
        let told =
            |payload_max| message(Happening::Forwarded, None, application, payload_max).with("from", node);
        self.begin_traced(application.topic, told, batch)
    }

    fn begin_traced(
        &self,
        topic: Topic<'_>,
        told: impl Fn(usize) -> TraceEvent,
        batch: &Batch,
    ) -> TracedPublish {
        let (traces, at_ms) = (self.tracer.of_topic(topic), wall_clock_ms());
        traces.iter().for_each(|trace| trace.push(at_ms, &told));
        TracedPublish { traces, before: batch.outcome(), rules: None }
    }

    /// Reports how the publish was routed. `peers` says whether this node sends it to other nodes.
    pub(crate) fn trace_routed(
        &self,
        traced: &TracedPublish,
        topic: Topic<'_>,
        matches: &Match<Subscriber>,
        peers: bool,
        batch: &Batch,
    ) {
        if traced.traces.is_empty() {
            return;
        }
        let (delivered, dropped) = batch.outcome();
        let names = |names: &mut dyn Iterator<Item = &str>, all: usize| {
            let mut text = names.take(NAMES_MAX).collect::<Vec<_>>().join(" ");
            if all > NAMES_MAX {
                text.push_str(&format!(" and {} more", all - NAMES_MAX));
            }
            Some(text).filter(|text| !text.is_empty())
        };
        let locals =
            names(&mut matches.locals.iter().map(|local| local.subscriber.id()), matches.locals.len());
        let groups: Vec<String> = matches.groups.iter().map(|group| group.share.to_string()).collect();
        let groups = names(&mut groups.iter().map(String::as_str), groups.len());
        let peers = match self.cluster.get() {
            Some(cluster) if peers => cluster.context.destinations(&matches.peers),
            _ => Default::default(),
        };
        let mut nodes: Vec<&str> = peers.iter().map(|peer| peer.name().as_str()).collect();
        nodes.sort_unstable();
        let nodes = names(&mut nodes.iter().copied(), nodes.len());
        let at_ms = wall_clock_ms();
        for trace in &traced.traces {
            trace.push(at_ms, |_| {
                let told = TraceEvent { event: Happening::Routed, ..TraceEvent::default() };
                TraceEvent { topic: Some(cut(topic.as_str())), ..told }
                    .with("delivered", delivered - traced.before.0)
                    .with("dropped", dropped - traced.before.1)
                    .with_some("subscribers", locals.as_deref())
                    .with_some("groups", groups.as_deref())
                    .with_some("nodes", nodes.as_deref())
                    .with_some("rules", traced.rules.as_deref())
            });
        }
    }

    fn tell_of_client(&self, id: &str, make: impl Fn(usize) -> TraceEvent) {
        let at_ms = wall_clock_ms();
        self.tracer.of_client(id).iter().for_each(|trace| trace.push(at_ms, &make));
    }
}

fn connect_id<'a>(packet: &'a Packet<'_>) -> &'a str {
    match packet {
        Packet::Connect(connect) => connect.client_id,
        _ => "",
    }
}

impl Client {
    /// Returns whether the client may be traced.
    #[inline]
    pub fn is_traced(&self) -> bool {
        self.traced.load(Ordering::Relaxed)
    }

    /// Adds a trace, and reports that the client already had a session.
    fn trace(&self, trace: &Arc<Trace>) {
        let mut state = self.lock();
        if !state.record.is_here() {
            return;
        }
        trace.push(wall_clock_ms(), |_| {
            let connected = state.attachment.is_some();
            state.describe(TraceEvent::of(Happening::Found, self.id()).with("connected", connected))
        });
        self.tap(&mut state, trace);
    }

    /// Adds a trace without reporting anything.
    fn tap(&self, state: &mut ClientState, trace: &Arc<Trace>) {
        let tap = Tap::midway(self.id(), state.session.outbound_aliases(), state.session.outbox().len());
        state.tap.get_or_insert_with(|| Box::new(tap)).add(trace);
        self.traced.store(true, Ordering::Relaxed);
    }

    /// Adds an event to the client's traces, if there are any.
    pub fn tell(&self, make: impl Fn(usize) -> TraceEvent) {
        if self.is_traced() {
            self.tell_traced(make);
        }
    }

    #[cold]
    fn tell_traced(&self, make: impl Fn(usize) -> TraceEvent) {
        let mut state = self.lock();
        if state.tap.as_mut().is_none_or(|tap| tap.is_over()) {
            state.tap = None;
            self.traced.store(false, Ordering::Relaxed);
        }
        state.tell(make);
    }
}

impl ClientState {
    /// Adds an event to the client's traces, if there are any.
    pub(crate) fn tell(&self, make: impl Fn(usize) -> TraceEvent) {
        if let Some(tap) = &self.tap {
            tap.tell(wall_clock_ms(), make);
        }
    }

    /// Reports bytes that are about to be written.
    #[cold]
    pub fn trace_written(&mut self, bytes: &Outbox) {
        if self.tap.as_mut().is_some_and(|tap| tap.is_over()) {
            self.tap = None;
        }
        if let (Some(tap), Some(negotiated)) = (&mut self.tap, self.session.negotiated()) {
            tap.handle_written(&bytes.to_vec(), negotiated.version, wall_clock_ms());
        }
    }

    /// Reports a message for the client that was not sent at once.
    #[cold]
    pub(crate) fn trace_unsent(&self, id: &str, frames: &Frames<'_>, delivered: Delivered) {
        let (event, why) = match delivered {
            Delivered::Queued => (Happening::Queued, None),
            Delivered::Dropped(reason) => (Happening::Dropped, Some(reason.label())),
            Delivered::Sent | Delivered::Known | Delivered::PassedOver => return,
        };
        self.tell(|payload_max| {
            message(event, Some(id), frames.application(), payload_max)
                .with_some("why", why)
                .with("queued", self.session.queued())
                .with("inflight", self.session.inflight())
        });
    }

    /// Adds details of the session and its connection to an event.
    fn describe(&self, told: TraceEvent) -> TraceEvent {
        let connection = self.record.connection.as_ref();
        told.with_some("address", connection.and_then(|connection| connection.peer))
            .with_some("listener", connection.and_then(|connection| connection.listener.as_deref()))
            .with_some("username", self.record.identity.username())
            .with("session_expiry", self.record.expiry.as_secs())
            .with("subscriptions", self.record.subscriptions.len())
            .with("queued", self.session.queued())
            .with("inflight", self.session.inflight())
    }
}
