//! Members in other sites. This node has no link to them, and the application says whether they are alive.
//!
//! They acknowledge a change only when they are asked, because that costs bytes on a WAN link: for a change that is to
//! wait for all sites, and now and then for tombstones.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use serde::{Deserialize, Serialize};

use super::Node;
use crate::delta::SetId;
use crate::incarnation_id::{IncarnationId, NodeName};
use crate::message::Ack;

/// The time between two requests for acknowledgements that let tombstones go.
const TOMBSTONE_ACK_REQUEST_EVERY: Duration = Duration::from_secs(120);

/// A message between two members without a link, such as those in different sites. The application carries it, and may lose it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum FarMessage {
    /// Asks for an acknowledgement when the sender's lane is applied up to this sequence number.
    Ask(SetId, u64),
    /// The answer.
    Ack(Ack),
}

/// The open questions of one member in another site.
#[derive(Debug)]
pub(super) struct CrossSiteAckRequests {
    /// By set: the sequence number of its lane that it wants acknowledged, or 0.
    wanted: Vec<u64>,
    /// By set: the sequence number of this node's lane about which it was last asked.
    asked: Vec<u64>,
}

impl Node {
    /// Notes that a member is in another site.
    pub fn set_far(&mut self, incarnation_id: &IncarnationId) {
        let sets = self.sets.len();
        if let Some(member) = self.members.get_mut(incarnation_id).filter(|member| member.far.is_none()) {
            member.far = Some(CrossSiteAckRequests { wanted: vec![0; sets], asked: vec![0; sets] });
            self.mesh_stale = true;
        }
    }

    /// Returns whether a member is known to be in another site.
    pub fn is_far(&self, incarnation_id: &IncarnationId) -> bool {
        self.members.get(incarnation_id).is_some_and(|member| member.far.is_some())
    }

    /// Lets [`Node::await_settled`] wait for members in other sites, too.
    pub fn wait_for_far_members(&mut self) {
        self.waits_for_far = true;
    }

    /// Raises [`Config::max_members`](crate::Config::max_members), because the cluster has several sites.
    pub fn allow_members(&mut self, count: usize) {
        self.config.max_members = self.config.max_members.max(count);
    }

    /// Names the nodes of this site that hold WAN links. Every node of the site links to them.
    pub fn set_line_holders(&mut self, holders: BTreeSet<NodeName>) {
        self.wan_link_holders = holders;
    }

    /// Handles a message that the application has carried from a member.
    pub fn handle_far_message(&mut self, from: &IncarnationId, message: FarMessage, now: Instant) {
        match message {
            _ if !self.is_far(from) => self.handle_path_message(from, message, now),
            FarMessage::Ask(set, seq) if self.wan_link_sets.contains(set) => {
                if let Some(far) = self.members.get_mut(from).and_then(|member| member.far.as_mut()) {
                    far.wanted[usize::from(set.0)] = seq;
                    self.answer_cross_site_ack_request(set, from);
                }
            }
            FarMessage::Ack(ack) if ack.replica == self.me && self.wan_link_sets.contains(ack.set) => {
                self.member_applied(from, ack.set, ack.seq, &ack.heads, now);
            }
            _ => {}
        }
    }

    /// Returns the next message that the application is to carry to a member.
    pub fn poll_far_message(&mut self) -> Option<(IncarnationId, FarMessage)> {
        self.far_outbox.pop_front()
    }

    /// Returns whether changes of a set wait for members in other sites.
    pub(super) fn waits_for_other_sites(&self, set: SetId) -> bool {
        self.waits_for_far && self.wan_link_sets.contains(set)
    }

    /// Acknowledges a member's lane if it has asked for that, and the lane has come so far.
    pub(super) fn answer_cross_site_ack_request(&mut self, set: SetId, incarnation_id: &IncarnationId) {
        let seq = self.lane(set, incarnation_id).map_or(0, |lane| lane.head().seq);
        let Some(far) = self.members.get_mut(incarnation_id).and_then(|member| member.far.as_mut()) else {
            return;
        };
        if (1..=seq).contains(&far.wanted[usize::from(set.0)]) {
            far.wanted[usize::from(set.0)] = 0;
            let heads = self
                .heads()
                .into_iter()
                .filter(|(set, head)| head.seq > 0 && self.wan_link_sets.contains(*set));
            let heads = heads.map(|(set, head)| (set, head.seq)).collect();
            let ack = Ack { set, replica: incarnation_id.clone(), seq, by: self.me.clone(), heads };
            self.far_outbox.push_back((incarnation_id.clone(), FarMessage::Ack(ack)));
        }
    }

    /// Asks the live members in other sites that have not acknowledged `seq`, unless they were asked and `again` is false.
    pub(super) fn request_cross_site_acks(&mut self, set: SetId, seq: u64, again: bool) {
        for (incarnation_id, member) in
            self.members.iter_mut().filter(|(_, it)| it.is_live() && it.acked(set) < seq)
        {
            let Some(asked) = member.far.as_mut().map(|far| &mut far.asked[usize::from(set.0)]) else {
                continue;
            };
            if std::mem::replace(asked, seq) != seq || again {
                self.far_outbox.push_back((incarnation_id.clone(), FarMessage::Ask(set, seq)));
            }
        }
    }

    /// Asks for the acknowledgements that tombstones wait for. Called periodically.
    pub(super) fn request_tombstone_acks(&mut self, now: Instant) {
        if now < self.far_asked + TOMBSTONE_ACK_REQUEST_EVERY {
            return;
        }
        self.far_asked = now;
        for set in self.set_ids() {
            let has_tombstones =
                self.registers[usize::from(set.0)].as_ref().is_some_and(|it| it.tombstones() > 0);
            if has_tombstones && self.wan_link_sets.contains(set) {
                self.request_cross_site_acks(set, self.head(set).seq, true);
            }
        }
    }
}
