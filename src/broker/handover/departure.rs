//! Gives up a session that moves to another node.

use std::collections::BTreeSet;
use std::sync::atomic::Ordering;
use std::sync::{Arc, Weak};

use parking_lot::Mutex;
use rumormq_custody::{SessionCatchUpPositions, SessionCatchUpRange};
use rumormq_gossip::Stamp;
use rumormq_machine::clock;
use rumormq_mqtt::topic::TopicFilter;
use rumormq_router::observation::trace::{Happening, TraceEvent};
use rumormq_session::Session;
use rumormq_storage::backlog::{
    BacklogReceiver, BacklogRemovalReason, BlockRef, CountedPublishIds, LossReason, MessageRun,
    NoLongerOwedReason,
};
use tokio::sync::oneshot;

use crate::broker::client::Client;
use crate::broker::context::{BrokerContext, FlushAndMetricsBatch};
use crate::broker::endings::SessionTerminator;
use crate::broker::publish::PublishPipeline;
use crate::broker::record::{SessionRecordSnapshot, SessionSnapshot, TimerKey};
use crate::broker::routing::Routing;
use crate::broker::sessions::Sessions;
use crate::broker::shared::ShareGroups;
use crate::cluster::host::{ClaimPurpose, DepartingSessionHandle, SessionPortion};

/// Gives up sessions that other nodes claim.
pub struct OutgoingHandovers {
    context: Arc<BrokerContext>,
    sessions: Arc<Sessions>,
    routing: Arc<Routing>,
    shares: Arc<ShareGroups>,
    publishing: Arc<PublishPipeline>,
    endings: Arc<SessionTerminator>,
}

impl OutgoingHandovers {
    pub(crate) fn new(
        context: Arc<BrokerContext>,
        sessions: Arc<Sessions>,
        routing: Arc<Routing>,
        shares: Arc<ShareGroups>,
        publishing: Arc<PublishPipeline>,
        endings: Arc<SessionTerminator>,
    ) -> OutgoingHandovers {
        OutgoingHandovers { context, sessions, routing, shares, publishing, endings }
    }

    /// Gives up a session for the claim `to` of another node. Its connection ends here. See [`SessionHost::release`].
    pub(crate) fn release(
        self: &Arc<Self>,
        id: &str,
        to: Stamp,
        purpose: ClaimPurpose,
    ) -> Option<Box<dyn DepartingSessionHandle>> {
        let client = self.sessions.find(id)?;
        let mut batch = FlushAndMetricsBatch::new(clock::now());
        let node = self
            .context
            .cluster()
            .filter(|_| client.is_traced())
            .and_then(|cluster| cluster.sets.session_node(id));
        let told = self.context.cluster().map_or(&[][..], |cluster| cluster.replicas.peers_told_of_stop());
        let mut state = client.lock();
        // Keep the session if this node has a later claim, or an opening connection is about to make one. The cluster
        // then decides the owner again.
        if state.record.ended || client.claim() > to {
            return None;
        }
        state.note_heard();
        state.take_over();
        state.tell(|_| TraceEvent::of(Happening::SessionLeaves, id).with_some("to", node.as_ref()));
        let departing = if purpose == ClaimPurpose::Discard || state.record.expiry.is_zero() {
            // Skip the accounting for a session from a disk or a replica that the client has not used since: the client
            // may have acknowledged its messages on another node.
            if state.record.expiry.is_zero() || state.record.lineage.ancestry.is_served {
                self.endings.note_session_end(&client, &state, NoLongerOwedReason::SessionEnded);
            }
            self.endings.end_session(&client, state, &mut batch);
            None
        } else {
            state.detach();
            // Drop shared messages whose origins know that this node stops: those origins give them to other members.
            if !told.is_empty() {
                state.session.take_queued(|it| {
                    it.token.as_ref().and_then(|it| it.origin()).is_some_and(|origin| told.contains(origin))
                });
            }
            (state.record.shipped, state.record.departs) = (false, true);
            let ancestry = state.record.lineage.ancestry.allocate();
            ancestry.version.rank.changes += u64::from(std::mem::take(&mut ancestry.is_served));
            state.note_record_unsaved();
            // As in a takeover on one node, only a delayed will is cancelled [MQTT-3.1.3-9]. If the client has not
            // connected to the other node, a will that waits goes on waiting.
            let waits = purpose == ClaimPurpose::Keep && state.record.timers.will.is_some();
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
                self.publishing.publish_will(&client, *will, &mut batch);
            }
            Some(Box::new(DepartingSession {
                departures: Arc::downgrade(self),
                client,
                epoch,
                claim,
                left_behind: Mutex::default(),
            }) as Box<dyn DepartingSessionHandle>)
        };
        batch.finish(&self.context.metrics);
        departing
    }
}

/// A session that is kept until its new owner has it.
struct DepartingSession {
    departures: Weak<OutgoingHandovers>,
    client: Arc<Client>,
    /// The epoch of the session. It changes when a connection opens on it.
    epoch: u64,
    /// The claim with which this node has the session.
    claim: Stamp,
    /// If the last snapshot went to another site: the messages that it left out, because their topics are site-local.
    left_behind: Mutex<Option<CountedPublishIds>>,
}

impl DepartingSessionHandle for DepartingSession {
    fn record(&self) -> Vec<u8> {
        SessionRecordSnapshot::of(&self.client.lock().record).write()
    }

    fn behind(&self) -> BTreeSet<u64> {
        self.client.lock().session.positions().map(SessionCatchUpPositions::behind).unwrap_or_default()
    }

    fn filters(&self) -> Vec<TopicFilter> {
        self.client.lock().record.unshared_filters()
    }

    fn publishes_confirmed(&self) -> oneshot::Receiver<()> {
        let ((watcher, confirmed), mut state) = (oneshot::channel(), self.client.lock());
        state.confirmation_watcher = (state.session.owed_ack_count() > 0).then(|| Box::new(watcher));
        confirmed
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
        if let Some((due, departures)) =
            state.record.timers.allocate().will_due.take().zip(self.departures.upgrade())
        {
            departures.sessions.set_will_timer(&self.client, &mut state, due);
        }
    }

    fn page_out_beyond(&self, bytes: usize) {
        let mut state = self.client.lock();
        if let Some(departures) = self.departures.upgrade()
            && state.epoch == self.epoch
            && state.session.backlog().loose_bytes() > bytes
        {
            departures.context.seal(0, &mut state);
        }
    }

    fn state(
        &self,
        own: &mut SessionCatchUpRange,
        reached: &[(u64, u64)],
        portion: SessionPortion,
        is_far: bool,
    ) -> Option<Vec<u8>> {
        let mut state = self.client.lock();
        if state.record.ended
            || state.epoch != self.epoch
            || self.client.awaits_former.load(Ordering::Acquire)
        {
            return None;
        }
        state.record.shipped = true;
        if !std::mem::replace(&mut state.record.was_shipped, true) {
            state.record.lineage.ancestry.allocate().first_shipped = state.session.number_messages();
        }
        let now = clock::now();
        let timer = state.record.timers.allocate().will.take();
        if let Some(departures) = self.departures.upgrade() {
            departures.sessions.cancel_timer(timer);
        }
        state.record.timers.allocate().will_due = timer.map(TimerKey::at);
        let SessionSnapshot { mut head, mut body, mut ancestry } =
            state.export(&self.client, own, reached, now);
        head.claim = self.claim.0;
        head.will.take_if(|_| timer.is_none()); // Only a will that waits for its delay moves.
        if portion == SessionPortion::Whole && !ancestry.shares_claim {
            ancestry.version.note_move(head.claim);
        }
        ancestry
            .fresh
            .take_if(|fresh| !self.departures.upgrade().is_some_and(|it| it.context.is_fresh(fresh, now)));
        let filters = state.record.unshared_filters();
        drop(state);
        if is_far {
            *self.left_behind.lock() =
                Some(self.departures.upgrade()?.context.remove_local_topics(&mut head, &mut body, &filters)?);
        }
        if !body.runs.is_empty() {
            let blocks = &self.departures.upgrade()?.context.blocks;
            blocks.lend(body.runs.iter().flat_map(MessageRun::blocks).map(BlockRef::name));
        }
        SessionSnapshot { head, body: body.into_portable(now), ancestry }.write()
    }

    fn forget(&self) {
        let Some(departures) = self.departures.upgrade() else { return };
        let mut batch = FlushAndMetricsBatch::new(clock::now());
        departures.routing.hand_over_exclusive(&self.client);
        let mut state = self.client.lock();
        if !state.record.ended && state.epoch == self.epoch {
            // The new owner's confirmation may be for an earlier snapshot. Shared messages that were queued after that
            // snapshot have not moved, and must go to other members.
            let sent =
                if state.record.shipped { u64::MAX } else { state.record.lineage.ancestry.first_shipped };
            state.session.number_messages();
            let left_behind = self.left_behind.lock().take();
            let stays = |topic: &str| left_behind.is_some() && departures.context.is_local(topic);
            let unsent = state
                .session
                .take_queued(|it| it.token.is_some() && (it.saved > sent || stays(it.message.topic())));
            let in_flight = state.session.sent().filter(|it| it.token.is_some() && stays(it.message.topic()));
            let in_flight: CountedPublishIds = in_flight.map(|it| it.message.publish).collect();
            for lost in left_behind.into_iter().chain([in_flight]) {
                departures.context.blocks.note_messages_removed(
                    BacklogRemovalReason::Loss(LossReason::Site),
                    BacklogReceiver::Client(self.client.id()),
                    || lost,
                );
            }
            // The messages and the will have moved with the session. Clear them, so that ending it here affects
            // neither.
            state.session.release_delivery_tokens();
            state.session = Session::new(departures.context.limits().session.clone());
            state.record.will = None;
            departures.endings.end_session(&self.client, state, &mut batch);
            departures.shares.pass_on(unsent, &mut batch);
            batch.finish(&departures.context.metrics);
        }
    }
}
