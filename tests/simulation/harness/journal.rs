//! Keeps the [events](rumormq_machine::event) of all nodes, each with its node and its time.

use std::any::Any;
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use rumormq_custody::event::{NodeEvent, RetainedEvent, SessionChange, SessionEvent};
use rumormq_gossip::Stamp;
use rumormq_machine::clock;
use rumormq_machine::event::{Event, PartEvent};
use rumormq_mqtt::message::PublishId;
use rumormq_storage::backlog::{BacklogRemovalReason, MessageEvent, MessageWay, NamedReceiver, Obsolescence};

use crate::harness::history::Seconds;
use crate::harness::world::{self, HostId, Millis};

/// The origin of a publish, and its number there.
pub type Name = (u64, u64);

#[derive(Clone, Debug, Default)]
pub struct Journal {
    /// When messages have got names, by the CRC-32 of their payloads.
    names: BTreeMap<u32, Vec<(Millis, Name)>>,
    /// The machine of each origin.
    pub origins: BTreeMap<u64, HostId>,
    /// The origin that has last given out each number on each machine.
    last_origins: BTreeMap<(HostId, u64), u64>,
    /// The sessions that have taken each publish, and the ways on which it has come.
    pub takings: BTreeMap<Name, Vec<Noted<(NamedReceiver, MessageWay)>>>,
    /// The copies of each publish that have entered streams.
    pub forwards: BTreeMap<Name, Vec<Forward>>,
    /// The times at which backlogs have dropped each publish as obsolete.
    pub obsolete: BTreeMap<Name, Vec<Noted<Obsolescence>>>,
    pub exits: Vec<Exit>,
    /// The publishes that a report of a loss names.
    lost: BTreeSet<Name>,
    /// The changes of the sessions, by client identifier.
    pub sessions: BTreeMap<Box<str>, Vec<Noted<SessionChange>>>,
    pub decisions: Vec<Noted<NodeEvent>>,
    /// When the readers on each node have gone on without the records of another one, by that node's name.
    pub read_without: BTreeMap<(HostId, String), Vec<Millis>>,
    /// When and where each topic was last retained by a publish.
    pub last_retained: BTreeMap<Box<str>, (Millis, HostId)>,
    /// Whether a stamp has fallen or a session was revived, since the operator has last looked.
    pub is_suspect: bool,
    /// The highest stamp that each process has shown for a topic. A process is its machine and the time of its start.
    stamps: BTreeMap<(HostId, Millis, Box<str>), Stamp>,
    /// The retained messages that a process has shown after later ones, with the stamps of these.
    pub fallen_stamps: Vec<Noted<(RetainedEvent, Stamp)>>,
    /// The cluster's time of each process at its start, plus all moves, in microseconds.
    clocks: BTreeMap<(HostId, Millis), i64>,
    /// The milliseconds by which the cluster's time of a process is ahead of the world's, from each change on.
    pub leads: Vec<Noted<i64>>,
    /// How often each state machine has reached each state.
    pub states: BTreeMap<(&'static str, &'static str), u64>,
}

/// An event with its time and its node.
#[derive(Clone, Debug)]
pub struct Noted<E> {
    pub at: Millis,
    pub node: HostId,
    pub event: E,
}

/// The copy of a message in the stream to a node.
#[derive(Clone, Debug)]
pub struct Forward {
    pub at: Millis,
    pub node: HostId,
    pub to: String,
    /// When the destination has released it, to its origin or to an heir.
    pub released: Option<Millis>,
}

/// Messages that have left their place on a node.
#[derive(Clone, Debug, Default)]
pub struct Exit {
    pub at: Millis,
    pub node: HostId,
    /// `receipt`, `end`, `loss`, `unknown`, or `withdrawn` for an unknown loss whose notice is void.
    pub exit: String,
    pub reason: String,
    /// Whether a loss is reported as more than possible.
    pub is_certain: bool,
    /// The kind of the receiver, such as `client`, `group`, `sink` or `node`.
    pub kind: String,
    pub receiver: String,
    pub messages: u64,
    pub publishes: Vec<Name>,
    /// The key of the notice of an unknown loss.
    pub notice: String,
}

thread_local! {
    static OPEN: RefCell<Option<Journal>> = const { RefCell::new(None) };
}

impl Journal {
    /// Begins to record the nodes of this thread.
    pub fn begin() {
        OPEN.set(Some(Journal::default()));
    }

    /// Returns what was recorded since [`Journal::begin`].
    pub fn so_far() -> Journal {
        Journal::with(|journal| journal.clone())
    }

    /// Like [`Journal::so_far`], without a copy. No node may run meanwhile.
    pub fn with<T>(call: impl FnOnce(&mut Journal) -> T) -> T {
        OPEN.with_borrow_mut(|journal| call(journal.as_mut().expect("the journal has begun")))
    }

    /// Like [`Journal::so_far`], and records nothing more.
    pub fn end() -> Journal {
        OPEN.take().expect("the journal has begun")
    }

    /// Returns the last changes of sessions and decisions on the running node. A panic calls this, so it never panics.
    pub fn last_events(count: usize) -> String {
        let journal = OPEN.with(|open| open.try_borrow().ok()?.clone()).unwrap_or_default();
        let changes = journal.sessions.iter().flat_map(|(client, all)| {
            all.iter().map(move |it| (it.at, it.node, format!("{client}: {:?}", it.event)))
        });
        let decisions = journal.decisions.iter().map(|it| (it.at, it.node, format!("{:?}", it.event)));
        let running = world::running().map(|(node, _)| node);
        let mut own = Vec::from_iter(changes.chain(decisions).filter(|(_, node, _)| Some(*node) == running));
        own.sort_by_key(|(at, ..)| *at);
        let last = own[own.len().saturating_sub(count)..].iter();
        last.map(|(at, node, text)| format!("  {} n{node}: {text}\n", Seconds(*at))).collect()
    }

    /// Returns when the message with this payload has got which names. It gets one each time it is published.
    pub fn names_of(&self, payload: &str) -> &[(Millis, Name)] {
        self.names.get(&crc32fast::hash(payload.as_bytes())).map_or(&[], Vec::as_slice)
    }

    /// Returns whether the loss of the message with this payload is reported, for any receiver.
    pub fn is_reported(&self, payload: &str) -> bool {
        self.names_of(payload).iter().any(|(_, name)| self.lost.contains(name))
    }

    /// Returns whether a session has arrived on a node, and its former owner has still to let it go.
    pub fn has_open_move(&self) -> bool {
        use SessionChange::{Arrived, Departed};
        self.sessions.values().any(|changes| {
            let last = changes.iter().rfind(|it| matches!(it.event, Arrived { .. } | Departed { .. }));
            last.is_some_and(|it| matches!(it.event, Arrived { .. }))
        })
    }

    pub fn losses(&self) -> impl Iterator<Item = &Exit> {
        self.exits.iter().filter(|it| it.is_loss())
    }

    /// Returns the losses, and the notices of unknown ones that still stand.
    pub fn reports(&self) -> impl Iterator<Item = &Exit> {
        self.exits.iter().filter(|it| it.is_loss() || it.exit == "unknown")
    }

    /// Records an event of the running process, which has begun at `started`. A missed wake-up or a broken protocol fails any
    /// history, also one without a journal.
    pub fn observe(started: Millis, event: &dyn Event) {
        let (Some((node, at)), event) = (world::running(), event as &dyn Any) else { return };
        match event.downcast_ref() {
            Some(PartEvent::MissedWakeup(part)) => {
                panic!(
                    "{} n{node}: a sweep has found work for the {part}, so a wake-up is missing",
                    Seconds(at)
                )
            }
            Some(PartEvent::PeerBrokeProtocol(error)) => {
                panic!("{} n{node}: a peer has broken the protocol: {error}", Seconds(at))
            }
            _ => {}
        }
        OPEN.with_borrow_mut(|journal| {
            journal.iter_mut().for_each(|it| it.record(Noted { at, node, event }, started))
        });
    }

    fn record(&mut self, Noted { at, node, event }: Noted<&dyn Any>, started: Millis) {
        if let Some(event) = event.downcast_ref::<MessageEvent>() {
            self.record_message(Noted { at, node, event });
        } else if let Some(SessionEvent { client, change }) = event.downcast_ref() {
            if matches!(change, SessionChange::Opened { .. }) {
                self.read_clock((node, started), at, 0);
            }
            self.is_suspect |= matches!(change, SessionChange::Revived { .. });
            self.sessions.entry(client.clone()).or_default().push(Noted { at, node, event: change.clone() });
        } else if let Some(NodeEvent::ReadWithout { node: other }) = event.downcast_ref() {
            self.read_without.entry((node, other.clone())).or_default().push(at);
        } else if let Some(decision) = event.downcast_ref::<NodeEvent>() {
            self.decisions.push(Noted { at, node, event: decision.clone() });
        } else if let Some(shown) = event.downcast_ref::<RetainedEvent>() {
            let highest = self.stamps.entry((node, started, shown.topic.clone())).or_default();
            self.fallen_stamps.extend((shown.stamp < *highest).then(|| Noted {
                at,
                node,
                event: (shown.clone(), *highest),
            }));
            self.is_suspect |= shown.stamp < *highest;
            *highest = shown.stamp.max(*highest);
            self.last_retained.extend(shown.is_own.then(|| (shown.topic.clone(), (at, node))));
        } else if let Some(PartEvent::Reached { machine, state }) = event.downcast_ref() {
            *self.states.entry((machine, state)).or_default() += 1;
        } else if let Some(PartEvent::ClockMoved(by_us)) = event.downcast_ref() {
            self.read_clock((node, started), at, *by_us);
        }
    }

    /// Reads the cluster's time of the running process. It has to follow the monotonic clock, but for the node's own moves.
    fn read_clock(&mut self, process @ (node, _): (HostId, Millis), at: Millis, moved_us: i64) {
        let at_start =
            clock::cluster_us() as i64 - clock::since(clock::process_base_instant()).as_micros() as i64;
        let known = self.clocks.insert(process, at_start);
        let jump_ms = known.map_or(0, |known| at_start - moved_us - known) / 1000;
        assert!(
            jump_ms == 0,
            "{} n{node}: the cluster's clock has jumped by {jump_ms} ms without a vote",
            Seconds(at)
        );
        if known.is_none() || moved_us != 0 {
            self.leads.push(Noted { at, node, event: clock::cluster_ms() as i64 - at as i64 });
        }
    }

    /// Returns the name of a publish in an event of this node, where the origin 0 stands for the node itself.
    fn name_on(&self, node: HostId, publish: PublishId) -> Name {
        let own = self.last_origins.get(&(node, publish.number)).filter(|_| publish.origin == 0);
        (own.copied().unwrap_or(publish.origin), publish.number)
    }

    fn record_message(&mut self, Noted { at, node, event }: Noted<&MessageEvent>) {
        let exit = |exit: &str, reason: &str, receiver: &NamedReceiver| Exit {
            at,
            node,
            exit: exit.to_owned(),
            reason: reason.to_owned(),
            kind: receiver.kind.to_owned(),
            receiver: receiver.name.clone(),
            ..Exit::default()
        };
        match event {
            MessageEvent::Named { publish, crc32, .. } => {
                self.names.entry(*crc32).or_default().push((at, name_of_publish(*publish)));
                self.origins.insert(publish.origin, node);
                self.last_origins.insert((node, publish.number), publish.origin);
            }
            MessageEvent::Added { publish, receiver, from } => {
                let event = (receiver.clone(), *from);
                self.takings.entry(name_of_publish(*publish)).or_default().push(Noted { at, node, event })
            }
            MessageEvent::Forwarded { publishes, to } => {
                for publish in publishes.names() {
                    let (name, forward) =
                        (self.name_on(node, publish), Forward { at, node, to: to.clone(), released: None });
                    self.forwards.entry(name).or_default().push(forward);
                }
            }
            MessageEvent::Released { publishes, to } => {
                for publish in publishes.names() {
                    let copies = self.forwards.get_mut(&self.name_on(node, publish)).into_iter().flatten();
                    copies.filter(|it| it.to == *to).for_each(|it| _ = it.released.get_or_insert(at));
                }
            }
            &MessageEvent::Obsolete { publish, why: event } => {
                let name = self.name_on(node, publish);
                self.obsolete.entry(name).or_default().push(Noted { at, node, event })
            }
            MessageEvent::Removed { publishes, .. } if publishes.count() == 0 => {}
            MessageEvent::Removed { why, receiver, publishes } => {
                self.lost.extend(publishes.names().take_while(|_| why.is_loss()).map(name_of_publish));
                self.exits.push(Exit {
                    is_certain: matches!(why, BacklogRemovalReason::Loss(_)),
                    messages: publishes.count(),
                    publishes: publishes.names().map(name_of_publish).collect(),
                    ..exit(why.labels().0, why.labels().1.unwrap_or_default(), receiver)
                })
            }
            MessageEvent::MayBeLost { why, receiver, notice } => {
                self.exits.push(Exit { notice: notice.clone(), ..exit("unknown", why.label(), receiver) })
            }
            MessageEvent::NoticeWithdrawn { notice } => self
                .exits
                .iter_mut()
                .filter(|it| it.notice == *notice)
                .for_each(|it| it.exit = "withdrawn".to_owned()),
        }
    }
}

pub fn name_of_publish(PublishId { origin, number }: PublishId) -> Name {
    (origin, number)
}

impl Exit {
    pub fn is_loss(&self) -> bool {
        self.exit == "loss"
    }
}

impl fmt::Display for Exit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Exit { at, node, exit, reason, kind, receiver, messages, .. } = self;
        write!(f, "{} n{node}: {exit} of {messages} for {kind} {receiver}", Seconds(*at))?;
        if reason.is_empty() { Ok(()) } else { write!(f, " ({reason})") }
    }
}
