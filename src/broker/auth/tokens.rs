//! Clients with a token: their connection ends when the token does.

use std::sync::Arc;

use crate::broker::Sessions;
use crate::broker::client::{Client, ClientState};
use crate::broker::sessions::Due;
use crate::machine::clock;

impl Sessions {
    /// Ends the client's connection when its token expires, unless the token is renewed before. Does nothing for
    /// clients without such a token.
    pub(crate) fn set_token_timer(&self, client: &Arc<Client>, state: &mut ClientState) {
        let Some(ends_at) = state.record.identity.ends_at() else { return };
        let left = ends_at.duration_since(clock::wall()).unwrap_or_default();
        // A token that outlives the clock does not expire.
        let Some(due) = clock::now().checked_add(left) else { return };
        let timer = self.set_timer(due, Due::TokenExpiry, client);
        self.cancel_timer(state.record.timers.allocate().token.replace(timer));
    }
}
