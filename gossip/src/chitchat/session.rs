//! One run of chitchat, from its start until it fails or is ended. chitchat stores the members and their keys, and compares
//! them with another node's when it is told to. It has no socket and no rounds of its own.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use ::chitchat::transport::{Socket, Transport};
use ::chitchat::{
    Chitchat, ChitchatConfig, ChitchatHandle, ChitchatId, ChitchatMessage, DeletionStatus,
    FailureDetectorConfig, NodeState, VersionedValue, spawn_chitchat,
};
use async_trait::async_trait;
use tokio::sync::{mpsc, watch};

use super::membership::{MEMBER_KEY_VALUE_LEN_MAX, PUBLISHED_MEMBER_KEYS_MAX};
use super::message::MemberKeysPush;

/// The interval of chitchat's own rounds, and the time for which its own detector keeps a member.
const CHITCHAT_TIMER_DISABLED: Duration = Duration::from_secs(20 * 365 * 24 * 3600);
/// The most messages that wait for chitchat. Further ones are lost, as on any network.
const CHITCHAT_INBOX_MAX: usize = 256;

type Addressed = (SocketAddr, ChitchatMessage);

/// chitchat has failed: its task panicked, or a call into it did.
pub(super) struct ChitchatFailed;

pub(super) struct ChitchatSession {
    chitchat: ChitchatHandle,
    input: mpsc::Sender<Addressed>,
    output: mpsc::Receiver<Option<Addressed>>,
}

impl ChitchatSession {
    /// Starts chitchat with the members that the `former` run has known.
    pub async fn start(
        id: ChitchatId,
        cluster: &str,
        former: Option<ChitchatSession>,
    ) -> Result<ChitchatSession, ChitchatFailed> {
        let ((input, received), (sent, output)) =
            (mpsc::channel(CHITCHAT_INBOX_MAX), mpsc::channel(CHITCHAT_INBOX_MAX));
        let transport = SingleSocketTransport(Mutex::new(Some(ChitchatChannelSocket {
            received,
            sent,
            has_handled: false,
        })));
        let chitchat =
            spawn_chitchat(config(id, cluster), Vec::new(), &transport).await.map_err(|_| ChitchatFailed)?;
        let session = ChitchatSession { chitchat, input, output };
        if let Some(former) = former {
            let mut states = former.with(|it| it.node_states().clone()).await?;
            states.remove(former.id());
            session.with(|it| states.values().for_each(|state| restore(it, state))).await?;
        }
        Ok(session)
    }

    pub fn id(&self) -> &ChitchatId {
        self.chitchat.chitchat_id()
    }

    /// Reads or changes the state. If a peer has invented a version, chitchat's methods can panic.
    pub async fn with<R>(&self, access: impl FnOnce(&mut Chitchat) -> R) -> Result<R, ChitchatFailed> {
        let mut chitchat = self.chitchat.chitchat().lock_owned().await;
        catch_unwind(AssertUnwindSafe(|| access(&mut chitchat))).map_err(|_| ChitchatFailed)
    }

    /// Begins an exchange with the node at this address.
    pub fn gossip(&self, to: SocketAddr) {
        // This fails only if chitchat has ended, which `next_output` reports.
        let _ = self.chitchat.gossip(to);
    }

    pub fn handle_message(&self, from: SocketAddr, message: ChitchatMessage) {
        let _ = self.input.try_send((from, message));
    }

    /// Returns the next message to send, or `None` when chitchat has handled one.
    pub async fn next_output(&mut self) -> Result<Option<Addressed>, ChitchatFailed> {
        self.output.recv().await.ok_or(ChitchatFailed)
    }
}

impl Drop for ChitchatSession {
    fn drop(&mut self) {
        self.chitchat.abort();
    }
}

fn config(id: ChitchatId, cluster: &str) -> ChitchatConfig {
    ChitchatConfig {
        listen_addr: id.gossip_advertise_addr,
        chitchat_id: id,
        cluster_id: cluster.to_owned(),
        gossip_interval: CHITCHAT_TIMER_DISABLED,
        seed_nodes: Vec::new(),
        failure_detector_config: FailureDetectorConfig {
            sampling_window_size: 1,
            dead_node_grace_period: CHITCHAT_TIMER_DISABLED,
            ..FailureDetectorConfig::default()
        },
        marked_for_deletion_grace_period: CHITCHAT_TIMER_DISABLED,
        catchup_callback: None,
        extra_liveness_predicate: None,
    }
}

/// Returns this node's keys that have changed after a version.
pub(super) fn own_keys_changed_after(
    chitchat: &mut Chitchat,
    after: u64,
    wants_receipt: bool,
) -> MemberKeysPush {
    let ChitchatId { node_id, generation_id, gossip_advertise_addr } = chitchat.self_chitchat_id().clone();
    let changed = entries(chitchat.self_node_state()).filter(|(_, value)| value.version > after);
    MemberKeysPush {
        name: node_id.to_string(),
        generation: generation_id,
        address: gossip_advertise_addr,
        after,
        entries: changed.map(|(key, value)| (key, value.value, value.version)).collect(),
        wants_receipt,
    }
}

/// Merges the keys of another member, if they follow on the known ones. Returns the version that is known afterwards.
pub(super) fn merge_keys(chitchat: &mut Chitchat, push: MemberKeysPush) -> u64 {
    let id = push.id();
    let state = chitchat.node_state(&id);
    let (collected, known) = state.map_or((0, 0), NodeState::monotonic_property);
    let version = push.entries.iter().map(|(.., version)| *version).max().unwrap_or(0);
    if push.after > known || version <= known || id == *chitchat.self_chitchat_id() {
        return known;
    }
    let mut all: BTreeMap<_, _> = state.into_iter().flat_map(entries).collect();
    let valid = push
        .entries
        .into_iter()
        .filter(|(key, value, _)| key.len() + value.len() <= MEMBER_KEY_VALUE_LEN_MAX);
    // chitchat panics when it passes on two keys of one version.
    let new = valid.filter(|(.., version)| *version > known).map(|entry| (entry.2, entry));
    all.extend(
        BTreeMap::from_iter(new).into_values().map(|(key, value, version)| {
            (key, VersionedValue { value, version, status: DeletionStatus::Set })
        }),
    );
    chitchat.reset_node_state_if_update(
        &id,
        all.into_iter().take(PUBLISHED_MEMBER_KEYS_MAX),
        version,
        collected,
    );
    version
}

/// Removes members. chitchat has no call for that, so its state is built anew.
pub(super) fn remove_members(chitchat: &mut Chitchat, goes: impl Fn(&ChitchatId) -> bool) {
    let config = config(chitchat.self_chitchat_id().clone(), chitchat.cluster_id());
    let empty =
        Chitchat::with_chitchat_id_and_seeds(config, watch::channel(Default::default()).1, Vec::new());
    let mut former = std::mem::replace(chitchat, empty);
    chitchat.self_node_state().try_set_heartbeat(former.self_node_state().heartbeat());
    former
        .node_states()
        .values()
        .filter(|it| !goes(it.chitchat_id()))
        .for_each(|state| restore(chitchat, state));
}

fn restore(chitchat: &mut Chitchat, state: &NodeState) {
    let (collected, version) = state.monotonic_property();
    chitchat.reset_node_state_if_update(state.chitchat_id(), entries(state), version, collected);
}

fn entries(state: &NodeState) -> impl Iterator<Item = (String, VersionedValue)> {
    state.key_values_including_deleted().map(|(key, value)| (key.to_owned(), value.clone()))
}

/// chitchat's socket, which leads to the driver.
struct ChitchatChannelSocket {
    received: mpsc::Receiver<Addressed>,
    sent: mpsc::Sender<Option<Addressed>>,
    /// Whether chitchat has got a message, and the driver has not been told.
    has_handled: bool,
}

struct SingleSocketTransport(Mutex<Option<ChitchatChannelSocket>>);

#[async_trait]
impl Transport for SingleSocketTransport {
    async fn open(&self, _listen_addr: SocketAddr) -> anyhow::Result<Box<dyn Socket>> {
        let socket = self.0.lock().unwrap_or_else(PoisonError::into_inner).take();
        Ok(Box::new(socket.ok_or_else(|| anyhow::anyhow!("the socket is in use"))?))
    }
}

#[async_trait]
impl Socket for ChitchatChannelSocket {
    async fn send(&mut self, to: SocketAddr, message: ChitchatMessage) -> anyhow::Result<()> {
        // An error means that the session has ended, and this task with it.
        let _ = self.sent.send(Some((to, message))).await;
        Ok(())
    }

    async fn recv(&mut self) -> anyhow::Result<Addressed> {
        if self.has_handled {
            let _ = self.sent.send(None).await;
            self.has_handled = false;
        }
        let Some(message) = self.received.recv().await else { return std::future::pending().await };
        self.has_handled = true;
        Ok(message)
    }
}
