//! `rumormq status` and `rumormq nodes`: tables of a node's view of its cluster.

use std::collections::BTreeMap;
use std::io::{self, Write};

use clap::Args;
use rumormq::admin::view::{
    ClusterState, ClusterView, ConvergenceView, Finding, HeadView, LinkKind, MemberState, MemberView,
    MeshView, OverviewView, SitesView, address_adds_to_name,
};

use super::backlogs::{BACKLOGS_API_PATH, losses};
use super::{sites, topology};
use crate::cli::client::{ApiClient, parse_api_response, serialize_api_response};
use crate::cli::failure::CommandFailure;
use crate::cli::table::{TextTable, escape_controls_on_terminal, terminal_width};

const CLUSTER_API_PATH: &str = "/api/v1/cluster";
/// How often `status --check` asks again for the answers of other nodes.
const CHECK_REPEATS_MAX: usize = 3;
/// The most lags that `status` lists below the state.
const SHOWN_LAGS_MAX: usize = 4;

/// Arguments of `rumormq status`.
#[derive(Debug, Args)]
pub(in crate::cli) struct StatusArgs {
    /// Exit with 0 only if the cluster is converged, with 3 if it is catching up, and with 4 if it is partitioned
    #[arg(long)]
    check: bool,
    #[command(flatten)]
    client: ApiClient,
}

impl StatusArgs {
    pub(in crate::cli) fn execute(self) -> Result<(), CommandFailure> {
        let body = self.client.ask(CLUSTER_API_PATH, &[])?;
        let (mut overview, failure) = match self.overview() {
            Ok(overview) => (overview, None),
            Err(failure) => (OverviewView::default(), Some(failure)),
        };
        let convergence = overview.convergence.take();
        if self.client.json {
            let mut all: serde_json::Map<_, _> = parse_api_response(&body)?;
            all.insert("convergence".to_owned(), serde_json::json!(convergence));
            print(&serialize_api_response(&all)?)?;
        } else {
            print(&self.tables(&parse_api_response(&body)?, convergence.as_ref(), overview))?;
        }
        match failure.map(|it| unknown_state(&it.to_string())) {
            Some(failure) if self.check => return Err(failure),
            Some(failure) => print_to_stderr(&failure.to_string()),
            None if self.check => return check_converged(convergence.as_ref()),
            None => {}
        }
        Ok(())
    }

    /// Returns the overview. A check asks again while only late answers keep it from passing, as they do on a lossy network.
    fn overview(&self) -> Result<OverviewView, CommandFailure> {
        let ask = |parameters| self.client.ask("/api/v1/overview", parameters);
        let is_unconfirmed =
            |it: &ConvergenceView| it.state == ClusterState::Converged && !it.unanswered.is_empty();
        let mut repeats = if self.check { CHECK_REPEATS_MAX } else { 0 };
        loop {
            // On a full link, the node waits longer for the others than this command waits for the node.
            let body = ask(&[]).or_else(|_| ask(&[("wait_ms", "0")]))?;
            let overview: OverviewView = parse_api_response(&body)?;
            if repeats == 0 || !overview.convergence.as_ref().is_some_and(is_unconfirmed) {
                return Ok(overview);
            }
            repeats -= 1;
        }
    }

    fn tables(
        &self,
        cluster: &ClusterView,
        convergence: Option<&ConvergenceView>,
        overview: OverviewView,
    ) -> String {
        let backlogs = self
            .client
            .ask(BACKLOGS_API_PATH, &[("limit", "0")])
            .ok()
            .and_then(|body| parse_api_response(&body).ok());
        let troubles = backlogs
            .as_ref()
            .and_then(losses)
            .into_iter()
            .chain(super::sinks::sink_problem_rows(&self.client))
            .chain(finding_rows(overview.findings));
        let addresses = overview.nodes.into_iter().filter_map(|it| Some((it.name, it.address?)));
        summary(cluster, convergence, &sites::ask(&self.client), troubles.collect(), terminal_width())
            + &address_table(addresses, terminal_width())
    }
}

fn unknown_state(reason: &str) -> CommandFailure {
    CommandFailure::Answer(format!("the cluster's state is not known: {reason}"))
}

/// Fails unless the cluster is known to be converged.
fn check_converged(convergence: Option<&ConvergenceView>) -> Result<(), CommandFailure> {
    let known = convergence.ok_or_else(|| unknown_state("the node does not report it"))?;
    match known.state {
        ClusterState::Converged if known.unanswered.is_empty() => Ok(()),
        ClusterState::Converged => {
            Err(unknown_state(&format!("not confirmed by {}", known.unanswered.join(", "))))
        }
        ClusterState::CatchingUp => Err(CommandFailure::CatchingUp),
        ClusterState::Partitioned => Err(CommandFailure::Partitioned),
    }
}

/// Returns the rows with the state of the cluster, the lags after the first, and the last convergence.
fn convergence_rows(known: &ConvergenceView) -> Vec<Vec<String>> {
    let row = |title: &str, text: String| vec![title.to_owned(), text];
    let mut rows = vec![row("state", known.text.clone())];
    // The text of a cluster that is catching up has the first lag.
    let lags = known.lags.iter().skip(usize::from(known.state == ClusterState::CatchingUp));
    rows.extend(lags.clone().take(SHOWN_LAGS_MAX).map(|lag| row("", lag.to_string())));
    rows.extend((lags.len() > SHOWN_LAGS_MAX).then(|| row("", "and more: see --json".to_owned())));
    rows.extend(known.recent.first().map(|it| row("last time", it.to_string())));
    rows
}

/// Returns the text, the advice and the link of each finding.
fn finding_rows(findings: Vec<Finding>) -> Vec<Vec<String>> {
    let mut rows = Vec::new();
    for Finding { subject, text, advice, help, .. } in findings {
        rows.push(vec![subject.to_uppercase(), text]);
        rows.push(vec![String::new(), advice]);
        rows.push(vec![String::new(), format!("See {help}")]);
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
    convergence: Option<&ConvergenceView>,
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
    let has = |state| cluster.members.iter().any(|member| member.state == state);
    // The state is missing if the request for the overview has failed.
    let is_converged = convergence
        .map_or(cluster.converged && !has(MemberState::Dead), |it| it.state == ClusterState::Converged);
    let behind = cluster.members.iter().filter(|member| member.sets.values().any(|set| set.lag_ops > 0));
    let behind = Vec::from_iter(behind.map(|member| member.name.as_str()));
    let converged = match is_converged {
        true if has(MemberState::Stopped) => "yes, members missing".to_owned(),
        true => "yes".to_owned(),
        false if behind.is_empty() => "no".to_owned(),
        false => format!("no, behind {}", behind.join(", ")),
    };
    let mut table = TextTable::new(&["node", &cluster.node]);
    table.push(vec!["members".to_owned(), states.join(", ")]);
    table.push(vec!["converged".to_owned(), converged]);
    convergence.into_iter().flat_map(convergence_rows).for_each(|row| table.push(row));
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
    let mut rows = nodes.filter(|(name, address)| address_adds_to_name(name, address)).peekable();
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

    /// Returns a cluster with this node, one that is behind and relayed, and one that is dead.
    fn cluster() -> ClusterView {
        let set = |applied: u64, head: u64| {
            let [applied, head] =
                [applied, head].map(|seq| (seq > 0).then(|| serde_json::json!({"seq": seq, "hash": ""})));
            serde_json::from_value(
                serde_json::json!({"applied": applied, "head": head, "lag_ops": 0, "lag_seconds": 0}),
            )
            .unwrap()
        };
        let member = |name: &str, state, link, routes, routes_set| MemberView {
            name: name.to_owned(),
            incarnation: 7,
            state,
            link,
            via: None,
            rtt_ms: None,
            routes,
            sets: Default::default(),
            routes_set,
            copy: None,
        };
        let mut relayed = member("node2@h", MemberState::Suspect, LinkKind::Relayed, 1200, set(4, 9));
        (relayed.via, relayed.rtt_ms) = (Some("node3@h".to_owned()), Some(0.75));
        (relayed.routes_set.lag_ops, relayed.routes_set.lag_seconds) = (5, 1.25);
        let own = member("node1@h", MemberState::Alive, LinkKind::Own, 3, set(3, 3));
        let mut members =
            vec![own, relayed, member("node4@h", MemberState::Dead, LinkKind::None, 0, set(0, 0))];
        members.iter_mut().for_each(|it| it.sets = [("routes".to_owned(), it.routes_set.clone())].into());
        ClusterView { node: "node1@h".to_owned(), incarnation: 7, converged: false, members }
    }

    fn catching_up() -> ConvergenceView {
        let lag = |table, changes| serde_json::json!({"node": "a", "origin": "b", "table": table, "changes": changes, "seconds": 3});
        let view = serde_json::json!({
            "state": "catching up", "seconds": 3, "since_ms": 0, "unreachable": [], "stopped": [], "unanswered": [],
            "text": "catching up for 3 s: a lacks 5 changes of b in routes",
            "lags": [lag("routes", 5), lag("retained", 1)],
            "recent": [{"cause": "heal", "ended_ms": 0, "seconds": 30, "partitioned_seconds": 80}],
        });
        serde_json::from_value(view).unwrap()
    }

    #[test]
    fn the_check_passes_only_if_all_nodes_know_the_cluster_as_converged() {
        let code =
            |view: Option<ConvergenceView>| check_converged(view.as_ref()).err().map(|it| it.exit_code());
        let with = |state, unanswered: &[&str]| {
            let mut view = ConvergenceView::default();
            (view.state, view.unanswered) = (state, unanswered.iter().map(ToString::to_string).collect());
            Some(view)
        };
        assert_eq!(code(with(ClusterState::Converged, &[])), None);
        assert_eq!(code(with(ClusterState::Converged, &["b"])), Some(1.into()));
        assert_eq!(code(None), Some(1.into()));
        assert_eq!(code(with(ClusterState::CatchingUp, &["b"])), Some(3.into()));
        assert_eq!(code(with(ClusterState::Partitioned, &[])), Some(4.into()));
    }

    #[test]
    fn a_cluster_is_summed_up() {
        assert_eq!(
            summary(&cluster(), Some(&catching_up()), &SitesView::default(), vec![], Some(80)),
            "node       node1@h\n\
             members    1 alive, 1 suspect, 1 dead\n\
             converged  no, behind node2@h\n\
             state      catching up for 3 s: a lacks 5 changes of b in routes\n           \
                        a lacks 1 change of b in retained\n\
             last time  converged 30.0 s after the heal of a partition of 80 s\n\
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
    fn findings_have_their_links() {
        let findings = serde_json::json!([
            {"critical": true, "subject": "backlogs", "text": "t", "advice": "a", "help": "page#disk"},
        ]);
        let rows = finding_rows(serde_json::from_value(findings).unwrap());
        let lines: Vec<String> = rows.iter().map(|row| row.join("|")).collect();
        assert_eq!(lines, ["BACKLOGS|t", "|a", "|See page#disk"]);
    }
}
