//! Pushing: the owner of a lane sends its changes to linked peers as they happen. If two nodes have no link, a node
//! between them passes the changes on.
//!
//! Nothing is repeated here. A peer that missed a push learns of it from the next one or from a digest, and requests
//! the change.

use std::time::Instant;

use super::beat::digest_has_all_lanes;
use super::slot::MemberSlot;
use super::{LinkSync, Node, PendingMessage};
use crate::delta::{Delta, Frontier, SetId};
use crate::incarnation_id::IncarnationId;
use crate::message::{Hello, Message};

/// A node with at most this many links passes on changes of an owner that it is not linked to, without knowing whether
/// another node does.
const ALWAYS_FORWARD_LINKS_MAX: usize = 8;

/// An incarnation's lanes, as they are pushed to one peer.
#[derive(Debug)]
pub(super) struct LanePushes {
    incarnation_id: IncarnationId,
    by_set: Vec<LanePush>,
    /// Whether this node passes the lanes on to the peer. Until then, the peer has only requested them.
    has_begun: bool,
}

/// One lane, as it is pushed to one peer.
#[derive(Clone, Debug, Default)]
pub(super) struct LanePush {
    /// Up to this sequence number the lane was pushed, or is known to have arrived.
    sent: u64,
    in_flight: u32,
    last_sent: Option<Instant>,
    /// Whether a push is in the outbox.
    queued: bool,
    /// Whether changes are being collected for the next push.
    collecting: bool,
    /// Until when the changes are [gathered](super::gathering), if all of them are lazy.
    gathers_until: Option<Instant>,
    /// The peer requests what it lacks, and will have this sequence number afterwards. Pushes would only duplicate
    /// that.
    suspended_until: Option<u64>,
}

impl LanePush {
    /// Ends the gathering. Returns whether a push has to be put into the outbox.
    pub(super) fn end_gathering(&mut self) -> bool {
        let is_due = self.gathers_until.take().is_some() && !self.queued && self.suspended_until.is_none();
        (self.queued, self.collecting) = (self.queued || is_due, self.collecting && !is_due);
        is_due
    }

    fn note_applied_up_to(&mut self, seq: u64) {
        if self.suspended_until.is_some_and(|version| seq >= version) {
            self.suspended_until = None;
            self.sent = seq;
        }
        if seq >= self.sent {
            self.sent = seq;
            self.in_flight = 0;
        } else {
            // This acknowledges an earlier push. The later ones are still on their way.
            self.in_flight = self.in_flight.min(1);
        }
    }
}

impl LinkSync {
    /// Returns how far the peer is known to have applied a lane.
    pub(super) fn has(&self, set: SetId, lane: MemberSlot) -> u64 {
        self.applied.get(set, lane)
    }

    /// Notes that the peer has applied the lane up to `seq`. Returns whether the lane is pushed to the peer, so that
    /// more may follow now.
    pub(super) fn note_peer_applied(&mut self, set: SetId, lane: MemberSlot, seq: u64) -> bool {
        self.applied.raise(set, lane, seq);
        let push = self.push_mut(set, lane);
        push.map(|push| push.note_applied_up_to(seq)).is_some() && self.pushes[&lane].has_begun
    }

    /// Holds back the pushes of a lane that the peer requests, also those that begin later.
    pub(super) fn suspend_push(&mut self, set: SetId, owner: &IncarnationId, lane: MemberSlot, until: u64) {
        if let Some(push) = self.pushes_of(owner, lane).by_set.get_mut(usize::from(set.0)) {
            push.suspended_until = Some(until);
        }
    }

    /// Lets the next push of a lane follow without an acknowledgement.
    pub(super) fn expect_no_ack(&mut self, set: SetId, lane: MemberSlot) {
        if let Some(push) = self.push_mut(set, lane) {
            (push.in_flight, push.suspended_until) = (0, None);
        }
    }

    /// Returns whether this node's changes of a set are being gathered for the peer.
    pub(super) fn gathers(&self, set: SetId) -> bool {
        self.gathered(set).is_some()
    }

    /// Returns until when this node's changes of a set are gathered for the peer, and the last change before them.
    pub(super) fn gathered(&self, set: SetId) -> Option<(Instant, u64)> {
        let push = self.pushes.get(&MemberSlot::OWN)?.by_set.get(usize::from(set.0))?;
        Some((push.gathers_until?, push.sent))
    }

    /// Forgets the lanes of a dropped incarnation.
    pub(super) fn forget_lane(&mut self, lane: MemberSlot) {
        self.pushes.remove(&lane);
        self.applied.forget(lane);
        self.told.iter_mut().for_each(|told| told.lanes.forget(lane));
    }

    pub(super) fn push_mut(&mut self, set: SetId, lane: MemberSlot) -> Option<&mut LanePush> {
        self.pushes.get_mut(&lane)?.by_set.get_mut(usize::from(set.0))
    }

    /// Returns the state of a lane's push, and begins the push if it has not begun.
    fn get_or_begin_push(
        &mut self,
        set: SetId,
        incarnation_id: &IncarnationId,
        lane: MemberSlot,
    ) -> Option<&mut LanePush> {
        let pushes = self.pushes_of(incarnation_id, lane);
        pushes.has_begun = true;
        pushes.by_set.get_mut(usize::from(set.0))
    }

    /// Returns the pushes of an incarnation's lanes. New ones are at the state that the peer has.
    fn pushes_of(&mut self, incarnation_id: &IncarnationId, lane: MemberSlot) -> &mut LanePushes {
        self.pushes.entry(lane).or_insert_with(|| {
            let begin = |set| LanePush { sent: self.applied.get(set, lane), ..LanePush::default() };
            LanePushes {
                incarnation_id: incarnation_id.clone(),
                by_set: self.applied.sets().map(begin).collect(),
                has_begun: false,
            }
        })
    }
}

impl Node {
    /// Pushes the changes of this node's own lane after `former` to all linked peers.
    pub(super) fn push_own_change(&mut self, set: SetId, former: u64, now: Instant) {
        let me = self.me.clone();
        let seq = self.sets[usize::from(set.0)].head().seq;
        self.resume_periodic_reviews(now);
        self.offer_on_wan_links(set, &me, &me, now);
        for (peer, link) in &mut self.links {
            let Some(push) = link.get_or_begin_push(set, &me, MemberSlot::OWN) else { continue };
            let until = self.gathering.until(now);
            push.gathers_until = until.and(push.gathers_until.or(until.filter(|_| push.sent >= former)));
            if push.is_ready(seq, now, &self.config, &mut self.next_flush) {
                self.outbox.push_back((peer.clone(), PendingMessage::Push(set, me.clone())));
            }
        }
    }

    /// Passes a change of a copy on to peers that have no link to its owner.
    ///
    /// If this node has no link to the owner either, it passes the change on to the peers that the sender does not reach. In a
    /// large cluster every such node would send it to all others, so there a node that is more than two links from the owner
    /// mostly has to request it.
    pub(super) fn forward_lane_change(
        &mut self,
        set: SetId,
        incarnation_id: &IncarnationId,
        from: &IncarnationId,
        now: Instant,
    ) {
        self.offer_on_wan_links(set, incarnation_id, from, now);
        let others = self.links.keys().filter(|peer| *peer != from && *peer != incarnation_id);
        let is_from_wan_link = self.wan_links.contains_key(from);
        let is_beyond = |peer: &&IncarnationId| {
            [from, incarnation_id].iter().all(|it| !self.graph.is_reported(peer, it, now))
        };
        let peers: Vec<IncarnationId> = if is_from_wan_link {
            others.cloned().collect()
        } else if self.is_far(incarnation_id) && self.wan_link_holders.contains(&from.name) {
            others.filter(is_beyond).cloned().collect()
        } else if self.links.contains_key(incarnation_id) {
            let change_relay = self.graph.change_relay(incarnation_id, now);
            others.filter(|peer| change_relay.passes_on_to(peer)).cloned().collect()
        } else if self.links.len() <= ALWAYS_FORWARD_LINKS_MAX {
            others.filter(|peer| !self.graph.is_reported(peer, incarnation_id, now)).cloned().collect()
        } else if self.mesh.is_full() {
            others.filter(is_beyond).cloned().collect()
        } else {
            return;
        };
        let Some(lane) = self.slot(incarnation_id) else { return };
        for peer in peers {
            let push =
                self.links.get_mut(&peer).and_then(|link| link.get_or_begin_push(set, incarnation_id, lane));
            // The WAN link has collected the changes already, and data that follows them there must not overtake them.
            if let Some(push) = push.filter(|_| is_from_wan_link) {
                push.in_flight = 0;
            }
            self.push_if_ready(&peer, set, incarnation_id, now);
        }
    }

    /// Begins the pushes over a new link. The peer gets the first piece of what it lacks without a request. A peer
    /// whose greeting leaves out lanes, as in a large cluster, probably has everything, and requests what it lacks.
    pub(super) fn begin_pushes(&mut self, peer: &IncarnationId, hello: &Hello, now: Instant) {
        let me = self.me.clone();
        let says = digest_has_all_lanes(hello)
            || hello.applied.iter().any(|(incarnation_id, _)| *incarnation_id == me);
        for set in self.set_ids() {
            let seq = self.sets[usize::from(set.0)].head().seq;
            let link = self.links.get_mut(peer);
            let Some(push) = link.and_then(|link| link.get_or_begin_push(set, &me, MemberSlot::OWN)) else {
                continue;
            };
            if says {
                self.push_if_ready(peer, set, &me, now);
            } else if seq > 0 {
                push.suspended_until = Some(seq);
            }
        }
    }

    /// Offers the lanes of a peer that has just reported its links. If the peer is new, its lanes may have arrived here
    /// before any node could know which one is to pass them on.
    pub(super) fn forward_new_peer_lanes(&mut self, peer: &IncarnationId, now: Instant) {
        let is_new = self.members.get(peer).is_some_and(|member| member.is_new(now));
        if self.mesh.is_full() || !is_new {
            return;
        }
        for set in self.set_ids() {
            self.forward_lane_change(set, peer, peer, now);
        }
    }

    /// Pushes collected changes to peers whose waiting time is over.
    pub(super) fn flush(&mut self, now: Instant) {
        self.next_flush = None;
        let mut collecting = Vec::new();
        for (peer, link) in &self.links {
            for pushes in link.pushes.values() {
                let sets = (0u8..).zip(&pushes.by_set).filter(|(_, push)| push.collecting);
                collecting
                    .extend(sets.map(|(set, _)| (peer.clone(), SetId(set), pushes.incarnation_id.clone())));
            }
        }
        for (peer, set, incarnation_id) in collecting {
            self.push_if_ready(&peer, set, &incarnation_id, now);
        }
    }

    pub(super) fn push_if_ready(
        &mut self,
        peer: &IncarnationId,
        set: SetId,
        incarnation_id: &IncarnationId,
        now: Instant,
    ) {
        let Some(lane) = self.slot(incarnation_id) else { return };
        let Some(seq) = self.lane(set, incarnation_id).map(|lane| lane.head().seq) else { return };
        let Some(push) = self.links.get_mut(peer).and_then(|link| link.push_mut(set, lane)) else { return };
        if push.is_ready(seq, now, &self.config, &mut self.next_flush) {
            self.outbox.push_back((peer.clone(), PendingMessage::Push(set, incarnation_id.clone())));
        }
    }

    pub(super) fn make_push(
        &mut self,
        peer: &IncarnationId,
        set: SetId,
        incarnation_id: IncarnationId,
    ) -> Option<Message> {
        let (slot, max_bytes) = (self.slot(&incarnation_id)?, self.delta_bytes_for(peer));
        let lane = self.sets.get(usize::from(set.0))?.lane(&incarnation_id)?;
        let push = self.links.get_mut(peer)?.push_mut(set, slot)?;
        push.queued = false;
        let from = Frontier::complete(push.sent);
        let interval = lane.interval(from, push.sent, max_bytes)?;
        push.sent = interval.to.version;
        push.in_flight += 1;
        if !interval.to.is_complete() {
            // The peer requests the other pieces itself.
            push.suspended_until = Some(interval.to.version);
        }
        Some(Message::Delta(Delta { set, replica: incarnation_id, interval }))
    }
}

impl LanePush {
    /// Returns whether changes up to `seq` may be put into the outbox now. If they must wait, notes the time at which
    /// they may go.
    fn is_ready(
        &mut self,
        seq: u64,
        now: Instant,
        config: &crate::config::Config,
        next_flush: &mut Option<Instant>,
    ) -> bool {
        self.collecting = false;
        if self.queued || self.sent >= seq || self.suspended_until.is_some() {
            self.gathers_until = None;
            return false;
        }
        self.gathers_until.take_if(|until| *until <= now);
        if let Some(until) = self.gathers_until {
            self.collecting = true;
            *next_flush = Some(next_flush.map_or(until, |at| at.min(until)));
            return false;
        }
        let may_send_at = self.last_sent.map_or(now, |at| at + config.coalesce);
        if self.in_flight > 0 && (may_send_at > now || self.in_flight >= config.max_in_flight) {
            if self.in_flight < config.max_in_flight {
                self.collecting = true;
                *next_flush = Some(next_flush.map_or(may_send_at, |at| at.min(may_send_at)));
            }
            return false;
        }
        self.queued = true;
        self.last_sent = Some(now);
        true
    }
}
