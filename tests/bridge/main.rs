//! Bridges between a node and a real Mosquitto.
//!
//! Skipped where there is no `mosquitto`, unless `RUMORMQ_REQUIRE_CLIENTS=1`.

mod bursts;
#[path = "../support/certificates.rs"]
#[allow(dead_code, reason = "other targets use it, too")]
mod certificates;
mod hang_ups;
mod incoming;
mod line;
mod mock;
mod mosquitto;
mod moving_in;
mod options;
#[path = "../processes/mod.rs"]
#[allow(dead_code, reason = "other targets use it, too")]
mod processes;
mod reconnects;
mod refusals;
mod removed;
mod replacement;
mod retained;
mod scenarios;
mod site;
mod urgent;
#[path = "../support"]
#[allow(dead_code, reason = "other targets use it, too")]
mod support {
    pub mod client;
    pub mod describe;
    pub mod packets;
}
