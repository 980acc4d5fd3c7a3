//! Drops packets at random.
//!
//! A cable cannot drop bytes of a TCP connection. So the kernel drops the segments that arrive at the cable's socket, and
//! the node that has sent them retransmits as on a real network.

use std::io;

use socket2::{Domain, SockRef, Socket, Type};

/// The share of packets that are dropped, in percent.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Loss(pub u8);

impl Loss {
    /// Returns whether the next datagram is dropped.
    pub fn drops(self) -> bool {
        self.0 > 0 && getrandom::u32().is_ok_and(|random| random % 100 < self.0.into())
    }

    /// Returns the kernel's reason if it does not drop TCP segments for this process.
    pub fn try_on_tcp(self) -> io::Result<()> {
        self.apply(SockRef::from(&Socket::new(Domain::IPV4, Type::STREAM, None)?))
    }

    /// Makes the kernel drop this share of the packets that arrive at a socket.
    #[cfg(target_os = "linux")]
    pub fn apply(self, socket: SockRef<'_>) -> io::Result<()> {
        use socket2::SockFilter;
        /// `SKF_AD_OFF + SKF_AD_RANDOM`: a load from this offset gives a random number.
        const RANDOM: u32 = 0xffff_f000 + 56;
        if self.0 == 0 {
            // A socket without a filter answers with an error.
            return socket.detach_filter().or(Ok(()));
        }
        socket.attach_filter(&[
            SockFilter::new(0x20, 0, 0, RANDOM),        // ld rand
            SockFilter::new(0x94, 0, 0, 100),           // mod #100
            SockFilter::new(0x35, 1, 0, self.0.into()), // jge #percent, keep
            SockFilter::new(0x06, 0, 0, 0),             // ret #0
            SockFilter::new(0x06, 0, 0, u32::MAX),      // keep: ret #-1
        ])
    }

    /// Fails, because only Linux has filters for sockets.
    #[cfg(not(target_os = "linux"))]
    pub fn apply(self, _: SockRef<'_>) -> io::Result<()> {
        Err(io::ErrorKind::Unsupported.into())
    }
}
