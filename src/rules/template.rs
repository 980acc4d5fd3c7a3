//! Templates for topics, keys and paths: `farm/${room}/${air.t}`.

use std::fmt;

use smol_str::SmolStr;

use super::functions::decode_if_json_string;
use super::{ObjectFields, RuleFailure, Value};

/// A text with places for the fields of a row.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RowTemplate {
    text: String,
    /// Each place with the text before it. The path of `${.}` is empty.
    places: Vec<(String, Vec<SmolStr>)>,
    end: String,
}

impl RowTemplate {
    /// Parses a template.
    pub fn parse(text: &str) -> Result<RowTemplate, String> {
        let (mut places, mut rest) = (Vec::new(), text);
        while let Some((before, after)) = rest.split_once("${") {
            let (name, after) =
                after.split_once('}').ok_or_else(|| format!("{text:?} has a ${{ without its }}"))?;
            let path: Vec<SmolStr> =
                name.split('.').filter(|_| name != ".").map(|key| key.trim().into()).collect();
            if path.iter().any(SmolStr::is_empty) {
                return Err(format!("${{{name}}} names no field: write such as ${{room}} or ${{air.t}}"));
            }
            places.push((before.to_owned(), path));
            rest = after;
        }
        Ok(RowTemplate { text: text.to_owned(), places, end: rest.to_owned() })
    }

    /// Returns whether it has no place.
    pub fn is_constant(&self) -> bool {
        self.places.is_empty()
    }

    /// Returns the text before the first place.
    pub fn beginning(&self) -> &str {
        self.places.first().map_or(&self.end, |(before, _)| before)
    }

    /// Returns whether the template has the placeholder `${field}`. One for a part of the field, such as `${field.x}`, does not count.
    pub fn uses(&self, field: &str) -> bool {
        self.places.iter().any(|(_, path)| matches!(&path[..], [name] if name == field))
    }

    /// Returns the text with this word in each place.
    pub fn fill_all_with(&self, word: &str) -> String {
        self.places.iter().flat_map(|(before, _)| [before, word]).chain([&*self.end]).collect()
    }

    /// Returns the value of a template that is one place and nothing else, or `None` for any other template.
    pub fn whole(&self, fields: &ObjectFields) -> Option<Result<Value, RuleFailure>> {
        match &self.places[..] {
            [(before, path)] if before.is_empty() && self.end.is_empty() => Some(field_at_path(fields, path)),
            _ => None,
        }
    }

    /// Fills the places with the bytes of their values.
    pub fn fill_as_is(&self, fields: &ObjectFields) -> Result<Vec<u8>, RuleFailure> {
        self.fill(fields, |_, value, filled| {
            filled.extend_from_slice(value);
            Ok(())
        })
    }

    /// Fills the places. `escape` gets the name of a place, unless that has dots, and its bytes, and appends them.
    pub fn fill(
        &self,
        fields: &ObjectFields,
        escape: impl Fn(&str, &[u8], &mut Vec<u8>) -> Result<(), RuleFailure>,
    ) -> Result<Vec<u8>, RuleFailure> {
        let mut filled = Vec::new();
        for (before, path) in &self.places {
            filled.extend_from_slice(before.as_bytes());
            let name = if let [name] = &path[..] { name.as_str() } else { "" };
            escape(name, &field_at_path(fields, path)?.to_bytes()?, &mut filled)?;
        }
        filled.extend_from_slice(self.end.as_bytes());
        Ok(filled)
    }
}

fn field_at_path(fields: &ObjectFields, path: &[SmolStr]) -> Result<Value, RuleFailure> {
    let Some((first, rest)) = path.split_first() else { return Ok(fields.clone().into()) };
    let step = |value: Value, key| {
        if let Value::Object(inner) = decode_if_json_string(&value) { inner.get(key).cloned() } else { None }
    };
    let found = fields.get(first).cloned().and_then(|value| rest.iter().try_fold(value, step));
    found
        .filter(|value| !value.is_null())
        .ok_or_else(|| RuleFailure(format!("the row has no value for ${{{}}}", path.join("."))))
}

impl fmt::Display for RowTemplate {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}
