//! Failure detection by probes, after SWIM (Das, Gupta and Motivala, 2002) and Lifeguard (Dadgar, Phillips and Currey, 2018).
//!
//! Each node probes its successor among its direct neighbours, and that neighbour expects the next probe. So every node has a
//! watcher, and its load does not grow with the cluster. A missing answer starts a *check*, which any sign of life ends:
//!
//! | share of the patience | step |
//! |---|---|
//! | from the start | The node repeats the probe: directly, through a neighbour, and on the application's [`MemberConnection`]. |
//! | 1/3 | It spreads a suspicion. Each receiver begins its own check, and the member refutes with a higher epoch. |
//! | 1/2 | It checks the other neighbours once, or a sample on a slow network, because it may be the one that is cut off. |
//! | 3/4 | The member is [`MemberLiveness::Suspect`]. |
//! | all | The member is [`MemberLiveness::Dead`], together with the others that have not answered. |
//!
//! If no member at all answers and then one does, the network was down. All checks then begin anew.
//!
//! Invariant: a node takes a member for dead only after its own check. A rumour of a death is never believed, so the two sides
//! of a partition cannot kill each other's members when they meet again.
//!
//! The folder has no socket, clock or randomness, and knows neither addresses nor keys.

// Peers write what is read here, and none of them may end the node.
#![cfg_attr(not(test), warn(clippy::expect_used, clippy::indexing_slicing, clippy::unwrap_used))]

mod check;
mod conditions;
mod detector;
mod measuring;
mod member;
mod outlier;
mod packet;
mod rumours;
#[cfg(test)]
mod tests;
mod transit;
mod trickle;

pub use conditions::{NetworkConditions, NetworkConditionsMeter};
pub use detector::{DetectorEvent, FailureDetector, ProbeFirstHop};
pub use member::{MemberConnection, MemberConnectionKind, MemberLiveness};
pub use packet::{MemberId, ProbePacket, StateHashes};
pub use trickle::HashMismatchRepairTimer;
