//! An offline persistent session is packed to save memory (it *sleeps*), without any effect that clients can see.

use std::task::{Context, Waker};

use rumormq_storage::backlog::BacklogBudget;
use rumormq_storage::store::StoreTable;

use super::unsaved::{collect, release};
use crate::broker::endings::Kick;

use super::*;

/// Returns a broker with a disk, sleepers that have subscribed to the topics `0`, `1` and so on, and a publisher.
fn fleet(count: usize) -> (Arc<Broker>, Vec<Arc<Client>>, ClientConnection) {
    let broker = broker();
    broker.context.blocks.set_budget(BacklogBudget { memory: 16 << 20, ..BacklogBudget::default() });
    broker.storage.note_unsaved();
    broker.storage.note_disk(true);
    let enroll = |number: usize| {
        let mut device = return_as(&broker, &number.to_string());
        handle(&broker, &mut device, subscribe_to(number.to_string().leak()));
        handle(&broker, &mut device, subscribe());
        save(&broker);
        let (epoch, ending) = (
            device.client.lock().epoch,
            ConnectionEnding { publish_will: false, expiry_secs: None, cause: "normal" },
        );
        broker.connector.disconnect(&device.client, epoch, ending, &mut batch());
        assert!(!device.client.is_packed_offline(), "it is not saved");
        device.client.clone()
    };
    let clients: Vec<_> = (0..count).map(enroll).collect();
    save(&broker);
    assert!(clients.iter().all(|client| client.is_packed_offline()));
    let publisher = connect_as(&broker, "publisher", true, PropertySet::EMPTY);
    written(&publisher.client);
    (broker, clients, publisher)
}

fn return_as(broker: &Broker, id: &str) -> ClientConnection {
    connect_as(
        broker,
        id,
        false,
        PropertySet { session_expiry_interval_secs: Some(100), ..PropertySet::EMPTY },
    )
}

/// Stores a batch, and returns the number of its new messages.
fn save(broker: &Broker) -> usize {
    let (saving, messages) = collect(broker);
    release(broker, saving);
    messages
}

fn counts(broker: &Broker) -> [usize; 3] {
    let census = broker.census.take();
    [census.disconnected, census.subscriptions, census.queued]
}

#[test]
fn a_publish_for_sleepers_wakes_none_and_is_written_once_before_its_puback() {
    let (broker, clients, mut publisher) = fleet(3);
    let Packet::Publish(fleeting) = publish(QoS::AtMostOnce) else { unreachable!() };
    handle(&broker, &mut publisher, Packet::Publish(Publish { packet_id: None, ..fleeting }));
    handle(&broker, &mut publisher, publish(QoS::AtLeastOnce));
    assert!(clients.iter().all(|client| client.is_packed_offline()) && written(&publisher.client).is_empty());
    assert_eq!((save(&broker), written(&publisher.client), counts(&broker)), (1, vec!["PUBACK"], [3, 6, 3]));
    assert_eq!(broker.sessions.awake().count(), 1);

    let device = return_as(&broker, "0");
    save(&broker);
    assert_eq!((written(&device.client), counts(&broker)), (vec!["CONNACK present", "PUBLISH"], [2, 6, 2]));
}

#[test]
fn a_publish_to_all_is_saved_in_turns_between_which_sessions_wake_and_get_more() {
    let (broker, clients, mut publisher) = fleet(1000);
    handle(&broker, &mut publisher, publish(QoS::AtLeastOnce));
    let (mut changes, mut context) = (StoreChanges::default(), Context::from_waker(Waker::noop()));
    let mut bundling = Box::pin(broker.storage.bundle_offline_messages(&mut changes));
    assert!(bundling.as_mut().poll(&mut context).is_pending());
    let devices: Vec<_> = clients.iter().step_by(50).map(|client| return_as(&broker, client.id())).collect();
    handle(&broker, &mut publisher, publish(QoS::AtLeastOnce));
    while bundling.as_mut().poll(&mut context).is_pending() {}
    drop(bundling);

    let saving = broker.storage.take_unsaved(&mut ReplicaFullSync::default(), &mut changes);
    let values = |name| changes.iter().filter(move |it| it.0 == StoreTable(name)).filter_map(|it| it.2);
    let mut entries = values("queued").count();
    for mut bundle in values("bundles") {
        while let Ok((_, rest)) = postcard::take_from_bytes::<(u64, u64, &[u8], Option<&[u8]>)>(bundle) {
            (entries, bundle) = (entries + 1, rest);
        }
    }
    assert_eq!((values("messages").count(), entries, written(&publisher.client)), (2, 2000, vec![]));
    release(&broker, saving);
    assert_eq!(written(&publisher.client), ["PUBACK"; 2]);
    for device in devices {
        assert_eq!(written(&device.client), ["CONNACK present", "PUBLISH", "PUBLISH"]);
    }
}

#[test]
fn a_sleeper_is_shown_kicked_and_expires_like_any_session() {
    let (broker, clients, _) = fleet(2);
    let summary = clients[0].summary().expect("it is here");
    assert_eq!((summary.subscriptions, summary.expiry.as_secs()), (2, 100));
    assert_eq!(summary.connection.map(|it| (it.version, it.clean_start)), Some((VERSION, false)));
    let has_filter = |text| clients[0].has_any(|_| true, |_| true, |filter| filter.as_str() == text);
    assert_eq!(["0", "1"].map(has_filter), [true, false]);
    assert!(clients[0].is_packed_offline() && broker.endings.kick("0", Kick::Session));
    broker.handle_tick(Instant::now());
    assert_eq!(counts(&broker), [1, 2, 0]);
    broker.handle_tick(Instant::now() + Duration::from_secs(101));
    assert_eq!((counts(&broker), broker.router.filter_count()), ([0; 3], 0));
}

#[test]
#[ignore = "slow"]
fn short_queues_share_blocks_and_keep_their_order() {
    let (broker, clients, mut publisher) = fleet(1000);
    let blocks = &broker.context.blocks;
    for round in 0..3 {
        for client in &clients {
            let Packet::Publish(publish) = publish(QoS::AtLeastOnce) else { unreachable!() };
            let command = Publish { topic: Topic::new(client.id()).ok(), payload: &[round; 200], ..publish };
            handle(&broker, &mut publisher, Packet::Publish(command));
            save(&broker);
        }
        broker.handle_tick(Instant::now());
        save(&broker);
    }
    assert!(blocks.loose_bytes() <= blocks.budget().packed_session_bytes_max() && blocks.names().len() < 50);
    assert_eq!((counts(&broker), broker.sessions.awake().count()), ([1000, 2000, 3000], 1));
    for client in &clients {
        let image = client.lock().session.image();
        assert!(image.runs.len() <= 1);
        let messages = image
            .with_runs_inlined(blocks, rumormq_machine::clock::InstantWallConverter::read())
            .expect("all are here")
            .messages;
        let commands = messages.values().map(|it| (it.message.topic(), it.message.payload()[0]));
        assert!(commands.eq((0..3).map(|round| (client.id(), round))));
    }
}

#[test]
fn one_large_publish_to_all_counts_for_the_budget_about_once() {
    let (broker, clients, mut publisher) = fleet(1000);
    let Packet::Publish(publish) = publish(QoS::AtLeastOnce) else { unreachable!() };
    handle(&broker, &mut publisher, Packet::Publish(Publish { payload: &[0; 30_000], ..publish }));
    save(&broker);
    assert!((30_000..400_000).contains(&broker.context.blocks.loose_bytes()));
    clients.iter().for_each(|client| assert!(broker.endings.kick(client.id(), Kick::Session)));
    assert_eq!(broker.storage.sleepers.counts(), Default::default());
}
