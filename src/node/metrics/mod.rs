//! The metrics page. Some metrics are counted when something happens, and others are read on request.

mod broker;
mod certificates;
mod cluster_state;
mod configuration;
mod convergence;
mod edges;
mod forwards;
pub(super) mod gateway;
mod histories;
mod members;
mod page;
#[cfg(target_os = "linux")]
mod process;
mod sinks;
mod sites;
#[cfg(test)]
mod tests;
mod topology;

use std::collections::BTreeMap;

use rumormq_machine::clock;

use page::MetricsPage;
use parking_lot::Mutex;
use prometheus::TextEncoder;
use prometheus::proto::MetricFamily;

use super::inspection;
use super::members::topology::{links, paths};
use super::tls_files::TlsFilesInUse;
use crate::admin::view::SinksView;
use crate::broker::Broker;
use crate::cluster::Cluster;

/// Returns all metrics in the text format of Prometheus. `agreed` has the settings that should be the same in a site, and
/// `faults` counts the parts of the cluster's configuration that do not work.
pub(super) fn render_prometheus_metrics(
    broker: &Broker,
    cluster: &Cluster,
    sinks: &SinksView,
    (agreed, faults): (&BTreeMap<String, String>, usize),
    tls_files: &Mutex<TlsFilesInUse>,
) -> String {
    let mut page = MetricsPage::default();
    let now = clock::now();
    let snapshot = cluster.sets.status(now);
    page.add_convergence_metrics(&snapshot);
    page.members(&snapshot, &cluster.context.roster());
    let (convergence, paths) = (cluster.sets.convergence(), paths(cluster, &snapshot));
    page.cluster_state(&convergence);
    page.member_reach(&cluster.context, &convergence, &paths);
    page.mesh(&links(cluster), &paths);
    page.bottleneck(cluster.context.bottleneck(now).is_some());
    page.send_window(cluster.network.send_window());
    cluster.context.count_wire_bytes();
    page.forwards(cluster, now);
    page.sites(cluster, &snapshot);
    page.sinks(sinks);
    let own = [(cluster.context.name_of_node().to_string(), inspection::edges::sessions(broker))];
    page.edges(&inspection::edges::list(broker, &own), clock::cluster_ms());
    page.queues(&inspection::queues::local_queue_stats(broker));
    page.histories(broker);
    page.configuration(
        cluster.context.site().name(),
        agreed,
        faults,
        broker.tables.revisions().len().saturating_sub(1),
    );
    page.gossip(cluster);
    page.clock_skews(cluster);
    page.gauge("trie_filters", "Filters in the topic trie.", broker.router.filter_count() as f64);
    page.broker(&broker.census.take());
    page.counter("retained_corrections_total", "Retained messages, or their removals, sent to subscribers that had missed them or had got an older one last.", broker.delivery.retained_resend_count());
    page.backlogs(&broker.context.blocks, cluster.sets.shown_losses().unseen.messages);
    page.gauge(
        "data_dir_failing",
        "1 while the disk of the data directory is full, fails or hangs.",
        f64::from(u8::from(broker.storage.disk_is_failing_or_full())),
    );
    page.add_tracer_metrics(&broker.context.tracer);
    page.certificates(&tls_files.lock(), clock::wall());
    #[cfg(target_os = "linux")]
    page.0.extend(process::collect_process_metrics());
    page.0.extend(broker.context.metrics.registry.gather());
    page.0.extend(cluster.context.network.counters.registry.gather());
    // Families without a metric are left out, because the encoder refuses them.
    let mut families: BTreeMap<String, MetricFamily> = BTreeMap::new();
    for mut family in page.0.into_iter().filter(|family| !family.get_metric().is_empty()) {
        match families.get_mut(family.name()) {
            Some(first) => first.mut_metric().extend(family.take_metric()),
            None => drop(families.insert(family.name().to_owned(), family)),
        }
    }
    let families: Vec<MetricFamily> = families.into_values().collect();
    TextEncoder::new().encode_to_string(&families).unwrap_or_default()
}
