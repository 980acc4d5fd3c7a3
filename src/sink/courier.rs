//! Has another node write rows: one in the target's site, or one that has a sink which is not configured here.
//!
//! The rows stay in their backlog until the target has them. So the other node stores nothing, and any node can take its
//! place. It makes one attempt, and the node that has the rows draws the conclusions.

use std::sync::Arc;
use std::time::Duration;

use rumormq_machine::clock;
use rumormq_machine::sensitive::Sensitive;
use rumormq_rules::Row;
use serde::{Deserialize, Serialize};
use serde_bytes::ByteBuf;

use super::delivery::{SINK_BATCH_BYTES_MAX, Sink};
use super::writing::{TargetUnavailable, WriteAttemptOutcome, WriteFailure, WriteFailureBlame, WritePurpose};
use super::{SinkConfig, Sinks};
use crate::broker::StoredRow;
use crate::cluster::requests::{InterNodeRequest, NoResponseReason, RequestClass, RequestFormat};

/// The bytes of the first batch. A batch takes about [`FORWARDED_BATCH_TARGET_TIME`], so that it does not hold up a thin WAN link.
const FIRST_FORWARDED_BATCH_BYTES: usize = 16 << 10;
const FORWARDED_BATCH_TARGET_TIME: Duration = Duration::from_secs(1);
/// The longest reason of a refusal in an answer, in bytes. The answer has room for those of a whole batch.
const ROW_REFUSAL_REASON_BYTES_MAX: usize = 500;
const FORWARDED_BATCH_ROWS_MAX: usize = 1000;
/// The time for a request of a sink that is not configured here.
pub(super) const ROW_FORWARD_DEFAULT_TIMEOUT: Duration = Duration::from_secs(30);

/// The request to write rows. Its response is `None` if the other node does not run the sink.
#[derive(Serialize, Deserialize)]
pub(super) struct WriteRowsRequest {
    sink: String,
    rows: Vec<ByteBuf>,
    purpose: WritePurpose,
    #[serde(skip)]
    patience: Duration,
}

impl InterNodeRequest for WriteRowsRequest {
    type Response = Option<WriteRowsResponse>;
    const FORMAT: RequestFormat = RequestFormat::Postcard(&[]);
    const RESPONSE_FORMAT: RequestFormat = RequestFormat::Postcard(&[]);
    const CLASS: RequestClass = RequestClass::Rows;

    fn patience(&self) -> Duration {
        self.patience
    }
}

/// An [`WriteAttemptOutcome`] as it is sent.
#[derive(Serialize, Deserialize)]
pub(super) struct WriteRowsResponse {
    done: usize,
    refused: Vec<(usize, Sensitive)>,
    away: Option<TargetUnavailable>,
    skipped: usize,
    is_rehearsal: bool,
    blame: WriteFailureBlame,
    among: usize,
}

/// The sending end.
pub(super) struct SinkRowForwarder {
    pub batch_bytes: usize,
    /// It chooses the node, and goes on after each failure.
    turn: usize,
}

impl Default for SinkRowForwarder {
    fn default() -> SinkRowForwarder {
        SinkRowForwarder {
            batch_bytes: FIRST_FORWARDED_BATCH_BYTES,
            turn: getrandom::u32().unwrap_or_default() as usize / 2,
        }
    }
}

impl SinkRowForwarder {
    pub async fn send(
        &mut self,
        sink: &Sink,
        config: Option<&SinkConfig>,
        rows: &[StoredRow],
        purpose: WritePurpose,
    ) -> WriteAttemptOutcome {
        let context = &sink.cluster.context;
        let site = config.and_then(SinkConfig::site).unwrap_or(context.site().name());
        let mut peers = context.peers();
        peers.retain(|peer| peer.was_just_reachable() && &*context.site_of(peer.name()) == site);
        let unknown = || {
            TargetUnavailable::because(
                "the sink is not configured: bring it back into the configuration, or run `rumormq sinks --discard-rows`",
            )
        };
        let Some(peer) = self.turn.checked_rem(peers.len()).map(|at| &peers[at]) else {
            return config
                .map_or_else(unknown, |_| {
                    TargetUnavailable::because(format!("no node of the site {site} can be reached"))
                })
                .into();
        };
        let request = WriteRowsRequest {
            sink: sink.keys.sink().to_owned(),
            rows: rows.iter().take(FORWARDED_BATCH_ROWS_MAX).map(|(_, row)| row.to_vec().into()).collect(),
            purpose,
            patience: 3 * config.map_or(ROW_FORWARD_DEFAULT_TIMEOUT, |config| config.timeout),
        };
        let (length, began) = (request.rows.iter().map(|row| row.len()).sum::<usize>(), clock::now());
        let answer = sink.cluster.requests.ask_one(&request, peer.name().as_str()).await;
        let read = |answer: WriteRowsResponse| {
            answer.into_attempt(request.rows.len()).ok_or(NoResponseReason::Malformed)
        };
        let mut attempt =
            match answer.unwrap_or(Err(NoResponseReason::NoWay)).and_then(|it| it.map(read).transpose()) {
                Ok(Some(attempt)) => attempt,
                Ok(None) if config.is_none() => unknown().into(),
                Ok(None) => {
                    TargetUnavailable::because("it does not run this sink: give it the same [[sink]]").into()
                }
                Err(unanswered) => TargetUnavailable::because(unanswered).into(),
            };
        let pace = FORWARDED_BATCH_TARGET_TIME + 2 * context.round_trip();
        match &mut attempt.failure {
            Some(failure) => {
                self.turn += 1;
                if failure.blame == WriteFailureBlame::Target {
                    failure.away.reason =
                        Sensitive::new(format!("{}: {}", peer.name(), failure.away.reason.reveal()));
                    self.batch_bytes = FIRST_FORWARDED_BATCH_BYTES;
                }
            }
            None if clock::since(began) > 2 * pace => {
                self.batch_bytes = FIRST_FORWARDED_BATCH_BYTES.max(length / 2)
            }
            None if clock::since(began) < pace => {
                self.batch_bytes = self.batch_bytes.max(2 * length).min(SINK_BATCH_BYTES_MAX)
            }
            None => {}
        }
        attempt
    }
}

/// Sends the rows of another node to the target.
pub(super) async fn answer(
    WriteRowsRequest { sink, rows, purpose, .. }: WriteRowsRequest,
    sinks: Arc<Sinks>,
) -> Option<WriteRowsResponse> {
    let rows: Vec<Row> =
        rows.into_iter().take(FORWARDED_BATCH_ROWS_MAX).map_while(|row| Row::decode(&row)).collect();
    let sink = sinks.find(&sink)?;
    let config = sink.config_if_writing_directly()?;
    Some(WriteRowsResponse::of(match rows.is_empty() {
        true => TargetUnavailable::because("it cannot read the rows: upgrade it").into(),
        false => sink.attempt(config, &rows, purpose).await,
    }))
}

impl WriteRowsResponse {
    fn of(
        WriteAttemptOutcome { done, mut refused, skipped, is_rehearsal, failure }: WriteAttemptOutcome,
    ) -> WriteRowsResponse {
        for (_, reason) in &mut refused {
            let whole = reason.reveal();
            *reason = Sensitive::new(&whole[..whole.floor_char_boundary(ROW_REFUSAL_REASON_BYTES_MAX)]);
        }
        let (blame, among) = failure.as_ref().map(|it| (it.blame, it.among)).unwrap_or_default();
        WriteRowsResponse {
            done,
            refused,
            away: failure.map(|it| it.away),
            skipped,
            is_rehearsal,
            blame,
            among,
        }
    }

    /// Returns the result for so many rows, or `None` if the answer does not fit them.
    fn into_attempt(self, rows: usize) -> Option<WriteAttemptOutcome> {
        let WriteRowsResponse { done, refused, away, skipped, is_rehearsal, blame, among } = self;
        let failure = away.map(|away| WriteFailure { away, blame, among: among.max(1) });
        let fits = failure.as_ref().map_or(0, |it| it.among) <= rows.checked_sub(done)?
            && skipped <= done.checked_sub(refused.len())?
            && refused.iter().all(|(index, _)| *index < done);
        fits.then_some(WriteAttemptOutcome { done, refused, skipped, is_rehearsal, failure })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn attempt() -> WriteAttemptOutcome {
        let failure = Some(WriteFailure::of(WriteFailureBlame::Data, 2, "no"));
        WriteAttemptOutcome {
            done: 3,
            refused: vec![(1, Sensitive::new("x"))],
            skipped: 1,
            is_rehearsal: true,
            failure,
        }
    }

    #[test]
    fn an_answer_has_the_bytes_of_the_release_before() {
        let released = [1, 3, 1, 1, 1, b'x', 1, 2, b'n', b'o', 0, 0, 1, 1, WriteFailureBlame::Data as u8, 2];
        assert_eq!(postcard::to_vec(&Some(WriteRowsResponse::of(attempt()))).unwrap(), released);
    }

    #[test]
    fn an_answer_about_more_rows_than_were_sent_is_none() {
        assert_eq!(
            [5, 4, 2].map(|rows| WriteRowsResponse::of(attempt()).into_attempt(rows)),
            [Some(attempt()), None, None]
        );
    }
}
