//! The membership's probes, as the links use them: they say which members answer, and how slow the network is.

use std::time::{Duration, Instant};

use rumormq_gossip::ReplicaId;
use rumormq_gossip::chitchat::{Membership, Spell};
use rumormq_gossip::probe::{Conditions, Health};
use tokio::time::error::Elapsed;

use super::ClusterTransport;
use crate::machine::clock;

impl ClusterTransport {
    /// Returns the measured state of the network within the site.
    pub(crate) fn conditions(&self) -> Conditions {
        self.membership.read().as_ref().map(Membership::conditions).unwrap_or_default()
    }

    /// Waits for `work`, at most for `limit` and so many round trips of at least `delay`. A queue that builds up meanwhile extends the time.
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
            match tokio::time::timeout_at(deadline().into(), &mut work).await {
                Err(_) if clock::now() < deadline() => {}
                result => return result,
            }
        }
    }

    /// Returns the verdict on a member, if it gets probes.
    pub(crate) fn health(&self, member: &ReplicaId) -> Option<Health> {
        self.membership.read().as_ref()?.health(member)
    }

    /// Handles a round trip on a link.
    pub(crate) fn handle_round_trip(&self, took: Duration) {
        self.membership.read().iter().for_each(|membership| membership.handle_round_trip(took));
    }

    /// Probes a member at once.
    pub(crate) fn doubt(&self, member: &ReplicaId) {
        self.membership.read().iter().for_each(|membership| membership.doubt(member));
    }

    /// Handles a change of the ways to the members.
    pub(crate) fn handle_ways(&self) {
        self.membership.read().iter().for_each(Membership::handle_ways);
    }

    /// Handles a message of the membership that has come on a link or a path.
    pub(crate) fn handle_membership(&self, from: &ReplicaId, message: &[u8]) {
        self.membership.read().iter().for_each(|membership| membership.handle_message(from, message));
    }

    /// Returns whether datagrams of a member arrive.
    pub(crate) fn hears(&self, member: &ReplicaId, now: Instant) -> bool {
        self.heard(member, now).is_some_and(|spell| now.saturating_duration_since(spell.last).as_secs() == 0)
    }

    /// Returns the last period in which a member has answered datagrams, or one of release 0.1.2 has sent them.
    pub(super) fn heard(&self, member: &ReplicaId, now: Instant) -> Option<Spell> {
        if self.health(member).is_some() {
            return Some(Spell { since: self.membership.read().as_ref()?.answers_since(member)?, last: now });
        }
        let address = self.locator.sender(member)?;
        self.membership.read().as_ref()?.heard(address)
    }

    /// Has the heartbeats for release 0.1.2 go to these members above all, because they do not reach all others.
    pub(crate) fn gossip_with(&self, neighbours: &[&ReplicaId]) {
        let addresses = neighbours.iter().filter_map(|it| self.context.members.address_of(it)).collect();
        self.membership.read().as_ref().inspect(|membership| membership.set_neighbours(addresses));
    }
}
