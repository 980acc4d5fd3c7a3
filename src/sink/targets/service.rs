//! Requests to a target that speaks HTTP, and the meaning of its statuses.

use std::time::Duration;

use base64::prelude::{BASE64_STANDARD, Engine};
use hyper::header::{AUTHORIZATION, RETRY_AFTER};
use hyper::{HeaderMap, Method};
use rumormq_machine::clock;
use rumormq_machine::http_client::{HttpClient, HttpError, ServerConnector, ServiceUrl, read_body};
use rumormq_machine::sensitive::Sensitive;

use crate::sink::SinkConfig;
use crate::sink::credentials::{SecretRedactor, SinkSecrets};
use crate::sink::keys::ServerKeys;
use crate::sink::writing::{TargetUnavailable, WriteFailure, WriteFailureBlame};

/// The most bytes of an answer that are read, and that an error shows.
const HTTP_RESPONSE_READ_BYTES_MAX: usize = 1 << 20;
const HTTP_ERROR_EXCERPT_MAX: usize = 300;
/// The longest wait for a port's answer to TLS. A server without TLS may wait for the end of a line.
const TLS_DETECTION_TIMEOUT: Duration = Duration::from_secs(3);

/// The connections to a service, and the headers of each request.
pub(super) struct SinkHttpService {
    client: HttpClient,
    pub headers: HeaderMap,
    redaction: SecretRedactor,
}

/// An answer with a status other than 2xx.
pub(super) struct HttpErrorResponse {
    pub status: u16,
    pub text: String,
    retry_after: Option<Duration>,
    redaction: SecretRedactor,
}

/// Checks the address of a service, and that it uses the certificates of the table.
pub(super) fn check_url(key: &str, url: &str, server: &ServerKeys) -> Result<ServiceUrl, String> {
    let advice = "is not an address such as https://example.org/path, without a user and a password";
    match url.starts_with("http:") && server.has_certificates() {
        true => Err(format!("{key} has no TLS, so the certificates would not be used: write https://")),
        false => url.parse().map_err(|_| format!("{key} {advice}")),
    }
}

impl SinkHttpService {
    /// Prepares requests with a user and a password, or with a token after this word.
    pub fn new(
        sink: &SinkConfig,
        secrets: SinkSecrets,
        scheme: &str,
    ) -> Result<SinkHttpService, TargetUnavailable> {
        let redaction = secrets.redaction();
        let login =
            secrets.username.zip(secrets.password).map(|(user, password)| format!("{user}:{}", *password));
        let basic = login.map(|login| format!("Basic {}", BASE64_STANDARD.encode(login)));
        let mut headers = HeaderMap::from(secrets.headers);
        if let Some(value) = secrets.token.map(|token| format!("{scheme} {}", token.trim())).or(basic) {
            headers.insert(
                AUTHORIZATION,
                value.parse().map_err(|_| TargetUnavailable::because("the token has a control character"))?,
            );
        }
        let connector = ServerConnector::default().with_timeout(sink.timeout * 2 / 3);
        let connector = if sink.uses_proxy { connector.with_proxies_of_environment() } else { connector };
        Ok(SinkHttpService { client: HttpClient::with_tls(secrets.tls, connector), headers, redaction })
    }

    /// Sends a request without a body. It fails with the statuses that `is_fault` accepts, and at a port for TLS.
    pub async fn probe(
        &self,
        method: Method,
        url: &ServiceUrl,
        is_fault: fn(u16) -> bool,
    ) -> Result<(), TargetUnavailable> {
        let answer = self.request(method, url, Vec::new(), 1).await;
        let is_doubtful = match &answer {
            Ok(declined) => declined.as_ref().is_some_and(|it| it.status == 400),
            Err(failure) => failure.blame == WriteFailureBlame::NoAnswer,
        };
        if is_doubtful
            && tokio::time::timeout(TLS_DETECTION_TIMEOUT, self.client.is_plain_url_on_tls_port(url)).await
                == Ok(true)
        {
            return Err(TargetUnavailable::because(format!("{} expects TLS: write https://", url.server())));
        }
        match answer.map_err(|failure| failure.away)? {
            Some(declined) if is_fault(declined.status) => {
                Err(declined.failure(WriteFailureBlame::Target, 1).away)
            }
            _ => Ok(()),
        }
    }

    /// Sends a request with so many rows. Returns the answer unless it is a success.
    pub async fn request(
        &self,
        method: Method,
        url: &ServiceUrl,
        body: Vec<u8>,
        rows: usize,
    ) -> Result<Option<HttpErrorResponse>, WriteFailure> {
        let response = self.client.send(method, url, &self.headers, body.into()).await.map_err(|error| {
            let blame = if matches!(error, HttpError::Broken(_)) {
                WriteFailureBlame::NoAnswer
            } else {
                WriteFailureBlame::Target
            };
            WriteFailure::of(blame, rows, format!("{}: {error}", url.server()))
        });
        let (head, body) = response?.into_parts();
        let body = read_body(body, HTTP_RESPONSE_READ_BYTES_MAX).await.unwrap_or_default();
        let retry_after =
            head.headers.get(RETRY_AFTER).and_then(|value| value.to_str().ok()).and_then(|value| {
                let date = || httpdate::parse_http_date(value).ok();
                let until_date = || Some(date()?.duration_since(clock::wall()).unwrap_or_default());
                value.trim().parse().map(Duration::from_secs).ok().or_else(until_date)
            });
        let (status, text) = (head.status.as_u16(), String::from_utf8_lossy(&body).trim().to_owned());
        Ok((!head.status.is_success()).then(|| HttpErrorResponse {
            status,
            text,
            retry_after,
            redaction: self.redaction.with_address(&url.to_string()),
        }))
    }
}

impl HttpErrorResponse {
    /// Returns the party at fault, by the rules of HTTP alone.
    pub fn blame(&self) -> WriteFailureBlame {
        match self.status {
            _ if self.retry_after.is_some() => WriteFailureBlame::Target,
            300..400 | 401 | 405 | 407 | 408 | 429 | 503 => WriteFailureBlame::Target,
            400 | 409 => WriteFailureBlame::Request,
            413 | 422 => WriteFailureBlame::Data,
            _ => WriteFailureBlame::Unclear,
        }
    }

    /// Returns the failure of so many rows.
    pub fn failure(&self, blame: WriteFailureBlame, among: usize) -> WriteFailure {
        let away = TargetUnavailable {
            reason: self.reason(&self.text),
            retry_after: self.retry_after.unwrap_or_default(),
        };
        WriteFailure { away, blame, among }
    }

    /// Returns the status with the beginning of this part of the answer.
    pub fn reason(&self, text: &str) -> Sensitive {
        let text = self.redaction.apply(text);
        let reason =
            format!("status {}: {}", self.status, &text[..text.floor_char_boundary(HTTP_ERROR_EXCERPT_MAX)]);
        Sensitive::new(reason.trim_end_matches([':', ' ']))
    }
}
