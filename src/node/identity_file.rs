//! Keeps the data directory up to date. It is read and written before the node starts, and written again after changes.

use std::net::IpAddr;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use prometheus::{IntCounter, Registry};
use rumormq_custody::saver::DISK_HANGS_AFTER;
use rumormq_gossip::{Incarnation, NodeName};
use rumormq_machine::{clock, spawn, wakeups};
use rumormq_storage::store::{
    DataDir, FoundIdentity, LastIncarnationState, StoreError, StoredIdentity, StoredMembers,
};
use tokio::sync::oneshot;
use tokio::task::JoinHandle;

use super::blocking::blocking;
use super::saver::UnsyncedMark;
use crate::broker::Broker;
use crate::cluster::Cluster;
use crate::config::Config;

/// Time between two checks for changes. New members are written at once: after a crash, a node that knows none
/// serves its clients as if it were alone.
const IDENTITY_CHANGE_CHECK_EVERY: Duration = Duration::from_secs(1);

/// The time after which the file is written again, so that the next start knows when the node has last run.
const IDENTITY_FILE_REFRESH_MS: u64 = 300_000;
/// The first such time after a start. It then doubles, so a crash loop does not add minutes to the last run.
const FIRST_IDENTITY_REFRESH_MS: u64 = 10_000;
/// The time from when a write is due until it is done.
const IDENTITY_WRITE_MARGIN_MS: u64 = 2000;
/// The most earlier starts that the file lists.
const REMEMBERED_STARTS_MAX: usize = 32;
/// How far the clock may be behind the last start without a warning.
const CLOCK_ROLLBACK_TOLERANCE_MS: u64 = 60_000;

/// The data that a node starts with.
pub(super) struct StartIdentity {
    /// The node's name, a new incarnation, and the members that it knew.
    pub(super) identity: StoredIdentity,
    /// The data directory, if there is one.
    pub(super) dir: Option<Arc<DataDir>>,
}

impl StartIdentity {
    /// Opens the data directory, if one is configured, and records the new start in it. Unless `config` has a name, the
    /// one that the directory has takes the place of `node`.
    pub(super) async fn begin(config: &Config, node: &NodeName) -> Result<StartIdentity, StoreError> {
        let (path, is_default) = (config.data_dir.clone(), config.node.is_none());
        let meets_others = !config.join.is_empty() || !config.cluster.ip().is_loopback();
        let node = node.clone();
        match path {
            None => {
                Ok(StartIdentity { identity: StartIdentity::next_stored_identity(node, None), dir: None })
            }
            Some(path) => blocking(move || StartIdentity::from(path, node, is_default, meets_others)).await,
        }
    }

    fn from(
        path: PathBuf,
        node: NodeName,
        is_default: bool,
        meets_others: bool,
    ) -> Result<StartIdentity, StoreError> {
        let dir = DataDir::open(&path)?;
        let mut former = load(&dir)?;
        // A changed host name alone is no reason for another name, but loopback is the host of every machine.
        let is_on_loopback =
            |it: &StoredIdentity| it.node.host().parse::<IpAddr>().is_ok_and(|ip| ip.is_loopback());
        if let Some(former) = former
            .as_mut()
            .filter(|it| has_provisional_name(it) && (!is_default || meets_others && is_on_loopback(it)))
        {
            former.node = node.clone();
        }
        if let Some(former) = former.as_ref().filter(|former| former.node != node && !is_default) {
            let (owner, node) = (former.node.to_string(), node.to_string());
            return Err(StoreError::OtherNode { path, owner, node });
        }
        let node = former.as_ref().map_or(node, |former| former.node.clone());
        let identity = StartIdentity::next_stored_identity(node, former);
        dir.save_identity(&identity)?;
        Ok(StartIdentity { identity, dir: Some(Arc::new(dir)) })
    }

    fn next_stored_identity(node: NodeName, former: Option<StoredIdentity>) -> StoredIdentity {
        let founded_ms = former.as_ref().and_then(|former| former.founded_ms);
        let is_last = former.as_ref().is_some_and(|former| former.is_last);
        let mut last_run = former.as_ref().map(|it| it.last_run.clone()).unwrap_or_default();
        let has_cluster_state = former.as_ref().and_then(|former| former.has_cluster_state);
        let is_new = former.is_none();
        let (last, members) = former.map(|former| (former.incarnation.0, former.members)).unwrap_or_default();
        if last_run.time_ms == 0 {
            last_run.time_ms = members.peers.iter().map(|it| it.last_seen_ms).fold(last, u64::max);
        }
        last_run.starts_here.extend((last > 0).then_some(Incarnation(last)));
        last_run.starts_here.drain(..last_run.starts_here.len().saturating_sub(REMEMBERED_STARTS_MAX));
        // If the clock was set back, the incarnation must not be one that was used before.
        let now = clock::cluster_ms();
        // If the clock says nothing about the end of a run that has crashed, that run has lasted as long as it may have.
        let latest =
            last_run.time_ms + std::mem::take(&mut last_run.unwritten_ms) * u64::from(last_run.is_running);
        if !(last_run.time_ms.saturating_sub(CLOCK_ROLLBACK_TOLERANCE_MS)
            ..latest + 3 * IDENTITY_FILE_REFRESH_MS)
            .contains(&now)
        {
            last_run.time_ms = latest;
        }
        let incarnation = Incarnation(now.max(last.saturating_add(1)));
        last_run.unjudged_before = last_run.unjudged_before.or(is_new.then_some(incarnation));
        if let Some(behind) =
            last_run.time_ms.checked_sub(now).filter(|behind| *behind > CLOCK_ROLLBACK_TOLERANCE_MS)
        {
            tracing::warn!(
                behind_seconds = behind / 1000,
                "the clock is behind this node's last start, so the node does not go by it: check the clock (NTP); if it is right, start once with --trust-clock"
            );
        }
        StoredIdentity {
            node,
            incarnation,
            members,
            founded_ms,
            is_last,
            has_left: false,
            has_cluster_state,
            last_run,
        }
    }
}

/// Returns whether a node has only run alone, and under its default name. No other node knows that name, so it may change.
pub(super) fn has_provisional_name(identity: &StoredIdentity) -> bool {
    identity.has_run_only_alone() && identity.node.as_str().starts_with("rumormq@")
}

/// Reads the identity of an earlier start, and reports a damaged one.
pub(super) fn load(dir: &DataDir) -> Result<Option<StoredIdentity>, StoreError> {
    Ok(match dir.load_identity()? {
        FoundIdentity::Nothing => None,
        FoundIdentity::Identity(former) => Some(*former),
        FoundIdentity::Damaged { kept_as } => {
            tracing::error!(
                kept_as = %kept_as.display(),
                "the data directory's file identity was damaged and is set aside; the node starts without it, and needs \
                 --join to find its cluster"
            );
            None
        }
    })
}

/// The last data that a node writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum FinalIdentityWrite {
    /// Everything that it knows, because it may return.
    Everything,
    /// Only its incarnation, because it no longer belongs to a cluster.
    Incarnation,
}

/// The task that writes the data directory.
pub(super) struct IdentityWriter {
    /// Ends the task with the data to write last.
    stop: oneshot::Sender<FinalIdentityWrite>,
    task: JoinHandle<()>,
    lacks_stored_state: Arc<AtomicBool>,
}

impl IdentityWriter {
    /// Starts to follow the cluster. `written` is the current content of the directory.
    pub(super) fn start(
        dir: Arc<DataDir>,
        written: StoredIdentity,
        (mark, cluster): (Arc<UnsyncedMark>, Arc<Cluster>),
        errors: IntCounter,
        config: &Config,
    ) -> IdentityWriter {
        let (stop, stopping) = oneshot::channel();
        let lacks_stored_state = Arc::new(AtomicBool::new(cluster.transport.started_without_state()));
        let book = IdentityWriterState {
            lacks_stored_state: lacks_stored_state.clone(),
            dir,
            mark,
            cluster,
            written,
            failing: false,
            errors,
            is_founder: config.new_cluster,
            boot: rumormq_machine::boot_id(),
        };
        IdentityWriter { stop, task: spawn(book.write_until_stopped(stopping)), lacks_stored_state }
    }

    /// Returns a future that waits until the state that the node has now is stored, and then records that in the file. From then on, the
    /// node may start alone. Call this when the node has the state of its cluster.
    pub(super) fn record_cluster_state(
        &self,
        broker: Arc<Broker>,
        cluster: Arc<Cluster>,
    ) -> impl Future<Output = ()> + use<> {
        let lacks_stored_state = self.lacks_stored_state.clone();
        async move {
            while lacks_stored_state.load(Ordering::Acquire) {
                if broker.storage.stored(2 * DISK_HANGS_AFTER).await {
                    lacks_stored_state.store(false, Ordering::Release);
                    cluster.transport.note_identity_file_outdated();
                } else {
                    tokio::time::sleep(IDENTITY_CHANGE_CHECK_EVERY).await;
                }
            }
        }
    }

    /// Writes the data of a node that stops, and ends the task.
    pub(super) async fn stop(self) {
        let _ = self.stop.send(FinalIdentityWrite::Everything);
        let _ = self.task.await;
    }

    /// Writes the data of a node that has left its cluster, and ends the task.
    pub(super) async fn leave(self) {
        let _ = self.stop.send(FinalIdentityWrite::Incarnation);
        let _ = self.task.await;
    }
}

/// Creates the counter of failed writes, for all code that writes to the directory.
pub(super) fn register_write_error_counter(registry: &Registry) -> IntCounter {
    let errors = IntCounter::new(
        "rumormq_data_dir_errors_total",
        "Times that the data directory could not be written to.",
    )
    .expect("a valid name");
    registry.register(Box::new(errors.clone())).expect("metric names are distinct");
    errors
}

struct IdentityWriterState {
    dir: Arc<DataDir>,
    mark: Arc<UnsyncedMark>,
    cluster: Arc<Cluster>,
    written: StoredIdentity,
    failing: bool,
    /// The value of the mark: see [`LastIncarnationState::unsynced_on`].
    boot: Option<String>,
    /// Whether the node runs with `new_cluster`.
    is_founder: bool,
    /// Whether the node has started without its cluster's state, and has not stored that state yet.
    lacks_stored_state: Arc<AtomicBool>,
    errors: IntCounter,
}

impl IdentityWriterState {
    /// Runs the task. If its [`IdentityWriter`] is dropped, it ends without writing, like a crash.
    async fn write_until_stopped(mut self, mut stopping: oneshot::Receiver<FinalIdentityWrite>) {
        loop {
            let asked = tokio::select! {
                () = wakeups::sleep_to_aligned_tick(IDENTITY_CHANGE_CHECK_EVERY) => None,
                () = self.cluster.transport.wait_identity_file_outdated() => None,
                asked = &mut stopping => Some(asked),
            };
            match asked {
                Some(Ok(last)) => return self.write_last(last).await,
                Some(Err(_)) => return,
                None => {}
            }
            let present = self.current_identity();
            if present.incarnation != self.written.incarnation
                || has_identity_changed(&self.written, &present)
            {
                self.write(present).await;
            }
            if self.written.last_run.unsynced_on == self.boot {
                self.mark.note_written();
            }
        }
    }

    async fn write_last(&mut self, last: FinalIdentityWrite) {
        let mut present = self.current_identity();
        present.last_run.is_running = false;
        if last == FinalIdentityWrite::Incarnation {
            present.has_left = self.is_founder && !present.members.peers.is_empty();
            (present.members, present.founded_ms) = (StoredMembers::default(), None);
            (present.is_last, present.has_cluster_state) = (false, None);
        }
        self.write(present).await;
    }

    fn current_identity(&self) -> StoredIdentity {
        let (me, replicas) = (self.cluster.context.me(), &self.cluster.replicas);
        let has_replica = replicas.replica_holder_of(&me).is_some() && !replicas.is_keeper_in_other_site();
        let peers = self.cluster.transport.known_peers();
        let has_cluster_state = match self.lacks_stored_state.load(Ordering::Acquire) {
            true => Some(false),
            false => (!peers.is_empty() || self.written.has_cluster_state == Some(true)).then_some(true),
        };
        StoredIdentity {
            has_cluster_state,
            node: me.name,
            incarnation: me.incarnation,
            members: StoredMembers {
                peers,
                departed: self.cluster.sets.departed(),
                ..self.cluster.context.roster().to_stored()
            },
            founded_ms: self.cluster.age.founded(),
            is_last: self.cluster.transport.is_last(),
            last_run: LastIncarnationState {
                time_ms: clock::cluster_ms(),
                unwritten_ms: (clock::since(clock::process_base_instant()).as_millis() as u64)
                    .clamp(FIRST_IDENTITY_REFRESH_MS, IDENTITY_FILE_REFRESH_MS)
                    + IDENTITY_WRITE_MARGIN_MS,
                wall_offset_ms: clock::wall_offset_us() / 1_000_000 * 1000,
                start: Some(me.incarnation),
                starts_here: self.written.last_run.starts_here.clone(),
                unjudged_before: self
                    .written
                    .last_run
                    .unjudged_before
                    .filter(|_| !replicas.has_judged_own_starts()),
                is_running: true,
                unsynced_on: self.boot.clone().filter(|_| self.mark.is_wanted()),
                has_replica,
                disk_budget: self.cluster.context.blocks().budget().disk.map(|it| it as u64),
            },
            has_left: false,
        }
    }

    /// Writes the data. If that fails, the node goes on, and the write is tried again.
    async fn write(&mut self, present: StoredIdentity) {
        let (dir, identity) = (self.dir.clone(), present.clone());
        match blocking(move || dir.save_identity(&identity)).await {
            Ok(()) => {
                if std::mem::take(&mut self.failing) {
                    tracing::info!(path = %self.dir.path().display(), "the data directory is written to again");
                }
                self.written = present;
            }
            Err(error) => {
                self.errors.inc();
                if !std::mem::replace(&mut self.failing, true) {
                    tracing::error!(%error, "the data directory is not up to date; the node tries again and serves meanwhile: make room on the disk, and give the node the right to write there");
                }
            }
        }
    }
}

/// Returns whether a member came, restarted, left or moved, the cluster is another one, or a clock has moved. The time at which a member was
/// last seen does not matter.
fn has_identity_changed(written: &StoredIdentity, present: &StoredIdentity) -> bool {
    let members = |identity: &StoredIdentity| {
        let mut members = identity.members.clone();
        members.peers.iter_mut().for_each(|peer| (peer.last_seen_ms, peer.site) = (0, None));
        members
    };
    let without_times = |it: &StoredIdentity| LastIncarnationState {
        time_ms: 0,
        unwritten_ms: 0,
        wall_offset_ms: 0,
        ..it.last_run.clone()
    };
    members(written) != members(present)
        || written.founded_ms != present.founded_ms
        || written.has_cluster_state != present.has_cluster_state
        || without_times(written) != without_times(present)
        || written.last_run.time_ms.abs_diff(present.last_run.time_ms) + IDENTITY_WRITE_MARGIN_MS
            > written.last_run.unwritten_ms
        || written.last_run.wall_offset_ms.abs_diff(present.last_run.wall_offset_ms) > 1000
}
