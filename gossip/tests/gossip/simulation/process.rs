//! A running node in the simulation, with a model of what its application did and saw.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use rumormq_gossip::probe::HashMismatchRepairTimer;
use rumormq_gossip::{
    Change, Config, Element, IncarnationId, Node, NodeName, Orphans, SetId, SetKind, SetSpec, Stamp, Status,
    Winner,
};

use crate::simulation::membership::Membership;

pub const SETS: [SetSpec; 3] = [
    SetSpec::plain("routes"),
    SetSpec::stamped("sessions", Orphans::Dropped),
    SetSpec::stamped("retained", Orphans::Adopted),
];

pub fn is_stamped(set: usize) -> bool {
    SETS[set].kind != SetKind::Plain
}

/// The elements of every set by key. For stamped sets these are the node's last writes, including tombstones.
pub type Content = Vec<BTreeMap<Vec<u8>, Kept>>;

/// The data that an application keeps of an element.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Kept {
    pub value: Option<Vec<u8>>,
    pub stamp: Stamp,
}

/// The stamp, the writer and the value of a write. For its clients, a node that begins a new lane is still the same.
pub type Seen = (Stamp, NodeName, Option<Vec<u8>>);

pub fn seen(winner: &Winner) -> Seen {
    let value = winner.entry.value().map(<[u8]>::to_vec);
    (winner.entry.stamp(), winner.replica.name.clone(), value)
}

pub struct Process {
    /// Tells the processes of one host apart.
    pub life: u64,
    pub node: Node,
    pub status: Status,
    /// The data that its application has in the own lanes.
    pub truth: Content,
    pub membership: Membership,
    /// The connections, by the host of the peer.
    pub connections: BTreeMap<usize, Connection>,
    /// Connections that were begun and not answered yet, by the host of the peer.
    pub dialing: BTreeMap<usize, u64>,
    pub tick_at: Option<Duration>,
    /// The elements of others' lanes, as events alone report them.
    pub seen: BTreeMap<(SetId, IncarnationId), BTreeMap<Element, i64>>,
    /// The winners of stamped sets, as events and results alone report them.
    pub winners: Vec<BTreeMap<Vec<u8>, Seen>>,
    pub awaited: u64,
    pub settled: u64,
}

pub struct Connection {
    pub id: u64,
    pub peer: IncarnationId,
    pub since: Duration,
    pub last_pong: Duration,
    pub trickle: HashMismatchRepairTimer,
}

impl Process {
    /// Starts a node. It restores `content` before it sends anything.
    pub fn start(life: u64, me: IncarnationId, config: Config, content: Content, now: Instant) -> Process {
        let mut node = Node::new(config, me, &SETS, now);
        if life.is_multiple_of(2) {
            node.work_in_turns();
        }
        for (set, elements) in (0..).map(SetId).zip(&content) {
            for (key, kept) in elements {
                match is_stamped(usize::from(set.0)) {
                    true => node.restore(set, key, kept.value.as_deref(), kept.stamp, now),
                    false => Some(node.insert(set, key, kept.value.as_deref().unwrap_or_default(), now)),
                };
            }
        }
        let restored = (0..SETS.len()).map(|set| match is_stamped(set) {
            true => {
                node.winners(SetId(set as u8)).map(|won| (won.entry.key().to_vec(), seen(&won))).collect()
            }
            false => BTreeMap::new(),
        });
        let restored = restored.collect();
        Process {
            life,
            node,
            status: Status::Running,
            truth: content,
            membership: Membership::default(),
            connections: BTreeMap::new(),
            dialing: BTreeMap::new(),
            tick_at: None,
            seen: BTreeMap::new(),
            winners: restored,
            awaited: 0,
            settled: 0,
        }
    }

    /// Notes another winner for a key of a stamped set. Returns false if the previous winner was not the one that is
    /// reported.
    pub fn note_winner(&mut self, set: SetId, before: Option<&Winner>, after: Option<&Winner>) -> bool {
        let Some(key) = before.or(after).map(|winner| winner.entry.key().to_vec()) else { return false };
        let winners = &mut self.winners[usize::from(set.0)];
        let known = match after {
            Some(after) => winners.insert(key, seen(after)),
            None => winners.remove(&key),
        };
        known == before.map(seen)
    }

    pub fn note_change(&mut self, set: SetId, incarnation_id: IncarnationId, change: Change) {
        let seen = self.seen.entry((set, incarnation_id)).or_default();
        for (elements, by) in [(change.added, 1), (change.removed, -1)] {
            for (_, element) in elements {
                let count = seen.entry(element.clone()).or_default();
                *count += by;
                if *count == 0 {
                    seen.remove(&element);
                }
            }
        }
    }

    /// Returns the difference between the data that the events report and the data of the node, if there is any.
    pub fn events_disagree(&self) -> Option<String> {
        for set in (0..SETS.len()).map(|set| SetId(set as u8)) {
            if is_stamped(usize::from(set.0)) {
                let winners = self.node.winners(set);
                let held: BTreeMap<Vec<u8>, Seen> =
                    winners.map(|winner| (winner.entry.key().to_vec(), seen(&winner))).collect();
                let seen = &self.winners[usize::from(set.0)];
                if held != *seen || held.len() as u64 != self.node.winner_count(set) {
                    return Some(format!("{} holds {held:?}, its events say {seen:?}", self.node.me()));
                }
                continue;
            }
            let mut held: BTreeMap<IncarnationId, BTreeMap<Element, i64>> = BTreeMap::new();
            for (incarnation_id, element) in self.node.elements(set, true) {
                if incarnation_id != self.node.me() {
                    *held.entry(incarnation_id.clone()).or_default().entry(element.clone()).or_default() += 1;
                }
            }
            let seen: BTreeMap<IncarnationId, BTreeMap<Element, i64>> = self
                .seen
                .iter()
                .filter(|((of, _), elements)| *of == set && !elements.is_empty())
                .map(|((_, incarnation_id), elements)| (incarnation_id.clone(), elements.clone()))
                .collect();
            if held != seen {
                return Some(format!("{} holds {held:?}, its events say {seen:?}", self.node.me()));
            }
        }
        None
    }
}
