use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::net::SocketAddr;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use tokio::sync::{Notify, mpsc, watch};

use super::codec::DatagramCodec;
use super::config::MembershipConfig;
use super::counters::GossipCounters;
use super::driver::{MembershipDriver, MembershipDriverInputs, now};
use super::fragment::MAX_MESSAGE_LEN;
use super::generation::MAX_INCARNATION;
use super::heard::{HeardAddresses, Spell};
use super::links::{ApplicationLinks, NoLinks};
use super::network::Datagrams;
use super::observer::Observation;
use super::seeds::{self, Seeds};
use crate::IncarnationId;
use crate::probe::{FailureDetector, MemberId, MemberLiveness, NetworkConditions};
use crate::seal::{ClusterKeys, Rejection};

/// Most observations that wait for the application. Above it, changes stay in the observer and are merged with later
/// ones.
const QUEUED_OBSERVATIONS_MAX: usize = 64;
/// Most keys that one node publishes.
pub(super) const PUBLISHED_MEMBER_KEYS_MAX: usize = 64;
/// Longest key and value together, in bytes.
pub(super) const MEMBER_KEY_VALUE_LEN_MAX: usize = 1024;
/// Most messages from links that wait for the driver. Further ones are lost, and the comparison of summaries makes up for them.
const QUEUED_LINK_MESSAGES_MAX: usize = 2048;

/// A node's part in the membership. It runs until [`Membership::stop`], or until all clones are dropped; then it ends
/// like a crash. Cheap to clone.
#[derive(Clone)]
pub struct Membership {
    shared: Arc<MembershipShared>,
    messages: mpsc::Sender<(IncarnationId, Vec<u8>)>,
    voice: Arc<watch::Sender<GossipParticipation>>,
    stop: Arc<watch::Sender<bool>>,
    stopped: watch::Receiver<bool>,
}

/// The reason why the membership cannot start.
#[derive(Debug, thiserror::Error)]
pub enum StartError {
    /// The socket is not usable.
    #[error("the gossip socket is not usable")]
    Socket(#[source] io::Error),
    /// The machine provides no random bytes.
    #[error("the machine yields no random bytes")]
    Randomness,
    /// The incarnation is higher than a generation can hold. A clock that is centuries ahead can cause this.
    #[error("incarnation {0} is above {MAX_INCARNATION}")]
    Incarnation(u64),
}

/// The reason why a key was not published: the caller published too much.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PublishError {
    /// Key and value together exceed 1 KiB.
    #[error(
        "a key of the membership and its value have {0} bytes, at most {MEMBER_KEY_VALUE_LEN_MAX} are carried"
    )]
    TooLong(usize),
    /// 64 other keys are published already.
    #[error("more than {PUBLISHED_MEMBER_KEYS_MAX} keys of the membership")]
    TooMany,
}

/// Whether the node has been told to take part in the protocol.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum GossipParticipation {
    Silent,
    /// It begins to speak when a datagram arrives.
    Listens,
    Speaks,
}

/// The state that the handle and the driver have in common. No lock is held across an await.
pub(super) struct MembershipShared {
    pub counters: Arc<GossipCounters>,
    pub heard: HeardAddresses,
    seeds: watch::Sender<Vec<String>>,
    /// All keys. They are kept, because chitchat may have to be restarted.
    keys: Mutex<BTreeMap<String, String>>,
    /// The starts that have recovered since the driver last looked.
    recovered: Mutex<BTreeSet<IncarnationId>>,
    codec: Mutex<DatagramCodec>,
    detector: Mutex<FailureDetector>,
    pub keys_changed: AtomicBool,
    pub ways_changed: AtomicBool,
    /// Wakes the driver.
    pub wake: Notify,
}

impl Membership {
    /// Joins the cluster. The channel delivers observations of the other members. A receiver that is slow gets fewer and later
    /// observations, and always the last one.
    pub async fn start(
        config: MembershipConfig,
    ) -> Result<(Membership, mpsc::Receiver<Observation>), StartError> {
        Membership::start_with_links(config, Arc::new(NoLinks)).await
    }

    /// Begins to send and receive, if the configuration is [silent](MembershipConfig::silent).
    pub fn speak(&self) {
        self.voice.send_replace(GossipParticipation::Speaks);
    }

    /// Like [`speak`](Membership::speak), but only when a datagram has arrived. So a node that is alone has no periodic
    /// work.
    pub fn listen(&self) {
        self.voice.send_if_modified(|voice| {
            let is_silent = *voice == GossipParticipation::Silent;
            if is_silent {
                *voice = GossipParticipation::Listens;
            }
            is_silent
        });
    }

    /// Publishes the value of a key at once. Of several values in quick succession, members may see only the last one.
    pub fn publish(&self, key: &str, value: String) -> Result<(), PublishError> {
        let len = key.len() + value.len();
        if len > MEMBER_KEY_VALUE_LEN_MAX {
            return Err(PublishError::TooLong(len));
        }
        let mut keys = self.shared.keys();
        if keys.len() >= PUBLISHED_MEMBER_KEYS_MAX && !keys.contains_key(key) {
            return Err(PublishError::TooMany);
        }
        if keys.get(key) != Some(&value) {
            keys.insert(key.to_owned(), value);
            self.shared.keys_changed.store(true, Ordering::Release);
            self.shared.wake.notify_one();
        }
        Ok(())
    }

    /// Replaces the addresses to contact besides the members, each as `HOST:PORT`; see [`MembershipConfig::seeds`].
    pub fn set_seeds(&self, seeds: Vec<String>) {
        self.shared.seeds.send_if_modified(|present| {
            let changed = *present != seeds;
            *present = seeds;
            changed
        });
    }

    /// Seals with the first of these keys from now on, and accepts these keys and no others. They must belong to the
    /// same cluster. A membership without keys gets keys only by a restart.
    pub fn replace_keys(&self, keys: &ClusterKeys) {
        self.shared.codec().replace_keys(keys);
    }

    /// Says that a start, which may be this node's, needs the keys of its node's earlier starts no longer. They leave the
    /// membership within seconds, and not only after `forget_after`.
    pub fn forget_starts_before(&self, start: &IncarnationId) {
        self.shared.recovered().insert(start.clone());
        self.shared.wake.notify_one();
    }

    /// Returns the counters.
    pub fn counters(&self) -> &GossipCounters {
        &self.shared.counters
    }

    /// Returns the last period in which messages came directly from this address. The node there can reach this one,
    /// and can perhaps be reached.
    pub fn heard(&self, from: SocketAddr) -> Option<Spell> {
        self.shared.heard.spell(from)
    }

    /// Tells the members the last published keys, for two gossip intervals, and ends.
    pub async fn stop(mut self) {
        self.stop.send_replace(true);
        // An error means that the driver has ended already.
        let _ = self.stopped.wait_for(|stopped| *stopped).await;
    }
}

/// For applications with [`ApplicationLinks`].
#[doc(hidden)]
impl Membership {
    /// Like [`Membership::start`], for an application that has its own connections between nodes.
    pub async fn start_with_links(
        config: MembershipConfig,
        links: Arc<dyn ApplicationLinks>,
    ) -> Result<(Membership, mpsc::Receiver<Observation>), StartError> {
        if config.me.incarnation.0 > MAX_INCARNATION {
            return Err(StartError::Incarnation(config.me.incarnation.0));
        }
        config.socket.ready().await.map_err(StartError::Socket)?;
        let mut boot = [0; 16];
        getrandom::fill(&mut boot).map_err(|_| StartError::Randomness)?;
        let counters = Arc::new(GossipCounters::default());
        let codec = DatagramCodec::new(&config.cluster, config.keys.as_ref(), boot, counters.clone());
        let horizon = config.gossip_interval.mul_f64(config.phi);
        let (seeds, given) = watch::channel(config.seeds.clone());
        let shared = Arc::new(MembershipShared {
            counters,
            heard: HeardAddresses::default(),
            seeds,
            keys: Mutex::default(),
            recovered: Mutex::default(),
            codec: Mutex::new(codec),
            detector: Mutex::new(FailureDetector::new(MemberId::of(&config.me), horizon, now())),
            keys_changed: AtomicBool::new(true),
            ways_changed: AtomicBool::new(true),
            wake: Notify::new(),
        });
        let first = if config.silent { GossipParticipation::Silent } else { GossipParticipation::Speaks };
        let (voice, present_voice) = watch::channel(first);
        let (stop, stopping) = watch::channel(false);
        let (stopped_sender, stopped) = watch::channel(false);
        let (observations, observed) = mpsc::channel(QUEUED_OBSERVATIONS_MAX);
        let (resolved_sender, resolved) = watch::channel(Vec::new());
        tokio::spawn(seeds::keep_resolving_seeds(given, resolved_sender));
        let (messages, received) = mpsc::channel(QUEUED_LINK_MESSAGES_MAX);
        let (socket, seeds) =
            (config.socket.clone(), Seeds::new(config.advertise, config.gossip_interval, resolved));
        let driver = MembershipDriver::new(config, shared.clone(), links, seeds, observations);
        tokio::spawn(async move {
            if wait_for_participation(&*socket, present_voice, stopping.clone()).await {
                driver.run(MembershipDriverInputs { messages: received, stopping }).await;
            }
            stopped_sender.send_replace(true);
        });
        let (voice, stop) = (Arc::new(voice), Arc::new(stop));
        Ok((Membership { shared, messages, voice, stop, stopped }, observed))
    }

    /// Handles a change of [`ApplicationLinks::ways`].
    pub fn handle_ways(&self) {
        self.shared.ways_changed.store(true, Ordering::Release);
        self.shared.wake.notify_one();
    }

    /// Handles a message that a member has given to [`ApplicationLinks::send`].
    pub fn handle_message(&self, from: &IncarnationId, message: &[u8]) {
        match message.len() > MAX_MESSAGE_LEN + 1 {
            true => self.shared.counters.rejected().count(Rejection::TooLarge),
            false => _ = self.messages.try_send((from.clone(), message.to_vec())),
        }
    }

    /// Handles a round trip on the link to a member.
    pub fn handle_member_round_trip(&self, member: &IncarnationId, took: Duration) {
        let (member, mut detector) = (MemberId::of(member), self.shared.detector());
        detector.handle_member_round_trip(member, took, now());
        if detector.conditions_towards(member).is_lan_doubtful {
            self.shared.wake.notify_one();
        }
    }

    /// Probes a member at once, because an answer on its link is late.
    pub fn doubt(&self, member: &IncarnationId) {
        self.shared.detector().handle_check_request(MemberId::of(member), now());
        self.shared.wake.notify_one();
    }

    /// Returns when a member was last known to be on a LAN with this node.
    pub fn lan_confirmed(&self, member: &IncarnationId) -> Option<Instant> {
        self.shared.detector().lan_confirmed(MemberId::of(member))
    }

    /// Returns the verdict of the probes, or `None` if the member gets none. Each change causes an observation.
    pub fn health(&self, member: &IncarnationId) -> Option<MemberLiveness> {
        self.shared.detector().health(MemberId::of(member))
    }

    /// Returns the time since which a member answers datagrams, unless the last ones were unanswered.
    pub fn answers_since(&self, member: &IncarnationId) -> Option<Instant> {
        self.shared.detector().answers_since(MemberId::of(member))
    }

    /// Returns the measured state of the network.
    pub fn conditions(&self) -> NetworkConditions {
        self.shared.detector().conditions()
    }

    /// Returns the state of the network on the way to a member. Beside a LAN, that may be a slow network.
    pub fn conditions_towards(&self, member: &IncarnationId) -> NetworkConditions {
        self.shared.detector().conditions_towards(MemberId::of(member))
    }
}

impl MembershipShared {
    pub fn keys(&self) -> MutexGuard<'_, BTreeMap<String, String>> {
        self.keys.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub fn recovered(&self) -> MutexGuard<'_, BTreeSet<IncarnationId>> {
        self.recovered.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub fn codec(&self) -> MutexGuard<'_, DatagramCodec> {
        // The buffers are cleared before each use, so a panic leaves nothing half done.
        self.codec.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub fn detector(&self) -> MutexGuard<'_, FailureDetector> {
        self.detector.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Waits until the node is to take part. Returns `false` if it stops before.
async fn wait_for_participation(
    socket: &dyn Datagrams,
    mut voice: watch::Receiver<GossipParticipation>,
    mut stopping: watch::Receiver<bool>,
) -> bool {
    let mut datagram = [0; 1];
    let speaks = async {
        if *voice.wait_for(|voice| *voice != GossipParticipation::Silent).await?
            == GossipParticipation::Listens
        {
            tokio::select! {
                asked = voice.wait_for(|voice| *voice == GossipParticipation::Speaks) => drop(asked?),
                // The sender repeats what it has said.
                _ = socket.recv_from(&mut datagram) => {}
            }
        }
        Ok::<(), watch::error::RecvError>(())
    };
    tokio::select! {
        speaks = speaks => speaks.is_ok(),
        _ = stopping.wait_for(|stopping| *stopping) => false,
    }
}
