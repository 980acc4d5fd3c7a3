//! The mountpoint of a listener: the beginning of all topics of its clients, which they do not see.

use std::str::FromStr;

use rumormq_mqtt::topic::{Topic, discouraged_character};

use super::pattern::AclSubject;

/// A mountpoint, which ends with a slash. In it `%c` and `${clientid}` stand for the client identifier, and `%u` and
/// `${username}` for the user name.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mountpoint(Box<str>);

impl Mountpoint {
    /// Returns the mountpoint for a client, or `None` if the client lacks a name that it needs, or has one that is not
    /// a text within one level.
    pub fn fill(&self, subject: AclSubject<'_>) -> Option<Box<str>> {
        subject.fill(&self.0).filter(|filled| !filled.starts_with('$')).map(|filled| filled.as_str().into())
    }
}

impl FromStr for Mountpoint {
    type Err = String;

    fn from_str(text: &str) -> Result<Mountpoint, String> {
        if !text.ends_with('/') {
            return Err(format!("{text:?} does not end with a slash: write \"{text}/\""));
        }
        let mountpoint = Mountpoint(text.replace("${clientid}", "%c").replace("${username}", "%u").into());
        let example = AclSubject { username: Some("u"), client_id: "c", conditional: &[] };
        let example = mountpoint
            .fill(example)
            .ok_or_else(|| format!("{text:?} begins with $, as topics of the broker do"))?;
        Topic::new(&example).map_err(|error| format!("{text:?}: {error}"))?;
        match discouraged_character(&example) {
            Some(character) => Err(format!("{text:?} contains {character:?}")),
            None => Ok(mountpoint),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_fill_a_mountpoint() {
        let fill = |text: &str, username, client_id| {
            text.parse::<Mountpoint>().expect("a mountpoint").fill(AclSubject {
                username,
                client_id,
                conditional: &[],
            })
        };
        assert_eq!(fill("a/", None, "").as_deref(), Some("a/"));
        assert_eq!(fill("/%u/%c/", Some("u1"), "c1").as_deref(), Some("/u1/c1/"));
        assert_eq!(fill("${username}/x-${clientid}/", Some("u1"), "c1").as_deref(), Some("u1/x-c1/"));
        for (username, client_id) in
            [(None, "c1"), (Some("a/b"), "c1"), (Some("u1"), "#"), (Some("$SYS"), "c1")]
        {
            assert_eq!(fill("%u/%c/", username, client_id), None, "{username:?} {client_id}");
        }
    }

    #[test]
    fn what_is_no_beginning_of_a_topic_is_refused() {
        for (text, why) in [
            ("a", "\"a\" does not end with a slash: write \"a/\""),
            ("a/+/", "\"a/+/\": a topic name contains no wildcard"),
            ("$SYS/", "\"$SYS/\" begins with $, as topics of the broker do"),
            ("\u{7f}/", "\"\\u{7f}/\" contains '\\u{7f}'"),
        ] {
            assert_eq!(text.parse::<Mountpoint>(), Err(why.to_owned()));
        }
    }
}
