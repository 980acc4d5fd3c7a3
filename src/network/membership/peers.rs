//! All other nodes that this one knows of, by name, and by the small integers that stand for their incarnations in the
//! trie.

use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::Instant;

use parking_lot::RwLock;
use rumormq_gossip::{IncarnationId, NodeName};
use rumormq_machine::activity::PeriodicWorkSignal;
use rumormq_router::{PeerIndex, PeerSet};
use rumormq_stream::{ForwardBudget, ForwardLimits};

use super::newcomers::NewMembersAndGroups;
use super::peer::{Destinations, Link, Peer};
use crate::config::NetworkConfig;
use crate::sites::{DEFAULT_SITE, SiteName, WaitFor};

/// The table of peers. Its locks are only held for look-ups.
#[derive(Debug)]
pub struct Peers {
    limits: ForwardLimits,
    budget: Arc<ForwardBudget>,
    names: RwLock<BTreeMap<NodeName, Arc<Peer>>>,
    indexes: RwLock<PeerIndexTable>,
    /// The site of each node whose site is known; `None` stands for this node's own. It is locked after `names`.
    sites: RwLock<BTreeMap<NodeName, Option<SiteName>>>,
    has_sites: AtomicBool,
    wait_for: WaitFor,
    activity: Arc<PeriodicWorkSignal>,
    /// The highest stream position of any removed peer. New streams are numbered from here on, because such a peer may
    /// return and remember its position.
    last_forward: AtomicU64,
    /// The members and groups that appeared while this node was down. It is locked after `names`.
    pub newcomers: NewMembersAndGroups,
}

#[derive(Debug, Default)]
struct PeerIndexTable {
    peers: Vec<Option<(IncarnationId, Arc<Peer>)>>,
    by_incarnation: HashMap<IncarnationId, PeerIndex>,
}

impl Peers {
    /// Creates an empty table, which knows the sites of the members from before the start.
    pub(crate) fn new(config: &NetworkConfig, activity: Arc<PeriodicWorkSignal>) -> Peers {
        let peers = Peers {
            limits: config.forward,
            activity,
            budget: Arc::new(ForwardBudget::new(config.forward_total_bytes, config.blocks.clone())),
            names: RwLock::default(),
            indexes: RwLock::default(),
            sites: RwLock::default(),
            has_sites: AtomicBool::new(&**config.site.name() != DEFAULT_SITE),
            wait_for: config.site.wait_for,
            last_forward: AtomicU64::new(0),
            newcomers: NewMembersAndGroups::new(
                config
                    .remembered
                    .peers
                    .iter()
                    .map(|it| &it.name)
                    .chain([&config.incarnation_id.name])
                    .cloned(),
            ),
        };
        config
            .remembered
            .peers
            .iter()
            .for_each(|known| peers.note_site(&known.name, config.site.other(known).as_ref()));
        peers.note_site(&config.incarnation_id.name, None);
        peers
    }

    /// Returns whether this node has a site, or knows of a node that has one.
    #[inline]
    pub fn has_sites(&self) -> bool {
        self.has_sites.load(Ordering::Relaxed)
    }

    /// Notes that some node has a site.
    pub fn note_cluster_has_sites(&self) {
        self.has_sites.store(true, Ordering::Relaxed);
    }

    /// Notes a node's site. `None` stands for this node's own site.
    pub(crate) fn note_site(&self, name: &NodeName, site: Option<&SiteName>) {
        if self.sites.read().get(name).is_none_or(|known| known.as_ref() != site) {
            self.has_sites.fetch_or(site.is_some(), Ordering::Relaxed);
            self.sites.write().insert(name.clone(), site.cloned());
            self.find(name).inspect(|peer| peer.set_far(site.is_some()));
        }
    }

    /// Notes a node's site, unless that is known. `None` stands for this node's own site.
    pub fn note_site_if_new(&self, name: &NodeName, site: Option<&SiteName>) {
        if !self.sites.read().contains_key(name) {
            self.note_site(name, site);
        }
    }

    /// Forgets the site of each node that is not in the table of peers, unless `stays` returns `true` for it.
    pub(crate) fn retain_sites(&self, stays: impl Fn(&NodeName) -> bool) {
        let names = self.names.read();
        self.sites.write().retain(|name, _| names.contains_key(name) || stays(name));
    }

    /// Returns the site of a node, or `None` if it is unknown or is this node's own.
    pub fn site_of(&self, name: &NodeName) -> Option<SiteName> {
        self.sites.read().get(name)?.clone()
    }

    /// Returns the nodes of other sites, each with its site.
    pub fn nodes_of_other_sites(&self) -> Vec<(NodeName, SiteName)> {
        self.sites.read().iter().filter_map(|(name, site)| Some((name.clone(), site.clone()?))).collect()
    }

    /// Returns the total size of all forward buffers.
    pub fn budget(&self) -> &ForwardBudget {
        &self.budget
    }

    /// Returns the peer with this name, if it is known.
    pub fn find(&self, name: &NodeName) -> Option<Arc<Peer>> {
        self.names.read().get(name).cloned()
    }

    /// Returns the peer with this name. It is created if it is new.
    pub fn find_or_insert(&self, name: &NodeName) -> Arc<Peer> {
        if let Some(peer) = self.find(name) {
            return peer;
        }
        let mut names = self.names.write();
        let new = || {
            let peer = Peer::new(
                name.clone(),
                self.limits,
                self.budget.clone(),
                self.wait_for,
                self.activity.clone(),
            );
            self.activity.note();
            self.sites.read().get(name).inspect(|site| peer.set_far(site.is_some()));
            peer.stream().renumber_after(self.last_forward.load(Ordering::Relaxed));
            let peer = Arc::new(peer);
            if peer.is_near() || !self.has_sites() {
                self.newcomers.handle_peer(&peer);
            }
            peer
        };
        names.entry(name.clone()).or_insert_with(new).clone()
    }

    /// Returns all peers, by name.
    pub fn all(&self) -> Vec<Arc<Peer>> {
        self.names.read().values().cloned().collect()
    }

    /// Returns the number of peers.
    pub fn count(&self) -> usize {
        self.names.read().len()
    }

    /// Removes a peer that has left for good.
    pub fn remove(&self, name: &NodeName) -> Option<Arc<Peer>> {
        let peer = self.names.write().remove(name)?;
        self.activity.note();
        self.last_forward.fetch_max(peer.last_forward_sequence(), Ordering::Relaxed);
        Some(peer)
    }

    /// Returns the index that stands for an incarnation in the routing trie, and assigns one if needed. Returns `None`
    /// if all [`PeerIndex::LIMIT`] indexes are in use.
    pub fn index_of(&self, incarnation_id: &IncarnationId) -> Option<PeerIndex> {
        if let Some(index) = self.indexes.read().by_incarnation.get(incarnation_id) {
            return Some(*index);
        }
        let peer = self.find_or_insert(&incarnation_id.name);
        let mut indexes = self.indexes.write();
        // Another task may have assigned an index since the read lock was released.
        if let Some(index) = indexes.by_incarnation.get(incarnation_id) {
            return Some(*index);
        }
        let free = indexes.peers.iter().position(Option::is_none).unwrap_or(indexes.peers.len());
        let index = PeerIndex::new(free)?;
        let entry = Some((incarnation_id.clone(), peer));
        match indexes.peers.get_mut(free) {
            Some(place) => *place = entry,
            None => indexes.peers.push(entry),
        }
        indexes.by_incarnation.insert(incarnation_id.clone(), index);
        Some(index)
    }

    /// Frees the trie index of an incarnation that has no routes any more. The index may be reused at once, because no
    /// current match contains it.
    pub fn release_index(&self, incarnation_id: &IncarnationId) {
        let mut indexes = self.indexes.write();
        if let Some(index) = indexes.by_incarnation.remove(incarnation_id)
            && let Some(place) = indexes.peers.get_mut(index.index())
        {
            *place = None;
        }
    }

    /// Returns whether any incarnation of the named node has an index in the routing trie.
    pub fn has_routes(&self, name: &NodeName) -> bool {
        self.indexes.read().by_incarnation.keys().any(|incarnation_id| incarnation_id.name == *name)
    }

    /// Returns the incarnation that an index of the routing trie stands for.
    pub fn incarnation_id(&self, index: PeerIndex) -> Option<IncarnationId> {
        self.indexes
            .read()
            .peers
            .get(index.index())?
            .as_ref()
            .map(|(incarnation_id, _)| incarnation_id.clone())
    }

    /// Returns the incarnation that an index of the routing trie stands for, with its peer.
    pub fn entry(&self, index: PeerIndex) -> Option<(IncarnationId, Arc<Peer>)> {
        self.indexes.read().peers.get(index.index())?.clone()
    }

    /// Returns whether the incarnation with this trie index can be reached now.
    #[inline]
    pub fn reaches(&self, index: PeerIndex) -> bool {
        let indexes = self.indexes.read();
        let entry = indexes.peers.get(index.index()).and_then(Option::as_ref);
        entry.is_some_and(|(incarnation_id, peer)| peer.is_reachable_as(incarnation_id))
    }

    /// Returns the peers whose routes a publish has matched. Each comes once, even if several of its incarnations
    /// match.
    #[inline]
    pub fn destinations(&self, matched: &PeerSet) -> Destinations {
        let indexes = self.indexes.read();
        let mut destinations = Destinations::new();
        for index in matched.iter() {
            let Some(Some((_, peer))) = indexes.peers.get(index.index()) else { continue };
            if !destinations.iter().any(|(other, _)| Arc::ptr_eq(other, peer)) {
                destinations.push((peer.clone(), None));
            }
        }
        destinations
    }

    /// Returns the link to the peer with this name, if one is up.
    pub(crate) fn link_to(&self, name: &NodeName) -> Option<Arc<Link>> {
        self.find(name)?.link()
    }

    /// Returns the incarnation of the named peer to which there is a path.
    pub fn destination(&self, name: &str) -> Option<IncarnationId> {
        self.find(&NodeName::parse(name).ok()?)?.destination()
    }

    /// Returns the incarnation of the named peer to which a link is up.
    pub fn linked(&self, name: &NodeName) -> Option<IncarnationId> {
        Some(self.link_to(name)?.incarnation_id.clone())
    }

    /// Like [`Peers::linked`], if frames wait on that link behind other data.
    pub fn end_of_full_link(&self, name: &NodeName, now: Instant) -> Option<IncarnationId> {
        Some(self.link_to(name).filter(|link| link.is_full(now))?.incarnation_id.clone())
    }

    /// Returns the links that are up.
    pub(crate) fn links(&self) -> impl Iterator<Item = Arc<Link>> {
        self.all().into_iter().filter_map(|peer| peer.link())
    }

    /// Returns whether a peer that can be reached has not acknowledged everything.
    pub fn has_backlog(&self) -> bool {
        self.all().iter().any(|peer| peer.is_reachable() && !peer.is_all_sent_and_acked())
    }
}
