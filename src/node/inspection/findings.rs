//! Says what is wrong with a cluster, and what to do about it. This module is pure.

mod losses;
mod members;

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use rumormq_gossip::NodeName;
use rumormq_network::setup::SiteName;
use rumormq_network::status::ForwardStallReason;
use rumormq_wire::TrafficPurpose;

use super::overview::ComparedSettings;
use super::queues;
use super::troubleshooting::{self as guide, TroubleshootingEntry};
use crate::admin::view::{
    DeclinedView, Difference, Finding, LinkKind, MemberState, NodeOverview, NodeReport, OverviewView,
    TrafficView, WorkView,
};
use crate::broker::{ClusterConfigRevision, UnrevokedEdge};
use crate::node::members::names::{NAMES_PER_SENTENCE_MAX, join_names};

/// The age from which messages between live nodes are late, in seconds.
pub(super) const INTER_NODE_LAG_WARNING_SECS: f64 = 5.0;

/// The answering node's facts about the members, beyond their reports.
#[derive(Default)]
pub(super) struct MemberFacts {
    /// The reason why the answering node still waits for its cluster.
    pub awaited_cluster: Option<String>,
    /// The members of the previous release.
    pub old: BTreeSet<NodeName>,
    /// The stopped members for which nothing waits.
    pub idle: BTreeSet<NodeName>,
    pub unknown: Vec<rumormq_storage::backlog::UnknownLoss>,
}

/// Returns one sentence about the cluster.
pub(super) fn summary(view: &OverviewView) -> String {
    let running = || view.nodes.iter().filter(|node| node.state != MemberState::Stopped);
    let unheard = running().filter(|node| node.report.is_none()).count();
    let stopped = match view.nodes.len() - running().count() {
        0 => String::new(),
        count => format!(" Nothing waits for {}.", format_count_with_noun(count as u64, "stopped node")),
    };
    match (view.findings.first(), running().count()) {
        (Some(worst), _) => worst.text.clone(),
        (None, _) if unheard > 0 => {
            format!("Waiting for the answer of {}.", format_count_with_noun(unheard as u64, "node"))
        }
        (None, 1) => format!("All is well: the node runs, and nothing is lost.{stopped}"),
        (None, nodes) => {
            format!("All is well: {nodes} nodes reach each other, and nothing is lost.{stopped}")
        }
    }
}

/// Returns the findings, the worst first. `revisions` has the one in force, and those that have lost. `secrets`
/// describes the secrets that the one in force has written out. `apart` has the nodes of each site that reach each other
/// only through another one.
pub(super) fn collect_health_findings(
    view: &OverviewView,
    revisions: &[Arc<ClusterConfigRevision>],
    secrets: &[String],
    apart: &BTreeMap<SiteName, BTreeSet<NodeName>>,
    members: &MemberFacts,
) -> Vec<Finding> {
    let mut found = HealthFindings { view, all: Vec::new() };
    for (site, nodes) in apart {
        let nodes = join_names(nodes.iter().map(NodeName::as_str)).unwrap_or_default();
        let text = format!("{nodes} are in the site {site}, and reach each other only through another site.");
        let advice = "No message passes between them. If they are in different locations, give each location its own --site; otherwise check their network.";
        found.add(true, guide::SITE_PARTITIONED, text, advice);
    }
    found.conflicts();
    found.add_stall_findings();
    found.add_path_findings();
    found.add_network_findings();
    if let Some(why) = members.awaited_cluster.as_ref().filter(|_| view.stranded) {
        found.add_awaited_cluster(why);
    }
    found.members(&members.idle);
    found.add_convergence_findings();
    found.add_clock_findings();
    found.add_admission_findings();
    found.add_access_denial_findings();
    found.add_loss_findings(&members.unknown);
    found.add_drop_findings();
    found.add_backlog_findings();
    found.add_replica_findings();
    found.add_session_move_findings();
    found.add_sink_and_bridge_findings();
    found.add_queue_findings();
    found.add_config_findings(revisions);
    if let Some(secret) = secrets.first() {
        let advice = format!("All nodes and backups store it. Remove it, and apply the file again: {secret}");
        found.add(false, guide::SECRET, "The cluster's configuration has a secret.".to_owned(), &advice);
    }
    if let Some(old) = join_names(members.old.iter().map(NodeName::as_str)) {
        let advice = "Finish it soon. Until then, stop only one node at a time, and use no new settings.";
        found.add(
            false,
            guide::UPGRADE,
            format!("An upgrade is under way. Still on the previous release: {old}."),
            advice,
        );
    }
    found.all.sort_by_key(|finding| !finding.critical);
    found.all
}

/// Adds a finding for each kind of fault that edges have, behind the other critical ones.
pub(super) fn add_edge_findings(findings: &mut Vec<Finding>, edges: &[UnrevokedEdge]) {
    for fault in edges.iter().filter_map(|edge| edge.fault).collect::<BTreeSet<_>>() {
        let names = join_names(edges.iter().filter(|edge| edge.fault == Some(fault)).map(|edge| &*edge.name));
        let advice = "See `rumormq edges`. Each edge node needs its own enrolment token, and each edge needs a [[grant]].";
        let text = format!("The edge {} needs an operator: {fault}.", names.unwrap_or_default());
        let at = findings.partition_point(|finding| finding.critical);
        findings.insert(at, guide::EDGE_FAULT.finding(true, text, advice));
    }
}

/// Returns the settings that differ between the nodes of a site.
pub(super) fn settings_differing_in_site<'a>(
    nodes: impl Iterator<Item = (&'a NodeOverview, &'a ComparedSettings)>,
) -> Vec<Difference> {
    let mut all: BTreeMap<(&str, &str), BTreeMap<&str, Vec<&str>>> = BTreeMap::new();
    for (node, settings) in nodes {
        for (setting, value) in settings {
            all.entry((&node.site, setting)).or_default().entry(value).or_default().push(&node.name);
        }
    }
    let difference = |((_, setting), values): ((&str, &str), BTreeMap<&str, Vec<&str>>)| {
        let mut values: Vec<(String, Vec<String>)> = values
            .into_iter()
            .map(|(value, nodes)| (value.to_owned(), nodes.into_iter().map(str::to_owned).collect()))
            .collect();
        values.sort_by_key(|(_, nodes)| Reverse(nodes.len()));
        Difference { setting: setting.to_owned(), values }
    };
    all.into_iter().filter(|(_, values)| values.len() > 1).map(difference).collect()
}

struct HealthFindings<'a> {
    view: &'a OverviewView,
    all: Vec<Finding>,
}

impl<'a> HealthFindings<'a> {
    fn add(&mut self, critical: bool, entry: TroubleshootingEntry, text: String, advice: &str) {
        self.all.push(entry.finding(critical, text, advice));
    }

    fn reports(&self) -> impl Iterator<Item = &'a NodeReport> + use<'a> {
        self.view.nodes.iter().filter_map(|node| node.report.as_ref())
    }

    /// Returns the sum of a number over all nodes, and the names of those that have any, unless it is 0.
    fn sum(&self, number: impl Fn(&NodeReport) -> u64) -> Option<(u64, String)> {
        let nodes = join_names(self.reports().filter(|it| number(it) > 0).map(|it| &*it.stats.node))?;
        Some((self.reports().map(number).fold(0, u64::saturating_add), nodes))
    }

    fn add_path_findings(&mut self) {
        let nodes: BTreeMap<&str, &NodeOverview> = self.view.nodes.iter().map(|it| (&*it.name, it)).collect();
        let live = |name: &str| nodes.get(name).copied().filter(|it| it.state < MemberState::Dead);
        let (mut from, mut to) = (BTreeSet::new(), BTreeSet::new());
        for (node, report) in self.view.nodes.iter().filter_map(|node| Some((node, node.report.as_ref()?))) {
            for member in report.without_path.iter().filter_map(|name| live(name)) {
                from.insert(&*node.name);
                to.insert(&*member.name);
            }
        }
        let (Some(from), Some(to)) = (join_names(from.into_iter()), join_names(to.into_iter())) else {
            return;
        };
        let advice = "Messages wait, and sessions cannot move. `rumormq nodes` shows the links: check that the firewalls let TCP \
            reach the cluster ports, and that each node advertises an address that its neighbours reach.";
        self.add(true, guide::NO_PATH, format!("Alive, but without a path from {from}: {to}."), advice);
    }

    fn add_stall_findings(&mut self) {
        for stall in
            [ForwardStallReason::Blocked, ForwardStallReason::Unconfirmed, ForwardStallReason::LongMessage]
        {
            let has_cause = |cause: &String| cause == stall.label();
            let Some((_, from)) = self.sum(|it| it.stalled.values().any(has_cause).into()) else { continue };
            let stalled = self.reports().flat_map(|it| &it.stalled).filter(|(_, cause)| has_cause(cause));
            let to = join_names(stalled.map(|(to, _)| &**to).collect::<BTreeSet<_>>().into_iter())
                .unwrap_or_default();
            let (entry, state, advice) = match stall {
                ForwardStallReason::Blocked => (
                    guide::STUCK,
                    "are stuck: the link opens, but large packets seem to be lost",
                    "The network must carry packets of 1,280 bytes: test it with `ping -M do -s 1252`, and check tunnels and firewalls.",
                ),
                ForwardStallReason::Unconfirmed => (
                    guide::STUCK,
                    "do not advance",
                    "`rumormq nodes` shows the path: check its links, and the log and the disk of the receiving node.",
                ),
                ForwardStallReason::LongMessage => (
                    guide::BOTTLENECK,
                    "wait behind a long message, which fills the link",
                    "Send large payloads in parts, or on a faster network.",
                ),
            };
            self.add(
                stall == ForwardStallReason::Blocked,
                entry,
                format!("Messages from {from} to {to} {state}."),
                advice,
            );
        }
    }

    fn add_network_findings(&mut self) {
        let all: Vec<_> =
            self.reports().filter_map(|it| Some((&*it.stats.node, it.bottleneck.as_ref()?))).collect();
        let Some((from, worst)) = all.iter().max_by_key(|(_, it)| it.delay_ms) else { return };
        let mut rates = TrafficPurpose::ALL.map(|purpose| {
            let each = all.iter().filter_map(|(_, it)| it.bytes_per_second.get(purpose.label()).copied());
            (purpose, each.fold(0, u64::saturating_add))
        });
        rates.sort_by_key(|(_, rate)| Reverse(*rate));
        let total = rates.iter().map(|(_, rate)| *rate).fold(0, u64::saturating_add);
        let shares = rates.iter().filter_map(|(purpose, rate)| {
            let percent = rate.saturating_mul(100) / total.max(1);
            (percent > 0).then(|| format!(", {percent} % for {}", purpose.label()))
        });
        let remedy = match rates[0].0 {
            TrafficPurpose::Messages => {
                "Publish less, or connect subscribers to the node of their publishers."
            }
            TrafficPurpose::Replicas => {
                "Use fewer persistent sessions, or keep replicas off the slow network: give the nodes of each LAN their own --site."
            }
            TrafficPurpose::Repair => "Change subscriptions and retained messages less often.",
            TrafficPurpose::Queries => {
                "Close the console, and postpone exports, traces and reads of histories."
            }
            TrafficPurpose::Membership => {
                "Look for other traffic on the network, and for nodes that keep reconnecting."
            }
        };
        let (nodes, seconds) = (
            join_names(all.iter().map(|(node, _)| *node)).unwrap_or_default(),
            worst.delay_ms as f64 / 1000.0,
        );
        let text =
            format!("The network is the bottleneck: queues add {seconds:.1} s from {from} to {}.", worst.to);
        let advice = format!(
            "Sent by {nodes}: {} a second{}. {remedy}",
            format_count_with_noun(total, "byte"),
            String::from_iter(shares)
        );
        self.add(false, guide::BOTTLENECK, text, &advice);
    }

    fn add_admission_findings(&mut self) {
        let limits: BTreeSet<&String> = self.reports().filter_map(|it| it.refusing.as_ref()).collect();
        for limit in limits {
            let nodes = self.sum(|it| (it.refusing.as_ref() == Some(limit)).into()).unwrap_or_default().1;
            let advice = format!("Add a node, or raise {limit}.");
            self.add(true, guide::CLIENTS_REFUSED, format!("New clients are refused on {nodes}."), &advice);
        }
    }

    /// Finds access rules that let nothing pass. Single denials are what rules are for.
    fn add_access_denial_findings(&mut self) {
        let denies_all = |span: usize| {
            let sum = |count: fn(&TrafficView) -> u64| {
                self.reports().filter_map(|it| it.traffic.get(span)).map(count).fold(0, u64::saturating_add)
            };
            let denied_publishes = sum(|it| it.dropped.get("denied").copied().unwrap_or(0));
            sum(|it| it.delivered) == 0
                && (sum(|it| it.denied) > 0 || denied_publishes >= sum(|it| it.received).max(1))
        };
        if denies_all(0) || denies_all(1) {
            let advice =
                "The log names each client, topic and rule: correct the access rules, or the clients.";
            self.add(
                false,
                guide::ALL_DENIED,
                "Access rules deny clients, and no message is delivered.".to_owned(),
                advice,
            );
        }
    }

    fn add_backlog_findings(&mut self) {
        if let Some((_, nodes)) = self.sum(|it| it.lacks_disk.into()) {
            let advice = "Publishes for persistent sessions are refused there: free disk space, or check the disk and the log.";
            self.add(true, guide::DISK, format!("The disk is full, fails or hangs on {nodes}."), advice);
        }
        if let Some((_, nodes)) = self.sum(|it| (it.budget_used > 0.8).into()) {
            let advice = "Messages are dropped or refused when it is full: see `rumormq backlogs`, and raise backlog_disk or backlog_memory.";
            self.add(
                true,
                guide::BACKLOG,
                format!("The budget for backlogs is nearly used up on {nodes}."),
                advice,
            );
        }
        if self.all.iter().any(|finding| matches!(&*finding.subject, "paths" | "network")) {
            return;
        }
        let late = |it: &NodeReport| {
            it.stats
                .peers
                .iter()
                .filter(|peer| {
                    peer.state < MemberState::Dead
                        && peer.link != LinkKind::None
                        && peer.oldest_seconds > INTER_NODE_LAG_WARNING_SECS
                })
                .map(|peer| peer.unacked)
                .reduce(|sum, unacked| sum + unacked)
        };
        if let Some((waiting, nodes)) = self.sum(|it| late(it).unwrap_or(0)) {
            let text = format!(
                "Messages are late: {} from {nodes} still to be delivered.",
                format_count_with_noun(waiting, "message")
            );
            self.add(false, guide::BACKLOG, text, "No action is needed while the number falls.");
        }
    }

    fn add_replica_findings(&mut self) {
        for report in self.reports() {
            for DeclinedView { node, receiver, messages } in &report.declined {
                let (messages, receiver) = (
                    format_count_with_noun(*messages, "message"),
                    receiver.as_deref().unwrap_or("another node"),
                );
                let advice = format!(
                    "They are lost if that node is lost: raise backlog_disk or backlog_memory on {}, which holds its replica, or see `rumormq backlogs`.",
                    report.stats.node
                );
                self.add(
                    false,
                    guide::NO_REPLICA,
                    format!("No replica of {messages} for {receiver} on {node}."),
                    &advice,
                );
            }
        }
    }

    fn add_session_move_findings(&mut self) {
        for report in self.reports() {
            for WorkView { kind, done, left, seconds_left } in &report.work {
                let wait = "Wait until this is done before you stop a node.";
                let nothing = "No action is needed while it makes progress.";
                let (does, advice) = match kind.as_str() {
                    "copy" => ("replicates", wait),
                    "takeover" => ("takes over", wait),
                    "catch_up" => ("fetches messages for", nothing),
                    _ => ("hands over", nothing),
                };
                let all = done.saturating_add(*left);
                let (sessions, percent) =
                    (format_count_with_noun(all, "session"), done.saturating_mul(100) / all.max(1));
                let time = seconds_left.map(|it| format!(", about {it} s left")).unwrap_or_default();
                let text = format!("{} {does} {sessions}: {percent} % done{time}.", report.stats.node);
                self.add(false, guide::SESSIONS_MOVING, text, advice);
            }
        }
    }

    fn add_queue_findings(&mut self) {
        for (name, queue) in queues::sum(self.reports().flat_map(|it| &it.queues)) {
            if let Some(worker) = &queue.blocked_worker {
                let text = format!(
                    "The worker {worker:?} has missed its Keep Alive during a job of the queue {name}, so that job is done again."
                );
                self.add(false, guide::QUEUE_STUCK, text, "Unless its network has failed, do the work outside the MQTT client's thread, or raise the Keep Alive.");
            }
            match (queue.stuck_ms.map(|ms| format_count_with_noun(ms / 60_000, "minute")), queue.stuck_worker)
            {
                (Some(time), Some(worker)) => {
                    let text = format!(
                        "The queue {name} has been stuck for {time}: the worker {worker:?} does not acknowledge a job."
                    );
                    let advice = "Restart or kick the worker, so that its jobs go to other workers. Set the queue's ack_wait above your longest job.";
                    self.add(false, guide::QUEUE_STUCK, text, advice);
                }
                (Some(time), None) => {
                    let advice = format!(
                        "Start a worker that subscribes to $jobs/{name}/#, or restart one that is older than the queue. If it has workers, see `rumormq queues --peek {name}`."
                    );
                    self.add(
                        false,
                        guide::QUEUE_STUCK,
                        format!("The queue {name} has jobs, and no progress for {time}."),
                        &advice,
                    );
                }
                (None, _) => {}
            }
            if queue.denied > 0 {
                let text = format!(
                    "The queue {name} has {} that no idle worker may read.",
                    format_count_with_noun(queue.denied, "job")
                );
                self.add(false, guide::QUEUE_STUCK, text, &format!("See the topics with `rumormq queues --peek {name}`, and start a worker that may read them."));
            }
            if queue.dead_letters > 0 {
                let text = format!(
                    "The queue {name} has {}.",
                    format_count_with_noun(queue.dead_letters, "dead letter")
                );
                self.add(
                    false,
                    guide::QUEUE_DEAD_LETTERS,
                    text,
                    &format!("See `rumormq queues --show {name}`, then retry or discard them."),
                );
            }
        }
    }

    fn add_sink_and_bridge_findings(&mut self) {
        let sinks: BTreeSet<&str> = self.reports().flat_map(|it| &it.sinks).map(|sink| &*sink.name).collect();
        for name in sinks {
            let parts = || {
                self.view
                    .nodes
                    .iter()
                    .filter_map(|node| node.report.as_ref()?.sinks.iter().find(|sink| sink.name == name))
            };
            let (waiting, dead) =
                (parts().map(|sink| sink.waiting).sum(), parts().map(|sink| sink.dead_letters).sum());
            if let Some(error) =
                parts().filter(|sink| !sink.failing.is_empty()).find_map(|sink| sink.last_error.as_ref())
            {
                let advice = format!("The rows are written when this is fixed: {}", error.text);
                self.add(
                    false,
                    guide::SINK_FAILS,
                    format!(
                        "The sink {name} fails, with {} waiting.",
                        format_count_with_noun(waiting, "row")
                    ),
                    &advice,
                );
            }
            if dead > 0 {
                self.add(
                    false,
                    guide::SINK_DEAD_LETTERS,
                    format!("The sink {name} has {}.", format_count_with_noun(dead, "dead letter")),
                    "Fix the table or the SQL rule, and retry them; or discard them.",
                );
            }
        }
        for report in self.reports() {
            for (bridge, _) in report.bridges.iter().filter(|(_, is_up)| !**is_up) {
                let advice = format!(
                    "Its messages wait: check the other broker, and the log of {}.",
                    report.stats.node
                );
                self.add(
                    false,
                    guide::BRIDGE,
                    format!("The bridge {bridge} is not connected, or is behind."),
                    &advice,
                );
            }
        }
    }

    fn add_config_findings(&mut self, revisions: &[Arc<ClusterConfigRevision>]) {
        let faults: BTreeSet<&String> = self.reports().flat_map(|it| &it.faults).collect();
        for fault in faults {
            let nodes = self.sum(|it| it.faults.contains(fault).into()).unwrap_or_default().1;
            let advice = format!("Fix this there, and send SIGHUP: {fault}");
            self.add(
                true,
                guide::NOT_APPLIED,
                format!("A part of the cluster's configuration does not work on {nodes}."),
                &advice,
            );
        }
        for lost in revisions.iter().skip(1) {
            let advice = format!(
                "`rumormq get --revision {}` prints it. Apply one file with all the changes that you want.",
                lost.id()
            );
            self.add(
                false,
                guide::NOT_APPLIED,
                format!("A change of the configuration by {} was overridden by a later change.", lost.by),
                &advice,
            );
        }
        for Difference { setting, values } in &self.view.differences {
            let side = |(value, nodes): &(String, Vec<String>)| {
                format!("{} on {}", value, join_names(nodes.iter().map(String::as_str)).unwrap_or_default())
            };
            let sides: Vec<_> = values.iter().rev().take(NAMES_PER_SENTENCE_MAX).map(side).collect();
            let advice = "A client may be treated differently on each node: use the same value on all nodes, or set it once with `rumormq apply`.";
            self.add(
                false,
                guide::SETTINGS_DIFFER,
                format!("{setting} differs: {}.", sides.join("; ")),
                advice,
            );
        }
    }
}

/// Returns a number in groups of three digits, with its noun.
fn format_count_with_noun(count: u64, noun: &str) -> String {
    let digits = count.to_string();
    let groups: Vec<_> = digits.as_bytes().rchunks(3).rev().map(String::from_utf8_lossy).collect();
    format!("{} {noun}{}", groups.join(","), if count == 1 { "" } else { "s" })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn node(name: &str, site: &str, state: MemberState, dropped: &[(&str, u64)]) -> NodeOverview {
        let mut report = NodeReport {
            dropped: dropped.iter().map(|(why, count)| ((*why).to_owned(), *count)).collect(),
            ..NodeReport::default()
        };
        report.stats.node = name.to_owned();
        let report = (state == MemberState::Alive).then_some(report);
        NodeOverview {
            address: None,
            name: name.to_owned(),
            site: site.to_owned(),
            state,
            report,
            silent: None,
        }
    }

    fn sentence(nodes: Vec<NodeOverview>) -> String {
        let mut view = OverviewView { nodes, ..OverviewView::default() };
        view.findings = collect_health_findings(&view, &[], &[], &BTreeMap::new(), &MemberFacts::default());
        summary(&view)
    }

    #[test]
    fn the_sentence_names_the_worst() {
        let (alive, dead) = (MemberState::Alive, MemberState::Dead);
        assert!(
            sentence(vec![node("a", "s", alive, &[("offline", 9)]), node("b", "s", alive, &[])])
                .starts_with("All is well: 2 nodes")
        );
        let dropping = || node("a", "s", alive, &[("slow_consumer", 32_000)]);
        assert_eq!(sentence(vec![dropping()]), "Dropped on a in the last hour: 32,000 messages.");
        assert_eq!(
            sentence(vec![dropping(), node("b", "s", dead, &[]), node("c", "ship", dead, &[])]),
            "Site ship and b are unreachable: down, or behind a partition."
        );
    }

    /// Returns the findings of two nodes, if the first has had messages for the second for a minute.
    fn findings_with(link: LinkKind, change: impl Fn(&mut NodeReport)) -> Vec<Finding> {
        let mut nodes = ["a@h", "b@h"].map(|name| node(name, "s", MemberState::Alive, &[]));
        let peer = serde_json::json!({
            "node": "b@h", "state": "alive", "link": link, "via": "c@h", "lag_ops": 0, "lag_seconds": 0, "unacked": 3,
            "unacked_bytes": 3, "oldest_seconds": 60, "sent_total": 0, "received_total": 0, "dropped_total": 0,
        });
        let report = nodes[0].report.as_mut().unwrap();
        (report.stats.peers, report.links) = (vec![serde_json::from_value(peer).unwrap()], Some(Vec::new()));
        change(report);
        collect_health_findings(
            &OverviewView { nodes: nodes.into(), ..OverviewView::default() },
            &[],
            &[],
            &BTreeMap::new(),
            &MemberFacts::default(),
        )
    }

    #[test]
    fn a_live_member_without_a_path_is_critical_and_no_catching_up() {
        let found = findings_with(LinkKind::None, |it| it.without_path = vec!["b@h".to_owned()]);
        let [Finding { critical: true, text, advice, .. }] = &found[..] else { panic!("{found:?}") };
        assert_eq!(text, "Alive, but without a path from a@h: b@h.");
        assert_eq!(found[0].help, "docs/guides/troubleshooting.md#a-node-has-no-path-to-a-member");
        assert!(advice.contains("firewalls"), "{advice}");
    }

    #[test]
    fn messages_that_do_not_advance_are_no_catching_up() {
        for (stall, cause) in [
            (ForwardStallReason::Blocked, "large packets"),
            (ForwardStallReason::Unconfirmed, "do not advance"),
            (ForwardStallReason::LongMessage, "fills the link"),
        ] {
            let found = findings_with(LinkKind::Relayed, |it| {
                it.stalled = [("b@h".into(), stall.label().into())].into()
            });
            assert!(matches!(&found[..], [only] if only.text.contains(cause)), "{found:?}");
        }
    }

    #[test]
    fn a_member_that_is_reached_through_others_is_no_fault() {
        assert_eq!(findings_with(LinkKind::Relayed, |it| it.stats.peers[0].oldest_seconds = 0.0), []);
        assert!(findings_with(LinkKind::Relayed, |_| ())[0].text.starts_with("Messages are late"));
    }

    #[test]
    fn a_bottleneck_names_what_the_bytes_are_spent_on() {
        let bottleneck =
            r#"{"to": "b@h", "delay_ms": 2500, "bytes_per_second": {"messages": 1000, "replicas": 3000}}"#;
        let found =
            findings_with(LinkKind::Direct, |it| it.bottleneck = serde_json::from_str(bottleneck).unwrap());
        let [Finding { critical: false, text, advice, .. }] = &found[..] else { panic!("{found:?}") };
        assert_eq!(text, "The network is the bottleneck: queues add 2.5 s from a@h to b@h.");
        let expected = "Sent by a@h: 4,000 bytes a second, 75 % for replicas, 25 % for messages. Use fewer";
        assert!(advice.starts_with(expected), "{advice}");
    }

    #[test]
    fn long_work_is_named_with_its_progress() {
        for (kind, does) in [("takeover", "takes over"), ("catch_up", "fetches messages for")] {
            let mut busy = node("a", "s", MemberState::Alive, &[]);
            let work = WorkView { kind: kind.to_owned(), done: 1000, left: 3000, seconds_left: Some(9) };
            busy.report.as_mut().unwrap().work.push(work);
            assert_eq!(sentence(vec![busy]), format!("a {does} 4,000 sessions: 25 % done, about 9 s left."));
        }
    }

    #[test]
    fn settings_are_compared_within_a_site() {
        let nodes = [("a", "s"), ("b", "s"), ("c", "s"), ("d", "t")]
            .map(|(name, site)| node(name, site, MemberState::Alive, &[]));
        let settings = ["2", "1", "2", "0"]
            .map(|value| ComparedSettings::from([("max_qos".to_owned(), value.to_owned())]));
        let values = vec![
            ("2".to_owned(), vec!["a".to_owned(), "c".to_owned()]),
            ("1".to_owned(), vec!["b".to_owned()]),
        ];
        assert_eq!(
            settings_differing_in_site(nodes.iter().zip(&settings)),
            [Difference { setting: "max_qos".to_owned(), values }]
        );
    }
}
