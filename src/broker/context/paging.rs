//! Moves the queues of sessions and groups between memory and blocks.

use std::sync::{Arc, Weak};

use parking_lot::Mutex;
use rumormq_machine::clock::InstantWallConverter;
use rumormq_mqtt::topic::SubscriptionFilter;
use rumormq_storage::backlog::{
    BacklogReceiver, BacklogRemovalReason, LoadedMessageRun, LossReason, MessageRun,
};
use tokio::sync::Notify;

use super::BrokerContext;
use crate::broker::client::{Client, ClientState};
use crate::cluster::delivery::shared::NamedBacklogs;

/// The requests to load runs (stored groups of backlog messages) that clients wait for. A client has at most one.
#[derive(Debug, Default)]
pub struct BacklogLoadRequests {
    requests: Mutex<Vec<(Weak<Client>, MessageRun)>>,
    wake: Notify,
}

impl BacklogLoadRequests {
    /// Waits for requests, and takes them. Pass each run to [`Deliverer::handle_loaded`] when it is read.
    pub async fn next(&self) -> Vec<(Weak<Client>, MessageRun)> {
        self.wake.notified().await;
        std::mem::take(&mut *self.requests.lock())
    }
}

impl BrokerContext {
    pub(in crate::broker) fn with_groups<T: Default>(&self, work: impl FnOnce(&mut NamedBacklogs) -> T) -> T {
        self.cluster.get().map(|cluster| cluster.shared.with_backlogs(work)).unwrap_or_default()
    }

    /// Gives a group's backlog the messages that were loaded from blocks for it, and reports unreadable ones as lost.
    pub fn handle_group_loaded(&self, share: &Arc<SubscriptionFilter>, loaded: &LoadedMessageRun) {
        let Some(cluster) = self.cluster.get() else { return };
        let (entries, lost) = loaded.entries(InstantWallConverter::read());
        if cluster.shared.with_backlogs(|it| it.handle_loaded(share, &loaded.run, entries)) {
            self.blocks.note_messages_removed(
                BacklogRemovalReason::Loss(LossReason::Damage),
                BacklogReceiver::Group(share),
                || lost,
            );
            // The loaded messages have to be saved one by one again.
            self.activity.note();
        }
        cluster.shared.note_room(share);
    }

    /// Moves messages of a client's long queue into blocks, and requests the stored messages that the client needs
    /// next. `state` is the client's locked state. Call this when the queue has grown or shrunk. Returns whether
    /// messages were moved.
    pub(crate) fn page_backlog(&self, client: &Arc<Client>, state: &mut ClientState) -> bool {
        let blocks = &self.blocks;
        // While publishers wait for this session's messages, those stay in memory. They move into blocks when they are
        // saved.
        let seals = state.session.has_run_to_seal(blocks)
            && !state.is_awaited()
            && self.seal(blocks.budget().window_bytes(), state);
        state.session.charge(blocks);
        if let Some(cluster) =
            self.cluster.get().filter(|it| it.shared.has_backlogs() && state.attachment.is_some())
        {
            state.session.newest_message_group().inspect(|share| cluster.shared.note_room(share));
        }
        if let Some(run) = state.session.poll_load(blocks) {
            self.loads.requests.lock().push((Arc::downgrade(client), run));
            self.loads.wake.notify_one();
        }
        seals
    }

    /// Moves a session's queue into blocks, except the next `window` bytes. Returns `false` if it has to stay in memory
    /// for now.
    pub(crate) fn seal(&self, window: usize, state: &mut ClientState) -> bool {
        // A session with epoch 0 is a placeholder that only collects messages for a session that is moving to this
        // node.
        let may_seal = state.epoch > 0;
        if may_seal {
            state.session.seal(window, &self.blocks, state.is_stored(), InstantWallConverter::read());
            state.note_unsaved_internal_change();
        }
        may_seal
    }
}
