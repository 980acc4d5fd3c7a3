//! The statements in `examples/deploy` are true: the settings exist, the files are well-formed, and nodes behave as
//! described with a service manager and behind a load balancer. `benches/compare` measures brokers.
//!
//! HAProxy, nginx and systemd's tools look at their own files where they are installed; elsewhere these tests say so and are
//! skipped.

mod compare;
mod files;
mod haproxy;
mod nginx;
mod notify;
mod packages;
#[path = "../processes/mod.rs"]
#[allow(dead_code, reason = "other targets use it, too")]
mod processes;
#[path = "../support"]
#[allow(dead_code, reason = "other targets use it, too")]
mod support {
    pub mod certificates;
    pub mod client;
    pub mod describe;
    pub mod packets;
}
mod unit;

use std::process::Command;

/// Returns whether a program is installed, and prints a message if it is not.
///
/// # Panics
/// Instead, with `RUMORMQ_REQUIRE_CLIENTS=1`, if it is required.
fn is_installed(program: &str, required: bool) -> bool {
    let there = ["", "/usr/sbin/"]
        .iter()
        .any(|folder| Command::new(format!("{folder}{program}")).arg("--version").output().is_ok());
    let strict = std::env::var("RUMORMQ_REQUIRE_CLIENTS").is_ok_and(|value| value == "1");
    assert!(there || !required || !strict, "{program} is required");
    if !there {
        eprintln!("SKIPPED: no {program}");
    }
    there
}
