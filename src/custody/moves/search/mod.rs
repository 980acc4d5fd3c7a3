//! The search for a session that this node has claimed: whom to ask, which offer to take, and when there is none.
//!
//! Invariant: the search passes over a node that may have the session only if that node has answered or is
//! [dead](Verdict::Dead). So the client waits for a starved owner, and does not get a new session or an older copy. A keeper
//! does not answer for a living node, so that node's offer counts as its answer, too.
//!
//! | the search waits for | until |
//! |---|---|
//! | the *holders*: the former owner, and each node whose transfer has failed | each has offered the session, has denied it, or is dead |
//! | the *stand-ins* of a dead holder: its keeper, and a later start of its node | the same |
//! | all members, if none of these has the session | the same |
//! | the members' acknowledgements of the claim, if no session is known | all have come, or the time is over. A member whose claims this node may lack gets no time limit |

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use rumormq_gossip::{IncarnationId, Stamp};

use super::SessionOffer;
use crate::Verdict;

/// The search for one session. `handle_*` takes input. Call [`SessionSearch::poll`] after each input, when the
/// [`SessionSearchView`] may have changed, and at [`SessionSearch::poll_timeout`].
#[derive(Debug)]
pub(super) struct SessionSearch {
    goal: SessionSearchGoal,
    times: SessionSearchTimes,
    began: Instant,
    holders: BTreeSet<IncarnationId>,
    nodes: BTreeMap<IncarnationId, Dialogue>,
    /// Whether this node has continued the session from a replica.
    is_revived: bool,
}

/// The reason for a search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SessionSearchGoal {
    /// The client continues a session that is known to exist.
    Known,
    /// The client continues its session if it has one. No claim tells of one.
    Possible,
    /// The client wants a new session. The search only waits for the end of its former connection.
    Discarded,
}

/// The times of a search.
#[derive(Clone, Copy, Debug)]
pub struct SessionSearchTimes {
    /// The first pause before a question is repeated. It doubles up to a quarter of `patience`.
    pub repeat: Duration,
    /// The longest wait for a node that is not known to have the session.
    pub patience: Duration,
}

/// The state of the cluster, as far as a search depends on it.
#[derive(Clone, Debug, Default)]
pub struct SessionSearchView {
    /// The holders, the stand-ins of the dead ones among them, and the `members`.
    pub nodes: BTreeMap<IncarnationId, SearchedNode>,
    /// The latest start of each other member. Only a search for a [known](SessionSearchGoal::Known) session needs them.
    pub members: Vec<IncarnationId>,
    /// Whether all members have acknowledged this node's claim, or have missed their time. The fetch fills this in.
    pub is_claim_settled: bool,
    /// Whether this node may lack the claims of a member that is not dead, and has not acknowledged this one.
    pub may_lack_claims: bool,
    /// Whether a newer claim hides that of this node, and was taken back. Then no node owns the session.
    pub is_claim_hidden: bool,
    /// The claim of the copy that this node has. Older offers are merged into that copy later.
    pub own_claim: Stamp,
    /// Whether this node has just continued the session from the replica of a dead node.
    pub is_revived: bool,
}

/// Another node in a search.
#[derive(Clone, Debug)]
pub struct SearchedNode {
    /// The verdict on the node.
    pub verdict: Verdict,
    /// Whether the node has acknowledged this node's claim, or is not expected to.
    pub has_claim: bool,
    /// The other nodes that answer for a holder when it is dead.
    pub stand_ins: Vec<IncarnationId>,
}

impl SessionSearchView {
    fn verdict(&self, start: &IncarnationId) -> Verdict {
        self.nodes.get(start).map_or(Verdict::Unknown, |it| it.verdict)
    }

    fn has_claim(&self, start: &IncarnationId) -> bool {
        self.nodes.get(start).is_some_and(|it| it.has_claim)
    }

    fn stand_ins(&self, start: &IncarnationId) -> &[IncarnationId] {
        self.nodes.get(start).map_or(&[], |it| &it.stand_ins)
    }
}

/// The next step of a search.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum SessionSearchStep {
    /// Asks these nodes for the session, if there are any, and waits.
    Wait(Vec<IncarnationId>),
    /// Takes the session. Report a failure with [`SessionSearch::handle_failure`].
    Take(SessionOffer),
    /// No node that can be reached has a newer session than this one.
    End,
}

/// The questions to one other node, and that node's answers.
#[derive(Debug, Default)]
struct Dialogue {
    first_asked: Option<Instant>,
    /// When the question is repeated, and the pause before that.
    repeat: Option<(Instant, Duration)>,
    offer: Option<SessionOffer>,
    has_offered: bool,
    has_denied: bool,
    was_alive: bool,
    /// Whether the node's session is of no use, so that its offers count as denials.
    is_unusable: bool,
}

impl SessionSearch {
    /// Begins a search. `former` is the former owner, if that is another node.
    pub fn new(
        goal: SessionSearchGoal,
        former: Option<IncarnationId>,
        times: SessionSearchTimes,
        now: Instant,
    ) -> SessionSearch {
        let holders = former.into_iter().collect();
        SessionSearch { goal, times, began: now, holders, nodes: BTreeMap::new(), is_revived: false }
    }

    /// Handles an offer. It replaces an earlier one of the same node.
    pub fn handle_offer(&mut self, offer: SessionOffer) {
        let node = self.nodes.entry(offer.node.clone()).or_default();
        (node.offer, node.has_offered, node.has_denied) = (Some(offer), true, false);
    }

    /// Handles a node's answer that it does not have the session.
    pub fn handle_denial(&mut self, from: IncarnationId) {
        let node = self.nodes.entry(from).or_default();
        (node.offer, node.has_denied) = (None, true);
    }

    /// Handles a transfer that has failed. Unless the session `is_unusable`, its holder is asked again.
    pub fn handle_failure(&mut self, holder: IncarnationId, is_unusable: bool) {
        let node = self.nodes.entry(holder.clone()).or_default();
        (node.repeat, node.is_unusable) = (None, is_unusable);
        self.holders.insert(holder);
        if self.goal == SessionSearchGoal::Possible {
            self.goal = SessionSearchGoal::Known;
        }
    }

    /// Returns the next step.
    pub fn poll(&mut self, view: &SessionSearchView, now: Instant) -> SessionSearchStep {
        self.is_revived |= view.is_revived;
        let is_overdue = now >= self.began + self.times.patience;
        if self.goal == SessionSearchGoal::Discarded {
            let is_awaited = |it: &&_| !self.has_answered(it) && view.verdict(it) == Verdict::Alive;
            let awaited = Vec::from_iter(self.holders.iter().filter(is_awaited).cloned());
            return if awaited.is_empty() || is_overdue {
                SessionSearchStep::End
            } else {
                self.ask(awaited, now)
            };
        }
        self.drop_outdated_answers(view);
        let likely = self.living_holders_and_stand_ins(view);
        let is_offered = likely.iter().any(|it| self.offers().any(|offer| offer.node == *it));
        let is_awaited = |it: &&IncarnationId| {
            // The keeper of a restarted node has the replica of the new start, too.
            let is_overtaken = is_offered && !self.holders.contains(it) && view.has_claim(it);
            let is_excused = is_overtaken || self.has_had_time(it, view, now);
            !(self.has_answered(it) || is_excused && self.keeps_offered_session(it, view))
        };
        let awaited = Vec::from_iter(likely.iter().filter(is_awaited).cloned());
        if !awaited.is_empty() {
            return self.ask(awaited, now);
        }
        let is_continued = self.is_revived && !self.holders.is_empty() && self.holders.is_disjoint(&likely);
        if !is_offered && !is_continued {
            let awaited = self.awaited_members(view);
            let awaits_claim =
                self.goal == SessionSearchGoal::Possible && !view.is_claim_settled && !is_overdue;
            if !awaited.is_empty() || awaits_claim || view.may_lack_claims {
                return self.ask(awaited, now);
            }
        }
        let newest = self.offers().filter(|it| it.claim >= view.own_claim).max_by_key(|it| it.claim).cloned();
        let Some(offer) = newest else { return SessionSearchStep::End };
        self.nodes.entry(offer.node.clone()).or_default().offer = None;
        SessionSearchStep::Take(offer)
    }

    /// Returns when to poll again. The acknowledgements of single members give no signal, so there is always such a time.
    pub fn poll_timeout(&self, now: Instant) -> Instant {
        let SessionSearchTimes { repeat, patience } = self.times;
        let of_nodes = self
            .nodes
            .values()
            .flat_map(|it| [it.repeat.map(|it| it.0), it.first_asked.map(|at| at + patience)]);
        let latest = now + (now - self.began).min(patience / 4).max(repeat);
        of_nodes.flatten().chain([self.began + patience]).filter(|at| *at > now).fold(latest, Instant::min)
    }

    /// Returns the present reason for the search.
    pub fn goal(&self) -> SessionSearchGoal {
        self.goal
    }

    /// Returns the nodes that are known to have had the session.
    pub fn holders(&self) -> Vec<IncarnationId> {
        let offering =
            self.nodes.iter().filter(|(it, node)| node.offer.is_some() && !self.holders.contains(it));
        self.holders.iter().chain(offering.map(|(it, _)| it)).cloned().collect()
    }

    /// Returns whether a node was asked for the session. The session of any other node may be older than the one that
    /// the client knows.
    pub fn has_asked(&self, node: &IncarnationId) -> bool {
        self.holders.contains(node) || self.nodes.get(node).is_some_and(|it| it.first_asked.is_some())
    }

    /// Returns whether there is a former owner, and it has said that it does not have the session.
    pub fn has_former_owner_denied(&self) -> bool {
        self.holders.iter().any(|it| self.nodes.get(it).is_some_and(|it| it.has_denied))
    }

    /// Returns the offers that were not taken.
    pub fn into_offers(self) -> Vec<SessionOffer> {
        self.nodes.into_values().filter_map(|it| it.offer).collect()
    }

    fn offers(&self) -> impl Iterator<Item = &SessionOffer> {
        self.nodes.values().filter(|it| !it.is_unusable).filter_map(|it| it.offer.as_ref())
    }

    fn drop_outdated_answers(&mut self, view: &SessionSearchView) {
        for (start, node) in &mut self.nodes {
            // A node that has fallen silent may have fetched the session since, with a claim that has not come here.
            let was_alive = std::mem::replace(&mut node.was_alive, view.verdict(start) == Verdict::Alive);
            node.has_denied &= !was_alive || node.was_alive;
            if node.offer.take_if(|_| view.verdict(start) == Verdict::Dead).is_some() {
                self.holders.insert(start.clone());
            }
        }
    }

    fn living_holders_and_stand_ins(&self, view: &SessionSearchView) -> BTreeSet<IncarnationId> {
        let (mut living, mut dead) = (BTreeSet::new(), BTreeSet::new());
        let mut next = Vec::from_iter(self.holders.iter().cloned());
        while let Some(start) = next.pop() {
            if view.verdict(&start) != Verdict::Dead {
                living.insert(start);
            } else if dead.insert(start.clone()) {
                next.extend_from_slice(view.stand_ins(&start));
            }
        }
        living
    }

    /// Returns the members that may have a session whose holders have none.
    fn awaited_members(&self, view: &SessionSearchView) -> Vec<IncarnationId> {
        let mut members =
            if self.goal == SessionSearchGoal::Known { view.members.clone() } else { Vec::new() };
        members.retain(|it| {
            !(self.has_answered(it)
                || view.verdict(it) == Verdict::Dead
                || view.has_claim(it) && self.keeps_offered_session(it, view))
        });
        members
    }

    fn has_answered(&self, node: &IncarnationId) -> bool {
        self.nodes.get(node).is_some_and(|it| it.has_denied || it.is_unusable || it.offer.is_some())
    }

    /// Returns whether a node has long had the claim without an offer. A holder offers its session before it acknowledges
    /// a claim, so this is an answer. A node that has offered the session before is awaited all the same.
    fn has_had_time(&self, node: &IncarnationId, view: &SessionSearchView, now: Instant) -> bool {
        let asked = self.nodes.get(node).filter(|it| !it.has_offered).and_then(|it| it.first_asked);
        asked.is_some_and(|at| now >= at + self.times.patience) && view.has_claim(node)
    }

    /// Returns whether a node is the keeper of one that offers the session. A keeper does not answer for a living node.
    fn keeps_offered_session(&self, node: &IncarnationId, view: &SessionSearchView) -> bool {
        let mut offers = self.nodes.values().filter_map(|it| it.offer.as_ref());
        offers.any(|it| view.stand_ins(&it.node).contains(node))
    }

    fn ask(&mut self, mut awaited: Vec<IncarnationId>, now: Instant) -> SessionSearchStep {
        let SessionSearchTimes { repeat, patience } = self.times;
        awaited.retain(|start| {
            let node = self.nodes.entry(start.clone()).or_default();
            node.first_asked.get_or_insert(now);
            let is_due = node.repeat.is_none_or(|(at, _)| now >= at);
            if is_due {
                let pause =
                    node.repeat.map_or(repeat, |(_, pause)| (2 * pause).min(patience / 4).max(repeat));
                node.repeat = Some((now + pause, pause));
            }
            is_due
        });
        SessionSearchStep::Wait(awaited)
    }
}
