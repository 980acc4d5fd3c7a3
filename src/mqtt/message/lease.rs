//! A lease: one attempt to have a job of a queue done. The job stays with its origin until that learns the outcome.

use serde::{Deserialize, Serialize};

/// The number of a lease. It travels in the place of the number of a copy.
///
/// From the highest bit on, it has a mark, the origin's index of the queue, a serial number, and the round.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct JobLeaseId(u64);

const LEASE_ID_MARKER_BIT: u64 = 1 << 63;
const LEASE_ID_QUEUE_SHIFT: u32 = 47;
const LEASE_ID_ROUND_BITS: u32 = 4;

/// The reason why a worker that was sent a job has not done it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum JobFailure {
    /// The worker has answered with this reason code.
    Refused(u8),
    /// The job is larger than the worker's Maximum Packet Size.
    TooLarge,
    /// The worker has not answered within `ack_wait`.
    Overdue,
    /// The connection has ended, with no other job in flight.
    LostAlone,
    /// The connection has ended, with other jobs in flight.
    LostInCompany,
    /// The node has ended the connection, and not because of this job.
    Interrupted,
}

impl JobFailure {
    /// No worker with room may read the job. No refusal has the code 0, and link protocol 8 knows no further variant.
    pub const DENIED: JobFailure = JobFailure::Refused(0);
    /// Like `LostAlone`, because the worker has missed its Keep Alive. No refusal has the code 1, either.
    pub const KEEP_ALIVE: JobFailure = JobFailure::Refused(1);
}

impl JobLeaseId {
    /// The highest round. Round 0 says that the origin has heard of none.
    pub const LAST_ROUND: u8 = (1 << LEASE_ID_ROUND_BITS) - 1;

    /// Creates a number. Those of one queue rise with `serial`.
    pub fn new(queue: u16, serial: u64, round: u8) -> JobLeaseId {
        let serial = (serial << LEASE_ID_ROUND_BITS) & ((1 << LEASE_ID_QUEUE_SHIFT) - 1);
        JobLeaseId(
            LEASE_ID_MARKER_BIT
                | u64::from(queue) << LEASE_ID_QUEUE_SHIFT
                | serial
                | u64::from(round & JobLeaseId::LAST_ROUND),
        )
    }

    /// Returns the lease that the number of a copy stands for, if it stands for one.
    #[inline]
    pub fn of_copy(copy: u64) -> Option<JobLeaseId> {
        (copy & LEASE_ID_MARKER_BIT != 0).then_some(JobLeaseId(copy))
    }

    /// Returns the number that travels.
    pub fn copy(self) -> u64 {
        self.0
    }

    /// Returns the origin's index of the queue.
    pub fn queue(self) -> u16 {
        (self.0 >> LEASE_ID_QUEUE_SHIFT) as u16
    }

    /// Returns the round of [`SharedDeliveryOutcome::Room`](super::SharedDeliveryOutcome::Room) that the origin had heard of.
    pub fn round(self) -> u8 {
        self.0 as u8 & JobLeaseId::LAST_ROUND
    }
}
