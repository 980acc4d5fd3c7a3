//! Traces: everything that happens to the clients or topics that a [`TraceSelector`] names, in order.
//!
//! A [`Trace`] is a bounded queue with one reader. The code that reports an event may hold a client's lock. A trace
//! ends when its time is over, or when it has not been read for a while.

mod event;
mod packets;
mod queue;
mod selector;
mod tap;
#[cfg(test)]
mod tests;
mod tracer;

pub use event::{Happening, TraceEvent, truncate_event_text};
pub use packets::{message, packet};
pub use selector::{ClientPattern, TraceSelector, TraceSelectorError};
pub use tap::OutgoingPacketTraceTap;
pub use tracer::{Order, Trace, TracePart, Tracer, TracerFull};
