//! Sessions that are on their way here.

use std::collections::{HashMap, hash_map};
use std::sync::Arc;
use std::time::Instant;

use parking_lot::Mutex;
use rumormq_custody::{SessionOffer, SessionSearchGoal};
use rumormq_gossip::{IncarnationId, Stamp, Written};
use rumormq_machine::clock;
use rumormq_wire::gossip::{ROUTES_SET, SESSION_CLAIMS_SET};
use rumormq_wire::handover::SessionOfferMessage;
use tokio::sync::{Notify, watch};
use tokio::time::timeout;

use super::{HANDOVER_INBOX_MESSAGES_MAX, HandoverTask, Handovers};
use crate::cluster::sets::OwnClaimResult;

/// Sessions that are on their way here, by client identifier. No other lock is taken while this one is held.
#[derive(Default)]
pub struct SessionFetches {
    entries: Mutex<HashMap<Box<str>, SessionFetchEntry>>,
}

struct SessionFetchEntry {
    /// The claim with which this node wants the session.
    claim: Stamp,
    /// The answers that the task has not read yet.
    answers: Vec<SessionAnswer>,
    /// Notified for each answer.
    answered: Arc<Notify>,
    outcome: SessionFetchOutcome,
    /// The connections that wait for the session. The last one gets it.
    waiters: Vec<u64>,
    finished: watch::Receiver<bool>,
}

impl SessionFetchEntry {
    fn claimed(&self) -> OwnClaimResult {
        OwnClaimResult { stamp: self.claim, expects_stale_session: self.outcome.expects_stale_session }
    }
}

/// Another node's answer about a session that this node has claimed.
pub(super) enum SessionAnswer {
    Offer(SessionOffer),
    /// The named node does not have the session.
    Denial(IncarnationId),
}

impl SessionAnswer {
    pub fn into_offer(self) -> Option<SessionOffer> {
        if let SessionAnswer::Offer(offer) = self { Some(offer) } else { None }
    }
}

/// The result of a fetch.
#[derive(Clone, Copy, Default)]
pub(super) struct SessionFetchOutcome {
    /// Whether another node had the session and has not handed it over.
    pub expects_stale_session: bool,
    /// Whether the client wants a new session, and the former owner has ended the old one.
    pub has_ended: bool,
}

/// The input of the task that fetches a claimed session.
pub(super) struct SessionFetchInput {
    pub id: Box<str>,
    /// The former owner, if that is another node.
    pub former: Option<IncarnationId>,
    pub goal: SessionSearchGoal,
    /// The stamp of the claim, and its sequence number.
    pub claim: Stamp,
    pub sequence: u64,
    /// Notified for each answer of another node.
    pub answered: Arc<Notify>,
    /// Closed when all nodes have acknowledged the claim, or their time is over.
    pub settled: watch::Receiver<()>,
    /// Lets the connections continue that wait for the session.
    pub finish: watch::Sender<bool>,
}

impl SessionFetches {
    /// Returns the claim of a session that is on its way.
    pub fn claim(&self, id: &str) -> Option<Stamp> {
        self.entries.lock().get(id).map(|entry| entry.claim)
    }

    pub(super) fn is_waited_for(&self, id: &str) -> bool {
        self.entries.lock().get(id).is_some_and(|entry| !entry.waiters.is_empty())
    }

    /// Returns whether this connection is the last one that asked for the session.
    pub(super) fn is_last(&self, id: &str, waiter: u64) -> bool {
        self.entries.lock().get(id).is_some_and(|entry| entry.waiters.last() == Some(&waiter))
    }

    /// Returns whether no session is on its way.
    pub fn is_empty(&self) -> bool {
        self.entries.lock().is_empty()
    }

    /// Returns whether the session has still to arrive.
    pub fn is_awaited(&self, id: &str) -> bool {
        self.entries.lock().get(id).is_some_and(|entry| !*entry.finished.borrow())
    }

    /// Removes and returns the claim that was written for a connection that opens now. Returns `None` if the connection
    /// discards a session that has not ended yet.
    pub fn take_claim(&self, id: &str, discard: bool) -> Option<OwnClaimResult> {
        let entry = self.entries.lock().remove(id)?;
        (!discard || entry.outcome.has_ended).then(|| entry.claimed())
    }

    /// Removes an arrival that has finished and for which no connection waits, and returns its claim. `gone` is a
    /// connection that has stopped waiting.
    fn take_unawaited(&self, id: &str, gone: Option<u64>) -> Option<OwnClaimResult> {
        let mut entries = self.entries.lock();
        let entry = entries.get_mut(id)?;
        entry.waiters.retain(|waiter| Some(*waiter) != gone);
        let is_forsaken = entry.waiters.is_empty() && *entry.finished.borrow();
        is_forsaken.then(|| entries.remove(id)).flatten().map(|entry| entry.claimed())
    }

    /// Records a node's answer. Gives the answer back if no running fetch can use it.
    pub(super) fn handle_answer(&self, id: &str, answer: SessionAnswer) -> Option<SessionAnswer> {
        match self.entries.lock().get_mut(id) {
            Some(entry) if !*entry.finished.borrow() && entry.answers.len() < HANDOVER_INBOX_MESSAGES_MAX => {
                entry.answers.push(answer);
                entry.answered.notify_one();
                None
            }
            _ => Some(answer),
        }
    }

    /// Takes the new answers for the fetch with this claim. Returns `None` if a connection has ended that fetch.
    pub(super) fn take_answers(&self, id: &str, claim: Stamp) -> Option<Vec<SessionAnswer>> {
        Some(std::mem::take(&mut self.entries.lock().get_mut(id).filter(|it| it.claim == claim)?.answers))
    }

    /// Waits until a session that is on its way has arrived. Returns at once if there is none.
    pub async fn finished(&self, id: &str) {
        let finished = self.entries.lock().get(id).map(|entry| entry.finished.clone());
        if let Some(mut finished) = finished {
            // If the task is gone, it has finished, too.
            let _ = finished.wait_for(|finished| *finished).await;
        }
    }

    /// Wakes the connections that wait for this session, and returns the unused offers. The client may then claim the
    /// session anew, and later offers belong to that new fetch.
    pub(super) fn finish(
        &self,
        id: &str,
        outcome: SessionFetchOutcome,
        finish: &watch::Sender<bool>,
    ) -> Vec<SessionOffer> {
        let mut entries = self.entries.lock();
        finish.send_replace(true);
        let Some(entry) = entries.get_mut(id).filter(|it| *it.finished.borrow()) else { return Vec::new() };
        entry.outcome = outcome;
        entry.answers.drain(..).filter_map(SessionAnswer::into_offer).collect()
    }
}

impl Handovers {
    /// Forgets an arrival for which no connection waits. A session that has arrived stays, but a claim without a
    /// session is taken back. `gone` is a connection that has stopped waiting.
    pub(super) fn forget_unawaited_fetch(&self, id: &str, gone: Option<u64>) {
        if let Some(claimed) = self.arrivals.take_unawaited(id, gone)
            && self.context.host.session_claim(id) != Some(claimed.stamp)
        {
            // Takes the claim back without discarding anything: other nodes keep the session, or older versions of it.
            self.sets.retire_claim(id, claimed.stamp, Stamp::default(), clock::now());
            self.handle_claims_cleared(id);
        }
    }

    /// Waits until every reachable node has this node's route changes up to `sequence`, or the wait times out.
    pub(super) async fn await_routes_propagated(&self, sequence: u64) {
        let mut routed = self.sets.settled(ROUTES_SET, sequence, clock::now());
        let _ = timeout(2 * self.context.session_move_timeout(), routed.changed()).await;
    }

    /// Takes a session from a node that is about to leave. Nothing happens if a reachable node has claimed the session
    /// since. If the client connects elsewhere at this moment, that claim is later.
    pub(super) fn adopt(self: &Arc<Self>, from: &IncarnationId, id: &str) {
        let now = clock::now();
        let is_free = self
            .sets
            .session_owner(id)
            .is_none_or(|claim| claim.owner == *from || !self.context.has_way_to(&claim.owner));
        if !is_free || self.context.host.session_claim(id).is_some() || self.arrivals.claim(id).is_some() {
            return;
        }
        self.begin_session_fetch(
            id,
            None,
            false,
            Some(from.clone()),
            || self.sets.write_adoption_claim(id, now),
            now,
        );
    }

    /// Claims a session and begins to fetch it, unless that has already begun. `holder` is asked for it if no other
    /// node has claimed it.
    pub(super) fn begin_session_fetch(
        self: &Arc<Self>,
        id: &str,
        waiter: Option<u64>,
        discards: bool,
        holder: Option<IncarnationId>,
        claim: impl FnOnce() -> Written,
        now: Instant,
    ) -> watch::Receiver<bool> {
        let arrivals = &self.arrivals;
        let ((finish, finished), answered) = (watch::channel(false), Arc::<Notify>::default());
        let entry = SessionFetchEntry {
            claim: Stamp(0),
            answers: Vec::new(),
            answered: answered.clone(),
            outcome: SessionFetchOutcome::default(),
            waiters: waiter.into_iter().collect(),
            finished: finished.clone(),
        };
        match arrivals.entries.lock().entry(id.into()) {
            hash_map::Entry::Occupied(mut begun) => {
                begun.get_mut().waiters.extend(waiter);
                return begun.get().finished.clone();
            }
            // The entry must exist before the claim is written, because other nodes send their offers as soon as they
            // see the claim.
            hash_map::Entry::Vacant(place) => place.insert(entry),
        };
        let Written { seq, stamp, replaced } = claim();
        let goal = match () {
            () if discards => SessionSearchGoal::Discarded,
            () if replaced.is_some() || holder.is_some() => SessionSearchGoal::Known,
            () => SessionSearchGoal::Possible,
        };
        let former =
            replaced.map(|winner| winner.replica).filter(|former| *former != self.context.me()).or(holder);
        if let Some(entry) = arrivals.entries.lock().get_mut(id) {
            entry.claim = stamp;
        }
        let settled = self.sets.settled(SESSION_CLAIMS_SET, seq, now);
        self.begin(HandoverTask::Arrive(SessionFetchInput {
            id: id.into(),
            former,
            goal,
            claim: stamp,
            sequence: seq,
            answered,
            settled,
            finish,
        }));
        finished
    }

    /// Declines for now to merge an older session of the client. The node that has it will offer it again.
    pub(super) fn put_off_merge(&self, id: &str, holder: &SessionOffer) {
        self.keep_merge_state_for_reoffer(id, holder);
        self.context.send_step(&holder.node, id, holder.number, SessionOfferMessage::Declined);
    }

    /// Keeps the information that a session needs for a merge until `holder` has had time to offer its older session
    /// again.
    pub(super) fn keep_merge_state_for_reoffer(&self, id: &str, holder: &SessionOffer) {
        // A node that misses the answer to its offer waits for a whole timeout before it offers again.
        let now = clock::now();
        self.context.activity.note();
        self.stale_sessions.expect_offer_until(
            id,
            now + 2 * self.context.session_move_timeout_with(Some(&holder.node)),
            now,
        );
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn waited_for(finished: watch::Receiver<bool>) -> SessionFetchEntry {
        SessionFetchEntry {
            claim: Stamp(7),
            answers: Vec::new(),
            answered: Arc::default(),
            outcome: SessionFetchOutcome::default(),
            waiters: vec![1, 2],
            finished,
        }
    }

    #[test]
    fn an_arrival_is_forgotten_with_the_last_that_waits_for_it() {
        let arrivals = SessionFetches::default();
        let (finish, finished) = watch::channel(false);
        let entry = waited_for(finished.clone());
        arrivals.entries.lock().insert("x".into(), entry);
        // This receiver is not a waiting connection.
        let _looks_on = finished;
        assert_eq!(arrivals.take_unawaited("x", Some(2)), None);
        finish.send_replace(true);
        assert_eq!(arrivals.take_unawaited("x", Some(2)), None, "the first one is there");
        let forsaken = arrivals.take_unawaited("x", Some(1)).map(|claimed| claimed.stamp);
        assert_eq!((forsaken, arrivals.claim("x")), (Some(Stamp(7)), None));
        assert_eq!(arrivals.take_unawaited("x", None), None);
    }
}
