//! Asks all members whether their sessions still need forwarded messages whose original destination has ended. An
//! *heir* is a node that delivers the messages of an ended origin. See [`UnneededRoundsByOrigin`].
//!
//! | stream | is kept by | while |
//! |---|---|---|
//! | to a node that has left or is forgotten | its origin, or an heir | any member is unreachable, or has a session that reads it |
//! | from a new origin to a node whose earlier incarnation has handed on sessions | its origin, at that node's request | a member that can be reached has such a session |
//!
//! This module also finds the heirs of ended origins. Sessions and their former owners wait for such an origin until
//! all its heirs are known.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use rumormq_custody::{
    ClaimsAnswer, HeirSearchAnswer, MessagesNeededAnswer, QuestionRoundPauseRange, RecoveryAnswer,
    UnneededRoundsByOrigin,
};
use rumormq_gossip::{IncarnationId, NodeName};
use rumormq_machine::{clock, event};
use rumormq_wire::custody::CustodyQuestion;

use super::Replicas;
use super::questions::PeerQuestionRounds;
use crate::cluster::sets::UnresolvedOrigins;

/// Releases the messages kept for departed nodes and earlier incarnations, once no session on any member needs them.
/// Runs until the node stops.
pub async fn release_ended_nodes_messages(replicas: Arc<Replicas>) {
    let Replicas { context, sets, streams, .. } = &*replicas;
    let (asker, me) =
        (&mut PeerQuestionRounds::new(&replicas, QuestionRoundPauseRange::SLOW), context.name_of_node());
    let mut rounds: BTreeMap<NodeName, UnneededRoundsByOrigin> = BTreeMap::new();
    let mut of_heirs = (0, UnneededRoundsByOrigin::default());
    let read = || {
        (
            streams.mark_streams_to_departed_nodes(|to| context.roster().has_left(to)),
            streams.inbound().origins_keeping_all_forwards(),
            // A node that has just started has no peer yet for the members that it remembers.
            context.reaches_all() && replicas.possible_heirs(None).is_some(),
            sets.origins.doubts(),
            replicas.handovers.pins.wants_claims_confirmed(),
        )
    };
    let mut kept = read();
    loop {
        asker.next_round_or_news(|| std::mem::replace(&mut kept, read()) != kept).await;
        let (left, new, reaches_all, doubts, wants_claims) = kept.clone();
        if wants_claims && reaches_all {
            confirm_claims(&replicas, asker, doubts.epoch).await;
        }
        if of_heirs.0 != doubts.epoch {
            of_heirs = (doubts.epoch, UnneededRoundsByOrigin::default());
        }
        ask_for_heirs(&replicas, asker, doubts, &mut of_heirs.1).await;
        rounds.retain(|name, _| left.contains_key(name) || name == me && !new.is_empty());
        for (name, origins) in left.iter().filter(|(name, _)| *name != me) {
            let question = CustodyQuestion::Needs(name.clone());
            let needed = if reaches_all {
                asker.ask_all::<MessagesNeededAnswer>(&question).await.confirmed_needs()
            } else {
                None
            };
            let unneeded = unneeded_origins_after_round(
                "successors",
                rounds.entry(name.clone()).or_default(),
                origins,
                needed,
            );
            streams.drop_streams_to_departed_node(name, &unneeded);
        }
        if !new.is_empty() {
            let answers =
                asker.ask_all::<RecoveryAnswer>(&CustodyQuestion::Returned(replicas.disk_state())).await;
            let needed = answers.confirmed_needs(&replicas.life.lock().needing());
            streams.inbound().let_origins_delete_forwards(&unneeded_origins_after_round(
                "successors",
                rounds.entry(me.clone()).or_default(),
                &new,
                needed,
            ));
            context.activity.note();
        }
    }
}

/// Asks all members for their last claim. If this node has all, a session without a claim has ended.
async fn confirm_claims(replicas: &Replicas, asker: &mut PeerQuestionRounds<'_>, epoch: u64) {
    let answers = asker.ask_all::<ClaimsAnswer>(&CustodyQuestion::Claims).await;
    if answers.are_complete() && answers.others.iter().all(|(peer, it)| replicas.has_claims_of(peer, it.last))
    {
        replicas.handovers.pins.note_claims_confirmed(epoch);
    }
}

/// Asks members whether they are heirs of ended origins, that is, hold their undelivered messages. Origins with a
/// possible heir that cannot be asked are left out of this round.
async fn ask_for_heirs(
    replicas: &Replicas,
    asker: &mut PeerQuestionRounds<'_>,
    doubts: UnresolvedOrigins,
    rounds: &mut UnneededRoundsByOrigin,
) {
    let (mut origins, mut members) = (BTreeSet::new(), BTreeSet::new());
    for (origin, node) in &doubts.origins {
        if let Some(possible) = replicas.possible_heirs(node.as_ref()) {
            origins.insert(*origin);
            members.extend(possible);
        }
    }
    if origins.is_empty() {
        *rounds = UnneededRoundsByOrigin::default();
        return;
    }
    let answers =
        asker.ask_nodes_and_self::<HeirSearchAnswer>(&Vec::from_iter(members), &CustodyQuestion::Heirs).await;
    let (known, me) = (replicas.sets.origins.presence(clock::now()).heirs, replicas.context.me());
    let heirs = answers.others.iter().chain(answers.own.iter().map(|own| (&me, own)));
    let named = heirs.flat_map(|(heir, answer)| answer.origins.iter().map(move |origin| (*origin, heir)));
    let unannounced = named.filter(|(origin, heir)| known.get(origin).is_none_or(|it| !it.contains(heir)));
    let are_sure = answers.are_complete() && !answers.all().any(|answer| answer.may_inherit);
    let unannounced = are_sure.then(|| unannounced.map(|(origin, _)| origin).collect());
    replicas.sets.origins.note_heirs_known(
        &unneeded_origins_after_round("heirs", rounds, &origins, unannounced),
        doubts.epoch,
    );
}

fn unneeded_origins_after_round(
    machine: &'static str,
    successors: &mut UnneededRoundsByOrigin,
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
    event::reached(machine, state);
    unneeded
}

impl Replicas {
    /// Returns the members that may hold the undelivered messages of an ended origin: those of its site, or all if its
    /// keeper may have been in another site. Returns `None` if one of these members cannot be asked.
    fn possible_heirs(&self, origin: Option<&NodeName>) -> Option<Vec<IncarnationId>> {
        let mut names = self.context.roster().current(clock::now());
        // After a restart, this node knows neither the site of a former member nor that it has left.
        let stays = origin.filter(|name| {
            (names.contains(*name) || *name == self.context.name_of_node())
                && !self.context.roster().has_left(name)
        });
        let site =
            stays.filter(|_| !self.context.site().copies_across).map(|name| self.context.site_of(name));
        names.retain(|name| {
            name != self.context.name_of_node()
                && !self.context.roster().has_left(name)
                && site.as_ref().is_none_or(|site| *site == self.context.site_of(name))
        });
        let can_answer =
            |it: &IncarnationId| self.context.is_reachable(it) && self.context.is_protocol_compatible(it);
        names.iter().map(|name| self.context.peers.destination(name.as_str()).filter(can_answer)).collect()
    }
}
