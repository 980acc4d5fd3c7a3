//! Drains a node: moves its clients to other nodes at a set rate, and then their sessions.
//!
//! First `/readyz` reports that the node is not ready, and load balancers get time to notice. Then the node accepts no
//! more clients. It disconnects the present ones at the set rate. A client can take its session with it by connecting
//! to another node. If a client does not return anywhere, its session is offered to another node. At the end all
//! remaining messages are sent. The keeper takes over the publishes that wait for a delay when the node leaves.

use std::collections::{BTreeSet, VecDeque};
use std::sync::Arc;
use std::time::{Duration, Instant};

use rumormq_machine::clock;

use super::departure::{DrainPlan, DrainProgress, NodeShutdownState};
use crate::admin::DrainStage;
use crate::broker::client::Client;
use crate::broker::{Broker, ClientDrainState};
use crate::cluster::Cluster;
use crate::cluster::custody::handover::DrainTarget;
use crate::cluster::observe::LongWorkKind;

/// How long a drained node stays, so that its progress can still be read.
pub(super) const LINGER_AFTER_DRAIN: Duration = Duration::from_secs(1);
/// Time between two steps of the drain.
const DRAIN_STEP_EVERY: Duration = Duration::from_millis(50);
/// Time between two checks whether other nodes stay.
const CLUSTER_SHUTDOWN_CHECK_EVERY: Duration = Duration::from_millis(500);
/// Time for a disconnected client to connect elsewhere before its session is offered.
const DRAIN_CLIENT_RECONNECT_WAIT: Duration = Duration::from_secs(1);
/// Most sessions that are offered at a time.
const DRAIN_SESSION_OFFERS_MAX: usize = 512;
/// If all other nodes have left, or have announced it, for this long, the whole cluster is being shut down.
const CLUSTER_SHUTDOWN_ASSUMED_AFTER: Duration = Duration::from_secs(10);
/// Time until an offer is repeated, possibly to another node. A session that is still on its way goes on.
const DRAIN_SESSION_OFFER_RETRY_DELAY: Duration = Duration::from_secs(3);

/// The drain of a node. It does nothing until it is requested.
pub struct DrainDriver {
    pub broker: Arc<Broker>,
    pub cluster: Arc<Cluster>,
    pub departure: Arc<NodeShutdownState>,
    /// Whether clients may be told the addresses of other nodes.
    pub names_nodes: bool,
}

/// The clients that are still on the node, by the stage of their move.
#[derive(Default)]
struct ClientsLeftToDrain {
    /// Clients that must still be disconnected.
    connected: Vec<Arc<Client>>,
    /// The clients that were told to go.
    sent_off: BTreeSet<Box<str>>,
    /// Clients without a connection. Their sessions are not offered before the given time.
    away: VecDeque<(Instant, Arc<Client>)>,
    /// Clients whose sessions were offered at the given time.
    offered: Vec<(Instant, Arc<Client>)>,
}

impl DrainDriver {
    /// Waits until a drain is requested, and runs it.
    pub async fn run(self) {
        let plan = self.departure.wait_for_drain_request().await;
        tracing::info!(rate = plan.rate, grace = ?plan.grace, "the node is drained, and then leaves");
        super::record_own_node_event(&self.cluster, "is drained, and then leaves");
        self.cluster.transport.announce_drain();
        self.report_drain_progress(DrainProgress {
            clients: self.broker.context.metrics.connected(),
            ..DrainProgress::default()
        });
        let mut progress = tokio::select! {
            progress = self.move_all_after_grace(plan) => progress,
            () = self.wait_for_cluster_shutdown() => {
                tracing::warn!(
                    "all other nodes go as well, and nobody takes the clients and sessions of this one: it stops, and keeps \
                     what it has in its data directory; start the nodes again to go on"
                );
                return self.departure.end_drain_as_last_node();
            }
        };
        progress.stage = DrainStage::Flushing;
        self.report_drain_progress(progress);
        self.cluster.handovers.flush().await;
        tracing::info!(sessions = progress.sessions_moved, "the node is drained");
        super::record_own_node_event(&self.cluster, "has been drained");
        progress.stage = DrainStage::Leaving;
        self.report_drain_progress(progress);
        tokio::time::sleep(LINGER_AFTER_DRAIN).await;
    }

    fn report_drain_progress(&self, progress: DrainProgress) {
        let left =
            if progress.stage == DrainStage::Moving { progress.clients + progress.sessions } else { 0 };
        self.cluster.context.work.note(LongWorkKind::Drain, left, clock::now());
        self.departure.note(progress);
    }

    /// Waits for load balancers, and then moves all clients.
    async fn move_all_after_grace(&self, plan: DrainPlan) -> DrainProgress {
        tokio::time::sleep(plan.grace).await;
        self.move_all(plan).await
    }

    /// Returns when all other nodes have left for good or are about to, so that there is no use in waiting for one.
    async fn wait_for_cluster_shutdown(&self) {
        let mut alone_since = None;
        loop {
            let now = clock::now();
            alone_since = self.cluster.sets.all_others_are_leaving().then(|| alone_since.unwrap_or(now));
            if alone_since.is_some_and(|since| now - since >= CLUSTER_SHUTDOWN_ASSUMED_AFTER) {
                return;
            }
            tokio::time::sleep(CLUSTER_SHUTDOWN_CHECK_EVERY).await;
        }
    }

    /// Moves all clients. Returns when none is left.
    async fn move_all(&self, plan: DrainPlan) -> DrainProgress {
        let (mut remaining, mut progress) = (ClientsLeftToDrain::default(), DrainProgress::default());
        let (mut last, mut may_go) = (clock::now(), 0.0);
        let mut ticks = tokio::time::interval(DRAIN_STEP_EVERY);
        loop {
            let now = clock::from_timer(ticks.tick().await);
            let drain_targets = self.cluster.handovers.drain_targets();
            let references =
                if self.names_nodes { drain_targets.clone() } else { without_addresses(&drain_targets) };
            self.broker.intake.start_redirecting(references);
            if remaining.is_empty() {
                remaining = self.find(now);
                if remaining.is_empty() {
                    return progress;
                }
            }
            progress.stage = DrainStage::Moving;
            if drain_targets.is_empty() {
                progress.stage = DrainStage::NoOtherNode;
            } else {
                may_go =
                    (may_go + (now - last).as_secs_f64() * f64::from(plan.rate)).min(f64::from(plan.rate));
                self.disconnect_next_clients(&mut remaining, &mut may_go, &mut progress, now);
                self.offer_remaining_sessions(&mut remaining, &drain_targets, now);
            }
            last = now;
            self.review_offers(&mut remaining, &mut progress, now);
            progress.clients = remaining.connected.len();
            progress.sessions = remaining.away.len() + remaining.offered.len();
            self.report_drain_progress(progress);
        }
    }

    /// Returns the clients on the node. Clients that were already disconnected need no time to return.
    fn find(&self, now: Instant) -> ClientsLeftToDrain {
        let mut remaining = ClientsLeftToDrain::default();
        for client in self.broker.sessions.non_internal_clients() {
            match self.broker.intake.client_drain_state(&client) {
                ClientDrainState::Here => remaining.connected.push(client),
                ClientDrainState::Offline => remaining.away.push_back((now, client)),
                ClientDrainState::Moved | ClientDrainState::Over => {}
            }
        }
        remaining
    }

    fn disconnect_next_clients(
        &self,
        remaining: &mut ClientsLeftToDrain,
        may_go: &mut f64,
        progress: &mut DrainProgress,
        now: Instant,
    ) {
        while *may_go >= 1.0 {
            let Some(client) = remaining.connected.pop() else { return };
            if self.broker.intake.client_drain_state(&client) == ClientDrainState::Here {
                self.broker.intake.send_off(&client);
                remaining.sent_off.insert(client.id().into());
                *may_go -= 1.0;
                progress.clients_sent_away += 1;
            }
            remaining.away.push_back((now + DRAIN_CLIENT_RECONNECT_WAIT, client));
        }
    }

    fn offer_remaining_sessions(
        &self,
        remaining: &mut ClientsLeftToDrain,
        drain_targets: &[DrainTarget],
        now: Instant,
    ) {
        // Many moves at once on a thin path would all time out.
        let moves = |it: &DrainTarget| self.cluster.handovers.moves_at_once(&it.incarnation_id.name);
        let most = drain_targets.iter().map(moves).fold(DRAIN_SESSION_OFFERS_MAX, Ord::min);
        while remaining.offered.len() < most
            && let Some((_, client)) = remaining.away.pop_front_if(|(due, _)| *due <= now)
        {
            match self.broker.intake.client_drain_state(&client) {
                // Its CONNECT was still waiting for the session when the drain began.
                ClientDrainState::Here if !remaining.sent_off.contains(client.id()) => {
                    remaining.connected.push(client)
                }
                // The client is still disconnecting.
                ClientDrainState::Here => {
                    remaining.away.push_back((now + DRAIN_CLIENT_RECONNECT_WAIT, client))
                }
                ClientDrainState::Offline => {
                    self.broker.intake.offer_session(&client, drain_targets);
                    remaining.offered.push((now, client));
                }
                ClientDrainState::Moved | ClientDrainState::Over => remaining.offered.push((now, client)),
            }
        }
    }

    /// Checks what has happened to the offered sessions.
    fn review_offers(&self, remaining: &mut ClientsLeftToDrain, progress: &mut DrainProgress, now: Instant) {
        let (away, patience) = (
            &mut remaining.away,
            DRAIN_SESSION_OFFER_RETRY_DELAY + 8 * self.cluster.context.round_trip_in_site(),
        );
        remaining.offered.retain(|(since, client)| match self.broker.intake.client_drain_state(client) {
            ClientDrainState::Moved => {
                progress.sessions_moved += 1;
                false
            }
            ClientDrainState::Over => false,
            ClientDrainState::Here | ClientDrainState::Offline if now - *since >= patience => {
                away.push_back((now, client.clone()));
                false
            }
            ClientDrainState::Here | ClientDrainState::Offline => true,
        });
    }
}

impl ClientsLeftToDrain {
    fn is_empty(&self) -> bool {
        self.connected.is_empty() && self.away.is_empty() && self.offered.is_empty()
    }
}

fn without_addresses(drain_targets: &[DrainTarget]) -> Vec<DrainTarget> {
    drain_targets.iter().map(|target| DrainTarget { mqtt: None, ..target.clone() }).collect()
}
