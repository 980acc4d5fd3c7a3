//! Balances each pair of an acknowledged message and a receiver. The receiver has got the message, or has ended its
//! session by its own choice, or a node has announced the loss of this very message for this very receiver.

use std::collections::{BTreeMap, BTreeSet};

use rumormq::codec::packet::QoS;
use rumormq_storage::backlog::Obsolescence;

use super::reach::starts_empty;
use super::tally::is_unexcused;
use super::{Broken, Judge};
use crate::harness::boxes::QUEUE_GROUP;
use crate::harness::device::{CREW, FLAWED, Habit, ORDERS, ROW_READER, WORKERS};
use crate::harness::features::{Feature, LATEST_ONLY};
use crate::harness::history::{Connection, DeviceId, End, History, Kind, Message, MessageId};
use crate::harness::journal::{Exit, Name};
use crate::harness::nodes::name_of;
use crate::harness::scenario::Room;
use crate::harness::world::Millis;

/// The exits of a history, by the publishes that they name.
pub struct Exits<'a> {
    history: &'a History,
    by_name: BTreeMap<Name, Vec<&'a Exit>>,
    /// The reports of nodes that have taken messages outside their cluster.
    unjoined: Vec<&'a Exit>,
    /// The reports that name a session as gone.
    of_sessions: Vec<&'a Exit>,
}

impl<'a> Exits<'a> {
    pub fn of(history: &'a History) -> Exits<'a> {
        let mut by_name: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for exit in &history.journal.exits {
            exit.publishes.iter().for_each(|name| by_name.entry(*name).or_default().push(exit));
        }
        let unjoined = history.journal.reports().filter(|loss| loss.reason == "unjoined").collect();
        let of_sessions = history
            .journal
            .reports()
            .filter(|it| it.reason == "session" && it.kind == "client" && it.publishes.is_empty());
        Exits { history, by_name, unjoined, of_sessions: of_sessions.collect() }
    }

    /// Returns the exits of the message with this payload.
    pub fn with(&self, payload: &str) -> impl Iterator<Item = &'a Exit> {
        let names = self.history.journal.names_of(payload).iter();
        names.filter_map(|(_, name)| self.by_name.get(name)).flatten().copied()
    }

    /// Returns whether the loss of a message was announced for a device, or for a node that may have had its session.
    pub fn is_lost_for(&self, payload: &str, device: DeviceId) -> bool {
        self.with(payload).filter(|it| it.is_loss()).any(|loss| match &*loss.kind {
            "client" => self.history.is_receiver(device, &loss.receiver),
            // The load balancer takes a box to any node, and a bridge runs on any node.
            "node" if self.history.devices[device].is_remote() => true,
            "node" => self.may_have_session(loss, device),
            "sink" => device == ROW_READER,
            _ => false,
        })
    }

    /// Returns whether the loss of a message was announced for a group, or for the member that was to get it.
    fn is_lost_for_group(&self, payload: &str, group: &str, members: &[DeviceId]) -> bool {
        self.with(payload).filter(|it| it.is_loss()).any(|loss| match &*loss.kind {
            "client" => members.iter().any(|member| loss.receiver == self.history.client_id(*member)),
            // A job may be lost as a dead letter.
            "group" => loss.receiver.strip_suffix("/dead").unwrap_or(&loss.receiver) == group,
            _ => false,
        })
    }

    /// Returns whether a task has ended with its group, on the node on which a member has just sent DISCONNECT.
    fn is_left_by_crew(&self, payload: &str, members: &[DeviceId]) -> bool {
        self.with(payload).filter(|it| it.receiver == CREW && it.reason == "session_ended").any(|exit| {
            let mut connections = members.iter().flat_map(|it| self.history.connections_of(*it));
            connections.any(|(_, it)| {
                it.node == exit.node
                    && matches!(it.ended, Some((at, End::Goodbye)) if (at..self.history.runs_again(it.node, at) + 10_000).contains(&exit.at))
            })
        })
    }

    /// Returns whether a node has announced that it had taken this message outside its cluster, since it last started empty.
    fn is_lost_unjoined(&self, message: &Message) -> bool {
        let history = self.history;
        self.unjoined.iter().any(|loss| {
            let starts = history.incidents.iter().filter(|it| it.node == loss.node && starts_empty(it));
            let start = starts.map(|it| it.time.start).filter(|at| *at < loss.at).max().unwrap_or(0);
            message.sent.iter().any(|(at, connection)| {
                history.connections[*connection].node == loss.node && (start..=loss.at).contains(at)
            })
        })
    }

    /// Returns whether the device had been at the node of a loss, or at one whose sessions others may have taken.
    fn may_have_session(&self, loss: &Exit, device: DeviceId) -> bool {
        let History { connections, incidents, .. } = self.history;
        connections.iter().filter(|it| it.device == device && it.asked <= loss.at).any(|visit| {
            name_of(visit.node).as_str() == loss.receiver
                || incidents.iter().any(|it| it.node == visit.node && it.time.start <= loss.at)
        })
    }
}

impl Judge<'_> {
    /// Balances all acknowledged messages.
    pub(super) fn balance(&mut self) {
        let history = self.history;
        let [sleepers, workers, queue_workers] =
            [Habit::Sleeping, Habit::Worker, Habit::QueueWorker].map(|habit| history.devices_with(habit));
        let flawed = FLAWED.map(|habit| history.devices_with(habit)).concat();
        for (id, message) in history.messages.iter().enumerate() {
            let receivers = (0..history.devices.len()).filter(|device| history.is_for(message.kind, *device));
            for device in receivers.filter(|device| is_due(history, message, *device)) {
                if self.is_lost(id, device) {
                    self.find_lost(id, device);
                } else if self.is_cut_short(id, device) {
                    self.find_about(id, Broken::CutShort, device, history.message(id, device));
                }
            }
            let (group, members) = match message.kind {
                _ if message.acknowledged.is_none() => continue,
                Kind::Job => (WORKERS, &sleepers),
                Kind::Task => (CREW, &workers),
                Kind::Up => (QUEUE_GROUP, &queue_workers),
                Kind::Order { .. } if !history.end.dead_letters.contains(&id) => (ORDERS, &flawed),
                Kind::Order { is_bad: false } => {
                    self.find_about(id, Broken::Condemned, flawed[0], history.message(id, flawed[0]));
                    continue;
                }
                _ => continue,
            };
            let (payload, is_missing) =
                (history.payload(id), members.iter().all(|it| history.arrivals(message, *it).is_empty()));
            if is_unexcused!(self.tally, Lost, is_missing, {
                SessionEnded if message.kind == Kind::Task => self.exits.is_left_by_crew(&payload, members)
                    || members.iter().any(|it| self.has_ended_with_session(id, *it) && !self.has_working_member(id, *it)),
                ReportedByName => self.exits.is_lost_for_group(&payload, group, members),
                ReportedUnjoined => self.exits.is_lost_unjoined(message),
                ReportedWithNode => members.iter().any(|it| self.is_destroyed(id, *it)),
                AllStateLost => members.iter().any(|it| self.excuses.is_all_lost_after(self.subscribed_before(message, *it))),
            }) {
                self.find_lost(id, members[0]);
            }
        }
    }

    /// Finds the messages for a persistent session that have no holder: no stream has them and the session has not taken them,
    /// or later ones of their publisher have passed them. After a fault that may have destroyed one, its report may still come.
    pub(super) fn messages_without_holder(&mut self, device: DeviceId) {
        let (history, mut passed) = (self.history, BTreeSet::new());
        for (id, message) in history.messages.iter().enumerate().rev() {
            let &[(sent, on)] = &message.sent[..] else { continue };
            let line = (on, message.kind, message.qos);
            if !history.arrivals(message, device).is_empty() {
                passed.insert(line);
            } else if history.is_awaited_in_order(message, device)
                && (passed.contains(&line)
                    || history.takings(id, device).is_empty()
                        && history.released(&history.payload(id)).is_some())
                && !self.excuses.may_come_late(device, sent)
                && self.is_lost(id, device)
            {
                self.find_lost(id, device);
            }
        }
    }

    /// Returns whether a message has not arrived at a device, and has no excuse.
    fn is_lost(&self, id: MessageId, device: DeviceId) -> bool {
        let (history, message) = (self.history, &self.history.messages[id]);
        let is_reader = matches!(history.devices[device], Habit::Reader(_));
        is_unexcused!(self.tally, Lost, history.arrivals(message, device).is_empty(), {
            // A record does not wait in a backlog for its reader.
            ReportedByName if !is_reader => self.exits.is_lost_for(&history.payload(id), device),
            SessionEnded if history.devices[device] == Habit::Transient => self.has_ended_with_session(id, device),
            ReportedUnjoined if !is_reader => self.exits.is_lost_unjoined(message),
            ReportedWithNode => self.is_destroyed(id, device),
            AllStateLost => self.excuses.is_all_lost_after(self.subscribed_before(message, device)),
            Imported => self.is_for_unknown_import(id, device),
            Expired if message.expiry_secs.is_some() => self.has_expired(id),
            Replaced if self.latest_only_topic(message, device).is_some() => self.is_replaced(id, device),
            Evicted if is_reader && history.room == Room::Tight => self.is_evicted(id, device),
        })
    }

    /// Returns when a device has last subscribed before a message. Without that subscription, the message does not reach it.
    fn subscribed_before(&self, message: &Message, device: DeviceId) -> Millis {
        let (sent, all) = (message.sent[0].0, self.history.connections_of(device));
        let subscribed = all.filter_map(|(_, it)| it.subscribed);
        subscribed.filter(|at| self.excuses.spread_at(*at) < sent).max().unwrap_or(sent)
    }

    /// Returns whether a message has ended with a clean session, whose connection its node has closed because of its will.
    fn is_cut_short(&self, id: MessageId, device: DeviceId) -> bool {
        let (history, message) = (self.history, &self.history.messages[id]);
        let (sent, origin) = (message.sent[0].0, history.connections[message.sent[0].1].node);
        let is_plain = matches!(message.kind, Kind::Direct(_) | Kind::Broadcast)
            && message.expiry_secs.is_none()
            && self.latest_only_topic(message, device).is_none();
        let is_owed_on = |it: &Connection| {
            it.subscribed.is_some_and(|at| self.excuses.known_at(at, (origin, it.node)) < sent)
                && it.ended.is_some_and(|(ended, _)| message.acknowledged.is_some_and(|at| at < ended))
        };
        is_plain
            && history.devices[device] == Habit::Transient
            && history.arrivals(message, device).is_empty()
            && history.connections_of(device).any(|(_, it)| is_owed_on(it) && history.is_closed_for_will(it))
            && !self.exits.is_lost_for(&history.payload(id), device)
            && !self.is_destroyed(id, device)
    }

    /// Returns whether a node has dropped a message as expired, and it was: each node on the way rounds to whole seconds.
    fn has_expired(&self, id: MessageId) -> bool {
        let (history, message) = (self.history, &self.history.messages[id]);
        let sent = message.sent[0].0;
        let due = sent + 1000 * Millis::from(message.expiry_secs.unwrap_or(0).saturating_sub(2));
        let dropped =
            history.obsolescences(id).filter(|it| it.event == Obsolescence::Expired).map(|it| it.at);
        let payload = history.payload(id);
        let ended = self.exits.with(&payload).filter(|it| it.reason == "expired").map(|it| it.at);
        dropped.chain(ended).any(|at| at >= due || self.excuses.is_skewed(&(sent..due + 1)))
    }

    /// Returns whether a node has deleted records since this one, and before a later one of its connection has arrived. The reader
    /// has to have begun after that, or be told of a gap.
    fn is_evicted(&self, id: MessageId, reader: DeviceId) -> bool {
        let (history, sent) = (self.history, self.history.messages[id].sent[0].0);
        let on = history.messages[id].sent[0].1;
        let later = history.messages[id + 1..]
            .iter()
            .filter(|it| it.kind == Kind::Record && it.sent.len() == 1 && it.sent[0].1 == on);
        let passed = later.flat_map(|it| history.arrivals(it, reader)).min().unwrap_or(Millis::MAX);
        let Some(evicted) = history.evictions_of(sent).filter(|at| (sent..passed).contains(at)).min() else {
            return false;
        };
        let own = || history.connections_of(reader);
        // One notice stands for all gaps until the next record.
        let records = own().flat_map(|(on, _)| &history.arrivals_on[on]).map(|(at, _)| *at);
        let since = records.filter(|at| *at < evicted).max().unwrap_or(0);
        history.gaps.iter().any(|(at, on, _)| history.connections[*on].device == reader && *at >= since)
            || own().any(|(_, it)| it.subscribed >= Some(sent))
    }

    /// Returns the `latest_only` topic of a message for a device, as a kind.
    fn latest_only_topic(&self, message: &Message, device: DeviceId) -> Option<Kind> {
        let reads_all = self.history.devices[device] == Habit::Forgotten;
        match message.kind {
            _ if !self.history.has(Feature::LatestOnly) => None,
            Kind::Direct(to) | Kind::Delayed(to, _) => LATEST_ONLY.contains(&to).then_some(Kind::Direct(to)),
            Kind::Job | Kind::Task | Kind::Row | Kind::Record => reads_all.then_some(message.kind),
            Kind::Order { .. } => reads_all.then_some(Kind::Order { is_bad: false }),
            _ => None,
        }
    }

    /// Returns whether a node has dropped a message as replaced, and one that may be newer has arrived
    /// or is accounted for.
    fn is_replaced(&self, id: MessageId, device: DeviceId) -> bool {
        let (history, older) = (self.history, &self.history.messages[id]);
        let (topic, sent) = (self.latest_only_topic(older, device), older.sent[0].0);
        let is_delayed = |it: &Message| matches!(it.kind, Kind::Delayed(..));
        let newer = history.messages.iter().enumerate().filter(|(other, it)| {
            *other != id
                && self.latest_only_topic(it, device) == topic
                && (is_delayed(it) || it.acknowledged.or(it.answered).is_none_or(|at| at >= sent))
        });
        let stands_for_it = |(other, it): (MessageId, &Message)| match history.arrivals(it, device).last() {
            Some(at) => *at >= sent,
            None => {
                self.exits.is_lost_for(&history.payload(other), device)
                    || self.exits.is_lost_unjoined(it)
                    || self.is_destroyed(other, device)
                    || it.expiry_secs.is_some() && self.has_expired(other)
            }
        };
        history.obsolescences(id).any(|it| it.event == Obsolescence::Replaced) && { newer }.any(stands_for_it)
    }

    fn find_lost(&mut self, id: MessageId, device: DeviceId) {
        let exits: String = self.exits.with(&self.history.payload(id)).map(|it| format!("; {it}")).collect();
        let history = self.history;
        let place = match history.takings(id, device).last() {
            Some(last) => format!("the session has last taken it on n{}", last.node),
            None => "the session has not taken it".to_owned(),
        };
        let broken = if history.is_stopped { Broken::LostOrLate } else { Broken::Lost };
        self.find_about(id, broken, device, format!("{}: {place}{exits}", history.message(id, device)));
    }

    /// Returns whether a message may have been destroyed with a node or a session, and that is reported.
    fn is_destroyed(&self, id: MessageId, device: DeviceId) -> bool {
        let message = &self.history.messages[id];
        let is_forgotten = || match self.history.devices[device] {
            Habit::Transient | Habit::Worker | Habit::QueueWorker | Habit::Flawed(_) => false,
            // With a new session, it begins with the oldest record again.
            Habit::Reader(_) => false,
            Habit::Boxed | Habit::Bridged => !self.has_session_at_hub(message, device),
            _ => self.is_forgotten(id, device) || self.is_for_absent_session(message, device),
        };
        self.excuses.is_reported_with_node(id, device) || is_forgotten()
    }

    /// Returns whether the hub has had the session of a device's box since before a message. If all places of that may have
    /// been destroyed, an earlier message that has arrived shows the next one. Other sites know its subscriptions later.
    fn has_session_at_hub(&self, message: &Message, device: DeviceId) -> bool {
        let (sent, all) = (message.sent[0].0, self.history.messages.iter());
        let arrived = all.filter(|it| {
            it.kind == message.kind && it.sent[0].0 < sent && !self.history.arrivals(it, device).is_empty()
        });
        let site = |it: &Message| self.history.site_of(self.history.connections[it.sent[0].1].node);
        let shown = arrived.filter_map(|it| {
            let known_here = |at| if site(it) == site(message) { at } else { self.excuses.spread_at(at) };
            it.acknowledged.filter(|at| known_here(*at) < sent)
        });
        let known = shown.max();
        !self.excuses.is_reported_session(device, &(known.unwrap_or(0)..sent))
    }

    /// Returns whether a message was for a session that is gone, or came before the next one had its subscriptions. That
    /// the session is gone is a finding of its own.
    fn is_forgotten(&self, id: MessageId, device: DeviceId) -> bool {
        let (sent, on) = self.history.messages[id].sent[0];
        self.history.connections_of(device).any(|(_, connection)| {
            let Some((opened, false)) = connection.opened else { return false };
            let later = self.history.connections_of(device).filter(|(_, it)| it.asked >= connection.asked);
            let subscribed = later.filter_map(|(_, it)| it.subscribed).next().unwrap_or(Millis::MAX / 2);
            self.excuses.is_reported_session(device, &(0..opened))
                && sent
                    <= self.excuses.known_at(subscribed, (self.history.connections[on].node, connection.node))
                && !self.excuses.had_chance(id, device, self.history.troubled_since(connection.asked))
        })
    }

    /// Returns whether a message has come between the destruction of a device's session and its next connection, and a report says
    /// that the session is gone. An import or an old disk may have brought the session back meanwhile.
    fn is_for_absent_session(&self, message: &Message, device: DeviceId) -> bool {
        let (history, sent) = (self.history, message.sent[0].0);
        let connections =
            || history.connections_of(device).filter_map(|(_, it)| Some((it.asked, it.opened?.0)));
        let last = connections()
            .filter(|(_, opened)| self.excuses.spread_at(*opened) < sent)
            .last()
            .map_or(0, |it| it.0);
        let next = connections().find(|(asked, _)| *asked > last).map_or(0, |it| it.1 + history.notice);
        let mut reports = self.exits.of_sessions.iter();
        let is_named =
            reports.any(|it| (last..next).contains(&it.at) && history.is_receiver(device, &it.receiver));
        is_named && self.excuses.may_forget(device, &(last..sent + 1))
            || !history.imports.is_empty() && self.excuses.is_reported_session(device, &(last..sent + 1))
    }

    /// Returns whether a session that was gone has been imported, and a fault has kept its subscriptions from a message's origin.
    fn is_for_unknown_import(&self, id: MessageId, device: DeviceId) -> bool {
        let (history, (sent, on)) = (self.history, self.history.messages[id].sent[0]);
        history.imports_of(device).any(|(at, node)| {
            (at..=self.excuses.known_at(at, (history.connections[on].node, node))).contains(&sent)
                && history.has_lost_holder(device, 0..at)
                && history.takings(id, device).is_empty()
        })
    }

    /// Returns whether a message has ended with a clean session that had taken it, or has found no such session.
    fn has_ended_with_session(&self, id: MessageId, device: DeviceId) -> bool {
        let (history, message, payload) =
            (self.history, &self.history.messages[id], self.history.payload(id));
        if let Some(taken) = history.takings(id, device).last() {
            let own = history.connections.iter().enumerate().filter(|(_, it)| it.device == device);
            return own.filter(|(_, it)| it.node == taken.node && it.asked <= taken.at).any(
                |(on, connection)| {
                    let is_later = |other: MessageId| {
                        let it = &history.messages[other];
                        (it.from, it.kind, it.qos) == (message.from, message.kind, message.qos)
                            && history.takings(other, device).first().is_some_and(|it| it.at > taken.at)
                    };
                    (taken.at..Millis::MAX).contains(&history.session_end(connection))
                        && !history.arrivals_on[on].iter().any(|(_, other)| is_later(*other))
                },
            );
        }
        let sent = (message.sent[0].0, history.connections[message.sent[0].1].node);
        let (published, origin) = match message.kind {
            Kind::Delayed(..) => match history.publishes_of(&payload).first() {
                Some(published) => *published,
                None => return true,
            },
            _ => sent,
        };
        let gone =
            history.released(&payload).map_or(Millis::MAX, |at| at.max(message.acknowledged.unwrap_or(0)));
        !history.connections_of(device).any(|(_, connection)| {
            let closed = history.session_end(connection);
            let is_forwarded =
                history.forwards(&payload).any(|it| it.to == name_of(connection.node).as_str());
            let known =
                |at| if is_forwarded { at } else { self.excuses.known_at(at, (origin, connection.node)) };
            connection.subscribed.is_some_and(|at| known(at) < published)
                && (closed == Millis::MAX || gone < closed)
        })
    }

    /// Returns whether a task has found this member of its group, whose session ends with its connection. The task is not the
    /// session's own, so it outlives a member that restarts.
    fn has_working_member(&self, id: MessageId, device: DeviceId) -> bool {
        let message = &self.history.messages[id];
        let (sent, origin) = (message.sent[0].0, self.history.connections[message.sent[0].1].node);
        self.history.connections_of(device).filter(|(_, it)| it.asked <= sent).any(|(_, connection)| {
            let lasts = connection.ended.is_none_or(|(ended, end)| {
                ended > sent && end != End::Lost && message.acknowledged < Some(ended)
            });
            // A client that is too busy to read does not know that its session is over.
            lasts
                && self.history.session_end(connection) > sent
                && connection
                    .subscribed
                    .is_some_and(|at| self.excuses.known_at(at, (origin, connection.node)) < sent)
        })
    }
}

/// Returns whether a device has to get a message. One with QoS 0 has to arrive at a connected device in the calm phase on a LAN.
fn is_due(history: &History, message: &Message, device: DeviceId) -> bool {
    let sent = message.sent[0].0;
    let is_calm =
        history.calm.as_ref().is_some_and(|it| it.time.contains(&sent) && it.loss == 0.0 && it.hops == 1);
    let is_connected = || {
        history.connections_of(device).any(|(_, it)| it.asked + history.notice < sent && it.ended.is_none())
    };
    let has_room = history.room != Room::Tight && !history.has(Feature::QueueLimit);
    message.acknowledged.is_some()
        || message.qos == QoS::AtMostOnce
            && is_calm
            && has_room
            && history.devices[device] == Habit::Steady
            && is_connected()
            && history.connections[message.sent[0].1].ended.is_none_or(|(at, _)| at > sent + history.notice)
}
