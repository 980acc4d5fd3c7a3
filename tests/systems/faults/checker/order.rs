//! Checks that a session gets the messages of one connection in the order in which they were published, for each QoS
//! [MQTT-4.6.0-6].
//!
//! Only the first arrival of a message counts, because a repeated message may arrive at any time. These cases are left
//! out:
//!
//! - messages that were sent again on another connection, because either copy may have arrived;
//! - messages from before the session began, because an older session of the client has left them;
//! - messages that were published while nodes were apart, if the session or one that it follows moved between them;
//! - shared subscriptions, because members that leave pass their messages on.

use std::collections::{HashMap, HashSet};

use super::filter::parts;
use super::sessions::{Session, Why};
use super::verdict::Verdict;
use super::{Records, seconds};
use crate::faults::history::{
    ClientNumber, Connection, Delivered, Event, MessageId, Moment, Node, Published,
};

/// The message arrived after newer ones, through the session's former node.
pub(super) const MOVED_LATE: &str = "late, for its session moved while nodes were apart";

/// Session, publisher's connection, QoS of the publish, QoS of the delivery, and one topic or all of them.
type Stream<'a> = (usize, Connection, u8, u8, Option<&'a str>);

pub(super) fn check(records: &Records<'_>, verdict: &mut Verdict) {
    let mut seen: HashSet<(usize, MessageId)> = HashSet::new();
    let mut newest: HashMap<Stream<'_>, (&Delivered, &Published)> = HashMap::new();
    let returns = returns(records);
    let in_group = |session: &Session| {
        session.subscriptions.iter().any(|subscription| parts(&subscription.filter).0.is_some())
    };
    let of_groups: Vec<bool> = records.sessions.all.iter().map(in_group).collect();
    for event in &records.history.events {
        let Event::Delivered(delivered) = event else { continue };
        let Some((id, published)) = delivered.id.and_then(|id| Some((id, *records.published.get(&id)?)))
        else {
            continue;
        };
        let Some(&session) = records.sessions.of_connection.get(&delivered.connection) else { continue };
        let [sent] = published.sent[..] else { continue };
        let held = &records.sessions.all[session];
        let first = seen.insert((session, id));
        if delivered.retained
            || !first
            || of_groups[session]
            || sent.at < held.stays[0].at
            || returns
                .get(&held.client)
                .is_some_and(|all| all.iter().any(|it| it.may_bring(sent.at, delivered.at)))
        {
            continue;
        }
        // A correction has an order only in its topic.
        let all_topics = (!records.retained.may_be_correction(delivered)).then_some(None);
        let mut overtaken_by = None;
        for topic in all_topics.into_iter().chain([Some(&*published.topic)]) {
            let stream = (session, sent.connection, published.qos, delivered.qos, topic);
            let last = newest.entry(stream).or_insert((delivered, published));
            match last.1.id.counter > id.counter {
                true => overtaken_by = Some(*last),
                false => *last = (delivered, published),
            }
        }
        let Some((before, newer)) = overtaken_by else { continue };
        let tell = || {
            format!(
                "{} got at {} (dup {}) {}, and at {} before it {}",
                records.history.clients[delivered.client],
                seconds(delivered.at),
                delivered.dup,
                records.describe(published),
                seconds(before.at),
                records.describe(newer)
            )
        };
        match moved_apart_from(records, held, sent.node, sent.at, delivered.at) {
            true => verdict.exemption(MOVED_LATE, tell),
            false => verdict.violation("messages of a publisher come in order", tell),
        }
    }
}

/// Returns whether the session moved while the publisher's node could not reach one of the two nodes of the move.
fn moved_apart_from(
    records: &Records<'_>,
    session: &Session,
    origin: Node,
    sent: Moment,
    until: Moment,
) -> bool {
    session.moves(0, until).any(|(old, new)| {
        let from = new.asked_at.min(sent);
        [old, new.node].iter().any(|&node| records.troubles.hindered(origin, node, from, until))
    })
}

/// An older session of a client that may return, with messages that arrive late then.
struct Return {
    /// When the client left the older session.
    left: Moment,
    /// Until when messages may have gone there.
    until: Moment,
}

impl Return {
    fn may_bring(&self, sent: Moment, delivered: Moment) -> bool {
        self.left <= delivered && sent < self.until
    }
}

/// Returns the older sessions that may return, by client.
fn returns(records: &Records<'_>) -> HashMap<ClientNumber, Vec<Return>> {
    let mut returns: HashMap<ClientNumber, Vec<Return>> = HashMap::new();
    for session in &records.sessions.all {
        // A node that has died may return with its disk, and with the session.
        let left_behind = session.end.filter(|end| matches!(end.why, Why::Split | Why::NodeDied));
        let moved_apart = session
            .moves(0, Moment::MAX)
            .filter(|(old, new)| records.troubles.hindered(*old, new.node, new.asked_at, new.at));
        let times = left_behind.map(|end| end.at).into_iter().chain(moved_apart.map(|(_, new)| new.at));
        let returned = times.map(|left| Return { left, until: records.troubles.over_after(left) });
        returns.entry(session.client).or_default().extend(returned);
    }
    returns
}
