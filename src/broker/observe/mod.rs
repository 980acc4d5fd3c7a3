//! Shows the broker to operators: metrics, traces, reasons for disconnects, and the topics below `$SYS`.
//!
//! Nothing here changes what happens to a client or to its messages, and it costs almost nothing while it is off.

mod census;
mod delivery_time;
mod disconnects;
mod incidents;
mod losses;
mod metrics;
mod slow_subscribers;
mod system;
mod traces;

pub use census::Census;
pub(super) use delivery_time::{ReadAt, is_due, time};
pub use disconnects::{DisconnectReason, Disconnected};
pub use incidents::{Incident, IncidentKind, Incidents};
pub(super) use losses::report;
pub(super) use metrics::Metrics;
pub use slow_subscribers::Lag;
pub(super) use system::{ROOT, SystemTopics, is_own_bridge_state, is_system, protocol};
pub(super) use traces::TracedPublish;
