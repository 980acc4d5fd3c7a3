//! The ends of sessions, and of wills and tokens that wait for their time.

use std::sync::Arc;
use std::time::{Duration, Instant};

use rumormq_gossip::Stamp;

use super::timers::{Due, TimerKey};
use crate::backlog::{EndReason, Exit, LossReason, Publishes, Receiver};
use crate::broker::batch::Batch;
use crate::broker::client::{Client, ClientGuard, ClientState, Close};
use crate::broker::retained::OwedRetained;
use crate::broker::{Broker, Sessions};
use crate::observation::trace::{Happening, TraceEvent};
use crate::session::Session;

/// How often to check whether an expired session is still being handed over.
pub(crate) const DEPARTING: Duration = Duration::from_secs(1);

/// How often to check whether a will that is due may be published.
const WILL_IN_DOUBT: Duration = Duration::from_millis(100);

impl Broker {
    /// Handles all timers of clients that are due.
    pub(crate) fn handle_timers(&self, batch: &mut Batch) {
        loop {
            let Some((key, due, client)) = self.sessions.timers.lock().pop(batch.now) else { break };
            let Some(client) = client.upgrade() else { continue };
            let waits = matches!(due, Due::Will) && self.is_will_in_doubt(client.id());
            let mut state = client.lock();
            match due {
                Due::Will if state.record.timers.will == Some(key) && waits => {
                    let timer = self.sessions.set_timer(batch.now + WILL_IN_DOUBT, due, &client);
                    state.record.timers.allocate().will = Some(timer);
                }
                Due::Will if state.record.timers.will == Some(key) => {
                    state.record.timers.allocate().will = None;
                    let will = state.record.will.take();
                    state.note_record_unsaved();
                    drop(state);
                    if let Some(will) = will {
                        self.publish_will(&client, *will, batch);
                    }
                }
                // The client may have connected to another node in time. Then the session ends there. If the handover
                // fails, it ends here.
                Due::SessionExpiry if state.record.timers.expiry == Some(key) && state.record.departs => {
                    let timer =
                        self.sessions.timers.lock().set(batch.now + DEPARTING, due, Arc::downgrade(&client));
                    state.record.timers.allocate().expiry = Some(timer);
                }
                Due::SessionExpiry if state.record.timers.expiry == Some(key) => {
                    self.context.metrics.sessions_expired.inc();
                    state.tell(|_| TraceEvent::of(Happening::SessionExpired, client.id()));
                    self.expire_session(&client, state, batch);
                }
                Due::TokenExpiry if state.record.timers.token == Some(key) => {
                    state.record.timers.allocate().token = None;
                    if let Some(attachment) = &state.attachment {
                        attachment.signal.close(Close::TokenExpired);
                    }
                }
                Due::Will | Due::SessionExpiry | Due::TokenExpiry => {}
            }
        }
    }

    /// Ends a session whose time is over. Another holding of its client's last connection goes by its own clock: that
    /// connection may still be open beyond a cut.
    fn expire_session(&self, client: &Arc<Client>, state: ClientGuard<'_>, batch: &mut Batch) {
        // The client has not chosen the operator's limit.
        if state.record.expiry >= self.context.limits().max_session_expiry {
            let (exit, receiver) = (Exit::Loss(LossReason::Abandoned), Receiver::Client(client.id()));
            self.context.blocks.note_exit(exit, receiver, || state.session.owed());
        }
        self.note_session_end(client, &state, EndReason::SessionEnded);
        let connected = state.connected(client);
        self.end_holding(client, state, Some(connected), batch);
    }

    /// Returns whether another holding of the session may publish its will, or may have done so.
    fn is_will_in_doubt(&self, id: &str) -> bool {
        self.context.is_returning()
            || self.context.cluster.get().is_some_and(|it| it.sets.is_owned_elsewhere(id))
    }

    /// Notes that the messages of a session end with it, and do not move to another place.
    pub(crate) fn note_session_end(&self, client: &Client, state: &ClientState, reason: EndReason) {
        self.context
            .blocks
            .note_exit(Exit::End(reason), Receiver::Client(client.id()), || state.session.owed());
        // The group has not chosen this end, and cannot have these messages [MQTT-4.8.2-5].
        for (share, queued) in state.session.bound_shares() {
            let (exit, lost) = (Exit::Loss(LossReason::NoMember), || Publishes::one(queued.message.publish));
            self.context.blocks.note_exit(exit, Receiver::Group(share), lost);
        }
    }

    /// Ends the session whose lock is `state`. Its subscriptions are removed, and if its will still waits, it is
    /// published now [MQTT-3.1.2-8]. After this, no connection can open on the session.
    pub(crate) fn end_session(&self, client: &Arc<Client>, state: ClientGuard<'_>, batch: &mut Batch) {
        self.end_holding(client, state, None, batch);
    }

    /// Like [`Broker::end_session`]. Holdings on other nodes stay if they have the claim `spares`, or a later one.
    fn end_holding(
        &self,
        client: &Arc<Client>,
        mut state: ClientGuard<'_>,
        spares: Option<Stamp>,
        batch: &mut Batch,
    ) {
        state.record.ended = true;
        state.note_record_unsaved();
        state.tell(|_| TraceEvent::of(Happening::SessionEnded, client.id()));
        state.detach();
        let for_others = self.shares.take_shared(&mut state);
        // Cached matches may keep the client in memory for some time. Free the memory of its session now.
        state.session = Session::new(self.context.limits().session.clone());
        state.record.owed_retained = OwedRetained::default();
        state.owes_retained = false;
        let will = state.record.will.take();
        self.sessions.cancel_timers(&mut state);
        drop(state);
        self.sessions.registry.remove(client);
        if let Some(cluster) = self.context.cluster.get() {
            cluster.retire_session(client.id(), client.claim(), spares, batch.now);
        }
        let changing = client.change_subscriptions();
        let subscriptions = std::mem::take(&mut client.lock().record.subscriptions);
        self.routing.unroute_all(client, subscriptions.into_keys(), batch.now);
        drop(changing);
        self.pass_on(for_others, batch);
        if let Some(will) = will {
            self.publish_will(client, *will, batch);
        }
    }
}

impl Sessions {
    /// Lets the session end when its expiry interval has passed from now.
    pub(crate) fn set_expiry_timer(&self, client: &Arc<Client>, state: &mut ClientState, now: Instant) {
        self.set_expiry_timer_at(client, state, now + state.record.expiry);
    }

    /// Lets the session end at this time.
    pub(crate) fn set_expiry_timer_at(&self, client: &Arc<Client>, state: &mut ClientState, at: Instant) {
        let timer = self.set_timer(at, Due::SessionExpiry, client);
        state.record.timers.allocate().expiry = Some(timer);
        state.note_record_unsaved();
    }

    /// Lets the will be published at this time.
    pub(crate) fn set_will_timer(&self, client: &Arc<Client>, state: &mut ClientState, due: Instant) {
        let timer = self.set_timer(due, Due::Will, client);
        state.record.timers.allocate().will = Some(timer);
        state.note_record_unsaved();
    }

    /// Drops the will of the client's last connection, because another node has published it. That means that the
    /// connection is over. If it is still open, it is closed, so that the client connects and announces itself again.
    pub(crate) fn end_will(&self, client: &Client, state: &mut ClientState) {
        self.cancel_timer(state.record.timers.if_allocated().and_then(|timers| timers.will.take()));
        if state.record.will.take().is_none() {
            return;
        }
        state.note_record_unsaved();
        if let Some(attachment) = &state.attachment {
            tracing::info!(
                client = client.id(),
                "the connection is closed, for another node has published its will"
            );
            attachment.signal.close(Close::Kicked { between_frames: true });
        }
    }

    /// Sets a timer of a client.
    pub(crate) fn set_timer(&self, at: Instant, due: Due, client: &Arc<Client>) -> TimerKey {
        self.timers.lock().set(at, due, Arc::downgrade(client))
    }

    pub(crate) fn cancel_timer(&self, timer: Option<TimerKey>) {
        self.timers.lock().cancel(timer);
    }

    pub(crate) fn cancel_timers(&self, state: &mut ClientState) {
        let Some(set) = state.record.timers.if_allocated() else { return };
        let mut timers = self.timers.lock();
        timers.cancel(set.will.take());
        timers.cancel(set.expiry.take());
        timers.cancel(set.token.take());
    }
}
