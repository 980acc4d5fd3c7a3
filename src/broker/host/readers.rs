//! Tells the cluster which messages moved sessions have missed, and delivers those messages once they are fetched.

use std::sync::Arc;

use rumormq_custody::{
    CatchUpReplyEffect, CatchUpStreamSelection, FinishedCatchUpRange, SessionCatchUpPositions,
    SessionCatchUpRange, StreamToCurrentOwner,
};
use rumormq_machine::{clock, event};
use rumormq_mqtt::message::QueuedMessage;
use rumormq_mqtt::topic::Topic;
use rumormq_session::MessageSource;
use rumormq_storage::backlog::{BacklogReceiver, MessageEvent, MessageWay};

use super::ClusterHost;
use crate::broker::client::{Client, ClientState, with_session_here};
use crate::broker::context::FlushAndMetricsBatch;
use crate::broker::delivery::Deliverer;
use crate::cluster::host::{CatchUpHost, CatchUpReply};

impl ClusterHost {
    fn client(&self, id: &str) -> Option<Arc<Client>> {
        self.0.upgrade()?.sessions.find(id)
    }
}

impl CatchUpHost for ClusterHost {
    fn origins(&self, id: &str) -> Option<(Vec<u64>, bool)> {
        let Some(client) = self.client(id) else { return Some(Default::default()) };
        let state = client.lock();
        let origins =
            state.session.positions().map(|it| (it.origins().into_iter().collect(), !it.parts().is_empty()));
        state.record.is_here().then(|| origins.unwrap_or_default())
    }

    fn wants(
        &self,
        id: &str,
        origin: u64,
        own: StreamToCurrentOwner<'_>,
    ) -> Option<Vec<CatchUpStreamSelection>> {
        let client = self.client(id)?;
        let state = client.lock();
        let positions = state.session.positions().filter(|it| it.is_behind(origin));
        let wanted =
            positions.map(|it| it.wants(origin, own, state.record.unshared_filters())).unwrap_or_default();
        (state.record.is_here() && (wanted.is_empty() || !state.is_connected_with_full_queue()))
            .then_some(wanted)
    }

    fn apply_catch_up_reply(
        &self,
        id: &str,
        step: &CatchUpReply<'_>,
    ) -> (CatchUpReplyEffect, Vec<FinishedCatchUpRange>) {
        let taken = self.0.upgrade().zip(self.client(id)).and_then(|(broker, client)| {
            let mut batch = FlushAndMetricsBatch::new(clock::now());
            let has_all = deliver_missed_messages(&broker.delivery, &client, step, &mut batch).is_some();
            batch.finish(&broker.context.metrics);
            with_session_here(&client, |state| {
                let ended = has_all.then(|| finish_catch_up_step(id, state, step)).flatten();
                state.note_unsaved_private_change();
                broker.context.page_backlog(&client, state);
                ended
            })?
        });
        taken.unwrap_or((CatchUpReplyEffect::Interrupted, Vec::new()))
    }

    fn rejoin(&self, id: &str, origin: u64, gives_up: bool) -> Vec<FinishedCatchUpRange> {
        let rejoin = |state: &mut ClientState| {
            let not_needed = if gives_up { catch_up(id, state, origin) } else { Vec::new() };
            state.session.with_positions(|positions| positions.rejoin(origin));
            state.note_unsaved_private_change();
            not_needed
        };
        self.client(id).and_then(|client| with_session_here(&client, rejoin)).unwrap_or_default()
    }

    fn meet_origins(&self, id: &str, origins: &[u64]) {
        let Some(client) = self.client(id) else { return };
        let mut state = client.lock();
        // Skip origins that the session has finished reading: a node that has just started may hear of them late.
        let had_below = &state.record.lineage.ancestry.notes.had_below;
        let new: Vec<u64> =
            origins.iter().copied().filter(|origin| !had_below.contains_key(origin)).collect();
        state.session.meet_origins(&new, false);
        state.note_unsaved_internal_change();
    }

    fn needed_origins(&self, id: &str, former: &str) -> Vec<u64> {
        let Some(client) = self.client(id) else { return Vec::new() };
        let state = client.lock();
        let parts = state.session.positions().into_iter().flat_map(SessionCatchUpPositions::parts);
        parts.filter(|part| part.former == former).flat_map(|part| part.after.keys().copied()).collect()
    }

    fn needs(&self, id: &str, former: &str, claim: u64, origin: Option<u64>) -> Option<bool> {
        let client = self.client(id)?;
        let state = client.lock();
        // An older version of the session, which is not merged yet, may still need the messages kept under this claim.
        let is_undecided = state.session.expects_stale_session()
            && !SessionCatchUpRange::is_skipped_marker(claim)
            && !state.record.lineage.ancestry.version.has_moved_from(claim);
        let mut parts = state.session.positions().into_iter().flat_map(SessionCatchUpPositions::parts);
        let is_needed = parts.any(|it| {
            (&*it.former, it.claim) == (former, claim)
                && origin.is_none_or(|origin| it.after.contains_key(&origin))
        });
        state.record.is_here().then_some(is_undecided || is_needed)
    }
}

/// Delivers the missed messages in a reply to a session, advancing its position with each under the same lock. Returns
/// `None` if the session does not take all of them.
fn deliver_missed_messages(
    delivery: &Deliverer,
    client: &Arc<Client>,
    step: &CatchUpReply<'_>,
    batch: &mut FlushAndMetricsBatch,
) -> Option<()> {
    let (CatchUpReply { read, own, reply, .. }, mut state) = (step, client.lock());
    if state.session.positions().is_none_or(|positions| !positions.is_behind(read.origin)) {
        state.session.with_positions(|positions| positions.begin(read, *own, Vec::new()));
        return Some(());
    }
    let filters = state.record.unshared_filters();
    state.session.with_positions(|positions| positions.begin(read, *own, filters));
    for entry in &reply.entries {
        let topic = Topic::new(entry.message.topic()).ok()?;
        let goes_on = state.record.is_here()
            && !(state.attachment.is_some() && state.session.lacks_room_for(entry.message.size()));
        let pass = |it: &mut SessionCatchUpPositions| {
            (goes_on && it.is_applying_catch_up_reply(read.origin)).then(|| it.pass(read, *own, entry, topic))
        };
        if state.session.with_positions(pass)?? {
            let queued =
                QueuedMessage::new(entry.message.clone(), entry.message.qos, entry.message.retain, &[]);
            delivery.deliver_from_other_node(client, state, &queued, MessageSource::Reader, batch);
            state = client.lock();
        }
    }
    Some(())
}

/// Advances a session to the end of a reply whose missed messages it has taken, and decides whether it has caught up.
/// Returns `None` if the reply is no longer valid for the session.
fn finish_catch_up_step(
    id: &str,
    state: &mut ClientState,
    step: &CatchUpReply<'_>,
) -> Option<(CatchUpReplyEffect, Vec<FinishedCatchUpRange>)> {
    let (origin, reply) = (step.read.origin, step.reply);
    let is_last = reply.is_end && step.is_last_source;
    let catches_up = state.session.with_positions(|positions| {
        positions.is_applying_catch_up_reply(origin).then(|| {
            reply.complete_below.inspect(|number| positions.advance_all_streams_to(origin, *number));
            // Without `complete_below`, the reply is from a node that stands in for the origin. No publish overtakes
            // such a reply, because the reply covers all that this node sends.
            is_last && (reply.complete_below.is_none() || positions.buffers_all_skipped(origin))
        })
    });
    Some(match catches_up.unwrap_or(Some(reply.is_end))? {
        true => (CatchUpReplyEffect::CaughtUp, catch_up(id, state, origin)),
        false => (CatchUpReplyEffect::Advanced, Vec::new()),
    })
}

/// Ends a session's reading in an origin. The session takes the messages that it has skipped meanwhile.
fn catch_up(id: &str, state: &mut ClientState, origin: u64) -> Vec<FinishedCatchUpRange> {
    event::emit_all_frequent(|| {
        let overtaken = state.session.positions().into_iter().flat_map(|it| it.overtaken(origin));
        let receiver = || BacklogReceiver::Client(id).into();
        Vec::from_iter(overtaken.map(|publish| MessageEvent::Added {
            publish,
            receiver: receiver(),
            from: MessageWay::Route,
        }))
    });
    state.session.catch_up(origin, clock::now())
}
