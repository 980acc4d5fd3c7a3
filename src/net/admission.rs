//! Admission: the limits on clients' connections that all listeners of a node share, and the counters of failed
//! handshakes.

use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_machine::clock;
use rumormq_machine::log_throttle::LogThrottle;
use rumormq_network::Handshakes;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

use super::addresses::{AddressPermit, ConnectionsByAddress};
use super::opening_error::TransportHandshakeError;
use super::proxy::TrustedProxies;
use super::token_bucket::TokenBucket;
use crate::broker::Broker;

/// Most handshakes of clients that run at a time, on all listeners.
const CONCURRENT_HANDSHAKES_MAX: usize = 4096;
/// Most connections to a full node whose CONNECT is read. Further ones are closed at once.
const CONCURRENT_CONNECT_REFUSALS_MAX: usize = 256;
/// Most sockets that are closed between two looks of the runtime at the others. A listener accepts one in that time.
const SOCKET_CLOSES_PER_YIELD_MAX: usize = 8;

/// The port of a listener, for the permits of its connections.
#[derive(Debug)]
pub(super) struct ListenerPort {
    /// The name of the listener.
    pub listener: Arc<str>,
    pub number: u16,
    /// The number of permits in use.
    pub in_use: Arc<AtomicUsize>,
}

/// Admits clients' connections, whichever listener accepts them.
pub struct ConnectionAdmission {
    broker: Arc<Broker>,
    /// The number of permits in use.
    in_use: Arc<AtomicUsize>,
    /// The most permits for which the process has files.
    files: usize,
    /// The connections that were accepted in the last second.
    accepted: Mutex<TokenBucket>,
    addresses: Arc<ConnectionsByAddress>,
    /// For connections to a full node whose CONNECT is read.
    refusals: Arc<Semaphore>,
    /// The turns for closing sockets.
    closes: Semaphore,
    pub(super) handshakes: Handshakes,
    pub(super) proxies: TrustedProxies,
    /// The lock guards only the rate of log messages.
    reports: Mutex<LogThrottle<1>>,
}

/// The permit of an open connection.
#[derive(Debug)]
pub struct ConnectionPermit {
    /// Whether the connection may serve a client. If not, the client is refused because the node is full.
    pub(super) is_open: bool,
    /// Whether a client with a backlog is let in nevertheless, for it frees the memory that the node lacks.
    pub(super) admits_consumer: bool,
    /// Whether the handshakes have shown a program on this machine, and no proxy or foreign web page.
    pub(super) is_local: bool,
    /// The name of its listener; `None` for a part of this node.
    pub(super) listener: Option<Arc<str>>,
    /// The port of the listener.
    pub(super) port: Option<u16>,
    _used: Option<ConnectionCountGuard>,
    _permit: Option<Box<OwnedSemaphorePermit>>,
    /// Set if the connections of its address are limited.
    _address: Option<Box<AddressPermit>>,
}

impl ConnectionPermit {
    /// Lets in a client that was only to be refused. It counts as any other from now on.
    pub(super) fn open(&mut self) {
        (self.is_open, self._permit) = (true, None);
    }

    /// A permit for a part of this node, which does not count as a client.
    pub(super) const INTERNAL: ConnectionPermit = ConnectionPermit {
        is_open: true,
        admits_consumer: false,
        is_local: true,
        listener: None,
        port: None,
        _used: None,
        _permit: None,
        _address: None,
    };
}

/// One of the permits in use, on the node and on a listener.
#[derive(Debug)]
struct ConnectionCountGuard([Arc<AtomicUsize>; 2]);

impl Drop for ConnectionCountGuard {
    fn drop(&mut self) {
        for in_use in &self.0 {
            in_use.fetch_sub(1, Ordering::Relaxed);
        }
    }
}

impl ConnectionAdmission {
    /// Creates the admission of clients to a broker, within its limits. `proxies` may connect on behalf of clients.
    pub fn new(broker: Arc<Broker>, proxies: TrustedProxies) -> Arc<ConnectionAdmission> {
        let files = rumormq_machine::client_sockets_max();
        Arc::new(ConnectionAdmission {
            files,
            broker,
            in_use: Arc::default(),
            accepted: Mutex::new(TokenBucket::new(clock::now())),
            addresses: Arc::default(),
            refusals: Arc::new(Semaphore::new(CONCURRENT_CONNECT_REFUSALS_MAX.min(files / 16))),
            closes: Semaphore::new(SOCKET_CLOSES_PER_YIELD_MAX),
            handshakes: Handshakes::new(CONCURRENT_HANDSHAKES_MAX),
            proxies,
            reports: Mutex::default(),
        })
    }

    /// Returns the broker.
    pub(super) fn broker(&self) -> &Arc<Broker> {
        &self.broker
    }

    /// Returns a permit for a new connection. If all permits of the node or the listener are in use, or the node is
    /// overloaded, this is counted, and the permit is one on which the client can only be refused. Returns `None` if
    /// too many clients are being refused at the moment.
    pub(super) fn enter(&self, port: &ListenerPort) -> Option<ConnectionPermit> {
        let used = ConnectionCountGuard([self.in_use.clone(), port.in_use.clone()]);
        let [on_node, on_listener] = used.0.each_ref().map(|in_use| in_use.fetch_add(1, Ordering::Relaxed));
        let has_room = on_node < self.broker.context.limits().max_connections.min(self.files)
            && on_listener < self.broker.context.limits_on(Some(&port.listener)).max_connections;
        let exceeded = self.broker.intake.exceeded_limit();
        let is_open = has_room && exceeded.is_none();
        let admits_consumer = has_room && exceeded == Some("max_memory");
        let permit = ConnectionPermit {
            is_open,
            admits_consumer,
            is_local: false,
            listener: Some(port.listener.clone()),
            port: Some(port.number),
            _used: (is_open || admits_consumer).then_some(used),
            _permit: None,
            _address: None,
        };
        if is_open {
            return Some(permit);
        }
        match exceeded {
            Some(limit) => self.broker.context.metrics.limits_reached.with_label_values(&[limit]).inc(),
            None => self.report_full(&port.listener, on_node >= self.files),
        }
        let refusal = self.refusals.clone().try_acquire_owned().ok()?;
        Some(ConnectionPermit { _permit: Some(Box::new(refusal)), ..permit })
    }

    /// Drops a connection that has ended, when it is its turn. Closing a socket costs as much as several messages, and
    /// thousands may end at once. The connection keeps its permit until then.
    pub(super) async fn close(self: Arc<Self>, connection: impl Send) {
        let _turn = self.closes.acquire().await;
        drop(connection);
        tokio::task::yield_now().await;
    }

    /// Counts a connection for which there is no room, and logs one in each second.
    fn report_full(&self, listener: &str, lacks_files: bool) {
        self.broker.context.metrics.connects.with_label_values(&["full"]).inc();
        let Some(unreported) = self.reports.lock().admit(clock::now()) else { return };
        if lacks_files {
            return tracing::warn!(
                listener,
                others_since_last = unreported,
                "client refused: the node needs its remaining files; raise the limit of open files (ulimit -Hn, LimitNOFILE= of systemd)"
            );
        }
        tracing::warn!(
            listener,
            others_since_last = unreported,
            "client refused: there are as many connections as there may be; raise max_connections, in the table of the \
             listener if it has its own"
        );
    }

    /// Counts an accepted connection. Returns how long to wait before the next one is accepted.
    pub(super) fn pause_after_accept(&self, now: Instant) -> Duration {
        let rate = self.broker.context.limits().rates.max_connect_rate;
        if rate == 0 {
            return Duration::ZERO;
        }
        let mut accepted = self.accepted.lock();
        accepted.spend(1, rate, now);
        let pause = accepted.wait(now);
        drop(accepted);
        if !pause.is_zero() {
            self.broker.context.metrics.limits_reached.with_label_values(&["max_connect_rate"]).inc();
        }
        pause
    }

    /// Returns the permit of a connection whose client's address is known now. Returns `None` if the address has too
    /// many connections. These are closed without an answer, because an answer would need a handshake first.
    pub(super) fn admit_from_address(
        &self,
        peer: SocketAddr,
        permit: ConnectionPermit,
        now: Instant,
    ) -> Option<ConnectionPermit> {
        match self.addresses.enter(peer.ip(), &self.broker.context.limits().rates, now) {
            Ok(address) => Some(ConnectionPermit { _address: address.map(Box::new), ..permit }),
            Err(limit) => {
                self.broker.context.metrics.limits_reached.with_label_values(&[limit]).inc();
                if let Some(unreported) = self.reports.lock().admit(now) {
                    let address = tracing::field::display(peer.ip());
                    tracing::warn!(
                        address,
                        limit,
                        others_since_last = unreported,
                        "connections of this address are closed: raise {limit} if it has so many clients, or ban it"
                    );
                }
                None
            }
        }
    }

    /// Counts a failed handshake, and logs one in each second.
    pub(super) fn handle_failure(&self, listener: &str, error: &TransportHandshakeError, now: Instant) {
        self.broker.context.metrics.handshake_failures.with_label_values(&[listener, error.reason()]).inc();
        let Some(unreported) = self.reports.lock().admit(now) else { return };
        tracing::warn!(listener, %error, others_since_last = unreported, "a client's handshake failed: check its protocol and its certificates");
    }
}
