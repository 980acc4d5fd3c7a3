//! Judges the messages that have arrived: duplicates, order, expiry, and whether their receivers may have them.

use std::collections::BTreeMap;

use rumormq::codec::packet::QoS;

use super::excuses::FULL_LINE;
use super::reach::{NEW_LINE, is_apart, overlap, starts_empty};
use super::sessions::WILL_MAX;
use super::tally::is_unexcused;
use super::{Broken, Judge};
use crate::harness::boxes::BALANCER;
use crate::harness::device::Habit;
use crate::harness::features::Feature;
use crate::harness::history::{DeviceId, End, Kind, MessageId};
use crate::harness::world::Millis;

/// The time by which an expiry may be late, because each node on the way counts whole seconds.
const EXPIRY_ROUNDING: Millis = 3_000;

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
                _ => continue,
            }
            let Some(&first) = arrivals.first() else { continue };
            let (excuses, origin, waited) = (&self.excuses, history.connections[on].node, sent..first + 1);
            let is_reverted = || {
                excuses.may_revert(device, &(first..first + 1)) || excuses.may_revert_node(origin, &waited)
            };
            let is_repeated = message.sent.len() > 1;
            let is_resent_after_fault = || {
                message.sent.windows(2).any(|it| {
                    excuses.is_disrupted(history.connections[it[0].1].node, &(it[0].0..it[1].0 + 1))
                })
            };
            let again = arrivals.get(1).map_or(Millis::MAX, |at| at + history.notice);
            let (is_rebuilt, is_taken_again) =
                (|| history.is_rebuilt(device, sent..again), || history.takings(id, device).len() > 1);
            let is_doubled = message.qos != QoS::AtLeastOnce
                && is_unexcused!(self.tally, Doubled, arrivals.len() > 1, {
                    Resent => history.is_published_again(id) && is_resent_after_fault(),
                    Imported => history.imports_of(device).next().is_some()
                        && excuses.is_imported_again(sent, first, arrivals.get(1).copied().unwrap_or(Millis::MAX)),
                    OlderReplica => excuses.is_on_older_replica(device, first),
                    DestroyedReplica => excuses.may_revert(device, &(first..first + 1)) && is_rebuilt()
                        || excuses.may_revert_node(origin, &waited) && is_taken_again(),
                    OldDirectory => excuses.is_in_old_directory(sent, first) && (is_rebuilt() || is_taken_again())
                        || history.is_restored_from_old_disk(device, sent..again),
                    Damage => excuses.may_damage(&waited) && (is_rebuilt() || is_taken_again()),
                });
            let before = latest.entry((on, message.kind, message.qos)).or_insert((first, id));
            let (overtaken_at, overtaken) = *before;
            // The earlier message has come from another copy of the session, or from another process of its origin.
            let has_detour = || {
                let since = history.messages[overtaken].sent[0].0;
                history.is_rebuilt(device, since..overtaken_at + history.notice)
                    || history.process_end(origin, since..overtaken_at).is_some()
            };
            let is_reordered = !is_repeated
                && overtaken != id
                && is_unexcused!(self.tally, Reordered, first < overtaken_at, {
                    OlderReplica => [first, history.messages[overtaken].sent[0].0].into_iter().any(|at| excuses.is_on_older_replica(device, at)),
                    DestroyedReplica => is_reverted() && has_detour(),
                    Damage => excuses.may_damage(&waited) && has_detour(),
                    OtherConnection if message.kind == Kind::Up => self.have_crossed_to_different_nodes(overtaken, id),
                });
            if !is_repeated {
                *before = (first, id).max(*before);
            }
            if is_doubled {
                self.find_about(id, Broken::Doubled, device, text());
            }
            if is_reordered {
                self.find_about(
                    id,
                    Broken::Reordered,
                    device,
                    format!("{} before {}", text(), history.message(overtaken, device)),
                );
            }
        }
    }

    /// Judges the messages with which a device has tested its last change of a subscription.
    pub(super) fn probes(&mut self, device: DeviceId) {
        let history = self.history;
        for (id, message) in history.messages.iter().enumerate().filter(|(_, it)| it.from == device) {
            let Kind::Probe(is_subscribed) = message.kind else { continue };
            let (arrivals, sent) = (history.arrivals(message, device), message.sent[0].0);
            let changed = history.option_changes.get(&device).copied().unwrap_or(0);
            if is_unexcused!(self.tally, Subscription, is_subscribed == arrivals.is_empty(), {
                DestroyedReplica => history.is_rebuilt(device, changed..sent) && self.excuses.may_revert(device, &(changed..changed + 1)),
                Imported => history.imports_of(device).any(|(at, _)| (changed..sent).contains(&at) && self.excuses.is_reported_session(device, &(changed..at))),
            }) {
                self.find_about(id, Broken::Subscription, device, history.message(id, device));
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
        let is_job = |on: &usize| history.devices[history.connections[*on].device] == Habit::Sleeping;
        for (id, message) in history.messages.iter().enumerate() {
            let arrivals = Vec::from_iter(message.delivered.iter().filter(|(_, on)| is_job(on)));
            let Some(&&(first, _)) =
                arrivals.first().filter(|_| message.kind == Kind::Job && message.qos == QoS::ExactlyOnce)
            else {
                continue;
            };
            let (excuses, (sent, on)) = (&self.excuses, message.sent[0]);
            let (origin, waited) = (history.connections[on].node, sent..first + 1);
            let members = || arrivals.iter().map(|(_, on)| history.connections[*on].device);
            let is_revived = || {
                history.is_published_again(id)
                    || members().any(|it| {
                        history.takings(id, it).len() > 1 || history.is_rebuilt(it, sent..Millis::MAX)
                    })
            };
            if is_unexcused!(self.tally, Doubled, arrivals.len() > 1, {
                Resent => message.sent.len() > 1 && history.is_published_again(id),
                Imported => is_revived() && excuses.is_imported_again(sent, first, arrivals.get(1).map_or(Millis::MAX, |it| it.0)),
                SharedAgain => history.is_shared_again(id)
                    || history.is_taken_over_alive(origin, sent)
                    || members().any(|it| history.is_shared_by_keeper(id, it, first)),
                OlderReplica => members().any(|it| excuses.is_on_older_replica(it, first)),
                DestroyedReplica => is_revived() && excuses.may_revert_node(origin, &waited),
                OldDirectory => is_revived() && excuses.is_in_old_directory(sent, first),
                Damage => is_revived() && excuses.may_damage(&waited),
            }) {
                let to = history.connections[arrivals[1].1].device;
                let text = format!(
                    "{} and at d{} at {first} ms",
                    history.message(id, to),
                    history.connections[arrivals[0].1].device
                );
                self.find_about(id, Broken::Doubled, to, text);
            }
        }
    }

    /// Judges the messages that expire, for devices that were offline for all of their time. A delivery that has begun goes on.
    pub(super) fn expiries(&mut self) {
        let history = self.history;
        let in_transit = if history.has(Feature::ThinLines) { FULL_LINE } else { history.notice };
        for (id, message) in history.messages.iter().enumerate() {
            let (Kind::Direct(device), Some(secs)) = (message.kind, message.expiry_secs) else { continue };
            let Some(acknowledged) = message.acknowledged.filter(|_| message.sent.len() == 1) else {
                continue;
            };
            let time =
                message.sent[0].0..acknowledged + 1000 * Millis::from(secs) + EXPIRY_ROUNDING + in_transit;
            let mut visits = history.connections.iter().filter(|it| it.device == device);
            let is_online = visits.any(|it| {
                let end = it.ended.map_or(Millis::MAX, |(at, end)| {
                    if end == End::Goodbye {
                        at + history.notice
                    } else {
                        history.runs_again(it.node, at) + WILL_MAX
                    }
                });
                overlap(&(it.asked..end), &time)
            });
            if !is_online
                && is_unexcused!(self.tally, Outdated, !history.arrivals(message, device).is_empty(), {
                    HeldInTransit => history.takings(id, device).last().is_some_and(|taken| {
                        taken.at > acknowledged + EXPIRY_ROUNDING && history.faults_in(time.start..taken.at).any(|it| {
                            let unnoticed = it.time.start..it.time.start + history.notice + NEW_LINE;
                            it.fault.suspends() && history.is_on_way(it, id, taken.node) || is_apart(it) && overlap(&unnoticed, &(time.start..acknowledged + history.notice))
                        })
                    }),
                    NoCommonTime => self.excuses.is_skewed(&time),
                })
            {
                self.find_about(
                    id,
                    Broken::Outdated,
                    device,
                    format!("{} after {secs} s", history.message(id, device)),
                );
            }
        }
    }

    /// Judges the messages of `local_topics`, which stay in the site of their publisher, and those that some devices may not read.
    pub(super) fn leaks(&mut self) {
        let history = self.history;
        let site = |connection: &usize| history.site_of(history.connections[*connection].node);
        for (id, message) in history.messages.iter().enumerate() {
            for (_, to) in &message.delivered {
                let device = history.connections[*to].device;
                let is_leaked = match message.kind {
                    Kind::Local => message.sent.iter().all(|(_, from)| site(from) != site(to)),
                    Kind::Secret => !history.is_for(message.kind, device),
                    _ => false,
                };
                if is_leaked {
                    self.find_about(id, Broken::Leaked, device, history.message(id, device));
                }
            }
        }
    }
}
