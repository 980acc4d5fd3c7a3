//! The rules of an ACL file by topic filter. A search returns the line of a rule.

use std::collections::HashMap;

use rumormq_mqtt::topic::{Level, TopicFilter};
use rumormq_mqtt::topic_tree::{FilterIndex, NodeId};

use super::file::{AclRule, AclRuleEffect, AclRulePrecedence};
use crate::actions::TopicActionSet;
use crate::pattern::{AclSubject, has_name_placeholders};
use crate::rule_filter::AccessRuleFilter;
use crate::rule_set::AclIndexRoots;

/// The rules by topic filter. Each search is given the roots of the rules that apply to the client and its action.
#[derive(Default)]
pub(super) struct AclIndex {
    pub order: AclRulePrecedence,
    allows: FilterIndex<FirstAllowingAclLines>,
    denies: FilterIndex<AclLineNumber>,
    /// The rules with `eq`, by root and filter.
    exact_allows: HashMap<(NodeId, TopicFilter), AclLineNumber>,
    exact_denies: HashMap<(NodeId, TopicFilter), AclLineNumber>,
    /// The lines `deny-wildcards`, by root.
    wildcard_denies: HashMap<NodeId, AclLineNumber>,
    /// The denying patterns with names, by root. In `denies` a name is one level. For clients with other names, these
    /// patterns are compared one by one.
    named_denies: HashMap<NodeId, Vec<(TopicFilter, AclLineNumber)>>,
}

/// The number of a rule's line.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct AclLineNumber(pub u32);

/// The first lines that allow a filter.
#[derive(Clone, Copy, Default)]
struct FirstAllowingAclLines {
    read: AclLineNumber,
    write: AclLineNumber,
}

impl AclLineNumber {
    /// No rule. It comes after all lines.
    pub const NONE: AclLineNumber = AclLineNumber(u32::MAX);

    /// Keeps the earlier line.
    fn keep_earlier(&mut self, other: AclLineNumber) {
        *self = other.min(*self);
    }
}

impl Default for AclLineNumber {
    fn default() -> AclLineNumber {
        AclLineNumber::NONE
    }
}

impl AclIndex {
    /// Adds a rule below these roots.
    pub fn add(&mut self, roots: &mut AclIndexRoots, rule: &AclRule<'_>) {
        let line = AclLineNumber(u32::try_from(rule.line).unwrap_or(u32::MAX).min(u32::MAX - 1));
        let is_variable = |text: &str| rule.is_pattern && has_name_placeholders(text);
        if rule.effect == AclRuleEffect::Allow {
            let root = *roots.allows.get_or_insert_with(|| self.allows.add_root());
            if rule.is_exact {
                return self.exact_allows.entry((root, rule.filter.clone())).or_default().keep_earlier(line);
            }
            let allowed = self.allows.value_mut(root, &rule.filter, is_variable);
            if rule.actions.overlaps(TopicActionSet::READ) {
                allowed.read.keep_earlier(line);
            }
            if rule.actions.overlaps(TopicActionSet::PUBLISH) {
                allowed.write.keep_earlier(line);
            }
        } else {
            let root = *roots.denies.get_or_insert_with(|| self.denies.add_root());
            if rule.is_about_wildcards {
                return self.wildcard_denies.entry(root).or_default().keep_earlier(line);
            }
            if rule.is_exact {
                return self.exact_denies.entry((root, rule.filter.clone())).or_default().keep_earlier(line);
            }
            self.denies.value_mut(root, &rule.filter, is_variable).keep_earlier(line);
            if is_variable(rule.filter.as_str()) {
                self.named_denies.entry(root).or_default().push((rule.filter.clone(), line));
            }
        }
    }

    /// Returns whether there are rules about the filter of a subscription.
    pub fn has_exact_rules(&self) -> bool {
        !self.exact_allows.is_empty() || !self.exact_denies.is_empty() || !self.wildcard_denies.is_empty()
    }

    /// Returns the first rule with `eq` that allows this filter.
    pub fn exact_allow(&self, roots: &[NodeId], filter: &TopicFilter) -> AclLineNumber {
        first_exact(&self.exact_allows, roots, filter)
    }

    /// Returns the first rule with `eq`, or line `deny-wildcards`, that denies this filter.
    pub fn exact_denial(&self, roots: &[NodeId], filter: &TopicFilter) -> AclLineNumber {
        let of_wildcards =
            roots.iter().filter_map(|root| self.wildcard_denies.get(root)).filter(|_| filter.has_wildcards());
        of_wildcards.fold(first_exact(&self.exact_denies, roots, filter), |first, line| first.min(*line))
    }

    /// Returns the first rule that allows the action for all of `wanted`, which is a topic or a filter.
    pub fn covering_allow(
        &self,
        roots: &[NodeId],
        subject: AclSubject<'_>,
        action: TopicActionSet,
        wanted: &str,
    ) -> AclLineNumber {
        let mut first = AclLineNumber::NONE;
        self.allows.find_covering(roots, levels(wanted), &|level| subject.fill(level), |allowed| {
            first.keep_earlier(if action.overlaps(TopicActionSet::READ) {
                allowed.read
            } else {
                allowed.write
            });
            None::<()>
        });
        first
    }

    /// Returns the first rule that denies all of `wanted`, which is a topic or a filter.
    pub fn covering_denial(&self, roots: &[NodeId], subject: AclSubject<'_>, wanted: &str) -> AclLineNumber {
        let mut first = AclLineNumber::NONE;
        if roots.is_empty() {
            return first;
        }
        for wanted in self.denial_search_levels(wanted) {
            self.denies.find_covering(roots, wanted, &|level| subject.fill(level), |line| {
                first.keep_earlier(*line);
                None::<()>
            });
        }
        let mut named = self.denials_with_names_filled(roots, subject).peekable();
        if named.peek().is_some()
            && let Ok(wanted) = TopicFilter::parse(wanted)
        {
            named.filter(|(denied, _)| denied.covers(&wanted)).for_each(|(_, line)| first.keep_earlier(line));
        }
        first
    }

    /// Returns a rule before the line `end` that denies any topic of `wanted`, or [`AclLineNumber::NONE`]. Returns `None` if the
    /// search is given up after `looks_max` rules.
    pub fn overlapping_denial(
        &self,
        roots: &[NodeId],
        subject: AclSubject<'_>,
        wanted: &TopicFilter,
        end: AclLineNumber,
        looks_max: usize,
    ) -> Option<AclLineNumber> {
        let mut named = self.denials_with_names_filled(roots, subject);
        if let Some((_, line)) = named.find(|(denied, line)| *line < end && denied.overlaps(wanted)) {
            return Some(line);
        }
        let fill = |level: &str| subject.fill(level);
        let accept = |line: &AclLineNumber| Some(*line).filter(|line| *line < end);
        for wanted in self.denial_search_levels(wanted.as_str()) {
            if let Some(line) = self.denies.find_overlapping(roots, wanted, &fill, looks_max, accept).ok()? {
                return Some(line);
            }
        }
        Some(AclLineNumber::NONE)
    }

    /// Returns the number of rules, or parts of them, that searches have looked at so far.
    #[cfg(all(test, debug_assertions))]
    pub fn looks(&self) -> usize {
        self.allows.looks() + self.denies.looks()
    }

    /// Returns the levels to search the denials for. If the first match decides, a denial that begins with a wildcard
    /// also matches topics that begin with `$`. A second search finds it, with a first level that only wildcards match.
    fn denial_search_levels<'a>(
        &self,
        wanted: &'a str,
    ) -> impl Iterator<Item = impl Iterator<Item = Level<'a>>> {
        let is_hidden = self.order == AclRulePrecedence::FirstMatch && wanted.starts_with('$');
        let firsts = [Some(None), is_hidden.then_some(Some(Level::Literal("\0")))].into_iter().flatten();
        firsts.map(move |mut first| levels(wanted).map(move |level| first.take().unwrap_or(level)))
    }

    /// Returns the denying patterns with the client's names filled in, if the index cannot fill them in.
    fn denials_with_names_filled(
        &self,
        roots: &[NodeId],
        subject: AclSubject<'_>,
    ) -> impl Iterator<Item = (AccessRuleFilter, AclLineNumber)> {
        let roots =
            if !self.named_denies.is_empty() && subject.has_name_unsafe_for_patterns() { roots } else { &[] };
        let patterns = roots.iter().filter_map(|root| self.named_denies.get(root)).flatten();
        patterns.filter_map(move |(pattern, line)| {
            let includes_system =
                self.order == AclRulePrecedence::FirstMatch || !pattern.as_str().starts_with('+');
            Some((AccessRuleFilter { filter: subject.fill_denial(pattern)?, includes_system }, *line))
        })
    }
}

fn first_exact(
    rules: &HashMap<(NodeId, TopicFilter), AclLineNumber>,
    roots: &[NodeId],
    filter: &TopicFilter,
) -> AclLineNumber {
    roots.iter().filter_map(|root| rules.get(&(*root, filter.clone()))).min().copied().unwrap_or_default()
}

/// Returns the levels of a valid topic or filter.
fn levels(text: &str) -> impl Iterator<Item = Level<'_>> {
    text.split('/').map(|level| match level {
        "+" => Level::SingleLevel,
        "#" => Level::MultiLevel,
        text => Level::Literal(text),
    })
}
