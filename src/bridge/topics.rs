//! Translates topics between the two sides of a bridge.

use rumormq_access::lane::PriorityLaneTopics;
use rumormq_mqtt::codec::packet::QoS;
use rumormq_mqtt::topic::{Topic, TopicFilter};

use super::config::{BridgeTopic, RenamedTopic};

/// The first topic levels that have a special meaning to RumorMQ or to Mosquitto.
const RESERVED_FIRST_TOPIC_LEVELS: [&str; 6] =
    ["$SYS", "$CONTROL", "$delayed", "$sparkplug", "$share", "$queue"];

/// Topics that cross the bridge. One side's prefix is replaced by the other's.
#[derive(Clone, Debug)]
pub struct TopicMapping {
    pub local: TopicMappingSide,
    pub remote: TopicMappingSide,
    /// Whether messages of this side go to the other.
    pub out: bool,
    /// Whether messages of the other side come to this one.
    pub into: bool,
    pub qos: QoS,
}

/// The topics of a mapping on one side.
#[derive(Clone, Debug)]
pub struct TopicMappingSide {
    /// The whole filter, with the prefix.
    pub filter: String,
    prefix: String,
}

/// The rules that select and rename the topics in one direction of a bridge.
#[derive(Clone, Default)]
pub struct BridgedTopics {
    rules: Vec<TopicRenameRule>,
    is_outward: bool,
    /// Restricts the rules to the urgent or the ordinary topics. `rename` returns `None` for the others.
    lane: PriorityLaneTopics,
}

#[derive(Clone)]
struct TopicRenameRule {
    qos: QoS,
    from: TopicRenameSide,
    to: TopicRenameSide,
}

#[derive(Clone)]
struct TopicRenameSide {
    filter: TopicFilter,
    prefix: String,
}

impl From<&BridgeTopic> for TopicMapping {
    fn from(topic: &BridgeTopic) -> TopicMapping {
        let local = TopicMappingSide { filter: topic.local(), prefix: topic.local_prefix.clone() };
        let remote = TopicMappingSide { filter: topic.remote(), prefix: topic.remote_prefix.clone() };
        TopicMapping { local, remote, out: topic.out, into: topic.into, qos: topic.qos }
    }
}

impl From<&RenamedTopic> for TopicMapping {
    fn from(topic: &RenamedTopic) -> TopicMapping {
        let side = |name: &String| TopicMappingSide { filter: name.clone(), prefix: name.clone() };
        TopicMapping {
            local: side(&topic.local),
            remote: side(&topic.remote),
            out: topic.out,
            into: topic.into,
            qos: topic.qos,
        }
    }
}

impl BridgedTopics {
    /// Returns the topics that go from this side to the other.
    pub fn outward(topics: &[TopicMapping]) -> BridgedTopics {
        let rules = topics
            .iter()
            .filter(|it| it.out)
            .filter_map(|it| TopicRenameRule::new(it.qos, &it.local, &it.remote));
        BridgedTopics { rules: rules.collect(), is_outward: true, lane: PriorityLaneTopics::default() }
    }

    /// Returns the topics that come from the other side to this one.
    pub fn inward(topics: &[TopicMapping]) -> BridgedTopics {
        let rules = topics
            .iter()
            .filter(|it| it.into)
            .filter_map(|it| TopicRenameRule::new(it.qos, &it.remote, &it.local));
        BridgedTopics { rules: rules.collect(), is_outward: false, lane: PriorityLaneTopics::default() }
    }

    /// Returns these rules, restricted to the urgent or the ordinary topics as `lane` says.
    pub fn of_lane(&self, lane: &PriorityLaneTopics) -> BridgedTopics {
        BridgedTopics { lane: lane.clone(), ..self.clone() }
    }

    /// Returns the name of the topic on the target side, by the first rule that matches.
    pub fn rename(&self, topic: Topic<'_>) -> Option<String> {
        self.rules.iter().find_map(|rule| rule.from.rename_for_side(&rule.to, topic)).filter(
            |name| match self.is_outward {
                true => self.lane.has(topic),
                false => Topic::new(name).is_ok_and(|name| self.lane.has(name)),
            },
        )
    }

    /// Returns the source topic that `rename` turns into `target`, if there is one.
    pub fn source(&self, target: Topic<'_>) -> Option<String> {
        self.rules.iter().find_map(|rule| {
            let source = rule.to.rename_for_side(&rule.from, target)?;
            (self.rename(Topic::new(&source).ok()?)? == target.as_str()).then_some(source)
        })
    }

    /// Returns the highest QoS of the rules that match a topic.
    pub fn qos(&self, topic: Topic<'_>) -> Option<QoS> {
        self.rules
            .iter()
            .filter(|rule| rule.from.strip_prefix_if_matches(topic).is_some())
            .map(|rule| rule.qos)
            .max()
    }
}

impl TopicRenameRule {
    fn new(qos: QoS, from: &TopicMappingSide, to: &TopicMappingSide) -> Option<TopicRenameRule> {
        let side = |it: &TopicMappingSide| {
            Some(TopicRenameSide { filter: TopicFilter::parse(&it.filter).ok()?, prefix: it.prefix.clone() })
        };
        Some(TopicRenameRule { qos, from: side(from)?, to: side(to)? })
    }
}

impl TopicRenameSide {
    /// Returns the topic without the prefix, if the filter matches it. `a/#` also matches `a`, which keeps its name as
    /// in Mosquitto.
    fn strip_prefix_if_matches<'a>(&self, topic: Topic<'a>) -> Option<&'a str> {
        self.filter
            .matches(topic)
            .then(|| topic.as_str().strip_prefix(&self.prefix).unwrap_or(topic.as_str()))
    }

    /// Renames `topic` for the side `other`. A special name such as `$SYS/x` is returned only if the filter of `other`
    /// spells out that first level.
    fn rename_for_side(&self, other: &TopicRenameSide, topic: Topic<'_>) -> Option<String> {
        let name = format!("{}{}", other.prefix, self.strip_prefix_if_matches(topic)?);
        let is_special =
            name.split('/').next().is_some_and(|level| RESERVED_FIRST_TOPIC_LEVELS.contains(&level));
        Topic::new(&name).is_ok_and(|name| !is_special || other.filter.matches(name)).then_some(name)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn topic(filter: &str, out: bool, into: bool, local: &str, remote: &str) -> TopicMapping {
        TopicMapping::from(&BridgeTopic {
            filter: TopicFilter::parse(filter).unwrap(),
            out,
            into,
            qos: QoS::AtLeastOnce,
            local_prefix: local.to_owned(),
            remote_prefix: remote.to_owned(),
        })
    }

    #[test]
    fn prefixes_are_replaced() {
        let topics = [
            topic("t/#", true, true, "", "site1/"),
            topic("c/+", false, true, "from/", ""),
            topic("#", true, false, "all/", "x/"),
            topic("#", false, true, "", "far/"),
            TopicMapping::from(&RenamedTopic {
                local: "a".into(),
                remote: "b/c".into(),
                out: true,
                into: true,
                qos: QoS::AtMostOnce,
            }),
        ];
        let (outward, inward) = (BridgedTopics::outward(&topics), BridgedTopics::inward(&topics));
        let name = |topics: &BridgedTopics, topic: &str| topics.rename(Topic::new(topic).unwrap());
        for (topic, renamed) in [
            ("t/1", Some("site1/t/1")),
            ("t", Some("site1/t")),
            ("all/y", Some("x/y")),
            ("from/c/1", None),
            ("all/", Some("x/")),
            ("all/$state", Some("x/$state")),
            ("all", Some("x/all")),
            ("a", Some("b/c")),
            ("a/1", None),
        ] {
            assert_eq!(name(&outward, topic).as_deref(), renamed, "{topic}");
        }
        for (topic, renamed) in [
            ("site1/t/1", Some("t/1")),
            ("t/1", None),
            ("c/1", Some("from/c/1")),
            ("c/1/2", None),
            ("x/y", None),
            ("b/c", Some("a")),
            ("far/y/$state", Some("y/$state")),
            ("far/$delayed/1/y", None),
            ("far/$aws/y", Some("$aws/y")),
            ("far/", None),
        ] {
            assert_eq!(name(&inward, topic).as_deref(), renamed, "{topic}");
        }
    }
}
