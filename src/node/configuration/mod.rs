//! The configuration in force: that of the node's own sources, under the latest revision of the cluster's.
//!
//! A revision that this node cannot use wholly is in force as far as it can be, and the rest is reported as a fault.

mod bridges;
mod deletions;
mod joining;
mod reload;
mod secret_policy;

use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};

use parking_lot::Mutex;
use tokio::sync::watch;

pub(super) use bridges::BridgePlacement;
use rumormq_machine::spawn_blocking;

use secret_policy::SecretSourcePolicy;

use super::authentication::AuthenticationServices;
use super::{listeners, preflight};
use crate::admin::Guard;
use crate::broker::{Broker, ClusterConfigRevision};
use crate::config::{BridgeConfig, CommonConfig, Config, ConfigError, LOSES_ACCESS_RULES, Origin};
use crate::sink::{SinkConfig, Sinks};

/// The name of the cluster's text in errors.
const CLUSTER_CONFIG_ERROR_LABEL: &str = "the cluster's configuration";

/// Puts configurations into force.
pub(super) struct ConfigApplier {
    broker: Arc<Broker>,
    /// They start when their backlogs are restored.
    sinks: OnceLock<Arc<Sinks>>,
    /// Held while a configuration is put into force. Taken before any other lock.
    authentication: Mutex<AuthenticationServices>,
    in_force: watch::Sender<Arc<ActiveConfig>>,
}

/// A configuration with its sources.
pub(super) struct ActiveConfig {
    /// The result of the node's own flags, variables and files.
    pub own: Config,
    pub revision: Option<Arc<ClusterConfigRevision>>,
    pub common: CommonConfig,
    /// Both together.
    pub config: Config,
    /// The reasons why parts of the revision do not work here.
    pub faults: Vec<String>,
    /// The bridges of the cluster whose files this node lacks, each with the reason.
    unfit_bridges: BTreeMap<String, String>,
    /// The bridges of the cluster that name files which they may not read here, each with the reason. They do not run.
    forbidden_bridges: BTreeMap<String, String>,
    secret_policy: Arc<SecretSourcePolicy>,
    /// The values that should be the same on all nodes of the site.
    pub agreed: BTreeMap<String, String>,
}

impl ActiveConfig {
    /// Joins the two sources. It reads files.
    fn of(own: Config, revision: Option<Arc<ClusterConfigRevision>>) -> ActiveConfig {
        let (mut common, mut faults) = CommonConfig::parse(
            CLUSTER_CONFIG_ERROR_LABEL,
            revision.as_ref().map_or("", |revision| &revision.text),
        );
        let policy = Arc::new(SecretSourcePolicy::of(&own));
        common.confine(policy.clone());
        let config = common.over(&own);
        if revision.is_some() {
            let whole = Config { bridge: [&own.bridge, common.bridges()].concat(), ..config.clone() };
            // A table that could not be read would be missed by others.
            let mistake = whole.validate().err().filter(|_| faults.is_empty());
            let errors = mistake.into_iter().chain(preflight::check_sinks(&config).err());
            faults.extend(errors.map(|error| match error {
                ConfigError::Value {
                    origin: Origin::Field("rule" | "sink" | "bridge" | "queue" | "history" | "grant"),
                    reason,
                } => reason,
                error => error.to_string(),
            }));
        }
        let (mut unfit_bridges, mut forbidden_bridges) = (BTreeMap::new(), BTreeMap::new());
        for bridge in common.bridges() {
            if let Err(reason) = policy.check_bridge(bridge) {
                forbidden_bridges.insert(bridge.name.clone(), reason);
            } else if let Err(error) = crate::bridge::check(bridge, common.bridge_options().get(&bridge.name))
            {
                unfit_bridges.insert(bridge.name.clone(), error.to_string());
            }
        }
        let agreed = config.values_that_should_agree();
        ActiveConfig {
            agreed,
            own,
            revision,
            common,
            config,
            faults,
            unfit_bridges,
            forbidden_bridges,
            secret_policy: policy,
        }
    }

    fn bridge(&self, name: &str) -> Option<&BridgeConfig> {
        self.common.bridges().iter().find(|bridge| bridge.name == name)
    }
}

impl ConfigApplier {
    /// Begins with the node's own configuration, which the broker has already.
    pub fn new(
        own: Config,
        authentication: AuthenticationServices,
        broker: Arc<Broker>,
    ) -> Arc<ConfigApplier> {
        warn_of_ineffective_rules(&own);
        broker.queues.declare(&own.queue);
        broker.histories.declare(&own.history);
        broker.tables.replace_grants(&own.grant);
        broker.replace_topic_classes(&own.urgent, &own.latest_only);
        let in_force = watch::Sender::new(Arc::new(ActiveConfig::of(own, None)));
        Arc::new(ConfigApplier {
            broker,
            sinks: OnceLock::new(),
            authentication: Mutex::new(authentication),
            in_force,
        })
    }

    /// Gives the rules and the sinks their configuration, from now on. Call this before any change can come.
    pub fn start_sinks(&self, sinks: Arc<Sinks>) {
        let config = &self.in_force().config;
        self.sinks.get_or_init(|| sinks).replace(&config.rule, &config.sink);
    }

    pub fn in_force(&self) -> Arc<ActiveConfig> {
        self.in_force.borrow().clone()
    }

    /// Gives the guard of the HTTP API the node's present settings.
    pub fn configure(&self, guard: &Guard) {
        let (services, own) = (self.authentication.lock(), &self.in_force().own);
        guard.replace(own.http_token.clone(), own.http_read_token.clone());
        guard.set_proxy_authenticates(own.http_proxy_authenticates);
        guard.set_guest_access_and_sign_on(own.http_guests, services.sign_on(own));
    }

    /// Returns the reasons why this node would not run with a text, on the cluster's site `site`. It reads files.
    pub fn check(&self, text: &str, site: &str) -> Vec<String> {
        let revision = ClusterConfigRevision { text: text.to_owned(), ..ClusterConfigRevision::default() };
        let former = self.in_force();
        let next = ActiveConfig::of(former.own.clone(), Some(Arc::new(revision)));
        // A new bridge begins in the site that is asked. One that the cluster has already may run in any site.
        let begins_here = |name: &str| next.own.site == site && former.bridge(name).is_none();
        let has_other_files = |name: &str| {
            let both = former.bridge(name).zip(next.bridge(name));
            both.is_some_and(|(one, other)| one.password_file != other.password_file || one.tls != other.tls)
        };
        let unfit = next.unfit_bridges.iter().filter(|(name, _)| begins_here(name));
        let forbidden =
            next.forbidden_bridges.iter().filter(|(name, _)| begins_here(name) || has_other_files(name));
        let of_bridges = unfit.chain(forbidden).map(|(_, reason)| reason.clone());
        let opens =
            former.config.loses_access_rules_with(&next.config).then(|| LOSES_ACCESS_RULES.to_owned());
        let objections = next.common.objections(&next.own).into_iter().chain(opens);
        next.faults.iter().cloned().chain(objections).chain(of_bridges).collect()
    }

    /// Returns the sink with this name as the node would run it with a text, or the faults of the text. The sink may
    /// read only what the cluster's configuration may name. It reads files.
    pub fn sink_config_from_text(&self, text: String, name: &str) -> Result<SinkConfig, String> {
        let revision = ClusterConfigRevision { text, ..ClusterConfigRevision::default() };
        let ActiveConfig { config, faults, .. } =
            ActiveConfig::of(self.in_force().own.clone(), Some(Arc::new(revision)));
        if !faults.is_empty() {
            return Err(faults.join("\n"));
        }
        config
            .sink
            .into_iter()
            .find(|sink| sink.name == name)
            .ok_or_else(|| format!("there is no sink {name}"))
    }

    /// Tells the broker the filters that histories had in the revisions from before this process.
    fn note_former_history_filters(&self) {
        let kept = self.broker.tables.kept_revisions();
        for revision in kept.iter().skip(1).rev().filter(|it| it.text.contains("history")) {
            self.broker.histories.note_filters(CommonConfig::parse("", &revision.text).0.histories());
        }
    }

    /// Puts the latest revision into force, with a new configuration of the node if there is one. It may take a while.
    pub fn update(&self, own: Option<Config>) {
        let mut services = self.authentication.lock();
        while let Some(joined) = self.next_merge_revision() {
            self.broker.tables.write_revision(&joined);
        }
        let (former, revision) = (self.in_force(), self.broker.tables.revisions().into_iter().next());
        if own.is_none() && revision == former.revision {
            return;
        }
        own.iter().for_each(warn_of_ineffective_rules);
        let next = Arc::new(ActiveConfig::of(own.unwrap_or_else(|| former.own.clone()), revision));
        next.log();
        let config = &next.config;
        self.postpone_retention_changes(config);
        self.sinks.get().inspect(|sinks| sinks.replace(&config.rule, &config.sink));
        self.broker.queues.declare(&config.queue);
        if former.revision.is_none() {
            self.note_former_history_filters();
        }
        self.broker.histories.declare(&config.history);
        self.broker.tables.replace_grants(&config.grant);
        self.broker.replace_topic_classes(&config.urgent, &config.latest_only);
        self.broker.context.replace_limits(config.limits.clone());
        self.broker.context.replace_listener_limits(listeners::limits(config));
        let former_access = services.access(&former.config);
        services.replace(&former.config, config);
        let access = services.access(config);
        let has_other_rules =
            !access.has_same_rules_as(&former_access) || config.queue != former.config.queue;
        if former_access.acl.is_some() && access.acl.is_none() {
            tracing::warn!(
                "the access rules are gone, so clients may use every topic: check that this is meant, or set acl_file again"
            );
        }
        if access != former_access {
            let has_other_users = access.passwords != former_access.passwords;
            self.broker.permissions.replace_access(access);
            if has_other_users {
                self.broker.permissions.end_removed_users();
            }
        }
        if (&config.queue, &config.history) != (&former.config.queue, &former.config.history) {
            self.broker.subscriptions.resubscribe_all_newly_declared(rumormq_machine::clock::now());
        }
        if config.grant != former.config.grant && self.sinks.get().is_some() {
            crate::edge::apply_grants(&self.broker);
        }
        self.in_force.send_replace(next);
        // Before the sinks start, the node is still reading its disk.
        self.sinks.get().inspect(|_| self.broker.tables.replicate_declared_queues());
        if has_other_rules && let ended @ 1.. = self.broker.subscriptions.enforce_access_rules() {
            tracing::info!(ended, "subscriptions that the access rules do not allow any more have ended");
        }
    }

    fn next_merge_revision(&self) -> Option<ClusterConfigRevision> {
        let (tables, _) = (&self.broker.tables, self.sinks.get()?);
        let kept = tables.kept_revisions();
        joining::next_merged_revision(&tables.revisions(), &kept)
            .filter(|joined| kept.iter().all(|it| it.id() != joined.id()))
    }

    /// Like [`ConfigApplier::update`], on a thread that may block.
    pub async fn catch_up(self: &Arc<Self>) {
        let current = self.broker.tables.revisions();
        if current.len() > 1 || current.first() != self.in_force().revision.as_ref() {
            let configuration = self.clone();
            // If the task panics, the next change tries again.
            let _ = spawn_blocking(move || configuration.update(None)).await;
        }
    }

    /// Puts each new revision into force, and reports those that have lost, for ever.
    pub async fn follow(self: Arc<Self>) {
        let mut reported = Vec::new();
        loop {
            self.broker.tables.revisions_changed().await;
            self.catch_up().await;
            let lost: Vec<_> = self.broker.tables.revisions().into_iter().skip(1).collect();
            for revision in lost.iter().filter(|revision| !reported.contains(*revision)) {
                tracing::warn!(
                    revision = revision.id(),
                    by = ?revision.by,
                    "the cluster's configuration was changed twice at once, and this earlier change does not count where the two conflict: look at it with `rumormq get --revision`, and apply one file again"
                );
            }
            reported = lost;
        }
    }

    /// Waits until the keys for tokens are there, but not for long.
    pub async fn ready(&self) {
        let ready = self.authentication.lock().ready();
        ready.await;
    }
}

impl ActiveConfig {
    fn log(&self) {
        let Some(revision) = &self.revision else { return };
        tracing::info!(revision = revision.id(), by = ?revision.by, "the cluster's configuration is in force");
        for setting in self.common.overridden(&self.own) {
            tracing::warn!(
                setting,
                "the cluster's configuration beats this node's own value: remove that, or change it with `rumormq apply`"
            );
        }
        for objection in self.common.objections(&self.own) {
            tracing::warn!(
                ?objection,
                "the cluster's configuration runs, but would be refused if it were new: correct it, and apply it again"
            );
        }
        for fault in &self.faults {
            tracing::error!(
                ?fault,
                "a part of the cluster's configuration does not work on this node: correct that, and send SIGHUP"
            );
        }
    }
}

fn warn_of_ineffective_rules(own: &Config) {
    for advice in own.never_matching_rule_warnings(own) {
        tracing::warn!("{advice}");
    }
}
