//! Digests: they make up for every lost message in the end.

use std::sync::Arc;
use std::time::Instant;

use super::{Node, PendingMessage};
use crate::delta::SetId;
use crate::event::RestartReason;
use crate::head::Head;
use crate::incarnation_id::IncarnationId;
use crate::message::{Digest, Hello, LinkReport, Message, MessageError};

/// Most departed incarnations in one digest. Repeating more of them in every round is not worth its cost.
pub(super) const DEPARTURES_PER_DIGEST_MAX: usize = 256;

impl Node {
    /// Returns the greeting for a new link.
    ///
    /// In a large cluster the greeting names only lanes that have changed lately. A node that lacks other lanes has
    /// many more peers to hear of them from, and asks one of them.
    pub fn hello(&self, now: Instant) -> Hello {
        let since = if self.mesh.is_full() { 0 } else { self.digest_changes_since_round() };
        let left = self.departed.left().take(DEPARTURES_PER_DIGEST_MAX).collect();
        let mut hello = Digest { left, ..self.digest(since, self.graph.report(now)) };
        // Its own lanes come first. The peer must learn which of them are empty.
        hello.applied[0].1 = self.heads_of(&self.me, true);
        hello
    }

    /// Returns the round since which a digest names changes. A change is named in two rounds, so that one lost digest
    /// matters little.
    pub(super) fn digest_changes_since_round(&self) -> u64 {
        self.digest_round.saturating_sub(1)
    }

    /// Returns a digest of this node's own lanes and of the lanes that changed in round `since` or later. Round 0 gives
    /// all lanes.
    pub(super) fn digest(&self, since: u64, links: Vec<LinkReport>) -> Digest {
        // Only a full digest names lanes to which nothing was ever written.
        let heads = |incarnation_id| self.heads_of(incarnation_id, since == 0);
        let others = self.members.iter().filter(|(_, member)| member.changed_round() >= since);
        let incarnation_ids =
            std::iter::once(&self.me).chain(others.map(|(incarnation_id, _)| incarnation_id));
        Digest {
            applied: incarnation_ids
                .map(|incarnation_id| (incarnation_id.clone(), heads(incarnation_id)))
                .collect(),
            links,
            left: if since == 0 {
                self.departed.left().take(DEPARTURES_PER_DIGEST_MAX).collect()
            } else {
                Vec::new()
            },
            forgotten: self.revoked.iter().cloned().collect(),
        }
    }

    /// Returns the heads of an incarnation's lanes. A lane counts as empty only if its owner has said so.
    pub(super) fn heads_of(&self, incarnation_id: &IncarnationId, with_empty: bool) -> Vec<(SetId, Head)> {
        let is_empty = |set| {
            with_empty && self.members.get(incarnation_id).is_none_or(|member| member.is_said_empty(set))
        };
        let heads = self
            .set_ids()
            .map(|set| (set, self.lane(set, incarnation_id).map_or(Head::default(), |lane| lane.head())));
        heads.filter(|(set, head)| head.seq > 0 || is_empty(*set)).collect()
    }

    pub(super) fn send_digests(&mut self, now: Instant) {
        self.digest_round += 1;
        self.send_changes_on_quiet_links(now);
        self.request_returned_member_lanes();
        if !self.has_periodic_links {
            return;
        }
        if !self.mesh.is_full() {
            return self.send_beats(now);
        }
        let full = self.digest_round.is_multiple_of(self.config.full_digest_every.max(1));
        let since = if full { 0 } else { self.digest_changes_since_round() };
        let digest = Arc::new(self.digest(since, self.graph.report(now)));
        // The link set makes digests longer. In exchange, every other one that says nothing new is only a beat.
        let beat = self.beat_state.in_place_of(&digest).filter(|_| self.paths.are_used() && !full);
        let message = beat.map_or(Message::Digest(digest), Message::Beat);
        for (peer, _) in self.links.iter().filter(|(_, link)| link.told.is_none()) {
            self.outbox.push_back((peer.clone(), PendingMessage::Message(message.clone())));
        }
    }

    /// Tells a new peer what the greeting could not say yet: that the link is up, and whether the peer was forgotten.
    pub(super) fn greet(&mut self, peer: &IncarnationId, now: Instant) {
        let mut digest = self.digest(self.digest_changes_since_round(), self.graph.report(now));
        if !digest.applied.iter().any(|(incarnation_id, _)| incarnation_id == peer) {
            let heads = self.set_ids().filter_map(|set| Some((set, self.lane(set, peer)?.head())));
            digest.applied.push((peer.clone(), heads.collect()));
        }
        let digest = Arc::new(digest);
        self.outbox.push_back((peer.clone(), PendingMessage::Message(Message::Digest(digest))));
    }

    pub(super) fn handle_digest(
        &mut self,
        from: &IncarnationId,
        digest: &Digest,
        now: Instant,
    ) -> Result<(), MessageError> {
        self.check_digest(digest)?;
        if let Some(link) = self.links.get_mut(from) {
            link.exchange.heard(self.digest_round);
            match &mut link.told {
                Some(told) => told.asked_round = None,
                None => self.graph.handle_report(from, &digest.links, now),
            }
        }
        self.merge_digest(from, digest, now);
        self.forward_new_peer_lanes(from, now);
        Ok(())
    }

    /// Returns an error if the digest has more entries than the largest cluster needs.
    pub(super) fn check_digest(&self, digest: &Digest) -> Result<(), MessageError> {
        let lists = [digest.applied.len(), digest.links.len(), digest.left.len(), digest.forgotten.len()];
        let entries = lists.iter().sum::<usize>();
        if entries > 8 * self.config.max_members + DEPARTURES_PER_DIGEST_MAX {
            return Err(MessageError::OversizedDigest(entries));
        }
        Ok(())
    }

    pub(super) fn merge_digest(&mut self, from: &IncarnationId, digest: &Digest, now: Instant) {
        let is_quiet = self.is_quiet(from);
        self.handle_departures_in(from, digest, now);
        for incarnation_id in &digest.forgotten {
            self.handle_revoked(incarnation_id);
        }
        let own = digest.applied.iter().find(|(incarnation_id, _)| incarnation_id == from);
        let own: Vec<(SetId, u64)> = own
            .map(|(_, heads)| heads.iter().map(|(set, head)| (*set, head.seq)).collect())
            .unwrap_or_default();
        for (incarnation_id, heads) in &digest.applied {
            let admitted = self.admit(incarnation_id, now);
            // An incarnation that the peer reaches counts as alive from now on, not from the next review on, because
            // changes wait for its lane.
            if self.members.get(incarnation_id).is_some_and(|member| member.state.is_none()) {
                self.review_member(incarnation_id, now);
            }
            for (set, head) in heads {
                if usize::from(set.0) >= self.sets.len() {
                    self.counters.unknown_set += 1;
                    continue;
                }
                if admitted && incarnation_id != &self.me {
                    self.note_head(
                        *set,
                        incarnation_id,
                        *head,
                        incarnation_id == from || is_quiet && head.seq == 0,
                        now,
                    );
                }
                self.peer_applied(from, *set, incarnation_id, head.seq, &own, now);
            }
        }
        self.complete_departures(now);
        self.settle_all(now);
    }

    /// Handles the news that another node has forgotten a node up to this incarnation, and that it has returned with
    /// this one or an earlier one.
    pub(super) fn handle_revoked(&mut self, incarnation_id: &IncarnationId) {
        if !self.is_credible(incarnation_id) {
            return;
        }
        if incarnation_id.name == self.me.name {
            if incarnation_id.incarnation >= self.me.incarnation {
                self.request_new_incarnation(RestartReason::Forgotten, incarnation_id.incarnation);
            }
        } else if self.incarnations(&incarnation_id.name).any(|(known, _)| known <= incarnation_id) {
            self.revoked.insert(incarnation_id);
        }
    }
}
