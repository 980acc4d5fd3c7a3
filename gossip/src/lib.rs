#![doc = include_str!("../README.md")]
//!
//! # Why nodes must converge
//!
//! One assumption is made about the network: a message that is repeated again and again between two nodes that can
//! reach each other arrives at last. It need not arrive once, in order, or within any time.
//!
//! 1. **Each lane has one writer.** An incarnation (one run of one node) writes only its own [`Lane`]. Each write, an
//!    add or a remove, takes the lane's next sequence number. The sequence number of an add is the *dot* of its
//!    element. So the live elements at number n depend only on the incarnation and n: two nodes that hold a lane at n
//!    hold the same elements.
//! 2. **A missing dot means something.** A copy at n has heard of all dots up to n and of no later one. A dot up to n
//!    that the copy does not hold was removed, so no record of the removal has to be kept. The numbers of all lanes
//!    together are a version vector: the causal context of everything that the copies hold.
//! 3. **Copies only move forward, and by whole steps.** A copy at `a` applies an [`Interval`] that begins at or before
//!    `a` and ends at `b > a`. Then it equals the owner's lane at `b`. What the copy holds between the two numbers does
//!    not matter, because the interval says exactly what is live there. A repeated or old interval makes no step and is
//!    ignored. An interval that begins too late waits. A large interval arrives in pieces and takes effect with the
//!    last one.
//! 4. **A node finds out that it is behind.** [`Digest`]s carry heads (`seq:count:hash`) over every link: periodically,
//!    or on a [quiet link](#quiet-links) after a change and while the two ends differ. A node that sees a higher number
//!    than its own asks the owner, or any node that has more, and repeats the request until it has caught up. So a lost
//!    message costs time, never state. It is enough that some path leads from node to node, through whichever nodes.
//! 5. **Faults show.** Each interval carries a hash of the state it leads to. If the result has another hash, the
//!    interval is not applied, an alarm is raised, and a snapshot repairs the copy.
//!
//! The set is the union of all lanes: an element is in the set while any incarnation has a live dot for it. So a remove
//! takes away what its own writer had added, and never what another incarnation adds at the same time (an
//! observed-remove set in which adds win). Merging takes the newer copy of each lane, which is commutative, associative
//! and idempotent. So [`ReplicatedSet`] is a CRDT: it implements the traits of [`crdts`], and holds what an Orswot
//! would.
//!
//! # Members that come and go
//!
//! Only the lanes of members count. All nodes agree on the members, too, because of what happens to an incarnation:
//!
//! 1. **Each start of a node is a new incarnation.** A lane has one state at each number only as long as its writer
//!    forgets no write. So a node that restarts begins a new lane under a higher [`Incarnation`]. The first interval of
//!    the new lane holds everything that the node has. Other nodes keep the previous lane until they have this
//!    interval, so nothing is missing in between.
//! 2. **Dead incarnations are kept**, and so are their elements in the application. Their lanes are still compared and
//!    repaired, from the node that has most of them. So survivors are equal even in what a dead incarnation had told
//!    only one of them. An incarnation that returns brings its current state.
//! 3. **An incarnation that leaves is dropped, and no other node brings it back.** Digests and gossip tell all nodes,
//!    and they remember it. They do not accept the lane again from a node that has not heard of the departure yet.
//! 4. **An incarnation that was dead for too long is forgotten** in the same way. Nodes need not agree on the moment,
//!    because the incarnation is dead. If it returns, a node that has forgotten it says so ([`Digest::forgotten`]). The
//!    incarnation then goes on with a new lane ([`Event::RestartLane`]), which replaces the old one also on nodes that
//!    had not forgotten it.
//!
//! # Probes
//!
//! The [membership](chitchat) decides which incarnations are alive, after SWIM. Each node probes one neighbour about
//! once a second, and less often on a slow network, so its load does not grow with the cluster. If an answer is
//! missing, the node repeats the probe, asks others to try, and spreads a suspicion, which the member can refute. A
//! node takes a member for dead only after its own probes have failed. The members' keys travel when they change.
//!
//! # Quiet links
//!
//! A link that keeps the order and loses nothing needs no periodic messages ([`Node::handle_quiet_link_up`]). Its ends say
//! once what they have, and then only what changes. The application reports a peer that stops answering
//! ([`Node::handle_silence`]). It also compares the [summary](Node::summary) with a neighbour's, for example in the answers
//! to probes, and calls [`Node::compare_with`] if a difference lasts. An idle node with only such links can sleep
//! ([`Node::poll_needed_timeout`]). One node may have links of both kinds.
//!
//! # Large clusters
//!
//! None of this needs a link between any two given nodes. Links decide how soon a change arrives, and how often. Few
//! nodes all link to each other. Many nodes form a grid ([`mesh`]) in which every node is at most two links from every
//! other. There an owner pushes its changes to its peers. Of the peers between the owner and another node, one passes
//! the changes on; it is chosen by hash. Acknowledgements return the same way. Digests go to one peer at a time, in
//! turn. While links change, it can happen that no peer or two peers consider themselves chosen. That amounts to a lost
//! or a repeated message.
//!
//! # Sparse networks
//!
//! Changes go from link to link, however many lie between two nodes. An application that routes its own frames further than
//! two links publishes its links in a set ([`Node::set_link_set`]), says which members it reaches
//! ([`Node::handle_paths`]), and carries their acknowledgements. Changes then wait for these members, too.
//!
//! # Sites
//!
//! Links and digests stay within a site. Between two sites there is one *WAN link* ([`Node::handle_line_up`]), which
//! loses nothing while it is up. Its ends say once what they have, and then only what changes. The node that gets a
//! change from a WAN link pushes it to all its peers. Which lanes a WAN link carries, and whether members of other
//! sites are alive, the application says.
//!
//! # Keys that several nodes write
//!
//! In a *stamped* set ([`SetKind::Stamped`]) a key is a register: its last write wins, whichever incarnation wrote it.
//! Each write goes to its writer's lane and spreads like any other, so all of the above holds. In addition:
//!
//! 1. **Equal lanes give equal reads.** Every entry has a [`Stamp`] above all stamps that its writer had seen (a hybrid
//!    logical clock: wall time, unless another node's clock is ahead). Of the entries of a key, in whichever lanes, the
//!    one with the highest stamp wins. Between equal stamps the writers decide. That is a maximum over the content of
//!    the lanes, and depends on nothing else.
//! 2. **Clearing is writing.** A tombstone is an entry without a value. It is kept for [`Config::tombstone_ttl`], and
//!    for as long as any lane still has an older entry of the key, even the lane of a dead incarnation. A node that was
//!    away for less than `tombstone_ttl` still finds the tombstone when it returns, and drops its own older value.
//! 3. **Beaten entries are removed, winners stay.** A node removes its own entry when another entry beats it and all
//!    its peers have the winner. No node removes the highest entry of a key. So one entry is left, and no maximum has
//!    changed.
//! 4. **Entries of a dropped incarnation stay.** When a lane is dropped, its winners and tombstones become orphans.
//!    They still count, until one of the survivors writes them to its own lane with their original stamps and writers.
//!    Survivors need not agree on which of them does: an entry that is in two lanes gives the same maximum, and one of
//!    the two is pruned.
//!
//! A node reports every change of a winner to its application ([`Event::Won`], [`Event::Cleared`]), and a local write
//! returns the value it replaced. An application that follows both knows the winners at every moment. An
//! acknowledgement counts only once everything has arrived that its sender had written before it, in any set. So an
//! application that [waits for a change](Node::await_settled) has all of that.
//!
//! # Code map
//!
//! Bottom up; a file uses only those above it.
//!
//! | | |
//! |---|---|
//! | `incarnation_id`, `element`, `dots`, `hash`, `head` | the vocabulary: writers, what they write, sets of numbers, the summary of a state |
//! | `stamp`, `entry` | when an element was written, and how elements of stamped sets encode it |
//! | `delta` | [`Interval`]: the changes that travel, and the rule by which they apply from anywhere inside |
//! | `history` | which removes are remembered, and from which numbers on other nodes can be served |
//! | `lane` | [`Lane`]: one writer's elements; makes and applies intervals |
//! | `set` | [`ReplicatedSet`]: all lanes of one set |
//! | `registers` | the winners of a stamped set: their index, orphans, tombstones |
//! | [`mesh`] | which nodes link to each other |
//! | `membership`, `link_graph`, `message`, `event`, `config`, `counters` | the vocabulary of a node |
//! | `node` | [`Node`]: decides which message to send to which peer and when, without a socket or a clock |
//! | `probe` | the failure detector: decides which members are alive, without a socket or a clock |
//! | [`seal`] | encrypts datagrams, and refuses replayed ones |
//! | [`chitchat`] | the membership's task: runs the detector on a socket, and spreads members and their keys |
//! | `shared_set` | [`SharedSet`]: a small driver of a node and a membership, over UDP |
//!
//! Tests: `lane/tests.rs` (intervals), `registers/tests.rs` (winners), `probe/tests.rs` (verdicts), `chitchat/tests.rs`
//! (membership), and in `tests/gossip`: `laws.rs` and `orswot.rs` (the CRDT), `node` (scripts of single situations),
//! `simulation` (whole clusters with faults, thousands of runs), `scale` (the cost of large clusters).

pub mod chitchat;
mod config;
mod counters;
mod delta;
mod dots;
mod element;
mod entry;
mod event;
#[cfg(any(test, fuzzing))]
pub mod fuzz;
mod hash;
mod head;
mod history;
mod incarnation_id;
mod lane;
mod link_graph;
mod membership;
pub mod mesh;
mod message;
mod node;
#[doc(hidden)]
pub mod probe;
mod registers;
pub mod seal;
mod set;
mod shared_set;
mod stamp;

pub use chitchat::Sizes;
pub use config::Config;
pub use counters::Counters;
pub use delta::{Delta, Frontier, Interval, SetId};
pub use dots::{DotBitmap, DotList};
pub use element::Element;
pub use entry::Entry;
pub use event::{Event, RestartReason};
pub use hash::{LaneKey, SetHash};
pub use head::{Head, InvalidHead};
pub use incarnation_id::{Incarnation, IncarnationId, InvalidNodeName, NodeName};
pub use lane::{Change, Lane, LaneLimits, Outcome};
pub use link_graph::LinkGraph;
pub use membership::{MemberState, Observation, Status};
pub use message::{Ack, Ask, Beat, Digest, Hello, LinkReport, Message, MessageError, Pull, ReportHash};
pub use node::{
    FarMessage, LaneLag, LaneStatus, LineSets, LinkState, MemberStatus, Node, SetKind, SetSpec, Written,
};
pub use registers::{Orphans, Winner};
pub use set::{Diverged, Gap, ReplicatedSet};
pub use shared_set::{ElementTooLong, JoinError, SharedSet, SharedSetConfig};
pub use stamp::Stamp;
