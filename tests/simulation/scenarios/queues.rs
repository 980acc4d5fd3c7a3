//! Queues and groups with workers that crash, refuse, hang or are slow. The settings are the defaults, unless a test is about one.

use std::collections::BTreeSet;
use std::ops::Range;

use rumormq::admin::view::{QueueAction, QueueStateView};
use rumormq::codec::Packet;
use rumormq::codec::packet::{PacketId, QoS};
use rumormq::config::Config;
use rumormq_machine::sensitive::RedactionAudience;
use support::packets::connect;

use crate::harness::features::Feature;
use crate::harness::isolation::isolated;
use crate::harness::layout::Layout;
use crate::harness::mqtt::{self, Connection};
use crate::harness::scenario::Scenario;
use crate::harness::script::{SOON, Script};
use crate::harness::worker::{Deliveries, Delivery, Reaction, Worker};
use crate::harness::world::{HostId, Millis};
use crate::scenarios::search::judge;

const PUBLISHER: HostId = 199;

struct Stand {
    script: Script,
    log: Deliveries,
    last_worker: HostId,
}

fn declare(config: &mut Config, name: &str, keys: &str) {
    config
        .queue
        .push(toml::from_str(&format!("name = '{name}'\nfilter = '{name}/#'\n{keys}")).expect("a queue"));
}

impl Stand {
    fn new(seed: u64, nodes: usize) -> Stand {
        Stand::of(Script::new(seed, nodes, |config| declare(config, "jobs", "")))
    }

    fn of(script: Script) -> Stand {
        Stand { script, log: Deliveries::default(), last_worker: 200 }
    }

    fn run(&mut self, time: Millis) {
        self.script.nodes.world.run(time);
    }

    fn hire(&mut self, worker: Worker) -> HostId {
        self.last_worker += 1;
        worker.start(&mut self.script.nodes.world, self.last_worker, self.log.clone());
        self.last_worker
    }

    fn post(&mut self, node: HostId, jobs: Range<usize>) {
        self.post_to("jobs/a", node, jobs);
    }

    fn post_to(&mut self, topic: &'static str, node: HostId, jobs: Range<usize>) {
        self.script.nodes.world.start(PUBLISHER, async move {
            let (mut connection, _) = Connection::open_with(node, connect("")).await.expect("a connection");
            for window in Vec::from_iter(jobs).chunks(500) {
                for (at, job) in (0..).zip(window) {
                    let (payload, id) = (job.to_string(), PacketId::MIN.saturating_add(at));
                    connection
                        .send(Packet::Publish(mqtt::publish(topic, &payload, QoS::AtLeastOnce, id)))
                        .await
                        .expect("sent");
                }
                for _ in window {
                    let frame = connection.receive().await.expect("an answer");
                    assert!(matches!(frame.packet(), Packet::PubAck(ack) if !ack.reason.is_error()));
                }
            }
        });
        self.script.awaits("the acknowledgements", SOON, |script| !script.nodes.world.is_running(PUBLISHER));
    }

    fn deliveries_of(&self, job: usize) -> Vec<Delivery> {
        self.log.lock().iter().filter(|it| it.job == job).copied().collect()
    }

    /// Waits until so many different jobs are done. Returns them in the order in which they were first done.
    #[track_caller]
    fn await_done(&mut self, count: usize, limit: Millis) -> Vec<usize> {
        let done = || {
            let (log, mut seen) = (self.log.lock(), BTreeSet::new());
            Vec::from_iter(
                log.iter().filter(|it| it.reaction == Reaction::Do && seen.insert(it.job)).map(|it| it.job),
            )
        };
        self.script.nodes.run_until(limit, |_| done().len() >= count);
        assert_eq!(done().len(), count, "after {limit} ms");
        done()
    }

    fn state(&mut self, node: HostId) -> QueueStateView {
        self.script.nodes.inspect(node, |it| it.queues()).queues.remove(0)
    }

    /// Returns how many jobs wait, are in flight, and are dead letters.
    fn counts(&mut self, node: HostId) -> [u64; 3] {
        let state = self.state(node);
        [state.queue.waiting, state.in_flight, state.dead_letters]
    }

    #[track_caller]
    fn await_counts(&mut self, node: HostId, counts: [u64; 3], limit: Millis) {
        let end = self.script.nodes.world.now() + limit;
        while self.counts(node) != counts && self.script.nodes.world.now() < end {
            self.run(1000);
        }
        assert_eq!(self.counts(node), counts);
    }

    /// Returns the count of an order, and the numbers of the jobs that it shows.
    fn act(&mut self, node: HostId, action: QueueAction) -> (u64, BTreeSet<usize>) {
        let acted = self
            .script
            .nodes
            .inspect(node, |it| it.act_on_queue("jobs".to_owned(), action))
            .expect("a queue");
        (acted.count, acted.jobs.iter().map(|job| job.message.payload.parse().expect("a number")).collect())
    }

    fn findings(&mut self) -> Vec<String> {
        self.script
            .nodes
            .inspect(1, |it| it.overview(None, RedactionAudience::Admin))
            .findings
            .into_iter()
            .map(|it| it.text)
            .collect()
    }
}

fn busy(node: HostId) -> Worker {
    Worker { receive_maximum: Some(1), reacts: |_| Reaction::Hang, ..Worker::on(node) }
}

#[test]
#[ignore = "slow"]
fn exactly_the_jobs_that_crash_their_workers_are_dead_letters() {
    isolated(|seed| {
        let mut stand = Stand::new(seed, 2);
        stand.post(1, 0..500);
        stand.post(2, 500..1000);
        let reacts = |job| if job % 100 == 7 { Reaction::Crash } else { Reaction::Do };
        stand.hire(Worker { reacts, takes: 1, ..Worker::on(1) });
        stand.hire(Worker { reacts, is_persistent: true, ..Worker::on(2) });
        stand.await_done(990, 30_000);
        stand.await_counts(1, [0, 0, 10], 120_000);
        assert_eq!(stand.act(2, QueueAction::Show), (10, (7..1000).step_by(100).collect()));
        assert_eq!(stand.findings(), ["The queue jobs has 10 dead letters."]);
    });
}

#[test]
#[ignore = "slow"]
fn a_bad_job_lets_the_others_pass_however_long_its_worker_takes_to_crash_and_to_restart() {
    isolated(|seed| {
        let mut stand = Stand::new(seed, 1);
        stand.post(1, 0..21);
        let reacts = |job| if job == 0 { Reaction::Crash } else { Reaction::Do };
        stand.hire(Worker { reacts, takes: 3_000, restarts_in: 10_000, ..Worker::on(1) });
        stand.await_done(20, 240_000);
        stand.await_counts(1, [0, 0, 1], 300_000);
    });
}

#[test]
#[ignore = "slow"]
fn fifty_restarts_keep_the_order_and_condemn_no_job() {
    isolated(|seed| {
        for (node, receive_maximum, is_persistent) in [(1, Some(1), false), (2, None, true)] {
            let mut stand = Stand::new(seed, 2);
            stand.post(1, 0..1000);
            for restart in 0..=50 {
                stand.script.nodes.world.kill(201);
                stand.last_worker = 200;
                stand.hire(Worker { receive_maximum, is_persistent, ..Worker::on(node) });
                stand.run(150 + restart);
            }
            assert!(stand.await_done(1000, 30_000).is_sorted());
            assert!(stand.log.lock().iter().any(|it| it.count == Some(1)));
            stand.await_counts(1, [0; 3], SOON);
        }
    });
}

#[test]
#[ignore = "slow"]
fn a_worker_that_crashes_on_every_job_condemns_none() {
    isolated(|seed| {
        let mut stand = Stand::new(seed, 1);
        stand.post(1, 0..100);
        stand.hire(Worker { reacts: |_| Reaction::Crash, ..busy(1) });
        stand.run(30_000);
        assert!(stand.log.lock().len() > 200);
        stand.hire(Worker::on(1));
        stand.await_done(100, 30_000);
    });
}

#[test]
#[ignore = "slow"]
fn four_workers_of_which_one_is_slow_finish_near_the_ideal_time() {
    isolated(|seed| {
        let mut stand = Stand::new(seed, 3);
        for (node, takes) in [(2, 200), (1, 20), (2, 20), (3, 20)] {
            stand.hire(Worker { takes, ..Worker::on(node) });
        }
        stand.run(1000);
        let began = stand.script.nodes.world.now();
        stand.post(1, 0..500);
        stand.post(3, 500..1000);
        stand.await_done(1000, 30_000);
        let ratio = (stand.log.lock()[999].at - began) as f64 / (1000.0 / (3.0 / 20.0 + 1.0 / 200.0));
        println!("{ratio:.2} times the ideal time");
        assert!(ratio <= 1.2);
    });
}

#[test]
#[ignore = "slow"]
fn a_busy_worker_leaves_the_jobs_of_all_nodes_to_a_new_one() {
    isolated(|seed| {
        let mut stand = Stand::new(seed, 3);
        stand.hire(busy(2));
        stand.run(1000);
        stand.post(1, 0..50);
        stand.post(3, 50..100);
        stand.run(1000);
        assert_eq!(stand.counts(3), [99, 1, 0]);
        assert_eq!(stand.act(2, QueueAction::Peek), (99, (1..=20).collect()));
        stand.hire(Worker::on(3));
        stand.await_done(99, 3000);
        assert!(stand.findings().is_empty());
        stand.run(60_000);
        assert_eq!(stand.state(1).stuck_worker.as_deref(), Some("w201"));
        assert!(stand.findings()[0].starts_with("The queue jobs has been stuck"));
        assert!(stand.script.nodes.metric(1, "queue_stuck_seconds") > Some(0.0));
    });
}

#[test]
fn no_job_comes_after_a_purge() {
    isolated(|seed| {
        let mut stand = Stand::new(seed, 2);
        let worker = stand.hire(busy(2));
        stand.run(1000);
        stand.post(1, 0..50);
        stand.post(2, 50..100);
        assert_eq!(
            stand.script.nodes.inspect(1, |it| it.purge_queue("jobs".to_owned())).expect("a queue").count,
            99
        );
        stand.script.nodes.world.kill(worker);
        stand.hire(Worker::on(2));
        stand.post(1, 100..101);
        stand.run(SOON);
        assert_eq!((stand.await_done(1, 0), stand.counts(1)), (vec![100], [0; 3]));
    });
}

#[test]
#[ignore = "slow"]
fn a_worker_that_acknowledges_in_batches_goes_on_after_restarts() {
    isolated(|seed| {
        let mut stand = Stand::new(seed, 2);
        stand.post(1, 0..3000);
        let worker = Worker { batch: 1000, takes: 0, ..Worker::on(2) };
        for _ in 0..3 {
            let host = stand.hire(worker);
            stand.run(4000);
            stand.script.nodes.world.kill(host);
        }
        stand.hire(worker);
        // Its window needs 55 s to grow to a batch.
        stand.await_counts(1, [0; 3], 75_000);
    });
}

#[test]
#[ignore = "slow"]
fn a_lone_worker_with_long_jobs_leaves_the_queue_to_later_ones() {
    isolated(|seed| {
        let mut stand = Stand::new(seed, 2);
        stand.post(1, 0..2000);
        stand.hire(Worker { takes: 10_000, ..Worker::on(2) });
        stand.run(30_000);
        let [waiting, in_flight, _] = stand.counts(1);
        assert!(waiting > 1950 && in_flight <= 32, "{waiting} wait, {in_flight} are in flight");
    });
}

#[test]
fn a_refused_job_goes_to_another_worker() {
    isolated(|seed| {
        let mut stand = Stand::new(seed, 2);
        let broken = stand.hire(Worker { reacts: |_| Reaction::Refuse, takes: 0, ..Worker::on(1) });
        stand.hire(Worker { takes: 100, ..Worker::on(2) });
        stand.run(1000);
        stand.post(1, 0..50);
        stand.await_done(50, 10_000);
        let log = stand.log.lock();
        assert!(
            log.iter().any(|it| it.count == Some(1))
                && log.iter().all(|it| it.worker != broken || it.count.is_none())
        );
    });
}

#[test]
#[ignore = "slow"]
fn attempts_and_dead_letters_outlive_a_crash_and_the_loss_of_their_node() {
    isolated(|seed| {
        let mut stand = Stand::new(seed, 3);
        let broken = stand.hire(Worker { reacts: |_| Reaction::Refuse, ..Worker::on(2) });
        stand.post(1, 0..1);
        stand.await_counts(2, [0, 0, 1], 90_000);
        let pauses: Vec<_> = stand.deliveries_of(0).windows(2).map(|it| it[1].at - it[0].at).collect();
        assert!(pauses.len() == 19 && pauses[0] < 1000 && pauses[18] >= 5000, "{pauses:?}");
        stand.post(1, 1..2);
        stand.run(10_000);
        stand.script.nodes.world.kill(1);
        stand.script.start(1);
        stand.run(13_000);
        stand.script.nodes.world.power_off(1);
        stand.await_counts(2, [0, 0, 2], 180_000);
        assert_eq!(
            Vec::from_iter(stand.deliveries_of(1).iter().map(|it| it.count.unwrap_or(0))),
            Vec::from_iter(0..20)
        );
        stand.script.nodes.world.kill(broken);
        stand.hire(Worker::on(3));
        assert_eq!(stand.act(3, QueueAction::Retry).0, 2);
        assert_eq!(stand.await_done(2, SOON), [0, 1]);
        assert_eq!(stand.deliveries_of(0)[20].count, None);
    });
}

#[test]
#[ignore = "slow"]
fn jobs_in_flight_outlive_the_nodes_of_their_publisher_and_their_worker() {
    isolated(|seed| {
        let mut stand = Stand::new(seed, 2);
        let worker = stand.hire(Worker { is_persistent: true, receive_maximum: None, ..busy(2) });
        stand.run(1000);
        stand.post(1, 0..10);
        [1, 2, worker].into_iter().for_each(|host| stand.script.nodes.world.kill(host));
        [1, 2].into_iter().for_each(|node| stand.script.nodes.start(node));
        stand.hire(Worker::on(2));
        assert!(stand.await_done(10, 30_000).is_sorted());
        stand.run(SOON);
        assert_eq!(stand.log.lock().iter().filter(|it| it.reaction == Reaction::Do).count(), 10);
    });
}

#[test]
#[ignore = "slow"]
fn ack_wait_takes_a_job_from_a_stuck_worker_and_none_from_a_slow_one() {
    isolated(|seed| {
        let keys = |config: &mut Config| {
            declare(config, "jobs", "ack_wait = '2s'\nprefetch = 10\nmax_deliveries = 3")
        };
        let mut stand = Stand::of(Script::new(seed, 2, keys));
        stand.post(1, 0..30);
        let reacts = |job| if job == 15 { Reaction::Hang } else { Reaction::Do };
        stand.hire(Worker { reacts, takes: 1000, ..Worker::on(2) });
        stand.run(700);
        assert_eq!(stand.counts(1), [20, 10, 0]);
        stand.await_counts(1, [0, 0, 1], 60_000);
        assert_eq!((stand.deliveries_of(15).len(), stand.log.lock().len()), (3, 32));
        assert_eq!((stand.act(1, QueueAction::Discard).0, stand.counts(1)), (1, [0; 3]));
    });
}

#[test]
fn ack_wait_does_not_count_the_time_for_a_job_of_another_queue() {
    isolated(|seed| {
        let both = |config: &mut Config| {
            declare(config, "jobs", "ack_wait = '2s'");
            declare(config, "mail", "");
        };
        let mut stand = Stand::of(Script::new(seed, 1, both));
        stand.post_to("mail/a", 1, 0..1);
        stand.hire(Worker { filters: &["$queue/jobs", "$queue/mail"], receive_maximum: None, ..busy(1) });
        stand.run(100);
        stand.post(1, 1..2);
        stand.run(SOON);
        assert_eq!((stand.counts(1), stand.deliveries_of(0).len()), ([0, 1, 0], 1));
    });
}

#[test]
#[ignore = "slow"]
fn a_worker_that_hangs_gets_few_jobs_beside_a_sound_one() {
    isolated(|seed| {
        let mut stand = Stand::new(seed, 1);
        stand.post(1, 0..150);
        stand.hire(Worker { receive_maximum: None, ..busy(1) });
        stand.hire(Worker { takes: 100, ..Worker::on(1) });
        stand.await_counts(1, [0, 8, 0], 20_000);
    });
}

#[test]
fn a_purge_names_a_stopped_node() {
    isolated(|seed| {
        let mut stand = Stand::new(seed, 2);
        stand.script.nodes.terminate(2);
        stand.run(SOON);
        let purged = stand.script.nodes.inspect(1, |it| it.purge_queue("jobs".to_owned())).expect("a queue");
        assert_eq!(Vec::from_iter(purged.missing.iter().map(|it| &*it.reason)), ["it is stopped"]);
    });
}

#[test]
#[ignore = "slow"]
fn a_job_that_returns_keeps_its_age() {
    isolated(|seed| {
        let mut stand = Stand::new(seed, 2);
        let worker = stand.hire(busy(2));
        stand.post(1, 0..1);
        stand.run(20_000);
        stand.script.nodes.world.kill(worker);
        stand.await_counts(1, [1, 0, 0], SOON);
        assert!(stand.state(1).queue.oldest_ms >= 20_000);
    });
}

#[test]
#[ignore = "slow"]
fn a_worker_of_two_queues_serves_both_and_blames_only_the_bad_job() {
    isolated(|seed| {
        let both =
            |config: &mut Config| ["jobs", "mail"].into_iter().for_each(|name| declare(config, name, ""));
        let mut stand = Stand::of(Script::new(seed, 1, both));
        stand.post(1, 0..100);
        stand.post_to("mail/a", 1, 100..200);
        let reacts = |job| if job == 50 { Reaction::Crash } else { Reaction::Do };
        stand.hire(Worker {
            filters: &["$queue/jobs", "$queue/mail"],
            receive_maximum: Some(2),
            reacts,
            ..Worker::on(1)
        });
        let of_mail = stand.await_done(199, 10_000)[..60].iter().filter(|job| **job >= 100).count();
        assert!((20..=40).contains(&of_mail), "{of_mail}");
        stand.await_counts(1, [0, 0, 1], 90_000);
    });
}

#[test]
#[ignore = "slow"]
fn a_worker_in_another_site_does_not_wait_for_the_link() {
    isolated(|seed| {
        let mut stand =
            Stand::of(Script::with_layout(seed, 2, Some(Layout::TWO), |config| declare(config, "jobs", "")));
        stand.post(1, 0..500);
        stand.hire(Worker { receive_maximum: Some(2), takes: 20, ..Worker::on(2) });
        // Two jobs for each round trip would take 42 s.
        assert!(stand.await_done(500, 16_000).is_sorted());
    });
}

#[test]
#[ignore = "slow"]
fn an_idle_member_of_a_group_gets_what_a_busy_one_was_not_sent() {
    isolated(|seed| {
        for (slow, idle) in [(1, 1), (2, 2), (1, 2), (2, 1), (2, 3)] {
            let (mut stand, filters) = (Stand::of(Script::new(seed, 3, |_| {})), &["$share/g/jobs/#"]);
            stand.hire(Worker { filters, ..busy(slow) });
            stand.run(1000);
            stand.post(1, 0..100);
            let reacts = |job| if job == 1 { Reaction::Refuse } else { Reaction::Do };
            stand.hire(Worker { filters, reacts, receive_maximum: Some(1), ..Worker::on(idle) });
            stand.await_done(98, SOON);
            stand.run(2000);
            assert_eq!(stand.log.lock().len(), 100, "a refused message goes to nobody else");
        }
    });
}

#[test]
#[ignore = "slow"]
fn flawed_workers_keep_all_promises_through_faults() {
    isolated(|seed| judge(&Scenario::random(seed, 90_000).with_features(vec![Feature::FlawedWorkers])));
}
