//! Judges messages: duplicates, order, and the time until their acknowledgements.

use std::collections::BTreeMap;

use rumormq::codec::packet::QoS;

use super::excuses::starts_empty;
use super::tally::Excuse;
use super::{Broken, Judge};
use crate::boxes::BALANCER;
use crate::device::Habit;
use crate::features::Feature;
use crate::history::{DeviceId, Kind, MessageId};
use crate::world::Millis;

/// The longest time for an acknowledgement in a cluster without recent faults.
const ACKNOWLEDGE_MAX: Millis = 500;
/// The longest time for an acknowledgement while cables lose many packets. A packet may be lost several times in a row, on each hop.
const LOSSY_ACKNOWLEDGE_MAX: Millis = 3000;

impl Judge<'_> {
    /// Judges the messages for one device.
    pub(super) fn deliveries(&mut self, device: DeviceId) {
        let history = self.history;
        // The last first delivery of each publisher's connection, for each topic and QoS.
        let mut latest = BTreeMap::new();
        for (id, message) in history.messages.iter().enumerate() {
            let arrivals = history.arrivals(message, device);
            let Some(&(sent, on)) = message.sent.first() else { continue };
            let text = || history.message(id, device);
            match message.kind {
                // These arrive at least once, and at times of their own.
                Kind::Delayed(..) | Kind::Row => continue,
                kind if history.is_for(kind, device) => {}
                Kind::Probe(is_subscribed) if message.from == device => {
                    let all = 0..sent;
                    if is_subscribed == arrivals.is_empty()
                        && !self.tally.take(Excuse::DestroyedReplica, self.excuses.may_forget(device, &all))
                    {
                        self.find(Broken::Subscription, device, text());
                    }
                    continue;
                }
                _ => continue,
            }
            let (Some(&first), Some(&last)) = (arrivals.first(), arrivals.last()) else {
                continue;
            };
            let is_uncertain = |time| {
                let is_destroyed = || {
                    self.excuses.may_forget(device, &time)
                        || self.excuses.may_forget_node(history.connections[on].node, &time)
                };
                self.tally.take(Excuse::OlderReplica, self.excuses.has_older_copy(device, &time))
                    || self.tally.take(Excuse::DestroyedReplica, is_destroyed())
                    || self.tally.take(Excuse::Damage, self.excuses.is_damaged(&time))
            };
            let is_repeated = message.sent.len() > 1;
            let is_doubled = message.qos == QoS::ExactlyOnce && arrivals.len() > 1;
            let is_doubled = is_doubled
                && !is_uncertain(sent..last + 1)
                && !self
                    .tally
                    .take(Excuse::Resent, is_repeated && self.excuses.is_disrupted(&(sent..last + 1)));
            let before = latest.entry((on, message.kind, message.qos)).or_insert((first, id));
            let (overtaken_at, overtaken) = *before;
            let has_other_way =
                || message.kind == Kind::Up && self.have_crossed_to_different_nodes(overtaken, id);
            let is_reordered = first < overtaken_at
                && !is_repeated
                && !is_uncertain(sent..overtaken_at + 1)
                && !self.tally.take(Excuse::OtherConnection, has_other_way());
            if !is_repeated {
                *before = (first, id).max(*before);
            }
            if is_doubled {
                self.find(Broken::Doubled, device, text());
            }
            if is_reordered {
                self.find(
                    Broken::Reordered,
                    device,
                    format!("{} before {}", text(), history.message(overtaken, device)),
                );
            }
        }
    }

    /// Returns whether two messages of a box have reached the hub in order, but not on the same node. They are then publishes
    /// of different connections. A node that has started empty counts as another one: its keeper has the earlier message.
    fn have_crossed_to_different_nodes(&self, earlier: MessageId, later: MessageId) -> bool {
        let journal = &self.history.journal;
        let [earlier, later] = [earlier, later].map(|id| {
            let names = journal.names_of(&self.history.payload(id)).iter();
            let publishes = names.map(|(at, (origin, _))| (*at, journal.origins[origin]));
            Vec::from_iter(publishes.filter(|(_, node)| *node < BALANCER))
        });
        let (Some((crossed, node)), Some((followed, _))) = (earlier.first(), later.first()) else {
            return false;
        };
        let mut emptied = self.history.incidents.iter().filter(|it| it.node == *node && starts_empty(it));
        let is_emptied = emptied.any(|it| (*crossed..*followed).contains(&it.time.start));
        crossed <= followed && (is_emptied || later.iter().any(|(_, other)| other != node))
    }

    /// Judges the messages for the shared subscription. If a member or its node fails, another member gets them again.
    pub(super) fn jobs(&mut self) {
        let history = self.history;
        for (id, message) in history.messages.iter().enumerate().filter(|(_, it)| it.kind == Kind::Job) {
            let members = (0..history.devices.len()).filter(|it| history.devices[*it] == Habit::Sleeping);
            let arrivals: Vec<_> = members.flat_map(|member| history.arrivals(message, member)).collect();
            let time = message.sent[0].0..arrivals.iter().max().map_or(0, |at| at + 1);
            if message.qos == QoS::ExactlyOnce
                && arrivals.len() > 1
                && !self.tally.take(Excuse::SharedAgain, self.excuses.is_troubled(&time))
            {
                self.find(Broken::Doubled, message.from, history.message(id, message.from));
            }
        }
    }

    /// Judges the messages of `local_topics`, which stay in the site of their publisher.
    pub(super) fn local_messages(&mut self) {
        let history = self.history;
        let site = |connection: &usize| history.site_of(history.connections[*connection].node);
        for (id, message) in history.messages.iter().enumerate().filter(|(_, it)| it.kind == Kind::Local) {
            for (_, to) in &message.delivered {
                if message.sent.iter().all(|(_, from)| site(from) != site(to)) {
                    let device = history.connections[*to].device;
                    self.find(Broken::Leaked, device, history.message(id, device));
                }
            }
        }
    }

    pub(super) fn acknowledgements(&mut self) {
        let history = self.history;
        for (id, message) in history.messages.iter().enumerate() {
            let Some((&(sent, on), acknowledged)) = message.sent.last().zip(message.acknowledged) else {
                continue;
            };
            let connection = &history.connections[on];
            // A new connection first gets what has waited for it.
            let is_timed = history.devices[message.from] != Habit::Slow && sent > connection.asked + 1000;
            let is_lossy = history.wirings.iter().rfind(|(at, _)| *at <= sent).is_some_and(|it| it.1)
                || Feature::network(&history.features).is_some_and(|it| it.loss_percent > 0.0);
            let time = sent..sent
                + if is_lossy { LOSSY_ACKNOWLEDGE_MAX } else { ACKNOWLEDGE_MAX }
                + self.excuses.time_to_reroute(sent);
            if is_timed
                && acknowledged > time.end
                && !self.tally.take(Excuse::SlowAfterFault, self.excuses.may_stall(&time, connection.node))
            {
                self.find(Broken::Stalled, message.from, history.message(id, message.from));
            }
        }
    }
}
