//! A session's handle to its client's connection: writes to the socket, and wakes or closes the connection.

use std::io::{self, IoSlice};
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Instant;

use atomic_waker::AtomicWaker;
use parking_lot::Mutex;
use rumormq_access::origin::ClientConnectionInfo;
use rumormq_machine::pki::revocation::{RevokedCertificates, VerifiedClientCertificate};
use smol_str::SmolStr;
use tokio::sync::oneshot;

use super::OutputSourceConnection;

/// Writes to a connection's socket from any task, without waiting. Only plain TCP supports this. With other transports,
/// the connection's own task writes.
pub trait DirectSocketWrite: Send + Sync {
    /// Writes as much as the socket accepts now. Returns `WouldBlock` if it accepts nothing.
    fn try_write_vectored(&self, slices: &[IoSlice<'_>]) -> io::Result<usize>;
}

/// Why the broker ends a connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BrokerCloseReason {
    /// Another connection has the client identifier now [MQTT-3.1.4-3].
    TakenOver {
        /// Whether the last write ended with a packet, so that a DISCONNECT may follow.
        between_frames: bool,
    },
    /// Another client has taken over an exclusive subscription of this client, or one of its ordinary filters now names
    /// a queue or a history.
    SubscriptionLost,
    /// The client had a subscription that the access rules do not allow any more.
    Forbidden,
    /// The client has not acknowledged a job within the `ack_wait` of its queue.
    AckWait,
    /// The client's token has expired.
    TokenExpired,
    /// The client's certificate is revoked.
    CertificateRevoked,
    /// The client is banned.
    Banned,
    /// The client's user is disabled or removed.
    Disabled,
    /// An operator disconnects the client.
    Kicked {
        /// Whether the last write ended with a packet, so that a DISCONNECT may follow.
        between_frames: bool,
    },
    /// The node stops.
    ShuttingDown,
    /// The node leaves its cluster for good.
    Leaving,
    /// The disk failed before it stored a change that was about to be confirmed to the client.
    DiskFailed,
}

/// Resolves when a connection has handled all received data, or has ended.
pub type Handled = oneshot::Receiver<()>;

/// Wakes a connection's task, and tells it what to do.
#[derive(Debug, Default)]
pub struct ConnectionSignal {
    /// Wakes the connection's task.
    pub waker: AtomicWaker,
    /// Whether the connection is in the broker's list of those that wait for the node to catch up.
    pub(in crate::broker) waiting: AtomicBool,
    /// Whether a write to the socket has failed.
    write_failed: AtomicBool,
    pub(super) source: OutputSourceConnection,
    close: Mutex<Option<BrokerCloseReason>>,
    /// The tasks that wait until the received packets are handled. `None` if no task reads the connection.
    followers: Mutex<Option<Vec<oneshot::Sender<()>>>>,
}

impl ConnectionSignal {
    /// Creates the signal of a connection that a task reads. That task answers [`ConnectionSignal::finish_received`].
    pub fn for_reading_task() -> ConnectionSignal {
        ConnectionSignal { followers: Mutex::new(Some(Vec::new())), ..ConnectionSignal::default() }
    }

    /// Asks the connection's task to handle what the connection has received by now. Returns `None` if there is no such
    /// task.
    pub fn finish_received(&self) -> Option<Handled> {
        let (follower, handled) = oneshot::channel();
        self.followers.lock().as_mut()?.push(follower);
        self.waker.wake();
        Some(handled)
    }

    /// Returns how many tasks wait for the connection to handle its received packets. A socket read after this call
    /// gets all packets that these tasks wait for.
    pub fn input_waiter_count(&self) -> usize {
        self.followers.lock().as_ref().map_or(0, Vec::len)
    }

    /// Tells the first `count` waiting tasks that the connection has handled the packets that they wait for.
    pub fn release_input_waiters(&self, count: usize) {
        if count > 0
            && let Some(followers) = &mut *self.followers.lock()
        {
            followers.drain(..count.min(followers.len()));
        }
    }

    /// Asks the connection to end. If it was asked before, the first reason stays.
    pub fn close(&self, why: BrokerCloseReason) {
        self.close.lock().get_or_insert(why);
        self.waker.wake();
    }

    /// Notes that a write has failed. That ends only the output: a client may send its last packets and close without
    /// reading the answers, and those packets count.
    pub fn handle_write_failed(&self) {
        if !self.write_failed.swap(true, Ordering::AcqRel) {
            self.waker.wake();
        }
    }

    /// Returns whether a write has failed. The connection then ends with the input that has arrived.
    pub fn has_write_failed(&self) -> bool {
        self.write_failed.load(Ordering::Acquire)
    }

    /// Returns why the connection has to end, or `None` if it may go on.
    pub fn closing(&self) -> Option<BrokerCloseReason> {
        *self.close.lock()
    }
}

/// A session's reference to its client's connection.
#[derive(Default)]
pub struct AttachedConnection {
    /// Writes from any task, if the transport supports it.
    pub direct: Option<Arc<dyn DirectSocketWrite>>,
    /// Wakes the connection's task, or asks it to close.
    pub signal: Arc<ConnectionSignal>,
    /// The client's address. `None` for clients inside the node.
    pub peer: Option<SocketAddr>,
    /// The name of the listener. `None` for clients inside the node.
    pub listener: Option<Arc<str>>,
    /// The port of the listener that accepted the connection.
    pub port: Option<u16>,
    /// The client's verified certificate, if it has shown one.
    pub certificate: Option<Arc<VerifiedClientCertificate>>,
    /// When the CONNECT arrived, if it could not be answered at once.
    pub waits_since: Option<Instant>,
}

impl AttachedConnection {
    /// Returns the client's address and certificate name, which access rules can test.
    pub(in crate::broker) fn origin(&self) -> ClientConnectionInfo {
        let name = self.certificate.as_ref().and_then(|shown| shown.name.as_deref());
        ClientConnectionInfo { address: self.peer.map(|peer| peer.ip()), certificate: name.map(SmolStr::new) }
    }

    /// Ends the connection if the client's certificate is revoked. Returns whether it is.
    pub(in crate::broker) fn end_if_revoked(&self, revoked: &RevokedCertificates) -> bool {
        let is_revoked = self.certificate.as_ref().is_some_and(|shown| revoked.has_any(&shown.chain));
        if is_revoked {
            self.signal.close(BrokerCloseReason::CertificateRevoked);
        }
        is_revoked
    }
}
