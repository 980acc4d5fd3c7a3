//! The sessions of a [`Reader`](super::Reader), by client and by how far they are. No step of the reader visits all of them.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;
use std::sync::Arc;

/// The sessions.
#[derive(Debug, Default)]
pub struct ReaderSessions {
    by_client: BTreeMap<Arc<str>, Member>,
    by_member: BTreeSet<(Member, Arc<str>)>,
}

/// How far a session is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Member {
    /// The session has to read from the source with this index, and then from the later ones.
    Behind(usize),
    /// It has read all. Its node has still to receive the stream up to this position, with publishes that it has had.
    Ahead(u64),
}

impl Member {
    /// All values.
    pub const ALL: RangeInclusive<Member> = Member::Behind(0)..=Member::Ahead(u64::MAX);
}

impl ReaderSessions {
    pub fn is_empty(&self) -> bool {
        self.by_client.is_empty()
    }

    pub fn get(&self, client: &str) -> Option<Member> {
        self.by_client.get(client).copied()
    }

    pub fn insert(&mut self, client: &str, member: Member) {
        self.remove(client);
        let client = Arc::<str>::from(client);
        self.by_member.insert((member, client.clone()));
        self.by_client.insert(client, member);
    }

    pub fn remove(&mut self, client: &str) {
        if let Some((client, member)) = self.by_client.remove_entry(client) {
            self.by_member.remove(&(member, client));
        }
    }

    /// Returns the clients whose sessions are in this range.
    pub fn within(&self, range: RangeInclusive<Member>) -> impl Iterator<Item = Box<str>> {
        let from = self.by_member.range((*range.start(), Arc::default())..);
        from.take_while(move |(member, _)| range.contains(member)).map(|(_, client)| Box::from(&**client))
    }

    /// Removes and returns up to `max` of these clients, if there are any.
    pub fn take(&mut self, range: RangeInclusive<Member>, max: usize) -> Option<Vec<Box<str>>> {
        let clients: Vec<_> = self.within(range).take(max).collect();
        clients.iter().for_each(|client| self.remove(client));
        (!clients.is_empty()).then_some(clients)
    }
}
