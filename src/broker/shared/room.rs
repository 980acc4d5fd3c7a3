//! How many messages of a group its members get in advance. Sessions keep these in memory, because they may have to go
//! to another member at any time. All further ones wait in the group's backlog on the publisher's node.

use smallvec::SmallVec;

use super::ShareGroups;
use crate::broker::client::Subscriber;
use crate::codec::packet::QoS;
use crate::router::{PeerIndex, PeerMembers, ShareGroup, ShareTarget};
use crate::session::Session;

/// The members of a group have this many runs of messages in their queues.
const GROUP_RUNS: usize = 8;
/// However many they are, each may have this part of a run.
const LEAST_PART: usize = 16;

/// The room that a group's members have for a message.
#[derive(Debug)]
pub(super) struct Room {
    /// The bytes that the queue of a member may have, with a connection and without one.
    connected: usize,
    offline: usize,
    /// The other nodes that have all that their members may get.
    full: SmallVec<[PeerIndex; 4]>,
}

impl Room {
    /// Returns room for any number of messages.
    pub fn unlimited() -> Room {
        Room { connected: usize::MAX, offline: usize::MAX, full: SmallVec::new() }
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
    /// Returns the room of this node's members.
    pub(super) fn room_here(&self, group: &ShareGroup<Subscriber>) -> Room {
        let (blocks, cluster) = (&self.context.blocks, self.context.cluster());
        let members = group.peers().iter().map(|peer| peer.members.connected as usize).sum::<usize>();
        let (run_bytes, members) = (blocks.budget().run_bytes(), members + group.connected.len());
        let (whole, least) = (GROUP_RUNS * run_bytes, run_bytes / LEAST_PART);
        let is_short = blocks.loose_bytes() + cluster.map_or(0, |it| it.shared.held_bytes())
            > blocks.budget().loose_max();
        let offline = if is_short { least } else { whole };
        Room { connected: (whole / members.max(1)).max(least), offline, full: SmallVec::new() }
    }

    /// Returns the room of all members for a message with this QoS.
    pub(super) fn room(&self, group: &ShareGroup<Subscriber>, qos: QoS) -> Room {
        // If members may read different messages, one that only an absent member may read would hold up the others.
        let may_wait = qos != QoS::AtMostOnce && !group.is_restricted();
        let Some(cluster) = self.context.cluster().filter(|it| may_wait && !it.shared.is_limited()) else {
            return Room::unlimited();
        };
        let mut room = self.room_here(group);
        if group.peers().is_empty() {
            return room;
        }
        for (holder, load) in cluster.shared.loads(&group.share, room.connected.min(room.offline)) {
            let is_holder =
                |it: &&PeerMembers| cluster.context.reached(it.peer).is_some_and(|it| it.0 == holder);
            let Some(peer) = group.peers().iter().find(is_holder) else { continue };
            let limits = &self.context.limits().session;
            // Each member may have a full window besides its queue. So one that is stuck leaves room for the others.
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
