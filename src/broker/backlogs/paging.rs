//! Moves the queues of sessions between memory and blocks.

use std::sync::{Arc, Weak};

use parking_lot::Mutex;
use tokio::sync::Notify;

use crate::backlog::{EndReason, Exit, LoadedRun, LossReason, Receiver, Run};
use crate::broker::batch::Batch;
use crate::broker::client::{Client, ClientState};
use crate::broker::{Broker, BrokerContext};
use crate::machine::clock::Clocks;
use crate::message::QueuedMessage;
use crate::topic::Topic;

/// The runs that clients wait for. Each client has one here at most.
#[derive(Debug, Default)]
pub struct LoadRequests {
    requests: Mutex<Vec<(Weak<Client>, Run)>>,
    wake: Notify,
}

impl LoadRequests {
    /// Waits for requests, and takes them. Pass each run to [`Broker::handle_loaded`] when it is read.
    pub async fn next(&self) -> Vec<(Weak<Client>, Run)> {
        self.wake.notified().await;
        std::mem::take(&mut *self.requests.lock())
    }
}

impl ClientState {
    /// Seals the queue of `client`, whose lock this is, if it is long, and asks for the run that it needs next. Call this
    /// when the queue has grown or shrunk. Returns whether a run was sealed.
    pub(crate) fn tend_backlog(&mut self, client: &Arc<Client>, context: &BrokerContext) -> bool {
        let blocks = &context.blocks;
        // The messages of publishers that still wait are sealed when they are saved.
        let seals = self.session.has_run_to_seal(blocks)
            && !self.is_awaited()
            && self.seal(blocks.budget().window_bytes(), context);
        self.session.charge(blocks);
        if let Some(cluster) =
            context.cluster.get().filter(|it| it.shared.has_backlogs() && self.attachment.is_some())
        {
            self.session.newest_share().inspect(|share| cluster.shared.note_room(share));
        }
        if self.session.backlog().has_runs()
            && let Some(run) = self.session.poll_load(blocks.budget().window_bytes())
        {
            context.loads.requests.lock().push((Arc::downgrade(client), run));
            context.loads.wake.notify_one();
        }
        seals
    }

    /// Seals the queue but for `window` bytes. Returns `false` if it has to stay in memory for now.
    pub(super) fn seal(&mut self, window: usize, context: &BrokerContext) -> bool {
        // A session without an epoch only collects messages for one that is moving here.
        let may_seal = self.epoch > 0;
        if may_seal {
            self.session.seal(window, &context.blocks, self.is_stored(), Clocks::read());
            self.note_stored_form();
        }
        may_seal
    }
}

impl Broker {
    /// Gives a client the messages of a run that it has asked for.
    pub fn handle_loaded(&self, client: &Arc<Client>, loaded: &LoadedRun) {
        let clocks = Clocks::read();
        let (mut messages, lost) = loaded.entries::<QueuedMessage>(clocks);
        let automatic = if loaded.run.is_doubtful() {
            self.routing.automatic_filters(client)
        } else {
            Default::default()
        };
        let (mut batch, mut state) = (Batch::new(clocks.now), client.lock());
        let (blocks, receiver) = (&self.context.blocks, Receiver::Client(client.id()));
        if loaded.run.is_doubtful() {
            let record = &state.record;
            let is_wanted = |topic: Topic<'_>| {
                let is_subscribed =
                    record.subscriptions.keys().any(|it| it.share.is_none() && it.filter.matches(topic));
                is_subscribed && self.permissions.check_read(record, client.own_id(), topic).is_ok()
                    || automatic.iter().any(|automatic| automatic.filter.matches(topic))
            };
            let unwanted: Vec<_> =
                messages.extract_if(.., |it| !Topic::new(it.message.topic()).is_ok_and(is_wanted)).collect();
            let names = || unwanted.iter().map(|queued| queued.message.publish).collect();
            blocks.note_exit(Exit::End(EndReason::Unwanted), receiver, names);
        }
        if state.session.handle_loaded(&loaded.run, messages, clocks.now) {
            blocks.note_exit(Exit::Loss(LossReason::Damage), receiver, || lost);
            state.note_sent();
        }
        state.tend_backlog(client, &self.context);
        batch.touch_locked(client, &mut state);
        drop(state);
        batch.finish(&self.context.metrics);
    }
}
