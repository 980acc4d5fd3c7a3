//! The claims that say who the client is, and what it may do.

use std::time::SystemTime;

use serde::Deserialize;
use serde_json::{Map, Value};

use super::JwtRejection;
use crate::identity::{GrantedPermissions, Identity};
use crate::pattern::AclSubject;
use crate::token_rules::AclClaimRules;

/// The claims of a token that a node uses, in addition to those that are validated.
#[derive(Deserialize)]
pub(super) struct JwtClaims {
    pub exp: Option<f64>,
    acl: Option<Value>,
    #[serde(default)]
    is_superuser: Value,
    #[serde(flatten)]
    others: Map<String, Value>,
}

impl JwtClaims {
    /// Returns the identity for the client with this identifier. The name of the user is in `username_claim`, which the
    /// token must have. By default it is the claim `username`, or else `sub`, and a token without both gives no name.
    pub fn identity(
        self,
        client_id: &str,
        username_claim: Option<&str>,
        ends_at: Option<SystemTime>,
    ) -> Result<Identity, JwtRejection> {
        if self.name("clientid")?.is_some_and(|expected| expected != client_id) {
            return Err(JwtRejection::ClientId);
        }
        let username = self.username(username_claim)?;
        let subject = AclSubject { username: username.as_deref(), client_id, conditional: &[] };
        let rules =
            self.acl.map(|acl| AclClaimRules::parse(acl, subject).ok_or(JwtRejection::Rules)).transpose()?;
        let grant = GrantedPermissions { ends_at, is_superuser: self.is_superuser == true, rules };
        Ok(Identity::with_grant(username.map(Into::into), grant))
    }

    /// Returns the name of the user, as [`JwtClaims::identity`] finds it.
    pub fn username(&self, username_claim: Option<&str>) -> Result<Option<String>, JwtRejection> {
        // Anybody can enter the address of another person. Some issuers write the boolean as a string.
        if username_claim == Some("email")
            && self.others.get("email_verified").is_some_and(|it| it == false || it == "false")
        {
            return Err(JwtRejection::UnverifiedEmail);
        }
        let username = match username_claim {
            // A client without a name would escape the rules for its user.
            Some(claim) => Some(self.name(claim)?.ok_or(JwtRejection::NoName)?),
            None => self.name("username")?.or(self.name("sub")?),
        };
        if username.as_ref().is_some_and(|name| name.is_empty() || name.contains(char::is_control)) {
            return Err(JwtRejection::Claims);
        }
        Ok(username)
    }

    /// Returns the groups in a claim, which has one or a list. Dots in its name lead into objects, as in `realm_access.roles`.
    pub fn groups(&self, claim: &str) -> ClaimedGroups {
        let nested = || {
            let (first, rest) = claim.split_once('.')?;
            rest.split('.').try_fold(self.others.get(first)?, |value, key| value.get(key))
        };
        let Some(value) = self.others.get(claim).or_else(nested) else {
            let is_elsewhere =
                self.others.get("_claim_names").is_some_and(|names| names.get(claim).is_some());
            return if is_elsewhere || self.others.contains_key("hasgroups") {
                ClaimedGroups::Overage
            } else {
                ClaimedGroups::Missing
            };
        };
        let values = value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice);
        ClaimedGroups::Listed(values.iter().filter_map(Value::as_str).map(str::to_owned).collect())
    }

    /// Returns the name in a claim. A whole number counts as its digits.
    fn name(&self, claim: &str) -> Result<Option<String>, JwtRejection> {
        match self.others.get(claim) {
            None | Some(Value::Null) => Ok(None),
            Some(Value::String(name)) => Ok(Some(name.clone())),
            // Other numbers are rounded, so that two users could get one name.
            Some(Value::Number(number)) if !number.is_f64() => Ok(Some(number.to_string())),
            Some(_) => Err(JwtRejection::Claims),
        }
    }
}

/// The groups of a person, as an identity provider sends them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ClaimedGroups {
    /// These groups have arrived.
    Listed(Vec<String>),
    /// The header or the claim is not there.
    Missing,
    /// The provider has left the groups out because they are too many, as Microsoft Entra does.
    Overage,
}

impl ClaimedGroups {
    /// Returns the groups that have arrived.
    pub fn into_list(self) -> Vec<String> {
        if let ClaimedGroups::Listed(groups) = self { groups } else { Vec::new() }
    }
}

impl std::fmt::Display for ClaimedGroups {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
ClaimedGroups::Listed(groups) => write!(f, "{groups:?}"),
ClaimedGroups::Missing => f.write_str("none have arrived: check http_role_header or http_jwt_role_claim, and the provider's scopes"),
ClaimedGroups::Overage => f.write_str("the provider has left them out, because they are too many (overage): have it send only the application's groups"),
}
    }
}
