//! Joins revisions that were made at the same time, such as on two sides of a partition. This module is pure.
//!
//! Each node that has both makes the same further revision, before it puts anything into force. So no table is missing for a moment.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::broker::ClusterConfigRevision;
use crate::config::{TextChanges, joined};

/// Returns a revision that joins the first of the `current` ones with another one, if there is any to join.
pub(super) fn next_merged_revision(
    current: &[Arc<ClusterConfigRevision>],
    kept: &[Arc<ClusterConfigRevision>],
) -> Option<ClusterConfigRevision> {
    let (later, others) = current.split_first()?;
    let kept: BTreeMap<String, &ClusterConfigRevision> = kept.iter().map(|it| (it.id(), &**it)).collect();
    others.iter().find_map(|earlier| {
        let [ours, theirs] = [later, earlier].map(|it| ancestry(it, &kept));
        if ours.contains(&earlier.id()) {
            return None;
        }
        let (merge_base_text, is_exact) = merge_base_text([&ours, &theirs], &kept)?;
        let (text, has_all) = joined(merge_base_text, &earlier.text, &later.text)?;
        let has_all = has_all && is_exact;
        // Two nodes that join different revisions must not make the same identifier.
        let spread = u64::from(crc32fast::hash(earlier.id().as_bytes()) % 1000);
        (has_all || text != later.text).then(|| ClusterConfigRevision {
            at_ms: later.at_ms.saturating_add(1 + spread),
            by: "the cluster".to_owned(),
            changes: format!("joins revision {}: {}", earlier.id(), TextChanges::between(&later.text, &text)),
            node: later.node.clone(),
            replaces: [later.id()].into_iter().chain(has_all.then(|| earlier.id())).collect(),
            overrides: Vec::from_iter((!has_all).then(|| earlier.id())),
            text,
            ..ClusterConfigRevision::default()
        })
    })
}

/// Returns the text from which two sides have started, and whether that is certain. Returns `None` while revisions are on their way.
fn merge_base_text<'a>(
    mut sides: [&BTreeSet<String>; 2],
    kept: &BTreeMap<String, &'a ClusterConfigRevision>,
) -> Option<(&'a str, bool)> {
    let last_missing = |side: &BTreeSet<String>| side.iter().rfind(|id| !kept.contains_key(*id)).cloned();
    sides.sort_by_key(|side| last_missing(side));
    let [behind, ahead] = sides;
    let common = behind.intersection(ahead).max();
    let Some(missing) = last_missing(ahead).filter(|id| Some(id) >= common) else {
        return Some((common.map_or("", |id| &kept[id].text), true));
    };
    // One side has made more revisions than are kept. Only the other side's own changes count, or its old text would bring rights back.
    let mut known = behind.iter().filter(|id| kept.contains_key(*id));
    let id = known.clone().rfind(|id| **id < missing).or(known.next())?;
    (ahead.len() > ClusterConfigRevision::KEPT / 2).then(|| (kept[id].text.as_str(), false))
}

/// Returns the identifiers of a revision and of all that it descends from.
fn ancestry(
    revision: &ClusterConfigRevision,
    kept: &BTreeMap<String, &ClusterConfigRevision>,
) -> BTreeSet<String> {
    let (mut all, mut next_merged_revision) = (BTreeSet::new(), vec![revision.id()]);
    while let Some(id) = next_merged_revision.pop() {
        if let Some(known) = kept.get(&id).filter(|_| !all.contains(&id)) {
            next_merged_revision.extend(known.replaces.iter().chain(&known.overrides).cloned());
        }
        all.insert(id);
    }
    all
}
