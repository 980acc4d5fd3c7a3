//! The latest events of the cluster for operators, as text: changes of members, links and sessions.
//!
//! The last [`CLUSTER_EVENTS_KEPT_MAX`] events are kept. They are numbered without gaps, so a reader that asks for the events after a
//! certain number can tell whether it missed some. Moves of sessions are summarised, so that a thousand of them do not
//! push out everything else.

use std::collections::{BTreeMap, VecDeque};

use parking_lot::Mutex;
use rumormq_gossip::NodeName;
use rumormq_machine::clock;
use tokio::sync::watch;

/// Number of events that are kept.
pub const CLUSTER_EVENTS_KEPT_MAX: usize = 256;
/// Most combinations of a kind of move and a peer that are summarised at a time. Beyond that, moves are counted under
/// another peer.
const SESSION_MOVE_SUMMARIES_MAX: usize = 64;
/// Most characters of a client identifier in an event.
const EVENT_CLIENT_ID_CHARS_MAX: usize = 64;

/// The subject of an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EventSubject {
    /// This node starts, is ready, or stops.
    Node,
    /// A member is alive, suspected, or gone.
    Member,
    /// The link or path to a member has changed.
    Link,
    /// This node has converged, or has fallen behind the changes that it knows of.
    Convergence,
    /// This node has fetched data that it had missed.
    Repair,
    /// A session has moved between nodes, or failed to.
    Session,
    /// Something that must not happen.
    Alarm,
}

/// An event with its number and time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RecordedClusterEvent {
    /// The number of the event. Later events have higher numbers, also after a restart of the node.
    pub number: u64,
    /// The time by this node's clock, in milliseconds since 1970.
    pub at_ms: u64,
    /// The subject.
    pub subject: EventSubject,
    /// The other node that the event is about.
    pub node: Option<NodeName>,
    /// The event as text.
    pub text: String,
}

/// A new event, which has no number and time yet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NewClusterEvent {
    /// The subject.
    pub subject: EventSubject,
    /// The other node that the event is about.
    pub node: Option<NodeName>,
    /// The event as text.
    pub text: String,
}

/// The result of a session's move between this node and another one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum SessionMoveResult {
    /// The session arrived at this node.
    Arrived,
    /// An older session from another node was merged into the session here.
    Merged,
    /// The session, or a part of it, did not arrive.
    Failed,
    /// The session left this node.
    Departed,
}

/// The latest state of the event list, as its watchers see it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Newest {
    /// The number of the newest event.
    Number(u64),
    /// There will be no more events, because the node stops.
    End,
}

/// The list of events.
#[derive(Debug)]
pub struct ClusterEventLog {
    /// Guards the list. No other lock is taken while it is held.
    list: Mutex<EventList>,
    newest: watch::Sender<Newest>,
}

#[derive(Debug)]
struct EventList {
    occurrences: VecDeque<RecordedClusterEvent>,
    /// The number of the next event.
    next: u64,
    /// Moves that are not in the list yet: the first client, and the number of clients.
    moves: BTreeMap<(SessionMoveResult, NodeName), (String, u64)>,
}

impl Default for ClusterEventLog {
    fn default() -> Self {
        ClusterEventLog::starting_at(clock::cluster_ms())
    }
}

impl ClusterEventLog {
    /// Creates the list of a node that starts at this time. Numbers begin with the time in milliseconds. There is less
    /// than one event in a millisecond, so that the numbers after a restart are higher.
    fn starting_at(started_ms: u64) -> ClusterEventLog {
        let (occurrences, moves) = (VecDeque::new(), BTreeMap::new());
        let newest = watch::Sender::new(Newest::Number(started_ms));
        ClusterEventLog { list: Mutex::new(EventList { occurrences, next: started_ms + 1, moves }), newest }
    }

    /// Adds an event.
    pub fn note(&self, news: NewClusterEvent) {
        self.note_all([news]);
    }

    /// Adds these events in this order.
    pub fn note_all(&self, news: impl IntoIterator<Item = NewClusterEvent>) {
        let mut list = self.list.lock();
        let before = list.next;
        news.into_iter().for_each(|news| list.push(news, clock::cluster_ms()));
        let newest = list.next - 1;
        drop(list);
        if newest >= before {
            // Only a higher number replaces the value, and `Newest::End` is never replaced.
            self.newest.send_if_modified(|last| {
                let goes_on = matches!(last, Newest::Number(number) if *number < newest);
                if goes_on {
                    *last = Newest::Number(newest);
                }
                goes_on
            });
        }
    }

    /// Notes that a session has moved between this node and another one, or failed to. [`ClusterEventLog::summarize_session_moves`] adds it to
    /// the list.
    pub fn note_move(&self, how: SessionMoveResult, client: &str, node: &NodeName) {
        let moves = &mut self.list.lock().moves;
        let key = (how, node.clone());
        if let Some((_, count)) = moves.get_mut(&key) {
            *count += 1;
        } else if moves.len() < SESSION_MOVE_SUMMARIES_MAX {
            moves.insert(key, (client.chars().take(EVENT_CLIENT_ID_CHARS_MAX).collect(), 1));
        } else if let Some((_, (_, count))) = moves.iter_mut().find(|((other, _), _)| *other == how) {
            *count += 1;
        }
    }

    /// Adds the moves since the last call to the list.
    pub fn summarize_session_moves(&self) {
        let moves = std::mem::take(&mut self.list.lock().moves);
        if moves.is_empty() {
            return;
        }
        self.note_all(moves.into_iter().map(|((how, node), (client, count))| {
            let text = match count {
                1 => format!("session {client:?} {}", how.event_text()),
                _ => format!("session {client:?} and {} others {}", count - 1, how.event_text()),
            };
            NewClusterEvent { subject: EventSubject::Session, node: Some(node), text }
        }));
    }

    /// Returns the events after this number, the oldest first. If the number is higher than that of the newest event,
    /// all events are returned.
    pub fn after(&self, number: u64) -> Vec<RecordedClusterEvent> {
        let list = self.list.lock();
        let number = if number < list.next { number } else { 0 };
        let first = list.occurrences.partition_point(|it| it.number <= number);
        list.occurrences.range(first..).cloned().collect()
    }

    /// Returns a receiver that is told when the end of the list changes.
    pub fn watch(&self) -> watch::Receiver<Newest> {
        self.newest.subscribe()
    }

    /// Tells all watchers that the node stops.
    pub fn end(&self) {
        self.newest.send_replace(Newest::End);
    }
}

impl EventList {
    fn push(&mut self, news: NewClusterEvent, at_ms: u64) {
        debug_assert!(
            self.occurrences.len() <= CLUSTER_EVENTS_KEPT_MAX,
            "the list of events exceeds its limit"
        );
        if self.occurrences.len() == CLUSTER_EVENTS_KEPT_MAX {
            self.occurrences.pop_front();
        }
        let NewClusterEvent { subject, node, text } = news;
        self.occurrences.push_back(RecordedClusterEvent { number: self.next, at_ms, subject, node, text });
        self.next += 1;
    }
}

impl SessionMoveResult {
    fn event_text(self) -> &'static str {
        match self {
            SessionMoveResult::Arrived => "moved here from that node",
            SessionMoveResult::Merged => "got the rest of its state from that node",
            SessionMoveResult::Failed => "could not be moved here from that node",
            SessionMoveResult::Departed => "moved to that node",
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn news(text: &str) -> NewClusterEvent {
        NewClusterEvent { subject: EventSubject::Node, node: None, text: text.to_owned() }
    }

    fn node(name: &str) -> NodeName {
        NodeName::parse(name).unwrap()
    }

    fn texts(events: &ClusterEventLog, after: u64) -> Vec<String> {
        events.after(after).into_iter().map(|it| it.text).collect()
    }

    #[test]
    fn the_last_ones_are_kept_and_have_their_numbers() {
        let events = ClusterEventLog::starting_at(1000);
        for at in 0..CLUSTER_EVENTS_KEPT_MAX as u64 + 10 {
            events.note(news(&at.to_string()));
        }
        let all = events.after(0);
        assert_eq!((all.len(), all[0].number, all[0].text.as_str()), (CLUSTER_EVENTS_KEPT_MAX, 1011, "10"));
        assert!(all.windows(2).all(|two| two[1].number == two[0].number + 1));
        let last = all.last().unwrap().number;
        assert_eq!(texts(&events, last - 2), ["264", "265"]);
        assert_eq!(events.after(last), []);
        assert_eq!(
            events.after(last + 1).len(),
            CLUSTER_EVENTS_KEPT_MAX,
            "the number of another node, or of its future"
        );
    }

    #[test]
    fn watchers_see_the_newest_number_and_the_end() {
        let events = ClusterEventLog::starting_at(1000);
        let mut watch = events.watch();
        assert_eq!(*watch.borrow_and_update(), Newest::Number(1000));
        events.note_all([]);
        events.summarize_session_moves();
        assert!(!watch.has_changed().unwrap());
        events.note_all([news("a"), news("b")]);
        assert_eq!(*watch.borrow_and_update(), Newest::Number(1002));
        events.end();
        events.note(news("too late"));
        assert_eq!(*watch.borrow_and_update(), Newest::End);
    }

    #[test]
    fn many_moves_are_one_event() {
        let events = ClusterEventLog::starting_at(1000);
        let (a, b) = (node("a@h"), node("b@h"));
        for client in ["c1", "c2", "c3"] {
            events.note_move(SessionMoveResult::Arrived, client, &a);
        }
        events.note_move(SessionMoveResult::Departed, "\n", &b);
        assert_eq!(events.after(0), []);
        events.summarize_session_moves();
        assert_eq!(
            texts(&events, 0),
            [r#"session "c1" and 2 others moved here from that node"#, r#"session "\n" moved to that node"#]
        );
        events.summarize_session_moves();
        assert_eq!(events.after(0).len(), 2);
    }

    #[test]
    fn moves_between_many_nodes_are_bounded() {
        let events = ClusterEventLog::starting_at(1000);
        for at in 0..1000 {
            events.note_move(SessionMoveResult::Arrived, &"x".repeat(1000), &node(&format!("n{at:04}@h")));
        }
        events.summarize_session_moves();
        let texts = texts(&events, 0);
        assert_eq!(texts.len(), SESSION_MOVE_SUMMARIES_MAX);
        assert!(texts.iter().all(|text| text.len() < 200));
    }
}
