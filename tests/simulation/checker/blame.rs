//! Names the part of a node in which the events of a finding end. That is where a search for its cause begins.

use std::ops::Range;

use rumormq_custody::event::{NodeEvent, SessionChange};
use rumormq_storage::backlog::MessageWay;

use super::excuses::Excuses;
use super::{Broken, Finding};
use crate::harness::device::Habit;
use crate::harness::history::{DeviceId, History, MessageId};
use crate::harness::world::{HostId, Millis};

const QUEUE: &str = "the session's queue";
const CUSTODY: &str = "the custody of sessions";
const STREAM: &str = "the stream of forwards";
const GROUPS: &str = "the shared subscriptions";
const HISTORIES: &str = "the histories";
const REPORTS: &str = "the reports of losses";

/// Returns the name of the part.
pub fn part(history: &History, finding: &Finding) -> &'static str {
    use Broken::*;
    let about = finding.message.zip(finding.device);
    let is_reader = finding.device.is_some_and(|it| matches!(history.devices[it], Habit::Reader(_)));
    match (finding.broken, about) {
        (Lost | LostOrLate | Reordered | Gap, _) if is_reader => HISTORIES,
        (Lost | LostOrLate, Some((id, device))) => last_holder(history, id, device),
        (Doubled | Reordered, Some((id, device))) => last_source(history, id, device),
        (Lost | LostOrLate | Doubled | Reordered | Outdated | Accounting, _) => QUEUE,
        (Gap, _) => HISTORIES,
        (Announced | FalseAlarm, _) => REPORTS,
        (Condemned, _) => "the queues of jobs",
        (Leaked, _) => "the access rules and local topics",
        (Stalled | Unanswered, _) => "the answers to clients",
        (SessionGone | Subscription | Disconnected | NoCopy | NoVerdict, _) => CUSTODY,
        (SecondWill | FalseWill | MissingWill | CutShort, _) => "the wills",
        (StampFell, _) if has_withdrawn_value(history, finding) => {
            "the retained messages that forwards bring early"
        }
        (Retained | LastValue | StampFell, _) => "the retained messages",
        (Undone | Diverged | Unsettled, _) => "the replicated sets",
        (Apart, _) => "the membership",
    }
}

/// Returns the part that has last had a message which a device lacks.
fn last_holder(history: &History, id: MessageId, device: DeviceId) -> &'static str {
    let (message, excuses) = (&history.messages[id], Excuses::of(history));
    let (sent, on) = message.sent[0];
    let last = history.takings(id, device).pop();
    let (node, since) = last.map_or((history.connections[on].node, sent), |it| (it.node, it.at));
    // The session stays as it is until it moves, or is made anew.
    let is_change = |it: &SessionChange| {
        use SessionChange::*;
        matches!(it, Departed { .. } | Opened { is_present: false } | Restored | Revived { .. } | Imported)
    };
    let changes = history.changes_of(device).filter(|it| it.at >= since && is_change(&it.event));
    let changed = changes.map(|it| it.at).min();
    match last {
        Some(_) if is_passed(history, device, node, since..changed.unwrap_or(Millis::MAX)) => QUEUE,
        // A fault may have destroyed it, so only the report is missing.
        _ if excuses.is_destroyed_after(node, since) => REPORTS,
        _ if !history.is_for(message.kind, device) => GROUPS,
        None => STREAM,
        Some(_) if changed.is_some() => CUSTODY,
        Some(_) => QUEUE,
    }
}

/// Returns whether a message has entered and left a device's session on this node, both within this time.
fn is_passed(history: &History, device: DeviceId, node: HostId, time: Range<Millis>) -> bool {
    let journal = &history.journal;
    let is_here =
        |at, on, receiver: &str| on == node && time.contains(&at) && history.is_receiver(device, receiver);
    let exits = journal.exits.iter().filter(|it| is_here(it.at, it.node, &it.receiver));
    let mut takings = exits.flat_map(|it| &it.publishes).flat_map(|name| journal.takings.get(name)).flatten();
    takings.any(|it| it.at > time.start && is_here(it.at, it.node, &it.event.0.name))
}

/// Returns the part from which a device has got a message again, or too early.
fn last_source(history: &History, id: MessageId, device: DeviceId) -> &'static str {
    let takings = history.takings(id, device);
    let Some(last) = takings.last() else { return CUSTODY };
    match last.event.1 {
        MessageWay::Shared => GROUPS,
        _ if history.is_rebuilt(device, takings[0].at..Millis::MAX) => CUSTODY,
        _ if takings.iter().any(|it| it.event.1 == MessageWay::Ahead) => {
            "the early copies of urgent messages"
        }
        MessageWay::CatchUp | MessageWay::Merge => CUSTODY,
        _ if takings.iter().any(|it| it.node != last.node) => CUSTODY,
        _ if takings.len() > 1 => STREAM,
        _ => QUEUE,
    }
}

/// Returns whether a node has taken back a retained message of the finding's device.
fn has_withdrawn_value(history: &History, finding: &Finding) -> bool {
    let suffix = finding.device.map_or(String::new(), |device| format!("/{device}"));
    let mut decisions = history.journal.decisions.iter();
    decisions
        .any(|it| matches!(&it.event, NodeEvent::RetainedWithdrawn { topic } if topic.ends_with(&suffix)))
}
