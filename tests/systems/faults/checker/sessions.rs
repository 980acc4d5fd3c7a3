//! Determines the sessions, their nodes and their subscriptions from the observations of clients.

use std::collections::HashMap;

use super::connections::SESSION_TAKEN_OVER;
use super::trouble::Troubles;
use crate::faults::history::{
    ClientNumber, Connected, Connection, Disconnected, Ending, Event, History, Moment, Node,
};

/// A session, as its client knows it.
#[derive(Debug)]
pub struct Session {
    pub client: ClientNumber,
    /// The connections of the session, in order. There is at least one.
    pub stays: Vec<Stay>,
    pub subscriptions: Vec<Subscription>,
    pub end: Option<End>,
    lasting: bool,
    /// Nodes where the client has tried to connect since the last connection, without success. The session may be
    /// there.
    tried: Vec<(Node, Moment)>,
    /// Nodes with an earlier session of the client, which it has left on the other side of a cut. This session may be
    /// merged into that one.
    left_behind: Vec<Node>,
}

/// A connection of a session. The session stays on its node until the next connection.
#[derive(Debug)]
pub struct Stay {
    pub node: Node,
    pub connection: Connection,
    /// When CONNECT was sent.
    pub asked_at: Moment,
    /// When CONNACK arrived.
    pub at: Moment,
    /// When the connection ended.
    pub until: Option<Moment>,
    /// Whether the client was told that another connection has its session.
    pub taken_over: bool,
}

/// A subscription of a session. Subscribing again to the same filter ends one and begins another.
#[derive(Debug)]
pub struct Subscription {
    pub filter: String,
    pub qos: u8,
    /// The node that sent the SUBACK.
    pub node: Node,
    pub asked_at: Moment,
    /// The time of the SUBACK; never, if none came.
    pub at: Moment,
    pub unconfirmed: bool,
    pub cannot_report: bool,
    /// When the client began to unsubscribe.
    pub unwanted_at: Option<Moment>,
    /// When the broker confirmed the end.
    pub gone_at: Option<Moment>,
}

/// How a session ended.
#[derive(Clone, Copy, Debug)]
pub struct End {
    pub at: Moment,
    pub why: Why,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Why {
    /// The client has ended the session.
    Client,
    /// The session's node died.
    NodeDied,
    /// The client connected to a node that could not reach the session's node.
    Split,
    /// The session ended with its network connection.
    ConnectionLost,
    /// The session should still exist.
    Unexplained,
}

impl Session {
    /// Returns the last connection that was accepted by then.
    pub fn stay_at(&self, at: Moment) -> &Stay {
        self.stays.iter().rfind(|stay| stay.at <= at).unwrap_or(&self.stays[0])
    }

    /// Returns when the client has been connected for this long in total since then, or [`Moment::MAX`] if it never
    /// has.
    pub fn online_for(&self, time: Moment, since: Moment) -> Moment {
        let mut left = time;
        for stay in &self.stays {
            let (from, until) = (stay.at.max(since), stay.until.unwrap_or(Moment::MAX));
            if until.saturating_sub(from) >= left {
                return from + left;
            }
            left -= until.saturating_sub(from);
        }
        Moment::MAX
    }

    /// Returns the moves to other nodes in this time, each with both nodes.
    pub fn moves(&self, from: Moment, until: Moment) -> impl Iterator<Item = (Node, &Stay)> {
        let moves = self.stays.windows(2).map(|pair| (pair[0].node, &pair[1]));
        moves.filter(move |(old, new)| *old != new.node && new.at >= from && new.asked_at <= until)
    }
}

/// All sessions, and the session of each connection.
pub struct Sessions {
    pub all: Vec<Session>,
    pub of_connection: HashMap<Connection, usize>,
}

impl Sessions {
    pub fn of(history: &History, troubles: &Troubles) -> Sessions {
        let mut events: Vec<(Moment, &Event)> =
            history.events.iter().filter_map(|event| Some((moment(event)?, event))).collect();
        events.sort_by_key(|(at, _)| *at);
        let mut sessions = Sessions { all: Vec::new(), of_connection: HashMap::new() };
        let mut newest: HashMap<ClientNumber, usize> = HashMap::new();
        for (_, event) in events {
            match event {
                Event::Connected(connected) => sessions.connect(connected, &mut newest, troubles),
                Event::NotConnected(tried) => {
                    if let Some(&at) = newest.get(&tried.client) {
                        sessions.all[at].tried.push((tried.node, tried.asked_at));
                    }
                }
                Event::Disconnected(disconnected) => sessions.disconnect(disconnected, troubles),
                Event::Subscribed(subscribed) => {
                    let Some(session) = sessions.session(subscribed.connection) else { continue };
                    if let Some(at) = subscribed.at {
                        session.unsubscribe(&subscribed.filter, subscribed.asked_at, Some(at));
                    }
                    session.subscriptions.push(Subscription {
                        filter: subscribed.filter.clone(),
                        qos: subscribed.qos,
                        node: subscribed.node,
                        asked_at: subscribed.asked_at,
                        at: subscribed.at.unwrap_or(Moment::MAX),
                        unconfirmed: subscribed.unconfirmed,
                        cannot_report: subscribed.cannot_report,
                        unwanted_at: None,
                        gone_at: None,
                    });
                }
                Event::Unsubscribed(unsubscribed) => {
                    if let Some(session) = sessions.session(unsubscribed.connection) {
                        session.unsubscribe(&unsubscribed.filter, unsubscribed.asked_at, unsubscribed.at);
                    }
                }
                _ => {}
            }
        }
        sessions
    }

    fn session(&mut self, connection: Connection) -> Option<&mut Session> {
        self.of_connection.get(&connection).map(|&at| &mut self.all[at])
    }

    fn connect(
        &mut self,
        connected: &Connected,
        newest: &mut HashMap<ClientNumber, usize>,
        troubles: &Troubles,
    ) {
        let stay = Stay {
            node: connected.node,
            connection: connected.connection,
            asked_at: connected.asked_at,
            at: connected.at,
            until: None,
            taken_over: false,
        };
        let before = newest.get(&connected.client).copied();
        let resumed = before.filter(|_| connected.session_present);
        let at = match resumed {
            Some(at) => {
                self.all[at].stays.push(stay);
                self.all[at].tried.clear();
                at
            }
            None => {
                let mut left_behind = Vec::new();
                if let Some(session) =
                    before.map(|at| &mut self.all[at]).filter(|session| session.end.is_none())
                {
                    let end = why_lost(session, connected, troubles);
                    if end.why == Why::Split {
                        left_behind.clone_from(&session.left_behind);
                        left_behind.extend(session.stays.last().map(|stay| stay.node));
                    }
                    session.end = Some(end);
                }
                let session = Session {
                    client: connected.client,
                    stays: vec![stay],
                    subscriptions: Vec::new(),
                    end: None,
                    lasting: connected.lasting,
                    tried: Vec::new(),
                    left_behind,
                };
                self.all.push(session);
                self.all.len() - 1
            }
        };
        newest.insert(connected.client, at);
        self.of_connection.insert(connected.connection, at);
    }

    fn disconnect(&mut self, disconnected: &Disconnected, troubles: &Troubles) {
        let Some(session) = self.session(disconnected.connection) else { return };
        let mut stays = session.stays.iter_mut();
        let Some(stay) = stays.rfind(|stay| stay.connection == disconnected.connection) else { return };
        stay.until = Some(disconnected.at);
        stay.taken_over = disconnected.why == Ending::Told(SESSION_TAKEN_OVER);
        let (node, from) = (stay.node, stay.asked_at);
        let is_last = session.stays.last().is_some_and(|stay| stay.connection == disconnected.connection);
        if session.lasting || !is_last || session.end.is_some() {
            return;
        }
        let died = troubles.died(node, from, disconnected.at);
        let (at, why) = match (died, disconnected.why) {
            (Some(died), _) => (died, Why::NodeDied),
            (None, Ending::Client) => (disconnected.at, Why::Client),
            (None, Ending::Told(_) | Ending::Closed) => (disconnected.at, Why::ConnectionLost),
        };
        session.end = Some(End { at, why });
    }
}

impl Session {
    fn unsubscribe(&mut self, filter: &str, unwanted_at: Moment, gone_at: Option<Moment>) {
        let live =
            self.subscriptions.iter_mut().filter(|held| held.filter == filter && held.gone_at.is_none());
        for subscription in live {
            subscription.unwanted_at.get_or_insert(unwanted_at);
            subscription.gone_at = gone_at;
        }
    }
}

/// Returns why a client does not find its session.
fn why_lost(session: &Session, connected: &Connected, troubles: &Troubles) -> End {
    let asked_at = connected.asked_at;
    if connected.clean_start {
        return End { at: asked_at, why: Why::Client };
    }
    let last = session.stays.iter().map(|stay| (stay.node, stay.asked_at)).next_back();
    let holders: Vec<(Node, Moment)> = last.into_iter().chain(session.tried.iter().copied()).collect();
    let deaths = holders.iter().filter_map(|&(node, from)| troubles.died(node, from, connected.at));
    if let Some(at) = deaths.min() {
        return End { at, why: Why::NodeDied };
    }
    let hindered = |node| troubles.hindered(node, connected.node, asked_at, connected.at);
    // If the clocks of the two sides differ, the claim that wins is not always the last one. The session may then go to
    // any node that had it while the sides were apart.
    let rivals = session.stays.windows(2).rev().take_while(|pair| {
        let (old, new) = (&pair[0], &pair[1]);
        troubles.apart(old.node, new.node, new.asked_at, new.at)
    });
    let is_still_apart =
        |node: &Node| last.is_some_and(|(last, _)| troubles.apart(*node, last, asked_at, connected.at));
    let left_behind = session.left_behind.iter().copied().filter(is_still_apart);
    let rivals = rivals.map(|pair| pair[0].node).chain(left_behind);
    let apart = holders.iter().map(|&(node, _)| node).chain(rivals).any(hindered);
    End { at: asked_at, why: if apart { Why::Split } else { Why::Unexplained } }
}

/// Returns when a client knew of the event, or `None` if sessions do not depend on it.
fn moment(event: &Event) -> Option<Moment> {
    Some(match event {
        Event::Connected(connected) => connected.at,
        Event::NotConnected(tried) => tried.at,
        Event::Disconnected(disconnected) => disconnected.at,
        Event::Subscribed(subscribed) => subscribed.at.unwrap_or(subscribed.asked_at),
        Event::Unsubscribed(unsubscribed) => unsubscribed.at.unwrap_or(unsubscribed.asked_at),
        _ => return None,
    })
}
