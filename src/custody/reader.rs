//! Fetches the messages of one origin that sessions on this node have missed.
//!
//! The *source* is the node that is asked: the origin, or an *heir* that has taken over its messages. A *step* is one
//! request with its reply. One *pass* of steps serves many sessions, and never rewinds. Sessions that arrive meanwhile
//! wait for the next pass. A step has no deadline: after a silence, the source is asked whether it still works on it.
//!
//! | state | [`MissedMessageReader::poll`] returns | then |
//! |---|---|---|
//! | `Idle` | [`CatchUpAction::Ask`], if a session waits for a source that can be reached | `Asked` |
//! | `Asked` | [`CatchUpAction::Probe`] after a silence | `Due` after a reply or a lost request; `Idle` after the last reply |
//! | `Due` | [`CatchUpAction::Ask`] for the sessions of the pass | `Asked` |

use std::time::{Duration, Instant};

use rumormq_gossip::IncarnationId;

use super::CatchUpRequest;
use super::reader_sessions::{CatchUpStage, CatchingUpSessions};

/// The smallest and the largest number of bytes that one request asks for. The first request uses the smallest.
const CATCH_UP_REQUEST_BYTES_RANGE: (u32, u32) = (32 << 10, 4 << 20);
/// The target time for one request, to which two round trips are added. Faster replies double the request size. After
/// twice the target, the size is halved, and the answering node is asked whether it still works on the request.
const CATCH_UP_REQUEST_TARGET_TIME: Duration = Duration::from_millis(500);
/// The most sessions that one sequence of requests for missed messages serves together.
const SESSIONS_PER_CATCH_UP_MAX: usize = 10_000;

/// The state machine that fetches one origin's messages for the sessions of this node that have missed them.
#[derive(Debug, Default)]
pub struct MissedMessageReader {
    sources: CatchUpSourceNodes,
    sessions: CatchingUpSessions,
    state: MissedMessageReaderState,
    /// How many times the number of bytes per request has been doubled.
    doublings: u32,
}

/// The nodes from which an origin's waiting messages can be read.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum CatchUpSourceNodes {
    /// No node that has the origin's messages is reachable.
    #[default]
    Unreachable,
    /// The origin itself is reachable, and has all its messages.
    Origin(IncarnationId),
    /// These reachable nodes have each taken over some of the origin's messages. The flag says that no other node has
    /// any, or ever will.
    Heirs(Vec<IncarnationId>, bool),
    /// The origin has ended, and no node has its streams.
    Gone,
}

/// An action that the node has to carry out to fetch its sessions' missed messages.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CatchUpAction {
    /// Asks this node for this many bytes of missed messages, for as many of these clients as fit into one request.
    /// Call [`MissedMessageReader::handle_asked`] next.
    Ask(IncarnationId, u32, Vec<Box<str>>),
    /// Asks this node whether it is still working on the request with this token.
    Probe(IncarnationId, u64),
    /// Lets these clients' sessions stop filtering duplicates: their node has received everything that they read ahead.
    Rejoin(Vec<Box<str>>),
    /// Ends the reading for these clients, because no node has anything for them.
    GiveUp(Vec<Box<str>>),
}

/// A request for missed messages that waits for its reply.
#[derive(Debug)]
pub struct PendingCatchUpRequest {
    /// The request's identifier, which the reply repeats.
    pub token: u64,
    /// The request to send.
    pub read: CatchUpRequest,
    /// The position up to which this node had received the origin's message stream when it sent the request.
    pub received: u64,
    /// The clients whose sessions the request serves.
    pub clients: Vec<Box<str>>,
}

/// The effect on a session of a reply with messages that it has missed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CatchUpReplyEffect {
    /// The session has applied the reply, and has more missed messages to read.
    Advanced,
    /// The session has applied the reply, and accepts the origin's publishes as they arrive again.
    CaughtUp,
    /// The session could not apply the whole reply, and waits for the next sequence of requests.
    Interrupted,
}

#[derive(Debug, Default)]
enum MissedMessageReaderState {
    #[default]
    Idle,
    /// The next request is due: the index of the node to ask, and the clients to ask for.
    Due(usize, Vec<Box<str>>),
    Asked {
        source: usize,
        step: PendingCatchUpRequest,
        at: Instant,
        probed_at: Instant,
    },
}

impl CatchUpAction {
    /// The most clients in one [`CatchUpAction::Rejoin`] or [`CatchUpAction::GiveUp`], because all their sessions are saved in one
    /// batch.
    pub const FINISHED_CLIENTS_MAX: usize = 1000;
}

impl CatchUpSourceNodes {
    fn reachable(&self) -> &[IncarnationId] {
        match self {
            CatchUpSourceNodes::Origin(origin) => std::slice::from_ref(origin),
            CatchUpSourceNodes::Heirs(heirs, _) => heirs,
            CatchUpSourceNodes::Unreachable | CatchUpSourceNodes::Gone => &[],
        }
    }
}

impl MissedMessageReader {
    // Inputs.

    /// Notes that a client's session has missed messages of this reader's origin, and has to read them.
    pub fn handle_session_behind(&mut self, client: &str) {
        self.sessions.insert(client, CatchUpStage::Behind(0));
    }

    /// Stops reading for a client whose session has ended, has moved to another node, or has nothing to read.
    pub fn handle_gone(&mut self, client: &str) {
        self.sessions.remove(client);
    }

    /// Notes which nodes have the origin's messages now. Sessions keep their positions, so nothing is read twice.
    pub fn handle_sources(&mut self, sources: CatchUpSourceNodes) {
        if sources != self.sources {
            (self.sources, self.state, self.doublings) = (sources, MissedMessageReaderState::Idle, 0);
            let further = self.sessions.take(CatchUpStage::Behind(1)..=*CatchUpStage::ALL.end(), usize::MAX);
            further.iter().flatten().for_each(|client| self.handle_session_behind(client));
        }
    }

    /// Notes the request that was sent for [`CatchUpAction::Ask`]. `None` means that none was sent, because no session can
    /// take a reply now.
    pub fn handle_asked(&mut self, step: Option<PendingCatchUpRequest>, now: Instant) {
        let MissedMessageReaderState::Due(source, _) = self.state else {
            panic!("no step is due: {:?}", self.state)
        };
        self.state = step.map_or(MissedMessageReaderState::Idle, |step| MissedMessageReaderState::Asked {
            source,
            step,
            at: now,
            probed_at: now,
        });
    }

    /// Schedules the request with this token again: the asked node is not working on it, so it or its reply was lost.
    pub fn handle_request_lost(&mut self, token: u64) {
        if let MissedMessageReaderState::Asked { source, step, .. } = &mut self.state
            && step.token == token
        {
            self.state = MissedMessageReaderState::Due(*source, std::mem::take(&mut step.clients));
        }
    }

    /// Returns the pending request with this token, and whether the asked node is the last that sessions have to read
    /// from.
    pub fn step(&self, token: u64) -> Option<(&PendingCatchUpRequest, bool)> {
        let MissedMessageReaderState::Asked { source, step, .. } = &self.state else { return None };
        let is_last = match &self.sources {
            CatchUpSourceNodes::Heirs(heirs, are_all) => *are_all && source + 1 == heirs.len(),
            _ => true,
        };
        (step.token == token).then_some((step, is_last))
    }

    /// Notes the effect of the reply to the [pending request](MissedMessageReader::step) on each of its clients. `end` is the
    /// answering node's [last position](super::StreamReadReply::last) if that node has no further message.
    pub fn handle_reply(
        &mut self,
        progress: &[CatchUpReplyEffect],
        end: Option<u64>,
        round_trip: Duration,
        now: Instant,
    ) {
        let MissedMessageReaderState::Asked { source, step, at, .. } = std::mem::take(&mut self.state) else {
            panic!("nothing was asked")
        };
        assert_eq!(progress.len(), step.clients.len());
        let (took, aim) = (now.saturating_duration_since(at), CATCH_UP_REQUEST_TARGET_TIME + 2 * round_trip);
        if took > 2 * aim {
            self.doublings = self.doublings.saturating_sub(1);
        } else if took < aim && end.is_none() && self.bytes_per_request() < CATCH_UP_REQUEST_BYTES_RANGE.1 {
            self.doublings += 1;
        }
        let (is_heir, mut going_on) = (matches!(self.sources, CatchUpSourceNodes::Heirs(..)), Vec::new());
        for (client, progress) in step.clients.into_iter().zip(progress) {
            if self.sessions.get(&client) != Some(CatchUpStage::Behind(source)) {
                continue;
            }
            match (progress, end) {
                (CatchUpReplyEffect::CaughtUp, _) => self
                    .sessions
                    .insert(&client, CatchUpStage::Ahead(end.expect("a session catches up only at the end"))),
                (CatchUpReplyEffect::Advanced, None) => going_on.push(client),
                (CatchUpReplyEffect::Advanced, Some(_)) if is_heir => {
                    self.sessions.insert(&client, CatchUpStage::Behind(source + 1))
                }
                (CatchUpReplyEffect::Advanced | CatchUpReplyEffect::Interrupted, _) => {}
            }
        }
        if !going_on.is_empty() {
            self.state = MissedMessageReaderState::Due(source, going_on);
        }
    }

    // Outputs.

    /// Returns the next action. `received` is how far this node has received the origin's message stream. No new
    /// request is made unless `may_ask` is set.
    pub fn poll(
        &mut self,
        received: u64,
        may_ask: bool,
        round_trip: Duration,
        now: Instant,
    ) -> Option<CatchUpAction> {
        match self.sources {
            CatchUpSourceNodes::Unreachable => return None,
            CatchUpSourceNodes::Gone => {
                return self
                    .sessions
                    .take(CatchUpStage::ALL, CatchUpAction::FINISHED_CLIENTS_MAX)
                    .map(CatchUpAction::GiveUp);
            }
            _ => {}
        }
        if let Some(clients) = self
            .sessions
            .take(CatchUpStage::Ahead(0)..=CatchUpStage::Ahead(received), CatchUpAction::FINISHED_CLIENTS_MAX)
        {
            return Some(CatchUpAction::Rejoin(clients));
        }
        if let (MissedMessageReaderState::Idle, true) = (&self.state, may_ask) {
            let source = self.next_source()?;
            self.state = MissedMessageReaderState::Due(
                source,
                self.waiting_for(source).take(SESSIONS_PER_CATCH_UP_MAX).collect(),
            );
        }
        let (sources, bytes) = (self.sources.reachable(), self.bytes_per_request());
        debug_assert!(bytes <= CATCH_UP_REQUEST_BYTES_RANGE.1, "a request has grown beyond its limit");
        match &mut self.state {
            MissedMessageReaderState::Due(source, clients) if may_ask => {
                Some(CatchUpAction::Ask(sources[*source].clone(), bytes, clients.clone()))
            }
            MissedMessageReaderState::Asked { source, step, probed_at, .. }
                if now >= *probed_at + 2 * (CATCH_UP_REQUEST_TARGET_TIME + 2 * round_trip) =>
            {
                *probed_at = now;
                Some(CatchUpAction::Probe(sources[*source].clone(), step.token))
            }
            _ => None,
        }
    }

    /// Returns whether a reachable node may still have missed messages for one of the sessions.
    pub fn is_busy(&self) -> bool {
        !matches!(self.state, MissedMessageReaderState::Idle) || self.next_source().is_some()
    }

    /// Returns whether there is no session.
    pub fn is_empty(&self) -> bool {
        self.sessions.is_empty()
    }

    /// Returns the name of the state, for logs.
    pub fn state(&self) -> &'static str {
        match (&self.state, &self.sources) {
            (_, CatchUpSourceNodes::Unreachable) => "away",
            (_, CatchUpSourceNodes::Gone) => "gone",
            (MissedMessageReaderState::Idle, _) => "idle",
            (MissedMessageReaderState::Due(..), _) => "due",
            (MissedMessageReaderState::Asked { at, probed_at, .. }, _) if probed_at > at => "probing",
            (MissedMessageReaderState::Asked { .. }, CatchUpSourceNodes::Origin(_)) => "asked_origin",
            (MissedMessageReaderState::Asked { .. }, CatchUpSourceNodes::Heirs(..)) => "asked_heir",
        }
    }

    fn bytes_per_request(&self) -> u32 {
        CATCH_UP_REQUEST_BYTES_RANGE.0 << self.doublings
    }

    fn next_source(&self) -> Option<usize> {
        (0..self.sources.reachable().len()).find(|source| self.waiting_for(*source).next().is_some())
    }

    fn waiting_for(&self, source: usize) -> impl Iterator<Item = Box<str>> {
        self.sessions.within(CatchUpStage::Behind(source)..=CatchUpStage::Behind(source))
    }
}

#[cfg(test)]
mod tests {
    use rumormq_gossip::{Incarnation, NodeName};

    use super::*;

    const NEAR: Duration = Duration::ZERO;

    fn node(name: &str) -> IncarnationId {
        IncarnationId {
            name: NodeName::parse(&format!("{name}@host")).expect("a name"),
            incarnation: Incarnation(1),
        }
    }

    fn reader(sources: CatchUpSourceNodes, clients: &[&str]) -> MissedMessageReader {
        let mut reader = MissedMessageReader::default();
        clients.iter().for_each(|client| reader.handle_session_behind(client));
        reader.handle_sources(sources);
        reader
    }

    /// Sends the next read. Returns its source, its size and its clients.
    #[track_caller]
    fn ask(reader: &mut MissedMessageReader, now: Instant) -> (IncarnationId, u32, String) {
        let Some(CatchUpAction::Ask(source, bytes, clients)) = reader.poll(0, true, NEAR, now) else {
            panic!("{reader:?}")
        };
        let names = clients.join(" ");
        reader.handle_asked(
            Some(PendingCatchUpRequest { token: 7, read: CatchUpRequest::default(), received: 0, clients }),
            now,
        );
        (source, bytes, names)
    }

    #[test]
    fn a_latecomer_takes_the_next_pass() {
        let (mut reader, now) = (reader(CatchUpSourceNodes::Origin(node("o")), &["a", "b"]), Instant::now());
        assert_eq!(ask(&mut reader, now), (node("o"), 32 << 10, "a b".into()));
        reader.handle_session_behind("late");
        reader.handle_reply(&[CatchUpReplyEffect::Advanced; 2], None, NEAR, now);
        assert_eq!(ask(&mut reader, now), (node("o"), 64 << 10, "a b".into()));
        reader.handle_reply(
            &[CatchUpReplyEffect::CaughtUp, CatchUpReplyEffect::Interrupted],
            Some(9),
            NEAR,
            now,
        );
        assert_eq!(ask(&mut reader, now).2, "b late");
        assert_eq!(reader.poll(8, true, NEAR, now), None);
        assert_eq!(reader.poll(9, true, NEAR, now), Some(CatchUpAction::Rejoin(vec!["a".into()])));
    }

    #[test]
    fn a_slow_step_is_never_asked_for_twice_and_a_lost_one_is() {
        let (mut reader, began) = (reader(CatchUpSourceNodes::Origin(node("o")), &["a"]), Instant::now());
        ask(&mut reader, began);
        for hours in 1..100 {
            let action = reader.poll(0, true, NEAR, began + Duration::from_secs(3600 * hours));
            assert_eq!(action, Some(CatchUpAction::Probe(node("o"), 7)));
        }
        reader.handle_request_lost(6);
        assert!(reader.step(7).is_some());
        reader.handle_request_lost(7);
        assert_eq!(ask(&mut reader, began).2, "a");
    }

    #[test]
    fn a_session_reads_each_heir_once_and_ends_only_when_there_is_no_other() {
        let heirs = |are_all| CatchUpSourceNodes::Heirs(vec![node("next"), node("keeper")], are_all);
        let (mut reader, now) = (reader(heirs(false), &["a"]), Instant::now());
        for heir in ["next", "keeper"] {
            assert_eq!(ask(&mut reader, now).0, node(heir));
            assert_eq!(reader.step(7).map(|(_, is_last)| is_last), Some(false));
            reader.handle_reply(&[CatchUpReplyEffect::Advanced], Some(0), NEAR, now);
        }
        assert!(!reader.is_busy() && !reader.is_empty());
        reader.handle_sources(heirs(true));
        ask(&mut reader, now);
        reader.handle_reply(&[CatchUpReplyEffect::Advanced], Some(0), NEAR, now);
        ask(&mut reader, now);
        assert_eq!(reader.step(7).map(|(_, is_last)| is_last), Some(true));
    }

    #[test]
    fn sessions_wait_for_an_origin_that_is_away_but_not_for_one_that_is_gone() {
        let (mut reader, now) = (reader(CatchUpSourceNodes::Unreachable, &["a"]), Instant::now());
        assert_eq!(reader.poll(0, true, NEAR, now + Duration::from_secs(1 << 30)), None);
        reader.handle_sources(CatchUpSourceNodes::Gone);
        assert_eq!(reader.poll(0, true, NEAR, now), Some(CatchUpAction::GiveUp(vec!["a".into()])));
        assert!(reader.is_empty());
    }
}
