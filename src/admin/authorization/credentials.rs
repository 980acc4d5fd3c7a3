//! The credentials that name an operator: an API token, a JWT, the header of a trusted proxy, or a login.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};

use axum::http::request::Parts;
use axum::http::{HeaderMap, Method, header};
use rumormq_access::jwt::ClaimedGroups;
use rumormq_access::team::{Operator, OperatorLogin, OperatorRights, Operators, SingleSignOnConfig};
use rumormq_machine::clock;
use rumormq_machine::sensitive::Sensitive;

use super::guard::{ApiCallerConnection, bearer};
use super::refused::AdminRefusal;

/// The beginning of the name of a login's cookie. The operator's identifier follows, because a browser sends the cookies
/// of all clusters on one host to each of them.
pub(in crate::admin) const LOGIN_COOKIE_NAME_PREFIX: &str = "rumormq-login-";

/// The parts of a request by which it is judged.
#[derive(Clone, Debug)]
pub(in crate::admin) struct RequestHead {
    pub method: Method,
    pub path: Sensitive,
    pub headers: HeaderMap,
    pub caller: Option<ApiCallerConnection>,
}

/// The sender of a request.
#[derive(Clone, Debug)]
pub(in crate::admin) struct Principal {
    /// The name of the operator, or a description in parentheses.
    pub name: String,
    /// The address of the sender; behind a trusted proxy, the address that the proxy names.
    pub address: Option<IpAddr>,
    pub proof: CredentialCheckResult,
    /// The groups from single sign-on, for the log.
    pub groups: Option<String>,
    /// Whether the node has had the time to learn of operators that were removed while it was down.
    pub(super) is_current: bool,
    /// Whether the sender has local rights, or why not.
    pub(super) local_rights: Result<(), AdminRefusal>,
}

/// The name that a credential claims, its check, and its [groups](Principal::groups).
type Claimant = (Option<String>, CredentialCheckResult, Option<String>);

/// The result of checking a request's credential.
#[derive(Clone, Debug)]
pub(in crate::admin) enum CredentialCheckResult {
    /// The request names no operator.
    Unnamed,
    /// The request has an operator's API token.
    Token(Operator),
    /// The request has a login. A browser adds that by itself.
    Login(Operator, OperatorLogin),
    /// An identity provider vouches for the name. Its proxy adds the proof by itself. The person may have no role.
    SignOn(Option<OperatorRights>),
    /// The credential is not valid.
    Invalid(AdminRefusal),
}

impl RequestHead {
    pub fn of(parts: &Parts) -> RequestHead {
        RequestHead {
            method: parts.method.clone(),
            path: Sensitive::new(parts.uri.path()),
            headers: parts.headers.clone(),
            caller: parts.extensions.get().copied(),
        }
    }

    pub(super) fn peer(&self) -> Option<IpAddr> {
        self.caller.map(|caller| caller.address.ip().to_canonical())
    }

    /// Returns whether the peer has the address that programs on this machine have unless they choose another one.
    fn is_from_localhost(&self) -> bool {
        self.peer().is_some_and(|peer| peer == Ipv4Addr::LOCALHOST || peer == Ipv6Addr::LOCALHOST)
    }

    /// Returns whether a browser sends the request. A page can remove none of these signs.
    pub(super) fn is_from_browser(&self) -> bool {
        self.headers.contains_key("sec-fetch-site")
            || self.headers.contains_key(header::ORIGIN)
            || self.logins().next().is_some()
    }

    /// Returns whether the sender has used TLS, to this node or to a proxy.
    pub fn is_encrypted(&self) -> bool {
        self.caller.is_some_and(|caller| caller.is_encrypted)
            || self.header_list_items("x-forwarded-proto").any(|scheme| scheme.eq_ignore_ascii_case("https"))
    }

    /// Returns the address of the sender. A trusted proxy appends that of its client to `X-Forwarded-For`.
    pub(super) fn address(&self, sign_on: &SingleSignOnConfig) -> Option<IpAddr> {
        let (mut address, hops): (_, Vec<&str>) =
            (self.peer()?, self.header_list_items("x-forwarded-for").collect());
        for hop in hops.iter().rev().map_while(|hop| parse_forwarded_address(hop)) {
            if !sign_on.trusts(address) {
                break;
            }
            address = hop.to_canonical();
        }
        Some(address)
    }

    /// Returns the operator that the request names, or `None` if it has no such credential. `is_own_host` says whether
    /// its `Host` is one that no other party can point at this machine.
    pub(super) fn operator(
        &self,
        sign_on: &SingleSignOnConfig,
        operators: &Operators,
        is_own_host: bool,
    ) -> Option<Claimant> {
        let token = bearer(&self.headers).and_then(|token| str::from_utf8(token).ok());
        if let Some((token, name)) = token.and_then(|token| Some((token, Operators::name_in_token(token)?))) {
            let proof = operators.with_token(token).map_or(
                CredentialCheckResult::Invalid(AdminRefusal::UnknownOperator),
                CredentialCheckResult::Token,
            );
            return Some((operators.has_had(&name).then_some(name), proof, None));
        }
        let given: Vec<&str> = sign_on.operator_header.iter().flat_map(|name| self.values(name)).collect();
        let of_jwt = |text: &str| sign_on.jwt.as_ref()?.name_and_groups(text, sign_on.role_claim.as_deref());
        // A page in a browser on this machine can send any header, but only under its own host name.
        let is_trusted = self.peer().is_some_and(|peer| sign_on.trusts(peer))
            && (is_own_host || !self.is_from_localhost());
        let signed_on = match (token.iter().chain(&given).find_map(|text| of_jwt(text)), &given[..]) {
            (Some(checked), _) => checked.map_err(AdminRefusal::Jwt),
            (None, [name]) if is_trusted => {
                let groups = sign_on.role_header.as_ref().map(|name| sign_on.groups_in(self.values(name)));
                Ok(((*name).to_owned(), groups))
            }
            (None, [_, _, ..]) if is_trusted => Err(AdminRefusal::SignOnName),
            (None, _) => return self.login(operators).filter(|_| token.is_none()),
        };
        Some(match signed_on {
            Ok((name, groups)) if Operators::is_name(&name) => {
                let arrived = groups.as_ref().map(ClaimedGroups::to_string);
                let proof = CredentialCheckResult::SignOn(sign_on.rights(
                    &name,
                    groups.map(ClaimedGroups::into_list),
                    operators,
                ));
                (Some(name), proof, arrived)
            }
            Ok(_) => (None, CredentialCheckResult::Invalid(AdminRefusal::SignOnName), None),
            Err(refused) => (None, CredentialCheckResult::Invalid(refused), None),
        })
    }

    /// Returns the first valid login in the cookies. The others have ended, or are those of other clusters.
    fn login(&self, operators: &Operators) -> Option<Claimant> {
        let (operator, login) =
            self.logins().find_map(|text| operators.find_by_active_login(text, clock::cluster_ms()))?;
        Some((Some(operator.name.clone()), CredentialCheckResult::Login(operator, login), None))
    }

    /// Returns the texts of the cookies for logins.
    fn logins(&self) -> impl Iterator<Item = &str> {
        let cookies = self.values(header::COOKIE.as_str()).flat_map(|all| all.split(';'));
        cookies.filter_map(|cookie| {
            Some(cookie.trim().strip_prefix(LOGIN_COOKIE_NAME_PREFIX)?.split_once('=')?.1)
        })
    }

    /// Returns the values of a header that are not empty.
    fn values<'a>(&'a self, name: &str) -> impl Iterator<Item = &'a str> + use<'a> {
        let texts =
            self.headers.get_all(name).into_iter().filter_map(|value| str::from_utf8(value.as_bytes()).ok());
        texts.map(str::trim).filter(|text| !text.is_empty())
    }

    /// Returns the items of a header that has a list.
    fn header_list_items<'a>(&'a self, name: &str) -> impl Iterator<Item = &'a str> + use<'a> {
        self.values(name).flat_map(|all| all.split(',')).map(str::trim)
    }
}

impl Principal {
    /// Returns the rights of a named operator.
    pub fn rights(&self) -> Option<OperatorRights> {
        match &self.proof {
            CredentialCheckResult::Token(operator) | CredentialCheckResult::Login(operator, _) => {
                Some(operator.rights)
            }
            CredentialCheckResult::SignOn(rights) => *rights,
            CredentialCheckResult::Unnamed | CredentialCheckResult::Invalid(_) => None,
        }
    }
}

/// Reads an item of `X-Forwarded-For`. Some proxies add the port, or brackets.
fn parse_forwarded_address(hop: &str) -> Option<IpAddr> {
    hop.parse().map(|it: SocketAddr| it.ip()).or_else(|_| hop.trim_matches(['[', ']']).parse()).ok()
}
