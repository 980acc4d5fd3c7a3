//! Gathers the reports of all nodes. A slow or silent node delays no reader that does not want to wait for it.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_gossip::NodeName;
use rumormq_machine::sensitive::{RedactionAudience, Sensitive};
use rumormq_machine::{clock, spawn, spawn_blocking};
use rumormq_network::status::LinkConfigConflict;
use serde::{Deserialize, Serialize};
use tokio::sync::watch;

use super::{ConsoleInspector, findings, queues};
use crate::admin::view::{
    ConvergenceView, DeclinedView, LinkKind, MemberState, MeshView, Missing, NodeOverview, NodeReport,
    OverviewView, PeerStats, WorkView,
};
use crate::node::members::{convergence, outside_state, sites, state_of, topology};
use crate::node::requests::GetReport;

/// The age from which a report is not shown.
const NODE_REPORT_AGE_MAX: Duration = Duration::from_secs(20);
/// The peers without trouble that a report has.
const REPORTED_HEALTHY_PEERS_MAX: usize = 8;
/// The most backlogs without a replica that a report has.
const SHOWN_UNREPLICATED_BACKLOGS_MAX: usize = 8;

/// The values on which nodes should agree, by setting.
pub(super) type ComparedSettings = BTreeMap<String, String>;

/// The answer of a node. It has settings only if they differ from those of the asking node.
#[derive(Clone, Serialize, Deserialize)]
pub struct NodeReportResponse {
    report: NodeReport,
    settings: Option<ComparedSettings>,
}

/// An answer, or the reason why there is none, after its time.
type TimedAnswer = (Instant, Result<NodeReportResponse, String>);

/// The nodes that are asked together.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum ReportQueryGroup {
    Own,
    Site,
    OtherSites,
}

/// The last answers, and the last round of questions for each group with its beginning. A round ends by closing its channel.
#[derive(Default)]
pub(super) struct NodeReportCache {
    answers: Mutex<BTreeMap<String, TimedAnswer>>,
    rounds: Mutex<BTreeMap<ReportQueryGroup, (Instant, watch::Receiver<()>)>>,
}

impl ConsoleInspector {
    pub(super) async fn gather(
        self: Arc<Self>,
        wait: Option<Duration>,
        audience: RedactionAudience,
    ) -> OverviewView {
        // WAN links may be metered, and the reports of a slow site would take most of its network.
        let in_site = self.node.cluster.context.round_trip_in_site().as_millis() as u64;
        let pauses = [
            (ReportQueryGroup::Own, 300),
            (ReportQueryGroup::Site, (100 * in_site).clamp(300, 5000)),
            (ReportQueryGroup::OtherSites, 5000),
        ];
        let rounds = pauses.map(|(group, pause_ms)| {
            self.join_or_start_report_round(
                group,
                wait.map_or(Duration::ZERO, |_| Duration::from_millis(pause_ms)),
            )
        });
        let all = async {
            for mut round in rounds {
                let _ = round.changed().await;
            }
        };
        let _ = tokio::time::timeout(wait.unwrap_or(Duration::MAX), all).await;
        self.assemble_overview(audience)
    }

    pub(super) async fn gather_mesh(self: Arc<Self>) -> MeshView {
        let (overview, cluster) =
            (self.clone().gather(None, RedactionAudience::Public).await, &self.node.cluster);
        let paths =
            topology::path_views(&topology::paths(cluster, &cluster.sets.status(clock::now()))).collect();
        let mut view = MeshView { node: overview.node, paths, ..MeshView::default() };
        for NodeOverview { name: node, address, report, silent, .. } in overview.nodes {
            view.addresses.extend(address.map(|it| (node.clone(), it)));
            match report.and_then(|report| report.links) {
                Some(links) => view.links.extend(links),
                None => view.missing.push(Missing {
                    node,
                    reason: silent.unwrap_or_else(|| "it is down or unreachable".to_owned()),
                }),
            }
        }
        view
    }

    /// Returns the round that runs or is younger than `pause`, or else begins one.
    fn join_or_start_report_round(
        self: &Arc<Self>,
        group: ReportQueryGroup,
        pause: Duration,
    ) -> watch::Receiver<()> {
        let mut rounds = self.reports.rounds.lock();
        if let Some((_, round)) = rounds
            .get(&group)
            .filter(|(began, round)| round.has_changed().is_ok() || clock::since(*began) < pause)
        {
            return round.clone();
        }
        let ((running, round), inspector) = (watch::channel(()), self.clone());
        spawn(async move {
            let (answers, now) = (inspector.clone().fetch_node_reports(group).await, clock::now());
            inspector
                .reports
                .answers
                .lock()
                .extend(answers.into_iter().map(|(node, answer)| (node, (now, answer))));
            drop(running);
        });
        rounds.insert(group, (clock::now(), round.clone()));
        round
    }

    async fn fetch_node_reports(
        self: Arc<Self>,
        group: ReportQueryGroup,
    ) -> Vec<(String, Result<NodeReportResponse, String>)> {
        if group == ReportQueryGroup::Own {
            let name = self.own_node_name();
            let report = spawn_blocking(move || self.report()).await.map_err(|error| error.to_string());
            return vec![(name, report.map(|report| NodeReportResponse { report, settings: None }))];
        }
        let (cluster, settings) = (&self.node.cluster, checksum(&self.node.configuration.in_force().agreed));
        let is_asked =
            |name: &NodeName| cluster.context.is_far(name) == (group == ReportQueryGroup::OtherSites);
        let answers = cluster.requests.ask(&GetReport { settings }, &is_asked).await;
        answers
            .into_iter()
            .map(|(node, answer)| (node.to_string(), answer.map_err(|why| why.to_string())))
            .collect()
    }

    /// Answers another node, whose settings have this checksum. It may take a while.
    pub fn answer(&self, theirs: u32) -> NodeReportResponse {
        let agreed = &self.node.configuration.in_force().agreed;
        NodeReportResponse {
            report: self.report(),
            settings: (checksum(agreed) != theirs).then(|| agreed.clone()),
        }
    }

    fn report(&self) -> NodeReport {
        let (broker, cluster, in_force) =
            (&self.node.broker, &self.node.cluster, self.node.configuration.in_force());
        let mut stats = self.stats.look(broker, cluster, cluster.transport.is_ready());
        let is_plain = |peer: &PeerStats| {
            peer.state == MemberState::Alive
                && peer.link != LinkKind::None
                && peer.lag_ops == 0
                && peer.oldest_seconds < 1.0
        };
        stats.peers.sort_by_key(|peer| (is_plain(peer), Reverse(peer.sent_total)));
        stats
            .peers
            .truncate(stats.peers.iter().filter(|peer| !is_plain(peer)).count() + REPORTED_HEALTHY_PEERS_MAX);
        let (blocks, mut sinks) = (&broker.context.blocks, self.sinks().sinks);
        let waiting_rows = sinks.iter().map(|sink| sink.waiting).sum();
        sinks.retain(|sink| !sink.failing.is_empty() || sink.dead_letters > 0);
        let (usage, budget, share) = (blocks.usage(), blocks.budget(), |used: usize, budget: usize| {
            used as f64 / budget.max(1) as f64
        });
        let lacks_files = stats.connections >= rumormq_machine::client_sockets_max() as u64;
        let is_full = stats.connections >= broker.context.limits().max_connections as u64;
        let declined =
            broker.storage.under_replicated_backlogs().into_iter().take(SHOWN_UNREPLICATED_BACKLOGS_MAX);
        let work = cluster.context.work.shown(clock::now()).into_iter().map(|(work, progress)| WorkView {
            kind: work.label().to_owned(),
            done: progress.done as u64,
            left: progress.left as u64,
            seconds_left: progress.seconds_left(clock::now()),
        });
        let status = cluster.sets.status(clock::now());
        let losses = cluster.sets.shown_losses();
        let paths = topology::paths(cluster, &status);
        let known = cluster.sets.convergence();
        let unconfirmed = cluster.sets.unconfirmed_changes().into_iter();
        NodeReport {
            convergence: Some(convergence::view_of_node(&known, clock::cluster_ms())),
            unconfirmed_changes: unconfirmed
                .map(|(name, count)| (name.to_string(), count))
                .collect::<BTreeMap<_, _>>(),
            processor_seconds: rumormq_machine::processor_time().map(|time| time.as_secs_f64()),
            memory_bytes: rumormq_machine::resident_bytes().map(|bytes| bytes as u64),
            listeners: self
                .node
                .listeners
                .iter()
                .map(|(name, address)| ((*name).to_owned(), address.to_string()))
                .collect(),
            waiting_rows,
            links: Some(topology::links(cluster)),
            paths: topology::path_views(&paths)
                .filter(|path| stats.peers.iter().any(|it| it.node == path.to))
                .collect(),
            without_path: known
                .without_path
                .iter()
                .filter(|it| paths.contains_key(*it))
                .map(NodeName::to_string)
                .collect(),
            stalled: topology::stalls(
                cluster,
                &paths,
                Duration::from_secs_f64(findings::INTER_NODE_LAG_WARNING_SECS),
                clock::now(),
            ),
            bottleneck: topology::most_congested_link(cluster, clock::now()),
            dropped: self.recent_traffic(super::history::TRAFFIC_SAMPLES_MAX, &stats).dropped,
            traffic: [3, 30].map(|samples| self.recent_traffic(samples, &stats)).into(),
            other_cluster: cluster.transport.conflicts(LinkConfigConflict::OtherCluster, clock::now()),
            merged_with: cluster.age.merged_with(clock::now()).map(|it| it.to_string()),
            invitation_waits_for: self.node.inviter.waits_for(clock::now()).map(|it| it.to_string()),
            same_name: [
                cluster.transport.conflicts(LinkConfigConflict::SameName, clock::now()),
                status.names_in_conflict(),
            ]
            .concat(),
            unlinked_by_nat: cluster
                .transport
                .unlinked_by_nat(clock::now())
                .iter()
                .map(ToString::to_string)
                .collect(),
            stats,
            refusing: broker
                .intake
                .exceeded_limit()
                .or(is_full.then_some("max_connections"))
                .or(lacks_files.then_some("the limit of open files"))
                .map(Into::into),
            changes: status.heads.first().map_or(0, |(_, head)| head.seq),
            copy: cluster.replicas.replica_holder_of(&cluster.context.me()),
            declined: declined
                .map(|it| DeclinedView {
                    node: it.node.to_string(),
                    receiver: it.receiver,
                    messages: it.messages,
                })
                .collect(),
            work: work.collect(),
            sites: sites::sites_view_of_this_node(cluster).sites,
            budget_used: budget
                .disk
                .map_or(0.0, |disk| share(usage.disk, disk))
                .max(share(usage.memory, budget.memory)),
            wrong_clock_ms: cluster.context.clock.wall_clock_error_ms(),
            lacks_disk: broker.storage.disk_is_failing_or_full(),
            unseen_losses: losses.unseen.messages,
            losses: losses.named.into_iter().map(crate::admin::view::LossView::of).collect(),
            possible_losses: losses.unseen.possible,

            sinks,
            queues: queues::queues_needing_attention(broker),
            bridges: self
                .node
                .bridges
                .health_by_bridge(Duration::from_secs_f64(findings::INTER_NODE_LAG_WARNING_SECS)),
            revision: in_force.revision.as_ref().map(|revision| revision.id()),
            faults: [in_force.faults.clone(), self.node.placement.faults()].concat(),
        }
    }

    fn assemble_overview(&self, audience: RedactionAudience) -> OverviewView {
        let (cluster, in_force) = (&self.node.cluster, self.node.configuration.in_force());
        let roster = cluster.context.roster();
        let mut states = roster
            .outside_sets()
            .map(|name| (name.clone(), outside_state(&roster, name)))
            .collect::<BTreeMap<_, _>>();
        // The members are sorted by incarnation. A live one counts, or else the last.
        for member in cluster.sets.status(clock::now()).members {
            let state = states.entry(member.replica.name.clone()).or_insert(MemberState::Dead);
            *state =
                if *state < MemberState::Dead { state_of(&member).min(*state) } else { state_of(&member) };
        }
        states.retain(|_, state| *state != MemberState::Left);
        states.insert(cluster.context.name_of_node().clone(), MemberState::Alive);
        let answers = {
            let mut answers = self.reports.answers.lock();
            answers.retain(|_, (at, _)| clock::since(*at) < NODE_REPORT_AGE_MAX);
            answers.clone()
        };
        let mut addresses = cluster
            .transport
            .known_peers()
            .into_iter()
            .map(|it| (it.name, it.address))
            .collect::<BTreeMap<_, _>>();
        addresses
            .insert(cluster.context.name_of_node().clone(), cluster.transport.locator.advertised().cluster);
        let (mut nodes, mut settings) = (Vec::new(), Vec::new());
        for (name, state) in states {
            let answer = answers
                .get(name.as_str())
                .map(|(_, answer)| answer.as_ref())
                .filter(|_| state < MemberState::Dead);
            if let Some(Ok(answer)) = answer {
                settings.push((nodes.len(), answer.settings.as_ref().unwrap_or(&in_force.agreed)));
            }
            let (report, silent) = (
                answer.and_then(Result::ok).map(|it| redact_for_audience(it.report.clone(), audience)),
                answer.and_then(Result::err).cloned(),
            );
            nodes.push(NodeOverview {
                name: name.to_string(),
                address: addresses.remove(&name),
                site: cluster.context.site_of(&name).to_string(),
                state,
                report,
                silent,
            });
        }
        let differences = findings::settings_differing_in_site(
            settings.into_iter().map(|(at, settings)| (&nodes[at], settings)),
        );
        let mut view = OverviewView {
            node: self.own_node_name(),
            cluster: cluster.context.name().to_owned(),
            nodes,
            differences,
            ..OverviewView::default()
        };
        view.convergence = Some(self.cluster_state(&view.nodes));
        view.stranded = cluster.transport.has_never_reached_cluster();
        view.findings = findings::collect_health_findings(
            &view,
            &self.node.broker.tables.revisions(),
            &in_force.common.literal_secrets(),
            &cluster.network.nodes_partitioned_within_site(),
            &findings::MemberFacts {
                awaited_cluster: cluster.transport.why_cluster_is_awaited(),
                old: cluster.context.members_on_previous_release(),
                idle: cluster.idle_stopped_members(),
                unknown: cluster.context.blocks().losses.unknown.by_node(),
            },
        );
        findings::add_edge_findings(&mut view.findings, &self.node.broker.tables.edges());
        view.summary = findings::summary(&view);
        view
    }

    /// Returns the state of the cluster, from this node's present view and from the reports of the others.
    fn cluster_state(&self, nodes: &[NodeOverview]) -> ConvergenceView {
        let own = convergence::view_of_node(&self.node.cluster.sets.convergence(), clock::cluster_ms());
        let me = self.own_node_name();
        let reached = nodes.iter().filter(|it| {
            it.name != me && it.state < MemberState::Dead && !own.unreachable.contains(&it.name)
        });
        let unanswered = reached.clone().filter(|it| it.report.is_none());
        let unanswered = unanswered.map(|it| it.name.clone()).collect();
        let others = Vec::from_iter(reached.filter_map(|it| it.report.as_ref()?.convergence.as_ref()));
        convergence::view_of_cluster(&own, &others, unanswered)
    }
}

/// Returns a report with as much of its errors as this reader may see. They may quote rows and the configuration.
fn redact_for_audience(mut report: NodeReport, audience: RedactionAudience) -> NodeReport {
    report.sinks.iter_mut().for_each(|sink| sink.redact_error_for(audience));
    report.faults.iter_mut().for_each(|fault| *fault = Sensitive::new(&fault).error_for(audience));
    report
}

fn checksum(settings: &ComparedSettings) -> u32 {
    crc32fast::hash(format!("{settings:?}").as_bytes())
}
