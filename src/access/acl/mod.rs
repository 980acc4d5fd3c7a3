//! Access rules for publishing and subscribing. They come from an ACL file in Mosquitto's format.

mod conditional;
mod file;
mod index;
#[cfg(test)]
mod tests;

use std::collections::{HashMap, HashSet};
use std::fmt;
use std::sync::Arc;

use ring::digest;
use rumormq_mqtt::topic::{Topic, TopicFilter};
use rumormq_mqtt::topic_tree::NodeId;
use smallvec::SmallVec;
use smol_str::SmolStr;

use super::actions::TopicActionSet;
use super::origin::ClientConnectionInfo;
use super::pattern::{AclSubject, has_name_placeholders};
use super::rule_filter::emqx_filter_as_topic;
use super::rule_set::{AccessRuleSet, AclIndexRoots};
use conditional::ConditionalRules;
use file::{AclRule, AclRulePrecedence, RuleClients};
use index::{AclIndex, AclLineNumber};

pub use file::{AclError, AclLineError, is_role_name, is_valid_acl_file_filter};
pub(super) use file::{AclRuleEffect, AclTopicPermission, parse_permission};

/// The rules of an ACL file. An action that no rule allows is denied. A rule that denies an action beats all rules that
/// allow it, in any order. With the line `order first-match`, the first rule that matches decides instead.
///
/// Each rule has a line: `topic [read|write|readwrite|deny] FILTER`. It applies to the clients that the previous line
/// `user NAME` or `client ID` names. Without such a line it applies to clients without a user name. `pattern [...]
/// FILTER` applies to all clients, and in it `%c` stands for the client identifier and `%u` for the user name. A rule
/// without an access word allows reading and writing. The letter case of these words does not matter. Blank lines and
/// lines that begin with `#` are ignored. A comment after a name or a filter is refused, because it could be part of
/// it.
///
/// Rules may have more than Mosquitto's: conditions before the access, more words for denying, and the line
/// `superuser NAME` for a user that no rule applies to, and the line `role NAME` before the rules of a role. See the table in `docs/reference/access-rules.md`.
///
/// The rules are found by topic level, so a decision takes as long with 100,000 rules as with ten.
#[derive(Default)]
pub struct Acl {
    index: AclIndex,
    everyone: AclIndexRoots,
    anonymous: AclIndexRoots,
    users: HashMap<Box<str>, AclIndexRoots>,
    clients: HashMap<Box<str>, AclIndexRoots>,
    superusers: HashSet<Box<str>>,
    conditional: ConditionalRules,
    /// The first `topic` line with `%c` or `%u`.
    names_as_text: Option<usize>,
    /// The first line with decomposed Unicode.
    decomposed_line: Option<usize>,
    /// The hash of the file's content.
    digest: Option<digest::Digest>,
}

/// The reason why the rules do not allow an action.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum AclRefusal {
    /// A rule denies it.
    #[error("line {0} of the ACL file denies it")]
    Denied(u32),
    /// A rule denies it, and disconnects the client.
    #[error("line {0} of the ACL file denies it and disconnects the client")]
    Disconnected(u32),
    /// A rule with `eq`, or `deny-wildcards`, denies the subscription.
    #[error("line {0} of the ACL file denies this very filter")]
    FilterDenied(u32),
    /// No rule allows it.
    #[error("no rule of the ACL file allows it")]
    NotAllowed,
    /// Not all rules that may deny a part of the subscription were checked.
    #[error("too many rules of the ACL file may deny a part of it")]
    TooWide,
    /// A rule that came with the client's identity denies it.
    #[error("an access rule of its JWT or of the authentication service denies it")]
    DeniedByToken,
    /// A rule with `eq` that came with the client's identity denies the subscription.
    #[error("an access rule of its JWT or of the authentication service denies this very filter")]
    FilterDeniedByToken,
    /// The client's identity came with lists of all that it may do, and they do not have it.
    #[error("the lists of its JWT or of the authentication service do not name it")]
    NotListed,
    /// The client's identity came with rules, and no rule allows it.
    #[error("no access rule of its JWT, of the authentication service or of the ACL file allows it")]
    NotInToken,
    /// The service of the operator denies it, or does not answer.
    #[error("the service at acl_url denies it, or does not answer")]
    Service,
    /// The subscription is to a queue that is not known, or of which the client may not read everything.
    #[error("there is no such queue, or the access rules do not allow all of its filter")]
    PartOfQueue,
    /// The client is an edge, and its grant does not have the topic.
    #[error("the grant of the edge does not have it")]
    NotGranted,
}

impl AclRefusal {
    /// Returns whether a subscription is refused for this reason, even if those that are wider than the rules are not.
    pub fn refuses_subscription(self) -> bool {
        matches!(
            self,
            AclRefusal::Disconnected(_) | AclRefusal::FilterDenied(_) | AclRefusal::FilterDeniedByToken
        ) || self.ends_subscription()
    }

    /// Returns whether a subscription that exists ends for this reason, whatever the settings say.
    pub fn ends_subscription(self) -> bool {
        matches!(self, AclRefusal::PartOfQueue | AclRefusal::NotGranted)
    }
}

impl Acl {
    /// Parses the content of an ACL file.
    pub fn parse(content: &str) -> Result<Acl, AclError> {
        let digest = digest::digest(&digest::SHA256, content.as_bytes());
        let decomposed_line = rumormq_machine::text_file::first_decomposed_line(content);
        let mut acl = Acl { digest: Some(digest), decomposed_line, ..Acl::default() };
        acl.index.order = file::read(content, |rule| acl.add(&rule))?;
        Ok(acl)
    }

    /// Returns the first line of an ACL file whose rule alone allows something. With `ignores_conditions`, all rules
    /// count as if their conditions were met. This reads the whole file, so it is only for explanations.
    pub fn allowing_line(
        content: &str,
        ignores_conditions: bool,
        is_allowed: impl Fn(&Arc<Acl>) -> bool,
    ) -> Option<usize> {
        let mut first = None;
        let read = file::read(content, |mut rule| {
            if first.is_some() {
                return;
            }
            if ignores_conditions {
                rule = rule.without_conditions();
            }
            let mut alone = Acl::default();
            alone.add(&rule);
            first = is_allowed(&Arc::new(alone)).then_some(rule.line);
        });
        read.ok().and(first)
    }

    /// Returns the hash of the text that the rules were read from.
    pub fn digest(&self) -> &[u8] {
        self.digest.as_ref().map_or(&[], AsRef::as_ref)
    }

    /// Returns whether there is no rule at all.
    pub fn is_empty(&self) -> bool {
        let has_none = |roots: &AclIndexRoots| roots.allows.is_none() && roots.denies.is_none();
        has_none(&self.everyone)
            && has_none(&self.anonymous)
            && self.users.is_empty()
            && self.clients.is_empty()
            && self.superusers.is_empty()
            && self.conditional.is_empty()
    }

    /// Returns the names of the users that have rules of their own.
    pub fn users(&self) -> impl Iterator<Item = &str> {
        let with_rules = self.users.keys().chain(&self.superusers).map(|name| &**name);
        with_rules.chain(self.conditional.users()).collect::<HashSet<_>>().into_iter()
    }

    /// Returns the first `topic` line with `%c` or `%u`. They are text there, which is seldom meant.
    pub fn names_as_text(&self) -> Option<usize> {
        self.names_as_text
    }

    /// Returns the first line with decomposed Unicode.
    pub fn decomposed_line(&self) -> Option<usize> {
        self.decomposed_line
    }

    /// Returns whether there are rules about the filter of a subscription: `eq` and `deny-wildcards`.
    pub fn has_exact_rules(&self) -> bool {
        self.index.has_exact_rules()
    }

    /// Returns whether the user may do everything.
    pub fn is_superuser(&self, name: &str) -> bool {
        self.superusers.contains(name)
    }

    /// Returns whether there are rules that [`Acl::conditional`] has to find.
    pub fn has_conditions(&self) -> bool {
        !self.conditional.is_empty()
    }

    /// Returns the rules with conditions that apply to a client with these roles and this connection, for [`AclSubject::conditional`].
    /// `None` stands for an offline client.
    pub fn conditional(
        &self,
        subject: AclSubject<'_>,
        roles: &[SmolStr],
        origin: Option<&ClientConnectionInfo>,
    ) -> Box<[AccessRuleSet]> {
        self.conditional.find(subject, roles, origin)
    }

    /// Returns the names of the roles that have rules, in no order and with repeats.
    pub fn roles(&self) -> impl Iterator<Item = &str> {
        self.conditional.roles()
    }

    /// Checks whether this client may publish to the topic in this way.
    pub fn check_publish(
        &self,
        subject: AclSubject<'_>,
        topic: Topic<'_>,
        publish: TopicActionSet,
    ) -> Result<(), AclRefusal> {
        self.check(subject, publish, topic, None)
    }

    /// Checks whether a message of the topic may be delivered to this client, whatever its subscription is. Rules with
    /// `eq` do not count, and rules for any QoS do.
    pub fn check_read(&self, subject: AclSubject<'_>, topic: Topic<'_>) -> Result<(), AclRefusal> {
        self.check(subject, TopicActionSet::READ, topic, None)
    }

    /// Checks whether a subscription with this filter and QoS may bring this client a message of the topic.
    pub fn check_delivery(
        &self,
        subject: AclSubject<'_>,
        topic: Topic<'_>,
        filter: &TopicFilter,
        qos: u8,
    ) -> Result<(), AclRefusal> {
        self.check(subject, TopicActionSet::read(qos), topic, Some(filter))
    }

    /// Checks whether this client may read everything that a subscription with this QoS brings: a rule allows all topics
    /// of its filter, and no rule that beats it denies any of them. Then the messages need no check on delivery.
    ///
    /// For a `+`, the check looks at all rules with any level at that position. After `looks_max` rules it gives up,
    /// and the answer is no.
    pub fn check_subscribe(
        &self,
        subject: AclSubject<'_>,
        filter: &TopicFilter,
        qos: u8,
        looks_max: usize,
    ) -> Result<(), AclRefusal> {
        let is_allowed = self.first_allow(subject, TopicActionSet::read(qos), filter.as_str(), Some(filter))
            != AclLineNumber::NONE;
        match self.check_denies(subject, filter, qos, looks_max) {
            Ok(()) | Err(AclRefusal::TooWide) if !is_allowed => Err(AclRefusal::NotAllowed),
            checked => checked,
        }
    }

    /// Checks that no rule denies this client a part of what a subscription brings. Gives up after `looks_max` rules.
    pub(super) fn check_denies(
        &self,
        subject: AclSubject<'_>,
        filter: &TopicFilter,
        qos: u8,
        looks_max: usize,
    ) -> Result<(), AclRefusal> {
        let action = TopicActionSet::read(qos);
        let end = self.end_of_denials(self.first_allow(subject, action, filter.as_str(), Some(filter)));
        self.check_covering_denials(subject, action, filter.as_str(), Some(filter), end)?;
        let denies = self.applicable_rule_roots(subject, action, |roots| roots.denies);
        match self.index.overlapping_denial(&denies, subject, filter, end, looks_max) {
            Some(AclLineNumber::NONE) => Ok(()),
            Some(AclLineNumber(line)) => Err(AclRefusal::Denied(line)),
            None => Err(AclRefusal::TooWide),
        }
    }

    /// Checks an action on a topic. `subscription` is the filter that brings the message, if it is read.
    pub(super) fn check(
        &self,
        subject: AclSubject<'_>,
        action: TopicActionSet,
        topic: Topic<'_>,
        subscription: Option<&TopicFilter>,
    ) -> Result<(), AclRefusal> {
        let allow = self.first_allow(subject, action, topic.as_str(), subscription);
        self.check_covering_denials(
            subject,
            action,
            topic.as_str(),
            subscription,
            self.end_of_denials(allow),
        )?;
        if allow == AclLineNumber::NONE { Err(AclRefusal::NotAllowed) } else { Ok(()) }
    }

    /// Returns the first rule that allows the action for all of `wanted`, which is a topic or a filter.
    fn first_allow(
        &self,
        subject: AclSubject<'_>,
        action: TopicActionSet,
        wanted: &str,
        subscription: Option<&TopicFilter>,
    ) -> AclLineNumber {
        let allows = self.applicable_rule_roots(subject, action, |roots| roots.allows);
        let covering = self.index.covering_allow(&allows, subject, action, wanted);
        let Some(filter) = subscription else { return covering };
        let exact = self.index.exact_allow(&allows, filter);
        if exact >= covering {
            return covering;
        }
        let denies = self.applicable_rule_roots(subject, action, |roots| roots.denies);
        let denial = self.index.covering_denial(&denies, subject, emqx_filter_as_topic(filter).as_str());
        if denial < self.end_of_denials(exact) { covering } else { exact }
    }

    /// Returns the line before which denials beat the rule in the line `allow`.
    fn end_of_denials(&self, allow: AclLineNumber) -> AclLineNumber {
        match self.index.order {
            AclRulePrecedence::DenialWins => AclLineNumber::NONE,
            AclRulePrecedence::FirstMatch => allow,
        }
    }

    /// Checks that no rule before the line `end` denies the action for all of `wanted`, which is a topic or a filter.
    fn check_covering_denials(
        &self,
        subject: AclSubject<'_>,
        action: TopicActionSet,
        wanted: &str,
        subscription: Option<&TopicFilter>,
        end: AclLineNumber,
    ) -> Result<(), AclRefusal> {
        let denies = self.applicable_rule_roots(subject, action, |roots| roots.denies);
        let denial = self.index.covering_denial(&denies, subject, wanted);
        if denial < end {
            let sets =
                subject.conditional.iter().filter(|set| set.disconnects && set.actions.overlaps(action));
            let roots: SmallVec<NodeId, 4> = sets.filter_map(|set| set.roots.denies).collect();
            let disconnect = self.index.covering_denial(&roots, subject, wanted);
            if disconnect != AclLineNumber::NONE && disconnect <= self.end_of_denials(denial) {
                return Err(AclRefusal::Disconnected(disconnect.0));
            }
        }
        match subscription.map_or(AclLineNumber::NONE, |filter| self.index.exact_denial(&denies, filter)) {
            exact if exact < end => Err(AclRefusal::FilterDenied(exact.0)),
            _ if denial < end => Err(AclRefusal::Denied(denial.0)),
            _ => Ok(()),
        }
    }

    /// Returns the roots of the rules that apply to an action of a client.
    fn applicable_rule_roots(
        &self,
        subject: AclSubject<'_>,
        action: TopicActionSet,
        of: impl Fn(&AclIndexRoots) -> Option<NodeId>,
    ) -> SmallVec<NodeId, 4> {
        let of_user = match subject.username {
            Some(name) => self.users.get(name),
            None => Some(&self.anonymous),
        };
        let of_client = self.clients.get(subject.client_id);
        let conditional = subject.conditional.iter().filter(|set| set.actions.overlaps(action));
        let plain = [Some(&self.everyone), of_user, of_client].into_iter().flatten();
        plain.chain(conditional.map(|set| &set.roots)).filter_map(of).collect()
    }

    fn add(&mut self, rule: &AclRule<'_>) {
        if !rule.is_pattern && has_name_placeholders(rule.filter.as_str()) {
            self.names_as_text.get_or_insert(rule.line);
        }
        let index = &mut self.index;
        if rule.has_conditions() {
            return self.conditional.add(rule, |roots| index.add(roots, rule));
        }
        let roots = match rule.about {
            RuleClients::User(name) if rule.effect == AclRuleEffect::AllowAll => {
                self.superusers.insert(name.into());
                return;
            }
            RuleClients::All => &mut self.everyone,
            RuleClients::Anonymous => &mut self.anonymous,
            RuleClients::User(name) => self.users.entry(name.into()).or_default(),
            RuleClients::Client(id) => self.clients.entry(id.into()).or_default(),
            RuleClients::Role(_) => unreachable!("a role is a condition"),
        };
        index.add(roots, rule);
    }

    /// Returns the number of rules, or parts of them, that decisions have looked at so far.
    #[cfg(all(test, debug_assertions))]
    fn looks(&self) -> usize {
        self.index.looks()
    }
}

/// Two rule sets are equal if they were read from the same text.
impl PartialEq for Acl {
    fn eq(&self, other: &Acl) -> bool {
        self.digest.as_ref().map(AsRef::as_ref) == other.digest.as_ref().map(AsRef::<[u8]>::as_ref)
    }
}

impl fmt::Debug for Acl {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Acl({} users, {} clients)", self.users.len(), self.clients.len())
    }
}

/// Returns the name under which only the denying rules of a role apply. No role can have that name.
pub fn deny_only_role_name(role: &str) -> smol_str::SmolStr {
    smol_str::format_smolstr!("!{role}")
}
