//! Tests independent clients with a cluster of real nodes. `table.rs` shows which library runs which scenario, and the
//! reason if it does not. Each cell of the table is a test. `cargo test --test clients retained` runs a row, and `cargo
//! test --test clients ::paho` a column.
//!
//! If a client is not installed, its tests print that and pass, unless `RUMORMQ_REQUIRE_CLIENTS=1` is set.
//! `tests/systems/install` installs all clients.

mod access;
mod agent;
#[path = "../support/certificates.rs"]
#[allow(dead_code, reason = "other targets use it, too")]
mod certificates;
mod cluster;
mod mosquitto;
mod peer;
#[path = "../processes/mod.rs"]
#[allow(dead_code, reason = "other targets use it, too")]
mod processes;
mod rumqttc;
mod scenarios;
mod slow;
mod table;
mod trace;
mod workers;
mod world;
