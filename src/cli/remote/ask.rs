//! `rumormq status` and `rumormq nodes`: tables of a node's view of its cluster.

use std::collections::BTreeMap;
use std::io::{self, Write};

use clap::Args;

use super::backlogs::{BACKLOGS_API_PATH, losses};
use super::{sites, topology};
use crate::admin::view::NodeOverview;
use crate::admin::view::SitesView;
use crate::admin::view::{ClusterView, HeadView, LinkKind, MemberState, MemberView, MeshView};
use crate::admin::view::{Finding, OverviewView};
use crate::cli::client::{ApiClient, parse_api_response, serialize_api_response};
use crate::cli::failure::CommandFailure;
use crate::cli::table::escape_controls_on_terminal;
use crate::cli::table::{TextTable, terminal_width};

const CLUSTER_API_PATH: &str = "/api/v1/cluster";

/// Arguments of `rumormq status`.
#[derive(Debug, Args)]
pub(in crate::cli) struct StatusArgs {
    #[command(flatten)]
    client: ApiClient,
}

impl StatusArgs {
    pub(in crate::cli) fn execute(self) -> Result<(), CommandFailure> {
        let body = self.client.ask(CLUSTER_API_PATH, &[])?;
        if self.client.json {
            return print(&body);
        }
        // A node of release a0e3e2a has no such paths.
        let backlogs = self
            .client
            .ask(BACKLOGS_API_PATH, &[("limit", "0")])
            .ok()
            .and_then(|body| parse_api_response(&body).ok());
        let overview: OverviewView = self
            .client
            .ask("/api/v1/overview", &[])
            .ok()
            .and_then(|body| parse_api_response(&body).ok())
            .unwrap_or_default();
        let addresses = overview.nodes.into_iter().filter_map(|it| Some((it.name, it.address?)));
        let addresses = address_table(addresses, terminal_width());
        print(
            &(summary(
                &parse_api_response(&body)?,
                &sites::ask(&self.client),
                backlogs
                    .as_ref()
                    .and_then(losses)
                    .into_iter()
                    .chain(super::sinks::sink_problem_rows(&self.client))
                    .chain(finding_rows(overview.findings))
                    .collect(),
                terminal_width(),
            ) + &addresses),
        )
    }
}

/// Returns the text, the advice and the link of each finding.
fn finding_rows(findings: Vec<Finding>) -> Vec<Vec<String>> {
    let mut rows = Vec::new();
    for Finding { subject, text, advice, help, .. } in findings {
        rows.push(vec![subject.to_uppercase(), text]);
        rows.push(vec![String::new(), advice]);
        if !help.is_empty() {
            rows.push(vec![String::new(), format!("See {help}")]);
        }
    }
    rows
}

/// Arguments of `rumormq nodes`.
#[derive(Debug, Args)]
pub(in crate::cli) struct NodesArgs {
    #[command(flatten)]
    client: ApiClient,
}

impl NodesArgs {
    pub(in crate::cli) fn execute(self) -> Result<(), CommandFailure> {
        let body = self.client.ask(CLUSTER_API_PATH, &[])?;
        // The members are shown even if their links cannot be gathered.
        let mesh: Option<MeshView> =
            self.client.ask("/api/v1/mesh", &[]).ok().and_then(|body| parse_api_response(&body).ok());
        if self.client.json {
            let mut all: serde_json::Map<_, _> = parse_api_response(&body)?;
            all.insert("mesh".to_owned(), serde_json::json!(mesh));
            return print(&serialize_api_response(&all)?);
        }
        let (cluster, width): (ClusterView, _) = (parse_api_response(&body)?, terminal_width());
        let members = members(&cluster.members, &sites::ask(&self.client), mesh.as_ref()).within(width);
        let rest =
            mesh.map(|it| topology::links(&it, width) + &address_table(it.addresses.into_iter(), width));
        print(&format!("{members}{}", rest.unwrap_or_default()))
    }
}

pub(in crate::cli) fn print(text: &str) -> Result<(), CommandFailure> {
    let text = escape_controls_on_terminal(text.strip_suffix('\n').unwrap_or(text));
    match writeln!(io::stdout().lock(), "{text}") {
        // The reader has seen enough, as in `rumormq routes | head`.
        Err(error) if error.kind() == io::ErrorKind::BrokenPipe => Ok(()),
        result => result.map_err(|error| CommandFailure::System("cannot print", error)),
    }
}

/// Writes a line to standard error. Errors are ignored, because the line may have no reader.
pub(in crate::cli) fn print_to_stderr(line: &str) {
    let _ = writeln!(io::stderr(), "{line}");
}

fn summary(
    cluster: &ClusterView,
    sites: &SitesView,
    troubles: Vec<Vec<String>>,
    width: Option<usize>,
) -> String {
    let mut states: BTreeMap<MemberState, usize> = BTreeMap::new();
    for member in &cluster.members {
        *states.entry(member.state).or_default() += 1;
    }
    let states: Vec<String> =
        states.iter().map(|(state, count)| format!("{count} {}", state_name(*state))).collect();
    let behind: Vec<&str> = cluster
        .members
        .iter()
        .filter(|member| member.sets.values().any(|set| set.lag_ops > 0))
        .map(|member| member.name.as_str())
        .collect();
    let is_away = |state: &MemberState| matches!(state, MemberState::Dead | MemberState::Stopped);
    let away = cluster.members.iter().any(|member| is_away(&member.state));
    let converged = match (cluster.converged, behind.is_empty()) {
        (true, _) if away => "yes, members missing".to_owned(),
        (true, _) => "yes".to_owned(),
        (false, true) => "no".to_owned(),
        (false, false) => format!("no, behind {}", behind.join(", ")),
    };
    let mut table = TextTable::new(&["node", &cluster.node]);
    table.push(vec!["members".to_owned(), states.join(", ")]);
    table.push(vec!["converged".to_owned(), converged]);
    let is_alone =
        cluster.members.iter().all(|it| it.name == cluster.node || remote_site_of(it, sites).is_some());
    sites::site_status_rows(sites, is_alone).into_iter().chain(troubles).for_each(|row| table.push(row));
    let lines = if sites.sites.is_empty() {
        String::new()
    } else {
        format!("{}\n", sites::table(sites).within(width))
    };
    format!(
        "{}\n{lines}{}\n{MEMBER_TABLE_LEGEND}",
        table.within(width),
        members(&cluster.members, sites, None).within(width)
    )
}

/// Returns a table with the addresses of the nodes whose names do not have them, or nothing.
fn address_table(nodes: impl Iterator<Item = (String, String)>, width: Option<usize>) -> String {
    let mut rows =
        nodes.filter(|(name, address)| NodeOverview::address_adds_to_name(name, address)).peekable();
    if rows.peek().is_none() {
        return String::new();
    }
    let mut table = TextTable::new(&["ADDRESS", "OF"]);
    rows.for_each(|(name, address)| table.push(vec![address, name]));
    format!("\n{}", table.within(width))
}

/// The meaning of the columns in the table of members.
const MEMBER_TABLE_LEGEND: &str = "\
LINK     how this node reaches it: direct, via another node, or none
ROUTES   topic filters that its clients subscribe to
APPLIED  the last change of its routes that this node has; HEAD is the newest
         one that it has made, LAG how many are missing and for how long
";

/// Returns the site of a member, if that is another one.
fn remote_site_of<'a>(member: &MemberView, sites: &'a SitesView) -> Option<&'a str> {
    sites.sites.iter().find(|site| site.members.contains(&member.name)).map(|site| site.name.as_str())
}

/// Returns the table of members. With `mesh`, it has their paths.
fn members(members: &[MemberView], sites: &SitesView, mesh: Option<&MeshView>) -> TextTable {
    let mut headings = vec!["NAME", "STATE", "LINK", "RTT MS", "ROUTES", "APPLIED", "HEAD", "LAG"];
    headings.extend(mesh.map(|_| "PATH"));
    let mut table = TextTable::new(&headings);
    for member in members {
        let link = match (&member.via, member.link) {
            _ if let Some(site) = remote_site_of(member, sites) => format!("site {site}"),
            (Some(via), _) => format!("via {via}"),
            (None, LinkKind::Own) => "self".to_owned(),
            (None, LinkKind::Direct) => "direct".to_owned(),
            (None, LinkKind::Relayed) => "relayed".to_owned(),
            (None, LinkKind::None) => "none".to_owned(),
        };
        let unknown = || "-".to_owned();
        let set = &member.routes_set;
        let seq = |head: &Option<HeadView>| head.as_ref().map_or_else(unknown, |head| head.seq.to_string());
        let lag = match set.lag_ops {
            0 => unknown(),
            ops => format!("{ops} ops, {:.1} s", set.lag_seconds),
        };
        let path = mesh.and_then(|it| it.paths.iter().find(|path| path.to == member.name));
        let path = path.filter(|_| member.state < MemberState::Dead);
        let mut row = vec![
            member.name.clone(),
            state_name(member.state).to_owned(),
            link,
            member.rtt_ms.or(path.map(|it| it.rtt_ms)).map_or_else(unknown, |rtt| format!("{rtt:.1}")),
            member.routes.to_string(),
            seq(&set.applied),
            seq(&set.head),
            lag,
        ];
        row.extend(mesh.map(|_| path.map_or_else(unknown, topology::describe)));
        table.push(row);
    }
    table
}

pub(in crate::cli) fn state_name(state: MemberState) -> &'static str {
    match state {
        MemberState::Alive => "alive",
        MemberState::Suspect => "suspect",
        MemberState::Dead => "dead",
        MemberState::Stopped => "stopped",
        MemberState::Left => "left",
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::admin::fake::cluster;

    #[test]
    fn a_cluster_is_summed_up() {
        assert_eq!(
            summary(&cluster(), &SitesView::default(), vec![], Some(80)),
            "node       node1@h\n\
             members    1 alive, 1 suspect, 1 dead\n\
             converged  no, behind node2@h\n\
             \n\
             NAME     STATE    LINK         RTT MS  ROUTES  APPLIED  HEAD  LAG\n\
             node1@h  alive    self         -       3       3        3     -\n\
             node2@h  suspect  via node3@h  0.8     1200    4        9     5 ops, 1.2 s\n\
             node4@h  dead     none         -       0       -        -     -\n"
                .to_owned()
                + "\n"
                + MEMBER_TABLE_LEGEND
        );
        assert!(MEMBER_TABLE_LEGEND.lines().all(|line| line.len() <= 80), "it fits the usual terminal");
    }

    #[test]
    fn findings_have_their_links_unless_the_node_sends_none() {
        let findings = serde_json::json!([
            {"critical": true, "subject": "backlogs", "text": "t", "advice": "a", "help": "page#disk"},
            {"critical": false, "subject": "work", "text": "t", "advice": "a"},
        ]);
        let rows = finding_rows(serde_json::from_value(findings).unwrap());
        let lines: Vec<String> = rows.iter().map(|row| row.join("|")).collect();
        assert_eq!(lines, ["BACKLOGS|t", "|a", "|See page#disk", "WORK|t", "|a"]);
    }
}
