//! Gives the publishes that other nodes forward to the sessions of this node.

use std::sync::{Arc, Weak};
use std::time::Instant;

use rumormq_gossip::Stamp;

use super::subscriber::Subscriber;
use crate::broker::Broker;
use crate::broker::batch::Batch;
use crate::broker::client::{Waiter, WaiterKind};
use crate::cluster::forward::wire::Addressees;
use crate::cluster::host::{Inbound, Receipt};
use crate::machine::clock;
use crate::message::{ApplicationMessage, PublishId, TokenOrigin};
use crate::router::MatchCache;

/// Handles the forwards of one link.
pub struct LinkInbound {
    broker: Weak<Broker>,
    origin: Arc<dyn TokenOrigin>,
    matches: MatchCache<Subscriber>,
    batch: Batch,
}

impl Inbound for LinkInbound {
    fn begin(&mut self, now: Instant) {
        self.batch.begin_turn(now);
    }

    fn deliver(
        &mut self,
        publish: PublishId,
        application: &ApplicationMessage<'_>,
        retained: Option<Stamp>,
        addressees: Addressees<'_>,
    ) -> bool {
        let Some(broker) = self.broker.upgrade() else { return true };
        if let Some(stamp) = retained {
            broker.retained.retain_ahead(application, stamp, self.batch.now);
        }
        self.batch.sequence = addressees.sequence;
        let matches = self.matches.look_up(&broker.router, application.topic);
        let traced = broker.context.tracer.is_on_topics().then(|| {
            broker.context.trace_forwarded(application, self.origin.replica().name.as_str(), &self.batch)
        });
        if addressees.plain {
            broker.deliver(application, Some(publish), matches, &mut self.batch);
        }
        let mut stays = true;
        for share in addressees.shares {
            stays &=
                broker.deliver_share(application, publish, matches, share, &self.origin, &mut self.batch);
        }
        if let Some(traced) = traced {
            broker.context.trace_routed(&traced, application.topic, matches, false, &self.batch);
        }
        stays
    }

    fn defer_receipts(&mut self) {
        self.batch.waiter = Some(WaiterKind::Origin);
    }

    fn hold_receipt(&mut self, receipt: &mut dyn FnMut() -> Receipt) {
        if let Some(turn) = self.batch.turn_without_waiter() {
            turn.set_waiter(Waiter::Origin(receipt()));
        }
    }

    fn finish(&mut self) {
        self.batch.flush();
        if let Some(broker) = self.broker.upgrade() {
            self.batch.report(&broker.context.metrics);
        }
        self.batch.end_turn();
    }

    fn expect_late(&mut self) {
        self.batch.notes_crowd = true;
    }

    fn crowd(&mut self) -> usize {
        let mut waiting = 0;
        self.batch.crowd.retain(|client| {
            let state = client.lock();

            let is_limited = state.attachment.is_some() && state.session.has_queue_limit();
            let queued = if is_limited { state.session.queued() } else { 0 };
            waiting += queued;
            queued > 0
        });
        let is_congested = self.broker.upgrade().is_some_and(|broker| broker.context.blocks.is_congested());
        waiting + usize::from(is_congested)
    }
}

impl LinkInbound {
    /// Creates the handler for a link to `origin`.
    pub fn new(broker: Weak<Broker>, origin: Arc<dyn TokenOrigin>) -> LinkInbound {
        LinkInbound {
            broker,
            origin,
            matches: MatchCache::new(None, MatchCache::<Subscriber>::DEFAULT_CAPACITY_BYTES),
            batch: Batch::between_turns(clock::now()),
        }
    }
}
