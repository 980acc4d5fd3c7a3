//! The recovery of a restarted node: it asks all reachable nodes, in rounds, what became of its earlier incarnations.
//!
//! The node's disk may be empty, old, or some milliseconds behind its replica. Until the keepers have compared their
//! replicas with the disk, all nodes keep the routes of the last incarnation, and origins keep what they send to the
//! node. So a session that is only in a replica misses nothing. Only answers end that wait, never a timeout. A round is
//! *quiet* if all nodes answer, and none has recovery work left.
//!
//! | [`RecoveryStage`] | until | then |
//! |---|---|---|
//! | `Alone` | it reaches another node | `Asking` |
//! | `Asking` | two successive rounds are quiet, and no possible keeper is down | [`RecoveryStep::Settle`], `Done` |
//! | `Done` | no session needs a stream to it any more | [`RecoveryStep::Release`] after each quiet round |

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use rumormq_gossip::NodeName;

use super::EMPTY_QUESTION_ROUNDS_NEEDED;

/// How long a restarted node waits until it reaches as many nodes as its peers do. This does not limit the wait for a
/// known keeper.
const RECOVERY_REACH_PEERS_TIMEOUT: Duration = Duration::from_secs(10);
/// How long origins keep forwarded messages for a session that is on this node but belongs to an unresponsive node.
/// After that time, the session's owner may get messages twice.
const STRANDED_SESSION_RETENTION_MAX: Duration = Duration::from_secs(100);

/// How far a node is with recovering the state of its earlier incarnations.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RecoveryStage {
    /// The node has not reached any other node yet.
    Alone,
    /// The node is asking its peers about its earlier incarnations.
    Asking,
    /// The node no longer needs the routes and claims of its earlier incarnations.
    Done,
}

/// The state of the rounds in which a restarted node asks its peers what became of its earlier incarnations.
#[derive(Debug)]
pub struct RecoveryRounds {
    settlement: RecoveryStage,
    /// When the node began to ask, or last waited for a keeper.
    since: Instant,
    began: Instant,
    /// The nodes that have answered, each with whether it was still busy with a takeover at its last answer.
    heard: BTreeMap<NodeName, bool>,
    /// The keepers that earlier incarnations have named in gossip. `None` if no node knows an earlier incarnation.
    keepers: Option<BTreeSet<NodeName>>,
    /// The origins whose streams to this node sessions still need.
    needs: BTreeSet<u64>,
    /// For each member, the origins whose messages its sessions still needed at its last answer.
    told: BTreeMap<NodeName, BTreeSet<u64>>,
    /// The number of nodes that this node could reach in the last round of questions.
    reached: usize,
    /// The number of successive rounds without recovery work left (`quiet`), and with all replicas complete (`whole`).
    quiet: u8,
    whole: u8,
}

/// The result of a round of questions, with this node's own state after it.
#[derive(Clone, Debug, Default)]
pub struct RecoveryRoundResult {
    /// Whether all nodes have answered, none is busy, and no session is on its way or waits for an origin that can be
    /// reached.
    pub is_quiet: bool,
    /// Whether every node has a complete replica of all state that it is responsible for.
    pub is_whole: bool,
    /// The number of nodes that this one reaches.
    pub reached: usize,
    /// The largest number of nodes that any peer reaches.
    pub peers_reach: usize,
    /// The origins whose messages to this node some session still needs.
    pub needs: BTreeSet<u64>,
    /// For each peer that has answered and is not busy with a takeover, the origins whose messages its sessions need.
    pub told: BTreeMap<NodeName, BTreeSet<u64>>,
    /// The members, also those that are unreachable.
    pub members: BTreeSet<NodeName>,
    /// The origins that cannot be reached.
    pub unreachable: BTreeSet<u64>,
    /// Whether an unreachable member [may have a replica](RecoveryRounds::may_have_replica) of an earlier incarnation.
    pub awaits_keeper: bool,
    /// Whether a session here belongs to a node that does not answer. It may be one from the disk.
    pub has_stranded: bool,
}

/// An action that is due in the recovery of a restarted node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RecoveryStep {
    /// Resumes the remaining state from the disk, now that the keepers have said what they took over from their
    /// replicas.
    Resume,
    /// Tells all nodes that the routes and claims of the earlier incarnations may be removed. This step is returned
    /// once.
    Settle,
    /// Lets clients connect: all replicas are complete, so another node could safely be stopped now.
    Admit,
    /// Lets all origins, except the listed ones, delete the forwarded messages that they kept for this node's recovery.
    Release(BTreeSet<u64>),
}

impl RecoveryRounds {
    pub fn new(now: Instant) -> RecoveryRounds {
        RecoveryRounds {
            settlement: RecoveryStage::Asking,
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

    /// Stops waiting for the keepers of earlier incarnations after `forget_after`, when the cluster forgets unreachable
    /// nodes.
    pub fn handle_keeper_wait_expiry(&mut self, forget_after: Duration, now: Instant) {
        self.keepers.iter_mut().filter(|_| now >= self.began + forget_after).for_each(BTreeSet::clear);
    }

    /// Returns how far the recovery of earlier incarnations is.
    pub fn settlement(&self) -> RecoveryStage {
        self.settlement
    }

    /// Returns whether any node has known an earlier incarnation.
    pub fn has_earlier_incarnation(&self) -> bool {
        self.keepers.is_some()
    }

    /// Returns the keepers of earlier incarnations, as named in the answers so far.
    pub fn keepers(&self) -> impl Iterator<Item = &NodeName> {
        self.keepers.iter().flatten()
    }

    /// Returns the members whose sessions, at their last answer, still needed messages that were addressed to this
    /// node.
    pub fn needing(&self) -> BTreeSet<NodeName> {
        self.told
            .iter()
            .filter(|(_, needs)| !needs.is_empty())
            .map(|(member, _)| member.clone())
            .collect::<BTreeSet<_>>()
    }

    /// Returns whether a member may have a replica of an earlier incarnation that it has not taken over or retired yet.
    /// If no node knows an earlier incarnation, `is_likely` says whether to treat the member as a keeper.
    pub fn may_have_replica(&self, member: &NodeName, is_likely: bool) -> bool {
        self.keepers.as_ref().map_or(is_likely, |keepers| keepers.contains(member))
            && self.heard.get(member) != Some(&false)
    }

    /// Handles a round, after [`RecoveryRounds::handle_answers`]. Returns what is to be done, in order.
    pub fn handle_round(&mut self, round: RecoveryRoundResult, now: Instant) -> Vec<RecoveryStep> {
        // A session that moves, or whose node restarts, is in no answer. So an origin stays needed while it is
        // unreachable.
        self.needs.retain(|origin| round.unreachable.contains(origin));
        // A silent member's last needs still count: the member may become unreachable just when the origin returns.
        self.told.extend(round.told);
        self.told.retain(|member, _| round.members.contains(member));
        self.needs.extend(round.needs.iter().chain(self.told.values().flatten()));
        let has_met_more = round.reached > std::mem::replace(&mut self.reached, round.reached);
        let count =
            |rounds: u8, holds: bool| if holds { (rounds + 1).min(EMPTY_QUESTION_ROUNDS_NEEDED) } else { 0 };
        self.quiet = count(if has_met_more { 0 } else { self.quiet }, round.is_quiet);
        // Two rounds are needed: entries that a peer has adopted before one answer have arrived here by its next
        // answer.
        self.whole = count(self.whole, round.is_whole);
        if round.awaits_keeper && self.settlement == RecoveryStage::Asking {
            self.since = now;
        }
        if self.quiet < EMPTY_QUESTION_ROUNDS_NEEDED {
            return Vec::new();
        }
        let mut steps = vec![RecoveryStep::Resume];
        // The keeper may be among the nodes that only a peer has met so far. A round that reaches nobody tells nothing.
        let has_met_all = round.reached > 0
            && (round.reached >= round.peers_reach || now >= self.began + RECOVERY_REACH_PEERS_TIMEOUT);

        if self.settlement == RecoveryStage::Asking && has_met_all && !round.awaits_keeper {
            self.settlement = RecoveryStage::Done;
            steps.push(RecoveryStep::Settle);
        }
        steps.extend((self.whole == EMPTY_QUESTION_ROUNDS_NEEDED).then_some(RecoveryStep::Admit));
        if self.settlement == RecoveryStage::Done
            && (!round.has_stranded || now >= self.since + STRANDED_SESSION_RETENTION_MAX)
        {
            steps.push(RecoveryStep::Release(self.needs.clone()));
        }
        steps
    }

    /// Returns the name of the state, for logs.
    pub fn state(&self) -> &'static str {
        match self.settlement {
            RecoveryStage::Done if self.needs.is_empty() => "settled",
            RecoveryStage::Done => "needed",
            _ if self.quiet == EMPTY_QUESTION_ROUNDS_NEEDED => "awaiting",
            _ => "asking",
        }
    }
}

#[cfg(test)]
mod tests {
    use super::RecoveryStep::*;
    use super::*;

    const WEEK: Duration = Duration::from_secs(7 * 86_400);

    fn quiet() -> RecoveryRoundResult {
        RecoveryRoundResult {
            is_quiet: true,
            is_whole: true,
            reached: 2,
            peers_reach: 2,
            ..RecoveryRoundResult::default()
        }
    }

    fn released(origins: &[u64]) -> RecoveryStep {
        Release(origins.iter().copied().collect())
    }

    #[test]
    fn rounds_that_reach_nobody_settle_nothing() {
        let (now, alone) = (Instant::now(), RecoveryRoundResult { reached: 0, peers_reach: 0, ..quiet() });
        let mut rounds = RecoveryRounds::new(now);
        for round in [quiet(), alone.clone(), alone] {
            assert!(!rounds.handle_round(round, now + WEEK).contains(&Settle));
        }
    }

    #[test]
    fn two_quiet_rounds_with_the_same_nodes_settle_it() {
        let now = Instant::now();
        let mut rounds = RecoveryRounds::new(now);
        for round in
            [quiet(), RecoveryRoundResult::default(), RecoveryRoundResult { reached: 1, ..quiet() }, quiet()]
        {
            assert_eq!(rounds.handle_round(round, now), []);
        }
        assert_eq!(rounds.handle_round(quiet(), now), [Resume, Settle, Admit, released(&[])]);
        assert_eq!(rounds.handle_round(quiet(), now), [Resume, Admit, released(&[])]);
    }

    #[test]
    fn no_time_settles_it_while_a_keeper_is_busy_or_away() {
        let (now, keeper) = (Instant::now(), NodeName::parse("k@h").expect("a name"));
        let mut rounds = RecoveryRounds::new(now);
        rounds.handle_answers([(keeper.clone(), true)].into(), Some([keeper.clone()].into()));
        assert_eq!(rounds.handle_round(RecoveryRoundResult { is_quiet: false, ..quiet() }, now + WEEK), []);
        assert!(rounds.may_have_replica(&keeper, false));
        let unreachable = || RecoveryRoundResult { awaits_keeper: true, ..quiet() };
        rounds.handle_round(unreachable(), now + WEEK);
        assert_eq!(rounds.handle_round(unreachable(), now + 2 * WEEK), [Resume, Admit]);
        rounds.handle_answers([(keeper.clone(), false)].into(), None);
        assert!(!rounds.may_have_replica(&keeper, true));
    }

    #[test]
    fn the_need_of_a_silent_member_lasts_until_it_answers_or_has_left() {
        let (now, member) = (Instant::now(), NodeName::parse("m@h").expect("a name"));
        let silent = RecoveryRoundResult { members: [member.clone()].into(), ..quiet() };
        let telling = |needs: BTreeSet<u64>| RecoveryRoundResult {
            told: [(member.clone(), needs.clone())].into(),
            needs,
            ..silent.clone()
        };
        for last in [telling([].into()), quiet()] {
            let mut rounds = RecoveryRounds::new(now);
            rounds.handle_round(RecoveryRoundResult { unreachable: [7].into(), ..telling([7].into()) }, now);
            assert_eq!(rounds.handle_round(silent.clone(), now + WEEK).last(), Some(&released(&[7])));
            assert_eq!(rounds.handle_round(last, now + WEEK).last(), Some(&released(&[])));
        }
    }

    #[test]
    fn a_need_outlasts_its_answer_while_the_origin_is_away() {
        let now = Instant::now();
        let mut rounds = RecoveryRounds::new(now);
        rounds
            .handle_round(RecoveryRoundResult { needs: [7].into(), unreachable: [7].into(), ..quiet() }, now);
        let steps = rounds.handle_round(RecoveryRoundResult { unreachable: [7].into(), ..quiet() }, now);
        assert_eq!(steps.last(), Some(&released(&[7])));
        assert_eq!(rounds.handle_round(quiet(), now).last(), Some(&released(&[])));
    }
}
