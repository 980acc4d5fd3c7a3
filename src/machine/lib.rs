//! The machine that a node runs on: its clocks, sockets, files and threads.
//!
//! All other crates of a node reach these only through this one; clippy's `disallowed-methods` checks that. So a whole
//! cluster can run in one thread, on [simulated machines](SimulatedMachine). The crate also has [certificates](pki), the
//! [HTTP client](http_client) and small helpers. It knows nothing of MQTT or clusters.

#![cfg_attr(not(test), warn(clippy::disallowed_methods))]
#![allow(clippy::disallowed_methods, reason = "this is the one place that calls the system")]

pub mod activity;
pub mod backoff;
pub mod clock;
pub mod event;
pub mod expiring_map;
pub mod files;
#[cfg(any(test, fuzzing))]
pub mod fuzz;
mod hasher;
pub mod http_client;
pub mod log_throttle;
pub mod mdns;
pub mod moment;
pub mod pki;
pub mod sensitive;
mod sleep;
pub mod socket;
pub mod sparse;
pub mod suspicion;
mod task;
pub mod text_file;
pub mod unit;
pub mod wakeups;

use std::cell::RefCell;
use std::io;
use std::net::{IpAddr, SocketAddr};
use std::pin::Pin;
use std::sync::Arc;
use std::time::{Duration, Instant, SystemTime};

use files::DirectoryFiles;
pub use hasher::FastHasher;
use socket::{SimulatedDatagrams, SimulatedListener, SimulatedStream};
pub use task::{BlockingTask, spawn, spawn_blocking, spawn_in, spawn_unboxed};

/// A result that a simulated machine has later.
pub type SimulatedFuture<T> = Pin<Box<dyn Future<Output = T> + Send>>;

/// A machine in a simulation. Its monotonic clock is that of a paused Tokio runtime.
pub trait SimulatedMachine: Send + Sync {
    /// Returns when its process was started.
    fn started(&self) -> Instant;

    /// Returns for how long it has slept since then. The clock of its runtime stands still meanwhile.
    fn slept(&self) -> Duration;

    /// Returns the time on its wall clock.
    fn wall_clock(&self) -> SystemTime;

    /// Returns its process's state of the cluster's time.
    fn cluster_clock_state(&self) -> &clock::ClusterClockState;

    /// Returns how often it has lost its power.
    fn power_loss_count(&self) -> u64;

    /// Binds a TCP port.
    fn listen(&self, address: SocketAddr) -> io::Result<Box<dyn SimulatedListener>>;

    /// Opens a TCP connection.
    fn connect(&self, address: SocketAddr) -> SimulatedFuture<io::Result<Arc<dyn SimulatedStream>>>;

    /// Binds a UDP port.
    fn bind_datagrams(&self, address: SocketAddr) -> io::Result<Box<dyn SimulatedDatagrams>>;

    /// Returns its addresses, as [`socket::own_addresses`] does.
    fn addresses(&self) -> Vec<IpAddr>;

    /// Announces these services in place of earlier ones, and returns those that it hears on its network.
    fn exchange_services(&self, own: &[mdns::MdnsService]) -> Vec<mdns::MdnsService>;

    /// Returns the files of its data directory.
    fn files(&self) -> Box<dyn DirectoryFiles>;

    /// Resolves when its disk has done what it was asked to do so far.
    fn wait_for_pending_disk_io(&self) -> SimulatedFuture<()>;

    /// Returns for how long a task that is ready to run has to wait for a processor, if it has to.
    fn task_delay(&self) -> Option<Duration>;

    /// Notes an [event] of its process.
    fn observe(&self, event: &dyn event::Event);
}

thread_local! {
    static SIMULATED: RefCell<Option<Arc<dyn SimulatedMachine>>> = const { RefCell::new(None) };
}

/// Calls `run` with this thread on a simulated machine.
pub fn run_on_simulated_machine<T>(machine: Arc<dyn SimulatedMachine>, run: impl FnOnce() -> T) -> T {
    let outer = SIMULATED.replace(Some(machine));
    let result = run();
    SIMULATED.set(outer);
    result
}

/// Returns the simulated machine that this thread is on, if it is on one.
fn current_simulated_machine() -> Option<Arc<dyn SimulatedMachine>> {
    SIMULATED.try_with(|machine| machine.borrow().clone()).ok().flatten()
}

/// Returns the resident memory of this process. A simulated machine does not know it.
pub fn resident_bytes() -> Option<usize> {
    let pages =
        current_simulated_machine().is_none().then(|| std::fs::read_to_string("/proc/self/statm").ok())??;
    let resident: usize = pages.split(' ').nth(1)?.parse().ok()?;
    Some(resident * rustix::param::page_size())
}

/// Returns the processor time of this process. A simulated machine does not know it.
pub fn processor_time() -> Option<Duration> {
    let time = current_simulated_machine()
        .is_none()
        .then(|| rustix::time::clock_gettime(rustix::time::ClockId::ProcessCPUTime))?;
    time.try_into().ok()
}

/// Returns a text that changes each time that the machine boots, if the system has one.
pub fn boot_id() -> Option<String> {
    match current_simulated_machine() {
        Some(machine) => Some(machine.power_loss_count().to_string()),
        None => std::fs::read_to_string("/proc/sys/kernel/random/boot_id")
            .map(|it| it.trim().to_owned())
            .ok()
            .or_else(|| {
                // A sandbox may hide that file. The root of sysfs has the time at which it was first mounted.
                let mounted = std::fs::metadata("/sys").ok()?.modified().ok()?;
                Some(format!("sysfs-{}", mounted.duration_since(SystemTime::UNIX_EPOCH).ok()?.as_nanos()))
            }),
    }
}

/// Returns the number of sockets that clients may have. The other files of the process stay free for the store, the links and the API.
pub fn client_sockets_max() -> usize {
    let files = open_files_max();
    files - (files / 4).min(2048)
}

/// Returns the number of sockets that strangers may have on a port for links or HTTP.
pub fn untrusted_sockets_per_port() -> usize {
    (open_files_max() / 32).max(2)
}

fn open_files_max() -> usize {
    let limit = current_simulated_machine()
        .is_none()
        .then(|| rustix::process::getrlimit(rustix::process::Resource::Nofile).current)
        .flatten();
    limit.and_then(|it| usize::try_from(it).ok()).unwrap_or(usize::MAX)
}
