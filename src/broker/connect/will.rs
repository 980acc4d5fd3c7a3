//! Checks the will of a CONNECT.

use rumormq_access::Identity;
use rumormq_access::acl::AclRefusal;
use rumormq_access::actions::TopicActionSet;
use rumormq_access::edge::edge_name;
use rumormq_access::lane::EdgePriorityLane;
use rumormq_mqtt::codec::packet::{Connect, Properties, ProtocolVersion, QoS, ReasonCode, Will};
use rumormq_mqtt::topic::{Topic, discouraged_character};

use crate::broker::client::AttachedConnection;

use super::ClientConnector;
use crate::broker::auth::ConnectRefused;
use crate::broker::naming::edge_status_topic;
use crate::broker::record::PendingWill;

impl ClientConnector {
    /// Refuses a CONNECT whose will has an invalid topic, needs a disabled feature, or is not authorized.
    pub(super) fn check_will(
        &self,
        connect: &Connect<'_>,
        id: &str,
        identity: &Identity,
        attachment: &AttachedConnection,
    ) -> Result<(), ConnectRefused> {
        let Some(will) = &connect.will else { return Ok(()) };
        let peer = attachment.peer;
        if edge_name(id).is_some() {
            self.permissions.report_will_denied(
                id,
                identity,
                peer,
                will.topic.as_str(),
                AclRefusal::NotGranted,
            );
            return Err(ConnectRefused(ReasonCode::NotAuthorized));
        }
        self.context
            .limits_on(attachment.listener.as_deref())
            .capabilities
            .check_will(will)
            .map_err(ConnectRefused)?;
        let mut topics = [Some(will.topic), will.properties.response_topic].into_iter().flatten();
        // MQTT 3.1.1 has no return code for an invalid will topic. Such a client is accepted, and its will is refused
        // when it is due.
        if connect.version == ProtocolVersion::V500
            && topics.any(|topic| discouraged_character(topic.as_str()).is_some())
        {
            return Err(ConnectRefused(ReasonCode::TopicNameInvalid));
        }
        let publish = TopicActionSet::publish(will.qos as u8, will.retain);
        let check = |topic: Option<Topic<'_>>, _: Properties<'_>| {
            let topic = topic.unwrap_or(will.topic);
            self.subscriptions.check_will_topic(identity, id, topic, publish).map_err(|refusal| {
                self.permissions.report_will_denied(id, identity, peer, topic.as_str(), refusal);
                ConnectRefused(ReasonCode::NotAuthorized)
            })
        };
        self.topics
            .with_mounted(identity.mountpoint(), Some(will.topic), &will.properties, check)
            .unwrap_or(Err(ConnectRefused(ReasonCode::TopicNameInvalid)))
    }

    /// Returns the will of a CONNECT, with the mountpoint before its topic. For the ordinary session of an edge node,
    /// the hub sets the will itself: a retained `0` on the edge node's `state` topic.
    pub(super) fn will(&self, connect: &Connect<'_>, identity: &Identity) -> Option<Box<PendingWill>> {
        if let Some(topic) = edge_name(connect.client_id).map(|name| edge_status_topic(name, "state")) {
            (EdgePriorityLane::of_session(connect.client_id).0 == EdgePriorityLane::Ordinary).then_some(())?;
            let (topic, qos) = (Topic::new(&topic).ok()?, QoS::AtLeastOnce);
            let will = Will { topic, payload: b"0", qos, retain: true, properties: Properties::NONE };
            return Some(Box::new(PendingWill::of(&will)));
        }
        let will = connect.will.as_ref()?;
        let pending = |topic: Option<Topic<'_>>, properties: Properties<'_>| {
            let Will { payload, qos, retain, .. } = *will;
            Some(PendingWill::of(&Will { topic: topic?, payload, qos, retain, properties }))
        };
        let pending =
            self.topics.with_mounted(identity.mountpoint(), Some(will.topic), &will.properties, pending);
        pending.ok().flatten().map(Box::new)
    }
}

#[cfg(test)]
mod tests {
    use rumormq_access::acl::Acl;
    use rumormq_access::{AccessConfig, AccessControl};

    use super::*;
    use crate::broker::Broker;
    use crate::broker::settings::{Extras, Limits};

    #[test]
    fn a_will_is_checked_by_its_final_topic() {
        let rule = "action = 'publish'\nsource = 'old/#'\nregex = '^old/(.+)$'\ndestination = 'new/$1'\n";
        let rewrite = vec![toml::from_str(rule).expect("a rule")];
        let extras = Extras { rewrite, max_delayed_messages: 1, ..Extras::default() };
        let acl = Some(std::sync::Arc::new(
            Acl::parse("pattern write new/#\npattern deny new/shut").expect("rules"),
        ));
        let access = AccessControl::new(AccessConfig { acl, ..AccessConfig::default() });
        let broker = Broker::with_access(Limits::default(), extras, access);
        for (topic, expected) in [
            ("new/a", true),
            ("old/a", true),
            ("old/shut", false),
            ("$delayed/5/old/a", true),
            ("$delayed/5/new/shut", false),
            ("other", false),
        ] {
            let topic = Topic::new(topic).expect("a topic");
            assert_eq!(
                broker
                    .subscriptions
                    .check_will_topic(&Identity::ANONYMOUS, "c", topic, TopicActionSet::PUBLISH)
                    .is_ok(),
                expected,
                "{topic:?}"
            );
        }
    }
}
