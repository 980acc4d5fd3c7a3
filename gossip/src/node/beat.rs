//! The periodic messages of a large cluster, where digests to all peers would cost each node the square of its links.
//!
//! In every round each peer gets a beat: it shows that this node is alive, and has the changes of its links, which are
//! mostly none. A digest of the changed lanes goes to one peer at a time, in turn (anti-entropy: Demers and others,
//! 1987), so that every node hears of a change from some peer within a turn. At longer intervals one peer, again in
//! turn, gets a digest of all lanes. A peer that requests one gets it, too. These nodes do: a newcomer, a node that
//! meets a member that was away, and a node that must know of all peers that they have something.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound;
use std::sync::Arc;
use std::time::Instant;

use super::{Node, PendingMessage};
use crate::incarnation_id::IncarnationId;
use crate::link_graph::report_hash;
use crate::message::{Ask, Beat, Digest, Hello, LinkReport, Message, MessageError};

/// A large cluster sends one full digest, to one peer, for this many rounds of full digests in a small cluster.
const LARGE_CLUSTER_DIGEST_DIVISOR: u64 = 4;

/// Rounds after which a peer that was asked for a full digest and has not sent it is asked again.
const FULL_DIGEST_RETRY_ROUNDS: u64 = 40;

/// The links that peers were told of, and the order in which peers get digests.
#[derive(Debug, Default)]
pub(super) struct BeatState {
    links: BTreeMap<IncarnationId, bool>,
    /// The peer that got the last digest.
    partner: Option<IncarnationId>,
    /// The last peer that got a digest of all lanes in its turn.
    full_partner: Option<IncarnationId>,
    /// The round in which this node last requested a full digest.
    asked_round: Option<u64>,
    /// A member that was away and may know what no node here knows.
    returned: Option<IncarnationId>,
    /// In a full mesh: the digest of the last round, unless a beat stood for it.
    digest: Option<Arc<Digest>>,
}

/// The state of the exchange on one link.
#[derive(Debug)]
pub(super) struct BeatExchange {
    /// Whether the next message must name all links, not only changes.
    needs_report: bool,
    /// The last round in which this node sent it a digest.
    told_round: u64,
    /// The last round in which a digest of it arrived.
    heard_round: u64,
    /// The last round in which its request for all lanes was answered.
    answered_round: Option<u64>,
    /// The last round in which its request for all links was answered.
    reported_round: Option<u64>,
    /// The last round in which it was asked for all lanes.
    asked_round: Option<u64>,
}

impl BeatExchange {
    pub fn new(round: u64) -> BeatExchange {
        BeatExchange {
            needs_report: true,
            told_round: round,
            heard_round: round,
            answered_round: None,
            reported_round: None,
            asked_round: None,
        }
    }

    pub fn heard(&mut self, round: u64) {
        self.heard_round = round;
    }

    /// Returns whether a digest of the peer has arrived since all nodes had the changes of that round.
    pub fn heard_after(&self, round: u64) -> bool {
        self.heard_round > round + 2
    }
}

impl Node {
    /// Requests the lanes that the greeting of a new link has left out, if this node may lack them.
    pub(super) fn request_lanes_not_in_hello(&mut self, peer: &IncarnationId, hello: &Hello) {
        if digest_has_all_lanes(hello) {
            return;
        }
        // A newcomer asks for all lanes. A node that meets a member that was away does so, too.
        if self.links.len() == 1 {
            self.request_all_lanes(peer);
        } else if self.members.get_mut(peer).is_some_and(|member| std::mem::take(&mut member.returned)) {
            self.beat_state.returned = Some(peer.clone());
        }
    }

    pub(super) fn send_beats(&mut self, now: Instant) {
        let report = self.graph.report(now);
        let round = self.digest_round;
        let partner = self.next_peer(self.beat_state.partner.as_ref());
        self.beat_state.partner.clone_from(&partner);
        let mut full_partner = None;
        if round.is_multiple_of(self.config.full_digest_every.max(1) * LARGE_CLUSTER_DIGEST_DIVISOR) {
            full_partner = self.next_peer(self.beat_state.full_partner.as_ref());
            self.beat_state.full_partner.clone_from(&full_partner);
        }
        let beat = self.beat_state.update_reported_links(&report);
        let needs_report = self.links.values().any(|link| link.exchange.needs_report);
        let brief = needs_report.then(|| Arc::new(self.digest(u64::MAX, report.clone())));
        let told =
            partner.as_ref().and_then(|peer| self.links.get(peer)).map(|link| link.exchange.told_round);
        let changed = Arc::new(self.digest(told.unwrap_or(round).saturating_sub(1), report.clone()));
        let full = full_partner.as_ref().map(|_| Arc::new(self.digest(0, report)));
        for (peer, link) in self.links.iter_mut().filter(|(_, link)| link.told.is_none()) {
            let digest = if let Some(full) = &full
                && full_partner.as_ref() == Some(peer)
            {
                link.exchange.told_round = round;
                full
            } else if partner.as_ref() == Some(peer) {
                link.exchange.told_round = round;
                &changed
            } else if let Some(brief) = &brief
                && link.exchange.needs_report
            {
                brief
            } else {
                let beat = Beat { spare: link.need.is_spare(&self.config, now), ..beat.clone() };
                self.outbox.push_back((peer.clone(), PendingMessage::Message(Message::Beat(beat))));
                continue;
            };
            link.exchange.needs_report = false;
            self.outbox.push_back((peer.clone(), PendingMessage::Message(Message::Digest(digest.clone()))));
        }
    }

    /// Asks a member that has returned since the last round for all lanes.
    pub(super) fn request_returned_member_lanes(&mut self) {
        if let Some(returned) = self.beat_state.returned.take() {
            self.request_all_lanes(&returned);
        }
    }

    /// Returns the peer whose turn comes after `last`.
    fn next_peer(&self, last: Option<&IncarnationId>) -> Option<IncarnationId> {
        let after = |last: &IncarnationId| {
            let after = self.links.range((Bound::Excluded(last.clone()), Bound::Unbounded));
            after.map(|(peer, _)| peer.clone()).next()
        };
        last.and_then(after).or_else(|| self.links.keys().next().cloned())
    }

    /// Asks one of the `silent` peers for a full digest. A change waits for them, because they have not named a lane
    /// since their links came up or since their turn. In a small cluster every peer names all lanes. In a large one
    /// this saves waiting for the next turn; one peer is asked in a round.
    pub(super) fn request_silent_peer_digest(&mut self, silent: &BTreeSet<IncarnationId>) {
        let round = self.digest_round;
        let silent = Vec::from_iter(silent.iter().filter(|peer| !self.request_heads_on_quiet_link(peer)));
        if self.beat_state.asked_round == Some(round) {
            return;
        }
        let may_be_asked = |peer: &&IncarnationId| {
            self.links.get(*peer).is_some_and(|link| {
                (link.told.is_some() || !self.mesh.is_full())
                    && link.exchange.asked_round.is_none_or(|asked| asked + FULL_DIGEST_RETRY_ROUNDS <= round)
            })
        };
        if let Some(peer) = silent.into_iter().find(may_be_asked) {
            self.request_all_lanes(peer);
        }
    }

    pub(super) fn handle_beat(
        &mut self,
        from: &IncarnationId,
        beat: &Beat,
        now: Instant,
    ) -> Result<(), MessageError> {
        // The number of reported links may grow with every beat.
        let entries = self.graph.links_reported(from) + beat.changed.len() + beat.gone.len();
        if entries > 8 * self.config.max_members {
            return Err(MessageError::OversizedDigest(entries));
        }
        if let Some(link) = self.links.get_mut(from) {
            link.need.peer_says(beat.spare);
        }
        if !self.graph.handle_beat(from, beat, now) {
            let ask = Message::Ask(Ask { everything: self.is_quiet(from) });
            self.outbox.push_back((from.clone(), PendingMessage::Message(ask)));
        } else {
            if !beat.changed.is_empty() {
                self.forward_new_peer_lanes(from, now);
            }
            // The peer may lack the last pushes on the links that it has lost.
            if self.is_quiet(from) && beat.gone.iter().any(|it| self.graph.answers(it, now)) {
                self.send_changes_to_peers(vec![from.clone()], now);
            }
        }
        Ok(())
    }

    /// Answers each kind of request at most once a round for each peer, because the answers are long.
    pub(super) fn handle_ask(&mut self, from: &IncarnationId, ask: &Ask, now: Instant) {
        let round = self.digest_round;
        let Some(super::LinkSync { exchange, told, .. }) = self.links.get_mut(from) else { return };
        if let Some(told) = told.as_mut().filter(|_| !ask.everything) {
            told.wants_all = true;
            return;
        }
        told.iter_mut().for_each(|told| told.links = Arc::default());
        let answered =
            if ask.everything { &mut exchange.answered_round } else { &mut exchange.reported_round };
        if answered.replace(round) == Some(round) {
            return;
        }
        let since = if ask.everything { 0 } else { u64::MAX };
        if ask.everything {
            exchange.told_round = round;
        }
        let links = match self.mesh.is_full() || self.beat_state.links.is_empty() {
            _ if told.is_some() => Vec::new(),
            true => self.graph.report(now),
            false => self.beat_state.report(),
        };
        let digest = Arc::new(self.digest(since, links));
        self.outbox.push_back((from.clone(), PendingMessage::Message(Message::Digest(digest))));
    }

    pub(super) fn request_all_lanes(&mut self, peer: &IncarnationId) {
        let round = self.digest_round;
        let Some(link) = self.links.get_mut(peer) else { return };
        link.exchange.asked_round = Some(round);
        self.beat_state.asked_round = Some(round);
        let ask = Message::Ask(Ask { everything: true });
        self.outbox.push_back((peer.clone(), PendingMessage::Message(ask)));
    }
}

/// Returns whether a digest has all lanes: then it names every incarnation to which its sender reports a link.
pub(super) fn digest_has_all_lanes(hello: &Digest) -> bool {
    let named: BTreeSet<&IncarnationId> =
        hello.applied.iter().map(|(incarnation_id, _)| incarnation_id).collect();
    hello.links.iter().all(|link| named.contains(&link.peer))
}

impl BeatState {
    /// Returns the beat that can stand for a digest, if the last round has sent the same one.
    pub fn in_place_of(&mut self, digest: &Arc<Digest>) -> Option<Beat> {
        if self.digest.take().as_ref() != Some(digest) {
            self.digest = Some(digest.clone());
            return None;
        }
        let hash = report_hash(digest.links.iter().map(|link| (&link.peer, link.mutual)));
        Some(Beat { before: hash, changed: Vec::new(), gone: Vec::new(), after: hash, spare: false })
    }

    fn report(&self) -> Vec<LinkReport> {
        let reports = self.links.iter();
        reports.map(|(peer, mutual)| LinkReport { peer: peer.clone(), mutual: *mutual }).collect()
    }

    /// Notes the links to report from now on, and returns the changes.
    fn update_reported_links(&mut self, report: &[LinkReport]) -> Beat {
        let links: BTreeMap<IncarnationId, bool> =
            report.iter().map(|link| (link.peer.clone(), link.mutual)).collect();
        let before = std::mem::replace(&mut self.links, links);
        diff_link_reports(&before, &self.links)
    }
}

/// Returns the changes from one report of links to another.
pub(super) fn diff_link_reports(
    before: &BTreeMap<IncarnationId, bool>,
    after: &BTreeMap<IncarnationId, bool>,
) -> Beat {
    let sum = |links: &BTreeMap<IncarnationId, bool>| {
        report_hash(links.iter().map(|(peer, mutual)| (peer, *mutual)))
    };
    let changed = after.iter().filter(|(peer, mutual)| before.get(peer) != Some(mutual));
    Beat {
        changed: changed.map(|(peer, mutual)| LinkReport { peer: peer.clone(), mutual: *mutual }).collect(),
        gone: before.keys().filter(|peer| !after.contains_key(peer)).cloned().collect(),
        before: sum(before),
        after: sum(after),
        spare: false,
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;
    use crate::SetSpec;
    use crate::config::Config;
    use crate::incarnation_id::{Incarnation, NodeName};
    use crate::message::ReportHash;

    fn incarnation_id(number: usize) -> IncarnationId {
        let name = NodeName::parse(&format!("n{number}@host")).unwrap();
        IncarnationId { name, incarnation: Incarnation(1) }
    }

    /// A node of a grid, linked to the incarnations 1 to `peers`.
    fn node(peers: usize, now: Instant) -> Node {
        let config = Config { full_mesh_up_to: 1, max_members: 10, ..Config::default() };
        let mut node = Node::new(config, incarnation_id(0), &[SetSpec::plain("routes")], now);
        for peer in (1..=peers).map(incarnation_id) {
            let hello = Hello { applied: vec![(peer.clone(), Vec::new())], ..Hello::default() };
            assert!(node.handle_link_up(peer.clone(), hello, now));
        }
        node.review_links(now);
        assert!(!node.is_full_mesh());
        node
    }

    fn sent(node: &mut Node) -> Vec<(IncarnationId, Message)> {
        std::iter::from_fn(|| node.poll_transmit()).collect()
    }

    #[test]
    fn reports_that_grow_with_each_beat_are_limited() {
        let now = Instant::now();
        let mut node = node(1, now);
        let mut links: Vec<LinkReport> = Vec::new();
        let hash = |links: &[LinkReport]| report_hash(links.iter().map(|link| (&link.peer, link.mutual)));
        assert_eq!(hash(&links), ReportHash::default());
        let mut refused = None;
        for number in 2..200 {
            let link = LinkReport { peer: incarnation_id(number), mutual: true };
            let before = hash(&links);
            links.push(link.clone());
            let beat =
                Beat { before, changed: vec![link], gone: Vec::new(), after: hash(&links), spare: false };
            if node.handle_message(&incarnation_id(1), Message::Beat(beat), now).is_err() {
                refused = Some(number);
                break;
            }
        }
        assert!(refused.is_some_and(|number| (20..100).contains(&number)), "{refused:?}");
    }

    #[test]
    fn a_full_digest_is_sent_once_a_round() {
        let now = Instant::now();
        let mut node = node(2, now);
        sent(&mut node);
        for everything in [true, false, true, false] {
            node.handle_message(&incarnation_id(1), Message::Ask(Ask { everything }), now).unwrap();
        }
        let lengths: Vec<usize> = sent(&mut node)
            .into_iter()
            .map(|(_, message)| match message {
                Message::Digest(digest) => digest.applied.len(),
                other => panic!("{other:?}"),
            })
            .collect();
        assert_eq!(lengths, [3, 1], "all lanes, and its own");
    }

    /// Also where the number of peers and the rounds between two full digests have a factor in common.
    #[test]
    fn every_peer_gets_a_full_digest_in_turn() {
        let start = Instant::now();
        let mut node = node(4, start);
        let rounds = node.config.full_digest_every * LARGE_CLUSTER_DIGEST_DIVISOR * 4;
        let mut told: BTreeSet<IncarnationId> = BTreeSet::new();
        sent(&mut node);
        // No lane changes, so after a few rounds only full digests name them.
        for round in 1..=rounds + 1 {
            let now = start
                + node.config.digest_interval * u32::try_from(round).unwrap()
                + Duration::from_millis(1);
            for peer in 1..=4 {
                node.handle_pong(&incarnation_id(peer), Duration::ZERO, now);
            }
            node.handle_tick(now);
            for (peer, message) in sent(&mut node) {
                if round > 16 && matches!(&message, Message::Digest(digest) if digest.applied.len() == 5) {
                    told.insert(peer);
                }
            }
        }
        assert_eq!(told.len(), 4, "{told:?}");
    }
}
