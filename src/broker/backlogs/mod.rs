//! Keeps the [backlogs](crate::backlog) of the node's sessions and groups within its budgets.
//!
//! `paging` seals long queues, and asks for the runs that clients need next. `overflow` decides who pays when a budget is
//! used up, and announces every loss. `downtime` finds what has expired while the node was down.
//! `short_queues` seals those of sleeping sessions together. The folder reads no block itself: the node does that for it.

mod downtime;
mod overflow;
mod paging;
mod short_queues;

pub(super) use overflow::BudgetWatch;
pub use paging::LoadRequests;
