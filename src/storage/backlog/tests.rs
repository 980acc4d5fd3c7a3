//! Compares a backlog with a list, whatever is sealed, loaded and removed.

use std::collections::VecDeque;
use std::sync::Arc;

use rumormq_machine::clock::InstantWallConverter;
use rumormq_mqtt::codec::packet::QoS;
use rumormq_mqtt::message::{Message, PublishId, QueuedMessage};
use rumormq_mqtt::topic::Topic;

use super::*;

/// Returns blocks for runs of a few messages.
fn blocks() -> BlockStore {
    let blocks = BlockStore::default();
    blocks.set_budget(BacklogBudget { memory: 1 << 17, ..BacklogBudget::default() });
    blocks
}

fn message(number: u64) -> Arc<Message> {
    let message = Message::new(Topic::new("t").unwrap(), format!("{number:>100}"));
    Arc::new(message.named(Some(PublishId { origin: number % 2, number })))
}

fn entry(message: Arc<Message>, number: u64) -> QueuedMessage {
    QueuedMessage::new(message, QoS::AtLeastOnce, false, &[]).saved_as(number)
}

fn sealed(messages: &[Arc<Message>], blocks: &BlockStore) -> Backlog<QueuedMessage> {
    let mut backlog = Backlog::new();
    (1..).zip(messages).for_each(|(number, message)| backlog.push(entry(message.clone(), number)));
    backlog.seal((0, 0), blocks, false, InstantWallConverter::read());
    backlog
}

/// Removes the oldest message, which may have to be loaded. Returns the number in its payload.
fn take(backlog: &mut Backlog<QueuedMessage>, blocks: &BlockStore) -> Option<u64> {
    if let Some(run) = backlog.poll_load(0, 1) {
        let (entries, lost) = blocks.load_blocking(&run).unwrap().entries(InstantWallConverter::read());
        assert!(lost.count() == 0 && backlog.handle_loaded(&run, entries));
    }
    let taken = backlog.pop()?;
    assert_eq!(taken.message.publish.map(|it| it.number), Some(taken.saved));
    taken.message.with_application(|it| std::str::from_utf8(it.payload).unwrap().trim().parse().unwrap())
}

#[test]
fn the_names_of_messages_are_known_in_runs_and_in_memory() {
    let blocks = blocks();
    let message =
        |number| Arc::new(Message::clone(&message(number)).named(Some(PublishId { origin: 10, number })));
    let mut backlog = sealed(&(1..=50).map(message).collect::<Vec<_>>(), &blocks);
    [51, 53].into_iter().for_each(|number| backlog.push(entry(message(number), number)));
    let origin = message(1).publish.unwrap().origin;
    let named = backlog.publishes(2..=60);
    assert_eq!((named.count(), named.to_string()), (51, format!("{origin:x}:2-51 {origin:x}:53")));
    assert_eq!(format!("{named:.1}"), format!("{origin:x}:2-51 ..."));
    let (all, mut removed) = (backlog.publishes(0..=60), CountedPublishIds::default());
    while !backlog.is_empty() {
        removed.add(&backlog.remove_oldest(drop));
    }
    assert_eq!((removed.count(), &removed), (52, &all));
}

#[test]
#[ignore = "slow"]
fn a_backlog_is_a_list() {
    for seed in 1..=100u64 {
        println!("seed {seed}");
        let mut state = seed;
        let mut random = |below: u64| {
            state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
            (state >> 33) % below
        };
        let (blocks, mut backlog, mut list, mut last) = (blocks(), Backlog::new(), VecDeque::new(), 0u64);
        let mut saved = super::SavedMessageRuns::default();
        for _ in 0..400 {
            if random(8) == 0 {
                saved.update(&backlog);
                assert!(saved.iter().eq(backlog.runs()));
            }
            match random(12) {
                0 => drop(backlog.seal(
                    (0, random(1000) as usize),
                    &blocks,
                    false,
                    InstantWallConverter::read(),
                )),
                1 => backlog.unload(|_| true),
                2 | 3 => assert_eq!(take(&mut backlog, &blocks), list.pop_front()),
                4 => {
                    let through = list.front().unwrap_or(&0) + random(4);
                    backlog.remove_through(through, drop);
                    list.retain(|number| *number > through);
                }
                5 => {
                    let gone = last.saturating_sub(random(30));
                    backlog.take_if(|entry| entry.saved == gone);
                    backlog.retain_stubs(|_| true, |stub| stub.number != gone);
                    list.retain(|number| *number != gone);
                }
                _ => {
                    last += 1 + random(5) / 4;
                    backlog.push(entry(message(last), last));
                    list.push_back(last);
                }
            }
            assert_eq!((backlog.len(), backlog.first_number()), (list.len(), list.front().copied()));
        }
        assert_eq!(std::iter::from_fn(|| take(&mut backlog, &blocks)).collect::<VecDeque<_>>(), list);
        saved.update(&backlog);
        blocks.delete(blocks.mark_and_list_unused().iter().map(|block| block.name));
        assert_eq!((backlog.bytes(), blocks.has_any()), (0, false));
    }
}

#[test]
fn a_body_is_written_once_however_many_wait_for_it() {
    let (blocks, messages): (_, Vec<_>) = (blocks(), (1..=50).map(message).collect());
    let first = sealed(&messages, &blocks);
    let once = blocks.usage();
    let mut second = sealed(&messages, &blocks);
    drop(first);
    assert_eq!((blocks.mark_and_list_unused().len(), blocks.usage()), (0, once));
    assert!(std::iter::from_fn(|| take(&mut second, &blocks)).eq(1..=50));
}

#[test]
fn a_run_from_another_node_waits_for_its_block() {
    let (there, here) = (blocks(), blocks());
    let backlog = sealed(&[message(1), message(2)], &there);
    let written = postcard::to_vec(backlog.runs().next().unwrap()).unwrap();
    let run = postcard::from_bytes::<MessageRun>(&written).unwrap().link(&here).unwrap();
    assert!(here.load_blocking(&run).is_none());
    here.note_no_peer_has_block(here.next_missing().unwrap());
    let (entries, lost) =
        here.load_blocking(&run).unwrap().entries::<QueuedMessage>(InstantWallConverter::read());
    assert_eq!((entries.len(), &lost), (0, &backlog.publishes(0..=u64::MAX)));
    assert_eq!(lost.count(), 2);

    // No change of one byte makes a node panic.
    for (at, byte) in (0..written.len()).flat_map(|at| [0, 1, 0x7f, 0xff].map(|byte| (at, byte))) {
        let mut changed = written.clone();
        changed[at] = byte;
        if let Some(run) = postcard::from_bytes::<MessageRun>(&changed).ok().and_then(|run| run.link(&here)) {
            assert_eq!(run.stubs().len(), run.count());
        }
    }
}
