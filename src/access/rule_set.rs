//! References to rules with common conditions.

use rumormq_mqtt::topic_tree::NodeId;

use super::actions::TopicActionSet;

/// The roots in the index of the rules for a client or a group of clients; `None` if there are no such rules.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct AclIndexRoots {
    pub allows: Option<NodeId>,
    pub denies: Option<NodeId>,
}

/// Rules that apply to the same clients under the same conditions.
#[derive(Clone, Copy, Debug)]
pub struct AccessRuleSet {
    /// The actions that the rules are about.
    pub(super) actions: TopicActionSet,
    /// Whether a client that does what the rules deny is disconnected.
    pub(super) disconnects: bool,
    pub(super) roots: AclIndexRoots,
}

impl AccessRuleSet {
    /// Returns whether the rules depend on the QoS or the retain flag of publishes.
    pub fn depends_on_publish(&self) -> bool {
        self.actions.depends_on_publish()
    }

    /// Returns whether the rules depend on the QoS of subscriptions.
    pub fn depends_on_subscription(&self) -> bool {
        self.actions.depends_on_subscription()
    }
}
