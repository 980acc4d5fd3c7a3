//! Works on whole texts of the cluster's configuration: merges and compares them, and hides their secrets.

use std::collections::{BTreeMap, HashSet};
use std::fmt;

use serde_json::Value;
use toml_edit::{ArrayOfTables, DocumentMut, Item, Table};

use crate::config::table_edit::{JsonTable, format_toml_lines};

/// The text in place of something that may be secret.
const REDACTED_PLACEHOLDER: &str = "***";
/// The keys of sinks and bridges that have addresses.
const SINK_AND_BRIDGE_ADDRESS_KEYS: [&str; 5] = ["http", "influxdb", "kafka", "postgres", "address"];
/// The name of `[access] acl` for people.
const ACCESS_RULES_LABEL: &str = "the access rules";
/// The most names in a description of changes, for each of its three lists.
const CHANGE_SUMMARY_NAMES_MAX: usize = 8;

/// The settings and tables in which two texts differ, by their names for people.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct TextChanges {
    added: Vec<String>,
    changed: Vec<String>,
    /// The entries that only the first text has. Lines of the access rules that are gone count, too.
    pub removed: Vec<String>,
}

impl TextChanges {
    /// Compares two texts of the cluster's configuration.
    pub fn between(former: &str, next: &str) -> TextChanges {
        let (mut former, mut changes) = (parts(former), TextChanges::default());
        for (name, value) in parts(next) {
            match former.remove(&name) {
                None => changes.added.push(name),
                Some(before) if before == value => {}
                Some(before) => {
                    changes.removed.extend(
                        describe_removed_access_rules(&before, &value).filter(|_| name == ACCESS_RULES_LABEL),
                    );
                    changes.changed.push(name);
                }
            }
        }
        changes.removed.extend(former.into_keys());
        changes
    }
}

impl fmt::Display for TextChanges {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let lists = [("removes", &self.removed), ("changes", &self.changed), ("adds", &self.added)];
        let described = lists.into_iter().filter(|(_, names)| !names.is_empty()).map(|(verb, names)| {
            let (named, others) = names.split_at(names.len().min(CHANGE_SUMMARY_NAMES_MAX));
            let more = if others.is_empty() { String::new() } else { format!(" and {} more", others.len()) };
            format!("{verb} {}{more}", named.join(", "))
        });
        let described = described.collect::<Vec<_>>().join("; ");
        f.write_str(if described.is_empty() { "changes no setting" } else { &described })
    }
}

/// Returns the values of a text's settings and tables, by their names for people.
fn parts(text: &str) -> BTreeMap<String, Value> {
    let mut parts = BTreeMap::new();
    for (section, value) in toml::from_str::<JsonTable>(text).unwrap_or_default() {
        match value {
            Value::Array(tables) => parts.extend(
                tables.into_iter().map(|table| (table_name(&section, table["name"].as_str()), table)),
            ),
            Value::Object(settings) => {
                parts.extend(settings.into_iter().map(|(key, value)| (setting_name(&section, &key), value)))
            }
            value => _ = parts.insert(section, value),
        }
    }
    parts
}

fn setting_name(section: &str, key: &str) -> String {
    if (section, key) == ("access", "acl") {
        ACCESS_RULES_LABEL.to_owned()
    } else {
        format!("[{section}] {key}")
    }
}

fn table_name(list: &str, name: Option<&str>) -> String {
    format!("[[{list}]] {}", name.unwrap_or_default())
}

/// Joins two texts that were made from `base`. Where both change a setting or a table, `later` wins. Returns the text, and whether it
/// has all changes of both.
pub fn joined(base: &str, earlier: &str, later: &str) -> Option<(String, bool)> {
    let [former, theirs, ours] = [base, earlier, later].map(parts);
    let changed = former
        .keys()
        .chain(theirs.keys())
        .filter(|name| ![former.get(*name), ours.get(*name)].contains(&theirs.get(*name)));
    let (taken, contested): (Vec<_>, Vec<_>) = changed.partition(|name| former.get(*name) == ours.get(*name));
    let kept = filter_config_text(later, &|name| !taken.contains(&&name) || theirs.contains_key(&name))?;
    let text = if taken.is_empty() {
        later.to_owned()
    } else {
        merged(&kept, &filter_config_text(earlier, &|name| taken.contains(&&name))?).ok()?
    };
    Some((text, contested.is_empty()))
}

/// Returns a text with only the settings and tables whose names `stays` accepts.
fn filter_config_text(text: &str, stays: &dyn Fn(String) -> bool) -> Option<String> {
    let mut whole = text.parse::<DocumentMut>().ok()?;
    whole.retain(|section, part| {
        if let Ok(mut tables) = part.clone().into_array_of_tables() {
            tables.retain(|table| stays(table_name(section, table.get("name").and_then(Item::as_str))));
            *part = tables.into();
            return true;
        }
        let Some(settings) = part.as_table_like_mut() else { return stays(section.to_owned()) };
        let gone = Vec::from_iter(
            settings.iter().map(|(key, _)| key.to_owned()).filter(|key| !stays(setting_name(section, key))),
        );
        gone.iter().for_each(|key| _ = settings.remove(key));
        !settings.is_empty()
    });
    Some(whole.to_string())
}

/// Describes the lines that only the first of two sets of access rules has. A line counts with its `user`, `client` or `role`.
fn describe_removed_access_rules(former: &Value, next: &Value) -> Option<String> {
    let former = rules(former.as_str()?);
    let gone = former.difference(&rules(next.as_str()?)).count();
    (gone > 0).then(|| format!("{gone} of the {} lines of {ACCESS_RULES_LABEL}", former.len()))
}

/// Returns the lines of access rules, each after the `user`, `client` or `role` line to which it belongs.
fn rules(text: &str) -> HashSet<(&str, &str)> {
    let (lines, mut about) =
        (text.lines().map(str::trim).filter(|line| !line.is_empty() && !line.starts_with('#')), "");
    let with_subject =
        lines.map(|line| match line.split_whitespace().next().map(str::to_ascii_lowercase).as_deref() {
            Some("topic") => (about, line),
            Some("pattern" | "order") => ("", line),
            _ => {
                about = line;
                ("", line)
            }
        });
    with_subject.collect()
}

/// Returns the access rules, settings of access and grants by which `next` may allow something that `former` does not.
pub fn widenings(former: &str, next: &str) -> Vec<String> {
    let (former, next) = (parts(former), parts(next));
    let widens = |name: &&String| match (former.get(*name), next.get(*name)) {
        (one, other) if one == other => false,
        (Some(Value::String(one)), Some(Value::String(other))) if *name == ACCESS_RULES_LABEL => {
            may_allow_more(one, other)
        }
        (one, _) if name.starts_with("[access]") || *name == ACCESS_RULES_LABEL => one.is_some(),
        (_, other) => name.starts_with("[[grant]]") && other.is_some(),
    };
    former
        .keys()
        .chain(next.keys().filter(|name| !former.contains_key(*name)))
        .filter(widens)
        .cloned()
        .collect()
}

/// Returns `false` if the access rules `next` only add denials to `former`, and drop permissions.
fn may_allow_more(former: &str, next: &str) -> bool {
    let has = |line: &str, words: &[&str]| {
        line.split_whitespace().any(|word| words.iter().any(|it| it.eq_ignore_ascii_case(word)))
    };
    let denies = |line: &str| has(line, &["deny", "denyread", "denywrite", "disconnect"]);
    let (one, other) = (rules(former), rules(next));
    one.union(&other).any(|(_, line)| has(line, &["first-match"]))
        || one.difference(&other).any(|(_, line)| denies(line))
        || other
            .difference(&one)
            .any(|(_, line)| !denies(line) && has(line, &["topic", "pattern", "superuser"]))
}

/// Returns a text with the settings and the named tables of a fragment, in place of those with the same names. All other
/// lines and their comments stay.
pub fn merged(text: &str, fragment: &str) -> Result<String, String> {
    // The errors of the parser quote a line, which may have a secret.
    let parse = |text: &str, what| {
        text.parse::<DocumentMut>().map_err(|error| format!("{what} is not valid TOML: {}", error.message()))
    };
    let (mut whole, fragment) = (parse(text, "the configuration in force")?, parse(fragment, "the text")?);
    for (key, part) in fragment.into_table() {
        let own = whole.remove(&key);
        let part = match part.into_array_of_tables() {
            Ok(tables) => {
                merged_list(own.and_then(|own| own.into_array_of_tables().ok()).unwrap_or_default(), tables)?
                    .into()
            }
            // An empty list names nothing.
            Err(part) if part.is_array() => own.unwrap_or(part),
            Err(part) => match part.into_table() {
                Ok(table) => merged_section(own.and_then(|own| own.into_table().ok()), table).into(),
                Err(part) => part,
            },
        };
        whole.insert(&key, part);
    }
    Ok(whole.to_string().trim_start_matches('\n').to_owned())
}

fn merged_list(mut own: ArrayOfTables, tables: ArrayOfTables) -> Result<ArrayOfTables, String> {
    let (name_of, mut names) =
        (|table: &Table| table.get("name").and_then(Item::as_str).map(str::to_owned), HashSet::new());
    for mut table in tables {
        let name = name_of(&table);
        if let Some(name) = name.clone().filter(|name| !names.insert(name.clone())) {
            return Err(format!("two tables of one list are called {name:?}: rename one"));
        }
        let at = own.iter().position(|own| name_of(own) == name);
        match at.and_then(|at| own.get_mut(at)) {
            Some(own) => {
                set_table_position(&mut table, own.position());
                *table.decor_mut() = own.decor().clone();
                *own = table;
            }
            None => own.push(positioned_at_end(table)),
        }
    }
    Ok(own)
}

fn merged_section(own: Option<Table>, table: Table) -> Table {
    let Some(mut own) = own else { return positioned_at_end(table) };
    for (key, value) in &table {
        match (own.get_mut(key), table.key(key)) {
            (Some(own), _) => *own = value.clone(),
            (None, key) => key.into_iter().for_each(|key| _ = own.insert_formatted(key, value.clone())),
        }
    }
    own
}

/// Returns a table that is printed at the end of a text, after an empty line.
fn positioned_at_end(mut table: Table) -> Table {
    set_table_position(&mut table, Some(isize::MAX));
    let comments = table.decor().prefix().and_then(|prefix| prefix.as_str()).unwrap_or_default().trim_start();
    let prefix = format!("\n{comments}");
    table.decor_mut().set_prefix(prefix);
    table
}

/// Sets the place of a table in its text. Its own tables follow it there.
fn set_table_position(table: &mut Table, position: Option<isize>) {
    table.set_position(position);
    for (_, item) in table.iter_mut() {
        match item {
            Item::Table(inner) => set_table_position(inner, position),
            Item::ArrayOfTables(list) => {
                list.iter_mut().for_each(|inner| set_table_position(inner, position))
            }
            Item::None | Item::Value(_) => {}
        }
    }
}

/// Returns a text without all that may be secret: its comments, the values of headers, and all of an address but its host.
pub fn without_secrets(text: &str) -> String {
    let Ok(whole) = toml::from_str::<JsonTable>(text) else { return format!("# {REDACTED_PLACEHOLDER}\n") };
    let mut tables = Vec::new();
    for (section, value) in whole {
        let (header, own) = match value {
            Value::Array(own) => (format!("[[{section}]]"), own),
            own => (format!("[{section}]"), vec![own]),
        };
        for mut table in own {
            let Some(table) = table.as_object_mut() else { continue };
            table.iter_mut().for_each(|(key, value)| redact_secret_values(key, value));
            tables.push(format!("{header}\n{}", format_toml_lines(table.iter())));
        }
    }
    tables.join("\n")
}

fn redact_secret_values(key: &str, value: &mut Value) {
    let is_secret =
        key == "headers" || ["password", "token", "secret"].iter().any(|word| key.ends_with(word));
    match value {
        Value::Array(values) => values.iter_mut().for_each(|value| redact_secret_values(key, value)),
        Value::Object(table) => table.values_mut().for_each(|value| redact_secret_values(key, value)),
        Value::String(address) if SINK_AND_BRIDGE_ADDRESS_KEYS.contains(&key) => {
            *address = redact_address(address)
        }
        _ if is_secret => *value = REDACTED_PLACEHOLDER.into(),
        _ => {}
    }
}

/// Returns the scheme, the host and the port of an address, with a mark for the rest.
fn redact_address(address: &str) -> String {
    let (scheme, rest) = address.split_at(address.find("://").map_or(0, |at| at + 3));
    let (host, path) = rest.split_at(rest.find(['/', '?', '#']).unwrap_or(rest.len()));
    let (login, host) = host
        .rsplit_once('@')
        .map_or((String::new(), host), |(_, host)| (format!("{REDACTED_PLACEHOLDER}@"), host));
    let is_plain = |text: &str| text.chars().all(|it| it.is_alphanumeric() || ".-_:[]/+".contains(it));
    // A password may have a slash, and PostgreSQL also takes `key=value`.
    match is_plain(scheme) && is_plain(host) && !path.contains('@') {
        true if path.len() > 1 => format!("{scheme}{login}{host}/{REDACTED_PLACEHOLDER}"),
        true => format!("{scheme}{login}{host}{path}"),
        false => REDACTED_PLACEHOLDER.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const TEXT: &str = "# The plant.\n[access]\nacl = '''\nuser a\ntopic a\nuser b\ntopic a\n'''\n\n# Readings.\n[[sink]]\nname = 'one'\nhttp = 'http://h/'\n\
        [sink.headers]\na = '1'\n\n[limits]\nmax_bans = 5 # few\n\n[[sink]]\nname = 'two'\nhttp = 'http://h/2'\n";

    #[test]
    fn changes_to_different_parts_are_joined_and_the_later_one_wins_the_rest() {
        let text = |queues: &[&str], size| {
            format!(
                "[limits]\nmax_packet_size = {size}\n{}",
                String::from_iter(queues.iter().map(|it| format!("[[queue]]\nname = '{it}'\n")))
            )
        };
        for (later_size, size, has_all) in [(1, 2, true), (2, 2, true), (3, 3, false)] {
            let found =
                joined(&text(&["a", "b"], 1), &text(&["b", "c"], 2), &text(&["a", "b", "d"], later_size))
                    .unwrap();
            assert_eq!((parts(&found.0), found.1), (parts(&text(&["b", "c", "d"], size)), has_all));
        }
    }

    #[test]
    fn a_merge_changes_only_what_its_fragment_names() {
        let fragment = "# Shops.\n[[grant]]\nname = 'shop'\n[[sink]]\nname = 'one'\nhttp = 'http://other/'\n[sink.headers]\nb = '2'\n\
            [[sink]]\nname = 'three'\n[sink.headers]\nc = '3'\n[limits]\nmax_users = 7\n";
        let text = merged(TEXT, fragment).unwrap();
        assert_eq!(
            TextChanges::between(TEXT, &text).to_string(),
            "changes [[sink]] one; adds [[grant]] shop, [[sink]] three, [limits] max_users"
        );
        assert!(
            ["# The plant.", "# Readings.", "# few", "# Shops."].iter().all(|it| text.contains(it)),
            "{text}"
        );
        assert_eq!(parts(&text)["[[sink]] one"], parts(fragment)["[[sink]] one"]);
        assert_eq!(parts(&text)["[[sink]] three"], parts(fragment)["[[sink]] three"]);
        assert_eq!(merged(&text, fragment).unwrap(), text, "a second merge changes nothing");
        assert_eq!(merged(TEXT, "sink = []").unwrap(), TEXT);
    }

    #[test]
    fn inline_tables_and_dotted_keys_merge_like_others() {
        let inline = "limits.max_bans = 6\nsink = [{name = 'two', http = 'http://i/'}]\n";
        assert_eq!(
            TextChanges::between(TEXT, &merged(TEXT, inline).unwrap()).to_string(),
            "changes [[sink]] two, [limits] max_bans"
        );
        assert_eq!(parts(&merged(inline, TEXT).unwrap()), parts(TEXT));
        assert!(merged(TEXT, "[[sink]]\nname = 'x'\n[[sink]]\nname = 'x'").is_err());
    }

    #[test]
    fn removals_are_named_down_to_lines_of_the_access_rules() {
        let removed = |next: &str| TextChanges::between(TEXT, next).removed;
        assert_eq!(removed(""), ["[[sink]] one", "[[sink]] two", "[limits] max_bans", "the access rules"]);
        assert_eq!(
            removed(&TEXT.replace("user b\ntopic a", "user b")),
            ["1 of the 4 lines of the access rules"]
        );
        assert_eq!(removed(&TEXT.replace("user b", "# Bob\ntopic b\nuser b")), [""; 0]);
    }

    #[test]
    fn no_secret_is_shown_wherever_it_stands() {
        for keys in [
            "http = 'https://u:hunter2@h/'",
            "http = 'https://u:hunter2/x@h/'",
            "http = 'https://h/hooks/hunter2'",
            "http = 'https://h?key=hunter2'",
            "postgres = 'host=h password=hunter2'",
            "kafka = ['u:hunter2@h:1']",
            "headers = {key = 'hunter2'}",
            "password = 'hunter2'",
            "# password = 'hunter2'",
            "not TOML hunter2",
        ] {
            let shown = without_secrets(&format!("[[sink]]\nname = 's'\n{keys}"));
            assert!(!shown.contains("hunter2"), "{shown}");
        }
        let shown = parts(&without_secrets(TEXT));
        assert_eq!(
            (&shown["[[sink]] two"]["http"], &shown[ACCESS_RULES_LABEL]),
            (&"http://h/***".into(), &parts(TEXT)[ACCESS_RULES_LABEL])
        );
    }
}
