//! Tells the names of queues and histories from plain topics. `$stream/farm` is reserved only while there is a history `farm`.

use rumormq_mqtt::topic::SubscriptionFilter;
use rumormq_storage::history::{gap_topic, history_named_in};

use super::Routing;
use super::routes::QUEUE_SUBSCRIPTION_PREFIX;
use crate::broker::client::Client;
use crate::broker::naming::JOBS_TOPIC_PREFIX;

/// The Jaro-Winkler similarity from which a first level such as `$job` or `$Replay` counts as a mistyped reserved one.
const TOPIC_PREFIX_TYPO_SIMILARITY_MIN: f64 = 0.9;

const HINT_SUBSCRIPTION_PREDATES_QUEUE: &str =
    "it is older than its queue, and gets no jobs: subscribe again";
const HINT_QUEUE_OUTSIDE_MOUNTPOINT: &str =
    "it gets no jobs: check that the queue's filter is below the client's mountpoint";
const HINT_NO_SUCH_QUEUE: &str =
    "it names no queue, and is a plain subscription: write $jobs/NAME/# with a name from `rumormq queues`";
const HINT_NO_SUCH_HISTORY: &str = "it names no history, and is a plain subscription: write $replay/NAME/FROM/FILTER with a name from `rumormq history`";

impl Routing {
    /// Returns whether a topic is below the name of a queue or a history, so that no client may publish to it.
    pub(crate) fn is_reserved(&self, topic: &str) -> bool {
        let queue = topic.strip_prefix(JOBS_TOPIC_PREFIX).and_then(|rest| rest.split('/').next());
        queue.is_some_and(|name| self.permissions.tables.queue(name).is_some())
            || history_named_in(topic).is_some_and(|name| self.router.history(name).is_some())
    }

    /// Returns whether a filter names a history: one that is declared, or one that the client has been reading with it.
    pub(crate) fn reads_history(&self, client: &Client, text: &str) -> bool {
        history_named_in(text).is_some_and(|name| {
            text != gap_topic(name)
                && (self.router.history(name).is_some()
                    || client.lock().record.readings.keys().any(|it| it.as_str() == text))
        })
    }

    /// Returns the text of a plain subscription that would read a queue or a history if the client made it now.
    pub(crate) fn text_if_now_queue_or_history(
        &self,
        client: &Client,
        filter: &SubscriptionFilter,
    ) -> Option<String> {
        as_unmounted_dollar_filter(client, filter).filter(|text| {
            filter.share.is_none()
                && (self.reads_history(client, text)
                    || self.queue_name_in_jobs_filter(client, text) != Ok(None))
        })
    }

    /// Returns a sentence for the operator if a plain subscription looks as if it were meant for a queue or a history.
    pub fn mistyped_filter_hint(&self, client: &Client, filter: &SubscriptionFilter) -> Option<&'static str> {
        let text = as_unmounted_dollar_filter(client, filter)?;
        let (first, rest) = text.split_once('/')?;
        let is_like = |word: &str| {
            strsim::jaro_winkler(&first[..first.floor_char_boundary(16)].to_lowercase(), word)
                >= TOPIC_PREFIX_TYPO_SIMILARITY_MIN
        };
        let is_group = text.starts_with(QUEUE_SUBSCRIPTION_PREFIX);
        let resembles_queue = || {
            self.permissions.tables.queues().keys().any(|name| !rest.contains('/') || rest.starts_with(name))
        };
        match () {
            () if self.text_if_now_queue_or_history(client, filter).is_some() => None,
            () if is_group && self.queue_name(client, rest).is_some() => {
                Some(HINT_SUBSCRIPTION_PREDATES_QUEUE)
            }
            () if self.is_reserved(&text) => {
                text.starts_with(JOBS_TOPIC_PREFIX).then_some(HINT_QUEUE_OUTSIDE_MOUNTPOINT)
            }
            // `$queue/FILTER` that resembles no queue's name is a shared subscription in the syntax of EMQX 5.
            () if is_group && !resembles_queue() => None,
            () if is_like("$jobs") || is_like("$queue") => Some(HINT_NO_SUCH_QUEUE),
            () => ["$replay", "$history", "$stream"].into_iter().any(is_like).then_some(HINT_NO_SUCH_HISTORY),
        }
    }
}

/// Returns a subscription without the mountpoint, if it begins with `$` and reads neither a queue nor a history.
fn as_unmounted_dollar_filter(
    client: &Client,
    SubscriptionFilter { share, filter }: &SubscriptionFilter,
) -> Option<String> {
    let is_group = share.as_ref().is_some_and(|name| name.as_str() == "$queue");
    (is_group || filter.as_str().contains('$')).then_some(())?;
    let record = &client.lock().record;
    let own = filter
        .as_str()
        .strip_prefix(record.identity.mountpoint())
        .filter(|_| !record.readings.contains_key(filter))?;
    if is_group {
        Some(format!("{QUEUE_SUBSCRIPTION_PREFIX}{own}"))
    } else {
        own.starts_with('$').then(|| own.to_owned())
    }
}
