//! The reasons why links end.

use std::io;

use rumormq_gossip::{IncarnationId, MessageError};
use rumormq_wire::forward::MalformedForward;
use rumormq_wire::frame::{FrameError, LinkFrame};

use super::handshake::HandshakeError;
use super::secure::SecureChannelError;

/// The reason why a link ended.
#[derive(Debug, thiserror::Error)]
pub enum LinkError {
    /// The handshake failed.
    #[error(transparent)]
    Handshake(#[from] HandshakeError),
    /// The handshake was still running when too many other peers connected.
    #[error("the peer did not finish its handshake while others waited for their turn")]
    CrowdedOut,
    /// The peer connected and did not finish its handshake in time.
    #[error("the peer did not finish its handshake in time")]
    Late,
    /// The peer sent nothing, or read nothing, for too long.
    #[error("the peer is silent")]
    Silent,
    /// The peer closed the connection, or the connection broke.
    #[error("the connection failed: {0}")]
    Io(#[from] io::Error),
    /// The link leads back to this node, because its own address is among its seeds.
    #[error("the address is this node's own")]
    Itself,
    /// Another node has this node's name.
    #[error("the peer has this node's name, as {0}; rename one of the two")]
    SameName(IncarnationId),
    /// The cluster has the greatest allowed number of members.
    #[error("there is no room for {0} among the members")]
    NotAdmitted(IncarnationId),
    /// Another node with the peer's name answered recently, and may still be alive.
    #[error("a peer with this name may still be alive: {0}")]
    NameContested(IncarnationId),
    /// Another link to the peer has replaced this one, or this node stops.
    #[error("the link is not needed any more")]
    Superseded,
    /// A record cannot be decrypted.
    #[error(transparent)]
    Secure(#[from] SecureChannelError),
    /// A frame is too long.
    #[error(transparent)]
    Frame(#[from] FrameError),
    /// A frame has an unknown type, and is not marked as one that may be skipped.
    #[error("the peer sent a frame of unknown type {0}")]
    UnknownFrame(u8),
    /// The body of a frame cannot be decoded.
    #[error("the peer sent a malformed frame of type {0}")]
    MalformedFrame(u8),
    /// A record cannot be decoded.
    #[error(transparent)]
    WanLink(#[from] MalformedWanFrame),
    /// A forward cannot be decoded.
    #[error(transparent)]
    Forward(#[from] MalformedForward),
    /// A forward is missing in the stream of forwards.
    #[error("the peer's stream of forwards has a gap before {0}")]
    ForwardGap(u64),
    /// The replicated sets refuse the peer's message as invalid.
    #[error("the peer sent an invalid message: {0}")]
    Gossip(#[from] rumormq_gossip::MessageError),
}

impl LinkError {
    /// Returns the value of the `reason` label of `gossip_rejected_total`, or `None` if the peer is not to blame.
    pub fn rejection(&self) -> Option<&'static str> {
        match self {
            LinkError::Handshake(error) => error.rejection(),
            LinkError::CrowdedOut => Some("link_crowded_out"),
            LinkError::Late => Some("link_late"),
            LinkError::SameName(_) => Some("link_same_name"),
            LinkError::NotAdmitted(_) => Some("link_not_admitted"),
            LinkError::WanLink(_)
            | LinkError::Secure(_)
            | LinkError::Frame(_)
            | LinkError::UnknownFrame(_)
            | LinkError::MalformedFrame(_)
            | LinkError::Forward(_)
            | LinkError::ForwardGap(_) => Some("link_protocol"),
            // Messages can still arrive on a link that was just replaced.
            LinkError::Gossip(MessageError::NotLinked(_)) => None,
            LinkError::Gossip(_) => Some("link_protocol"),
            LinkError::Silent
            | LinkError::Io(_)
            | LinkError::NameContested(_)
            | LinkError::Superseded
            | LinkError::Itself => None,
        }
    }
}

/// Decodes the body of a small frame.
pub fn decode_frame_body<T: serde::de::DeserializeOwned>(frame: LinkFrame<'_>) -> Result<T, LinkError> {
    postcard::from_bytes(frame.body).map_err(|_| LinkError::MalformedFrame(frame.kind))
}

/// The error for bytes from a peer that cannot be decoded as records, the packed form of frames.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the peer sent a malformed record")]
pub struct MalformedWanFrame;
