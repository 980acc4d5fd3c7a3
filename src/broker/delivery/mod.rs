//! Gives the clients of this node their copies of messages.
//!
//! For example, `app` on node A subscribes to `farm/#` with QoS 1. For a QoS 2 publish to `farm/temp`, this folder
//! lowers the QoS to 1, and gives the message to the session of `app`, which sends or queues it.
//!
//! Every copy passes `deliver_copy`, which applies the access rules. The folder knows neither publishers nor groups.

mod corrections;
mod corrector;
mod last_publishes;
mod late;
mod retained;
mod stored;

use std::num::NonZeroU32;
use std::sync::Arc;

use rumormq_mqtt::codec::packet::QoS;
use rumormq_mqtt::message::{ApplicationMessage, DeliveryToken, Message, PublishId, QueuedMessage};
use rumormq_mqtt::topic::Topic;
use rumormq_router::{CombinedSubscriptionOptions, MatchOptions, MatchedLocalSubscriber, MatchedReceivers};
use rumormq_rules::RuleEvent;
use rumormq_session::frames::PublishFrames;
use rumormq_session::{
    DeliveryOptions, DropReason, LatestOnly, MessageSource, Session, SessionDeliveryOutcome, SubscriptionCopy,
};
use rumormq_storage::backlog::{
    BacklogReceiver, BacklogRemovalReason, CountedPublishIds, LossReason, MessageEvent, MessageWay,
    NoLongerOwedReason,
};

use crate::broker::auth::ClientAccessControl;
use crate::broker::client::{Client, ClientGuard, ClientState, PackedSessionGuard, Subscriber};
use crate::broker::context::{BrokerContext, FlushAndMetricsBatch};
use crate::broker::naming::{SKIP_URGENT_SUBSCRIPTION_ID, priority_lane_of_client};
use crate::broker::record::log_client_message_loss;
use crate::broker::retained::RetainedMessages;
use crate::broker::routing::Routing;
use crate::broker::rules::RuleRunner;
use crate::broker::settings::OverlappingSubscriptions;
pub use corrector::MissedRetainedResender;
use late::keep_skipped_at_origin;
pub(super) use late::removal_reason_when_denied;
pub(super) use stored::{CachedReadAccess, JobOrRecordAccess, QueueOrHistorySubscription};

/// The reason why a client gets a message.
#[derive(Clone, Copy)]
pub(crate) enum DeliveryCause<'a> {
    /// The message is being published.
    Live,
    /// The message is urgent, and has come ahead of its origin's stream.
    Ahead,
    /// The message was there before the subscription. It is sent with the retain flag ([MQTT-3.3.1-8] of 3.1.1).
    Retained,
    /// The client is chosen for a shared subscription, if the function accepts its session for the copy's QoS.
    Shared(&'a Arc<DeliveryToken>, fn(&Session, QoS) -> bool),
    /// Another node had this message for the session.
    Late(MessageSource, &'a QueuedMessage),
}

impl DeliveryCause<'_> {
    fn way(self) -> MessageWay {
        match self {
            DeliveryCause::Live | DeliveryCause::Late(MessageSource::Route, _) => MessageWay::Route,
            DeliveryCause::Ahead | DeliveryCause::Late(MessageSource::Ahead, _) => MessageWay::Ahead,
            DeliveryCause::Retained => MessageWay::Retained,
            DeliveryCause::Shared(..) => MessageWay::Shared,
            DeliveryCause::Late(MessageSource::Reader, _) => MessageWay::CatchUp,
            DeliveryCause::Late(MessageSource::StaleSession, _) => MessageWay::Merge,
        }
    }
}

/// The way on which a publish has come to this node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PublishArrivalPath {
    /// From a publisher on this node.
    Local,
    /// In the stream of its origin, or with QoS 0.
    Forwarded,
    /// As the early copy of an urgent forward.
    Ahead,
}

/// The reason why a session is not given a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum DeliverySkipReason {
    /// The client may not read the topic.
    Denied,
    /// The session has ended, or cannot take a message of a shared subscription now.
    Unfit,
}

/// One subscription, or all of a client's subscriptions that match a topic.
pub(crate) trait MatchedSubscription {
    /// Returns the granted QoS, Retain As Published, the identifiers, and whether each message needs an access check.
    fn options(&self) -> (QoS, bool, &[NonZeroU32], bool);
}

impl MatchedSubscription for MatchOptions {
    #[inline(always)]
    fn options(&self) -> (QoS, bool, &[NonZeroU32], bool) {
        (self.qos, self.retain_as_published, self.identifier.as_slice(), self.restricted)
    }
}

impl MatchedSubscription for CombinedSubscriptionOptions {
    fn options(&self) -> (QoS, bool, &[NonZeroU32], bool) {
        (self.qos, self.retain_as_published, &self.identifiers, self.restricted)
    }
}

impl MatchedSubscription for MatchedLocalSubscriber<Subscriber> {
    #[inline(always)]
    fn options(&self) -> (QoS, bool, &[NonZeroU32], bool) {
        (self.qos, self.retain_as_published, &self.identifiers, self.restricted)
    }
}

/// Gives clients their copies of messages.
pub struct Deliverer {
    context: Arc<BrokerContext>,
    permissions: Arc<ClientAccessControl>,
    routing: Arc<Routing>,
    retained: Arc<RetainedMessages>,
    rules: Arc<RuleRunner>,
    corrections: corrections::RetainedResendState,
}

impl Deliverer {
    pub(super) fn new(
        context: Arc<BrokerContext>,
        permissions: Arc<ClientAccessControl>,
        routing: Arc<Routing>,
        retained: Arc<RetainedMessages>,
        rules: Arc<RuleRunner>,
    ) -> Deliverer {
        Deliverer { context, permissions, routing, retained, rules, corrections: Default::default() }
    }

    /// Delivers a message to the subscribers on this node. Returns the owned message for reuse, if one was allocated.
    pub(crate) fn deliver(
        &self,
        application: &ApplicationMessage<'_>,
        (publish, path): (Option<PublishId>, PublishArrivalPath),
        matches: &MatchedReceivers<Subscriber>,
        batch: &mut FlushAndMetricsBatch,
    ) -> Option<Arc<Message>> {
        if matches.locals.is_empty() {
            return None;
        }
        let mut frames = PublishFrames::new(application, batch.now);
        if let Some(publish) = publish {
            frames.set_publish_id(publish);
            frames.latest_only = self.latest_only(application.topic, path == PublishArrivalPath::Local);
        }
        let cause =
            if path == PublishArrivalPath::Ahead { DeliveryCause::Ahead } else { DeliveryCause::Live };
        for local in &matches.locals {
            let client = &local.subscriber.0;
            if !local.identifiers.is_empty() && is_for_urgent_session(client, &local.identifiers) {
                continue;
            }
            match client.lock_without_unpacking() {
                Ok(state) => _ = self.deliver_copy(client, state, local, cause, &mut frames, batch),
                Err(sleeper) => self.deliver_to_packed_session(sleeper, (local, cause), &mut frames, batch),
            }
        }
        frames.take_message()
    }

    /// Returns how a publish replaces older ones in queues, if its topic is `latest_only`.
    #[inline]
    fn latest_only(&self, topic: Topic<'_>, is_local: bool) -> Option<LatestOnly<'_>> {
        let setting = &self.context.blocks.latest_only;
        setting.filters.matches(topic.as_str()).then_some(LatestOnly { setting, is_local })
    }

    /// Gives a client its copy of a message if it may read it, counts it, and notes that its outbox has to be flushed.
    /// `guard` is the client's locked state. A shared message that is dropped is not counted: it goes to another member.
    #[inline(always)]
    pub(crate) fn deliver_copy(
        &self,
        client: &Arc<Client>,
        mut guard: ClientGuard<'_>,
        subscription: &impl MatchedSubscription,
        occasion: DeliveryCause<'_>,
        frames: &mut PublishFrames<'_>,
        batch: &mut FlushAndMetricsBatch,
    ) -> Result<SessionDeliveryOutcome, DeliverySkipReason> {
        let (granted, retain_as_published, identifiers, restricted) = subscription.options();
        if restricted {
            guard = self.check_read_access(client, guard, frames.application().topic)?;
        }
        let (state, application) = (&mut *guard, frames.application());
        if identifiers.len() > 1 {
            self.apply_overlap_setting(client, state, application.topic, identifiers, occasion);
        }
        let qos = application.qos.min(granted); // [MQTT-3.8.4-8], [MQTT-4.8.2-3]
        let (is_retained, retain) = (application.retain, application.retain && retain_as_published);
        let (retain, token) = match occasion {
            DeliveryCause::Live if !state.record.ended => (retain, None),
            // With epoch 0, the client only collects messages for a session that is moving here.
            DeliveryCause::Ahead if state.epoch > 0 && state.record.is_here() => (retain, None),
            DeliveryCause::Ahead => {
                frames.publish().inspect(|publish| state.session.decline_ahead(*publish));
                return Err(DeliverySkipReason::Unfit);
            }
            DeliveryCause::Retained => (true, None),
            DeliveryCause::Shared(token, is_fit) if state.record.is_here() && is_fit(&state.session, qos) => {
                (retain, Some(token))
            }
            // For a message from a merged session, Retain As Published was already applied when it was queued.
            DeliveryCause::Late(source, queued) => (
                queued.retain && (retain_as_published || source == MessageSource::StaleSession),
                queued.token.as_ref(),
            ),
            DeliveryCause::Live | DeliveryCause::Shared(..) => return Err(DeliverySkipReason::Unfit),
        };
        let delivery = DeliveryOptions { qos: granted, retain, identifiers, token };
        let had_queue = state.session.queued() > 0;
        let delivered = match occasion {
            DeliveryCause::Late(source, _) => state.session.deliver_from(source, frames, delivery),
            DeliveryCause::Ahead => state.session.deliver_from(MessageSource::Ahead, frames, delivery),
            _ => state.session.deliver(frames, delivery),
        };
        MessageEvent::added(BacklogReceiver::Client(client.id()), || {
            let is_taken = matches!(delivered, SessionDeliveryOutcome::Sent | SessionDeliveryOutcome::Queued);
            frames.publish().filter(|_| is_taken).map(|publish| (publish, occasion.way()))
        });
        if state.save_state.is_some() && qos > QoS::AtMostOnce {
            batch.note_delivered(
                state,
                (qos, token.is_some()),
                delivered,
                matches!(occasion, DeliveryCause::Live | DeliveryCause::Shared(..))
                    && !(frames.may_reorder() && (delivered != SessionDeliveryOutcome::Sent || had_queue)),
            );
        }
        if is_retained && token.is_none() {
            self.note_retained(client, &state.session, frames, (occasion, delivered), batch.now);
        }
        let mut begins_to_lose = None;
        let (touch, crowded) = match delivered {
            SessionDeliveryOutcome::Sent => (state.touch(), false),
            unsent => {
                if state.tap.is_some() {
                    state.trace_unsent(client.id(), frames, unsent);
                }
                if token.is_some() && matches!(unsent, SessionDeliveryOutcome::Dropped(_)) {
                    return Ok(unsent);
                }
                note_unsent(&self.context, client, state, frames, unsent, batch);
                begins_to_lose = state.record.note_outcome(unsent, batch.now);
                // If overlapping subscriptions each get their own PUBLISH, one of these may have been sent.
                let has_sent =
                    state.session.sends_each() && identifiers.len() > 1 && !state.session.outbox().is_empty();
                if has_sent {
                    state.note_unsaved();
                }
                (
                    has_sent && state.touch(),
                    batch.notes_crowd && token.is_none() && state.attachment.is_some(),
                )
            }
        };
        drop(guard);
        if let Some(reason) = begins_to_lose {
            log_client_message_loss(client.id(), reason);
        }
        if let SessionDeliveryOutcome::Dropped(reason) = delivered
            && self.rules.has_rule_for_event(RuleEvent::DeliveryDropped)
        {
            self.rules.run_drop_rules(client, frames.application(), reason);
        }
        if crowded {
            batch.note_backlogged_client(client);
        }
        batch.count_delivered(delivered, qos);
        if touch {
            batch.touched.push(client.clone());
        }
        Ok(delivered)
    }

    /// Applies the access rules to one message, and reports a denial. Returns the client's locked state if they allow it.
    #[inline(always)]
    fn check_read_access<'a>(
        &self,
        client: &Client,
        state: ClientGuard<'a>,
        topic: Topic<'_>,
    ) -> Result<ClientGuard<'a>, DeliverySkipReason> {
        let Err(refusal) = self.permissions.check_read(&state.record, client.own_id(), topic) else {
            return Ok(state);
        };
        drop(state);
        self.permissions.report_delivery_denied(client, topic, refusal);
        Err(DeliverySkipReason::Denied)
    }

    /// Sets whether a session sends one PUBLISH for each overlapping subscription, as its listener is configured, and the
    /// options of each. A subscription without an identifier has no PUBLISH of its own, so its options count for all.
    #[cold]
    fn apply_overlap_setting(
        &self,
        client: &Client,
        state: &mut ClientState,
        topic: Topic<'_>,
        identifiers: &[NonZeroU32],
        cause: DeliveryCause<'_>,
    ) {
        let limits = self.context.limits_on(state.record.identity.scope().map(|it| &*it.listener));
        let sends_each = limits.capabilities.overlapping_subscriptions == OverlappingSubscriptions::Each
            && priority_lane_of_client(client.id()).is_none();
        let copies = state.record.subscriptions.iter().flat_map(|(subscription, options)| {
            let is_matched = options.identifier.is_none_or(|it| identifiers.contains(&it))
                && subscription.share.is_none()
                && subscription.filter.matches(topic);
            let keeps_retain = options.retain_as_published || matches!(cause, DeliveryCause::Retained);
            let own = if options.identifier.is_some() { options.identifier.as_slice() } else { identifiers };
            let own = own.iter().take_while(move |_| is_matched);
            own.map(move |&identifier| SubscriptionCopy { identifier, qos: options.qos, keeps_retain })
        });
        let copies = sends_each.then(|| copies.collect());
        state.session.send_each_with(copies);
    }

    /// Like [`deliver_copy`], for a live publish to a sleeper: an offline session that is packed to save memory. The
    /// session is unpacked only if the message cannot simply be appended or dropped.
    #[inline(never)]
    fn deliver_to_packed_session(
        &self,
        mut guard: PackedSessionGuard<'_>,
        (local, cause): (&MatchedLocalSubscriber<Subscriber>, DeliveryCause<'_>),
        frames: &mut PublishFrames<'_>,
        batch: &mut FlushAndMetricsBatch,
    ) {
        let (client, application) = (&local.subscriber.0, frames.application());
        let (qos, retain) = (application.qos.min(local.qos), application.retain && local.retain_as_published);
        let delivery = DeliveryOptions { qos, retain, identifiers: &local.identifiers, token: None };
        let is_special = matches!(cause, DeliveryCause::Ahead) || frames.latest_only.is_some();
        match (local.restricted || local.identifiers.len() > 1 || is_special && qos > QoS::AtMostOnce, qos) {
            (false, QoS::AtMostOnce) if !self.rules.has_rule_for_event(RuleEvent::DeliveryDropped) => {
                batch.count_delivered(SessionDeliveryOutcome::Dropped(DropReason::Offline), qos);
            }
            (false, QoS::AtLeastOnce | QoS::ExactlyOnce)
                if let Some(gate) = guard.sleeper().push(client, frames, delivery) =>
            {
                MessageEvent::added(BacklogReceiver::Client(client.id()), || {
                    Some((frames.publish()?, cause.way()))
                });
                batch.note_queued(gate);
                batch.count_delivered(SessionDeliveryOutcome::Queued, qos);
            }
            _ => _ = self.deliver_copy(client, guard.wake(), local, cause, frames, batch),
        }
    }
}

/// Returns whether these Subscription Identifiers leave a message to the urgent session of a bridge or an edge.
#[inline(never)]
fn is_for_urgent_session(client: &Client, identifiers: &[NonZeroU32]) -> bool {
    identifiers.contains(&SKIP_URGENT_SUBSCRIPTION_ID) && priority_lane_of_client(client.id()).is_some()
}

/// Follows up on a message that was not sent at once: pages the backlog, has the origin keep it, or records its loss.
#[inline(never)]
fn note_unsent(
    context: &BrokerContext,
    client: &Arc<Client>,
    state: &mut ClientState,
    frames: &PublishFrames<'_>,
    unsent: SessionDeliveryOutcome,
    batch: &mut FlushAndMetricsBatch,
) {
    let note_exit = |exit| {
        context.blocks.note_messages_removed(exit, BacklogReceiver::Client(client.id()), || {
            CountedPublishIds::one(frames.publish())
        })
    };
    match unsent {
        SessionDeliveryOutcome::Queued => batch.has_sealed |= context.page_backlog(client, state),
        SessionDeliveryOutcome::PassedOver if let Some(publish) = frames.publish() => {
            keep_skipped_at_origin(state, client.id(), context, publish, frames.application().topic, batch);
        }
        // The loss of a retained publish is not certain, because the node may resend it as a correction.
        SessionDeliveryOutcome::Dropped(DropReason::QueueFull) if frames.application().retain => {
            note_exit(BacklogRemovalReason::PossibleLoss(LossReason::Limit))
        }
        SessionDeliveryOutcome::Dropped(DropReason::QueueFull) => {
            note_exit(state.record.loss(LossReason::Limit, context.phase()))
        }
        SessionDeliveryOutcome::Dropped(DropReason::PacketTooLarge) => {
            note_exit(BacklogRemovalReason::End(NoLongerOwedReason::TooLarge))
        }
        _ => {}
    }
}
