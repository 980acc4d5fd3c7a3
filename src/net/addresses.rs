//! Limits for clients of one address: their open connections, and new ones in a second. An IPv6 address counts as its
//! /64, which one user typically has.

use std::collections::HashMap;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use ipnet::IpNet;
use parking_lot::Mutex;
use rumormq_access::single_user_network_of;
use rumormq_machine::clock;

use super::token_bucket::TokenBucket;
use crate::broker::RateLimits;

/// The addresses with connections.
#[derive(Debug, Default)]
pub(super) struct ConnectionsByAddress(Mutex<TrackedClientAddresses>);

#[derive(Debug, Default)]
struct TrackedClientAddresses {
    addresses: HashMap<IpNet, ClientAddressUsage>,
    swept_at: Option<Instant>,
}

#[derive(Debug)]
struct ClientAddressUsage {
    open: usize,
    connects: TokenBucket,
}

/// Most addresses that are remembered. Beyond it, clients of further ones are not limited.
const TRACKED_CLIENT_ADDRESSES_MAX: usize = 100_000;
/// Least time between two searches for addresses to forget.
const IDLE_ADDRESS_PRUNE_EVERY: Duration = Duration::from_secs(1);

/// A connection that counts for its address.
#[derive(Debug)]
pub(super) struct AddressPermit {
    addresses: Arc<ConnectionsByAddress>,
    network: IpNet,
}

impl ConnectionsByAddress {
    /// Counts a new connection. Returns `None` if the address is not limited.
    ///
    /// # Errors
    /// The connection is one too many. The error is the name of the limit.
    pub fn enter(
        self: &Arc<Self>,
        address: IpAddr,
        limits: &RateLimits,
        now: Instant,
    ) -> Result<Option<AddressPermit>, &'static str> {
        let (rate, max) = (limits.max_connect_rate_per_address, limits.max_connections_per_address);
        if rate == 0 && max == 0 {
            return Ok(None);
        }
        let network = single_user_network_of(address);
        let mut known = self.0.lock();
        if known.addresses.len() >= TRACKED_CLIENT_ADDRESSES_MAX
            && known
                .swept_at
                .is_none_or(|swept_at| now.saturating_duration_since(swept_at) >= IDLE_ADDRESS_PRUNE_EVERY)
        {
            known.swept_at = Some(now);
            known.addresses.retain(|_, address| !address.is_idle(now));
        }
        if known.addresses.len() >= TRACKED_CLIENT_ADDRESSES_MAX && !known.addresses.contains_key(&network) {
            return Ok(None);
        }
        let new = || ClientAddressUsage { open: 0, connects: TokenBucket::new(now) };
        let address = known.addresses.entry(network).or_insert_with(new);
        if rate > 0 && !address.connects.wait(now).is_zero() {
            return Err("max_connect_rate_per_address");
        }
        if max > 0 && address.open >= max {
            return Err("max_connections_per_address");
        }
        address.open += 1;
        if rate > 0 {
            address.connects.spend(1, rate, now);
        }
        Ok(Some(AddressPermit { addresses: self.clone(), network }))
    }
}

impl ClientAddressUsage {
    fn is_idle(&self, now: Instant) -> bool {
        self.open == 0 && self.connects.is_unused(now)
    }
}

impl Drop for AddressPermit {
    fn drop(&mut self) {
        let mut known = self.addresses.0.lock();
        if let Some(address) = known.addresses.get_mut(&self.network) {
            address.open = address.open.saturating_sub(1);
            if address.is_idle(clock::now()) {
                known.addresses.remove(&self.network);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn enter(
        addresses: &Arc<ConnectionsByAddress>,
        address: &str,
        limits: &RateLimits,
        now: Instant,
    ) -> Result<AddressPermit, &'static str> {
        let address = address.parse().expect("an address");
        addresses.enter(address, limits, now).map(|permit| permit.expect("it is limited"))
    }

    #[test]
    fn connections_count_for_their_network() {
        let limits = RateLimits { max_connections_per_address: 2, ..RateLimits::default() };
        let (addresses, now) = (Arc::new(ConnectionsByAddress::default()), Instant::now());
        let enter = |address| enter(&addresses, address, &limits, now);
        let first = enter("2001:db8::1").expect("the first");
        let _second = enter("2001:db8::ffff:2").expect("the second");
        assert_eq!(enter("2001:db8::3").expect_err("full"), "max_connections_per_address");
        let _other = enter("2001:db8:0:1::3").expect("another network");
        let _four = (enter("10.0.0.1").expect("the first"), enter("::ffff:10.0.0.1").expect("the second"));
        assert_eq!(enter("10.0.0.1").expect_err("full"), "max_connections_per_address");
        drop(first);
        let _third = enter("2001:db8::3").expect("there is room again");
        drop(_four);
        assert_eq!(addresses.0.lock().addresses.len(), 2, "idle addresses are forgotten");
    }

    #[test]
    fn connects_are_limited_for_each_address() {
        let limits = RateLimits { max_connect_rate_per_address: 3, ..RateLimits::default() };
        let (addresses, begin) = (Arc::new(ConnectionsByAddress::default()), Instant::now());
        let enter = |address, secs| enter(&addresses, address, &limits, begin + Duration::from_secs(secs));
        for secs in [0, 2] {
            let accepted = (0..10).filter(|_| enter("10.0.0.1", secs).is_ok()).count();
            assert_eq!(accepted, 3);
        }
        assert!(enter("10.0.0.2", 2).is_ok());
    }

    #[test]
    fn nothing_is_remembered_without_limits() {
        let addresses = Arc::new(ConnectionsByAddress::default());
        let entered = addresses.enter([10, 0, 0, 1].into(), &RateLimits::default(), Instant::now());
        assert!(matches!(entered, Ok(None)) && addresses.0.lock().addresses.is_empty());
    }
}
