//! Handles UNSUBSCRIBE.

use std::sync::Arc;
use std::time::Instant;

use crate::broker::batch::{Batch, CHANGES_A_TURN};
use crate::broker::client::Client;
use crate::broker::publish::Subscriber;
use crate::broker::{Broker, Routing};
use crate::codec::packet::{Packet, PacketId, Properties, ReasonCode, ReasonCodes};
use crate::topic::SubscriptionFilter;

/// An UNSUBSCRIBE, as far as its filters are handled.
pub(crate) struct Unsubscribed {
    pub(super) client: Arc<Client>,
    pub(super) epoch: u64,
    pub(super) packet_id: PacketId,
    pub(super) reasons: Vec<ReasonCode>,
}

impl Broker {
    /// Handles the next `filters`. Returns `unsubscribed` if some are left, and sends UNSUBACK otherwise.
    pub(super) fn remove_subscriptions(
        &self,
        mut unsubscribed: Unsubscribed,
        filters: &mut impl ExactSizeIterator<Item: AsRef<str>>,
        batch: &mut Batch,
    ) -> Option<Unsubscribed> {
        let (client, now) = (&unsubscribed.client, batch.now);
        let changing = client.change_subscriptions();
        if client.lock().epoch != unsubscribed.epoch {
            return None;
        }
        let mut removed = Vec::new();
        for text in filters.take(CHANGES_A_TURN) {
            batch.count_change();
            let result = self.routing.unsubscribe_one(client, text.as_ref(), now);
            unsubscribed.reasons.push(result.as_ref().map_or_else(|reason| *reason, |_| ReasonCode::Success));
            removed.extend(result);
        }
        self.routing.remove_interest(&removed, now);
        drop(changing);
        self.announce_subscriptions(client, &removed, now);
        if filters.len() > 0 {
            return Some(unsubscribed);
        }
        let Unsubscribed { client, epoch, packet_id, reasons } = unsubscribed;
        let answer = ReasonCodes { packet_id, reasons, properties: Properties::NONE };
        let mut state = client.lock();
        if state.epoch == epoch && state.session.send(&Packet::UnsubAck(answer)) {
            self.context.metrics.packets_out.unsuback.inc();
        }
        None
    }
}

impl Routing {
    /// Removes a subscription from the session and the router, and returns its filter.
    fn unsubscribe_one(
        &self,
        client: &Arc<Client>,
        text: &str,
        now: Instant,
    ) -> Result<SubscriptionFilter, ReasonCode> {
        let (filter, _) = self.requested_filter(client, text)?;
        self.remove_subscription(client, &filter, now).map(|()| filter)
    }

    /// Like [`Routing::unsubscribe_one`], for a filter as the session has it.
    pub(crate) fn remove_subscription(
        &self,
        client: &Arc<Client>,
        filter: &SubscriptionFilter,
        now: Instant,
    ) -> Result<(), ReasonCode> {
        let mut state = client.lock();
        if filter.share.is_none() {
            state.record.owed_retained.forget(&filter.filter);
            state.session.forget_filter(filter.filter.as_str());
        }
        let former = state.record.subscriptions.remove(filter);
        if state.session.expects_stale_session() {
            state.record.lineage.note_unsubscribed(filter);
        }
        state.note_record_unsaved();
        drop(state);
        former.ok_or(ReasonCode::NoSubscriptionExisted)?;
        self.unroute(filter, &Subscriber(client.clone()));
        self.release_exclusive(filter, client, now);
        Ok(())
    }

    /// Tells the cluster that local subscribers of these filters are gone.
    pub(crate) fn remove_interest<'a>(
        &self,
        filters: impl IntoIterator<Item = &'a SubscriptionFilter>,
        now: Instant,
    ) {
        if let Some(cluster) = self.context.cluster.get() {
            cluster.remove_interest(filters, now);
        }
    }
}
