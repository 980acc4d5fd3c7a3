//! The people and programs that operate a cluster: their names and roles, and the audit log of their requests.
//!
//! Both are entries of the replicated set of decisions, so every node has all of them. The types here read these entries,
//! and return the entries to write. They have no clock, and know nothing of HTTP or of nodes.
//!
//! | key | value |
//! |---|---|
//! | `operator/NAME` | the operator's role and the digest of its API token |
//! | `operator-password/NAME` | the hash of its password, and the key that signs its logins |
//! | `operator-removal/NAME/ID` | a removal. It voids each record of that name that was written without knowing it |
//! | `operator-logout/ID` | a login that has been ended before its time |
//! | `audit/ID` | an entry of the audit log |

mod audit;
mod login;
mod operators;
mod role;
mod sign_on;
#[cfg(test)]
mod tests;
mod throttle;

use rumormq_gossip::Stamp;

pub use audit::{AUDIT_KEY_PREFIX, AuditEntry, AuditFilter, AuditKind, AuditLog, AuditResult};
pub use login::{OPERATOR_LOGIN_TTL_MS, OperatorLogin};
pub use operators::{
    OPERATOR_KEY_PREFIX, OPERATOR_LOGOUT_KEY_PREFIX, OPERATOR_PASSWORD_KEY_PREFIX,
    OPERATOR_REMOVAL_KEY_PREFIX, Operator, OperatorChangeError, Operators,
};
pub use role::{GuestAccess, OperatorRights, Right, Role};
pub use sign_on::{RoleMapping, SingleSignOnConfig};
pub use throttle::AuditThrottle;

/// A key of the replicated set, with its new value. An empty value takes the entry back.
pub type TeamEntry = (String, Vec<u8>);

/// The operators and the audit log, as far as one node has them.
#[derive(Debug, Default)]
pub struct OperatorsAndAuditLog {
    /// The named operators.
    pub operators: Operators,
    /// The audit log of all nodes.
    pub audit: AuditLog,
}

impl OperatorsAndAuditLog {
    /// Notes the value of a key. An empty value removes it. Returns when to forget the value, in milliseconds since 1970.
    pub fn show(&self, key: &str, value: &[u8], stamp: Stamp) -> Option<u64> {
        self.audit.show(key, value, stamp);
        self.operators.show(key, value, stamp)
    }

    /// Returns the entries that no longer count: void operators, and the oldest entries of a full audit log.
    pub fn surplus(&self) -> Vec<(String, Stamp)> {
        [self.operators.records_voided_by_removal(), self.audit.surplus()].concat()
    }
}

fn entry(key: String, value: &impl serde::Serialize) -> TeamEntry {
    (key, serde_json::to_vec(value).expect("plain data is JSON"))
}
