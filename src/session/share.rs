//! Messages of shared subscriptions. If the session cannot deliver them, they go to other members.

use std::collections::HashSet;

use rumormq_mqtt::codec::packet::{PacketId, QoS};
use rumormq_mqtt::message::QueuedMessage;
use rumormq_mqtt::topic::SubscriptionFilter;

use super::Session;
use super::window::InFlight;

impl Session {
    /// Returns whether a message of this QoS would be sent at once.
    pub fn is_ready_for(&self, qos: QoS) -> bool {
        match qos {
            QoS::AtMostOnce => self.negotiated.is_some() && self.outbox.len() <= self.limits.max_outbox_bytes,
            _ => self.is_idle(),
        }
    }

    /// Returns the shared subscriptions of all messages that another member may still get.
    pub fn shares(&self) -> HashSet<SubscriptionFilter> {
        let in_flight = self.window.iter().filter_map(|(_, entry)| entry.transferable());
        let queued = self.queue.iter();
        let tokens = in_flight.chain(queued).filter_map(|queued| queued.token.as_deref());
        tokens.map(|token| (**token.share()).clone()).collect()
    }

    /// Returns the shared subscription of the newest message that waits, or else of one that is in flight.
    pub fn newest_message_group(&self) -> Option<&SubscriptionFilter> {
        let sent = || self.window.iter().find_map(|(_, entry)| entry.published());
        Some(self.queue.loose().back().or_else(sent)?.token.as_deref()?.share())
    }

    /// Returns whether the session has messages of this shared subscription that another member may still get.
    pub fn has_transferable_messages(&self, of: &SubscriptionFilter) -> bool {
        let is_of =
            |queued: &QueuedMessage| queued.token.as_deref().is_some_and(|token| **token.share() == *of);
        self.window.iter().filter_map(|(_, entry)| entry.transferable()).any(is_of)
            || self.queue.iter().any(is_of)
    }

    /// Removes the messages of these shared subscriptions that another member may still get. Returns them in order. QoS
    /// 2 messages that were sent stay [MQTT-4.8.2-4].
    pub fn take_shared(&mut self, of: &HashSet<SubscriptionFilter>) -> Vec<QueuedMessage> {
        let is_of = |queued: &QueuedMessage| {
            queued.token.as_deref().is_some_and(|token| of.contains(&**token.share()))
        };
        let sent: Vec<PacketId> = self
            .window
            .iter()
            .filter(|(_, entry)| entry.transferable().is_some_and(is_of))
            .map(|(packet_id, _)| packet_id)
            .collect();
        let mut taken = Vec::new();
        for packet_id in sent {
            if let Some(InFlight::Published(queued)) = self.window.complete(packet_id) {
                taken.push(queued);
            }
            self.forget_resend(packet_id);
        }
        taken.extend(self.take_queued_if(is_of));
        taken
    }

    /// Drops the jobs of queues that are in flight. Their tokens report that.
    pub(super) fn drop_inflight_queue_jobs(&mut self) {
        let leased =
            self.window.iter().filter(|(_, entry)| entry.published().is_some_and(QueuedMessage::is_leased));
        for packet_id in leased.map(|(packet_id, _)| packet_id).collect::<Vec<_>>() {
            self.window.complete(packet_id);
        }
    }

    /// Removes the messages that were not sent and for which `is_chosen` returns `true`. Returns them in order.
    pub fn take_queued(&mut self, is_chosen: impl FnMut(&QueuedMessage) -> bool) -> Vec<QueuedMessage> {
        self.take_queued_if(is_chosen)
    }

    /// Returns the messages of shared subscriptions that no other member may get, each with its subscription: those with
    /// QoS 2 that were sent and not acknowledged.
    pub fn inflight_qos2_shared_messages(
        &self,
    ) -> impl Iterator<Item = (&SubscriptionFilter, &QueuedMessage)> {
        let bound = self.sent().filter(|queued| queued.qos == QoS::ExactlyOnce);
        bound.filter_map(|queued| Some((&**queued.token.as_ref()?.share(), queued)))
    }

    /// Settles the messages that were sent and not acknowledged, because the session ends. No other member gets them
    /// [MQTT-4.8.2-5].
    pub fn settle_inflight_messages(&self) {
        self.window.iter().filter_map(|(_, entry)| entry.published()).for_each(QueuedMessage::consume);
    }
}

impl InFlight {
    /// Returns the message if another member may still get it.
    fn transferable(&self) -> Option<&QueuedMessage> {
        self.published().filter(|queued| queued.qos == QoS::AtLeastOnce && queued.token.is_some())
    }
}
