//! Has another node write rows: one in the target's site, or one that has a sink which is not configured here.
//!
//! The rows stay in their backlog until the target has them. So the other node stores nothing, and any node can take its
//! place.

use std::sync::Arc;
use std::time::Duration;

use serde_bytes::Bytes;

use super::delivery::{BATCH_BYTES, Sink};
use super::writing::{Away, Progress};
use super::{SinkConfig, Sinks};
use crate::broker::StoredRow;
use crate::cluster::IncomingCall;
use crate::machine::clock;
use crate::rules::Row;

/// The bytes of the first batch. A batch takes about [`PACE`], so that it does not hold up a thin line.
const FIRST_BYTES: usize = 16 << 10;
const PACE: Duration = Duration::from_secs(1);
/// The longest reason of a refusal in an answer, in bytes. The answer has room for those of a whole batch.
const REASON_MAX: usize = 500;
const ROWS_MAX: usize = 1000;

/// The sending end.
pub(super) struct Courier {
    pub batch_bytes: usize,
    /// It chooses the node, and goes on after each failure.
    turn: usize,
}

impl Default for Courier {
    fn default() -> Courier {
        Courier { batch_bytes: FIRST_BYTES, turn: getrandom::u32().unwrap_or_default() as usize / 2 }
    }
}

impl Courier {
    pub async fn send(&mut self, sink: &Sink, config: Option<&SinkConfig>, rows: &[StoredRow]) -> Progress {
        let context = &sink.cluster.context;
        let site = config.and_then(SinkConfig::site).unwrap_or(context.site().name());
        let mut peers = context.peers();
        peers.retain(|peer| peer.is_reached() && &*context.site_of(peer.name()) == site);
        let unknown =
            || Away::because("the sink is not configured: bring it back, or say `rumormq sinks --discard`");
        let Some(peer) = self.turn.checked_rem(peers.len()).map(|at| &peers[at]) else {
            return config
                .map_or_else(unknown, |_| Away::because(format!("no node of the site {site} can be reached")))
                .into();
        };
        let rows: Vec<&Bytes> = rows.iter().take(ROWS_MAX).map(|(_, row)| Bytes::new(row)).collect();
        let (question, began) =
            (postcard::to_stdvec(&(sink.keys.sink(), rows)).unwrap_or_default(), clock::now());
        let (length, writing) = (question.len(), config.map_or(30 * PACE, |config| config.timeout));
        let answer = sink.cluster.call(peer, question, 3 * writing).await;
        let from_peer = |reason: &dyn std::fmt::Display| format!("{}: {reason}", peer.name());
        let mut progress = match answer.map(|answer| postcard::from_bytes::<Option<Progress>>(&answer)) {
            Ok(Ok(Some(progress))) => progress,
            Ok(_) if config.is_none() => unknown().into(),
            Ok(_) => Away::because("it does not run this sink: give it the same [[sink]]").into(),
            Err(unanswered) => Away::because(unanswered).into(),
        };
        let pace = PACE + 2 * context.sites.round_trip();
        match &mut progress.away {
            Some(away) => {
                away.reason = from_peer(&away.reason);
                (self.turn, self.batch_bytes) = (self.turn + 1, FIRST_BYTES);
            }
            None if clock::since(began) > 2 * pace => self.batch_bytes = FIRST_BYTES.max(length / 2),
            None if clock::since(began) < pace => {
                self.batch_bytes = self.batch_bytes.max(2 * length).min(BATCH_BYTES)
            }
            None => {}
        }
        progress
    }
}

/// Writes the rows of another node, and tells it the result.
pub(super) async fn answer(sinks: Arc<Sinks>, call: IncomingCall) {
    let Ok((name, rows)) = postcard::from_bytes::<(&str, Vec<&Bytes>)>(call.body()) else {
        return call.answer(Vec::new());
    };
    let rows: Vec<Row> = rows.iter().take(ROWS_MAX).map_while(|row| Row::decode(row)).collect();
    let progress = match sinks.find(name).and_then(|sink| Some((sink.own_target()?, sink))) {
        Some(_) if rows.is_empty() => Some(Away::because("it cannot read the rows: upgrade it").into()),
        Some((config, sink)) => Some(sink.write(config, &rows).await),
        None => None,
    };
    let shortened = progress.map(|mut progress| {
        progress
            .refused
            .iter_mut()
            .for_each(|(_, reason)| reason.truncate(reason.floor_char_boundary(REASON_MAX)));
        progress
    });
    call.answer(postcard::to_stdvec(&shortened).unwrap_or_default());
}
