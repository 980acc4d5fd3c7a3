//! The protocols that carry MQTT.

use std::sync::Arc;

use super::origins::AllowedWebOrigins;
use super::tls::ReloadableTlsConfig;

/// The protocol of a listener's clients.
#[derive(Clone)]
pub enum ListenerTransportProtocol {
    /// MQTT over plain TCP.
    Mqtt,
    /// MQTT over TLS.
    Mqtts(Arc<ReloadableTlsConfig>),
    /// MQTT over WebSocket, for pages of these origins and for clients that are not browsers.
    Ws(AllowedWebOrigins),
    /// MQTT over WebSocket over TLS.
    Wss(Arc<ReloadableTlsConfig>, AllowedWebOrigins),
}
