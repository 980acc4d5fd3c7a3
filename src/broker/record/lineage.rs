//! Tracks how a session relates to its other *holdings*, so that they can be merged. A holding is one instance of a
//! session: on a node, on a disk or in a replica. Holdings diverge, for example, during a partition.

use std::collections::{BTreeMap, HashMap};
use std::time::Instant;

use rumormq_machine::sparse::{BoxOnWrite, ConstDefault};
use rumormq_mqtt::topic::SubscriptionFilter;
use rumormq_router::MatchOptions;
use rumormq_session::Session;
use rumormq_session::version::{SessionRecencyRank, SessionVersion};
use serde::{Deserialize, Serialize};

/// The most subscription changes that a session records for a later merge.
const MERGE_LOG_FILTER_CHANGES_MAX: usize = 1000;
/// The most unsubscribed filters that a merged session still remembers when it no longer expects another merge.
const UNSUBSCRIBE_TOMBSTONES_MAX: usize = 16;

/// How a session relates to other instances of it on other nodes, on disks and in replicas.
#[derive(Clone, Debug, Default)]
pub struct SessionLineage {
    /// The stamp of the claim with which the client was last told that it has no session. `None` if it is not known.
    pub began: Option<u64>,
    /// Whether the client may not know that this session is new: it has not subscribed since.
    pub unconfirmed: bool,
    /// The data for merging the session with another instance of it. A session that ends with its connection needs
    /// none.
    pub ancestry: BoxOnWrite<SessionMergeMetadata>,
}

/// The data for merging two instances of one session that have diverged, for example during a partition.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct SessionMergeMetadata {
    pub version: SessionVersion,
    pub notes: SessionMergeLog,
    /// Set if the session was recovered from a disk or a replica, until its client connects or it is merged with an
    /// instance from another node.
    pub fresh: Option<SessionRecoveryPoint>,
    /// Whether the client has connected to this instance of the session. Only then do saved changes make it rank higher
    /// in a merge.
    #[serde(skip)]
    pub is_served: bool,
    /// Whether the session's claim was recovered from a disk or a replica. Another instance with the same claim may
    /// have further messages.
    #[serde(skip)]
    pub shares_claim: bool,
    /// The number of the session's last message when the session was first sent to another node; 0 if it never was.
    #[serde(skip)]
    pub first_shipped: u64,
}

/// The changes that a session records while another instance of it may exist, so that the two can be merged.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct SessionMergeLog {
    /// The session's rank (its logical time) when it began to record subscription changes. `None` while it does not
    /// record them.
    pub since: Option<SessionRecencyRank>,
    /// The filters that the client has subscribed to or unsubscribed from while changes were recorded, each with the
    /// rank (logical time) of the change.
    ///
    /// A merged session also keeps the last filters that the client has unsubscribed from earlier. An old disk may
    /// bring the other instance back at any time, and only these filters tell an ended subscription from one that the
    /// session never had.
    pub changed: BTreeMap<SubscriptionFilter, SessionRecencyRank>,
    /// The claim of the last connection whose will is published.
    pub will_of: u64,
    /// For a session recovered from a replica: by origin, the publish number below which that replica had all
    /// publishes.
    pub had_below: BTreeMap<u64, u64>,
}

/// The point at which a session was recovered from a disk or a replica. Messages that it gets later also go from their
/// origins to the session's owner.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct SessionRecoveryPoint {
    /// The number of the session's last message when it was recovered from a disk or a replica.
    pub last: u64,
    /// This node's origin number, if the session was restored from this node's disk. The node may not know the routes
    /// of the session's owner yet.
    pub restored_on: Option<u64>,
    #[serde(skip)]
    pub since: Option<Instant>,
    /// Whether an instance from a replica was merged into the recovered session.
    #[serde(skip)]
    pub is_merged: bool,
}

impl ConstDefault for SessionMergeMetadata {
    const EMPTY: &'static SessionMergeMetadata = &SessionMergeMetadata {
        version: SessionVersion::NONE,
        notes: SessionMergeLog {
            since: None,
            changed: BTreeMap::new(),
            will_of: 0,
            had_below: BTreeMap::new(),
        },
        fresh: None,
        is_served: false,
        shares_claim: false,
        first_shipped: 0,
    };
}

impl SessionLineage {
    /// Returns whether the client considers this session to be the continuation of its session with the claim `other`.
    pub fn continues_claim(&self, other: u64) -> bool {
        self.began.is_some_and(|began| other > began)
    }

    /// Notes that the client has subscribed to a filter, or has unsubscribed.
    pub fn note_subscription_changed(&mut self, filter: &SubscriptionFilter, is_subscribed: bool) {
        let Some(SessionMergeMetadata { version, notes, .. }) = self.ancestry.if_allocated() else { return };
        version.rank.changes += 1;
        if notes.since.is_some()
            && (notes.changed.len() < MERGE_LOG_FILTER_CHANGES_MAX || notes.changed.contains_key(filter))
        {
            notes.changed.insert(filter.clone(), version.rank);
        } else if notes.since.is_none() && version.has_merged() {
            notes.changed.insert(filter.clone(), version.rank);
            notes.retain_latest_changes(|it| !is_subscribed || it != filter);
        }
    }

    /// Notes that the client has connected with this claim.
    pub fn note_connected(&mut self, claim: u64) {
        let ancestry = self.ancestry.allocate();
        ancestry.version.rank =
            ancestry.version.rank.max(SessionRecencyRank { connected: claim, changes: 0 });
        (ancestry.fresh, ancestry.is_served, ancestry.shares_claim) = (None, true, false);
    }

    /// Numbers the session's new messages, and adds them to its version. Returns whether they begin a new branch of the
    /// version's history.
    pub fn advance(&mut self, session: &mut Session) -> bool {
        // Give even an empty session a branch in its version. Otherwise every other instance would seem to descend from
        // it.
        session.mark_numbers_used_up_to(1);
        let name = || getrandom::u64().unwrap_or_default();
        self.ancestry.allocate().version.advance(session.number_messages(), name)
    }

    /// Starts to record received publishes and subscription changes, so that the session can be merged with another
    /// instance of it.
    pub fn start_merge_log(&mut self, session: &mut Session) {
        session.start_tracking_publish_ids();
        let SessionMergeMetadata { version, notes, .. } = self.ancestry.allocate();
        notes.since.get_or_insert(version.rank);
    }

    /// Stops recording changes for a merge, because no other instance of the session exists. Returns whether
    /// subscription changes were recorded, so that the session has to be saved again.
    pub fn stop_merge_log(
        &mut self,
        session: &mut Session,
        subscriptions: &HashMap<SubscriptionFilter, MatchOptions>,
    ) -> bool {
        session.stop_tracking_publish_ids();
        let Some(SessionMergeMetadata { version, notes, .. }) = self.ancestry.if_allocated() else {
            return false;
        };
        let had_changes = notes.since.take().is_some() && !notes.changed.is_empty();
        notes.had_below.clear();
        notes.retain_latest_changes(|filter| version.has_merged() && !subscriptions.contains_key(filter));
        had_changes
    }
}

impl SessionMergeLog {
    /// Keeps only the last [`UNSUBSCRIBE_TOMBSTONES_MAX`] changes of the filters that `keeps` accepts.
    fn retain_latest_changes(&mut self, keeps: impl Fn(&SubscriptionFilter) -> bool) {
        let mut kept: Vec<_> =
            std::mem::take(&mut self.changed).into_iter().filter(|(it, _)| keeps(it)).collect();
        kept.sort_by_key(|(_, rank)| *rank);
        self.changed = kept.into_iter().rev().take(UNSUBSCRIBE_TOMBSTONES_MAX).collect();
    }
}

impl SessionMergeMetadata {
    /// Returns the rank (logical time) up to which this instance of the session reflects all subscription changes,
    /// recorded or not.
    fn complete_up_to_rank(&self) -> SessionRecencyRank {
        self.notes.since.unwrap_or(self.version.rank)
    }

    /// Returns whether the session was restored from this node's disk, and has had neither a connection nor a merge
    /// since.
    pub fn is_untouched_since_restore(&self) -> bool {
        self.fresh.is_some_and(|fresh| fresh.restored_on.is_some() && !fresh.is_merged)
    }

    /// Returns the rank (logical time) as of which this instance of the session knows whether `filter` is subscribed.
    pub fn rank_of(&self, filter: &SubscriptionFilter) -> SessionRecencyRank {
        self.notes
            .changed
            .get(filter)
            .map_or(self.complete_up_to_rank(), |changed| self.complete_up_to_rank().max(*changed))
    }

    /// Returns whether this instance has a subscription only from a merge, which `twin` has not had. Both know the same
    /// changes, and none of them has ended it.
    pub fn has_inherited(&self, filter: &SubscriptionFilter, twin: &SessionMergeMetadata) -> bool {
        self.version.has_merged()
            && self.rank_of(filter) == twin.rank_of(filter)
            && !twin.notes.changed.contains_key(filter)
    }

    /// Returns whether this instance of the session has had all messages of `other`. If `other` was just recovered from
    /// a disk or a replica, only its messages up to the recovery count.
    pub fn includes(&self, other: &SessionMergeMetadata) -> bool {
        let last = other.fresh.map_or(other.version.last(), |fresh| fresh.last);
        other.version.is_known() && self.version.includes(&other.version, last)
    }

    /// Records that a snapshot of the session was exported, from which another node may continue it independently.
    pub fn note_exported(&mut self) {
        self.version.fork();
        // The snapshot may never arrive. Only a message from after the recovery lets the next receiver tell whether it
        // has had this snapshot, so without such a message the session stops counting as freshly recovered.
        self.fresh.take_if(|fresh| fresh.last >= self.version.last());
    }

    /// Stops treating this session as freshly recovered if `owner` has had a snapshot of it from after the recovery.
    /// That owner includes this instance, but may have begun too late for the origins to send it the same messages.
    pub fn clear_recovered_if_known_to(&mut self, owner: &SessionMergeMetadata) {
        let first_later = self.fresh.and_then(|fresh| self.version.dot(fresh.last.saturating_add(1)));
        self.fresh.take_if(|_| first_later.is_some_and(|dot| owner.version.has_had(dot)));
    }

    /// Merges the recorded subscription changes of `other`, another instance of the session. For each filter, the later
    /// change wins.
    pub fn merge_subscription_changes(&mut self, other: &SessionMergeMetadata) {
        self.notes.since = Some(self.complete_up_to_rank().max(other.complete_up_to_rank()));
        for (filter, rank) in &other.notes.changed {
            if *rank > self.rank_of(filter) && self.notes.changed.len() < 2 * MERGE_LOG_FILTER_CHANGES_MAX {
                self.notes.changed.insert(filter.clone(), *rank);
            }
        }
        self.notes.will_of = self.notes.will_of.max(other.notes.will_of);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_second_offer_is_fresh_only_for_an_owner_that_has_certainly_missed_the_first() {
        for (last, is_merged, is_fresh) in [(9, false, true), (9, true, false), (5, true, false)] {
            let mut owner = SessionMergeMetadata::EMPTY.clone();
            owner.version.advance(5, || 1);
            let fresh =
                Some(SessionRecoveryPoint { last: 5, restored_on: Some(1), since: None, is_merged: false });
            let mut stale = SessionMergeMetadata { fresh, ..owner.clone() };
            stale.version.fork();
            stale.version.advance(last, || 2);
            stale.note_exported();
            if is_merged {
                owner.version.merge(&stale.version);
            }
            stale.clear_recovered_if_known_to(&owner);
            assert_eq!(stale.fresh.is_some(), is_fresh, "{last} {is_merged}");
        }
    }

    /// A new session from a partition reaches two nodes, and only one of them has the client's former session.
    #[test]
    fn a_subscription_from_a_merge_reaches_the_twin_unless_the_client_has_ended_it() {
        let filter = SubscriptionFilter::parse("a").expect("a filter");
        let holding = |connected, series| {
            let mut holding = SessionMergeMetadata::EMPTY.clone();
            holding.version.advance(1, || series);
            holding.version.rank = SessionRecencyRank { connected, changes: 0 };
            holding
        };
        let (former, mut twin) = (holding(1, 1), holding(2, 2));
        let mut merged = twin.clone();
        assert!(!merged.has_inherited(&filter, &twin));
        merged.version.merge(&former.version);
        merged.merge_subscription_changes(&former);
        assert!(merged.has_inherited(&filter, &twin));
        twin.notes.changed.insert(filter.clone(), twin.version.rank);
        assert!(!merged.has_inherited(&filter, &twin));
    }
}
