//! The replica of one node, as its keeper holds it.

use std::collections::BTreeMap;
use std::sync::Arc;

use rumormq_access::SessionUser;
use rumormq_custody::{ReplicaMetadata, SessionStreamPosition, SupersededDiskData};
use rumormq_gossip::{IncarnationId, Stamp};
use rumormq_machine::clock::InstantWallConverter;
use rumormq_machine::event;
use rumormq_mqtt::message::Message;
use rumormq_mqtt::topic::SubscriptionFilter;
use rumormq_session::image::MovedMessageAcceptor;
use rumormq_session::version::SessionVersion;
use rumormq_storage::backlog::{BlockStore, MessageRun};
use rumormq_storage::store::{PackedMap, StoreKey, StoreTable};
use serde::de::DeserializeOwned;

use super::runs::ReplicaBodyBlocks;
use super::{WILLS_ONLY_REPLICA_KEY, replicated_table_index};
use crate::broker::persistence::batches::LAST_SAVED_BATCH_TABLE;
use crate::broker::persistence::bundles::{
    OFFLINE_MESSAGE_BUNDLES_TABLE, bundle_number_of_session, decode_bundled_messages,
};
use crate::broker::persistence::entries::{decode_number_key, write};
use crate::broker::persistence::forwards::{PAGED_FORWARDS_TABLE, PAGED_INHERITED_FORWARDS_TABLE};
use crate::broker::persistence::positions::STREAM_POSITIONS_TABLE;
use crate::broker::persistence::saved_message::SavedMessage;
use crate::broker::persistence::sessions::{
    PAGED_SESSION_MESSAGES_TABLE, SESSION_DELIVERY_PROGRESS_TABLE, SESSION_HEADERS_TABLE,
    SESSION_MESSAGES_TABLE, SESSION_QUEUE_ENTRIES_TABLE, decode_session_queue_entry_key, read_progress,
};
use crate::broker::persistence::shares::PAGED_GROUP_MESSAGES_TABLE;
use crate::broker::persistence::stored_session::{StoredSession, StoredSessionQueueEntry};
use crate::broker::record::{SessionRecordSnapshot, SessionSnapshot, SessionSnapshotHeader};

/// The replica of another node: that node's store entries, with an index of its sessions.
#[derive(Debug)]
pub struct HeldNodeReplica {
    pub head: ReplicaMetadata,
    /// The values by the index of their table, followed by their key.
    values: PackedMap,
    /// The keys to write and the keys to remove at the next write to the keeper's disk. Most messages come and go
    /// between two such writes, and are never written. `None` without a disk.
    unwritten: Option<(Vec<StoreKey>, Vec<StoreKey>)>,
    /// References to the blocks that hold the bodies of the replica's paged-out messages.
    pub runs: ReplicaBodyBlocks,
    /// The number of the session and its claim, by client identifier.
    clients: PackedMap,
    /// The number of the last batch of changes that the replica has got. `changed` has the last batch that changed each
    /// session.
    pub batch: Option<u64>,
    changed: PackedMap,
    /// For each bundle (an entry with new messages of several sessions), the number of the last batch that changed it.
    changed_bundles: BTreeMap<u64, u64>,
    /// The number of a batch after which no session was removed from the replica.
    last_removal: u64,
}

/// Flags of an entry. `FLAG_KEY_ON_DISK`: the keeper's disk has the key. `FLAG_VALUE_ON_DISK`: the disk also has the current value.
pub const FLAG_KEY_ON_DISK: u8 = 1;
const FLAG_VALUE_ON_DISK: u8 = 2;

/// The indexes of the tables whose values are runs: paged-out ranges of a backlog's messages.
const PAGED_MESSAGE_TABLE_INDEXES: [u8; 4] = [
    replicated_table_index(PAGED_SESSION_MESSAGES_TABLE),
    replicated_table_index(PAGED_FORWARDS_TABLE),
    replicated_table_index(PAGED_INHERITED_FORWARDS_TABLE),
    replicated_table_index(PAGED_GROUP_MESSAGES_TABLE),
];

/// Returns the key of a table's entry within a replica: the table's index, followed by `key`.
pub fn replica_entry_key(table: StoreTable, key: &[u8]) -> StoreKey {
    StoreKey::joined(&[replicated_table_index(table)], key)
}

/// Returns whether this key of a replica names a run (a paged-out range of messages) that belongs to a history.
pub fn is_history_run_key(key: &[u8]) -> bool {
    let backlog = key.strip_prefix(&[const { replicated_table_index(PAGED_GROUP_MESSAGES_TABLE) }]);
    backlog
        .and_then(|it| postcard::from_bytes::<&str>(it).ok())
        .is_some_and(crate::cluster::delivery::shared::BacklogKey::is_history_key)
}

impl HeldNodeReplica {
    pub fn new(head: ReplicaMetadata, has_disk: bool, blocks: Arc<BlockStore>) -> HeldNodeReplica {
        HeldNodeReplica {
            head,
            values: PackedMap::default(),
            unwritten: has_disk.then(Default::default),
            runs: ReplicaBodyBlocks::new(blocks),
            clients: PackedMap::default(),
            batch: None,
            changed: PackedMap::default(),
            changed_bundles: BTreeMap::new(),
            last_removal: 0,
        }
    }

    /// Sets or removes an entry of the replica. `is_new` is `false` if the entry was read from this node's disk, and so
    /// need not be written.
    pub fn set(&mut self, key: StoreKey, value: Option<&[u8]>, is_new: bool) {
        let Some((&place, within)) = key.split_first() else { return };
        if PAGED_MESSAGE_TABLE_INDEXES.contains(&place) {
            self.runs.replace(&key, self.values.get(&key), value);
        }
        let session = within.first_chunk().map(|number| u64::from_be_bytes(*number));
        if place == const { replicated_table_index(LAST_SAVED_BATCH_TABLE) }
            && *within == write(&self.head.of)
        {
            let batch = value.and_then(|value| postcard::from_bytes(value).ok());
            // This is the first batch seen here, so assume that any batch up to it has removed a session.
            if self.batch.is_none() {
                self.last_removal = batch.unwrap_or(u64::MAX);
            }
            self.batch = batch;
        } else if let Some(bundle) =
            session.filter(|_| place == const { replicated_table_index(OFFLINE_MESSAGE_BUNDLES_TABLE) })
        {
            match value {
                Some(_) => self.changed_bundles.insert(bundle, self.batch.unwrap_or(u64::MAX)),
                None => self.changed_bundles.remove(&bundle),
            };
        } else if let Some(session) = session.filter(|_| {
            place <= const { replicated_table_index(SESSION_QUEUE_ENTRIES_TABLE) }
                || place == const { replicated_table_index(PAGED_SESSION_MESSAGES_TABLE) }
        }) {
            if let Some(batch) = self.batch.filter(|_| is_new) {
                self.changed.insert(&session.to_be_bytes(), &batch.to_be_bytes(), |_| 0);
            }
            if place == const { replicated_table_index(SESSION_HEADERS_TABLE) } {
                self.update_session_index(session, value);
            } else if value.is_none() && self.value(SESSION_HEADERS_TABLE, &session.to_be_bytes()).is_none() {
                self.changed.remove(&session.to_be_bytes());
            }
        }
        let Some(bytes) = value else {
            if self.values.remove(&key).is_some_and(|flags| flags & FLAG_KEY_ON_DISK != 0) {
                self.unwritten.iter_mut().for_each(|(_, removed)| removed.push(key.clone()));
            }
            return;
        };
        self.values.insert(&key, bytes, |former| {
            if !is_new {
                return FLAG_KEY_ON_DISK | FLAG_VALUE_ON_DISK;
            }
            if former.is_none_or(|flags| flags & FLAG_VALUE_ON_DISK != 0) {
                self.unwritten.iter_mut().for_each(|(added, _)| added.push(key.clone()));
            }
            former.unwrap_or(0) & FLAG_KEY_ON_DISK
        });
    }

    /// Calls `write` with the changes since the last call.
    pub fn take_unwritten(&mut self, mut write: impl FnMut(&[u8], Option<&[u8]>)) {
        let Some((added, removed)) = self.unwritten.as_mut().map(std::mem::take) else { return };
        removed.iter().for_each(|key| write(key, None));
        for key in &added {
            let entry = self.values.set_flags(key, FLAG_KEY_ON_DISK | FLAG_VALUE_ON_DISK);
            entry
                .filter(|entry| entry.flags & FLAG_VALUE_ON_DISK == 0)
                .inspect(|entry| write(key, Some(entry.value)));
        }
    }

    /// Consumes the replica, and returns its keys. The keys flagged [`FLAG_KEY_ON_DISK`] have still to be deleted from the disk.
    pub fn into_keys(mut self) -> PackedMap {
        let removed = self.unwritten.into_iter().flat_map(|(_, removed)| removed);
        removed.for_each(|key| self.values.insert(&key, &[], |_| FLAG_KEY_ON_DISK));
        self.values
    }

    /// Returns a table's runs (paged-out ranges of messages) whose keys begin with `prefix`, each with its key. See
    /// [`ReplicaBodyBlocks::link`].
    pub fn runs(
        &self,
        table: StoreTable,
        prefix: &[u8],
    ) -> impl Iterator<Item = (&[u8], MessageRun)> + use<'_> {
        self.values(table, prefix).filter_map(|(key, run)| Some((key, self.runs.link(run)?)))
    }

    /// Returns the [bytes](ReplicaBodyBlocks::cost) that the replica's paged-out history records take on this node.
    pub fn history_record_bytes(&self) -> usize {
        let table = replicated_table_index(PAGED_GROUP_MESSAGES_TABLE);
        let runs = self.values.from(&[table]).take_while(|run| run.key[0] == table);
        runs.filter(|run| is_history_run_key(run.key))
            .filter_map(|run| self.runs.cost(run.key, run.value))
            .sum()
    }

    /// Returns the key of each run (paged-out range of messages) whose bodies this node keeps, in order, with the
    /// [bytes](ReplicaBodyBlocks::cost) that they take.
    pub fn bytes_per_paged_run(&self) -> impl Iterator<Item = (StoreKey, usize)> {
        let of_table = |table: u8| self.values.from(&[table]).take_while(move |run| run.key[0] == table);
        PAGED_MESSAGE_TABLE_INDEXES
            .into_iter()
            .flat_map(of_table)
            .filter_map(|run| Some((run.key.into(), self.runs.cost(run.key, run.value)?)))
    }

    /// Stops keeping the message bodies of the run (paged-out range of messages) with this key, to free space.
    pub fn decline(&mut self, key: &[u8]) {
        self.values.get(key).inspect(|run| self.runs.decline(key, run));
    }

    /// Returns the number of a client's session, and its claim.
    fn session_number_and_claim(&self, client: &str) -> Option<(u64, Stamp)> {
        self.clients.get(client.as_bytes()).map(decode_session_number_and_claim)
    }

    /// Returns the name of the client, group or sink that a backlog is for. `backlog` is the key prefix of its
    /// paged-out messages.
    pub fn backlog_receiver_name(&self, backlog: &[u8]) -> Option<String> {
        match backlog.split_first()? {
            (&place, session) if place == replicated_table_index(PAGED_SESSION_MESSAGES_TABLE) => {
                Some(self.read::<SessionSnapshotHeader>(SESSION_HEADERS_TABLE, session)?.client)
            }
            (&place, share) if place == replicated_table_index(PAGED_GROUP_MESSAGES_TABLE) => {
                Some(postcard::from_bytes::<SubscriptionFilter>(share).ok()?.to_string())
            }
            _ => None,
        }
    }

    fn update_session_index(&mut self, number: u64, value: Option<&[u8]>) {
        if let Some(former) = self.read::<SessionSnapshotHeader>(SESSION_HEADERS_TABLE, &number.to_be_bytes())
            && self.session_number_and_claim(&former.client).is_some_and(|(other, _)| other == number)
        {
            self.clients.remove(former.client.as_bytes());
        }
        match value.and_then(|value| postcard::from_bytes::<SessionSnapshotHeader>(value).ok()) {
            // If a client has two sessions, the older one is about to end.
            Some(head)
                if self.session_number_and_claim(&head.client).is_some_and(|(other, _)| other > number) => {}
            Some(head) => self.clients.insert(head.client.as_bytes(), &write(&(number, head.claim)), |_| 0),
            None => {
                self.changed.remove(&number.to_be_bytes());
                self.last_removal = self.batch.unwrap_or(u64::MAX);
            }
        }
    }

    fn value(&self, table: StoreTable, key: &[u8]) -> Option<&[u8]> {
        self.values.get(&replica_entry_key(table, key))
    }

    fn read<T: DeserializeOwned>(&self, table: StoreTable, key: &[u8]) -> Option<T> {
        postcard::from_bytes(self.value(table, key)?).ok()
    }

    /// Returns the keys and values of a table whose keys begin with `prefix`.
    pub fn values(&self, table: StoreTable, prefix: &[u8]) -> impl Iterator<Item = (&[u8], &[u8])> + use<'_> {
        let prefix = replica_entry_key(table, prefix);
        let from = self.values.from(&prefix);
        from.take_while(move |entry| entry.key.starts_with(&prefix))
            .map(|entry| (&entry.key[1..], entry.value))
    }

    /// Returns all keys and values after this key, each with the index of its table.
    pub fn after(&self, key: &[u8]) -> impl Iterator<Item = (&[u8], &[u8])> + use<'_> {
        self.values.from(&StoreKey::joined(key, &[0])).map(|entry| (entry.key, entry.value))
    }

    pub fn has(&self, table: StoreTable) -> bool {
        self.values(table, &[]).next().is_some()
    }

    /// Returns the client identifiers of the replica's sessions.
    pub fn clients(&self) -> impl Iterator<Item = &str> {
        self.clients.from(&[]).map(|entry| std::str::from_utf8(entry.key).expect("it was a text"))
    }

    /// Returns the number of sessions in the replica.
    pub fn sessions(&self) -> usize {
        self.clients.len()
    }

    /// Returns the claim of a client's session, and that of the client's last connection.
    pub fn claims(&self, client: &str) -> Option<(Stamp, Stamp)> {
        let (number, claim) = self.session_number_and_claim(client)?;
        let progress =
            self.value(SESSION_DELIVERY_PROGRESS_TABLE, &number.to_be_bytes()).and_then(read_progress);
        let version = progress.map(|(_, version, _)| version).filter(SessionVersion::is_known);
        Some((claim, version.map_or(claim, |version| Stamp(version.rank.connected))))
    }

    /// Returns the user of a client's session, if other users may not end it.
    pub fn session_user(&self, client: &str) -> Option<SessionUser> {
        let (number, _) = self.session_number_and_claim(client)?;
        let (head, _): (SessionSnapshotHeader, _) =
            postcard::take_from_bytes(self.value(SESSION_HEADERS_TABLE, &number.to_be_bytes())?).ok()?;
        SessionRecordSnapshot::read(&head.record).ok()?.into_record().ok()?.protected_user(client)
    }

    /// Hides the sessions that have not changed after `batch` from the replica's index of clients. Does nothing and
    /// returns `false` if a session may have been removed after that batch.
    pub fn skip_unchanged(&mut self, batch: u64) -> bool {
        let skips = self.last_removal <= batch;
        if skips {
            for client in std::mem::take(&mut self.clients).from(&[]) {
                let (session, _) = decode_session_number_and_claim(client.value);
                let changed = self.changed.get(&session.to_be_bytes()).and_then(decode_number_key);
                if changed.is_none_or(|changed| changed > batch)
                    || self.changed_bundles.get(&bundle_number_of_session(session)) > Some(&batch)
                {
                    self.clients.insert(client.key, client.value, |_| 0);
                }
            }
        }
        skips
    }

    /// Returns which part of a node's disk state this replica supersedes. `last` is the last batch on that disk. See
    /// [`ReplicaHost::outdates`](crate::cluster::host::ReplicaHost::outdates).
    pub fn outdates(&self, last: Option<&(IncarnationId, u64)>) -> SupersededDiskData {
        let descends = last
            .is_none_or(|(start, batch)| self.read(LAST_SAVED_BATCH_TABLE, &write(start)) >= Some(*batch));
        match () {
            () if !descends || !self.head.is_complete || self.batch.is_none() => SupersededDiskData::Nothing,
            () if self.value(LAST_SAVED_BATCH_TABLE, WILLS_ONLY_REPLICA_KEY).is_some() => {
                SupersededDiskData::Wills
            }
            () if self.head.is_partial => SupersededDiskData::Delayed,
            () => SupersededDiskData::Sessions,
        }
    }

    /// Returns the keys of a client's session.
    pub fn keys_of(&self, client: &str) -> Vec<StoreKey> {
        let Some(key) = self.session_number_and_claim(client).map(|(number, _)| number.to_be_bytes()) else {
            return Vec::new();
        };
        let keys = |table| self.values(table, &key).map(move |(key, _)| replica_entry_key(table, key));
        [
            PAGED_SESSION_MESSAGES_TABLE,
            SESSION_QUEUE_ENTRIES_TABLE,
            SESSION_DELIVERY_PROGRESS_TABLE,
            SESSION_HEADERS_TABLE,
        ]
        .into_iter()
        .flat_map(keys)
        .collect()
    }

    pub fn positions(&self) -> BTreeMap<IncarnationId, SessionStreamPosition> {
        let read = |(key, value)| Some((postcard::from_bytes(key).ok()?, postcard::from_bytes(value).ok()?));
        self.values(STREAM_POSITIONS_TABLE, &[]).filter_map(read).collect()
    }

    /// Returns the incarnations of the replicated node whose saved state this replica continues.
    pub fn starts(&self) -> impl Iterator<Item = IncarnationId> {
        self.values(LAST_SAVED_BATCH_TABLE, &[]).filter_map(|(start, _)| postcard::from_bytes(start).ok())
    }

    /// Returns the message with this number.
    pub fn message(&self, number: u64, clocks: InstantWallConverter) -> Option<Message> {
        self.read::<SavedMessage>(SESSION_MESSAGES_TABLE, &number.to_be_bytes())?.into_message(clocks)
    }

    /// Decodes a client's session with its messages. Messages of shared subscriptions are left out if their origin is
    /// in `live`, because that origin gives them to other members.
    pub fn image(
        &self,
        client: &str,
        accept: &dyn MovedMessageAcceptor,
        live: &[u64],
        clocks: InstantWallConverter,
    ) -> Option<SessionSnapshot> {
        let (session, _) = self.session_number_and_claim(client)?;
        let (key, bundle) = (
            session.to_be_bytes(),
            self.value(OFFLINE_MESSAGE_BUNDLES_TABLE, &bundle_number_of_session(session).to_be_bytes()),
        );
        let bundled: Vec<_> =
            bundle.into_iter().flat_map(decode_bundled_messages).filter(|it| it.session == session).collect();
        if !bundled.is_empty() {
            event::reached("bundle", "taken over");
        }
        let single = self
            .values(SESSION_QUEUE_ENTRIES_TABLE, &key)
            .filter_map(|(key, value)| Some((decode_session_queue_entry_key(key)?.1, value)));
        let queued: BTreeMap<u64, &[u8]> =
            single.chain(bundled.iter().map(|it| (it.number, it.queued))).collect();
        let messages = queued.iter().filter_map(|(&in_session, value)| {
            let stored = StoredSessionQueueEntry::decode(value)
                .filter(|it| it.origin.is_none_or(|it| !live.contains(&it)))?;
            let message = accept.accept_message(self.message(stored.message, clocks)?);
            Some((in_session, stored.into_queued(in_session, message)?))
        });
        let progress = bundled
            .iter()
            .rev()
            .find_map(|it| it.progress)
            .or(self.value(SESSION_DELIVERY_PROGRESS_TABLE, &key))?;
        let runs: Vec<MessageRun> =
            self.runs(PAGED_SESSION_MESSAGES_TABLE, &key).map(|(_, run)| run).collect();
        // Count the messages that were left out, too: the session's version has to say that it has had them.
        let last =
            queued.keys().next_back().copied().unwrap_or(0).max(runs.last().map_or(0, MessageRun::last));
        let head = self.value(SESSION_HEADERS_TABLE, &key)?;
        let (mut image, _) = StoredSession { head, progress, messages: messages.collect(), runs }.decode()?;
        image.ancestry.version.advance(last, || getrandom::u64().unwrap_or_default());
        Some(image)
    }

    /// Returns the values of a table whose keys are numbers.
    pub fn numbered<T: DeserializeOwned>(
        &self,
        table: StoreTable,
    ) -> impl Iterator<Item = (u64, T)> + use<'_, T> {
        self.values(table, &[])
            .filter_map(|(key, value)| Some((decode_number_key(key)?, postcard::from_bytes(value).ok()?)))
    }
}

fn decode_session_number_and_claim(value: &[u8]) -> (u64, Stamp) {
    postcard::from_bytes(value)
        .map(|(number, claim)| (number, Stamp(claim)))
        .expect("the copy has encoded it")
}
