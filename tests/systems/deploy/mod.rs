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
mod unit;
