//! Applies the access rules to wills.

use std::sync::Arc;

use rumormq_access::Identity;
use rumormq_access::acl::AclRefusal;
use rumormq_access::actions::TopicActionSet;
use rumormq_access::edge::edge_name;
use rumormq_access::rules::ClientAccessRules;
use rumormq_mqtt::topic::Topic;

use super::SubscriptionManager;
use crate::broker::auth::AclOperation;
use crate::broker::client::Client;
use crate::broker::naming::{ClientIdAndUsername, RewrittenTopic};

impl SubscriptionManager {
    /// Checks that a client may have a will with this topic, and with the QoS and retain flag in `publish`. Rewrite
    /// rules are applied first. The error is [`AclRefusal::NotAllowed`] if no valid topic results.
    pub(crate) fn check_will_topic(
        &self,
        identity: &Identity,
        client_id: &str,
        topic: Topic<'_>,
        publish: TopicActionSet,
    ) -> Result<(), AclRefusal> {
        let check =
            |topic| self.permissions.check(identity, client_id, AclOperation::Publish(topic, publish));
        let access = self.permissions.access_of(identity);
        if ClientAccessRules::of(access.acl().map(Arc::as_ref), identity).is_none() {
            return Ok(());
        }
        let (topic, renamed) = self
            .topics
            .rewrite_will_topic(topic, ClientIdAndUsername { client_id, user_name: identity.username() });
        match &renamed {
            RewrittenTopic::Same => check(topic),
            RewrittenTopic::To(text) => check(Topic::new(text).map_err(|_| AclRefusal::NotAllowed)?),
            RewrittenTopic::Unfit => Err(AclRefusal::NotAllowed),
        }
    }

    /// Drops the will of a connected client that may no longer publish it. A client whose user is locked out keeps its
    /// will, because its connection ends now.
    pub(super) fn drop_forbidden_will(&self, client: &Client) {
        let mut state = client.lock();
        if self.permissions.is_locked_out(&state.record.identity) {
            return;
        }
        let Some(will) = state
            .record
            .will
            .as_ref()
            .filter(|_| state.attachment.is_some() && edge_name(client.id()).is_none())
        else {
            return;
        };
        let (topic, publish) = (
            will.message.topic().to_owned(),
            TopicActionSet::publish(will.message.qos as u8, will.message.retain),
        );
        if let Ok(Err(refusal)) = Topic::new(&topic)
            .map(|it| self.check_will_topic(&state.record.identity, client.own_id(), it, publish))
        {
            state.record.will = None;
            state.note_record_unsaved();
            drop(state);
            self.permissions.report_denied(client, "will", &topic, refusal);
        }
    }
}
