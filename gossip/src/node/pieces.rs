//! The size of the pieces in which a lane crosses a quiet link.
//!
//! A broken link loses the piece that is under way, and a short round trip says nothing about a link's rate. So pieces begin
//! small, and follow the time that the peer needs to request the next one.

use std::time::{Duration, Instant};

/// The size on a new link, and the least size.
const FIRST_PIECE_BYTES: usize = 16 << 10;
/// The size doubles if a piece takes less than this time and two round trips. It halves if a piece takes four times as long.
const QUICK_PIECE: Duration = Duration::from_millis(250);

/// The limit on the deltas for one peer.
#[derive(Debug)]
pub(super) struct PieceSize {
    pub bytes: usize,
    /// When the peer last requested a piece.
    requested: Option<Instant>,
}

impl Default for PieceSize {
    fn default() -> PieceSize {
        PieceSize { bytes: FIRST_PIECE_BYTES, requested: None }
    }
}

impl PieceSize {
    /// Handles a request. `is_next` says that it continues a transfer. Pieces have at most `most` bytes for other reasons.
    pub fn handle_request(&mut self, is_next: bool, most: usize, round_trip: Duration, now: Instant) {
        let Some(former) = self.requested.replace(now).filter(|_| is_next) else { return };
        let (took, quick, sent) = (now - former, QUICK_PIECE + 2 * round_trip, self.bytes.min(most));
        if took < quick {
            self.bytes = self.bytes.max(sent.saturating_mul(2));
        } else if took > 4 * quick {
            self.bytes = (sent / 2).max(FIRST_PIECE_BYTES);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the size after 20 pieces on a link with this many bytes a second.
    fn size_at(rate: usize, size: &mut PieceSize, now: &mut Instant) -> usize {
        const MOST: usize = 256 << 10;
        for number in 0..20 {
            size.handle_request(number > 0, MOST, Duration::ZERO, *now);
            *now += Duration::from_secs_f64(size.bytes.min(MOST) as f64 / rate as f64);
        }
        size.bytes.min(MOST)
    }

    #[test]
    fn a_piece_takes_at_most_about_a_second_when_the_rate_changes() {
        let (mut size, mut now) = (PieceSize::default(), Instant::now());
        let sizes =
            [18_000, 125_000, 100_000_000, 125_000, 18_000].map(|it| size_at(it, &mut size, &mut now));
        assert_eq!(sizes.map(|bytes| bytes >> 10), [16, 32, 256, 64, 16]);
    }
}
