//! Shared subscriptions: each message goes to one member of the group, anywhere in the cluster.
//!
//! The publisher's node chooses a node, and that node chooses one of its members. [`rumormq_router::ShareGroup`] has the
//! rules for both. While a session has a message of QoS 1 or 2, the message carries a [`DeliveryToken`]. If the session
//! cannot deliver the message any more, its node chooses another member.

use std::collections::HashSet;
use std::sync::Arc;
use std::time::Instant;

use rumormq_gossip::IncarnationId;
use rumormq_mqtt::codec::packet::QoS;
use rumormq_mqtt::message::{
    ApplicationMessage, DeliveryToken, DeliveryTokenOrigin, Message, PublishId, QueuedMessage,
    SharedDeliveryOutcome,
};
use rumormq_mqtt::topic::{ShareName, SubscriptionFilter};
use rumormq_network::Peer;
use rumormq_router::{
    GroupMemberCount, GroupMemberSelector, MatchedReceivers, PeerGroupMembers, ShareGroup, ShareTarget,
    Strategy,
};
use rumormq_session::frames::PublishFrames;
use rumormq_session::{DropReason, SessionDeliveryOutcome};
use rumormq_storage::backlog::{
    BacklogReceiver, BacklogRemovalReason, CountedPublishIds, LossReason, NoLongerOwedReason,
};
use rumormq_wire::forward::{ForwardedGroupDelivery, OwnedGroupDelivery};

use super::ShareGroups;
use super::offer::GroupDeliveryAttempt;
use super::room::GroupMemberCapacity;
use crate::broker::client::{Client, Subscriber};
use crate::broker::context::FlushAndMetricsBatch;
use crate::cluster::host::SharedMessage;

/// The result of looking for a group member that takes a message.
enum MemberOfferOutcome {
    /// A session on this node has the message.
    Delivered,
    /// This other node is to choose a member.
    Forward(IncarnationId, Arc<Peer>),
    /// There are members, but none of them can be reached and has room now.
    Waits,
    /// No member may read the message.
    Denied,
    /// There is no member to which the message is owed, or their limits do not allow it.
    Dropped(DropReason),
}

/// The deliveries of one publish to groups for which another node has to choose the member.
#[derive(Default)]
pub(crate) struct GroupDeliveriesToForward {
    pub shares: Vec<(Arc<Peer>, OwnedGroupDelivery)>,
    pub message: Option<Arc<Message>>,
}

impl ShareGroups {
    /// Gives messages that a session could not deliver to other members.
    pub(crate) fn pass_on(&self, messages: Vec<QueuedMessage>, batch: &mut FlushAndMetricsBatch) {
        for queued in messages {
            // Skip the jobs of queues: a job returns to its origin when its delivery token is dropped.
            let Some(token) = queued.token.as_ref().filter(|token| !token.is_lease()) else { continue };
            let share = token.share();
            let Some(group) = self.group(share).filter(|_| !queued.message.is_expired(batch.now)) else {
                self.note_undeliverable_message(share, &queued.message, batch.now);
                token.consume();
                continue;
            };
            let key = self.member_selection_hash(queued.message.topic(), None);
            let delivered = PublishFrames::with_message(&queued.message, batch.now, |frames| {
                !group.is_queue()
                    && GroupDeliveryAttempt::new(
                        self,
                        frames,
                        key,
                        token,
                        GroupMemberCapacity::unlimited(),
                        batch,
                    )
                    .give_connected(&group)
                    .is_ok()
            });
            if delivered != Some(true) {
                // The message's origin may be gone, so this node stores the message and becomes responsible for it.
                token.consume();
                let mut kept = SharedMessage::new(queued.message.clone(), share.clone(), key);
                self.context.cluster().inspect(|it| it.shared.with_backlogs(|it| it.store(&mut kept)));
                self.share(kept, None, batch);
            }
        }
    }

    /// Notes that no member gets a message: it has expired, or its group has ended with the last member (MQTT 5.0, 4.8.2).
    /// The message has come back from a member, which may have got it.
    fn note_undeliverable_message(&self, share: &SubscriptionFilter, message: &Message, now: Instant) {
        let exit = match message.is_expired(now) {
            true => BacklogRemovalReason::End(NoLongerOwedReason::Expired),
            false => self.drop_outcome_without_member(share),
        };
        self.context.blocks.note_messages_removed(exit, BacklogReceiver::Group(share), || {
            CountedPublishIds::one(message.publish)
        });
    }

    /// Chooses a member for each group that a publish matches. Returns the deliveries to forward to other nodes.
    #[inline(never)]
    pub(crate) fn dispatch_to_groups(
        &self,
        application: &ApplicationMessage<'_>,
        publish: Option<PublishId>,
        matches: &MatchedReceivers<Subscriber>,
        from: Option<&Client>,
        message: Option<Arc<Message>>,
        batch: &mut FlushAndMetricsBatch,
    ) -> GroupDeliveriesToForward {
        let mut frames = PublishFrames::new(application, batch.now);
        frames.set_message(message);
        publish.inspect(|publish| frames.set_publish_id(*publish));
        let key = self.member_selection_hash(application.topic.as_str(), from);
        let mut shares = Vec::new();
        for group in &matches.groups {
            if group.is_queue() {
                let job = match application.qos {
                    // A QoS 0 publish becomes a QoS 1 job, because a worker has to acknowledge each job.
                    QoS::AtMostOnce => {
                        ApplicationMessage { qos: QoS::AtLeastOnce, ..*application }.to_kept(None, batch.now)
                    }
                    _ => frames.message().clone(),
                };
                self.queues.append(group, job, key, batch);
                continue;
            }
            let outcome = if application.qos != QoS::AtMostOnce && self.has_backlog(&group.share) {
                MemberOfferOutcome::Waits
            } else {
                let room = self.room(group, application.qos);
                self.offer(
                    group,
                    &mut GroupDeliveryAttempt::new(self, &mut frames, key, &group.token, room, batch),
                    None,
                )
            };
            let mut keep = |holder: Option<&IncarnationId>| {
                self.keep(SharedMessage::new(frames.message().clone(), group.share.clone(), key), holder)
            };
            match outcome {
                MemberOfferOutcome::Delivered | MemberOfferOutcome::Denied => {}
                MemberOfferOutcome::Dropped(reason) => {
                    batch.count_delivered(SessionDeliveryOutcome::Dropped(reason), application.qos);
                    if reason == DropReason::QueueFull {
                        let (exit, receiver) = (
                            BacklogRemovalReason::Loss(LossReason::Limit),
                            BacklogReceiver::Group(&group.share),
                        );
                        self.context
                            .blocks
                            .note_messages_removed(exit, receiver, || CountedPublishIds::one(publish));
                    }
                }
                // No publisher waits for another site, so the message is stored before it goes there.
                MemberOfferOutcome::Forward(_, peer)
                    if application.qos != QoS::AtMostOnce && !peer.is_awaited() =>
                {
                    keep(None);
                    self.context.cluster().inspect(|cluster| cluster.shared.note_room(&group.share));
                    batch.note_change(&self.storage.gate, true);
                }
                MemberOfferOutcome::Forward(incarnation_id, peer) => {
                    let copy =
                        if application.qos == QoS::AtMostOnce { 0 } else { keep(Some(&incarnation_id)).copy };
                    shares.push((peer, OwnedGroupDelivery { share: group.share.clone(), key, copy }));
                }
                MemberOfferOutcome::Waits => {
                    if keep(None).has_sealed {
                        self.storage.delay_ack_if_disk_congested(batch);
                    }
                    batch.note_change(&self.storage.gate, true);
                }
            }
        }
        GroupDeliveriesToForward { shares, message: frames.take_message() }
    }

    /// Chooses another member for a message that has come back undelivered, but none on the node `except`.
    pub(crate) fn share(
        &self,
        kept: SharedMessage,
        except: Option<&IncarnationId>,
        batch: &mut FlushAndMetricsBatch,
    ) {
        let left = match self.group(&kept.share) {
            Some(group) if group.is_queue() => Some(kept),
            // Ignore the members' room: returned messages have fitted into a member's queue before, so they are few.
            Some(group) => {
                self.dispatch_stored_message(&group, kept, GroupMemberCapacity::unlimited(), except, batch)
            }
            None if self.has_backlog(&kept.share) => Some(kept),
            None => return self.note_undeliverable_message(&kept.share, &kept.entry.message, batch.now),
        };
        if let Some(mut kept) = left {
            self.context.cluster().inspect(|it| it.shared.with_backlogs(|it| it.note_returned(&mut kept)));
            self.keep(kept, None);
        }
    }

    /// Gives a message that this node keeps to a member with room. Returns the message if it has to wait.
    pub(super) fn dispatch_stored_message(
        &self,
        group: &ShareGroup<Subscriber>,
        kept: SharedMessage,
        room: GroupMemberCapacity,
        except: Option<&IncarnationId>,
        batch: &mut FlushAndMetricsBatch,
    ) -> Option<SharedMessage> {
        let (message, key) = (kept.entry.message.clone(), kept.entry.key);
        if message.is_expired(batch.now) {
            self.context.metrics.messages_dropped.with_label_values(&["expired"]).inc();
            return None;
        }
        let outcome = PublishFrames::with_message(&message, batch.now, |frames| {
            self.offer(
                group,
                &mut GroupDeliveryAttempt::new(self, frames, key, &group.token, room, batch),
                except,
            )
        });
        match outcome? {
            // Keep the message: a member may be moving to another node, and a full queue refuses only new publishes.
            MemberOfferOutcome::Waits
            | MemberOfferOutcome::Dropped(DropReason::Offline | DropReason::QueueFull) => {
                return Some(kept);
            }
            MemberOfferOutcome::Delivered | MemberOfferOutcome::Denied => {}
            MemberOfferOutcome::Dropped(reason) => {
                batch.count_delivered(SessionDeliveryOutcome::Dropped(reason), message.qos)
            }
            MemberOfferOutcome::Forward(incarnation_id, peer) => {
                self.forward_stored_message(kept, &incarnation_id, peer, batch.now)
            }
        }
        None
    }

    /// Sends a message that this node keeps to another node, which chooses a member.
    pub(super) fn forward_stored_message(
        &self,
        mut kept: SharedMessage,
        to: &IncarnationId,
        peer: Arc<Peer>,
        now: Instant,
    ) {
        let Some(cluster) = self.context.cluster() else { return };
        let (share, key, message) = (kept.share.clone(), kept.entry.key, kept.entry.message.clone());
        // If this node does not wait for the peer's confirmations, the kept message stays on disk while it is out.
        let receipts = peer.is_awaited().then(|| kept.entry.take_receipt_factory());
        let copy = self.keep(kept, Some(to)).copy;
        cluster.streams.forward_to_shared_group(
            peer,
            OwnedGroupDelivery { share, key, copy },
            message,
            || receipts.as_ref()?(),
            now,
        );
    }

    /// Gives a shared message that its origin has forwarded to one of the group's members on this node. Returns `false`
    /// if the message goes back to the origin.
    pub(crate) fn deliver_forwarded_to_member(
        &self,
        application: &ApplicationMessage<'_>,
        publish: PublishId,
        matches: &MatchedReceivers<Subscriber>,
        share: &ForwardedGroupDelivery<'_>,
        origin: &Arc<dyn DeliveryTokenOrigin>,
        batch: &mut FlushAndMetricsBatch,
    ) -> bool {
        let is_it = |SubscriptionFilter { share: name, filter }: &SubscriptionFilter| {
            filter.as_str() == share.filter && name.as_ref().is_some_and(|name| name.as_str() == share.name)
        };
        if share.name == ShareName::OF_QUEUES {
            self.queues.handle_forward(
                share,
                application.to_kept(Some(publish), batch.now),
                origin.clone(),
                batch,
            );
            return true;
        }
        let Some(group) = matches.groups.iter().find(|it| is_it(&it.share)) else {
            if share.copy == 0 {
                return true;
            }
            let Some(closed) = self.find_cleanly_ended_group(is_it, batch.now) else {
                origin.report(share.copy, SharedDeliveryOutcome::Returned);
                return false;
            };
            let exit = BacklogRemovalReason::End(NoLongerOwedReason::SessionEnded);
            self.context.blocks.note_messages_removed(exit, BacklogReceiver::Group(&closed), || {
                CountedPublishIds::one(Some(publish))
            });
            origin.report(share.copy, SharedDeliveryOutcome::Consumed);
            return true;
        };
        let token = match share.copy {
            0 => group.token.clone(),
            copy => Arc::new(DeliveryToken::of_copy(group.share.clone(), origin.clone(), copy)),
        };
        let mut frames = PublishFrames::new(application, batch.now);
        frames.set_publish_id(publish);
        let mut offer = GroupDeliveryAttempt::new(
            self,
            &mut frames,
            share.key,
            &token,
            self.local_member_capacity(group),
            batch,
        );
        let mut result = offer.give_connected(group);
        // Members without room may now get the message, too: the origin already limits how much it sends here.
        offer.room = GroupMemberCapacity::unlimited();
        if result.is_err() && offer.is_full {
            result = offer.give_connected(group);
        }
        // Try offline members if none is connected elsewhere, or if access rules may have excluded the connected ones.
        if result.is_err() && (group.is_any_member_read_restricted() || !self.is_connected_elsewhere(group)) {
            result = offer.give_offline(group);
        }
        let is_denied = offer.is_denied;
        if is_denied && result.is_err() && !group.has_full_access_member() {
            // Drop the message: no member here may read it, and no node has a member with unrestricted access.
            token.consume();
            return true;
        }
        // Only a message that its origin does not keep counts as dropped. For a kept message, the origin chooses
        // another node as soon as the delivery token is dropped.
        if let Err(reason) = result
            && share.copy == 0
            && !is_denied
        {
            batch.count_delivered(SessionDeliveryOutcome::Dropped(reason), application.qos);
        }
        result.is_ok() || share.copy == 0
    }

    /// Looks for a member: first for a connected one anywhere in the cluster, then for one without a connection. If no
    /// member is connected, all messages go to the same node and member, so that the first member to
    /// connect gets them in order.
    fn offer(
        &self,
        group: &ShareGroup<Subscriber>,
        offer: &mut GroupDeliveryAttempt<'_, '_>,
        except: Option<&IncarnationId>,
    ) -> MemberOfferOutcome {
        let cluster = self.context.cluster();
        let reached = |index| {
            cluster
                .and_then(|cluster| cluster.context.reached(index))
                .filter(|(incarnation_id, _)| Some(incarnation_id) != except)
        };
        let admits = |target| match (target, except) {
            (ShareTarget::Here, _) => true,
            (ShareTarget::Peer(index), None) => cluster.is_some_and(|cluster| cluster.context.reaches(index)),
            (ShareTarget::Peer(index), Some(_)) => reached(index).is_some(),
        };
        let has_sites = cluster.is_some_and(|cluster| cluster.context.has_sites());
        let is_local = has_sites
            && cluster
                .is_some_and(|it| it.context.site().is_local(offer.frames.application().topic.as_str()));
        let is_near = |index| cluster.is_some_and(|cluster| cluster.context.is_near(index));
        let mut reason = DropReason::Offline;
        let connected = |members: &GroupMemberCount| members.connected;
        let offline = |members: &GroupMemberCount| members.offline;
        let at_most_once = offer.frames.application().qos == QoS::AtMostOnce;
        for (count, durable) in [(connected as fn(&GroupMemberCount) -> u32, false), (offline, true)] {
            if durable && at_most_once {
                break;
            }
            // A member in an unreachable site is probably still connected, and may return sooner than an offline one.
            let is_connected_afar = |it: &PeerGroupMembers| {
                it.members.with_full_read_access().connected > 0
                    && !is_near(it.peer)
                    && !admits(ShareTarget::Peer(it.peer))
            };
            if durable && has_sites && !is_local && group.peers().iter().any(is_connected_afar) {
                return MemberOfferOutcome::Waits;
            }
            let choice = match offer.choice.strategy {
                Strategy::RoundRobin | Strategy::Random if durable => {
                    GroupMemberSelector { strategy: Strategy::Sticky, ..offer.choice }
                }
                _ => offer.choice,
            };
            // Members of this site come first.
            let is_here = |target| !matches!(target, ShareTarget::Peer(index) if !is_near(index));
            let has_near = |it: &PeerGroupMembers| {
                count(&it.members.with_full_read_access()) > 0
                    && is_near(it.peer)
                    && admits(ShareTarget::Peer(it.peer))
            };
            let stays = is_local
                || has_sites
                    && (count(&group.members().with_full_read_access()) > 0
                        || group.peers().iter().any(has_near));
            let admits = |target| admits(target) && (!stays || is_here(target));
            // If the strategy assigns the message to one fixed member, the message waits for it even if it is full.
            let may_get = |room: &GroupMemberCapacity, target| {
                admits(target) && (choice.is_pinned_to_one_member() || !room.is_full(target))
            };
            let mut chosen = group.choose_node(choice, count, |target| may_get(&offer.room, target));
            if chosen == Some(ShareTarget::Here) {
                let delivered = if durable { offer.give_offline(group) } else { offer.give_connected(group) };
                match delivered {
                    Ok(()) => return MemberOfferOutcome::Delivered,
                    Err(_) if offer.is_full && choice.is_pinned_to_one_member() => {
                        return MemberOfferOutcome::Waits;
                    }
                    Err(why) => reason = why,
                }
                let elsewhere = |target| target != ShareTarget::Here && may_get(&offer.room, target);
                chosen = group.choose_node(choice, count, elsewhere);
            }
            if let Some(ShareTarget::Peer(index)) = chosen.filter(|target| !offer.room.is_full(*target))
                && let Some((incarnation_id, peer)) = reached(index)
            {
                return MemberOfferOutcome::Forward(incarnation_id, peer);
            }
            let is_full = |it: &PeerGroupMembers| {
                count(&it.members) > 0 && offer.room.is_full(ShareTarget::Peer(it.peer))
            };
            if offer.is_full || group.peers().iter().any(is_full) {
                return MemberOfferOutcome::Waits;
            }
        }
        match at_most_once || group.peers().iter().all(|it| is_local && !is_near(it.peer)) {
            true if offer.is_denied && reason == DropReason::Offline => MemberOfferOutcome::Denied,
            true => MemberOfferOutcome::Dropped(reason),
            false => MemberOfferOutcome::Waits,
        }
    }

    /// Gives the shared messages of a client whose connection has closed to other members, if these are connected.
    /// Jobs that 0.1.1 has put into the session return to their queue.
    pub(crate) fn reassign_after_close(&self, client: &Arc<Client>, batch: &mut FlushAndMetricsBatch) {
        self.note_presence(client, batch.now);
        // The client may have left the group meanwhile and still have its messages.
        let shares = client.lock().session.shares();
        let others: HashSet<_> = shares
            .into_iter()
            .filter(|share| share.queue().is_some() || self.has_any_connected_member(share))
            .collect();
        if others.is_empty() {
            return;
        }
        let mut state = client.lock();
        if state.attachment.is_some() || state.record.ended {
            return;
        }
        let taken = state.session.take_shared(&others);
        state.note_unsaved();
        drop(state);
        self.pass_on(taken, batch);
    }
}
