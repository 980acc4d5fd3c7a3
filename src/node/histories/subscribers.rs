//! The tasks that read histories for subscribers.

use std::collections::HashMap;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use bytes::Bytes;
use tokio::sync::{Semaphore, SemaphorePermit};
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

use super::HistoryReading;
use super::pull::Pull;
use crate::broker::{Reader, Turn};
use crate::history::{Content, Found, History, HistoryCounts, Keep, Position, Record};
use crate::machine::spawn_in;

/// The time after which a reader that waits looks whether it has ended.
const LOOK_EVERY: Duration = Duration::from_millis(500);
/// The most kibibytes of the newest records of all topics, for one subscription, and what each record adds to its own bytes.
const LAST_MAX: (usize, usize) = (128 << 10, 100);

/// Counts a reader of a history while it exists.
struct Counted(Arc<HistoryCounts>);

impl HistoryReading {
    /// Runs a task for each reader.
    pub async fn serve_subscribers(self: Arc<Self>) {
        let mut tasks = JoinSet::new();
        loop {
            for reader in self.broker.histories.next_readers().await {
                spawn_in(&mut tasks, self.clone().read(reader));
            }
            while tasks.try_join_next().is_some() {}
        }
    }

    /// Returns when the reader has ended.
    async fn read(self: Arc<Self>, mut reader: Reader) -> Option<()> {
        // Only a session that has its subscription already can exceed the limit.
        if self.subscribers.available_permits() == 0 {
            tracing::warn!(
                client = reader.client_id(),
                "a reader of a history waits, because this node has too many: make room by moving readers to other nodes"
            );
        }
        let _subscriber = permits(&self.subscribers, 1, &reader).await?;
        let history = self.history_of(&reader).await?;
        history.counts.readers.fetch_add(1, Relaxed);
        let _counted = Counted(history.counts.clone());
        if let Some(began) = reader.with_reading(|reading| reading.awaits_last.then_some(reading.began))? {
            self.read_last(&mut reader, &history, began).await?;
        }
        let mut pull = Pull::new(&self, &history.config, reader.filter.clone(), (Keep::All, u64::MAX));
        let mut found: Vec<Found> = Vec::new();
        loop {
            let history = self.history_of(&reader).await?;
            pull.follow(&history.config);
            // The next records are fetched while these are delivered.
            let mut position = reader.position(&history, self.broker.histories.now())?;
            found.iter().for_each(|it| position.add(it.track, it.after, it.stamp));
            let mut records = std::mem::take(&mut found).into_iter();
            tokio::join!(biased; pull.fetch(position), self.deliver(&mut reader, &history, || records.next())).1?;
            found.extend(std::iter::from_fn(|| pull.merge.take()));
        }
    }

    /// Gives a reader the newest record of each topic as of the stamp `began`, the oldest first.
    async fn read_last(self: &Arc<Self>, reader: &mut Reader, history: &History, began: u64) -> Option<()> {
        let mut room = permits(&self.last_kib, LAST_MAX.0, reader).await?;
        let mut pull =
            Pull::new(self, &history.config, reader.filter.clone(), (Keep::LastOfEachTopic, began));
        let (mut position, mut newest) = (Position::default(), HashMap::<Vec<u8>, (u64, Bytes)>::new());
        let (mut bytes, mut gap) = (0, None);
        loop {
            reader.with_reading(|_| ())?;
            pull.fetch(position.clone()).await;
            while let Some(Found { track, after, stamp, content }) = pull.merge.take() {
                position.add(track, after, stamp);
                let Content::Record(body) = content else { continue };
                let (topic, _) = Record::split(&body).unwrap_or_default();
                let size = |body: &[u8]| body.len() + topic.len() + LAST_MAX.1;
                if newest.get(topic).is_none_or(|(known, _)| *known < stamp) {
                    bytes -= newest.remove(topic).map_or(0, |(_, body)| size(&body));
                    if bytes + size(&body) > LAST_MAX.0 << 10 {
                        gap = Some(Found {
                            track: 0,
                            after: began,
                            stamp: began,
                            content: Content::Gap(u64::MAX),
                        });
                        continue;
                    }
                    bytes += size(&body);
                    newest.insert(topic.to_vec(), (stamp, Bytes::copy_from_slice(&body)));
                }
            }
            if pull.merge.is_exhausted() {
                break;
            }
        }
        if gap.is_some() {
            let (client, mib) = (reader.client_id(), LAST_MAX.0 >> 10);
            tracing::warn!(
                client,
                "the newest records of a reader's topics have more than {mib} MiB, so some are left out: it needs a narrower filter"
            );
        }
        drop(room.split(LAST_MAX.0 - bytes.div_ceil(1 << 10)));
        let mut records: Vec<_> = newest.into_values().collect();
        records.sort();
        let found = |(stamp, body)| Found { track: 0, after: stamp, stamp, content: Content::Record(body) };
        let mut records = gap.into_iter().chain(records.into_iter().map(found));
        self.deliver(reader, history, || records.next()).await?;
        self.broker.histories.end_last(reader);
        Some(())
    }

    /// Gives a reader all that `next` has.
    async fn deliver(
        &self,
        reader: &mut Reader,
        history: &History,
        mut next: impl FnMut() -> Option<Found>,
    ) -> Option<()> {
        loop {
            match self.broker.histories.deliver(reader, history, &mut next) {
                Turn::Done => return Some(()),
                Turn::Ended => return None,
                Turn::UsedUp => tokio::task::yield_now().await,
                Turn::Full => _ = timeout(LOOK_EVERY, reader.room.notified()).await,
            }
        }
    }

    /// Returns the history of a reader. It waits while that is not declared.
    async fn history_of(&self, reader: &Reader) -> Option<Arc<History>> {
        let mut has_warned = false;
        loop {
            if let Some(history) = self.broker.router.history(&reader.history) {
                return Some(history);
            }
            reader.with_reading(|_| ())?;
            if !std::mem::replace(&mut has_warned, true) {
                let (client, history) = (reader.client_id(), &reader.history);
                tracing::warn!(
                    client,
                    history,
                    "a client reads a history that is not declared, and gets nothing: declare it again, or correct the client"
                );
            }
            sleep(LOOK_EVERY).await;
        }
    }
}

/// Waits for permits, as long as a reader has not ended.
async fn permits<'a>(semaphore: &'a Semaphore, count: usize, reader: &Reader) -> Option<SemaphorePermit<'a>> {
    let mut acquired = std::pin::pin!(semaphore.acquire_many(count as u32));
    loop {
        match timeout(LOOK_EVERY, &mut acquired).await {
            Ok(permit) => return permit.ok(),
            Err(_) => reader.with_reading(|_| ())?,
        }
    }
}

impl Drop for Counted {
    fn drop(&mut self) {
        self.0.readers.fetch_sub(1, Relaxed);
    }
}
