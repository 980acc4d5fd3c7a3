//! Changes that all nodes get.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::Missing;

/// A change of users or bans. It is in force on all nodes that are not `missing`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "Confirmed{T}")]
pub struct Confirmed<T> {
    /// The change.
    #[serde(flatten)]
    pub change: T,
    /// Nodes that have not confirmed the change, with the reasons. They get it as soon as they can be reached.
    pub missing: Vec<Missing>,
}
