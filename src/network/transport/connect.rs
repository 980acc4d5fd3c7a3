//! Opens connections on networks that lose packets.

use std::io;
use std::net::SocketAddr;
use std::pin::pin;
use std::time::Duration;

use prometheus::IntCounter;
use rumormq_machine::socket::{self, SocketStream};
use rumormq_machine::spawn_in;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, sleep_until};

use crate::dialer::DIAL_CONNECT_TIMEOUT;
use crate::link::UnauthenticatedConnection;
use crate::link_state::{LinkTransport, TransportChoice, UNMEASURED_PATH_ROUND_TRIP};
use crate::transport::ClusterTransport;

/// The number of round trips that are added to the timeout `DIAL_CONNECT_TIMEOUT`.
const CONNECT_TIMEOUT_ROUND_TRIPS: u32 = 8;
/// The system repeats a lost SYN after a second, and then after two more. Therefore another connection is started at
/// this interval while none has opened. The first one that opens is used.
const PARALLEL_CONNECT_EVERY: Duration = Duration::from_millis(250);

/// The most TCP connections that one attempt to dial opens in parallel.
const PARALLEL_CONNECTS_MAX: usize = 6;
/// The bytes of a SYN with its options.
const SYN_BYTES: u64 = 40;

/// The transports to try in one attempt to dial a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DialPlan {
    /// Only TCP.
    Tcp,
    /// This transport, and after a moment also the other one. The first connection that opens is used.
    Prefer(LinkTransport),
    /// Only this transport, to replace a working link that uses the other one.
    Change(LinkTransport),
}

/// One attempt to open a connection.
#[derive(Clone, Copy, Debug)]
pub struct Dial {
    pub plan: DialPlan,
    /// The round trip of the path, if it is known.
    pub round_trip: Option<Duration>,
    /// Whether the path may be paid for by the byte, or be full. Then no parallel connections are opened to make up for a lost SYN.
    pub is_metered: bool,
}

impl Dial {
    /// Returns the round trip from which the attempt's time limits follow.
    pub fn delay(self) -> Duration {
        self.round_trip.unwrap_or(UNMEASURED_PATH_ROUND_TRIP)
    }
}

impl ClusterTransport {
    /// Returns how to dial a seed, of which nothing is known.
    pub(crate) fn seed_plan(&self) -> DialPlan {
        match self.context.config.transport {
            TransportChoice::Quic => DialPlan::Prefer(LinkTransport::Quic),
            TransportChoice::Auto | TransportChoice::Tcp => DialPlan::Tcp,
        }
    }

    /// Connects to a node.
    pub(crate) async fn connect(
        &self,
        address: SocketAddr,
        dial: Dial,
    ) -> io::Result<UnauthenticatedConnection> {
        let first = match dial.plan {
            DialPlan::Tcp => return self.connect_by(LinkTransport::Tcp, address, dial).await,
            DialPlan::Change(transport) => return self.connect_by(transport, address, dial).await,
            DialPlan::Prefer(first) => first,
        };
        let after_turn = async |transport| {
            sleep(if transport == first {
                Duration::ZERO
            } else {
                PARALLEL_CONNECT_EVERY + 4 * self.conditions().delay.max(dial.round_trip.unwrap_or_default())
            })
            .await;
            self.connect_by(transport, address, dial).await
        };
        let (mut tcp, mut quic) =
            (pin!(after_turn(LinkTransport::Tcp)), pin!(after_turn(LinkTransport::Quic)));
        // If both transports fail, the TCP error is returned, because only that one names a cause.
        tokio::select! {
            opened = &mut quic => match opened {
                Ok(connection) => Ok(connection),
                Err(_) => tcp.await,
            },
            opened = &mut tcp => match opened {
                Ok(connection) => Ok(connection),
                Err(error) => quic.await.map_err(|_| error),
            },
        }
    }

    async fn connect_by(
        &self,
        transport: LinkTransport,
        address: SocketAddr,
        dial: Dial,
    ) -> io::Result<UnauthenticatedConnection> {
        let network = self.conditions();
        let delay = network.delay.max(dial.round_trip.unwrap_or_default());
        let dial = Dial { is_metered: dial.is_metered || network.may_be_full(), ..dial };
        match (transport, self.quic.get()) {
            (LinkTransport::Tcp, _) => {
                Ok(connect_tcp(address, delay, dial, &self.context.counters.wire_bytes).await?.into())
            }
            (LinkTransport::Quic, Some(quic)) => Ok(self
                .within(
                    DIAL_CONNECT_TIMEOUT,
                    2 * CONNECT_TIMEOUT_ROUND_TRIPS,
                    dial.delay(),
                    quic.connect(address, delay),
                )
                .await??
                .into()),
            (LinkTransport::Quic, None) => Err(io::ErrorKind::NotConnected.into()),
        }
    }
}

/// Counts the SYNs of a connection that does not open. The kernel repeats them every second, and keeps no count of them.
struct UnansweredSyns {
    wire_bytes: Option<IntCounter>,
    address: SocketAddr,
    began: Instant,
}

impl UnansweredSyns {
    async fn connect(mut self) -> io::Result<SocketStream> {
        socket::connect(self.address).await.inspect(|_| self.wire_bytes = None)
    }
}

impl Drop for UnansweredSyns {
    fn drop(&mut self) {
        let (syns, bytes) =
            (1 + self.began.elapsed().as_secs(), socket::frame_header_bytes(self.address) + SYN_BYTES);
        self.wire_bytes.iter().for_each(|counter| counter.inc_by(syns * bytes));
    }
}

async fn connect_tcp(
    address: SocketAddr,
    delay: Duration,
    dial: Dial,
    wire_bytes: &IntCounter,
) -> io::Result<SocketStream> {
    let deadline =
        Instant::now() + DIAL_CONNECT_TIMEOUT + CONNECT_TIMEOUT_ROUND_TRIPS * delay.max(dial.delay());
    let mut attempts = JoinSet::new();
    let mut failure = io::Error::from(io::ErrorKind::TimedOut);
    loop {
        let syns = UnansweredSyns { wire_bytes: Some(wire_bytes.clone()), address, began: Instant::now() };
        spawn_in(&mut attempts, syns.connect());
        let is_last = dial.is_metered || attempts.len() >= PARALLEL_CONNECTS_MAX;
        let another = if is_last { deadline } else { Instant::now() + PARALLEL_CONNECT_EVERY + 4 * delay };
        loop {
            tokio::select! {
                opened = attempts.join_next() => match opened {
                    Some(Ok(Ok(stream))) => return Ok(stream),
                    // A refusal means that the packets arrive, so there is no reason to try again at once.
                    Some(Ok(Err(error))) => failure = error,
                    Some(Err(_)) => {}
                    None => return Err(failure),
                },
                () = sleep_until(another.min(deadline)) => break,
            }
        }
        if Instant::now() >= deadline {
            return Err(failure);
        }
    }
}
