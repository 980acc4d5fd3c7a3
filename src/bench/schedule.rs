//! The times at which a publisher with a rate sends its messages.

use std::time::Duration;

/// When the messages of one publisher are due. Publishers take turns: if all sent at the same moment, their messages
/// would wait for each other, and the latency would be that of the generator.
#[derive(Clone, Copy, Debug)]
pub struct PublishSchedule {
    /// Messages a second of this publisher.
    rate: f64,
    /// The part of an interval that passes before its first message.
    phase: f64,
}

impl PublishSchedule {
    /// Creates the schedule of the publisher with this number. All `publishers` together send `rate` messages a second.
    pub fn new(rate: f64, number: usize, publishers: usize) -> PublishSchedule {
        PublishSchedule { rate: rate / publishers as f64, phase: number as f64 / publishers as f64 }
    }

    /// Returns how many messages are due within this time from the start.
    pub fn due(self, elapsed: Duration) -> u64 {
        (elapsed.as_secs_f64() * self.rate + 1.0 - self.phase) as u64
    }

    /// Returns how long after the start the message with this number is due.
    pub fn time_of(self, number: u64) -> Duration {
        Duration::try_from_secs_f64((number as f64 + self.phase) / self.rate).unwrap_or(Duration::MAX)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn publishers_take_turns_at_even_intervals() {
        for turn in 1..20 {
            let (schedule, number) = (PublishSchedule::new(8.0, turn as usize % 4, 4), turn / 4);
            let time = Duration::from_millis(125 * turn);
            assert_eq!(schedule.time_of(number), time);
            assert_eq!(schedule.due(time - Duration::from_millis(1)), number);
            assert_eq!(schedule.due(time), number + 1);
        }
    }
}
