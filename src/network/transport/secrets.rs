//! The secrets by which nodes recognise each other. They can be replaced while the node runs. Existing links stay up,
//! and the next handshake and the next datagram use the new secrets.

use std::sync::Arc;

use rumormq_gossip::seal::ClusterKeys;

use super::ClusterTransport;
use crate::link::{LinkCredentials, LinkTls};
use crate::membership::Link;

/// The error for new secrets that would turn the cookie or TLS on or off while the node runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SecretsError {
    /// All other nodes would refuse a node that has a cookie when they have none, or the other way round.
    #[error("whether there is a cookie cannot change while the node runs: restart it, and all others")]
    Cookie,
    /// All other nodes would refuse a node that uses TLS when they do not, or the other way round.
    #[error("whether links run within TLS cannot change while the node runs: restart it, and all others")]
    Tls,
}

/// The keys from the cookie, and the TLS credentials, with which this node currently authenticates to others.
pub(super) struct LinkSecrets {
    pub keys: Option<ClusterKeys>,
    credentials: Arc<LinkCredentials>,
}

impl LinkSecrets {
    pub fn new(cluster: &str, keys: Option<ClusterKeys>, tls: Option<Arc<LinkTls>>) -> LinkSecrets {
        let psks = keys.as_ref().map(ClusterKeys::link_psks).unwrap_or_default();
        LinkSecrets {
            keys,
            credentials: Arc::new(LinkCredentials { cluster: cluster.to_owned(), psks, tls }),
        }
    }
}

impl ClusterTransport {
    /// Returns the credentials for the next handshake.
    pub fn credentials(&self) -> Arc<LinkCredentials> {
        self.secrets.read().credentials.clone()
    }

    /// Replaces cookies and certificates. Existing links stay up, except those of nodes whose certificates are revoked.
    /// `change` gets the present secrets, and returns the next ones.
    pub fn change_secrets(
        &self,
        change: impl FnOnce(
            Option<ClusterKeys>,
            Option<Arc<LinkTls>>,
        ) -> (Option<ClusterKeys>, Option<Arc<LinkTls>>),
    ) -> Result<(), SecretsError> {
        let mut present = self.secrets.write();
        let (keys, tls) = change(present.keys.clone(), present.credentials.tls.clone());
        if keys.is_some() != present.keys.is_some() {
            return Err(SecretsError::Cookie);
        }
        if tls.is_some() != present.credentials.tls.is_some() {
            return Err(SecretsError::Tls);
        }
        *present = LinkSecrets::new(&present.credentials.cluster, keys, tls);
        drop(present);
        self.refresh_membership_keys();
        self.context.changes.note();
        self.context.connections().for_each(|link| self.end_if_revoked(&link));
        Ok(())
    }

    /// Closes the links to all peers that are not in `nodes`. These peers must prove a current cookie to link again.
    pub fn end_links_except(&self, nodes: &[String]) {
        for link in self
            .context
            .connections()
            .filter(|link| nodes.iter().all(|it| it != link.incarnation_id.name.as_str()))
        {
            tracing::info!(peer = %link.incarnation_id, "link ended: the peer does not have the new cookie");
            link.closed.notify_one();
        }
    }

    /// Ends a link if the certificate of its peer is revoked.
    pub(crate) fn end_if_revoked(&self, link: &Link) {
        let credentials = self.credentials();
        if credentials.tls.as_ref().is_some_and(|tls| tls.revoked.has_any(&link.certificates)) {
            tracing::warn!(
                peer = %link.incarnation_id,
                "link ended: the certificate of the peer is revoked; replace the cookie, which the peer still has, or give it \
                 a new certificate"
            );
            link.closed.notify_one();
        }
    }

    /// Makes the membership protocol use the current keys. If it was started during a replacement, it may have begun
    /// with the old ones.
    pub(crate) fn refresh_membership_keys(&self) {
        let membership = self.membership.read();
        if let (Some(membership), Some(keys)) = (&*membership, &self.secrets.read().keys) {
            membership.replace_keys(keys);
        }
    }
}
