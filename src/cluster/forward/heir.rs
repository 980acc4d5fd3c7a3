//! Delivers [inherited streams](super::inherited), and takes those of other heirs.
//!
//! | message | from, to |
//! |---|---|
//! | `Forwards`, one batch at a time | heir, destination |
//! | `Ack`, with the positions of [`ForwardAck`](super::wire::ForwardAck) | destination, heir |
//!
//! Sessions that have moved from a destination [read](crate::cluster::readers) an heir like the origin itself.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use rumormq_gossip::{NodeName, ReplicaId};
use serde::{Deserialize, Serialize};

use super::inherited::StreamName;
use super::wire::{Addressees, Publication};
use super::{Forwards, SavedForward, origin_of};
use crate::backlog::{BacklogSize, Exit, LossReason, Publishes, Receiver, Run};
use crate::cluster::copies::wire::CustodyMessage;
use crate::cluster::host::confirm_all;
use crate::cluster::link::HeldAck;
use crate::cluster::membership::{HEIR_OF, write_origins};
use crate::cluster::{Cluster, Peer, Streams, protocol_5};
use crate::custody::ReadStream;
use crate::machine::clock;
use crate::message::{PortableMessage, PublishId, ShareOutcome, TokenOrigin};

/// The time between two checks whether subscribers have taken a batch.
const CHECK_EVERY: Duration = Duration::from_millis(5);

/// A message between an heir and another node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum HeirMessage {
    /// The next forwards of an origin's stream to the receiver. No earlier ones will come.
    Forwards(ReplicaId, Vec<HeirForward>),
    /// The receiver has accepted, and has released, the forwards of this origin up to these.
    Ack(ReplicaId, u64, u64),
    /// Only to and from nodes with link protocol 5: asks for the publishes that an origin had for the former owners of a session.
    Replay {
        /// The client identifier.
        client: Box<str>,
        /// The origin, as in [`PublishId::origin`].
        origin: u64,
        /// The lowest number of a publish that is wanted.
        from: u64,
        /// The streams to search.
        streams: Vec<ReadStream>,
    },
    /// The answer to [`HeirMessage::Replay`], which repeats its first three fields.
    Replayed {
        /// The client identifier.
        client: Box<str>,
        /// The origin.
        origin: u64,
        /// The number that was asked for.
        from: u64,
        /// The number to ask for next, if there are more publishes.
        next: Option<u64>,
        /// The publishes, by number.
        publishes: Vec<(u64, PortableMessage)>,
    },
}

/// A forward with its position in its stream.
pub type HeirForward = (u64, Publication, PortableMessage);

/// An origin whose forwards come from an heir. None of them is for a shared subscription, so there are no reports.
struct Inherited(ReplicaId);

impl TokenOrigin for Inherited {
    fn report(&self, _copy: u64, _outcome: ShareOutcome) {}

    fn replica(&self) -> &ReplicaId {
        &self.0
    }
}

impl Streams {
    /// Takes over a stored forward of an origin. Without a forward, its stored entry is deleted. `is_stored` says
    /// whether it is stored as an inherited one already.
    pub fn inherit(&self, name: &StreamName, sequence: u64, forward: Option<SavedForward>, is_stored: bool) {
        self.inherited.lock().streams.entry(name.clone()).or_default().insert(sequence, forward, is_stored);
    }

    /// Like [`Streams::inherit`], for a run.
    pub fn inherit_run(&self, name: &StreamName, run: Run, is_stored: bool) {
        self.inherited.lock().streams.entry(name.clone()).or_default().insert_run(run, is_stored);
    }

    /// Takes over all forwards of a stream at once, so that none is sent before an earlier one is here.
    pub fn inherit_all(&self, name: &StreamName, Forwards { loose, runs }: Forwards) {
        if !loose.is_empty() || !runs.is_empty() {
            let mut inherited = self.inherited.lock();
            let stream = inherited.streams.entry(name.clone()).or_default();
            loose.into_iter().for_each(|(sequence, forward)| stream.insert(sequence, Some(forward), false));
            runs.into_iter().for_each(|run| stream.insert_run(run, false));
        }
    }

    /// Makes this node the heir of its former incarnation, so that destinations know which forwards they have had.
    pub(crate) fn inherit_own(&self, former: &ReplicaId, now: Instant) {
        let mut done = Vec::new();
        for peer in self.context.peers.all().iter().filter(|peer| *peer.name() != former.name) {
            let mut stream = peer.stream();
            if stream.kept_bytes() > 0 {
                self.inherit_all(
                    &StreamName { origin: former.clone(), to: peer.name().clone() },
                    stream.forwards_after(0),
                );
                self.inherited.lock().paused.insert(peer.name().clone());
                stream.is_paused = true;
                stream.clear(now, &mut done);
            }
        }
        confirm_all(done, now);
    }

    /// Drops the inherited forwards for a node that is forgotten. Adds those that it had not accepted to `dropped`.
    pub(super) fn drop_inherited(&self, to: &NodeName, dropped: &mut Publishes) {
        let mut inherited = self.inherited.lock();
        let streams = inherited.streams.iter_mut().filter(|(name, _)| name.to == *to);
        streams.for_each(|(_, stream)| dropped.add(&stream.give_up(u64::MAX)));
    }

    /// Announces the own and the inherited forwards that a node has not released, because its sessions are lost.
    pub(crate) fn announce_kept_for(&self, to: &NodeName) {
        let own = self.context.peers.find(to).map(|peer| peer.stream().stored().publishes(0..=u64::MAX));
        let mut kept = own.unwrap_or_default();
        for (_, stream) in self.inherited.lock().streams.iter().filter(|(name, _)| name.to == *to) {
            kept.add(&stream.log.publishes(0..=u64::MAX));
        }
        self.context
            .blocks()
            .note_exit(Exit::Loss(LossReason::Session), Receiver::Node(to.as_str()), || kept);
    }

    /// Returns the origins whose forwards this node has inherited.
    pub(crate) fn inherited_origins(&self) -> BTreeSet<ReplicaId> {
        let inherited = self.inherited.lock();
        inherited
            .streams
            .iter()
            .filter(|(_, it)| !it.log.is_empty())
            .map(|(name, _)| name.origin.clone())
            .collect()
    }

    /// Returns the key and the value with which the node announces these origins.
    pub(crate) fn published_key(&self) -> (String, String) {
        (HEIR_OF.to_owned(), write_origins(self.inherited_origins().iter()))
    }

    /// Returns the forwards that a peer has not acknowledged, of this node and of the origins whose heir it is.
    pub fn backlog(&self, peer: &Peer, now: Instant) -> BacklogSize {
        let (mut backlog, inherited) = (peer.backlog(now), self.inherited.lock());
        let streams = inherited.streams.iter().filter(|(name, _)| name.to == *peer.name());
        streams.for_each(|(_, stream)| stream.count(&mut backlog, now));
        backlog
    }

    /// Returns whether a node has accepted all that this node has inherited for it from an origin.
    pub(crate) fn has_delivered(&self, origin: u64, to: &ReplicaId) -> bool {
        let inherited = self.inherited.lock();
        let mut streams = inherited.streams.iter().filter(|(name, _)| name.to == to.name);
        streams.all(|(name, stream)| origin_of(&name.origin) != origin || stream.is_accepted(Some(to)))
    }

    /// Returns what this node has of an origin's stream to the node `to`, after a position. The origin is this node, or one
    /// whose heir it is.
    pub(crate) fn forwards_after(&self, origin: u64, to: &NodeName, position: u64) -> Vec<Forwards> {
        // A stream is inherited before it is emptied, so it is in one of the two places.
        let own = self
            .context
            .peers
            .find(to)
            .filter(|_| origin == self.number())
            .map(|it| it.stream().forwards_after(position));
        let inherited = self.inherited.lock();
        let streams =
            inherited.streams.iter().filter(|(name, _)| name.to == *to && origin_of(&name.origin) == origin);
        streams.map(|(_, stream)| stream.log.after(position)).chain(own).collect()
    }

    /// Returns the last position that this node will send of an origin's stream to the node `to`.
    pub(crate) fn last_position(&self, origin: u64, to: &NodeName) -> u64 {
        if origin == self.number() {
            return self.context.peers.find(to).map_or(0, |peer| peer.stream().last_to_send());
        }
        let inherited = self.inherited.lock();
        let streams =
            inherited.streams.iter().filter(|(name, _)| name.to == *to && origin_of(&name.origin) == origin);
        streams.map(|(_, stream)| stream.log.last_number()).max().unwrap_or_default()
    }

    /// Returns the origins of the streams that only readers can want, by their destination. That has left, or its name is
    /// that of a new member now.
    pub(crate) fn leftovers(
        &self,
        has_left: impl Fn(&NodeName) -> bool,
    ) -> BTreeMap<NodeName, BTreeSet<u64>> {
        let names: Vec<StreamName> = {
            let inherited = self.inherited.lock();
            inherited
                .streams
                .iter()
                .filter(|(_, it)| !it.log.is_empty())
                .map(|(name, _)| name.clone())
                .collect()
        };
        let mut leftovers = BTreeMap::<_, BTreeSet<u64>>::new();
        for name in names {
            let is_leftover = origin_of(&name.origin) == self.number() || has_left(&name.to);
            self.inherited
                .lock()
                .streams
                .entry(name.clone())
                .and_modify(|stream| stream.is_leftover = is_leftover);
            if is_leftover {
                leftovers.entry(name.to).or_default().insert(origin_of(&name.origin));
            }
        }
        leftovers
    }

    /// Drops the streams of these origins to a node that has left, because no session needs them.
    pub(crate) fn drop_leftovers(&self, to: &NodeName, origins: &BTreeSet<u64>) {
        let mut inherited = self.inherited.lock();
        let streams = inherited
            .streams
            .iter_mut()
            .filter(|(name, _)| name.to == *to && origins.contains(&origin_of(&name.origin)));
        streams.for_each(|(_, stream)| stream.remove_through(u64::MAX));
    }

    /// Returns whether a node lacks forwards of this node's earlier starts.
    pub(crate) fn is_paused(&self, to: &NodeName) -> bool {
        self.inherited.lock().paused.contains(to)
    }

    /// Lets this node's streams wait while their destinations lack forwards of its earlier starts, which come first.
    pub(crate) fn keep_order(&self, me: &ReplicaId, now: Instant) {
        let mut inherited = self.inherited.lock();
        let earlier =
            inherited.streams.iter().filter(|(name, _)| name.origin.name == me.name && name.origin != *me);
        let waiting = earlier
            .filter(|(name, stream)| !stream.is_accepted(None) && !stream.is_leftover && name.to != me.name);
        let paused: BTreeSet<NodeName> = waiting.map(|(name, _)| name.to.clone()).collect();
        let former = std::mem::replace(&mut inherited.paused, paused.clone());
        drop(inherited);
        paused.iter().for_each(|name| self.context.peers.find_or_insert(name).pause_stream(true, now));
        let resumed = former.difference(&paused).filter_map(|name| self.context.peers.find(name));
        resumed.for_each(|peer| peer.pause_stream(false, now));
    }
}

impl Cluster {
    /// Handles a message of an heir, or for this node as an heir. The sender may be this node.
    pub(in crate::cluster) fn handle_heir(self: &Arc<Self>, from: &ReplicaId, message: HeirMessage) {
        match message {
            HeirMessage::Forwards(origin, forwards) => self.take_from_heir(from, origin, forwards),
            HeirMessage::Ack(origin, sequence, released) => {
                let name = StreamName { origin, to: from.name.clone() };
                if let Some(stream) = self.streams.inherited.lock().streams.get_mut(&name) {
                    stream.handle_ack(from, sequence, released, clock::now());
                }
                self.send_inherited(&name, from, clock::now());
                self.streams.keep_order(&self.sets.me(), clock::now());
            }
            HeirMessage::Replay { client, origin, from: number, streams } => {
                protocol_5::answer_as_heir(self, from, client, (origin, number), streams);
            }
            HeirMessage::Replayed { client, next, publishes, .. } => {
                self.open_replays.handle_replayed(&client, (next, publishes))
            }
        }
    }

    /// Sends a message to an heir or a destination, which may be this node.
    pub(in crate::cluster) fn tell_heir(self: &Arc<Self>, to: &ReplicaId, message: HeirMessage) {
        if to.name != *self.context.name_of_node() {
            return self.context.tell(to, &CustodyMessage::Heir(message));
        }
        let (cluster, me) = (self.clone(), to.clone());
        tokio::spawn(async move { cluster.handle_heir(&me, message) });
    }

    fn take_from_heir(self: &Arc<Self>, heir: &ReplicaId, origin: ReplicaId, forwards: Vec<HeirForward>) {
        let Some(answer) = self.handovers.enter_answer() else { return };
        if !self.readers.knows(origin_of(&origin)) {
            self.sets.note_uncertain([origin.clone()]);
            self.meet_origins([origin_of(&origin)]);
        }
        let (received, now) = (self.streams.inbound.stream(&origin), clock::now());
        let mut inbound = self.context.host.open_inbound(Arc::new(Inherited(origin.clone())));
        inbound.begin(now);
        inbound.expect_late();
        for (sequence, Publication { number, retained }, message) in forwards {
            let mut received = received.lock();
            if received.admit_from_heir(sequence, number)
                && let Some(message) = message.into_message(now).filter(|message| !message.is_expired(now))
            {
                let (publish, to) =
                    (PublishId { origin: origin_of(&origin), number }, Addressees::plain(sequence));
                message.with_application(|application| inbound.deliver(publish, application, retained, to));
            }
        }
        inbound.finish();
        let (cluster, heir) = (self.clone(), heir.clone());
        tokio::spawn(async move {
            let mut held = HeldAck::default();
            while !held.may_send(inbound.crowd(), clock::now()) {
                tokio::time::sleep(CHECK_EVERY).await;
            }
            let (accepted, released) =
                received.lock().acknowledgement_for_heir(&cluster.streams.floors(), origin_of(&origin));
            cluster.tell_heir(&heir, HeirMessage::Ack(origin, accepted, released));
            drop(answer);
        });
    }

    pub(super) fn send_inherited(self: &Arc<Self>, name: &StreamName, to: &ReplicaId, now: Instant) {
        let sieve =
            self.context.peers.find(&to.name).map(|peer| peer.stream().sieve.clone()).unwrap_or_default();
        if sieve.is_closed_for(Some(to)) {
            return;
        }
        let window = self.context.blocks().budget().window_bytes();
        if let Some(run) =
            self.streams.inherited.lock().streams.get_mut(name).and_then(|it| it.poll_load(to, window))
        {
            tokio::spawn(self.clone().load_inherited(name.clone(), to.clone(), run));
        }
        let line = self.context.is_far(&to.name).then(|| self.context.sites.round_trip_to(to));
        let batch = self.streams.inherited.lock().streams.get_mut(name).and_then(|stream| {
            stream.line = line;
            stream.poll_send(to, now)
        });
        let Some(batch) = batch else { return };
        let last = batch.last().map(|(sequence, _)| *sequence);
        let portable = |(sequence, forward): (u64, SavedForward)| {
            let message = match sieve.drops(forward.message.topic()) {
                false => PortableMessage::of(&forward.message, now),
                // The destination skips a forward that has expired, and those that were left out before it.
                true if Some(sequence) == last => PortableMessage::expired(),
                true => return None,
            };
            Some((sequence, forward.publication, message))
        };
        self.tell_heir(
            to,
            HeirMessage::Forwards(name.origin.clone(), batch.into_iter().filter_map(portable).collect()),
        );
    }

    /// Drops the forwards of a stream whose destination cannot be reached, if they are too old.
    fn age_inherited(&self, name: &StreamName, now: Instant) {
        // Stored forwards have their age by the wall clock, which may have been wrong at the start.
        if now < self.sets.started() + self.context.config.forward.age {
            return;
        }
        let mut inherited = self.streams.inherited.lock();
        let Some(stream) = inherited.streams.get_mut(name) else { return };
        let last = stream.log.last_older_than(0, self.context.config.forward.age, now);
        let lost = last.map(|last| stream.give_up(last)).unwrap_or_default();
        drop(inherited);
        self.context.peers.find(&name.to).inspect(|peer| peer.counters.dropped_age.inc_by(lost.count()));
        self.context.blocks().note_exit(
            Exit::Loss(LossReason::Abandoned),
            Receiver::Node(name.to.as_str()),
            || lost,
        );
    }
}

/// Sends what is due of the inherited streams. Called periodically.
pub fn tick(cluster: &Arc<Cluster>, now: Instant) {
    let (streams, me) = (&cluster.streams, cluster.sets.me());
    let names: Vec<StreamName> = streams.inherited.lock().streams.keys().cloned().collect();
    for name in &names {
        let peer = cluster.context.peers.find(&name.to).filter(|peer| peer.is_reachable());
        match peer.and_then(|peer| peer.destination()) {
            _ if name.to == me.name => cluster.send_inherited(name, &me, now),
            // If the origin is this node, the destination has left, and its name is that of a new member now.
            Some(to) if name.origin != me && cluster.context.is_understood(&to) => {
                cluster.send_inherited(name, &to, now)
            }
            _ => cluster.age_inherited(name, now),
        }
    }
    if !names.is_empty() {
        let is_saved = streams.saved_forwards.is_on();
        streams.inherited.lock().streams.retain(|_, stream| {
            stream.tend(cluster.context.blocks());
            !stream.log.is_empty() || is_saved && stream.unsaved() > 0
        });
        streams.keep_order(&me, now);
        let (key, value) = streams.published_key();
        cluster.transport.announce(&key, value);
    }
}
