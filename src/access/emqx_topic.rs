//! The topics in rules of EMQX, which tokens, answers of services and `acl.conf` have.

/// The topic of a rule of EMQX.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct EmqxTopic<'a> {
    /// The filter, without `eq`.
    pub text: &'a str,
    /// Whether the rule is about this very text, which then has no placeholders.
    pub is_exact: bool,
}

impl<'a> EmqxTopic<'a> {
    /// Reads a filter that may have `eq` before it.
    pub fn parse(text: &'a str) -> EmqxTopic<'a> {
        let exact = text.strip_prefix("eq ");
        EmqxTopic { text: exact.unwrap_or(text), is_exact: exact.is_some() }
    }

    /// Returns whether the filter has placeholders.
    pub fn has_placeholders(self) -> bool {
        !self.is_exact && self.text.contains("${")
    }

    /// Replaces `${clientid}` and `${username}`. Returns `None` if one of them has no name, or if the filter has another
    /// placeholder. `%c` and `%u` are text.
    pub fn fill(self, client_id: Option<&str>, username: Option<&str>) -> Option<String> {
        let mut filled = String::new();
        let mut rest = self.text;
        while let Some((before, behind)) = rest.split_once("${").filter(|_| !self.is_exact) {
            let (placeholder, behind) = behind.split_once('}')?;
            filled.push_str(before);
            filled.push_str(match placeholder {
                "clientid" => client_id?,
                "username" => username?,
                _ => return None,
            });
            rest = behind;
        }
        filled.push_str(rest);
        Some(filled)
    }
}
