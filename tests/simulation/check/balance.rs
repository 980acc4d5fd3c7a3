//! Balances each pair of an acknowledged message and a receiver. The receiver has got the message, or has ended its
//! session by its own choice, or a node has announced the loss of this very message for this very receiver.

use std::collections::BTreeMap;

use rumormq::access::edge::edge_name;

use super::excuses::{NOTICE, starts_empty};
use super::tally::Excuse;
use super::{Broken, Finding, Judge};
use crate::boxes::{BALANCER, QUEUE_GROUP, box_of};
use crate::device::{CREW, FLAWED, Habit, ORDERS, ROW_READER, WORKERS};
use crate::features::{Feature, LATEST_ONLY};
use crate::history::{DeviceId, End, History, Incident, Kind, Message, MessageId};
use crate::journal::{Exit, Name};
use crate::nodes::name_of;
use crate::operator::Fault;
use crate::world::Millis;

/// The time in which the other nodes notice a crash.
const DETECTION: Millis = 3_000;

/// The exits of a history, by the publishes that they name.
pub struct Exits<'a> {
    history: &'a History,
    by_name: BTreeMap<Name, Vec<&'a Exit>>,
}

impl<'a> Exits<'a> {
    pub fn of(history: &'a History) -> Exits<'a> {
        let mut by_name: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for exit in &history.journal.exits {
            exit.publishes.iter().for_each(|name| by_name.entry(*name).or_default().push(exit));
        }
        Exits { history, by_name }
    }

    /// Returns the exits of the message with this payload.
    fn with(&self, payload: &str) -> impl Iterator<Item = &'a Exit> {
        let names = self.history.journal.names_of(payload).iter();
        names.filter_map(|(_, name)| self.by_name.get(name)).flatten().copied()
    }

    /// Returns whether the loss of a message was announced for a device, or for a node that may have had its session.
    pub fn is_lost_for(&self, payload: &str, device: DeviceId) -> bool {
        let is_boxed = self.history.devices[device] == Habit::Boxed;
        self.with(payload).filter(|it| it.is_loss()).any(|loss| match &*loss.kind {
            "client" if is_boxed => edge_name(&loss.receiver) == Some(box_of(device).1.as_str()),
            "client" => loss.receiver == self.history.client_id(device),
            // The load balancer takes a box to any node.
            "node" if is_boxed => true,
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
                    && matches!(it.ended, Some((at, End::Goodbye)) if (at..at + 10_000).contains(&exit.at))
            })
        })
    }

    /// Returns whether a node has announced that it had taken this message outside its cluster, since it last started empty.
    fn is_lost_unjoined(&self, message: &Message) -> bool {
        let history = self.history;
        history.journal.reports().filter(|loss| loss.reason == "unjoined").any(|loss| {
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
        for (id, message) in history.messages.iter().enumerate().filter(|(_, it)| it.acknowledged.is_some()) {
            for device in (0..history.devices.len()).filter(|device| history.is_for(message.kind, *device)) {
                self.tally.deliveries += 1;
                if self.is_missing(id, device) && !self.is_replaced(id, device) {
                    self.find_lost(id, device);
                }
            }
            let (group, members) = match message.kind {
                Kind::Job => (WORKERS, &sleepers),
                Kind::Task => (CREW, &workers),
                Kind::Up => (QUEUE_GROUP, &queue_workers),
                Kind::Order { .. } if !history.dead_letters.contains(&id) => (ORDERS, &flawed),
                Kind::Order { is_bad: false } => {
                    self.find(Broken::Condemned, flawed[0], history.message(id, flawed[0]));
                    continue;
                }
                _ => continue,
            };
            self.tally.deliveries += 1;
            if members.iter().all(|it| history.arrivals(message, *it).is_empty())
                && !self
                    .tally
                    .take(Excuse::SessionEnded, self.exits.is_left_by_crew(&history.payload(id), members))
                && !self.tally.take(
                    Excuse::ReportedByName,
                    self.exits.is_lost_for_group(&history.payload(id), group, members),
                )
                && members.iter().all(|it| self.is_owed(id, *it))
            {
                self.find_lost(id, members[0]);
            }
        }
    }

    /// Returns whether a message is owed to a device, has not arrived, and is not reported.
    fn is_missing(&self, id: MessageId, device: DeviceId) -> bool {
        let history = self.history;
        // A record does not wait in a backlog for its reader.
        let is_named = || {
            !matches!(history.devices[device], Habit::Reader(_))
                && self.exits.is_lost_for(&history.payload(id), device)
        };
        history.arrivals(&history.messages[id], device).is_empty()
            && !self.tally.take(Excuse::ReportedByName, is_named())
            && self.is_owed(id, device)
    }

    /// Returns whether a message has a `latest_only` topic, on which one that may be newer has arrived or is accounted for.
    fn is_replaced(&self, id: MessageId, device: DeviceId) -> bool {
        let history = self.history;
        let topic = |it: &Message| match it.kind {
            Kind::Direct(to) | Kind::Delayed(to, _) => LATEST_ONLY.contains(&to).then_some(Kind::Direct(to)),
            Kind::Job | Kind::Task | Kind::Row | Kind::Record => {
                (history.devices[device] == Habit::Forgotten).then_some(it.kind)
            }
            Kind::Order { .. } => {
                (history.devices[device] == Habit::Forgotten).then_some(Kind::Order { is_bad: false })
            }
            _ => None,
        };
        let older = &history.messages[id];
        let is_newer = |it: &Message| {
            topic(it) == topic(older)
                && (matches!(it.kind, Kind::Delayed(..))
                    || it.acknowledged.is_none_or(|at| at >= older.sent[0].0))
        };
        let stands_for_it = |(newer, it): (MessageId, &Message)| {
            is_newer(it)
                && (it.acknowledged.is_some()
                    && !self.is_missing(newer, device)
                    && history.arrivals(it, device).is_empty()
                    || history.arrivals(it, device).last().is_some_and(|at| *at >= older.sent[0].0))
        };
        history.has(Feature::LatestOnly)
            && topic(older).is_some()
            && history.messages.iter().enumerate().any(stands_for_it)
    }

    fn find_lost(&mut self, id: MessageId, device: DeviceId) {
        let exits: String = self.exits.with(&self.history.payload(id)).map(|it| format!("; {it}")).collect();
        self.find(Broken::Lost, device, format!("{}{exits}", self.history.message(id, device)));
    }

    /// Returns whether an acknowledged message has to arrive at a device, unless a report names this very message.
    fn is_owed(&self, id: MessageId, device: DeviceId) -> bool {
        let (history, message) = (self.history, &self.history.messages[id]);
        let habit = history.devices[device];
        let has_ended =
            matches!(habit, Habit::Transient | Habit::Worker) && !self.has_clean_session(message, device);
        let is_forgotten = || match habit {
            Habit::Transient | Habit::Worker | Habit::QueueWorker | Habit::Flawed(_) => false,
            // With a new session, it begins with the oldest record again.
            Habit::Reader(_) => false,
            Habit::Boxed => !self.has_session_at_hub(message, device),
            _ => self.is_forgotten(message, device),
        };
        !self.tally.take(Excuse::SessionEnded, has_ended)
            && !self.tally.take(
                Excuse::ReportedUnjoined,
                !matches!(habit, Habit::Reader(_)) && self.exits.is_lost_unjoined(message),
            )
            && !self.tally.take(
                Excuse::ReportedWithNode,
                is_forgotten() || self.excuses.is_reported_with_node(id, device),
            )
    }

    /// Returns whether the hub has had the session of a device's box since before a message. If all places of that may have
    /// been destroyed, an earlier message that has arrived shows the next one. Other sites know its subscriptions later.
    fn has_session_at_hub(&self, message: &Message, device: DeviceId) -> bool {
        let (sent, all) = (message.sent[0].0, self.history.messages.iter());
        let arrived =
            all.filter(|it| it.kind == message.kind && !self.history.arrivals(it, device).is_empty());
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
    fn is_forgotten(&self, message: &Message, device: DeviceId) -> bool {
        self.history.connections_of(device).any(|(_, connection)| {
            let Some((opened, false)) = connection.opened else { return false };
            let later = self.history.connections_of(device).filter(|(_, it)| it.asked >= connection.asked);
            let subscribed = later.filter_map(|(_, it)| it.subscribed).next().unwrap_or(Millis::MAX);
            message.sent[0].0 <= self.excuses.spread_at(subscribed)
                && self.excuses.is_reported_session(device, &(0..opened))
        })
    }

    /// Returns whether a message was for a session that ends with its connection, and has not ended with that. The
    /// messages of a group are not the session's own, so they outlive a worker that restarts.
    fn has_clean_session(&self, message: &Message, device: DeviceId) -> bool {
        self.history.connections_of(device).any(|(_, connection)| {
            let lasts = connection.ended.is_none_or(|(ended, end)| {
                message.kind == Kind::Task && end != End::Lost && message.acknowledged < Some(ended)
            });
            // A client does not know that its session is over if it is too busy to read, or its machine is gone for good.
            let is_over = |it: &Incident| {
                let over = if it.fault == Fault::Forget { Some(it.time.end) } else { it.ended };
                let is_known = !matches!(it.fault, Fault::Kill | Fault::PowerOff | Fault::LoseDisk);
                let over = over.filter(|_| is_known && it.node == connection.node);
                over.is_some_and(|at| (connection.asked..=message.sent[0].0).contains(&at))
            };
            lasts
                && !self.history.incidents.iter().any(is_over)
                && connection.subscribed.is_some_and(|at| self.excuses.known_at(at) < message.sent[0].0)
        })
    }

    /// Judges the losses that nodes are certain of. Only after a fault can a message come from a place that a node does not know.
    pub(super) fn false_alarms(&mut self) {
        let history = self.history;
        for (id, message) in history.messages.iter().enumerate().filter(|(_, it)| it.sent.len() == 1) {
            for loss in Vec::from_iter(self.exits.with(&history.payload(id)).filter(|it| it.is_certain)) {
                let mut devices = 0..history.devices.len();
                let arrivals: Option<Vec<Millis>> = match &*loss.kind {
                    "client" => devices
                        .find(|it| {
                            history.client_id(*it) == loss.receiver && history.devices[*it] != Habit::Twin
                        })
                        .and_then(|it| Some(vec![*history.arrivals(message, it).first()?])),
                    "node" => devices
                        .filter(|it| history.is_for(message.kind, *it))
                        .map(|it| history.arrivals(message, it).first().copied())
                        .collect(),
                    // Other subscribers have their own copies.
                    "group" => devices
                        .filter(|it| !history.is_for(message.kind, *it))
                        .flat_map(|it| history.arrivals(message, it))
                        .min()
                        .map(|at| vec![at]),
                    _ => message.delivered.first().map(|(at, _)| vec![*at]),
                };
                let Some(last) = arrivals.map(|all| all.into_iter().fold(loss.at, Millis::max)) else {
                    continue;
                };
                if loss.kind == "node" || !self.excuses.is_disrupted(&(message.sent[0].0..last + 1)) {
                    self.find(
                        Broken::FalseAlarm,
                        message.from,
                        format!("{loss}: {}", history.message(id, message.from)),
                    );
                }
            }
        }
    }

    /// Returns whether a report is that of an outdated replica, and a possible keeper was killed just after the
    /// replica's machine was lost, or stood still then. That keeper cannot know whether it has the last changes. This
    /// excuses no missing message.
    fn may_lack_end_of_copy(&self, loss: &Exit) -> bool {
        let history = self.history;
        let before = || history.incidents.iter().filter(|it| it.time.start <= loss.at);
        let is_lost = |it: &&Incident| {
            matches!(it.fault, Fault::LoseDisk | Fault::Forget) && name_of(it.node).as_str() == loss.receiver
        };
        let is_unnoticed = |lost: &Incident| {
            before().any(|it| {
                let undetected = lost.time.start..lost.time.start + DETECTION;
                let has_missed_it = match it.fault {
                    Fault::Kill => undetected.contains(&it.time.start),
                    Fault::Pause => it.time.start < undetected.end && undetected.start <= it.time.end,
                    _ => false,
                };
                has_missed_it
                    && it.node != lost.node
                    && history.site_of(it.node) == history.site_of(lost.node)
            })
        };
        loss.reason == "session"
            && loss.publishes.is_empty()
            && before().rfind(is_lost).is_some_and(is_unnoticed)
    }

    /// Judges the losses that nodes have announced: each needs a cause, and the operator has to see it.
    pub(super) fn announcements(&mut self) {
        let history = self.history;
        let causeless = history.journal.reports().filter(|loss| !self.excuses.may_announce(loss));
        let causeless = causeless.filter(|loss| !self.may_lack_end_of_copy(loss));
        let mut texts: Vec<_> = causeless.map(Exit::to_string).collect();
        // A report outlives its node, unless it is destroyed before it has spread.
        let asked = history.shown_losses.values().map(|(at, _)| *at).min().unwrap_or(0);
        let is_unspread = |loss: &Exit| {
            let end = self.excuses.split_until(loss.at) + 2 * NOTICE;
            history.incidents.iter().any(|it| {
                it.node == loss.node
                    && it.fault.ends_process()
                    && it.ended.is_some_and(|at| (loss.at..end).contains(&at))
            })
        };
        let lasting =
            history.journal.losses().filter(|it| it.at < asked && it.node < BALANCER && !is_unspread(it));
        let logged: u64 = lasting.map(|loss| loss.messages).sum();
        let shown: u64 = history.shown_losses.values().map(|(_, shown)| shown).sum();
        texts.extend((shown < logged).then(|| format!("the nodes show {shown} of {logged} losses")));
        let notices =
            history.journal.reports().filter(|it| !it.is_loss() && it.at < asked && it.node < BALANCER);
        let hidden = notices.filter(|it| !is_unspread(it)).flat_map(|notice| {
            let is_named = |node: &String| notice.notice.contains(&format!("/{node}#"));
            let without = history.shown_unknown.iter().filter(move |(_, shown)| !shown.iter().any(is_named));
            without.map(move |(node, _)| format!("n{node} does not show {notice}"))
        });
        texts.extend(hidden);
        self.findings.extend(texts.into_iter().map(|text| Finding {
            broken: Broken::Announced,
            device: None,
            text,
        }));
    }
}
