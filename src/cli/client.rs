//! Sends requests to a node over HTTP.

use std::io::Read;
use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::Args;
use serde::Serialize;
use serde::de::DeserializeOwned;
use ureq::typestate::WithoutBody;

use super::failure::Failure;
use crate::admin::MAX_LIMIT;
use crate::admin::view::{
    BansPage, ClientsPage, ErrorView, Missing, RoutesPage, SlowSubscribersPage, SubscriptionsPage, UsersPage,
};
use crate::config::unquoted;
use crate::text_file::{self, Kind};

/// The node that is asked, and the format of the output.
#[derive(Debug, Args)]
pub(super) struct ApiClient {
    #[command(flatten)]
    pub(super) target: AskedNode,
    /// Print the answer unchanged, in JSON
    #[arg(long)]
    pub(super) json: bool,
}

/// The node that is asked.
#[derive(Clone, Debug, Args)]
pub(super) struct AskedNode {
    /// HTTP address of the node to ask
    #[arg(long, value_name = "URL", default_value = "http://127.0.0.1:18083")]
    pub(super) http: String,
    /// A file with the secret that the node requires, if it does [environment: RUMORMQ_HTTP_TOKEN_FILE]
    #[arg(long, value_name = "FILE")]
    pub(super) http_token_file: Option<PathBuf>,
}

/// The nodes that a request is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub(super) enum AskedNodes {
    /// Only the node that is asked
    Node,
    /// All nodes of the cluster
    Cluster,
}

impl AskedNodes {
    pub(super) fn name(self) -> &'static str {
        match self {
            AskedNodes::Node => "node",
            AskedNodes::Cluster => "cluster",
        }
    }
}

/// Longest time for an answer.
const ANSWER_MAX: Duration = Duration::from_secs(10);
/// Longest answer, in bytes.
const MAX_BODY: u64 = 512 << 20;
/// Longest parameters of a request, in bytes. A URL has less than 64 KiB.
const MAX_PARAMETERS: usize = 64_000;

impl ApiClient {
    /// Requests a path with parameters. Returns the answer unchanged.
    pub(super) fn ask(&self, path: &str, parameters: &[(&str, &str)]) -> Result<String, Failure> {
        self.target.ask(path, parameters)
    }

    /// Requests all pages of a list, and joins them.
    pub(super) fn all<T: Paged>(
        &self,
        path: &str,
        parameters: &[(&str, Option<&str>)],
    ) -> Result<T, Failure> {
        let limit = MAX_LIMIT.to_string();
        let mut asked: Vec<(&str, &str)> = vec![("limit", &limit)];
        asked.extend(parameters.iter().filter_map(|(name, value)| Some((*name, (*value)?))));
        let mut all: T = parse(&self.ask(path, &asked)?)?;
        while let Some(cursor) = all.take_next() {
            let mut asked = asked.clone();
            asked.push(("cursor", &cursor));
            all.append(parse(&self.ask(path, &asked)?)?);
        }
        Ok(all)
    }
}

impl AskedNode {
    /// Requests a path with parameters. Returns the answer unchanged.
    pub(super) fn ask(&self, path: &str, parameters: &[(&str, &str)]) -> Result<String, Failure> {
        let request = with_parameters(agent().get(self.url(path)), parameters)?;
        self.body(self.with_token(request)?.call())
    }

    /// Like `ask`, for an answer that takes some time.
    pub(super) fn ask_after(
        &self,
        time: Duration,
        path: &str,
        parameters: &[(&str, &str)],
    ) -> Result<String, Failure> {
        let request = with_parameters(agent().get(self.url(path)), parameters)?;
        let request = request.config().timeout_global(Some(ANSWER_MAX + time)).build();
        self.body(self.with_token(request)?.call())
    }

    /// Requests a change. Returns the answer unchanged.
    pub(super) fn post(&self, path: &str, body: &str) -> Result<String, Failure> {
        let request = agent().post(self.url(path)).header("content-type", "application/json");
        self.body(self.with_token(request)?.send(body))
    }

    /// Like `post`, for an answer that takes some time.
    pub(super) fn post_for(&self, path: &str, body: &str, time: Duration) -> Result<String, Failure> {
        let request = agent().post(self.url(path)).header("content-type", "application/json");
        let request = request.config().timeout_global(Some(ANSWER_MAX + time)).build();
        self.body(self.with_token(request)?.send(body))
    }

    /// Requests an answer that comes as a stream. This needs permission to make changes.
    pub(super) fn stream(&self, path: &str, body: &str) -> Result<impl Read + use<>, Failure> {
        let request = agent().post(self.url(path)).header("content-type", "application/json");
        let request = request.config().timeout_global(None).timeout_recv_response(Some(ANSWER_MAX)).build();
        let answer = self.with_token(request)?.send(body);
        match answer {
            Ok(answer) if answer.status().is_success() => Ok(answer.into_body().into_reader()),
            refused => Err(self.body(refused).err().unwrap_or_else(|| {
                Failure::Answer(format!("{} answers nothing that can be used", self.base()))
            })),
        }
    }

    /// Requests a removal. Returns the answer unchanged.
    pub(super) fn delete(&self, path: &str, parameters: &[(&str, &str)]) -> Result<String, Failure> {
        let request = agent().delete(self.url(path)).header("content-type", "application/json");
        self.body(self.with_token(with_parameters(request, parameters)?)?.call())
    }

    /// Returns whether the node answers.
    pub(super) fn is_answered(&self) -> bool {
        agent().get(self.url("/healthz")).call().is_ok()
    }

    fn with_token<B>(&self, request: ureq::RequestBuilder<B>) -> Result<ureq::RequestBuilder<B>, Failure> {
        let from_environment = || {
            let file = std::env::var("RUMORMQ_HTTP_TOKEN_FILE").ok()?;
            Some(PathBuf::from(unquoted(&file))).filter(|file| !file.as_os_str().is_empty())
        };
        match self.http_token_file.clone().or_else(from_environment) {
            None => Ok(request),
            Some(file) => {
                let token = read_token(&file)?;
                Ok(request.header("authorization", format!("Bearer {token}")))
            }
        }
    }

    fn body(&self, answer: Result<ureq::http::Response<ureq::Body>, ureq::Error>) -> Result<String, Failure> {
        let base = self.base();
        let failed = |error: ureq::Error| match error {
            ureq::Error::Http(error) => Failure::Usage(format!(
                "{base} cannot be asked for this: {error}; check --http, and that the name you ask about is not too long"
            )),
            error => Failure::Answer(format!(
                "no answer from {base}: {error}; is the node running, and is this its HTTP address (--http)?"
            )),
        };
        let mut answer = answer.map_err(failed)?;
        let body = answer.body_mut().with_config().limit(MAX_BODY).read_to_string().map_err(failed)?;
        if answer.status().is_success() {
            return Ok(body);
        }
        let reason = serde_json::from_str::<ErrorView>(&body).map_or(body, |view| view.error);
        Err(Failure::Answer(format!("{base} answers {}: {reason}", answer.status())))
    }

    fn url(&self, path: &str) -> String {
        format!("{}{path}", self.base())
    }

    /// Returns the URL of the node. An address without a scheme is accepted, too.
    pub(super) fn base(&self) -> String {
        let url = self.http.trim_end_matches('/');
        if url.contains("://") { url.to_owned() } else { format!("http://{url}") }
    }
}

/// Adds parameters to the path. Returns an error if they are too long for a URL.
fn with_parameters(
    request: ureq::RequestBuilder<WithoutBody>,
    parameters: &[(&str, &str)],
) -> Result<ureq::RequestBuilder<WithoutBody>, Failure> {
    let length =
        |text: &str| text.bytes().map(|byte| if byte.is_ascii_alphanumeric() { 1 } else { 3 }).sum::<usize>();
    let lengths = parameters.iter().map(|(name, value)| length(name) + length(value) + 2);
    if lengths.sum::<usize>() > MAX_PARAMETERS {
        return Err(Failure::Usage(format!(
            "this is too long to ask for: with {MAX_PARAMETERS} bytes a URL is full, where most characters count three times"
        )));
    }
    Ok(request.query_pairs(parameters.iter().copied()))
}

fn read_token(path: &Path) -> Result<String, Failure> {
    let token = text_file::read(path, Kind::SECRET)
        .map_err(|error| Failure::File { path: path.to_owned(), error })?;
    Ok(token.trim().to_owned())
}

fn agent() -> ureq::Agent {
    ureq::Agent::config_builder()
        .timeout_global(Some(ANSWER_MAX))
        .http_status_as_error(false)
        .proxy(None)
        .build()
        .new_agent()
}

/// Parses an answer.
pub(super) fn parse<T: DeserializeOwned>(body: &str) -> Result<T, Failure> {
    serde_json::from_str(body)
        .map_err(|error| Failure::Answer(format!("the answer is not that of a RumorMQ node: {error}")))
}

/// Writes an answer that was joined from several ones.
pub(super) fn unparse(view: &impl Serialize) -> Result<String, Failure> {
    serde_json::to_string(view).map_err(|error| Failure::Answer(error.to_string()))
}

/// Returns a text in the form that a URL's path can contain without changing its meaning.
pub(super) fn percent_encoded(text: &str) -> String {
    let encode = |byte: u8| match byte {
        b'A'..=b'Z' | b'a'..=b'z' | b'0'..=b'9' | b'-' | b'_' | b'~' => char::from(byte).to_string(),
        _ => format!("%{byte:02X}"),
    };
    text.bytes().map(encode).collect()
}

/// A list that comes in pages.
pub(super) trait Paged: DeserializeOwned + Serialize {
    /// Removes and returns the position of the next page.
    fn take_next(&mut self) -> Option<String>;
    /// Appends the next page.
    fn append(&mut self, next: Self);
}

impl Paged for RoutesPage {
    fn take_next(&mut self) -> Option<String> {
        self.next.take()
    }

    fn append(&mut self, next: RoutesPage) {
        self.routes.extend(next.routes);
        self.next = next.next;
    }
}

impl Paged for BansPage {
    fn take_next(&mut self) -> Option<String> {
        self.next.take()
    }

    fn append(&mut self, next: BansPage) {
        self.bans.extend(next.bans);
        self.next = next.next;
    }
}

impl Paged for UsersPage {
    fn take_next(&mut self) -> Option<String> {
        self.next.take()
    }

    fn append(&mut self, next: UsersPage) {
        self.users.extend(next.users);
        self.next = next.next;
    }
}

impl Paged for ClientsPage {
    fn take_next(&mut self) -> Option<String> {
        self.next.take()
    }

    fn append(&mut self, next: ClientsPage) {
        self.clients.extend(next.clients);
        self.next = next.next;
        add_missing(&mut self.missing, next.missing);
    }
}

impl Paged for SubscriptionsPage {
    fn take_next(&mut self) -> Option<String> {
        self.next.take()
    }

    fn append(&mut self, next: SubscriptionsPage) {
        self.subscriptions.extend(next.subscriptions);
        self.next = next.next;
        add_missing(&mut self.missing, next.missing);
    }
}

impl Paged for SlowSubscribersPage {
    fn take_next(&mut self) -> Option<String> {
        self.next.take()
    }

    fn append(&mut self, next: SlowSubscribersPage) {
        self.slow_subscribers.extend(next.slow_subscribers);
        self.next = next.next;
        add_missing(&mut self.missing, next.missing);
    }
}

/// Adds the nodes that are missing on one of the pages.
fn add_missing(missing: &mut Vec<Missing>, more: Vec<Missing>) {
    for missed in more {
        if !missing.iter().any(|known| known.node == missed.node) {
            missing.push(missed);
        }
    }
    missing.sort();
}
