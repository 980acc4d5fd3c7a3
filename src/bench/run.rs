//! Performs a run, from the first connection to the last message.

use std::future::Future;
use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_machine::spawn_in;
use tokio::sync::{Semaphore, watch};
use tokio::task::JoinSet;
use tokio::time::{MissedTickBehavior, interval, sleep_until};

use super::connection::{BenchClientError, BenchConnection};
use super::histogram::Histogram;
use super::plan::{BenchPlan, BenchTopology};
use super::publisher::{BenchPublisher, PublisherProgress};
use super::report::{BenchReport, LatencyPercentiles, ReportCounts};
use super::stamp::MonotonicUnixClock;
use super::subscriber::BenchSubscriber;
use super::tally::{ReceivedTotals, SubscriberTally};

/// How often progress is reported.
const PROGRESS_EVERY: Duration = Duration::from_secs(1);
/// How often it is checked whether all messages have arrived.
const COMPLETION_CHECK_EVERY: Duration = Duration::from_millis(10);
/// Most filters in one SUBSCRIBE.
const FILTERS_PER_SUBSCRIBE_MAX: usize = 1000;

/// The progress of a run.
#[derive(Clone, Debug, Default)]
pub struct BenchProgress {
    /// Time since publishing began.
    pub elapsed: Duration,
    /// Open connections.
    pub connections: u64,
    /// Messages sent since the last report.
    pub published: u64,
    /// Messages received since the last report.
    pub received: u64,
    /// Delivery times of these messages.
    pub latency: LatencyPercentiles,
    /// Deliveries that have not arrived yet.
    pub outstanding: u64,
}

/// Performs a run until it is complete or `stop` is ready. `tell` gets the progress every second.
///
/// # Errors
/// A client cannot connect or subscribe, so there is nothing to measure. With [`BenchTopology::Idle`], such clients are counted
/// instead.
pub async fn run(
    plan: BenchPlan,
    stop: impl Future<Output = ()>,
    mut tell: impl FnMut(&BenchProgress),
) -> Result<BenchReport, BenchClientError> {
    let mut stop = pin!(stop);
    let plan = Arc::new(plan);
    let mut run = BenchRun::new(&plan);
    let connected = {
        let connecting = run.connect(&plan, &mut tell);
        tokio::select! {
            connected = connecting => Some(connected?),
            () = &mut stop => None,
        }
    };
    if let Some(clients) = connected {
        run.publish(&plan, clients, stop, &mut tell).await?;
    }
    Ok(run.report(&plan))
}

/// The connected clients, by number.
#[derive(Default)]
struct BenchClients {
    publishers: Vec<BenchConnection>,
    subscribers: Vec<BenchConnection>,
}

struct BenchRun {
    flows: Arc<Vec<Arc<PublisherProgress>>>,
    tallies: Vec<Arc<Mutex<SubscriberTally>>>,
    counts: ReportCounts,
    before: (ReceivedTotals, Histogram, u64),
}

#[derive(Clone, Copy)]
enum BenchRole {
    Publisher,
    Subscriber,
}

impl BenchRun {
    fn new(plan: &BenchPlan) -> BenchRun {
        let publishers =
            if plan.receivers() > 0 || plan.shape == BenchTopology::Publish { plan.publishers } else { 0 };
        let tally = |subscriber| match plan.shape {
            BenchTopology::Pairs | BenchTopology::Fleet => {
                SubscriberTally::new(plan.run, subscriber as u32, 1)
            }
            BenchTopology::Subscribe => SubscriberTally::for_external_publishers(),
            BenchTopology::FanOut | BenchTopology::Share | BenchTopology::Publish | BenchTopology::Idle => {
                SubscriberTally::new(plan.run, 0, plan.publishers)
            }
        };
        BenchRun {
            flows: Arc::new((0..publishers).map(|_| Arc::new(PublisherProgress::default())).collect()),
            tallies: (0..subscribers(plan))
                .map(|subscriber| Arc::new(Mutex::new(tally(subscriber))))
                .collect(),
            counts: ReportCounts::default(),
            before: (ReceivedTotals::default(), Histogram::default(), 0),
        }
    }

    // ---- Connecting ----

    /// Opens all connections. The subscribers connect and subscribe first.
    async fn connect(
        &mut self,
        plan: &Arc<BenchPlan>,
        tell: &mut impl FnMut(&BenchProgress),
    ) -> Result<BenchClients, BenchClientError> {
        let began = Instant::now();
        let mut clients = BenchClients::default();
        let publishers = if plan.shape == BenchTopology::Subscribe { 0 } else { plan.publishers };
        for (role, count) in [(BenchRole::Subscriber, subscribers(plan)), (BenchRole::Publisher, publishers)]
        {
            let connections = self.connect_all(plan, role, count, tell).await?;
            match role {
                BenchRole::Publisher => clients.publishers = connections,
                BenchRole::Subscriber => clients.subscribers = connections,
            }
        }
        self.counts.connecting = began.elapsed();
        Ok(clients)
    }

    async fn connect_all(
        &mut self,
        plan: &Arc<BenchPlan>,
        role: BenchRole,
        count: usize,
        tell: &mut impl FnMut(&BenchProgress),
    ) -> Result<Vec<BenchConnection>, BenchClientError> {
        let room = Arc::new(Semaphore::new(plan.connecting));
        let mut opening = JoinSet::new();
        for number in 0..count {
            let (plan, room) = (plan.clone(), room.clone());
            spawn_in(&mut opening, async move {
                let _permit = room.acquire().await;
                let began = Instant::now();
                let opened = open(&plan, role, number).await;
                (number, began.elapsed(), opened)
            });
        }
        let mut opened: Vec<(usize, BenchConnection)> = Vec::with_capacity(count);
        let mut ticks = interval(PROGRESS_EVERY);
        ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        ticks.reset();
        loop {
            let joined = tokio::select! {
                joined = opening.join_next() => joined,
                _ = ticks.tick() => {
                    tell(&BenchProgress { connections: self.counts.connections, ..BenchProgress::default() });
                    continue;
                }
            };
            let Some(joined) = joined else { break };
            let (number, took, connection) = joined.map_err(|error| BenchClientError::Lost(error.into()))?;
            match connection {
                Ok(connection) => {
                    self.counts.connections += 1;
                    self.counts.connect.record(took);
                    opened.push((number, connection));
                }
                Err(error) if plan.shape == BenchTopology::Idle => self.counts.failed.push(error.to_string()),
                Err(error) => return Err(error),
            }
        }
        opened.sort_unstable_by_key(|(number, _)| *number);
        Ok(opened.into_iter().map(|(_, connection)| connection).collect())
    }

    // ---- Publishing ----

    async fn publish(
        &mut self,
        plan: &Arc<BenchPlan>,
        clients: BenchClients,
        mut stop: std::pin::Pin<&mut impl Future<Output = ()>>,
        tell: &mut impl FnMut(&BenchProgress),
    ) -> Result<(), BenchClientError> {
        let clock = MonotonicUnixClock::start();
        let (stop_publishing, stopping) = watch::channel(false);
        let (end_all, ending) = watch::channel(false);
        let (mut publishing, mut receiving) = (JoinSet::new(), JoinSet::new());
        for (connection, tally) in clients.subscribers.into_iter().zip(&self.tallies) {
            let subscriber = BenchSubscriber::new(plan, connection, tally.clone(), self.flows.clone(), clock);
            spawn_in(&mut receiving, subscriber.run(ending.clone()));
        }
        let start = Instant::now();
        for (number, connection) in clients.publishers.into_iter().enumerate() {
            match self.flows.get(number) {
                Some(flow) => {
                    let publisher = BenchPublisher::new(plan, number, connection, flow.clone(), clock)?;
                    spawn_in(&mut publishing, publisher.run(start, stopping.clone()));
                }
                None => {
                    spawn_in(&mut receiving, keep_open_until_end(connection, ending.clone()));
                }
            }
        }
        let mut ticks = interval(PROGRESS_EVERY);
        ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        ticks.reset();
        let mut looks = interval(COMPLETION_CHECK_EVERY);
        looks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        let end = sleep_until((start + plan.duration).into());
        let mut end = pin!(end);
        let mut stopped = false;
        // When publishing ended. Without publishers, when the time was over.
        let mut finished: Option<Instant> = None;
        let (mut received, mut last_news) = (0, start);
        loop {
            tokio::select! {
                Some(ended) = publishing.join_next() => self.note_client_ended(ended),
                Some(ended) = receiving.join_next() => self.note_client_ended(ended),
                () = &mut stop, if !stopped => {
                    stopped = true;
                    let _ = stop_publishing.send(true);
                }
                () = &mut end, if !stopped => stopped = true,
                _ = ticks.tick() => self.emit_progress(plan, start, publishing.len() + receiving.len(), tell),
                _ = looks.tick() => {}
            }
            let now = Instant::now();
            let total = self.received();
            if total > received {
                (received, last_news) = (total, now);
            }
            let has_published = publishing.is_empty() && (stopped || !self.flows.is_empty());
            if has_published && finished.is_none() {
                finished = Some(now);
                self.counts.publishing = now - start;
            }
            let Some(finished) = finished else { continue };
            let silent_since = last_news.max(finished);
            if received >= self.expected_deliveries(plan)
                || receiving.is_empty()
                || now - silent_since >= plan.patience
            {
                break;
            }
        }
        // Everything has arrived. Wait for duplicates and misdirected messages, which may follow.
        if !self.tallies.is_empty() && received > 0 {
            tokio::time::sleep(10 * COMPLETION_CHECK_EVERY).await;
        }
        self.counts.receiving = last_news - start;
        let _ = end_all.send(true);
        while let Some(ended) = receiving.join_next().await {
            self.note_client_ended(ended);
        }
        Ok(())
    }

    fn note_client_ended(&mut self, ended: Result<Result<(), BenchClientError>, tokio::task::JoinError>) {
        match ended {
            Ok(Ok(())) => {}
            Ok(Err(error)) => self.counts.lost.push(error.to_string()),
            Err(error) => self.counts.lost.push(error.to_string()),
        }
    }

    // ---- Counting ----

    fn sent(&self) -> u64 {
        self.flows.iter().map(|flow| flow.sent.load(Ordering::Relaxed)).sum()
    }

    /// Returns the number of received messages, without repeated ones.
    fn received(&self) -> u64 {
        match self.flows.is_empty() {
            false => self.flows.iter().map(|flow| flow.delivered.load(Ordering::Relaxed)).sum(),
            true => self.tallies.iter().map(|tally| tally.lock().received()).sum(),
        }
    }

    /// Returns the number of deliveries that the sent messages need.
    fn expected_deliveries(&self, plan: &BenchPlan) -> u64 {
        let refused: u64 = self.flows.iter().map(|flow| flow.refused.load(Ordering::Relaxed)).sum();
        (self.sent() - refused) * plan.receivers() as u64
    }

    fn subscriber_totals(&self) -> (ReceivedTotals, Histogram) {
        let (mut sums, mut latency) = (ReceivedTotals::default(), Histogram::default());
        for tally in &self.tallies {
            tally.lock().add_to(&mut sums, &mut latency);
        }
        (sums, latency)
    }

    fn emit_progress(
        &mut self,
        plan: &BenchPlan,
        start: Instant,
        connections: usize,
        tell: &mut impl FnMut(&BenchProgress),
    ) {
        let (sums, latency) = self.subscriber_totals();
        let sent = self.sent();
        tell(&BenchProgress {
            elapsed: start.elapsed(),
            connections: connections as u64,
            published: sent - self.before.2,
            received: sums.received - self.before.0.received,
            latency: LatencyPercentiles::from(&latency.since(&self.before.1)),
            outstanding: self.expected_deliveries(plan).saturating_sub(sums.received),
        });
        self.before = (sums, latency, sent);
    }

    fn report(mut self, plan: &BenchPlan) -> BenchReport {
        let counts = &mut self.counts;
        for flow in self.flows.iter() {
            counts.sent += flow.sent.load(Ordering::Relaxed);
            counts.acknowledged += flow.acknowledged.load(Ordering::Relaxed);
            counts.refused += flow.refused.load(Ordering::Relaxed);
            counts.acknowledgement.add(&flow.latency.lock());
        }
        for tally in &self.tallies {
            tally.lock().add_to(&mut counts.sums, &mut counts.latency);
        }
        BenchReport::new(plan, counts)
    }
}

fn subscribers(plan: &BenchPlan) -> usize {
    match plan.shape {
        BenchTopology::Pairs | BenchTopology::Fleet => plan.publishers,
        BenchTopology::FanOut | BenchTopology::Share | BenchTopology::Subscribe => plan.subscribers,
        BenchTopology::Publish | BenchTopology::Idle => 0,
    }
}

async fn open(plan: &BenchPlan, role: BenchRole, number: usize) -> Result<BenchConnection, BenchClientError> {
    let (addresses, name) = match role {
        BenchRole::Publisher => (&plan.publish_at, "publisher"),
        BenchRole::Subscriber => (&plan.subscribe_at, "subscriber"),
    };
    let address = &addresses[number % addresses.len()];
    let idle = plan.shape == BenchTopology::Idle;
    let mut connection = BenchConnection::open(plan, address, &plan.client_id(name, number), idle).await?;
    if matches!(role, BenchRole::Subscriber) {
        for filters in plan.filters_of(number).chunks(FILTERS_PER_SUBSCRIBE_MAX) {
            connection.subscribe(filters, plan.qos).await?;
        }
    }
    Ok(connection)
}

/// Keeps a connection open until `end` changes.
async fn keep_open_until_end(
    mut connection: BenchConnection,
    mut end: watch::Receiver<bool>,
) -> Result<(), BenchClientError> {
    loop {
        tokio::select! {
            did = connection.progress() => if did? {
                connection.handle_input(|_, _| Ok(()))?;
            },
            _ = end.changed() => break,
        }
    }
    connection.close().await;
    Ok(())
}
