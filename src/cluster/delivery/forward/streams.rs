//! Publishes on their way from and to other nodes.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Instant;

use parking_lot::{Mutex, MutexGuard};
use rumormq_custody::StreamRetentionPins;
use rumormq_gossip::NodeName;
use rumormq_machine::wakeups::{earliest, next_busy_tick, next_waiting_tick};
use rumormq_mqtt::message::ApplicationMessage;
use rumormq_network::{Destinations, Peer};
use rumormq_router::PeerSet;
use rumormq_stream::InboundStreams;
use rumormq_wire::forward::{ForwardTargetGroups, OwnedGroupDelivery, PublishNumberAndStamp};

use super::inherited::{ForwardStreamId, InheritedForwardStream};
use super::loss_alarms::LossWarningLimiter;
use super::publications::PublishNumbering;
use super::saved_forwards::ForwardPersistenceState;
use super::sieve::ForwardRouteFilters;
use crate::cluster::context::ClusterContext;

/// Publishes on their way from and to other nodes.
pub struct ForwardStreams {
    pub(super) context: Arc<ClusterContext>,
    pub(super) publications: PublishNumbering,
    pub(super) inbound: InboundStreams,
    pub(super) saved_forwards: ForwardPersistenceState,
    /// The streams that this node delivers in place of other origins. No other lock is taken while this one is held.
    pub(super) inherited: Mutex<BTreeMap<ForwardStreamId, InheritedForwardStream>>,
    /// The destinations that get no new forwards until they have those of this node's earlier incarnations. It stays locked
    /// while their streams are paused or resumed, so that no outdated decision comes last. Lock it before the streams.
    pub(super) paused: Mutex<BTreeSet<NodeName>>,
    floors: Arc<Mutex<StreamRetentionPins>>,
    pub(super) sieves: ForwardRouteFilters,
    /// The content of the last warnings about lost messages.
    pub(super) alarms: Mutex<LossWarningLimiter>,
}

impl ForwardStreams {
    pub(crate) fn new(context: Arc<ClusterContext>) -> ForwardStreams {
        let inbound = InboundStreams::default();
        inbound.hold(); // See `replicas::returning`.
        ForwardStreams {
            publications: PublishNumbering::new(&context.config.incarnation_id),
            inbound,
            inherited: Mutex::default(),
            paused: Mutex::default(),
            saved_forwards: ForwardPersistenceState::default(),
            floors: Arc::default(),
            sieves: ForwardRouteFilters::default(),
            alarms: Mutex::default(),
            context,
        }
    }

    /// Sends a QoS 0 message to these nodes.
    pub fn forward_at_most_once(
        &self,
        destinations: &Destinations,
        application: &ApplicationMessage<'_>,
        publication: PublishNumberAndStamp,
        now: Instant,
    ) {
        for (peer, shares) in destinations {
            peer.forward_at_most_once(publication, application, shares.as_deref(), now);
        }
    }

    /// Returns the peers to forward to, for a publish that matches no shared subscription.
    #[inline]
    pub fn destinations(&self, matched: &PeerSet) -> Destinations {
        self.context.peers.destinations(matched)
    }

    /// Returns the nodes of a match, each with the shared subscriptions for which it is to choose a member.
    pub fn destinations_of(
        &self,
        matched: &PeerSet,
        shares: Vec<(Arc<Peer>, OwnedGroupDelivery)>,
    ) -> Destinations {
        let mut destinations = self.destinations(matched);
        for (peer, share) in shares {
            let found = destinations.iter().position(|(other, _)| Arc::ptr_eq(other, &peer));
            let at = found.unwrap_or_else(|| {
                destinations.push((
                    peer,
                    Some(Box::new(ForwardTargetGroups { only: true, ..ForwardTargetGroups::default() })),
                ));
                destinations.len() - 1
            });
            destinations[at].1.get_or_insert_default().list.push(share);
        }
        destinations
    }

    /// Returns when the streams need their next round, unless there is activity before.
    pub(in crate::cluster) fn poll_timeout(&self, now: Instant) -> Option<Instant> {
        let peers = &self.context.peers;
        let waits = !self.sieves.is_empty() || peers.find(self.context.name_of_node()).is_some();
        earliest([
            peers.all().iter().filter_map(|peer| peer.poll_timeout(now)).min(),
            self.has_unsent_release_acks().then(|| next_busy_tick(now)),
            waits.then(|| next_waiting_tick(now)),
        ])
    }

    /// Makes origins keep the forwards that this node has not released yet, because it stores nothing any more.
    pub fn hold(&self) {
        self.inbound.hold();
    }

    /// Returns whether origins keep all forwards that this node has got since its start.
    pub fn are_held(&self) -> bool {
        self.inbound.are_held()
    }

    /// Locks the pins: the marks from which origins must keep their forwards to this node, for sessions that have yet
    /// to read them. Only the table of peers may be locked while the guard is held.
    pub fn lock_retention_pins(&self) -> MutexGuard<'_, StreamRetentionPins> {
        self.floors.lock()
    }

    /// Returns a shared handle to the marks from which origins must keep their forwards, for a task without access to
    /// the cluster.
    pub(crate) fn shared_retention_pins(&self) -> Arc<Mutex<StreamRetentionPins>> {
        self.floors.clone()
    }

    /// Returns the streams from other nodes.
    pub(crate) fn inbound(&self) -> &InboundStreams {
        &self.inbound
    }
}
