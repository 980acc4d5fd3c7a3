//! A machine as its simulated process sees it.

use std::fmt;
use std::future::poll_fn;
use std::io::{self, IoSlice};
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicI64, AtomicU64, Ordering};
use std::task::{Context, Poll};
use std::time::{Duration, Instant, SystemTime};

use parking_lot::Mutex;
use rumormq::emulation::EndId;
use rumormq_machine::event::Event;
use rumormq_machine::files::DirectoryFiles;
use rumormq_machine::mdns::MdnsService;
use rumormq_machine::socket::{SentPackets, SimulatedDatagrams, SimulatedListener, SimulatedStream};
use rumormq_machine::{SimulatedFuture, SimulatedMachine, clock};
use support::random::Random;
use tokio::io::ReadBuf;
use tokio::time::sleep;

use super::disk::{Disk, Mounted};
use super::network::{Network, address_of};
use super::{HostId, Millis};
use crate::harness::journal::Journal;

/// The wall clock at the beginning, in milliseconds since 1970.
pub const EPOCH_MS: u64 = 1_800_000_000_000;
/// The usual time for work with the disk.
const DISK_TIME: Millis = 3;

/// The parts of a machine that outlive its processes.
#[derive(Default)]
pub struct Hardware {
    pub disk: Arc<Mutex<Disk>>,
    /// How many milliseconds the wall clock is ahead.
    pub skew: AtomicI64,
    /// How its tasks are delayed, with the source of these delays.
    pub contention: Mutex<Option<(Contention, Random)>>,
}

/// The competition of other programs for a machine's processors.
#[derive(Clone, Copy, Debug)]
pub struct Contention {
    /// The share of the awaits after which a task is delayed.
    pub share: f64,
    pub longest: Millis,
}

/// The system calls of one process.
#[derive(Clone)]
pub struct System {
    pub host: HostId,
    pub network: Arc<Mutex<Network>>,
    pub hardware: Arc<Hardware>,
    /// When the process was started, on its own clock and on that of the world.
    pub started: (Instant, Millis),
    /// Whether the process has ended. Its tasks are still dropped then, and must have no effect.
    pub has_ended: Arc<AtomicBool>,
    /// The time for which the machine has slept since the process was started.
    pub slept: Arc<AtomicU64>,
    pub steady_clock: Arc<clock::ClusterClockState>,
}

impl System {
    /// Returns the time of the world, as far as this process has got.
    pub fn now(&self) -> Millis {
        self.started.1 + clock::since(self.started.0).as_millis() as Millis
    }

    fn with_network<T>(&self, call: impl FnOnce(&mut Network) -> T) -> Option<T> {
        (!self.has_ended.load(Ordering::Relaxed)).then(|| call(&mut self.network.lock()))
    }
}

impl SimulatedMachine for System {
    fn started(&self) -> Instant {
        self.started.0
    }

    fn slept(&self) -> Duration {
        Duration::from_millis(self.slept.load(Ordering::Relaxed))
    }

    fn wall_clock(&self) -> SystemTime {
        let ms = (EPOCH_MS + self.now()).saturating_add_signed(self.hardware.skew.load(Ordering::Relaxed));
        SystemTime::UNIX_EPOCH + Duration::from_millis(ms)
    }

    fn cluster_clock_state(&self) -> &clock::ClusterClockState {
        &self.steady_clock
    }

    fn power_loss_count(&self) -> u64 {
        self.hardware.disk.lock().power_cuts
    }

    fn listen(&self, address: SocketAddr) -> io::Result<Box<dyn SimulatedListener>> {
        self.network.lock().listen(self.host, address.port())?;
        Ok(Box::new(TcpPort(self.clone(), address.port())))
    }

    fn connect(&self, address: SocketAddr) -> SimulatedFuture<io::Result<Arc<dyn SimulatedStream>>> {
        let system = self.clone();
        Box::pin(async move {
            for attempt in 0..7 {
                if let Some(Some((answer, after))) = system.with_network(|it| it.dial(system.host, address)) {
                    let stream = answer.map(|end| TcpEnd(system, end));
                    sleep(Duration::from_millis(after)).await;
                    let stream = stream?;
                    poll_fn(|cx| stream.0.network.lock().poll_opened(stream.1, cx.waker())).await?;
                    return Ok(Arc::new(stream) as _);
                }
                sleep(Duration::from_secs(1 << attempt)).await;
            }
            Err(io::ErrorKind::TimedOut.into())
        })
    }

    fn bind_datagrams(&self, address: SocketAddr) -> io::Result<Box<dyn SimulatedDatagrams>> {
        self.network.lock().bind_datagrams(self.host, address.port())?;
        Ok(Box::new(UdpPort(self.clone(), address.port())))
    }

    fn addresses(&self) -> Vec<IpAddr> {
        Vec::from_iter(self.network.lock().leases.get(&self.host).copied())
    }

    fn exchange_services(&self, own: &[MdnsService]) -> Vec<MdnsService> {
        self.network.lock().exchange_services(self.host, own)
    }

    fn files(&self) -> Box<dyn DirectoryFiles> {
        Box::new(Mounted::new(self.hardware.disk.clone()))
    }

    fn wait_for_pending_disk_io(&self) -> SimulatedFuture<()> {
        let disk = self.hardware.disk.clone();
        if disk.lock().take_hangs() {
            return Box::pin(async move {
                while disk.lock().hangs {
                    sleep(Duration::from_millis(DISK_TIME)).await;
                }
                disk.lock().finish();
            });
        }
        if !disk.lock().take_needs_medium() {
            return Box::pin(sleep(Duration::from_millis(1)));
        }
        let time = Duration::from_millis(DISK_TIME + disk.lock().slowness);
        Box::pin(async move {
            sleep(time).await;
            disk.lock().finish();
        })
    }

    fn task_delay(&self) -> Option<Duration> {
        let mut contention = self.hardware.contention.lock();
        let (Contention { share, longest }, random) = contention.as_mut()?;
        (random.share() < *share).then(|| Duration::from_millis(1 + random.number() % *longest))
    }

    fn observe(&self, event: &dyn Event) {
        Journal::observe(self.started.1, event);
    }
}

struct TcpPort(System, u16);

impl SimulatedListener for TcpPort {
    fn poll_accept(&self, cx: &mut Context<'_>) -> Poll<(Arc<dyn SimulatedStream>, SocketAddr)> {
        let accepted = self.0.network.lock().poll_accept((self.0.host, self.1), cx.waker());
        accepted.map(|(end, peer)| (Arc::new(TcpEnd(self.0.clone(), end)) as _, peer))
    }
}

impl fmt::Debug for TcpPort {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        address_of(self.0.host, self.1).fmt(f)
    }
}

impl Drop for TcpPort {
    fn drop(&mut self) {
        self.0.with_network(|network| network.stop_listening((self.0.host, self.1)));
    }
}

struct TcpEnd(System, EndId);

impl SimulatedStream for TcpEnd {
    fn poll_read(&self, cx: &mut Context<'_>, buffer: &mut ReadBuf<'_>, peeks: bool) -> Poll<io::Result<()>> {
        let read = self.0.network.lock().poll_read(self.1, buffer.remaining(), peeks, cx.waker());
        read.map_ok(|bytes| buffer.put_slice(&bytes))
    }

    fn poll_writable(&self, cx: &mut Context<'_>) -> Poll<()> {
        self.0.network.lock().poll_writable(self.1, cx.waker())
    }

    fn try_write(&self, slices: &[IoSlice<'_>]) -> io::Result<usize> {
        let bytes = slices.iter().map(|slice| &**slice).collect::<Vec<_>>().concat();
        self.0.network.lock().write(self.1, bytes)
    }

    fn shut_down(&self) {
        self.0.with_network(|network| network.shut_down(self.1));
    }

    fn packets(&self) -> SentPackets {
        self.0.network.lock().packets(self.1)
    }
}

impl Drop for TcpEnd {
    fn drop(&mut self) {
        self.0.with_network(|network| network.close(self.1));
    }
}

struct UdpPort(System, u16);

impl SimulatedDatagrams for UdpPort {
    fn send_to(&self, datagram: &[u8], to: SocketAddr) {
        self.0.with_network(|network| network.send_datagram((self.0.host, self.1), to, datagram));
    }

    fn poll_recv_from(&self, cx: &mut Context<'_>, buffer: &mut [u8]) -> Poll<(usize, SocketAddr)> {
        self.0.network.lock().poll_datagram((self.0.host, self.1), cx.waker()).map(|(from, bytes)| {
            let count = bytes.len().min(buffer.len());
            buffer[..count].copy_from_slice(&bytes[..count]);
            (count, from)
        })
    }
}
