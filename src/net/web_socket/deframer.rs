//! Extracts the payload from a client's frames (RFC 6455, section 5), without a socket and without storing it.

use std::io::Cursor;

use smallvec::SmallVec;
use tokio_tungstenite::tungstenite::protocol::frame::FrameHeader;
use tokio_tungstenite::tungstenite::protocol::frame::coding::{CloseCode, Control, Data, OpCode};

/// Longest header of a frame.
const WEBSOCKET_HEADER_BYTES_MAX: usize = 14;
/// Longest payload of a control frame.
const WEBSOCKET_CONTROL_PAYLOAD_MAX: u64 = 125;

type ControlPayload = SmallVec<u8, 16>;

/// The state between two reads.
#[derive(Debug, Default)]
pub(super) struct WebSocketDeframer {
    /// The beginning of an incomplete header.
    head: SmallVec<u8, WEBSOCKET_HEADER_BYTES_MAX>,
    frame: Option<WebSocketFrame>,
    /// Whether a message has begun whose last frame has not.
    in_message: bool,
    /// The payload of the last unanswered ping. Earlier ones need no answer of their own (section 5.5.3).
    ping: Option<ControlPayload>,
    /// The close code, once no more frames are accepted.
    end: Option<CloseCode>,
}

/// A frame whose payload is arriving.
#[derive(Debug)]
struct WebSocketFrame {
    /// For a control frame, its type and the part of its payload that has arrived.
    control: Option<(Control, ControlPayload)>,
    left: u64,
    /// The mask, rotated so that it begins with the byte for the next one.
    mask: [u8; 4],
}

impl WebSocketDeframer {
    /// Handles the bytes of a read. Moves the payload of binary frames, unmasked, to the front of `bytes`, and returns
    /// its length.
    pub(super) fn handle_bytes(&mut self, bytes: &mut [u8]) -> usize {
        let (mut at, mut payload_len) = (0, 0);
        while at < bytes.len() && self.end.is_none() {
            let Some(frame) = &mut self.frame else {
                match self.handle_head(bytes.get(at..).unwrap_or_default()) {
                    Ok(taken) => at += taken,
                    Err(code) => self.end = Some(code),
                }
                continue;
            };
            let taken = usize::try_from(frame.left).unwrap_or(usize::MAX).min(bytes.len() - at);
            let Some(part) = bytes.get_mut(at..at + taken) else { break };
            unmask(part, frame.mask);
            frame.mask.rotate_left(taken % 4);
            frame.left -= taken as u64;
            match &mut frame.control {
                Some((_, payload)) => payload.extend(part.iter()),
                None => {
                    bytes.copy_within(at..at + taken, payload_len);
                    payload_len += taken;
                }
            }
            at += taken;
            self.finish_frame();
        }
        payload_len
    }

    /// Returns whether a ping must be answered.
    pub(super) fn has_ping(&self) -> bool {
        self.ping.is_some()
    }

    /// Returns the payload of a ping that must be answered.
    pub(super) fn take_ping(&mut self) -> Option<ControlPayload> {
        self.ping.take()
    }

    /// Returns whether the client has closed the WebSocket or has broken its protocol.
    pub(super) fn has_ended(&self) -> bool {
        self.end.is_some()
    }

    /// Returns the code for the close frame of this side.
    pub(super) fn close_code(&self) -> u16 {
        self.end.unwrap_or(CloseCode::Normal).into()
    }

    /// Reads bytes of a header, and returns their number.
    fn handle_head(&mut self, bytes: &[u8]) -> Result<usize, CloseCode> {
        let begun = self.head.len();
        let fresh = bytes.len().min(WEBSOCKET_HEADER_BYTES_MAX - begun);
        self.head.extend(bytes.get(..fresh).unwrap_or_default());
        let mut cursor = Cursor::new(&self.head[..]);
        let Some((head, length)) = FrameHeader::parse(&mut cursor).map_err(|_| CloseCode::Protocol)? else {
            return Ok(fresh);
        };
        let taken = cursor.position() as usize - begun;
        self.head.clear();
        self.frame = Some(self.begin_frame(&head, length)?);
        self.finish_frame();
        Ok(taken)
    }

    fn begin_frame(&mut self, head: &FrameHeader, length: u64) -> Result<WebSocketFrame, CloseCode> {
        let mask = head.mask.ok_or(CloseCode::Protocol)?;
        if head.rsv1 || head.rsv2 || head.rsv3 {
            return Err(CloseCode::Protocol);
        }
        let control = match head.opcode {
            OpCode::Control(control) if head.is_final && length <= WEBSOCKET_CONTROL_PAYLOAD_MAX => {
                Some((control, ControlPayload::new()))
            }
            OpCode::Data(Data::Binary) if !self.in_message => None,
            OpCode::Data(Data::Continue) if self.in_message => None,
            OpCode::Data(Data::Text) => return Err(CloseCode::Unsupported), // [MQTT-6.0.0-1]
            _ => return Err(CloseCode::Protocol),
        };
        if control.is_none() {
            self.in_message = !head.is_final;
        }
        Ok(WebSocketFrame { control, left: length, mask })
    }

    /// Handles the frame if it is complete.
    fn finish_frame(&mut self) {
        let Some(frame) = self.frame.take_if(|frame| frame.left == 0) else { return };
        match frame.control {
            Some((Control::Ping, payload)) => self.ping = Some(payload),
            Some((Control::Close, payload)) => self.end = Some(answer_to_close(&payload)),
            Some(_) | None => {}
        }
    }
}

/// Returns the code that answers a close frame: the same one, if it may be sent.
fn answer_to_close(payload: &[u8]) -> CloseCode {
    match payload {
        [] => CloseCode::Normal,
        [high, low, ..] => match CloseCode::from(u16::from_be_bytes([*high, *low])) {
            code if code.is_allowed() => code,
            _ => CloseCode::Protocol,
        },
        [_] => CloseCode::Protocol,
    }
}

fn unmask(bytes: &mut [u8], mask: [u8; 4]) {
    // The mask, four times.
    let wide = u128::from(u32::from_ne_bytes(mask)) * 0x1_0000_0001_0000_0001_0000_0001;
    let (chunks, rest) = bytes.as_chunks_mut::<16>();
    for chunk in chunks {
        *chunk = (u128::from_ne_bytes(*chunk) ^ wide).to_ne_bytes();
    }
    for (byte, mask) in rest.iter_mut().zip(mask.iter().cycle()) {
        *byte ^= mask;
    }
}

#[cfg(test)]
mod tests;
