use std::sync::Arc;
use std::time::{Duration, Instant};

use proptest::collection::vec;
use proptest::prelude::*;
use rumormq_gossip::{Incarnation, IncarnationId, NodeName};
use rumormq_mqtt::codec::packet::{PropertySet, QoS};
use rumormq_mqtt::message::ApplicationMessage;
use rumormq_mqtt::topic::{Topic, TopicFilter};
use rumormq_storage::backlog::LatestOnlyTopics;
use rumormq_wire::forward::{
    self, ForwardPosition, ForwardSkip, PublishNumberAndStamp, append_forward_frame,
};
use rumormq_wire::gossip::{DELTA, RETAINED_SETS};
use rumormq_wire::relay::RoutedHead;
use rumormq_wire::{frame, kind};

use super::chunks::{CompressionWindow, LinkStreamDemultiplexer, LinkStreamMultiplexer};
use super::records::HopRecordEncoder;
use super::{
    HopDecoderOutput, HopDrops, HopQueue, HopRecordDecoder, HopWriteLimits, HopWriteSize, LinkWriteBatch,
    SlowHopReader, SlowHopWriter,
};
use crate::link::MalformedWanFrame;

fn way(from: u8, to: u8) -> Arc<RoutedHead> {
    let incarnation_id = |it| IncarnationId {
        name: NodeName::parse(&format!("n{it}@h")).unwrap(),
        incarnation: Incarnation(1),
    };
    Arc::new(RoutedHead::new(incarnation_id(from), incarnation_id(to)))
}

fn frame_of(kind: u8, position: u64, publish: u64, rest: &[u8]) -> Vec<u8> {
    let (mut out, body) = (Vec::new(), [&postcard::to_vec(&(position, publish)).unwrap(), rest].concat());
    frame::append(&mut out, kind, false, |out| out.extend(body)).unwrap();
    out
}

proptest! {
    #[test]
    fn frames_come_out_as_they_went_in(
        frames in vec((0..3u8, any::<bool>(), prop_oneof![0..4u64, any::<u64>()], 0..4u64, vec(0..2u8, 0..3)), 0..40),
        is_compressed in any::<bool>(),
        piece in 1..50usize,
    ) {
        let kind = |is_forward| if is_forward { kind::FORWARD } else { kind::HANDOVER };
        let frames: Vec<_> = frames.iter().map(|it| (way(9, it.0), frame_of(kind(it.1), it.2, it.3, &it.4))).collect();
        let mut encoder = HopRecordEncoder::default();
        frames.iter().for_each(|(way, frame)| encoder.encode_frame(way, frame));
        let sent = LinkStreamMultiplexer::new(is_compressed.then_some(CompressionWindow::Small)).unwrap().write([b"urgent", encoder.out.make_contiguous(), b"", b"", b""]).unwrap();
        let mut reader = LinkStreamDemultiplexer::new(is_compressed).unwrap();
        sent.chunks(piece).flat_map(|piece| [piece].into_iter().chain([&[][..]; 20])).for_each(|mut piece| while reader.read(&mut piece).unwrap() {});
        let mut read = Vec::new();
        HopRecordDecoder::default().read::<MalformedWanFrame>(&mut reader.streams[1], |decoded| {
            let HopDecoderOutput::Frames(way, mut rest) = decoded else { panic!("{decoded:?}") };
            while let Some((_, length)) = frame::LinkFrame::parse(rest).unwrap() {
                read.push((Arc::new(way.clone()), rest.split_off(..length).unwrap().to_vec()));
            }
            Ok(())
        }).unwrap();
        prop_assert_eq!((&reader.streams[0][..], read), (&b"urgent"[..], frames));
    }
}

#[test]
fn a_message_for_a_further_node_takes_a_few_bytes() {
    let mut encoder = HopRecordEncoder::default();
    for publish in 1..=100 {
        (1..=3).for_each(|to| {
            encoder.encode_frame(&way(0, to), &frame_of(kind::FORWARD, publish, publish, &[7; 1000]))
        });
    }
    assert!(encoder.out.len() < 100 * 1030, "{}", encoder.out.len());
}

#[test]
fn acknowledgements_overtake_origins_share_and_qos_0_gets_stale() {
    let (mut queue, now, mut dropped) = (HopQueue::default(), Instant::now(), HopDrops::default());
    queue.push(&way(1, 9), &frame_of(kind::FORWARD, 1, 1, &[0; 1000]).repeat(100), now);
    queue.push(&way(2, 9), &frame_of(kind::FORWARD, 1, 1, &[0; 1000]).repeat(100), now);
    queue.push(
        &way(3, 9),
        &[frame_of(kind::FORWARD, 0, 1, &[]), frame_of(kind::FORWARD_ACK, 1, 1, &[])].concat(),
        now,
    );
    assert_eq!(queue.take_urgent().1.len(), 1);
    let first: Vec<_> =
        (0..40).filter_map(|_| queue.pop(false, &mut dropped, now + Duration::from_secs(11))).collect();
    let of_second = first.iter().filter(|queued| queued.head == way(2, 9)).count();
    assert!((15..=25).contains(&of_second) && dropped.stale == 1, "{of_second} {dropped:?}");
}

#[test]
fn a_batch_with_a_long_frame_goes_back_in_front_of_later_frames() {
    let (mut queue, now, mut dropped) = (HopQueue::default(), Instant::now(), HopDrops::default());
    let frames =
        [(1, 10), (2, 100_000), (3, 10)].map(|(at, len)| frame_of(kind::FORWARD, at, at, &vec![0; len]));
    queue.push(&way(1, 9), &frames.concat(), now);
    let passing = queue.take(1000, &mut dropped, now);
    let batch = LinkWriteBatch { carried: Vec::new(), own: &mut Vec::new(), passing };
    assert!(batch.passing.len() == 2 && batch.has_long_frame());
    assert_eq!(queue.put_back(batch.passing, &mut dropped, now), 0);
    let sent = std::iter::from_fn(|| queue.pop(false, &mut dropped, now)).map(|it| it.frame.to_vec());
    assert!(sent.eq(frames) && queue.routed_bytes() == 0);
}

#[test]
fn the_wait_for_a_hop_counts_against_message_expiry() {
    let (mut queue, now, mut dropped) = (HopQueue::default(), Instant::now(), HopDrops::default());
    for (sequence, expiry_secs) in [(0, Some(2)), (1, Some(2)), (2, Some(60)), (3, None)] {
        let message = ApplicationMessage {
            topic: Topic::new("valve").unwrap(),
            payload: b"open",
            backing: None,
            qos: if sequence == 0 { QoS::AtMostOnce } else { QoS::AtLeastOnce },
            retain: false,
            properties: &PropertySet::EMPTY,
            expires_at: expiry_secs.map(|secs| now + Duration::from_secs(secs)),
        };
        let (publication, mut frame) = (PublishNumberAndStamp { number: 7, retained: None }, Vec::new());
        append_forward_frame(&mut frame, ForwardPosition { sequence, publication }, &message, None, now)
            .unwrap();
        queue.push(&way(1, 9), &frame, now);
    }
    let later = now + Duration::from_millis(2500);
    let sent = std::iter::from_fn(|| queue.pop(false, &mut dropped, later)).map(|queued| {
        let (frame, _) = frame::LinkFrame::parse(&queued.frame).unwrap().unwrap();
        if frame.kind == kind::FORWARD_SKIP {
            return format!("{:?}", postcard::from_bytes::<ForwardSkip>(frame.body).unwrap());
        }
        let left = |message: &ApplicationMessage<'_>| message.expires_at.map(|at| at - later);
        forward::read(frame.body, later, |place, it, _| format!("{} {:?}", place.sequence, left(it))).unwrap()
    });
    assert_eq!(Vec::from_iter(sent), ["ForwardSkip { to: 1, after: 0 }", "2 Some(58s)", "3 None"]);
    assert_eq!((dropped.expired, queue.routed_bytes()), (2, 0));
}

#[test]
fn a_repeated_forward_replaces_only_earlier_ones_of_its_stream() {
    let (setting, now) = (Arc::new(LatestOnlyTopics::default()), Instant::now());
    setting.filters.replace(&[TopicFilter::parse("position").unwrap()]);
    let mut queue = HopQueue::new(setting);
    for sequence in [1, 2, 3, 3, 1, 2, 3] {
        let message = ApplicationMessage {
            topic: Topic::new("position").unwrap(),
            payload: b"52.5,13.4",
            backing: None,
            qos: QoS::AtLeastOnce,
            retain: false,
            properties: &PropertySet::EMPTY,
            expires_at: None,
        };
        let publication = PublishNumberAndStamp { number: 2 * sequence, retained: None };
        let mut frame = Vec::new();
        append_forward_frame(&mut frame, ForwardPosition { sequence, publication }, &message, None, now)
            .unwrap();
        queue.push(&way(1, 9), &frame, now);
    }
    let has_message = std::iter::from_fn(|| queue.pop(false, &mut HopDrops::default(), now))
        .map(|queued| frame::LinkFrame::parse(&queued.frame).unwrap().unwrap().0.kind == kind::FORWARD);
    assert_eq!(Vec::from_iter(has_message), [false, false, true, true, false, false, true]);
}

#[test]
fn an_offer_and_then_gossip_overtake_a_long_message_and_forwards_keep_their_order() {
    let (queue, now) = (parking_lot::Mutex::<HopQueue>::default(), Instant::now());
    let (mut writer, mut reader) =
        (SlowHopWriter::new(None, now).unwrap(), SlowHopReader::new(false).unwrap());
    let forwards =
        [frame_of(kind::FORWARD, 1, 1, &[7; 100_000]), frame_of(kind::FORWARD, 0, 2, &[])].concat();
    let urgent = [frame_of(kind::LETTER, 1, 1, &[]), frame_of(kind::GOSSIP, 1, 1, &[])].concat();
    let mut read = Vec::new();
    for frames in [&forwards[..], &urgent].into_iter().chain([&[][..]; 60]) {
        queue.lock().push(&way(1, 1), frames, now);
        writer.encode(HopWriteSize::FIRST, &queue, &mut (), now + Duration::from_secs(60));
        let part = writer.poll_write(writer.limits_of_encoded_size(false)).unwrap();
        let note = |decoded: HopDecoderOutput<'_>| {
            let HopDecoderOutput::Frames(_, frames) = decoded else { return Err(MalformedWanFrame) };
            read.extend_from_slice(frames);
            Ok(())
        };
        reader.read(&mut &part.bytes[..], note).unwrap();
    }
    assert!(read == [urgent, forwards].concat());
    assert_eq!(queue.lock().direct_bytes(), 0);
}

/// Returns a frame with a delta of retained messages.
fn retained_delta(bytes: usize) -> Vec<u8> {
    frame_of(kind::GOSSIP, DELTA.into(), RETAINED_SETS[0].0.into(), &vec![7; bytes])
}

#[test]
fn a_retained_message_does_not_overtake_earlier_publishes() {
    let (mut queue, now) = (HopQueue::default(), Instant::now());
    let frames = [frame_of(kind::FORWARD, 0, 1, &[]), retained_delta(5)];
    queue.push(&way(1, 1), &frames.concat(), now);
    assert_eq!(
        Vec::from_iter(queue.take(1000, &mut HopDrops::default(), now).iter().map(|it| it.frame.to_vec())),
        frames
    );
}

#[test]
fn urgent_frames_wait_for_room_only_up_to_a_limit() {
    let (queue, now) = (parking_lot::Mutex::<HopQueue>::default(), Instant::now());
    let mut writer = SlowHopWriter::new(None, now).unwrap();
    let written = [(); 5].map(|()| {
        queue.lock().push(&way(1, 1), &frame_of(kind::LETTER, 1, 1, &vec![7; 1_000_000]), now);
        writer.encode(HopWriteSize::FIRST, &queue, &mut (), now);
        writer.poll_write(HopWriteLimits::default()).unwrap().bytes.len() / 1_000_000
    });
    assert_eq!(written, [0, 0, 0, 0, 5]);
}

#[test]
fn background_waits_for_grants_keeps_its_order_and_is_sent_once() {
    let (queue, now) = (parking_lot::Mutex::<HopQueue>::default(), Instant::now());
    let (mut writer, mut reader) =
        (SlowHopWriter::new(None, now).unwrap(), SlowHopReader::new(false).unwrap());
    let mut pass = |frames: &[u8], is_open, granted| {
        queue.lock().push(&way(1, 1), frames, now);
        writer.background.is_open = is_open;
        writer.encode(HopWriteSize::WHOLE, &queue, &mut (), now);
        let limits = HopWriteLimits { background: granted, ..writer.limits_of_encoded_size(false) };
        let part = writer.poll_write(limits).unwrap();
        let mut read = Vec::new();
        let note = |decoded: HopDecoderOutput<'_>| {
            let HopDecoderOutput::Frames(_, frames) = decoded else { return Err(MalformedWanFrame) };
            read.extend_from_slice(frames);
            Ok(())
        };
        reader.read(&mut &part.bytes[..], note).unwrap();
        (read, reader.awaits_background())
    };
    let [long, short] = [5000, 5].map(retained_delta);
    let forward = frame_of(kind::FORWARD, 1, 1, &[]);
    assert_eq!(pass(&long, false, 0), (long.clone(), false));
    assert_eq!(pass(&short, true, 0), (short.clone(), false));
    for _ in 0..2 {
        assert_eq!(pass(&long, true, 0), (vec![], true));
        assert_eq!(pass(&[&short[..], &long, &forward].concat(), true, 3000), (forward.clone(), true));
        assert_eq!(pass(&[], true, 3000), ([&long[..], &short].concat(), false));
    }
}
