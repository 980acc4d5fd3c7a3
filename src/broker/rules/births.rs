//! Caches the decoded birth messages of Sparkplug devices for SQL rules, because data comes far more often than births.

use std::collections::HashMap;
use std::sync::Arc;

use parking_lot::Mutex;
use rumormq_gossip::Stamp;
use rumormq_machine::clock;
use rumormq_mqtt::topic::Topic;
use rumormq_rules::Births;
use rumormq_rules::sparkplug::{SparkplugBirth, birth_certificate_topic_for};

use crate::broker::retained::{RetainedMessages, value};

/// The most bytes of cached Sparkplug births. Beyond this size, the cache is cleared.
const SPARKPLUG_BIRTH_CACHE_BYTES_MAX: usize = 64 << 20;
/// The estimated bytes of a cached Sparkplug birth without its metrics.
const SPARKPLUG_BIRTH_OVERHEAD_BYTES: usize = 200;

pub(super) struct SparkplugBirthLookup {
    retained: Arc<RetainedMessages>,
    remembered: Mutex<SparkplugBirthCache>,
}

#[derive(Default)]
struct SparkplugBirthCache {
    /// The decoded births by certificate topic, each with the stamp of the retained certificate.
    births: HashMap<String, (Stamp, Arc<SparkplugBirth>)>,
    /// The previous birth for each certificate topic. Data that has waited on an edge node may still refer to it.
    replaced: HashMap<String, Arc<SparkplugBirth>>,
    bytes: usize,
}

/// Looks up the Sparkplug births that apply to a message published at this time, in milliseconds since 1970.
pub(super) struct SparkplugBirthsAtTime<'a>(pub &'a SparkplugBirthLookup, pub u64);

impl SparkplugBirthLookup {
    pub fn new(retained: Arc<RetainedMessages>) -> SparkplugBirthLookup {
        SparkplugBirthLookup { retained, remembered: Mutex::default() }
    }

    fn find(&self, topic: &str, mark: Option<&str>, published_ms: u64) -> Option<Arc<SparkplugBirth>> {
        let (topic, _) = birth_certificate_topic_for(topic)?;
        let last = self.last(&topic);
        match mark {
            None => last.filter(|(stamp, _)| stamp.ms() <= published_ms).map(|(_, birth)| birth),
            Some(id) => last.map(|(_, birth)| birth).filter(|birth| birth.id == id).or_else(|| {
                self.remembered.lock().replaced.get(&topic).filter(|birth| birth.id == id).cloned()
            }),
        }
    }

    /// Returns the birth in the certificate with this topic.
    fn last(&self, topic: &str) -> Option<(Stamp, Arc<SparkplugBirth>)> {
        let entry = self.retained.find(Topic::new(topic).ok()?, clock::now())?.entry;
        if let Some(known) = self.remembered.lock().births.get(topic).filter(|it| it.0 == entry.stamp()) {
            return Some(known.clone());
        }
        let birth =
            value::with_decoded_retained(&entry, None, |it| Arc::new(SparkplugBirth::read(it.payload)))?;
        let mut remembered = self.remembered.lock();
        if remembered.bytes > SPARKPLUG_BIRTH_CACHE_BYTES_MAX {
            *remembered = SparkplugBirthCache::default();
        }
        remembered.bytes += 2 * (SPARKPLUG_BIRTH_OVERHEAD_BYTES + topic.len()) + birth.bytes;
        if let Some((_, former)) = remembered.births.insert(topic.to_owned(), (entry.stamp(), birth.clone()))
            && former.id != birth.id
        {
            remembered.replaced.insert(topic.to_owned(), former);
        }
        Some((entry.stamp(), birth))
    }
}

impl Births for SparkplugBirthLookup {
    fn birth_for(&self, topic: &str, mark: Option<&str>) -> Option<Arc<SparkplugBirth>> {
        self.find(topic, mark, u64::MAX)
    }
}

impl Births for SparkplugBirthsAtTime<'_> {
    fn birth_for(&self, topic: &str, mark: Option<&str>) -> Option<Arc<SparkplugBirth>> {
        self.0.find(topic, mark, self.1)
    }
}
