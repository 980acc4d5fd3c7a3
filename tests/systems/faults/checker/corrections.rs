//! Decides which deliveries may be corrections: a topic's retained message, which a node sends in place of a publish.
//!
//! A node waits half a second from the first retained publish of a topic that it has missed. It then sends the newest
//! message. For example, a node misses `1` at 0 ms and `2` at 400 ms, and sends `2` at 500 ms.

use std::collections::HashMap;

use crate::faults::history::{Delivered, Event, History, MessageId, Moment, Node, Published};

/// How long a node waits for a publish before it sends a correction.
const WAIT: Moment = 500_000;

/// The retained publishes of a history, and when each one has reached a node.
pub(super) struct RetainedPublishes {
    /// When each publish was first sent, and the publish before it on its topic.
    sent: HashMap<MessageId, (Moment, Option<MessageId>)>,
    /// When the first client of a node got a publish, other than for a new subscription.
    arrived: HashMap<(Node, MessageId), Moment>,
}

impl RetainedPublishes {
    pub fn of(history: &History) -> RetainedPublishes {
        let mut retained: Vec<(Moment, &Published)> = Vec::new();
        let mut arrived = HashMap::new();
        for event in &history.events {
            match event {
                Event::Published(published) if published.retain => {
                    retained.extend(published.sent.first().map(|sent| (sent.at, published)));
                }
                Event::Delivered(Delivered { id: Some(id), node, at, retained: false, .. }) => {
                    let first = arrived.entry((*node, *id)).or_insert(*at);
                    *first = (*at).min(*first);
                }
                _ => {}
            }
        }
        retained.sort_by_key(|(at, published)| (*at, published.id));
        let mut last: HashMap<&str, MessageId> = HashMap::new();
        let sent = retained.iter().map(|(at, it)| (it.id, (*at, last.insert(&it.topic, it.id)))).collect();
        RetainedPublishes { sent, arrived }
    }

    /// Returns whether the delivering node had missed a retained publish of this topic for the whole wait.
    pub fn may_be_correction(&self, delivered: &Delivered) -> bool {
        let mut missed = delivered.id;
        while let Some(&(sent, previous)) = missed.and_then(|id| self.sent.get(&id)) {
            if sent + WAIT <= delivered.at {
                return true;
            }
            missed =
                previous.filter(|&id| self.arrived.get(&(delivered.node, id)).is_none_or(|&at| at > sent));
        }
        false
    }
}
