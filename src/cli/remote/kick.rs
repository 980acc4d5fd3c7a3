//! `rumormq kick`: disconnects a client.

use clap::Args;
use rumormq::admin::view::KickedView;

use super::ask::print;
use super::lists::print_unresponsive_nodes;
use crate::cli::client::{ApiClient, RequestNodeScope, parse_api_response, percent_encoded};
use crate::cli::failure::CommandFailure;

/// Arguments of `rumormq kick`.
#[derive(Debug, Args)]
pub(in crate::cli) struct KickArgs {
    /// The client identifier
    #[arg(value_name = "ID")]
    id: String,
    /// Only disconnect the client, and keep its session
    #[arg(long)]
    keep_session: bool,
    /// Where to look for the client
    #[arg(long, value_enum, default_value = "cluster")]
    scope: RequestNodeScope,
    #[command(flatten)]
    client: ApiClient,
}

impl KickArgs {
    pub(in crate::cli) fn execute(self) -> Result<(), CommandFailure> {
        let path = format!("/api/v1/clients/{}", percent_encoded(&self.id));
        let session = if self.keep_session { "keep" } else { "end" };
        let parameters = [("scope", self.scope.name()), ("session", session)];
        let body = self.client.target.delete(&path, &parameters)?;
        if self.client.json {
            return print(&body);
        }
        let KickedView { nodes, missing, .. } = parse_api_response(&body)?;
        let what = if self.keep_session { "is disconnected from" } else { "and its session are gone from" };
        print(&format!("{} {what} {}", self.id.escape_debug(), nodes.join(", ")))?;
        print_unresponsive_nodes(&missing);
        Ok(())
    }
}
