//! Reads for the sessions of this node that are [behind](crate::custody::Positions), and answers the reads of other nodes.
//!
//! | message | from, to | when |
//! |---|---|---|
//! | `Read` | owner, source | a session is behind, and the origin or one of its heirs can be reached |
//! | `Reply` | source, owner | the source has found the next entries. The origin first waits for the owner's routes |
//! | `Probe` | owner, source | no reply has come for a while |
//! | `Lost` | source, owner | the source does not work on that read. Its reply, if any, came before |
//!
//! [`Reader`](crate::custody::Reader) decides, `driver` carries that out, and `source` answers. `successors` ends the streams
//! that are only kept for readers.

mod driver;
mod host;
mod source;
mod successors;

use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::sync::Arc;

use parking_lot::Mutex;
use rumormq_gossip::{NodeName, ReplicaId};
use serde::{Deserialize, Serialize};
use tokio::sync::Notify;

use super::{Cluster, ClusterContext, origin_of};
use crate::custody::{Read, Reply};
use crate::message::{Message, PortableMessage, PublishId};
pub(super) use driver::run;
pub use host::{ReaderHost, StepReply};
pub(super) use source::{knows_routes_of, scan};
pub(super) use successors::run as await_successors;

/// With more known origins than this, those that have ended are forgotten.
const KNOWN_MAX: usize = 10_000;

/// A message between the owner of sessions and a node that has an origin's streams. The number names the read.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ReadMessage {
    /// Asks for the next entries.
    Read(u64, Read),
    /// The answer. A last one also has the origins of its site that the sender reaches.
    Reply(u64, Reply<PortableMessage>, Vec<u64>),
    /// Asks whether the receiver still works on a read.
    Probe(u64),
    /// Says that it does not.
    Lost(u64),
}

/// The sessions for which this node reads. No other lock is taken under its own.
pub struct Readers {
    context: Arc<ClusterContext>,
    table: Mutex<Table>,
    wake: Notify,
}

/// The origin and the token of a read, and its reply. Without one, the read is lost.
type Answer = (u64, u64, Option<Reply<Arc<Message>>>);

#[derive(Default)]
struct Table {
    /// The clients whose sessions may have positions of their own.
    clients: BTreeSet<Box<str>>,
    /// Those whose positions the driver has still to look at.
    changed: BTreeSet<Box<str>>,
    /// The origins that this node knows or has known.
    known: HashSet<u64>,
    /// The reads that this node works on, each with the node that waits for it.
    working: BTreeSet<(ReplicaId, u64)>,
    /// The origins of this node's reads that wait for an answer, by token.
    asked: BTreeMap<u64, u64>,
    answers: Vec<Answer>,
}

impl Readers {
    pub(super) fn new(context: Arc<ClusterContext>) -> Readers {
        Readers { context, table: Mutex::default(), wake: Notify::new() }
    }

    /// Notes that a session here may have new positions.
    pub fn watch(&self, client: &str) {
        let mut table = self.table.lock();
        table.clients.insert(client.into());
        table.changed.insert(client.into());
        self.wake.notify_one();
    }

    /// Returns whether no session here has positions.
    pub fn is_empty(&self) -> bool {
        self.table.lock().clients.is_empty()
    }

    /// Returns whether a session here may have positions.
    pub(super) fn contains(&self, client: &str) -> bool {
        self.table.lock().clients.contains(client)
    }

    /// Notes origins that this node has known before its start.
    pub(super) fn note_known(&self, origins: impl Iterator<Item = ReplicaId>) {
        self.table.lock().known.extend(origins.map(|origin| origin_of(&origin)));
    }

    /// Returns whether the sessions here know of an origin.
    pub(super) fn knows(&self, origin: u64) -> bool {
        self.table.lock().known.contains(&origin)
    }

    /// Returns the origins whose streams to the node `former` are still needed by sessions here.
    pub(super) fn needed_origins(&self, former: &NodeName) -> BTreeSet<u64> {
        let clients = self.table.lock().clients.clone();
        clients.iter().flat_map(|client| self.context.host.needed_origins(client, former.as_str())).collect()
    }

    /// Gives the driver the answer to one of its reads. Without a reply, the read is lost.
    pub(super) fn handle_answer(&self, token: u64, reply: Option<Reply<PortableMessage>>) {
        let Some(origin) = self.table.lock().asked.remove(&token) else { return };
        let now = crate::machine::clock::now();
        let name = |number, message: PortableMessage| {
            Some(Arc::new(message.into_message(now)?.named(Some(PublishId { origin, number }))))
        };
        let reply = reply.map(|reply| reply.filter_map(name));
        self.table.lock().answers.push((origin, token, reply));
        self.wake.notify_one();
    }
}

impl Cluster {
    /// Notes origins of which this node has heard. Sessions that are behind, here or after they have left, also read a new
    /// one from its beginning: it may have sent to their former owners.
    pub(super) fn meet_origins(&self, origins: impl IntoIterator<Item = u64>) {
        let (new, clients) = {
            let table = &mut *self.readers.table.lock();
            let new: Vec<u64> = origins.into_iter().filter(|origin| !table.known.contains(origin)).collect();
            if new.is_empty() {
                return;
            }
            (new, table.clients.clone())
        };
        new.iter().for_each(|origin| self.streams.floors().meet(*origin));
        for client in &clients {
            self.context.host.meet_origins(client, &new);
            self.readers.watch(client);
        }
        self.readers.table.lock().known.extend(new);
    }

    /// Returns the origins of which a session's former owner had not heard: the starts of another node after the last one that
    /// it has named, and those with an heir that it has not named.
    pub fn later_origins(&self, named: &BTreeSet<u64>) -> Vec<u64> {
        let mut starts: BTreeSet<_> =
            self.streams.inbound().all().into_iter().map(|(start, _)| start).collect();
        starts.extend(self.sets.present_replicas().into_values());
        let is_named = |start: &&ReplicaId| named.contains(&origin_of(start));
        let last: BTreeMap<_, _> = starts.iter().filter(is_named).map(|it| (&it.name, it)).collect();
        let is_unheard = |start: &&ReplicaId| {
            start.name != *self.context.name_of_node()
                && last.get(&start.name).is_none_or(|last| last < start)
        };
        let mut unheard = &self.sets.origins_with_heirs() - named;
        unheard.extend(starts.iter().filter(is_unheard).map(origin_of));
        unheard.into_iter().collect()
    }

    /// Like [`Cluster::meet_origins`], for all that are present. Called periodically.
    pub(super) fn meet_present_origins(&self) {
        let present = self.sets.present_replicas();
        let mut table = self.readers.table.lock();
        if table.known.len() > KNOWN_MAX {
            table.known.retain(|origin| present.contains_key(origin));
        }
        table.known.insert(self.streams.number());
        let new: Vec<_> = present.iter().filter(|(origin, _)| !table.known.contains(origin)).collect();
        drop(table);
        // The next start knows origins by their stored positions, and one that has ended opens no link.
        for (_, replica) in new.iter().filter(|(_, it)| !self.context.has_way_to(it) && self.sets.is_gone(it))
        {
            self.streams.inbound().stream(replica);
        }
        self.meet_origins(new.into_iter().map(|(origin, _)| *origin));
    }
}
