//! A row in the line protocol.
//!
//! The versions disagree on line ends in texts, and on backslashes and quotes in names and tags. Such a row is refused.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::fmt::Write;

use rumormq_rules::{ObjectFields, Row, RowTemplate, RuleFailure, Value};

use crate::sink::keys::InfluxKeys;
use crate::sink::targets::times::{EXPECTED_TIME_FORMATS_HINT, time_value_to_unix_ns};

/// The longest name of a nested value, in bytes. A longer one is only in its object's JSON.
const INFLUX_NESTED_NAME_LEN_MAX: usize = 256;

/// The keys of a sink that shape its lines.
#[derive(Clone)]
pub struct InfluxLineFormat {
    measurement: RowTemplate,
    /// The names in InfluxDB for fields of the row.
    field_names: BTreeMap<String, RowTemplate>,
    tags: Vec<String>,
    integers: Vec<String>,
    time: Option<String>,
}

impl InfluxLineFormat {
    pub(super) fn of(keys: &InfluxKeys, sink: &str) -> Result<InfluxLineFormat, String> {
        let name = keys.measurement.as_deref().unwrap_or(sink);
        let measurement = RowTemplate::parse(name)?;
        let example = measurement.fill_all_with("x");
        if append_measurement(&mut String::new(), &example).is_err() || example.contains('$') {
            return Err(format!(
                "measurement {name:?} is not a plain name, or a template such as \"${{kind}}\""
            ));
        }
        let renamed = keys.field_names.iter().flatten().map(|(field, name)| {
            let template = RowTemplate::parse(name)?;
            append_name(&mut String::new(), &template.fill_all_with("x"))
                .map_err(|it| format!("field_names: {it}"))?;
            Ok((field.clone(), template))
        });
        Ok(InfluxLineFormat {
            measurement,
            field_names: renamed.collect::<Result<_, String>>()?,
            tags: keys.tags.clone().unwrap_or_default(),
            integers: keys.integers.clone().unwrap_or_default(),
            time: keys.time.clone(),
        })
    }

    /// Returns the line of a row. Without a time of its own it has that of its identifier, which no other row of its node has.
    pub fn line(&self, row: &Row) -> Result<String, RuleFailure> {
        let (mut line, mut fields) = (String::new(), String::new());
        append_measurement(&mut line, &filled(&self.measurement, &row.fields)?)?;
        let time = self.time.as_deref().or(row.fields.contains_key("time").then_some("time"));
        let mut nested = BTreeMap::new();
        row.fields.iter().for_each(|(name, value)| self.flatten(name, value, &mut nested));
        nested.retain(|name, _| !row.fields.contains_key(name.as_str()));
        let own = row.fields.iter().map(|(name, value)| (name.as_str(), value));
        for (name, value) in own.chain(nested.iter().map(|(name, value)| (name.as_str(), *value))) {
            if !value.is_null() && time != Some(name) {
                let appended = match self.tags.iter().any(|tag| tag == name) {
                    true => append_tag(&mut line, name, value),
                    false => self.append_field(&mut fields, name, value, row),
                };
                appended.map_err(|RuleFailure(reason)| RuleFailure(format!("{name}: {reason}")))?;
            }
        }
        let time = match time.and_then(|name| row.fields.get_key_value(name)).filter(|(_, it)| !it.is_null())
        {
            Some((name, time)) => time_value_to_unix_ns(time)
                .ok_or_else(|| RuleFailure(format!("{name}: {}", time.is_no(EXPECTED_TIME_FORMATS_HINT))))?,
            None => row.id.at_ns.into(),
        };
        if fields.is_empty() {
            Err("the row has no field with a value".into())
        } else {
            Ok(format!("{line}{fields} {time}\n"))
        }
    }

    /// Adds the numbers and the tags within an object, under their paths. The object itself is a field with its JSON, so
    /// a value that a line cannot have is left out here.
    fn flatten<'a>(&self, path: &str, value: &'a Value, nested: &mut BTreeMap<String, &'a Value>) {
        let Value::Object(fields) = value else { return };
        for (name, value) in
            fields.iter().filter(|(name, _)| path.len() + name.len() < INFLUX_NESTED_NAME_LEN_MAX)
        {
            let (path, mut trial) = (format!("{path}_{name}"), String::new());
            self.flatten(&path, value, nested);
            let fits = value.as_float().is_some()
                && append_name(&mut trial, &path)
                    .and_then(|()| self.append_value(&mut trial, &path, value))
                    .is_ok();
            if fits || self.tags.contains(&path) {
                nested.entry(path).or_insert(value);
            }
        }
    }

    /// Appends a field, unless it only names the measurement or another field.
    fn append_field(
        &self,
        fields: &mut String,
        name: &str,
        value: &Value,
        row: &Row,
    ) -> Result<(), RuleFailure> {
        if self.field_names.values().chain([&self.measurement]).any(|template| template.uses(name)) {
            return Ok(());
        }
        fields.push(if fields.is_empty() { ' ' } else { ',' });
        let renamed = self.field_names.get(name).map(|template| filled(template, &row.fields)).transpose()?;
        let name = renamed.as_deref().unwrap_or(name);
        append_name(fields, name).and_then(|()| self.append_value(fields, name, value))
    }

    fn append_value(&self, line: &mut String, name: &str, value: &Value) -> Result<(), RuleFailure> {
        let is_integer = self.integers.iter().any(|integer| integer == name);
        // Writing to a string does not fail.
        let _ = match value {
            Value::Int(number) if is_integer => write!(line, "={number}i"),
            Value::Float(number) if is_integer && number.fract() == 0.0 => write!(line, "={number:.0}i"),
            _ if is_integer => return Err(value.is_no("a whole number")),
            Value::Int(number) if number.unsigned_abs() > 1 << f64::MANTISSA_DIGITS => {
                return Err("a float cannot hold the number: name the field in integers".into());
            }
            Value::Int(number) => write!(line, "={number}"),
            Value::Float(number) => write!(line, "={number}"),
            Value::Bool(truth) => write!(line, "={truth}"),
            _ => match value.to_text()? {
                text if text.contains(['\n', '\r', '\0']) => {
                    return Err("a string has a line end or a NUL".into());
                }
                text => write!(line, "=\"{}\"", text.replace('\\', "\\\\").replace('"', "\\\"")),
            },
        };
        Ok(())
    }
}

/// Appends a measurement, a key or the value of a tag.
fn append_name(line: &mut String, name: &str) -> Result<(), RuleFailure> {
    for character in name.chars() {
        match character {
            ',' | '=' | ' ' => line.extend(['\\', character]),
            '\\' | '"' | '\0'..='\x1f' => {
                return Err("a name or a tag has a backslash, a quote or a control character".into());
            }
            _ => line.push(character),
        }
    }
    if name.is_empty() { Err("a name is empty".into()) } else { Ok(()) }
}

fn append_measurement(line: &mut String, name: &str) -> Result<(), RuleFailure> {
    match name.starts_with('#') || name.contains('=') {
        true => Err("the measurement begins with #, or has a =".into()),
        false => append_name(line, name),
    }
}

fn append_tag(line: &mut String, name: &str, value: &Value) -> Result<(), RuleFailure> {
    let text = value.to_text()?;
    if !text.is_empty() {
        line.push(',');
        append_name(line, name)?;
        line.push('=');
        append_name(line, &text)?;
    }
    Ok(())
}

fn filled<'a>(template: &'a RowTemplate, fields: &ObjectFields) -> Result<Cow<'a, str>, RuleFailure> {
    if template.is_constant() {
        return Ok(template.beginning().into());
    }
    String::from_utf8(template.fill_as_is(fields)?).map(Cow::Owned).map_err(|_| "a name is not UTF-8".into())
}
