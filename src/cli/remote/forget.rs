//! `rumormq forget`: ends the wait for a node that will not come back.

use std::collections::BTreeSet;
use std::time::Duration;

use clap::Args;
use rumormq::admin::ForgetRefused;
use rumormq::admin::view::{ClusterView, ForgetRequest, ForgottenView, MemberState, OverviewView, SitesView};

use super::ask::print;
use super::sites::SITES_API_PATH;
use crate::cli::client::{ApiClient, parse_api_response};
use crate::cli::failure::CommandFailure;

/// The longest time for `--wait`.
const FORGET_WAIT_SECS_MAX: u32 = 3600;

/// Arguments of `rumormq forget`.
#[derive(Debug, Args)]
pub(in crate::cli) struct ForgetNodeArgs {
    /// The member's name, as `rumormq nodes` shows it; the part before or after the @ is enough if it is unique
    #[arg(value_name = "NODE", required_unless_present = "site")]
    member: Option<String>,
    /// Forget all nodes of this other site
    #[arg(long, value_name = "NAME", conflicts_with = "member")]
    site: Option<String>,
    /// Wait up to an hour until the member has stopped and is forgotten; succeed if there is no such member
    #[arg(long, conflicts_with = "site")]
    wait: bool,
    #[command(flatten)]
    client: ApiClient,
}

impl ForgetNodeArgs {
    pub(in crate::cli) fn execute(self) -> Result<(), CommandFailure> {
        let Some(name) = &self.site else {
            let member = self.whole_name(self.member.as_deref().unwrap_or_default())?;
            return if self.wait { self.forget_when_gone(&member) } else { self.forget(&member) };
        };
        let SitesView { sites, .. } = parse_api_response(&self.client.ask(SITES_API_PATH, &[])?)?;
        match sites.iter().find(|site| site.name == *name) {
            Some(site) if site.line.is_none() => site.members.iter().try_for_each(|it| self.forget(it)),
            Some(_) => Err(CommandFailure::Answer(format!("the site {name} is there: have its nodes leave"))),
            None => Err(CommandFailure::Answer(format!(
                "the node knows no other site {name:?}: see `rumormq sites`"
            ))),
        }
    }

    /// Returns the name of the member that a short name stands for. Any other name stays as it is.
    fn whole_name(&self, given: &str) -> Result<String, CommandFailure> {
        if given.contains('@') {
            return Ok(given.to_owned());
        }
        let ClusterView { members, .. } = parse_api_response(&self.client.ask("/api/v1/cluster", &[])?)?;
        let nodes = match given.ends_with(')') {
            true => parse_api_response::<OverviewView>(&self.client.ask("/api/v1/overview", &[])?)?.nodes,
            false => Vec::new(),
        };
        let address = |name: &str| nodes.iter().find(|it| it.name == name)?.address.as_deref();
        let present = members.iter().filter(|it| it.state != MemberState::Left);
        let names = Vec::from_iter(present.map(|it| (it.name.as_str(), address(&it.name))));
        match &Vec::from_iter(members_shown_as(given, &names))[..] {
            [] => Ok(given.to_owned()),
            [name] => Ok((*name).to_owned()),
            names => Err(CommandFailure::Usage(format!(
                "{given} may be {}: give the whole name",
                names.join(" or ")
            ))),
        }
    }

    fn forget_when_gone(&self, member: &str) -> Result<(), CommandFailure> {
        for _ in 0..FORGET_WAIT_SECS_MAX {
            let ClusterView { members, .. } = parse_api_response(&self.client.ask("/api/v1/cluster", &[])?)?;
            let states: Vec<_> = members.iter().filter(|it| it.name == member).map(|it| it.state).collect();
            if states.iter().all(|state| *state == MemberState::Left) {
                return print(&format!("{member} is no member"));
            }
            if !states.iter().any(|state| matches!(state, MemberState::Alive | MemberState::Suspect)) {
                match self.forget(member) {
                    // A node that has announced its stop runs until others have its state.
                    Err(CommandFailure::Answer(text))
                        if text.ends_with(&ForgetRefused::Answers.to_string()) => {}
                    result => result?,
                }
            }
            std::thread::sleep(Duration::from_secs(1));
        }
        Err(CommandFailure::Answer(format!("{member} is still a member: see `rumormq status`")))
    }

    fn forget(&self, member: &str) -> Result<(), CommandFailure> {
        let request = serde_json::to_string(&ForgetRequest { node: member.to_owned() })
            .map_err(|error| CommandFailure::Answer(error.to_string()))?;
        let body = self.client.target.post("/api/v1/forget", &request)?;
        if self.client.json {
            return print(&body);
        }
        let ForgottenView { node, done } = parse_api_response(&body)?;
        let when = if done {
            ""
        } else {
            " as soon as its sessions are taken over, and all other members are there or forgotten, too"
        };
        print(&format!("{node} is forgotten{when}"))
    }
}

/// Returns the members, given with their addresses, that a display may show as `given`: by one part of the name, or like the console
/// as `PART (OTHER_PART)` or `PART (ADDRESS)`.
fn members_shown_as<'a>(given: &str, members: &[(&'a str, Option<&str>)]) -> BTreeSet<&'a str> {
    let (label, detail) = match given.strip_suffix(')').and_then(|it| it.split_once(" (")) {
        Some((label, detail)) => (label, Some(detail)),
        None => (given, None),
    };
    let is_meant = |(name, address): &&(&str, Option<&str>)| {
        let is_part = |part: &str| name.split('@').any(|it| it == part);
        is_part(label) && detail.is_none_or(|it| is_part(it) || *address == Some(it))
    };
    members.iter().filter(is_meant).map(|(name, _)| *name).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_member_is_found_by_each_form_of_its_name() {
        let members = [
            ("n414f9004@r3", None),
            ("n00000001@pi", Some("192.0.2.1:7883")),
            ("n00000002@pi", None),
            ("a@h", None),
        ];
        for (given, expected) in [
            ("r3", &["n414f9004@r3"][..]),
            ("n414f9004", &["n414f9004@r3"]),
            ("a", &["a@h"]),
            ("pi", &["n00000001@pi", "n00000002@pi"]),
            ("pi (192.0.2.1:7883)", &["n00000001@pi"]),
            ("pi (n00000002)", &["n00000002@pi"]),
            ("r", &[]),
        ] {
            assert_eq!(Vec::from_iter(members_shown_as(given, &members)), expected, "{given}");
        }
    }
}
