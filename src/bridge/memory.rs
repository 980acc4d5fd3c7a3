//! The file `bridge-NAME.json` in the data directory. It has what a bridge knows of the other broker: the filters of
//! its session there, and the digests of retained messages. A bridge works without the file, but catches up less
//! exactly.

use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;
use std::time::{Duration, Instant};

use rumormq_access::lane::{EdgePriorityLane, PriorityLaneTopics};
use rumormq_machine::{BlockingTask, clock, spawn_blocking};
use rumormq_storage::store::DataDir;
use serde::{Deserialize, Serialize};

use super::config::BridgeConfig;
use super::exchange::BridgeStateAcrossReconnects;
use super::retained::RetainedDigestPair;
use super::topics::TopicMapping;

const BRIDGE_STATE_FILE_PREFIX: &str = "bridge-";
const BRIDGE_STATE_FILE_SUFFIX: &str = ".json";
/// The suffix in the name of the state file for a bridge's urgent topics. No bridge name contains a `+`.
const URGENT_STATE_FILE_SUFFIX: &str = "+urgent";
/// The shortest time between two writes, and the further time for each retained topic.
const BRIDGE_STATE_WRITE_INTERVAL: (Duration, Duration) =
    (Duration::from_secs(1), Duration::from_micros(100));

/// The content of a bridge's state file. Unknown fields, which a later release may add, are ignored.
#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
pub struct SavedBridgeState {
    /// The address of the other broker.
    pub address: String,
    /// The bridge's client identifier at the other broker.
    pub client_id: String,
    /// The filters to which the bridge's session at the other broker may be subscribed.
    pub filters: BTreeSet<String>,
    /// The topic mappings at the time of writing. `retained` is discarded if they have changed.
    topics: Vec<String>,
    /// The digests of the retained messages of both sides, by the topic at the other broker.
    pub retained: HashMap<String, RetainedDigestPair>,
}

/// The writer of a bridge's state file, `bridge-NAME.json`.
pub struct BridgeStateFile {
    dir: Arc<DataDir>,
    name: String,
    /// The content that was last written to the file, without `retained`.
    head: SavedBridgeState,
    next_write: Instant,
    writing: Option<BlockingTask<()>>,
}

impl BridgeStateFile {
    /// Reads the state file of a bridge. Returns its writer and its content. The digests of retained messages are left
    /// out if the bridged topics have changed.
    pub async fn open(
        dir: Arc<DataDir>,
        config: &BridgeConfig,
        mappings: &[TopicMapping],
        topics: &PriorityLaneTopics,
        client_id: &str,
    ) -> (BridgeStateFile, SavedBridgeState) {
        let describe = |topic: &TopicMapping| {
            let (into, out) = (if topic.into { "<" } else { "" }, if topic.out { ">" } else { "" });
            format!("{} {into}-{out} {}", topic.local.filter, topic.remote.filter)
        };
        let head = SavedBridgeState {
            address: config.address.clone(),
            client_id: client_id.to_owned(),
            topics: mappings
                .iter()
                .map(describe)
                .chain(topics.urgent.iter().map(|it| format!("urgent {it}")))
                .collect(),
            ..SavedBridgeState::default()
        };
        let lane = if topics.lane == EdgePriorityLane::Urgent { URGENT_STATE_FILE_SUFFIX } else { "" };
        let name = format!("{BRIDGE_STATE_FILE_PREFIX}{}{lane}{BRIDGE_STATE_FILE_SUFFIX}", config.name);
        let reading = spawn_blocking({
            let (dir, name) = (dir.clone(), name.clone());
            move || read(&dir, &name)
        });
        let mut saved = reading.await.unwrap_or_default();
        if saved.topics != head.topics {
            saved.retained.clear();
        }
        (BridgeStateFile { dir, name, head, next_write: clock::now(), writing: None }, saved)
    }

    /// Begins to write changes if it is time. Returns when to call it again.
    pub fn poll(&mut self, bridge_state: &mut BridgeStateAcrossReconnects, now: Instant) -> Option<Instant> {
        if now >= self.next_write && self.writing.as_ref().is_none_or(BlockingTask::is_finished) {
            self.write(bridge_state, now);
        }
        let has_changed = bridge_state.ledger.has_changed
            || bridge_state.subscriptions.known.len() != self.head.filters.len();
        has_changed.then(|| self.next_write.max(now + BRIDGE_STATE_WRITE_INTERVAL.0 / 10))
    }

    /// Writes changes, and waits until they are on disk.
    pub async fn flush(&mut self, bridge_state: &mut BridgeStateAcrossReconnects) {
        self.await_pending_write().await;
        self.write(bridge_state, clock::now());
        self.await_pending_write().await;
    }

    async fn await_pending_write(&mut self) {
        if let Some(writing) = &mut self.writing {
            let _ = writing.await;
            self.writing = None;
        }
    }

    fn write(&mut self, bridge_state: &mut BridgeStateAcrossReconnects, now: Instant) {
        let (entries, known) = (&bridge_state.ledger.entries, &bridge_state.subscriptions.known);
        self.next_write = now + BRIDGE_STATE_WRITE_INTERVAL.0;
        if !std::mem::take(&mut bridge_state.ledger.has_changed) && *known == self.head.filters {
            return;
        }
        self.next_write += BRIDGE_STATE_WRITE_INTERVAL.1 * u32::try_from(entries.len()).unwrap_or(u32::MAX);
        self.head.filters.clone_from(known);
        let saved = SavedBridgeState {
            address: self.head.address.clone(),
            client_id: self.head.client_id.clone(),
            filters: known.clone(),
            topics: self.head.topics.clone(),
            retained: entries.clone(),
        };
        let (dir, name) = (self.dir.clone(), self.name.clone());
        self.writing = Some(spawn_blocking(move || {
            // Serialising strings and numbers cannot fail.
            if let Err(error) = dir.replace(&name, &serde_json::to_vec(&saved).unwrap_or_default()) {
                tracing::warn!(%error, "the file of a bridge is not up to date: check the data directory");
            }
        }));
    }
}

/// Removes the state files of bridges that are not in `configured`, and warns of the sessions that these bridges leave
/// at other brokers. It blocks.
pub fn delete_removed_bridge_files(dir: &DataDir, configured: &[String]) {
    for file in dir.files().names().unwrap_or_default() {
        let bridge = file
            .strip_prefix(BRIDGE_STATE_FILE_PREFIX)
            .and_then(|rest| rest.strip_suffix(BRIDGE_STATE_FILE_SUFFIX));
        let bridge = bridge.map(|bridge| bridge.trim_end_matches(URGENT_STATE_FILE_SUFFIX));
        let Some(bridge) = bridge.filter(|bridge| !configured.iter().any(|name| name == bridge)) else {
            continue;
        };
        let SavedBridgeState { address, client_id, filters, .. } = read(dir, &file);
        if !filters.is_empty() {
            tracing::warn!(
                bridge,
                address,
                client = client_id,
                "the bridge is no longer configured, but the other broker may still queue messages for it: remove its \
                 session there"
            );
        }
        // If this fails, the next start tries again.
        let _ = dir.files().remove(&file);
    }
}

fn read(dir: &DataDir, name: &str) -> SavedBridgeState {
    let path = dir.path().join(name);
    match dir.files().read(name).and_then(|bytes| Ok(serde_json::from_slice(&bytes)?)) {
        Ok(saved) => saved,
        Err(error) => {
            if error.kind() != std::io::ErrorKind::NotFound {
                tracing::warn!(path = %path.display(), %error, "the bridge starts without its file: check the disk");
            }
            SavedBridgeState::default()
        }
    }
}
