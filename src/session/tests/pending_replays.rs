//! A session that moves while a node that publishes for it cannot be reached.
//!
//! One origin publishes; three nodes have the session in turn. The origin learns late where the session is, its streams
//! to the three are as slow as they like, and it answers requests for a replay at any time, also outdated ones.
//! The client gets everything once and in order, in whatever order all that happens.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Instant;

use proptest::prelude::*;

use crate::codec;
use crate::codec::packet::{Ack, Packet, Properties, PropertySet, ProtocolVersion, QoS, ReasonCode};
use crate::message::{ApplicationMessage, PublishId};
use crate::session::frames::Frames;
use crate::session::outbox::MAX_SLICES;
use crate::session::pending_replays::{MessageSource, ReplayStream, SessionPart, StreamPosition};
use crate::session::{Delivered, Delivery, Negotiated, Session, SessionLimits};
use crate::topic::Topic;

const ORIGIN: u64 = 99;
const NODES: usize = 3;

#[derive(Clone, Copy, Debug)]
enum Step {
    /// The origin publishes.
    Publish,
    /// The next item of the origin's stream comes to that node.
    Arrive(usize),
    /// The session moves to that node while the origin cannot be reached.
    Move(usize),
    /// It moves when everything has come that the origin had sent before it learned of that.
    MoveInTouch(usize),
    /// The origin learns where the session is.
    Learn,
    /// The origin learns that a node has no route any more.
    Unlearn(usize),
    /// The owner asks the origin for a replay, and the origin answers.
    Ask,
}

fn step() -> impl Strategy<Value = Step> {
    prop_oneof![
        6 => Just(Step::Publish),
        6 => (0..NODES).prop_map(Step::Arrive),
        2 => (0..NODES).prop_map(Step::Move),
        1 => (0..NODES).prop_map(Step::MoveInTouch),
        2 => Just(Step::Learn),
        1 => (0..NODES).prop_map(Step::Unlearn),
        2 => Just(Step::Ask),
    ]
}

/// The content of the origin's streams.
#[derive(Clone, Copy, Debug)]
enum Item {
    Publish(u64),
    Replay { number: u64, request: u64 },
    EndOfReplay { request: u64 },
}

struct World {
    session: Session,
    now: Instant,
    owner: usize,
    moves: u64,
    requests: u64,
    /// Nodes that the origin sends to.
    routes: BTreeSet<usize>,
    streams: [Vec<Item>; NODES],
    /// How many items of each stream have come.
    accepted: [usize; NODES],
    /// How many of them had come to the owner when it got the session.
    accepted_before: usize,
    published: u64,
    got: Vec<u64>,
}

impl World {
    fn new() -> World {
        let mut world = World {
            session: Session::new(Arc::new(SessionLimits::default())),
            now: Instant::now(),
            owner: 0,
            moves: 0,
            requests: 0,
            routes: BTreeSet::from([0]),
            streams: Default::default(),
            accepted: [0; NODES],
            accepted_before: 0,
            published: 0,
            got: Vec::new(),
        };
        world.connect();
        world
    }

    fn connect(&mut self) {
        self.session.handle_connected(Negotiated {
            version: ProtocolVersion::V500,
            max_packet_size: u32::MAX,
            receive_maximum: u16::MAX,
            announced_receive_maximum: None,
            topic_alias_maximum: 0,
            problem_information: true,
        });
        self.session.resume(self.now);
    }

    fn run(&mut self, step: Step) {
        match step {
            Step::Publish => {
                for &node in &self.routes {
                    self.streams[node].push(Item::Publish(self.published));
                }
                self.published += 1;
            }
            Step::Arrive(node) => self.arrive(node),
            Step::Move(node) | Step::MoveInTouch(node) if node == self.owner => {}
            Step::Move(node) => {
                let accepted = &self.streams[self.owner][..self.accepted[self.owner]];
                let numbers = accepted.iter().map(|item| match item {
                    Item::Publish(number) | Item::Replay { number, .. } => number + 1,
                    Item::EndOfReplay { .. } => 0,
                });
                let position =
                    StreamPosition { sequence: accepted.len() as u64, from: numbers.max().unwrap_or(0) };
                self.move_to(node, BTreeMap::from([(ORIGIN, position)]), &[]);
            }
            Step::MoveInTouch(node) => {
                self.run(Step::Learn);
                // Its connection ends first.
                self.session.handle_disconnected();
                self.routes.insert(node);
                let next_from = self.published;
                self.run(Step::Publish);
                while self.accepted[self.owner] < self.streams[self.owner].len() {
                    self.arrive(self.owner);
                }
                self.move_to(node, BTreeMap::new(), &[(ORIGIN, next_from)]);
            }
            Step::Learn => {
                self.routes.insert(self.owner);
            }
            Step::Unlearn(node) => {
                // A former owner keeps its routes while the session needs something that came there.
                let wanted = self.session.poll_pending_replays(self.now);
                let is_needed = wanted
                    .iter()
                    .flat_map(|wanted| &wanted.streams)
                    .any(|stream| stream.former == node.to_string());
                if node != self.owner && self.routes.contains(&self.owner) && !is_needed {
                    self.routes.remove(&node);
                }
            }
            Step::Ask => self.ask(),
        }
        self.read();
    }

    fn arrive(&mut self, node: usize) {
        let Some(&item) = self.streams[node].get(self.accepted[node]) else { return };
        self.accepted[node] += 1;
        if node == self.owner {
            match item {
                Item::Publish(number) => self.bring(MessageSource::Route, number),
                Item::Replay { number, request } => self.bring(MessageSource::Replay(request), number),
                Item::EndOfReplay { request } => {
                    self.session.cover(ORIGIN, Some(request), self.now);
                }
            }
        }
    }

    fn bring(&mut self, source: MessageSource, number: u64) {
        let (payload, properties) = (number.to_string(), PropertySet::default());
        let application = ApplicationMessage {
            topic: Topic::new("t").expect("a topic"),
            payload: payload.as_bytes(),
            backing: None,
            qos: QoS::ExactlyOnce,
            retain: false,
            properties: &properties,
            expires_at: None,
        };
        let publish = PublishId { origin: ORIGIN, number };
        let mut frames = Frames::new(&application, self.now);
        frames.set_publish(publish);
        let delivery = Delivery { qos: QoS::ExactlyOnce, retain: false, identifiers: &[], token: None };
        let delivered = self.session.deliver_from(source, &mut frames, delivery);
        assert!(!matches!(delivered, Delivered::Dropped(_)), "there is room");
    }

    /// `after` says how far the present owner is, if it cannot reach the origin; else `reached` does. The next owner
    /// never can.
    fn move_to(&mut self, node: usize, after: BTreeMap<u64, StreamPosition>, reached: &[(u64, u64)]) {
        self.moves += 1;
        self.session.handle_disconnected();
        let mut own = SessionPart {
            former: self.owner.to_string(),
            claim: self.moves,
            filters: vec!["t".to_owned()],
            after,
        };
        self.session = super::script::moved(&self.session, &mut own, reached, self.now);
        self.session.finish_arrival(&[ORIGIN]);
        self.owner = node;
        self.accepted_before = self.accepted[node];
        self.connect();
    }

    /// The origin replays once it knows where the session is. It does not keep what the session has had directly from a
    /// stream to which it has returned.
    fn ask(&mut self) {
        self.routes.insert(self.owner);
        for wanted in self.session.poll_pending_replays(self.now) {
            self.requests += 1;
            let request = self.requests;
            self.session.begin_replay(ORIGIN, request);
            let mut numbers = BTreeSet::new();
            for ReplayStream { former, position, .. } in wanted.streams {
                let former = former.parse::<usize>().expect("a node");
                let had = match former == self.owner {
                    true => self.accepted_before..self.accepted[former],
                    false => 0..0,
                };
                let stream = self.streams[former].iter().enumerate().skip(position.sequence as usize);
                numbers.extend(stream.filter(|(at, _)| !had.contains(at)).filter_map(
                    |(_, item)| match item {
                        Item::Publish(number) if *number >= position.from => Some(*number),
                        _ => None,
                    },
                ));
            }
            let replayed = numbers.into_iter().map(|number| Item::Replay { number, request });
            let stream = &mut self.streams[self.owner];
            stream.extend(replayed);
            stream.push(Item::EndOfReplay { request });
        }
    }

    /// The client takes and acknowledges everything.
    fn read(&mut self) {
        loop {
            let outbox = self.session.outbox();
            let mut slices = [std::io::IoSlice::new(&[]); MAX_SLICES];
            let count = outbox.slices(&mut slices);
            let bytes: Vec<u8> = slices[..count].iter().flat_map(|slice| slice.to_vec()).collect();
            outbox.advance(bytes.len());
            if bytes.is_empty() {
                return;
            }
            let mut rest = &bytes[..];
            while !rest.is_empty() {
                let length = codec::frame_len(rest, u32::MAX).expect("a frame").expect("whole");
                let packet = codec::decode(&rest[..length], ProtocolVersion::V500).expect("a packet");
                rest = &rest[length..];
                let ack =
                    |packet_id| Ack { packet_id, reason: ReasonCode::Success, properties: Properties::NONE };
                match packet {
                    Packet::Publish(publish) => {
                        let number = std::str::from_utf8(publish.payload).expect("a number");
                        self.got.push(number.parse().expect("a number"));
                        let packet_id = publish.packet_id.expect("QoS 2");
                        self.session.handle_pubrec(&ack(packet_id), self.now);
                    }
                    Packet::PubRel(release) => self.session.handle_pubcomp(&ack(release.packet_id), self.now),
                    other => panic!("not of a session: {other:?}"),
                }
            }
        }
    }

    /// All nodes reach each other again.
    fn heal(&mut self) {
        self.run(Step::Ask);
        while self.accepted[self.owner] < self.streams[self.owner].len() {
            self.run(Step::Arrive(self.owner));
        }
    }
}

#[test]
fn a_new_owner_awaits_the_origins_that_the_last_one_did_not_know() {
    let (reached, unknown, now) = (1, 2, Instant::now());
    let after = BTreeMap::from([(ORIGIN, StreamPosition::default())]);
    let mut own = SessionPart { former: "0".to_owned(), claim: 1, filters: vec!["t".to_owned()], after };
    let mut session = super::script::moved(&World::new().session, &mut own, &[(reached, 5)], now);
    session.await_unknown_origins(&[reached, unknown, ORIGIN]);
    session.finish_arrival(&[]);
    assert_eq!(session.needed_origins("0"), [unknown, ORIGIN]);
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 500, ..ProptestConfig::default() })]

    #[test]
    fn what_comes_by_several_ways_is_delivered_once_and_in_order(steps in prop::collection::vec(step(), 0..60)) {
        let mut world = World::new();
        for step in steps {
            world.run(step);
        }
        world.heal();
        prop_assert!(world.session.is_covered());
        prop_assert_eq!(world.got, (0..world.published).collect::<Vec<_>>());
    }
}
