//! The task that fetches missed messages for sessions. It owns one [`MissedMessageReader`] state machine for each origin, and
//! carries out their actions.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use rumormq_custody::{
    CatchUpAction, CatchUpRequest, CatchUpSourceNodes, MissedMessageReader, PendingCatchUpRequest,
    StreamReadReply, StreamToCurrentOwner,
};
use rumormq_gossip::IncarnationId;
use rumormq_machine::{clock, event, wakeups};
use rumormq_mqtt::message::Message;
use rumormq_wire::custody::CatchUpMessage;
use rumormq_wire::gossip::ROUTES_SET;
use tokio::task::coop::consume_budget;

use super::CatchUpReaders;
use crate::cluster::host::CatchUpReply;
use crate::cluster::observe::LongWorkKind;
use crate::cluster::sets::PossiblePublishOrigins;

/// The time between two checks of which nodes can supply missed messages, and of sessions that could not take a reply.
const CATCH_UP_REVIEW_EVERY: Duration = Duration::from_millis(100);
/// How many of the sessions that are catching up are checked in each review for having finished or left.
const CATCH_UP_SESSIONS_PER_REVIEW: usize = 100;
/// Operators see the progress of catching up only from this many sessions. Fewer take long only if the node with their
/// messages is unreachable, which is shown anyway.
const CATCH_UP_SESSIONS_SHOWN_MIN: usize = 1000;

struct CatchUpDriver {
    readers: Arc<CatchUpReaders>,
    origins: BTreeMap<u64, OriginCatchUp>,
    /// The clients whose sessions were moving to another node, so that it is unknown whether they still miss messages.
    /// The next periodic check looks at them again.
    departing: BTreeSet<Box<str>>,
    /// The client after which the periodic check for finished sessions continues.
    swept: Option<Box<str>>,
}

#[derive(Default)]
struct OriginCatchUp {
    reader: MissedMessageReader,
    incarnation_id: Option<IncarnationId>,
    round_trip: Duration,
    /// The number of the last request for this origin's messages.
    token: u64,
    /// The state that was last logged.
    state: &'static str,
}

/// Fetches the messages that this node's sessions have missed, for example during a move. Runs until the node stops.
pub async fn run_session_catch_up(readers: Arc<CatchUpReaders>) {
    let mut driver = CatchUpDriver {
        readers: readers.clone(),
        origins: BTreeMap::new(),
        departing: BTreeSet::new(),
        swept: None,
    };
    let mut next_review = clock::now();
    loop {
        let (changed, answers) = {
            let mut table = readers.table.lock();
            (std::mem::take(&mut table.changed), std::mem::take(&mut table.answers))
        };
        let mut due = BTreeSet::new();
        for client in changed {
            due.extend(driver.register_with_origin_readers(client));
            consume_budget().await;
        }
        // Sessions must know all current origins before they take replies. A session is done with a former owner once
        // it has read the last origin that it knows.
        if !answers.is_empty() {
            readers.register_current_origins();
        }
        for (origin, token, reply) in answers {
            driver.handle_answer(origin, token, reply).await;
            due.insert(origin);
        }
        if clock::now() >= next_review {
            next_review = wakeups::next_aligned_tick(clock::now(), CATCH_UP_REVIEW_EVERY);
            std::mem::take(&mut driver.departing)
                .into_iter()
                .for_each(|client| drop(driver.register_with_origin_readers(client)));
            driver.sweep_finished_sessions();
            due.extend(driver.origins.keys());
        }
        driver.drive_origin_readers(&due, clock::now());
        let woken = readers.wake.notified();
        let behind = readers.table.lock().clients.len();
        readers.context.work.note(
            LongWorkKind::CatchUp,
            if behind < CATCH_UP_SESSIONS_SHOWN_MIN { 0 } else { behind },
            clock::now(),
        );
        let is_idle = driver.origins.is_empty() && behind == 0;
        match is_idle {
            true => woken.await,
            false => drop(tokio::time::timeout_at(clock::timer(next_review), woken).await),
        }
    }
}

impl CatchUpDriver {
    /// Registers a session with the reader of each origin in whose streams it has its own position. Returns these
    /// origins.
    fn register_with_origin_readers(&mut self, client: Box<str>) -> Vec<u64> {
        let Some((origins, _)) = self.readers.context.host.origins(&client) else {
            self.departing.insert(client);
            return Vec::new();
        };
        origins.iter().for_each(|origin| {
            self.origins.entry(*origin).or_default().reader.handle_session_behind(&client)
        });
        if origins.is_empty() {
            self.forget(&client);
        }
        origins
    }

    /// Stops tracking a client if its session is not here any more, or has caught up with all origins.
    fn forget_if_done(&mut self, client: &str) {
        if self.readers.context.host.origins(client).is_some_and(|(origins, _)| origins.is_empty()) {
            self.forget(client);
        }
    }

    fn forget(&mut self, client: &str) {
        let mut table = self.readers.table.lock();
        if !table.changed.contains(client) && table.clients.remove(client) {
            drop(table);
            self.origins.values_mut().for_each(|origin| origin.reader.handle_gone(client));
            self.readers.context.host.expects_no_stale_session(client);
        }
    }

    fn sweep_finished_sessions(&mut self) {
        let next: Vec<_> =
            self.readers.clients_after(self.swept.as_deref()).take(CATCH_UP_SESSIONS_PER_REVIEW).collect();
        self.swept = next.get(CATCH_UP_SESSIONS_PER_REVIEW - 1).cloned();
        next.iter().for_each(|client| self.forget_if_done(client));
    }

    async fn handle_answer(&mut self, origin: u64, token: u64, reply: Option<StreamReadReply<Arc<Message>>>) {
        let (readers, Some(OriginCatchUp { reader, round_trip, .. })) =
            (&self.readers, self.origins.get_mut(&origin))
        else {
            return;
        };
        let Some(reply) = reply else { return reader.handle_request_lost(token) };
        let Some((step, is_last_source)) = reader.step(token) else { return };
        let own =
            StreamToCurrentOwner { node: readers.context.name_of_node().as_str(), sequence: step.received };
        let (taken, mut progress) =
            (CatchUpReply { read: &step.read, own, reply: &reply, is_last_source }, Vec::new());
        for client in &step.clients {
            let (made, not_needed) = readers.context.host.apply_catch_up_reply(client, &taken);
            readers.pins.release_at_former_owners(client, not_needed);
            progress.push(made);
            consume_budget().await;
        }
        reader.handle_reply(&progress, reply.is_end.then_some(reply.last), *round_trip, clock::now());
    }

    /// Tells the readers of these origins which nodes can supply messages, and carries out the readers' actions.
    fn drive_origin_readers(&mut self, origins: &BTreeSet<u64>, now: Instant) {
        if origins.is_empty() {
            return;
        }
        let (readers, presence) = (self.readers.clone(), self.readers.sets.origins.presence(now));
        readers.sets.origins.request_heir_search(&presence, origins.iter().copied());
        for (number, origin) in self.origins.iter_mut().filter(|(number, _)| origins.contains(number)) {
            let me = (*number == readers.streams.number()).then(|| readers.context.me());
            origin.incarnation_id = me.or_else(|| presence.incarnation_ids.get(number).cloned());
            origin.reader.handle_sources(sources(
                &readers,
                &presence,
                *number,
                origin.incarnation_id.as_ref(),
            ));
        }
        for number in origins {
            self.drive_origin_reader(*number, now);
        }
        let mut table = readers.table.lock();
        self.origins.retain(|_, origin| {
            if origin.reader.is_empty() {
                table.asked.remove(&origin.token);
            }
            !origin.reader.is_empty()
        });
    }

    fn drive_origin_reader(&mut self, number: u64, now: Instant) {
        let readers = self.readers.clone();
        let Some(incarnation_id) = self.origins.get(&number).map(|origin| origin.incarnation_id.clone())
        else {
            return;
        };
        // To keep the order, the messages of a node's earlier incarnations are fetched before those of a later one.
        let is_earlier = |other: &OriginCatchUp| {
            other
                .incarnation_id
                .as_ref()
                .zip(incarnation_id.as_ref())
                .is_some_and(|(other, own)| other.name == own.name && other < own)
        };
        let waits = self.origins.values().any(|other| is_earlier(other) && other.reader.is_busy());
        let mut may_ask = !waits && !readers.context.blocks().is_congested();
        // This node's own publishes go directly to its sessions, so all of them count as received.
        let received = match incarnation_id {
            _ if number == readers.streams.number() => u64::MAX,
            incarnation_id => incarnation_id
                .and_then(|it| readers.streams.inbound().find(&it))
                .map_or(0, |it| it.lock().sequence()),
        };
        while let Some(origin) = self.origins.get_mut(&number) {
            let action = origin.reader.poll(received, may_ask, origin.round_trip, now);
            if std::mem::replace(&mut origin.state, origin.reader.state()) != origin.state {
                event::reached("reader", origin.state);
            }
            let (clients, gives_up) = match action {
                None => return,
                Some(CatchUpAction::Probe(source, token)) => {
                    readers.send_read_message(&source, CatchUpMessage::Probe(token));
                    continue;
                }
                Some(CatchUpAction::Ask(source, bytes, clients)) => {
                    let read = CatchUpRequest {
                        origin: number,
                        routes: readers.sets.last_change(ROUTES_SET),
                        bytes,
                        streams: Vec::new(),
                    };
                    let step = ask(&readers, &source, read, received, clients);
                    readers.table.lock().asked.remove(&origin.token);
                    origin.token = step.as_ref().map_or(0, |step| step.token);
                    (origin.round_trip, may_ask) = (readers.context.round_trip_to(&source), false);
                    origin.reader.handle_asked(step, now);
                    continue;
                }
                Some(CatchUpAction::Rejoin(clients)) => (clients, false),
                Some(CatchUpAction::GiveUp(clients)) => (clients, true),
            };
            let is_enough = clients.len() == CatchUpAction::FINISHED_CLIENTS_MAX;
            for client in clients {
                readers.pins.release_at_former_owners(
                    &client,
                    readers.context.host.rejoin(&client, number, gives_up),
                );
                match readers.context.host.origins(&client) {
                    Some((origins, _)) if origins.is_empty() => self.forget(&client),
                    Some((origins, _)) if !origins.contains(&number) => {}
                    _ => drop(self.departing.insert(client)),
                }
            }
            if is_enough {
                return; // The next review goes on.
            }
        }
    }
}

/// Asks `source` for the missed messages of as many `clients` as fit into one request. Returns `None` if nothing was
/// asked.
fn ask(
    readers: &Arc<CatchUpReaders>,
    source: &IncarnationId,
    mut read: CatchUpRequest,
    received: u64,
    mut clients: Vec<Box<str>>,
) -> Option<PendingCatchUpRequest> {
    let own = StreamToCurrentOwner { node: readers.context.name_of_node().as_str(), sequence: received };
    let (mut is_full, mut used) = (false, 0);
    clients.retain(|client| {
        let wanted = (!is_full).then(|| readers.context.host.wants(client, read.origin, own)).flatten();
        let Some(wanted) = wanted else {
            return false;
        };
        is_full = !read.add(wanted, &mut used);
        !is_full
    });
    if clients.is_empty() {
        return None;
    }
    let token = readers.context.number();
    readers.table.lock().asked.insert(token, read.origin);
    readers.send_read_message(source, CatchUpMessage::Read(token, read.clone()));
    Some(PendingCatchUpRequest { token, read, received, clients })
}

/// Returns the nodes that can supply an origin's messages: the origin itself, or else those that have inherited its
/// streams.
fn sources(
    readers: &CatchUpReaders,
    presence: &PossiblePublishOrigins,
    origin: u64,
    incarnation_id: Option<&IncarnationId>,
) -> CatchUpSourceNodes {
    let me = readers.context.me();
    let is_there = |node: &IncarnationId| {
        *node == me || readers.context.has_way_to(node) && readers.context.is_protocol_compatible(node)
    };
    let Some(incarnation_id) = incarnation_id else {
        return if presence.is_gone(origin) {
            CatchUpSourceNodes::Gone
        } else {
            CatchUpSourceNodes::Unreachable
        };
    };
    if is_there(incarnation_id) {
        return CatchUpSourceNodes::Origin(incarnation_id.clone());
    }
    let announced = presence.heirs.get(&origin).map_or(&[][..], Vec::as_slice);
    // The origin's next incarnation is asked even before it announces that it has inherited the streams, because its
    // newer messages may arrive before that announcement.
    let next = if incarnation_id.name == me.name {
        Some(me.clone())
    } else {
        readers.context.peers.destination(incarnation_id.name.as_str())
    };
    let heirs: BTreeSet<_> = announced.iter().cloned().chain(next).filter(is_there).collect();
    match heirs.is_empty() {
        true => CatchUpSourceNodes::Unreachable,
        false => CatchUpSourceNodes::Heirs(
            heirs.into_iter().collect(),
            presence.ended.contains(&origin) && announced.iter().all(is_there),
        ),
    }
}
