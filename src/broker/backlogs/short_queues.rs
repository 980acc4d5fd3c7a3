//! Moves the queued messages of sleepers (packed offline sessions) out of memory, into blocks. Short queues share a
//! block, because each block takes some memory.

use std::sync::Arc;

use rumormq_machine::clock::InstantWallConverter;
use rumormq_storage::backlog::SharedBlockBuilder;

use crate::broker::client::{Client, PackedOfflineSessions};
use crate::broker::context::BrokerContext;

/// The most queues that one tick moves into blocks, unless memory is short.
const QUEUES_PAGED_OUT_PER_TICK: usize = 1000;

/// Moves the queued messages of sleepers (packed offline sessions) into blocks, while together they exceed their memory
/// budget. Begins with the queue that has waited longest. Returns whether it has moved any.
pub fn page_out_packed_sessions(
    sleepers: &PackedOfflineSessions,
    context: &BrokerContext,
    is_short: impl Fn() -> bool,
) -> bool {
    let (budget, mut sealed) = (context.blocks.budget(), 0);
    while sleepers.counts().loose_bytes > budget.packed_session_bytes_max()
        && (sealed < QUEUES_PAGED_OUT_PER_TICK || is_short())
    {
        let (mut block, mut clients) = (SharedBlockBuilder::new(&context.blocks), Vec::<Arc<Client>>::new());
        while !block.is_full()
            && clients.len() < QUEUES_PAGED_OUT_PER_TICK
            && let Some(client) = sleepers.pop_next_to_page_out()
        {
            let mut guard = client.lock_without_unpacking().err();
            if let Some(backlog) = guard.as_mut().and_then(|guard| guard.sleeper().backlog()) {
                block.add(backlog.loose());
                clients.push(client.clone());
            }
        }
        if clients.is_empty() {
            break;
        }
        let _kept_meanwhile = block.finish(InstantWallConverter::read());
        for client in &clients {
            if let Err(sleeper) = client.lock_without_unpacking() {
                let mut state = sleeper.wake();
                context.seal(0, &mut state);
                state.session.join_last_runs(&context.blocks);
                context.page_backlog(client, &mut state);
            }
        }
        sealed += clients.len();
    }
    sealed > 0
}
