//! Connects to a name with several addresses, of which some may be silent ("Happy Eyeballs", RFC 8305).

use std::io;
use std::net::SocketAddr;
use std::time::Duration;

use futures_util::stream::{FuturesUnordered, StreamExt};

use super::{SocketStream, connect, resolve};

/// The next address is tried after this time, while the earlier attempts go on.
const NEXT_ADDRESS_CONNECT_DELAY: Duration = Duration::from_millis(250);

/// Opens a TCP connection to the first address of `HOST:PORT` that accepts one.
pub async fn connect_by_name(host: &str) -> io::Result<SocketStream> {
    connect_rotating_addresses(host, 0).await
}

/// Like [`connect_by_name`], but each `turn` begins with another address. The system of a server that hangs still
/// accepts connections, so a caller takes the next turn when a server has not answered.
pub async fn connect_rotating_addresses(host: &str, turn: usize) -> io::Result<SocketStream> {
    let mut addresses = resolve(host).await?;
    let first = turn.checked_rem(addresses.len()).unwrap_or(0);
    addresses.rotate_left(first);
    Ok(connect_to_any(addresses, connect).await?.1)
}

/// Returns the first connection that `connect` opens, with its address. The other attempts end then.
pub async fn connect_to_any<T, F: Future<Output = io::Result<T>>>(
    addresses: Vec<SocketAddr>,
    connect: impl Fn(SocketAddr) -> F,
) -> io::Result<(SocketAddr, T)> {
    let (mut untried, mut attempts) = (interleave_families(addresses).into_iter(), FuturesUnordered::new());
    let mut failure = io::Error::new(io::ErrorKind::InvalidInput, "the name has no address");
    loop {
        if let Some(address) = untried.next() {
            let attempt = connect(address);
            attempts.push(async move { attempt.await.map(|opened| (address, opened)) });
        }
        tokio::select! {
            biased;
            ended = attempts.next() => match ended {
                Some(Ok(opened)) => return Ok(opened),
                Some(Err(error)) => failure = error,
                None => return Err(failure),
            },
            () = tokio::time::sleep(NEXT_ADDRESS_CONNECT_DELAY), if untried.len() > 0 => {}
        }
    }
}

/// Returns the addresses with IPv6 and IPv4 by turns. The first one stays first.
pub fn interleave_families(addresses: Vec<SocketAddr>) -> Vec<SocketAddr> {
    let mut counts = [0, 0];
    let rank = |address: SocketAddr| {
        let count = &mut counts[usize::from(address.is_ipv6())];
        *count += 1;
        (*count, address)
    };
    let mut ranked: Vec<(usize, SocketAddr)> = addresses.into_iter().map(rank).collect();
    ranked.sort_by_key(|(rank, _)| *rank);
    ranked.into_iter().map(|(_, address)| address).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Port 1 is silent, port 2 refuses, and any other accepts after as many milliseconds.
    async fn answer(address: SocketAddr) -> io::Result<()> {
        match address.port() {
            1 => std::future::pending().await,
            2 => return Err(io::ErrorKind::ConnectionRefused.into()),
            port => tokio::time::sleep(Duration::from_millis(port.into())).await,
        }
        Ok(())
    }

    #[tokio::test(start_paused = true)]
    async fn a_silent_address_delays_the_next_by_its_head_start() {
        for (addresses, port, millis) in [
            ("[::1]:1 [::1]:1 [::1]:1 127.0.0.1:10", Some(10), 260),
            ("127.0.0.1:1 127.0.0.2:10", Some(10), 260),
            ("127.0.0.1:2 127.0.0.2:10", Some(10), 10),
            ("127.0.0.1:900 127.0.0.2:2", Some(900), 900),
            ("127.0.0.1:2 127.0.0.2:2", None, 0),
            ("", None, 0),
        ] {
            let began = tokio::time::Instant::now();
            let all = addresses.split_whitespace().map(|it| it.parse().unwrap()).collect();
            let opened = connect_to_any(all, answer).await.ok().map(|(address, ())| address.port());
            assert_eq!((opened, began.elapsed().as_millis()), (port, millis), "{addresses}");
        }
    }
}
