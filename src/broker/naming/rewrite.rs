//! Rules that rename topics in publishes, subscriptions and unsubscriptions of clients.
//!
//! The first rule decides whose source filter and regular expression both match. The rest of the broker does not see
//! the original topic.

use std::sync::Arc;

use regex_lite::Regex;
use rumormq_mqtt::topic::{Level, Topic, TopicFilter};
use rumormq_mqtt::topic_tree::{FilterIndex, NodeId};
use serde::Deserialize;
use smallvec::SmallVec;

use super::template::{ClientIdAndUsername, TopicTemplate};
use super::topic_memo::{PerTopicCache, TopicCacheValue};

/// A rule that renames topics.
#[derive(Clone, Debug, Deserialize)]
#[serde(try_from = "RawRewriteRuleConfig")]
pub struct RewriteRule {
    action: RewritePacketScope,
    source: TopicFilter,
    regex: Regex,
    destination: TopicTemplate,
}

/// The packets that a rule applies to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
enum RewritePacketScope {
    Publish,
    Subscribe,
    All,
}

/// A rule as it is written in the configuration file.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct RawRewriteRuleConfig {
    action: RewritePacketScope,
    source: String,
    regex: String,
    destination: String,
}

/// All rules, by the packets that they apply to.
pub struct TopicRewriteRules {
    publish: RewriteRuleIndex,
    subscribe: RewriteRuleIndex,
}

/// Rules in the order in which they are tried. Only rules whose source filter fits are tried.
struct RewriteRuleIndex {
    rules: Vec<RewriteRule>,
    /// The positions of the rules, by source filter.
    by_source: FilterIndex<Vec<u32>>,
    root: NodeId,
}

/// The result of applying the rewrite rules to a topic or filter.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RewrittenTopic {
    /// No rule matches the topic.
    Same,
    /// A rule renames the topic to this text, which may not be a valid topic or filter.
    To(Arc<str>),
    /// A rule matches, but cannot be applied for this client; see [`TopicTemplate::fill`].
    Unfit,
}

impl TryFrom<RawRewriteRuleConfig> for RewriteRule {
    type Error = String;

    fn try_from(fields: RawRewriteRuleConfig) -> Result<RewriteRule, String> {
        let source = TopicFilter::parse(&fields.source)
            .map_err(|error| format!("source {:?}: {error}", fields.source))?;
        let regex =
            Regex::new(&fields.regex).map_err(|error| format!("regex {:?}: {error}", fields.regex))?;
        let groups = regex.captures_len() - 1;
        let destination = TopicTemplate::parse(&fields.destination, groups).map_err(|group| {
            format!("destination {:?} names group {group}, and regex has {groups}", fields.destination)
        })?;
        Ok(RewriteRule { action: fields.action, source, regex, destination })
    }
}

impl TopicRewriteRules {
    /// Creates the table from rules in the order in which they are tried.
    pub fn new(rules: Vec<RewriteRule>) -> TopicRewriteRules {
        let of = |other: RewritePacketScope| {
            let concerns =
                |rule: &&RewriteRule| rule.action == RewritePacketScope::All || rule.action == other;
            RewriteRuleIndex::new(rules.iter().filter(concerns).cloned().collect())
        };
        TopicRewriteRules {
            publish: of(RewritePacketScope::Publish),
            subscribe: of(RewritePacketScope::Subscribe),
        }
    }

    /// Returns whether any rule applies to publishes.
    #[inline]
    pub fn concerns_publishes(&self) -> bool {
        !self.publish.rules.is_empty()
    }

    /// Returns whether any rule applies to subscriptions.
    pub fn concerns_subscriptions(&self) -> bool {
        !self.subscribe.rules.is_empty()
    }

    /// Renames the topic of a publish.
    pub fn topic(&self, topic: Topic<'_>, names: ClientIdAndUsername<'_>) -> RewrittenTopic {
        self.publish.apply_first_matching_rule(topic.as_str(), topic.levels().map(Level::Literal), names)
    }

    /// Renames the filter of a subscription.
    pub fn filter(&self, filter: &TopicFilter, names: ClientIdAndUsername<'_>) -> RewrittenTopic {
        self.subscribe.apply_first_matching_rule(filter.as_str(), filter.levels(), names)
    }
}

impl RewriteRuleIndex {
    fn new(rules: Vec<RewriteRule>) -> RewriteRuleIndex {
        let mut by_source = FilterIndex::<Vec<u32>>::default();
        let root = by_source.add_root();
        for (position, rule) in (0..).zip(&rules) {
            by_source.value_mut(root, &rule.source, |_| false).push(position);
        }
        RewriteRuleIndex { rules, by_source, root }
    }

    /// Renames a text with these levels by the first rule whose source filter covers it, and whose expression matches.
    fn apply_first_matching_rule<'a>(
        &self,
        text: &str,
        levels: impl Iterator<Item = Level<'a>>,
        names: ClientIdAndUsername<'_>,
    ) -> RewrittenTopic {
        let mut positions: SmallVec<u32, 8> = SmallVec::new();
        self.by_source.find_covering(&[self.root], levels, &|_| None, |of_source| {
            positions.extend(of_source);
            None::<()>
        });
        positions.sort_unstable();
        for rule in positions.into_iter().map(|position| &self.rules[position as usize]) {
            if let Some(captures) = rule.regex.captures(text) {
                return match rule.destination.fill(names, Some(&captures)) {
                    Some(filled) => RewrittenTopic::To(filled.into()),
                    None => RewrittenTopic::Unfit,
                };
            }
        }
        RewrittenTopic::Same
    }
}

/// The cached results of the rewrite rules for the topics to which a connection has recently published.
pub type RewriteCache = PerTopicCache<RewrittenTopic, { 128 << 10 }>;

impl TopicCacheValue for RewrittenTopic {
    fn heap_size(&self) -> usize {
        if let RewrittenTopic::To(text) = self { text.len() } else { 0 }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const NAMES: ClientIdAndUsername<'_> = ClientIdAndUsername { client_id: "c1", user_name: None };

    fn rule(
        action: RewritePacketScope,
        source: &str,
        regex: &str,
        destination: &str,
    ) -> Result<RewriteRule, String> {
        let (source, regex, destination) = (source.to_owned(), regex.to_owned(), destination.to_owned());
        RewriteRule::try_from(RawRewriteRuleConfig { action, source, regex, destination })
    }

    fn rules() -> TopicRewriteRules {
        TopicRewriteRules::new(vec![
            rule(RewritePacketScope::All, "x/#", "^x/y/(.+)$", "z/y/$1").unwrap(),
            rule(RewritePacketScope::All, "x/#", "^x/z/(.+)$", "y/$1/%c").unwrap(),
            rule(RewritePacketScope::Publish, "p/#", "^p/(.*)$", "%u/$1").unwrap(),
            rule(RewritePacketScope::Subscribe, "s/+", "s", "t").unwrap(),
        ])
    }

    #[test]
    fn the_first_rule_that_matches_decides() {
        let rules = rules();
        let to = |text: &str| RewrittenTopic::To(text.into());
        for (topic, expected) in [
            ("x/y/1/2", to("z/y/1/2")),
            ("x/z/1", to("y/1/c1")),
            ("x/1", RewrittenTopic::Same),
            ("s/1", RewrittenTopic::Same),
            ("p/1", RewrittenTopic::Unfit),
        ] {
            assert_eq!(rules.topic(Topic::new(topic).unwrap(), NAMES), expected, "{topic}");
        }
        for (filter, expected) in [
            ("x/y/#", to("z/y/#")),
            ("x/z/+", to("y/+/c1")),
            ("x/#", RewrittenTopic::Same),
            ("#", RewrittenTopic::Same),
            ("s/+", to("t")),
            ("s/#", RewrittenTopic::Same),
            ("p/1", RewrittenTopic::Same),
        ] {
            assert_eq!(rules.filter(&TopicFilter::parse(filter).unwrap(), NAMES), expected, "{filter}");
        }
    }

    /// The test counts the visited parts of rules instead of measuring time.
    #[test]
    #[cfg(debug_assertions)]
    fn a_topic_costs_as_much_among_10000_rules_as_among_ten() {
        let looks = |count: usize| {
            let rules = (0..count).map(|i| {
                rule(RewritePacketScope::Publish, &format!("site/{i}/#"), "^site/([^/]+)/(.*)$", "$2/$1")
                    .expect("a rule")
            });
            let rewrite = TopicRewriteRules::new(rules.collect());
            let renamed = rewrite.topic(Topic::new("site/7/a/b").expect("a topic"), NAMES);
            assert_eq!(renamed, RewrittenTopic::To("a/b/7".into()));
            let same = rewrite.topic(Topic::new("elsewhere/7/a").expect("a topic"), NAMES);
            assert_eq!(same, RewrittenTopic::Same);
            rewrite.publish.by_source.looks()
        };
        let (few, many) = (looks(10), looks(10_000));
        assert_eq!(few, many);
        assert!(few < 10, "{few}");
    }

    #[test]
    fn invalid_rules_are_explained() {
        let why = |source, regex, destination| {
            rule(RewritePacketScope::All, source, regex, destination).unwrap_err()
        };
        assert!(why("a/#/b", "a", "b").starts_with("source \"a/#/b\": "));
        assert!(why("a", "(", "b").starts_with("regex \"(\": "));
        assert_eq!(why("a", "(a)", "$2"), "destination \"$2\" names group 2, and regex has 1");
    }
}
