//! Decides which requests may read and which may make changes. A named operator has the rights of its role, from any
//! address. The rest of this text is about requests without such a name.
//!
//! Requests with the admin token may do everything. A node without that token gives these rights, the *local rights*, to its
//! own account and to root. The kernel says which account owns the caller's socket. Every other caller is a guest, and so are
//! all clients of a reverse proxy that has an account of its own.
//!
//! A browser may run under the node's account, and sends requests for pages from anywhere. So the request must be one that
//! such a page cannot make. It must name a loopback host: a foreign host name that resolves to this machine is not one. And a
//! change must state that its content is JSON, which a page of another origin may not do without a preflight request. A
//! browser has local rights only until the cluster gets its first operator. Otherwise a viewer would become an admin by
//! logging out.
//!
//! If the address is loopback, a page must not read as a guest either by having its own host name resolve to it. So the
//! request must name a loopback host, or no host, which browsers never do, or have the token.

use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use axum::http::{HeaderMap, Method, header};
use parking_lot::RwLock;
use prometheus::IntCounter;
use rumormq_access::team::{GuestAccess, Right, SingleSignOnConfig};

use super::credentials::{CredentialCheckResult, Principal, RequestHead};
use super::refused::AdminRefusal;
use crate::admin::Inspection;
use crate::config::AdminToken;
use crate::net::loopback::{is_loopback_host, is_loopback_origin, names_loopback, without_port};

/// The name of a caller without any credential in the audit log.
pub(super) const GUEST_AUDIT_NAME: &str = "(guest)";

/// The source of a request. The server adds it to each request.
#[derive(Clone, Copy, Debug)]
pub(in crate::admin) struct ApiCallerConnection {
    /// The address of the client.
    pub address: SocketAddr,
    /// The address that the client has reached.
    pub reached: SocketAddr,
    /// Whether the connection has TLS.
    pub is_encrypted: bool,
    /// Whether the connection is on loopback, and the client's socket belongs to the node's account or to root.
    pub is_own_account: bool,
}

/// Decides which requests are allowed.
#[derive(Clone, Debug, Default)]
pub struct Guard {
    /// The current tokens.
    tokens: Arc<RwLock<RequiredApiTokens>>,
    /// Whether every account has local rights, because one of them is that of a proxy that authenticates.
    proxy_authenticates: Arc<AtomicBool>,
    /// The rights of callers without a credential, and the settings of single sign-on.
    team: Arc<RwLock<(GuestAccess, Arc<SingleSignOnConfig>)>>,
    /// The names of the node's own host.
    hosts: Arc<[String]>,
    /// Counts the refused requests.
    refused: Option<IntCounter>,
}

/// The tokens that requests must have, if any.
#[derive(Debug, Default)]
struct RequiredApiTokens {
    /// The token for changes. It also allows reading.
    change: Option<AdminToken>,
    /// The token for reading.
    read: Option<AdminToken>,
}

impl Guard {
    /// Creates a guard. Changes need `token`, or local rights if there is none. Reading needs either token
    /// if `read_token` is set.
    pub fn new(token: Option<AdminToken>, read_token: Option<AdminToken>) -> Guard {
        let tokens = RequiredApiTokens { change: token, read: read_token };
        Guard { tokens: Arc::new(RwLock::new(tokens)), ..Guard::default() }
    }

    /// Requires these tokens from now on.
    pub fn replace(&self, token: Option<AdminToken>, read_token: Option<AdminToken>) {
        *self.tokens.write() = RequiredApiTokens { change: token, read: read_token };
    }

    /// Sets whether every caller on loopback has local rights.
    pub fn set_proxy_authenticates(&self, authenticates: bool) {
        self.proxy_authenticates.store(authenticates, Ordering::Relaxed);
    }

    /// Adds names of this machine that no other party can point at it.
    pub fn with_hosts(self, hosts: Vec<String>) -> Guard {
        Guard { hosts: hosts.into(), ..self }
    }

    /// Counts refused requests with this counter.
    pub fn with_counter(self, refused: IntCounter) -> Guard {
        Guard { refused: Some(refused), ..self }
    }

    /// Sets the rights of callers without a credential, and the settings of single sign-on.
    pub(crate) fn set_guest_access_and_sign_on(&self, guests: GuestAccess, sign_on: SingleSignOnConfig) {
        *self.team.write() = (guests, Arc::new(sign_on));
    }

    /// Returns the sender of a request. A node without an inspection has no named operators.
    pub(super) fn identify(&self, head: &RequestHead, node: Option<&dyn Inspection>) -> Principal {
        let (sign_on, given) = (self.team.read().1.clone(), bearer(&head.headers));
        let is_given = |token: &Option<AdminToken>| {
            token.as_ref().zip(given).is_some_and(|(token, given)| token.is(given))
        };
        let of_token = {
            let tokens = self.tokens.read();
            [(&tokens.change, "(admin token)"), (&tokens.read, "(read token)")]
                .into_iter()
                .find(|it| is_given(it.0))
                .map(|it| it.1)
        };
        let is_own_host = head
            .headers
            .get(header::HOST)
            .is_none_or(|host| host.to_str().is_ok_and(|it| self.is_trusted_host(it)));
        let named = node
            .filter(|_| of_token.is_none())
            .and_then(|node| head.operator(&sign_on, &node.team().operators, is_own_host));
        let local_rights =
            self.check_local_rights(head, || node.is_some_and(|node| node.team().operators.has_had_any()));
        let (name, proof, groups) = named.unwrap_or_else(|| {
            let is_own_account = head.caller.is_some_and(|caller| caller.is_own_account);
            let local = local_rights.is_ok().then_some(if is_own_account { "(local)" } else { "(proxy)" });
            (of_token.or(local).map(str::to_owned), CredentialCheckResult::Unnamed, None)
        });
        let (name, is_current) = (
            name.filter(|it| !self.is_admin_or_read_token(it)).unwrap_or_else(|| GUEST_AUDIT_NAME.to_owned()),
            node.is_some_and(Inspection::has_joined),
        );
        Principal { name, address: head.address(&sign_on), proof, groups, is_current, local_rights }
    }

    /// Returns whether a text is the admin token or the read token.
    pub(super) fn is_admin_or_read_token(&self, text: &str) -> bool {
        let tokens = self.tokens.read();
        tokens.change.iter().chain(&tokens.read).any(|it| it.is(text.as_bytes()))
    }

    /// Waits while the keys for operators' JWTs are being fetched.
    pub(super) async fn keys_fetched(&self) {
        let sign_on = self.team.read().1.clone();
        if let Some(jwt) = &sign_on.jwt {
            jwt.keys_fetched().await;
        }
    }

    /// Checks whether a sender may make a request that needs this right.
    pub(super) fn allows(
        &self,
        principal: &Principal,
        head: &RequestHead,
        right: Right,
    ) -> Result<(), AdminRefusal> {
        let is_read = matches!(head.method, Method::GET | Method::HEAD);
        let is_unasked = || match is_read {
            _ if is_cross_origin(&head.headers) && (!is_read || is_expensive_path(head.path.reveal())) => {
                Err(AdminRefusal::FromElsewhere)
            }
            false if !is_json(&head.headers) => Err(AdminRefusal::NotJson),
            _ => Ok(()),
        };
        match principal.proof {
            _ if right == Right::None => return is_unasked(),
            CredentialCheckResult::Unnamed => return self.allows_unnamed(principal, head, right),
            CredentialCheckResult::Invalid(refused) => return Err(refused),
            CredentialCheckResult::Token(_) => {}
            // A browser sends these for a page of any origin.
            CredentialCheckResult::Login(..) | CredentialCheckResult::SignOn(_) => is_unasked()?,
        }
        match principal.rights() {
            None => Err(AdminRefusal::NoRole),
            Some(rights) if !rights.include(right) => Err(AdminRefusal::Lacks(right)),
            Some(_) if right > Right::Inspect && !principal.is_current => Err(AdminRefusal::Starting),
            Some(_) => Ok(()),
        }
    }

    fn allows_unnamed(
        &self,
        principal: &Principal,
        head: &RequestHead,
        right: Right,
    ) -> Result<(), AdminRefusal> {
        let is_read = matches!(head.method, Method::GET | Method::HEAD);
        let is_shut_out = principal.name == GUEST_AUDIT_NAME && !self.team.read().0.includes(right);
        if is_read {
            match self.check_read(head.caller, &head.headers) {
                // The status of this refusal makes the console ask for a login.
                Ok(()) | Err(AdminRefusal::ForeignHostRead) if right <= Right::Read && is_shut_out => {
                    return Err(AdminRefusal::NoGuests);
                }
                checked => checked?,
            }
            if is_expensive_path(head.path.reveal()) && is_cross_origin(&head.headers) {
                return Err(AdminRefusal::FromElsewhere);
            }
        }
        if right <= Right::Read {
            return if is_shut_out { Err(AdminRefusal::NoGuests) } else { Ok(()) };
        }
        let checked = match head.path.reveal().ends_with("/trace") {
            true => self.check_client_data_read(principal.local_rights, &head.headers),
            false => self.check_change_request(principal.local_rights, &head.headers),
        };
        match checked {
            // A page of another origin can send a GET, but cannot read its answer.
            Err(AdminRefusal::NotJson) if is_read => Ok(()),
            checked => checked,
        }
    }

    pub(super) fn count_refusal(&self) {
        self.refused.iter().for_each(IntCounter::inc);
    }

    /// Returns the reason why a caller with this token may not make changes here, although another member lets it. The
    /// refusal is logged and counted.
    pub(crate) fn refusal_of_token(&self, given: Option<&[u8]>) -> Option<String> {
        let (_, error) = check_token(self.tokens.read().change.as_ref()?, given).err()?.reason();
        tracing::info!("HTTP request through another node refused: {error}");
        self.count_refusal();
        Some(error)
    }

    /// Checks whether the sender of a request has local rights.
    fn check_local_rights(
        &self,
        head: &RequestHead,
        has_operators: impl FnOnce() -> bool,
    ) -> Result<(), AdminRefusal> {
        // The token also keeps out the clients of a tunnel that runs as root, which nothing else tells from root itself.
        if self.tokens.read().change.is_some() {
            return Err(AdminRefusal::NoToken);
        }
        let check_host = names_loopback(&head.headers, header::HOST, is_loopback_host)
            .then_some(())
            .ok_or(AdminRefusal::ForeignHost);
        if self.proxy_authenticates.load(Ordering::Relaxed)
            && head.peer().is_some_and(|peer| peer.is_loopback())
        {
            return check_host;
        }
        if !head.caller.is_some_and(|caller| caller.is_own_account) {
            return Err(AdminRefusal::NotLocal);
        }
        let sign_on = self.team.read().1.clone();
        let names_operator =
            sign_on.operator_header.as_ref().is_some_and(|name| head.headers.contains_key(name));
        if head.peer().is_some_and(|peer| sign_on.trusts(peer)) {
            return Err(AdminRefusal::FromTrustedProxy);
        }
        // A proxy has vouched for a person, and the node has not believed it.
        if names_operator {
            return Err(AdminRefusal::NotLocal);
        }
        check_host?;
        if !names_loopback(&head.headers, header::ORIGIN, is_loopback_origin) {
            return Err(AdminRefusal::ForeignHost);
        }
        let has_sign_on = sign_on.operator_header.is_some() || sign_on.jwt.is_some();
        if head.is_from_browser() && (has_sign_on || has_operators()) {
            Err(AdminRefusal::NoLogin)
        } else {
            Ok(())
        }
    }

    /// Returns whether the value of a Host header is a name that no other party can point at this machine.
    fn is_trusted_host(&self, host: &str) -> bool {
        is_loopback_host(host) || self.hosts.iter().any(|own| own.eq_ignore_ascii_case(without_port(host)))
    }

    /// Checks a request that only reads.
    fn check_read(
        &self,
        caller: Option<ApiCallerConnection>,
        headers: &HeaderMap,
    ) -> Result<(), AdminRefusal> {
        let tokens = self.tokens.read();
        if let Some(token) = &tokens.read {
            let given = bearer(headers).ok_or(AdminRefusal::NoReadToken)?;
            let is_admin = tokens.change.as_ref().is_some_and(|token| token.is(given));
            return if token.is(given) | is_admin { Ok(()) } else { Err(AdminRefusal::WrongReadToken) };
        }
        let on_loopback = caller.is_none_or(|caller| caller.reached.ip().to_canonical().is_loopback());
        match headers.get(header::HOST) {
            Some(host) if on_loopback => {
                let known = host.to_str().is_ok_and(|host| self.is_trusted_host(host));
                match (&tokens.change, bearer(headers)) {
                    _ if known => Ok(()),
                    (Some(token), Some(given)) => {
                        token.is(given).then_some(()).ok_or(AdminRefusal::WrongToken)
                    }
                    (Some(_), None) => Err(AdminRefusal::ForeignHostWithoutToken),
                    (None, _) => Err(AdminRefusal::ForeignHostRead),
                }
            }
            _ => Ok(()),
        }
    }

    /// Checks a request that shows the data of clients. It must meet the conditions for changes and those for reading.
    fn check_client_data_read(
        &self,
        local_rights: Result<(), AdminRefusal>,
        headers: &HeaderMap,
    ) -> Result<(), AdminRefusal> {
        let tokens = self.tokens.read();
        if let (None, Some(token)) = (&tokens.change, &tokens.read) {
            let given = bearer(headers).ok_or(AdminRefusal::NoReadToken)?;
            if !token.is(given) {
                return Err(AdminRefusal::WrongReadToken);
            }
        }
        drop(tokens);
        self.check_change_request(local_rights, headers)
    }

    /// Checks a request that makes changes.
    fn check_change_request(
        &self,
        local_rights: Result<(), AdminRefusal>,
        headers: &HeaderMap,
    ) -> Result<(), AdminRefusal> {
        if let Some(token) = &self.tokens.read().change {
            return check_token(token, bearer(headers));
        }
        local_rights?;
        if is_json(headers) { Ok(()) } else { Err(AdminRefusal::NotJson) }
    }
}

fn check_token(token: &AdminToken, given: Option<&[u8]>) -> Result<(), AdminRefusal> {
    token.is(given.ok_or(AdminRefusal::NoToken)?).then_some(()).ok_or(AdminRefusal::WrongToken)
}

/// Returns whether a request states that its content is JSON. A page of another origin cannot do that.
fn is_json(headers: &HeaderMap) -> bool {
    let media_type =
        headers.get(header::CONTENT_TYPE).and_then(|value| value.to_str().ok()?.split(';').next());
    media_type.is_some_and(|media_type| media_type.trim().eq_ignore_ascii_case("application/json"))
}

/// Returns the token in a request.
pub(in crate::admin) fn bearer(headers: &HeaderMap) -> Option<&[u8]> {
    let (scheme, token) = headers.get(header::AUTHORIZATION)?.as_bytes().split_at_checked(7)?;
    scheme.eq_ignore_ascii_case(b"bearer ").then(|| token.trim_ascii())
}

/// Returns whether a request keeps nodes busy, or takes one of the few places for watchers.
fn is_expensive_path(path: &str) -> bool {
    ["/top-topics", "/events/stream", "/search", "/overview", "/history"]
        .iter()
        .any(|end| path.ends_with(end))
}

/// Returns whether a browser states that a page of another origin sends the request.
fn is_cross_origin(headers: &HeaderMap) -> bool {
    let site = headers.get("sec-fetch-site").map(|site| site.as_bytes());
    site.is_some_and(|site| site != b"same-origin" && site != b"none")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn headers(pairs: &[(header::HeaderName, &str)]) -> HeaderMap {
        pairs.iter().map(|(name, value)| (name.clone(), value.parse().unwrap())).collect()
    }

    fn head(is_own_account: bool, pairs: &[(header::HeaderName, &str)]) -> RequestHead {
        let address = "127.0.0.1:1".parse().unwrap();
        let caller = ApiCallerConnection { address, reached: address, is_encrypted: false, is_own_account };
        let path = rumormq_machine::sensitive::Sensitive::new("/");
        RequestHead { method: Method::POST, path, headers: headers(pairs), caller: Some(caller) }
    }

    #[test]
    fn local_rights_need_the_account_and_a_request_that_no_foreign_page_makes() {
        let check = |is_own, name, value| {
            Guard::default().check_local_rights(&head(is_own, &[(name, value)]), || false)
        };
        for host in ["localhost", "LOCALHOST:18083", "127.0.0.1:18083", "[::1]:18083", "[::1]"] {
            assert_eq!(check(true, header::HOST, host), Ok(()), "{host}");
            assert_eq!(check(false, header::HOST, host), Err(AdminRefusal::NotLocal), "{host}");
        }
        for host in
            ["evil.example", "localhost.evil.example", "127.0.0.1.evil.example", "10.0.0.1", "", "[::2]"]
        {
            assert_eq!(check(true, header::HOST, host), Err(AdminRefusal::ForeignHost), "{host}");
        }
        let origins = ["https://example.org", "null", "http://localhost:1", "http://[::1]:1"];
        assert_eq!(origins.map(|it| check(true, header::ORIGIN, it).is_ok()), [false, false, true, true]);
    }

    #[test]
    fn a_token_or_a_trusted_proxy_at_the_address_ends_local_rights() {
        let guard = Guard::new(AdminToken::parse_file(b"0123456789abcdef").ok(), None);
        assert_eq!(guard.check_local_rights(&head(true, &[]), || false), Err(AdminRefusal::NoToken));
        let guard = Guard::default();
        let sign_on =
            SingleSignOnConfig { proxies: vec!["127.0.0.1/32".parse().unwrap()], ..Default::default() };
        guard.set_guest_access_and_sign_on(GuestAccess::default(), sign_on);
        assert_eq!(guard.check_local_rights(&head(true, &[]), || false), Err(AdminRefusal::FromTrustedProxy));
    }

    #[test]
    fn a_change_with_local_rights_states_that_it_is_json() {
        let check = |media_type| {
            Guard::default().check_change_request(Ok(()), &headers(&[(header::CONTENT_TYPE, media_type)]))
        };
        assert_eq!(check("Application/JSON; charset=utf-8"), Ok(()));
        for media_type in ["text/plain", "", "application/jsonp", "application/x-www-form-urlencoded"] {
            assert_eq!(check(media_type), Err(AdminRefusal::NotJson), "{media_type}");
        }
    }

    #[test]
    fn with_a_token_the_address_does_not_matter() {
        let token = AdminToken::parse_file(b"0123456789abcdef\n").unwrap();
        let guard = Guard::new(Some(token), None);
        let check = |value: &str| {
            guard.check_change_request(
                Err(AdminRefusal::NotLocal),
                &headers(&[(header::AUTHORIZATION, value)]),
            )
        };
        assert_eq!(check("Bearer 0123456789abcdef"), Ok(()));
        assert_eq!(check("bearer 0123456789abcdef"), Ok(()));
        for wrong in
            ["Bearer 0123456789abcdeX", "Bearer 0123456789abcde", "Bearer 0123456789abcdef0", "Bearer "]
        {
            let expected = if wrong == "Bearer " { AdminRefusal::NoToken } else { AdminRefusal::WrongToken };
            let outcome = check(wrong);
            assert!(
                outcome == Err(expected) || outcome == Err(AdminRefusal::WrongToken),
                "{wrong}: {outcome:?}"
            );
        }
        for none in ["Basic 0123456789abcdef", "0123456789abcdef", ""] {
            assert_eq!(check(none), Err(AdminRefusal::NoToken), "{none}");
        }
        let local = headers(&[(header::HOST, "localhost"), (header::CONTENT_TYPE, "application/json")]);
        assert_eq!(guard.check_change_request(Ok(()), &local), Err(AdminRefusal::NoToken));
    }

    #[test]
    fn on_loopback_pages_with_other_host_names_cannot_read() {
        let guard = Guard::default();
        let caller = |reached: &str| {
            let reached = SocketAddr::new(reached.parse().unwrap(), 18083);
            Some(ApiCallerConnection {
                address: "127.0.0.1:5000".parse().unwrap(),
                reached,
                is_encrypted: false,
                is_own_account: false,
            })
        };
        for host in ["localhost:18083", "127.0.0.1", "[::1]:18083"] {
            let headers = headers(&[(header::HOST, host)]);
            assert_eq!(guard.check_read(caller("127.0.0.1"), &headers), Ok(()), "{host}");
        }
        let foreign = headers(&[(header::HOST, "rebound.example:18083")]);
        for reached in ["127.0.0.1", "::1", "::ffff:127.0.0.1"] {
            assert_eq!(
                guard.check_read(caller(reached), &foreign),
                Err(AdminRefusal::ForeignHostRead),
                "{reached}"
            );
        }
        assert_eq!(guard.check_read(None, &foreign), Err(AdminRefusal::ForeignHostRead));
        let own = guard.clone().with_hosts(vec!["Rebound.example".to_owned()]);
        assert_eq!(own.check_read(None, &foreign), Ok(()), "its own name");
        assert_eq!(
            guard.check_read(caller("127.0.0.1"), &HeaderMap::new()),
            Ok(()),
            "no browser leaves it out"
        );
        assert_eq!(guard.check_read(caller("10.0.0.5"), &foreign), Ok(()), "open to whoever reaches it");
    }

    #[test]
    fn a_token_for_reading_closes_reads() {
        let token = |text: &str| AdminToken::parse_file(text.as_bytes()).ok();
        let guard = Guard::new(token("0123456789abcdef-admin"), token("0123456789abcdef-read"));
        let check = |value: &str| guard.check_read(None, &headers(&[(header::AUTHORIZATION, value)]));
        assert_eq!(check("Bearer 0123456789abcdef-read"), Ok(()));
        assert_eq!(check("Bearer 0123456789abcdef-admin"), Ok(()));
        assert_eq!(check("Bearer 0123456789abcdef-other"), Err(AdminRefusal::WrongReadToken));
        assert_eq!(check("Basic abc"), Err(AdminRefusal::NoReadToken));
        assert_eq!(guard.check_read(None, &HeaderMap::new()), Err(AdminRefusal::NoReadToken));
        let reader = headers(&[(header::AUTHORIZATION, "Bearer 0123456789abcdef-read")]);
        assert_eq!(guard.check_change_request(Ok(()), &reader), Err(AdminRefusal::WrongToken));
    }

    #[test]
    fn a_client_that_may_not_read_gets_no_messages() {
        let guard = Guard::new(None, AdminToken::parse_file(b"0123456789abcdef-read").ok());
        let local = Ok(());
        let request = [(header::HOST, "localhost"), (header::CONTENT_TYPE, "application/json")];
        assert_eq!(guard.check_change_request(local, &headers(&request)), Ok(()));
        assert_eq!(guard.check_client_data_read(local, &headers(&request)), Err(AdminRefusal::NoReadToken));
        let mut reader = headers(&request);
        reader.extend(headers(&[(header::AUTHORIZATION, "Bearer 0123456789abcdef-read")]));
        assert_eq!(guard.check_client_data_read(local, &reader), Ok(()));
    }

    #[test]
    fn requests_from_other_origins_are_detected() {
        let from = |site: &str| {
            let name = header::HeaderName::from_static("sec-fetch-site");
            is_cross_origin(&headers(&[(name, site)]))
        };
        assert_eq!(["same-origin", "none", "cross-site", "same-site"].map(from), [false, false, true, true]);
        assert!(!is_cross_origin(&HeaderMap::new()), "no browser");
        assert!(is_expensive_path("/api/v1/top-topics") && is_expensive_path("/api/v1/events/stream"));
        assert!(!is_expensive_path("/api/v1/events"));
    }
}
