//! Decides when chitchat compares all keys with another node. An exchange names every member twice, so exchanges are paced.

use std::collections::VecDeque;
use std::net::{Ipv6Addr, SocketAddr};
use std::time::{Duration, Instant};

use crate::probe::MemberId;

/// The most exchanges that wait. Many nodes have the same news, and a difference that lasts asks again.
const QUEUED_EXCHANGES_MAX: usize = 2;
/// The least time between two exchanges, besides the network's pause.
const GOSSIP_EXCHANGE_GAP_MIN: Duration = Duration::from_millis(50);
/// The prefix of addresses to which nothing is routed (RFC 6666).
const IPV6_DISCARD_PREFIX: u128 = 0x100 << 112;

/// The other end of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum GossipPartner {
    Datagram(SocketAddr),
    Way(MemberId),
}

/// chitchat knows only addresses, so a way has one that no machine can have.
impl From<GossipPartner> for SocketAddr {
    fn from(partner: GossipPartner) -> SocketAddr {
        match partner {
            GossipPartner::Datagram(address) => address,
            GossipPartner::Way(id) => {
                (Ipv6Addr::from(IPV6_DISCARD_PREFIX | u128::from(id.number())), 0).into()
            }
        }
    }
}

impl From<SocketAddr> for GossipPartner {
    fn from(address: SocketAddr) -> GossipPartner {
        match address {
            SocketAddr::V6(it) if it.port() == 0 => {
                GossipPartner::Way(MemberId::from_number(it.ip().to_bits() as u64))
            }
            _ => GossipPartner::Datagram(address),
        }
    }
}

#[derive(Default)]
pub(super) struct GossipExchangeQueue {
    waiting: VecDeque<GossipPartner>,
    last: Option<Instant>,
}

impl GossipExchangeQueue {
    pub fn want(&mut self, with: GossipPartner) {
        if !self.waiting.contains(&with) {
            self.waiting.push_front(with);
            self.waiting.truncate(QUEUED_EXCHANGES_MAX);
        }
    }

    /// Handles an exchange that another node has begun, and that serves both.
    pub fn handle_begun(&mut self, by: GossipPartner) {
        self.waiting.retain(|partner| *partner != by);
    }

    pub fn poll_timeout(&self, pause: Duration, now: Instant) -> Option<Instant> {
        (!self.waiting.is_empty())
            .then(|| self.last.map_or(now, |at| at + GOSSIP_EXCHANGE_GAP_MIN + 4 * pause))
    }

    pub fn poll_partner(&mut self, pause: Duration, now: Instant) -> Option<GossipPartner> {
        self.poll_timeout(pause, now).filter(|at| *at <= now)?;
        self.last = Some(now);
        self.waiting.pop_front()
    }
}
