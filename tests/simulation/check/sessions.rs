//! Judges what belongs to connections: Session Present, their ends, wills, and retained messages.

use super::excuses::NOTICE;
use super::tally::Excuse;
use super::{Broken, Judge};
use crate::history::{ConnectionId, DeviceId, End, Kind, Seconds};
use crate::world::Millis;

/// The longest time until a node notices that a connection has ended, and publishes its will.
const WILL_MAX: Millis = 30_000;

impl Judge<'_> {
    /// Judges the connections of one device.
    pub(super) fn connections(&mut self, device: DeviceId) {
        let history = self.history;
        // Since when the device has had a session with its subscriptions.
        let mut since = None;
        for (id, connection) in history.connections_of(device) {
            let Some((opened, is_present)) = connection.opened else { continue };
            if !is_present && let Some(since) = since.take() {
                let is_unreachable = self.excuses.is_split(&(connection.asked..opened + 1));
                if !self.tally.take(Excuse::OlderReplica, is_unreachable)
                    && !self
                        .tally
                        .take(Excuse::DestroyedReplica, self.excuses.may_forget(device, &(since..opened)))
                {
                    self.find(Broken::SessionGone, device, history.connection(id));
                }
            }
            since = since.or(connection.subscribed).filter(|_| history.devices[device].lasts());
            if let Some((ended, End::Lost)) = connection.ended {
                let lately = ended.saturating_sub(WILL_MAX)..ended + 1;
                let is_refused = self.excuses.is_full(connection.node, &(ended..ended + 1));
                // A node that has published the will in a split may itself be away at the heal, and tells of it later.
                let is_told_late = self.excuses.is_split(&(opened..ended))
                    && self.excuses.is_troubled(&(ended..ended + 1))
                    && history.wills.iter().any(|(_, of)| *of == id);
                // A CONNECT that the device has given up counts as the newest when its node gets to it.
                let given_up =
                    history.connections[..id].iter().filter(|it| it.device == device && it.opened.is_none());
                let is_overtaken =
                    given_up.rev().take(1).any(|it| self.excuses.arrives_after(it.node, it.asked, ended));
                if !is_told_late
                    && !is_overtaken
                    && !self.excuses.is_down(connection.node, &lately)
                    && !self.excuses.is_split(&lately)
                    && !is_refused
                {
                    self.find(Broken::Disconnected, device, history.connection(id));
                }
            }
        }
        if history.connections_of(device).last().is_none_or(|(_, last)| last.ended.is_some()) {
            self.find(Broken::Disconnected, device, format!("d{device} is not connected at the end"));
        }
    }

    /// Judges the wills that the first device has got.
    pub(super) fn wills(&mut self) {
        let history = self.history;
        let all = history.connections.iter().enumerate();
        for (id, connection) in all.filter(|(_, it)| !history.devices[it.device].is_guest()) {
            let times: Vec<Millis> =
                history.wills.iter().filter(|(_, of)| *of == id).map(|(at, _)| *at).collect();
            if let Some(fault) = self.fault_of_will(id, &times) {
                let times: Vec<_> = times.iter().map(|at| Seconds(*at).to_string()).collect();
                let text = format!("the will of {} {fault}: [{}]", history.connection(id), times.join(", "));
                self.find(Broken::Will, connection.device, text);
            }
        }
    }

    fn fault_of_will(&self, id: ConnectionId, times: &[Millis]) -> Option<&'static str> {
        let connection = &self.history.connections[id];
        let (excuses, asked) = (&self.excuses, connection.asked);
        let around = |ended: Millis| ended.saturating_sub(NOTICE)..ended + WILL_MAX;
        let may_forget = |time: &std::ops::Range<Millis>| {
            [0, connection.device].into_iter().any(|it| excuses.may_forget(it, time))
        };
        match (times, connection.ended) {
            ([_, .., last], ended) => {
                let (time, ended) = (asked..last + 1, ended.map_or(*last, |(at, _)| at));
                // Both sides of a split may publish the will of a connection that ends in it.
                let is_excused = excuses.has_older_copy(0, &time)
                    || may_forget(&time)
                    || connection.ended.is_some_and(|(_, end)| end != End::Lost)
                        && excuses.is_split(&around(ended))
                    || excuses.is_damaged(&time)
                    || excuses.is_in_split(ended)
                    || excuses.returns_in_split(connection.node, ended);
                (!is_excused).then_some("is published twice")
            }
            ([at], None) => {
                (!may_forget(&(*at..Millis::MAX))).then_some("is published, and the connection stays open")
            }
            ([at], Some((_, End::Goodbye))) => {
                (!excuses.is_troubled(&(asked..at + 1))).then_some("is published")
            }
            ([], Some((ended, End::Vanished))) => {
                let mut later = self.history.connections.iter().filter(|it| it.device == connection.device);
                let due = excuses.is_unattended_until(connection.node, ended) + WILL_MAX;
                let is_back = later.any(|later| (ended..due).contains(&later.asked));
                let is_excused = self.exits.is_lost_for(&format!("offline {id}"), 0)
                    || excuses.is_destroyed(connection.node, ended)
                    || may_forget(&(0..due));
                (!is_back && !is_excused).then_some("is not published")
            }
            _ => None,
        }
    }

    /// Compares the last announcements that devices have got with the retained messages of their nodes.
    pub(super) fn last_values(&mut self) {
        let history = self.history;
        for ((device, topic), last) in &history.last_values {
            let node = history.connections_of(*device).last().expect("it has got a message").1.node;
            let retained = history.retained.get(&node).and_then(|all| all.get(topic));
            // Wills have QoS 2, which is never repeated.
            let is_owed = |it: &&String| !it.starts_with("offline") && !self.exits.is_lost_for(it, *device);
            if let Some(retained) = retained.filter(|it| *it != last).filter(is_owed) {
                self.find(
                    Broken::LastValue,
                    *device,
                    format!("d{device} has {last:?} for {topic}, and n{node} {retained:?}"),
                );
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
        for (node, retained) in &history.retained {
            let status = retained.get(&format!("status/{device}"));
            let announced = last.asked..last.asked + NOTICE;
            let is_excused = self.excuses.is_skewed(&announced)
                || self.excuses.is_destroyed(last.node, last.asked)
                || self.excuses.is_unjoined(last.asked)
                || self.excuses.is_full(last.node, &announced);
            if status != Some(&online) && !is_excused {
                let text = format!("n{node} has {status:?} for {}", history.connection(connection));
                self.find(Broken::Retained, device, text);
            }
            let Some((id, sent, acknowledged)) = reading else { continue };
            let is_late = |older: usize| {
                let mut attempts = history.messages[older].sent.iter();
                attempts.any(|(at, on)| self.excuses.arrives_after(history.connections[*on].node, *at, sent))
            };
            let value =
                retained.get(&format!("reading/{device}")).and_then(|text| text.parse::<usize>().ok());
            let mut origins = history.messages[id].sent.iter().map(|(_, on)| history.connections[*on].node);
            if value < Some(id)
                && !self.tally.take(Excuse::NoCommonTime, self.excuses.is_skewed(&(sent..acknowledged + 1)))
                && !self.tally.take(
                    Excuse::ReportedWithNode,
                    origins.any(|it| self.excuses.is_destroyed(it, acknowledged))
                        && self.excuses.is_reported_with_node(id, device),
                )
                && !self.tally.take(Excuse::LateArrival, value.is_some_and(is_late))
            {
                self.find(
                    Broken::Retained,
                    device,
                    format!("n{node} has {value:?} for {}", history.message(id, device)),
                );
            }
        }
    }
}
