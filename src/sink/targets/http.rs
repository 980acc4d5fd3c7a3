//! A service that takes rows by HTTP.

use hyper::header::{CONTENT_TYPE, HeaderName, HeaderValue};
use hyper::{HeaderMap, Method};
use percent_encoding::percent_encode;
use rumormq_machine::http_client::ServiceUrl;
use rumormq_rules::{Row, RowId, RowTemplate, RuleFailure};

use super::content::SinkPayloadFormat;
use super::service::{HttpErrorResponse, SinkHttpService, check_url};
use crate::sink::SinkConfig;
use crate::sink::config::parse_keyword_or_first;
use crate::sink::credentials::{SinkSecrets, URL_ESCAPED_CHARS, replace_references};
use crate::sink::keys::{ContentKeys, HeaderKeys, HttpKeys, ServerKeys};
use crate::sink::writing::{
    SinkTarget, TargetConfirmation, TargetUnavailable, WriteFailure, WriteFailureBlame, WritePurpose,
};

/// The codes of ClickHouse's errors that call a row bad. It sends them with the status 500, too.
const CLICKHOUSE_ROW_ERRORS: [u32; 22] =
    [6, 25, 26, 27, 38, 41, 53, 69, 70, 72, 117, 130, 131, 349, 376, 407, 467, 469, 632, 675, 676, 691];

#[derive(Clone)]
pub struct HttpConfig {
    /// The address as it is written, with its references.
    address: String,
    /// The address for rows to fill. Only a [`Webhook`] has the values of the references in it.
    url: RowTemplate,
    method: Method,
    format: HttpBodyFormat,
    headers: Vec<(HeaderName, String)>,
    refused_statuses: Option<Vec<u16>>,
    content: SinkPayloadFormat,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum HttpBodyFormat {
    Array,
    Lines,
    Row,
}

pub struct Webhook {
    config: HttpConfig,
    service: SinkHttpService,
    /// The address, if all rows have the same.
    url: Option<ServiceUrl>,
}

/// A row with its own address, if it has one.
pub struct EncodedHttpRow(Option<ServiceUrl>, RowId, Vec<u8>);

impl HttpConfig {
    pub(in crate::sink) fn of(
        keys: &HttpKeys,
        server: &ServerKeys,
        content: &ContentKeys,
        constant: &HeaderKeys,
    ) -> Result<HttpConfig, String> {
        let address = keys.http.clone().unwrap_or_default();
        if address.split_once("${").is_some_and(|(before, _)| before.matches('/').count() < 3) {
            return Err(
                "http has a ${...} before its path: rows and references cannot choose the host".to_owned()
            );
        }
        let url = RowTemplate::parse(&replace_references(&address, |_| "x".to_owned()))?;
        check_url("http", &url.fill_all_with("x"), server)?;
        let formats = [
            ("array", HttpBodyFormat::Array),
            ("lines", HttpBodyFormat::Lines),
            ("row", HttpBodyFormat::Row),
        ];
        let (format, content) = (
            parse_keyword_or_first("format", keys.format.as_deref(), &formats)?,
            SinkPayloadFormat::of(content)?,
        );
        if !content.is_whole_row_json() && format != HttpBodyFormat::Row {
            return Err("value needs format = \"row\"".to_owned());
        }
        let mut headers = Vec::new();
        for (name, value) in constant_headers(constant)? {
            let header = name.parse::<HeaderName>().ok().zip(value.parse::<HeaderValue>().ok());
            let is_own = |(name, _): &(HeaderName, _)| {
                !matches!(name.as_str(), "content-length" | "transfer-encoding")
            };
            let (name, _) =
                header.filter(is_own).ok_or_else(|| format!("headers: {name:?} cannot be sent"))?;
            headers.push((name, value));
        }
        Ok(HttpConfig {
            method: parse_keyword_or_first(
                "method",
                keys.method.as_deref(),
                &[("POST", Method::POST), ("PUT", Method::PUT)],
            )?,
            headers,
            address,
            refused_statuses: keys.refused_statuses.clone(),
            url,
            format,
            content,
        })
    }
}

/// Returns the headers of a table, which rows cannot fill. They may refer to secrets.
pub(super) fn constant_headers(keys: &HeaderKeys) -> Result<Vec<(String, String)>, String> {
    let headers: Vec<_> = keys.headers.clone().into_iter().flatten().collect();
    match headers.iter().find(|(_, value)| replace_references(value, |_| "x".to_owned()).contains("${")) {
        Some((name, _)) => {
            Err(format!("the header {name} has a ${{...}}: headers are the same for all rows"))
        }
        None => Ok(headers),
    }
}

impl Webhook {
    pub(in crate::sink) fn new(
        config: &HttpConfig,
        sink: &SinkConfig,
        secrets: SinkSecrets,
    ) -> Result<Webhook, TargetUnavailable> {
        let url = RowTemplate::parse(&secrets.references.fill_address(&config.address));
        let config = &HttpConfig {
            url: url.map_err(|_| TargetUnavailable::because("the address is not valid"))?,
            ..config.clone()
        };
        let mut headers = HeaderMap::new();
        for (name, value) in &config.headers {
            headers.insert(name, secrets.references.fill(value).parse().map_err(TargetUnavailable::because)?);
        }
        let mut service = SinkHttpService::new(sink, secrets, "Bearer")?;
        let media_type = match config.format {
            _ if !config.content.is_whole_row_json() => "application/octet-stream",
            HttpBodyFormat::Lines => "application/x-ndjson",
            HttpBodyFormat::Array | HttpBodyFormat::Row => "application/json",
        };
        service.headers.insert(CONTENT_TYPE, HeaderValue::from_static(media_type));
        service.headers.extend(headers);
        let url = config.url.beginning().parse().ok().filter(|_| config.url.is_constant());
        Ok(Webhook { config: config.clone(), service, url })
    }

    /// Sends HEAD. Any answer will do that does not refuse the credentials.
    pub(in crate::sink) async fn probe(&self) -> Result<(), TargetUnavailable> {
        let url = self.config.url.fill_all_with("x").parse().map_err(TargetUnavailable::because)?;
        self.service.probe(Method::HEAD, &url, |status| matches!(status, 401 | 403 | 502..=504)).await
    }

    fn blame(&self, declined: &HttpErrorResponse) -> WriteFailureBlame {
        let HttpErrorResponse { status, text, .. } = declined;
        let code = text.strip_prefix("Code: ").and_then(|rest| rest.split([',', '.']).next()?.parse().ok());
        match (&self.config.refused_statuses, code.filter(|_| text.contains("DB::"))) {
            (Some(statuses), _) if statuses.contains(status) => WriteFailureBlame::Row,
            _ if declined.blame() == WriteFailureBlame::Target => WriteFailureBlame::Target,
            (_, Some(code)) if CLICKHOUSE_ROW_ERRORS.contains(&code) => WriteFailureBlame::Data,
            (_, None) if self.url.is_none() && matches!(status, 404 | 410 | 414) => {
                WriteFailureBlame::Request
            }
            (Some(_), _) => WriteFailureBlame::Target,
            (None, Some(_)) => WriteFailureBlame::Unclear,
            (None, None) => declined.blame(),
        }
    }
}

impl SinkTarget for Webhook {
    type Item = EncodedHttpRow;

    fn encode(&mut self, row: &Row) -> Result<EncodedHttpRow, RuleFailure> {
        let escape = |_: &str, value: &[u8], url: &mut Vec<u8>| match value {
            b"" | b"." | b".." => Err("a value in the address is empty, . or ..".into()),
            _ => {
                url.extend(percent_encode(value, URL_ESCAPED_CHARS).flat_map(str::bytes));
                Ok(())
            }
        };
        let own_url = || {
            let url = self.config.url.fill(&row.fields, escape)?;
            String::from_utf8_lossy(&url).parse().map_err(|_| RuleFailure::from("the address is too long"))
        };
        let mut body = self.config.content.bytes(row)?;
        if self.config.content.is_whole_row_json() && !row.fields.contains_key("id") {
            let comma = if row.fields.is_empty() { "" } else { "," };
            body.splice(1..1, format!("\"id\":\"{}\"{comma}", row.id).bytes());
        }
        Ok(EncodedHttpRow(self.url.is_none().then(own_url).transpose()?, row.id, body))
    }

    async fn send(
        &mut self,
        items: &[EncodedHttpRow],
        _: WritePurpose,
    ) -> Result<TargetConfirmation, WriteFailure> {
        let EncodedHttpRow(own_url, id, _) = &items[0];
        let together = items.iter().take_while(|item| item.0 == *own_url).map(|item| &item.2[..]);
        let bodies: Vec<&[u8]> =
            together.take(if self.config.format == HttpBodyFormat::Row { 1 } else { usize::MAX }).collect();
        let body = match self.config.format {
            HttpBodyFormat::Array => [&b"["[..], &bodies.join(&b','), b"]"].concat(),
            HttpBodyFormat::Lines => [&bodies.join(&b'\n')[..], b"\n"].concat(),
            HttpBodyFormat::Row => {
                let key = id.to_string().parse().map_err(TargetUnavailable::because)?;
                self.service.headers.insert("idempotency-key", key);
                bodies.concat()
            }
        };
        let url = own_url
            .as_ref()
            .or(self.url.as_ref())
            .ok_or_else(|| TargetUnavailable::because("the address is not valid"))?;
        match self.service.request(self.config.method.clone(), url, body, bodies.len()).await? {
            None => Ok(TargetConfirmation::all(bodies.len())),
            Some(declined) => Err(declined.failure(self.blame(&declined), bodies.len())),
        }
    }
}
