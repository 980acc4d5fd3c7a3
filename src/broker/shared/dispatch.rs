//! Shared subscriptions: each message goes to one member of the group, anywhere in the cluster.
//!
//! The publisher's node chooses a node, and that node chooses one of its members. [`crate::router::ShareGroup`] has the
//! rules for both. While a session has a message of QoS 1 or 2, the message carries a [`DeliveryToken`]. If the session
//! cannot deliver the message any more, its node chooses another member.

use std::collections::HashSet;
use std::sync::Arc;
use std::time::Instant;

use rumormq_gossip::ReplicaId;

use crate::broker::batch::Batch;
use crate::broker::client::Client;
use crate::broker::publish::{Occasion, Skipped, Subscriber, deliver_copy};
use crate::broker::{Broker, Permissions};
use crate::cluster::Peer;
use crate::cluster::forward::wire::{ForwardedShare, Share};
use crate::cluster::shared::{SharedMessage, UntilConfirmed};
use crate::codec::packet::QoS;
use crate::message::{ApplicationMessage, DeliveryToken, Message, QueuedMessage, ShareOutcome, TokenOrigin};
use crate::router::{Choice, Match, MemberCount, ShareGroup, ShareMember, ShareTarget, Strategy};
use crate::session::frames::Frames;
use crate::session::{Delivered, DropReason, Session};
use crate::topic::SubscriptionFilter;

/// A message for one group.
struct Offer<'a, 'f> {
    permissions: &'a Permissions,
    frames: &'a mut Frames<'f>,
    choice: Choice,
    token: &'a Arc<DeliveryToken>,
    batch: &'a mut Batch,
    /// Whether a member was skipped because it may not read the message.
    is_denied: bool,
}

/// The result of an offer.
enum Outcome {
    /// A session on this node has the message.
    Delivered,
    /// This other node is to choose a member.
    Forward(ReplicaId, Arc<Peer>),
    /// There are members, but none of them can be reached now.
    Waits,
    /// No member may read the message.
    Denied,
    /// There is no member to which the message is owed, or none has room for it.
    Dropped(DropReason),
}

/// The parts of a publish that are left for other nodes.
#[derive(Default)]
pub(crate) struct ForOthers {
    pub shares: Vec<(Arc<Peer>, Share)>,
    pub message: Option<Arc<Message>>,
}

impl Broker {
    /// Gives messages that a session could not deliver to other members.
    pub(crate) fn pass_on(&self, messages: Vec<QueuedMessage>, batch: &mut Batch) {
        for queued in messages {
            let Some(token) = &queued.token else { continue };
            let share = token.share();
            // As with plain subscriptions, a message is owed to nobody if there are no subscribers.
            let Some(group) = self.shares.group(share).filter(|_| !queued.message.is_expired(batch.now))
            else {
                token.consume();
                continue;
            };
            let key = self.shares.choice_key(queued.message.topic(), None);
            let delivered = with_frames(&queued.message, batch.now, |frames| {
                Offer::new(self, frames, key, token, batch).give_connected(&group)
            });
            if delivered != Some(Ok(())) {
                // The node where it was published may have ended, so this one answers for it from now on.
                token.consume();
                self.share(SharedMessage::new(queued.message.clone(), share.clone(), key), None, batch);
            }
        }
    }

    /// Chooses a member for each group that a publish matches. Returns the parts that are left for other nodes.
    #[inline(never)]
    pub(crate) fn share_out(
        &self,
        application: &ApplicationMessage<'_>,
        matches: &Match<Subscriber>,
        from: Option<&Client>,
        message: Option<Arc<Message>>,
        batch: &mut Batch,
    ) -> ForOthers {
        let mut frames = Frames::new(application, batch.now);
        frames.set_message(message);
        let key = self.shares.choice_key(application.topic.as_str(), from);
        let mut shares = Vec::new();
        for group in &matches.groups {
            let outcome =
                self.offer(group, &mut Offer::new(self, &mut frames, key, &group.token, batch), None);
            let mut keep = |holder: Option<&ReplicaId>| {
                self.shares
                    .keep(SharedMessage::new(frames.message().clone(), group.share.clone(), key), holder)
            };
            match outcome {
                Outcome::Delivered | Outcome::Denied => {}
                Outcome::Dropped(reason) => {
                    batch.count_delivered(Delivered::Dropped(reason), application.qos);
                }
                Outcome::Forward(replica, peer) => {
                    let copy = if application.qos == QoS::AtMostOnce { 0 } else { keep(Some(&replica)) };
                    shares.push((peer, Share { share: group.share.clone(), key, copy }));
                }
                Outcome::Waits => {
                    keep(None);
                    batch.note_change(&self.storage.gate, true);
                }
            }
        }
        ForOthers { shares, message: frames.take_message() }
    }

    /// Chooses a member again for a message that was published on this node. `except` was tried just now.
    pub(crate) fn share(&self, mut kept: SharedMessage, except: Option<&ReplicaId>, batch: &mut Batch) {
        if kept.message.is_expired(batch.now) {
            return self.context.metrics.messages_dropped.with_label_values(&["expired"]).inc();
        }
        let Some(group) = self.shares.group(&kept.share) else {
            // As with plain subscriptions, a message is owed to nobody if there are no subscribers.
            if kept.group_unknown_until.is_some_and(|until| batch.now < until) {
                self.shares.keep(kept, None);
            }
            return;
        };
        kept.group_unknown_until = None;
        let outcome = with_frames(&kept.message, batch.now, |frames| {
            self.offer(&group, &mut Offer::new(self, frames, kept.key, &group.token, batch), except)
        });
        let Some(cluster) = self.context.cluster.get() else { return };
        match outcome.unwrap_or(Outcome::Dropped(DropReason::Offline)) {
            Outcome::Delivered | Outcome::Denied => {}
            Outcome::Dropped(reason) => batch.count_delivered(Delivered::Dropped(reason), kept.message.qos),
            Outcome::Forward(replica, peer) => {
                let (message, share, key) = (kept.message.clone(), kept.share.clone(), kept.key);
                let receipt = UntilConfirmed::receipt(&mut kept.on_disk);
                let copy = self.shares.keep(kept, Some(&replica));
                let shares = vec![(peer, Share { share, key, copy })];
                let destinations = cluster.streams.destinations_of(&Default::default(), shares);
                let publication = cluster.streams.next_publication(None);
                cluster.streams.forward(destinations, publication, message, receipt, batch.now);
            }
            Outcome::Waits => {
                self.shares.keep(kept, None);
            }
        }
    }

    /// Chooses a member of this node, as requested by another node.
    pub(crate) fn deliver_share(
        &self,
        application: &ApplicationMessage<'_>,
        matches: &Match<Subscriber>,
        share: &ForwardedShare<'_>,
        origin: &Arc<dyn TokenOrigin>,
        batch: &mut Batch,
    ) {
        let is_it = |group: &&Arc<ShareGroup<Subscriber>>| {
            let SubscriptionFilter { share: name, filter } = &*group.share;
            filter.as_str() == share.filter && name.as_ref().is_some_and(|name| name.as_str() == share.name)
        };
        let Some(group) = matches.groups.iter().find(is_it) else {
            if share.copy > 0 {
                origin.report(share.copy, ShareOutcome::Returned);
            }
            return;
        };
        let token = match share.copy {
            0 => group.token.clone(),
            copy => Arc::new(DeliveryToken::of_copy(group.share.clone(), origin.clone(), copy)),
        };
        let mut frames = Frames::new(application, batch.now);
        let mut offer = Offer::new(self, &mut frames, share.key, &token, batch);
        let mut result = offer.give_connected(group);
        // Connected members on other nodes may have been skipped because they may not read the message.
        if result.is_err() && (group.is_restricted() || !self.shares.is_connected_elsewhere(group)) {
            result = offer.give_offline(group);
        }
        let is_denied = offer.is_denied;
        if is_denied && result.is_err() && !group.has_unrestricted() {
            // No other node knows of a member that may read more.
            token.consume();
        }
        // Otherwise, the node that published the message chooses another node as soon as the token is dropped.
        if let Err(reason) = result
            && share.copy == 0
            && !is_denied
        {
            batch.count_delivered(Delivered::Dropped(reason), application.qos);
        }
    }

    /// Looks for a member: first for a connected one anywhere in the cluster, then for one without a connection. If no
    /// member is connected, all messages go to the same node and member while it has room, so that the first member to
    /// connect gets them in order.
    fn offer(
        &self,
        group: &ShareGroup<Subscriber>,
        offer: &mut Offer<'_, '_>,
        except: Option<&ReplicaId>,
    ) -> Outcome {
        let cluster = self.context.cluster.get();
        let reached = |index| {
            cluster
                .and_then(|cluster| cluster.context.reached(index))
                .filter(|(replica, _)| Some(replica) != except)
        };
        let admits = |target| match (target, except) {
            (ShareTarget::Here, _) => true,
            (ShareTarget::Peer(index), None) => cluster.is_some_and(|cluster| cluster.context.reaches(index)),
            (ShareTarget::Peer(index), Some(_)) => reached(index).is_some(),
        };
        let mut reason = DropReason::Offline;
        let connected = |members: &MemberCount| members.connected;
        let offline = |members: &MemberCount| members.offline;
        let at_most_once = offer.frames.application().qos == QoS::AtMostOnce;
        for (count, durable) in [(connected as fn(&MemberCount) -> u32, false), (offline, true)] {
            if durable && at_most_once {
                break;
            }
            let choice = match offer.choice.strategy {
                Strategy::RoundRobin | Strategy::Random if durable => {
                    Choice { strategy: Strategy::Sticky, ..offer.choice }
                }
                _ => offer.choice,
            };
            let mut chosen = group.choose_node(choice, count, admits);
            if chosen == Some(ShareTarget::Here) {
                let delivered = if durable { offer.give_offline(group) } else { offer.give_connected(group) };
                match delivered {
                    Ok(()) => return Outcome::Delivered,
                    Err(why) => reason = why,
                }
                let elsewhere = |target| target != ShareTarget::Here && admits(target);
                chosen = group.choose_node(choice, count, elsewhere);
            }
            if let Some(ShareTarget::Peer(index)) = chosen
                && let Some((replica, peer)) = reached(index)
            {
                return Outcome::Forward(replica, peer);
            }
        }
        match at_most_once || group.peers().is_empty() {
            true if offer.is_denied && reason == DropReason::Offline => Outcome::Denied,
            true => Outcome::Dropped(reason),
            false => Outcome::Waits,
        }
    }

    /// Gives the shared messages of a client whose connection has closed to other members, if these are connected.
    pub(crate) fn leave_to_others(&self, client: &Arc<Client>, batch: &mut Batch) {
        self.shares.note_presence(client, batch.now);
        // The client may have left the group meanwhile and still have its messages.
        let shares = client.lock().session.shares();
        let others: HashSet<_> =
            shares.into_iter().filter(|share| self.shares.has_connected(share)).collect();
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

impl<'a, 'f> Offer<'a, 'f> {
    fn new(
        broker: &'a Broker,
        frames: &'a mut Frames<'f>,
        key: u64,
        token: &'a Arc<DeliveryToken>,
        batch: &'a mut Batch,
    ) -> Self {
        Offer {
            permissions: &broker.permissions,
            frames,
            choice: broker.shares.choice(key),
            token,
            batch,
            is_denied: false,
        }
    }

    /// Gives the message to the member whose turn it is, or to the next one that can take it now. If none can, it waits
    /// with one of them. If the strategy names a certain member, it waits there at once.
    fn give_connected(&mut self, group: &ShareGroup<Subscriber>) -> Result<(), DropReason> {
        let members = &group.connected;
        if members.is_empty() {
            return Err(DropReason::Offline);
        }
        let first = group.choose_member(self.choice, members);
        let in_turn = || members[first..].iter().chain(&members[..first]);
        let mut result = Err(DropReason::Offline);
        if !self.choice.is_firm() {
            result = self.give(in_turn(), Session::is_ready_for, DropReason::Offline);
        }
        result.or_else(|reason| self.give(in_turn(), |session, _| session.negotiated().is_some(), reason))
    }

    /// Queues the message in a session without a connection. This is the session that was disconnected last, which may
    /// have older messages, unless the strategy names another.
    fn give_offline(&mut self, group: &ShareGroup<Subscriber>) -> Result<(), DropReason> {
        let members = &group.offline;
        if members.is_empty() {
            return Err(DropReason::Offline);
        }
        let first =
            if self.choice.is_firm() { group.choose_member(self.choice, members) } else { members.len() - 1 };
        let in_turn = members[..=first].iter().rev().chain(members[first + 1..].iter().rev());
        self.give(in_turn, |_, qos| qos > QoS::AtMostOnce, DropReason::Offline)
    }

    /// Gives the message to the first of these members that `is_fit` accepts and that has room for it. The error is the
    /// reason of the last member that dropped it, or else `reason`.
    fn give<'m>(
        &mut self,
        members: impl Iterator<Item = &'m ShareMember<Subscriber>>,
        is_fit: fn(&Session, QoS) -> bool,
        mut reason: DropReason,
    ) -> Result<(), DropReason> {
        let (permissions, occasion) = (self.permissions, Occasion::Shared(self.token, is_fit));
        for ShareMember { subscriber: Subscriber(client), subscription, .. } in members {
            match deliver_copy(
                permissions,
                client,
                client.lock(),
                subscription,
                occasion,
                self.frames,
                self.batch,
            ) {
                Ok(Delivered::Dropped(why)) => reason = why,
                Ok(_) => return Ok(()),
                Err(skipped) => self.is_denied |= skipped == Skipped::Denied,
            }
        }
        Err(reason)
    }
}

/// Calls `act` with the frames of a message. Returns `None` if its topic is not valid.
fn with_frames<R>(message: &Arc<Message>, now: Instant, act: impl FnOnce(&mut Frames<'_>) -> R) -> Option<R> {
    message.with_application(|application| {
        let mut frames = Frames::new(application, now);
        frames.set_message(Some(message.clone()));
        act(&mut frames)
    })
}
