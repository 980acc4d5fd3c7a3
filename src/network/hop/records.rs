//! Encodes frames as length-prefixed records, on a link or on one stream of a WAN link. Both ends cache the same recent
//! messages, so sending a message again for another node takes a few bytes. Numbers are sent as deltas, which repeat
//! and therefore compress to nearly nothing.

use std::collections::{BTreeMap, HashMap, VecDeque};
use std::sync::Arc;

use bytes::Bytes;
use rumormq_gossip::Message;
use rumormq_machine::FastHasher;
use rumormq_wire::frame::{self, LinkFrame};
use rumormq_wire::relay::RoutedHead;
use rumormq_wire::{BytesByPurpose, TrafficPurpose, kind};
use serde::{Deserialize, Serialize};

use crate::link::MalformedWanFrame;

/// The size of the cache of recent messages, in bytes. The newest message is always cached, whatever its size.
const RECENT_MESSAGE_CACHE_BYTES: usize = 2 << 20;
/// The overhead that each cached message counts for, besides its own bytes.
const CACHED_MESSAGE_OVERHEAD_BYTES: usize = 64;
/// The most pairs of source and destination that have a short channel number. Beyond that, the numbering restarts.
const NODE_PAIR_CHANNELS_MAX: usize = 1 << 16;
/// Decoded frames are handed to the caller in batches of about this many bytes.
const DECODED_FRAME_BATCH_BYTES: usize = 256 << 10;
/// The most bytes in one record: the largest frame body, with room for the record's header.
const HOP_RECORD_BYTES_MAX: usize = frame::MAX_BODY_LEN + 4096;

/// A control message between the two ends of a WAN link, which is not routed further.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum WanControl {
    /// Asks for `Pong`. It has the sender's time and its last round trip, in microseconds.
    Ping(u64, u64),
    /// Answers a `Ping` with its timestamp, plus the time for which the answer has waited.
    Pong(u64),
    /// A message of the replicated sets.
    Gossip(Message),
    /// Asks the end that has dialled to dial again with QUIC.
    WantQuic,
}

#[derive(Serialize, Deserialize)]
enum HopRecord<'a> {
    /// A forwarded publish that is not cached yet: the channel, the frame's flags, the deltas of the stream position
    /// and of the publish number, and the rest of the frame's body.
    Forward(u32, u8, i64, i64, #[serde(with = "serde_bytes")] &'a [u8]),
    /// A forwarded publish that is cached: the channel, the frame's flags, and the deltas of the stream position and of
    /// the cache index.
    Repeat(u32, u8, i64, i64),
    /// Any other frame: its channel, its type, its flags and its body.
    Frame(u32, u8, u8, #[serde(with = "serde_bytes")] &'a [u8]),
    /// Assigns the next channel number to a source and destination, so that later records need no routing header.
    Channel(RoutedHead),
    Control(WanControl),
}

/// One result of decoding the records of a hop.
#[derive(Debug, PartialEq)]
pub enum HopDecoderOutput<'a> {
    /// Whole frames that share this routing header.
    Frames(&'a RoutedHead, &'a [u8]),
    /// A message between the two ends of a WAN link.
    Control(WanControl),
}

/// The result of decoding one record.
enum HopRecordOutcome {
    /// A frame with this routing header was appended to the output.
    Frame(Arc<RoutedHead>),
    Control(WanControl),
    Nothing,
}

/// The last numbers sent for one pair of nodes, against which the next ones are delta-encoded. A QoS 0 publish has no
/// stream position, and leaves `position` unchanged.
#[derive(Clone, Copy, Debug, Default)]
struct DeltaEncodingBases {
    position: u64,
    publish: u64,
    index: u64,
}

/// The cache of recent messages that both ends of a hop keep alike. Each entry begins with the number of its publish.
#[derive(Debug, Default)]
struct RecentMessageCache {
    messages: VecDeque<Bytes>,
    first: u64,
    bytes: usize,
}

/// Encodes frames as records, and replaces a recently sent message by a reference to it.
#[derive(Debug, Default)]
pub struct HopRecordEncoder {
    channels: BTreeMap<Arc<RoutedHead>, (u32, DeltaEncodingBases)>,
    recent: RecentMessageCache,
    indexes: HashMap<Bytes, u64, FastHasher>,
    /// The records that were not taken yet.
    pub out: VecDeque<u8>,
    /// The encoded bytes, by purpose, that the traffic metrics have not counted yet.
    pub uncounted: BytesByPurpose,
}

/// Turns records back into frames, and resolves the references to recently received messages.
#[derive(Debug, Default)]
pub struct HopRecordDecoder {
    channels: Vec<(Arc<RoutedHead>, DeltaEncodingBases)>,
    recent: RecentMessageCache,
}

/// The flag of a record that marks a forwarded publish with QoS 0. Frames do not use this bit.
const QOS0_RECORD_FLAG: u8 = 0x80;

impl RecentMessageCache {
    /// Caches a message, and returns its index. Calls `forget` with each evicted message.
    fn push(&mut self, message: Bytes, mut forget: impl FnMut(Bytes)) -> u64 {
        self.bytes += message.len() + CACHED_MESSAGE_OVERHEAD_BYTES;
        self.messages.push_back(message);
        while self.bytes > RECENT_MESSAGE_CACHE_BYTES
            && self.messages.len() > 1
            && let Some(oldest) = self.messages.pop_front()
        {
            (self.bytes, self.first) =
                (self.bytes - oldest.len() - CACHED_MESSAGE_OVERHEAD_BYTES, self.first + 1);
            forget(oldest);
        }
        self.first + self.messages.len() as u64 - 1
    }
}

/// Returns the delta from `last` to `number`, and stores `number` in `last`.
fn delta_encode(last: &mut u64, number: u64) -> i64 {
    number.wrapping_sub(std::mem::replace(last, number)).cast_signed()
}

/// Adds the delta `step` to `last`, and returns the result.
fn delta_decode(last: &mut u64, step: i64) -> u64 {
    *last = last.wrapping_add_signed(step);
    *last
}

/// Encodes a value with postcard. That cannot fail for the types used here.
fn encoded(value: &impl Serialize) -> Vec<u8> {
    postcard::to_vec(value).unwrap_or_default()
}

impl HopRecordEncoder {
    /// Appends a control message to `out`, and returns its encoded length.
    pub fn encode_control(&mut self, control: WanControl) -> usize {
        let purpose = if matches!(control, WanControl::Gossip(_)) {
            TrafficPurpose::Repair
        } else {
            TrafficPurpose::Membership
        };
        self.append(&HopRecord::Control(control), purpose)
    }

    /// Encodes whole frames with the routing header `head`, and appends them to `out`.
    pub fn encode_frames(&mut self, head: &Arc<RoutedHead>, mut frames: &[u8]) {
        while let Ok(Some((_, length))) = LinkFrame::parse(frames) {
            let (frame, rest) = frames.split_at(length);
            self.encode_frame(head, frame);
            frames = rest;
        }
    }

    /// Encodes one whole frame with the routing header `head`, and appends it to `out`.
    pub fn encode_frame(&mut self, head: &Arc<RoutedHead>, bytes: &[u8]) {
        let (Ok(Some((frame, _))), Some(&flags)) = (LinkFrame::parse(bytes), bytes.get(frame::HEAD_LEN - 1))
        else {
            return;
        };
        let purpose = TrafficPurpose::of(frame);
        if !self.channels.contains_key(head) {
            if self.channels.len() == NODE_PAIR_CHANNELS_MAX {
                self.channels.clear();
            }
            self.channels.insert(head.clone(), (self.channels.len() as u32, DeltaEncodingBases::default()));
            self.append(&HopRecord::Channel(RoutedHead::clone(head)), purpose);
        }
        let Some((channel, steps)) = self.channels.get_mut(head) else { return };
        let forward =
            postcard::take_from_bytes::<u64>(frame.body).ok().filter(|_| frame.kind == kind::FORWARD);
        let forward = forward
            .and_then(|(position, it)| Some((position, it, postcard::take_from_bytes::<u64>(it).ok()?)));
        let Some((position, message, (publish, rest))) = forward else {
            let record = HopRecord::Frame(*channel, frame.kind, flags, frame.body);
            self.append(&record, purpose);
            return;
        };
        let (flags, position) = match position {
            0 => (flags | QOS0_RECORD_FLAG, 0),
            _ => (flags & !QOS0_RECORD_FLAG, delta_encode(&mut steps.position, position)),
        };
        let record = match self.indexes.get(message) {
            Some(index) => {
                HopRecord::Repeat(*channel, flags, position, delta_encode(&mut steps.index, *index))
            }
            None => {
                let message = Bytes::from([&encoded(&publish), rest].concat());
                steps.index = self.recent.push(message.clone(), |old| _ = self.indexes.remove(&old));
                self.indexes.insert(message, steps.index);
                HopRecord::Forward(*channel, flags, position, delta_encode(&mut steps.publish, publish), rest)
            }
        };
        self.append(&record, purpose);
    }

    fn append(&mut self, record: &HopRecord<'_>, purpose: TrafficPurpose) -> usize {
        let (bytes, before) = (encoded(record), self.out.len());
        self.out.extend(encoded(&bytes.len()));
        self.out.extend(&bytes);
        self.uncounted.add(purpose, self.out.len() - before);
        bytes.len()
    }
}

impl HopRecordDecoder {
    /// Removes the complete records from `stream`, and gives their content to `handle`.
    pub fn read<E: From<MalformedWanFrame>>(
        &mut self,
        stream: &mut Vec<u8>,
        mut handle: impl FnMut(HopDecoderOutput<'_>) -> Result<(), E>,
    ) -> Result<(), E> {
        let (mut used, mut frames, mut way) = (0, Vec::new(), None::<Arc<RoutedHead>>);
        loop {
            let before = frames.len();
            let Some((applied, length)) = self.decode(stream.get(used..).unwrap_or_default(), &mut frames)?
            else {
                break;
            };
            used += length;
            match applied {
                HopRecordOutcome::Frame(head)
                    if way.as_ref() == Some(&head) && before < DECODED_FRAME_BATCH_BYTES => {}
                HopRecordOutcome::Frame(head) => {
                    if let Some(former) = way.replace(head) {
                        handle(HopDecoderOutput::Frames(&former, frames.get(..before).unwrap_or_default()))?;
                    }
                    frames.drain(..before);
                }
                HopRecordOutcome::Control(control) => handle(HopDecoderOutput::Control(control))?,
                HopRecordOutcome::Nothing => {}
            }
        }
        stream.drain(..used);
        if stream.is_empty() {
            stream.shrink_to(DECODED_FRAME_BATCH_BYTES);
        }
        way.map_or(Ok(()), |head| handle(HopDecoderOutput::Frames(&head, &frames)))
    }

    /// Reads the first record of `input`. Returns it with its length, or `None` while it is incomplete.
    fn decode(
        &mut self,
        input: &[u8],
        frames: &mut Vec<u8>,
    ) -> Result<Option<(HopRecordOutcome, usize)>, MalformedWanFrame> {
        let (length, rest) = match postcard::take_from_bytes::<usize>(input) {
            Ok((length, rest)) if length <= HOP_RECORD_BYTES_MAX => (length, rest),
            Err(postcard::DeserializerError::Decode(postcard::DecodeError::Pop(_))) => return Ok(None),
            _ => return Err(MalformedWanFrame),
        };
        let Some(record) = rest.get(..length) else { return Ok(None) };
        let record = postcard::from_bytes(record).map_err(|_| MalformedWanFrame)?;
        Ok(Some((self.apply(record, frames).ok_or(MalformedWanFrame)?, input.len() - rest.len() + length)))
    }

    fn apply(&mut self, record: HopRecord<'_>, frames: &mut Vec<u8>) -> Option<HopRecordOutcome> {
        let (channel, flags, position, index) = match record {
            HopRecord::Control(control) => return Some(HopRecordOutcome::Control(control)),
            HopRecord::Channel(head) => {
                if self.channels.len() == NODE_PAIR_CHANNELS_MAX {
                    self.channels.clear();
                }
                self.channels.push((Arc::new(head), DeltaEncodingBases::default()));
                return Some(HopRecordOutcome::Nothing);
            }
            HopRecord::Frame(channel, kind, flags, body) => {
                append_frame(frames, kind, flags, [body, &[]])?;
                return Some(HopRecordOutcome::Frame(self.channels.get(channel as usize)?.0.clone()));
            }
            HopRecord::Forward(channel, flags, position, publish, rest) => {
                let steps = &mut self.channels.get_mut(channel as usize)?.1;
                let publish = encoded(&delta_decode(&mut steps.publish, publish));
                steps.index = self.recent.push([&publish, rest].concat().into(), drop);
                (channel, flags, position, 0)
            }
            HopRecord::Repeat(channel, flags, position, index) => (channel, flags, position, index),
        };
        let (head, steps) = self.channels.get_mut(channel as usize)?;
        let message = self
            .recent
            .messages
            .get(delta_decode(&mut steps.index, index).checked_sub(self.recent.first)? as usize)?;
        let position =
            if flags & QOS0_RECORD_FLAG == 0 { delta_decode(&mut steps.position, position) } else { 0 };
        append_frame(frames, kind::FORWARD, flags & !QOS0_RECORD_FLAG, [&encoded(&position), message])?;
        Some(HopRecordOutcome::Frame(head.clone()))
    }
}

fn append_frame(out: &mut Vec<u8>, kind: u8, flags: u8, body: [&[u8]; 2]) -> Option<()> {
    let start = out.len();
    frame::append(out, kind, false, |out| body.iter().for_each(|part| out.extend_from_slice(part))).ok()?;
    *out.get_mut(start + frame::HEAD_LEN - 1)? = flags;
    Some(())
}
