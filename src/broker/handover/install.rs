//! Installs the image of a session, wherever it comes from.

use std::sync::Arc;
use std::time::Instant;

use rumormq_gossip::Stamp;

use super::image::SessionImage;
use super::record::PortableRecord;
use crate::broker::Broker;
use crate::broker::batch::Batch;
use crate::broker::client::Client;
use crate::broker::persistence::Clocks;
use crate::broker::publish::Subscriber;
use crate::cluster::host::MalformedSession;
use crate::machine::clock;
use crate::session::Session;
use crate::session::pending_replays::SessionPart;
use crate::session::saved::SavedMessages;

/// Where an image comes from.
pub enum ImageSource<'a> {
    /// This node's disk, where it has this number.
    Disk(u64, SavedMessages),
    /// Its former owner. Messages of the origins in the list may still be on their way here.
    Move(&'a [u64]),
    /// The copy of a lost node, with the publishes that this node would still have got.
    Copy(SessionPart),
    /// A backup.
    Backup,
}

impl Broker {
    /// Creates a session from its image, with the claim `claim`.
    pub(in crate::broker) fn create_from_image(
        &self,
        image: SessionImage,
        claim: Stamp,
        source: ImageSource<'_>,
    ) -> Result<(), MalformedSession> {
        let (client, _) = self.create_from_record(&image.head.client, &image.head.record, clock::now())?;
        self.install(&client, image, claim, source).inspect_err(|_| self.abandon(&client))
    }

    /// Creates a client from `record` and subscribes it. Messages that arrive for it from now on wait in an empty
    /// session. Also returns the sequence number that the last of its routes has in the set of routes.
    pub(super) fn create_from_record(
        &self,
        id: &str,
        record: &[u8],
        now: Instant,
    ) -> Result<(Arc<Client>, u64), MalformedSession> {
        let mut portable = PortableRecord::read(record)?;
        let owed_retained = std::mem::take(&mut portable.owed_retained);
        let mut record = portable.into_record()?;
        let limits = self.context.limits();
        record.expiry = record.expiry.min(limits.max_session_expiry);
        let mut subscriptions = std::mem::take(&mut record.subscriptions);
        let client = Arc::new(Client::new(id, Session::new(limits.session.clone()), record));
        let changing = client.change_subscriptions();
        for (filter, subscription) in &mut subscriptions {
            subscription.restricted = self.restriction(&client, filter, subscription.qos).is_some();
        }
        let mut state = client.lock();
        state.record.subscriptions = subscriptions.clone();
        state.owe_retained(owed_retained);
        drop(state);
        for (filter, subscription) in &subscriptions {
            self.routing.route(filter, Subscriber(client.clone()), *subscription, false);
        }
        let filters: Vec<_> = subscriptions.into_keys().collect();
        let routed_by = self.context.cluster.get().map_or(0, |it| it.add_interest(&filters, &filters, now));
        drop(changing);
        Ok((client, routed_by))
    }

    /// Ends a client that was [created from a record](Broker::create_from_record), and whose image does not come.
    pub(super) fn abandon(&self, client: &Arc<Client>) {
        let mut batch = Batch::new(clock::now());
        self.end_session(client, client.lock(), &mut batch);
        // The messages that it had for groups have gone to other members.
        batch.flush();
        batch.report(&self.context.metrics);
    }

    /// Returns an error if the client has a later session here than one with this claim. If it has made a clean start
    /// since, the older session must not come back.
    pub(super) fn check_newest(&self, id: &str, claim: Stamp) -> Result<(), MalformedSession> {
        let later = self.sessions.registry.find(id).filter(|former| !is_older(former, claim));
        later.map_or(Ok(()), |_| Err(MalformedSession))
    }

    /// Gives a client that was [created from a record](Broker::create_from_record) the rest of its image, and makes
    /// it the client's session on this node.
    pub(super) fn install(
        &self,
        client: &Arc<Client>,
        image: SessionImage,
        claim: Stamp,
        mut source: ImageSource<'_>,
    ) -> Result<(), MalformedSession> {
        self.check_newest(client.id(), claim)?;
        let (SessionImage { head, body }, clocks) = (image, Clocks::read());
        let (now, cluster, has_notes) = (clocks.now, self.context.cluster.get(), body.seen.is_some());
        let limits = self.context.limits().session.clone();
        let mut session = Session::from_image(body, limits, now).map_err(|_| MalformedSession)?;
        // Not all nodes may have been asked yet. Another node may have a stale session, or a copy of this one.
        if cluster.is_some_and(|cluster| cluster.handovers.note_possible_stale_session(client.id(), now)) {
            session.note_publishes();
        }
        if let ImageSource::Copy(part) = &mut source {
            session.continue_from_copy(part);
        }
        let is_restored = matches!(source, ImageSource::Disk(..));
        let mut state = client.lock();
        let held = std::mem::replace(&mut state.session, session);
        state.session.absorb(held, now);
        match source {
            ImageSource::Disk(number, saved) => {
                state.session.doubt_unreleased();
                self.storage.tie_to_restored(client, &mut state, number, saved);
            }
            ImageSource::Move(missing) => state.session.finish_arrival(missing),
            ImageSource::Copy(_) | ImageSource::Backup => state.session.finish_arrival(&[]),
        }
        // The session has had a connection, although not on this node or since its start. So it counts as present.
        state.detach();
        let ends = head.ends_ms.map_or(now + state.record.expiry, |at| clocks.to_instant(at));
        self.sessions.set_expiry_timer_at(client, &mut state, ends);
        if !is_restored {
            self.storage.keep_stored(client, &mut state);
        }
        if let Some(will) = head.will.and_then(|will| will.into_pending(now)) {
            let due = head.will_due_ms.map_or(now + will.delay, |at| clocks.to_instant(at)).min(ends);
            state.record.will = Some(Box::new(will));
            match is_restored {
                true => self.sessions.set_restored_will_timer(client, &mut state, due, now),
                false => self.sessions.set_will_timer(client, &mut state, due),
            }
        }
        client.set_claim(claim);
        drop(state);
        let former = self.sessions.registry.replace_if(client.clone(), |former| is_older(former, claim));
        match former.map_err(|_| MalformedSession)? {
            Some(former) => self.merge_former(client, &former, has_notes, now),
            None if is_restored => self.routing.restore_exclusive(client, head.exclusive, claim, now),
            None => self.routing.adopt_exclusive(client, now),
        }
        self.remove_unreadable_after_move(client, now);
        self.context.trace_arrived(client);
        Ok(())
    }
}

/// A session that is being opened has no claim yet, and is not older.
fn is_older(former: &Client, claim: Stamp) -> bool {
    former.claim() > Stamp::default() && former.claim() < claim
}
