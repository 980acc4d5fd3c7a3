//! The parser of ACL files.

use rumormq_mqtt::topic::{FilterError, TopicFilter};
use smol_str::SmolStr;

use crate::actions::TopicActionSet;
use crate::network::parse_network;
use crate::origin::ConnectionCondition;
use crate::pattern::has_name_placeholders;

/// Greatest sum of the [sizes](AclRule::size) of all rules. Rules of this size are loaded with 2 GB of memory.
const ACL_RULES_TOTAL_SIZE_MAX: usize = 10_000_000;

/// An error in an ACL file.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("line {line}: {fault}")]
pub struct AclError {
    /// The line, counted from 1.
    pub line: usize,
    /// The error in that line.
    pub fault: AclLineError,
}

/// An error in a line.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum AclLineError {
    /// The first word of the line is unknown.
    #[error(
        "{0:?} is none of user, superuser, client, role, everyone, topic, pattern, deny-wildcards and order, which a line begins with"
    )]
    Word(String),
    /// The line has no name.
    #[error("{0} wants a name behind it")]
    NoName(&'static str),
    /// The line has no filter.
    #[error("a rule is `{0} [read|write|readwrite|deny] FILTER`")]
    NoFilter(&'static str),
    /// The first of several words is neither an access word nor a condition nor the beginning of a topic.
    #[error(
        "{0:?} is none of read, write, readwrite, deny, denyread, denywrite and disconnect, and no condition; before a \
         filter with blanks, write which of them is meant"
    )]
    Access(String),
    /// A condition is not valid.
    #[error("{0}")]
    Condition(String),
    /// The filter has words or marks that were hardly meant as a part of a topic.
    #[error(
        "{filter:?} would be taken as a topic, word for word, and so deny nothing that is meant: {remedy}"
    )]
    Misworded {
        /// The filter, as written in the file.
        filter: String,
        /// The way to write the rule.
        remedy: &'static str,
    },
    /// A comment follows a name or a filter.
    #[error("{0:?}: a comment needs a line of its own, else it would be part of the name or filter")]
    Comment(String),
    /// The filter is not valid.
    #[error("{filter:?}: {error}")]
    Filter {
        /// The filter, as written in the file.
        filter: String,
        /// The error.
        error: FilterError,
    },
    /// The name of a role is not valid.
    #[error("{0:?}: a role's name has 1 to 64 letters, digits, and the characters . _ - : /")]
    Role(String),
    /// A `pattern` line stands among the rules of a role.
    #[error(
        "a pattern applies to all clients: write `topic` for a rule of this role, in which %c and %u work too, or put the \
         line `everyone` before it"
    )]
    PatternInRole,
    /// The line `order` has another word, or follows a rule.
    #[error("the only order is `order first-match`, and it stands before all rules")]
    Order,
    /// The rules up to this line would take too much memory.
    #[error(
        "the rules have more than {ACL_RULES_TOTAL_SIZE_MAX} topic levels, the limit for an ACL file; a rule with conditions counts twice, \
         and 8 more"
    )]
    TooLarge,
}

/// The rule that decides if several match.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum AclRulePrecedence {
    /// A rule that denies, wherever it stands.
    #[default]
    DenialWins,
    /// The first one in the file.
    FirstMatch,
}

/// A rule.
pub(super) struct AclRule<'a> {
    /// The line, counted from 1.
    pub line: usize,
    pub about: RuleClients<&'a str>,
    pub connections: ConnectionCondition,
    pub effect: AclRuleEffect,
    pub actions: TopicActionSet,
    pub filter: TopicFilter,
    /// Whether `%c` and `%u` in the filter stand for names.
    pub is_pattern: bool,
    /// Whether the rule is only about subscriptions with this very filter.
    pub is_exact: bool,
    /// Whether the rule is only about subscriptions with a wildcard, whatever their filter is.
    pub is_about_wildcards: bool,
}

/// The clients that a rule applies to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum RuleClients<Name> {
    All,
    Anonymous,
    User(Name),
    Client(Name),
    /// The users that have this role.
    Role(Name),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum AclRuleEffect {
    Allow,
    Deny,
    /// Like `Deny`, and the client is disconnected.
    Disconnect,
    /// All actions are allowed for all topics, and no other rule applies.
    AllowAll,
}

/// The part of a rule behind `topic` or `pattern`.
#[derive(Debug)]
pub(crate) struct AclTopicPermission<'a> {
    pub connections: ConnectionCondition,
    pub effect: AclRuleEffect,
    pub actions: TopicActionSet,
    pub filter: &'a str,
    /// Whether the rule is only about subscriptions with this very filter.
    pub is_exact: bool,
}

impl AclRule<'_> {
    /// Returns whether the rule depends on more than the client, the topic, and whether the client reads or writes.
    pub fn has_conditions(&self) -> bool {
        let is_plain = match self.effect {
            AclRuleEffect::Allow => !self.depends_on_packet(),
            AclRuleEffect::Deny => self.actions == TopicActionSet::ALL,
            AclRuleEffect::Disconnect => false,
            AclRuleEffect::AllowAll => true,
        };
        !is_plain
            || self.connections != ConnectionCondition::ALL
            || matches!(self.about, RuleClients::Role(_))
    }

    /// Returns the memory that the rule may take, in topic levels. A rule with conditions may be in two sets of its own.
    fn size(&self) -> usize {
        let levels = 1 + self.filter.as_str().matches('/').count();
        if self.has_conditions() { 2 * levels + 8 } else { levels }
    }

    /// Returns whether the rule depends on the QoS or the retain flag.
    pub fn depends_on_packet(&self) -> bool {
        self.actions.depends_on_publish() || self.actions.depends_on_subscription()
    }

    /// Returns the rule for all connections, and for any QoS and retain flag.
    pub fn without_conditions(self) -> Self {
        let kinds = [TopicActionSet::READ, TopicActionSet::PUBLISH].into_iter();
        let actions =
            kinds.filter(|kind| kind.overlaps(self.actions)).fold(TopicActionSet::NONE, TopicActionSet::or);
        AclRule { connections: ConnectionCondition::ALL, actions, ..self }
    }
}

impl<Name> RuleClients<Name> {
    pub fn map<Other>(self, change: impl Fn(Name) -> Other) -> RuleClients<Other> {
        match self {
            RuleClients::All => RuleClients::All,
            RuleClients::Anonymous => RuleClients::Anonymous,
            RuleClients::User(name) => RuleClients::User(change(name)),
            RuleClients::Client(id) => RuleClients::Client(change(id)),
            RuleClients::Role(name) => RuleClients::Role(change(name)),
        }
    }
}

/// Calls `add` for each rule of a file. Returns the order of the rules.
pub(super) fn read<'a>(
    content: &'a str,
    mut add: impl FnMut(AclRule<'a>),
) -> Result<AclRulePrecedence, AclError> {
    let (mut about, mut order, mut has_rules) = (RuleClients::Anonymous, AclRulePrecedence::default(), false);
    let mut size = 0;
    for (line, text) in (1..).zip(content.lines()) {
        let text = text.trim();
        if text.is_empty() || text.starts_with('#') {
            continue;
        }
        let fault = |fault| AclError { line, fault };
        let (word, rest) = split_word(text);
        let (about, parse_permission) = match word.to_ascii_lowercase().as_str() {
            "user" => {
                about = RuleClients::User(name("user", rest).map_err(fault)?);
                continue;
            }
            "superuser" => {
                about = RuleClients::User(name("superuser", rest).map_err(fault)?);
                (about, AclTopicPermission::ALL)
            }
            "client" => {
                about = RuleClients::Client(name("client", rest).map_err(fault)?);
                continue;
            }
            "role" => {
                let name = name("role", rest).map_err(fault)?;
                about = RuleClients::Role(
                    Some(name)
                        .filter(|it| is_role_name(it))
                        .ok_or_else(|| fault(AclLineError::Role(name.to_owned())))?,
                );
                continue;
            }
            "everyone" if rest.is_empty() => {
                about = RuleClients::All;
                continue;
            }
            "pattern" if matches!(about, RuleClients::Role(_)) => {
                return Err(fault(AclLineError::PatternInRole));
            }
            "order" if !has_rules && rest.eq_ignore_ascii_case("first-match") => {
                order = AclRulePrecedence::FirstMatch;
                continue;
            }
            "order" => return Err(fault(AclLineError::Order)),
            "deny-wildcards" if rest.is_empty() => (about, AclTopicPermission::NO_READING),
            "topic" => (about, parse_permission("topic", rest).map_err(fault)?),
            "pattern" => (RuleClients::All, parse_permission("pattern", rest).map_err(fault)?),
            _ => return Err(fault(AclLineError::Word(word.to_owned()))),
        };
        let AclTopicPermission { connections, effect, actions, filter, is_exact } = parse_permission;
        if effect != AclRuleEffect::Allow && has_emqx_placeholders(filter) {
            let remedy = "write a `pattern` line with %c and %u";
            return Err(fault(AclLineError::Misworded { filter: filter.to_owned(), remedy }));
        }
        let filter = TopicFilter::parse(filter)
            .map_err(|error| fault(AclLineError::Filter { filter: filter.to_owned(), error }))?;
        has_rules |= effect != AclRuleEffect::AllowAll;
        let is_pattern = matches!(about, RuleClients::All | RuleClients::Role(_));
        let is_about_wildcards = word.eq_ignore_ascii_case("deny-wildcards");
        let rule = AclRule {
            line,
            about,
            connections,
            effect,
            actions,
            filter,
            is_pattern,
            is_exact,
            is_about_wildcards,
        };
        size += rule.size();
        if size > ACL_RULES_TOTAL_SIZE_MAX {
            return Err(fault(AclLineError::TooLarge));
        }
        add(rule);
    }
    Ok(order)
}

/// Returns the name after `user`, `superuser` or `client`. It may contain blanks, and a `#` as in `Team #1`. A separate
/// `#` begins a comment, which is an error: if it were part of the name, the intended client would be left without its
/// rules.
fn name<'a>(word: &'static str, rest: &'a str) -> Result<&'a str, AclLineError> {
    if rest.is_empty() {
        return Err(AclLineError::NoName(word));
    }
    match rest.split_whitespace().any(|part| part == "#") {
        true => Err(AclLineError::Comment(rest.to_owned())),
        false => Ok(rest),
    }
}

impl AclTopicPermission<'_> {
    /// The permission of a superuser.
    const ALL: AclTopicPermission<'static> = AclTopicPermission {
        connections: ConnectionCondition::ALL,
        effect: AclRuleEffect::AllowAll,
        actions: TopicActionSet::ALL,
        filter: "#",
        is_exact: false,
    };

    const NO_READING: AclTopicPermission<'static> = AclTopicPermission {
        connections: ConnectionCondition::ALL,
        effect: AclRuleEffect::Deny,
        actions: TopicActionSet::READ,
        filter: "#",
        is_exact: false,
    };
}

/// Reads the conditions, the access and the filter of a rule. A line that Mosquitto accepts has no conditions: they
/// stand where it expects the access.
pub(crate) fn parse_permission<'a>(
    line: &'static str,
    mut rest: &'a str,
) -> Result<AclTopicPermission<'a>, AclLineError> {
    let (mut from, mut certificate, mut is_exact) = (None, None, false);
    // The actions that meet the conditions.
    let mut meeting = TopicActionSet::ALL;
    loop {
        let (word, behind) = split_word(rest);
        if behind.is_empty() {
            break; // The last word is the filter.
        }
        let is_repeated;
        (is_repeated, rest) = match word.to_ascii_lowercase().as_str() {
            "from" => {
                let (text, behind) = split_word(behind);
                let network = parse_network(text).ok_or_else(|| {
                    let expected = "from wants an address or a network, such as 10.0.0.0/8";
                    AclLineError::Condition(format!("{expected}, and not {text:?}"))
                })?;
                (from.replace(network).is_some(), behind)
            }
            "certificate" => {
                let (name, behind) = split_quoted_name(behind)?;
                (certificate.replace(SmolStr::new(name)).is_some(), behind)
            }
            "qos" => {
                let (text, behind) = split_word(behind);
                meeting = meeting.and(parse_qos_list_actions(text)?);
                (false, behind)
            }
            "retained" => {
                meeting = meeting.and(TopicActionSet::with_retain(true));
                (false, behind)
            }
            "unretained" => {
                meeting = meeting.and(TopicActionSet::with_retain(false));
                (false, behind)
            }
            "eq" => (std::mem::replace(&mut is_exact, true), behind),
            _ => break,
        };
        if is_repeated {
            return Err(AclLineError::Condition(format!(
                "a rule can have {word} once: write a rule for each"
            )));
        }
        if meeting == TopicActionSet::NONE {
            return Err(AclLineError::Condition("no publish meets all conditions of this rule".to_owned()));
        }
    }
    let (effect, mut actions, filter) = access(line, rest)?;
    if is_exact
        && (actions != TopicActionSet::READ || !filter.contains(['+', '#']) || has_name_placeholders(filter))
    {
        let why = "eq is about subscriptions: write `read` or `denyread` behind it, and a filter with a wildcard and \
                   without %c and %u";
        return Err(AclLineError::Condition(why.to_owned()));
    }
    if meeting != TopicActionSet::ALL {
        // With a word that denies both reading and writing, the conditions are about publishes.
        let kind =
            if actions == TopicActionSet::READ { TopicActionSet::READ } else { TopicActionSet::PUBLISH };
        if effect == AclRuleEffect::Allow && actions == TopicActionSet::ALL || !meeting.overlaps(kind) {
            let why = "qos is about either publishes or subscriptions, retained and unretained are about publishes: \
                       write `write`, `read` or a word for denying behind them";
            return Err(AclLineError::Condition(why.to_owned()));
        }
        actions = meeting.and(kind);
    }
    Ok(AclTopicPermission {
        connections: ConnectionCondition::With { from, certificate },
        effect,
        actions,
        filter,
        is_exact,
    })
}

/// Returns the actions with one of these QoS, such as `0` or `0,1`.
fn parse_qos_list_actions(text: &str) -> Result<TopicActionSet, AclLineError> {
    text.split(',').try_fold(TopicActionSet::NONE, |actions, qos| match qos {
        "0" | "1" | "2" => Ok(actions.or(TopicActionSet::with_qos(qos.as_bytes()[0] - b'0'))),
        _ => Err(AclLineError::Condition(format!(
            "qos wants 0, 1 or 2, or several as in 0,1, and not {text:?}"
        ))),
    })
}

/// Splits a name from the rest. A name with blanks has quotation marks around it.
fn split_quoted_name(rest: &str) -> Result<(&str, &str), AclLineError> {
    let Some(name) = rest.strip_prefix('"') else { return Ok(split_word(rest)) };
    let end = || AclLineError::Condition(format!("{rest:?}: the name has no quotation mark at its end"));
    name.split_once('"').map(|(name, behind)| (name, behind.trim_start())).ok_or_else(end)
}

/// Splits the rest of a rule into access and filter. The access is optional, and filters may contain blanks. So a first
/// word that contains a `/` belongs to the filter. Any other first word must be an access word: otherwise a misspelt
/// `deny` would leave open what it is meant to close.
fn access<'a>(
    line: &'static str,
    rest: &'a str,
) -> Result<(AclRuleEffect, TopicActionSet, &'a str), AclLineError> {
    let (word, behind) = split_word(rest);
    let (effect, actions, filter) = match word.to_ascii_lowercase().as_str() {
        "read" => (AclRuleEffect::Allow, TopicActionSet::READ, behind),
        "write" => (AclRuleEffect::Allow, TopicActionSet::PUBLISH, behind),
        "readwrite" => (AclRuleEffect::Allow, TopicActionSet::ALL, behind),
        "deny" => (AclRuleEffect::Deny, TopicActionSet::ALL, behind),
        // Mosquitto does not know the words below. To it, one that stands alone is a filter.
        _ if behind.is_empty() || word.contains('/') => (AclRuleEffect::Allow, TopicActionSet::ALL, rest),
        "denyread" => (AclRuleEffect::Deny, TopicActionSet::READ, behind),
        "denywrite" => (AclRuleEffect::Deny, TopicActionSet::PUBLISH, behind),
        "disconnect" => (AclRuleEffect::Disconnect, TopicActionSet::ALL, behind),
        _ => return Err(AclLineError::Access(word.to_owned())),
    };
    if filter.is_empty() {
        return Err(AclLineError::NoFilter(line));
    }
    if let Some(remedy) = misworded_denial_hint(effect != AclRuleEffect::Allow, filter) {
        return Err(AclLineError::Misworded { filter: filter.to_owned(), remedy });
    }
    // No filter has a # after a blank.
    match filter.split_whitespace().skip(1).any(|part| part.starts_with('#')) {
        true => Err(AclLineError::Comment(filter.to_owned())),
        false => Ok((effect, actions, filter)),
    }
}

/// Returns the remedy if the filter shows that a denial is worded in a way that the format does not have.
fn misworded_denial_hint(denies: bool, filter: &str) -> Option<&'static str> {
    let (word, behind) = split_word(filter);
    let word = if behind.is_empty() { String::new() } else { word.to_ascii_lowercase() };
    let is_quoted =
        ['"', '\''].into_iter().any(|mark| filter.starts_with(mark) && filter[1..].ends_with(mark));
    match (denies, word.as_str()) {
        (_, "deny" | "denyread" | "denywrite") | (true, "read" | "write" | "readwrite" | "disconnect") => {
            Some("write one word: deny, denyread, denywrite or disconnect")
        }
        (true, "from" | "certificate" | "qos" | "retained" | "unretained" | "eq") => {
            Some("write conditions before the word that denies")
        }
        _ => (denies && is_quoted).then_some("write the filter without quotation marks"),
    }
}

fn has_emqx_placeholders(filter: &str) -> bool {
    filter.contains("${clientid}") || filter.contains("${username}")
}

/// Returns whether a text can be the name of a role.
pub fn is_role_name(name: &str) -> bool {
    (1..=64).contains(&name.chars().count())
        && name.chars().all(|it| it.is_alphanumeric() || "._-:/".contains(it))
}

/// Returns whether a rule in a file may have this filter.
pub fn is_valid_acl_file_filter(denies: bool, filter: &str) -> bool {
    misworded_denial_hint(denies, filter).is_none() && !(denies && has_emqx_placeholders(filter))
}

fn split_word(line: &str) -> (&str, &str) {
    let (word, rest) = line.split_once(char::is_whitespace).unwrap_or((line, ""));
    (word, rest.trim_start())
}
