//! Judges how soon nodes answer in the calm phase, by the bound in `docs/reference/delivery.md`, and that they answer at all.

use std::ops::Range;

use super::reach::overlap;
use super::{Broken, Judge};
use crate::harness::device::Habit;
use crate::harness::history::{Calm, History, Kind};
use crate::harness::world::Millis;

/// The time that an answer may take on a perfect network.
const ANSWER_MAX: Millis = 500;
/// The bytes between nodes for a CONNECT, and for a publish to one other node.
const CONNECT_BYTES: u64 = 2_200;
const PUBLISH_BYTES: u64 = 600;
/// The share of a slow channel that idle nodes leave.
const USABLE_SHARE: f64 = 0.8;
/// The bound allows for so many repeats that they all fail with this probability.
const REPEATS_FAIL: f64 = 1e-6;
/// The least time before a lost packet is repeated.
const REPEAT_AFTER: Millis = 200;

impl Calm {
    /// Returns the time within which a node answers, while requests wait that cost this many bytes.
    fn bound(&self, round_trips: u64, backlog: u64) -> Millis {
        let rate = self.bits_per_second.map(|bits| bits as f64 / 8_000.0 * USABLE_SHARE * (1.0 - self.loss));
        let repeats = (REPEATS_FAIL.ln() / (1.0 - (1.0 - self.loss).powi(2)).ln()).ceil() as Millis;
        ANSWER_MAX
            + rate.map_or(0, |rate| (2.0 * backlog as f64 / rate) as Millis)
            + round_trips * self.round_trip * self.hops
            + repeats * (REPEAT_AFTER + 2 * self.round_trip)
    }
}

/// A CONNECT or a publish of the calm phase.
struct Request {
    /// The time until the answer.
    waited: Range<Millis>,
    bytes: u64,
    /// The round trips for each hop.
    round_trips: u64,
    /// The device and the request, if the device reads its answers at once.
    timed: Option<(usize, String)>,
}

fn requests(history: &History, calm: &Range<Millis>) -> Vec<Request> {
    let is_timed =
        |device: usize| !history.devices[device].is_guest() && history.devices[device] != Habit::Slow;
    let connections = history.connections.iter().enumerate().filter(|(_, it)| calm.contains(&it.asked));
    let connects = connections.map(|(id, it)| Request {
        waited: it.asked..it.opened.map_or(Millis::MAX, |(at, _)| at),
        bytes: CONNECT_BYTES,
        // The session may have to move.
        round_trips: 6,
        timed: is_timed(it.device).then(|| (it.device, history.connection(id))),
    });
    let publishes = history.messages.iter().enumerate().filter_map(|(id, it)| {
        let &(sent, _) = it.sent.last().filter(|(at, _)| calm.contains(at))?;
        let is_for_all = matches!(it.kind, Kind::Broadcast | Kind::Secret | Kind::Reading | Kind::Online(_));
        Some(Request {
            waited: sent..it.answered?,
            round_trips: 4,
            bytes: PUBLISH_BYTES * if is_for_all { history.retained.len() as u64 } else { 1 },
            timed: is_timed(it.from).then(|| (it.from, history.message(id, it.from))),
        })
    });
    connects.chain(publishes).collect()
}

impl Judge<'_> {
    /// Judges the time until each CONNECT and publish of the calm phase is answered.
    pub(super) fn answers_in_time(&mut self) {
        let Some(calm) = &self.history.calm else { return };
        let requests = requests(self.history, &calm.time);
        for Request { waited, round_trips, timed, .. } in &requests {
            let Some((device, text)) = timed else { continue };
            let ahead =
                requests.iter().filter(|it| overlap(&it.waited, &(waited.start..waited.start + ANSWER_MAX)));
            let bound = calm.bound(*round_trips, ahead.map(|it| it.bytes).sum());
            if waited.end - waited.start > bound {
                self.find(Broken::Stalled, *device, format!("{text}: no answer within {bound} ms"));
            }
        }
    }

    /// Judges the publishes on connections that are open at the end.
    pub(super) fn answers_at_all(&mut self) {
        let history = self.history;
        for (id, message) in history.messages.iter().enumerate().filter(|(_, it)| it.answered.is_none()) {
            if message.sent.last().is_some_and(|(_, on)| history.connections[*on].ended.is_none()) {
                self.find_about(id, Broken::Unanswered, message.from, history.message(id, message.from));
            }
        }
    }
}
