//! A session and its [positions](SessionCatchUpPositions): the messages that it passes over while it is behind, and those that it reads.

use std::collections::BTreeSet;
use std::time::Instant;

use rumormq_custody::{
    FinishedCatchUpRange, PublishArrivalVerdict, SessionCatchUpPositions, SessionCatchUpRange,
};
use rumormq_mqtt::codec::packet::QoS;
use rumormq_mqtt::message::{PublishId, QueuedMessage};
use rumormq_storage::backlog::PublishSet;
use serde::{Deserialize, Serialize};

use super::frames::PublishFrames;
use super::{DeliveryOptions, Session, SessionDeliveryOutcome};

/// The way by which a message arrives.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MessageSource {
    /// The stream of its origin to this node, or a publisher on this node.
    Route,
    /// The early copy of an urgent publish, which its stream brings again.
    Ahead,
    /// A reply to a read.
    Reader,
    /// A stale session.
    StaleSession,
}

/// The positions of a session as they are stored and moved.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PortableSessionPositions {
    /// The publishes that the session has still to read.
    pub parts: Vec<SessionCatchUpRange>,
    had: Vec<(u64, u64)>,
    /// The numbers of further publishes that the session has had, by origin. This release writes only the urgent ones that the
    /// session has taken ahead.
    seen: Vec<(u64, Vec<u64>)>,
    /// See [`Session::skip_possibly_used_packet_ids`].
    avoids_ids: bool,
}

impl PortableSessionPositions {
    /// Returns the origins in which the session is not behind, each with the number below which it has had all publishes.
    pub fn complete_below(&self) -> Vec<(u64, u64)> {
        let is_behind = |origin| self.parts.iter().any(|part| part.after.contains_key(origin));
        self.had.iter().filter(|(origin, _)| !is_behind(origin)).copied().collect()
    }

    /// Returns whether the session reads an origin, or has read it.
    pub fn knows(&self, origin: u64) -> bool {
        self.had.iter().any(|it| it.0 == origin) || self.parts.iter().any(|it| it.after.contains_key(&origin))
    }

    /// Lets a session that is behind read further origins. `others` is given those that it knows.
    pub fn meet(&mut self, others: impl FnOnce(&BTreeSet<u64>) -> Vec<u64>) {
        if !self.parts.is_empty() {
            let behind = self.parts.iter().flat_map(|part| part.after.keys().copied());
            for origin in others(&behind.chain(self.had.iter().map(|(origin, _)| *origin)).collect()) {
                self.parts.iter_mut().for_each(|part| part.meet(origin));
            }
        }
    }
}

impl Session {
    /// Returns the positions, unless the session is with its node in all streams.
    pub fn positions(&self) -> Option<&SessionCatchUpPositions> {
        self.elsewhere.as_ref().map(|it| &it.positions).filter(|positions| !positions.is_empty())
    }

    /// Calls `change` with the positions, if there are any.
    pub fn with_positions<T>(&mut self, change: impl FnOnce(&mut SessionCatchUpPositions) -> T) -> Option<T> {
        let changed =
            self.elsewhere.as_mut().map(|it| &mut it.positions).filter(|it| !it.is_empty()).map(change);
        self.drop_moved_state_if_empty();
        changed
    }

    /// Handles a message that the session has had already or passes over. Returns `None` if the session gets it now.
    #[cold]
    pub(super) fn intercept_seen_or_skipped(
        &mut self,
        source: MessageSource,
        frames: &mut PublishFrames<'_>,
        qos: QoS,
        delivery: &DeliveryOptions<'_>,
    ) -> Option<SessionDeliveryOutcome> {
        // A message for a group came to this session alone, so the session cannot have had it through another
        // subscription.
        if frames.application().qos == QoS::AtMostOnce || delivery.token.is_some() {
            return None;
        }
        let publish = frames.publish()?;
        let verdict = self.classify_arrival(publish);
        let is_last_copy =
            source == MessageSource::Route && self.positions().is_none_or(|it| !it.is_behind(publish.origin));
        let was_ahead = self.has_taken_ahead(publish, is_last_copy);
        match (source, verdict, qos) {
            _ if was_ahead || self.has_had(publish) => Some(SessionDeliveryOutcome::Known),
            // A copy with QoS 0 waits for nothing, and nothing is read for it.
            (MessageSource::Route, PublishArrivalVerdict::Has, _)
            | (MessageSource::Reader, _, QoS::AtMostOnce) => Some(SessionDeliveryOutcome::Known),
            (
                MessageSource::Route,
                PublishArrivalVerdict::PassesOver,
                QoS::AtLeastOnce | QoS::ExactlyOnce,
            ) => {
                let queued =
                    QueuedMessage::new(frames.message().clone(), qos, delivery.retain, delivery.identifiers);
                self.with_positions(|positions| positions.remember(publish, queued));
                Some(SessionDeliveryOutcome::PassedOver)
            }
            _ => None,
        }
    }

    /// Ends the reading in an origin, and queues the messages that have overtaken the last reply. Returns the parts that
    /// are not needed any more.
    pub fn catch_up(&mut self, origin: u64, now: Instant) -> Vec<FinishedCatchUpRange> {
        let (overtaken, not_needed) = self.with_positions(|it| it.catch_up(origin)).unwrap_or_default();
        overtaken.into_iter().for_each(|queued| self.enqueue_unless_duplicate(queued));
        self.send_waiting_messages(now);
        not_needed
    }

    /// Adds the messages that arrived here while the session was moving, and that it does not have. They are in the
    /// queue of `other`. The queue may then have up to twice the messages and bytes that the limits allow. `claim` is
    /// that of the last owner: the session reads what the streams to that node have, too.
    pub fn absorb(&mut self, mut other: Session, claim: u64) {
        self.keep_declined(&other);
        let known = self.publishes();
        let is_read = |session: &Session, publish: PublishId| {
            let mut parts = session.positions().into_iter().flat_map(SessionCatchUpPositions::parts);
            parts.any(|part| part.claim == claim && part.after.contains_key(&publish.origin))
        };
        let mut has_added = false;
        for queued in other.take_queued_if(|_| true) {
            // A message for a shared subscription went to this session only, even if its other subscriptions match it
            // as well.
            let publish = queued.message.publish.filter(|_| queued.token.is_none());
            if publish.is_none_or(|it| {
                !known.contains(it)
                    && self.classify_arrival(it) != PublishArrivalVerdict::Has
                    && !is_read(self, it)
            }) {
                has_added |= publish.is_some();
                self.enqueue_unless_duplicate(queued);
            }
        }
        // The last owner may have dropped a message for lack of room, and have kept later ones.
        if has_added {
            self.restore_order();
        }
    }

    /// Completes the session's arrival. The session has [absorbed](Session::absorb) everything that the origins had
    /// sent here, except those in `missing`. Messages that are still on their way from these may have reached the
    /// session elsewhere.
    pub fn finish_arrival(&mut self, missing: &[u64]) {
        if !missing.is_empty() {
            self.start_tracking_publish_ids();
        }
        self.elsewhere.iter_mut().for_each(|elsewhere| elsewhere.positions.finish_arrival(missing));
        self.drop_moved_state_if_empty();
    }

    /// Notes origins that may have sent publishes to the session's former owners, if it is behind. With `only_unknown`,
    /// those are left out of which its last owner has told.
    pub fn meet_origins(&mut self, origins: &[u64], only_unknown: bool) {
        self.with_positions(|positions| {
            let known = if only_unknown { positions.origins() } else { Default::default() };
            origins
                .iter()
                .filter(|origin| !known.contains(origin))
                .for_each(|origin| positions.meet(*origin));
        });
    }

    /// Returns the positions for the next owner. See [`SessionCatchUpPositions::export`].
    pub fn export_positions(
        &self,
        own: &mut SessionCatchUpRange,
        reached: &[(u64, u64)],
    ) -> PortableSessionPositions {
        let (parts, had) =
            self.positions().unwrap_or(&SessionCatchUpPositions::default()).export(own, reached);
        PortableSessionPositions {
            parts,
            had,
            seen: self.elsewhere.as_ref().map(|it| it.ahead.export()).unwrap_or_default(),
            avoids_ids: self.window.has_id_skip_pending(),
        }
    }

    /// Returns the positions that this owner needs after a restart, if it needs any.
    pub(super) fn saved_positions(&self) -> Option<PortableSessionPositions> {
        let has_any =
            self.positions().is_some() || self.elsewhere.as_ref().is_some_and(|it| !it.ahead.is_empty());
        has_any.then(|| self.export_positions(&mut SessionCatchUpRange::default(), &[]))
    }

    /// Notes that the session continues from the replica of a lost node. `own` is the part of that node. It may have
    /// used packet identifiers that the replica does not know.
    pub fn continue_from_replica(&mut self, own: &mut SessionCatchUpRange) {
        self.skip_possibly_used_packet_ids();
        self.inherit(self.export_positions(own, &[]), false);
    }

    /// Adds the positions that came with the session, or with a stale session if `is_stale` is set. Of those, only the
    /// parts count: what that one has had is merged by its names.
    pub fn inherit(
        &mut self,
        PortableSessionPositions { parts, had, seen, avoids_ids }: PortableSessionPositions,
        is_stale: bool,
    ) {
        if avoids_ids && !is_stale {
            self.skip_possibly_used_packet_ids();
        }
        let seen = seen.into_iter().flat_map(|(origin, numbers)| {
            numbers.into_iter().map(move |number| PublishId { origin, number })
        });
        let (urgent, seen): (Vec<_>, Vec<_>) = seen.filter(|_| !is_stale).partition(|it| it.is_urgent());
        urgent.into_iter().for_each(|it| self.elsewhere.get_or_insert_default().ahead.insert(it));
        let seen = PublishSet::from_iter(seen);
        if !seen.is_empty() {
            self.start_tracking_publish_ids();
            self.add_seen_publishes(&seen);
        }
        self.elsewhere
            .get_or_insert_default()
            .positions
            .import(parts, if is_stale { Vec::new() } else { had });
        self.drop_moved_state_if_empty();
    }

    /// Takes over what the holding `former` has passed over. See [`SessionCatchUpPositions::keep_passed_over`].
    pub fn keep_passed_over(&mut self, former: &mut Session, descends: bool) {
        self.keep_declined(former);
        if let Some(former) = former.with_positions(std::mem::take) {
            self.elsewhere.get_or_insert_default().positions.keep_passed_over(former, descends);
            self.drop_moved_state_if_empty();
        }
    }

    /// Queues a message that has waited elsewhere, whatever the limits say.
    pub(super) fn enqueue_unless_duplicate(&mut self, queued: QueuedMessage) {
        let publish = queued.message.publish.filter(|_| queued.token.is_none());
        let is_further_copy = self.queue.loose().back().is_some_and(|last| {
            last.message.publish == publish
                && [last, &queued].iter().all(|it| it.token.is_none() && it.identifiers().len() == 1)
                && last.identifiers() < queued.identifiers()
        });
        if is_further_copy || publish.is_none_or(|it| !self.has_taken_ahead(it, false) && !self.has_had(it)) {
            self.note(publish);
            // Until now the message belonged to another session, so its number on disk does not count.
            self.force_enqueue_copies(queued.saved_as(0));
        }
    }

    fn classify_arrival(&self, publish: PublishId) -> PublishArrivalVerdict {
        self.positions().map_or(PublishArrivalVerdict::Takes, |positions| positions.judge(publish))
    }
}
