//! InfluxDB 1, 2 and 3, in the line protocol.
//!
//! The versions disagree on line ends in texts, and on backslashes and quotes in names and tags. Such a row is refused. A
//! batch that is refused may be written in part; sending its points again changes nothing.

use std::fmt::Write;

use hyper::Method;
use hyper::header::{CONTENT_TYPE, HeaderValue};
use percent_encoding::utf8_percent_encode;

use super::http::{RESERVED, Service, check_url};
use super::nanoseconds;
use crate::http_client::ServiceUrl;
use crate::rules::{Row, RuleFailure, Value};
use crate::sink::config::SinkTable;
use crate::sink::credentials::Secrets;
use crate::sink::writing::{Away, SendError, Target};

#[derive(Clone)]
pub struct InfluxConfig {
    url: ServiceUrl,
    version: u8,
    /// The measurement, escaped.
    measurement: String,
    tags: Vec<String>,
    integers: Vec<String>,
    time: Option<String>,
}

pub struct InfluxDb {
    config: InfluxConfig,
    service: Service,
}

impl InfluxConfig {
    pub(in crate::sink) fn of(table: &SinkTable) -> Result<InfluxConfig, String> {
        let base = table.influxdb.as_deref().unwrap_or_default().trim_end_matches('/');
        if base.contains('?') || base.ends_with("/write") {
            return Err(
                "influxdb is only the server, such as http://localhost:8086: name the database with database"
                    .to_owned(),
            );
        }
        let escaped = |text: &str| utf8_percent_encode(text, RESERVED).to_string();
        let database = escaped(
            table.database.as_deref().ok_or("influxdb needs database, which version 2 calls a bucket")?,
        );
        let version = table.version.unwrap_or(if table.org.is_some() { 2 } else { 1 });
        let path = match (version, table.org.as_deref()) {
            (1, None) => format!("write?db={database}&precision=n"),
            (2, Some(org)) => format!("api/v2/write?org={}&bucket={database}&precision=ns", escaped(org)),
            (3, None) => format!("api/v3/write_lp?db={database}&precision=nanosecond"),
            _ => return Err("version is 1, 2 or 3, and 2 alone has an org".to_owned()),
        };
        let (mut measurement, name) = (String::new(), table.measurement.as_deref().unwrap_or(&table.name));
        if append_name(&mut measurement, name).is_err() || name.starts_with('#') || name.contains(['=', '$'])
        {
            return Err(format!("measurement {name:?} is not a plain name"));
        }
        Ok(InfluxConfig {
            url: check_url("influxdb", &format!("{base}/{path}"), table)?,
            version,
            measurement,
            tags: table.tags.clone().unwrap_or_default(),
            integers: table.integers.clone().unwrap_or_default(),
            time: table.time.clone(),
        })
    }

    /// Returns the line of a row. Without a time of its own it has that of its identifier, which no other row of its node has.
    pub(in crate::sink) fn line(&self, row: &Row) -> Result<String, RuleFailure> {
        let (mut line, mut fields) = (self.measurement.clone(), String::new());
        let time = self.time.as_deref().or(row.fields.contains_key("time").then_some("time"));
        let present = row.fields.iter().filter(|(name, value)| !value.is_null() && time != Some(name));
        for (name, value) in present {
            let of_field = |RuleFailure(reason)| RuleFailure(format!("{name}: {reason}"));
            if !self.tags.iter().any(|tag| tag == name) {
                fields.push(if fields.is_empty() { ' ' } else { ',' });
                append_name(&mut fields, name)
                    .and_then(|()| self.append_value(&mut fields, name, value))
                    .map_err(of_field)?;
            } else if let text = value.to_text().map_err(of_field)?
                && !text.is_empty()
            {
                line.push(',');
                append_name(&mut line, name).map_err(of_field)?;
                line.push('=');
                append_name(&mut line, &text).map_err(of_field)?;
            }
        }
        let time =
            match time.and_then(|name| row.fields.get_key_value(name)).filter(|(_, it)| !it.is_null()) {
                Some((name, time)) => nanoseconds(time)
                    .ok_or_else(|| RuleFailure(format!("{name}: {}", time.is_no("a number"))))?,
                None => row.id.at_ns.into(),
            };
        if fields.is_empty() {
            Err("the row has no field with a value".into())
        } else {
            Ok(format!("{line}{fields} {time}\n"))
        }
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
                    return Err("a text has a line end or a NUL".into());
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

impl InfluxDb {
    pub(in crate::sink) fn new(config: &InfluxConfig, secrets: Secrets) -> Result<InfluxDb, Away> {
        let mut service = Service::new(secrets, if config.version == 3 { "Bearer" } else { "Token" })?;
        service.headers.insert(CONTENT_TYPE, HeaderValue::from_static("text/plain; charset=utf-8"));
        Ok(InfluxDb { config: config.clone(), service })
    }

    /// Writes no points, which tries the credentials and the database.
    pub(in crate::sink) async fn probe(&self) -> Result<(), Away> {
        let declined = self.service.request(Method::POST, &self.config.url, Vec::new()).await?;
        declined.filter(|declined| declined.status != 400).map_or(Ok(()), |declined| Err(declined.into()))
    }
}

impl Target for InfluxDb {
    type Item = String;

    fn encode(&mut self, row: &Row) -> Result<String, RuleFailure> {
        self.config.line(row)
    }

    async fn send(&mut self, lines: &mut [String]) -> Result<usize, SendError> {
        match self.service.request(Method::POST, &self.config.url, lines.concat().into_bytes()).await? {
            None => Ok(lines.len()),
            Some(declined) if matches!(declined.status, 400 | 413 | 422) => {
                Err(SendError::Refused(lines.len(), declined.reason()))
            }
            Some(declined) => Err(SendError::Away(declined.into())),
        }
    }
}
