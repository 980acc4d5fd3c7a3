//! Messages of shared subscriptions that wait with members without a connection. They go to connected members as soon
//! as there are any, on this node or another.
//!
//! While no member is connected, new messages wait with one of them, in order.

use std::collections::{HashMap, HashSet};
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_mqtt::codec::packet::QoS;
use rumormq_mqtt::topic::SubscriptionFilter;
use rumormq_router::{PeerGroupMembers, ShareGroup, ShareMember};

use super::ShareGroups;
use crate::broker::client::{Client, Subscriber};
use crate::broker::context::FlushAndMetricsBatch;

/// The groups that have gained a connected member, and may still have messages in the sessions of offline members.
#[derive(Debug, Default)]
pub(crate) struct OfflineMemberSearches(Mutex<HashMap<SubscriptionFilter, OfflineMemberSearch>>);

#[derive(Clone, Copy, Debug)]
struct OfflineMemberSearch {
    /// When the search of the group began, or last found messages.
    since: Instant,
    next: Instant,
}

/// The result of a search for a group's messages in the sessions of its offline members.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum OfflineMemberSearchResult {
    /// No member without a connection has messages, or there is no connected member to take them.
    Nothing,
    /// Connected members were given messages, or will get them when they have room.
    Some,
    /// The connected members cannot be reached.
    Unreachable,
}

/// The time between two searches of a group's offline members for waiting messages.
const OFFLINE_MEMBER_SEARCH_EVERY: Duration = Duration::from_secs(1);
/// The search of a group's offline members ends when it has moved no message for this long. It needs a limit, because a
/// node that is down may count for days as having connected members.
const OFFLINE_MEMBER_SEARCH_TIMEOUT: Duration = Duration::from_secs(30);

impl OfflineMemberSearches {
    /// Has the next tick search this group's offline members for waiting messages.
    pub fn note(&self, share: &SubscriptionFilter, now: Instant) {
        self.0.lock().insert(share.clone(), OfflineMemberSearch { since: now, next: now });
    }

    fn take_due(&self, now: Instant) -> Vec<(SubscriptionFilter, OfflineMemberSearch)> {
        let mut groups = self.0.lock();
        if groups.is_empty() {
            return Vec::new();
        }
        groups.extract_if(|_, search| search.next <= now).collect()
    }

    fn reschedule_search(&self, share: SubscriptionFilter, since: Instant, now: Instant) {
        if now.saturating_duration_since(since) < OFFLINE_MEMBER_SEARCH_TIMEOUT {
            self.0
                .lock()
                .entry(share)
                .or_insert(OfflineMemberSearch { since, next: now + OFFLINE_MEMBER_SEARCH_EVERY });
        }
    }
}

impl ShareGroups {
    /// Gives messages that wait with members without a connection to connected members. Call this when a member of
    /// these shared subscriptions has connected.
    pub(crate) fn reassign_from_offline_members(
        &self,
        shares: &[SubscriptionFilter],
        batch: &mut FlushAndMetricsBatch,
    ) {
        for share in shares {
            self.search_offline_members(share.clone(), batch.now, batch);
            match share.queue() {
                Some(_) => self.queues.note_worker_connected(share),
                None => self.group(share).into_iter().for_each(|group| self.crowded.note(&group, batch.now)),
            }
            self.context.cluster().inspect(|cluster| cluster.shared.note_room(share));
        }
    }

    /// Notes that a session has got shared messages from another node, while members may be connected elsewhere.
    pub(crate) fn note_moved_messages(&self, client: &Client, now: Instant) {
        let shares = client.lock().session.shares();
        shares.iter().for_each(|share| self.held.note(share, now));
    }

    /// Moves messages from offline to connected members, in the groups whose next search is due.
    pub(crate) fn run_due_offline_member_searches(&self, batch: &mut FlushAndMetricsBatch) {
        for (share, search) in self.held.take_due(batch.now) {
            self.search_offline_members(share, search.since, batch);
        }
    }

    fn search_offline_members(
        &self,
        share: SubscriptionFilter,
        since: Instant,
        batch: &mut FlushAndMetricsBatch,
    ) {
        match self.move_offline_members_messages(&share, batch) {
            OfflineMemberSearchResult::Nothing => {}
            OfflineMemberSearchResult::Some => self.held.reschedule_search(share, batch.now, batch.now),
            OfflineMemberSearchResult::Unreachable => self.held.reschedule_search(share, since, batch.now),
        }
    }

    fn move_offline_members_messages(
        &self,
        share: &SubscriptionFilter,
        batch: &mut FlushAndMetricsBatch,
    ) -> OfflineMemberSearchResult {
        let Some(group) = self.group(share).filter(|group| !group.offline.is_empty()) else {
            return OfflineMemberSearchResult::Nothing;
        };
        let is_connected = |peer: &PeerGroupMembers| peer.members.connected > 0;
        if group.connected.is_empty() && !group.peers().iter().any(is_connected) {
            return OfflineMemberSearchResult::Nothing;
        }
        let of = HashSet::from([share.clone()]);
        let mut found = OfflineMemberSearchResult::Nothing;
        // The member that disconnected last has the oldest messages.
        for member in group.offline.iter().rev() {
            if !member.subscriber.lock().session.has_transferable_messages(share) {
                continue;
            }
            // Stop if no connected member can take messages: the next offline member's newer ones must not overtake.
            if !self.connected_member_has_room(&group) {
                return if group.connected.is_empty() {
                    OfflineMemberSearchResult::Unreachable
                } else {
                    OfflineMemberSearchResult::Some
                };
            }
            // The client may have got the messages from a replica on the claiming node. Only the merge can tell.
            let cluster = self.context.cluster();
            let claim = cluster.and_then(|it| it.sets.owner_elsewhere(member.subscriber.id()));
            let may_merge = cluster.is_some_and(|cluster| {
                cluster.context.expects_member_changes()
                    || claim.as_ref().is_some_and(|it| cluster.context.has_way_to(&it.owner))
            });
            let mut state = member.subscriber.lock();
            found = OfflineMemberSearchResult::Some;
            // The member may have connected meanwhile, or its session may be moving to or from another node.
            // A snapshot may still arrive after its move has timed out.
            let is_here = state.epoch > 0
                && state.record.is_here()
                && !may_merge
                && !(claim.is_some() && state.record.was_shipped);
            if state.attachment.is_none() && is_here {
                let taken = state.session.take_shared(&of);
                state.note_unsaved();
                drop(state);
                self.pass_on(taken, batch);
                // Messages that no connected member may read have returned to this member.
                if group.is_any_member_read_restricted()
                    && member.subscriber.lock().session.has_transferable_messages(share)
                {
                    return OfflineMemberSearchResult::Unreachable;
                }
            }
        }
        found
    }

    /// Returns whether a connected member can take messages now.
    fn connected_member_has_room(&self, group: &ShareGroup<Subscriber>) -> bool {
        let is_ready = |member: &ShareMember<Subscriber>| {
            member.subscriber.lock().session.is_ready_for(QoS::AtLeastOnce)
        };
        match group.connected.is_empty() {
            true => self.is_connected_elsewhere(group),
            false => group.connected.iter().any(is_ready),
        }
    }
}
