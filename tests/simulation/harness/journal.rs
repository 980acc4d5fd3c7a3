//! Reads the nodes' logs under the target `rumormq::custody`: the names of publishes, the exits by which messages leave
//! their places, and the states that state machines reach. It also keeps what any module logs about a client.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::fmt;

use tracing::field::{Field, Visit};
use tracing::{Event, Level, Metadata, Subscriber};
use tracing_subscriber::Layer;
use tracing_subscriber::layer::Context;

use crate::harness::history::Seconds;
use crate::harness::world::{self, HostId, Millis};

const TARGET: &str = "rumormq::custody";

/// The origin of a publish, and its number there.
pub type Name = (u64, u64);

#[derive(Clone, Debug, Default)]
pub struct Journal {
    /// When messages have got names, by the CRC-32 of their payloads.
    names: BTreeMap<u32, Vec<(Millis, Name)>>,
    /// The machine of each origin.
    pub origins: BTreeMap<u64, HostId>,
    pub exits: Vec<Exit>,
    /// How often each state was reached, by `machine/state`.
    pub states: BTreeMap<String, u64>,
    pub notes: Vec<Note>,
}

/// A line that a node has logged about a client.
#[derive(Clone, Debug)]
pub struct Note {
    pub at: Millis,
    pub node: HostId,
    pub client: String,
    pub text: String,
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
        OPEN.with_borrow(Option::clone).expect("the journal has begun")
    }

    /// Like [`Journal::so_far`], and records nothing more.
    pub fn end() -> Journal {
        OPEN.take().expect("the journal has begun")
    }

    /// Returns the last lines that the running node has logged about clients. A panic calls this, so it never panics.
    pub fn last_notes(count: usize) -> String {
        let node = world::running().map(|(node, _)| node);
        let notes =
            OPEN.with(|open| Some(open.try_borrow().ok()?.as_ref()?.notes.clone())).unwrap_or_default();
        let own = Vec::from_iter(notes.iter().filter(|it| Some(it.node) == node));
        let last = own[own.len().saturating_sub(count)..].iter();
        last.map(|it| format!("  {} n{}: {}: {}\n", Seconds(it.at), it.node, it.client, it.text)).collect()
    }

    /// Returns when the message with this payload has got which names. It gets one each time it is published.
    pub fn names_of(&self, payload: &str) -> &[(Millis, Name)] {
        self.names.get(&crc32fast::hash(payload.as_bytes())).map_or(&[], Vec::as_slice)
    }

    pub fn losses(&self) -> impl Iterator<Item = &Exit> {
        self.exits.iter().filter(|it| it.is_loss())
    }

    /// Returns the losses, and the notices of unknown ones that still stand.
    pub fn reports(&self) -> impl Iterator<Item = &Exit> {
        self.exits.iter().filter(|it| it.is_loss() || it.exit == "unknown")
    }

    fn record(&mut self, (node, at): (HostId, Millis), Fields(mut fields): Fields) {
        if let Some(client) = fields.remove("client") {
            let message = fields.remove("message").unwrap_or_default();
            let details = fields.iter().map(|(name, value)| format!(" {name}={value}"));
            return self.notes.push(Note { at, node, client, text: message + &String::from_iter(details) });
        }
        let mut take = |name| fields.remove(name).unwrap_or_default();
        let (machine, publish, exit) = (take("machine"), take("publish"), take("exit"));
        let withdrawn = take("withdrawn");
        if !withdrawn.is_empty() {
            self.exits
                .iter_mut()
                .filter(|it| it.notice == withdrawn)
                .for_each(|it| it.exit = "withdrawn".to_owned());
        } else if !machine.is_empty() {
            *self.states.entry(format!("{machine}/{}", take("state"))).or_default() += 1;
        } else if !publish.is_empty() {
            let names = self.names.entry(take("crc32").parse().expect("a checksum")).or_default();
            names.extend(names_in(&publish).map(|name| (at, name)));
            self.origins.extend(names_in(&publish).map(|(origin, _)| (origin, node)));
        } else if !exit.is_empty() {
            let (reason, kind, receiver) = (take("reason"), take("kind"), take("receiver"));
            let messages = take("messages").parse().expect("a count");
            let publishes = names_in(&take("publishes")).collect();
            let is_certain = take("certain") == "true";
            self.exits.push(Exit {
                at,
                node,
                exit,
                reason,
                is_certain,
                kind,
                receiver,
                messages,
                publishes,
                notice: take("notice"),
            });
        }
    }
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

/// Returns the names in a text such as `9f3a:1-5 9f3a:8`.
fn names_in(text: &str) -> impl Iterator<Item = Name> {
    text.split_whitespace().flat_map(|range| {
        let (origin, numbers) = range.split_once(':').expect("an origin and numbers");
        let origin = u64::from_str_radix(origin, 16).expect("an origin");
        let (first, last) = numbers.split_once('-').unwrap_or((numbers, numbers));
        let [first, last] = [first, last].map(|number| number.parse::<u64>().expect("a number"));
        (first..=last).map(move |number| (origin, number))
    })
}

/// Writes the events that it gets into the open journal. It fails any history in which a sweep finds work.
pub struct Recorder;

impl Recorder {
    /// Returns whether the journal has the events of this place in the code.
    pub fn wants(place: &Metadata<'_>) -> bool {
        place.target() == TARGET || *place.level() <= Level::DEBUG && place.fields().field("client").is_some()
    }
}

impl<S: Subscriber> Layer<S> for Recorder {
    fn on_event(&self, event: &Event<'_>, _: Context<'_, S>) {
        let mut fields = Fields::default();
        event.record(&mut fields);
        if fields.0.get("machine").is_some_and(|machine| machine == "sweep") {
            let ((node, at), part) = (world::running().unwrap_or_default(), &fields.0["state"]);
            panic!("{} n{node}: a sweep has found work for the {part}, so a wake-up is missing", Seconds(at));
        }
        OPEN.with_borrow_mut(|journal| {
            if let Some((journal, place)) = journal.as_mut().zip(world::running()) {
                journal.record(place, fields);
            }
        });
    }
}

#[derive(Default)]
struct Fields(BTreeMap<&'static str, String>);

impl Visit for Fields {
    fn record_str(&mut self, field: &Field, value: &str) {
        self.0.insert(field.name(), value.to_owned());
    }

    fn record_debug(&mut self, field: &Field, value: &dyn fmt::Debug) {
        self.0.insert(field.name(), format!("{value:?}"));
    }
}
