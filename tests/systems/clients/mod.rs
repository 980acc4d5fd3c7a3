//! Tests independent clients with a cluster of real nodes. `table.rs` shows which library runs which scenario, and the
//! reason if it does not. Each cell of the table is a test. `cargo test --test systems table::retained --
//! --include-ignored` runs a row, and `::paho` selects a column.
//!
//! If a client is not installed, its tests print that and pass, unless `RUMORMQ_REQUIRE_CLIENTS=1` is set.
//! `tests/systems/install` installs all clients.

mod access;
mod agent;
mod cluster;
mod mosquitto;
mod peer;
mod rumqttc;
mod scenarios;
mod slow;
mod table;
mod trace;
mod workers;
mod world;
