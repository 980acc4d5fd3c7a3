//! Ends sessions, and handles their timers: session expiry, will delay and JWT expiry.

use std::sync::Arc;
use std::time::{Duration, Instant};

use rumormq_custody::NodePhase;
use rumormq_custody::event::{SessionChange, SessionEvent};
use rumormq_gossip::Stamp;
use rumormq_machine::clock;
use rumormq_router::observation::trace::{Happening, TraceEvent};
use rumormq_session::Session;
use rumormq_storage::backlog::{
    BacklogReceiver, BacklogRemovalReason, CountedPublishIds, LossReason, NoLongerOwedReason,
};

use super::client::{BrokerCloseReason, Client, ClientGuard, ClientState};
use super::context::{BrokerContext, FlushAndMetricsBatch};
use super::naming::is_edge_link_client;
use super::publish::PublishPipeline;
use super::record::{PendingRetainedDeliveries, SessionTimerKind};
use super::routing::Routing;
use super::sessions::Sessions;
use super::shared::ShareGroups;

/// How often to check whether an expired session is still being handed over.
pub(crate) const HANDOVER_EXPIRY_RECHECK_EVERY: Duration = Duration::from_secs(1);

/// How often to check whether a will that is due may be published.
const WILL_RECHECK_EVERY: Duration = Duration::from_millis(100);

/// The shortest and the longest time between two checks whether a session that was taken over may expire.
const EXPIRY_RECHECK_RANGE: (Duration, Duration) = (Duration::from_secs(5), Duration::from_secs(60));

/// The treatment of the session when an operator disconnects its client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Kick {
    /// The session ends.
    Session,
    /// The session stays, as after any other loss of the connection.
    Connection,
}

/// Ends sessions, and publishes their wills.
pub struct SessionTerminator {
    context: Arc<BrokerContext>,
    sessions: Arc<Sessions>,
    routing: Arc<Routing>,
    shares: Arc<ShareGroups>,
    publishing: Arc<PublishPipeline>,
}

impl SessionTerminator {
    pub(crate) fn new(
        context: Arc<BrokerContext>,
        sessions: Arc<Sessions>,
        routing: Arc<Routing>,
        shares: Arc<ShareGroups>,
        publishing: Arc<PublishPipeline>,
    ) -> SessionTerminator {
        SessionTerminator { context, sessions, routing, shares, publishing }
    }

    /// Handles all timers of clients that are due.
    pub(crate) fn handle_timers(&self, batch: &mut FlushAndMetricsBatch) {
        loop {
            let Some((key, due, client)) = self.sessions.pop_timer(batch.now) else { break };
            let Some(client) = client.upgrade() else { continue };
            let waits = match due {
                SessionTimerKind::Will => self.is_will_in_doubt(client.id()),
                SessionTimerKind::SessionExpiry => self.is_expiry_in_doubt(&client, batch.now),
                SessionTimerKind::TokenExpiry => false,
            };
            let mut state = client.lock();
            match due {
                SessionTimerKind::Will if state.record.timers.will == Some(key) && waits => {
                    let timer = self.sessions.set_timer(batch.now + WILL_RECHECK_EVERY, due, &client);
                    state.record.timers.allocate().will = Some(timer);
                }
                SessionTimerKind::Will if state.record.timers.will == Some(key) => {
                    state.record.timers.allocate().will = None;
                    let will = state.record.will.take();
                    state.note_record_unsaved();
                    drop(state);
                    if let Some(will) = will {
                        self.publishing.publish_will(&client, *will, batch);
                    }
                }
                // The client may have connected to another node in time. Then the session ends there. If the handover
                // fails, it ends here.
                SessionTimerKind::SessionExpiry
                    if state.record.timers.expiry == Some(key) && state.record.departs =>
                {
                    let timer =
                        self.sessions.set_timer(batch.now + HANDOVER_EXPIRY_RECHECK_EVERY, due, &client);
                    state.record.timers.allocate().expiry = Some(timer);
                }
                SessionTimerKind::SessionExpiry if state.record.timers.expiry == Some(key) && waits => {
                    let again =
                        batch.now + state.record.expiry.clamp(EXPIRY_RECHECK_RANGE.0, EXPIRY_RECHECK_RANGE.1);
                    self.sessions.set_expiry_timer_at(&client, &mut state, again);
                }
                SessionTimerKind::SessionExpiry if state.record.timers.expiry == Some(key) => {
                    self.context.metrics.sessions_expired.inc();
                    state.tell(|_| TraceEvent::of(Happening::SessionExpired, client.id()));
                    self.expire_session(&client, state, batch);
                }
                SessionTimerKind::TokenExpiry if state.record.timers.token == Some(key) => {
                    state.record.timers.allocate().token = None;
                    if let Some(attachment) = &state.attachment {
                        attachment.signal.close(BrokerCloseReason::TokenExpired);
                    }
                }
                SessionTimerKind::Will | SessionTimerKind::SessionExpiry | SessionTimerKind::TokenExpiry => {}
            }
        }
    }

    /// Ends a session that has expired. Other nodes that have the session as of the client's last connection keep it
    /// until their own timers fire, because that connection may still be open across a partition.
    fn expire_session(&self, client: &Arc<Client>, state: ClientGuard<'_>, batch: &mut FlushAndMetricsBatch) {
        let (blocks, receiver) = (&self.context.blocks, BacklogReceiver::Client(client.id()));
        if is_edge_link_client(client.id()) {
            // Messages published after the expiry will not reach the other end either. They count as one more loss.
            let mut owed = state.session.owed();
            owed.add(&CountedPublishIds::unnamed(1));
            blocks.note_messages_removed(BacklogRemovalReason::Loss(LossReason::Grant), receiver, || owed);
        } else if state.record.expiry >= self.context.limits().max_session_expiry {
            // The expiry is the operator's limit and not the client's choice, so the waiting messages count as lost.
            blocks.note_messages_removed(BacklogRemovalReason::Loss(LossReason::Abandoned), receiver, || {
                state.session.owed()
            });
        }
        self.note_session_end(client, &state, NoLongerOwedReason::SessionEnded);
        let connected = state.connected(client);
        self.end_session_sparing_claim(client, state, Some(connected), batch);
    }

    /// Returns whether a session must not expire yet: this node has taken it over, and its client may still be
    /// connected to an unreachable node.
    fn is_expiry_in_doubt(&self, client: &Client, now: Instant) -> bool {
        let state = client.lock();
        let is_adopted =
            !state.record.lineage.ancestry.is_served && state.connected(client) != client.last_claim();
        let expiry = state.record.expiry;
        drop(state);
        is_adopted
            && self.context.cluster().is_some_and(|it| it.context.may_have_unseen_connection(expiry, now))
    }

    /// Returns whether a due will has to wait, because another node may publish it or may have done so.
    fn is_will_in_doubt(&self, id: &str) -> bool {
        self.context.phase() < NodePhase::Serving
            || self.context.cluster().is_some_and(|it| it.sets.is_owned_elsewhere(id))
    }

    /// Records, for the accounting of losses, that a session's undelivered messages end with it and do not move on.
    pub(crate) fn note_session_end(&self, client: &Client, state: &ClientState, reason: NoLongerOwedReason) {
        self.shares.note_leaving(state, false);
        self.account_undelivered_messages(client, state, reason);
    }

    /// Like [`SessionTerminator::note_session_end`], for a session that ends with its connection.
    pub(crate) fn note_closed_session(&self, client: &Client, state: &ClientState, has_disconnected: bool) {
        self.shares.note_leaving(state, has_disconnected);
        self.account_undelivered_messages(client, state, NoLongerOwedReason::SessionEnded);
    }

    fn account_undelivered_messages(&self, client: &Client, state: &ClientState, reason: NoLongerOwedReason) {
        self.context.blocks.note_messages_removed(
            BacklogRemovalReason::End(reason),
            BacklogReceiver::Client(client.id()),
            || state.session.owed(),
        );
        // Shared messages that are bound to this member may go to no other [MQTT-4.8.2-5]. The client may have them.
        for (share, queued) in state.session.inflight_qos2_shared_messages() {
            let (exit, lost) = (self.shares.drop_outcome_without_member(share), || {
                CountedPublishIds::one(queued.message.publish)
            });
            self.context.blocks.note_messages_removed(exit, BacklogReceiver::Group(share), lost);
        }
    }

    /// Ends the session whose lock is `state`. Its subscriptions are removed, and if its will still waits, it is
    /// published now [MQTT-3.1.2-8]. After this, no connection can open on the session.
    pub(crate) fn end_session(
        &self,
        client: &Arc<Client>,
        state: ClientGuard<'_>,
        batch: &mut FlushAndMetricsBatch,
    ) {
        self.end_session_sparing_claim(client, state, None, batch);
    }

    /// Like [`SessionTerminator::end_session`]. Another node keeps its state of the session if that has the claim
    /// `spares`, or a later one.
    fn end_session_sparing_claim(
        &self,
        client: &Arc<Client>,
        mut state: ClientGuard<'_>,
        spares: Option<Stamp>,
        batch: &mut FlushAndMetricsBatch,
    ) {
        state.record.ended = true;
        SessionEvent::emit(client.id(), || SessionChange::Ended);
        state.note_record_unsaved();
        state.tell(|_| TraceEvent::of(Happening::SessionEnded, client.id()));
        state.detach();
        let for_others = self.shares.take_shared(&mut state);
        // Cached matches may keep the client in memory for some time. Free the memory of its session now.
        state.session = Session::new(self.context.limits().session.clone());
        state.record.owed_retained = PendingRetainedDeliveries::default();
        state.owes_retained = false;
        state.record.readings.take();
        let will = state.record.will.take();
        self.sessions.cancel_timers(&mut state);
        drop(state);
        self.sessions.registry().remove(client);
        if let Some(cluster) = self.context.cluster() {
            cluster.sets.retire_session(client.id(), client.claim(), spares, batch.now);
        }
        let changing = client.lock_subscription_changes();
        let subscriptions = std::mem::take(&mut client.lock().record.subscriptions);
        self.routing.unroute_all(client, subscriptions.into_keys(), batch.now);
        drop(changing);
        self.shares.pass_on(for_others, batch);
        if let Some(will) = will {
            self.publishing.publish_will(client, *will, batch);
        }
    }

    /// Ends the sessions that are unchanged since they were restored from disk, unless another node owns them. See
    /// [`ReplicaHost::end_restored_sessions`](crate::cluster::host::ReplicaHost::end_restored_sessions).
    pub(super) fn end_restored_sessions(&self) {
        let (Some(cluster), mut batch) = (self.context.cluster(), FlushAndMetricsBatch::new(clock::now()))
        else {
            return;
        };
        for client in self.sessions.clients() {
            if cluster.sets.owner_elsewhere(client.id()).is_some() {
                continue;
            }
            let mut state = client.lock();
            if state.record.is_here() && state.record.lineage.ancestry.is_untouched_since_restore() {
                tracing::debug!(
                    client = client.id(),
                    "the session has ended after it was written to the disk"
                );
                state.record.will = None;
                self.end_session(&client, state, &mut batch);
            }
        }
        batch.finish(&self.context.metrics);
    }

    /// Ends the connection of a client, and its session if requested. The will is published. Returns `false` if there
    /// is no such session, or no connection to end.
    pub fn kick(&self, id: &str, kick: Kick) -> bool {
        let Some(client) = self.sessions.find(id) else { return false };
        let mut state = client.lock();
        if !state.record.is_here() {
            return false;
        }
        match kick {
            Kick::Connection => match &state.attachment {
                None => return false,
                Some(attachment) => {
                    attachment.signal.close(BrokerCloseReason::Kicked { between_frames: true })
                }
            },
            Kick::Session => {
                let mut batch = FlushAndMetricsBatch::new(clock::now());
                state.kick();
                self.note_session_end(&client, &state, NoLongerOwedReason::Discarded);
                self.end_session(&client, state, &mut batch);
                batch.finish(&self.context.metrics);
            }
        }
        true
    }
}
