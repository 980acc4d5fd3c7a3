//! Messages of shared subscriptions between nodes.
//!
//! The publisher's node keeps a copy of each QoS 1 or 2 message until a member has acknowledged it, and gives it to another
//! member if that one is lost. The broker chooses the members; this folder knows only nodes.

mod message;
mod share_reports;
mod shares;
mod unacknowledged_shares;
mod waiting_shares;

pub use message::SharedMessage;
pub use share_reports::ShareReport;
pub(super) use share_reports::{ShareReportAck, ShareReports};
pub use shares::SharedCopies;
pub(super) use shares::identity_of;
pub use waiting_shares::UntilConfirmed;
