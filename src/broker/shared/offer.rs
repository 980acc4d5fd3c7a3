//! The choice among the members that a group has on this node.

use std::sync::Arc;

use rumormq_mqtt::codec::packet::QoS;
use rumormq_mqtt::message::DeliveryToken;
use rumormq_router::{GroupMemberSelector, ShareGroup, ShareMember};
use rumormq_session::frames::PublishFrames;
use rumormq_session::{DropReason, Session, SessionDeliveryOutcome};

use super::ShareGroups;
use super::rebalancing::GroupsToRebalance;
use super::room::GroupMemberCapacity;
use crate::broker::client::Subscriber;
use crate::broker::context::FlushAndMetricsBatch;
use crate::broker::delivery::{Deliverer, DeliveryCause, DeliverySkipReason};
use crate::broker::persistence::BrokerStorage;

/// An attempt to give one message to one member of a group.
pub(super) struct GroupDeliveryAttempt<'a, 'f> {
    delivery: &'a Deliverer,
    storage: &'a BrokerStorage,
    crowded: &'a GroupsToRebalance,
    pub frames: &'a mut PublishFrames<'f>,
    pub choice: GroupMemberSelector,
    token: &'a Arc<DeliveryToken>,
    batch: &'a mut FlushAndMetricsBatch,
    /// Only members with room get the message.
    pub room: GroupMemberCapacity,
    /// Whether a member was skipped because it may not read the message.
    pub is_denied: bool,
    /// Whether a member was skipped because it has no room.
    pub is_full: bool,
}

impl<'a, 'f> GroupDeliveryAttempt<'a, 'f> {
    pub fn new(
        shares: &'a ShareGroups,
        frames: &'a mut PublishFrames<'f>,
        key: u64,
        token: &'a Arc<DeliveryToken>,
        room: GroupMemberCapacity,
        batch: &'a mut FlushAndMetricsBatch,
    ) -> Self {
        let (delivery, storage, choice) = (&*shares.delivery, &*shares.storage, shares.choice(key));
        GroupDeliveryAttempt {
            delivery,
            storage,
            crowded: &shares.crowded,
            frames,
            choice,
            token,
            batch,
            room,
            is_denied: false,
            is_full: false,
        }
    }

    /// Gives the message to the connected member that the strategy chooses, or to the next one that can send it now. If
    /// none can, queues it for a member with room. If the strategy names a fixed member, queues it there at once.
    pub fn give_connected(&mut self, group: &ShareGroup<Subscriber>) -> Result<(), DropReason> {
        let members = &group.connected;
        if members.is_empty() {
            return Err(DropReason::Offline);
        }
        let first = group.choose_member(self.choice, members);
        let in_turn = || members[first..].iter().chain(&members[..first]);
        let is_firm = self.choice.is_pinned_to_one_member();
        if !is_firm
            && self.give_to_first_eligible(in_turn(), Session::is_ready_for, DropReason::Offline).is_ok()
        {
            return Ok(());
        }
        self.enqueue_for_first_with_room(in_turn(), |session, _| session.negotiated().is_some(), is_firm)?;
        self.crowded.note(group, self.batch.now);
        Ok(())
    }

    /// Gives the message to this member, if the member is connected and its Maximum Packet Size allows it.
    pub fn give_to(&mut self, member: &ShareMember<Subscriber>) -> Result<(), DropReason> {
        let limit = member.subscriber.lock().session.negotiated().ok_or(DropReason::Offline)?.max_packet_size;
        // Check the size now: the session would notice an oversized message only when sending, and then drop it.
        if self.frames.message().size() > limit as usize {
            return Err(DropReason::PacketTooLarge);
        }
        self.give_to_first_eligible(std::iter::once(member), |_, _| true, DropReason::Offline)
    }

    /// Queues the message in a session without a connection. This is the session that was disconnected last, which may
    /// have older messages, unless the strategy names another.
    pub fn give_offline(&mut self, group: &ShareGroup<Subscriber>) -> Result<(), DropReason> {
        let members = &group.offline;
        if members.is_empty() {
            return Err(DropReason::Offline);
        }
        let first = if self.choice.is_pinned_to_one_member() {
            group.choose_member(self.choice, members)
        } else {
            members.len() - 1
        };
        let in_turn = members[..=first].iter().rev().chain(members[first + 1..].iter().rev());
        self.enqueue_for_first_with_room(in_turn, |_, qos| qos > QoS::AtMostOnce, true)
    }

    /// Like [`GroupDeliveryAttempt::give_to_first_eligible`], but skips members whose queues are full. With `is_firm`, stops at the first full member.
    fn enqueue_for_first_with_room<'m>(
        &mut self,
        members: impl Iterator<Item = &'m ShareMember<Subscriber>>,
        is_fit: fn(&Session, QoS) -> bool,
        is_firm: bool,
    ) -> Result<(), DropReason> {
        let mut reason = DropReason::Offline;
        for member in members {
            if !self.room.is_in(&member.subscriber.lock().session) {
                self.is_full = true;
                if is_firm {
                    break;
                }
                continue;
            }
            match self.give_to_first_eligible(std::iter::once(member), is_fit, reason) {
                Ok(()) => return Ok(()),
                Err(why) => reason = why,
            }
        }
        Err(reason)
    }

    /// Gives the message to the first of these members that `is_fit` accepts and whose limits allow it. The error is the
    /// reason of the last member that dropped it, or else `reason`.
    fn give_to_first_eligible<'m>(
        &mut self,
        members: impl Iterator<Item = &'m ShareMember<Subscriber>>,
        is_fit: fn(&Session, QoS) -> bool,
        mut reason: DropReason,
    ) -> Result<(), DropReason> {
        let occasion = DeliveryCause::Shared(self.token, is_fit);
        for ShareMember { subscriber: Subscriber(client), subscription, .. } in members {
            let mut state = client.lock();
            self.storage.track_group_member(client, &mut state);
            match self.delivery.deliver_copy(client, state, subscription, occasion, self.frames, self.batch) {
                Ok(SessionDeliveryOutcome::Dropped(why)) => reason = why,
                Ok(_) => return Ok(()),
                Err(skipped) => self.is_denied |= skipped == DeliverySkipReason::Denied,
            }
        }
        Err(reason)
    }
}
