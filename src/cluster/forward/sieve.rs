//! Filters what was kept for a node of another site whose routes were not known, before it crosses a line.
//!
//! The stream waits until that node has said that its routes are complete, and these are here. Forwards that match none of
//! them are skipped. They stay until the node releases them, for sessions that have moved from there.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_gossip::{NodeName, ReplicaId};

use crate::cluster::copies::wire::CustodyMessage;
use crate::cluster::host::Host;
use crate::cluster::{Cluster, protocol_5};
use crate::router::PeerIndex;

/// The time after which a node is asked again for its routes.
const ASK_AGAIN: Duration = Duration::from_secs(1);

/// The forwards that a stream may send.
#[derive(Clone, Default)]
pub enum Sieve {
    /// All forwards.
    #[default]
    Off,
    /// No forward.
    Closed,
    /// The forwards that match the routes of this incarnation.
    Open(ReplicaId, PeerIndex, Arc<dyn Host>),
}

/// The nodes whose streams are filtered. No other lock is taken under this one.
#[derive(Default)]
pub(super) struct Sieves(Mutex<BTreeMap<NodeName, State>>);

#[derive(Clone)]
enum State {
    Asking(Option<Instant>),
    /// This incarnation has all its routes up to this change. Without one, it does not know all its sessions yet.
    Told(ReplicaId, Option<u64>),
}

impl Sieve {
    /// Returns whether nothing may be sent to this incarnation.
    #[inline]
    pub fn is_closed_for(&self, to: Option<&ReplicaId>) -> bool {
        match self {
            Sieve::Off => false,
            Sieve::Closed => true,
            Sieve::Open(replica, ..) => to != Some(replica),
        }
    }

    /// Returns whether a message with this topic is left out.
    #[inline]
    pub fn drops(&self, topic: &str) -> bool {
        matches!(self, Sieve::Open(_, index, host) if !host.is_routed(topic, *index))
    }
}

impl std::fmt::Debug for Sieve {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(match self {
            Sieve::Off => "off",
            Sieve::Closed => "closed",
            Sieve::Open(..) => "open",
        })
    }
}

impl Cluster {
    /// Begins to filter the streams to a node whose routes are not known, if it is in another site.
    pub(in crate::cluster) fn close_sieve(&self, name: &NodeName, now: Instant) {
        if self.context.is_far(name) {
            self.context.peers.find_or_insert(name).set_sieve(Sieve::Closed, now);
            self.streams.sieves.0.lock().insert(name.clone(), State::Asking(None));
        }
    }

    /// Handles the answer to [`CustodyMessage::AskRoutes`].
    pub(in crate::cluster) fn handle_routes(&self, from: &ReplicaId, routes: Option<u64>) {
        self.streams
            .sieves
            .0
            .lock()
            .entry(from.name.clone())
            .and_modify(|it| *it = State::Told(from.clone(), routes));
    }
}

/// Opens and removes sieves. Called periodically.
pub fn tick(cluster: &Cluster, now: Instant) {
    let sieves = cluster.streams.sieves.0.lock().clone();
    for (name, state) in sieves {
        let set = |state: Option<State>| match state {
            Some(state) => drop(cluster.streams.sieves.0.lock().insert(name.clone(), state)),
            None => drop(cluster.streams.sieves.0.lock().remove(&name)),
        };
        let Some(peer) = cluster.context.peers.find(&name) else {
            set(None);
            continue;
        };
        let Some(to) = peer.destination() else { continue };
        let sieve = match state {
            _ if !peer.is_far() || protocol_5::is_spoken_by(&cluster.context, &to) => Sieve::Off,
            State::Told(by, None) if by == to => Sieve::Off,
            State::Told(by, Some(routes)) if by == to => {
                if !cluster.sets.has_routes_of(&to, routes) {
                    continue;
                }
                let is_over =
                    !cluster.sets.is_unknown(&name) && cluster.streams.backlog(&peer, now).messages == 0;
                let index = cluster.context.peers.index_of(&to).filter(|_| !is_over);
                index.map_or(Sieve::Off, |index| Sieve::Open(to, index, cluster.context.host.clone()))
            }
            State::Asking(Some(at))
                if now < at + ASK_AGAIN + 2 * cluster.context.sites.round_trip_to(&to) =>
            {
                continue;
            }
            State::Asking(_) | State::Told(..) => {
                set(Some(State::Asking(Some(now))));
                cluster.context.tell(&to, &CustodyMessage::AskRoutes);
                Sieve::Closed
            }
        };
        tracing::trace!(target: "rumormq::custody", machine = "sieve", state = ?sieve);
        if let Sieve::Off = sieve {
            set(None);
        }
        peer.set_sieve(sieve, now);
    }
}
