//! Puts the new messages of sleepers into a batch in turns, before the rest of it is collected.
//!
//! No stream delivers while a batch is collected, so a publish to a whole fleet would stop them all for that long. A message
//! may go in earlier: the batch is written as a whole, and its positions in the streams are read later.

use std::sync::Arc;

use super::Storage;
use crate::broker::client::Client;
use crate::machine::clock::Clocks;
use crate::store::Changes;

/// The changed sessions at which one turn looks.
const TURN: usize = 256;

impl Storage {
    /// Adds the new messages of sleepers to `changes`, which have to go to [`Storage::take_unsaved`] next.
    pub async fn bundle_sleepers(&self, changes: &mut Changes) {
        if self.sleepers.counts().loose_bytes == 0 {
            return;
        }
        // The sessions of a forward that is being delivered would all come too late.
        self.context.cluster().inspect(|cluster| cluster.streams.await_deliveries());
        let (unsaved, mut passed) = (&self.unsaved.sessions, 0);
        // Publishers may list sessions again as fast as they are taken.
        for _ in 0..=self.sessions.registry().len() / TURN {
            let clocks = Clocks::read();
            for client in self.take_sleepers(&mut passed) {
                let new =
                    client.lock_as_it_is().err().and_then(|mut it| it.sleeper().save_new(unsaved.series()));
                if let Some((session, new)) = new {
                    self.gate.want_messages();
                    unsaved.add_to_bundle(changes, session, new, clocks);
                } else {
                    let mut changed = unsaved.changed.lock();
                    let last = changed.len();
                    changed.push(client);
                    changed.swap(passed, last);
                    passed += 1;
                }
            }
            if unsaved.len() < passed + TURN {
                return;
            }
            tokio::task::yield_now().await;
        }
    }

    /// Takes a turn's sleepers from the changed sessions. The first `passed` of these stay for the collection.
    fn take_sleepers(&self, passed: &mut usize) -> Vec<Arc<Client>> {
        let (mut changed, mut sleepers) = (self.unsaved.sessions.changed.lock(), Vec::new());
        for _ in 0..TURN.min(changed.len() - *passed) {
            match changed[*passed].is_asleep() {
                true => sleepers.push(changed.swap_remove(*passed)),
                false => *passed += 1,
            }
        }
        self.unsaved.begin(sleepers.len());
        sleepers
    }
}
