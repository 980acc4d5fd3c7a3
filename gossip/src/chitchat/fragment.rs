//! Splits messages that are too long for one datagram, and joins the pieces again. Messages are compressed first.
//!
//! ```text
//! piece = message id 4, little endian | index 1 | count 1 | bytes
//! the bytes of all pieces in order = 0 | message, or 1 | zstd(message)
//! ```

use std::collections::HashMap;
use std::net::SocketAddr;
use std::time::{Duration, Instant};

use zstd::bulk::{Compressor, Decompressor};

use crate::seal::{MAX_DATAGRAM_LEN, Rejection, SEALED_OVERHEAD};

/// Most bytes of a datagram that passes every network without fragments: IPv6 guarantees 1,280 with its head and that of UDP.
pub(super) const UNFRAGMENTED_LEN: usize = 1232;
/// Longest message. chitchat does not know of fragments, and takes this for the size of a datagram.
pub(super) const MAX_MESSAGE_LEN: usize = MAX_DATAGRAM_LEN;

const FRAGMENT_HEADER_LEN: usize = 6;
const FRAGMENT_LEN_MAX: usize = UNFRAGMENTED_LEN - SEALED_OVERHEAD - FRAGMENT_HEADER_LEN;
const FRAGMENTS_PER_MESSAGE_MAX: usize = (MAX_MESSAGE_LEN + 1).div_ceil(FRAGMENT_LEN_MAX);
const _: () = assert!(FRAGMENTS_PER_MESSAGE_MAX <= u8::MAX as usize);

/// Most incomplete messages that are kept. With the limits above they take at most 5 MiB. A new one replaces the
/// oldest.
const INCOMPLETE_MESSAGES_MAX: usize = 64;
/// How long the remaining pieces of a message may take. They are sent together.
const REASSEMBLY_TIMEOUT: Duration = Duration::from_secs(1);

/// Shorter messages, such as probes, gain nothing from compression.
const COMPRESSION_THRESHOLD_BYTES: usize = 96;

const ENCODING_UNCOMPRESSED: u8 = 0;
const ENCODING_ZSTD: u8 = 1;

/// Splits messages into pieces.
pub(super) struct Fragmenter {
    compressor: Compressor<'static>,
    next_id: u32,
    packed: Vec<u8>,
}

/// Joins the pieces of messages.
pub(super) struct Reassembly {
    decompressor: Decompressor<'static>,
    partials: HashMap<(SocketAddr, u32), PartlyReassembledMessage>,
}

struct PartlyReassembledMessage {
    since: Instant,
    pieces: Vec<Option<Vec<u8>>>,
}

impl Fragmenter {
    pub(super) fn new(first_id: u32) -> Fragmenter {
        // Level 1 is enough for a few KiB.
        let compressor = Compressor::new(1).expect("level 1 exists");
        Fragmenter { compressor, next_id: first_id, packed: Vec::new() }
    }

    /// Gives the pieces of a message to `send`, one after the other. Returns an error if the message is too long.
    pub(super) fn cut(&mut self, message: &[u8], mut send: impl FnMut(&[u8])) -> Result<(), Rejection> {
        if message.len() > MAX_MESSAGE_LEN {
            return Err(Rejection::TooLarge);
        }
        self.pack(message);
        let id = self.next_id;
        self.next_id = id.wrapping_add(1);
        let pieces = self.packed.chunks(FRAGMENT_LEN_MAX);
        let count = pieces.len() as u8;
        let mut piece = Vec::with_capacity(FRAGMENT_HEADER_LEN + FRAGMENT_LEN_MAX);
        for (index, bytes) in pieces.enumerate() {
            piece.clear();
            piece.extend_from_slice(&id.to_le_bytes());
            piece.extend_from_slice(&[index as u8, count]);
            piece.extend_from_slice(bytes);
            send(&piece);
        }
        Ok(())
    }

    /// Returns a message in one piece, without a head.
    pub(super) fn pack(&mut self, message: &[u8]) -> &[u8] {
        self.packed.clear();
        match (message.len() >= COMPRESSION_THRESHOLD_BYTES).then(|| self.compressor.compress(message)) {
            Some(Ok(compressed)) if compressed.len() < message.len() => {
                self.packed.push(ENCODING_ZSTD);
                self.packed.extend_from_slice(&compressed);
            }
            _ => {
                self.packed.push(ENCODING_UNCOMPRESSED);
                self.packed.extend_from_slice(message);
            }
        }
        &self.packed
    }
}

impl Reassembly {
    pub(super) fn new() -> Reassembly {
        let decompressor =
            Decompressor::new().expect("a decompressor without a dictionary needs memory only");
        Reassembly { decompressor, partials: HashMap::new() }
    }

    /// Accepts a piece, and returns the message that it completes, if any.
    pub(super) fn accept(
        &mut self,
        from: SocketAddr,
        piece: &[u8],
        now: Instant,
    ) -> Result<Option<Vec<u8>>, Rejection> {
        let ([i0, i1, i2, i3, index, count], bytes) =
            piece.split_first_chunk::<FRAGMENT_HEADER_LEN>().ok_or(Rejection::Malformed)?;
        let (id, index, count) =
            (u32::from_le_bytes([*i0, *i1, *i2, *i3]), usize::from(*index), usize::from(*count));
        if index >= count || count > FRAGMENTS_PER_MESSAGE_MAX || bytes.len() > FRAGMENT_LEN_MAX {
            return Err(Rejection::Malformed);
        }
        if count == 1 {
            return self.unpack(bytes).map(Some);
        }
        self.partials.retain(|_, partial| now.duration_since(partial.since) < REASSEMBLY_TIMEOUT);
        let key = (from, id);
        if !self.partials.contains_key(&key) {
            self.make_room();
        }
        let partial = self
            .partials
            .entry(key)
            .or_insert_with(|| PartlyReassembledMessage { since: now, pieces: vec![None; count] });
        match partial.pieces.get_mut(index) {
            Some(slot @ None) => *slot = Some(bytes.to_vec()),
            _ => return Err(Rejection::Fragment),
        }
        if partial.pieces.contains(&None) {
            return Ok(None);
        }
        let pieces = self.partials.remove(&key).map(|partial| partial.pieces).unwrap_or_default();
        let packed: Vec<u8> = pieces.into_iter().flatten().flatten().collect();
        self.unpack(&packed).map(Some)
    }

    fn make_room(&mut self) {
        if self.partials.len() >= INCOMPLETE_MESSAGES_MAX {
            let oldest = self.partials.iter().min_by_key(|(_, partial)| partial.since).map(|(key, _)| *key);
            oldest.and_then(|key| self.partials.remove(&key));
        }
    }

    /// Reverses [`Fragmenter::pack`].
    pub(super) fn unpack(&mut self, packed: &[u8]) -> Result<Vec<u8>, Rejection> {
        match packed.split_first() {
            Some((&ENCODING_UNCOMPRESSED, message)) if message.len() <= MAX_MESSAGE_LEN => {
                Ok(message.to_vec())
            }
            Some((&ENCODING_ZSTD, compressed)) => {
                self.decompressor.decompress(compressed, MAX_MESSAGE_LEN).map_err(|_| Rejection::Malformed)
            }
            _ => Err(Rejection::Malformed),
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::collection::vec;
    use proptest::prelude::*;

    use super::*;

    fn address(port: u16) -> SocketAddr {
        ([127, 0, 0, 1], port).into()
    }

    fn pieces(fragmenter: &mut Fragmenter, message: &[u8]) -> Vec<Vec<u8>> {
        let mut pieces = Vec::new();
        fragmenter.cut(message, |piece| pieces.push(piece.to_vec())).unwrap();
        pieces
    }

    /// Does not compress.
    fn noise(len: usize) -> Vec<u8> {
        let mut state = 1_u64;
        std::iter::repeat_with(|| {
            state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
            (state >> 56) as u8
        })
        .take(len)
        .collect()
    }

    proptest! {
        #[test]
        fn messages_come_back_in_any_order_of_pieces(
            len in 0..MAX_MESSAGE_LEN, compressible in any::<bool>(), order in any::<u64>(),
        ) {
            let message = if compressible { vec![7; len] } else { noise(len) };
            let mut pieces = pieces(&mut Fragmenter::new(u32::MAX), &message);
            prop_assert!(pieces.iter().all(|piece| piece.len() + SEALED_OVERHEAD <= UNFRAGMENTED_LEN));
            pieces.sort_by_key(|piece| (u64::from(piece[4]) + 1).wrapping_mul(order | 1));
            let mut reassembly = Reassembly::new();
            let (last, rest) = pieces.split_last().unwrap();
            for piece in rest {
                prop_assert_eq!(reassembly.accept(address(1), piece, Instant::now()), Ok(None));
            }
            prop_assert_eq!(reassembly.accept(address(1), last, Instant::now()), Ok(Some(message)));
            prop_assert!(reassembly.partials.is_empty());
        }

        #[test]
        fn arbitrary_pieces_do_no_harm(pieces in vec(vec(any::<u8>(), 0..60), 0..20)) {
            let mut reassembly = Reassembly::new();
            for piece in pieces {
                let _ = reassembly.accept(address(1), &piece, Instant::now());
            }
        }
    }

    #[test]
    fn partial_messages_are_bounded_in_number_and_time() {
        let (mut fragmenter, mut reassembly) = (Fragmenter::new(0), Reassembly::new());
        let now = Instant::now();
        let message = noise(2 * FRAGMENT_LEN_MAX);
        let mut first = None;
        for age in 0..=INCOMPLETE_MESSAGES_MAX {
            let pieces = pieces(&mut fragmenter, &message);
            let at = now + Duration::from_millis(age as u64);
            assert_eq!(reassembly.accept(address(1), &pieces[0], at), Ok(None));
            first.get_or_insert(pieces);
        }
        assert_eq!(reassembly.partials.len(), INCOMPLETE_MESSAGES_MAX);
        let first = first.unwrap();
        assert_eq!(reassembly.accept(address(1), &first[1], now), Ok(None), "its beginning made room");
        let later = now + Duration::from_millis(INCOMPLETE_MESSAGES_MAX as u64) + REASSEMBLY_TIMEOUT;
        assert_eq!(reassembly.accept(address(1), &first[2], later), Ok(None));
        assert_eq!(reassembly.partials.len(), 1);
    }

    #[test]
    fn pieces_that_do_not_fit_are_refused() {
        let mut reassembly = Reassembly::new();
        let pieces = pieces(&mut Fragmenter::new(0), &noise(2 * FRAGMENT_LEN_MAX));
        let now = Instant::now();
        reassembly.accept(address(1), &pieces[0], now).unwrap();
        assert_eq!(reassembly.accept(address(1), &pieces[0], now), Err(Rejection::Fragment), "twice");
        assert_eq!(reassembly.accept(address(2), &pieces[1], now), Ok(None), "of another sender");
        let mut beyond = pieces[1].clone();
        (beyond[4], beyond[5]) = (40, 41);
        assert_eq!(reassembly.accept(address(1), &beyond, now), Err(Rejection::Fragment), "beyond the end");
        assert_eq!(Fragmenter::new(0).cut(&noise(MAX_MESSAGE_LEN + 1), |_| ()), Err(Rejection::TooLarge));
    }

    #[test]
    fn a_compressed_message_cannot_grow_beyond_the_limit() {
        let bomb = zstd::bulk::compress(&vec![0; 10 * MAX_MESSAGE_LEN], 1).unwrap();
        let piece = [&[0, 0, 0, 0, 0, 1, ENCODING_ZSTD], &bomb[..]].concat();
        assert_eq!(Reassembly::new().accept(address(1), &piece, Instant::now()), Err(Rejection::Malformed));
    }
}
