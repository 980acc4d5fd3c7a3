//! This node's means to reach others: its secrets, its membership gossip, the members that it has met, and which of
//! them to dial.
//!
//! For example, node `b` starts with the seed `a`. It dials `a`, learns of `c` by gossip, and dials `c` too. It lets
//! clients in once it has their routes, so the first publish to `news` reaches all subscribers.
//!
//! The folder knows neither frames nor the replicated sets.

mod admission;
mod clock_check;
mod connect;
mod dial_targets;
mod first_join;
mod handshakes;
mod invited;
mod life;
mod link_demand;
mod locator;
mod missing;
mod probes;
mod refusal_log;
mod secrets;

use std::collections::BTreeSet;
use std::sync::atomic::AtomicU64;
use std::sync::{Arc, OnceLock, Weak};
use std::time::Instant;

use parking_lot::{Mutex, RwLock};
use rumormq_gossip::chitchat::{GossipCounters, Membership};
use rumormq_gossip::seal::ClusterKeys;
use rumormq_gossip::{MemberState, NodeName};
use rumormq_machine::clock;
use rumormq_storage::store::KnownPeer;
use tokio::sync::Notify;

use crate::addresses::MDNS_SEED;
use crate::context::NetworkContext;
use crate::dialer::NodeDialer;
use crate::link::LinkTls;
use crate::quic::QuicEndpoint;
use crate::sites::DEFAULT_SITE;
pub use clock_check::Downtime;
pub use connect::{Dial, DialPlan};
pub use dial_targets::MemberDialTarget;
use first_join::FirstJoin;
pub use handshakes::Handshakes;
pub use invited::InvitationHandler;
pub use life::NameTaken;
use life::TransportLifecycle;
use link_demand::DirectLinkDemand;
pub use locator::NodeAddressTracker;
pub use refusal_log::LinkConfigConflict;
use refusal_log::RefusalLog;
pub(crate) use refusal_log::{advice_for_failed_connect, advice_for_link_refusal};
use secrets::LinkSecrets;
pub use secrets::SecretsError;

/// How many handshakes of links may run at the same time.
const HANDSHAKES_MAX: usize = 256;

/// Finds and dials other nodes. It holds the membership gossip, the secrets for links, and the node's lifecycle state.
pub struct ClusterTransport {
    pub(crate) context: Arc<NetworkContext>,
    /// The addresses of all nodes.
    pub locator: NodeAddressTracker,
    life: TransportLifecycle,
    first_join: FirstJoin,
    membership: RwLock<Option<Membership>>,
    identity_changed: Notify,
    topology_due: Arc<Notify>,
    /// The keys and values that this node publishes to all sites. No other lock is taken while this is held.
    announced: Mutex<std::collections::BTreeMap<String, String>>,
    /// The UDP socket, from the start of the node on.
    quic: OnceLock<Arc<QuicEndpoint>>,
    dialer: NodeDialer,
    demand: DirectLinkDemand,
    secrets: RwLock<LinkSecrets>,
    handshakes: Handshakes,
    invitations: OnceLock<Weak<dyn InvitationHandler>>,
    /// The number of links opened so far, which gives each link its identifier.
    link_count: AtomicU64,
    refusal_log: RefusalLog,
}

impl ClusterTransport {
    /// Creates the transport of a node that has not started yet.
    pub fn new(
        context: Arc<NetworkContext>,
        keys: Option<ClusterKeys>,
        tls: Option<Arc<LinkTls>>,
    ) -> ClusterTransport {
        let config = &context.config;
        ClusterTransport {
            locator: NodeAddressTracker::new(context.clone()),
            life: TransportLifecycle::default(),
            first_join: FirstJoin::new(config.awaits_cluster),
            membership: RwLock::default(),
            announced: Mutex::default(),
            quic: OnceLock::new(),
            dialer: NodeDialer::new(&seeds(&context, &config.seeds, context.roster().addresses())),
            identity_changed: Notify::new(),
            topology_due: Arc::default(),
            demand: DirectLinkDemand::default(),
            secrets: RwLock::new(LinkSecrets::new(&config.cluster, keys, tls)),
            handshakes: Handshakes::new(HANDSHAKES_MAX.min(rumormq_machine::untrusted_sockets_per_port())),
            invitations: OnceLock::new(),
            link_count: AtomicU64::new(0),
            refusal_log: RefusalLog::default(),
            context,
        }
    }

    /// Returns the members that this node has met, for its next start.
    pub fn known_peers(&self) -> Vec<KnownPeer> {
        let mut known = self.context.roster().peers();
        for member in known.iter_mut().filter(|_| self.context.has_sites()) {
            member.site =
                Some(self.context.site_of(&member.name).to_string()).filter(|site| site != DEFAULT_SITE);
        }
        known
    }

    /// Waits until a member is new among the [known peers](ClusterTransport::known_peers), or has another address, or
    /// until [`ClusterTransport::note_identity_file_outdated`].
    pub async fn wait_identity_file_outdated(&self) {
        self.identity_changed.notified().await;
    }

    /// Notes that the file `identity` has to be written soon.
    pub fn note_identity_file_outdated(&self) {
        self.identity_changed.notify_one();
    }

    /// Returns the addresses to try when no live node is known: those that the operator has given, and those of the
    /// members of this site that this node has met.
    fn seeds(&self) -> Vec<String> {
        self.seeds_with_known_peers(&self.context.config.seeds)
    }

    /// Like [`ClusterTransport::seeds`], for membership gossip. With several sites, the configured seeds are left out,
    /// because they may be in another site.
    fn gossip_seeds(&self) -> Vec<String> {
        let mut seeds =
            if self.context.has_sites() { self.seeds_with_known_peers(&[]) } else { self.seeds() };
        seeds.retain(|seed| seed != MDNS_SEED);
        seeds
    }

    fn seeds_with_known_peers(&self, given: &[String]) -> Vec<String> {
        seeds(&self.context, given, self.context.roster().addresses())
    }

    /// Returns whether this node may have other nodes in its site.
    pub(crate) fn may_have_site_peers(&self) -> bool {
        !self.seeds().is_empty()
    }

    /// Remembers a member that another node has told of, unless this node has recently met that member itself.
    pub fn note_member(&self, member: &KnownPeer, now: Instant) {
        if !self.context.roster().recent(now).contains(&member.name) {
            self.context.peers.note_site_if_new(&member.name, self.context.site().other(member).as_ref());
            self.context.update_roster(|it| {
                it.handle_contact(&member.name, &member.address, now, member.last_seen_ms)
            });
            self.context.changes.note();
            self.identity_changed.notify_one();
        }
    }

    /// Updates the remembered addresses and last-seen times of the present members, and expires old entries.
    pub(crate) fn refresh_present_members(&self, now: Instant) {
        let present = self.context.members.present(|incarnation_id| self.context.has_way_to(incarnation_id));
        let mut present = Vec::from_iter(present.into_iter().map(|(it, advertised, is_diskless)| {
            let address = self.locator.to_saved_address(
                &it,
                advertised,
                self.hints_of(&it.name).worked.first().copied(),
            );
            let further = self.locator.book().candidates(&it.name, None);
            (it.name, address, further, is_diskless)
        }));
        // The next start waits for the members that are down, too, even if this one has never met them.
        let (me, roster) = (self.context.name_of_node(), self.context.roster());
        let is_down = |state| matches!(state, Some(MemberState::Dead | MemberState::Stopped));
        let unmet = roster.starts().filter(|(it, state)| is_down(*state) && roster.hints(&it.name).is_none());
        present.extend(unmet.filter_map(|(it, _)| {
            let known = self.context.members.published_by(it);
            (!known.addresses.cluster.is_empty())
                .then(|| (it.name.clone(), known.addresses.cluster, Vec::new(), known.is_diskless))
        }));
        drop(roster);
        let changed = self.context.update_roster(|roster| {
            let mut changed = roster.handle_expiry(now);
            for (name, address, further, is_diskless) in present {
                changed |= roster.handle_contact(&name, &address, now, clock::cluster_ms());
                roster.handle_announced(&name, further, is_diskless);
            }
            changed
        });
        let mut names =
            self.context.roster().addresses().map(|(name, _)| name.clone()).collect::<BTreeSet<_>>();
        if changed {
            self.context.changes.note();
            self.identity_changed.notify_one();
        }
        names.extend(
            self.context.members.addresses().into_iter().map(|(incarnation_id, ..)| incarnation_id.name),
        );
        self.context.peers.retain_sites(|name| name == me || names.contains(name));
        if (changed || self.context.has_sites())
            && let Some(membership) = &*self.membership.read()
        {
            membership.set_seeds(self.gossip_seeds());
        }
    }

    /// Wakes only the task that recomputes paths and dials nodes, after a change that concerns no other subsystem yet.
    pub(crate) fn wake_topology_task(&self) {
        self.topology_due.notify_one();
    }

    /// Returns the signal of [`ClusterTransport::wake_topology_task`].
    pub(crate) fn topology_due(&self) -> &Arc<Notify> {
        &self.topology_due
    }

    /// Keeps the UDP socket until the node ends, and returns it.
    pub(crate) fn set_quic(&self, quic: QuicEndpoint) -> Arc<QuicEndpoint> {
        self.quic.get_or_init(|| Arc::new(quic)).clone()
    }

    /// Calls `read` with the counters of the membership. Returns `None` if it does not run.
    pub fn with_gossip_counters<R>(&self, read: impl FnOnce(&GossipCounters) -> R) -> Option<R> {
        self.membership.read().as_ref().map(|membership| read(membership.counters()))
    }
}

/// Returns the given addresses, followed by those of the members of this site that the node has met.
fn seeds<'a>(
    context: &NetworkContext,
    given: &[String],
    met: impl Iterator<Item = (&'a NodeName, &'a str)>,
) -> Vec<String> {
    let met =
        met.filter(|(name, address)| !context.is_far(name) && !given.iter().any(|seed| seed == address));
    given.iter().cloned().chain(met.map(|(_, address)| address.to_owned())).collect()
}
