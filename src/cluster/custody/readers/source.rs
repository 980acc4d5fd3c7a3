//! Answers requests for missed messages from this node's own streams, and from those that it has inherited.

use std::sync::Arc;

use rumormq_custody::{CatchUpRequest, CatchUpStreamSelection, StreamReadReply};
use rumormq_gossip::{IncarnationId, NodeName};
use rumormq_machine::{clock, spawn};
use rumormq_mqtt::message::PortableMessage;
use rumormq_stream::{MissedPublishScan, grace_period};
use rumormq_wire::custody::{CatchUpMessage, CustodyMessage};
use rumormq_wire::origin_id_of;

use super::CatchUpReaders;
use crate::cluster::context::ClusterContext;

/// A reply gets no further message once it has this many bytes, whatever the request allows. So it fits into a frame.
const CATCH_UP_REPLY_BYTES_MAX: usize = 4 << 20;

impl CatchUpReaders {
    /// Handles a message of the protocol that fetches missed messages. The sender may be this node. `is_handing_over`
    /// says whether this node is handing any session over to the sender.
    pub(in crate::cluster) fn handle_read_message(
        self: &Arc<Self>,
        from: &IncarnationId,
        message: CatchUpMessage,
        is_handing_over: impl FnOnce() -> bool + Send + 'static,
    ) {
        match message {
            CatchUpMessage::Read(token, read) => {
                let (readers, asker) = (self.clone(), from.clone());
                self.spawn_answer_task(from, token, async move {
                    if let Some(reply) =
                        collect_missed_messages(&readers, &asker, read, is_handing_over).await
                    {
                        let origins = if reply.is_end {
                            reachable_origins_in_site(&readers.context)
                        } else {
                            Vec::new()
                        };
                        readers.send_read_message(&asker, CatchUpMessage::Reply(token, reply, origins));
                    }
                });
            }
            CatchUpMessage::Probe(token) if self.table.lock().working.contains(&(from.clone(), token)) => {}
            CatchUpMessage::Probe(token) => self.send_read_message(from, CatchUpMessage::Lost(token)),
            // A reply that names an origin unknown here is ignored, and requested again. Otherwise a session could
            // finish catching up without that origin's messages.
            CatchUpMessage::Reply(token, reply, origins) => {
                let present = self.sets.origins.possible();
                if origins.iter().all(|it| present.contains_key(it) || self.knows(*it)) {
                    self.handle_answer(token, Some(reply));
                }
            }
            CatchUpMessage::Lost(token) => self.handle_answer(token, None),
        }
    }

    /// Spawns `work`, which answers the request `token` of `asker`. If too many answers are in progress, the request is
    /// dropped, and the asker learns that with its next probe.
    fn spawn_answer_task(
        self: &Arc<Self>,
        asker: &IncarnationId,
        token: u64,
        work: impl Future<Output = ()> + Send + 'static,
    ) {
        let Some(room) = self.context.try_peer_request_permit() else { return };
        let (readers, name) = (self.clone(), (asker.clone(), token));
        self.table.lock().working.insert(name.clone());
        spawn(async move {
            work.await;
            readers.table.lock().working.remove(&name);
            drop(room);
        });
    }

    /// Sends a message of the protocol that fetches missed messages. The receiver may be this node.
    pub(super) fn send_read_message(self: &Arc<Self>, to: &IncarnationId, message: CatchUpMessage) {
        match to.name == *self.context.name_of_node() {
            true => self.handle_read_message(to, message, || false),
            false => self.context.tell(to, &CustodyMessage::Reading(message)),
        }
    }
}

fn reachable_origins_in_site(context: &ClusterContext) -> Vec<u64> {
    context.reachable().iter().filter(|it| !context.is_far(&it.name)).map(origin_id_of).collect()
}

/// Collects the missed messages that `read` asks for. Returns `None` if it is too early, so that the asker repeats it.
async fn collect_missed_messages(
    readers: &CatchUpReaders,
    asker: &IncarnationId,
    read: CatchUpRequest,
    is_handing_over: impl FnOnce() -> bool,
) -> Option<StreamReadReply<PortableMessage>> {
    let is_origin = read.origin == readers.streams.number();
    if is_origin && !await_routes_of_node(readers, asker, read.routes).await {
        return None;
    }
    // A copy of the session that is still here has this node's earlier publishes, which must be merged first.
    let was_here = read.streams.iter().any(|it| it.to == readers.context.name_of_node().as_str());
    if is_origin && was_here && is_handing_over() {
        return None;
    }
    // All publishes below this number are in their streams after the following wait. Later ones are matched with the
    // asker's routes, and reach it directly.
    let count = is_origin.then(|| readers.streams.publish_count());
    grace_period::wait_for_publishes_being_routed().await;
    let (mut scan, last) = (
        scan(readers, asker, read.origin, &read.streams),
        readers.streams.last_position(read.origin, &asker.name),
    );
    let (mut entries, mut room, mut stopped_at) =
        (Vec::new(), CATCH_UP_REPLY_BYTES_MAX.min(read.bytes as usize).max(1), None);
    while let Some(entry) =
        scan.next(readers.context.blocks()).await.filter(|it| count.is_none_or(|count| it.number < count))
    {
        if room == 0 {
            stopped_at = Some(entry.number);
            break;
        }
        room = room.saturating_sub(entry.message.size());
        entries.push(entry);
    }
    readers.context.counters.late_replayed.inc_by(entries.len() as u64);
    let complete_below = count.map(|count| stopped_at.unwrap_or(count));
    let reply = StreamReadReply { entries, complete_below, is_end: stopped_at.is_none(), last };
    Some(reply.filter_map(|_, message| Some(PortableMessage::of(&message, clock::now()))))
}

/// Waits until this node knows the routes of another one up to this change. Returns `false` if they do not arrive soon.
async fn await_routes_of_node(readers: &CatchUpReaders, node: &IncarnationId, routes: u64) -> bool {
    node.name == *readers.context.name_of_node()
        || readers.sets.wait_for_routes_of(node, routes).await && readers.context.roster().has_start(node)
}

/// Begins to search an origin's streams for the messages that `asker` has missed. The origin is this node, or one whose
/// streams this node has inherited.
fn scan(
    readers: &CatchUpReaders,
    asker: &IncarnationId,
    origin: u64,
    streams: &[CatchUpStreamSelection],
) -> MissedPublishScan {
    let stays_here =
        if readers.context.is_far(&asker.name) { &readers.context.site().local_topics[..] } else { &[] };
    let mut scan = MissedPublishScan::new(asker.name.clone(), stays_here);
    for stream in streams {
        let forwards = NodeName::parse(&stream.to)
            .map(|to| readers.streams.forwards_after(origin, &to, stream.position.sequence));
        scan.add(stream, forwards.unwrap_or_default());
    }
    scan
}
