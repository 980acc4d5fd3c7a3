//! Machines, their processes and the network between them, all in one thread and on simulated time.
//!
//! Each process is a paused Tokio runtime. It runs when something arrives for it, and at least every [`TURN`]. So idle
//! time costs little, and what a timer sends may be late by a turn, as on a busy machine. The world knows nothing of
//! MQTT.

mod disk;
mod network;
mod system;

use std::cell::Cell;
use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use parking_lot::{Mutex, MutexGuard};
use rumormq_machine::{clock, run_on_simulated_machine};
use support::random::Random;
use tokio::runtime::{Builder, Runtime};
use tokio::task::JoinHandle;

pub use disk::{Contents, Disk};
pub use network::{Line, Network, address_of};
pub use system::{Contention, EPOCH_MS};
use system::{Hardware, System};

/// The number of a machine.
pub type HostId = usize;
/// A time since the beginning of the world, or a duration.
pub type Millis = u64;

/// The longest time in which a process does not run.
const TURN: Millis = 20;

thread_local! {
    static RUNNING: Cell<Option<(HostId, std::time::Instant, Millis)>> = const { Cell::new(None) };
}

/// Returns the machine whose process is running, and the time there.
pub fn running() -> Option<(HostId, Millis)> {
    RUNNING.get().map(|(host, started, at)| (host, at + clock::since(started).as_millis() as Millis))
}

/// The time of the world, for other threads.
static PROGRESS: AtomicU64 = AtomicU64::new(0);

/// Returns the time of the world that has last run in this process.
pub fn progress() -> Millis {
    PROGRESS.load(Ordering::Relaxed)
}

pub struct World {
    network: Arc<Mutex<Network>>,
    hardware: BTreeMap<HostId, Arc<Hardware>>,
    processes: BTreeMap<HostId, Process>,
    random: Random,
}

struct Process {
    runtime: Runtime,
    system: Arc<System>,
    main: JoinHandle<()>,
    /// The time up to which it has run.
    now: Millis,
    is_paused: bool,
    /// How it is starved, and when it is next suspended or resumed.
    starvation: Option<(Starvation, Millis)>,
}

/// The turns of a process that gets too little of its processor.
#[derive(Clone, Debug)]
pub struct Starvation {
    pub runs: Range<Millis>,
    pub rests: Range<Millis>,
}

impl Process {
    fn enter<T>(&self, run: impl FnOnce() -> T) -> T {
        RUNNING.set(Some((self.system.host, self.system.started.0, self.system.started.1)));
        let _runtime = self.runtime.enter();
        let result = run_on_simulated_machine(self.system.clone(), run);
        RUNNING.set(None);
        result
    }

    /// Runs its tasks until they all wait for this time or a later one.
    fn run_until(&mut self, until: Millis) {
        if !self.is_paused && until > self.now {
            let time = Duration::from_millis(until - self.now);
            self.enter(|| self.runtime.block_on(tokio::time::sleep(time)));
            self.now = until;
        }
    }
}

impl World {
    pub fn new(seed: u64) -> World {
        World {
            network: Arc::new(Mutex::new(Network::new(Random::of(seed, 1)))),
            hardware: BTreeMap::new(),
            processes: BTreeMap::new(),
            random: Random::of(seed, 2),
        }
    }

    pub fn now(&self) -> Millis {
        self.network().now
    }

    pub fn network(&self) -> MutexGuard<'_, Network> {
        self.network.lock()
    }

    pub fn disk(&mut self, host: HostId) -> MutexGuard<'_, Disk> {
        self.hardware.entry(host).or_default().disk.lock()
    }

    /// Sets how many milliseconds the wall clock of a machine is ahead.
    pub fn set_clock(&mut self, host: HostId, ahead: i64) {
        self.hardware.entry(host).or_default().skew.store(ahead, Ordering::Relaxed);
    }

    /// Lets the tasks of a machine wait for its processors now and then, or with `None` never.
    pub fn set_contention(&mut self, host: HostId, contention: Option<Contention>) {
        let seeded = contention.map(|it| (it, Random::of(self.random.number(), 0)));
        *self.hardware.entry(host).or_default().contention.lock() = seeded;
    }

    /// Starts the one process of a machine. It ends when `main` does.
    pub fn start(&mut self, host: HostId, main: impl Future<Output = ()> + Send + 'static) {
        assert!(!self.is_running(host), "the machine {host} has a process");
        self.network().without_power.remove(&host);
        let runtime =
            Builder::new_current_thread().enable_time().start_paused(true).build().expect("a runtime");
        let now = self.now();
        let system = Arc::new(System {
            host,
            network: self.network.clone(),
            hardware: self.hardware.entry(host).or_default().clone(),
            started: (runtime.block_on(async { clock::now() }), now),
            has_ended: Arc::default(),
            slept: Arc::default(),
            steady_clock: Arc::default(),
        });
        let main = runtime.spawn(main);
        self.processes
            .insert(host, Process { runtime, system, main, now, is_paused: false, starvation: None });
    }

    pub fn is_running(&self, host: HostId) -> bool {
        self.processes.contains_key(&host)
    }

    /// Calls `call` within the process of a machine, if it has one that is not paused.
    pub fn within<T>(&mut self, host: HostId, call: impl FnOnce() -> T) -> Option<T> {
        let now = self.now();
        let process = self.processes.get_mut(&host).filter(|process| !process.is_paused)?;
        process.run_until(now);
        Some(process.enter(call))
    }

    /// Ends a process at once. The kernel closes its connections, and writes what the process has given it.
    pub fn kill(&mut self, host: HostId) {
        self.within(host, || ());
        let Some(Process { runtime, system, .. }) = self.processes.remove(&host) else { return };
        system.has_ended.store(true, Ordering::Relaxed);
        self.network().end_process(host);
        self.disk(host).end_process();
        run_on_simulated_machine(system, || drop(runtime));
    }

    /// Takes the power from a machine until a process is started on it.
    pub fn power_off(&mut self, host: HostId) {
        self.within(host, || ());
        self.network().without_power.insert(host);
        self.kill(host);
        self.hardware.entry(host).or_default().disk.lock().lose_power(&mut self.random);
    }

    /// Suspends a process. Its kernel goes on receiving.
    pub fn pause(&mut self, host: HostId) {
        self.within(host, || ());
        self.processes.entry(host).and_modify(|process| process.is_paused = true);
    }

    /// Lets a suspended process run again. It finds that its clock has jumped.
    pub fn resume(&mut self, host: HostId) {
        let now = self.now();
        let Some(process) = self.processes.get_mut(&host) else { return };
        let time = Duration::from_millis(now.saturating_sub(process.now));
        process.enter(|| process.runtime.block_on(tokio::time::advance(time)));
        (process.now, process.is_paused) = (process.now.max(now), false);
    }

    /// Like [`World::resume`], for a machine that has slept. The clock of its timers has stood still.
    pub fn wake(&mut self, host: HostId) {
        let now = self.now();
        let Some(process) = self.processes.get_mut(&host) else { return };
        process.system.slept.fetch_add(now.saturating_sub(process.now), Ordering::Relaxed);
        (process.now, process.is_paused) = (process.now.max(now), false);
    }

    /// Suspends and resumes a process in turns, or with `None` lets it run again.
    pub fn starve(&mut self, host: HostId, starvation: Option<Starvation>) {
        let now = self.now();
        let Some(process) = self.processes.get_mut(&host) else { return };
        process.starvation = starvation.map(|it| (it, now));
        if process.is_paused {
            self.resume(host);
        }
    }

    /// Suspends or resumes the starved processes whose turn or rest is over.
    fn switch_starved(&mut self, now: Millis) {
        let is_due = |process: &Process| process.starvation.as_ref().is_some_and(|(_, at)| *at <= now);
        while let Some((&host, process)) = self.processes.iter_mut().find(|(_, it)| is_due(it)) {
            let Some((Starvation { runs, rests }, next)) = &mut process.starvation else { return };
            let (is_paused, time) = (process.is_paused, if process.is_paused { runs } else { rests });
            *next = now + time.start + self.random.number() % (time.end - time.start);
            if is_paused { self.resume(host) } else { self.pause(host) }
        }
    }

    /// Lets this time pass at once, as for processes that are suspended.
    pub fn skip(&mut self, time: Millis) {
        let hosts: Vec<HostId> = self.processes.keys().copied().collect();
        hosts.iter().for_each(|host| self.pause(*host));
        self.network().now += time;
        hosts.iter().for_each(|host| self.resume(*host));
    }

    /// Lets this time pass.
    pub fn run(&mut self, time: Millis) {
        let until = self.now() + time;
        while self.now() < until {
            let turn = ((self.now() / TURN + 1) * TURN).min(until);
            // After a skip, arrivals are overdue.
            let switches = self.processes.values().filter_map(|it| Some(it.starvation.as_ref()?.1));
            let next = switches.chain(self.network().next_arrival()).min();
            let now = next.map_or(turn, |at| at.clamp(self.now(), turn));
            self.network().now = now;
            PROGRESS.store(now, Ordering::Relaxed);
            self.switch_starved(now);
            self.network().poll_emulator();
            let receivers = self.network().receivers();
            for (host, process) in &mut self.processes {
                if now == turn || receivers.contains(host) {
                    process.run_until(now);
                }
            }
            self.network().deliver();
            for host in receivers {
                self.processes.entry(host).and_modify(|process| process.run_until(now + 1));
            }
            let ended = self.processes.iter().find(|(_, process)| process.main.is_finished());
            if let Some(host) = ended.map(|(host, _)| *host) {
                self.kill(host);
            }
        }
    }
}

impl Drop for World {
    fn drop(&mut self) {
        while let Some(host) = self.processes.keys().next().copied().filter(|_| !std::thread::panicking()) {
            self.kill(host);
        }
    }
}
