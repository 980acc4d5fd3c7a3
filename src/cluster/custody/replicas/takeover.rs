//! Takes over the contents of a replica, and later tells the replica's node what was taken.

use std::time::{Duration, Instant};

use rumormq_custody::event::NodeEvent;
use rumormq_custody::{ReplicaNumber, ReplicaSummary, SupersededDiskData, WillNews};
use rumormq_gossip::IncarnationId;
use rumormq_machine::{clock, event};
use rumormq_rules::SinkBacklogKeys;
use rumormq_wire::custody::{CustodyMessage, ReplicaTakeoverNotice};

use super::Replicas;
use crate::cluster::host::RevivalReason;

/// The maximum number of sessions that are taken in one round.
const TAKEOVER_SESSIONS_PER_ROUND_MAX: usize = 2000;
/// The maximum time for taking sessions in one round. Other periodic work waits meanwhile, and a node that is late with
/// it is considered dead.
const TAKEOVER_ROUND_TIME_MAX: Duration = Duration::from_millis(20);
/// The most published wills that a keeper lists in one message to their node.
const PUBLISHED_WILLS_PER_NOTICE_MAX: usize = 1000;

impl Replicas {
    /// Handles a node's acknowledgement that it knows of the `wills` published from its replica. `is_whole` says
    /// whether it also acknowledges the takeover of that replica.
    pub(super) fn handle_takeover_notice_ack(&self, replica: ReplicaNumber, wills: &[u64], is_whole: bool) {
        self.context.host.forget_published(replica, wills);
        if is_whole {
            self.context.host.update_replica_head(replica, |head| head.has_to_report = false);
        }
    }

    /// Takes over the sessions of a replica, a few at a time, and then the rest of it. Returns whether its time has run
    /// out.
    pub(super) fn take_over(&self, replica: &ReplicaSummary, now: Instant) -> bool {
        if self.context.awaits_new_member_gossip(now) {
            return false;
        }
        let (host, began) = (&self.context.host, clock::now());
        for client in host.replicated_clients(replica.id, TAKEOVER_SESSIONS_PER_ROUND_MAX) {
            if clock::since(began) > TAKEOVER_ROUND_TIME_MAX {
                return true;
            }
            let Some(replicated) = host.replicated(&client).into_iter().find(|it| it.replica == replica.id)
            else {
                continue;
            };
            if self.sets.sessions_discarded_below(&client, || host.replicated_user(replica.id, &client))
                > replicated.claim
            {
                host.drop_replicated_session(replica.id, &client);
                continue;
            }
            // If another node has claimed the session with this stamp or a later one, this keeper does not claim it,
            // but offers the replicated session to that node.
            let is_claimed = self.sets.session_owner(&client).is_some_and(|claim| {
                claim.stamp > replicated.claim
                    || claim.stamp == replicated.claim && claim.owner != replica.head.of
            });
            if self.context.restore_session_from_replica(&replicated, RevivalReason::Takeover, &client) {
                if !is_claimed {
                    let connected =
                        host.connection(&client).map_or(replicated.connected, |(connected, _)| connected);
                    let own = host
                        .session_claim(&client)
                        .filter(|own| own.0 < u64::MAX)
                        .unwrap_or(replicated.claim);
                    host.set_claim(
                        &client,
                        self.sets.reclaim(&client, own.max(replicated.claim), connected, now),
                    );
                }
                self.handovers
                    .offer_to_owner(&client, host.session_claim(&client).unwrap_or(replicated.claim));
            }
        }
        if host.replicated_clients(replica.id, 1).is_empty() {
            event::emit(|| NodeEvent::TookOver { of: replica.head.of.clone() });
            self.record_replica_takeover(&replica.head.of, now);
            host.take_rest(replica.id);
            self.sets.origins.review_heirs();
        }
        false
    }

    /// Tells the present incarnation of a replica's node what was taken from the replica.
    pub(super) fn send_takeover_notice(
        &self,
        to: &IncarnationId,
        replica: &ReplicaSummary,
        outdates: SupersededDiskData,
    ) {
        let notice = ReplicaTakeoverNotice {
            replica: replica.id,
            of: replica.head.of.clone(),
            wills: self.context.host.published_wills(replica.id, PUBLISHED_WILLS_PER_NOTICE_MAX),
            whole: replica.head.has_to_report.then_some((replica.head.delayed_through, outdates)),
            positions: self.context.host.replicated_positions(replica.id),
            shares: replica.head.taken_shares.clone(),
        };
        if to.name != *self.context.name_of_node() {
            return self.context.tell(to, &CustodyMessage::Taken(notice));
        }
        let numbers: Vec<u64> = notice.wills.iter().map(|(number, ..)| *number).collect();
        self.handle_taken(notice);
        self.handle_takeover_notice_ack(replica.id, &numbers, true);
    }

    /// Disconnects the clients whose wills any keeper has published, so that they announce themselves again.
    pub(super) fn disconnect_if_will_published(&self, now: Instant) {
        let (mut starts, scope) = {
            let own = self.own.lock();
            (own.incarnations.clone(), own.scope)
        };
        // The keeper's own notice may take longer than a restarted node waits with the wills from its disk.
        starts.extend(self.context.host.restored_batches().into_iter().map(|(start, _)| start).max());
        let of_persistent = scope != Some(super::ReplicaScope::Sessions);
        let record = starts.iter().filter_map(|start| self.sets.wills_published(start)).max();
        let record = record.map(|(claim, delay)| WillNews::Recorded { claim, delay, of_persistent });
        let (roster, mut watch) = (self.context.roster(), self.wills.lock());
        let has_all = || !self.context.expects_member_changes() && self.sets.has_converged();
        let news = [
            watch.handle_record(record),
            watch.handle_members(roster.epoch(), roster.had_long_absence(now), has_all),
        ];
        drop(watch);
        for news in news.into_iter().flatten() {
            self.context.activity.note();
            self.context.host.give_up_wills(news);
        }
    }

    /// Drops what a keeper has taken from its replica of this node. Returns the answer.
    pub(super) fn handle_taken(
        &self,
        ReplicaTakeoverNotice { replica, of, wills, whole, positions, shares }: ReplicaTakeoverNotice,
    ) -> CustodyMessage {
        let host = &self.context.host;
        wills.iter().for_each(|(_, client, claim)| host.give_up_wills(WillNews::Named(client, *claim)));
        let is_own = self.own.lock().incarnations.contains(&of);
        // Removes the waiting messages that the keeper has taken over. If this node has not restarted since, it keeps the rows
        // for sinks: their publishers are still here, and their next rows must not overtake those that the keeper has.
        self.shared.with_backlogs(|it| {
            it.remove_position_ranges(&shares, |key| is_own && SinkBacklogKeys::is_row_backlog(key))
        });
        // Skips the forwards that the replica's sessions have already received. An old disk may still have those of an
        // ended origin, and they must not be delivered twice.
        for (origin, position) in positions.iter().filter(|(origin, _)| !self.context.is_reachable(origin)) {
            self.streams.inbound().stream(origin).lock().skip(position.sequence.min(u64::MAX / 2));
        }
        match whole {
            Some((through, _)) if is_own => host.drop_delayed_messages(through, false),
            Some((_, outdated)) if outdated > SupersededDiskData::Nothing => {
                host.give_up_wills(WillNews::DiskOutdated);
                if outdated >= SupersededDiskData::Delayed {
                    host.drop_delayed_messages(u64::MAX, true);
                }
            }
            Some((through, _)) if host.restored_batches().iter().any(|(start, _)| *start == of) => {
                host.drop_delayed_messages(through, true);
            }
            _ => {}
        }
        if let Some((_, outdated)) = whole {
            self.life.lock().handle_taken(of, if is_own { SupersededDiskData::Nothing } else { outdated });
        }
        CustodyMessage::TakenAck(replica, wills.iter().map(|(number, ..)| *number).collect(), whole.is_some())
    }
}
