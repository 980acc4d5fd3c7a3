//! Copies of other nodes' sessions, for the case that such a node is lost.
//!
//! A node sends to one other node what it would write to a disk. That node stores it unchanged, and does not use it
//! while the first node can be reached. If the first node is lost, its sessions [continue here](Broker::revive) as if
//! it had handed them over.

use std::collections::{BTreeMap, HashMap};
use std::time::Duration;

use parking_lot::Mutex;
use rumormq_gossip::{ReplicaId, Stamp};
use serde::{Deserialize, Serialize};

use super::entries::{read_number, write};
use super::positions::POSITIONS;
use super::sessions::{MESSAGES, PROGRESS, QUEUED, SESSIONS, read_queued_key};
use super::wills::{SavedWill, WILLS};
use super::{Clocks, DELAYED, SavedDelayed, SavedMessage};
use crate::broker::Broker;
use crate::broker::cluster_host::ClusterHost;
use crate::broker::handover::{ImageSource, PortableRecord, SessionHead, SessionImage};
use crate::cluster::copies::CopyScope;
use crate::cluster::host::{Copied, CopyHost, MalformedSession};
use crate::message::PortableMessage;
use crate::session::image::{Accept, MessageImage};
use crate::session::pending_replays::{SessionPart, StreamPosition};
use crate::session::saved::SavedQueued;
use crate::store::{Changes, Table};

/// The tables that are copied to another node. A change names its table by the index here. Retained messages are not
/// copied, because every node has them.
const TABLES: [Table; 7] = [SESSIONS, PROGRESS, QUEUED, MESSAGES, POSITIONS, DELAYED, WILLS];

/// A change as it is sent: the index of its table in [`TABLES`], the key, and the value. Without a value, the key is
/// removed.
#[derive(Serialize, Deserialize)]
struct Change<'a>(u8, &'a [u8], Option<&'a [u8]>);

/// Values by the index of the table in [`TABLES`] and the key.
type Values = BTreeMap<(u8, Box<[u8]>), Box<[u8]>>;

/// The copies, by the node that the state belongs to.
#[derive(Debug, Default)]
pub(in crate::broker) struct CopiedStates(Mutex<BTreeMap<ReplicaId, Copy>>);

/// The copied state of one node.
#[derive(Debug, Default)]
struct Copy {
    values: Values,
    /// The number of the session and its claim, by client identifier.
    clients: HashMap<Box<str>, (u64, Stamp)>,
}

/// Returns the part of `changes` that another node gets, encoded.
pub fn write_changes(changes: &Changes, scope: CopyScope) -> Vec<u8> {
    let mut bytes = Vec::new();
    let mut add = |table: Table, key: &[u8], value: Option<&[u8]>| {
        if let Some(place) = TABLES.iter().position(|other| *other == table) {
            // Writing to memory what serde can express does not fail.
            bytes = postcard::to_extend(&Change(place as u8, key, value), std::mem::take(&mut bytes))
                .unwrap_or_default();
        }
    };
    for (table, key, value) in changes.iter() {
        match scope {
            CopyScope::Sessions => add(table, key, value),
            CopyScope::Wills if table == WILLS => add(table, key, value),
            // Sessions and wills have their numbers in common.
            CopyScope::Wills if table == SESSIONS => add(WILLS, key, value.and_then(will_of).as_deref()),
            CopyScope::Wills => {}
        }
    }
    bytes
}

/// Returns the will of a saved session in the form of a will that is saved alone.
fn will_of(session: &[u8]) -> Option<Vec<u8>> {
    let SessionHead { client, claim, will, .. } = read_session(session)?;
    Some(write(&SavedWill { client, claim, will: will? }))
}

impl Copy {
    fn apply(&mut self, mut bytes: &[u8]) -> Result<(), MalformedSession> {
        while !bytes.is_empty() {
            let (Change(table, key, value), rest) =
                postcard::take_from_bytes(bytes).map_err(|_| MalformedSession)?;
            bytes = rest;
            if TABLES.get(usize::from(table)) == Some(&SESSIONS) {
                self.note_session(key, value)?;
            }
            match value {
                Some(value) => drop(self.values.insert((table, key.into()), value.into())),
                None => drop(self.values.remove(&(table, key.into()))),
            }
        }
        Ok(())
    }

    fn note_session(&mut self, key: &[u8], value: Option<&[u8]>) -> Result<(), MalformedSession> {
        let number = read_number(key).ok_or(MalformedSession)?;
        if let Some(former) = self.value(SESSIONS, key).and_then(read_session)
            && self.clients.get(&*former.client).is_some_and(|(other, _)| *other == number)
        {
            self.clients.remove(&*former.client);
        }
        if let Some(value) = value {
            let session = read_session(value).ok_or(MalformedSession)?;
            self.clients.insert(session.client.into(), (number, Stamp(session.claim)));
        }
        Ok(())
    }

    fn value(&self, table: Table, key: &[u8]) -> Option<&[u8]> {
        self.values.get(&(place_of(table), key.into())).map(|value| &**value)
    }

    /// Returns the values of a table whose keys begin with `prefix`.
    fn values<'a>(&'a self, table: Table, prefix: &'a [u8]) -> impl Iterator<Item = (&'a [u8], &'a [u8])> {
        let place = place_of(table);
        let from = self.values.range((place, prefix.into())..);
        from.map(|((table, key), value)| (*table, &**key, &**value))
            .take_while(move |(table, key, _)| *table == place && key.starts_with(prefix))
            .map(|(_, key, value)| (key, value))
    }

    /// Removes all values of a table and returns them.
    fn take_all(&mut self, table: Table) -> Vec<Box<[u8]>> {
        let place = place_of(table);
        let taken = self.values.extract_if((place, Box::default())..(place + 1, Box::default()), |_, _| true);
        taken.map(|(_, value)| value).collect()
    }

    fn positions(&self) -> BTreeMap<ReplicaId, StreamPosition> {
        let read = |(key, value)| Some((postcard::from_bytes(key).ok()?, postcard::from_bytes(value).ok()?));
        self.values(POSITIONS, &[]).filter_map(read).collect()
    }

    /// Returns the image of a session. Its messages get new numbers when this node stores them with its own state.
    fn image(&self, client: &str, accept: &dyn Accept, clocks: Clocks) -> Option<SessionImage> {
        let key = self.clients.get(client)?.0.to_be_bytes();
        let messages = self.values(QUEUED, &key).filter_map(|(key, value)| {
            let (_, in_session) = read_queued_key(key)?;
            let (message, how): (u64, SavedQueued) = postcard::from_bytes(value).ok()?;
            let message: SavedMessage =
                postcard::from_bytes(self.value(MESSAGES, &message.to_be_bytes())?).ok()?;
            Some((in_session, how.into_queued(0, accept.accept_message(message.into_message(clocks)?))?))
        });
        let progress = postcard::from_bytes(self.value(PROGRESS, &key)?).ok()?;
        let head = read_session(self.value(SESSIONS, &key)?)?;
        Some(SessionImage { head, body: MessageImage::new(progress, messages.collect()) })
    }

    /// Removes a session.
    fn remove(&mut self, client: &str) {
        let Some((number, _)) = self.clients.remove(client) else { return };
        for table in [SESSIONS, PROGRESS, QUEUED] {
            let key = |number: u64| (place_of(table), Box::from(number.to_be_bytes()));
            self.values.extract_if(key(number)..key(number.saturating_add(1)), |_, _| true).for_each(drop);
        }
    }
}

fn read_session(value: &[u8]) -> Option<SessionHead> {
    postcard::from_bytes(value).ok()
}

fn place_of(table: Table) -> u8 {
    TABLES.iter().position(|other| *other == table).map_or(u8::MAX, |place| place as u8)
}

impl ClusterHost {
    /// Calls `work` with the copies, by the node that the state belongs to.
    fn with_copies<T: Default>(&self, work: impl FnOnce(&mut BTreeMap<ReplicaId, Copy>) -> T) -> T {
        self.0.upgrade().map(|broker| work(&mut broker.storage.copies.0.lock())).unwrap_or_default()
    }

    /// Removes all values of a table from a copy and returns them.
    fn take_table(&self, of: &ReplicaId, table: Table) -> Vec<Box<[u8]>> {
        self.with_copies(|copies| copies.get_mut(of).map(|copy| copy.take_all(table)).unwrap_or_default())
    }
}

impl CopyHost for ClusterHost {
    fn take_copy(&self, of: &ReplicaId, is_first: bool, changes: &[u8]) -> Result<(), MalformedSession> {
        let taken = self.with_copies(|copies| {
            let copy = copies.entry(of.clone()).or_default();
            if is_first {
                *copy = Copy::default();
            }
            Some(copy.apply(changes))
        });
        taken.unwrap_or(Err(MalformedSession))
    }

    fn copies(&self) -> Vec<ReplicaId> {
        self.with_copies(|copies| copies.keys().cloned().collect())
    }

    fn copied(&self, client: &str) -> Vec<Copied> {
        self.with_copies(|copies| {
            let copied = copies.iter().filter_map(|(of, copy)| {
                copy.clients.get(client).map(|(_, claim)| Copied { of: of.clone(), claim: *claim })
            });
            copied.collect()
        })
    }

    fn copied_clients(&self, of: &ReplicaId, max: usize) -> Vec<Box<str>> {
        self.with_copies(|copies| {
            copies.get(of).into_iter().flat_map(|copy| copy.clients.keys()).take(max).cloned().collect()
        })
    }

    fn take_wills(&self, of: &ReplicaId, grace: Duration) -> bool {
        let taken = self.take_table(of, WILLS);
        let wills = taken.iter().filter_map(|will| postcard::from_bytes::<SavedWill>(will).ok());
        if let Some(broker) = self.0.upgrade() {
            broker.sessions.adopt_wills(wills.collect(), grace);
        }
        !taken.is_empty()
    }

    fn drop_restored_wills(&self, of_sessions: bool) {
        if let Some(broker) = self.0.upgrade() {
            broker.drop_restored_wills(of_sessions);
        }
    }

    fn take_delayed(&self, of: &ReplicaId) {
        let (taken, clocks) = (self.take_table(of, DELAYED), Clocks::read());
        let Some(broker) = self.0.upgrade() else { return };
        for saved in taken {
            if let Ok(SavedDelayed { due_ms, message }) = postcard::from_bytes(&saved)
                && let Some(message) = message.into_message(clocks)
            {
                let left = due_ms.saturating_sub(clocks.wall_ms);
                broker.delayed.adopt(left, PortableMessage::of(&message, clocks.now), clocks.now);
            }
        }
    }

    fn forget_copy(&self, of: &ReplicaId) {
        self.with_copies(|copies| drop(copies.remove(of)));
    }

    fn forget_copied(&self, copied: &Copied, client: &str) {
        self.with_copies(|copies| copies.get_mut(&copied.of).map(|copy| copy.remove(client)));
    }

    fn revive(&self, copied: &Copied, claim: Stamp, client: &str) -> Result<(), MalformedSession> {
        self.0.upgrade().ok_or(MalformedSession)?.revive(copied, claim, client)
    }
}

impl Broker {
    /// Continues a client's session from a copy, as if its node had handed it over.
    fn revive(&self, copied: &Copied, claim: Stamp, id: &str) -> Result<(), MalformedSession> {
        let cluster = self.context.cluster.get().ok_or(MalformedSession)?;
        let (image, positions) = {
            let mut copies = self.storage.copies.0.lock();
            let copy = copies.get_mut(&copied.of).ok_or(MalformedSession)?;
            let image = copy.image(id, self, Clocks::read());
            copy.remove(id);
            (image.ok_or(MalformedSession)?, copy.positions())
        };
        let record = PortableRecord::read(&image.head.record)?.into_record()?;
        // Other nodes replay what they have sent to the lost node after its last batch.
        let part = SessionPart {
            former: copied.of.name.as_str().to_owned(),
            claim: image.head.claim,
            filters: record.unshared_filters(),
            after: cluster.origins_after(&positions, &copied.of),
        };
        self.create_from_image(image, claim, ImageSource::Copy(part))?;
        cluster.handovers.await_replays(id);
        tracing::debug!(client = id, of = %copied.of, "the session goes on from its copy");
        Ok(())
    }
}
