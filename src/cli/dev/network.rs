//! The rate, delay and loss of the cables: a [`NetworkEmulator`] on the real clock.
//!
//! A node's TCP connection ends in this process, which loses and retransmits segments of its own. So the node feels the delays,
//! but its kernel counts no loss.

use std::collections::BTreeMap;
use std::io;
use std::time::Duration;

use parking_lot::Mutex;
use rumormq::emulation::{
    EmulatorOutput, EndId, NetworkEmulator, NetworkProfile, NodePair, STREAM_UNREAD_BYTES_MAX, StreamEvent,
};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::sync::{Notify, Semaphore, mpsc, watch};
use tokio::time::{Instant, timeout_at};

/// The network that all cables belong to.
pub(super) struct EmulatedNetwork {
    profile: watch::Sender<NetworkProfile>,
    began: Instant,
    traffic: Mutex<InFlightTraffic>,
    changed: Notify,
}

struct InFlightTraffic {
    emulator: NetworkEmulator<CableDatagram>,
    /// The events for each end of a stream. The window bounds them.
    ends: BTreeMap<EndId, mpsc::UnboundedSender<StreamEvent>>,
    next_end: EndId,
}

/// A datagram with the indexes of its sender, if that is a node, and of its receiver.
pub(super) struct CableDatagram {
    pub from: Option<u16>,
    pub to: u16,
    pub bytes: Vec<u8>,
}

/// One direction of a stream.
pub(super) struct StreamDirection<'a> {
    network: &'a EmulatedNetwork,
    receiver: EndId,
    events: mpsc::UnboundedReceiver<StreamEvent>,
}

impl EmulatedNetwork {
    pub fn new(profile: NetworkProfile) -> io::Result<EmulatedNetwork> {
        let seed = getrandom::u64().map_err(|error| io::Error::other(error.to_string()))?;
        let traffic = InFlightTraffic {
            emulator: NetworkEmulator::new(profile, seed),
            ends: BTreeMap::new(),
            next_end: 0,
        };
        Ok(EmulatedNetwork {
            profile: watch::Sender::new(profile),
            began: Instant::now(),
            traffic: Mutex::new(traffic),
            changed: Notify::new(),
        })
    }

    /// Returns the named network, whatever loss was set since.
    pub fn profile(&self) -> NetworkProfile {
        *self.profile.borrow()
    }

    /// Returns a receiver of the changes of [`EmulatedNetwork::profile`].
    pub fn profiles(&self) -> watch::Receiver<NetworkProfile> {
        self.profile.subscribe()
    }

    /// Changes the network.
    pub fn set_profile(&self, profile: NetworkProfile) {
        self.update_in_flight(|traffic, _| traffic.emulator.set_profile(profile));
        self.profile.send_replace(profile);
    }

    /// Changes the share of packets that are lost.
    pub fn set_loss(&self, percent: f64) {
        self.traffic.lock().emulator.set_loss(percent);
    }

    pub fn send(&self, datagram: CableDatagram) {
        let (nodes, len) = (numbers(datagram.from, datagram.to), datagram.bytes.len());
        self.update_in_flight(|traffic, now| traffic.emulator.send_datagram(now, nodes, len, datagram));
    }

    /// Opens a stream. Returns the direction to the dialled node, and the direction back.
    pub async fn connect(&self, from: Option<u16>, to: u16) -> io::Result<[StreamDirection<'_>; 2]> {
        let [there, mut back] = self.update_in_flight(|traffic, now| {
            let id = traffic.next_end;
            traffic.next_end += 2;
            traffic.emulator.connect(now, numbers(from, to), id);
            [id + 1, id].map(|receiver| {
                let (sender, events) = mpsc::unbounded_channel();
                traffic.ends.insert(receiver, sender);
                StreamDirection { network: self, receiver, events }
            })
        });
        match back.events.recv().await {
            Some(StreamEvent::Opened) => Ok([there, back]),
            _ => Err(io::ErrorKind::TimedOut.into()),
        }
    }

    /// Drives the network, also its streams, until a datagram arrives. One task calls this in a loop.
    pub async fn drive(&self) -> CableDatagram {
        loop {
            let deadline = {
                let InFlightTraffic { emulator, ends, .. } = &mut *self.traffic.lock();
                while let Some(delivery) = emulator.poll(self.began.elapsed(), |_, _| true) {
                    match delivery {
                        EmulatorOutput::Datagram(datagram) => return datagram,
                        EmulatorOutput::Stream(id, event) => _ = ends.get(&id).map(|end| end.send(event)),
                    }
                }
                emulator.poll_timeout()
            };
            match deadline {
                Some(at) => _ = timeout_at(self.began + at, self.changed.notified()).await,
                None => self.changed.notified().await,
            }
        }
    }

    fn update_in_flight<T>(&self, change: impl FnOnce(&mut InFlightTraffic, Duration) -> T) -> T {
        let result = change(&mut self.traffic.lock(), self.began.elapsed());
        self.changed.notify_one();
        result
    }
}

impl StreamDirection<'_> {
    /// Passes bytes on, and then the end of the stream. Returns only with an error.
    pub async fn pass(
        mut self,
        mut from: impl AsyncReadExt + Unpin,
        mut to: impl AsyncWriteExt + Unpin,
    ) -> io::Result<()> {
        let (network, sender, window) =
            (self.network, self.receiver ^ 1, Semaphore::new(STREAM_UNREAD_BYTES_MAX));
        let write = |bytes: &[u8]| {
            network.update_in_flight(|traffic, now| traffic.emulator.write(now, sender, bytes))
        };
        let send = async {
            let mut bytes = vec![0; STREAM_UNREAD_BYTES_MAX / 4];
            while let Ok(len @ 1..) = from.read(&mut bytes).await {
                window.acquire_many(len as u32).await.map_err(io::Error::other)?.forget();
                write(&bytes[..len]);
            }
            write(&[]);
            io::Result::Ok(())
        };
        let receive = async {
            loop {
                match self.events.recv().await {
                    Some(StreamEvent::Opened) => {}
                    Some(StreamEvent::Received(bytes)) if bytes.is_empty() => return to.shutdown().await,
                    Some(StreamEvent::Received(bytes)) => {
                        to.write_all(&bytes).await?;
                        window.add_permits(bytes.len());
                    }
                    Some(StreamEvent::Reset) | None => return Err(io::ErrorKind::ConnectionReset.into()),
                }
            }
        };
        tokio::try_join!(send, receive)?;
        // The other end of `to` ends the connection, when it has passed on the last bytes.
        std::future::pending().await
    }
}

impl Drop for StreamDirection<'_> {
    fn drop(&mut self) {
        let mut traffic = self.network.traffic.lock();
        traffic.ends.remove(&self.receiver);
        traffic.emulator.forget(self.receiver);
    }
}

/// Returns the emulator's numbers of two nodes. A sender that is no node has the number 0.
fn numbers(from: Option<u16>, to: u16) -> NodePair {
    (from.map_or(0, |from| usize::from(from) + 1), usize::from(to) + 1)
}
