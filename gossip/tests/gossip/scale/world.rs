//! The simulated cluster: real nodes, and a model of everything between them.

mod wan_links;

use std::cmp::Reverse;
use std::collections::{BTreeMap, BinaryHeap, HashMap};
use std::time::{Duration, Instant};

use rumormq_gossip::probe::HashMismatchRepairTimer;
use rumormq_gossip::{
    Config, Event, Incarnation, IncarnationId, Message, Node, NodeName, Observation, SetId, SetSpec, Status,
};

use crate::random::Random;
use crate::scale::traffic::{PING, Traffic};

pub const ROUTES: SetId = SetId(0);

/// The time for one direction of a link.
const LATENCY: (Duration, Duration) = (Duration::from_micros(450), Duration::from_micros(550));
/// The time after which a lost segment is sent again. It delays everything behind it on its link.
const RETRANSMISSION: Duration = Duration::from_millis(200);
/// The time from the first packet to the end of both greetings.
const HANDSHAKE: Duration = Duration::from_millis(2);
/// An idle link gets a ping after the first time for each peer of the node, and at most after the second, as in the broker.
const PING_EVERY: (Duration, Duration) = (Duration::from_secs(8), Duration::from_secs(120));
/// The time between two probes, whose answers have a summary.
const PROBE_EVERY: Duration = Duration::from_millis(900);
const DIAL_EVERY: Duration = Duration::from_millis(250);
/// The time within which every node sees a death, and closes its link to the dead node.
const DEATH_SEEN: (Duration, Duration) = (Duration::from_millis(1000), Duration::from_millis(2800));
/// The assumed time, for every doubling of the cluster, until every node has heard of a join or a return.
const GOSSIP_EVERY: Duration = Duration::from_millis(200);

enum Happening {
    Tick { host: usize },
    Deliver { from: usize, to: usize, link: u64, message: Box<Message> },
    Cross { from: usize, to: usize, wan_link: u64, message: Box<Message> },
    Ping { from: usize, to: usize, link: u64 },
    Compare { host: usize },
    DialRound { host: usize },
    Open { from: usize, to: usize },
    Observe { host: usize, about: usize, alive: bool },
    Change { host: usize, tracked: bool },
}

struct Entry {
    at: Duration,
    number: u64,
    happening: Happening,
}

impl PartialEq for Entry {
    fn eq(&self, other: &Entry) -> bool {
        self.number == other.number
    }
}
impl Eq for Entry {}
impl PartialOrd for Entry {
    fn partial_cmp(&self, other: &Entry) -> Option<std::cmp::Ordering> {
        Some(self.cmp(other))
    }
}
impl Ord for Entry {
    fn cmp(&self, other: &Entry) -> std::cmp::Ordering {
        (self.at, self.number).cmp(&(other.at, other.number))
    }
}

pub struct Host {
    pub node: Node,
    links: BTreeMap<usize, Link>,
    tick_at: Option<Duration>,
    pub traffic: Traffic,
    /// Bytes that were received.
    pub received: u64,
    keys: u64,
    trickle: HashMismatchRepairTimer,
    /// How far the host's clock is ahead of the world's.
    ahead: Duration,
    /// The time that the host skips when its clock is read next.
    skips: Duration,
}

struct Link {
    id: u64,
    /// The time until which the link is busy. Messages on a link do not overtake each other.
    clear_at: Duration,
}

/// A change that is being followed.
pub struct Tracked {
    owner: usize,
    seq: u64,
    made: Duration,
    /// The time at which each host had applied the change.
    pub applied: BTreeMap<usize, Duration>,
    /// The time at which its owner knew that all hosts have the change or have missed their time, and the number that
    /// missed it.
    pub settled: Option<(Duration, usize)>,
}

pub struct World {
    pub hosts: Vec<Host>,
    by_name: HashMap<NodeName, usize>,
    /// The side of a split that each host is on.
    side: Vec<u8>,
    queue: BinaryHeap<Reverse<Entry>>,
    number: u64,
    pub now: Duration,
    epoch: Instant,
    random: Random,
    config: Config,
    /// The number of delayed messages in a million.
    held_up: usize,
    pub tracked: Vec<Tracked>,
    pub wan_links: wan_links::WanLinks,
}

impl World {
    /// Creates a cluster of `nodes` nodes that know each other and have no links yet. They go to the sites in turn.
    pub fn new(nodes: usize, sites: usize, held_up: usize, config: Config) -> World {
        let mut world = World {
            hosts: Vec::new(),
            by_name: HashMap::new(),
            side: Vec::new(),
            queue: BinaryHeap::new(),
            number: 0,
            now: Duration::ZERO,
            epoch: Instant::now(),
            random: Random::new(1),
            config,
            held_up,
            tracked: Vec::new(),
            wan_links: wan_links::WanLinks::new(sites),
        };
        for _ in 0..nodes {
            world.add_host();
        }
        for host in 0..nodes {
            world.tell_of_sites(host);
            for about in (0..nodes).filter(|about| *about != host) {
                world.observe(host, about, true);
            }
            world.carry_out(host);
            // By then every node has updated which links it needs.
            world.begin_rounds(host, Duration::from_secs(2));
        }
        world
    }

    fn add_host(&mut self) -> usize {
        let host = self.hosts.len();
        let name = format!("rumormq@10.20.{}.{}", host / 256, host % 256);
        let name = NodeName::parse(&name).expect("is a name");
        let me = IncarnationId { name: name.clone(), incarnation: Incarnation(1_700_000_000_000) };
        let started = self.between(Duration::ZERO, Duration::from_millis(500));
        let node =
            Node::new(self.config.clone(), me, &[SetSpec::plain("routes")], self.epoch + self.now + started);
        self.hosts.push(Host {
            node,
            links: BTreeMap::new(),
            tick_at: None,
            traffic: Traffic::default(),
            received: 0,
            keys: 0,
            trickle: HashMismatchRepairTimer::default(),
            ahead: Duration::ZERO,
            skips: Duration::ZERO,
        });
        self.by_name.insert(name, host);
        self.side.push(0);
        host
    }

    fn begin_rounds(&mut self, host: usize, after: Duration) {
        let dial = after + self.between(Duration::ZERO, DIAL_EVERY);
        self.at(dial, Happening::DialRound { host });
        let probe = self.between(Duration::ZERO, PROBE_EVERY);
        self.at(probe, Happening::Compare { host });
    }

    // ---- Actions of a scenario ----

    /// Adds a node that knows only the first one, through which it hears of the others. Returns its number.
    pub fn join(&mut self) -> usize {
        let others = self.hosts.len();
        let host = self.add_host();
        self.carry_out(host);
        self.open(host, 0);
        self.begin_rounds(host, DIAL_EVERY);
        let rounds = (others as f64).log2().ceil() as u32;
        for other in 0..others {
            let heard = self.between(GOSSIP_EVERY, GOSSIP_EVERY * rounds.max(2));
            self.at(heard, Happening::Observe { host: other, about: host, alive: true });
            // The first exchange names all nodes.
            self.at(GOSSIP_EVERY, Happening::Observe { host, about: other, alive: true });
        }
        host
    }

    /// Splits the cluster into halves.
    pub fn split(&mut self) {
        let hosts = self.hosts.len();
        for (host, side) in self.side.iter_mut().enumerate() {
            *side = (host % 2) as u8;
        }
        for host in 0..hosts {
            for about in (0..hosts).filter(|about| about % 2 != host % 2) {
                let seen = self.between(DEATH_SEEN.0, DEATH_SEEN.1);
                self.at(seen, Happening::Observe { host, about, alive: false });
            }
        }
    }

    /// Ends the split.
    pub fn heal(&mut self) {
        let hosts = self.hosts.len();
        self.side.fill(0);
        let rounds = (hosts as f64).log2().ceil() as u32;
        for host in 0..hosts {
            for about in (0..hosts).filter(|about| about % 2 != host % 2) {
                let seen = self.between(GOSSIP_EVERY, GOSSIP_EVERY * rounds.max(2));
                self.at(seen, Happening::Observe { host, about, alive: true });
            }
        }
    }

    /// Skips time in which nothing happens, as for machines that are suspended together. The clock of each host jumps
    /// when it is read next, and the host knows that it did not run in that time. Its timers fire, but its knowledge of
    /// others does not age.
    pub fn skip(&mut self, time: Duration) {
        for host in &mut self.hosts {
            host.skips += time;
        }
    }

    /// Subscribes a node to a new filter after `delay`. The change is followed if `tracked` is set.
    pub fn change_after(&mut self, delay: Duration, host: usize, tracked: bool) {
        self.at(delay, Happening::Change { host, tracked });
    }

    pub fn some_host(&mut self) -> usize {
        self.random.below(0..self.hosts.len())
    }

    pub fn run_for(&mut self, time: Duration) {
        let until = self.now + time;
        while let Some(Reverse(entry)) = self.queue.peek()
            && entry.at <= until
        {
            let Some(Reverse(entry)) = self.queue.pop() else { break };
            self.now = entry.at;
            self.happen(entry.happening);
        }
        self.now = until;
    }

    /// Runs until the condition holds, for at most `most`, and checks it every `step`. Returns the time that this took.
    pub fn run_until(
        &mut self,
        step: Duration,
        most: Duration,
        mut holds: impl FnMut(&World) -> bool,
    ) -> Option<Duration> {
        let started = self.now;
        while self.now - started < most {
            self.run_for(step);
            if holds(self) {
                return Some(self.now - started);
            }
        }
        None
    }

    // ---- Queries of a scenario ----

    pub fn traffic(&self) -> Traffic {
        let mut sum = Traffic::default();
        for host in &self.hosts {
            let Traffic {
                deltas,
                delta_bytes,
                acks,
                ack_bytes,
                pull_bytes,
                vector_bytes,
                beat_bytes,
                ping_bytes,
            } = host.traffic;
            sum.deltas += deltas;
            sum.delta_bytes += delta_bytes;
            sum.acks += acks;
            sum.ack_bytes += ack_bytes;
            sum.pull_bytes += pull_bytes;
            sum.vector_bytes += vector_bytes;
            sum.beat_bytes += beat_bytes;
            sum.ping_bytes += ping_bytes;
        }
        sum
    }

    /// Returns the number of links of each host.
    pub fn links(&self) -> impl Iterator<Item = usize> {
        self.hosts.iter().map(|host| host.links.len())
    }

    pub fn heads(&self) -> Vec<u64> {
        self.hosts.iter().map(|host| host.node.head(ROUTES).seq).collect()
    }

    /// Returns whether every node has applied everything up to these heads.
    pub fn have(&self, heads: &[u64]) -> bool {
        (0..self.hosts.len()).all(|host| self.has(host, heads))
    }

    /// Returns whether one node has.
    pub fn has(&self, host: usize, heads: &[u64]) -> bool {
        heads.iter().enumerate().filter(|(owner, seq)| *owner != host && **seq > 0).all(|(owner, seq)| {
            let applied = self.hosts[host].node.applied(ROUTES, self.hosts[owner].node.me());
            applied.is_some_and(|head| head.seq >= *seq)
        })
    }

    pub fn is_full_mesh(&self) -> bool {
        self.hosts.iter().all(|host| host.node.is_full_mesh())
    }

    /// Returns whether no node lacks a link.
    pub fn is_linked(&self) -> bool {
        self.hosts.iter().all(|host| host.node.missing_links().is_empty())
    }

    // ---- Events ----

    fn between(&mut self, from: Duration, to: Duration) -> Duration {
        self.random.micros(from.as_micros() as usize..to.as_micros() as usize)
    }

    fn at(&mut self, delay: Duration, happening: Happening) {
        self.number += 1;
        self.queue.push(Reverse(Entry { at: self.now + delay, number: self.number, happening }));
    }

    /// Returns the time on the clock of a host. The clocks of two hosts are never compared.
    fn instant(&self, host: usize) -> Instant {
        self.epoch + self.now + self.hosts[host].ahead
    }

    fn is_cut(&self, one: usize, other: usize) -> bool {
        self.side[one] != self.side[other]
    }

    fn happen(&mut self, happening: Happening) {
        match happening {
            Happening::Tick { host } => {
                if self.hosts[host].tick_at == Some(self.now) {
                    let entry = &mut self.hosts[host];
                    entry.tick_at = None;
                    entry.ahead += std::mem::take(&mut entry.skips);
                    let now = self.instant(host);
                    self.hosts[host].node.handle_tick(now);
                    self.carry_out(host);
                }
            }
            Happening::Deliver { from, to, link, message } => {
                if self.hosts[to].links.get(&from).is_none_or(|known| known.id != link)
                    || self.is_cut(from, to)
                {
                    return;
                }
                let (peer, now) = (self.hosts[from].node.me().clone(), self.instant(to));
                let handled = self.hosts[to].node.handle_message(&peer, *message, now);
                handled.expect("nobody breaks the protocol");
                self.carry_out(to);
            }
            Happening::Cross { from, to, wan_link, message } => self.cross(from, to, wan_link, *message),
            Happening::Ping { from, to, link } => self.ping(from, to, link),
            Happening::Compare { host } => self.compare(host),
            Happening::DialRound { host } => self.dial_round(host),
            Happening::Open { from, to } => self.open(from, to),
            Happening::Observe { host, about, alive } => {
                if !alive {
                    self.close(host, about);
                }
                self.observe(host, about, alive);
                self.carry_out(host);
            }
            Happening::Change { host, tracked } => self.change(host, tracked),
        }
    }

    fn observe(&mut self, host: usize, about: usize, alive: bool) {
        let now = self.instant(host);
        let incarnation_id = self.hosts[about].node.me().clone();
        let observation = Observation {
            replica: incarnation_id.clone(),
            alive,
            status: Status::Running,
            heads: Vec::new(),
        };
        self.hosts[host].node.handle_verdict(observation, false, now);
        if self.wan_links.are_apart(host, about) {
            self.hosts[host].node.set_far(&incarnation_id);
        }
    }

    fn change(&mut self, host: usize, tracked: bool) {
        let now = self.instant(host);
        let entry = &mut self.hosts[host];
        entry.keys += 1;
        let filter = format!("plant/{host}/machine/{}/state", entry.keys);
        let seq = entry.node.insert(ROUTES, filter.as_bytes(), b"\x01", now);
        if tracked {
            let applied = BTreeMap::new();
            self.tracked.push(Tracked { owner: host, seq, made: self.now, applied, settled: None });
            self.hosts[host].node.await_settled(ROUTES, seq, now);
        }
        self.carry_out(host);
    }

    /// Lets a peer answer, unless it is cut off.
    fn ping(&mut self, from: usize, to: usize, link: u64) {
        if self.hosts[from].links.get(&to).is_none_or(|known| known.id != link) || self.is_cut(from, to) {
            return;
        }
        for host in [from, to] {
            self.hosts[host].traffic.ping_bytes += PING;
            self.hosts[host].received += PING;
        }
        let (incarnation_id, now) = (self.hosts[to].node.me().clone(), self.instant(from));
        self.hosts[from].node.handle_pong(&incarnation_id, 2 * LATENCY.0, now);
        self.carry_out(from);
        let longest = (PING_EVERY.0 * (self.hosts.len() as u32 - 1)).min(PING_EVERY.1);
        let next = self.between(longest * 3 / 4, longest);
        self.at(next, Happening::Ping { from, to, link });
    }

    /// Compares a node's summary with that of one peer, as the answer to a probe does.
    fn compare(&mut self, host: usize) {
        self.at(PROBE_EVERY, Happening::Compare { host });
        let peers = self.hosts[host].links.keys().copied().filter(|peer| !self.is_cut(host, *peer));
        let Some(peer) = peers.min_by_key(|peer| peer.wrapping_sub(host)) else { return };
        let difference = self.hosts[host].node.summary() ^ self.hosts[peer].node.summary();
        let (incarnation_id, now) = (self.hosts[peer].node.me().clone(), self.instant(host));
        if self.hosts[host].trickle.handle_difference(difference, PROBE_EVERY / 2, now) {
            self.hosts[host].node.compare_with(&incarnation_id, now);
            self.carry_out(host);
        }
    }

    /// Opens missing links, which the node with the lower name dials, and closes links that are not needed.
    fn dial_round(&mut self, host: usize) {
        let now = self.instant(host);
        self.hosts[host].node.review_links(now);
        for incarnation_id in self.hosts[host].node.missing_links() {
            let Some(peer) = self.by_name.get(&incarnation_id.name).copied() else { continue };
            let node = &self.hosts[peer].node;
            if self.hosts[host].node.me() < node.me() || !node.wants_link(&self.hosts[host].node.me().name) {
                self.at(HANDSHAKE, Happening::Open { from: host, to: peer });
            }
        }
        let peers: Vec<usize> = self.hosts[host].links.keys().copied().collect();
        for peer in peers {
            let incarnation_id = self.hosts[peer].node.me().clone();
            if !self.is_cut(host, peer) && self.hosts[host].node.is_spare(&incarnation_id, now) {
                self.close(host, peer);
                self.close(peer, host);
            }
        }
        self.at(DIAL_EVERY, Happening::DialRound { host });
    }

    fn open(&mut self, from: usize, to: usize) {
        if self.is_cut(from, to) {
            return;
        }
        let ends = [(from, to), (to, from)];
        if ends.iter().all(|(host, peer)| self.hosts[*host].links.contains_key(peer)) {
            return;
        }
        self.number += 1;
        let (id, clear_at) = (self.number, self.now);
        for (host, peer) in ends {
            self.close(host, peer);
        }
        let hellos = ends.map(|(host, _)| self.hosts[host].node.hello(self.instant(host)));
        for ((host, peer), (own, theirs)) in ends.into_iter().zip([0, 1].into_iter().zip([1, 0])) {
            let bytes = self.hosts[host].traffic.count_greeting(&hellos[own]);
            self.hosts[peer].received += bytes;
            let (incarnation_id, now) = (self.hosts[peer].node.me().clone(), self.instant(host));
            self.hosts[host].links.insert(peer, Link { id, clear_at });
            let entry = &mut self.hosts[host];
            assert!(entry.node.handle_quiet_link_up(incarnation_id.clone(), hellos[theirs].clone(), now));
            self.at(2 * LATENCY.0, Happening::Ping { from: host, to: peer, link: id });
        }
        for (host, _) in ends {
            self.carry_out(host);
        }
    }

    fn close(&mut self, host: usize, peer: usize) {
        if self.hosts[host].links.remove(&peer).is_some() {
            let (incarnation_id, now) = (self.hosts[peer].node.me().clone(), self.instant(host));
            self.hosts[host].node.handle_link_down(&incarnation_id, now);
            self.carry_out(host);
        }
    }

    /// Carries out the output of a node.
    fn carry_out(&mut self, host: usize) {
        while let Some(event) = self.hosts[host].node.poll_event() {
            self.note(host, event);
        }
        while let Some((peer, message)) = self.hosts[host].node.poll_transmit() {
            let Some(to) = self.by_name.get(&peer.name).copied() else { continue };
            self.send(host, to, message);
        }
        self.write_lines(host);
        let Some(due) = self.hosts[host].node.poll_needed_timeout() else { return };
        let at = due.saturating_duration_since(self.epoch + self.hosts[host].ahead).max(self.now);
        if self.hosts[host].tick_at.is_none_or(|before| before > at) {
            self.hosts[host].tick_at = Some(at);
            self.at(at - self.now, Happening::Tick { host });
        }
    }

    fn send(&mut self, from: usize, to: usize, message: Message) {
        if self.wan_links.are_apart(from, to) {
            return self.send_across(from, to, message);
        }
        let bytes = self.hosts[from].traffic.count(&message);
        self.hosts[to].received += bytes;
        let held_up = self.random.below(0..1_000_000) < self.held_up;
        let latency = self.between(LATENCY.0, LATENCY.1);
        let latency = if held_up { latency + RETRANSMISSION } else { latency };
        let Some(link) = self.hosts[from].links.get_mut(&to) else { return };
        let arrival = (self.now + latency).max(link.clear_at);
        link.clear_at = arrival;
        let link = link.id;
        self.at(arrival - self.now, Happening::Deliver { from, to, link, message: Box::new(message) });
    }

    fn note(&mut self, host: usize, event: Event) {
        match event {
            Event::Changed { replica: incarnation_id, .. } => {
                for tracked in &mut self.tracked {
                    if *self.hosts[tracked.owner].node.me() == incarnation_id
                        && self.hosts[host]
                            .node
                            .applied(ROUTES, &incarnation_id)
                            .is_some_and(|head| head.seq >= tracked.seq)
                    {
                        tracked.applied.entry(host).or_insert(self.now - tracked.made);
                    }
                }
            }
            Event::Settled { seq, missed, .. } => {
                let now = self.now;
                let settled =
                    self.tracked.iter_mut().find(|tracked| tracked.owner == host && tracked.seq == seq);
                if let Some(tracked) = settled {
                    tracked.settled = Some((now - tracked.made, missed.len()));
                }
            }
            Event::Diverged { .. } | Event::Conflict { .. } | Event::RestartLane { .. } => {
                panic!("{host}: {event:?}")
            }
            Event::Member { .. } | Event::Propagated { .. } | Event::Won { .. } | Event::Cleared { .. } => {}
        }
    }
}
