//! The settings of a [`Node`](crate::Node), and what each of them costs.

use std::time::Duration;

use crate::lane::LaneLimits;

/// Times and limits. The defaults fit clusters of 3 to 50 nodes in one data centre and work up to 500.
#[derive(Clone, Debug)]
pub struct Config {
    /// Limits of every lane's copy.
    pub lane: LaneLimits,
    /// Size of one delta, in bytes. Longer intervals are sent in pieces. If it is too small, each piece costs a round
    /// trip; if it is too large, other messages on the link wait longer. An element that is larger travels alone.
    pub max_delta_bytes: usize,
    /// How long changes are collected while a delta is on its way to a peer. A longer time saves messages in bursts,
    /// and delays the changes that follow the first.
    pub coalesce: Duration,
    /// Most deltas of one lane that may be on their way to one peer. If the peer acknowledges none of them, changes are
    /// collected without a time limit, which costs no memory.
    pub max_in_flight: u32,
    /// Time between two periodic messages to a linked peer, which say what was applied and which peers answer. It
    /// limits how late a lost message is noticed and, together with [`evidence_window`](Config::evidence_window), how
    /// long a crashed node stays suspect. A quiet link gets such a message only after a change, and less often on a slow
    /// network.
    pub digest_interval: Duration,
    /// One in so many periodic messages names all lanes, not only the changed ones. Quiet links compare
    /// [summaries](crate::Node::summary) instead.
    pub full_digest_every: u64,
    /// How long the peers of an owner wait for its push before they request a change.
    pub push_grace: Duration,
    /// How long a delta waits for the missing one before it, until that is requested.
    pub gap_wait: Duration,
    /// How long a request may stay unanswered before it is repeated, to another node if possible. A value below the
    /// round trip time asks twice. On a quiet link the time grows with the repetitions.
    pub pull_timeout: Duration,
    /// Most unanswered requests to one peer. More load the peer; fewer make a joining node slow.
    pub max_pulls_per_peer: usize,
    /// How long the answer to a ping proves that a peer can be reached. On a quiet link it counts until
    /// [`Node::handle_silence`](crate::Node::handle_silence).
    pub evidence_window: Duration,
    /// How long a change waits for the acknowledgement of a peer that answers pings. RumorMQ's setting for it is
    /// `suback_timeout`.
    pub settle_timeout: Duration,
    /// How long a change waits for the acknowledgement of a peer that does not answer pings.
    pub settle_timeout_silent: Duration,
    /// How long a node may be dead before it is dropped. When it returns later, it must begin a new lane.
    pub forget_after: Duration,
    /// How long a cleared key of a stamped set is remembered, so that no older value comes back. It must exceed
    /// [`forget_after`](Config::forget_after), because a node that returns within that time brings everything it had. A
    /// longer time costs memory for every cleared key.
    pub tombstone_ttl: Duration,
    /// How long a [retired](crate::Node::retire) key is remembered after every known incarnation has acknowledged it,
    /// but no longer than `tombstone_ttl` in all.
    pub retired_ttl: Duration,
    /// Most tombstones in a lane of this node. Above it the oldest are removed early and counted.
    pub max_tombstones: usize,
    /// How long this node keeps its own entry after another incarnation's entry has beaten it. By then the winner
    /// should have reached every node that learns of the removal.
    pub prune_after: Duration,
    /// Survivors take over the entries of a dropped incarnation in an order given by hash. The first one may not do it,
    /// because it may never have had the entry. Each further one waits this much longer than the one before.
    pub adoption_patience: Duration,
    /// Up to this number of live nodes every node links to every other. Above it a node links to those in its row and
    /// column of a [grid](crate::mesh). A higher number costs each node links, pings and digests; a lower one makes
    /// more pairs of nodes depend on a node in between.
    pub full_mesh_up_to: usize,
    /// How long a link that neither end needs is kept, in case it is needed again.
    pub spare_link_after: Duration,
    /// Most incarnations known at a time. Further ones are refused and counted.
    pub max_members: usize,
    /// Most dropped incarnations that are remembered, so that no third node brings them back. The oldest are forgotten
    /// first.
    pub max_departed: usize,
    /// Memory for deltas that wait for the one before them, in bytes. Above it they are dropped, and requested again
    /// later.
    pub max_waiting_bytes: usize,
}

impl Config {
    /// Returns whether `tombstone_ttl` exceeds `forget_after`. A node that returns before it is forgotten brings
    /// everything it had, so keys that were cleared meanwhile must be remembered for longer.
    pub fn outlives_absence(&self) -> bool {
        self.tombstone_ttl > self.forget_after
    }
}

impl Default for Config {
    fn default() -> Config {
        Config {
            lane: LaneLimits::default(),
            max_delta_bytes: 256 * 1024,
            coalesce: Duration::from_millis(5),
            max_in_flight: 8,
            digest_interval: Duration::from_millis(500),
            full_digest_every: 8,
            push_grace: Duration::from_millis(100),
            gap_wait: Duration::from_millis(20),
            pull_timeout: Duration::from_secs(1),
            max_pulls_per_peer: 8,
            evidence_window: Duration::from_secs(1),
            settle_timeout: Duration::from_secs(5),
            settle_timeout_silent: Duration::from_millis(500),
            forget_after: Duration::from_secs(3600),
            tombstone_ttl: Duration::from_secs(24 * 3600),
            retired_ttl: Duration::from_secs(5),
            max_tombstones: 1_000_000,
            prune_after: Duration::from_secs(1),
            adoption_patience: Duration::from_secs(2),
            full_mesh_up_to: 64,
            spare_link_after: Duration::from_secs(10),
            max_members: 500,
            max_departed: 4096,
            max_waiting_bytes: 16 * 1024 * 1024,
        }
    }
}
