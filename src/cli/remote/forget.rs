//! `rumormq forget`: ends the wait for a node that will not come back.

use clap::Args;

use super::ask::print;
use super::sites::SITES;
use crate::admin::view::SitesView;
use crate::admin::view::{ForgetRequest, ForgottenView};
use crate::cli::client::{ApiClient, parse};
use crate::cli::failure::Failure;

/// Arguments of `rumormq forget`.
#[derive(Debug, Args)]
pub(in crate::cli) struct Forget {
    /// The member's name, as `rumormq nodes` shows it
    #[arg(value_name = "NODE", required_unless_present = "site")]
    member: Option<String>,
    /// Forget all nodes of this other site
    #[arg(long, value_name = "NAME", conflicts_with = "member")]
    site: Option<String>,
    #[command(flatten)]
    client: ApiClient,
}

impl Forget {
    pub(in crate::cli) fn execute(self) -> Result<(), Failure> {
        let Some(name) = &self.site else { return self.member.iter().try_for_each(|it| self.forget(it)) };
        let SitesView { sites, .. } = parse(&self.client.ask(SITES, &[])?)?;
        match sites.iter().find(|site| site.name == *name) {
            Some(site) if site.line.is_none() => site.members.iter().try_for_each(|it| self.forget(it)),
            Some(_) => Err(Failure::Answer(format!("the site {name} is there: have its nodes leave"))),
            None => {
                Err(Failure::Answer(format!("the node knows no other site {name:?}: see `rumormq sites`")))
            }
        }
    }

    fn forget(&self, member: &str) -> Result<(), Failure> {
        let request = serde_json::to_string(&ForgetRequest { node: member.to_owned() })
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
