//! Relates a session to its other holdings: on nodes that could not be reached, on disks and in copies.

use std::collections::{BTreeMap, HashMap};
use std::time::Instant;

use serde::{Deserialize, Serialize};

use crate::router::MatchOptions;
use crate::session::Session;
use crate::session::version::{Rank, Version};
use crate::sparse::{Empty, Sparse};
use crate::thin::ThinSort;
use crate::topic::SubscriptionFilter;

/// Most changes of subscriptions that are noted.
const CHANGED_MAX: usize = 1000;
/// Most ended subscriptions that a merged session remembers when its notes have ended.
const ENDED_MAX: usize = 16;

/// The relation of a session to its other holdings.
#[derive(Clone, Debug, Default)]
pub struct Lineage {
    /// The stamp of the claim with which the client was last told that it has no session. `None` if it is not known.
    pub began: Option<u64>,
    /// Whether the client may not know that this session is new: it has not subscribed since.
    pub unconfirmed: bool,
    /// A session that ends with its connection needs none.
    pub ancestry: Sparse<Ancestry>,
}

/// The facts by which two holdings are merged.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Ancestry {
    pub version: Version,
    pub notes: ForkNotes,
    /// Set for a holding that comes from a disk or a copy, and has met neither its client nor a holding from
    /// another node.
    pub fresh: Option<Fresh>,
    /// Whether the client has connected to this holding. Only then does its rank grow.
    #[serde(skip)]
    pub is_served: bool,
    /// Whether the holding has its claim from a disk or a copy. A twin with the same claim may have further messages.
    #[serde(skip)]
    pub shares_claim: bool,
    /// The number of its last message when it was first sent to another node, if it was.
    #[serde(skip)]
    pub first_shipped: u64,
}

/// The notes of a holding that may have a twin.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct ForkNotes {
    /// The rank from which on changes of subscriptions are noted.
    pub since: Option<Rank>,
    /// The filters that the client has subscribed to or unsubscribed from since then, each with the rank of the change.
    ///
    /// A merged session also has the last filters that the client has unsubscribed from before. An old disk may bring the
    /// other session back at any time, and only these tell an ended subscription from one that the session never had.
    pub changed: BTreeMap<SubscriptionFilter, Rank>,
    /// The claim of the last connection whose will is published.
    pub will_of: u64,
    /// For each origin, the number below which the copy that the holding comes from had all publishes.
    pub had_below: BTreeMap<u64, u64>,
}

/// The state of a holding when it came from a disk or a copy. The origins of its later messages send those to the
/// session's owner, too.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Fresh {
    /// The number of its last message at that time.
    pub last: u64,
    /// This node as an origin, if the holding comes from its disk. The node may not know the owner's routes yet.
    pub restored_on: Option<u64>,
    #[serde(skip)]
    pub since: Option<Instant>,
    /// Whether a copy was merged into the holding.
    #[serde(skip)]
    pub is_merged: bool,
}

impl Empty for Ancestry {
    const EMPTY: &'static Ancestry = &Ancestry {
        version: Version::NONE,
        notes: ForkNotes { since: None, changed: BTreeMap::new(), will_of: 0, had_below: BTreeMap::new() },
        fresh: None,
        is_served: false,
        shares_claim: false,
        first_shipped: 0,
    };
}

impl Lineage {
    /// Returns whether the client considers this session to be the continuation of its session with the claim `other`.
    pub fn goes_on_from(&self, other: u64) -> bool {
        self.began.is_some_and(|began| other > began)
    }

    /// Notes that the client has subscribed to a filter, or has unsubscribed.
    pub fn note_changed(&mut self, filter: &SubscriptionFilter, is_subscribed: bool) {
        let Some(Ancestry { version, notes, .. }) = self.ancestry.if_allocated() else { return };
        version.rank.changes += 1;
        if notes.since.is_some() && (notes.changed.len() < CHANGED_MAX || notes.changed.contains_key(filter))
        {
            notes.changed.insert(filter.clone(), version.rank);
        } else if notes.since.is_none() && version.has_merged() {
            notes.changed.insert(filter.clone(), version.rank);
            notes.keep_last(|it| !is_subscribed || it != filter);
        }
    }

    /// Notes that the client has connected with this claim.
    pub fn note_connected(&mut self, claim: u64) {
        let ancestry = self.ancestry.allocate();
        ancestry.version.rank = ancestry.version.rank.max(Rank { connected: claim, changes: 0 });
        (ancestry.fresh, ancestry.is_served, ancestry.shares_claim) = (None, true, false);
    }

    /// Numbers the session's messages, and adds them to its version. Returns whether they begin a line.
    pub fn advance(&mut self, session: &mut Session) -> bool {
        // A session without messages has a line, too. Otherwise any other one would seem to descend from it.
        session.skip_numbers(1);
        let name = || getrandom::u64().unwrap_or_default();
        self.ancestry.allocate().version.advance(session.number_messages(), name)
    }

    /// Begins the notes by which the session can be merged with a twin.
    pub fn begin_notes(&mut self, session: &mut Session) {
        session.note_publishes();
        let Ancestry { version, notes, .. } = self.ancestry.allocate();
        notes.since.get_or_insert(version.rank);
    }

    /// Ends the notes, because the session has no twin. Returns whether any have ended that are stored.
    pub fn end_notes(
        &mut self,
        session: &mut Session,
        subscriptions: &HashMap<SubscriptionFilter, MatchOptions>,
    ) -> bool {
        session.forget_publishes();
        let Some(Ancestry { version, notes, .. }) = self.ancestry.if_allocated() else { return false };
        let had_changes = notes.since.take().is_some() && !notes.changed.is_empty();
        notes.had_below.clear();
        notes.keep_last(|filter| version.has_merged() && !subscriptions.contains_key(filter));
        had_changes
    }
}

impl ForkNotes {
    /// Keeps only the last [`ENDED_MAX`] changes of the filters that `keeps` accepts.
    fn keep_last(&mut self, keeps: impl Fn(&SubscriptionFilter) -> bool) {
        let mut kept: Vec<_> =
            std::mem::take(&mut self.changed).into_iter().filter(|(it, _)| keeps(it)).collect();
        kept.thin_sort_by_key(|(_, rank)| *rank);
        self.changed = kept.into_iter().rev().take(ENDED_MAX).collect();
    }
}

impl Ancestry {
    /// Returns the rank up to which the holding knows all changes of subscriptions, noted or not.
    fn since(&self) -> Rank {
        self.notes.since.unwrap_or(self.version.rank)
    }

    /// Returns whether the holding comes from this node's disk, and has met neither its client nor another holding.
    pub fn is_as_restored(&self) -> bool {
        self.fresh.is_some_and(|fresh| fresh.restored_on.is_some() && !fresh.is_merged)
    }

    /// Returns how recent the holding's knowledge of a filter is.
    pub fn rank_of(&self, filter: &SubscriptionFilter) -> Rank {
        self.notes.changed.get(filter).map_or(self.since(), |changed| self.since().max(*changed))
    }

    /// Returns whether this holding has had all messages that `other` had before it was fresh.
    pub fn includes(&self, other: &Ancestry) -> bool {
        let last = other.fresh.map_or(other.version.last(), |fresh| fresh.last);
        other.version.is_known() && self.version.includes(&other.version, last)
    }

    /// Notes that another holding may go on from an image of this one.
    pub fn note_exported(&mut self) {
        self.version.fork();
        // The image may reach nobody. Only a later message lets the next receiver tell whether it has had this one.
        self.fresh.take_if(|fresh| fresh.last >= self.version.last());
    }

    /// Ends this holding's freshness if `owner` has had an image of it since then. That owner includes this holding, but may
    /// have begun too late for origins to send it the same messages.
    pub fn spoil_if_known_to(&mut self, owner: &Ancestry) {
        let first_later = self.fresh.and_then(|fresh| self.version.dot(fresh.last.saturating_add(1)));
        self.fresh.take_if(|_| first_later.is_some_and(|dot| owner.version.has_had(dot)));
    }

    /// Notes that the subscriptions of `other` are merged into this holding.
    pub fn merge_notes(&mut self, other: &Ancestry) {
        self.notes.since = Some(self.since().max(other.since()));
        for (filter, rank) in &other.notes.changed {
            if *rank > self.rank_of(filter) && self.notes.changed.len() < 2 * CHANGED_MAX {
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
            let mut owner = Ancestry::EMPTY.clone();
            owner.version.advance(5, || 1);
            let fresh = Some(Fresh { last: 5, restored_on: Some(1), since: None, is_merged: false });
            let mut stale = Ancestry { fresh, ..owner.clone() };
            stale.version.fork();
            stale.version.advance(last, || 2);
            stale.note_exported();
            if is_merged {
                owner.version.merge(&stale.version);
            }
            stale.spoil_if_known_to(&owner);
            assert_eq!(stale.fresh.is_some(), is_fresh, "{last} {is_merged}");
        }
    }
}
