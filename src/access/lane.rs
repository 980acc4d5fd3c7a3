//! The two lanes of a bridge, and of the link of an edge. Each has its own sessions and its own connection, so urgent
//! messages never wait behind ordinary ones. This module is pure.

use rumormq_mqtt::topic::{Topic, TopicFilter};

/// The end of the client identifiers of urgent sessions. No name of an edge or of a bridge has a `$`.
const URGENT_CLIENT_ID_SUFFIX: &str = "/$urgent";
/// The most urgent filters, and the most subscriptions that they make.
const URGENT_FILTERS_MAX: usize = 100;

/// One of the two lanes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum EdgePriorityLane {
    /// The lane of all topics that are not urgent.
    #[default]
    Ordinary,
    /// The lane of the topics that an `urgent` filter matches.
    Urgent,
}

/// The topics of one lane. By default these are all.
#[derive(Clone, Debug, Default)]
pub struct PriorityLaneTopics {
    /// The lane.
    pub lane: EdgePriorityLane,
    /// The urgent filters, as the node of the bridge names them.
    pub urgent: Vec<TopicFilter>,
}

impl EdgePriorityLane {
    /// Both lanes.
    pub const BOTH: [EdgePriorityLane; 2] = [EdgePriorityLane::Ordinary, EdgePriorityLane::Urgent];

    /// Returns the client identifier of this lane's session, from that of the ordinary one.
    pub fn session(self, ordinary: &str) -> String {
        format!("{ordinary}{}", if self == EdgePriorityLane::Urgent { URGENT_CLIENT_ID_SUFFIX } else { "" })
    }

    /// Returns the lane of a session, and the client identifier of the ordinary one.
    pub fn of_session(client_id: &str) -> (EdgePriorityLane, &str) {
        client_id
            .strip_suffix(URGENT_CLIENT_ID_SUFFIX)
            .map_or((EdgePriorityLane::Ordinary, client_id), |rest| (EdgePriorityLane::Urgent, rest))
    }
}

impl PriorityLaneTopics {
    /// Returns whether new messages of a topic take this lane.
    pub fn has(&self, topic: Topic<'_>) -> bool {
        self.urgent.iter().any(|filter| filter.matches(topic)) == (self.lane == EdgePriorityLane::Urgent)
    }
}

/// Checks urgent filters against the filters of the topics that are shared.
pub fn check_urgent_filters(urgent: &[TopicFilter], shared: &[TopicFilter]) -> Result<(), String> {
    let parts = |filter: &TopicFilter| shared.iter().filter(|shared| shared.overlaps(filter)).count();
    if let Some(futile) = urgent.iter().find(|filter| parts(filter) == 0) {
        return Err(format!("urgent has {futile}, which matches none of the topics that are shared"));
    }
    match urgent.iter().map(parts).sum::<usize>() {
        0..=URGENT_FILTERS_MAX => Ok(()),
        _ => Err(format!(
            "urgent may overlap the other filters {URGENT_FILTERS_MAX} times: write fewer or narrower ones"
        )),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_urgent_part_of_a_filter_matches_what_both_match() {
        let filters = ["#", "+", "a", "a/#", "a/+", "+/b", "+/+/#", "a/b/c", "+/b/#", "$s/#"];
        let filters = filters.map(|text| TopicFilter::parse(text).unwrap());
        let topics = ["a", "b", "a/", "a/b", "a/c", "c/b", "a/b/c", "a/b/c/d", "$s/b"];
        for (one, other) in filters.iter().flat_map(|one| filters.iter().map(move |other| (one, other))) {
            for topic in topics.map(|text| Topic::new(text).unwrap()) {
                let is_matched = one.intersection(other).is_some_and(|part| part.matches(topic));
                assert_eq!(is_matched, one.matches(topic) && other.matches(topic), "{one} {other} {topic}");
            }
        }
    }
}
