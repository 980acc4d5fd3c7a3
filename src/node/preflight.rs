//! Checks a configuration without starting a node.

use std::collections::HashSet;

use rumormq_network::setup::LinkTls;

use super::StartError;
use super::listeners::TlsByListener;
use crate::bridge;
use crate::broker::Broker;
use crate::config::{Config, ConfigError, Origin};
use crate::sink;

/// Reads the certificates, keys and passwords that a valid configuration names. Returns the errors that would keep a
/// node from starting.
pub fn unusable_files(config: &Config) -> Vec<StartError> {
    let clients = || TlsByListener::read(config).map(drop);
    let links = || {
        let (files, name) = (config.cluster_tls_files()?, config.node_name()?);
        Ok(files.map(|files| LinkTls::load(&files, &name)).transpose().map(drop)?)
    };
    let checks: [&dyn Fn() -> Result<(), StartError>; 2] = [&clients, &links];
    let mut unusable: Vec<StartError> = checks.iter().filter_map(|check| check().err()).collect();
    unusable.extend(super::joining::check_invitation(config).err());
    unusable.extend(unusable_bridges(config));
    unusable.extend(check_sinks(config).err().map(StartError::from));
    unusable
}

/// Reads the secrets and certificates of the sinks whose targets this node writes to.
pub(super) fn check_sinks(config: &Config) -> Result<(), ConfigError> {
    let mut own = config.sink.iter().filter(|sink| sink.is_written_directly_from(&config.site));
    own.try_for_each(sink::check_credentials_readable)
        .map_err(|reason| ConfigError::Value { origin: Origin::Field("sink"), reason })
}

/// Logs the probable mistakes in a valid configuration of this broker, and what its key file was taken for.
pub(super) fn warn_of_likely_config_mistakes(config: &Config, broker: &Broker) {
    if let Some(keys) = &config.jwt_key_file {
        tracing::info!("jwt_key_file has {keys}");
    }
    let mut added = HashSet::new();
    broker.tables.for_each_added_user(|name, _| {
        added.insert(name.to_owned());
    });
    if config.stores_name_and_cookie()
        && added.is_empty()
        && config.password_file.as_ref().is_some_and(|it| it.is_empty())
    {
        tracing::info!("the cluster has no users yet: `rumormq users add NAME` lets a client log in");
    }
    for advice in config.warnings_with_added_users(&added) {
        tracing::warn!("{advice}");
    }
}

/// Warns that a node which has run alone takes its users, operators and configuration into the cluster of its seeds.
pub(super) fn warn_of_own_access_decisions(broker: &Broker) {
    let mut keys = broker.tables.backup_keys();
    keys.retain(|key| broker.tables.export(key).is_some());
    if !keys.is_empty() {
        let (count, first) = (keys.len(), &keys[..keys.len().min(20)]);
        tracing::warn!(
            count,
            ?first,
            "this node has run alone, and with --join its users, operators and configuration count for the whole cluster: check them; an invitation leaves them out"
        );
    }
}

/// Returns the faults in the files of the node's own bridges.
pub(super) fn unusable_bridges(config: &Config) -> impl Iterator<Item = StartError> {
    config
        .bridge
        .iter()
        .filter_map(|it| bridge::check(it, config.bridge_options.get(&it.name)).err())
        .map(StartError::from)
}
