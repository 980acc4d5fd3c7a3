//! Moves the queues of sessions and groups between memory and blocks.

use std::sync::{Arc, Weak};

use parking_lot::Mutex;
use tokio::sync::Notify;

use super::BrokerContext;
use crate::backlog::{Exit, LoadedRun, LossReason, Receiver, Run};
use crate::broker::client::{Client, ClientState};
use crate::cluster::shared::NamedBacklogs;
use crate::machine::clock::Clocks;
use crate::topic::SubscriptionFilter;

/// The runs that clients wait for. Each client has one here at most.
#[derive(Debug, Default)]
pub struct LoadRequests {
    requests: Mutex<Vec<(Weak<Client>, Run)>>,
    wake: Notify,
}

impl LoadRequests {
    /// Waits for requests, and takes them. Pass each run to [`Deliverer::handle_loaded`] when it is read.
    pub async fn next(&self) -> Vec<(Weak<Client>, Run)> {
        self.wake.notified().await;
        std::mem::take(&mut *self.requests.lock())
    }
}

impl BrokerContext {
    pub(in crate::broker) fn with_groups<T: Default>(&self, work: impl FnOnce(&mut NamedBacklogs) -> T) -> T {
        self.cluster.get().map(|cluster| cluster.shared.with_backlogs(work)).unwrap_or_default()
    }

    /// Gives a group's backlog the messages of a run that it has asked for.
    pub fn handle_group_loaded(&self, share: &Arc<SubscriptionFilter>, loaded: &LoadedRun) {
        let Some(cluster) = self.cluster.get() else { return };
        let (entries, lost) = loaded.entries(Clocks::read());
        if cluster.shared.with_backlogs(|it| it.handle_loaded(share, &loaded.run, entries)) {
            self.blocks.note_exit(Exit::Loss(LossReason::Damage), Receiver::Group(share), || lost);
        }
        cluster.shared.note_room(share);
    }

    /// Seals the queue of `client`, whose lock this is, if it is long, and asks for the run that it needs next. Call this
    /// when the queue has grown or shrunk. Returns whether a run was sealed.
    pub(crate) fn page_backlog(&self, client: &Arc<Client>, state: &mut ClientState) -> bool {
        let blocks = &self.blocks;
        // The messages of publishers that still wait are sealed when they are saved.
        let seals = state.session.has_run_to_seal(blocks)
            && !state.is_awaited()
            && self.seal(blocks.budget().window_bytes(), state);
        state.session.charge(blocks);
        if let Some(cluster) =
            self.cluster.get().filter(|it| it.shared.has_backlogs() && state.attachment.is_some())
        {
            state.session.newest_share().inspect(|share| cluster.shared.note_room(share));
        }
        if let Some(run) = state.session.poll_load(blocks) {
            self.loads.requests.lock().push((Arc::downgrade(client), run));
            self.loads.wake.notify_one();
        }
        seals
    }

    /// Seals the queue but for `window` bytes. Returns `false` if it has to stay in memory for now.
    pub(crate) fn seal(&self, window: usize, state: &mut ClientState) -> bool {
        // A session without an epoch only collects messages for one that is moving here.
        let may_seal = state.epoch > 0;
        if may_seal {
            state.session.seal(window, &self.blocks, state.is_stored(), Clocks::read());
            state.note_stored_form();
        }
        may_seal
    }
}
