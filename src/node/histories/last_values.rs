//! Finds the newest record of each topic for a subscription that starts at `last`, and lets no older record follow it.

use std::collections::HashMap;
use std::hash::BuildHasher;

use bytes::Bytes;
use rumormq_machine::{FastHasher, clock};
use rumormq_storage::history::{
    CLOCK_LEAD_MICROS_MAX, FoundHistorySpan, HistoryPosition, HistoryRecord, RECORDS_LOST_MARKER,
    RECORDS_POSSIBLY_LOST_MARKER, SpanContent,
};

use super::pull::HistoryPull;
use crate::broker::HistoryReader;

/// The most kibibytes of the newest records of all topics, for one subscription, and what each record adds to its own bytes.
pub(super) const LAST_VALUES_KIB_MAX_AND_OVERHEAD: (usize, usize) = (128 << 10, 100);

/// The search for the newest records. It goes on until all nodes have answered.
pub(super) struct LastValueSearch {
    pub pull: HistoryPull,
    pub position: HistoryPosition,
}

/// The stamp of the newest record that a reader has got on each topic, by the hash of the topic.
#[derive(Default)]
pub(super) struct NewestStampByTopic(HashMap<u64, u64>, FastHasher);

impl LastValueSearch {
    /// Returns the newest of the records that no call has found yet, the oldest first, and their bytes. Returns `None` if the
    /// reader has ended.
    pub async fn next(&mut self, reader: &HistoryReader) -> Option<(Vec<FoundHistorySpan>, usize)> {
        let (mut newest, mut bytes, mut gap, mut is_full) =
            (HashMap::<Vec<u8>, (u64, Bytes)>::new(), 0, None, false);
        // The caller has paused, and now holds memory that other readers wait for.
        self.pull.hurry();
        loop {
            reader.with_replay_progress(|_| ())?;
            self.pull.fetch(self.position.clone()).await;
            while let Some(FoundHistorySpan { track, after, stamp, content }) = self.pull.merge.take() {
                self.position.add(track, after, stamp);
                if let SpanContent::Gap(ended @ RECORDS_POSSIBLY_LOST_MARKER..) = content {
                    gap = gap.max(Some((ended, stamp)));
                }
                let SpanContent::Record(body) = content else { continue };
                let (topic, _) = HistoryRecord::split(&body).unwrap_or_default();
                let size = |body: &[u8]| body.len() + topic.len() + LAST_VALUES_KIB_MAX_AND_OVERHEAD.1;
                if newest.get(topic).is_none_or(|(known, _)| *known < stamp) {
                    bytes -= newest.remove(topic).map_or(0, |(_, body)| size(&body));
                    if bytes + size(&body) > LAST_VALUES_KIB_MAX_AND_OVERHEAD.0 << 10 {
                        (gap, is_full) = (gap.max(Some((RECORDS_LOST_MARKER, stamp))), true);
                        continue;
                    }
                    bytes += size(&body);
                    newest.insert(topic.to_vec(), (stamp, Bytes::copy_from_slice(&body)));
                }
            }
            if self.pull.merge.is_exhausted() {
                break;
            }
        }
        if is_full {
            let (client, mib) = (reader.client_id(), LAST_VALUES_KIB_MAX_AND_OVERHEAD.0 >> 10);
            tracing::warn!(
                client,
                "the newest records of a reader's topics have more than {mib} MiB, so some are left out: it needs a narrower filter"
            );
        }
        let mut records: Vec<_> = newest.into_values().collect();
        records.sort();
        let all = gap
            .map(|(ended, stamp)| (stamp, SpanContent::Gap(ended)))
            .into_iter()
            .chain(records.into_iter().map(|(stamp, body)| (stamp, SpanContent::Record(body))));
        Some((
            all.map(|(stamp, content)| FoundHistorySpan { track: 0, after: stamp, stamp, content }).collect(),
            bytes,
        ))
    }
}

impl NewestStampByTopic {
    /// Takes the record out of a span if the reader has got a newer one on its topic.
    pub fn drop_outdated(&mut self, found: &mut FoundHistorySpan) {
        let SpanContent::Record(body) = &found.content else { return };
        let topic = self.1.hash_one(HistoryRecord::split(body).unwrap_or_default().0);
        let has_room =
            self.0.len() < (LAST_VALUES_KIB_MAX_AND_OVERHEAD.0 << 10) / LAST_VALUES_KIB_MAX_AND_OVERHEAD.1;
        match self.0.get(&topic) {
            // A stamp of the future comes from a wrong clock, and would hide all further values.
            Some(newest)
                if *newest >= found.stamp && *newest <= clock::cluster_us() + 2 * CLOCK_LEAD_MICROS_MAX =>
            {
                found.content = SpanContent::Nothing
            }
            None if !has_room => {}
            _ => _ = self.0.insert(topic, found.stamp),
        }
    }
}
