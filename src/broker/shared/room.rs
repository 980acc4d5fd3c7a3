//! How many messages of a group its members get in advance. Sessions keep these in memory, because they may have to go
//! to another member at any time. All further ones wait in the group's backlog on the publisher's node.

use rumormq_mqtt::codec::packet::QoS;
use rumormq_router::{PeerGroupMembers, PeerIndex, ShareGroup, ShareTarget};
use rumormq_session::Session;
use smallvec::SmallVec;

use super::ShareGroups;
use crate::broker::client::Subscriber;

/// The bytes that a group's members may have queued together, in multiples of `run_bytes` (a backlog's paging unit).
const GROUP_QUEUE_PAGING_UNITS_MAX: usize = 8;
/// However large a group is, each member may queue `run_bytes` (a backlog's paging unit) divided by this number.
const GROUP_MEMBER_QUEUE_MIN_DIVISOR: usize = 16;

/// The limits that decide whether a group's members, here and on other nodes, may be given another message.
#[derive(Debug)]
pub(super) struct GroupMemberCapacity {
    /// The bytes that the queue of a member may have, with a connection and without one.
    connected: usize,
    offline: usize,
    /// The peers that already have as many of the group's messages as their members may hold.
    full: SmallVec<PeerIndex, 4>,
}

impl GroupMemberCapacity {
    /// Returns room for any number of messages.
    pub fn unlimited() -> GroupMemberCapacity {
        GroupMemberCapacity { connected: usize::MAX, offline: usize::MAX, full: SmallVec::new() }
    }

    /// Returns whether a member of this node has room.
    pub fn is_in(&self, session: &Session) -> bool {
        session.backlog().loose_bytes()
            < if session.negotiated().is_some() { self.connected } else { self.offline }
    }

    /// Returns whether the target is another node that has no room.
    pub fn is_full(&self, target: ShareTarget) -> bool {
        matches!(target, ShareTarget::Peer(index) if self.full.contains(&index))
    }
}

impl ShareGroups {
    /// Returns how many bytes each of the group's members on this node may have queued.
    pub(super) fn local_member_capacity(&self, group: &ShareGroup<Subscriber>) -> GroupMemberCapacity {
        let (blocks, cluster) = (&self.context.blocks, self.context.cluster());
        let members = group.peers().iter().map(|peer| peer.members.connected as usize).sum::<usize>();
        let (run_bytes, members) = (blocks.budget().bytes_per_message_run(), members + group.connected.len());
        let (whole, least) =
            (GROUP_QUEUE_PAGING_UNITS_MAX * run_bytes, run_bytes / GROUP_MEMBER_QUEUE_MIN_DIVISOR);
        let is_short = blocks.loose_bytes() + cluster.map_or(0, |it| it.shared.held_bytes())
            > blocks.budget().bytes_outside_blocks_max();
        let offline = if is_short { least } else { whole };
        GroupMemberCapacity { connected: (whole / members.max(1)).max(least), offline, full: SmallVec::new() }
    }

    /// Returns the queue limits of the group's members here, and the peers that are full, for a message with this QoS.
    pub(super) fn room(&self, group: &ShareGroup<Subscriber>, qos: QoS) -> GroupMemberCapacity {
        // If access rules restrict members, avoid the backlog: a message that only an offline member may read would
        // block the messages behind it.
        let may_wait = qos != QoS::AtMostOnce && !group.is_any_member_read_restricted();
        let Some(cluster) = self.context.cluster().filter(|it| may_wait && !it.shared.has_message_limit())
        else {
            return GroupMemberCapacity::unlimited();
        };
        let mut room = self.local_member_capacity(group);
        if group.peers().is_empty() {
            return room;
        }
        for (holder, load) in cluster.shared.loads(&group.share, room.connected.min(room.offline)) {
            let is_holder =
                |it: &&PeerGroupMembers| cluster.context.reached(it.peer).is_some_and(|it| it.0 == holder);
            let Some(peer) = group.peers().iter().find(is_holder) else { continue };
            let limits = &self.context.limits().session;
            // Allow each member its in-flight messages besides its queue, so that a stuck member leaves others room.
            let (members, in_flight) =
                (peer.members.total() as usize, usize::from(limits.max_inflight.get()));
            let in_flight = (in_flight * (load.bytes / load.messages)).min(limits.max_inflight_bytes());
            let limit = match peer.members.connected {
                0 => room.offline,
                _ => members.saturating_mul(room.connected + in_flight),
            };
            room.full.extend((load.bytes >= limit).then_some(peer.peer));
        }
        room
    }
}
