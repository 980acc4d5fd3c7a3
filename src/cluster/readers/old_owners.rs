//! Answers the requests of an owner with link protocol 5 for the publishes of one session.
//!
//! An origin appends them to its stream to the owner, and then an end mark. An heir answers with one batch at a time.

use std::sync::Arc;
use std::time::Duration;

use rumormq_gossip::ReplicaId;

use super::Readers;
use super::source::{knows_routes_of, scan};
use crate::cluster::forward::BATCH_BYTES;
use crate::cluster::host::confirm_all;
use crate::cluster::stream::grace_period;
use crate::cluster::wire::custody::{CustodyMessage, HeirMessage};
use crate::cluster::wire::forward::{Publication, ReplayAddress, Shares};
use crate::custody::ReadStream;
use crate::machine::clock;
use crate::message::{Message, PortableMessage};
use crate::topic::Topic;

/// The bytes of a replay that an origin appends to a stream before it waits for those before them.
const PART_BYTES: usize = 1 << 20;

/// Answers a request for this node's own publishes. `request` has its number, and the owner's last change of routes.
pub fn answer_as_origin(
    readers: &Arc<Readers>,
    owner: &ReplicaId,
    client: Box<str>,
    (request, routes): (u64, u64),
    streams: Vec<ReadStream>,
) {
    let Some(room) = readers.context.enter_answer() else { return };
    let (readers, owner) = (readers.clone(), owner.clone());
    tokio::spawn(async move {
        let _room = room;
        let knows_routes = knows_routes_of(&readers, &owner, routes).await;
        let Some(peer) = readers.context.peers.find(&owner.name).filter(|_| knows_routes) else { return };
        let append = |number, message, is_end| {
            let replay = Some(Box::new(ReplayAddress { client: client.clone(), request, is_end }));
            let (shares, mut done) =
                (Box::new(Shares { only: true, replay, ..Shares::default() }), Vec::new());
            peer.forward(
                Publication { number, retained: None },
                message,
                Some(shares),
                None,
                clock::now(),
                &mut done,
            );
            confirm_all(done, clock::now());
        };
        grace_period::wait().await;
        let (mut scan, mut bytes, mut before) =
            (scan(&readers, &owner, readers.streams.number(), &streams), 0, 0);
        while let Some(entry) = scan.next(readers.context.blocks()).await {
            readers.context.counters.late_replayed.inc();
            bytes += entry.message.size();
            append(entry.number, entry.message, false);
            if bytes >= PART_BYTES {
                while !peer.stream().is_done(before) {
                    if !peer.has_way_to(&owner) {
                        return;
                    }
                    tokio::time::sleep(Duration::from_millis(1)).await;
                }
                (bytes, before) = (0, peer.last_forward());
            }
        }
        grace_period::wait().await;
        append(0, Arc::new(Message::new(Topic::new("$").expect("a topic"), [])), true);
    });
}

/// Answers a request for the publishes of an origin whose heir this node is, from the number `from` on.
pub fn answer_as_heir(
    readers: &Arc<Readers>,
    owner: &ReplicaId,
    client: Box<str>,
    (origin, from): (u64, u64),
    mut streams: Vec<ReadStream>,
) {
    // The session knows which publishes it has had only until the last answer.
    let Some(room) = readers.context.enter_answer().filter(|_| readers.streams.has_delivered(origin, owner))
    else {
        return;
    };
    streams.iter_mut().for_each(|stream| stream.position.from = stream.position.from.max(from));
    let (mut scan, readers, owner) = (scan(readers, owner, origin, &streams), readers.clone(), owner.clone());
    tokio::spawn(async move {
        let (mut bytes, mut next, mut publishes) = (0, None, Vec::new());
        while let Some(entry) = scan.next(readers.context.blocks()).await {
            if bytes >= BATCH_BYTES {
                next = Some(entry.number);
                break;
            }
            bytes += entry.message.size();
            publishes.push((entry.number, PortableMessage::of(&entry.message, clock::now())));
        }
        readers.context.counters.late_replayed.inc_by(publishes.len() as u64);
        readers.context.tell(
            &owner,
            &CustodyMessage::Heir(HeirMessage::Replayed { client, origin, from, next, publishes }),
        );
        drop(room);
    });
}
