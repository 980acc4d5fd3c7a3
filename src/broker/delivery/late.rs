//! Messages that reach a session late: from their origin, from another state of the session, or from the disk.

use std::sync::Arc;

use rumormq_access::edge::edge_name;
use rumormq_access::lane::EdgePriorityLane;
use rumormq_custody::{StreamRetentionPin, StreamToCurrentOwner};
use rumormq_machine::clock::InstantWallConverter;
use rumormq_mqtt::message::{PublishId, QueuedMessage};
use rumormq_mqtt::topic::Topic;
use rumormq_router::CombinedSubscriptionOptions;
use rumormq_session::frames::PublishFrames;
use rumormq_session::{MessageSource, SessionDeliveryOutcome};
use rumormq_storage::backlog::{
    BacklogReceiver, BacklogRemovalReason, CountedPublishIds, LoadedMessageRun, LossReason,
    NoLongerOwedReason,
};

use super::{Deliverer, DeliveryCause, is_for_urgent_session};
use crate::broker::client::{Client, ClientGuard, ClientState};
use crate::broker::context::{BrokerContext, FlushAndMetricsBatch};
use crate::broker::naming::priority_lane_of_client;

impl Deliverer {
    /// Delivers a message that another node had for the client whose lock is `state`, if the client is still
    /// subscribed. Returns whether the session has accepted it. If the message was not queued for the client on that
    /// node, the subscriptions decide whether it is marked as retained.
    pub(crate) fn deliver_from_other_node(
        &self,
        client: &Arc<Client>,
        state: ClientGuard<'_>,
        queued: &QueuedMessage,
        source: MessageSource,
        batch: &mut FlushAndMetricsBatch,
    ) -> bool {
        let Ok(topic) = Topic::new(queued.message.topic()) else { return false };
        if queued.message.is_expired(batch.now) {
            let (exit, receiver) = (
                BacklogRemovalReason::End(NoLongerOwedReason::Expired),
                BacklogReceiver::Client(client.id()),
            );
            self.context
                .blocks
                .note_messages_removed(exit, receiver, || CountedPublishIds::one(queued.message.publish));
            return false;
        }
        let share = queued.token.as_ref().map(|token| &**token.share());
        let matching = state.record.subscriptions.iter().filter(|(filter, _)| match share {
            Some(share) => *filter == share,
            None if source == MessageSource::StaleSession
                && state.record.replays_history_topic(filter, topic) =>
            {
                true
            }
            None => filter.share.is_none() && filter.filter.matches(topic),
        });
        let may_read = || self.permissions.check_read(&state.record, client.own_id(), topic).is_ok();
        let matching = matching.filter(|(_, subscription)| !subscription.restricted || may_read());
        let Some(all) = CombinedSubscriptionOptions::of_all(matching.map(|(_, with)| with)) else {
            return false;
        };
        // Skip a message that the urgent session of a bridge or an edge carries. Messages from a merged session have
        // passed this check already.
        if source != MessageSource::StaleSession && is_for_urgent_session(client, &all.identifiers) {
            return false;
        }
        let delivered = queued.message.with_application(|application| {
            let mut frames = PublishFrames::new(application, batch.now);
            frames.set_message(Some(queued.message.clone()));
            // The messages of a stale session may be older than those that wait.
            frames.latest_only = self.latest_only(topic, false).filter(|_| source == MessageSource::Reader);
            self.deliver_copy(client, state, &all, DeliveryCause::Late(source, queued), &mut frames, batch)
        });
        matches!(
            delivered,
            Some(Ok(SessionDeliveryOutcome::Sent
                | SessionDeliveryOutcome::Queued
                | SessionDeliveryOutcome::Known))
        )
    }

    /// Gives a session the part of its backlog that was loaded into memory at its request.
    pub fn handle_loaded(&self, client: &Arc<Client>, loaded: &LoadedMessageRun) {
        let clocks = InstantWallConverter::read();
        let (mut messages, lost) = loaded.entries::<QueuedMessage>(clocks);
        messages
            .iter_mut()
            .for_each(|it| it.message = self.context.message_interner.share(it.message.clone()));
        let automatic = if loaded.run.is_doubtful() {
            self.routing.automatic_filters(client)
        } else {
            Default::default()
        };
        let (mut batch, mut state) = (FlushAndMetricsBatch::new(clocks.now), client.lock());
        let (blocks, receiver) = (&self.context.blocks, BacklogReceiver::Client(client.id()));
        if loaded.run.is_doubtful() {
            let record = &state.record;
            let is_wanted = |topic: Topic<'_>| {
                // The urgent session of a bridge or an edge keeps a message even if its topic is no longer urgent.
                let is_subscribed = priority_lane_of_client(client.id()) == Some(EdgePriorityLane::Urgent)
                    || record.subscriptions.keys().any(|it| {
                        it.share.is_none() && it.filter.matches(topic)
                            || record.replays_history_topic(it, topic)
                    });
                is_subscribed && self.permissions.check_read(record, client.own_id(), topic).is_ok()
                    || automatic.iter().any(|automatic| automatic.filter.matches(topic))
            };
            let unwanted: Vec<_> =
                messages.extract_if(.., |it| !Topic::new(it.message.topic()).is_ok_and(is_wanted)).collect();
            let names = || unwanted.iter().map(|queued| queued.message.publish).collect();
            blocks.note_messages_removed(removal_reason_when_denied(client), receiver, names);
        }
        self.note_retained_in_loaded_run(
            client,
            &state.session,
            &messages,
            loaded.run.is_doubtful(),
            clocks.now,
        );
        if state.session.handle_loaded(&loaded.run, messages, clocks.now) {
            blocks.note_messages_removed(BacklogRemovalReason::Loss(LossReason::Damage), receiver, || lost);
            state.note_sent();
        }
        self.context.page_backlog(client, &mut state);
        batch.mark_for_flush_locked(client, &mut state);
        drop(state);
        batch.finish(&self.context.metrics);
    }
}

/// Makes the origin keep a publish that the session has skipped while catching up, so that it can be fetched later.
#[cold]
pub(super) fn keep_skipped_at_origin(
    state: &mut ClientState,
    id: &str,
    context: &BrokerContext,
    publish: PublishId,
    topic: Topic<'_>,
    batch: &mut FlushAndMetricsBatch,
) {
    let cluster = context.cluster().expect("only a session in a cluster is behind");
    let is_own = publish.origin == cluster.streams.number();
    let own = StreamToCurrentOwner {
        node: cluster.context.name_of_node().as_str(),
        sequence: if is_own { 0 } else { batch.sequence },
    };
    let ClientState { session, record, .. } = state;
    let matching = || record.unshared_filters().into_iter().filter(|filter| filter.matches(topic)).collect();
    if let Some(claim) = session.with_positions(|it| it.note_passed(own, publish, topic, matching)).flatten()
    {
        cluster.streams.lock_retention_pins().pin(
            id,
            StreamRetentionPin { claim, origin: publish.origin, position: own.sequence.saturating_sub(1) },
        );
    }
    batch.keeps_own |= is_own;
}

/// Returns how to account for queued messages that a client may no longer read. For an edge they count as lost, because
/// it has not chosen its subscriptions.
pub(crate) fn removal_reason_when_denied(client: &Client) -> BacklogRemovalReason {
    edge_name(client.id()).map_or(BacklogRemovalReason::End(NoLongerOwedReason::Unwanted), |_| {
        BacklogRemovalReason::Loss(LossReason::Grant)
    })
}
