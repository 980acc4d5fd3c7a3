//! Bridges between a node and a real Mosquitto.
//!
//! Skipped where there is no `mosquitto`, unless `RUMORMQ_REQUIRE_CLIENTS=1`.

mod bursts;
mod hang_ups;
mod incoming;
mod line;
mod mock;
mod mosquitto;
mod moving_in;
mod options;
mod reconnects;
mod refusals;
mod removed;
mod replacement;
mod retained;
mod scenarios;
mod site;
mod urgent;
