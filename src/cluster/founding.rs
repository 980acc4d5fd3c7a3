//! Tells the other nodes when this node's cluster was [founded](Founding), and announces the publishes that it has taken
//! outside an older one.

use parking_lot::Mutex;
use rumormq_gossip::ReplicaId;

use super::context::ClusterContext;
use super::transport::ClusterTransport;
use super::wire::FOUNDED;
use crate::backlog::{Exit, LossReason, Publishes, Receiver};
use crate::custody::{Founding, MemberAge};

/// The age of this node's cluster.
#[derive(Debug)]
pub struct ClusterAge {
    founding: Mutex<Founding>,
}

impl ClusterAge {
    pub(super) fn new(stored: Option<u64>) -> ClusterAge {
        ClusterAge { founding: Mutex::new(Founding::new(stored)) }
    }

    /// Returns when the cluster was founded, in milliseconds since 1970, unless the node is still joining.
    pub fn founded(&self) -> Option<u64> {
        self.founding.lock().founded()
    }

    /// Returns whether the node is joining, and the age of a member that it reaches has still to arrive.
    pub(super) fn awaits_announcement(&self, context: &ClusterContext) -> bool {
        self.founded().is_none()
            && context.reachable().iter().any(|it| age_of(context, it) == MemberAge::Unheard)
    }

    /// See [`Founding::has_to_ask`].
    pub(super) fn has_to_ask(&self) -> bool {
        self.founding.lock().has_to_ask()
    }

    /// See [`Founding::handle_answered`].
    pub(super) fn handle_answered(&self) {
        self.founding.lock().handle_answered();
    }

    /// Compares the time with those of the members. Called periodically. `was_emptied` is set once the node serves. If it is true,
    /// the publishes of earlier starts count as one.
    pub(super) fn review(
        &self,
        was_emptied: Option<bool>,
        context: &ClusterContext,
        transport: &ClusterTransport,
    ) {
        let members = context.reachable();
        let ages: Vec<_> = members.iter().map(|member| age_of(context, member)).collect();
        let start = was_emptied.map(|_| context.config.replica.incarnation.0);
        let mut founding = self.founding.lock();
        let before = founding.founded();
        let publishes = context.host.received_publishes() + u64::from(was_emptied == Some(true));
        let missed = founding.handle_members(&ages, start, publishes);
        let founded = founding.founded();
        drop(founding);
        if let Some((count, member)) = missed {
            let receiver = Receiver::Node(members[member].name.as_str());
            context
                .blocks()
                .note_exit(Exit::PossibleLoss(LossReason::Unjoined), receiver, || Publishes::unnamed(count));
        }
        if let Some(founded) = founded.filter(|_| founded != before || !transport.has_announced(FOUNDED)) {
            transport.announce(FOUNDED, founded.to_string());
            transport.note_identity_changed();
        }
    }
}

fn age_of(context: &ClusterContext, member: &ReplicaId) -> MemberAge {
    match context.members.founded(member) {
        None => MemberAge::Unheard,
        Some(None) => MemberAge::Joining(member.incarnation.0),
        Some(Some(founded)) => MemberAge::Founded(founded),
    }
}
