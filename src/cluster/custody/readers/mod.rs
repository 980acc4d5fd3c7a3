//! Fetches missed messages for the sessions of this node that are [behind](rumormq_custody::SessionCatchUpPositions), and answers such
//! requests (*reads*) of other nodes. The asked node, the *source*, is the origin or an heir that has its streams.
//!
//! For example, client `car-7` moves from node A to node B while node C is unreachable. C keeps a publish on
//! `cmd/car-7` in its stream to A. When C is reachable again, B reads that publish from C for the session.
//!
//! | message | from, to | when |
//! |---|---|---|
//! | `Read` | owner, source | a session is behind, and the origin or one of its heirs can be reached |
//! | `StreamReadReply` | source, owner | the source has found the next entries. The origin first waits for the owner's routes |
//! | `Probe` | owner, source | no reply has come for a while |
//! | `Lost` | source, owner | the source does not work on that read. Its reply, if any, came before |
//!
//! [`Reader`](rumormq_custody::MissedMessageReader) decides, `driver` carries that out, and `source` answers.

mod driver;
mod source;

use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::ops::Bound;
use std::sync::Arc;

use parking_lot::Mutex;
use rumormq_custody::StreamReadReply;
use rumormq_gossip::{IncarnationId, NodeName};
use rumormq_mqtt::message::{Message, PortableMessage, PublishId};
use rumormq_wire::origin_id_of;
use tokio::sync::Notify;
use tokio::task::coop::consume_budget;

use crate::cluster::context::ClusterContext;
use crate::cluster::custody::pins::MovedSessionPins;
use crate::cluster::delivery::forward::ForwardStreams;
use crate::cluster::sets::ReplicatedSets;
pub use driver::run_session_catch_up;

/// With more known origins than this, those that have ended are forgotten.
const KNOWN_ORIGINS_MAX: usize = 10_000;

/// Tracks the sessions here that have to fetch missed messages from other nodes. No other lock is taken under its own.
pub struct CatchUpReaders {
    context: Arc<ClusterContext>,
    streams: Arc<ForwardStreams>,
    sets: Arc<ReplicatedSets>,
    pins: Arc<MovedSessionPins>,
    table: Mutex<CatchUpTable>,
    wake: Notify,
}

/// The answer to a request for missed messages: the origin, the request's number, and the reply (`None` if it was
/// lost).
type ReadAnswer = (u64, u64, Option<StreamReadReply<Arc<Message>>>);

#[derive(Default)]
struct CatchUpTable {
    /// The clients whose sessions may lag behind this node in some origin's stream.
    clients: BTreeSet<Box<str>>,
    /// The clients whose stream positions may have changed since the driver last checked them.
    changed: BTreeSet<Box<str>>,
    /// The origins that this node knows or has known.
    known: HashSet<u64>,
    /// The requests for missed messages that this node is answering, as asking node and request number.
    working: BTreeSet<(IncarnationId, u64)>,
    /// The origin of each unanswered request of this node for missed messages, by request number.
    asked: BTreeMap<u64, u64>,
    answers: Vec<ReadAnswer>,
}

impl CatchUpReaders {
    pub(in crate::cluster) fn new(
        context: Arc<ClusterContext>,
        streams: Arc<ForwardStreams>,
        sets: Arc<ReplicatedSets>,
        pins: Arc<MovedSessionPins>,
    ) -> CatchUpReaders {
        CatchUpReaders { context, streams, sets, pins, table: Mutex::default(), wake: Notify::new() }
    }

    /// Makes the driver check whether a client's session has to fetch missed messages.
    pub fn watch(&self, client: &str) {
        let mut table = self.table.lock();
        table.clients.insert(client.into());
        table.changed.insert(client.into());
        self.wake.notify_one();
    }

    /// Returns whether no session here is catching up on missed messages.
    pub fn is_empty(&self) -> bool {
        self.table.lock().clients.is_empty()
    }

    /// Returns whether the client's session may still be catching up on missed messages.
    pub(in crate::cluster) fn contains(&self, client: &str) -> bool {
        self.table.lock().clients.contains(client)
    }

    /// Notes origins that this node has known before its start.
    pub(in crate::cluster) fn note_known(&self, origins: impl Iterator<Item = IncarnationId>) {
        self.table.lock().known.extend(origins.map(|origin| origin_id_of(&origin)));
    }

    /// Returns whether the sessions here know of an origin.
    pub(in crate::cluster) fn knows(&self, origin: u64) -> bool {
        self.table.lock().known.contains(&origin)
    }

    /// Returns the origins whose streams to the node `former` are still needed by sessions here.
    pub(in crate::cluster) async fn needed_origins(&self, former: &NodeName) -> BTreeSet<u64> {
        let mut origins = BTreeSet::new();
        for client in self.clients_after(None) {
            origins.extend(self.context.host.needed_origins(&client, former.as_str()));
            consume_budget().await;
        }
        origins
    }

    /// Iterates in order over the clients after `after` whose sessions may be catching up. No lock is held between two
    /// items.
    fn clients_after(&self, after: Option<&str>) -> impl Iterator<Item = Box<str>> + use<'_> {
        let first = |from: Bound<&str>| {
            self.table.lock().clients.range::<str, _>((from, Bound::Unbounded)).next().cloned()
        };
        std::iter::successors(first(after.map_or(Bound::Unbounded, Bound::Excluded)), move |last| {
            first(Bound::Excluded(last))
        })
    }

    /// Gives the driver the answer to its request `token` for missed messages. `None` means that the request was lost.
    pub(in crate::cluster) fn handle_answer(
        &self,
        token: u64,
        reply: Option<StreamReadReply<PortableMessage>>,
    ) {
        let Some(origin) = self.table.lock().asked.remove(&token) else { return };
        let now = rumormq_machine::clock::now();
        let name = |number, message: PortableMessage| {
            Some(Arc::new(message.into_message(now)?.named(Some(PublishId { origin, number }))))
        };
        let reply = reply.map(|reply| reply.filter_map(name));
        self.table.lock().answers.push((origin, token, reply));
        self.wake.notify_one();
    }

    /// Notes origins of which this node has heard. Sessions that are catching up, here or after moving on, must also
    /// read each new origin from its beginning: it may have sent messages to their former owners.
    pub(in crate::cluster) fn meet_origins(&self, origins: impl IntoIterator<Item = u64>) {
        let new: Vec<u64> = origins.into_iter().filter(|origin| !self.knows(*origin)).collect();
        if new.is_empty() {
            return;
        }
        new.iter().for_each(|origin| self.streams.lock_retention_pins().meet(*origin));
        for client in self.clients_after(None) {
            self.context.host.meet_origins(&client, &new);
            self.watch(&client);
        }
        self.table.lock().known.extend(new);
        self.context.activity.note();
    }

    /// Calls [`CatchUpReaders::meet_origins`] for all incarnations that are currently known. Called periodically.
    pub(in crate::cluster) fn register_current_origins(&self) {
        let present = self.sets.origins.possible();
        let mut table = self.table.lock();
        if table.known.len() > KNOWN_ORIGINS_MAX {
            table.known.retain(|origin| present.contains_key(origin));
        }
        table.known.insert(self.streams.number());
        let new: Vec<_> = present.iter().filter(|(origin, _)| !table.known.contains(origin)).collect();
        drop(table);
        // Creates a stream for each ended origin, which will never open a link. After a restart, this node knows
        // origins only by their stored stream positions.
        for (_, incarnation_id) in
            new.iter().filter(|(_, it)| !self.context.has_way_to(it) && !self.context.roster().is_live(it))
        {
            self.streams.inbound().stream(incarnation_id);
        }
        self.meet_origins(new.into_iter().map(|(origin, _)| *origin));
    }
}
