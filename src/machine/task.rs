//! Starts tasks, and work that may block.
//!
//! Tokio compiles its task code four times for each type of future, and twice for each blocking closure. These functions
//! box their argument, so that all callers share that code. On a simulated machine, they let the
//! simulation delay a task at each of its awaits.

use std::any::Any;
use std::future::poll_fn;
use std::marker::PhantomData;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};

use tokio::task::{AbortHandle, JoinError, JoinHandle, JoinSet};

use super::{SimulatedFuture, SimulatedMachine, current_simulated_machine};

/// Like [`tokio::spawn`].
pub fn spawn<T: Send + 'static>(task: impl Future<Output = T> + Send + 'static) -> JoinHandle<T> {
    tokio::spawn(scheduled(Box::pin(task)))
}

/// Like [`JoinSet::spawn`].
pub fn spawn_in<T: Send + 'static>(
    set: &mut JoinSet<T>,
    task: impl Future<Output = T> + Send + 'static,
) -> AbortHandle {
    set.spawn(scheduled(Box::pin(task)))
}

/// Like [`spawn`], without the box. That is for clients' connections: they are many, and each saves an allocation.
pub fn spawn_unboxed(task: impl Future<Output = ()> + Send + 'static) {
    match current_simulated_machine() {
        None => drop(tokio::spawn(task)),
        Some(_) => drop(spawn(task)),
    }
}

fn scheduled<T: Send + 'static>(task: SimulatedFuture<T>) -> SimulatedFuture<T> {
    match current_simulated_machine() {
        None => task,
        Some(machine) => Box::pin(run_with_delays(machine, task)),
    }
}

/// Polls a task each time that it is woken, after the delay that its machine gives it.
async fn run_with_delays<T>(machine: Arc<dyn SimulatedMachine>, mut task: SimulatedFuture<T>) -> T {
    loop {
        if let Some(delay) = machine.task_delay() {
            tokio::time::sleep(delay).await;
        }
        let mut is_polled = false;
        let once = poll_fn(|context| match std::mem::replace(&mut is_polled, true) {
            false => task.as_mut().poll(context).map(Some),
            true => Poll::Ready(None),
        });
        if let Some(output) = once.await {
            return output;
        }
    }
}

/// Does work on a thread that may block.
pub fn spawn_blocking<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> BlockingTask<T> {
    BlockingTask { handle: start_blocking(Box::new(|| Box::new(work()))), output: PhantomData }
}

type AnyOutput = Box<dyn Any + Send>;

fn start_blocking(work: Box<dyn FnOnce() -> AnyOutput + Send>) -> JoinHandle<AnyOutput> {
    let Some(machine) = current_simulated_machine() else { return tokio::task::spawn_blocking(work) };
    spawn(async move {
        let output = work();
        machine.wait_for_pending_disk_io().await;
        output
    })
}

/// The result of [`spawn_blocking`], as a future. The work goes on if this is dropped.
#[derive(Debug)]
pub struct BlockingTask<T> {
    handle: JoinHandle<AnyOutput>,
    output: PhantomData<fn() -> T>,
}

impl<T> BlockingTask<T> {
    /// Returns whether the work has ended.
    pub fn is_finished(&self) -> bool {
        self.handle.is_finished()
    }
}

impl<T: 'static> Future for BlockingTask<T> {
    type Output = Result<T, JoinError>;

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Self::Output> {
        Pin::new(&mut self.handle)
            .poll(context)
            .map_ok(|output| *output.downcast().expect("the work returns a T"))
    }
}
