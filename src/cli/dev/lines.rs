//! The WAN links between the sites of a development cluster, which can be made slow and thin.

use std::collections::BTreeMap;
use std::io;
use std::sync::atomic::{AtomicU16, Ordering};
use std::time::Duration;

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep_until};

use super::network::CableDatagram;

/// The bytes that are passed on at a time, and the most such pieces on their way.
const EMULATED_WAN_CHUNK_BYTES: usize = 1400;
const WAN_QUEUED_CHUNKS_MAX: usize = 4096;
/// A datagram that would wait this long for a WAN link is dropped.
const WAN_DATAGRAM_WAIT_MAX: Duration = Duration::from_secs(1);

/// The quality of all WAN links.
pub(super) struct WanLinkQuality {
    nodes_in_site: u16,
    /// The round trip in milliseconds.
    pub round_trip_ms: AtomicU16,
    /// The rate in kbit/s, or 0 for no limit.
    pub rate: AtomicU16,
}

impl WanLinkQuality {
    /// Creates WAN links of 150 ms between sites of this size.
    pub fn new(nodes_in_site: u16) -> WanLinkQuality {
        WanLinkQuality { nodes_in_site, round_trip_ms: 150.into(), rate: 0.into() }
    }

    /// Returns the index of a node's site.
    pub fn site_of(&self, node: u16) -> u16 {
        node / self.nodes_in_site
    }

    /// Returns how long these bytes occupy a WAN link, if its rate is limited.
    fn time_for(&self, bytes: usize) -> Option<Duration> {
        (8000 * bytes as u64).checked_div(self.rate.load(Ordering::Relaxed).into()).map(Duration::from_micros)
    }

    fn one_way(&self) -> Duration {
        Duration::from_millis(self.round_trip_ms.load(Ordering::Relaxed).into()) / 2
    }

    /// Passes bytes on as a WAN link does, until one end closes.
    pub async fn delay(
        &self,
        mut from: impl AsyncReadExt + Unpin,
        mut to: impl AsyncWriteExt + Unpin,
    ) -> io::Result<()> {
        let (sent, mut under_way) = mpsc::channel::<(Instant, Vec<u8>)>(WAN_QUEUED_CHUNKS_MAX);
        let send = async move {
            let mut piece = [0; EMULATED_WAN_CHUNK_BYTES];
            while let Ok(length @ 1..) = from.read(&mut piece).await {
                if let Some(time) = self.time_for(length) {
                    tokio::time::sleep(time).await;
                }
                let _ = sent.send((Instant::now() + self.one_way(), piece[..length].to_vec())).await;
            }
            Ok(())
        };
        let arrive = async move {
            while let Some((at, piece)) = under_way.recv().await {
                sleep_until(at).await;
                to.write_all(&piece).await?;
            }
            to.shutdown().await
        };
        tokio::try_join!(send, arrive)?;
        // The other end of `to` ends the connection, when it has passed on the last bytes.
        std::future::pending().await
    }
}

/// The datagrams that are on their way between sites.
#[derive(Default)]
pub(super) struct WanDatagrams {
    /// The datagrams by their time of arrival, and then in the order of sending.
    under_way: BTreeMap<(Instant, u64), CableDatagram>,
    sent: u64,
    /// When the WAN link from one site to another has sent all that waits.
    free_at: BTreeMap<(u16, u16), Instant>,
}

impl WanDatagrams {
    /// Sends a datagram from one site to another, or drops it if the WAN link is full.
    pub fn send(&mut self, quality: &WanLinkQuality, sites: (u16, u16), datagram: CableDatagram) {
        let now = Instant::now();
        let free_at = self.free_at.entry(sites).or_insert(now);
        if *free_at < now + WAN_DATAGRAM_WAIT_MAX && self.under_way.len() < WAN_QUEUED_CHUNKS_MAX {
            *free_at = now.max(*free_at) + quality.time_for(datagram.bytes.len()).unwrap_or_default();
            self.sent += 1;
            self.under_way.insert((*free_at + quality.one_way(), self.sent), datagram);
        }
    }

    /// Waits for the next datagram that arrives. None is lost if the future is dropped.
    pub async fn next_arrival(&mut self) -> CableDatagram {
        let Some(first) = self.under_way.first_entry() else { return std::future::pending().await };
        sleep_until(first.key().0).await;
        first.remove()
    }
}
