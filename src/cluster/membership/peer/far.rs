//! Peers in other sites. Their way is like one through a relay, but the topology says where it begins and whether it works.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use super::link::Link;
use super::{Peer, PeerState};
use crate::cluster::host::confirm_all;
use crate::cluster::sites::Convoy;
use crate::cluster::wire::relay::RoutedHead;

/// The peer is asked again for its position if nothing comes back for this time and eight round trips. The time doubles with
/// each further question, up to `1 << RETRIES_MAX` times this.
const WAIT_MAX: Duration = Duration::from_secs(5);
const RETRIES_MAX: u32 = 3;
/// Like `WAIT_MAX`, with two round trips, for the first question on a way. Its hops may not all know the way yet.
const FIRST_WAIT_MAX: Duration = Duration::from_millis(300);
/// A stream with more forwards to send has a backlog, and keeps in step with the others to its site.
const BACKLOG_FROM: u64 = 16;

/// The way to a peer in another site, beyond its first hop.
#[derive(Debug)]
pub struct FarWay {
    pub(super) head: RoutedHead,
    path: u64,
    round_trip: Duration,
    convoy: Arc<Convoy>,
    is_in_convoy: bool,
    /// When the peer was last asked for its position, and how often in vain.
    asked: Option<(Instant, u32)>,
}

impl FarWay {
    /// Creates a way. `path` changes with any line on it.
    pub fn new(head: RoutedHead, path: u64, round_trip: Duration, convoy: Arc<Convoy>) -> FarWay {
        FarWay { head, path, round_trip, convoy, is_in_convoy: false, asked: None }
    }
}

impl Peer {
    /// Returns whether the peer is in another site.
    #[inline]
    pub fn is_far(&self) -> bool {
        self.is_far.load(Ordering::Relaxed)
    }

    /// Returns whether the peer is known to be in this site.
    pub fn is_near(&self) -> bool {
        self.is_near.load(Ordering::Relaxed)
    }

    /// Returns whether publishers wait for the peer's acknowledgements while it can be reached.
    #[inline]
    pub fn is_awaited(&self) -> bool {
        !self.is_far() || self.is_awaited_afar
    }

    /// Notes whether the peer is in another site.
    pub(in crate::cluster::membership) fn set_far(&self, is_far: bool) {
        self.is_near.store(!is_far, Ordering::Relaxed);
        if self.is_far.swap(is_far, Ordering::Relaxed) != is_far {
            let mut state = self.state.lock();
            state.end_relay();
            state.stream.set_line(None);
            self.note_reached(&state);
        }
    }

    /// Returns numbers that change with the way to the peer, if there is one.
    pub fn way(&self) -> Option<(u64, u64)> {
        let state = self.state.lock();
        let relayed =
            state.relay.as_ref().map(|relay| (relay.via.id, relay.far.as_ref().map_or(0, |way| way.path)));
        relayed.or(state.link.as_ref().map(|link| (link.id, 0)))
    }

    /// Returns the link on which frames for this incarnation of a peer in this site set out.
    pub fn first_link_to(&self, replica: &rumormq_gossip::ReplicaId) -> Option<Arc<Link>> {
        let state = self.state.lock();
        let link = state.relay.as_ref().map(|relay| &relay.via).or(state.link.as_ref());
        link.filter(|_| state.destination() == Some(replica)).cloned()
    }

    /// Sets the way to the peer: its first hop, the rest, and whether the peer counts as alive.
    pub fn review_far_way(self: &Arc<Peer>, way: Option<(Arc<Link>, FarWay, bool)>, now: Instant) {
        let (mut state, mut done, mut carrier) = (self.state.lock(), Vec::new(), None);
        match way {
            None => state.relay = None,
            Some((via, way, is_alive)) => {
                state.alive = is_alive;
                state.stream.set_line(Some(way.round_trip));
                let present = state
                    .relay
                    .as_mut()
                    .filter(|relay| relay.via.id == via.id)
                    .and_then(|it| it.far.as_mut());
                match present.filter(|present| (&present.head, present.path) == (&way.head, way.path)) {
                    Some(present) => present.round_trip = way.round_trip,
                    None => {
                        state.begin_far_way(&via, way, now);
                        carrier = Some(via);
                    }
                }
                state.ask_if_silent(now);
            }
        }
        self.note_reached(&state);
        if !state.is_reachable() {
            state.stream.confirm_receipts(now, Duration::ZERO, &mut done);
        }
        self.fill(&mut state, now);
        drop(state);
        confirm_all(done, now);
        if let Some(via) = carrier {
            via.carried.insert(self);
            via.wake.notify_one();
        }
    }
}

impl PeerState {
    fn ask_if_silent(&mut self, now: Instant) {
        let (waiting_since, progress) = (self.waiting_since(), self.progress);
        let Some(relay) = &mut self.relay else { return };
        let Some(FarWay { asked: Some((at, times)), round_trip, .. }) = &mut relay.far else { return };
        *times = if progress > *at { 0 } else { *times };
        let (since, patience) = match relay.established {
            true => (waiting_since.map(|since| since.max(*at)), WAIT_MAX + 8 * *round_trip),
            false => (Some(*at), FIRST_WAIT_MAX + 2 * *round_trip),
        };
        if since.is_some_and(|since| now >= since + patience * (1 << *times)) {
            (*at, *times) = (now, (*times + 1).min(RETRIES_MAX));
            self.last_token += 1;
            relay.ask(self.last_token);
        }
    }

    /// Asks a peer in another site for its position, once there is anything to send. Most pairs of nodes never have.
    pub(super) fn ask_if_needed(&mut self, now: Instant) {
        let Some(relay) = &mut self.relay else { return };
        if let Some(FarWay { asked: asked @ None, .. }) = &mut relay.far
            && (self.stream.last() > 0 || !self.share_reports.is_empty())
        {
            *asked = Some((now, 0));
            self.last_token += 1;
            relay.ask(self.last_token);
        }
    }

    /// Tells the convoy where the stream is. Returns the highest number of a publish that it may send now.
    pub(super) fn keep_in_step(&mut self, now: Instant) -> u64 {
        let Some(way) = self.relay.as_mut().and_then(|relay| relay.far.as_mut()) else { return u64::MAX };
        let (name, has_backlog) =
            (&way.head.to.name, self.stream.unsent() > if way.is_in_convoy { 0 } else { BACKLOG_FROM });
        if !has_backlog && std::mem::take(&mut way.is_in_convoy) {
            way.convoy.remove(name);
        }
        let Some(next) = self.stream.peek().filter(|_| has_backlog) else { return u64::MAX };
        way.is_in_convoy = true;
        way.convoy.note(name, next.0, now + WAIT_MAX + 4 * way.round_trip);
        way.convoy.horizon(name, next, now)
    }
}
