//! Asks the members for their clocks, when the [cluster's clock](rumormq_network::ClusterClock) needs them.

use std::sync::Arc;
use std::time::Duration;

use futures_util::future::join_all;
use rumormq_custody::NodePhase;
use rumormq_gossip::IncarnationId;
use rumormq_machine::backoff::Backoff;
use rumormq_machine::{clock, wakeups};
use rumormq_network::{CLOCK_VOTERS_MAX, ClockReading};
use serde::{Deserialize, Serialize};

use crate::cluster::Cluster;
use crate::cluster::requests::{InterNodeRequest, RequestClass, RequestFormat};

/// The growing pauses between two polls of the members' clocks, while the clocks disagree on the cluster's time.
const CLOCK_DISAGREEMENT_BACKOFF: Backoff = Backoff::from_millis(2_000, 300_000);
/// The usual time between two polls of the members' clocks. Clocks without NTP drift apart by some seconds a day.
const CLOCK_VOTE_EVERY: Duration = Duration::from_secs(3600);
/// The time between two measurements of how far a member's clock is ahead: in this site, and in another site.
const MEASURE_CLOCK_LEAD_EVERY: (Duration, Duration) = (Duration::from_secs(2), Duration::from_secs(60));

/// The request for a node's clocks.
#[derive(Serialize, Deserialize)]
struct GetTime {
    /// Whether the time of the asking node has moved.
    has_moved: bool,
}

impl InterNodeRequest for GetTime {
    type Response = ClockReading;
    const FORMAT: RequestFormat = RequestFormat::Postcard(b"H\0");
    const RESPONSE_FORMAT: RequestFormat = Self::FORMAT;
    const CLASS: RequestClass = RequestClass::History;
}

impl Cluster {
    /// Answers requests for this node's clocks, and polls the members' clocks to set the cluster's time. Runs until the
    /// node stops.
    pub(in crate::cluster) async fn run_clock_sync(self: Arc<Self>) {
        self.requests.dispatcher.serve_async(&self.context, |GetTime { has_moved }, context| {
            if has_moved {
                context.clock.doubt();
            }
            Box::pin(async move { context.clock.read() })
        });
        let (time, mut voted, mut repeats) = (&self.context.clock, clock::now(), 0);
        loop {
            // Poll, because the operating system gives no signal when its clock jumps.
            wakeups::sleep_to_aligned_tick(wakeups::WAITING_JOB_TICK_EVERY).await;
            let is_contested = time.is_contested() && self.context.phase() == NodePhase::Serving;
            repeats = if is_contested { repeats } else { 0 };
            let pause =
                if is_contested { CLOCK_DISAGREEMENT_BACKOFF.pause(repeats + 1) } else { CLOCK_VOTE_EVERY };
            let Some(has_moved) =
                time.take_recheck_request().or((clock::since(voted) >= pause).then_some(false))
            else {
                continue;
            };
            let mut members = self.context.reachable();
            members.truncate(if has_moved { usize::MAX } else { CLOCK_VOTERS_MAX - 1 });
            for members in members.chunks(CLOCK_VOTERS_MAX) {
                join_all(members.iter().map(|it| self.read_clock_of(it, has_moved))).await;
            }
            self.set_time_from_readings();
            (voted, repeats) = (clock::now(), repeats + 1);
        }
    }

    /// Sets the cluster's time on this node from the known clock readings of the members.
    pub fn set_time_from_readings(&self) {
        let others = self.context.roster().all(clock::now()).len();
        let members = 1 + others.max((!self.transport.is_cluster_of_one()).into());
        if let Some(downtime) = self.context.clock.decide(members) {
            tracing::info!(
                seconds = downtime.length.as_secs(),
                "the time is trusted now, so the node's downtime counts"
            );
            self.context.blocks().clock.handle_late_downtime(downtime);
            // A link may be about to carry them.
            self.streams.drop_expired_in(downtime);
        }
    }

    /// Measures how far the members' clocks are [ahead](rumormq_network::ClusterClock::largest_member_lead_us), where that is due, and
    /// then pauses. Call this in a loop while the measurements are needed.
    pub async fn measure_clock_leads(&self) {
        let (context, mut due) = (&self.context, self.context.reachable());
        due.retain(|peer| {
            // Ask less often over a path with a long round trip, which often has little bandwidth, too.
            let near = (200 * context.round_trip_to(peer))
                .clamp(MEASURE_CLOCK_LEAD_EVERY.0, MEASURE_CLOCK_LEAD_EVERY.1);
            let every = if context.is_far(&peer.name) { MEASURE_CLOCK_LEAD_EVERY.1 } else { near };
            context.clock.last_reading_at(&peer.name).is_none_or(|at| clock::since(at) >= every)
        });
        due.sort_by_key(|peer| context.clock.last_reading_at(&peer.name));
        for peer in due.iter().take(CLOCK_VOTERS_MAX) {
            self.read_clock_of(peer, false).await;
        }
        wakeups::sleep_to_aligned_tick(wakeups::WAITING_JOB_TICK_EVERY).await;
    }

    async fn read_clock_of(&self, member: &IncarnationId, has_moved: bool) {
        let asked = clock::now();
        if let Some(Ok(reading)) = self.requests.ask_one(&GetTime { has_moved }, member.name.as_str()).await {
            self.context.clock.handle_reading(member, reading, clock::since(asked));
        }
    }
}
