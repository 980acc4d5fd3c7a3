//! The histories and their records, as the HTTP API and the metrics show them.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use rumormq_machine::clock;
use rumormq_storage::history::{
    CLOCK_LEAD_MICROS_MAX, FoundHistorySpan, HistoryConfig, HistoryPosition, HistoryRecord,
    MICROS_PER_SECOND, RECORDS_LOST_MARKER, RECORDS_POSSIBLY_LOST_MARKER, RecordSelection, SpanContent,
};

use super::HistoryReadService;
use super::pull::HistoryPull;
use crate::admin::view::{GapView, RecordView, RecordedHistoryView, RecordsPage, joined_gaps};
use crate::admin::{RecordsRefused, RecordsSearch, next_page};
use crate::broker::Broker;

/// The time after which a page ends, and that after which a search for the newest records fails.
const PAGE_AND_LAST_VALUES_TIMEOUTS: (Duration, Duration) = (Duration::from_secs(2), Duration::from_secs(8));
/// The bytes of payloads after which a page ends, and the most of the newest records.
const PAGE_AND_LAST_VALUES_BYTES_MAX: (usize, usize) = (4 << 20, 32 << 20);
/// The time for which a history is said to be cut by the budget.
const HISTORY_TRUNCATION_SHOWN_FOR: u64 = 3600 * MICROS_PER_SECOND;

/// Returns the histories with the numbers of this node.
pub(in crate::node) fn local_history_views(broker: &Broker) -> Vec<RecordedHistoryView> {
    let (sizes, declared, now) =
        (broker.histories.sizes(), broker.router.histories(), broker.histories.now());
    let names: BTreeSet<&String> = sizes.keys().chain(declared.iter().map(|it| &it.config.name)).collect();
    let view = |name: &String| {
        let (size, history) = (sizes.get(name).copied().unwrap_or_default(), broker.router.history(name));
        let (config, counts) = (history.as_ref().map(|it| &it.config), history.as_ref().map(|it| &it.counts));
        let ended = config.map_or(0, |it| now.saturating_sub(broker.histories.max_age_us(it)));
        RecordedHistoryView {
            name: name.clone(),
            filter: config.map(|it| it.filter.to_string()).unwrap_or_default(),
            declared: config.is_some(),
            max_age_secs: config.map_or(0, |it| it.max_age.as_secs()),
            max_bytes: config.and_then(|it| it.max_bytes).map(|bytes| bytes as u64),
            bytes: size.bytes as u64,
            oldest_ms: size.stamps.map(|(oldest, newest)| oldest.max(ended).min(newest) / 1000),
            newest_ms: size.stamps.map(|(_, newest)| newest / 1000),
            readers: counts.map_or(0, |it| it.readers.load(Relaxed)),
            cut_by_budget: counts
                .is_some_and(|it| it.cut_at.load(Relaxed) + HISTORY_TRUNCATION_SHOWN_FOR > now),
        }
    };
    names.into_iter().map(view).collect()
}

/// Adds up the numbers of nodes, by history. The first node that declares a history gives its settings.
pub(in crate::node) fn sum(parts: impl Iterator<Item = RecordedHistoryView>) -> Vec<RecordedHistoryView> {
    let mut all: BTreeMap<String, RecordedHistoryView> = BTreeMap::new();
    for part in parts {
        let sum = match all.remove(&part.name) {
            None => part,
            Some(sum) => RecordedHistoryView {
                bytes: sum.bytes + part.bytes,
                oldest_ms: sum.oldest_ms.into_iter().chain(part.oldest_ms).min(),
                newest_ms: sum.newest_ms.max(part.newest_ms),
                readers: sum.readers + part.readers,
                cut_by_budget: sum.cut_by_budget || part.cut_by_budget,
                ..if sum.declared { sum } else { part }
            },
        };
        all.insert(sum.name.clone(), sum);
    }
    all.into_values().collect()
}

impl HistoryReadService {
    /// Returns records of all nodes, the oldest first.
    pub async fn records_page(self: Arc<Self>, search: RecordsSearch) -> Result<RecordsPage, RecordsRefused> {
        let history = self.broker.router.history(&search.history).ok_or(RecordsRefused::Unknown)?;
        let _request = self.requests.try_acquire().map_err(|_| RecordsRefused::Busy)?;
        let now = self.broker.histories.now();
        let floor = search.floor.max(now.saturating_sub(self.broker.histories.max_age_us(&history.config)));
        let stamps = (floor, search.through.min(now + CLOCK_LEAD_MICROS_MAX));
        match search.last {
            None if search.is_by_topic => tokio::time::timeout(
                PAGE_AND_LAST_VALUES_TIMEOUTS.1,
                self.page_of_newest_per_topic(&history.config, &search, stamps),
            )
            .await
            .map_err(|_| RecordsRefused::TooSlow),
            None => Ok(self.page(&history.config, &search, stamps).await),
            Some(count) => {
                let last = self.last(&history.config, &search, stamps, count);
                tokio::time::timeout(PAGE_AND_LAST_VALUES_TIMEOUTS.1, last)
                    .await
                    .map_err(|_| RecordsRefused::TooSlow)?
            }
        }
    }

    async fn page(
        self: &Arc<Self>,
        history: &HistoryConfig,
        search: &RecordsSearch,
        (floor, mut through): (u64, u64),
    ) -> RecordsPage {
        let pull_all =
            || HistoryPull::new(self, history, search.filter.clone(), (RecordSelection::All, search.through));
        let mut pull = pull_all();
        let (mut position, mut messages, mut bytes) =
            (HistoryPosition::above(floor), Vec::<RecordView>::new(), 0);
        let (began, mut gaps) = (clock::now(), Vec::new());
        let reached = 'rounds: loop {
            pull.fetch(position.clone()).await;
            while let Some(found) = pull.merge.take() {
                gaps.extend(reportable_history_gap(&found, &position, history));
                let Some(record) = advance_and_view_new_record(found, &mut position, search.payload_max)
                else {
                    continue;
                };
                // Records of two nodes may have the same stamp, and the next page begins above one.
                let is_full = messages.len() >= search.limit || bytes >= PAGE_AND_LAST_VALUES_BYTES_MAX.0;
                if let Some(last) = messages.last().filter(|last| is_full && last.at_us < record.at_us) {
                    break 'rounds Some(last.at_us);
                }
                bytes += record.payload.len();
                messages.push(record);
            }
            if pull.merge.is_exhausted() {
                break None;
            }
            // A node that is waited for has vouched for nothing.
            if clock::since(began) > PAGE_AND_LAST_VALUES_TIMEOUTS.0 && pull.merge.horizon() > floor {
                break Some(pull.merge.horizon().max(messages.last().map_or(0, |last| last.at_us)));
            }
        };
        // Without an end, the pages of a busy history would never end. But a wrong clock may have left records beyond it.
        if reached.is_some() && through < search.through {
            let mut later = pull_all();
            later.fetch(HistoryPosition::above(through)).await;
            through = if later.merge.is_exhausted() { through } else { search.through };
        }
        let next = reached.map(|reached| next_page(&format!("{reached}-{through}")));
        RecordsPage { messages, next, gaps: joined_gaps(gaps), missing: pull.missing().collect() }
    }

    /// Returns the newest record of each topic, as far back as a page and its time allow.
    async fn page_of_newest_per_topic(
        self: &Arc<Self>,
        history: &HistoryConfig,
        search: &RecordsSearch,
        (mut floor, mut through): (u64, u64),
    ) -> RecordsPage {
        let (mut newest, mut missing, mut span, began, oldest) =
            (BTreeMap::<String, RecordView>::new(), Vec::new(), 60 * MICROS_PER_SECOND, clock::now(), floor);
        while through > floor && clock::since(began) < PAGE_AND_LAST_VALUES_TIMEOUTS.0 {
            let from = through.saturating_sub(span).max(floor);
            let (mut pull, mut position) = (
                HistoryPull::new(
                    self,
                    history,
                    search.filter.clone(),
                    (RecordSelection::LastOfEachTopic, through),
                ),
                HistoryPosition::above(from),
            );
            loop {
                pull.fetch(position.clone()).await;
                while let Some(found) = pull.merge.take() {
                    let record = advance_and_view_new_record(
                        found,
                        &mut position,
                        search.payload_max.min(PAGE_AND_LAST_VALUES_BYTES_MAX.0 / search.limit),
                    );
                    let is_newer =
                        |it: &RecordView| newest.get(&it.topic).is_none_or(|known| known.at_us < it.at_us);
                    newest.extend(record.filter(is_newer).map(|it| (it.topic.clone(), it)));
                }
                if let Some(surplus) = newest.len().checked_sub(search.limit + 1) {
                    floor = floor.max(
                        *Vec::from_iter(newest.values().map(|it| it.at_us)).select_nth_unstable(surplus).1,
                    );
                }
                newest.retain(|_, it| it.at_us > floor);
                if pull.merge.is_exhausted() {
                    break;
                }
            }
            (missing, through, span) = (pull.missing().collect(), from, span.saturating_mul(4));
        }
        let mut messages = Vec::from_iter(newest.into_values());
        messages.sort_by_key(|it| it.at_us);
        let next =
            Some(through.max(floor)).filter(|it| *it > oldest).map(|it| next_page(&format!("{oldest}-{it}")));
        RecordsPage { messages, next, gaps: Vec::new(), missing }
    }

    /// Reads ever longer times before the end, until they have enough records.
    async fn last(
        self: &Arc<Self>,
        history: &HistoryConfig,
        search: &RecordsSearch,
        (floor, mut through): (u64, u64),
        count: usize,
    ) -> Result<RecordsPage, RecordsRefused> {
        let (mut newest, mut missing, mut span) = (VecDeque::new(), BTreeMap::new(), MICROS_PER_SECOND / 8);
        let (end, mut bytes, mut gaps) = (through.min(self.broker.histories.now()), 0, Vec::new());
        while newest.len() < count && through > floor {
            let (from, wanted) = (end.saturating_sub(span).max(floor), count - newest.len());
            let mut pull = HistoryPull::new(
                self,
                history,
                search.filter.clone(),
                (RecordSelection::Last(wanted), through),
            );
            let (mut position, mut older) = (HistoryPosition::above(from), VecDeque::<RecordView>::new());
            loop {
                pull.fetch(position.clone()).await;
                while let Some(found) = pull.merge.take() {
                    gaps.extend(reportable_history_gap(&found, &position, history));
                    let Some(record) = advance_and_view_new_record(found, &mut position, search.payload_max)
                    else {
                        continue;
                    };
                    bytes += record.payload.len();
                    older.push_back(record);
                    bytes -= (older.len() > wanted)
                        .then(|| older.pop_front())
                        .flatten()
                        .map_or(0, |it| it.payload.len());
                    if bytes > PAGE_AND_LAST_VALUES_BYTES_MAX.1 {
                        return Err(RecordsRefused::TooLarge);
                    }
                }
                if pull.merge.is_exhausted() {
                    break;
                }
            }
            missing.extend(pull.missing().map(|it| (it.node.clone(), it)));
            older.append(&mut newest);
            (newest, through, span) = (older, from, span.saturating_mul(8));
        }
        gaps.retain(|gap| {
            newest.len() < count || newest.front().is_some_and(|first| first.at_us < gap.until_us)
        });
        Ok(RecordsPage {
            gaps: joined_gaps(gaps),
            messages: newest.into(),
            next: None,
            missing: missing.into_values().collect(),
        })
    }
}

/// Returns the gap that a span is, unless its records have reached their age, or have come from another node.
fn reportable_history_gap(
    FoundHistorySpan { track, after, stamp, content }: &FoundHistorySpan,
    position: &HistoryPosition,
    history: &HistoryConfig,
) -> Option<GapView> {
    let SpanContent::Gap(ended) = *content else { return None };
    let is_early = ended >= RECORDS_POSSIBLY_LOST_MARKER
        || Duration::from_micros(ended.saturating_sub(*stamp)) < history.max_age;
    (is_early && position.wants(*track, *stamp)).then_some(GapView {
        after_us: stamp.saturating_sub(history.max_age.as_micros() as u64).max(*after),
        until_us: *stamp,
        lost: ended == RECORDS_LOST_MARKER,
        possible: ended == RECORDS_POSSIBLY_LOST_MARKER,
    })
}

/// Adds a span to a position. Returns its record, if that is new.
fn advance_and_view_new_record(
    FoundHistorySpan { track, after, stamp, content }: FoundHistorySpan,
    position: &mut HistoryPosition,
    payload_max: usize,
) -> Option<RecordView> {
    let is_new = position.wants(track, stamp);
    position.add(track, after, stamp);
    let SpanContent::Record(body) = content else { return None };
    let HistoryRecord { topic, client, qos, retain, properties, payload } =
        HistoryRecord::read(&body).filter(|_| is_new)?;
    let shown = &payload[..payload.len().min(payload_max)];
    Some(RecordView {
        at_us: stamp,
        topic: topic.to_string(),
        client: client.to_owned(),
        qos: qos as u8,
        retain,
        payload_size: payload.len(),
        payload: String::from_utf8_lossy(shown).into_owned(),
        payload_base64: str::from_utf8(payload).is_err().then(|| STANDARD.encode(shown)),
        sparkplug: rumormq_rules::sparkplug::sparkplug_json_for_display(topic.as_str(), payload, payload_max),
        user_properties: properties
            .user_properties
            .iter()
            .map(|(name, it)| vec![(*name).into(), (*it).into()])
            .collect(),
    })
}
