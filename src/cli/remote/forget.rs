//! `rumormq forget`: ends the wait for a node that will not come back.

use clap::Args;

use super::ask::print;
use crate::admin::view::{ForgetRequest, ForgottenView};
use crate::cli::client::{ApiClient, parse};
use crate::cli::failure::Failure;

/// Arguments of `rumormq forget`.
#[derive(Debug, Args)]
pub(in crate::cli) struct Forget {
    /// The member's name, as `rumormq nodes` shows it
    #[arg(value_name = "NODE")]
    member: String,
    #[command(flatten)]
    client: ApiClient,
}

impl Forget {
    pub(in crate::cli) fn execute(self) -> Result<(), Failure> {
        let request = serde_json::to_string(&ForgetRequest { node: self.member })
            .map_err(|error| Failure::Answer(error.to_string()))?;
        let body = self.client.target.post("/api/v1/forget", &request)?;
        if self.client.json {
            return print(&body);
        }
        let ForgottenView { node, done } = parse(&body)?;
        let when = if done {
            ""
        } else {
            " as soon as its sessions are taken over, and all other members are there or forgotten, too; \
             say it again if the node that you have asked restarts before"
        };
        print(&format!("{node} is forgotten{when}"))
    }
}
