//! A link, the one connection between two nodes. It is the same on TCP and on a stream of [QUIC](super::quic).
//!
//! ```text
//! preamble | (TLS) | (noise handshake) | frames: HELLO, then anything
//! ```
//! `hello`, `preamble` and `secure` do no I/O. Whatever bytes a peer sends, they do not panic, and
//! they allocate no more than a stated limit. They know HELLO, but not the content of other frames. `handshake`
//! runs them on a stream. `tls` is an alternative to the records of
//! `secure`, and `identity` reads the names in its certificates.
//!
//! For example, node A dials node B. Both prove that they have the cookie, and B's HELLO says that it has A's messages
//! up to number 41. A goes on with number 42, a publish of client `sensor` to `room/temp`.

// This module handles input from other nodes, which must never cause a panic.
#![cfg_attr(not(test), warn(clippy::expect_used, clippy::indexing_slicing, clippy::unwrap_used))]

mod connection;
mod error;
mod handshake;
mod hello;
mod identity;
mod loss_probes;
mod pings;
mod preamble;
mod secure;
mod tls;

pub use connection::{Halves, TransportHandle, UnauthenticatedConnection};
pub use error::{LinkError, MalformedWanFrame, decode_frame_body};
pub use handshake::{
    Accepts, EstablishedStream, HandshakeError, LinkCredentials, decrypt_received_into, exchange_preambles,
    handshake_after_preambles, probe_peer_hello, shake_hands,
};
pub use hello::{AdvertisedAddresses, LinkHello, ProtocolRange, SUPPORTED_PROTOCOLS};
pub use loss_probes::{LossProbeBudget, TailLossProbes};
pub use pings::{LinkPingState, PingVerdict};
pub use preamble::{LinkSecurityPreamble, PreambleError};
pub use secure::{
    NOISE_HANDSHAKE_MESSAGE_LEN, NoiseInitiator, RecordOpener, RecordSealer, SecureChannel, prologue,
    respond_to_noise_handshake,
};
pub use tls::{LinkTls, LinkTlsError, LinkTlsFiles, ReadHalf, WriteHalf};
