//! Requests to a node over HTTP.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use super::netns::Namespace;

/// Longest time for an answer.
const ANSWER_MAX: Duration = Duration::from_secs(5);
/// Longest time for an answer of the API, which waits for silent members while it has not measured their network.
const API_ANSWER_MAX: Duration = Duration::from_secs(30);
/// How often a page is requested from a node that has to answer.
const ATTEMPTS: usize = 6;
/// Longest answer, in bytes.
const MAX_BODY: u64 = 64 << 20;

/// The HTTP address of a node.
pub struct Http {
    agent: ureq::Agent,
    address: SocketAddr,
    namespace: Option<Arc<Namespace>>,
}

/// The answer to a request.
pub struct Answer {
    pub status: u16,
    /// The name and the value of the cookie that it sets.
    pub cookie: Option<String>,
    /// The body, as a string if it is not JSON.
    pub body: serde_json::Value,
}

impl Http {
    pub fn new(address: SocketAddr, namespace: Option<Arc<Namespace>>) -> Http {
        let agent = ureq::Agent::config_builder()
            .timeout_global(Some(ANSWER_MAX))
            .proxy(None)
            // Each connection is opened where it is used, which may be another namespace.
            .max_idle_connections(0)
            .build()
            .new_agent();
        Http { agent, address, namespace }
    }

    pub(super) fn address(&self) -> SocketAddr {
        self.address
    }

    /// Returns the body of a successful answer. It asks again while a node on a busy machine is late.
    #[track_caller]
    pub(super) fn get(&self, path: &str) -> String {
        let mut answers = std::iter::repeat_with(|| self.ask(path)).take(ATTEMPTS);
        let answer = answers.find(|answer| !matches!(answer, Err(ureq::Error::Timeout(_))));
        let answer = answer.unwrap_or_else(|| panic!("{} is silent about {path}", self.address));
        answer.unwrap_or_else(|error| panic!("no answer to {path} from {}: {error}", self.address))
    }

    /// Sends a DELETE like a program on the node's machine. Returns the status.
    #[track_caller]
    pub(super) fn delete(&self, path: &str) -> u16 {
        let request = |address| self.agent.delete(address).header("content-type", "application/json").call();
        self.status(&format!("DELETE {path}"), || request(format!("http://{}{path}", self.address)))
    }

    /// Sends a POST like a program on the node's machine. Returns the status.
    #[track_caller]
    pub(super) fn post(&self, path: &str) -> u16 {
        let request =
            |address| self.agent.post(address).header("content-type", "application/json").send_empty();
        self.status(&format!("POST {path}"), || request(format!("http://{}{path}", self.address)))
    }

    #[track_caller]
    fn status(
        &self,
        what: &str,
        ask: impl FnOnce() -> Result<ureq::http::Response<ureq::Body>, ureq::Error> + Send,
    ) -> u16 {
        let ask = || match ask() {
            Ok(answer) => Ok(answer.status().as_u16()),
            Err(ureq::Error::StatusCode(status)) => Ok(status),
            Err(error) => Err(error),
        };
        let status = match &self.namespace {
            Some(namespace) => namespace.enter(ask),
            None => ask(),
        };
        status.unwrap_or_else(|error| panic!("no answer to {what} from {}: {error}", self.address))
    }

    /// Sends a request like a program on the node's machine, with further headers.
    #[track_caller]
    pub(super) fn call(&self, method: &str, path: &str, headers: &[(&str, &str)], body: &str) -> Answer {
        let url = format!("http://{}{path}", self.address);
        let request = ureq::http::Request::builder().method(method).uri(url);
        let request = headers.iter().fold(request, |request, (name, value)| request.header(*name, *value));
        let request = request.header("content-type", "application/json").body(body.to_owned());
        let request = request.expect("a request");
        let ask = || {
            let request = self.agent.configure_request(request).http_status_as_error(false);
            let request =
                request.timeout_global(Some(API_ANSWER_MAX)).allow_non_standard_methods(true).build();
            let mut answer = self.agent.run(request)?;
            let status = answer.status().as_u16();
            let cookie = answer
                .headers()
                .get("set-cookie")
                .and_then(|it| Some(it.to_str().ok()?.split(';').next()?.to_owned()));
            let text = answer.body_mut().with_config().limit(MAX_BODY).read_to_string()?;
            Ok::<_, ureq::Error>(Answer {
                status,
                cookie,
                body: serde_json::from_str(&text).unwrap_or(text.into()),
            })
        };
        let answer = match &self.namespace {
            Some(namespace) => namespace.enter(ask),
            None => ask(),
        };
        answer.unwrap_or_else(|error| panic!("no answer to {method} {path} from {}: {error}", self.address))
    }

    /// Returns the body, or `None` if the node does not answer.
    pub fn try_get(&self, path: &str) -> Option<String> {
        self.ask(path).ok()
    }

    fn ask(&self, path: &str) -> Result<String, ureq::Error> {
        let ask = || {
            let mut answer = self.agent.get(format!("http://{}{path}", self.address)).call()?;
            answer.body_mut().with_config().limit(MAX_BODY).read_to_string()
        };
        match &self.namespace {
            Some(namespace) => namespace.enter(ask),
            None => ask(),
        }
    }
}
