//! The answers that nodes give each other when one of them starts, stops or leaves, and what a round of such answers
//! proves. An origin is identified by its number in `PublishId::origin`.

use std::collections::BTreeSet;

use rumormq_gossip::NodeName;
use rumormq_mqtt::topic::SubscriptionFilter;
use rumormq_storage::store::KnownPeer;

use super::RoundAnswers;

/// A node's answer to the request to take over another node: what it still holds or needs of that node's state.
#[derive(Clone, Debug, Default)]
pub struct TakeoverAnswer {
    /// Whether the answering node still has to take over a replica, or to hand sessions back. If so, it has not
    /// searched its sessions for `needs`.
    pub is_busy: bool,
    /// The origins whose message streams to the node in question are still needed by sessions of the answering node.
    pub needs: BTreeSet<u64>,
}

/// A node's answer to a node that has just started and asks about its own earlier incarnations.
#[derive(Clone, Debug, Default)]
pub struct RecoveryAnswer {
    /// The data that the answering node still holds or needs of the asker's earlier incarnations.
    pub holdings: TakeoverAnswer,
    /// Whether all state of the answering node is replicated, and the starting node that asks can get all retained
    /// messages.
    pub is_whole: bool,
    /// The nodes that may have a replica of an earlier incarnation of the asker. `None` if the answering node knows no
    /// such incarnation.
    pub keepers: Option<BTreeSet<NodeName>>,
    /// Whether an earlier incarnation of the asker was itself waiting for a keeper with the only replica of a
    /// predecessor.
    pub has_awaited: bool,
    /// The number of other nodes that the answering node can reach.
    pub reaches: usize,
    /// The members whose routes the answering node does not know.
    pub unknown: Vec<KnownPeer>,
    /// The shared subscriptions that may have clients on the `unknown` members, or among the sessions that the asker's
    /// disk lacks.
    pub groups: Vec<SubscriptionFilter>,
}

/// A node's answer to a stopping node that asks whether it can safely exit.
#[derive(Clone, Copy, Debug)]
pub struct SafeToStopAnswer {
    /// Whether the answering node has just started, so that the sessions of its last incarnation may still need
    /// messages from the asker.
    pub is_returning: bool,
    /// Whether all state of the answering node is replicated, or there is no other node to replicate it to.
    pub is_whole: bool,
}

/// A node's answer to an origin that asks whether the messages it keeps for a departed node are still needed.
#[derive(Clone, Debug)]
pub struct MessagesNeededAnswer {
    /// The data that the answering node still holds or needs of the departed node's state.
    pub holdings: TakeoverAnswer,
    /// The number of other nodes that the answering node can reach.
    pub reaches: usize,
}

/// A node's answer to a search for heirs: nodes that deliver the waiting messages of an unreachable or ended origin.
#[derive(Clone, Debug)]
pub struct HeirSearchAnswer {
    /// The origins whose waiting messages the answering node delivers in their place.
    pub origins: BTreeSet<u64>,
    /// Whether the answering node may yet take over the waiting messages of an origin that has ended.
    pub may_inherit: bool,
}

/// The answer to a node that is about to delete blocks of message bodies: the blocks that the answering node needs.
#[derive(Clone, Debug)]
pub struct NeededBlocks(pub BTreeSet<u64>);

/// The answer to a node that forgets a member: digests of that member's claims whose sessions the answering node has.
#[derive(Clone, Debug, Default)]
pub struct UnmovedSessions(pub BTreeSet<u64>);

/// A peer's answer to a node whose process was suspended, and which has to catch up on session claims.
#[derive(Clone, Copy, Debug)]
pub struct ClaimsAnswer {
    /// The number of the peer's last change to the replicated set of session claims.
    pub last: u64,
    /// Whether the answering peer considers the asker alive.
    pub reaches_asker: bool,
}

/// The answer to the order to forget a member.
#[derive(Clone, Copy, Debug)]
pub struct ForgetMemberAnswer;

/// The keepers that one incarnation of a node has named in gossip.
#[derive(Clone, Debug, Default)]
pub struct KeeperNames {
    /// The keeper that has a complete replica of the incarnation's sessions.
    pub present: Option<String>,
    /// The keeper that has only the wills of the incarnation's clients.
    pub of_wills: Option<String>,
    /// The keeper that the incarnation last stopped using. That keeper holds its replica until a new one is complete.
    pub former: Option<String>,
    /// The unreachable keepers of earlier incarnations that this incarnation is waiting for.
    pub awaited: Vec<String>,
}

impl RecoveryAnswer {
    /// Adds the keepers that one of the asker's earlier incarnations has named in gossip.
    pub fn add_incarnation_keepers(
        &mut self,
        KeeperNames { present, of_wills, former, awaited }: KeeperNames,
    ) {
        self.has_awaited |= !awaited.is_empty();
        let names = awaited.into_iter().chain(present.or(of_wills).or(former));
        self.keepers.get_or_insert_default().extend(names.filter_map(|name| NodeName::parse(&name).ok()));
    }
}

impl<A: AsRef<TakeoverAnswer>> RoundAnswers<A> {
    /// Returns whether any answering node still has to take over a replica, or to hand sessions back.
    pub fn is_busy(&self) -> bool {
        self.all().any(|answer| answer.as_ref().is_busy)
    }

    /// Returns the origins from which a session on any answering node still has to read messages.
    pub fn needs(&self) -> BTreeSet<u64> {
        self.all().flat_map(|answer| &answer.as_ref().needs).copied().collect::<BTreeSet<_>>()
    }

    /// Returns whether all nodes have answered, none is busy with a takeover, and no session still has to read messages
    /// from one of the `reached` origins.
    pub fn is_quiet(&self, reached: &BTreeSet<u64>) -> bool {
        self.are_complete() && !self.is_busy() && self.needs().is_disjoint(reached)
    }
}

impl RoundAnswers<MessagesNeededAnswer> {
    /// Returns the origins whose messages sessions still need. Returns `None` if that is uncertain: a member has not
    /// answered, is busy with a takeover, or reaches more nodes than were asked.
    pub fn confirmed_needs(&self) -> Option<BTreeSet<u64>> {
        let knows_all = self.all().all(|answer| answer.reaches <= self.asked.len());
        (self.are_complete() && !self.is_busy() && knows_all).then(|| self.needs())
    }
}

impl RoundAnswers<RecoveryAnswer> {
    /// Returns the origins whose message streams to this node sessions still need. Returns `None` if that is uncertain:
    /// a node is busy or has not answered, a member that was `needing` streams earlier is unreachable, or a member with
    /// needs reaches fewer nodes than this node and so may not know all origins.
    pub fn confirmed_needs(&self, needing: &BTreeSet<NodeName>) -> Option<BTreeSet<u64>> {
        let lags =
            self.others.values().any(|it| !it.holdings.needs.is_empty() && it.reaches < self.asked.len());
        (self.are_complete() && self.include_all_of(needing) && !self.is_busy() && !lags)
            .then(|| self.needs())
    }
}

impl AsRef<TakeoverAnswer> for TakeoverAnswer {
    fn as_ref(&self) -> &TakeoverAnswer {
        self
    }
}

impl AsRef<TakeoverAnswer> for RecoveryAnswer {
    fn as_ref(&self) -> &TakeoverAnswer {
        &self.holdings
    }
}

impl AsRef<TakeoverAnswer> for MessagesNeededAnswer {
    fn as_ref(&self) -> &TakeoverAnswer {
        &self.holdings
    }
}
