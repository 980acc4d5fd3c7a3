//! Writes the audit log of this node's requests: to the replicated set, and to the node's own log.

use std::sync::Arc;

use parking_lot::Mutex;
use rumormq_access::team::{AuditEntry, AuditThrottle};
use rumormq_machine::clock;

use crate::broker::ClusterTables;

/// The target of the entries in the node's log. The log's own limits do not apply to it.
pub const AUDIT_LOG_TARGET: &str = "rumormq::audit";

/// The writer of one node's entries.
pub(in crate::node) struct AuditWriter {
    tables: Arc<ClusterTables>,
    throttle: Mutex<AuditThrottle>,
}

impl AuditWriter {
    pub fn new(tables: Arc<ClusterTables>) -> AuditWriter {
        AuditWriter { tables, throttle: Mutex::default() }
    }

    /// Writes an entry, or adds it to a sum.
    pub fn handle_entry(&self, entry: AuditEntry) {
        let entry = self.throttle.lock().handle_entry(entry, clock::now());
        self.write(entry);
    }

    /// Writes the sums that are due.
    pub fn handle_tick(&self) {
        let sums = self.throttle.lock().poll_summary_entries(clock::now());
        self.write(sums);
    }

    /// Writes all sums, because the node stops.
    pub fn flush(&self) {
        let sums = self.throttle.lock().take_summary_entries();
        self.write(sums);
    }

    fn write(&self, entries: impl IntoIterator<Item = AuditEntry>) {
        for entry in entries {
            self.tables.write_team(vec![entry.encoded()]);
            let AuditEntry { kind, operator, address, action, subject, result, status, count, .. } = entry;
            let (kind, result) = (kind.name(), result.name());
            tracing::info!(target: AUDIT_LOG_TARGET, kind, operator, address, action, subject, result, status, count, "audit");
        }
    }
}
