//! Tells the broker whether another node may still offer an [older session](rumormq_custody::ExpectedStaleSessions) of a
//! client. Until then, the session here keeps the information for a merge.

use std::time::Instant;

use rumormq_custody::FinishedCatchUpRange;
use rumormq_machine::wakeups::{next_busy_tick, next_waiting_tick};

use super::Handovers;

impl Handovers {
    /// Notes that another node may still offer an older session of the client, to be merged.
    pub fn note_possible_stale_session(&self, client: &str, now: Instant) {
        self.moves().stale_sessions().expect(client, now);
        self.context.activity.note();
    }

    /// Notes that other nodes may still offer an older session of any client, to be merged.
    pub fn note_possible_stale_sessions(&self, now: Instant) {
        self.moves().stale_sessions().expect_all(now);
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
        self.moves().stale_sessions().contains_all()
    }

    /// Returns whether another node may still offer an older session of the client, to be merged.
    pub fn expects_stale_session(&self, client: &str) -> bool {
        let mut moves = self.moves();
        moves.stale_sessions().contains(client) || moves.has_copy_elsewhere(client)
    }

    /// Returns when to call [`Handovers::review_stale_sessions`].
    pub(super) fn poll_stale_sessions_timeout(&self, now: Instant) -> Option<Instant> {
        let has_any = self.moves().stale_sessions().has_any_while_together();
        has_any.map_or(Some(next_waiting_tick(now)), |has_any| has_any.then(|| next_busy_tick(now)))
    }

    /// Tells the broker for which sessions no older one is expected any more.
    pub(super) fn review_stale_sessions(&self, now: Instant) {
        let context = &self.context;
        // A node offers its older sessions while it recovers from a restart.
        let is_returning =
            self.streams.are_held() && context.has_links() || context.roster().is_any_recovering();
        let is_calm = context.reaches_all() && !is_returning;
        // A lost offer is repeated after the timeout of a move, which grows with the round trip.
        let slack = 3 * context.session_move_timeout().saturating_sub(context.config.takeover_timeout);
        let (mut clients, have_all_ended) =
            self.moves().stale_sessions().take_no_longer_expected(is_calm, slack, now);
        if have_all_ended {
            clients.extend(context.host.sessions_with_merge_state());
        }
        for client in clients {
            let has_copy = self.moves().has_copy_elsewhere(&client);
            match has_copy || self.readers.contains(&client) {
                true => self.moves().stale_sessions().expect(&client, now),
                false => context.host.expects_no_stale_session(&client),
            }
        }
    }
}
