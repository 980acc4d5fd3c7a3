//! Renews subscriptions that are older than the queue or history that they name. For example, `$jobs/billing/#` is a
//! plain filter until the queue `billing` is declared.

use std::sync::Arc;
use std::time::Instant;

use rumormq_mqtt::codec::packet::{RetainHandling, SubscriptionOptions};
use rumormq_mqtt::topic::SubscriptionFilter;
use rumormq_router::MatchOptions;

use super::SubscriptionManager;
use super::subscription::{RequestedFilter, SubscribeProgress};
use crate::broker::client::Client;
use crate::broker::context::FlushAndMetricsBatch;
use crate::broker::naming::JOBS_TOPIC_PREFIX;

impl SubscriptionManager {
    /// Subscribes all connected clients again to those plain filters that name a newly declared queue or history.
    pub fn resubscribe_all_newly_declared(self: &Arc<Self>, now: Instant) {
        let mut batch = FlushAndMetricsBatch::new(now);
        for client in self.sessions.awake() {
            let epoch =
                Some(client.lock()).filter(|state| state.attachment.is_some()).map(|state| state.epoch);
            if let Some(epoch) = epoch {
                self.resubscribe_newly_declared(&client, epoch, &mut batch);
            }
        }
        batch.finish(&self.context.metrics);
    }

    /// Subscribes a client again to each plain filter that now names a queue or a history.
    pub(crate) fn resubscribe_newly_declared(
        self: &Arc<Self>,
        client: &Arc<Client>,
        epoch: u64,
        batch: &mut FlushAndMetricsBatch,
    ) {
        let candidates = Vec::from_iter(
            client
                .lock()
                .record
                .subscriptions
                .iter()
                .filter(|(it, _)| it.filter.as_str().contains('$'))
                .map(|(it, options)| (it.clone(), *options)),
        );
        for (filter, MatchOptions { qos, no_local, retain_as_published, identifier, .. }) in candidates {
            let Some(text) = self.routing.text_if_now_queue_or_history(client, &filter) else { continue };
            let options = SubscriptionOptions {
                qos,
                no_local,
                retain_as_published,
                retain_handling: RetainHandling::DoNotSend,
            };
            // The service at `acl_url` is asked when jobs and records are handed out.
            let requested = RequestedFilter { text, options, is_forbidden: false };
            self.add_subscriptions(
                SubscribeProgress { identifier, ..SubscribeProgress::new(client, epoch, None) },
                &mut std::iter::once(requested),
                1,
                batch,
            );
            // End the old plain subscription, unless the new one has replaced it under the same filter (a history read
            // without a mountpoint). If the client has reconnected, its new connection repeats the renewal.
            let changing = client.lock_subscription_changes();
            if self.routing.text_if_now_queue_or_history(client, &filter).is_some()
                && client.lock().epoch == epoch
            {
                self.end_subscriptions(client, vec![filter], changing, None, batch.now);
            }
        }
    }
}

/// Returns whether a client reads a queue as `$jobs/NAME/#` while `text` says `$queue/NAME`, or the reverse.
pub(super) fn reads_queue_by_other_prefix(client: &Client, filter: &SubscriptionFilter, text: &str) -> bool {
    filter.queue().is_some()
        && client
            .lock()
            .record
            .subscriptions
            .get(filter)
            .is_some_and(|it| it.is_prefixed != text.starts_with(JOBS_TOPIC_PREFIX))
}
