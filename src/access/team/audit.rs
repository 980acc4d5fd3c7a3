//! The audit log. Each kind of entry has a limit of its own, so no number of failed logins displaces a change.

use std::collections::BTreeMap;
use std::ops::Bound;

use parking_lot::RwLock;
use rumormq_gossip::Stamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use strum::{IntoStaticStr, VariantArray};

use super::TeamEntry;

/// The beginning of the keys of the audit log.
pub const AUDIT_KEY_PREFIX: &str = "audit/";
/// The most entries for changes, and for each other kind.
const AUDIT_ENTRIES_PER_KIND_MAX: (usize, usize) = (10_000, 1000);

/// The entries of all nodes, by their kinds and identifiers. No other lock is taken under this one.
#[derive(Debug, Default)]
pub struct AuditLog(RwLock<BTreeMap<AuditKind, AuditEntries>>);

type AuditEntries = BTreeMap<String, (AuditEntry, Stamp)>;

/// One request of an operator.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct AuditEntry {
    /// The identifier. That of a later entry is greater.
    pub id: String,
    /// The time by the clock of the node, in milliseconds since 1970.
    pub at_ms: u64,
    /// The kind of request.
    pub kind: AuditKind,
    /// The authenticated operator. A caller without a name is `(local)`, `(proxy)`, `(admin token)`, `(read token)` or
    /// `(guest)`.
    pub operator: String,
    /// The address of the caller; behind a trusted proxy, the address that the proxy names.
    pub address: String,
    /// The node that was asked.
    pub node: String,
    /// The `operationId` of the request, such as `ban` or `apply`.
    pub action: String,
    /// The object of the request, such as a client, a topic or a revision. It has no secret and no payload.
    pub subject: String,
    /// The result.
    pub result: AuditResult,
    /// The HTTP status; null if the result is unknown.
    pub status: Option<u16>,
    /// The number of requests that the entry stands for. It is 1, except in a flood of requests that are no changes.
    pub count: u64,
}

/// The kind of an entry in the audit log.
#[derive(
    Clone,
    Copy,
    Debug,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Serialize,
    Deserialize,
    JsonSchema,
    IntoStaticStr,
    VariantArray,
)]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
#[strum(serialize_all = "snake_case")]
pub enum AuditKind {
    /// A change of the cluster, of a node or of a client.
    Change,
    /// A publish.
    Publish,
    /// A trace.
    Trace,
    /// A page of a backup.
    Export,
    /// A login, a logout, or an operator's change of its own password.
    Login,
    /// A request of a known caller that was not allowed or not valid.
    Refusal,
    /// A request with a wrong credential, or without one that it needed.
    Unauthenticated,
}

/// The result of a request.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema, IntoStaticStr,
)]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
#[strum(serialize_all = "snake_case")]
pub enum AuditResult {
    /// The request was carried out.
    Done,
    /// The request was allowed, and has failed.
    Failed,
    /// The request was not allowed.
    Refused,
    /// The request is under way, or its node has ended before the answer.
    Unknown,
}

/// The conditions that entries have to meet. Letter case does not count.
#[derive(Clone, Debug, Default)]
pub struct AuditFilter {
    /// The operator.
    pub operator: Option<String>,
    /// The kind.
    pub kind: Option<AuditKind>,
    /// A part of the node's name.
    pub node: Option<String>,
    /// A part of the action, the subject or the address.
    pub text: Option<String>,
    /// The earliest time, in milliseconds since 1970.
    pub since_ms: Option<u64>,
    /// The latest time.
    pub until_ms: Option<u64>,
}

impl AuditLog {
    /// Returns the latest `limit` entries that meet the filter and precede the identifier `before`, the latest first.
    pub fn latest(&self, filter: &AuditFilter, before: Option<&str>, limit: usize) -> Vec<AuditEntry> {
        let (kinds, range) =
            (self.0.read(), (Bound::Unbounded, before.map_or(Bound::Unbounded, Bound::Excluded)));
        let mut found: Vec<&AuditEntry> = Vec::new();
        for entries in kinds.values() {
            let entries = entries.range::<str, _>(range).rev().map(|(_, (entry, _))| entry);
            found.extend(entries.filter(|entry| filter.admits(entry)).take(limit));
        }
        found.sort_by(|one, other| other.id.cmp(&one.id));
        found.into_iter().take(limit).cloned().collect()
    }

    pub(super) fn show(&self, key: &str, value: &[u8], stamp: Stamp) {
        let Some(id) = key.strip_prefix(AUDIT_KEY_PREFIX) else { return };
        let mut kinds = self.0.write();
        kinds.values_mut().for_each(|entries| _ = entries.remove(id));
        if let Ok(entry) = serde_json::from_slice::<AuditEntry>(value) {
            kinds.entry(entry.kind).or_default().insert(id.to_owned(), (entry, stamp));
        }
    }

    pub(super) fn surplus(&self) -> Vec<(String, Stamp)> {
        let kinds = self.0.read();
        let oldest = kinds.iter().flat_map(|(kind, entries)| {
            let kept = if *kind == AuditKind::Change {
                AUDIT_ENTRIES_PER_KIND_MAX.0
            } else {
                AUDIT_ENTRIES_PER_KIND_MAX.1
            };
            entries.iter().take(entries.len().saturating_sub(kept))
        });
        oldest.map(|(id, (_, stamp))| (format!("{AUDIT_KEY_PREFIX}{id}"), *stamp)).collect()
    }
}

impl AuditEntry {
    /// Creates the entry of a request that has begun, with empty texts. `number` tells the requests of a millisecond apart.
    pub fn begun(at_ms: u64, number: u64, kind: AuditKind) -> AuditEntry {
        let (operator, address, node, action, subject) = Default::default();
        let (id, result) = (AuditEntry::id_at(at_ms, number), AuditResult::Unknown);
        AuditEntry {
            id,
            at_ms,
            kind,
            operator,
            address,
            node,
            action,
            subject,
            result,
            status: None,
            count: 1,
        }
    }

    /// Returns the identifier of an entry at this time. `number` tells it from others of the same millisecond.
    pub fn id_at(at_ms: u64, number: u64) -> String {
        format!("{at_ms:011x}{number:016x}")
    }

    /// Returns the entry for the replicated set. It replaces an earlier one with the same identifier.
    pub fn encoded(&self) -> TeamEntry {
        super::entry(format!("{AUDIT_KEY_PREFIX}{}", self.id), self)
    }
}

impl AuditKind {
    /// All kinds.
    pub const ALL: [Self; Self::VARIANTS.len()] = *Self::VARIANTS.as_array().unwrap();

    /// Returns the name of the kind.
    pub fn name(self) -> &'static str {
        self.into()
    }
}

impl AuditResult {
    /// Returns the name of the result.
    pub fn name(self) -> &'static str {
        self.into()
    }
}

impl AuditFilter {
    fn admits(&self, entry: &AuditEntry) -> bool {
        let has = |whole: &str, part: &str| whole.to_lowercase().contains(&part.to_lowercase());
        let texts = [&entry.action, &entry.subject, &entry.address];
        self.kind.is_none_or(|kind| kind == entry.kind)
            && (self.since_ms.unwrap_or(0)..=self.until_ms.unwrap_or(u64::MAX)).contains(&entry.at_ms)
            && self.operator.as_ref().is_none_or(|name| name.eq_ignore_ascii_case(&entry.operator))
            && self.node.as_ref().is_none_or(|node| has(&entry.node, node))
            && self.text.as_ref().is_none_or(|text| texts.iter().any(|whole| has(whole, text)))
    }
}
