//! Detectors on a network in memory. A seed always gives the same run.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use crate::probe::{
    DetectorEvent, FailureDetector, MemberConnection, MemberConnectionKind, MemberId, MemberLiveness,
    ProbeFirstHop, ProbePacket, StateHashes,
};

pub struct Network {
    pub nodes: Vec<FailureDetector>,
    pub ids: Vec<MemberId>,
    pub now: Instant,
    /// The shortest time for one direction. A packet takes up to a quarter more.
    pub delay: Duration,
    /// A node whose packets take this time instead.
    pub slow_node: Option<(usize, Duration)>,
    pub loss_percent: u64,
    /// The pairs of sender and receiver between which nothing passes.
    pub cut: BTreeSet<(usize, usize)>,
    /// All packets, each with its sender and its receiver.
    pub sent: Vec<(usize, usize, ProbePacket)>,
    /// All verdicts of death: the time, the judging node and the dead one.
    pub deaths: Vec<(Instant, usize, usize)>,
    /// The time until which each node stands still.
    pub paused: Vec<Instant>,
    due: Vec<Instant>,
    in_flight: BTreeMap<(Instant, u64), (usize, usize, bool, ProbePacket)>,
    random: u64,
}

impl Network {
    /// Creates a LAN whose nodes have just heard of each other.
    pub fn new(size: usize, seed: u64) -> Network {
        println!("{size} nodes, seed {seed}");
        let id = |node| MemberId::from_number(MemberId::from_number(node as u64).hash_with(seed));
        let (ids, now) = (Vec::from_iter((0..size).map(id)), Instant::now());
        let mut nodes =
            Vec::from_iter(ids.iter().map(|id| FailureDetector::new(*id, Duration::from_millis(1800), now)));
        nodes.iter_mut().for_each(|node| ids.iter().for_each(|id| node.handle_member(*id, now)));
        Network {
            nodes,
            ids,
            now,
            delay: Duration::from_micros(300),
            slow_node: None,
            loss_percent: 0,
            cut: BTreeSet::new(),
            sent: Vec::new(),
            deaths: Vec::new(),
            paused: vec![now; size],
            due: vec![now; size],
            in_flight: BTreeMap::new(),
            random: seed,
        }
    }

    /// Creates a LAN that has run for a while.
    pub fn settled(size: usize, seed: u64) -> Network {
        let mut network = Network::new(size, seed);
        network.run(5000);
        assert!(network.is_whole());
        network.sent.clear();
        network
    }

    /// Creates a ring, in which each node has links to two others, and reaches no further one.
    pub fn ring(size: usize, seed: u64) -> Network {
        let mut network = Network::settled(size, seed);
        let is_edge = |one: usize, other| [1, size - 1].contains(&one.abs_diff(other));
        network.cut_where(|one, other| !is_edge(one, other));
        for (one, other) in network.pairs() {
            let is_relay = is_edge(one, other);
            let kind = if is_relay { MemberConnectionKind::Link } else { MemberConnectionKind::Path };
            let (node, id) = (&mut network.nodes[one], network.ids[other]);
            node.handle_way(
                id,
                Some(MemberConnection {
                    id: 1,
                    kind,
                    is_relay,
                    is_of_lan: false,
                    round_trip: Duration::ZERO,
                }),
                network.now,
            );
            node.members.get_mut(&id).unwrap().answers_since.take_if(|_| !is_relay);
        }
        network
    }

    fn pairs(&self) -> impl Iterator<Item = (usize, usize)> + use<> {
        let size = self.nodes.len();
        (0..size * size).map(move |it| (it / size, it % size)).filter(|(one, other)| one != other)
    }

    /// Cuts pairs of nodes in both directions.
    pub fn cut_where(&mut self, is_cut: impl Fn(usize, usize) -> bool) {
        self.cut.extend(self.pairs().filter(|&(one, other)| is_cut(one, other) || is_cut(other, one)));
    }

    pub fn is_live(&self, judge: usize, member: usize) -> bool {
        self.nodes[judge].health(self.ids[member]).is_some_and(MemberLiveness::is_live)
    }

    pub fn is_whole(&self) -> bool {
        self.pairs().all(|(one, other)| self.is_live(one, other))
    }

    pub fn run(&mut self, millis: u64) {
        let until = self.now + Duration::from_millis(millis);
        for _ in 0..1_000_000 {
            let timeouts = (0..self.nodes.len()).map(|node| (self.due[node].max(self.paused[node]), node));
            let (due, node) = timeouts.min().unwrap();
            let arrival = self.in_flight.keys().next().map_or(until, |(at, _)| *at);
            self.now = self.now.max(due.min(arrival).min(until));
            if self.now == until {
                return;
            } else if due <= arrival {
                self.nodes[node].handle_timeout(self.now);
                self.carry_out(node, None);
            } else if let Some((_, (from, to, is_datagram, packet))) = self.in_flight.pop_first() {
                self.deliver(from, to, is_datagram, packet);
            }
        }
        panic!("a detector is in a busy loop");
    }

    pub fn deliver(&mut self, from: usize, to: usize, is_datagram: bool, packet: ProbePacket) {
        if self.paused[to] > self.now {
            let key = (self.paused[to], self.draw());
            self.in_flight.insert(key, (from, to, is_datagram, packet));
        } else {
            self.nodes[to].handle_packet(packet, is_datagram, &StateHashes::default, self.now);
            self.carry_out(to, Some((from, is_datagram)));
        }
    }

    pub fn carry_out(&mut self, node: usize, back: Option<(usize, bool)>) {
        while let Some(event) = self.nodes[node].poll_event() {
            if let DetectorEvent::Health(id, _, MemberLiveness::Dead) = event {
                self.deaths.push((self.now, node, self.index(id)));
            }
        }
        while let Some((hop, packet)) = self.nodes[node].poll_transmit() {
            let (to, is_datagram) = match hop {
                ProbeFirstHop::Datagram(id) => (self.index(id), true),
                ProbeFirstHop::Way(id) => (self.index(id), false),
                ProbeFirstHop::Back => back.unwrap(),
            };
            self.sent.push((node, to, packet.clone()));
            if !self.cut.contains(&(node, to)) && self.draw() % 100 >= self.loss_percent {
                let delay =
                    self.slow_node.filter(|it| [node, to].contains(&it.0)).map_or(self.delay, |it| it.1);
                let key = (self.now + delay * (100 + self.draw() as u32 % 25) / 100, self.draw());
                self.in_flight.insert(key, (node, to, is_datagram, packet));
            }
        }
        self.due[node] = self.nodes[node].poll_timeout().unwrap();
    }

    fn index(&self, id: MemberId) -> usize {
        self.ids.iter().position(|it| *it == id).unwrap()
    }

    fn draw(&mut self) -> u64 {
        self.random = MemberId::default().hash_with(self.random);
        self.random
    }
}
