//! Merges a stale session, when the node that has it can be reached again.
//!
//! While that node cannot be reached, the client continues with a session on another node: a new one, or one
//! that is itself older. The client cannot know that, because it was told that its session is present. Therefore its
//! subscriptions in the stale session are added here as well.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Instant;

use super::{PortableRecord, SessionImage};
use crate::broker::Broker;
use crate::broker::batch::Batch;
use crate::broker::client::Client;
use crate::broker::publish::Subscriber;
use crate::cluster::host::{MalformedSession, Merged};
use crate::machine::clock;
use crate::router::MatchOptions;
use crate::session::Session;
use crate::session::image::MessageImage;
use crate::session::pending_replays::{MessageSource, SessionPart};
use crate::topic::SubscriptionFilter;

impl Broker {
    /// Adds what a stale session has to the session here: first its subscriptions, and the next time its messages.
    pub(crate) fn merge(&self, id: &str, bytes: &[u8]) -> Result<Merged, MalformedSession> {
        let SessionImage { head, body } = SessionImage::read(bytes)?;
        let stale = PortableRecord::read(&head.record)?.into_record()?;
        let client = self.sessions.registry.find(id).ok_or(MalformedSession)?;
        if client.lock().record.shipped {
            return Err(MalformedSession); // The session's next owner is offered it.
        }
        let mut batch = Batch::new(clock::now());
        let now = batch.now;
        if client.lock().record.identity != stale.identity {
            return Ok(Merged::All); // Another user never gets these messages.
        }
        if let Some(routed_by) = self.merge_subscriptions(&client, head.claim, stale.subscriptions, now) {
            return Ok(Merged::Subscriptions { routed_by });
        }
        let merged = self.merge_messages(&client, head.claim, body.accept(self, now), &mut batch);
        if merged.is_ok() {
            self.routing.adopt_exclusive(&client, now);
        }
        batch.touch(&client);
        batch.flush();
        batch.report(&self.context.metrics);
        merged.map(|()| Merged::All)
    }

    /// Merges the messages of the stale session with the claim `claim`. Returns an error if the current session moves
    /// or ends meanwhile.
    fn merge_messages(
        &self,
        client: &Arc<Client>,
        claim: u64,
        mut older: MessageImage,
        batch: &mut Batch,
    ) -> Result<(), MalformedSession> {
        let delivered = older.delivered();
        {
            let mut state = client.lock();
            // If the client has been told since then that it has no session, it has no packet identifiers of the older
            // one.
            if state.record.lineage.goes_on_from(claim) {
                state.session.release_elsewhere(older.incomplete());
            }
            state.session.release_elsewhere(std::mem::take(&mut older.progress.unreleased_elsewhere));
            state.session.inherit(older.progress.replays.take().unwrap_or_default(), true);
            state.session.note_delivered(delivered);
            state.note_unsaved();
        }
        for queued in older.into_undelivered() {
            let state = client.lock();
            if !state.record.is_here() {
                return Err(MalformedSession); // The next owner knows which messages this session had.
            }
            if !self.deliver_moved(client, state, &queued, MessageSource::StaleSession, batch) {
                self.pass_on(vec![queued], batch);
            }
        }
        Ok(())
    }

    /// Merges and ends the stale session of a client whose session has arrived here. If the arrived session may
    /// include its messages already, they are merged only if it has notes of what it had.
    pub(super) fn merge_former(
        &self,
        client: &Arc<Client>,
        former: &Arc<Client>,
        has_notes: bool,
        now: Instant,
    ) {
        let mut batch = Batch::new(now);
        let identity = client.lock().record.identity.clone();
        let mut state = former.lock();
        state.record.will = None;
        if state.record.was_shipped && !has_notes || state.record.identity != identity {
            drop(state);
            self.routing.adopt_exclusive(client, now);
            self.end_session(former, former.lock(), &mut batch);
        } else {
            let subscriptions = state.record.subscriptions.clone();
            drop(state);
            // The subscriptions are added before they end there, so that no message is missed in between.
            self.merge_subscriptions(client, former.claim().0, subscriptions, now);
            self.routing.adopt_exclusive(client, now);
            let mut state = former.lock();
            let session = state.session.export(&mut SessionPart::none(), &[], now);
            state.session = Session::new(self.context.limits().session.clone());
            self.end_session(former, state, &mut batch);
            // If the session moves or ends just now, these messages are lost.
            let _ = self.merge_messages(client, former.claim().0, session, &mut batch);
            batch.touch(client);
        }
        batch.flush();
        batch.report(&self.context.metrics);
    }

    /// Adds the subscriptions that the client had in the session with the claim `other`, because it assumes that it has
    /// them. Returns the last of the new routes, if there are any.
    fn merge_subscriptions(
        &self,
        client: &Arc<Client>,
        other: u64,
        subscriptions: HashMap<SubscriptionFilter, MatchOptions>,
        now: Instant,
    ) -> Option<u64> {
        let changing = client.change_subscriptions();
        let max_subscriptions = self.context.limits().max_subscriptions;
        let mut added = Vec::new();
        let refuses = self.permissions.access().refuses_wide_subscriptions();
        for (filter, subscription) in subscriptions {
            let restricted = self.restriction(client, &filter, subscription.qos).is_some();
            let subscription = MatchOptions { restricted, ..subscription };
            let mut state = client.lock();
            let record = &mut state.record;
            if record.ended || !record.lineage.goes_on_from(other) {
                break;
            }
            let is_known =
                record.subscriptions.contains_key(&filter) || record.lineage.unsubscribed.contains(&filter);
            if is_known || (restricted && refuses) || record.subscriptions.len() >= max_subscriptions {
                continue;
            }
            record.subscriptions.insert(filter.clone(), subscription);
            state.note_record_unsaved();
            let is_connected = state.attachment.is_some();
            drop(state);
            self.routing.route(&filter, Subscriber(client.clone()), subscription, is_connected);
            added.push(filter);
        }
        let cluster = self.context.cluster.get().filter(|_| !added.is_empty());
        let routed_by = cluster.map(|cluster| cluster.add_interest(&added, &added, now));
        drop(changing);
        if !added.is_empty() {
            tracing::debug!(
                client = client.id(),
                count = added.len(),
                "subscriptions of a stale session added"
            );
            self.announce_subscriptions(client, &added, now);
        }
        routed_by
    }
}
