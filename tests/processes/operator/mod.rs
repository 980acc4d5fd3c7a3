//! Tests from the view of an operator: files that are wrong or change, and logs.
//!
//! All tests run the real process. Tests that need root or a missing program print that, and are skipped.

mod certificates;
pub mod confirmed;
mod decisions;
mod edges;
mod histories;
mod huge_files;
mod invitations;
mod listeners;
mod logs;
mod mistakes;
mod old_tls;
mod queues;
mod reload;
mod service_requests;
mod team;
mod tenants;
mod tokens;
