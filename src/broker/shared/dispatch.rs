//! Shared subscriptions: each message goes to one member of the group, anywhere in the cluster.
//!
//! The publisher's node chooses a node, and that node chooses one of its members. [`crate::router::ShareGroup`] has the
//! rules for both. While a session has a message of QoS 1 or 2, the message carries a [`DeliveryToken`]. If the session
//! cannot deliver the message any more, it goes to another member, on this node or through the node where it was
//! published.

use std::collections::HashSet;
use std::sync::Arc;
use std::time::Instant;

use parking_lot::MutexGuard;
use rumormq_gossip::ReplicaId;

use crate::broker::batch::Batch;
use crate::broker::client::{Client, ClientState};
use crate::broker::publish::{Occasion, Skipped, Subscriber, deliver_copy};
use crate::broker::{Broker, Routing};
use crate::cluster::forward::wire::{ForwardedShare, Share};
use crate::cluster::shared::{SharedMessage, UntilConfirmed};
use crate::cluster::{Cluster, Peer, wall_clock_ms};
use crate::codec::packet::QoS;
use crate::message::{ApplicationMessage, DeliveryToken, Message, QueuedMessage, ShareOutcome, TokenOrigin};
use crate::router::{
    Choice, Match, MatchOptions, MemberCount, ShareGroup, ShareMember, ShareTarget, Strategy,
};
use crate::session::frames::Frames;
use crate::session::{Delivered, DropReason, Session};
use crate::topic::{SubscriptionFilter, Topic};

/// A message for one group.
struct Offer<'a, 'f> {
    broker: &'a Broker,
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
            let group = share.share.as_ref().and_then(|name| self.routing.router.group(name, &share.filter));
            let Some(group) = group else {
                // As with plain subscriptions, a message is owed to nobody if there are no subscribers.
                token.consume();
                continue;
            };
            if queued.message.is_expired(batch.now) {
                token.consume();
                continue;
            }
            let delivered = self.routing.with_frames(&queued.message, batch, |frames, batch| {
                let choice = self.routing.choice(frames.application().topic, None);
                Offer::new(self, frames, choice, token, batch).give_connected(&group).is_ok()
            });
            if !delivered && !token.has_copy() {
                let share = share.clone();
                let key = self.routing.choice_key(queued.message.topic(), None);
                self.share(SharedMessage::new(queued.message.clone(), share, key), None, batch);
            }
            // If another node keeps a copy of the message, it goes back there when the token is dropped.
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
        let choice = self.routing.choice(application.topic, from);
        let mut shares = Vec::new();
        for group in &matches.groups {
            let token = &group.token;
            let mut offer = Offer::new(self, &mut frames, choice, token, batch);
            match self.offer(group, &mut offer, None) {
                Outcome::Delivered | Outcome::Denied => {}
                Outcome::Dropped(reason) => {
                    batch.count_delivered(Delivered::Dropped(reason), application.qos);
                }
                Outcome::Forward(replica, peer) => {
                    let copy = match application.qos {
                        QoS::AtMostOnce => 0,
                        _ => self.routing.keep(group, choice, frames.message(), Some(&replica)),
                    };
                    shares.push((peer, Share { share: group.share.clone(), key: choice.key, copy }));
                }
                Outcome::Waits => {
                    self.routing.keep(group, choice, frames.message(), None);
                    batch.note_change(&self.storage.withheld);
                }
            }
        }
        ForOthers { shares, message: frames.take_message() }
    }

    /// Chooses a member again for a message that was published on this node. `except` was tried just now.
    pub(crate) fn share(&self, mut kept: SharedMessage, except: Option<&ReplicaId>, batch: &mut Batch) {
        let Some(name) = &kept.share.share else { return };
        if kept.message.is_expired(batch.now) {
            return self.context.metrics.messages_dropped.with_label_values(&["expired"]).inc();
        }
        let Some(group) = self.routing.router.group(name, &kept.share.filter) else {
            // As with plain subscriptions, a message is owed to nobody if there are no subscribers.
            let may_exist = kept.group_unknown_until.is_some_and(|until| batch.now < until);
            if let Some(cluster) = self.context.cluster.get().filter(|_| may_exist) {
                self.routing.keep_copy(cluster, kept, None);
            }
            return;
        };
        kept.group_unknown_until = None;
        let choice = Choice { key: kept.key, ..self.routing.choice_of(kept.key) };
        let outcome = self.routing.with_frames(&kept.message, batch, |frames, batch| {
            let token = &group.token;
            self.offer(&group, &mut Offer::new(self, frames, choice, token, batch), except)
        });
        let Some(cluster) = self.context.cluster.get() else { return };
        match outcome {
            Outcome::Delivered | Outcome::Denied => {}
            Outcome::Dropped(reason) => batch.count_delivered(Delivered::Dropped(reason), kept.message.qos),
            Outcome::Forward(replica, peer) => {
                let (message, share, key) = (kept.message.clone(), kept.share.clone(), kept.key);
                let receipt = UntilConfirmed::receipt(&mut kept.on_disk);
                let copy = self.routing.keep_copy(cluster, kept, Some(&replica));
                let shares = vec![(peer, Share { share, key, copy })];
                let destinations = cluster.streams.destinations_of(&Default::default(), shares);
                let publication = cluster.streams.next_publication(None);
                cluster.streams.forward(destinations, publication, message, receipt, batch.now);
            }
            Outcome::Waits => {
                self.routing.keep_copy(cluster, kept, None);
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
        let choice = self.routing.choice_of(share.key);
        let mut offer = Offer::new(self, &mut frames, choice, &token, batch);
        let mut result = offer.give_connected(group);
        // Connected members on other nodes may have been skipped because they may not read the message.
        if result.is_err() && (group.is_restricted() || !self.routing.is_connected_elsewhere(group)) {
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
        self.routing.note_presence(client, batch.now);
        // The client may have left the group meanwhile and still have its messages.
        let shares = client.lock().session.shares();
        let others: HashSet<_> =
            shares.into_iter().filter(|share| self.routing.has_connected(share)).collect();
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

impl Routing {
    /// Adds a subscription to the router.
    pub(crate) fn route(
        &self,
        filter: &SubscriptionFilter,
        subscriber: Subscriber,
        subscription: MatchOptions,
        connected: bool,
    ) {
        match &filter.share {
            None => self.router.subscribe(&filter.filter, subscriber, subscription),
            Some(name) => {
                let now_ms = wall_clock_ms();
                self.router.join(name, &filter.filter, subscriber, subscription, connected, now_ms)
            }
        };
    }

    /// Removes a subscription from the router.
    pub(crate) fn unroute(&self, filter: &SubscriptionFilter, subscriber: &Subscriber) {
        match &filter.share {
            None => self.router.unsubscribe(&filter.filter, subscriber),
            Some(name) => self.router.leave(name, &filter.filter, subscriber),
        };
    }

    /// Tells the client's groups that its connection has opened or closed. Returns the client's shared subscriptions.
    pub(crate) fn note_presence(&self, client: &Arc<Client>, now: Instant) -> Vec<SubscriptionFilter> {
        let _changing = client.change_subscriptions();
        let state = client.lock();
        let connected = state.attachment.is_some();
        let shared = state.record.subscriptions.keys().filter(|filter| filter.share.is_some());
        let shared: Vec<SubscriptionFilter> = shared.cloned().collect();
        drop(state);
        if shared.is_empty() {
            return shared;
        }
        let (subscriber, now_ms) = (Subscriber(client.clone()), wall_clock_ms());
        for SubscriptionFilter { share, filter } in &shared {
            if let Some(name) = share {
                self.router.set_connected(name, filter, &subscriber, connected, now_ms);
            }
        }
        if let Some(cluster) = self.context.cluster.get() {
            cluster.refresh_groups(&shared, now);
        }
        shared
    }

    /// Takes the shared messages out of a session that ends, so that others can get them. `state` is its client's
    /// locked state.
    pub(crate) fn take_shared(&self, state: &mut MutexGuard<'_, ClientState>) -> Vec<QueuedMessage> {
        let shares = state.session.shares();
        let taken = if shares.is_empty() { Vec::new() } else { state.session.take_shared(&shares) };
        state.session.consume_in_delivery();
        taken
    }

    fn keep(
        &self,
        group: &ShareGroup<Subscriber>,
        choice: Choice,
        message: &Arc<Message>,
        holder: Option<&ReplicaId>,
    ) -> u64 {
        let (message, share) = (message.clone(), group.share.clone());
        let kept = SharedMessage::new(message, share, choice.key);
        self.context.cluster.get().map_or(0, |cluster| self.keep_copy(cluster, kept, holder))
    }

    /// Returns the number of the copy.
    fn keep_copy(&self, cluster: &Cluster, kept: SharedMessage, holder: Option<&ReplicaId>) -> u64 {
        let (copy, let_go) = cluster.streams.keep(kept, holder);
        if let_go > 0 {
            self.context.metrics.messages_dropped.with_label_values(&["shared_buffer_full"]).inc_by(let_go);
        }
        copy
    }

    /// Returns whether the group has a connected member on any node.
    fn has_connected(&self, share: &SubscriptionFilter) -> bool {
        let group = share.share.as_ref().and_then(|name| self.router.group(name, &share.filter));
        group.is_some_and(|group| !group.connected.is_empty() || self.is_connected_elsewhere(&group))
    }

    pub(super) fn is_connected_elsewhere(&self, group: &ShareGroup<Subscriber>) -> bool {
        let Some(cluster) = self.context.cluster.get() else { return false };
        group.peers().iter().any(|peer| peer.members.connected > 0 && cluster.context.reaches(peer.peer))
    }

    fn choice(&self, topic: Topic<'_>, from: Option<&Client>) -> Choice {
        self.choice_of(self.choice_key(topic.as_str(), from))
    }

    fn choice_of(&self, key: u64) -> Choice {
        let me = self.context.cluster.get().map_or(0, |cluster| cluster.context.identity());
        Choice { strategy: self.shared_strategy, key, me }
    }

    fn choice_key(&self, topic: &str, from: Option<&Client>) -> u64 {
        match self.shared_strategy {
            Strategy::HashClient => Choice::key_of(from.map_or("", Client::id)),
            Strategy::HashTopic => Choice::key_of(topic),
            Strategy::Random | Strategy::RoundRobin | Strategy::LocalFirst | Strategy::Sticky => 0,
        }
    }

    fn with_frames<R: Default + 'static>(
        &self,
        message: &Arc<Message>,
        batch: &mut Batch,
        act: impl FnOnce(&mut Frames<'_>, &mut Batch) -> R,
    ) -> R {
        let result = message.with_application(|application| {
            let mut frames = Frames::new(application, batch.now);
            frames.set_message(Some(message.clone()));
            act(&mut frames, batch)
        });
        result.unwrap_or_default()
    }
}

impl Default for Outcome {
    fn default() -> Self {
        Outcome::Dropped(DropReason::Offline)
    }
}

impl<'a, 'f> Offer<'a, 'f> {
    fn new(
        broker: &'a Broker,
        frames: &'a mut Frames<'f>,
        choice: Choice,
        token: &'a Arc<DeliveryToken>,
        batch: &'a mut Batch,
    ) -> Self {
        Offer { broker, frames, choice, token, batch, is_denied: false }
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
        let (permissions, occasion) = (&self.broker.permissions, Occasion::Shared(self.token, is_fit));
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
