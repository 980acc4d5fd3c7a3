//! Routed frames, which name their sender and their destination. They are handled on this node, or relayed.

// This module handles input from other nodes, which must never cause a panic.
#![cfg_attr(not(test), warn(clippy::expect_used, clippy::indexing_slicing, clippy::unwrap_used))]

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Instant;

use rumormq_gossip::IncarnationId;
use rumormq_wire::frame::LinkFrame;
use rumormq_wire::relay::RoutedHead;
use rumormq_wire::{kind, origin_id_of};

use crate::link::LinkError;
use crate::local_node::{FrameReceiver, LocalNode};
use crate::membership::Link;

/// A frame handler for each node whose routed frames arrive over one link or WAN link. Only members get one.
#[derive(Default)]
pub struct RoutedFrameHandlers {
    frame_handlers: BTreeMap<IncarnationId, Box<dyn FrameReceiver>>,
}

impl RoutedFrameHandlers {
    /// Handles frames that have come on `link`. Answers go back there. Invalid frames are the fault of their origin,
    /// and are dropped.
    pub fn handle(
        &mut self,
        local: &Arc<dyn LocalNode>,
        link: &Link,
        head: &RoutedHead,
        frames: &[u8],
        now: Instant,
    ) {
        if head.to.name != *local.context.name_of_node() {
            return local.context.relay_routed_frames(link, head, frames, now);
        }
        if origin_id_of(&head.to) != local.origin_number() {
            return local.context.counters.relay_unroutable.inc();
        }
        let answers = self.handle_frames(local, head, frames, now);
        if !answers.is_empty() {
            link.pass(&RoutedHead::new(head.to.clone(), head.from.clone()), &answers, now);
        }
    }

    /// Handles the frames of a node. Returns the answers.
    fn handle_frames(
        &mut self,
        local: &Arc<dyn LocalNode>,
        RoutedHead { from, hops, .. }: &RoutedHead,
        mut frames: &[u8],
        now: Instant,
    ) -> Vec<u8> {
        let Some(frame_handler) = self.frame_handler(local, from) else {
            // This can be a new incarnation of a node that only the link's peer has heard of yet.
            local.context.counters.relay_unroutable.inc();
            return Vec::new();
        };
        frame_handler.note_hops(*hops);
        frame_handler.begin(now);
        let fault = loop {
            match LinkFrame::parse(frames) {
                Ok(Some((frame, length))) => {
                    frames = frames.get(length..).unwrap_or_default();
                    match frame_handler.handle_frame(frame, now) {
                        Ok(true) => {}
                        Ok(false) if frame.skip_if_unknown => {}
                        Ok(false) => break Some(LinkError::UnknownFrame(frame.kind)),
                        Err(error) => break Some(error),
                    }
                }
                Ok(None) if frames.is_empty() => break None,
                Ok(None) => break Some(LinkError::MalformedFrame(kind::RECORDS)),
                Err(error) => break Some(error.into()),
            }
        };
        let answers = frame_handler.finish(now);
        if let Some(error) = fault {
            local.context.counters.rejected.with_label_values(&["relay_protocol"]).inc();
            tracing::warn!(%from, %error, "relayed frames dropped: check that both nodes run a current version");
        }
        answers
    }

    /// Returns whether an acknowledgement is held back.
    pub fn is_held(&self) -> bool {
        self.frame_handlers.values().any(|it| it.is_held())
    }

    /// Sends the acknowledgements that were held back for long enough.
    pub fn send_delayed_acks(&mut self, local: &Arc<dyn LocalNode>, link: &Link, now: Instant) {
        for (origin, frame_handler) in &mut self.frame_handlers {
            if let Some(answer) = frame_handler.poll_delayed_ack(now) {
                link.pass(&RoutedHead::new(local.context.me(), origin.clone()), &answer, now);
            }
        }
    }

    /// Returns the handler for the frames of `origin`, or `None` if it is not a member.
    fn frame_handler(
        &mut self,
        local: &Arc<dyn LocalNode>,
        origin: &IncarnationId,
    ) -> Option<&mut Box<dyn FrameReceiver>> {
        let received = match local.inbound_streams().find(origin) {
            Some(received) => received,
            None if local.lock_sets().member_state(origin).is_some() => {
                local.inbound_streams().stream(origin)
            }
            None => {
                self.frame_handlers.remove(origin);
                return None;
            }
        };
        if self
            .frame_handlers
            .get(origin)
            .is_none_or(|frame_handler| !frame_handler.tracks_position_in(&received))
        {
            // The streams of earlier incarnations are over.
            self.frame_handlers.retain(|other, _| other.name != origin.name);
            // Check the membership: a stream position outlives its origin, because other nodes may deliver the rest.
            let is_member = local.lock_sets().is_member(origin);
            let peer = is_member.then(|| local.context.peers.find_or_insert(&origin.name))?;
            let frame_handler = local.clone().open_receiver(peer, origin.clone(), received, true);
            self.frame_handlers.insert(origin.clone(), frame_handler);
        }
        self.frame_handlers.get_mut(origin)
    }
}
