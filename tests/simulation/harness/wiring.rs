//! A random graph of the nodes that reach each other. It changes, and has one-way links, lossy links and links without UDP.
//!
//! The nodes without a fault are always connected, unless the operator lets a relay fail. Only then does the checker see a partition.

use std::collections::{BTreeMap, BTreeSet};

use support::random::Random;

use crate::harness::layout::Layout;
use crate::harness::world::{HostId, Line, Millis, Network};

/// The time in which nodes have a link where the network has begun to allow one.
pub const LINKED_WITHIN: Millis = 8_000;

type Pair = (HostId, HostId);

#[derive(Clone, Copy, Debug)]
enum Cable {
    Clean,
    /// The cable loses this share of the packets.
    Lossy(f64),
    WithoutUdp,
}

type Cables = BTreeMap<Pair, Cable>;

pub struct Wiring {
    random: Random,
    /// With sites, only the nodes of the first one are wired.
    layout: Option<Layout>,
    cables: Cables,
    /// The cables that are laid already, and replace the others at the next change.
    coming: Option<Cables>,
    change_at: Millis,
    /// The ways that this wiring has cut.
    cuts: BTreeSet<Pair>,
}

impl Wiring {
    pub fn new(seed: u64, layout: Option<Layout>) -> Wiring {
        Wiring {
            layout,
            random: Random::of(seed, 5),
            cables: Cables::new(),
            coming: None,
            change_at: 20_000,
            cuts: BTreeSet::new(),
        }
    }

    /// Connects a new node to one or two of `others`, which have no fault.
    pub fn attach(&mut self, network: &mut Network, node: HostId, others: &[HostId], members: &[HostId]) {
        if self.wired(&[node]).is_empty() {
            return;
        }
        let (others, members) = (&self.wired(others)[..], &self.wired(members)[..]);
        for _ in 0..others.len().min(1 + self.random.below(2)) {
            let cable = (pair(node, *self.random.one_of(others)), Cable::Clean);
            self.coming.iter_mut().chain([&mut self.cables]).for_each(|cables| cables.extend([cable]));
        }
        self.apply(network, &[members, &[node]].concat());
    }

    /// Lays the next graph beside the present one, or removes the present one, if it is time. `sound` are the members that have
    /// had no fault for [`LINKED_WITHIN`]. Returns whether anything has changed.
    pub fn review(&mut self, network: &mut Network, members: &[HostId], sound: &[HostId]) -> bool {
        if network.now < self.change_at {
            return false;
        }
        let (members, sound) = (&self.wired(members), &self.wired(sound));
        match self.coming.take() {
            Some(coming) if connects(&coming, members, sound) => self.cables = coming,
            _ => self.coming = Some(self.draw(members)),
        }
        self.change_at = network.now + LINKED_WITHIN + self.random.number() % 12_000;
        self.apply(network, members);
        true
    }

    /// Returns whether the `sound` members reach each other, and each other member reaches one of them.
    pub fn connects(&self, members: &[HostId], sound: &[HostId]) -> bool {
        connects(&self.cables, &self.wired(members), &self.wired(sound))
    }

    fn wired(&self, nodes: &[HostId]) -> Vec<HostId> {
        nodes.iter().copied().filter(|node| self.layout.is_none_or(|it| it.site_of(*node) == 0)).collect()
    }

    /// Returns the share of packets that the worst cable loses.
    pub fn loss(&self) -> f64 {
        let cables = self.coming.iter().chain([&self.cables]).flat_map(BTreeMap::values);
        cables.map(|cable| if let Cable::Lossy(loss) = cable { *loss } else { 0.0 }).fold(0.0, f64::max)
    }

    /// Returns a chain of the members in any order, mostly closed to a ring, with up to two further cables.
    fn draw(&mut self, members: &[HostId]) -> Cables {
        let mut order = members.to_vec();
        order.sort_by_cached_key(|_| self.random.number());
        order.extend((self.random.below(4) > 0).then_some(order[0]));
        let mut pairs: Vec<_> = order.windows(2).map(|ends| pair(ends[0], ends[1])).collect();
        for _ in 0..self.random.below(3) {
            pairs.push(pair(*self.random.one_of(members), *self.random.one_of(members)));
        }
        use Cable::*;
        let kinds = [Clean, Clean, Clean, Clean, Clean, Lossy(0.02), Lossy(0.1), Lossy(0.3), WithoutUdp];
        pairs
            .into_iter()
            .filter(|(one, other)| one != other)
            .map(|it| (it, *self.random.one_of(&kinds)))
            .collect()
    }

    fn apply(&mut self, network: &mut Network, members: &[HostId]) {
        std::mem::take(&mut self.cuts).into_iter().for_each(|way| network.cut(way, false));
        for (low, high) in members
            .iter()
            .flat_map(|low| members.iter().filter(move |it| *it > low).map(move |it| (*low, *it)))
        {
            let ways = [(low, high), (high, low)];
            let cable = self.cables.get(&ways[0]).or(self.coming.as_ref().and_then(|it| it.get(&ways[0])));
            for way in ways {
                network.without_udp.remove(&way);
                if network.lines.get(&way).is_some_and(|line| line.rate == Line::LAN.rate) {
                    network.lines.remove(&way);
                }
                match cable {
                    Some(Cable::Lossy(loss)) => {
                        _ = network.lines.entry(way).or_insert(Line { loss: *loss, ..Line::LAN })
                    }
                    Some(Cable::WithoutUdp) => _ = network.without_udp.insert(way),
                    Some(Cable::Clean) | None => {}
                }
            }
            if cable.is_none() {
                // A quarter of the missing links work in one direction.
                let one_way = self.random.below(8);
                self.cuts.extend(ways.get(one_way..=one_way).unwrap_or(&ways));
            }
        }
        self.cuts.iter().for_each(|way| network.cut(*way, true));
    }
}

fn pair(one: HostId, other: HostId) -> Pair {
    (one.min(other), one.max(other))
}

fn connects(cables: &Cables, members: &[HostId], sound: &[HostId]) -> bool {
    let is_beside =
        |node: &HostId, others: &[HostId]| others.iter().any(|it| cables.contains_key(&pair(*node, *it)));
    let mut reached: Vec<HostId> = sound.iter().take(1).copied().collect();
    while let Some(next) = sound.iter().find(|node| !reached.contains(node) && is_beside(node, &reached)) {
        reached.push(*next);
    }
    members.iter().all(|node| reached.contains(node) || is_beside(node, &reached))
}
