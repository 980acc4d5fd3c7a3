//! A queue that is fair between addresses: a client that asks a thousand times delays itself, and not others.
//!
//! Each address has its own queue. Only as many of its entries enter the common queue as may run at a time. So a client
//! from another address waits for a few entries of a flood, and not for all of them. An address may have as many places
//! as are still free (dynamic thresholds, Choudhury and Hahne 1998): a single address gets half of the places, and
//! leaves the other half to others.

use std::collections::HashMap;
use std::net::IpAddr;
use std::sync::Arc;

use parking_lot::Mutex;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

use crate::network::single_user_network_of;

/// The queue.
#[derive(Clone, Debug)]
pub struct FairQueue {
    running: Arc<Semaphore>,
    running_max: usize,
    waiting: Arc<Mutex<FairQueueState>>,
}

/// The waiting and running entries. No other lock is taken while this one is held.
#[derive(Debug, Default)]
struct FairQueueState {
    total: usize,
    /// The entries by address. An address without entries is removed.
    addresses: HashMap<IpAddr, AddressQueue>,
}

#[derive(Debug)]
struct AddressQueue {
    turns: Arc<Semaphore>,
    places: usize,
}

/// A place in the queue. Dropping it gives it back.
#[derive(Debug)]
pub struct FairQueueSlot {
    waiting: Arc<Mutex<FairQueueState>>,
    address: Option<(IpAddr, Arc<Semaphore>)>,
    running: Arc<Semaphore>,
}

/// The permission to run, until it is dropped.
#[derive(Debug)]
pub struct FairQueueRunPermit {
    _common: OwnedSemaphorePermit,
    _own: Option<OwnedSemaphorePermit>,
}

impl FairQueue {
    /// Creates a queue in which `running_max` entries run at a time.
    pub fn new(running_max: usize) -> FairQueue {
        FairQueue { running: Arc::new(Semaphore::new(running_max)), running_max, waiting: Arc::default() }
    }

    /// Takes one of `maximum` places. Returns `None` if none is free, or if the address has its share.
    pub fn enter(&self, address: Option<IpAddr>, maximum: usize) -> Option<FairQueueSlot> {
        let address = address.map(|address| single_user_network_of(address).addr());
        let mut waiting = self.waiting.lock();
        let free = maximum.saturating_sub(waiting.total);
        let own =
            address.and_then(|address| waiting.addresses.get(&address)).map_or(0, |address| address.places);
        if free == 0 || own > free {
            return None;
        }
        waiting.total += 1;
        let address = address.map(|address| {
            let new = || AddressQueue { turns: Arc::new(Semaphore::new(self.running_max)), places: 0 };
            let entry = waiting.addresses.entry(address).or_insert_with(new);
            entry.places += 1;
            (address, entry.turns.clone())
        });
        drop(waiting);
        Some(FairQueueSlot { waiting: self.waiting.clone(), address, running: self.running.clone() })
    }
}

impl FairQueueSlot {
    /// Waits for the permission to run, which may outlive the place. Returns `None` if the process ends.
    pub async fn wait(&self) -> Option<FairQueueRunPermit> {
        let own = match &self.address {
            Some((_, turns)) => Some(turns.clone().acquire_owned().await.ok()?),
            None => None,
        };
        let common = self.running.clone().acquire_owned().await.ok()?;
        Some(FairQueueRunPermit { _common: common, _own: own })
    }
}

impl Drop for FairQueueSlot {
    fn drop(&mut self) {
        let mut waiting = self.waiting.lock();
        waiting.total -= 1;
        let Some((address, _)) = &self.address else { return };
        if let Some(entry) = waiting.addresses.get_mut(address) {
            entry.places -= 1;
            if entry.places == 0 {
                waiting.addresses.remove(address);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::net::Ipv4Addr;

    use tokio::time::timeout;

    use super::*;

    fn address(last: u8) -> Option<IpAddr> {
        Some(Ipv4Addr::new(10, 0, 0, last).into())
    }

    #[test]
    fn an_address_has_half_of_the_places_and_the_others_the_rest() {
        let turns = FairQueue::new(1);
        let flood: Vec<FairQueueSlot> = (0..100).filter_map(|_| turns.enter(address(1), 10)).collect();
        assert_eq!(flood.len(), 6, "until fewer are free than it has");
        assert!(turns.enter(address(2), 10).is_some());
        let others: Vec<FairQueueSlot> =
            (2..20).filter_map(|other| turns.enter(address(other), 10)).collect();
        assert_eq!(others.len(), 4);
        assert!(turns.enter(None, 10).is_none(), "they are all taken");
        drop((flood, others));
        let waiting = turns.waiting.lock();
        assert_eq!((waiting.total, waiting.addresses.len()), (0, 0));
    }

    #[tokio::test]
    async fn a_flood_delays_others_by_one_turn() {
        let turns = FairQueue::new(1);
        let first = turns.enter(address(1), 100).expect("a place");
        let running = first.wait().await.expect("a turn");
        let flood: Vec<FairQueueSlot> = (0..40).filter_map(|_| turns.enter(address(1), 100)).collect();
        let mut flood_turns: Vec<_> = flood.iter().map(|place| Box::pin(place.wait())).collect();
        for turn in &mut flood_turns {
            assert!(timeout(std::time::Duration::ZERO, turn).await.is_err());
        }
        let other = turns.enter(address(2), 100).expect("a place");
        let mut other = Box::pin(other.wait());
        assert!(timeout(std::time::Duration::ZERO, &mut other).await.is_err(), "one runs");
        drop(running);
        assert!(timeout(std::time::Duration::ZERO, &mut other).await.is_ok(), "it is not behind the others");
    }
}
