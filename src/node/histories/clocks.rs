//! Finds out how far the fastest clock of the cluster is ahead.
//!
//! A peer's time is compared with this node's when it arrives. So the lead is never too large, and it is too small by less than
//! a publisher needs to go from one node to the other.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use rumormq_gossip::ReplicaId;

use super::HistoryReading;
use crate::broker::Histories;
use crate::cluster::wakeups;
use crate::history::LEAD_MAX;
use crate::machine::clock;
use crate::thin::ThinSort;

/// The time between two looks for peers that are due.
const LOOK_EVERY: Duration = Duration::from_millis(500);
/// The time between two questions to a peer of this site, and to one of another site.
const ASK_EVERY: (Duration, Duration) = (Duration::from_secs(2), Duration::from_secs(60));
/// The most peers that are asked in one look.
const ASKED_MAX: usize = 8;
/// The time for which the lead of a peer counts that cannot be reached. Its clients come here meanwhile.
const KEPT_FOR: Duration = Duration::from_secs(600);

/// The last two leads of a peer. The greater one counts, because a slow answer makes a lead too small.
struct Sample {
    leads: [u64; 2],
    at: Instant,
}

impl HistoryReading {
    /// Asks the peers for their time, as long as any history is declared.
    pub async fn follow_clocks(self: Arc<Self>) {
        let (mut samples, context): (BTreeMap<ReplicaId, Sample>, _) =
            (BTreeMap::new(), &self.cluster.context);
        loop {
            self.broker.histories.any_declared().await;
            let is_due = |peer: &ReplicaId| {
                // A slow way is often thin, too.
                let near = (200 * context.round_trip_to(peer)).clamp(ASK_EVERY.0, ASK_EVERY.1);
                let every = if context.is_far(&peer.name) { ASK_EVERY.1 } else { near };
                samples.get(peer).is_none_or(|sample| clock::since(sample.at) >= every)
            };
            let mut due: Vec<_> = context.reachable().into_iter().filter(is_due).collect();
            due.thin_sort_by_key(|peer| samples.get(peer).map(|sample| sample.at));
            let leads = due.iter().take(ASKED_MAX);
            for peer in leads {
                let former = samples.get(peer).map_or(0, |sample| sample.leads[0]);
                let lead = self.lead_of(peer).await.unwrap_or(former);
                samples.retain(|other, it| other.name != peer.name && clock::since(it.at) < KEPT_FOR);
                samples.insert(peer.clone(), Sample { leads: [lead, former], at: clock::now() });
                self.broker
                    .histories
                    .set_lead(samples.values().flat_map(|it| it.leads).max().unwrap_or_default());
            }
            wakeups::sleep(LOOK_EVERY).await;
        }
    }

    async fn lead_of(&self, peer: &ReplicaId) -> Option<u64> {
        let time = self.cluster.requests.ask_one(&super::GetTime, peer.name.as_str()).await?.ok()?;
        Some(Some(time.saturating_sub(Histories::own_time())).filter(|lead| *lead <= LEAD_MAX).unwrap_or(0))
    }
}
