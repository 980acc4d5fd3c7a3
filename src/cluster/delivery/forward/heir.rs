//! This node as an *heir*: it keeps and delivers the [inherited streams](super::inherited), which are the undelivered
//! messages of origins that have ended or are unreachable.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use rumormq_gossip::{IncarnationId, NodeName};
use rumormq_machine::clock;
use rumormq_mqtt::message::PortableMessage;
use rumormq_network::Peer;
use rumormq_storage::backlog::{
    BacklogReceiver, BacklogRemovalReason, BacklogSize, CountedPublishIds, LossReason, MessageEvent,
    MessageRun,
};
use rumormq_stream::{ForwardStreamSnapshot, SavedForward, StreamPause, confirm_all};
use rumormq_wire::custody::HeirMessage;
use rumormq_wire::{HEIR_OF_ORIGINS_KEY, origin_id_of, write_origins};

use super::inherited::ForwardStreamId;
use super::streams::ForwardStreams;

/// A path with at least this round trip may have little bandwidth, so a batch is repeated only if it is known to be
/// lost.
const SLOW_PATH_RTT_MIN: Duration = Duration::from_millis(20);

impl ForwardStreams {
    /// Takes over one forwarded message of another incarnation, to deliver it in that origin's place. If `forward` is
    /// `None`, the stored entry is deleted. `is_stored` says whether the entry is already stored as an inherited one.
    pub fn inherit(
        &self,
        name: &ForwardStreamId,
        sequence: u64,
        forward: Option<SavedForward>,
        is_stored: bool,
    ) {
        self.inherited.lock().entry(name.clone()).or_default().insert(sequence, forward, is_stored);
        self.context.activity.note();
    }

    /// Like [`ForwardStreams::inherit`], for a run: a range of messages whose bodies are not in memory.
    pub fn inherit_paged_out_range(&self, name: &ForwardStreamId, run: MessageRun, is_stored: bool) {
        self.inherited.lock().entry(name.clone()).or_default().insert_run(run, is_stored);
        self.context.activity.note();
    }

    /// Takes over all forwards of a stream at once, so that none is sent before an earlier one is here.
    pub fn inherit_all(
        &self,
        name: &ForwardStreamId,
        ForwardStreamSnapshot { loose, runs }: ForwardStreamSnapshot,
    ) {
        if !loose.is_empty() || !runs.is_empty() {
            let mut inherited = self.inherited.lock();
            let stream = inherited.entry(name.clone()).or_default();
            loose.into_iter().for_each(|(sequence, forward)| stream.insert(sequence, Some(forward), false));
            runs.into_iter().for_each(|run| stream.insert_run(run, false));
            self.context.activity.note();
        }
    }

    /// Moves all buffered forwards into inherited streams of `former`, this node's previous incarnation. They keep
    /// their origin and numbers, so that destinations recognise duplicates.
    pub(crate) fn inherit_own(&self, former: &IncarnationId, now: Instant) {
        let (mut done, mut paused) = (Vec::new(), self.paused.lock());
        for peer in self.context.peers.all().iter().filter(|peer| *peer.name() != former.name) {
            let mut stream = peer.stream();
            if stream.kept_bytes() > 0 {
                self.inherit_all(
                    &ForwardStreamId { origin: former.clone(), to: peer.name().clone() },
                    stream.forwards_after(0),
                );
                paused.insert(peer.name().clone());
                stream.pause = Some(StreamPause::All);
                stream.clear(now, &mut done);
            }
        }
        drop(paused);
        confirm_all(done, now);
    }

    /// Drops the inherited forwards for a node that is forgotten. Adds those that it had not accepted to `dropped`.
    pub(super) fn drop_inherited(&self, to: &NodeName, dropped: &mut CountedPublishIds) {
        let mut inherited = self.inherited.lock();
        let streams = inherited.iter_mut().filter(|(name, _)| name.to == *to);
        streams.for_each(|(_, stream)| dropped.add(&stream.give_up(u64::MAX)));
        self.context.activity.note();
    }

    /// Reports as possibly lost all own and inherited forwards that are still kept for the node `to`, whose sessions
    /// are lost.
    pub(crate) fn report_kept_as_lost(&self, to: &NodeName) {
        let own = self.context.peers.find(to).map(|peer| peer.stream().publishes(0..=u64::MAX));
        let mut kept = own.unwrap_or_default();
        for (_, stream) in self.inherited.lock().iter().filter(|(name, _)| name.to == *to) {
            kept.add(&stream.log.publishes(0..=u64::MAX));
        }
        self.context.blocks().note_messages_removed(
            BacklogRemovalReason::PossibleLoss(LossReason::Session),
            BacklogReceiver::Node(to.as_str()),
            || kept,
        );
    }

    /// Returns the origins in whose place this node keeps and delivers forwarded messages.
    pub(crate) fn inherited_origins(&self) -> BTreeSet<IncarnationId> {
        let inherited = self.inherited.lock();
        inherited
            .iter()
            .filter(|(_, it)| !it.log.is_empty())
            .map(|(name, _)| name.origin.clone())
            .collect::<BTreeSet<_>>()
    }

    /// Returns the gossip key and value that list the origins in whose place this node delivers forwarded messages.
    pub(crate) fn inherited_origins_gossip_entry(&self) -> (String, String) {
        (HEIR_OF_ORIGINS_KEY.to_owned(), write_origins(self.inherited_origins().iter()))
    }

    /// Returns the size of the backlog that a peer has not acknowledged: this node's own forwards, and those that it
    /// delivers in place of other origins.
    pub fn backlog(&self, peer: &Peer, now: Instant) -> BacklogSize {
        let (mut backlog, inherited) = (peer.backlog(now), self.inherited.lock());
        let streams = inherited.iter().filter(|(name, _)| name.to == *peer.name());
        streams.for_each(|(_, stream)| stream.count(&mut backlog, now));
        backlog
    }

    /// Returns the forwards after `position` that this node has of an origin's stream to the node `to`. The origin is
    /// this node, or one whose streams this node has inherited.
    pub(crate) fn forwards_after(
        &self,
        origin: u64,
        to: &NodeName,
        position: u64,
    ) -> Vec<ForwardStreamSnapshot> {
        // The own stream is read first. Its forwards are added to an inherited stream before it is emptied, so none is
        // missed.
        let own = self
            .context
            .peers
            .find(to)
            .filter(|_| origin == self.number())
            .map(|it| it.stream().forwards_after(position));
        let inherited = self.inherited.lock();
        let streams =
            inherited.iter().filter(|(name, _)| name.to == *to && origin_id_of(&name.origin) == origin);
        streams.map(|(_, stream)| stream.log.after(position)).chain(own).collect()
    }

    /// Returns the last position that this node will send of an origin's stream to the node `to`.
    pub(crate) fn last_position(&self, origin: u64, to: &NodeName) -> u64 {
        if origin == self.number() {
            return self.context.peers.find(to).map_or(0, |peer| peer.stream().newest_kept_position());
        }
        let inherited = self.inherited.lock();
        let streams =
            inherited.iter().filter(|(name, _)| name.to == *to && origin_id_of(&name.origin) == origin);
        streams.map(|(_, stream)| stream.log.last_number()).max().unwrap_or_default()
    }

    /// Marks the inherited streams whose destination has left, even if a new member has its name now. Only sessions
    /// that have moved from there can need them. Returns the origins of these streams, by destination.
    pub(crate) fn mark_streams_to_departed_nodes(
        &self,
        has_left: impl Fn(&NodeName) -> bool,
    ) -> BTreeMap<NodeName, BTreeSet<u64>> {
        let names: Vec<ForwardStreamId> = {
            let inherited = self.inherited.lock();
            inherited.iter().filter(|(_, it)| !it.log.is_empty()).map(|(name, _)| name.clone()).collect()
        };
        let mut leftovers = BTreeMap::<_, BTreeSet<u64>>::new();
        for name in names {
            let is_leftover = origin_id_of(&name.origin) == self.number() || has_left(&name.to);
            self.inherited.lock().entry(name.clone()).and_modify(|stream| stream.is_leftover = is_leftover);
            if is_leftover {
                leftovers.entry(name.to).or_default().insert(origin_id_of(&name.origin));
            }
        }
        leftovers
    }

    /// Drops the streams of these origins to a node that has left, because no session needs them.
    pub(crate) fn drop_streams_to_departed_node(&self, to: &NodeName, origins: &BTreeSet<u64>) {
        let mut inherited = self.inherited.lock();
        let streams = inherited
            .iter_mut()
            .filter(|(name, _)| name.to == *to && origins.contains(&origin_id_of(&name.origin)));
        for (_, stream) in streams {
            MessageEvent::released(to.as_str(), || stream.log.publishes(0..=u64::MAX));
            stream.remove_through(u64::MAX);
        }
        self.context.activity.note_if(|| !origins.is_empty());
    }

    /// Returns whether the stream to `to` is paused, because `to` must first get the forwards of this node's earlier
    /// incarnations.
    pub(crate) fn is_paused(&self, to: &NodeName) -> bool {
        self.paused.lock().contains(to)
    }

    /// Lets this node's streams wait while their destinations lack forwards of its earlier incarnations, which come
    /// first.
    pub(crate) fn pause_behind_inherited_streams(&self, me: &IncarnationId, now: Instant) {
        let mut names = self.paused.lock();
        let inherited = self.inherited.lock();
        let earlier = inherited.iter().filter(|(name, _)| name.origin.name == me.name && name.origin != *me);
        let waiting = earlier.filter(|(name, stream)| {
            !stream.is_fully_received_by(None) && !stream.is_leftover && name.to != me.name
        });
        let mut paused = BTreeMap::new();
        for (name, stream) in waiting {
            let pause = if stream.log.may_have_urgent(0) { StreamPause::All } else { StreamPause::Ordinary };
            paused.entry(name.to.clone()).and_modify(|it| *it = pause.max(*it)).or_insert(pause);
        }
        let former = std::mem::replace(&mut *names, paused.keys().cloned().collect::<BTreeSet<_>>());
        drop(inherited);
        paused
            .iter()
            .for_each(|(name, it)| self.context.peers.find_or_insert(name).pause_stream(Some(*it), now));
        let resumed = former.iter().filter(|name| !paused.contains_key(*name));
        resumed
            .filter_map(|name| self.context.peers.find(name))
            .for_each(|peer| peer.pause_stream(None, now));
    }

    /// Handles an acknowledgement for an inherited stream: the destination has the forwards up to `accepted`, and those
    /// up to `released` may be deleted.
    pub(crate) fn handle_inherited_stream_ack(
        &self,
        name: &ForwardStreamId,
        from: &IncarnationId,
        accepted: u64,
        released: u64,
    ) {
        if let Some(stream) = self.inherited.lock().get_mut(name) {
            MessageEvent::released(name.to.as_str(), || stream.log.publishes(0..=released));
            stream.handle_ack(from, accepted, released, clock::now());
            self.context.activity.note_if(|| stream.unsaved() > 0);
        }
    }

    /// Returns whether this node has any inherited stream.
    pub(crate) fn has_inherited(&self) -> bool {
        !self.inherited.lock().is_empty()
    }

    /// Returns the names of all inherited streams.
    pub(crate) fn inherited_names(&self) -> Vec<ForwardStreamId> {
        self.inherited.lock().keys().cloned().collect()
    }

    /// Moves the messages of long inherited streams into blocks, and removes the streams that are empty in memory and
    /// on disk.
    pub(crate) fn page_out_and_prune_inherited(&self) {
        let is_saved = self.saved_forwards.is_on();
        self.inherited.lock().retain(|_, stream| {
            stream.page(self.context.blocks());
            !stream.log.is_empty() || is_saved && stream.unsaved() > 0
        });
    }

    /// Returns the next batch of an inherited stream, if one is due. Calls `load` with a run of messages that must be
    /// read into memory for a later batch.
    pub(crate) fn poll_inherited(
        &self,
        name: &ForwardStreamId,
        to: &IncarnationId,
        load: impl FnOnce(MessageRun),
        now: Instant,
    ) -> Option<HeirMessage> {
        let sieve =
            self.context.peers.find(&to.name).map(|peer| peer.stream().sieve.clone()).unwrap_or_default();
        if sieve.is_closed_for(Some(to)) {
            return None;
        }
        let window = self.context.blocks().budget().window_bytes();
        if let Some(run) = self.inherited.lock().get_mut(name).and_then(|it| it.poll_load(to, window)) {
            load(run);
        }
        let wan_link = Some(self.context.round_trip_to(to))
            .filter(|it| *it >= SLOW_PATH_RTT_MIN || self.context.is_far(&to.name));
        let batch = self.inherited.lock().get_mut(name).and_then(|stream| {
            stream.wan_link = wan_link;
            stream.poll_send(to, now)
        })?;
        let last = batch.last().map(|(sequence, _)| *sequence);
        let portable = |(sequence, forward): (u64, SavedForward)| {
            let message = match sieve.drops(forward.message.topic()) {
                false => PortableMessage::of(&forward.message, now),
                // The last forward is filtered out, so an expired placeholder is sent. The destination then moves its
                // position past it, and past the forwards left out before it.
                true if Some(sequence) == last => PortableMessage::expired(),
                true => return None,
            };
            Some((sequence, forward.publication, message))
        };
        Some(HeirMessage::Forwards(name.origin.clone(), batch.into_iter().filter_map(portable).collect()))
    }

    /// Drops the forwards of a stream whose destination cannot be reached, if they are too old.
    pub(crate) fn expire_inherited_forwards(&self, name: &ForwardStreamId, started: Instant, now: Instant) {
        // Nothing is dropped until this process has run for the whole age limit. Stored forwards are dated by the wall
        // clock, which may have been wrong at the start.
        if now < started + self.context.config.forward.age {
            return;
        }
        let mut inherited = self.inherited.lock();
        let Some(stream) = inherited.get_mut(name) else { return };
        let last = stream.log.last_older_than(0, self.context.config.forward.age, now);
        let lost = last.map(|last| stream.give_up(last)).unwrap_or_default();
        drop(inherited);
        self.context.activity.note_if(|| last.is_some());
        self.context.peers.find(&name.to).inspect(|peer| peer.counters.dropped_age.inc_by(lost.count()));
        self.context.blocks().note_messages_removed(
            BacklogRemovalReason::PossibleLoss(LossReason::Abandoned),
            BacklogReceiver::Node(name.to.as_str()),
            || lost,
        );
    }
}
