//! Sessions that are on their way here.

use std::collections::{HashMap, hash_map};
use std::sync::Arc;
use std::time::Instant;

use parking_lot::Mutex;
use rumormq_gossip::{IncarnationId, Stamp, Written};
use rumormq_machine::clock;
use rumormq_wire::gossip::{ROUTES_SET, SESSION_CLAIMS_SET};
use rumormq_wire::handover::SessionOfferMessage;
use tokio::sync::{Notify, watch};
use tokio::time::timeout;

use super::{HANDOVER_INBOX_MESSAGES_MAX, HandoverTask, Handovers, SessionOfferingNode};
use crate::cluster::sets::OwnClaimResult;

/// Sessions that are on their way here, by client identifier. No other lock is taken while this one is held.
#[derive(Default)]
pub struct SessionFetches {
    entries: Mutex<HashMap<Box<str>, SessionFetchEntry>>,
}

struct SessionFetchEntry {
    /// The claim with which this node wants the session.
    claim: Stamp,
    /// The nodes that have said that they have the session.
    holders: Vec<SessionOfferingNode>,
    /// The nodes that were asked for the session, in order: the former owner, and its keeper if that owner is silent.
    asked: Vec<IncarnationId>,
    /// Whether only the end of the session is awaited, and not the session itself.
    discards: bool,
    /// Whether the last node that was asked does not have the session.
    is_denied: bool,
    /// Whether the session has arrived from a node that was asked.
    arrived: bool,
    /// Notified when this entry has changed.
    changed: Arc<Notify>,
    /// The connections that wait for the session. The last one gets it.
    waiters: Vec<u64>,
    finished: watch::Receiver<bool>,
}

impl SessionFetchEntry {
    fn claimed(&self) -> OwnClaimResult {
        let expects_stale_session = !self.discards && !self.asked.is_empty() && !self.arrived;
        OwnClaimResult { stamp: self.claim, expects_stale_session }
    }
}

/// The input of the task that fetches a claimed session.
pub(super) struct SessionFetchInput {
    pub id: Box<str>,
    /// The former owner, if that is another node.
    pub former: Option<IncarnationId>,
    /// Whether the client wants a new session. Then only the end of the old one is awaited.
    pub discards: bool,
    /// The sequence number of the claim.
    pub sequence: u64,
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
        (!discard || entry.discards && entry.is_denied).then(|| entry.claimed())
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

    /// Notes that a session has arrived. It counts only if `from` was asked for it: the session of any other node may
    /// be older than the one that the client knows.
    pub(super) fn handle_arrived(&self, id: &str, from: &IncarnationId) {
        if let Some(entry) = self.entries.lock().get_mut(id) {
            entry.arrived = entry.asked.contains(from);
        }
    }

    /// Records a node's offer of a session. Gives the offer back if no running fetch can use it.
    pub fn handle_session_offer(&self, id: &str, holder: SessionOfferingNode) -> Option<SessionOfferingNode> {
        match self.entries.lock().get_mut(id) {
            Some(entry) if !*entry.finished.borrow() && entry.holders.len() < HANDOVER_INBOX_MESSAGES_MAX => {
                entry.holders.push(holder);
                entry.changed.notify_one();
                None
            }
            _ => Some(holder),
        }
    }

    /// Returns the nodes that have offered the session.
    pub(super) fn holders(&self, id: &str) -> Vec<SessionOfferingNode> {
        self.entries.lock().get(id).map(|entry| entry.holders.clone()).unwrap_or_default()
    }

    /// Notes that a node does not have the session.
    pub fn handle_session_not_held(&self, id: &str, from: &IncarnationId) {
        if let Some(entry) = self.entries.lock().get_mut(id)
            && entry.asked.last() == Some(from)
        {
            entry.is_denied = true;
            entry.changed.notify_one();
        }
    }

    /// Asks the node with a replica instead of the former owner.
    pub(super) fn ask_instead(&self, id: &str, keeper: &IncarnationId) {
        if let Some(entry) = self.entries.lock().get_mut(id) {
            entry.asked.push(keeper.clone());
            entry.is_denied = false;
        }
    }

    /// Waits for the answer of a node that was asked. Returns whether one offers the session.
    pub(super) async fn is_offered(&self, id: &str) -> bool {
        loop {
            let changed = {
                let entries = self.entries.lock();
                let Some(entry) = entries.get(id) else { return false };
                if entry.holders.iter().any(|holder| entry.asked.contains(&holder.incarnation_id)) {
                    return true;
                }
                if entry.is_denied {
                    return false;
                }
                entry.changed.clone()
            };
            changed.notified().await;
        }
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
    pub(super) fn finish(&self, id: &str, finish: &watch::Sender<bool>) -> Vec<SessionOfferingNode> {
        let mut entries = self.entries.lock();
        let late = entries.get_mut(id).map(|entry| std::mem::take(&mut entry.holders)).unwrap_or_default();
        finish.send_replace(true);
        late
    }

    /// Removes and returns the offers of a session whose claims are at least as new as `from`.
    pub(super) fn take_offers_since(&self, id: &str, from: Stamp) -> Vec<SessionOfferingNode> {
        let mut entries = self.entries.lock();
        entries
            .get_mut(id)
            .into_iter()
            .flat_map(|entry| entry.holders.extract_if(.., |it| it.claim >= from))
            .collect()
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
        let (finish, finished) = watch::channel(false);
        let entry = SessionFetchEntry {
            claim: Stamp(0),
            holders: Vec::new(),
            asked: Vec::new(),
            discards,
            is_denied: false,
            arrived: false,
            changed: Arc::default(),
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
        let former =
            replaced.map(|winner| winner.replica).filter(|former| *former != self.context.me()).or(holder);
        if let Some(entry) = arrivals.entries.lock().get_mut(id) {
            entry.claim = stamp;
            entry.asked.extend(former.clone());
        }
        let settled = self.sets.settled(SESSION_CLAIMS_SET, seq, now);
        self.begin(HandoverTask::Arrive(SessionFetchInput {
            id: id.into(),
            former,
            discards,
            sequence: seq,
            settled,
            finish,
        }));
        finished
    }

    /// Declines for now to merge an older session of the client. The node that has it will offer it again.
    pub(super) fn put_off_merge(&self, id: &str, holder: &SessionOfferingNode) {
        self.keep_merge_state_for_reoffer(id, holder);
        self.context.send_step(&holder.incarnation_id, id, holder.offer, SessionOfferMessage::Declined);
    }

    /// Keeps the information that a session needs for a merge until `holder` has had time to offer its older session
    /// again.
    pub(super) fn keep_merge_state_for_reoffer(&self, id: &str, holder: &SessionOfferingNode) {
        // A node that misses the answer to its offer waits for a whole timeout before it offers again.
        let now = clock::now();
        self.context.activity.note();
        self.stale_sessions.expect_offer_until(
            id,
            now + 2 * self.context.session_move_timeout_with(Some(&holder.incarnation_id)),
            now,
        );
    }
}

#[cfg(test)]
mod tests {
    use rumormq_gossip::{Incarnation, NodeName};

    use super::*;

    fn waited_for(finished: watch::Receiver<bool>) -> SessionFetchEntry {
        SessionFetchEntry {
            claim: Stamp(7),
            holders: Vec::new(),
            asked: Vec::new(),
            discards: false,
            is_denied: false,
            arrived: false,
            changed: Arc::default(),
            waiters: vec![1, 2],
            finished,
        }
    }

    #[test]
    fn a_newer_session_is_expected_if_one_arrives_from_a_node_that_was_not_asked() {
        let incarnation_id = |name| IncarnationId {
            name: NodeName::parse(name).expect("a name"),
            incarnation: Incarnation(1),
        };
        for (from, expected) in [("former@h", false), ("older@h", true)] {
            let arrivals = SessionFetches::default();
            let entry = SessionFetchEntry {
                asked: vec![incarnation_id("former@h")],
                ..waited_for(watch::channel(true).1)
            };
            arrivals.entries.lock().insert("c".into(), entry);
            arrivals.handle_arrived("c", &incarnation_id(from));
            assert_eq!(arrivals.take_claim("c", false).map(|it| it.expects_stale_session), Some(expected));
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
