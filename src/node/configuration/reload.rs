//! Changes the configuration of a running node.

use std::sync::Arc;

use rumormq_gossip::NodeName;
use rumormq_gossip::seal::ClusterKeys;
use rumormq_machine::pki::revocation::RevokedCertificates;
use rumormq_machine::{pki, spawn_blocking};
use rumormq_network::setup::{LinkTls, LinkTlsError};
use tokio::sync::{mpsc, oneshot};

use crate::admin::view::ReloadAnswer;
use crate::config::{Change, Config, ConfigError, Origin};
use crate::node::listeners::{ReadTls, TlsByListener};
use crate::node::tls_files::TlsFilesInUse;
use crate::node::{Node, ReloadError, StartError, keys, preflight};

#[doc(hidden)]
impl Node {
    /// Returns the requests of `POST /api/v1/reload`, which the node refuses until this is called.
    pub fn reload_requests(&self) -> mpsc::Receiver<oneshot::Sender<ReloadAnswer>> {
        let (sender, requests) = mpsc::channel(1);
        *self.view.reloads.lock() = Some(sender);
        requests
    }

    /// Like [`Node::reload`], but a listener, link, bridge or sink whose files cannot be used keeps its former ones, and holds up
    /// no revocation and no other renewal. Returns these faults, too.
    pub async fn renew(&self, config: &Config) -> Result<(Vec<Change>, Vec<StartError>), ReloadError> {
        self.apply(config, true).await
    }
}

impl Node {
    /// Applies all settings of a configuration that may change on a running node: certificates, cookies, users and
    /// rules, limits, sinks with their rules, and the tokens of the HTTP API. Files are read again even if their names are the same. Returns
    /// all differences from the previous configuration, including those that need a restart. Values of the cluster's
    /// configuration go on to beat these.
    ///
    /// # Errors
    /// If the node would not run with the new settings. Then nothing has changed.
    pub async fn reload(&self, config: &Config) -> Result<Vec<Change>, ReloadError> {
        Ok(self.apply(config, false).await?.0)
    }

    async fn apply(
        &self,
        config: &Config,
        may_be_partial: bool,
    ) -> Result<(Vec<Change>, Vec<StartError>), ReloadError> {
        let _alone = self.reloading.lock().await;
        let active = self.configuration.in_force();
        let in_force = &active.own;
        let mut changes = in_force.changes(config);
        // A setting that waits for a restart must not be the one that makes the others safe.
        let next = in_force.adopting(config);
        next.validate()?;
        if active.config.loses_access_rules_with(&active.common.over(&next)) {
            let reason = "without it every client could use every topic: name a file with the line `pattern readwrite #` to \
                          allow all, or restart the node";
            return Err(
                ConfigError::Value { origin: Origin::Field("acl_file"), reason: reason.to_owned() }.into()
            );
        }
        let stores_cookie = in_force.stores_name_and_cookie() && in_force.cookies.is_empty();
        if stores_cookie && !next.cookies.is_empty() {
            let reason =
                "the node uses the cookie in its data directory: restart it to use this one".to_owned();
            return Err(ConfigError::Value { origin: Origin::Field("cookie_file"), reason }.into());
        }

        let (cluster, me, to_read) =
            (self.cluster.context.name().to_owned(), self.name.clone(), next.clone());
        let present = (self.tls.clone(), self.cluster.transport.credentials().tls.clone());
        // Deriving keys is slow on purpose, and files may be slow.
        let read = spawn_blocking(move || LoadedConfigFiles::of(&to_read, &cluster, &me, present));
        let LoadedConfigFiles { keys, links, clients, revoked, files, mut faults } =
            read.await.map_err(|_| ReloadError::Panicked)??;
        if !may_be_partial && !faults.is_empty() {
            return Err(faults.remove(0).into());
        }

        // This is the last step that can fail. After it, everything is replaced.
        self.cluster.transport.change_secrets(|present, tls| {
            (if stores_cookie { present } else { keys }, links.unwrap_or(tls))
        })?;
        self.tls.replace(clients);
        if faults.is_empty() {
            changes.extend(self.view.tls_files.lock().changes(&files));
            *self.view.tls_files.lock() = files;
        }
        let (broker, revoked) = (self.broker.clone(), revoked.unwrap_or_else(|| self.tls.revoked()));
        let ended = spawn_blocking(move || broker.permissions.enforce_revoked_certificates(revoked));
        ended.await.map_err(|_| ReloadError::Panicked)?;
        preflight::warn_of_likely_config_mistakes(&next, &self.broker);
        for advice in in_force.reload_security_warnings(config) {
            tracing::warn!("{advice}");
        }
        if !in_force.cookies.iter().any(|cookie| next.cookies.contains(cookie)) && !next.cookies.is_empty() {
            tracing::warn!(
                "none of the previous cookies is accepted any more, and nodes that still use them are refused: give all \
                 nodes the new cookie as the second one before it is the only one"
            );
        }
        let (configuration, guard) = (self.configuration.clone(), self.guard.clone());
        let updated = spawn_blocking(move || {
            configuration.update(Some(next));
            configuration.configure(&guard);
        });
        updated.await.map_err(|_| ReloadError::Panicked)?;
        Ok((changes, faults))
    }
}

/// The content of the files that a configuration names by their paths.
struct LoadedConfigFiles {
    keys: Option<ClusterKeys>,
    /// `None` if the files for links have a fault.
    links: Option<Option<Arc<LinkTls>>>,
    /// The listeners without a fault.
    clients: ReadTls,
    /// The revoked client certificates, if a listener has a fault and so does not get their list.
    revoked: Option<Arc<RevokedCertificates>>,
    files: TlsFilesInUse,
    faults: Vec<StartError>,
}

impl LoadedConfigFiles {
    /// Reads the files that are to replace the present ones of the listeners and links. It blocks.
    fn of(
        config: &Config,
        cluster: &str,
        me: &NodeName,
        (listeners, links): (TlsByListener, Option<Arc<LinkTls>>),
    ) -> Result<LoadedConfigFiles, StartError> {
        let mut faults = Vec::from_iter(preflight::check_sinks(config).err().map(StartError::from));
        let files = TlsFilesInUse::read(config);
        let links = config.cluster_tls_files()?.map(|files| {
            let next = LinkTls::load(&files, me)?;
            pki::files::check_certificate_renewal(
                &files.certificate,
                links.and_then(|it| it.expires),
                next.expires,
            )?;
            Ok::<_, LinkTlsError>(Arc::new(next))
        });
        let links = links.transpose().map_err(|error| faults.push(error.into())).ok();
        let (clients, of_listeners) = listeners.read_renewed(config);
        let lists = config.tls_client_crl_file.as_ref().filter(|_| !of_listeners.is_empty());
        let revoked =
            lists.and_then(|path| pki::files::revocation_lists(path, "").ok()).map(|it| Arc::new(it.revoked));
        faults.extend(of_listeners.into_iter().chain(preflight::unusable_bridges(config)));
        Ok(LoadedConfigFiles {
            keys: keys(cluster, &config.cookies)?,
            links,
            clients,
            revoked,
            files,
            faults,
        })
    }
}
