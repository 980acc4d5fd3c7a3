//! The pure parts, with one origin and one node of workers.

use std::sync::Arc;
use std::time::{Duration, Instant};

use rumormq_mqtt::message::{JobFailure, JobLeaseId, Message};
use rumormq_mqtt::topic::Topic;

use super::attempts::{JobAttempts, RetryDecision};
use super::inbox::{JobAwaitingWorker, JobInbox, JobSendResult};
use super::ledger::{EndedJobLeases, JobAwaitingRetry, JobLeaseLedger};
use super::worker::{Worker, Workers};
use crate::broker::tests::OtherNode;

struct Stand {
    ledger: JobLeaseLedger,
    origin: Arc<OtherNode>,
    inbox: JobInbox,
    workers: Workers<()>,
    now: Instant,
}

fn job() -> Message {
    Message::new(Topic::new("t").unwrap(), "")
}

fn after(failures: &[JobFailure]) -> JobAttempts {
    let mut attempts = JobAttempts::default();
    failures.iter().for_each(|failure| _ = attempts.handle_failure(*failure, 0, 20));
    attempts
}

impl Stand {
    fn new(count: usize) -> Stand {
        let (mut inbox, mut workers, now) = (JobInbox::new(0), Workers::default(), Instant::now());
        inbox.set_workers(
            (0..count).map(|at| (workers.insert(|id| Worker::new((), id as u32, 1024, now)), at)).collect(),
        );
        Stand { ledger: JobLeaseLedger::new(0, 0, now), origin: OtherNode::new(), inbox, workers, now }
    }

    /// Lends the job at this place, which is also its key. It has not arrived yet.
    fn lend(&mut self, place: u64, attempts: JobAttempts) -> JobAwaitingWorker {
        let index = self.ledger.index_of(None);
        let lease = self.ledger.handle_job_leased(index, place, 1);
        JobAwaitingWorker::new(self.origin.clone(), lease, Arc::new(attempts.write(&job())), place, self.now)
    }

    fn offer(&mut self, places: impl IntoIterator<Item = u64>, attempts: JobAttempts) {
        for place in places {
            let job = self.lend(place, attempts);
            self.inbox.handle_offer(job);
        }
    }

    /// Lets time pass, and returns the worker and the place of each job that is sent then.
    fn sent_after(&mut self, ms: u64) -> Vec<(usize, u64)> {
        self.now += Duration::from_millis(ms);
        self.workers[0].handle_tick(false, self.now);
        let mut sent = Vec::new();
        let send = |(): &mut (), worker, job: &JobAwaitingWorker, _| {
            sent.push((worker, job.key));
            JobSendResult::Sent
        };
        self.inbox.hand_out(&mut self.workers, None, |_| None, send, self.now);
        sent
    }

    fn acknowledge(&mut self, worker: usize) {
        let (delivery, _) = self.workers[worker].oldest(0, self.now).unwrap();
        self.workers[worker].handle_answer(delivery, None, self.now);
    }

    fn reports(&mut self) -> EndedJobLeases {
        let heard = std::mem::take(&mut *self.origin.heard.lock());
        let reports: Vec<_> =
            heard.into_iter().map(|(copy, it)| (JobLeaseId::of_copy(copy).unwrap(), it)).collect();
        self.ledger.handle_reports(None, &reports, self.now)
    }
}

#[test]
fn a_window_grows_with_quick_answers_and_not_with_slow_ones() {
    for (ms_a_job, window) in [(500, 4), (10, 10), (1, 100)] {
        let mut stand = Stand::new(1);
        stand.offer(0..500, JobAttempts::default());
        for _ in 0..200 {
            stand.sent_after(ms_a_job);
            stand.acknowledge(0);
        }
        assert_eq!(stand.workers[0].limit(None), window);
        stand.inbox.purge();
        (0..stand.workers[0].load()).for_each(|_| stand.acknowledge(0));
        stand.sent_after(10_000);
        assert_eq!(stand.workers[0].limit(None), 4, "an idle worker starts anew");
    }
}

#[test]
fn a_silent_worker_gets_its_batch_within_its_receive_maximum() {
    let mut stand = Stand::new(1);
    stand.offer(0..2000, JobAttempts::default());
    assert_eq!([(); 14].map(|()| stand.sent_after(1000).len()).iter().sum::<usize>(), 32, "it may be busy");
    assert_eq!([(); 7].map(|()| stand.sent_after(10_000).len()), [32, 64, 128, 256, 512, 0, 0]);
}

#[test]
fn suspects_go_alone_unless_the_worker_stays_silent() {
    let mut stand = Stand::new(1);
    stand.offer(1..=3, after(&[JobFailure::LostInCompany; 3]));
    stand.offer([4], JobAttempts::default());
    assert_eq!(stand.sent_after(0), [(0, 1)]);
    stand.acknowledge(0);
    assert_eq!((stand.sent_after(0), stand.sent_after(1999)), (vec![(0, 2)], vec![]));
    assert_eq!(stand.workers[0].failure_on_connection_loss(), JobFailure::LostAlone);
    assert_eq!(stand.sent_after(1), [(0, 3), (0, 4)]);
}

#[test]
fn a_refused_job_waits_for_another_worker_unless_that_has_stalled() {
    let mut stand = Stand::new(2);
    stand.offer(1..=5, after(&[JobFailure::Refused(0x80)]));
    stand.offer([6], JobAttempts::default());
    assert_eq!(stand.sent_after(0), [(1, 1), (1, 2), (1, 3), (1, 4), (0, 6)]);
    stand.acknowledge(0);
    assert_eq!(stand.sent_after(10_000), [(0, 5)]);
}

#[test]
fn a_job_under_way_does_not_overtake_those_that_return() {
    let mut stand = Stand::new(1);
    stand.offer([1], JobAttempts::default());
    stand.sent_after(0);
    stand.reports();
    let under_way = stand.lend(2, JobAttempts::default());
    stand.inbox.begin_round();
    assert_eq!(stand.reports().unsent, [2]);
    stand.inbox.handle_offer(under_way);
    assert_eq!((stand.sent_after(0), stand.reports()), (vec![], EndedJobLeases::default()));
    stand.offer([2], JobAttempts::default());
    assert_eq!(stand.sent_after(0), [(0, 2)]);
}

#[test]
fn only_a_failure_of_its_own_condemns_a_job() {
    let mut attempts = after(&[[JobFailure::LostInCompany; 50], [JobFailure::Interrupted; 50]].concat());
    let rulings = [(); 3].map(|()| attempts.handle_failure(JobFailure::LostAlone, 0, 3));
    assert_eq!(
        rulings,
        [
            RetryDecision::Return,
            RetryDecision::AwaitWitness(Duration::from_millis(100)),
            RetryDecision::DeadLetter
        ]
    );
    assert_eq!(
        after(&[]).handle_failure(JobFailure::LostAlone, 0, 1),
        RetryDecision::Return,
        "a plain restart"
    );
    let message = Arc::new(attempts.write(&job()));
    assert_eq!(JobAttempts::of(&message), attempts);
    assert_eq!(
        attempts.message_with_delivery_count(message).properties().user_properties,
        [("x-delivery-count", "103")]
    );
}

#[test]
fn a_job_that_ends_connections_waits_until_another_has_passed() {
    let mut stand = Stand::new(1);
    stand.ledger.handle_retry_scheduled(
        JobAwaitingRetry { place: 1, bytes: 1, node: None, is_denied: false },
        Duration::ZERO,
        true,
        stand.now,
    );
    stand.offer([2], JobAttempts::default());
    stand.sent_after(60_000);
    stand.ledger.handle_backlog(true, stand.now);
    assert!(stand.ledger.poll_retry(stand.now).is_none());
    stand.acknowledge(0);
    assert_eq!(stand.reports().done, [2]);
    assert_eq!(stand.ledger.poll_retry(stand.now).map(|job| job.place), Some(1));
}
