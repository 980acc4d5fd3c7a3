//! Changes of the declared histories. Records outlive the declaration under which they were made.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use rumormq_mqtt::topic::TopicFilter;
use rumormq_storage::history::{History, HistoryConfig, HistoryPage, HistoryTrackPages};

use super::Histories;

/// The most former filters, and the most removed histories, that a node remembers.
const FORMER_DECLARATIONS_MAX: usize = 10 * HistoryConfig::MAX;

/// The former filters and the removals of histories.
#[derive(Default)]
pub(super) struct FormerDeclarations {
    /// The filters that histories have had, by name, the oldest first.
    filters: VecDeque<(String, TopicFilter)>,
    /// The timestamp at which each history was removed while this process ran.
    removed: BTreeMap<String, u64>,
}

impl Histories {
    /// Replaces the declared histories. A history that was removed for a while gets a gap for that time.
    pub fn declare(&self, configs: &[HistoryConfig]) {
        let present = self.router.histories();
        if present.iter().map(|it| &it.config).eq(configs) {
            return;
        }
        self.note_filters(configs);
        let now = self.now();
        for history in present.iter().filter(|it| configs.iter().all(|new| new.name != it.config.name)) {
            let removed = &mut self.former.lock().removed;
            if removed.len() >= FORMER_DECLARATIONS_MAX {
                removed.pop_first();
            }
            removed.insert(history.config.name.clone(), now);
        }
        let declare = |config: &HistoryConfig| {
            let counts = self.router.history(&config.name).map(|it| it.counts.clone()).unwrap_or_else(|| {
                self.mark_gap_of_removal(&config.name, now);
                Arc::default()
            });
            Arc::new(History { config: config.clone(), counts })
        };
        self.router.replace_histories(configs.iter().map(declare).collect());
        self.declared.notify_one();
    }

    /// Notes filters under which histories may have recorded, so that readers may ask for those topics.
    pub fn note_filters(&self, configs: &[HistoryConfig]) {
        let filters = &mut self.former.lock().filters;
        for declared in configs.iter().map(|it| (it.name.clone(), it.filter.clone())) {
            filters.retain(|known| *known != declared);
            filters.push_back(declared);
        }
        filters.drain(..filters.len().saturating_sub(FORMER_DECLARATIONS_MAX));
    }

    /// Returns whether a history records topics that match `wanted`, or has done so.
    pub(super) fn has_recorded_within(&self, history: &HistoryConfig, wanted: &TopicFilter) -> bool {
        wanted.overlaps(&history.filter)
            || self
                .former
                .lock()
                .filters
                .iter()
                .any(|(name, it)| *name == history.name && wanted.overlaps(it))
    }

    fn mark_gap_of_removal(&self, name: &str, now: u64) {
        let removed = self.former.lock().removed.remove(name);
        // After a restart, only the records tell when the history was removed.
        let is_undeclared = self.reprieves.lock().undeclared.remove(name).is_some();
        let last_record = || Some(self.sizes().get(name).filter(|_| is_undeclared)?.stamps?.1);
        if let Some(since) = removed.or_else(last_record).filter(|since| *since < now) {
            let part = HistoryTrackPages::begin(name, 0, since);
            self.context.with_groups(|it| it.import_page(&part, HistoryPage::tombstone(now), now));
        }
    }
}
