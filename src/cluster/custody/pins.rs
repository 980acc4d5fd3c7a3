//! Sets and ends pins. A *pin* marks a position in an origin's stream to this node, after which a session that has
//! moved off this node has still to fetch its messages. The origin keeps the stream from the lowest pin, the
//! [floor](rumormq_custody::StreamRetentionPins).
//!
//! A moving session gets a pin for each origin that this node could not reach, or whose messages the session still
//! lacks. While it has pins, this node keeps the session's routes, also through a restart, because the origin may not
//! know the new owner's routes yet.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_custody::{
    FencedOrigin, FinishedCatchUpRange, HandoverMessage, STREAM_PINS_PER_REQUEST_MAX, SessionCatchUpRange,
    SessionStreamPosition, StreamRetentionPin, StreamRetentionPinId,
};
use rumormq_gossip::{Incarnation, IncarnationId};
use rumormq_machine::clock;
use rumormq_machine::wakeups::next_waiting_tick;
use rumormq_mqtt::topic::{SubscriptionFilter, TopicFilter};
use rumormq_wire::origin_id_of;

use crate::cluster::context::ClusterContext;
use crate::cluster::delivery::forward::ForwardStreams;
use crate::cluster::host::{DepartingSessionHandle, SessionPortion};
use crate::cluster::sets::ReplicatedSets;

/// How often this node asks the new owners of moved sessions whether messages must still be kept for them, and about
/// how many pins (marked stream positions) each time. Owners also tell without being asked.
const PIN_QUERY_INTERVAL_AND_BATCH: (Duration, usize) =
    (Duration::from_secs(1), 10 * STREAM_PINS_PER_REQUEST_MAX);
/// The longest pause between questions to the owners of moved sessions. It grows while their answers change nothing.
const PIN_QUERY_INTERVAL_MAX: Duration = Duration::from_secs(30);

#[derive(Debug, Default)]
struct MovedSessionPinsState {
    /// The restored filters of sessions that have moved off this node, while it keeps its own publishes for them.
    own_routes: Vec<TopicFilter>,
    asked: Option<Instant>,
    /// Whether a pin's session has no claim, and it is not confirmed that this node has the claims of all members.
    wants_claims: bool,
    /// The roster's epoch in which that was last confirmed.
    claims_confirmed: Option<u64>,
    /// How many pins other nodes were last asked about, since when that count is unchanged, and when they were asked.
    repeated: Option<(usize, Instant, Instant)>,
}

/// Keeps messages available for sessions that have moved off this node. It holds their routes, and their *pins*: the
/// stream positions after which origins must keep messages for them.
pub struct MovedSessionPins {
    context: Arc<ClusterContext>,
    streams: Arc<ForwardStreams>,
    sets: Arc<ReplicatedSets>,
    table: Mutex<MovedSessionPinsState>,
}

impl MovedSessionPins {
    pub(crate) fn new(
        context: Arc<ClusterContext>,
        streams: Arc<ForwardStreams>,
        sets: Arc<ReplicatedSets>,
    ) -> MovedSessionPins {
        MovedSessionPins { context, streams, sets, table: Mutex::default() }
    }

    /// Returns when to call [`MovedSessionPins::handle_tick`].
    pub(in crate::cluster) fn poll_timeout(&self, now: Instant) -> Option<Instant> {
        (!self.streams.lock_retention_pins().is_empty()).then(|| next_waiting_tick(now))
    }

    /// Asks the owners of moved sessions whether origins must still keep messages for them. Releases the pins (marked
    /// stream positions) of sessions and origins that have ended.
    pub(in crate::cluster) fn handle_tick(
        self: &Arc<Self>,
        departs: impl Fn(&str) -> bool,
        is_known: impl Fn(u64) -> bool,
        now: Instant,
    ) {
        let is_early = |asked: &mut Instant| {
            now < *asked + PIN_QUERY_INTERVAL_AND_BATCH.0 + 8 * self.context.round_trip_in_site()
        };
        if self.streams.lock_retention_pins().is_empty()
            || self.table.lock().asked.as_mut().is_some_and(is_early)
        {
            return;
        }
        self.table.lock().asked = Some(now);
        let mut pins = self.streams.lock_retention_pins().next_pins_to_check(PIN_QUERY_INTERVAL_AND_BATCH.1);
        // Skip sessions that are still moving: the next owner may not have the snapshot yet.
        pins.retain(|pin| !departs(&pin.client));
        let (presence, me) = (self.sets.origins.presence(now), self.context.me());
        self.sets.origins.request_heir_search(&presence, pins.iter().map(|pin| pin.origin));
        let roster = self.context.roster();
        let has_all = presence.is_complete
            && roster.starts().all(|(it, _)| roster.is_live(it))
            && self.sets.node().converged();
        let is_current = has_all && self.table.lock().claims_confirmed == Some(roster.epoch());
        let mut has_ownerless = false;
        let (mut not_needed, mut questions) =
            (Vec::new(), BTreeMap::<IncarnationId, Vec<StreamRetentionPinId>>::new());
        for pin in pins {
            match self.sets.session_owner(&pin.client) {
                _ if presence.is_gone(pin.origin) && pin.origin != self.streams.number() => {
                    not_needed.push(pin)
                }
                // The session has ended, unless a node has it that cannot be reached.
                None if is_current => not_needed.push(pin),
                None => has_ownerless = true,
                Some(claim) => questions.entry(claim.owner).or_default().push(pin),
            }
        }
        self.table.lock().wants_claims = has_ownerless && has_all;
        if has_ownerless && has_all {
            self.context.custody_news.notify();
        }
        self.release_pins(&not_needed);
        self.answer_needs(me.name.as_str(), questions.remove(&me).unwrap_or_default(), is_known);
        questions.retain(|owner, _| self.context.has_way_to(owner));
        if !self.is_pin_query_due(questions.values().map(Vec::len).sum(), now) {
            return;
        }
        for (owner, pins) in questions {
            for pins in pins.chunks(STREAM_PINS_PER_REQUEST_MAX) {
                self.context.send(&owner, &HandoverMessage::AskNeeded { pins: pins.to_vec() });
            }
        }
    }

    /// Returns whether a pin can be released once all members have confirmed that this node has their claims.
    pub(in crate::cluster) fn wants_claims_confirmed(&self) -> bool {
        self.table.lock().wants_claims
    }

    /// Notes that this node has the claims of all members, by their answers in this epoch of the roster.
    pub(in crate::cluster) fn note_claims_confirmed(&self, epoch: u64) {
        let mut table = self.table.lock();
        (table.wants_claims, table.claims_confirmed) = (false, Some(epoch));
    }

    /// Returns whether it is time to ask other nodes about these `pins` again. While their count stays unchanged, the
    /// pause grows: it is an eighth of the time since the count last changed.
    fn is_pin_query_due(&self, pins: usize, now: Instant) -> bool {
        let (round_trip, mut table) = (self.context.round_trip(), self.table.lock());
        let same =
            table.repeated.filter(|(former, ..)| *former == pins && pins < PIN_QUERY_INTERVAL_AND_BATCH.1);
        if same.is_some_and(|(_, since, at)| {
            now < at + ((at - since) / 8).min(PIN_QUERY_INTERVAL_MAX) + 2 * round_trip
        }) {
            return false;
        }
        table.repeated = Some((pins, same.map_or(now, |(_, since, _)| since), now));
        true
    }

    /// Takes a snapshot of a session that moves to `owner`. Later publishes are not in it, so the session's position is
    /// pinned in each stream of which it may lack messages: the origin keeps what follows. `passed` are the origins whose
    /// publishes have arrived, and `own_publishes` is this node's count when it knew the owner's routes. Returns the
    /// snapshot and the pins.
    pub(in crate::cluster) fn freeze(
        &self,
        client: &str,
        session: &dyn DepartingSessionHandle,
        (passed, own_publishes): (&[FencedOrigin], u64),
        portion: SessionPortion,
        owner: &IncarnationId,
    ) -> Option<(Vec<u8>, Vec<StreamRetentionPinId>)> {
        let (present, me, behind) = (self.sets.origins.possible(), self.streams.number(), session.behind());
        let mut reached = Vec::from_iter(passed.iter().map(|(origin, count)| (origin_id_of(origin), *count)));
        let mut open = BTreeMap::new();
        for (number, origin) in &present {
            // Before a merge, an origin may pass without knowing the owner's routes, and go on sending only to this node.
            let has_passed = portion == SessionPortion::Whole && passed.iter().any(|it| it.0 == *origin);
            match behind.contains(number) {
                // An earlier start of this node has given the session its publishes directly.
                false if origin.name == *self.context.name_of_node() => reached.push((*number, u64::MAX)),
                false if has_passed => {}
                _ => _ = open.insert(origin, *number),
            }
        }
        reached.push((me, own_publishes));
        // If the session still lacks messages of this node's own publishers, pin this node's stream to itself, too.
        let kept =
            self.context.peers.find(self.context.name_of_node()).map_or(0, |it| it.last_forward_sequence());
        let kept = behind.contains(&me).then_some((me, SessionStreamPosition { sequence: kept, from: 0 }));
        let streams: Vec<_> =
            open.keys().map(|incarnation_id| self.streams.inbound().stream(incarnation_id)).collect();
        let streams: Vec<_> = streams.iter().map(|stream| stream.lock()).collect();
        let positions = open.values().zip(&streams).map(|(origin, stream)| (*origin, stream.position()));
        let mut own = SessionCatchUpRange {
            former: self.context.name_of_node().as_str().to_owned(),
            claim: session.claim(),
            filters: session.filters(),
            after: positions.chain(kept).collect(),
        };
        let state = session.state(&mut own, &reached, portion, self.context.is_far(&owner.name))?;
        let (mut floors, claim) = (self.streams.lock_retention_pins(), own.claim);
        self.context.activity.note();
        let pins = own.after.into_iter().map(|(origin, position)| {
            floors.pin(client, StreamRetentionPin { claim, origin, position: position.sequence });
            StreamRetentionPinId { client: client.into(), origin, claim }
        });
        Some((state, pins.collect()))
    }

    /// Keeps a moved session's filters as routes to this node while the session has pins (marked stream positions). An
    /// origin that does not know the new owner yet then goes on keeping messages for the session.
    pub(in crate::cluster) fn keep_routes(
        &self,
        client: &str,
        pins: &[StreamRetentionPinId],
        filters: Vec<TopicFilter>,
    ) {
        let present = if pins.is_empty() { return } else { self.sets.origins.possible() };
        if pins
            .iter()
            .filter_map(|pin| present.get(&pin.origin))
            .any(|origin| self.context.roster().has_start(origin))
        {
            self.sets.add_subscriber_routes(
                &unshared_subscription_filters(&filters),
                &[],
                true,
                clock::now(),
            );
            self.streams.lock_retention_pins().keep_routes(client, filters);
            self.drop_routes_without_pins(client);
        }
    }

    /// Announces, after a restart, the routes that this node keeps for sessions that have moved off it. The node also
    /// keeps its own publishes for these sessions, because it may learn only outdated routes of their owners, from a
    /// node that was partitioned.
    pub(crate) fn restore_routes(&self, mut filters: Vec<TopicFilter>) {
        if filters.is_empty() {
            return;
        }
        self.sets.add_subscriber_routes(&unshared_subscription_filters(&filters), &[], true, clock::now());
        self.streams.lock_retention_pins().meet(self.streams.number());
        self.streams.open_stream_to_self();
        if let Some(index) = self.context.peers.index_of(&self.placeholder_incarnation()) {
            filters.sort_unstable();
            filters.dedup();
            self.context.host.insert_routes(&filters, index);
            self.table.lock().own_routes = filters;
        }
    }

    /// Stops keeping this node's own publishes for sessions that have moved off it, once no such session needs them.
    fn stop_keeping_own_publishes(&self) {
        if self.streams.lock_retention_pins().of(self.streams.number()).is_some() {
            return;
        }
        let filters = std::mem::take(&mut self.table.lock().own_routes);
        if !filters.is_empty()
            && let Some(index) = self.context.peers.index_of(&self.placeholder_incarnation())
        {
            filters.iter().for_each(|filter| self.context.host.remove_route(filter, index));
            self.context.peers.release_index(&self.placeholder_incarnation());
        }
    }

    /// Returns the placeholder incarnation under which `own_routes` are in the trie. It has number 2, because number 1
    /// is the placeholder for a node's route for all topics.
    fn placeholder_incarnation(&self) -> IncarnationId {
        IncarnationId { name: self.context.name_of_node().clone(), incarnation: Incarnation(2) }
    }

    /// Removes pins (marked stream positions) that moved sessions no longer need. In the next round, the origins learn
    /// that they may drop the messages.
    pub(in crate::cluster) fn release_pins(&self, not_needed: &[StreamRetentionPinId]) {
        for pins in not_needed.chunk_by(|one, next| one.client == next.client) {
            pins.iter().for_each(|pin| self.streams.lock_retention_pins().unpin(pin));
            self.drop_routes_without_pins(&pins[0].client);
            self.context.activity.note();
        }
        self.stop_keeping_own_publishes();
    }

    fn drop_routes_without_pins(&self, client: &str) {
        let filters = self.streams.lock_retention_pins().take_routes_if_unpinned(client);
        if let Some(filters) = filters {
            self.sets.remove_interest(&unshared_subscription_filters(&filters), clock::now());
        }
    }

    /// Tells a session's former owners which origins need no longer keep messages for it. Waits until the session's
    /// progress is stored.
    pub(in crate::cluster) fn release_at_former_owners(
        self: &Arc<Self>,
        client: &str,
        not_needed: Vec<FinishedCatchUpRange>,
    ) {
        if not_needed.is_empty() {
            return;
        }
        let (this, client) = (self.clone(), Box::<str>::from(client));
        self.context.host.when_stored(Box::new(move || {
            // Another node owns the session by now, and its version of the session may still need these publishes.
            if this.sets.is_owned_elsewhere(&client) {
                return;
            }
            for FinishedCatchUpRange { former, claim, origin } in not_needed {
                // If the former owner misses the message, it asks.
                this.release_pins_on_node(
                    &former,
                    vec![StreamRetentionPinId { client: client.clone(), origin, claim }],
                );
            }
        }));
    }

    /// Tells a former owner, which may be this node, which of its pins (stream positions from which messages are kept)
    /// the sessions on this node no longer need.
    pub(in crate::cluster) fn answer_needs(
        self: &Arc<Self>,
        former: &str,
        mut pins: Vec<StreamRetentionPinId>,
        is_known: impl Fn(u64) -> bool,
    ) {
        pins.retain(|pin| {
            // A session that still lacks messages will also fetch from an origin that this node does not know yet.
            let origin = Some(pin.origin).filter(|origin| is_known(*origin));
            self.context.host.needs(&pin.client, former, pin.claim, origin) == Some(false)
        });
        if !pins.is_empty() {
            let (this, former) = (self.clone(), former.to_owned());
            self.context.host.when_stored(Box::new(move || this.release_pins_on_node(&former, pins)));
        }
    }

    fn release_pins_on_node(&self, former: &str, pins: Vec<StreamRetentionPinId>) {
        if former == self.context.name_of_node().as_str() {
            self.release_pins(&pins);
        } else if let Some(incarnation_id) = self.context.peers.destination(former) {
            self.context.send(&incarnation_id, &HandoverMessage::NotNeeded { pins });
        }
    }
}

fn unshared_subscription_filters(filters: &[TopicFilter]) -> Vec<SubscriptionFilter> {
    filters.iter().cloned().map(|filter| SubscriptionFilter { share: None, filter }).collect()
}
