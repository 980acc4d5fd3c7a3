use rumormq_gossip::Incarnation;

use super::ClusterState::{CatchingUp, Converged, Partitioned};
use super::ConvergenceCause::{Change, Heal, Join};
use super::MemberEvidence::{Dead, Reached, Silent, Stopped};
use super::*;

/// Node `a` with one other member, `b`.
struct Script {
    tracker: ConvergenceTracker,
    began: Instant,
    round_trip: Duration,
    last: Convergence,
}

fn id(name: &str) -> IncarnationId {
    IncarnationId { name: NodeName::parse(name).unwrap(), incarnation: Incarnation(1) }
}

impl Script {
    fn starting() -> Script {
        let began = Instant::now();
        let tracker = ConvergenceTracker::new(began);
        Script { tracker, began, round_trip: Duration::ZERO, last: Convergence::default() }
    }

    fn converged() -> Script {
        let mut script = Script::starting();
        assert_eq!(script.at(0, Reached, None), Converged);
        script
    }

    /// Returns the state at a second at which `a` has applied the routes of `b` up to the first number, of the second.
    fn at(&mut self, second: u64, b: MemberEvidence, routes: Option<(u64, u64)>) -> ClusterState {
        let lane = LaggingLane { node: id("a@h"), origin: id("b@h"), set: SetId(0) };
        let lag =
            routes.map(|(applied, known)| (lane, LaneProgress { applied, known, missing: known - applied }));
        let evidence = ClusterEvidence {
            members: [(id("b@h").name, b)].into(),
            lags: Vec::from_iter(lag),
            round_trip: self.round_trip,
            ..ClusterEvidence::default()
        };
        self.handle(second, evidence)
    }

    fn handle(&mut self, second: u64, evidence: ClusterEvidence) -> ClusterState {
        let now = self.began + Duration::from_secs(second);
        self.tracker.handle_evidence(evidence, now, 1000 * second);
        self.last = self.tracker.convergence(now);
        self.last.state
    }

    /// Returns the cause, the duration and the length of the partition of each recent convergence.
    fn recent(&self) -> Vec<(ConvergenceCause, u64, u64)> {
        self.last
            .recent
            .iter()
            .map(|it| (it.cause, it.took.as_secs(), it.partitioned_for.as_secs()))
            .collect()
    }
}

#[test]
fn changes_in_transit_are_no_catching_up_even_if_there_always_are_some() {
    let mut script = Script::converged();
    for second in 10..100 {
        assert_eq!(script.at(second, Reached, Some((second - 2, second))), Converged);
    }
    assert_eq!((script.last.lasted.as_secs(), script.recent()), (99, vec![(Join, 0, 0)]));
}

#[test]
fn an_overdue_change_counts_from_the_change() {
    let mut script = Script::converged();
    assert_eq!(script.at(10, Reached, Some((0, 7))), Converged);
    assert_eq!(script.at(14, Reached, Some((3, 9))), Converged);
    assert_eq!(script.at(15, Reached, Some((6, 9))), CatchingUp);
    assert_eq!(script.last.lasted.as_secs(), 5);
    assert!(matches!(&script.last.lags[..], [lag] if lag.missing == 3 && lag.age.as_secs() == 5));
    assert_eq!(script.at(18, Reached, Some((9, 10))), Converged);
    assert_eq!(script.recent()[0], (Change, 8, 0));
}

#[test]
fn a_slow_network_gets_more_time_up_to_a_limit() {
    let mut script = Script { round_trip: Duration::from_secs(30), ..Script::converged() };
    let states = [10, 19, 20].map(|second| script.at(second, Reached, Some((0, 1))));
    assert_eq!(states, [Converged, Converged, CatchingUp]);
}

#[test]
fn a_heal_counts_until_the_changes_of_the_partition_have_arrived() {
    let mut script = Script::converged();
    assert_eq!(script.at(10, Dead, Some((0, 1))), Partitioned);
    assert_eq!((script.last.unreachable.len(), script.last.lags.len()), (1, 0));
    assert_eq!(script.at(89, Silent, None), Partitioned, "it is alive, and has no path yet");
    assert_eq!(script.last.without_path.len(), 0, "a path may take a moment");
    assert_eq!(script.at(90, Reached, Some((0, 900))), CatchingUp);
    assert_eq!(script.at(119, Reached, Some((0, 950))), CatchingUp);
    assert_eq!(script.at(120, Reached, Some((950, 951))), Converged);
    assert_eq!((script.recent()[0], script.last.recent[0].ended_ms), ((Heal, 30, 80), 120_000));
}

#[test]
fn a_short_interruption_does_not_begin_the_count_of_a_heal_anew() {
    for (back, recorded) in [(75, (Heal, 100, 10)), (115, (Heal, 5, 75))] {
        let mut script = Script::converged();
        assert_eq!(script.at(10, Dead, None), Partitioned);
        assert_eq!([20, 39].map(|second| script.at(second, Reached, Some((0, 900)))), [CatchingUp; 2]);
        assert_eq!(script.at(40, Dead, None), Partitioned);
        assert_eq!(script.at(back, Reached, Some((0, 900))), CatchingUp);
        assert_eq!(script.at(120, Reached, None), Converged);
        assert_eq!(script.recent()[0], recorded);
    }
}

#[test]
fn a_partition_ends_the_count_of_a_join_or_a_change() {
    for mut script in [Script::starting(), Script::converged()] {
        script.at(10, Reached, Some((0, 900)));
        assert_eq!(script.at(16, Reached, Some((0, 900))), CatchingUp);
        assert_eq!(script.at(17, Dead, None), Partitioned);
        assert_eq!(script.at(47, Reached, Some((0, 900))), CatchingUp);
        assert_eq!(script.at(49, Reached, None), Converged);
        assert_eq!(script.recent()[0], (Heal, 2, 30));
    }
}

#[test]
fn a_node_that_starts_in_a_partition_counts_from_the_heal() {
    let mut script = Script::starting();
    assert_eq!([0, 5].map(|second| script.at(second, Dead, None)), [CatchingUp, Partitioned]);
    assert_eq!(script.at(25, Reached, Some((0, 900))), CatchingUp);
    assert_eq!(script.at(27, Reached, None), Converged);
    assert_eq!(script.recent(), [(Heal, 2, 20)]);
}

#[test]
fn a_heal_counts_from_the_first_of_the_members_that_come_back_together() {
    for (second_back, recorded) in [(24, (Heal, 4, 10)), (90, (Heal, 0, 80))] {
        let mut script = Script::starting();
        for (second, b, c) in
            [(0, Reached, Reached), (10, Dead, Dead), (20, Reached, Dead), (second_back, Reached, Reached)]
        {
            let members = [(id("b@h").name, b), (id("c@h").name, c)].into();
            script.handle(second, ClusterEvidence { members, ..ClusterEvidence::default() });
        }
        assert_eq!(script.recent()[0], recorded);
    }
}

#[test]
fn changes_that_become_known_just_after_a_heal_belong_to_it() {
    let mut script = Script::converged();
    assert_eq!(script.at(10, Dead, None), Partitioned);
    assert_eq!(script.at(20, Reached, None), Converged);
    assert_eq!([21, 26].map(|second| script.at(second, Reached, Some((0, 900)))), [Converged, CatchingUp]);
    assert_eq!(script.at(50, Reached, None), Converged);
    assert_eq!(script.recent(), [(Heal, 30, 10), (Join, 0, 0)]);
}

#[test]
fn a_live_member_is_unreachable_only_if_its_path_stays_missing() {
    let mut script = Script::converged();
    for (second, b) in [(10, Silent), (14, Silent), (15, Reached), (16, Silent), (20, Silent)] {
        assert_eq!(script.at(second, b, Some((second, second + 1))), Converged, "at {second} s");
    }
    assert_eq!(script.at(21, Silent, None), Partitioned);
    assert_eq!(script.last.without_path.len(), 1);
}

#[test]
fn a_clean_stop_is_no_partition_and_the_return_is_a_join() {
    let mut script = Script::converged();
    assert_eq!([10, 600].map(|second| script.at(second, Stopped, Some((0, 1)))), [Converged; 2]);
    assert_eq!(script.last.stopped.len(), 1);
    assert_eq!(script.at(700, Silent, None), CatchingUp);
    assert_eq!(script.at(701, Reached, Some((0, 5))), CatchingUp);
    assert_eq!(script.at(702, Reached, None), Converged);
    assert_eq!(script.recent()[0], (Join, 2, 0));
}

#[test]
fn a_starting_node_is_never_converged_without_its_members() {
    let mut script = Script::starting();
    assert_eq!([0, 4, 5].map(|second| script.at(second, Dead, None)), [CatchingUp, CatchingUp, Partitioned]);
    let mut script = Script::starting();
    assert_eq!(script.handle(0, ClusterEvidence { is_joining: true, ..Default::default() }), CatchingUp);
    assert_eq!(script.handle(9, ClusterEvidence { is_stranded: true, ..Default::default() }), Partitioned);
}

#[test]
fn forgetting_an_unreachable_member_is_no_heal() {
    let mut script = Script::converged();
    assert_eq!(script.at(10, Dead, None), Partitioned);
    assert_eq!(script.handle(20, ClusterEvidence::default()), Converged);
    assert_eq!(script.recent(), [(Join, 0, 0)]);
}

#[test]
fn only_the_last_convergences_are_kept() {
    let mut script = Script::converged();
    for round in 1..20 {
        script.at(100 * round, Dead, None);
        script.at(101 * round, Reached, None);
    }
    assert_eq!(script.recent(), [19, 18, 17, 16, 15].map(|partitioned| (Heal, 0, partitioned)));
}

#[test]
fn changes_age_while_earlier_ones_are_awaited() {
    let mut script = Script::converged();
    assert_eq!(script.at(100, Reached, Some((0, 300))), Converged);
    assert_eq!(script.at(110, Reached, Some((0, 500))), CatchingUp);
    assert_eq!(script.at(160, Reached, Some((300, 500))), CatchingUp);
    assert_eq!(script.at(200, Reached, None), Converged);
    assert_eq!(script.recent()[0], (Change, 100, 0));
}
