//! Gives the publishes that other nodes forward to the sessions of this node.

use std::sync::{Arc, Weak};
use std::time::Instant;

use rumormq_gossip::Stamp;

use super::subscriber::Subscriber;
use crate::broker::Broker;
use crate::broker::batch::Batch;
use crate::broker::client::{Waiter, WaiterKind};
use crate::cluster::forward::wire::{Addressed, Addressees};
use crate::cluster::host::{Inbound, Receipt};
use crate::machine::clock;
use crate::message::{ApplicationMessage, PublishId, TokenOrigin};
use crate::router::MatchCache;
use crate::session::Session;
use crate::session::pending_replays::{MessageSource, NotNeeded};

/// Handles the forwards of one link.
pub struct LinkInbound {
    broker: Weak<Broker>,
    origin: Arc<dyn TokenOrigin>,
    matches: MatchCache<Subscriber>,
    batch: Batch,
    /// By client identifier, the records of former owners that sessions do not need any more.
    not_needed: Vec<(Box<str>, Vec<NotNeeded>)>,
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
    ) {
        let Some(broker) = self.broker.upgrade() else { return };
        if let Some(stamp) = retained {
            broker.retained.retain_ahead(application, stamp, self.batch.now);
        }
        if let Some(one) = addressees.one {
            return self.deliver_to_one(&broker, publish, application, one);
        }
        let matches = self.matches.look_up(&broker.router, application.topic);
        let traced = broker.context.tracer.is_on_topics().then(|| {
            broker.context.trace_forwarded(application, self.origin.replica().name.as_str(), &self.batch)
        });
        if addressees.plain {
            broker.deliver(application, Some(publish), matches, &mut self.batch);
        }
        for share in addressees.shares {
            broker.deliver_share(application, publish, matches, share, &self.origin, &mut self.batch);
        }
        if let Some(traced) = traced {
            broker.context.trace_routed(&traced, application.topic, matches, false, &self.batch);
        }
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
            for (client, not_needed) in self.not_needed.drain(..) {
                if let Some(cluster) = broker.context.cluster.get() {
                    cluster.tell_not_needed(&client, not_needed);
                }
            }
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
            let waiting_for = |session: &Session| session.queued() + session.held();
            let is_limited = state.attachment.is_some() && state.session.has_queue_limit();
            let queued = if is_limited { waiting_for(&state.session) } else { 0 };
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
            not_needed: Vec::new(),
        }
    }

    /// Delivers a message to a session that has moved, if it is on this node.
    fn deliver_to_one(
        &mut self,
        broker: &Broker,
        publish: PublishId,
        application: &ApplicationMessage<'_>,
        one: Addressed<'_>,
    ) {
        let Addressed { client, request, is_end } = one;
        if is_end {
            let not_needed = broker.sessions.cover(client, publish.origin, Some(request));
            return self.not_needed.push((client.into(), not_needed));
        }
        let message = Arc::new(application.to_message().named(Some(publish)));
        broker.deliver_late(client, &message, MessageSource::Replay(request), &mut self.batch);
    }
}
