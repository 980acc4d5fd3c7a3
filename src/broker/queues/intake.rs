//! Takes jobs in: those of this node's publishers, and those that other nodes send for its workers.

use std::sync::Arc;

use rumormq_mqtt::codec::packet::QoS;
use rumormq_mqtt::message::{DeliveryTokenOrigin, JobLeaseId, Message, SharedDeliveryOutcome};
use rumormq_mqtt::topic::SubscriptionFilter;
use rumormq_router::ShareGroup;
use rumormq_wire::forward::ForwardedGroupDelivery;

use super::JobQueues;
use super::attempts::JobAttempts;
use super::inbox::JobAwaitingWorker;
use crate::broker::client::{Subscriber, WaitingSenderKind};
use crate::broker::context::FlushAndMetricsBatch;

impl JobQueues {
    /// Appends a job with QoS 1 or 2. Its publisher is answered when the job is done or stored, whichever is first.
    pub(crate) fn append(
        &self,
        group: &ShareGroup<Subscriber>,
        message: Arc<Message>,
        key: u64,
        batch: &mut FlushAndMetricsBatch,
    ) {
        let Some(cluster) = self.context.cluster() else { return };
        // Only a QoS 1 job may stay unsaved while its publisher waits for a worker. The packet identifier of a QoS 2
        // publish must not be saved without its job.
        let is_awaited = batch.waiter == Some(WaitingSenderKind::Publisher)
            && message.qos == QoS::AtLeastOnce
            && self.storage.gate.is_on();
        let (job, dropped) =
            cluster.shared.append_job(&group.share, JobAttempts::clear(message), key, is_awaited);
        if dropped > 0 {
            self.context.metrics.messages_dropped.with_label_values(&["shared_buffer_full"]).inc_by(dropped);
        }
        if job.has_sealed {
            self.storage.delay_ack_if_disk_congested(batch);
        }
        let has_workers =
            !group.connected.is_empty() || group.peers().iter().any(|it| it.members.connected > 0);
        match batch.note_job(&self.storage.gate, has_workers && !job.is_far_back) {
            Some(turn) => self.mailbox.post_publisher_awaits_job(&group.share, job.place, turn),
            None => self.note_jobs_available(&group.share),
        }
    }

    /// Handles a job that another node sends for the workers of this one.
    pub(crate) fn handle_forward(
        &self,
        &ForwardedGroupDelivery { filter: name, key, copy, .. }: &ForwardedGroupDelivery<'_>,
        message: Arc<Message>,
        origin: Arc<dyn DeliveryTokenOrigin>,
        batch: &mut FlushAndMetricsBatch,
    ) {
        if let Some(lease) = JobLeaseId::of_copy(copy) {
            return self
                .mailbox
                .post_offer(name, JobAwaitingWorker::new(origin, lease, message, key, batch.now));
        }
        // A job forwarded by release 0.1.1 has no lease: its origin gives it up. So this node stores the job in its own
        // queue.
        let Ok(share) = SubscriptionFilter::of_queue(name) else { return };
        self.append(&self.group(&share), message, key, batch);
        self.storage.when_stored(Box::new(move || origin.report(copy, SharedDeliveryOutcome::Consumed)));
    }
}
