//! A device: a client, mostly with a persistent session, which publishes now and then, announces itself with a retained
//! message, and has a will that takes the announcement back. The first device watches the wills of all.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use rumormq::codec::Packet;
use rumormq::codec::packet::{
    Ack, Disconnect, PacketId, Properties, PropertySet, ProtocolVersion, Publish, QoS, ReasonCode,
    Unsubscribe,
};
use support::packets::Frame;
use support::random::Random;
use tokio::time::{Instant, sleep, sleep_until};

use crate::harness::boxes::{FROM_BOXES, QUEUE, box_of};
use crate::harness::features::Feature;
use crate::harness::history::{self, ConnectionId, DeviceId, End, History, Kind, Message, MessageId};
use crate::harness::journal::Journal;
use crate::harness::mqtt::{self, Connection, KEEP_ALIVE_SECS, Login, ack};
use crate::harness::nodes::FAR_BROKER;
use crate::harness::scenario::HABITS;
use crate::harness::world::{self, HostId, Millis};
use crate::scenarios::histories::{EARLIEST, GAP};

/// The time between the end of a connection and the next attempt.
const RECONNECT: Millis = 300;
/// The first and the longest such time of a [library](Feature::Libraries).
const LIBRARY_RECONNECT: (Millis, Millis) = (1_000, 16_000);
/// The time that a slow device takes for a message.
const SLOW: Millis = 250;
/// The shortest and the longest time between the publishes of a burst.
const BURST_PAUSE: (Millis, Millis) = (10, 100);
/// The most publishes that wait for their acknowledgement.
const UNFINISHED_MAX: usize = 10;
/// The time that the worker with a clean session takes for a task.
const TASK: Millis = 2_500;
/// The most bulky messages of a history.
const BULKY_MAX: usize = 250;
/// The bits a second from which a named network gets the whole load. On a thinner one, devices publish that much less.
const FULL_LOAD_RATE: u64 = 400_000;

/// The group of the sleeping devices, and that of the worker with a clean session.
pub const WORKERS: &str = "$share/workers/jobs";
pub const CREW: &str = "$share/crew/tasks";
/// The group of the queue with flawed workers.
pub const ORDERS: &str = "$share/$queued/orders";
/// The most bad jobs of a history.
const BAD_MAX: usize = 3;
/// The device that gets what the sink writes, and what boxes send up.
pub const ROW_READER: DeviceId = 1;

/// The device with a clean session that watches the announcements of all.
const DISPLAY: DeviceId = 10;

/// How a device uses the cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Habit {
    /// It stays on its node for as long as it can.
    Steady,
    /// It is steady, and takes some time for each message.
    Slow,
    /// It connects to another node every half minute or so.
    Moving,
    /// It is mostly away.
    Sleeping,
    /// It is steady, and its session ends with its connection.
    Transient,
    /// It subscribes to `#`, and is away while the others work.
    Forgotten,
    /// It is the only member of [`CREW`], is slow, and restarts with a clean session.
    Worker,
    /// It stays in its site and is mostly away. A device in another site has the same client identifier.
    Twin,
    /// It is steady, on a box of its own, and only uses the topics of the grant.
    Boxed,
    /// It is the only worker of the queue, has a clean session, and is mostly away.
    QueueWorker,
    /// It is a worker of [`ORDERS`]. A job counts as delivered only if it acknowledges it.
    Flawed(Flaw),
    /// It reads the `[[history]]` from its oldest record, with QoS 1.
    Reader(Reader),
    /// It is steady, on the other side of the bridge.
    Bridged,
    /// The device never connects.
    Absent,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reader {
    /// It subscribes on the first node before the first record, and stays for as long as it can.
    Steady,
    /// It subscribes when there are some records, and connects to any node every ten seconds or so.
    Moving,
    /// It subscribes when all faults are over, so it gets only the records that have survived them.
    Late,
}

/// A reader of each kind.
pub const READERS: [Habit; 3] =
    [Habit::Reader(Reader::Steady), Habit::Reader(Reader::Moving), Habit::Reader(Reader::Late)];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Flaw {
    /// It ends its connection on a bad job and on some good ones. Its session is persistent.
    Crashing,
    /// It takes some time for each job, and refuses a bad one.
    Slow,
    /// It hangs on a bad job and on some good ones.
    Stuck,
}

/// A worker with each flaw.
pub const FLAWED: [Habit; 3] =
    [Habit::Flawed(Flaw::Crashing), Habit::Flawed(Flaw::Slow), Habit::Flawed(Flaw::Stuck)];

impl Habit {
    /// Returns whether the device has no will, and publishes nothing at the cluster.
    pub fn is_guest(self) -> bool {
        matches!(
            self,
            Habit::Forgotten
                | Habit::Worker
                | Habit::Twin
                | Habit::Boxed
                | Habit::QueueWorker
                | Habit::Flawed(_)
                | Habit::Reader(_)
                | Habit::Bridged
                | Habit::Absent
        )
    }

    /// Returns whether the device is on another broker, which has a session in the cluster.
    pub fn is_remote(self) -> bool {
        matches!(self, Habit::Boxed | Habit::Bridged)
    }

    /// Returns whether the device's session and connection end only by its choice, or by a fault of the operator. Twins take one
    /// session from each other, a slow or flawed worker does not keep its connection, and the faults of boxes are no incidents.
    pub fn keeps_connection(self) -> bool {
        !matches!(self, Habit::Twin | Habit::Worker | Habit::Flawed(_) | Habit::Absent) && !self.is_remote()
    }

    /// Returns whether the session outlives its connection.
    pub fn lasts(self) -> bool {
        !matches!(
            self,
            Habit::Transient | Habit::Worker | Habit::QueueWorker | Habit::Flawed(Flaw::Slow | Flaw::Stuck)
        )
    }
}

/// The part of a scenario, which tells devices what to do.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Stage {
    /// They connect and subscribe.
    #[default]
    Gathering,
    /// They follow their habits.
    Working,
    /// They all connect and stay, and publish nothing new.
    Settling,
    /// They publish again, and those that move or sleep connect every few seconds. No fault begins or ends.
    Calm,
    /// They settle again, and test their last change of a subscription.
    Probing,
}

/// The state that the devices and the operator share.
#[derive(Default)]
pub struct Plant {
    pub history: History,
    pub stage: Stage,
    /// The nodes that devices try.
    pub nodes: Vec<HostId>,
    /// The sites that are cut off, once for each fault.
    pub cut_sites: Vec<usize>,
    /// The nodes that get too little of their processors.
    pub starved: BTreeSet<HostId>,
    /// Whether a device has seen a duplicate, a gap, a wrong order or a new session since the operator has last looked.
    pub is_suspect: bool,
    /// The newest message that each device has got, by its publisher, kind and QoS.
    pub newest: BTreeMap<(DeviceId, DeviceId, Kind, QoS), MessageId>,
    /// The number of bulky messages.
    pub bulky: usize,
    /// The nodes that have acknowledged a publish since the operator has emptied this.
    pub busy: BTreeSet<HostId>,
}

pub struct Device {
    id: DeviceId,
    habit: Habit,
    plant: Arc<Mutex<Plant>>,
    random: Random,
    /// The current connection, or the last one.
    connection: ConnectionId,
    /// The attempts and connections that were lost since the last CONNACK. Only a library counts them.
    losses: u32,
    last_packet: u16,
    /// Its publishes that are not complete, oldest first. There is no message after PUBREC.
    unfinished: Vec<(PacketId, Option<MessageId>)>,
    /// The QoS 2 publishes that it has got, and that are not released.
    unreleased: BTreeSet<PacketId>,
    is_subscribed: bool,
    /// Whether it wants the messages of its optional filter, and whether the node has confirmed that.
    option: (bool, bool),
    has_probed: bool,
}

fn now() -> Millis {
    world::running().expect("a device runs on a machine").1
}

/// Returns whether a device lacks a message that was published before this one in the same way, and no report explains that.
/// `before` is the last such message that the device has got.
fn has_passed_another(history: &History, id: MessageId, before: Option<MessageId>, device: DeviceId) -> bool {
    let line = |it: &Message| (it.from, it.kind, it.qos);
    let between = (before.map_or(0, |it| it + 1)..id)
        .filter(|it| line(&history.messages[*it]) == line(&history.messages[id]));
    let mut awaited = between.filter(|it| history.is_awaited_in_order(&history.messages[*it], device));
    awaited.any(|it| !Journal::with(|journal| journal.is_reported(&history.payload(it))))
}

impl Device {
    pub fn new(id: DeviceId, plant: Arc<Mutex<Plant>>, seed: u64) -> Device {
        let habit = plant.lock().history.devices[id];
        Device {
            id,
            habit,
            plant,
            random: Random::of(seed, 100 + id as u64),
            connection: 0,
            losses: 0,
            last_packet: 0,
            unfinished: Vec::new(),
            unreleased: BTreeSet::new(),
            is_subscribed: false,
            option: (false, true),
            has_probed: false,
        }
    }

    pub async fn live(mut self) {
        if self.habit == Habit::Reader(Reader::Moving) {
            sleep(Duration::from_millis(self.between(8_000, 16_000))).await;
        }
        while self.habit == Habit::Reader(Reader::Late) && self.stage() < Stage::Settling {
            sleep(Duration::from_secs(1)).await;
        }
        loop {
            let end = self.visit().await.unwrap_or(End::Lost);
            self.record(|connection| _ = connection.ended.get_or_insert((now(), end)));
            let back = match self.habit {
                _ if end == End::Lost => now(),
                Habit::Sleeping | Habit::QueueWorker => now() + self.between(20_000, 150_000),
                Habit::Worker | Habit::Twin => now() + self.between(1_000, 30_000),
                Habit::Forgotten => Millis::MAX,
                _ => now(),
            };
            let mut pause = RECONNECT;
            if end == End::Lost && self.plant.lock().history.has(Feature::Libraries) {
                pause = (LIBRARY_RECONNECT.0 << self.losses.min(8)).min(LIBRARY_RECONNECT.1);
                self.losses += 1;
            }
            sleep(Duration::from_millis(pause)).await;
            while now() < back && self.stage() == Stage::Working {
                sleep(Duration::from_secs(1)).await;
            }
            // Twins would take the session from each other for ever.
            if self.habit == Habit::Twin && self.stage() > Stage::Working {
                return;
            }
        }
    }

    /// Connects to any node, and works until the connection ends.
    async fn visit(&mut self) -> io::Result<End> {
        let node = {
            let mut plant = self.plant.lock();
            let (history, mut nodes) = (&plant.history, plant.nodes.clone());
            if let Some(layout) =
                history.layout.filter(|_| self.habit == Habit::Twin || history.has(Feature::ThinLines))
            {
                nodes.retain(|node| layout.site_of(*node) == self.id % layout.sites);
            }
            let last =
                history.connections.get(self.connection).map(|it| it.node).filter(|it| nodes.contains(it));
            let node = match self.habit {
                Habit::Boxed => box_of(self.id).0,
                Habit::Bridged => FAR_BROKER,
                Habit::Reader(Reader::Steady) if !self.is_subscribed => nodes[0],
                _ if let Some(last) = last.filter(|_| self.losses == 1) => last,
                _ => *self.random.one_of(&nodes),
            };
            self.connection = plant.history.connections.len();
            let asked = now();
            let connection = history::Connection {
                device: self.id,
                node,
                asked,
                opened: None,
                subscribed: None,
                ended: None,
            };
            plant.history.connections.push(connection);
            plant.history.arrivals_on.push(Vec::new());
            node
        };
        let (id, status) = (self.plant.lock().history.client_id(self.id), format!("status/{}", self.id));
        let offline = format!("offline {}", self.connection);
        let login = Login {
            id: &id,
            version: self.version(),
            lasts: self.habit.lasts(),
            will: (!self.habit.is_guest()).then_some((&status, &offline, None)),
        };
        // In the calm phase, the checker decides what is too late.
        let notice = self.plant.lock().history.notice;
        let patience = notice * if self.stage() == Stage::Calm { 20 } else { 2 };
        let (_, will_qos) = self.plant.lock().history.announcement_qos(self.id);
        let (mut connection, is_present) = Connection::open_within(node, login, will_qos, patience).await?;
        self.losses = 0;
        self.record(|connection| connection.opened = Some((now(), is_present)));
        self.resume(&mut connection, is_present).await?;
        let end = self.work(&mut connection).await?;
        if self.habit == Habit::Worker {
            // It lags behind its socket, so it has not noticed if its node has closed that or has restarted.
            connection.send(Packet::PingReq).await?;
            let answered = Instant::now() + Duration::from_millis(50);
            while let Ok(frame) = tokio::time::timeout_at(answered, connection.receive()).await {
                frame?;
            }
        }
        if end == End::Goodbye {
            let disconnect = Disconnect { reason: ReasonCode::Success, properties: Properties::NONE };
            connection.send(Packet::Disconnect(disconnect)).await?;
            if self.habit == Habit::Worker {
                // Its group ends with this packet, and not with the socket.
                self.record(|connection| connection.ended = Some((now(), end)));
            }
            // A socket that is closed with unread bytes is reset, and the node might not read the DISCONNECT.
            let closed = async { while connection.receive().await.is_ok() {} };
            let _ = tokio::time::timeout(Duration::from_secs(1), closed).await;
        }
        Ok(end)
    }

    /// Repeats what the last connection has left unfinished, and announces the device.
    async fn resume(&mut self, connection: &mut Connection, is_present: bool) -> io::Result<()> {
        if !is_present {
            self.plant.lock().is_suspect |= self.is_subscribed && self.habit.lasts();
            self.plant.lock().history.last_values.retain(|(device, _), _| *device != self.id);
            (self.unfinished, self.unreleased) = Default::default();
            (self.is_subscribed, self.option.1) = (false, false);
        }
        if !self.is_subscribed {
            let inbox = format!("inbox/{}", self.id);
            let mut filters = match self.habit {
                Habit::Forgotten => vec!["#"],
                Habit::Worker => vec![CREW],
                Habit::Twin => vec!["local/print"],
                Habit::Boxed => vec!["down"],
                Habit::Bridged => vec!["out"],
                Habit::QueueWorker => vec![QUEUE],
                Habit::Flawed(_) => vec!["$queue/orders"],
                Habit::Reader(_) => vec![EARLIEST],
                _ => vec![&*inbox, "all"],
            };
            let reads_rows = self.id == ROW_READER && self.plant.lock().history.has(Feature::Sink);
            filters.extend(reads_rows.then_some("written"));
            let reads_boxes = self.id == ROW_READER && self.plant.lock().history.has(Feature::Edges);
            filters.extend(reads_boxes.then_some(FROM_BOXES));
            let reads_secrets = !self.habit.is_guest() && self.plant.lock().history.has(Feature::AccessRules);
            filters.extend(reads_secrets.then_some("secret"));
            filters.extend([0, DISPLAY].contains(&self.id).then_some("status/+"));
            filters.extend((self.habit == Habit::Sleeping).then_some(WORKERS));
            let qos =
                if matches!(self.habit, Habit::Reader(_)) { QoS::AtLeastOnce } else { QoS::ExactlyOnce };
            connection.send(mqtt::subscribe(&filters, qos, PacketId::MIN)).await?;
        }
        if !self.option.1 && !self.habit.is_guest() {
            self.send_option(connection).await?;
        }
        for (packet_id, message) in self.unfinished.clone() {
            match message {
                Some(message) => self.send(connection, message, packet_id).await?,
                None => connection.send(Packet::PubRel(ack(packet_id))).await?,
            }
        }
        if self.habit.is_guest() {
            return Ok(());
        }
        let (qos, _) = self.plant.lock().history.announcement_qos(self.id);
        self.publish(connection, Kind::Online(self.connection), qos).await
    }

    async fn work(&mut self, connection: &mut Connection) -> io::Result<End> {
        let keep_alive = Duration::from_secs(KEEP_ALIVE_SECS.into());
        let is_restless = self.plant.lock().history.has(Feature::RealMachines);
        let leaves = match self.habit {
            Habit::Moving if is_restless => now() + self.between(1_000, 8_000),
            Habit::Steady | Habit::Slow | Habit::Transient | Habit::Boxed | Habit::Flawed(_) => Millis::MAX,
            Habit::Reader(Reader::Steady | Reader::Late) | Habit::Bridged | Habit::Absent => Millis::MAX,
            Habit::Reader(Reader::Moving) => now() + self.between(3_000, 15_000),
            Habit::Forgotten => now() + 1_000,
            Habit::Moving | Habit::Worker => now() + self.between(5_000, 50_000),
            Habit::Sleeping | Habit::Twin | Habit::QueueWorker => now() + self.between(2_000, 15_000),
        };
        let (mut next, mut heard, mut pinged) = (Instant::now(), Instant::now(), Instant::now());
        loop {
            tokio::select! {
                biased;
                () = sleep_until(next) => {}
                frame = connection.receive() => {
                    heard = Instant::now();
                    self.handle(connection, &frame?).await?;
                    continue;
                }
            }
            let (shortest, longest) = if self.has_burst() { BURST_PAUSE } else { (50, 3_000) };
            next = Instant::now() + Duration::from_millis(self.between(shortest, longest));
            if heard.elapsed() > keep_alive * 3 / 2 {
                return Ok(End::Lost);
            }
            if pinged.elapsed() >= keep_alive / 2 {
                pinged = Instant::now();
                connection.send(Packet::PingReq).await?;
            }
            match self.stage() {
                Stage::Working if now() >= leaves => {
                    return Ok(*self.random.one_of(&[End::Goodbye, End::Vanished]));
                }
                Stage::Working | Stage::Calm if self.spares_network() => {}
                Stage::Calm
                    if matches!(self.habit, Habit::Moving | Habit::Sleeping)
                        && self.unfinished.is_empty()
                        && self.random.below(8) == 0 =>
                {
                    return Ok(End::Goodbye);
                }
                Stage::Working | Stage::Calm if self.habit == Habit::Boxed => {
                    self.publish(connection, Kind::Up, QoS::AtLeastOnce).await?
                }
                _ if self.habit.is_guest() => {}
                Stage::Working if self.has_burst() && self.unfinished.len() < UNFINISHED_MAX => {
                    let moving = self.plant.lock().history.devices_with(Habit::Moving);
                    let kind = Kind::Direct(*self.random.one_of(&[&moving[..], &[0]].concat()));
                    self.publish(connection, kind, QoS::ExactlyOnce).await?
                }
                Stage::Working | Stage::Calm if self.unfinished.len() < UNFINISHED_MAX => {
                    self.act(connection).await?
                }
                Stage::Probing if self.option.1 && !self.has_probed => {
                    self.has_probed = true;
                    self.publish(connection, Kind::Probe(self.option.0), QoS::AtLeastOnce).await?;
                }
                _ => {}
            }
        }
    }

    /// Returns whether the device publishes fast now. Real machines are starved while they have work.
    fn has_burst(&self) -> bool {
        self.habit == Habit::Steady && !self.plant.lock().starved.is_empty()
    }

    /// Returns whether to leave out a publish, so that a thin network can carry the load.
    fn spares_network(&mut self) -> bool {
        let rate = Feature::network(&self.plant.lock().history.features).and_then(|it| it.bits_per_second);
        rate.is_some_and(|rate| self.random.number() % FULL_LOAD_RATE >= rate)
    }

    async fn act(&mut self, connection: &mut Connection) -> io::Result<()> {
        let (devices, has_sleepers) =
            (HABITS.len(), self.plant.lock().history.devices.contains(&Habit::Sleeping));
        let features = self.plant.lock().history.features.clone();
        let has = |feature| features.contains(&feature);
        let kind = match self.random.below(20) {
            0 if self.option.1 => {
                self.option = (!self.option.0, false);
                return self.send_option(connection).await;
            }
            0 | 1 => Kind::Reading,
            2 => Kind::Broadcast,
            3 if has_sleepers => Kind::Job,
            4..=6 if has(Feature::Delayed) && self.version() == ProtocolVersion::V500 => {
                Kind::Delayed(self.random.below(devices), self.between(5, 60))
            }
            7 | 8 if has(Feature::Sink) => Kind::Row,
            9 | 10 if has(Feature::CleanWorker) => Kind::Task,
            11 if has(Feature::Twins) => Kind::Local,
            12..=14 if has(Feature::Edges) => {
                let boxed = self.plant.lock().history.devices_with(Habit::Boxed);
                let kind = Kind::Down(*self.random.one_of(&boxed));
                return self.publish(connection, kind, QoS::AtLeastOnce).await;
            }
            15..=17 if has(Feature::FlawedWorkers) => {
                let is_bad = |it: &&Message| it.kind == Kind::Order { is_bad: true };
                let bad = self.plant.lock().history.messages.iter().filter(is_bad).count();
                Kind::Order { is_bad: bad < BAD_MAX && self.random.below(5) == 0 }
            }
            18 if has(Feature::AccessRules) => Kind::Secret,
            19 if has(Feature::Bridge) => return self.publish(connection, Kind::Out, QoS::AtLeastOnce).await,
            _ if has(Feature::Histories) && self.random.below(4) > 0 => Kind::Record,
            _ => Kind::Direct(self.random.below(devices)),
        };
        if has(Feature::Unacknowledged) && matches!(kind, Kind::Direct(_)) && self.random.below(3) == 0 {
            return self.publish(connection, kind, QoS::AtMostOnce).await;
        }
        let qos = *self.random.one_of(&[QoS::AtLeastOnce, QoS::ExactlyOnce]);
        self.publish(connection, kind, qos).await
    }

    /// Subscribes to the optional filter, or unsubscribes.
    async fn send_option(&mut self, connection: &mut Connection) -> io::Result<()> {
        let (filter, packet_id) = (format!("option/{}", self.id), PacketId::MAX);
        let packet = match self.option.0 {
            true => mqtt::subscribe(&[&filter], QoS::AtLeastOnce, packet_id),
            false => Packet::Unsubscribe(Unsubscribe {
                packet_id,
                filters: vec![&filter],
                properties: Properties::NONE,
            }),
        };
        connection.send(packet).await
    }

    async fn publish(&mut self, connection: &mut Connection, kind: Kind, qos: QoS) -> io::Result<()> {
        let may_expire = matches!(kind, Kind::Direct(_)) && self.version() == ProtocolVersion::V500;
        let expires =
            may_expire && self.plant.lock().history.has(Feature::Expiry) && self.random.below(3) == 0;
        let expiry_secs = expires.then(|| self.between(2, 60) as u32);
        let message = {
            let Plant { history, cut_sites, bulky, .. } = &mut *self.plant.lock();
            let is_bulky = matches!(kind, Kind::Direct(_))
                && history.has(Feature::ThinLines)
                && cut_sites.contains(&history.site_of(history.connections[self.connection].node))
                && *bulky < BULKY_MAX;
            *bulky += usize::from(is_bulky);
            let messages = &mut history.messages;
            messages.push(Message {
                from: self.id,
                kind,
                qos,
                is_bulky,
                expiry_secs,
                sent: Vec::new(),
                acknowledged: None,
                answered: (qos == QoS::AtMostOnce).then(now),
                delivered: Vec::new(),
            });
            messages.len() - 1
        };
        // The lowest and the highest identifier are those of subscriptions.
        self.last_packet = (self.last_packet + 1) % 60_000;
        let packet_id = PacketId::MIN.saturating_add(1 + self.last_packet);
        self.unfinished.extend((qos != QoS::AtMostOnce).then_some((packet_id, Some(message))));
        self.send(connection, message, packet_id).await
    }

    async fn send(
        &mut self,
        connection: &mut Connection,
        id: MessageId,
        packet_id: PacketId,
    ) -> io::Result<()> {
        let (kind, qos, dup, message_expiry_interval_secs) = {
            let message = &mut self.plant.lock().history.messages[id];
            message.sent.push((now(), self.connection));
            (message.kind, message.qos, message.sent.len() > 1, message.expiry_secs)
        };
        let topic = match kind {
            Kind::Direct(to) => format!("inbox/{to}"),
            Kind::Broadcast => "all".to_owned(),
            Kind::Job => "jobs".to_owned(),
            Kind::Probe(_) => format!("option/{}", self.id),
            Kind::Reading => format!("reading/{}", self.id),
            Kind::Online(_) => format!("status/{}", self.id),
            Kind::Delayed(to, secs) => format!("$delayed/{secs}/inbox/{to}"),
            Kind::Order { .. } => "orders".to_owned(),
            Kind::Record => format!("farm/{}", self.id),
            Kind::Row => "rows".to_owned(),
            Kind::Task => "tasks".to_owned(),
            Kind::Local => "local/print".to_owned(),
            Kind::Up => "up".to_owned(),
            Kind::Secret => "secret".to_owned(),
            Kind::Out => "out".to_owned(),
            Kind::Down(to) => format!("edges/{}/down", box_of(to).1),
        };
        let (payload, retain) =
            (self.plant.lock().history.payload(id), matches!(kind, Kind::Reading | Kind::Online(_)));
        let properties = PropertySet { message_expiry_interval_secs, ..PropertySet::EMPTY }.into();
        connection
            .send(Packet::Publish(Publish {
                dup,
                retain,
                properties,
                ..mqtt::publish(&topic, &payload, qos, packet_id)
            }))
            .await
    }

    async fn handle(&mut self, connection: &mut Connection, frame: &Frame) -> io::Result<()> {
        let answer = match frame.packet() {
            Packet::Publish(publish) => {
                let Some(packet_id) = publish.packet_id else {
                    self.take(&publish);
                    return Ok(());
                };
                if let Habit::Flawed(flaw) = self.habit
                    && self.stage() == Stage::Working
                    && self.refuses(flaw, &publish).await?
                {
                    let reason = ReasonCode::UnspecifiedError;
                    return connection.send(Packet::PubAck(Ack { reason, ..ack(packet_id) })).await;
                }
                if publish.qos == QoS::AtLeastOnce || self.unreleased.insert(packet_id) {
                    self.take(&publish);
                }
                if self.habit == Habit::Slow {
                    sleep(Duration::from_millis(SLOW)).await;
                }
                if self.habit == Habit::Worker && self.stage() == Stage::Working {
                    sleep(Duration::from_millis(TASK)).await;
                }
                (if publish.qos == QoS::AtLeastOnce { Packet::PubAck } else { Packet::PubRec })(ack(
                    packet_id,
                ))
            }
            Packet::PubRel(released) => {
                self.unreleased.remove(&released.packet_id);
                Packet::PubComp(ack(released.packet_id))
            }
            Packet::PubRec(answer) if !answer.reason.is_error() => {
                self.note_answer(answer.packet_id, true);
                Packet::PubRel(ack(answer.packet_id))
            }
            Packet::PubAck(answer) | Packet::PubRec(answer) | Packet::PubComp(answer) => {
                self.note_answer(answer.packet_id, !answer.reason.is_error());
                self.unfinished.retain(|(id, _)| *id != answer.packet_id);
                return Ok(());
            }
            Packet::SubAck(answer) | Packet::UnsubAck(answer) => {
                assert!(!answer.reasons.iter().any(|reason| reason.is_error()), "{answer:?}");
                if answer.packet_id == PacketId::MIN {
                    self.is_subscribed = true;
                    self.record(|connection| connection.subscribed = Some(now()));
                } else {
                    self.option.1 = true;
                    self.plant.lock().history.option_changes.insert(self.id, now());
                }
                return Ok(());
            }
            Packet::Disconnect(_) => return Err(io::ErrorKind::ConnectionAborted.into()),
            _ => return Ok(()),
        };
        connection.send(answer).await
    }

    /// Works on a job. Returns whether the device refuses it, or an error if the connection ends.
    async fn refuses(&mut self, flaw: Flaw, publish: &Publish<'_>) -> io::Result<bool> {
        let id: MessageId = String::from_utf8_lossy(publish.payload).parse().expect("a message");
        let is_bad = self.plant.lock().history.messages[id].kind == Kind::Order { is_bad: true };
        if flaw == Flaw::Slow {
            sleep(Duration::from_millis(SLOW)).await;
        } else if is_bad || self.random.below(8) == 0 {
            sleep(Duration::from_secs(if flaw == Flaw::Stuck { 5 } else { 0 })).await;
            return Err(io::ErrorKind::ConnectionAborted.into());
        }
        Ok(is_bad)
    }

    /// Notes a message that the device's application gets.
    fn take(&self, publish: &Publish<'_>) {
        let payload = std::str::from_utf8(publish.payload).expect("all payloads are text");
        let Plant { history, is_suspect, newest, .. } = &mut *self.plant.lock();
        if let Some(topic) = publish.topic.as_ref().filter(|it| it.as_str().starts_with("status/")) {
            history.last_values.insert((self.id, topic.as_str().to_owned()), payload.to_owned());
        }
        match payload.split_once(' ') {
            _ if publish.topic.as_ref().is_some_and(|topic| topic.as_str() == GAP) => {
                history.gaps.push((now(), self.connection, payload.contains("possible")))
            }
            _ if publish.retain => {}
            None => {
                let id = payload.split_once(':').map_or(payload, |(id, _)| id);
                let id: MessageId = id.parse().expect("a message");
                let Message { from, kind, qos, ref delivered, .. } = history.messages[id];
                let before = newest.get(&(self.id, from, kind, qos)).copied();
                let is_again = before == Some(id) || kind == Kind::Job && !delivered.is_empty();
                *is_suspect |= before > Some(id) || is_again && qos != QoS::AtLeastOnce;
                *is_suspect |= has_passed_another(history, id, before, self.id);
                newest.insert((self.id, from, kind, qos), before.map_or(id, |it| it.max(id)));
                history.messages[id].delivered.push((now(), self.connection));
                history.arrivals_on[self.connection].push((now(), id));
                if matches!(self.habit, Habit::Reader(_)) {
                    history.records.entry(self.id).or_default().push(id);
                }
            }
            Some(("offline", of)) if self.id == 0 => {
                let of = of.parse().expect("a connection");
                *is_suspect |= history.wills.iter().any(|(_, earlier)| *earlier == of);
                history.wills.push((now(), of))
            }
            Some(_) => {}
        }
    }

    fn note_answer(&mut self, packet_id: PacketId, is_accepted: bool) {
        let unfinished = self.unfinished.iter_mut().find(|(id, _)| *id == packet_id);
        if let Some(message) = unfinished.and_then(|(_, message)| message.take()) {
            let Plant { history, busy, .. } = &mut *self.plant.lock();
            history.messages[message].answered = Some(now());
            history.messages[message].acknowledged = is_accepted.then(now);
            busy.extend(is_accepted.then_some(history.connections[self.connection].node));
        }
    }

    fn record(&self, change: impl FnOnce(&mut history::Connection)) {
        change(&mut self.plant.lock().history.connections[self.connection]);
    }

    fn version(&self) -> ProtocolVersion {
        if self.id % 3 == 2 && self.habit != Habit::Flawed(Flaw::Slow) {
            ProtocolVersion::V311
        } else {
            ProtocolVersion::V500
        }
    }

    fn stage(&self) -> Stage {
        self.plant.lock().stage
    }

    fn between(&mut self, from: Millis, to: Millis) -> Millis {
        from + self.random.number() % (to - from)
    }
}
