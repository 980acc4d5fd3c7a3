//! Tells what has happened to the message or the session of a finding, at its clients and inside the nodes.

use rumormq_custody::event::NodeEvent;
use rumormq_custody::saver::ReplicaSyncState;
use rumormq_gossip::MemberState;

use super::Finding;
use super::balance::Exits;
use crate::harness::history::{DeviceId, History, MessageId, Seconds};
use crate::harness::journal::{Noted, name_of_publish};
use crate::harness::world::Millis;

/// The time before a publish, or before the faults around it, from which the receiver's session is told, too.
const BEFORE: Millis = 10_000;
/// An attempt that ends within this time has reached no node.
const REFUSED_WITHIN: Millis = 10;
/// The most lines of a life.
const LINES_MAX: usize = 80;

type Line = (Millis, String);

/// Returns the life, one event a line. It is empty for a finding about no device.
pub fn life(history: &History, finding: &Finding) -> String {
    let Some(device) = finding.device else { return String::new() };
    let mut lines = of_session(history, device);
    for incident in &history.incidents {
        let (node, fault) = (incident.node, incident.fault);
        lines.push((incident.time.start, format!("n{node}: FAULT {fault:?}")));
        lines.push((incident.time.end, format!("n{node}: {fault:?} is over")));
    }
    let names = finding.message.map_or(&[][..], |id| history.journal.names_of(&history.payload(id)));
    let is_told = |it: &&Noted<NodeEvent>| match &it.event {
        NodeEvent::Verdict { state, .. } => *state == Some(MemberState::Dead),
        NodeEvent::Replica(replica) => !matches!(replica, Some((_, ReplicaSyncState::Completing(_)))),
        NodeEvent::TookOver { .. } => true,
        NodeEvent::SharedAgain { publishes, .. } => {
            publishes.names().any(|it| names.iter().any(|(_, name)| *name == name_of_publish(it)))
        }
        NodeEvent::RetainedWithdrawn { topic } => topic.ends_with(&format!("/{device}")),
        NodeEvent::RecordsEvicted { .. } | NodeEvent::ReadWithout { .. } => false,
    };
    lines.extend(
        history
            .journal
            .decisions
            .iter()
            .filter(is_told)
            .map(|it| (it.at, format!("n{}: {:?}", it.node, it.event))),
    );
    if let Some(id) = finding.message {
        let (own, sent) = (of_message(history, id, device), history.messages[id].sent[0].0);
        let arrived = history.arrivals(&history.messages[id], device).last().copied();
        lines.retain(|(at, _)| {
            (history.troubled_since(sent).saturating_sub(BEFORE)..=arrived.unwrap_or(Millis::MAX))
                .contains(at)
        });
        lines.extend(own);
    }
    lines.sort_by_key(|(at, _)| *at);
    lines.retain(|(at, _)| finding.at.is_none_or(|end| *at <= end));
    let skipped = lines.len().saturating_sub(LINES_MAX);
    // The life of a message begins with its cause, unless a breach has stopped the run. That of a session ends with its outcome.
    let shown = lines
        .iter()
        .skip(if history.is_stopped || finding.message.is_none() { skipped } else { 0 })
        .take(LINES_MAX)
        .map(|(at, text)| format!("  {} {text}\n", Seconds(*at)));
    let rest = (skipped > 0).then(|| format!("  {skipped} lines are left out\n"));
    let message = finding.message.map_or(String::new(), |id| format!("message {id} and "));
    format!("the life of {message}the session of d{device}:\n{}", String::from_iter(shown.chain(rest)))
}

fn of_session(history: &History, device: DeviceId) -> Vec<Line> {
    let mut lines =
        Vec::from_iter(history.changes_of(device).map(|it| (it.at, format!("n{}: {:?}", it.node, it.event))));
    for (id, connection) in history.connections.iter().enumerate().filter(|(_, it)| it.device == device) {
        // A node that is down refuses a connection at once.
        if connection.opened.is_none()
            && connection.ended.is_some_and(|(at, _)| at < connection.asked + REFUSED_WITHIN)
        {
            continue;
        }
        lines.push((connection.asked, format!("d{device}: CONNECT {id} to n{}", connection.node)));
        let opened =
            |(at, is_present)| (at, format!("d{device}: CONNACK {id}, Session Present {is_present}"));
        lines.extend(connection.opened.map(opened));
        lines.extend(
            connection.ended.map(|(at, end)| (at, format!("d{device}: connection {id} ends, {end:?}"))),
        );
    }
    lines
}

fn of_message(history: &History, id: MessageId, receiver: DeviceId) -> Vec<Line> {
    let (message, payload) = (&history.messages[id], history.payload(id));
    let (from, node_of) = (message.from, |on: &usize| history.connections[*on].node);
    let sent = message.sent.iter().map(|(at, on)| (*at, format!("d{from}: PUBLISH to n{}", node_of(on))));
    let acknowledged = message.acknowledged.map(|at| (at, format!("d{from}: the publish is acknowledged")));
    let named = history.journal.names_of(&payload).iter().map(|(at, (origin, number))| {
        (*at, format!("n{}: the publish is {origin:x}:{number}", history.journal.origins[origin]))
    });
    let forwards = history.forwards(&payload).flat_map(|it| {
        let released = it.released.map(|at| (at, format!("{} releases the message", it.to)));
        [(it.at, format!("n{}: the stream to {} takes the message", it.node, it.to))]
            .into_iter()
            .chain(released)
    });
    let taken = history.takings(id, receiver).into_iter();
    let waits = taken
        .map(|it| (it.at, format!("n{}: {} takes the message, {:?}", it.node, it.event.0.name, it.event.1)))
        .chain(
            history
                .obsolescences(id)
                .map(|it| (it.at, format!("n{}: the message is {:?}", it.node, it.event))),
        );
    let exits = Exits::of(history);
    let exits =
        exits.with(&payload).filter(|it| it.kind != "client" || history.is_receiver(receiver, &it.receiver));
    let exits = exits.map(|it| {
        (it.at, format!("n{}: {} for {} {} {}", it.node, it.exit, it.kind, it.receiver, it.reason))
    });
    // A message for a group goes to any member.
    let is_shared = !history.is_for(message.kind, receiver);
    let arrivals =
        message.delivered.iter().map(|(at, on)| (*at, history.connections[*on].device, node_of(on)));
    let arrivals = arrivals.filter(|(_, device, _)| is_shared || *device == receiver);
    let arrivals =
        arrivals.map(|(at, device, node)| (at, format!("d{device}: GETS the message from n{node}")));
    sent.chain(acknowledged).chain(named).chain(forwards).chain(waits).chain(exits).chain(arrivals).collect()
}
