//! The running traces.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::{Duration, Instant};

use parking_lot::{Mutex, RwLock};
use rumormq_mqtt::topic::Topic;

use super::event::{Happening, TraceEvent};
use super::queue::TraceEventQueue;
use super::selector::TraceSelector;

/// Most traces that run at a time.
pub const TRACES_MAX: usize = 8;
/// A trace that was not read for this long ends.
const UNREAD_TRACE_TIMEOUT: Duration = Duration::from_secs(15);

/// All traces of a node. While there are none, the only cost is reading one of two flags.
#[derive(Debug, Default)]
pub struct Tracer {
    /// Whether any trace is about clients.
    clients: AtomicBool,
    /// Whether any trace is about topics.
    topics: AtomicBool,
    /// The lock guards the list of traces. No other locks are taken while it is held, except those of queues.
    traces: RwLock<Vec<Arc<Trace>>>,
    lost: Arc<AtomicU64>,
}

/// The request for a trace.
#[derive(Clone, Debug, PartialEq)]
pub struct Order {
    /// The name of the trace. The reader uses it to continue reading.
    pub id: String,
    /// The clients or topics to trace.
    pub selector: TraceSelector,
    /// Most bytes of a payload in an event.
    pub payload_max: usize,
    /// The duration of the trace.
    pub time: Duration,
}

/// Too many traces are running.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{} traces are running already: end one, or wait until one ends", TRACES_MAX)]
pub struct TracerFull;

/// A trace.
#[derive(Debug)]
pub struct Trace {
    order: Order,
    ends_at: Instant,
    over: AtomicBool,
    /// The lock guards the queue and the time of the last read. No other lock is taken while it is held. It is taken
    /// under clients' locks.
    state: Mutex<TraceState>,
    lost: Arc<AtomicU64>,
}

#[derive(Debug)]
struct TraceState {
    queue: TraceEventQueue,
    read_at: Instant,
}

/// The result of a read.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TracePart {
    /// The events, the oldest first.
    pub events: Vec<TraceEvent>,
}

impl Tracer {
    /// Returns whether any client may be traced.
    #[inline]
    pub fn is_tracing_clients(&self) -> bool {
        self.clients.load(Ordering::Relaxed)
    }

    /// Returns whether any topic may be traced.
    #[inline]
    pub fn is_tracing_topics(&self) -> bool {
        self.topics.load(Ordering::Relaxed)
    }

    /// Returns the trace of a request, and whether it has just begun. If the reader has received events before, a new
    /// trace begins with an event that reports the gap.
    pub fn begin(
        &self,
        order: Order,
        after: u64,
        now: Instant,
        now_ms: u64,
    ) -> Result<(Arc<Trace>, bool), TracerFull> {
        let mut traces = self.traces.write();
        if let Some(trace) = traces.iter().find(|trace| trace.order.id == order.id) {
            return Ok((trace.clone(), false));
        }
        if traces.len() >= TRACES_MAX {
            return Err(TracerFull);
        }
        let trace = Arc::new(Trace::new(order, now, now_ms, self.lost.clone()));
        if after > 0 {
            let why = "the trace begins anew: nobody has read it for a while, or the node has restarted";
            let lost = TraceEvent { event: Happening::Lost, ..TraceEvent::default() };
            trace.push(now_ms, |_| lost.with("why", why));
        }
        traces.push(trace.clone());
        self.update_tracing_flags(&traces);
        Ok((trace, true))
    }

    /// Ends traces whose time is over or that are not read. Call this regularly.
    pub fn tidy(&self, now: Instant) {
        if self.is_tracing_clients() || self.is_tracing_topics() {
            let mut traces = self.traces.write();
            traces.retain(|trace| {
                let wanted = trace.is_unexpired_and_read(now);
                if !wanted {
                    trace.end();
                }
                wanted
            });
            self.update_tracing_flags(&traces);
        }
    }

    /// Returns the traces that include this client.
    pub fn of_client(&self, id: &str) -> Vec<Arc<Trace>> {
        self.find(|selector| selector.is_of_client(id))
    }

    /// Returns the traces that include this topic.
    pub fn of_topic(&self, topic: Topic<'_>) -> Vec<Arc<Trace>> {
        self.find(|selector| selector.is_of_topic(topic))
    }

    /// Returns the number of running traces.
    pub fn len(&self) -> usize {
        self.traces.read().len()
    }

    /// Returns whether no trace is running.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Returns the number of events that were dropped because they came faster than they were read.
    pub fn lost(&self) -> u64 {
        self.lost.load(Ordering::Relaxed)
    }

    fn find(&self, is_it: impl Fn(&TraceSelector) -> bool) -> Vec<Arc<Trace>> {
        self.traces.read().iter().filter(|trace| is_it(&trace.order.selector)).cloned().collect()
    }

    fn update_tracing_flags(&self, traces: &[Arc<Trace>]) {
        let of_clients = |trace: &Arc<Trace>| matches!(trace.order.selector, TraceSelector::Client(_));
        self.clients.store(traces.iter().any(of_clients), Ordering::Relaxed);
        self.topics.store(!traces.iter().all(of_clients), Ordering::Relaxed);
    }
}

impl Trace {
    fn new(order: Order, now: Instant, now_ms: u64, lost: Arc<AtomicU64>) -> Trace {
        // If a trace ends unread and begins again, its numbers continue above the old ones, as long as there are fewer
        // than a million events a second. All numbers are exact in JavaScript.
        let queue = TraceEventQueue::new(now_ms << 10);
        let ends_at = now + order.time;
        let state = Mutex::new(TraceState { queue, read_at: now });
        Trace { order, ends_at, over: AtomicBool::new(false), state, lost }
    }

    /// Returns the subject of the trace.
    pub fn selector(&self) -> &TraceSelector {
        &self.order.selector
    }

    /// Returns whether the trace has ended.
    pub fn is_over(&self) -> bool {
        self.over.load(Ordering::Relaxed)
    }

    /// Adds the event that `make` returns. Its argument is the most bytes of a payload.
    pub fn push(&self, at_ms: u64, make: impl FnOnce(usize) -> TraceEvent) {
        if !self.is_over() && !self.state.lock().queue.push(at_ms, || make(self.order.payload_max)) {
            self.lost.fetch_add(1, Ordering::Relaxed);
        }
    }

    /// Returns the events after number `after`, with at most `bytes_max` bytes.
    pub fn read(&self, after: u64, bytes_max: usize, now: Instant, now_ms: u64) -> TracePart {
        let mut state = self.state.lock();
        state.read_at = now;
        TracePart { events: state.queue.read(after, bytes_max, now_ms) }
    }

    /// Ends the trace and releases its queue. Clients without activity keep their reference to it for a while.
    fn end(&self) {
        self.over.store(true, Ordering::Relaxed);
        self.state.lock().queue = TraceEventQueue::new(0);
    }

    fn is_unexpired_and_read(&self, now: Instant) -> bool {
        now < self.ends_at && now.saturating_duration_since(self.state.lock().read_at) < UNREAD_TRACE_TIMEOUT
    }
}
