//! The backlogs of a node, as the HTTP API shows them.

use std::cmp::Reverse;
use std::sync::Arc;

use rumormq_machine::clock::InstantWallConverter;
use rumormq_storage::backlog::{BacklogSize, LossReport};

use crate::admin::view::{BacklogView, BacklogsView, BudgetView, LossView, ReceiverKind};
use crate::broker::Broker;
use crate::broker::client::Client;
use crate::cluster::Cluster;
use crate::sink::Sinks;

/// Returns the budgets, the losses and the `limit` largest backlogs. Unless that is 0, it reads each session briefly.
pub(super) fn list(broker: &Broker, cluster: &Cluster, sinks: &Sinks, limit: usize) -> BacklogsView {
    let (blocks, clocks, mut backlogs) = (&broker.context.blocks, InstantWallConverter::read(), Vec::new());
    let mut add = |kind, receiver: &str, connected, BacklogSize { messages, bytes, oldest }| {
        if messages > 0 {
            let (messages, bytes, oldest_ms) = (messages as u64, bytes as u64, oldest.as_millis() as u64);
            backlogs.push(BacklogView {
                kind,
                receiver: receiver.to_owned(),
                connected,
                messages,
                bytes,
                oldest_ms,
            });
        }
        if backlogs.len() > 2 * limit {
            keep_largest(&mut backlogs, limit);
        }
    };
    for peer in cluster.context.peers() {
        add(
            ReceiverKind::Node,
            peer.name().as_str(),
            peer.was_just_reachable(),
            cluster.streams.backlog(&peer, clocks.now),
        );
    }
    for client in (limit > 0).then(|| clients_with_largest_backlogs(broker, limit)).into_iter().flatten() {
        let state = client.lock();
        add(
            ReceiverKind::Client,
            client.id(),
            state.attachment.is_some(),
            state.session.backlog().size(clocks),
        );
    }
    let groups: Vec<_> = cluster.shared.with_backlogs(|it| {
        it.backlogs()
            .filter(|_| limit > 0)
            .map(|(share, backlog)| (share.clone(), backlog.size(clocks)))
            .collect()
    });
    for (share, size) in groups {
        match share.share {
            Some(_) => add(
                ReceiverKind::Group,
                &share.to_string(),
                broker.shares.has_any_connected_member(&share),
                size,
            ),
            None => add(ReceiverKind::Sink, &share.to_string(), sinks.is_target_accepting_rows(&share), size),
        }
    }
    keep_largest(&mut backlogs, limit);
    let (usage, budget, LossReport { unseen, named, .. }) =
        (blocks.usage(), blocks.budget(), cluster.sets.shown_losses());
    let view = |used: usize, budget: usize| BudgetView { used: used as u64, budget: budget as u64 };
    BacklogsView {
        node: cluster.context.name_of_node().to_string(),
        memory: view(usage.memory, budget.memory),
        disk: budget.disk.map(|disk| view(usage.disk, disk)),
        unseen_losses: unseen.messages,
        possible_losses: unseen.possible,
        losses: named.into_iter().map(LossView::of).collect(),
        unknown_losses: blocks
            .losses
            .unknown
            .by_node()
            .into_iter()
            .map(crate::admin::view::UnknownLossView::of)
            .collect(),
        last_loss_ms: (unseen.messages > 0).then_some(unseen.last_ms),
        backlogs,
    }
}

/// Returns the `limit` clients for which the most bytes wait. It wakes no session.
fn clients_with_largest_backlogs(broker: &Broker, limit: usize) -> impl Iterator<Item = Arc<Client>> {
    let mut all: Vec<_> =
        broker.sessions.clients().map(|it| (it.queued_bytes().0, it)).filter(|it| it.0 > 0).collect();
    all.sort_by_key(|(bytes, _)| Reverse(*bytes));
    all.into_iter().take(limit).map(|(_, client)| client)
}

fn keep_largest(backlogs: &mut Vec<BacklogView>, limit: usize) {
    backlogs.sort_by_key(|backlog| Reverse(backlog.bytes));
    backlogs.truncate(limit);
}
