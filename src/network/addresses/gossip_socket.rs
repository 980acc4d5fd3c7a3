//! Redirects membership gossip to the current addresses of members. The gossip protocol knows each member only by the
//! address that it had when it started.

use std::collections::BTreeMap;
use std::io;
use std::net::{IpAddr, SocketAddr, SocketAddrV6};
use std::sync::Arc;

use async_trait::async_trait;
use parking_lot::Mutex;
use prometheus::IntCounter;
use rumormq_gossip::chitchat::Datagrams;

/// The IPv6 flow label that marks the source address of a received datagram, so that the reply is not redirected. It
/// never leaves the process.
const REPLY_ADDRESS_FLOW_LABEL: u32 = u32::MAX;

/// Maps the address that a member had at its start to its current addresses. If several members have started at one
/// address, the gossip goes to all of them.
#[derive(Debug, Default)]
pub struct GossipAddressRedirects(Mutex<BTreeMap<SocketAddr, Vec<SocketAddr>>>);

/// A socket that sends gossip to the current address of a member that has moved. A reply always goes to the datagram's
/// sender, even if the sender has the former address of another member.
pub struct GossipSocket {
    /// The underlying UDP socket.
    pub socket: Arc<dyn Datagrams>,
    /// The current addresses of the members that have moved.
    pub redirections: Arc<GossipAddressRedirects>,
    /// The counter of the bytes that the socket sends.
    pub sent: IntCounter,
}

impl GossipAddressRedirects {
    /// Replaces all redirections. `members` yields the address that each member had at its start, with its current
    /// ones.
    pub fn replace(&self, members: impl Iterator<Item = (SocketAddr, Vec<SocketAddr>)>) {
        let mut all = BTreeMap::<_, Vec<_>>::new();
        members.for_each(|(former, present)| all.entry(former).or_default().extend(present));
        all.retain(|former, present| {
            present.sort_unstable();
            present.dedup();
            *present != [*former]
        });
        *self.0.lock() = all;
    }

    /// Returns the source address to show to the gossip protocol. An address that would be redirected is marked, so
    /// that replies still go to it.
    pub fn sender(&self, address: SocketAddr) -> SocketAddr {
        let ip = match address.ip() {
            _ if !self.0.lock().contains_key(&address) => return address,
            IpAddr::V4(ip) => ip.to_ipv6_mapped(),
            IpAddr::V6(ip) => ip,
        };
        SocketAddrV6::new(ip, address.port(), REPLY_ADDRESS_FLOW_LABEL, 0).into()
    }

    fn destinations(&self, to: SocketAddr) -> Vec<SocketAddr> {
        match to {
            SocketAddr::V6(marked) if marked.flowinfo() == REPLY_ADDRESS_FLOW_LABEL => {
                vec![rumormq_machine::socket::unmap_ipv4_address(to)]
            }
            _ => self.0.lock().get(&to).cloned().unwrap_or_else(|| vec![to]),
        }
    }
}

#[async_trait]
impl Datagrams for GossipSocket {
    async fn ready(&self) -> io::Result<()> {
        self.socket.ready().await
    }

    fn try_send_to(&self, datagram: &[u8], to: SocketAddr) -> io::Result<()> {
        let sent = self.redirections.destinations(to).into_iter().map(|to| {
            self.socket.try_send_to(datagram, to).inspect(|()| self.sent.inc_by(datagram.len() as u64))
        });
        sent.reduce(Result::or).unwrap_or(Ok(()))
    }

    async fn recv_from(&self, buffer: &mut [u8]) -> io::Result<(usize, SocketAddr)> {
        let (len, from) = self.socket.recv_from(buffer).await?;
        Ok((len, self.redirections.sender(from)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_sender_is_answered_and_its_address_changes_no_redirection() {
        let [one, other, forged] =
            ["192.0.2.1:7883", "[2001:db8::2]:7883", "192.0.2.66:1"].map(|it| it.parse().unwrap());
        let swapped = GossipAddressRedirects::default();
        swapped.replace([(one, vec![other]), (other, vec![one])].into_iter());
        for sender in [one, other, forged] {
            assert_eq!(swapped.destinations(swapped.sender(sender)), [sender]);
        }
        assert_eq!([one, other].map(|it| swapped.destinations(it)), [[other], [one]]);
    }
}
