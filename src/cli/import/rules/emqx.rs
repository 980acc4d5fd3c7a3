//! The rules of `acl.conf`, as EMQX means them.

use clap::ValueEnum;
use ipnet::IpNet;
use rumormq_access::emqx_topic::EmqxTopic;
use rumormq_access::parse_network;

use super::is_safe_in_acl_line;
use super::notes::{AclImportDifference, AclImportNotes};
use crate::cli::import::terms::{ErlangTerm, ErlangTermError};

/// Most kinds of clients that `and` results in.
const EMQX_CLIENT_COMBINATIONS_MAX: usize = 1000;

/// The filter for all topics. To EMQX it also matches those that begin with `$`.
const ALL_TOPICS: EmqxTopic<'static> = EmqxTopic { text: "#", is_exact: false };

/// The value of `EMQX_SECURITY_PROFILE`, which rules may depend on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(in crate::cli::import) enum EmqxSecurityProfile {
    Legacy,
    Hardened,
}

/// A rule. If it allows, it has only what is understood; if it denies, it has at least what EMQX denies.
pub(super) struct EmqxRule<'a> {
    pub line: usize,
    pub allows: bool,
    /// The kinds of clients that it applies to.
    pub clients: Vec<EmqxClientCondition<'a>>,
    pub access: EmqxAccess,
    pub topics: Vec<EmqxTopic<'a>>,
}

/// A kind of clients.
#[derive(Clone, Copy, PartialEq)]
pub(super) struct EmqxClientCondition<'a> {
    pub who: ClientSelector<'a>,
    /// Their network, if they have to be in one.
    pub from: Option<IpNet>,
    /// Whether the rule applies to all of them. Otherwise it has a further condition that no line can have.
    pub is_exact: bool,
}

#[derive(Clone, Copy, PartialEq)]
pub(super) enum ClientSelector<'a> {
    Everybody,
    User(&'a str),
    Client(&'a str),
}

/// The actions that a rule applies to.
#[derive(PartialEq)]
pub(super) struct EmqxAccess {
    pub reads: bool,
    pub writes: bool,
    /// The QoS of publishes and subscriptions, in ascending order.
    pub qos: Vec<u8>,
    /// The retain flag of publishes, if it matters.
    pub retain: Option<bool>,
}

/// Reads a rule, and notes the parts that are not understood.
pub(super) fn read<'a>(
    line: usize,
    term: &'a ErlangTerm,
    profile: Option<EmqxSecurityProfile>,
    notes: &mut AclImportNotes,
) -> Result<EmqxRule<'a>, ErlangTermError> {
    let (allows, parts) = match split_tagged_tuple(term) {
        Some(("allow", parts)) => (true, parts),
        Some(("deny", parts)) => (false, parts),
        _ => return Err(ErlangTermError::new(line, "a rule begins with {allow, or {deny,")),
    };
    let mut reader = EmqxRuleReader { line, allows, profile, notes };
    let mut rule = EmqxRule {
        line,
        allows,
        clients: vec![EmqxClientCondition::ALL],
        access: EmqxAccess::all(),
        topics: vec![ALL_TOPICS],
    };
    match parts {
        [who]
            if atom(who) == Some("all")
                || matches!(split_tagged_tuple(who), Some(("security_profile", _))) =>
        {
            rule.clients = reader.clients(who);
        }
        [who, action, topics] => {
            rule.clients = reader.clients(who);
            rule.topics = reader.topics(topics);
            match access(action) {
                Some(access) if access.qos.is_empty() => rule.topics.clear(),
                Some(access) => rule.access = access,
                None if reader.note_unknown() => {}
                None => rule.topics.clear(),
            }
        }
        _ if reader.note_unknown() => {}
        _ => rule.topics.clear(),
    }
    Ok(rule)
}

impl EmqxRule<'_> {
    /// Returns whether the rule applies to every client, action and topic.
    pub fn is_for_everything(&self) -> bool {
        self.clients.contains(&EmqxClientCondition::ALL)
            && self.access == EmqxAccess::all()
            && self.topics.contains(&ALL_TOPICS)
    }
}

struct EmqxRuleReader<'n> {
    line: usize,
    allows: bool,
    profile: Option<EmqxSecurityProfile>,
    notes: &'n mut AclImportNotes,
}

impl EmqxRuleReader<'_> {
    /// Notes a part that is not understood. Returns whether the part is taken to match everything, or else nothing.
    fn note_unknown(&mut self) -> bool {
        self.notes.add(self.line, AclImportDifference::Unknown { allows: self.allows });
        !self.allows
    }

    fn topics<'a>(&mut self, topics: &'a ErlangTerm) -> Vec<EmqxTopic<'a>> {
        let topic = |term: &'a ErlangTerm| match (term, split_tagged_tuple(term)) {
            (ErlangTerm::Text(text), _) => Some(EmqxTopic::parse(text)),
            (_, Some(("eq", [ErlangTerm::Text(text)]))) => Some(EmqxTopic { text, is_exact: true }),
            _ => None,
        };
        let topics: Vec<Option<EmqxTopic<'a>>> = match topics {
            ErlangTerm::List(list) => list.iter().map(topic).collect(),
            other => vec![(atom(other) == Some("all")).then_some(ALL_TOPICS)],
        };
        topics
            .into_iter()
            .filter_map(|topic| topic.or_else(|| self.note_unknown().then_some(ALL_TOPICS)))
            .collect()
    }

    /// Returns the kinds of clients that a condition applies to.
    fn clients<'a>(&mut self, who: &'a ErlangTerm) -> Vec<EmqxClientCondition<'a>> {
        let named = |who: Option<ClientSelector<'a>>| {
            who.map_or(EmqxClientCondition::SOME, |who| EmqxClientCondition {
                who,
                ..EmqxClientCondition::ALL
            })
        };
        match split_tagged_tuple(who) {
            Some(("or", [ErlangTerm::List(ways)])) => ways.iter().flat_map(|way| self.clients(way)).collect(),
            Some(("and", [ErlangTerm::List(parts)])) => {
                parts.iter().fold(vec![EmqxClientCondition::ALL], |all, part| {
                    let more = self.clients(part);
                    if all.len() > 1
                        && more.len() > 1
                        && all.len() * more.len() > EMQX_CLIENT_COMBINATIONS_MAX
                    {
                        return vec![EmqxClientCondition::SOME];
                    }
                    all.iter().flat_map(|one| more.iter().filter_map(|other| one.and(*other))).collect()
                })
            }
            Some(("ipaddr", [network])) => vec![in_network(network)],
            Some(("ipaddrs", [ErlangTerm::List(networks)])) => networks.iter().map(in_network).collect(),
            Some(("user" | "username", [name])) => {
                vec![named(single_matching_name(name).map(ClientSelector::User))]
            }
            Some(("client" | "clientid", [id])) => {
                vec![named(single_matching_name(id).map(ClientSelector::Client))]
            }
            Some(("security_profile", [profile])) => {
                self.has_profile(profile).then_some(EmqxClientCondition::ALL).into_iter().collect()
            }
            _ if atom(who) == Some("all") => vec![EmqxClientCondition::ALL],
            _ => vec![EmqxClientCondition::SOME],
        }
    }

    /// Returns whether EMQX ran with this profile. If that is not known, the answer is the one that allows less.
    fn has_profile(&mut self, name: &ErlangTerm) -> bool {
        match (atom(name).and_then(|name| EmqxSecurityProfile::from_str(name, false).ok()), self.profile) {
            (None, _) => self.note_unknown(),
            (Some(wanted), Some(profile)) => wanted == profile,
            (Some(_), None) => {
                self.notes.add(self.line, AclImportDifference::Profile);
                !self.allows
            }
        }
    }
}

impl<'a> EmqxClientCondition<'a> {
    const ALL: EmqxClientCondition<'static> =
        EmqxClientCondition { who: ClientSelector::Everybody, from: None, is_exact: true };
    /// Clients that no line can name.
    const SOME: EmqxClientCondition<'static> =
        EmqxClientCondition { is_exact: false, ..EmqxClientCondition::ALL };

    /// Returns the clients that are of both kinds, or `None` if there are none.
    fn and(self, other: EmqxClientCondition<'a>) -> Option<EmqxClientCondition<'a>> {
        if self.who.excludes(other.who) {
            return None;
        }
        let from = match (self.from, other.from) {
            (Some(wide), Some(narrow)) | (Some(narrow), Some(wide)) if wide.contains(&narrow) => Some(narrow),
            (Some(_), Some(_)) => return None,
            (one, other) => one.or(other),
        };
        let (who, is_exact) = match (self.who, other.who) {
            (ClientSelector::Everybody, who) | (who, ClientSelector::Everybody) => (who, true),
            (who, other) => (who, who == other),
        };
        Some(EmqxClientCondition { who, from, is_exact: is_exact && self.is_exact && other.is_exact })
    }
}

impl<'a> ClientSelector<'a> {
    /// Returns the user name or the client identifier.
    pub fn name(self) -> Option<&'a str> {
        match self {
            ClientSelector::Everybody => None,
            ClientSelector::User(name) | ClientSelector::Client(name) => Some(name),
        }
    }

    /// Returns whether no client is both.
    pub fn excludes(self, other: ClientSelector<'_>) -> bool {
        match (self, other) {
            (ClientSelector::User(one), ClientSelector::User(other))
            | (ClientSelector::Client(one), ClientSelector::Client(other)) => one != other,
            _ => false,
        }
    }
}

impl EmqxAccess {
    fn all() -> EmqxAccess {
        EmqxAccess { reads: true, writes: true, qos: vec![0, 1, 2], retain: None }
    }
}

/// Returns the actions that a rule applies to, or `None` if they are not understood.
fn access(action: &ErlangTerm) -> Option<EmqxAccess> {
    let (word, options) = match split_tagged_tuple(action) {
        Some((word, [ErlangTerm::List(options)])) => (word, &options[..]),
        _ => (atom(action)?, &[][..]),
    };
    let (reads, writes) = match word {
        "subscribe" => (true, false),
        "publish" => (false, true),
        "all" | "pubsub" => (true, true),
        _ => return None,
    };
    // All options `qos` count, and the first option `retain`.
    let (mut qos, mut retain) = (None::<Vec<u8>>, None);
    for option in options {
        match split_tagged_tuple(option)? {
            ("qos", [value]) => {
                let list =
                    if let ErlangTerm::List(list) = value { &list[..] } else { std::slice::from_ref(value) };
                let qos = qos.get_or_insert_default();
                for value in list {
                    let ErlangTerm::Number(value @ 0..=2) = value else { return None };
                    qos.push(*value as u8);
                }
            }
            ("retain", [value]) => {
                let value = atom(value)?;
                retain = retain.or(Some(if value == "all" { None } else { Some(value.parse().ok()?) }));
            }
            _ => return None,
        }
    }
    let qos = (0..=2).filter(|one| qos.as_ref().is_none_or(|list| list.contains(one))).collect();
    Some(EmqxAccess { reads, writes, qos, retain: retain.flatten() })
}

fn in_network(network: &ErlangTerm) -> EmqxClientCondition<'static> {
    let from = if let ErlangTerm::Text(text) = network { parse_network(text) } else { None };
    EmqxClientCondition { from, is_exact: from.is_some(), ..EmqxClientCondition::ALL }
}

/// Returns the only name that matches, if a line can have it. A regular expression may match a single name, too.
fn single_matching_name(name: &ErlangTerm) -> Option<&str> {
    let is_plain = |name: &&str| name.chars().all(|c| c.is_alphanumeric() || matches!(c, '-' | '_' | '@'));
    let name = match (name, split_tagged_tuple(name)) {
        (ErlangTerm::Text(name), _) => name,
        (_, Some(("re", [ErlangTerm::Text(regex)]))) => {
            regex.strip_prefix('^')?.strip_suffix('$').filter(is_plain)?
        }
        _ => return None,
    };
    (is_safe_in_acl_line(name) && !name.split_whitespace().any(|word| word == "#")).then_some(name)
}

fn atom(term: &ErlangTerm) -> Option<&str> {
    if let ErlangTerm::Atom(word) = term { Some(word) } else { None }
}

/// Splits a tuple into the atom at its beginning and the rest.
fn split_tagged_tuple(term: &ErlangTerm) -> Option<(&str, &[ErlangTerm])> {
    let ErlangTerm::Tuple(parts) = term else { return None };
    let (tag, rest) = parts.split_first()?;
    Some((atom(tag)?, rest))
}
