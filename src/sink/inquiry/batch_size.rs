//! Chooses the number of rows that a target is likely to take at once, and in time.

use std::time::Duration;

use crate::sink::writing::{WriteFailure, WriteFailureBlame};

/// A failure after this time may be the timeout of a gateway or of the server, which a smaller batch would meet.
pub(super) const SUSPECTED_BATCH_TIMEOUT_MIN: Duration = Duration::from_millis(900);

/// The most rows of the next batch.
pub(super) struct SinkBatchRowLimit(pub usize);

impl SinkBatchRowLimit {
    pub const UNLIMITED: SinkBatchRowLimit = SinkBatchRowLimit(usize::MAX);

    /// Handles the end of an attempt with so many rows, which had `timeout` for each request.
    pub fn handle_attempt(
        &mut self,
        rows: usize,
        took: Duration,
        timeout: Duration,
        failure: Option<&WriteFailure>,
    ) {
        self.0 = match failure {
            Some(failure) if failure.blame == WriteFailureBlame::Target || failure.among == 1 => self.0,
            Some(failure)
                if failure.blame <= WriteFailureBlame::Unclear && took >= SUSPECTED_BATCH_TIMEOUT_MIN =>
            {
                rows.div_ceil(4)
            }
            Some(_) => rows.div_ceil(2),
            None if took >= timeout / 2 => rows.div_ceil(4),
            None if took < timeout / 8 => self.0.saturating_mul(2),
            None => self.0.saturating_add(self.0.div_ceil(8)),
        };
    }
}
