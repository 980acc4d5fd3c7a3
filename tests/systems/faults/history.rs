//! The actions and observations of clients, and the faults of nodes. It is plain data with times of one monotonic
//! clock.

use std::fs::File;
use std::io::{self, BufRead, BufReader, BufWriter, Write};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use serde::{Deserialize, Serialize};

/// Microseconds since the recorder was created.
pub type Moment = u64;

/// The index of a node in [`History::nodes`]. It stays the same after a restart.
pub type Node = usize;

/// The index of a client in [`History::clients`]. It stays the same for all of its connections and sessions.
pub type ClientNumber = usize;

/// The number of a connection, which is unique in a history.
pub type Connection = u64;

/// The identity of a message. Each message has its own, which is in its payload.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct MessageId {
    /// The publisher.
    pub publisher: ClientNumber,
    /// The number of the message among all publishes of this client.
    pub counter: u64,
}

/// An event.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(tag = "event", rename_all = "snake_case")]
pub enum Event {
    Connected(Connected),
    NotConnected(NotConnected),
    Disconnected(Disconnected),
    Subscribed(Subscribed),
    Unsubscribed(Unsubscribed),
    Published(Published),
    Delivered(Delivered),
    RoutesShown(RoutesShown),
    Known(Known),
    Fault(Fault),
}

/// A CONNACK with success.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Connected {
    pub client: ClientNumber,
    pub connection: Connection,
    pub node: Node,
    /// Whether the client connected with a clean start.
    pub clean_start: bool,
    /// Whether the session outlives the connection.
    pub lasting: bool,
    pub session_present: bool,
    /// When CONNECT was sent.
    pub asked_at: Moment,
    /// When CONNACK arrived.
    pub at: Moment,
}

/// A CONNECT without a successful CONNACK. A session may have moved to the node even so.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct NotConnected {
    pub client: ClientNumber,
    pub node: Node,
    /// When CONNECT was sent.
    pub asked_at: Moment,
    /// When the client gave up.
    pub at: Moment,
    /// The reason code of the CONNACK, if there was one.
    pub reason: Option<u8>,
}

/// The end of a connection.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Disconnected {
    pub client: ClientNumber,
    pub connection: Connection,
    pub node: Node,
    pub why: Ending,
    pub at: Moment,
}

/// The side that ended a connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Ending {
    /// The client, with or without DISCONNECT.
    Client,
    /// The node, with a DISCONNECT with this reason code.
    Told(u8),
    /// The node or its machine, without DISCONNECT.
    Closed,
}

/// A SUBACK, for one filter.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Subscribed {
    pub client: ClientNumber,
    pub connection: Connection,
    pub node: Node,
    /// The filter, with `$share/NAME/` if it is shared.
    pub filter: String,
    /// The granted QoS.
    pub qos: u8,
    /// When SUBSCRIBE was sent.
    pub asked_at: Moment,
    /// When SUBACK arrived. `None` if the connection ended before, so that the result is unknown.
    pub at: Option<Moment>,
    /// Whether the SUBACK reported that a node may not have the route.
    pub unconfirmed: bool,
    /// Whether the protocol version has no way to report that.
    pub cannot_report: bool,
}

/// An UNSUBACK, for one filter.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Unsubscribed {
    pub client: ClientNumber,
    pub connection: Connection,
    pub filter: String,
    /// When UNSUBSCRIBE was sent.
    pub asked_at: Moment,
    /// When UNSUBACK arrived. `None` if the connection ended before, so that the result is unknown.
    pub at: Option<Moment>,
}

/// A publish, with its history on the publisher's side.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Published {
    pub id: MessageId,
    pub topic: String,
    pub qos: u8,
    pub retain: bool,
    /// When it was sent first, and each time that it was sent again with DUP.
    pub sent: Vec<Sent>,
    /// `None` for QoS 0, and if the result is unknown.
    pub acked: Option<Acked>,
}

/// A PUBLISH that was sent to a node.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Sent {
    pub connection: Connection,
    pub node: Node,
    pub at: Moment,
}

/// A PUBACK or PUBREC.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Acked {
    pub connection: Connection,
    pub node: Node,
    pub at: Moment,
    pub reason: u8,
}

/// A delivered message. Repetitions of a QoS 2 message do not count, because the protocol lets the client recognize
/// them.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Delivered {
    pub client: ClientNumber,
    pub connection: Connection,
    pub node: Node,
    /// `None` if the payload is not from the workload.
    pub id: Option<MessageId>,
    pub topic: String,
    pub qos: u8,
    pub dup: bool,
    /// Whether the message has the retain flag.
    pub retained: bool,
    pub at: Moment,
}

/// The changes in a node's routes since the last request. After a start of the node, all routes are new.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct RoutesShown {
    /// The node that was asked.
    pub node: Node,
    /// The filters, each with the subscriber's node.
    pub added: Vec<(String, Node)>,
    pub removed: Vec<(String, Node)>,
    /// When it was asked.
    pub asked_at: Moment,
    /// When the answer arrived.
    pub at: Moment,
}

/// A subscription that was watched until all nodes that answer had its route.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Known {
    pub filter: String,
    /// The node of the subscriber.
    pub node: Node,
    /// When SUBSCRIBE was sent.
    pub asked_at: Moment,
    /// When the last of the nodes showed the route.
    pub at: Moment,
}

/// Something done to nodes or to the network between them.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Fault {
    pub kind: FaultKind,
    /// The time before the fault began.
    pub from: Moment,
    /// The time after the fault had ended. `None` if it never did.
    pub until: Option<Moment>,
}

/// An action on a node.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
pub enum FaultKind {
    /// No packet passes from the first to the second node of each pair. A symmetric cut has both directions.
    Cut { pairs: Vec<(Node, Node)> },
    /// This share of the packets that arrive at the node from others is lost.
    Loss { node: Node, share: f64 },
    /// SIGSTOP, until SIGCONT.
    Pause { node: Node },
    /// `kill -9`, until it is ready again.
    Kill { node: Node, data_dir: bool },
    /// A clean stop, until it is ready again.
    Stop { node: Node, data_dir: bool },
    /// The node, which was killed at the same time, returns with an old state.
    Restore { node: Node },
    /// The wall clock is moved at once by this time, and back at the end, if there is one.
    ClockStep { node: Node, by_ms: i64 },
}

impl FaultKind {
    /// Returns a cut in which no node of `left` reaches one of `right`, in either direction.
    pub fn cut(left: &[Node], right: &[Node]) -> FaultKind {
        let pairs = left.iter().flat_map(|&l| right.iter().flat_map(move |&r| [(l, r), (r, l)]));
        FaultKind::Cut { pairs: pairs.collect() }
    }
}

/// All events in the order in which they were recorded.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct History {
    pub seed: u64,
    /// The names of the nodes.
    pub nodes: Vec<String>,
    /// The client identifiers.
    pub clients: Vec<String>,
    pub events: Vec<Event>,
}

/// The first line of a file.
#[derive(Serialize, Deserialize)]
struct Header {
    seed: u64,
    nodes: Vec<String>,
    clients: Vec<String>,
}

impl History {
    /// Returns the number of delivered messages.
    pub fn deliveries(&self) -> usize {
        self.events.iter().filter(|event| matches!(event, Event::Delivered(_))).count()
    }

    /// Writes a line of JSON for each event to a new file. Returns its path.
    pub fn save(&self) -> io::Result<PathBuf> {
        static SAVED: AtomicUsize = AtomicUsize::new(0);
        let number = SAVED.fetch_add(1, Ordering::Relaxed);
        let name = format!("history-{}-{}-{number}.jsonl", self.seed, std::process::id());
        let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
        let mut file = BufWriter::new(File::create(&path)?);
        let header = Header { seed: self.seed, nodes: self.nodes.clone(), clients: self.clients.clone() };
        writeln!(file, "{}", serde_json::to_string(&header)?)?;
        for event in &self.events {
            writeln!(file, "{}", serde_json::to_string(event)?)?;
        }
        file.flush()?;
        Ok(path)
    }

    /// Reads a file from [`History::save`].
    pub fn load(path: &Path) -> io::Result<History> {
        let mut lines = BufReader::new(File::open(path)?).lines();
        let first = lines.next().ok_or(io::ErrorKind::UnexpectedEof)??;
        let Header { seed, nodes, clients } = serde_json::from_str(&first)?;
        let events = lines.map(|line| Ok(serde_json::from_str(&line?)?)).collect::<io::Result<_>>()?;
        Ok(History { seed, nodes, clients, events })
    }
}

/// Records events. It is shared by all threads that have some.
#[derive(Debug)]
pub struct Recorder {
    began: Instant,
    history: Mutex<History>,
}

/// The index of a fault that has begun.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FaultNumber(usize);

impl Recorder {
    /// Creates an empty history. The index of a node in `nodes` identifies it.
    pub fn new(seed: u64, nodes: &[&str]) -> Arc<Recorder> {
        let nodes = nodes.iter().map(|name| (*name).to_owned()).collect();
        let history = History { seed, nodes, ..History::default() };
        Arc::new(Recorder { began: Instant::now(), history: Mutex::new(history) })
    }

    /// Returns the time on the history's clock.
    pub fn now(&self) -> Moment {
        self.moment(Instant::now())
    }

    /// Returns the moment of another time.
    pub fn moment(&self, time: Instant) -> Moment {
        let passed = time.saturating_duration_since(self.began);
        u64::try_from(passed.as_micros()).unwrap_or(Moment::MAX)
    }

    pub fn seed(&self) -> u64 {
        self.history().seed
    }

    /// Returns the names of the nodes.
    pub fn nodes(&self) -> Vec<String> {
        self.history().nodes.clone()
    }

    /// Returns a number for a client.
    pub fn client(&self, name: &str) -> ClientNumber {
        let mut history = self.history();
        history.clients.push(name.to_owned());
        history.clients.len() - 1
    }

    pub fn record(&self, event: Event) {
        self.history().events.push(event);
    }

    /// Records that a fault is about to begin.
    pub fn begins(&self, kind: FaultKind) -> FaultNumber {
        let from = self.now();
        let mut history = self.history();
        history.events.push(Event::Fault(Fault { kind, from, until: None }));
        FaultNumber(history.events.len() - 1)
    }

    /// Records that a fault has ended.
    pub fn ends(&self, fault: FaultNumber) {
        let now = self.now();
        match &mut self.history().events[fault.0] {
            Event::Fault(fault) => fault.until = Some(now),
            other => panic!("not a fault: {other:?}"),
        }
    }

    /// Returns the history so far.
    pub fn snapshot(&self) -> History {
        self.history().clone()
    }

    fn history(&self) -> MutexGuard<'_, History> {
        self.history.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Returns the time in microseconds.
pub fn micros(time: Duration) -> Moment {
    u64::try_from(time.as_micros()).unwrap_or(Moment::MAX)
}

#[test]
fn a_history_is_read_as_it_was_written() {
    let recorder = Recorder::new(7, &["n1@a", "n2@b"]);
    let client = recorder.client("c");
    let cut = recorder.begins(FaultKind::cut(&[0], &[1]));
    recorder.record(Event::Disconnected(Disconnected {
        client,
        connection: 1,
        node: 1,
        why: Ending::Told(0x8E),
        at: recorder.now(),
    }));
    recorder.record(Event::Published(Published {
        id: MessageId { publisher: client, counter: 3 },
        topic: "a/b".to_owned(),
        qos: 1,
        retain: false,
        sent: vec![Sent { connection: 1, node: 0, at: 5 }],
        acked: None,
    }));
    recorder.ends(cut);
    let history = recorder.snapshot();
    let path = history.save().expect("a writable target directory");
    assert_eq!(History::load(&path).expect("it was written"), history);
    std::fs::remove_file(path).expect("it was written");
}
