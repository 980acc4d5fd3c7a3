//! Keeps this node's message streams to the nodes of another site in step. A WAN link deduplicates only recent
//! messages, so streams that drift apart would send their backlogs across it once for each node.

use std::collections::BTreeMap;
use std::time::Instant;

use parking_lot::Mutex;
use rumormq_gossip::NodeName;

/// The bytes by which the messages sent to one node may be ahead of those sent to another node of its site.
const SITE_PACING_LEAD_BYTES_MAX: u64 = 128 << 10;
/// If the messages for one node lag by more than this many bytes, those for the rest of its site do not wait for them.
const SITE_PACING_LAG_BYTES_MAX: u64 = 1 << 20;

/// Keeps the backlogs for the nodes of another site in step, so that the WAN link can deduplicate their messages. For
/// each node it has the number of the next publish, and until when the others wait for that node.
#[derive(Debug, Default)]
pub struct SiteStreamPacer(Mutex<BTreeMap<NodeName, (u64, Instant)>>);

impl SiteStreamPacer {
    /// Returns the highest publish number that may be sent to the node `of` without running too far ahead of the other
    /// nodes of its site. `next` and `size` describe the next publish for `of`.
    pub fn horizon(&self, of: &NodeName, (next, size): (u64, usize), now: Instant) -> u64 {
        let size = size.max(1) as u64;
        let is_near =
            |theirs: u64| next.saturating_sub(theirs + 1).saturating_mul(size) <= SITE_PACING_LAG_BYTES_MAX;
        let streams = self.0.lock();
        let others =
            streams.iter().filter(|(name, (theirs, until))| *name != of && now < *until && is_near(*theirs));
        others.map(|(_, (theirs, _))| theirs + SITE_PACING_LEAD_BYTES_MAX / size).min().unwrap_or(u64::MAX)
    }

    /// Notes the number of the next publish for the node `of`. If that has not advanced by `until`, the messages for
    /// other nodes stop waiting for it.
    pub fn note(&self, of: &NodeName, next: u64, until: Instant) {
        let mut streams = self.0.lock();
        if streams.get(of).is_none_or(|(former, _)| *former != next) {
            streams.insert(of.clone(), (next, until));
        }
    }

    /// Notes that the node `of` has no backlog, so that messages for other nodes do not wait for it.
    pub fn remove(&self, of: &NodeName) {
        self.0.lock().remove(of);
    }
}
