//! Remembers sessions that have moved away while an origin could not be reached.
//!
//! Such an origin has publishes for this node that the session still needs. A pin in the origin's stream makes the
//! origin keep them after this node has accepted them, until it has [replayed](super::replays) them to the session's
//! current owner. This node keeps the session's routes for so long, because the origin may not know the owner's yet.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_gossip::ReplicaId;
use serde::{Deserialize, Serialize};

use super::fence::FenceResult;
use super::wire::{HandoverMessage, PINS_MAX, PinId};
use crate::cluster::host::{Departing, Portion};
use crate::cluster::{Cluster, Handovers};
use crate::machine::clock;
use crate::session::pending_replays::SessionPart;
use crate::topic::SubscriptionFilter;

/// The maximum number of sessions that are remembered. Other sessions lose the publishes that an origin had for them
/// here.
const MAX: usize = 10_000;
/// How often to ask whether sessions still need their pins.
const ASK_EVERY: Duration = Duration::from_secs(1);

/// The pins by client identifier. Under this lock only the locks of streams are taken.
#[derive(Debug, Default)]
pub(super) struct Pins(Mutex<Table>);

#[derive(Debug, Default)]
struct Table {
    pins: HashMap<Box<str>, Vec<Pin>>,
    /// The filters whose routes stay as long as a client has pins.
    routes: HashMap<Box<str>, Vec<SubscriptionFilter>>,
    asked: Option<Instant>,
    /// The clients whose pins have changed since they were last written. `None` if there is no disk.
    unsaved: Option<HashSet<Box<str>>>,
}

impl Table {
    fn note_unsaved(&mut self, client: &str) {
        if let Some(unsaved) = &mut self.unsaved {
            unsaved.insert(client.into());
        }
    }
}

/// A position in an origin's stream. A session needs the publishes after it.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct Pin {
    /// The stamp of the claim with which this node had the session.
    claim: u64,
    /// See [`PublishId::origin`](crate::message::PublishId::origin).
    origin: u64,
    replica: ReplicaId,
    position: u64,
}

impl Pin {
    /// Returns whether the other pin is for the same origin and claim.
    pub fn is_like(&self, other: &Pin) -> bool {
        (self.origin, self.claim) == (other.origin, other.claim)
    }
}

impl Pins {
    /// Returns whether a session may still need publishes that were sent to this node.
    pub fn are_open(&self) -> bool {
        !self.0.lock().pins.is_empty()
    }

    /// Removes and returns the pins that are not needed any more, and the routes that go with them.
    fn take(&self, not_needed: &[PinId]) -> (Vec<Pin>, Vec<SubscriptionFilter>) {
        let table = &mut *self.0.lock();
        let (mut released, mut routes) = (Vec::new(), Vec::new());
        for PinId { client, origin, claim } in not_needed {
            let Some(own) = table.pins.get_mut(client) else { continue };
            released.extend(own.extract_if(.., |pin| (pin.origin, pin.claim) == (*origin, *claim)));
            if own.is_empty() {
                table.pins.remove(client);
                routes.extend(table.routes.remove(client).unwrap_or_default());
            }
            table.note_unsaved(client);
        }
        (released, routes)
    }

    /// Returns all pins if it is time to ask about them.
    fn due(&self, now: Instant) -> Vec<PinId> {
        let mut table = self.0.lock();
        let is_early = |asked: Instant| now.saturating_duration_since(asked) < ASK_EVERY;
        if table.pins.is_empty() || table.asked.is_some_and(is_early) {
            return Vec::new();
        }
        table.asked = Some(now);
        let pins = table.pins.iter().flat_map(|(client, pins)| {
            pins.iter().map(|pin| PinId { client: client.clone(), origin: pin.origin, claim: pin.claim })
        });
        pins.collect()
    }
}

impl Cluster {
    /// Takes a snapshot of a session that moves. The streams of origins that cannot be reached are pinned at the
    /// positions that the session has reached. Publishes that arrive later are not in the snapshot.
    pub(super) fn freeze(
        &self,
        session: &dyn Departing,
        fence: FenceResult,
        portion: Portion,
        protocol: u16,
    ) -> Option<(Vec<u8>, Vec<Pin>)> {
        let present = self.sets.present_replicas();
        let missing: BTreeMap<&ReplicaId, u64> =
            fence.missing.into_iter().filter_map(|origin| Some((present.get(&origin)?, origin))).collect();
        let streams: Vec<_> = missing.keys().map(|replica| self.streams.inbound().stream(replica)).collect();
        let mut streams: Vec<_> = streams.iter().map(|stream| stream.lock()).collect();
        let positions = missing.values().zip(&streams).map(|(origin, stream)| (*origin, stream.position()));
        let mut own = SessionPart {
            former: self.context.name_of_node().as_str().to_owned(),
            claim: session.claim(),
            filters: session.filters(),
            after: positions.collect(),
        };
        let state = session.state(&mut own, &fence.received, portion, protocol)?;
        let pins = missing.into_iter().zip(&mut streams);
        let pins = pins.filter(|((_, origin), _)| own.after.contains_key(origin));
        let pin = |((replica, origin), stream): ((&ReplicaId, u64), &mut parking_lot::MutexGuard<'_, _>)| {
            let stream: &mut crate::cluster::forward::HighWater = stream;
            Pin { claim: own.claim, origin, replica: replica.clone(), position: stream.pin() }
        };
        Some((state, pins.map(pin).collect()))
    }

    /// Stores the pins of a session with these filters that has moved to its next owner.
    pub(super) fn keep_pins(&self, client: &str, pins: Vec<Pin>, filters: &[String]) {
        if pins.is_empty() {
            return;
        }
        let may_publish = pins.iter().any(|pin| self.sets.node().is_member(&pin.replica));
        let routes: Vec<_> = filters
            .iter()
            .filter(|_| may_publish)
            .filter_map(|it| SubscriptionFilter::parse(it).ok())
            .collect();
        self.add_interest(&routes, &[], true, clock::now());
        let mut table = self.handovers.pins.0.lock();
        if table.pins.len() < MAX || table.pins.contains_key(client) {
            table.pins.entry(client.into()).or_default().extend(pins);
            table.routes.entry(client.into()).or_default().extend(routes);
            table.note_unsaved(client);
            return;
        }
        drop(table);
        self.remove_interest(&routes, clock::now());
        tracing::debug!(
            client,
            "too many sessions have moved: this one does not get the publishes that were sent here"
        );
        self.context.counters.late_lost.inc_by(pins.len() as u64);
        self.unpin(pins);
    }

    /// Restores the pins that the node had before it was restarted, and notes changes from then on. Returns how many
    /// entries cannot be decoded. Call this after [`Streams::begin_storing`](crate::cluster::Streams::begin_storing).
    pub fn restore_pins(&self, saved: impl Iterator<Item = (Box<str>, Vec<u8>)>) -> usize {
        let mut unreadable = 0;
        let mut table = self.handovers.pins.0.lock();
        table.unsaved = Some(HashSet::new());
        for (client, bytes) in saved {
            let Ok(pins) = postcard::from_bytes::<Vec<Pin>>(&bytes) else {
                unreadable += 1;
                continue;
            };
            for pin in &pins {
                self.streams.inbound().stream(&pin.replica).lock().pin_at(pin.position);
            }
            table.pins.insert(client, pins);
        }
        unreadable
    }

    /// Removes pins that sessions do not need any more.
    pub(super) fn release_pins(&self, not_needed: &[PinId]) {
        let (pins, routes) = self.handovers.pins.take(not_needed);
        self.unpin(pins);
        if !routes.is_empty() {
            self.remove_interest(&routes, clock::now());
        }
    }

    /// Removes the pins from the streams of their origins.
    pub(super) fn unpin(&self, pins: Vec<Pin>) {
        pins.iter().for_each(|pin| self.streams.unpin(&pin.replica, pin.position));
    }
}

impl Handovers {
    /// Calls `save` with each client whose pins have changed since the last call, and with its pins if it has any.
    pub fn save_pins(&self, mut save: impl FnMut(&str, Option<Vec<u8>>)) {
        let table = &mut *self.pins.0.lock();
        for client in table.unsaved.iter_mut().flat_map(HashSet::drain) {
            // Writing to memory what serde can express does not fail.
            let pins = table.pins.get(&client).map(|pins| postcard::to_stdvec(pins).unwrap_or_default());
            save(&client, pins);
        }
    }

    /// Returns how many clients' pins have changed since they were last written.
    pub fn unsaved_pins(&self) -> usize {
        self.pins.0.lock().unsaved.as_ref().map_or(0, HashSet::len)
    }

    /// Answers a former owner that asks which of its pins are still needed. The answer has those that sessions here do
    /// not need.
    pub(super) fn answer_needs(&self, asker: &ReplicaId, pins: Vec<PinId>) {
        let pins = self.not_needed(asker.name.as_str(), pins);
        if !pins.is_empty() {
            let (context, asker) = (self.context.clone(), asker.clone());
            let send = move || context.send(&asker, &HandoverMessage::NotNeeded { pins });
            self.context.host.when_stored(Box::new(send));
        }
    }

    fn not_needed(&self, former: &str, mut pins: Vec<PinId>) -> Vec<PinId> {
        let is_needed = |pin: &PinId| self.context.host.needs(&pin.client, former, pin.claim, pin.origin);
        pins.retain(|pin| is_needed(pin) == Some(false));
        pins
    }
}

/// Asks the current owners which pins their sessions still need.
pub(super) fn tick(cluster: &Arc<Cluster>, now: Instant) {
    cluster.streams.inbound().hold_new(cluster.handovers.pins.are_open(), now);
    let pins = cluster.handovers.pins.due(now);
    if pins.is_empty() {
        return;
    }
    let presence = cluster.presence(now);
    let is_current = cluster.sets.is_current(&presence);
    let me = cluster.sets.me();
    let (mut not_needed, mut own) = (Vec::new(), Vec::new());
    let mut questions: BTreeMap<ReplicaId, Vec<PinId>> = BTreeMap::new();
    for pin in pins {
        match cluster.sets.session_owner(&pin.client) {
            _ if presence.is_gone(pin.origin) => not_needed.push(pin),
            // The session has ended, unless a node has it that cannot be reached.
            None if is_current => not_needed.push(pin),
            None => {}
            Some(claim) if claim.owner == me => own.push(pin),
            Some(claim) => questions.entry(claim.owner).or_default().push(pin),
        }
    }
    not_needed.extend(cluster.handovers.not_needed(me.name.as_str(), own));
    cluster.release_pins(&not_needed);
    for (owner, pins) in questions {
        for pins in pins.chunks(PINS_MAX) {
            cluster.context.send(&owner, &HandoverMessage::AskNeeded { pins: pins.to_vec() });
        }
    }
}
