//! Determines which node knew of which subscription, as far as clients and requests show it.

use std::collections::HashMap;

use super::sessions::{Session, Sessions, Stay, Subscription};
use super::trouble::Troubles;
use crate::faults::history::{Event, History, Moment, Node};

/// The beginning and the end.
type Interval = (Moment, Moment);

/// The routes that nodes have shown.
pub struct Knowledge<'a> {
    /// When a route was seen first, and when it had disappeared. The key is the node that was asked, the filter and the
    /// subscriber's node.
    shown: HashMap<(Node, &'a str, Node), Vec<Interval>>,
    /// When each node was asked, and when its answer arrived.
    asked: HashMap<Node, Vec<Interval>>,
    /// When a session with a subscription left a node, or unsubscribed. The key is the node and the filter.
    left: HashMap<(Node, &'a str), Vec<Moment>>,
    troubles: &'a Troubles,
}

impl<'a> Knowledge<'a> {
    pub fn of(history: &'a History, sessions: &'a Sessions, troubles: &'a Troubles) -> Knowledge<'a> {
        let left = left(sessions);
        let mut knowledge = Knowledge { shown: HashMap::new(), asked: HashMap::new(), left, troubles };
        for event in &history.events {
            let Event::RoutesShown(shown) = event else { continue };
            knowledge.asked.entry(shown.node).or_default().push((shown.asked_at, shown.at));
            for (filter, subscriber) in &shown.removed {
                let times = knowledge.shown.get_mut(&(shown.node, filter.as_str(), *subscriber));
                if let Some(last) = times.and_then(|times| times.last_mut()) {
                    last.1 = shown.at;
                }
            }
            for (filter, subscriber) in &shown.added {
                let times = knowledge.shown.entry((shown.node, filter.as_str(), *subscriber)).or_default();
                times.push((shown.at, Moment::MAX));
            }
        }
        knowledge
    }

    /// Returns whether node `by` must have known at `at` of this subscription. The session was then on the node of
    /// `stay`.
    pub fn had(&self, by: Node, session: &Session, stay: &Stay, wanted: &Subscription, at: Moment) -> bool {
        if by == stay.node {
            return true;
        }
        let came_with_subscribe = wanted.at >= stay.at && wanted.node == stay.node;
        let (asked_at, since, confirmed) = if came_with_subscribe {
            let apart = self.troubles.apart(by, stay.node, wanted.asked_at, wanted.at);
            // A node that has missed an earlier route is not waited for. Then even a prompt SUBACK is unconfirmed.
            let unreported =
                wanted.cannot_report && self.troubles.hindered(by, stay.node, wanted.asked_at, wanted.at);
            (wanted.asked_at, wanted.at, !wanted.unconfirmed && !apart && !unreported)
        } else {
            // CONNACK waits for routes like SUBACK, but cannot report that the wait timed out. A session that moves to
            // another node gets new routes there.
            let first = session.stays.iter().rev().take_while(|other| other.node == stay.node).last();
            let first = first.unwrap_or(stay);
            let hindered = self.troubles.cut_off(by, first.asked_at, first.at)
                || self.troubles.cut_off(stay.node, first.asked_at, first.at)
                || self.troubles.apart(by, stay.node, first.asked_at, first.at);
            (first.asked_at, first.at, !hindered)
        };
        (confirmed && self.remembers(by, stay.node, since, at))
            || self.evidence(by, &wanted.filter, stay.node, asked_at, at)
    }

    /// Returns whether `by` still knows at `at` what it knew of `of` at `since`. It does not if it was restarted while
    /// no node could tell it.
    fn remembers(&self, by: Node, of: Node, since: Moment, at: Moment) -> bool {
        let mut restarts = self.troubles.restarts(by, since, at);
        !restarts.any(|(died, ready)| {
            self.troubles.cut_off(by, died, ready) || self.troubles.absent(of, died, ready)
        })
    }

    /// Returns whether an answer of `by` to a request after `since` had the route, and came before `at`. It may not be
    /// the route of an earlier subscriber, of which `by` has not heard yet that it left.
    fn evidence(&self, by: Node, filter: &str, of: Node, since: Moment, at: Moment) -> bool {
        let Some(times) = self.shown.get(&(by, filter, of)) else { return false };
        let Some(asked) = self.asked.get(&by) else { return false };
        let mut answers = asked.iter().filter(|&&(asked_at, answered)| asked_at >= since && answered <= at);
        answers.any(|&(_, answered)| {
            times.iter().any(|&(first, last)| first <= answered && answered < last)
                && self.remembers(by, of, answered, at)
                && !self.may_be_outdated(by, filter, of, since, answered)
        })
    }

    /// Returns whether `by` may not have heard at `answered` that a subscriber had left `of` before `since`.
    fn may_be_outdated(&self, by: Node, filter: &str, of: Node, since: Moment, answered: Moment) -> bool {
        let left = self.left.get(&(of, filter)).into_iter().flatten().filter(|&&left| left <= since);
        left.into_iter().any(|&left| self.troubles.hindered(by, of, left, answered))
    }
}

/// See [`Knowledge::left`].
fn left(sessions: &Sessions) -> HashMap<(Node, &str), Vec<Moment>> {
    let mut left: HashMap<(Node, &str), Vec<Moment>> = HashMap::new();
    for session in &sessions.all {
        let end = session.end.map(|end| end.at);
        for (number, stay) in session.stays.iter().enumerate() {
            let next = session.stays.get(number + 1).map(|next| next.at);
            for subscription in &session.subscriptions {
                let ends = [next, end, subscription.gone_at].into_iter().flatten();
                if let Some(at) = ends.min().filter(|&at| at >= stay.asked_at) {
                    left.entry((stay.node, &subscription.filter)).or_default().push(at);
                }
            }
        }
    }
    left
}
