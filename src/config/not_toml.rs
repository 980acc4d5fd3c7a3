//! Advice for configuration files that are not valid TOML.

use toml::de::DeTable;

/// The quotation marks of word processors and of other languages.
const TYPOGRAPHIC_QUOTES: [char; 12] = ['“', '”', '„', '‟', '″', '«', '»', '‘', '’', '‚', '‛', '′'];

/// Settings that often begin a `mosquitto.conf`, or are frequent in one. There a blank follows them, and not `=`.
const MOSQUITTO_SETTING_NAMES: [&str; 23] = [
    "acl_file",
    "address",
    "allow_anonymous",
    "autosave_interval",
    "bind_address",
    "cafile",
    "certfile",
    "connection",
    "include_dir",
    "keyfile",
    "listener",
    "log_dest",
    "log_type",
    "max_queued_messages",
    "password_file",
    "per_listener_settings",
    "persistence",
    "persistence_location",
    "pid_file",
    "plugin",
    "port",
    "protocol",
    "user",
];

/// The beginnings of settings in EMQX 4 and VerneMQ. There `=` follows them.
const EMQX_VERNEMQ_KEY_PREFIXES: [&str; 5] = ["listener.", "listeners.", "node.", "plugins.", "zone."];

/// Returns the first line that belongs to a configuration of another broker, counted from 0, with the name of the
/// broker.
pub(super) fn find_other_broker_line(content: &str) -> Option<(usize, &'static str)> {
    let mut is_in_text = false;
    content.lines().enumerate().find_map(|(index, line)| {
        // Access rules and statements in a text of several lines look like settings of others.
        let was_in_text = is_in_text;
        is_in_text ^= (line.matches("'''").count() + line.matches("\"\"\"").count()) % 2 == 1;
        let line = (!was_in_text).then(|| line.trim())?;
        let end = line.find([' ', '\t', '=', '{']).unwrap_or(line.len());
        let (word, rest) = (&line[..end], line[end..].trim_start());
        let broker = match rest.chars().next()? {
            // HOCON: `node {`.
            '{' if !word.is_empty() => "EMQX",
            '=' if EMQX_VERNEMQ_KEY_PREFIXES.iter().any(|key| word.starts_with(key)) => "EMQX",
            '=' | '{' => return None,
            _ if MOSQUITTO_SETTING_NAMES.contains(&word) => "Mosquitto",
            _ => return None,
        };
        Some((index, broker))
    })
}

/// Returns what is wrong with a line that is not valid TOML, and the corrected line. Returns `None` if the intended
/// line is not clear.
pub(super) fn suggest_toml_fix(line: &str) -> Option<String> {
    let is_toml = |line: &String| DeTable::parse(line).is_ok();
    let straight = line.trim().replace(TYPOGRAPHIC_QUOTES, "\"");
    if straight != line.trim() {
        let meant = Some(straight.clone())
            .filter(is_toml)
            .or_else(|| line_with_quoted_value(&straight).filter(is_toml))?;
        return Some(format!("it has typographic quotes; write {meant}"));
    }
    // A web page or a word processor puts no-break spaces, which look like others.
    let spaced = line.trim().replace(|c: char| c.is_whitespace() && !c.is_ascii(), " ");
    if spaced != line.trim() {
        let meant = Some(spaced.clone())
            .filter(is_toml)
            .or_else(|| line_with_quoted_value(&spaced).filter(is_toml))?;
        return Some(format!("it has a no-break space; write {meant}, with plain spaces"));
    }
    let meant = line_with_quoted_value(line).filter(is_toml)?;
    Some(format!("write {meant}"))
}

/// Returns the setting with its value in quotes, or as `true` or `false`.
fn line_with_quoted_value(line: &str) -> Option<String> {
    let (key, value) = line.split_once(['=', ':'])?;
    let value = value.split(" #").next()?.trim().trim_matches(['"', '\'']);
    if value.is_empty() || value.starts_with(['[', '{']) {
        return None;
    }
    let value = match value.to_lowercase().as_str() {
        "true" | "yes" | "on" => "true".to_owned(),
        "false" | "no" | "off" => "false".to_owned(),
        _ => format!("{value:?}"),
    };
    Some(format!("{} = {value}", key.trim()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_line_is_told_as_it_was_meant() {
        for (line, expected) in [
            ("node = n1@host", "write node = \"n1@host\""),
            ("  mqtt = 127.0.0.1:1883  # clients", "write mqtt = \"127.0.0.1:1883\""),
            ("node = \"n1@host", "write node = \"n1@host\""),
            ("node: n1@host", "write node = \"n1@host\""),
            ("join_grace = 10s", "write join_grace = \"10s\""),
            ("allow_anonymous = Yes", "write allow_anonymous = true"),
            ("node = “n1@host”", "it has typographic quotes; write node = \"n1@host\""),
            (
                "node\u{A0}= \"n1@host\"",
                "it has a no-break space; write node = \"n1@host\", with plain spaces",
            ),
            ("join = [„a:1“, \"b:2\"]", "it has typographic quotes; write join = [\"a:1\", \"b:2\"]"),
        ] {
            assert_eq!(suggest_toml_fix(line).as_deref(), Some(expected));
        }
        for line in ["[limits", "join = [a:1]", "max_qos 1", "= 1", ""] {
            assert_eq!(suggest_toml_fix(line), None, "{line}");
        }
    }

    #[test]
    fn files_of_other_brokers_are_known() {
        for (content, expected) in [
            ("# a comment\n\nlistener 1883\nallow_anonymous true\n", Some((2, "Mosquitto"))),
            ("per_listener_settings\ttrue", Some((0, "Mosquitto"))),
            ("node {\n  name = \"emqx@127.0.0.1\"\n}\n", Some((0, "EMQX"))),
            ("listeners.tcp.default {\n", Some((0, "EMQX"))),
            ("## EMQX 4\nnode.name = emqx@127.0.0.1\n", Some((1, "EMQX"))),
            ("node = n1@host\n[listen]\nmqtt = 1\n", None),
            ("[access]\nacl = '''\nuser ada\ntopic #\n'''\nuser mosquitto", Some((5, "Mosquitto"))),
            ("[[bridge]]\ntopics = [\n  { filter = \"a\" },\n{\n filter = \"b\" }]\naddress = \"h:1\"", None),
        ] {
            assert_eq!(find_other_broker_line(content), expected, "{content}");
        }
    }
}
