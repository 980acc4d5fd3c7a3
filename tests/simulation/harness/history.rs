//! The actions and observations of the devices and the operator.

use std::collections::BTreeMap;
use std::fmt;
use std::ops::Range;

use rumormq::codec::packet::QoS;
use rumormq_access::edge::edge_name;
use support::random::Random;

use crate::harness::boxes::box_of;
use crate::harness::device::{Habit, ROW_READER};
use crate::harness::features::{DENIED, Feature, LATEST_ONLY};
use crate::harness::journal::Journal;
use crate::harness::operator::Fault;
use crate::harness::scenario::Room;
use crate::harness::world::{HostId, Millis};

/// The index of a device, of a connection and of a message in the [`History`].
pub type DeviceId = usize;
pub type ConnectionId = usize;
pub type MessageId = usize;

/// The size of a bulky payload. Compression leaves three quarters of it.
pub const BULK_BYTES: usize = 4000;

#[derive(Clone, Debug, Default)]
pub struct History {
    pub devices: Vec<Habit>,
    pub room: Room,
    pub layout: Option<crate::harness::layout::Layout>,
    pub features: Vec<Feature>,
    /// The time after a fault until all nodes have noticed it or its end, and have links again.
    pub notice: Millis,
    pub calm: Option<Calm>,
    /// When the operator has copied the data directories.
    pub snapshots_taken: Millis,
    /// When the operator has imported the backup from before the first fault.
    pub imports: Vec<Millis>,
    pub journal: Journal,
    pub connections: Vec<Connection>,
    pub messages: Vec<Message>,
    /// The messages that have arrived on each connection, with their times.
    pub arrivals_on: Vec<Vec<(Millis, MessageId)>>,
    /// When each device has last been told that its optional filter is changed.
    pub option_changes: BTreeMap<DeviceId, Millis>,
    /// The times at which the first device has got the will of a connection.
    pub wills: Vec<(Millis, ConnectionId)>,
    /// The records that each reader has got, in the order of their arrival. Many arrive in one millisecond.
    pub records: BTreeMap<DeviceId, Vec<MessageId>>,
    /// When and on which connections readers were told of a gap.
    /// The flag says that the gap is only a possible one.
    pub gaps: Vec<(Millis, ConnectionId, bool)>,
    pub incidents: Vec<Incident>,
    /// The retained messages of each node at the end, by topic.
    pub retained: BTreeMap<HostId, BTreeMap<String, String>>,
    /// The last message of each topic below `status` that a device has got in its present session.
    pub last_values: BTreeMap<(DeviceId, String), String>,
    pub end: EndState,
    /// Whether the run has stopped at a breach. It then has no end state, and much is still on its way.
    pub is_stopped: bool,
    /// Whether the [known faults](crate::checker::Broken::is_known) are findings.
    pub seeks_known_faults: bool,
}

/// The answers of the nodes at the end.
#[derive(Clone, Debug, Default)]
pub struct EndState {
    /// The nodes at the end, each with a member that it does not see alive, or a former one that it still misses.
    pub apart: Vec<(HostId, String)>,
    /// The nodes at the end, each with a decision and whether that is in force there.
    pub decisions: Vec<(HostId, crate::harness::decisions::Decision, bool)>,
    /// The differences between the nodes' tables at the end.
    pub diverged: Vec<String>,
    /// The dead letters at the end.
    pub dead_letters: Vec<MessageId>,
    /// The `session_copies` of each node at the end.
    pub copies: BTreeMap<HostId, u64>,
    /// The nodes that still count two starts of a member at the end.
    pub unsettled: Vec<HostId>,
    /// The nodes that count bytes of backlogs in memory at the end, although nothing waits.
    pub leaks: Vec<String>,
    /// When each node was asked for its `unseen_losses` at the end, and their number.
    pub shown_losses: BTreeMap<HostId, (Millis, u64)>,
    /// The nodes whose unknown losses each node shows then.
    pub shown_unknown: BTreeMap<HostId, Vec<String>>,
}

/// The phase after the faults in which answers are timed, and its network.
#[derive(Clone, Debug)]
pub struct Calm {
    pub time: Range<Millis>,
    /// The properties of the worst link.
    pub round_trip: Millis,
    pub loss: f64,
    pub bits_per_second: Option<u64>,
    /// The most links between two nodes.
    pub hops: u64,
}

/// A device's attempt to connect, and the connection if it has opened.
#[derive(Clone, Debug)]
pub struct Connection {
    pub device: DeviceId,
    pub node: HostId,
    pub asked: Millis,
    /// When CONNACK arrived, and its Session Present.
    pub opened: Option<(Millis, bool)>,
    /// When the SUBACK for a new session arrived.
    pub subscribed: Option<Millis>,
    pub ended: Option<(Millis, End)>,
}

/// How a connection has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum End {
    /// The device has sent DISCONNECT.
    Goodbye,
    /// The device has closed it without DISCONNECT.
    Vanished,
    /// The node has closed it, or has stopped answering.
    Lost,
}

/// A publish.
#[derive(Clone, Debug)]
pub struct Message {
    pub from: DeviceId,
    pub kind: Kind,
    pub qos: QoS,
    pub is_bulky: bool,
    pub expiry_secs: Option<u32>,
    /// When and on which connections it was sent.
    pub sent: Vec<(Millis, ConnectionId)>,
    /// When PUBACK or PUBREC arrived without an error.
    pub acknowledged: Option<Millis>,
    /// When any answer arrived. With QoS 0, when it was sent.
    pub answered: Option<Millis>,
    /// When and on which connections devices have got it.
    pub delivered: Vec<(Millis, ConnectionId)>,
}

/// The purpose of a message, from which its topic follows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Kind {
    /// For one device.
    Direct(DeviceId),
    /// For all devices.
    Broadcast,
    /// For any of the sleeping devices, which share a subscription.
    Job,
    /// The retained reading of its publisher.
    Reading,
    /// The retained announcement that this connection is open.
    Online(ConnectionId),
    /// For the filter that its publisher subscribes to and unsubscribes from, with whether it is subscribed.
    Probe(bool),
    /// For one device, after so many seconds.
    Delayed(DeviceId, u64),
    /// For a sink, which publishes it for [`ROW_READER`].
    Row,
    /// For the group whose only worker has a clean session.
    Task,
    /// For the printer of its publisher's site.
    Local,
    /// From behind a box, for the queue and for [`ROW_READER`].
    Up,
    /// For one device behind a box.
    Down(DeviceId),
    /// For the queue with flawed workers. They all fail on a bad one, until the scenario settles.
    Order { is_bad: bool },
    /// For the readers of the `[[history]]`.
    Record,
    /// For all devices that the access rules allow to read it.
    Secret,
    /// For the device on the other side of the bridge.
    Out,
}

/// A fault as it has happened.
#[derive(Clone, Debug)]
pub struct Incident {
    /// The number of the operator's step.
    pub step: u64,
    pub fault: Fault,
    pub node: HostId,
    /// From the fault until it was mended. For a node that was away, until it was ready again.
    pub time: Range<Millis>,
    /// The other members at that time.
    pub others: Vec<HostId>,
    /// When the node's process ended.
    pub ended: Option<Millis>,
    /// Whether the node has a data directory.
    pub has_disk: bool,
    /// Whether the node has said `session_copies` 2 just before, or has had all the time to make a replica.
    pub had_replica: bool,
    /// Whether other nodes reach each other only through this one, and it fails them.
    pub is_relay: bool,
}

/// Displays a time.
pub struct Seconds(pub Millis);

impl fmt::Display for Seconds {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{:03}", self.0 / 1000, self.0 % 1000)
    }
}

impl fmt::Display for Incident {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Incident { step, fault, node, time, .. } = self;
        write!(f, "step {step}: {} to {} n{node} {fault:?}", Seconds(time.start), Seconds(time.end))?;
        let disk = if self.has_disk { "" } else { ", no data directory" };
        let relay = if self.is_relay { ", a relay" } else { "" };
        write!(f, "{disk}{relay}{}", if self.had_replica { "" } else { ", session_copies 1" })
    }
}

impl History {
    pub fn has(&self, feature: Feature) -> bool {
        self.features.contains(&feature)
    }

    pub fn devices_with(&self, habit: Habit) -> Vec<DeviceId> {
        (0..self.devices.len()).filter(|it| self.devices[*it] == habit).collect()
    }

    /// Returns the QoS of a device's birth, and that of its will.
    pub fn announcement_qos(&self, device: DeviceId) -> (QoS, QoS) {
        use QoS::*;
        let all = [
            (AtLeastOnce, ExactlyOnce),
            (AtMostOnce, AtLeastOnce),
            (AtLeastOnce, AtLeastOnce),
            (AtLeastOnce, AtMostOnce),
        ];
        all[if self.has(Feature::Libraries) { device % all.len() } else { 0 }]
    }

    pub fn client_id(&self, device: DeviceId) -> String {
        if self.devices[device] == Habit::Twin { "printer".to_owned() } else { format!("d{device}") }
    }

    /// Returns whether a report names the session in the cluster through which a device gets its messages.
    pub fn is_receiver(&self, device: DeviceId, receiver: &str) -> bool {
        match self.devices[device] {
            Habit::Boxed => edge_name(receiver) == Some(box_of(device).1.as_str()),
            Habit::Bridged => receiver.starts_with("$bridge/") && edge_name(receiver).is_none(),
            _ => receiver == self.client_id(device),
        }
    }

    /// Returns the payload of a message. No other one has the same.
    pub fn payload(&self, id: MessageId) -> String {
        let (message, mut random) = (&self.messages[id], Random::of(id as u64, 5));
        let noise = (0..BULK_BYTES).map(|_| char::from(b'?' + random.below(64) as u8));
        match message.kind {
            Kind::Online(connection) => format!("online {connection}"),
            _ if message.is_bulky => format!("{id}:{}", noise.collect::<String>()),
            _ => id.to_string(),
        }
    }

    /// Returns whether a device has a subscription of its own for this kind of message, from its first connection on.
    pub fn is_for(&self, kind: Kind, device: DeviceId) -> bool {
        match (self.devices[device], kind) {
            (Habit::Worker | Habit::QueueWorker | Habit::Flawed(_) | Habit::Twin | Habit::Absent, _)
            | (_, Kind::Online(_) | Kind::Local) => false,
            (Habit::Reader(_), kind) => kind == Kind::Record,
            (Habit::Boxed, kind) => kind == Kind::Down(device),
            (Habit::Bridged, kind) => kind == Kind::Out,
            (_, Kind::Secret) => !DENIED.contains(&device),
            (Habit::Forgotten, _) | (_, Kind::Broadcast) => true,
            (_, Kind::Direct(to) | Kind::Delayed(to, _)) => to == device,
            (_, kind) => matches!(kind, Kind::Row | Kind::Up) && device == ROW_READER,
        }
    }

    /// Returns whether a message was acknowledged, and has to reach a device's persistent session before later ones of its kind.
    pub fn is_awaited_in_order(&self, message: &Message, device: DeviceId) -> bool {
        let habit = self.devices[device];
        let may_end =
            message.expiry_secs.is_some() || self.has(Feature::LatestOnly) && LATEST_ONLY.contains(&device);
        [Kind::Direct(device), Kind::Broadcast].contains(&message.kind)
            && message.acknowledged.is_some()
            && !may_end
            && habit.lasts()
            && !habit.is_guest()
    }

    /// Returns the times at which a device has got a message.
    pub fn arrivals(&self, message: &Message, device: DeviceId) -> Vec<Millis> {
        let own = message.delivered.iter().filter(|(_, on)| self.connections[*on].device == device);
        own.map(|(at, _)| *at).collect()
    }

    /// Returns the site of a node.
    pub fn site_of(&self, node: HostId) -> usize {
        self.layout.map_or(0, |layout| layout.site_of(node))
    }

    /// Returns the connections of a device that have opened, oldest first.
    pub fn connections_of(&self, device: DeviceId) -> impl Iterator<Item = (ConnectionId, &Connection)> {
        self.connections.iter().enumerate().filter(move |(_, it)| it.device == device && it.opened.is_some())
    }

    /// Describes a connection.
    pub fn connection(&self, id: ConnectionId) -> String {
        let Connection { device, node, asked, opened, ended, .. } = &self.connections[id];
        let session = match opened {
            None => "not opened",
            Some((_, false)) => "new session",
            Some((_, true)) => "session present",
        };
        let end = ended.map_or("open".to_owned(), |(at, end)| format!("{end:?} at {}", Seconds(at)));
        format!("connection {id} of d{device} to n{node} at {} ({session}, {end})", Seconds(*asked))
    }

    /// Describes a message, with its deliveries to one device.
    pub fn message(&self, id: MessageId, to: DeviceId) -> String {
        let Message { from, kind, qos, expiry_secs, sent, acknowledged, delivered, .. } = &self.messages[id];
        let places = |all: &[(Millis, ConnectionId)], device| {
            let own = all.iter().filter(|(_, on)| self.connections[*on].device == device);
            own.map(|(at, on)| format!("{} n{}", Seconds(*at), self.connections[*on].node))
                .collect::<Vec<_>>()
                .join(", ")
        };
        let acknowledged = acknowledged.map_or("never".to_owned(), |at| Seconds(at).to_string());
        let expiry = expiry_secs.map_or(String::new(), |secs| format!(", expires after {secs} s"));
        format!(
            "message {id} ({kind:?}, QoS {}{expiry}) of d{from}: sent [{}], acknowledged {acknowledged}, at d{to} [{}]",
            *qos as u8,
            places(sent, *from),
            places(delivered, to)
        )
    }
}
