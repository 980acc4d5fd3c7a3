//! Carries out `rumormq forget`. The command is a row in the replicated tables, so it completes whichever node restarts.
//!
//! For example, an operator asks node A to forget C while B is down, too. A writes the row, and is restarted. When B is
//! back, A finds the row, and C still among the members, and goes on.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Instant;

use parking_lot::Mutex;
use rumormq_custody::{NodePhase, Verdict};
use rumormq_gossip::{Incarnation, NodeName};
use rumormq_machine::clock;
use serde::{Deserialize, Serialize};
use tokio::sync::watch;

use super::Replicas;
use crate::cluster::sets::FORGET_ORDER_KEY_PREFIX;

/// The members that this node is removing, each with a channel that is closed at the end.
#[derive(Default)]
pub(super) struct RunningRemovals(Mutex<BTreeMap<NodeName, watch::Receiver<()>>>);

/// An operator's order to forget a member. The row stays after the removal, in case an old disk lists the member again.
#[derive(Serialize, Deserialize)]
struct ForgetOrder {
    /// The order does not apply to later starts of the member.
    through: Incarnation,
    /// The node that was asked. It carries the order out, unless it is dead.
    by: NodeName,
}

impl Replicas {
    /// Orders the cluster to forget a member that will not come back. The future resolves when it is no member any
    /// more, or answers again.
    pub fn forget(self: &Arc<Self>, name: &NodeName) -> impl Future<Output = ()> + use<> {
        let last = self.context.roster().last_start(name).map(|it| it.incarnation);
        let through = last.into_iter().fold(Incarnation(clock::cluster_ms()), Incarnation::max);
        let order = ForgetOrder { through, by: self.context.name_of_node().clone() };
        self.sets.write_access(
            &key(name),
            &postcard::to_vec(&order).expect("an order is plain data"),
            clock::now(),
        );
        let mut removal = self.begin_removal(name);
        async move { _ = removal.changed().await }
    }

    /// Goes on with the orders that are for this node to carry out, and takes back those for members that answer.
    pub(in crate::cluster) fn review_forget_orders(self: &Arc<Self>, now: Instant) {
        let (context, roster) = (&self.context, self.context.roster());
        let is_dead = |name: &NodeName| {
            name != context.name_of_node()
                && roster
                    .last_start(name)
                    .map_or(context.has_listened(), |it| context.verdict(&it) == Verdict::Dead)
        };
        for name in roster.all(now).iter().filter(|it| !roster.has_left(it)) {
            let row = self.sets.access_entry(&key(name));
            let Some(order) = row.and_then(|(value, _)| postcard::from_bytes::<ForgetOrder>(&value).ok())
            else {
                continue;
            };
            let is_back = roster.last_start(name).is_some_and(|it| it.incarnation > order.through);
            if is_back || context.is_member_responsive(name) == Some(true) {
                self.sets.write_access(&key(name), &[], now);
                continue;
            }
            let stands_in = || {
                is_dead(&order.by) && context.reachable().iter().all(|it| it.name > *context.name_of_node())
            };
            if context.phase() == NodePhase::Serving
                && is_dead(name)
                && (order.by == *context.name_of_node() || stands_in())
            {
                self.begin_removal(name);
            }
        }
    }

    fn begin_removal(self: &Arc<Self>, name: &NodeName) -> watch::Receiver<()> {
        let mut running = self.removals.0.lock();
        let begin = || {
            let ((ended, removal), this, name) = (watch::channel(()), self.clone(), name.clone());
            self.transport.spawn(async move {
                this.remove_member(&name).await;
                this.removals.0.lock().remove(&name);
                drop(ended);
            });
            removal
        };
        running.entry(name.clone()).or_insert_with(begin).clone()
    }
}

fn key(name: &NodeName) -> Vec<u8> {
    format!("{FORGET_ORDER_KEY_PREFIX}{name}").into_bytes()
}
