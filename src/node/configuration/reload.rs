//! Changes the configuration of a running node.

use std::sync::Arc;

use crate::cluster::link::LinkTls;
use crate::config::{Change, Config};
use crate::machine::spawn_blocking;
use crate::node::listeners::ListenerTls;
use crate::node::tls_files::TlsFilesInUse;
use crate::node::{Node, ReloadError, StartError, keys, preflight};

impl Node {
    /// Applies all settings of a configuration that may change on a running node: certificates, cookies, users and
    /// rules, limits, sinks with their rules, and the tokens of the HTTP API. Files are read again even if their names are the same. Returns
    /// all differences from the previous configuration, including those that need a restart. Values of the cluster's
    /// configuration go on to beat these.
    ///
    /// # Errors
    /// If the node would not run with the new settings. Then nothing has changed.
    pub async fn reload(&self, config: &Config) -> Result<Vec<Change>, ReloadError> {
        let _alone = self.reloading.lock().await;
        let in_force = &self.configuration.in_force().own;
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
        let ended = spawn_blocking(move || broker.permissions.replace_revoked(revoked));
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
        self.guard.replace(next.http_token.clone(), next.http_read_token.clone());
        self.guard.set_proxy_authenticates(next.http_proxy_authenticates);
        let configuration = self.configuration.clone();
        spawn_blocking(move || configuration.update(Some(next))).await.map_err(|_| ReloadError::Panicked)?;
        Ok(changes)
    }
}
