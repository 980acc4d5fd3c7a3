//! Quiet links. Like TCP, they keep the order and lose nothing: loss and partitions stall them, until they break.

use std::collections::VecDeque;
use std::time::Duration;

use super::{Happening, World};

const RETRANSMISSION: Duration = Duration::from_millis(100);
/// The time for which summaries may differ before they cause a repair.
const GRACE: Duration = Duration::from_secs(1);

/// One direction of a link: the sender, the receiver and the connection.
pub(super) type StreamId = (usize, usize, u64);
/// The messages on their way, each with its earliest arrival.
pub(super) type Stream = VecDeque<(Duration, Happening)>;

impl World {
    pub(super) fn is_quiet(&self, one: usize, other: usize) -> bool {
        one.max(other) < self.profile.quiet_hosts
    }

    pub(super) fn write_stream(&mut self, id: StreamId, message: Happening) {
        let (least, most) = self.profile.latency_micros;
        let mut delay = self.random.micros(least..most);
        while self.random.chance(self.profile.loss) {
            delay += RETRANSMISSION;
        }
        if !self.streams.contains_key(&id) {
            self.at(delay, Happening::Flow(id));
        }
        self.streams.entry(id).or_default().push_back((self.now + delay, message));
    }

    /// Delivers the first message of a stream, unless the network is cut.
    pub(super) fn flow(&mut self, id @ (from, to, connection): StreamId) {
        let mut stream = self.streams.remove(&id).expect("a stream has one event");
        if self.blocked[from][to] > 0 {
            let open = self.hosts[from].process.as_ref().and_then(|it| it.connections.get(&to));
            if open.is_some_and(|it| it.id == connection) {
                self.streams.insert(id, stream);
                self.at(RETRANSMISSION, Happening::Flow(id));
            }
            return;
        }
        let (_, message) = stream.pop_front().expect("empty streams are removed");
        if let Some((next, _)) = stream.front() {
            self.at(next.saturating_sub(self.now), Happening::Flow(id));
            self.streams.insert(id, stream);
        }
        self.happen(message);
    }

    pub(super) fn report_silence(&mut self, host: usize, peer: usize) -> Option<()> {
        let now = self.instant();
        let process = self.hosts[host].process.as_mut()?;
        process.node.handle_silence(&process.connections.get(&peer)?.peer, now);
        self.drain(host);
        Some(())
    }

    /// Compares a host's summary with that of one neighbour, as the answer to a probe does.
    pub(super) fn compare_summaries(&mut self, host: usize) -> Option<()> {
        let now = self.instant();
        let peers = self.hosts[host].process.as_ref()?.connections.keys().copied();
        let answers = |peer: &usize| self.is_quiet(host, *peer) && self.blocked[*peer][host] == 0;
        let successor = peers.filter(answers).min_by_key(|peer| peer.wrapping_sub(host))?;
        let theirs = self.hosts[successor].process.as_ref()?.node.summary();
        let process = self.hosts[host].process.as_mut()?;
        let connection = process.connections.get_mut(&successor)?;
        if connection.trickle.handle_difference(theirs ^ process.node.summary(), GRACE, now) {
            process.node.compare_with(&connection.peer, now);
            self.drain(host);
        }
        Some(())
    }
}
