//! The rules that apply to a client: those of the ACL file, and those in its token.

use rumormq_mqtt::topic::{Topic, TopicFilter};

use super::Identity;
use super::acl::{Acl, AclRefusal};
use super::actions::TopicActionSet;
use super::pattern::AclSubject;
use super::rule_set::AccessRuleSet;
use super::token_rules::AclClaimRules;

/// All rules for a client. Topics that the ACL file denies stay denied. Otherwise the token decides, and then the ACL
/// file about everything that the token leaves open.
#[derive(Clone, Copy)]
pub struct ClientAccessRules<'a> {
    file: Option<&'a Acl>,
    token: Option<&'a AclClaimRules>,
    /// The client, without its identifier.
    subject: AclSubject<'a>,
}

impl<'a> ClientAccessRules<'a> {
    /// Returns the rules for a client with this identity, or `None` if it may do everything.
    pub fn of(file: Option<&'a Acl>, identity: &'a Identity) -> Option<ClientAccessRules<'a>> {
        // Its conditions belong to one version of the file.
        let (file, conditional) = match identity.conditional() {
            Some((file, rules)) => (Some(file), rules),
            None => (file, &[][..]),
        };
        let (token, username) = (identity.rules(), identity.username());
        let are_any =
            !ClientAccessRules::is_unrestricted(file, identity) && (file.is_some() || token.is_some());
        are_any.then_some(ClientAccessRules {
            file,
            token,
            subject: AclSubject { username, client_id: "", conditional },
        })
    }

    /// Returns whether a client with this identity may do everything, whatever the rules say.
    pub fn is_unrestricted(file: Option<&Acl>, identity: &Identity) -> bool {
        let is_superuser = |file: &Acl| identity.username().is_some_and(|name| file.is_superuser(name));
        identity.is_internal_client() || identity.is_superuser() || file.is_some_and(is_superuser)
    }

    /// Checks whether the client may publish to the topic in this way.
    pub fn check_publish(
        self,
        client_id: &str,
        topic: Topic<'_>,
        publish: TopicActionSet,
    ) -> Result<(), AclRefusal> {
        self.check(client_id, publish, topic, None)
    }

    /// Returns the ways in which the client may publish to the topic.
    pub fn publishes(self, client_id: &str, topic: Topic<'_>) -> TopicActionSet {
        let is_allowed = |publish: &TopicActionSet| self.check_publish(client_id, topic, *publish).is_ok();
        let in_sets = self.subject.conditional.iter().any(AccessRuleSet::depends_on_publish);
        if in_sets || self.token.is_some_and(AclClaimRules::depend_on_qos_or_retain) {
            return TopicActionSet::each_publish()
                .filter(is_allowed)
                .fold(TopicActionSet::NONE, TopicActionSet::or);
        }
        Some(TopicActionSet::PUBLISH).filter(is_allowed).unwrap_or(TopicActionSet::NONE)
    }

    /// Returns whether rules depend on the filter or the QoS of the subscription that brings a message. Then a delivery
    /// needs [`ClientAccessRules::check_delivery`].
    pub fn depend_on_subscription(self) -> bool {
        self.file.is_some_and(Acl::has_exact_rules)
            || self.subject.conditional.iter().any(AccessRuleSet::depends_on_subscription)
            || self.token.is_some_and(AclClaimRules::depend_on_subscription)
    }

    /// Checks whether a message of the topic may be delivered to the client; see [`Acl::check_read`].
    pub fn check_read(self, client_id: &str, topic: Topic<'_>) -> Result<(), AclRefusal> {
        self.check(client_id, TopicActionSet::READ, topic, None)
    }

    /// Checks whether a subscription with this filter and QoS may bring the client a message of the topic.
    pub fn check_delivery(
        self,
        client_id: &str,
        topic: Topic<'_>,
        filter: &TopicFilter,
        qos: u8,
    ) -> Result<(), AclRefusal> {
        self.check(client_id, TopicActionSet::read(qos), topic, Some(filter))
    }

    /// Checks whether the client may read everything that a subscription brings; see [`Acl::check_subscribe`].
    pub fn check_subscribe(
        self,
        client_id: &str,
        filter: &TopicFilter,
        qos: u8,
        looks_max: usize,
    ) -> Result<(), AclRefusal> {
        let subject = AclSubject { client_id, ..self.subject };
        let of_file = || {
            self.file.map_or(Err(AclRefusal::NotAllowed), |file| {
                file.check_subscribe(subject, filter, qos, looks_max)
            })
        };
        let Some(token) = self.token else { return of_file() };
        let denials = self.file.map_or(Ok(()), |file| file.check_denies(subject, filter, qos, looks_max));
        match (denials, token.check_subscribe(filter, qos)) {
            (Err(refusal), _) | (_, Some(Err(refusal))) if refusal.refuses_subscription() => Err(refusal),
            (Err(refusal), _) => Err(refusal),
            (Ok(()), Some(of_token)) => of_token,
            (Ok(()), None) => of_file().map_err(|_| AclRefusal::NotInToken),
        }
    }

    fn check(
        self,
        client_id: &str,
        action: TopicActionSet,
        topic: Topic<'_>,
        subscription: Option<&TopicFilter>,
    ) -> Result<(), AclRefusal> {
        let subject = AclSubject { client_id, ..self.subject };
        let of_file = self
            .file
            .map_or(Err(AclRefusal::NotAllowed), |file| file.check(subject, action, topic, subscription));
        match (of_file, self.token) {
            (Ok(()) | Err(AclRefusal::NotAllowed), Some(token)) => token
                .check(action, topic, subscription)
                .unwrap_or(of_file.map_err(|_| AclRefusal::NotInToken)),
            _ => of_file,
        }
    }
}
