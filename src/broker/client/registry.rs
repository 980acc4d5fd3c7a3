//! The table of clients by identifier.

use std::collections::HashSet;
use std::hash::{BuildHasher, RandomState};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

use parking_lot::Mutex;
use rumormq_access::client_id::split_mounted_client_id;

use super::Client;

/// The clients with a session on this node.
#[derive(Debug)]
pub struct ClientRegistry {
    /// The clients, sharded by the hash of their identifier. Each lock is held for one access, or while the few
    /// references of a shard are copied. No other lock is taken meanwhile.
    shards: [Mutex<ClientRegistryShard>; CLIENT_REGISTRY_SHARDS],
    hasher: RandomState,
    /// The number of clients in all shards. It changes under the lock of the changed shard.
    len: AtomicUsize,
    /// Whether there has been a client whose identifier contains a mountpoint.
    had_separate_ids: AtomicBool,
}

/// Enough shards that a task that visits all sessions never holds one lock for long.
const CLIENT_REGISTRY_SHARDS: usize = 64;

#[derive(Debug, Default)]
struct ClientRegistryShard {
    all: HashSet<ClientById>,
    /// The shard's clients, without the offline ones whose sessions are packed.
    awake: HashSet<ClientById>,
}

impl ClientRegistryShard {
    /// Inserts a client, and returns the one that had its identifier.
    fn replace(&mut self, client: &Arc<Client>) -> Option<ClientById> {
        self.set_unpacked(client, !client.is_packed_offline());
        self.all.replace(ClientById(client.clone()))
    }

    fn has(&self, client: &Arc<Client>) -> bool {
        self.all.get(client.id()).is_some_and(|ClientById(current)| Arc::ptr_eq(current, client))
    }

    fn set_unpacked(&mut self, client: &Arc<Client>, is_awake: bool) {
        if is_awake {
            self.awake.replace(ClientById(client.clone()));
        } else if self.awake.remove(client.id()) && self.awake.capacity() > 64 + 8 * self.awake.len() {
            self.awake.shrink_to_fit();
        }
    }
}

/// A client that is its own key, so that its identifier is stored only once.
#[derive(Debug)]
struct ClientById(Arc<Client>);

impl std::borrow::Borrow<str> for ClientById {
    fn borrow(&self) -> &str {
        self.0.id()
    }
}

impl PartialEq for ClientById {
    fn eq(&self, other: &Self) -> bool {
        self.0.id() == other.0.id()
    }
}

impl Eq for ClientById {}

impl std::hash::Hash for ClientById {
    fn hash<H: std::hash::Hasher>(&self, state: &mut H) {
        self.0.id().hash(state);
    }
}

/// The greatest allowed number of sessions is reached.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SessionLimitReached;

/// The client with this identifier cannot be replaced.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct IdInUse;

impl Default for ClientRegistry {
    fn default() -> ClientRegistry {
        let shards = std::array::from_fn(|_| Mutex::default());
        ClientRegistry {
            shards,
            hasher: RandomState::new(),
            len: AtomicUsize::new(0),
            had_separate_ids: AtomicBool::new(false),
        }
    }
}

impl ClientRegistry {
    /// Returns the client with this identifier. If there is none, `make` creates it.
    pub fn find_or_insert(
        &self,
        id: &str,
        maximum: usize,
        make: impl FnOnce() -> Client,
    ) -> Result<Arc<Client>, SessionLimitReached> {
        let mut clients = self.shard(id).lock();
        if let Some(ClientById(client)) = clients.all.get(id) {
            return Ok(client.clone());
        }
        // Count the client before inserting it, so that two concurrent inserts cannot exceed the maximum.
        if self.increment_client_count() >= maximum {
            self.len.fetch_sub(1, Ordering::Relaxed);
            return Err(SessionLimitReached);
        }
        self.note_if_mounted_id(id);
        let client = Arc::new(make());
        clients.replace(&client);
        Ok(client)
    }

    /// Returns the client with this identifier, if there is one.
    pub fn find(&self, id: &str) -> Option<Arc<Client>> {
        self.shard(id).lock().all.get(id).map(|ClientById(client)| client.clone())
    }

    /// Inserts a client, and returns the client with the same identifier that it replaces. Fails if `may_go` refuses to
    /// replace that client.
    pub fn replace_if(
        &self,
        client: Arc<Client>,
        may_go: impl FnOnce(&Client) -> bool,
    ) -> Result<Option<Arc<Client>>, IdInUse> {
        let mut clients = self.shard(client.id()).lock();
        if clients.all.get(client.id()).is_some_and(|ClientById(former)| !may_go(former)) {
            return Err(IdInUse);
        }
        self.note_if_mounted_id(client.id());
        let former = clients.replace(&client);
        if former.is_none() {
            self.increment_client_count();
        }
        Ok(former.map(|ClientById(former)| former))
    }

    /// Returns whether `id` can mean only one client, which [`ClientRegistry::find`] then finds. An identifier without a
    /// mountpoint is ambiguous once any client's identifier has had one.
    pub fn is_unambiguous(&self, id: &str) -> bool {
        split_mounted_client_id(id).is_some() || !self.had_separate_ids.load(Ordering::SeqCst)
    }

    fn note_if_mounted_id(&self, id: &str) {
        if split_mounted_client_id(id).is_some() {
            self.had_separate_ids.store(true, Ordering::SeqCst);
        }
    }

    /// Returns whether there is a client with this identifier.
    pub fn contains(&self, id: &str) -> bool {
        self.shard(id).lock().all.contains(id)
    }

    /// Removes exactly this client. A newer one with the same identifier stays.
    pub fn remove(&self, client: &Arc<Client>) {
        let mut clients = self.shard(client.id()).lock();
        if clients.has(client) {
            clients.all.remove(client.id());
            clients.set_unpacked(client, false);
            self.len.fetch_sub(1, Ordering::Relaxed);
        }
    }

    /// Counts a further client, and returns how many there were.
    fn increment_client_count(&self) -> usize {
        self.len.fetch_add(1, Ordering::Relaxed)
    }

    /// Returns the number of clients.
    pub fn len(&self) -> usize {
        self.len.load(Ordering::Relaxed)
    }

    /// Returns whether there is no client.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Returns all clients, in no order. Clients that are added or removed meanwhile may be missing. The references are
    /// copied in small parts.
    pub fn clients(&self) -> impl Iterator<Item = Arc<Client>> {
        self.shards.iter().flat_map(|shard| clone_clients(&shard.lock().all))
    }

    /// Like [`ClientRegistry::clients`], without the offline clients whose sessions are packed.
    pub fn awake(&self) -> impl Iterator<Item = Arc<Client>> {
        self.shards.iter().flat_map(|shard| clone_clients(&shard.lock().awake))
    }

    /// Updates the index of unpacked sessions after the client's session was packed or unpacked.
    pub fn update_unpacked_index(&self, client: &Arc<Client>) {
        let mut clients = self.shard(client.id()).lock();
        if clients.has(client) {
            clients.set_unpacked(client, !client.is_packed_offline());
        }
    }

    fn shard(&self, id: &str) -> &Mutex<ClientRegistryShard> {
        &self.shards[self.hasher.hash_one(id) as usize % CLIENT_REGISTRY_SHARDS]
    }
}

fn clone_clients<'a>(clients: impl IntoIterator<Item = &'a ClientById>) -> Vec<Arc<Client>> {
    clients.into_iter().map(|ClientById(client)| client.clone()).collect()
}
