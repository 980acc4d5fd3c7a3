//! `rumormq edges`: lists, adds and revokes the edges of a hub.

use std::path::PathBuf;

use base64::prelude::{BASE64_STANDARD, Engine};
use clap::{Args, Subcommand};
use rumormq::admin::view::{
    AddedEdgeView, Confirmed, EdgeRequest, EdgeState, EdgeView, EdgesView, RevokedEdgeView,
};
use rumormq_machine::clock;
use rumormq_machine::pki::files;

use super::ask::{print, print_to_stderr};
use super::lists::print_unresponsive_nodes;
use super::slow::format_duration_ms;
use crate::cli::client::{ApiClient, parse_api_response, percent_encoded, serialize_api_response};
use crate::cli::failure::CommandFailure;
use crate::cli::table::{TextTable, terminal_width};

pub(in crate::cli) const EDGES_API_PATH: &str = "/api/v1/edges";

/// Arguments of `rumormq edges`.
#[derive(Debug, Args)]
#[command(args_conflicts_with_subcommands = true)]
pub(in crate::cli) struct EdgesArgs {
    #[command(subcommand)]
    action: Option<EdgesSubcommand>,
    /// List only the edges that are not connected, or that need an operator
    #[arg(long)]
    away: bool,
    #[command(flatten)]
    client: ApiClient,
}

#[derive(Debug, Subcommand)]
enum EdgesSubcommand {
    /// Add an edge, and print the enrolment token for its edge node
    Add(AddEdgeArgs),
    /// Revoke an edge's secret, disconnect the edge and delete its session
    Revoke(RevokeEdgeArgs),
}

#[derive(Debug, Args)]
struct AddEdgeArgs {
    /// The name of the edge, which becomes a level of its topics
    name: String,
    /// The name of the grant that defines the edge's topics and limits
    #[arg(long, value_name = "NAME")]
    grant: String,
    /// An address at which the edge node reaches the hub, such as wss://hub.example.org or mqtts://hub.example.org; may be
    /// repeated
    #[arg(long, value_name = "URL", required = true, value_delimiter = ',')]
    address: Vec<String>,
    /// The CA certificates that verify the hub's certificate, instead of the edge node's system certificates
    #[arg(long, value_name = "FILE")]
    ca_file: Option<PathBuf>,
    /// Make a new enrolment token for an existing edge, and lock out its current edge node; its backlog is kept
    #[arg(long)]
    replace: bool,
    #[command(flatten)]
    client: ApiClient,
}

#[derive(Debug, Args)]
struct RevokeEdgeArgs {
    /// The name of the edge
    name: String,
    #[command(flatten)]
    client: ApiClient,
}

impl EdgesArgs {
    pub(in crate::cli) fn execute(self) -> Result<(), CommandFailure> {
        match self.action {
            Some(EdgesSubcommand::Add(add)) => add.execute(),
            Some(EdgesSubcommand::Revoke(RevokeEdgeArgs { name, client })) => {
                let body =
                    client.target.delete(&format!("{EDGES_API_PATH}/{}", percent_encoded(&name)), &[])?;
                client
                    .report(&body, |edge: RevokedEdgeView| format!("{} is revoked", edge.name.escape_debug()))
            }
            None => self.list(),
        }
    }

    fn list(&self) -> Result<(), CommandFailure> {
        let mut view: EdgesView = parse_api_response(&self.client.ask(EDGES_API_PATH, &[])?)?;
        let (all, connected) =
            (view.edges.len(), view.edges.iter().filter(|it| it.state == EdgeState::Connected).count());
        view.edges.retain(|edge| !self.away || edge.state != EdgeState::Connected || edge.fault.is_some());
        if self.client.json {
            return print(&serialize_api_response(&view)?);
        }
        match all {
            0 => print("there is no edge")?,
            _ => print(&format!(
                "{}\n{connected} of {all} connected",
                table(view.edges).within(terminal_width())
            ))?,
        }
        print_unresponsive_nodes(&view.missing);
        Ok(())
    }
}

impl AddEdgeArgs {
    fn execute(self) -> Result<(), CommandFailure> {
        let authorities = self.ca_file.as_ref().map(|path| files::certificates(path, "ca_file")).transpose();
        let authorities = authorities.map_err(|error| CommandFailure::Usage(error.to_string()))?;
        let authorities = authorities.iter().flatten().map(|it| BASE64_STANDARD.encode(it)).collect();
        let AddEdgeArgs { name, grant, address: addresses, replace, client, .. } = self;
        let body = client.target.post(
            EDGES_API_PATH,
            &serialize_api_response(&EdgeRequest { name, grant, addresses, authorities, replace })?,
        )?;
        if client.json {
            return print(&body);
        }
        let Confirmed { change: AddedEdgeView { name, token }, missing } = parse_api_response(&body)?;
        print(&token)?;
        print_to_stderr(&format!(
            "{name} is added: start its edge node with this enrolment token as --edge-token-file"
        ));
        print_unresponsive_nodes(&missing);
        Ok(())
    }
}

fn table(edges: Vec<EdgeView>) -> TextTable {
    let mut table = TextTable::new(&[
        "EDGE",
        "GRANT",
        "STATE",
        "FOR",
        "NODE",
        "VERSION",
        "WAITS UP",
        "WAITS DOWN",
        "FAULT",
    ]);
    for edge in edges {
        let state = match edge.state {
            EdgeState::New => "new",
            EdgeState::Connected => "connected",
            EdgeState::Away => "away",
        };
        let cells = [
            Some(edge.name),
            Some(edge.grant),
            Some(state.to_owned()),
            edge.since_ms.map(|since| format_duration_ms(clock::cluster_ms().saturating_sub(since))),
            edge.node,
            edge.version,
            edge.waiting_up.map(|count| count.to_string()),
            Some(edge.waiting_down.to_string()),
            edge.fault,
        ];
        table.push(cells.map(|cell| cell.unwrap_or_else(|| "-".to_owned())).into());
    }
    table
}
