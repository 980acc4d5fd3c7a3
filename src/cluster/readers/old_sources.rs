//! Makes the reply to a read of a fence and a replay, which is what a source with link protocol 5 answers.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use rumormq_gossip::ReplicaId;
use tokio::sync::oneshot;
use tokio::time::timeout;

use super::Readers;
use crate::cluster::wire::custody::{CustodyMessage, HeirMessage};
use crate::cluster::wire::origin_of;
use crate::custody::{Read, ReadEntry, ReadStream, Reply};
use crate::message::PortableMessage;

/// The time after which a question is first repeated. It doubles, and any of the answers counts.
const RETRY: Duration = Duration::from_secs(1);

/// The number to ask for next, if there are more publishes, and the publishes by number.
type Replayed = (Option<u64>, Vec<(u64, PortableMessage)>);

/// The replays that this node waits for, by the name that they have in place of a client identifier.
#[derive(Default)]
pub struct OpenReplays(Mutex<HashMap<Box<str>, oneshot::Sender<Replayed>>>);

impl Readers {
    /// Handles the answer of a source.
    pub fn handle_replayed(&self, name: &str, replayed: Replayed) {
        if let Some(waiting) = self.open_replays.0.lock().remove(name) {
            let _ = waiting.send(replayed);
        }
    }
}

/// Returns whether a read can serve a further session. A replay does not say where in a stream its publishes are, so
/// the sessions need the same positions in the streams to their former owners.
pub fn may_share(read: &Read, wanted: &[ReadStream], node: &str) -> bool {
    let positions = |streams: &[ReadStream]| {
        let former = streams.iter().filter(|stream| stream.to != node);
        former.map(|stream| (stream.to.clone(), stream.position.sequence)).collect::<Vec<_>>()
    };
    read.streams.is_empty() || wanted.is_empty() || positions(&read.streams) == positions(wanted)
}

/// Begins a read of this node.
pub fn read(readers: &Arc<Readers>, source: &ReplicaId, token: u64, read: Read) {
    let (worker, source) = (readers.clone(), source.clone());
    readers.work_on(&readers.context.me(), token, async move {
        let name: Box<str> = token.to_string().into();
        let reply = translate(&worker, &source, &name, read).await;
        worker.open_replays.0.lock().remove(&name);
        if reply.is_some() {
            worker.handle_answer(token, reply);
        }
    });
}

async fn translate(
    readers: &Arc<Readers>,
    source: &ReplicaId,
    name: &str,
    read: Read,
) -> Option<Reply<PortableMessage>> {
    let Read { origin, routes, streams, .. } = read;
    let mut patience = RETRY + 4 * readers.context.sites.round_trip_to(source);
    let fenced = match origin == origin_of(source) {
        true => Some(
            timeout(8 * patience, readers.fences.ask_fence(source, Some((readers.context.me(), routes))))
                .await
                .ok()??,
        ),
        false => None,
    };
    let (waiting, mut answer) = oneshot::channel();
    readers.open_replays.0.lock().insert(name.into(), waiting);
    let (next, publishes) = loop {
        let way = readers.context.way_to(source).filter(|_| readers.context.has_way_to(source))?;
        readers.context.tell(
            source,
            &CustodyMessage::Heir(HeirMessage::Replay {
                client: name.into(),
                origin,
                from: 0,
                streams: streams.clone(),
            }),
        );
        match timeout(patience, &mut answer).await {
            Ok(replayed) => break replayed.ok()?,
            Err(_) if readers.context.way_to(source) == Some(way) => {
                patience = (2 * patience).min(256 * RETRY)
            }
            Err(_) => return None,
        }
    };
    let count = fenced.map_or(u64::MAX, |fenced| fenced.publishes);
    let next = next.filter(|next| *next < count);
    let places: Vec<_> = (0..streams.len()).map(|stream| (stream, u64::MAX)).collect();
    let entries = publishes.into_iter().filter(|(number, _)| *number < count);
    Some(Reply {
        entries: entries
            .map(|(number, message)| ReadEntry { number, places: places.clone(), message })
            .collect(),
        complete_below: fenced.map(|_| next.unwrap_or(count)),
        is_end: next.is_none(),
        // An heir answers only when this node has its stream.
        last: fenced.map_or(0, |fenced| fenced.sequence),
    })
}
