//! Judges what belongs to connections: Session Present, their ends, wills, and retained messages.

use std::ops::Range;

use rumormq::codec::packet::QoS;
use rumormq_custody::event::{RetainedEvent, SessionChange};

use super::excuses::TAKEOVER;
use super::reach::is_apart;
use super::tally::is_unexcused;
use super::{Broken, Finding, Judge};
use crate::harness::history::{Connection, ConnectionId, DeviceId, End, Kind, Seconds};
use crate::harness::journal::Noted;
use crate::harness::operator::Fault;
use crate::harness::world::Millis;

/// The longest time until a node notices that a connection has ended, and publishes its will.
pub const WILL_MAX: Millis = 30_000;

impl Judge<'_> {
    /// Judges Session Present, on the connections of one device.
    pub(super) fn new_sessions(&mut self, device: DeviceId) {
        let history = self.history;
        // Since when the device has had a session with its subscriptions.
        let mut since = None;
        for (id, connection) in history.connections_of(device) {
            let Some((opened, is_present)) = connection.opened else { continue };
            if let Some(since) = since
                && is_unexcused!(self.tally, SessionGone, !is_present, {
                    OlderReplica => self.excuses.lacks_session_until(device, connection.node, history.changes_on(connection).first().map_or(opened, |it| it.at)).is_some(),
                    DestroyedReplica => self.excuses.may_forget(device, &(since..opened)),
                })
            {
                self.find_at(opened, Broken::SessionGone, device, history.connection(id));
            }
            // A session that was present has outlived all faults until then, unless a partition hides their effect.
            let confirmed = since
                .filter(|_| is_present)
                .map(|it: Millis| it.max(history.troubled_since(connection.asked)));
            since = confirmed.or(connection.subscribed).filter(|_| history.devices[device].lasts());
        }
    }

    /// Judges the ends of the connections of one device.
    pub(super) fn disconnects(&mut self, device: DeviceId) {
        let history = self.history;
        for (id, connection) in history.connections_of(device) {
            if let Some((ended, _)) = connection.ended
                && self.is_disconnected_without_reason(id, connection)
            {
                self.find_at(ended, Broken::Disconnected, device, history.connection(id));
            }
        }
        if history.connections_of(device).last().is_none_or(|(_, last)| last.ended.is_some()) {
            self.find(Broken::Disconnected, device, format!("d{device} is not connected at the end"));
        }
    }

    fn is_disconnected_without_reason(&self, id: ConnectionId, connection: &Connection) -> bool {
        let (history, excuses, &Connection { device, node, asked, .. }) =
            (self.history, &self.excuses, connection);
        let Some((ended, end)) = connection.ended else { return false };
        // The will may be that of the device's connection before this one.
        let has_will = || {
            let wills = history
                .changes_of(device)
                .filter(|it| matches!(it.event, SessionChange::WillPublished { .. }));
            let mut elsewhere = wills.filter(|it| it.node != node && it.at <= ended);
            elsewhere.any(|will| {
                history
                    .faults_in(will.at..ended + 1)
                    .any(|it| is_apart(it) && history.parts(it, will.node, node))
            })
        };
        let reason = history.close_reason(connection);
        let is_taken_over = || reason == Some("taken_over");
        // A CONNECT that the device has given up counts as the newest when its node gets to it.
        let is_overtaken = || {
            let given_up =
                history.connections[..id].iter().filter(|it| it.device == device && it.opened.is_none());
            given_up.rev().take(1).any(|it| excuses.arrives_after(it.node, it.asked, ended))
        };
        is_unexcused!(self.tally, Disconnected, end == End::Lost, {
            NodeDown => matches!(reason, None | Some("shutting_down" | "keep_alive_timeout")) && excuses.is_down_for_clients(node, asked, ended),
            FullDisk => reason.is_some() && excuses.is_full(node, &(ended..ended + 1)),
            WillInPartition => history.is_closed_for_will(connection) && has_will(),
            Imported => is_taken_over() && history.is_imported_unaware(connection),
            LateArrival => is_taken_over() && is_overtaken(),
            NoCommonTime => is_taken_over() && excuses.is_skewed(&(asked..asked + 1)),
        })
    }

    /// Judges the wills with QoS 2 that the first device has got.
    pub(super) fn second_wills(&mut self) {
        self.judge_wills(Broken::SecondWill, |judge, id, qos, times| {
            qos == QoS::ExactlyOnce && judge.is_will_doubled(id, times)
        });
    }

    /// Judges whether the first device has got the right wills.
    pub(super) fn wills(&mut self) {
        self.judge_wills(Broken::FalseWill, |judge, id, _, times| judge.is_will_false(id, times));
        self.judge_wills(Broken::MissingWill, |judge, id, qos, times| {
            qos != QoS::AtMostOnce && judge.is_will_missing(id, times)
        });
    }

    /// Calls `is_broken` for each connection, with the QoS of its will and the times at which that has arrived.
    fn judge_wills(&mut self, broken: Broken, is_broken: fn(&Self, ConnectionId, QoS, &[Millis]) -> bool) {
        let history = self.history;
        let all = history.connections.iter().enumerate();
        for (id, connection) in all.filter(|(_, it)| !history.devices[it.device].is_guest()) {
            let times = Vec::from_iter(history.wills.iter().filter(|(_, of)| *of == id).map(|(at, _)| *at));
            if is_broken(self, id, history.announcement_qos(connection.device).1, &times) {
                let at = times.last().copied().or(connection.ended.map(|(at, _)| at + WILL_MAX));
                let times: Vec<_> = times.iter().map(|at| Seconds(*at).to_string()).collect();
                let text = format!("{} has wills at [{}]", history.connection(id), times.join(", "));
                self.find_at(at.unwrap_or(Millis::MAX), broken, connection.device, text);
            }
        }
    }

    /// Judges the order in which each process has shown the retained messages of a topic.
    pub(super) fn stamps(&mut self) {
        for Noted { at, node, event: (RetainedEvent { topic, stamp, .. }, highest) } in
            &self.history.journal.fallen_stamps
        {
            let text = format!("{} n{node} shows {stamp:?} for {topic}, after {highest:?}", Seconds(*at));
            let device = topic.split_once('/').and_then(|(_, device)| device.parse().ok());
            self.findings.push(Finding { at: Some(*at), ..Finding::new(Broken::StampFell, device, text) });
        }
    }

    fn is_will_doubled(&self, id: ConnectionId, times: &[Millis]) -> bool {
        let (Some(&first), connection) = (times.first(), &self.history.connections[id]) else { return false };
        let (history, excuses, node) = (self.history, &self.excuses, connection.node);
        let ended = connection.ended.map_or(first, |(at, _)| at);
        let time = ended.min(first)..first + 1;
        // A node that restarts in a partition cannot learn that its keeper has published the will.
        let is_isolated =
            |at: Millis| history.faults_in(at..at + history.notice).any(|it| history.isolates(it, node));
        let mut outages = history.incidents.iter().filter(|it| it.node == node && it.fault.ends_process());
        let returned = outages.find(|it| it.time.contains(&ended)).map(|it| it.time.end);
        // The node may have written its will, and crashed before its keeper knew.
        let is_before_crash = || {
            history.incidents.iter().any(|it| {
                it.node == node
                    && matches!(it.fault, Fault::Kill | Fault::PowerOff)
                    && (ended..ended + history.notice).contains(&it.time.start)
                    && it.time.end > it.time.start + TAKEOVER
            })
        };
        let is_published_again = history.journal.names_of(&format!("offline {id}")).len() > 1;
        let is_repeated = || is_published_again || history.is_rebuilt(0, time.start..Millis::MAX);
        is_unexcused!(self.tally, SecondWill, times.len() > 1, {
            SecondWill => history.is_will_on_both_sides(id)
                || is_published_again && (returned.is_some_and(is_isolated) || is_before_crash()),
            OlderReplica => excuses.is_on_older_replica(0, first),
            DestroyedReplica => is_repeated() && [0, connection.device].into_iter().any(|it| excuses.may_revert(it, &time)),
            OldDirectory => is_repeated() && excuses.is_in_old_directory(connection.asked, first),
            Damage => is_repeated() && excuses.may_damage(&time),
        })
    }

    fn is_will_false(&self, id: ConnectionId, times: &[Millis]) -> bool {
        let connection = &self.history.connections[id];
        let (history, excuses, &Connection { device, node, asked, .. }) =
            (self.history, &self.excuses, connection);
        let ended = match connection.ended {
            None => times.first().copied().unwrap_or(Millis::MAX - history.notice),
            Some((ended, End::Goodbye)) => ended,
            Some(_) => return false,
        };
        let faults =
            || history.faults_in(ended..ended + history.notice).filter(|_| connection.ended.is_some());
        // The node that has published the will had not read the DISCONNECT, or has lost that knowledge with its process.
        let is_unaware = || {
            let mut wills = history
                .changes_of(device)
                .filter(|it| matches!(it.event, SessionChange::WillPublished { .. }));
            let has_read = history.close_reason(connection) == Some("by_client");
            wills.any(|it| {
                it.at >= asked
                    && times.first().is_none_or(|first| it.at <= *first)
                    && (it.node != node || !has_read || history.process_end(node, asked..it.at).is_some())
            })
        };
        is_unexcused!(self.tally, FalseWill, !times.is_empty(), {
            WillInPartition => is_unaware() && faults().any(|it| history.isolates(it, node)),
            NodeDown => is_unaware() && connection.ended.is_some() && excuses.is_down_for_clients(node, asked, ended + history.notice),
            DestroyedReplica => is_unaware() && [0, device].into_iter().any(|it| excuses.may_revert(it, &(ended..ended + 1))),
            OldDirectory => is_unaware() && excuses.is_in_old_directory(asked, ended),
            Damage => is_unaware() && excuses.may_damage(&(ended..ended + 1)),
        })
    }

    fn is_will_missing(&self, id: ConnectionId, times: &[Millis]) -> bool {
        let (connection, excuses) = (&self.history.connections[id], &self.excuses);
        let Some((ended, End::Vanished)) = connection.ended else { return false };
        let due = excuses.is_unattended_until(connection.node, ended) + WILL_MAX;
        let mut later = self.history.connections.iter().filter(|it| it.device == connection.device);
        // A node that has not noticed the end takes the next connection for a takeover, and that needs no will.
        if later.any(|later| (ended..due).contains(&later.asked)) {
            return false;
        }
        let time = self.history.troubled_since(ended)..excuses.split_until(due);
        is_unexcused!(self.tally, MissingWill, times.is_empty(), {
            ReportedByName => self.exits.is_lost_for(&format!("offline {id}"), 0),
            DestroyedReplica => excuses.is_destroyed(connection.node, ended)
                || [0, connection.device].into_iter().any(|it| excuses.may_forget(it, &time)),
        })
    }

    /// Compares the last announcements that devices have got with the retained messages of their nodes.
    pub(super) fn last_values(&mut self) {
        let history = self.history;
        for ((device, topic), last) in &history.last_values {
            let (_, &Connection { node, opened, .. }) =
                history.connections_of(*device).last().expect("it has got a message");
            let Some(retained) = history.retained.get(&node).and_then(|all| all.get(topic)) else { continue };
            let (state, of) = retained.split_once(' ').expect("a birth or a will");
            let announced = &history.connections[of.parse::<ConnectionId>().expect("a connection")];
            let (birth_qos, will_qos) = history.announcement_qos(announced.device);
            let qos = if state == "offline" { will_qos } else { birth_qos };
            let was_offline = opened.is_some_and(|(at, _)| announced.asked < at);
            if is_unexcused!(self.tally, LastValue, retained != last, {
                NoCorrection => qos == QoS::ExactlyOnce || qos == QoS::AtMostOnce && was_offline,
                ReportedByName => self.exits.is_lost_for(retained, *device),
                MissedCorrection => self.excuses.has_changed_node_after_heal(*device, announced.asked),
                DestroyedReplica => history.is_rebuilt(*device, announced.asked..Millis::MAX)
                    && self.excuses.may_revert(*device, &(announced.asked..announced.asked + history.notice)),
            }) {
                let text = format!("d{device} has {last:?} for {topic}, and n{node} {retained:?}");
                self.find(Broken::LastValue, *device, text);
            }
        }
    }

    /// Judges the retained messages of one device, on all nodes.
    pub(super) fn retained(&mut self, device: DeviceId) {
        let history = self.history;
        let Some((connection, last)) = history.connections_of(device).last() else { return };
        let online = format!("online {connection}");
        let own = history
            .messages
            .iter()
            .enumerate()
            .filter(|(_, it)| it.from == device && it.kind == Kind::Reading);
        let reading =
            own.filter_map(|(id, message)| Some((id, message.sent[0].0, message.acknowledged?))).next_back();
        let announced: Range<Millis> = last.asked..last.asked + history.notice;
        let is_refused = || {
            history.messages.iter().any(|it| it.kind == Kind::Online(connection) && it.acknowledged.is_none())
        };
        let last_retained = history.journal.last_retained.get(&*format!("reading/{device}"));
        for (node, retained) in &history.retained {
            let status = retained.get(&format!("status/{device}"));
            if is_unexcused!(self.tally, Retained, status != Some(&online), {
                NoCommonTime => self.excuses.is_skewed(&announced),
                DestroyedReplica => self.excuses.is_destroyed(last.node, last.asked),
                ReportedUnjoined => self.excuses.is_unjoined(last.node, last.asked),
                FullDisk => is_refused() && self.excuses.is_full(last.node, &announced),
            }) {
                let text = format!("n{node} has {status:?} for {}", history.connection(connection));
                self.find(Broken::Retained, device, text);
            }
            let Some((id, sent, acknowledged)) = reading else { continue };
            let is_last_retained_on = |on: ConnectionId, since: Millis| {
                last_retained.is_some_and(|last| last.1 == history.connections[on].node && last.0 >= since)
            };
            let is_late = |older: usize| {
                history.messages[older].sent.iter().any(|&(at, on)| {
                    is_last_retained_on(on, sent)
                        && self.excuses.arrives_after(history.connections[on].node, at, sent)
                })
            };
            // The last publish on the topic is a repetition, which has followed the later message.
            let is_resent = |older: usize| {
                history.messages[older].sent[1..]
                    .iter()
                    .any(|&(at, on)| at >= sent && is_last_retained_on(on, at))
            };
            let value =
                retained.get(&format!("reading/{device}")).and_then(|text| text.parse::<usize>().ok());
            let origins = || history.messages[id].sent.iter().map(|(_, on)| history.connections[*on].node);
            if is_unexcused!(self.tally, Retained, value < Some(id), {
                NoCommonTime => self.excuses.is_skewed(&(sent..acknowledged + 1)),
                ReportedWithNode => origins().any(|it| self.excuses.is_destroyed(it, acknowledged))
                    && self.excuses.is_reported_with_node(id, device),
                LateArrival => value.is_some_and(is_late),
                Resent => value.is_some_and(is_resent),
                AllStateLost => self.excuses.is_all_lost_after(sent),
            }) {
                let text = format!("n{node} has {value:?} for {}", history.message(id, device));
                self.find(Broken::Retained, device, text);
            }
        }
    }
}
