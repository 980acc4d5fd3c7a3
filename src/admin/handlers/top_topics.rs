//! The topics with the most publishes. Each node counts for some seconds after the request, and then answers.

use std::collections::HashMap;
use std::time::Duration;

use axum::Json;
use axum::extract::State;
use axum::http::StatusCode;
use tokio::time::sleep;

use crate::admin::page::MAX_LIMIT;
use crate::admin::parameters::TopTopicsParameters;
use crate::admin::question::{CountTopics, GetTopTopics, NodeReplies, ask};
use crate::admin::refusal::ApiError;
use crate::admin::shared::ApiView;
use crate::admin::topic_count::TopicCountReply;
use crate::admin::view::{Missing, RankingView, TopTopicView, TopTopicsView};

/// Default and longest duration of a count, in seconds.
const TOP_TOPICS_DEFAULT_SECS: u64 = 5;
const TOP_TOPICS_SECS_MAX: u64 = 60;
/// Number of topics if the request does not say.
const TOP_TOPICS_DEFAULT_LIMIT: usize = 20;

/// Joins the rankings of several nodes. A node may have as much of a topic that it does not list as it says. So, as on
/// each node, no count is too low, and each says by how much it may be too high.
fn join(rankings: Vec<RankingView>, limit: usize) -> RankingView {
    let (mut total, mut unlisted) = (0_u64, 0_u64);
    let mut topics: HashMap<String, TopTopicView> = HashMap::new();
    for ranking in rankings {
        // First count each topic as if this node did not list it, and then add what it lists.
        for topic in topics.values_mut() {
            topic.count += ranking.unlisted_max;
            topic.error += ranking.unlisted_max;
        }
        for TopTopicView { topic, count, error } in ranking.topics {
            let known = topics.get_mut(&topic);
            match known {
                Some(known) => {
                    known.count = known.count - ranking.unlisted_max + count;
                    known.error = known.error - ranking.unlisted_max + error;
                }
                None => {
                    let view = TopTopicView {
                        topic: topic.clone(),
                        count: count + unlisted,
                        error: error + unlisted,
                    };
                    topics.insert(topic, view);
                }
            }
        }
        total += ranking.total;
        unlisted += ranking.unlisted_max;
    }
    let mut topics: Vec<TopTopicView> = topics.into_values().collect();
    topics.sort_unstable_by(|a, b| (b.count, &a.topic).cmp(&(a.count, &b.topic)));
    let left_out = topics.get(limit).map_or(0, |topic| topic.count);
    topics.truncate(limit);
    RankingView { topics, total, unlisted_max: unlisted.max(left_out) }
}

impl NodeReplies<Option<TopicCountReply>> {
    fn into_top_topics(self, limit: usize) -> TopTopicsView {
        let (mut seconds, mut by_messages, mut by_bytes) = (0.0_f64, Vec::new(), Vec::new());
        let mut missing = self.missing;
        for (node, reply) in self.replies {
            match reply {
                Some(counted) => {
                    seconds = seconds.max(counted.seconds);
                    by_messages.push(counted.by_messages);
                    by_bytes.push(counted.by_bytes);
                }
                _ => missing.push(Missing { node, reason: "it has not counted".to_owned() }),
            }
        }
        missing.sort();
        TopTopicsView {
            seconds,
            by_messages: join(by_messages, limit),
            by_bytes: join(by_bytes, limit),
            missing,
        }
    }
}

pub(in crate::admin) async fn top_topics(
    State(shared): ApiView,
    given: TopTopicsParameters,
) -> Result<Json<TopTopicsView>, ApiError> {
    let seconds = given.seconds.unwrap_or(TOP_TOPICS_DEFAULT_SECS);
    if !(1..=TOP_TOPICS_SECS_MAX).contains(&seconds) {
        return Err(ApiError::bad_request(format!("seconds is from 1 to {TOP_TOPICS_SECS_MAX}")));
    }
    let limit = given.limit.unwrap_or(TOP_TOPICS_DEFAULT_LIMIT);
    if !(1..=MAX_LIMIT).contains(&limit) {
        return Err(ApiError::bad_request(format!("limit is from 1 to {MAX_LIMIT}")));
    }
    let count = format!("{:016x}", getrandom::u64().unwrap_or_default());
    let begin = CountTopics { count: count.clone(), seconds };
    let begun = ask(&shared.view, begin, given.scope).await;
    if let Some((_, Some(why))) = begun.replies.first() {
        return Err(ApiError(StatusCode::SERVICE_UNAVAILABLE, why.clone()));
    }
    sleep(Duration::from_secs(seconds)).await;
    let counted = ask(&shared.view, GetTopTopics { count }, given.scope).await;
    Ok(Json(counted.into_top_topics(limit)))
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use rumormq_router::observation::heavy_hitters::HeavyHitters;
    use rumormq_router::observation::top_topics::TopicRanking;

    use super::*;
    use crate::admin::topic_count::truncate_ranking_for_reply;

    proptest! {
        /// Several nodes count with little memory. Their joined result is correct for the whole.
        #[test]
        fn joined_rankings_keep_their_error_bounds(
            streams in prop::collection::vec(prop::collection::vec(0_u32..30, 0..200), 1..4),
            capacity in 1_usize..20,
            limit in 1_usize..20,
        ) {
            let mut exact: HashMap<String, u64> = HashMap::new();
            let rankings = streams.iter().map(|stream| {
                let mut heavy = HeavyHitters::new(capacity);
                for number in stream {
                    let text = (number * number / 30).to_string();
                    heavy.add(&text, 1);
                    *exact.entry(text).or_default() += 1;
                }
                let (total, unlisted_max) = (heavy.total(), heavy.unlisted_weight_max());
                truncate_ranking_for_reply(TopicRanking { topics: heavy.into_hitters(), total, unlisted_max })
            });
            let joined = join(rankings.collect(), limit);
            prop_assert_eq!(joined.total, exact.values().sum::<u64>());
            prop_assert!(joined.topics.len() <= limit);
            for TopTopicView { topic, count, error } in &joined.topics {
                prop_assert!(*count >= exact[topic] && count - error <= exact[topic], "{} {} {}", topic, count, error);
            }
            for (topic, count) in exact {
                let listed = joined.topics.iter().any(|it| it.topic == topic);
                prop_assert!(listed || count <= joined.unlisted_max, "{} {}", topic, count);
            }
        }
    }
}
