//! One OR-set that a few processes share over UDP: a [`Node`] and a [`Membership`](crate::chitchat::Membership) on one socket.
//!
//! `driver` is the task that connects them, `links` decides what it sends, and `socket` carries both kinds of datagrams.

mod driver;
mod links;
mod socket;

use std::collections::BTreeSet;
use std::io;
use std::net::SocketAddr;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Instant, SystemTime, UNIX_EPOCH};

use tokio::net::UdpSocket;
use tokio::sync::{Notify, oneshot, watch};
use tokio::task::JoinHandle;

use crate::chitchat::StartError;
use crate::seal::ClusterKeys;
use crate::{Config, Incarnation, IncarnationId, Node, NodeName, SetId, SetSpec};

const SET: SetId = SetId(0);
/// The size at which changes are split, so that most datagrams fit into one packet.
const DELTA_BYTES: usize = 1000;

/// The configuration of one member of a [`SharedSet`].
#[non_exhaustive]
pub struct SharedSetConfig {
    /// The name of the set. Datagrams of other sets are refused.
    pub set: String,
    /// The name of this member, which no other member has.
    pub name: NodeName,
    /// The UDP address to listen on. Port 0 takes a free port.
    pub listen: SocketAddr,
    /// The address at which other members reach this one, if it is not `listen`.
    pub advertise: Option<SocketAddr>,
    /// Members to contact first, each as `HOST:PORT`. One is enough, and the first member needs none.
    pub seeds: Vec<String>,
    /// The keys that encrypt all datagrams, derived with the name of the set. Without keys, every machine that reaches the port
    /// can read and write the set.
    pub keys: Option<ClusterKeys>,
}

impl SharedSetConfig {
    /// Creates a configuration without seeds and keys.
    pub fn new(set: impl Into<String>, name: NodeName, listen: SocketAddr) -> SharedSetConfig {
        SharedSetConfig { set: set.into(), name, listen, advertise: None, seeds: Vec::new(), keys: None }
    }
}

/// The reason why a process cannot join a [`SharedSet`].
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum JoinError {
    /// The address cannot be used.
    #[error("cannot listen on {0}")]
    Listen(SocketAddr, #[source] io::Error),
    /// Other members cannot send to a wildcard address.
    #[error("other members cannot reach {0}: set `advertise`")]
    Unspecified(SocketAddr),
    /// The membership does not start.
    #[error(transparent)]
    Membership(#[from] StartError),
}

/// The error for an element that is longer than [`SharedSet::ELEMENT_LEN_MAX`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("an element has {0} bytes, and may have {max}", max = SharedSet::ELEMENT_LEN_MAX)]
pub struct ElementTooLong(usize);

/// This process's copy of a set of byte strings. Changes take effect here at once, and on other members when the network
/// allows.
///
/// An element is in the set while any member has inserted it and not removed it. A member's elements go when it
/// [leaves](SharedSet::leave), when it starts again, or after an hour without contact. If it returns, so do they.
/// Dropping the handle looks like a crash to the others.
pub struct SharedSet {
    shared: Arc<SharedNode>,
    address: SocketAddr,
    changes: watch::Receiver<()>,
    leave: oneshot::Sender<()>,
    driver: JoinHandle<()>,
}

/// The state that the handle and the driver have in common. The lock is never held across an await.
struct SharedNode {
    node: Mutex<Node>,
    /// Wakes the driver after a local change.
    changed: Notify,
}

impl SharedSet {
    /// The most bytes of an element.
    pub const ELEMENT_LEN_MAX: usize = 1000;
    /// The most members. Each sends to all others.
    pub const MEMBERS_MAX: usize = 64;

    /// Starts a member with no elements of its own. It returns at once, and meets the others in the background. Call it within a
    /// Tokio runtime with I/O and time.
    pub async fn join(config: SharedSetConfig) -> Result<SharedSet, JoinError> {
        let unusable = |error| JoinError::Listen(config.listen, error);
        let socket = UdpSocket::bind(config.listen).await.map_err(unusable)?;
        let address = config.advertise.unwrap_or(socket.local_addr().map_err(unusable)?);
        if address.ip().is_unspecified() {
            return Err(JoinError::Unspecified(address));
        }
        let me = IncarnationId { name: config.name.clone(), incarnation: incarnation_after(Incarnation(0)) };
        let limits = Config { max_members: SharedSet::MEMBERS_MAX, ..Config::default() };
        let mut node = Node::new(limits, me, &[SetSpec::plain("elements")], now());
        node.limit_delta_bytes(Some(DELTA_BYTES));
        let shared = Arc::new(SharedNode { node: Mutex::new(node), changed: Notify::new() });
        let ((notify, changes), (leave, leaves)) = (watch::channel(()), oneshot::channel());
        let driver = driver::SetDriver::start(config, address, socket, shared.clone(), notify).await?;
        Ok(SharedSet { shared, address, changes, leave, driver: tokio::spawn(driver.run(leaves)) })
    }

    /// Returns the address that other members can have as a seed.
    pub fn address(&self) -> SocketAddr {
        self.address
    }

    /// Adds an element.
    pub fn insert(&self, element: impl AsRef<[u8]>) -> Result<(), ElementTooLong> {
        let element = element.as_ref();
        if element.len() > SharedSet::ELEMENT_LEN_MAX {
            return Err(ElementTooLong(element.len()));
        }
        self.shared.node().insert(SET, element, &[], now());
        self.shared.changed.notify_one();
        Ok(())
    }

    /// Takes back this member's insert of an element. Returns `false` if there is none. The element stays in the set while
    /// another member has inserted it, too.
    pub fn remove(&self, element: impl AsRef<[u8]>) -> bool {
        let is_removed = self.shared.node().remove(SET, element.as_ref(), now()).is_some();
        self.shared.changed.notify_one();
        is_removed
    }

    /// Returns the elements of all members, as far as they have arrived.
    pub fn elements(&self) -> BTreeSet<Vec<u8>> {
        self.shared.node().elements(SET, false).map(|(_, element)| element.key().to_vec()).collect()
    }

    /// Waits until a change of another member has arrived since the last call.
    ///
    /// # Panics
    /// If the member's task has ended, as when its runtime shuts down.
    pub async fn changed(&mut self) {
        self.changes.changed().await.expect("the member's task runs as long as its handle");
    }

    /// Tells the other members to drop this member's elements, and ends.
    pub async fn leave(self) {
        // An error means that the task has ended with its runtime.
        let _ = self.leave.send(());
        let _ = self.driver.await;
    }
}

impl SharedNode {
    fn node(&self) -> MutexGuard<'_, Node> {
        self.node.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn now() -> Instant {
    tokio::time::Instant::now().into_std()
}

/// Returns an incarnation above `former`. The wall clock also puts it above those of earlier processes.
fn incarnation_after(former: Incarnation) -> Incarnation {
    let wall = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    Incarnation((wall.as_millis() as u64).max(former.0 + 1))
}
