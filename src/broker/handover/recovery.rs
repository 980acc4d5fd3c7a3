//! Continues sessions from this node's disk, and from the replicas of lost nodes.

use std::collections::BTreeMap;

use rumormq_custody::event::{SessionChange, SessionEvent};
use rumormq_custody::{SessionCatchUpRange, SessionStreamPosition};
use rumormq_gossip::Stamp;
use rumormq_machine::clock::{self, InstantWallConverter};
use rumormq_session::saved::SavedSessionState;
use rumormq_storage::backlog::{BacklogReceiver, BacklogRemovalReason, LossReason};
use rumormq_wire::origin_id_of;

use super::SessionInstaller;
use super::install::SessionSnapshotSource;
use crate::broker::persistence::RestoredSession;
use crate::broker::record::{SessionRecordSnapshot, SessionSnapshotHeader};
use crate::cluster::host::{MalformedSession, ReplicatedSession, RevivalReason};

impl SessionInstaller {
    pub(crate) fn restore_session(&self, restored: RestoredSession) -> Result<(), MalformedSession> {
        let RestoredSession { number, image, reserves_ids, is_damaged, now } = restored;
        let SessionSnapshotHeader { claim, discard_below, .. } = image.head;
        let connected = Stamp(image.rank().connected);
        let is_changed = reserves_ids || is_damaged || !image.ancestry.version.is_known();
        let may_be_behind = image.body.progress.positions.is_some();
        let (client, source) = (
            image.head.client.clone(),
            SessionSnapshotSource::Disk(number, Box::new(SavedSessionState::of(&image.body))),
        );
        self.create_from_snapshot(image, Stamp(claim), source)?;
        SessionEvent::emit(&client, || SessionChange::Restored);
        let installed = self.sessions.find(&client);
        if let Some(client) = installed.as_ref().filter(|_| is_changed || may_be_behind) {
            let mut state = client.lock();
            if reserves_ids {
                state.session.skip_possibly_used_packet_ids();
            }
            state.note_record_unsaved();
        }
        let user = installed.as_ref().map(|client| client.lock().record.identity.session_user());
        // This node took the session over without its client connecting. The previous incarnation may have ended before
        // it had spread such sessions over the cluster.
        if let Some(client) = installed.filter(|_| connected != Stamp(claim)) {
            self.sessions.note_adopted(&client);
        }
        if let Some(cluster) = self.context.cluster() {
            cluster.sets.restore_claim(&client, Stamp(claim), connected, Stamp(discard_below), user, now);
            if may_be_behind {
                cluster.readers.watch(&client);
            }
        }
        Ok(())
    }

    /// Continues a session from the replica of a lost node. See
    /// [`ReplicaHost::revive`](crate::cluster::host::ReplicaHost::revive).
    pub(crate) fn revive(
        &self,
        replicated: &ReplicatedSession,
        reason: RevivalReason,
        id: &str,
    ) -> Result<bool, MalformedSession> {
        let cluster = self.context.cluster().ok_or(MalformedSession)?;
        let live =
            replicated.nodes.first().map(|of| cluster.shared.origins_that_redeliver(of)).unwrap_or_default();
        let (mut image, positions, starts, of) = {
            let kept = self.storage.replicas();
            let Some(replica) = kept.get(replicated.replica).filter(|replica| replica.claims(id).is_some())
            else {
                return Ok(false);
            };
            let mut image = replica
                .image(id, &*self.context, &live, InstantWallConverter::read())
                .ok_or(MalformedSession)?;
            // The lost node has given its own publishes to the session directly. Listing that node here keeps the session from
            // fetching them again.
            image.ancestry.notes.had_below = BTreeMap::from([(origin_id_of(&replica.head.of), 0)]);
            let starts: Vec<u64> = replica.starts().map(|start| origin_id_of(&start)).collect();
            (image, replica.positions(), starts, replica.head.of.clone())
        };
        // The session has to read what other nodes sent to the lost node after the last update of the replica.
        let mut part = SessionCatchUpRange {
            former: of.name.as_str().to_owned(),
            claim: image.head.claim,
            filters: SessionRecordSnapshot::read(&image.head.record)?.into_record()?.unshared_filters(),
            after: cluster.sets.origins.stream_positions_by_origin(&positions, &of),
        };
        let is_own = of.name == *cluster.context.name_of_node();
        let may_still_run = !is_own && !cluster.context.has_seen_end_of(&of.name, clock::now());
        // A node that still runs has given newer publishes to its copy of the session. Its later ones wait for the merge.
        if may_still_run && reason == RevivalReason::Claim {
            part.after.insert(origin_id_of(&of), SessionStreamPosition::UNTIL_MERGE);
        }
        if cluster.context.is_far(&of.name) {
            let Some(lost) =
                self.context.remove_local_topics(&mut image.head, &mut image.body, &part.filters)
            else {
                return Ok(false);
            };
            self.context.blocks.note_messages_removed(
                BacklogRemovalReason::Loss(LossReason::Site),
                BacklogReceiver::Client(id),
                || lost,
            );
        }
        // Origins that the lost node had not heard from may have sent to the session's earlier owners. The lost node's
        // own earlier incarnations do not count, because it knew them.
        let unheard: Vec<u64> = part
            .after
            .iter()
            .filter(|(origin, position)| position.sequence == 0 && !starts.contains(origin))
            .map(|(origin, _)| *origin)
            .filter(|origin| image.body.progress.positions.as_ref().is_none_or(|it| !it.knows(*origin)))
            .collect();
        let continued = match self.sessions.find(id) {
            Some(client) => self.merge_replica(&client, image, part),
            None => self.create_from_snapshot(image, replicated.claim, SessionSnapshotSource::Replica(part)),
        };
        if continued.is_err() && self.sessions.registry().contains(id) {
            return Ok(false);
        }
        if let Some(client) = self.sessions.find(id) {
            let mut state = client.lock();
            state.session.meet_origins(&unheard, false);
            state.record.is_from_replica = true;
            drop(state);
            self.sessions.note_adopted(&client);
            if may_still_run {
                self.correct_unseen_wills(&client, &of.name);
            }
        }
        cluster.readers.watch(id);
        SessionEvent::emit(id, || SessionChange::Revived { of });
        continued.map(|()| true)
    }
}
