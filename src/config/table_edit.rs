//! Adds, changes and removes the tables `[[rule]]` and `[[sink]]` of a text. All other lines and all comments stay.

use std::ops::Range;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use strum::IntoStaticStr;
use toml::de::DeTable;

use super::element::TomlElement;

/// A table of TOML, as JSON.
pub type JsonTable = Map<String, Value>;

/// The keys that come first in a new table, in this order.
const FIRST_KEYS_IN_NEW_TABLE: [&str; 6] = ["name", "http", "influxdb", "kafka", "postgres", "republish"];

/// A list of tables that have names.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema, IntoStaticStr)]
#[serde(rename_all = "lowercase")]
#[strum(serialize_all = "snake_case")]
pub enum TableList {
    /// The tables `[[rule]]`.
    Rule,
    /// The tables `[[sink]]`.
    Sink,
}

/// A change of one table.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct TableEdit {
    /// Its list.
    pub list: TableList,
    /// The table as the author has read it; null for a new one.
    #[serde(default)]
    pub from: Option<JsonTable>,
    /// The table as it is to be; null to remove it.
    #[serde(default)]
    pub to: Option<JsonTable>,
}

/// The reason why an edit is not made.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum TableEditError {
    /// The text does not have what the author has read.
    #[error("{0}")]
    Conflict(String),
    /// The edit cannot be written into the text.
    #[error("{0}")]
    Unwritable(String),
}

/// A part of a text, and the text that takes its place.
type Replacement = (Range<usize>, String);

impl TableList {
    /// Returns the tables of this list in a text. A text that is not TOML has none.
    pub fn tables_in(self, text: &str) -> Vec<JsonTable> {
        toml::from_str(text).map(|mut document| self.take_from(&mut document)).unwrap_or_default()
    }

    fn take_from(self, document: &mut JsonTable) -> Vec<JsonTable> {
        document.remove(self.key()).and_then(|list| serde_json::from_value(list).ok()).unwrap_or_default()
    }

    fn key(self) -> &'static str {
        self.into()
    }
}

impl TableEdit {
    /// Returns the text with this change.
    pub fn apply(&self, text: &str) -> Result<String, TableEditError> {
        let key = self.list.key();
        let unwritable = || {
            TableEditError::Unwritable(format!(
                "the configuration does not have a [[{key}]] for each {key}: change its text instead"
            ))
        };
        let mut rest: JsonTable = toml::from_str(text).map_err(|_| unwritable())?;
        let mut tables = self.list.take_from(&mut rest);
        let mut edited = text.to_owned();
        if !edited.is_empty() && !edited.ends_with('\n') {
            edited.push('\n');
        }
        match (self.position_in(&tables)?, &self.to) {
            (None, None) => return Err(TableEditError::Unwritable("an edit needs from or to".to_owned())),
            (None, Some(to)) => {
                let gap = if edited.is_empty() || edited.ends_with("\n\n") { "" } else { "\n" };
                edited += &format!("{gap}[[{key}]]\n{}", format_toml_lines(to.iter()));
                tables.push(to.clone());
            }
            (Some(at), to) => {
                let mut replacements = self.replacements(&edited, at).ok_or_else(unwritable)?;
                replacements.sort_by_key(|(range, _)| (range.start, range.end));
                for (range, new) in replacements.into_iter().rev() {
                    edited.replace_range(range, &new);
                }
                tables.splice(at..=at, to.clone());
            }
        }
        let mut result: JsonTable = toml::from_str(&edited).map_err(|_| unwritable())?;
        let is_as_asked = self.list.take_from(&mut result) == tables && result == rest;
        if is_as_asked { Ok(edited) } else { Err(unwritable()) }
    }

    /// Returns the name that the table gets.
    pub fn new_name(&self) -> Option<&str> {
        self.to.as_ref().map(name_of)
    }

    /// Returns the position of the table that is changed, or `None` for a new one.
    fn position_in(&self, tables: &[JsonTable]) -> Result<Option<usize>, TableEditError> {
        let key = self.list.key();
        if let Some((name, _)) = self.to.iter().flatten().find(|(_, value)| has_null(value)) {
            return Err(TableEditError::Unwritable(format!("{name} has a null: leave it out")));
        }
        let find = |from: &JsonTable| {
            tables.iter().position(|table| table == from).ok_or_else(|| {
                TableEditError::Conflict(format!(
                    "the {key} {} has been changed or removed meanwhile: read it again, and repeat your change",
                    name_of(from)
                ))
            })
        };
        let at = self.from.as_ref().map(find).transpose()?;
        let namesake = tables.iter().position(|table| Some(name_of(table)) == self.new_name());
        match namesake.filter(|namesake| Some(*namesake) != at) {
            Some(namesake) => Err(TableEditError::Conflict(format!(
                "there is a {key} {} already: change that one, or choose another name",
                name_of(&tables[namesake])
            ))),
            None => Ok(at),
        }
    }

    /// Returns the replacements that change the table at this position, if it has a header. The text ends with a line end.
    fn replacements(&self, text: &str, at: usize) -> Option<Vec<Replacement>> {
        let document = DeTable::parse(text).ok()?.into_inner();
        let table = document.get(self.list.key())?.get_ref().as_array()?.get(at)?;
        let mut removed = Vec::new();
        if is_plain(text, table) {
            return None;
        }
        let Some((from, to)) = self.from.as_ref().zip(self.to.as_ref()) else {
            push_removals(text, table.span().start, table, &mut removed);
            return Some(removed);
        };
        let (mut changed, mut added, mut end) = (Vec::new(), to.clone(), table.span().end);
        for (key, value) in table.get_ref().as_table()? {
            let name: &str = key.get_ref();
            if is_plain(text, value) {
                end = end.max(value.span().end);
            }
            if to.get(name) == from.get(name) {
                added.remove(name);
            } else if is_plain(text, value)
                && let Some(new) = added.remove(name)
            {
                changed.push((value.span(), toml_of(name, &new)));
            } else {
                push_removals(text, key.span().start, value, &mut removed);
            }
        }
        let next_line = end + text[end..].find('\n')? + 1;
        changed.push((next_line..next_line, format_toml_lines(added.iter())));
        Some([changed, removed].concat())
    }
}

/// Returns whether a value stands after an equals sign, unlike a table that has a header or dotted keys.
fn is_plain(text: &str, value: &TomlElement<'_>) -> bool {
    value.get_ref().as_table().is_none() || text[value.span()].starts_with('{')
}

/// Adds the removals of the lines of a value, whose key begins at `key_start`. A comment at the end of a line stays.
fn push_removals(text: &str, key_start: usize, value: &TomlElement<'_>, removals: &mut Vec<Replacement>) {
    let is_plain = is_plain(text, value);
    let has_header = !is_plain && text[value.span()].starts_with('[');
    if is_plain || has_header {
        let start = if has_header { value.span().start } else { key_start };
        let start = text[..start].rfind('\n').map_or(0, |at| at + 1);
        let rest = text[value.span().end..].trim_start_matches([' ', '\t', '\r']);
        let has_gap = has_header && rest.starts_with('\n') && text[..start].ends_with("\n\n");
        let end = text.len() - rest.strip_prefix('\n').unwrap_or(rest).len();
        removals.push((start - usize::from(has_gap)..end, String::new()));
    }
    for (key, value) in value.get_ref().as_table().filter(|_| !is_plain).into_iter().flatten() {
        push_removals(text, key.span().start, value, removals);
    }
}

fn name_of(table: &JsonTable) -> &str {
    table.get("name").and_then(Value::as_str).unwrap_or_default()
}

fn has_null(value: &Value) -> bool {
    match value {
        Value::Array(values) => values.iter().any(has_null),
        Value::Object(table) => table.values().any(has_null),
        value => value.is_null(),
    }
}

pub(super) fn format_toml_lines<'a>(entries: impl Iterator<Item = (&'a String, &'a Value)>) -> String {
    let mut entries: Vec<_> = entries.collect();
    entries.sort_by_key(|(key, _)| {
        FIRST_KEYS_IN_NEW_TABLE.iter().position(|it| it == key).unwrap_or(usize::MAX)
    });
    entries.into_iter().map(|entry| format_toml_entry(entry) + "\n").collect()
}

fn format_toml_entry((key, value): (&String, &Value)) -> String {
    let is_bare = !key.is_empty() && key.chars().all(|it| it.is_ascii_alphanumeric() || "_-".contains(it));
    format!("{} = {}", if is_bare { key.clone() } else { basic_string(key) }, toml_of(key, value))
}

/// Returns the value of a key in TOML. Statements and access rules keep their lines and quotes.
fn toml_of(key: &str, value: &Value) -> String {
    match value {
        Value::String(text) if key == "sql" || key == "acl" => multiline_string(text),
        Value::String(text) => basic_string(text),
        Value::Array(values) => {
            format!("[{}]", values.iter().map(|value| toml_of("", value)).collect::<Vec<_>>().join(", "))
        }
        Value::Object(table) => {
            format!("{{ {} }}", table.iter().map(format_toml_entry).collect::<Vec<_>>().join(", "))
        }
        value => value.to_string(),
    }
}

/// Returns a text as a string of TOML. It keeps its lines if it needs no escapes.
pub(super) fn multiline_string(text: &str) -> String {
    let needs_escapes = text.contains("''")
        || text.ends_with('\'')
        || text.contains(|it: char| it.is_control() && !"\n\t".contains(it));
    if needs_escapes { basic_string(text) } else { format!("'''\n{text}'''") }
}

/// Returns a text as a value of TOML, on one line.
pub fn basic_string(text: &str) -> String {
    // TOML has the escapes of JSON, and needs one for DEL.
    Value::from(text).to_string().replace('\u{7f}', "\\u007f")
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    const TEXT: &str = r#"# The plant.
[[sink]]
name = "out" # by Ada
http = "http://h/"
[sink.headers]
a = "1"

# Cold rooms.
[[rule]] # urgent
  name = 'cold'
  # Mind the sign.
  sql = '''
[[rule]] # no header
''' # tried
  to = ["out"]

[limits]
max_bans = 5
"#;

    fn edit(text: &str, list: TableList, change: impl FnOnce(&mut JsonTable)) -> String {
        let from = list.tables_in(text).remove(0);
        let mut to = from.clone();
        change(&mut to);
        TableEdit { list, from: Some(from), to: Some(to).filter(|to| !to.is_empty()) }.apply(text).unwrap()
    }

    fn rule(from: Value, to: Value) -> TableEdit {
        serde_json::from_value(json!({"list": "rule", "from": from, "to": to})).unwrap()
    }

    #[test]
    fn a_change_touches_only_its_values() {
        let renamed = edit(TEXT, TableList::Rule, |rule| rule["name"] = json!("icy"));
        assert_eq!(renamed, TEXT.replace("'cold'", "\"icy\""));
        let with_header = edit(TEXT, TableList::Sink, |sink| sink["headers"]["b c"] = json!("2"));
        assert_eq!(
            with_header,
            TEXT.replace("[sink.headers]\na = \"1\"", r#"headers = { a = "1", "b c" = "2" }"#)
        );
        let dotted = "[[sink]]\nheaders.a = '1'\nname = 's'\nheaders.b = '2'\nqos = 1";
        let swapped = edit(dotted, TableList::Sink, |sink| {
            sink.retain(|key, _| key == "name");
            sink.insert("retain".to_owned(), json!(true));
        });
        assert_eq!(swapped, "[[sink]]\nname = 's'\nretain = true\n");
    }

    #[test]
    fn a_removal_keeps_all_comments() {
        let without_rule = edit(TEXT, TableList::Rule, JsonTable::clear);
        assert_eq!(
            edit(&without_rule, TableList::Sink, JsonTable::clear),
            "# The plant.\n# by Ada\n\n# Cold rooms.\n# urgent\n  # Mind the sign.\n# tried\n\n[limits]\nmax_bans = 5\n"
        );
    }

    #[test]
    fn any_statement_is_added_and_removed_without_a_trace() {
        for sql in ["SELECT *\nFROM \"#\"", "\n'''\n[limits]", "a = 'b'", "\\ \u{7f}\r\0 ä"] {
            let table = json!({"name": "new", "sql": sql, "to": ["out"]});
            let added = rule(Value::Null, table.clone()).apply(TEXT).unwrap();
            assert!(added.starts_with(TEXT), "{added}");
            assert_eq!(TableList::Rule.tables_in(&added)[1]["sql"], sql);
            assert_eq!(rule(table, Value::Null).apply(&added).unwrap(), TEXT);
        }
    }

    #[test]
    fn an_edit_does_not_replace_what_its_author_has_not_read() {
        let cold = json!({"name": "cold", "sql": "earlier", "to": ["out"]});
        for edit in [rule(cold.clone(), Value::Null), rule(Value::Null, cold)] {
            assert!(matches!(edit.apply(TEXT), Err(TableEditError::Conflict(_))), "{edit:?}");
        }
    }

    #[test]
    fn an_inline_list_and_a_null_are_refused() {
        for (edit, text) in [
            (rule(json!({"name": "a"}), Value::Null), "rule = [{name = 'a'}]"),
            (rule(Value::Null, json!({"name": "b"})), "rule = [{name = 'a'}]"),
            (rule(Value::Null, json!({"name": "b", "to": [null]})), ""),
        ] {
            assert!(matches!(edit.apply(text), Err(TableEditError::Unwritable(_))), "{edit:?}");
        }
    }
}
