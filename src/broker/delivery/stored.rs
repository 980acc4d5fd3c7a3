//! Decides whether a connection may get a job of a queue or a record of a history.
//!
//! A subscription names only the queue, and was checked with the filter that the queue had then. A queue of `+/jobs` that is narrowed
//! to `bob/jobs` still has `ann/jobs`, and one that is widened gets it. So each message is checked by its own topic.

use std::sync::Arc;

use rumormq_access::callout::reads::CalloutReadAuthorizer;
use rumormq_mqtt::codec::packet::QoS;
use rumormq_mqtt::message::ApplicationMessage;
use rumormq_mqtt::topic::{SubscriptionFilter, Topic, TopicFilter};
use rumormq_router::MatchOptions;
use rumormq_session::frames::PublishFrames;
use rumormq_session::{DropReason, SessionDeliveryOutcome};
use tokio::sync::Notify;

use super::{Deliverer, DeliveryCause, DeliverySkipReason};
use crate::broker::auth::AclOperation;
use crate::broker::client::{Client, ClientGuard};
use crate::broker::context::FlushAndMetricsBatch;

/// The cached part of the access check for a subscription to a queue or a history, which holds for all its messages.
pub(crate) struct CachedReadAccess {
    /// The change counter of the access rules when these rights were computed. They are also valid only for `filter`.
    generation: u64,
    filter: TopicFilter,
    /// Whether the access rules let the client read every topic of the queue's or history's filter.
    covers_filter: bool,
    mountpoint: Box<str>,
    service: Option<Arc<CalloutReadAuthorizer>>,
}

impl CachedReadAccess {
    /// Returns whether the service at `acl_url` decides about the client's messages.
    pub fn has_service(&self) -> bool {
        self.service.is_some()
    }
}

/// A subscription to a queue or a history.
#[derive(Clone, Copy)]
pub(crate) struct QueueOrHistorySubscription<'a> {
    pub subscription: &'a SubscriptionFilter,
    pub qos: QoS,
    /// The present filter of the queue or history.
    pub filter: &'a TopicFilter,
    /// Notified when the authorization service has answered, so that a waiting check can be repeated.
    pub answered: &'a Arc<Notify>,
}

/// Whether a client may get a job or a history's record. The result of [`Deliverer::check_job_or_record_access`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum JobOrRecordAccess {
    Allowed,
    /// The access rules still have to check the message's topic. Deliver it with `restricted` set.
    ByRules,
    Denied,
    /// The service at `acl_url` has not answered yet.
    Unknown,
    /// The service at `acl_url` fails, and the message is outside the current filter of its queue or history. Messages
    /// within that filter may still be allowed.
    Unanswered,
}

impl Deliverer {
    /// Checks whether a client may get a job or a history's record with this topic. `known` caches results from call to
    /// call. The client must not be locked.
    #[inline]
    pub(crate) fn check_job_or_record_access(
        &self,
        client: &Client,
        source: QueueOrHistorySubscription<'_>,
        known: &mut Option<CachedReadAccess>,
        topic: Topic<'_>,
    ) -> JobOrRecordAccess {
        let rights = self.cached_read_access(client, source, known);
        let Some(own_topic) = topic.as_str().strip_prefix(&*rights.mountpoint) else {
            return JobOrRecordAccess::Denied;
        };
        let is_within = source.filter.matches(topic);
        let by_service = rights.service.as_ref().map_or(Some(true), |service| {
            let own_filter = source.filter.as_str().strip_prefix(&*rights.mountpoint).filter(|_| is_within);
            Some(
                own_filter.map_or(Some(false), |filter| service.allows(filter))?
                    || service.allows(own_topic)?,
            )
        });
        match by_service {
            None if !is_within && rights.service.as_ref().is_some_and(|it| it.has_failed()) => {
                JobOrRecordAccess::Unanswered
            }
            None => JobOrRecordAccess::Unknown,
            Some(false) => JobOrRecordAccess::Denied,
            Some(true) if is_within && rights.covers_filter => JobOrRecordAccess::Allowed,
            Some(true) => JobOrRecordAccess::ByRules,
        }
    }

    /// Like [`Deliverer::deliver_copy`], for a job or a record. The client sees `prefix` in front of the topic, and the access rules do not.
    #[inline]
    pub(crate) fn deliver_job_or_record(
        &self,
        client: &Arc<Client>,
        state: ClientGuard<'_>,
        (options, prefix): (MatchOptions, &str),
        occasion: DeliveryCause<'_>,
        frames: &mut PublishFrames<'_>,
        batch: &mut FlushAndMetricsBatch,
    ) -> Result<SessionDeliveryOutcome, DeliverySkipReason> {
        let topic = frames.application().topic;
        if prefix.is_empty() {
            return self.deliver_copy(client, state, &options, occasion, frames, batch);
        }
        let state = if options.restricted { self.check_read_access(client, state, topic)? } else { state };
        let mountpoint = state.record.identity.mountpoint();
        let text =
            [mountpoint, prefix, topic.as_str().strip_prefix(mountpoint).ok_or(DeliverySkipReason::Denied)?]
                .concat();
        let Ok(topic) = Topic::new(&text) else {
            return Ok(SessionDeliveryOutcome::Dropped(DropReason::PacketTooLarge));
        };
        let renamed = ApplicationMessage { topic, ..*frames.application() };
        self.deliver_copy(
            client,
            state,
            &MatchOptions { restricted: false, ..options },
            occasion,
            &mut PublishFrames::new(&renamed, batch.now),
            batch,
        )
    }

    /// Returns a subscription's rights. `known` caches them until the access rules or the filter change. The client must not be locked.
    #[inline]
    pub(crate) fn cached_read_access<'a>(
        &self,
        client: &Client,
        source: QueueOrHistorySubscription<'_>,
        known: &'a mut Option<CachedReadAccess>,
    ) -> &'a CachedReadAccess {
        known.take_if(|it| it.generation != self.permissions.generation() || it.filter != *source.filter);
        known.get_or_insert_with(|| self.compute_read_access(client, source))
    }

    /// Returns whether the cached rights are still valid and show that the access rules allow the topic.
    #[inline]
    pub(crate) fn rights_cover(&self, rights: &CachedReadAccess, topic: Topic<'_>) -> bool {
        rights.covers_filter
            && rights.generation == self.permissions.generation()
            && rights.filter.matches(topic)
    }

    #[cold]
    fn compute_read_access(
        &self,
        client: &Client,
        source: QueueOrHistorySubscription<'_>,
    ) -> CachedReadAccess {
        let (generation, identity) =
            (self.permissions.generation(), self.permissions.identity_for_rules(client));
        let is_automatic = self.routing.automatic_filters(client).contains(source.subscription);
        CachedReadAccess {
            generation,
            filter: source.filter.clone(),
            covers_filter: is_automatic
                || self
                    .permissions
                    .check(&identity, client.own_id(), AclOperation::Subscribe(source.filter, source.qos))
                    .is_ok(),
            mountpoint: identity.mountpoint().into(),
            service: self
                .permissions
                .stored_read_authorizer(client, source.answered)
                .filter(|_| !is_automatic),
        }
    }
}
