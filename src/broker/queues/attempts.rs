//! Counts the failed deliveries of one job, and decides whether to retry it. This module is pure.
//!
//! The counts are a user property of the job's message. So they go wherever the job goes: to the disk, the keeper, a
//! backup and the worker's node. A publisher cannot set that property, and a worker does not see it.

use std::sync::Arc;
use std::time::Duration;

use rumormq_machine::backoff::Backoff;
use rumormq_machine::suspicion::{CHEAP_RETRY_BACKOFF, ItemFailureCount};
use rumormq_mqtt::message::{JobFailure, Message};
use serde::{Deserialize, Serialize};

const JOB_ATTEMPTS_PROPERTY: &str = "rumormq-attempts";
/// The user property of a redelivery, with the number of earlier deliveries.
const DELIVERY_COUNT_PROPERTY: &str = "x-delivery-count";
/// A job is suspected of crashing its workers when this many connections have ended with it in flight. A single one may
/// be an ordinary restart.
const POISON_JOB_DISCONNECT_THRESHOLD: u32 = 2;
/// How long a silent worker gets no other job beside one that is suspected of crashing workers, at first and at most.
/// The time is limited, because a worker that acknowledges in batches needs further jobs before it answers.
const POISON_JOB_ISOLATION_BACKOFF: Backoff = Backoff::from_millis(1_000, 600_000);

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct JobAttempts {
    pub deliveries: u32,
    /// The connections that have ended with the job in flight.
    breaks: u32,
    /// The failures that are blamed on this job. `in_company` counts the connections lost with other jobs in flight,
    /// too.
    alone: ItemFailureCount,
    in_company: ItemFailureCount,
    pub last: Option<JobFailure>,
    /// The hash of the client identifier of the last worker.
    worker: u32,
}

/// The treatment of a job after a failure.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum RetryDecision {
    /// The job returns at once to its former position in the queue.
    Return,
    /// The job is tried again after this time.
    Pause(Duration),
    /// The job is tried again after this time, counted from when another job has succeeded. Until then, the workers may
    /// be at fault.
    AwaitWitness(Duration),
    DeadLetter,
}

impl JobAttempts {
    /// Reads a job's record of failed deliveries from a user property of its message.
    #[inline]
    pub fn of(message: &Message) -> JobAttempts {
        message
            .user_property(JOB_ATTEMPTS_PROPERTY)
            .and_then(|text| serde_json::from_str(text).ok())
            .unwrap_or_default()
    }

    /// Returns a clone of the job's message with this record of failed deliveries as a user property.
    pub fn write(&self, message: &Message) -> Message {
        message.with_user_property(
            JOB_ATTEMPTS_PROPERTY,
            Some(&serde_json::to_string(self).expect("numbers can be encoded")),
        )
    }

    /// Returns the message without the internal user property that records failed deliveries.
    #[inline]
    pub fn clear(message: Arc<Message>) -> Arc<Message> {
        match message.user_property(JOB_ATTEMPTS_PROPERTY) {
            Some(_) => Arc::new(message.with_user_property(JOB_ATTEMPTS_PROPERTY, None)),
            None => message,
        }
    }

    /// Returns the job's message as a worker gets it: a redelivery has `x-delivery-count` instead of the internal
    /// record of failures.
    #[inline]
    pub fn message_with_delivery_count(&self, message: Arc<Message>) -> Arc<Message> {
        match self.deliveries {
            0 => message,
            count => Arc::new(
                JobAttempts::clear(message)
                    .with_user_property(DELIVERY_COUNT_PROPERTY, Some(&count.to_string())),
            ),
        }
    }

    pub fn handle_failure(&mut self, failure: JobFailure, worker: u32, max_deliveries: u32) -> RetryDecision {
        (self.deliveries, self.last, self.worker) =
            (self.deliveries.saturating_add(1), Some(failure), worker);
        let is_break =
            matches!(failure, JobFailure::KEEP_ALIVE | JobFailure::LostAlone | JobFailure::LostInCompany);
        self.breaks = self.breaks.saturating_add(is_break.into());
        let pause = match failure {
            JobFailure::Interrupted => return RetryDecision::Return,
            JobFailure::DENIED => return RetryDecision::DeadLetter,
            JobFailure::LostInCompany => {
                self.in_company
                    .handle_failure(POISON_JOB_DISCONNECT_THRESHOLD - 1, POISON_JOB_ISOLATION_BACKOFF);
                return RetryDecision::Return;
            }
            _ => self.alone.handle_failure(is_break.into(), CHEAP_RETRY_BACKOFF),
        };
        match is_break {
            true if self.breaks < POISON_JOB_DISCONNECT_THRESHOLD => RetryDecision::Return,
            _ if self.alone.failures() >= max_deliveries => RetryDecision::DeadLetter,
            true if pause.is_zero() => RetryDecision::Return,
            true => RetryDecision::AwaitWitness(pause),
            false => RetryDecision::Pause(pause),
        }
    }

    /// Returns how long a worker has to be silent before it may have this job and others in flight together. That is
    /// zero unless the job is suspected of crashing workers. It doubles with each further connection that is lost with
    /// several jobs in flight.
    pub fn poison_isolation_time(&self) -> Duration {
        match self.breaks < POISON_JOB_DISCONNECT_THRESHOLD {
            true => Duration::ZERO,
            false => self
                .in_company
                .pause(POISON_JOB_DISCONNECT_THRESHOLD - 1, POISON_JOB_ISOLATION_BACKOFF)
                .max(POISON_JOB_ISOLATION_BACKOFF.first),
        }
    }

    /// Returns the identifier hash of the worker that has last failed the job, if a retry should prefer any other
    /// worker.
    pub fn worker_hash_to_avoid(&self) -> Option<u32> {
        matches!(self.last?, JobFailure::Refused(0x80..) | JobFailure::TooLarge | JobFailure::Overdue)
            .then_some(self.worker)
    }

    /// Describes the last failure for an operator.
    pub fn reason(&self) -> Option<String> {
        Some(match self.last? {
            JobFailure::DENIED => "no idle worker may read its topic, and too many such jobs wait".to_owned(),
            JobFailure::KEEP_ALIVE => {
                "the worker missed its Keep Alive during the job, and may have done it each time".to_owned()
            }
            JobFailure::Refused(code) => format!("the worker refused it with reason code {code:#04X}"),
            JobFailure::TooLarge => "it exceeds the worker's Maximum Packet Size".to_owned(),
            JobFailure::Overdue => "the worker did not acknowledge it within ack_wait".to_owned(),
            JobFailure::LostAlone => "the worker's connection ended with only this job in flight".to_owned(),
            JobFailure::LostInCompany => {
                "the worker's connection ended with several jobs in flight".to_owned()
            }
            JobFailure::Interrupted => "the worker was disconnected, or its node was lost".to_owned(),
        })
    }
}
