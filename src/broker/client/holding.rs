//! The view of a session that moves and merges need: its snapshot, how recent it is, and whether its client knows of
//! it.

use std::time::Instant;

use rumormq_custody::SessionCatchUpRange;
use rumormq_gossip::Stamp;
use rumormq_machine::clock;
use rumormq_session::version::{SessionMessageId, SessionRecencyRank};

use super::{Client, ClientState};
use crate::broker::record::{
    SessionMergeMetadata, SessionRecordSnapshot, SessionSnapshot, SessionSnapshotHeader, TimerKey,
    WillSnapshot,
};
use crate::cluster::host::ClientSessionAwareness;

/// A client that has been connected for this many milliseconds is assumed to have received its CONNACK.
const CONNACK_ASSUMED_RECEIVED_MS: u64 = 10_000;

impl ClientState {
    /// Returns a snapshot of the session, for a move or a merge. See
    /// [`Session::export`](rumormq_session::Session::export).
    pub(crate) fn export(
        &mut self,
        client: &Client,
        own: &mut SessionCatchUpRange,
        reached: &[(u64, u64)],
        now: Instant,
    ) -> SessionSnapshot {
        self.record.lineage.advance(&mut self.session);
        let ancestry = SessionMergeMetadata::clone(&self.record.lineage.ancestry);
        self.record.lineage.ancestry.allocate().note_exported();
        let head = self.head(client, now);
        SessionSnapshot { head, body: self.session.export(own, reached), ancestry }
    }

    /// Returns the stamp of the claim with which the client has last connected.
    pub(in crate::broker) fn connected(&self, client: &Client) -> Stamp {
        let version = &self.record.lineage.ancestry.version;
        if version.is_known() { Stamp(version.rank.connected) } else { client.last_claim() }
    }

    /// Notes that the will of the client's last connection is published. Returns the claim of that connection.
    pub(in crate::broker) fn note_will_published(&mut self, client: &Client) -> Stamp {
        let connected = self.connected(client);
        // If the client is connected, the published will belonged to its previous connection, so the current one is not
        // marked.
        if let Some(ancestry) =
            self.record.lineage.ancestry.if_allocated().filter(|_| self.attachment.is_none())
        {
            ancestry.notes.will_of = connected.0;
            self.note_record_unsaved();
        }
        connected
    }

    /// Returns when the will is published. `None` while its client is connected.
    pub(in crate::broker) fn will_due(&self) -> Option<Instant> {
        self.record.timers.will.map(TimerKey::at).or(self.record.timers.will_due)
    }

    /// Returns the will with the rest of its delay, or with the whole delay while its client is connected.
    pub(in crate::broker) fn will_snapshot(&self, now: Instant) -> Option<WillSnapshot> {
        let will = self.record.will.as_ref()?;
        let left = self.will_due().map_or(will.delay, |due| due.saturating_duration_since(now));
        Some(WillSnapshot::of(will, left, now))
    }

    /// Returns the session without its messages, in serializable form. Wall-clock deadlines are left out, because the
    /// clocks of nodes may differ.
    pub fn head(&self, client: &Client, now: Instant) -> SessionSnapshotHeader {
        SessionSnapshotHeader {
            client: client.id().to_owned(),
            claim: client.last_claim().0,
            record: SessionRecordSnapshot::of(&self.record).write(),
            will: self.will_snapshot(now),
            ..SessionSnapshotHeader::default()
        }
    }

    /// Returns whether the client is connected, and the operator's limit leaves no room in its queue.
    pub(crate) fn is_connected_with_full_queue(&self) -> bool {
        self.attachment.is_some() && self.session.lacks_room_for(0)
    }

    /// Returns whether the client has learned that this session exists. It may have missed the CONNACK that began a new
    /// one.
    pub(crate) fn session_awareness(&self) -> ClientSessionAwareness {
        let record = &self.record;
        let is_new = record.is_new_session_unconfirmed() && record.subscriptions.is_empty();
        match &self.attachment {
            _ if !is_new => ClientSessionAwareness::Known,
            None => ClientSessionAwareness::Unknown,
            Some(_) if self.has_likely_received_connack() => ClientSessionAwareness::Known,
            Some(_) => ClientSessionAwareness::Recent,
        }
    }

    /// Marks the session as known to its client if the connection has lasted long enough for CONNACK to arrive. Call
    /// this before the connection ends.
    pub(crate) fn note_heard(&mut self) {
        if self.attachment.is_some() && self.has_likely_received_connack() {
            self.record.lineage.unconfirmed = false;
        }
    }

    /// Returns whether the current connection has lasted long enough for the client to have received its CONNACK.
    fn has_likely_received_connack(&self) -> bool {
        let opened_ms = self.record.connection.as_ref().map(|connection| connection.since_ms);
        opened_ms.is_some_and(|opened_ms| {
            clock::cluster_ms().saturating_sub(opened_ms) >= CONNACK_ASSUMED_RECEIVED_MS
        })
    }

    /// Returns the identifier that the session's version gives its newest message.
    pub(crate) fn newest_message_dot(&mut self) -> Option<SessionMessageId> {
        self.record.lineage.advance(&mut self.session);
        let version = &self.record.lineage.ancestry.version;
        version.dot(version.last())
    }

    /// Returns how recent the session is, for comparison with other instances of it. It ranks lowest if its client may
    /// not know of it.
    pub(crate) fn rank(&self) -> SessionRecencyRank {
        match self.session_awareness() {
            ClientSessionAwareness::Unknown => SessionRecencyRank::default(),
            _ => self.record.lineage.ancestry.version.rank,
        }
    }
}

/// Calls `work` with the client's locked state, and then writes the resulting output. Returns `None` if the session has
/// ended or is moving to another node.
pub(crate) fn with_session_here<T>(client: &Client, work: impl FnOnce(&mut ClientState) -> T) -> Option<T> {
    let mut state = client.lock();
    let done = state.record.is_here().then(|| work(&mut state))?;
    // `work` may have changed which paged-out messages come next. Wake the connection, which has them loaded.
    if let Some(attachment) =
        state.attachment.as_ref().filter(|_| state.session.backlog().has_messages_in_blocks())
    {
        attachment.signal.waker.wake();
    }
    drop(state);
    client.flush_uncounted(clock::now());
    Some(done)
}
