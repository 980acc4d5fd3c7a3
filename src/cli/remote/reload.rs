//! `rumormq reload`: has a node read its settings and files again.

use std::time::Duration;

use clap::Args;
use rumormq::admin::view::ReloadedView;

use super::ask::print;
use crate::cli::client::{ApiClient, parse_api_response};
use crate::cli::failure::CommandFailure;

/// The longest wait for the answer. A file with millions of users takes many seconds.
const RELOAD_RESPONSE_TIMEOUT: Duration = Duration::from_secs(60);

/// Arguments of `rumormq reload`.
#[derive(Debug, Args)]
pub(in crate::cli) struct ReloadArgs {
    #[command(flatten)]
    client: ApiClient,
}

impl ReloadArgs {
    pub(in crate::cli) fn execute(self) -> Result<(), CommandFailure> {
        let body =
            self.client.target.post_with_extra_timeout("/api/v1/reload", "{}", RELOAD_RESPONSE_TIMEOUT)?;
        if self.client.json {
            return print(&body);
        }
        let ReloadedView { mut changes, .. } = parse_api_response(&body)?;
        changes.push("The node has read its settings and files again".to_owned());
        print(&changes.join("\n"))
    }
}
