//! Tests of one broker in the test process with all listeners: TCP, TLS, WebSocket and WebSocket over TLS.

mod every_transport;
mod mountpoints;
mod openings;
mod proxies;
mod tables;
mod tls;
mod transport;
mod web_socket;
