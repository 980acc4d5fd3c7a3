//! Decides when a WAN link writes. It has a path of its own, on which each ping may cost money, so it is outside the
//! [send window](crate::window).

use std::time::{Duration, Instant};

use crate::hop::LongFrameCongestionWindow;
use crate::link_state::LinkTransport;
use crate::wan_link::WanLink;

/// A WAN link collects frames for two round trips, at most for this time.
const CONGESTED_WRITE_DELAY_MAX: Duration = Duration::from_millis(250);
/// The longest time for collecting frames under a steady flow of small writes. Each write in a row adds a twentieth.
const STEADY_WRITE_COALESCE_MAX: Duration = Duration::from_millis(400);
/// The header bytes of a network packet, and its most payload bytes.
const PACKET_HEADER_AND_PAYLOAD_BYTES: (usize, usize) = (70, 1170);

/// Holds the pieces of long frames back on TCP. Short frames have the flow control of their streams, and QUIC's own window
/// follows the queue.
pub struct WanWritePacer {
    flight: LongFrameCongestionWindow,
    /// Whether the present write is paced, and whether the long frame has to wait in it.
    is_paced: bool,
    is_held: bool,
    /// Since when the next piece of a long frame waits.
    held_since: Option<Instant>,
}

impl WanWritePacer {
    pub fn new(now: Instant) -> WanWritePacer {
        WanWritePacer {
            flight: LongFrameCongestionWindow::new(now),
            is_paced: false,
            is_held: false,
            held_since: None,
        }
    }

    /// Begins a write, and returns whether a long frame has to wait. If not, it asks for the ping that will confirm the piece.
    pub fn poll_hold(&mut self, wan_link: &WanLink, has_long_frame: bool, now: Instant) -> bool {
        let link = &wan_link.link;
        self.is_paced = has_long_frame && link.transport == LinkTransport::Tcp;
        self.is_held = self.is_paced && self.flight.is_full(*link.proof.lock(), link.round_trip());
        if self.is_held {
            self.held_since.get_or_insert(now);
        } else if self.is_paced {
            wan_link.ping();
        }
        self.is_held
    }

    /// Handles the length of the present write.
    pub fn handle_packed(&mut self, bytes: usize, now: Instant) {
        if self.is_paced && !self.is_held {
            self.flight.handle_written(bytes, now);
        }
    }

    /// Returns since when the bytes of a write that `began` have waited, or `None` if a long frame still waits.
    pub fn take_start_of_write(&mut self, began: Instant) -> Option<Instant> {
        (!self.is_held).then(|| self.held_since.take().unwrap_or(began))
    }
}

/// Splits a write into pieces. With a limit in bytes a second, each piece comes with the time that it takes.
pub fn pieces_at_rate(bytes: &[u8], rate: Option<u64>) -> impl Iterator<Item = (&[u8], Option<Duration>)> {
    let (header, payload) = PACKET_HEADER_AND_PAYLOAD_BYTES;
    bytes.chunks(rate.map_or(usize::MAX, |rate| (rate as usize / 10).max(payload))).map(move |piece| {
        let whole = piece.len() + header * piece.len().div_ceil(payload);
        (piece, rate.map(|rate| Duration::from_secs_f64(whole as f64 / rate as f64)))
    })
}

/// Returns how long to collect frames after a write. `steady` grows with each small write in a row.
pub fn wan_coalescing_delay(wan_link: &WanLink, is_small: bool, steady: &mut Duration) -> Duration {
    let (network, least) = (wan_link.conditions(), wan_link.gather());
    if !is_small {
        return least;
    }
    // No send window slows down short messages for another site. So on a congested WAN link, the time for collecting
    // frames starts at its maximum and shrinks gradually.
    let before = if network.is_network_congested() { STEADY_WRITE_COALESCE_MAX } else { *steady };
    let time = before.min(10 * network.shortest());
    if !network.is_thin {
        *steady -= *steady / 256;
        return least.max(time);
    }
    *steady = (before + STEADY_WRITE_COALESCE_MAX / 20).min(STEADY_WRITE_COALESCE_MAX);
    (2 * network.shortest()).min(CONGESTED_WRITE_DELAY_MAX).max(time)
}
