//! Joins revisions that were made at the same time, such as on two sides of a partition. This module is pure.
//!
//! Each node that has both makes the same further revision, before it puts anything into force. So no table is missing for a moment.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::broker::Revision;
use crate::config::{TextChanges, joined};

/// Returns a revision that joins the first of the `current` ones with another one, if there is any to join.
pub(super) fn next(current: &[Arc<Revision>], kept: &[Arc<Revision>]) -> Option<Revision> {
    let (later, others) = current.split_first()?;
    let kept: BTreeMap<String, &Revision> = kept.iter().map(|it| (it.id(), &**it)).collect();
    others.iter().find_map(|earlier| {
        let [ours, theirs] = [later, earlier].map(|it| ancestry(it, &kept));
        let common = ours.intersection(&theirs).max();
        // A revision between the two and their base has not arrived yet, or is not kept any more.
        if ours.contains(&earlier.id())
            || ours.union(&theirs).any(|id| Some(id) >= common && !kept.contains_key(id))
        {
            return None;
        }
        let (text, has_all) = joined(common.map_or("", |id| &kept[id].text), &earlier.text, &later.text)?;
        // Two nodes that join different revisions must not make the same identifier.
        let spread = u64::from(crc32fast::hash(earlier.id().as_bytes()) % 1000);
        (has_all || text != later.text).then(|| Revision {
            at_ms: later.at_ms.saturating_add(1 + spread),
            by: "the cluster".to_owned(),
            changes: format!("joins revision {}: {}", earlier.id(), TextChanges::between(&later.text, &text)),
            node: later.node.clone(),
            replaces: [later.id()].into_iter().chain(has_all.then(|| earlier.id())).collect(),
            overrides: Vec::from_iter((!has_all).then(|| earlier.id())),
            text,
            ..Revision::default()
        })
    })
}

/// Returns the identifiers of a revision and of all that it descends from.
fn ancestry(revision: &Revision, kept: &BTreeMap<String, &Revision>) -> BTreeSet<String> {
    let (mut all, mut next) = (BTreeSet::new(), vec![revision.id()]);
    while let Some(id) = next.pop() {
        if let Some(known) = kept.get(&id).filter(|_| !all.contains(&id)) {
            next.extend(known.replaces.iter().chain(&known.overrides).cloned());
        }
        all.insert(id);
    }
    all
}
