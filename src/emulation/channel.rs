//! The rate, delay and loss of a network.

use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

use super::NetworkProfile;

const ETHERNET_HEADER: usize = 14;
const IP_HEADER: usize = 20;
/// Most bytes behind the IP header of a frame. A larger packet is fragmented.
pub(super) const IP_PAYLOAD_MAX: usize = 1480;
/// A frame that has waited for this long is dropped.
const FRAME_QUEUE_DELAY_MAX: Duration = Duration::from_secs(1);

/// The IP packets that are under way. `T` stands for the content of a packet.
pub(super) struct EmulatedIpChannel<T> {
    pub profile: NetworkProfile,
    /// The media that are busy: one for all nodes if the channel is shared, or else one for each node.
    media: BTreeMap<Option<usize>, TransmissionMedium<T>>,
    /// The packets that were transmitted, by their arrival and their number.
    arriving: BTreeMap<(Duration, u64), T>,
    transmitted: u64,
    random: SplitMix,
}

/// A medium that transmits one frame at a time.
struct TransmissionMedium<T> {
    free_at: Duration,
    /// The nodes that have packets, in the order of their turns.
    turns: VecDeque<(usize, VecDeque<QueuedPacket<T>>)>,
}

struct QueuedPacket<T> {
    since: Duration,
    /// The bytes of the IP payload that are not transmitted yet.
    remaining: usize,
    has_lost_fragment: bool,
    content: T,
}

impl<T> EmulatedIpChannel<T> {
    pub fn new(profile: NetworkProfile, seed: u64) -> EmulatedIpChannel<T> {
        EmulatedIpChannel {
            profile,
            media: BTreeMap::new(),
            arriving: BTreeMap::new(),
            transmitted: 0,
            random: SplitMix(seed),
        }
    }

    /// Queues a packet with `len` bytes behind its IP header. Returns the bytes of its frames.
    pub fn send(&mut self, now: Duration, from: usize, len: usize, content: T) -> u64 {
        self.transmit(now);
        let medium = self.media.entry((!self.profile.shared).then_some(from));
        let turns = &mut medium.or_insert(TransmissionMedium { free_at: now, turns: VecDeque::new() }).turns;
        let packet = QueuedPacket { since: now, remaining: len, has_lost_fragment: false, content };
        match turns.iter_mut().find(|(node, _)| *node == from) {
            Some((_, queue)) => queue.push_back(packet),
            None => turns.push_back((from, [packet].into())),
        }
        frame_bytes(len)
    }

    /// Lets a packet arrive at once.
    pub fn bypass(&mut self, now: Duration, content: T) {
        self.transmitted += 1;
        self.arriving.insert((now, self.transmitted), content);
    }

    /// Returns the next packet that has arrived.
    pub fn poll(&mut self, now: Duration) -> Option<T> {
        self.transmit(now);
        self.arriving.first_entry().filter(|first| first.key().0 <= now).map(|first| first.remove())
    }

    /// Returns when to poll next, unless the channel is idle.
    pub fn poll_timeout(&self) -> Option<Duration> {
        let turns = self.media.values().filter(|it| !it.turns.is_empty()).map(|it| it.free_at);
        turns.chain(self.arriving.keys().next().map(|(at, _)| *at)).min()
    }

    /// Transmits the frames whose turn has come.
    fn transmit(&mut self, now: Duration) {
        let NetworkProfile { round_trip_ms, jitter_ms, loss_percent, mtu, .. } = self.profile;
        for TransmissionMedium { free_at, turns } in self.media.values_mut() {
            while let Some((node, mut queue)) = turns.pop_front_if(|_| *free_at <= now) {
                while queue.pop_front_if(|packet| packet.since + FRAME_QUEUE_DELAY_MAX <= *free_at).is_some()
                {
                }
                let Some(mut packet) = queue.pop_front() else { continue };
                let len = packet.remaining.min(IP_PAYLOAD_MAX);
                *free_at += self.profile.time_for(ETHERNET_HEADER + IP_HEADER + len);
                packet.remaining -= len;
                packet.has_lost_fragment |= 100.0 * self.random.next_fraction() < loss_percent
                    || mtu.is_some_and(|mtu| IP_HEADER + len > mtu);
                if packet.remaining > 0 {
                    queue.push_front(packet);
                } else if !packet.has_lost_fragment {
                    let delay = Duration::from_millis(round_trip_ms.saturating_sub(jitter_ms)) / 2
                        + Duration::from_millis(jitter_ms).mul_f64(self.random.next_fraction());
                    self.transmitted += 1;
                    self.arriving.insert((*free_at + delay, self.transmitted), packet.content);
                }
                if !queue.is_empty() {
                    turns.push_back((node, queue));
                }
            }
        }
        self.media.retain(|_, medium| medium.free_at > now);
    }
}

/// Returns the bytes of the frames for a packet with `len` bytes behind its IP header.
pub(super) fn frame_bytes(len: usize) -> u64 {
    (len + (ETHERNET_HEADER + IP_HEADER) * len.div_ceil(IP_PAYLOAD_MAX)) as u64
}

/// The generator SplitMix64.
struct SplitMix(u64);

impl SplitMix {
    /// Returns a number from 0 to below 1.
    fn next_fraction(&mut self) -> f64 {
        self.0 = self.0.wrapping_add(0x9E37_79B9_7F4A_7C15);
        let mixed = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xBF58_476D_1CE4_E5B9);
        let mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94D0_49BB_1331_11EB);
        ((mixed ^ (mixed >> 31)) >> 11) as f64 / (1u64 << 53) as f64
    }
}
