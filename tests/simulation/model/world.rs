//! The links, the streams, the client and the faults of the model, and its laws.

use std::collections::VecDeque;
use std::fmt::Debug;
use std::time::{Duration, Instant};

use rumormq_custody::{FetchClaim, HandoverMessage, SessionSearchGoal, SessionSearchTimes, Verdict};
use rumormq_gossip::{IncarnationId, Stamp};
use support::random::Random;

use super::node::{CLIENT, Lane, NODES, Node, Session, number_of, start};

pub const TIMEOUT: Duration = Duration::from_secs(2);

/// A fault that is planted between the machine and its node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PlantedFault {
    ReceiptBeforeStoring,
    FenceWithoutStreams,
    SilenceAsVerdict,
    ForgetWithoutReceipt,
}

#[derive(Debug)]
enum Packet {
    Move(HandoverMessage),
    Lane(Lane),
    Acknowledgement(u64),
}

pub struct World {
    pub random: Random,
    pub planted: Option<PlantedFault>,
    pub now: Instant,
    pub nodes: Vec<Node>,
    /// The messages from each origin to each node. They outlast crashes.
    pub streams: [[Vec<u64>; NODES]; NODES],
    /// The snapshots that were sent. A piece has only the index.
    pub snapshots: Vec<Session>,
    pub receipts: usize,
    /// The number of the path between two nodes, or `None` if they are cut off from each other.
    pub ways: [[Option<u64>; NODES]; NODES],
    links: [[VecDeque<Packet>; NODES]; NODES],
    /// Whether messages of moves are lost at random, as between sites.
    pub is_lossy: bool,
    is_settling: bool,
    published: u32,
    /// Only one in this many faults and connections happens.
    calm: usize,
    /// Gives stamps, and the numbers of connections and paths.
    counter: u64,
    breach: Option<String>,
    /// Whether each step is printed.
    pub is_traced: bool,
}

impl World {
    /// Creates three nodes, of which the first has the session, with one message.
    pub fn new(mut random: Random, planted: Option<PlantedFault>) -> World {
        let (now, mut lanes) = (Instant::now(), [Lane { start: 1, ..Lane::default() }; NODES]);
        (lanes[0].claim, lanes[0].has_route) = (Some((1, true)), true);
        let disk =
            |node| ((node == 0).then(|| Session { claim: 1, messages: 1, ..Session::default() }), [0; NODES]);
        World {
            is_lossy: random.below(4) == 0,
            calm: 1 << random.below(3),
            random,
            planted,
            now,
            nodes: (0..NODES).map(|node| Node::new(node, lanes, disk(node), now)).collect(),
            streams: Default::default(),
            snapshots: Vec::new(),
            receipts: 0,
            ways: [[Some(0); NODES]; NODES],
            links: Default::default(),
            published: 1,
            counter: 1,
            breach: None,
            is_traced: false,
            is_settling: false,
        }
    }

    /// Does one random thing.
    pub fn step(&mut self) {
        let node = self.random.below(NODES);
        let other = (node + 1 + self.random.below(NODES - 1)) % NODES;
        match self.random.below(100) {
            0..=1 | 4 if self.random.below(self.calm) > 0 => {}
            0 => self.restart(node),
            1 => self.set_way(node, other, false),
            2..=3 => self.set_way(node, other, true),
            4 => self.set_starved(node, true),
            5..=7 => self.set_starved(node, false),
            8..=11 => self.now += TIMEOUT / [1, 4, 40][self.random.below(3)],
            _ if self.nodes[node].is_starved => {}
            12..=13 if self.nodes[node].verdicts[other] == Verdict::Unknown => {
                self.judge(node, other, Verdict::Dead)
            }
            12..=17 if self.random.below(self.calm) == 0 => self.connect(node),
            18 => self.give_up(node),
            19..=28 => self.publish(node),
            29..=32 => self.nodes[node].save(),
            33..=42 => self.receive_stream(other, node),
            _ => {
                for from in [other, NODES - node - other] {
                    (0..self.random.below(4)).for_each(|_| self.receive_packet(from, node));
                }
                self.drive(node, true);
            }
        }
    }

    /// Ends all faults, waits until nothing moves, and checks the laws. Returns the number of receipts.
    pub fn settle(mut self) -> Result<usize, String> {
        self.is_settling = true;
        let pairs =
            || (0..NODES).flat_map(|from| (0..NODES).map(move |to| (from, to))).filter(|it| it.0 != it.1);
        (0..NODES).for_each(|node| self.set_starved(node, false));
        pairs().for_each(|(from, to)| self.set_way(from, to, true));
        for _ in 0..500 {
            for (from, to) in pairs() {
                (0..self.links[from][to].len()).for_each(|_| self.receive_packet(from, to));
                self.receive_stream(from, to);
            }
            (0..NODES).for_each(|node| self.drive(node, false));
            if pairs().any(|(from, to)| !self.links[from][to].is_empty()) {
                continue;
            }
            match self.nodes.iter().filter_map(|it| it.moves.poll_timeout()).min() {
                Some(due) => self.now = self.now.max(due),
                None => return self.check_laws(),
            }
        }
        Err("the moves do not end".to_owned())
    }

    fn check_laws(self) -> Result<usize, String> {
        let is_done = |it: &Node| {
            it.moves.is_idle()
                && it.waits.is_empty()
                && (it.admitted, it.released, it.waiter) == (None, None, None)
        };
        let holders =
            Vec::from_iter(self.nodes.iter().filter_map(|it| Some((it.number, it.session.as_ref()?))));
        let (None, [(holder, session)]) = (&self.breach, &holders[..]) else {
            return Err(self
                .breach
                .clone()
                .unwrap_or_else(|| format!("the copies of the session are {holders:?}")));
        };
        if !self.nodes.iter().all(|it| is_done(it) && it.owner() == Some(*holder)) {
            return Err("a move is left over, or the session is not with its owner".to_owned());
        }
        let pinned = session.behind.iter().filter(|pin| self.nodes[pin.former].pins.contains(pin));
        let read = pinned.flat_map(|pin| &self.streams[pin.origin][pin.former][pin.position..]);
        match read.fold(session.messages, |all, message| all | message).count_ones() {
            count if count == self.published => Ok(self.receipts),
            count => Err(format!("the session has {count} of {} messages", self.published)),
        }
    }

    // The client, and the publishers.

    fn connect(&mut self, node: usize) {
        self.trace(node, "the client connects");
        self.give_up(node);
        let (waiter, it) = (self.number(), &mut self.nodes[node]);
        if it.session.is_some() && it.owner() == Some(node) && it.moves.fetch_claim(CLIENT).is_none() {
            return self.open(node);
        }
        it.waiter = Some(waiter);
        let Some(number) = it.moves.handle_wanted(CLIENT, Some(waiter)) else { return };
        let (former, is_known) = (it.owner_elsewhere().map(|claim| claim.owner), it.owner().is_some());
        it.excused = is_known.then(|| it.verdicts.map(|verdict| verdict == Verdict::Dead));
        let goal = if is_known { SessionSearchGoal::Known } else { SessionSearchGoal::Possible };
        let stamp = Stamp(self.claim_now(node));
        let (it, times) =
            (&mut self.nodes[node], SessionSearchTimes { repeat: TIMEOUT / 40, patience: TIMEOUT });
        let claim = FetchClaim { stamp, sequence: it.lanes[node].sequence, former, goal, times };
        it.moves.handle_claimed(CLIENT, number, claim, self.now);
    }

    /// Handles the end of a connection's wait.
    pub fn wake(&mut self, node: usize, waiter: u64) {
        let it = &self.nodes[node];
        if it.waiter != Some(waiter) {
            return;
        }
        if it.moves.is_last_waiter(CLIENT, waiter) && it.owner_elsewhere().is_none() {
            let has_first_session =
                |node: &Node| node.session.as_ref().is_some_and(|it| it.messages & 1 == 1);
            let is_passed_over =
                |other: &&Node| has_first_session(other) && it.excused.is_some_and(|it| !it[other.number]);
            if let Some(other) = self.nodes.iter().find(is_passed_over).filter(|_| it.session.is_none()) {
                self.breach =
                    Some(format!("node {node} makes a new session beside that of node {}", other.number));
            }
            self.open(node);
        }
        self.give_up(node);
    }

    fn open(&mut self, node: usize) {
        self.trace(node, ("opens", &self.nodes[node].session));
        let it = &mut self.nodes[node];
        let (fetched, held) = (it.moves.handle_opened(CLIENT), it.held());
        let is_valid = |claim: &Stamp| Some(*claim) >= held && it.owner().is_some() && it.released.is_none();
        let claim =
            fetched.map(|it| it.claim).filter(is_valid).map_or_else(|| self.claim_now(node), |it| it.0);
        let it = &mut self.nodes[node];
        it.session.get_or_insert_default().claim = claim;
        it.moves.handle_claim_change(CLIENT);
        self.write_lane(node, |_| {});
    }

    fn give_up(&mut self, node: usize) {
        let it = &mut self.nodes[node];
        it.waiter.take().inspect(|waiter| it.moves.handle_waiter_gone(CLIENT, *waiter));
    }

    fn publish(&mut self, origin: usize) {
        let message = 1 << self.published;
        self.trace(origin, ("publishes", message, self.nodes[origin].lanes.map(|it| it.has_route)));
        self.published += 1;
        for to in (0..NODES).filter(|to| self.nodes[origin].lanes[*to].has_route) {
            self.streams[origin][to].push(message);
        }
        self.receive_stream(origin, origin);
    }

    // The network.

    /// Returns whether a path leads from a node to a start.
    pub fn has_way(&self, from: usize, to: &IncarnationId) -> bool {
        self.ways[from][number_of(to)].is_some() && *to == self.present_start(number_of(to))
    }

    pub fn present_start(&self, node: usize) -> IncarnationId {
        start(node, self.nodes[node].lanes[node].start)
    }

    pub fn send(&mut self, from: usize, to: &IncarnationId, message: HandoverMessage) {
        if self.has_way(from, to) && !(self.is_lossy && !self.is_settling && self.random.below(8) == 0) {
            self.links[from][number_of(to)].push_back(Packet::Move(message));
        }
    }

    fn claim_now(&mut self, node: usize) -> u64 {
        let stamp = self.number() << 20;
        self.write_lane(node, |lane| lane.claim = Some((stamp, true)));
        stamp
    }

    /// Changes a node's own lane, whose route follows its session and its pins, and sends it to the others.
    pub fn write_lane(&mut self, node: usize, change: impl FnOnce(&mut Lane)) {
        let it = &mut self.nodes[node];
        let mut lane = Lane {
            has_route: it.session.is_some() || it.admitted.is_some() || !it.pins.is_empty(),
            ..it.lanes[node]
        };
        change(&mut lane);
        if lane != it.lanes[node] {
            lane.sequence += 1;
            it.lanes[node] = lane;
            (0..NODES)
                .filter(|to| *to != node)
                .for_each(|to| self.links[node][to].push_back(Packet::Lane(lane)));
        }
    }

    fn receive_packet(&mut self, from: usize, to: usize) {
        let sender = self.present_start(from);
        let packet = self.ways[from][to].and_then(|_| self.links[from][to].pop_front());
        match packet.inspect(|it| self.trace(to, ("receives", from, it))) {
            None => {}
            Some(Packet::Move(message)) => self.nodes[to].moves.handle_message(&sender, message),
            Some(Packet::Acknowledgement(sequence)) => self.nodes[to].acknowledged[from] = sequence,
            Some(Packet::Lane(lane)) => {
                let it = &mut self.nodes[to];
                let before = (it.latest(), it.owner_elsewhere());
                it.lanes[from] = lane;
                if (it.latest(), it.owner_elsewhere()) != before {
                    self.handle_claims(to);
                }
                self.links[to][from].push_back(Packet::Acknowledgement(lane.sequence));
            }
        }
    }

    /// Handles that a node has another newest claim. Its own claim ends if it has lost.
    pub fn handle_claims(&mut self, node: usize) {
        if self.nodes[node].latest().is_some_and(|it| it.1 != node) {
            self.write_lane(node, |lane| lane.claim = None);
        }
        let it = &mut self.nodes[node];
        it.moves.handle_claim_change(CLIENT);
        let (Some(own), claim) = (it.moves.fetch_claim(CLIENT).max(it.held()), it.owner_elsewhere()) else {
            return;
        };
        it.moves.handle_contested(CLIENT, self.now);
        if let Some(claim) = claim.filter(|it| own <= it.stamp && self.has_way(node, &it.owner)) {
            let offer = self.nodes[node].moves.offer(CLIENT, &claim.owner, own);
            self.send(node, &claim.owner, offer);
        }
    }

    fn receive_stream(&mut self, origin: usize, to: usize) {
        let (stream, node) = (&self.streams[origin][to], &mut self.nodes[to]);
        if self.ways[origin][to].is_some() {
            stream[node.received[origin]..].iter().for_each(|message| node.deliver(*message));
            node.received[origin] = stream.len();
        }
    }

    // The faults.

    fn set_way(&mut self, one: usize, other: usize, works: bool) {
        if self.ways[one][other].is_some() != works {
            let way = works.then(|| self.number());
            (self.ways[one][other], self.ways[other][one]) = (way, way);
            [(one, other), (other, one)].into_iter().for_each(|(node, of)| self.observe(node, of));
        }
    }

    fn set_starved(&mut self, node: usize, is_starved: bool) {
        if std::mem::replace(&mut self.nodes[node].is_starved, is_starved) != is_starved {
            (0..NODES).filter(|it| *it != node).for_each(|other| self.observe(other, node));
            // A node that has been suspended reads its input before it decides anything.
            for from in (0..NODES).filter(|it| *it != node && !is_starved) {
                (0..self.links[from][node].len()).for_each(|_| self.receive_packet(from, node));
            }
        }
    }

    fn observe(&mut self, node: usize, of: usize) {
        let answers = self.ways[node][of].is_some() && !self.nodes[of].is_starved;
        self.judge(node, of, if answers { Verdict::Alive } else { Verdict::Unknown });
    }

    fn judge(&mut self, node: usize, of: usize, verdict: Verdict) {
        self.trace(node, ("judges", of, verdict, self.ways[node][of]));
        let it = &mut self.nodes[node];
        it.verdicts[of] = verdict;
        it.excused.iter_mut().for_each(|excused| excused[of] |= verdict == Verdict::Dead);
        it.moves.handle_cluster_change();
    }

    /// Crashes a node, and starts it with its disk. It knows the other nodes' lanes as before.
    fn restart(&mut self, node: usize) {
        self.trace(node, ("restarts", &self.nodes[node].disk));
        let old = &mut self.nodes[node];
        let (pins, new) =
            (std::mem::take(&mut old.pins), Node::new(node, old.lanes, old.disk.clone(), self.now));
        *old = Node { pins, ..new };
        let claim = old.held().map(|it| (it.0, true));
        for other in (0..NODES).filter(|it| *it != node) {
            self.links[node][other].clear();
            self.links[other][node] = [Packet::Lane(self.nodes[other].lanes[other])].into();
            [(node, other), (other, node)].into_iter().for_each(|(node, of)| self.observe(node, of));
            self.nodes[other].acknowledged[node] = 0;
        }
        self.write_lane(node, |lane| (lane.start, lane.claim) = (lane.start + 1, claim));
        self.receive_stream(node, node);
        self.handle_claims(node);
    }

    pub fn trace(&self, node: usize, step: impl Debug) {
        if self.is_traced {
            println!("{node}: {step:?}");
        }
    }

    fn number(&mut self) -> u64 {
        self.counter += 1;
        self.counter
    }
}
