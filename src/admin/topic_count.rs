//! The result of counting publishes, as nodes send it to each other.

use rumormq_router::observation::top_topics::{Counted, TopicRanking};
use serde::{Deserialize, Serialize};

use super::view::{RankingView, TopTopicView};

/// Most bytes of a ranking that is sent between nodes.
const TOPIC_RANKING_BYTES_MAX: usize = 400 << 10;

/// The result of a node's count.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct TopicCountReply {
    pub(super) seconds: f64,
    pub(super) by_messages: RankingView,
    pub(super) by_bytes: RankingView,
}

impl From<Counted> for TopicCountReply {
    fn from(counted: Counted) -> TopicCountReply {
        TopicCountReply {
            seconds: counted.time.as_secs_f64(),
            by_messages: truncate_ranking_for_reply(counted.messages),
            by_bytes: truncate_ranking_for_reply(counted.bytes),
        }
    }
}

/// Shortens a ranking so that it fits into an answer. Topics that are left out count as unlisted.
pub(super) fn truncate_ranking_for_reply(ranking: TopicRanking) -> RankingView {
    let TopicRanking { topics, total, mut unlisted_max } = ranking;
    let (mut shown, mut bytes) = (Vec::new(), 0);
    for topic in topics {
        // In JSON, a character may take six times its length.
        bytes += 6 * topic.text.len() + 64;
        if bytes > TOPIC_RANKING_BYTES_MAX {
            unlisted_max = unlisted_max.max(topic.weight);
            break;
        }
        shown.push(TopTopicView { topic: topic.text.into(), count: topic.weight, error: topic.error });
    }
    RankingView { topics: shown, total, unlisted_max }
}
