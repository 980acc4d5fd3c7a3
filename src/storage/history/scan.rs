//! Finds the records that a reader wants among the parts of one node.

use std::borrow::Borrow;
use std::collections::{HashMap, VecDeque};
use std::ops::Range;

use bytes::Bytes;
use rumormq_mqtt::topic::{Topic, TopicFilter};
use serde::{Deserialize, Serialize};

use super::{HistoryPage, HistoryPosition, HistoryRecord, HistoryTrackPages, RECORDS_LOST_MARKER};

/// The bytes of pages after which a scan ends, so that other readers get their turn.
const HISTORY_SCAN_BYTES_MAX: usize = 4 << 20;
/// The most bytes that an item adds to its body in an answer.
const SCAN_ITEM_OVERHEAD_BYTES: usize = 40;

/// A reader's question to a node.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct HistoryScanQuery {
    /// The name of the history.
    pub history: String,
    /// The topics that are wanted.
    pub filter: TopicFilter,
    /// The records that are not wanted.
    pub position: HistoryPosition,
    /// The highest stamp that is wanted.
    pub through: u64,
    /// The `max_age` of the history in microseconds. Older records have ended, also if their page is still there.
    pub max_age: u64,
    /// The choice among the wanted records of one answer.
    pub keep: RecordSelection,
    /// About the most bytes of the answer.
    pub bytes: usize,
    /// For the rest of a long record: its track, and the bytes of it that the reader has.
    pub rest: Option<(u64, usize)>,
}

/// The wanted records that an answer has.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum RecordSelection {
    /// All.
    All,
    /// The newest of each topic.
    LastOfEachTopic,
    /// The newest, up to this number.
    Last(usize),
}

/// The answer to a [`HistoryScanQuery`].
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct HistoryScanAnswer {
    /// The records in the order of their stamps, and after them the spans without a wanted record.
    pub(super) items: Vec<HistoryScanItem>,
    /// The bodies of the records, one after the other.
    #[serde(with = "serde_bytes")]
    pub(super) bodies: Vec<u8>,
    /// The node has no other wanted record up to this stamp.
    pub(super) until: u64,
    /// Whether it has no further one at all, for now.
    pub(super) is_exhausted: bool,
    /// Whether it has passed over a part, because a page of that has still to come from another node.
    pub is_partial: bool,
}

/// A span of a track, of which only the last record may be wanted.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(super) struct HistoryScanItem {
    pub track: u64,
    pub after: u64,
    pub stamp: u64,
    pub kind: HistoryScanItemKind,
}

#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(super) enum HistoryScanItemKind {
    Nothing,
    /// A record whose body has this length.
    Record(usize),
    /// Records that have ended at this time.
    Gap(u64),
}

/// The first page of a part that has records above some stamp.
pub enum NextPage {
    /// The page, and the stamp of its last record.
    Page(HistoryPage, u64),
    /// It has still to come from another node.
    Missing,
    /// There is none.
    End,
}

/// The progress of a scan in one part.
struct HistoryScanCursor {
    part: usize,
    track: u64,
    /// All records up to this stamp are passed.
    reached: u64,
    /// The index of its span in [`HistoryScan::spans`], which ends at `reached`.
    span: Option<usize>,
    next: Option<NextRecord>,
}

/// The next record of a part, or its tombstone.
struct NextRecord {
    page: HistoryPage,
    stamp: u64,
    body: Range<usize>,
    /// The stamp of the page's last record.
    last: u64,
}

/// A wanted record, or a gap with its time.
struct WantedRecord {
    span: usize,
    /// The beginning of a gap, if that is known. It may lie before the query.
    after: Option<u64>,
    stamp: u64,
    body: Result<Bytes, u64>,
}

struct HistoryScan<'a> {
    query: &'a HistoryScanQuery,
    now: u64,
    /// The spans that were passed.
    spans: Vec<HistoryScanItem>,
    /// `None` stands for a record that a newer one has displaced.
    wanted: Vec<Option<WantedRecord>>,
    last_of_topic: HashMap<Bytes, usize>,
    /// The indices of the records in `wanted`, for [`RecordSelection::Last`].
    newest: VecDeque<usize>,
    /// The bytes that `wanted` takes in the answer.
    bytes: usize,
}

/// Answers a query at the time `now`. `page_after` returns the page after a stamp in the part with an index. `stays` accepts the
/// topics that this reader may not get from this node.
pub fn scan(
    query: &HistoryScanQuery,
    parts: &[impl Borrow<HistoryTrackPages>],
    now: u64,
    mut page_after: impl FnMut(usize, u64) -> NextPage,
    stays: Option<&dyn Fn(&str) -> bool>,
) -> HistoryScanAnswer {
    let asked = parts
        .iter()
        .map(Borrow::<HistoryTrackPages>::borrow)
        .enumerate()
        .filter(|(_, it)| query.rest.is_none_or(|rest| rest.0 == it.track));
    let mut cursors: Vec<HistoryScanCursor> = asked
        .map(|(part, it)| HistoryScanCursor {
            part,
            track: it.track,
            reached: it.born,
            span: None,
            next: None,
        })
        .collect();
    let mut scan = HistoryScan {
        query,
        now,
        spans: Vec::new(),
        wanted: Vec::new(),
        last_of_topic: HashMap::new(),
        newest: VecDeque::new(),
        bytes: 0,
    };
    let is_wanted = record_topic_matcher(&query.filter, stays);
    let (mut scanned, mut is_partial) = (0, false);
    let stopped_before = loop {
        cursors.sort_by_key(HistoryScanCursor::next_stamp_lower_bound);
        let limit =
            cursors.get(1).map_or(u64::MAX, HistoryScanCursor::next_stamp_lower_bound).min(query.through);
        let Some(cursor) = cursors.first_mut().filter(|it| it.next_stamp_lower_bound() <= query.through)
        else {
            break None;
        };
        let unwanted = query.position.skip(cursor.track, cursor.reached);
        if cursor.next.is_some() {
            if !scan.scan_page_up_to(cursor, limit, &is_wanted) {
                break Some(cursor.next_stamp_lower_bound());
            }
        } else if unwanted > cursor.reached {
            (cursor.reached, cursor.span) = (unwanted, None);
            if unwanted == u64::MAX {
                cursors.swap_remove(0);
            }
        } else if scanned >= HISTORY_SCAN_BYTES_MAX {
            break Some(cursor.next_stamp_lower_bound());
        } else {
            match page_after(cursor.part, cursor.reached) {
                NextPage::Page(page, last) if last > cursor.reached => {
                    scanned += page.0.len();
                    cursor.begin(page, last, query.through);
                }
                other => {
                    is_partial |= matches!(other, NextPage::Missing);
                    cursors.swap_remove(0);
                }
            }
        }
    };
    let until = stopped_before.map_or(now, |bound| bound.saturating_sub(1));
    HistoryScanAnswer { until, is_exhausted: stopped_before.is_none(), is_partial, ..scan.finish() }
}

/// Returns the test for the topics of records. Most filters need only a comparison of bytes.
fn record_topic_matcher<'a>(
    filter: &'a TopicFilter,
    stays: Option<&'a dyn Fn(&str) -> bool>,
) -> impl Fn(&[u8]) -> bool + 'a {
    let (prefix, rest) =
        filter.as_str().split_at(filter.as_str().find(['+', '#']).unwrap_or(filter.as_str().len()));
    let parent = prefix.strip_suffix('/').unwrap_or(prefix).as_bytes();
    move |topic| {
        let text = || str::from_utf8(topic).ok();
        let matches = match rest {
            "" => topic == prefix.as_bytes(),
            // No history records a topic that begins with `$`.
            "#" => topic.starts_with(prefix.as_bytes()) || topic == parent,
            _ => {
                topic.starts_with(parent)
                    && text().and_then(|it| Topic::new(it).ok()).is_some_and(|it| filter.matches(it))
            }
        };
        matches && stays.is_none_or(|stays| !text().is_none_or(stays))
    }
}

impl HistoryScanCursor {
    /// Returns the lowest stamp that its next record can have.
    fn next_stamp_lower_bound(&self) -> u64 {
        self.next.as_ref().map_or(self.reached.saturating_add(1), |next| next.stamp)
    }

    fn begin(&mut self, page: HistoryPage, last: u64, through: u64) {
        if (self.reached + 1..last).contains(&page.after()) {
            // The records in between are on another node.
            (self.reached, self.span) = (page.after(), None);
        }
        self.seek_next_record(page, 0, last, through);
    }

    /// Finds the next record from a place in a page on. The rest of a malformed page counts as lost.
    fn seek_next_record(&mut self, page: HistoryPage, mut at: usize, last: u64, through: u64) {
        self.next = loop {
            match page.record_at(at) {
                Some((stamp, body)) if stamp <= self.reached => at = body.end,
                Some((stamp, body)) => break Some(NextRecord { page, stamp, body, last }),
                None if self.reached >= last => break None,
                None => {
                    let page = if page.ended().is_some() {
                        page
                    } else {
                        HistoryPage::tombstone(RECORDS_LOST_MARKER)
                    };
                    // A gap that reaches beyond the query is told up to its end.
                    let stamp = if self.reached < through { last.min(through) } else { last };
                    break Some(NextRecord { page, stamp, body: 0..0, last });
                }
            }
        };
    }
}

impl HistoryScan<'_> {
    /// Passes the records of a cursor's page up to the stamp `limit`. Returns `false` if the answer is full.
    fn scan_page_up_to(
        &mut self,
        cursor: &mut HistoryScanCursor,
        limit: u64,
        is_wanted: &impl Fn(&[u8]) -> bool,
    ) -> bool {
        let span = *cursor.span.get_or_insert(self.spans.len());
        if span == self.spans.len() {
            let (track, after) = (cursor.track, cursor.reached);
            self.spans.push(HistoryScanItem {
                track,
                after,
                stamp: after,
                kind: HistoryScanItemKind::Nothing,
            });
        }
        while let Some(NextRecord { page, stamp, body, last }) =
            cursor.next.take_if(|next| next.stamp <= limit)
        {
            let (topic, ends) =
                (HistoryRecord::split(&page.0[body.clone()]), stamp.saturating_add(self.query.max_age));
            if topic.is_none_or(|(topic, _)| is_wanted(topic))
                && self.query.position.wants(cursor.track, stamp)
            {
                let wanted = match topic {
                    None => Err(page.ended().unwrap_or(RECORDS_LOST_MARKER)),
                    Some(_) if ends < self.now => Err(ends),
                    Some(_) => Ok(page.0.slice(body.clone())),
                };
                let after = page.ended().map(|_| page.after()).filter(|it| (1..stamp).contains(it));
                if !self.add(WantedRecord { span, after, stamp, body: wanted }) {
                    cursor.next = Some(NextRecord { page, stamp, body, last });
                    return false;
                }
            }
            (cursor.reached, self.spans[span].stamp) = (stamp, stamp);
            cursor.seek_next_record(page, body.end, last, self.query.through);
        }
        true
    }

    /// Adds a wanted record if there is room. The first one has room in any case.
    fn add(&mut self, wanted: WantedRecord) -> bool {
        if self.bytes > 0 && self.bytes + wanted.bytes() > self.query.bytes {
            return false;
        }
        let displaced = match (self.query.keep, &wanted.body) {
            (RecordSelection::All, _) => None,
            // These readers miss no records that have reached their age.
            (_, Err(_)) if wanted.stamp.saturating_add(self.query.max_age) < self.now => return true,
            (_, Err(_)) => None,
            (RecordSelection::Last(count), _) => {
                self.newest.push_back(self.wanted.len());
                (self.newest.len() > count).then(|| self.newest.pop_front()).flatten()
            }
            (RecordSelection::LastOfEachTopic, Ok(body)) => {
                let topic = body.slice_ref(HistoryRecord::split(body).map_or(&[], |(topic, _)| topic));
                self.last_of_topic.insert(topic, self.wanted.len())
            }
        };
        self.bytes -= displaced.and_then(|at| self.wanted.get_mut(at)?.take()).map_or(0, |it| it.bytes());
        self.bytes += wanted.bytes();
        self.wanted.push(Some(wanted));
        true
    }

    fn finish(mut self) -> HistoryScanAnswer {
        let (mut answer, has) = (HistoryScanAnswer::default(), self.query.rest.map_or(0, |rest| rest.1));
        answer.bodies.reserve(self.bytes.min(self.query.bytes));
        for WantedRecord { span, after, stamp, body } in self.wanted.into_iter().flatten() {
            let kind = body.as_ref().map_or_else(
                |ended| HistoryScanItemKind::Gap(*ended),
                |it| HistoryScanItemKind::Record(it.len()),
            );
            let after = after.unwrap_or(self.spans[span].after);
            answer.items.push(HistoryScanItem { after, stamp, kind, ..self.spans[span] });
            self.spans[span].after = stamp;
            let rest = body.as_ref().ok().and_then(|body| body.get(has..)).unwrap_or_default();
            answer.bodies.extend_from_slice(&rest[..rest.len().min(self.query.bytes)]);
        }
        answer.items.extend(self.spans.into_iter().filter(|span| span.stamp > span.after));
        answer
    }
}

impl WantedRecord {
    fn bytes(&self) -> usize {
        SCAN_ITEM_OVERHEAD_BYTES + self.body.as_ref().map_or(0, Bytes::len)
    }
}

impl HistoryScanAnswer {
    /// Returns whether it has neither a record nor a span.
    pub fn is_empty(&self) -> bool {
        self.items.is_empty()
    }

    /// Returns whether the node has further records to look at.
    pub fn has_more(&self) -> bool {
        !self.is_exhausted
    }

    /// Returns the question for the rest of its record, if that is too long for one answer to `query`.
    pub fn query_for_record_rest(&self, query: &HistoryScanQuery) -> Option<HistoryScanQuery> {
        let HistoryScanItem { track, stamp, kind: HistoryScanItemKind::Record(length), .. } =
            *self.items.first()?
        else {
            return None;
        };
        (self.bodies.len() < length).then(|| HistoryScanQuery {
            position: HistoryPosition::above(stamp.saturating_sub(1)),
            through: stamp,
            rest: Some((track, self.bodies.len())),
            ..query.clone()
        })
    }

    /// Adds the answer to that question. Returns `false` if the record has gone meanwhile.
    pub fn append_record_rest(&mut self, rest: &HistoryScanAnswer) -> bool {
        self.bodies.extend_from_slice(&rest.bodies);
        !rest.bodies.is_empty()
    }
}
