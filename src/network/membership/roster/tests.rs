use proptest::collection::vec;
use proptest::prelude::*;
use rumormq_storage::store::KnownPeer;

use super::*;

const HOUR: Duration = Duration::from_secs(3600);
const DAY: Duration = Duration::from_secs(24 * 3600);
const TIMES: RosterTimes = RosterTimes { forget_after: HOUR, wait_for: DAY, search_for: DAY };

fn name(number: usize) -> NodeName {
    NodeName::parse(&format!("n{number}@h")).unwrap()
}

fn start(number: usize, incarnation: u64) -> IncarnationId {
    IncarnationId { name: name(number), incarnation: Incarnation(incarnation) }
}

fn roster(stored: &StoredMembers, now: Instant) -> Roster {
    Roster::new(NodeName::parse("me@h").unwrap(), stored, TIMES, now)
}

#[derive(Clone, Copy, Debug)]
enum Step {
    Starts,
    Arrives,
    FallsSilent,
    AnswersAgain,
    Stops,
    IsOverdue {
        has_sessions: bool,
    },
    Leaves,
    /// The node that has the roster restarts.
    Restart,
}

/// One member, in the terms of the manual.
#[derive(Clone, Copy, Debug, Default)]
struct ModelMember {
    incarnation: u64,
    standing: Option<Standing>,
    is_in_sets: bool,
}

impl ModelMember {
    fn is_live(self) -> bool {
        matches!(self.standing, Some(Standing::Arriving | Standing::Present))
    }

    fn state(self) -> Option<MemberState> {
        Some(match self.standing? {
            Standing::Arriving | Standing::Present => MemberState::Alive,
            Standing::Stopped => MemberState::Stopped,
            _ => MemberState::Dead,
        })
    }
}

fn steps() -> impl Strategy<Value = Vec<(usize, Step)>> {
    use Step::*;
    let all = [Starts, Starts, Arrives, FallsSilent, AnswersAgain, Stops, Leaves, Restart];
    let step = prop_oneof![
        4 => proptest::sample::select(all.to_vec()),
        1 => any::<bool>().prop_map(|has_sessions| IsOverdue { has_sessions }),
    ];
    vec((0..3_usize, step), 0..60)
}

proptest! {
    #[test]
    fn each_member_has_the_standing_of_the_model(steps in steps()) {
        let now = Instant::now();
        let (mut real, mut model) = (roster(&StoredMembers::default(), now), [ModelMember::default(); 3]);
        let mut left = BTreeMap::<usize, IncarnationId>::new();
        for (at, step) in steps {
            let (before, epoch, id) = (model[at], real.epoch(), start(at, model[at].incarnation));
            let member = &mut model[at];
            let is_down = before.is_in_sets && !before.is_live();
            match step {
                Step::Starts => {
                    *member = ModelMember { incarnation: before.incarnation + 1, standing: Some(Standing::Arriving), is_in_sets: true };
                }
                Step::Arrives if before.is_live() => {
                    member.standing = Some(Standing::Present);
                    real.handle_arrived(&id.name);
                }
                Step::FallsSilent if before.is_live() => member.standing = Some(Standing::Unreachable),
                Step::AnswersAgain if is_down && before.standing != Some(Standing::Stopped) => {
                    member.standing = Some(Standing::Arriving);
                }
                Step::Stops if before.is_live() => {
                    member.standing = Some(Standing::Stopped);
                    let stop = CleanStop { start: id.incarnation, is_empty: true, has_sessions: false, filters: None };
                    real.handle_stop(&id.name, stop);
                }
                Step::IsOverdue { has_sessions } if is_down => {
                    let verdict = real.handle_overdue(&id, HOUR, has_sessions, now);
                    prop_assert_eq!(verdict == OverdueVerdict::Forget, !has_sessions);
                    member.is_in_sets = has_sessions;
                    if before.standing != Some(Standing::Stopped) {
                        member.standing = Some(if has_sessions { Standing::Awaited } else { Standing::Missing });
                    }
                }
                Step::Leaves if before.standing.is_some() => {
                    (member.standing, member.is_in_sets) = (Some(Standing::Left), false);
                    left.insert(at, id);
                }
                Step::Restart => {
                    let departed = left.values().cloned().collect();
                    real = roster(&StoredMembers { departed, ..real.to_stored() }, now);
                    for member in &mut model {
                        member.is_in_sets = false;
                        if !matches!(member.standing, None | Some(Standing::Stopped | Standing::Left)) {
                            member.standing = Some(Standing::Missing);
                        }
                    }
                }
                _ => {}
            }
            let in_sets = (0..).zip(model).filter(|(_, it)| it.is_in_sets);
            real.handle_starts(in_sets.map(|(at, it)| (start(at, it.incarnation), it.state())), left.values().cloned(), now);
            if model[at].is_live() {
                real.handle_contact(&name(at), "a:1", now, 1);
            }
            for (at, member) in (0..).zip(model) {
                prop_assert_eq!(real.standing(&name(at)), member.standing, "n{} after {:?}", at, step);
                let stays = member.standing.is_some_and(|it| it != Standing::Left);
                prop_assert_eq!(real.all(now).contains(&name(at)), stays);
                prop_assert_eq!(real.last_start(&name(at)), stays.then(|| start(at, member.incarnation)));
            }
            let after = model[at];
            let is_news = after.incarnation != before.incarnation
                || after.is_live() && !before.is_live()
                || before.is_in_sets && !after.is_in_sets;
            prop_assert!(matches!(step, Step::Restart) || (real.epoch() > epoch) == is_news);
        }
    }
}

#[test]
fn a_stop_counts_only_until_a_later_start_is_heard_of() {
    let now = Instant::now();
    let mut roster = roster(&StoredMembers::default(), now);
    roster.handle_starts([(start(1, 5), Some(MemberState::Stopped))], [], now);
    let stop =
        CleanStop { start: Incarnation(5), is_empty: true, has_sessions: false, filters: Some(Vec::new()) };
    roster.handle_stop(&name(1), stop);
    roster.handle_starts([], [], now);
    roster.handle_hearsay(&start(1, 4));
    assert_eq!(roster.standing(&name(1)), Some(Standing::Stopped));
    roster.handle_hearsay(&start(1, 6));
    assert_eq!((roster.standing(&name(1)), roster.stop_of(&name(1))), (Some(Standing::Missing), None));
}

#[test]
fn only_a_new_name_or_address_is_a_change() {
    let now = Instant::now();
    let mut roster = roster(&StoredMembers::default(), now);
    assert!(roster.handle_contact(&name(1), "a:1", now, 1));
    assert!(!roster.handle_contact(&name(1), "a:1", now + DAY / 2, 2));
    assert_eq!(roster.peers()[0].last_seen_ms, 2);
    assert!(roster.handle_contact(&name(1), "b:1", now + DAY / 2, 3), "it has moved");
    assert_eq!(roster.addresses_of(&name(1)), ["b:1"]);
}

#[test]
fn only_a_peer_without_a_data_directory_expires() {
    let now = Instant::now();
    // Last seen in 1970: this machine was off for a long time, and the others may have been, too.
    let former = KnownPeer { site: None, name: name(1), address: "a:1".to_owned(), last_seen_ms: 5 };
    let mut roster = roster(&StoredMembers { peers: vec![former.clone()], ..StoredMembers::default() }, now);
    roster.handle_contact(&name(2), "b:1", now, 9);
    assert!(!roster.handle_expiry(now + 1000 * DAY));
    assert_eq!(roster.peers()[0], former);
    roster.handle_announced(&name(1), Vec::new(), Some(true));
    assert!(!roster.handle_expiry(now + DAY / 2), "the time counts from the start of this process");
    assert!(roster.handle_expiry(now + DAY));
    assert_eq!(roster.all(now + DAY), [name(2)].into());
}

#[test]
fn an_address_that_has_worked_stays_until_another_member_answers_there() {
    let (now, outer) = (Instant::now(), "192.0.2.1:1".parse().ok());
    let mut roster = roster(&StoredMembers::default(), now);
    roster.handle_contact(&name(1), "192.0.2.1:1", now, 1);
    roster.handle_link(&name(1), outer);
    roster.handle_contact(&name(1), "10.0.0.1:1", now, 2);
    assert_eq!(roster.addresses_of(&name(1)), ["10.0.0.1:1", "192.0.2.1:1"]);
    roster.handle_link(&name(2), outer);
    assert_eq!(roster.addresses_of(&name(1)), ["10.0.0.1:1"]);
}

#[test]
fn the_peer_that_was_met_longest_ago_makes_room() {
    let now = Instant::now();
    let mut roster = roster(&StoredMembers::default(), now);
    for number in 0..=MULTI_SITE_MEMBERS_MAX {
        roster.handle_contact(&name(number), "a:1", now + Duration::from_secs(number as u64), number as u64);
    }
    assert_eq!((roster.peers().len(), roster.standing(&name(0))), (MULTI_SITE_MEMBERS_MAX, None));
}
