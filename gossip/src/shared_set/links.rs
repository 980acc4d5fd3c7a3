//! Links between members that consist of datagrams. A link is up when a greeting has arrived. The [`Node`] repairs whatever is
//! lost on it, so only greetings are repeated here. This module has no socket and no clock.

use std::collections::{BTreeMap, VecDeque};
use std::net::SocketAddr;
use std::time::{Duration, Instant};

use serde::{Deserialize, Serialize};

use crate::chitchat::{self, Liveness};
use crate::{Hello, IncarnationId, Message, Node, Observation, Status};

/// The key that a member publishes in the membership when it leaves.
pub(super) const LEFT_KEY: &str = "left";
/// The time between two greetings to a member without a link, and between two pings on a link.
const GREETING_AND_PING_INTERVAL: Duration = Duration::from_millis(500);

/// A datagram between two members.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct Frame {
    from: IncarnationId,
    body: FrameBody,
}

#[derive(Debug, Serialize, Deserialize)]
enum FrameBody {
    /// Begins a link, or begins it anew.
    Hello {
        hello: Hello,
        is_answer: bool,
    },
    /// The time at which it was sent, in microseconds since the sender's start.
    Ping(u64),
    Pong(u64),
    Message(Message),
}

/// The links to all live members. `handle_*` takes input, `poll_*` gives output.
pub(super) struct DatagramLinks {
    members: BTreeMap<IncarnationId, LiveMember>,
    outbox: VecDeque<(SocketAddr, FrameBody)>,
    began: Instant,
    next_round: Instant,
}

struct LiveMember {
    address: SocketAddr,
    is_linked: bool,
}

impl DatagramLinks {
    pub fn new(now: Instant) -> DatagramLinks {
        DatagramLinks { members: BTreeMap::new(), outbox: VecDeque::new(), began: now, next_round: now }
    }

    /// Handles news of the membership.
    pub fn handle_observation(&mut self, node: &mut Node, seen: chitchat::Observation, now: Instant) {
        let alive = seen.liveness == Liveness::Alive;
        let status = if seen.keys.contains_key(LEFT_KEY) { Status::Left } else { Status::Running };
        if alive && status == Status::Running {
            let address = seen.cluster_addr;
            self.members
                .entry(seen.replica.clone())
                .or_insert(LiveMember { address, is_linked: false })
                .address = address;
            self.next_round = now;
        } else if self.members.remove(&seen.replica).is_some() {
            node.handle_link_down(&seen.replica, now);
        }
        if seen.liveness != Liveness::Forgotten {
            node.handle_observation(
                Observation { replica: seen.replica, alive, status, heads: Vec::new() },
                now,
            );
        }
    }

    /// Handles a frame. One from a sender that the membership does not know as alive is dropped, and will be repeated.
    pub fn handle_frame(&mut self, node: &mut Node, Frame { from, body }: Frame, now: Instant) {
        let Some(member) = self.members.get_mut(&from) else { return };
        match body {
            FrameBody::Hello { hello, is_answer } => {
                member.is_linked = node.handle_link_up(from.clone(), hello, now);
                if !member.is_linked {
                    tracing::warn!(member = %from, "a member is refused: the set has too many: remove some");
                } else if !is_answer {
                    self.outbox.push_back((
                        member.address,
                        FrameBody::Hello { hello: node.hello(now), is_answer: true },
                    ));
                }
            }
            _ if !member.is_linked => {}
            FrameBody::Ping(sent) => self.outbox.push_back((member.address, FrameBody::Pong(sent))),
            FrameBody::Pong(sent) => {
                node.handle_pong(&from, (now - self.began).saturating_sub(Duration::from_micros(sent)), now)
            }
            FrameBody::Message(message) => {
                if let Err(error) = node.handle_message(&from, message, now) {
                    tracing::warn!(member = %from, %error, "a member has broken the protocol: check its version");
                    node.handle_link_down(&from, now);
                    member.is_linked = false;
                }
            }
        }
    }

    /// Greets the members without a link, and pings the others, if that is due.
    pub fn handle_tick(&mut self, node: &Node, now: Instant) {
        if now < self.next_round {
            return;
        }
        self.next_round = now + GREETING_AND_PING_INTERVAL;
        for member in self.members.values() {
            let body = match member.is_linked {
                true => FrameBody::Ping((now - self.began).as_micros() as u64),
                false => FrameBody::Hello { hello: node.hello(now), is_answer: false },
            };
            self.outbox.push_back((member.address, body));
        }
    }

    /// Returns when to call [`DatagramLinks::handle_tick`].
    pub fn poll_timeout(&self) -> Instant {
        self.next_round
    }

    /// Returns the next frame to send, with its destination.
    pub fn poll_transmit(&mut self, node: &mut Node) -> Option<(SocketAddr, Frame)> {
        let (to, body) = self.outbox.pop_front().or_else(|| {
            std::iter::from_fn(|| node.poll_transmit())
                .find_map(|(to, message)| Some((self.members.get(&to)?.address, FrameBody::Message(message))))
        })?;
        Some((to, Frame { from: node.me().clone(), body }))
    }
}
