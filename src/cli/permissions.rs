//! `rumormq check --topic`: explains what the ACL file allows a client.

use std::net::IpAddr;
use std::path::Path;
use std::sync::Arc;

use clap::{Args, ValueEnum};
use serde::Serialize;

use super::failure::Failure;
use super::table::TextTable;
use crate::access::Identity;
use crate::access::acl::{Acl, Refusal};
use crate::access::actions::Actions;
use crate::access::origin::ClientOrigin;
use crate::access::rules::Rules;
use crate::config::Resolution;
use crate::text_file::{self, Kind};
use crate::topic::{Topic, TopicFilter};

/// The client, the topic and the action to explain.
#[derive(Debug, Args)]
pub(super) struct PermissionQuestion {
    /// Explain what the ACL file allows for this topic name or filter, instead of the configuration
    #[arg(long, value_name = "TOPIC")]
    topic: Option<String>,
    /// The user name of the client in question; without it, a client without a user name
    #[arg(long = "as", value_name = "USER", requires = "topic")]
    username: Option<String>,
    /// The client identifier of the client in question
    #[arg(long = "client", value_name = "ID", requires = "topic", default_value = "")]
    client_id: String,
    /// The address of the client in question; without it, no rule with `from` applies
    #[arg(long, requires = "topic")]
    address: Option<IpAddr>,
    /// The name in the certificate of the client in question; without it, a client without a certificate
    #[arg(long, value_name = "NAME", requires = "topic")]
    certificate: Option<String>,
    /// The listener of the client in question; without it, the rules of the node's own settings apply
    #[arg(long, value_name = "NAME", requires = "topic")]
    listener: Option<String>,
    /// The only action to explain. The exit code is 1 if it is denied
    #[arg(long, requires = "topic")]
    action: Option<Action>,
    /// The QoS of the publish or subscription in question
    #[arg(long, requires = "topic", default_value_t = 0, value_parser = clap::value_parser!(u8).range(0..=2))]
    qos: u8,
    /// Whether the publish in question is to be retained
    #[arg(long, requires = "topic")]
    retain: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, ValueEnum)]
#[serde(rename_all = "lowercase")]
enum Action {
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
    action: Action,
    allowed: bool,
    reason: String,
    /// The rule that decides. `None` if no single rule does.
    rule: Option<RulePlace>,
}

/// The origin of the decisions about a client.
struct Source {
    acl: Option<Arc<Acl>>,
    /// The path of the ACL file.
    path: String,
    /// Whether a service may deny what the file allows.
    asks_service: bool,
}

#[derive(Debug, Serialize)]
struct RulePlace {
    file: String,
    line: usize,
    text: String,
}

impl PermissionQuestion {
    /// Returns the answers, or `None` if there is no question.
    pub(super) fn answer(
        &self,
        resolution: &Resolution,
    ) -> Result<Option<Vec<ExplainedPermission>>, Failure> {
        let Some(topic) = &self.topic else { return Ok(None) };
        let filter =
            TopicFilter::parse(topic).map_err(|error| Failure::Usage(format!("--topic: {error}")))?;
        let Source { acl, path, asks_service } = self.source(resolution)?;
        let but = if asks_service { "; the service at acl_url may deny it" } else { "" };
        let Some(acl) = &acl else {
            let (action, reason) =
                (self.action.unwrap_or(Action::Everything), format!("there is no ACL file{but}"));
            return Ok(Some(vec![ExplainedPermission { action, allowed: true, reason, rule: None }]));
        };
        let content = text_file::read(Path::new(&path), Kind::ACL)
            .map_err(|error| Failure::File { path: path.clone().into(), error })?;
        let topic = Topic::new(topic).ok();
        let actions: &[Action] = match (&self.action, topic) {
            (Some(Action::Publish | Action::Receive), None) => {
                let fault = "--topic: only a subscription can have a filter with wildcards";
                return Err(Failure::Usage(fault.to_owned()));
            }
            (Some(action), _) => std::slice::from_ref(action),
            (None, Some(_)) => &[Action::Publish, Action::Receive, Action::Subscribe],
            (None, None) => &[Action::Subscribe],
        };
        let explain = |action: &Action| {
            let check = |acl: &Arc<Acl>| self.check(acl, *action, topic, &filter);
            let checked = check(acl);
            let line_if = |ignores_conditions| {
                Acl::allowing_line(&content, ignores_conditions, |acl| check(acl).is_ok())
            };
            let (line, mut reason) = match checked {
                Ok(()) => match line_if(false) {
                    Some(line) => (Some(line), format!("line {line} of the ACL file allows it")),
                    None => (None, "the rules of the ACL file allow it together".to_owned()),
                },
                Err(
                    refusal @ (Refusal::Denied(line)
                    | Refusal::FilterDenied(line)
                    | Refusal::Disconnected(line)),
                ) => (usize::try_from(line).ok(), refusal.to_string()),
                Err(refusal) => (None, refusal.to_string()),
            };
            if checked == Err(Refusal::NotAllowed)
                && let Some(line) = line_if(true)
            {
                reason += &format!("; line {line} would, if its conditions were met");
            }
            let mut allowed = checked.is_ok();
            let is_filtered = *action == Action::Subscribe && !resolution.config.refuse_wide_subscriptions;
            if !allowed && is_filtered && !checked.is_err_and(Refusal::refuses_subscription) {
                allowed = true;
                reason = format!("only what it may receive is delivered, for {reason}");
            }
            if allowed && *action != Action::Receive {
                reason += but;
            }
            let rule = line.map(|line| RulePlace {
                file: path.clone(),
                line,
                text: content.lines().nth(line - 1).unwrap_or_default().trim().to_owned(),
            });
            ExplainedPermission { action: *action, allowed, reason, rule }
        };
        Ok(Some(actions.iter().map(explain).collect()))
    }

    /// Returns the rules that apply on the client's listener.
    fn source(&self, resolution: &Resolution) -> Result<Source, Failure> {
        let mut config = resolution.config.clone();
        let mut own_path = None;
        if let Some(name) = &self.listener {
            let listeners = config.listeners_with_settings();
            let names: Vec<&str> = listeners.iter().map(|listener| listener.name).collect();
            let unknown = || format!("--listener: there is no {name:?}, but {}", names.join(", "));
            let listener = listeners.into_iter().find(|listener| listener.name == name);
            let table = config.listener.iter().find(|table| table.name == name);
            own_path = table.and_then(|table| table.own_text("acl_file")).map(str::to_owned);
            config = listener.ok_or_else(|| Failure::Usage(unknown()))?.config;
        }
        let node_path = || resolution.given.get("acl_file").map(|(_, path)| path.clone());
        Ok(Source {
            acl: config.acl_file,
            path: own_path.or_else(node_path).unwrap_or_default(),
            asks_service: config.acl_url.is_some(),
        })
    }

    /// Decides as a node does.
    fn check(
        &self,
        acl: &Arc<Acl>,
        action: Action,
        topic: Option<Topic<'_>>,
        filter: &TopicFilter,
    ) -> Result<(), Refusal> {
        let user = self.username.as_deref();
        let mut identity = user.map_or(Identity::ANONYMOUS, |name| Identity::user(name.into()));
        let certificate = self.certificate.as_deref().map(Into::into);
        let origin = ClientOrigin { address: self.address, certificate };
        identity.meet_conditions(Some(acl), &self.client_id, || Some(origin));
        let Some(rules) = Rules::of(Some(acl), &identity) else { return Ok(()) };
        match (action, topic) {
            (Action::Publish, Some(topic)) => {
                rules.check_publish(&self.client_id, topic, Actions::publish(self.qos, self.retain))
            }
            (Action::Receive, Some(topic)) => rules.check_delivery(&self.client_id, topic, filter, self.qos),
            _ => rules.check_subscribe(&self.client_id, filter, self.qos, usize::MAX),
        }
    }

    /// Returns the error for scripts that ask about one action, if it is denied.
    pub(super) fn verdict(&self, permissions: &[ExplainedPermission]) -> Result<(), Failure> {
        let is_denied = self.action.is_some() && permissions.iter().any(|permission| !permission.allowed);
        if is_denied { Err(Failure::Denied) } else { Ok(()) }
    }
}

/// Returns the answers for people.
pub(super) fn table(permissions: Vec<ExplainedPermission>) -> String {
    let mut table = TextTable::new(&["ACTION", "ALLOWED", "WHY", "RULE"]);
    for ExplainedPermission { action, allowed, reason, rule } in permissions {
        let action =
            action.to_possible_value().map_or("everything".to_owned(), |value| value.get_name().to_owned());
        let rule =
            rule.map_or("-".to_owned(), |RulePlace { file, line, text }| format!("{file}:{line}: {text}"));
        table.push(vec![action, if allowed { "yes" } else { "no" }.to_owned(), reason, rule]);
    }
    table.to_string()
}
