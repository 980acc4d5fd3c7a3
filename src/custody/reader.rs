//! Reads one origin's streams for the sessions of a node that are behind in them.
//!
//! One *pass* serves many sessions, step by step, and never rewinds. Sessions that arrive meanwhile take the next one.
//! A step has no deadline: after a silence, the source is asked whether it still works on it.
//!
//! | state | [`Reader::poll`] returns | then |
//! |---|---|---|
//! | `Idle` | [`Action::Ask`], if a session waits for a source that can be reached | `Asked` |
//! | `Asked` | [`Action::Probe`] after a silence | `Due` after a reply or a lost request; `Idle` after the last reply |
//! | `Due` | [`Action::Ask`] for the sessions of the pass | `Asked` |

use std::time::{Duration, Instant};

use rumormq_gossip::ReplicaId;

use super::Read;
use super::reader_sessions::{Member, ReaderSessions};

/// The bytes of the first step and of the smallest, and those of the largest.
const STEP_BYTES: (u32, u32) = (32 << 10, 4 << 20);
/// Steps grow while they take less than this and two round trips. After twice that time they shrink, and a probe is sent.
const STEP_TIME: Duration = Duration::from_millis(500);
/// The most sessions of a pass.
const PASS_MAX: usize = 10_000;

/// The reading of one origin.
#[derive(Debug, Default)]
pub struct Reader {
    sources: Sources,
    sessions: ReaderSessions,
    state: State,
    /// How often the size of a step was doubled.
    doublings: u32,
}

/// The nodes that have an origin's streams.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Sources {
    /// None can be reached.
    #[default]
    Away,
    /// The origin can be reached. It has all.
    Origin(ReplicaId),
    /// These heirs can be reached. Each may have a part. The flag says whether no other node has any, or ever will.
    Heirs(Vec<ReplicaId>, bool),
    /// The origin has ended, and no node has its streams.
    Gone,
}

/// The next thing to do.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Action {
    /// Sends a source a read with this many bytes for as many of these clients as fit. Call [`Reader::handle_asked`] next.
    Ask(ReplicaId, u32, Vec<Box<str>>),
    /// Asks a source whether it works on the read with this token.
    Probe(ReplicaId, u64),
    /// Lets the sessions of these clients forget their positions, because their node has received all that they have read.
    Rejoin(Vec<Box<str>>),
    /// Ends the reading for these clients, because no node has anything for them.
    GiveUp(Vec<Box<str>>),
}

/// A read that waits for its reply.
#[derive(Debug)]
pub struct Step {
    /// The number that the reply repeats.
    pub token: u64,
    /// The request.
    pub read: Read,
    /// The position up to which this node had received the origin's stream to it.
    pub received: u64,
    /// The clients whose sessions it is for.
    pub clients: Vec<Box<str>>,
}

/// The effect of a reply on a session.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Progress {
    /// The session has taken it, and is still behind.
    Advanced,
    /// The session has taken it, and is with its node again.
    CaughtUp,
    /// The session could not take all of it, and waits for the next pass.
    Interrupted,
}

#[derive(Debug, Default)]
enum State {
    #[default]
    Idle,
    /// The next step is to be asked for, of the source with this index.
    Due(usize, Vec<Box<str>>),
    Asked {
        source: usize,
        step: Step,
        at: Instant,
        probed_at: Instant,
    },
}

impl Action {
    /// The most clients of an [`Action::Rejoin`] or an [`Action::GiveUp`]. The next batch has all their sessions.
    pub const ENDS_MAX: usize = 1000;
}

impl Sources {
    fn reachable(&self) -> &[ReplicaId] {
        match self {
            Sources::Origin(origin) => std::slice::from_ref(origin),
            Sources::Heirs(heirs, _) => heirs,
            Sources::Away | Sources::Gone => &[],
        }
    }
}

impl Reader {
    // Inputs.

    /// Notes that a client's session has a new position in this origin.
    pub fn handle_behind(&mut self, client: &str) {
        self.sessions.insert(client, Member::Behind(0));
    }

    /// Notes that a client's session has ended, has moved on, or has no position.
    pub fn handle_gone(&mut self, client: &str) {
        self.sessions.remove(client);
    }

    /// Notes which nodes have the streams now. Sessions keep their positions if that changes, so nothing is read twice.
    pub fn handle_sources(&mut self, sources: Sources) {
        if sources != self.sources {
            (self.sources, self.state, self.doublings) = (sources, State::Idle, 0);
            let further = self.sessions.take(Member::Behind(1)..=*Member::ALL.end(), usize::MAX);
            further.iter().flatten().for_each(|client| self.handle_behind(client));
        }
    }

    /// Notes the read that was sent for [`Action::Ask`]. Without one, no session can take a reply now.
    pub fn handle_asked(&mut self, step: Option<Step>, now: Instant) {
        let State::Due(source, _) = self.state else { panic!("no step is due: {:?}", self.state) };
        self.state = step.map_or(State::Idle, |step| State::Asked { source, step, at: now, probed_at: now });
    }

    /// Notes that the source does not work on the read with this token. The request or its reply is lost.
    pub fn handle_lost(&mut self, token: u64) {
        if let State::Asked { source, step, .. } = &mut self.state
            && step.token == token
        {
            self.state = State::Due(*source, std::mem::take(&mut step.clients));
        }
    }

    /// Returns the step that a reply with this token is for, and whether its source is the last that sessions need.
    pub fn step(&self, token: u64) -> Option<(&Step, bool)> {
        let State::Asked { source, step, .. } = &self.state else { return None };
        let is_last = match &self.sources {
            Sources::Heirs(heirs, are_all) => *are_all && source + 1 == heirs.len(),
            _ => true,
        };
        (step.token == token).then_some((step, is_last))
    }

    /// Notes what the reply to the [step](Reader::step) has done for each of its clients. `end` is the source's
    /// [last position](super::Reply::last) if it has no further entry.
    pub fn handle_reply(
        &mut self,
        progress: &[Progress],
        end: Option<u64>,
        round_trip: Duration,
        now: Instant,
    ) {
        let State::Asked { source, step, at, .. } = std::mem::take(&mut self.state) else {
            panic!("nothing was asked")
        };
        assert_eq!(progress.len(), step.clients.len());
        let (took, aim) = (now.saturating_duration_since(at), STEP_TIME + 2 * round_trip);
        if took > 2 * aim {
            self.doublings = self.doublings.saturating_sub(1);
        } else if took < aim && end.is_none() && self.step_bytes() < STEP_BYTES.1 {
            self.doublings += 1;
        }
        let (is_heir, mut going_on) = (matches!(self.sources, Sources::Heirs(..)), Vec::new());
        for (client, progress) in step.clients.into_iter().zip(progress) {
            if self.sessions.get(&client) != Some(Member::Behind(source)) {
                continue;
            }
            match (progress, end) {
                (Progress::CaughtUp, _) => self
                    .sessions
                    .insert(&client, Member::Ahead(end.expect("a session catches up only at the end"))),
                (Progress::Advanced, None) => going_on.push(client),
                (Progress::Advanced, Some(_)) if is_heir => {
                    self.sessions.insert(&client, Member::Behind(source + 1))
                }
                (Progress::Advanced | Progress::Interrupted, _) => {}
            }
        }
        if !going_on.is_empty() {
            self.state = State::Due(source, going_on);
        }
    }

    // Outputs.

    /// Returns the next action. `received` is this node's position in the origin's stream to it. Unless `may_ask` is set,
    /// the next step waits.
    pub fn poll(
        &mut self,
        received: u64,
        may_ask: bool,
        round_trip: Duration,
        now: Instant,
    ) -> Option<Action> {
        match self.sources {
            Sources::Away => return None,
            Sources::Gone => return self.sessions.take(Member::ALL, Action::ENDS_MAX).map(Action::GiveUp),
            _ => {}
        }
        if let Some(clients) =
            self.sessions.take(Member::Ahead(0)..=Member::Ahead(received), Action::ENDS_MAX)
        {
            return Some(Action::Rejoin(clients));
        }
        if let (State::Idle, true) = (&self.state, may_ask) {
            let source = self.next_source()?;
            self.state = State::Due(source, self.waiting_for(source).take(PASS_MAX).collect());
        }
        let (sources, bytes) = (self.sources.reachable(), self.step_bytes());
        match &mut self.state {
            State::Due(source, clients) if may_ask => {
                Some(Action::Ask(sources[*source].clone(), bytes, clients.clone()))
            }
            State::Asked { source, step, probed_at, .. }
                if now >= *probed_at + 2 * (STEP_TIME + 2 * round_trip) =>
            {
                *probed_at = now;
                Some(Action::Probe(sources[*source].clone(), step.token))
            }
            _ => None,
        }
    }

    /// Returns whether a source that can be reached may have entries for a session.
    pub fn is_busy(&self) -> bool {
        !matches!(self.state, State::Idle) || self.next_source().is_some()
    }

    /// Returns whether there is no session.
    pub fn is_empty(&self) -> bool {
        self.sessions.is_empty()
    }

    /// Returns the name of the state, for logs.
    pub fn state(&self) -> &'static str {
        match (&self.state, &self.sources) {
            (_, Sources::Away) => "away",
            (_, Sources::Gone) => "gone",
            (State::Idle, _) => "idle",
            (State::Due(..), _) => "due",
            (State::Asked { at, probed_at, .. }, _) if probed_at > at => "probing",
            (State::Asked { .. }, Sources::Origin(_)) => "asked_origin",
            (State::Asked { .. }, Sources::Heirs(..)) => "asked_heir",
        }
    }

    fn step_bytes(&self) -> u32 {
        STEP_BYTES.0 << self.doublings
    }

    fn next_source(&self) -> Option<usize> {
        (0..self.sources.reachable().len()).find(|source| self.waiting_for(*source).next().is_some())
    }

    fn waiting_for(&self, source: usize) -> impl Iterator<Item = Box<str>> {
        self.sessions.within(Member::Behind(source)..=Member::Behind(source))
    }
}

#[cfg(test)]
mod tests {
    use rumormq_gossip::{Incarnation, NodeName};

    use super::*;

    const NEAR: Duration = Duration::ZERO;

    fn node(name: &str) -> ReplicaId {
        ReplicaId {
            name: NodeName::parse(&format!("{name}@host")).expect("a name"),
            incarnation: Incarnation(1),
        }
    }

    fn reader(sources: Sources, clients: &[&str]) -> Reader {
        let mut reader = Reader::default();
        clients.iter().for_each(|client| reader.handle_behind(client));
        reader.handle_sources(sources);
        reader
    }

    /// Sends the next read. Returns its source, its size and its clients.
    #[track_caller]
    fn ask(reader: &mut Reader, now: Instant) -> (ReplicaId, u32, String) {
        let Some(Action::Ask(source, bytes, clients)) = reader.poll(0, true, NEAR, now) else {
            panic!("{reader:?}")
        };
        let names = clients.join(" ");
        reader.handle_asked(Some(Step { token: 7, read: Read::default(), received: 0, clients }), now);
        (source, bytes, names)
    }

    #[test]
    fn a_latecomer_takes_the_next_pass() {
        let (mut reader, now) = (reader(Sources::Origin(node("o")), &["a", "b"]), Instant::now());
        assert_eq!(ask(&mut reader, now), (node("o"), 32 << 10, "a b".into()));
        reader.handle_behind("late");
        reader.handle_reply(&[Progress::Advanced; 2], None, NEAR, now);
        assert_eq!(ask(&mut reader, now), (node("o"), 64 << 10, "a b".into()));
        reader.handle_reply(&[Progress::CaughtUp, Progress::Interrupted], Some(9), NEAR, now);
        assert_eq!(ask(&mut reader, now).2, "b late");
        assert_eq!(reader.poll(8, true, NEAR, now), None);
        assert_eq!(reader.poll(9, true, NEAR, now), Some(Action::Rejoin(vec!["a".into()])));
    }

    #[test]
    fn a_slow_step_is_never_asked_for_twice_and_a_lost_one_is() {
        let (mut reader, began) = (reader(Sources::Origin(node("o")), &["a"]), Instant::now());
        ask(&mut reader, began);
        for hours in 1..100 {
            let action = reader.poll(0, true, NEAR, began + Duration::from_secs(3600 * hours));
            assert_eq!(action, Some(Action::Probe(node("o"), 7)));
        }
        reader.handle_lost(6);
        assert!(reader.step(7).is_some());
        reader.handle_lost(7);
        assert_eq!(ask(&mut reader, began).2, "a");
    }

    #[test]
    fn a_session_reads_each_heir_once_and_ends_only_when_there_is_no_other() {
        let heirs = |are_all| Sources::Heirs(vec![node("next"), node("keeper")], are_all);
        let (mut reader, now) = (reader(heirs(false), &["a"]), Instant::now());
        for heir in ["next", "keeper"] {
            assert_eq!(ask(&mut reader, now).0, node(heir));
            assert_eq!(reader.step(7).map(|(_, is_last)| is_last), Some(false));
            reader.handle_reply(&[Progress::Advanced], Some(0), NEAR, now);
        }
        assert!(!reader.is_busy() && !reader.is_empty());
        reader.handle_sources(heirs(true));
        ask(&mut reader, now);
        reader.handle_reply(&[Progress::Advanced], Some(0), NEAR, now);
        ask(&mut reader, now);
        assert_eq!(reader.step(7).map(|(_, is_last)| is_last), Some(true));
    }

    #[test]
    fn sessions_wait_for_an_origin_that_is_away_but_not_for_one_that_is_gone() {
        let (mut reader, now) = (reader(Sources::Away, &["a"]), Instant::now());
        assert_eq!(reader.poll(0, true, NEAR, now + Duration::from_secs(1 << 30)), None);
        reader.handle_sources(Sources::Gone);
        assert_eq!(reader.poll(0, true, NEAR, now), Some(Action::GiveUp(vec!["a".into()])));
        assert!(reader.is_empty());
    }
}
