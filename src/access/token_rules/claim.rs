//! Reads the three forms of the claim `acl`. Each function returns `None` if its part cannot be used.

use rumormq_mqtt::topic::TopicFilter;
use serde_json::{Map, Value};

use super::{AclClaimRule, AclClaimRules};
use crate::acl::{self, AclRuleEffect, AclTopicPermission};
use crate::actions::TopicActionSet;
use crate::emqx_topic::EmqxTopic;
use crate::origin::ConnectionCondition;
use crate::pattern::{AclSubject, has_name_placeholders};
use crate::rule_filter::{AccessRuleFilter, emqx_filter_as_topic};

/// Most rules in a token. They are checked one after the other.
const ACL_CLAIM_RULES_MAX: usize = 256;

/// The fields of a rule of EMQX. Another field may be a condition, which must not be ignored.
const EMQX_ACL_RULE_FIELDS: [&str; 6] = ["permission", "action", "topic", "topics", "qos", "retain"];

/// Reads the claim for this client.
pub(super) fn read(claim: Value, subject: AclSubject<'_>) -> Option<AclClaimRules> {
    let mut reader = AclClaimReader { subject, rules: Vec::new() };
    match &claim {
        Value::Object(lists) => reader.read_lists(lists)?,
        Value::Array(lines) if lines.iter().all(Value::is_string) => reader.read_lines(lines)?,
        Value::Array(rules) => rules.iter().try_for_each(|rule| reader.read_rule(rule.as_object()?))?,
        _ => return None,
    }
    Some(AclClaimRules { rules: reader.rules, is_complete: claim.is_object() })
}

struct AclClaimReader<'a> {
    subject: AclSubject<'a>,
    rules: Vec<AclClaimRule>,
}

impl AclClaimReader<'_> {
    /// Reads rules that are written as in an ACL file.
    fn read_lines(&mut self, lines: &[Value]) -> Option<()> {
        let lines = lines.iter().map(|line| acl::parse_permission("acl", line.as_str()?.trim()).ok());
        let mut lines: Vec<AclTopicPermission<'_>> = lines.collect::<Option<_>>()?;
        lines.sort_by_key(|line| line.effect == AclRuleEffect::Allow);
        for AclTopicPermission { connections, effect, actions, filter, is_exact } in lines {
            if connections != ConnectionCondition::ALL || effect == AclRuleEffect::Disconnect {
                return None;
            }
            let filter = filter.replace("${clientid}", "%c").replace("${username}", "%u");
            if filter.contains("${") {
                return None;
            }
            let topics = AccessRuleFilter { filter: self.fill_pattern(&filter)?, includes_system: false };
            self.add(AclClaimRule { allows: effect == AclRuleEffect::Allow, actions, topics, is_exact })?;
        }
        Some(())
    }

    /// Reads EMQX's lists of filters.
    fn read_lists(&mut self, lists: &Map<String, Value>) -> Option<()> {
        for (name, list) in lists {
            let actions = match name.as_str() {
                "sub" => TopicActionSet::READ,
                "pub" => TopicActionSet::PUBLISH,
                "all" => TopicActionSet::ALL,
                _ => return None,
            };
            if !list.is_null() {
                list.as_array()?
                    .iter()
                    .try_for_each(|topic| self.add_emqx(true, actions, topic.as_str()?))?;
            }
        }
        Some(())
    }

    /// Reads a rule of EMQX.
    fn read_rule(&mut self, rule: &Map<String, Value>) -> Option<()> {
        if !rule.keys().all(|name| EMQX_ACL_RULE_FIELDS.contains(&name.as_str())) {
            return None;
        }
        let field = |name: &str| rule.get(name).filter(|value| !value.is_null());
        let allows = match field("permission")?.as_str()? {
            "allow" => true,
            "deny" => false,
            _ => return None,
        };
        let actions = match field("action")?.as_str()? {
            "subscribe" | "sub" => TopicActionSet::READ,
            "publish" | "pub" => TopicActionSet::PUBLISH,
            "all" | "pubsub" => TopicActionSet::ALL,
            _ => return None,
        };
        let actions = actions.and(field("qos").map_or(Some(TopicActionSet::ALL), actions_for_qos_field)?);
        let actions =
            actions.and(field("retain").map_or(Some(TopicActionSet::ALL), actions_for_retain_field)?);
        let topics = match (field("topic"), field("topics")) {
            (None, Some(Value::Array(topics))) => &topics[..],
            (Some(topic), None) => std::slice::from_ref(topic),
            // EMQX ignores `topics` beside `topic`, which is hardly meant.
            (Some(topic), Some(Value::Array(topics))) if topics.is_empty() => std::slice::from_ref(topic),
            _ => return None,
        };
        topics.iter().try_for_each(|topic| self.add_emqx(allows, actions, topic.as_str()?))
    }

    /// Adds the rule for a topic of EMQX.
    fn add_emqx(&mut self, allows: bool, actions: TopicActionSet, text: &str) -> Option<()> {
        let topic = EmqxTopic::parse(text);
        // A blank too many would make a denial one of another topic.
        if !allows && topic.text.trim() != topic.text {
            return None;
        }
        let filled = topic.fill(self.subject.fill("%c").as_deref(), self.subject.fill("%u").as_deref())?;
        // A name must not lead to topics that wildcards do not match.
        if topic.has_placeholders() && topic.text.starts_with("${") && filled.starts_with('$') {
            return None;
        }
        let filter = TopicFilter::parse(&filled).ok()?;
        // Without wildcards, `eq` is about one topic, like any other rule.
        let is_exact = topic.is_exact && filter.has_wildcards();
        let actions = if is_exact { actions.and(TopicActionSet::READ) } else { actions };
        self.add(AclClaimRule {
            allows,
            actions,
            topics: AccessRuleFilter { filter, includes_system: !allows },
            is_exact,
        })?;
        // `%c` and `%u` are text to EMQX 5, and were names to EMQX 4. A denial holds in both meanings.
        if !allows && !topic.is_exact && has_name_placeholders(topic.text) {
            let filter = self.fill_pattern(&topic.fill(Some("%c"), Some("%u"))?)?;
            self.add(AclClaimRule {
                allows,
                actions,
                topics: AccessRuleFilter { filter, includes_system: true },
                is_exact,
            })?;
        }
        Some(())
    }

    fn add(&mut self, mut rule: AclClaimRule) -> Option<()> {
        if rule.allows && rule.is_exact {
            let wanted = emqx_filter_as_topic(&rule.topics.filter);
            let denials =
                self.rules.iter().filter(|it| !it.allows && !it.is_exact && it.topics.covers(&wanted));
            rule.actions = denials.fold(rule.actions, |actions, denial| actions.without(denial.actions));
        }
        self.rules.push(rule);
        (self.rules.len() <= ACL_CLAIM_RULES_MAX).then_some(())
    }

    /// Fills in `%c` and `%u`. A name has to be a text within one level, and must not lead to topics that wildcards do
    /// not match.
    fn fill_pattern(&self, pattern: &str) -> Option<TopicFilter> {
        let filled = self.subject.fill(pattern)?;
        TopicFilter::parse(&filled).ok().filter(|_| pattern.starts_with('$') || !filled.starts_with('$'))
    }
}

/// Returns the actions that meet the field `qos`, such as `1`, `[0, "1"]` or `"0,1"`.
fn actions_for_qos_field(value: &Value) -> Option<TopicActionSet> {
    let digit =
        |text: &str| (0..).zip(["0", "1", "2"]).find_map(|(qos, digit)| (digit == text).then_some(qos));
    let one = |value: &Value| match value {
        Value::String(text) => digit(text),
        Value::Number(number) => digit(&number.to_string()),
        _ => None,
    };
    let list: Option<Vec<u8>> = match value {
        Value::String(text) => text.split(',').map(digit).collect(),
        Value::Array(list) => list.iter().map(one).collect(),
        value => one(value).map(|qos| vec![qos]),
    };
    Some(
        list.filter(|list| !list.is_empty())?
            .into_iter()
            .map(TopicActionSet::with_qos)
            .fold(TopicActionSet::NONE, TopicActionSet::or),
    )
}

/// Returns the actions that meet the field `retain`. It is no condition on reading.
fn actions_for_retain_field(value: &Value) -> Option<TopicActionSet> {
    let publishes = match value.as_str().map_or_else(|| value.to_string(), str::to_owned).as_str() {
        "true" | "1" => TopicActionSet::with_retain(true),
        "false" | "0" => TopicActionSet::with_retain(false),
        "all" => TopicActionSet::PUBLISH,
        _ => return None,
    };
    Some(publishes.or(TopicActionSet::READ))
}
