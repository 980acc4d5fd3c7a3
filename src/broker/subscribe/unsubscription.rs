//! Ends subscriptions: for UNSUBSCRIBE, and without a request of the client.

use std::collections::HashSet;
use std::sync::Arc;
use std::time::Instant;

use parking_lot::MutexGuard;
use rumormq_access::edge::edge_name;
use rumormq_access::lane::EdgePriorityLane;
use rumormq_mqtt::codec::packet::{Packet, PacketId, Properties, ReasonCode, ReasonCodes};
use rumormq_mqtt::topic::SubscriptionFilter;

use super::SubscriptionManager;
use super::declared::reads_queue_by_other_prefix;
use crate::broker::client::{BrokerCloseReason, Client};
use crate::broker::context::{FlushAndMetricsBatch, STATE_CHANGES_BEFORE_YIELD};
use crate::broker::naming::priority_lane_of_client;

/// The results of an UNSUBSCRIBE's filters so far.
pub(crate) struct UnsubscribeProgress {
    pub(super) client: Arc<Client>,
    pub(super) epoch: u64,
    pub(super) packet_id: PacketId,
    pub(super) reasons: Vec<ReasonCode>,
}

impl SubscriptionManager {
    /// Handles the next `filters`. Returns `unsubscribed` if some are left, and sends UNSUBACK otherwise.
    pub(super) fn remove_subscriptions(
        &self,
        mut unsubscribed: UnsubscribeProgress,
        filters: &mut impl ExactSizeIterator<Item: AsRef<str>>,
        batch: &mut FlushAndMetricsBatch,
    ) -> Option<UnsubscribeProgress> {
        let (client, now) = (&unsubscribed.client, batch.now);
        let changing = client.lock_subscription_changes();
        if client.lock().epoch != unsubscribed.epoch {
            return None;
        }
        let mut removed = Vec::new();
        for text in filters.take(STATE_CHANGES_BEFORE_YIELD) {
            batch.count_change();
            let result =
                self.routing.resolve_requested_filter(client, text.as_ref()).and_then(|(filter, _)| {
                    match edge_name(client.id()).and(priority_lane_of_client(client.id())) {
                        // The hub manages the subscriptions of an edge node's ordinary session.
                        Some(EdgePriorityLane::Ordinary) => return Err(ReasonCode::NotAuthorized),
                        // Other nodes still replay messages that need the subscription. The edge node will retry.
                        Some(EdgePriorityLane::Urgent) if client.lock().session.positions().is_some() => {
                            return Err(ReasonCode::ImplementationSpecificError);
                        }
                        _ => {}
                    }
                    if reads_queue_by_other_prefix(client, &filter, text.as_ref()) {
                        return Err(ReasonCode::NoSubscriptionExisted);
                    }
                    self.routing.unsubscribe_and_log_for_merge(client, &filter, now).map(|()| filter)
                });
            unsubscribed.reasons.push(result.as_ref().map_or_else(|reason| *reason, |_| ReasonCode::Success));
            removed.extend(result);
        }
        self.routing.remove_interest(&removed, now);
        drop(changing);
        self.system.announce_subscriptions(client, &removed, now);
        if filters.len() > 0 {
            return Some(unsubscribed);
        }
        let UnsubscribeProgress { client, epoch, packet_id, reasons } = unsubscribed;
        let answer = ReasonCodes { packet_id, reasons, properties: Properties::NONE };
        let mut state = client.lock();
        if state.epoch == epoch && state.session.send(&Packet::UnsubAck(answer)) {
            self.context.metrics.packets_out.unsuback.inc();
        }
        None
    }

    /// Ends subscriptions without a request of the client, and returns those that it had. With `close`, its connection
    /// is closed, because there is no other way to tell it. `changing` is its lock for subscriptions.
    pub(crate) fn end_subscriptions(
        &self,
        client: &Arc<Client>,
        mut filters: Vec<SubscriptionFilter>,
        changing: MutexGuard<'_, ()>,
        close: Option<BrokerCloseReason>,
        now: Instant,
    ) -> Vec<SubscriptionFilter> {
        filters.retain(|filter| self.routing.unsubscribe_and_log_for_merge(client, filter, now).is_ok());
        if filters.is_empty() {
            return filters;
        }
        self.routing.remove_interest(&filters, now);
        drop(changing);
        if let (Some(why), Some(attachment)) = (close, &client.lock().attachment) {
            attachment.signal.close(why);
        }
        self.system.announce_subscriptions(client, &filters, now);
        filters
    }

    /// Ends the exclusive subscriptions that clients of other nodes have won, and disconnects their clients here.
    pub(crate) fn end_lost_exclusive(&self, now: Instant) {
        for (filter, client) in self.routing.take_lost_exclusive() {
            self.context.metrics.exclusive_lost.inc();
            let (changing, close) =
                (client.lock_subscription_changes(), Some(BrokerCloseReason::SubscriptionLost));
            self.end_subscriptions(&client, vec![filter.into()], changing, close, now);
        }
    }

    /// Ends the subscriptions of a session that are not among `filters`. Returns the filters of the ended ones.
    pub fn end_subscriptions_except(&self, id: &str, filters: &[&str], now: Instant) -> Vec<String> {
        let Some(client) = self.sessions.find(id) else { return Vec::new() };
        let requested =
            filters.iter().filter_map(|text| self.routing.resolve_requested_filter(&client, text).ok());
        let wanted: HashSet<_> = requested.map(|(filter, _)| filter).collect();
        let changing = client.lock_subscription_changes();
        let mut ended: Vec<_> = client.lock().record.subscriptions.keys().cloned().collect();
        ended.retain(|filter| !wanted.contains(filter));
        let ended = self.end_subscriptions(&client, ended, changing, None, now);
        ended.iter().map(ToString::to_string).collect()
    }
}
