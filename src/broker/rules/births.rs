//! The births of Sparkplug devices, as rules need them. Each is decoded once, because data comes far more often.

use std::collections::HashMap;
use std::sync::Arc;

use parking_lot::Mutex;
use rumormq_gossip::Stamp;

use crate::broker::retained::{RetainedMessages, value};
use crate::machine::clock;
use crate::rules::Births;
use crate::sparkplug::{Birth, certificate_for};
use crate::topic::Topic;

/// The bytes of the births that are remembered. Beyond it, all are decoded again.
const REMEMBERED_MAX: usize = 64 << 20;
/// The memory of a birth without metrics.
const ENTRY_BYTES: usize = 200;

pub(super) struct Certificates {
    retained: Arc<RetainedMessages>,
    remembered: Mutex<Remembered>,
}

#[derive(Default)]
struct Remembered {
    /// By the topics of their certificates, with the stamps of these.
    births: HashMap<String, (Stamp, Arc<Birth>)>,
    bytes: usize,
}

impl Certificates {
    pub fn new(retained: Arc<RetainedMessages>) -> Certificates {
        Certificates { retained, remembered: Mutex::default() }
    }
}

impl Births for Certificates {
    fn birth_for(&self, topic: &str) -> Option<Arc<Birth>> {
        let (topic, _) = certificate_for(topic)?;
        let entry = self.retained.find(Topic::new(&topic).ok()?, clock::now())?.entry;
        if let Some((_, birth)) = self.remembered.lock().births.get(&topic).filter(|it| it.0 == entry.stamp())
        {
            return Some(birth.clone());
        }
        let (birth, bytes) = value::with_application(&entry, None, |it| {
            (Arc::new(Birth::read(it.payload)), it.payload.len())
        })?;
        let mut remembered = self.remembered.lock();
        if remembered.bytes > REMEMBERED_MAX {
            *remembered = Remembered::default();
        }
        remembered.bytes += ENTRY_BYTES + topic.len() + bytes;
        remembered.births.insert(topic, (entry.stamp(), birth.clone()));
        Some(birth)
    }
}
