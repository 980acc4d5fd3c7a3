//! Requests to services that the operator names, by HTTP or HTTPS. Connections are kept for the next request. The time
//! of a request and the length of its answer are limited, and credentials go to no server but the one named.

mod connector;
mod headers;
mod proxy;
mod redirect;

use std::error::Error;
use std::str::FromStr;
use std::time::Duration;
use std::{fmt, io};

use bytes::Bytes;
use http_body_util::{BodyExt, Full, LengthLimitError, Limited};
use hyper::body::Incoming;
use hyper::header::{ACCEPT, CACHE_CONTROL, CONTENT_TYPE, HeaderValue, LOCATION, USER_AGENT};
use hyper::{HeaderMap, Method, Request, Response, Uri};
use hyper_rustls::builderstates::WantsSchemes;
use hyper_rustls::{HttpsConnector, HttpsConnectorBuilder};
use hyper_util::client::legacy::Client;
use hyper_util::rt::{TokioExecutor, TokioTimer};
use tokio::time::timeout;
use tokio_rustls::rustls::{ClientConfig, Error as TlsError, RootCertStore};

use crate::pki::tls_cryptography;
pub use connector::ServerConnector;
pub use headers::{HeaderError, ServiceHeaders};

/// How long a connection is kept without a request.
const HTTP_IDLE_CONNECTION_TIMEOUT: Duration = Duration::from_secs(60);

/// Most redirects that a request follows.
const REDIRECTS_MAX: usize = 5;
/// Longest body of a redirect that is read, in bytes.
const REDIRECT_BODY_BYTES_MAX: usize = 64 << 10;

/// The firewalls of many providers refuse requests without a User-Agent.
pub const HTTP_USER_AGENT: &str = concat!("rumormq/", env!("CARGO_PKG_VERSION"));

/// A service, and the headers that it is sent.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ServiceEndpoint {
    /// Its address.
    pub url: ServiceUrl,
    /// The headers. They go only to the scheme, host and port of the address.
    pub headers: ServiceHeaders,
}

/// The address of a service: `http://` or `https://`, without a user name or password.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ServiceUrl(Uri);

/// The text is not the address of a service.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("is not an address such as https://auth.example.org/path")]
pub struct InvalidServiceUrl;

/// Sends requests. Clones share their connections.
#[derive(Clone)]
pub struct HttpClient {
    client: Client<HttpsConnector<ServerConnector>, Full<Bytes>>,
    /// Whether a GET without TLS follows a redirect to another server without TLS.
    follows_open: bool,
}

/// The limits of a request.
#[derive(Clone, Copy, Debug)]
pub struct HttpRequestLimits {
    /// Longest time from the request to the end of the answer.
    pub time: Duration,
    /// Longest answer in bytes.
    pub length: usize,
}

/// The answer of a service with a status of 200 to 299.
#[derive(Debug)]
pub struct HttpSuccessResponse {
    /// The status.
    pub status: u16,
    /// The body.
    pub body: Bytes,
    /// The type of the body in lower case, without parameters; empty if the service names none.
    pub media_type: String,
    /// How long the answer may be kept, if the service says so.
    pub max_age: Option<Duration>,
}

/// The reason why a service has not given a usable answer.
#[derive(Debug, thiserror::Error)]
pub enum HttpError {
    /// The service cannot be reached.
    #[error("{0}")]
    Connection(String),
    /// The connection has ended before the answer.
    #[error("{0}")]
    Broken(String),
    /// The answer took too long.
    #[error("it did not answer in time")]
    Timeout,
    /// The answer is too long.
    #[error("its answer is too long")]
    TooLong,
    /// The service answered with another status.
    #[error("it answers with status {0}")]
    Status(u16),
    /// The service redirects the request in a way that is not followed.
    #[error("it redirects {0}, which is not followed")]
    Redirect(&'static str),
}

impl HttpClient {
    /// Creates a client that trusts the authorities of the system.
    pub fn new() -> HttpClient {
        let connector = HttpsConnectorBuilder::new();
        let connector = connector.with_provider_and_native_roots(tls_cryptography()).unwrap_or_else(|error| {
            tracing::warn!(
                %error,
                "the system has no certificates of authorities, so that no service is trusted by https: give it the package \
                 ca-certificates, or name a file with SSL_CERT_FILE"
            );
            https_builder_without_roots()
        });
        HttpClient::with_tls_and_connector(connector, ServerConnector::default())
    }

    /// Creates a client for a command that asks a node at this address. It reads the authorities of the system only if
    /// the address needs them. Without TLS, it follows a front end that redirects to a node.
    pub fn for_cli_command(url: &ServiceUrl) -> HttpClient {
        match url.0.scheme_str() {
            Some("https") => HttpClient::new(),
            _ => HttpClient {
                follows_open: true,
                ..HttpClient::with_tls_and_connector(
                    https_builder_without_roots(),
                    ServerConnector::default(),
                )
            },
        }
    }

    /// Creates a client with its own authorities and certificate.
    pub fn with_tls(config: ClientConfig, connector: ServerConnector) -> HttpClient {
        HttpClient::with_tls_and_connector(HttpsConnectorBuilder::new().with_tls_config(config), connector)
    }

    fn with_tls_and_connector(
        tls: HttpsConnectorBuilder<WantsSchemes>,
        connector: ServerConnector,
    ) -> HttpClient {
        let mut builder = Client::builder(TokioExecutor::new());
        builder.pool_idle_timeout(HTTP_IDLE_CONNECTION_TIMEOUT).pool_timer(TokioTimer::new());
        HttpClient {
            client: builder.build(tls.https_or_http().enable_http1().wrap_connector(connector)),
            follows_open: false,
        }
    }

    /// Requests a document.
    pub async fn get(
        &self,
        service: &ServiceEndpoint,
        limits: HttpRequestLimits,
    ) -> Result<HttpSuccessResponse, HttpError> {
        self.request(Method::GET, service, Bytes::new(), limits).await
    }

    /// Sends a JSON document.
    pub async fn post(
        &self,
        service: &ServiceEndpoint,
        json: Vec<u8>,
        limits: HttpRequestLimits,
    ) -> Result<HttpSuccessResponse, HttpError> {
        self.request(Method::POST, service, json.into(), limits).await
    }

    async fn request(
        &self,
        method: Method,
        service: &ServiceEndpoint,
        body: Bytes,
        limits: HttpRequestLimits,
    ) -> Result<HttpSuccessResponse, HttpError> {
        let response = self.send(method, &service.url, &service.headers.0, body);
        let answer = async { read(response.await?, limits.length).await };
        timeout(limits.time, answer).await.unwrap_or(Err(HttpError::Timeout))
    }

    /// Sends a request, and follows its redirects. Returns the response with any other status, before its body has
    /// arrived. The caller limits the time.
    pub async fn send(
        &self,
        method: Method,
        first_url: &ServiceUrl,
        credentials: &HeaderMap,
        body: Bytes,
    ) -> Result<Response<Incoming>, HttpError> {
        let (mut url, mut credentials) = (first_url.clone(), Some(credentials));
        for _ in 0..=REDIRECTS_MAX {
            let mut request = Request::new(Full::new(body.clone()));
            (*request.method_mut(), *request.uri_mut()) = (method.clone(), url.0.clone());
            let headers = request.headers_mut();
            headers.insert(USER_AGENT, HeaderValue::from_static(HTTP_USER_AGENT));
            headers.insert(ACCEPT, HeaderValue::from_static("application/json, */*;q=0.1"));
            if method != Method::GET {
                headers.insert(CONTENT_TYPE, HeaderValue::from_static("application/json"));
            }
            headers.extend(credentials.cloned().unwrap_or_default());
            let response = self.client.request(request).await.map_err(|error| {
                (if error.is_connect() { HttpError::Connection } else { HttpError::Broken })(explanation(
                    &error,
                ))
            })?;
            let (status, location) = (response.status(), response.headers().get(LOCATION).cloned());
            let Some(location) = location.filter(|_| status.is_redirection()) else { return Ok(response) };
            let _ = read_body(response.into_body(), REDIRECT_BODY_BYTES_MAX).await; // This keeps the connection.
            let location = String::from_utf8_lossy(location.as_bytes());
            url = redirect::allowed_redirect_target(&method, &url, status, &location, self.follows_open)?;
            credentials = credentials.filter(|_| url.has_origin_of(first_url));
        }
        Err(HttpError::Redirect("again and again"))
    }

    /// Returns whether the address has no TLS, and its port has. The caller limits the time.
    pub async fn is_plain_url_on_tls_port(&self, url: &ServiceUrl) -> bool {
        let secure =
            format!("https://{}:{}/", url.0.host().unwrap_or_default(), url.0.port_u16().unwrap_or(80));
        let request = Request::head(secure).body(Full::default());
        let Some(request) = request.ok().filter(|_| url.0.scheme_str() == Some("http")) else { return false };
        self.client.request(request).await.err().is_none_or(|error| {
            matches!(
                innermost_cause(&error).downcast_ref(),
                Some(TlsError::InvalidCertificate(_) | TlsError::AlertReceived(_))
            )
        })
    }
}

/// Reads an answer. The body is read with every status, because the connection can only be kept then.
async fn read(response: Response<Incoming>, length_max: usize) -> Result<HttpSuccessResponse, HttpError> {
    let (head, body) = response.into_parts();
    let body = read_body(body, length_max).await;
    if !head.status.is_success() {
        return Err(HttpError::Status(head.status.as_u16()));
    }
    let header = |name| head.headers.get(name).and_then(|value| value.to_str().ok()).unwrap_or_default();
    let media_type = header(CONTENT_TYPE).split(';').next().unwrap_or_default().trim().to_ascii_lowercase();
    let max_age = max_age(header(CACHE_CONTROL));
    Ok(HttpSuccessResponse { status: head.status.as_u16(), body: body?, media_type, max_age })
}

/// Reads a body of at most `length_max` bytes.
pub async fn read_body(body: Incoming, length_max: usize) -> Result<Bytes, HttpError> {
    match Limited::new(body, length_max).collect().await {
        Ok(body) => Ok(body.to_bytes()),
        Err(error) if error.is::<LengthLimitError>() => Err(HttpError::TooLong),
        Err(error) => Err(HttpError::Broken(explanation(&*error))),
    }
}

fn https_builder_without_roots() -> HttpsConnectorBuilder<WantsSchemes> {
    let config = ClientConfig::builder_with_provider(tls_cryptography());
    let config = config.with_safe_default_protocol_versions().expect("ring has them");
    let config = config.with_root_certificates(RootCertStore::empty()).with_no_client_auth();
    HttpsConnectorBuilder::new().with_tls_config(config)
}

impl Default for HttpClient {
    fn default() -> HttpClient {
        HttpClient::new()
    }
}

/// Returns the innermost cause, which says what went wrong.
fn innermost_cause<'a>(mut error: &'a (dyn Error + 'static)) -> &'a (dyn Error + 'static) {
    while let Some(cause) =
        error.downcast_ref::<io::Error>().and_then(|it| Some(it.get_ref()? as _)).or(error.source())
    {
        error = cause;
    }
    error
}

fn explanation(error: &(dyn Error + 'static)) -> String {
    crate::pki::explain_tls_error(innermost_cause(error))
}

/// Returns the value of `max-age` in a Cache-Control header.
fn max_age(caching: &str) -> Option<Duration> {
    let directives = caching.split(',').filter_map(|directive| directive.trim().split_once('='));
    let mut ages = directives.filter(|(name, _)| name.eq_ignore_ascii_case("max-age"));
    // A longer time would overflow the clock (RFC 9111, 1.2.2).
    ages.find_map(|(_, seconds)| seconds.parse().ok())
        .map(|seconds: u64| Duration::from_secs(seconds.min(1 << 31)))
}

impl ServiceUrl {
    /// Returns whether others in the network could read and change the answers.
    pub fn is_open(&self) -> bool {
        let host = self.0.host().unwrap_or_default().trim_matches(['[', ']']);
        let is_loopback =
            host == "localhost" || host.parse().is_ok_and(|ip: std::net::IpAddr| ip.is_loopback());
        self.0.scheme_str() == Some("http") && !is_loopback
    }

    /// Returns the host with its port. The rest of an address may have secrets.
    pub fn server(&self) -> &str {
        self.0.authority().map_or("", |authority| authority.as_str())
    }

    /// Returns whether both addresses have the same scheme, host and port.
    fn has_origin_of(&self, other: &ServiceUrl) -> bool {
        let origin = |ServiceUrl(url): &ServiceUrl| {
            let is_secure = url.scheme_str() == Some("https");
            let port = url.port_u16().unwrap_or(if is_secure { 443 } else { 80 });
            (is_secure, url.host().map(str::to_ascii_lowercase), port)
        };
        origin(self) == origin(other)
    }
}

impl FromStr for ServiceUrl {
    type Err = InvalidServiceUrl;

    fn from_str(text: &str) -> Result<ServiceUrl, InvalidServiceUrl> {
        let url: Uri = text.parse().map_err(|_| InvalidServiceUrl)?;
        let authority = url.authority().ok_or(InvalidServiceUrl)?;
        // Text around the host is a user, or a port. A port that is out of range would count as the default port.
        let is_plain = match authority.as_str().strip_prefix(authority.host()) {
            Some("" | ":") => true,
            rest => rest.is_some_and(|rest| !rest.contains('@')) && authority.port().is_some(),
        };
        let is_http = matches!(url.scheme_str(), Some("http" | "https"));
        (is_http && is_plain).then_some(ServiceUrl(url)).ok_or(InvalidServiceUrl)
    }
}

impl fmt::Display for ServiceUrl {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

#[cfg(test)]
mod tests {
    use std::io::{BufRead, BufReader, Write};
    use std::net::TcpListener;

    use super::*;

    /// Answers each request with the next of these texts, on one connection, and returns the address.
    fn service(answers: Vec<String>) -> ServiceEndpoint {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
        let url = format!("http://{}/", listener.local_addr().expect("bound"));
        std::thread::spawn(move || {
            let (mut stream, _) = listener.accept().expect("a client");
            let mut lines = BufReader::new(stream.try_clone().expect("a socket")).lines();
            for answer in answers {
                while lines.next().is_some_and(|line| line.is_ok_and(|line| !line.is_empty())) {}
                stream.write_all(answer.as_bytes()).expect("written");
            }
            lines.next(); // The client closes the connection.
        });
        ServiceEndpoint { url: url.parse().expect("an address"), headers: ServiceHeaders::default() }
    }

    #[tokio::test]
    async fn answers_are_limited_and_connections_kept() {
        let limits = HttpRequestLimits { time: Duration::from_secs(10), length: 10 };
        let ok = |body: &str| {
            format!(
                "HTTP/1.1 200 OK\r\nCache-Control: public, max-age=7\r\nContent-Length: {}\r\n\r\n{body}",
                body.len()
            )
        };
        let moved = "HTTP/1.1 302 Found\r\nLocation: /other\r\nContent-Length: 0\r\n\r\n".to_owned();
        let missing = "HTTP/1.1 404 Not Found\r\nContent-Length: 4\r\n\r\ngone".to_owned();
        let first = vec![moved.clone(), ok("short"), missing];
        let url = service([first, vec![moved; 1 + REDIRECTS_MAX], vec![ok("much too long")]].concat());
        let client = HttpClient::new();
        let answer = client.get(&url, limits).await.expect("an answer");
        assert_eq!((&*answer.body, answer.max_age), (&b"short"[..], Some(Duration::from_secs(7))));
        assert!(matches!(client.get(&url, limits).await, Err(HttpError::Status(404))));
        assert!(matches!(client.get(&url, limits).await, Err(HttpError::Redirect(_))));
        assert_eq!(max_age("max-age=18446744073709551615"), Some(Duration::from_secs(1 << 31)));
        assert!(matches!(client.get(&url, limits).await, Err(HttpError::TooLong)));

        let silent = service(vec![String::new()]);
        let hurried = HttpRequestLimits { time: Duration::from_millis(50), ..limits };
        assert!(matches!(client.get(&silent, hurried).await, Err(HttpError::Timeout)));
    }

    #[tokio::test]
    async fn only_a_command_follows_a_redirect_to_another_server_without_tls() {
        for is_command in [true, false] {
            let node = service(vec!["HTTP/1.1 204 No Content\r\n\r\n".to_owned()]).url;
            let moved = format!("HTTP/1.1 302 Found\r\nLocation: {node}\r\nContent-Length: 0\r\n\r\n");
            let front = service(vec![moved]).url;
            let client = if is_command { HttpClient::for_cli_command(&front) } else { HttpClient::new() };
            let answer = client.send(Method::GET, &front, &HeaderMap::new(), Bytes::new()).await;
            assert_eq!(answer.ok().map(|answer| answer.status().as_u16()), is_command.then_some(204));
        }
    }

    #[test]
    fn an_address_has_a_scheme_and_no_password() {
        for (text, is_open) in [
            ("https://auth.example.org/keys?a=b", Some(false)),
            ("http://auth:8080/keys", Some(true)),
            ("http://127.0.0.1:8080/keys", Some(false)),
            ("http://[::1]:8080", Some(false)),
            ("http://user:password@auth/", None),
            ("http://auth:password@auth:80/", None),
            ("http://auth:99999/", None),
            ("ftp://auth/", None),
            ("auth/keys", None),
            ("", None),
        ] {
            assert_eq!(text.parse::<ServiceUrl>().ok().map(|url| url.is_open()), is_open, "{text}");
        }
    }
}
