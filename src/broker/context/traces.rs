//! Reports events to the traces of clients and topics. Clients that are not traced cost almost nothing.

use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Instant;

use rumormq_machine::clock;
use rumormq_mqtt::codec::packet::{Connect, Packet, PacketId, ReasonCode};
use rumormq_mqtt::message::ApplicationMessage;
use rumormq_mqtt::topic::Topic;
use rumormq_router::MatchedReceivers;
use rumormq_router::observation::trace::{
    Happening, OutgoingPacketTraceTap, Trace, TraceEvent, message, packet, truncate_event_text,
};

use super::BrokerContext;
use super::batch::FlushAndMetricsBatch;
use crate::broker::client::{Client, ClientState, Subscriber};

/// Most subscribers that are named for one message.
const TRACED_SUBSCRIBER_NAMES_MAX: usize = 20;

/// A publish with a traced topic, while it is being routed.
pub(crate) struct TracedPublish {
    traces: Vec<Arc<Trace>>,
    /// The batch's counts of delivered and dropped messages before this publish was routed.
    before: (u64, u64),
    /// The results of the rules, if any has run.
    pub rules: Option<String>,
}

impl BrokerContext {
    /// Reports a CONNECT.
    pub fn trace_connect(&self, connect: &Connect<'_>, peer: Option<SocketAddr>) {
        if self.tracer.is_tracing_clients() {
            self.emit_client_trace_event(connect.client_id, |payload_max| {
                let connect = Packet::Connect(Box::new(connect.clone()));
                packet(Happening::Received, connect_client_id(&connect), &connect, payload_max)
                    .with_some("address", peer)
            });
        }
    }

    /// Reports an AUTH packet that belongs to a CONNECT without an answer yet.
    pub(crate) fn trace_auth(&self, event: Happening, id: &str, auth: &Packet<'_>) {
        if self.tracer.is_tracing_clients() {
            self.emit_client_trace_event(id, |payload_max| packet(event, id, auth, payload_max));
        }
    }

    /// Reports why a client is refused, or is denied a permission.
    pub(crate) fn trace_denied(&self, id: &str, why: impl ToString) {
        if self.tracer.is_tracing_clients() {
            let why = why.to_string();
            self.emit_client_trace_event(id, |_| TraceEvent::of(Happening::Denied, id).with("why", &why));
        }
    }

    /// Reports that a CONNECT is refused.
    pub fn trace_refused(&self, id: &str, reason: ReasonCode, peer: Option<SocketAddr>) {
        if self.tracer.is_tracing_clients() {
            self.emit_client_trace_event(id, |_| {
                TraceEvent::of(Happening::Refused, id).because(reason).with_some("address", peer)
            });
        }
    }

    /// Reports that the ACL denies a client something with this topic or filter.
    pub(crate) fn trace_acl_denied(&self, client: &Client, topic: &str, why: impl Fn() -> String) {
        let made = || {
            let told = TraceEvent::of(Happening::Denied, client.id());
            TraceEvent { topic: Some(truncate_event_text(topic)), ..told }.with("why", why())
        };
        client.tell(|_| made());
        if self.tracer.is_tracing_topics()
            && let Ok(topic) = Topic::new(topic)
        {
            let at_ms = clock::cluster_ms();
            self.tracer.of_topic(topic).iter().for_each(|trace| trace.push(at_ms, |_| made()));
        }
    }

    /// Reports that a connection of the client has opened. Nothing was sent on it yet. `state` is the client's locked
    /// state.
    pub(crate) fn trace_opened(&self, client: &Client, state: &mut ClientState, resumed: bool) {
        state.tap = None;
        client.traced.store(false, Ordering::Relaxed);
        if !self.tracer.is_tracing_clients() {
            return;
        }
        let traces = self.tracer.of_client(client.id());
        if traces.is_empty() {
            return;
        }
        let tap = OutgoingPacketTraceTap::new(client.id(), traces);
        tap.tell(clock::cluster_ms(), |_| {
            let session = if resumed { "resumed" } else { "new" };
            state.describe(TraceEvent::of(Happening::Connected, client.id()).with("session", session))
        });
        state.tap = Some(Box::new(tap));
        client.traced.store(true, Ordering::Relaxed);
    }

    /// Reports that a session has arrived from another node.
    pub(crate) fn trace_session_arrived(&self, client: &Client) {
        if !self.tracer.is_tracing_clients() {
            return;
        }
        let traces = self.tracer.of_client(client.id());
        // The client's lock must be taken before those of traces.
        let mut state = client.lock();
        let told = state.describe(TraceEvent::of(Happening::SessionArrives, client.id()));
        let at_ms = clock::cluster_ms();
        for trace in &traces {
            trace.push(at_ms, |_| told.clone());
            client.attach_trace(&mut state, trace);
        }
    }

    /// Counts and traces a publish before it is routed. `from` is its client, if it has one.
    #[cold]
    pub(crate) fn count_and_trace_publish(
        &self,
        application: &ApplicationMessage<'_>,
        from: Option<&Client>,
        batch: &FlushAndMetricsBatch,
    ) -> Option<TracedPublish> {
        if self.top_topics.is_on() {
            self.top_topics.add(application.topic.as_str(), application.payload.len());
        }
        let client = from.map(Client::id).filter(|id| !id.is_empty());
        let told = |payload_max| message(Happening::Published, client, application, payload_max);
        self.tracer.is_tracing_topics().then(|| self.begin_traced(application.topic, told, batch))
    }

    /// Reports a publish from another node before it is routed on this one.
    #[cold]
    pub(crate) fn trace_forwarded(
        &self,
        application: &ApplicationMessage<'_>,
        node: &str,
        batch: &FlushAndMetricsBatch,
    ) -> TracedPublish {
        let told =
            |payload_max| message(Happening::Forwarded, None, application, payload_max).with("from", node);
        self.begin_traced(application.topic, told, batch)
    }

    fn begin_traced(
        &self,
        topic: Topic<'_>,
        told: impl Fn(usize) -> TraceEvent,
        batch: &FlushAndMetricsBatch,
    ) -> TracedPublish {
        let (traces, at_ms) = (self.tracer.of_topic(topic), clock::cluster_ms());
        traces.iter().for_each(|trace| trace.push(at_ms, &told));
        TracedPublish { traces, before: batch.outcome(), rules: None }
    }

    /// Reports how the publish was routed. `peers` says whether this node sends it to other nodes.
    pub(crate) fn trace_routed(
        &self,
        traced: &TracedPublish,
        topic: Topic<'_>,
        matches: &MatchedReceivers<Subscriber>,
        peers: bool,
        batch: &FlushAndMetricsBatch,
    ) {
        if traced.traces.is_empty() {
            return;
        }
        let (delivered, dropped) = batch.outcome();
        let names = |names: &mut dyn Iterator<Item = &str>, all: usize| {
            let mut text = names.take(TRACED_SUBSCRIBER_NAMES_MAX).collect::<Vec<_>>().join(" ");
            if all > TRACED_SUBSCRIBER_NAMES_MAX {
                text.push_str(&format!(" and {} more", all - TRACED_SUBSCRIBER_NAMES_MAX));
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
        let at_ms = clock::cluster_ms();
        for trace in &traced.traces {
            trace.push(at_ms, |_| {
                let told = TraceEvent { event: Happening::Routed, ..TraceEvent::default() };
                TraceEvent { topic: Some(truncate_event_text(topic.as_str())), ..told }
                    .with("delivered", delivered - traced.before.0)
                    .with("dropped", dropped - traced.before.1)
                    .with_some("subscribers", locals.as_deref())
                    .with_some("groups", groups.as_deref())
                    .with_some("nodes", nodes.as_deref())
                    .with_some("rules", traced.rules.as_deref())
            });
        }
    }

    fn emit_client_trace_event(&self, id: &str, make: impl Fn(usize) -> TraceEvent) {
        let at_ms = clock::cluster_ms();
        self.tracer.of_client(id).iter().for_each(|trace| trace.push(at_ms, &make));
    }

    /// Notes the acknowledgement of a message if it was late.
    #[cold]
    pub(crate) fn note_acknowledged(&self, client: &Client, epoch: u64, packet_id: PacketId, now: Instant) {
        let state = client.lock();
        if state.epoch != epoch {
            return;
        }
        let Some(message) = state.session.published(packet_id) else { return };
        let Some(taken_at) = message.taken_at else { return };
        let took = now.saturating_duration_since(taken_at);
        if self.slow.threshold().is_some_and(|threshold| took >= threshold) {
            // Time before the client connected does not count.
            self.slow.note(client.id(), message.topic(), took.min(state.record.connected_for()), now);
        }
    }
}

fn connect_client_id<'a>(packet: &'a Packet<'_>) -> &'a str {
    match packet {
        Packet::Connect(connect) => connect.client_id,
        _ => "",
    }
}
