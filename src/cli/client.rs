//! Sends requests to a node over HTTP.

use std::io::{self, Read};
use std::path::PathBuf;
use std::sync::LazyLock;
use std::time::Duration;

use base64::prelude::{BASE64_STANDARD, Engine};
use bytes::{Buf, Bytes};
use clap::Args;
use http_body_util::BodyExt;
use hyper::body::Incoming;
use hyper::header::AUTHORIZATION;
use hyper::{HeaderMap, Method, Response, StatusCode};
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};
use rumormq::admin::view::{ErrorView, Missing};
use rumormq::admin::{ListPage, MAX_LIMIT};
use rumormq::config::unquoted;
use rumormq_machine::http_client::{HttpClient, HttpError, ServiceUrl, read_body};
use rumormq_machine::text_file::{self, TextFileKind};
use serde::Serialize;
use serde::de::DeserializeOwned;
use strum::IntoStaticStr;
use tokio::runtime::{Builder, Runtime};

use super::failure::CommandFailure;

/// The node that is asked, and the format of the output.
#[derive(Debug, Args)]
pub(super) struct ApiClient {
    #[command(flatten)]
    pub(super) target: NodeApiEndpoint,
    /// Print the answer unchanged, in JSON
    #[arg(long)]
    pub(super) json: bool,
}

/// The node that is asked. [`super::local_node`] has its flags.
#[derive(Clone, Debug)]
pub(super) struct NodeApiEndpoint {
    pub(super) http: String,
    pub(super) http_token_file: Option<PathBuf>,
}

/// The nodes that a request is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum, IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
pub(super) enum RequestNodeScope {
    /// Only the node that is asked
    Node,
    /// All nodes of the cluster
    Cluster,
}

impl RequestNodeScope {
    pub(super) fn name(self) -> &'static str {
        self.into()
    }
}

/// Longest time for an answer.
const API_RESPONSE_TIMEOUT: Duration = Duration::from_secs(10);
/// The least further time for a change. The node answers when all others have confirmed it, and waits longer on a slow network.
const API_CHANGE_EXTRA_TIMEOUT_MIN: Duration = Duration::from_secs(50);
/// Longest answer, in bytes.
const API_RESPONSE_BYTES_MAX: usize = 512 << 20;
/// Longest parameters of a request, in bytes. A URL has less than 64 KiB.
const API_QUERY_STRING_BYTES_MAX: usize = 64_000;

impl ApiClient {
    /// Requests a path with parameters. Returns the answer unchanged.
    pub(super) fn ask(&self, path: &str, parameters: &[(&str, &str)]) -> Result<String, CommandFailure> {
        self.target.ask(path, parameters)
    }

    /// Requests all pages of a list, and joins them.
    pub(super) fn all<T: ListPage + DeserializeOwned>(
        &self,
        path: &str,
        parameters: &[(&str, Option<&str>)],
    ) -> Result<T, CommandFailure> {
        let limit = MAX_LIMIT.to_string();
        let mut asked: Vec<(&str, &str)> = vec![("limit", &limit)];
        asked.extend(parameters.iter().filter_map(|(name, value)| Some((*name, (*value)?))));
        let (mut entries, mut next, mut missing) =
            parse_api_response::<T>(&self.ask(path, &asked)?)?.into_parts();
        while let Some(cursor) = next {
            let page: T =
                parse_api_response(&self.ask(path, &[&asked[..], &[("cursor", &cursor)]].concat())?)?;
            let (more, after, missed) = page.into_parts();
            entries.extend(more);
            missing.extend(missed);
            next = after;
        }
        missing.sort();
        missing.dedup_by(|one: &mut Missing, other| one.node == other.node);
        Ok(T::from_parts(entries, None, missing))
    }
}

impl NodeApiEndpoint {
    /// Requests a path with parameters. Returns the answer unchanged.
    pub(super) fn ask(&self, path: &str, parameters: &[(&str, &str)]) -> Result<String, CommandFailure> {
        self.get_with_extra_timeout(Duration::ZERO, path, parameters)
    }

    /// Like `ask`, for an answer that takes some time.
    pub(super) fn get_with_extra_timeout(
        &self,
        time: Duration,
        path: &str,
        parameters: &[(&str, &str)],
    ) -> Result<String, CommandFailure> {
        self.request(Method::GET, &with_parameters(path, parameters)?, "", time)
    }

    /// Requests a change. Returns the answer unchanged.
    pub(super) fn post(&self, path: &str, body: &str) -> Result<String, CommandFailure> {
        self.post_with_extra_timeout(path, body, Duration::ZERO)
    }

    /// Like `post`, for an answer that takes some time.
    pub(super) fn post_with_extra_timeout(
        &self,
        path: &str,
        body: &str,
        time: Duration,
    ) -> Result<String, CommandFailure> {
        self.request(Method::POST, path, body, time)
    }

    /// Requests changes of some fields. Returns the answer unchanged.
    pub(super) fn patch(&self, path: &str, body: &str) -> Result<String, CommandFailure> {
        self.request(Method::PATCH, path, body, Duration::ZERO)
    }

    /// Requests an answer that comes as a stream. This needs permission to make changes.
    pub(super) fn stream(&self, path: &str, body: &str) -> Result<impl Read + use<>, CommandFailure> {
        let body =
            self.wait(API_RESPONSE_TIMEOUT, self.send_authenticated_request(Method::POST, path, body))?;
        Ok(ApiResponseStream { runtime: runtime()?, body, unread: Bytes::new() })
    }

    /// Requests a removal. Returns the answer unchanged.
    pub(super) fn delete(&self, path: &str, parameters: &[(&str, &str)]) -> Result<String, CommandFailure> {
        self.request(Method::DELETE, &with_parameters(path, parameters)?, "", Duration::ZERO)
    }

    /// Returns whether the node answers.
    pub(super) fn is_answered(&self) -> bool {
        self.wait(API_RESPONSE_TIMEOUT, self.send(Method::GET, "/healthz", "", None)).is_ok()
    }

    fn request(
        &self,
        method: Method,
        path: &str,
        body: &str,
        time: Duration,
    ) -> Result<String, CommandFailure> {
        let time = if method == Method::GET { time } else { time.max(API_CHANGE_EXTRA_TIMEOUT_MIN) };
        self.wait(API_RESPONSE_TIMEOUT + time, async {
            self.read_body_text(self.send_authenticated_request(method, path, body).await?).await
        })
    }

    fn wait<T>(
        &self,
        time: Duration,
        answer: impl Future<Output = Result<T, CommandFailure>>,
    ) -> Result<T, CommandFailure> {
        let answer = runtime()?.block_on(async { tokio::time::timeout(time, answer).await });
        answer.map_err(|_| self.no_response_failure(HttpError::Timeout))?
    }

    /// Sends a request with the token. Returns the body of a success, and the reason of a refusal as an error.
    async fn send_authenticated_request(
        &self,
        method: Method,
        path: &str,
        body: &str,
    ) -> Result<Incoming, CommandFailure> {
        let token = self.token()?;
        let has_token = token.is_some();
        self.body_if_success(self.send(method, path, body, token).await?, has_token).await
    }

    async fn body_if_success(
        &self,
        response: Response<Incoming>,
        has_token: bool,
    ) -> Result<Incoming, CommandFailure> {
        let (head, body) = response.into_parts();
        if head.status.is_success() {
            return Ok(body);
        }
        let body = self.read_body_text(body).await?;
        let reason = match serde_json::from_str::<ErrorView>(&body) {
            Ok(_) if head.status == StatusCode::UNAUTHORIZED && !has_token => {
                "this needs an API token: set RUMORMQ_CONFIG to the node's configuration file, or give --http-token-file. If the node has no admin token, ask on its loopback address, as root or as its account".to_owned()
            }
            Ok(view) => view.error,
            Err(_) => body,
        };
        Err(CommandFailure::Answer(format!("{} answers {}: {reason}", self.base(), head.status)))
    }

    async fn send(
        &self,
        method: Method,
        path: &str,
        body: &str,
        token: Option<String>,
    ) -> Result<Response<Incoming>, CommandFailure> {
        let unusable = |reason| {
            let (base, advice) = (
                self.base(),
                "check --http, where a slash in a password is %2F, and that the name you ask about is not too long",
            );
            CommandFailure::Usage(format!("{base} cannot be asked for this: {reason}; {advice}"))
        };
        let (base, basic) = split_basic_auth_from_url(self.url());
        let url: ServiceUrl = format!("{base}{path}").parse().map_err(|_| unusable("it is no valid URL"))?;
        let mut headers = HeaderMap::new();
        if let Some(value) = token.map(|token| format!("Bearer {token}")).or(basic) {
            headers
                .insert(AUTHORIZATION, value.parse().map_err(|_| unusable("the API token is not one line"))?);
        }
        let response =
            HttpClient::for_cli_command(&url).send(method, &url, &headers, body.to_owned().into()).await;
        response.map_err(|error| self.no_response_failure(error))
    }

    async fn read_body_text(&self, body: Incoming) -> Result<String, CommandFailure> {
        let body =
            read_body(body, API_RESPONSE_BYTES_MAX).await.map_err(|error| self.no_response_failure(error))?;
        Ok(String::from_utf8(body.into())
            .unwrap_or_else(|error| String::from_utf8_lossy(error.as_bytes()).into()))
    }

    fn no_response_failure(&self, error: HttpError) -> CommandFailure {
        let advice = "is the node running, and is this its HTTP address (--http)?";
        CommandFailure::Answer(format!("no answer from {}: {error}; {advice}", self.base()))
    }

    fn token(&self) -> Result<Option<String>, CommandFailure> {
        let from_environment = || {
            let file = std::env::var("RUMORMQ_HTTP_TOKEN_FILE").ok()?;
            Some(PathBuf::from(unquoted(&file))).filter(|file| !file.as_os_str().is_empty())
        };
        let Some(path) = self.http_token_file.clone().or_else(from_environment) else { return Ok(None) };
        let token = text_file::read(&path, TextFileKind::SECRET)
            .map_err(|error| CommandFailure::File { path, error })?;
        Ok(Some(token.trim().to_owned()))
    }

    /// Returns the URL of the node for messages, without a user and a password.
    pub(super) fn base(&self) -> String {
        let url = split_basic_auth_from_url(self.url()).0;
        // An `@` in the path may be the end of a password whose slash is not encoded.
        match (url.split_once("://"), url.rsplit_once('@')) {
            (Some((scheme, _)), Some((_, rest))) => format!("{scheme}://...@{rest}"),
            _ => url,
        }
    }

    /// Returns the URL as it is given. An address without a scheme is accepted, too.
    fn url(&self) -> String {
        let url = self.http.trim_end_matches('/');
        if url.contains("://") { url.to_owned() } else { format!("http://{url}") }
    }
}

/// The body of an answer, which is read as it arrives.
struct ApiResponseStream {
    runtime: &'static Runtime,
    body: Incoming,
    unread: Bytes,
}

impl Read for ApiResponseStream {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        while self.unread.is_empty() {
            let Some(frame) = self.runtime.block_on(self.body.frame()) else { break };
            self.unread = frame.map_err(io::Error::other)?.into_data().unwrap_or_default();
        }
        (&mut self.unread).reader().read(buffer)
    }
}

/// Returns the runtime for requests. It is never dropped, because that would wait for a name lookup that hangs.
pub(super) fn runtime() -> Result<&'static Runtime, CommandFailure> {
    static RUNTIME: LazyLock<io::Result<Runtime>> =
        LazyLock::new(|| Builder::new_current_thread().enable_all().build());
    RUNTIME.as_ref().map_err(|error| CommandFailure::System("cannot send requests", error.kind().into()))
}

/// Splits `user:password@` off a URL, as the value of an Authorization header for a proxy in front of the node.
fn split_basic_auth_from_url(url: String) -> (String, Option<String>) {
    let (scheme, rest) = url.split_once("://").unwrap_or_default();
    let Some(at) = rest.split('/').next().and_then(|authority| authority.rfind('@')) else {
        return (url, None);
    };
    let (user, password) = rest[..at].split_once(':').unwrap_or((&rest[..at], ""));
    let login: Vec<u8> = percent_decode_str(&format!("{user}:{password}")).collect();
    let basic = format!("Basic {}", BASE64_STANDARD.encode(login));
    (format!("{scheme}://{}", &rest[at + 1..]), Some(basic))
}

/// Adds parameters to the path. Returns an error if they are too long for a URL.
fn with_parameters(path: &str, parameters: &[(&str, &str)]) -> Result<String, CommandFailure> {
    let pairs = parameters.iter().map(|(name, value)| format!("{name}={}", percent_encoded(value)));
    match pairs.collect::<Vec<_>>().join("&") {
        query if query.is_empty() => Ok(path.to_owned()),
        query if query.len() <= API_QUERY_STRING_BYTES_MAX => Ok(format!("{path}?{query}")),
        _ => Err(CommandFailure::Usage(format!(
            "this is too long to ask for: with {API_QUERY_STRING_BYTES_MAX} bytes a URL is full, where most characters count three times"
        ))),
    }
}

/// Parses an answer.
pub(super) fn parse_api_response<T: DeserializeOwned>(body: &str) -> Result<T, CommandFailure> {
    serde_json::from_str(body)
        .map_err(|error| CommandFailure::Answer(format!("the answer is not that of a RumorMQ node: {error}")))
}

/// Writes an answer that was joined from several ones.
pub(super) fn serialize_api_response(view: &impl Serialize) -> Result<String, CommandFailure> {
    serde_json::to_string(view).map_err(|error| CommandFailure::Answer(error.to_string()))
}

/// Returns a text in the form that a URL's path can contain without changing its meaning.
pub(super) fn percent_encoded(text: &str) -> String {
    const ESCAPED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'_').remove(b'~');
    utf8_percent_encode(text, ESCAPED).to_string()
}

#[cfg(test)]
mod tests {
    use std::io::{BufRead, BufReader, Write};
    use std::net::TcpListener;

    use super::*;

    #[test]
    fn a_password_is_decoded_and_never_shown() {
        let basic = format!("Basic {}", BASE64_STANDARD.encode("ann:a/b@c%"));
        assert_eq!(
            split_basic_auth_from_url("https://ann:a%2Fb%40c%@host".into()),
            ("https://host".into(), Some(basic))
        );
        for (http, shown) in [
            ("https://ann:secret@host/x", "https://host/x"),
            ("https://ann:se/cret@host/x", "https://...@host/x"),
            ("ann:s@ec/ret@host", "http://...@host"),
        ] {
            assert_eq!(NodeApiEndpoint { http: http.to_owned(), http_token_file: None }.base(), shown);
        }
    }

    #[test]
    fn a_user_in_the_address_becomes_a_header_and_parameters_are_encoded() {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
        let http = format!("ann:secret@{}/a@b/", listener.local_addr().expect("bound"));
        let proxy = std::thread::spawn(move || {
            let (mut stream, _) = listener.accept().expect("a client");
            let lines = BufReader::new(&stream).lines().map_while(Result::ok);
            let head: Vec<String> = lines.take_while(|line| !line.is_empty()).collect();
            stream.write_all(b"HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}").expect("written");
            head
        });
        let answer = NodeApiEndpoint { http, http_token_file: None }.ask("/x", &[("filter", "a/+ &")]);
        assert_eq!(answer.expect("an answer"), "{}");
        let head = proxy.join().expect("no panic");
        assert_eq!(head[0], "GET /a@b/x?filter=a%2F%2B%20%26 HTTP/1.1");
        assert!(head.contains(&"authorization: Basic YW5uOnNlY3JldA==".to_owned()), "{head:?}");
    }
}
