//! The changes that live members lack, as far as this node knows.

use std::time::Instant;

use super::Node;
use super::members::MemberRecord;
use crate::delta::SetId;
use crate::incarnation_id::IncarnationId;

/// A lane of which a node lacks changes. The changes may only be on their way.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct LaneLag {
    /// The node that lacks the changes.
    pub node: IncarnationId,
    /// The owner of the lane.
    pub origin: IncarnationId,
    /// The set of the lane.
    pub set: SetId,
    /// The sequence number up to which `node` has applied the lane.
    pub applied: u64,
    /// The sequence number that `node` has to reach. It is higher than `applied`.
    pub known: u64,
    /// The number of changes that have still to arrive. It falls during a transfer in pieces, while `applied` stays.
    pub missing: u64,
}

impl Node {
    /// Returns the changes that this node lacks, those of its own that members have not acknowledged, and those that its
    /// WAN links have still to carry. It includes members that are not live.
    pub fn lags(&self, now: Instant) -> Vec<LaneLag> {
        let mut lags = Vec::new();
        for (id, member) in &self.members {
            for set in self.awaited_sets() {
                lags.extend(self.own_lag(set, id, member));
                lags.extend(self.member_lag(set, id, member));
            }
        }
        for (peer, wan_link) in &self.wan_links {
            for (set, origin) in wan_link.waiting_lanes(now) {
                let applied = self.slot(origin).map_or(u64::MAX, |slot| wan_link.has.get(*set, slot));
                let known = self.applied(*set, origin).map_or(0, |head| head.seq);
                lags.extend(LaneLag::between(peer, origin, *set, applied, known));
            }
        }
        lags
    }

    /// Returns how far this node lags in a member's lane.
    fn own_lag(&self, set: SetId, origin: &IncarnationId, member: &MemberRecord) -> Option<LaneLag> {
        let lane = self.lane(set, origin);
        let applied = lane.map_or(0, |lane| lane.head().seq);
        // A copy in doubt is fetched again, although it may have the newest sequence number.
        let known = member.known_seq(set).max(applied + u64::from(lane.is_some_and(|lane| lane.in_doubt())));
        let lag = LaneLag::between(&self.me, origin, set, applied, known)?;
        let arrived = self.staged(set, origin).unwrap_or(0).clamp(applied, known - 1);
        Some(LaneLag { missing: known - arrived, ..lag })
    }

    /// Returns how far a member lags in this node's lane. Members of other sites do not acknowledge every change, and
    /// greetings in a grid leave out old changes.
    fn member_lag(&self, set: SetId, id: &IncarnationId, member: &MemberRecord) -> Option<LaneLag> {
        if member.far.is_some() || !self.mesh.is_full() {
            return None;
        }
        let applied = member.acked(set).max(member.pending_acks.highest(set));
        LaneLag::between(id, &self.me, set, applied, self.head(set).seq)
    }
}

impl LaneLag {
    fn between(
        node: &IncarnationId,
        origin: &IncarnationId,
        set: SetId,
        applied: u64,
        known: u64,
    ) -> Option<LaneLag> {
        let missing = known.checked_sub(applied).filter(|missing| *missing > 0)?;
        Some(LaneLag { node: node.clone(), origin: origin.clone(), set, applied, known, missing })
    }
}
