//! Detects client identifiers that several devices use. Each device takes the session from the other, which connects
//! again and takes it back.

use std::time::{Duration, Instant};

use rumormq_machine::clock;

use super::ClientAdmission;
use crate::broker::auth::WindowedEventCounts;
use crate::broker::context::{DisconnectReason, Disconnected, IncidentKind};

/// Client identifiers whose connections were recently taken over.
#[derive(Debug)]
pub(crate) struct ContestedIds(WindowedEventCounts);

/// The period in which the takeovers of one client identifier are counted. The operator is warned at most once in a
/// period.
const TAKEOVER_COUNT_WINDOW: Duration = Duration::from_secs(300);
/// The number of takeovers of one client identifier within `TAKEOVER_COUNT_WINDOW` that causes a warning. A device with a bad network
/// has one or two.
const TAKEOVERS_TO_WARN: u32 = 4;

impl Default for ContestedIds {
    fn default() -> ContestedIds {
        ContestedIds(WindowedEventCounts::new(TAKEOVER_COUNT_WINDOW))
    }
}

impl ContestedIds {
    /// Counts a takeover. Returns whether to warn the operator now.
    pub fn note(&self, client_id: &str, now: Instant) -> bool {
        self.0.note(client_id, now) == TAKEOVERS_TO_WARN
    }
}

impl ClientAdmission {
    /// Counts the end of a client's connection, and tells the operator if the broker has ended it.
    pub fn note_disconnected(&self, ended: &Disconnected<'_>) {
        let &Disconnected { reason, client, peer, detail } = ended;
        self.context.count_disconnect(reason);
        self.context.incidents.note(client, IncidentKind::Disconnected, reason.cause());
        let Some((what, advice)) = reason.explanation() else { return };
        let (cause, address) = (reason.label(), peer.map(tracing::field::display));
        let detail = detail.map(tracing::field::display);
        tracing::info!(
            client,
            remote_address = address,
            cause,
            detail,
            "client disconnected: {what}; {advice}"
        );
        if reason == DisconnectReason::TakenOver && self.contested.note(client, clock::now()) {
            let successor = self.sessions.find(client).and_then(|successor| {
                let state = successor.lock();
                state.attachment.as_ref().and_then(|attachment| attachment.peer)
            });
            let other =
                successor.map_or_else(|| "another node".to_owned(), |successor| successor.to_string());
            tracing::warn!(
                client,
                remote_address = address,
                other,
                "two devices with this client identifier disconnect each other again and again: give each its own \
                 identifier (a single device causes this, too, if it connects again without closing its connection)"
            );
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_contested_identifier_is_reported_rarely() {
        let (ids, begin) = (ContestedIds::default(), Instant::now());
        let told = |secs: std::ops::Range<u64>| {
            secs.filter(|secs| ids.note("c", begin + Duration::from_secs(*secs))).collect::<Vec<_>>()
        };
        assert_eq!(told(0..300), [3]);
        assert_eq!(told(300..600), [303]);
        // A client that reconnects rarely is a single device.
        assert!((1..9).all(|round| !ids.note("d", begin + round * TAKEOVER_COUNT_WINDOW / 3)));
    }
}
