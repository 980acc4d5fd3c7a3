//! The receiving end of relays: frames of other nodes that a linked peer has passed on.

// Peers write what is read here, and none of them may end the node.
#![cfg_attr(not(test), warn(clippy::expect_used, clippy::indexing_slicing, clippy::unwrap_used))]

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Instant;

use rumormq_gossip::ReplicaId;

use super::frame_handler::FrameHandler;
use crate::cluster::Cluster;
use crate::cluster::link::LinkError;
use crate::cluster::membership::{Link, Peer};
use crate::cluster::wire::frame::Frame;
use crate::cluster::wire::relay::{self, RelayHead, RoutedHead, append_packed};
use crate::cluster::wire::{kind, origin_of};

/// The nodes whose frames arrive over one link, passed on by its peer. Their number is limited by that of the members.
#[derive(Default)]
pub struct Relayed {
    frame_handlers: BTreeMap<ReplicaId, FrameHandler>,
}

impl Relayed {
    /// Handles a relay frame. An error means that the peer of the link is at fault. Invalid frames in it are the fault
    /// of their sender, and are dropped.
    pub fn handle(
        &mut self,
        cluster: &Arc<Cluster>,
        through: (&Peer, &Link),
        body: &[u8],
        now: Instant,
    ) -> Result<(), LinkError> {
        let (head, frames) =
            relay::read::<RelayHead>(body).ok_or(LinkError::MalformedFrame(kind::RELAYED))?;
        let answers = self.handle_frames(cluster, &head.other, frames, now);
        if !answers.is_empty() {
            answer(through, head.other, &answers);
        }
        Ok(())
    }

    /// Handles the frames of a node. Returns the answers, which go back on the same way.
    pub fn handle_frames(
        &mut self,
        cluster: &Arc<Cluster>,
        from: &ReplicaId,
        mut frames: &[u8],
        now: Instant,
    ) -> Vec<u8> {
        let Some(frame_handler) = self.frame_handler(cluster, from) else {
            // This can be a new incarnation of a node that only the link's peer has heard of yet.
            cluster.context.counters.relay_unroutable.inc();
            return Vec::new();
        };
        frame_handler.begin(now);
        let fault = loop {
            match Frame::parse(frames) {
                Ok(Some((frame, length))) => {
                    frames = frames.get(length..).unwrap_or_default();
                    match frame_handler.handle_frame(cluster, frame, now) {
                        Ok(true) => {}
                        Ok(false) if frame.skip_if_unknown => {}
                        Ok(false) => break Some(LinkError::UnknownFrame(frame.kind)),
                        Err(error) => break Some(error),
                    }
                }
                Ok(None) if frames.is_empty() => break None,
                Ok(None) => break Some(LinkError::MalformedFrame(kind::RELAYED)),
                Err(error) => break Some(error.into()),
            }
        };
        let answers = frame_handler.finish(now);
        if let Some(error) = fault {
            cluster.context.counters.rejected.with_label_values(&["relay_protocol"]).inc();
            tracing::warn!(%from, %error, "relayed frames dropped: check that both nodes run a current version");
        }
        answers
    }

    /// Returns whether an acknowledgement is held back.
    pub fn is_held(&self) -> bool {
        self.frame_handlers.values().any(FrameHandler::is_held)
    }

    /// Sends the acknowledgements that were held back for long enough.
    pub fn acknowledge_held(&mut self, through: (&Peer, &Link), now: Instant) {
        self.take_held(now).for_each(|(origin, held)| answer(through, origin, &held));
    }

    /// Returns those acknowledgements, each with the node that it is for.
    pub fn take_held(&mut self, now: Instant) -> impl Iterator<Item = (ReplicaId, Vec<u8>)> {
        self.frame_handlers
            .iter_mut()
            .filter_map(move |(origin, it)| it.held_answer(now).map(|held| (origin.clone(), held)))
    }

    /// Returns the handler for the frames of `origin`, or `None` if it is not a member.
    fn frame_handler(&mut self, cluster: &Cluster, origin: &ReplicaId) -> Option<&mut FrameHandler> {
        let received = match cluster.streams.inbound().find(origin) {
            Some(received) => received,
            None if cluster.sets.node().member_state(origin).is_some() => {
                cluster.streams.inbound().stream(origin)
            }
            None => {
                self.frame_handlers.remove(origin);
                return None;
            }
        };
        if self.frame_handlers.get(origin).is_none_or(|frame_handler| !frame_handler.counts_in(&received)) {
            // The streams of earlier incarnations are over.
            self.frame_handlers.retain(|other, _| other.name != origin.name);
            // The position in a stream outlives its origin, for the heirs.
            let is_member = cluster.sets.node().is_member(origin);
            let peer = is_member.then(|| cluster.context.peers.find_or_insert(&origin.name))?;
            let frame_handler = FrameHandler::new(cluster, peer, origin.clone(), received, true);
            self.frame_handlers.insert(origin.clone(), frame_handler);
        }
        self.frame_handlers.get_mut(origin)
    }
}

/// Sends the answers back on the way by which the frames came.
fn answer(through: (&Peer, &Link), origin: ReplicaId, frames: &[u8]) {
    let (peer, link) = through;
    let to = RelayHead { other: origin, best_effort: false };
    peer.send_on_link(&link.replica, |out| append_packed(out, kind::RELAY, &to, frames));
}

/// The routed frames that arrive on one link or line.
#[derive(Default)]
pub struct RoutedInbound(Relayed);

impl RoutedInbound {
    /// Handles frames for this node, or passes them on. Answers go `back` on the way by which the frames came.
    pub fn handle(
        &mut self,
        cluster: &Arc<Cluster>,
        head: &RoutedHead,
        frames: &[u8],
        back: impl FnOnce(&RoutedHead, &[u8]),
        now: Instant,
    ) {
        if head.to.name != *cluster.context.name_of_node() {
            return cluster.context.pass_routed(head, frames, now);
        }
        if origin_of(&head.to) == cluster.streams.number() {
            let answers = self.0.handle_frames(cluster, &head.from, frames, now);
            if !answers.is_empty() {
                back(&RoutedHead::new(head.to.clone(), head.from.clone()), &answers);
            }
        }
    }

    /// Returns whether an acknowledgement is held back.
    pub fn is_held(&self) -> bool {
        self.0.is_held()
    }

    /// Sends the acknowledgements that were held back for long enough.
    pub fn acknowledge_held(&mut self, cluster: &Cluster, back: impl Fn(&RoutedHead, &[u8]), now: Instant) {
        for (origin, answer) in self.0.take_held(now) {
            back(&RoutedHead::new(cluster.context.me(), origin), &answer);
        }
    }
}
