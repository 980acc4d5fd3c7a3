//! Spreads the sessions that this node has taken over from a lost one, so that it does not keep the load of two.
//!
//! They are offered like those of a drain, but only while their clients are offline. Any other session is where its client has
//! chosen to be, and stays. A start finds them by their claims, which are later than their clients' last connections.

use std::sync::Arc;
use std::time::Duration;

use rumormq_gossip::NodeName;
use rumormq_machine::{clock, wakeups};

use crate::broker::client::Client;
use crate::broker::{Broker, ClientDrainState};
use crate::cluster::Cluster;
use crate::cluster::observe::LongWorkKind;

/// The time between two checks whether a takeover has ended.
const TAKEOVER_END_CHECK_EVERY: Duration = Duration::from_secs(1);
/// Fewer sessions than this are not worth their moves.
const REBALANCE_SURPLUS_SESSIONS_MIN: usize = 1000;
/// The sessions that are offered at a time.
const REBALANCE_SESSION_OFFERS_MAX: usize = 64;
/// The time after which the next offers follow. A session that has not moved by then is offered again in the next pass.
const REBALANCE_MOVE_TIMEOUT: Duration = Duration::from_secs(10);

/// Spreads the sessions of each takeover, until the node stops.
pub(super) async fn run(broker: Arc<Broker>, cluster: Arc<Cluster>) {
    let mut adopted = Vec::new();
    loop {
        wakeups::sleep_to_aligned_tick(TAKEOVER_END_CHECK_EVERY).await;
        let new = broker.sessions.take_adopted();
        let is_over = new.is_empty();
        adopted.extend(new);
        if !is_over || adopted.is_empty() || !is_ready_to_rebalance(&broker, &cluster) {
            continue;
        }
        let sessions = std::mem::take(&mut adopted).into_iter().filter_map(|it| it.upgrade());
        let sessions: Vec<_> = sessions.filter(|it| is_client_offline(&broker, it)).collect();
        if sessions.len() >= REBALANCE_SURPLUS_SESSIONS_MIN {
            spread(&broker, &cluster, sessions).await;
        }
    }
}

/// Returns whether no more urgent work is under way, and the sessions have read what they lacked.
fn is_ready_to_rebalance(broker: &Broker, cluster: &Cluster) -> bool {
    may_offer_sessions(broker, cluster)
        && cluster.replicas.is_whole()
        && !cluster.context.roster().is_any_recovering()
        && cluster.readers.is_empty()
}

fn may_offer_sessions(broker: &Broker, cluster: &Cluster) -> bool {
    cluster.context.reaches_all() && !cluster.replicas.is_stopping() && !broker.intake.is_redirecting()
}

fn is_client_offline(broker: &Broker, client: &Client) -> bool {
    broker.intake.client_drain_state(client) == ClientDrainState::Offline
}

/// Offers the other nodes of the site their shares, in passes, until one moves no session.
async fn spread(broker: &Broker, cluster: &Cluster, sessions: Vec<Arc<Client>>) {
    let mut targets = cluster.handovers.drain_targets();
    targets.retain(|it| !cluster.context.is_far(&it.incarnation_id.name));
    let others: Vec<usize> = targets.iter().map(|it| cluster.sets.claims_of(&it.incarnation_id)).collect();
    let shares = shares(cluster.sets.claims_of(&cluster.context.me()), &others, sessions.len());
    let plan = targets
        .iter()
        .zip(shares)
        .flat_map(|(to, share)| std::iter::repeat_n(&to.incarnation_id.name, share));
    let (mut plan, mut before) = (Vec::from_iter(plan.zip(sessions)), usize::MAX);
    while plan.len() < before {
        before = plan.len();
        let mut unmoved = Vec::new();
        while !plan.is_empty() {
            cluster.context.work.note(LongWorkKind::Spread, plan.len() + unmoved.len(), clock::now());
            unmoved.extend(
                offer(
                    broker,
                    cluster,
                    plan.split_off(plan.len().saturating_sub(REBALANCE_SESSION_OFFERS_MAX)),
                )
                .await,
            );
        }
        plan = unmoved;
    }
    cluster.context.work.note(LongWorkKind::Spread, 0, clock::now());
}

/// Offers each session to its node, unless that takes none any more. Returns those that were offered and are still here.
async fn offer<'a>(
    broker: &Broker,
    cluster: &Cluster,
    mut sessions: Vec<(&'a NodeName, Arc<Client>)>,
) -> Vec<(&'a NodeName, Arc<Client>)> {
    while !may_offer_sessions(broker, cluster) {
        wakeups::sleep_to_aligned_tick(TAKEOVER_END_CHECK_EVERY).await;
    }
    let targets = cluster.handovers.drain_targets();
    sessions.retain(|(to, client)| {
        let target = targets
            .iter()
            .find(|it| it.incarnation_id.name == **to)
            .filter(|_| is_client_offline(broker, client));
        target.inspect(|target| cluster.handovers.offer_session(target, client.id())).is_some()
    });
    wakeups::wait_while(clock::now() + REBALANCE_MOVE_TIMEOUT, || {
        sessions.iter().any(|it| is_client_offline(broker, &it.1))
    })
    .await;
    sessions.retain(|(_, client)| is_client_offline(broker, client));
    sessions
}

/// Returns how many of the `movable` sessions each other node gets. No node crosses the mean.
fn shares(own: usize, others: &[usize], movable: usize) -> Vec<usize> {
    let mean = (own + others.iter().sum::<usize>()) / (others.len() + 1);
    let surplus = Some(own.saturating_sub(mean).min(movable))
        .filter(|it| *it >= REBALANCE_SURPLUS_SESSIONS_MIN)
        .unwrap_or(0);
    let lacks = || others.iter().map(|other| mean.saturating_sub(*other) as u64);
    let all = lacks().sum::<u64>().max(surplus as u64).max(1);
    lacks().map(|lack| (lack * surplus as u64 / all) as usize).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_surplus_goes_to_the_nodes_below_the_mean() {
        assert_eq!(shares(20_000, &[10_000, 0], 10_000), [0, 10_000]);
        assert_eq!(shares(18_000, &[9000, 9000], 9000), [3000, 3000]);
        assert_eq!(shares(90_000, &[0, 0], 2000), [1000, 1000]);
        assert_eq!(shares(11_000, &[10_000], 5000), [0]);
        assert_eq!(shares(5000, &[50_000, 0], 5000), [0, 0]);
    }
}
