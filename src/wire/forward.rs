//! The frames that carry forwards, the publishes that one node sends to another, and their acknowledgements.

// This module handles input from other nodes, which must never cause a panic.
#![cfg_attr(not(test), warn(clippy::expect_used, clippy::indexing_slicing, clippy::unwrap_used))]

use std::convert::Infallible;
use std::sync::Arc;
use std::time::{Duration, Instant};

use postcard::{DeserializerError, UnexpectedEnd};
use rumormq_gossip::Stamp;
use rumormq_mqtt::codec::packet::QoS;
use rumormq_mqtt::message::{
    ApplicationMessage, ForwardedProperties, is_urgent_number, remaining_expiry_secs,
};
use rumormq_mqtt::topic::{SubscriptionFilter, Topic};
use serde::{Deserialize, Serialize};
use smallvec::SmallVec;

use super::frame::{self, FrameError, LinkFrame};
use super::kind;

/// The part of a forward before the payload. The payload is the rest of the frame.
#[derive(Debug, PartialEq, Serialize, Deserialize)]
struct ForwardHead<'a> {
    /// The position in the stream. It is 0 for QoS 0, which is not in the stream.
    sequence: u64,
    publication: PublishNumberAndStamp,
    qos: u8,
    retain: bool,
    expiry_secs: Option<u32>,
    topic: &'a str,
    #[serde(borrow)]
    properties: Option<ForwardedProperties<'a>>,
    /// Whether the forward is only for `shares`, because plain subscribers had it before.
    only_shares: bool,
    /// The shared subscriptions of the message. The receiver chooses a member for each.
    #[serde(borrow)]
    shares: Vec<ForwardedGroupDelivery<'a>>,
}

/// A message's delivery to one group.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ForwardedGroupDelivery<'a> {
    /// The group's name.
    pub name: &'a str,
    /// The group's topic filter.
    pub filter: &'a str,
    /// See [`GroupMemberSelector::key`](rumormq_router::GroupMemberSelector::key).
    pub key: u64,
    /// The number under which the origin keeps the message until a member acknowledges it, or 0 if it does not keep it.
    pub copy: u64,
}

/// The shared subscriptions that a forwarded publish is for.
#[derive(Clone, Debug, Default)]
pub struct ForwardTargetGroups {
    /// Whether the publish is only for these shared subscriptions, and not for ordinary subscribers.
    pub only: bool,
    /// The shared subscriptions.
    pub list: SmallVec<OwnedGroupDelivery, 1>,
}

/// An owned [`ForwardedGroupDelivery`].
#[derive(Clone, Debug)]
pub struct OwnedGroupDelivery {
    /// The group.
    pub share: Arc<SubscriptionFilter>,
    /// See [`ForwardedGroupDelivery::key`].
    pub key: u64,
    /// The number under which the origin keeps the message, or 0; see [`ForwardedGroupDelivery::copy`].
    pub copy: u64,
}

/// The receivers of a forward on the destination.
#[derive(Clone, Copy, Debug)]
pub struct ForwardRecipients<'a> {
    /// Whether subscribers outside shared subscriptions get the publish.
    pub plain: bool,
    /// The groups in each of which one member gets the publish.
    pub shares: &'a [ForwardedGroupDelivery<'a>],
    /// The position of the forward in its stream.
    pub sequence: u64,
}

/// An acknowledgement for forwards of a stream.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ForwardAck {
    /// The sessions of the destination have all forwards up to this one.
    pub sequence: u64,
    /// The origin may forget all forwards up to this one. It is sent only if it differs from `sequence`.
    pub released: u64,
    /// Whether a session that has moved will fetch these publishes later, so that the origin has to store them.
    pub is_pinned: bool,
}

impl ForwardAck {
    /// Appends the frame.
    pub fn append(self, out: &mut Vec<u8>) {
        match self.released == self.sequence {
            _ if self.is_pinned => {
                append_small_frame(out, kind::FORWARD_ACK, &(self.sequence, self.released, true))
            }
            true => append_small_frame(out, kind::FORWARD_ACK, &self.sequence),
            false => append_small_frame(out, kind::FORWARD_ACK, &(self.sequence, self.released)),
        }
    }

    /// Reads the frame's body.
    pub fn read(body: &[u8]) -> Result<ForwardAck, DeserializerError<UnexpectedEnd, Infallible>> {
        let (sequence, rest) = postcard::take_from_bytes(body)?;
        let (released, rest) =
            if rest.is_empty() { (sequence, rest) } else { postcard::take_from_bytes(rest)? };
        Ok(ForwardAck { sequence, released, is_pinned: rest == [1] })
    }
}

/// Announces that forwards of the stream up to `to` will not come. The origin has dropped them, or was told that they
/// arrived.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ForwardSkip {
    /// The last forward that will not come.
    pub to: u64,
    /// The last stream position that was sent or skipped before this gap.
    pub after: u64,
}

/// The error for a malformed forward from a peer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the peer sent a malformed forward")]
pub struct MalformedForward;

/// The number that an origin gives a publish, and the stamp if the publish is retained.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PublishNumberAndStamp {
    /// The number of the publish among those of its origin. Together with the origin, it identifies the publish.
    pub number: u64,
    /// The stamp that a retained message got where it was published.
    pub retained: Option<Stamp>,
}

/// The position of a publish in a stream.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ForwardPosition {
    /// The position in the stream. It is 0 for QoS 0.
    pub sequence: u64,
    /// The publish.
    pub publication: PublishNumberAndStamp,
}

impl ForwardTargetGroups {
    /// Returns the shares as they are sent.
    fn forwarded(&self) -> Vec<ForwardedGroupDelivery<'_>> {
        self.list.iter().filter_map(OwnedGroupDelivery::forwarded).collect()
    }
}

impl ForwardRecipients<'_> {
    /// Returns addressees without any shared subscription, for the publish at this stream position.
    pub const fn plain(sequence: u64) -> ForwardRecipients<'static> {
        ForwardRecipients { plain: true, shares: &[], sequence }
    }
}

impl OwnedGroupDelivery {
    fn forwarded(&self) -> Option<ForwardedGroupDelivery<'_>> {
        let name = self.share.share.as_ref()?.as_str();
        Some(ForwardedGroupDelivery {
            name,
            filter: self.share.filter.as_str(),
            key: self.key,
            copy: self.copy,
        })
    }
}

/// Appends the frame that forwards a publish to another node.
pub fn append_forward_frame(
    out: &mut Vec<u8>,
    place: ForwardPosition,
    application: &ApplicationMessage<'_>,
    shares: Option<&ForwardTargetGroups>,
    now: Instant,
) -> Result<(), FrameError> {
    append_with_head(out, None, &head_of(place, application, shares, now), application.payload)
}

/// Appends the early copy of an urgent forward. `after` is the publish of the copy before it.
pub fn append_ahead_frame(
    out: &mut Vec<u8>,
    (after, place): (u64, ForwardPosition),
    application: &ApplicationMessage<'_>,
    shares: Option<&ForwardTargetGroups>,
    now: Instant,
) -> Result<(), FrameError> {
    append_with_head(out, Some(after), &head_of(place, application, shares, now), application.payload)
}

#[inline]
fn head_of<'a>(
    place: ForwardPosition,
    application: &ApplicationMessage<'a>,
    shares: Option<&'a ForwardTargetGroups>,
    now: Instant,
) -> ForwardHead<'a> {
    ForwardHead {
        only_shares: shares.is_some_and(|shares| shares.only),
        shares: shares.map_or(Vec::new(), ForwardTargetGroups::forwarded),
        sequence: place.sequence,
        publication: place.publication,
        qos: application.qos as u8,
        retain: application.retain,
        expiry_secs: remaining_expiry_secs(application.expires_at, now),
        topic: application.topic.as_str(),
        properties: ForwardedProperties::of(application.properties),
    }
}

/// Appends a forward, or with `after` an early copy.
#[inline]
fn append_with_head(
    out: &mut Vec<u8>,
    after: Option<u64>,
    head: &ForwardHead<'_>,
    payload: &[u8],
) -> Result<(), FrameError> {
    frame::append(out, after.map_or(kind::FORWARD, |_| kind::FORWARD_AHEAD), after.is_some(), |out| {
        after.inspect(|after| append_postcard(out, after));
        append_postcard(out, head);
        out.extend_from_slice(payload);
    })
}

/// A forward or an early copy, as a hop reads it.
struct ParsedForward<'a> {
    after: Option<u64>,
    head: ForwardHead<'a>,
    payload: &'a [u8],
    late: bool,
}

impl ParsedForward<'_> {
    fn of(frame: &[u8]) -> Option<ParsedForward<'_>> {
        let (frame, _) = LinkFrame::parse(frame).ok()??;
        let (after, body) = split_ahead(frame).ok()?;
        let (head, payload) = postcard::take_from_bytes(body).ok()?;
        Some(ParsedForward { after, head, payload, late: frame.late })
    }

    /// Returns the frame that keeps the place of the forward, without its message. An early copy becomes an expired one.
    fn without_message(self) -> Vec<u8> {
        let (mut frame, sequence) = (Vec::new(), self.head.sequence);
        if self.after.is_some() {
            let head = ForwardHead { expiry_secs: Some(0), properties: None, ..self.head };
            // The frame is shorter than before.
            let _ = append_with_head(&mut frame, self.after, &head, &[]);
        } else if let Some(after) = sequence.checked_sub(1) {
            append_small_frame(&mut frame, kind::FORWARD_SKIP, &ForwardSkip { to: sequence, after });
        }
        frame
    }
}

/// Returns the body of a forward. For an early copy, also returns the publish of the copy before it.
#[inline]
pub fn split_ahead(frame: LinkFrame<'_>) -> Result<(Option<u64>, &[u8]), MalformedForward> {
    match frame.kind {
        kind::FORWARD => Ok((None, frame.body)),
        kind::FORWARD_AHEAD => postcard::take_from_bytes(frame.body)
            .map(|(after, body)| (Some(after), body))
            .map_err(|_| MalformedForward),
        _ => Err(MalformedForward),
    }
}

/// Returns whether a frame has an urgent publish with QoS 0. No stream has a place for that, so it overtakes by itself.
pub fn is_urgent_at_most_once(frame: LinkFrame<'_>) -> bool {
    frame.kind == kind::FORWARD
        && frame
            .body
            .strip_prefix(&[0])
            .is_some_and(|rest| postcard::from_bytes(rest).is_ok_and(is_urgent_number))
}

/// Returns the topic and the retain flag of a frame's message, unless it is for a group, or is an early copy. Without its copy,
/// a forward would arrive after the copy of a newer one.
pub fn replaceable_topic(frame: &[u8]) -> Option<(&str, bool)> {
    let ParsedForward { after, head, .. } = ParsedForward::of(frame)?;
    (after.is_none() && head.shares.is_empty()).then_some((head.topic, head.retain))
}

/// Returns whether one forward comes after another one in their stream. A stream that is sent again on a new
/// path repeats forwards, so the order of arrival does not tell. Forwards with QoS 0 have only their publishes' numbers.
pub fn is_later_forward(frame: &[u8], other: &[u8]) -> bool {
    let place = |frame| ParsedForward::of(frame).map(|it| (it.head.sequence, it.head.publication.number));
    place(frame).zip(place(other)).is_some_and(|(place, other)| place > other)
}

/// Returns the frame to send for a forward whose message is left out. It is empty for QoS 0.
pub fn forward_without_message(frame: &[u8]) -> Vec<u8> {
    ParsedForward::of(frame).map(ParsedForward::without_message).unwrap_or_default()
}

/// Returns the number of the publish in a forward.
pub fn publish_number(frame: &[u8]) -> Option<u64> {
    ParsedForward::of(frame).map(|forward| forward.head.publication.number)
}

/// The frame that replaces a forward which has waited.
#[derive(Debug, PartialEq, Eq)]
pub struct AgedForward {
    /// Whether the message has expired, and is left out. An early copy does not count.
    pub is_expired: bool,
    /// The frame to send. It is empty for an expired message with QoS 0.
    pub frame: Vec<u8>,
}

/// Takes the whole seconds that a frame has `waited` off its Message Expiry Interval [MQTT-3.3.2-6]. Returns `None` if the frame
/// stays as it is.
pub fn age_forward(frame: &[u8], waited: Duration) -> Option<AgedForward> {
    let waited = u32::try_from(waited.as_secs()).ok().filter(|secs| *secs > 0)?;
    let forward = ParsedForward::of(frame)?;
    let left = forward.head.expiry_secs?.saturating_sub(waited);
    // The origin keeps a group's message until the destination reports on it.
    if left == 0 && forward.head.shares.iter().all(|it| it.copy == 0) {
        return Some(AgedForward { is_expired: forward.after.is_none(), frame: forward.without_message() });
    }
    let (ParsedForward { after, head, payload, late }, mut frame) = (forward, Vec::new());
    append_with_head(&mut frame, after, &ForwardHead { expiry_secs: Some(left), ..head }, payload).ok()?;
    if late {
        frame::mark_forward_delayed(&mut frame);
    }
    Some(AgedForward { is_expired: false, frame })
}

/// Appends a small frame.
pub fn append_small_frame(out: &mut Vec<u8>, kind: u8, body: &impl Serialize) {
    // A small frame cannot exceed the size limit.
    let _ = frame::append(out, kind, false, |out| append_postcard(out, body));
}

/// Appends a small frame that peers skip if they do not know its type.
pub fn append_skippable(out: &mut Vec<u8>, kind: u8, body: &impl Serialize) {
    let _ = frame::append(out, kind, true, |out| append_postcard(out, body));
}

fn append_postcard(out: &mut Vec<u8>, value: &impl Serialize) {
    // Writing to memory what serde can express does not fail.
    let _ = postcard::to_extend(value, out);
}

/// Reads the forward in `body`, and calls `deliver` with it.
pub fn read<R>(
    body: &[u8],
    now: Instant,
    deliver: impl FnOnce(ForwardPosition, &ApplicationMessage<'_>, ForwardRecipients<'_>) -> R,
) -> Result<R, MalformedForward> {
    let (head, payload) = postcard::take_from_bytes::<ForwardHead<'_>>(body).map_err(|_| MalformedForward)?;
    let qos = match head.qos {
        0 => QoS::AtMostOnce,
        1 => QoS::AtLeastOnce,
        2 => QoS::ExactlyOnce,
        _ => return Err(MalformedForward),
    };
    if (qos == QoS::AtMostOnce) != (head.sequence == 0) {
        return Err(MalformedForward);
    }
    let properties = ForwardedProperties::read(head.properties).map_err(|_| MalformedForward)?;
    let application = ApplicationMessage {
        topic: Topic::new(head.topic).map_err(|_| MalformedForward)?,
        payload,
        backing: None,
        qos,
        retain: head.retain,
        properties: &properties,
        expires_at: head.expiry_secs.map(|secs| now + Duration::from_secs(secs.into())),
    };
    let addressees =
        ForwardRecipients { plain: !head.only_shares, shares: &head.shares, sequence: head.sequence };
    Ok(deliver(
        ForwardPosition { sequence: head.sequence, publication: head.publication },
        &application,
        addressees,
    ))
}

#[cfg(test)]
mod tests {
    use proptest::collection::vec;
    use proptest::option;
    use proptest::prelude::*;
    use rumormq_mqtt::codec::packet::PropertySet;

    use super::*;

    /// Version 1 of the protocol writes these bytes. The payload follows the head without a gap, so the head never gets
    /// another field.
    #[test]
    fn a_forward_of_version_1_is_what_it_was() {
        let publication = PublishNumberAndStamp { number: 300, retained: Some(Stamp(9)) };
        let set = PropertySet { content_type: Some("t"), ..PropertySet::EMPTY };
        let now = Instant::now();
        let application = ApplicationMessage {
            topic: Topic::new("a/b").unwrap(),
            payload: b"xyz",
            backing: None,
            qos: QoS::AtLeastOnce,
            retain: true,
            properties: &set,
            expires_at: None,
        };
        let share = Arc::new(SubscriptionFilter::parse("$share/g/a/+").unwrap());
        let list = [OwnedGroupDelivery { share, key: 4, copy: 5 }].into_iter().collect();
        let shares = ForwardTargetGroups { only: true, list };
        let mut out = Vec::new();
        append_forward_frame(
            &mut out,
            ForwardPosition { sequence: 2, publication },
            &application,
            Some(&shares),
            now,
        )
        .unwrap();
        let head = *b"!\0\0\0\x05\0\x02\xac\x02\x01\x09\x01\x01\0\x03a/b\x01\0\x01\x01t\0\0\0\x01\x01\x01g\x03a/+\x04\x05";
        assert_eq!(out, [&head[..], b"xyz"].concat());
    }

    proptest! {
        #[test]
        fn a_forward_comes_out_as_it_went_in(
            topic in "[a-z/]{1,20}", payload in vec(any::<u8>(), 0..100), qos in 0..3u8, retain in any::<bool>(),
            sequence in 1..u64::MAX, number in any::<u64>(), retained in option::of(any::<u64>().prop_map(Stamp)), expiry_secs in option::of(1..100_000u32),
            content_type in option::of("[a-z]{0,9}"), correlation in option::of(vec(any::<u8>(), 0..9)),
            groups in vec(("[a-z]{1,5}", any::<u64>(), any::<u64>()), 0..4),
            user in vec(("[a-z]{0,5}", "[a-z]{0,5}"), 0..4),
        ) {
            let now = Instant::now();
            let qos = [QoS::AtMostOnce, QoS::AtLeastOnce, QoS::ExactlyOnce][usize::from(qos)];
            let set = PropertySet {
                content_type: content_type.as_deref(),
                correlation_data: correlation.as_deref(),
                user_properties: user.iter().map(|(k, v)| (k.as_str(), v.as_str())).collect(),
                ..PropertySet::EMPTY
            };
            let application = ApplicationMessage {
                topic: Topic::new(&topic).expect("a valid topic"),
                payload: &payload,
                backing: None,
                qos,
                retain,
                properties: &set,
                expires_at: expiry_secs.map(|secs| now + Duration::from_secs(secs.into())),
            };
            let publication = PublishNumberAndStamp { number, retained };
            let sequence = if qos == QoS::AtMostOnce { 0 } else { sequence };
            let mut out = Vec::new();
            let shares: Option<ForwardTargetGroups> = (!groups.is_empty()).then(|| ForwardTargetGroups {
                only: retain,
                list: groups.iter().map(|(name, key, copy)| OwnedGroupDelivery {
                    share: Arc::new(SubscriptionFilter::parse(&format!("$share/{name}/a/+")).expect("a filter")),
                    key: *key,
                    copy: *copy,
                }).collect(),
            });
            append_forward_frame(&mut out, ForwardPosition { sequence, publication }, &application, shares.as_ref(), now).expect("it fits");
            let (frame, _) = LinkFrame::parse(&out).expect("a frame").expect("a whole one");
            read(frame.body, now, |place, read, addressees| {
                assert_eq!(place, ForwardPosition { sequence, publication });
                assert_eq!((read.topic, read.payload, read.qos, read.retain), (application.topic, &payload[..], qos, retain));
                let read_groups: Vec<_> = addressees.shares.iter().map(|share| {
                    assert_eq!(share.filter, "a/+");
                    (share.name.to_owned(), share.key, share.copy)
                }).collect();
                assert_eq!((addressees.plain, &read_groups), (groups.is_empty() || !retain, &groups));
                assert_eq!((read.properties, read.expires_at), (&set, application.expires_at));
            }).expect("it is read back");
        }

        #[test]
        fn an_acknowledgement_comes_out_as_it_went_in(sequence in 0..1000u64, lag in 0..2u64, is_pinned: bool) {
            let ack = ForwardAck { sequence, released: sequence.saturating_sub(lag), is_pinned };
            let mut out = Vec::new();
            ack.append(&mut out);
            let (frame, _) = LinkFrame::parse(&out).expect("a frame").expect("a whole one");
            assert_eq!(ForwardAck::read(frame.body), Ok(ack));
        }

        #[test]
        fn arbitrary_bytes_are_refused_or_read_but_never_panic(body in vec(any::<u8>(), 0..60)) {
            let _ = read(&body, Instant::now(), |_, _, _| ());
        }
    }
}
