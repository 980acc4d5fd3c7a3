//! Gives the [`Verdicts`] on other nodes the signs of life that the network has.

use std::time::{Duration, Instant};

use rumormq_custody::{SignsOfLife, Verdict};
use rumormq_gossip::{Incarnation, IncarnationId, MemberState, NodeName};
use rumormq_machine::clock;
use rumormq_network::Standing;

use super::ClusterContext;
use crate::cluster::config::ClusterConfig;

/// Returns the time that the failure detector needs to hear a member, or to find it dead.
pub(super) fn detection_time(config: &ClusterConfig, round_trip: Duration) -> Duration {
    config.gossip_interval.mul_f64(config.phi) * 5 / 3 + 15 * round_trip
}

impl ClusterContext {
    /// Returns whether a start is alive or dead, as far as this node can tell.
    pub(crate) fn verdict(&self, start: &IncarnationId) -> Verdict {
        if *start == self.me() {
            return Verdict::Alive;
        }
        let roster = self.roster();
        let stop = roster.stop_of(&start.name).filter(|it| it.start == start.incarnation);
        let announced = match roster.standing(&start.name) {
            Some(Standing::Left) => Some(MemberState::Left),
            _ => stop.map(|_| MemberState::Stopped),
        };
        let signs = SignsOfLife {
            state: announced.or_else(|| roster.state(start)),
            answers: self.answers(start),
            was_live: roster.was_live(start),
            is_succeeded: start.name == *self.name_of_node()
                || roster.last_start(&start.name).max(self.peers.linked(&start.name)).as_ref() > Some(start),
        };
        self.verdicts.lock().of(start, signs, clock::now())
    }

    /// Returns the last known start of each other member that counts now. A member without one gets a placeholder.
    pub(in crate::cluster) fn last_starts(&self) -> Vec<IncarnationId> {
        let roster = self.roster();
        let last = |name: NodeName| {
            roster.last_start(&name).unwrap_or(IncarnationId { name, incarnation: Incarnation(1) })
        };
        roster.current(clock::now()).into_iter().map(last).collect()
    }

    /// Returns whether this process was suspended so recently that it cannot judge other nodes yet.
    pub fn was_suspended(&self) -> bool {
        self.verdicts.lock().was_suspended(clock::now())
    }

    /// Returns whether this process has run for long enough to have heard each member that it can reach.
    pub(in crate::cluster) fn has_listened(&self) -> bool {
        self.verdicts.lock().has_listened(clock::now())
    }

    /// Returns when a verdict may next change although no sign of life does.
    pub(in crate::cluster) fn verdicts_valid_until(&self) -> Option<Instant> {
        self.verdicts.lock().poll_timeout(clock::now())
    }

    /// Notes that this process runs. A gap between two calls counts as a suspension.
    pub(in crate::cluster) fn note_beat(&self) {
        let (roster, detection) = (self.roster(), detection_time(&self.config, self.round_trip_in_site()));
        let silent = roster.latest_starts().filter(|it| roster.is_live(it) && !self.answers(it));
        let silent = Vec::from_iter(silent.cloned());
        self.verdicts.lock().handle_beat(silent, detection, clock::now());
    }
}
