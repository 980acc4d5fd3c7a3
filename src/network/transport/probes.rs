//! The membership's probes, as the links use them: they say which members answer, and how slow the network is.

use std::time::{Duration, Instant};

use rumormq_gossip::IncarnationId;
use rumormq_gossip::chitchat::Membership;
use rumormq_gossip::probe::{MemberLiveness, NetworkConditions};
use rumormq_machine::clock;
use tokio::time::error::Elapsed;

use super::ClusterTransport;
use crate::link_state::is_slow;
use crate::membership::{Link, Peer};

impl ClusterTransport {
    /// Returns the measured state of the network within the site.
    pub(crate) fn conditions(&self) -> NetworkConditions {
        self.membership.read().as_ref().map(Membership::conditions).unwrap_or_default()
    }

    /// Returns for how long changes of the replicated sets are gathered before they are sent.
    pub fn gathering(&self) -> Duration {
        self.conditions().gathering()
    }

    /// Returns how to pace requests to many members, if the network is slow: the extra time for a response, and the time
    /// after which the next member is asked although no response has come.
    pub fn request_pacing(&self) -> Option<(Duration, Duration)> {
        let network = Some(self.conditions()).filter(|it| is_slow(*it))?;
        Some((2 * network.unseen_queue(), network.unseen_queue() / 2 + 2 * network.delay))
    }

    /// Returns the state of the network on the way to a member. Beside a LAN, that may be a slow network.
    pub(crate) fn conditions_towards(&self, member: &IncarnationId) -> NetworkConditions {
        self.membership.read().as_ref().map(|it| it.conditions_towards(member)).unwrap_or_default()
    }

    /// Returns the state of the network on a peer's link, by its probes and its pings.
    pub(crate) fn conditions_of_link(&self, peer: &Peer, link: &Link) -> NetworkConditions {
        let probed = self.conditions_towards(&link.incarnation_id);
        peer.gauge.lock().round_trips.conditions(probed, link.handshake / 2)
    }

    /// Returns when a member was last known to be on a LAN with this node.
    pub(crate) fn lan_confirmed(&self, member: &IncarnationId) -> Option<Instant> {
        self.membership.read().as_ref()?.lan_confirmed(member).map(clock::from_timer)
    }

    /// Waits for `work`, at most for `limit` plus `round_trips` round trips. A round trip is at least `delay`, and
    /// grows if the network becomes congested during the wait.
    pub(crate) async fn within<T>(
        &self,
        limit: Duration,
        round_trips: u32,
        delay: Duration,
        work: impl Future<Output = T>,
    ) -> Result<T, Elapsed> {
        let (began, mut work) = (clock::now(), std::pin::pin!(work));
        let deadline = || began + limit + round_trips * self.conditions().delay.max(delay);
        loop {
            match tokio::time::timeout_at(clock::timer(deadline()), &mut work).await {
                Err(_) if clock::now() < deadline() => {}
                result => return result,
            }
        }
    }

    /// Returns a member's health according to probes, or `None` if the member is not probed.
    pub fn health(&self, member: &IncarnationId) -> Option<MemberLiveness> {
        self.membership.read().as_ref()?.health(member)
    }

    /// Lets the starts before one that has recovered their state leave the membership.
    pub fn forget_starts_before(&self, start: &IncarnationId) {
        self.membership.read().iter().for_each(|membership| membership.forget_starts_before(start));
    }

    /// Passes a round trip that was measured on a link to the membership's estimate of the network.
    pub(crate) fn handle_round_trip(&self, member: &IncarnationId, took: Duration) {
        self.membership
            .read()
            .iter()
            .for_each(|membership| membership.handle_member_round_trip(member, took));
    }

    /// Probes a member at once.
    pub fn doubt(&self, member: &IncarnationId) {
        self.membership.read().iter().for_each(|membership| membership.doubt(member));
    }

    /// Tells the membership protocol that the links or paths to members have changed.
    pub(crate) fn handle_ways(&self) {
        self.membership.read().iter().for_each(Membership::handle_ways);
    }

    /// Handles a message of the membership that has come on a link or a path.
    pub fn handle_membership(&self, from: &IncarnationId, message: &[u8]) {
        self.membership.read().iter().for_each(|membership| membership.handle_message(from, message));
    }

    /// Returns the time since which a member answers datagrams, unless the last ones were unanswered.
    pub(crate) fn answers_since(&self, member: &IncarnationId) -> Option<Instant> {
        self.membership.read().as_ref()?.answers_since(member).map(clock::from_timer)
    }
}
