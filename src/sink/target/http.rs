//! A service that takes rows by HTTP.

use std::time::Duration;

use base64::prelude::{BASE64_STANDARD, Engine};
use hyper::header::{AUTHORIZATION, CONTENT_TYPE, HeaderName, HeaderValue, RETRY_AFTER};
use hyper::{HeaderMap, Method};
use percent_encoding::percent_encode;

use super::content;
use crate::http_client::{HttpClient, ServiceUrl, read_body};
use crate::machine::clock;
use crate::rules::{Row, RowId, RowTemplate, RuleFailure};
use crate::sink::config::{SinkTable, one_of};
pub(super) use crate::sink::credentials::RESERVED;
use crate::sink::credentials::{Redaction, Secrets, replace_references};
use crate::sink::writing::{Away, SendError, Target};

/// The statuses with which a service says that the content is wrong.
const REFUSED: [u16; 4] = [400, 409, 413, 422];
/// The codes of ClickHouse's errors that are about a row. It sends them with the status 500, too.
const CLICKHOUSE_ROW_ERRORS: [u32; 18] =
    [6, 25, 26, 27, 38, 41, 53, 69, 70, 72, 117, 130, 131, 349, 376, 467, 469, 691];
/// The most bytes of an answer that are read, and that an error shows.
const ANSWER_MAX: usize = 1 << 20;
const SHOWN_MAX: usize = 300;

#[derive(Clone)]
pub struct HttpConfig {
    /// The address as it is written, with its references.
    address: String,
    /// The address for rows to fill. Only a [`Webhook`] has the values of the references in it.
    url: RowTemplate,
    method: Method,
    format: Format,
    headers: Vec<(HeaderName, String)>,
    refused_statuses: Vec<u16>,
    value: Option<RowTemplate>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Format {
    Array,
    Lines,
    Row,
}

pub struct Webhook {
    config: HttpConfig,
    service: Service,
    /// The address, if all rows have the same.
    url: Option<ServiceUrl>,
}

/// A row with its own address, if it has one.
pub struct HttpItem(Option<ServiceUrl>, RowId, Vec<u8>);

/// The connections to a service, and the headers of each request.
pub(super) struct Service {
    client: HttpClient,
    pub headers: HeaderMap,
    redaction: Redaction,
}

/// An answer with a status other than 2xx.
pub(super) struct Declined {
    pub status: u16,
    pub text: String,
    retry_after: Duration,
    redaction: Redaction,
}

impl HttpConfig {
    pub(in crate::sink) fn of(table: &SinkTable) -> Result<HttpConfig, String> {
        let address = table.http.clone().unwrap_or_default();
        if address.split_once("${").is_some_and(|(before, _)| before.matches('/').count() < 3) {
            return Err(
                "http has a ${...} before its path: rows and secrets cannot choose the host".to_owned()
            );
        }
        let url = RowTemplate::parse(&replace_references(&address, |_| "x".to_owned()))?;
        check_url("http", &url.example("x"), table)?;
        let formats = [("array", Format::Array), ("lines", Format::Lines), ("row", Format::Row)];
        let (format, value) = (one_of("format", table.format.as_deref(), &formats)?, table.value()?);
        if value.is_some() && format != Format::Row {
            return Err("value needs format = \"row\"".to_owned());
        }
        let mut headers = Vec::new();
        for (name, value) in constant_headers(table)? {
            let header = name.parse::<HeaderName>().ok().zip(value.parse::<HeaderValue>().ok());
            let is_own = |(name, _): &(HeaderName, _)| {
                !matches!(name.as_str(), "content-length" | "transfer-encoding")
            };
            let (name, _) =
                header.filter(is_own).ok_or_else(|| format!("headers: {name:?} cannot be sent"))?;
            headers.push((name, value));
        }
        Ok(HttpConfig {
            method: one_of(
                "method",
                table.method.as_deref(),
                &[("POST", Method::POST), ("PUT", Method::PUT)],
            )?,
            headers,
            address,
            refused_statuses: table.refused_statuses.clone().unwrap_or(REFUSED.into()),
            url,
            format,
            value,
        })
    }
}

/// Checks the address of a service, and that it uses the certificates of the table.
pub(super) fn check_url(key: &str, url: &str, table: &SinkTable) -> Result<ServiceUrl, String> {
    let advice = "is not an address such as https://example.org/path, without a user and a password";
    match url.starts_with("http:") && (table.tls_ca_file.is_some() || table.tls_certificate_file.is_some()) {
        true => Err(format!("{key} has no TLS, so the certificates would not be used: write https://")),
        false => url.parse().map_err(|_| format!("{key} {advice}")),
    }
}

/// Returns the headers of a table, which rows cannot fill. They may refer to secrets.
pub(super) fn constant_headers(table: &SinkTable) -> Result<Vec<(String, String)>, String> {
    let headers: Vec<_> = table.headers.clone().into_iter().flatten().collect();
    match headers.iter().find(|(_, value)| replace_references(value, |_| "x".to_owned()).contains("${")) {
        Some((name, _)) => {
            Err(format!("the header {name} has a ${{...}}: headers are the same for all rows"))
        }
        None => Ok(headers),
    }
}

impl Webhook {
    pub(in crate::sink) fn new(config: &HttpConfig, secrets: Secrets) -> Result<Webhook, Away> {
        let url = RowTemplate::parse(&secrets.references.fill_address(&config.address));
        let config = &HttpConfig {
            url: url.map_err(|_| Away::because("the address is not valid"))?,
            ..config.clone()
        };
        let mut headers = HeaderMap::new();
        for (name, value) in &config.headers {
            headers.insert(name, secrets.references.fill(value).parse().map_err(Away::because)?);
        }
        let mut service = Service::new(secrets, "Bearer")?;
        let media_type = match config.format {
            _ if config.value.is_some() => "application/octet-stream",
            Format::Lines => "application/x-ndjson",
            Format::Array | Format::Row => "application/json",
        };
        service.headers.insert(CONTENT_TYPE, HeaderValue::from_static(media_type));
        service.headers.extend(headers);
        let url = config.url.beginning().parse().ok().filter(|_| config.url.is_constant());
        Ok(Webhook { config: config.clone(), service, url })
    }

    /// Sends HEAD. Any answer will do that does not refuse the credentials.
    pub(in crate::sink) async fn probe(&self) -> Result<(), Away> {
        let url = self.config.url.example("x").parse().map_err(Away::because)?;
        match self.service.request(Method::HEAD, &url, Vec::new()).await? {
            Some(declined) if matches!(declined.status, 401 | 403 | 502..=504) => Err(declined.into()),
            _ => Ok(()),
        }
    }

    fn refuses_rows(&self, Declined { status, text, .. }: &Declined) -> bool {
        let code = text.strip_prefix("Code: ").and_then(|rest| rest.split([',', '.']).next()?.parse().ok());
        match code.filter(|_| text.contains("DB::")) {
            Some(code) => CLICKHOUSE_ROW_ERRORS.contains(&code),
            None => {
                self.config.refused_statuses.contains(status)
                    || self.url.is_none() && matches!(status, 404 | 410 | 414)
            }
        }
    }
}

impl Target for Webhook {
    type Item = HttpItem;

    fn encode(&mut self, row: &Row) -> Result<HttpItem, RuleFailure> {
        let escape = |_: &str, value: &[u8], url: &mut Vec<u8>| match value {
            b"" | b"." | b".." => Err("a value in the address is empty, . or ..".into()),
            _ => {
                url.extend(percent_encode(value, RESERVED).flat_map(str::bytes));
                Ok(())
            }
        };
        let own_url = || {
            let url = self.config.url.fill(&row.fields, escape)?;
            String::from_utf8_lossy(&url).parse().map_err(|_| RuleFailure::from("the address is too long"))
        };
        let mut body = content(row, self.config.value.as_ref())?;
        if self.config.value.is_none() && !row.fields.contains_key("id") {
            let comma = if row.fields.is_empty() { "" } else { "," };
            body.splice(1..1, format!("\"id\":\"{}\"{comma}", row.id).bytes());
        }
        Ok(HttpItem(self.url.is_none().then(own_url).transpose()?, row.id, body))
    }

    async fn send(&mut self, items: &mut [HttpItem]) -> Result<usize, SendError> {
        let HttpItem(own_url, id, _) = &items[0];
        let together = items.iter().take_while(|item| item.0 == *own_url).map(|item| &item.2[..]);
        let bodies: Vec<&[u8]> =
            together.take(if self.config.format == Format::Row { 1 } else { usize::MAX }).collect();
        let body = match self.config.format {
            Format::Array => [&b"["[..], &bodies.join(&b','), b"]"].concat(),
            Format::Lines => [&bodies.join(&b'\n')[..], b"\n"].concat(),
            Format::Row => {
                self.service.headers.extend(
                    id.to_string().parse().ok().map(|id| (HeaderName::from_static("idempotency-key"), id)),
                );
                bodies.concat()
            }
        };
        let url = own_url
            .as_ref()
            .or(self.url.as_ref())
            .ok_or_else(|| Away::because("the address is not valid"))?;
        match self.service.request(self.config.method.clone(), url, body).await? {
            None => Ok(bodies.len()),
            Some(declined) if self.refuses_rows(&declined) => {
                Err(SendError::Refused(bodies.len(), declined.reason()))
            }
            Some(declined) => Err(SendError::Away(declined.into())),
        }
    }
}

impl Service {
    /// Prepares requests with a user and a password, or with a token after this word.
    pub fn new(secrets: Secrets, scheme: &str) -> Result<Service, Away> {
        let redaction = secrets.redaction();
        let login =
            secrets.username.zip(secrets.password).map(|(user, password)| format!("{user}:{}", *password));
        let basic = login.map(|login| format!("Basic {}", BASE64_STANDARD.encode(login)));
        let mut headers = HeaderMap::from(secrets.headers);
        if let Some(value) = secrets.token.map(|token| format!("{scheme} {}", token.trim())).or(basic) {
            headers.insert(
                AUTHORIZATION,
                value.parse().map_err(|_| Away::because("the token has a control character"))?,
            );
        }
        Ok(Service { client: HttpClient::with_tls(secrets.tls), headers, redaction })
    }

    /// Sends a request. Returns the answer unless it is a success.
    pub async fn request(
        &self,
        method: Method,
        url: &ServiceUrl,
        body: Vec<u8>,
    ) -> Result<Option<Declined>, Away> {
        let response = self.client.send(method, url, &self.headers, body.into()).await;
        let (head, body) =
            response.map_err(|error| Away::because(format!("{}: {error}", url.server())))?.into_parts();
        let body = read_body(body, ANSWER_MAX).await.unwrap_or_default();
        let retry_after =
            head.headers.get(RETRY_AFTER).and_then(|value| value.to_str().ok()).and_then(|value| {
                let until_date = || httpdate::parse_http_date(value).ok()?.duration_since(clock::wall()).ok();
                value.trim().parse().map(Duration::from_secs).ok().or_else(until_date)
            });
        let (status, text) = (head.status.as_u16(), String::from_utf8_lossy(&body).trim().to_owned());
        Ok((!head.status.is_success()).then_some(Declined {
            status,
            text,
            retry_after: retry_after.unwrap_or_default(),
            redaction: self.redaction.clone(),
        }))
    }
}

impl Declined {
    pub fn reason(&self) -> String {
        let text = self.redaction.apply(&self.text);
        let reason = format!("status {}: {}", self.status, &text[..text.floor_char_boundary(SHOWN_MAX)]);
        reason.trim_end_matches([':', ' ']).to_owned()
    }
}

impl From<Declined> for Away {
    fn from(declined: Declined) -> Away {
        Away { reason: declined.reason(), retry_after: declined.retry_after }
    }
}
