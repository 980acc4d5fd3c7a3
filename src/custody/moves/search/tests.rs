use rumormq_gossip::{Incarnation, NodeName};

use super::SessionSearchGoal::*;
use super::SessionSearchStep::*;
use super::*;

const PATIENCE: Duration = Duration::from_secs(2);
const HOUR: Duration = Duration::from_secs(3600);

/// The members `a`, `b` and `c`, as a fourth node sees them. Each has the next one as its keeper.
struct Cluster {
    search: SessionSearch,
    view: View,
    now: Instant,
}

#[derive(Default)]
struct View {
    dead: BTreeSet<IncarnationId>,
    starved: BTreeSet<IncarnationId>,
    may_lack_claims: bool,
    own_claim: Stamp,
    is_revived: bool,
}

fn node(name: char) -> IncarnationId {
    IncarnationId {
        name: NodeName::parse(&format!("{name}@h")).expect("a name"),
        incarnation: Incarnation(1),
    }
}

fn nodes(names: &str) -> Vec<IncarnationId> {
    names.chars().map(node).collect()
}

fn offer(name: char, claim: u64) -> SessionOffer {
    SessionOffer { node: node(name), number: claim, claim: Stamp(claim) }
}

impl View {
    fn of_search(&self) -> SessionSearchView {
        let describe = |(start, keeper): (IncarnationId, IncarnationId)| {
            let verdict = match () {
                () if self.dead.contains(&start) => Verdict::Dead,
                () if self.starved.contains(&start) => Verdict::Unknown,
                () => Verdict::Alive,
            };
            (start, SearchedNode { verdict, has_claim: verdict == Verdict::Alive, stand_ins: vec![keeper] })
        };
        SessionSearchView {
            nodes: nodes("abc").into_iter().zip(nodes("bca")).map(describe).collect(),
            members: nodes("abc"),
            is_claim_settled: self.starved.is_empty(),
            may_lack_claims: self.may_lack_claims,
            own_claim: self.own_claim,
            is_revived: self.is_revived,
            is_claim_hidden: false,
        }
    }
}

impl Cluster {
    fn new(goal: SessionSearchGoal, former: Option<char>, starved: &str) -> Cluster {
        let (now, times) = (Instant::now(), SessionSearchTimes { repeat: PATIENCE / 40, patience: PATIENCE });
        let view = View { starved: nodes(starved).into_iter().collect(), ..View::default() };
        Cluster { search: SessionSearch::new(goal, former.map(node), times, now), view, now }
    }

    fn after(&mut self, time: Duration) -> SessionSearchStep {
        self.now += time;
        self.search.poll(&self.view.of_search(), self.now)
    }

    fn poll(&mut self) -> SessionSearchStep {
        self.after(Duration::ZERO)
    }
}

#[test]
fn no_time_and_no_older_copy_ends_the_wait_for_a_starved_owner() {
    let mut it = Cluster::new(Known, Some('a'), "a");
    it.search.handle_offer(offer('c', 3));
    assert_eq!([it.poll(), it.poll(), it.after(HOUR)], ["a", "", "a"].map(|names| Wait(nodes(names))));
    it.search.handle_offer(offer('a', 7));
    assert_eq!(it.poll(), Take(offer('a', 7)));
    assert_eq!(it.search.into_offers(), [offer('c', 3)]);
}

#[test]
fn keepers_answer_for_the_dead() {
    let mut it = Cluster::new(Known, Some('a'), "");
    it.view.dead.insert(node('a'));
    assert_eq!([it.poll(), it.after(HOUR)], [Wait(nodes("b")), Wait(nodes("b"))]);
    it.view.dead.insert(node('b'));
    assert_eq!(it.poll(), Wait(nodes("c")));
    it.view.dead.insert(node('c'));
    assert_eq!(it.poll(), End);
}

#[test]
fn a_session_that_its_former_owner_lacks_is_expected_from_all() {
    let mut it = Cluster::new(Known, Some('a'), "c");
    it.search.handle_denial(node('a'));
    assert_eq!([it.poll(), it.after(HOUR)], [Wait(nodes("bc")), Wait(nodes("bc"))]);
    it.search.handle_denial(node('b'));
    it.search.handle_offer(offer('c', 3));
    assert_eq!(it.poll(), Take(offer('c', 3)));
}

#[test]
fn a_holder_is_asked_again_unless_its_session_is_unusable() {
    let mut it = Cluster::new(Known, Some('a'), "");
    it.search.handle_offer(offer('a', 7));
    it.search.handle_offer(offer('c', 3));
    assert_eq!(it.poll(), Take(offer('a', 7)));
    it.search.handle_failure(node('a'), false);
    assert_eq!([it.poll(), it.after(HOUR)], [Wait(nodes("a")), Wait(nodes("a"))]);
    it.search.handle_failure(node('a'), true);
    it.search.handle_denial(node('b'));
    assert_eq!(it.poll(), Take(offer('c', 3)));
}

#[test]
fn a_copy_from_the_replica_here_needs_no_other_node() {
    let mut it = Cluster::new(Known, Some('a'), "c");
    (it.view.dead, it.view.own_claim) = ([node('a')].into(), Stamp(7));
    it.view.is_revived = true;
    it.search.handle_denial(node('b'));
    it.search.handle_offer(offer('c', 3));
    assert_eq!(it.poll(), End);
}

#[test]
fn a_new_client_waits_for_a_starved_node_only_while_claims_may_be_missing() {
    let mut it = Cluster::new(Possible, None, "c");
    assert_eq!([it.poll(), it.after(PATIENCE)], [Wait(Vec::new()), End]);
    it.view.may_lack_claims = true;
    assert_eq!(it.after(HOUR), Wait(Vec::new()));
}

#[test]
fn a_clean_start_waits_only_for_a_while() {
    let mut it = Cluster::new(Discarded, Some('a'), "");
    assert_eq!([it.poll(), it.after(PATIENCE)], [Wait(nodes("a")), End]);
    assert_eq!(Cluster::new(Discarded, Some('a'), "a").poll(), End);
}
