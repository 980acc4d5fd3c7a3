//! The token that enrols a box: one line with all that the box needs to find and to verify its hub. This module is pure.

use std::fmt;
use std::net::IpAddr;

use base64::prelude::{BASE64_URL_SAFE_NO_PAD, Engine};
use hyper::Uri;
use rumormq_access::edge::EdgeTopics;
use rumormq_access::token_text::{self, TokenTextError, new_secret};
use rumormq_mqtt::topic::check_name;
use serde::{Deserialize, Serialize};
use tokio_rustls::rustls::RootCertStore;

const EDGE_TOKEN_PREFIX: &str = "rumormq-edge-1.";
/// The most addresses and authorities.
const HUB_ADDRESSES_MAX: usize = 16;
const HUB_CA_CERTIFICATES_MAX: usize = 16;

/// The content of a token from `rumormq edges add`.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct EdgeToken {
    pub(crate) name: String,
    pub(crate) addresses: Vec<HubAddress>,
    /// The certificates that verify the hub, in Base64. Without any, those of the box's system do.
    authorities: Vec<String>,
    pub(crate) secret: String,
    /// The first grant, by which the box collects messages until it reaches the hub.
    pub(crate) topics: EdgeTopics,
}

/// An address of a hub, such as `wss://hub.example.org`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct HubAddress {
    pub(super) url: Uri,
    pub(super) port: u16,
    pub(super) has_tls: bool,
    pub(super) is_web_socket: bool,
}

impl EdgeToken {
    /// Makes a token with a new secret. `authorities` are certificates in DER.
    pub(crate) fn new(
        name: &str,
        addresses: &[String],
        authorities: &[impl AsRef<[u8]>],
        topics: EdgeTopics,
    ) -> Result<EdgeToken, String> {
        let token = EdgeToken {
            name: name.to_owned(),
            addresses: addresses.iter().cloned().map(HubAddress::try_from).collect::<Result<_, _>>()?,
            authorities: authorities.iter().map(|it| BASE64_URL_SAFE_NO_PAD.encode(it)).collect(),
            secret: new_secret()?,
            topics,
        };
        token.check().map(|()| token)
    }

    /// Reads a token. Spaces and line ends within it do not count.
    ///
    /// # Errors
    /// The text is not a whole token.
    pub fn parse(text: &str) -> Result<EdgeToken, String> {
        EdgeToken::from_json(&token_text::decode(EDGE_TOKEN_PREFIX, text).map_err(|error| match error {
            TokenTextError::OtherKind => {
                "it is not an enrolment token from `rumormq edges add` of this release"
            }
            TokenTextError::Damaged => "the enrolment token is truncated or changed: copy it again",
        })?)
    }

    pub(super) fn from_json(json: &[u8]) -> Result<EdgeToken, String> {
        let token: EdgeToken = serde_json::from_slice(json)
            .map_err(|_| "the enrolment token has no valid content: make a new one")?;
        token.check().map(|()| token)
    }

    pub(crate) fn to_text(&self) -> String {
        let content = serde_json::to_vec(self).expect("texts are JSON");
        token_text::encode(EDGE_TOKEN_PREFIX, &content)
    }

    /// Returns the authorities in the token, if it has any.
    pub(super) fn authorities(&self) -> Result<Option<RootCertStore>, String> {
        let mut roots = RootCertStore::empty();
        for authority in &self.authorities {
            let added =
                BASE64_URL_SAFE_NO_PAD.decode(authority).ok().and_then(|it| roots.add(it.into()).ok());
            added.ok_or("a certificate for the hub cannot be read")?;
        }
        Ok(Some(roots).filter(|roots| !roots.is_empty()))
    }

    fn check(&self) -> Result<(), String> {
        check_name(&self.name)?;
        if !(1..=HUB_ADDRESSES_MAX).contains(&self.addresses.len())
            || self.authorities.len() > HUB_CA_CERTIFICATES_MAX
        {
            return Err(format!(
                "an enrolment token has 1 to {HUB_ADDRESSES_MAX} addresses, and up to {HUB_CA_CERTIFICATES_MAX} certificates"
            ));
        }
        if self.secret.len() > 256 {
            return Err("the secret of the enrolment token is too long".to_owned());
        }
        self.authorities()?;
        self.topics.check()
    }
}

impl fmt::Debug for EdgeToken {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("EdgeToken").field("name", &self.name).finish_non_exhaustive()
    }
}

impl HubAddress {
    /// Returns the name or the IP address, without brackets.
    pub(super) fn host(&self) -> &str {
        self.url.host().unwrap_or_default().trim_matches(['[', ']'])
    }
}

impl TryFrom<String> for HubAddress {
    type Error = String;

    fn try_from(text: String) -> Result<HubAddress, String> {
        let invalid = || {
            format!(
                "{text:?} is not an address such as wss://hub.example.org or mqtts://hub.example.org:8883"
            )
        };
        let (scheme, rest) = text.split_once("://").ok_or_else(invalid)?;
        let scheme = scheme.to_ascii_lowercase();
        let (usual, has_tls, is_web_socket) = match &*scheme {
            "wss" => (443, true, true),
            "mqtts" => (8883, true, false),
            "ws" => (80, false, true),
            "mqtt" => (1883, false, false),
            _ => return Err(invalid()),
        };
        let url: Uri = format!("{scheme}://{rest}").parse().map_err(|_| invalid())?;
        let (host, port) = (url.host().unwrap_or_default(), url.port_u16());
        // Anything else in the authority is a user, or a port that is none.
        let whole = port.map_or_else(|| host.to_owned(), |port| format!("{host}:{port}"));
        if host.is_empty() || port == Some(0) || url.authority().is_none_or(|it| it.as_str() != whole) {
            return Err(invalid());
        }
        let address = HubAddress { url, port: port.unwrap_or(usual), has_tls, is_web_socket };
        let is_loopback = address.host().eq_ignore_ascii_case("localhost")
            || address.host().parse().is_ok_and(|ip: IpAddr| ip.is_loopback());
        match has_tls || is_loopback {
            true => Ok(address),
            false => {
                Err(format!("{text:?} would show the edge node's secret to the network: write {scheme}s://"))
            }
        }
    }
}

impl From<HubAddress> for String {
    fn from(address: HubAddress) -> String {
        address.url.to_string()
    }
}
