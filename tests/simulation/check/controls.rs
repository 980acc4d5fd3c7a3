//! Shows that the checker notices each broken promise: a history without faults is spoiled in one place at a time.

use rumormq::codec::packet::QoS;

use super::{Broken, findings};
use crate::history::{End, History, Kind, Message};
use crate::isolation::isolated;
use crate::scenario::Scenario;

/// Returns the QoS 2 messages of the second device for the first one.
fn exact(history: &mut History) -> impl Iterator<Item = &mut Message> {
    let is_exact = |it: &&mut Message| (it.from, it.kind, it.qos) == (1, Kind::Direct(0), QoS::ExactlyOnce);
    history.messages.iter_mut().filter(is_exact)
}

fn first(history: &mut History) -> &mut Message {
    exact(history).next().expect("a message")
}

#[test]
fn the_checker_notices_each_broken_promise() {
    isolated(|seed| {
        let (history, _) = Scenario {
            layout: None,
            seed,
            nodes: 3,
            have_disks: false,
            room: Default::default(),
            steps: vec![(150_000, None)],
        }
        .run();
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
        assert_eq!(broken(&|it| first(it).acknowledged = Some(first(it).sent[0].0 + 501)), [Broken::Stalled]);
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
        assert_eq!(broken(&|it| it.wills.clear()), [Broken::Will]);
        assert_eq!(broken(&|it| it.wills.extend_from_within(..1)), [Broken::Will]);
        assert_eq!(broken(&|it| it.wills.push((1, last))), [Broken::Will]);
        for topic in ["status/1", "reading/1"] {
            assert_eq!(
                broken(&|it| it.retained.values_mut().for_each(|all| drop(all.remove(topic)))),
                [Broken::Retained]
            );
        }
        assert_eq!(broken(&|it| it.announcements.push((1, 1, 1))), [Broken::Announced]);
        assert_eq!(broken(&|it| it.copies.extend([(1, 1)])), [Broken::NoCopy]);
    });
}
