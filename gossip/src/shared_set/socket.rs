//! One UDP socket for the membership's datagrams and the set's frames. A frame begins with a byte of its own.

use std::io;
use std::net::SocketAddr;

use async_trait::async_trait;
use tokio::net::UdpSocket;
use tokio::sync::mpsc;

use super::SharedSetConfig;
use super::links::Frame;
use crate::chitchat::{Datagrams, StartError};
use crate::seal::{ClusterKeys, ClusterTag, Opener, Sealer};

/// The first byte of a frame. Sealed datagrams, and so those of the membership, begin with another.
const FRAME_MARK: u8 = 0;
/// The most frames that wait for the driver. Further ones are lost, as in a full socket.
const QUEUED_FRAMES_MAX: usize = 1024;

/// The socket as the membership sees it. It passes the frames among its datagrams on to [`FrameSocket`].
pub(super) struct MembershipSocket {
    udp: UdpSocket,
    frames: mpsc::Sender<Vec<u8>>,
}

/// Sends and receives frames. They arrive only while a membership reads the socket.
pub(super) struct FrameSocket {
    pub shared: std::sync::Arc<MembershipSocket>,
    frames: mpsc::Receiver<Vec<u8>>,
    sealer: Sealer,
    opener: Opener,
}

impl FrameSocket {
    pub fn new(udp: UdpSocket, config: &SharedSetConfig) -> Result<FrameSocket, StartError> {
        let mut boot = [0; 16];
        getrandom::fill(&mut boot).map_err(|_| StartError::Randomness)?;
        // With a tag of their own, frames cannot be replayed as datagrams of the membership.
        let tag = ClusterTag::new(&format!("{} frames", config.set));
        let keys = config.keys.as_ref().map(ClusterKeys::datagram_keys).unwrap_or_default();
        let (sender, frames) = mpsc::channel(QUEUED_FRAMES_MAX);
        let shared = MembershipSocket { udp, frames: sender }.into();
        Ok(FrameSocket {
            shared,
            frames,
            sealer: Sealer::new(tag, keys.first(), boot),
            opener: Opener::new(tag, &keys),
        })
    }

    /// Sends a frame. A frame that the system does not take counts as lost on the network.
    pub fn send(&mut self, to: SocketAddr, frame: &Frame) {
        let mut datagram = Vec::new();
        self.sealer.seal(&postcard::to_vec(frame).expect("a frame is plain data"), &mut datagram);
        datagram.insert(0, FRAME_MARK);
        if let Err(error) = self.shared.try_send_to(&datagram, to) {
            tracing::debug!(%to, %error, "a frame is not sent");
        }
    }

    /// Waits for the next valid frame. None is lost if the future is dropped.
    pub async fn receive(&mut self) -> Frame {
        loop {
            let datagram = self.frames.recv().await.expect("`shared` has the sender");
            match self.opener.open(&datagram).map(|plain| postcard::from_bytes(&plain)) {
                Ok(Ok(frame)) => return frame,
                Ok(Err(error)) => tracing::debug!(%error, "a frame is malformed"),
                Err(reason) => tracing::debug!(%reason, "a frame is refused"),
            }
        }
    }
}

#[async_trait]
impl Datagrams for MembershipSocket {
    async fn ready(&self) -> io::Result<()> {
        Datagrams::ready(&self.udp).await
    }

    fn try_send_to(&self, datagram: &[u8], to: SocketAddr) -> io::Result<()> {
        Datagrams::try_send_to(&self.udp, datagram, to)
    }

    async fn recv_from(&self, buffer: &mut [u8]) -> io::Result<(usize, SocketAddr)> {
        loop {
            let (len, from) = Datagrams::recv_from(&self.udp, buffer).await?;
            match &buffer[..len] {
                [FRAME_MARK, frame @ ..] => _ = self.frames.try_send(frame.to_vec()),
                _ => return Ok((len, from)),
            }
        }
    }
}
