//! The authenticator that accepts JSON Web Tokens (RFC 7519). An issuer that the operator trusts has signed them.

mod claims;
mod key_file;
mod key_set;
mod keys;
mod remote_keys;
mod signature;
#[cfg(test)]
mod tests;

use std::fmt;
use std::sync::Arc;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use jsonwebtoken::errors::{Error, ErrorKind};
use jsonwebtoken::{Algorithm, Validation, decode};
use rumormq_machine::clock;
use serde::Deserialize;
use tokio::time::timeout;

use super::method::{AuthExchange, AuthMethod, AuthStep};
use super::{AccessVerdict, ClientCredentials, ConnectDenial, Identity};
use claims::JwtClaims;

pub use claims::ClaimedGroups;
use keys::{JwtKey, KEYS_TRIED_PER_JWT_MAX};
pub use keys::{JwtKeyError, JwtKeys};
pub use remote_keys::RemoteJwtKeys;

/// From this number on, `exp` is in milliseconds. In seconds it would be after the year 33,000, and never come.
const JWT_EXP_MILLIS_THRESHOLD: f64 = 1e12;

/// The difference between the clocks of the issuer and the node for which a new token is accepted.
const JWT_CLOCK_SKEW_MAX: Duration = Duration::from_secs(60);

/// Longest wait of a client for a key that its token names and the node does not have.
const JWT_MISSING_KEY_TIMEOUT: Duration = Duration::from_secs(5);

/// The configuration of tokens.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct JwtConfig {
    /// The keys that tokens may be signed with.
    pub keys: Option<Arc<JwtKeys>>,
    /// More such keys, which are fetched from the issuer.
    pub remote: Option<Arc<RemoteJwtKeys>>,
    /// The issuer that a token must name. `None` if the issuer does not matter.
    pub issuer: Option<String>,
    /// The audience that a token must name. `None` if tokens must not name any.
    pub audience: Option<String>,
    /// The claim with the user name. `None` for `username`, or else `sub`.
    pub username_claim: Option<String>,
}

/// The reason why a token is refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum JwtRejection {
    /// It is not a token at all.
    Malformed,
    /// No key has the Key ID that it names.
    Key,
    /// The key does not allow its algorithm, or it is not signed.
    Algorithm,
    /// Its signature is wrong.
    Signature,
    /// It has expired.
    Expired,
    /// It is not valid yet.
    NotYet,
    /// It names another issuer, or none.
    Issuer,
    /// It names another audience, or none, or one although none is configured.
    Audience,
    /// It is for another client identifier.
    ClientId,
    /// A claim has a type or value that is not valid.
    Claims,
    /// It lacks the claim that is configured for the user name.
    NoName,
    /// Its name is an e-mail address that the issuer has not verified.
    UnverifiedEmail,
    /// Its rules cannot be used.
    Rules,
}

/// Checks tokens. It is also the Authentication Method `OAUTH2-JWT`.
#[derive(Clone)]
pub struct JwtCheck {
    keys: Option<Arc<JwtKeys>>,
    remote: Option<Arc<RemoteJwtKeys>>,
    /// The requirements for all tokens. The algorithms depend on the key.
    validation: Arc<Validation>,
    username_claim: Option<Arc<str>>,
}

/// The result of the first check of a token.
enum JwtDecision<T> {
    Final(Result<T, ConnectDenial>),
    /// The token has to be checked again when these keys have been fetched.
    AfterFetch(Arc<RemoteJwtKeys>),
}

/// The part of a token's header that says how to check it.
#[derive(Deserialize)]
struct JwtHeader {
    alg: String,
    kid: Option<String>,
}

/// The name of an operator, and its groups if they are asked for.
type NameAndGroups = (String, Option<ClaimedGroups>);

impl JwtCheck {
    /// Creates the check for a configuration.
    pub fn new(config: &JwtConfig) -> JwtCheck {
        let JwtConfig { keys, remote, issuer, audience, username_claim } = config;
        let leeway = JWT_CLOCK_SKEW_MAX.as_secs();
        let mut validation = Validation { leeway, validate_nbf: true, ..Validation::default() };
        validation.required_spec_claims.clear();
        if let Some(issuer) = issuer {
            validation.set_issuer(&[issuer]);
            validation.required_spec_claims.insert("iss".to_owned());
        }
        if let Some(audience) = audience {
            validation.set_audience(&[audience]);
            validation.required_spec_claims.insert("aud".to_owned());
        }
        let username_claim = username_claim.as_deref().map(Into::into);
        JwtCheck {
            keys: keys.clone(),
            remote: remote.clone(),
            validation: Arc::new(validation),
            username_claim,
        }
    }

    /// Returns the answer for a client whose password or user name is a token, and `None` for all other clients.
    pub fn check(&self, credentials: ClientCredentials<'_>) -> Option<AccessVerdict> {
        let texts = [credentials.password, credentials.username.map(str::as_bytes)];
        let (token, header) = texts.into_iter().flatten().find_map(|text| Some((text, header(text)?)))?;
        // Clients that arrive while the keys are fetched wait for the same answer.
        let remote = match self.decide(self.identity(token, &header, credentials.client_id), &header) {
            JwtDecision::Final(Ok(identity)) => return Some(AccessVerdict::Known(identity)),
            JwtDecision::Final(Err(denial)) => return Some(AccessVerdict::Denied(denial)),
            JwtDecision::AfterFetch(remote) => remote,
        };
        let (check, token, client_id) = (self.clone(), token.to_vec(), credentials.client_id.to_owned());
        Some(AccessVerdict::Hashing(Box::pin(async move {
            let _ = timeout(JWT_MISSING_KEY_TIMEOUT, remote.answer()).await;
            check.identity(&token, &header, &client_id).map_err(|fault| check.denial(fault, &header))
        })))
    }

    /// Returns the name in an operator's token, and the groups in the claim `groups_claim` if one is asked for. Returns
    /// `None` if the text is no token.
    pub fn name_and_groups(
        &self,
        token: &str,
        groups_claim: Option<&str>,
    ) -> Option<Result<NameAndGroups, ConnectDenial>> {
        let header = header(token.as_bytes())?;
        let read = self.valid_claims(token.as_bytes(), &header).and_then(|(claims, _)| {
            let name = claims.username(self.username_claim.as_deref())?.ok_or(JwtRejection::NoName)?;
            Ok((name, groups_claim.map(|claim| claims.groups(claim))))
        });
        Some(match self.decide(read, &header) {
            JwtDecision::Final(result) => result,
            JwtDecision::AfterFetch(_) => Err(ConnectDenial::NoKeys),
        })
    }

    /// Waits while the issuer's keys are being fetched, but not for long.
    pub async fn keys_fetched(&self) {
        if let Some(remote) = &self.remote {
            let _ = timeout(JWT_MISSING_KEY_TIMEOUT, remote.answer()).await;
        }
    }

    /// Decides about a token that was checked with the keys that are there. If it may be signed with a new key of the
    /// issuer, the keys are requested.
    fn decide<T>(&self, checked: Result<T, JwtRejection>, header: &JwtHeader) -> JwtDecision<T> {
        let fault = match checked {
            Ok(content) => return JwtDecision::Final(Ok(content)),
            Err(fault) => fault,
        };
        match self.issuer_of_missing_key(fault, header).filter(|remote| remote.ask(clock::now())) {
            Some(remote) => JwtDecision::AfterFetch(remote.clone()),
            None => JwtDecision::Final(Err(self.denial(fault, header))),
        }
    }

    /// Returns the keys of the issuer if the token is refused for want of a key that the issuer may have. A key without
    /// a Key ID is tried for every token, so the fault alone does not tell.
    fn issuer_of_missing_key(&self, fault: JwtRejection, header: &JwtHeader) -> Option<&Arc<RemoteJwtKeys>> {
        let remote = self.remote.as_ref()?;
        let is_unverified =
            matches!(fault, JwtRejection::Key | JwtRejection::Algorithm | JwtRejection::Signature);
        let has_key =
            |keys: &Arc<JwtKeys>| keys.keys.iter().any(|key| key.id.is_some() && key.id == header.kid);
        let is_known = || self.keys.iter().chain(&remote.current()).any(has_key);
        (is_unverified && header.alg.parse::<Algorithm>().is_ok() && !is_known()).then_some(remote)
    }

    /// Returns the reason for refusing a client. It is not to blame while the node cannot get the key of its token.
    fn denial(&self, fault: JwtRejection, header: &JwtHeader) -> ConnectDenial {
        match self.issuer_of_missing_key(fault, header) {
            Some(remote) if remote.are_unavailable() => ConnectDenial::NoKeys,
            _ => ConnectDenial::Token(fault),
        }
    }

    /// Returns the identity that a token gives to the client with this identifier.
    fn identity(&self, token: &[u8], header: &JwtHeader, client_id: &str) -> Result<Identity, JwtRejection> {
        let (claims, ends_at) = self.valid_claims(token, header)?;
        claims.identity(client_id, self.username_claim.as_deref(), ends_at)
    }

    /// Returns the claims of a token that is valid now, and the time at which it expires.
    fn valid_claims(
        &self,
        token: &[u8],
        header: &JwtHeader,
    ) -> Result<(JwtClaims, Option<SystemTime>), JwtRejection> {
        let claims = self.verify(token, header)?;
        // The library accepts a token for a while after it has expired. The connection would end at once.
        let exp = claims.exp.map(|exp| if exp >= JWT_EXP_MILLIS_THRESHOLD { exp / 1000.0 } else { exp });
        let ends_at = exp.map(|exp| UNIX_EPOCH.checked_add(Duration::try_from_secs_f64(exp).ok()?));
        let ends_at = ends_at.flatten();
        if ends_at.is_some_and(|ends_at| ends_at <= clock::latest_wall()) {
            return Err(JwtRejection::Expired);
        }
        Ok((claims, ends_at))
    }

    /// Returns the claims of a token that is signed with one of the keys.
    fn verify(&self, token: &[u8], header: &JwtHeader) -> Result<JwtClaims, JwtRejection> {
        let algorithm: Algorithm = header.alg.parse().map_err(|_| JwtRejection::Algorithm)?;
        let is_named = |key: &&JwtKey| key.id.is_none() || header.kid.is_none() || key.id == header.kid;
        let remote = self.remote.as_ref().and_then(|remote| remote.current());
        let sources =
            || [&self.keys, &remote].into_iter().flatten().map(|keys| keys.keys.iter().filter(is_named));
        let mut fault =
            if sources().flatten().next().is_some() { JwtRejection::Algorithm } else { JwtRejection::Key };
        let fits = |key: &&JwtKey| key.algorithms.contains(&algorithm);
        let tried = sources().flat_map(|keys| {
            // The key with the token's Key ID comes before those without one.
            let (named, others): (Vec<_>, Vec<_>) = keys.filter(fits).partition(|key| key.id == header.kid);
            named.into_iter().chain(others).take(KEYS_TRIED_PER_JWT_MAX)
        });
        for key in tried {
            let mut validation = Validation::clone(&self.validation);
            validation.algorithms.clone_from(&key.algorithms);
            match decode::<JwtClaims>(token, &key.key, &validation) {
                Ok(token) => return Ok(token.claims),
                Err(error) => fault = self::fault(&error),
            }
            if fault != JwtRejection::Signature {
                break;
            }
        }
        Err(fault)
    }
}

/// Returns whether a text is a token, and not a user name or a password.
pub fn looks_like_jwt(text: &[u8]) -> bool {
    header(text).is_some()
}

/// Returns the header of a token. Returns `None` if the text is not a token, but a user name or a password.
fn header(text: &[u8]) -> Option<JwtHeader> {
    // Three parts, the first of which is a JSON object. Its `{` makes the first letter.
    if !text.starts_with(b"e") || text.iter().filter(|byte| **byte == b'.').count() != 2 {
        return None;
    }
    let header = text.split(|byte| *byte == b'.').next()?;
    serde_json::from_slice(&BASE64_URL_SAFE_NO_PAD.decode(header).ok()?).ok()
}

fn fault(error: &Error) -> JwtRejection {
    match error.kind() {
        ErrorKind::InvalidSignature => JwtRejection::Signature,
        ErrorKind::ExpiredSignature => JwtRejection::Expired,
        ErrorKind::ImmatureSignature => JwtRejection::NotYet,
        ErrorKind::InvalidIssuer => JwtRejection::Issuer,
        ErrorKind::InvalidAudience => JwtRejection::Audience,
        ErrorKind::MissingRequiredClaim(claim) if claim == "iss" => JwtRejection::Issuer,
        ErrorKind::MissingRequiredClaim(claim) if claim == "aud" => JwtRejection::Audience,
        ErrorKind::InvalidAlgorithm | ErrorKind::UnsupportedAlgorithm => JwtRejection::Algorithm,
        ErrorKind::InvalidClaimFormat(_) | ErrorKind::Json(_) => JwtRejection::Claims,
        _ => JwtRejection::Malformed,
    }
}

impl AuthMethod for JwtCheck {
    /// The name that other brokers use, too.
    fn name(&self) -> &str {
        "OAUTH2-JWT"
    }

    fn begin(&self, client_id: &str) -> Box<dyn AuthExchange> {
        Box::new(JwtExchange { check: self.clone(), client_id: client_id.into() })
    }
}

/// An exchange in which the client sends a token, and nothing else.
struct JwtExchange {
    check: JwtCheck,
    client_id: Box<str>,
}

impl AuthExchange for JwtExchange {
    fn step(&mut self, data: Option<&[u8]>) -> AuthStep {
        let token = data.unwrap_or_default();
        let Some(header) = header(token) else {
            return AuthStep::Refused(ConnectDenial::Token(JwtRejection::Malformed));
        };
        match self.check.decide(self.check.identity(token, &header, &self.client_id), &header) {
            JwtDecision::Final(Ok(identity)) => AuthStep::Done(identity, Vec::new()),
            JwtDecision::Final(Err(denial)) => AuthStep::Refused(denial),
            // An exchange cannot wait. The client finds the key when it tries again.
            JwtDecision::AfterFetch(_) => AuthStep::Refused(ConnectDenial::NoKeys),
        }
    }
}

impl JwtRejection {
    /// Returns whether the token is genuine and valid, but not for this client or this cluster.
    pub fn is_for_other_client_or_cluster(self) -> bool {
        matches!(self, JwtRejection::Issuer | JwtRejection::Audience | JwtRejection::ClientId)
    }

    /// Returns advice for the operator.
    pub(super) fn advice(self) -> &'static str {
        match self {
            JwtRejection::Malformed => "have it send the JWT unchanged, as its issuer made it",
            JwtRejection::Key => "add the issuer's key to jwt_key_file, or check jwt_key_url",
            JwtRejection::Algorithm => "have JWTs signed with an algorithm of the issuer's key",
            JwtRejection::Signature => "check that jwt_key_file or jwt_key_url has the key of the issuer",
            JwtRejection::Expired => "have it get a new JWT before it connects",
            JwtRejection::NotYet => "check the clocks of the issuer and of this node",
            JwtRejection::Issuer => "have it get one from the issuer in jwt_issuer",
            JwtRejection::Audience => "set jwt_audience to the audience of the JWTs for this cluster",
            JwtRejection::ClientId => {
                "have it connect with the client identifier in the JWT's claim clientid"
            }
            JwtRejection::Claims => {
                "have the issuer write the claims as the documentation of JWTs describes them"
            }
            JwtRejection::UnverifiedEmail => "have the address verified at the issuer",
            JwtRejection::NoName => "have the issuer write that claim, or change jwt_username_claim",
            JwtRejection::Rules => {
                "have the issuer write the claim acl as the documentation of JWTs describes it"
            }
        }
    }
}

impl fmt::Display for JwtRejection {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            JwtRejection::Malformed => "its JWT is malformed",
            JwtRejection::Key => "its JWT names a key that this node does not have",
            JwtRejection::Algorithm => "its JWT is not signed with an algorithm of the key",
            JwtRejection::Signature => "the signature of its JWT is wrong",
            JwtRejection::Expired => "its JWT has expired",
            JwtRejection::NotYet => "its JWT is not valid yet",
            JwtRejection::Issuer => "its JWT is from another issuer",
            JwtRejection::Audience => "its JWT is for another audience",
            JwtRejection::ClientId => "its JWT is for another client identifier",
            JwtRejection::Claims => "a claim of its JWT is not valid",
            JwtRejection::UnverifiedEmail => "the e-mail address in its JWT is not verified",
            JwtRejection::NoName => "its JWT lacks the claim in jwt_username_claim",
            JwtRejection::Rules => "the access rules in its JWT cannot be used",
        })
    }
}
