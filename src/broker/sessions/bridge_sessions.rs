//! The work for a bridge's session on this node that MQTT has no packet for.

use std::collections::{BTreeSet, HashSet};
use std::time::Instant;

use crate::broker::Broker;
use crate::broker::batch::Batch;
use crate::broker::connect::BRIDGE_CLIENTS;
use crate::broker::publish::{Occasion, deliver_copy};
use crate::broker::retained::value;
use crate::codec::packet::QoS;
use crate::message::ApplicationMessage;
use crate::router::MatchOptions;
use crate::session::frames::Frames;
use crate::topic::Topic;

impl Broker {
    /// Returns the client identifiers of all bridges that have a session on any node. It reads all claims.
    pub fn bridge_sessions(&self) -> BTreeSet<String> {
        let claimed = self.context.cluster.get().map(|cluster| cluster.sets.claimed_sessions(BRIDGE_CLIENTS));
        self.bridge_sessions_here().into_iter().chain(claimed.into_iter().flatten()).collect()
    }

    /// Returns those that have a session on this node. Such a session never sleeps.
    pub fn bridge_sessions_here(&self) -> BTreeSet<String> {
        let here = self.sessions.registry.awake().filter(|client| client.id().starts_with(BRIDGE_CLIENTS));
        here.map(|client| client.id().to_owned()).collect()
    }

    /// Ends the subscriptions of a session that are not among `filters`. Returns the filters of the ended ones.
    pub fn keep_subscriptions(&self, id: &str, filters: &[&str], now: Instant) -> Vec<String> {
        let Some(client) = self.sessions.client(id) else { return Vec::new() };
        let requested = filters.iter().filter_map(|text| self.routing.requested_filter(&client, text).ok());
        let wanted: HashSet<_> = requested.map(|(filter, _)| filter).collect();
        let changing = client.change_subscriptions();
        let mut ended: Vec<_> = client.lock().record.subscriptions.keys().cloned().collect();
        ended.retain(|filter| !wanted.contains(filter));
        let ended = self.end_subscriptions(&client, ended, changing, None, now);
        ended.iter().map(ToString::to_string).collect()
    }

    /// Drops the queued messages of a session whose topics are not wanted. Returns their number.
    pub fn keep_queued(&self, id: &str, is_wanted: impl Fn(Topic<'_>) -> bool) -> usize {
        let Some(client) = self.sessions.client(id) else { return 0 };
        let mut state = client.lock();
        let taken =
            state.session.take_queued(|queued| !Topic::new(queued.message.topic()).is_ok_and(&is_wanted));
        state.session.doubt_runs();
        state.note_unsaved();
        taken.len()
    }

    /// Sends the retained message of a topic to a session, or a message that clears it if the topic has none. Returns
    /// `false` if the session cannot send a message at once.
    pub fn offer_retained(&self, id: &str, topic: Topic<'_>, qos: QoS, now: Instant) -> bool {
        let Some(client) = self.sessions.client(id) else { return false };
        let state = client.lock();
        if !state.session.is_idle() {
            return false;
        }
        let mut batch = Batch::new(now);
        let options = MatchOptions {
            qos,
            no_local: false,
            retain_as_published: true,
            identifier: None,
            restricted: false,
        };
        let deliver = |application: &ApplicationMessage<'_>| {
            let frames = &mut Frames::new(application, now);
            let _ = deliver_copy(
                &self.permissions,
                &client,
                state,
                &options,
                Occasion::Retained,
                frames,
                &mut batch,
            );
        };
        // The message is looked up and sent under the same lock. A newer message is stored before it is delivered, so
        // the session gets it after this one.
        match self.retained.find(topic, now) {
            Some(found) => value::with_application(&found.entry, found.expires_at, deliver).unwrap_or(()),
            None => deliver(&ApplicationMessage::plain(topic, &[], qos)),
        }
        batch.finish(&self.context.metrics);
        true
    }
}
