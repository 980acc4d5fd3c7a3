//! DeliveryTokens bind a message of a shared subscription to the session that was chosen for it. If the session is
//! lost, the message is not.

use std::fmt;
use std::sync::atomic::{AtomicU8, Ordering};
use std::sync::{Arc, OnceLock};

use rumormq_gossip::IncarnationId;
use serde::{Deserialize, Serialize};

use super::{JobFailure, JobLeaseId, MessageDiskCopySlot};
use crate::topic::SubscriptionFilter;

/// A node that keeps copies of messages which it has sent to members of groups on other nodes. It is told what happens
/// to them.
pub trait DeliveryTokenOrigin: Send + Sync {
    /// Handles what has become of a message, given the number of its copy. Called once for each copy, possibly under a
    /// client's lock.
    fn report(&self, copy: u64, outcome: SharedDeliveryOutcome);

    /// Returns the incarnation of the origin.
    fn incarnation_id(&self) -> &IncarnationId;
}

/// The outcome of a message for a shared subscription.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum SharedDeliveryOutcome {
    /// A member has the message, or it must not be delivered any more.
    Consumed,
    /// The member is gone. The origin chooses another one.
    Returned,
    /// The member's session has moved with the message to the node that reports this.
    Moved,
    /// Only for a lease: a worker was sent the job, and has not done it.
    Failed {
        /// The reason.
        failure: JobFailure,
        /// The hash of the worker's client identifier.
        worker: u32,
    },
    /// No outcome, but news for the queue of a lease, which is the last that the node has accepted.
    Room {
        /// The number of jobs that the node's workers take at a time.
        jobs: u32,
        /// The node accepts only leases of this round.
        round: u8,
    },
}

/// Belongs to a message of a shared subscription. It stays with the message in a session's queue and window. If the
/// last clone is dropped before the message was consumed, the origin treats it as returned. So no message is lost,
/// wherever it is dropped.
pub struct DeliveryToken {
    share: Arc<SubscriptionFilter>,
    copy: Option<OriginMessageRef>,
    job: OnceLock<Box<StoredGroupBacklogEntry>>,
}

/// The entry that a message has in its group's stored backlog while it is in a session that is not stored.
#[derive(Debug)]
pub struct StoredGroupBacklogEntry {
    /// Its place in the backlog.
    pub place: u64,
    /// The number of the entry, which is removed when the token is dropped.
    pub on_disk: MessageDiskCopySlot,
}

struct OriginMessageRef {
    origin: Arc<dyn DeliveryTokenOrigin>,
    number: u64,
    state: AtomicU8,
}

const DELIVERY_TOKEN_PENDING: u8 = 0;
const DELIVERY_TOKEN_CONSUMED: u8 = 1;
/// Another node has the message and reports on it.
const DELIVERY_TOKEN_MOVED: u8 = 2;
/// From here on, the state is the reason code with which a worker has refused the message.
const DELIVERY_TOKEN_REFUSED_MIN: u8 = 0x80;

/// A token in the form that is sent to another node with its message.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PortableDeliveryToken {
    /// The shared subscription.
    pub share: SubscriptionFilter,
    /// The origin and the number of its copy. `None` if the origin is the node that sends the token.
    pub copy: Option<(IncarnationId, u64)>,
}

impl DeliveryToken {
    /// Creates a token for a message that was published on this node. Only the session has the message.
    pub fn local(share: Arc<SubscriptionFilter>) -> DeliveryToken {
        DeliveryToken { share, copy: None, job: OnceLock::new() }
    }

    /// Creates a token for a message of which `origin` keeps a copy with this number.
    pub fn of_copy(
        share: Arc<SubscriptionFilter>,
        origin: Arc<dyn DeliveryTokenOrigin>,
        number: u64,
    ) -> DeliveryToken {
        let copy = Some(OriginMessageRef { origin, number, state: AtomicU8::new(DELIVERY_TOKEN_PENDING) });
        DeliveryToken { share, copy, job: OnceLock::new() }
    }

    /// Returns the stored entry of the token's message. `reserve` makes one if there is none.
    pub fn job(
        self: &mut Arc<Self>,
        reserve: impl FnOnce(&Arc<SubscriptionFilter>) -> StoredGroupBacklogEntry,
    ) -> &StoredGroupBacklogEntry {
        // The messages of this node share one token.
        if self.copy.is_none() && self.job.get().is_none() {
            *self = Arc::new(DeliveryToken::local(self.share.clone()));
        }
        self.job.get_or_init(|| Box::new(reserve(&self.share)))
    }

    /// Returns the shared subscription.
    pub fn share(&self) -> &Arc<SubscriptionFilter> {
        &self.share
    }

    /// Returns the other node that keeps a copy, if there is one.
    pub fn origin(&self) -> Option<&IncarnationId> {
        self.copy.as_ref().map(|copy| copy.origin.incarnation_id())
    }

    /// Returns the form that is sent to another node.
    pub fn portable(&self) -> PortableDeliveryToken {
        PortableDeliveryToken {
            share: (*self.share).clone(),
            copy: self.copy.as_ref().map(|copy| (copy.origin.incarnation_id().clone(), copy.number)),
        }
    }

    /// Notes that another node has the message and reports on it.
    pub fn release(&self) {
        if let Some(copy) = &self.copy {
            copy.state.store(DELIVERY_TOKEN_MOVED, Ordering::Release);
        }
    }

    /// Notes that no other member needs the message.
    pub fn consume(&self) {
        if let Some(copy) =
            self.copy.as_ref().filter(|it| it.state.load(Ordering::Acquire) < DELIVERY_TOKEN_REFUSED_MIN)
        {
            copy.state.store(DELIVERY_TOKEN_CONSUMED, Ordering::Release);
        }
    }

    /// Notes the error code of a PUBACK. Only a job of a queue is tried again [MQTT-4.8.2-6].
    pub fn refuse(&self, code: u8) {
        if let Some(copy) = self.copy.as_ref().filter(|_| self.is_lease()) {
            copy.state.store(code.max(DELIVERY_TOKEN_REFUSED_MIN), Ordering::Release);
        }
    }

    /// Returns whether the token stands for a [lease](JobLeaseId).
    pub fn is_lease(&self) -> bool {
        self.copy.as_ref().is_some_and(|copy| JobLeaseId::of_copy(copy.number).is_some())
    }
}

impl Drop for OriginMessageRef {
    fn drop(&mut self) {
        let outcome = match *self.state.get_mut() {
            DELIVERY_TOKEN_PENDING => SharedDeliveryOutcome::Returned,
            DELIVERY_TOKEN_MOVED => return,
            code @ DELIVERY_TOKEN_REFUSED_MIN.. => {
                SharedDeliveryOutcome::Failed { failure: JobFailure::Refused(code), worker: 0 }
            }
            _ => SharedDeliveryOutcome::Consumed,
        };
        self.origin.report(self.number, outcome);
    }
}

impl fmt::Debug for DeliveryToken {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let copy = self.copy.as_ref().map(|copy| copy.number);
        f.debug_struct("DeliveryToken").field("share", &self.share).field("copy", &copy).finish()
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use parking_lot::Mutex;
    use rumormq_gossip::{Incarnation, NodeName};

    use super::*;

    /// Another node, with the outcomes that it was told.
    pub struct OtherNode {
        incarnation_id: IncarnationId,
        pub heard: Mutex<Vec<(u64, SharedDeliveryOutcome)>>,
    }

    impl OtherNode {
        pub fn new() -> Arc<OtherNode> {
            let name = NodeName::parse("other@host").expect("a name");
            let incarnation_id = IncarnationId { name, incarnation: Incarnation(1) };
            Arc::new(OtherNode { incarnation_id, heard: Mutex::default() })
        }
    }

    impl DeliveryTokenOrigin for OtherNode {
        fn report(&self, copy: u64, outcome: SharedDeliveryOutcome) {
            self.heard.lock().push((copy, outcome));
        }

        fn incarnation_id(&self) -> &IncarnationId {
            &self.incarnation_id
        }
    }

    #[test]
    fn an_origin_gets_each_outcome_once() {
        let origin = OtherNode::new();
        let share = Arc::new(SubscriptionFilter::parse("$share/g/t").expect("a filter"));
        let token = |number| Arc::new(DeliveryToken::of_copy(share.clone(), origin.clone(), number));
        let (consumed, lost, moved) = (token(1), token(2), token(3));
        assert_eq!(moved.portable().copy, Some((origin.incarnation_id.clone(), 3)));
        moved.release();
        drop(moved);
        let clone = consumed.clone();
        consumed.consume();
        drop(consumed);
        assert!(origin.heard.lock().is_empty(), "a clone is left");
        drop(clone);
        drop(lost);
        DeliveryToken::local(share).consume();
        assert_eq!(
            *origin.heard.lock(),
            [(1, SharedDeliveryOutcome::Consumed), (2, SharedDeliveryOutcome::Returned)]
        );
    }
}
