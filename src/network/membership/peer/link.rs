//! A link that is up, and the other peers that are reached through it.

use std::net::SocketAddr;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_gossip::{IncarnationId, NodeName};
use rumormq_machine::pki::revocation::CertificateId;
use rumormq_machine::socket::PacketCount;
use rumormq_wire::relay::RoutedHead;
use tokio::sync::Notify;

use super::Peer;
use crate::counters::{LinkCongestionDetector, SentByteCounters, TcpWireMeter};
use crate::hop::HopQueue;
use crate::link::LinkPingState;
use crate::link_state::{FAST, LinkLivenessProof, LinkTransport};
use crate::quic::QuicTimers;
use crate::window::SharedSendWindow;

/// A link counts as congested if pings queue for longer than this, and for this long after a read ends within a frame.
const LINK_CONGESTION_THRESHOLD: Duration = Duration::from_millis(600);
/// With this many unconfirmed messages or bytes, a link gains more from QUIC than the handshake costs on a slow
/// network.
const BUSY_LINK_MESSAGES_AND_BYTES: (usize, usize) = (12, 32 << 10);

/// A link that is up.
#[derive(Debug)]
pub(crate) struct Link {
    /// Distinguishes the links of a peer.
    pub id: u64,
    /// The incarnation at the other end.
    pub incarnation_id: IncarnationId,
    /// The address of the other end.
    pub remote: SocketAddr,
    /// The number that identifies the incarnation at the other end as the origin of publishes.
    pub origin: u64,
    /// The protocol version of the link.
    pub protocol: u16,
    /// The protocol under the link.
    pub transport: LinkTransport,
    /// The transport that the settings of its ends force, if any.
    pub forced: Option<LinkTransport>,
    /// The packets that were sent and lost.
    pub packets: PacketCount,
    /// The peer's certificate with TLS, and those that lead to its authority.
    pub certificates: Box<[CertificateId]>,
    /// The name of the node that opened the connection.
    pub dialled_by: NodeName,
    /// Wakes the writer.
    pub wake: Arc<Notify>,
    /// The window that limits its writes while it is slow. A WAN link does not use it.
    pub window: Arc<SharedSendWindow>,
    /// The timers of its QUIC connection.
    pub quic: Option<QuicTimers>,
    /// Counts the bytes of its TCP connection.
    pub wire: Arc<TcpWireMeter>,
    /// Ends both tasks of the link.
    pub closed: Notify,
    /// When the link came up. The times in pings are relative to it.
    pub started: Instant,
    /// The time that its handshake has taken.
    pub handshake: Duration,
    /// When the last answered ping was sent, and when its answer came.
    pub proof: Mutex<LinkLivenessProof>,
    /// The shortest round trip so far, in microseconds. `u64::MAX` if there was none.
    pub shortest_round_trip: AtomicU64,
    /// When something last arrived, in microseconds since the link came up.
    pub heard_micros: AtomicU64,
    /// When a read last ended in the middle of a frame, in microseconds since the link came up.
    pub partial_micros: AtomicU64,
    /// Whether the writer is in the middle of a long frame, which it sends in pieces.
    pub has_long_frame: AtomicBool,
    /// Whether the writer has bytes that wait for room in the window.
    pub has_unsent: AtomicBool,
    /// Whether the last read has ended in the middle of a frame.
    pub is_within_frame: AtomicBool,
    /// Whether the reader is in the middle of a background frame.
    pub awaits_background: AtomicBool,
    /// Decides when to ping, and whether the link is silent. No other lock is taken while this is held.
    pub pings: Mutex<LinkPingState>,
    /// Wakes the task that runs the timers of `pings`.
    pub wake_watch: Notify,
    /// The peers whose relayed path begins with this link.
    pub carried: RelayedPeers,
    /// The routed frames that wait for the writer. No other lock is taken while this is held.
    pub(crate) passing: Mutex<HopQueue>,
    /// The counters of the bytes that the node sends on all links.
    pub sent: SentByteCounters,
    /// The recent late answers to pings. No other lock is taken while this is held.
    pub congestion: Mutex<LinkCongestionDetector>,
}

/// The peers that are reached through the other end of a link.
#[derive(Debug, Default)]
pub struct RelayedPeers {
    any: AtomicBool,
    /// Guards the list. A peer's lock may be taken while it is held, but not the other way round.
    peers: Mutex<Vec<Weak<Peer>>>,
}

impl Link {
    /// Queues whole frames from node `head.from` to node `head.to`. Returns how many were dropped for lack of room.
    pub fn pass(&self, head: &RoutedHead, frames: &[u8], now: Instant) -> u64 {
        let dropped = self.passing.lock().push(head, frames, now);
        self.wake.notify_one();
        dropped
    }

    /// Handles the answer to a ping. The ping was sent this number of microseconds after the link came up, according to
    /// the peer. Returns the round trip.
    pub fn handle_pong(&self, sent_micros: u64, now: Instant) -> Duration {
        let asked = self.started.checked_add(Duration::from_micros(sent_micros)).unwrap_or(now).min(now);
        *self.proof.lock() = LinkLivenessProof { answered: now, asked };
        self.pings.lock().unanswered_since = None;
        if self.has_long_frame.load(Ordering::Relaxed) {
            self.wake.notify_one();
        }
        let round_trip = now.saturating_duration_since(asked);
        // A pong also waits behind lost packets. QUIC knows the time in the network alone.
        let in_network = self.quic.as_ref().map_or(round_trip, |it| it.round_trip().min(round_trip));
        let holds_messages = self.window.holds_messages(self.id, now);
        self.window.handle_answer(self.id, asked, in_network, now);
        self.shortest_round_trip.fetch_min(round_trip.as_micros() as u64, Ordering::Relaxed);
        let delay = self.queueing_delay();
        self.congestion.lock().handle_answer(delay, holds_messages, self.sent.totals(), now);
        round_trip
    }

    /// Returns the time that frames spend in queues: the latest round trip of a ping minus the shortest.
    fn queueing_delay(&self) -> Duration {
        let LinkLivenessProof { answered, asked } = *self.proof.lock();
        answered.saturating_duration_since(asked).saturating_sub(self.round_trip())
    }

    /// Returns the shortest round trip, which has no waits and losses, or zero if it is not known.
    pub fn round_trip(&self) -> Duration {
        match self.shortest_round_trip.load(Ordering::Relaxed) {
            u64::MAX => Duration::ZERO,
            micros => Duration::from_micros(micros),
        }
    }

    /// Returns whether an answer has been as quick as on a LAN.
    pub fn is_of_lan(&self) -> bool {
        u128::from(self.shortest_round_trip.load(Ordering::Relaxed)) <= FAST.as_micros()
    }

    /// Notes that something arrived.
    pub fn note_heard(&self, now: Instant) {
        let micros = now.saturating_duration_since(self.started).as_micros() as u64;
        self.heard_micros.store(micros, Ordering::Relaxed);
    }

    /// Returns when something last arrived.
    pub fn heard(&self) -> Instant {
        let heard = Duration::from_micros(self.heard_micros.load(Ordering::Relaxed));
        self.started.checked_add(heard).unwrap_or(self.started)
    }

    /// Handles the arrival of bytes, which may end within a frame. Returns whether the link was silent.
    pub fn handle_read(&self, is_partial: bool, now: Instant) -> bool {
        self.note_heard(now);
        if is_partial {
            self.partial_micros.store(self.heard_micros.load(Ordering::Relaxed), Ordering::Relaxed);
        }
        self.with_pings(|pings| pings.handle_read(is_partial, now))
    }

    /// Returns whether frames wait behind other data, in either direction.
    pub fn is_full(&self, now: Instant) -> bool {
        let partial = Duration::from_micros(self.partial_micros.load(Ordering::Relaxed));
        let is_late = now < self.heard() + LINK_CONGESTION_THRESHOLD
            && self.queueing_delay() > LINK_CONGESTION_THRESHOLD;
        is_late
            || self.is_within_frame.load(Ordering::Relaxed) && !self.is_silent()
            || !partial.is_zero() && now < self.started + partial + LINK_CONGESTION_THRESHOLD
    }

    /// Returns whether many messages wait for the link. `end` is the peer at its other end, or `None` for a WAN link,
    /// whose peers are all in `carried`.
    pub fn is_busy(&self, end: Option<&Peer>, is_thin: bool, now: Instant) -> bool {
        let (passing, carried) = (self.passing.lock().routed_bytes(), self.carried.peers());
        let mut backlogs = carried.iter().map(|it| &**it).chain(end).map(|it| it.backlog(now));
        // On a recently congested network, small messages are held back to share packets, so only bytes count.
        passing >= BUSY_LINK_MESSAGES_AND_BYTES.1
            || backlogs.any(|it| {
                !is_thin && it.messages >= BUSY_LINK_MESSAGES_AND_BYTES.0
                    || it.bytes >= BUSY_LINK_MESSAGES_AND_BYTES.1
            })
    }

    /// Applies `change` to the ping state, and wakes the writer if a ping is due.
    pub fn with_pings<R>(&self, change: impl FnOnce(&mut LinkPingState) -> R) -> R {
        let mut pings = self.pings.lock();
        let result = change(&mut pings);
        if pings.is_wanted() {
            self.wake.notify_one();
        }
        result
    }

    /// Requests a ping, to find out whether the link works.
    pub fn test(&self, now: Instant) {
        self.with_pings(|pings| pings.test(now));
        self.wake_watch.notify_one();
    }

    /// Lets the link count as silent until anything arrives.
    pub fn give_up(&self, now: Instant) {
        self.with_pings(|pings| pings.give_up(now));
        self.wake_watch.notify_one();
    }

    /// Returns whether a ping has got no answer in time.
    pub fn is_silent(&self) -> bool {
        self.pings.lock().silent_since().is_some()
    }

    /// Returns when the peer last answered.
    pub fn answered(&self) -> Instant {
        self.proof.lock().answered
    }
}

impl RelayedPeers {
    /// Adds a peer.
    pub(super) fn insert(&self, peer: &Arc<Peer>) {
        let mut peers = self.peers.lock();
        if !peers.iter().any(|other| other.as_ptr() == Arc::as_ptr(peer)) {
            peers.push(Arc::downgrade(peer));
        }
        self.any.store(true, Ordering::Release);
    }

    /// Takes this node's waiting frames for the peers that are reached through `link`. Peers that have another path by
    /// now are removed from the list.
    pub fn take(&self, link: u64, now: Instant) -> Vec<(Arc<RoutedHead>, Vec<u8>)> {
        let mut taken = Vec::new();
        if self.any.load(Ordering::Acquire) {
            let mut peers = self.peers.lock();
            peers.retain(|peer| {
                peer.upgrade().is_some_and(|peer| peer.take_relay_path_frames(link, &mut taken, now))
            });
            self.any.store(!peers.is_empty(), Ordering::Release);
        }
        taken
    }

    /// Returns all peers.
    pub fn peers(&self) -> Vec<Arc<Peer>> {
        self.peers.lock().iter().filter_map(Weak::upgrade).collect()
    }
}
