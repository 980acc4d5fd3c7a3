use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::net::SocketAddr;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use tokio::sync::{mpsc, watch};
use tokio::time::{Instant, MissedTickBehavior};

use super::codec::Codec;
use super::config::MembershipConfig;
use super::counters::GossipCounters;
use super::generation::MAX_INCARNATION;
use super::heard::{Heard, Spell};
use super::observer::{Observation, Observer};
use super::seeds::{self, Seeds};
use super::session::{Died, PAUSE, SealedTransport, Session};
use crate::seal::ClusterKeys;

/// Most observations that wait for the application. Above it, changes stay in the observer and are merged with later
/// ones.
const OBSERVATIONS_WAITING: usize = 64;
/// Most keys that one node publishes.
const MAX_KEYS: usize = 64;
/// Longest key and value together, in bytes.
const MAX_ENTRY_LEN: usize = 1024;
/// Most members that are told the last keys when a node stops.
const TOLD_AT_STOP: usize = 16;
/// The ticks that these members have to request the news.
const TICKS_AT_STOP: u32 = 2;
/// With two, heartbeats pass each link of a chain in every round.
const NEIGHBOURS_A_ROUND: usize = 2;
/// Pauses before chitchat is restarted: the first one, which doubles each time, and the longest one.
const FIRST_PAUSE: Duration = Duration::from_millis(100);
const LONGEST_PAUSE: Duration = Duration::from_secs(5);
/// If chitchat ran for this long, the next pause is the first one again.
const STABLE_AFTER: Duration = Duration::from_secs(60);

/// A node's part in the membership. It runs until [`Membership::stop`], or until all clones are dropped; then it ends
/// like a crash. Cheap to clone.
#[derive(Clone)]
pub struct Membership {
    shared: Arc<Shared>,
    codec: Arc<Mutex<Codec>>,
    voice: Arc<watch::Sender<Voice>>,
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
    #[error("a key of the membership and its value have {0} bytes, at most {MAX_ENTRY_LEN} are carried")]
    TooLong(usize),
    /// 64 other keys are published already.
    #[error("more than {MAX_KEYS} keys of the membership")]
    TooMany,
}

/// Whether the node has been told to take part in the protocol.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Voice {
    Silent,
    /// It begins to speak when a datagram arrives.
    Listens,
    Speaks,
}

/// Data that the handle passes to the driver.
struct Shared {
    counters: Arc<GossipCounters>,
    heard: Arc<Heard>,
    seeds: watch::Sender<Vec<String>>,
    /// See [`Membership::set_neighbours`].
    neighbours: watch::Sender<Vec<SocketAddr>>,
    pending: Mutex<PendingKeys>,
}

#[derive(Default)]
struct PendingKeys {
    /// All keys, with the values that they have from the next tick on. They are kept, because chitchat may have to be
    /// restarted.
    keys: BTreeMap<String, String>,
    keys_changed: bool,
}

impl Membership {
    /// Joins the cluster. The channel delivers observations of the other members. Changes of a member within one tick
    /// are merged into one observation. A receiver that is slow gets fewer and later observations, and always the last
    /// one.
    pub async fn start(
        config: MembershipConfig,
    ) -> Result<(Membership, mpsc::Receiver<Observation>), StartError> {
        if config.me.incarnation.0 > MAX_INCARNATION {
            return Err(StartError::Incarnation(config.me.incarnation.0));
        }
        config.socket.ready().await.map_err(StartError::Socket)?;
        let mut boot = [0; 16];
        getrandom::fill(&mut boot).map_err(|_| StartError::Randomness)?;
        let counters = Arc::new(GossipCounters::default());
        let codec = Codec::new(&config.cluster, config.keys.as_ref(), boot, counters.clone());
        let transport = SealedTransport {
            socket: config.socket.clone(),
            codec: Arc::new(Mutex::new(codec)),
            counters: counters.clone(),
            heard: Arc::default(),
        };
        let heard = transport.heard.clone();
        let (seeds, given) = watch::channel(config.seeds.clone());
        let codec = transport.codec.clone();
        let shared = Arc::new(Shared {
            counters,
            heard,
            seeds,
            neighbours: Default::default(),
            pending: Mutex::default(),
        });
        let first = if config.silent { Voice::Silent } else { Voice::Speaks };
        let (voice, present_voice) = watch::channel(first);
        let (stop, stopping) = watch::channel(false);
        let (stopped_sender, stopped) = watch::channel(false);
        let (observations, observed) = mpsc::channel(OBSERVATIONS_WAITING);
        let (resolved_sender, resolved) = watch::channel(Vec::new());
        tokio::spawn(seeds::resolve(given, resolved_sender));
        let driver = Driver {
            observer: Observer::new(config.me.clone(), config.forget_after, Instant::now()),
            observed: Instant::now(),
            rounds: 0,
            seeds: Seeds::new(config.advertise, resolved),
            config,
            transport,
            shared: shared.clone(),
            voice: present_voice,
            stopping,
            observations,
        };
        tokio::spawn(driver.run(stopped_sender));
        let (voice, stop) = (Arc::new(voice), Arc::new(stop));
        Ok((Membership { shared, codec, voice, stop, stopped }, observed))
    }

    /// Begins to send and receive, if the configuration is [silent](MembershipConfig::silent).
    pub fn speak(&self) {
        self.voice.send_replace(Voice::Speaks);
    }

    /// Like [`speak`](Membership::speak), but only when a datagram has arrived. So a node that is alone has no periodic
    /// work.
    pub fn listen(&self) {
        self.voice.send_if_modified(|voice| {
            let is_silent = *voice == Voice::Silent;
            if is_silent {
                *voice = Voice::Listens;
            }
            is_silent
        });
    }

    /// Publishes the value of a key from the next tick on. Of several values within a tick, the last one counts.
    pub fn publish(&self, key: &str, value: String) -> Result<(), PublishError> {
        let len = key.len() + value.len();
        if len > MAX_ENTRY_LEN {
            return Err(PublishError::TooLong(len));
        }
        let mut pending = self.shared.pending();
        if pending.keys.len() >= MAX_KEYS && !pending.keys.contains_key(key) {
            return Err(PublishError::TooMany);
        }
        let previous = pending.keys.insert(key.to_owned(), value);
        pending.keys_changed |= previous.as_ref() != pending.keys.get(key);
        Ok(())
    }

    /// Names the members that this node reaches directly, if there are others that it does not reach. Gossip chooses its
    /// partners among all members, so most of its datagrams are then lost. Each round also goes to two of these, in turn.
    pub fn set_neighbours(&self, neighbours: Vec<SocketAddr>) {
        self.shared.neighbours.send_replace(neighbours);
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
        // The buffers are cleared before each use, so a panic leaves nothing half done.
        self.codec.lock().unwrap_or_else(PoisonError::into_inner).replace_keys(keys);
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

    /// Tells some members the last published keys, for two ticks, and ends. Other members learn of them from these.
    pub async fn stop(mut self) {
        self.stop.send_replace(true);
        // An error means that the driver has ended already.
        let _ = self.stopped.wait_for(|stopped| *stopped).await;
    }
}

impl Shared {
    fn pending(&self) -> MutexGuard<'_, PendingKeys> {
        self.pending.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn all_keys(&self) -> Vec<(String, String)> {
        let mut pending = self.pending();
        pending.keys_changed = false;
        pending.keys.clone().into_iter().collect()
    }

    fn changed_keys(&self) -> Vec<(String, String)> {
        // Each unchanged key would cost chitchat a comparison.
        if self.pending().keys_changed { self.all_keys() } else { Vec::new() }
    }
}

/// The task behind a [`Membership`]: starts chitchat, ticks it, and restarts it when it fails.
struct Driver {
    config: MembershipConfig,
    transport: SealedTransport,
    shared: Arc<Shared>,
    observer: Observer,
    /// The time at which chitchat's state was last read.
    observed: Instant,
    /// The number of rounds so far.
    rounds: usize,
    seeds: Seeds,
    voice: watch::Receiver<Voice>,
    stopping: watch::Receiver<bool>,
    observations: mpsc::Sender<Observation>,
}

impl Driver {
    async fn run(mut self, stopped: watch::Sender<bool>) {
        let socket = self.config.socket.clone();
        let mut datagram = [0; 1];
        let speaks = async {
            if *self.voice.wait_for(|voice| *voice != Voice::Silent).await? == Voice::Listens {
                tokio::select! {
                    asked = self.voice.wait_for(|voice| *voice == Voice::Speaks) => drop(asked?),
                    // The sender repeats what it has said.
                    _ = socket.recv_from(&mut datagram) => {}
                }
            }
            Ok::<(), watch::error::RecvError>(())
        };
        let may_speak = tokio::select! {
            speaks = speaks => speaks.is_ok(),
            _ = self.stopping.wait_for(|stopping| *stopping) => false,
        };
        if may_speak {
            self.observed = Instant::now();
            self.run_chitchat_until_stopped().await;
        }
        stopped.send_replace(true);
    }

    /// Runs chitchat, and restarts it whenever it fails, until the node stops.
    async fn run_chitchat_until_stopped(&mut self) {
        let mut pause = FIRST_PAUSE;
        for restart in 0.. {
            let start = Instant::now();
            if self.run_chitchat(restart).await.is_ok() {
                break;
            }
            self.shared.counters.restarted();
            tracing::error!(
                restart,
                "the membership protocol failed on a message from a peer and is started again: upgrade the oldest \
                 nodes, and please report this"
            );
            if start.elapsed() >= STABLE_AFTER {
                pause = FIRST_PAUSE;
            }
            tokio::select! {
                () = tokio::time::sleep(pause) => {}
                _ = self.stopping.wait_for(|stopping| *stopping) => break,
            }
            pause = (pause * 2).min(LONGEST_PAUSE);
            self.observer.handle_deafness(Instant::now());
        }
    }

    /// Runs chitchat once. Returns `Ok` only when the node stops.
    async fn run_chitchat(&mut self, restart: u32) -> Result<(), Died> {
        let session =
            Session::start(&self.config, restart, self.shared.all_keys(), self.transport.clone()).await?;
        let ended = session.ended();
        tokio::pin!(ended);
        let mut live_members = session.live_members().await;
        let mut stopping = self.stopping.clone();
        let mut ticks = tokio::time::interval(self.config.gossip_interval);
        ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        let result = loop {
            tokio::select! {
                _ = ticks.tick() => {
                    if self.tick(&session).await.is_err() {
                        break Err(Died);
                    }
                }
                // A death is reported when it is noticed, not a tick later.
                () = Session::changed(&mut live_members) => {
                    if self.observe(&session, &[]).await.is_err() {
                        break Err(Died);
                    }
                }
                () = &mut ended => break Err(Died),
                // This also ends when all handles were dropped.
                asked = async { stopping.wait_for(|stopping| *stopping).await.is_ok() } => break Ok(asked),
            }
        };
        let result = match result {
            Ok(true) => self.say_goodbye(&session).await,
            Ok(false) => Ok(()),
            Err(died) => Err(died),
        };
        session.end();
        result
    }

    async fn tick(&mut self, session: &Session) -> Result<(), Died> {
        let live = self.observe(session, &self.shared.changed_keys()).await?;
        if live.is_empty() {
            // After a restart of chitchat, these are the members that it knew.
            self.observer.live_addresses().for_each(|address| self.seeds.add(address));
        }
        self.seeds.poll_targets(&live).into_iter().for_each(|address| session.gossip(address));
        self.rounds += 1;
        let neighbours = self.shared.neighbours.borrow();
        let first = (NEIGHBOURS_A_ROUND * self.rounds).checked_rem(neighbours.len()).unwrap_or(0);
        let next = neighbours.iter().cycle().skip(first).take(NEIGHBOURS_A_ROUND.min(neighbours.len()));
        next.for_each(|address| session.gossip(*address));
        Ok(())
    }

    /// Publishes keys, reports changes, and returns the addresses of the live members.
    async fn observe(
        &mut self,
        session: &Session,
        keys: &[(String, String)],
    ) -> Result<BTreeSet<SocketAddr>, Died> {
        let now = Instant::now();
        if now.duration_since(std::mem::replace(&mut self.observed, now)) >= PAUSE {
            tracing::warn!(
                "this node was paused, so it does not take silent members for dead yet: check the machine's load, \
                 memory and pauses"
            );
            self.observer.handle_deafness(now);
        }
        let live = session.exchange(keys, &mut self.observer).await?;
        while let Ok(permit) = self.observations.try_reserve() {
            let Some(observation) = self.observer.poll_observation() else { break };
            permit.send(observation);
        }
        Ok(live)
    }

    async fn say_goodbye(&mut self, session: &Session) -> Result<(), Died> {
        let live = self.observe(session, &self.shared.changed_keys()).await?;
        live.into_iter().take(TOLD_AT_STOP).for_each(|address| session.gossip(address));
        tokio::time::sleep(self.config.gossip_interval * TICKS_AT_STOP).await;
        Ok(())
    }
}
