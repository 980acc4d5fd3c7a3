//! Translates the file of Mosquitto's dynamic security plug-in into a password file and an ACL file. This module is pure.
//!
//! There, a client gets a message if it may subscribe to its topic and may receive it. Here one list of rules decides about
//! reading, so each rule that allows subscribing is replaced by its intersections with the rules about receiving.
//!
//! The file is read as the plug-in reads it: the letter case of keys does not matter, the first of two entries with the same
//! name counts, only a group lists its members, and a default that is missing denies.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;

use regex_lite::{Captures, Regex};
use rumormq_mqtt::topic::TopicFilter;
use serde::Deserialize;

use super::files::check_password_hash;

/// The most rules that are made. Two lists of a user multiply.
const DYNSEC_RULES_MAX: usize = 2_000_000;
/// Mosquitto 2.1 cuts priorities to this size.
const DYNSEC_PRIORITY_MAX: i64 = 100_000;

#[derive(Deserialize)]
struct DynSecFile {
    #[serde(rename = "defaultaclaccess", default)]
    defaults: BTreeMap<String, bool>,
    clients: Vec<DynSecClient>,
    #[serde(default)]
    groups: Vec<DynSecGroup>,
    #[serde(default)]
    roles: Vec<DynSecRole>,
    #[serde(rename = "anonymousgroup")]
    anonymous_group: Option<String>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct DynSecClient {
    username: String,
    encoded_password: Option<String>,
    password: Option<String>,
    salt: Option<String>,
    iterations: Option<u32>,
    clientid: Option<String>,
    disabled: bool,
    roles: Vec<DynSecLink>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct DynSecGroup {
    groupname: String,
    roles: Vec<DynSecLink>,
    clients: Vec<DynSecLink>,
}

/// A role of a client or group, or a member of a group.
#[derive(Default, Deserialize)]
#[serde(default)]
struct DynSecLink {
    rolename: String,
    username: String,
    priority: Option<i64>,
}

#[derive(Deserialize)]
struct DynSecRole {
    rolename: String,
    allowwildcardsubs: Option<bool>,
    #[serde(default)]
    acls: Vec<DynSecRule>,
}

#[derive(Deserialize)]
struct DynSecRule {
    acltype: String,
    topic: String,
    #[serde(default)]
    priority: i64,
    #[serde(default)]
    allow: bool,
}

#[derive(Default)]
pub(super) struct DynSecTranslation {
    pub users: String,
    pub acl: String,
    pub notes: BTreeSet<String>,
    /// The rules that were made or compared.
    work: usize,
}

/// A rule of one user. A filter of `None` stands for all topics.
enum DynSecUserRule {
    Allow(Option<String>),
    Deny(String),
    /// It denies only a subscription with this very filter.
    DenyLiteral(String),
    DenyWildcards,
}

pub(super) fn translate_dynamic_security(text: &str) -> Result<DynSecTranslation, String> {
    let unreadable = |error: serde_json::Error| {
        format!("its file cannot be read at line {}, column {}", error.line(), error.column())
    };
    let mut file: DynSecFile = serde_json::from_str(&with_lowercase_keys(text)).map_err(unreadable)?;
    // Mosquitto 2.0, which has no encoded passwords, takes `%u` as text.
    let is_of_2_1 = file.clients.iter().any(|it| it.encoded_password.is_some());
    let most = if is_of_2_1 { DYNSEC_PRIORITY_MAX } else { i64::MAX };
    let rank = |priority: Option<i64>| Reverse(priority.unwrap_or(-1).clamp(-most, most));
    for role in &mut file.roles {
        let mut seen = BTreeSet::new();
        role.acls.iter_mut().for_each(|it| it.acltype.make_ascii_lowercase());
        role.acls.retain(|it| !it.topic.is_empty() && seen.insert((it.acltype.clone(), it.topic.clone())));
        // Mosquitto's order of equal priorities changes with each start, so denials come first.
        role.acls.sort_by_key(|it| (it.acltype != "subscribeliteral", rank(Some(it.priority)), it.allow));
    }
    let (roles, groups) =
        (first_by_name(&file.roles, |it| &it.rolename), first_by_name(&file.groups, |it| &it.groupname));
    let mut memberships: BTreeMap<&str, BTreeSet<_>> = BTreeMap::new();
    for (name, group) in &groups {
        for (member, link) in first_by_name(&group.clients, |it| &it.username) {
            memberships.entry(member).or_default().insert((rank(link.priority), *name));
        }
    }
    let roles_of = |links: &[DynSecLink]| -> Vec<&DynSecRole> {
        let links = first_by_name(links, |it| &it.rolename).into_iter();
        let order: BTreeSet<_> = links.map(|(name, link)| (rank(link.priority), name)).collect();
        order.into_iter().filter_map(|(_, name)| roles.get(name).copied()).collect()
    };
    let mut to = DynSecTranslation { acl: "order first-match\n".to_owned(), ..DynSecTranslation::default() };
    let anonymous = file.anonymous_group.as_deref().and_then(|name| groups.get(name));
    to.add_rules(&anonymous.map_or_default(|group| roles_of(&group.roles)), &file.defaults, None)?;
    for (name, client) in first_by_name(&file.clients, |it| &it.username) {
        if to.add_user(client) {
            let own_groups =
                memberships.get(name).into_iter().flatten().map(|(_, group)| &groups[group].roles);
            let own_roles: Vec<_> = std::iter::once(&client.roles)
                .chain(own_groups)
                .flat_map(|it| roles_of(it))
                .take(DYNSEC_RULES_MAX)
                .collect();
            to.add_rules(&own_roles, &file.defaults, is_of_2_1.then_some(name))?;
        }
    }
    Ok(to)
}

/// Returns JSON with its keys in lower case. Nothing moves, so the positions of errors stay.
fn with_lowercase_keys(json: &str) -> String {
    let strings = Regex::new(r#""(?:[^"\\]|\\.)*"(\s*:)?"#).expect("the pattern is valid");
    let lowered = |found: &Captures<'_>| match found.get(1) {
        Some(_) => found[0].to_ascii_lowercase(),
        None => found[0].to_owned(),
    };
    strings.replace_all(json, lowered).into_owned()
}

/// Returns the first entry with each name. An entry without a name does not count.
fn first_by_name<T>(all: &[T], name: fn(&T) -> &String) -> BTreeMap<&str, &T> {
    let mut first = BTreeMap::new();
    for entry in all.iter().filter(|it| !name(it).is_empty()) {
        first.entry(name(entry).as_str()).or_insert(entry);
    }
    first
}

/// Returns whether a text stays the same as the end of a line.
fn is_safe_at_line_end(text: &str) -> bool {
    !text.is_empty() && text.trim() == text && !text.contains(char::is_control) && !text.contains(" #")
}

impl DynSecTranslation {
    /// Adds a user and begins its rules. Returns `false` if it is left out.
    fn add_user(&mut self, client: &DynSecClient) -> bool {
        let DynSecClient { username: name, password, salt, iterations, .. } = client;
        let reason = if client.disabled {
            "it is disabled"
        } else if client.clientid.is_some() {
            "a user cannot be bound to one client identifier: remove its clientid, and import again"
        } else if !is_safe_at_line_end(name) || name.starts_with('#') {
            "a password file cannot have this name"
        } else {
            let older =
                || Some(format!("$7${}${}${}", iterations.as_ref()?, salt.as_ref()?, password.as_ref()?));
            let fits = |hash: &String| {
                is_safe_at_line_end(hash)
                    && !hash.contains(':')
                    && !name.contains(':')
                    && check_password_hash(name, hash).is_ok()
            };
            if let Some(hash) = client.encoded_password.clone().or_else(older).filter(fits) {
                let _ = writeln!(self.users, "{name}:{hash}");
            } else {
                let note = "keeps its access rules, and gets no password: it can log in with a certificate";
                self.notes.insert(format!("user {name:?} {note}"));
            }
            let _ = writeln!(self.acl, "\nuser {name}");
            return true;
        };
        self.notes.insert(format!("user {name:?} is left out: {reason}"));
        false
    }

    /// Adds the rules of a user with these roles. `user` takes the place of `%u`.
    fn add_rules(
        &mut self,
        roles: &[&DynSecRole],
        defaults: &BTreeMap<String, bool>,
        user: Option<&str>,
    ) -> Result<(), String> {
        let too_many = || format!("its users have more than {DYNSEC_RULES_MAX} rules together");
        self.work += roles.iter().map(|role| 1 + role.acls.len()).sum::<usize>();
        if self.work > DYNSEC_RULES_MAX {
            return Err(too_many());
        }
        let [sending, receiving, subscribing] = ["publishclientsend", "publishclientreceive", "subscribe"]
            .map(|kind| {
                let mut rules = self.rules_about(kind, roles, user);
                rules.extend((defaults.get(kind) == Some(&true)).then_some(DynSecUserRule::Allow(None)));
                rules
            });
        self.work += (receiving.len() + 1) * (subscribing.len() + 1);
        if self.work > DYNSEC_RULES_MAX {
            return Err(too_many());
        }
        sending.iter().for_each(|rule| self.write(rule, "write"));
        for rule in &subscribing {
            match rule {
                DynSecUserRule::Allow(filter) => {
                    let parts = receiving.iter().filter_map(|received| received.within(filter.as_deref()));
                    parts.for_each(|part| self.write(&part, "read"));
                }
                _ => self.write(rule, "read"),
            }
        }
        Ok(())
    }

    /// Returns the rules of these roles about one kind of action, in the order in which Mosquitto asks them.
    fn rules_about(&mut self, kind: &str, roles: &[&DynSecRole], user: Option<&str>) -> Vec<DynSecUserRule> {
        let (mut rules, mut denied, mut denies_wildcards) = (Vec::new(), BTreeSet::new(), false);
        let types: &[&str] =
            if kind == "subscribe" { &["subscribeliteral", "subscribepattern"] } else { &[kind] };
        for role in roles {
            // The denial comes before the role's own rules, and so before those of all later roles.
            if kind == "subscribe"
                && role.allowwildcardsubs == Some(false)
                && !std::mem::replace(&mut denies_wildcards, true)
            {
                rules.push(DynSecUserRule::DenyWildcards);
            }
            for rule in role.acls.iter().filter(|it| types.contains(&&*it.acltype)) {
                let is_literal = rule.acltype == "subscribeliteral";
                let is_literal_wildcard = is_literal && rule.topic.contains(['+', '#']);
                if is_literal && denied.contains(&rule.topic) || is_literal_wildcard && denies_wildcards {
                    continue;
                }
                denied.extend((!rule.allow).then_some(&rule.topic));
                if !is_literal && TopicFilter::parse(&rule.topic).is_err() {
                    self.notes
                        .insert(format!("{:?} is no topic filter, so later rules are left out", rule.topic));
                    rules.push(DynSecUserRule::Deny("#".to_owned()));
                    continue;
                }
                rules.extend(self.filter(rule, user.filter(|_| !is_literal)).map(
                    |filter| match rule.allow {
                        true => DynSecUserRule::Allow(Some(filter)),
                        false if is_literal_wildcard && filter == rule.topic => {
                            DynSecUserRule::DenyLiteral(filter)
                        }
                        false => DynSecUserRule::Deny(filter),
                    },
                ));
            }
        }
        rules
    }

    /// Returns the filter of a rule. If it cannot be written exactly, a denial gets wider, and a permission is left out.
    fn filter(&mut self, rule: &DynSecRule, user: Option<&str>) -> Option<String> {
        if rule.topic.starts_with("$share/") {
            self.notes.insert(format!(
                "a rule about {:?} has no effect: rules see the filter behind the group",
                rule.topic
            ));
        }
        let user = user.filter(|name| !name.contains(['/', '+', '#', '%', '$']));
        let levels = rule.topic.split('/').map(|level| user.filter(|_| level == "%u").unwrap_or(level));
        let is_unknown = |level: &str| ["%u", "%c", "${", "\""].iter().any(|it| level.contains(it));
        let filter =
            levels.clone().map(|it| if is_unknown(it) { "+" } else { it }).collect::<Vec<_>>().join("/");
        let is_valid = is_safe_at_line_end(&filter) && TopicFilter::parse(&filter).is_ok();
        if is_valid && !levels.clone().any(is_unknown) {
            return Some(filter);
        }
        let outcome = if rule.allow { "is left out" } else { "denies more" };
        self.notes.insert(format!(
            "a rule about {:?} {outcome}: a rule of one user cannot have this topic",
            rule.topic
        ));
        (!rule.allow).then(|| if is_valid { filter } else { "#".to_owned() })
    }

    fn write(&mut self, rule: &DynSecUserRule, access: &str) {
        let _ = match rule {
            DynSecUserRule::Allow(None) => writeln!(self.acl, "topic {access} #\ntopic {access} $SYS/#"),
            DynSecUserRule::Allow(Some(filter)) => writeln!(self.acl, "topic {access} {filter}"),
            DynSecUserRule::Deny(filter) => writeln!(self.acl, "topic deny{access} {filter}"),
            DynSecUserRule::DenyLiteral(filter) => writeln!(self.acl, "topic eq deny{access} {filter}"),
            DynSecUserRule::DenyWildcards => writeln!(self.acl, "deny-wildcards"),
        };
    }
}

impl DynSecUserRule {
    /// Returns the part of a rule about receiving that is within a filter, if there is any.
    fn within(&self, outer: Option<&str>) -> Option<DynSecUserRule> {
        let part =
            |own: &String| outer.map_or(Some(own.clone()), |outer| topic_filter_intersection(outer, own));
        match self {
            DynSecUserRule::Allow(None) => Some(DynSecUserRule::Allow(outer.map(str::to_owned))),
            DynSecUserRule::Allow(Some(own)) => Some(DynSecUserRule::Allow(Some(part(own)?))),
            DynSecUserRule::Deny(own) => part(own).map(DynSecUserRule::Deny),
            DynSecUserRule::DenyLiteral(_) | DynSecUserRule::DenyWildcards => {
                unreachable!("they are about subscribing")
            }
        }
    }
}

/// Returns the filter for the topics that both filters match, if there are any.
fn topic_filter_intersection(one: &str, other: &str) -> Option<String> {
    if one.starts_with('$') != other.starts_with('$') {
        return None;
    }
    let (mut one, mut other, mut both) = (one.split('/'), other.split('/'), Vec::new());
    loop {
        match (one.next(), other.next()) {
            (None, None) => return Some(both.join("/")),
            (Some("#"), level) => {
                return Some(both.into_iter().chain(level).chain(other).collect::<Vec<_>>().join("/"));
            }
            (level, Some("#")) => {
                return Some(both.into_iter().chain(level).chain(one).collect::<Vec<_>>().join("/"));
            }
            (Some("+"), Some(level)) | (Some(level), Some("+")) => both.push(level),
            (Some(level), Some(same)) if level == same => both.push(level),
            _ => return None,
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn filters_intersect_level_by_level() {
        for (one, other, both) in [
            ("a/#", "+/b/+", Some("a/b/+")),
            ("a/#", "a", Some("a")),
            ("#", "$SYS/#", None),
            ("a/+", "a/b/c", None),
            ("a/b", "a/c", None),
        ] {
            assert_eq!(
                [topic_filter_intersection(one, other), topic_filter_intersection(other, one)],
                [both.map(str::to_owned), both.map(str::to_owned)]
            );
        }
    }

    #[test]
    fn reading_needs_both_rights_and_own_roles_come_before_those_of_groups() {
        let rule = |kind, topic, allow| json!({"acltype": kind, "topic": topic, "allow": allow});
        let hash = "A".repeat(86) + "==";
        let client = |name, id: Option<&str>| json!({"username": name, "password": hash, "salt": "c2FsdHNhbHRzYWx0", "iterations": 101, "clientid": id, "roles": [{"rolename": "own"}]});
        let file = json!({
            "defaultACLAccess": {"publishClientReceive": false},
            "clients": [client("ann", None), client("bound", Some("id"))],
            "groups": [{"groupname": "g", "roles": [{"rolename": "all"}], "clients": [{"username": "ann"}]}],
            "roles": [
                {"rolename": "own", "acls": [rule("publishClientSend", "a/b", false), rule("subscribePattern", "a/#", true)]},
                {"rolename": "all", "acls": [rule("publishClientSend", "a/#", true), rule("publishClientReceive", "+/c", true),
                                             rule("publishClientSend", "u/%c", true)]},
            ],
        });
        let translated = translate_dynamic_security(&file.to_string()).unwrap();
        assert_eq!(translated.users, format!("ann:$7$101$c2FsdHNhbHRzYWx0${hash}\n"));
        let rules = "topic denywrite a/b\ntopic write a/#\ntopic read a/c\n";
        assert_eq!(translated.acl, format!("order first-match\n\nuser ann\n{rules}"));
        assert_eq!(translated.notes.len(), 2, "{:?}", translated.notes);
    }

    /// Returns the rules of the user `ann` in a file of Mosquitto 2.1, who has these roles in this order.
    fn rules_of(roles: serde_json::Value) -> String {
        let own: Vec<_> =
            roles.as_array().unwrap().iter().map(|it| json!({"rolename": it["rolename"]})).collect();
        let clients = json!([{"username": "ann", "encoded_password": "", "roles": own}]);
        let file =
            json!({"defaultACLAccess": {"publishClientReceive": true}, "clients": clients, "roles": roles});
        translate_dynamic_security(&file.to_string()).unwrap().acl
    }

    fn allow(kind: &str, topic: &str) -> serde_json::Value {
        json!({"acltype": kind, "topic": topic, "allow": true})
    }

    #[test]
    fn a_role_without_wildcards_denies_those_that_no_earlier_role_allows() {
        let rules = rules_of(json!([
            {"rolename": "1", "acls": [allow("subscribePattern", "a/#")]},
            {"rolename": "2", "allowwildcardsubs": false, "acls": [allow("subscribePattern", "b/#"), allow("subscribeLiteral", "c/#")]},
            {"rolename": "3", "allowwildcardsubs": true, "acls": [allow("subscribePattern", "d/#")]},
        ]));
        let acl = rumormq_access::acl::Acl::parse(&rules).unwrap();
        let subject =
            rumormq_access::pattern::AclSubject { client_id: "c", username: Some("ann"), conditional: &[] };
        let conditional = acl.conditional(subject, &[], None);
        let subject = rumormq_access::pattern::AclSubject { conditional: &conditional, ..subject };
        let check = |filter| acl.check_subscribe(subject, &TopicFilter::parse(filter).unwrap(), 0, 100);
        assert_eq!(
            ["a/#", "a/+", "b/1", "d/1", "c/1"].map(|it| check(it).is_ok()),
            [true, true, true, true, false]
        );
        let is_refused = |filter| check(filter).is_err_and(|it| it.refuses_subscription());
        assert_eq!(["#", "b/#", "b/+", "c/#", "d/#"].map(is_refused), [true; 5]);
    }

    #[test]
    fn a_literal_has_no_placeholder_and_a_broken_filter_ends_the_rules() {
        let acls = [
            allow("subscribeLiteral", "l/%u"),
            allow("subscribePattern", "p/%u"),
            allow("publishClientSend", "a/#/b"),
        ];
        let rules = rules_of(json!([{"rolename": "1", "acls": acls}]));
        assert_eq!(rules, "order first-match\n\nuser ann\ntopic denywrite #\ntopic read p/ann\n");
    }
}
