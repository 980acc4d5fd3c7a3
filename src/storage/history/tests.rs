use std::collections::{BTreeMap, BTreeSet};

use proptest::prelude::*;
use rumormq_mqtt::codec::packet::QoS;
use rumormq_mqtt::message::ApplicationMessage;
use rumormq_mqtt::topic::{Topic, TopicFilter};

use super::*;

const NOW: u64 = 1_000_000;

/// The parts of a node: each has its track, and its pages with their last stamps.
type Node = Vec<(u64, Vec<(HistoryPage, u64)>)>;

/// Returns the pages of a track. Each record has a stamp, a topic, the length of its payload, and whether it ends a page.
fn pages(records: &[(u64, &str, usize, bool)]) -> Vec<(HistoryPage, u64)> {
    let (mut writer, mut pages) = (HistoryPageWriter::new(0), Vec::new());
    for (stamp, topic, length, ends_page) in records {
        let (topic, payload) = (Topic::new(topic).unwrap(), vec![*stamp as u8; *length]);
        writer.push(*stamp, "c", &ApplicationMessage::plain(topic, &payload, QoS::AtLeastOnce));
        pages.extend(ends_page.then(|| writer.take()).flatten());
    }
    pages.into_iter().chain(writer.take()).collect()
}

fn query(filter: &str, keep: RecordSelection, bytes: usize) -> HistoryScanQuery {
    let (history, filter, position) =
        ("h".to_owned(), TopicFilter::parse(filter).unwrap(), HistoryPosition::default());
    HistoryScanQuery { history, filter, position, through: u64::MAX, max_age: NOW, keep, bytes, rest: None }
}

fn ask(node: &Node, query: &HistoryScanQuery) -> HistoryScanAnswer {
    let parts: Vec<_> = node
        .iter()
        .map(|(track, _)| HistoryTrackPages {
            history: "h".into(),
            recorder: 0,
            track: *track,
            born: 0,
            copy: 0,
        })
        .collect();
    let page_after = |part: usize, stamp| {
        let page = node[part].1.iter().find(|(_, last)| *last > stamp);
        page.map_or(NextPage::End, |(page, last)| NextPage::Page(page.clone(), *last))
    };
    scan(query, &parts, NOW, page_after, None)
}

/// Reads all that some nodes have. Returns the stamps of the records, and those of the gaps negated.
fn read(nodes: &[&Node], query: &mut HistoryScanQuery) -> Vec<i64> {
    let (mut merge, mut got) = (HistoryAnswerMerge::default(), Vec::new());
    for _ in 0..10_000 {
        merge.begin_round();
        for (name, node) in nodes.iter().enumerate().map(|(at, node)| (at.to_string(), node)) {
            if merge.is_due(&name) {
                let mut answer = ask(node, query);
                while let Some(rest) = answer.query_for_record_rest(query) {
                    assert!(answer.append_record_rest(&ask(node, &rest)));
                }
                merge
                    .handle_answer(&name, postcard::from_bytes(&postcard::to_vec(&answer).unwrap()).unwrap());
            }
        }
        while let Some(FoundHistorySpan { track, after, stamp, content }) = merge.take() {
            match content {
                _ if !query.position.wants(track, stamp) => {}
                SpanContent::Record(body) => {
                    assert!(
                        HistoryRecord::read(&body).unwrap().payload.iter().all(|byte| *byte == stamp as u8)
                    );
                    got.push(stamp as i64);
                }
                SpanContent::Gap(_) => got.push(-(stamp as i64)),
                SpanContent::Nothing => {}
            }
            query.position.add(track, after, stamp);
        }
        if merge.is_exhausted() {
            return got;
        }
    }
    panic!("the reader makes no progress");
}

proptest! {
    /// Each track is split between two nodes, with an overlap. One node is away at first.
    #[test]
    fn a_reader_gets_each_record_once_wherever_its_pages_are(
        records in prop::collection::vec((0..3u64, any::<bool>(), 0..300usize, any::<bool>()), 0..120),
        cuts in prop::collection::vec((0..3usize, 0..3usize, 0..20usize, 0..3usize), 3),
        bytes in 50..2000usize,
        floor in 0..40u64,
    ) {
        let (mut nodes, mut wanted): ([Node; 3], _) = (Default::default(), BTreeSet::new());
        for (track, (first, second, cut, overlap)) in (0..).zip(cuts) {
            let own = (1..).zip(&records).filter(|(_, record)| record.0 == track);
            let own: Vec<_> = own.map(|(stamp, it)| (stamp, if it.1 { "a/1" } else { "b/1" }, it.2, it.3)).collect();
            wanted.extend(own.iter().filter(|it| it.1 == "a/1" && it.0 > floor).map(|it| it.0 as i64));
            let pages = pages(&own);
            let cut = cut.min(pages.len());
            nodes[second].push((track, pages[cut.saturating_sub(overlap)..].to_vec()));
            nodes[first].push((track, pages[..cut].to_vec()));
        }
        let fresh = || HistoryScanQuery { position: HistoryPosition::above(floor), ..query("a/#", RecordSelection::All, bytes) };
        let all: Vec<_> = nodes.iter().collect();
        prop_assert_eq!(read(&all, &mut fresh()), Vec::from_iter(wanted.clone()));
        let mut query = fresh();
        let (early, late) = (read(&all[1..], &mut query), read(&all, &mut query));
        prop_assert!(early.is_sorted() && late.is_sorted());
        prop_assert_eq!(early.len() + late.len(), wanted.len());
        prop_assert_eq!(early.into_iter().chain(late).collect::<BTreeSet<_>>(), wanted);
        prop_assert!(all.iter().all(|node| ask(node, &query).is_empty()));
    }

    #[test]
    fn a_position_wants_what_it_has_not_had(spans in prop::collection::vec((0..2u64, 0..40u64, 0..6u64), 0..20)) {
        let (mut position, mut had) = (HistoryPosition::above(3), BTreeMap::new());
        for (track, after, length) in spans {
            position.add(track, after, after + length);
            had.extend((after + 1..=after + length).map(|stamp| ((track, stamp), ())));
        }
        for (track, stamp) in (0..2).flat_map(|track| (1..50).map(move |stamp| (track, stamp))) {
            prop_assert_eq!(position.wants(track, stamp), stamp > 3 && !had.contains_key(&(track, stamp)));
        }
    }

    #[test]
    fn a_malformed_page_is_passed(bytes in prop::collection::vec(prop_oneof![Just(0), 0..20u8, any::<u8>()], 0..80)) {
        let answer = ask(&vec![(0, vec![(HistoryPage(bytes.into()), 9)])], &query("#", RecordSelection::All, 1000));
        prop_assert!(!answer.has_more());
    }
}

#[test]
fn records_that_have_ended_are_a_gap() {
    let mut pages = pages(&[(5, "a", 1, true), (6, "a", 1, false), (8, "a", 1, false)]);
    pages[0].0 = HistoryPage::tombstone(NOW);
    let node = vec![(0, pages)];
    assert_eq!(read(&[&node], &mut query("a", RecordSelection::All, 1000)), [-5, 6, 8]);
    assert_eq!(
        read(&[&node], &mut HistoryScanQuery { max_age: NOW - 7, ..query("a", RecordSelection::All, 1000) }),
        [-5, -6, 8]
    );
    assert_eq!(
        read(
            &[&node],
            &mut HistoryScanQuery {
                position: HistoryPosition::above(5),
                ..query("a", RecordSelection::All, 1000)
            }
        ),
        [6, 8]
    );
}

#[test]
fn an_answer_keeps_only_the_newest_if_it_is_asked_to() {
    let node =
        vec![(0, pages(&[(1, "a", 1, true), (2, "b", 1, false), (3, "a", 1, false), (4, "a", 1, false)]))];
    assert_eq!(read(&[&node], &mut query("#", RecordSelection::LastOfEachTopic, 1000)), [2, 4]);
    assert_eq!(
        read(&[&node], &mut HistoryScanQuery { through: 3, ..query("#", RecordSelection::Last(2), 1000) }),
        [2, 3]
    );
}

#[test]
fn a_clock_that_is_behind_holds_nobody_up() {
    let ahead = vec![(0, pages(&[(2 * NOW, "a", 1, true)]))];
    assert_eq!(read(&[&ahead, &Node::new()], &mut query("a", RecordSelection::All, 1000)), [2 * NOW as i64]);
}

#[test]
fn subscriptions_name_their_start() {
    let start = |text, offset| ReplayRequest::parse(text)?.start(offset, 0, &jiff::tz::TimeZone::UTC).ok();
    assert_eq!(start("$replay/h/1h/#", None), Some(ReplayStart::Ago(3600 * MICROS_PER_SECOND)));
    assert_eq!(start("$replay/h/1798758000000017/#", None), Some(ReplayStart::At(1_798_758_000_000_017)));
    assert_eq!(start("$history/h/-90s/a/#", None), Some(ReplayStart::Ago(90 * MICROS_PER_SECOND)));
    assert_eq!(start("$history/h/1970-01-01T00:00:01.5Z/#", None), Some(ReplayStart::At(1_500_000)));
    assert_eq!(start("$history/h/Last/#", None), Some(ReplayStart::Last));
    assert_eq!(start("$stream/h", Some("17")), Some(ReplayStart::At(17)));
    assert_eq!(start("$stream/h", Some("latest")), Some(ReplayStart::Ago(0)));
    for text in ["$history/h", "$history/h/earliest", "$history/h/-3600/#", "$history/h/farm/#"] {
        assert_eq!(start(text, None), None, "{text}");
    }
    assert_eq!(start("$stream/h", Some("-1")), None);
}
