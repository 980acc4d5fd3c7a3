//! Rounds of questions to other nodes: when the next one begins, who is asked again, and when it is over.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;
use std::time::{Duration, Instant};

use rumormq_gossip::{IncarnationId, NodeName};

/// The longest wait for other nodes' answers to one question. Four round trips are added.
const PEER_QUESTION_TIMEOUT: Duration = Duration::from_secs(2);
/// The time after which an unanswered question is first repeated. Two round trips are added.
const REPEAT_QUESTION_AFTER: Duration = Duration::from_millis(100);
/// The time between two checks whether an awaited node has fallen silent.
const SILENT_PEER_CHECK_EVERY: Duration = Duration::from_millis(20);

/// The shortest and the longest pause between two rounds of questions. Within these bounds, the pause is an eighth of
/// the time since the last relevant change.
#[derive(Clone, Debug)]
pub struct QuestionRoundPauseRange(RangeInclusive<Duration>);

/// Schedules repeated questions to other nodes, and collects their answers of type `A`.
#[derive(Debug)]
pub struct Rounds<A> {
    pace: QuestionRoundPauseRange,
    news_at: Instant,
    /// When the last round has begun, or its last question has ended.
    active_at: Option<Instant>,
    open: Option<OpenQuestion<A>>,
}

#[derive(Debug)]
struct OpenQuestion<A> {
    /// The nodes that were asked, each with the way that the question took.
    asked: BTreeMap<IncarnationId, QuestionPath>,
    answers: BTreeMap<IncarnationId, A>,
    deadline: Instant,
    repeat: (Instant, Duration),
}

/// How a question travels to another node. It decides whether the question has to be repeated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum QuestionPath {
    /// A direct link, identified by numbers that change when it is replaced. A link loses messages only when it is
    /// replaced.
    Link(u64, u64),
    /// A WAN link or a relay, which may not know the receiver yet and so may drop the question.
    Indirect,
    /// The node does not answer.
    Silent,
}

/// The next thing to do for a question.
#[derive(Debug)]
pub enum QuestionRoundStep<A> {
    /// Sends the question to these nodes again.
    Repeat(Vec<IncarnationId>),
    /// Waits for an answer, at most until then.
    Wait(Instant),
    /// The question is finished: all responsive nodes have answered, or the deadline has passed.
    Done(RoundAnswers<A>),
}

/// The answers to one question.
#[derive(Clone, Debug)]
pub struct RoundAnswers<A> {
    /// The nodes that were asked.
    pub asked: Vec<IncarnationId>,
    /// The answers of the other nodes, by node.
    pub others: BTreeMap<IncarnationId, A>,
    /// This node's own answer, if it has asked itself.
    pub own: Option<A>,
}

impl QuestionRoundPauseRange {
    /// Short pauses, for questions that a node's startup, its stop or an operator waits for.
    pub const PROMPT: QuestionRoundPauseRange =
        QuestionRoundPauseRange(Duration::from_millis(10)..=Duration::from_secs(1));
    /// Long pauses, for questions that only serve to free space.
    pub const SLOW: QuestionRoundPauseRange =
        QuestionRoundPauseRange(Duration::from_millis(500)..=Duration::from_secs(60));

    /// Returns the longest time from one question to the next.
    pub fn period(&self, round_trip: Duration) -> Duration {
        PEER_QUESTION_TIMEOUT + 4 * round_trip + *self.0.end()
    }
}

impl<A> Rounds<A> {
    /// Creates rounds, of which the first is due at once.
    pub fn new(pace: QuestionRoundPauseRange, now: Instant) -> Rounds<A> {
        Rounds { pace, news_at: now, active_at: None, open: None }
    }

    /// Notes that the answers may change soon, so the pauses are short again.
    pub fn handle_news(&mut self, now: Instant) {
        self.news_at = now;
    }

    /// Returns when the pause before the next round of questions ends. `None` means that the round begins now.
    pub fn poll_pause(&mut self, now: Instant) -> Option<Instant> {
        let (least, most) = self.pace.0.clone().into_inner();
        let end = |at: Instant| at + (at.saturating_duration_since(self.news_at) / 8).clamp(least, most);
        let end = self.active_at.map(end).filter(|end| now < *end);
        if end.is_none() {
            self.active_at = Some(now);
        }
        end
    }

    /// Notes that a question was sent to the `asked` nodes, and starts the timers for its repetition and its deadline.
    pub fn handle_asked(
        &mut self,
        asked: BTreeMap<IncarnationId, QuestionPath>,
        round_trip: Duration,
        now: Instant,
    ) {
        let (deadline, again) =
            (now + PEER_QUESTION_TIMEOUT + 4 * round_trip, REPEAT_QUESTION_AFTER + 2 * round_trip);
        let open = OpenQuestion { asked, answers: BTreeMap::new(), deadline, repeat: (now + again, again) };
        assert!(self.open.replace(open).is_none(), "two questions are open");
    }

    /// Handles an answer to the open question.
    pub fn handle_answer(&mut self, from: IncarnationId, answer: A) {
        if let Some(open) = self.open.as_mut().filter(|open| open.asked.contains_key(&from)) {
            open.answers.insert(from, answer);
        }
    }

    /// Returns the next step for the open question.
    pub fn poll_question(
        &mut self,
        way_to: impl Fn(&IncarnationId) -> QuestionPath,
        now: Instant,
    ) -> QuestionRoundStep<A> {
        let mut open = self.open.take().expect("a question is open");
        let missing = open.asked.iter().filter(|(node, _)| !open.answers.contains_key(node));
        let mut awaited = missing
            .map(|(node, way)| (node, *way, way_to(node)))
            .filter(|it| it.2 != QuestionPath::Silent)
            .peekable();
        if awaited.peek().is_none() || now >= open.deadline {
            self.active_at = Some(now);
            return QuestionRoundStep::Done(RoundAnswers {
                asked: open.asked.into_keys().collect(),
                others: open.answers,
                own: None,
            });
        }
        let (due, again) = open.repeat;
        let step = if now < due {
            QuestionRoundStep::Wait(now + SILENT_PEER_CHECK_EVERY)
        } else {
            open.repeat = (now + 2 * again, 2 * again);
            let doubted =
                awaited.filter(|(_, first, present)| *first == QuestionPath::Indirect || first != present);
            QuestionRoundStep::Repeat(doubted.map(|(node, ..)| node.clone()).collect())
        };
        self.open = Some(open);
        step
    }
}

impl<A> RoundAnswers<A> {
    /// Returns all answers, also this node's own.
    pub fn all(&self) -> impl Iterator<Item = &A> {
        self.others.values().chain(&self.own)
    }

    /// Returns whether all nodes have answered that were asked.
    pub fn are_complete(&self) -> bool {
        self.others.len() == self.asked.len()
    }

    /// Returns whether all these members have answered. A stopping member still answers pings, but is not asked.
    pub fn include_all_of(&self, members: &BTreeSet<NodeName>) -> bool {
        let heard: BTreeSet<_> = self.others.keys().map(|from| &from.name).collect();
        members.iter().all(|member| heard.contains(member))
    }

    /// Converts each answer.
    pub fn map<B>(self, convert: impl Fn(A) -> B) -> RoundAnswers<B> {
        let others = self.others.into_iter().map(|(from, answer)| (from, convert(answer))).collect();
        RoundAnswers { asked: self.asked, others, own: self.own.map(convert) }
    }
}

#[cfg(test)]
mod tests {
    use rumormq_gossip::Incarnation;

    use super::*;

    #[test]
    fn pauses_grow_until_there_is_news() {
        let began = Instant::now();
        let (mut rounds, at) = (Rounds::<()>::new(QuestionRoundPauseRange::PROMPT, began), |ms| {
            began + Duration::from_millis(ms)
        });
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
        let node = |name| IncarnationId { name: NodeName::parse(name).unwrap(), incarnation: Incarnation(1) };
        let ([same, replaced, far], now) = (["a@h", "b@h", "c@h"].map(node), Instant::now());
        let mut ways = BTreeMap::from([
            (same, QuestionPath::Link(1, 0)),
            (replaced.clone(), QuestionPath::Link(2, 0)),
            (far.clone(), QuestionPath::Indirect),
        ]);
        let mut rounds = Rounds::new(QuestionRoundPauseRange::PROMPT, now);
        rounds.handle_asked(ways.clone(), Duration::ZERO, now);
        ways.insert(replaced.clone(), QuestionPath::Link(3, 0));
        let step = rounds.poll_question(|node| ways[node], now + REPEAT_QUESTION_AFTER);
        assert!(matches!(step, QuestionRoundStep::Repeat(nodes) if nodes == [replaced.clone(), far.clone()]));
        [replaced, far, node("stranger@h")].into_iter().for_each(|from| rounds.handle_answer(from, ()));
        let step = rounds.poll_question(|node| ways[node], now + PEER_QUESTION_TIMEOUT);
        assert!(matches!(step, QuestionRoundStep::Done(answers) if !answers.are_complete()));
    }
}
