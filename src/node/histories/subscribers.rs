//! The tasks that read histories for subscribers.

use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use rumormq_machine::spawn_in;
use rumormq_storage::history::{
    FoundHistorySpan, History, HistoryCounts, HistoryPosition, RecordSelection, ReplayStart,
};
use tokio::sync::{Semaphore, SemaphorePermit};
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

use super::HistoryReadService;
use super::last_values::{LAST_VALUES_KIB_MAX_AND_OVERHEAD, LastValueSearch, NewestStampByTopic};
use super::pull::HistoryPull;
use crate::broker::{HistoryReader, ReplayOutcome};

/// The time after which a reader that waits looks whether it has ended.
const HISTORY_READER_END_CHECK_EVERY: Duration = Duration::from_millis(500);

/// Counts a reader of a history while it exists.
struct ReaderCountGuard(Arc<HistoryCounts>);

impl HistoryReadService {
    /// Runs a task for each reader.
    pub async fn serve_subscribers(self: Arc<Self>) {
        let mut tasks = JoinSet::new();
        loop {
            for reader in self.broker.histories.wait_for_readers_to_spawn().await {
                spawn_in(&mut tasks, self.clone().read(reader));
            }
            while tasks.try_join_next().is_some() {}
        }
    }

    /// Returns when the reader has ended.
    async fn read(self: Arc<Self>, mut reader: HistoryReader) -> Option<()> {
        let history = self.history_of(&reader).await?;
        history.counts.readers.fetch_add(1, Relaxed);
        let _counted = ReaderCountGuard(history.counts.clone());
        let (start, began, awaits_last) =
            reader.with_replay_progress(|it| (it.start, it.began, it.awaits_last))?;
        let begin = |wanted, is_replay| {
            let mut pull = HistoryPull::new(&self, &history.config, reader.filter.clone(), wanted);
            (pull.is_replay, pull.is_subscription) = (is_replay, true);
            pull
        };
        // An earlier connection may have got records after the subscription.
        let through = began.max(self.broker.histories.now());
        let mut last = awaits_last.then(|| LastValueSearch {
            pull: begin((RecordSelection::LastOfEachTopic, through), true),
            position: HistoryPosition::default(),
        });
        let mut pull = begin(
            (RecordSelection::All, u64::MAX),
            !matches!(start, ReplayStart::Ago(0) | ReplayStart::Last),
        );
        let (mut found, mut newest) = (Vec::<FoundHistorySpan>::new(), NewestStampByTopic::default());
        loop {
            let history = self.history_of(&reader).await?;
            if let Some(search) = &mut last {
                let mut room =
                    acquire_unless_reader_ends(&self.last_kib, LAST_VALUES_KIB_MAX_AND_OVERHEAD.0, &reader)
                        .await?;
                let (mut records, bytes) = search.next(&reader).await?;
                drop(room.split(LAST_VALUES_KIB_MAX_AND_OVERHEAD.0 - bytes.div_ceil(1 << 10)));
                records.iter_mut().for_each(|it| newest.drop_outdated(it));

                self.deliver(&mut reader, &history, records).await?;
                if last.take_if(|it| it.pull.is_complete()).is_some() {
                    self.broker.histories.finish_last_value_replay(&reader);
                }
            }
            pull.follow(&history.config);
            // The next records are fetched while these are delivered.
            let mut position = reader
                .position(self.broker.histories.max_age_us(&history.config), self.broker.histories.now())?;
            found.iter().for_each(|it| position.add(it.track, it.after, it.stamp));
            found.iter_mut().filter(|_| start == ReplayStart::Last).for_each(|it| newest.drop_outdated(it));
            let records = std::mem::take(&mut found);
            tokio::join!(biased; pull.fetch(position), self.deliver(&mut reader, &history, records)).1?;
            found.extend(std::iter::from_fn(|| pull.merge.take()));
        }
    }

    /// Gives a reader those of the records that it may get.
    async fn deliver(
        &self,
        reader: &mut HistoryReader,
        history: &History,
        mut records: Vec<FoundHistorySpan>,
    ) -> Option<()> {
        for found in &mut records {
            while !self.broker.histories.screen(reader, history, found) {
                reader.room.notified().await;
                reader.with_replay_progress(|_| ())?;
            }
        }
        let mut records = records.into_iter();
        loop {
            match self.broker.histories.deliver(reader, history, || records.next()) {
                ReplayOutcome::Done => return Some(()),
                ReplayOutcome::Ended => return None,
                ReplayOutcome::UsedUp => tokio::task::yield_now().await,
                ReplayOutcome::Full => {
                    _ = timeout(HISTORY_READER_END_CHECK_EVERY, reader.room.notified()).await
                }
            }
        }
    }

    /// Returns the history of a reader. It waits while that is not declared.
    async fn history_of(&self, reader: &HistoryReader) -> Option<Arc<History>> {
        let mut has_warned = false;
        loop {
            if let Some(history) = self.broker.router.history(&reader.history) {
                return Some(history);
            }
            reader.with_replay_progress(|_| ())?;
            if !std::mem::replace(&mut has_warned, true) {
                let (client, history) = (reader.client_id(), &reader.history);
                tracing::warn!(
                    client,
                    history,
                    "a client reads a history that is not declared, and gets nothing: declare it again, or correct the client"
                );
            }
            sleep(HISTORY_READER_END_CHECK_EVERY).await;
        }
    }
}

/// Waits for permits, as long as a reader has not ended.
async fn acquire_unless_reader_ends<'a>(
    semaphore: &'a Semaphore,
    count: usize,
    reader: &HistoryReader,
) -> Option<SemaphorePermit<'a>> {
    let mut acquired = std::pin::pin!(semaphore.acquire_many(count as u32));
    loop {
        match timeout(HISTORY_READER_END_CHECK_EVERY, &mut acquired).await {
            Ok(permit) => return permit.ok(),
            Err(_) => reader.with_replay_progress(|_| ())?,
        }
    }
}

impl Drop for ReaderCountGuard {
    fn drop(&mut self) {
        self.0.readers.fetch_sub(1, Relaxed);
    }
}
