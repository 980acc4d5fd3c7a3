//! Clusters of real processes. Each test has the name of the guarantee that it checks.
//!
//! `cargo test --test processes ::long_ -- --ignored --test-threads=1` runs the long variants.
//! Tests in network namespaces need root, `ip` and `iptables`, and are skipped without.

mod access;
mod api;
mod bans;
mod buffers;
mod clients;
mod configuration;
mod conflict;
mod cookies;
mod detection;
mod drain;
mod exclusive;
mod first_join;
mod fleet;
mod goodbye;
mod grid;
mod identity;
mod incarnations;
mod intruders;
mod leave;
mod meeting;
mod mesh_views;
mod messages;
mod mixed_versions;
mod ordering;
mod p1_join_anywhere;
mod p2_converge;
mod p3_suback_means_routed;
mod p4_puback_means_safe;
mod p5_partitions;
mod p6_death_and_leave;
mod p7_bounded;
mod relay;
mod retained;
mod route_cost;
mod route_table;
mod secrets;
mod shared;
mod takeover;
mod tls_links;
mod top;
mod upgrade;
mod users;
