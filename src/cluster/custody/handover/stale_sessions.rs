//! Stale sessions: their nodes could not be reached when the clients connected elsewhere. Such a node offers its
//! session when it can be reached, and the newer session gets the messages that the client may not have. So no stale
//! session is expected once every node has been reachable for a while.

use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_custody::event::{SessionChange, SessionEvent};
use rumormq_custody::{FinishedCatchUpRange, NodePhase, SessionOffer};
use rumormq_machine::clock;
use rumormq_machine::expiring_map::{ExpiringMap, WhenFull};
use rumormq_machine::wakeups::{next_busy_tick, next_waiting_tick};
use rumormq_wire::handover::SessionOfferMessage;

use super::transfer::{AcceptedOffer, SessionFetchFailure};
use super::{Handovers, PUBLISH_WAIT_BEFORE_MERGE};
use crate::cluster::host::{ClientSessionAwareness, MergedSessionPart};
use crate::cluster::observe::SessionMoveResult;

/// The most clients for which an older session on another node is expected individually. Beyond that, one is expected
/// for all.
const EXPECTED_STALE_SESSIONS_MAX: usize = 100_000;
/// The most clients for which one tick ends the wait for an older session from another node.
const STALE_SESSION_EXPIRIES_PER_TICK: usize = 4000;

/// How long all nodes must be reachable before no older session is expected any more. A broken link is noticed within
/// this time.
const STALE_SESSION_OFFER_TIMEOUT: Duration = Duration::from_secs(5);

/// The clients of which another node may still offer an older session. No other lock is taken while this one is held.
#[derive(Debug, Default)]
pub(super) struct ExpectedStaleSessions(Mutex<ExpectedStaleSessionTable>);

#[derive(Debug)]
struct ExpectedStaleSessionTable {
    /// For each client, the time by which its older session should be offered. The entry expires `STALE_SESSION_OFFER_TIMEOUT` later.
    clients: ExpiringMap<Box<str>, Instant>,
    /// The time until which an older session is expected for every client, listed or not.
    all_until: Option<Instant>,
    /// Since when every node has been reachable.
    together: Option<Instant>,
}

impl Default for ExpectedStaleSessionTable {
    fn default() -> ExpectedStaleSessionTable {
        ExpectedStaleSessionTable {
            clients: ExpiringMap::new(EXPECTED_STALE_SESSIONS_MAX, WhenFull::Refuse),
            all_until: None,
            together: None,
        }
    }
}

impl ExpectedStaleSessions {
    fn insert(&self, client: &str, now: Instant) {
        self.expect_offer_until(client, now, now);
    }

    /// Notes a client whose stale session may be offered as late as `due`.
    pub(super) fn expect_offer_until(&self, client: &str, due: Instant, now: Instant) {
        let mut table = self.0.lock();
        let due = table.clients.peek(client).map_or(due, |former| due.max(*former));
        if !table.clients.insert(client.into(), due, due + STALE_SESSION_OFFER_TIMEOUT, now) {
            table.all_until = table.all_until.max(Some(due + STALE_SESSION_OFFER_TIMEOUT));
        }
    }

    /// Returns when to check next for clients of which no older session is expected any more.
    pub(super) fn poll_timeout(&self, now: Instant) -> Option<Instant> {
        let table = self.0.lock();
        match table.together {
            None => Some(next_waiting_tick(now)),
            Some(_) => (table.all_until.is_some() || table.clients.count() > 0).then(|| next_busy_tick(now)),
        }
    }

    fn contains(&self, client: &str) -> bool {
        let table = self.0.lock();
        table.all_until.is_some() || table.clients.peek(client).is_some()
    }

    /// Removes and returns the clients for which no older session is expected any more. Also returns whether the
    /// expectation for all unlisted clients has just ended. Offers may be late by `slack`.
    fn take_no_longer_expected(
        &self,
        reaches_all: bool,
        slack: Duration,
        now: Instant,
    ) -> (Vec<Box<str>>, bool) {
        let mut table = self.0.lock();
        table.together = reaches_all.then(|| table.together.unwrap_or(now));
        if table.together.is_none_or(|since| now < since + STALE_SESSION_OFFER_TIMEOUT + slack) {
            return (Vec::new(), false);
        }
        let named = std::iter::from_fn(|| table.clients.pop_expired(now))
            .take(STALE_SESSION_EXPIRIES_PER_TICK)
            .collect();
        (named, table.all_until.take_if(|until| *until <= now).is_some())
    }
}

impl Handovers {
    /// Notes that another node may still offer an older session of the client, to be merged.
    pub fn note_possible_stale_session(&self, client: &str, now: Instant) {
        self.stale_sessions.insert(client, now);
        self.context.activity.note();
    }

    /// Notes that other nodes may still offer an older session of any client, to be merged.
    pub fn note_possible_stale_sessions(&self, now: Instant) {
        self.stale_sessions.0.lock().all_until = Some(now + STALE_SESSION_OFFER_TIMEOUT);
        self.context.activity.note();
    }

    /// Tells a merged session's former owners that it will not read these parts. Otherwise they would keep their pins
    /// while any member is down, and the live origins would keep all that they send there.
    pub fn release_live_origins(&self, client: &str, mut not_needed: Vec<FinishedCatchUpRange>) {
        let live = self.context.live_origins();
        not_needed.retain(|it| live.contains(&it.origin));
        self.pins.release_at_former_owners(client, not_needed);
    }

    /// Returns whether older sessions from other nodes are currently expected for all clients.
    pub fn expects_stale_for_all_clients(&self) -> bool {
        self.stale_sessions.0.lock().all_until.is_some()
    }

    /// Returns whether another node may still offer an older session of the client, to be merged.
    pub fn expects_stale_session(&self, client: &str) -> bool {
        self.stale_sessions.contains(client)
            || self.merging.contains(client)
            || self.confirming.contains(client)
    }
}

/// Merges a stale session into the session here: the messages that the client may not have, and subscriptions
/// that it assumes to have.
pub(super) async fn merge(handovers: Arc<Handovers>, id: Box<str>, holder: SessionOffer) {
    try_merge_stale_session(&handovers, &id, &holder).await;
    // Ends only this merge. Further nodes, which had no link when the session was claimed, may still offer older
    // sessions.
    handovers.merging.remove(&id);
}

async fn try_merge_stale_session(handovers: &Arc<Handovers>, id: &str, holder: &SessionOffer) {
    let mut offer = AcceptedOffer::new(handovers, id, holder.clone());
    let is_here = handovers.context.host.session_claim(id).is_some();
    // A starting node may own a session that it does not have: it may have claimed the session again while handing it
    // to the keeper.
    let is_missing = !is_here
        && handovers.context.phase() == NodePhase::Restored
        && handovers.sets.session_owner(id).is_some();
    if handovers.sets.owner_elsewhere(id).is_some() || !is_here && !is_missing {
        return offer.send_step(SessionOfferMessage::Declined);
    }
    match if is_missing {
        ClientSessionAwareness::Unknown
    } else {
        handovers.context.host.client_awareness(id)
    } {
        ClientSessionAwareness::Known => {}
        // Postpones the merge. The client has just connected, and may still make the subscriptions that the older
        // session's messages belong to.
        ClientSessionAwareness::Recent => {
            return handovers.put_off_merge(id, holder);
        }
        // The client knows only the stale session, so this node claims that one.
        ClientSessionAwareness::Unknown => {
            let (now, holder) = (clock::now(), Some(holder.node.clone()));
            handovers.begin_session_fetch(
                id,
                None,
                false,
                holder,
                || handovers.sets.write_adoption_claim(id, now),
                now,
            );
            return;
        }
    }
    offer.send_step(SessionOfferMessage::Take { complete: false });
    SessionEvent::emit(id, || SessionChange::Merging { from: holder.node.clone() });
    let received = offer.receive(PUBLISH_WAIT_BEFORE_MERGE + handovers.context.session_move_timeout()).await;
    match received.map(|state| handovers.context.host.merge(id, &state)) {
        Ok(Ok(MergedSessionPart::Subscriptions { routed_by })) => {
            // Only the subscriptions were merged. Until all nodes know the new routes, messages still go to the older
            // session, which is offered again.
            handovers.readers.watch(id);
            handovers.await_routes_propagated(routed_by).await;
            handovers.put_off_merge(id, holder);
        }
        Ok(Ok(MergedSessionPart::All)) => {
            handovers.readers.watch(id);
            handovers.context.counters.takeovers_merged.inc();
            handovers.context.events.note_move(SessionMoveResult::Merged, id, &holder.node.name);
            handovers.keep_merge_state_for_reoffer(id, holder);
            offer.confirm();
        }
        // Another node has taken the session from this holder.
        Err(SessionFetchFailure::Gone) => {}
        _ => {
            handovers.context.counters.takeovers_failed.inc();
            handovers.context.events.note_move(SessionMoveResult::Failed, id, &holder.node.name);
            handovers.put_off_merge(id, holder);
        }
    }
}

/// Tells the broker for which sessions no older one is expected any more.
pub(super) fn tick(handovers: &Handovers, now: Instant) {
    // Older sessions are still expected while any node recovers from a restart, because it offers them during that
    // recovery.
    let is_returning = handovers.streams.are_held() && handovers.context.has_links()
        || handovers.context.roster().is_any_recovering();
    let is_calm = handovers.context.reaches_all() && !is_returning;
    // A lost offer is repeated after the timeout of a move, which grows with the round trip.
    let slack = 3 * handovers
        .context
        .session_move_timeout()
        .saturating_sub(handovers.context.config.takeover_timeout);
    let (mut clients, have_all_ended) = handovers.stale_sessions.take_no_longer_expected(is_calm, slack, now);
    if have_all_ended {
        clients.extend(handovers.context.host.sessions_with_merge_state());
    }
    for client in clients {
        let Handovers { merging, confirming, .. } = handovers;
        match merging.contains(&client) || confirming.contains(&client) || handovers.readers.contains(&client)
        {
            true => {
                handovers.stale_sessions.insert(&client, now);
            }
            false => handovers.context.host.expects_no_stale_session(&client),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_older_session_is_expected_until_all_nodes_are_reachable_for_a_while() {
        let (copies, began) = (ExpectedStaleSessions::default(), Instant::now());
        let after = |secs| began + Duration::from_secs(secs);
        copies.insert("x", after(0));
        assert!(copies.take_no_longer_expected(true, Duration::ZERO, after(0)).0.is_empty());
        assert!(copies.take_no_longer_expected(false, Duration::ZERO, after(4)).0.is_empty());
        assert!(copies.take_no_longer_expected(true, Duration::ZERO, after(6)).0.is_empty());
        assert!(copies.take_no_longer_expected(true, Duration::ZERO, after(10)).0.is_empty());
        copies.insert("y", after(10));
        assert_eq!(copies.take_no_longer_expected(true, Duration::ZERO, after(11)).0, ["x".into()]);
        assert!(copies.take_no_longer_expected(true, Duration::ZERO, after(14)).0.is_empty());
        assert_eq!(copies.take_no_longer_expected(true, Duration::ZERO, after(15)).0, ["y".into()]);
    }

    #[test]
    fn a_full_table_expects_a_stale_session_of_every_client() {
        let (table, now) = (ExpectedStaleSessions::default(), Instant::now());
        (0..EXPECTED_STALE_SESSIONS_MAX).for_each(|number| table.insert(&number.to_string(), now));
        assert!(!table.contains("further"));
        table.insert("further", now);
        assert!(!table.take_no_longer_expected(true, Duration::ZERO, now).1 && table.contains("further"));
        assert!(
            table.take_no_longer_expected(true, Duration::ZERO, now + STALE_SESSION_OFFER_TIMEOUT).1
                && !table.contains("further")
        );
    }
}
