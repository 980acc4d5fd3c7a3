//! Keeps the [backlogs](rumormq_storage::backlog) of the node's sessions and groups within its budgets.
//!
//! For example, `car7` is offline while messages for `fleet/#` use up `backlog_disk` on node A. If the budget allows
//! drops, A drops the oldest messages of its largest backlog, that of `car7`, and reports the loss.
//!
//! `overflow` decides which backlog loses messages, and reports every loss. `downtime` finds what has expired while the
//! node was down. `short_queues` moves the queues of offline sessions into shared blocks. The folder reads no block.

mod downtime;
mod inventory;
mod overflow;
mod short_queues;

use std::sync::Arc;

use parking_lot::Mutex;

use crate::broker::context::BrokerContext;
use crate::broker::histories::Histories;
use crate::broker::persistence::BrokerStorage;
use crate::broker::sessions::Sessions;
use crate::broker::shared::ShareGroups;
use overflow::BacklogMaintenanceSchedule;

/// Keeps the node's backlogs within their budgets.
pub struct BacklogBudgetEnforcer {
    context: Arc<BrokerContext>,
    sessions: Arc<Sessions>,
    storage: Arc<BrokerStorage>,
    shares: Arc<ShareGroups>,
    histories: Arc<Histories>,
    due: Mutex<BacklogMaintenanceSchedule>,
}

impl BacklogBudgetEnforcer {
    pub(super) fn new(
        context: Arc<BrokerContext>,
        sessions: Arc<Sessions>,
        storage: Arc<BrokerStorage>,
        shares: Arc<ShareGroups>,
        histories: Arc<Histories>,
    ) -> BacklogBudgetEnforcer {
        BacklogBudgetEnforcer { context, sessions, storage, shares, histories, due: Mutex::default() }
    }
}
