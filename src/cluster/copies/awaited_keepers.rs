//! The wait of a node that has started without its state, while the keepers that may have the only copy are away.
//!
//! Origins keep the messages for that copy's sessions in their streams to this node. So the wait has to outlive the next
//! restart, and the routes of the lost start have to outlive the nodes that know them.

use std::collections::BTreeSet;
use std::time::Instant;

use rumormq_gossip::NodeName;

use super::Copies;
use crate::cluster::wire::AWAITED;
use crate::machine::clock;
use crate::topic::SubscriptionFilter;

/// The most keepers that are announced.
const ANNOUNCED_MAX: usize = 4;

#[derive(Debug, Default)]
pub(super) struct AwaitedKeepers {
    names: BTreeSet<NodeName>,
    /// Whether this node has a route for all topics in place of the routes of its lost start.
    has_route: bool,
}

impl Copies {
    /// Returns whether sessions of this node's earlier starts may be only on a node that is away.
    pub fn awaits_keeper(&self) -> bool {
        !self.awaited.lock().names.is_empty()
    }

    /// Notes the keepers that this node waits for, and announces them for its next start.
    pub(super) fn await_keepers(&self, names: BTreeSet<NodeName>) {
        let text: Vec<&str> = names.iter().take(ANNOUNCED_MAX).map(NodeName::as_str).collect();
        let text = text.join(" ");
        if std::mem::replace(&mut self.awaited.lock().names, names).is_empty() {
            tracing::warn!(
                keeper = text,
                "the sessions of this node's last start may be only on a node that is away: bring that back, or forget it"
            );
        }
        self.transport.announce(AWAITED, text);
    }

    /// Adds a route for all topics if this node waits for a keeper. Call this when any node starts or this one ends,
    /// because the routes of the lost start may then be known nowhere.
    pub fn ask_for_all_topics(&self) {
        let mut awaited = self.awaited.lock();
        if !awaited.names.is_empty() && !std::mem::replace(&mut awaited.has_route, true) {
            self.sets.add_interest(&all_topics(), &[], true, clock::now());
        }
    }

    pub(super) fn end_wait_for_keepers(&self, now: Instant) {
        let awaited = std::mem::take(&mut *self.awaited.lock());
        if awaited.has_route {
            self.sets.remove_interest(&all_topics(), now);
        }
        if !awaited.names.is_empty() {
            self.transport.announce(AWAITED, String::new());
        }
    }
}

fn all_topics() -> Vec<SubscriptionFilter> {
    SubscriptionFilter::parse("#").into_iter().collect()
}
