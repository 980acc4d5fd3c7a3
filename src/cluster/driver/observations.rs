//! Passes the reports of membership gossip to the members and the replicated sets.

use rumormq_gossip::chitchat::{self, Liveness};
use rumormq_gossip::probe::MemberLiveness;
use rumormq_gossip::{Head, Incarnation, Observation, SetId, Status};
use rumormq_wire::gossip::REPLICATED_SET_SPECS;
use rumormq_wire::{
    LAST_FOUND_INCARNATION_KEY, PROCESS_IDENTITY_KEY, RECOVERY_STATUS_KEY, latest_change_gossip_key,
};

use rumormq_network::member_status;

use crate::cluster::Cluster;

impl Cluster {
    /// Handles news of a member: from membership gossip, or for another site from the set of sites.
    pub(in crate::cluster) fn handle_member_news(
        &self,
        observation: chitchat::Observation,
        now: std::time::Instant,
    ) {
        // News of a member can still arrive after it has left.
        let roster = self.context.roster();
        // The keys of a replaced start are needed for as long as it is in the replicated sets.
        let is_needed = observation.liveness == Liveness::Forgotten
            && roster.has_start(&observation.replica)
            && roster.last_start(&observation.replica.name).as_ref() > Some(&observation.replica);
        drop(roster);
        if !is_needed && !self.sets.node().has_left(&observation.replica) {
            self.context.members.note(&observation);
            self.transport.locator.handle_observation(&observation, now);
        }
        if observation.conflict {
            tracing::error!(replica = %observation.replica, "two nodes have one name: stop one of them, and start it under another --node");
        }
        // Members of other sites announce their latest change of each set as a gossip key.
        let heads = REPLICATED_SET_SPECS.iter().enumerate().filter_map(|(at, set)| {
            let head: Head = observation.keys.get(&latest_change_gossip_key(set.name))?.parse().ok()?;
            Some((SetId(at as u8), head))
        });
        let keys = &observation.keys;
        let has_settled = keys.contains_key(PROCESS_IDENTITY_KEY)
            && keys.get(RECOVERY_STATUS_KEY).is_none_or(String::is_empty);
        if has_settled {
            self.transport.forget_starts_before(&observation.replica);
        }
        let settled = has_settled
            .then(|| observation.replica.clone())
            .filter(|it| self.replicas.note_peer_recovered(it));
        if let Some((start, found)) =
            settled.as_ref().zip(keys.get(LAST_FOUND_INCARNATION_KEY).and_then(|it| it.parse().ok()))
        {
            self.replicas.report_lost_between(Incarnation(found), start);
        }
        let mut observation = Observation {
            alive: observation.liveness == Liveness::Alive,
            status: member_status(&observation),
            heads: heads.collect(),
            replica: observation.replica,
        };
        let health = self.transport.health(&observation.replica);
        self.sets.with_replication(now, |replication| {
            // Membership gossip does not say who has taken the sessions. The digest of a peer does, and ends the member then.
            if observation.status == Status::Left
                && replication.node.is_member(&observation.replica)
                && replication.may_lack_routes_of_site()
            {
                observation.status = Status::Stopped;
            }
            match health {
                Some(health) => {
                    replication.node.handle_verdict(observation, health == MemberLiveness::Suspect, now)
                }
                None => replication.node.handle_observation(observation, now),
            }
            settled.inspect(|incarnation_id| replication.node.handle_settled(incarnation_id, now));
        });
        self.context.changes.note();
    }
}
