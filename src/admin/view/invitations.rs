//! Invitations, and changes of the cookie.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::Missing;

/// `GET /api/v1/invitations`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct InvitationsView {
    /// Sorted by identifier. An invitation is listed until a day after its expiry.
    pub invitations: Vec<InvitationView>,
}

/// An invitation, without its secret.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct InvitationView {
    /// Its identifier.
    pub id: String,
    /// Its state.
    pub state: InvitationState,
    /// When it expires, in milliseconds since 1970.
    pub expires_ms: u64,
    /// The number of nodes that it is for.
    pub nodes: usize,
    /// The nodes that have used it.
    pub used_by: Vec<String>,
}

/// The state of an invitation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum InvitationState {
    /// A further node can join with it.
    Open,
    /// All its nodes have joined.
    Used,
    /// Its time is over.
    Expired,
    /// An operator has revoked it, or has changed the cookie.
    Revoked,
}

/// The terms of an invitation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct InvitationRequest {
    /// How long the invitation lasts: at most a year.
    pub seconds: u64,
    /// The number of nodes that may join: at most 1000.
    pub nodes: usize,
    /// The addresses at which they reach members, as `HOST:PORT`. Empty: those that the node knows.
    pub addresses: Vec<String>,
}

impl Default for InvitationRequest {
    fn default() -> Self {
        InvitationRequest { seconds: 3600, nodes: 1, addresses: Vec::new() }
    }
}

/// The body of `POST /api/v1/invitations`.
#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(rename = "InvitationRequest")]
pub struct InvitationTerms {
    /// How long the invitation lasts: at most a year.
    pub seconds: u64,
    /// The number of nodes that may join: at most 1000.
    pub nodes: usize,
    /// The addresses at which they reach members, as `HOST:PORT`. Empty: those that the node knows.
    pub addresses: Vec<String>,
    /// Whether it is for images and autoscaling: members honour it even if an unreachable member may have revoked it.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub image: bool,
}

impl Default for InvitationTerms {
    fn default() -> Self {
        let InvitationRequest { seconds, nodes, addresses } = InvitationRequest::default();
        InvitationTerms { seconds, nodes, addresses, image: false }
    }
}

/// `GET /api/v1/invitations`.
#[derive(Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "InvitationsView")]
pub struct InvitationList {
    /// The invitations.
    #[serde(flatten)]
    pub all: InvitationsView,
    /// The identifiers of those that are for images.
    pub for_images: Vec<String>,
}

/// The answer to `POST /api/v1/invitations`.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct NewInvitationView {
    /// The identifier.
    pub id: String,
    /// The content for `invite_file`. It cannot be shown again.
    pub invitation: String,
    /// The addresses in it.
    pub addresses: Vec<String>,
}

/// `DELETE /api/v1/invitations/{id}`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RevokedInvitationView {
    /// The identifier.
    pub id: String,
}

/// The body of `POST /api/v1/rotate-cookie`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct RotateCookieRequest {
    /// Whether to lock out running nodes that cannot take a new cookie.
    pub force: bool,
}

/// The answer to `POST /api/v1/rotate-cookie`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RotatedCookieView {
    /// The nodes that have the new cookie, sorted.
    pub nodes: Vec<String>,
    /// The members that are locked out until they get an invitation.
    pub missing: Vec<Missing>,
}
