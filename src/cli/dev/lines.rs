//! The WAN links between the sites of a development cluster, which can be made slow and thin.

use std::io;
use std::sync::atomic::{AtomicU16, Ordering};
use std::time::Duration;

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep_until};

/// The bytes that are passed on at a time, and the most such pieces on their way.
const EMULATED_WAN_CHUNK_BYTES: usize = 1400;
const WAN_QUEUED_CHUNKS_MAX: usize = 4096;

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
                if let Some(micros) =
                    (8000 * length as u64).checked_div(self.rate.load(Ordering::Relaxed).into())
                {
                    tokio::time::sleep(Duration::from_micros(micros)).await;
                }
                let delay = Duration::from_millis(self.round_trip_ms.load(Ordering::Relaxed).into()) / 2;
                let _ = sent.send((Instant::now() + delay, piece[..length].to_vec())).await;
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
