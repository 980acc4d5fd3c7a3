//! QoS 1 messages leave before they are saved, and their publishers wait for the subscriber or for the disk.

use rumormq_custody::id_reserve::PACKET_IDS_RESERVED_PER_SAVE;
use rumormq_storage::store::StoreTable;

use super::*;
use crate::broker::persistence::CollectedSaveBatch;

/// Returns a broker with a disk, a subscriber with a persistent session, and a publisher.
fn stand() -> (Arc<Broker>, ClientConnection, ClientConnection) {
    let broker = broker();
    broker.storage.note_unsaved();
    broker.storage.note_disk(true);
    let persistent = PropertySet { session_expiry_interval_secs: Some(100), ..PropertySet::EMPTY };
    let mut subscriber = connect_as(&broker, "subscriber", false, persistent);
    let publisher = connect_as(&broker, "publisher", true, PropertySet::EMPTY);
    handle(&broker, &mut subscriber, subscribe());
    release(&broker, collect(&broker).0);
    assert_eq!(written(&subscriber.client), ["CONNACK", "SUBACK"]);
    assert_eq!(written(&publisher.client), ["CONNACK"]);
    (broker, subscriber, publisher)
}

/// Collects a batch, and returns it with the number of messages that it adds.
pub fn collect(broker: &Broker) -> (CollectedSaveBatch, usize) {
    let mut changes = StoreChanges::default();
    let saving = broker.storage.take_unsaved(&mut ReplicaFullSync::default(), &mut changes);
    (
        saving,
        changes
            .iter()
            .filter(|(table, _, value)| *table == StoreTable("messages") && value.is_some())
            .count(),
    )
}

pub fn release(broker: &Broker, saving: CollectedSaveBatch) {
    broker.storage.gate.note_batch_durable(saving.number);
    broker.storage.release_waiting(saving.waiting);
}

fn puback(id: u16) -> Packet<'static> {
    let packet_id = PacketId::new(id).expect("not zero");
    Packet::PubAck(Ack { packet_id, reason: ReasonCode::Success, properties: Properties::NONE })
}

#[test]
fn a_message_that_is_acknowledged_in_time_is_never_encoded() {
    let (broker, mut subscriber, mut publisher) = stand();
    (0..2).for_each(|_| handle(&broker, &mut publisher, publish(QoS::AtLeastOnce)));
    assert_eq!(written(&subscriber.client), ["PUBLISH"; 2]);
    let (saving, messages) = collect(&broker);
    release(&broker, saving);
    handle(&broker, &mut subscriber, puback(2));
    assert_eq!((messages, written(&publisher.client)), (0, vec![]));
    handle(&broker, &mut subscriber, puback(1));
    assert_eq!(written(&publisher.client), ["PUBACK"; 2]);
    assert_eq!(
        (broker.storage.gate.poll_unsaved_bursts(Duration::ZERO, Instant::now()), collect(&broker).1),
        (None, 0)
    );
}

#[test]
fn notes_for_a_merge_do_not_make_a_message_wait_for_the_disk() {
    let (broker, mut subscriber, mut publisher) = stand();
    subscriber.client.lock().session.start_tracking_publish_ids();
    handle(&broker, &mut publisher, publish(QoS::AtLeastOnce));
    handle(&broker, &mut subscriber, puback(1));
    assert_eq!((written(&publisher.client), collect(&broker).1), (vec!["PUBACK"], 0));
}

#[test]
fn a_message_that_is_not_acknowledged_in_time_is_saved_before_its_puback() {
    let (broker, subscriber, mut publisher) = stand();
    handle(&broker, &mut publisher, publish(QoS::AtLeastOnce));
    release(&broker, collect(&broker).0);
    assert_eq!(
        broker.storage.gate.poll_unsaved_bursts(Duration::ZERO, Instant::now() + Duration::from_secs(1)),
        None
    );
    assert!(broker.storage.gate.take_save_request());
    let (saving, messages) = collect(&broker);
    assert_eq!(
        (messages, written(&subscriber.client), written(&publisher.client)),
        (1, vec!["PUBLISH"], vec![])
    );
    release(&broker, saving);
    assert_eq!(written(&publisher.client), ["PUBACK"]);
}

#[test]
fn a_message_waits_for_a_save_when_the_reserved_identifiers_are_used() {
    let (broker, mut subscriber, mut publisher) = stand();
    for id in 1..=PACKET_IDS_RESERVED_PER_SAVE {
        handle(&broker, &mut publisher, publish(QoS::AtLeastOnce));
        assert_eq!(written(&subscriber.client), ["PUBLISH"]);
        handle(&broker, &mut subscriber, puback(id));
        assert_eq!(written(&publisher.client), ["PUBACK"]);
    }
    handle(&broker, &mut publisher, publish(QoS::AtLeastOnce));
    assert!(written(&subscriber.client).is_empty());
    release(&broker, collect(&broker).0);
    assert_eq!(written(&subscriber.client), ["PUBLISH"]);
}
