//! Takes a session that moves to this node.

use std::sync::{Arc, Weak};

use rumormq_gossip::Stamp;
use rumormq_machine::clock;

use super::SessionInstaller;
use super::install::SessionSnapshotSource;
use crate::broker::client::{Client, with_session_here};
use crate::cluster::host::{ArrivingSessionHandle, ClientSessionAwareness, FinishArrival, MalformedSession};

/// A session that is moving to this node. Its subscriptions exist already.
struct ArrivingSession {
    installer: Weak<SessionInstaller>,
    /// The client that collects new messages during the move. `None` once the session is installed.
    client: Option<Arc<Client>>,
    routed_by: u64,
}

impl SessionInstaller {
    /// Subscribes a session that is moving here, and holds messages for it until it has arrived.
    pub(crate) fn admit(
        self: &Arc<Self>,
        id: &str,
        record: &[u8],
    ) -> Result<Box<dyn ArrivingSessionHandle>, MalformedSession> {
        let (client, routed_by) = self.create_from_record(id, record, clock::now())?;
        Ok(Box::new(ArrivingSession { installer: Arc::downgrade(self), client: Some(client), routed_by }))
    }
}

impl ArrivingSessionHandle for ArrivingSession {
    fn last_route_sequence(&self) -> u64 {
        self.routed_by
    }

    fn is_unknown(&self) -> bool {
        self.client
            .as_ref()
            .is_some_and(|client| client.lock().session_awareness() == ClientSessionAwareness::Unknown)
    }

    fn finish(
        mut self: Box<Self>,
        state: &[u8],
        claim: Stamp,
        missing: &[u64],
    ) -> Result<FinishArrival, MalformedSession> {
        let installer = self.installer.upgrade().ok_or(MalformedSession)?;
        let client = self.client.clone().ok_or(MalformedSession)?;
        // Check before reading the snapshot: reading accepts its shared messages, and their origins are told of that.
        installer.check_claim_is_newest(client.id(), claim)?;
        let mut image = installer.decode_session_snapshot(state)?;
        installer.add_unknown_origins(&mut image);
        let met = installer.member_origins();
        installer.install(&client, image, claim, SessionSnapshotSource::Move(missing))?;
        self.client = None;
        installer.shares.note_moved_messages(&client, clock::now());
        let (installer, client) = (self.installer.clone(), Arc::downgrade(&client));
        Ok(Box::new(move |missing| {
            if let Some((installer, client)) = installer.upgrade().zip(client.upgrade()) {
                // Add only origins that are new since the session was installed. The session has dropped its positions
                // for origins that it has caught up with, so those would wrongly look unknown.
                let mut origins = installer.member_origins();
                origins.retain(|origin| !met.contains(origin));
                with_session_here(&client, |state| {
                    state.session.meet_origins(&origins, true);
                    state.session.finish_arrival(missing);
                    state.note_unsaved_private_change();
                });
            }
        }))
    }
}

impl Drop for ArrivingSession {
    fn drop(&mut self) {
        if let (Some(client), Some(installer)) = (self.client.take(), self.installer.upgrade()) {
            installer.abandon(&client);
        }
    }
}
