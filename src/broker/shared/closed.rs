//! Groups whose last member has ended its session with DISCONNECT.
//!
//! That member has chosen the group's end (MQTT 5.0, 4.8.2). The messages in its session, and those on their way to it, end as
//! those of its other subscriptions do. They are no loss.

use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_machine::clock;
use rumormq_machine::expiring_map::{ExpiringMap, WhenFull};
use rumormq_mqtt::topic::SubscriptionFilter;
use rumormq_storage::backlog::{BacklogRemovalReason, LossReason, NoLongerOwedReason};

use super::ShareGroups;
use crate::broker::client::ClientState;

/// The most closed groups that are remembered, and for how long. Messages for a forgotten group are reported as lost.
const CLOSED_GROUPS_CAPACITY_AND_TTL: (usize, Duration) = (1000, Duration::from_secs(10));

pub(super) struct CleanlyEndedGroups(Mutex<ExpiringMap<SubscriptionFilter, ()>>);

impl Default for CleanlyEndedGroups {
    fn default() -> CleanlyEndedGroups {
        CleanlyEndedGroups(Mutex::new(ExpiringMap::new(
            CLOSED_GROUPS_CAPACITY_AND_TTL.0,
            WhenFull::ReplaceEarliest,
        )))
    }
}

impl ShareGroups {
    /// Marks a group as closed if the ending session is its last member and the client has sent DISCONNECT
    /// (`is_chosen`). Call this before the session leaves its groups.
    pub(crate) fn note_leaving(&self, state: &ClientState, is_chosen: bool) {
        for group in state.record.subscriptions.keys().filter_map(|it| self.group(it)) {
            let (mut closed, now) = (self.closed.0.lock(), clock::now());
            if is_chosen && !group.is_queue() && group.members().total() <= 1 && group.peers().is_empty() {
                closed.insert((*group.share).clone(), (), now + CLOSED_GROUPS_CAPACITY_AND_TTL.1, now);
            } else {
                closed.remove(&*group.share);
            }
        }
    }

    /// Returns a group that `is_it` accepts, among those whose last member has recently left with DISCONNECT.
    pub(super) fn find_cleanly_ended_group(
        &self,
        is_it: impl Fn(&SubscriptionFilter) -> bool,
        now: Instant,
    ) -> Option<SubscriptionFilter> {
        self.closed.0.lock().iter(now).map(|it| it.0).find(|it| is_it(it)).cloned()
    }

    /// Returns how to account for an unacknowledged message that no other member can get: as a regular end if the
    /// group's last member has left with DISCONNECT, otherwise as a possible loss.
    pub(crate) fn drop_outcome_without_member(&self, share: &SubscriptionFilter) -> BacklogRemovalReason {
        match self.closed.0.lock().get(share, clock::now()) {
            Some(()) => BacklogRemovalReason::End(NoLongerOwedReason::SessionEnded),
            None => BacklogRemovalReason::PossibleLoss(LossReason::NoMember),
        }
    }
}
