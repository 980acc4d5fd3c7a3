//! Judges a history by the promises of `docs/reference/delivery.md`. [`excuses`] has that page's exceptions.

mod balance;
#[cfg(test)]
mod controls;
mod destruction;
mod excuses;
mod messages;
mod records;
mod sessions;
mod tally;

use std::collections::BTreeMap;
use std::fmt::Write;
use std::ops::Range;

use crate::device::Habit;
use crate::features::Feature;
use crate::history::{DeviceId, History};
use crate::operator::Fault;
use crate::scenario::Room;
use balance::Exits;
use excuses::{Excuses, NOTICE};
pub use records::CLOCKS_KNOWN;
use tally::Tally;

/// A promise that can be broken.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Broken {
    /// An acknowledged message has not arrived at a receiver, and no node has announced that.
    Lost,
    /// A node has announced a loss without a cause, or does not show it to the operator.
    Announced,
    /// A node has announced the loss of a message that has arrived or was owed to nobody, and could have known that.
    FalseAlarm,
    /// A good job is a dead letter.
    Condemned,
    /// A QoS 2 message has arrived more than once.
    Doubled,
    /// A message has overtaken an earlier one of its publisher's connection, or a record one of its publisher.
    Reordered,
    /// A reader was told of a gap, although no record has reached a limit, or was not told of one.
    Gap,
    /// A message of `local_topics` has arrived in another site.
    Leaked,
    /// An acknowledgement was slow although no fault was recent.
    Stalled,
    /// A device was told that it has no session.
    SessionGone,
    /// A subscription is missing, or one is back that the device had ended.
    Subscription,
    /// A device was disconnected for no reason, or is not connected at the end.
    Disconnected,
    /// A will was published twice, not at all, or without reason.
    Will,
    /// A retained message is not the latest one, or says that a connected device is offline.
    Retained,
    /// The last retained publish that a subscriber has got is not the topic's retained message.
    LastValue,
    /// An operator's change of the configuration or of a user is not in force at the end.
    Undone,
    /// A node does not see a member alive at the end.
    Apart,
    /// A node that was stopped took long to be ready again, although no other fault was recent.
    SlowStart,
    /// A node has no replica of its sessions at the end.
    NoCopy,
    /// A node still keeps the routes of an earlier start of a member at the end.
    Unsettled,
    /// A node counts bytes of backlogs at the end, although nothing waits.
    Accounting,
}

#[derive(Debug)]
pub struct Finding {
    pub broken: Broken,
    /// The device that has noticed it.
    pub device: Option<DeviceId>,
    pub text: String,
}

/// Collects the findings of one history.
struct Judge<'a> {
    history: &'a History,
    excuses: Excuses<'a>,
    exits: Exits<'a>,
    tally: Tally,
    findings: Vec<Finding>,
}

impl Judge<'_> {
    fn find(&mut self, broken: Broken, device: DeviceId, text: String) {
        self.findings.push(Finding { broken, device: Some(device), text });
    }

    /// Judges the time that the nodes of a rolling restart take to be ready again.
    fn starts(&mut self) {
        let (restarts, others): (Vec<_>, Vec<_>) =
            self.history.incidents.iter().partition(|it| it.fault == Fault::RollingRestart);
        for restart in restarts {
            let Range { start, end } = restart.time;
            let is_calm = others.iter().all(|it| it.time.start > end || it.time.end + NOTICE < start);
            let limit = match self.history.layout {
                // Each round of questions takes seconds on a full WAN link, so the start may take all of `join_grace`.
                Some(_) if self.history.has(Feature::ThinLines) => 3 * NOTICE,
                Some(_) => 2 * NOTICE,
                None => NOTICE,
            };
            // A start waits for replicas, which a keeper without room declines.
            if is_calm && self.history.room != Room::Tight && end > restart.ended.unwrap_or(start) + limit {
                self.findings.push(Finding {
                    broken: Broken::SlowStart,
                    device: None,
                    text: restart.to_string(),
                });
            }
        }
    }
}

/// Returns all broken promises.
pub fn findings(history: &History) -> Vec<Finding> {
    verdict(history).0
}

/// Like [`findings`], with the excuses that the history has needed.
pub fn verdict(history: &History) -> (Vec<Finding>, Tally) {
    let mut judge = Judge {
        history,
        excuses: Excuses::of(history),
        exits: Exits::of(history),
        tally: Tally::default(),
        findings: Vec::new(),
    };
    for (device, habit) in history.devices.iter().enumerate() {
        match habit {
            Habit::Reader(_) => judge.records(device),
            _ => judge.deliveries(device),
        }
        // Twins take one session from each other, a slow or flawed worker does not keep its connection, and the faults
        // of boxes are no incidents.
        if !matches!(habit, Habit::Twin | Habit::Worker | Habit::Flawed(_) | Habit::Boxed) {
            judge.connections(device);
        }
        if !habit.is_guest() {
            judge.retained(device);
        }
    }
    judge.balance();
    judge.gaps();
    judge.announcements();
    judge.false_alarms();
    judge.local_messages();
    judge.jobs();
    judge.acknowledgements();
    judge.starts();
    judge.wills();
    judge.last_values();
    for (node, member) in &history.apart {
        judge.findings.push(Finding {
            broken: Broken::Apart,
            device: None,
            text: format!("n{node} misses {member}"),
        });
    }
    for (node, copies) in history.copies.iter().filter(|(_, copies)| **copies < 2) {
        let text = format!("n{node} says session_copies {copies}");
        judge.findings.push(Finding { broken: Broken::NoCopy, device: None, text });
    }
    for node in &history.unsettled {
        let text = format!("n{node} has two starts of one member");
        judge.findings.push(Finding { broken: Broken::Unsettled, device: None, text });
    }
    for node in &history.leaks {
        let text = format!("n{node} counts memory for backlogs");
        judge.findings.push(Finding { broken: Broken::Accounting, device: None, text });
    }
    for (node, decision) in &history.undone {
        if !judge.excuses.is_destroyed(decision.node, decision.at) {
            judge.findings.push(Finding {
                broken: Broken::Undone,
                device: None,
                text: format!("n{node} lacks {decision:?}"),
            });
        }
    }
    (judge.findings, judge.tally)
}

/// Returns some findings of each kind, and the connections of the first device among them.
pub fn report(history: &History, findings: &[Finding]) -> String {
    let mut kinds: BTreeMap<Broken, Vec<&Finding>> = BTreeMap::new();
    findings.iter().for_each(|finding| kinds.entry(finding.broken).or_default().push(finding));
    let mut report = String::new();
    for (broken, findings) in &kinds {
        let _ = writeln!(report, "FINDING {broken:?}: {}", findings.len());
        for finding in findings.iter().step_by(findings.len().div_ceil(4)) {
            let _ = writeln!(report, "  {}", finding.text);
        }
    }
    let device = kinds.values().find_map(|findings| findings[0].device);
    for (id, _) in device.into_iter().flat_map(|device| history.connections_of(device)) {
        let _ = writeln!(report, "{}", history.connection(id));
    }
    report
}
