//! Replays publishes that an origin had for a former owner of a session to the current owner.
//!
//! ```text
//! owner   asks the origin, as soon as that can be reached                               (Replay)
//! origin  waits until it knows the owner's routes, and the publishes that were matched
//!         without them have entered the streams to the former owners
//! origin  appends to the owner's stream what these streams have for the session
//! origin  waits until the publishes that it is routing are in the owner's stream, too, and
//!         appends an end mark
//! owner   takes what the origin sends directly from there on, and tells the former owners   (NotNeeded)
//! ```
//!
//! The session knows what it waits for, and drops what arrives twice: see [`pending_replays`](crate::session::pending_replays). A
//! request without an answer is repeated. Then only the answer to the last request counts. For an origin that cannot be
//! reached, the owner asks its [heirs](crate::cluster::forward::HeirMessage).

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_gossip::{NodeName, ReplicaId};

use super::wire::{HandoverMessage, PinId};
use crate::cluster::forward::wire::{Publication, ReplayAddress, Shares};
use crate::cluster::forward::{self, HeirMessage, REPLY_BYTES, Replay, Replayed};
use crate::cluster::host::confirm_all;
use crate::cluster::origin_of;
use crate::cluster::sets::ROUTES;
use crate::cluster::{Cluster, Handovers};
use crate::codec::packet::{PropertySet, QoS};
use crate::machine::clock;
use crate::message::{ApplicationMessage, Message, PortableMessage};
use crate::session::pending_replays::{NotNeeded, ReplayStream, Wanted};
use crate::topic::Topic;

/// The time between two checks of the sessions if there are few of them.
const CHECK_EVERY: Duration = Duration::from_millis(100);
const CHECK_EVERY_OF_MANY: Duration = Duration::from_secs(1);
/// With more sessions than this, they are checked less often.
const MANY: usize = 200;
/// The first request is repeated after this time. Each further wait is twice as long as the one before, up to `1 <<
/// RETRIES_MAX` times this.
const RETRY: Duration = Duration::from_secs(3);
const RETRIES_MAX: u32 = 5;
/// With more known origins than this, those that have ended are forgotten.
const KNOWN_MAX: usize = 10_000;
/// A request to an heir is repeated after this time.
const HEIR_RETRY: Duration = Duration::from_secs(1);

/// The sessions here that an origin may not cover. No other lock is taken under theirs.
#[derive(Debug, Default)]
pub(super) struct Replays(Mutex<Table>);

#[derive(Debug, Default)]
struct Table {
    /// The last request by client identifier and origin.
    sessions: HashMap<Box<str>, BTreeMap<u64, Asked>>,
    /// The last request to each heir, by client identifier, origin and heir.
    heirs: HashMap<Box<str>, BTreeMap<(u64, ReplicaId), AskedHeir>>,
    checked: Option<Instant>,
    /// The origins that this node knows or has known.
    known: HashSet<u64>,
    /// The newest replay that this node reads for each client.
    answers: HashMap<Box<str>, Weak<AtomicBool>>,
}

/// A replay that is being read. It ends early when the session's owner has asked again.
struct Answer(Arc<AtomicBool>);

impl Answer {
    fn is_superseded(&self) -> bool {
        self.0.load(Ordering::Relaxed)
    }
}

#[derive(Clone, Copy, Debug)]
struct Asked {
    at: Instant,
    times: u32,
}

/// The progress of an heir's replay.
#[derive(Clone, Copy, Debug)]
struct AskedHeir {
    /// The lowest number of a publish that is still wanted. `None` if the heir has sent all.
    from: Option<u64>,
    at: Option<Instant>,
}

impl Replays {
    fn insert(&self, client: &str) {
        let mut table = self.0.lock();
        table.sessions.entry(client.into()).or_default();
        table.heirs.remove(client);
    }

    fn remove(&self, client: &str) {
        let mut table = self.0.lock();
        table.sessions.remove(client);
        table.heirs.remove(client);
    }

    fn begin_answer(&self, client: &str) -> Answer {
        let (answers, answer) = (&mut self.0.lock().answers, Arc::<AtomicBool>::default());
        answers.retain(|_, answer| answer.strong_count() > 0);
        if let Some(former) =
            answers.insert(client.into(), Arc::downgrade(&answer)).and_then(|it| it.upgrade())
        {
            former.store(true, Ordering::Relaxed);
        }
        Answer(answer)
    }

    /// Calls `work` with the progress of an heir's replay.
    fn with_heir<T>(
        &self,
        client: &str,
        origin: u64,
        heir: &ReplicaId,
        work: impl FnOnce(&mut AskedHeir) -> T,
    ) -> T {
        let mut table = self.0.lock();
        let heirs = table.heirs.entry(client.into()).or_default();
        work(heirs.entry((origin, heir.clone())).or_insert(AskedHeir { from: Some(0), at: None }))
    }

    /// Notes the origins that are present. Returns those that were not known, and the sessions that may wait for them.
    fn take_new(&self, present: &HashMap<u64, ReplicaId>) -> (Vec<u64>, Vec<Box<str>>) {
        let table = &mut *self.0.lock();
        if table.known.len() > KNOWN_MAX {
            table.known.retain(|origin| present.contains_key(origin));
        }
        let new: Vec<u64> = present.keys().copied().filter(|origin| table.known.insert(*origin)).collect();
        let clients = if new.is_empty() { Vec::new() } else { table.sessions.keys().cloned().collect() };
        (new, clients)
    }

    /// Returns the sessions that must be checked now.
    fn due(&self, now: Instant) -> Vec<Box<str>> {
        let mut table = self.0.lock();
        let every = if table.sessions.len() > MANY { CHECK_EVERY_OF_MANY } else { CHECK_EVERY };
        if table.sessions.is_empty()
            || table.checked.is_some_and(|last| now.saturating_duration_since(last) < every)
        {
            return Vec::new();
        }
        table.checked = Some(now);
        table.sessions.keys().cloned().collect()
    }

    /// Returns whether the origin must be asked now. If so, notes the request.
    fn begin(&self, client: &str, origin: u64, now: Instant) -> bool {
        let mut table = self.0.lock();
        let asked = table.sessions.entry(client.into()).or_default();
        let times = match asked.get(&origin) {
            None => 0,
            Some(last) if now.saturating_duration_since(last.at) < RETRY * (1 << last.times) => return false,
            Some(last) => (last.times + 1).min(RETRIES_MAX),
        };
        asked.insert(origin, Asked { at: now, times });
        true
    }

    /// Forgets the request to an origin that cannot be reached. The origin is asked again as soon as it can be reached.
    fn forget(&self, client: &str, origin: u64) {
        if let Some(asked) = self.0.lock().sessions.get_mut(client) {
            asked.remove(&origin);
        }
    }

    pub(super) fn contains(&self, client: &str) -> bool {
        self.0.lock().sessions.contains_key(client)
    }
}

impl Handovers {
    /// Notes that an origin may not cover a session here.
    pub fn await_replays(&self, client: &str) {
        self.replays.insert(client);
    }

    /// Notes origins that this node has known before its start.
    pub(in crate::cluster) fn note_known(&self, origins: impl Iterator<Item = ReplicaId>) {
        self.replays.0.lock().known.extend(origins.map(|origin| origin_of(&origin)));
    }

    /// Returns the origins whose publishes for the node `former` are still needed by sessions here.
    pub(in crate::cluster) fn needed_origins(&self, former: &NodeName) -> BTreeSet<u64> {
        let clients: Vec<Box<str>> = self.replays.0.lock().sessions.keys().cloned().collect();
        clients.iter().flat_map(|client| self.context.host.needed_origins(client, former.as_str())).collect()
    }
}

impl Cluster {
    /// Returns the publishes from the number `from` on that these streams of an origin have for a session. The origin is
    /// this node, or one whose heir it is.
    fn publishes_of(&self, origin: u64, streams: &[ReplayStream], from: u64) -> Replay {
        let mut replay = Replay::default();
        for stream in streams {
            let (former, position) = (&stream.former, stream.position.sequence);
            let peer = NodeName::parse(former).ok().and_then(|name| self.context.peers.find(&name));
            let own = peer
                .filter(|_| origin == self.streams.number())
                .map(|it| it.stream().forwards_after(position));
            let all = own.into_iter().chain(self.streams.inherited_after(origin, former, position));
            all.for_each(|forwards| replay.add(forwards, stream, from));
        }
        replay
    }

    /// Returns whether a node may get a message, which may have to stay within this site.
    fn may_get(&self, node: &ReplicaId, message: &Message) -> bool {
        !self.context.site().is_local(message.topic()) || !self.context.is_far(&node.name)
    }

    /// Tells the former owners of a session which of their publishes it no longer needs, once it has stored them.
    pub fn tell_not_needed(self: &Arc<Self>, client: &str, not_needed: Vec<NotNeeded>) {
        if not_needed.is_empty() {
            return;
        }
        let (cluster, client) = (self.clone(), Box::<str>::from(client));
        self.context.host.when_stored(Box::new(move || {
            // The owner's holding may need the same publishes.
            if cluster.sets.is_owned_elsewhere(&client) {
                return;
            }
            for NotNeeded { former, claim, origin } in not_needed {
                let pins = vec![PinId { client: client.clone(), origin, claim }];
                if former == cluster.context.name_of_node().as_str() {
                    cluster.release_pins(&pins);
                } else if let Some(replica) = cluster.context.peers.destination(&former) {
                    // If the former owner misses the message, it asks.
                    cluster.context.send(&replica, &HandoverMessage::NotNeeded { pins });
                }
            }
        }));
    }

    /// Answers a request for the publishes of an origin whose heir this node is, from the number `from` on.
    pub(in crate::cluster) fn replay_as_heir(
        self: &Arc<Self>,
        asker: &ReplicaId,
        client: Box<str>,
        origin: u64,
        from: u64,
        streams: &[ReplayStream],
    ) {
        // The session knows which publishes it has had only until the last answer.
        if !self.streams.has_delivered(origin, asker) {
            return;
        }
        let Some(answer) = self.handovers.enter_answer() else { return };
        let (cluster, asker, mut replay) =
            (self.clone(), asker.clone(), self.publishes_of(origin, streams, from));
        tokio::spawn(async move {
            let (mut bytes, mut next, mut publishes) = (0, None, Vec::new());
            'reply: while let Some(found) = replay.next(cluster.context.blocks()).await {
                for Replayed { publication: Publication { number, .. }, message } in
                    found.into_iter().filter(|it| cluster.may_get(&asker, &it.message))
                {
                    if bytes > 0 && bytes + message.size() > REPLY_BYTES {
                        next = Some(number);
                        break 'reply;
                    }
                    bytes += message.size();
                    publishes.push((number, PortableMessage::of(&message, clock::now())));
                }
            }
            cluster.context.counters.late_replayed.inc_by(publishes.len() as u64);
            cluster.tell_heir(&asker, HeirMessage::Replayed { client, origin, from, next, publishes });
            drop(answer);
        });
    }

    /// Handles an heir's answer to the request for the publishes from one number on. The other is that of the next.
    pub(in crate::cluster) fn handle_heir_replay(
        &self,
        heir: &ReplicaId,
        client: &str,
        origin: u64,
        (from, next): (u64, Option<u64>),
        publishes: Vec<(u64, PortableMessage)>,
    ) {
        let replays = &self.handovers.replays;
        if replays.contains(client)
            && replays.with_heir(client, origin, heir, |asked| asked.from == Some(from) && asked.at.is_some())
            && self.context.host.replay_inherited(client, origin, publishes)
        {
            replays.with_heir(client, origin, heir, |asked| *asked = AskedHeir { from: next, at: None });
        }
    }

    /// Asks the heirs of an origin for their replays. Returns whether all have answered.
    fn ask_heirs(self: &Arc<Self>, client: &str, wanted: &Wanted, heirs: &[ReplicaId], now: Instant) -> bool {
        let Wanted { origin, streams } = wanted;
        let mut have_answered = true;
        for heir in heirs {
            let (from, is_due) = self.handovers.replays.with_heir(client, *origin, heir, |asked| {
                let is_due = asked.at.is_none_or(|at| now >= at + HEIR_RETRY);
                asked.at = if is_due { Some(now) } else { asked.at };
                (asked.from, is_due)
            });
            have_answered &= from.is_none();
            if let Some(from) = from.filter(|_| is_due) {
                let (client, streams) = (client.into(), streams.clone());
                self.tell_heir(heir, HeirMessage::Replay { client, origin: *origin, from, streams });
            }
        }
        have_answered
    }

    /// Handles another node's request for a replay.
    pub(super) fn handle_replay(self: &Arc<Self>, asker: ReplicaId, question: ReplayRequest) {
        let Some(answers) = self.handovers.enter_answer() else { return };
        let cluster = self.clone();
        tokio::spawn(async move {
            cluster.replay(asker, question).await;
            drop(answers);
        });
    }

    async fn replay(self: &Arc<Self>, asker: ReplicaId, question: ReplayRequest) {
        let ReplayRequest { client, request, routes, streams } = question;
        if !self.sets.learns_routes(&asker, routes).await {
            return; // It asks again.
        }
        forward::wait().await;
        let Some(peer) = self.context.peers.find(&asker.name) else { return };
        let (now, mut done) = (clock::now(), Vec::new());
        let address = |is_end| Shares {
            only: true,
            replay: Some(Box::new(ReplayAddress { client: client.clone(), request, is_end })),
            ..Shares::default()
        };
        let (mut replay, mut sent) = (self.publishes_of(self.streams.number(), &streams, 0), 0);
        let turn = self.handovers.replays.begin_answer(&client);
        while let Some(found) = replay.next(self.context.blocks()).await {
            self.context.counters.late_replayed.inc_by(found.len() as u64);
            for Replayed { publication, message } in
                found.into_iter().filter(|it| self.may_get(&asker, &it.message))
            {
                let publication = Publication { retained: None, ..publication };
                peer.forward(
                    publication,
                    message,
                    Some(Box::new(address(false))),
                    None,
                    clock::now(),
                    &mut done,
                );
            }
            // These forwards stay in memory, so further ones wait until the part before them has arrived.
            let before = std::mem::replace(&mut sent, peer.last_forward());
            while !replay.is_over() && !peer.stream().is_done(before) {
                if !peer.has_way_to(&asker) {
                    return;
                }
                tokio::time::sleep(Duration::from_millis(1)).await;
            }
            if turn.is_superseded() && !replay.is_over() {
                return;
            }
        }
        forward::wait().await;
        let publication = Publication { number: 0, retained: None };
        peer.forward(publication, end_of_replay(), Some(Box::new(address(true))), None, now, &mut done);
        confirm_all(done, now);
    }
}

/// The body of [`HandoverMessage::Replay`].
pub(super) struct ReplayRequest {
    pub client: Box<str>,
    pub request: u64,
    pub routes: u64,
    pub streams: Vec<ReplayStream>,
}

/// Returns the last message of a replay. No client gets it.
fn end_of_replay() -> Arc<Message> {
    let application = ApplicationMessage {
        topic: Topic::new("$").expect("a topic"),
        payload: b"",
        backing: None,
        qos: QoS::AtLeastOnce,
        retain: false,
        properties: &PropertySet::EMPTY,
        expires_at: None,
    };
    Arc::new(application.to_message())
}

/// Replays the publishes that this node had for a session's former owners to the session, which is here now.
async fn replay_here(cluster: Arc<Cluster>, client: Box<str>, streams: Vec<ReplayStream>) {
    let (origin, request) = (cluster.streams.number(), cluster.handovers.number());
    cluster.context.host.begin_replay(&client, origin, request);
    forward::wait().await;
    let mut replay = cluster.publishes_of(origin, &streams, 0);
    let turn = cluster.handovers.replays.begin_answer(&client);
    while let Some(found) = replay.next(cluster.context.blocks()).await {
        cluster.context.host.replay(&client, request, found);
        while !replay.is_over() && cluster.context.blocks().is_congested() {
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
        if turn.is_superseded() && !replay.is_over() {
            return;
        }
    }
    forward::wait().await;
    let not_needed = cluster.context.host.cover(&client, origin, Some(request));
    cluster.tell_not_needed(&client, not_needed);
}

/// Lets the sessions that wait for replays also wait for the origins that have turned up since the last call.
pub(super) fn await_new_origins(cluster: &Cluster) {
    let present = cluster.sets.present_replicas();
    let (new, clients) = cluster.handovers.replays.take_new(&present);
    // The next start knows origins by their stored positions, and one that has ended opens no link.
    for replica in new.iter().filter_map(|origin| present.get(origin)) {
        if !cluster.context.has_way_to(replica) && cluster.sets.is_gone(replica) {
            cluster.streams.inbound().stream(replica);
        }
    }
    clients.iter().for_each(|client| cluster.context.host.await_origins(client, &new));
}

/// Asks the origins that do not cover sessions here, if they can be reached. Called periodically.
pub(super) fn tick(cluster: &Arc<Cluster>, now: Instant) {
    await_new_origins(cluster);
    let clients = cluster.handovers.replays.due(now);
    if clients.is_empty() {
        return;
    }
    let presence = cluster.presence(now);
    let routes = cluster.sets.last_change(ROUTES);
    for client in clients {
        let Some(wanted) = cluster.context.host.poll_pending_replays(&client) else { continue };
        if wanted.is_empty() {
            cluster.handovers.replays.remove(&client);
        }
        for wanted in wanted {
            let origin = wanted.origin;
            let replica =
                presence.replicas.get(&origin).filter(|replica| cluster.context.has_way_to(replica));
            let heirs = presence
                .heirs
                .get(&origin)
                .filter(|_| replica.is_none() && origin != cluster.streams.number());
            let is_replayed = heirs.is_some_and(|heirs| cluster.ask_heirs(&client, &wanted, heirs, now));
            let streams = wanted.streams;
            if origin == cluster.streams.number() {
                if cluster.handovers.replays.begin(&client, origin, now) {
                    tokio::spawn(replay_here(cluster.clone(), client.clone(), streams));
                }
                continue;
            }
            if presence.is_gone(origin) || is_replayed && presence.ended.contains(&origin) {
                let not_needed = cluster.context.host.cover(&client, origin, None);
                cluster.tell_not_needed(&client, not_needed);
                continue;
            }
            let Some(replica) = replica else {
                cluster.handovers.replays.forget(&client, origin);
                continue;
            };
            if cluster.handovers.replays.begin(&client, origin, now) {
                let request = cluster.handovers.number();
                cluster.context.host.begin_replay(&client, origin, request);
                let client = client.clone();
                let question = HandoverMessage::Replay { client, request, routes, streams };
                cluster.context.send(replica, &question);
            }
        }
    }
}
