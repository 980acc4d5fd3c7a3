//! The notes of a session that may have a twin: a stale session on a node that could not be reached.
//!
//! The twin may have publishes that this session has had, so this one notes their names. If the twin has notes, too, they
//! tell which publishes the client has got from it. These are not sent again. The twin has also sent publishes under packet
//! identifiers of its own. The client still holds the identifiers of those with QoS 2. Until they are released, it would
//! take a new publish under such an identifier for the old one.

use std::collections::BTreeSet;

use rumormq_custody::SessionCatchUpPositions;
use rumormq_mqtt::codec::packet::{PacketId, ReasonCode};
use rumormq_mqtt::message::PublishId;
use rumormq_storage::backlog::{MessageRun, PublishSet};

use super::Session;
use super::ahead::PublishesAhead;
use super::seen_publishes::SeenPublishes;

/// The state of a session that has been on other nodes, or is ahead of a stream. Most sessions have none.
#[derive(Debug, Default)]
pub(super) struct MovedSessionState {
    pub positions: SessionCatchUpPositions,
    pub ahead: PublishesAhead,
    /// The publishes that the session has had. They are noted while they may come a second time.
    seen: Option<SeenPublishes>,
    /// The identifiers under which a twin has sent QoS 2 publishes. PUBREL is sent, and PUBCOMP is awaited.
    unreleased: BTreeSet<PacketId>,
}

impl MovedSessionState {
    pub fn has_only_seen_publishes(&self) -> bool {
        self.positions.is_empty() && self.unreleased.is_empty() && self.ahead.is_empty()
    }
}

impl Session {
    /// Notes the names of the publishes that the session has and gets from now on. If there is no room for all, the
    /// first ones are noted.
    pub fn start_tracking_publish_ids(&mut self) {
        if self.seen().is_none() {
            self.add_seen_publishes(&self.publishes());
        }
    }

    /// Notes that there is no stale session.
    pub fn stop_tracking_publish_ids(&mut self) {
        self.elsewhere.iter_mut().for_each(|elsewhere| elsewhere.seen = None);
        self.drop_moved_state_if_empty();
    }

    /// Notes publishes that the client has got from a stale session. They are not sent again.
    pub fn note_delivered(&mut self, publishes: &PublishSet) {
        if publishes.is_empty() {
            return;
        }
        let is_delivered =
            |publish: Option<PublishId>| publish.is_some_and(|publish| publishes.contains(publish));
        // A message for a shared subscription came to this session alone.
        self.take_queued_if(|queued| queued.token.is_none() && is_delivered(queued.message.publish));
        if let Some(queue) = self.queue.if_allocated() {
            queue.backlog.retain_stubs(|_| true, |stub| !is_delivered(stub.publish));
        }
        self.elsewhere.iter_mut().flat_map(|it| &mut it.seen).for_each(|seen| seen.add(publishes));
    }

    /// Returns whether there may be a stale session.
    pub fn expects_stale_session(&self) -> bool {
        self.seen().is_some()
    }

    /// Returns the noted names if a stale session may turn up.
    pub(super) fn seen(&self) -> Option<&SeenPublishes> {
        self.elsewhere.as_ref()?.seen.as_ref()
    }

    /// Notes names that came with the session.
    pub(super) fn add_seen_publishes(&mut self, names: &PublishSet) {
        self.elsewhere.get_or_insert_default().seen.get_or_insert_default().add(names);
    }

    /// Notes that the session has had a publish, or that No Local has withheld it.
    #[inline(always)]
    pub fn note(&mut self, publish: Option<PublishId>) {
        if let (Some(seen), Some(publish)) =
            (self.elsewhere.as_mut().and_then(|it| it.seen.as_mut()), publish)
        {
            seen.insert(publish);
        }
    }

    pub(super) fn has_had(&self, publish: PublishId) -> bool {
        self.seen().is_some_and(|seen| seen.contains(publish))
    }

    /// Returns the names of the messages that the session has, without those of shared subscriptions.
    pub(super) fn publishes(&self) -> PublishSet {
        let plain = self.kept().filter(|queued| queued.token.is_none());
        let mut publishes: PublishSet = plain.filter_map(|queued| queued.message.publish).collect();
        let sealed = self.queue.unloaded_from(0).flat_map(MessageRun::publishes);
        sealed.for_each(|(_, origin, numbers)| _ = publishes.insert_range(origin, numbers));
        publishes
    }

    /// Releases identifiers under which a stale session has sent QoS 2 publishes, because the client may hold them.
    /// Identifiers that this session uses already are its own, and stay.
    pub fn release_stale_session_ids(&mut self, ids: Vec<PacketId>) {
        for id in ids {
            if self.window.get(id).is_none() {
                self.elsewhere.get_or_insert_default().unreleased.insert(id);
                self.send_pubrel(id, ReasonCode::Success);
            }
        }
    }

    /// Avoids the packet identifiers that another node may have used since this session was there, because that node
    /// cannot be asked.
    pub fn skip_possibly_used_packet_ids(&mut self) {
        self.window.schedule_id_skip();
    }

    /// Lets the identifiers that follow the avoided ones depend on `random`, because another holding may avoid the same.
    pub fn randomize_packet_id_skip(&mut self, random: u64) {
        self.window.randomize_id_skip(random);
    }

    pub(super) fn unreleased_stale_session_ids(&self) -> impl Iterator<Item = PacketId> {
        self.elsewhere.iter().flat_map(|elsewhere| &elsewhere.unreleased).copied()
    }

    /// Releases the identifiers of other copies again, because a connection has opened.
    pub(super) fn resend_stale_session_pubrels(&mut self) {
        let ids: Vec<PacketId> = self.unreleased_stale_session_ids().collect();
        ids.into_iter().for_each(|id| self.send_pubrel(id, ReasonCode::Success));
    }

    /// Forgets an identifier of a stale session. The client has released it, or this session sends its next message
    /// under it.
    pub(super) fn forget_stale_session_id(&mut self, id: PacketId) {
        if self.elsewhere.as_mut().is_some_and(|elsewhere| elsewhere.unreleased.remove(&id)) {
            self.drop_moved_state_if_empty();
        }
    }

    /// Returns whether its notes, if it has any, follow from its messages.
    pub(super) fn has_seen_only_queued(&self) -> bool {
        self.may_save_without_new() && self.seen().is_none_or(|seen| seen.names() == self.publishes())
    }

    pub(super) fn drop_moved_state_if_empty(&mut self) {
        self.elsewhere.take_if(|it| it.seen.is_none() && it.has_only_seen_publishes());
    }
}
