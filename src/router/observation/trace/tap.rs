//! Observes the packets that are sent to a client.

use std::collections::HashMap;
use std::sync::Arc;

use rumormq_mqtt::codec;
use rumormq_mqtt::codec::packet::{Packet, ProtocolVersion};
use rumormq_mqtt::topic::Topic;

use super::event::{Happening, TraceEvent, truncate_event_text};
use super::packets::packet;
use super::tracer::Trace;

/// The traces of one client. They decode the packets from the bytes that are written to the connection. So they show
/// what was really sent, and the code that sends does not know of them.
#[derive(Debug)]
pub struct OutgoingPacketTraceTap {
    client: Box<str>,
    traces: Vec<Arc<Trace>>,
    /// The topics of the aliases that the node has set on this connection.
    aliases: HashMap<u16, Box<str>>,
    /// The number of bytes at the beginning of the next write that were seen before.
    seen: usize,
}

impl OutgoingPacketTraceTap {
    /// Creates a tap for a new connection of this client.
    pub fn new(client: &str, traces: Vec<Arc<Trace>>) -> OutgoingPacketTraceTap {
        OutgoingPacketTraceTap { client: client.into(), traces, aliases: HashMap::new(), seen: 0 }
    }

    /// Creates a tap for a connection that may be open already. `aliases` has the topics of its aliases, and `waiting`
    /// is the number of bytes in its output that were queued before the trace began.
    pub fn for_open_connection(
        client: &str,
        aliases: HashMap<u16, Box<str>>,
        waiting: usize,
    ) -> OutgoingPacketTraceTap {
        OutgoingPacketTraceTap { client: client.into(), traces: Vec::new(), aliases, seen: waiting }
    }

    /// Adds a trace.
    pub fn add(&mut self, trace: &Arc<Trace>) {
        self.traces.retain(|trace| !trace.is_over());
        if !self.traces.iter().any(|other| Arc::ptr_eq(other, trace)) {
            self.traces.push(trace.clone());
        }
    }

    /// Returns whether all of its traces have ended.
    pub fn is_over(&mut self) -> bool {
        self.traces.retain(|trace| !trace.is_over());
        self.traces.is_empty()
    }

    /// Adds an event to all traces.
    pub fn tell(&self, at_ms: u64, make: impl Fn(usize) -> TraceEvent) {
        for trace in &self.traces {
            trace.push(at_ms, &make);
        }
    }

    /// Notes that the last `bytes` bytes were not written and will be written again.
    pub fn handle_unwritten_bytes(&mut self, bytes: usize) {
        self.seen = bytes;
    }

    /// Handles bytes that are about to be written. They begin with those that were put back before, followed by a whole
    /// packet.
    pub fn handle_written(&mut self, bytes: &[u8], version: ProtocolVersion, at_ms: u64) {
        let mut rest = bytes.get(std::mem::take(&mut self.seen)..).unwrap_or_default();
        // The node can decode its own packets. If it could not, the rest would be skipped.
        while let Ok(Some(length)) = codec::frame_len(rest, u32::MAX) {
            let Some((frame, behind)) = rest.split_at_checked(length) else { return };
            rest = behind;
            let Ok(sent) = codec::decode(frame, version) else { return };
            let topic = self.resolve_publish_topic(&sent).map(truncate_event_text);
            self.tell(at_ms, |payload_max| {
                let event = packet(Happening::Sent, &self.client, &sent, payload_max);
                TraceEvent { topic: event.topic.or_else(|| topic.clone()), ..event }
            });
        }
    }

    /// Returns the topic of a PUBLISH, also if it has only an alias.
    fn resolve_publish_topic(&mut self, sent: &Packet<'_>) -> Option<&str> {
        let Packet::Publish(publish) = sent else { return None };
        let alias = publish.properties.topic_alias?.get();
        if let Some(topic) = publish.topic.map(Topic::as_str) {
            self.aliases.insert(alias, topic.into());
        }
        self.aliases.get(&alias).map(|topic| &**topic)
    }
}
