//! Installs a session from its image (a snapshot of its state), which comes from a disk, a node, a replica or a backup.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use rumormq_custody::SessionCatchUpRange;
use rumormq_custody::event::{SessionChange, SessionEvent};
use rumormq_gossip::Stamp;
use rumormq_machine::clock::{self, InstantWallConverter};
use rumormq_mqtt::topic::SubscriptionFilter;
use rumormq_session::Session;
use rumormq_session::image::MESSAGE_NUMBER_MAX;
use rumormq_session::saved::SavedSessionState;
use rumormq_session::version::SessionRecencyRank;

use super::SessionInstaller;
use crate::broker::client::{Client, ClientState, Subscriber};
use crate::broker::context::FlushAndMetricsBatch;
use crate::broker::record::{
    SessionMergeMetadata, SessionRecordSnapshot, SessionRecoveryPoint, SessionSnapshot, SessionSnapshotHeader,
};
use crate::cluster::host::MalformedSession;

/// The least delay for the will of a session from the disk. By then the keeper has said if it has published the will.
const RESTORED_WILL_DELAY_MIN: Duration = Duration::from_secs(3);

/// Where the snapshot of a session comes from.
pub enum SessionSnapshotSource<'a> {
    /// This node's disk, with the session's number there and the messages that are saved for it.
    Disk(u64, Box<SavedSessionState>),
    /// The session's former owner. Messages of the origins in the list may still be on their way here.
    Move(&'a [u64]),
    /// The replica of a lost node, with the positions from which the session has to read the publishes sent to that
    /// node.
    Replica(SessionCatchUpRange),
    Backup,
}

impl SessionInstaller {
    /// Creates and installs a session from its snapshot. This node owns it with `claim`.
    pub(in crate::broker) fn create_from_snapshot(
        &self,
        image: SessionSnapshot,
        claim: Stamp,
        source: SessionSnapshotSource<'_>,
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
        let mut portable = SessionRecordSnapshot::read(record)?;
        let owed_retained = std::mem::take(&mut portable.owed_retained);
        let mut record = portable.into_record()?;
        let limits = self.context.limits();
        record.expiry = record.expiry.min(self.context.max_expiry(id));
        let mut subscriptions = std::mem::take(&mut record.subscriptions);
        let client = Arc::new(Client::new(id, Session::new(limits.session.clone()), record));
        let changing = client.lock_subscription_changes();
        for (filter, subscription) in &mut subscriptions {
            subscription.restricted =
                self.routing.read_restriction_reason(&client, filter, subscription.qos).is_some();
        }
        let mut state = client.lock();
        state.record.subscriptions = subscriptions.clone();
        state.schedule_retained_delivery(owed_retained);
        drop(state);
        for (filter, subscription) in &subscriptions {
            self.routing.route(filter, Subscriber(client.clone()), *subscription, false);
        }
        let filters: Vec<_> = subscriptions.into_keys().collect();
        let routed_by = self
            .context
            .cluster()
            .map_or(0, |it| it.sets.add_subscriber_routes(&filters, &filters, true, now));
        drop(changing);
        Ok((client, routed_by))
    }

    /// Ends a client that was [created from a record](Broker::create_from_record), but whose snapshot was not
    /// installed.
    pub(super) fn abandon(&self, client: &Arc<Client>) {
        let mut batch = FlushAndMetricsBatch::new(clock::now());
        self.endings.end_session(client, client.lock(), &mut batch);
        // Flush the output of the group members that have got the ended session's shared messages.
        batch.finish(&self.context.metrics);
    }

    /// Returns an error if the client has a later session here than one with this claim. If it has made a clean start
    /// since, the older session must not come back.
    pub(super) fn check_claim_is_newest(&self, id: &str, claim: Stamp) -> Result<(), MalformedSession> {
        let later = self.sessions.find(id).filter(|former| !has_older_claim(former, claim));
        later.map_or(Ok(()), |_| Err(MalformedSession))
    }

    /// Completes a client that was [created from a record](Broker::create_from_record) with the messages and the will
    /// in its snapshot, and registers it as the client's session on this node.
    pub(super) fn install(
        &self,
        client: &Arc<Client>,
        image: SessionSnapshot,
        claim: Stamp,
        mut source: SessionSnapshotSource<'_>,
    ) -> Result<(), MalformedSession> {
        self.check_claim_is_newest(client.id(), claim)?;
        let (has_notes, clocks) =
            (image.body.seen.is_some() || image.ancestry.version.is_known(), InstantWallConverter::read());
        let (now, cluster) = (clocks.now, self.context.cluster());
        let is_restored = matches!(source, SessionSnapshotSource::Disk(..));
        let (head, mut session, mut ancestry) = self.unpack_snapshot(image, now)?;
        ancestry.fresh = None;
        if !matches!(source, SessionSnapshotSource::Move(_)) {
            ancestry.version.fork();
        }
        if matches!(source, SessionSnapshotSource::Disk(..) | SessionSnapshotSource::Replica(_)) {
            ancestry.shares_claim = true;
            let restored_on = cluster.filter(|_| is_restored).map(|cluster| cluster.streams.number());
            ancestry.fresh = Some(SessionRecoveryPoint {
                last: ancestry.version.last(),
                restored_on,
                since: Some(now),
                is_merged: false,
            });
        }
        if let SessionSnapshotSource::Replica(part) = &mut source {
            ancestry.notes.had_below.extend(replica_positions_by_origin(part));
            session.continue_from_replica(part);
        }
        if matches!(source, SessionSnapshotSource::Backup) {
            // The client may hold the identifiers of messages from after the export, and would take new ones for duplicates.
            session.skip_possibly_used_packet_ids();
        }
        session.randomize_packet_id_skip(getrandom::u64().unwrap_or_default());
        // A node that was not asked yet may still have an older state of this session, or a replica of it.
        cluster.inspect(|it| match is_restored {
            true => it.handovers.note_possible_stale_sessions(now),
            false => it.handovers.note_possible_stale_session(client.id(), now),
        });
        let mut state = client.lock();
        *state.record.lineage.ancestry.allocate() = ancestry;
        if cluster.is_some() {
            state.record.lineage.start_merge_log(&mut session);
        }
        let held = std::mem::replace(&mut state.session, session);
        state.session.absorb(held, head.claim);
        let ends = head.ends_ms.map_or(now + state.record.expiry, |at| clocks.to_any_instant(at));
        self.sessions.set_expiry_timer_at(client, &mut state, ends);
        match source {
            SessionSnapshotSource::Disk(number, saved) => {
                state.session.mark_pubrels_possibly_missed();
                self.storage.track_restored(client, &mut state, number, *saved);
            }
            SessionSnapshotSource::Move(missing) => state.session.finish_arrival(missing),
            SessionSnapshotSource::Replica(_) => state.session.finish_arrival(&[]),
            SessionSnapshotSource::Backup => {
                SessionEvent::emit(client.id(), || SessionChange::Imported);
                state.session.finish_arrival(&[])
            }
        }
        // Mark the session as one that has had a connection, so that the next CONNACK says Session Present.
        state.detach();
        // Save the session, unless it is from the disk and its client was offline: then the disk has all of it.
        if !is_restored || head.ends_ms.is_none() {
            self.storage.mark_session_for_saving(client, &mut state);
        }
        let earliest = if is_restored { now + RESTORED_WILL_DELAY_MIN } else { now };
        self.install_will(client, &mut state, &head, earliest, clocks);
        client.set_claim(claim);
        self.context.page_backlog(client, &mut state);
        self.delivery.skip_earlier_retained_resends(&mut state);
        let is_restricted = state.record.subscriptions.values().any(|subscription| subscription.restricted);
        drop(state);
        client.awaits_former.store(true, Ordering::Release);
        let former =
            self.sessions.registry().replace_if(client.clone(), |former| has_older_claim(former, claim));
        let former = former.map_err(|_| MalformedSession)?;
        match &former {
            Some(former) => self.merge_former_session(client, former, has_notes, now),
            None if is_restored => self.routing.restore_exclusive(client, head.exclusive, claim, now),
            None => self.routing.take_over_exclusive_subscriptions(client, now),
        }
        client.awaits_former.store(false, Ordering::Release);
        // Avoid the lock if possible: it would unpack a restored session, which has been packed to save memory by now.
        if is_restricted || former.is_some() {
            self.subscriptions.remove_unauthorized_after_move(client, now);
        }
        self.context.trace_session_arrived(client);
        Ok(())
    }

    /// Returns the latest incarnation of each other member: the origins that an arriving session may not know yet.
    pub(super) fn member_origins(&self) -> Vec<u64> {
        self.context
            .cluster()
            .map(|cluster| cluster.context.roster().latest_starts().map(rumormq_wire::origin_id_of).collect())
            .unwrap_or_default()
    }

    /// Merges a session from a lost node's replica into the client's session here. `part` has the positions from which
    /// the session has to read the publishes that were sent to the lost node.
    pub(in crate::broker) fn merge_replica(
        &self,
        client: &Arc<Client>,
        image: SessionSnapshot,
        mut part: SessionCatchUpRange,
    ) -> Result<(), MalformedSession> {
        let now = clock::now();
        let (head, mut session, mut ancestry) = self.unpack_snapshot(image, now)?;
        ancestry.notes.had_below.extend(replica_positions_by_origin(&part));
        ancestry.fresh = Some(SessionRecoveryPoint {
            last: ancestry.version.last(),
            restored_on: None,
            since: Some(now),
            is_merged: false,
        });
        session.continue_from_replica(&mut part);
        let body = session.export(&mut SessionCatchUpRange::default(), &[]);
        let (fresh, before) = {
            let mut state = client.lock();
            (state.record.lineage.ancestry.fresh, state.newest_message_dot())
        };
        self.merge_session_snapshot(client, SessionSnapshot { head, body, ancestry })?;
        // Keep the mark `fresh` unless the client has used the session here. The mark says that origins send the later
        // messages to the session's owner, too.
        let mut state = client.lock();
        let after = state.newest_message_dot();
        let own = state.record.lineage.ancestry.allocate();
        own.fresh = fresh.filter(|_| !own.is_served).map(|fresh| SessionRecoveryPoint {
            last: if after == before { fresh.last } else { own.version.last() },
            is_merged: true,
            ..fresh
        });
        Ok(())
    }

    /// Unpacks a session's snapshot into its header, an offline session, and the version data that merges need.
    pub(super) fn unpack_snapshot(
        &self,
        image: SessionSnapshot,
        now: Instant,
    ) -> Result<(SessionSnapshotHeader, Session, SessionMergeMetadata), MalformedSession> {
        let rank = image.rank();
        let SessionSnapshot { head, body, mut ancestry } = image;
        if !ancestry.version.is_known() {
            let unsubscribed = SessionRecordSnapshot::read(&head.record)?.lineage.2;
            let filters = unsubscribed.iter().filter_map(|text| SubscriptionFilter::parse(text).ok());
            ancestry.notes.changed =
                filters.map(|filter| (filter, SessionRecencyRank { changes: u64::MAX, ..rank })).collect();
        }
        ancestry.version.rank = rank;
        let limits = self.context.limits().session.clone();
        let mut session = Session::from_image(body, limits, now).map_err(|_| MalformedSession)?;
        if ancestry.version.last().max(rank.changes) > MESSAGE_NUMBER_MAX {
            return Err(MalformedSession);
        }
        session.mark_numbers_used_up_to(ancestry.version.last());
        // The saved version may lag behind the messages, because it is not rewritten for each one.
        ancestry.version.advance(session.number_messages(), || getrandom::u64().unwrap_or_default());
        Ok((head, session, ancestry))
    }

    /// Schedules the will in a session's snapshot, if there is one, for its due time but not before `earliest`.
    pub(super) fn install_will(
        &self,
        client: &Arc<Client>,
        state: &mut ClientState,
        head: &SessionSnapshotHeader,
        earliest: Instant,
        clocks: InstantWallConverter,
    ) {
        let Some(will) = head.will.clone().and_then(|will| will.into_pending(clocks.now)) else { return };
        // Wait no longer than the will's delay: the saved due time may come from a clock that was ahead.
        let latest = clocks.now + will.delay;
        let due = head.will_due_ms.map_or(latest, |at| clocks.to_future_instant(at).min(latest));
        let due = state.record.timers.expiry.map_or(due, |ends| due.min(ends.at()));
        state.record.will = Some(Box::new(will));
        self.sessions.set_will_timer(client, state, due.max(earliest));
    }
}

/// Returns whether `former` has an earlier claim than `claim`. A session that is being opened has none, and is not
/// older.
fn has_older_claim(former: &Client, claim: Stamp) -> bool {
    former.claim() > Stamp::default() && former.claim() < claim
}

/// Returns, for each origin, the number below which the replica of a lost node has had all publishes.
fn replica_positions_by_origin(part: &SessionCatchUpRange) -> BTreeMap<u64, u64> {
    part.after.iter().map(|(origin, position)| (*origin, position.from)).collect::<BTreeMap<_, _>>()
}
