//! Merges two holdings of a session. A holding is the session's state as one node, disk or replica has it. The holding
//! with the higher rank has seen the client more recently.
//!
//! | part | the merged session has |
//! |---|---|
//! | packet identifiers, will | those of the holding with the higher rank, or of the one that the client is connected to |
//! | subscriptions | for each filter, the last change that the client has made on either side |
//! | messages | those of both, without those that the client has got from either |
//!
//! Merging the same holding twice changes nothing, so a holder may offer it until it has a receipt.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::sync::Arc;
use std::time::Instant;

use rumormq_custody::{SessionCatchUpPositions, SessionCatchUpRange};
use rumormq_machine::clock::{self, InstantWallConverter};
use rumormq_mqtt::message::{PublishId, QueuedMessage};
use rumormq_mqtt::topic::{SubscriptionFilter, Topic, TopicFilter};
use rumormq_router::MatchOptions;
use rumormq_session::version::SessionRecencyRank;
use rumormq_session::{MessageSource, Session};
use rumormq_storage::backlog::{
    BacklogItem, BacklogReceiver, BacklogRemovalReason, LossReason, NoLongerOwedReason,
};

use super::SessionInstaller;
use crate::broker::client::{Client, ClientState, Subscriber, with_session_here};
use crate::broker::context::FlushAndMetricsBatch;
use crate::broker::record::{
    SessionMergeMetadata, SessionRecord, SessionRecordSnapshot, SessionRecoveryPoint, SessionReplays,
    SessionSnapshot,
};
use crate::cluster::host::{ClientSessionAwareness, MalformedSession, MergedSessionPart};

impl SessionInstaller {
    /// Decodes the snapshot of a session that another node has sent.
    pub(super) fn decode_session_snapshot(&self, bytes: &[u8]) -> Result<SessionSnapshot, MalformedSession> {
        let SessionSnapshot { head, body, ancestry } = SessionSnapshot::read(bytes)?;
        Ok(SessionSnapshot { head, body: body.accept(&*self.context, clock::now()), ancestry })
    }

    /// If an arriving session still has to fetch missed publishes, adds the origins that only this node knows to those
    /// that it fetches from.
    pub(super) fn add_unknown_origins(&self, image: &mut SessionSnapshot) {
        if let Some((cluster, positions)) = self.context.cluster().zip(image.body.progress.positions.as_mut())
        {
            positions.meet(|named| cluster.sets.origins.origins_unknown_to_former_owner(named));
        }
    }

    /// Merges another node's state of a client's session into the session here.
    pub(crate) fn merge(&self, id: &str, bytes: &[u8]) -> Result<MergedSessionPart, MalformedSession> {
        let mut image = self.decode_session_snapshot(bytes)?;
        self.add_unknown_origins(&mut image);
        let client = self.sessions.find(id).ok_or(MalformedSession)?;
        self.merge_session_snapshot(&client, image)
            .inspect(|_| self.shares.note_moved_messages(&client, clock::now()))
    }

    /// Merges another state of a client's session into the one here. Fails if the session is moving to another node.
    pub(in crate::broker) fn merge_session_snapshot(
        &self,
        client: &Arc<Client>,
        mut image: SessionSnapshot,
    ) -> Result<MergedSessionPart, MalformedSession> {
        let mut stale = SessionRecordSnapshot::read(&image.head.record)?.into_record()?;
        if !client.lock().record.is_here() {
            return Err(MalformedSession); // The snapshot will be offered to the session's next owner.
        }
        if client.lock().record.identity != stale.identity {
            // The two sessions belong to different users. Report the snapshot's messages as possibly lost.
            let name = |(_, item): (u64, BacklogItem<QueuedMessage>)| match item {
                BacklogItem::Loose(queued) => queued.message.publish,
                BacklogItem::Stub(stub) => stub.publish,
            };
            let parts = image.body.progress.positions.iter().flat_map(|it| &it.parts);
            let not_needed = parts.flat_map(|part| part.not_covered_by(&[])).collect();
            self.context.cluster().inspect(|it| it.handovers.release_live_origins(client.id(), not_needed));
            let owed = || image.body.into_undelivered(clock::now()).map(name).collect();
            self.context.blocks.note_messages_removed(
                BacklogRemovalReason::PossibleLoss(LossReason::OtherUser),
                BacklogReceiver::Client(client.id()),
                owed,
            );
            return Ok(MergedSessionPart::All);
        }
        let mut batch = FlushAndMetricsBatch::new(clock::now());
        let has_version = image.ancestry.version.is_known();
        demote_if_unconfirmed(&stale, &mut image.ancestry);
        let (claim, now, filters) = (image.head.claim, batch.now, client.lock().record.unshared_filters());
        let stale_filters = HashSet::<_>::from_iter(stale.unshared_filters());
        // A copy that has just come from a disk or replica leaves some publishes to their origins.
        let has_all = image.ancestry.fresh.is_none() && filters.iter().all(|it| stale_filters.contains(it));
        let positions = image.body.progress.positions.as_ref().filter(|_| has_all);
        let complete_below = positions.map(|it| it.complete_below()).unwrap_or_default();
        let routed_by = self.merge_subscriptions(
            client,
            (claim, stale.lineage.began),
            &image.ancestry,
            stale.subscriptions,
            now,
        );
        let passed = client.lock().record.readings_beyond(&stale.readings);
        merge_replay_positions(client, stale.readings.take());
        // After new subscriptions, the other node sends its snapshot again. Without a version, duplicate messages
        // cannot be recognized, so they are merged only from that second snapshot.
        let merged = match routed_by.is_some() && !has_version {
            true => Ok(()),
            false => self.merge_messages(client, image, routed_by.map(|_| filters), passed, &mut batch),
        };
        if merged.is_ok() {
            // The names of the merged messages are not in the replica, so after a failover only the positions prevent repeats.
            with_session_here(client, |state| {
                state.session.with_positions(|it| it.note_merged_copy(claim, &complete_below));
                state.note_record_unsaved();
            });
            self.routing.take_over_exclusive_subscriptions(client, now);
        }
        batch.touch(client);
        batch.finish(&self.context.metrics);
        merged.map(|()| {
            routed_by
                .map_or(MergedSessionPart::All, |routed_by| MergedSessionPart::Subscriptions { routed_by })
        })
    }

    /// Merges `former`, this node's older session of a client, into the session that has just arrived, and ends it. If
    /// `former` was sent to another node before, it is merged only if duplicates can be recognized (`has_notes`).
    pub(super) fn merge_former_session(
        &self,
        client: &Arc<Client>,
        former: &Arc<Client>,
        has_notes: bool,
        now: Instant,
    ) {
        let mut batch = FlushAndMetricsBatch::new(now);
        let identity = client.lock().record.identity.clone();
        let (blocks, receiver, mut state) =
            (&self.context.blocks, BacklogReceiver::Client(client.id()), former.lock());
        if state.record.identity != identity && !state.record.expiry.is_zero() {
            blocks.note_messages_removed(
                BacklogRemovalReason::PossibleLoss(LossReason::OtherUser),
                receiver,
                || state.session.owed(),
            );
        }
        if state.record.was_shipped && !has_notes || state.record.identity != identity {
            state.record.will = None;
            drop(state);
            self.routing.take_over_exclusive_subscriptions(client, now);
            self.endings.end_session(former, former.lock(), &mut batch);
        } else {
            let ClientState { record, session, .. } = &mut *state;
            record.lineage.advance(session);
            let (subscriptions, mut ancestry) =
                (record.subscriptions.clone(), (*record.lineage.ancestry).clone());
            demote_if_unconfirmed(record, &mut ancestry);
            let (began, readings) = (record.lineage.began, SessionReplays::clone(&record.readings));
            drop(state);
            let fresh = ancestry.fresh.filter(|fresh| self.context.is_fresh(fresh, now));
            let filters = client.lock().record.unshared_filters();
            // Add the subscriptions to the new session before `former` ends, so that no message is missed in between.
            let routed_by =
                self.merge_subscriptions(client, (former.claim().0, began), &ancestry, subscriptions, now);
            merge_replay_positions(client, readings);
            self.routing.take_over_exclusive_subscriptions(client, now);
            let mut state = former.lock();
            let mut image = state.export(former, &mut SessionCatchUpRange::default(), &[], now);
            demote_if_unconfirmed(&state.record, &mut image.ancestry);
            image.ancestry.fresh = fresh;
            let owed = state.session.owed();
            (state.session, state.record.will) = (Session::new(self.context.limits().session.clone()), None);
            self.endings.end_session(former, state, &mut batch);
            // `Client::awaits_former` keeps the session from moving to another node until this merge is done.
            if self.merge_messages(client, image, routed_by.map(|_| filters), Vec::new(), &mut batch).is_err()
            {
                let has_ended = client.lock().record.ended;
                let exit = if has_ended {
                    BacklogRemovalReason::End(NoLongerOwedReason::SessionEnded)
                } else {
                    BacklogRemovalReason::PossibleLoss(LossReason::Damage)
                };
                blocks.note_messages_removed(exit, receiver, || owed);
            }
            batch.touch(client);
        }
        batch.finish(&self.context.metrics);
    }

    /// Merges all of the snapshot `other`, except its subscriptions, into the client's session. If `other` has added
    /// subscriptions, `former_filters` are the filters from before. `passed` are the subscriptions to histories in which the session
    /// has read beyond `other`. Fails if the session moves or ends meanwhile.
    fn merge_messages(
        &self,
        client: &Arc<Client>,
        mut other: SessionSnapshot,
        mut former_filters: Option<Vec<TopicFilter>>,
        mut passed: Vec<SubscriptionFilter>,
        batch: &mut FlushAndMetricsBatch,
    ) -> Result<(), MalformedSession> {
        let (now, cluster) = (batch.now, self.context.cluster());
        cluster.inspect(|it| it.handovers.note_possible_stale_session(client.id(), now));
        if cluster.is_some_and(|cluster| cluster.context.was_forgotten_lately()) {
            other.ancestry.fresh = None;
        }
        let mut state = client.lock();
        if !state.record.is_here() {
            return Err(MalformedSession);
        }
        let mut had_below = BTreeMap::new();
        other.ancestry.clear_recovered_if_known_to(&state.record.lineage.ancestry);
        if let Some(fresh) = &mut other.ancestry.fresh
            && state.record.lineage.ancestry.version.has_moved_from(other.head.claim)
        {
            fresh.last = 0;
        }
        // If this holds, the session has had each message of `other`, or will get it from its origin. Only messages for
        // filters that `other` has added can be new.
        let mut descends = state.record.lineage.ancestry.includes(&other.ancestry);
        if state.attachment.is_none() && other.ancestry.version.rank > state.rank() {
            other = self.replace_offline_session(client, &mut state, other)?;
            passed.clear();
            let own = &state.record.lineage.ancestry;
            other.ancestry.clear_recovered_if_known_to(own);
            (descends, former_filters) = (own.includes(&other.ancestry), None);
            // Origins resend to a restarted node what its disk lacks. `had_below` identifies those duplicates.
            had_below = other.ancestry.fresh.take().map(|_| own.notes.had_below.clone()).unwrap_or_default();
        }
        let SessionSnapshot { head, mut body, ancestry } = other;
        if ancestry.notes.will_of >= state.connected(client).0 {
            self.sessions.end_will(client, &mut state);
        }
        let ClientState { record: own, session, .. } = &mut *state;
        own.lineage.advance(session);
        if cluster.is_some() {
            own.lineage.start_merge_log(session);
        }
        let version = own.lineage.ancestry.version.clone();
        // Keep the other session's unfinished QoS 2 identifiers, unless the client has since been told that it has no
        // session, and so has discarded them.
        if own.lineage.continues_claim(head.claim) {
            session.release_stale_session_ids(body.incomplete_qos2_ids());
        }
        session.release_stale_session_ids(std::mem::take(&mut body.progress.unreleased_elsewhere));
        let (mut positions, mut unread) = (body.progress.positions.take().unwrap_or_default(), Vec::new());
        if descends && former_filters.is_none() {
            unread = std::mem::take(&mut positions).parts;
        }
        session.inherit(positions, true);
        let own_parts = session.positions().map_or(&[][..], SessionCatchUpPositions::parts);
        let not_needed = Vec::from_iter(unread.iter().flat_map(|part| part.not_covered_by(own_parts)));
        session.forget_delivered(&version, &body, &ancestry.version);
        state.note_record_unsaved();
        drop(state);
        cluster.inspect(|it| it.handovers.release_live_origins(client.id(), not_needed));
        let was_subscribed = |topic: Option<&str>| {
            former_filters.as_ref().is_none_or(|filters| {
                topic
                    .and_then(|it| Topic::new(it).ok())
                    .is_some_and(|topic| filters.iter().any(|it| it.matches(topic)))
            })
        };
        let is_known = |number: u64, publish: Option<PublishId>, topic: Option<&str>| {
            let is_sent_here = |publish: PublishId| {
                let is_later = |fresh: SessionRecoveryPoint| {
                    !(1..=fresh.last).contains(&number) && fresh.restored_on != Some(publish.origin)
                };
                let is_earlier = had_below.get(&publish.origin).is_some_and(|below| publish.number < *below);
                descends && (is_earlier || ancestry.fresh.is_some_and(is_later))
            };
            ancestry.version.dot(number).is_some_and(|dot| version.has_had(dot))
                || publish.is_some_and(is_sent_here) && was_subscribed(topic)
        };
        body.runs.retain(|run| !version.has_had_all(&ancestry.version, run.first(), run.last()));
        // The reader has had such a record, or has been told of the gap, and has got later records since.
        let is_passed_record = |queued: &QueuedMessage| {
            !passed.is_empty()
                && queued.message.publish.is_none()
                && Topic::new(queued.message.topic())
                    .is_ok_and(|it| client.lock().record.is_read_only_by(&passed, it))
        };
        let unknown = body.into_undelivered(now).filter_map(|(number, item)| match &item {
            BacklogItem::Loose(queued) if is_passed_record(queued) => None,
            BacklogItem::Loose(queued)
                if is_known(
                    number,
                    queued.message.publish.filter(|_| queued.token.is_none()),
                    Some(queued.message.topic()),
                ) =>
            {
                queued.consume();
                None
            }
            BacklogItem::Stub(stub) if is_known(number, stub.publish, None) => None,
            _ => Some(item),
        });
        self.deliver_merged_messages(client, unknown, batch)?;
        let mut state = client.lock();
        state.session.restore_order();
        let own = state.record.lineage.ancestry.allocate();
        own.fresh = None;
        own.version.merge(&ancestry.version);
        own.notes.will_of = own.notes.will_of.max(ancestry.notes.will_of);
        state.note_record_unsaved();
        self.context.page_backlog(client, &mut state);
        Ok(())
    }

    /// Gives a session the messages from another state of itself. Fails if the session moves or ends meanwhile.
    fn deliver_merged_messages(
        &self,
        client: &Arc<Client>,
        items: impl Iterator<Item = BacklogItem<QueuedMessage>>,
        batch: &mut FlushAndMetricsBatch,
    ) -> Result<(), MalformedSession> {
        let mut items = items.peekable();
        while let Some(item) = items.next() {
            let mut state = client.lock();
            if !state.record.is_here() {
                return Err(MalformedSession); // The next owner knows which messages this session had.
            }
            match item {
                BacklogItem::Stub(first) => {
                    state.session.merge_stale_session_stubs(first.collect_consecutive(&mut items))
                }
                BacklogItem::Loose(queued) => {
                    if !self.delivery.deliver_from_other_node(
                        client,
                        state,
                        &queued,
                        MessageSource::StaleSession,
                        batch,
                    ) {
                        self.shares.pass_on(vec![queued], batch);
                    }
                }
            }
        }
        Ok(())
    }

    /// Replaces the state of an offline session with the snapshot `newer`. Returns a snapshot of the replaced state.
    fn replace_offline_session(
        &self,
        client: &Arc<Client>,
        state: &mut ClientState,
        newer: SessionSnapshot,
    ) -> Result<SessionSnapshot, MalformedSession> {
        let clocks = InstantWallConverter::read();
        let record = SessionRecordSnapshot::read(&newer.head.record)?.into_record()?;
        let (head, mut session, mut ancestry) = self.unpack_snapshot(newer, clocks.now)?;
        session.randomize_packet_id_skip(getrandom::u64().unwrap_or_default());
        let older = state.export(client, &mut SessionCatchUpRange::default(), &[], clocks.now);
        let had_below = std::mem::take(&mut ancestry.notes.had_below);
        // Keep the existing notes about changes of subscriptions, because those are merged already.
        ancestry.notes = older.ancestry.notes.clone();
        ancestry.notes.had_below = had_below;
        ancestry.version.fork();
        (ancestry.fresh, ancestry.shares_claim) = (None, older.ancestry.shares_claim);
        session.keep_passed_over(&mut state.session, ancestry.includes(&older.ancestry));
        state.session = session;
        state.record.lineage = record.lineage;
        *state.record.lineage.ancestry.allocate() = ancestry;
        state.save_state.iter_mut().for_each(|saving| saving.messages.begin_anew());
        self.sessions.end_will(client, state);
        state.record.expiry = record.expiry.min(self.context.max_expiry(client.id()));
        self.sessions.cancel_timer(state.record.timers.allocate().expiry.take());
        let ends = head.ends_ms.map_or(clocks.now + state.record.expiry, |at| clocks.to_future_instant(at));
        self.sessions.set_expiry_timer_at(client, state, ends);
        self.install_will(client, state, &head, clocks.now, clocks);
        Ok(older)
    }

    /// Adds and ends subscriptions where the client's last change is in `other`, another state of its session. That
    /// state has this claim and this beginning (`SessionLineage::began`). Returns the sequence number
    /// of the last new route, if there is one.
    fn merge_subscriptions(
        &self,
        client: &Arc<Client>,
        (claim, began): (u64, Option<u64>),
        other: &SessionMergeMetadata,
        subscriptions: HashMap<SubscriptionFilter, MatchOptions>,
        now: Instant,
    ) -> Option<u64> {
        let changing = client.lock_subscription_changes();
        let has_version = other.version.is_known();
        let (own, own_began, ended) = {
            let mut state = client.lock();
            let mut own = SessionMergeMetadata::clone(&state.record.lineage.ancestry);
            if state.session_awareness() == ClientSessionAwareness::Unknown {
                demote_if_unconfirmed(&state.record, &mut own);
                state.record.lineage.ancestry.allocate().notes = own.notes.clone();
            }
            // If `other` began later, while this session was unreachable, it lacks filters that the client never ended.
            let is_new = began > state.record.lineage.began;
            let is_ended = |filter: &&SubscriptionFilter| {
                has_version
                    && (!is_new || other.notes.changed.contains_key(filter))
                    && !subscriptions.contains_key(filter)
                    && other.rank_of(filter) > own.rank_of(filter)
            };
            let ended: Vec<_> = state.record.subscriptions.keys().filter(is_ended).cloned().collect();
            (own, state.record.lineage.began, ended)
        };
        for filter in &ended {
            self.routing.drop_subscription(client, filter, now).ok();
        }
        self.routing.remove_interest(&ended, now);
        let mut added = Vec::new();
        let refuses = self.permissions.access().refuses_wide_subscriptions();
        for (filter, subscription) in subscriptions {
            let unknown = SessionRecencyRank { connected: claim, changes: u64::MAX };
            let is_older =
                (if has_version { other.rank_of(&filter) } else { unknown }) <= own.rank_of(&filter);
            let is_unknown = began.is_some() && own_began > began && !own.notes.changed.contains_key(&filter)
                || other.has_inherited(&filter, &own);
            if is_older && (!is_unknown || client.lock().record.subscriptions.contains_key(&filter)) {
                continue;
            }
            let restricted =
                self.routing.read_restriction_reason(client, &filter, subscription.qos).is_some();
            let subscription = MatchOptions { restricted, ..subscription };
            let mut state = client.lock();
            let record = &mut state.record;
            let former = record.subscriptions.get(&filter).copied();
            // The client was granted the subscription, so `max_subscriptions` does not apply.
            if record.ended || former == Some(subscription) || (restricted && refuses) {
                continue;
            }
            record.subscriptions.insert(filter.clone(), subscription);
            let is_connected = state.attachment.is_some();
            drop(state);
            self.routing.route(&filter, Subscriber(client.clone()), subscription, is_connected);
            added.extend(former.is_none().then_some(filter));
        }
        let mut state = client.lock();
        if has_version {
            state.record.lineage.ancestry.allocate().merge_subscription_changes(other);
        }
        state.note_record_unsaved();
        drop(state);
        let cluster = self.context.cluster().filter(|_| !added.is_empty());
        let routed_by = cluster.map(|cluster| cluster.sets.add_subscriber_routes(&added, &added, true, now));
        drop(changing);
        if !added.is_empty() || !ended.is_empty() {
            let (added_count, ended_count) = (added.len(), ended.len());
            tracing::debug!(
                client = client.id(),
                added_count,
                ended_count,
                "subscriptions of a stale session merged"
            );
            added.extend(ended);
            self.system.announce_subscriptions(client, &added, now);
        }
        routed_by
    }
}

/// Gives a session the lowest priority in a merge if its client may never have learned of it, and has not subscribed.
fn demote_if_unconfirmed(record: &SessionRecord, ancestry: &mut SessionMergeMetadata) {
    if record.is_new_session_unconfirmed() && record.subscriptions.is_empty() {
        let lowest = SessionRecencyRank { connected: 1, changes: 0 };
        (ancestry.version.rank, ancestry.notes.since) = (lowest, Some(lowest));
    }
}

/// Merges the replay positions in histories from another state of the client's session.
fn merge_replay_positions(client: &Client, others: SessionReplays) {
    if !others.is_empty() {
        let mut state = client.lock();
        state.record.merge_readings(others);
        state.note_record_unsaved();
        state.wake_for_history_replay();
    }
}
