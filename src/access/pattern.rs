//! The client that a rule is checked for, and the placeholders for its names.

use rumormq_mqtt::topic::TopicFilter;
use smol_str::SmolStr;

use super::rule_set::AccessRuleSet;

/// The client that a rule is checked for.
#[derive(Clone, Copy, Debug, Default)]
pub struct AclSubject<'a> {
    /// The proved user name.
    pub username: Option<&'a str>,
    /// The client identifier.
    pub client_id: &'a str,
    /// The rules with conditions that apply to the client's connection; see
    /// [`Acl::conditional`](super::acl::Acl::conditional).
    pub conditional: &'a [AccessRuleSet],
}

impl AclSubject<'_> {
    /// Fills in the placeholders in a level of a pattern: `%c` stands for the client identifier and `%u` for the user
    /// name. Returns `None` if the client does not have the name, or if the name is not a text within one level. So a
    /// client gains nothing by calling itself `#`.
    pub fn fill(&self, level: &str) -> Option<SmolStr> {
        let names = (Some(self.client_id), self.username);
        let (client_id, username) = (
            names.0.filter(|id| fits_one_topic_level(id)),
            names.1.filter(|name| fits_one_topic_level(name)),
        );
        match level {
            "%c" => client_id.map(SmolStr::new),
            "%u" => username.map(SmolStr::new),
            _ => fill_name_placeholders(level, client_id, username).map(Into::into),
        }
    }

    /// Returns whether the client has a name that [`AclSubject::fill`] does not put into every level of a pattern. The
    /// denials for such a client need [`AclSubject::fill_denial`].
    pub(super) fn has_name_unsafe_for_patterns(&self) -> bool {
        let is_unusual = |name: &str| !fits_one_topic_level(name) || name.starts_with('$');
        is_unusual(self.client_id) || self.username.is_some_and(is_unusual)
    }

    /// Returns the filter that a denying pattern has for this client, so that no name gets round it. A name is filled in
    /// as it is, also if it is empty or adds levels or a `$`. If no topic can contain the name, the filter matches every
    /// topic from that level on. Returns `None` if the pattern needs a user name and the client has none.
    pub(super) fn fill_denial(&self, pattern: &TopicFilter) -> Option<TopicFilter> {
        if self.username.is_none() && pattern.as_str().contains("%u") {
            return None;
        }
        let client_id = Some(self.client_id).filter(|id| can_appear_in_topic(id));
        let username = self.username.filter(|name| can_appear_in_topic(name));
        let mut levels = Vec::new();
        for level in pattern.as_str().split('/') {
            let Some(filled) = fill_name_placeholders(level, client_id, username) else {
                levels.push("#".to_owned());
                break;
            };
            levels.push(filled);
        }
        let filled = levels.join("/");
        // An empty text matches no topic. Otherwise only its length can be wrong.
        (!filled.is_empty())
            .then(|| TopicFilter::parse(&filled).unwrap_or_else(|_| TopicFilter::everything()))
    }
}

/// Returns whether a topic name can contain a name.
fn can_appear_in_topic(name: &str) -> bool {
    !name.contains(['+', '#', '\0'])
}

/// Returns whether a name is a text within one level.
fn fits_one_topic_level(name: &str) -> bool {
    !name.is_empty() && !name.contains(['/', '+', '#', '\0'])
}

/// Replaces `%c` and `%u`. Returns `None` if one of them has no name.
fn fill_name_placeholders(text: &str, client_id: Option<&str>, username: Option<&str>) -> Option<String> {
    let mut filled = String::new();
    let mut rest = text;
    while let Some(at) = rest.find('%') {
        let (before, from) = rest.split_at(at);
        filled.push_str(before);
        let (text, len) = match from.as_bytes().get(1) {
            Some(b'c') => (client_id?, 2),
            Some(b'u') => (username?, 2),
            _ => ("%", 1),
        };
        filled.push_str(text);
        rest = &from[len..];
    }
    filled.push_str(rest);
    Some(filled)
}

/// Returns whether a text contains placeholders.
pub fn has_name_placeholders(text: &str) -> bool {
    text.contains("%c") || text.contains("%u")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_text_and_nothing_else() {
        let fill = |level: &str, username, client_id| {
            AclSubject { username, client_id, conditional: &[] }.fill(level)
        };
        assert_eq!(fill("%c", Some("u"), "c").as_deref(), Some("c"));
        assert_eq!(fill("%u", Some("u"), "c").as_deref(), Some("u"));
        assert_eq!(fill("%c-%u%%c%", Some("u"), "c").as_deref(), Some("c-u%c%"), "%% is no escape");
        assert_eq!(fill("x%c", None, "c").as_deref(), Some("xc"));
        assert_eq!((fill("%u", None, "c"), fill("x%u", None, "c")), (None, None));
        for name in ["", "#", "+", "a/b", "a+", "\0"] {
            assert_eq!((fill("%c", None, name), fill("x%c", None, name)), (None, None), "{name:?}");
            assert_eq!(fill("%u", Some(name), "c"), None, "{name:?}");
        }
    }
}
