//! Refuses new connections while the node has more to do than it can, so that the clients that it has do not suffer.
//! The module has no clock and does not measure; the caller passes the measurements.

use std::time::Duration;

use parking_lot::Mutex;

use super::ClientAdmission;

/// The memory of the process, and how late its tasks run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ProcessLoadSample {
    /// Resident memory in bytes; 0 if it is not known.
    pub memory: usize,
    /// How much later than scheduled a task ran.
    pub lag: Duration,
}

/// Whether the node is overloaded.
#[derive(Debug, Default)]
pub(crate) struct Overload(Mutex<OverloadState>);

#[derive(Debug, Default)]
struct OverloadState {
    /// The limit that is exceeded.
    exceeded: Option<&'static str>,
    /// Whether the previous measurement exceeded `max_lag`. Overload takes two in a row, because one may only mean that
    /// the process was paused.
    was_late: bool,
}

impl ClientAdmission {
    /// Returns whether [`ClientAdmission::note_load`] has to be called: a memory or lag limit is set, or the node still counts
    /// as overloaded by a limit that was removed.
    pub fn watches_load(&self) -> bool {
        let limits = self.context.limits();
        limits.rates.max_memory > 0 || !limits.rates.max_lag.is_zero() || self.exceeded_limit().is_some()
    }

    /// Notes a measurement. Call this regularly.
    pub fn note_load(&self, load: ProcessLoadSample) {
        let limits = self.context.limits();
        let (max_memory, max_lag) = (limits.rates.max_memory, limits.rates.max_lag);
        let mut state = self.overload.0.lock();
        let is_late = !max_lag.is_zero() && load.lag > max_lag;
        let was_late = std::mem::replace(&mut state.was_late, is_late);
        // Hysteresis: an overload ends only when the memory is 5 % below the limit.
        let kept = if state.exceeded == Some("max_memory") { max_memory / 20 } else { 0 };
        let exceeded = match load.memory {
            memory if max_memory > 0 && memory > max_memory - kept => Some("max_memory"),
            _ => (is_late && was_late).then_some("max_lag"),
        };
        if exceeded == std::mem::replace(&mut state.exceeded, exceeded) {
            return;
        }
        match exceeded {
            Some(limit) => tracing::warn!(
                limit,
                memory = load.memory,
                lag = ?load.lag,
                "the node is overloaded and refuses new connections: add a node, or raise {limit}"
            ),
            None => tracing::info!("the node is not overloaded any more"),
        }
    }

    /// Returns the limit because of which new connections are refused.
    pub fn exceeded_limit(&self) -> Option<&'static str> {
        self.overload.0.lock().exceeded
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::broker::Broker;
    use crate::broker::settings::{Limits, RateLimits};

    #[test]
    fn new_connections_are_refused_while_a_limit_is_exceeded() {
        let rates = RateLimits { max_memory: 1000, max_lag: Duration::from_secs(1), ..RateLimits::default() };
        let broker = Broker::new(Limits { rates, ..Limits::default() });
        for (memory, lag_ms, expected) in [
            (1000, 1000, None),
            (1001, 0, Some("max_memory")),
            (951, 0, Some("max_memory")),
            (950, 0, None),
            (951, 0, None),
            (0, 60_000, None),
            (0, 1001, Some("max_lag")),
            (0, 1000, None),
            (0, 1001, None),
            (1001, 1001, Some("max_memory")),
        ] {
            broker.intake.note_load(ProcessLoadSample { memory, lag: Duration::from_millis(lag_ms) });
            assert_eq!(broker.intake.exceeded_limit(), expected, "{memory} bytes, {lag_ms} ms");
        }
    }
}
