//! InfluxDB 1, 2 and 3. A batch that is refused may be written in part; sending its points again changes nothing.

mod line;

use std::collections::BTreeMap;

use hyper::Method;
use hyper::header::{CONTENT_TYPE, HeaderValue};
use percent_encoding::utf8_percent_encode;
use rumormq_machine::http_client::ServiceUrl;
use rumormq_rules::{Row, RuleFailure};

use self::line::InfluxLineFormat;
use super::service::{HttpErrorResponse, SinkHttpService, check_url};
use crate::sink::SinkConfig;
use crate::sink::credentials::{SinkSecrets, URL_ESCAPED_CHARS};
use crate::sink::keys::{InfluxKeys, ServerKeys};
use crate::sink::writing::{SinkTarget, TargetConfirmation, TargetUnavailable, WriteFailure, WritePurpose};

#[derive(Clone)]
pub struct InfluxConfig {
    url: ServiceUrl,
    version: u8,
    pub(in crate::sink) format: InfluxLineFormat,
}

pub struct InfluxDb {
    config: InfluxConfig,
    service: SinkHttpService,
}

impl InfluxConfig {
    pub(in crate::sink) fn of(
        keys: &InfluxKeys,
        server: &ServerKeys,
        sink: &str,
    ) -> Result<InfluxConfig, String> {
        let base = keys.influxdb.as_deref().unwrap_or_default().trim_end_matches('/');
        if base.contains('?') || base.ends_with("/write") {
            return Err(
                "influxdb is only the server, such as http://localhost:8086: name the database with database"
                    .to_owned(),
            );
        }
        let escaped = |text: &str| utf8_percent_encode(text, URL_ESCAPED_CHARS).to_string();
        let database = escaped(
            keys.database.as_deref().ok_or("influxdb needs database, which version 2 calls a bucket")?,
        );
        let version = keys.version.unwrap_or(if keys.org.is_some() { 2 } else { 1 });
        let path = match (version, keys.org.as_deref()) {
            (1, None) => format!("write?db={database}&precision=n"),
            (2, Some(org)) => format!("api/v2/write?org={}&bucket={database}&precision=ns", escaped(org)),
            (3, None) => format!("api/v3/write_lp?db={database}&precision=nanosecond"),
            _ => return Err("version is 1, 2 or 3, and 2 alone has an org".to_owned()),
        };
        let url = check_url("influxdb", &format!("{base}/{path}"), server)?;
        Ok(InfluxConfig { url, version, format: InfluxLineFormat::of(keys, sink)? })
    }
}

impl InfluxDb {
    pub(in crate::sink) fn new(
        config: &InfluxConfig,
        sink: &SinkConfig,
        secrets: SinkSecrets,
    ) -> Result<InfluxDb, TargetUnavailable> {
        let mut service =
            SinkHttpService::new(sink, secrets, if config.version == 3 { "Bearer" } else { "Token" })?;
        service.headers.insert(CONTENT_TYPE, HeaderValue::from_static("text/plain; charset=utf-8"));
        Ok(InfluxDb { config: config.clone(), service })
    }

    /// Writes no points, which tries the credentials and the database.
    pub(in crate::sink) async fn probe(&self) -> Result<(), TargetUnavailable> {
        self.service.probe(Method::POST, &self.config.url, |status| status != 400).await
    }
}

impl SinkTarget for InfluxDb {
    type Item = String;

    fn encode(&mut self, row: &Row) -> Result<String, RuleFailure> {
        self.config.format.line(row)
    }

    /// Sends the lines again without those that an answer names. Only a success confirms the others, because the list
    /// may be cut short.
    async fn send(&mut self, lines: &[String], _: WritePurpose) -> Result<TargetConfirmation, WriteFailure> {
        let (mut left, mut sent): (Vec<usize>, _) =
            ((0..lines.len()).collect(), TargetConfirmation::all(lines.len()));
        loop {
            let body = left.iter().map(|at| lines[*at].as_bytes()).collect::<Vec<_>>().concat();
            let Some(declined) =
                self.service.request(Method::POST, &self.config.url, body, lines.len()).await?
            else {
                return Ok(sent);
            };
            let mut named = rejected_lines_with_reasons(&declined);
            named.retain(|number, _| (1..=left.len()).contains(number));
            if named.is_empty() || named.len() == left.len() {
                return Err(declined.failure(declined.blame(), lines.len()));
            }
            sent.refused
                .extend(named.iter().map(|(number, reason)| (left[number - 1], declined.reason(reason))));
            left =
                (1..).zip(left).filter(|(number, _)| !named.contains_key(number)).map(|(_, at)| at).collect();
        }
    }
}

/// Returns the lines that an answer calls bad, by their numbers from 1 on, with the reasons. Version 3 has a list of them.
/// Version 2 and the cloud have a text with one on each line, which no row can forge, because rows have no line ends.
fn rejected_lines_with_reasons(declined: &HttpErrorResponse) -> BTreeMap<usize, String> {
    let answer = matches!(declined.status, 400 | 422).then_some(&declined.text);
    let answer: serde_json::Value =
        answer.and_then(|text| serde_json::from_str(text).ok()).unwrap_or_default();
    let of_entry = |entry: &serde_json::Value| {
        Some((entry["line_number"].as_u64()? as usize, entry["error_message"].as_str()?.to_owned()))
    };
    let of_text = |line: &str| {
        let (number, reason) = line.trim_start().strip_prefix("line ")?.split_once(": ")?;
        Some((number.parse().ok()?, reason.to_owned()))
    };
    let list = answer["message"].as_str().and_then(|text| text.split_once("errors encountered on line(s):"));
    let list = list.filter(|(before, _)| !before.contains(['\'', '"'])).map_or("", |(_, list)| list);
    let entries = answer["data"].as_array().into_iter().flatten().filter_map(of_entry);
    entries.chain(list.lines().filter_map(of_text)).collect::<BTreeMap<_, _>>()
}
