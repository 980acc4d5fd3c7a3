//! The frames of a link.
//!
//! ```text
//! length of the body 4, little endian | type 1 | flags 1 | body
//! ```

// This module handles input from other nodes, which must never cause a panic.
#![cfg_attr(not(test), warn(clippy::expect_used, clippy::indexing_slicing, clippy::unwrap_used))]

use super::kind;

/// Longest body, in bytes. It has room for the largest packet that a client may send, and for the fields that a forward
/// adds.
pub const MAX_BODY_LEN: usize = 16 * 1024 * 1024;

/// Length of the head, which comes before the body.
pub const HEAD_LEN: usize = 6;

/// The bytes by which a `LETTER` frame may exceed the size limit. It wraps a whole frame, and so has two headers.
const RELIABLE_FRAME_EXTRA_BYTES: usize = 1024;

/// Marks frames that a peer may skip if it does not know their type. Without this flag, a frame of unknown type ends
/// the link. Other bits are reserved for later versions and ignored.
const SKIP_IF_UNKNOWN: u8 = 1;
/// Marks forwards that have waited, and that no publisher waits for any more. They may be acknowledged as slowly as
/// their subscribers take them.
const DELAYED_FORWARD_FLAG: u8 = 2;

/// A frame, borrowed from the receive buffer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LinkFrame<'a> {
    /// The type of the frame.
    pub kind: u8,
    /// Whether a receiver that does not know `kind` skips the frame.
    pub skip_if_unknown: bool,
    /// Whether this is a forward that was delayed.
    pub late: bool,
    /// The content.
    pub body: &'a [u8],
}

/// A frame is not valid. The peer sent it, or this node tried to send it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum FrameError {
    /// The body is longer than [`MAX_BODY_LEN`]. Letters may be a little longer.
    #[error("a frame of {0} bytes exceeds the limit of {MAX_BODY_LEN}")]
    TooLong(usize),
}

impl<'a> LinkFrame<'a> {
    /// Returns the first frame of `input` and its length there, or `None` while it is incomplete. The length is checked
    /// as soon as the head has arrived, so that the reader never waits for a frame that is too long.
    #[inline]
    pub fn parse(input: &'a [u8]) -> Result<Option<(LinkFrame<'a>, usize)>, FrameError> {
        let Some(([l0, l1, l2, l3, kind, flags], rest)) = input.split_first_chunk::<HEAD_LEN>() else {
            return Ok(None);
        };
        let len = u32::from_le_bytes([*l0, *l1, *l2, *l3]) as usize;
        if len > max_body_len(*kind) {
            return Err(FrameError::TooLong(len));
        }
        let frame = rest.get(..len).map(|body| {
            let skip_if_unknown = flags & SKIP_IF_UNKNOWN != 0;
            let frame =
                LinkFrame { kind: *kind, skip_if_unknown, late: flags & DELAYED_FORWARD_FLAG != 0, body };
            (frame, HEAD_LEN + len)
        });
        Ok(frame)
    }

    /// Returns the number of bytes that are missing until the first frame of `input` is complete, as far as its head
    /// tells; 0 if it is complete.
    pub fn missing(input: &[u8]) -> usize {
        match input.first_chunk::<4>() {
            Some(len) => (HEAD_LEN + u32::from_le_bytes(*len) as usize).saturating_sub(input.len()),
            None => HEAD_LEN - input.len(),
        }
    }
}

fn max_body_len(kind: u8) -> usize {
    match kind {
        kind::LETTER => MAX_BODY_LEN + RELIABLE_FRAME_EXTRA_BYTES,
        _ => MAX_BODY_LEN,
    }
}

/// Appends a frame to `out`. `write_body` appends its body. If the body is too long, `out` is restored.
pub fn append(
    out: &mut Vec<u8>,
    kind: u8,
    skip_if_unknown: bool,
    write_body: impl FnOnce(&mut Vec<u8>),
) -> Result<(), FrameError> {
    let start = out.len();
    out.extend_from_slice(&[0, 0, 0, 0, kind, if skip_if_unknown { SKIP_IF_UNKNOWN } else { 0 }]);
    write_body(out);
    let len = out.len() - start - HEAD_LEN;
    if len > max_body_len(kind) {
        out.truncate(start);
        return Err(FrameError::TooLong(len));
    }
    // The limit is far below the largest number that four bytes can hold.
    if let Some(field) = out.get_mut(start..).and_then(<[u8]>::first_chunk_mut) {
        *field = (len as u32).to_le_bytes();
    }
    Ok(())
}

/// Marks the frame at the beginning of `frame` as a forward that was delayed.
pub fn mark_forward_delayed(frame: &mut [u8]) {
    if let Some(flags) = frame.get_mut(HEAD_LEN - 1) {
        *flags |= DELAYED_FORWARD_FLAG;
    }
}

#[cfg(test)]
mod tests {
    use proptest::collection::vec;
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn frames_come_back_one_by_one(frames in vec((any::<u8>(), any::<bool>(), vec(any::<u8>(), 0..50)), 0..10)) {
            let mut out = Vec::new();
            for (kind, skip, body) in &frames {
                append(&mut out, *kind, *skip, |out| out.extend_from_slice(body)).unwrap();
            }
            let mut rest = &out[..];
            for (kind, skip, body) in &frames {
                for cut in 0..HEAD_LEN + body.len() {
                    prop_assert_eq!(LinkFrame::parse(&rest[..cut]), Ok(None));
                    prop_assert!(LinkFrame::missing(&rest[..cut]) > 0);
                }
                let (frame, used) = LinkFrame::parse(rest).unwrap().unwrap();
                prop_assert_eq!((frame.kind, frame.skip_if_unknown, frame.body), (*kind, *skip, &body[..]));
                prop_assert_eq!(LinkFrame::missing(rest), 0);
                rest = &rest[used..];
            }
            prop_assert!(rest.is_empty());
        }

        #[test]
        fn arbitrary_bytes_do_no_harm(input in vec(any::<u8>(), 0..200)) {
            if let Ok(Some((frame, used))) = LinkFrame::parse(&input) {
                prop_assert!(used <= input.len() && frame.body.len() == used - HEAD_LEN);
            }
        }
    }

    #[test]
    fn a_length_beyond_the_limit_is_refused_by_its_head_alone() {
        let mut head = [0; HEAD_LEN];
        head[..4].copy_from_slice(&(MAX_BODY_LEN as u32 + 1).to_le_bytes());
        assert_eq!(LinkFrame::parse(&head), Err(FrameError::TooLong(MAX_BODY_LEN + 1)));
    }

    #[test]
    fn a_body_beyond_the_limit_leaves_what_was_there() {
        let mut out = vec![7];
        let result = append(&mut out, 1, false, |out| out.resize(out.len() + MAX_BODY_LEN + 1, 0));
        assert_eq!(result, Err(FrameError::TooLong(MAX_BODY_LEN + 1)));
        assert_eq!(out, [7]);
        append(&mut out, 1, false, |out| out.resize(out.len() + MAX_BODY_LEN, 0)).unwrap();
        assert_eq!(LinkFrame::parse(&out[1..]).unwrap().unwrap().1, out.len() - 1);
    }
}
