//! The permissions of a client according to the ACL.

use std::sync::Arc;

use rumormq_access::Identity;
use rumormq_access::acl::{Acl, AclRefusal};
use rumormq_access::actions::TopicActionSet;
use rumormq_access::edge::edge_name;
use rumormq_access::rules::ClientAccessRules;
use rumormq_mqtt::codec::packet::QoS;
use rumormq_mqtt::topic::{Topic, TopicFilter};

use super::ClientAccessControl;
use super::authorizer::AuthzDecision;
use crate::broker::client::{AttachedConnection, Client, ClientState};
use crate::broker::naming::{PerTopicCache, TopicCacheValue, is_own_bridge_state};
use crate::broker::record::SessionRecord;

/// Most rules that are checked to see whether a client may read everything that a subscription matches. If there are
/// more, each message of the subscription is checked instead.
const SUBSCRIPTION_ACL_CHECKS_MAX: usize = 1000;

/// The access rules for one connection's publishes, with cached results for its recent topics. A repeated topic costs
/// one string comparison. The cache is replaced when the rules change.
pub(super) struct AclCache {
    acl: Option<Arc<Acl>>,
    identity: Identity,
    /// The topic of the last publish, and the combinations of QoS and retain flag that the client may use for it.
    last: Option<(Box<str>, TopicActionSet)>,
    decisions: PerTopicCache<TopicActionSet, { 64 << 10 }>,
}

/// An operation that access rules allow or deny. Mountpoint and rewrite rules are already applied to its topic.
#[derive(Clone, Copy)]
pub(crate) enum AclOperation<'a> {
    /// To publish to the topic with this QoS and retain flag.
    Publish(Topic<'a>, TopicActionSet),
    /// To read everything that a subscription with this QoS matches.
    Subscribe(&'a TopicFilter, QoS),
    /// To get a message through the subscriptions of this session.
    Receive(Topic<'a>, &'a SessionRecord),
}

impl TopicCacheValue for TopicActionSet {}

impl AclCache {
    /// Returns the rules for a connection of this client, or `None` if everything is allowed.
    pub fn of(permissions: &ClientAccessControl, client: &Client) -> Option<Box<AclCache>> {
        // The publishes of an edge node are checked against its grant instead, by `EdgePublishChecker`.
        if edge_name(client.id()).is_some() {
            return None;
        }
        let identity = permissions.identity_for_rules(client);
        let acl = permissions.access_of(&identity).acl().cloned();
        ClientAccessRules::of(acl.as_deref(), &identity)?;
        Some(Box::new(AclCache { acl, identity, last: None, decisions: PerTopicCache::default() }))
    }

    /// Decides about a publish. If the cache does not allow it, the full check runs: that finds the reason for the
    /// denial, and lets a bridge publish to its own state topic.
    #[inline]
    pub fn decide(
        &mut self,
        permissions: &ClientAccessControl,
        id: &str,
        topic: Topic<'_>,
        publish: TopicActionSet,
    ) -> AuthzDecision {
        if self.may_publish(id, topic, publish) {
            return AuthzDecision::Allow;
        }
        let checked = permissions.check(&self.identity, id, AclOperation::Publish(topic, publish));
        checked.map_or_else(AuthzDecision::Deny, |()| AuthzDecision::Allow)
    }

    /// Returns whether the client may publish to the topic with the QoS and retain flag in `publish`.
    fn may_publish(&mut self, client_id: &str, topic: Topic<'_>, publish: TopicActionSet) -> bool {
        if let Some((last, allowed)) = &self.last
            && **last == *topic.as_str()
        {
            return allowed.overlaps(publish);
        }
        let allowed = self.decisions.look_up(topic, || {
            let rules = ClientAccessRules::of(self.acl.as_deref(), &self.identity);
            rules.map_or(TopicActionSet::PUBLISH, |rules| rules.publishes(client_id, topic))
        });
        self.last = Some((topic.as_str().into(), allowed));
        allowed.overlaps(publish)
    }

    /// Clears the remembered results.
    pub fn clear(&mut self) {
        self.last = None;
        self.decisions.clear();
    }
}

impl ClientAccessControl {
    /// Returns the client's identity, with the rules that apply to its connection by the current ACL file.
    pub(crate) fn identity_for_rules(&self, client: &Client) -> Identity {
        let mut state = client.lock();
        let ClientState { record, attachment, .. } = &mut *state;
        let access = self.access_of(&record.identity);
        let origin = || attachment.as_ref().map(AttachedConnection::origin);
        record.identity.resolve_conditional_rules(
            access.acl(),
            client.own_id(),
            |user| self.tables.roles_of(user),
            origin,
        );
        record.identity.clone()
    }

    /// Checks an operation against the ACL file and the rules in the client's JWT, or against the grant of an edge.
    pub(crate) fn check(
        &self,
        identity: &Identity,
        id: &str,
        operation: AclOperation<'_>,
    ) -> Result<(), AclRefusal> {
        if let Some(name) = edge_name(id) {
            // Allow everything for an edge without a grant in force. It cannot connect anyway, and a mistake in the
            // grants must not empty its session.
            let Some(rights) = self.tables.edge_rights(name) else { return Ok(()) };
            let is_granted = match operation {
                AclOperation::Receive(topic, _) => rights.topics.edge_may_read(topic),
                AclOperation::Subscribe(filter, _) => rights.topics.edge_may_read_filter(filter),
                AclOperation::Publish(..) => false,
            };
            return if is_granted { Ok(()) } else { Err(AclRefusal::NotGranted) };
        }
        let access = self.access_of(identity);
        let Some(rules) = ClientAccessRules::of(access.acl().map(Arc::as_ref), identity) else {
            return Ok(());
        };
        match operation {
            AclOperation::Publish(topic, _) if is_own_bridge_state(topic.as_str(), id) => Ok(()),
            AclOperation::Publish(topic, publish) => rules.check_publish(id, topic, publish),
            AclOperation::Subscribe(filter, qos) => {
                // Check all rules if an inconclusive result would refuse the subscription.
                let looks_max = if access.refuses_wide_subscriptions() {
                    usize::MAX
                } else {
                    SUBSCRIPTION_ACL_CHECKS_MAX
                };
                rules.check_subscribe(id, filter, qos as u8, looks_max)
            }
            AclOperation::Receive(topic, record) if rules.depend_on_subscription() => {
                let mut refusal = None;
                for (it, subscription) in
                    record.subscriptions.iter().filter(|(it, _)| it.filter.matches(topic))
                {
                    match rules.check_delivery(id, topic, &it.filter, subscription.qos as u8) {
                        Ok(()) => return Ok(()),
                        Err(reason) => refusal = Some(reason),
                    }
                }
                refusal.map_or_else(|| rules.check_read(id, topic), Err)
            }
            AclOperation::Receive(topic, _) => rules.check_read(id, topic),
        }
    }

    /// Checks that a message with this topic may be delivered to the client with this session.
    #[cold]
    pub(crate) fn check_read(
        &self,
        record: &SessionRecord,
        id: &str,
        topic: Topic<'_>,
    ) -> Result<(), AclRefusal> {
        let recorded = record.strip_replay_prefix(topic);
        let topic = recorded.as_deref().and_then(|it| Topic::new(it).ok()).unwrap_or(topic);
        self.check(&record.identity, id, AclOperation::Receive(topic, record))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn remembered_decisions_are_right() {
        let acl = Some(Arc::new(Acl::parse("pattern write a/%c/+\npattern deny a/c/7").expect("rules")));
        let identity = Identity::ANONYMOUS;
        let mut cache = AclCache { acl, identity, last: None, decisions: PerTopicCache::default() };
        for round in 0..2 {
            for number in 0..2000 {
                let (own, other) = (format!("a/c/{number}"), format!("a/d/{number}"));
                for _ in 0..2 {
                    let topic = Topic::new(&own).expect("a topic");
                    assert_eq!(
                        cache.may_publish("c", topic, TopicActionSet::PUBLISH),
                        number != 7,
                        "{round} {own}"
                    );
                }
                assert!(!cache.may_publish(
                    "c",
                    Topic::new(&other).expect("a topic"),
                    TopicActionSet::PUBLISH
                ));
            }
        }
    }
}
