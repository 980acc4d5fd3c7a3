//! Decides whether another node is alive or dead. Only the verdict *dead* lets a node go on without another one: a
//! timeout may retry, refuse or disconnect.
//!
//! For example, a client's session is on node A, which is starved. Its new node waits until A answers or is dead.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use rumormq_gossip::{IncarnationId, MemberState};

use super::waking::PROCESS_SUSPENSION_THRESHOLD;

/// A member that answers probes counts as dead when no link or path has led to it for this long. Otherwise it would
/// lock its clients out.
const DEAD_WITHOUT_PATH_AFTER: Duration = Duration::from_secs(30);

/// This node's verdict on one start of another node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// The start answers on a link or path.
    Alive,
    /// The start is silent, but not for long enough, or this node has not been listening.
    Unknown,
    /// The start has ended, or a partition hides it.
    Dead,
}

/// The signs of life of one start of another node.
#[derive(Clone, Copy, Debug, Default)]
pub struct SignsOfLife {
    /// The start's state, by the failure detector and the start's own announcements.
    pub state: Option<MemberState>,
    /// Whether the start has recently answered on a link or path.
    pub answers: bool,
    /// Whether this process has seen the start alive.
    pub was_live: bool,
    /// Whether a later start of the same node is known.
    pub is_succeeded: bool,
}

/// Gives [`Verdict`]s. This node's own pauses count against no other node.
#[derive(Debug)]
pub struct Verdicts {
    /// The first beat, and the last one. The node may read its disk for long before the first.
    started: Instant,
    beat: Option<Instant>,
    /// The end of this process's last suspension.
    resumed: Option<Instant>,
    /// The time that the failure detector needs to hear a member, or to find it dead.
    detection: Duration,
    /// The live members that do not answer, and since when, without this process's suspensions.
    silent: BTreeMap<IncarnationId, Instant>,
}

impl Verdicts {
    /// Begins with the start of this process.
    pub fn new(detection: Duration, now: Instant) -> Verdicts {
        Verdicts { started: now, beat: None, resumed: None, detection, silent: BTreeMap::new() }
    }

    /// Handles a periodic beat, with the live members that do not answer and the present time of detection.
    pub fn handle_beat(
        &mut self,
        silent: impl IntoIterator<Item = IncarnationId>,
        detection: Duration,
        now: Instant,
    ) {
        let mut former = std::mem::take(&mut self.silent);
        if let Some(last) = self.beat.filter(|_| self.has_missed_beat(now)) {
            self.resumed = Some(now);
            former.values_mut().for_each(|since| *since += now - last);
        }
        self.silent.extend(silent.into_iter().map(|it| former.remove_entry(&it).unwrap_or((it, now))));
        self.started = self.beat.map_or(now, |_| self.started);
        (self.beat, self.detection) = (Some(now), detection);
    }

    /// Returns the verdict on a start.
    pub fn of(&self, start: &IncarnationId, signs: SignsOfLife, now: Instant) -> Verdict {
        let is_dead = match signs.state {
            _ if signs.answers => return Verdict::Alive,
            _ if signs.is_succeeded => true,
            Some(MemberState::Stopped | MemberState::Left) => true,
            _ if self.was_suspended(now) => false,
            Some(MemberState::Alive | MemberState::Suspect) => {
                self.silent.get(start).is_some_and(|since| now >= *since + DEAD_WITHOUT_PATH_AFTER)
            }
            Some(MemberState::Dead) | None => signs.was_live || self.has_listened(now),
        };
        if is_dead { Verdict::Dead } else { Verdict::Unknown }
    }

    /// Returns whether this process was suspended within the time of detection. Other nodes may then take it for dead.
    pub fn was_suspended(&self, now: Instant) -> bool {
        self.has_missed_beat(now) || self.resumed.is_some_and(|at| now < at + self.detection)
    }

    /// Returns whether this process has run for long enough to have heard each member that it can reach.
    pub fn has_listened(&self, now: Instant) -> bool {
        now >= self.started + self.detection && !self.was_suspended(now)
    }

    /// Returns when a verdict may next change although no sign of life does.
    pub fn poll_timeout(&self, now: Instant) -> Option<Instant> {
        let listened = [Some(self.started), self.resumed].into_iter().flatten().map(|at| at + self.detection);
        let without_path = self.silent.values().map(|since| *since + DEAD_WITHOUT_PATH_AFTER);
        listened.chain(without_path).filter(|at| *at > now).min()
    }

    fn has_missed_beat(&self, now: Instant) -> bool {
        self.beat.is_some_and(|at| now > at + PROCESS_SUSPENSION_THRESHOLD)
    }
}

#[cfg(test)]
mod tests {
    use rumormq_gossip::{Incarnation, NodeName};

    use super::*;

    const DETECTION: Duration = Duration::from_secs(3);

    struct Watcher(Verdicts, Instant);

    fn other() -> IncarnationId {
        IncarnationId { name: NodeName::parse("a@h").expect("a name"), incarnation: Incarnation(1) }
    }

    impl Watcher {
        fn new() -> Watcher {
            let now = Instant::now();
            let mut verdicts = Verdicts::new(DETECTION, now);
            verdicts.handle_beat([], DETECTION, now);
            Watcher(verdicts, now)
        }

        fn run(&mut self, seconds: u32) {
            for _ in 0..2 * seconds {
                self.1 += Duration::from_millis(500);
                self.0.handle_beat([other()], DETECTION, self.1);
            }
        }

        fn judges(&self, state: MemberState, was_live: bool) -> Verdict {
            self.0.of(&other(), SignsOfLife { state: Some(state), was_live, ..Default::default() }, self.1)
        }
    }

    #[test]
    fn a_node_that_has_just_started_judges_only_members_that_it_has_heard() {
        let mut node = Watcher::new();
        let dead = |node: &Watcher| [false, true].map(|was_live| node.judges(MemberState::Dead, was_live));
        assert_eq!(dead(&node), [Verdict::Unknown, Verdict::Dead]);
        node.run(3);
        assert_eq!(dead(&node), [Verdict::Dead; 2]);
    }

    #[test]
    fn a_pause_counts_against_no_member() {
        let mut node = Watcher::new();
        node.run(5);
        node.1 += Duration::from_secs(60);
        assert_eq!(node.judges(MemberState::Dead, true), Verdict::Unknown, "before the next beat");
        assert_eq!(node.judges(MemberState::Stopped, true), Verdict::Dead);
        node.run(3);
        assert_eq!(node.judges(MemberState::Dead, true), Verdict::Unknown);
        node.run(1);
        assert_eq!(node.judges(MemberState::Dead, true), Verdict::Dead);
        assert_eq!(node.judges(MemberState::Alive, true), Verdict::Unknown);
    }

    #[test]
    fn a_lasting_lack_of_a_path_is_a_death() {
        let mut node = Watcher::new();
        node.run(30);
        assert_eq!(node.judges(MemberState::Alive, true), Verdict::Unknown);
        node.run(1);
        assert_eq!(node.judges(MemberState::Alive, true), Verdict::Dead);
        let answers = SignsOfLife { answers: true, ..Default::default() };
        assert_eq!(node.0.of(&other(), answers, node.1), Verdict::Alive);
    }
}
