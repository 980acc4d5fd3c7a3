//! Asks all members whether sessions still need streams for which no destination can speak. See [`Successors`].
//!
//! | stream | is kept by | while |
//! |---|---|---|
//! | to a node that has left or is forgotten | its origin, or an heir | any member is away, or has a session that reads it |
//! | from a new origin to a node whose earlier start has handed on sessions | that node's floor | a member that can be reached has such a session |
//!
//! It also asks for the heirs of origins that have ended. Sessions and pins wait for such an origin until all are known.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use rumormq_gossip::NodeName;

use super::Copies;
use crate::cluster::sets::Doubts;
use crate::cluster::wakeups;
use crate::custody::Successors;
use crate::machine::clock;

/// The shortest and the longest time between two rounds. It is an eighth of the time for which streams have waited.
const PAUSE: (Duration, Duration) = (Duration::from_secs(1), Duration::from_secs(60));

/// Ends those streams, until the node stops.
pub async fn await_successors(copies: Arc<Copies>) {
    let mut rounds: BTreeMap<NodeName, Successors> = BTreeMap::new();
    let (mut former, mut since, mut next) = (Default::default(), clock::now(), clock::now());
    let mut of_heirs = (0, Successors::default());
    loop {
        wakeups::sleep(PAUSE.0).await;
        let (me, now) = (copies.context.name_of_node(), clock::now());
        let left = copies.streams.leftovers(|to| copies.sets.has_left(to));
        let kept = (
            left,
            copies.streams.inbound().new_origins(),
            copies.context.reaches_all(),
            copies.sets.doubts(),
        );
        if std::mem::replace(&mut former, kept.clone()) != kept {
            (since, next) = (now, now);
        }
        if now < next {
            continue;
        }
        next = now + ((now - since) / 8).min(PAUSE.1);
        let (left, new, reaches_all, doubts) = kept;
        if of_heirs.0 != doubts.epoch {
            of_heirs = (doubts.epoch, Successors::default());
        }
        ask_for_heirs(&copies, doubts, &mut of_heirs.1).await;
        rounds.retain(|name, _| left.contains_key(name) || name == me && !new.is_empty());
        for (name, origins) in left.iter().filter(|(name, _)| *name != me) {
            let needed = if reaches_all { copies.ask_needs(name).await } else { None };
            let unneeded =
                handle_round("successors", rounds.entry(name.clone()).or_default(), origins, needed);
            copies.streams.drop_leftovers(name, &unneeded);
        }
        if !new.is_empty() {
            let needed = copies.ask_own_needs().await;
            copies.streams.inbound().end_new(&handle_round(
                "successors",
                rounds.entry(me.clone()).or_default(),
                &new,
                needed,
            ));
        }
    }
}

/// Asks a round about those origins whose possible heirs can all be asked.
async fn ask_for_heirs(copies: &Copies, doubts: Doubts, rounds: &mut Successors) {
    let (mut origins, mut members) = (BTreeSet::new(), BTreeSet::new());
    for (origin, node) in &doubts.origins {
        if let Some(possible) = copies.possible_heirs(node.as_ref()) {
            origins.insert(*origin);
            members.extend(possible);
        }
    }
    if origins.is_empty() {
        *rounds = Successors::default();
        return;
    }
    let unannounced = copies.ask_unannounced(&Vec::from_iter(members)).await;
    copies.sets.note_heirs_known(&handle_round("heirs", rounds, &origins, unannounced), doubts.epoch);
}

fn handle_round(
    machine: &str,
    successors: &mut Successors,
    kept: &BTreeSet<u64>,
    needed: Option<BTreeSet<u64>>,
) -> BTreeSet<u64> {
    let unneeded = successors.handle_round(kept, needed.as_ref());
    let state = match needed {
        None => "unanswered",
        Some(_) if !unneeded.is_empty() => "released",
        Some(needed) if needed.is_disjoint(kept) => "quiet",
        Some(_) => "needed",
    };
    tracing::trace!(target: "rumormq::custody", machine, state);
    unneeded
}
