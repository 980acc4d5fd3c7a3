//! Judges a history by the promises of `docs/reference/delivery.md`. [`excuses`] has that page's exceptions.
//!
//! A *breach* is a finding that no later event can mend, such as a duplicate. The operator asks for breaches whenever a device has
//! seen something suspect, and stops the run at the first. All else is judged when nothing waits any more, and only [`liveness`]
//! has deadlines.

mod balance;
mod blame;
#[cfg(test)]
mod controls;
mod decisions;
mod destruction;
mod excuses;
mod holders;
mod life;
mod liveness;
mod messages;
mod reach;
mod records;
mod reports;
mod sessions;
mod tally;

use std::collections::BTreeMap;
use std::fmt::Write;

use crate::harness::device::Habit;
use crate::harness::history::{DeviceId, History, MessageId};
use crate::harness::world::Millis;
use balance::Exits;
use excuses::Excuses;
pub use holders::HolderWatch;
pub use reach::NEW_LINE;
pub use records::CLOCKS_KNOWN;
pub use tally::WIDTHS_MAX;
use tally::{Tally, is_unexcused};

/// A promise that can be broken.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Broken {
    /// An acknowledged message has not arrived at a receiver, and no node has announced that.
    Lost,
    /// A message has no holder, or later ones have passed it. Only a run that goes on shows whether it still arrives.
    LostOrLate,
    /// A node has announced a loss without a cause, or does not show it to the operator.
    Announced,
    /// A node has announced the loss of a message that has arrived or was owed to nobody, and could have known that.
    FalseAlarm,
    /// A good job is a dead letter.
    Condemned,
    /// A message with QoS 0 or 2 has arrived more than once.
    Doubled,
    /// A message has arrived after its expiry.
    Outdated,
    /// A message has overtaken an earlier one of its publisher's connection, or a record one of its publisher.
    Reordered,
    /// A reader was told of a gap, although no record has reached a limit, or was not told of one.
    Gap,
    /// A message of `local_topics` has arrived in another site, or a message at a device that may not read it.
    Leaked,
    /// An answer was slow in the calm phase.
    Stalled,
    /// A publish has no answer at the end.
    Unanswered,
    /// A device was told that it has no session.
    SessionGone,
    /// A subscription is missing, or one is back that the device had ended.
    Subscription,
    /// A device was disconnected for no reason, or is not connected at the end.
    Disconnected,
    /// A will was published twice, without reason, or not at all.
    SecondWill,
    FalseWill,
    MissingWill,
    /// A retained message is not the latest one, or says that a connected device is offline.
    Retained,
    /// The last retained publish that a subscriber has got is not the topic's retained message.
    LastValue,
    /// An operator's change of the configuration or of a user is not in force at the end.
    Undone,
    /// A node does not see a member alive at the end.
    Apart,
    /// Two nodes of a site have different tables at the end, or a node says that it has not converged.
    Diverged,
    /// A node has no replica of its sessions at the end.
    NoCopy,
    /// A node still keeps the routes of an earlier start of a member at the end.
    Unsettled,
    /// A node counts bytes of backlogs at the end, although nothing waits.
    Accounting,
    /// A node has shown a retained message after a later one of its topic.
    StampFell,
    /// A node has closed the connection of a clean session because of its will, and acknowledged messages have ended with it.
    CutShort,
    /// A node has made a second copy of a session, while it took the node with the first one for live.
    NoVerdict,
}

impl Broken {
    /// Returns whether this is a known fault that many seeds reach. Only a search that seeks these reports them.
    pub fn is_known(self) -> bool {
        matches!(self, Broken::CutShort | Broken::StampFell)
    }
}

#[derive(Debug)]
pub struct Finding {
    pub broken: Broken,
    /// The device that has noticed it.
    pub device: Option<DeviceId>,
    pub message: Option<MessageId>,
    /// The time of the outcome, if the finding is about one connection.
    pub at: Option<Millis>,
    pub text: String,
}

impl Finding {
    fn new(broken: Broken, device: Option<DeviceId>, text: String) -> Finding {
        Finding { broken, device, message: None, at: None, text }
    }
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
        self.findings.push(Finding::new(broken, Some(device), text));
    }

    /// Like [`Judge::find`], for a finding about one message.
    fn find_about(&mut self, message: MessageId, broken: Broken, device: DeviceId, text: String) {
        self.findings.push(Finding { message: Some(message), ..Finding::new(broken, Some(device), text) });
    }

    /// Like [`Judge::find`], for an outcome at this time.
    fn find_at(&mut self, at: Millis, broken: Broken, device: DeviceId, text: String) {
        self.findings.push(Finding { at: Some(at), ..Finding::new(broken, Some(device), text) });
    }

    /// Judges the promises whose breach is final.
    fn breaches(&mut self) {
        for (device, habit) in self.history.devices.iter().enumerate() {
            match habit {
                Habit::Reader(_) => self.records(device),
                _ => self.deliveries(device),
            }
            if habit.keeps_connection() {
                self.new_sessions(device);
            }
            if habit.keeps_connection() && habit.lasts() && self.history.seeks_known_faults {
                self.second_sessions(device);
            }
            // At the end, the balance finds these.
            if self.history.is_stopped {
                self.messages_without_holder(device);
            }
        }
        self.jobs();
        self.second_wills();
        self.stamps();
    }

    /// Judges the promises that only the end of a run can break.
    fn outcomes(&mut self) {
        for (device, habit) in self.history.devices.iter().enumerate() {
            self.probes(device);
            if habit.keeps_connection() {
                self.disconnects(device);
            }
            if !habit.is_guest() {
                self.retained(device);
            }
        }
        self.balance();
        self.gaps();
        self.announcements();
        self.false_alarms();
        self.leaks();
        self.expiries();
        self.answers_in_time();
        self.answers_at_all();
        self.wills();
        self.last_values();
        self.end_state();
    }

    /// Judges what the nodes show at the end.
    fn end_state(&mut self) {
        let history = self.history;
        let mut find = |broken, text| self.findings.push(Finding::new(broken, None, text));
        history
            .end
            .apart
            .iter()
            .for_each(|(node, member)| find(Broken::Apart, format!("n{node} misses {member}")));
        history.end.diverged.iter().for_each(|text| find(Broken::Diverged, text.clone()));
        for (node, copies) in history.end.copies.iter().filter(|(_, copies)| **copies < 2) {
            find(Broken::NoCopy, format!("n{node} says session_copies {copies}"));
        }
        for node in &history.end.unsettled {
            find(Broken::Unsettled, format!("n{node} has two starts of one member"));
        }
        history.end.leaks.iter().for_each(|text| find(Broken::Accounting, text.clone()));
        for (node, decision, is_in_force) in &history.end.decisions {
            if is_unexcused!(self.tally, Undone, !is_in_force, {
                DestroyedReplica => self.excuses.is_destroyed(decision.node, decision.at) || self.excuses.is_wiped_before_spread(decision.node, decision.at),
                AllStateLost => self.excuses.is_all_lost_after(decision.at),
            }) {
                find(Broken::Undone, format!("n{node} lacks {decision:?}"));
            }
        }
    }
}

/// Returns all broken promises.
pub fn findings(history: &History) -> Vec<Finding> {
    judge(history, Tally::default()).0
}

/// Like [`findings`], with the excuses that the history has needed.
pub fn verdict(history: &History) -> (Vec<Finding>, Tally) {
    judge(history, Tally { measures_widths: true, ..Tally::default() })
}

fn judge(history: &History, tally: Tally) -> (Vec<Finding>, Tally) {
    let mut judge = Judge {
        history,
        excuses: Excuses::of(history),
        exits: Exits::of(history),
        tally,
        findings: Vec::new(),
    };
    judge.breaches();
    if !history.is_stopped {
        judge.outcomes();
    }
    judge.findings.retain(|it| history.seeks_known_faults || !it.broken.is_known());
    (judge.findings, judge.tally)
}

/// Returns some findings of each kind, and the life of the message or the session of the first.
pub fn report(history: &History, findings: &[Finding]) -> String {
    let mut kinds: BTreeMap<Broken, Vec<&Finding>> = BTreeMap::new();
    findings.iter().for_each(|finding| kinds.entry(finding.broken).or_default().push(finding));
    let mut report = String::new();
    for (broken, findings) in &kinds {
        let _ = writeln!(
            report,
            "FINDING {broken:?}: {} in {}",
            findings.len(),
            blame::part(history, findings[0])
        );
        for finding in findings.iter().step_by(findings.len().div_ceil(4)) {
            let _ = writeln!(report, "  {}", finding.text);
        }
    }
    report + &kinds.values().next().map_or(String::new(), |findings| life::life(history, findings[0]))
}
