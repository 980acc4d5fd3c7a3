//! The types of `/api/v1/reload`.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The answer to `POST /api/v1/reload`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ReloadedView {
    /// A line for each setting or file that has changed, which says when it applies.
    pub changes: Vec<String>,
    /// Whether one of the changes waits for a restart.
    pub needs_restart: bool,
}

/// The changes of a reload, or the mistakes because of which nothing has changed.
pub type ReloadAnswer = Result<ReloadedView, Vec<String>>;
