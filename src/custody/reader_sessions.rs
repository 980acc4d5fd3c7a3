//! The sessions of a [`Reader`](super::MissedMessageReader), indexed by client and by progress, so that no operation scans all of
//! them.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;
use std::sync::Arc;

/// The sessions that read one origin's missed messages, indexed by client and by progress.
#[derive(Debug, Default)]
pub struct CatchingUpSessions {
    by_client: BTreeMap<Arc<str>, CatchUpStage>,
    by_member: BTreeSet<(CatchUpStage, Arc<str>)>,
}

/// How far a session is with reading the messages that it has missed from one origin.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum CatchUpStage {
    /// The session has to read from the node with this index among those that have the messages, then from the later
    /// ones.
    Behind(usize),
    /// The session has read all missed messages. It ignores duplicates until its node has received the origin's stream
    /// up to this position.
    Ahead(u64),
}

impl CatchUpStage {
    /// All values.
    pub const ALL: RangeInclusive<CatchUpStage> = CatchUpStage::Behind(0)..=CatchUpStage::Ahead(u64::MAX);
}

impl CatchingUpSessions {
    pub fn is_empty(&self) -> bool {
        self.by_client.is_empty()
    }

    pub fn get(&self, client: &str) -> Option<CatchUpStage> {
        self.by_client.get(client).copied()
    }

    pub fn insert(&mut self, client: &str, member: CatchUpStage) {
        self.remove(client);
        let client = Arc::<str>::from(client);
        self.by_member.insert((member, client.clone()));
        self.by_client.insert(client, member);
        debug_assert_eq!(self.by_client.len(), self.by_member.len(), "the two indexes differ");
    }

    pub fn remove(&mut self, client: &str) {
        if let Some((client, member)) = self.by_client.remove_entry(client) {
            self.by_member.remove(&(member, client));
        }
    }

    /// Returns the clients whose sessions' reading progress is in this range.
    pub fn within(&self, range: RangeInclusive<CatchUpStage>) -> impl Iterator<Item = Box<str>> {
        let from = self.by_member.range((*range.start(), Arc::default())..);
        from.take_while(move |(member, _)| range.contains(member)).map(|(_, client)| Box::from(&**client))
    }

    /// Removes and returns up to `max` clients whose reading progress is in `range`. Returns `None` if there are none.
    pub fn take(&mut self, range: RangeInclusive<CatchUpStage>, max: usize) -> Option<Vec<Box<str>>> {
        let clients: Vec<_> = self.within(range).take(max).collect();
        clients.iter().for_each(|client| self.remove(client));
        (!clients.is_empty()).then_some(clients)
    }
}
