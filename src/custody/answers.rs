//! The answers to the questions of custody, and what a round of them shows. Origins are named by their numbers in the names
//! of publishes.

use std::collections::BTreeSet;

use rumormq_gossip::NodeName;

use super::Answers;
use crate::store::KnownPeer;
use crate::thin::ThinCollect;
use crate::topic::SubscriptionFilter;

/// A node's holdings of another one. It is the answer to the request to take that one over.
#[derive(Clone, Debug, Default)]
pub struct Holdings {
    /// Whether it has still to take over a copy, or to hand sessions back. Then its sessions are not searched.
    pub is_busy: bool,
    /// The origins whose streams to that node its sessions need.
    pub needs: BTreeSet<u64>,
}

/// The answer to a node that has started.
#[derive(Clone, Debug, Default)]
pub struct ReturnAnswer {
    /// Its holdings of the earlier starts.
    pub holdings: Holdings,
    /// Whether all that it answers for is in two places, and the asker can get all retained messages.
    pub is_whole: bool,
    /// The nodes that may have a copy of an earlier start. `None` if it knows no earlier start.
    pub keepers: Option<BTreeSet<NodeName>>,
    /// Whether such a start has waited for the only copy of one before it.
    pub has_awaited: bool,
    /// The number of other nodes that it reaches.
    pub reaches: usize,
    /// The members whose routes it does not know.
    pub unknown: Vec<KnownPeer>,
    /// The shared subscriptions that may have members on those.
    pub groups: Vec<SubscriptionFilter>,
}

/// The answer to a node that stops.
#[derive(Clone, Copy, Debug)]
pub struct StopAnswer {
    /// Whether it has just started, and the sessions of its last start may need the asker's streams.
    pub is_returning: bool,
    /// Whether all that it answers for is in two places, or it has no other node to copy to.
    pub is_whole: bool,
}

/// The answer to an origin that keeps streams to a node which has left.
#[derive(Clone, Debug)]
pub struct NeedsAnswer {
    /// Its holdings of that node.
    pub holdings: Holdings,
    /// The number of other nodes that it reaches.
    pub reaches: usize,
}

/// The answer to a node that looks for all heirs.
#[derive(Clone, Debug)]
pub struct HeirsAnswer {
    /// The origins whose heir it is.
    pub origins: BTreeSet<u64>,
    /// Whether it may still become the heir of an origin that has ended.
    pub may_inherit: bool,
}

/// The answer to a node that is about to delete blocks: those that it still needs.
#[derive(Clone, Debug)]
pub struct NeededBlocks(pub BTreeSet<u64>);

/// The answer to a node that leaves its losses to another one.
#[derive(Clone, Copy, Debug)]
pub struct LossesAnswer {
    /// Whether it shows them from now on.
    pub has_taken: bool,
}

/// The answer to a node that has stood still.
#[derive(Clone, Copy, Debug)]
pub struct ClaimsAnswer {
    /// Its last change in the set of claims on sessions.
    pub last: u64,
    /// Whether it counts the asker as alive.
    pub reaches_asker: bool,
}

/// The answer to the order to forget a member.
#[derive(Clone, Copy, Debug)]
pub struct Forgotten;

/// The keepers that one start has announced.
#[derive(Clone, Debug, Default)]
pub struct KeeperNames {
    /// The node that has a whole copy of its sessions.
    pub present: Option<String>,
    /// The node that has only its clients' wills.
    pub of_wills: Option<String>,
    /// The last keeper that it has given up. That has its copy until another one is whole.
    pub former: Option<String>,
    /// The keepers of its earlier starts for which it waits.
    pub awaited: Vec<String>,
}

impl ReturnAnswer {
    /// Adds the announcements of one of the asker's earlier starts.
    pub fn add_start(&mut self, KeeperNames { present, of_wills, former, awaited }: KeeperNames) {
        self.has_awaited |= !awaited.is_empty();
        let names = awaited.into_iter().chain(present.or(of_wills).or(former));
        self.keepers.get_or_insert_default().extend(names.filter_map(|name| NodeName::parse(&name).ok()));
    }
}

impl<A: AsRef<Holdings>> Answers<A> {
    /// Returns whether any node is busy.
    pub fn is_busy(&self) -> bool {
        self.all().any(|answer| answer.as_ref().is_busy)
    }

    /// Returns the origins that any session needs.
    pub fn needs(&self) -> BTreeSet<u64> {
        self.all().flat_map(|answer| &answer.as_ref().needs).copied().collect_set()
    }

    /// Returns whether all have answered, none is busy, and no session waits for one of the origins that can be reached.
    pub fn is_quiet(&self, reached: &BTreeSet<u64>) -> bool {
        self.are_complete() && !self.is_busy() && self.needs().is_disjoint(reached)
    }
}

impl Answers<NeedsAnswer> {
    /// Returns the needed origins, unless a member has not answered, or knows members that this node does not.
    pub fn sure_needs(&self) -> Option<BTreeSet<u64>> {
        let knows_all = self.all().all(|answer| answer.reaches <= self.asked.len());
        (self.are_complete() && !self.is_busy() && knows_all).then(|| self.needs())
    }
}

impl Answers<ReturnAnswer> {
    /// Returns the origins whose streams to this node are needed, unless one of the members that were `needing` any is
    /// away, or reaches fewer nodes than this one and may not know all origins.
    pub fn sure_needs(&self, needing: &BTreeSet<NodeName>) -> Option<BTreeSet<u64>> {
        let lags =
            self.others.values().any(|it| !it.holdings.needs.is_empty() && it.reaches < self.asked.len());
        (self.are_complete() && self.are_from(needing) && !self.is_busy() && !lags).then(|| self.needs())
    }
}

impl AsRef<Holdings> for Holdings {
    fn as_ref(&self) -> &Holdings {
        self
    }
}

impl AsRef<Holdings> for ReturnAnswer {
    fn as_ref(&self) -> &Holdings {
        &self.holdings
    }
}

impl AsRef<Holdings> for NeedsAnswer {
    fn as_ref(&self) -> &Holdings {
        &self.holdings
    }
}
