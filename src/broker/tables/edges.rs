//! The edges of this cluster, their grants and their secrets. All nodes have them, in the replicated set.
//!
//! `edge/NAME` has an [`EdgeRecord`], and `edge/NAME/DIGEST` an [`EdgeEnrolmentRecord`] for the secret with this digest. Each
//! enrolment has its own key, so if two edge nodes use one enrolment token during a partition, both uses are kept.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use parking_lot::{Mutex, RwLock};
use rumormq_access::edge::{EDGE_CLIENT_ID_PREFIX, EdgeTopics, GrantConfig, edge_name};
use rumormq_access::token_text::digest;
use rumormq_machine::clock;
use rumormq_mqtt::codec::packet::Connect;
use rumormq_mqtt::topic::check_name;
use serde::{Deserialize, Serialize};
use subtle::ConstantTimeEq;

use super::ClusterTables;
use super::catalog::ClusterTableRow;

/// The prefix of the keys of edges.
pub(super) const EDGE_KEY_PREFIX: &str = "edge/";
/// The most edges that are not revoked.
const EDGES_MAX: usize = 10_000;
/// The fewest bytes of the secret that an edge node generates for itself.
const EDGE_SECRET_BYTES_MIN: usize = 32;

/// The replicated record that an operator writes by adding, replacing or revoking an edge.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
struct EdgeRecord {
    grant: String,
    /// The digest of the secret in the enrolment token. Empty once the edge is revoked: the record stays, so that a
    /// node which was down or unreachable cannot bring the edge back.
    token: String,
    added_ms: u64,
    /// A random number that `--replace` keeps. It differs for a later edge with the name of a revoked one.
    generation: u32,
}

/// The first use of an enrolment token by an edge node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
struct EdgeEnrolmentRecord {
    token: String,
    at_ms: u64,
    /// Whether two edge nodes have connected with this enrolment's secret.
    is_cloned: bool,
}

#[derive(Debug, Default)]
struct RegisteredEdge {
    record: EdgeRecord,
    /// The enrolments, by the digest of the edge node's secret.
    enrolments: BTreeMap<String, EdgeEnrolmentRecord>,
}

#[derive(Debug, Default)]
pub(super) struct EdgeRegister {
    grants: RwLock<Vec<Arc<GrantConfig>>>,
    edges: RwLock<BTreeMap<String, RegisteredEdge>>,
    /// Counts the changes of `grants` and `edges`.
    version: AtomicU64,
    /// Held from checking that an enrolment token or an edge's name is unused until its use is written.
    deciding: Mutex<()>,
}

/// The rights of an edge that is enrolled. Its connection ends when they change.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EdgeRights {
    pub name: String,
    /// The user that owns the edge's session. A new edge with a revoked edge's name is another user, and so cannot
    /// resume the old session.
    pub user: String,
    /// The digest of the edge node's secret.
    pub secret: String,
    pub grant: Arc<GrantConfig>,
    /// The topics that the grant gives this edge.
    pub topics: EdgeTopics,
}

/// An edge that is not revoked.
#[derive(Clone, Debug)]
pub struct UnrevokedEdge {
    pub name: String,
    pub grant: String,
    /// When the edge's enrolment token was made, in milliseconds since 1970.
    pub added_ms: u64,
    /// Whether an edge node has used the enrolment token.
    pub is_enrolled: bool,
    /// A problem that an operator has to fix, such as two edge nodes with one secret.
    pub fault: Option<&'static str>,
}

/// The reason why an edge is not added.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum AddEdgeError {
    /// The name or the grant is not valid.
    #[error("{0}")]
    Invalid(String),
    /// An edge with this name exists already.
    #[error(
        "there is such an edge: --replace makes a new enrolment token for it, and locks out its current edge node"
    )]
    Exists,
    /// There are as many edges as there may be.
    #[error("there can be {EDGES_MAX} edges: revoke some")]
    Full,
}

impl RegisteredEdge {
    fn is_in_force(&self) -> bool {
        !self.record.token.is_empty()
    }

    /// Returns the enrolments that were made with the edge's current enrolment token. Only the earliest may connect.
    fn current_token_enrolments(&self) -> impl Iterator<Item = (&String, &EdgeEnrolmentRecord)> {
        self.enrolments.iter().filter(|(_, it)| self.is_in_force() && it.token == self.record.token)
    }

    fn secret(&self) -> Option<&String> {
        self.current_token_enrolments().min_by_key(|(_, it)| it.at_ms).map(|(secret, _)| secret)
    }
}

impl ClusterTables {
    pub(super) fn apply_edge(
        &self,
        ClusterTableRow { name: key, value, .. }: ClusterTableRow<'_>,
    ) -> Option<u64> {
        let (name, secret) = key.split_once('/').map_or((key, None), |(name, secret)| (name, Some(secret)));
        let mut edges = self.edges.edges.write();
        let entry = edges.entry(name.to_owned()).or_default();
        match secret.map(|secret| (secret.to_owned(), serde_json::from_slice(value))) {
            None => entry.record = serde_json::from_slice(value).unwrap_or_default(),
            Some((secret, Ok(enrolment))) => _ = entry.enrolments.insert(secret, enrolment),
            Some((secret, Err(_))) => _ = entry.enrolments.remove(&secret),
        }
        self.edges.version.fetch_add(1, Ordering::Release);
        None
    }

    /// Returns the row for a backup, unless its edge is revoked.
    pub(super) fn export_edge(&self, row: ClusterTableRow<'_>) -> Option<String> {
        row.text().filter(|_| row.name.split('/').next().is_some_and(|name| self.has_edge(name)))
    }

    /// Returns whether there is such an edge, which is not revoked.
    pub fn has_edge(&self, name: &str) -> bool {
        self.edges.edges.read().get(name).is_some_and(RegisteredEdge::is_in_force)
    }
}

impl EdgeRegister {
    fn grant(&self, name: &str) -> Option<Arc<GrantConfig>> {
        self.grants.read().iter().find(|grant| grant.name == name).cloned()
    }
}

impl ClusterTables {
    /// Puts these grants into force. If they conflict, no grant is in force: edges could reach each other's topics.
    pub fn replace_grants(&self, grants: &[GrantConfig]) {
        let grants = if GrantConfig::check_edge_isolation(grants).is_ok() { grants } else { &[] };
        let grants: Vec<_> = grants.iter().cloned().map(Arc::new).collect();
        if std::mem::replace(&mut *self.edges.grants.write(), grants.clone()) != grants {
            self.edges.version.fetch_add(1, Ordering::Release);
        }
    }

    /// Returns a number that changes with the edges and the grants.
    pub fn edges_version(&self) -> u64 {
        self.edges.version.load(Ordering::Acquire)
    }

    /// Returns the topics that an edge with this name would have by this grant.
    ///
    /// # Errors
    /// The name is not valid, or there is no such grant.
    pub fn topics_by_grant(&self, name: &str, grant: &str) -> Result<EdgeTopics, AddEdgeError> {
        check_name(name).map_err(AddEdgeError::Invalid)?;
        let unknown = || {
            AddEdgeError::Invalid(format!("there is no [[grant]] with the name {grant:?}: apply one first"))
        };
        Ok(self.edges.grant(grant).ok_or_else(unknown)?.topics_of(name))
    }

    /// Adds an edge on all nodes. `token` is the secret with which one edge node may enrol.
    ///
    /// # Errors
    /// There is such an edge, unless it is to be replaced, or there are too many.
    pub fn add_edge(&self, name: &str, grant: &str, token: &str, replaces: bool) -> Result<(), AddEdgeError> {
        self.topics_by_grant(name, grant)?;
        let register = &self.edges;
        let _deciding = register.deciding.lock();
        let edges = register.edges.read();
        let former = edges.get(name).filter(|it| it.is_in_force()).map(|it| it.record.generation);
        match former.is_some() {
            true if !replaces => return Err(AddEdgeError::Exists),
            false if edges.values().filter(|it| it.is_in_force()).count() >= EDGES_MAX => {
                return Err(AddEdgeError::Full);
            }
            _ => drop(edges),
        }
        let token = digest(token.as_bytes());
        let generation = former.unwrap_or_else(|| getrandom::u32().unwrap_or_default());
        self.replace_edge(
            name,
            &EdgeRecord { grant: grant.to_owned(), token, added_ms: clock::cluster_ms(), generation },
        );
        tracing::info!(edge = name, grant, "an edge is added on all nodes");
        Ok(())
    }

    /// Revokes an edge on all nodes. Returns `false` if there is none.
    pub fn revoke_edge(&self, name: &str) -> bool {
        let _deciding = self.edges.deciding.lock();
        let is_known = self.has_edge(name);
        if is_known {
            self.replace_edge(name, &EdgeRecord { added_ms: clock::cluster_ms(), ..EdgeRecord::default() });
            tracing::info!(edge = name, "an edge is revoked on all nodes");
        }
        is_known
    }

    fn replace_edge(&self, name: &str, record: &EdgeRecord) {
        let secrets = |entry: &RegisteredEdge| entry.enrolments.keys().cloned().collect::<Vec<_>>();
        let former = self.edges.edges.read().get(name).map(secrets);
        match record.token.is_empty() {
            true => self.write_withdrawal(&format!("{EDGE_KEY_PREFIX}{name}"), Some(record)),
            false => self.write(&format!("{EDGE_KEY_PREFIX}{name}"), Some(record)),
        }
        for secret in former.into_iter().flatten() {
            self.write(&format!("{EDGE_KEY_PREFIX}{name}/{secret}"), None::<&EdgeEnrolmentRecord>);
        }
    }

    /// Returns the rights of an edge, if it is enrolled and its grant is in force here.
    pub fn edge_rights(&self, name: &str) -> Option<EdgeRights> {
        let register = &self.edges;
        let (secret, EdgeRecord { grant, generation, .. }) = {
            let edges = register.edges.read();
            edges.get(name).and_then(|entry| Some((entry.secret()?.clone(), entry.record.clone())))?
        };
        let grant = register.grant(&grant)?;
        let user = format!("{EDGE_CLIENT_ID_PREFIX}{name}/{generation:08x}");
        Some(EdgeRights { name: name.to_owned(), user, secret, topics: grant.topics_of(name), grant })
    }

    /// Authenticates the CONNECT of an edge node, and returns its rights. The password is the node's own secret, a dot,
    /// and the secret of the enrolment token. The first such CONNECT enrols the node, and may be repeated.
    pub(crate) fn admit_edge(&self, connect: &Connect<'_>) -> Option<EdgeRights> {
        let (name, register) = (edge_name(connect.client_id)?, &self.edges);
        let password = std::str::from_utf8(connect.password?).ok()?;
        let (secret, token) = password.split_once('.').unwrap_or((password, ""));
        if connect.username != Some(connect.client_id) || secret.len() < EDGE_SECRET_BYTES_MIN {
            return None;
        }
        let (secret, token) = (digest(secret.as_bytes()), digest(token.as_bytes()));
        let is_equal = |one: &str, other: &str| bool::from(one.as_bytes().ct_eq(other.as_bytes()));
        let deciding = register.deciding.lock();
        let is_unused =
            |entry: &RegisteredEdge| entry.secret().is_none() && is_equal(&entry.record.token, &token);
        if register.edges.read().get(name).is_some_and(is_unused) {
            let enrolment = EdgeEnrolmentRecord { token, at_ms: clock::cluster_ms(), is_cloned: false };
            self.write(&format!("{EDGE_KEY_PREFIX}{name}/{secret}"), Some(&enrolment));
            tracing::info!(edge = name, "an edge node has enrolled");
        }
        drop(deciding);
        self.edge_rights(name).filter(|rights| is_equal(&rights.secret, &secret))
    }

    /// Records on all nodes that two edge nodes use the secret of this edge.
    pub fn note_cloned_edge(&self, EdgeRights { name, secret, .. }: &EdgeRights) {
        let enrolment = self.edges.edges.read().get(name).and_then(|it| it.enrolments.get(secret).cloned());
        if let Some(enrolment) = enrolment.filter(|it| !it.is_cloned) {
            self.write(
                &format!("{EDGE_KEY_PREFIX}{name}/{secret}"),
                Some(&EdgeEnrolmentRecord { is_cloned: true, ..enrolment }),
            );
            tracing::error!(
                edge = name,
                "two edge nodes have the secret of this edge, or its disk is an older copy: give each edge node its own enrolment token"
            );
        }
    }

    /// Returns the edges that are not revoked, by name.
    pub fn edges(&self) -> Vec<UnrevokedEdge> {
        let register = &self.edges;
        let grants = register.grants.read().clone();
        let known = |(name, entry): (&String, &RegisteredEdge)| {
            let EdgeRecord { grant, added_ms, .. } = entry.record.clone();
            let fault = match entry.current_token_enrolments().count() {
                2.. => Some("two edge nodes have used its enrolment token"),
                _ if entry.current_token_enrolments().any(|(_, it)| it.is_cloned) => {
                    Some("two edge nodes have its secret")
                }
                _ if grants.iter().all(|it| it.name != grant) => Some("its grant is not in force"),
                _ => None,
            };
            UnrevokedEdge {
                name: name.clone(),
                grant,
                added_ms,
                is_enrolled: entry.secret().is_some(),
                fault,
            }
        };
        register.edges.read().iter().filter(|(_, entry)| entry.is_in_force()).map(known).collect()
    }

    /// Returns the names of the edges that are revoked.
    pub fn revoked_edges(&self) -> Vec<String> {
        let edges = self.edges.edges.read();
        let revoked = edges.iter().filter(|(_, entry)| !entry.is_in_force() && entry.record.added_ms > 0);
        revoked.map(|(name, _)| name.clone()).collect()
    }
}
