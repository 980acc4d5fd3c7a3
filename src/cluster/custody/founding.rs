//! Tells the other nodes when this node's cluster was [founded](ClusterFoundingTime). If the node finds that it has served clients
//! apart from an older cluster, it reports the publishes of that time as a possible loss.

use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_custody::{ClusterFoundingTime, MemberClusterAge, UnjoinedPublishes};
use rumormq_gossip::{IncarnationId, NodeName};
use rumormq_machine::clock;
use rumormq_network::ClusterTransport;
use rumormq_storage::backlog::{BacklogReceiver, BacklogRemovalReason, CountedPublishIds, LossReason};
use rumormq_wire::CLUSTER_FOUNDED_AT_KEY;

use crate::cluster::context::ClusterContext;

/// How long `status` tells of a merge of two clusters.
const MERGE_SHOWN_FOR: Duration = Duration::from_secs(3600);

/// The age of this node's cluster.
#[derive(Debug)]
pub struct ClusterAge {
    founding: Mutex<ClusterFoundingTime>,
    /// A member of the older cluster with which this one has last merged, and when.
    merged: Mutex<Option<(NodeName, Instant)>>,
}

impl ClusterAge {
    pub(in crate::cluster) fn new(stored: Option<u64>) -> ClusterAge {
        ClusterAge { founding: Mutex::new(ClusterFoundingTime::new(stored)), merged: Mutex::default() }
    }

    /// Returns a member of an older cluster with which this one has merged lately.
    pub fn merged_with(&self, now: Instant) -> Option<NodeName> {
        self.merged.lock().clone().filter(|(_, at)| now < *at + MERGE_SHOWN_FOR).map(|(name, _)| name)
    }

    /// Returns when the cluster was founded, in milliseconds since 1970, unless the node is still joining.
    pub fn founded(&self) -> Option<u64> {
        self.founding.lock().founded()
    }

    /// Returns whether this node is still joining, and lacks the founding time of a reachable member.
    pub(in crate::cluster) fn awaits_peer_founding_time(&self, context: &ClusterContext) -> bool {
        self.founded().is_none()
            && context.reachable().iter().any(|it| age_of(context, it) == MemberClusterAge::Unheard)
    }

    /// Returns whether this node has met an older cluster, and has still to ask its members what they hold.
    pub(in crate::cluster) fn has_to_ask(&self) -> bool {
        self.founding.lock().has_to_ask()
    }

    /// Notes that all reachable members have answered since this node met an older cluster.
    pub(in crate::cluster) fn handle_answered(&self) {
        self.founding.lock().handle_answered();
    }

    /// Compares this node's founding time with those of the reachable members, and reports a possible loss if it has
    /// accepted publishes apart from an older cluster. Called periodically. `was_emptied` is `None` until the node
    /// serves clients. If it is `Some(true)`, earlier incarnations may have accepted publishes, too.
    pub(in crate::cluster) fn review(
        &self,
        was_emptied: Option<bool>,
        context: &ClusterContext,
        transport: &ClusterTransport,
    ) {
        let members = context.reachable();
        let ages: Vec<_> = members.iter().map(|member| age_of(context, member)).collect();
        let start = was_emptied.map(|_| context.config.incarnation_id.incarnation.0);
        let mut founding = self.founding.lock();
        let before = founding.founded();
        let is_first = !founding.has_met_older();
        let missed = founding.handle_members(&ages, start, context.host.received_publishes());
        let founded = founding.founded();
        drop(founding);
        if let Some(UnjoinedPublishes { count, has_earlier, member }) = missed {
            if has_earlier || is_first && was_emptied == Some(true) {
                context.report_unknown_loss(&context.me(), LossReason::Unjoined, before.unwrap_or(0), None);
            }
            // A node that was told to join has only been late. One that was not has had a cluster of its own.
            let had_members = ages.iter().any(|age| Some(*age) == before.map(MemberClusterAge::Founded));
            if is_first && had_members && context.config.seeds.is_empty() {
                let with = members[member].name.clone();
                tracing::warn!(member = %with, "this cluster has merged with an older one of the same name and cookie: if that was not intended, give each its own cookie and cluster_name");
                *self.merged.lock() = Some((with, clock::now()));
            }
            let receiver = BacklogReceiver::Node(members[member].name.as_str());
            context.blocks().note_messages_removed(
                BacklogRemovalReason::PossibleLoss(LossReason::Unjoined),
                receiver,
                || CountedPublishIds::unnamed(count),
            );
        }
        if let Some(founded) =
            founded.filter(|_| founded != before || !transport.has_announced(CLUSTER_FOUNDED_AT_KEY))
        {
            transport.announce(CLUSTER_FOUNDED_AT_KEY, founded.to_string());
            transport.note_identity_file_outdated();
        }
    }
}

fn age_of(context: &ClusterContext, member: &IncarnationId) -> MemberClusterAge {
    match context.members.founded(member) {
        None => MemberClusterAge::Unheard,
        Some(None) => MemberClusterAge::Joining(member.incarnation.0),
        Some(Some(founded)) => MemberClusterAge::Founded(founded),
    }
}
