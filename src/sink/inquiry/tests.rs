//! An [`SinkRetryState`] against models of targets, in simulated time. Rows are numbers, which are also their places.

use std::cell::Cell;
use std::collections::BTreeSet;
use std::ops::Range;

use super::*;

const TIMEOUT: Duration = Duration::from_secs(30);

/// A request as a target sees it: the rows, and the time since the beginning.
type Model<'a> = dyn FnMut(&[u64], Duration) -> Option<(WriteFailureBlame, &'static str)> + 'a;

struct Bench<'a> {
    inquiry: SinkRetryState,
    target: Box<Model<'a>>,
    millis: fn(usize) -> u64,
    rehearses: bool,
    backlog: BTreeSet<u64>,
    arrived: Vec<u64>,
    letters: Vec<u64>,
    requests: usize,
    waiting_for: Option<String>,
    began: Instant,
    elapsed: Duration,
}

impl<'a> Bench<'a> {
    fn new(
        target: impl FnMut(&[u64], Duration) -> Option<(WriteFailureBlame, &'static str)> + 'a,
    ) -> Bench<'a> {
        Bench {
            inquiry: SinkRetryState::default(),
            target: Box::new(target),
            millis: |_| 2,
            rehearses: false,
            backlog: BTreeSet::new(),
            arrived: Vec::new(),
            letters: Vec::new(),
            requests: 0,
            waiting_for: None,
            began: Instant::now(),
            elapsed: Duration::ZERO,
        }
    }

    /// Returns a target that fails each request with one of these rows.
    fn picky(blame: WriteFailureBlame, is_bad: fn(u64) -> bool) -> Bench<'a> {
        Bench::new(move |rows, _| rows.iter().any(|row| is_bad(*row)).then_some((blame, "no")))
    }

    /// Adds rows, and runs until none waits or for these seconds.
    fn run(&mut self, rows: Range<u64>, seconds: u64) -> &mut Self {
        self.backlog.extend(rows);
        let end = self.elapsed + Duration::from_secs(seconds);
        while !self.backlog.is_empty() && self.elapsed < end {
            let request = self.inquiry.poll_request();
            let rows: Vec<u64> = match request {
                RowSelection::Oldest(count) => self.backlog.iter().copied().take(count.min(1000)).collect(),
                RowSelection::After(place) => self.backlog.range(place + 1..).copied().take(1).collect(),
                RowSelection::Newest => self.backlog.last().copied().into_iter().collect(),
            };
            let ruling = match (request, rows.first()) {
                (_, None) => self.inquiry.handle_no_row(self.backlog.len(), self.began + self.elapsed),
                (RowSelection::Oldest(_), Some(place))
                    if let Some(ruling) = self.inquiry.handle_oldest(*place) =>
                {
                    ruling
                }
                _ => self.send(&rows, request.purpose()),
            };
            assert!(ruling.done == 0 || request.purpose() == WritePurpose::Write);
            rows[..ruling.done].iter().for_each(|row| assert_eq!(self.backlog.pop_first(), Some(*row)));
            self.letters.extend(ruling.refused.iter().map(|(index, _)| rows[*index]));
            self.waiting_for =
                ruling.waiting_for.map(|it| it.reveal().to_owned()).or(self.waiting_for.take());
            self.elapsed += ruling.pause;
        }
        self
    }

    fn send(&mut self, rows: &[u64], purpose: WritePurpose) -> WriteAttemptEffects {
        let took = Duration::from_millis((self.millis)(rows.len()));
        let failure = (self.target)(rows, self.elapsed)
            .map(|(blame, reason)| WriteFailure::of(blame, rows.len(), reason));
        let is_rehearsal = self.rehearses && purpose == WritePurpose::Evidence;
        if failure.is_none() && !is_rehearsal {
            self.arrived.extend(rows);
        }
        (self.requests, self.elapsed) = (self.requests + 1, self.elapsed + took);
        let done = if failure.is_none() { rows.len() } else { 0 };
        let attempt = WriteAttemptOutcome { done, is_rehearsal, failure, ..WriteAttemptOutcome::default() };
        self.inquiry.handle_attempt(
            rows,
            attempt,
            WriteAttemptTiming { took, timeout: TIMEOUT, now: self.began + self.elapsed },
        )
    }

    /// Checks that the good rows have arrived once and in order, and that the others are dead letters.
    #[track_caller]
    fn assert_sorted_out(&self, rows: Range<u64>, is_bad: fn(u64) -> bool) {
        let (bad, good): (Vec<_>, Vec<_>) = rows.partition(|row| is_bad(*row));
        assert_eq!((&self.letters, &self.arrived), (&bad, &good));
    }
}

const DOUBTFUL: [WriteFailureBlame; 4] = [
    WriteFailureBlame::NoAnswer,
    WriteFailureBlame::Unclear,
    WriteFailureBlame::Request,
    WriteFailureBlame::Data,
];

#[test]
fn bad_rows_become_dead_letters_wherever_they_are_and_the_others_keep_their_order() {
    let patterns: [fn(u64) -> bool; 6] = [
        |row| row == 0,
        |row| row == 7,
        |row| row == 999,
        |row| row % 100 == 50,
        |row| row % 2 == 0,
        |row| (10..300).contains(&row),
    ];
    for (blame, is_bad) in
        DOUBTFUL.into_iter().chain([WriteFailureBlame::Row]).flat_map(|it| patterns.map(|bad| (it, bad)))
    {
        for rehearses in [false, true] {
            let mut bench = Bench { rehearses, ..Bench::picky(blame, is_bad) };
            // The last row may need another behind it.
            bench.run(0..1000, 120).run(1001..1002, 10);
            assert_eq!(bench.arrived.pop(), Some(1001));
            bench.assert_sorted_out(0..1000, is_bad);
        }
    }
}

#[test]
fn a_run_of_bad_rows_beyond_any_search_does_not_block_the_rows_behind_it() {
    for blame in DOUBTFUL {
        let mut bench = Bench { rehearses: true, ..Bench::picky(blame, |row| row < 5000) };
        bench.run(0..5010, 900).assert_sorted_out(0..5010, |row| row < 5000);
    }
}

#[test]
fn rows_wait_through_an_outage_of_any_length_and_the_target_is_spared() {
    for (blame, seconds) in DOUBTFUL.into_iter().flat_map(|it| [10, 100, 10_000].map(|seconds| (it, seconds)))
    {
        let mut bench =
            Bench::new(|rows, at| (rows[0] >= 10 && at.as_secs() < seconds).then_some((blame, "down")));
        bench.run(0..10, 1).run(10..3000, seconds - 1);
        let reason = bench.waiting_for.clone().unwrap_or_default();
        assert!(reason.starts_with("down; the next rows fail"), "{reason}");
        assert!(bench.requests < 1100 + 4 * seconds as usize, "{} requests", bench.requests);
        bench.run(0..0, 60).assert_sorted_out(0..3000, |_| false);
    }
}

#[test]
fn an_outage_that_ends_with_any_request_makes_no_dead_letter_and_few_early_rows() {
    for (blame, failures) in DOUBTFUL.into_iter().flat_map(|it| (1..200).map(move |count| (it, count))) {
        for rehearses in [false, true] {
            let mut left = failures;
            let target = |_: &[u64], _| (left > 0).then(|| left -= 1).map(|()| (blame, "down"));
            let mut bench = Bench { rehearses, ..Bench::new(target) };
            bench.run(0..20, 3600);
            let early = bench.arrived.len() - 20;
            assert!(early <= usize::from(!rehearses) && bench.letters.is_empty(), "{blame:?} {failures}");
            assert_eq!(bench.arrived[early..], Vec::from_iter(0..20));
        }
    }
}

#[test]
#[ignore = "slow"]
fn few_outages_end_during_a_search_however_slow_the_failures_are() {
    let paces: [fn(usize) -> u64; 3] = [|_| 2, |_| 100, |_| 10_000];
    // The limit of the wait gives the slowest searches a larger share.
    for (millis, most) in paces.into_iter().zip([16, 16, 32]) {
        let has_early_row = |end: &u64| {
            let target = |_: &[u64], at: Duration| {
                (at.as_millis() < u128::from(*end)).then_some((WriteFailureBlame::Unclear, "down"))
            };
            Bench { millis, ..Bench::new(target) }.run(0..200, 7200).arrived.len() > 200
        };
        let early = (1..=400).map(|step| step * 4999).filter(has_early_row).count();
        assert!(early <= most, "{early} of 400");
    }
}

#[test]
fn a_bad_row_that_meets_an_outage_is_found_afterwards() {
    for blame in DOUBTFUL {
        let mut bench =
            Bench::new(|rows, at| (at.as_secs() < 600 || rows.contains(&0)).then_some((blame, "no")));
        bench.run(0..50, 630).assert_sorted_out(0..50, |row| row == 0);
    }
}

#[test]
fn bad_rows_that_meet_an_outage_neither_block_nor_reorder_the_rows_behind_them() {
    for (bad, rows, seconds) in [(3, 40, 10), (3, 50, 100), (4, 3000, 1000), (20, 3000, 1000)] {
        for (of_rows, of_outage) in DOUBTFUL.into_iter().flat_map(|it| DOUBTFUL.map(|other| (it, other))) {
            let mut bench = Bench::new(|rows, at| match at.as_secs() < seconds {
                true => Some((of_outage, "no")),
                false => (rows[0] < bad).then_some((of_rows, "no")),
            });
            bench.run(0..rows, seconds + 200);
            let expected = (Vec::from_iter(0..bad), Vec::from_iter(bad..rows));
            assert!((bench.letters, bench.arrived) == expected, "{bad} {rows} {of_rows:?} {of_outage:?}");
        }
    }
}

#[test]
fn one_slow_answer_does_not_delay_the_search() {
    thread_local!(static FAST_ANSWERS: Cell<i32> = const { Cell::new(0) });
    let millis = |_| if FAST_ANSWERS.replace(FAST_ANSWERS.get() - 1) == 0 { 15_000 } else { 2 };
    for slow in 0..40 {
        FAST_ANSWERS.set(slow);
        let mut bench = Bench { millis, ..Bench::picky(WriteFailureBlame::Unclear, |row| row < 6) };
        bench.run(0..40, 20).assert_sorted_out(0..40, |row| row < 6);
    }
}

#[test]
fn the_wait_for_a_search_is_limited_if_all_answers_are_slow() {
    let mut bench = Bench { millis: |_| 30_000, ..Bench::picky(WriteFailureBlame::NoAnswer, |row| row == 0) };
    assert_eq!(bench.run(0..2, case::GOOD_ROW_SEARCH_WAIT_MAX.as_secs() + 150).arrived, [1]);
}

#[test]
fn an_outage_that_begins_while_a_bad_row_is_sought_convicts_no_other_row() {
    for (blame, from) in DOUBTFUL.into_iter().flat_map(|it| (0..40).map(move |from| (it, from))) {
        let mut requests = 0;
        let mut bench = Bench::new(|rows, at| {
            requests += 1;
            (requests > from && at.as_secs() < 100 || rows.contains(&9)).then_some((blame, "no"))
        });
        bench.run(0..50, 200).assert_sorted_out(0..50, |row| row == 9);
    }
}

#[test]
fn an_earlier_row_that_passes_is_no_evidence_against_an_unclear_answer() {
    for blame in [WriteFailureBlame::NoAnswer, WriteFailureBlame::Unclear] {
        let mut bench = Bench::new(|rows, at| (rows != [0] && at.as_secs() < 25).then_some((blame, "down")));
        bench.run(0..2, 60).assert_sorted_out(0..2, |_| false);
    }
}

#[test]
fn an_outage_that_changes_its_answer_makes_no_dead_letter() {
    for from in 1..40 {
        let mut requests = 0;
        let mut bench = Bench::new(|_, at| {
            requests += 1;
            let answer = if requests > from {
                (WriteFailureBlame::Unclear, "down")
            } else {
                (WriteFailureBlame::Data, "bad")
            };
            (at.as_secs() < 25).then_some(answer)
        });
        assert_eq!(bench.run(0..20, 60).letters.len(), 0, "{from}");
    }
}

#[test]
fn a_target_that_fails_at_random_makes_no_dead_letters() {
    for seed in 1..=20_u64 {
        let mut state = seed;
        let mut bench = Bench::new(|_, _| {
            state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
            (state >> 63 == 0).then_some((WriteFailureBlame::Unclear, "flaky"))
        });
        (0..500).for_each(|round| _ = bench.run(3 * round..3 * round + 3, 3600));
        assert_eq!((bench.letters.len(), bench.backlog.len()), (0, 0), "seed {seed}");
    }
}

#[test]
fn a_row_without_others_is_judged_only_by_a_target_that_calls_it_bad_and_only_once() {
    for (blame, has_passed, letters) in [
        (WriteFailureBlame::Unclear, true, 0),
        (WriteFailureBlame::Request, false, 0),
        (WriteFailureBlame::Request, true, 1),
        (WriteFailureBlame::Data, false, 1),
    ] {
        let mut bench = Bench::picky(blame, |row| (1..=3).contains(&row));
        bench.run(0..u64::from(has_passed), 1);
        (1..=3).for_each(|row| _ = bench.run(row..row + 1, 60));
        assert_eq!(bench.letters.len(), letters, "{blame:?}");
        assert_eq!((bench.run(4..5, 10).letters.len(), bench.arrived.last()), (3, Some(&4)));
    }
}

#[test]
fn rows_that_are_called_bad_for_different_reasons_need_no_witness() {
    let mut bench = Bench::new(|rows, _| {
        Some((WriteFailureBlame::Data, ["too long", "no number", "no time"][rows[0] as usize]))
    });
    bench.run(0..3, 10).assert_sorted_out(0..3, |_| true);
}

#[test]
fn the_halving_goes_on_where_it_was_if_each_request_takes_a_second() {
    let mut bench =
        Bench { millis: |_| 1000, ..Bench::picky(WriteFailureBlame::Request, |row| row % 100 == 50) };
    bench.run(0..1000, 130).assert_sorted_out(0..1000, |row| row % 100 == 50);
}

#[test]
fn batches_shrink_until_they_pass_a_gateway() {
    let gateway = |rows: &[u64], _| (rows.len() >= 500).then_some((WriteFailureBlame::Unclear, "status 504"));
    let mut bench = Bench { millis: |rows| 20 * rows.min(500) as u64, ..Bench::new(gateway) };
    bench.run(0..10_000, 300).assert_sorted_out(0..10_000, |_| false);
}

#[test]
fn batches_grow_again_if_the_target_is_as_slow_for_any_size() {
    let mut bench = Bench { millis: |_| 5000, ..Bench::new(|_, _| None) };
    bench.inquiry.size = SinkBatchRowLimit(1);
    bench.run(0..10_000, 300).assert_sorted_out(0..10_000, |_| false);
}
