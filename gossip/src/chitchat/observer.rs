//! Turns chitchat's state into observations. It is pure: `now` is an argument.
//!
//! It adds what chitchat's state does not tell. An incarnation has ended when a newer one is seen. If it has not ended,
//! two nodes have the same name. A dead member is remembered for longer than chitchat has it.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::time::{Duration, Instant};

use ::chitchat::NodeState;

use crate::probe::MemberLiveness;
use crate::{Incarnation, IncarnationId, NodeName};

/// Most keys that are read from one member. Further ones are left out.
const KEYS_READ_PER_MEMBER_MAX: usize = 64;
/// Longest value of a key that is read, in bytes.
const MEMBER_VALUE_LEN_MAX: usize = 1024;
/// A dead member that is heard of again stays in chitchat for at least this time, in which it can prove to be alive.
const DEAD_MEMBER_REMOVAL_DELAY_MIN: Duration = Duration::from_secs(5);
/// How long a new member that is not known to be alive is not reported. A later start of its node is then known first.
const NEW_MEMBER_REPORT_DELAY: Duration = Duration::from_secs(3);
/// If an incarnation still answers this long after a newer one appeared, it did not end: two nodes
/// have the same name.
const NODE_NAME_CONFLICT_AFTER: Duration = Duration::from_secs(10);

/// How many of a node's oldest dead starts stay, and how many of its newest, while no start of it has recovered.
const UNRECOVERED_STARTS_KEPT: usize = 4;

/// The state of another member. It is reported whenever any part of it has changed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Observation {
    /// The member.
    pub replica: IncarnationId,
    /// Whether it answers, on any path.
    pub liveness: Liveness,
    /// Whether another live incarnation of the same node exists: then two nodes have the same name.
    pub conflict: bool,
    /// The address at which it receives datagrams and links.
    pub cluster_addr: SocketAddr,
    /// The keys that it publishes.
    pub keys: BTreeMap<String, String>,
}

/// Whether a member is alive, as far as probes tell.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Liveness {
    /// It answers.
    Alive,
    /// It has stopped answering, or a newer incarnation of the node was seen.
    Dead,
    /// It was dead for `forget_after`, or a later start has replaced it. This is the last observation of it.
    Forgotten,
}

/// One entry of chitchat's state.
pub(super) struct MemberSighting<'a> {
    pub replica: IncarnationId,
    pub generation: u64,
    pub health: MemberLiveness,
    pub cluster_addr: SocketAddr,
    pub version: u64,
    pub keys: &'a dyn MemberKeys,
}

/// The keys of a member. They are read only when they have changed.
pub(super) trait MemberKeys {
    fn collect(&self) -> BTreeMap<String, String>;
}

/// The members that were seen and are not forgotten.
pub(super) struct MembershipObserver {
    me: IncarnationId,
    forget_after: Duration,
    members: BTreeMap<IncarnationId, ObservedMember>,
    /// For each node, the last start that needs the keys of its earlier ones no longer.
    recovered: BTreeMap<NodeName, Incarnation>,
    /// The time of the last state.
    now: Instant,
    /// The next time at which time alone changes something.
    due: Option<Instant>,
}

struct ObservedMember {
    /// The generation and the version of the state in `keys`.
    seen: (u64, u64),
    keys: BTreeMap<String, String>,
    cluster_addr: SocketAddr,
    first_seen: Instant,
    /// The time since which chitchat has it, unless it was removed there.
    stored_since: Option<Instant>,
    superseded_since: Option<Instant>,
    /// Whether no node needs its keys any more, because of later starts.
    is_replaced: bool,
    /// The time at which it was first found dead, after it was last alive.
    dead_since: Option<Instant>,
    health: MemberLiveness,
    conflict: bool,
    /// Whether there are changes that were not reported.
    changed: bool,
    /// Whether the member was ever reported.
    emitted: bool,
}

impl MembershipObserver {
    pub(super) fn new(me: IncarnationId, forget_after: Duration, now: Instant) -> MembershipObserver {
        MembershipObserver {
            me,
            forget_after,
            members: BTreeMap::new(),
            recovered: BTreeMap::new(),
            now,
            due: None,
        }
    }

    /// Notes that a start needs the keys of its node's earlier starts no longer.
    pub(super) fn handle_recovered(&mut self, start: IncarnationId) {
        let last = self.recovered.entry(start.name).or_insert(start.incarnation);
        *last = start.incarnation.max(*last);
    }

    /// Reads the present state.
    pub(super) fn handle_state<'a>(
        &mut self,
        now: Instant,
        sightings: impl Iterator<Item = MemberSighting<'a>>,
    ) {
        self.now = now;
        // An incarnation that restarted chitchat has several generations. The highest one has its keys.
        let mut speaking: BTreeMap<IncarnationId, MemberSighting<'a>> = BTreeMap::new();
        for mut sighting in sightings.filter(|sighting| sighting.replica != self.me) {
            if let Some(other) = speaking.get_mut(&sighting.replica) {
                if (sighting.version > 0, sighting.generation) > (other.version > 0, other.generation) {
                    std::mem::swap(other, &mut sighting);
                }
            } else {
                speaking.insert(sighting.replica.clone(), sighting);
            }
        }
        let removed =
            self.members.iter_mut().filter(|(incarnation_id, _)| !speaking.contains_key(incarnation_id));
        removed.for_each(|(_, member)| member.stored_since = None);
        speaking.into_values().for_each(|sighting| self.record_sighting(sighting));
        self.mark_replaced();
        self.update_liveness_and_conflicts();
        let times = self.members.values().flat_map(|member| member.deadlines(self.forget_after));
        self.due = times.flatten().filter(|at| *at > now).min();
    }

    /// Returns when to call [`MembershipObserver::handle_state`] even if the state is the same.
    pub(super) fn poll_timeout(&self) -> Option<Instant> {
        self.due
    }

    /// Returns the members that chitchat still has after they have been dead for half of `forget_after`, or were replaced.
    pub(super) fn long_dead(&self, now: Instant) -> impl Iterator<Item = &IncarnationId> {
        let is_due = move |member: &ObservedMember| {
            member.removal_deadline(self.forget_after).is_some_and(|at| at <= now)
        };
        self.members
            .iter()
            .filter(move |(_, member)| is_due(member))
            .map(|(incarnation_id, _)| incarnation_id)
    }

    /// Returns the next observation that was not reported yet.
    pub(super) fn poll_observation(&mut self) -> Option<Observation> {
        let now = self.now;
        let (incarnation_id, member) =
            self.members.iter_mut().find(|(_, member)| member.changed && member.may_be_reported(now))?;
        let forgotten = member.is_forgotten(now, self.forget_after);
        let observation = Observation {
            replica: incarnation_id.clone(),
            liveness: match member.dead_since {
                None => Liveness::Alive,
                Some(_) if forgotten => Liveness::Forgotten,
                Some(_) => Liveness::Dead,
            },
            conflict: member.conflict,
            cluster_addr: member.cluster_addr,
            keys: member.keys.clone(),
        };
        (member.changed, member.emitted) = (false, true);
        if forgotten {
            self.members.remove(&observation.replica);
        }
        Some(observation)
    }

    fn record_sighting(&mut self, sighting: MemberSighting) {
        let now = self.now;
        let seen = (sighting.generation, sighting.version);
        let member = self.members.entry(sighting.replica).or_insert_with(|| ObservedMember {
            seen: (0, 0),
            keys: BTreeMap::new(),
            cluster_addr: sighting.cluster_addr,
            first_seen: now,
            stored_since: None,
            superseded_since: None,
            is_replaced: false,
            dead_since: Some(now),
            health: MemberLiveness::Unknown,
            conflict: false,
            changed: true,
            emitted: false,
        });
        member.stored_since.get_or_insert(now);
        let former = std::mem::replace(&mut member.health, sighting.health);
        member.changed |= (former == MemberLiveness::Suspect) != (member.health == MemberLiveness::Suspect);
        // A restarted chitchat may at first hear of an older generation than the known one, which is no news.
        if seen > member.seen {
            let keys = sighting.keys.collect();
            member.changed |= keys != member.keys || sighting.cluster_addr != member.cluster_addr;
            (member.seen, member.keys, member.cluster_addr) = (seen, keys, sighting.cluster_addr);
        }
    }

    /// Marks the starts before a recovered one. Of a node in a crash loop, it also marks all but the first and the last starts.
    fn mark_replaced(&mut self) {
        let mut starts = Vec::from_iter(self.members.iter_mut());
        let mut recovered = BTreeMap::from_iter(self.recovered.remove_entry(&self.me.name));
        for starts in starts.chunk_by_mut(|one, next| one.0.name == next.0.name) {
            let name = starts.first().map(|(start, _)| start.name.clone());
            recovered.extend(name.and_then(|name| self.recovered.remove_entry(&name)));
            let between = UNRECOVERED_STARTS_KEPT..starts.len().saturating_sub(UNRECOVERED_STARTS_KEPT);
            for (at, (start, member)) in starts.iter_mut().enumerate() {
                member.is_replaced |=
                    between.contains(&at) || recovered.get(&start.name) > Some(&start.incarnation);
            }
        }
        self.recovered = recovered;
    }

    /// Decides which members are alive, and which names are in use twice.
    fn update_liveness_and_conflicts(&mut self) {
        let now = self.now;
        let mut newest: BTreeMap<NodeName, Incarnation> = BTreeMap::new();
        newest.insert(self.me.name.clone(), self.me.incarnation);
        for incarnation_id in self.members.keys() {
            let incarnation = newest.entry(incarnation_id.name.clone()).or_insert(incarnation_id.incarnation);
            *incarnation = incarnation_id.incarnation.max(*incarnation);
        }
        let mut live: BTreeMap<NodeName, usize> = BTreeMap::from([(self.me.name.clone(), 1)]);
        for (incarnation_id, member) in &mut self.members {
            let was_alive = member.dead_since.is_none();
            let heard = member.health.is_live() && member.stored_since.is_some();
            let superseded =
                newest.get(&incarnation_id.name).is_some_and(|newest| *newest > incarnation_id.incarnation);
            let superseded_since = superseded.then(|| *member.superseded_since.get_or_insert(now));
            let alive = heard
                && superseded_since.is_none_or(|since| now.duration_since(since) >= NODE_NAME_CONFLICT_AFTER);
            if alive {
                *live.entry(incarnation_id.name.clone()).or_default() += 1;
            }
            if alive != was_alive {
                member.dead_since = (!alive).then_some(now);
                member.changed = true;
            }
            member.changed |= member.is_forgotten(now, self.forget_after);
        }
        for (incarnation_id, member) in &mut self.members {
            let conflict =
                member.dead_since.is_none() && live.get(&incarnation_id.name).is_some_and(|count| *count > 1);
            member.changed |= conflict != member.conflict;
            member.conflict = conflict;
        }
    }
}

impl ObservedMember {
    fn may_be_reported(&self, now: Instant) -> bool {
        let is_judged = self.health != MemberLiveness::Unknown || self.stored_since.is_none();
        self.emitted
            || self.dead_since.is_none()
            || is_judged && now >= self.first_seen + NEW_MEMBER_REPORT_DELAY
    }

    /// Returns when chitchat is to lose the member.
    fn removal_deadline(&self, forget_after: Duration) -> Option<Instant> {
        // A replaced start stays until it has had the time to show that it runs beside the later one.
        let due = match self.superseded_since.filter(|_| self.is_replaced && self.dead_since.is_some()) {
            Some(since) => since + NODE_NAME_CONFLICT_AFTER,
            None => self.dead_since?.checked_add(forget_after / 2)?,
        };
        Some(due.max(self.stored_since? + DEAD_MEMBER_REMOVAL_DELAY_MIN))
    }

    fn deadlines(&self, forget_after: Duration) -> [Option<Instant>; 4] {
        [
            (!self.emitted).then(|| self.first_seen + NEW_MEMBER_REPORT_DELAY),
            self.superseded_since.map(|since| since + NODE_NAME_CONFLICT_AFTER),
            self.removal_deadline(forget_after),
            self.dead_since.and_then(|since| since.checked_add(forget_after)),
        ]
    }

    /// Returns whether the member has been dead for `forget_after`, or was replaced.
    fn is_forgotten(&self, now: Instant, forget_after: Duration) -> bool {
        self.stored_since.is_none()
            && self
                .dead_since
                .is_some_and(|since| self.is_replaced || now.duration_since(since) >= forget_after)
    }
}

impl MemberKeys for NodeState {
    fn collect(&self) -> BTreeMap<String, String> {
        self.key_values()
            .filter(|(_, value)| value.len() <= MEMBER_VALUE_LEN_MAX)
            .take(KEYS_READ_PER_MEMBER_MAX)
            .map(|(key, value)| (key.to_owned(), value.to_owned()))
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    impl MemberKeys for BTreeMap<String, String> {
        fn collect(&self) -> BTreeMap<String, String> {
            self.clone()
        }
    }

    const FORGET_AFTER: Duration = Duration::from_secs(60);

    fn incarnation_id(name: &str, incarnation: u64) -> IncarnationId {
        IncarnationId { name: NodeName::parse(name).unwrap(), incarnation: Incarnation(incarnation) }
    }

    fn keys(value: &str) -> BTreeMap<String, String> {
        BTreeMap::from([("k".to_owned(), value.to_owned())])
    }

    /// Drives an observer by a clock of its own.
    struct Script {
        observer: MembershipObserver,
        now: Instant,
    }

    /// Name, incarnation, restart of chitchat, whether live, version, value of the one key.
    type Seen<'a> = (&'a str, u64, u64, bool, u64, &'a str);

    impl Script {
        fn new() -> Script {
            let now = Instant::now();
            Script { observer: MembershipObserver::new(incarnation_id("me@h", 5), FORGET_AFTER, now), now }
        }

        fn after(&mut self, secs: u64, seen: &[Seen]) -> Vec<Observation> {
            self.now += Duration::from_secs(secs);
            let keys: Vec<BTreeMap<String, String>> = seen.iter().map(|seen| keys(seen.5)).collect();
            let sightings =
                seen.iter().zip(&keys).map(|((name, incarnation, restart, live, version, _), keys)| {
                    MemberSighting {
                        replica: incarnation_id(name, *incarnation),
                        generation: incarnation << 20 | restart,
                        health: if *live { MemberLiveness::Alive } else { MemberLiveness::Dead },
                        cluster_addr: ([127, 0, 0, 1], 7883).into(),
                        version: *version,
                        keys,
                    }
                });
            self.observer.handle_state(self.now, sightings);
            std::iter::from_fn(|| self.observer.poll_observation()).collect()
        }

        /// The same as (name, incarnation, liveness, conflict).
        fn short(&mut self, secs: u64, seen: &[Seen]) -> Vec<(String, u64, Liveness, bool)> {
            self.after(secs, seen)
                .into_iter()
                .map(|o| (o.replica.name.to_string(), o.replica.incarnation.0, o.liveness, o.conflict))
                .collect()
        }
    }

    fn short(
        name: &str,
        incarnation: u64,
        liveness: Liveness,
        conflict: bool,
    ) -> (String, u64, Liveness, bool) {
        (name.to_owned(), incarnation, liveness, conflict)
    }

    use Liveness::{Alive, Dead, Forgotten};

    #[test]
    fn only_changes_are_reported() {
        let mut script = Script::new();
        let first = script.after(0, &[("a@h", 1, 0, true, 1, "x")]);
        assert_eq!((first.len(), first[0].liveness, &first[0].keys), (1, Alive, &keys("x")));
        assert_eq!(script.after(1, &[("a@h", 1, 0, true, 1, "x")]), []);
        assert_eq!(script.after(1, &[("a@h", 1, 0, true, 2, "y")])[0].keys, keys("y"));
        assert_eq!(
            script.after(1, &[("me@h", 5, 0, true, 9, "z"), ("a@h", 1, 0, true, 2, "y")]),
            [],
            "itself"
        );
    }

    #[test]
    fn a_member_dies_returns_and_is_forgotten() {
        let mut script = Script::new();
        assert_eq!(script.short(0, &[("a@h", 1, 0, true, 1, "x")]), [short("a@h", 1, Alive, false)]);
        assert_eq!(script.short(1, &[("a@h", 1, 0, false, 1, "x")]), [short("a@h", 1, Dead, false)]);
        assert_eq!(script.short(1, &[("a@h", 1, 0, true, 1, "x")]), [short("a@h", 1, Alive, false)]);
        assert_eq!(script.short(1, &[("a@h", 1, 0, false, 1, "x")]), [short("a@h", 1, Dead, false)]);
        assert_eq!(script.short(61, &[("a@h", 1, 0, false, 1, "x")]), [], "chitchat still knows it");
        assert_eq!(script.short(1, &[]), [short("a@h", 1, Forgotten, false)]);
        assert_eq!(script.short(1, &[]), []);
    }

    #[test]
    fn a_new_member_is_reported_when_its_liveness_is_known() {
        let mut script = Script::new();
        assert_eq!(script.short(0, &[("a@h", 1, 0, false, 0, ""), ("b@h", 1, 0, false, 0, "")]), []);
        let seen = [("a@h", 1, 0, true, 0, ""), ("b@h", 1, 0, false, 0, "")];
        assert_eq!(script.short(1, &seen), [short("a@h", 1, Alive, false)]);
        assert_eq!(script.short(2, &seen), [short("b@h", 1, Dead, false)], "known by hearsay only");
    }

    #[test]
    fn a_new_incarnation_ends_the_old_one_at_once() {
        let mut script = Script::new();
        script.after(0, &[("a@h", 1, 0, true, 1, "x")]);
        let both = [("a@h", 1, 0, true, 1, "x"), ("a@h", 2, 0, false, 0, "")];
        assert_eq!(script.short(1, &both), [short("a@h", 1, Dead, false)]);
        let both = [("a@h", 1, 0, false, 1, "x"), ("a@h", 2, 0, true, 1, "y")];
        assert_eq!(script.short(1, &both), [short("a@h", 2, Alive, false)]);
        assert_eq!(script.short(20, &both), []);
    }

    #[test]
    fn two_live_members_with_one_name_are_a_conflict() {
        let mut script = Script::new();
        let both = [("a@h", 1, 0, true, 1, "x"), ("a@h", 2, 0, true, 1, "y")];
        assert_eq!(script.short(0, &both), [short("a@h", 2, Alive, false)]);
        let told = script.short(10, &both);
        assert_eq!(told, [short("a@h", 1, Alive, true), short("a@h", 2, Alive, true)]);
        let one = [("a@h", 1, 0, false, 1, "x"), ("a@h", 2, 0, true, 1, "y")];
        assert_eq!(script.short(1, &one), [short("a@h", 1, Dead, false), short("a@h", 2, Alive, false)]);
    }

    #[test]
    fn another_node_with_the_same_name_is_a_conflict() {
        let mut script = Script::new();
        assert_eq!(script.short(0, &[("me@h", 6, 0, true, 1, "")]), [short("me@h", 6, Alive, true)]);
        let mut script = Script::new();
        assert_eq!(script.short(0, &[("me@h", 4, 0, true, 1, "")]), [], "what I was before");
        assert_eq!(script.short(10, &[("me@h", 4, 0, true, 1, "")]), [short("me@h", 4, Alive, true)]);
    }

    #[test]
    fn a_restart_of_chitchat_elsewhere_is_the_same_replica() {
        let mut script = Script::new();
        script.after(0, &[("a@h", 1, 0, true, 9, "x")]);
        let both = [("a@h", 1, 0, true, 9, "x"), ("a@h", 1, 1, true, 0, "")];
        assert_eq!(script.after(1, &both), [], "the new generation says nothing yet");
        let both = [("a@h", 1, 0, false, 9, "x"), ("a@h", 1, 1, true, 2, "y")];
        let told = script.after(1, &both);
        assert_eq!((told.len(), told[0].liveness, &told[0].keys), (1, Alive, &keys("y")));
    }

    #[test]
    fn a_replaced_start_goes_within_seconds_and_a_crash_loop_leaves_few() {
        let mut script = Script::new();
        let starts = Vec::from_iter((1..=100).map(|start| ("a@h", start, 0, start == 100, 1, "x")));
        let going = |script: &Script| script.observer.long_dead(script.now).count();
        script.after(0, &starts);
        assert_eq!(going(&script), 0, "an earlier start may still be running");
        script.after(10, &starts);
        assert_eq!(going(&script), 100 - 2 * UNRECOVERED_STARTS_KEPT);
        script.observer.handle_recovered(incarnation_id("a@h", 100));
        script.after(0, &starts);
        assert_eq!(going(&script), 99);
        let last = script.short(0, &starts[99..]);
        assert!(last.len() == 99 && last.iter().all(|it| it.2 == Liveness::Forgotten), "{last:?}");
    }
}
