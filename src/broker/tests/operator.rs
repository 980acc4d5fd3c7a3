//! A publish over HTTP, or of a program that embeds the node, gets the same promises about the disk as a client's.

use std::pin::pin;
use std::task::{Context, Waker};

use rumormq_mqtt::message::Message;

use crate::broker::publish::Published;
use crate::broker::settings::Extras;

use super::*;

/// Returns a broker with `fsync = always` and delayed publishes.
fn broker_with_disk() -> Arc<Broker> {
    let broker =
        Broker::with_extras(Limits::default(), Extras { max_delayed_messages: 9, ..Extras::default() });
    broker.storage.note_unsaved();
    broker.storage.gate.require_disk_sync();
    Arc::new(broker)
}

/// Does what the writer does with one batch.
fn save(broker: &Broker, succeeds: bool) {
    let saving = broker.storage.take_unsaved(&mut ReplicaFullSync::default(), &mut StoreChanges::default());
    broker.storage.note_disk(succeeds);
    match succeeds {
        true => broker.storage.release_waiting(saving.waiting),
        false => broker.storage.disconnect_batch_waiters(saving.waiting),
    }
}

fn message(topic: &str, retain: bool) -> Message {
    let mut message = Message::new(Topic::new(topic).expect("a topic"), "x");
    message.retain = retain;
    message
}

fn refused_for_disk(broker: &Broker) -> u64 {
    broker.context.metrics.messages_dropped.with_label_values(&["disk_full"]).get()
}

#[tokio::test]
async fn a_failing_disk_is_named_as_the_reason() {
    let broker = broker_with_disk();
    save(&broker, false);
    let error = broker
        .publishing
        .publish_for_operator(message("t", true))
        .await
        .expect_err("it is refused")
        .to_string();
    assert!(error.contains("disk") && !error.contains("cannot be reached"), "{error}");
    assert_eq!(refused_for_disk(&broker), 1);
    let plain = broker.publishing.publish_for_operator(message("t", false)).await;
    assert!(plain.expect("it needs no disk").acknowledged);
}

#[tokio::test]
async fn a_failing_disk_refuses_a_delayed_publish() {
    let broker = broker_with_disk();
    save(&broker, false);
    let result = broker.publishing.publish_for_operator(message("$delayed/5/t", false)).await;
    assert!(result.is_err(), "{result:?}");
    assert_eq!((broker.census.take().delayed, refused_for_disk(&broker)), (0, 1));
}

/// Publishes a message that changes stored state. It is acknowledged only after the write has succeeded.
async fn assert_waits_for_disk(broker: &Broker, message: &Message, succeeds: bool) {
    let mut publishing = pin!(broker.publishing.publish_for_operator(message.clone()));
    let early = publishing.as_mut().poll(&mut Context::from_waker(Waker::noop()));
    assert!(early.is_pending(), "before the write: {early:?}");
    let began = tokio::time::Instant::now();
    let (published, ()) = tokio::join!(biased; publishing, async { save(broker, succeeds) });
    assert_eq!(published.ok(), Some(Published { matched: false, acknowledged: succeeds }));
    assert_eq!(began.elapsed(), Duration::ZERO, "the writer wakes it, and not the time limit");
}

#[tokio::test(start_paused = true)]
async fn a_delayed_publish_waits_for_the_disk() {
    for succeeds in [true, false] {
        assert_waits_for_disk(&broker_with_disk(), &message("$delayed/5/t", false), succeeds).await;
    }
}

#[tokio::test(start_paused = true)]
async fn a_retained_publish_waits_for_the_disk() {
    for succeeds in [true, false] {
        assert_waits_for_disk(&broker_with_disk(), &message("t", true), succeeds).await;
    }
}

#[tokio::test(start_paused = true)]
async fn a_publish_for_a_stored_session_waits_for_the_disk() {
    let broker = broker_with_disk();
    handle(&broker, &mut connect(&broker, false, 100), subscribe());
    save(&broker, true);
    let mut publishing = pin!(broker.publishing.publish_for_operator(message("t", false)));
    let early = publishing.as_mut().poll(&mut Context::from_waker(Waker::noop()));
    assert!(early.is_pending(), "before the write: {early:?}");
    save(&broker, true);
    assert_eq!(publishing.await.ok(), Some(Published { matched: true, acknowledged: true }));
}
