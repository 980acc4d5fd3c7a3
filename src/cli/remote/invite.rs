//! `rumormq invite` and `rumormq rotate-cookie`: let nodes into a cluster, and lock them out.

use std::time::Duration;

use clap::{Args, Subcommand};
use rumormq::admin::view::{
    Confirmed, InvitationList, InvitationState, InvitationTerms, InvitationsView, Missing, NewInvitationView,
    RevokedInvitationView, RotateCookieRequest, RotatedCookieView,
};
use rumormq::config::HostPort;
use rumormq_machine::clock;
use rumormq_machine::unit::Unit;

use super::ask::{print, print_to_stderr};
use super::ban::parse_ban_duration;
use super::slow::format_duration_ms;
use crate::cli::client::{ApiClient, parse_api_response, percent_encoded, serialize_api_response};
use crate::cli::failure::CommandFailure;
use crate::cli::table::{TextTable, terminal_width};

const INVITATIONS_API_PATH: &str = "/api/v1/invitations";
/// The longest time for all steps to a new cookie.
const COOKIE_ROTATION_TIMEOUT: Duration = Duration::from_secs(60);

/// Arguments of `rumormq invite`.
#[derive(Debug, Args)]
#[command(args_conflicts_with_subcommands = true)]
pub(in crate::cli) struct InviteArgs {
    #[command(subcommand)]
    action: Option<InviteSubcommand>,
    /// How long the invitation is valid
    #[arg(long = "for", value_name = "TIME", default_value = "1h", default_value_if("image", "true", "30d"), value_parser = parse_ban_duration)]
    lifetime: Duration,
    /// The number of nodes that may join with it
    #[arg(long, value_name = "N", default_value_t = 1, default_value_if("image", "true", "100"))]
    nodes: usize,
    /// For images and autoscaling: honoured even while a member is unreachable, so a revocation there counts only when it
    /// is back. The defaults become 100 nodes and 30d
    #[arg(long)]
    image: bool,
    /// An address at which new nodes reach a member, instead of the addresses that the node knows; may be repeated
    #[arg(long, value_name = "HOST[:PORT]", value_delimiter = ',', value_parser = HostPort::of_node)]
    address: Vec<HostPort>,
    #[command(flatten)]
    client: ApiClient,
}

#[derive(Debug, Subcommand)]
enum InviteSubcommand {
    /// List the invitations, and the nodes that have used them
    List(ApiClient),
    /// Revoke an invitation, so that no more nodes can join with it
    Revoke {
        /// The identifier of the invitation
        id: String,
        #[command(flatten)]
        client: ApiClient,
    },
}

/// Arguments of `rumormq rotate-cookie`.
#[derive(Debug, Args)]
pub(in crate::cli) struct RotateCookieArgs {
    /// Also lock out running nodes that cannot take a new cookie, such as those with --cookie-file
    #[arg(long)]
    force: bool,
    #[command(flatten)]
    client: ApiClient,
}

impl InviteArgs {
    pub(in crate::cli) fn execute(self) -> Result<(), CommandFailure> {
        match &self.action {
            None => self.invite(),
            Some(InviteSubcommand::List(client)) => list(client),
            Some(InviteSubcommand::Revoke { id, client }) => {
                let body =
                    client.target.delete(&format!("{INVITATIONS_API_PATH}/{}", percent_encoded(id)), &[])?;
                client.report(&body, |it: RevokedInvitationView| format!("invitation {} is revoked", it.id))
            }
        }
    }

    fn invite(&self) -> Result<(), CommandFailure> {
        let (seconds, nodes) = (self.lifetime.as_secs(), self.nodes);
        let addresses = self.address.iter().map(ToString::to_string).collect();
        let body = self.client.target.post(
            INVITATIONS_API_PATH,
            &serialize_api_response(&InvitationTerms { seconds, nodes, addresses, image: self.image })?,
        )?;
        if self.client.json {
            return print(&body);
        }
        let Confirmed { change: NewInvitationView { id, invitation, addresses }, .. } =
            parse_api_response(&body)?;
        print(&invitation)?;
        print_to_stderr(&format!(
            "invitation {id} lets {} join within {}, at {}\non a new machine: rumormq run --invite-file FILE",
            format_node_count(nodes),
            Unit::Millis.show(seconds * 1000),
            addresses.join(", ")
        ));
        if self.image {
            print_to_stderr(
                "members honour it during a partition, even if the other side has revoked it or used it up: keep the image as secret as the cookie",
            );
        }
        Ok(())
    }
}

fn list(client: &ApiClient) -> Result<(), CommandFailure> {
    let body = client.ask(INVITATIONS_API_PATH, &[])?;
    if client.json {
        return print(&body);
    }
    let InvitationList { all: InvitationsView { invitations }, for_images } = parse_api_response(&body)?;
    if invitations.is_empty() {
        return print("there is no invitation");
    }
    let mut table = TextTable::new(&["INVITATION", "STATE", "EXPIRES IN", "USED", "BY"]);
    for it in invitations {
        let left =
            (it.state == InvitationState::Open).then(|| it.expires_ms.saturating_sub(clock::cluster_ms()));
        let form = if for_images.contains(&it.id) { " (image)" } else { "" };
        table.push(vec![
            it.id,
            format!("{:?}{form}", it.state).to_lowercase(),
            left.map_or("-".to_owned(), format_duration_ms),
            format!("{} of {}", it.used_by.len(), it.nodes),
            it.used_by.join(", "),
        ]);
    }
    print(&table.within(terminal_width()).to_string())
}

impl RotateCookieArgs {
    pub(in crate::cli) fn execute(self) -> Result<(), CommandFailure> {
        let request = serialize_api_response(&RotateCookieRequest { force: self.force })?;
        let body = self.client.target.post_with_extra_timeout(
            "/api/v1/rotate-cookie",
            &request,
            COOKIE_ROTATION_TIMEOUT,
        )?;
        if self.client.json {
            return print(&body);
        }
        let RotatedCookieView { nodes, missing } = parse_api_response(&body)?;
        print(&format!(
            "the cookie is changed on {}, and all invitations are revoked",
            format_node_count(nodes.len())
        ))?;
        for Missing { node, reason } in &missing {
            print(&format!("{node} is locked out: {reason}"))?;
        }
        if !missing.is_empty() {
            print_to_stderr(
                "to bring a node back with its data, restart it with a new invitation as --invite-file",
            );
        }
        Ok(())
    }
}

fn format_node_count(count: usize) -> String {
    format!("{count} node{}", if count == 1 { "" } else { "s" })
}
