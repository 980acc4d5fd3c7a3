//! Converts EMQX's `acl.conf` to an ACL file in which the first matching rule decides, too.
//!
//! Each rule is written in its place. If it has no exact counterpart, a denying rule is written for more clients or
//! topics, and an allowing rule is left out. So nothing becomes readable or writable that was not before, and a note
//! reports what is no longer allowed.

mod emqx;
mod notes;
#[cfg(test)]
mod tests;

use std::fmt::Write;

use rumormq_access::acl::is_valid_acl_file_filter;
use rumormq_access::emqx_topic::EmqxTopic;
use rumormq_access::pattern::has_name_placeholders;
use rumormq_access::rule_filter::AccessRuleFilter;
use rumormq_mqtt::topic::TopicFilter;

use super::terms::{ErlangTermError, parse_erlang_terms};
use emqx::{ClientSelector, EmqxAccess, EmqxClientCondition, EmqxRule};
use notes::{AclImportDifference, AclImportNotes};

pub(super) use emqx::EmqxSecurityProfile;

/// Most bytes of rules that are written or left out. A rule for many clients and many topics needs a line for each pair.
const IMPORTED_ACL_BYTES_MAX: usize = 128 << 20;

/// Most allowing rules that are compared with a denial. With more, the denial gets its note in any case.
const ALLOW_RULES_COMPARED_MAX: usize = 1000;

/// The result of the conversion.
#[derive(Debug, Default)]
pub(super) struct EmqxAclTranslation {
    /// The lines of the ACL file.
    pub acl: String,
    /// Notes on the actions that are no longer allowed.
    pub notes: AclImportNotes,
}

/// Converts the rules. `profile` is the one that EMQX ran with, if it is known.
pub(super) fn translate_emqx_acl(
    text: &str,
    profile: Option<EmqxSecurityProfile>,
) -> Result<EmqxAclTranslation, ErlangTermError> {
    let terms = parse_erlang_terms(text)?;
    let mut writer = AclWriter::default();
    writer.result.acl.push_str("\norder first-match\n");
    let mut is_complete = false;
    for (line, term) in &terms {
        let rule = emqx::read(*line, term, profile, &mut writer.result.notes)?;
        is_complete |= rule.is_for_everything();
        // No later rule is reached. This one is not written either, because it would beat the rules in tokens.
        if rule.is_for_everything() && !rule.allows {
            break;
        }
        writer.write(&rule)?;
    }
    if !is_complete {
        writer.result.notes.add(text.lines().count(), AclImportDifference::NoMatch);
    }
    writer.note_bypassable_denials();
    Ok(writer.result)
}

#[derive(Default)]
struct AclWriter<'a> {
    result: EmqxAclTranslation,
    /// Number of bytes that count for [`IMPORTED_ACL_BYTES_MAX`].
    bytes: usize,
    /// The rules that deny reading, and those that allow it for a filter with wildcards, in their order.
    reading: Vec<ReadAccessRule<'a>>,
}

/// A rule about reading.
struct ReadAccessRule<'a> {
    line: usize,
    allows: bool,
    /// All clients that it may apply to.
    who: ClientSelector<'a>,
    /// All topics that it may apply to.
    reach: TopicFilter,
    has_placeholders: bool,
}

impl<'a> AclWriter<'a> {
    fn write(&mut self, rule: &EmqxRule<'a>) -> Result<(), ErlangTermError> {
        let mut lines = String::new();
        for &topic in &rule.topics {
            let Some(reach) = reach(topic) else {
                self.result.notes.add(rule.line, AclImportDifference::Invalid(topic.text.to_owned()));
                continue;
            };
            let before = lines.len();
            for clients in &rule.clients {
                self.bytes += 32 + topic.text.len() + clients.who.name().map_or(0, str::len);
                if self.bytes > IMPORTED_ACL_BYTES_MAX {
                    return Err(ErlangTermError::new(
                        rule.line,
                        "the rules need more than the 128 MiB of an ACL file",
                    ));
                }
                self.write_one(&mut lines, rule, clients, topic);
            }
            if lines.len() > before {
                self.note_differences(rule, topic, reach);
            }
        }
        if !lines.is_empty() {
            let _ = write!(self.result.acl, "\n# Line {}\n{lines}", rule.line);
        }
        Ok(())
    }

    /// Writes the lines for one kind of client and one topic.
    fn write_one(
        &mut self,
        lines: &mut String,
        rule: &EmqxRule<'_>,
        clients: &EmqxClientCondition<'_>,
        topic: EmqxTopic<'_>,
    ) {
        let is_eq = topic.is_exact && topic.text.contains(['+', '#']);
        let filter =
            filter_for(clients.who, topic).filter(|filter| is_valid_acl_file_filter(!rule.allows, filter));
        if !clients.is_exact || filter.is_none() {
            let (topic, for_clients) = (topic.text.to_owned(), !clients.is_exact);
            let loss = if rule.allows {
                AclImportDifference::LeftOut { topic, for_clients }
            } else {
                AclImportDifference::Widened { topic, for_clients }
            };
            self.result.notes.add(rule.line, loss);
            if rule.allows {
                return;
            }
        }
        let eq = if is_eq && filter.is_some() { "eq " } else { "" };
        let filter = filter.unwrap_or_else(|| covering_topic_filter(topic));
        let from = clients.from.map(|network| format!("from {network} ")).unwrap_or_default();
        let accesses = rule.access.acl_line_keywords(rule.allows, !is_eq);
        let kind = match &clients.who {
            ClientSelector::Everybody => "pattern",
            _ if accesses.is_empty() => return,
            ClientSelector::User(name) => {
                let _ = writeln!(lines, "user {name}");
                "topic"
            }
            ClientSelector::Client(id) => {
                let _ = writeln!(lines, "client {id}");
                "topic"
            }
        };
        for access in accesses {
            let _ = writeln!(lines, "{kind} {from}{eq}{access} {filter}");
        }
    }

    /// Notes where a rule that is written as it stands still allows less than in EMQX.
    fn note_differences(&mut self, rule: &EmqxRule<'a>, topic: EmqxTopic<'_>, reach: TopicFilter) {
        let (line, allows, notes) = (rule.line, rule.allows, &mut self.result.notes);
        let has_placeholders = topic.has_placeholders();
        if has_placeholders && rule.clients.iter().any(|clients| clients.who == ClientSelector::Everybody) {
            notes.add(line, AclImportDifference::Names);
        }
        if allows && !topic.is_exact {
            if topic.text.starts_with(['+', '#']) {
                notes.add(line, AclImportDifference::System);
            }
            if rule.access.reads && topic.text.trim_end_matches("/#").ends_with('+') {
                notes.add(line, AclImportDifference::SingleLevel);
            }
        }
        let has_wildcards = topic.text.contains(['+', '#']);
        let is_relevant = if allows { has_wildcards } else { !(topic.is_exact && has_wildcards) };
        if rule.access.reads && is_relevant {
            let who = if let [clients] = &rule.clients[..] { clients.who } else { ClientSelector::Everybody };
            self.reading.push(ReadAccessRule { line, allows, who, reach, has_placeholders });
        }
    }

    /// Notes the denials that a wider subscription gets round in EMQX, because a later rule allows that subscription.
    fn note_bypassable_denials(&mut self) {
        let mut later: Vec<&ReadAccessRule<'_>> = Vec::new();
        for rule in self.reading.iter().rev() {
            if rule.allows {
                later.push(rule);
                continue;
            }
            let denied = AccessRuleFilter { filter: rule.reach.clone(), includes_system: true };
            let is_wider = |allow: &&ReadAccessRule<'_>| {
                let is_within = !rule.has_placeholders && denied.covers(&allow.reach);
                !rule.who.excludes(allow.who) && denied.overlaps(&allow.reach) && !is_within
            };
            if later.len() > ALLOW_RULES_COMPARED_MAX || later.iter().any(is_wider) {
                self.result.notes.add(rule.line, AclImportDifference::Withheld);
            }
        }
    }
}

impl EmqxAccess {
    /// Returns the conditions and the access word of each line. `may_write` is `false` for a rule that no publish
    /// matches.
    fn acl_line_keywords(&self, allows: bool, may_write: bool) -> Vec<String> {
        let (reads, writes) = (self.reads, self.writes && may_write);
        let qos = match &self.qos[..] {
            [0, 1, 2] => String::new(),
            list => format!("qos {} ", list.iter().map(u8::to_string).collect::<Vec<_>>().join(",")),
        };
        let retain = self.retain.map_or("", |retain| if retain { "retained " } else { "unretained " });
        if reads && writes && qos.is_empty() && retain.is_empty() {
            return vec![if allows { "readwrite" } else { "deny" }.to_owned()];
        }
        let deny = if allows { "" } else { "deny" };
        let reading = reads.then(|| format!("{qos}{deny}read"));
        reading.into_iter().chain(writes.then(|| format!("{qos}{retain}{deny}write"))).collect()
    }
}

/// Returns a filter for all topics that a rule may apply to. `None` if the rule matches nothing, because its filter is
/// not valid.
fn reach(topic: EmqxTopic<'_>) -> Option<TopicFilter> {
    // A name may have any number of levels.
    let before = topic.text.split_once("${").filter(|_| topic.has_placeholders());
    TopicFilter::parse(
        &before.map_or_else(|| topic.text.to_owned(), |(before, _)| wildcard_filter_for_prefix(before)),
    )
    .ok()
}

/// Returns the filter as it stands in the line for these clients. `None` if no line has the same meaning.
fn filter_for(who: ClientSelector<'_>, topic: EmqxTopic<'_>) -> Option<String> {
    let name = who.name().filter(|name| !name.contains(['+', '#']));
    let filter = match who {
        // In a `pattern` line and behind `eq`, a `%c` cannot be text.
        ClientSelector::Everybody if has_name_placeholders(topic.text) => None,
        _ if topic.is_exact && topic.text.contains(['+', '#']) && has_name_placeholders(topic.text) => None,
        ClientSelector::Everybody => topic.fill(Some("%c"), Some("%u")),
        ClientSelector::User(_) => topic.fill(None, name),
        ClientSelector::Client(_) => topic.fill(name, None),
    };
    filter.filter(|filter| is_safe_in_acl_line(filter) && TopicFilter::parse(filter).is_ok())
}

/// Returns a filter that a line can have, and that matches every topic that `topic` may match.
fn covering_topic_filter(topic: EmqxTopic<'_>) -> String {
    let is_plain = |level: &&str| {
        !level.contains(|c: char| c.is_whitespace() || c.is_control() || c == '#')
            && !level.contains("${")
            && !has_name_placeholders(level)
    };
    let levels: Vec<&str> = topic.text.split('/').take_while(is_plain).chain(["#"]).collect();
    Some(levels.join("/"))
        .filter(|filter| TopicFilter::parse(filter).is_ok())
        .unwrap_or_else(|| "#".to_owned())
}

/// Returns the filter for all topics that begin with the whole levels of this text.
fn wildcard_filter_for_prefix(text: &str) -> String {
    format!("{}#", &text[..text.rfind('/').map_or(0, |at| at + 1)])
}

/// Returns whether a name or a filter at the end of a line is read as it is written.
fn is_safe_in_acl_line(text: &str) -> bool {
    !text.is_empty() && text.trim() == text && !text.contains(char::is_control)
}
