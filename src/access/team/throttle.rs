//! Sums up floods of requests, so that they cost the cluster a few entries of the audit log. Changes are never summed up.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use super::{AuditEntry, AuditKind};

/// The time for which requests are counted together.
const AUDIT_THROTTLE_WINDOW: Duration = Duration::from_secs(10);
/// The most entries of a kind in that time for single requests, and the most for sums of one caller's requests.
const AUDIT_ENTRIES_PER_WINDOW_MAX: (usize, usize) = (50, 20);
/// The text in place of the values that differ between the requests of a sum.
const MIXED_VALUES_PLACEHOLDER: &str = "(various)";

/// The requests to one node in the present window.
#[derive(Debug, Default)]
pub struct AuditThrottle {
    began: Option<Instant>,
    kinds: BTreeMap<AuditKind, ThrottledAuditEntries>,
}

#[derive(Debug, Default)]
struct ThrottledAuditEntries {
    single: Vec<AuditEntry>,
    sums: Vec<AuditEntry>,
}

impl AuditThrottle {
    /// Returns the entry if it is to be written now. Otherwise it is added to a sum.
    pub fn handle_entry(&mut self, entry: AuditEntry, now: Instant) -> Option<AuditEntry> {
        if entry.kind == AuditKind::Change {
            return Some(entry);
        }
        self.began.get_or_insert(now);
        let ThrottledAuditEntries { single, sums } = self.kinds.entry(entry.kind).or_default();
        let is_alike = |other: &AuditEntry| {
            (&other.operator, &other.address, &other.action, other.status)
                == (&entry.operator, &entry.address, &entry.action, entry.status)
        };
        let is_refused = matches!(entry.kind, AuditKind::Refusal | AuditKind::Unauthenticated);
        let is_repeated =
            is_refused && single.iter().any(|other| is_alike(other) && other.subject == entry.subject);
        if single.len() < AUDIT_ENTRIES_PER_WINDOW_MAX.0 && !is_repeated {
            single.push(entry.clone());
            return Some(entry);
        }
        match sums
            .iter()
            .position(is_alike)
            .or((sums.len() > AUDIT_ENTRIES_PER_WINDOW_MAX.1).then_some(AUDIT_ENTRIES_PER_WINDOW_MAX.1))
        {
            Some(at) => merge_into_summary(&mut sums[at], entry),
            None => sums.push(entry),
        }
        None
    }

    /// Returns the sums of a window that has ended.
    pub fn poll_summary_entries(&mut self, now: Instant) -> Vec<AuditEntry> {
        match self.began.take_if(|began| now >= *began + AUDIT_THROTTLE_WINDOW) {
            Some(_) => self.take_summary_entries(),
            None => Vec::new(),
        }
    }

    /// Returns the sums so far, and begins anew.
    pub fn take_summary_entries(&mut self) -> Vec<AuditEntry> {
        std::mem::take(&mut self.kinds).into_values().flat_map(|counted| counted.sums).collect()
    }
}

fn merge_into_summary(sum: &mut AuditEntry, entry: AuditEntry) {
    sum.count += entry.count;
    for (summed, own) in [
        (&mut sum.operator, entry.operator),
        (&mut sum.address, entry.address),
        (&mut sum.action, entry.action),
        (&mut sum.subject, entry.subject),
    ] {
        if *summed != own {
            *summed = MIXED_VALUES_PLACEHOLDER.to_owned();
        }
    }
}
