//! A session that moves between nodes while an origin publishes, and reads what it lacks: a model of the streams.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Instant;

use proptest::prelude::*;
use rumormq_custody::{
    CatchUpReplyEntry, CatchUpRequest, SessionCatchUpRange, SessionStreamPosition, StreamToCurrentOwner,
};
use rumormq_mqtt::codec::packet::QoS;
use rumormq_mqtt::message::{ApplicationMessage, PublishId};
use rumormq_mqtt::topic::{Topic, TopicFilter};

use super::script::moved;
use crate::frames::PublishFrames;
use crate::{DeliveryOptions, MessageSource, Session, SessionDeliveryOutcome};

const ORIGIN: u64 = 7;
const NODES: [&str; 3] = ["a", "b", "c"];

#[derive(Clone, Debug)]
enum Step {
    /// The origin sends a publish to all nodes whose routes it knows.
    Publish,
    /// A node receives its next forward.
    Arrive(usize),
    /// The session moves while the origin cannot be reached.
    Move(usize),
    /// The origin learns the owner's routes, and answers a read with up to so many entries.
    Ask(usize),
    Reply,
}

/// A reply on its way: the read, the owner's position then, the entries, the next number, and whether that is the end.
type Answer = (CatchUpRequest, u64, Vec<CatchUpReplyEntry<()>>, u64, bool);

struct World {
    session: Session,
    owner: usize,
    claim: u64,
    published: u64,
    /// For each node, the numbers in its stream, how many it has received, and whether the origin knows its routes.
    streams: [(Vec<u64>, usize, bool); 3],
    answer: Option<Answer>,
}

fn topic() -> Topic<'static> {
    Topic::new("t").expect("a topic")
}

fn filters() -> Vec<TopicFilter> {
    vec![TopicFilter::everything()]
}

impl World {
    fn new() -> World {
        let streams = [true, false, false].map(|is_routed| (Vec::new(), 0, is_routed));
        World {
            session: Session::new(Arc::default()),
            owner: 0,
            claim: 1,
            published: 0,
            streams,
            answer: None,
        }
    }

    fn queued(&self) -> Vec<u64> {
        self.session.backlog().loose().iter().filter_map(|it| Some(it.message.publish?.number)).collect()
    }

    fn deliver(&mut self, source: MessageSource, number: u64) -> SessionDeliveryOutcome {
        let application = ApplicationMessage::plain(topic(), b"", QoS::AtLeastOnce);
        let mut frames = PublishFrames::new(&application, Instant::now());
        frames.set_publish_id(PublishId { origin: ORIGIN, number });
        let delivery =
            DeliveryOptions { qos: QoS::AtLeastOnce, retain: false, identifiers: &[], token: None };
        self.session.deliver_from(source, &mut frames, delivery)
    }

    fn run(&mut self, step: Step) {
        let (node, received) = (NODES[self.owner], self.streams[self.owner].1 as u64);
        match step {
            Step::Publish => {
                self.streams.iter_mut().filter(|it| it.2).for_each(|it| it.0.push(self.published));
                self.published += 1;
            }
            Step::Arrive(at) => {
                let Some(&number) = self.streams[at].0.get(self.streams[at].1) else { return };
                self.streams[at].1 += 1;
                if at == self.owner
                    && self.deliver(MessageSource::Route, number) == SessionDeliveryOutcome::PassedOver
                {
                    let (own, publish) = (
                        StreamToCurrentOwner { node, sequence: received + 1 },
                        PublishId { origin: ORIGIN, number },
                    );
                    self.session.with_positions(|it| it.note_passed(own, publish, topic(), filters));
                }
            }
            Step::Move(to) => {
                let from = self.streams[self.owner].0[..received as usize].last().map_or(0, |last| last + 1);
                let after = BTreeMap::from([(ORIGIN, SessionStreamPosition { sequence: received, from })]);
                let mut own = SessionCatchUpRange {
                    former: node.to_owned(),
                    claim: self.claim,
                    filters: filters(),
                    after,
                };
                self.session = moved(&self.session, &mut own, &[], Instant::now());
                (self.owner, self.claim, self.answer) = (to, self.claim + 1, None);
            }
            Step::Ask(count) => {
                let (own, mut read) = (
                    StreamToCurrentOwner { node, sequence: received },
                    CatchUpRequest { origin: ORIGIN, ..CatchUpRequest::default() },
                );
                assert!(read.add(
                    self.session.positions().map(|it| it.wants(ORIGIN, own, filters())).unwrap_or_default(),
                    &mut 0
                ));
                self.streams[self.owner].2 = true;
                let mut found = BTreeMap::<u64, Vec<(usize, u64)>>::new();
                for (index, wanted) in read.streams.iter().enumerate() {
                    let stream =
                        &self.streams[NODES.iter().position(|it| *it == wanted.to).expect("a node")].0;
                    let later = (1..).zip(stream).filter(|(at, number)| {
                        *at > wanted.position.sequence && **number >= wanted.position.from
                    });
                    later.for_each(|(sequence, number)| {
                        found.entry(*number).or_default().push((index, sequence))
                    });
                }
                let next = found.keys().nth(count).copied();
                let entries = found.into_iter().take(count).map(|(number, places)| CatchUpReplyEntry {
                    number,
                    places,
                    message: (),
                });
                self.answer =
                    Some((read, received, entries.collect(), next.unwrap_or(self.published), next.is_none()));
            }
            Step::Reply => {
                let Some((read, sequence, entries, next, is_end)) = self.answer.take() else { return };
                let own = StreamToCurrentOwner { node, sequence };
                if self.session.with_positions(|it| it.begin(&read, own, filters())) != Some(true) {
                    return;
                }
                for entry in &entries {
                    if self.session.with_positions(|it| it.pass(&read, own, entry, topic())) == Some(true) {
                        self.deliver(MessageSource::Reader, entry.number);
                    }
                }
                self.session.with_positions(|it| it.advance_all_streams_to(ORIGIN, next));
                if is_end {
                    self.session.catch_up(ORIGIN, Instant::now());
                }
            }
        }
    }
}

fn step() -> impl Strategy<Value = Step> {
    prop_oneof![
        4 => Just(Step::Publish),
        6 => (0..3usize).prop_map(Step::Arrive),
        1 => (0..3usize).prop_map(Step::Move),
        2 => (1..5usize).prop_map(Step::Ask),
        2 => Just(Step::Reply),
    ]
}

proptest! {
    #[test]
    fn each_publish_is_queued_once_and_in_order(steps in prop::collection::vec(step(), 0..80)) {
        let mut world = World::new();
        let ending = [Step::Ask(usize::MAX), Step::Reply, Step::Publish];
        steps.into_iter().chain(ending).for_each(|step| world.run(step));
        (0..100).for_each(|_| world.run(Step::Arrive(world.owner)));
        prop_assert_eq!(world.queued(), (0..world.published).collect::<Vec<_>>());
    }
}

#[test]
fn a_holding_that_replaces_another_reads_what_that_has_passed_over() {
    let mut world = World::new();
    world.run(Step::Move(1));
    (world.streams[0].2, world.streams[1].2) = (false, true);
    [Step::Publish, Step::Arrive(1)].into_iter().for_each(|step| world.run(step));
    assert!(world.queued().is_empty(), "the session is behind");

    let mut former = std::mem::replace(&mut world.session, Session::new(Arc::default()));
    world.session.keep_passed_over(&mut former, true);
    [Step::Ask(usize::MAX), Step::Reply].into_iter().for_each(|step| world.run(step));
    assert_eq!(world.queued(), [0]);
}
