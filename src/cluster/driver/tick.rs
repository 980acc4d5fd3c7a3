//! Runs the parts of the cluster when they have work, and sleeps otherwise.
//!
//! | cause | the parts that run |
//! |---|---|
//! | the topology has [changed](rumormq_network::NetworkContext::changes) | all, in the next round |
//! | there was [activity](rumormq_machine::activity) | those that follow it, and those whose `poll_timeout` now names the next round |
//! | the deadline of a part has come | that part |
//! | the sweep, which is only a safety net | all |
//!
//! Besides its probes and a rare ping on each link, an idle node has these timers. They fall on common times, so
//! together they wake the node twice a second.
//!
//! | every | work | why no signal starts it |
//! |---|---|---|
//! | 500 ms | the check for a suspension | A process notices only by a missed timer that it has stood still. |
//! | 500 ms | the broker's tick; the wall clock; unused blocks | The clock may jump, and references are dropped silently. |
//! | 1 s | the saver's sweep; short checks of sinks, sites and the identity file | They cost no further wake-up. |
//! | 2 s | the cluster's sweep | It is the safety net. |

use std::sync::Arc;
use std::time::{Duration, Instant};

use rumormq_machine::activity::report_missed_wakeup;
use rumormq_machine::clock;
use rumormq_machine::wakeups::{self, BUSY_JOB_TICK_EVERY, earliest, next_busy_tick, next_waiting_tick};
use rumormq_storage::backlog::Overflow;
use rumormq_wire::{BACKLOGS_FULL_KEY, REPLICATION_WORK_LEFT_KEYS};
use tokio::time::timeout;

use crate::cluster::Cluster;
use crate::cluster::sets::ClusterStatusWatcher;

/// The time between two sweeps. A sweep runs all periodic jobs, in case a wake-up was missed.
const RUN_ALL_PERIODIC_JOBS_EVERY: Duration = Duration::from_secs(2);
/// The time between two announcements of how many sessions this node has still to replicate and to take over.
const ANNOUNCE_WORK_LEFT_EVERY: Duration = Duration::from_secs(1);

/// A periodic job of the cluster, with a deadline of its own.
#[derive(Clone, Copy, Debug)]
enum PeriodicJob {
    Sites,
    Life,
    Members,
    Streams,
    Replicas,
    Heirs,
    Handovers,
    Health,
    Progress,
}

/// The parts in the order in which they run, each with its name and its period on an active node.
const PERIODIC_JOBS: [(PeriodicJob, &str, Option<Duration>); 9] = [
    (PeriodicJob::Sites, "sites", None),
    (PeriodicJob::Life, "life", None),
    (PeriodicJob::Members, "members", None),
    (PeriodicJob::Streams, "streams", Some(BUSY_JOB_TICK_EVERY)),
    (PeriodicJob::Replicas, "copies", Some(BUSY_JOB_TICK_EVERY)),
    (PeriodicJob::Heirs, "heirs", None),
    (PeriodicJob::Handovers, "handovers", None),
    (PeriodicJob::Health, "health", Some(wakeups::WAITING_JOB_TICK_EVERY)),
    (PeriodicJob::Progress, "progress", None),
];

struct TickDriver {
    cluster: Arc<Cluster>,
    deadlines: [Option<Instant>; PERIODIC_JOBS.len()],
    health: ClusterStatusWatcher,
    /// The earliest time for the next check of the health.
    next_health_check: Instant,
    /// The last announced counts of sessions to replicate and to take over, and the earliest time to announce again.
    progress: ([u64; 2], Instant),
}

/// Does the due work of the replicated sets and of all parts.
pub(in crate::cluster) async fn run(cluster: Arc<Cluster>) {
    let (context, now) = (&cluster.context, clock::now());
    let (mut changes, mut activity) = (context.changes.subscribe(), context.activity.watch());
    let mut driver = TickDriver {
        cluster: cluster.clone(),
        deadlines: Default::default(),
        health: ClusterStatusWatcher::default(),
        next_health_check: now,
        progress: ([0; 2], now),
    };
    let (mut due, mut next_sweep, mut is_changed) = (now, now, true);
    loop {
        let is_active = activity.is_active();
        if is_active || is_changed {
            due = due.min(next_busy_tick(clock::now()));
        }
        tokio::select! {
            biased;
            Ok(()) = changes.changed() => {
                is_changed = true;
                context.activity.note();
                context.custody_news.notify();
            }
            () = activity.wait_until_active(), if !is_active => continue,
            () = cluster.sets.wait_for_work(due) => {}
        }
        let now = clock::now();
        cluster.sets.with_replication(now, |replication| {
            replication.node.handle_wall_clock(clock::cluster_ms());
            replication.defer_queued_repairs(&context.peers, now);
            replication.node.handle_tick(now);
        });
        if now < due {
            continue;
        }
        let is_sweep = now >= next_sweep;
        if is_sweep
            && !is_changed
            && !activity.is_active()
            && let Some(part) = driver.find_unscheduled_job(now)
        {
            // A wake-up is signalled after its change, so wait briefly before reporting it as missed.
            let has_come = timeout(2 * BUSY_JOB_TICK_EVERY, activity.wait_until_active()).await.is_ok();
            if !has_come
                && !matches!(changes.has_changed(), Ok(true))
                && driver.find_unscheduled_job(now).is_some()
            {
                report_missed_wakeup(part);
            }
        }
        let (runs_all, now) = (std::mem::take(&mut is_changed) || is_sweep, clock::now());
        driver.handle_round(runs_all, activity.begin_round(), now);
        next_sweep =
            if runs_all { wakeups::next_aligned_tick(now, RUN_ALL_PERIODIC_JOBS_EVERY) } else { next_sweep };
        due = driver.deadlines.into_iter().flatten().fold(next_sweep, Instant::min);
    }
}

impl TickDriver {
    fn handle_round(&mut self, runs_all: bool, is_active: bool, now: Instant) {
        for (at, (part, _, period)) in PERIODIC_JOBS.into_iter().enumerate() {
            let (planned, period) = (self.deadlines[at], period.filter(|_| is_active));
            if !runs_all && period != Some(BUSY_JOB_TICK_EVERY) && planned.is_none_or(|due| now < due) {
                // Keep a planned run even if the job names no deadline now: it has to run to notice that its work is
                // done.
                let wanted = self.poll_timeout(part, now);
                if wanted.is_none_or(|due| due > now + BUSY_JOB_TICK_EVERY) || wanted == planned {
                    self.deadlines[at] =
                        earliest([planned, wanted, period.map(|it| wakeups::next_aligned_tick(now, it))]);
                    continue;
                }
            }
            self.handle_timeout(part, now);
            self.deadlines[at] = self.poll_timeout(part, now);
        }
        // Jobs expire, page out and prune forwards, and the saver has to write that.
        self.cluster.context.activity.note_if(|| self.cluster.streams.unsaved_forwards() > 0);
    }

    /// Returns the name of a periodic job that has work due soon but is not scheduled, which means a missed wake-up.
    fn find_unscheduled_job(&self, now: Instant) -> Option<&'static str> {
        let is_near = |due: Option<Instant>| due.is_some_and(|due| due < now + RUN_ALL_PERIODIC_JOBS_EVERY);
        let mut unplanned =
            PERIODIC_JOBS.into_iter().zip(self.deadlines).filter(|(_, planned)| !is_near(*planned));
        unplanned.find_map(|((part, name, _), _)| is_near(self.poll_timeout(part, now)).then_some(name))
    }

    /// Returns when a part has to run, unless the topology changes before.
    fn poll_timeout(&self, part: PeriodicJob, now: Instant) -> Option<Instant> {
        let Cluster { context, sets, streams, replicas, handovers, .. } = &*self.cluster;
        match part {
            PeriodicJob::Sites => self.cluster.network.poll_sites_timeout(now),
            PeriodicJob::Life => replicas.needs_lifecycle_review().then(|| next_busy_tick(now)),
            PeriodicJob::Members => self.cluster.poll_members_timeout(now),
            PeriodicJob::Streams if sets.has_waiting_acks() => Some(next_busy_tick(now)),
            PeriodicJob::Streams => streams.poll_timeout(now),
            PeriodicJob::Replicas => replicas.poll_timeout(now),
            PeriodicJob::Heirs => streams.has_inherited().then(|| next_busy_tick(now)),
            PeriodicJob::Handovers => handovers.poll_timeout(now),
            PeriodicJob::Health => self.health.is_catching_up().then(|| next_busy_tick(now)),
            PeriodicJob::Progress => {
                (context.work.awaited() != self.progress.0).then(|| next_waiting_tick(now))
            }
        }
    }

    fn handle_timeout(&mut self, part: PeriodicJob, now: Instant) {
        let Cluster { context, transport, sets, replicas, heirs, readers, handovers, .. } = &*self.cluster;
        match part {
            PeriodicJob::Sites => self.cluster.local_node().review_sites(now),
            PeriodicJob::Life => replicas.review_lifecycle(now),
            PeriodicJob::Members => self.cluster.review_members(now),
            PeriodicJob::Streams => self.cluster.tick_forward_streams(now),
            PeriodicJob::Replicas => replicas.handle_tick(now),
            PeriodicJob::Heirs => {
                heirs.handle_tick(now);
                sets.origins.review_heirs();
                readers.register_current_origins();
            }
            PeriodicJob::Handovers => handovers.handle_tick(now),
            PeriodicJob::Health if now >= self.next_health_check => {
                context.events.note_all(self.health.poll_news(&sets.status(now), &sets.convergence()));
                context.events.summarize_session_moves();
                // With many members, a check takes some time. It may take at most a hundredth of all time.
                self.next_health_check = now + 100 * clock::since(now);
            }
            PeriodicJob::Progress if now >= self.progress.1 && context.work.awaited() != self.progress.0 => {
                self.progress =
                    (context.work.awaited(), wakeups::next_aligned_tick(now, ANNOUNCE_WORK_LEFT_EVERY));
                for (key, left) in REPLICATION_WORK_LEFT_KEYS.iter().zip(self.progress.0) {
                    transport.announce_within_site(key, left.to_string());
                }
            }
            PeriodicJob::Health | PeriodicJob::Progress => {}
        }
    }
}

impl Cluster {
    fn tick_forward_streams(&self, now: Instant) {
        for peer in self.context.peers.all() {
            // Behind a slow keeper, publishers would wait as long, and each message would cross the network twice.
            let is_bypassed = peer.lags(now) && self.replicas.has_keeper_on_lan();
            peer.handle_round(now, self.context.config.puback_timeout, is_bypassed);
            self.context.counters.late_lost.inc_by(peer.stream().take_dropped_accepted());
        }
        if self.streams.unsaved_forwards() > 0 {
            self.context.host.request_save();
        }
        if self.context.blocks().budget().overflow == Overflow::Refuse {
            self.transport.announce(
                BACKLOGS_FULL_KEY,
                if self.context.blocks().is_full() { "1" } else { "" }.to_owned(),
            );
        }
        self.streams.drop_unused_stream_to_self(now);
        self.streams.send_release_acks();
        self.streams.drop_oldest_over_budget(now);
        self.streams.warn_of_losses(now);
        self.sets.release_waiting_acks(now);
        self.shared.share_again(now);
        self.streams.update_forward_filters(
            |of, routes| self.sets.has_routes_of(of, routes),
            |name| self.context.roster().has_unknown_routes(name),
            now,
        );
    }
}
