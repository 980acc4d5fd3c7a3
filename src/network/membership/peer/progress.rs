//! Says whether the forwards to a peer advance, and whether they keep up.

use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use strum::IntoStaticStr;

use super::Peer;
use crate::link_state::FAST;

/// A stream advances while acknowledgements come within this time.
const STREAM_PROGRESS_ACK_TIMEOUT: Duration = Duration::from_secs(30);
/// A slow peer lags if a forward has waited for it for this time. Its round trip is no excuse: that grows with the queue of
/// other nodes' messages, and publishers with few messages in flight would follow it.
const SLOW_PEER_LAGS_AFTER: Duration = Duration::from_millis(100);

/// The reason why forwards to a live peer do not advance.
#[derive(Clone, Copy, Debug, PartialEq, Eq, IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
pub enum ForwardStallReason {
    /// The first link of the path is busy with one long message.
    LongMessage,
    /// The first link of the path was replaced during the wait, and the new link gets no answers either.
    Blocked,
    /// Any other reason.
    Unconfirmed,
}

impl ForwardStallReason {
    /// Returns the name in the HTTP API.
    pub fn label(self) -> &'static str {
        self.into()
    }
}

impl Peer {
    /// Returns whether the peer is reached over a link or a path with the round trip of a LAN.
    pub fn is_on_lan(&self) -> bool {
        if self.destination_and_first_relay().is_some() {
            return !self.is_far() && !self.delay().may_have_low_bandwidth();
        }
        let Some(link) = self.link() else { return false };
        // Probes forget a LAN sooner than the link's shortest round trip does. But a node that happens to probe only a slow
        // member takes all its network for slow, so the link's recent answers count, too.
        let probed = link.pings.lock().network.shortest();
        let gauge = self.gauge.lock();
        gauge.round_trip() <= FAST
            && (probed <= FAST || gauge.recent_round_trip().is_some_and(|it| it <= FAST))
    }

    /// Returns whether forwards wait for the peer because its network is slow. A peer on a LAN does not lag: its processor is the
    /// limit then, and storing its messages would only add work.
    pub fn lags(&self, now: Instant) -> bool {
        let waited = self.state.lock().stream.backlog(now).oldest;
        waited >= SLOW_PEER_LAGS_AFTER && self.is_reachable() && !self.is_far() && !self.is_on_lan()
    }

    /// Returns whether publishers wait for the peer's acknowledgements at present, if it can be reached.
    #[inline]
    pub fn holds_publishers(&self) -> bool {
        self.is_awaited() && !self.is_bypassed.load(Ordering::Relaxed)
    }

    /// Returns why forwards to the peer have got no acknowledgement for `patience` and some round trips, if that is so.
    pub fn forward_stall_reason(&self, patience: Duration, now: Instant) -> Option<ForwardStallReason> {
        let state = self.state.lock();
        let link = state.first_link()?;
        let (patience, waiting) =
            (patience + 8 * state.stream.delay().total(), state.stream.waiting_since()?);

        if now < waiting.max(state.acknowledged) + patience {
            return None;
        }
        let (works, is_new) = (
            now < link.answered() + patience && !link.is_silent(),
            link.started > waiting.max(state.acknowledged),
        );
        Some(match () {
            // A new link counts as blocked only after some time without an answer: it may just have ended an outage.
            () if is_new && (link.answered()..now).contains(&(link.started + patience / 4)) => {
                ForwardStallReason::Blocked
            }
            () if works && link.has_long_frame.load(Ordering::Relaxed) => ForwardStallReason::LongMessage,
            () => ForwardStallReason::Unconfirmed,
        })
    }

    /// Returns the names of the blocks of message bodies in the stream to the peer, the oldest first. The list is empty
    /// unless a backlog is being sent, with progress, over a link that may have little bandwidth.
    pub fn blocks_in_slow_transfer(&self, now: Instant) -> Vec<u64> {
        let mut state = self.state.lock();
        let link = state.link.as_ref();
        let advances =
            link.is_some_and(|link| now < state.acknowledged.max(link.started) + STREAM_PROGRESS_ACK_TIMEOUT);
        if !advances
            || !state.stream.delay().may_have_low_bandwidth()
            || state.stream.unsent() == 0
            || state.stream.pause.is_some()
        {
            return Vec::new();
        }
        state.stream.stored().runs().flat_map(|run| run.blocks()).map(|it| it.name()).collect()
    }
}
