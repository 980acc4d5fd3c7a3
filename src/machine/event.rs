//! Typed events: changes of custody, and the decisions behind them.
//!
//! For example, node A continues the session of `car-7` from the replica of node B. The log gets a line under the target
//! `rumormq::custody`, and a simulation gets the value itself, to check it against all other nodes. While no log filter asks
//! for that target, an event costs one load of an atomic, and is never made.

use std::any::Any;

use tracing::Level;

/// The log target of all events.
pub const TARGET: &str = "rumormq::custody";

/// An action or a decision of a node.
pub trait Event: Any {
    /// Writes a line under [`TARGET`].
    fn log(&self);
}

/// Emits an event of the level `debug`. The caller may hold any lock.
#[inline(always)]
pub fn emit<E: Event>(event: impl FnOnce() -> E) {
    if tracing::enabled!(target: TARGET, Level::DEBUG) {
        std::hint::cold_path();
        record(&event());
    }
}

/// Like [`emit`], for the level `trace`: an event that each message may cause.
#[inline(always)]
pub fn emit_frequent<E: Event>(event: impl FnOnce() -> E) {
    emit_all_frequent(|| [event()]);
}

/// Like [`emit_frequent`], for any number of events.
#[inline(always)]
pub fn emit_all_frequent<I: IntoIterator<Item: Event>>(events: impl FnOnce() -> I) {
    if tracing::enabled!(target: TARGET, Level::TRACE) {
        std::hint::cold_path();
        events().into_iter().for_each(|event| record(&event));
    }
}

#[inline(never)]
fn record(event: &dyn Event) {
    event.log();
    if let Some(machine) = crate::current_simulated_machine() {
        machine.observe(event);
    }
}

/// A step of one of the node's parts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PartEvent {
    /// A state machine has reached a state. A search counts these, to show what its seeds cover.
    Reached {
        /// The name of the state machine.
        machine: &'static str,
        /// The name of the state.
        state: &'static str,
    },
    /// A periodic sweep has found work for this part that no wake-up had signalled. The work is only late, but a simulation fails.
    MissedWakeup(&'static str),
    /// A link has ended, because its peer has broken the protocol in this way. A simulation fails, since it has only sound nodes.
    PeerBrokeProtocol(String),
    /// The [cluster's time](crate::clock::cluster_time) has moved by so many microseconds for this process.
    ClockMoved(i64),
}

impl Event for PartEvent {
    fn log(&self) {
        match self {
            PartEvent::Reached { machine, state } => {
                tracing::trace!(target: TARGET, machine, state, "a new state")
            }
            PartEvent::MissedWakeup(part) => tracing::trace!(target: TARGET, part, "a sweep has found work"),
            PartEvent::PeerBrokeProtocol(error) => {
                tracing::debug!(target: TARGET, error, "a peer breaks the protocol")
            }
            PartEvent::ClockMoved(by_us) => {
                tracing::debug!(target: TARGET, by_us, "the cluster's time moves")
            }
        }
    }
}

/// Emits [`PartEvent::Reached`].
#[inline]
pub fn reached(machine: &'static str, state: &'static str) {
    emit_frequent(|| PartEvent::Reached { machine, state });
}
