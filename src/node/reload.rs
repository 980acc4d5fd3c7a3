//! Changes the configuration of a running node.

use std::sync::Arc;

use super::listeners::{self, ListenerTls};
use super::tls_files::TlsFilesInUse;
use super::{Node, ReloadError, StartError, keys, preflight};
use crate::cluster::link::LinkTls;
use crate::config::{Change, Config};
use crate::machine::spawn_blocking;

impl Node {
    /// Applies all settings of a configuration that may change on a running node: certificates, cookies, users and
    /// rules, limits, sinks with their rules, and the tokens of the HTTP API. Files are read again even if their names are the same. Returns
    /// all differences from the previous configuration, including those that need a restart.
    ///
    /// # Errors
    /// If the node would not run with the new settings. Then nothing has changed.
    pub async fn reload(&self, config: &Config) -> Result<Vec<Change>, ReloadError> {
        let mut in_force = self.in_force.lock().await;
        let mut changes = in_force.changes(config);
        // A setting that waits for a restart must not be the one that makes the others safe.
        let next = in_force.adopting(config);
        next.validate()?;

        let (cluster, cookies) = (self.cluster.context.name().to_owned(), next.cookies.clone());
        let (link_files, me) = (next.cluster_tls_files()?, self.name.clone());
        let listeners = next.clone();
        // Deriving keys is slow on purpose, and files may be slow.
        let read = spawn_blocking(move || {
            preflight::check_sinks(&listeners)?;
            let files = TlsFilesInUse::read(&listeners);
            let links = link_files.map(|files| LinkTls::load(&files, &me)).transpose()?;
            let clients = ListenerTls::read(&listeners)?;
            Ok::<_, StartError>((keys(&cluster, &cookies)?, links.map(Arc::new), clients, files))
        });
        let (keys, links, clients, files) = read.await.map_err(|_| ReloadError::Panicked)??;

        // This is the last step that can fail. After it, everything is replaced.
        self.cluster.transport.replace_secrets(keys, links)?;
        self.tls.replace(clients);
        changes.extend(self.view.tls_files.lock().changes(&files));
        self.view.tls_files.lock().adopt(files);
        let (broker, revoked) = (self.broker.clone(), self.tls.revoked());
        let ended = spawn_blocking(move || broker.replace_revoked(revoked));
        ended.await.map_err(|_| ReloadError::Panicked)?;
        preflight::warn_of_doubts(&next, &self.broker);
        for advice in in_force.doubts_about_reload(config) {
            tracing::warn!("{advice}");
        }
        if !in_force.cookies.iter().any(|cookie| next.cookies.contains(cookie)) && !next.cookies.is_empty() {
            tracing::warn!(
                "none of the cookies until now is accepted any more, and nodes that still use them are turned away: give all \
                 nodes the new cookie as the second one before it is the only one"
            );
        }
        self.sinks.replace(&next.rule, &next.sink);
        self.guard.replace(next.http_token.clone(), next.http_read_token.clone());
        self.broker.context.replace_limits(next.limits.clone());
        self.broker.context.replace_listener_limits(listeners::limits(&next));
        let has_other_rules = {
            let mut services = self.authentication.lock();
            let former = services.access(&in_force);
            services.replace(&in_force, &next);
            let access = services.access(&next);
            let has_other_rules = !access.has_rules_of(&former);
            if access != former {
                self.broker.permissions.replace_access(access);
            }
            has_other_rules
        };
        if has_other_rules {
            let broker = self.broker.clone();
            let ended = spawn_blocking(move || broker.apply_rules());
            let ended = ended.await.map_err(|_| ReloadError::Panicked)?;
            if ended > 0 {
                tracing::info!(ended, "subscriptions that the rules do not allow any more have ended");
            }
        }
        *in_force = next;
        Ok(changes)
    }
}
