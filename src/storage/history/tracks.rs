//! Writes the publishes of one process into pages.

use std::collections::BTreeMap;
use std::sync::Arc;

use rumormq_mqtt::message::ApplicationMessage;

use super::{CLOCK_LEAD_MICROS_MAX, HistoryConfig, HistoryPage, HistoryPageWriter, HistoryTrackPages};

/// The most interrupted tracks that are remembered.
const INTERRUPTED_TRACKS_MAX: usize = 1000;

/// The tracks of this process, one for each history.
#[derive(Debug, Default)]
pub struct HistoryTracks {
    by_history: BTreeMap<String, HistoryTrack>,
    /// The last pages of tracks that have ended.
    closed: Vec<ClosedHistoryPage>,
    last_stamp: u64,
    /// The microseconds by which the time had moved when the present tracks began.
    moved: i64,
    /// The tracks that have ended with a step of the time, each with that number.
    interrupted: Vec<(Arc<HistoryTrackPages>, i64)>,
}

#[derive(Debug)]
struct HistoryTrack {
    part: Arc<HistoryTrackPages>,
    open: HistoryPageWriter,
    page_bytes: usize,
}

/// A page that takes no further record.
#[derive(Debug)]
pub struct ClosedHistoryPage {
    /// The backlog to which it belongs.
    pub part: Arc<HistoryTrackPages>,
    /// The page.
    pub page: HistoryPage,
    /// The stamp of its last record.
    pub last: u64,
    /// The bytes of a full page of its track.
    pub page_bytes: usize,
}

impl HistoryTracks {
    /// Records a publish at the time `now`, on the node whose name has the checksum `recorder`. A page has about `block_bytes`
    /// at most. Returns whether it is full.
    pub fn record(
        &mut self,
        (history, block_bytes): (&HistoryConfig, usize),
        (recorder, now): (impl FnOnce() -> u64, u64),
        client: &str,
        message: &ApplicationMessage<'_>,
    ) -> bool {
        let stamp = now.max(self.last_stamp + 1);
        self.last_stamp = stamp;
        let track = match self.by_history.get_mut(&history.name) {
            Some(track) => track,
            None => {
                let part = Arc::new(HistoryTrackPages::begin(&history.name, recorder(), stamp - 1));
                let track = HistoryTrack { open: HistoryPageWriter::new(part.born), part, page_bytes: 0 };
                self.by_history.entry(history.name.clone()).or_insert(track)
            }
        };
        track.page_bytes = block_bytes.min(history.max_bytes.unwrap_or(usize::MAX) / 8);
        track.open.push(stamp, client, message);
        track.open.bytes() >= track.page_bytes
    }

    /// Notes by how many microseconds the time has moved since the process began. A large step ends all tracks.
    pub fn handle_time_shift(&mut self, moved: i64) {
        if moved.abs_diff(self.moved) > 2 * CLOCK_LEAD_MICROS_MAX {
            self.closed = self.close();
            let ended = std::mem::take(&mut self.by_history).into_values();
            self.interrupted.extend(ended.map(|track| (track.part, self.moved)));
            self.interrupted.drain(..self.interrupted.len().saturating_sub(INTERRUPTED_TRACKS_MAX));
            (self.last_stamp, self.moved) = (0, moved);
        }
    }

    /// Takes a track whose stamps are wrong, and returns it with the track that its records move to. That is one which lies in
    /// the future since the time was set back, or with `was_behind` one from before the last step forward. This process has
    /// recorded nothing before `earliest`. If a track would begin before that, the step is the mistake.
    pub fn take_misdated(
        &mut self,
        earliest: u64,
        was_behind: bool,
        now: u64,
    ) -> Option<(Arc<HistoryTrackPages>, HistoryTrackPages)> {
        let born = |(part, moved): &(Arc<HistoryTrackPages>, i64)| {
            part.born.saturating_add_signed(self.moved - moved)
        };
        let is_misdated = |it: &(Arc<HistoryTrackPages>, i64)| {
            (it.0.born > now || was_behind && it.1 < self.moved) && (earliest..=now).contains(&born(it))
        };
        let at = self.interrupted.iter().position(is_misdated)?;
        let from = self.interrupted[at].0.clone();
        let to = HistoryTrackPages::begin(&from.history, from.recorder, born(&self.interrupted[at]));
        // This step may be a mistake, too.
        self.interrupted[at] = (Arc::new(to.clone()), self.moved);
        Some((from, to))
    }

    /// Takes all new records.
    pub fn close(&mut self) -> Vec<ClosedHistoryPage> {
        for HistoryTrack { part, open, page_bytes } in self.by_history.values_mut() {
            self.closed.extend(open.take().map(|(page, last)| ClosedHistoryPage {
                part: part.clone(),
                page,
                last,
                page_bytes: *page_bytes,
            }));
        }
        std::mem::take(&mut self.closed)
    }

    /// Returns the number of pages that [`HistoryTracks::close`] would return.
    pub fn open_page_count(&self) -> usize {
        self.closed.len() + self.by_history.values().filter(|track| track.open.bytes() > 0).count()
    }

    /// Returns whether a part may get further pages.
    pub fn writes(&self, part: &HistoryTrackPages) -> bool {
        self.by_history.get(&*part.history).is_some_and(|track| *track.part == *part)
    }
}
