//! The rules with conditions. The conditions on a client's connection are decided once, when the client connects.

use std::collections::{BTreeSet, HashMap};

use smol_str::SmolStr;

use super::file::{AclRule, AclRuleEffect, RuleClients};
use crate::actions::TopicActionSet;
use crate::network::networks_around;
use crate::origin::{ClientConnectionInfo, ConnectionCondition};
use crate::pattern::AclSubject;
use crate::rule_set::{AccessRuleSet, AclIndexRoots};

/// All rules with conditions, by the clients and the connections that they apply to.
#[derive(Default)]
pub(super) struct ConditionalRules {
    sets: HashMap<(RuleClients<SmolStr>, ConnectionCondition), Vec<AccessRuleSet>>,
    /// The lengths of the networks' prefixes. An address has one network of each length to look up.
    prefixes: BTreeSet<u8>,
}

impl ConditionalRules {
    pub fn is_empty(&self) -> bool {
        self.sets.is_empty()
    }

    /// Returns the names of the users that have such rules.
    pub fn users(&self) -> impl Iterator<Item = &str> {
        self.sets.keys().filter_map(|(about, _)| match about {
            RuleClients::User(name) => Some(name.as_str()),
            _ => None,
        })
    }

    pub fn roles(&self) -> impl Iterator<Item = &str> {
        self.sets
            .keys()
            .filter_map(
                |(about, _)| if let RuleClients::Role(name) = about { Some(name.as_str()) } else { None },
            )
            .filter(|name| super::is_role_name(name))
    }

    /// Calls `add` with the roots of each set that a rule belongs to. For an offline client, all messages are kept
    /// that it may read over some connection, and they are checked again when it connects. So a rule that allows
    /// something to some connections is in two sets.
    pub fn add(&mut self, rule: &AclRule<'_>, mut add: impl FnMut(&mut AclIndexRoots)) {
        if let ConnectionCondition::With { from: Some(network), .. } = &rule.connections {
            self.prefixes.insert(network.prefix_len());
        }
        let allows_some = rule.effect == AclRuleEffect::Allow && rule.connections != ConnectionCondition::ALL;
        let connections = [Some(rule.connections.clone()), allows_some.then_some(ConnectionCondition::Next)];
        // Whether a rule allows reading or publishing stands in the index.
        let is_split = rule.effect != AclRuleEffect::Allow || rule.depends_on_packet();
        let actions = if is_split { rule.actions } else { TopicActionSet::ALL };
        let disconnects = rule.effect == AclRuleEffect::Disconnect;
        let of_removed_users = match rule.about {
            RuleClients::Role(role) if rule.effect != AclRuleEffect::Allow => {
                Some((RuleClients::Role(super::deny_only_role_name(role)), rule.connections.clone()))
            }
            _ => None,
        };
        for key in connections
            .into_iter()
            .flatten()
            .map(|it| (rule.about.map(SmolStr::new), it))
            .chain(of_removed_users)
        {
            let sets = self.sets.entry(key).or_default();
            let known = sets.iter().position(|set| set.actions == actions && set.disconnects == disconnects);
            let at = known.unwrap_or_else(|| {
                sets.push(AccessRuleSet { actions, disconnects, roots: AclIndexRoots::default() });
                sets.len() - 1
            });
            add(&mut sets[at].roots);
        }
    }

    /// Returns the rules that apply to a client with this connection. `None` stands for an offline client.
    pub fn find(
        &self,
        subject: AclSubject<'_>,
        roles: &[SmolStr],
        origin: Option<&ClientConnectionInfo>,
    ) -> Box<[AccessRuleSet]> {
        let user = subject.username.map_or(RuleClients::Anonymous, RuleClients::User);
        let connections = self.conditions_met_by(origin);
        let roles = roles.iter().map(|role| RuleClients::Role(role.as_str()));
        let keys = [RuleClients::All, user, RuleClients::Client(subject.client_id)]
            .into_iter()
            .chain(roles)
            .flat_map(|about| {
                connections.iter().map(move |connections| (about.map(SmolStr::new), connections.clone()))
            });
        keys.filter_map(|key| self.sets.get(&key)).flatten().copied().collect()
    }

    /// Returns the conditions that a connection meets.
    fn conditions_met_by(&self, origin: Option<&ClientConnectionInfo>) -> Vec<ConnectionCondition> {
        let Some(ClientConnectionInfo { address, certificate }) = origin else {
            return vec![ConnectionCondition::ALL, ConnectionCondition::Next];
        };
        let networks = address.iter().flat_map(|address| networks_around(*address, &self.prefixes));
        let networks = std::iter::once(None).chain(networks.map(Some));
        let with = |from| {
            let certificates = [Some(None), certificate.clone().map(Some)].into_iter().flatten();
            certificates.map(move |certificate| ConnectionCondition::With { from, certificate })
        };
        networks.flat_map(with).collect()
    }
}
