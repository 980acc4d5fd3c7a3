//! The return of a node: it accounts for its earlier starts, in rounds of questions to all nodes that it reaches.
//!
//! Its disk may be empty, old, or some milliseconds behind its copy. Until the keepers have compared their copies with it,
//! all nodes keep the routes of its last start, and origins keep what they send to it. So a session that is only in a copy
//! misses nothing. Only answers end that, however long they take.
//!
//! | [`Settlement`] | until | then |
//! |---|---|---|
//! | `Alone` | it reaches another node | `Asking` |
//! | `Asking` | two rounds in succession are quiet, and no possible keeper is away | [`ReturnStep::Settle`], `Done` |
//! | `Done` | no session needs a stream to it any more | [`ReturnStep::Release`] after each quiet round |

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use rumormq_gossip::NodeName;

use super::QUIET_ROUNDS;
use crate::thin::ThinCollect;

/// The time for which a node waits for a way to all nodes that its peers reach. A keeper that it knows of has no limit.
const MET_WITHIN: Duration = Duration::from_secs(10);
/// The time for which origins keep their forwards for the sake of a stranded session. After it, that session's owner may get
/// messages twice.
const STRANDED_MAX: Duration = Duration::from_secs(100);

/// How far a node is with accounting for its earlier starts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Settlement {
    /// It has reached no other node yet.
    Alone,
    /// It asks its peers about them.
    Asking,
    /// It needs their routes and claims no longer.
    Done,
}

/// The rounds of a node that has reached another one.
#[derive(Debug)]
pub struct Return {
    settlement: Settlement,
    /// When the node began to ask, or last waited for a keeper.
    since: Instant,
    began: Instant,
    /// The nodes that have answered, each with whether it was busy the last time.
    heard: BTreeMap<NodeName, bool>,
    /// The keepers that earlier starts have announced, if any node knows such a start.
    keepers: Option<BTreeSet<NodeName>>,
    /// The origins whose streams to this node sessions still need.
    needs: BTreeSet<u64>,
    /// The needs that each member has named last.
    told: BTreeMap<NodeName, BTreeSet<u64>>,
    /// The number of nodes that it has reached in the last round.
    reached: usize,
    /// The rounds in succession that were quiet, and those in which all copies were whole.
    quiet: u8,
    whole: u8,
}

/// The result of a round of questions, with this node's own state after it.
#[derive(Clone, Debug, Default)]
pub struct Round {
    /// Whether all nodes have answered, none is busy, and no session is on its way or waits for an origin that can be reached.
    pub is_quiet: bool,
    /// Whether all that each node answers for is in two places.
    pub is_whole: bool,
    /// The number of nodes that this one reaches.
    pub reached: usize,
    /// The highest such number of a peer.
    pub peers_reach: usize,
    /// The origins that sessions have named.
    pub needs: BTreeSet<u64>,
    /// The same for each other node that has answered, and is not busy.
    pub told: BTreeMap<NodeName, BTreeSet<u64>>,
    /// The members, also those that are away.
    pub members: BTreeSet<NodeName>,
    /// The origins that cannot be reached.
    pub away: BTreeSet<u64>,
    /// Whether a member is away that [may have a copy](Return::may_have_copy).
    pub awaits_keeper: bool,
    /// Whether a session here belongs to a node that does not answer. It may be one from the disk.
    pub has_stranded: bool,
}

/// The next thing to do.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ReturnStep {
    /// The keepers have said what they took from their copies. The rest of what the disk had counts.
    Resume,
    /// Tells all nodes that the routes and claims of the earlier starts may go. It comes once.
    Settle,
    /// Another node could be stopped now, so clients may come in.
    Admit,
    /// Lets all origins forget their forwards, except these.
    Release(BTreeSet<u64>),
}

impl Return {
    /// Begins the rounds.
    pub fn new(now: Instant) -> Return {
        Return {
            settlement: Settlement::Asking,
            since: now,
            began: now,
            heard: BTreeMap::new(),
            keepers: None,
            needs: BTreeSet::new(),
            told: BTreeMap::new(),
            reached: 0,
            quiet: 0,
            whole: 0,
        }
    }

    /// Notes which nodes have answered and whether each is busy, and the keepers that they have named.
    pub fn handle_answers(&mut self, from: BTreeMap<NodeName, bool>, keepers: Option<BTreeSet<NodeName>>) {
        self.heard.extend(from);
        keepers.into_iter().for_each(|keepers| self.keepers.get_or_insert_default().extend(keepers));
    }

    /// Forgets the keepers that were named, once the cluster forgets nodes that are away for so long.
    pub fn handle_age(&mut self, forget_after: Duration, now: Instant) {
        self.keepers.iter_mut().filter(|_| now >= self.began + forget_after).for_each(BTreeSet::clear);
    }

    /// Returns how far the rounds are.
    pub fn settlement(&self) -> Settlement {
        self.settlement
    }

    /// Returns whether any node has known an earlier start.
    pub fn has_earlier_start(&self) -> bool {
        self.keepers.is_some()
    }

    /// Returns the keepers that were named.
    pub fn keepers(&self) -> impl Iterator<Item = &NodeName> {
        self.keepers.iter().flatten()
    }

    /// Returns the members whose sessions have needed streams to this node when they last answered.
    pub fn needing(&self) -> BTreeSet<NodeName> {
        self.told
            .iter()
            .filter(|(_, needs)| !needs.is_empty())
            .map(|(member, _)| member.clone())
            .collect_set()
    }

    /// Returns whether a member may have a copy that is not accounted for. `is_likely` decides if no node knows an
    /// earlier start.
    pub fn may_have_copy(&self, member: &NodeName, is_likely: bool) -> bool {
        self.keepers.as_ref().map_or(is_likely, |keepers| keepers.contains(member))
            && self.heard.get(member) != Some(&false)
    }

    /// Handles a round, after [`Return::handle_answers`]. Returns what is to be done, in order.
    pub fn handle_round(&mut self, round: Round, now: Instant) -> Vec<ReturnStep> {
        // A session that moves, or whose node restarts, is in no answer. Its need ends only when the origin is back.
        self.needs.retain(|origin| round.away.contains(origin));
        // Nor does it end by the silence of its node, which may be cut off just when the origin returns.
        self.told.extend(round.told);
        self.told.retain(|member, _| round.members.contains(member));
        self.needs.extend(round.needs.iter().chain(self.told.values().flatten()));
        let has_met_more = round.reached > std::mem::replace(&mut self.reached, round.reached);
        let count = |rounds: u8, holds: bool| if holds { (rounds + 1).min(QUIET_ROUNDS) } else { 0 };
        self.quiet = count(if has_met_more { 0 } else { self.quiet }, round.is_quiet);
        // The entries that a peer has adopted before one answer are here with the next.
        self.whole = count(self.whole, round.is_whole);
        if round.awaits_keeper && self.settlement == Settlement::Asking {
            self.since = now;
        }
        if self.quiet < QUIET_ROUNDS {
            return Vec::new();
        }
        let mut steps = vec![ReturnStep::Resume];
        // The keeper may be among the nodes that only a peer has met so far. A round that reaches nobody tells nothing.
        let has_met_all =
            round.reached > 0 && (round.reached >= round.peers_reach || now >= self.began + MET_WITHIN);

        if self.settlement == Settlement::Asking && has_met_all && !round.awaits_keeper {
            self.settlement = Settlement::Done;
            steps.push(ReturnStep::Settle);
        }
        steps.extend((self.whole == QUIET_ROUNDS).then_some(ReturnStep::Admit));
        if self.settlement == Settlement::Done && (!round.has_stranded || now >= self.since + STRANDED_MAX) {
            steps.push(ReturnStep::Release(self.needs.clone()));
        }
        steps
    }

    /// Returns the name of the state, for logs.
    pub fn state(&self) -> &'static str {
        match self.settlement {
            Settlement::Done if self.needs.is_empty() => "settled",
            Settlement::Done => "needed",
            _ if self.quiet == QUIET_ROUNDS => "awaiting",
            _ => "asking",
        }
    }
}

#[cfg(test)]
mod tests {
    use super::ReturnStep::*;
    use super::*;

    const WEEK: Duration = Duration::from_secs(7 * 86_400);

    fn quiet() -> Round {
        Round { is_quiet: true, is_whole: true, reached: 2, peers_reach: 2, ..Round::default() }
    }

    fn released(origins: &[u64]) -> ReturnStep {
        Release(origins.iter().copied().collect())
    }

    #[test]
    fn rounds_that_reach_nobody_settle_nothing() {
        let (now, alone) = (Instant::now(), Round { reached: 0, peers_reach: 0, ..quiet() });
        let mut rounds = Return::new(now);
        for round in [quiet(), alone.clone(), alone] {
            assert!(!rounds.handle_round(round, now + WEEK).contains(&Settle));
        }
    }

    #[test]
    fn two_quiet_rounds_with_the_same_nodes_settle_it() {
        let now = Instant::now();
        let mut rounds = Return::new(now);
        for round in [quiet(), Round::default(), Round { reached: 1, ..quiet() }, quiet()] {
            assert_eq!(rounds.handle_round(round, now), []);
        }
        assert_eq!(rounds.handle_round(quiet(), now), [Resume, Settle, Admit, released(&[])]);
        assert_eq!(rounds.handle_round(quiet(), now), [Resume, Admit, released(&[])]);
    }

    #[test]
    fn no_time_settles_it_while_a_keeper_is_busy_or_away() {
        let (now, keeper) = (Instant::now(), NodeName::parse("k@h").expect("a name"));
        let mut rounds = Return::new(now);
        rounds.handle_answers([(keeper.clone(), true)].into(), Some([keeper.clone()].into()));
        assert_eq!(rounds.handle_round(Round { is_quiet: false, ..quiet() }, now + WEEK), []);
        assert!(rounds.may_have_copy(&keeper, false));
        let away = || Round { awaits_keeper: true, ..quiet() };
        rounds.handle_round(away(), now + WEEK);
        assert_eq!(rounds.handle_round(away(), now + 2 * WEEK), [Resume, Admit]);
        rounds.handle_answers([(keeper.clone(), false)].into(), None);
        assert!(!rounds.may_have_copy(&keeper, true));
    }

    #[test]
    fn the_need_of_a_silent_member_lasts_until_it_answers_or_has_left() {
        let (now, member) = (Instant::now(), NodeName::parse("m@h").expect("a name"));
        let silent = Round { members: [member.clone()].into(), ..quiet() };
        let telling = |needs: BTreeSet<u64>| Round {
            told: [(member.clone(), needs.clone())].into(),
            needs,
            ..silent.clone()
        };
        for last in [telling([].into()), quiet()] {
            let mut rounds = Return::new(now);
            rounds.handle_round(Round { away: [7].into(), ..telling([7].into()) }, now);
            assert_eq!(rounds.handle_round(silent.clone(), now + WEEK).last(), Some(&released(&[7])));
            assert_eq!(rounds.handle_round(last, now + WEEK).last(), Some(&released(&[])));
        }
    }

    #[test]
    fn a_need_outlasts_its_answer_while_the_origin_is_away() {
        let now = Instant::now();
        let mut rounds = Return::new(now);
        rounds.handle_round(Round { needs: [7].into(), away: [7].into(), ..quiet() }, now);
        let steps = rounds.handle_round(Round { away: [7].into(), ..quiet() }, now);
        assert_eq!(steps.last(), Some(&released(&[7])));
        assert_eq!(rounds.handle_round(quiet(), now).last(), Some(&released(&[])));
    }
}
