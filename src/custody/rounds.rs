//! Rounds of questions to other nodes: when the next one begins, who is asked again, and when it is over.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;
use std::time::{Duration, Instant};

use rumormq_gossip::{NodeName, ReplicaId};

use crate::thin::ThinCollect;

/// The longest time for the answers to one question, beside four round trips.
const ANSWER_MAX: Duration = Duration::from_secs(2);
/// The time after which a question is first repeated, beside two round trips.
const REPEAT_AFTER: Duration = Duration::from_millis(100);
/// The time between two checks whether an awaited node has fallen silent.
const CHECK_EVERY: Duration = Duration::from_millis(20);

/// The shortest and the longest pause between two rounds. It is an eighth of the time since the last news.
#[derive(Clone, Debug)]
pub struct Pace(RangeInclusive<Duration>);

/// The rounds of one asker. `A` is an answer.
#[derive(Debug)]
pub struct Rounds<A> {
    pace: Pace,
    /// The time that a full network adds to each pause.
    pub congestion_pause: Duration,
    news_at: Instant,
    /// When the last round has begun, or its last question has ended.
    active_at: Option<Instant>,
    open: Option<OpenQuestion<A>>,
}

#[derive(Debug)]
struct OpenQuestion<A> {
    /// The nodes that were asked, each with the way that the question took.
    asked: BTreeMap<ReplicaId, Way>,
    answers: BTreeMap<ReplicaId, A>,
    deadline: Instant,
    repeat: (Instant, Duration),
}

/// The way to a node that is asked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Way {
    /// A link, with numbers that change when it is replaced. Only then does it lose a message.
    Link(u64, u64),
    /// A line or a third node, which may not know the receiver yet.
    Indirect,
    /// The node does not answer.
    Silent,
}

/// The next thing to do for a question.
#[derive(Debug)]
pub enum RoundStep<A> {
    /// Sends it to these nodes again.
    Repeat(Vec<ReplicaId>),
    /// Waits for an answer, at most until then.
    Wait(Instant),
    /// It is over.
    Done(Answers<A>),
}

/// The answers to one question.
#[derive(Clone, Debug)]
pub struct Answers<A> {
    /// The nodes that were asked.
    pub asked: Vec<ReplicaId>,
    /// The answers of those that have given one.
    pub others: BTreeMap<ReplicaId, A>,
    /// This node's own answer, if it has asked itself.
    pub own: Option<A>,
}

impl Pace {
    /// For rounds that a start, a stop or an operator waits for.
    pub const PROMPT: Pace = Pace(Duration::from_millis(10)..=Duration::from_secs(1));
    /// For rounds that only free space.
    pub const SLOW: Pace = Pace(Duration::from_millis(500)..=Duration::from_secs(60));

    /// Returns the longest time from one question to the next.
    pub fn period(&self, round_trip: Duration) -> Duration {
        ANSWER_MAX + 4 * round_trip + *self.0.end()
    }
}

impl<A> Rounds<A> {
    /// Creates rounds, of which the first is due at once.
    pub fn new(pace: Pace, now: Instant) -> Rounds<A> {
        Rounds { pace, congestion_pause: Duration::ZERO, news_at: now, active_at: None, open: None }
    }

    /// Notes that the answers may change soon, so the pauses are short again.
    pub fn handle_news(&mut self, now: Instant) {
        self.news_at = now;
    }

    /// Returns the end of the present pause. If there is none, the next round begins.
    pub fn poll_pause(&mut self, now: Instant) -> Option<Instant> {
        let (least, most) = self.pace.0.clone().into_inner();
        let end = |at: Instant| {
            at + (at.saturating_duration_since(self.news_at) / 8).clamp(least, most) + self.congestion_pause
        };
        let end = self.active_at.map(end).filter(|end| now < *end);
        if end.is_none() {
            self.active_at = Some(now);
        }
        end
    }

    /// Notes that a question was sent on these ways.
    pub fn handle_asked(&mut self, asked: BTreeMap<ReplicaId, Way>, round_trip: Duration, now: Instant) {
        let (deadline, again) = (now + ANSWER_MAX + 4 * round_trip, REPEAT_AFTER + 2 * round_trip);
        let open = OpenQuestion { asked, answers: BTreeMap::new(), deadline, repeat: (now + again, again) };
        assert!(self.open.replace(open).is_none(), "two questions are open");
    }

    /// Handles an answer to the open question.
    pub fn handle_answer(&mut self, from: ReplicaId, answer: A) {
        if let Some(open) = self.open.as_mut().filter(|open| open.asked.contains_key(&from)) {
            open.answers.insert(from, answer);
        }
    }

    /// Returns the next step for the open question.
    pub fn poll_question(&mut self, way_to: impl Fn(&ReplicaId) -> Way, now: Instant) -> RoundStep<A> {
        let mut open = self.open.take().expect("a question is open");
        let missing = open.asked.iter().filter(|(node, _)| !open.answers.contains_key(node));
        let mut awaited =
            missing.map(|(node, way)| (node, *way, way_to(node))).filter(|it| it.2 != Way::Silent).peekable();
        if awaited.peek().is_none() || now >= open.deadline {
            self.active_at = Some(now);
            return RoundStep::Done(Answers {
                asked: open.asked.into_keys().collect(),
                others: open.answers,
                own: None,
            });
        }
        let (due, again) = open.repeat;
        let step = if now < due {
            RoundStep::Wait(now + CHECK_EVERY)
        } else {
            open.repeat = (now + 2 * again, 2 * again);
            let doubted = awaited.filter(|(_, first, present)| *first == Way::Indirect || first != present);
            RoundStep::Repeat(doubted.map(|(node, ..)| node.clone()).collect())
        };
        self.open = Some(open);
        step
    }
}

impl<A> Answers<A> {
    /// Returns all answers, also this node's own.
    pub fn all(&self) -> impl Iterator<Item = &A> {
        self.others.values().chain(&self.own)
    }

    /// Returns whether all nodes have answered that were asked.
    pub fn are_complete(&self) -> bool {
        self.others.len() == self.asked.len()
    }

    /// Returns whether all these members have answered. One that stops still answers pings, but is not asked.
    pub fn are_from(&self, members: &BTreeSet<NodeName>) -> bool {
        let heard: BTreeSet<_> = self.others.keys().map(|from| &from.name).collect_set();
        members.iter().all(|member| heard.contains(member))
    }

    /// Converts each answer.
    pub fn map<B>(self, convert: impl Fn(A) -> B) -> Answers<B> {
        let others = self.others.into_iter().map(|(from, answer)| (from, convert(answer))).collect();
        Answers { asked: self.asked, others, own: self.own.map(convert) }
    }
}

#[cfg(test)]
mod tests {
    use rumormq_gossip::Incarnation;

    use super::*;

    #[test]
    fn pauses_grow_until_there_is_news() {
        let began = Instant::now();
        let (mut rounds, at) =
            (Rounds::<()>::new(Pace::PROMPT, began), |ms| began + Duration::from_millis(ms));
        for (begins, next) in [(0, 10), (800, 900), (60_000, 61_000)] {
            assert_eq!(
                [rounds.poll_pause(at(begins)), rounds.poll_pause(at(begins))],
                [None, Some(at(next))]
            );
        }
        rounds.handle_news(at(60_020));
        assert_eq!(rounds.poll_pause(at(60_020)), None);
    }

    #[test]
    fn a_question_is_repeated_only_on_a_way_that_may_have_lost_it() {
        let node = |name| ReplicaId { name: NodeName::parse(name).unwrap(), incarnation: Incarnation(1) };
        let ([same, replaced, far], now) = (["a@h", "b@h", "c@h"].map(node), Instant::now());
        let mut ways = BTreeMap::from([
            (same, Way::Link(1, 0)),
            (replaced.clone(), Way::Link(2, 0)),
            (far.clone(), Way::Indirect),
        ]);
        let mut rounds = Rounds::new(Pace::PROMPT, now);
        rounds.handle_asked(ways.clone(), Duration::ZERO, now);
        ways.insert(replaced.clone(), Way::Link(3, 0));
        let step = rounds.poll_question(|node| ways[node], now + REPEAT_AFTER);
        assert!(matches!(step, RoundStep::Repeat(nodes) if nodes == [replaced.clone(), far.clone()]));
        [replaced, far, node("stranger@h")].into_iter().for_each(|from| rounds.handle_answer(from, ()));
        let step = rounds.poll_question(|node| ways[node], now + ANSWER_MAX);
        assert!(matches!(step, RoundStep::Done(answers) if !answers.are_complete()));
    }
}
