//! The protocols that carry MQTT.

use std::sync::Arc;

use super::origins::PageOrigins;
use super::tls::Tls;

/// The protocol of a listener's clients.
#[derive(Clone)]
pub enum ClientProtocol {
    /// MQTT over plain TCP.
    Mqtt,
    /// MQTT over TLS.
    Mqtts(Arc<Tls>),
    /// MQTT over WebSocket, for pages of these origins and for clients that are not browsers.
    Ws(PageOrigins),
    /// MQTT over WebSocket over TLS.
    Wss(Arc<Tls>, PageOrigins),
}
