//! Tests of the crate through its public interface.

mod cost;
mod expiry;
mod laws;
mod node;
mod orswot;
mod random;
mod scale;
mod shared_set;
mod simulation;
