//! Answers reads from the streams that this node has: its own, and those whose heir it is.

use std::sync::Arc;

use rumormq_gossip::{NodeName, ReplicaId};

use super::ReadMessage;
use crate::cluster::copies::wire::CustodyMessage;
use crate::cluster::forward::{self, Scan};
use crate::cluster::{Cluster, ClusterContext, origin_of, protocol_5};
use crate::custody::{Read, ReadStream, Reply};
use crate::machine::clock;
use crate::message::PortableMessage;

/// The most bytes of a reply before its last entry, whatever the read asks for. A frame has room for them.
const REPLY_MAX: usize = 4 << 20;

impl Cluster {
    /// Handles a message about a read. The sender may be this node.
    pub(in crate::cluster) fn handle_read_message(self: &Arc<Self>, from: &ReplicaId, message: ReadMessage) {
        match message {
            ReadMessage::Read(token, read) => {
                let (cluster, asker) = (self.clone(), from.clone());
                self.work_on(from, token, async move {
                    if let Some(reply) = answer(&cluster, &asker, read).await {
                        let origins = if reply.is_end { near_origins(&cluster.context) } else { Vec::new() };
                        cluster.tell_reader(&asker, ReadMessage::Reply(token, reply, origins));
                    }
                });
            }
            ReadMessage::Probe(token)
                if self.readers.table.lock().working.contains(&(from.clone(), token)) => {}
            ReadMessage::Probe(token) => self.tell_reader(from, ReadMessage::Lost(token)),
            // A part ends with its last origin. A reply that has overtaken the news of another one is asked for again.
            ReadMessage::Reply(token, reply, origins) => {
                let present = self.sets.present_replicas();
                if origins.iter().all(|it| present.contains_key(it) || self.readers.knows(*it)) {
                    self.readers.handle_answer(token, Some(reply));
                }
            }
            ReadMessage::Lost(token) => self.readers.handle_answer(token, None),
        }
    }

    /// Runs the work for a read of this node. Without room for that, the next probe finds the read lost.
    pub(in crate::cluster) fn work_on(
        self: &Arc<Self>,
        asker: &ReplicaId,
        token: u64,
        work: impl Future<Output = ()> + Send + 'static,
    ) {
        let Some(room) = self.handovers.enter_answer() else { return };
        let (cluster, name) = (self.clone(), (asker.clone(), token));
        self.readers.table.lock().working.insert(name.clone());
        tokio::spawn(async move {
            work.await;
            cluster.readers.table.lock().working.remove(&name);
            drop(room);
        });
    }

    /// Sends a message about a read. The receiver may be this node.
    pub(super) fn tell_reader(self: &Arc<Self>, to: &ReplicaId, message: ReadMessage) {
        match to.name == *self.context.name_of_node() {
            true => self.handle_read_message(to, message),
            false => self.context.tell(to, &CustodyMessage::Reading(message)),
        }
    }

    /// Asks a source whether it works on a read. This node does that work for a source with link protocol 5.
    pub(super) fn probe(self: &Arc<Self>, source: &ReplicaId, token: u64) {
        let worker = if protocol_5::is_spoken_by(&self.context, source) { &self.sets.me() } else { source };
        self.tell_reader(worker, ReadMessage::Probe(token));
    }
}

fn near_origins(context: &ClusterContext) -> Vec<u64> {
    context.reachable().iter().filter(|it| !context.is_far(&it.name)).map(origin_of).collect()
}

/// Returns the reply to a read, or `None` if the routes of the asking node do not arrive.
async fn answer(cluster: &Cluster, asker: &ReplicaId, read: Read) -> Option<Reply<PortableMessage>> {
    let is_origin = read.origin == cluster.streams.number();
    if is_origin && !knows_routes_of(cluster, asker, read.routes).await {
        return None;
    }
    // All publishes below this number enter their streams during the grace period. Later ones have the asker's routes.
    let count = is_origin.then(|| cluster.streams.publish_count());
    forward::wait().await;
    let (mut scan, last) = (
        scan(cluster, asker, read.origin, &read.streams),
        cluster.streams.last_position(read.origin, &asker.name),
    );
    let (mut entries, mut room, mut stopped_at) =
        (Vec::new(), REPLY_MAX.min(read.bytes as usize).max(1), None);
    while let Some(entry) =
        scan.next(cluster.context.blocks()).await.filter(|it| count.is_none_or(|count| it.number < count))
    {
        if room == 0 {
            stopped_at = Some(entry.number);
            break;
        }
        room = room.saturating_sub(entry.message.size());
        entries.push(entry);
    }
    cluster.context.counters.late_replayed.inc_by(entries.len() as u64);
    let complete_below = count.map(|count| stopped_at.unwrap_or(count));
    let reply = Reply { entries, complete_below, is_end: stopped_at.is_none(), last };
    Some(reply.filter_map(|_, message| Some(PortableMessage::of(&message, clock::now()))))
}

/// Waits until this node knows the routes of another one up to this change. Returns `false` if they do not arrive soon.
pub async fn knows_routes_of(cluster: &Cluster, node: &ReplicaId, routes: u64) -> bool {
    node.name == *cluster.context.name_of_node()
        || cluster.sets.learns_routes(node, routes).await && cluster.sets.is_member(node)
}

/// Begins to search streams of an origin for a node. The origin is this node, or one whose heir it is.
pub fn scan(cluster: &Cluster, asker: &ReplicaId, origin: u64, streams: &[ReadStream]) -> Scan {
    let stays_here =
        if cluster.context.is_far(&asker.name) { &cluster.context.site().local_topics[..] } else { &[] };
    let mut scan = Scan::new(asker.name.clone(), stays_here);
    for stream in streams {
        let forwards = NodeName::parse(&stream.to)
            .map(|to| cluster.streams.forwards_after(origin, &to, stream.position.sequence));
        scan.add(stream, forwards.unwrap_or_default());
    }
    scan
}
