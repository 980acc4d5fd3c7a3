//! Listeners and connections, through which bytes enter and leave the node. All transports share one accept loop and
//! one driver.
//!
//! A transport is a stream of the bytes of MQTT packets ([`transport::ClientTransport`]): plain TCP, TLS, or a WebSocket over
//! either. `opening` does everything that comes before the first packet. The driver does not know which transport it
//! has.

mod addresses;
mod admission;
pub mod compression;
mod connection;
mod listener;
pub(crate) mod loopback;
mod opening;
mod opening_error;
mod origins;
mod pace;
pub mod packet_stream;
pub mod pipe;
mod progress;
mod protocol;
pub(crate) mod proxy;
mod stop;
pub mod tls;
mod token_bucket;
pub mod transport;
pub mod web_socket;

pub use admission::ConnectionAdmission;
pub use listener::Listener;
pub use origins::{AllowedWebOrigins, PageOrigin};
pub use protocol::ListenerTransportProtocol;
pub use proxy::TrustedProxies;
