//! Converts images from and to the form in which nodes with link protocol 4 move sessions.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::image::{PortableWill, SessionHead, SessionImage};
use super::record::{PortableRecord, PortableSubscriptions};
use crate::backlog::PublishSet;
use crate::broker::sessions::Ancestry;
use crate::codec::packet::PacketId;
use crate::message::PublishId;
use crate::session::InFlight;
use crate::session::image::{MessageImage, MessageProgress, PortableQueued};
use crate::session::pending_replays::PendingReplaysState;

/// The most publishes that such a node notes.
const SEEN_MAX: usize = 1 << 16;

/// A session. The listener of its client follows, if there is any.
#[derive(Serialize, Deserialize)]
struct MovingSession {
    first: PacketId,
    window: Vec<InFlight<PortableQueued>>,
    queue: Vec<PortableQueued>,
    unreleased: Vec<PacketId>,
    seen: Option<Vec<PublishId>>,
    /// The length of a list that is always empty.
    unused: u8,
    unreleased_elsewhere: Vec<PacketId>,
    /// The claim, the user, whether the client is a part of its node, and the subscriptions. Only the merge of a stale
    /// session needs them.
    head: Option<(u64, Option<String>, bool, PortableSubscriptions)>,
    will: Option<PortableWill>,
    replays: PendingReplaysState,
}

/// Writes an image that has no runs.
pub fn write(image: SessionImage<PortableQueued>) -> Option<Vec<u8>> {
    let SessionImage { head, body: MessageImage { progress, mut messages, seen, .. }, .. } = image;
    let record = PortableRecord::read(&head.record).ok()?;
    let session = MovingSession {
        first: progress.first,
        queue: messages.split_off(&progress.queue_from).into_values().collect(),
        window: progress.window.iter().map(|entry| entry.map(|number| messages.remove(&number))).collect(),
        unreleased: progress.unreleased,
        seen: seen.map(|seen| seen.iter().take(SEEN_MAX).collect()),
        unused: 0,
        unreleased_elsewhere: progress.unreleased_elsewhere,
        head: Some((head.claim, record.username, record.is_node, record.subscriptions)),
        will: head.will,
        replays: progress.replays.unwrap_or_default(),
    };
    match record.scope {
        None => postcard::to_stdvec(&session).ok(),
        Some(scope) => postcard::to_stdvec(&(session, scope)).ok(),
    }
}

pub fn read(bytes: &[u8]) -> Option<SessionImage<PortableQueued>> {
    let (session, rest): (MovingSession, _) = postcard::take_from_bytes(bytes).ok()?;
    let (claim, username, is_node, subscriptions) = session.head.unwrap_or_default();
    let scope = if rest.is_empty() { None } else { Some(postcard::from_bytes(rest).ok()?) };
    let record = PortableRecord { username, is_node, subscriptions, scope, ..PortableRecord::default() };
    let mut messages = BTreeMap::new();
    let mut add = |queued| {
        let number = messages.len() as u64 + 1;
        messages.insert(number, queued);
        Some(number)
    };
    let window = session.window.into_iter().map(|entry| entry.map(&mut add)).collect();
    let queue_from = messages.len() as u64 + 1;
    messages.extend((queue_from..).zip(session.queue));
    let progress = MessageProgress {
        first: session.first,
        window,
        queue_from,
        unreleased: session.unreleased,
        unreleased_elsewhere: session.unreleased_elsewhere,
        replays: Some(session.replays),
        held: Vec::new(),
    };
    Some(SessionImage {
        head: SessionHead { claim, record: record.write(), will: session.will, ..SessionHead::default() },
        body: MessageImage {
            seen: session.seen.map(PublishSet::from_iter),
            ..MessageImage::new(progress, messages)
        },
        ancestry: Ancestry::default(),
    })
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;
    use std::time::Instant;

    use super::*;
    use crate::access::ListenerScope;
    use crate::codec::packet::QoS;
    use crate::message::{Message, QueuedMessage};
    use crate::topic::Topic;

    #[test]
    fn an_image_is_the_same_after_a_move_in_either_protocol() {
        let queued = |number: u64| {
            let message = Message::new(Topic::new("t").expect("a topic"), number.to_string());
            (number, QueuedMessage::new(Arc::new(message), QoS::AtLeastOnce, false, &[]))
        };
        let scope = ListenerScope { listener: "l".into(), mountpoint: "t/".into() };
        let record = PortableRecord { username: Some("u".into()), scope: Some(scope), ..Default::default() };
        let progress = MessageProgress {
            first: PacketId::MAX,
            window: vec![InFlight::Published(1), InFlight::Done, InFlight::Released, InFlight::Published(2)],
            queue_from: 3,
            unreleased: vec![PacketId::MIN],
            unreleased_elsewhere: vec![PacketId::MAX],
            replays: Some(PendingReplaysState::default()),
            held: Vec::new(),
        };
        let seen = Some(PublishSet::from_iter([PublishId { origin: 1, number: 2 }]));
        let body = MessageImage { progress, messages: (1..=4).map(queued).collect(), runs: Vec::new(), seen };
        let image = || SessionImage {
            head: SessionHead { claim: 7, record: record.write(), ..SessionHead::default() },
            body: body.clone().into_portable(Instant::now()),
            ancestry: Ancestry::default(),
        };
        let [older, newer] = [4, 5].map(|protocol| image().write(protocol).expect("bytes"));
        assert_ne!(older, newer);
        assert_eq!(SessionImage::read(&older).expect("an image"), image());
        assert_eq!(SessionImage::read(&newer).expect("an image"), image());
        assert!(SessionImage::read(&[&[0, 2], &newer[2..]].concat()).is_err(), "a later version");
    }
}
