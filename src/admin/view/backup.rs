//! Backups over the HTTP API.

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde::{Deserialize, Deserializer, Serialize, Serializer, de};

/// The body of `POST /api/v1/backup`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct BackupRequest {
    /// The list to back up.
    pub list: BackupList,
    /// `next` of the page before.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cursor: Option<String>,
}

/// The lists of a backup.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum BackupList {
    /// The retained messages, which all nodes have.
    #[default]
    Retained,
    /// The users that were added while the nodes run, and the bans. All nodes have them.
    Access,
    /// The sessions of the node that is asked.
    Sessions,
}

/// A page of a backup. `POST /api/v1/restore` takes it back as it is.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct BackupPage {
    /// The retained messages.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub retained: Vec<RetainedBackup>,
    /// The users and bans, and the cluster's configuration.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub access: Vec<AccessBackup>,
    /// The sessions.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub sessions: Vec<SessionBackup>,
    /// The messages that these sessions have.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub messages: Vec<Encoded>,
    /// The cursor of the next page, if there is one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next: Option<String>,
}

/// A retained message in a backup.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RetainedBackup {
    /// The topic.
    pub topic: String,
    /// The message.
    pub message: Encoded,
}

/// A user or a ban in a backup.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct AccessBackup {
    /// `user/` and the name, `ban/` and the target, or `config/` and the revision of the cluster's configuration.
    pub key: String,
    /// The verifiers of the user's passwords, the reason of the ban and its end, or the revision, in JSON.
    pub value: String,
}

/// A session in a backup.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SessionBackup {
    /// The client identifier.
    pub client: String,
    /// The subscriptions, and the state of the client's messages.
    pub session: Encoded,
}

/// Bytes that are written in Base64.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Encoded(pub Vec<u8>);

impl Serialize for Encoded {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        to.serialize_str(&BASE64_STANDARD.encode(&self.0))
    }
}

impl<'de> Deserialize<'de> for Encoded {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        from.deserialize_str(Base64Visitor)
    }
}

/// Decodes without a copy of the text, which may have hundreds of megabytes.
struct Base64Visitor;

impl de::Visitor<'_> for Base64Visitor {
    type Value = Encoded;

    fn expecting(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("a string in Base64")
    }

    fn visit_str<E: de::Error>(self, text: &str) -> Result<Encoded, E> {
        BASE64_STANDARD.decode(text).map(Encoded).map_err(E::custom)
    }
}

impl JsonSchema for Encoded {
    fn inline_schema() -> bool {
        true
    }

    fn schema_name() -> std::borrow::Cow<'static, str> {
        "Encoded".into()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        String::json_schema(generator)
    }
}

/// The entries of a page that were taken back, and those that were left out.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RestoredView {
    /// Sessions that were created.
    pub sessions: usize,
    /// Sessions of clients that have one already. These were left alone.
    pub sessions_kept: usize,
    /// Messages that are retained now.
    pub retained: usize,
    /// Retained messages that have expired, or whose topic has one already.
    pub retained_kept: usize,
    /// Users and bans that were added.
    pub access: usize,
    /// Users and bans that exist already, or have ended.
    pub access_kept: usize,
    /// Messages that are left out, because they are larger than any packet. The node's log has their topics.
    #[serde(default)]
    pub too_large: usize,
}

/// The answer to `POST /api/v1/restore`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct ImportedView {
    /// The numbers of entries.
    #[serde(flatten)]
    pub restored: RestoredView,
    /// The number of sessions that are left out because their clients have other sessions by now. The rest of
    /// `sessions_kept` are those of the backup themselves.
    pub sessions_replaced: Option<usize>,
}
