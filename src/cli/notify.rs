//! Reports the state of the node to the service manager, as `sd_notify(3)` describes: it sends a text as a datagram to
//! the socket that the environment names. Without such a socket it does nothing.
//!
//! The socket is our own: `sd_notify::notify` blocks if the manager does not read, knows no abstract names, and needs a
//! new file descriptor for each message, which a full node does not have.

use std::io;
#[cfg(target_os = "linux")]
use std::os::linux::net::SocketAddrExt;
use std::os::unix::net::{SocketAddr, UnixDatagram};
use std::sync::{Arc, mpsc};
use std::time::{Duration, Instant};

use sd_notify::NotifyState;
use tokio::time::{Interval, MissedTickBehavior, interval};

/// The time that each request for more time asks for. Requests come six times as often.
const SYSTEMD_TIMEOUT_EXTENSION: Duration = Duration::from_secs(30);
/// The longest time that a start, a reload or a stop may take. After it, the node is taken to hang.
const SYSTEMD_EXTENDED_TIMEOUT_MAX: Duration = Duration::from_secs(3600);

/// The connection to the service manager.
pub(super) struct ServiceManager {
    socket: Option<Arc<NotifySocket>>,
    signs_of_life: Option<Interval>,
}

/// Asks the service manager for more time until it is dropped.
pub(super) struct SystemdTimeoutExtender {
    _until_dropped: mpsc::Sender<()>,
}

struct NotifySocket(UnixDatagram, SocketAddr);

impl ServiceManager {
    /// Returns the service manager that started this process, if one did and expects messages.
    pub(super) fn of_this_process() -> ServiceManager {
        let named = std::env::var("NOTIFY_SOCKET").ok();
        let socket =
            named.and_then(|name| open(&name).inspect_err(log_systemd_notify_error).ok()).map(Arc::new);
        let watchdog = sd_notify::watchdog_enabled().filter(|time| !time.is_zero() && socket.is_some());
        let signs_of_life = watchdog.map(|time| {
            let mut ticks = interval(time / 2);
            ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
            ticks
        });
        ServiceManager { socket, signs_of_life }
    }

    /// Keeps the manager from killing a node that reads or writes a large data directory. The requests have their own
    /// thread, because that work may keep the runtime busy.
    pub(super) fn extend_timeout(&self) -> SystemdTimeoutExtender {
        let (sender, dropped) = mpsc::channel();
        if let Some(socket) = self.socket.clone() {
            let began = Instant::now();
            std::thread::spawn(move || {
                while began.elapsed() < SYSTEMD_EXTENDED_TIMEOUT_MAX
                    && dropped.recv_timeout(SYSTEMD_TIMEOUT_EXTENSION / 6)
                        == Err(mpsc::RecvTimeoutError::Timeout)
                {
                    socket.send(&[NotifyState::ExtendTimeoutUsec(
                        SYSTEMD_TIMEOUT_EXTENSION.as_micros() as u32
                    )]);
                }
            });
        }
        SystemdTimeoutExtender { _until_dropped: sender }
    }

    /// Reports that clients may connect.
    pub(super) fn ready(&self, status: &str) {
        self.send(&[NotifyState::Ready, NotifyState::Status(status)]);
    }

    /// Reports that the configuration is being read again, until [`ServiceManager::ready`]. From the time the manager
    /// sees whether this answers its signal (`Type=notify-reload`).
    pub(super) fn reloading(&self) {
        if let Ok(now) = NotifyState::monotonic_usec_now().inspect_err(log_systemd_notify_error) {
            self.send(&[NotifyState::Reloading, now]);
        }
    }

    /// Reports that the node stops or leaves.
    pub(super) fn stopping(&self, status: &str) {
        self.send(&[NotifyState::Stopping, NotifyState::Status(status)]);
    }

    /// Reports regularly that the node is alive. Never returns. It must be polled by the task that serves, so that it
    /// shows whether that task still runs.
    pub(super) async fn keep_alive(&mut self) {
        while let Some(ticks) = &mut self.signs_of_life {
            ticks.tick().await;
            self.send(&[NotifyState::Watchdog]);
        }
        std::future::pending().await
    }

    fn send(&self, states: &[NotifyState<'_>]) {
        if let Some(socket) = &self.socket {
            socket.send(states);
        }
    }
}

impl NotifySocket {
    fn send(&self, states: &[NotifyState<'_>]) {
        let text = states.iter().map(NotifyState::to_string).collect::<Vec<_>>().join("\n");
        if let Err(error) = self.0.send_to_addr(text.as_bytes(), &self.1) {
            log_systemd_notify_error(&error);
        }
    }
}

/// Opens the socket. A name that begins with `@` is in the abstract namespace.
fn open(name: &str) -> io::Result<NotifySocket> {
    let address = match name.strip_prefix('@') {
        #[cfg(target_os = "linux")]
        Some(name) => SocketAddr::from_abstract_name(name)?,
        _ => SocketAddr::from_pathname(name)?,
    };
    let socket = UnixDatagram::unbound()?;
    // A manager that does not read must not delay the node.
    socket.set_nonblocking(true)?;
    Ok(NotifySocket(socket, address))
}

fn log_systemd_notify_error(error: &io::Error) {
    tracing::warn!(%error, "cannot tell the service manager how the node is: check NotifyAccess= of its unit");
}
