//! Checks that owed messages arrived: QoS 1 at least once, QoS 2 exactly once.

use std::collections::{BTreeMap, HashMap, HashSet};

use super::filter::{matches, parts};
use super::knowledge::Knowledge;
use super::sessions::{Session, Stay, Subscription, Why};
use super::trouble::{PROMPT, Troubles, UNWRITTEN};
use super::verdict::Verdict;
use super::{Records, seconds};
use crate::faults::history::{ClientNumber, Delivered, Moment, Node, Published};

/// The message was not delivered, because its session moved while some nodes could not reach each other.
pub(super) const MOVED: &str = "session moved while nodes were apart";
/// The message was delivered by both nodes.
pub(super) const MOVED_TWICE: &str = "twice, for its session moved while nodes were apart";
/// The message was delivered, and again when its publisher sent it to another node.
pub(super) const SENT_TWICE: &str = "twice, for its publisher's node died before it had acknowledged";
/// The message was delivered, and again from the disk of its publisher's node.
pub(super) const NOT_HEARD: &str =
    "twice, for its publisher's node died before it knew that the message had arrived";
/// The message was for a group, and its origin gave it to another member because the node of the first one was cut off.
/// That may be the same client again.
pub(super) const GIVEN_AGAIN: &str = "twice, for the node of a group's member was cut off";
/// The message was delivered again by a node that had its state from an old backup.
pub(super) const RESTORED: &str = "twice, for a node was restored from an old backup";
/// The message was not delivered, because the session was on the other side, and a new one began on this side.
pub(super) const LEFT_BEHIND: &str = "session left behind on the other side";

/// A path from a publish to a subscriber.
struct Way<'a> {
    session: &'a Session,
    stay: &'a Stay,
    subscription: &'a Subscription,
    /// The node that got the message, when it got it, and when it confirmed it. For QoS 0, both times are equal.
    node: Node,
    sent: Moment,
    acked: Moment,
    /// Each node that may have the message, and when it was sent there. A QoS 2 publish that is sent again after its
    /// publisher's session has moved is acknowledged without a second message.
    takers: Vec<(Node, Moment)>,
}

/// The reason why a message need not arrive.
enum Excuse {
    NotOwed(&'static str),
    Exempt(&'static str),
}

pub(super) fn check(records: &Records<'_>, verdict: &mut Verdict) {
    let knowledge = Knowledge::of(records.history, &records.sessions, records.troubles);
    let mut wanting: HashMap<&str, Vec<(usize, usize)>> = HashMap::new();
    for published in records.published.values() {
        let wanting = wanting.entry(&published.topic).or_insert_with(|| wanted_by(records, &published.topic));
        let Some((node, sent, acked)) = known_to_be_taken(published) else { continue };
        let before = published.sent.iter().filter(|it| published.qos == 2 && it.at < sent);
        let takers: Vec<(Node, Moment)> = before.map(|it| (it.node, it.at)).chain([(node, sent)]).collect();
        // The first of them may have passed the message on at once.
        let taken = takers.iter().map(|(_, at)| *at).min().unwrap_or(sent);
        let mut single: BTreeMap<usize, Vec<Way<'_>>> = BTreeMap::new();
        let mut groups: BTreeMap<&str, Vec<Way<'_>>> = BTreeMap::new();
        for &(session, subscription) in wanting.iter() {
            let held = &records.sessions.all[session];
            let wanted = &held.subscriptions[subscription];
            let stay = held.stay_at(sent);
            let over = held.end.is_some_and(|end| end.at <= acked);
            if wanted.at > taken || wanted.unwanted_at.is_some_and(|at| at <= acked) || over {
                continue;
            }
            let takers = takers.clone();
            let way = Way { session: held, stay, subscription: wanted, node, sent, acked, takers };
            match parts(&wanted.filter).0 {
                Some(_) => groups.entry(&wanted.filter).or_default().push(way),
                None => single.entry(session).or_default().push(way),
            }
        }
        for ways in single.values() {
            check_subscriber(records, &knowledge, published, ways, verdict);
        }
        for (group, ways) in &groups {
            check_group(records, &knowledge, published, group, ways, verdict);
        }
    }
    check_copies(records, verdict);
    check_sessions(records, verdict);
}

/// Returns the node that is bound because it accepted the message. QoS 0 binds no node, and may be counted.
fn known_to_be_taken(published: &Published) -> Option<(Node, Moment, Moment)> {
    let first = published.sent.first()?;
    if published.qos == 0 {
        return Some((first.node, first.at, first.at));
    }
    let acked = published.acked.filter(|acked| acked.reason < 0x80)?;
    let sent = published.sent.iter().rfind(|sent| sent.connection == acked.connection)?;
    Some((acked.node, sent.at, acked.at))
}

/// Returns the sessions with a matching subscription at any time, and the subscription.
fn wanted_by(records: &Records<'_>, topic: &str) -> Vec<(usize, usize)> {
    let mut wanted = Vec::new();
    for (session, held) in records.sessions.all.iter().enumerate() {
        let matching = held.subscriptions.iter().enumerate().filter(|(_, s)| matches(&s.filter, topic));
        wanted.extend(matching.map(|(subscription, _)| (session, subscription)));
    }
    wanted
}

/// Checks one session, which may have several matching subscriptions.
fn check_subscriber(
    records: &Records<'_>,
    knowledge: &Knowledge<'_>,
    published: &Published,
    ways: &[Way<'_>],
    verdict: &mut Verdict,
) {
    let session = ways[0].session;
    let came = records.delivered.contains_key(&(session.client, published.id));
    let wanted_qos = ways.iter().map(|way| way.subscription.qos).max().unwrap_or(0);
    if published.qos.min(wanted_qos) == 0 {
        verdict.best_effort.0 += 1;
        verdict.best_effort.1 += u64::from(came);
        return;
    }
    if came {
        verdict.owed += 1;
        return;
    }
    // The message is owed if one of the paths has no excuse.
    let excuses: Vec<Option<Excuse>> = ways.iter().map(|way| way.excuse(records, knowledge)).collect();
    match excuses.into_iter().max_by_key(severity) {
        Some(Some(Excuse::NotOwed(reason))) => *verdict.not_owed.entry(reason).or_default() += 1,
        Some(Some(Excuse::Exempt(reason))) => verdict.exemption(reason, || ways[0].tell(records, published)),
        _ => verdict.violation("what is owed is delivered", || ways[0].tell(records, published)),
    }
}

fn severity(excuse: &Option<Excuse>) -> u8 {
    match excuse {
        Some(Excuse::NotOwed(_)) => 0,
        Some(Excuse::Exempt(_)) => 1,
        None => 2,
    }
}

impl Way<'_> {
    fn excuse(&self, records: &Records<'_>, knowledge: &Knowledge<'_>) -> Option<Excuse> {
        let (troubles, holder) = (records.troubles, self.stay.node);
        if !knowledge.had(self.node, self.session, self.stay, self.subscription, self.sent) {
            return Some(Excuse::NotOwed("no route where it was published"));
        }
        let due = self.due(records);
        // If the client has ended the subscription itself, faults of its nodes do not matter.
        if self.subscription.unwanted_at.is_some_and(|at| at < due) {
            return Some(Excuse::NotOwed("unsubscribed before it was due"));
        }
        let end = self.session.end.filter(|end| end.at < due);
        match end.map(|end| end.why) {
            Some(Why::Client) => return Some(Excuse::NotOwed("the subscriber left before it was due")),
            Some(Why::ConnectionLost) => {
                return Some(Excuse::NotOwed("the session ended with its connection"));
            }
            _ => {}
        }
        // A node died that had the message only in its buffer for another one.
        let is_lost = |&(taker, sent): &(Node, Moment)| {
            troubles.lost_buffers(taker, sent, due).is_some_and(|died| {
                taker != holder
                    && troubles.hindered(taker, holder, sent, died)
                    && (troubles.apart(taker, holder, sent, died - 1) || troubles.cut_off(taker, sent, died))
            })
        };
        if self.takers.iter().any(is_lost) {
            return Some(Excuse::Exempt("buffered on a node that died"));
        }
        // Its sessions came back from a replica on another node. That has no routes for them before they do.
        if troubles.forgot(holder, self.sent, due) {
            return Some(Excuse::Exempt("session on a node that died"));
        }
        let moved_in_trouble = self.session.moves(self.sent, due).any(|(old, new)| {
            let (from, until) = (self.sent, new.at.max(self.acked));
            [(old, new.node), (self.node, old), (self.node, new.node)]
                .iter()
                .any(|&(a, b)| troubles.hindered(a, b, from, until))
        });
        if moved_in_trouble || self.gives_way_to_late_claim(troubles, due) {
            return Some(Excuse::Exempt(MOVED));
        }
        match end?.why {
            Why::NodeDied => Some(Excuse::Exempt("session on a node that died")),
            Why::Split => Some(Excuse::Exempt(LEFT_BEHIND)),
            _ => None,
        }
    }

    /// Returns whether the session moved without its client. An earlier connection was on the other side of a cut,
    /// whose clock was ahead, so its claim won when it arrived.
    fn gives_way_to_late_claim(&self, troubles: &Troubles, due: Moment) -> bool {
        self.session.stays.windows(2).any(|pair| {
            let (earlier, stay) = (&pair[0], &pair[1]);
            let ended = stay.until.filter(|until| stay.taken_over && (self.sent..=due).contains(until));
            ended.is_some_and(|until| troubles.hindered(earlier.node, stay.node, earlier.asked_at, until))
        })
    }

    fn tell(&self, records: &Records<'_>, published: &Published) -> String {
        format!(
            "{} did not get {}; it has {} since {}, and was on {} since {}",
            records.history.clients[self.session.client],
            records.describe(published),
            self.subscription.filter,
            seconds(self.subscription.at),
            records.history.nodes[self.stay.node],
            seconds(self.stay.at)
        )
    }

    /// Returns when the message must have been delivered.
    fn due(&self, records: &Records<'_>) -> Moment {
        let reachable = records.troubles.due(self.node, self.stay.node, self.sent, self.acked);
        // A client that returns gets its queued messages, but not at once.
        let online = self.session.online_for(PROMPT, reachable);
        records.troubles.due(self.stay.node, self.stay.node, self.sent, online.min(Moment::MAX / 2) - PROMPT)
    }
}

/// Checks a group. One of its members has to get the message.
fn check_group(
    records: &Records<'_>,
    knowledge: &Knowledge<'_>,
    published: &Published,
    group: &str,
    ways: &[Way<'_>],
    verdict: &mut Verdict,
) {
    let in_group: HashSet<_> = records
        .sessions
        .all
        .iter()
        .filter(|session| session.subscriptions.iter().any(|held| held.filter == group))
        .map(|session| session.client)
        .collect();
    let copies: Vec<&&Delivered> = in_group
        .iter()
        .filter_map(|&client| records.delivered.get(&(client, published.id)))
        .flatten()
        .collect();
    let qos = ways.iter().map(|way| way.subscription.qos).min().unwrap_or(0).min(published.qos);
    if qos == 0 {
        verdict.best_effort.0 += 1;
        verdict.best_effort.1 += u64::from(!copies.is_empty());
        return;
    }
    let getters: HashSet<_> = copies.iter().map(|copy| copy.client).collect();
    let left = ways.iter().any(|way| {
        let due = way.due(records);
        way.session.end.is_some_and(|end| end.at < due)
            || way.session.moves(way.sent, due).next().is_some()
            || way
                .session
                .stays
                .iter()
                .any(|stay| stay.until.is_some_and(|until| until > way.sent && until < due))
            || way.takers.iter().any(|&(taker, at)| records.troubles.hindered(taker, way.stay.node, at, due))
            || records.troubles.absent(way.stay.node, way.sent, due)
    });
    if let Some(last) = copies.iter().map(|copy| copy.at).max() {
        verdict.owed += 1;
        // If a node died before it could confirm or acknowledge the message, a second copy is allowed. Its client may
        // have read the first one only after that.
        let sent = ways.iter().map(|way| way.sent).min().unwrap_or(0);
        let died = copies.iter().any(|copy| records.troubles.died(copy.node, sent, last).is_some())
            || was_interrupted(records, published);
        if getters.len() > 1 && qos == 2 && !left && !died {
            verdict.violation("a group gets a QoS 2 message once", || {
                let names: Vec<&str> =
                    getters.iter().map(|&client| records.history.clients[client].as_str()).collect();
                format!("{} of {group} got {}", names.join(" and "), records.describe(published))
            });
        }
        return;
    }
    let unknown = |way: &Way<'_>| !knowledge.had(way.node, way.session, way.stay, way.subscription, way.sent);
    if ways.iter().all(unknown) {
        *verdict.not_owed.entry("no route where it was published").or_default() += 1;
    } else if left {
        verdict.exemption("a member of its group went, or was out of reach", || {
            format!("nobody of {group} got {}", records.describe(published))
        });
    } else {
        verdict.violation("what is owed is delivered", || {
            format!("nobody of {group} got {}", records.describe(published))
        });
    }
}

/// Checks that no session gets a QoS 0 or 2 message twice. QoS 1 duplicates are counted.
fn check_copies(records: &Records<'_>, verdict: &mut Verdict) {
    for ((client, id), copies) in &records.delivered {
        let mut of_session: HashMap<Option<usize>, Vec<&&Delivered>> = HashMap::new();
        for copy in copies {
            let session = records.sessions.of_connection.get(&copy.connection).copied();
            of_session.entry(session).or_default().push(copy);
        }
        for copies in of_session.values().filter(|copies| copies.len() > 1) {
            if copies.iter().all(|copy| copy.qos == 1) {
                verdict.duplicates += copies.len() as u64 - 1;
                continue;
            }
            // A QoS 1 publish that was sent twice may arrive twice, with any QoS.
            let told_twice = records.published.get(id).is_some_and(|p| p.qos == 1 && p.sent.len() > 1);
            if told_twice {
                verdict.duplicates += copies.len() as u64 - 1;
                continue;
            }
            let tell = || {
                let times: Vec<String> = copies
                    .iter()
                    .map(|copy| format!("{} from {}", seconds(copy.at), records.history.nodes[copy.node]))
                    .collect();
                let what = records.published.get(id).map(|published| records.describe(published));
                format!(
                    "{} got {} times, QoS {}, at {}: {}",
                    records.history.clients[*client],
                    copies.len(),
                    copies[0].qos,
                    times.join(", "),
                    what.unwrap_or_default()
                )
            };
            let published = records.published.get(id);
            if published.is_some_and(|published| moved_in_trouble(records, *client, published, copies)) {
                verdict.exemption(MOVED_TWICE, tell);
            } else if published.is_some_and(|published| was_interrupted(records, published)) {
                verdict.exemption(SENT_TWICE, tell);
            } else if published.is_some_and(|published| had_not_heard(records, published, copies)) {
                verdict.exemption(NOT_HEARD, tell);
            } else if published.is_some_and(|published| was_given_again(records, *client, published, copies))
            {
                verdict.exemption(GIVEN_AGAIN, tell);
            } else if records.troubles.any_restored(copies[0].at, copies.last().map_or(0, |copy| copy.at)) {
                verdict.exemption(RESTORED, tell);
            } else {
                verdict.violation("QoS 2 and QoS 0 come once", tell);
            }
        }
    }
}

/// Returns whether a node of the publisher died before it had acknowledged the publish, so that it was sent again. The
/// first one may have reached subscribers.
fn was_interrupted(records: &Records<'_>, published: &Published) -> bool {
    let again = published.sent.windows(2);
    again.into_iter().any(|pair| records.troubles.died(pair[0].node, pair[0].at, pair[1].at).is_some())
}

/// Returns whether the publisher's node was killed before another node could tell it that the message had arrived.
fn had_not_heard(records: &Records<'_>, published: &Published, copies: &[&&Delivered]) -> bool {
    let last = copies.iter().map(|copy| copy.at).max().unwrap_or(0);
    published.sent.iter().any(|sent| {
        let death = records.troubles.died(sent.node, sent.at, last);
        let hindered = |death| {
            copies.iter().any(|copy| records.troubles.hindered(sent.node, copy.node, sent.at, death - 1))
        };
        death.is_some_and(|death| death < sent.at + UNWRITTEN || hindered(death))
    })
}

/// Returns whether the client is a member of a group, and its node was cut off from the publisher's before the last
/// copy.
fn was_given_again(
    records: &Records<'_>,
    client: ClientNumber,
    published: &Published,
    copies: &[&&Delivered],
) -> bool {
    let mut sessions = records.sessions.all.iter().filter(|session| session.client == client);
    let is_member =
        sessions.any(|session| session.subscriptions.iter().any(|held| held.filter.starts_with("$share/")));
    let last = copies.iter().map(|copy| copy.at).max().unwrap_or(0);
    is_member
        && published
            .sent
            .iter()
            .any(|sent| copies.iter().any(|copy| records.troubles.apart(sent.node, copy.node, sent.at, last)))
}

/// Returns whether the client moved to another node between the publish and the last copy, while one of the nodes
/// involved could not reach another one.
fn moved_in_trouble(
    records: &Records<'_>,
    client: ClientNumber,
    published: &Published,
    copies: &[&&Delivered],
) -> bool {
    let (Some(sent), Some(last)) = (published.sent.first(), copies.iter().map(|copy| copy.at).max()) else {
        return false;
    };
    let sessions = records.sessions.all.iter().filter(|session| session.client == client);
    let stays: Vec<&Stay> = sessions.flat_map(|session| &session.stays).collect();
    stays.windows(2).any(|pair| {
        let (old, new) = (pair[0].node, pair[1].node);
        let moved = old != new && pair[1].asked_at <= last;
        let apart = |a, b| records.troubles.hindered(a, b, pair[1].asked_at.min(sent.at), last);
        moved && [(old, new), (sent.node, old), (sent.node, new)].iter().any(|&(a, b)| apart(a, b))
    })
}

/// Checks that clients find their sessions again.
fn check_sessions(records: &Records<'_>, verdict: &mut Verdict) {
    for session in &records.sessions.all {
        let Some(end) = session.end.filter(|end| end.why == Why::Unexplained) else { continue };
        // If the client got no answer, the request may never have arrived. Then the client may be told again that its
        // session is new.
        let unanswered = |subscription: &Subscription| subscription.at == Moment::MAX;
        if session.subscriptions.iter().all(unanswered) {
            continue;
        }
        verdict.violation("a session is found again", || {
            let last = session.stays.last().map_or(0, |stay| stay.node);
            format!(
                "{} does not find the session that it left on {}, at {}",
                records.history.clients[session.client],
                records.history.nodes[last],
                seconds(end.at)
            )
        });
    }
}
