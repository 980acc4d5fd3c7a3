//! Topics with placeholders, as operators write them: `devices/%c/$1`.

use regex_lite::Captures;

/// A topic or filter with placeholders for the client identifier (`%c`), the user name (`%u`), and groups of a regular
/// expression (`$1` to `$9`). All other text is literal.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TopicTemplate {
    parts: Vec<TopicTemplatePart>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum TopicTemplatePart {
    Text(String),
    ClientId,
    UserName,
    Group(usize),
}

/// The names of the client for which a template is filled in.
#[derive(Clone, Copy, Debug)]
pub struct ClientIdAndUsername<'a> {
    pub client_id: &'a str,
    /// The user name, if the client has one.
    pub user_name: Option<&'a str>,
}

impl TopicTemplate {
    /// Parses a template. Its regular expression has this number of groups.
    ///
    /// # Errors
    /// Returns the number of a group that does not exist.
    pub fn parse(text: &str, groups: usize) -> Result<TopicTemplate, usize> {
        let mut parts = Vec::new();
        let mut plain = String::new();
        let mut chars = text.chars().peekable();
        while let Some(char) = chars.next() {
            let part = match (char, chars.peek()) {
                ('%', Some('c')) => TopicTemplatePart::ClientId,
                ('%', Some('u')) => TopicTemplatePart::UserName,
                ('$', Some(digit)) if digit.is_ascii_digit() => {
                    TopicTemplatePart::Group(digit.to_digit(10).unwrap_or(0) as usize)
                }
                _ => {
                    plain.push(char);
                    continue;
                }
            };
            chars.next();
            if let TopicTemplatePart::Group(group) = part
                && !(1..=groups).contains(&group)
            {
                return Err(group);
            }
            if !plain.is_empty() {
                parts.push(TopicTemplatePart::Text(std::mem::take(&mut plain)));
            }
            parts.push(part);
        }
        if !plain.is_empty() {
            parts.push(TopicTemplatePart::Text(plain));
        }
        Ok(TopicTemplate { parts })
    }

    /// Fills in the placeholders. Returns `None` if the client has no such name, or if the name would not be exactly
    /// one level. So a client called `#` does not get all topics, and one called `$SYS` does not get those of the
    /// broker.
    pub fn fill(&self, names: ClientIdAndUsername<'_>, captures: Option<&Captures<'_>>) -> Option<String> {
        let level = |name: &str| !name.is_empty() && !name.contains(['/', '+', '#', '\0']);
        let mut filled = String::new();
        for part in &self.parts {
            filled.push_str(match part {
                TopicTemplatePart::Text(text) => text,
                TopicTemplatePart::ClientId => Some(names.client_id).filter(|name| level(name))?,
                TopicTemplatePart::UserName => names.user_name.filter(|name| level(name))?,
                TopicTemplatePart::Group(group) => captures?.get(*group).map_or("", |found| found.as_str()),
            });
        }
        let begins_with_name =
            matches!(self.parts.first(), Some(TopicTemplatePart::ClientId | TopicTemplatePart::UserName));
        Some(filled).filter(|filled| !(begins_with_name && filled.starts_with('$')))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const NAMES: ClientIdAndUsername<'_> = ClientIdAndUsername { client_id: "c1", user_name: Some("u1") };

    #[test]
    fn placeholders_are_replaced_and_other_text_stays() {
        for (text, filled) in [
            ("a/b", "a/b"),
            ("a/%c/%u", "a/c1/u1"),
            ("%c%c", "c1c1"),
            ("$SYS/%x/100%", "$SYS/%x/100%"),
            ("$", "$"),
            ("", ""),
        ] {
            assert_eq!(
                TopicTemplate::parse(text, 0).unwrap().fill(NAMES, None).as_deref(),
                Some(filled),
                "{text}"
            );
        }
        let pattern = regex_lite::Regex::new("^a/(.*)/b(x)?$").unwrap();
        let captures = pattern.captures("a/1/2/b").unwrap();
        assert_eq!(
            TopicTemplate::parse("$1-$2-%c", 2).unwrap().fill(NAMES, Some(&captures)).as_deref(),
            Some("1/2--c1")
        );
    }

    #[test]
    fn missing_groups_are_refused() {
        assert_eq!(TopicTemplate::parse("$1", 0), Err(1));
        assert_eq!(TopicTemplate::parse("$0", 3), Err(0));
        assert_eq!(TopicTemplate::parse("a/$2", 1), Err(2));
    }

    #[test]
    fn names_that_are_no_topic_level_are_refused() {
        let template = TopicTemplate::parse("a/%c/%u", 0).unwrap();
        for (client_id, user_name) in [
            ("#", Some("u")),
            ("+", Some("u")),
            ("a/b", Some("u")),
            ("c", Some("#")),
            ("c", Some("")),
            ("c", None),
        ] {
            assert_eq!(
                template.fill(ClientIdAndUsername { client_id, user_name }, None),
                None,
                "{client_id} {user_name:?}"
            );
        }
        let names = ClientIdAndUsername { client_id: "$SYS", user_name: None };
        assert_eq!(TopicTemplate::parse("%c/#", 0).unwrap().fill(names, None), None);
        assert_eq!(TopicTemplate::parse("a/%c", 0).unwrap().fill(names, None).as_deref(), Some("a/$SYS"));
    }
}
