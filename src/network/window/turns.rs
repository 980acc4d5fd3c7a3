//! Counts the unanswered bytes of all links, and decides which link writes next. The module does no I/O.

use std::collections::{BTreeMap, VecDeque};
use std::time::{Duration, Instant};

use strum::{IntoStaticStr, VariantArray};

use super::gathering::GatheringTime;
use super::size::{FULL_WRITE_BYTES_MIN, PACKET_PAYLOAD_BYTES, WINDOW_BYTES_MAX, WindowSize};
use crate::link_state::FAST;

const PIECE_BYTES_MAX: usize = 56 * PACKET_PAYLOAD_BYTES;
/// The bytes of the headers of a write and of its acknowledgement.
const WRITE_OVERHEAD_BYTES: usize = 150;
/// A shorter write needs no ping, whose answer would cost nearly as much. It counts for one round trip.
const PINGED_WRITE_BYTES_MIN: usize = 512;
/// The bytes of a handshake, or of the repeated SYNs of a dial that gets no answer, and the round trips that either takes.
const DIAL_BYTES: usize = PACKET_PAYLOAD_BYTES;
const DIAL_ROUND_TRIPS: u32 = 4;
/// The least bytes that a link with prompt answers may have in flight outside the window.
const PROMPT_LINK_BYTES_MIN: usize = 8 << 10;
/// An answer is overdue after this time plus four round trips.
const ANSWER_OVERDUE_AFTER: Duration = Duration::from_secs(1);
/// A class that has nothing in flight goes first after two round trips, so each class keeps a least share. Background waits
/// for this time more.
const BACKGROUND_EXTRA_WAIT: Duration = Duration::from_secs(1);

/// The kinds of traffic, in the order in which they get room.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "snake_case")]
pub enum SendClass {
    /// Routes, claims, the questions of a CONNECT, and dials to nodes that seem to be there.
    Control,
    /// The publishes of `urgent` topics.
    Urgent,
    /// All other forwarded publishes.
    Messages,
    /// Replicas, sessions that move, and requests between nodes.
    Replicas,
    /// Long transfers of retained messages, and all other dials.
    Background,
}

impl SendClass {
    /// All classes, in their order.
    pub const ALL: [Self; Self::VARIANTS.len()] = *Self::VARIANTS.as_array().unwrap();

    /// Returns the class's name in metrics.
    pub fn label(self) -> &'static str {
        self.into()
    }
}

/// The traffic that waits on one link.
#[derive(Clone, Copy, Debug, Default)]
pub struct SendDemand {
    /// Whether bytes wait, for each of [`SendClass::ALL`].
    pub classes: [bool; SendClass::ALL.len()],
    /// The link's round trip without queues.
    pub shortest: Duration,
    /// Whether that round trip may include a queue. The window then keeps its least size, so that the queue can drain.
    pub is_shortest_doubtful: bool,
    /// The queue that probes show, if the network was full lately.
    pub queueing: Option<Duration>,
}

/// The permission for one write.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SendGrant {
    /// The class whose turn it is.
    pub class: SendClass,
    /// The most bytes of that class.
    pub bytes: usize,
    /// Whether the link has carried a piece of the largest size so quickly that it needs no window.
    pub is_proven_fast: bool,
}

/// A write that is more than an answer.
#[derive(Clone, Copy, Debug)]
pub struct SentPiece {
    /// The class for which it counts.
    pub class: SendClass,
    /// Its length.
    pub bytes: usize,
    /// Whether it ends with a ping.
    pub has_ping: bool,
}

/// The window, and the links that share it. `handle_*` takes input, `poll_*` gives output.
#[derive(Debug)]
pub(super) struct SendWindow {
    pub size: WindowSize,
    /// The time for which each class has had traffic that waited on any link.
    pub waited: [Duration; SendClass::ALL.len()],
    updated: Instant,
    gathering: GatheringTime,
    /// The last write of each class.
    served: [Instant; SendClass::ALL.len()],
    links: BTreeMap<u64, WindowLink>,
}

#[derive(Debug, Default)]
struct WindowLink {
    shortest: Duration,
    /// Since when each class waits. While messages are gathered, that is the end of the gathering.
    waiting: [Option<Instant>; SendClass::ALL.len()],
    gathers_until: Option<Instant>,
    /// Whether probes have measured the network, and have seen no queue lately.
    is_without_queue: bool,
    flights: VecDeque<Flight>,
    /// The bytes that the link may have in flight outside the window. It is 0 unless the last answer was prompt.
    prompt_bytes: usize,
    /// Whether an answer is overdue. The link then gets no room, and takes none from the others.
    is_overdue: bool,
    /// Whether the link has a grant, and has not asked again. Its socket may hold it up, so no other link waits for it.
    is_writing: bool,
}

#[derive(Debug)]
struct Flight {
    piece: SentPiece,
    written: Instant,
    /// When the answer is overdue, or when a piece without a ping counts as arrived.
    ends: Instant,
}

impl WindowLink {
    fn bytes(&self, counts: impl Fn(SendClass) -> bool) -> usize {
        let pieces = self.flights.iter().map(|it| it.piece).filter(|it| counts(it.class));
        pieces.map(|it| it.bytes + WRITE_OVERHEAD_BYTES).sum()
    }

    fn demands(&self) -> impl Iterator<Item = (SendClass, Instant)> {
        let all =
            SendClass::ALL.into_iter().zip(self.waiting).filter(|_| !self.is_overdue && !self.is_writing);
        all.filter_map(|(class, since)| Some((class, since?)))
    }
}

impl SendWindow {
    pub fn new(now: Instant) -> SendWindow {
        SendWindow {
            size: WindowSize::new(now),
            waited: Default::default(),
            gathering: GatheringTime::default(),
            updated: now,
            served: [now; SendClass::ALL.len()],
            links: BTreeMap::new(),
        }
    }

    /// Lets time pass. Call this before any other method.
    pub fn handle_time(&mut self, now: Instant) {
        let passed = now.saturating_duration_since(self.updated);
        self.updated += passed;
        for (at, waited) in self.waited.iter_mut().enumerate() {
            if self.links.values().any(|link| !link.is_overdue && link.waiting[at].is_some()) {
                *waited += passed;
            }
        }
        for link in self.links.values_mut() {
            if link.flights.iter().any(|it| it.piece.has_ping && it.ends <= now) {
                link.flights.clear();
                link.prompt_bytes = 0;
                if !std::mem::replace(&mut link.is_overdue, true) {
                    self.size.handle_miss();
                }
            }
            link.flights.retain(|it| now < it.ends);
        }
        if self.used(|_| true) == 0 {
            self.size.handle_idle(now);
        }
    }

    /// Handles the traffic that waits on a link, and returns the link's grant if its turn has come.
    pub fn poll_grant(&mut self, id: u64, demand: SendDemand, now: Instant) -> Option<SendGrant> {
        if demand.is_shortest_doubtful {
            self.size.handle_doubt();
        }
        if let Some(queueing) = demand.queueing {
            self.gathering.handle_queue(queueing, now);
        }
        let link = self.links.entry(id).or_default();
        (link.shortest, link.is_writing) = (demand.shortest, false);
        link.is_without_queue = demand.queueing.is_none() && !demand.is_shortest_doubtful;
        for (since, waits) in link.waiting.iter_mut().zip(demand.classes) {
            *since = waits.then(|| since.unwrap_or(now));
        }
        if let Some(since) = &mut link.waiting[SendClass::Messages as usize] {
            *since = link.gathers_until.map_or(*since, |until| until.max(*since));
        }
        let prompt_bytes = link.prompt_bytes;
        let (_, class) = self.turn_outside(id).or_else(|| self.turn(now)).filter(|(next, _)| *next == id)?;
        let link = self.links.get_mut(&id)?;
        let since = link.waiting[class as usize].take()?;
        link.is_writing = true;
        let has_turn = self.used(|_| true) < self.size.bytes || now >= self.starves_at(id, class, since);
        let room = if has_turn { self.size.bytes } else { 0 };
        let packets = (room.max(prompt_bytes) / 2 / PACKET_PAYLOAD_BYTES).max(1);
        let bytes = (packets * PACKET_PAYLOAD_BYTES).min(PIECE_BYTES_MAX);
        Some(SendGrant { class, bytes, is_proven_fast: prompt_bytes > 2 * PIECE_BYTES_MAX })
    }

    /// Returns whether a write of this length has to end with a ping.
    pub fn needs_ping(&self, bytes: usize, is_question: bool) -> bool {
        // A window that is in use needs one measurement in each round trip.
        let is_measuring = self.links.values().flat_map(|it| &it.flights).any(|it| it.piece.has_ping);
        let is_in_use = 2 * (self.used(|_| true) + bytes) > self.size.bytes;
        bytes >= PINGED_WRITE_BYTES_MIN
            || (is_question || self.size.is_congested) && is_in_use && !is_measuring
    }

    /// Handles a write that is more than an answer.
    pub fn handle_written(&mut self, id: u64, piece: SentPiece, now: Instant) {
        let link = self.links.entry(id).or_default();
        let round_trip = link.shortest + self.size.queueing;
        let ends = now + if piece.has_ping { overdue_after(round_trip) } else { round_trip };
        link.flights.push_back(Flight { piece, written: now, ends });
        if link.prompt_bytes == 0 {
            if piece.class == SendClass::Messages && piece.bytes < FULL_WRITE_BYTES_MIN {
                link.gathers_until = Some(now + self.gathering.at(now));
            }
            self.served[piece.class as usize] = now;
            self.size.handle_use(self.used(|_| true));
        }
    }

    /// Handles the start of a dial by the sender `id`. No ping confirms a handshake, so it counts for its usual round trips.
    pub fn handle_dial(&mut self, id: u64, class: SendClass, now: Instant) {
        let link = self.links.entry(id).or_default();
        let piece = SentPiece { class, bytes: DIAL_BYTES, has_ping: false };
        link.flights.push_back(Flight { piece, written: now, ends: now + DIAL_ROUND_TRIPS * link.shortest });
        self.served[class as usize] = now;
    }

    /// Handles the answer to a ping that has left at `asked`. It confirms all writes up to that ping.
    pub fn handle_answer(&mut self, id: u64, asked: Instant, took: Duration, now: Instant) {
        let used = self.used(|_| true);
        let Some(link) = self.links.get_mut(&id) else { return };
        // The times in pings are rounded down.
        let (asked, in_flight) = (asked + Duration::from_micros(10), link.bytes(|_| true));
        link.flights.retain(|it| it.written > asked);
        // The link advances, so later answers are not overdue, even if their pings wait in its socket.
        let overdue = now + overdue_after(link.shortest + self.size.queueing);
        link.flights.iter_mut().filter(|it| it.piece.has_ping).for_each(|it| it.ends = overdue);
        // An overdue answer has waited for retransmissions, or for the end of an outage (Karn's algorithm).
        let was_overdue = std::mem::take(&mut link.is_overdue);
        debug_assert!(
            link.is_writing || link.demands().count() == link.waiting.iter().flatten().count(),
            "the send window keeps a link that answers out of the line"
        );
        let is_held =
            link.is_without_queue && link.prompt_bytes == 0 && link.waiting.iter().any(Option::is_some);
        if is_held && self.size.handle_answer_without_queue(asked, link.shortest, now) || was_overdue {
            return;
        }
        if now <= asked + FAST {
            link.prompt_bytes =
                (2 * in_flight).max(link.prompt_bytes).clamp(PROMPT_LINK_BYTES_MIN, WINDOW_BYTES_MAX);
        } else {
            link.prompt_bytes = 0;
            self.size.handle_use(used);
            self.size.handle_answer(asked, took, link.shortest, now);
        }
    }

    /// Frees the room of a link that has ended, or needs no window any more.
    pub fn handle_link_gone(&mut self, id: u64) {
        self.links.remove(&id);
    }

    /// Returns the links that have to poll: those with room, or else the first in line, which watches the timeout.
    pub fn poll_links_to_wake(&self, now: Instant) -> impl Iterator<Item = u64> {
        let first = || self.demands().min_by_key(|(_, class, since)| (*class, *since)).map(|(id, ..)| id);
        let outside = self.links.keys().filter_map(|id| Some(self.turn_outside(*id)?.0));
        outside.chain(self.turn(now).map(|(id, _)| id).or_else(first))
    }

    /// Returns when room may become free without an answer.
    pub fn poll_timeout(&self, now: Instant) -> Option<Instant> {
        let ends = self.links.values().flat_map(|link| &link.flights).map(|it| it.ends);
        let waits = self.demands().flat_map(|(id, class, since)| [since, self.starves_at(id, class, since)]);
        ends.chain(waits).filter(|at| now < *at).min()
    }

    /// Returns the turn of a link that answers promptly. Such a link waits for no other.
    fn turn_outside(&self, id: u64) -> Option<(u64, SendClass)> {
        let link = self.links.get(&id).filter(|link| link.bytes(|_| true) < link.prompt_bytes)?;
        Some((id, link.demands().min_by_key(|(class, since)| (*since, *class))?.0))
    }

    /// Returns the link and the class that may write now, within the window.
    fn turn(&self, now: Instant) -> Option<(u64, SendClass)> {
        let used = SendClass::ALL.map(|class| self.used(|it| it == class));
        let (size, all, background) =
            (self.size.bytes, used.iter().sum::<usize>(), used[SendClass::Background as usize]);
        let is_starving =
            |id, class, since| used[class as usize] == 0 && now >= self.starves_at(id, class, since);
        let has_room = |id, class| match class {
            SendClass::Background => all < size,
            // Background cannot take the room of other classes. While answers are in time, a first piece for each peer needs
            // none, nor does a first piece of control or of urgent messages.
            _ => {
                let is_first = self.links[&id].flights.is_empty()
                    || class <= SendClass::Urgent && used[class as usize] == 0;
                all - background + background.min(size / 2) < size || !self.size.is_congested && is_first
            }
        };
        let due = self.demands().filter(|(.., since)| *since <= now);
        let turns = due.map(|(id, class, since)| (!is_starving(id, class, since), class, since, id));
        let turns = turns.filter(|(is_served, class, _, id)| !is_served || has_room(*id, *class));
        turns.min().map(|(_, class, _, id)| (id, class))
    }

    fn starves_at(&self, id: u64, class: SendClass, since: Instant) -> Instant {
        let round_trip = FAST.max(self.links[&id].shortest + self.size.queueing);
        let extra = if class == SendClass::Background { BACKGROUND_EXTRA_WAIT } else { Duration::ZERO };
        since.max(self.served[class as usize]) + 2 * round_trip + extra
    }

    /// Returns the waiting classes of the links within the window.
    pub fn demands(&self) -> impl Iterator<Item = (u64, SendClass, Instant)> {
        let slow = self.links.iter().filter(|(_, link)| link.prompt_bytes == 0);
        slow.flat_map(|(id, link)| link.demands().map(|(class, since)| (*id, class, since)))
    }

    fn used(&self, counts: impl Fn(SendClass) -> bool) -> usize {
        let slow = self.links.values().filter(|link| link.prompt_bytes == 0 && !link.is_overdue);
        slow.map(|link| link.bytes(&counts)).sum()
    }
}

fn overdue_after(round_trip: Duration) -> Duration {
    ANSWER_OVERDUE_AFTER + 4 * round_trip
}
