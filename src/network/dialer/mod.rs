//! Decides when to dial each seed and member.

mod attempts;

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_gossip::NodeName;
use rumormq_gossip::probe::NetworkConditions;
use rumormq_machine::clock;

use attempts::DialAttempts;
pub use attempts::{DialTargetStatus, DialUrgency};

/// Longest time for a connection to open.
pub const DIAL_CONNECT_TIMEOUT: Duration = Duration::from_millis(1500);
/// This much of the network's pause for background traffic does not lengthen the wait after a failure, so a LAN adds nothing.
const IGNORED_NETWORK_PAUSE: Duration = Duration::from_millis(20);

/// The result of an attempt to dial a node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum DialOutcome {
    /// The attempt led to a link, which has ended or was not needed any more.
    Linked,
    /// The address belongs to this node itself.
    Itself,
    /// The attempt failed for this reason.
    Failed(String),
}

/// The nodes to dial, and when to try again. Limited by the number of seeds and members.
#[derive(Debug)]
pub struct NodeDialer {
    targets: Mutex<BTreeMap<NodeDialTarget, DialAttempts>>,
    /// The result of the last attempt at each seed. It has its own lock, and no other lock is taken while that is held.
    outcomes: Mutex<BTreeMap<String, DialOutcome>>,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum NodeDialTarget {
    Seed(String),
    Member(NodeName),
    /// The other addresses of a member that has a link.
    BetterNetwork(NodeName),
}

/// How seeds are dialled: at once, whatever is known about them.
pub(crate) const SEED_DIAL_STATUS: DialTargetStatus =
    DialTargetStatus { urgency: DialUrgency::Seed, heard: false, held: false, courtesy: Duration::ZERO };

impl NodeDialer {
    /// Creates a dialer that has not dialled any node yet.
    pub fn new(seeds: &[String]) -> NodeDialer {
        let now = clock::now();
        let targets = seeds
            .iter()
            .map(|seed| (NodeDialTarget::Seed(seed.clone()), DialAttempts::new(SEED_DIAL_STATUS, now)));
        NodeDialer { targets: Mutex::new(targets.collect()), outcomes: Mutex::default() }
    }

    /// Returns whether there is no other node to wait for: there are no seeds, or all of them are this node.
    pub fn is_alone(&self) -> bool {
        let targets = self.targets.lock();
        targets.iter().all(|(target, attempts)| {
            !matches!(target, NodeDialTarget::Seed(_)) || attempts.has_dialled_self()
        })
    }

    /// Returns the reason why there is no link to a seed, as text.
    pub fn reason(&self, seed: &str) -> String {
        match self.outcomes.lock().get(seed) {
            Some(DialOutcome::Itself) => {
                "this is the node itself; check that --join names another one".to_owned()
            }
            Some(DialOutcome::Failed(reason)) => reason.clone(),
            Some(DialOutcome::Linked) => "the link was closed again".to_owned(),
            None => "no answer yet".to_owned(),
        }
    }

    /// Records the start of an attempt to dial `target`, and returns the number of earlier attempts. Returns `None` if
    /// no attempt is due, or if `take_room` then gets no room in the send window.
    pub(crate) fn begin(
        &self,
        target: &NodeDialTarget,
        status: DialTargetStatus,
        network: NetworkConditions,
        take_room: impl FnOnce() -> bool,
        now: Instant,
    ) -> Option<usize> {
        let mut targets = self.targets.lock();
        let attempts = targets.entry(target.clone()).or_insert_with(|| DialAttempts::new(status, now));
        attempts.pause = 2 * network.pause().saturating_sub(IGNORED_NETWORK_PAUSE);
        (attempts.is_due(status, now) && take_room()).then(|| attempts.begin(DIAL_CONNECT_TIMEOUT, now))
    }

    /// Returns the next time at which an attempt may become due.
    pub(crate) fn poll_timeout(&self, now: Instant) -> Option<Instant> {
        self.targets.lock().values().map(DialAttempts::due).filter(|at| *at > now).min()
    }

    /// Returns whether a member is being dialled.
    pub(crate) fn is_dialling_member(&self, name: &NodeName) -> bool {
        self.targets.lock().contains_key(&NodeDialTarget::Member(name.clone()))
    }

    /// Returns the number of running attempts that have not become links. `status_of` returns `None` for a target that needs no dial.
    pub(crate) fn unanswered(
        &self,
        status_of: impl Fn(&NodeDialTarget) -> Option<DialTargetStatus>,
    ) -> usize {
        let targets = self.targets.lock();
        targets
            .iter()
            .filter(|(target, it)| status_of(target).is_some_and(|status| it.is_unanswered(status.held)))
            .count()
    }

    /// Returns how many attempts at a member have failed in a row.
    pub(crate) fn failures(&self, name: &NodeName) -> u32 {
        self.targets.lock().get(&NodeDialTarget::Member(name.clone())).map_or(0, DialAttempts::failures)
    }

    pub(crate) fn end(&self, target: &NodeDialTarget, lasted: Duration, itself: bool) {
        let random = f64::from(getrandom::u32().unwrap_or(u32::MAX / 2)) / f64::from(u32::MAX);
        if let Some(attempts) = self.targets.lock().get_mut(target) {
            attempts.end(lasted, itself, 0.75 + random / 2.0, clock::now());
        }
    }

    /// Stops trying seeds that are not in this list any more.
    pub(crate) fn retain_seeds(&self, seeds: &[String]) {
        self.outcomes.lock().retain(|seed, _| seeds.contains(seed));
        self.targets.lock().retain(|target, attempts| match target {
            NodeDialTarget::Seed(seed) => attempts.is_running() || seeds.contains(seed),
            NodeDialTarget::Member(_) | NodeDialTarget::BetterNetwork(_) => true,
        });
    }

    /// Forgets members that do not need to be dialled. If they need it again later, their attempts start from zero.
    pub(crate) fn forget(&self, keep: impl Fn(&NodeName) -> bool) {
        self.targets.lock().retain(|target, attempts| match target {
            NodeDialTarget::Seed(_) | NodeDialTarget::BetterNetwork(_) => true,
            NodeDialTarget::Member(name) => attempts.is_running() || keep(name),
        });
    }

    /// Stops looking for a better network to all but these members.
    pub(crate) fn retain_better_networks(&self, members: &[NodeName]) {
        self.targets.lock().retain(|target, attempts| match target {
            NodeDialTarget::BetterNetwork(name) => attempts.is_running() || members.contains(name),
            NodeDialTarget::Seed(_) | NodeDialTarget::Member(_) => true,
        });
    }

    /// Notes how the last attempt for a seed has ended.
    pub fn note_outcome(&self, seed: String, outcome: DialOutcome) {
        self.outcomes.lock().insert(seed, outcome);
    }
}
