use std::time::{Duration, Instant};

use proptest::prelude::*;

use super::*;

const OPEN: KeeperPathState = KeeperPathState {
    is_reachable: true,
    answers: true,
    has_room: true,
    wan_link: None,
    round_trip: Duration::ZERO,
    stall: Duration::ZERO,
    link: None,
};

/// A saver with a clock.
struct Stand {
    saver: SaveTracker,
    now: Instant,
}

impl Stand {
    fn new(has_disk: bool) -> Stand {
        Stand { saver: SaveTracker::new(has_disk), now: Instant::now() }
    }

    /// Returns a saver whose keeper has the batches 1 and 2, and for which clients wait.
    fn with_keeper(has_disk: bool) -> Stand {
        let mut stand = Stand::new(has_disk);
        stand.saver.handle_new_keeper(stand.now);
        for (pieces, state) in [(1, ReplicaSyncState::Completing(2)), (2, ReplicaSyncState::Awaited)] {
            assert!(stand.replica().wants_batch() && !stand.replica().is_whole());
            stand.batch(0);
            assert_eq!(stand.pieces(), [pieces - 1]);
            stand.ack(pieces);
            assert_eq!(stand.replica().state(), state);
        }
        assert!(!stand.replica().wants_batch() && stand.replica().is_whole());
        stand
    }

    fn batch(&mut self, bytes: usize) {
        let for_keeper =
            BatchChangesForKeeper { bytes: Some(vec![7; bytes]), is_filled: true, is_passing: false };
        let (number, for_keeper) =
            (self.saver.last_batch_number() + 1, self.saver.replica.is_some().then_some(for_keeper));
        self.saver.handle_batch(number, bytes > 0, for_keeper, self.now);
    }

    fn replica(&mut self) -> &mut ReplicaSendWindow {
        self.saver.replica.as_mut().unwrap()
    }

    fn disk(&mut self) -> &mut DiskWriteScheduler {
        self.saver.disk.as_mut().unwrap()
    }

    fn pieces(&mut self) -> Vec<u64> {
        let now = self.now;
        std::iter::from_fn(|| self.replica().poll_piece(now).map(|piece| piece.number)).collect()
    }

    fn ack(&mut self, pieces: u64) {
        let now = self.now;
        self.replica().handle_ack(pieces, false, true, now);
    }

    fn wait(&mut self, ms: u64, way: KeeperPathState) {
        self.now += Duration::from_millis(ms);
        self.saver.replica.iter_mut().for_each(|replica| replica.handle_way(way, self.now));
    }

    fn job(&mut self) -> Option<DiskJob> {
        self.saver.poll_disk(self.now)
    }

    fn done(&mut self, job: DiskJob, has_succeeded: bool) {
        let now = self.now;
        self.disk().handle_done(job, has_succeeded, now);
    }

    #[track_caller]
    fn run(&mut self, job: DiskJob, has_succeeded: bool) {
        assert_eq!(self.job(), Some(job));
        self.done(job, has_succeeded);
    }

    /// Returns the last batches that are written, safe and stored.
    fn progress(&mut self) -> [u64; 3] {
        let SaveProgress { written, safe, stored } = self.saver.poll_progress();
        [written, safe, stored]
    }
}

#[test]
fn a_deferred_batch_is_safe_only_with_the_batch_that_carries_its_changes() {
    let mut stand = Stand::with_keeper(false);
    assert!(!stand.replica().may_defer(), "the keeper is on a LAN");
    stand.replica().is_slow = true;
    for batch in [3, 4] {
        let deferred = BatchChangesForKeeper { bytes: None, is_filled: true, is_passing: false };
        stand.saver.handle_batch(batch, false, Some(deferred), stand.now);
    }
    assert_eq!((stand.pieces(), stand.progress(), stand.saver.is_idle()), (vec![], [4, 2, 2], false));
    stand.batch(1);
    assert_eq!((stand.pieces(), stand.progress()), (vec![2], [5, 2, 2]));
    stand.ack(3);
    assert_eq!((stand.progress(), stand.saver.is_idle()), ([5, 5, 5], true));
}

#[test]
fn a_batch_is_safe_when_it_is_written_and_the_next_write_does_not_wait_for_a_sync() {
    let mut stand = Stand::new(true);
    stand.batch(1);
    stand.disk().request_sync(1, false);
    assert_eq!((stand.job(), stand.job(), stand.progress()), (Some(DiskJob::Write), None, [0, 0, 0]));
    assert!(!stand.saver.has_room());
    stand.done(DiskJob::Write, true);
    assert_eq!((stand.job(), stand.progress()), (Some(DiskJob::Sync), [1, 1, 0]));
    stand.batch(1);
    stand.run(DiskJob::Write, true);
    stand.batch(0);
    assert_eq!(stand.progress(), [3, 3, 0]);
    stand.done(DiskJob::Sync, true);
    assert_eq!((stand.job(), stand.progress()), (None, [3, 3, 1]));
}

#[test]
fn batches_go_to_the_keeper_without_waiting_for_those_before() {
    let mut stand = Stand::with_keeper(false);
    (0..6).for_each(|_| stand.batch(1));
    assert_eq!((stand.pieces(), stand.progress()), (vec![2, 3, 4, 5], [8, 2, 2]));
    assert!(!stand.saver.has_room());
    stand.ack(4);
    assert_eq!((stand.pieces(), stand.progress()), (vec![6], [8, 4, 4]), "two batches share a part");
    stand.ack(99);
    assert_eq!(stand.progress(), [8, 4, 4], "the keeper cannot have that many");
    stand.ack(7);
    assert_eq!(stand.progress(), [8, 8, 8]);
}

#[test]
fn a_burst_that_grows_takes_more_of_the_pieces_that_are_cut() {
    let mut stand = Stand::with_keeper(false);
    stand.replica().burst_bytes = 4000;
    stand.batch(100_000);
    assert_eq!(stand.pieces().len(), 4);
    stand.replica().burst_bytes = 16_000;
    assert_eq!(stand.pieces().len(), 12);
}

#[test]
fn lost_pieces_are_sent_again_and_a_silent_keeper_continues() {
    let mut stand = Stand::with_keeper(false);
    stand.batch(600 << 10);
    assert_eq!(stand.pieces(), [2, 3, 4]);
    stand.ack(3);
    stand.wait(499, OPEN);
    assert!(stand.pieces().is_empty());
    stand.wait(1, OPEN);
    assert_eq!((stand.pieces(), stand.progress()), (vec![3, 4], [3, 2, 2]));
    stand.wait(1000, OPEN);
    assert_eq!((stand.replica().state(), stand.progress()), (ReplicaSyncState::Silent, [3, 3, 3]));
    stand.batch(1);
    stand.ack(5);
    assert_eq!(stand.replica().state(), ReplicaSyncState::Completing(5));
    stand.batch(0);
    assert_eq!((stand.pieces(), stand.progress()), (vec![5, 6], [5, 3, 3]));
    stand.ack(7);
    assert_eq!((stand.replica().state(), stand.progress()), (ReplicaSyncState::Awaited, [5, 5, 5]));
}

#[test]
fn a_keeper_in_another_site_holds_no_client_up_and_gets_time_for_a_thin_line() {
    let (mut stand, wan_link) =
        (Stand::new(false), KeeperPathState { wan_link: Some(Duration::from_millis(150)), ..OPEN });
    stand.saver.handle_new_keeper(stand.now);
    stand.batch(40_000);
    stand.batch(1);
    assert_eq!((stand.pieces(), stand.progress()), (vec![0], [2, 2, 2]));
    stand.wait(15_000, wan_link);
    assert_eq!((stand.replica().state(), stand.pieces()), (ReplicaSyncState::Filling, vec![]));
    let now = stand.now;
    stand.replica().handle_ack(1, false, false, now);
    assert_eq!((stand.replica().state(), stand.pieces()), (ReplicaSyncState::Trailing, vec![1]));
}

#[test]
fn a_failing_disk_fails_clients_unless_the_keeper_stands_in() {
    let mut stand = Stand::with_keeper(true);
    stand.batch(1);
    stand.run(DiskJob::Write, false);
    stand.ack(3);
    assert_eq!(
        (stand.saver.has_no_working_storage(), stand.progress(), stand.job()),
        (false, [3, 3, 2], None)
    );
    stand.replica().handle_silence();
    assert!(stand.saver.has_no_working_storage());
    stand.wait(1000, OPEN);
    stand.run(DiskJob::WriteAndSync, true);
    assert_eq!((stand.saver.has_no_working_storage(), stand.progress()), (false, [3, 3, 3]));
}

#[test]
fn a_sync_stands_in_for_a_keeper_that_falls_silent() {
    let mut stand = Stand::with_keeper(true);
    stand.saver.promise = DiskDurabilityLevel::SyncedOrReplicated;
    stand.batch(1);
    stand.run(DiskJob::Write, true);
    stand.wait(0, KeeperPathState { is_reachable: false, ..OPEN });
    assert_eq!(stand.progress(), [3, 2, 2]);
    stand.run(DiskJob::Sync, true);
    assert_eq!(stand.progress(), [3, 3, 3]);
}

proptest! {
    /// The model knows which batches with changes the kernel and the disk have.
    #[test]
    fn no_batch_counts_before_the_disk_has_it(steps in prop::collection::vec((0..6u8, prop::bool::weighted(0.8)), 0..120)) {
        let mut stand = Stand::new(true);
        let (mut changed, mut written, mut synced) = (Vec::new(), 0, 0);
        let mut jobs: Vec<(DiskJob, u64)> = Vec::new();
        for (step, succeeds) in steps.into_iter().chain([(6, true), (2, true), (4, true), (5, true)].repeat(4)) {
            let last = stand.saver.last_batch_number();
            match step {
                0 | 1 => {
                    stand.batch(step.into());
                    changed.extend((step == 1).then_some(last + 1));
                }
                2 => stand.disk().request_sync(last, false),
                3 => stand.wait(1000, OPEN),
                6 => stand.wait(1_000_000, OPEN),
                _ => {
                    let ended = jobs.extract_if(.., |(job, _)| (*job == DiskJob::Sync) == (step == 5)).next();
                    if let Some((job, through)) = ended {
                        stand.done(job, succeeds);
                        written = if succeeds && job != DiskJob::Sync { through } else { written };
                        synced = if succeeds && job != DiskJob::Write { synced.max(through) } else { synced };
                    }
                }
            }
            while let Some(job) = stand.job() {
                jobs.push((job, if job == DiskJob::Sync { written } else { stand.saver.last_batch_number() }));
            }
            let before = stand.saver.progress.safe;
            let [_, safe, stored] = stand.progress();
            prop_assert!(changed.iter().all(|batch| *batch > stored || *batch <= synced));
            let mut told = changed.iter().filter(|batch| (before + 1..=safe).contains(*batch));
            prop_assert!(stand.saver.has_no_working_storage() || told.all(|batch| *batch <= written));
        }
        prop_assert_eq!(stand.progress(), [stand.saver.last_batch_number(); 3]);
    }
}

#[test]
fn pending_values_leave_with_their_batches_and_are_bounded() {
    let mut pending = PendingByBatch::new(|all: &mut Vec<u64>, later| all.extend(later));
    (1..=100).for_each(|batch| pending.push(batch, vec![batch]));
    assert_eq!((pending.take_through(0), pending.take_through(2)), (None, Some(vec![1, 2])));
    assert_eq!(pending.take_through(99), Some((3..64).collect()));
    assert_eq!(pending.take_through(100), Some((64..=100).collect()));
}

#[test]
fn repeats_on_a_link_back_off_until_it_is_replaced() {
    let start = Stand::new(false).now;
    let mut window = ReplicaSendWindow::new(0, start);
    window.handle_batch(
        1,
        BatchChangesForKeeper { bytes: Some(Vec::new()), is_filled: true, is_passing: false },
        start,
    );
    let sends = |second: &u64| {
        let now = start + Duration::from_secs(*second);
        window.handle_way(
            KeeperPathState { round_trip: Duration::from_millis(250), link: Some(second / 20), ..OPEN },
            now,
        );
        window.poll_piece(now).is_some()
    };
    assert_eq!(Vec::from_iter((0..22).filter(sends)), [0, 3, 8, 18, 20]);
}

#[test]
fn a_node_that_was_suspended_goes_on_without_its_keeper_only_after_it_has_run_for_a_while() {
    let (mut saver, now) = (SaveTracker::new(false), Instant::now());
    let changes = || BatchChangesForKeeper { bytes: Some(vec![1]), is_filled: true, is_passing: false };
    saver.handle_new_keeper(now);
    for batch in 1..=3 {
        saver.handle_batch(batch, false, Some(changes()), now);
        let replica = saver.replica.as_mut().expect("a replica");
        replica.handle_ack(batch.min(2), false, true, now);
        saver.handle_suspension(false);
        assert_eq!(saver.poll_progress().safe, batch.min(2));
    }
    saver.replica.iter_mut().for_each(ReplicaSendWindow::handle_silence);
    for (was_suspended, safe) in [(true, 2), (false, 3), (true, 3)] {
        saver.handle_suspension(was_suspended);
        assert_eq!((saver.poll_progress().safe, saver.waits_for_keeper()), (safe, safe == 2));
    }
}
