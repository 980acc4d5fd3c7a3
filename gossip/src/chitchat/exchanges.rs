//! Decides when chitchat compares all keys with another node. An exchange names every member twice, so exchanges are paced.

use std::collections::VecDeque;
use std::net::{Ipv6Addr, SocketAddr};
use std::time::{Duration, Instant};

use crate::probe::MemberId;

/// The most exchanges that wait. Many nodes have the same news, and a difference that lasts asks again.
const WAITING_MAX: usize = 2;
/// The least time between two exchanges, besides the network's pause.
const REST: Duration = Duration::from_millis(50);
/// The prefix of addresses to which nothing is routed (RFC 6666).
const DISCARD: u128 = 0x100 << 112;

/// The other end of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Partner {
    Datagram(SocketAddr),
    Way(MemberId),
}

/// chitchat knows only addresses, so a way has one that no machine can have.
impl From<Partner> for SocketAddr {
    fn from(partner: Partner) -> SocketAddr {
        match partner {
            Partner::Datagram(address) => address,
            Partner::Way(id) => (Ipv6Addr::from(DISCARD | u128::from(id.number())), 0).into(),
        }
    }
}

impl From<SocketAddr> for Partner {
    fn from(address: SocketAddr) -> Partner {
        match address {
            SocketAddr::V6(it) if it.port() == 0 => {
                Partner::Way(MemberId::from_number(it.ip().to_bits() as u64))
            }
            _ => Partner::Datagram(address),
        }
    }
}

#[derive(Default)]
pub(super) struct Exchanges {
    waiting: VecDeque<Partner>,
    last: Option<Instant>,
}

impl Exchanges {
    pub fn want(&mut self, with: Partner) {
        if !self.waiting.contains(&with) {
            self.waiting.push_front(with);
            self.waiting.truncate(WAITING_MAX);
        }
    }

    /// Handles an exchange that another node has begun, and that serves both.
    pub fn handle_begun(&mut self, by: Partner) {
        self.waiting.retain(|partner| *partner != by);
    }

    pub fn poll_timeout(&self, pause: Duration, now: Instant) -> Option<Instant> {
        (!self.waiting.is_empty()).then(|| self.last.map_or(now, |at| at + REST + 4 * pause))
    }

    pub fn poll_partner(&mut self, pause: Duration, now: Instant) -> Option<Partner> {
        self.poll_timeout(pause, now).filter(|at| *at <= now)?;
        self.last = Some(now);
        self.waiting.pop_front()
    }
}
