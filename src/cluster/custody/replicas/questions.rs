//! Carries out [`Rounds`] of questions. No other code of this folder waits for their answers or pauses.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use parking_lot::Mutex;
use rumormq_custody::{QuestionPath, QuestionRoundPauseRange, QuestionRoundStep, RoundAnswers, Rounds};
use rumormq_gossip::IncarnationId;
use rumormq_machine::{clock, wakeups};
use rumormq_wire::custody::{CustodyMessage, CustodyQuestion};
use rumormq_wire::held::{CustodyAnswer, WireCustodyAnswer};
use rumormq_wire::origin_id_of;
use tokio::sync::mpsc;
use tokio::time::{sleep_until, timeout_at};

use super::Replicas;

/// The time between two checks whether a change should end the pause between rounds of questions early.
const QUESTION_PAUSE_CHECK_EVERY: Duration = Duration::from_secs(1);
/// The room for unread answers to one question, for each asked node. A question is repeated fewer times than this.
const UNREAD_ANSWERS_PER_NODE_MAX: usize = 8;

/// The askers that wait for answers, by the numbers of their questions.
#[derive(Default)]
pub(super) struct OpenQuestions(Mutex<BTreeMap<u64, mpsc::Sender<(IncarnationId, WireCustodyAnswer)>>>);

/// Sends questions to other nodes in paced rounds, and collects their answers.
pub(super) struct PeerQuestionRounds<'a> {
    replicas: &'a Replicas,
    rounds: Rounds<WireCustodyAnswer>,
}

impl OpenQuestions {
    pub fn handle_answer(&self, number: u64, from: &IncarnationId, answer: WireCustodyAnswer) {
        // An answer that finds no asker or no room counts as silence.
        self.0.lock().get(&number).map(|asker| asker.try_send((from.clone(), answer)).is_ok());
    }
}

impl<'a> PeerQuestionRounds<'a> {
    pub fn new(replicas: &'a Replicas, pace: QuestionRoundPauseRange) -> PeerQuestionRounds<'a> {
        PeerQuestionRounds { replicas, rounds: Rounds::new(pace, clock::now()) }
    }

    fn poll_pause(&mut self) -> Option<std::time::Instant> {
        self.rounds.poll_pause(clock::now())
    }

    /// Waits until the next round is due.
    pub async fn next_round(&mut self) {
        while let Some(end) = self.poll_pause() {
            sleep_until(clock::timer(end)).await;
        }
    }

    /// Like [`PeerQuestionRounds::next_busy_tick`], for long pauses. They end when `has_news` returns `true`.
    pub async fn next_round_or_news(&mut self, mut has_news: impl FnMut() -> bool) {
        loop {
            wakeups::sleep_to_aligned_tick(QUESTION_PAUSE_CHECK_EVERY).await;
            if has_news() {
                self.rounds.handle_news(clock::now());
            }
            if self.poll_pause().is_none() {
                return;
            }
        }
    }

    /// Asks all nodes that can be reached, and this one.
    pub async fn ask_all<A: CustodyAnswer>(&mut self, question: &CustodyQuestion) -> RoundAnswers<A> {
        self.ask_nodes_and_self(&self.replicas.context.reachable(), question).await
    }

    /// Asks `nodes` the question, then answers it on this node, too. Returns all answers.
    pub async fn ask_nodes_and_self<A: CustodyAnswer>(
        &mut self,
        nodes: &[IncarnationId],
        question: &CustodyQuestion,
    ) -> RoundAnswers<A> {
        let answers = self.ask(nodes, question).await;
        RoundAnswers {
            own: Some(A::read(self.replicas.answer(&self.replicas.context.me(), question).await)),
            ..answers
        }
    }

    /// Sends the question to `nodes`, repeats it where needed, and returns the answers that arrive in this round.
    pub async fn ask<A: CustodyAnswer>(
        &mut self,
        nodes: &[IncarnationId],
        question: &CustodyQuestion,
    ) -> RoundAnswers<A> {
        let Replicas { context, questions, .. } = self.replicas;
        let (number, (sender, mut arrivals)) =
            (context.number(), mpsc::channel(UNREAD_ANSWERS_PER_NODE_MAX * nodes.len().max(1)));
        let send = |to: &IncarnationId| context.tell(to, &CustodyMessage::Ask(number, question.clone()));
        let way_to = |to: &IncarnationId| match context.peers.linked(&to.name).and(context.way_to(to)) {
            _ if !context.answers(to) || !context.is_protocol_compatible(to) => QuestionPath::Silent,
            Some((link, route)) => QuestionPath::Link(link, route),
            None => QuestionPath::Indirect,
        };
        questions.0.lock().insert(number, sender);
        let ways = nodes.iter().map(|to| (to.clone(), way_to(to))).collect();
        self.rounds.handle_asked(ways, context.round_trip(), clock::now());
        nodes.iter().for_each(send);
        let answers = loop {
            match self.rounds.poll_question(way_to, clock::now()) {
                QuestionRoundStep::Repeat(nodes) => nodes.iter().for_each(send),
                QuestionRoundStep::Wait(until) => {
                    let mut arrived = Vec::new();
                    timeout_at(clock::timer(until), arrivals.recv_many(&mut arrived, usize::MAX))
                        .await
                        .unwrap_or_default();
                    arrived.into_iter().for_each(|(from, answer)| self.rounds.handle_answer(from, answer));
                }
                QuestionRoundStep::Done(answers) => break answers,
            }
        };
        questions.0.lock().remove(&number);
        answers.map(A::read)
    }
}

impl Replicas {
    /// Returns the origin numbers (as in publish IDs) of this node and of the nodes that a round has asked.
    pub(super) fn origins_in<A>(&self, answers: &RoundAnswers<A>) -> BTreeSet<u64> {
        answers.asked.iter().chain([&self.context.me()]).map(origin_id_of).collect::<BTreeSet<_>>()
    }
}
