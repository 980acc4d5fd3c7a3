//! The access rules in a client's token, or in the answer of the authentication service.

mod claim;
#[cfg(test)]
mod tests;

use rumormq_mqtt::topic::{Topic, TopicFilter};
use serde_json::Value;

use super::acl::AclRefusal;
use super::actions::TopicActionSet;
use super::pattern::AclSubject;
use super::rule_filter::AccessRuleFilter;

/// The rules in the claim `acl` of a token. The first rule that concerns an action decides. The claim has one of these
/// forms:
///
/// ```json
/// ["read news/#", "readwrite home/%u/#", "deny home/%u/safe"]
/// {"sub": ["news/#"], "pub": ["up/${clientid}"], "all": ["home/${username}/#"]}
/// [{"permission": "allow", "action": "publish", "topic": "up/${clientid}"}, {"permission": "deny", "action": "all", "topic": "#"}]
/// ```
///
/// The first form has the rules of an ACL file, where `deny` beats all others. The other two are those of EMQX. The
/// rules are for the connection that the token opens, so they have no conditions about connections.
#[derive(Debug, PartialEq)]
pub struct AclClaimRules {
    rules: Vec<AclClaimRule>,
    /// Whether everything is denied that no rule allows. Otherwise the ACL file decides about it.
    is_complete: bool,
}

#[derive(Debug, PartialEq)]
struct AclClaimRule {
    allows: bool,
    actions: TopicActionSet,
    topics: AccessRuleFilter,
    /// Whether the rule is only about subscriptions with this very filter.
    is_exact: bool,
}

impl AclClaimRules {
    /// Reads the claim of a token for this client. Returns `None` if any part of it cannot be used.
    pub(super) fn parse(claim: Value, subject: AclSubject<'_>) -> Option<AclClaimRules> {
        claim::read(claim, subject)
    }

    /// Checks an action on a topic. `subscription` is the filter that brings the message, if it is read. Returns `None`
    /// if the token leaves that open.
    pub(super) fn check(
        &self,
        action: TopicActionSet,
        topic: Topic<'_>,
        subscription: Option<&TopicFilter>,
    ) -> Option<Result<(), AclRefusal>> {
        self.verdict(self.rules_for_action(action).find(|rule| match rule.is_exact {
            true => subscription == Some(&rule.topics.filter),
            false => rule.topics.matches(topic),
        }))
    }

    /// Checks whether the client may get everything that a subscription matches. Returns `None` if the token denies no
    /// part of it, and leaves some part open.
    pub(super) fn check_subscribe(&self, wanted: &TopicFilter, qos: u8) -> Option<Result<(), AclRefusal>> {
        let mut denial = None;
        for rule in self.rules_for_action(TopicActionSet::read(qos)) {
            match (rule.allows, rule.is_exact) {
                (_, true) if rule.topics.filter != *wanted => {}
                (false, true) => return self.verdict(Some(rule)),
                (true, _) if rule.topics.covers(wanted) => return self.verdict(denial.or(Some(rule))),
                (false, false) if rule.topics.overlaps(wanted) => denial = Some(rule),
                _ => {}
            }
        }
        self.verdict(denial)
    }

    /// Returns whether rules depend on the QoS or the retain flag of publishes.
    pub(super) fn depend_on_qos_or_retain(&self) -> bool {
        self.rules.iter().any(|rule| rule.actions.depends_on_publish())
    }

    /// Returns whether rules depend on the filter or the QoS of subscriptions.
    pub(super) fn depend_on_subscription(&self) -> bool {
        self.rules.iter().any(|rule| rule.is_exact || rule.actions.depends_on_subscription())
    }

    fn rules_for_action(&self, action: TopicActionSet) -> impl Iterator<Item = &AclClaimRule> {
        self.rules.iter().filter(move |rule| rule.actions.overlaps(action))
    }

    /// Returns the result if this rule decides, or none does.
    fn verdict(&self, rule: Option<&AclClaimRule>) -> Option<Result<(), AclRefusal>> {
        match rule {
            Some(AclClaimRule { allows: true, .. }) => Some(Ok(())),
            Some(AclClaimRule { is_exact: true, .. }) => Some(Err(AclRefusal::FilterDeniedByToken)),
            Some(_) => Some(Err(AclRefusal::DeniedByToken)),
            None => self.is_complete.then_some(Err(AclRefusal::NotListed)),
        }
    }
}
