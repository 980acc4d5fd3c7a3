//! Handles what links report: that they are up or down, gossip of their peers, and answers to pings.

use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_gossip::{Digest, Incarnation, IncarnationId, Message, MessageError, NodeName};
use rumormq_machine::clock;
use rumormq_stream::{Received, confirm_all};
use rumormq_wire::{kind, origin_id_of};
use tokio::sync::Notify;

use crate::counters::TcpWireMeter;
use crate::hop::HopQueue;
use crate::link::{
    EstablishedStream, Halves, LinkError, LinkHello, LinkPingState, SUPPORTED_PROTOCOLS, TransportHandle,
};
use crate::link_state::{FAST, LinkLivenessProof, LinkTransport, is_slow};
use crate::local_node::LocalNode;
use crate::membership::{Link, Peer, RelayedPeers};
use crate::paths::adapt_sets_to_network;

impl dyn LocalNode {
    pub(crate) fn hello(&self) -> LinkHello {
        // Clients' locks are taken while a stream's lock is held. So a stream's lock must not be awaited while that of
        // the replication is held.
        let forwards_received = self.inbound_streams().received();
        let node = self.lock_sets();
        // Writing to memory does not fail.
        let gossip = postcard::to_vec(&node.hello(clock::now())).unwrap_or_default();
        LinkHello {
            cluster: self.context.config.cluster.clone(),
            protocol: SUPPORTED_PROTOCOLS,
            incarnation_id: node.me().clone(),
            addresses: self.transport.locator.advertised(),
            gossip,
            forwards_received,
            time_ms: clock::cluster_ms(),
            clock: self.context.clock.read().state,
            site: self.context.site().greeting.clone(),
            transport: self.context.config.transport,
            listens_at: self.transport.locator.book().own().to_vec(),
        }
    }

    /// Checks a completed handshake, in which this node was `me`. Returns the link and the peer's digest of the
    /// replicated sets. Fails if, for example, the peer has this node's name.
    pub(crate) fn admit_link(
        &self,
        me: &IncarnationId,
        EstablishedStream { hello, protocol, certificates, .. }: &mut EstablishedStream<Halves>,
        (carrier, wire): (&TransportHandle, Arc<TcpWireMeter>),
        remote: SocketAddr,
        dialled: bool,
        handshake: Duration,
    ) -> Result<(Arc<Link>, Digest), LinkError> {
        let now = clock::now();
        let theirs = &hello.incarnation_id;
        if dialled {
            self.transport.note_answered_dial(remote);
        }
        if theirs == me {
            return Err(LinkError::Itself);
        }
        if theirs.name == me.name {
            return Err(LinkError::SameName(theirs.clone()));
        }
        let gossip: Digest =
            postcard::from_bytes(&hello.gossip).map_err(|_| LinkError::MalformedFrame(kind::HELLO))?;
        self.transport.check_name(&gossip, me, handshake, now)?;
        if !self.transport.is_ready() {
            self.raise_incarnation(&gossip, me, now)?;
        }
        if !self.context.clock.handle_reading(theirs, hello.clock_reading(), handshake) {
            self.context.clock.doubt();
        }
        // Settle the cluster's time first, so that the peer's timestamps are not checked against a wrong clock.
        if self.context.clock.awaits_vote() {
            self.settle_time();
        }
        let dialled_by = if dialled { &me.name } else { &theirs.name };
        let link = Arc::new(Link {
            id: self.transport.next_link_number(),
            incarnation_id: theirs.clone(),
            remote,
            origin: origin_id_of(theirs),
            protocol: *protocol,
            transport: carrier.transport(),
            forced: self.context.config.transport.forced_with(hello.transport),
            packets: carrier.packets(),
            certificates: std::mem::take(certificates),
            dialled_by: dialled_by.clone(),
            wake: Arc::default(),
            window: self.context.window.clone(),
            quic: carrier.quic_timers(),
            wire,
            closed: Notify::new(),
            started: now,
            handshake,
            proof: Mutex::new(LinkLivenessProof { answered: now, asked: now }),
            carried: RelayedPeers::default(),
            passing: Mutex::new(HopQueue::new(self.context.config.blocks.latest_only.clone())),
            sent: self.context.counters.sent.clone(),
            congestion: Mutex::default(),
            shortest_round_trip: AtomicU64::new(u64::MAX),
            heard_micros: AtomicU64::new(0),
            partial_micros: AtomicU64::new(0),
            has_long_frame: false.into(),
            has_unsent: false.into(),
            is_within_frame: false.into(),
            awaits_background: false.into(),
            pings: Mutex::new(LinkPingState::new(self.transport.conditions_towards(theirs), now)),
            wake_watch: Notify::new(),
        });
        Ok((link, gossip))
    }

    /// Handles a link that was admitted. Returns an error if it is not wanted.
    pub(crate) fn handle_link_up(
        &self,
        me: &IncarnationId,
        hello: &LinkHello,
        link: &Arc<Link>,
        gossip: Digest,
    ) -> Result<(Arc<Peer>, Received), LinkError> {
        let (now, theirs, dialled_by, protocol) =
            (clock::now(), &hello.incarnation_id, &link.dialled_by, link.protocol);
        let received = hello.forwards_received.get(me).copied().unwrap_or(0);
        let lower = (&me.name).min(&theirs.name);
        let (peer, done) = self.with_sets(now, |replication| {
            // This node may have stopped, or begun a new incarnation, since it sent its HELLO.
            if self.transport.has_ended() || replication.node().me() != me {
                return Err(LinkError::Superseded);
            }
            let present = self.context.peers.link_to(&theirs.name);
            if let Some(present) = &present
                && !is_new_link_preferred(present, link, lower, now)
            {
                present.test(now);
                if present.incarnation_id != *theirs {
                    self.transport.note_duplicate_name(theirs, now);
                }
                return Err(LinkError::Superseded);
            }
            // The replicated sets limit the number of admitted peers, and thereby the size of all tables about peers.
            if let Some(former) = &present {
                if former.incarnation_id != *theirs {
                    replication.node().handle_link_down(&former.incarnation_id, now);
                }
                former.closed.notify_one();
            }
            if !replication.handle_link_up(theirs, gossip, now + self.context.config.puback_timeout, now) {
                return Err(LinkError::NotAdmitted(theirs.clone()));
            }

            let mut done = Vec::new();
            self.context.peers.note_site(&theirs.name, None);
            let peer = self.context.peers.find_or_insert(&theirs.name);
            peer.handle_link_up(link.clone(), received, now, &mut done);
            Ok((peer, done))
        })?;
        confirm_all(done, now);
        tracing::info!(peer = %theirs, dialled = *dialled_by == me.name, protocol, transport = link.transport.name(), "link up");
        self.handle_peer_connected(hello, link, now);
        Ok((peer, self.inbound_streams().stream(theirs)))
    }

    /// Records the peer of a new link or WAN link as a present member. Closes the link if its certificate is revoked.
    pub(crate) fn handle_peer_connected(&self, hello: &LinkHello, link: &Link, now: Instant) {
        let theirs = &hello.incarnation_id;
        let node = self.lock_sets();
        if !node.has_left(theirs) {
            self.context
                .members
                .note_hello(hello, clock::cluster_ms().saturating_add_signed(clock::wall_offset_us() / 1000));
        }
        drop(node);
        self.transport.announce_this_node();
        self.transport.refresh_present_members(now);
        self.context.changes.note();

        self.transport.end_if_revoked(link); // The handshake may have begun with a former revocation list.
    }

    /// Begins a higher incarnation if the peer remembers a higher one of this node than the current one. This happens
    /// if the node's clock was behind when it started. Once clients are accepted, a higher incarnation means that
    /// another node has the name, and then both keep theirs.
    fn raise_incarnation(&self, gossip: &Digest, me: &IncarnationId, now: Instant) -> Result<(), LinkError> {
        let remembered = gossip.applied.iter().map(|(incarnation_id, _)| incarnation_id);
        let gone = gossip.left.iter().chain(&gossip.forgotten);
        let starts = remembered.chain(gone).filter(|other| other.name == me.name);
        // Ignore impossibly high incarnation numbers. They are forged, and would leave no higher one to take.
        let starts = starts.filter(|other| other.incarnation <= Incarnation::MAX_HEARSAY);
        match starts.map(|start| start.incarnation).max() {
            Some(highest) if highest > me.incarnation => {
                tracing::warn!(
                    highest = highest.0,
                    "other nodes know a later start of this node: check its clock, or run it without --in-memory"
                );
                self.with_sets(now, |replication| replication.begin_incarnation_after(highest, now));
                Err(LinkError::Superseded)
            }
            _ => Ok(()),
        }
    }

    pub(crate) fn handle_link_down(&self, peer: &Peer, link: &Link) {
        let now = clock::now();
        self.with_sets(now, |replication| {
            if peer.handle_link_down(link.id) {
                replication.node().handle_link_down(&link.incarnation_id, now);
                tracing::info!(peer = %link.incarnation_id, "link down");
            }
        });
        self.paths.handle_any_link_down(self, link, now);
        peer.confirm_publishes_if_unreachable(now);
    }

    pub(crate) fn handle_gossip(
        &self,
        from: &IncarnationId,
        message: Message,
        length: usize,
        now: Instant,
    ) -> Result<(), MessageError> {
        if matches!(message, Message::Delta(_)) {
            self.context.counters.delta_bytes_in.inc_by(length as u64);
        }
        self.with_sets(now, |replication| replication.node().handle_message(from, message, now))
    }

    pub(crate) fn handle_pong(&self, link: &Link, round_trip: Duration, now: Instant) {
        self.context.loss_probes.handle_pong(round_trip);
        self.transport.handle_round_trip(&link.incarnation_id, round_trip);
        let network = self.transport.conditions();
        // A probe shows whether the network has become slow, or the link has only lost a packet.
        if round_trip >= FAST && link.round_trip() <= FAST && !is_slow(network) {
            self.transport.doubt(&link.incarnation_id);
        }
        self.with_sets(now, |replication| {
            adapt_sets_to_network(replication.node(), network, &self.context.window);
            replication.node().handle_pong(&link.incarnation_id, round_trip, now);
        });
    }
}

/// If nothing has arrived on a link for this long, it may have ended at its other end.
const SILENT_LINK_SUSPECT_AFTER: Duration = Duration::from_millis(1500);

/// Returns whether a new link replaces the present one. Both ends decide the same, whichever link came up first for
/// them.
fn is_new_link_preferred(present: &Link, new: &Link, lower: &NodeName, now: Instant) -> bool {
    // Allow for the handshakes, so that two links dialled at once count as simultaneous even on a slow network.
    let doubtful =
        now > present.heard() + SILENT_LINK_SUSPECT_AFTER + 2 * new.handshake.max(present.handshake);
    match new.incarnation_id.incarnation.cmp(&present.incarnation_id.incarnation) {
        // If the earlier incarnation still answers, its end has not been noticed yet, or two nodes have the same name.
        std::cmp::Ordering::Greater => present.is_silent(),
        std::cmp::Ordering::Less => false,
        // If a node dials again, it has lost its present link, or wants another transport.
        std::cmp::Ordering::Equal if new.dialled_by == present.dialled_by || doubtful => true,
        // If both nodes have dialled at once, QUIC wins, or else the link dialled by the node with the lower name.
        std::cmp::Ordering::Equal if new.transport != present.transport => {
            new.transport == LinkTransport::Quic
        }
        std::cmp::Ordering::Equal => new.dialled_by == *lower,
    }
}
