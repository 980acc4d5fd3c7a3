//! Access rules for publishing and subscribing. They come from an ACL file in Mosquitto's format.

mod conditional;
mod file;
#[cfg(test)]
mod tests;

use std::collections::{HashMap, HashSet};
use std::fmt;
use std::sync::Arc;

use ring::digest;
use smallvec::SmallVec;

use super::actions::Actions;
use super::origin::Origin;
use super::pattern::{Subject, has_names};
use super::rule_set::{Roots, RuleSet};
use crate::topic::{FilterIndex, Level, NodeId, Topic, TopicFilter};
use conditional::ConditionalRules;
use file::{About, Rule};

pub use file::{AclError, Fault};
pub(super) use file::{Effect, Permission, permission};

/// The rules of an ACL file. An action that no rule allows is denied. A rule that denies an action beats all rules that
/// allow it, in any order.
///
/// Each rule has a line: `topic [read|write|readwrite|deny] FILTER`. It applies to the clients that the previous line
/// `user NAME` or `client ID` names. Without such a line it applies to clients without a user name. `pattern [...]
/// FILTER` applies to all clients, and in it `%c` stands for the client identifier and `%u` for the user name. A rule
/// without an access word allows reading and writing. The letter case of these words does not matter. Blank lines and
/// lines that begin with `#` are ignored. A comment after a name or a filter is refused, because it could be part of
/// it.
///
/// Rules may have more than Mosquitto's: conditions before the access, more words for denying, and the line
/// `superuser NAME` for a user that no rule applies to. See the table in `docs/access-rules.md`.
///
/// The rules are found by topic level, so a decision takes as long with 100,000 rules as with ten.
#[derive(Default)]
pub struct Acl {
    index: Index,
    everyone: Roots,
    anonymous: Roots,
    users: HashMap<Box<str>, Roots>,
    clients: HashMap<Box<str>, Roots>,
    superusers: HashSet<Box<str>>,
    conditional: ConditionalRules,
    /// The hash of the file's content.
    digest: Option<digest::Digest>,
}

/// The rules by topic filter.
#[derive(Default)]
struct Index {
    allows: FilterIndex<Allowed>,
    /// By filter, the number of the first line that denies it; 0 if there is none.
    denies: FilterIndex<u32>,
}

/// The combined permissions of all rules with the same filter.
#[derive(Clone, Copy, Default)]
struct Allowed {
    read: bool,
    write: bool,
}

/// The reason why the rules do not allow an action.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Refusal {
    /// A rule denies it.
    #[error("line {0} of the ACL file denies it")]
    Denied(u32),
    /// A rule denies it, and disconnects the client.
    #[error("line {0} of the ACL file denies it and disconnects the client")]
    Disconnected(u32),
    /// No rule allows it.
    #[error("no rule of the ACL file allows it")]
    NotAllowed,
    /// Not all rules that may deny a part of the subscription were checked.
    #[error("too many rules of the ACL file may deny a part of it")]
    TooWide,
    /// A rule that came with the client's identity denies it.
    #[error("a rule of its token or of the authentication service denies it")]
    DeniedByToken,
    /// The client's identity came with rules, and no rule allows it.
    #[error("no rule of its token, of the authentication service or of the ACL file allows it")]
    NotInToken,
    /// The service of the operator denies it, or does not answer.
    #[error("the service at acl_url denies it, or does not answer")]
    Service,
}

impl Acl {
    /// Parses the content of an ACL file.
    pub fn parse(content: &str) -> Result<Acl, AclError> {
        let digest = digest::digest(&digest::SHA256, content.as_bytes());
        let mut acl = Acl { digest: Some(digest), ..Acl::default() };
        file::read(content, |rule| acl.add(&rule))?;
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

    /// Returns whether there is no rule at all.
    pub fn is_empty(&self) -> bool {
        let has_none = |roots: &Roots| roots.allows.is_none() && roots.denies.is_none();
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

    /// Returns whether the user may do everything.
    pub fn is_superuser(&self, name: &str) -> bool {
        self.superusers.contains(name)
    }

    /// Returns whether there are rules that [`Acl::conditional`] has to find.
    pub fn has_conditions(&self) -> bool {
        !self.conditional.is_empty()
    }

    /// Returns the rules with conditions that apply to a client with this connection, for [`Subject::conditional`].
    /// `None` stands for a client that is away.
    pub fn conditional(&self, subject: Subject<'_>, origin: Option<&Origin>) -> Box<[RuleSet]> {
        self.conditional.find(subject, origin)
    }

    /// Checks whether this client may publish to the topic in this way.
    pub fn check_publish(
        &self,
        subject: Subject<'_>,
        topic: Topic<'_>,
        publish: Actions,
    ) -> Result<(), Refusal> {
        self.check(subject, topic, publish, |allowed| allowed.write)
    }

    /// Checks whether a message of the topic may be delivered to this client.
    pub fn check_read(&self, subject: Subject<'_>, topic: Topic<'_>) -> Result<(), Refusal> {
        self.check(subject, topic, Actions::READ, |allowed| allowed.read)
    }

    /// Checks whether this client may read everything that a subscription brings: a rule allows all topics of its
    /// filter, and no rule denies any of them. Then the messages need no check on delivery.
    ///
    /// For a `+`, the check looks at all rules with any level at that position. After `looks_max` rules it gives up,
    /// and the answer is no.
    pub fn check_subscribe(
        &self,
        subject: Subject<'_>,
        filter: &TopicFilter,
        looks_max: usize,
    ) -> Result<(), Refusal> {
        let fill = |level: &str| subject.fill(level);
        let allows = self.roots(subject, Actions::READ, |roots| roots.allows);
        let is_allowed = |allowed: &Allowed| allowed.read.then_some(());
        let allowed = self.index.allows.find_covering(&allows, filter.levels(), &fill, is_allowed);
        match self.check_denies(subject, filter, looks_max) {
            Ok(()) => allowed.ok_or(Refusal::NotAllowed),
            Err(Refusal::TooWide) => Err(allowed.map_or(Refusal::NotAllowed, |()| Refusal::TooWide)),
            Err(refusal) => Err(refusal),
        }
    }

    /// Checks that no rule denies this client a part of what a subscription brings. Gives up after `looks_max` rules.
    pub(super) fn check_denies(
        &self,
        subject: Subject<'_>,
        filter: &TopicFilter,
        looks_max: usize,
    ) -> Result<(), Refusal> {
        self.check_disconnects(subject, filter.levels(), Actions::READ)?;
        let fill = |level: &str| subject.fill(level);
        let denies = self.roots(subject, Actions::READ, |roots| roots.denies);
        match self.index.denies.find_overlapping(&denies, filter, &fill, looks_max, denying_line) {
            Ok(Some(line)) => Err(Refusal::Denied(line)),
            Ok(None) => Ok(()),
            Err(_) => Err(Refusal::TooWide),
        }
    }

    fn check(
        &self,
        subject: Subject<'_>,
        topic: Topic<'_>,
        action: Actions,
        is_allowed: impl Fn(&Allowed) -> bool,
    ) -> Result<(), Refusal> {
        let fill = |level: &str| subject.fill(level);
        let levels = || topic.levels().map(Level::Literal);
        self.check_disconnects(subject, levels(), action)?;
        let denies = self.roots(subject, action, |roots| roots.denies);
        if let Some(line) = self.index.denies.find_covering(&denies, levels(), &fill, denying_line) {
            return Err(Refusal::Denied(line));
        }
        let allows = self.roots(subject, action, |roots| roots.allows);
        let allowed = |allowed: &Allowed| is_allowed(allowed).then_some(());
        self.index.allows.find_covering(&allows, levels(), &fill, allowed).ok_or(Refusal::NotAllowed)
    }

    /// Checks that no rule disconnects the client for this action on the topic or filter with these levels.
    fn check_disconnects<'l>(
        &self,
        subject: Subject<'_>,
        levels: impl Iterator<Item = Level<'l>>,
        action: Actions,
    ) -> Result<(), Refusal> {
        let sets = subject.conditional.iter().filter(|set| set.disconnects && set.actions.overlaps(action));
        let roots: SmallVec<[NodeId; 4]> = sets.filter_map(|set| set.roots.denies).collect();
        if roots.is_empty() {
            return Ok(());
        }
        let fill = |level: &str| subject.fill(level);
        let line = self.index.denies.find_covering(&roots, levels, &fill, denying_line);
        line.map_or(Ok(()), |line| Err(Refusal::Disconnected(line)))
    }

    /// Returns the roots of the rules that apply to an action of a client.
    fn roots(
        &self,
        subject: Subject<'_>,
        action: Actions,
        of: impl Fn(&Roots) -> Option<NodeId>,
    ) -> SmallVec<[NodeId; 4]> {
        let of_user = match subject.username {
            Some(name) => self.users.get(name),
            None => Some(&self.anonymous),
        };
        let of_client = self.clients.get(subject.client_id);
        let conditional = subject.conditional.iter().filter(|set| set.actions.overlaps(action));
        let plain = [Some(&self.everyone), of_user, of_client].into_iter().flatten();
        plain.chain(conditional.map(|set| &set.roots)).filter_map(of).collect()
    }

    fn add(&mut self, rule: &Rule<'_>) {
        let index = &mut self.index;
        if rule.has_conditions() {
            return self.conditional.add(rule, |roots| index.add(roots, rule));
        }
        let roots = match rule.about {
            About::User(name) if rule.effect == Effect::AllowAll => {
                self.superusers.insert(name.into());
                return;
            }
            About::All => &mut self.everyone,
            About::Anonymous => &mut self.anonymous,
            About::User(name) => self.users.entry(name.into()).or_default(),
            About::Client(id) => self.clients.entry(id.into()).or_default(),
        };
        index.add(roots, rule);
    }

    /// Returns the number of rules, or parts of them, that decisions have looked at so far.
    #[cfg(test)]
    fn looks(&self) -> usize {
        self.index.allows.looks() + self.index.denies.looks()
    }
}

impl Index {
    /// Adds a rule below these roots.
    fn add(&mut self, roots: &mut Roots, rule: &Rule<'_>) {
        if rule.effect == Effect::Allow {
            let root = *roots.allows.get_or_insert_with(|| self.allows.add_root());
            let allowed = self.allows.value_mut(root, &rule.filter, has_names);
            allowed.read |= rule.actions.overlaps(Actions::READ);
            allowed.write |= rule.actions.overlaps(Actions::PUBLISH);
        } else {
            let root = *roots.denies.get_or_insert_with(|| self.denies.add_root());
            let first = self.denies.value_mut(root, &rule.filter, has_names);
            if *first == 0 {
                *first = u32::try_from(rule.line).unwrap_or(u32::MAX);
            }
        }
    }
}

fn denying_line(line: &u32) -> Option<u32> {
    Some(*line).filter(|&line| line > 0)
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
