//! Replays for sessions that have moved here: which origins still owe them publishes, and the late publishes
//! themselves.

use std::sync::Arc;

use crate::broker::batch::Batch;
use crate::broker::client::{Client, ClientState};
use crate::broker::cluster_host::ClusterHost;
use crate::broker::{Broker, Sessions};
use crate::cluster::forward::Replayed;
use crate::cluster::host::ReplayHost;
use crate::machine::clock;
use crate::message::{Message, PortableMessage, PublishId, QueuedMessage};
use crate::session::pending_replays::{MessageSource, NotNeeded, Wanted};

impl ReplayHost for ClusterHost {
    fn poll_pending_replays(&self, id: &str) -> Option<Vec<Wanted>> {
        let client = self.0.upgrade().and_then(|broker| broker.sessions.client(id));
        let Some(client) = client else { return Some(Vec::new()) };
        with_session_here(&client, |state| state.session.poll_pending_replays(clock::now()))
    }

    fn begin_replay(&self, id: &str, origin: u64, request: u64) {
        if let Some(client) = self.0.upgrade().and_then(|broker| broker.sessions.client(id)) {
            client.lock().session.begin_replay(origin, request);
        }
    }

    fn replay(&self, id: &str, request: u64, publishes: Vec<Replayed>) {
        let Some(broker) = self.0.upgrade() else { return };
        let Some(cluster) = broker.context.cluster.get() else { return };
        let mut batch = Batch::new(clock::now());
        for Replayed { publication, message } in publishes {
            let Some(named) = message.with_application(|application| application.to_message()) else {
                continue;
            };
            let named = Arc::new(named.named(Some(cluster.streams.publish_id(publication))));
            broker.deliver_late(id, &named, MessageSource::Replay(request), &mut batch);
        }
        batch.flush();
        batch.report(&broker.context.metrics);
    }

    fn replay_inherited(&self, id: &str, origin: u64, publishes: Vec<(u64, PortableMessage)>) -> bool {
        let Some(broker) = self.0.upgrade() else { return false };
        let mut batch = Batch::new(clock::now());
        for (number, message) in publishes {
            let Some(message) = message.into_message(batch.now) else { continue };
            let named = Arc::new(message.named(Some(PublishId { origin, number })));
            broker.deliver_late(id, &named, MessageSource::Heir, &mut batch);
        }
        batch.flush();
        batch.report(&broker.context.metrics);
        let restore_order = |state: &mut ClientState| {
            state.session.restore_order();
            state.note_stored_form();
        };
        broker.sessions.with_resident(id, restore_order).is_some()
    }

    fn await_origins(&self, id: &str, origins: &[u64]) {
        let Some(client) = self.0.upgrade().and_then(|broker| broker.sessions.client(id)) else { return };
        let mut state = client.lock();
        let ClientState { session, record, .. } = &mut *state;
        // A node that has just started hears late of origins that the session is done with.
        let is_new = |origin: &&u64| !record.lineage.ancestry.notes.had_below.contains_key(origin);
        origins.iter().filter(is_new).for_each(|origin| session.await_origin(*origin));
        state.note_unsaved();
    }

    fn needed_origins(&self, id: &str, former: &str) -> Vec<u64> {
        let client = self.0.upgrade().and_then(|broker| broker.sessions.client(id));
        client.map(|client| client.lock().session.needed_origins(former)).unwrap_or_default()
    }

    fn cover(&self, id: &str, origin: u64, request: Option<u64>) -> Vec<NotNeeded> {
        self.0.upgrade().map(|broker| broker.sessions.cover(id, origin, request)).unwrap_or_default()
    }

    fn needs(&self, id: &str, former: &str, claim: u64, origin: u64) -> Option<bool> {
        let client = self.0.upgrade()?.sessions.client(id)?;
        let state = client.lock();
        // A stale session that is not merged yet may need it.
        let is_undecided = state.session.expects_stale_session()
            && !state.record.lineage.ancestry.version.has_moved_from(claim);
        state.record.is_here().then(|| is_undecided || state.session.needs(former, claim, origin))
    }
}

/// Like [`Sessions::with_resident`], for exactly this session.
pub(super) fn with_session_here<T>(client: &Client, work: impl FnOnce(&mut ClientState) -> T) -> Option<T> {
    let mut state = client.lock();
    let done = state.record.is_here().then(|| work(&mut state))?;
    // The next run may be another one now. The connection asks for it.
    if let Some(attachment) = state.attachment.as_ref().filter(|_| state.session.backlog().has_runs()) {
        attachment.signal.waker.wake();
    }
    drop(state);
    client.flush_uncounted(clock::now());
    Some(done)
}

impl Sessions {
    /// Calls `work` with a client whose session is here, and sends what follows from it. Returns `None` if the session
    /// has ended or is on its way to another node.
    fn with_resident<T>(&self, id: &str, work: impl FnOnce(&mut ClientState) -> T) -> Option<T> {
        with_session_here(&*self.registry.find(id)?, work)
    }

    /// Notes that an origin has replayed everything that `request` asked for. See
    /// [`Session::cover`](crate::session::Session::cover).
    pub(crate) fn cover(&self, id: &str, origin: u64, request: Option<u64>) -> Vec<NotNeeded> {
        let not_needed = self.with_resident(id, |state| {
            state.note_unsaved();
            state.session.cover(origin, request, clock::now())
        });
        not_needed.flatten().unwrap_or_default()
    }
}

impl Broker {
    /// Delivers a late publish, one that reached a former owner, if the session is here.
    pub(crate) fn deliver_late(
        &self,
        id: &str,
        message: &Arc<Message>,
        source: MessageSource,
        batch: &mut Batch,
    ) {
        let Some(client) = self.sessions.registry.find(id) else { return };
        let state = client.lock();
        if state.record.is_here() {
            let queued = QueuedMessage::new(message.clone(), message.qos, message.retain, &[]);
            self.deliver_moved(&client, state, &queued, source, batch);
            batch.touch(&client);
        }
    }
}
