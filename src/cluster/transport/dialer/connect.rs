//! Opens connections on networks that lose packets.

use std::io;
use std::net::SocketAddr;
use std::time::Duration;

use tokio::task::JoinSet;
use tokio::time::{Instant, sleep_until};

use crate::machine::socket::{self, SocketStream};

/// Longest time for a connection to open.
pub const CONNECT_MAX: Duration = Duration::from_millis(1500);
/// The system repeats a lost SYN after a second, and then after two more. Therefore another connection is started at
/// this interval while none has opened. The first one that opens is used.
const ANOTHER_AFTER: Duration = Duration::from_millis(250);

/// That time for a node that may be in another site. Only the system repeats a lost SYN, because a line may be paid for by
/// the byte.
const FAR_CONNECT_MAX: Duration = Duration::from_millis(3800);

/// Connects to a node that may be in another site.
pub async fn connect_far(address: SocketAddr) -> io::Result<SocketStream> {
    tokio::time::timeout(FAR_CONNECT_MAX, socket::connect(address)).await?
}

/// Connects to `address`.
pub async fn connect(address: SocketAddr) -> io::Result<SocketStream> {
    let deadline = Instant::now() + CONNECT_MAX;
    let mut attempts = JoinSet::new();
    let mut failure = io::Error::from(io::ErrorKind::TimedOut);
    loop {
        attempts.spawn(socket::connect(address));
        let another = Instant::now() + ANOTHER_AFTER;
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
