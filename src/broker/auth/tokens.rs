//! Clients with a token: their connection ends when the token does, and they have access rules of their own. So have
//! those of some listeners.

use std::sync::Arc;
use std::time::{Instant, SystemTime};

use crate::access::Identity;
use crate::broker::batch::Batch;
use crate::broker::client::{Client, ClientState};
use crate::broker::sessions::Due;
use crate::broker::{Broker, Sessions};

impl Sessions {
    /// Ends the client's connection when its token expires, unless the token is renewed before. Does nothing for
    /// clients without such a token.
    pub(crate) fn set_token_timer(&self, client: &Arc<Client>, state: &mut ClientState) {
        let Some(ends_at) = state.record.identity.ends_at() else { return };
        let left = ends_at.duration_since(SystemTime::now()).unwrap_or_default();
        // A token that outlives the clock does not expire.
        let Some(due) = Instant::now().checked_add(left) else { return };
        let mut timers = self.timers.lock();
        timers.cancel(state.record.timers.allocate().token.take());
        state.record.timers.allocate().token =
            Some(timers.set(due, Due::TokenExpiry, Arc::downgrade(client)));
    }
}

impl Broker {
    /// Applies the rules in a client's token, and those that depend on its connection, to its session, before it gets
    /// the queued messages. Subscriptions that are wider than the rules stay, also where a new one would be refused:
    /// the client could not be told.
    pub(crate) fn adopt_rules(&self, client_id: &str, identity: &Identity, batch: &mut Batch) {
        let Some(client) = self.sessions.registry.find(client_id) else { return };
        let mut state = client.lock();
        let former = &state.record.identity;
        if state.record.ended || former != identity {
            return; // The client gets a new session.
        }
        let has_own = identity.has_own_rules() || former.has_own_rules();
        if !has_own && former.scope() == identity.scope() {
            return; // The rules are the same.
        }
        state.record.identity = identity.clone();
        drop(state);
        self.apply_rules_to(&client, false, batch);
    }

    /// Replaces the token of a client that has authenticated again. Returns `false` if `epoch` is not its connection
    /// any more.
    pub(crate) fn renew_token(&self, client: &Arc<Client>, epoch: u64, identity: Identity) -> bool {
        let mut state = client.lock();
        if state.epoch != epoch {
            return false;
        }
        let has_rules = identity.has_own_rules() || state.record.identity.has_own_rules();
        state.record.identity = identity;
        self.sessions.timers.lock().cancel(state.record.timers.allocate().token.take());
        self.sessions.set_token_timer(client, &mut state);
        drop(state);
        if has_rules {
            let mut batch = Batch::new(Instant::now());
            let refuses = self.permissions.access().refuses_wide_subscriptions();
            self.apply_rules_to(client, refuses, &mut batch);
            batch.finish(&self.context.metrics);
        }
        true
    }
}
