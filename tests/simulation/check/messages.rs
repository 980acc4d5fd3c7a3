//! Judges messages: loss, duplicates, order, and the time until their acknowledgements.

use std::collections::BTreeMap;

use rumormq::codec::packet::QoS;

use super::{Broken, Judge};
use crate::device::Habit;
use crate::history::{DeviceId, Kind, Message};
use crate::world::Millis;

/// The longest time for an acknowledgement in a cluster without recent faults.
const ACKNOWLEDGE_MAX: Millis = 500;

impl Judge<'_> {
    /// Judges the messages for one device.
    pub(super) fn deliveries(&mut self, device: DeviceId) {
        let history = self.history;
        // The last first delivery of each publisher's connection, for each topic and QoS.
        let mut latest = BTreeMap::new();
        for (id, message) in history.messages.iter().enumerate() {
            let own = message.delivered.iter().filter(|(_, on)| history.connections[*on].device == device);
            let arrivals: Vec<Millis> = own.map(|(at, _)| *at).collect();
            let Some(&(sent, on)) = message.sent.first() else { continue };
            let text = || history.message(id, device);
            match message.kind {
                Kind::Direct(to) if to == device => {}
                Kind::Broadcast => {}
                Kind::Probe(is_subscribed) if message.from == device => {
                    let all = 0..sent;
                    if is_subscribed == arrivals.is_empty() && !self.excuses.may_forget(&all) {
                        self.find(Broken::Subscription, device, text());
                    }
                    continue;
                }
                _ => continue,
            }
            let (Some(&first), Some(&last)) = (arrivals.first(), arrivals.last()) else {
                if history.devices[device] != Habit::Transient && self.is_owed(message, device) {
                    self.find(Broken::Lost, device, text());
                }
                continue;
            };
            let is_uncertain = |time| {
                self.excuses.has_older_copy(device, &time)
                    || self.excuses.may_forget(&time)
                    || self.excuses.is_damaged(&time)
            };
            let is_repeated = message.sent.len() > 1;
            let is_doubled = message.qos == QoS::ExactlyOnce && arrivals.len() > 1;
            let is_doubled = is_doubled
                && !is_uncertain(sent..last + 1)
                && !(is_repeated && self.excuses.is_troubled(&(sent..last + 1)));
            let before =
                latest.entry((on, message.kind == Kind::Broadcast, message.qos)).or_insert((first, id));
            let (overtaken_at, overtaken) = *before;
            let is_reordered = first < overtaken_at && !is_repeated && !is_uncertain(sent..overtaken_at + 1);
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

    /// Judges the messages for the shared subscription. If a member or its node fails, another member gets them again.
    pub(super) fn jobs(&mut self) {
        let history = self.history;
        let members =
            || (0..history.devices.len()).filter(|device| history.devices[*device] == Habit::Sleeping);
        for (id, message) in history.messages.iter().enumerate().filter(|(_, it)| it.kind == Kind::Job) {
            let time = message.sent[0].0..message.delivered.last().map_or(0, |(at, _)| at + 1);
            if message.delivered.is_empty() && members().all(|member| self.is_owed(message, member)) {
                self.find(Broken::Lost, message.from, history.message(id, message.from));
            }
            if message.qos == QoS::ExactlyOnce
                && message.delivered.len() > 1
                && !self.excuses.is_troubled(&time)
            {
                self.find(Broken::Doubled, message.from, history.message(id, message.from));
            }
        }
    }

    /// Returns whether a message has to arrive at a device.
    fn is_owed(&self, message: &Message, device: DeviceId) -> bool {
        let Some(acknowledged) = message.acknowledged else { return false };
        // A session that is gone is a finding of its own. Its messages are gone, too, and so are the subscriptions.
        let mut connections = self.history.connections_of(device).map(|(_, connection)| connection);
        let is_forgotten = connections.any(|connection| {
            let Some((opened, false)) = connection.opened else { return false };
            let later = self.history.connections_of(device).filter(|(_, it)| it.asked >= connection.asked);
            let subscribed = later.filter_map(|(_, it)| it.subscribed).next().unwrap_or(Millis::MAX);
            message.sent[0].0 <= self.excuses.spread_at(subscribed) && self.excuses.may_forget(&(0..opened))
        });
        !is_forgotten
            && !self.excuses.is_overflown(message.sent[0].0)
            && !self.excuses.is_destroyed(acknowledged)
            && !self.excuses.is_destroyed(message.sent[0].0)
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
            let time = sent..sent + ACKNOWLEDGE_MAX;
            if is_timed && acknowledged > time.end && !self.excuses.may_stall(&time, connection.node) {
                self.find(Broken::Stalled, message.from, history.message(id, message.from));
            }
        }
    }
}
