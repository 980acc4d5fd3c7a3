//! Frames with messages of the replicated sets.
//!
//! Twice a second, a node sends one digest to all its peers of release 0.1.2,
//! and it names all of them. Mostly it equals the one before.
//! So a digest is encoded once for all peers, and decoded once for as long as it stays the same. Otherwise this work
//! would grow with the square of the number of nodes.

use std::sync::Arc;

use rumormq_gossip::{Digest, Message};

use super::error::{LinkError, decode_frame_body};
use crate::cluster::wire::forward::append_small_frame;
use crate::cluster::wire::frame::LinkFrame;
use crate::cluster::wire::kind;

/// Most bytes of a digest that a link keeps. This is enough for a full mesh of nodes with the longest names.
const CACHED_DIGEST_BYTES_MAX: usize = 32 << 10;

/// A digest with its encoded form.
struct EncodedDigest {
    digest: Arc<Digest>,
    bytes: Vec<u8>,
}

/// Encodes messages for any peers.
#[derive(Default)]
pub struct GossipEncoder {
    /// The last digest, with its whole frame.
    last: Option<EncodedDigest>,
}

/// Decodes the messages of one link.
#[derive(Default)]
pub struct GossipDecoder {
    /// The last digest that described only its sender's own changes, with its encoding. Other digests rarely repeat.
    last: Option<EncodedDigest>,
}

impl GossipEncoder {
    /// Appends the frame of a message.
    pub fn append(&mut self, message: &Message, out: &mut Vec<u8>) {
        let Message::Digest(digest) = message else { return append_small_frame(out, kind::GOSSIP, message) };
        self.last.take_if(|last| !Arc::ptr_eq(&last.digest, digest));
        let known = self.last.get_or_insert_with(|| {
            let mut bytes = Vec::new();
            append_small_frame(&mut bytes, kind::GOSSIP, message);
            EncodedDigest { digest: digest.clone(), bytes }
        });
        out.extend_from_slice(&known.bytes);
    }
}

impl GossipDecoder {
    /// Returns the message of a frame.
    pub fn read(&mut self, frame: LinkFrame<'_>) -> Result<Message, LinkError> {
        if let Some(last) = self.last.as_ref().filter(|last| last.bytes == frame.body) {
            return Ok(Message::Digest(last.digest.clone()));
        }
        let message = decode_frame_body(frame)?;
        if let Message::Digest(digest) = &message
            && digest.applied.len() == 1
            && frame.body.len() <= CACHED_DIGEST_BYTES_MAX
        {
            self.last = Some(EncodedDigest { digest: digest.clone(), bytes: frame.body.to_vec() });
        }
        Ok(message)
    }
}

#[cfg(test)]
mod tests {
    use rumormq_gossip::{Ask, Incarnation, IncarnationId, NodeName};

    use super::*;

    /// Returns a digest that names the lanes of these incarnations.
    fn digest(incarnations: &[u64]) -> Message {
        let name = NodeName::parse("a@host").expect("a name");
        let lanes = |number: &u64| {
            (IncarnationId { name: name.clone(), incarnation: Incarnation(*number) }, Vec::new())
        };
        Message::Digest(Arc::new(Digest {
            applied: incarnations.iter().map(lanes).collect(),
            ..Digest::default()
        }))
    }

    #[test]
    fn every_message_arrives_as_it_was_and_a_repeated_digest_is_shared() {
        let (first, full, changed) = (digest(&[1]), digest(&[1, 2]), digest(&[3]));
        let ask = Message::Ask(Ask { everything: true });
        let (mut encoder, mut decoder) = (GossipEncoder::default(), GossipDecoder::default());
        let received = [&first, &first, &ask, &full, &first, &changed, &first].map(|sent| {
            let mut bytes = Vec::new();
            encoder.append(sent, &mut bytes);
            let (frame, length) = LinkFrame::parse(&bytes).expect("a frame").expect("a whole one");
            let received = decoder.read(frame).expect("a message");
            assert_eq!((&received, length), (sent, bytes.len()));
            received
        });
        let is_the_first = received.each_ref().map(|message| match (message, &received[0]) {
            (Message::Digest(one), Message::Digest(other)) => Arc::ptr_eq(one, other),
            _ => false,
        });
        assert_eq!(is_the_first, [true, true, false, false, true, false, false]);
    }
}
