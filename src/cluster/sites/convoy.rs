//! Keeps this node's streams to the nodes of one site side by side. A line sends a message again only if it has not carried
//! it lately, so streams that drift apart would send their backlogs once for each node.

use std::collections::BTreeMap;
use std::time::Instant;

use parking_lot::Mutex;
use rumormq_gossip::NodeName;

/// The bytes by which a stream may be ahead of another one.
const LEAD: u64 = 128 << 10;
/// A stream that is behind by more bytes than this has its own backlog, and no other waits for it.
const REACH: u64 = 1 << 20;

/// For each stream with a backlog: the number of its next publish, and until when others wait for it there.
#[derive(Debug, Default)]
pub struct Convoy(Mutex<BTreeMap<NodeName, (u64, Instant)>>);

impl Convoy {
    /// Returns the highest number of a publish that a stream may send now. Its next one has this number and size.
    pub fn horizon(&self, of: &NodeName, (next, size): (u64, usize), now: Instant) -> u64 {
        let size = size.max(1) as u64;
        let is_near = |theirs: u64| next.saturating_sub(theirs + 1).saturating_mul(size) <= REACH;
        let streams = self.0.lock();
        let others =
            streams.iter().filter(|(name, (theirs, until))| *name != of && now < *until && is_near(*theirs));
        others.map(|(_, (theirs, _))| theirs + LEAD / size).min().unwrap_or(u64::MAX)
    }

    /// Notes the next publish of a stream. If it has not moved on by `until`, others do not wait for it any longer.
    pub fn note(&self, of: &NodeName, next: u64, until: Instant) {
        let mut streams = self.0.lock();
        if streams.get(of).is_none_or(|(former, _)| *former != next) {
            streams.insert(of.clone(), (next, until));
        }
    }

    /// Notes that a stream has no backlog.
    pub fn remove(&self, of: &NodeName) {
        self.0.lock().remove(of);
    }
}
