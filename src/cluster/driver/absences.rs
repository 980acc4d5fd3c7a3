//! Drives the [roster](rumormq_network::Roster): notes when members have arrived and what stopped ones have left behind,
//! and forgets those that have been down for `forget_after`.
//!
//! A member that still owns a persistent session is *awaited* instead, for `forward_buffer_age` in all: messages for those
//! sessions go on waiting, and tombstones stay. Its other routes count again only when it is back.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Instant;

use rumormq_custody::IncarnationEnd;
use rumormq_gossip::{IncarnationId, MemberState, NodeName, Observation, Status};
use rumormq_machine::clock;
use rumormq_machine::wakeups::{earliest, next_busy_tick, next_waiting_tick};
use rumormq_network::{OverdueVerdict, Peer, Standing};
use rumormq_storage::store::CleanStop;
use rumormq_wire::gossip::{ROUTES_SET, SESSION_CLAIMS_SET};

use crate::cluster::Cluster;

impl Cluster {
    /// Returns when to call [`Cluster::review_members`], unless the topology changes before.
    pub(in crate::cluster) fn poll_members_timeout(&self, now: Instant) -> Option<Instant> {
        let roster = self.context.roster();
        let is_down = |(_, state)| matches!(state, Some(MemberState::Dead | MemberState::Stopped));
        earliest([
            roster.names_in(Standing::Arriving).next().map(|_| next_busy_tick(now)),
            (!self.context.reaches_all() || roster.starts().any(is_down)).then(|| next_waiting_tick(now)),
            self.catch_all.poll_timeout(now),
        ])
    }

    pub(in crate::cluster) fn review_members(&self, now: Instant) {
        self.note_arrivals();
        self.learn_of_stops(now);
        self.note_stops(now);
        let hold =
            self.context.update_roster(|it| it.handle_tick(self.context.started(), now, clock::cluster_ms()));
        if let Some(until) = hold {
            self.sets.with_replication(now, |it| it.node.hold_tombstones(until));
        }
        self.forget_overdue(now);
        self.catch_all.handle_tick(now);
        self.remove_left_peers(now);
        self.sets.replicate_loss_report(now);
        self.replicas.withdraw_own_notices(now);
        self.replicas.review_forget_orders(now);
    }

    /// Returns the stopped members for which nothing waits, and on which nothing waits for other nodes.
    pub(crate) fn idle_stopped_members(&self) -> BTreeSet<NodeName> {
        let roster = self.context.roster();
        let is_idle = |name: &&NodeName| {
            let is_taken = |stop: &CleanStop| self.sets.takeover_records(name).contains_key(&stop.start);
            roster.stop_of(name).is_some_and(|stop| !stop.has_sessions && (stop.is_empty || is_taken(stop)))
        };
        roster.names_in(Standing::Stopped).filter(is_idle).cloned().collect()
    }

    /// Notes the arriving members that answer, if this node has all routes and claims that its links have told of.
    fn note_arrivals(&self) {
        let roster = self.context.roster();
        let answers = |name: &&_| roster.starts_of(name).iter().any(|it| self.context.is_reachable(it));
        let arrived = Vec::from_iter(roster.names_in(Standing::Arriving).filter(answers).cloned());
        drop(roster);
        if !arrived.is_empty()
            && [ROUTES_SET, SESSION_CLAIMS_SET].iter().all(|it| self.sets.node().has_caught_up(*it))
        {
            self.context.update_roster(|roster| arrived.iter().for_each(|name| roster.handle_arrived(name)));
        }
    }

    /// Marks the members as stopped whose keepers have recorded that. Gossip does not tell a new node of an old stop.
    fn learn_of_stops(&self, now: Instant) {
        let roster = self.context.roster();
        for (start, _) in roster
            .starts()
            .filter(|(it, state)| matches!(state, None | Some(MemberState::Dead)) && !roster.was_live(it))
        {
            let end = self.sets.takeover_records(&start.name).get(&start.incarnation).map(|it| it.1);
            if matches!(end, Some(IncarnationEnd::Stopped | IncarnationEnd::Empty)) {
                let stop = Observation {
                    replica: start.clone(),
                    alive: false,
                    status: Status::Stopped,
                    heads: Default::default(),
                };
                self.sets.with_replication(now, |it| it.node.handle_verdict(stop, false, now));
            }
        }
    }

    /// Notes what stopped members have left behind, so that it is known after they are forgotten or this node restarts.
    fn note_stops(&self, now: Instant) {
        let roster = self.context.roster();
        for name in roster.names_in(Standing::Stopped) {
            // The routes of a start that has not recovered its earlier one are not all that its node has.
            let [start] = &roster.starts_of(name)[..] else { continue };
            let is_empty = self.context.end_of(start, now) == IncarnationEnd::Empty;
            let stop = match roster.stop_of(name) {
                // Its sessions have all moved, and counting them again would take long.
                Some(stop) if !stop.has_sessions && stop.filters != Some(Vec::new()) => {
                    Some(CleanStop { is_empty, ..stop.clone() })
                }
                _ => self.sets.with_replication(now, |it| {
                    let is_told = roster.was_live(start) || it.node.has_caught_up(ROUTES_SET);
                    (is_told && it.has_tables_of(start, now)).then(|| CleanStop {
                        start: start.incarnation,
                        is_empty,
                        has_sessions: it.has_persistent_sessions(name),
                        filters: it
                            .persistent_filters(start)
                            .filter(|_| self.context.members.published_by(start).has_sessions != Some(false)),
                    })
                }),
            };
            if let Some(stop) = stop.filter(|it| roster.stop_of(name) != Some(it)) {
                self.context.update_roster(|it| it.handle_stop(name, stop));
                self.transport.note_identity_file_outdated();
            }
        }
    }

    fn forget_overdue(&self, now: Instant) {
        let overdue = Vec::from_iter(self.sets.node().overdue(now).map(|(it, time)| (it.clone(), time)));
        for (start, down_for) in overdue {
            let roster = self.context.roster();
            if !roster.is_due_for_check(&start, down_for, now) {
                continue;
            }
            let has_sessions = !roster.live_names().contains(&start.name)
                && self.sets.with_replication(now, |it| it.has_persistent_sessions(&start.name));
            match self.context.update_roster(|it| it.handle_overdue(&start, down_for, has_sessions, now)) {
                OverdueVerdict::Keep => {}
                OverdueVerdict::Await => {
                    tracing::warn!(
                        member = %start,
                        "the member has been down or unreachable for a long time, and messages still wait for its sessions: start it, or run `rumormq forget`"
                    );
                    if !roster.is_behind_silent_site(&start.name) {
                        self.change_if_down(&start, now, |it| it.park_routes(&start, &self.context));
                    }
                }
                OverdueVerdict::Forget => {
                    self.replicas.report_if_diskless(&start);
                    self.change_if_down(&start, now, |it| it.node.forget(&start, now));
                }
            }
        }
    }

    /// Changes the replicated sets, unless a start has come back since it was judged.
    fn change_if_down(
        &self,
        start: &IncarnationId,
        now: Instant,
        change: impl FnOnce(&mut crate::cluster::sets::SetReplication),
    ) {
        self.sets.with_replication(now, |it| {
            if it.node.overdue(now).any(|(overdue, _)| overdue == start) {
                change(it);
            }
        });
    }

    /// Removes the nodes that have left from the peers. Such a node may have left before this node started, or a late link
    /// may have added it again.
    fn remove_left_peers(&self, now: Instant) {
        let (peers, roster) = (&self.context.peers, self.context.roster());
        let is_left = |peer: &&Arc<Peer>| {
            !peer.was_just_reachable()
                && peer.destination().is_none()
                && roster.has_left(peer.name())
                && !peers.has_routes(peer.name())
        };
        for peer in peers.all().iter().filter(is_left).filter_map(|peer| peers.remove(peer.name())) {
            self.streams.end_stream_to(&peer, now);
        }
    }
}
