//! The reasons why a connection is no longer read, and the answer to the client.

use std::fmt;

use rumormq_mqtt::codec::DecodeError;
use rumormq_mqtt::codec::packet::{ProtocolVersion, ReasonCode};

use crate::broker::DisconnectReason;
use crate::broker::connection::PacketCloseReason;

/// The reason why a connection is no longer read.
#[derive(Debug)]
pub(super) enum ReadStopReason {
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

impl ConnectRefusal {
    /// Returns whether the cause is a state of the node, so that the same CONNECT may succeed later or on another node.
    pub fn is_passing(self) -> bool {
        matches!(
            self.reason,
            ReasonCode::ServerBusy | ReasonCode::ServerUnavailable | ReasonCode::UseAnotherServer
        )
    }
}

impl ReadStopReason {
    /// Creates a refusal for a client of which only the version is known.
    pub fn refused(reason: ReasonCode, version: ProtocolVersion) -> ReadStopReason {
        ReadStopReason::Refused(ConnectRefusal { reason, version, max_packet_size: u32::MAX })
    }

    /// Returns the cause, for programs that watch clients connect and disconnect.
    pub fn cause(&self) -> &'static str {
        match self {
            ReadStopReason::End(PacketCloseReason::Disconnected(ending)) => ending.cause,
            ReadStopReason::End(PacketCloseReason::Violation(ReasonCode::KeepAliveTimeout)) => {
                crate::broker::ConnectionEnding::KEEP_ALIVE
            }
            ReadStopReason::End(PacketCloseReason::Violation(
                ReasonCode::ServerShuttingDown | ReasonCode::UseAnotherServer | ReasonCode::ServerMoved,
            )) => "shutdown",
            ReadStopReason::End(PacketCloseReason::Violation(ReasonCode::AdministrativeAction)) => "kicked",
            ReadStopReason::End(PacketCloseReason::Violation(_)) => "protocol_error",
            ReadStopReason::Undecodable(_) => "malformed_packet",
            ReadStopReason::Wait | ReadStopReason::Lost | ReadStopReason::Refused(_) => "tcp_closed",
        }
    }

    /// Returns the reason code of the DISCONNECT, if one is sent.
    pub fn reason(&self) -> Option<ReasonCode> {
        match self {
            ReadStopReason::Undecodable(error) => Some(error.reason_code()),
            ReadStopReason::End(PacketCloseReason::Violation(reason)) => Some(*reason),
            ReadStopReason::Wait
            | ReadStopReason::Lost
            | ReadStopReason::Refused(_)
            | ReadStopReason::End(PacketCloseReason::Disconnected(_)) => None,
        }
    }

    /// Returns the contents of the CONNACK, if one is sent.
    pub fn refusal(&self) -> Option<ConnectRefusal> {
        match self {
            ReadStopReason::Refused(refusal) => Some(*refusal),
            ReadStopReason::Wait
            | ReadStopReason::Lost
            | ReadStopReason::Undecodable(_)
            | ReadStopReason::End(_) => None,
        }
    }

    /// Returns the error in a packet.
    pub fn detail(&self) -> Option<&dyn fmt::Display> {
        match self {
            ReadStopReason::Undecodable(error) => Some(error),
            _ => None,
        }
    }

    /// Returns the reason why the connection ends, for metrics and logs.
    pub fn disconnect_reason(&self) -> DisconnectReason {
        match self {
            ReadStopReason::End(PacketCloseReason::Disconnected(_)) => DisconnectReason::ByClient,
            ReadStopReason::Refused(_) => DisconnectReason::Refused,
            ReadStopReason::Wait | ReadStopReason::Lost => DisconnectReason::ConnectionClosed,
            ReadStopReason::Undecodable(_) | ReadStopReason::End(PacketCloseReason::Violation(_)) => {
                DisconnectReason::of_code(self.reason().unwrap_or(ReasonCode::ProtocolError))
            }
        }
    }
}
