//! Explains what access rules allow a client, and by which line.

use std::sync::Arc;

use rumormq_mqtt::topic::{Topic, TopicFilter};
use serde::{Deserialize, Serialize};

use super::acl::{Acl, AclRefusal};
use super::actions::TopicActionSet;
use super::origin::ClientConnectionInfo;
use super::rules::ClientAccessRules;
use super::{Identity, Roles};

/// Something that a client does with a topic.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum TopicAction {
    /// It publishes to the topic.
    Publish,
    /// It gets a message of the topic.
    Receive,
    /// It subscribes to the filter.
    Subscribe,
}

/// A client that need not exist, and a topic or a filter.
pub struct AccessAttempt<'a> {
    /// The client identifier.
    pub client_id: &'a str,
    /// The user name.
    pub username: Option<&'a str>,
    /// The roles of the user.
    pub roles: Roles,
    /// The connection.
    pub origin: ClientConnectionInfo,
    /// The topic or the filter.
    pub filter: &'a TopicFilter,
    /// The QoS of the publish or the subscription.
    pub qos: u8,
    /// Whether the publish is to be retained.
    pub retain: bool,
}

/// The rules that decide.
pub struct AccessRuleSource<'a> {
    /// The rules of the ACL file.
    pub acl: &'a Arc<Acl>,
    /// The content of that file. Without it, a line that allows something is not named.
    pub text: Option<&'a str>,
    /// The setting `refuse_wide_subscriptions`.
    pub refuses_wide: bool,
    /// Whether a service may deny what the rules allow.
    pub asks_service: bool,
}

/// A decision with its reason.
pub struct AccessExplanation {
    /// Whether the action is allowed.
    pub allowed: bool,
    /// The reason.
    pub reason: String,
    /// The number and the text of the line that decides, if a single one does. The text is empty if it is not known.
    pub line: Option<(usize, String)>,
}

impl AccessAttempt<'_> {
    /// Returns the actions that are possible with its topic or filter.
    pub fn actions(&self) -> &'static [TopicAction] {
        match self.filter.has_wildcards() {
            true => &[TopicAction::Subscribe],
            false => &[TopicAction::Publish, TopicAction::Receive, TopicAction::Subscribe],
        }
    }

    /// Decides as a node does.
    fn check(&self, acl: &Arc<Acl>, action: TopicAction) -> Result<(), AclRefusal> {
        let mut identity = self.username.map_or(Identity::ANONYMOUS, |name| Identity::user(name.into()));
        identity.resolve_conditional_rules(
            Some(acl),
            self.client_id,
            |_| self.roles.clone(),
            || Some(self.origin.clone()),
        );
        let Some(rules) = ClientAccessRules::of(Some(acl), &identity) else { return Ok(()) };
        match (action, Topic::new(self.filter.as_str())) {
            (TopicAction::Publish, Ok(topic)) => {
                rules.check_publish(self.client_id, topic, TopicActionSet::publish(self.qos, self.retain))
            }
            (TopicAction::Receive, Ok(topic)) => {
                rules.check_delivery(self.client_id, topic, self.filter, self.qos)
            }
            _ => rules.check_subscribe(self.client_id, self.filter, self.qos, usize::MAX),
        }
    }
}

impl AccessRuleSource<'_> {
    /// The end of the reason for an action that a service is asked about.
    pub const BUT_SERVICE: &'static str = "; the service at acl_url may deny it";

    /// Returns whether the rules allow an action, and why.
    pub fn explain(&self, attempt: &AccessAttempt<'_>, action: TopicAction) -> AccessExplanation {
        let checked = attempt.check(self.acl, action);
        let line_if = |ignores_conditions| {
            Acl::allowing_line(self.text?, ignores_conditions, |acl| attempt.check(acl, action).is_ok())
        };
        let (line, mut reason) = match checked {
            Ok(()) => match line_if(false) {
                Some(line) => (Some(line), format!("line {line} of the ACL file allows it")),
                None if self.text.is_none() => (None, "the rules of the ACL file allow it".to_owned()),
                None => (None, "the rules of the ACL file allow it together".to_owned()),
            },
            Err(
                refusal @ (AclRefusal::Denied(line)
                | AclRefusal::FilterDenied(line)
                | AclRefusal::Disconnected(line)),
            ) => (usize::try_from(line).ok(), refusal.to_string()),
            Err(refusal) => (None, refusal.to_string()),
        };
        if checked == Err(AclRefusal::NotAllowed)
            && let Some(line) = line_if(true)
        {
            reason += &format!("; line {line} would, if its conditions were met");
        }
        let mut allowed = checked.is_ok();
        let is_filtered = action == TopicAction::Subscribe && !self.refuses_wide;
        if !allowed && is_filtered && !checked.is_err_and(AclRefusal::refuses_subscription) {
            allowed = true;
            reason = format!("only what it may receive is delivered, for {reason}");
        }
        if allowed && action != TopicAction::Receive && self.asks_service {
            reason += AccessRuleSource::BUT_SERVICE;
        }
        let text = |line: usize| {
            self.text.and_then(|text| text.lines().nth(line - 1)).unwrap_or_default().trim().to_owned()
        };
        AccessExplanation { allowed, reason, line: line.map(|line| (line, text(line))) }
    }
}
