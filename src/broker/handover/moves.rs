//! The broker's part in moving sessions from and to other nodes.

use std::collections::BTreeSet;
use std::sync::{Arc, Weak};

use parking_lot::Mutex;
use rumormq_gossip::{ReplicaId, Stamp};

use super::reading::with_session_here;
use super::{ImageSource, PortableRecord, SessionImage};
use crate::backlog::{BlockRef, EndReason, Exit, LossReason, Publishes, Receiver, Run};
use crate::broker::batch::Batch;
use crate::broker::client::{Client, ClientGuard, ClientState};
use crate::broker::publish::{Occasion, deliver_copy};
use crate::broker::sessions::TimerKey;
use crate::broker::{Broker, Sessions};
use crate::cluster::host::{
    Arriving, ClientAwareness, Departing, FinishArrival, MalformedSession, Portion, Purpose,
};
use crate::cluster::origin_of;
use crate::cluster::wall_clock_ms;
use crate::custody::Positions;
use crate::custody::SessionPart;
use crate::machine::clock;
use crate::message::QueuedMessage;
use crate::observation::trace::{Happening, TraceEvent};
use crate::router::CombinedOptions;
use crate::session::MessageSource;
use crate::session::frames::Frames;
use crate::session::{Delivered, Session};
use crate::topic::Topic;
use crate::topic::TopicFilter;

/// After this time on a connection, in milliseconds, a client has received its CONNACK.
const HEARD_MS: u64 = 10_000;

impl ClientState {
    /// Returns whether the client knows of this session.
    pub(crate) fn awareness(&self) -> ClientAwareness {
        let record = &self.record;
        let is_new = record.is_unconfirmed() && record.subscriptions.is_empty();
        match &self.attachment {
            _ if !is_new => ClientAwareness::Known,
            None => ClientAwareness::Unknown,
            Some(_) if self.has_heard() => ClientAwareness::Known,
            Some(_) => ClientAwareness::Recent,
        }
    }

    /// Notes, before the current connection ends, whether the client has learned of the session on it.
    pub(crate) fn note_heard(&mut self) {
        if self.attachment.is_some() && self.has_heard() {
            self.record.lineage.unconfirmed = false;
        }
    }

    /// Returns whether the current connection has lasted long enough for the client to have received its CONNACK.
    fn has_heard(&self) -> bool {
        let opened_ms = self.record.connection.as_ref().map(|connection| connection.since_ms);
        opened_ms.is_some_and(|opened_ms| wall_clock_ms().saturating_sub(opened_ms) >= HEARD_MS)
    }
}

impl Broker {
    /// Gives up a session for the claim `to` of another node. Its connection ends here. See [`SessionHost::release`].
    pub(crate) fn release(
        self: &Arc<Self>,
        id: &str,
        to: Stamp,
        purpose: Purpose,
    ) -> Option<Box<dyn Departing>> {
        let client = self.sessions.registry.find(id)?;
        let mut batch = Batch::new(clock::now());
        let node = self
            .context
            .cluster
            .get()
            .filter(|_| client.is_traced())
            .and_then(|cluster| cluster.sets.session_node(id));
        let cluster = self.context.cluster.get().filter(|cluster| cluster.copies.is_stopping());
        let told = cluster.map(|cluster| cluster.context.live_origins()).unwrap_or_default();
        let mut state = client.lock();
        // This node has a later claim, or a connection is opening here that is about to make one. Then the owner is
        // decided again.
        if state.record.ended || client.claim() > to {
            return None;
        }
        state.note_heard();
        state.take_over();
        state.tell(|_| TraceEvent::of(Happening::SessionLeaves, id).with_some("to", node.as_ref()));
        let departing = if purpose == Purpose::Discard || state.record.expiry.is_zero() {
            // A holding from a disk or a copy may have messages that its client has acknowledged elsewhere.
            if state.record.expiry.is_zero() || state.record.lineage.ancestry.is_served {
                self.note_session_end(&client, &state, EndReason::SessionEnded);
            }
            self.end_session(&client, state, &mut batch);
            None
        } else {
            state.detach();
            // Origins that know of this node's stop give their messages for groups to other members.
            let is_told = |origin: &ReplicaId| told.contains(&origin_of(origin));
            if !told.is_empty() {
                state
                    .session
                    .take_queued(|it| it.token.as_ref().and_then(|it| it.origin()).is_some_and(&is_told));
            }
            (state.record.shipped, state.record.departs) = (false, true);
            let ancestry = state.record.lineage.ancestry.allocate();
            ancestry.version.rank.changes += u64::from(std::mem::take(&mut ancestry.is_served));
            state.note_record_unsaved();
            // As in a takeover on one node, only a delayed will is cancelled [MQTT-3.1.3-9]. If the client has not
            // connected to the other node, a will that waits goes on waiting.
            let waits = purpose == Purpose::Keep && state.record.timers.will.is_some();
            let will = state.record.will.take_if(|_| !waits).filter(|will| will.delay.is_zero());
            let called_off = state.record.timers.allocate().will.take_if(|_| !waits);
            self.sessions.cancel_timer(called_off);
            // The expiry began when the connection ended. Offering the session again does not restart it.
            if state.record.timers.expiry.is_none() {
                self.sessions.set_expiry_timer(&client, &mut state, batch.now);
            }
            let (epoch, claim) = (state.epoch, client.claim());
            drop(state);
            // The messages that the session has move with it. New messages for its groups go to other members first.
            self.shares.note_presence(&client, batch.now);
            if let Some(will) = will {
                self.publish_will(&client, *will, &mut batch);
            }
            Some(Box::new(Kept {
                broker: Arc::downgrade(self),
                client,
                epoch,
                claim,
                left_behind: Mutex::default(),
            }) as Box<dyn Departing>)
        };
        batch.flush();
        batch.report(&self.context.metrics);
        departing
    }

    /// Subscribes a session that is moving here, and holds messages for it until it has arrived.
    pub(crate) fn admit(
        self: &Arc<Self>,
        id: &str,
        record: &[u8],
    ) -> Result<Box<dyn Arriving>, MalformedSession> {
        let (client, routed_by) = self.create_from_record(id, record, clock::now())?;
        Ok(Box::new(Expected { broker: Arc::downgrade(self), client: Some(client), routed_by }))
    }

    /// Delivers a message that another node had for the client whose lock is `state`, if the client is still
    /// subscribed. Returns whether the session has accepted it. If the message was not queued for the client on that
    /// node, the subscriptions decide whether it is marked as retained.
    pub(super) fn deliver_moved(
        &self,
        client: &Arc<Client>,
        state: ClientGuard<'_>,
        queued: &QueuedMessage,
        source: MessageSource,
        batch: &mut Batch,
    ) -> bool {
        let Ok(topic) = Topic::new(queued.message.topic()) else { return false };
        if queued.message.is_expired(batch.now) {
            return false;
        }
        let share = queued.token.as_ref().map(|token| &**token.share());
        let matching = state.record.subscriptions.iter().filter(|(filter, _)| match share {
            Some(share) => *filter == share,
            None => filter.share.is_none() && filter.filter.matches(topic),
        });
        let may_read = || self.permissions.check_read(&state.record, client.own_id(), topic).is_ok();
        let matching = matching.filter(|(_, subscription)| !subscription.restricted || may_read());
        let Some(all) = CombinedOptions::of_all(matching.map(|(_, with)| with)) else { return false };
        let delivered = queued.message.with_application(|application| {
            let mut frames = Frames::new(application, batch.now);
            frames.set_message(Some(queued.message.clone()));
            deliver_copy(
                &self.permissions,
                client,
                state,
                &all,
                Occasion::Late(source, queued),
                &mut frames,
                batch,
            )
        });
        matches!(delivered, Some(Ok(Delivered::Sent | Delivered::Queued | Delivered::Known)))
    }
}

impl Sessions {
    /// Lets all stored sessions note what they get, because their copy may be continued without them.
    pub fn expect_stale_sessions(&self) {
        let Some(cluster) = self.context.cluster.get() else { return };
        // A sleeping session begins its notes when it wakes.
        cluster.handovers.note_possible_stale_sessions(clock::now());
        for client in self.registry.awake() {
            let mut state = client.lock();
            if state.is_stored() {
                let ClientState { record, session, .. } = &mut *state;
                record.lineage.begin_notes(session);
            }
        }
    }

    /// Lets the session forget which messages it has had, because no stale session will be merged.
    pub(crate) fn expects_no_stale_session(&self, id: &str) {
        if let Some(client) = self.registry.find(id) {
            let mut state = client.lock();
            if self.context.cluster.get().is_some_and(|cluster| cluster.handovers.expects_stale_session(id)) {
                return; // A stale session is expected again.
            }
            let ClientState { record, session, .. } = &mut *state;
            if record.lineage.end_notes(session) {
                state.note_record_unsaved();
            }
        }
    }
}

/// A session that is kept until its new owner has it.
struct Kept {
    broker: Weak<Broker>,
    client: Arc<Client>,
    /// The epoch of the session. It changes when a connection opens on it.
    epoch: u64,
    /// The claim with which this node has the session.
    claim: Stamp,
    /// If the last snapshot was for another site, its messages that stay in this one.
    left_behind: Mutex<Option<Publishes>>,
}

impl Departing for Kept {
    fn record(&self) -> Vec<u8> {
        PortableRecord::of(&self.client.lock().record).write()
    }

    fn behind(&self) -> BTreeSet<u64> {
        self.client.lock().session.positions().map(Positions::behind).unwrap_or_default()
    }

    fn filters(&self) -> Vec<TopicFilter> {
        self.client.lock().record.unshared_filters()
    }

    fn is_acknowledged(&self) -> bool {
        self.client.lock().session.unacknowledged() == 0
    }

    fn claim(&self) -> u64 {
        self.claim.0
    }

    fn keep(&self) {
        let mut state = self.client.lock();
        if state.epoch != self.epoch || state.record.ended {
            return;
        }
        (state.record.shipped, state.record.departs) = (false, false);
        if let Some((due, broker)) = state.record.timers.allocate().will_due.take().zip(self.broker.upgrade())
        {
            broker.sessions.set_will_timer(&self.client, &mut state, due);
        }
    }

    fn state(
        &self,
        own: &mut SessionPart,
        reached: &[(u64, u64)],
        portion: Portion,
        is_far: bool,
    ) -> Option<Vec<u8>> {
        let mut state = self.client.lock();
        if state.record.ended || state.epoch != self.epoch {
            return None;
        }
        state.record.shipped = true;
        if !std::mem::replace(&mut state.record.was_shipped, true) {
            state.record.lineage.ancestry.allocate().first_shipped = state.session.number_messages();
        }
        let now = clock::now();
        let timer = state.record.timers.allocate().will.take();
        if let Some(broker) = self.broker.upgrade() {
            broker.sessions.cancel_timer(timer);
        }
        state.record.timers.allocate().will_due = timer.map(TimerKey::at);
        let SessionImage { mut head, mut body, mut ancestry } = state.export(&self.client, own, reached, now);
        head.claim = self.claim.0;
        head.will.take_if(|_| timer.is_none()); // Only a will that waits for its delay moves.
        if portion == Portion::Whole && !ancestry.shares_claim {
            ancestry.version.note_move(head.claim);
        }
        ancestry.fresh.take_if(|fresh| !self.broker.upgrade().is_some_and(|it| it.is_fresh(fresh, now)));
        let filters = state.record.unshared_filters();
        drop(state);
        if is_far {
            *self.left_behind.lock() =
                Some(self.broker.upgrade()?.context.leave_local_behind(&mut head, &mut body, &filters)?);
        }
        if !body.runs.is_empty() {
            let blocks = &self.broker.upgrade()?.context.blocks;
            blocks.lend(body.runs.iter().flat_map(Run::blocks).map(BlockRef::name));
        }
        SessionImage { head, body: body.into_portable(now), ancestry }.write()
    }

    fn forget(&self) {
        let Some(broker) = self.broker.upgrade() else { return };
        let mut batch = Batch::new(clock::now());
        broker.routing.hand_over_exclusive(&self.client);
        let mut state = self.client.lock();
        if !state.record.ended && state.epoch == self.epoch {
            // A late receipt is for an earlier snapshot. Groups have given their messages since then to no other member.
            let sent =
                if state.record.shipped { u64::MAX } else { state.record.lineage.ancestry.first_shipped };
            state.session.number_messages();
            let left_behind = self.left_behind.lock().take();
            let stays = |topic: &str| left_behind.is_some() && broker.context.is_local(topic);
            let unsent = state
                .session
                .take_queued(|it| it.token.is_some() && (it.saved > sent || stays(it.message.topic())));
            let in_flight = state.session.sent().filter(|it| it.token.is_some() && stays(it.message.topic()));
            let in_flight: Publishes = in_flight.map(|it| it.message.publish).collect();
            for lost in left_behind.into_iter().chain([in_flight]) {
                broker.context.blocks.note_exit(
                    Exit::Loss(LossReason::Site),
                    Receiver::Client(self.client.id()),
                    || lost,
                );
            }
            // The session has moved and not ended. So have its messages and its will.
            state.session.release_tokens();
            state.session = Session::new(broker.context.limits().session.clone());
            state.record.will = None;
            broker.end_session(&self.client, state, &mut batch);
            broker.pass_on(unsent, &mut batch);
            batch.finish(&broker.context.metrics);
        }
    }
}

/// A session that is moving to this node. Its subscriptions exist already.
struct Expected {
    broker: Weak<Broker>,
    /// `None` once the session is here.
    client: Option<Arc<Client>>,
    routed_by: u64,
}

impl Arriving for Expected {
    fn routed_by(&self) -> u64 {
        self.routed_by
    }

    fn is_unknown(&self) -> bool {
        self.client.as_ref().is_some_and(|client| client.lock().awareness() == ClientAwareness::Unknown)
    }

    fn finish(
        mut self: Box<Self>,
        state: &[u8],
        claim: Stamp,
        missing: &[u64],
    ) -> Result<FinishArrival, MalformedSession> {
        let broker = self.broker.upgrade().ok_or(MalformedSession)?;
        let client = self.client.clone().ok_or(MalformedSession)?;
        // The origins of messages for groups are told when these are accepted.
        broker.check_newest(client.id(), claim)?;
        let mut image = broker.read_image(state)?;
        broker.meet_unheard(&mut image);
        let met = broker.member_origins();
        broker.install(&client, image, claim, ImageSource::Move(missing))?;
        self.client = None;
        let (broker, client) = (self.broker.clone(), Arc::downgrade(&client));
        Ok(Box::new(move |missing| {
            if let Some((broker, client)) = broker.upgrade().zip(client.upgrade()) {
                // The session has dropped its positions in the streams that it is done with, so those look unknown by now.
                let mut origins = broker.member_origins();
                origins.retain(|origin| !met.contains(origin));
                with_session_here(&client, |state| {
                    state.session.meet_origins(&origins, true);
                    state.session.finish_arrival(missing);
                    state.note_answered();
                });
            }
        }))
    }
}

impl Drop for Expected {
    fn drop(&mut self) {
        if let (Some(client), Some(broker)) = (self.client.take(), self.broker.upgrade()) {
            broker.abandon(&client);
        }
    }
}
