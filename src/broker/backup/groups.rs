//! The backlogs of shared subscriptions in backups. Each chunk is a [`SavedPart`]. Its client identifier is a NUL
//! followed by the node that held the messages, and each message has its key instead of a number.

use std::collections::HashSet;
use std::time::Duration;

use rumormq_machine::clock::{self, InstantWallConverter};
use rumormq_mqtt::codec::packet::QoS;
use rumormq_mqtt::message::{DeliveryToken, QueuedMessage};
use rumormq_mqtt::topic::SubscriptionFilter;
use rumormq_session::saved::SavedQueueEntry;
use rumormq_storage::backlog::MessageRun;
use rumormq_storage::history::HistoryPage;

use super::{BACKUP_CHUNK_BYTES, BackupImporter, IncompleteBacklog, SavedPart, SessionsBackup};
use crate::broker::persistence::write;
use crate::cluster::Cluster;
use crate::cluster::delivery::shared::BacklogKey;
use crate::cluster::host::{GroupBacklogEntry, SharedMessage};

/// An imported backlog waits this long for the sessions of its members, which may be further down in the backup.
const IMPORTED_GROUP_MEMBER_TIMEOUT: Duration = Duration::from_secs(24 * 3600);

/// The groups and backlog chunks that were imported since the node started, so that a second import adds nothing.
#[derive(Debug, Default)]
pub(in crate::broker) struct ImportedGroups {
    /// The groups that accept imported messages: they did not exist before the import, or got a member from it.
    pub groups: HashSet<SubscriptionFilter>,
    /// The imported backlog chunks, each identified by its source node and the number of its first message.
    parts: HashSet<(String, u64)>,
}

impl SessionsBackup {
    /// Adds the groups' backlogs, starting at the group and message number `from`, until the backup has about
    /// `BACKUP_CHUNK_BYTES`. Returns where to continue. If `from` is the key of history records, adds those records instead.
    pub fn add_groups(
        &mut self,
        cluster: &Cluster,
        from: Option<&(SubscriptionFilter, u64)>,
    ) -> Result<Option<(SubscriptionFilter, u64)>, IncompleteBacklog> {
        let (clocks, mut parts, mut bytes) = (InstantWallConverter::read(), Vec::new(), self.bytes());
        let next = cluster.shared.with_backlogs(|waiting| {
            waiting.close_pages();
            let mut all: Vec<_> = match from
                .is_some_and(|from| BacklogKey::is_history_key(&from.0.to_string()))
            {
                true => {
                    waiting.parts().map(|(part, pages)| (BacklogKey::from(part).stored(), pages)).collect()
                }
                false => waiting.all_backlogs().map(|(share, backlog)| (share.clone(), backlog)).collect(),
            };
            all.sort_by_key(|(key, _)| key.clone());
            for (share, backlog) in all.iter().filter(|it| from.is_none_or(|from| *it.0 >= from.0)) {
                let first = from.filter(|from| from.0 == **share).map_or(0, |from| from.1);
                let has_room = |run: &&MessageRun| {
                    bytes += run.bytes();
                    bytes - run.bytes() < BACKUP_CHUNK_BYTES
                };
                let runs: Vec<MessageRun> =
                    backlog.unloaded_from(first).take_while(has_room).cloned().collect();
                let end = backlog.unloaded_from(first).nth(runs.len()).map(MessageRun::first);
                let loose = backlog
                    .loose()
                    .iter()
                    .chain(waiting.leased_or_paused_jobs(share))
                    .filter(|it| (first..end.unwrap_or(u64::MAX)).contains(&it.place));
                parts.push((share.clone(), first, loose.cloned().collect::<Vec<_>>(), runs));
                if let Some(end) = end {
                    return Some((SubscriptionFilter::clone(share), end));
                }
            }
            None
        });
        let mut entries = Vec::new();
        for (share, first, mut loose, runs) in parts {
            for run in runs {
                let loaded = cluster.context.blocks().load_blocking(&run).ok_or(IncompleteBacklog)?;
                loose.extend(
                    loaded.entries::<GroupBacklogEntry>(clocks).0.into_iter().filter(|it| it.place >= first),
                );
            }
            loose.sort_by_key(|entry| entry.place);
            entries.push((share, loose));
        }
        for (share, entries) in entries {
            let Some(first) = entries.first().map(|entry| entry.place) else { continue };
            let token = DeliveryToken::local(share).into();
            let save = |GroupBacklogEntry { message, key, .. }| {
                let queued =
                    QueuedMessage::new(message, QoS::AtLeastOnce, false, &[]).with_token(Some(&token));
                (key, self.place(queued.message.clone(), clocks), SavedQueueEntry::of(&queued))
            };
            let part: SavedPart =
                (format!("\0{}", cluster.context.me()), first, entries.into_iter().map(save).collect(), None);
            self.sessions.push((String::new(), write(&part)));
        }
        Ok(next)
    }
}

impl BackupImporter {
    /// Appends a chunk from a backup to a group's backlog, unless the group predates the import or already has the
    /// chunk.
    pub(super) fn restore_group_part(
        &self,
        name: (String, u64),
        messages: impl Iterator<Item = (u64, QueuedMessage)>,
    ) {
        let mut messages = messages.peekable();
        let share = messages.peek().and_then(|(_, queued)| Some(queued.token.as_ref()?.share().clone()));
        let Some((share, cluster)) = share.zip(self.context.cluster()) else { return };
        if let BacklogKey::Records(part) = BacklogKey::from_stored(share.clone()) {
            let pages = messages.map(|(last, it)| (HistoryPage(it.message.payload().clone()), last));
            return cluster
                .shared
                .with_backlogs(|it| pages.for_each(|(page, last)| it.import_page(&part, page, last)));
        }
        let mut imported = self.groups.lock();
        // A queue always accepts the import: it exists before its first job, so its existence does not show that it had
        // these.
        if share.queue().is_some() || self.shares.group(&share).is_none() {
            imported.groups.insert(SubscriptionFilter::clone(&share));
        }
        if imported.groups.contains(&*share) && imported.parts.insert(name) {
            cluster.shared.with_backlogs(|waiting| {
                messages.for_each(|(key, it)| {
                    // Remove the old publish identifier: a publish with that identifier may have been delivered long
                    // ago.
                    let message = std::sync::Arc::unwrap_or_clone(it.message).named(None);
                    waiting.insert(SharedMessage::new(message.into(), share.clone(), key));
                });
                waiting.keep_for_member_until(&share, clock::now() + IMPORTED_GROUP_MEMBER_TIMEOUT);
            });
        }
    }
}
