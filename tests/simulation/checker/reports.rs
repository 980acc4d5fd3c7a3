//! Judges the reports of losses: each is true, has a cause, and reaches the operator.

use super::tally::is_unexcused;
use super::{Broken, Finding, Judge};
use crate::harness::boxes::BALANCER;
use crate::harness::device::{Habit, ROW_READER};
use crate::harness::history::{Incident, Kind};
use crate::harness::journal::Exit;
use crate::harness::nodes::name_of;
use crate::harness::operator::Fault;
use crate::harness::world::Millis;

impl Judge<'_> {
    /// Judges the losses that nodes are certain of.
    pub(super) fn false_alarms(&mut self) {
        let history = self.history;
        for (id, message) in history.messages.iter().enumerate().filter(|(_, it)| it.sent.len() == 1) {
            // A box may send a message again, too.
            let names = history.journal.names_of(&history.payload(id)).iter();
            if message.kind == Kind::Up
                && names.filter(|(_, (origin, _))| history.journal.origins[origin] < BALANCER).count() > 1
            {
                continue;
            }
            for loss in Vec::from_iter(self.exits.with(&history.payload(id)).filter(|it| it.is_certain)) {
                let mut devices = 0..history.devices.len();
                let arrivals: Option<Vec<Millis>> = match &*loss.kind {
                    "client" => devices
                        .find(|it| {
                            // A device that reads all topics gets a row twice, before the sink and from it.
                            let has_two_copies =
                                message.kind == Kind::Row && history.devices[*it] == Habit::Forgotten;
                            history.client_id(*it) == loss.receiver
                                && history.devices[*it] != Habit::Twin
                                && !has_two_copies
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
                    "sink" => history.arrivals(message, ROW_READER).first().map(|at| vec![*at]),
                    _ => message.delivered.first().map(|(at, _)| vec![*at]),
                };
                let (excuses, sent) = (&self.excuses, message.sent[0].0);
                let device = (0..history.devices.len()).find(|it| history.is_receiver(*it, &loss.receiver));
                // Two places of one session do not know of each other's deliveries.
                if is_unexcused!(self.tally, FalseAlarm, arrivals.is_some(), {
                    OlderReplica => device.is_some_and(|it| excuses.is_on_older_replica(it, loss.at) || excuses.is_on_older_replica(it, sent)),
                    DestroyedReplica => device.is_some_and(|it| excuses.may_revert(it, &(sent..loss.at + 1))),
                    Imported => !history.imports.is_empty() && (sent..loss.at).contains(&history.snapshots_taken),
                    OldDirectory => excuses.may_be_restored(&(sent..loss.at)),
                }) {
                    let device = device.unwrap_or(message.from);
                    self.find_about(
                        id,
                        Broken::FalseAlarm,
                        device,
                        format!("{loss}: {}", history.message(id, device)),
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
                let undetected = lost.time.start..lost.time.start + history.notice;
                let has_missed_it = match it.fault {
                    Fault::Kill => undetected.contains(&it.time.start),
                    Fault::Pause | Fault::Stutter => {
                        it.time.start < undetected.end && undetected.start <= it.time.end
                    }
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
        // The notice of a lost node comes with reports of the backlogs that the node had.
        let causeless = history.journal.reports().filter(|loss| {
            is_unexcused!(self.tally, Announced, !self.excuses.may_announce(loss), {
                DestroyedReplica => history.journal.reports().any(|it| (it.at, it.node) == (loss.at, loss.node) && it.reason == loss.reason && self.may_lack_end_of_copy(it)),
            })
        });
        let mut texts: Vec<_> = causeless.map(Exit::to_string).collect();
        // A report outlives its node, unless it is destroyed before it has spread.
        let asked = history.end.shown_losses.values().map(|(at, _)| *at).min().unwrap_or(0);
        let is_unspread = |loss: &Exit| {
            let end = self.excuses.split_until(loss.at) + 2 * history.notice;
            history.incidents.iter().any(|it| {
                it.node == loss.node
                    && it.fault.ends_process()
                    && it.ended.is_some_and(|at| (loss.at..end).contains(&at))
            })
        };
        let reports = || history.journal.reports().filter(|it| it.at < asked && it.node < BALANCER);
        let count = |it: &Exit| if it.is_loss() { it.messages } else { 0 };
        let is_wiped = |it: &Exit| self.excuses.is_all_lost_after(it.at);
        let sum = |is_counted: &dyn Fn(&Exit) -> bool| reports().filter(|it| is_counted(it)).map(count).sum();
        let (logged, unspread, wiped): (u64, u64, u64) = (sum(&|_| true), sum(&is_unspread), sum(&is_wiped));
        let shown: u64 = history.end.shown_losses.values().map(|(_, shown)| shown).sum();
        if logged > 0
            && is_unexcused!(self.tally, Announced, shown < logged, {
                UnspreadReport => unspread > 0 && shown + unspread >= logged,
                AllStateLost => wiped > 0 && shown + sum(&|it| is_wiped(it) || is_unspread(it)) >= logged,
            })
        {
            texts.push(format!("the nodes show {shown} of {logged} losses"));
        }
        for notice in reports().filter(|it| !it.is_loss()) {
            let is_named = |node: &String| notice.notice.contains(&format!("/{node}#"));
            let without = history.end.shown_unknown.iter().filter(|(_, shown)| {
                is_unexcused!(self.tally, Announced, !shown.iter().any(is_named), {
                    UnspreadReport => is_unspread(notice),
                    AllStateLost => is_wiped(notice),
                })
            });
            texts.extend(without.map(|(node, _)| format!("n{node} does not show {notice}")));
        }
        self.findings.extend(texts.into_iter().map(|text| Finding::new(Broken::Announced, None, text)));
    }
}
