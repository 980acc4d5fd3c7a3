//! Encryption of a link: a Noise NNpsk0 handshake, then records.
//!
//! The pre-shared key alone proves that both ends have an accepted cookie. The keys of the session come from a fresh
//! Diffie-Hellman exchange, so that a cookie that leaks later decrypts no recorded traffic. The cluster's name is part
//! of the prologue. With TLS, the same handshake proves the cookie and is bound to the TLS session; its keys are not
//! used. An attacker who replays an initiator's first message gets a reply and no more: a responder trusts its peer
//! only after the first record that it can decrypt.
//!
//! A record is a length (2 bytes, little endian) and that many bytes of AES-256-GCM. Its nonce is the number of the
//! record. The crate snow does the handshake. The records are written here with the resulting keys, because snow's
//! transport copies each record and cannot be divided between a reading and a writing task.

use ring::aead::{AES_256_GCM, Aad, LessSafeKey, Nonce, UnboundKey};
use rumormq_gossip::seal::LinkPsk;
use snow::{Builder, HandshakeState};
use zeroize::Zeroizing;

use super::preamble::LinkSecurityPreamble;

/// Length of each message of the handshake: an ephemeral key and an authenticator.
pub const NOISE_HANDSHAKE_MESSAGE_LEN: usize = 32 + AEAD_TAG_LEN;

/// Most plaintext bytes in a record.
const MAX_RECORD_PLAIN_LEN: usize = u16::MAX as usize - AEAD_TAG_LEN;

const NOISE_PATTERN: &str = "Noise_NNpsk0_25519_AESGCM_SHA256";
const AEAD_TAG_LEN: usize = 16;
const RECORD_LENGTH_PREFIX_LEN: usize = 2;
/// Both ends replace their key after this number of records, which is at most 64 GiB, as Noise does (its specification,
/// 4.2). AES-GCM would allow many more records under one key.
const RECORDS_PER_KEY: u64 = 1 << 20;

/// The reason why a link cannot be trusted, or no longer. Each of them ends the link.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SecureChannelError {
    /// The peer has none of the accepted cookies, belongs to another cluster, or its message was changed on the way.
    #[error("the peer has no accepted cookie of this cluster")]
    Handshake,
    /// The peer closed the connection instead of accepting the cookie.
    #[error("the peer does not accept this node's cookie, the first of its own")]
    Refused,
    /// A record cannot be decrypted: a record was changed, repeated or left out on the way.
    #[error("a record of the link was tampered with")]
    Record,
    /// The machine provides no randomness, or a cipher is missing in the build.
    #[error("the machine cannot do the handshake")]
    Machine,
    /// 2^64 records were sent. A new link starts again from zero.
    #[error("the link has used up its nonces")]
    Exhausted,
}

/// The handshake at the end that opened the connection, while it waits for the reply.
pub struct NoiseInitiator(HandshakeState);

/// The keys of a link.
pub struct SecureChannel {
    /// For outgoing frames.
    pub sealer: RecordSealer,
    /// For incoming frames.
    pub opener: RecordOpener,
}

/// Encrypts outgoing frames. The writing task owns it.
pub struct RecordSealer(RecordKey);

/// Decrypts incoming frames. The reading task owns it.
pub struct RecordOpener(RecordKey);

impl NoiseInitiator {
    /// Begins a handshake. Returns its state and the message to send.
    pub fn new(
        prologue: &[u8],
        psk: &LinkPsk,
    ) -> Result<(NoiseInitiator, [u8; NOISE_HANDSHAKE_MESSAGE_LEN]), SecureChannelError> {
        let mut state =
            noise_builder(prologue, psk)?.build_initiator().map_err(|_| SecureChannelError::Machine)?;
        let message = write_handshake_message(&mut state)?;
        Ok((NoiseInitiator(state), message))
    }

    /// Completes the Noise handshake with the peer's reply, and returns the encrypted channel.
    pub fn finish(
        mut self,
        reply: &[u8; NOISE_HANDSHAKE_MESSAGE_LEN],
    ) -> Result<SecureChannel, SecureChannelError> {
        read(&mut self.0, reply)?;
        Ok(SecureChannel::new(self.0))
    }
}

/// Answers the first message of a handshake, which may use any of the keys. Returns the message to send, and the
/// channel.
pub fn respond_to_noise_handshake(
    prologue: &[u8],
    psks: &[LinkPsk],
    message: &[u8; NOISE_HANDSHAKE_MESSAGE_LEN],
) -> Result<([u8; NOISE_HANDSHAKE_MESSAGE_LEN], SecureChannel), SecureChannelError> {
    for psk in psks {
        let mut state =
            noise_builder(prologue, psk)?.build_responder().map_err(|_| SecureChannelError::Machine)?;
        if read(&mut state, message).is_ok() {
            let reply = write_handshake_message(&mut state)?;
            return Ok((reply, SecureChannel::new(state)));
        }
    }
    Err(SecureChannelError::Handshake)
}

impl SecureChannel {
    fn new(mut state: HandshakeState) -> SecureChannel {
        let (to_responder, to_initiator) = state.dangerously_get_raw_split();
        let (to_responder, to_initiator) = (RecordKey::new(to_responder), RecordKey::new(to_initiator));
        if state.is_initiator() {
            SecureChannel { sealer: RecordSealer(to_responder), opener: RecordOpener(to_initiator) }
        } else {
            SecureChannel { sealer: RecordSealer(to_initiator), opener: RecordOpener(to_responder) }
        }
    }
}

impl RecordSealer {
    /// Appends `plain`, of any length, to `out` in encrypted records. The bytes are copied once and encrypted in place.
    pub fn seal(&mut self, plain: &[u8], out: &mut Vec<u8>) -> Result<(), SecureChannelError> {
        let records = plain.len().div_ceil(MAX_RECORD_PLAIN_LEN);
        out.reserve(plain.len() + records * (RECORD_LENGTH_PREFIX_LEN + AEAD_TAG_LEN));
        for piece in plain.chunks(MAX_RECORD_PLAIN_LEN) {
            let nonce = self.0.next_nonce()?;
            out.extend_from_slice(&((piece.len() + AEAD_TAG_LEN) as u16).to_le_bytes());
            let start = out.len();
            out.extend_from_slice(piece);
            let record = out.get_mut(start..).ok_or(SecureChannelError::Machine)?;
            let tag = self
                .0
                .key
                .seal_in_place_separate_tag(nonce, Aad::empty(), record)
                .map_err(|_| SecureChannelError::Machine)?;
            out.extend_from_slice(tag.as_ref());
        }
        Ok(())
    }
}

impl RecordOpener {
    /// Decrypts the complete records at the start of `input` in place, and appends their content to `out`. Returns the
    /// number of bytes of `input` that were used. The rest is the beginning of a record: pass it again when more bytes
    /// have arrived.
    pub fn open(&mut self, input: &mut [u8], out: &mut Vec<u8>) -> Result<usize, SecureChannelError> {
        let mut done = 0;
        while let Some((len, rest)) =
            input.get_mut(done..).and_then(<[u8]>::split_first_chunk_mut::<RECORD_LENGTH_PREFIX_LEN>)
        {
            let len = u16::from_le_bytes(*len) as usize;
            // Nodes write no empty records, so this one is forged.
            if len <= AEAD_TAG_LEN {
                return Err(SecureChannelError::Record);
            }
            let Some(record) = rest.get_mut(..len) else { break };
            let nonce = self.0.next_nonce()?;
            let plain = self
                .0
                .key
                .open_in_place(nonce, Aad::empty(), record)
                .map_err(|_| SecureChannelError::Record)?;
            out.extend_from_slice(plain);
            done += RECORD_LENGTH_PREFIX_LEN + len;
        }
        Ok(done)
    }
}

/// The key of one direction. Records arrive in order, so their number is never sent.
struct RecordKey {
    key: LessSafeKey,
    bytes: Zeroizing<[u8; 32]>,
    records: u64,
    records_per_key: u64,
}

impl RecordKey {
    fn new(bytes: [u8; 32]) -> RecordKey {
        RecordKey {
            key: aead_key_from_bytes(&bytes),
            bytes: Zeroizing::new(bytes),
            records: 0,
            records_per_key: RECORDS_PER_KEY,
        }
    }

    fn next_nonce(&mut self) -> Result<Nonce, SecureChannelError> {
        // The last number is reserved for replacing keys.
        if self.records == u64::MAX {
            return Err(SecureChannelError::Exhausted);
        }
        if self.records > 0 && self.records.is_multiple_of(self.records_per_key) {
            self.replace_key()?;
        }
        let nonce = nonce(self.records);
        self.records += 1;
        Ok(nonce)
    }

    fn replace_key(&mut self) -> Result<(), SecureChannelError> {
        let mut next = Zeroizing::new([0; 32]);
        let _tag = self
            .key
            .seal_in_place_separate_tag(nonce(u64::MAX), Aad::empty(), next.as_mut())
            .map_err(|_| SecureChannelError::Machine)?;
        self.key = aead_key_from_bytes(&next);
        self.bytes = next;
        Ok(())
    }
}

#[allow(clippy::expect_used, reason = "the length is that of the type")]
fn aead_key_from_bytes(bytes: &[u8; 32]) -> LessSafeKey {
    LessSafeKey::new(UnboundKey::new(&AES_256_GCM, bytes).expect("AES-256 takes a key of 32 bytes"))
}

fn nonce(number: u64) -> Nonce {
    let mut bytes = [0; 12];
    bytes[4..].copy_from_slice(&number.to_be_bytes());
    Nonce::assume_unique_for_key(bytes)
}

/// Returns the prologue, on which both ends must agree in addition to the key: the preamble, the cluster's name, and
/// the binding to the TLS session, if there is one.
pub fn prologue(preamble: LinkSecurityPreamble, cluster: &str, binding: &[u8]) -> Vec<u8> {
    [&preamble.bytes(), cluster.as_bytes(), binding].concat()
}

fn noise_builder<'a>(prologue: &'a [u8], psk: &'a LinkPsk) -> Result<Builder<'a>, SecureChannelError> {
    let params = NOISE_PATTERN.parse().map_err(|_| SecureChannelError::Machine)?;
    Builder::new(params)
        .prologue(prologue)
        .and_then(|noise_builder| noise_builder.psk(0, psk.as_bytes()))
        .map_err(|_| SecureChannelError::Machine)
}

fn write_handshake_message(
    state: &mut HandshakeState,
) -> Result<[u8; NOISE_HANDSHAKE_MESSAGE_LEN], SecureChannelError> {
    let mut message = [0; NOISE_HANDSHAKE_MESSAGE_LEN];
    match state.write_message(&[], &mut message) {
        Ok(NOISE_HANDSHAKE_MESSAGE_LEN) => Ok(message),
        _ => Err(SecureChannelError::Machine),
    }
}

fn read(
    state: &mut HandshakeState,
    message: &[u8; NOISE_HANDSHAKE_MESSAGE_LEN],
) -> Result<(), SecureChannelError> {
    state.read_message(message, &mut []).map(|_| ()).map_err(|_| SecureChannelError::Handshake)
}

#[cfg(test)]
mod tests {
    use std::time::{Duration, Instant};

    use proptest::collection::vec;
    use proptest::prelude::*;

    use super::*;

    fn psk(byte: u8) -> LinkPsk {
        LinkPsk::from([byte; 32])
    }

    fn channels() -> (SecureChannel, SecureChannel) {
        let (initiator, first) = NoiseInitiator::new(b"blue", &psk(1)).unwrap();
        let (reply, responder) = respond_to_noise_handshake(b"blue", &[psk(2), psk(1)], &first).unwrap();
        (initiator.finish(&reply).unwrap(), responder)
    }

    fn sealed(sealer: &mut RecordSealer, plain: &[u8]) -> Vec<u8> {
        let mut out = Vec::new();
        sealer.seal(plain, &mut out).unwrap();
        out
    }

    #[test]
    fn another_key_or_cluster_or_a_changed_message_is_refused() {
        let (initiator, first) = NoiseInitiator::new(b"blue", &psk(1)).unwrap();
        assert!(matches!(
            respond_to_noise_handshake(b"blue", &[psk(2), psk(3)], &first),
            Err(SecureChannelError::Handshake)
        ));
        assert!(matches!(
            respond_to_noise_handshake(b"blue", &[], &first),
            Err(SecureChannelError::Handshake)
        ));
        assert!(matches!(
            respond_to_noise_handshake(b"green", &[psk(1)], &first),
            Err(SecureChannelError::Handshake)
        ));
        for position in 0..NOISE_HANDSHAKE_MESSAGE_LEN {
            let mut changed = first;
            changed[position] ^= 1;
            assert!(respond_to_noise_handshake(b"blue", &[psk(1)], &changed).is_err(), "byte {position}");
        }
        let (mut reply, _) = respond_to_noise_handshake(b"blue", &[psk(1)], &first).unwrap();
        reply[40] ^= 1;
        assert!(matches!(initiator.finish(&reply), Err(SecureChannelError::Handshake)));
    }

    #[test]
    fn a_replayed_first_message_leads_to_other_keys() {
        let (initiator, first) = NoiseInitiator::new(b"blue", &psk(1)).unwrap();
        let (reply, _) = respond_to_noise_handshake(b"blue", &[psk(1)], &first).unwrap();
        let mut recorded = sealed(&mut initiator.finish(&reply).unwrap().sealer, b"hello");
        let (_, mut again) = respond_to_noise_handshake(b"blue", &[psk(1)], &first).unwrap();
        assert_eq!(again.opener.open(&mut recorded, &mut Vec::new()), Err(SecureChannelError::Record));
    }

    #[test]
    fn repeated_reordered_and_reflected_records_are_refused() {
        let (mut a, mut b) = channels();
        let (one, two) = (sealed(&mut a.sealer, b"one"), sealed(&mut a.sealer, b"two"));
        assert_eq!(
            a.opener.open(&mut one.clone(), &mut Vec::new()),
            Err(SecureChannelError::Record),
            "reflected"
        );
        let mut out = Vec::new();
        b.opener.open(&mut one.clone(), &mut out).unwrap();
        assert_eq!(out, b"one");
        assert_eq!(b.opener.open(&mut one.clone(), &mut out), Err(SecureChannelError::Record), "repeated");
        let (mut a, mut b) = channels();
        let _left_out = sealed(&mut a.sealer, b"one");
        assert_eq!(
            b.opener.open(&mut sealed(&mut a.sealer, b"two"), &mut out),
            Err(SecureChannelError::Record)
        );
        assert_ne!(two, one);
    }

    #[test]
    fn keys_are_replaced_in_step_and_nonces_do_not_wrap() {
        let (mut a, mut b) = channels();
        a.sealer.0.records_per_key = 3;
        b.opener.0.records_per_key = 3;
        let before = *a.sealer.0.bytes;
        let mut out = Vec::new();
        for number in 0..10_u8 {
            let mut record = sealed(&mut a.sealer, &[number]);
            assert_eq!(b.opener.open(&mut record, &mut out), Ok(record.len()));
        }
        assert_eq!(out, (0..10).collect::<Vec<u8>>());
        assert_ne!(*a.sealer.0.bytes, before);
        a.sealer.0.records = u64::MAX;
        assert_eq!(a.sealer.seal(b"x", &mut out), Err(SecureChannelError::Exhausted));
    }

    #[test]
    fn an_empty_record_is_refused() {
        let (_, mut b) = channels();
        let mut record = [&16_u16.to_le_bytes()[..], &[0; 16]].concat();
        assert_eq!(b.opener.open(&mut record, &mut Vec::new()), Err(SecureChannelError::Record));
    }

    #[test]
    fn batches_beyond_a_record_are_cut() {
        let (mut a, mut b) = channels();
        let plain: Vec<u8> = (0..200_000_u32).map(|n| n as u8).collect();
        let mut records = sealed(&mut a.sealer, &plain);
        assert_eq!(records.len(), plain.len() + 4 * (RECORD_LENGTH_PREFIX_LEN + AEAD_TAG_LEN));
        let mut out = Vec::new();
        assert_eq!(b.opener.open(&mut records, &mut out), Ok(records.len()));
        assert!(out == plain);
    }

    proptest! {
        // Each case does a handshake, which is slow without optimisation.
        #![proptest_config(ProptestConfig::with_cases(48))]

        #[test]
        fn bytes_come_through_however_they_are_cut(
            batches in vec(vec(any::<u8>(), 0..300), 0..8), cuts in vec(1_usize..100, 1..40),
        ) {
            let (mut a, mut b) = channels();
            let wire: Vec<u8> = batches.iter().flat_map(|batch| sealed(&mut a.sealer, batch)).collect();
            let (mut buffer, mut out, mut rest) = (Vec::new(), Vec::new(), &wire[..]);
            for cut in cuts.iter().cycle() {
                let (piece, after) = rest.split_at((*cut).min(rest.len()));
                buffer.extend_from_slice(piece);
                rest = after;
                let done = b.opener.open(&mut buffer, &mut out).unwrap();
                buffer.drain(..done);
                if rest.is_empty() {
                    break;
                }
            }
            prop_assert_eq!(out, batches.concat());
            prop_assert!(buffer.is_empty());
        }

        #[test]
        fn any_flipped_bit_is_refused(plain in vec(any::<u8>(), 1..100), position in any::<prop::sample::Index>(), bit in 0..8) {
            let (mut a, mut b) = channels();
            let mut record = sealed(&mut a.sealer, &plain);
            let position = position.index(record.len());
            record[position] ^= 1_u8 << bit;
            let mut out = Vec::new();
            // If the length has become greater, the reader waits for bytes that do not come. Any other change is
            // noticed.
            prop_assert!(matches!(b.opener.open(&mut record, &mut out), Err(SecureChannelError::Record) | Ok(0)));
            prop_assert!(out.is_empty());
        }

        #[test]
        fn arbitrary_bytes_do_no_harm(mut noise in vec(any::<u8>(), 0..200)) {
            let (_, mut b) = channels();
            let mut out = Vec::new();
            let _ = b.opener.open(&mut noise, &mut out);
            prop_assert!(out.is_empty());
        }
    }

    #[test]
    #[ignore = "long: prints a throughput; run it in release"]
    fn long_throughput_of_sealing_and_opening() {
        for batch in [256, 4096, 60_000] {
            let (mut a, mut b) = channels();
            let plain = vec![7; batch];
            let (mut wire, mut out) = (Vec::new(), Vec::new());
            let rounds = (256 << 20) / batch;
            let (mut sealing, mut opening) = (Duration::ZERO, Duration::ZERO);
            for _ in 0..rounds {
                wire.clear();
                out.clear();
                let start = Instant::now();
                a.sealer.seal(&plain, &mut wire).unwrap();
                let sealed = Instant::now();
                b.opener.open(&mut wire, &mut out).unwrap();
                sealing += sealed - start;
                opening += sealed.elapsed();
            }
            let rate = |time: Duration| (rounds * batch) as f64 / time.as_secs_f64() / 1e9;
            println!(
                "batches of {batch} bytes: {:.2} GB/s sealed, {:.2} GB/s opened",
                rate(sealing),
                rate(opening)
            );
        }
    }
}
