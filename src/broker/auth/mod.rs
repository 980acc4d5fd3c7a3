//! Decides who a client is and what it may do: users, tokens, rules, bans and revoked certificates.
//!
//! For example, `sensor1` connects to node A as the user `ann`. `authentication` checks its password. When it publishes
//! to `bob/temp`, `authorizer` finds no access rule that allows this, and `acl_denials` logs the denial.
//!
//! A key or rule that is not understood allows nothing. The decisions themselves are in `access`; this folder
//! applies them to clients that connect or are connected. It does not know where messages go.

mod acl_cache;
mod acl_denials;
mod authentication;
mod authorizer;
mod authz_callout;
mod auto_ban;
mod bans;
mod connection_limits;
mod reauthentication;
mod recent_counts;
mod refused;
mod users;

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use parking_lot::{Mutex, RwLock, RwLockReadGuard};
use rumormq_access::{AccessConfig, AccessControl, DenialLogThrottle, Identity};
use rumormq_machine::pki::revocation::RevokedCertificates;

use crate::broker::context::BrokerContext;
use crate::broker::sessions::Sessions;
use crate::broker::tables::ClusterTables;
pub(crate) use acl_cache::AclOperation;
use acl_denials::AclDenialLog;
pub(crate) use authentication::{
    AuthMethodAnswer, InitialAuthResult, ProvedIdentity, auth, step_auth_exchange,
};
pub(crate) use authorizer::{Authorizer, AuthzDecision, AuthzTarget};
use auto_ban::AutoBan;
use connection_limits::UserConnectionSlots;
pub(crate) use reauthentication::ReAuthentication;
pub(crate) use recent_counts::WindowedEventCounts;
pub use refused::ConnectRefused;

/// Authenticates clients, and applies access rules, bans and limits of connections to them.
pub struct ClientAccessControl {
    context: Arc<BrokerContext>,
    sessions: Arc<Sessions>,
    /// The users and rules in force.
    access: RwLock<Arc<AccessControl>>,
    /// Number of changes to the users and rules.
    generation: Arc<AtomicU64>,
    /// The client certificates that have been revoked since the start. Handshakes refuse those that were revoked
    /// before.
    revoked: RwLock<Arc<RevokedCertificates>>,
    /// The replicated tables with the users, bans and edges that operators have added on any node.
    pub(super) tables: Arc<ClusterTables>,
    /// Held while changed users are given to the access control. Taken before any other lock.
    applying_users: Mutex<()>,
    auto_ban: AutoBan,
    denials: DenialLogThrottle,
    denied: AclDenialLog,
    claimed_connections: UserConnectionSlots,
}

impl ClientAccessControl {
    pub(super) fn new(
        context: Arc<BrokerContext>,
        sessions: Arc<Sessions>,
        tables: Arc<ClusterTables>,
        access: AccessControl,
    ) -> ClientAccessControl {
        ClientAccessControl {
            context,
            sessions,
            access: RwLock::new(Arc::new(access)),
            generation: tables.rights.generation.clone(),
            revoked: RwLock::default(),
            tables,
            applying_users: Mutex::default(),
            auto_ban: AutoBan::default(),
            denials: DenialLogThrottle::default(),
            denied: AclDenialLog::default(),
            claimed_connections: UserConnectionSlots::default(),
        }
    }

    /// Returns a number that changes with the users and rules.
    #[inline(always)]
    pub(super) fn generation(&self) -> u64 {
        self.generation.load(Ordering::Acquire)
    }

    /// Replaces the users and rules. They apply to clients that connect, and to new publishes and subscriptions of all
    /// clients. Call `SubscriptionManager::enforce_access_rules` for existing subscriptions.
    pub fn replace_access(&self, config: AccessConfig) {
        let mut access = self.access.write();
        *access = Arc::new(access.reconfigured(config));
        drop(access);
        self.generation.fetch_add(1, Ordering::Release);
    }

    /// Returns the client certificates that have been revoked since the start.
    pub(super) fn revoked(&self) -> RwLockReadGuard<'_, Arc<RevokedCertificates>> {
        self.revoked.read()
    }

    pub(super) fn access(&self) -> Arc<AccessControl> {
        self.access.read().clone()
    }

    /// Returns the users and rules for a client with this identity.
    pub(super) fn access_of(&self, identity: &Identity) -> Arc<AccessControl> {
        self.access().on(identity.scope().map(|scope| &*scope.listener))
    }

    /// Disconnects the clients whose certificates are revoked. Returns their number. It looks at every session, so it
    /// takes some time.
    pub fn enforce_revoked_certificates(&self, revoked: Arc<RevokedCertificates>) -> usize {
        // A client that connects meanwhile is either found here, or sees the new list.
        *self.revoked.write() = revoked.clone();
        if revoked.is_empty() {
            return 0;
        }
        let clients = self.sessions.awake();
        clients
            .filter(|client| client.lock().attachment.as_ref().is_some_and(|it| it.end_if_revoked(&revoked)))
            .count()
    }
}
