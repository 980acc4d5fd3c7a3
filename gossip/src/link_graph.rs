//! The nodes that can reach each other. A link counts if an answer came over it lately: an open socket is no evidence.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::hash::BuildHasherDefault;
use std::time::{Duration, Instant};

use siphasher::sip::SipHasher13;

use crate::incarnation_id::{IncarnationId, NodeName};
use crate::message::{Beat, LinkReport, ReportHash};

/// This node's own links, and the links that its peers report. Nodes further away are not seen.
#[derive(Clone, Debug)]
pub struct LinkGraph {
    me: IncarnationId,
    my_id: u64,
    evidence_window: Duration,
    report_window: Duration,
    /// The time of each linked peer's last answer.
    pongs: BTreeMap<IncarnationId, Instant>,
    /// The peers whose answers and reports count until they fall silent.
    quiet: BTreeSet<IncarnationId>,
    reports: BTreeMap<IncarnationId, PeerLinksReport>,
    /// The peers that name an incarnation in their report, old reports included. A large cluster has many reports, and
    /// for most incarnations the only question is whether any peer names it at all.
    named_by: HashMap<IncarnationId, Vec<IncarnationId>, BuildHasherDefault<SipHasher13>>,
}

#[derive(Clone, Debug)]
struct PeerLinksReport {
    at: Instant,
    /// The linked peers, each with whether it reports the link as well.
    links: BTreeMap<IncarnationId, bool>,
    /// Short id of the reporting peer.
    id: u64,
    /// Short ids of the linked peers, ascending, so that two lists are compared fast.
    ids: Vec<u64>,
    hash: ReportHash,
}

impl PeerLinksReport {
    fn new(peer: &IncarnationId, links: BTreeMap<IncarnationId, bool>, at: Instant) -> PeerLinksReport {
        let mut ids: Vec<u64> = links.keys().map(id).collect();
        ids.sort_unstable();
        let hash = report_hash(links.iter().map(|(peer, mutual)| (peer, *mutual)));
        PeerLinksReport { at, links, id: id(peer), ids, hash }
    }
}

/// Returns a short id, for comparisons in which names would be too slow.
fn id(incarnation_id: &IncarnationId) -> u64 {
    mix_bits(name_hash(incarnation_id) ^ mix_bits(incarnation_id.incarnation.0))
}

/// Returns the hash of a report.
pub fn report_hash<'a>(links: impl Iterator<Item = (&'a IncarnationId, bool)>) -> ReportHash {
    // Multiplying by an odd number keeps all bits.
    let of_link = |(peer, mutual)| id(peer).wrapping_mul(if mutual { 0x9e37_79b9_7f4a_7c15 } else { 1 });
    ReportHash(links.map(of_link).fold(0, u64::wrapping_add))
}

impl LinkGraph {
    /// Creates a graph without links. A pong counts for `evidence_window`, a peer's report for `report_window`. The
    /// latter should be a little longer than the time between two reports.
    pub fn new(me: IncarnationId, evidence_window: Duration, report_window: Duration) -> LinkGraph {
        let my_id = id(&me);
        LinkGraph {
            me,
            my_id,
            evidence_window,
            report_window,
            pongs: BTreeMap::new(),
            quiet: BTreeSet::new(),
            reports: BTreeMap::new(),
            named_by: HashMap::default(),
        }
    }

    /// Handles an answer of a linked peer.
    pub fn handle_pong(&mut self, peer: &IncarnationId, now: Instant) {
        self.pongs.insert(peer.clone(), now);
    }

    /// Handles a new link without periodic answers and reports.
    pub(crate) fn handle_quiet_link(&mut self, peer: &IncarnationId) {
        self.quiet.insert(peer.clone());
    }

    /// Handles that the peer of such a link has stopped answering. Returns whether that is news.
    pub(crate) fn handle_silence(&mut self, peer: &IncarnationId) -> bool {
        self.quiet.contains(peer) && self.pongs.remove(peer).is_some()
    }

    /// Handles the full list of links that a linked peer reports.
    pub fn handle_report(&mut self, peer: &IncarnationId, links: &[LinkReport], now: Instant) {
        // Most reports repeat the last one in the same order.
        if let Some(report) = self.reports.get_mut(peer)
            && report.links.iter().eq(links.iter().map(|link| (&link.peer, &link.mutual)))
        {
            report.at = now;
            return;
        }
        let links = links.iter().map(|link| (link.peer.clone(), link.mutual)).collect();
        self.replace_report(peer, Some(PeerLinksReport::new(peer, links, now)));
    }

    /// Handles the changes of a linked peer's report. Returns false if they do not follow on the report that is known
    /// here.
    pub fn handle_beat(&mut self, peer: &IncarnationId, beat: &Beat, now: Instant) -> bool {
        // The first beat of a quiet link has all links.
        if beat.before == ReportHash::default() && self.quiet.contains(peer) {
            self.handle_report(peer, &beat.changed, now);
            return true;
        }
        let Some(report) = self.reports.get_mut(peer).filter(|report| report.hash == beat.before) else {
            return false;
        };
        if beat.changed.is_empty() && beat.gone.is_empty() {
            report.at = now;
            return report.hash == beat.after;
        }
        let mut links = report.links.clone();
        links.extend(beat.changed.iter().map(|link| (link.peer.clone(), link.mutual)));
        for gone in &beat.gone {
            links.remove(gone);
        }
        let report = PeerLinksReport::new(peer, links, now);
        let is_complete = report.hash == beat.after;
        self.replace_report(peer, Some(report));
        is_complete
    }

    fn replace_report(&mut self, peer: &IncarnationId, report: Option<PeerLinksReport>) {
        let before = match report {
            Some(report) => self.reports.insert(peer.clone(), report),
            None => self.reports.remove(peer),
        };
        let (before, after) = (before.as_ref(), self.reports.get(peer));
        // Most links are in both reports.
        let named_only_in = |one: Option<&PeerLinksReport>,
                             other: Option<&PeerLinksReport>|
         -> Vec<IncarnationId> {
            let named = one.into_iter().flat_map(|report| report.links.keys());
            let is_new = |named: &&IncarnationId| other.is_none_or(|other| !other.links.contains_key(*named));
            named.filter(is_new).cloned().collect()
        };
        for named in named_only_in(after, before) {
            self.named_by.entry(named).or_default().push(peer.clone());
        }
        for gone in named_only_in(before, after) {
            let Some(reporters) = self.named_by.get_mut(&gone) else { continue };
            reporters.retain(|reporter| reporter != peer);
            if reporters.is_empty() {
                self.named_by.remove(&gone);
            }
        }
    }

    /// Returns the number of links that a peer has reported.
    pub fn links_reported(&self, peer: &IncarnationId) -> usize {
        self.reports.get(peer).map_or(0, |report| report.links.len())
    }

    /// Handles a pause in which this process did not run. Answers may wait in its sockets, so the known evidence does
    /// not age by the pause.
    pub fn handle_pause(&mut self, pause: Duration, now: Instant) {
        let pongs = self.pongs.values_mut();
        let reports = self.reports.values_mut().map(|report| &mut report.at);
        pongs.chain(reports).for_each(|at| *at = (*at + pause).min(now));
    }

    /// Handles the end of the link to a peer.
    pub fn handle_link_down(&mut self, peer: &IncarnationId) {
        self.pongs.remove(peer);
        self.quiet.remove(peer);
        self.replace_report(peer, None);
    }

    /// Returns this node's own report.
    pub fn report(&self, now: Instant) -> Vec<LinkReport> {
        let fresh = self.pongs.keys().filter(|peer| self.answers(peer, now));
        fresh
            .map(|peer| {
                let mutual = self.report_of(peer, now).is_some_and(|report| report.contains_key(&self.me));
                LinkReport { peer: peer.clone(), mutual }
            })
            .collect()
    }

    /// Returns whether the linked peer answered lately.
    pub fn answers(&self, peer: &IncarnationId, now: Instant) -> bool {
        self.pongs.get(peer).is_some_and(|at| {
            now.saturating_duration_since(*at) <= self.evidence_window || self.quiet.contains(peer)
        })
    }

    /// Returns the linked peers that reported lately that the incarnation answers them.
    pub fn reporters(
        &self,
        incarnation_id: &IncarnationId,
        now: Instant,
    ) -> impl Iterator<Item = &IncarnationId> {
        self.peers_reporting(incarnation_id).filter(move |peer| self.fresh_report(peer, now).is_some())
    }

    /// Returns the linked peers that have named the incarnation, even if long ago.
    fn peers_reporting(&self, incarnation_id: &IncarnationId) -> impl Iterator<Item = &IncarnationId> {
        self.named_by.get(incarnation_id).into_iter().flatten()
    }

    /// Returns whether the linked peer `from` reports a link to `to`.
    pub fn is_reported(&self, from: &IncarnationId, to: &IncarnationId, now: Instant) -> bool {
        self.report_of(from, now).is_some_and(|links| links.contains_key(to))
    }

    /// Returns the linked peer through which `destination` can be reached: both links work, and both ends of the second
    /// one report it. Returns `None` if there is no such peer, or if `destination` is linked itself. If there are
    /// several, returns the first in the order of [`relays`](LinkGraph::relays).
    pub fn next_hop(&self, destination: &IncarnationId, now: Instant) -> Option<&IncarnationId> {
        if self.answers(destination, now) {
            return None;
        }
        let through = self
            .peers_reporting(destination)
            .filter(|peer| self.answers(peer, now) && self.passes_on(peer, destination, now));
        through.min_by_key(|peer| self.relay_rank(destination, peer))
    }

    /// Returns the `wanted` incarnations that linked peers reach, whether or not they are linked themselves, each with
    /// the names of these peers. The order of the peers differs from pair to pair, so that the work is shared. Both
    /// ends of a pair compute the same order.
    pub fn relays(
        &self,
        wanted: impl Fn(&IncarnationId) -> bool,
        now: Instant,
    ) -> BTreeMap<IncarnationId, Vec<NodeName>> {
        let mut relays: BTreeMap<&IncarnationId, Vec<&IncarnationId>> = BTreeMap::new();
        for peer in self.reports.keys().filter(|peer| self.answers(peer, now)) {
            for (destination, mutual) in self.report_of(peer, now).into_iter().flatten() {
                if *mutual && *destination != self.me && wanted(destination) {
                    relays.entry(destination).or_default().push(peer);
                }
            }
        }
        let ranked = |(destination, mut peers): (&IncarnationId, Vec<&IncarnationId>)| {
            peers.sort_by_cached_key(|peer| self.relay_rank(destination, peer));
            (destination.clone(), peers.into_iter().map(|peer| peer.name.clone()).collect())
        };
        relays.into_iter().map(ranked).collect()
    }

    /// Ranks the peers between this node and `destination` (rendezvous hashing). The peer with the lowest number comes
    /// first.
    fn relay_rank(&self, destination: &IncarnationId, peer: &IncarnationId) -> u64 {
        let ends = name_hash(&self.me) ^ name_hash(destination);
        mix_bits(ends.wrapping_add(mix_bits(name_hash(peer))))
    }

    /// Returns whether the linked peer `through` has a link to `to` that both ends report as working.
    pub fn passes_on(&self, through: &IncarnationId, to: &IncarnationId, now: Instant) -> bool {
        self.report_of(through, now).is_some_and(|links| links.get(to) == Some(&true))
    }

    /// Returns whether a peer other than `incarnation_id` itself reports a link to it that works both ways.
    pub fn is_seen_by_others(&self, incarnation_id: &IncarnationId, now: Instant) -> bool {
        let mut others = self
            .peers_reporting(incarnation_id)
            .filter(|peer| *peer != incarnation_id && self.answers(peer, now));
        others.any(|peer| self.passes_on(peer, incarnation_id, now))
    }

    /// Returns what decides to which peers this node passes on the changes of `owner`, a linked peer.
    pub fn change_relay(&self, owner: &IncarnationId, now: Instant) -> ChangeRelay<'_> {
        ChangeRelay { graph: self, owner: self.fresh_report(owner, now), owner_id: id(owner), now }
    }

    fn fresh_report(&self, peer: &IncarnationId, now: Instant) -> Option<&PeerLinksReport> {
        let report = self.reports.get(peer)?;
        let is_fresh = match self.quiet.contains(peer) {
            true => self.pongs.contains_key(peer),
            false => now.saturating_duration_since(report.at) <= self.report_window,
        };
        is_fresh.then_some(report)
    }

    fn report_of(&self, peer: &IncarnationId, now: Instant) -> Option<&BTreeMap<IncarnationId, bool>> {
        Some(&self.fresh_report(peer, now)?.links)
    }
}

/// Decides to which peers this node passes on the changes of one linked owner.
#[derive(Clone, Copy, Debug)]
pub struct ChangeRelay<'a> {
    graph: &'a LinkGraph,
    owner: Option<&'a PeerLinksReport>,
    owner_id: u64,
    now: Instant,
}

impl ChangeRelay<'_> {
    /// Returns whether this node has to pass the owner's changes on to the linked `peer`. That is so if `peer` has no
    /// link to the owner, and this node is the chosen one among the peers that both of them report. Each pair has
    /// another chosen node, so that the work is shared. If the reports do not tell, the answer is yes: a superfluous
    /// delta is cheap.
    pub fn passes_on_to(self, peer: &IncarnationId) -> bool {
        let Some(peer) = self.graph.fresh_report(peer, self.now) else { return true };
        if peer.ids.binary_search(&self.owner_id).is_ok() {
            return false;
        }
        let Some(owner) = self.owner else { return true };
        // Rendezvous hashing (Thaler and Ravishankar, 1998), with the pair as the key.
        let pair = self.owner_id ^ peer.id;
        let first = common(&owner.ids, &peer.ids).min_by_key(|id| mix_bits(id ^ pair));
        first.is_none_or(|first| first == self.graph.my_id)
    }
}

/// Hashes a name with FNV-1a, which is the same on every machine.
fn name_hash(incarnation_id: &IncarnationId) -> u64 {
    let bytes = incarnation_id.name.as_str().bytes();
    bytes.fold(0xcbf2_9ce4_8422_2325, |hash, byte| (hash ^ u64::from(byte)).wrapping_mul(0x100_0000_01b3))
}

/// Mixes the bits of a number (the finisher of SplitMix64): every bit of the result depends on every bit of the number.
fn mix_bits(number: u64) -> u64 {
    let number = (number ^ (number >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    let number = (number ^ (number >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    number ^ (number >> 31)
}

/// Returns the numbers that two ascending lists have in common.
fn common(one: &[u64], other: &[u64]) -> impl Iterator<Item = u64> {
    let mut rest = other;
    one.iter().copied().filter(move |id| {
        while let [first, after @ ..] = rest
            && first < id
        {
            rest = after;
        }
        rest.first() == Some(id)
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::incarnation_id::Incarnation;

    fn incarnation_id(name: &str) -> IncarnationId {
        IncarnationId { name: NodeName::parse(&format!("{name}@host")).unwrap(), incarnation: Incarnation(1) }
    }

    fn link(name: &str, mutual: bool) -> LinkReport {
        LinkReport { peer: incarnation_id(name), mutual }
    }

    fn graph() -> LinkGraph {
        LinkGraph::new(incarnation_id("me"), Duration::from_secs(1), Duration::from_millis(750))
    }

    #[test]
    fn an_edge_counts_while_both_ends_report_it() {
        let (mut graph, now) = (graph(), Instant::now());
        graph.handle_pong(&incarnation_id("b"), now);
        graph.handle_report(&incarnation_id("b"), &[link("me", true), link("c", false)], now);
        assert_eq!(graph.next_hop(&incarnation_id("c"), now), None, "only one end says so");
        assert_eq!(graph.reporters(&incarnation_id("c"), now).collect::<Vec<_>>(), [&incarnation_id("b")]);

        graph.handle_report(&incarnation_id("b"), &[link("me", true), link("c", true)], now);
        assert_eq!(graph.next_hop(&incarnation_id("c"), now), Some(&incarnation_id("b")));
        assert_eq!(graph.next_hop(&incarnation_id("b"), now), None, "is linked itself");
        assert_eq!(graph.report(now), [link("b", true)]);

        let later = now + Duration::from_millis(800);
        assert_eq!(graph.next_hop(&incarnation_id("c"), later), None, "the report is too old");
        assert_eq!(graph.reporters(&incarnation_id("c"), later).count(), 0);
        assert!(graph.answers(&incarnation_id("b"), later));
        assert!(!graph.answers(&incarnation_id("b"), now + Duration::from_millis(1001)));
    }

    #[test]
    fn both_ends_of_a_pair_choose_the_same_peer_and_pairs_choose_differently() {
        let now = Instant::now();
        let between: Vec<String> = (0..8).map(|number| format!("between{number}")).collect();
        let seen_by = |me: &str, others: &[String]| {
            let mut graph =
                LinkGraph::new(incarnation_id(me), Duration::from_secs(1), Duration::from_millis(750));
            for peer in &between {
                graph.handle_pong(&incarnation_id(peer), now);
                let mut links: Vec<LinkReport> = others.iter().map(|other| link(other, true)).collect();
                links.push(link(me, true));
                graph.handle_report(&incarnation_id(peer), &links, now);
            }
            graph
        };
        let ends: Vec<String> = (0..12).map(|number| format!("end{number}")).collect();
        let graphs: Vec<LinkGraph> = ends.iter().map(|end| seen_by(end, &ends)).collect();
        let mut chosen = std::collections::BTreeSet::new();
        for (graph, me) in graphs.iter().zip(&ends) {
            let relays = graph.relays(|_| true, now);
            assert_eq!(relays.len(), ends.len() - 1, "everybody else, who is not linked");
            for (other, end) in graphs.iter().zip(&ends).filter(|(_, end)| *end != me) {
                let peers = &relays[&incarnation_id(end)];
                assert_eq!(peers.len(), between.len());
                assert_eq!(graph.next_hop(&incarnation_id(end), now).map(|peer| &peer.name), Some(&peers[0]));
                assert_eq!(other.next_hop(&incarnation_id(me), now).map(|peer| &peer.name), Some(&peers[0]));
                chosen.insert(peers[0].clone());
            }
        }
        assert!(chosen.len() >= 6, "the work is shared: {chosen:?}");
    }

    #[test]
    fn one_common_peer_passes_changes_on() {
        let now = Instant::now();
        let names = ["b", "c", "d"];
        let says = |name: &str| {
            let me = incarnation_id(name);
            let mut graph = LinkGraph::new(me, Duration::from_secs(1), Duration::from_millis(750));
            graph.handle_report(&incarnation_id("x"), &names.map(|name| link(name, true)), now);
            graph.handle_report(
                &incarnation_id("y"),
                &["b", "c", "d", "e"].map(|name| link(name, true)),
                now,
            );
            graph.handle_report(
                &incarnation_id("z"),
                &["b", "c", "d", "x"].map(|name| link(name, true)),
                now,
            );
            let passes_on = |graph: &LinkGraph, peer| {
                graph.change_relay(&incarnation_id("x"), now).passes_on_to(&incarnation_id(peer))
            };
            assert!(!passes_on(&graph, "z"), "it has a link to the owner");
            assert!(passes_on(&graph, "w"), "nobody knows");
            let is_one = passes_on(&graph, "y");
            graph.handle_link_down(&incarnation_id("x"));
            assert!(passes_on(&graph, "y"), "nobody knows");
            is_one
        };
        assert_eq!(names.into_iter().filter(|name| says(name)).count(), 1);
        assert!(!says("e"));
    }

    #[test]
    fn a_report_is_kept_up_to_date_by_its_changes() {
        let (mut graph, now) = (graph(), Instant::now());
        let hash = |links: &[LinkReport]| report_hash(links.iter().map(|link| (&link.peer, link.mutual)));
        let before = [link("me", false), link("c", true)];
        let after = [link("me", true), link("d", true)];
        let beat = Beat {
            before: hash(&before),
            changed: after.to_vec(),
            gone: vec![incarnation_id("c")],
            after: hash(&after),
            spare: false,
        };
        assert!(!graph.handle_beat(&incarnation_id("b"), &beat, now), "nothing is known that could change");
        graph.handle_report(&incarnation_id("b"), &before, now);
        assert!(graph.handle_beat(&incarnation_id("b"), &beat, now));
        assert!(graph.is_reported(&incarnation_id("b"), &incarnation_id("d"), now));
        assert!(!graph.is_reported(&incarnation_id("b"), &incarnation_id("c"), now));
        assert!(!graph.handle_beat(&incarnation_id("b"), &beat, now), "that was another report");

        let same = Beat { before: hash(&after), changed: Vec::new(), gone: Vec::new(), ..beat };
        let later = now + Duration::from_millis(500);
        assert!(graph.handle_beat(&incarnation_id("b"), &same, later));
        assert!(graph.is_reported(
            &incarnation_id("b"),
            &incarnation_id("d"),
            later + Duration::from_millis(500)
        ));
    }
}
