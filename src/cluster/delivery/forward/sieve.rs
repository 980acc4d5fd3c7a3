//! Filters the messages kept for a node of another site while its routes were unknown, before they cross a WAN link.
//!
//! The stream waits until that node has said that its routes are complete, and the routes have arrived. Forwards that
//! match no route are skipped. They stay until the node releases them, for sessions that have moved from there.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_gossip::{IncarnationId, NodeName};
use rumormq_machine::event;
use rumormq_stream::UnroutedForwardFilter;
use rumormq_wire::custody::CustodyMessage;

use super::streams::ForwardStreams;

/// The time after which a node is asked again for its routes.
const ROUTE_REQUEST_RETRY_AFTER: Duration = Duration::from_secs(1);

/// The nodes whose streams are filtered. No other lock is taken under this one.
#[derive(Default)]
pub(super) struct ForwardRouteFilters(Mutex<BTreeMap<NodeName, ForwardRouteFilterState>>);

#[derive(Clone)]
enum ForwardRouteFilterState {
    Asking(Option<Instant>),
    /// The destination has answered that its routes are complete as of this change number. `None` means that it does
    /// not know all its sessions yet.
    Told(IncarnationId, Option<u64>),
}

impl ForwardRouteFilters {
    pub fn is_empty(&self) -> bool {
        self.0.lock().is_empty()
    }
}

impl ForwardStreams {
    /// Begins to filter the streams to a node whose routes are not known, if it is in another site.
    pub(in crate::cluster) fn start_filtering_forwards_to(&self, name: &NodeName, now: Instant) {
        if self.context.is_far(name) {
            self.context.peers.find_or_insert(name).set_forward_filter(UnroutedForwardFilter::Closed, now);
            self.sieves.0.lock().insert(name.clone(), ForwardRouteFilterState::Asking(None));
        }
    }

    /// Handles the answer to [`CustodyMessage::AskRoutes`].
    pub(in crate::cluster) fn handle_routes_reply(&self, from: &IncarnationId, routes: Option<u64>) {
        self.sieves
            .0
            .lock()
            .entry(from.name.clone())
            .and_modify(|it| *it = ForwardRouteFilterState::Told(from.clone(), routes));
    }

    /// Updates the filters of streams to other sites: asks for the destination's routes, lets matching forwards through
    /// once the routes are here, and removes a filter when the backlog is sent. Called periodically.
    pub fn update_forward_filters(
        &self,
        has_routes_of: impl Fn(&IncarnationId, u64) -> bool,
        is_unknown: impl Fn(&NodeName) -> bool,
        now: Instant,
    ) {
        let sieves = self.sieves.0.lock().clone();
        for (name, state) in sieves {
            let set = |state: Option<ForwardRouteFilterState>| match state {
                Some(state) => drop(self.sieves.0.lock().insert(name.clone(), state)),
                None => drop(self.sieves.0.lock().remove(&name)),
            };
            let Some(peer) = self.context.peers.find(&name) else {
                set(None);
                continue;
            };
            let Some(to) = peer.destination() else { continue };
            let sieve = match state {
                _ if !peer.is_far() => UnroutedForwardFilter::Off,
                ForwardRouteFilterState::Told(by, None) if by == to => UnroutedForwardFilter::Off,
                ForwardRouteFilterState::Told(by, Some(routes)) if by == to => {
                    if !has_routes_of(&to, routes) {
                        continue;
                    }
                    let is_over = !is_unknown(&name) && self.backlog(&peer, now).messages == 0;
                    let index = self.context.peers.index_of(&to).filter(|_| !is_over);
                    index.map_or(UnroutedForwardFilter::Off, |index| {
                        let host = self.context.host.clone();
                        UnroutedForwardFilter::Open(to, Arc::new(move |topic| host.is_routed(topic, index)))
                    })
                }
                ForwardRouteFilterState::Asking(Some(at))
                    if now < at + ROUTE_REQUEST_RETRY_AFTER + 2 * self.context.round_trip_to(&to) =>
                {
                    continue;
                }
                ForwardRouteFilterState::Asking(_) | ForwardRouteFilterState::Told(..) => {
                    set(Some(ForwardRouteFilterState::Asking(Some(now))));
                    self.context.tell(&to, &CustodyMessage::AskRoutes);
                    UnroutedForwardFilter::Closed
                }
            };
            event::reached("sieve", sieve.name());
            if let UnroutedForwardFilter::Off = sieve {
                set(None);
            }
            peer.set_forward_filter(sieve, now);
        }
    }
}
