//! Decides from a history which messages were owed, and whether they arrived. The same history always has the same
//! verdict.
//!
//! A QoS 1 or 2 publish that was acknowledged on node N is owed to a subscriber on node M in three cases:
//!
//! - N is M.
//! - SUBACK arrived before the publish was sent and did not report a missing node, and nothing separated N and M then.
//! - N had shown the route before.
//!
//! QoS 1 messages must arrive at least once, and QoS 2 messages exactly once. Two cases are exempt: messages on a node
//! that died, and messages that were on their way when their session moved while nodes could not reach each other. They
//! may be lost or arrive twice. They are counted by reason, and a scenario says whether there may be any.
//!
//! [`trouble`] has the faults, [`sessions`] the subscriptions of each session and their nodes, and [`knowledge`] which
//! node knew of them. Each rule has a module: [`owed`], [`origin`], [`order`], [`connections`].

pub mod agreement;
mod connections;
#[cfg(test)]
mod controls;
mod corrections;
mod filter;
mod knowledge;
mod order;
mod origin;
mod owed;
mod sessions;
mod trouble;
mod verdict;

use std::collections::HashMap;

use crate::faults::history::{ClientNumber, Delivered, Event, History, MessageId, Published};
use corrections::RetainedPublishes;
use sessions::Sessions;
use trouble::Troubles;
pub use verdict::Verdict;

/// Promises of a scenario in addition to the general rules.
#[derive(Clone, Copy, Debug, Default)]
pub struct Promises {
    /// No client loses its connection against its will, even while nodes cannot reach each other. Connections to a node
    /// that is killed or stopped do not count.
    pub no_disconnects: bool,
    /// No message is exempt, because no node died. Sessions that move while nodes are apart are an exception.
    pub no_exemptions: bool,
}

/// A history with indices.
struct Records<'a> {
    history: &'a History,
    troubles: &'a Troubles,
    sessions: Sessions,
    retained: RetainedPublishes,
    published: HashMap<MessageId, &'a Published>,
    /// The deliveries in the order in which each client got them, without retained messages.
    delivered: HashMap<(ClientNumber, MessageId), Vec<&'a Delivered>>,
}

/// Compares the messages that were owed with those that arrived.
pub fn check(history: &History, promises: &Promises) -> Verdict {
    let troubles = Troubles::of(history);
    let records = Records::of(history, &troubles);
    let mut verdict = Verdict::default();
    records.count(&mut verdict);
    owed::check(&records, &mut verdict);
    origin::check(&records, &mut verdict);
    order::check(&records, &mut verdict);
    connections::check(&records, promises, &mut verdict);
    let exempt = verdict.exempted(&[owed::MOVED, owed::MOVED_TWICE, owed::LEFT_BEHIND, order::MOVED_LATE]);
    if promises.no_exemptions && exempt > 0 {
        verdict.violation("nothing is exempt", || format!("{exempt} deliveries are"));
    }
    verdict
}

impl<'a> Records<'a> {
    fn of(history: &'a History, troubles: &'a Troubles) -> Records<'a> {
        let mut records = Records {
            history,
            troubles,
            sessions: Sessions::of(history, troubles),
            retained: RetainedPublishes::of(history),
            published: HashMap::new(),
            delivered: HashMap::new(),
        };
        for event in &history.events {
            match event {
                Event::Published(published) => {
                    records.published.insert(published.id, published);
                }
                Event::Delivered(delivered) if !delivered.retained => {
                    if let Some(id) = delivered.id {
                        records.delivered.entry((delivered.client, id)).or_default().push(delivered);
                    }
                }
                _ => {}
            }
        }
        for copies in records.delivered.values_mut() {
            // A correction may repeat a delivery, but not one with QoS 2.
            copies.dedup_by(|again, first| {
                again.qos.max(first.qos) < 2 && records.retained.may_be_correction(again)
            });
        }
        records
    }

    /// Fills in the numbers that are only counted.
    fn count(&self, verdict: &mut Verdict) {
        for event in &self.history.events {
            match event {
                Event::Published(published) => {
                    let qos = usize::from(published.qos);
                    verdict.published[qos] += 1;
                    if let Some(acked) = published.acked {
                        verdict.acked[qos] += 1;
                        let sent = published.sent.last().map_or(acked.at, |sent| sent.at);
                        verdict.took("publish to acknowledgement", acked.at.saturating_sub(sent));
                    }
                }
                Event::Delivered(delivered) => {
                    verdict.delivered[usize::from(delivered.qos)] += 1;
                    verdict.retained += u64::from(delivered.retained);
                }
                Event::Subscribed(subscribed) => {
                    if let Some(at) = subscribed.at {
                        verdict.took("subscribe to SUBACK", at - subscribed.asked_at);
                    }
                }
                Event::Known(known) => {
                    verdict.took("subscribe to known on all nodes", known.at - known.asked_at);
                }
                Event::Connected(connected) => {
                    verdict.took("connect to CONNACK", connected.at - connected.asked_at);
                }
                _ => {}
            }
        }
        for ((_, id), copies) in &self.delivered {
            let sent = self.published.get(id).and_then(|published| published.sent.first());
            if let Some(sent) = sent {
                verdict.took("publish to delivery", copies[0].at.saturating_sub(sent.at));
            }
        }
    }

    /// Returns a text such as `t/1 of CLIENT, number 7, QoS 1, sent to n1 at 1.234567 s`.
    fn describe(&self, published: &Published) -> String {
        let sent = published
            .sent
            .iter()
            .map(|sent| format!(" sent to {} at {}", self.history.nodes[sent.node], seconds(sent.at)));
        let acked = published.acked.map(|acked| {
            format!(", acknowledged by {} at {}", self.history.nodes[acked.node], seconds(acked.at))
        });
        format!(
            "{} of {}, number {}, QoS {},{}{}",
            published.topic,
            self.history.clients[published.id.publisher],
            published.id.counter,
            published.qos,
            sent.collect::<String>(),
            acked.unwrap_or_default()
        )
    }
}

fn seconds(at: crate::faults::history::Moment) -> String {
    format!("{:.3} s", at as f64 / 1e6)
}
