//! The types of frames. Earlier protocols have used 18, 19, 22 and 26.

/// The node and its position in the streams of forwards. The first frame.
pub const HELLO: u8 = 1;
/// Asks for [`PONG`] with the same body.
pub const PING: u8 = 2;
/// Answers the last [`PING`].
pub const PONG: u8 = 3;
/// A message of the replicated sets.
pub const GOSSIP: u8 = 4;
/// A publish.
pub const FORWARD: u8 = 5;
/// Acknowledges forwards.
pub const FORWARD_ACK: u8 = 6;
/// Names positions in the stream of forwarded publishes that the sender skips.
pub const FORWARD_SKIP: u8 = 7;
/// The peer stops, or leaves for good.
pub const GOODBYE: u8 = 8;
/// A message about a session that moves.
pub const HANDOVER: u8 = 9;
/// Reports that messages of shared subscriptions are acknowledged, or returned to their origin.
pub const SHARE_REPORT: u8 = 16;
/// Confirms [`SHARE_REPORT`].
pub const SHARE_REPORT_ACK: u8 = 17;
/// Asks for the position of the receiver in the stream of forwards. [`POSITION`] answers it.
pub const ASK_POSITION: u8 = 20;
/// Answers [`ASK_POSITION`].
pub const POSITION: u8 = 21;
/// A message of the replicated sets between two nodes without a link.
pub const FAR_GOSSIP: u8 = 23;
/// A numbered frame, which its sender repeats until [`LETTER_ACK`] confirms it.
pub const LETTER: u8 = 24;
/// Confirms all `LETTER` frames below a number.
pub const LETTER_ACK: u8 = 25;
/// Routed frames, packed as records. An empty body resets the decoder.
pub const RECORDS: u8 = 32;
/// A request with rows for a sink. [`ANSWER`] answers it. May be skipped.
pub const CALL: u8 = 29;
/// Any other request. May be skipped.
pub const QUESTION: u8 = 30;
/// Answers [`QUESTION`]. May be skipped.
pub const ANSWER: u8 = 31;
/// Looks for an idle member of a group or a queue, or offers one.
pub const REBALANCE: u8 = 33;
/// A message of the membership protocol.
pub const MEMBERSHIP: u8 = 34;
/// A piece of the chunked streams of a slow link. An empty body resets the decoder.
pub const CHUNKS: u8 = 35;
/// Asks the end that has dialled to dial again with QUIC.
pub const WANT_QUIC: u8 = 36;
/// The early copy of an urgent [`FORWARD`], behind the number of the copy before it. May be skipped.
pub const FORWARD_AHEAD: u8 = 37;
/// Confirms the early copies up to a publish.
pub const FORWARD_AHEAD_ACK: u8 = 38;
