//! The failed deliveries of one job, and what follows from them. This module is pure.
//!
//! They are a user property of the job's message. So they are wherever the job is: on the disk, with the keeper, in a
//! backup and on the worker's node. A publisher cannot set that property, and a worker does not see it.

use std::sync::Arc;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use crate::backoff::Backoff;
use crate::message::{JobFailure, Message};
use crate::suspicion::{SHORT_PAUSES, Suspicion};

const PROPERTY: &str = "rumormq-attempts";
/// The user property of a redelivery, with the number of earlier deliveries.
const DELIVERY_COUNT: &str = "x-delivery-count";
/// A job is a suspect when so many connections have ended with it in flight. One is a plain restart.
const SUSPICIOUS_BREAKS: u32 = 2;
/// The time for which a suspect stays alone with a silent worker, at first and at most. A worker that acknowledges in batches
/// needs further jobs before it answers.
const ISOLATION: Backoff = Backoff::from_millis(1_000, 600_000);

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Attempts {
    pub deliveries: u32,
    /// The connections that have ended with the job in flight.
    breaks: u32,
    /// The failures that count against the job, and those that it has shared with other jobs.
    alone: Suspicion,
    in_company: Suspicion,
    pub last: Option<JobFailure>,
    /// The hash of the client identifier of the last worker.
    worker: u32,
}

/// The treatment of a job after a failure.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Ruling {
    /// It returns to its place.
    Return,
    /// It is tried again after this time.
    Pause(Duration),
    /// Like `Pause`, from the time when another job has passed. Until then, the workers may be at fault.
    AwaitWitness(Duration),
    DeadLetter,
}

impl Attempts {
    /// Returns the attempts of a job.
    #[inline]
    pub fn of(message: &Message) -> Attempts {
        message.user_property(PROPERTY).and_then(|text| serde_json::from_str(text).ok()).unwrap_or_default()
    }

    /// Returns the message of a job with these attempts.
    pub fn write(&self, message: &Message) -> Message {
        message
            .with_user_property(PROPERTY, Some(&serde_json::to_string(self).expect("numbers can be encoded")))
    }

    /// Returns a message without attempts.
    #[inline]
    pub fn clear(message: Arc<Message>) -> Arc<Message> {
        match message.user_property(PROPERTY) {
            Some(_) => Arc::new(message.with_user_property(PROPERTY, None)),
            None => message,
        }
    }

    /// Returns the message of a job with these attempts, as a worker gets it.
    #[inline]
    pub fn for_worker(&self, message: Arc<Message>) -> Arc<Message> {
        match self.deliveries {
            0 => message,
            count => Arc::new(
                Attempts::clear(message).with_user_property(DELIVERY_COUNT, Some(&count.to_string())),
            ),
        }
    }

    pub fn handle_failure(&mut self, failure: JobFailure, worker: u32, max_deliveries: u32) -> Ruling {
        (self.deliveries, self.last, self.worker) =
            (self.deliveries.saturating_add(1), Some(failure), worker);
        let is_break =
            matches!(failure, JobFailure::KEEP_ALIVE | JobFailure::LostAlone | JobFailure::LostInCompany);
        self.breaks = self.breaks.saturating_add(is_break.into());
        let pause = match failure {
            JobFailure::Interrupted => return Ruling::Return,
            JobFailure::DENIED => return Ruling::DeadLetter,
            JobFailure::LostInCompany => {
                self.in_company.handle_failure(SUSPICIOUS_BREAKS - 1, ISOLATION);
                return Ruling::Return;
            }
            _ => self.alone.handle_failure(is_break.into(), SHORT_PAUSES),
        };
        match is_break {
            true if self.breaks < SUSPICIOUS_BREAKS => Ruling::Return,
            _ if self.alone.failures() >= max_deliveries => Ruling::DeadLetter,
            true if pause.is_zero() => Ruling::Return,
            true => Ruling::AwaitWitness(pause),
            false => Ruling::Pause(pause),
        }
    }

    /// Returns how long a worker has to be silent before it has this job together with others. That is zero unless the job is a
    /// suspect. It doubles whenever it was too short to find the culprit.
    pub fn isolation(&self) -> Duration {
        match self.breaks < SUSPICIOUS_BREAKS {
            true => Duration::ZERO,
            false => self.in_company.pause(SUSPICIOUS_BREAKS - 1, ISOLATION).max(ISOLATION.first),
        }
    }

    /// Returns the worker that gets the job only if there is no other one.
    pub fn avoided(&self) -> Option<u32> {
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
