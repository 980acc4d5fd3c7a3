//! Saves the new messages of many offline sessions in few store entries.
//!
//! A publish to a whole fleet would give one batch an entry in [`SESSION_QUEUE_ENTRIES_TABLE`] for each session, and all clients would wait
//! for that batch. So sessions with neighbouring numbers share one entry, a *bundle*, and each later batch unpacks a
//! few bundles into ordinary entries. Readers treat a bundle as if it were unpacked. A session's messages leave the
//! bundle before any other change of that session is written.

use std::collections::BTreeMap;

use rumormq_machine::event;
use rumormq_storage::store::{StateFile, StoreChanges, StoreError, StoreTable};
use serde::{Deserialize, Serialize};

use super::entries::{append_store_value, decode_number_key, for_each_raw};
use super::sessions::{
    SESSION_DELIVERY_PROGRESS_TABLE, SESSION_QUEUE_ENTRIES_TABLE, session_queue_entry_key,
};

/// The table of bundles, each with the new messages of several offline sessions. The key is the bundle's
/// [number](bundle_number_of_session), and the value is its [`BundledOfflineMessage`]s, one after the other.
pub(super) const OFFLINE_MESSAGE_BUNDLES_TABLE: StoreTable = StoreTable("bundles");
/// The most sessions whose new messages share one store entry (a bundle). The entry is rewritten whenever one of them
/// changes.
const SESSIONS_PER_BUNDLE_MAX: u64 = 64;
/// How many bytes of bundles (entries shared by several sessions) one batch splits into an entry for each message.
const BUNDLE_SPLIT_BYTES_PER_BATCH: usize = 12 << 10;

/// A new message of an offline session, as saved in a store entry that several sessions share (a bundle).
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(super) struct BundledOfflineMessage<'a> {
    pub session: u64,
    /// The message's number in the session.
    pub number: u64,
    /// The encoded reference to the message and its delivery options, as the table [`SESSION_QUEUE_ENTRIES_TABLE`] would store it.
    #[serde(with = "serde_bytes")]
    pub queued: &'a [u8],
    /// The session's new value in the table [`SESSION_DELIVERY_PROGRESS_TABLE`], if the message changes that value.
    #[serde(with = "serde_bytes", borrow)]
    pub progress: Option<&'a [u8]>,
}

/// This node's bundles: store entries that each hold the new messages of several offline sessions.
#[derive(Debug, Default)]
pub(super) struct OfflineMessageBundles {
    stored: BTreeMap<u64, Vec<u8>>,
    /// The encoded messages that the batch being collected adds to each bundle, by bundle number.
    new: BTreeMap<u64, Vec<u8>>,
}

/// Returns the number of the store entry (bundle) that a session shares with its neighbours for new messages.
pub(super) fn bundle_number_of_session(session: u64) -> u64 {
    session / SESSIONS_PER_BUNDLE_MAX
}

/// Decodes the messages in a bundle, the store entry that several offline sessions share. The oldest comes first.
pub(super) fn decode_bundled_messages(mut bundle: &[u8]) -> impl Iterator<Item = BundledOfflineMessage<'_>> {
    std::iter::from_fn(move || {
        let addition;
        (addition, bundle) = postcard::take_from_bytes(bundle).ok()?;
        Some(addition)
    })
}

impl OfflineMessageBundles {
    /// Reads the bundles from the disk that an earlier incarnation had not yet split into an entry for each message.
    pub fn restore(&mut self, state: &StateFile, unreadable: &mut usize) -> Result<(), StoreError> {
        for_each_raw(state, OFFLINE_MESSAGE_BUNDLES_TABLE, unreadable, |key, bundle| {
            let readable =
                decode_bundled_messages(bundle).fold(Vec::new(), |bytes, it| append_store_value(bytes, &it));
            let is_whole = readable == bundle;
            event::reached("bundle", "restored");
            self.stored.insert(decode_number_key(key)?, readable);
            is_whole.then_some(())
        })
    }

    /// Returns the messages of all saved bundles, each with the number of its session.
    pub fn additions(&self) -> impl Iterator<Item = BundledOfflineMessage<'_>> {
        self.stored.values().flat_map(|bundle| decode_bundled_messages(bundle))
    }

    /// Adds a session's new message to the session's bundle, which is written with the current batch.
    pub fn add(&mut self, addition: BundledOfflineMessage<'_>) {
        let bundle = self.new.entry(bundle_number_of_session(addition.session)).or_default();
        *bundle = append_store_value(std::mem::take(bundle), &addition);
    }

    /// Moves a session's messages from the entry that it shares with other sessions into entries of their own. Call
    /// this before any other change of the session is written.
    pub fn take_out(&mut self, session: u64, changes: &mut StoreChanges) {
        let number = bundle_number_of_session(session);
        if self
            .stored
            .get_mut(&number)
            .is_some_and(|bundle| unbundle_session_messages(bundle, session, changes))
        {
            self.new.entry(number).or_default();
        }
        if let Some(bundle) = self.new.get_mut(&number) {
            unbundle_session_messages(bundle, session, changes);
        }
    }

    /// Ends a batch: splits some older bundles into an entry for each message, and writes the bundles that have
    /// changed.
    pub fn finish_batch(&mut self, changes: &mut StoreChanges) {
        let mut unpacked = 0;
        while unpacked < BUNDLE_SPLIT_BYTES_PER_BATCH
            && let Some((number, bundle)) = self.stored.pop_first()
        {
            decode_bundled_messages(&bundle).for_each(|it| it.put_as_own_entry(changes));
            changes.remove(OFFLINE_MESSAGE_BUNDLES_TABLE, &number.to_be_bytes());
            unpacked += bundle.len();
        }
        for (number, new) in std::mem::take(&mut self.new) {
            if self.stored.contains_key(&number) || decode_bundled_messages(&new).nth(1).is_some() {
                let bundle = self.stored.entry(number).or_default();
                bundle.extend(new);
                changes.put(OFFLINE_MESSAGE_BUNDLES_TABLE, &number.to_be_bytes(), bundle.clone());
            } else {
                decode_bundled_messages(&new).for_each(|it| it.put_as_own_entry(changes));
            }
        }
    }
}

impl BundledOfflineMessage<'_> {
    fn put_as_own_entry(&self, changes: &mut StoreChanges) {
        changes.put(
            SESSION_QUEUE_ENTRIES_TABLE,
            &session_queue_entry_key(self.session, self.number),
            self.queued.to_vec(),
        );
        self.progress.inspect(|progress| {
            changes.put(SESSION_DELIVERY_PROGRESS_TABLE, &self.session.to_be_bytes(), progress.to_vec())
        });
    }
}

/// Moves the messages of `session` from `bundle` into entries of their own. Returns whether there were any.
fn unbundle_session_messages(bundle: &mut Vec<u8>, session: u64, changes: &mut StoreChanges) -> bool {
    let taken = decode_bundled_messages(bundle)
        .filter(|it| it.session == session)
        .inspect(|it| it.put_as_own_entry(changes))
        .count();
    if taken > 0 {
        let others = decode_bundled_messages(bundle).filter(|it| it.session != session);
        *bundle = others.fold(Vec::with_capacity(bundle.len()), |bytes, it| append_store_value(bytes, &it));
    }
    taken > 0
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns what a start finds after these changes.
    fn unpacked(disk: &StoreChanges) -> Vec<(StoreTable, Vec<u8>, Vec<u8>)> {
        let mut all = disk.clone();
        let bundles = disk
            .iter()
            .filter(|(table, ..)| *table == OFFLINE_MESSAGE_BUNDLES_TABLE)
            .filter_map(|(.., bundle)| bundle);
        bundles.flat_map(decode_bundled_messages).for_each(|it| it.put_as_own_entry(&mut all));
        let entries = all.iter().filter(|(table, ..)| *table != OFFLINE_MESSAGE_BUNDLES_TABLE);
        entries.filter_map(|(table, key, value)| Some((table, key.to_vec(), value?.to_vec()))).collect()
    }

    #[test]
    #[ignore = "slow"]
    fn each_batch_leaves_the_state_that_single_entries_would() {
        for seed in 1..=3_u64 {
            println!("seed {seed}");
            let (mut bundles, mut disk, mut model) =
                <(OfflineMessageBundles, StoreChanges, StoreChanges)>::default();
            let (mut state, mut numbers) = (seed, [0; 500]);
            let mut random = |below: u64| {
                state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
                (state >> 33) % below
            };
            for batch in 0..30 {
                for _ in 0..[1, 20, 500][random(3) as usize] {
                    let (session, value) = (random(500), [random(256) as u8; 100]);
                    let number = &mut numbers[session as usize];
                    if random(4) == 0 {
                        bundles.take_out(session, &mut disk);
                        for changes in [&mut disk, &mut model] {
                            changes.remove(
                                SESSION_QUEUE_ENTRIES_TABLE,
                                &session_queue_entry_key(session, *number),
                            );
                            changes.put(
                                SESSION_DELIVERY_PROGRESS_TABLE,
                                &session.to_be_bytes(),
                                value.to_vec(),
                            );
                        }
                        continue;
                    }
                    *number += 1;
                    let progress = (random(3) == 0).then_some(&value[..]);
                    let addition =
                        BundledOfflineMessage { session, number: *number, queued: &value, progress };
                    bundles.add(addition);
                    addition.put_as_own_entry(&mut model);
                }
                bundles.finish_batch(&mut disk);
                assert!(unpacked(&disk) == unpacked(&model), "batch {batch}");
            }
            (0..10).for_each(|_| bundles.finish_batch(&mut disk));
            assert!(
                disk.iter()
                    .all(|(table, _, value)| table != OFFLINE_MESSAGE_BUNDLES_TABLE || value.is_none())
            );
        }
    }

    #[test]
    fn a_publish_to_all_gives_no_batch_many_entries() {
        let mut bundles = OfflineMessageBundles::default();
        (0..20_000).for_each(|session| {
            bundles.add(BundledOfflineMessage { session, number: 1, queued: &[0; 6], progress: None })
        });
        for _ in 0..30 {
            let mut changes = StoreChanges::default();
            bundles.finish_batch(&mut changes);
            assert!(changes.iter().count() < 1500);
        }
        assert_eq!(bundles.additions().count(), 0);
    }
}
