//! Sends retained messages to new subscriptions [MQTT-3.3.1-9].
//!
//! The messages are in the store already, so there is no need to queue them for the subscriber, or even to look for
//! them at once. Only the topic filters are remembered. The subscriber's own connection looks for the messages in small
//! steps, and sends them as fast as the client takes them.

use std::sync::Arc;

use super::{OwedRetained, RetainedSearch, value};
use crate::broker::Broker;
use crate::broker::batch::Batch;
use crate::broker::client::{Client, ClientState};
use crate::broker::publish::{Occasion, deliver_copy};
use crate::session::frames::Frames;
use crate::topic::TopicFilter;

/// Number of filters without a wildcard that are handled at once. Each matches one message at most.
const FILTERS_A_TURN: usize = 64;

impl ClientState {
    /// Remembers that the client has to get the retained messages that these filters match, and wakes its connection to
    /// send them.
    pub fn owe_retained(&mut self, filters: Vec<TopicFilter>) {
        if filters.is_empty() {
            return;
        }
        self.record.owed_retained.waiting.extend(filters);
        self.note_record_unsaved();
        self.owes_retained = true;
        self.wake_connection();
    }

    fn wake_connection(&self) {
        if let Some(attachment) = &self.attachment {
            attachment.signal.waker.wake();
        }
    }
}

impl Broker {
    /// Sends some of the client's retained messages, as many as its connection takes now. The connection is woken to
    /// continue: at once if it could take more, otherwise when its outbox is empty or an acknowledgement arrives.
    pub fn send_retained(&self, client: &Arc<Client>, epoch: u64, batch: &mut Batch) {
        for _ in 0..FILTERS_A_TURN {
            let mut state = client.lock();
            if state.epoch != epoch || !state.session.is_idle() {
                return;
            }
            let owed = &mut state.record.owed_retained;
            let (current, next) = match owed.current.take() {
                Some(current) => (Some(current), None),
                None => (None, owed.waiting.pop_first()),
            };
            drop(state);
            let mut current = match (current, next) {
                (Some(current), _) => current,
                (None, Some(filter)) => Box::new((filter, self.retained.search())),
                (None, None) => break,
            };
            let (filter, search) = &mut *current;
            let last = filter.has_wildcards();
            self.retained.search_on(filter, search);
            self.send_found(client, epoch, filter, search, batch);
            if !put_back(client, epoch, current) || last {
                break;
            }
        }
        let mut state = client.lock();
        if state.epoch != epoch {
            return;
        }
        if state.record.owed_retained.is_empty() {
            state.record.owed_retained = OwedRetained::default();
            state.owes_retained = false;
            state.note_record_unsaved();
        } else if state.session.is_idle() {
            state.wake_connection();
        }
    }

    /// Sends the messages that a search has found.
    fn send_found(
        &self,
        client: &Arc<Client>,
        epoch: u64,
        filter: &TopicFilter,
        search: &mut RetainedSearch,
        batch: &mut Batch,
    ) {
        loop {
            let state = client.lock();
            if state.epoch != epoch || !state.session.is_idle() {
                return;
            }
            let Some(subscription) = state.record.subscriptions.get(&filter.clone().into()).copied() else {
                return;
            };
            // The message is looked up and sent under the same lock. A newer message is stored before it is delivered,
            // so the client gets it after this one.
            let Some(found) = self.retained.take_found(search, batch.now) else { return };
            value::with_application(&found.entry, found.expires_at, |application| {
                let frames = &mut Frames::new(application, batch.now);
                deliver_copy(
                    &self.permissions,
                    client,
                    state,
                    &subscription,
                    Occasion::Retained,
                    frames,
                    batch,
                )
            });
        }
    }
}

/// Returns an unfinished search to its client. Returns `false` if the client has another connection by now, which
/// starts the search again.
fn put_back(client: &Client, epoch: u64, current: Box<(TopicFilter, RetainedSearch)>) -> bool {
    let mut state = client.lock();
    let here = state.epoch == epoch;
    let subscribed = state.record.subscriptions.contains_key(&current.0.clone().into());
    if !current.1.is_over() && subscribed && !state.record.ended {
        match here {
            true => state.record.owed_retained.current = Some(current),
            false => {
                state.owe_retained(vec![current.0]);
            }
        }
    }
    here
}
