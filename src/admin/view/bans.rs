//! Bans.

use rumormq_access::bans::{Ban, BanTarget};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// `GET /api/v1/bans`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct BansPage {
    /// Sorted by kind, and then by client identifier, user name or address.
    pub bans: Vec<BanView>,
    /// The `cursor` for the next page; null on the last page.
    pub next: Option<String>,
}

/// A ban. It has one of `client`, `user` and `address`; the others are null.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct BanView {
    /// The client identifier that is banned.
    pub client: Option<String>,
    /// The user name that is banned.
    pub user: Option<String>,
    /// The network that is banned.
    pub address: Option<String>,
    /// The reason, if one was given.
    pub reason: Option<String>,
    /// When it began, in milliseconds since 1970.
    pub since_ms: u64,
    /// When it ends, in milliseconds since 1970; null if it stays until it is lifted.
    pub until_ms: Option<u64>,
}

/// The body of `POST /api/v1/bans`. One of `client`, `user` and `address` is needed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct BanRequest {
    /// Ban the client with this identifier.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub client: Option<String>,
    /// Ban all clients of this user.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub user: Option<String>,
    /// Ban all clients with this address, or with an address in this network, such as 10.0.0.0/8.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub address: Option<String>,
    /// How long the ban lasts, in seconds; by default until it is lifted.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub seconds: Option<u64>,
    /// The reason, for operators. At most 256 bytes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
}

/// `DELETE /api/v1/bans`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct UnbannedView {
    /// The ban that was lifted: `client/ID`, `user/NAME` or `address/NETWORK`.
    pub unbanned: String,
}

impl BanView {
    /// Returns the view of a ban.
    pub fn of(target: &BanTarget, ban: &Ban) -> BanView {
        let Ban { reason, since_ms, until_ms } = ban.clone();
        let view = BanView { reason, since_ms, until_ms, ..BanView::default() };
        match target {
            BanTarget::Client(id) => BanView { client: Some(id.to_string()), ..view },
            BanTarget::User(name) => BanView { user: Some(name.to_string()), ..view },
            BanTarget::Address(network) => BanView { address: Some(network.to_string()), ..view },
        }
    }
}
