//! Gives the publishes that other nodes forward to the sessions of this node.

use std::sync::{Arc, Weak};
use std::time::Instant;

use rumormq_gossip::Stamp;
use rumormq_machine::clock;
use rumormq_mqtt::message::{ApplicationMessage, DeliveryTokenOrigin, PublishId};
use rumormq_router::MatchCache;
use rumormq_stream::Receipt;
use rumormq_wire::forward::ForwardRecipients;

use super::PublishPipeline;
use crate::broker::client::{SenderAwaitingAck, Subscriber, WaitingSenderKind};
use crate::broker::context::FlushAndMetricsBatch;
use crate::broker::delivery::PublishArrivalPath;
use crate::cluster::host::{ForwardCopy, InboundForwardHandler};

/// Delivers the publishes that another node forwards over one link.
pub struct ForwardedPublishReceiver {
    publishing: Weak<PublishPipeline>,
    origin: Arc<dyn DeliveryTokenOrigin>,
    matches: MatchCache<Subscriber>,
    batch: FlushAndMetricsBatch,
}

impl InboundForwardHandler for ForwardedPublishReceiver {
    fn begin(&mut self, now: Instant) {
        self.batch.begin_turn(now);
    }

    fn deliver(
        &mut self,
        publish: PublishId,
        application: &ApplicationMessage<'_>,
        retained: Option<Stamp>,
        (addressees, copy): (ForwardRecipients<'_>, ForwardCopy),
    ) -> bool {
        let Some(publishing) = self.publishing.upgrade() else { return true };
        let delivered_before = (copy == ForwardCopy::Again).then(|| self.batch.outcome());
        let retained = retained.map(|stamp| {
            let [own, others] = publishing.retained.publishes();
            if copy != ForwardCopy::Again {
                publishing.retained.retain_before_replication(application, stamp, self.batch.now);
            }
            (stamp, [own, others + 1])
        });
        self.batch.sequence = addressees.sequence;
        let matches = self.matches.look_up(&publishing.router, application.topic);
        let traced = publishing.context.tracer.is_tracing_topics().then(|| {
            publishing.context.trace_forwarded(
                application,
                self.origin.incarnation_id().name.as_str(),
                &self.batch,
            )
        });
        if addressees.plain {
            let path = match copy {
                ForwardCopy::Ahead => PublishArrivalPath::Ahead,
                ForwardCopy::Only | ForwardCopy::Again => PublishArrivalPath::Forwarded,
            };
            publishing.delivery.deliver(application, (Some(publish), path), matches, &mut self.batch);
        }
        // After an early copy, only the sessions that have declined it can get an outdated message.
        if let Some((stamp, counts)) = retained
            && delivered_before
                .map_or_else(|| counts != publishing.retained.publishes(), |it| it != self.batch.outcome())
        {
            publishing.retained.handle_concurrent_publish(application, stamp, self.batch.now);
        }
        let mut stays = true;
        for share in addressees.shares {
            stays &= publishing.shares.deliver_forwarded_to_member(
                application,
                publish,
                matches,
                share,
                &self.origin,
                &mut self.batch,
            );
        }
        if let Some(traced) = traced {
            publishing.context.trace_routed(&traced, application.topic, matches, false, &self.batch);
        }
        stays
    }

    fn defer_receipts(&mut self) {
        self.batch.waiter = Some(WaitingSenderKind::Origin);
    }

    fn hold_receipt(&mut self, receipt: &mut dyn FnMut() -> Receipt) {
        if let Some(turn) = self.batch.burst_without_waiter() {
            turn.set_waiter(SenderAwaitingAck::Origin(receipt()));
        }
    }

    fn finish(&mut self) {
        self.batch.flush();
        if let Some(publishing) = self.publishing.upgrade() {
            self.batch.report(&publishing.context.metrics);
        }
        self.batch.end_turn();
    }

    fn begin_delayed_burst(&mut self) {
        self.batch.notes_crowd = true;
    }

    fn queued_after_burst(&mut self) -> usize {
        let mut waiting = 0;
        self.batch.crowd.retain(|client| {
            let state = client.lock();

            let is_limited = state.attachment.is_some() && state.session.has_queue_limit();
            let queued = if is_limited { state.session.queued() } else { 0 };
            waiting += queued;
            queued > 0
        });
        let is_congested =
            self.publishing.upgrade().is_some_and(|publishing| publishing.context.blocks.is_congested());
        waiting + usize::from(is_congested)
    }
}

impl ForwardedPublishReceiver {
    /// Creates the handler for a link to `origin`.
    pub fn new(
        publishing: Weak<PublishPipeline>,
        origin: Arc<dyn DeliveryTokenOrigin>,
    ) -> ForwardedPublishReceiver {
        ForwardedPublishReceiver {
            publishing,
            origin,
            matches: MatchCache::new(None, MatchCache::<Subscriber>::DEFAULT_CAPACITY_BYTES),
            batch: FlushAndMetricsBatch::new_inactive(clock::now()),
        }
    }
}
