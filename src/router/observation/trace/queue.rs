//! The queue of events for the reader of a trace.

use std::collections::VecDeque;

use super::event::{Happening, TraceEvent};

/// Most events in the queue.
pub(super) const TRACE_QUEUE_EVENTS_MAX: usize = 4096;
/// Most bytes of events in the queue.
pub(super) const TRACE_QUEUE_BYTES_MAX: usize = 4 << 20;

/// A bounded first-in first-out queue. Events that do not fit are counted, and an event in their place reports their
/// number.
#[derive(Debug)]
pub(super) struct TraceEventQueue {
    events: VecDeque<TraceEvent>,
    bytes: usize,
    /// The number of the next event.
    next: u64,
    /// Number of events dropped since the last one that was queued.
    lost: u64,
}

impl TraceEventQueue {
    /// Creates an empty queue. `first` is the number of the first event.
    pub fn new(first: u64) -> TraceEventQueue {
        TraceEventQueue { events: VecDeque::new(), bytes: 0, next: first, lost: 0 }
    }

    /// Appends the event that `make` returns, if there is room. Returns whether there was.
    pub fn push(&mut self, at_ms: u64, make: impl FnOnce() -> TraceEvent) -> bool {
        // One place is reserved for the event that reports missing ones.
        if self.events.len() + 1 >= TRACE_QUEUE_EVENTS_MAX || self.bytes >= TRACE_QUEUE_BYTES_MAX {
            self.lost += 1;
            return false;
        }
        self.report_lost(at_ms);
        self.append(at_ms, make());
        true
    }

    /// Returns the events after number `after`. They have at most `bytes_max` bytes in total, but at least one event is
    /// returned. The reader has received the events up to `after`, so they are dropped.
    pub fn read(&mut self, after: u64, bytes_max: usize, at_ms: u64) -> Vec<TraceEvent> {
        while let Some(event) = self.events.pop_front_if(|event| event.number <= after) {
            self.bytes -= event.size();
        }
        if self.events.is_empty() {
            self.report_lost(at_ms);
        }
        let mut bytes = 0;
        let fits = |event: &&TraceEvent| {
            let first = bytes == 0;
            bytes += event.size();
            first || bytes <= bytes_max
        };
        self.events.iter().take_while(fits).cloned().collect()
    }

    /// Appends an event with the number of dropped events, if there are any.
    fn report_lost(&mut self, at_ms: u64) {
        if self.lost > 0 {
            let lost = TraceEvent { event: Happening::Lost, ..TraceEvent::default() };
            let lost = lost.with("events", std::mem::take(&mut self.lost));
            self.append(at_ms, lost);
        }
    }

    fn append(&mut self, at_ms: u64, event: TraceEvent) {
        let event = TraceEvent { number: self.next, at_ms, ..event };
        self.next += 1;
        self.bytes += event.size();
        self.events.push_back(event);
    }
}
