//! Single sign-on: operators whose names and groups come from a trusted proxy or from a JWT.

use std::fmt;
use std::net::IpAddr;
use std::str::FromStr;

use ipnet::IpNet;

use super::{OperatorRights, Operators, Role};
use crate::jwt::{ClaimedGroups, JwtCheck};

/// The word that grants payloads, in place of a role.
const PAYLOAD_ACCESS_KEYWORD: &str = "payloads";

/// The attributes of a distinguished name, such as `CN=Ops,DC=example`.
const DISTINGUISHED_NAME_ATTRIBUTES: [&str; 8] = ["cn", "ou", "dc", "o", "c", "l", "st", "uid"];

/// The settings of single sign-on.
#[derive(Clone, Default)]
pub struct SingleSignOnConfig {
    /// The networks of the proxies whose headers count.
    pub proxies: Vec<IpNet>,
    /// The header with the name of the operator, or with its JWT.
    pub operator_header: Option<String>,
    /// The header with the operator's groups.
    pub role_header: Option<String>,
    /// The character between the groups in that header. Without one, both `,` and `|` separate.
    pub role_separator: Option<char>,
    /// The check of JWTs, if any are accepted.
    pub jwt: Option<JwtCheck>,
    /// The claim with the operator's groups.
    pub role_claim: Option<String>,
    /// The meaning of groups. If it is empty, the groups are the names of roles.
    pub roles: Vec<RoleMapping>,
}

/// `GROUP=ROLE`: the members of a group at the identity provider have a role, or with `GROUP=payloads` may see payloads.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RoleMapping {
    group: String,
    /// `None` for payloads.
    role: Option<Role>,
}

impl SingleSignOnConfig {
    /// Returns whether the headers of a caller at this address count.
    pub fn trusts(&self, address: IpAddr) -> bool {
        self.proxies.iter().any(|network| network.contains(&address.to_canonical()))
    }

    /// Returns the groups in the lines of the role header. A whole line that has a role of its own is one group.
    pub fn groups_in<'a>(&self, lines: impl Iterator<Item = &'a str>) -> ClaimedGroups {
        let separators = self.role_separator.map_or([',', '|'], |it| [it; 2]);
        let groups = Vec::from_iter(lines.flat_map(|line| {
            let most = if self.roles.iter().any(|it| it.group == line) { 1 } else { usize::MAX };
            line.splitn(most, separators).map(|group| group.trim().to_owned())
        }));
        if groups.is_empty() { ClaimedGroups::Missing } else { ClaimedGroups::Listed(groups) }
    }

    /// Returns the rights of a person who has signed on. If no groups are asked for, these are the rights of the
    /// operator with that name. A removed operator has none, whatever its groups are.
    pub fn rights(
        &self,
        name: &str,
        groups: Option<Vec<String>>,
        operators: &Operators,
    ) -> Option<OperatorRights> {
        let operator = operators.find(name);
        let is_removed = operator.is_none() && operators.has_had(name);
        let Some(groups) = groups.filter(|_| !is_removed) else { return operator.map(|it| it.rights) };
        let granted: Vec<Option<Role>> = match self.roles.is_empty() {
            true => groups.iter().filter_map(|group| parse_role_or_payload_access(group)).collect(),
            false => self.roles.iter().filter(|it| groups.contains(&it.group)).map(|it| it.role).collect(),
        };
        Some(OperatorRights { role: *granted.iter().flatten().max()?, payloads: granted.contains(&None) })
    }
}

/// Returns the role that a word names, or `Some(None)` for payloads.
fn parse_role_or_payload_access(word: &str) -> Option<Option<Role>> {
    Role::named(word).map(Some).or(word.eq_ignore_ascii_case(PAYLOAD_ACCESS_KEYWORD).then_some(None))
}

impl RoleMapping {
    /// Splits a list at its commas, except for those within distinguished names.
    pub fn split_list(text: &str) -> Vec<&str> {
        let is_attribute = |part: &str| {
            part.split_once('=').is_some_and(|(key, _)| {
                DISTINGUISHED_NAME_ATTRIBUTES.iter().any(|it| it.eq_ignore_ascii_case(key.trim()))
            })
        };
        let (mut items, mut start, mut part_start) = (Vec::new(), 0, 0);
        for (at, _) in text.match_indices(',').filter(|(at, _)| !text[..*at].ends_with('\\')) {
            let part = &text[std::mem::replace(&mut part_start, at + 1)..at];
            if !(is_attribute(part) && part.matches('=').count() == 1 && is_attribute(&text[at + 1..])) {
                items.push(&text[std::mem::replace(&mut start, at + 1)..at]);
            }
        }
        items.into_iter().chain([&text[start..]]).map(str::trim).filter(|item| !item.is_empty()).collect()
    }

    /// Returns the name of the group.
    pub fn group(&self) -> &str {
        &self.group
    }
}

impl FromStr for RoleMapping {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<RoleMapping, &'static str> {
        let read = |(group, word): (&str, &str)| {
            Some(RoleMapping {
                group: group.trim().to_owned(),
                role: parse_role_or_payload_access(word.trim())?,
            })
        };
        let mapping = text.rsplit_once('=').and_then(read).filter(|mapping| !mapping.group.is_empty());
        mapping.ok_or("not GROUP=viewer, GROUP=publisher, GROUP=admin or GROUP=payloads")
    }
}

impl fmt::Display for RoleMapping {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}={}", self.group, self.role.map_or(PAYLOAD_ACCESS_KEYWORD, Role::name))
    }
}

impl fmt::Debug for SingleSignOnConfig {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("SignOn").field("proxies", &self.proxies).finish_non_exhaustive()
    }
}
