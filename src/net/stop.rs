//! The reasons why a connection is no longer read, and the answer to the client.

use std::fmt;

use crate::broker::DisconnectReason;
use crate::broker::connection::PacketCloseReason;
use crate::codec::DecodeError;
use crate::codec::packet::{ProtocolVersion, ReasonCode};

/// The reason why a connection is no longer read.
#[derive(Debug)]
pub(super) enum Stop {
    /// A pause: the packet must wait until the connect is complete, or until the node has caught up with a peer.
    Wait,
    /// The stream has ended, the socket is broken, or the peer sent something that gets no answer.
    Lost,
    Undecodable(DecodeError),
    Refused(ConnectRefusal),
    End(PacketCloseReason),
}

/// The contents of a CONNACK that refuses a client.
#[derive(Clone, Copy, Debug)]
pub(super) struct ConnectRefusal {
    pub reason: ReasonCode,
    pub version: ProtocolVersion,
    pub max_packet_size: u32,
}

impl Stop {
    /// Creates a refusal for a client of which only the version is known.
    pub fn refused(reason: ReasonCode, version: ProtocolVersion) -> Stop {
        Stop::Refused(ConnectRefusal { reason, version, max_packet_size: u32::MAX })
    }

    /// Returns the cause, for programs that watch clients connect and disconnect.
    pub fn cause(&self) -> &'static str {
        match self {
            Stop::End(PacketCloseReason::Disconnected(ending)) => ending.cause,
            Stop::End(PacketCloseReason::Violation(ReasonCode::KeepAliveTimeout)) => {
                crate::broker::ConnectionEnding::KEEP_ALIVE
            }
            Stop::End(PacketCloseReason::Violation(
                ReasonCode::ServerShuttingDown | ReasonCode::UseAnotherServer | ReasonCode::ServerMoved,
            )) => "shutdown",
            Stop::End(PacketCloseReason::Violation(ReasonCode::AdministrativeAction)) => "kicked",
            Stop::End(PacketCloseReason::Violation(_)) => "protocol_error",
            Stop::Undecodable(_) => "malformed_packet",
            Stop::Wait | Stop::Lost | Stop::Refused(_) => "tcp_closed",
        }
    }

    /// Returns the reason code of the DISCONNECT, if one is sent.
    pub fn reason(&self) -> Option<ReasonCode> {
        match self {
            Stop::Undecodable(error) => Some(error.reason_code()),
            Stop::End(PacketCloseReason::Violation(reason)) => Some(*reason),
            Stop::Wait | Stop::Lost | Stop::Refused(_) | Stop::End(PacketCloseReason::Disconnected(_)) => {
                None
            }
        }
    }

    /// Returns the contents of the CONNACK, if one is sent.
    pub fn refusal(&self) -> Option<ConnectRefusal> {
        match self {
            Stop::Refused(refusal) => Some(*refusal),
            Stop::Wait | Stop::Lost | Stop::Undecodable(_) | Stop::End(_) => None,
        }
    }

    /// Returns the error in a packet.
    pub fn detail(&self) -> Option<&dyn fmt::Display> {
        match self {
            Stop::Undecodable(error) => Some(error),
            _ => None,
        }
    }

    /// Returns the reason why the connection ends, for metrics and logs.
    pub fn disconnect_reason(&self) -> DisconnectReason {
        match self {
            Stop::End(PacketCloseReason::Disconnected(_)) => DisconnectReason::ByClient,
            Stop::Refused(_) => DisconnectReason::Refused,
            Stop::Wait | Stop::Lost => DisconnectReason::ConnectionClosed,
            Stop::Undecodable(_) | Stop::End(PacketCloseReason::Violation(_)) => {
                DisconnectReason::of_code(self.reason().unwrap_or(ReasonCode::ProtocolError))
            }
        }
    }
}
