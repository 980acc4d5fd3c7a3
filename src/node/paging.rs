//! The tasks that bring backlogs from the disk to their receivers.

use std::sync::Arc;
use std::time::Duration;

use rumormq_machine::{clock, spawn_in};
use rumormq_mqtt::topic::SubscriptionFilter;
use rumormq_storage::backlog::MessageRun;
use tokio::task::JoinSet;

use crate::broker::Broker;
use crate::cluster::Cluster;

/// The time between two offers of all backlogs of groups, which finds members that have come within reach.
const GROUP_BACKLOG_OFFER_EVERY: Duration = Duration::from_millis(100);

/// Reads the runs that clients wait for.
pub(super) async fn load_awaited_backlog_runs(broker: Arc<Broker>) {
    let mut loads = JoinSet::new();
    loop {
        for (client, run) in broker.context.loads.next().await {
            let broker = broker.clone();
            spawn_in(&mut loads, async move {
                let loaded = broker.context.blocks.load(run).await;
                client.upgrade().inspect(|client| broker.delivery.handle_loaded(client, &loaded));
            });
        }
        while loads.try_join_next().is_some() {}
    }
}

/// Gives the backlogs of shared subscriptions to their members.
pub(super) async fn dispatch_group_backlogs(broker: Arc<Broker>, cluster: Arc<Cluster>) {
    let (shared, mut loads, mut next_review) = (&cluster.shared, JoinSet::new(), clock::now());
    loop {
        match shared.has_backlogs() {
            true => _ = tokio::time::timeout_at(clock::timer(next_review), shared.changed()).await,
            false => shared.changed().await,
        }
        let (mut due, began) = (shared.take_due(), clock::now());
        if began >= next_review {
            shared.with_backlogs(|it| due.extend(it.backlogs().map(|(share, _)| share.clone())));
        }
        for share in due {
            if let Some(run) = broker.shares.dispatch_backlog(&share, clock::now()) {
                spawn_in(&mut loads, load_group_backlog_run(broker.clone(), share, run));
            }
            tokio::task::consume_budget().await;
        }
        if began >= next_review {
            // With many groups, the review may take a tenth of all time.
            next_review = clock::now() + GROUP_BACKLOG_OFFER_EVERY.max(10 * clock::since(began));
        }
        while loads.try_join_next().is_some() {}
        tokio::task::yield_now().await;
    }
}

/// Gives the jobs of queues to their workers.
pub(super) async fn dispatch_queue_jobs(broker: Arc<Broker>, cluster: Arc<Cluster>) {
    let mut loads = JoinSet::new();
    loop {
        broker.queues.changed().await;
        // The tasks that are ready add their input first, so that a worker gets many jobs with one write.
        tokio::task::yield_now().await;
        for (share, run) in broker.queues.serve(&cluster, clock::now()) {
            spawn_in(&mut loads, load_group_backlog_run(broker.clone(), share, run));
        }
        while loads.try_join_next().is_some() {}
    }
}

async fn load_group_backlog_run(broker: Arc<Broker>, share: Arc<SubscriptionFilter>, run: MessageRun) {
    broker.context.handle_group_loaded(&share, &broker.context.blocks.load(run).await);
}
