//! `rumormq check --topic`: explains what the ACL file allows a client.

use std::net::IpAddr;
use std::path::Path;
use std::sync::Arc;

use clap::{Args, ValueEnum};
use rumormq::config::Resolution;
use rumormq_access::acl::Acl;
use rumormq_access::explanation::{AccessAttempt, AccessExplanation, AccessRuleSource, TopicAction};
use rumormq_access::origin::ClientConnectionInfo;
use rumormq_machine::text_file::{self, TextFileKind};
use rumormq_mqtt::topic::TopicFilter;
use serde::Serialize;

use super::failure::CommandFailure;
use super::table::TextTable;

/// The client, the topic and the action to explain.
#[derive(Debug, Args)]
pub(super) struct PermissionQuestion {
    /// Do not print the configuration, but explain what the ACL file allows for this topic name or filter
    #[arg(long, value_name = "TOPIC")]
    topic: Option<String>,
    /// The user name of the client to check; by default it has none
    #[arg(long = "as", value_name = "USER", requires = "topic")]
    username: Option<String>,
    /// A role of that user; may be repeated
    #[arg(long, value_name = "NAME", requires = "username", value_delimiter = ',')]
    role: Vec<String>,
    /// The identifier of the client to check
    #[arg(long = "client", value_name = "ID", requires = "topic", default_value = "")]
    client_id: String,
    /// The address of the client to check; without it, no access rule with `from` applies
    #[arg(long, requires = "topic")]
    address: Option<IpAddr>,
    /// The name in the certificate of the client to check; by default it has no certificate
    #[arg(long, value_name = "NAME", requires = "topic")]
    certificate: Option<String>,
    /// The listener of the client to check; without it, the access rules of the node's own settings apply
    #[arg(long, value_name = "NAME", requires = "topic")]
    listener: Option<String>,
    /// The only action to explain. The exit code is 1 if it is denied
    #[arg(long, requires = "topic")]
    action: Option<PermissionAction>,
    /// The QoS of the publish or subscription to check
    #[arg(long, requires = "topic", default_value_t = 0, value_parser = clap::value_parser!(u8).range(0..=2))]
    qos: u8,
    /// Check a publish with the retain flag
    #[arg(long, requires = "topic")]
    retain: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, ValueEnum)]
#[serde(rename_all = "lowercase")]
enum PermissionAction {
    Publish,
    Receive,
    Subscribe,
    /// All actions, if there are no rules.
    #[value(skip)]
    Everything,
}

/// Whether the client may do something.
#[derive(Debug, Serialize)]
pub(super) struct ExplainedPermission {
    action: PermissionAction,
    allowed: bool,
    reason: String,
    /// The rule that decides. `None` if no single rule does.
    rule: Option<AccessRuleLocation>,
}

/// The origin of the decisions about a client.
struct AccessDecisionSource {
    acl: Option<Arc<Acl>>,
    /// The path of the ACL file.
    path: String,
    /// Whether a service may deny what the file allows.
    asks_service: bool,
}

#[derive(Debug, Serialize)]
struct AccessRuleLocation {
    file: String,
    line: usize,
    text: String,
}

impl PermissionQuestion {
    /// Returns the answers, or `None` if there is no question.
    pub(super) fn answer(
        &self,
        resolution: &Resolution,
    ) -> Result<Option<Vec<ExplainedPermission>>, CommandFailure> {
        let Some(topic) = &self.topic else { return Ok(None) };
        let filter =
            TopicFilter::parse(topic).map_err(|error| CommandFailure::Usage(format!("--topic: {error}")))?;
        let AccessDecisionSource { acl, path, asks_service } = self.source(resolution)?;
        let Some(acl) = &acl else {
            let reason = format!(
                "there is no ACL file{}",
                if asks_service { AccessRuleSource::BUT_SERVICE } else { "" }
            );
            let action = self.action.unwrap_or(PermissionAction::Everything);
            return Ok(Some(vec![ExplainedPermission { action, allowed: true, reason, rule: None }]));
        };
        let content = text_file::read(Path::new(&path), TextFileKind::ACL)
            .map_err(|error| CommandFailure::File { path: path.clone().into(), error })?;
        let attempt = AccessAttempt {
            client_id: &self.client_id,
            username: self.username.as_deref(),
            roles: self.role.iter().map(Into::into).collect(),
            origin: ClientConnectionInfo {
                address: self.address,
                certificate: self.certificate.as_deref().map(Into::into),
            },
            filter: &filter,
            qos: self.qos,
            retain: self.retain,
        };
        let refuses_wide = resolution.config.refuse_wide_subscriptions;
        let source = AccessRuleSource { acl, text: Some(&content), refuses_wide, asks_service };
        let explain = |&asked: &TopicAction| {
            let AccessExplanation { allowed, reason, line } = source.explain(&attempt, asked);
            let action = match asked {
                TopicAction::Publish => PermissionAction::Publish,
                TopicAction::Receive => PermissionAction::Receive,
                TopicAction::Subscribe => PermissionAction::Subscribe,
            };
            ExplainedPermission {
                action,
                allowed,
                reason,
                rule: line.map(|(line, text)| AccessRuleLocation { file: path.clone(), line, text }),
            }
        };
        let mut permissions: Vec<_> = attempt.actions().iter().map(explain).collect();
        permissions.retain(|permission| self.action.is_none_or(|action| action == permission.action));
        match permissions.is_empty() {
            true => Err(CommandFailure::Usage(
                "--topic: only a subscription can have a filter with wildcards".to_owned(),
            )),
            false => Ok(Some(permissions)),
        }
    }

    /// Returns the rules that apply on the client's listener.
    fn source(&self, resolution: &Resolution) -> Result<AccessDecisionSource, CommandFailure> {
        let mut config = resolution.config.clone();
        let mut own_path = None;
        if let Some(name) = &self.listener {
            let listeners = config.listeners_with_settings();
            let names: Vec<&str> = listeners.iter().map(|listener| listener.name).collect();
            let unknown = || format!("--listener: there is no {name:?}, but {}", names.join(", "));
            let listener = listeners.into_iter().find(|listener| listener.name == name);
            let table = config.listener.iter().find(|table| table.name == name);
            own_path = table.and_then(|table| table.override_text("acl_file")).map(str::to_owned);
            config = listener.ok_or_else(|| CommandFailure::Usage(unknown()))?.config;
        }
        let node_path = || resolution.given.get("acl_file").map(|(_, path)| path.clone());
        Ok(AccessDecisionSource {
            acl: config.acl_file,
            path: own_path.or_else(node_path).unwrap_or_default(),
            asks_service: config.acl_url.is_some(),
        })
    }

    /// Returns the error for scripts that ask about one action, if it is denied.
    pub(super) fn verdict(&self, permissions: &[ExplainedPermission]) -> Result<(), CommandFailure> {
        let is_denied = self.action.is_some() && permissions.iter().any(|permission| !permission.allowed);
        if is_denied { Err(CommandFailure::Denied) } else { Ok(()) }
    }
}

/// Returns the answers for people.
pub(super) fn table(permissions: Vec<ExplainedPermission>) -> String {
    let mut table = TextTable::new(&["ACTION", "ALLOWED", "WHY", "RULE"]);
    for ExplainedPermission { action, allowed, reason, rule } in permissions {
        let action =
            action.to_possible_value().map_or("everything".to_owned(), |value| value.get_name().to_owned());
        let rule = rule.map_or("-".to_owned(), |AccessRuleLocation { file, line, text }| {
            format!("{file}:{line}: {text}")
        });
        table.push(vec![action, if allowed { "yes" } else { "no" }.to_owned(), reason, rule]);
    }
    table.to_string()
}
