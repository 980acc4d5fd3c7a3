//! Translates the file of Mosquitto's dynamic security plug-in into a password file and an ACL file. This module is pure.
//!
//! There, a client gets a message if it may subscribe to its topic and may receive it. Here one list of rules decides about
//! reading, so each rule that allows receiving is replaced by its intersections with the rules about subscribing.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;

use serde::Deserialize;

use crate::thin::{CollectBTree, SmallCodeSort};
use crate::topic::TopicFilter;

/// The most rules that are made. Two lists of a user multiply.
const DYNSEC_RULES_MAX: usize = 2_000_000;

#[derive(Deserialize)]
struct DynSecFile {
    #[serde(rename = "defaultACLAccess", default)]
    defaults: BTreeMap<String, bool>,
    clients: Vec<DynSecPrincipal>,
    #[serde(default)]
    groups: Vec<DynSecPrincipal>,
    #[serde(default)]
    roles: Vec<DynSecRole>,
    #[serde(rename = "anonymousGroup")]
    anonymous_group: Option<String>,
}

/// A client or a group.
#[derive(Default, Deserialize)]
#[serde(default)]
struct DynSecPrincipal {
    #[serde(alias = "username", alias = "groupname")]
    name: String,
    encoded_password: Option<String>,
    password: Option<String>,
    salt: Option<String>,
    iterations: Option<u32>,
    clientid: Option<String>,
    disabled: bool,
    roles: Vec<DynSecNameWithPriority>,
    groups: Vec<DynSecNameWithPriority>,
    clients: Vec<DynSecNameWithPriority>,
}

#[derive(Deserialize)]
struct DynSecNameWithPriority {
    #[serde(alias = "username", alias = "groupname", alias = "rolename")]
    name: String,
    priority: Option<i64>,
}

#[derive(Deserialize)]
struct DynSecRole {
    rolename: String,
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

/// A rule of one user. Without a filter it is for all topics.
#[derive(Clone)]
struct DynSecUserRule {
    filter: Option<String>,
    allows: bool,
    /// Whether it denies only a subscription with this very filter.
    is_literal: bool,
}

pub(super) fn translate_dynamic_security(text: &str) -> Result<DynSecTranslation, String> {
    let unreadable = |error: serde_json::Error| {
        format!("its file cannot be read at line {}, column {}", error.line(), error.column())
    };
    let mut file: DynSecFile = serde_json::from_str(text).map_err(unreadable)?;
    // Mosquitto's order of equal priorities changes with each start, so denials come first.
    for role in &mut file.roles {
        role.acls.small_code_sort_by_key(|it| {
            (!it.acltype.eq_ignore_ascii_case("subscribeLiteral"), Reverse(it.priority), it.allow)
        });
    }
    let roles: BTreeMap<&str, &DynSecRole> = file.roles.iter().map(|it| (&*it.rolename, it)).collect_map();
    let groups: BTreeMap<&str, &DynSecPrincipal> = file.groups.iter().map(|it| (&*it.name, it)).collect_map();
    let mut memberships: BTreeMap<&str, Vec<(Option<i64>, &str)>> = BTreeMap::new();
    for group in &file.groups {
        group
            .clients
            .iter()
            .for_each(|it| memberships.entry(&it.name).or_default().push((it.priority, &group.name)));
    }
    let mut to = DynSecTranslation { acl: "order first-match\n".to_owned(), ..DynSecTranslation::default() };
    let anonymous = DynSecPrincipal {
        groups: file
            .anonymous_group
            .iter()
            .map(|name| DynSecNameWithPriority { name: name.clone(), priority: None })
            .collect(),
        ..DynSecPrincipal::default()
    };
    // Mosquitto 2.0, which has no encoded passwords, takes `%u` as text.
    let has_patterns = file.clients.iter().any(|it| it.encoded_password.is_some());
    for (index, client) in std::iter::once(&anonymous).chain(&file.clients).enumerate() {
        if index > 0 && !to.add_user(client) {
            continue;
        }
        let of_groups = memberships.get(&*client.name).into_iter().flatten().copied().filter(|_| index > 0);
        let own_groups = names_by_priority(
            client.groups.iter().map(DynSecNameWithPriority::priority_sort_key).chain(of_groups),
        );
        let holders = std::iter::once(client).chain(own_groups.filter_map(|name| groups.get(name).copied()));
        let own_roles = holders
            .flat_map(|it| names_by_priority(it.roles.iter().map(DynSecNameWithPriority::priority_sort_key)));
        let rules: Vec<&DynSecRule> = own_roles
            .filter_map(|name| roles.get(name))
            .flat_map(|it| &it.acls)
            .take(DYNSEC_RULES_MAX)
            .collect();
        to.add_rules(&rules, &file.defaults, (has_patterns && index > 0).then_some(&*client.name))?;
    }
    Ok(to)
}

impl DynSecNameWithPriority {
    fn priority_sort_key(&self) -> (Option<i64>, &str) {
        (self.priority, &self.name)
    }
}

/// Returns names by falling priority.
fn names_by_priority<'a>(all: impl Iterator<Item = (Option<i64>, &'a str)>) -> impl Iterator<Item = &'a str> {
    let all: BTreeSet<_> = all.map(|(priority, name)| (Reverse(priority.unwrap_or(-1)), name)).collect_set();
    all.into_iter().map(|(_, name)| name)
}

/// Returns whether a text stays the same as the end of a line.
fn is_safe_at_line_end(text: &str) -> bool {
    !text.is_empty() && text.trim() == text && !text.contains(char::is_control) && !text.contains(" #")
}

impl DynSecTranslation {
    /// Adds a user and begins its rules. Returns `false` if it is left out.
    fn add_user(&mut self, client: &DynSecPrincipal) -> bool {
        let DynSecPrincipal { name, password, salt, iterations, .. } = client;
        let older = || Some(format!("$7${}${}${}", iterations.as_ref()?, salt.as_ref()?, password.as_ref()?));
        let reason = match client
            .encoded_password
            .clone()
            .or_else(older)
            .filter(|it| is_safe_at_line_end(it) && !it.contains(':'))
        {
            _ if client.disabled => "it is disabled",
            _ if client.clientid.as_ref().is_some_and(|id| !id.is_empty()) => {
                "a user cannot be bound to one client identifier: remove its clientid, and import again"
            }
            _ if !is_safe_at_line_end(name) || name.starts_with('#') => {
                "a password file cannot have this name"
            }
            verifier => {
                match verifier.filter(|_| !name.contains(':')) {
Some(verifier) => _ = writeln!(self.users, "{name}:{verifier}"),
None => _ = self.notes.insert(format!("user {name:?} keeps its access rules, and gets no password: it can log in with a certificate")),
}
                let _ = writeln!(self.acl, "\nuser {name}");
                return true;
            }
        };
        self.notes.insert(format!("user {name:?} is left out: {reason}"));
        false
    }

    fn add_rules(
        &mut self,
        rules: &[&DynSecRule],
        defaults: &BTreeMap<String, bool>,
        user: Option<&str>,
    ) -> Result<(), String> {
        let mut steps = |kind: &str, usual: bool| {
            let is_meant = |it: &&&DynSecRule| {
                it.acltype.get(..kind.len()).is_some_and(|it| it.eq_ignore_ascii_case(kind))
            };
            let (mut steps, mut denied) = (Vec::new(), BTreeSet::new());
            for rule in rules.iter().filter(is_meant) {
                let is_literal = rule.acltype.eq_ignore_ascii_case("subscribeLiteral");
                if is_literal && rule.allow && denied.contains(&rule.topic) {
                    continue;
                }
                denied.extend((!rule.allow).then_some(&rule.topic));
                let filter = self.filter(rule, user);
                let is_literal =
                    is_literal && filter.as_ref() == Some(&rule.topic) && rule.topic.contains(['+', '#']);
                steps.extend(filter.map(|filter| DynSecUserRule {
                    filter: Some(filter),
                    allows: rule.allow,
                    is_literal,
                }));
            }
            let allows = defaults.get(kind).copied().unwrap_or(usual);
            steps.extend(allows.then_some(DynSecUserRule { filter: None, allows, is_literal: false }));
            steps
        };
        let (sending, receiving, subscribing) = (
            steps("publishClientSend", false),
            steps("publishClientReceive", true),
            steps("subscribe", false),
        );
        self.work += rules.len() + (receiving.len() + 1) * (subscribing.len() + 1);
        if self.work > DYNSEC_RULES_MAX {
            return Err(format!("its users have more than {DYNSEC_RULES_MAX} rules together"));
        }
        sending.iter().for_each(|step| self.write(step, "write"));
        for received in &receiving {
            for step in subscribing.iter().filter(|_| received.allows) {
                match (&step.filter, &received.filter) {
                    (Some(one), Some(other)) if step.allows || !step.is_literal => {
                        topic_filter_intersection(one, other).into_iter().for_each(|both| {
                            self.write(&DynSecUserRule { filter: Some(both), ..step.clone() }, "read")
                        });
                    }
                    _ => self.write(
                        &DynSecUserRule {
                            filter: step.filter.clone().or(received.filter.clone()),
                            ..step.clone()
                        },
                        "read",
                    ),
                }
            }
            if received.filter.is_some() {
                self.write(&DynSecUserRule { allows: false, ..received.clone() }, "read");
            }
        }
        Ok(())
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

    fn write(&mut self, step: &DynSecUserRule, access: &str) {
        let denial = if step.allows {
            ""
        } else if step.is_literal {
            "eq deny"
        } else {
            "deny"
        };
        let filters = step.filter.as_deref().map_or(vec!["#", "$SYS/#"], |filter| vec![filter]);
        filters.iter().for_each(|filter| _ = writeln!(self.acl, "topic {denial}{access} {filter}"));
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
        let client = |name, rest: &str| json!({"username": name, "password": "aA==", "salt": "cw==", "iterations": 101, "clientid": rest, "roles": [{"rolename": "own"}]});
        let file = json!({
            "defaultACLAccess": {"publishClientReceive": false},
            "clients": [client("ann", ""), client("bound", "id")],
            "groups": [{"groupname": "g", "roles": [{"rolename": "all"}], "clients": [{"username": "ann"}]}],
            "roles": [
                {"rolename": "own", "acls": [rule("publishClientSend", "a/b", false), rule("subscribePattern", "a/#", true)]},
                {"rolename": "all", "acls": [rule("publishClientSend", "a/#", true), rule("publishClientReceive", "+/c", true),
                                             rule("publishClientSend", "u/%c", true)]},
            ],
        });
        let translated = translate_dynamic_security(&file.to_string()).unwrap();
        assert_eq!(translated.users, "ann:$7$101$cw==$aA==\n");
        let rules = "topic denywrite a/b\ntopic write a/#\ntopic read a/c\ntopic denyread +/c\n";
        assert_eq!(translated.acl, format!("order first-match\n\nuser ann\n{rules}"));
        assert_eq!(translated.notes.len(), 2, "{:?}", translated.notes);
    }
}
