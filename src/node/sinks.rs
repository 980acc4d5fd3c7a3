//! The sinks and rules of all nodes, as the HTTP API shows them.

use std::sync::atomic::Ordering::Relaxed;

use rumormq_rules::Value;

use super::requests::{ActOnSink, GetSinks, split};
use crate::admin::view::{RuleView, SinkActedView, SinkAction, SinkErrorView, SinkView, SinksView};
use crate::broker::Broker;
use crate::cluster::Cluster;
use crate::sink::{SinkStatus, Sinks};

/// The most dead letters in an answer.
const SHOWN_DEAD_LETTERS_MAX: usize = 100;

/// Returns the sinks and the rules of this node, for an admin or another node.
pub(super) fn local_sinks_view(sinks: &Sinks, broker: &Broker, node: &str) -> SinksView {
    let sink = |status: SinkStatus| SinkView {
        name: status.name,
        kind: status.kind.map(str::to_owned),
        failing: status.is_failing.then(|| node.to_owned()).into_iter().collect(),
        written: status.written,
        skipped: status.skipped,
        refused: status.refused,
        errors: status.errors,
        waiting: status.waiting.messages as u64,
        waiting_bytes: status.waiting.bytes as u64,
        oldest_ms: status.waiting.oldest.as_millis() as u64,
        dead_letters: status.dead_letters as u64,
        last_error: status.last_error.map(|(at_ms, text)| SinkErrorView {
            at_ms,
            node: node.to_owned(),
            text: text.reveal().to_owned(),
        }),
    };
    let set = broker.rules.set();
    let rules = set.all().iter().map(|rule| RuleView {
        name: rule.name.to_string(),
        to: rule.sinks.iter().map(|keys| keys.sink().to_owned()).collect(),
        matched: rule.counts.matched.load(Relaxed),
        rows: rule.counts.rows.load(Relaxed),
        failed: rule.counts.failed.load(Relaxed),
        circles: rule.counts.circles.load(Relaxed),
    });
    SinksView {
        sinks: sinks.statuses().into_iter().map(sink).collect(),
        rules: rules.collect(),
        missing: Vec::new(),
    }
}

/// Adds the numbers of all other nodes to those of this one.
pub(super) async fn cluster_sinks_view(mut view: SinksView, cluster: &Cluster) -> SinksView {
    let (parts, missing) = split(cluster.requests.ask(&GetSinks, &|_| true).await);
    view.missing = missing;
    for (_, part) in parts {
        view.sinks.extend(part.sinks);
        view.rules.extend(part.rules);
    }
    view.sinks.sort_by(|one, other| one.name.cmp(&other.name));
    view.sinks.dedup_by(|part, sum| part.name == sum.name && accumulate_sink_view(sum, std::mem::take(part)));
    view.rules.sort_by(|one, other| one.name.cmp(&other.name));
    view.rules.dedup_by(|part, sum| part.name == sum.name && accumulate_rule_view(sum, part));
    view
}

/// Carries out an order on this node. Returns `None` if it has no such sink.
pub(super) async fn run_sink_action_locally(
    sinks: &Sinks,
    name: &str,
    action: SinkAction,
) -> Option<SinkActedView> {
    let acted = sinks.act(name, action).await?;
    let letters = acted.letters.iter().map(Value::to_shown).collect();
    Some(SinkActedView { count: acted.count, letters, missing: Vec::new() })
}

/// Carries out an order on all nodes. Returns `None` if none has such a sink.
pub(super) async fn run_sink_action_on_cluster(
    sinks: &Sinks,
    cluster: &Cluster,
    name: &str,
    action: SinkAction,
) -> Option<SinkActedView> {
    let request = ActOnSink { name: name.to_owned(), action };
    let (here, others) =
        tokio::join!(run_sink_action_locally(sinks, name, action), cluster.requests.ask(&request, &|_| true));
    let (others, missing) = split(others);
    let mut parts = here.into_iter().chain(others.into_iter().filter_map(|(_, part)| part));
    let mut sum = SinkActedView { missing, ..parts.next()? };
    for part in parts {
        sum.count = sum.count.saturating_add(part.count);
        sum.letters
            .extend(part.letters.into_iter().take(SHOWN_DEAD_LETTERS_MAX.saturating_sub(sum.letters.len())));
    }
    Some(sum)
}

fn accumulate_sink_view(sum: &mut SinkView, part: SinkView) -> bool {
    accumulate_counters([
        (&mut sum.written, part.written),
        (&mut sum.skipped, part.skipped),
        (&mut sum.refused, part.refused),
        (&mut sum.errors, part.errors),
        (&mut sum.waiting, part.waiting),
        (&mut sum.waiting_bytes, part.waiting_bytes),
        (&mut sum.dead_letters, part.dead_letters),
    ]);
    (sum.kind, sum.oldest_ms) = (sum.kind.take().or(part.kind), sum.oldest_ms.max(part.oldest_ms));
    sum.failing.extend(part.failing);
    sum.last_error = sum.last_error.take().into_iter().chain(part.last_error).max_by_key(|error| error.at_ms);
    true
}

fn accumulate_rule_view(sum: &mut RuleView, part: &RuleView) -> bool {
    accumulate_counters([
        (&mut sum.matched, part.matched),
        (&mut sum.rows, part.rows),
        (&mut sum.failed, part.failed),
        (&mut sum.circles, part.circles),
    ]);
    true
}

fn accumulate_counters<const N: usize>(pairs: [(&mut u64, u64); N]) {
    pairs.into_iter().for_each(|(sum, more)| *sum = sum.saturating_add(more));
}
