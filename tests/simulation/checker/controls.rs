//! Shows that the checker notices each broken promise: a history without faults is spoiled in one place at a time.

use rumormq::codec::packet::QoS;

use super::{Broken, findings};
use crate::harness::device::{Habit, Reader};
use crate::harness::features::Feature;
use crate::harness::history::{Connection, End, History, Incident, Kind, Message};
use crate::harness::isolation::isolated;
use crate::harness::journal::Exit;
use crate::harness::layout::Layout;
use crate::harness::operator::Fault;
use crate::harness::scenario::{Room, Scenario};

/// Returns the QoS 2 messages of the second device for the first one.
fn exact(history: &mut History) -> impl Iterator<Item = &mut Message> {
    let is_exact = |it: &&mut Message| (it.from, it.kind, it.qos) == (1, Kind::Direct(0), QoS::ExactlyOnce);
    history.messages.iter_mut().filter(is_exact)
}

fn first(history: &mut History) -> &mut Message {
    exact(history).next().expect("a message")
}

/// Loses the first of those messages. A node announces a loss for this client, of the message with this index among them.
fn lose(history: &mut History, client: &str, announced: usize) {
    first(history).delivered.clear();
    let sent = exact(history).nth(announced).expect("a message").sent.clone();
    let id = history.messages.iter().position(|it| it.sent == sent).expect("the message");
    let publishes = history.journal.names_of(&history.payload(id)).iter().map(|(_, name)| *name).collect();
    let [exit, reason, kind, receiver] = ["loss", "budget", "client", client].map(str::to_owned);
    history.journal.exits.push(Exit { exit, reason, kind, receiver, publishes, ..Exit::default() });
    history.room = Room::Tight;
}

#[test]
#[ignore = "slow"]
fn the_checker_notices_each_broken_promise() {
    isolated(|seed| {
        let (history, _) =
            Scenario { seed, nodes: 3, steps: vec![(150_000, None)], ..Scenario::default() }.run();
        let broken = |spoil: &dyn Fn(&mut History)| {
            let mut history = history.clone();
            spoil(&mut history);
            let mut broken: Vec<_> = findings(&history).iter().map(|finding| finding.broken).collect();
            broken.dedup();
            broken
        };
        assert!(findings(&history).is_empty(), "{:#?}", findings(&history));
        assert_eq!(broken(&|it| first(it).delivered.clear()), [Broken::Lost]);
        assert_eq!(broken(&|it| first(it).delivered.extend_from_within(..)), [Broken::Doubled]);
        assert_eq!(broken(&|it| first(it).delivered[0].0 += 1_000_000), [Broken::Reordered]);
        let calm = history.calm.as_ref().expect("a calm phase").time.clone();
        let timed = history
            .messages
            .iter()
            .position(|it| it.from == 1 && calm.contains(&it.sent[0].0))
            .expect("a publish");
        let answer = |it: &mut History, after| {
            it.messages[timed].answered = Some(it.messages[timed].sent[0].0 + after)
        };
        assert_eq!(broken(&|it| answer(it, 500)), []);
        assert_eq!(broken(&|it| answer(it, 510)), [Broken::Stalled]);
        assert_eq!(broken(&|it| it.messages[timed].answered = None), [Broken::Unanswered]);
        let timed = history.connections.iter().position(|it| calm.contains(&it.asked)).expect("a CONNECT");
        assert_eq!(
            broken(&|it| it.connections[timed].opened.iter_mut().for_each(|it| it.0 += 510)),
            [Broken::Stalled]
        );
        let (last, _) = history.connections_of(4).last().expect("a connection");
        assert_eq!(
            broken(&|it| it.connections[last].opened.iter_mut().for_each(|it| it.1 = false)),
            [Broken::SessionGone]
        );
        assert_eq!(
            broken(&|it| it.connections[last].ended = Some((1_000_000, End::Lost))),
            [Broken::Disconnected]
        );
        let probe = history.messages.iter().position(|it| it.kind == Kind::Probe(false)).expect("a probe");
        assert_eq!(
            broken(&|it| it.messages[probe].delivered = it.messages[probe].sent.clone()),
            [Broken::Subscription]
        );
        assert_eq!(broken(&|it| it.wills.clear()), [Broken::MissingWill]);
        assert_eq!(broken(&|it| it.wills.extend_from_within(..1)), [Broken::SecondWill]);
        assert_eq!(broken(&|it| it.wills.push((1, last))), [Broken::FalseWill]);
        for topic in ["status/1", "reading/1"] {
            assert_eq!(
                broken(&|it| it.retained.values_mut().for_each(|all| drop(all.remove(topic)))),
                [Broken::Retained]
            );
        }
        assert_eq!(broken(&|it| lose(it, "d0", 0)), []);
        assert_eq!(broken(&|it| lose(it, "d0", 1)), [Broken::Lost], "the loss of another message");
        assert_eq!(broken(&|it| lose(it, "d2", 0)), [Broken::Lost], "a loss for another receiver");
        let without_cause = |it: &mut History| {
            lose(it, "d0", 0);
            it.room = Room::Default;
        };
        assert_eq!(broken(&without_cause), [Broken::Announced]);
        let arrived = |it: &mut History| {
            let delivered = first(it).delivered.clone();
            lose(it, "d0", 0);
            first(it).delivered = delivered;
            it.journal.exits.last_mut().into_iter().for_each(|it| it.is_certain = true);
        };
        assert_eq!(broken(&arrived), [Broken::FalseAlarm]);
        let not_shown = |it: &mut History| {
            lose(it, "d0", 0);
            it.journal.exits.last_mut().into_iter().for_each(|it| (it.at, it.node, it.messages) = (1, 1, 1));
        };
        assert_eq!(broken(&not_shown), [Broken::Announced]);
        for kind in [Kind::Job, Kind::Direct(10)] {
            let last = history.messages.iter().rposition(|it| it.kind == kind).expect("a message");
            assert_eq!(broken(&|it| it.messages[last].delivered.clear()), [Broken::Lost], "{kind:?}");
        }
        let leaks = |it: &mut History| {
            let elsewhere = it.connections.len();
            let from = first(it).sent[0].1;
            it.connections.push(Connection {
                node: it.connections[from].node + 1,
                opened: None,
                ..it.connections[from]
            });
            (first(it).delivered[0].1, it.layout) = (elsewhere, Some(Layout::TWO));
            first(it).kind = Kind::Local;
        };
        assert_eq!(broken(&leaks), [Broken::Leaked]);
        assert_eq!(broken(&|it| it.end.copies.extend([(1, 1)])), [Broken::NoCopy]);
        assert_eq!(broken(&|it| it.end.diverged.push(String::new())), [Broken::Diverged]);
        assert_eq!(broken(&|it| it.end.unsettled.push(1)), [Broken::Unsettled]);
        assert_eq!(broken(&|it| it.end.leaks.push("n1".to_owned())), [Broken::Accounting]);
    });
}

#[test]
#[ignore = "slow"]
fn the_checker_notices_a_job_that_is_lost_or_wrongly_a_dead_letter() {
    isolated(|seed| {
        let scenario = Scenario { seed, nodes: 2, steps: vec![(15_000, None)], ..Scenario::default() };
        let (mut history, _) = scenario.with_features(vec![Feature::FlawedWorkers]).run();
        let broken = |history: &History| Vec::from_iter(findings(history).iter().map(|it| it.broken));
        assert_eq!(broken(&history), []);
        let good =
            history.messages.iter().position(|it| it.kind == Kind::Order { is_bad: false }).expect("a job");
        history.messages[good].delivered.clear();
        assert_eq!(broken(&history), [Broken::Lost]);
        history.end.dead_letters.push(good);
        assert_eq!(broken(&history), [Broken::Condemned]);
    });
}

#[test]
#[ignore = "slow"]
fn the_checker_notices_a_record_that_is_lost_or_out_of_order() {
    isolated(|seed| {
        let scenario = Scenario { seed, nodes: 3, have_disks: true, ..Scenario::default() };
        let (mut history, _) = scenario.with_features(vec![Feature::Histories]).run();
        let broken = |history: &History| Vec::from_iter(findings(history).iter().map(|it| it.broken));
        assert!(findings(&history).is_empty(), "{:#?}", findings(&history));
        let reader = history.devices_with(Habit::Reader(Reader::Steady))[0];
        let (connection, _) = history.connections_of(reader).next().expect("a connection");
        for is_possible in [false, true] {
            assert_eq!(
                broken(&History { gaps: vec![(1, connection, is_possible)], ..history.clone() }),
                [Broken::Gap]
            );
        }

        // The reader is on the first node. A record of another node comes last.
        let node_of = |message: &Message| history.connections[message.sent[0].1].node;
        let is_remote = |it: &Message| it.kind == Kind::Record && node_of(it) != 1;
        let id = history.messages.iter().position(is_remote).expect("a record");
        let recorder = node_of(&history.messages[id]);
        let mut without = history.clone();
        without.messages[id].delivered.retain(|(_, on)| *on != connection);
        without.records.entry(reader).or_default().retain(|it| *it != id);
        assert_eq!(broken(&without), [Broken::Lost]);
        history.records = without.records;
        history.records.entry(reader).or_default().push(id);
        assert_eq!(broken(&history), [Broken::Reordered]);

        let sent = history.messages[id].sent[0].0;
        let arrivals = history.messages.iter().flat_map(|it| &it.delivered);
        let last = arrivals.map(|(at, _)| *at).max().expect("a delivery");
        let during = |fault, node| {
            let (time, others) = (sent..last, Vec::new());
            let incident = Incident {
                step: 0,
                fault,
                node,
                time,
                others,
                ended: None,
                has_disk: true,
                had_replica: true,
                is_relay: false,
            };
            let mut history = History { incidents: vec![incident], ..history.clone() };
            assert_eq!(broken(&history), [Broken::Reordered], "a fault alone is no excuse");
            history
                .journal
                .read_without
                .insert((1, String::new()), Vec::from_iter((sent..last).step_by(100)));
            broken(&history)
        };
        assert_eq!(during(Fault::Kill, recorder), []);
        assert_eq!(during(Fault::Cut, 1), []);
        let third = if recorder == 2 { 3 } else { 2 };
        assert_eq!(during(Fault::Cut, third), [Broken::Reordered]);
    });
}
