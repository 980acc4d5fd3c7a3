//! The end of a node: at once, or after a drain. It has the request and the progress.

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_machine::clock;
use tokio::sync::Notify;

use crate::admin::{DrainStage, DrainView, LeaveRequest};

/// The timing of a drain.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DrainPlan {
    /// Clients that are disconnected in a second.
    pub rate: u32,
    /// Time for load balancers to notice that the node is not ready any more.
    pub grace: Duration,
}

/// The state of a node's end.
#[derive(Debug)]
pub struct NodeShutdownState {
    default: DrainPlan,
    /// Whether the node stops or leaves now.
    ending: AtomicBool,
    /// Whether the node was to be drained, and no other node stays that could take anything.
    is_last: AtomicBool,
    drain: Mutex<Option<RunningDrain>>,
    drain_asked: Notify,
    leave_asked: Notify,
}

#[derive(Debug)]
struct RunningDrain {
    plan: DrainPlan,
    since: Instant,
    progress: DrainProgress,
}

/// The progress of a drain.
#[derive(Clone, Copy, Debug, Default)]
pub struct DrainProgress {
    /// The current stage.
    pub stage: DrainStage,
    /// Clients that are still connected.
    pub clients: usize,
    /// Sessions without a connection that are still on the node.
    pub sessions: usize,
    /// Clients that were disconnected.
    pub clients_sent_away: u64,
    /// Sessions that moved to other nodes.
    pub sessions_moved: u64,
}

impl NodeShutdownState {
    /// Creates the state of a node that stays. `default` is the timing of a drain unless its request has another one.
    pub fn new(default: DrainPlan) -> NodeShutdownState {
        NodeShutdownState {
            default,
            ending: AtomicBool::new(false),
            is_last: AtomicBool::new(false),
            drain: Mutex::default(),
            drain_asked: Notify::new(),
            leave_asked: Notify::new(),
        }
    }

    /// Asks the node to leave: at once, or after a drain if the request wants one and none has begun yet. The node has
    /// this many connected clients.
    pub fn ask(&self, request: &LeaveRequest, clients: usize) {
        let mut drain = self.drain.lock();
        if !request.drain || drain.is_some() {
            return self.leave_asked.notify_one();
        }
        let plan = DrainPlan {
            rate: request.rate.map_or(self.default.rate, u32::from),
            grace: request.grace().unwrap_or(self.default.grace),
        };
        *drain = Some(RunningDrain {
            plan,
            since: clock::now(),
            progress: DrainProgress { clients, ..DrainProgress::default() },
        });
        self.drain_asked.notify_one();
    }

    /// Returns whether a drain was requested.
    pub fn is_draining(&self) -> bool {
        self.drain.lock().is_some()
    }

    /// Resolves when a drain is requested.
    pub async fn wait_for_drain_request(&self) -> DrainPlan {
        loop {
            if let Some(drain) = &*self.drain.lock() {
                return drain.plan;
            }
            self.drain_asked.notified().await;
        }
    }

    /// Resolves when the node must leave now.
    pub async fn wait_for_leave_request(&self) {
        self.leave_asked.notified().await;
    }

    /// Notes the progress of the drain. After the last stage the node must leave.
    pub fn note(&self, progress: DrainProgress) {
        if let Some(drain) = &mut *self.drain.lock() {
            drain.progress = progress;
        }
        if progress.stage == DrainStage::Leaving {
            self.leave_asked.notify_one();
        }
    }

    /// Ends the drain because all other nodes leave as well.
    pub fn end_drain_as_last_node(&self) {
        self.is_last.store(true, Ordering::Release);
        self.leave_asked.notify_one();
    }

    /// Returns whether the node must stop and keep its data instead of leaving, because the whole cluster is shut down.
    pub fn is_last(&self) -> bool {
        self.is_last.load(Ordering::Acquire)
    }

    /// Returns the progress of the drain, if there is one.
    pub fn view(&self) -> Option<DrainView> {
        self.drain.lock().as_ref().map(|drain| DrainView {
            stage: drain.progress.stage,
            clients: drain.progress.clients as u64,
            sessions: drain.progress.sessions as u64,
            clients_sent_away: drain.progress.clients_sent_away,
            sessions_moved: drain.progress.sessions_moved,
            seconds: clock::since(drain.since).as_secs_f64(),
        })
    }

    /// Notes that the node stops or leaves now.
    pub fn mark_shutting_down(&self) {
        self.ending.store(true, Ordering::Release);
    }

    /// Returns the reason why clients should not be sent to this node, if there is one.
    pub fn reason(&self) -> Option<&'static str> {
        match self.ending.load(Ordering::Acquire) {
            true => Some("the node stops"),
            false => self.is_draining().then_some("the node is drained, and then leaves"),
        }
    }
}
