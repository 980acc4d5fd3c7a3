//! Translates topics between the two sides of a bridge.

use super::config::BridgeTopic;
use crate::access::lane::LaneTopics;
use crate::codec::packet::QoS;
use crate::topic::{Topic, TopicFilter};

/// The topics in one direction.
#[derive(Clone, Default)]
pub struct BridgedTopics {
    rules: Vec<Rule>,
    is_outward: bool,
    /// Topics of the other lane get no name.
    lane: LaneTopics,
}

#[derive(Clone)]
struct Rule {
    qos: QoS,
    filter: TopicFilter,
    from_prefix: String,
    to_prefix: String,
}

impl BridgedTopics {
    /// Returns the topics that go from this side to the other.
    pub fn outward(topics: &[BridgeTopic]) -> BridgedTopics {
        let rule = |topic: &BridgeTopic| Rule {
            filter: topic.filter.clone(),
            qos: topic.qos,
            from_prefix: topic.local_prefix.clone(),
            to_prefix: topic.remote_prefix.clone(),
        };
        let rules = topics.iter().filter(|topic| topic.out).map(rule).collect();
        BridgedTopics { rules, is_outward: true, lane: LaneTopics::default() }
    }

    /// Returns the topics that come from the other side to this one.
    pub fn inward(topics: &[BridgeTopic]) -> BridgedTopics {
        let rule = |topic: &BridgeTopic| Rule {
            filter: topic.filter.clone(),
            qos: topic.qos,
            from_prefix: topic.remote_prefix.clone(),
            to_prefix: topic.local_prefix.clone(),
        };
        let rules = topics.iter().filter(|topic| topic.into).map(rule).collect();
        BridgedTopics { rules, is_outward: false, lane: LaneTopics::default() }
    }

    /// Returns those of the topics that take one lane.
    pub fn of_lane(&self, lane: &LaneTopics) -> BridgedTopics {
        BridgedTopics { lane: lane.clone(), ..self.clone() }
    }

    /// Returns the name of the topic on the target side, by the first rule that matches.
    pub fn rename(&self, topic: Topic<'_>) -> Option<String> {
        self.rules
            .iter()
            .find_map(|rule| Some(format!("{}{}", rule.to_prefix, rule.rest(&rule.from_prefix, topic)?)))
            .filter(|name| match self.is_outward {
                true => self.lane.has(topic),
                false => Topic::new(name).is_ok_and(|name| self.lane.has(name)),
            })
    }

    /// Returns the topic that gets this name on the target side.
    pub fn source(&self, target: Topic<'_>) -> Option<String> {
        self.rules.iter().find_map(|rule| {
            let source = format!("{}{}", rule.from_prefix, rule.rest(&rule.to_prefix, target)?);
            (self.rename(Topic::new(&source).ok()?)? == target.as_str()).then_some(source)
        })
    }

    /// Returns the highest QoS of the rules that match a topic.
    pub fn qos(&self, topic: Topic<'_>) -> Option<QoS> {
        self.rules
            .iter()
            .filter(|rule| rule.rest(&rule.from_prefix, topic).is_some())
            .map(|rule| rule.qos)
            .max()
    }
}

impl Rule {
    /// Returns the topic without the prefix, if the filter matches that.
    fn rest<'a>(&self, prefix: &str, topic: Topic<'a>) -> Option<&'a str> {
        let rest = topic.as_str().strip_prefix(prefix)?;
        Topic::new(rest).is_ok_and(|rest| self.filter.matches(rest)).then_some(rest)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn topic(filter: &str, out: bool, into: bool, local: &str, remote: &str) -> BridgeTopic {
        BridgeTopic {
            filter: TopicFilter::parse(filter).unwrap(),
            out,
            into,
            qos: QoS::AtLeastOnce,
            local_prefix: local.to_owned(),
            remote_prefix: remote.to_owned(),
        }
    }

    #[test]
    fn prefixes_are_replaced() {
        let topics = [
            topic("t/#", true, true, "", "site1/"),
            topic("c/+", false, true, "from/", ""),
            topic("#", true, false, "all/", "x/"),
        ];
        let (outward, inward) = (BridgedTopics::outward(&topics), BridgedTopics::inward(&topics));
        let name = |topics: &BridgedTopics, topic: &str| topics.rename(Topic::new(topic).unwrap());
        for (topic, renamed) in [
            ("t/1", Some("site1/t/1")),
            ("t", Some("site1/t")),
            ("all/y", Some("x/y")),
            ("from/c/1", None),
            ("all/", None),
        ] {
            assert_eq!(name(&outward, topic).as_deref(), renamed, "{topic}");
        }
        for (topic, renamed) in [
            ("site1/t/1", Some("t/1")),
            ("t/1", None),
            ("c/1", Some("from/c/1")),
            ("c/1/2", None),
            ("x/y", None),
        ] {
            assert_eq!(name(&inward, topic).as_deref(), renamed, "{topic}");
        }
    }
}
