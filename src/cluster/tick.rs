//! Periodic work of the cluster. The replicated sets say when they have something to do; other work has fixed
//! intervals.

use std::sync::Arc;
use std::time::{Duration, Instant};

use super::sets::{HEALTH_EVERY, HealthWatch};
use super::stamps::wall_clock_ms;
use super::transport::ROUND;
use super::wire::{FULL, WORK_LEFT};
use super::{Cluster, wakeups};
use crate::backlog::Overflow;
use crate::machine::clock;

/// Does the due work of the replicated sets, and the periodic work.
pub(super) async fn run(cluster: Arc<Cluster>) {
    const NOTE_EVERY: Duration = Duration::from_secs(1);
    let mut next_round = clock::now();
    let mut next_note = next_round;
    let mut next_health_check = next_round;
    let mut health_watch = HealthWatch::default();
    let mut work_left = [0; 2];
    loop {
        let now = clock::now();
        if cluster.sets.wait_for_work(next_round).await {
            next_round = next_round.min(wakeups::next(now, ROUND));
        }
        let now = clock::now();
        cluster.sets.with_replication(now, |replication| {
            replication.node.handle_wall_clock(wall_clock_ms());
            replication.node.handle_tick(now);
        });
        if now >= next_round {
            next_round = wakeups::next(now, cluster.transport.round());
            cluster.review_sites(now);
            cluster.handle_round(now);
            if cluster.copies.handle_tick(now) {
                // Other tasks get a turn, and the takeover goes on.
                next_round = clock::now() + ROUND / 20;
            }
            cluster.streams.review_sieves(
                |of, routes| cluster.sets.has_routes_of(of, routes),
                |name| cluster.sets.is_unknown(name),
                now,
            );
            cluster.sets.review_newcomers(now);
            cluster.heirs.handle_tick(now);
            cluster.sets.review_heirs();
            cluster.readers.meet_present_origins();
            cluster.handovers.handle_tick(now);
        }
        if now >= next_health_check {
            cluster.context.events.note_all(health_watch.poll_news(&cluster.sets.status(now), now));
            cluster.context.events.sum_up();
            // With many members, a check takes some time. It may take at most a hundredth of all time.
            next_health_check = wakeups::next(now + 100 * clock::since(now), HEALTH_EVERY);
        }
        if now >= next_note {
            next_note = wakeups::next(now, NOTE_EVERY);
            let before = std::mem::replace(&mut work_left, cluster.context.work.awaited());
            for (key, left) in WORK_LEFT.iter().zip(work_left).filter(|_| before != work_left) {
                cluster.transport.announce_within_site(key, left.to_string());
            }
        }
    }
}

impl Cluster {
    fn handle_round(&self, now: Instant) {
        for peer in self.context.peers.all() {
            peer.handle_round(now, self.context.config.puback_timeout);
            self.context.counters.late_lost.inc_by(peer.stream().take_unkept());
        }
        if self.streams.unsaved_forwards() > 0 {
            self.context.host.want_batch();
        }
        if self.context.blocks().budget().overflow == Overflow::Refuse {
            self.transport.announce(FULL, if self.context.blocks().is_full() { "1" } else { "" }.to_owned());
        }
        self.copies.review_life(now);
        self.sets.review_awaited_members(now);
        self.sets.review_unknown_members(now);
        self.streams.drop_own_stream(now);
        self.sets.remove_left_peers(now);
        self.streams.tell_released();
        self.streams.relieve_buffers(now);
        self.streams.warn_of_losses(now);
        self.sets.release_retained_waiters(now);
        self.shared.share_again(now);
    }
}
