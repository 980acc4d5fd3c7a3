//! Dials seeds, and members to which there is no working link.

mod attempts;
mod connect;
mod host;

pub(in crate::cluster) use host::dial_site;

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_gossip::chitchat::Spell;
use rumormq_gossip::{MemberState, NodeName, ReplicaId};

use self::attempts::{Attempts, TargetStatus, Urgency};
use self::connect::CONNECT_MAX;
use self::host::{DialOutcome, dial_address, dial_host};
use crate::cluster::{Cluster, ClusterContext, ClusterTransport, wakeups};
use crate::machine::clock;

/// The node with the lower name dials at once. The other one waits for this time first.
const COURTESY: Duration = Duration::from_millis(500);
/// If no ping was answered on a link for this long, the peer is dialled again. A longer time makes an outage last
/// longer after the network is back.
const MUTE_AFTER: Duration = Duration::from_secs(2);
/// This longer time applies if datagrams of the peer arrived all the time. Then there was no outage, but packets are
/// lost. TCP usually gets through sooner than a new connection would, and a relay takes over meanwhile. After this
/// time, the peer is dialled again, in case a firewall has forgotten the connection.
const LOSSY_AFTER: Duration = Duration::from_secs(7);
/// For this long a datagram shows that its sender can be reached. In a large cluster, a member sends one about every
/// second.
const DATAGRAM_SPEAKS: Duration = Duration::from_secs(2);

/// After this time without any other site, the seeds are dialled again. One may be the only address that leads there.
const CUT_OFF_AFTER: Duration = Duration::from_secs(8);

/// The nodes to dial, and when to try again. Limited by the number of seeds and members.
#[derive(Debug)]
pub struct Dialer {
    targets: Mutex<BTreeMap<Target, Attempts>>,
    /// The result of the last attempt at each seed. It has its own lock, and no other lock is taken while that is held.
    outcomes: Mutex<BTreeMap<String, DialOutcome>>,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Target {
    Seed(String),
    Member(NodeName),
}

/// How seeds are dialled: at once, whatever is known about them.
const SEED: TargetStatus =
    TargetStatus { urgency: Urgency::Seed, heard: false, held: false, courtesy: Duration::ZERO };

impl Dialer {
    /// Creates a dialer that has not dialled any node yet.
    pub fn new(seeds: &[String]) -> Dialer {
        let now = clock::now();
        let targets = seeds.iter().map(|seed| (Target::Seed(seed.clone()), Attempts::new(SEED, now)));
        Dialer { targets: Mutex::new(targets.collect()), outcomes: Mutex::default() }
    }

    /// Returns whether there is no other node to wait for: there are no seeds, or all of them are this node.
    pub fn is_alone(&self) -> bool {
        let targets = self.targets.lock();
        targets.iter().all(|(target, attempts)| matches!(target, Target::Member(_)) || attempts.is_itself())
    }

    /// Returns the reason why there is no link to a seed, as text.
    pub fn reason(&self, seed: &str) -> String {
        match self.outcomes.lock().get(seed) {
            Some(DialOutcome::Itself) => "this is the node itself".to_owned(),
            Some(DialOutcome::Failed(reason)) => reason.clone(),
            Some(DialOutcome::Linked) => "the link was closed again".to_owned(),
            None => "no answer yet".to_owned(),
        }
    }

    /// Begins an attempt if it is time for one. Returns the number of earlier attempts.
    fn begin(&self, target: &Target, status: TargetStatus, now: Instant) -> Option<usize> {
        let mut targets = self.targets.lock();
        let attempts = targets.entry(target.clone()).or_insert_with(|| Attempts::new(status, now));
        attempts.begin(status, CONNECT_MAX, now)
    }

    fn end(&self, target: &Target, lasted: Duration, itself: bool) {
        let random = f64::from(getrandom::u32().unwrap_or(u32::MAX / 2)) / f64::from(u32::MAX);
        if let Some(attempts) = self.targets.lock().get_mut(target) {
            attempts.end(lasted, itself, 0.75 + random / 2.0, clock::now());
        }
    }

    /// Stops trying seeds that are not in this list any more.
    fn retain_seeds(&self, seeds: &[String]) {
        self.outcomes.lock().retain(|seed, _| seeds.contains(seed));
        self.targets.lock().retain(|target, attempts| match target {
            Target::Seed(seed) => attempts.is_running() || seeds.contains(seed),
            Target::Member(_) => true,
        });
    }

    /// Forgets members that do not need to be dialled. If they need it again later, their attempts start from zero.
    fn forget(&self, keep: impl Fn(&NodeName) -> bool) {
        self.targets.lock().retain(|target, attempts| match target {
            Target::Seed(_) => true,
            Target::Member(name) => attempts.is_running() || keep(name),
        });
    }
}

/// Dials until the task is dropped.
pub async fn run(cluster: Arc<Cluster>) {
    let mut reached_at = clock::now();
    while !cluster.transport.has_ended() {
        let now = clock::now();
        cluster.review_links(now);
        let members = cluster.members_to_dial(now);
        cluster.transport.dialer.forget(|name| members.contains_key(name));
        for (name, (address, status)) in members {
            dial_member(&cluster, name, address, status, now);
        }
        // A node with any link hears of the other members by gossip. A node without links keeps trying its seeds and
        // the members that it knew.
        if !cluster.context.sites.round_trip().is_zero() || !cluster.context.sites.lines().is_empty() {
            reached_at = now;
        }
        if let Some(seeds) = cluster.seeds_to_dial(now.saturating_duration_since(reached_at)) {
            cluster.transport.dialer.retain_seeds(&seeds);
            for seed in seeds {
                dial_seed(&cluster, seed, now);
            }
        }
        wakeups::sleep(cluster.round()).await;
    }
}

fn dial_seed(cluster: &Arc<Cluster>, seed: String, now: Instant) {
    let target = Target::Seed(seed.clone());
    let Some(turn) = cluster.transport.dialer.begin(&target, SEED, now) else { return };
    let cluster = cluster.clone();
    tokio::spawn(async move {
        let outcome = dial_host(&cluster, &seed, turn).await;
        let itself = outcome == DialOutcome::Itself;
        cluster.transport.dialer.outcomes.lock().insert(seed, outcome);
        cluster.transport.dialer.end(&target, clock::since(now), itself);
    });
}

fn dial_member(
    cluster: &Arc<Cluster>,
    name: NodeName,
    address: SocketAddr,
    status: TargetStatus,
    now: Instant,
) {
    let target = Target::Member(name.clone());
    if cluster.transport.dialer.begin(&target, status, now).is_none() {
        return;
    }
    let cluster = cluster.clone();
    tokio::spawn(async move {
        let outcome = dial_address(&cluster, address, || !cluster.context.is_answered(&name, now)).await;
        cluster.transport.dialer.end(&target, clock::since(now), outcome == DialOutcome::Itself);
    });
}

impl Cluster {
    /// Returns the seeds to dial, if any. This node has reached no other site for this time.
    fn seeds_to_dial(&self, cut_off_for: Duration) -> Option<Vec<String>> {
        let (context, has_links) = (&self.context, self.context.has_links());
        if !context.has_sites() {
            return (!has_links).then(|| self.transport.seeds());
        }
        // A seed may be in another site, and a new line would replace the one that this site has.
        let (near, knows_sites) = (self.transport.gossip_seeds(), !context.peers.far_nodes().is_empty());
        let is_due =
            !knows_sites || cut_off_for > if near.is_empty() { Duration::ZERO } else { CUT_OFF_AFTER };
        match (has_links, is_due) {
            (true, _) => (is_due && cut_off_for > COURTESY).then(|| context.config.seeds.clone()),
            (false, true) => Some(self.transport.seeds()),
            (false, false) => Some(near),
        }
    }

    /// Returns the members to which this node should have a link, or a better one than it has.
    fn members_to_dial(&self, now: Instant) -> BTreeMap<NodeName, (SocketAddr, TargetStatus)> {
        let mut members = BTreeMap::new();
        let me = self.sets.me();
        let addresses = self.context.members.addresses();
        let node = self.sets.node();
        for (replica, address, beats) in addresses {
            let vouched = node.vouches_for(&replica, now);
            let status = match node.member_state(&replica) {
                _ if replica.name == me.name || node.has_left(&replica) => None,
                _ if node.is_far(&replica) || self.context.is_far(&replica.name) => None,
                Some(MemberState::Stopped | MemberState::Left) => None,
                // Dead members have no place in the link grid. Any node that reaches them again brings them back.
                Some(MemberState::Alive | MemberState::Suspect)
                    if !node.wants_link(&replica.name) && !self.transport.demand.is_for(&replica.name) =>
                {
                    None
                }
                _ => self.transport.target_status(&replica, address, beats, vouched, now),
            };
            // The newest incarnation comes last.
            match status {
                Some(status) => members.insert(replica.name.clone(), (address, status)),
                None => members.remove(&replica.name),
            };
        }
        members
    }
}

impl ClusterTransport {
    fn target_status(
        &self,
        replica: &ReplicaId,
        address: SocketAddr,
        beats: bool,
        vouched: bool,
        now: Instant,
    ) -> Option<TargetStatus> {
        let membership = self.membership.read();
        let spell = membership.as_ref().and_then(|membership| membership.heard(address));
        let spell = spell.filter(|spell| now.saturating_duration_since(spell.last) < DATAGRAM_SPEAKS);
        let link = self.context.peers.link_to(&replica.name);
        if let Some(link) = &link
            && !is_mute(link.answered(), vouched, spell, now)
        {
            return None;
        }
        let me = &self.context.config.replica.name;
        Some(TargetStatus {
            urgency: if beats || vouched || spell.is_some() { Urgency::Live } else { Urgency::Dead },
            heard: spell.is_some(),
            held: link.is_some_and(|link| link.dialled_by == *me),
            courtesy: if *me > replica.name { COURTESY } else { Duration::ZERO },
        })
    }
}

impl ClusterContext {
    /// Returns whether the present link to a member has worked again since another one was dialled.
    fn is_answered(&self, name: &NodeName, since: Instant) -> bool {
        let link = self.peers.link_to(name);
        link.is_some_and(|link| link.answered() > since)
    }
}

/// Returns whether to replace a link whose last answer came at `answered`. The system repeats lost packets at longer
/// and longer intervals, so after an outage a new connection is faster. If nothing suggests that the peer can be
/// reached, the present link may as well wait.
fn is_mute(answered: Instant, vouched: bool, spell: Option<Spell>, now: Instant) -> bool {
    let silence = now.saturating_duration_since(answered);
    let there = vouched || spell.is_some_and(|spell| spell.last > answered + MUTE_AFTER / 2);
    let lossy = spell.is_some_and(|spell| spell.since <= answered);
    there && silence > if lossy { LOSSY_AFTER } else { MUTE_AFTER }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_link_is_replaced_soon_after_a_cut_and_late_if_packets_are_lost() {
        let start = Instant::now();
        let at = |ms| start + Duration::from_millis(ms);
        let spell = |since, last| Some(Spell { since: at(since), last: at(last) });
        // The last answer came after 10 s.
        let mute = |vouched, spell, ms| is_mute(at(10_000), vouched, spell, at(ms));
        assert!(!mute(false, None, 20_000), "nobody is there");
        assert!(
            !mute(true, None, 12_000) && mute(true, None, 12_001),
            "others have answers, datagrams are blocked"
        );
        assert!(!mute(false, spell(11_900, 12_000), 12_000), "the way was cut and is free again");
        assert!(mute(false, spell(11_900, 12_000), 12_001));
        assert!(!mute(true, spell(0, 16_900), 17_000), "datagrams came all the time");
        assert!(mute(true, spell(0, 16_900), 17_001));
        assert!(mute(false, spell(0, 16_900), 17_001));
    }
}
