//! Peers that are reached through other nodes, in this site or in another.
//!
//! Frames for such a peer wait in a queue of their own, from which the writer of the first link takes them. Any hop may
//! drop them. So before a forward is sent on a route, the peer is asked for its position in the stream, and again
//! whenever no acknowledgements arrive. The question travels behind the forwards. Its answer therefore tells which of
//! them were lost, and nothing is sent again into a queue that is only long.

use std::ops::RangeInclusive;
use std::sync::Arc;
use std::time::{Duration, Instant};

use rumormq_gossip::{IncarnationId, NodeName};
use rumormq_stream::{PathDelay, confirm_all};
use rumormq_wire::forward::append_small_frame;
use rumormq_wire::frame::LinkFrame;
use rumormq_wire::kind;
use rumormq_wire::relay::{RoutedHead, StreamPositionReply, StreamPositionRequest};

use super::link::Link;
use super::{Peer, PeerState};
use crate::link_state::PathStatus;
use crate::sites::SiteStreamPacer;

/// The peer is asked again for its position if nothing comes back for this time, besides the measured delays. The time
/// doubles with each further question, [`POSITION_TIMEOUT_DOUBLINGS_MAX`] times.
const POSITION_QUERY_TIMEOUT: Duration = Duration::from_millis(500);
/// How long to wait, besides two round trips, for the peer's first answer on a new path before asking again. The relays
/// may not all know the path yet.
const FIRST_POSITION_QUERY_TIMEOUT: Duration = Duration::from_millis(300);
const POSITION_TIMEOUT_DOUBLINGS_MAX: u32 = 3;

/// A path to a peer through other nodes.
#[derive(Debug)]
pub struct RelayPath {
    /// The first link or WAN link of the path.
    pub via: Arc<Link>,
    /// The incarnations at both ends.
    pub head: Arc<RoutedHead>,
    /// Identifies the path. It changes when any link or WAN link of the path is replaced.
    pub path: u64,
    /// The nodes in between, as far as they are known.
    pub through: Arc<[NodeName]>,
    /// Whether all links of the path answer pings.
    pub is_sound: bool,
    /// For a peer in another site: keeps the streams to the nodes of that site in step.
    pub convoy: Option<Arc<SiteStreamPacer>>,
}

/// A relayed path that is in use, with its waiting frames.
#[derive(Debug)]
pub(super) struct ActiveRelayPath {
    pub route: RelayPath,
    /// Frames that wait for the writer of the first link.
    pub queue: Vec<u8>,
    /// QoS 0 messages that wait for the writer of the first link.
    pub at_most_once: Vec<u8>,
    /// How long the peer took to first tell its stream position on this path. QoS 1 and 2 messages wait until it has.
    pub answered_in: Option<Duration>,
    pub is_in_convoy: bool,
    /// When the peer was last asked for its stream position, and how often it has not answered.
    asked: Option<(Instant, u32)>,
    /// The numbers of the requests for the peer's stream position that were sent on this path.
    tokens: RangeInclusive<u64>,
}

impl Peer {
    /// Sets the relayed path to the peer, and whether the peer counts as alive. With `None`, the direct link is used if
    /// there is one. Returns whether the relays have changed.
    pub(crate) fn update_relay_path(
        self: &Arc<Peer>,
        route: Option<RelayPath>,
        delay: PathDelay,
        is_alive: bool,
        now: Instant,
    ) -> bool {
        let (mut state, mut done) = (self.state.lock(), Vec::new());
        let is_retimed =
            delay.total() < state.stream.delay().total() && state.next_position_query().is_some();
        state.stream.set_delay(delay, self.is_far());
        let way = |route: &RelayPath| (route.via.id, route.head.clone(), route.path);
        let is_changed = state.routed.as_ref().map(|routed| way(&routed.route)) != route.as_ref().map(way);
        let is_moved =
            state.routed.as_ref().map(|it| &it.route.through) != route.as_ref().map(|it| &it.through);
        let carrier = route.as_ref().filter(|_| is_changed).map(|route| route.via.clone());
        match (route, &mut state.routed) {
            (None, None) => return false,
            (None, Some(_)) => state.leave_relay_path(now),
            (Some(route), Some(routed)) if !is_changed => routed.route = route,
            (Some(route), _) => state.begin_relay_path(route, now),
        }
        state.alive = is_alive;
        self.activity.note_if(|| is_changed || is_retimed);
        self.update_reachable_incarnation(&state);
        if !state.is_reachable() {
            state.stream.confirm_overdue_receipts(now, Duration::ZERO, &mut done);
        }
        self.fill(&mut state, now);
        drop(state);
        confirm_all(done, now);
        if let Some(via) = carrier {
            via.carried.insert(self);
            via.wake.notify_one();
        }
        is_moved
    }

    /// Stops using the relayed path at once, because it cannot work any more.
    pub fn end_relay_path(&self) {
        let mut state = self.state.lock();
        if state.routed.is_some() {
            state.leave_relay_path(rumormq_machine::clock::now());
            self.update_reachable_incarnation(&state);
        }
    }

    /// If the peer has a relayed path, returns the incarnation at its end and the node at the end of its first link.
    pub fn destination_and_first_relay(&self) -> Option<(IncarnationId, IncarnationId)> {
        let state = self.state.lock();
        state
            .routed
            .as_ref()
            .map(|ActiveRelayPath { route, .. }| (route.head.to.clone(), route.via.incarnation_id.clone()))
    }

    /// Returns the ids of the first link and of the path to the peer. Callers compare them to notice a change of path.
    pub fn way(&self) -> Option<(u64, u64)> {
        let state = self.state.lock();
        let routed = state.routed.as_ref().map(|ActiveRelayPath { route, .. }| (route.via.id, route.path));
        routed.or(state.link.as_ref().map(|link| (link.id, 0)))
    }

    /// Returns the first link or WAN link of the path to this incarnation of the peer.
    pub(crate) fn first_link_to(&self, incarnation_id: &IncarnationId) -> Option<Arc<Link>> {
        let state = self.state.lock();
        state.first_link().filter(|_| state.destination() == Some(incarnation_id)).cloned()
    }

    /// Returns the round trip of the path to the peer, with its further delays.
    pub fn delay(&self) -> PathDelay {
        self.state.lock().stream.delay()
    }

    /// Returns the relays and the round trip of the path to this incarnation of the peer, if the path works.
    pub fn path_to(&self, incarnation_id: &IncarnationId) -> Option<PathStatus> {
        let state = self.state.lock();
        state.destination().filter(|destination| *destination == incarnation_id)?;
        let Some(routed) = &state.routed else {
            let gauge = self.gauge.lock();
            return (!gauge.is_silent())
                .then(|| PathStatus { through: Vec::new(), round_trip: gauge.round_trip() });
        };
        // A path whose links all work may still get no answers, if the peer knows no path back.
        let is_unanswered = routed.answered_in.is_none() && routed.asked.is_some_and(|(_, times)| times > 1);
        // Fast links publish a round trip of zero. In that case, assume that each hop takes as long as the first.
        let like_first = routed.route.via.round_trip() * (routed.route.through.len() as u32 + 1);
        let round_trip =
            Some(state.stream.delay().round_trip).filter(|it| !it.is_zero()).unwrap_or(like_first);
        (routed.route.is_sound && !is_unanswered)
            .then(|| PathStatus { through: routed.route.through.to_vec(), round_trip })
    }

    /// Handles the peer's answer, on a relayed path, about how much of the stream it has. Sending resumes from there.
    pub fn handle_stream_position(&self, from: &IncarnationId, position: StreamPositionReply, now: Instant) {
        let (mut state, mut done) = (self.state.lock(), Vec::new());
        let Some(routed) = &mut state.routed else { return };
        let is_newest = *routed.tokens.end() == position.token;
        let is_first = routed.answered_in.is_none() && routed.tokens.contains(&position.token);
        let Some((asked, _)) =
            routed.asked.filter(|_| routed.route.head.to == *from && (is_newest || is_first))
        else {
            return;
        };
        routed.answered_in.get_or_insert(now.saturating_duration_since(asked));
        state.progress = now;
        state.stream.handle_link_up(position.received, now, &mut done);
        state.share_reports.handle_link_up(from);
        state.letters.rewind();
        self.fill(&mut state, now);
        drop(state);
        confirm_all(done, now);
    }

    /// Takes the waiting frames for the writer of `link`. Returns `false` if the peer is not reached on this link any
    /// more.
    pub(super) fn take_relay_path_frames(
        &self,
        link: u64,
        out: &mut Vec<(Arc<RoutedHead>, Vec<u8>)>,
        now: Instant,
    ) -> bool {
        let mut state = self.state.lock();
        if state.routed.as_ref().is_none_or(|routed| routed.route.via.id != link) {
            return false;
        }
        self.fill(&mut state, now);
        if let Some(ActiveRelayPath { route, queue, at_most_once, .. }) = &mut state.routed {
            let waiting = [queue, at_most_once].into_iter().filter(|frames| !frames.is_empty());
            out.extend(waiting.map(|frames| (route.head.clone(), std::mem::take(frames))));
            self.progress.notify();
        }
        true
    }
}

impl PeerState {
    /// Returns the first link or WAN link of the path to the peer.
    pub(super) fn first_link(&self) -> Option<&Arc<Link>> {
        self.routed.as_ref().map(|routed| &routed.route.via).or(self.link.as_ref())
    }

    fn begin_relay_path(&mut self, route: RelayPath, now: Instant) {
        let mut queue = Vec::new();
        if let Some(former) = self.routed.take().filter(|former| former.route.head.to == route.head.to) {
            copy_handover_and_goodbye_frames(&former.queue, &mut queue);
        }
        let (at_most_once, tokens) = (Vec::new(), self.last_token + 1..=self.last_token + 1);
        self.routed = Some(ActiveRelayPath {
            route,
            queue,
            at_most_once,
            answered_in: None,
            is_in_convoy: false,
            asked: None,
            tokens,
        });
        self.letters.rewind();
        self.progress = now;
    }

    /// Switches from the relayed path to the direct link, if there is one. Everything unacknowledged is sent again.
    pub(super) fn leave_relay_path(&mut self, now: Instant) {
        if let Some(routed) = self.routed.take()
            && self.link.as_ref().is_some_and(|link| link.incarnation_id == routed.route.head.to)
        {
            copy_handover_and_goodbye_frames(&routed.queue, &mut self.queue);
            self.wake_link();
        }
        self.stream.rewind();
        self.share_reports.rewind();
        self.letters.rewind();
        self.progress = now;
    }

    /// Asks the peer for its stream position, if that has not been done on this path. A peer in another site is asked
    /// only once there is anything to send, which for most pairs of nodes is never.
    pub(super) fn query_position_if_needed(&mut self, now: Instant) {
        if let Some(ActiveRelayPath { asked: None, route, .. }) = &self.routed
            && (route.convoy.is_none() || self.stream.last() > 0 || !self.share_reports.is_empty())
        {
            self.query_stream_position(0, now);
        }
    }

    pub(super) fn query_position_if_silent(&mut self, now: Instant) {
        if let Some((_, times)) = self.next_position_query().filter(|(due, _)| now >= *due) {
            self.query_stream_position((times + 1).min(POSITION_TIMEOUT_DOUBLINGS_MAX), now);
        }
    }

    /// Returns when the peer is asked again for its position, and how often it was asked in vain.
    pub(super) fn next_position_query(&self) -> Option<(Instant, u32)> {
        let Some(ActiveRelayPath { asked: Some((at, times)), answered_in, .. }) = &self.routed else {
            return None;
        };
        let (at, times) = (*at, if self.progress > *at { 0 } else { *times });
        let patience = match answered_in {
            None => FIRST_POSITION_QUERY_TIMEOUT + 2 * self.stream.delay().total(),
            Some(_) => self.patience(),
        };
        let since = if answered_in.is_some() { self.awaiting_ack_since() } else { Some(at) };
        Some((since?.max(at) + patience * (1 << times), times))
    }

    /// Returns the time after which a missing acknowledgement suggests that a hop has dropped frames.
    pub(super) fn patience(&self) -> Duration {
        let delay = self.stream.delay();
        // The cap matters on a fast path, where a late answer came from a fault and says nothing about the next one.
        POSITION_QUERY_TIMEOUT
            + 4 * delay.total()
            + (4 * self.stream.slowest_recent_ack()).min(64 * delay.round_trip)
    }

    fn query_stream_position(&mut self, times: u32, now: Instant) {
        let Some(routed) = &mut self.routed else { return };
        self.last_token += 1;
        (routed.asked, routed.tokens) = (Some((now, times)), *routed.tokens.start()..=self.last_token);
        append_small_frame(
            &mut routed.queue,
            kind::ASK_POSITION,
            &StreamPositionRequest { token: self.last_token },
        );
        routed.route.via.wake.notify_one();
    }

    /// Returns the time since which something was sent and nothing was acknowledged.
    fn awaiting_ack_since(&self) -> Option<Instant> {
        let told = self.share_reports.awaits_confirmation().then_some(self.told_at);
        let since =
            [self.stream.waiting_since(), told, self.letters.waiting_since()].into_iter().flatten().min()?;
        Some(since.max(self.progress))
    }
}

/// Copies the handover and goodbye frames from the queue of a former path to `to`, because nothing else repeats them.
fn copy_handover_and_goodbye_frames(mut queue: &[u8], to: &mut Vec<u8>) {
    while let Ok(Some((frame, length))) = LinkFrame::parse(queue) {
        let (frames, rest) = queue.split_at(length);
        if matches!(frame.kind, kind::HANDOVER | kind::GOODBYE) {
            to.extend_from_slice(frames);
        }
        queue = rest;
    }
}

#[cfg(test)]
mod tests {
    use rumormq_wire::frame;

    use super::*;

    #[test]
    fn frames_that_no_stream_repeats_move_to_the_next_way() {
        let queue = |kinds: &[u8]| {
            let mut queue = Vec::new();
            for kind in kinds {
                frame::append(&mut queue, *kind, false, |out| out.extend_from_slice(b"body"))
                    .expect("it fits");
            }
            queue
        };
        let mut next = queue(&[kind::PING]);
        copy_handover_and_goodbye_frames(
            &queue(&[kind::FORWARD, kind::HANDOVER, kind::SHARE_REPORT, kind::HANDOVER]),
            &mut next,
        );
        assert_eq!(next, queue(&[kind::PING, kind::HANDOVER, kind::HANDOVER]));
    }
}
